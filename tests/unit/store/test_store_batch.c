/* SPDX-License-Identifier: Apache-2.0 */
/* The contract of batch.h, over every engine. */
#include "fixture.h"

#include "base/limits.h"
#include "memory_store/engine.h"
#include "store/arrivals.h"
#include "store/batch.h"
#include "store/inspect.h"
#include "store/shared.h"
#include "store/txn.h"

#include <stdio.h>

#define BOX(name) SLICE_LIT("/cn=" name)

struct told {
    char text[256];
    size_t count, stop_after;
};

__attribute__((format(printf, 2, 3))) static bool say(struct told *t, const char *format, ...)
{
    const size_t len = strlen(t->text);
    va_list args;

    va_start(args, format);
    vsnprintf(t->text + len, sizeof(t->text) - len, format, args);
    va_end(args);
    return ++t->count != t->stop_after;
}

static bool say_row(void *ctx, const struct store_row *row)
{
    if (row->error)
        return say(ctx, "%zu:%s ", row->index, row->error == X4_ENOTFOUND ? "gone" : "?");
    return say(ctx, "%zu:%lld,%zu%s ", row->index, (long long)row->object.id, row->head.len,
               row->head_is_damaged ? "?" : "");
}

static void rows_come_in_the_order_of_the_request(void **state)
{
    enum { REPEATS = 100 }; /* more heads than a database sends at once */
    static const uint8_t chunk[LIMIT_CHUNK];
    const struct store_object big = {.id = 5,
                                     .envelope = SLICE_LIT("e"),
                                     .mts_id = SLICE_LIT("m"),
                                     .content_len = LIMIT_CHUNK + 1};
    const struct store_delivery entry = {6, 5, BOX("a")};
    struct fixture *f = *state;
    int64_t ids[REPEATS] = {4, 9, 2};
    const enum store_part parts[] = {STORE_PART_NONE, STORE_PART_OBJECT, STORE_PART_SHORT_HEAD,
                                     STORE_PART_HEAD, STORE_PART_OBJECT};
    const struct store_rows_wanted until_a_head = {STORE_OF_DELIVERIES, ids, 5, .parts = parts,
                                                   .octets = LIMIT_CHUNK};
    struct told told = {.count = 0};

    assert_int_equal(put_message(f, 1, 2, "x"), X4_OK);
    assert_int_equal(put_message(f, 3, 4, "yz"), X4_OK);
    COMMIT_OK(f, store_put_chunk(txn, 5, 0, slice_make(chunk, sizeof(chunk)));
              store_put_chunk(txn, 5, 1, SLICE_LIT("z")); store_put_object(txn, &big);
              store_put_delivery(txn, &entry));
    assert_int_equal(
        store_get_rows(f->store,
                       &(struct store_rows_wanted){STORE_OF_ITEMS, ids, 3, STORE_PART_HEAD},
                       say_row, &told),
        X4_OK);
    assert_string_equal(told.text, "0:3,2 1:gone 2:1,1 ");
    for (size_t i = 0; i < REPEATS; i++)
        ids[i] = entry.id;
    told = (struct told){.count = 0};
    assert_int_equal(store_get_rows(f->store, &until_a_head, say_row, &told), X4_OK);
    assert_string_equal(told.text, "0:0,0 1:5,0 2:5,0 3:5,65536 ");
    told = (struct told){.stop_after = REPEATS - 1};
    assert_int_equal(store_get_rows(f->store,
                                    &(struct store_rows_wanted){STORE_OF_DELIVERIES, ids, REPEATS,
                                                                STORE_PART_HEAD},
                                    say_row, &told),
                     X4_OK);
    assert_memory_equal(told.text, "0:5,65536 1:5,65536 ", 20);
    assert_int_equal(told.count, REPEATS - 1);
}

struct tracked {
    size_t count[3];
    size_t index;
    int64_t number;
};

static bool count_track(void *ctx, size_t index, const struct store_track *track)
{
    struct tracked *t = ctx;

    assert_true(index > t->index || (index == t->index && track->number > t->number));
    t->index = index;
    t->number = track->number;
    t->count[index]++;
    return true;
}

