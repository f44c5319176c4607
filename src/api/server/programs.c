/* SPDX-License-Identifier: Apache-2.0 */
/* All that the users of x400drop, x400gw and x400aftn may ask for. These programs read what
 * strangers have written, so each may make only the requests that it needs, whatever its other
 * rights are. Older releases of them may run beside us, so a row stays while any of those needs it.
 *
 * The answers of tracking, the queue and the list of gateways are cut down for a gateway where they
 * are made. */
#include "api/server/admin_internal.h"
#include "base/json.h"
#include "base/words.h"
#include "conf/directory/index/drop_mailbox.h"

#include <stdio.h>

static const struct need {
    unsigned programs;
    const char *method, *path;
    const char *param;   /* that must be given, or NULL */
    const char *classes; /* one of which that parameter must name, or else the object must have */
} needs[] = {
    {API_PROGRAM, "POST", "/v1/observations"},
    {API_DROP, "POST", "/v1/messages"},
    {API_DROP, "GET", "/v1/aftn/map"},
    {API_DROP, "GET", "/v1/mailboxes{dn}"},
    {API_DROP, "GET", "/v1/mailboxes{dn}/{id}"},
    {API_DROP, "GET", "/v1/mailboxes{dn}/{id}/content"},
    {API_DROP, "POST", "/v1/mailboxes{dn}/{id}/read"},
    {API_DROP, "DELETE", "/v1/mailboxes{dn}/{id}"},
    {API_GATEWAY, "GET", "/v1/status"},
    {API_GATEWAY, "GET", "/v1/gateways"},
    {API_GATEWAY, "GET", "/v1/track", "mts-id"},
    {API_GATEWAY, "GET", "/v1/objects", "class", "organization|site|connector"},
    {API_GATEWAY, "GET", "/v1/objects{dn}", NULL, "connector"},
    {API_MAIL_GATEWAY, "GET", "/v1/objects", "class", "gateway|alias|mapping"},
    {API_MAIL_GATEWAY, "GET", "/v1/objects{dn}", NULL, "list"},
    {API_MAIL_GATEWAY, "GET", "/v1/route"},
    {API_AFTN_GATEWAY, "GET", "/v1/objects", "class", "aftn-gateway|aftn-user"},
    {API_AFTN_GATEWAY, "GET", "/v1/queue", "filter"},
    {API_AFTN_GATEWAY, "GET", "/v1/aftn/editions"},
    {API_AFTN_GATEWAY, "GET", "/v1/aftn/rows"},
    {API_AFTN_GATEWAY, "POST", "/v1/aftn/poll"},
    {API_AFTN_GATEWAY, "POST", "/v1/aftn/recall"},
};

static bool is_within(const struct need *need, const struct request *request)
{
    const char *value = need->param ? request_param(request, need->param) : NULL;
    const struct conf_object *object;

    if (need->param)
        return value && (!need->classes || words_index(need->classes, value) >= 0);
    if (!*request->match.dn)
        return true;
    object = directory_find(request_directory(request), request->match.dn);
    if (need->programs == API_DROP)
        return conf_is_drop_mailbox(object);
    /* To ask for an object that has just been renamed is no trespass. */
    return !object || words_index(need->classes, object->class_->name) >= 0;
}

bool admin_program_may(const struct request *request, char *why, size_t size)
{
    for (const struct need *n = needs; n < needs + sizeof(needs) / sizeof(*needs); n++) {
        if ((n->programs & request->reply.rights) && strcmp(n->path, request->route->path) == 0 &&
            strcmp(n->method, request->route->method) == 0 && is_within(n, request))
            return true;
    }
    snprintf(why, size, "%s",
             request->reply.rights == API_DROP
                 ? "the drop-user may only use the mailboxes that have drop-folders"
                 : "the user of a gateway may only ask for what that gateway needs");
    return false;
}

/* Whoever may change the directory could give himself any address, so he is not held to one. */
bool admin_admit_originator(struct request *request, const json_t *envelope)
{
    const struct admin *admin = request->reply.admin;
    const char *originator = x4_json_text(envelope, "originator");
    const bool is_drop = request->reply.rights & API_DROP;

    if ((request->reply.rights & API_CONFIGURE) ||
        (is_drop ? conf_drop_mailbox_at(request_directory(request), originator)
                 : conf_recipient_at(request_directory(request), originator)))
        return true;
    LOG_EVENT(admin->params.log, admin_wall_ms(admin), EVENT_ADMIN_DENIED,
              EV_STR("user", request->reply.user), EV_STR("method", request->route->method),
              EV_STR("path", request->route->path));
    admin_reply_error(&request->reply, X4_EDENIED, "permission denied: the originator is %s",
                      is_drop ? "no mailbox that has drop-folders"
                              : "no address of this MTA; only an administrator may use others");
    return false;
}
