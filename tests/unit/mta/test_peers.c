/* SPDX-License-Identifier: Apache-2.0 */
/* Copies for peers that do not know all that X.411 and X.420 have. */
#include "fixture.h"

#include "ipm/ipm.h"
#include "ipm/types.h"
#include "mta/queue.h"

#include "../mts/ber_text.h"

#define INTERNAL_TRACE_TYPE          "\x80\x01\x26"
#define INTERNAL_TRACE_TYPE_EXPLICIT "\xa0\x03\x02\x01\x26"

static const struct letter to_bob = {.recipients = {BOB}};
static const struct mta_peer neighbour = {
    .same_domain = true, .internal_trace = P1_INTERNAL_ALL, .adapt_extensions = true};
static const struct mta_failed refused = {.what = MTA_FAIL_RETRY,
                                          .delay_ms = 1000,
                                          .max_attempts = 2,
                                          .refused = true,
                                          .text = "exception"};

static const struct mta_failed broke_off = {
    .what = MTA_FAIL_RETRY, .delay_ms = 1000, .max_attempts = 144, .text = "line broke"};
static const struct mta_failed hung_up = {.what = MTA_FAIL_RETRY,
                                          .delay_ms = 1000,
                                          .max_attempts = 144,
                                          .dropped = true,
                                          .text = "hung up"};

/* ---- contents -------------------------------------------------------------------------------- */

static struct slice message(struct bench *b, const char *language, const char *text)
{
    const struct ipm_new_part part = {.kind = IPM_PART_TEXT, .data = slice_str(text)};
    const struct ipm_message m = {.this_ipm = {.local = "1"},
                                  .extensions.languages = {&language, language ? 1 : 0},
                                  .parts = &part,
                                  .part_count = 1};
    struct slice out;
    struct buf content;

    buf_init(&content, 4096);
    assert_int_equal(ipm_compose(&m, &content), X4_OK);
    out = arena_dup(&b->arena, buf_view(&content));
    buf_free(&content);
    return out;
}

static struct mts_apdu *sent_to(struct bench *b, const struct mta_peer *peer)
{
    struct mta_out *out = bench_open(b, TO_PARIS, peer);
    struct slice octets;

    if (!out)
        return NULL;
    octets = bench_octets(b, out);
    mta_out_sent(&out);
    bench_settle(b);
    return bench_decode(b, octets);
}

static void contents_become_p2(void **state)
{
    const struct mta_peer p2_only = {.to_1984 = true, .to_p2 = true};
    struct bench *b = *state;
    struct ipm_content content;
    const struct mts_apdu *apdu;

    bench_submit(b, &to_bob, message(b, "en", "Zoë"));
    apdu = sent_to(b, &p2_only);
    assert_int_equal(apdu->message.envelope.content_type.built_in, MTS_CONTENT_P2);
    assert_int_equal(ipm_parse(apdu->message.content, &b->arena, &content), X4_OK);
    assert_int_equal(content.heading->extensions.count, 0);
    assert_string_equal(content.parts[0].type, "ia5-text");
    assert_int_equal(bench_entries(b, BOX_ANN), 0);
}

static void others_stay_as_they_are(void **state)
{
    const struct mta_peer p2_only = {.to_1984 = true, .to_p2 = true};
    const struct mta_peer any = {.to_1984 = true};
    struct bench *b = *state;
    const struct slice p22 = message(b, "en", "Zoë");
    const struct mts_apdu *apdu;

    bench_submit(b, &to_bob, SLICE_LIT("nothing that X.420 knows"));
    apdu = sent_to(b, &p2_only);
    assert_int_equal(apdu->message.envelope.content_type.built_in, MTS_CONTENT_P22);
    assert_slice(apdu->message.content, SLICE_LIT("nothing that X.420 knows"));
    bench_submit(b, &to_bob, p22);
    apdu = sent_to(b, &any);
    assert_int_equal(apdu->message.envelope.content_type.built_in, MTS_CONTENT_P22);
    assert_slice(apdu->message.content, p22);
}

/* ---- extensions ------------------------------------------------------------------------------ */

static bool holds(struct slice octets, struct slice what)
{
    return memmem(octets.p, octets.len, what.p, what.len) != NULL;
}

/* A message that is relayed has an internal trace. */
static void relay(struct bench *b)
{
    const struct mts_gdi berlin = mts_gdi_make("DE", " ", "BIER");

    b->neighbour = &berlin;
    assert_int_equal(bench_receive(b, TO_BERLIN, bench_foreign(b, &to_bob, SLICE_LIT("x"))), X4_OK);
}

