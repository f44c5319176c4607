/* SPDX-License-Identifier: Apache-2.0 */
#include "shown.h"

#include "base/json.h"

#include <stdlib.h>

/* ---- the records that a handler reads -------------------------------------------------------- */

int __real_store_scan_track_after(struct store *store, struct slice mts_id, int64_t after,
                                  store_track_fn *each, void *ctx);
int __wrap_store_scan_track_after(struct store *store, struct slice mts_id, int64_t after,
                                  store_track_fn *each, void *ctx);

enum { ALL_RECORDS = 0 };

struct record_filter {
    int64_t last_record;
    json_t *results; /* may be NULL */
    bool was_used;
    store_track_fn *each; /* the handler's own callback, and its context */
    void *ctx;
};
static struct record_filter *active_filter;

static void keep_result(json_t *results, const struct store_track *record)
{
    json_t *result = x4_json_parse(record->detail);

    json_object_set_new(result, "record", json_integer(record->number));
    json_object_set_new(result, "delivered",
                        json_boolean(slice_eq(record->action, SLICE_LIT("reported-delivered"))));
    json_array_append_new(results, result);
}

static bool filter_record(void *ctx, const struct store_track *record)
{
    const struct record_filter *filter = ctx;

    if (filter->last_record != ALL_RECORDS && record->number > filter->last_record)
        return false;
    if (filter->results && slice_has_prefix(record->action, "reported-"))
        keep_result(filter->results, record);
    return filter->each(filter->ctx, record);
}

int __wrap_store_scan_track_after(struct store *store, struct slice mts_id, int64_t after,
                                  store_track_fn *each, void *ctx)
{
    if (!active_filter)
        return __real_store_scan_track_after(store, mts_id, after, each, ctx);
    active_filter->was_used = true;
    active_filter->each = each;
    active_filter->ctx = ctx;
    return __real_store_scan_track_after(store, mts_id, after, filter_record, active_filter);
}

/* ---- questions ------------------------------------------------------------------------------- */

static void keep_body(void *ctx, int error, json_t *body, const char *text)
{
    (void)error;
    (void)text;
    *(json_t **)ctx = json_incref(body);
}

/* Takes ownership of params. */
static json_t *ask(struct sim_node *node, admin_call_fn *handler, json_t *params)
{
    json_t *body = NULL;

    handler(node->control, &(struct admin_query){.params = params},
            sim_reply_new(&(struct admin_reply){.done = keep_body, .ctx = &body}));
    sim_node_await_fetches(node);
    json_decref(params);
    return body;
}

static json_t *ask_for_status(struct sim_node *node, const struct sim_letter *letter,
                              struct record_filter filter)
{
    const char *local_id = strrchr(letter->mts_id, ';') + 1;
    json_t *body;

    active_filter = &filter;
    body = ask(node, control_delivery_status,
               json_pack("{s:s%}", "id", local_id, strcspn(local_id, "]")));
    active_filter = NULL;
    /* If the handler reads its records in another way, that function must be wrapped instead. */
    if (!filter.was_used)
        abort();
    return body;
}

json_t *sim_shown_status(struct sim_node *node, const struct sim_letter *letter,
                         int64_t last_record)
{
    return ask_for_status(node, letter, (struct record_filter){.last_record = last_record});
}

json_t *sim_shown_final_status(struct sim_node *node, const struct sim_letter *letter,
                               json_t *results)
{
    return ask_for_status(node, letter, (struct record_filter){ALL_RECORDS, results});
}

json_t *sim_shown_tracking(struct sim_node *node, const struct sim_letter *letter)
{
    json_t *body = ask(node, control_track_messages, json_pack("{s:s}", "mts-id", letter->mts_id));
    json_t *message = json_incref(json_array_get(json_object_get(body, "items"), 0));

    json_decref(body);
    return message;
}
