/* SPDX-License-Identifier: Apache-2.0 */
/* One set of mailboxes: nothing is missed or doubled, whichever nodes a client uses. */
#include "base/json.h"
#include "store/batch.h"
#include "store/shared.h"
#include "trio.h"

#include <setjmp.h>
#include <stdarg.h>
#include <unistd.h>

#include <cmocka.h>

#define ANN "/S=Ann/PRMD=ACME/ADMD= /C=GB/"
#define BOX "/v1/mailboxes" MAILBOX
/* An IPM whose only recipient, Ann, is asked for receipt and non-receipt. */
#define ASKING                                                                                     \
    "\xa0\x3b\x31\x2d\x6b\x03\x13\x01\x31\xa2\x26\x31\x24\xa0\x1e\x60\x1c\x30\x1a\x61\x04\x13\x02" \
    "\x47\x42\x62\x03\x13\x01\x20\xa2\x06\x13\x04\x41\x43\x4d\x45\xa5\x05\x80\x03\x41\x6e\x6e\x81" \
    "\x02\x06\xc0\x30\x0a\xa0\x08\x31\x03\x80\x01\x05\x16\x01\x78"

static json_t *ask(int node, const char *request, const char *body, int status)
{
    return trio_finish(trio_begin(node, request, body), status);
}

static void set(const char *attributes)
{
    ask(0, "PATCH /v1/objects" MAILBOX, attributes, 200);
}

static int begin(int node, const char *key, const char *content)
{
    trio_key = key;
    return trio_begin(node, "POST /v1/messages",
                      TEXT("{'originator':'" ANN "','content-type':'p2',"
                           "'recipients':[{'address':'" ANN "'}]}\n%s",
                           content));
}

static const char *mts_id(int begun)
{
    return x4_json_text_or(trio_finish(begun, 200), "mts-id", "");
}

static size_t count(const char *kind)
{
    const json_t *all = ask(2, "GET " BOX, NULL, 200);
    size_t found = 0;

    for (size_t i = 0; i < json_array_size(all); i++)
        found += strcmp(x4_json_text_or(json_array_get(all, i), "kind", ""), kind) == 0;
    return found;
}

static const char *first_entry(void)
{
    return x4_json_text_or(json_array_get(ask(2, "GET " BOX, NULL, 200), 0), "id", "");
}

/* The requests that have been begun are decided upon before any is stored. */
static void race(void)
{
    for (int i = 0; i < NODES; i++)
        nodes[i].is_slow = true;
    trio_advance(20);
    for (int i = 0; i < NODES; i++)
        nodes[i].is_slow = false;
}

static void test_polling_finds_an_entry_that_was_overtaken(void **state)
{
    const int slow = begin(0, NULL, "slow");
    const char *seen, *expected;
    const json_t *later;

    (void)state;
    nodes[0].is_slow = true;
    trio_advance(20);
    mts_id(begin(1, NULL, "quick"));
    seen = first_entry();
    nodes[0].is_slow = false;
    expected = mts_id(slow);
    later = ask(2, TEXT("GET " BOX "?after=%s", seen), NULL, 200);
    assert_int_equal(json_array_size(later), 1);
    assert_string_equal(x4_json_text_or(json_array_get(later, 0), "mts-id", ""), expected);
}

/* As when each node waits for the commits of the others, at the lock of a mailbox. */
static void test_a_submission_waits_for_slow_commits(void **state)
{
    int begun;

    (void)state;
    for (int i = 0; i < NODES; i++)
        nodes[i].is_slow = true;
    trio_advance(NODES * STORE_SLOW_COMMIT_MS);
    begun = begin(0, NULL, "slow");
    trio_advance(100);
    for (int i = 0; i < NODES; i++)
        nodes[i].is_slow = false;
    trio_finish(begun, 200);
    assert_int_equal(count("message"), 1);
}

