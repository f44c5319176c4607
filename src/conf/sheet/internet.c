/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the aliases of the gateway in step with the rows: a recipient's Internet addresses become
 * aliases, these follow a changed O/R address, and they go when the recipient does. */
#include "conf/sheet/import.h"

#include "base/hash.h"
#include "base/json.h"
#include "oraddr/charset.h"

#include <inttypes.h>
#include <stdio.h>

enum { NAME_OCTETS = 64, NAME_DIGEST = 17 };

const char *row_main_address(const struct row *row)
{
    return json_string_value(json_array_get(json_object_get(row->json, "addresses"), 0));
}

bool row_has_or_address(struct import *im, const struct row *row, const char *address)
{
    const json_t *addresses = json_object_get(row->json, "addresses");

    for (size_t i = 0; i < json_array_size(addresses); i++) {
        if (is_same_or_address(im, json_string_value(json_array_get(addresses, i)), address))
            return true;
    }
    return false;
}

static bool keeps_or_addresses(const struct row *row)
{
    return row->old && json_equal(json_object_get(row->old->json, "addresses"),
                                  json_object_get(row->json, "addresses"));
}

bool row_has_internet(const struct row *row, const char *internet)
{
    for (size_t i = 0; i < json_array_size(row->internet); i++) {
        if (conf_dn_equal(json_string_value(json_array_get(row->internet, i)), internet))
            return true;
    }
    return !row->internet && row_main_address(row);
}

void import_drop_aliases(struct import *im, const struct row *row)
{
    size_t count;
    const struct sheet_alias *aliases = sheet_aliases_of(&im->aliases, row->old, &count);

    for (size_t i = 0; i < count; i++) {
        if (!row_has_internet(row, aliases[i].internet))
            import_set(im, im->objects, aliases[i].object->dn, json_null());
    }
}

/* An alias is named after its address. If that is no name, or somebody else's, it is cut and gets a
 * digest. */
static void name_alias(const struct import *im, const char *internet, char *dn, size_t size)
{
    const char *gateway = im->aliases.gateway->dn;
    const struct slice head =
        or_text_head(slice_make(internet, strcspn(internet, "/")), NAME_OCTETS - NAME_DIGEST);

    snprintf(dn, size, "%s/cn=Aliases/cn=%s", gateway, internet);
    if (strlen(internet) > NAME_OCTETS || strchr(internet, '/') || directory_find(im->from, dn))
        snprintf(dn, size, "%s/cn=Aliases/cn=%.*s %016" PRIx64, gateway, SLICE_ARG(head),
                 hash_caseless(HASH_START, slice_str(internet)));
}

static struct slice domain_of(const char *internet)
{
    const char *at = strrchr(internet, '@');

    return slice_str(at ? at + 1 : internet);
}

/* Returns true for the gateway's domain and its subdomains. The Internet mail server routes only
 * these to the gateway, because it has no list of the aliases. */
static bool is_at_gateway(const struct import *im, struct slice domain)
{
    const struct slice own = slice_str(conf_str(im->aliases.gateway, "domain"));
    const size_t above = domain.len > own.len ? domain.len - own.len : 0;

    if (!slice_eq_nocase(slice_from(domain, above), own))
        return false;
    return above == 0 || domain.p[above - 1] == '.';
}

static void note_domain(struct import *im, json_t *domains, const char *internet)
{
    char key[CONF_DN_MAX + 1];

    conf_dn_key(domain_of(internet), key);
    if (!is_at_gateway(im, domain_of(internet)))
        import_set(im, domains, key, json_true());
}

/* Drops a contact's addresses in external domains. An alias for such an address would make mail
 * from the contact appear to be local. */
static void filter_contact_addresses(struct import *im, const struct row *row,
                                     const json_t *own_domains)
{
    const struct slice target_domain = domain_of(x4_json_text_or(row->json, "target", ""));
    char key[CONF_DN_MAX + 1];

    for (size_t i = json_array_size(row->internet); i-- > 0;) {
        const char *internet = json_string_value(json_array_get(row->internet, i));
        const struct slice domain = domain_of(internet);

        conf_dn_key(domain, key);
        if (is_at_gateway(im, domain) || sheet_alias_find(&im->aliases, internet))
            continue;
        if (json_object_get(own_domains, key) && !slice_eq_nocase(domain, target_domain))
            continue;
        import_report_lost(
            im, "These contact addresses are ignored because they are in external domains",
            internet);
        json_array_remove(row->internet, i);
    }
}

void import_filter_contact_addresses(struct import *im)
{
    json_t *own_domains = json_object(); /* the sender domains of the site's own users */

    for (size_t i = 0; i < im->aliases.count; i++) {
        const struct sheet_alias *alias = &im->aliases.by_owner[i];

        if (alias->is_main && alias->owner && alias->owner->class_->id != CONF_CONTACT)
            note_domain(im, own_domains, alias->internet);
    }
    for (size_t i = 0; i < im->count; i++) {
        if (json_array_size(im->rows[i].internet) && im->rows[i].class_->id != CONF_CONTACT)
            note_domain(im, own_domains,
                        json_string_value(json_array_get(im->rows[i].internet, 0)));
    }
    for (size_t i = 0; i < im->count; i++) {
        if (im->rows[i].internet && im->rows[i].class_->id == CONF_CONTACT)
            filter_contact_addresses(im, &im->rows[i], own_domains);
    }
    json_decref(own_domains);
}

