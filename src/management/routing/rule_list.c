/* SPDX-License-Identifier: Apache-2.0 */
/* Implements /v1/rules, which lists the site's mail rules in order, with this node's match counts.
 */
#include "conf/directory/rules/rules.h"
#include "management/common/handlers.h"
#include "management/routing/routing.h"
#include "mta/work/rule_matches.h"

json_t *control_describe_rule(const struct conf_object *rule)
{
    return json_pack("{s:s, s:I, s:b, s:s, s:s, s:s*, s:b}", "rule", rule->dn, "position",
                     (json_int_t)conf_int(rule, "position"), "enabled", conf_bool(rule, "enabled"),
                     "condition", conf_str(rule, "condition"), "action",
                     conf_enum_name(rule, "action"), "target", conf_str(rule, "target"),
                     "include-distress", conf_bool(rule, "include-distress"));
}

void control_rules(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const struct mta *mta = control_mta(ctx);
    const struct conf_rules *rules = mta_settings_in_force(mta)->mail_rules;
    json_t *list = json_array();

    (void)query;
    for (size_t i = 0; list && rules && i < rules->count; i++) {
        const struct conf_object *rule = rules->rule[i].object;
        json_t *row = control_describe_rule(rule);

        if (json_array_append_new(list, row) ||
            json_object_set_new(row, "matches", json_integer(mta_rule_matches(mta, rule))))
            x4_json_replace(&list, NULL);
    }
    admin_reply_json(reply, list);
}
