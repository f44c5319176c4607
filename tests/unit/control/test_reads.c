/* SPDX-License-Identifier: Apache-2.0 */
/* The event loop reads only items, deliveries and envelopes that are recent or were read ahead. The
 * linker puts a check before these reads. */
#include "control/internal.h"

#include "fixture.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

enum { MANY = 2 * STORE_PREFETCH_MAX + 5, HOUR_MS = 3600 * 1000 };

static struct bench *b;
static struct control *c;
static bool fetched[UINT16_MAX + 1]; /* by the low bits of the id */
static unsigned old_reads, answers;
static bool suspended;
static json_t *answer;

#define WRAP(type, name, ...)                                                                      \
    type __real_##name(__VA_ARGS__);                                                               \
    type __wrap_##name(__VA_ARGS__);                                                               \
    type __wrap_##name(__VA_ARGS__)

static void check_read(int64_t id)
{
    if (store_is_recent(b->store, id))
        return;
    assert_true(fetched[(uint16_t)id]);
    old_reads++;
}

#define CHECKED(name)                                                                              \
    WRAP(int, name, struct store *store, int64_t id, struct arena *arena, void *out)               \
    {                                                                                              \
        check_read(id);                                                                            \
        return __real_##name(store, id, arena, out);                                               \
    }

CHECKED(store_get_object)
CHECKED(store_get_item)
CHECKED(store_get_delivery)

/* Events and tracking records, by their numbers. An index has pages of its own. */
enum way { EVENTS, TRACK_BY_TIME, TRACK_BY_ID, WAYS };
static bool scanned[WAYS][UINT16_MAX + 1];
static bool searching, reading_ahead;

typedef bool row_fn(void *ctx, const struct store_track *track);
typedef bool event_fn(void *ctx, const struct store_event *event);
struct scan {
    enum way way;
    void *ctx;
    row_fn *track;
    event_fn *event;
};

static void check_row(enum way way, int64_t number)
{
    scanned[way][(uint16_t)number] |= reading_ahead;
    assert_true(!searching || scanned[way][(uint16_t)number]);
    old_reads += searching;
}

static bool check_track(void *ctx, const struct store_track *track)
{
    const struct scan *scan = ctx;

    check_row(scan->way, track->number);
    return scan->track(scan->ctx, track);
}

static bool check_event(void *ctx, const struct store_event *event)
{
    const struct scan *scan = ctx;

    check_row(scan->way, event->seq);
    return scan->event(scan->ctx, event);
}

#define DECLARE(name) __typeof__(name) __real_##name, __wrap_##name
DECLARE(store_scan_events_of);
DECLARE(store_scan_track_before);
DECLARE(store_scan_track_after);
DECLARE(store_scan_track);

int __wrap_store_scan_events_of(struct store *store, const struct store_event_filter *filter,
                                event_fn *each, void *ctx)
{
    return __real_store_scan_events_of(store, filter, check_event,
                                       &(struct scan){EVENTS, ctx, NULL, each});
}

int __wrap_store_scan_track_before(struct store *store, int64_t before, row_fn *each, void *ctx)
{
    return __real_store_scan_track_before(store, before, check_track,
                                          &(struct scan){TRACK_BY_TIME, ctx, each});
}

int __wrap_store_scan_track_after(struct store *store, struct slice id, int64_t after, row_fn *each,
                                  void *ctx)
{
    return __real_store_scan_track_after(store, id, after, check_track,
                                         &(struct scan){TRACK_BY_ID, ctx, each});
}

int __wrap_store_scan_track(struct store *store, struct slice id, row_fn *each, void *ctx)
{
    return __real_store_scan_track(store, id, check_track, &(struct scan){TRACK_BY_ID, ctx, each});
}

static bool note_delivery(void *ctx, const struct store_delivery *d)
{
    struct store_prefetch *batch = ctx;

    fetched[(uint16_t)d->id] = fetched[(uint16_t)d->object_id] = true;
    return --batch->deliveries > 0;
}

static void note_batch(void *ctx)
{
    struct store_prefetch *batch = ctx;

    for (unsigned i = 0; i < batch->count; i++) {
        fetched[(uint16_t)batch->pairs[i].item_id] = true;
        fetched[(uint16_t)batch->pairs[i].object_id] = true;
    }
    if (batch->before)
        store_scan_deliveries_before(b->store, batch->mailbox, batch->before, note_delivery, batch);
    else if (batch->deliveries)
        store_scan_deliveries_after(b->store, batch->mailbox, batch->after, note_delivery, batch);
    reading_ahead = true;
    if (batch->scan)
        batch->scan(b->store, batch->scan_ctx);
    reading_ahead = false;
    batch->done(batch->ctx);
    free(batch);
}

WRAP(bool, store_prefetch, struct store *store, const struct store_prefetch *batch)
{
    struct store_prefetch *copy = malloc(sizeof(*copy));

    assert_non_null(copy);
    *copy = *batch;
    return __real_store_prefetch(store, &(struct store_prefetch){.done = note_batch, .ctx = copy});
}

WRAP(void, admin_reply_json, struct admin_reply *reply, json_t *body)
{
    (void)reply;
    json_decref(answer);
    answer = body;
    answers++;
}

