/* SPDX-License-Identifier: Apache-2.0 */
/* Validates the accounts of the web console, and rejects a change that would lock out all
 * administrators. */
#include "conf/directory/check/check.h"
#include "conf/directory/conf_internal.h"

static bool has_role(const struct conf_object *account, const char *role)
{
    return strcmp(conf_enum_name(account, "role"), role) == 0;
}

void conf_check_password_hash(const struct conf_check *c, const struct conf_object *o)
{
    const char *hash = conf_str(o, "password-hash");

    if (hash && *hash != '$')
        conf_refuse(c->errors, o, "password-hash",
                    "must be a hash such as $y$..., not the password");
}

void conf_check_account(const struct conf_check *c, const struct conf_object *o)
{
    const char *key = conf_str(o, "totp-secret");

    conf_check_password_hash(c, o);
    if (conf_value(o, "ldap-dn") && conf_value(o, "password-hash"))
        conf_refuse(c->errors, o, "password-hash",
                    "cannot be set for an account that authenticates with LDAP");
    if (key && key[strspn(key, "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567")])
        conf_refuse(c->errors, o, "totp-secret",
                    "must be base 32: A to Z and 2 to 7, without padding");
    if (conf_count(o, "wall-screens") == 0)
        return;
    if (!has_role(o, "viewer") || conf_bool(o, "contents"))
        conf_refuse(c->errors, o, "wall-screens",
                    "allowed only for viewer accounts without access to message contents");
}

/* Without either, an account works only behind an authenticating proxy, if the site has one. */
static bool has_credentials(const struct conf_object *account)
{
    return conf_value(account, "password-hash") || conf_value(account, "certificates");
}

static bool expires_earlier(const struct conf_object *a, const struct conf_object *b)
{
    const char *day = conf_str(a, "expires"), *other = conf_str(b, "expires");

    return day && (!other || strcmp(day, other) < 0);
}

static bool is_more_dependable(const struct conf_object *a, const struct conf_object *b)
{
    return has_credentials(a) != has_credentials(b) ? has_credentials(a) : expires_earlier(b, a);
}

const struct conf_object *conf_local_administrator(const struct directory *directory)
{
    const struct conf_object *best = NULL;

    for (const struct conf_object *o = NULL; (o = directory_next(directory, CONF_ACCOUNT, o));) {
        if (!has_role(o, "administrator") || !conf_bool(o, "enabled") || conf_value(o, "ldap-dn"))
            continue;
        if (!best || is_more_dependable(o, best))
            best = o;
    }
    return best;
}

void conf_check_administrators(const struct conf_check *c)
{
    const struct conf_object *old_admin = conf_local_administrator(c->before);
    const struct conf_object *new_admin = conf_local_administrator(c->directory);
    const struct conf_spot spot = {c->errors, NULL, old_admin ? old_admin->dn : NULL, NULL};

    if (!old_admin || (new_admin && !is_more_dependable(old_admin, new_admin)))
        return;
    if (!new_admin)
        conf_error_add(
            &spot,
            "this is the last administrator; create another local (non-LDAP) administrator first");
    else if (!has_credentials(new_admin) && has_credentials(old_admin))
        conf_error_add(&spot, "this is the last administrator who has a password or certificate; "
                              "give another administrator a password first");
    else
        conf_error_add(&spot, "this is the last administrator account %s",
                       conf_value(old_admin, "expires") ? "that is valid for so long"
                                                        : "without an expiry date");
}
