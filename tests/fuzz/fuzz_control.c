/* SPDX-License-Identifier: Apache-2.0 */
/* needs: dep_operator */
/* slow: 4 */
/* words: src/management/submission/submit.c src/management/queue/queue.c */
/* words: src/conf/schema/schema.c src/connector/x400/ping.c */
/* API requests to a whole MTA, one per line: the first octet selects the request, the rest is its
 * text. Every request must be answered once, accepted messages must be trackable, queued items must
 * be printable, and the store must stay consistent. The request 'a' reaches every CALL of
 * api/spec/routes.inc. */
#include "../sim/reply.h"
#include "../unit/connector/pair.h"
#include "api/spec/spec.h"
#include "base/error.h"
#include "conf/directory/edit/edit.h"
#include "management/common/handlers.h"
#include "management/control.h"
#include "store/fetch.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

#define FIRST (INT64_C(1) << 32) /* identifiers of the store are not below */

enum { SECOND = 1000, LINE_OCTETS = 4096, LINES_MAX = 64, PIECE = 64, ALL = 10000, END_S = 600 };

struct desk {
    struct sim_net *net;
    struct site site;
    struct control *control;
    bool watched; /* as in x400d; only for CALLs, because it takes time */
    unsigned asked, answered;
    char mts_id[256]; /* of the last submission that was accepted */
    json_t *body;     /* of the last answer, NULL: an error */
};

static void require(bool holds, const char *what)
{
    if (holds)
        return;
    fprintf(stderr, "not so: %s\n", what);
    abort();
}

/* ---- asking ---------------------------------------------------------------------------------- */

static void answered(void *ctx, int error, json_t *body, const char *text)
{
    struct desk *d = ctx;
    const char *mts_id = json_string_value(json_object_get(body, "mts-id"));

    require((error == X4_OK) == (body != NULL), "an answer is a body or an error");
    require(error == X4_OK || *text, "errors have a text");
    d->answered++;
    json_decref(d->body);
    d->body = json_incref(body);
    if (mts_id)
        snprintf(d->mts_id, sizeof(d->mts_id), "%s", mts_id);
}

static void streamed(void *ctx, const struct admin_stream *stream)
{
    struct desk *d = ctx;
    uint8_t piece[PIECE];
    uint64_t at = 0;
    size_t got = 0;

    d->answered++;
    while (stream->read(stream->ctx, at, piece, sizeof(piece), &got) == X4_OK && got)
        at += got;
    require(at == stream->length, "a content is as long as was said");
}

static struct admin_reply *ask(struct desk *d)
{
    d->asked++;
    return sim_reply_new(&(struct admin_reply){.done = answered, .stream = streamed, .ctx = d});
}

static void settle(struct desk *d)
{
    while (store_dispatch(d->site.store) || sim_step(d->net))
        ;
}

static void await_answers(struct desk *d)
{
    while (store_fetches_pending(d->site.store))
        store_dispatch(d->site.store);
}

static void wait_seconds(struct desk *d, int64_t seconds)
{
    const int64_t until = sim_time(d->net) + seconds * SECOND;

    settle(d);
    while (sim_next(d->net) <= until) {
        sim_set_time(d->net, sim_next(d->net));
        settle(d);
    }
    sim_set_time(d->net, until);
    settle(d);
}

/* ---- what they ask for ----------------------------------------------------------------------- */

/* About the mailbox, if the route has an object. Takes the reference of params. */
static void request(struct desk *d, admin_call_fn *handler, int64_t id, json_t *params)
{
    const struct admin_query query = {&(struct conf_object){.dn = d->site.mailbox}, id, params};

    handler(d->control, &query, ask(d));
    json_decref(params);
}

static void track(struct desk *d, const char *mts_id)
{
    request(d, control_track, 0, json_pack("{s:s}", "mts-id", mts_id));
    await_answers(d);
}

static void check_accepted(struct desk *d)
{
    char mts_id[sizeof(d->mts_id)];

    if (!*d->mts_id)
        return;
    memcpy(mts_id, d->mts_id, sizeof(mts_id));
    *d->mts_id = '\0';
    track(d, mts_id);
    require(json_array_size(d->body) > 0, "what was accepted can be tracked");
}

static void submit(struct desk *d, const json_t *envelope)
{
    static const char content[] = "What it is about.";
    struct admin_reply *reply = ask(d);
    void *s = control_backend.submit_begin(d->control, envelope, reply);
    int error;

    if (!s) /* answered */
        return;
    error = control_backend.submit_data(s, slice_str(content));
    if (!error) {
        control_backend.submit_end(s);
        return;
    }
    control_backend.submit_abandon(s);
    admin_reply_error(reply, error, "%s", x4_strerror(error));
}

