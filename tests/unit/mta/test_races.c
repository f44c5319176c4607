/* SPDX-License-Identifier: Apache-2.0 */
/* Two nodes decide upon copies of one message, and one commits between two reads of the other. */
#include "fixture.h"
#include "lists.h"

#include "base/error.h"
#include "memory_store/shared.h"
#include "mta/digest.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>
#include <openssl/evp.h>

static struct bench *rival;
static int reads_left; /* until it commits */
static int read_error; /* of the next read */

int __real_store_find_digest(struct store *store, struct slice digest);
int __wrap_store_find_digest(struct store *store, struct slice digest);

int __wrap_store_find_digest(struct store *store, struct slice digest)
{
    const int error = read_error;

    read_error = X4_OK;
    if (error)
        return error;
    if (rival && --reads_left == 0)
        store_write(rival->store);
    return __real_store_find_digest(store, digest);
}

/* False: there are fewer reads. */
static bool race(const char *to, int read)
{
    struct memory_database *db = memory_database_new();
    struct bench *a = bench_join(db), *b = bench_join(db);
    const struct slice apdu =
        bench_foreign(a, &(struct letter){.originator = BOB, .recipients = {to}}, SLICE_LIT("x"));
    struct mta_in *in;

    bench_change(a, LIST_ALL, "{\"addresses\": [\"" ALL "\"], \"members\": [\"ann\"]}");
    bench_change(b, LIST_ALL, "{\"addresses\": [\"" ALL "\"], \"members\": [\"ann\"]}");
    in = bench_begin(a, TO_PARIS, apdu);
    bench_end(a, &in);
    rival = a;
    reads_left = read;
    assert_int_equal(bench_receive(b, TO_BERLIN, apdu), X4_OK);
    rival = NULL;
    bench_settle(a);
    assert_int_equal(a->result, X4_OK);
    assert_int_equal(bench_entries(b, BOX_ANN), 1);
    if (bench_has_event(a, 20031) && bench_has_event(b, 20031)) /* "delivered": one revokes it */
        assert_true(bench_has_event(a, 20670) != bench_has_event(b, 20670));
    assert_int_equal(mta_counters(a->mta)->delivered + mta_counters(b->mta)->delivered, 1);
    bench_free(&a);
    bench_free(&b);
    memory_database_free(&db);
    return reads_left <= 0;
}

static void both_are_accepted_and_one_is_delivered(void **state)
{
    int read = 1;

    (void)state;
    while (race(ALL, read))
        race(ANN, read++);
    assert_true(read > 4);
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

static bool race_back(int read)
{
    static const char team[] =
        "{\"addresses\": [\"" ALL "\"], \"members\": [\"" BOB "\", \"" EVA "\"]}";
    struct memory_database *db = memory_database_new();
    struct bench *a = bench_join(db), *b = bench_join(db);
    const struct slice apdu =
        bench_foreign(a, &(struct letter){.originator = BOB, .recipients = {ALL}}, SLICE_LIT("x"));
    struct mta_in *in;

    bench_change(a, LIST_ALL, team);
    bench_change(b, LIST_ALL, team);
    in = bench_begin(a, TO_PARIS, led_back(a, apdu, BOB));
    bench_end(a, &in);
    rival = a;
    reads_left = read;
    assert_int_equal(bench_receive(b, TO_BERLIN, led_back(b, apdu, EVA)), X4_OK);
    rival = NULL;
    bench_settle(a);
    assert_int_equal(a->result, X4_OK);
    assert_int_equal(mta_counters(a->mta)->non_delivered + mta_counters(b->mta)->non_delivered, 1);
    bench_free(&a);
    bench_free(&b);
    memory_database_free(&db);
    return reads_left <= 0;
}

static void a_team_that_leads_back_to_two_nodes_is_reported(void **state)
{
    int read = 1;

    (void)state;
    while (race_back(read))
        read++;
    assert_true(read > 4);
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

static void nodes_of_two_releases_know_each_others_apdus(void **state)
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
    assert_true(store_has_digest(b->store, digest_as_before(b, ours, 1)));
    bench_free(&b);
    memory_database_free(&db);
}

/* What 0.2.0 claims when it accepts an APDU once more. */
static struct slice resend_as_before(struct bench *b, struct slice apdu)
{
    uint8_t text[sizeof("sent again") - 1 + MTA_DIGEST], out[MTA_DIGEST];

    memcpy(text, "sent again", sizeof(text) - MTA_DIGEST);
    memcpy(text + sizeof(text) - MTA_DIGEST, digest_as_before(b, apdu, 1).p, MTA_DIGEST);
    assert_int_equal(EVP_Digest(text, sizeof(text), out, NULL, EVP_sha256(), NULL), 1);
    return arena_dup(&b->arena, slice_make(out, sizeof(out)));
}

static void and_each_others_resends(void **state)
{
    (void)state;
    for (int theirs = 0; theirs <= 1; theirs++) {
        struct memory_database *db = memory_database_new();
        struct bench *b = bench_join(db);
        const struct slice apdu = bench_foreign(
            b, &(struct letter){.originator = BOB, .recipients = {NOBODY}}, SLICE_LIT("x"));

        assert_int_equal(bench_receive(b, TO_PARIS, apdu), X4_OK);
        bench_change(b, BOX_JIM, "{\"addresses\": [\"" NOBODY "\"]}");
        if (theirs) {
            struct store_txn *txn = store_begin(b->store);

            store_claim_digest(txn, resend_as_before(b, apdu), INT64_MAX);
            store_commit(&txn, NULL, NULL);
            bench_settle(b);
        }
        assert_int_equal(bench_receive(b, TO_PARIS, apdu), X4_OK);
        assert_int_equal(bench_entries(b, BOX_JIM), !theirs);
        assert_true(store_has_digest(b->store, resend_as_before(b, apdu)));
        bench_free(&b);
        memory_database_free(&db);
    }
}

static void a_digest_that_cannot_be_read_is_not_taken_for_new(void **state)
{
    struct bench *b = bench_new("");
    const struct slice apdu =
        bench_foreign(b, &(struct letter){.originator = BOB, .recipients = {EVA}}, SLICE_LIT("x"));

    (void)state;
    assert_int_equal(bench_receive(b, TO_PARIS, apdu), X4_OK);
    read_error = X4_EIO;
    assert_int_equal(bench_receive(b, TO_PARIS, apdu), X4_EIO);
    assert_int_equal(mta_counters(b->mta)->received, 1);
    bench_free(&b);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(both_are_accepted_and_one_is_delivered),
        cmocka_unit_test(a_team_that_leads_back_to_two_nodes_is_reported),
        cmocka_unit_test(nodes_of_two_releases_know_each_others_apdus),
        cmocka_unit_test(and_each_others_resends),
        cmocka_unit_test(a_digest_that_cannot_be_read_is_not_taken_for_new),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
