/* SPDX-License-Identifier: Apache-2.0 */
/* A bind token counts once, however many there are and however far the disk is behind. */
#include "base/error.h"
#include "connector/x400/replay.h"
#include "pair.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>
#include <stdlib.h>

static int spend(struct x400_replay **replay, struct pair *p, unsigned n)
{
    const uint8_t digest[TLS_DIGEST] = {(uint8_t)n, (uint8_t)(n >> 8)};

    return x400_spend_token(replay, p->a.mta, digest);
}

static void test_only_what_is_stored_leaves_the_memory(void **state)
{
    struct pair *p = pair_of("", "");
    struct x400_replay *replay = NULL;

    (void)state;
    for (unsigned n = 0; n < X400_RECENT_TOKENS; n++)
        assert_int_equal(spend(&replay, p, n), X4_OK);
    assert_int_equal(spend(&replay, p, X400_RECENT_TOKENS), X4_EBUSY);
    assert_int_equal(spend(&replay, p, 0), X4_EEXIST);
    pair_settle(p);
    assert_int_equal(spend(&replay, p, X400_RECENT_TOKENS), X4_OK);
    pair_advance(p, 2 * 3600 * 1000);
    assert_int_equal(spend(&replay, p, 0), X4_EEXIST);
    free(replay);
    pair_free(&p);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_only_what_is_stored_leaves_the_memory),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