static void change(struct desk *d, const char *text)
{
    struct directory *before = mta_directory(d->site.mta);
    struct conf_document document;
    struct conf_errors errors;
    struct directory *after = NULL;

    conf_errors_init(&errors, "f");
    if (conf_document_parse(slice_str(text), &document, &errors) == X4_OK)
        (void)directory_apply(before, &document, DIRECTORY_MERGE, &after, &errors);
    conf_document_free(&document);
    conf_errors_free(&errors);
    if (after) {
        const struct admin_change change = {
            .before = before, .after = after, .diff = conf_diff_new(before, after)};

        control_backend.change(d->control, &change, ask(d));
        conf_diff_unref(change.diff);
        directory_unref(&after);
    }
}

static void with_json(struct desk *d, char kind, const char *text)
{
    json_t *json = json_loads(text, JSON_REJECT_DUPLICATES, NULL);

    if (json_is_object(json) && kind == 'm')
        submit(d, json);
    else if (json_is_object(json) && kind == 'p')
        control_backend.probe(d->control, json, ask(d));
    else if (json_is_object(json))
        control_backend.ping(d->control, NULL, json, ask(d));
    json_decref(json);
}

static void with_item(struct desk *d, char kind, const char *text)
{
    char *end;
    const int64_t item = FIRST | strtol(text, &end, 10);
    const int reason = (int)strtol(end, &end, 10), diagnostic = (int)strtol(end, &end, 10);

    request(d,
            kind == 'h'   ? control_hold_item
            : kind == 'f' ? control_release_item
            : kind == 'd' ? control_delete_item
                          : control_return_item,
            item,
            json_pack("{s:i, s:i, s:b}", "reason", reason, "diagnostic", diagnostic, "now",
                      *end == '!'));
}

static void with_entry(struct desk *d, char kind, const char *text)
{
    const int64_t entry = FIRST | strtol(text, NULL, 10);

    switch (kind) {
    case 'e': request(d, control_mailbox_entry, entry, NULL); break;
    case 'o': request(d, control_mailbox_content, entry, NULL); break;
    case 'k': request(d, control_mark_read, entry, NULL); break;
    default: request(d, control_mailbox_delete, entry, NULL); break;
    }
}

static const struct call {
    const char *name;
    const struct api_route *route;
    admin_call_fn *answer;
} calls[] = {
#define ROUTE(...)
#define CALL(method, path, right, body, answer, name, ...) {#name, API_ROUTE(name), control_##name},
#include "api/spec/routes.inc"
};

/* Those that api/server/call.c would let pass. */
static json_t *checked_params(const struct call *call, const json_t *given)
{
    json_t *params = json_object();

    for (const struct api_param *p = call->route->params; p && p->name; p++) {
        json_t *value = json_object_get(given, p->name);
        const int64_t number = json_integer_value(value);
        const bool in_bounds =
            json_is_integer(value) && number >= p->min && (!p->max || number <= p->max);

        if (strcmp(p->type, "boolean") == 0)
            json_object_set_new(params, p->name, json_boolean(json_is_true(value)));
        else if (strcmp(p->type, "integer") == 0 ? in_bounds : json_is_string(value))
            json_object_set(params, p->name, value);
    }
    return params;
}

static bool is_complete(const struct api_route *route, const struct admin_query *query)
{
    for (const struct api_param *p = route->params; p && p->name; p++) {
        if (p->need == API_REQUIRED && !json_object_get(query->params, p->name))
            return false;
    }
    return !route->class_name || strcmp(query->object->class_->name, route->class_name) == 0;
}

/* "WHICH PARAMETERS BODY": an {id}, or as {dn} m for the mailbox and c for the connector; then
 * JSON. */
static void with_call(struct desk *d, const struct call *call, const char *text)
{
    const char *json = text + strcspn(text, " ");
    const bool has_dn = strstr(call->route->path, "{dn}"),
               has_body = call->route->body == API_BODY_JSON;
    json_error_t end;
    json_t *given = json_loads(json, JSON_DISABLE_EOF_CHECK, &end);
    struct admin_query query = {.id = strtoll(text, NULL, 10),
                                .params = checked_params(call, given)};

    if (has_dn)
        query.object = directory_find(mta_directory(d->site.mta),
                                      *text == 'm' ? d->site.mailbox : d->site.connector);
    if (has_body && given)
        query.body = json_loads(json + end.position, JSON_REJECT_DUPLICATES, NULL);
    if (query.id >= 0 && (!has_dn || query.object) && is_complete(call->route, &query) &&
        (!has_body || json_is_object(query.body)))
        call->answer(d->control, &query, ask(d));
    json_decref(query.params);
    json_decref(query.body);
    json_decref(given);
}

