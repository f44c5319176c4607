/* SPDX-License-Identifier: Apache-2.0 */
/* Takes a request of the mail API to its handler: finds the route, checks the rights and the
 * parameters, collects the body, and selects the mailbox. Also has the handlers for sent mail. */
#include "prog/x400-admin/applications/applications.h"

#include "api/spec/spec.h"
#include "base/scan.h"
#include "prog/x400-admin/http/bearer.h"
#include "prog/x400-admin/mail/mail.h"
#include "prog/x400-admin/proxy/proxy.h"

#include <inttypes.h>
#include <microhttpd.h>

enum { NUMBER_DIGITS = 9 };

static mail_handler *const handlers[API_ROUTE_COUNT] = {
#define ROUTE(...)
#define CALL(...)
#define MAIL(method, path, right, body, answer, handler, ...) [API_ROUTE_##handler] = (handler),
#include "api/spec/routes.inc"
};

static const struct api_param *find_parameter(const struct api_route *route, const char *name)
{
    for (const struct api_param *param = route->params; param && param->name; param++) {
        if (strcmp(param->name, name) == 0)
            return param;
    }
    return NULL;
}

static bool is_in_range(const struct api_param *param, const char *value)
{
    struct slice rest = slice_str(value);
    uint64_t number = 0;

    if (!scan_number(&rest, NUMBER_DIGITS, &number) || rest.len > 0)
        return false;
    return (int64_t)number >= param->min && (int64_t)number <= param->max;
}

/* Unknown parameters are errors. Otherwise "dry-run" would really send a message, and a misspelt
 * cursor would return old mail. */
static enum MHD_Result check_parameter(void *ctx, enum MHD_ValueKind kind, const char *name,
                                       const char *value)
{
    struct request *r = ctx;
    const struct api_param *param = find_parameter(r->route, name);

    (void)kind;
    /* Clients written for release 0.8 send this. Every download is exact, so it has no effect. */
    if (r->route == API_ROUTE(mail_get_part) && strcmp(name, "exact") == 0)
        return MHD_YES;
    if (!param)
        reply_field_error(r, MHD_HTTP_BAD_REQUEST, name,
                          "%s has no such parameter; remove it or check its spelling",
                          r->route->path);
    else if (strcmp(param->type, "integer") == 0 && !is_in_range(param, value))
        reply_field_error(r, MHD_HTTP_BAD_REQUEST, name,
                          "must be a whole number from %" PRId64 " to %" PRId64, param->min,
                          param->max);
    return r->status ? MHD_NO : MHD_YES;
}

void mail_api_begin(struct request *r)
{
    r->route = proxy_find_route(r, r->target + strlen("/api"));
    if (!r->route || !request_may(r, r->route->rights))
        return;
    if (!r->route->is_for_applications) {
        reply_error(r, MHD_HTTP_NOT_FOUND, "not-found", "unknown path of the mail API");
        return;
    }
    MHD_get_connection_values(r->connection, MHD_GET_ARGUMENT_KIND, check_parameter, r);
    for (const struct api_param *param = r->route->params; param && param->name; param++) {
        if (param->need == API_REQUIRED && !request_parameter(r, param->name))
            reply_field_error(r, MHD_HTTP_BAD_REQUEST, param->name,
                              "this parameter is required: %s", param->doc);
    }
    buf_init(&r->body, COMPOSE_BODY_MAX + 1);
}

static bool is_still_authenticated(struct request *r)
{
    const bool needs_recheck = r->token && clock_ms() - r->verified.time_ms > RECHECK_MS;

    return !needs_recheck || bearer_authenticate(r);
}

void mail_api_take(struct request *r, struct slice piece)
{
    const bool is_large = r->received > SMALL_BODY_MAX;

    if (r->route->body == API_BODY_NONE || !is_still_authenticated(r))
        return;
    buf_slice(&r->body, piece);
    if (r->body.error || (is_large && !request_reserve_upload(r)))
        reply_busy(r, "large requests");
}

void mail_api_answer(struct request *r)
{
    struct route_match match = {.id = 0};
    char entry[ENTRY_PATH_TEXT];

    if (!is_still_authenticated(r))
        return;
    if (find_parameter(r->route, "mailbox") &&
        !select_mailbox(r, "mailbox", request_parameter(r, "mailbox"), NULL))
        return;
    api_path_fits(r->route->path, r->path + strlen("/api"), &match);
    snprintf(entry, sizeof(entry), "/v1/mailboxes%s/%" PRId64, r->person.mailbox, match.id);
    handlers[r->route - api_routes](r, entry);
}

/* Returns true if the request has its reply. */
static bool send_with_presumed_token(struct request *r)
{
    struct buf body; /* Composing overwrites the request's own. */

    buf_init(&body, COMPOSE_BODY_MAX + 1);
    buf_slice(&body, buf_view(&r->body));
    if (body.error)
        return !bearer_authenticate(r);
    compose_and_submit(r);
    buf_wipe(&r->body);
    r->body = body;
    if (!r->is_token_presumed)
        return true;
    reply_discard(r);
    return !bearer_authenticate(r);
}

void mail_send(struct request *r, const char *entry)
{
    (void)entry;
    if (!r->is_token_presumed || !send_with_presumed_token(r))
        compose_and_submit(r);
}

/* A token may see the messages of all its mailboxes, but x400d is asked about one at a time. */
void mail_status(struct request *r, const char *entry)
{
    const struct api_request status = {"GET", "/v1/track/status",
                                       .parameters = {{"id", request_parameter(r, "id")}}};
    const json_t *mailboxes = json_object_get(r->token, "mailboxes");
    size_t next = 0;

    (void)entry;
    do {
        snprintf(r->person.mailbox, sizeof(r->person.mailbox), "%s",
                 x4_json_text_or(json_array_get(mailboxes, next++), "mailbox", ""));
        if (!proxy_open(r, status))
            return;
    } while (next < json_array_size(mailboxes) && api_call_status(r->call) == MHD_HTTP_NOT_FOUND);
    proxy_answer(r);
}