static struct slice next(struct bench *b, const struct mta_peer *peer, struct mta_out **out)
{
    *out = bench_open(b, TO_PARIS, peer);
    if (!*out) { /* its passage was claimed, and it goes now */
        bench_advance(b, 0);
        *out = bench_open(b, TO_PARIS, peer);
    }
    assert_non_null(*out);
    return bench_octets(b, *out);
}

/* What it refuses it is offered without what it may not be able to read; if it takes that, it gets
 * no more than that. */
static void unreadable_extensions_are_left_out(void **state)
{
    const struct slice trace = SLICE_LIT(INTERNAL_TRACE_TYPE);
    struct bench *b = *state;
    struct mta_out *out;

    for (int i = 0; i < 2; i++) {
        assert_false(bench_has_event(b, 20140));
        relay(b);
        assert_true(holds(next(b, &neighbour, &out), trace));
        mta_out_failed(&out, &refused);
        bench_advance(b, 2000);
        assert_false(holds(next(b, &neighbour, &out), trace));
        mta_out_sent(&out);
    }
    assert_true(bench_has_event(b, 20140));
    relay(b);
    assert_false(holds(next(b, &neighbour, &out), trace));
    mta_out_sent(&out);
}

/* It crashed over the first one: the next has all extensions, and shows that they can be read. */
static void one_refusal_tells_nothing_of_the_peer(void **state)
{
    const struct slice trace = SLICE_LIT(INTERNAL_TRACE_TYPE);
    struct bench *b = *state;
    struct mta_out *out;

    relay(b);
    next(b, &neighbour, &out);
    mta_out_failed(&out, &refused);
    bench_advance(b, 2000);
    next(b, &neighbour, &out);
    mta_out_sent(&out);
    for (int i = 0; i < 2; i++) {
        relay(b);
        assert_true(holds(next(b, &neighbour, &out), trace));
        mta_out_sent(&out);
    }
    assert_false(bench_has_event(b, 20140));
}

/* A peer that ends the association over each of many: the next one is tried without. */
static void a_long_queue_waits_for_no_single_message(void **state)
{
    const struct slice trace = SLICE_LIT(INTERNAL_TRACE_TYPE);
    struct bench *b = *state;
    struct mta_out *out;

    for (int i = 0; i < 5; i++)
        relay(b);
    for (int i = 0; i < 4; i++) {
        assert_true(holds(next(b, &neighbour, &out), trace));
        mta_out_failed(&out, &hung_up);
    }
    assert_false(holds(next(b, &neighbour, &out), trace));
    mta_out_sent(&out);
    assert_true(bench_has_event(b, 20140));
}

static void a_peer_that_goes_down_has_refused_nothing(void **state)
{
    const struct slice trace = SLICE_LIT(INTERNAL_TRACE_TYPE);
    struct bench *b = *state;
    struct mta_out *out;

    for (int i = 0; i < 8; i++) {
        relay(b);
        assert_true(holds(next(b, &neighbour, &out), trace));
        mta_out_failed(&out, &hung_up);
        mta_queue_of(b->mta, TO_PARIS)->open_failures++;
    }
}

static void transfers_that_end_together_are_one_refusal(void **state)
{
    struct bench *b = *state;
    struct mta_out *out[4];

    for (int i = 0; i < 4; i++) {
        relay(b);
        next(b, &neighbour, &out[i]);
    }
    for (int i = 0; i < 4; i++)
        mta_out_failed(&out[i], &hung_up);
    relay(b);
    assert_true(holds(next(b, &neighbour, out), SLICE_LIT(INTERNAL_TRACE_TYPE)));
    mta_out_sent(out);
    assert_false(bench_has_event(b, 20140));
}

/* Who has taken them once refuses something else. */
static void a_refusal_is_not_always_about_extensions(void **state)
{
    const struct slice trace = SLICE_LIT(INTERNAL_TRACE_TYPE);
    struct bench *b = *state;
    struct mta_out *out;

    relay(b);
    next(b, &neighbour, &out);
    mta_out_sent(&out);
    relay(b);
    next(b, &neighbour, &out);
    mta_out_failed(&out, &refused);
    bench_advance(b, 2000);
    assert_true(holds(next(b, &neighbour, &out), trace));
    mta_out_sent(&out);
}

/* ---- copies that may have arrived ------------------------------------------------------------ */

/* The copy for the peer as it is taken for now is the one that it may have. */
static void assert_same_again(struct bench *b, const struct mta_peer *peer, struct slice first,
                              const struct mta_failed *failed)
{
    struct mta_out *out;

    bench_advance(b, 2000);
    assert_slice(next(b, peer, &out), first);
    mta_out_failed(&out, failed);
}

/* Whatever is learnt or configured meanwhile: it knows a duplicate by its octets. Also after a
 * restart. */
