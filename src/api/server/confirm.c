/* SPDX-License-Identifier: Apache-2.0 */
/* What a browser that was left alone must not be able to do: its person gives the password again.
 * x400-admin checks the password, but only x400d sees what a site file or a revert comes to. */
#include "api/server/admin_internal.h"
#include "api/spec/body.h"

enum { DELETE_FREELY = 100 };

static bool has_text(const json_t *object, const char *name, const char *text)
{
    return slice_eq_nocase(slice_str(json_string_value(json_object_get(object, name))),
                           slice_str(text));
}

static bool is_route(const struct request *request, const char *method, const char *path)
{
    return strcmp(request->route->method, method) == 0 && strcmp(request->route->path, path) == 0;
}

/* An order is carried out only if the action and count that it states are true. */
static bool deletes_many(const struct request *request)
{
    json_t *order = api_body_parse(buf_view(&request->body), NULL);
    const json_int_t count = json_integer_value(json_object_get(order, "count"));
    const bool deletes = has_text(order, "action", "delete");

    json_decref(order);
    return deletes && (count < 1 || count > DELETE_FREELY);
}

static bool ask_again(struct request *request, const char *message)
{
    admin_reply_status(&request->reply, MHD_HTTP_FORBIDDEN, "password-again", message);
    return false;
}

bool admin_confirm_request(struct request *request)
{
    if (!request->reply.unconfirmed)
        return true;
    if (request_flag(request, "secrets") || is_route(request, "GET", "/v1/backup"))
        return ask_again(request, "give your password again to export passwords");
    if (is_route(request, "DELETE", "/v1/queue") ||
        is_route(request, "DELETE", "/v1/remains/{id}") ||
        (is_route(request, "POST", "/v1/queue/orders") && !request_flag(request, "dry-run") &&
         deletes_many(request)))
        return ask_again(request, "give your password again to delete so many items");
    if (is_route(request, "POST", "/v1/archive/prune") && !request_flag(request, "dry-run"))
        return ask_again(request, "give your password again to cut the archive back");
    return true;
}

bool admin_confirm_change(struct request *request, const struct admin_change *change)
{
    if (!request->reply.unconfirmed || change->dry_run)
        return true;
    for (size_t i = 0; i < json_array_size(change->diff); i++) {
        if (has_text(json_array_get(change->diff, i), "class", "account"))
            return ask_again(request, "give your password again to change accounts");
    }
    return true;
}
