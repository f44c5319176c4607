/* SPDX-License-Identifier: Apache-2.0 */
/* Checks that a mail rule has a valid condition, and a target if its action needs one. */
#include "base/limits.h"
#include "conf/directory/check/check.h"
#include "conf/directory/index/index.h"
#include "conf/directory/rules/rules.h"

void conf_check_mail_rule(const struct conf_check *c, const struct conf_object *o)
{
    const bool has_target = conf_str(o, "target") != NULL;
    struct buf why;
    int error;

    if (conf_rule_needs_target(o) && !has_target)
        conf_refuse(c->errors, o, "target", "required when action is '%s'",
                    conf_enum_name(o, "action"));
    if (!conf_rule_needs_target(o) && has_target)
        conf_refuse(c->errors, o, "target", "allowed only when action is 'redirect' or 'copy'");
    if (conf_enum(o, "action") != CONF_REJECT && conf_str(o, "reason"))
        conf_refuse(c->errors, o, "reason", "allowed only when action is 'reject'");
    if (c->errors->count > 0) /* The address maps that a condition needs may then be missing. */
        return;
    buf_init(&why, LIMIT_ENVELOPE);
    error = conf_rule_check_condition(c->directory, o, &why);
    if (error == X4_ESYNTAX && directory_find(c->before, o->dn) == o)
        conf_refuse(
            c->errors, o, "condition",
            "'%.300s' names an object that would be removed; change or delete the rule first",
            conf_str(o, "condition"));
    else if (error == X4_ESYNTAX)
        conf_refuse(c->errors, o, "condition", "%.*s", SLICE_ARG(buf_view(&why)));
    else if (error)
        conf_refuse(c->errors, o, "condition", "%s", x4_strerror(error));
    buf_free(&why);
}