/* Creates an alias, or updates `old` if that is not NULL. Only a recipient's primary alias is used
 * for outbound mail. */
static void put_alias(struct import *im, const struct row *row, const char *internet,
                      const struct sheet_alias *old, bool is_main)
{
    json_t *json = old ? json_copy((json_t *)(uintptr_t)old->object->json)
                       : json_pack("{s:s}", "internet-address", internet);
    char dn[3 * CONF_DN_MAX];

    if (!old || !is_same_or_address(im, conf_str(old->object, "or-address"), row_main_address(row)))
        import_set(im, json, "or-address", json_string(row_main_address(row)));
    if (row->source)
        import_set(im, json, "source", json_string(row->source));
    if (!is_main)
        import_set(im, json, "direction", json_string("to-x400"));
    else if (old && !old->is_main)
        json_object_del(json, "direction");
    if (!old) {
        name_alias(im, internet, dn, sizeof(dn));
        note_domain(im, im->other_domains, internet);
    }
    import_set(im, im->objects, old ? old->object->dn : dn, json);
}

static bool alias_belongs_to_row(struct import *im, const struct sheet_alias *alias,
                                 const struct row *row)
{
    if (alias->owner)
        return alias->owner == row->old;
    return row_has_or_address(im, row, conf_str(alias->object, "or-address"));
}

/* Reserves an Internet address for a row. Adds an error and returns false if it is in use. */
static bool claim(struct import *im, const struct row *row, const char *internet,
                  const struct sheet_alias *old)
{
    const struct row *other_row = import_find_row(im, im->by_internet, internet);
    const struct sheet_column *email = sheet_column(&im->header, SHEET_EMAIL, NULL);
    const struct sheet_column *column =
        row_cell(im, row, email) ? email : sheet_column(&im->header, SHEET_ADDRESSES, NULL);

    if (other_row) {
        import_refuse(im, row, column, "%s also appears in row %d", internet, other_row->number);
        return false;
    }
    import_index_row(im, im->by_internet, internet, row);
    if (!old || alias_belongs_to_row(im, old, row) ||
        json_is_null(json_object_get(im->objects, old->object->dn)))
        return true;
    import_refuse(im, row, column, "%s already belongs to %s", internet,
                  old->owner ? conf_dn_leaf(old->owner->dn) : conf_str(old->object, "or-address"));
    return false;
}

/* A sync never modifies a manually created alias, even if the alias matches the row. */
static void put_for_source(struct import *im, const struct row *row, const char *internet,
                           bool is_main)
{
    const struct sheet_alias *old = sheet_alias_find(&im->aliases, internet);
    const struct row *other_row = import_find_row(im, im->by_internet, internet);

    if (other_row && other_row->json) {
        import_refuse(im, row, NULL, "%s already belongs to %s", internet, other_row->name);
    } else if (!old || source_row_of(im, old->object) == row ||
               json_is_null(json_object_get(im->objects, old->object->dn))) {
        import_index_row(im, im->by_internet, internet, row);
        put_alias(im, row, internet, old, is_main);
    } else if (!row_has_or_address(im, row, conf_str(old->object, "or-address"))) {
        source_refuse_taken(im, row, internet, old->owner ? old->owner : old->object);
    }
}

/* A recipient that already exists keeps the sender address that its correspondents know. Several
 * entries may share the address, such as a person and that person's administrator account. */
static void put_fallback_mail(struct import *im, const struct row *row, const char *internet)
{
    size_t count;
    const struct sheet_alias *old_aliases = sheet_aliases_of(&im->aliases, row->old, &count);
    const bool keeps_sender = row->old && !(count && old_aliases->is_main);

    put_for_source(im, row, internet, !keeps_sender && !row->has_main_alias);
    if (im->errors->count)
        import_report_ignored(
            im, "The address in the mail attribute of these entries is already in use", row->name);
    else if (keeps_sender)
        import_report_ignored(
            im,
            "These recipients receive mail at the address in their mail attribute, "
            "but keep their previous sender address",
            row->name);
    conf_errors_free(im->errors);
}

void import_put_aliases(struct import *im, const struct row *row)
{
    size_t count, i;
    const struct sheet_alias *old_aliases = sheet_aliases_of(&im->aliases, row->old, &count);
    const char *first = json_string_value(json_array_get(row->internet, 0));
    /* If the primary addresses are unchanged, existing aliases keep their configured directions. */
    const bool is_unchanged =
        count && first && conf_dn_equal(old_aliases->internet, first) && keeps_or_addresses(row);
    json_t *item;

    if (!row_main_address(row))
        return;
    for (i = 0; !row->internet && !keeps_or_addresses(row) && i < count; i++) {
        if (!row_has_or_address(im, row, conf_str(old_aliases[i].object, "or-address")))
            put_alias(im, row, old_aliases[i].internet, &old_aliases[i],
                      i == 0 && old_aliases->is_main);
    }
    json_array_foreach(row->internet, i, item)
    {
        const char *internet = json_string_value(item);
        const struct sheet_alias *old = sheet_alias_find(&im->aliases, internet);
        const bool keeps_alias = is_unchanged && old && old->owner == row->old;

        if (row->has_fallback_mail)
            put_fallback_mail(im, row, internet);
        else if (im->source)
            put_for_source(im, row, internet, i == 0 && !row->has_main_alias);
        else if (claim(im, row, internet, old) && !keeps_alias)
            put_alias(im, row, internet, old, i == 0);
    }
}
