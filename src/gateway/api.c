/* SPDX-License-Identifier: Apache-2.0 */
#include "gateway/api.h"

#include "base/ascii.h"
#include "base/json.h"
#include "base/units.h"
#include "clock/clock.h"

#include <curl/curl.h>
#include <dlfcn.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>

enum { PATIENCE_S = 10, URL_MAX = 8 * LIMIT_ORADDR_TEXT, HTTP_OK = 200, HTTP_BAD_REQUEST = 400 };

enum { CONSENTS = 64, CONSENT_MS = SECOND_MS };

/* A question to which the answer was API_GOES_ON. */
struct consent {
    char *question;
    int64_t until;
};

struct api {
    pthread_mutex_t lock;
    const char *socket;
    CURL *curl;
    pthread_mutex_t consents_lock;     /* unlike the other, it is not held while x400d answers */
    struct consent consents[CONSENTS]; /* a ring */
    size_t oldest;
};

/* libcurl brings two dozen other libraries. Were they there from the start, the kernel would copy
 * and take down their mappings for each converter, which costs more than converting a letter. */
static struct {
    __typeof__(curl_easy_init) *init;
    __typeof__(curl_easy_setopt) *setopt;
    __typeof__(curl_easy_perform) *perform;
    __typeof__(curl_easy_getinfo) *getinfo;
    __typeof__(curl_easy_strerror) *describe;
    __typeof__(curl_easy_cleanup) *cleanup;
    __typeof__(curl_global_cleanup) *global_cleanup;
} libcurl;

static bool find_function(void *library, const char *name, void *pointer)
{
    void *address = dlsym(library, name);

    memcpy(pointer, &address, sizeof(address));
    return address != NULL;
}

static bool load_libcurl(void)
{
    void *library = dlopen("libcurl.so.4", RTLD_NOW | RTLD_LOCAL);

    return library && find_function(library, "curl_easy_init", &libcurl.init) &&
           find_function(library, "curl_easy_setopt", &libcurl.setopt) &&
           find_function(library, "curl_easy_perform", &libcurl.perform) &&
           find_function(library, "curl_easy_getinfo", &libcurl.getinfo) &&
           find_function(library, "curl_easy_strerror", &libcurl.describe) &&
           find_function(library, "curl_easy_cleanup", &libcurl.cleanup) &&
           find_function(library, "curl_global_cleanup", &libcurl.global_cleanup);
}

static size_t on_body(char *octets, size_t size, size_t count, void *ctx)
{
    struct buf *body = ctx;

    buf_append(body, octets, size * count);
    return body->error ? 0 : size * count;
}

int api_open(struct gateway *g, struct why *why)
{
    const char *socket = conf_str(&g->node.keys, "control");
    struct api *api;

    if (!load_libcurl())
        return why_set(why, X4_EIO, "libcurl is needed to ask x400d: %s", dlerror());
    api = malloc(sizeof(*api));
    if (!api)
        return why_no_memory(why);
    *api =
        (struct api){PTHREAD_MUTEX_INITIALIZER, socket, libcurl.init(), PTHREAD_MUTEX_INITIALIZER};
    if (!api->curl || libcurl.setopt(api->curl, CURLOPT_UNIX_SOCKET_PATH, socket) ||
        libcurl.setopt(api->curl, CURLOPT_PROXY, "") ||
        libcurl.setopt(api->curl, CURLOPT_NOSIGNAL, 1L) ||
        libcurl.setopt(api->curl, CURLOPT_TIMEOUT, (long)PATIENCE_S) ||
        libcurl.setopt(api->curl, CURLOPT_WRITEFUNCTION, on_body))
        api_free(&api);
    g->api = api;
    return api ? X4_OK : why_no_memory(why);
}

void api_free(struct api **api)
{
    if (*api) {
        libcurl.cleanup((*api)->curl);
        libcurl.global_cleanup();
        for (size_t i = 0; i < CONSENTS; i++)
            free((*api)->consents[i].question);
    }
    free(*api);
    *api = NULL;
}

