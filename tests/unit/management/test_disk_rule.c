/* SPDX-License-Identifier: Apache-2.0 */
/* Tests the disk warning with sizes that no test host has. */
#include "../connector/pair.h"
#include "management/attention/rules/rules.h"
#include "management/common/context.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#define GIB (INT64_C(1024) * MIB)

static int64_t capacity, free_space, stranded;
static char text[400];

int64_t __wrap_store_capacity(struct store *store);
int64_t __wrap_store_free_space(struct store *store);
int64_t __wrap_store_stranded_space(struct store *store);

int64_t __wrap_store_capacity(struct store *store)
{
    (void)store;
    return capacity;
}

int64_t __wrap_store_free_space(struct store *store)
{
    (void)store;
    return free_space;
}

int64_t __wrap_store_stranded_space(struct store *store)
{
    (void)store;
    return stranded;
}

static bool warns(const char *server, int64_t total, int64_t left)
{
    struct finding finding = {.rule = NULL};
    struct control control = {.admin = NULL};
    struct arena arena;
    struct pair *pair;
    bool applies;

    capacity = total;
    free_space = left;
    pair = pair_new(&(struct pair_options){.a_server = server});
    control.p.mta = pair->a.mta;
    arena_init(&arena, MIB);
    applies = disk_fills(&(struct subject){.c = &control, .arena = &arena}, &finding);
    snprintf(text, sizeof(text), "%s", applies ? finding.text : "");
    arena_free(&arena);
    pair_free(&pair);
    return applies && !finding.is_explained && !finding.is_recovering;
}

static void only_the_default_share_is_capped(void **state)
{
    (void)state;
    unsetenv("X400_IGNORE_DISK_SIZE");
    assert_false(warns("", 20000 * GIB, 51 * GIB));
    assert_true(warns("", 20000 * GIB, 49 * GIB));
    assert_true(warns("disk-alarm: 10", 20000 * GIB, 1999 * GIB));
    assert_false(warns("disk-alarm: 10", 0, INT64_MAX));
}

static void tests_can_ignore_the_default_share(void **state)
{
    (void)state;
    setenv("X400_IGNORE_DISK_SIZE", "1", 1);
    assert_false(warns("", 500 * GIB, GIB));
    assert_true(warns("", 500 * GIB, INT64_C(19) * MIB));
}

static void space_that_cannot_be_returned_does_not_count_as_free(void **state)
{
    (void)state;
    assert_true(warns("", GIB, 15 * MIB));
    assert_null(strstr(text, "--compact"));
    stranded = 900 * MIB;
    assert_true(warns("", GIB, 2 * MIB));
    assert_non_null(strstr(text, "2 MiB left. The store's files contain 900 MiB"));
    assert_non_null(strstr(text, "--compact"));
    stranded = 0;
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_the_default_share_is_capped),
        cmocka_unit_test(space_that_cannot_be_returned_does_not_count_as_free),
        cmocka_unit_test(tests_can_ignore_the_default_share),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
