/* SPDX-License-Identifier: Apache-2.0 */
/* All that the user of x400drop may ask for. It reads files that other programs have written and
 * mail that strangers have sent, so it gets none of the general rights: it can take mail from the
 * mailboxes that have drop-folders, send in their names, have eight letters mapped, and say how it
 * is doing. */
#include "api/server/admin_internal.h"
#include "base/json.h"
#include "conf/directory/drop_mailbox.h"

static const struct {
    const char *method, *path;
} allowed[] = {
    {"POST", "/v1/observations"},
    {"POST", "/v1/messages"},
    {"GET", "/v1/aftn/map"},
    {"GET", "/v1/mailboxes{dn}"},
    {"GET", "/v1/mailboxes{dn}/{id}"},
    {"GET", "/v1/mailboxes{dn}/{id}/content"},
    {"POST", "/v1/mailboxes{dn}/{id}/read"},
    {"DELETE", "/v1/mailboxes{dn}/{id}"},
};

bool admin_drop_user_may(struct request *request)
{
    const char *dn = request->match.dn;

    if (request->reply.rights != API_DROP)
        return false;
    for (size_t i = 0; i < sizeof(allowed) / sizeof(*allowed); i++) {
        if (request->route == api_route_named(allowed[i].method, allowed[i].path))
            return !*dn || conf_is_drop_mailbox(directory_find(request_directory(request), dn));
    }
    return false;
}

bool admin_admit_originator(struct request *request, const json_t *envelope)
{
    const struct admin *admin = request->reply.admin;

    if (request->reply.rights != API_DROP ||
        conf_drop_mailbox_at(request_directory(request), x4_json_text(envelope, "originator")))
        return true;
    LOG_EVENT(admin->params.log, admin_wall_ms(admin), EVENT_ADMIN_DENIED,
              EV_STR("user", request->reply.user), EV_STR("method", request->route->method),
              EV_STR("path", request->route->path));
    admin_reply_error(&request->reply, X4_EDENIED,
                      "permission denied: the originator is no mailbox that has drop-folders");
    return false;
}