static int fetch(struct api *api, const char *target, struct buf *body, struct why *why)
{
    const struct timespec until = clock_timespec(clock_ms() + (int64_t)PATIENCE_S * SECOND_MS);
    char url[URL_MAX + sizeof("http://x400d")];
    long status = 0, cause = 0;
    CURLcode result;

    snprintf(url, sizeof(url), "http://x400d%s", target);
    if (pthread_mutex_clocklock(&api->lock, CLOCK_MONOTONIC, &until)) /* or the waits add up */
        return why_set(why, X4_ENET, "%s: no answer in time", api->socket);
    libcurl.setopt(api->curl, CURLOPT_URL, url);
    libcurl.setopt(api->curl, CURLOPT_WRITEDATA, body);
    result = libcurl.perform(api->curl);
    libcurl.getinfo(api->curl, CURLINFO_RESPONSE_CODE, &status);
    if (result == CURLE_COULDNT_CONNECT)
        libcurl.getinfo(api->curl, CURLINFO_OS_ERRNO, &cause);
    pthread_mutex_unlock(&api->lock);
    if (result)
        return why_set(why, X4_ENET, "%s: %s", api->socket,
                       cause ? strerror((int)cause) : libcurl.describe(result));
    if (status != HTTP_OK)
        return why_set(why, status == HTTP_BAD_REQUEST ? X4_ESYNTAX : X4_ENET,
                       "x400d answers %ld %.*s", status, SLICE_ARG(buf_view(body)));
    return X4_OK;
}

int api_get(struct api *api, const char *target, json_t **answer, struct why *why)
{
    struct buf body;
    int error;

    buf_init(&body, CONF_FILE_MAX);
    error = fetch(api, target, &body, why);
    *answer = error ? NULL : x4_json_parse(buf_view(&body));
    buf_free(&body);
    return error || *answer ? error : why_set(why, X4_ENET, "the answer of x400d is no JSON");
}

static void put_parameter(struct buf *target, const char *before, struct slice value)
{
    buf_text(target, before);
    for (size_t i = 0; i < value.len; i++) {
        if (ascii_is_alpha(value.p[i]) || ascii_is_digit(value.p[i])) {
            buf_u8(target, value.p[i]);
        } else {
            buf_u8(target, '%');
            buf_hex(target, slice_sub(value, i, 1));
        }
    }
}

struct route_query {
    const char *address, *originator, *source; /* the last two may be NULL */
};

static int get_route(struct api *api, struct route_query q, json_t **answer, struct why *why)
{
    struct buf target;
    int error;

    buf_init(&target, URL_MAX);
    put_parameter(&target, "/v1/route?address=", slice_str(q.address));
    if (q.originator)
        put_parameter(&target, "&originator=", slice_str(q.originator));
    if (q.source)
        put_parameter(&target, "&source=", slice_str(q.source));
    error = buf_cstr(&target) ? api_get(api, buf_cstr(&target), answer, why) : why_no_memory(why);
    buf_free(&target);
    /* If x400d cannot read the originator as text, that is no fault of the recipient. */
    if (error == X4_ESYNTAX && q.originator)
        return get_route(api, (struct route_query){q.address, NULL, q.source}, answer, why);
    return error;
}

/* With an obstacle that a later x400d names, the mail goes on, and x400d reports. */
static enum api_prospect prospect_of(const json_t *answer)
{
    static const char *const obstacles[] = {[API_RESTRICTED] = "restricted",
                                            [API_DISABLED] = "disabled",
                                            [API_FULL] = "full",
                                            [API_CIRCLE] = "circle",
                                            [API_EMPTY_LIST] = "empty-list"};
    const char *obstacle = json_string_value(json_object_get(answer, "obstacle"));

    for (enum api_prospect p = API_RESTRICTED; obstacle && p <= API_EMPTY_LIST; p++) {
        if (strcmp(obstacle, obstacles[p]) == 0)
            return p;
    }
    if (json_is_true(json_object_get(answer, "unknown")) &&
        !json_object_get(answer, "default-recipient"))
        return API_UNKNOWN;
    return API_GOES_ON;
}

/* x400d takes mail for a list without members and tells only its log, so that is no obstacle to it.
 * The mail goes on if the list cannot be read, as when it has just been renamed. */
static bool lacks_members(struct api *api, const json_t *route)
{
    const char *list = json_string_value(json_object_get(route, "list"));
    const json_t *object, *members;
    json_t *answer = NULL;
    struct buf target;
    struct why why;
    bool lacks;

    if (!list)
        return false;
    buf_init(&target, URL_MAX);
    put_parameter(&target, "/v1/objects/", slice_from(slice_str(list), *list == '/' ? 1 : 0));
    if (buf_cstr(&target))
        (void)api_get(api, buf_cstr(&target), &answer, &why);
    object = json_object_get(answer, "object");
    members = json_object_get(object, "members");
    lacks = object && (!members || (json_is_array(members) && !json_array_size(members)));
    json_decref(answer);
    buf_free(&target);
    return lacks;
}

