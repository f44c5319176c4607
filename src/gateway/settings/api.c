/* SPDX-License-Identifier: Apache-2.0 */
/* Asks x400d, through the API on its control socket, for configuration objects, whether it could
 * deliver to a recipient now, and whether it has already received a message. Positive answers about
 * recipients are cached for a second. */
#include "gateway/settings/api.h"

#include "api/client/client.h"
#include "base/json.h"

#include <stdio.h>
#include <stdlib.h>

enum { PATIENCE_S = 10, URL_MAX = 8 * LIMIT_ORADDR_TEXT, HTTP_BAD_REQUEST = 400 };

enum { CACHED_ROUTES = 64, CACHE_MS = SECOND_MS };

/* A question to which the answer was API_DELIVERABLE. Refusals are never cached. */
struct cached_route {
    char *question;
    int64_t until;
};

struct api {
    pthread_mutex_t lock;
    const char *socket;
    struct api_connection *connection;
    pthread_mutex_t cache_lock;               /* It is not held while x400d answers. */
    struct cached_route cache[CACHED_ROUTES]; /* a ring */
    size_t oldest;
};

int api_open(struct gateway *g, struct why *why)
{
    const char *socket = conf_str(&g->node, "control");
    const char *problem = api_client_start();

    if (problem)
        return why_set(why, X4_EIO, "libcurl is required to query x400d: %s", problem);
    g->api = malloc(sizeof(*g->api));
    if (g->api)
        *g->api = (struct api){PTHREAD_MUTEX_INITIALIZER, socket, api_connection_new(),
                               PTHREAD_MUTEX_INITIALIZER};
    return g->api && g->api->connection ? X4_OK : why_no_memory(why);
}

void api_free(struct api **api)
{
    if (*api) {
        api_connection_free(&(*api)->connection);
        api_client_stop();
        for (size_t i = 0; i < CACHED_ROUTES; i++)
            free((*api)->cache[i].question);
    }
    free(*api);
    *api = NULL;
}

static int get(struct api *api, struct api_request request, json_t **answer, struct why *why)
{
    const struct timespec until = clock_timespec(clock_ms() + (int64_t)PATIENCE_S * SECOND_MS);
    struct api_result result;

    request.socket = api->socket;
    request.connection = api->connection;
    request.patience_s = PATIENCE_S;
    request.json_max = CONF_FILE_MAX;
    *answer = NULL;
    /* Without a limit here, the timeouts of all waiting threads would add up. */
    if (pthread_mutex_clocklock(&api->lock, CLOCK_MONOTONIC, &until))
        return why_set(why, X4_ENET, "%s: timed out waiting for a response", api->socket);
    *answer = api_json(&request, &result);
    pthread_mutex_unlock(&api->lock);
    if (!result.status)
        return why_set(why, X4_ENET, "%s: %s", api->socket, result.why);
    if (*answer)
        return X4_OK;
    return why_set(why, result.status == HTTP_BAD_REQUEST ? X4_ESYNTAX : X4_ENET,
                   "x400d replied %u %s", result.status, result.why);
}

int api_get(struct api *api, const char *target, json_t **answer, struct why *why)
{
    return get(api, (struct api_request){"GET", target}, answer, why);
}

struct route_query {
    const char *address, *originator, *source; /* the last two may be NULL */
};

static int get_route(struct api *api, struct route_query q, json_t **answer, struct why *why)
{
    const struct api_request request = {
        "GET", "/v1/route",
        .parameters = {{"address", q.address}, {"originator", q.originator}, {"source", q.source}}};
    const int error = get(api, request, answer, why);

    /* Retry without the originator, so that an unparsable originator does not make the recipient
     * fail. */
    if (error == X4_ESYNTAX && q.originator)
        return get_route(api, (struct route_query){q.address, NULL, q.source}, answer, why);
    return error;
}

/* A later x400d may name obstacles that are unknown here. The message then goes on, and x400d
 * reports its failure. */
static enum api_route_outcome prospect_of(const json_t *answer)
{
    static const char *const obstacles[] = {[API_RESTRICTED] = "restricted",
                                            [API_DISABLED] = "disabled",
                                            [API_FULL] = "full",
                                            [API_MAIL_LOOP] = "circle",
                                            [API_EMPTY_LIST] = "empty-list"};

