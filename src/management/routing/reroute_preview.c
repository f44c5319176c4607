/* SPDX-License-Identifier: Apache-2.0 */
/* For the dry run of a change of the configuration, finds the queued messages that the new settings
 * would route differently. It collects the ids of the items, from memory or, for queues that
 * another node serves, from the store. Then it routes them in portions under the new settings, and
 * counts them by old and new connector. */
#include "base/error.h"
#include "management/common/context.h"
#include "management/common/task.h"
#include "management/routing/routing.h"
#include "mta/forecast/preview.h"
#include "mta/spool/row_fetch.h"
#include "store/shared.h"

#include <assert.h>

enum {
    EXAMINED = 20000, /* the most items to examine, because other changes wait meanwhile */
    ROUTES_SHOWN = 100,
    SAMPLE = 5,
    PAGE = 1000,
    ITEMS_AT_ONCE = 128,
};

struct reroute_preview {
    struct task task;
    struct task *owner; /* is woken when the next step is due */
    struct mta_settings *settings;
    struct mta_item_scan scan;
    int64_t ids[EXAMINED];
    size_t count, total; /* the number of ids, and of all items that depend on a route */
    bool searching;
    json_t *others;              /* DNs of the queues that have another home */
    size_t other;                /* the one of them that is being read from the store */
    struct store_place after;    /* how far it has been read */
    size_t in_page;              /* how many items the running read has seen */
    size_t of_other;             /* how many of its items have been seen */
    size_t at;                   /* how many of the ids have been examined */
    struct mta_request *portion; /* the next items, while they are fetched */
    json_t *result;
    bool failed; /* out of memory */
};

bool reroute_preview_is_needed(const struct conf_diff *diff)
{
    static const char *const routing_attributes[] = {
        "address-spaces", "addresses",          "share-address-space", "stack",       "enabled",
        "schedule",       "message-size-limit", "conformance",         "aftn-routes", "aftn-centre",
        "routes"};

    for (size_t i = 0; i < diff->count; i++) {
        for (size_t n = 0; n < sizeof(routing_attributes) / sizeof(*routing_attributes); n++)
            if (conf_diff_alters(&diff->items[i], routing_attributes[n]))
                return true;
    }
    return false;
}

static void collect(void *ctx, const struct mta_item *item)
{
    struct reroute_preview *s = ctx;

    if (mta_queue_is_loaded(item->queue) && mta_item_is_routed(control_mta(s->task.c), item) &&
        s->total++ < EXAMINED)
        s->ids[s->count++] = item->id;
}

/* ---- queues that have another home ----------------------------------------------------------- */

static json_t *other_queues(const struct control *c)
{
    json_t *names = json_array();

    for (const struct mta_queue *q = mta_next_queue(control_mta(c), NULL); q;
         q = mta_next_queue(control_mta(c), q)) {
        if (*q->dn == '/' && !mta_queue_is_loaded(q))
            json_array_append_new(names, json_string(q->dn));
    }
    return names;
}

static bool collect_stored(void *ctx, const struct store_queued *queued)
{
    struct reroute_preview *s = ctx;

    s->after = store_place_of(queued);
    if (s->count < EXAMINED)
        s->ids[s->count++] = queued->item.id;
    return ++s->in_page < PAGE;
}

static const char *other_dn(const struct reroute_preview *s)
{
    return json_string_value(json_array_get(s->others, s->other));
}

static int read_page(struct store *reader, void *ctx)
{
    struct reroute_preview *s = ctx;

    return store_scan_queue(reader, &(struct store_page){slice_str(other_dn(s)), s->after, PAGE},
                            collect_stored, s);
}

/* Goes on to the next queue of another node. If the present one was not read to its end, the rest
 * counts as not examined, and the queue's length is taken from what that node has published. */
static void end_other(struct reroute_preview *s, bool cut_short)
{
    const struct mta_queue *q = mta_find_queue(control_mta(s->task.c), other_dn(s));
    const size_t published = q ? mta_queue_length(q) : 0;

    s->total += cut_short && published > s->of_other ? published : s->of_other;
    s->after = (struct store_place){.id = 0};
    s->of_other = 0;
    s->other++;
}

static void page_fetched(void *ctx, int result)
{
    struct reroute_preview *s = ctx;

    s->of_other += s->in_page;
    if (result || s->in_page < PAGE)
        end_other(s, result != X4_OK);
    s->in_page = 0;
    task_wake_in(s->owner, 0);
}

/* ---- the preview ----------------------------------------------------------------------------- */

static void clear(void *ctx)
{
    mta_request_cancel(&((struct reroute_preview *)ctx)->portion);
}

struct reroute_preview *reroute_preview_new(struct task *owner, struct mta_settings *settings)
{
    struct reroute_preview *s = task_new(owner->c, NULL, sizeof(*s), clear);

