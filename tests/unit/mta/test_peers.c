/* SPDX-License-Identifier: Apache-2.0 */
/* Copies for peers that do not know all that X.411 and X.420 have. */
#include "fixture.h"

#include "ipm/open/open.h"
#include "mta/accept/reception.h"
#include "mta/queue/queue.h"

#include "../mts/ber_text.h"
#include "ipm/write/write.h"

#define INTERNAL_TRACE_TYPE          "\x80\x01\x26"
#define INTERNAL_TRACE_TYPE_EXPLICIT "\xa0\x03\x02\x01\x26"

#define LABEL_TYPE          "\x80\x01\x14"
#define LABEL_TYPE_EXPLICIT "\xa0\x03\x02\x01\x14"

enum { MINUTE = 60 * 1000, HOUR = 60 * MINUTE };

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
    struct ipm_opened content;
    const struct mts_apdu *apdu;

    bench_submit(b, &to_bob, message(b, "en", "Zoë"));
    apdu = sent_to(b, &p2_only);
    assert_int_equal(apdu->message.envelope.content_type.built_in, MTS_CONTENT_P2);
    assert_int_equal(ipm_open_slice(apdu->message.content, &b->arena, &content), X4_OK);
    assert_int_equal(content.heading->extensions.count, 0);
    assert_string_equal(content.parts[0].about.type, "ia5-text");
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

/* A relayed message with one more extension, given by its octets. */
static void relay_with(struct bench *b, struct slice field)
{
    const struct mts_gdi berlin = mts_gdi_make("DE", " ", "BIER");
    struct mts_apdu *apdu = bench_decode(b, bench_foreign(b, &to_bob, SLICE_LIT("x")));
    struct mts_extension extension;
    struct buf octets;

    assert_int_equal(
        ber_decode(&ber_type_extension_field, field, &b->arena, &extension, NULL, NULL), X4_OK);
    apdu->raw = apdu->message.raw = apdu->message.envelope.raw = SLICE_NONE;
    apdu->message.envelope.extensions = (struct ber_list){.items = &extension, .count = 1};
    buf_init(&octets, 4096);
    assert_int_equal(ber_encode(&ber_type_mts_apdu, apdu, &octets, NULL), X4_OK);
    b->neighbour = &berlin;
    assert_int_equal(bench_receive(b, TO_BERLIN, buf_view(&octets)), X4_OK);
    buf_free(&octets);
}

#define LABEL          SLICE_LIT("\x30\x0a" LABEL_TYPE "\xa2\x05\x31\x03\x02\x01\x04")
#define LABEL_EXPLICIT SLICE_LIT("\x30\x0c" LABEL_TYPE_EXPLICIT "\xa2\x05\x31\x03\x02\x01\x04")

/* S: as X.411 has it, E: with an explicit tag, -: left out. A label goes before the trace. */
static char encoding_of(struct slice octets)
{
    if (holds(octets, SLICE_LIT(LABEL_TYPE)))
        return 'S';
    if (holds(octets, SLICE_LIT(LABEL_TYPE_EXPLICIT)) ||
        holds(octets, SLICE_LIT(INTERNAL_TRACE_TYPE_EXPLICIT)))
        return 'E';
    return holds(octets, SLICE_LIT(INTERNAL_TRACE_TYPE)) ? 'S' : '-';
}

/* The next copies have these encodings, and fail. Those of one encoding have the same octets. */
static void assert_denied(struct bench *b, const char *encodings, const struct mta_failed *how)
{
    struct mta_failed failed = *how;
    struct slice before = SLICE_NONE;

    failed.max_attempts = 2; /* the default */
    for (const char *e = encodings; *e; e++) {
        struct mta_out *out;
        const struct slice octets = next(b, &neighbour, &out);

        assert_int_equal(encoding_of(octets), *e);
        if (e > encodings && e[-1] == *e)
            assert_slice(octets, before);
        before = octets;
        mta_out_failed(&out, &failed);
        bench_advance(b, 2000);
    }
}

