/* SPDX-License-Identifier: Apache-2.0 */
/* Slow circles through a neighbour that renews identifier and trace, and bulletins, which look much
 * the same. Ann's deputy is in Berlin. */
#include "cached.h"
#include "fixture.h"

#include "base/error.h"
#include "mta/core/state.h"
#include "mta/requeue/requeue.h"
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
    bool is_resubmitted;   /* Bob's name is used in another domain than his */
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

/* Changes the domain of the MTS identifier, which precedes its local part. */
static struct slice in_another_domain(struct bench *b, struct slice apdu)
{
    const struct slice changed = arena_dup(&b->arena, apdu);
    const struct slice local = bench_decode(b, changed)->message.envelope.identifier.local;
    const uint8_t *found = slice_find(changed, local);

    assert_memory_equal(found - 8, "BISTRO", 6);
    ((uint8_t *)(uintptr_t)found)[-8] = 'R';
    return changed;
}

/* from NULL: it is submitted here. False: it is held. */
static bool passes(struct bench *b, const char *from, const char *originator, int64_t later_ms)
{
    struct letter letter = {.originator = originator, .recipients = {ANN}, .local = content.local};
    const size_t held = b->mta->deferred->held_count;
    const uint64_t bounced = mta_counters(b->mta)->non_delivered;

    bench_skip(b, later_ms);
    bench_settle(b);
    if (from) {
        struct slice apdu = bench_foreign(b, &letter, next_content());

        /* All else is submitted in Bob's domain. */
        if (content.is_resubmitted && strcmp(originator, BOB) == 0)
            apdu = in_another_domain(b, apdu);
        assert_int_equal(bench_receive(b, from, apdu), X4_OK);
    } else {
        letter.deferred_ms = content.defer_ms ? mta_wall(b->mta) + content.defer_ms : 0;
        bench_submit(b, &letter, next_content());
        bench_advance(b, content.defer_ms);
    }
    bench_settle(b);
    assert_int_equal(mta_counters(b->mta)->non_delivered, bounced);
    if (b->mta->deferred->held_count > held) {
        assert_int_equal(bench_queued(b, TO_BERLIN), 0);
        return false;
    }
    assert_true(slice_present(bench_send(b, TO_BERLIN)));
    return true;
}

static int repetitions(struct bench *b, const char *from, const char *originator, int64_t each_ms)
{
    int n = 0;

    while (n < MANY && passes(b, from, originator, each_ms))
        n++;
    return n;
}

static int rounds(struct bench *b, const char *from, const char *originator, int64_t each_ms)
{
    int n;

    content.is_resubmitted = true;
    n = repetitions(b, from, originator, each_ms);
    content.is_resubmitted = false;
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
        {JIM, TO_BERLIN, JIM, TO_BERLIN, JIM}, {BOB, TO_PARIS, BOB, TO_PARIS, BOB},
        {BOB, TO_PARIS, EVA, TO_PARIS, EVA},   {NULL, TO_BERLIN, EVA, TO_BERLIN, EVA},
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

static void the_author_may_repeat_what_has_gone_round(void **state)
{
    content.author = BOB;
    assert_true(passes(*state, TO_BERLIN, EVA, 0));
    assert_int_equal(rounds(*state, TO_BERLIN, EVA, HOUR_MS), 4);
    assert_int_equal(repetitions(*state, TO_BERLIN, BOB, HOUR_MS), MANY);
    assert_int_equal(repetitions(*state, NULL, JIM, HOUR_MS), MANY);
}

static void a_released_copy_passes_once_also_after_a_restart(void **state)
{
    struct bench *b = *state;
    const struct mta_item *item;

    a_circle_that_keeps_the_originator_ends(state);
    bench_restart(b);
    item = LIST_ITEM(b->mta->deferred->held.next, struct mta_item, in_place);
    assert_int_equal(mta_release(b->mta, cached(b->mta, item->id), false, MTA_NO_CALLBACK), X4_OK);
    bench_advance(b, HOUR_MS);
    assert_true(slice_present(bench_send(b, TO_BERLIN)));
    assert_int_equal(b->mta->deferred->held_count, 0);
    assert_int_equal(rounds(b, TO_BERLIN, BOB, HOUR_MS), 0);
}

static void the_count_is_forgotten_after_14_days(void **state)
{
    content.author = BOB;
    assert_int_equal(rounds(*state, TO_BERLIN, EVA, HOUR_MS), 5);
    bench_advance(*state, 15 * (int64_t)DAY_MS);
    assert_int_equal(rounds(*state, TO_BERLIN, EVA, HOUR_MS), 5);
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
    content.author = BOB;
    assert_int_equal(repetitions(*state, TO_PARIS, BOB, HOUR_MS), MANY);
    assert_int_equal(repetitions(*state, TO_BERLIN, BOB, HOUR_MS), MANY);
    assert_false(bench_has_event(*state, EVENT_CIRCLE_ENDED));
}

static void a_bulletin_need_not_name_its_author(void **state)
{
    assert_int_equal(repetitions(*state, TO_PARIS, BOB, HOUR_MS), MANY);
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
        T(the_author_may_repeat_what_has_gone_round),
        T(a_released_copy_passes_once_also_after_a_restart),
        T(the_count_is_forgotten_after_14_days),
        T(different_texts_may_have_one_identifier),
        T(a_bulletin_may_change_its_way),
        T(a_bulletin_need_not_name_its_author),
        T(long_texts_may_differ_only_at_the_end),
        T(a_long_text_that_is_reencoded_once_ends),
        T(another_text_with_the_identifier_is_no_repetition),
        T(a_second_copy_of_one_message_is_no_repetition),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
