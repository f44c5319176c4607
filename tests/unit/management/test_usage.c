/* SPDX-License-Identifier: Apache-2.0 */
/* When the objects in the store are counted. The linker supplies them. */
#include "management/storage/disk_usage.h"

#include "base/error.h"
#include "fixture.h"
#include "management/common/context.h"
#include "management/common/task.h"
#include "store/inspect.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

static int64_t objects;

typeof(store_scan_objects) __wrap_store_scan_objects;

int __wrap_store_scan_objects(struct store *store, int64_t after, store_object_summary_fn *each,
                              void *ctx)
{
    (void)store;
    while (after < objects && each(ctx, &(struct store_object_summary){.object_id = ++after}))
        ;
    return X4_OK;
}

static bool is_counted(struct bench *b, const struct disk_usage *disk_usage)
{
    json_t *disk = json_object();
    bool is;

    bench_advance(b, 100);
    disk_usage_describe(disk_usage, disk);
    assert_null(json_object_get(disk, "counting"));
    is = json_object_get(disk, "used") != NULL;
    json_decref(disk);
    return is;
}

static void few_objects_are_counted_unasked(void **state)
{
    struct bench *b = bench_new("");
    struct control c = {.p.mta = b->mta};
    struct disk_usage *disk_usage = disk_usage_new(&c);

    (void)state;
    objects = 3;
    disk_usage_keep_fresh(disk_usage);
    assert_true(is_counted(b, disk_usage));
    task_free(disk_usage);
    bench_free(&b);
}

static void many_are_counted_only_for_who_asks(void **state)
{
    struct bench *b = bench_new("");
    struct control c = {.p.mta = b->mta};
    struct disk_usage *disk_usage = disk_usage_new(&c);

    (void)state;
    objects = 1000;
    disk_usage_keep_fresh(disk_usage);
    assert_false(is_counted(b, disk_usage));
    disk_usage_refresh(disk_usage);
    assert_true(is_counted(b, disk_usage));
    task_free(disk_usage);

    disk_usage = disk_usage_new(&c);
    disk_usage_keep_fresh(disk_usage);
    disk_usage_refresh(disk_usage); /* while the first portion is read */
    assert_true(is_counted(b, disk_usage));
    task_free(disk_usage);
    bench_free(&b);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(few_objects_are_counted_unasked),
        cmocka_unit_test(many_are_counted_only_for_who_asks),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