static void assert_taken(struct bench *b, char encoding)
{
    struct mta_out *out;

    assert_int_equal(encoding_of(next(b, &neighbour, &out)), encoding);
    mta_out_sent(&out);
    bench_settle(b);
}

static void learn_that_none_are_read(struct bench *b)
{
    for (int i = 0; i < 2; i++) {
        relay(b);
        assert_denied(b, "SSEE", &refused);
        assert_int_equal(bench_has_event(b, 20140), i > 0);
        assert_taken(b, '-');
        assert_true(bench_has_event(b, 20140));
    }
}

static void extensions_are_left_out_last_and_for_an_hour(void **state)
{
    struct bench *b = *state;

    learn_that_none_are_read(b);
    bench_restart(b);
    relay(b);
    assert_taken(b, '-');
    bench_advance(b, HOUR);
    relay(b);
    assert_taken(b, 'S');
}

static void a_passing_fault_tells_nothing_of_the_peer(void **state)
{
    static const char *const faults[] = {"S", "SS", "SSE", "SSEE"};
    struct bench *b = *state;

    for (size_t i = 0; i < sizeof(faults) / sizeof(faults[0]); i++) {
        mta_peer_forget(b->mta, mta_queue_of(b->mta, TO_PARIS));
        relay(b);
        assert_denied(b, faults[i], &refused);
        assert_taken(b, "SEE-"[i]);
        assert_int_equal(bench_has_event(b, 20140), i == 3);
        relay(b);
        assert_taken(b, 'S');
    }
}

static void a_label_is_never_left_out(void **state)
{
    struct bench *b = *state;

    relay_with(b, LABEL);
    assert_denied(b, "SSEES", &refused);
    assert_int_equal(bench_queued(b, TO_PARIS), 0); /* it has failed */
}

/* Also if it was queued, and may have been sent, while others went without extensions. */
static void a_label_outlasts_what_was_concluded(void **state)
{
    struct bench *b = *state;

    learn_that_none_are_read(b);
    relay_with(b, LABEL);
    bench_restart(b);
    assert_taken(b, 'S');
}

/* It has come from PP, and goes to a peer that knows X.411's form only. */
static void explicit_types_are_encoded_anew(void **state)
{
    struct bench *b = *state;

    relay(b);
    assert_taken(b, 'S');
    relay_with(b, LABEL_EXPLICIT);
    assert_denied(b, "EE", &refused);
    assert_taken(b, 'S');
}

/* A peer that ends the association over each of many: the next one is tried in another way. */
static void a_long_queue_waits_for_no_single_message(void **state)
{
    struct bench *b = *state;
    struct mta_out *out;

    for (int i = 0; i < 9; i++)
        relay(b);
    for (int i = 0; i < 8; i++) {
        assert_int_equal(encoding_of(next(b, &neighbour, &out)), i < 4 ? 'S' : 'E');
        mta_out_failed(&out, &hung_up);
    }
    assert_taken(b, '-');
    assert_true(bench_has_event(b, 20140));
}

/* It may be that message which the peer cannot bear. */
static void one_message_casts_no_suspicion_on_others(void **state)
{
    struct mta_failed for_long = hung_up;
    struct bench *b = *state;
    struct mta_out *out;

    for_long.delay_ms = HOUR;
    relay(b);
    assert_denied(b, "SSSSE", &hung_up);
    next(b, &neighbour, &out);
    mta_out_failed(&out, &for_long);
    relay(b);
    assert_taken(b, 'S');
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
    paris->profile.reads = MTA_READS_EXPLICIT;
    assert_same_again(b, &before, first, &broke_off);
    assert_same_again(b, &after, first, &broke_off);
    bench_restart(b);
    assert_same_again(b, &after, first, &refused);
    assert_same_again(b, &after, first, &refused); /* it would have said that it has it */
    bench_advance(b, 2000);
    assert_false(holds(next(b, &after, &out), SLICE_LIT(INTERNAL_TRACE_TYPE)));
    mta_out_sent(&out);
}

