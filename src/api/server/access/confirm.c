/* SPDX-License-Identifier: Apache-2.0 */
/* Refuses dangerous requests from the web console until the person has given the password again, so
 * that a browser which was left unattended cannot make them. x400-admin checks the password and
 * tells us the result. The refusal is made here because only x400d sees what a site file or a
 * revert would change.
 *
 * A route asks for this with CONFIRM() in its row. Three things need the password on every route:
 * the parameter "secrets", a change of an account, and a new password for a mailbox. */
#include "api/server/access/access.h"
#include "api/spec/body.h"

enum { DELETE_FREELY = 100 }; /* items */

/* The body can be trusted, because a job does not begin unless its selection really has the action
 * and the count that the body states. */
static bool deletes_many(const struct request *request)
{
    json_t *body = api_body_parse(buf_view(&request->body), NULL);
    const json_int_t count = json_integer_value(json_object_get(body, "count"));
    const bool deletes =
        slice_eq_nocase(slice_str(x4_json_text(body, "action")), SLICE_LIT("delete"));

    json_decref(body);
    return deletes && (count < 1 || count > DELETE_FREELY);
}

static bool ask_again(struct request *request, const char *message)
{
    admin_reply_status(&request->reply, MHD_HTTP_FORBIDDEN, "password-again", message);
    return false;
}

bool admin_confirm_request(struct request *request)
{
    static const char *const messages[] = {
        [API_CONFIRM_PASSWORDS] = "re-enter your password to export passwords",
        [API_CONFIRM_DELETING] = "re-enter your password to delete this many items",
        [API_CONFIRM_DELETING_MANY] = "re-enter your password to delete this many items",
        [API_CONFIRM_PRUNING] = "re-enter your password to delete mail from the archive",
        [API_CONFIRM_TOKEN] = "re-enter your password to create a token",
    };
    const enum api_confirm reason =
        request_flag(request, "secrets") ? API_CONFIRM_PASSWORDS : request->route->confirm;

    if (!request->reply.unconfirmed || reason == API_CONFIRM_NOTHING ||
        (reason != API_CONFIRM_PASSWORDS && request_flag(request, "dry-run")) ||
        (reason == API_CONFIRM_DELETING_MANY && !deletes_many(request)))
        return true;
    return ask_again(request, messages[reason]);
}

bool admin_confirm_change(struct request *request, const struct admin_change *change)
{
    if (!request->reply.unconfirmed || change->dry_run)
        return true;
    for (size_t i = 0; i < change->diff->count; i++) {
        const struct conf_diff_item *item = &change->diff->items[i];

        if (item->class_->id == CONF_ACCOUNT)
            return ask_again(request, "re-enter your password to change accounts");
        if (item->class_->id != CONF_MAILBOX || !item->after)
            continue;
        if (item->after == change->diff->renamed)
            continue;
        if (conf_diff_alters(item, "password-hash") && conf_str(item->after, "password-hash"))
            return ask_again(request, "re-enter your password to set a mailbox password");
    }
    return true;
}
