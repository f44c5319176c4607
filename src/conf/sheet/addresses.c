/* SPDX-License-Identifier: Apache-2.0 */
/* Sorts the addresses in a row by their type. It sets the O/R addresses of the recipient and the
 * target of a contact, makes an address for a new recipient that has none, and keeps the Internet
 * addresses for internet.c. */
#include "conf/directory/index/typed_address.h"
#include "conf/sheet/import.h"

#include "base/json.h"
#include "base/limits.h"
#include "base/words.h"
#include "conf/schema/values.h"
#include "internet/mixer/address/mailbox.h"
#include "oraddr/oraddr.h"
#include "text/ascii_text.h"

#include <stdio.h>
#include <stdlib.h>

enum { TYPE_MAX = 20, ADDRESSES_MAX = 100, KEPT_KEYS = 2048, SCRATCH_MAX = 4 * 1024 * 1024 };

#define NO_GATEWAY "No gateway is configured, so "

/* ---- one address ----------------------------------------------------------------------------- */

struct slice address_take_type(const char **address)
{
    const size_t len = strspn(*address, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
                                        "0123456789_");
    const struct slice type = slice_make(*address, len);

    if (!len || len > TYPE_MAX || (*address)[len] != ':' ||
        slice_eq_nocase(type, SLICE_LIT("DDA"))) /* "DDA:RFC-822=..." begins an O/R address */
        return SLICE_NONE;
    *address += len + 1;
    *address += strspn(*address, " ");
    return type;
}

/* Each address of a row is compared with all its others, so their keys are kept for a while. */
static const json_t *key_of(struct import *im, const char *address)
{
    if (!json_object_get(im->keys, address)) {
        char *key = conf_oraddr_key(address);

        import_set(im, im->keys, address, key ? json_string_nocheck(key) : json_null());
        free(key);
    }
    return json_object_get(im->keys, address);
}

bool is_same_or_address(struct import *im, const char *a, const char *b)
{
    const json_t *key;

    if (strcmp(a, b) == 0)
        return true;
    if (json_object_size(im->keys) > KEPT_KEYS)
        json_object_clear(im->keys);
    key = key_of(im, a);
    return json_is_string(key) && json_equal(key, key_of(im, b));
}

/* Exchange's "c=GB;a= ;p=ACME;s=Smith;" is stored in the form that people see everywhere else. That
 * form shows only one variant of an attribute, so an address with others stays as it is written. */
json_t *import_or_address(struct import *im, const char *text)
{
    const bool is_simple = text_is_ascii(slice_str(text)) && !strpbrk(text, "*{");
    struct conf_meant meant = {text};
    struct or_address address;
    struct arena scratch;
    json_t *json = NULL;
    struct buf out;

    arena_init(&scratch, SCRATCH_MAX);
    buf_init(&out, 2 * LIMIT_ORADDR_TEXT);
    if (conf_is_aftn_address(text) &&
        conf_map_aftn_address(im->naming.aftn, text, &scratch, &meant, &out))
        conf_error_at(im->errors, 0, 0, "%.*s", SLICE_ARG(buf_view(&out)));
    else if (or_address_check(slice_str(meant.address), &scratch, &address, &out))
        conf_error_at(im->errors, 0, 0, "'%.100s' is not an O/R address: %.*s", text,
                      SLICE_ARG(buf_view(&out)));
    else if (is_simple && or_address_print(&address, OR_TEXT_A, &out) == X4_OK)
        json = json_stringn((const char *)buf_view(&out).p, out.len);
    else
        json = json_string(text);
    buf_free(&out);
    arena_free(&scratch);
    return json;
}

