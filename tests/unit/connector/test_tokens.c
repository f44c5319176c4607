/* SPDX-License-Identifier: Apache-2.0 */
/* A bind token counts once, however many there are and however far the disk is behind. */
#include "base/error.h"
#include "connector/x400/state/used_tokens.h"
#include "pair.h"
#include "store/fetch.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>
#include <stdlib.h>

static void note_result(void *to, int result)
{
    *(int *)to = result;
}

/* The commit of its note is left under way. */
static int spend(struct x400_used_tokens **replay, struct pair *p, unsigned n)
{
    const uint8_t digest[TLS_DIGEST] = {(uint8_t)n, (uint8_t)(n >> 8)};
    int result = X4_EAGAIN;
    struct x400_spending spending = {.done = note_result, .ctx = &result};
    const int error = x400_spend_token(replay, p->a.mta, digest, &spending);

    store_run_fetches(p->a.store);
    store_complete(p->a.store);
    return error ? error : result;
}

static void test_only_what_is_stored_leaves_the_memory(void **state)
{
    struct pair *p = pair_of("", "");
    struct x400_used_tokens *replay = NULL;

    (void)state;
    for (unsigned n = 0; n < X400_RECENT_TOKENS; n++)
        assert_int_equal(spend(&replay, p, n), X4_OK);
    assert_int_equal(spend(&replay, p, X400_RECENT_TOKENS), X4_EBUSY);
    assert_int_equal(spend(&replay, p, 0), X4_EEXIST);
    pair_settle(p);
    for (unsigned n = 0; n < X400_RECENT_TOKENS; n++)
        assert_int_equal(spend(&replay, p, X400_RECENT_TOKENS + n), X4_OK);
    pair_settle(p);
    pair_advance(p, 2 * 3600 * 1000);
    assert_int_equal(spend(&replay, p, 0), X4_EEXIST);
    x400_used_tokens_free(&replay);
    pair_free(&p);
}

static void test_a_token_counts_while_it_is_looked_up_and_if_its_caller_leaves(void **state)
{
    const uint8_t digest[TLS_DIGEST] = {7};
    struct pair *p = pair_of("", "");
    struct x400_used_tokens *replay = NULL;
    int result = X4_EAGAIN;
    struct x400_spending first = {.done = note_result, .ctx = &result};

    (void)state;
    assert_int_equal(x400_spend_token(&replay, p->a.mta, digest, &first), X4_OK);
    x400_cancel_spending(&first);
    assert_int_equal(spend(&replay, p, 7), X4_EEXIST);
    assert_int_equal(result, X4_EAGAIN);
    x400_used_tokens_free(&replay); /* with the commit under way */
    pair_settle(p);
    assert_int_equal(spend(&replay, p, 7), X4_EEXIST);
    x400_used_tokens_free(&replay);
    pair_free(&p);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_only_what_is_stored_leaves_the_memory),
        cmocka_unit_test(test_a_token_counts_while_it_is_looked_up_and_if_its_caller_leaves),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
