/* SPDX-License-Identifier: Apache-2.0 */
/* What the tests of contents as sources share. */
#pragma once

#include "base/error.h"
#include "ipm/open/open.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))
#define S            SLICE_LIT
#define TEST(name)   cmocka_unit_test_setup_teardown(name, set_up, tear_down)
/* A constructed TLV of indefinite length, as a string literal */
#define TLV(tag, contents) tag "\x80" contents "\0\0"

static struct arena arena;

static inline int set_up(void **state)
{
    (void)state;
    arena_init(&arena, 32 * 1024 * 1024);
    return 0;
}

static inline int tear_down(void **state)
{
    (void)state;
    arena_free(&arena);
    return 0;
}

static inline struct slice all_of(const struct ipm_source *source)
{
    struct slice octets = SLICE_NONE;

    assert_int_equal(ipm_source_load(source, SIZE_MAX, &arena, &octets), X4_OK);
    return octets;
}

static inline void assert_same(struct slice found, struct slice expected)
{
    assert_int_equal(found.len, expected.len);
    assert_memory_equal(found.p, expected.p, expected.len);
}

static inline struct ipm_opened opened(struct ipm_source content)
{
    struct ipm_opened out;

    assert_int_equal(ipm_open(&content, &arena, &out), X4_OK);
    return out;
}

/* before, middle so many times, after */
static inline struct ipm_source joined(struct slice before, struct slice middle, size_t times,
                                       struct slice after)
{
    struct ipm_source source;
    struct buf all;

    buf_init(&all, arena.max);
    buf_slice(&all, before);
    while (times--)
        buf_slice(&all, middle);
    buf_slice(&all, after);
    assert_int_equal(ipm_source_borrow(arena_dup(&arena, buf_view(&all)), &arena, &source), X4_OK);
    buf_free(&all);
    return source;
}

/* The smallest message with so many of this body part */
static inline struct ipm_source message_of(struct slice part, size_t times)
{
    return joined(S("\xa0\x80\x31\x05\x6b\x03\x13\x01i\x30\x80"), part, times, S("\0\0\0\0"));
}