static void keep_event(void *ctx, const struct event_record *record)
{
    const struct desk *d = ctx;

    if (d->watched)
        control_event(d->control, record);
}

static void with_name(struct desk *d, const char *text)
{
    const struct slice name = slice_make(text, strcspn(text, " "));

    if (!d->watched)
        require(!log_add_callback(d->site.log, SEVERITY_INFO, keep_event, d) &&
                    !control_watch(d->control),
                "the watch begins");
    d->watched = true;
    for (size_t i = 0; text[name.len] && i < sizeof(calls) / sizeof(calls[0]); i++) {
        const bool is_endless = calls[i].route->answer == API_ANSWER_EVENTS;

        if (!is_endless && slice_eq(name, slice_str(calls[i].name)))
            with_call(d, &calls[i], text + name.len + 1);
    }
}

static void take(struct desk *d, char kind, const char *text)
{
    switch (kind) {
    case 'm':
    case 'p':
    case 'g': with_json(d, kind, text); break;
    case 'h':
    case 'f':
    case 'd':
    case 'n': with_item(d, kind, text); break;
    case 'e':
    case 'o':
    case 'k':
    case 'x': with_entry(d, kind, text); break;
    case 'r': request(d, control_route, 0, json_pack("{s:s}", "address", text)); break;
    case 'a': with_name(d, text); break;
    case 't': track(d, text); break;
    case 'c': change(d, text); break;
    case 'w': wait_seconds(d, *text & 0x7f); break;
    default: request(d, control_status, 0, NULL); break;
    }
}

/* ---- the whole ------------------------------------------------------------------------------- */

/* The API lets no other texts pass (api/server/core/backend.h). */
static bool is_text(const char *line)
{
    json_t *utf8 = json_string(line);

    for (const char *p = line; *p; p++) {
        if ((unsigned char)*p < ' ' || *p == 0x7f) {
            json_decref(utf8);
            return false;
        }
    }
    json_decref(utf8);
    return utf8 != NULL;
}

static void show_all(struct desk *d)
{
    const json_t *item;
    json_t *list;
    size_t i;

    request(d, control_queue, 0, json_pack("{s:i}", "limit", ALL));
    await_answers(d);
    require(d->body != NULL, "the queue can be listed");
    list = json_incref(d->body);
    json_array_foreach(json_object_get(list, "items"), i, item)
    {
        request(d, control_queue_show, json_integer_value(json_object_get(item, "item")), NULL);
        await_answers(d);
        require(d->body != NULL, "what is queued can be shown");
    }
    json_decref(list);
}

static void open_desk(struct desk *d)
{
    static const struct pair_options options = {.a_connector = "open-interval: 30"};
    struct control_params params = {.version = "0", .node = "fuzz", .store_path = "-"};

    *d = (struct desk){.net = sim_net_new(INT64_C(1795000000000))};
    site_open(&d->site, true, d->net, &options);
    params.mta = d->site.mta;
    params.connectors = d->site.connectors;
    d->control = control_new(&params);
    require(d->control != NULL, "there is memory");
    settle(d);
}

static void close_desk(struct desk *d)
{
    wait_seconds(d, END_S); /* pings have their answers then */
    show_all(d);
    require(d->asked == d->answered, "every request is answered once");
    json_decref(d->body);
    d->watched = false;
    control_free(&d->control);
    site_close(&d->site);
    sim_net_free(&d->net);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct slice rest = slice_make(data, size);
    struct desk d;

    open_desk(&d);
    for (unsigned n = 0; rest.len && n < LINES_MAX; n++) {
        const uint8_t *end = memchr(rest.p, '\n', rest.len);
        const size_t len = end ? (size_t)(end - rest.p) : rest.len;
        char line[LINE_OCTETS];

        snprintf(line, sizeof(line), "%.*s", (int)(len < LINE_OCTETS ? len : LINE_OCTETS - 1),
                 (const char *)rest.p);
        rest = slice_from(rest, end ? len + 1 : len);
        if (!*line || !is_text(line + 1))
            continue;
        take(&d, *line, line + 1);
        settle(&d);
        check_accepted(&d);
    }
    close_desk(&d);
    return 0;
}