    if (!s)
        return NULL;
    s->owner = owner;
    s->settings = settings;
    s->scan = (struct mta_item_scan){.each = collect, .ctx = s};
    s->searching = true;
    s->others = task_keep(s, other_queues(owner->c));
    s->result =
        task_keep(s, json_pack("{s:i, s:i, s:[]}", "count", 0, "not-examined", 0, "routes"));
    if (s->result && s->others)
        return s;
    task_free(s);
    return NULL;
}

static bool names(const json_t *route, const char *member, const char *dn)
{
    const char *text = x4_json_text(route, member);

    return text && dn ? conf_dn_equal(text, dn) : text == dn;
}

/* Finds or adds the entry for this pair of connectors. Returns NULL if there are too many. */
static json_t *route_of(struct reroute_preview *s, const char *from, const char *to)
{
    json_t *routes = json_object_get(s->result, "routes");
    const size_t count = json_array_size(routes);

    JSON_FOR(route, routes) {
        if (names(route, "from", from) && names(route, "to", to))
            return route;
    }
    if (count >= ROUTES_SHOWN)
        return NULL;
    if (json_array_append_new(routes, json_pack("{s:s, s:s?, s:i, s:[], s:[]}", "from", from, "to",
                                                to, "count", 0, "sample", "ids")))
        s->failed = true;
    return json_array_get(routes, count);
}

static void note_change(void *ctx, const struct mta_route_change *change)
{
    struct reroute_preview *s = ctx;
    json_t *route = route_of(s, change->item->queue->dn, change->to);
    json_t *sample = json_object_get(route, "sample");

    control_count(s->result, "count", 1);
    if (!route)
        return;
    control_count(route, "count", 1);
    s->failed |=
        json_array_append_new(json_object_get(route, "ids"), control_id(change->item->id)) != 0;
    if (json_array_size(sample) < SAMPLE)
        json_array_append_new(sample,
                              json_pack("{s:o, s:o, s:o?}", "id", control_id(change->item->id),
                                        "mts-id", control_text(slice_str(change->mts_id)),
                                        "recipient", control_address(change->recipient)));
}

/* If the store does not answer, the rest is not examined, because other changes wait for this
 * one. */
static void examine_portion(void *ctx, int result, size_t count)
{
    struct reroute_preview *s = ctx;
    struct mta_preview foresight = {.settings = s->settings, .changed = note_change, .ctx = s};

    if (result) {
        control_count(s->result, "not-examined", s->count - s->at);
        s->at = s->count;
    }
    for (; count > 0 && foresight.octets < CONTROL_DECODED_AT_ONCE; count--) {
        if (mta_preview_item(control_mta(s->task.c), s->ids[s->at++], &foresight))
            control_count(s->result, "not-examined", 1);
    }
    task_wake_in(s->owner, 0);
}

static void fetch_portion(struct reroute_preview *s)
{
    const size_t left = s->count - s->at;
    const struct mta_items_wanted wanted = {.ids = s->ids + s->at,
                                            .count = left < ITEMS_AT_ONCE ? left : ITEMS_AT_ONCE,
                                            .done = examine_portion,
                                            .ctx = s};

    s->failed |= mta_request_items(control_mta(s->task.c), &wanted, &s->portion) != X4_OK;
}

int reroute_preview_step(struct reroute_preview *s, json_t **result)
{
    assert(!s->task.is_reading && !s->portion);
    *result = NULL;
    if (s->searching) {
        s->searching = mta_item_scan_step(control_mta(s->task.c), &s->scan);
    } else if (s->other < json_array_size(s->others)) {
        if (s->count < EXAMINED)
            task_try_read(s, read_page, page_fetched);
        else
            end_other(s, true);
    } else if (s->at < s->count) {
        fetch_portion(s);
    } else {
        control_count(s->result, "not-examined", s->total - s->count);
        *result = s->result;
    }
    if (!*result && !s->task.is_reading && !s->portion)
        task_wake_in(s->owner, 0);
    return s->failed ? X4_ENOMEM : X4_OK;
}

/* ---- a connector that the change removes ----------------------------------------------------- */

static void warn_of(json_t *warnings, const char *dn, int64_t count, const char *fate)
{
    if (count > 0)
        json_array_append_new(warnings,
                              json_sprintf("%s: %lld queued %s will %s", dn, (long long)count,
                                           count == 1 ? "message" : "messages", fate));
}

void reroute_preview_warn_of_removal(const struct reroute_preview *s, const char *dn,
                                     json_t *warnings)
{
    const struct mta_queue *queue = mta_find_queue(control_mta(s->task.c), dn);
    const int64_t length = queue ? (int64_t)mta_queue_length(queue) : 0;
    int64_t rerouted = 0, bounced = 0;

    JSON_FOR(route, json_object_get(s->result, "routes")) {
        if (names(route, "from", dn))
            *(x4_json_text(route, "to") ? &rerouted : &bounced) += x4_json_int(route, "count");
    }
    warn_of(warnings, dn, bounced, "bounce, because a recipient has no other route");
    warn_of(warnings, dn, rerouted, "be rerouted");
    warn_of(warnings, dn, length - rerouted - bounced,
            "be rerouted if there is another route, and will otherwise bounce");
}
