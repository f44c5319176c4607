/* SPDX-License-Identifier: Apache-2.0 */
/* Handlers that ask the MTA: parameters are checked here, the rest is the backend's. */
#include "api/server/admin_internal.h"
#include "base/error.h"
#include "base/limits.h"
#include "base/words.h"

enum { LIMIT_MAX = 10000, TRACK_MAX = 1000, UNABLE_TO_TRANSFER = 1, CODE_MAX = 32767 };

#define BACKEND(request) (request)->reply.admin->params.backend
#define CTX(request)     (request)->reply.admin->params.backend_ctx

/* The object of the path in its own spelling; NULL after an error reply. */
static const char *known_dn(struct request *request, enum conf_class_id id)
{
    const struct conf_object *object =
        directory_find(BACKEND(request)->directory(CTX(request)), request->match.dn);

    if (object && object->class_->id == id)
        return object->dn;
    admin_reply_error(&request->reply, X4_ENOTFOUND, "there is no %s %s", conf_class(id)->name,
                      request->match.dn);
    return NULL;
}

/* A text parameter; NULL after an error reply. */
static const char *needed(struct request *request, const char *name)
{
    const char *text = request_param(request, name);

    if (!text || !*text)
        admin_reply_error(&request->reply, X4_EMISSING, "%s: missing", name);
    return text && *text ? text : NULL;
}

void admin_get_status(struct request *request)
{
    BACKEND(request)->status(CTX(request), &request->reply);
}

void admin_get_openapi(struct request *request)
{
    admin_reply_json(&request->reply, admin_openapi(request->reply.admin->params.version));
}

void admin_get_connectors(struct request *request)
{
    BACKEND(request)->connectors(CTX(request), NULL, &request->reply);
}

void admin_get_connector(struct request *request)
{
    const char *dn = known_dn(request, CONF_CONNECTOR);

    if (dn)
        BACKEND(request)->connectors(CTX(request), dn, &request->reply);
}

static void do_connector(struct request *request, enum admin_connector_action action)
{
    const char *dn = known_dn(request, CONF_CONNECTOR);

    if (dn)
        BACKEND(request)->connector_do(CTX(request), dn, action, &request->reply);
}

void admin_open_connector(struct request *request)
{
    do_connector(request, ADMIN_CONNECTOR_OPEN);
}

void admin_close_connector(struct request *request)
{
    do_connector(request, ADMIN_CONNECTOR_CLOSE);
}

void admin_get_associations(struct request *request)
{
    BACKEND(request)->associations(CTX(request), &request->reply);
}

static const struct {
    const char *name, *words;
} queue_filters[] = {
#define NAME_AND_WORDS(name, placeholder, words, doc, fits) {name, words},
    QUEUE_FILTERS(NAME_AND_WORDS)
#undef NAME_AND_WORDS
};

static void refuse_word(struct request *request, const char *name, const char *words)
{
    struct buf list;

    buf_init(&list, LIMIT_EVENT_TEXT);
    words_print(words, &list);
    admin_reply_error(&request->reply, X4_EINVAL, "%s: '%.64s' is not allowed: must be %s", name,
                      request_param(request, name), buf_cstr(&list) ? buf_cstr(&list) : words);
    buf_free(&list);
}

/* What of the queue is asked for. False after an error reply. */
static bool take_filter(struct request *request, struct admin_queue_filter *filter)
{
    for (size_t i = 0; i < QUEUE_FILTER_COUNT; i++) {
        const char *name = queue_filters[i].name, *words = queue_filters[i].words;

        filter->value[i] = request_param(request, name);
        if (filter->value[i] && words && words_index(words, filter->value[i]) < 0) {
            refuse_word(request, name, words);
            return false;
        }
    }
    return true;
}

void admin_get_queue(struct request *request)
{
    struct admin_queue_filter filter = {.sort = request_param(request, "sort"),
                                        .cursor = request_param(request, "cursor")};
    int64_t limit = ADMIN_PAGE_ROWS;

    if (!request_int(request, "limit", &limit, 1, LIMIT_MAX) ||
        !request_int(request, "after", &filter.after, 0, INT64_MAX) ||
        !take_filter(request, &filter))
        return;
    filter.limit = (unsigned)limit;
    BACKEND(request)->queue(CTX(request), &filter, &request->reply);
}

void admin_get_queue_item(struct request *request)
{
    BACKEND(request)->queue_show(CTX(request), request->match.id, &request->reply);
}

/* Whoever wants the whole queue has to say so. */
static bool names_some(struct request *request, const struct admin_queue_filter *filter)
{
    bool some = request_flag(request, "all");

    for (size_t i = 0; i < QUEUE_FILTER_COUNT; i++)
        some |= filter->value[i] && filter->value[i][strspn(filter->value[i], " \t\r\n")];
    if (!some)
        admin_reply_error(&request->reply, X4_EMISSING, "a filter or all must be given");
    return some;
}

