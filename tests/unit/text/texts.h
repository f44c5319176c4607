/* SPDX-License-Identifier: Apache-2.0 */
/* What the tests of decoding and spelling share. */
#pragma once

#include "text/decoder.h"
#include "text/spelling.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))
#define S            SLICE_LIT
#define TEST(name)   cmocka_unit_test_setup_teardown(name, set_up, tear_down)

static struct buf given, made, again;
static uint64_t seed;

static inline int set_up(void **state)
{
    (void)state;
    buf_init(&given, 1 << 20);
    buf_init(&made, 1 << 20);
    buf_init(&again, 1 << 20);
    seed = 400;
    return 0;
}

static inline int tear_down(void **state)
{
    (void)state;
    buf_free(&given);
    buf_free(&made);
    buf_free(&again);
    return 0;
}

static inline uint32_t below(size_t limit)
{
    seed = seed * 6364136223846793005u + 1442695040888963407u;
    return (uint32_t)((seed >> 33) % limit);
}

static inline void assert_holds(const struct buf *b, struct slice expected, const char *what)
{
    if (b->error || !slice_eq(buf_view(b), expected))
        fail_msg("%s: \"%.*s\", not \"%.*s\"", what, SLICE_ARG(buf_view(b)), SLICE_ARG(expected));
}

/* Decodes into made, and checks that blocks of random lengths give the same. */
static inline struct text_report decode(struct text_decoder d, struct slice in)
{
    struct text_report whole;

    buf_reset(&made);
    whole = text_decoder_run(d, in, &made);
    do {
        struct slice rest = in;

        buf_reset(&again);
        do {
            const struct slice block = slice_sub(rest, 0, below(12));

            rest = slice_from(rest, block.len);
            text_decoder_feed(&d, block, rest.len > 0, &again);
        } while (rest.len);
    } while (text_decoder_reconsider(&d));
    assert_holds(&again, buf_view(&made), "in blocks");
    assert_string_equal(d.report.charset, whole.charset);
    assert_int_equal(d.report.lost, whole.lost);
    assert_int_equal(d.report.basis, whole.basis);
    assert_true(utf8_valid(buf_view(&made)));
    assert_true(made.len <= 3 * in.len);
    return whole;
}