WRAP(void, admin_reply_resume, struct admin_reply *reply)
{
    (void)reply;
    suspended = false;
}

WRAP(void, admin_reply_pieces, struct admin_reply *reply, const struct admin_pieces *pieces)
{
    struct buf out;

    buf_init(&out, 1 << 20);
    for (size_t len = 0; pieces->more(pieces->ctx, &out); len = out.len) {
        suspended = out.len == len;
        if (suspended)
            bench_settle(b);
        assert_false(suspended);
    }
    pieces->done(pieces->ctx);
    __wrap_admin_reply_json(reply, json_loadb((const char *)out.p, out.len, 0, NULL));
    buf_free(&out);
}

WRAP(const char *, admin_reply_user, const struct admin_reply *reply)
{
    (void)reply;
    return "root";
}

WRAP(json_t *, x400_connectors, void *x400, const char *dn)
{
    (void)x400;
    (void)dn;
    return NULL;
}

/* Time alone makes everything old. */
static void forget(void)
{
    bench_advance(b, HOUR_MS / 4);
    memset(fetched, 0, sizeof(fetched));
    memset(scanned, 0, sizeof(scanned));
}

static void fill(const char *to, int64_t deferred_ms)
{
    for (int i = 0; i < MANY; i++)
        bench_submit(b, &(struct letter){.recipients = {to}, .deferred_ms = deferred_ms},
                     SLICE_LIT("content"));
    forget();
}

static int setup(void **state)
{
    b = bench_new("");
    c = control_new(&(struct control_params){.mta = b->mta});
    control_set_admin(c, (struct admin *)state); /* never looked into */
    old_reads = answers = 0;
    searching = false;
    return 0;
}

static int teardown(void **state)
{
    (void)state;
    control_free(&c);
    bench_free(&b);
    return old_reads ? 0 : -1;
}

static void mailboxes(void **state)
{
    (void)state;
    fill(JIM, 0);
    control_mailbox_entries(c, BOX_JIM, &(struct admin_range){.after = 0}, NULL);
    assert_int_equal(json_array_size(answer), MANY);
}

static void pages_and_heads_of_entries(void **state)
{
    struct admin_query query = {.object = directory_find(b->directory, BOX_JIM)};
    const json_t *items;

    (void)state;
    fill(JIM, 0);
    control_entry_search(c, &query, NULL);
    items = json_object_get(answer, "items");
    assert_int_equal(json_array_size(items), MANY);
    query.params = json_pack("{s:O}", "ids", json_object_get(json_array_get(items, 3), "id"));
    forget();
    control_entry_heads(c, &query, NULL);
    assert_int_equal(json_object_size(answer), 1);
    json_decref(query.params);
}

enum { ROWS = 2500 }; /* several portions */

/* Takes the reference of params. */
static const json_t *search(admin_call_fn *call, json_t *params)
{
    forget();
    searching = true;
    call(c, &(struct admin_query){.params = params}, NULL);
    json_decref(params);
    return json_object_get(answer, "items");
}

static void searches_of_events(void **state)
{
    struct store_txn *txn = store_begin(b->store);
    const json_t *group;

    (void)state;
    for (int i = 0; i < ROWS; i++)
        store_put_event(txn, &(struct store_event){.time_ms = bench_now(b),
                                                   .number = i % 50 ? 1 : 2,
                                                   .severity = SEVERITY_WARNING,
                                                   .json = SLICE_LIT("{}")});
    store_commit(&txn, NULL, NULL);
    assert_int_equal(
        json_array_size(search(control_event_search, json_pack("{s:s}", "filter", "number:2"))),
        ROWS / 50);
    group = json_array_get(search(control_event_groups, NULL), 0);
    assert_int_equal(json_integer_value(json_object_get(group, "count")), ROWS - ROWS / 50);
}

static void searches_of_tracking(void **state)
{
    struct store_txn *txn;
    char id[256];

    (void)state;
    fill(JIM, 0);
    snprintf(id, sizeof(id), "%s",
             json_string_value(json_object_get(
                 json_array_get(search(control_track_messages, NULL), 3), "mts-id")));
    txn = store_begin(b->store);
    for (int i = 0; i < ROWS; i++)
        store_put_track(txn, &(struct store_track){.time_ms = bench_now(b),
                                                   .mts_id = slice_str(id),
                                                   .action = SLICE_LIT("held"),
                                                   .detail = SLICE_LIT("{}")});
    store_commit(&txn, NULL, NULL);
    assert_int_equal(json_array_size(search(control_track_messages, NULL)), MANY);
    assert_int_equal(
        json_array_size(search(control_track_messages, json_pack("{s:s}", "mts-id", id))), 1);
    forget();
    control_track(c, id, NULL);
    assert_true(json_array_size(answer) > ROWS);
    forget();
    control_track_search(c, &(struct admin_track_filter){.until_ms = INT64_MAX, .limit = MANY},
                         NULL);
    bench_settle(b);
    assert_int_equal(json_array_size(json_object_get(answer, "messages")), MANY);
}

int main(void)
{
#define T(fn) cmocka_unit_test_setup_teardown(fn, setup, teardown)
    const struct CMUnitTest tests[] = {
        T(mailboxes),
        T(pages_and_heads_of_entries),
        T(searches_of_events),
        T(searches_of_tracking),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
