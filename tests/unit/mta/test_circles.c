/* SPDX-License-Identifier: Apache-2.0 */
/* Slow circles through a neighbour that renews identifier and trace, and bulletins, which look much
 * the same. Ann's deputy is in Berlin. */
#include "fixture.h"

#include "base/error.h"
#include "mts/amend.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

enum { HOUR_MS = 3600 * 1000, DAY_MS = 24 * HOUR_MS, MANY = 12 };

static struct {
    const char *author; /* NULL: the heading names none */
    const char *text;
    unsigned segments;     /* how many empty segments the text has */
    unsigned filler_lines; /* these precede the text */
    const char *local;     /* of a foreign MTS identifier; NULL: a new one each time */
    bool is_reencoded;     /* each copy has one segment more than the last */
    int64_t defer_ms;      /* applies to local submissions */
} content;

static void put_author(struct buf *out)
{
    struct or_name name;
    struct slice encoded;
    struct arena arena;

    arena_init(&arena, 64 * 1024);
    assert_int_equal(or_name_parse(slice_str(content.author), &arena, &name, NULL), X4_OK);
    assert_int_equal(mts_encode(&ber_type_or_name, &name, &arena, &encoded), X4_OK);
    buf_slice(out, SLICE_LIT("\xa0\x80"));
    buf_slice(out, encoded);
    buf_slice(out, SLICE_LIT("\0\0"));
    arena_free(&arena);
}

/* Valid until the next call. */
static struct slice next_content(void)
{
    static uint8_t octets[16 * 1024];
    struct buf out;
    size_t len;

    buf_init(&out, sizeof(octets));
    buf_slice(&out, SLICE_LIT("\xa0\x80\x31\x80\x6b\x03\x13\x01X"));
    if (content.author)
        put_author(&out);
    buf_slice(&out, SLICE_LIT("\0\0\x30\x80\xa0\x80\x31\x00\x36\x80"));
    for (unsigned i = 0; i < content.segments; i++)
        buf_slice(&out, SLICE_LIT("\x04\x00"));
    content.segments += content.is_reencoded;
    for (unsigned i = 0; i < content.filler_lines; i++)
        buf_slice(&out, SLICE_LIT("\x04\x0cprice list\r\n"));
    buf_printf(&out, "\x04%c%s", (int)strlen(content.text), content.text);
    buf_slice(&out, SLICE_LIT("\0\0\0\0\0\0\0\0"));
    len = out.len;
    memcpy(octets, out.p, len);
    buf_free(&out);
    return slice_make(octets, len);
}

static int begin(void **state)
{
    memset(&content, 0, sizeof(content));
    content.text = "NIL";
    *state = bench_new("");
    bench_change(*state, BOX_ANN, "{\"deputy\": \"" EVA "\"}");
    bench_advance(*state, HOUR_MS); /* until then nothing is forgotten */
    return 0;
}

/* Otherwise a neighbour can use Jim's name only for what Jim has sent in the last 14 days. */
static void allow_any_originator(struct bench *b, const char *connector)
{
    bench_change(b, connector, "{\"originators\": [\"*\"]}");
}

/* from NULL: it is submitted here. False: it is refused. */
static bool passes(struct bench *b, const char *from, const char *originator, int64_t later_ms)
{
    struct letter letter = {.originator = originator, .recipients = {ANN}, .local = content.local};
    const uint64_t loops = mta_counters(b->mta)->loops;

    bench_skip(b, later_ms);
    bench_settle(b);
    if (from) {
        assert_int_equal(bench_receive(b, from, bench_foreign(b, &letter, next_content())), X4_OK);
    } else {
        letter.deferred_ms = content.defer_ms ? mta_wall(b->mta) + content.defer_ms : 0;
        bench_submit(b, &letter, next_content());
        bench_advance(b, content.defer_ms);
    }
    bench_settle(b);
    if (mta_counters(b->mta)->loops > loops)
        return false;
    assert_true(slice_present(bench_send(b, TO_BERLIN)));
    return true;
}

static int rounds(struct bench *b, const char *from, const char *originator, int64_t each_ms)
{
    int n = 0;

    while (n < MANY && passes(b, from, originator, each_ms))
        n++;
    return n;
}

static void a_circle_that_keeps_the_originator_ends(void **state)
{
    assert_true(passes(*state, TO_PARIS, BOB, 0));
    assert_int_equal(rounds(*state, TO_BERLIN, BOB, HOUR_MS), 4);
    assert_true(bench_has_event(*state, EVENT_CIRCLE_ENDED));
}

