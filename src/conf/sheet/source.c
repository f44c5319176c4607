/* SPDX-License-Identifier: Apache-2.0 */
/* Synchronizes recipients with an external source, such as an LDAP directory. This is an import
 * whose CSV file contains every entry of the source.
 *
 * Synced objects have the attribute source, "NAME:KEY", and no other objects are modified. Rows are
 * matched by key, so a new entry with the same name inherits nothing. An object without a row is
 * removed, or only disabled if it is a mailbox or has local settings. An invalid or withheld row is
 * skipped, and its objects are left unchanged. new_keys.c handles a source whose keys have changed.
 */
#include "conf/sheet/import.h"

#include "base/json.h"
#include "base/words.h"
#include "conf/directory/check/check.h"
#include "conf/directory/index/parties.h"
#include "conf/directory/index/typed_address.h"
#include "conf/schema/values.h"

#include <stdlib.h>

/* ---- keys ------------------------------------------------------------------------------------ */

/* Builds an index key from a class and an entry key. The result is valid until the next call. */
static const char *label(struct import *im, enum conf_class_id id, struct slice key)
{
    snprintf(im->label, sizeof(im->label), "%d %.*s", (int)id, SLICE_ARG(key));
    return im->label;
}

/* Returns the object's entry key, or an empty slice if the object is NULL or is not from this
 * source. */
static struct slice key_of(const struct import *im, const struct conf_object *o)
{
    const char *stored = o ? x4_json_text(o->json, "source") : NULL;
    struct slice rest = slice_str(x4_json_text_or(im->new_keys, stored, stored));

    if (!slice_eq(slice_take_until(&rest, ':'), slice_str(im->source)))
        return SLICE_NONE;
    return slice_take_until(&rest, ' ');
}

bool source_owns(const struct import *im, const struct conf_object *o)
{
    return key_of(im, o).len > 0;
}

static bool is_entry_withheld(const struct import *im, const struct conf_class *class_,
                              const char *source)
{
    char key[CONF_DN_MAX];

    if (!json_object_size(im->withheld))
        return false;
    withheld_label(class_, source, key);
    return json_object_get(im->withheld, key) != NULL;
}

static bool is_withheld(const struct import *im, const struct conf_object *copy)
{
    return is_entry_withheld(im, copy->class_, conf_str(copy, "source"));
}

static const struct conf_object *object_of(struct import *im, enum conf_class_id id,
                                           struct slice key)
{
    const char *dn = x4_json_text(im->copies, label(im, id, key));

    return dn ? directory_find(im->from, dn) : NULL;
}

/* Returns the key for im->by_key. An entry may have one account row and one row of any other
 * class, so all classes except accounts share a key. */
static const char *row_label(struct import *im, enum conf_class_id id, struct slice key)
{
    return label(im, id == CONF_ACCOUNT ? id : CONF_ALIAS, key);
}

static struct row *row_at(struct import *im, enum conf_class_id id, struct slice key)
{
    return import_find_row(im, im->by_key, row_label(im, id, key));
}

struct row *source_row_of(struct import *im, const struct conf_object *o)
{
    struct row *row = row_at(im, o->class_->id, key_of(im, o));

    if (!row || row->is_keyless)
        return NULL;
    if (o->class_->id == CONF_ALIAS || row->old == o)
        return row;
    return NULL;
}

void source_begin(struct import *im)
{
    if (!*im->source || strpbrk(im->source, ": ") || !slice_is_visible(slice_str(im->source)))
        conf_error_at(im->errors, 0, 0, "source: must be a single ASCII word without a colon");
    for (const struct conf_object *o = NULL;
         !im->errors->count && (o = directory_next_of(im->from, SOURCE_CLASSES, o));) {
        if (!key_of(im, o).len)
            continue;
        import_set(im, im->copies, label(im, o->class_->id, key_of(im, o)), json_string(o->dn));
        if (conf_is_recipient(o) && !conf_dn_is_below(o->dn, im->naming.site->dn))
            conf_error_at(im->errors, 0, 0, "this source is already used by another site, for %s",
                          o->dn);
    }
}

/* ---- rows ------------------------------------------------------------------------------------ */

/* Returns the name under which a row appears in the report. */
static const char *title_of(const struct import *im, const struct row *row)
{
    const char *entry = row_text(im, row, SHEET_ENTRY);

    if (row->name)
        return row->name;
    return entry ? entry : "unnamed entry";
}

void source_skip_row(struct import *im, struct row *row, const char *why)
{
    import_set(
        im, im->left_out, label(im, row->class_->id, slice_str(row->source)),
        json_sprintf("%s %s (%s): %s", row->class_->name, title_of(im, row), row->source, why));
    json_object_del(im->objects, row->dn);
    row->json = NULL;
    row->action = ROW_UNUSED;
}