static void what_may_have_arrived_goes_again_in_the_same_octets(void **state)
{
    const struct mta_peer before = {
        .same_domain = true, .internal_trace = P1_INTERNAL_ALL, .adapt_extensions = true};
    const struct mta_peer after = {.internal_trace = P1_INTERNAL_NONE,
                                   .extensions = P1_EXTENSIONS_CRITICAL,
                                   .strip_bilateral = true,
                                   .to_p2 = true};
    struct bench *b = *state;
    struct mta_queue *paris = mta_queue_of(b->mta, TO_PARIS);
    struct mta_out *out;
    struct slice first;

    relay(b);
    first = next(b, &before, &out);
    mta_out_failed(&out, &broke_off);
    paris->seen.reads = MTA_READS_EXPLICIT;
    assert_same_again(b, &before, first, &broke_off);
    assert_same_again(b, &after, first, &broke_off);
    bench_restart(b);
    assert_same_again(b, &after, first, &refused);
    assert_same_again(b, &after, first, &refused); /* it would have said that it has it */
    bench_advance(b, 2000);
    assert_false(holds(next(b, &after, &out), SLICE_LIT(INTERNAL_TRACE_TYPE)));
    mta_out_sent(&out);
}

/* A peer that hangs up over extensions gets them four times, then none. That needs no more of
 * max-transfer-retries than the default, and one transfer-interval. */
static void who_always_hangs_up_does_not_have_it(void **state)
{
    const struct slice trace = SLICE_LIT(INTERNAL_TRACE_TYPE);
    struct mta_failed slowly = hung_up;
    struct bench *b = *state;
    struct mta_out *out;
    struct slice first;

    slowly.max_attempts = 2;
    slowly.delay_ms = 600 * 1000;
    relay(b);
    first = next(b, &neighbour, &out);
    assert_true(holds(first, trace));
    mta_out_failed(&out, &hung_up);
    for (int i = 0; i < 3; i++) {
        bench_advance(b, 10 * 1000);
        assert_same_again(b, &neighbour, first, &slowly);
    }
    bench_advance(b, slowly.delay_ms + 1000);
    assert_false(holds(next(b, &neighbour, &out), trace));
    mta_out_sent(&out);
    assert_true(bench_has_event(b, 20140));
}

/* An abandoned transfer stores nothing, like a crash in the midst of it. */
static struct slice assert_same_after_crash(struct bench *b, const struct mta_peer *peer)
{
    struct mta_out *out;
    const struct slice first = next(b, peer, &out);

    mta_out_failed(&out, &(struct mta_failed){.what = MTA_FAIL_ABANDON, .text = "crash"});
    bench_restart(b);
    assert_slice(next(b, peer, &out), first);
    mta_out_sent(&out);
    bench_settle(b);
    return first;
}

static void a_crash_changes_no_copy(void **state)
{
    const struct slice trace = SLICE_LIT(INTERNAL_TRACE_TYPE);
    const struct slice explicit = SLICE_LIT(INTERNAL_TRACE_TYPE_EXPLICIT);
    struct mta_peer peer = neighbour;
    struct bench *b = *state;
    struct mta_out *out;

    peer.adapt_domain = true;
    mta_queue_of(b->mta, TO_PARIS)->seen.reads = MTA_READS_EXPLICIT;
    relay(b);
    assert_true(holds(assert_same_after_crash(b, &peer), explicit));
    relay(b); /* learnt while it waits */
    mta_queue_of(b->mta, TO_PARIS)->seen.elsewhere = true;
    assert_false(holds(assert_same_after_crash(b, &peer), trace));
    relay(b); /* only suspected */
    next(b, &peer, &out);
    mta_out_failed(&out, &refused);
    bench_advance(b, 2000);
    assert_false(holds(assert_same_after_crash(b, &peer), trace));
}

static void known_traits_cost_no_commit(void **state)
{
    struct bench *b = *state;
    struct mta_out *out;

    mta_queue_of(b->mta, TO_PARIS)->seen.reads = MTA_READS_EXPLICIT;
    relay(b);
    out = bench_open(b, TO_PARIS, &neighbour);
    assert_non_null(out);
    mta_out_sent(&out);
}

static int64_t content_type(struct bench *b, const struct mta_peer *peer)
{
    return sent_to(b, peer)->message.envelope.content_type.built_in;
}

/* An association may speak another P1 than the last one, as the peer opens some. What is P1 of 1984
 * can be read as that of 1988. */
