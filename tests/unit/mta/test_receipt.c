/* SPDX-License-Identifier: Apache-2.0 */
/* The note that a receipt was sent lasts as long as its entry, and not for ever. */
#include "lists.h"

#include "base/error.h"
#include "memory_store/shared.h"
#include "mta/home.h"
#include "mta/receipt.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

static unsigned reads_of_rows;

__typeof__(store_get_rows) __real_store_get_rows, __wrap_store_get_rows;

int __wrap_store_get_rows(struct store *store, const struct store_rows_wanted *wanted,
                          store_row_fn *each, void *ctx)
{
    reads_of_rows++;
    return __real_store_get_rows(store, wanted, each, ctx);
}

static struct slice wrap(struct bench *b, uint32_t tag, struct slice first, struct slice second)
{
    struct slice kept;
    struct buf tlv;

    buf_init(&tlv, 1024);
    ber_put_header(&tlv, tag, true, first.len + second.len);
    buf_slice(&tlv, first);
    buf_slice(&tlv, second);
    kept = arena_dup(&b->arena, buf_view(&tlv));
    buf_free(&tlv);
    return kept;
}

static bool take_entry(void *entry, const struct store_delivery *row)
{
    *(struct mta_entry *)entry = (struct mta_entry){row->id, row->object_id, BOX_ANN, 0};
    return true; /* until the newest */
}

/* A message that asks Ann for a receipt. */
static struct mta_entry deliver(struct bench *b)
{
    const struct or_name ann = bench_name(b, ANN);
    const struct slice who =
        wrap(b, BER_CONTEXT(0), bench_encoded(b, &ber_type_or_name, &ann), SLICE_LIT(""));
    const struct slice specifier = wrap(b, BER_T_SET, who, SLICE_LIT("\x81\x02\x06\xc0"));
    const struct slice heading = wrap(b, BER_T_SET, SLICE_LIT("\x6b\x03\x13\x01x"),
                                      wrap(b, BER_CONTEXT(2), specifier, SLICE_LIT("")));
    struct mta_entry entry = {.id = 0};

    bench_submit(b, &(struct letter){.originator = JIM, .recipients = {ANN}},
                 wrap(b, BER_CONTEXT(0), heading, SLICE_LIT("\x30\x00")));
    assert_int_equal(
        store_scan_deliveries_after(b->store, SLICE_LIT(BOX_ANN), 0, take_entry, &entry), 0);
    return entry;
}

static void succeeded(void *ctx, int result)
{
    (void)ctx;
    assert_int_equal(result, 0);
}

/* What a fetch would hand over now. */
static struct mta_receipt_facts facts_of(struct bench *b, const struct mta_entry *entry)
{
    struct mta_receipt_facts facts = {*entry, arena_alloc(&b->arena, sizeof(struct mta_mail))};
    size_t count = 1;

    assert_int_equal(mta_receipt_read(b->store, &facts, &count, &b->arena), 0);
    return facts;
}

static int confirm_by(struct bench *b, struct mta_receipt_facts facts, struct mta_done done)
{
    const int error = mta_receipt_confirm(b->mta, &facts, done, NULL);

    mta_mail_clear(facts.mail);
    return error;
}

static void confirm(struct bench *b, const struct mta_entry *entry)
{
    assert_int_equal(confirm_by(b, facts_of(b, entry), (struct mta_done){.fn = succeeded}), 0);
}

static void discard_by(struct bench *b, struct mta_receipt_facts facts)
{
    struct store_txn *txn = store_begin(b->store);

    mta_receipt_forget(b->mta, txn, &facts);
    store_delete_delivery(txn, facts.entry.id, facts.entry.object_id);
    store_commit(&txn, succeeded, NULL);
    mta_mail_clear(facts.mail);
}

static void discard(struct bench *b, const struct mta_entry *entry)
{
    discard_by(b, facts_of(b, entry));
}

static bool count_note(void *count, const struct store_note *note)
{
    (void)note;
    ++*(int *)count;
    return true;
}

static int notes_after_a_year(struct bench *b)
{
    const struct store_note_range all = {SLICE_LIT("receipt"), SLICE_LIT("0"), SLICE_LIT(":"),
                                         false};
    struct store_txn *txn;
    int count = 0;

    bench_settle(b);
    assert_int_equal(bench_entries(b, BOX_JIM), 1);
    txn = store_begin(b->store);
    store_expire(txn, 0, 0, mta_wall(b->mta) + INT64_C(365) * 24 * 3600 * 1000);
    store_commit(&txn, succeeded, NULL);
    bench_settle(b);
    (void)store_scan_notes(b->store, &all, count_note, &count);
    return count;
}