    for (enum api_route_outcome p = API_RESTRICTED; p <= API_EMPTY_LIST; p++) {
        if (x4_json_text_is(answer, "obstacle", obstacles[p]))
            return p;
    }
    if (x4_json_flag(answer, "unknown") && !json_object_get(answer, "default-recipient"))
        return API_UNKNOWN;
    return API_DELIVERABLE;
}

json_t *api_get_object(struct api *api, const char *dn)
{
    json_t *answer;
    struct why why;

    get(api, (struct api_request){"GET", "/v1/objects", dn}, &answer, &why);
    return answer;
}

static int preview(struct api *api, struct route_query q, struct why *why)
{
    json_t *answer = NULL, *second = NULL;
    int result = get_route(api, q, &answer, why);
    const char *substitute = x4_json_text(answer, "default-recipient");

    /* The source is left out, because a redirected message may leave by the connector on which it
     * came. */
    if (substitute)
        result = get_route(api, (struct route_query){substitute, q.originator, NULL}, &second, why);
    if (!result)
        result = (int)prospect_of(substitute ? second : answer);
    json_decref(answer);
    json_decref(second);
    return result == X4_ESYNTAX ? API_UNKNOWN : result;
}

static bool is_cached(struct api *api, const char *question)
{
    const int64_t now = clock_ms();
    bool found = false;

    pthread_mutex_lock(&api->cache_lock);
    for (const struct cached_route *c = api->cache; !found && c < api->cache + CACHED_ROUTES; c++)
        found = c->question && now < c->until && strcmp(c->question, question) == 0;
    pthread_mutex_unlock(&api->cache_lock);
    return found;
}

/* Takes the question over. */
static void add_to_cache(struct api *api, struct cached_route cached)
{
    pthread_mutex_lock(&api->cache_lock);
    free(api->cache[api->oldest].question);
    api->cache[api->oldest] = cached;
    api->oldest = (api->oldest + 1) % CACHED_ROUTES;
    pthread_mutex_unlock(&api->cache_lock);
}

static int preview_cached(struct api *api, struct route_query q, bool may_recall, struct why *why)
{
    struct cached_route cached = {.until = clock_ms() + CACHE_MS};
    int result = API_DELIVERABLE;

    if (asprintf(&cached.question, "%s\n%s\n%s", q.address, q.originator ? q.originator : "",
                 q.source ? q.source : "") < 0)
        return why_no_memory(why);
    if ((may_recall && is_cached(api, cached.question)) ||
        (result = preview(api, q, why)) != API_DELIVERABLE)
        free(cached.question);
    else
        add_to_cache(api, cached);
    return result;
}

int api_preview_route(struct api *api, const struct api_question *q, struct why *why)
{
    struct buf to, from;
    int result;

    buf_init(&to, LIMIT_ORADDR_TEXT);
    buf_init(&from, LIMIT_ORADDR_TEXT);
    if (or_address_print(q->recipient, OR_TEXT_B, &to) || !buf_cstr(&to) ||
        (q->originator && (or_address_print(q->originator, OR_TEXT_B, &from) || !buf_cstr(&from))))
        result = why_no_memory(why);
    else
        result =
            preview_cached(api,
                           (struct route_query){
                               buf_cstr(&to), q->originator ? buf_cstr(&from) : NULL, q->connector},
                           q->may_recall, why);
    buf_free(&to);
    buf_free(&from);
    return result;
}

int api_route_ats_message(struct api *api, const struct api_question *q,
                          struct api_ats_message message, json_t **answer)
{
    char target[sizeof("/v1/route?ats-priority=SS&size=18446744073709551615")];
    struct buf to, from;
    struct why why;
    int error = X4_ENOMEM;

    snprintf(target, sizeof(target), "/v1/route?ats-priority=%.*s&size=%zu",
             SLICE_ARG(message.priority), message.size);
    buf_init(&to, LIMIT_ORADDR_TEXT);
    buf_init(&from, LIMIT_ORADDR_TEXT);
    or_address_print(q->recipient, OR_TEXT_B, &to);
    or_address_print(q->originator, OR_TEXT_B, &from);
    if (buf_cstr(&to) && buf_cstr(&from)) {
        const struct api_request request = {"GET", target,
                                            .parameters = {{"address", buf_cstr(&to)},
                                                           {"originator", buf_cstr(&from)},
                                                           {"source", q->connector}}};

        error = get(api, request, answer, &why);
    }
    buf_free(&to);
    buf_free(&from);
    return error;
}