static void a_copy_of_1984_stays_one(void **state)
{
    const struct mta_peer old = {.to_1984 = true, .to_p2 = true};
    const struct mta_peer new = {.to_1984 = false};
    struct bench *b = *state;
    struct mta_out *out;
    struct slice first;

    bench_submit(b, &to_bob, message(b, "en", "Zoë"));
    first = next(b, &old, &out);
    mta_out_failed(&out, &broke_off);
    assert_same_again(b, &new, first, &broke_off);
    bench_advance(b, 2000);
    assert_int_equal(content_type(b, &new), MTS_CONTENT_P2);
    bench_submit(b, &to_bob, message(b, "en", "Zoë"));
    next(b, &new, &out);
    mta_out_failed(&out, &broke_off);
    bench_advance(b, 2000);
    assert_int_equal(content_type(b, &old), MTS_CONTENT_P2); /* the other way round it cannot */
}

/* What may have arrived has an hour more, in which the peer can say so. When it says no, that is
 * over at once. */
static void the_extra_hour_ends_with_the_doubt(void **state)
{
    enum { MINUTE = 60 * 1000 };
    const struct mta_peer paris = {.same_domain = false};
    const struct mta_failed later = {.what = MTA_FAIL_RETRY,
                                     .delay_ms = 30 * MINUTE,
                                     .max_attempts = 2,
                                     .refused = true,
                                     .text = "exception"};
    struct bench *b = *state;
    const struct letter letter = {.recipients = {BOB}, .latest_ms = bench_now(b) + MINUTE};
    struct mta_out *out;

    bench_submit(b, &letter, SLICE_LIT("x"));
    next(b, &paris, &out);
    mta_out_failed(&out, &broke_off);
    bench_advance(b, 2 * MINUTE);
    assert_int_equal(mta_counters(b->mta)->expired, 0);
    next(b, &paris, &out);
    mta_out_failed(&out, &later);
    bench_advance(b, MINUTE);
    assert_int_equal(mta_counters(b->mta)->expired, 1);
    assert_int_equal(bench_queued(b, TO_PARIS), 0);
}

/* ---- what a peer shows of itself ------------------------------------------------------------- */

static void extensions_are_sent_as_the_peer_sends_them(void **state)
{
    const struct mta_peer peer = {.same_domain = true,
                                  .internal_trace = P1_INTERNAL_ALL,
                                  .adapt_extensions = true,
                                  .adapt_domain = true};
    struct bench *b = *state;
    struct mta_queue *paris = mta_queue_of(b->mta, TO_PARIS);
    struct mta_out *out;
    struct slice octets;

    paris->seen.reads = MTA_READS_EXPLICIT;
    relay(b);
    octets = next(b, &peer, &out);
    assert_true(holds(octets, SLICE_LIT(INTERNAL_TRACE_TYPE_EXPLICIT)));
    assert_false(holds(octets, SLICE_LIT(INTERNAL_TRACE_TYPE)));
    bench_decode(b, octets);
    mta_out_sent(&out);
    paris->seen.elsewhere = true; /* no concern of another domain */
    relay(b);
    assert_false(holds(next(b, &peer, &out), SLICE_LIT(INTERNAL_TRACE_TYPE_EXPLICIT)));
    mta_out_sent(&out);
}

/* From what it sends follows how it reads, and that it is in another domain. */
static void peers_are_known_by_what_they_send(void **state)
{
    static const struct letter latest = {.recipients = {ANN}, .latest_ms = 1900000000000};
    struct bench *b = *state;
    struct mta_queue *paris = mta_queue_of(b->mta, TO_PARIS);
    const struct mta_in_source source = {.connector = TO_PARIS, .queue = paris};
    const struct slice apdu = bench_foreign(b, &latest, SLICE_LIT("x"));
    struct mta_in *in = mta_in_new(b->mta, &source);

    assert_int_equal(paris->seen.reads, MTA_READS_UNKNOWN);
    assert_false(paris->seen.elsewhere);
    mta_in_put(in, apdu);
    bench_end(b, &in);
    bench_settle(b);
    assert_int_equal(paris->seen.reads, MTA_READS_ALL);
    assert_true(paris->seen.elsewhere);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(contents_become_p2, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(others_stay_as_they_are, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(unreadable_extensions_are_left_out, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(one_refusal_tells_nothing_of_the_peer, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(a_long_queue_waits_for_no_single_message, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(transfers_that_end_together_are_one_refusal, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(a_refusal_is_not_always_about_extensions, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(what_may_have_arrived_goes_again_in_the_same_octets,
                                        bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(a_peer_that_goes_down_has_refused_nothing, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(a_crash_changes_no_copy, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(known_traits_cost_no_commit, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(who_always_hangs_up_does_not_have_it, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(a_copy_of_1984_stays_one, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(the_extra_hour_ends_with_the_doubt, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(extensions_are_sent_as_the_peer_sends_them, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(peers_are_known_by_what_they_send, bench_setup,
                                        bench_teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