static void the_note_stays_with_its_entry(void **state)
{
    const struct mta_entry entry = deliver(*state);

    confirm(*state, &entry);
    assert_int_equal(notes_after_a_year(*state), 1);
    discard(*state, &entry);
    assert_int_equal(notes_after_a_year(*state), 0);
}

static void messages_and_entries_are_each_read_at_once(void **state)
{
    enum { COUNT = 3 };
    struct bench *b = *state;
    struct mta_mail mails[COUNT] = {{.head_len = 0}};
    struct mta_receipt_facts facts[COUNT];
    size_t count = COUNT;

    for (size_t n = 0; n < COUNT; n++)
        facts[n] = (struct mta_receipt_facts){deliver(b), &mails[n]};
    facts[1].entry.id = INT64_MAX; /* no entry has this id */
    reads_of_rows = 0;
    assert_int_equal(mta_receipt_read(b->store, facts, &count, &b->arena), X4_OK);
    assert_true(count == COUNT && reads_of_rows == 2);
    for (size_t n = 0; n < COUNT; n++) {
        assert_true(facts[n].specifier && mails[n].object.id == facts[n].entry.object_id);
        assert_int_equal(facts[n].is_gone, n == 1);
        mta_mail_clear(&mails[n]);
    }
}

static void deleted_while_the_receipt_is_committed(void **state)
{
    const struct mta_entry entry = deliver(*state);

    confirm(*state, &entry);
    discard(*state, &entry);
    assert_int_equal(notes_after_a_year(*state), 0);
}

static void confirmed_while_the_deletion_is_committed(void **state)
{
    const struct mta_entry entry = deliver(*state);

    discard(*state, &entry);
    confirm(*state, &entry);
    assert_int_equal(notes_after_a_year(*state), 0);
}

static void what_was_fetched_before_a_receipt_is_committed_does_no_harm(void **state)
{
    struct bench *b = *state;
    const struct mta_entry entry = deliver(b);
    const struct mta_receipt_facts to_confirm = facts_of(b, &entry);
    const struct mta_receipt_facts to_discard = facts_of(b, &entry);

    confirm(b, &entry);
    store_flush(b->store);
    assert_int_equal(confirm_by(b, to_confirm, (struct mta_done){.fn = succeeded}), X4_EEXIST);
    discard_by(b, to_discard);
    assert_int_equal(notes_after_a_year(b), 0);
}

static void note_result(void *to, int result)
{
    *(int *)to = result;
}

static void confirmed_at_two_nodes_at_once(void **state)
{
    struct memory_database *db = memory_database_new();
    struct bench *a = bench_join(db), *b = bench_join(db);
    const struct mta_entry entry = deliver(a);
    int late = 0;

    (void)state;
    confirm(a, &entry);
    assert_int_equal(
        confirm_by(b, facts_of(b, &entry), (struct mta_done){.fn = note_result, .ctx = &late}), 0);
    bench_settle(a);
    bench_settle(b);
    assert_int_equal(late, X4_EBUSY);
    assert_int_equal(bench_entries(b, BOX_JIM), 1);
    bench_free(&a);
    bench_free(&b);
    memory_database_free(&db);
}

static void one_node_applies_the_rules_for_all(void **state)
{
    struct memory_database *db = memory_database_new();
    struct bench *a = bench_join(db), *b = bench_join(db);
    struct bench *keeper, *other;

    (void)state;
    for (int i = 0; i < 4; i++)
        bench_advance(i % 2 ? a : b, STORE_LOOK_MS);
    keeper = mta_does_upkeep(a->mta) ? a : b;
    other = keeper == a ? b : a;
    bench_change(other, BOX_ANN, "{\"receipts\": \"on-delivery\"}");
    deliver(other);
    bench_advance(other, STORE_LOOK_MS);
    assert_int_equal(bench_entries(b, BOX_JIM), 0);
    bench_settle(keeper);
    bench_advance(keeper, STORE_LOOK_MS);
    assert_int_equal(bench_entries(b, BOX_JIM), 1);
    bench_free(&a);
    bench_free(&b);
    memory_database_free(&db);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, bench_setup, bench_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(the_note_stays_with_its_entry),
        TEST(messages_and_entries_are_each_read_at_once),
        TEST(deleted_while_the_receipt_is_committed),
        TEST(confirmed_while_the_deletion_is_committed),
        TEST(what_was_fetched_before_a_receipt_is_committed_does_no_harm),
        cmocka_unit_test(confirmed_at_two_nodes_at_once),
        cmocka_unit_test(one_node_applies_the_rules_for_all),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