static void test_who_loses_the_last_place_gets_a_report(void **state)
{
    int begun[2 * NODES];
    uint64_t submitted = 0, delivered = 0, refused = 0;

    (void)state;
    set("{'quota':2}");
    for (int i = 0; i < 2 * NODES; i++)
        begun[i] = begin(i % NODES, i % 2 ? TEXT("%d", i) : NULL, TEXT("%*d", i * 20000, i));
    race();
    for (int i = 0; i < 2 * NODES; i++)
        mts_id(begun[i]);
    assert_int_equal(count("message"), 2);
    assert_int_equal(count("report"), 4);
    for (int i = 0; i < NODES; i++) {
        submitted += mta_counters(nodes[i].mta)->submitted;
        delivered += mta_counters(nodes[i].mta)->delivered;
        refused += mta_counters(nodes[i].mta)->non_delivered;
    }
    assert_int_equal(submitted, 6);
    assert_int_equal(delivered, 2);
    assert_int_equal(refused, 4);
}

static void test_a_key_at_all_nodes_at_once(void **state)
{
    const int begun[] = {begin(0, "k", "one"), begin(1, "k", "one"), begin(2, "k", "other")};
    const char *first;

    (void)state;
    race();
    first = mts_id(begun[0]);
    assert_string_equal(mts_id(begun[1]), first);
    trio_finish(begun[2], 409);
    assert_string_equal(mts_id(begin(2, "k", "one")), first);
    trio_finish(begin(1, "k", "other"), 409);
    assert_int_equal(count("message"), 1);
    trio_role = "administrator";
    assert_string_not_equal(mts_id(begin(2, "k", "one")), first);
}

static void repeat_after(enum memory_fault cut, size_t stored)
{
    const int lost = begin(0, "k", "one");
    const char *answer;

    nodes[0].is_slow = true;
    trio_advance(20);
    trio_finish(begin(0, "k", "one"), 503);
    nodes[0].is_slow = false;
    trio_fault(0, cut);
    trio_advance(20);
    trio_stop(0);
    close(lost);
    assert_int_equal(count("message"), stored);
    answer = mts_id(begin(1, "k", "one"));
    assert_int_equal(count("message"), 1);
    assert_string_equal(
        x4_json_text_or(ask(2, TEXT("GET " BOX "/%s", first_entry()), NULL, 200), "mts-id", ""),
        answer);
}

static void test_a_key_whose_node_died_after_the_commit(void **state)
{
    (void)state;
    repeat_after(MEMORY_CUT_AFTER, 1);
}

static void test_a_key_whose_node_died_before_the_commit(void **state)
{
    (void)state;
    repeat_after(MEMORY_CUT_BEFORE, 0);
}

static void test_deletions_at_once_succeed_and_notify_once(void **state)
{
    (void)state;
    set("{'non-receipts':true}");
    for (int round = 0; round < 2; round++) { /* the first does not hold up the second */
        const char *request;
        int begun[NODES];

        mts_id(begin(0, NULL, ASKING));
        request = TEXT("DELETE " BOX "/%s", first_entry());
        for (int i = 0; i < NODES; i++)
            begun[i] = trio_begin(i / 2, request, NULL);
        race();
        for (int i = 0; i < NODES; i++)
            trio_finish(begun[i], 200);
        ask(2, request, NULL, 404);
        trio_advance(500);
        assert_int_equal(count("message"), 1);
        ask(2, TEXT("DELETE " BOX "/%s", first_entry()), NULL, 200);
    }
}

static void test_two_nodes_confirm_once(void **state)
{
    const char *request;
    int begun[2];

    (void)state;
    mts_id(begin(0, NULL, ASKING));
    request = TEXT("POST " BOX "/%s/receipt", first_entry());
    for (int i = 0; i < 2; i++)
        begun[i] = trio_begin(i, request, NULL);
    race();
    trio_finish(begun[0], 200);
    trio_finish(begun[1], 503);
    ask(1, request, NULL, 409);
    assert_int_equal(count("message"), 2);
}