bool source_skip_row_on_error(struct import *im, struct row *row)
{
    if (!im->source || !im->errors->count || im->values > CONF_NODES_MAX)
        return false;
    source_skip_row(im, row, im->errors->item->message ? im->errors->item->message : "");
    conf_errors_free(im->errors);
    return true;
}

/* For an account, `name` is the full DN. */
static bool is_name_taken(const struct import *im, const char *name, bool is_account)
{
    if (import_find_row(im, im->by_name, name))
        return true;
    if (is_account)
        return directory_find(im->from, name) != NULL;
    return conf_find_in_site(im->from, im->naming.site->dn, name, NULL) != NULL;
}

/* Names a new object, appending "-2", "-3" and so on if its name is already in use. */
static void assign_unique_name(struct import *im, struct row *row)
{
    const char *site = im->naming.site->dn;
    const char *wanted = row->name;
    const bool is_account = row->class_->id == CONF_ACCOUNT;

    for (int n = 2; row->name; row->name = arena_printf(&im->arena, "%s-%d", wanted, n++)) {
        const char *name = row->name;

        if (is_account)
            name = row->dn = arena_printf(&im->arena, "%.*s/cn=Administrators/cn=%s",
                                          (int)conf_dn_parent_len(site), site, name);
        if (!name || is_name_taken(im, name, is_account))
            continue;
        import_index_row(im, im->by_name, name, row);
        if (!is_account)
            import_make_dn(im, row, NULL);
        else if (!conf_local_administrator(im->from))
            import_refuse(im, row, NULL,
                          "create a local administrator first: x400-admin --first-account NAME");
        return;
    }
    import_refuse(im, row, NULL, "the name is missing; it is usually uid or sAMAccountName");
}

/* Skips a row that has no unique key. The row could belong to any object of its class, so no such
 * object is removed until the key is fixed. Accounts are matched by ldap-dn instead, because a user
 * who has left must always lose access. */
static void skip_keyless_row(struct import *im, struct row *row)
{
    row->source = arena_printf(&im->arena, "row %d", row->number);
    im->failed |= !row->source;
    row->is_keyless = true;
    im->keyless |= 1u << row->class_->id;
    if (row->source)
        source_skip_row(im, row, "the entry requires a unique key (a single ASCII word)");
    for (size_t c = 0; row->class_->id == CONF_ACCOUNT && c < im->header.count; c++) {
        if (row->cells[c] &&
            slice_eq(slice_str(im->header.columns[c].attribute), SLICE_LIT("ldap-dn")))
            import_index_row(im, im->by_name, row->cells[c], row);
    }
}

/* Returns true if a synced object has no matching row, but might belong to a row without a key. */
static bool may_have_keyless_row(struct import *im, const struct conf_object *o)
{
    const bool has_keyless_rows = o && (im->keyless & 1u << o->class_->id);

    if (!has_keyless_rows || !source_owns(im, o) || source_row_of(im, o))
        return false;
    if (o->class_->id != CONF_ACCOUNT)
        return true;
    return import_find_row(im, im->by_name, x4_json_text_or(o->json, "ldap-dn", "")) != NULL;
}

static bool is_gone(struct import *im, const struct conf_object *o)
{
    if (!source_owns(im, o) || source_row_of(im, o))
        return false;
    return !may_have_keyless_row(im, o) && !is_withheld(im, o);
}

/* Returns true if the key is valid and unique. Recipient rows are checked even for an account,
 * because it may be that only one of several entries with the same key has an account row. */
static bool is_unique_key(struct import *im, enum conf_class_id id, struct slice key)
{
    const struct row *recipient = row_at(im, CONF_ALIAS, key);

    if (!key.len || !slice_is_visible(key) || slice_find(key, SLICE_LIT(" ")))
        return false;
    if (recipient && recipient->is_keyless)
        return false;
    return !row_at(im, id, key);
}

