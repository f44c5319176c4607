/* SPDX-License-Identifier: Apache-2.0 */
/* What tracking and events tell of a message: who, to whom, what became of it, by whose order. */
#include "cached.h"
#include "fixture.h"

#include "base/error.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

#define CONTENT SLICE_LIT("content, opaque to an MTA")

/* "submitted by ann; not-delivered /S=Nobody/.../; " */
struct story {
    char text[4096];
    size_t len;
};

static const char *member(const json_t *detail, const char *name)
{
    const char *text = json_string_value(json_object_get(detail, name));

    return text ? text : "";
}

static bool tell(void *ctx, const struct store_track *t)
{
    struct story *s = ctx;
    json_t *detail = json_loadb((const char *)t->detail.p, t->detail.len, 0, NULL);
    const json_t *names = json_object_get(detail, "recipients");

    s->len += (size_t)snprintf(s->text + s->len, sizeof(s->text) - s->len, "%.*s%s%s %s%s%zu; ",
                               SLICE_ARG(t->action), *member(detail, "user") ? " by " : "",
                               member(detail, "user"), member(detail, "address"),
                               member(detail, "diagnostic"), json_array_size(names));
    assert_true(s->len < sizeof(s->text));
    json_decref(detail);
    return true;
}

static void assert_story(const struct bench *b, const char *mts_id, const char *expected)
{
    struct story s = {.len = 0};

    assert_int_equal(store_scan_track_after(b->store, slice_str(mts_id), 0, tell, &s), X4_OK);
    assert_string_equal(s.text, expected);
}

static void the_fate_of_each_recipient_is_told(void **state)
{
    struct bench *b = *state;
    const struct letter letter = {.recipients = {JIM, NOBODY, BOB}};
    const char *id = bench_submit(b, &letter, CONTENT);

    bench_send(b, TO_PARIS);
    assert_story(b, id,
                 "submitted 3; delivered " JIM "0; not-delivered " NOBODY
                 "unrecognised-OR-name0; report-generated 0; transfer-out 1; ");
}

static int64_t first_item(const struct bench *b, const char *connector)
{
    const struct mta_queue *q = mta_find_queue(b->mta, connector);

    return LIST_ITEM(q->ready[MTA_RANK_NORMAL].next, struct mta_item, in_place)->id;
}

static void orders_are_told_with_their_user(void **state)
{
    struct bench *b = *state;
    const struct letter letter = {.recipients = {BOB}};
    const struct mta_done eve = {.user = "eve"};
    const char *returned = bench_submit(b, &letter, CONTENT), *deleted;
    const int64_t item = first_item(b, TO_PARIS);

    assert_int_equal(mta_hold(b->mta, cached(b->mta, item), eve), X4_OK);
    assert_int_equal(mta_release(b->mta, cached(b->mta, item), false, eve), X4_OK);
    bench_finish_fetches(b);
    assert_int_equal(
        mta_return(b->mta, cached(b->mta, item), MTS_TRANSFER_FAILURE, MTS_CONGESTION, eve), X4_OK);
    bench_settle(b);
    assert_story(
        b, returned,
        "submitted 1; held by eve 0; released by eve 0; returned by eve 1; not-delivered " BOB
        "mts-congestion0; report-generated 0; ");
    deleted = bench_submit(b, &letter, CONTENT);
    assert_int_equal(mta_delete(b->mta, cached(b->mta, first_item(b, TO_PARIS)), eve), X4_OK);
    bench_settle(b);
    assert_story(b, deleted, "submitted 1; deleted by eve 1; ");
}

/* Noted of the message that it is about, wherever the report passes. */
static void what_a_report_tells_is_told(void **state)
{
    struct bench *b = *state;
    const struct letter letter = {.recipients = {JIM, NOBODY}, .report = MTS_REPORT_BOTH};
    struct bench *other = bench_new("");
    const struct mts_gdi home = mts_gdi_make("GB", " ", "ACME");
    const char *id;

    b->neighbour = &home;
    id = bench_submit(
        other,
        &(struct letter){.originator = BOB, .recipients = {JIM, NOBODY}, .report = letter.report},
        CONTENT);
    assert_int_equal(bench_receive(b, TO_BERLIN, bench_send(other, TO_PARIS)), X4_OK);
    assert_story(b, id,
                 "reported-delivered " JIM "0; reported-failed " NOBODY "unrecognised-OR-name0; ");
    bench_free(&other);
}

static void each_report_is_called_what_it_is(void **state)
{
    struct bench *b = *state;

    bench_submit(b, &(struct letter){.recipients = {JIM}, .report = MTS_REPORT_BOTH}, CONTENT);
    assert_true(bench_has_event(b, EVENT_DELIVERY_REPORT_MADE));
    assert_false(bench_has_event(b, EVENT_NON_DELIVERY));
    bench_submit(b, &(struct letter){.recipients = {NOBODY}}, CONTENT);
    assert_true(bench_has_event(b, EVENT_NON_DELIVERY));
}

int main(void)
{
#define CASE(test) cmocka_unit_test_setup_teardown(test, bench_setup, bench_teardown)
    const struct CMUnitTest tests[] = {
        CASE(the_fate_of_each_recipient_is_told),
        CASE(orders_are_told_with_their_user),
        CASE(what_a_report_tells_is_told),
        CASE(each_report_is_called_what_it_is),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
