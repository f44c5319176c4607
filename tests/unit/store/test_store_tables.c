/* SPDX-License-Identifier: Apache-2.0 */
/* The contract of store.h on digests, tracking, events and directory, over every engine. */
#include "fixture.h"
#include "store/batch.h"

/* ---- digests, tracking, events, directory ---------------------------------------------------- */

static void digest_is_remembered_until_its_time(void **state)
{
    struct fixture *f = *state;

    COMMIT_OK(f, store_put_digest(txn, SLICE_LIT("d\0one"), 100));
    COMMIT_OK(f, store_put_digest(txn, SLICE_LIT("d\0two"), 200));
    COMMIT_OK(f, store_put_digest(txn, SLICE_LIT("d\0one"), 300)); /* longer */
    COMMIT_OK(f, store_expire(txn, 0, 0, 250));
    assert_true(store_has_digest(f->store, SLICE_LIT("d\0one")));
    assert_false(store_has_digest(f->store, SLICE_LIT("d\0two")));
}

static void claimed_digest_stops_a_duplicate_that_is_pending(void **state)
{
    struct fixture *f = *state;
    struct store_txn *first = store_begin(f->store);
    const struct store_event event = {.number = 1, .json = SLICE_LIT("{}")};

    store_claim_digest(first, SLICE_LIT("d"), 100);
    store_commit(&first, NULL, NULL);
    COMMIT_FAILS(f, X4_EEXIST, {
        store_put_event(txn, &event);
        store_claim_digest(txn, SLICE_LIT("d"), 100);
    });
    assert_int_equal(count_events(f), 0);
    assert_true(store_has_digest(f->store, SLICE_LIT("d")));
}

static bool see_track(void *ctx, const struct store_track *track)
{
    return see(ctx, "%lld:%.*s:%.*s ", (long long)track->time_ms, SLICE_ARG(track->action),
               SLICE_ARG(track->detail));
}

static void put_track(struct fixture *f, const char *mts_id, int64_t time_ms, const char *action)
{
    const struct store_track track = {.time_ms = time_ms,
                                      .mts_id = slice_str(mts_id),
                                      .action = slice_str(action),
                                      .detail = SLICE_LIT("{}")};

    COMMIT_OK(f, store_put_track(txn, &track));
}

static void tracking_tells_one_messages_story_in_order(void **state)
{
    struct fixture *f = *state;
    struct seen seen = {.stop_after = 0};

    put_track(f, "m1", 30, "transfer-in");
    put_track(f, "m2", 10, "transfer-in");
    put_track(f, "m1", 20, "delivered");
    assert_int_equal(store_scan_track_after(f->store, SLICE_LIT("m1"), 0, see_track, &seen), X4_OK);
    assert_string_equal(seen.text, "30:transfer-in:{} 20:delivered:{} ");
    COMMIT_OK(f, store_expire(txn, 25, 0, 0));
    seen.text[0] = 0;
    assert_int_equal(store_scan_track_after(f->store, SLICE_LIT("m2"), 0, see_track, &seen), X4_OK);
    assert_string_equal(seen.text, "");
    assert_int_equal(store_scan_track_after(f->store, SLICE_LIT("m1"), 0, see_track, &seen), X4_OK);
    assert_string_equal(seen.text, "30:transfer-in:{} 20:delivered:{} "); /* the newest stays */
}

static void records_of_a_clock_that_was_ahead_hold_up_no_others(void **state)
{
    enum { MORE_THAN_A_BATCH = 2500 };
    const struct store_track ahead = {.time_ms = 1000,
                                      .mts_id = SLICE_LIT("ahead"),
                                      .action = SLICE_LIT("transfer-in"),
                                      .detail = SLICE_LIT("{}")};
    struct fixture *f = *state;
    struct seen seen = {.stop_after = 0};

    COMMIT_OK(f, for (int i = 0; i < MORE_THAN_A_BATCH; i++) store_put_track(txn, &ahead));
    put_track(f, "old", 10, "transfer-in");
    put_track(f, "new", 30, "transfer-in");
    COMMIT_OK(f, store_expire(txn, 25, 0, 40));
    assert_int_equal(store_scan_track_after(f->store, SLICE_LIT("old"), 0, see_track, &seen),
                     X4_OK);
    assert_string_equal(seen.text, "");
}

