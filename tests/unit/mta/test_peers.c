/* SPDX-License-Identifier: Apache-2.0 */
/* Copies for peers that do not know all that X.411 and X.420 have. */
#include "lists.h"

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
static const struct letter from_eva = {.originator = EVA, .recipients = {BOB}};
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
    assert_int_equal(bench_receive(b, TO_BERLIN, bench_foreign(b, &from_eva, SLICE_LIT("x"))),
                     X4_OK);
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
    struct mts_apdu *apdu = bench_decode(b, bench_foreign(b, &from_eva, SLICE_LIT("x")));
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

    failed.max_attempts = -1; /* the default */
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

static void passing_trouble_changes_and_returns_nothing(void **state)
{
    struct bench *b = *state;

    for (int i = 0; i < 4; i++) {
        mta_peer_forget(b->mta, mta_queue_of(b->mta, TO_PARIS));
        if (i < 2)
            relay(b);
        else
            relay_with(b, LABEL);
        assert_denied(b, "SSSSSSSSSSSS", i % 2 ? &refused : &hung_up);
        bench_restart(b);
        assert_int_equal(mta_queue_of(b->mta, TO_PARIS)->profile.reads, MTA_READS_UNKNOWN);
        assert_taken(b, 'S');
    }
}

static void hang_ups_over_many_messages_prove_nothing(void **state)
{
    struct bench *b = *state;
    struct mta_out *out;

    for (int i = 0; i < 10; i++)
        relay(b);
    for (int i = 0; i < 9; i++) {
        assert_int_equal(encoding_of(next(b, &neighbour, &out)), 'S');
        mta_out_failed(&out, &hung_up);
    }
    assert_taken(b, 'S');
}

static void the_tags_of_pp_are_not_passed_on(void **state)
{
    struct bench *b = *state;
    struct mta_out *out;

    relay_with(b, LABEL_EXPLICIT);
    bench_restart(b);
    assert_taken(b, 'S');
    relay_with(b, LABEL_EXPLICIT);
    assert_int_equal(
        encoding_of(next(b, &(struct mta_peer){.extensions = P1_EXTENSIONS_ALL}, &out)), 'S');
    mta_out_sent(&out);
    relay_with(b, SLICE_LIT("\x30\x10" LABEL_TYPE_EXPLICIT
                            "\x81\x02\x05\x20\xa2\x05\x31\x03\x02\x01\x04"));
    assert_int_equal(
        encoding_of(next(b, &(struct mta_peer){.extensions = P1_EXTENSIONS_CRITICAL}, &out)), 'S');
    mta_out_sent(&out);
}

/* The numbers are as release 0.3 packs them: a guess has its end, and lacks the bit of a proof. */
static void stored_guesses_are_forgotten(void **state)
{
    const int64_t until = INT64_C(4000000000) << 8;
    struct mta_peer_profile profile = {.heard = false};

    (void)state;
    for (int64_t guess = 1; guess <= 3; guess++) {
        mta_profile_merge(&profile, until | guess << 6 | MTA_TRAIT_HEARD | guess);
        assert_int_equal(mta_profile_pack(&profile), MTA_TRAIT_HEARD);
    }
    mta_profile_merge(&profile, 1 << 5 | MTA_READS_EXPLICIT);
    mta_profile_merge(&profile, mta_profile_pack(&profile));
    assert_int_equal(profile.reads, MTA_READS_UNKNOWN);
    mta_profile_merge(&profile, mta_profile_pack(&(struct mta_peer_profile){MTA_READS_EXPLICIT}));
    assert_int_equal(profile.reads, MTA_READS_EXPLICIT);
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
        .same_domain = true, .internal_trace = P1_INTERNAL_ALL, .adapt_domain = true};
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
    paris->profile.elsewhere = true;
    assert_same_again(b, &before, first, &broke_off);
    assert_same_again(b, &after, first, &broke_off);
    bench_restart(b);
    assert_same_again(b, &after, first, &refused);
    assert_same_again(b, &after, first, &refused); /* now the new settings may be the cure */
    bench_advance(b, 2000);
    assert_false(holds(next(b, &after, &out), SLICE_LIT(INTERNAL_TRACE_TYPE)));
    mta_out_sent(&out);
}