static void so_does_one_of_our_own_user_by_any_way(void **state)
{
    assert_true(passes(*state, NULL, JIM, 0));
    assert_int_equal(rounds(*state, TO_PARIS, JIM, HOUR_MS), 4);
}

static void a_circle_of_many_days_ends(void **state)
{
    assert_true(passes(*state, TO_PARIS, BOB, 0));
    assert_int_equal(rounds(*state, TO_BERLIN, EVA, 13 * (int64_t)DAY_MS), 4);
}

static void a_reencoded_circle_ends_wherever_it_starts(void **state)
{
    /* The first message, and the returns. EVA owns the neighbour's list. */
    static const struct {
        const char *author, *first_from, *first_originator, *from, *originator;
    } circles[] = {
        {JIM, NULL, JIM, TO_BERLIN, EVA},      {JIM, NULL, JIM, TO_BERLIN, JIM},
        {JIM, TO_BERLIN, EVA, TO_BERLIN, EVA}, {BOB, TO_BERLIN, EVA, TO_BERLIN, EVA},
        {BOB, TO_BERLIN, BOB, TO_BERLIN, EVA}, {BOB, TO_PARIS, BOB, TO_BERLIN, EVA},
        {BOB, TO_PARIS, BOB, TO_BERLIN, BOB},  {BOB, TO_PARIS, BOB, TO_PARIS, EVA},
        {JIM, TO_BERLIN, JIM, TO_BERLIN, JIM},
    };

    for (size_t i = 0; i < sizeof(circles) / sizeof(circles[0]); i++) {
        bench_teardown(state);
        begin(state);
        content.author = circles[i].author;
        content.is_reencoded = true;
        if (strcmp(circles[i].originator, JIM) == 0)
            allow_any_originator(*state, circles[i].from);
        assert_true(passes(*state, circles[i].first_from, circles[i].first_originator, 0));
        assert_int_equal(rounds(*state, circles[i].from, circles[i].originator, 3 * DAY_MS), 4);
    }
}

static void a_deferred_message_is_recognized_when_it_returns(void **state)
{
    content.author = JIM;
    content.is_reencoded = true;
    content.defer_ms = HOUR_MS;
    assert_true(passes(*state, NULL, JIM, 0));
    assert_int_equal(rounds(*state, TO_BERLIN, JIM, HOUR_MS), 4);
}

static void a_circle_that_keeps_the_originator_ends_after_a_conversion(void **state)
{
    content.author = BOB;
    assert_true(passes(*state, TO_PARIS, BOB, 0));
    content.text = "converted";
    assert_true(passes(*state, TO_BERLIN, BOB, HOUR_MS));
    assert_int_equal(rounds(*state, TO_BERLIN, BOB, HOUR_MS), 4);
}

static void each_issue_of_a_bulletin_ends_in_a_circle(void **state)
{
    content.author = BOB;
    for (int i = 0; i < MANY; i++) {
        assert_true(passes(*state, TO_BERLIN, BOB, DAY_MS));
        assert_int_equal(rounds(*state, TO_BERLIN, EVA, DAY_MS / 2), 4);
    }
}

static void different_texts_may_have_one_identifier(void **state)
{
    static char text[16];

    content.author = BOB;
    content.text = text;
    for (int i = 0; i < MANY; i++) {
        snprintf(text, sizeof(text), "order %d", i);
        assert_true(passes(*state, TO_BERLIN, EVA, 1000));
    }
}

static void a_bulletin_may_change_its_way(void **state)
{
    assert_int_equal(rounds(*state, TO_PARIS, BOB, HOUR_MS), MANY);
    assert_int_equal(rounds(*state, TO_BERLIN, BOB, HOUR_MS), MANY);
}

static void each_issue_of_our_own_bulletin_may_come_back(void **state)
{
    for (int i = 0; i < MANY; i++) {
        assert_true(passes(*state, NULL, JIM, HOUR_MS));
        assert_true(passes(*state, TO_BERLIN, i % 2 ? JIM : EVA, 1000));
    }
}

static void what_outlives_its_refusal_is_no_circle(void **state)
{
    assert_true(passes(*state, TO_PARIS, BOB, 0));
    assert_int_equal(rounds(*state, TO_BERLIN, EVA, HOUR_MS), 4);
    /* A slow circle with two paths still has a copy under way. */
    assert_false(passes(*state, TO_BERLIN, EVA, DAY_MS + HOUR_MS));
    assert_true(passes(*state, TO_BERLIN, EVA, DAY_MS + HOUR_MS));
    assert_int_equal(rounds(*state, TO_BERLIN, EVA, HOUR_MS), MANY);
}

