/* SPDX-License-Identifier: Apache-2.0 */
#include "control/change_routes.h"

#include "base/error.h"
#include "mta/foresee.h"
#include "mta/home.h"
#include "store/shared.h"

#include <stdlib.h>

enum {
    EXAMINED = 20000, /* other changes wait meanwhile */
    ROUTES_SHOWN = 100,
    SAMPLE = 5,
};

struct route_survey {
    struct control *c;
    struct mta_settings *settings;
    struct mta_walk walk;
    int64_t *ids;
    size_t count, total; /* of ids; of all routed items */
    bool searching;
    const struct mta_queue *other; /* the next queue to look for in the store, */
    struct store_place after;      /* from here */
    size_t of_other;               /* ids so far */
    size_t at, fetched;            /* of ids: examined, read from the disk */
    bool reading;
    struct io_timer *timer; /* NULL: it was freed while reading */
    json_t *result;
    bool failed; /* out of memory */
};

bool route_survey_is_needed(const json_t *diff)
{
    static const char *const deciding[] = {
        "address-spaces", "addresses", "share-address-space", "stack",
        "enabled",        "schedule",  "message-size-limit",  "conformance"};

    for (size_t i = 0; i < json_array_size(diff); i++) {
        const json_t *attributes = json_object_get(json_array_get(diff, i), "attributes");

        for (size_t n = 0; n < sizeof(deciding) / sizeof(*deciding); n++)
            if (json_object_get(attributes, deciding[n]))
                return true;
    }
    return false;
}

static void collect(void *ctx, const struct mta_item *item)
{
    struct route_survey *s = ctx;

    if (mta_queue_is_loaded(item->queue) && mta_item_is_routed(control_mta(s->c), item) &&
        s->total++ < EXAMINED)
        s->ids[s->count++] = item->id;
}

static bool collect_stored(void *ctx, const struct store_queued *queued)
{
    struct route_survey *s = ctx;

    s->after = store_place_of(queued);
    s->ids[s->count++] = queued->item.id;
    s->of_other++;
    return s->count < EXAMINED;
}

/* One page of a queue that has another home. */
static void collect_other(struct route_survey *s)
{
    enum { PAGE = 1000 };
    const struct store_page page = {slice_str(s->other->dn), s->after, PAGE};
    const bool wanted = *s->other->dn == '/' && !mta_queue_is_loaded(s->other);
    const size_t before = s->count, told = wanted ? mta_queue_length(s->other) : 0;
    bool cut_short = s->count == EXAMINED;

    if (wanted && !cut_short)
        cut_short =
            store_scan_queue(control_store(s->c), &page, collect_stored, s) || s->count == EXAMINED;
    if (!cut_short && s->count - before == PAGE)
        return;
    s->total += cut_short && told > s->of_other ? told : s->of_other;
    s->other = mta_next_queue(control_mta(s->c), s->other);
    s->after = (struct store_place){.id = 0};
    s->of_other = 0;
}

struct route_survey *route_survey_new(struct control *c, struct mta_settings *settings)
{
    struct route_survey *s = calloc(1, sizeof(*s));

    if (!s)
        return NULL;
    *s = (struct route_survey){
        .c = c, .settings = settings, .walk = {.each = collect, .ctx = s}, .searching = true};
    s->other = c->roster ? mta_next_queue(control_mta(c), NULL) : NULL;
    s->ids = calloc(EXAMINED, sizeof(*s->ids));
    s->result = json_pack("{s:i, s:i, s:[]}", "count", 0, "not-examined", 0, "routes");
    if (!s->result || !s->ids)
        route_survey_free(&s);
    return s;
}

void route_survey_free(struct route_survey **survey)
{
    struct route_survey *s = *survey;

    *survey = NULL;
    if (!s)
        return;
    s->timer = NULL;
    if (s->reading)
        return; /* items_read() comes here again */
    free(s->ids);
    json_decref(s->result);
    free(s);
}

static void items_read(void *ctx)
{
    struct route_survey *s = ctx;

    s->reading = false;
    if (s->timer)
        mta_io(control_mta(s->c))->ops->timer_set(s->timer, 0);
    else
        route_survey_free(&s);
}

static void count_up(json_t *object, const char *name, size_t by)
{
    json_t *number = json_object_get(object, name);

    json_integer_set(number, json_integer_value(number) + (json_int_t)by);
}

static bool names(const json_t *route, const char *member, const char *dn)
{
    const char *text = json_string_value(json_object_get(route, member));

    return text && dn ? conf_dn_equal(text, dn) : text == dn;
}

/* NULL: there are too many. */
static json_t *route_of(struct route_survey *s, const char *from, const char *to)
{
    json_t *routes = json_object_get(s->result, "routes"), *route;
    size_t i;

    json_array_foreach(routes, i, route)
    {
        if (names(route, "from", from) && names(route, "to", to))
            return route;
    }
    if (i < ROUTES_SHOWN)
        s->failed |=
            json_array_append_new(routes, json_pack("{s:s, s:s?, s:i, s:[], s:[]}", "from", from,
                                                    "to", to, "count", 0, "sample", "ids")) != 0;
    return json_array_get(routes, i);
}

static void note_change(void *ctx, const struct mta_route_change *change)
{
    struct route_survey *s = ctx;
    json_t *route = route_of(s, change->item->queue->dn, change->to);
    json_t *sample = json_object_get(route, "sample");

    count_up(s->result, "count", 1);
    if (!route)
        return;
    count_up(route, "count", 1);
    s->failed |=
        json_array_append_new(json_object_get(route, "ids"), control_id(change->item->id)) != 0;
    if (json_array_size(sample) < SAMPLE)
        json_array_append_new(sample,
                              json_pack("{s:o, s:o, s:o?}", "id", control_id(change->item->id),
                                        "mts-id", control_text(slice_str(change->mts_id)),
                                        "recipient", control_address(change->recipient)));
}

static void examine_some(struct route_survey *s)
{
    struct mta_foresight foresight = {.settings = s->settings, .changed = note_change, .ctx = s};
    const size_t left = s->count - s->at;

    if (s->at == s->fetched) {
        struct store_prefetch batch = {.done = items_read, .ctx = s};

        s->fetched += control_portion(s->c, left);
        s->reading = control_prefetch(s->c, &batch, s->ids + s->at, s->fetched - s->at);
    }
    store_begin_portion(control_store(s->c), s->ids + s->at, s->fetched - s->at);
    while (!s->reading && s->at < s->fetched && foresight.octets < CONTROL_PORTION) {
        if (mta_foresee(control_mta(s->c), s->ids[s->at++], &foresight))
            count_up(s->result, "not-examined", 1);
    }
    store_end_portion(control_store(s->c));
}

int route_survey_step(struct route_survey *s, struct io_timer *timer, json_t **result)
{
    *result = NULL;
    s->timer = timer;
    if (s->searching) {
        s->searching = mta_walk_step(control_mta(s->c), &s->walk);
    } else if (s->other) {
        collect_other(s);
    } else if (s->at < s->count) {
        examine_some(s);
    } else {
        count_up(s->result, "not-examined", s->total - s->count);
        *result = s->result;
    }
    if (!*result && !s->reading)
        mta_io(control_mta(s->c))->ops->timer_set(timer, 0);
    return s->failed ? X4_ENOMEM : X4_OK;
}