/* Outlook copies an address as "Ann Smith <ann@example.com>". NULL after an error was added. */
static json_t *internet_address(struct import *im, const char *text)
{
    const char *bracket = strchr(text, '<');
    const struct slice bare = bracket && text[strlen(text) - 1] == '>'
                                  ? slice_trim(slice_str(bracket), "<> ")
                                  : slice_str(text);
    struct address_mailbox mailbox;
    struct arena scratch;
    bool is_good;

    arena_init(&scratch, SCRATCH_MAX);
    is_good = memchr(bare.p, '@', bare.len) && bare.len < CONF_DN_MAX &&
              address_mailbox_parse(bare, &scratch, &mailbox) == X4_OK;
    arena_free(&scratch);
    if (is_good)
        return json_stringn((const char *)bare.p, bare.len);
    conf_error_at(im->errors, 0, 0, "'%.100s' is not an Internet address such as ann@example.com",
                  text);
    return NULL;
}

enum kind { X400, INTERNET, OTHER };

/* Takes the type off the address. Without one, its looks decide, and then its column. */
static enum kind kind_of(const char **address, enum sheet_role role, struct slice *type)
{
    const char *at, *equals;

    *type = address_take_type(address);
    if (slice_present(*type))
        return words_find("X400", *type) >= 0          ? X400
               : words_find("SMTP|mailto", *type) >= 0 ? INTERNET
                                                       : OTHER;
    at = strrchr(*address, '@');
    equals = strrchr(*address, '=');
    if (at || equals)
        return at && (!equals || equals < at) && !strchr(at, ';') ? INTERNET : X400;
    return role == SHEET_EMAIL ? INTERNET : X400;
}

/* ---- the addresses of a row ------------------------------------------------------------------ */

/* Addresses of one kind, without doubles. */
struct found {
    json_t *list;
    bool replaces; /* those that the recipient has; otherwise they are added */
    bool has_main;
};

static size_t index_in(struct import *im, const json_t *list, const char *address, enum kind kind)
{
    size_t i = 0;

    for (; i < json_array_size(list); i++) {
        const char *other = json_string_value(json_array_get(list, i));

        if (kind == X400 ? is_same_or_address(im, other, address) : conf_dn_equal(other, address))
            break;
    }
    return i;
}

static bool is_in(struct import *im, const json_t *list, const char *address, enum kind kind)
{
    return index_in(im, list, address, kind) < json_array_size(list);
}

/* Adds an address to the list, keeping the primary address first. Exchange marks the primary
 * address by writing its type in capitals, and may list it in any position. */
static void add_found(struct import *im, struct found *found, json_t *address, enum kind kind,
                      bool is_main)
{
    const bool becomes_main = is_main && !found->has_main;

    if (!address)
        return;
    if (becomes_main)
        json_array_remove(found->list, index_in(im, found->list, json_string_value(address), kind));
    if (is_in(im, found->list, json_string_value(address), kind)) {
        json_decref(address);
    } else if (becomes_main) {
        im->failed |= json_array_insert_new(found->list, 0, address) != 0;
        found->has_main = true;
    } else {
        import_append(im, found->list, address);
    }
}

/* An address that the recipient has keeps its spelling, and stays valid whatever the rules are. */
static json_t *or_address_of(struct import *im, const struct row *row, const char *text)
{
    const json_t *old = json_object_get(row->json, "addresses");
    json_t *same = json_array_get(old, index_in(im, old, text, X400));

    return same ? json_incref(same) : import_or_address(im, text);
}

/* Exchange gives every recipient an address of each installed type, so the report names the type,
 * and need not list all addresses. */
static void report_other_type(struct import *im, struct slice type, const char *address)
{
    char text[TYPE_MAX + 64];

    if (!im->header.is_exchange) {
        snprintf(text, sizeof(text), "%.*s", SLICE_ARG(type));
        import_report_ignored(im, "Addresses of these types are ignored", text);
        return;
    }
    snprintf(text, sizeof(text), "%.*s addresses are not supported, so all of them are ignored",
             SLICE_ARG(type));
    import_report_ignored(im, text, address);
}