static void test_a_rule_goes_on_when_the_database_is_back(void **state)
{
    (void)state;
    set("{'receipts':'on-delivery'}");
    mts_id(begin(1, NULL, ASKING));
    assert_int_equal(count("message"), 1);
    for (int i = 0; i < NODES; i++)
        trio_fault(i, MEMORY_OFFLINE);
    trio_advance(3000);
    for (int i = 0; i < NODES; i++)
        trio_fault(i, 0);
    trio_advance(2000);
    assert_int_equal(count("message"), 2);
    ask(2, TEXT("POST " BOX "/%s/receipt", first_entry()), NULL, 409);
}

static bool next_is_gone;
static int64_t gone_id; /* the entry that was asked for first after that */

typeof(store_get_rows) __real_store_get_rows, __wrap_store_get_rows;

int __wrap_store_get_rows(struct store *store, const struct store_rows_wanted *wanted,
                          store_row_fn *each, void *ctx)
{
    struct store_rows_wanted late = *wanted;
    int64_t ids[4];

    if (wanted->table != STORE_OF_DELIVERIES)
        return __real_store_get_rows(store, wanted, each, ctx);
    if (next_is_gone)
        gone_id = wanted->ids[0];
    next_is_gone = false;
    if (gone_id && wanted->count <= 4) {
        for (size_t i = 0; i < wanted->count; i++)
            ids[i] = wanted->ids[i] == gone_id ? INT64_MAX : wanted->ids[i];
        late.ids = ids;
    }
    return __real_store_get_rows(store, &late, each, ctx);
}

static void test_a_search_skips_what_expires_meanwhile(void **state)
{
    static const char *const searches[] = {"GET /v1/archive", "GET /v1/archive?filter=from:Ann"};

    (void)state;
    ask(0, "PATCH /v1/objects" SITE "/cn=Configuration/cn=Servers/cn=S", "{'archive':true}", 200);
    mts_id(begin(0, NULL, "one"));
    mts_id(begin(0, NULL, "two"));
    for (int i = 0; i < 2; i++) {
        json_t *all = json_object_get(ask(1, searches[i], NULL, 200), "items");

        assert_int_equal(json_array_size(all), 4);
        json_array_remove(all, 0);
        next_is_gone = true;
        assert_true(json_equal(json_object_get(ask(1, searches[i], NULL, 200), "items"), all));
        gone_id = 0;
    }
}

static void test_a_repetition_may_order_its_members_otherwise(void **state)
{
    const char *first = mts_id(begin(0, "key", "text"));

    (void)state;
    trio_key = "key";
    assert_string_equal(mts_id(trio_begin(1, "POST /v1/messages",
                                          "{'recipients':[{'address':'" ANN "'}],"
                                          "'content-type':'p2','originator':'" ANN "'}\ntext")),
                        first);
    assert_int_equal(count("message"), 1);
}

static void test_contents_need_a_right_of_their_own(void **state)
{
    (void)state;
    trio_role = "administrator";
    ask(0, "GET " BOX, NULL, 403);
    trio_role = "administrator; contents=no";
    ask(0, "GET " BOX, NULL, 403);
    trio_role = "viewer; contents=yes";
    ask(0, "GET " BOX, NULL, 200);
}

#define CASE(test) cmocka_unit_test_setup_teardown(test, trio_start, trio_end)

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(test_polling_finds_an_entry_that_was_overtaken),
        CASE(test_a_submission_waits_for_slow_commits),
        CASE(test_who_loses_the_last_place_gets_a_report),
        CASE(test_a_key_at_all_nodes_at_once),
        CASE(test_a_key_whose_node_died_after_the_commit),
        CASE(test_a_key_whose_node_died_before_the_commit),
        CASE(test_deletions_at_once_succeed_and_notify_once),
        CASE(test_two_nodes_confirm_once),
        CASE(test_a_rule_goes_on_when_the_database_is_back),
        CASE(test_a_search_skips_what_expires_meanwhile),
        CASE(test_a_repetition_may_order_its_members_otherwise),
        CASE(test_contents_need_a_right_of_their_own),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