static void put_tracks(struct store_txn *txn, int count)
{
    for (int i = 0; i < count; i++)
        store_put_track(txn, &(struct store_track){.time_ms = i,
                                                   .mts_id = slice_str(i % 2 ? "[x;b]" : "[x;a]"),
                                                   .action = SLICE_LIT("held"),
                                                   .detail = SLICE_LIT("{}")});
}

static void tracks_come_by_identifier_over_several_pages(void **state)
{
    const struct slice ids[] = {SLICE_LIT("[;b]"), SLICE_LIT("[x;c]"), SLICE_LIT("[y;a]")};
    struct fixture *f = *state;
    struct tracked t = {.index = 0};

    COMMIT_OK(f, put_tracks(txn, 2400));
    assert_int_equal(
        store_scan_tracks(f->store, &(struct store_tracks_wanted){ids, 3, 200}, count_track, &t),
        0);
    assert_true(t.count[0] == 1100 && t.count[1] == 0 && t.count[2] == 1200);
}

static void put_track(struct store_txn *txn, const char *mts_id, const char *action)
{
    store_put_track(txn, &(struct store_track){.mts_id = slice_str(mts_id),
                                               .action = slice_str(action),
                                               .detail = SLICE_LIT("{}")});
}

static void put_arrivals(struct store_txn *txn, int limit)
{
    static const char *const ids[] = {"[x;a]", "[x;b]", "[x;c]", "[x;d]", "[x;e]", "[x;f]"};
    const int others[] = {limit, 2, limit - 1, limit + 67, limit + 67, 0};

    for (size_t i = 0; i < sizeof(ids) / sizeof(ids[0]); i++)
        put_track(txn, ids[i], "transfer-in");
    for (size_t i = 0; i < sizeof(ids) / sizeof(ids[0]); i++) {
        for (int n = 0; n < others[i]; n++)
            put_track(txn, ids[i], "held");
    }
    put_track(txn, "[other domain;b]", "delivered");
}

static bool say_arrival(void *ctx, const struct store_arrival *arrival)
{
    int own = 0, foreign = 0;

    if (!arrival->has_all_others)
        return say(ctx, "%.*s many ", SLICE_ARG(arrival->record.mts_id));
    for (struct slice rest = arrival->others; rest.len > 0;) {
        const struct slice line = slice_take_until(&rest, '\n');

        own += slice_eq(line, SLICE_LIT("held{}"));
        foreign += slice_eq(line, SLICE_LIT("?delivered{}"));
    }
    return say(ctx, "%.*s %d+%d ", SLICE_ARG(arrival->record.mts_id), own, foreign);
}

static void arrivals_come_with_a_limited_number_of_other_records(void **state)
{
    struct fixture *f = *state;
    const int limit = store_is_shared(f->store) ? STORE_SHARED_OTHERS_LIMIT : STORE_OTHERS_LIMIT;
    struct told all = {.count = 0}, two = {.stop_after = 2};
    char expected[100];

    snprintf(expected, sizeof(expected),
             "[x;f] 0+0 [x;e] many [x;d] many [x;c] %d+0 [x;b] 2+1 [x;a] many ", limit - 1);
    COMMIT_OK(f, put_arrivals(txn, limit));
    assert_int_equal(store_scan_arrivals(f->store, INT64_MAX, true, say_arrival, &two), X4_OK);
    assert_int_equal(store_scan_arrivals(f->store, INT64_MAX, true, say_arrival, &all), X4_OK);
    assert_true(two.count == 2 && all.count == 6);
    if (f->params.engine != &engine_memory) /* That engine never supplies the other records. */
        assert_string_equal(all.text, expected);
}

static void put_entries(struct store_txn *txn)
{
    for (int i = 0; i < 9; i++)
        store_put_delivery(
            txn, &(struct store_delivery){10 + i, 1, i < 7 ? BOX("a") : BOX("c"), .read = i % 2});
}

static void the_totals_of_several_mailboxes_are_read_at_once(void **state)
{
    struct store_total t[] = {{BOX("c")}, {BOX("b"), .entries = -1}, {BOX("a")}, {BOX("d")}};
    struct fixture *f = *state;

    assert_int_equal(put_message(f, 1, 2, "xyz"), X4_OK);
    COMMIT_OK(f, put_entries(txn));
    assert_int_equal(store_get_totals(f->store, t, 4), X4_OK);
    assert_true(t[0].entries == 2 && t[0].unread == 1 && t[0].octets == 6 && t[0].last == 18);
    assert_true(t[2].entries == 7 && t[2].unread == 4 && t[2].octets == 21 && t[2].last == 16);
    assert_true(t[1].entries == 0 && t[3].entries == 0);
}