int api_is_local(struct api *api, const struct or_address *address, bool *is_local, struct why *why)
{
    json_t *answer = NULL;
    struct buf to;
    int error;

    buf_init(&to, LIMIT_ORADDR_TEXT);
    if (or_address_print(address, OR_TEXT_B, &to) || !buf_cstr(&to))
        error = why_no_memory(why);
    else
        error = get_route(api, (struct route_query){buf_cstr(&to)}, &answer, why);
    *is_local = x4_json_text(answer, "mailbox") || x4_json_text(answer, "list") ||
                json_array_size(json_object_get(answer, "redirections"));
    json_decref(answer);
    buf_free(&to);
    return error == X4_ESYNTAX ? X4_OK : error;
}

static int get_track(struct api *api, struct slice id, json_t **records, struct why *why)
{
    char *text = slice_strdup(id);
    const struct api_request request = {"GET", "/v1/track", .parameters = {{"mts-id", text}}};
    const int error = text ? get(api, request, records, why) : why_no_memory(why);

    free(text);
    return error;
}

static bool ends_queued_copy(const json_t *record)
{
    return x4_json_text_is(record, "action", "not-delivered") ||
           x4_json_text_is(record, "action", "returned") ||
           x4_json_text_is(record, "action", "deleted");
}

static bool has_left_queue(struct api *api, const char *connector, struct slice mts_id)
{
    struct api_request request = {"GET", "/v1/queue?limit=1",
                                  .parameters = {{"filter"}, {"connector", connector}}};
    json_t *page = NULL;
    struct buf filter;
    struct why why;
    bool has_left = false;

    buf_init(&filter, URL_MAX);
    buf_text(&filter, "id:\"");
    buf_escaped(&filter, mts_id, "\"\\");
    buf_text(&filter, "\"");
    request.parameters[0].value = buf_cstr(&filter);
    if (!filter.error && get(api, request, &page, &why) == X4_OK)
        has_left = x4_json_int(page, "total") == 0;
    buf_free(&filter);
    json_decref(page);
    return has_left;
}

/* The tracking speaks of all copies of the message, so the queue must say whether ours is gone. */
bool api_has_given_up(struct api *api, const char *connector, struct slice mts_id, int64_t since_ms)
{
    json_t *records = NULL;
    bool found = false;
    struct why why;

    get_track(api, mts_id, &records, &why);
    for (size_t i = 0; !found && i < json_array_size(records); i++) {
        const json_t *record = json_array_get(records, i);

        found = ends_queued_copy(record) && x4_json_int(record, "time-ms") >= since_ms &&
                slice_eq(slice_str(x4_json_text(record, "mts-id")), mts_id);
    }
    json_decref(records);
    return found && has_left_queue(api, connector, mts_id);
}

bool api_has_delivered(struct api *api, struct slice mts_id)
{
    json_t *records = NULL;
    bool found = false;
    struct why why;

    get_track(api, mts_id, &records, &why);
    JSON_FOR(record, records) {
        if (x4_json_text_is(record, "action", "delivered") &&
            slice_eq(slice_str(x4_json_text(record, "mts-id")), mts_id))
            found = true;
    }
    json_decref(records);
    return found;
}

int api_find_arrival(struct api *api, struct slice id, json_t *arrivals, struct why *why)
{
    json_t *records = NULL;
    bool found = false;
    int error = get_track(api, id, &records, why);

    for (size_t i = 0; !error && i < json_array_size(records); i++) {
        json_t *record = json_array_get(records, i);

        if (!x4_json_text_is(record, "action", "transfer-in") || !x4_json_text(record, "mts-id"))
            continue;
        found = true;
        error = json_array_append(arrivals, record) ? X4_ENOMEM : X4_OK;
    }
    json_decref(records);
    if (error == X4_ENOMEM)
        return why_no_memory(why);
    if (error)
        return why_set(why, X4_ENET, "the X.400 MTA is not available: %s", why->text);
    return found ? X4_OK : X4_ENOTFOUND;
}
