/* SPDX-License-Identifier: Apache-2.0 */
/* Restricts the account of a companion service to the requests listed for it in
 * api/spec/side_programs.c, regardless of its other rights. An application is restricted in the
 * same way, to a fixed list of requests and to one mailbox.
 *
 * The handlers for tracking, the queue and the gateway list also limit the data that they return to
 * a gateway. */
#include "api/server/access/access.h"
#include "base/json.h"
#include "base/words.h"
#include "conf/directory/index/drop_mailbox.h"
#include "conf/directory/index/served.h"

#include <stdio.h>

static bool is_in_scope(const struct side_program *program, const struct side_request *allowed,
                        const struct request *request)
{
    const char *value = allowed->param ? request_param(request, allowed->param) : NULL;
    const struct conf_object *object;

    if (allowed->param && !value)
        return false;
    if (allowed->param)
        return !allowed->classes || words_index(allowed->classes, value) >= 0;
    if (!*request->match.dn)
        return true;
    object = directory_find(request_directory(request), request->match.dn);
    if (!allowed->classes)
        return object && conf_served_by(object) == program;
    /* A missing object may just have been renamed, so it is not an access violation. */
    return !object || words_index(allowed->classes, object->class_->name) >= 0;
}

bool admin_program_may(const struct request *request, char *why, size_t size)
{
    for (const struct side_program *p = side_programs; p < side_programs + side_program_count;
         p++) {
        if (!(p->rights & request->reply.rights & API_PROGRAM))
            continue;
        for (const struct side_request *n = p->requests; n && n->method; n++) {
            if (strcmp(n->path, request->route->path) == 0 &&
                strcmp(n->method, request->route->method) == 0 && is_in_scope(p, n, request))
                return true;
        }
    }
    snprintf(why, size, "%s",
             request->reply.rights == API_DROP
                 ? "the drop-user account can only access mailboxes that have drop-folders set"
                 : "a gateway account is restricted to the requests that the gateway needs");
    return false;
}

bool admin_application_may(const struct request *request, char *why, size_t size)
{
    static const struct api_route *const allowed[] = {
        API_ROUTE(admin_upload_end), API_ROUTE(admin_post_probe), API_ROUTE(meant_address),
        API_ROUTE(delivery_status),  API_ROUTE(new_entries),      API_ROUTE(mailbox_entry),
        API_ROUTE(mailbox_content),  API_ROUTE(mark_read),        API_ROUTE(entry_receipt),
        API_ROUTE(mailbox_delete),
    };
    const char *dn = request->match.dn;

    snprintf(why, size, "a token can only send and receive mail, with one of its own mailboxes");
    if (*dn && !conf_dn_equal(dn, request->reply.mailbox))
        return false;
    for (size_t i = 0; i < sizeof(allowed) / sizeof(allowed[0]); i++) {
        if (request->route == allowed[i])
            return true;
    }
    return false;
}

static bool admit_application_originator(struct request *request, const char *originator)
{
    const struct conf_object *owner = conf_recipient_at(request_directory(request), originator);

    if (owner && conf_dn_equal(owner->dn, request->reply.mailbox))
        return true;
    return request_deny(request, request->route->method, request->route->path,
                        "the originator is not an address of the token's mailbox");
}

bool request_deny(struct request *request, const char *method, const char *path, const char *why)
{
    const struct admin *admin = request->reply.admin;

    LOG_EVENT(admin->params.log, admin_wall_ms(admin), EVENT_ADMIN_DENIED,
              EV_STR("user", request->reply.user), EV_STR("method", method), EV_STR("path", path));
    admin_reply_error(&request->reply, X4_EDENIED, "permission denied: %s", why);
    return false;
}

/* Users who can change the configuration could assign themselves any address, so their originator
 * address is not restricted. */
bool admin_admit_originator(struct request *request, const json_t *envelope)
{
    const char *originator = x4_json_text(envelope, "originator");
    const bool is_drop = request->reply.rights & API_DROP;

    /* An empty envelope is never accepted. x400-admin uses it to look up an Idempotency-Key. */
    if (json_object_size(envelope) == 0 && admin_reply_key(&request->reply))
        return true;
    if (request->reply.rights & API_TOKEN)
        return admit_application_originator(request, originator);
    if (request->reply.rights & API_CONFIGURE)
        return true;
    if (is_drop && conf_drop_mailbox_at(request_directory(request), originator))
        return true;
    if (!is_drop && conf_recipient_at(request_directory(request), originator))
        return true;
    return request_deny(request, request->route->method, request->route->path,
                        is_drop ? "the originator is not a mailbox that has drop-folders set"
                                : "the originator is not a local address; only an administrator "
                                  "can send from other addresses");
}