static bool count_delivery(void *ctx, const struct store_delivery *delivery)
{
    struct told *t = ctx;

    assert_int_equal(delivery->id, 10 + t->count);
    return ++t->count != t->stop_after;
}

static void put_mailboxes(struct store_txn *txn, int count)
{
    for (int i = 0; i < count; i++) {
        char name[32];

        snprintf(name, sizeof(name), "/cn=%04d", i);
        store_put_delivery(txn, &(struct store_delivery){10 + i, 1, slice_str(name)});
    }
}

static void all_deliveries_come_over_several_pages_of_names(void **state)
{
    struct fixture *f = *state;
    struct told all = {.count = 0}, some = {.stop_after = 3};

    assert_int_equal(put_message(f, 1, 2, "x"), X4_OK);
    COMMIT_OK(f, put_mailboxes(txn, 300));
    assert_int_equal(store_scan_all_deliveries(f->store, count_delivery, &all), X4_OK);
    assert_int_equal(store_scan_all_deliveries(f->store, count_delivery, &some), X4_OK);
    assert_true(all.count == 300 && some.count == 3);
}

static void say_note(void *ctx, size_t index, const struct store_note *note)
{
    say(ctx, "%zu:%.*s ", index, SLICE_ARG(note->key));
}

static void put_notes(struct store_txn *txn)
{
    for (const char *key = "abcd"; *key; key++)
        store_put_note(txn, &(struct store_note){SLICE_LIT("t"), slice_make(key, 1), INT64_MAX,
                                                 SLICE_LIT("{}")});
}

static void notes_come_from_either_end_of_each_range(void **state)
{
    const struct store_note_range ranges[] = {
        {SLICE_LIT("t"), SLICE_LIT("a"), SLICE_LIT("d"), true},
        {SLICE_LIT("u"), SLICE_LIT("a"), SLICE_LIT("d")},
        {SLICE_LIT("t"), SLICE_LIT("b"), SLICE_LIT("z")}};
    struct fixture *f = *state;
    struct told told = {.count = 0};

    COMMIT_OK(f, put_notes(txn));
    assert_int_equal(store_scan_note_ranges(f->store, &(struct store_notes_wanted){ranges, 3, 2},
                                            say_note, &told),
                     X4_OK);
    assert_string_equal(told.text, "0:d 0:c 2:b 2:c ");
}

static void change_notes_and_sort(struct store_txn *txn)
{
    store_delete_note(txn, SLICE_LIT("t"), SLICE_LIT("d"));
    put_notes(txn);
    store_delete_entry(txn, SLICE_LIT("/o=none"));
    store_delete_note(txn, SLICE_LIT("t"), SLICE_LIT("a"));
    store_sort_notes(txn);
    store_delete_note(txn, SLICE_LIT("t"), SLICE_LIT("c"));
}

static void sorting_keeps_the_order_of_what_is_done_to_one_note(void **state)
{
    const struct store_note_range all = {SLICE_LIT("t"), SLICE_LIT("a"), SLICE_LIT("z")};
    struct fixture *f = *state;
    struct told told = {.count = 0};

    COMMIT_OK(f, change_notes_and_sort(txn));
    assert_int_equal(
        store_scan_note_ranges(f->store, &(struct store_notes_wanted){&all, 1, 9}, say_note, &told),
        X4_OK);
    assert_string_equal(told.text, "0:b 0:d ");
}

int main(void)
{
    static const struct CMUnitTest tests[] = {
        CASE(rows_come_in_the_order_of_the_request),
        CASE(tracks_come_by_identifier_over_several_pages),
        CASE(arrivals_come_with_a_limited_number_of_other_records),
        CASE(the_totals_of_several_mailboxes_are_read_at_once),
        CASE(all_deliveries_come_over_several_pages_of_names),
        CASE(notes_come_from_either_end_of_each_range),
        CASE(sorting_keeps_the_order_of_what_is_done_to_one_note),
    };

    return RUN_EVERYWHERE(tests);
}