void import_report_skipped_addresses(struct import *im, const struct row *row)
{
    static const enum sheet_role roles[] = {SHEET_ADDRESSES, SHEET_SECONDARY};

    for (size_t i = 0; im->header.is_exchange && i < sizeof(roles) / sizeof(*roles); i++) {
        const char *cell = row_text(im, row, roles[i]), *address;
        struct sheet_values values =
            sheet_values_of(cell_clears_attribute(cell) ? NULL : cell, false);

        while ((address = import_next_value(im, &values)) != NULL)
            import_report_lost(im, "These addresses belong to skipped rows, and will get no mail",
                               address);
    }
}

static void read_column(struct import *im, const struct row *row, enum sheet_role role,
                        struct found found[OTHER])
{
    const struct sheet_column *column = sheet_column(&im->header, role, NULL);
    const char *cell = row_cell(im, row, column), *address;
    struct sheet_values values = sheet_values_of(cell, !im->header.is_exchange);
    const size_t errors = im->errors->count;

    if (cell_clears_attribute(cell)) {
        found[X400].replaces |= role == SHEET_ADDRESSES && !im->source;
        found[INTERNET].replaces |=
            role == SHEET_EMAIL || (role == SHEET_ADDRESSES && im->header.is_exchange);
        return;
    }
    for (unsigned n = 0; (address = import_next_value(im, &values)) != NULL; n++) {
        struct slice type;
        const enum kind kind = kind_of(&address, role, &type);

        if (n == 2 * ADDRESSES_MAX) {
            conf_error_at(im->errors, 0, 0, "more than %d addresses", 2 * ADDRESSES_MAX);
            break;
        }
        if (kind == OTHER) {
            report_other_type(im, type, address);
            continue;
        }
        found[kind].replaces |= role != SHEET_SECONDARY && role != SHEET_TARGET;
        add_found(im, &found[kind],
                  kind == X400 ? or_address_of(im, row, address) : internet_address(im, address),
                  kind,
                  type.len ? role != SHEET_SECONDARY && type.p[0] < 'a'
                           : role == SHEET_EMAIL && kind == INTERNET && !strchr(cell, ':'));
    }
    import_locate_errors(im, errors, row, column);
}

/* ---- a contact's target ---------------------------------------------------------------------- */

/* Sites that leave Exchange have custom recipients in systems that are long gone. They must not
 * stand in the way of all other rows. */
static void leave_out(struct import *im, struct row *row, const char *sentence)
{
    import_report_ignored(im, sentence, row->name);
    if (!row->old)
        import_report_skipped_addresses(im, row);
    json_object_del(im->objects, row->dn);
    row->json = NULL;
    row->action = row->old ? ROW_UNUSED : ROW_LEFT_OUT;
}

static void set_target(struct import *im, struct row *row, json_t *target, enum kind kind)
{
    const char *old = x4_json_text(row->json, "target"), *text = json_string_value(target);

    if (!text ||
        (old && (strcmp(old, text) == 0 || (kind == X400 && is_same_or_address(im, old, text)))))
        return;
    if (kind == INTERNET && !im->aliases.gateway)
        leave_out(im, row, NO_GATEWAY "these Internet contacts are skipped");
    else
        import_set(im, row->json, "target", json_incref(target));
}

static void read_target(struct import *im, struct row *row, const struct sheet_column *column)
{
    const char *address = row_cell(im, row, column), *old = x4_json_text(row->json, "target");
    const size_t errors = im->errors->count;
    struct slice type;
    const enum kind kind = kind_of(&address, SHEET_TARGET, &type);
    json_t *target;

    if (old && strcmp(old, address) == 0)
        return;
    if (kind == OTHER) {
        leave_out(im, row,
                  "These contacts are skipped because they have neither an X.400 nor an Internet "
                  "address");
        return;
    }
    target = kind == X400 ? import_or_address(im, address) : internet_address(im, address);
    set_target(im, row, target, kind);
    json_decref(target);
    import_locate_errors(im, errors, row, column);
}