/* Whoever asks has the last part of an identifier, or it as a partner writes it. */
static void tracking_is_found_by_the_local_part_of_an_identifier(void **state)
{
    struct fixture *f = *state;
    struct seen seen = {.stop_after = 0};

    put_track(f, "[/PRMD=A/ADMD= /C=GB/;EX1.1]", 10, "transfer-in");
    put_track(f, "[/PRMD=B/ADMD= /C=GB/;EX1.1]", 20, "transfer-in");
    put_track(f, "[/PRMD=A/ADMD= /C=GB/;EX1.10]", 30, "transfer-in");
    assert_int_equal(store_scan_track_after(f->store, SLICE_LIT("[;EX1.1]"), 0, see_track, &seen),
                     X4_OK);
    assert_string_equal(seen.text, "10:transfer-in:{} 20:transfer-in:{} ");
}

static int64_t first_since(struct store *store, int64_t time_ms)
{
    int64_t number;

    assert_int_equal(store_find_track_since(store, time_ms, &number), X4_OK);
    return number;
}

static void tracking_is_read_back_from_a_number_or_a_time(void **state)
{
    static const int64_t since[][2] = {{0, 1}, {10, 1}, {11, 2}, {30, 3}, {31, 4}, {41, INT64_MAX}};
    struct fixture *f = *state;
    struct seen seen = {.stop_after = 0};

    assert_int_equal(first_since(f->store, 0), INT64_MAX);
    for (int n = 1; n <= 4; n++)
        put_track(f, "m", 10 * n, "transfer-in");
    assert_int_equal(store_scan_track_before(f->store, 3, see_track, &seen), X4_OK);
    assert_string_equal(seen.text, "20:transfer-in:{} 10:transfer-in:{} ");
    for (size_t i = 0; i < sizeof(since) / sizeof(since[0]); i++)
        assert_int_equal(first_since(f->store, since[i][0]), since[i][1]);
    COMMIT_OK(f, store_expire(txn, 25, 0, 0));
    assert_int_equal(first_since(f->store, 20), 3);
    seen.text[0] = 0;
    assert_int_equal(store_scan_track_before(f->store, INT64_MAX, see_track, &seen), X4_OK);
    assert_string_equal(seen.text, "40:transfer-in:{} 30:transfer-in:{} ");
}

static bool see_event(void *ctx, const struct store_event *event)
{
    return see(ctx, "%lld:%d ", (long long)event->seq, event->number);
}

static void put_event(struct fixture *f, int number, int64_t time_ms)
{
    const struct store_event event = {
        .time_ms = time_ms, .number = number, .severity = 4, .json = SLICE_LIT("{}")};

    COMMIT_OK(f, store_put_event(txn, &event));
}

static void events_are_numbered_and_found_by_number(void **state)
{
    static const struct {
        int64_t after;
        unsigned limit;
        const char *want;
    } scans[] = {{0, 0, "1:9301 2:9302 3:9303 "},
                 {0, 2, "2:9302 3:9303 "},
                 {0, 9,
                  "1:9301 2:9302 "
                  "3:9303 "},
                 {1, 1, "2:9302 3:9303 "},
                 {3, 0, ""}};
    struct fixture *f = *state;

    for (int i = 0; i < 3; i++)
        put_event(f, 9301 + i, 10 * i);
    for (size_t i = 0; i < sizeof(scans) / sizeof(scans[0]); i++) {
        struct seen seen = {.stop_after = 0};

        assert_int_equal(
            store_scan_events(f->store, scans[i].after, scans[i].limit, see_event, &seen), X4_OK);
        assert_string_equal(seen.text, scans[i].want);
    }
}