static int foresee(struct api *api, struct route_query q, struct why *why)
{
    json_t *answer = NULL, *second = NULL;
    int result = get_route(api, q, &answer, why);
    const char *stand_in = json_string_value(json_object_get(answer, "default-recipient"));

    if (stand_in) /* what is redirected may go back over the connector */
        result = get_route(api, (struct route_query){stand_in, q.originator, NULL}, &second, why);
    if (!result)
        result = (int)prospect_of(stand_in ? second : answer);
    if (result == API_GOES_ON && lacks_members(api, stand_in ? second : answer))
        result = API_EMPTY_LIST;
    json_decref(answer);
    json_decref(second);
    return result == X4_ESYNTAX ? API_UNKNOWN : result;
}

static bool has_consent(struct api *api, const char *question)
{
    const int64_t now = clock_ms();
    bool found = false;

    pthread_mutex_lock(&api->consents_lock);
    for (const struct consent *c = api->consents; !found && c < api->consents + CONSENTS; c++)
        found = c->question && now < c->until && strcmp(c->question, question) == 0;
    pthread_mutex_unlock(&api->consents_lock);
    return found;
}

/* Takes the question. */
static void keep_consent(struct api *api, struct consent consent)
{
    pthread_mutex_lock(&api->consents_lock);
    free(api->consents[api->oldest].question);
    api->consents[api->oldest] = consent;
    api->oldest = (api->oldest + 1) % CONSENTS;
    pthread_mutex_unlock(&api->consents_lock);
}

static int recall_or_foresee(struct api *api, struct route_query q, bool may_recall,
                             struct why *why)
{
    struct consent consent = {.until = clock_ms() + CONSENT_MS};
    int result = API_GOES_ON;

    if (asprintf(&consent.question, "%s\n%s\n%s", q.address, q.originator ? q.originator : "",
                 q.source ? q.source : "") < 0)
        return why_no_memory(why);
    if ((may_recall && has_consent(api, consent.question)) ||
        (result = foresee(api, q, why)) != API_GOES_ON)
        free(consent.question);
    else
        keep_consent(api, consent);
    return result;
}

int api_foresee(struct api *api, const struct api_question *q, struct why *why)
{
    struct buf to, from;
    int result;

    buf_init(&to, LIMIT_ORADDR_TEXT);
    buf_init(&from, LIMIT_ORADDR_TEXT);
    if (or_address_print(q->recipient, OR_TEXT_B, &to) || !buf_cstr(&to) ||
        (q->originator && (or_address_print(q->originator, OR_TEXT_B, &from) || !buf_cstr(&from))))
        result = why_no_memory(why);
    else
        result = recall_or_foresee(api,
                                   (struct route_query){buf_cstr(&to),
                                                        q->originator ? buf_cstr(&from) : NULL,
                                                        q->connector},
                                   q->may_recall, why);
    buf_free(&to);
    buf_free(&from);
    return result;
}

int api_find_arrival(struct api *api, struct slice id, json_t *arrivals, struct why *why)
{
    json_t *records = NULL;
    bool found = false;
    struct buf target;
    int error;

    buf_init(&target, URL_MAX);
    put_parameter(&target, "/v1/track?mts-id=", id);
    error = buf_cstr(&target) ? api_get(api, buf_cstr(&target), &records, why) : X4_ENOMEM;
    for (size_t i = 0; !error && i < json_array_size(records); i++) {
        json_t *record = json_array_get(records, i);
        const char *action = json_string_value(json_object_get(record, "action"));

        if (!action || strcmp(action, "transfer-in") != 0 ||
            !json_is_string(json_object_get(record, "mts-id")))
            continue;
        found = true;
        error = json_array_append(arrivals, record) ? X4_ENOMEM : X4_OK;
    }
    json_decref(records);
    buf_free(&target);
    if (error == X4_ENOMEM)
        return why_no_memory(why);
    if (error)
        return why_set(why, X4_ENET, "the X.400 MTA is not available: %s", why->text);
    return found ? X4_OK : X4_ENOTFOUND;
}