/* A plain sheet may have the target where others have their address. Exchange repeats it among the
 * contact's own addresses, where it would lead in a circle. */
static void find_target(struct import *im, struct row *row, struct found found[OTHER])
{
    const struct sheet_column *column = sheet_column(&im->header, SHEET_TARGET, NULL);
    const enum kind first = json_array_size(found[X400].list) ? X400 : INTERNET;
    const char *target;

    if (row_cell(im, row, column)) {
        read_target(im, row, column);
    } else if (!im->header.is_exchange || !row->old) {
        set_target(im, row, json_array_get(found[first].list, 0), first);
        found[first].replaces &= json_array_size(found[first].list) != 1;
    }
    target = x4_json_text(row->json, "target");
    for (enum kind kind = X400; target && kind < OTHER; kind++)
        json_array_remove(found[kind].list, index_in(im, found[kind].list, target, kind));
}

/* ---- the whole row --------------------------------------------------------------------------- */

struct conf_person row_person(const struct import *im, const struct row *row)
{
    const char *name = im->header.is_exchange ? NULL : row_text(im, row, SHEET_NAME);

    return (struct conf_person){name ? name : row->name, row_text(im, row, SHEET_GIVEN_NAME),
                                row_text(im, row, SHEET_INITIALS),
                                row_text(im, row, SHEET_SURNAME)};
}

void import_note_sample(struct import *im, json_t *addresses)
{
    if (json_array_size(addresses) > json_array_size(im->sample))
        x4_json_replace(&im->sample, json_incref(addresses));
}

static void make_address(struct import *im, struct row *row, json_t *list)
{
    const struct conf_spot spot = {.errors = im->errors};
    const struct conf_person person = row_person(im, row);
    const size_t errors = im->errors->count;
    json_t *made = conf_naming_addresses(&im->naming, row->class_, &person, &spot);

    im->failed |= !made && im->errors->count == errors;
    for (size_t i = json_array_size(made); i-- > 0;) {
        json_t *address = json_array_get(made, i);

        json_array_remove(list, index_in(im, list, json_string_value(address), X400));
        im->failed |= json_array_insert(list, 0, address) != 0;
    }
    import_locate_errors(
        im, errors, row,
        sheet_column(&im->header, person.surname ? SHEET_SURNAME : SHEET_NAME, NULL));
    import_note_sample(im, made);
    json_decref(made);
}

/* Puts what the recipient has in front of what is added. Takes the reference of old. */
static void keep_old(struct import *im, json_t *old, struct found *found, enum kind kind)
{
    json_t *address;
    size_t i;

    json_array_foreach(found->list, i, address)
    {
        if (!is_in(im, old, json_string_value(address), kind))
            import_append(im, old, json_incref(address));
    }
    json_decref(found->list);
    found->list = old;
}

static void set_or_addresses(struct import *im, struct row *row, struct found *found)
{
    json_t *old = json_object_get(row->json, "addresses");
    const bool needs_address = row->class_->id != CONF_CONTACT;
    bool lacks_main_address;

    if (old && !found->replaces)
        keep_old(im, json_copy(old), found, X400);
    if (row->class_->id == CONF_ALIAS && !json_array_size(found->list) &&
        source_alias_address(im, row))
        import_append(im, found->list, json_string(source_alias_address(im, row)));
    /* source_generate_addresses() needs to know the addresses of all other rows first. */
    if (im->source && !json_array_size(found->list))
        return;
    lacks_main_address = !json_array_size(found->list) || (!old && !found->replaces);
    if (needs_address && lacks_main_address)
        make_address(im, row, found->list);
    if (json_array_size(found->list))
        import_set(im, row->json, "addresses", json_incref(found->list));
    else if (json_array_size(old))
        json_object_del(row->json, "addresses");
}

