/* SPDX-License-Identifier: Apache-2.0 */
/* Checks the accounts of the web interface, and refuses a change that would lock all
 * administrators out. */
#include "conf/directory/conf_internal.h"

static void refuse(const struct slot *slot, const char *name, const char *why,
                   struct conf_errors *errors)
{
    const struct conf_spot spot = {errors, conf_where_key(slot->entry->where, name),
                                   slot->object.dn, name};

    conf_error_add(&spot, "%s", why);
}

static bool has_role(const struct conf_object *account, const char *role)
{
    return strcmp(conf_enum_name(account, "role"), role) == 0;
}

void conf_check_password_hash(const struct slot *slot, struct conf_errors *errors)
{
    const char *hash = conf_str(&slot->object, "password-hash");

    if (hash && *hash != '$')
        refuse(slot, "password-hash", "must be a hash such as $y$..., not the password", errors);
}

void conf_check_account(const struct slot *slot, struct conf_errors *errors)
{
    const struct conf_object *account = &slot->object;
    const char *key = conf_str(account, "totp-secret");

    conf_check_password_hash(slot, errors);
    if (key && key[strspn(key, "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567")])
        refuse(slot, "totp-secret", "must be base 32: A to Z and 2 to 7, without padding", errors);
    if (conf_count(account, "wall-screens") > 0 &&
        (!has_role(account, "viewer") || conf_bool(account, "contents")))
        refuse(slot, "wall-screens", "only for a viewer who may not read contents", errors);
}

/* Finds an enabled administrator, if possible one who does not expire. NULL: there is none. */
static const struct conf_object *best_administrator(const struct directory *directory)
{
    const struct sorted *all = &directory->objects;
    const unsigned accounts = 1u << CONF_ACCOUNT;
    const struct conf_object *best = NULL;
    const struct slot *slot;

    for (struct sorted_at at = sorted_first(all, accounts); (slot = sorted_get(all, at));
         sorted_next(all, &at, accounts)) {
        if (has_role(&slot->object, "administrator") && conf_bool(&slot->object, "enabled") &&
            (!best || conf_value(best, "expires")))
            best = &slot->object;
    }
    return best;
}

void conf_check_administrators(const struct directory *before, const struct directory *after,
                               struct conf_errors *errors)
{
    const struct conf_object *had = best_administrator(before), *has = best_administrator(after);
    const struct conf_spot spot = {errors, NULL, had ? had->dn : NULL, NULL};

    if (had && !has)
        conf_error_add(&spot, "it is the last administrator; make another one first");
    else if (had && conf_value(has, "expires") && !conf_value(had, "expires"))
        conf_error_add(&spot, "it is the last administrator who does not expire");
}
