/* SPDX-License-Identifier: Apache-2.0 */
/* Assigns O/R addresses to the rows of a sync. Existing owners keep their addresses. Addresses that
 * the source specifies are assigned next. Only then are addresses generated for new entries that
 * have none, so a generated address never displaces an explicit one. */
#include "conf/sheet/import.h"

#include "base/json.h"
#include "conf/directory/index/parties.h"
#include "conf/schema/values.h"
#include "oraddr/attr.h"
#include "oraddr/charset.h"
#include "text/ascii_text.h"

#include <stdlib.h>

enum { NUMBERED_MAX = 99, NUMBER_LENGTH = sizeof("-99") - 1 };

/* The other object or row that already owns an address. At most one member is set. */
struct holder {
    const struct conf_object *object;
    const struct row *row;
};

static const struct conf_object *alias_for(const struct import *im, const char *key)
{
    const char *dn = x4_json_text(im->mapped, key);

    return dn ? directory_find(im->from, dn) : NULL;
}

static bool keeps_address(struct import *im, const struct conf_object *o, const char *address)
{
    const struct row *row = source_row_of(im, o);

    if (row && row->json)
        return row_has_or_address(im, row, address);
    return source_keeps(im, o);
}

static struct holder find_holder(struct import *im, const struct row *row, const char *address,
                                 const char *key)
{
    const struct conf_object *alias = alias_for(im, key);
    const struct conf_object *object = directory_find_address(im->from, key);
    const struct row *rival = import_find_row(im, im->by_key, key);

    if (!object && source_owns(im, alias))
        object = alias;
    if (object && source_row_of(im, object) != row && keeps_address(im, object, address))
        return (struct holder){.object = object};
    if (rival && rival != row && rival->json)
        return (struct holder){.row = rival};
    return (struct holder){.row = NULL};
}

/* ---- stated addresses ------------------------------------------------------------------------ */

void source_refuse_taken(struct import *im, const struct row *row, const char *address,
                         const struct conf_object *holder)
{
    const json_t *planned = json_object_get(im->objects, holder->dn);
    const bool is_disabled =
        json_is_false(json_object_get(planned ? planned : holder->json, "enabled"));
    const bool may_be_recreated = !row->old && holder->class_ == row->class_ &&
                                  source_owns(im, holder) && !source_row_of(im, holder);

    if (is_disabled && may_be_recreated) {
        import_refuse(im, row, NULL,
                      "%s already belongs to %s, which is disabled. To keep it for this entry, run "
                      "x400ctl set \"%s\" source=%s enabled= (for a different person, free the "
                      "address with x400ctl leave)",
                      address, conf_dn_leaf(holder->dn), conf_dn_leaf(holder->dn), row->source);
        return;
    }
    import_refuse(im, row, NULL, "%s already belongs to %s%s", address, conf_dn_leaf(holder->dn),
                  is_disabled ? ", which is disabled; run x400ctl leave to free the address" : "");
}

static void claim(struct import *im, struct row *row, const char *address, const char *key)
{
    const struct conf_object *alias = alias_for(im, key);
    const struct holder holder = find_holder(im, row, address, key);

    if (alias && !source_owns(im, alias))
        row->has_main_alias |= address == row_main_address(row);
    if (holder.object)
        source_refuse_taken(im, row, address, holder.object);
    else if (holder.row)
        import_refuse(im, row, NULL, "%s already belongs to %s", address, holder.row->name);
    else
        import_index_row(im, im->by_key, key, row);
}

void source_claim_addresses(struct import *im, struct row *row)
{
    const char *address;

    for (size_t i = 0; (address = conf_party_item(json_object_get(row->json, "addresses"), i));
         i++) {
        char *key = conf_oraddr_key(address);

        if (key)
            claim(im, row, address, key);
        free(key);
    }
}

/* ---- generated addresses --------------------------------------------------------------------- */

