/* SPDX-License-Identifier: Apache-2.0 */
/* Two nodes decide upon copies of one message, and one goes on between two steps of the other. */
#include "fixture.h"
#include "lists.h"

#include "base/error.h"
#include "memory_store/reads.h"
#include "memory_store/shared.h"
#include "mta/accept/reception.h"
#include "mta/core/digest.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

/* The second node takes so many steps before the first takes any. False: it needs fewer. */
static bool receive_beside(struct bench *first, struct bench *second, struct slice apdu, int steps)
{
    struct mta_in *in = bench_begin(second, TO_BERLIN, apdu);

    bench_end(second, &in);
    while (steps > 0 && bench_step(second))
        steps--;
    for (bool goes_on = true; goes_on;) {
        goes_on = bench_step(first);
        goes_on |= bench_step(second);
    }
    assert_int_equal(first->result, X4_OK);
    assert_int_equal(second->result, X4_OK);
    return steps == 0;
}

static bool race(const char *to, int steps)
{
    struct memory_database *db = memory_database_new();
    struct bench *a = bench_join(db), *b = bench_join(db);
    const struct slice apdu =
        bench_foreign(a, &(struct letter){.originator = BOB, .recipients = {to}}, SLICE_LIT("x"));
    struct mta_in *in;
    bool has_raced;

    bench_change(a, LIST_ALL, "{\"addresses\": [\"" ALL "\"], \"members\": [\"ann\"]}");
    bench_change(b, LIST_ALL, "{\"addresses\": [\"" ALL "\"], \"members\": [\"ann\"]}");
    in = bench_begin(a, TO_PARIS, apdu);
    bench_end(a, &in);
    has_raced = receive_beside(a, b, apdu, steps);
    assert_int_equal(bench_entries(b, BOX_ANN), 1);
    assert_true(bench_has_event(a, 20031) != bench_has_event(b, 20031)); /* "delivered" */
    assert_int_equal(mta_counters(a->mta)->delivered + mta_counters(b->mta)->delivered, 1);
    bench_free(&a);
    bench_free(&b);
    memory_database_free(&db);
    return has_raced;
}

static void both_are_accepted_and_one_is_delivered(void **state)
{
    int steps = 0;

    (void)state;
    while (race(ALL, steps))
        race(ANN, steps++);
    assert_true(steps > 1);
}

/* The copy of a member, whose deputy is the list. */
static struct slice led_back(struct bench *b, struct slice apdu, const char *member)
{
    struct mts_apdu *copy = bench_decode(b, bench_expanded_by(b, apdu, ALL, '1'));
    struct mts_envelope *env = &copy->message.envelope;
    struct mts_recipient *r = env->recipients.items;

    r->extensions = bench_redirected_from(b, member, 1);
    copy->raw = copy->message.raw = env->raw = r->raw = SLICE_NONE;
    env->recipients = (struct ber_list){.items = r, .count = 1};
    return bench_encoded(b, &ber_type_mts_apdu, copy);
}

static bool race_back(int steps)
{
    static const char team[] =
        "{\"addresses\": [\"" ALL "\"], \"members\": [\"" BOB "\", \"" EVA "\"]}";
    struct memory_database *db = memory_database_new();
    struct bench *a = bench_join(db), *b = bench_join(db);
    const struct slice apdu =
        bench_foreign(a, &(struct letter){.originator = BOB, .recipients = {ALL}}, SLICE_LIT("x"));
    struct mta_in *in;
    bool has_raced;

    bench_change(a, LIST_ALL, team);
    bench_change(b, LIST_ALL, team);
    in = bench_begin(a, TO_PARIS, led_back(a, apdu, BOB));
    bench_end(a, &in);
    has_raced = receive_beside(a, b, led_back(b, apdu, EVA), steps);
    assert_int_equal(mta_counters(a->mta)->non_delivered + mta_counters(b->mta)->non_delivered, 1);
    bench_free(&a);
    bench_free(&b);
    memory_database_free(&db);
    return has_raced;
}

static void a_team_that_leads_back_to_two_nodes_is_reported(void **state)
{
    int steps = 0;

    (void)state;
    while (race_back(steps))
        steps++;
    assert_true(steps > 1);
}

/* Of an APDU that ends with its content: the digest of its octets, which is all that 0.2.0 has. */
static struct slice digest_as_before(struct bench *b, struct slice apdu, size_t content_len)
{
    struct mta_digest *digest = mta_digest_new();
    uint8_t out[MTA_DIGEST];

    mta_digest_put(digest, apdu);
    assert_int_equal(
        mta_digest_end(digest, TO_PARIS, slice_sub(apdu, 0, apdu.len - content_len), out), X4_OK);
    mta_digest_free(&digest);
    return arena_dup(&b->arena, slice_make(out, sizeof(out)));
}

static void a_stored_digest_of_the_exact_octets_is_known(void **state)
{
    struct memory_database *db = memory_database_new();
    struct bench *b = bench_join(db);
    const struct letter letter = {.originator = BOB, .recipients = {EVA}};
    const struct slice ours = bench_foreign(b, &letter, SLICE_LIT("x"));
    const struct slice theirs = bench_foreign(b, &letter, SLICE_LIT("x"));
    struct store_txn *txn = store_begin(b->store);

    (void)state;
    store_claim_digest(txn, digest_as_before(b, theirs, 1), INT64_MAX);
    store_commit(&txn, NULL, NULL);
    bench_settle(b);
    assert_int_equal(bench_receive(b, TO_PARIS, theirs), X4_OK);
    assert_int_equal(mta_counters(b->mta)->duplicates, 1);
    assert_int_equal(bench_receive(b, TO_PARIS, ours), X4_OK);
    assert_int_equal(mta_counters(b->mta)->received, 1);
    bench_free(&b);
    memory_database_free(&db);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(both_are_accepted_and_one_is_delivered),
        cmocka_unit_test(a_team_that_leads_back_to_two_nodes_is_reported),
        cmocka_unit_test(a_stored_digest_of_the_exact_octets_is_known),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
