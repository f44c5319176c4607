/* SPDX-License-Identifier: Apache-2.0 */
/* Accounts, as x400-admin needs them to sign people in. */
#include "control/internal.h"

static json_t *account_json(struct control *c, const struct conf_object *o)
{
    json_t *account = json_deep_copy(o->json);
    json_t *defaults = conf_class_defaults(o->class_);

    (void)c;
    if (json_object_update_missing(account, defaults) ||
        json_object_set_new(account, "account", json_string(o->dn)) ||
        json_object_set_new(account, "name", json_string(conf_dn_leaf(o->dn)))) {
        json_decref(account);
        account = NULL;
    }
    json_decref(defaults);
    return account;
}

void control_accounts(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    (void)query;
    control_list_objects(ctx, CONF_ACCOUNT, account_json, reply);
}