void source_identify(struct import *im, struct row *row)
{
    const char *class_name = row_text(im, row, SHEET_CLASS);
    const struct slice key = slice_str(row_text(im, row, SHEET_KEY));
    enum conf_class_id id;

    row->action = ROW_UNUSED;
    row->name = row_text(im, row, SHEET_NAME);
    row->class_ = conf_class_find(class_name ? class_name : "mailbox");
    id = row->class_ ? row->class_->id : CONF_NODE;
    if (!(SOURCE_CLASSES & 1u << id)) {
        import_refuse(im, row, NULL, "the class must be mailbox, alias, list or account");
        return;
    }
    if (!is_unique_key(im, id, key)) {
        if (row_at(im, id, key))
            skip_keyless_row(im, row_at(im, id, key));
        skip_keyless_row(im, row);
        return;
    }
    import_index_row(im, im->by_key, row_label(im, id, key), row);
    row->source = arena_printf(&im->arena, "%s:%.*s", im->source, SLICE_ARG(key));
    row->old = id == CONF_ALIAS ? NULL : object_of(im, id, key);
    row->dn = row->old ? row->old->dn : NULL;
    if (row->old)
        row->name = conf_dn_leaf(row->dn);
    if (!row->name && id == CONF_ALIAS)
        row->name = title_of(im, row);
    im->failed |= !row->source;
    if (im->failed || json_object_get(im->left_out, label(im, id, slice_str(row->source))))
        return;
    if (is_entry_withheld(im, row->class_, row->source))
        return;
    if (!row->old && id != CONF_ALIAS)
        assign_unique_name(im, row);
    if (source_skip_row_on_error(im, row))
        return;
    row->action = ROW_PUT;
    row->json = row->old ? json_copy((json_t *)(uintptr_t)row->old->json) : json_object();
    if (strstr(x4_json_text_or(row->json, "source", ""), SHEET_GONE))
        json_object_del(row->json, "enabled");
    import_set(im, row->json, "source", json_string(row->source));
    if (row->dn)
        import_set(im, im->objects, row->dn, row->json);
    else /* An alias row has no object of its own, so im->copies owns its attributes. */
        import_set(im, im->copies, row->source, row->json);
}

void source_trim_logins(struct row *row)
{
    JSON_FOR(login, json_object_get(row->json, "logins")) {
        struct slice rest = slice_str(json_string_value(login));

        if (!slice_eq_nocase(slice_take_until(&rest, '@'), slice_str(row->name)))
            return;
    }
    json_object_del(row->json, "logins");
}

const char *source_alias_address(struct import *im, const struct row *row)
{
    const struct conf_object *alias =
        object_of(im, CONF_ALIAS, slice_str(row_text(im, row, SHEET_KEY)));

    return alias ? conf_str(alias, "or-address") : NULL;
}

/* Returns the O/R address that lists use for a user without a local mailbox, or NULL. */
static json_t *address_of_alias_row(struct import *im, const struct row *row)
{
    const struct conf_typed internet = {conf_party_item(row->internet, 0), ADDRESS_HEADING,
                                        .is_address = true};
    struct conf_meant meant;

    if (!row->json)
        return json_string(source_alias_address(im, row));
    if (row_main_address(row))
        return json_string(row_main_address(row));
    return internet.text ? conf_meant_value(im->from, internet, NULL, &meant) : NULL;
}

static bool can_be_named_as_party(const struct row *row, bool may_be_list)
{
    const bool has_object = row->json || row->old;

    return has_object && (may_be_list || row->class_->id != CONF_LIST);
}

json_t *source_party(struct import *im, const char *key, bool may_be_list)
{
    const struct row *row = row_at(im, CONF_ALIAS, slice_str(key));
    json_t *party = NULL;

    if (row && row->is_keyless)
        row = NULL;
    if (row && row->class_->id == CONF_ALIAS)
        party = address_of_alias_row(im, row);
    else if (row && can_be_named_as_party(row, may_be_list))
        party = json_string(conf_dn_leaf(row->dn));
    if (!party)
        import_report_ignored(im, "These members or owners are skipped",
                              row ? title_of(im, row) : key);
    return party;
}

/* ---- objects without a row ------------------------------------------------------------------- */

struct need {
    struct import *im;
    bool is_needed;
};

static bool note_need(void *ctx, const struct conf_object *holder, const struct conf_attribute *a)
{
    struct need *need = ctx;

    need->is_needed |= !source_owns(need->im, holder) || is_withheld(need->im, holder) ||
                       words_index("members|or-address", a->name) < 0;
    return true;
}

static bool is_marked_gone(const struct conf_object *o)
{
    return strstr(conf_str(o, "source"), SHEET_GONE) != NULL;
}

bool source_key_has_vanished(struct import *im, const struct conf_object *o)
{
    if (!source_owns(im, o) || is_marked_gone(o))
        return false;
    return !row_at(im, CONF_ALIAS, key_of(im, o)) && !row_at(im, CONF_ACCOUNT, key_of(im, o));
}

/* Objects with local settings are never removed. If the entry reappeared in the source, the
 * recreated object would have lost its restrictions or its two-factor secret. */
bool source_has_local_settings(const struct conf_object *o)
{
    static const char copied[] = "source|display-name|addresses|members|owner|role|ldap-dn|logins|"
                                 "internet-address|or-address|direction";

    for (size_t i = 0; i < o->class_->count; i++) {
        const char *name = o->class_->attributes[i].name;
        const bool is_set_by_sync = strcmp(name, "enabled") == 0 && is_marked_gone(o);

        if (json_object_get(o->json, name) && !is_set_by_sync && words_index(copied, name) < 0)
            return true;
    }
    return false;
}