/* What is asked for counts, not what lies between. */
static void events_are_found_by_severity(void **state)
{
    static const struct {
        struct store_event_filter filter;
        const char *want;
    } scans[] = {
        {{0, 2, 0, 0}, "5:15 6:16 "}, {{0, 2, 1, 0}, "5:15 6:16 "},
        {{0, 2, 2, 0}, "3:13 4:14 "}, {{0, 1, 3, 0}, "4:14 "},
        {{0, 0, 3, 0}, "1:11 4:14 "}, {{1, 0, 2, 0}, "3:13 4:14 "},
        {{4, 0, 2, 0}, ""},           {{0, 0, 0, 3}, "2:12 1:11 "},
        {{0, 0, 2, 4}, "3:13 1:11 "}, {{0, 0, 3, INT64_MAX}, "4:14 1:11 "},
    };
    static const int severities[] = {3, 1, 2, 3, 1, 1};
    struct fixture *f = *state;

    for (int i = 0; i < 6; i++) {
        const struct store_event event = {
            .time_ms = i, .number = 11 + i, .severity = severities[i], .json = SLICE_LIT("{}")};

        COMMIT_OK(f, store_put_event(txn, &event));
    }
    for (size_t i = 0; i < sizeof(scans) / sizeof(scans[0]); i++) {
        struct seen seen = {.stop_after = 0};

        assert_int_equal(store_scan_events_of(f->store, &scans[i].filter, see_event, &seen), X4_OK);
        assert_string_equal(seen.text, scans[i].want);
    }
}

/* Who follows the events by number must never see one twice or miss one. */
static void event_numbers_go_on_after_expiry_and_failure(void **state)
{
    struct fixture *f = *state;
    struct seen seen = {.stop_after = 0};
    const struct store_event event = {.number = 5, .json = SLICE_LIT("{}")};

    put_event(f, 1, 10);
    put_event(f, 2, 20);
    COMMIT_OK(f, store_expire(txn, 0, 1000, 0));
    assert_int_equal(count_events(f), 1);
    COMMIT_FAILS(f, X4_ENOTFOUND, {
        store_put_event(txn, &event);
        store_share_content(txn, 88, 89);
    });
    put_event(f, 3, 30);
    assert_int_equal(store_scan_events(f->store, 2, 0, see_event, &seen), X4_OK);
    assert_string_equal(seen.text, "3:3 ");
}

static void each_expiry_reaches_all_digests(void **state)
{
    enum { COUNT = 4500 };
    struct fixture *f = *state;

    COMMIT_OK(f, {
        for (int i = 0; i < COUNT; i++)
            store_put_digest(txn, slice_make(&i, sizeof(i)), i % 100 < 2 ? 1000 + i % 100 : 9000);
    });
    for (int round = 0; round < 2; round++) {
        COMMIT_OK(f, store_expire(txn, 0, 0, 1001 + round));
        for (int i = round, tries = 0; i < COUNT; i += 100) {
            for (; store_has_digest(f->store, slice_make(&i, sizeof(i))); tries++) {
                assert_true(tries < 2000);
                COMMIT_OK(f, store_put_digest(txn, SLICE_LIT("d"), 9000));
            }
            assert_true(store_has_digest(f->store, slice_make(&(int){i + 1}, sizeof(i))));
        }
    }
}

static void many_old_rows_are_dropped_in_portions(void **state)
{
    struct fixture *f = *state;
    const struct store_event event = {.number = 1, .json = SLICE_LIT("{}")};

    COMMIT_OK(f, {
        for (int i = 0; i < 5001; i++)
            store_put_event(txn, &event);
    });
    COMMIT_OK(f, store_expire(txn, 0, 1000, 0));
    for (int i = 0; i < 2000 && count_events(f) > 1; i++)
        COMMIT_OK(f, store_put_digest(txn, SLICE_LIT("d"), 1));
    assert_int_equal(count_events(f), 1);
}

