/* SPDX-License-Identifier: Apache-2.0 */
/* The note that a receipt was sent lasts as long as its entry, and not for ever. */
#include "lists.h"

#include "base/error.h"
#include "memory_store/shared.h"
#include "mta/core/node.h"
#include "mta/receipt/receipt.h"
#include "store/fetch.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

enum { BODY_OCTETS = 10000, MESSAGES = 8, THOUSANDS = 2000 };

static unsigned reads_of_rows, fetches, commits, decodings;

typeof(store_get_rows) __real_store_get_rows, __wrap_store_get_rows;

int __wrap_store_get_rows(struct store *store, const struct store_rows_wanted *wanted,
                          store_row_fn *each, void *ctx)
{
    reads_of_rows++;
    return __real_store_get_rows(store, wanted, each, ctx);
}

typeof(store_fetch) __real_store_fetch, __wrap_store_fetch;

void __wrap_store_fetch(struct store *store, struct store_fetch *fetch)
{
    fetches++;
    __real_store_fetch(store, fetch);
}

typeof(store_commit) __real_store_commit, __wrap_store_commit;

void __wrap_store_commit(struct store_txn **txn, void (*done)(void *ctx, int result), void *ctx)
{
    commits++;
    __real_store_commit(txn, done, ctx);
}

typeof(mta_mail_take) __real_mta_mail_take, __wrap_mta_mail_take;

int __wrap_mta_mail_take(struct mta_mail *mail, struct store *store, const struct store_row *row)
{
    decodings++;
    return __real_mta_mail_take(mail, store, row);
}

static struct slice wrap(struct bench *b, uint32_t tag, struct slice first, struct slice second)
{
    struct slice kept;
    struct buf tlv;

    buf_init(&tlv, 2 * BODY_OCTETS);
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

static struct slice long_body(struct bench *b)
{
    enum { TEXT = BODY_OCTETS };
    static const uint8_t header[] = {0x31, 0, 0x16, 0x82, TEXT >> 8, TEXT & 0xff};
    uint8_t *text = arena_alloc(&b->arena, TEXT);

    assert_non_null(text);
    memset(text, 'x', TEXT);
    return wrap(b, BER_T_SEQUENCE,
                wrap(b, BER_CONTEXT(0), slice_make(header, sizeof(header)), slice_make(text, TEXT)),
                SLICE_LIT(""));
}

/* A message that asks Ann for a receipt, or a non-receipt that returns it. */
static struct mta_entry deliver(struct bench *b)
{
    const struct or_name ann = bench_name(b, ANN);
    const struct slice who =
        wrap(b, BER_CONTEXT(0), bench_encoded(b, &ber_type_or_name, &ann), SLICE_LIT(""));
    const struct slice specifier = wrap(b, BER_T_SET, who, SLICE_LIT("\x81\x02\x05\xe0"));
    const struct slice heading = wrap(b, BER_T_SET, SLICE_LIT("\x6b\x03\x13\x01x"),
                                      wrap(b, BER_CONTEXT(2), specifier, SLICE_LIT("")));
    struct mta_entry entry = {.id = 0};