static void a_bulletin_may_change_its_way_after_the_first_issue(void **state)
{
    content.author = BOB;
    assert_true(passes(*state, TO_BERLIN, BOB, 0));
    assert_int_equal(rounds(*state, TO_PARIS, BOB, HOUR_MS), MANY);
    assert_false(bench_has_event(*state, EVENT_CIRCLE_SUSPECTED));
}

static void an_authors_bulletin_raises_no_alert(void **state)
{
    content.author = BOB;
    assert_int_equal(rounds(*state, TO_BERLIN, BOB, HOUR_MS), MANY);
    assert_false(bench_has_event(*state, EVENT_CIRCLE_SUSPECTED));
}

static void what_may_be_a_bulletin_or_a_circle_passes_with_an_alert(void **state)
{
    static const struct {
        const char *author, *from, *originator;
    } doubtful[] = {{BOB, TO_PARIS, EVA}, {JIM, TO_PARIS, JIM}, {NULL, TO_BERLIN, EVA}};

    for (size_t i = 0; i < sizeof(doubtful) / sizeof(doubtful[0]); i++) {
        bench_teardown(state);
        begin(state);
        content.author = doubtful[i].author;
        allow_any_originator(*state, doubtful[i].from);
        for (int n = 1; n <= MANY; n++) {
            assert_true(passes(*state, doubtful[i].from, doubtful[i].originator, HOUR_MS));
            if (n <= 6)
                assert_int_equal(bench_has_event(*state, EVENT_CIRCLE_SUSPECTED), n == 6);
        }
    }
}

static void long_texts_may_differ_only_at_the_end(void **state)
{
    content.filler_lines = 800;
    different_texts_may_have_one_identifier(state);
}

static void a_long_text_that_is_reencoded_once_ends(void **state)
{
    content.author = BOB;
    content.filler_lines = 800;
    assert_true(passes(*state, TO_PARIS, BOB, 0));
    content.segments = 1;
    assert_int_equal(rounds(*state, TO_BERLIN, BOB, HOUR_MS), 5);
}

static void another_text_with_the_identifier_is_no_repetition(void **state)
{
    content.author = BOB;
    assert_true(passes(*state, TO_PARIS, BOB, 0));
    content.text = "another";
    a_circle_that_keeps_the_originator_ends(state);
}

static void a_second_copy_of_one_message_is_no_repetition(void **state)
{
    const struct letter to_jim = {.originator = BOB, .recipients = {JIM}, .local = "one"};

    content.author = BOB;
    content.local = to_jim.local;
    bench_change(*state, BOX_JIM, "{\"deputy\": \"" EVA "\"}");
    assert_int_equal(
        bench_receive(*state, TO_PARIS, bench_foreign(*state, &to_jim, next_content())), X4_OK);
    bench_settle(*state);
    assert_true(slice_present(bench_send(*state, TO_BERLIN)));
    assert_true(passes(*state, TO_PARIS, BOB, 0));
    content.local = NULL;
    assert_int_equal(rounds(*state, TO_BERLIN, BOB, HOUR_MS), 4);
}

#define T(name) cmocka_unit_test_setup_teardown(name, begin, bench_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        T(a_circle_that_keeps_the_originator_ends),
        T(so_does_one_of_our_own_user_by_any_way),
        T(a_circle_of_many_days_ends),
        T(a_reencoded_circle_ends_wherever_it_starts),
        T(a_deferred_message_is_recognized_when_it_returns),
        T(a_circle_that_keeps_the_originator_ends_after_a_conversion),
        T(each_issue_of_a_bulletin_ends_in_a_circle),
        T(different_texts_may_have_one_identifier),
        T(a_bulletin_may_change_its_way),
        T(each_issue_of_our_own_bulletin_may_come_back),
        T(what_outlives_its_refusal_is_no_circle),
        T(a_bulletin_may_change_its_way_after_the_first_issue),
        T(an_authors_bulletin_raises_no_alert),
        T(what_may_be_a_bulletin_or_a_circle_passes_with_an_alert),
        T(long_texts_may_differ_only_at_the_end),
        T(a_long_text_that_is_reencoded_once_ends),
        T(another_text_with_the_identifier_is_no_repetition),
        T(a_second_copy_of_one_message_is_no_repetition),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