static void put_entry(struct fixture *f, const char *dn, const char *json)
{
    const struct store_entry entry = {
        .dn = slice_str(dn), .class_name = SLICE_LIT("c"), .json = slice_str(json)};

    COMMIT_OK(f, store_put_entry(txn, &entry));
}

static void directory_is_in_order_of_names(void **state)
{
    struct fixture *f = *state;
    struct seen seen = {.stop_after = 0};

    put_entry(f, "/o=b", "1");
    put_entry(f, "/o=a/ou=x", "2");
    put_entry(f, "/o=a", "3");
    put_entry(f, "/o=c", "4");
    put_entry(f, "/o=b", "5");
    COMMIT_OK(f, store_delete_entry(txn, SLICE_LIT("/o=c")));
    assert_int_equal(store_scan_entries(f->store, see_entry, &seen), X4_OK);
    assert_string_equal(seen.text, "/o=a=c3 /o=a/ou=x=c2 /o=b=c5 ");
}

static void put_note(struct fixture *f, const char *topic, const char *key, int64_t until_ms)
{
    const struct store_note note = {slice_str(topic), slice_str(key), until_ms, slice_str(topic)};

    COMMIT_OK(f, store_put_note(txn, &note));
}

static bool see_note(void *ctx, const struct store_note *note)
{
    buf_printf(ctx, "%.*s%.*s:%d ", SLICE_ARG(note->json), SLICE_ARG(note->key),
               (int)note->until_ms);
    return true;
}

static void assert_notes(struct fixture *f, const char *first, const char *last, bool backward,
                         const char *expected)
{
    const struct store_note_range range = {SLICE_LIT("a"), slice_str(first), slice_str(last),
                                           backward};
    struct buf seen;

    buf_init(&seen, BUF_MIN);
    assert_int_equal(store_scan_notes(f->store, &range, see_note, &seen), X4_OK);
    assert_string_equal(buf_cstr(&seen), expected);
    buf_free(&seen);
}

static void notes_are_kept_by_topic_and_key_until_their_time(void **state)
{
    struct fixture *f = *state;

    put_note(f, "a", "2", 5);
    put_note(f, "a", "ü", 40);
    put_note(f, "a", "1", 10);
    put_note(f, "ab", "1", 10);
    put_note(f, "a", "3", 30);
    put_note(f, "a", "2", 20);
    assert_notes(f, NULL, NULL, false, "a1:10 a2:20 a3:30 aü:40 ");
    assert_notes(f, "2", "3", true, "a3:30 a2:20 ");
    assert_notes(f, "2", "2", false, "a2:20 ");
    COMMIT_OK(f, store_delete_note(txn, SLICE_LIT("a"), SLICE_LIT("3")));
    COMMIT_OK(f, store_expire(txn, 0, 0, 20));
    assert_notes(f, NULL, NULL, true, "aü:40 a2:20 ");
}

int main(void)
{
    static const struct CMUnitTest tests[] = {
        CASE(digest_is_remembered_until_its_time),
        CASE(claimed_digest_stops_a_duplicate_that_is_pending),
        CASE(tracking_tells_one_messages_story_in_order),
        CASE(records_of_a_clock_that_was_ahead_hold_up_no_others),
        CASE(tracking_is_found_by_the_local_part_of_an_identifier),
        CASE(tracking_is_read_back_from_a_number_or_a_time),
        CASE(events_are_numbered_and_found_by_number),
        CASE(events_are_found_by_severity),
        CASE(event_numbers_go_on_after_expiry_and_failure),
        CASE(each_expiry_reaches_all_digests),
        CASE(many_old_rows_are_dropped_in_portions),
        CASE(directory_is_in_order_of_names),
        CASE(notes_are_kept_by_topic_and_key_until_their_time),
    };

    return RUN_EVERYWHERE(tests);
}