/* The peer has kept the first copy, and in its bad minute we learn that it is in another domain. */
static void refusals_do_not_change_a_copy_in_doubt(void **state)
{
    struct mta_failed again = refused;
    struct mta_peer peer = neighbour;
    struct bench *b = *state;
    struct mta_out *out;
    struct slice first;

    again.max_attempts = -1;
    peer.adapt_domain = true;
    relay(b);
    first = next(b, &peer, &out);
    mta_out_failed(&out, &hung_up);
    mta_queue_of(b->mta, TO_PARIS)->profile.elsewhere = true;
    for (int i = 0; i < 6; i++)
        assert_same_again(b, &peer, first, &again);
}

static void a_copy_that_pp_cannot_have_read_binds_nothing(void **state)
{
    struct bench *b = *state;

    relay(b);
    assert_denied(b, "S", &broke_off);
    mta_queue_of(b->mta, TO_PARIS)->profile.reads = MTA_READS_EXPLICIT;
    assert_taken(b, 'E');
}

static void a_labelled_copy_in_doubt_is_not_returned_at_once(void **state)
{
    const struct mta_peer peer = {.extensions = P1_EXTENSIONS_CRITICAL};
    struct bench *b = *state;
    struct mta_out *out;

    bench_change(b, TO_PARIS, "{\"drop-labels-up-to\": \"secret\"}");
    relay_with(b, LABEL);
    next(b, &peer, &out);
    mta_out_failed(&out, &broke_off);
    bench_change(b, TO_PARIS, "{\"drop-labels-up-to\": \"none\"}");
    bench_advance(b, 2000);
    assert_null(bench_open(b, TO_PARIS, &peer));
    bench_settle(b);
    assert_true(bench_has_event(b, 20112));
    assert_int_equal(mta_counters(b->mta)->reports_made, 0);
}

static void a_probe_of_release_0_3_is_not_sent(void **state)
{
    const struct letter probe = {
        .originator = EVA, .recipients = {BOB}, .kind = MTS_PROBE, .local = "EX1.1.enc"};
    struct bench *b = *state;
    struct mts_apdu *apdu = bench_decode(b, bench_foreign(b, &probe, SLICE_LIT("x")));
    const struct mts_gdi berlin = mts_gdi_make("DE", " ", "BIER");

    apdu->raw = apdu->probe.raw = apdu->probe.identifier.raw = SLICE_NONE;
    apdu->probe.identifier.gdi = mts_gdi_make("GB", " ", "ACME");
    b->neighbour = &berlin;
    assert_int_equal(bench_receive(b, TO_BERLIN, bench_encoded(b, &ber_type_mts_apdu, apdu)),
                     X4_OK);
    assert_int_equal(bench_queued(b, TO_PARIS), 1);
    assert_null(bench_open(b, TO_PARIS, &neighbour)); /* This only claims its passage. */
    assert_null(bench_open(b, TO_PARIS, &neighbour));
    bench_settle(b);
    assert_int_equal(mta_item_count(b->mta), 0);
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
    relay_with(b, LABEL_EXPLICIT);
    assert_int_equal(encoding_of(assert_same_after_crash(b, &peer)), 'S');
}