/* About the item of the path, or about those that fit. */
static void do_items(struct request *request, enum admin_queue_action action)
{
    int64_t reason = UNABLE_TO_TRANSFER, diagnostic = -1;
    struct admin_queue_order order = {.item = request->match.id, .action = action};

    if (!request_int(request, "reason", &reason, 0, CODE_MAX) ||
        !request_int(request, "diagnostic", &diagnostic, 0, CODE_MAX))
        return;
    if (!strstr(request->route->path, "{id}")) {
        if (!take_filter(request, &order.filter) || !names_some(request, &order.filter))
            return;
    } else if (!order.item) { /* which means many */
        admin_reply_error(&request->reply, X4_ENOTFOUND, "there is no item 0");
        return;
    }
    order.reason = (int)reason;
    order.diagnostic = (int)diagnostic;
    order.now = request_flag(request, "now");
    BACKEND(request)->queue_do(CTX(request), &order, &request->reply);
}

void admin_hold_item(struct request *request)
{
    do_items(request, ADMIN_QUEUE_HOLD);
}

void admin_release_item(struct request *request)
{
    do_items(request, ADMIN_QUEUE_RELEASE);
}

void admin_return_item(struct request *request)
{
    do_items(request, ADMIN_QUEUE_RETURN);
}

void admin_delete_item(struct request *request)
{
    do_items(request, ADMIN_QUEUE_DELETE);
}

void admin_get_route(struct request *request)
{
    struct admin_route_query query = {.address = needed(request, "address"),
                                      .originator = request_param(request, "originator"),
                                      .source = request_param(request, "source")};

    if (query.address && request_int(request, "size", &query.size, 0, INT64_MAX))
        BACKEND(request)->route(CTX(request), &query, &request->reply);
}

typedef void take_json(void *ctx, const json_t *json, struct admin_reply *reply);

static void pass_object(struct request *request, take_json *fn)
{
    json_t *json = request_json(request);

    if (json_is_object(json))
        fn(CTX(request), json, &request->reply);
    else if (json)
        admin_reply_error(&request->reply, X4_EINVAL, "the body must be a JSON object");
    json_decref(json);
}

static void probe_once(void *ctx, const json_t *envelope, struct admin_reply *reply)
{
    struct request *request = (struct request *)(void *)reply;

    if (admin_key_note_envelope(request, envelope))
        BACKEND(request)->probe(ctx, envelope, reply);
}

void admin_post_probe(struct request *request)
{
    pass_object(request, probe_once);
}

static void search_track(struct request *request)
{
    struct admin_track_filter filter = {
        .originator = request_param(request, "originator"),
        .recipient = request_param(request, "recipient"),
        .until_ms = INT64_MAX,
    };
    int64_t limit = ADMIN_PAGE_ROWS;

    if (!request_int(request, "since-ms", &filter.since_ms, 0, INT64_MAX) ||
        !request_int(request, "until-ms", &filter.until_ms, 0, INT64_MAX) ||
        !request_int(request, "before", &filter.before, 0, INT64_MAX) ||
        !request_int(request, "limit", &limit, 1, TRACK_MAX))
        return;
    filter.limit = (unsigned)limit;
    BACKEND(request)->track_search(CTX(request), &filter, &request->reply);
}

/* One message by its identifier, or those that were sent by somebody, to somebody, at some time. */
void admin_get_track(struct request *request)
{
    const char *id;

    if (!request_param(request, "mts-id")) {
        search_track(request);
        return;
    }
    id = needed(request, "mts-id");
    if (id)
        BACKEND(request)->track(CTX(request), id, &request->reply);
}

void admin_get_mailboxes(struct request *request)
{
    BACKEND(request)->mailboxes(CTX(request), &request->reply);
}

void admin_get_entries(struct request *request)
{
    const char *dn = known_dn(request, CONF_MAILBOX);
    struct admin_range range = {.last = request_flag(request, "last")};
    int64_t limit = 0;

    if (!dn || !request_int(request, "after", &range.after, 0, INT64_MAX) ||
        !request_int(request, "limit", &limit, 1, UINT32_MAX))
        return;
    range.limit = (unsigned)limit;
    BACKEND(request)->mailbox_entries(CTX(request), dn, &range, &request->reply);
}

typedef void entry_fn(void *ctx, const char *dn, int64_t entry, struct admin_reply *reply);

static void pass_entry(struct request *request, entry_fn *fn)
{
    const char *dn = known_dn(request, CONF_MAILBOX);

    if (dn)
        fn(CTX(request), dn, request->match.id, &request->reply);
}

void admin_get_entry(struct request *request)
{
    pass_entry(request, BACKEND(request)->mailbox_entry);
}

void admin_get_backup(struct request *request)
{
    BACKEND(request)->backup(CTX(request), &request->reply);
}

void admin_get_content(struct request *request)
{
    pass_entry(request, BACKEND(request)->mailbox_content);
}

void admin_delete_entry(struct request *request)
{
    pass_entry(request, BACKEND(request)->mailbox_delete);
}

static void mark(struct request *request, bool read)
{
    const char *dn = known_dn(request, CONF_MAILBOX);

    if (dn)
        BACKEND(request)->mailbox_mark(CTX(request), dn, request->match.id, read, &request->reply);
}

void admin_mark_read(struct request *request)
{
    mark(request, true);
}

void admin_mark_unread(struct request *request)
{
    mark(request, false);
}