static void keep_internet_addresses(struct import *im, struct row *row, struct found *found)
{
    size_t count;
    const struct sheet_alias *aliases = sheet_aliases_of(&im->aliases, row->old, &count);

    if (!found->replaces && !json_array_size(found->list))
        return;
    if (!im->aliases.gateway) {
        if (json_array_size(found->list) && !im->header.is_exchange)
            import_report_ignored(im, NO_GATEWAY "addresses of this type are ignored", "SMTP");
        for (size_t i = 0; im->header.is_exchange && i < json_array_size(found->list); i++)
            import_report_ignored(im, NO_GATEWAY "all SMTP addresses are ignored",
                                  json_string_value(json_array_get(found->list, i)));
        return;
    }
    if (!im->source && !json_array_size(json_object_get(row->json, "addresses"))) {
        for (size_t i = 0; i < json_array_size(found->list); i++)
            import_report_lost(im,
                               "These Internet addresses are ignored because their contacts have "
                               "no local O/R address",
                               json_string_value(json_array_get(found->list, i)));
        return;
    }
    if (!found->replaces) {
        json_t *old = json_array();

        for (size_t i = 0; i < count; i++)
            import_append(im, old, json_string(aliases[i].internet));
        keep_old(im, old, found, INTERNET);
    }
    row->internet = json_incref(found->list);
}

/* Active Directory does not validate its "mail" attribute, so an invalid value is only reported,
 * and does not prevent the mailbox from being imported. */
static void read_fallback_mail(struct import *im, struct row *row, struct found *found)
{
    const char *cell = row_text(im, row, SHEET_FALLBACK_MAIL);
    json_t *address;

    if (!cell || json_array_size(found->list) || im->errors->count)
        return;
    address = internet_address(im, cell);
    conf_errors_free(im->errors);
    row->has_fallback_mail = address != NULL;
    if (address)
        import_append(im, found->list, address);
    else
        import_report_ignored(
            im, "The mail attribute of these entries is not a valid Internet address", row->name);
}

/* A person without a mailbox here and without an O/R address needs no alias, because the gateway
 * can map any Internet address. */
static void check_alias_row(struct import *im, const struct row *row, const struct found *internet)
{
    if (row_main_address(row))
        return;
    if (json_array_size(internet->list))
        import_report_ignored(
            im,
            "No alias is created for these users because they have no O/R address; "
            "lists use their Internet addresses",
            row->name);
    else
        import_refuse(im, row, NULL,
                      "the entry has neither an O/R address nor an Internet address");
}

void import_addresses(struct import *im, struct row *row)
{
    struct found found[OTHER] = {{json_array()}, {json_array(), .replaces = im->source != NULL}};
    const bool is_contact = row->class_->id == CONF_CONTACT;
    const size_t errors = im->errors->count;

    read_column(im, row, SHEET_ADDRESSES, found);
    read_column(im, row, SHEET_EMAIL, found);
    if (!is_contact && im->header.is_exchange)
        read_column(im, row, SHEET_TARGET, found);
    else if (!is_contact && row_text(im, row, SHEET_TARGET))
        import_report_ignored(
            im, "The target is ignored for these recipients because they are not contacts",
            row->name);
    read_column(im, row, SHEET_SECONDARY, found);
    read_fallback_mail(im, row, &found[INTERNET]);
    if (is_contact)
        find_target(im, row, found);
    if (row->json && im->errors->count == errors) {
        if (is_contact && !json_object_get(row->json, "target"))
            import_refuse(im, row, sheet_column(&im->header, SHEET_TARGET, NULL),
                          "contact %s requires a target address", row->name);
        set_or_addresses(im, row, &found[X400]);
        keep_internet_addresses(im, row, &found[INTERNET]);
        if (row->class_->id == CONF_ALIAS)
            check_alias_row(im, row, &found[INTERNET]);
    }
    json_decref(found[X400].list);
    json_decref(found[INTERNET].list);
}
