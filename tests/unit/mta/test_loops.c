/* SPDX-License-Identifier: Apache-2.0 */
/* What comes round again is found, by whatever its trace has to tell (R2.6). */
#include "fixture.h"

#include "base/error.h"
#include "base/limits.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#define CONTENT SLICE_LIT("content, opaque to an MTA")
#define LEE     "/S=Lee/O=Leeds/PRMD=ACME/ADMD= /C=GB/"
#define MAX     "/S=Max/O=Wien/PRMD=WALZER/ADMD= /C=AT/" /* Berlin is the only way there */

/* The APDU as a domain would hand it on, which keeps internal trace to itself. */
static struct slice passed_through(struct bench *b, struct mts_gdi domain, struct slice apdu)
{
    const struct mts_identity own = {.gdi = domain};
    const struct mts_passage passage = {
        .own = &own, .arrival_ms = bench_now(b), .deferred_ms = MTS_NO_TIME};
    struct mts_apdu *decoded = bench_decode(b, apdu);
    struct mts_envelope *env = &decoded->message.envelope;
    struct mts_trace_element *trace = arena_array(&b->arena, env->trace.count + 1, sizeof(*trace));
    struct buf out;

    buf_init(&out, LIMIT_ENVELOPE);
    assert_int_equal(mts_put_trace_element(&passage, &out), X4_OK);
    memcpy(trace, env->trace.items, env->trace.count * sizeof(*trace));
    trace[env->trace.count] =
        (struct mts_trace_element){.raw = arena_dup(&b->arena, buf_view(&out))};
    env->trace = (struct ber_list){.items = trace, .count = env->trace.count + 1};
    env->extensions = (struct ber_list){.items = NULL};
    env->raw = decoded->message.raw = decoded->raw = SLICE_NONE;
    buf_reset(&out);
    assert_int_equal(ber_encode(&ber_type_mts_apdu, decoded, &out, NULL), X4_OK);
    apdu = arena_dup(&b->arena, buf_view(&out));
    buf_free(&out);
    return apdu;
}

static struct slice passed_through_berlin(struct bench *b, struct slice apdu)
{
    return passed_through(b, mts_gdi_make("DE", " ", "BIER"), apdu);
}

/* R2.6: a connector without remote-gdi does not say whose domain the neighbour is, the trace does.
 */
static void a_loop_through_a_domain_that_nobody_named_is_found(void **state)
{
    struct bench *b = bench_new("");
    const struct mta_in_source berlin = {.connector = TO_BERLIN, .gdi = &mta_identity(b->mta)->gdi};
    struct mta_in *in;

    (void)state;
    bench_submit(b, &(struct letter){.recipients = {MAX}, .report = MTS_NON_DELIVERY_REPORT},
                 CONTENT);
    in = mta_in_new(b->mta, &berlin);
    assert_non_null(in);
    mta_in_put(in, passed_through_berlin(b, bench_send(b, TO_BERLIN)));
    bench_end(b, &in);
    bench_settle(b);
    assert_true(bench_has_event(b, EVENT_LOOP_DETECTED));
    assert_int_equal(bench_entries(b, BOX_ANN), 1);
    bench_free(&b);
}

/* ---- two sites of one domain with a public service between them ------------------------------ */

/* What the other site has sent to Max, whose mailbox is at this one. */
static struct slice from_other_site(void)
{
    struct bench *other = bench_new("");
    struct slice apdu;
    uint8_t *kept;

    bench_submit(
        other,
        &(struct letter){.originator = LEE, .recipients = {MAX}, .report = MTS_NON_DELIVERY_REPORT},
        CONTENT);
    apdu = passed_through_berlin(other, bench_send(other, TO_BERLIN));
    kept = malloc(apdu.len);
    assert_non_null(kept);
    memcpy(kept, apdu.p, apdu.len);
    bench_free(&other);
    return slice_make(kept, apdu.len);
}

static void receive_from_other_site(const char *berlin_extra, size_t delivered)
{
    struct bench *b = bench_new_with("", berlin_extra);
    const struct slice apdu = from_other_site();

    bench_change(b, BOX_JIM, "{\"addresses\": [\"" MAX "\"]}");
    assert_int_equal(bench_receive(b, TO_BERLIN, apdu), X4_OK);
    assert_int_equal(bench_entries(b, BOX_JIM), delivered);
    assert_int_equal(bench_has_event(b, EVENT_LOOP_DETECTED), delivered == 0);
    free((void *)(uintptr_t)apdu.p);
    bench_free(&b);
}

static void other_sites_are_a_loop_unless_they_are_named(void **state)
{
    (void)state;
    receive_from_other_site("", 0);
    receive_from_other_site("    own-domain-beyond: true\n", 1);
}

static void a_loop_between_sites_ends(void **state)
{
    struct bench *b = bench_new_with("", "    own-domain-beyond: true\n");
    const struct slice once = from_other_site();
    const struct slice again =
        passed_through_berlin(b, passed_through(b, mta_identity(b->mta)->gdi, once));

    (void)state;
    bench_change(b, BOX_JIM, "{\"addresses\": [\"" MAX "\"]}");
    assert_int_equal(bench_receive(b, TO_BERLIN, again), X4_OK);
    assert_int_equal(bench_entries(b, BOX_JIM), 0);
    assert_true(bench_has_event(b, EVENT_LOOP_DETECTED));
    free((void *)(uintptr_t)once.p);
    bench_free(&b);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_loop_through_a_domain_that_nobody_named_is_found),
        cmocka_unit_test(other_sites_are_a_loop_unless_they_are_named),
        cmocka_unit_test(a_loop_between_sites_ends),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