/* A peer that hangs up over extensions gets them four times, then in the other encoding. That needs
 * no more of max-transfer-retries than the default, and no transfer-interval. */
static void who_always_hangs_up_does_not_have_it(void **state)
{
    struct mta_failed slowly = hung_up;
    struct bench *b = *state;
    struct mta_out *out;
    struct slice first;

    slowly.max_attempts = 2;
    slowly.delay_ms = 600 * 1000;
    relay(b);
    first = next(b, &neighbour, &out);
    assert_int_equal(encoding_of(first), 'S');
    mta_out_failed(&out, &hung_up);
    for (int i = 0; i < 3; i++) {
        bench_advance(b, 10 * 1000);
        assert_same_again(b, &neighbour, first, &slowly);
    }
    bench_advance(b, 11 * 1000);
    assert_taken(b, 'E');
    assert_false(bench_has_event(b, 20140));
    bench_restart(b);
    relay(b);
    assert_taken(b, 'E');
    bench_advance(b, 24 * HOUR);
    relay(b);
    assert_taken(b, 'S');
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
    const struct slice explicit = SLICE_LIT(INTERNAL_TRACE_TYPE_EXPLICIT);
    struct mta_peer peer = neighbour;
    struct bench *b = *state;

    peer.adapt_domain = true;
    mta_queue_of(b->mta, TO_PARIS)->profile.reads = MTA_READS_EXPLICIT;
    relay(b);
    assert_true(holds(assert_same_after_crash(b, &peer), explicit));
    relay(b); /* learnt while it waits */
    mta_queue_of(b->mta, TO_PARIS)->profile.elsewhere = true;
    assert_int_equal(encoding_of(assert_same_after_crash(b, &peer)), '-');
    mta_peer_forget(b->mta, mta_queue_of(b->mta, TO_PARIS));
    relay(b); /* only tried */
    assert_denied(b, "SS", &refused);
    assert_true(holds(assert_same_after_crash(b, &peer), explicit));
}

static void known_traits_cost_no_commit(void **state)
{
    struct bench *b = *state;
    struct mta_out *out;

    mta_queue_of(b->mta, TO_PARIS)->profile.reads = MTA_READS_EXPLICIT;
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

/* What may have arrived has an hour more, in which the peer can say so. When it has said no twice,
 * that is over at once. */
static void the_extra_hour_ends_with_the_doubt(void **state)
{
    const struct mta_peer paris = {.same_domain = false};
    const struct mta_failed later = {.what = MTA_FAIL_RETRY,
                                     .delay_ms = 20 * MINUTE,
                                     .max_attempts = 3,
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
    bench_advance(b, 21 * MINUTE);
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

    paris->profile.reads = MTA_READS_EXPLICIT;
    relay(b);
    octets = next(b, &peer, &out);
    assert_true(holds(octets, SLICE_LIT(INTERNAL_TRACE_TYPE_EXPLICIT)));
    assert_false(holds(octets, SLICE_LIT(INTERNAL_TRACE_TYPE)));
    bench_decode(b, octets);
    mta_out_sent(&out);
    paris->profile.elsewhere = true; /* no concern of another domain */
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

    assert_int_equal(paris->profile.reads, MTA_READS_UNKNOWN);
    assert_false(paris->profile.elsewhere);
    mta_in_put(in, apdu);
    bench_end(b, &in);
    bench_settle(b);
    assert_int_equal(paris->profile.reads, MTA_READS_ALL);
    assert_true(paris->profile.elsewhere);
    bench_restart(b);
    paris = mta_queue_of(b->mta, TO_PARIS);
    assert_int_equal(paris->profile.reads, MTA_READS_ALL);
    assert_true(paris->profile.elsewhere);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(contents_become_p2, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(others_stay_as_they_are, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(extensions_are_left_out_last_and_for_an_hour, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(a_passing_fault_tells_nothing_of_the_peer, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(a_label_is_never_left_out, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(a_label_outlasts_what_was_concluded, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(explicit_types_are_encoded_anew, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(one_message_casts_no_suspicion_on_others, bench_setup,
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