/* Removes departed members from a list that is kept but has no row. A disabled list distributes no
 * mail, so it loses only the members that are actually deleted. */
static void drop_gone_members(struct import *im, const struct conf_object *list)
{
    json_t *draft = conf_draft_of(im->objects, list);
    json_t *members = json_object_get(draft, "members");
    const bool is_disabled = json_is_false(json_object_get(draft, "enabled"));

    for (size_t i = json_array_size(members); i-- > 0;) {
        const struct conf_object *member =
            conf_party_object(im->from, list, conf_party_item(members, i));

        if (!is_gone(im, member))
            continue;
        if (!is_disabled || !source_keeps(im, member))
            json_array_remove(members, i);
    }
}

bool source_party_may_be_keyless(struct import *im, const struct conf_object *holder,
                                 const char *party)
{
    char *address = conf_oraddr_key(party);
    const char *alias = x4_json_text(im->mapped, address);

    free(address);
    return may_have_keyless_row(im, alias ? directory_find(im->from, alias)
                                          : conf_party_object(im->from, holder, party));
}

static void disable(struct import *im, const struct conf_object *o)
{
    import_set(im, conf_draft_of(im->objects, o), "enabled", json_false());
    import_set(im, conf_draft_of(im->objects, o), "source",
               json_sprintf("%s:%.*s" SHEET_GONE, im->source, SLICE_ARG(key_of(im, o))));
    if (o->class_->id != CONF_MAILBOX)
        import_report_ignored(
            im,
            "These entries are no longer in the source, and are disabled instead of "
            "removed to preserve their local settings",
            conf_dn_leaf(o->dn));
}

static void retire(struct import *im, const struct conf_object *o)
{
    struct need need = {im};

    if (o->class_->id == CONF_LIST)
        conf_each_reference(im->from, o, note_need, &need);
    if (need.is_needed)
        import_report_ignored(im,
                              "These lists are no longer in the source, but are kept because other "
                              "objects refer to them",
                              conf_dn_leaf(o->dn));
    else if (o->class_->id != CONF_MAILBOX && !source_has_local_settings(o))
        import_set(im, im->objects, o->dn, json_null());
    else if (conf_bool(o, "enabled"))
        disable(im, o);
}

bool source_keeps(const struct import *im, const struct conf_object *o)
{
    return o && !json_is_null(json_object_get(im->objects, o->dn));
}

static void retire_alias(struct import *im, const struct conf_object *o)
{
    if (source_keeps(im, conf_recipient_at(im->from, conf_str(o, "or-address"))))
        return;
    if (source_has_local_settings(o))
        import_report_ignored(im,
                              "These aliases are no longer in the source, but are kept to preserve "
                              "their local settings",
                              conf_dn_leaf(o->dn));
    else
        import_set(im, im->objects, o->dn, json_null());
}

static bool is_rewritten(struct import *im, const struct conf_object *o)
{
    const struct row *row = source_row_of(im, o);

    return row && row->json;
}

/* Removes an alias that its row no longer lists. An alias without a row is also removed, unless it
 * points to a local recipient. */
static void review_alias(struct import *im, const struct conf_object *o)
{
    const struct row *row = source_row_of(im, o);
    char *address;

    if (row && row->json && !row_has_internet(row, conf_str(o, "internet-address")))
        import_set(im, im->objects, o->dn, json_null());
    else if (!row && is_gone(im, o))
        retire_alias(im, o);
    if (row && row->old)
        return;
    if (x4_json_text_is(o->json, "direction", "to-x400"))
        return;
    address = conf_oraddr_key(conf_str(o, "or-address"));
    im->failed |= json_object_set_new_nocheck(im->mapped, address, json_string(o->dn)) != 0;
    free(address);
}

void source_retire(struct import *im)
{
    const struct conf_object *o = NULL;

    if (im->keyless && !json_object_size(im->by_key))
        conf_error_at(im->errors, 0, 0, "no entry has a valid key (a single ASCII word)");
    while ((o = directory_next_of(im->from, SOURCE_CLASSES & ~(1u << CONF_ALIAS), o))) {
        if (is_gone(im, o))
            retire(im, o);
        else if (may_have_keyless_row(im, o) && !is_marked_gone(o))
            import_report_ignored(
                im,
                "These entries were not found in the source, but are kept until every "
                "source entry has a valid key",
                conf_dn_leaf(o->dn));
    }
    while ((o = directory_next(im->from, CONF_LIST, o))) {
        if (!source_owns(im, o) || !source_keeps(im, o))
            continue;
        if (!is_rewritten(im, o) && !is_withheld(im, o))
            drop_gone_members(im, o);
    }
    while (im->aliases.gateway &&
           (o = directory_next_within(im->from, im->aliases.gateway, CONF_ALIAS, o)))
        review_alias(im, o);
}
