/* SPDX-License-Identifier: Apache-2.0 */
/* Sorted sets against a plain array, and how little a change of a large one touches. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/error.h"
#include "base/sorted.h"

#include <stdlib.h>
#include <string.h>

enum { KEYS = 3000, ROUNDS = 400, LARGE = 100000, BIT = 1 };

struct thing {
    int key;
    int refs;
};

static size_t compared, taken;

static int compare(const void *a, const void *b)
{
    const struct thing *x = a, *y = b;

    compared++;
    return (x->key > y->key) - (x->key < y->key);
}

static void take(void *item)
{
    taken++;
    ((struct thing *)item)->refs++;
}

static void drop(void *item)
{
    ((struct thing *)item)->refs--;
}

static unsigned is_odd(const void *item)
{
    return ((const struct thing *)item)->key & BIT;
}

static const struct sorted_kind kind = {compare, take, drop, is_odd};

static int change(const struct sorted *from, const struct sorted_change *all, size_t count,
                  struct sorted *out)
{
    struct buf changes;

    buf_init(&changes, SIZE_MAX / 2);
    for (size_t i = 0; i < count; i++)
        sorted_note(&changes, all[i].item, all[i].gone);
    return sorted_change(from, &changes, out);
}

/* The set has the things that present names, in order, and finds those of one mark. */
static void check(const struct sorted *set, struct thing *const present[KEYS])
{
    struct sorted_at at = {.page = 0}, odd = at;
    size_t count = 0;

    for (int key = 0; key < KEYS; key++) {
        struct sorted_at found;

        assert_int_equal(sorted_find(set, &(struct thing){.key = key}, compare, &found),
                         present[key] != NULL);
        if (!present[key])
            continue;
        count++;
        assert_ptr_equal(sorted_get(set, found), present[key]);
        if (is_odd(present[key])) {
            assert_ptr_equal(sorted_skip(set, &odd, BIT), present[key]);
            sorted_step(set, &odd);
        }
    }
    assert_null(sorted_skip(set, &odd, BIT));
    assert_int_equal(set->count, count);
    for (struct thing *last = NULL, *t; (t = sorted_get(set, at)); last = t) {
        assert_true(!last || last->key < t->key);
        at.index++;
        if (at.index == set->page[at.page]->count)
            at = (struct sorted_at){.page = at.page + 1};
        count--;
    }
    assert_int_equal(count, 0);
}

struct expected {
    struct thing *const *before;
    struct thing *const *after;
    int next; /* the first key that has not been told of */
};

static void told(void *ctx, void *before, void *after)
{
    struct expected *e = ctx;
    const struct thing *t = before ? before : after;

    while (e->next < t->key) {
        assert_ptr_equal(e->before[e->next], e->after[e->next]);
        e->next++;
    }
    assert_ptr_equal(e->before[t->key], before);
    assert_ptr_equal(e->after[t->key], after);
    assert_ptr_not_equal(before, after);
    e->next++;
}

static void changes_do_what_they_would_do_to_an_array(void **state)
{
    static struct thing things[2][KEYS];
    static struct thing *present[KEYS], *next[KEYS];
    static struct sorted_change changes[KEYS];
    struct sorted set = {.kind = &kind};

    (void)state;
    srandom(4711);
    for (int i = 0; i < 2 * KEYS; i++)
        things[i / KEYS][i % KEYS].key = i % KEYS;
    for (int round = 0; round < ROUNDS; round++) {
        const int one_in = 1 << random() % 12;
        struct expected expected = {present, next, 0};
        struct sorted after;
        size_t count = 0;

        memcpy(next, present, sizeof(next));
        for (int key = 0; key < KEYS; key++) {
            struct thing *t = &things[random() % 2][key];
            const bool gone = random() % 3 == 0;

            if (random() % one_in)
                continue;
            changes[count++] = (struct sorted_change){.item = t, .gone = gone};
            next[key] = gone ? NULL : t;
        }
        assert_int_equal(change(&set, changes, count, &after), X4_OK);
        check(&after, next);
        check(&set, present);
        sorted_compare(&set, &after, 0, told, &expected);
        while (expected.next < KEYS) {
            assert_ptr_equal(present[expected.next], next[expected.next]);
            expected.next++;
        }
        sorted_free(&set);
        set = after;
        memcpy(present, next, sizeof(next));
    }
    sorted_free(&set);
    for (int i = 0; i < 2 * KEYS; i++)
        assert_int_equal(things[i / KEYS][i % KEYS].refs, 0);
}

static void nothing(void *ctx, void *before, void *after)
{
    (void)before;
    (void)after;
    ++*(int *)ctx;
}

/* Steps are counted, not seconds. */
static void a_change_of_one_in_many_touches_few(void **state)
{
    struct thing *things = calloc(LARGE + 1, sizeof(*things));
    struct sorted_change *all = calloc(LARGE, sizeof(*all));
    struct sorted empty = {.kind = &kind}, large, after;
    int differences = 0;

    (void)state;
    assert_true(things && all);
    for (int i = 0; i < LARGE; i++) {
        things[i].key = i;
        all[i] = (struct sorted_change){.item = &things[i]};
    }
    things[LARGE].key = LARGE / 3;
    assert_int_equal(change(&empty, all, LARGE, &large), X4_OK);
    compared = taken = 0;
    assert_int_equal(change(&large, &(struct sorted_change){.item = &things[LARGE]}, 1, &after),
                     X4_OK);
    sorted_compare(&large, &after, 0, nothing, &differences);
    assert_int_equal(differences, 1);
    assert_in_range(compared, 1, 3 * SORTED_PAGE);
    assert_in_range(taken, 1, SORTED_PAGE + 1);
    sorted_free(&after);
    sorted_free(&large);
    free(all);
    free(things);
}

static void a_mark_that_no_item_has_is_skipped_without_reading_pages(void **state)
{
    struct thing even = {.key = 2}, odd = {.key = 3};
    const struct sorted_change both[] = {{.item = &even}, {.item = &odd}};
    struct sorted empty = {.kind = &kind}, with, without, unreadable;
    struct sorted_at at = {.page = 0};

    (void)state;
    assert_int_equal(change(&empty, both, 2, &with), X4_OK);
    assert_int_equal(change(&with, &(struct sorted_change){&odd, .gone = true}, 1, &without),
                     X4_OK);
    unreadable = without;
    unreadable.page = NULL;
    assert_null(sorted_skip(&unreadable, &at, BIT));
    assert_int_equal(at.page, without.page_count);
    assert_ptr_equal(sorted_skip(&with, &(struct sorted_at){.page = 0}, BIT), &odd);
    sorted_free(&without);
    sorted_free(&with);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(changes_do_what_they_would_do_to_an_array),
        cmocka_unit_test(a_change_of_one_in_many_touches_few),
        cmocka_unit_test(a_mark_that_no_item_has_is_skipped_without_reading_pages),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