/* The peer proves that it reads extensions between the two transfers of the first message. */
static void a_copy_in_doubt_stays_without_internal_trace(void **state)
{
    struct mta_peer peer = neighbour;
    struct bench *b = *state;
    struct mta_out *out;
    struct slice first;

    peer.adapt_domain = peer.adapt_trace = true;
    relay(b);
    first = next(b, &peer, &out);
    assert_int_equal(encoding_of(first), '-');
    mta_out_failed(&out, &(struct mta_failed){.what = MTA_FAIL_ABANDON, .text = "crash"});
    bench_restart(b);
    mta_queue_of(b->mta, TO_PARIS)->profile.reads = MTA_READS_ALL;
    assert_slice(next(b, &peer, &out), first);
    mta_out_sent(&out);
    relay(b);
    assert_int_equal(encoding_of(next(b, &peer, &out)), 'S');
    mta_out_sent(&out);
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

/* What may have arrived has an hour more, in which the peer can say so. A peer in trouble refuses
 * without looking, so that does not end the hour. */
static void refusals_do_not_end_the_extra_hour(void **state)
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
    assert_int_equal(mta_counters(b->mta)->expired, 0);
    bench_advance(b, HOUR - 20 * MINUTE);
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
    static const struct letter latest = {
        .originator = BOB, .recipients = {ANN}, .latest_ms = 1900000000000};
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

static const struct mta_peer in_x410_mode = {.same_domain = true,
                                             .internal_trace = P1_INTERNAL_ALL,
                                             .adapt_extensions = true,
                                             .confirms_unread = true};

/* Lets the peer confirm what it is offered for so many minutes, and returns the number of tests. */
static int count_tests(struct bench *b, const struct mta_peer *peer, int minutes)
{
    int tests = 0;

    for (int seconds = 0; seconds < minutes * 60; seconds += 10) {
        struct mta_out *out = bench_open(b, TO_PARIS, peer);

        if (out) {
            const struct slice octets = bench_octets(b, out);

            assert_int_equal(encoding_of(octets), '-');
            assert_true(holds(octets, SLICE_LIT("x400d-encoding-test")));
            assert_int_equal(mts_apdu_kind(bench_decode(b, octets)), MTS_MESSAGE);
            mta_out_sent(&out);
            tests++;
        }
        bench_advance(b, 10 * 1000);
    }
    return tests;
}

static void mail_waits_for_a_silent_peer_that_is_tested_hourly(void **state)
{
    struct bench *b = *state;
    struct mta_out *out;

    relay_with(b, LABEL);
    relay_with(b, LABEL);
    assert_int_equal(count_tests(b, &in_x410_mode, 30), 1);
    bench_restart(b);
    assert_int_equal(count_tests(b, &in_x410_mode, 29), 0);
    assert_int_equal(count_tests(b, &in_x410_mode, 10), 1);
    assert_int_equal(bench_queued(b, TO_PARIS), 2);
    bench_advance(b, 5 * MINUTE);
    assert_taken(b, 'S'); /* Nothing is at risk in normal mode. */
    assert_int_equal(encoding_of(next(b, &in_x410_mode, &out)), 'S');
    mta_out_sent(&out);
}

static void only_a_user_abort_brings_a_test_in_normal_mode(void **state)
{
    struct bench *b = *state;
    struct mta_out *out;

    relay_with(b, LABEL);
    assert_denied(b, "SSS", &hung_up);
    for (int aborts = 0; aborts < 3; aborts++) {
        assert_int_equal(encoding_of(next(b, &neighbour, &out)), 'S');
        mta_out_note_user_abort(out);
        mta_out_failed(&out, &hung_up);
        bench_advance(b, 2000);
        if (aborts > 0)
            continue;
        assert_null(bench_open(b, TO_PARIS, &neighbour));
        assert_true(holds(next(b, &neighbour, &out), SLICE_LIT("x400d-encoding-test")));
        mta_out_sent(&out);
        bench_advance(b, 21 * 1000);
    }
    assert_taken(b, 'S');
    assert_int_equal(mta_item_count(b->mta), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(contents_become_p2, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(others_stay_as_they_are, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(only_a_user_abort_brings_a_test_in_normal_mode, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(passing_trouble_changes_and_returns_nothing, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(hang_ups_over_many_messages_prove_nothing, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(the_tags_of_pp_are_not_passed_on, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(stored_guesses_are_forgotten, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(what_may_have_arrived_goes_again_in_the_same_octets,
                                        bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(refusals_do_not_change_a_copy_in_doubt, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(a_copy_that_pp_cannot_have_read_binds_nothing, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(a_labelled_copy_in_doubt_is_not_returned_at_once,
                                        bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(a_probe_of_release_0_3_is_not_sent, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(a_crash_changes_no_copy, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(a_copy_in_doubt_stays_without_internal_trace, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(known_traits_cost_no_commit, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(a_copy_of_1984_stays_one, bench_setup, bench_teardown),
        cmocka_unit_test_setup_teardown(refusals_do_not_end_the_extra_hour, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(extensions_are_sent_as_the_peer_sends_them, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(peers_are_known_by_what_they_send, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(mail_waits_for_a_silent_peer_that_is_tested_hourly,
                                        bench_setup, bench_teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