    bench_submit(b, &(struct letter){.originator = JIM, .recipients = {ANN}},
                 wrap(b, BER_CONTEXT(0), heading, long_body(b)));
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
        bench_advance(i % 2 ? a : b, STORE_POLL_MS);
    keeper = mta_does_upkeep(a->mta) ? a : b;
    other = keeper == a ? b : a;
    bench_change(other, BOX_ANN, "{\"receipts\": \"on-delivery\"}");
    deliver(other);
    bench_advance(other, STORE_POLL_MS);
    assert_int_equal(bench_entries(b, BOX_JIM), 0);
    bench_settle(keeper);
    bench_advance(keeper, STORE_POLL_MS);
    assert_int_equal(bench_entries(b, BOX_JIM), 1);
    bench_free(&a);
    bench_free(&b);
    memory_database_free(&db);
}

/* As a list leaves them in PostgreSQL: the rows of a few messages, mingled. The entries are made
 * up, which is like entries that have been deleted since. */
static void shelve_mingled(struct bench *b, size_t count, enum mta_entry_change change)
{
    struct mta_entry entries[MESSAGES];
    struct store_txn *txn;

    for (size_t n = 0; n < MESSAGES; n++)
        entries[n] = deliver(b);
    bench_change(b, BOX_ANN, "{\"receipts\": \"on-reading\", \"non-receipts\": true}");
    txn = store_begin(b->store);
    for (size_t n = 0; n < count; n++) {
        entries[n % MESSAGES].id = INT64_MAX - (int64_t)n;
        assert_int_equal(mta_receipt_note(b->mta, txn, &entries[n % MESSAGES], change), X4_OK);
    }
    store_commit(&txn, succeeded, NULL);
    store_flush(b->store);
    bench_skip(b, 100);
    fetches = commits = decodings = 0;
}

static int64_t entries_of(struct bench *b, const char *mailbox)
{
    struct store_total count = {slice_str(mailbox)};

    assert_int_equal(store_get_totals(b->store, &count, 1), X4_OK);
    return count.entries;
}

/* A step stands for what is under way together, and so for a wait for a distant database. */
static void thousands_take_few_fetches_and_share_their_commits(void **state)
{
    enum { PORTIONS = THOUSANDS / 256 + 1 };
    struct bench *b = *state;
    unsigned steps_with_commits = 0, most_at_once = 0;

    shelve_mingled(b, THOUSANDS, MTA_ENTRY_READ);
    for (; bench_step(b); commits = 0) {
        steps_with_commits += commits > 0;
        most_at_once = commits > most_at_once ? commits : most_at_once;
    }
    assert_in_range(fetches, PORTIONS, 4 * PORTIONS);
    assert_in_range(steps_with_commits, PORTIONS, 2 * PORTIONS);
    assert_in_range(most_at_once, 1, MTA_RECEIPT_BATCH);
    assert_int_equal(decodings, MESSAGES);
    bench_advance(b, 1000);
    assert_int_equal(entries_of(b, BOX_JIM), THOUSANDS);
    assert_int_equal(bench_entries(b, MTA_RECEIPTS), 0);
}

static void a_short_content_is_not_read_again_to_be_returned(void **state)
{
    struct bench *b = *state;
    struct mta_mail mail = {.head_len = 0};
    struct mta_receipt_facts facts = {deliver(b), &mail, .for_non_receipt = true};
    size_t count = 1;

    assert_int_equal(mta_receipt_read(b->store, &facts, &count, &b->arena), X4_OK);
    assert_int_equal(facts.content.len, mail.object.content_len);
    assert_ptr_equal(facts.content.p, mail.head);
    mta_mail_clear(&mail);
}

static void all_who_share_a_message_return_it(void **state)
{
    struct bench *b = *state;
    struct mta_entry last = {.id = 0};
    struct store_object object;

    bench_change(b, BOX_JIM, "{\"message-size-limit\": null}");
    shelve_mingled(b, 4 * MESSAGES, MTA_ENTRY_DELETED_UNREAD);
    bench_settle(b);
    assert_int_equal(bench_entries(b, BOX_JIM), 4 * MESSAGES);
    assert_int_equal(
        store_scan_deliveries_after(b->store, SLICE_LIT(BOX_JIM), 0, take_entry, &last), X4_OK);
    assert_int_equal(store_get_object(b->store, last.object_id, &b->arena, &object), X4_OK);
    assert_true(object.content_len > BODY_OCTETS);
}

static void a_crash_between_portions_loses_and_doubles_none(void **state)
{
    enum { COUNT = 3 * MTA_RECEIPT_BATCH };
    struct bench *b = *state;

    shelve_mingled(b, COUNT, MTA_ENTRY_READ);
    while (commits < MTA_RECEIPT_BATCH)
        assert_true(bench_step(b));
    assert_true(entries_of(b, BOX_JIM) < COUNT);
    bench_crash(b);
    bench_advance(b, 1000);
    assert_int_equal(entries_of(b, BOX_JIM), COUNT);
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
        TEST(thousands_take_few_fetches_and_share_their_commits),
        TEST(a_short_content_is_not_read_again_to_be_returned),
        TEST(all_who_share_a_message_return_it),
        TEST(a_crash_between_portions_loses_and_doubles_none),
        cmocka_unit_test(confirmed_at_two_nodes_at_once),
        cmocka_unit_test(one_node_applies_the_rules_for_all),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