static struct holder holder_of(struct import *im, const struct row *row, const json_t *address)
{
    char *key = address ? conf_oraddr_key(json_string_value(address)) : NULL;
    struct holder holder = {NULL};

    if (key)
        holder = find_holder(im, row, json_string_value(address), key);
    free(key);
    return holder;
}

static bool is_free(struct import *im, const struct row *row, const json_t *address)
{
    const struct holder holder = holder_of(im, row, address);

    return address && !holder.object && !holder.row;
}

static bool is_ascii(const json_t *address)
{
    return address && text_is_ascii(slice_str(json_string_value(address)));
}

/* Returns true if the address's owner may be the same person as the row: a manually created mailbox
 * that should be linked to the entry, or the mailbox of an entry that was deleted and recreated. A
 * second mailbox would split that person's mail, so the operator has to decide. */
static bool may_be_same_person(struct import *im, const struct row *row,
                               const struct conf_object *holder)
{
    if (!holder)
        return false;
    if (!source_owns(im, holder))
        return true;
    return !source_row_of(im, holder) &&
           conf_dn_equal(conf_dn_leaf(holder->dn), row_text(im, row, SHEET_NAME));
}

/* Returns a free address whose surname is the row's login name, or NULL. */
static json_t *address_from_login(struct import *im, const struct row *row)
{
    const size_t longest = or_attr_info(OR_S)->max;
    const struct slice login = slice_str(row->name);
    json_t *address = NULL;

    for (int n = 1; !address && n <= NUMBERED_MAX; n++) {
        const struct slice head = or_text_head(login, n == 1 ? longest : longest - NUMBER_LENGTH);
        const char *surname = n == 1 ? arena_str(&im->arena, head)
                                     : arena_printf(&im->arena, "%.*s-%d", SLICE_ARG(head), n);
        const struct conf_person person = {.name = "", .surname = surname};
        json_t *made =
            surname ? conf_naming_addresses(&im->naming, row->class_, &person, NULL) : NULL;

        if (!made)
            return NULL;
        if (is_free(im, row, json_array_get(made, 0)))
            address = json_incref(json_array_get(made, 0));
        json_decref(made);
    }
    return address;
}

/* The primary address is derived from the personal name. The login name is used instead if that
 * address is too long, is already taken, or has characters that other MTAs may not support. */
static json_t *choose_addresses(struct import *im, const struct row *row, json_t *personal)
{
    const json_t *first = json_array_get(personal, 0);
    const bool is_available = is_free(im, row, first);
    json_t *login = is_available && is_ascii(first) ? NULL : address_from_login(im, row);
    const bool prefers_login = !is_available || is_ascii(login);
    json_t *addresses = json_array();

    if (login && prefers_login) {
        import_append(im, addresses, json_incref(login));
        import_set(im, im->by_login, row->name, json_true());
    } else if (is_available) {
        import_note_sample(im, personal);
    }
    JSON_FOR(address, personal) {
        if (is_free(im, row, address) && !json_equal(address, json_array_get(addresses, 0)))
            import_append(im, addresses, json_incref(address));
    }
    json_decref(login);
    return addresses;
}

void source_generate_addresses(struct import *im, struct row *row)
{
    const struct conf_person person = row_person(im, row);
    json_t *personal = conf_naming_addresses(&im->naming, row->class_, &person, NULL);
    const struct holder holder = holder_of(im, row, json_array_get(personal, 0));

    if (may_be_same_person(im, row, holder.object)) {
        source_refuse_taken(im, row, conf_party_item(personal, 0), holder.object);
    } else {
        import_set(im, row->json, "addresses", choose_addresses(im, row, personal));
        if (row_main_address(row))
            source_claim_addresses(im, row);
        else
            import_refuse(im, row, NULL, "cannot generate an O/R address%s",
                          *im->naming.space
                              ? " from the name; add an address to the directory entry"
                              : " because gdi is not set for the site");
    }
    json_decref(personal);
}
