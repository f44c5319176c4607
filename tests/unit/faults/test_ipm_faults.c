/* SPDX-License-Identifier: Apache-2.0 */
/* A content is never written or opened with something missing because memory ran out. */
#include "base/error.h"
#include "faults.h"
#include "ipm/open/open.h"
#include "ipm/write/write.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

static int write_and_open(struct arena *arena)
{
    static const char *const field = "Keywords: x";
    const struct ipm_message inner = {.this_ipm.local = "2", .subject = "plain"};
    const struct ipm_new_part parts[] = {
        {.kind = IPM_PART_TEXT, .data = SLICE_LIT("Мир")},
        {.kind = IPM_PART_FILE,
         .name = "a",
         .application = "1.2.3",
         .description = "b",
         .content_id.local = "c",
         .fields = {&field, 1}},
        {.kind = IPM_PART_OTHER, .oid = "1.2.3"},
        {.kind = IPM_PART_MESSAGE, .message = &inner},
    };
    const struct ipm_message m = {.this_ipm.local = "1",
                                  .subject = "Мир",
                                  .extensions.fields = {&field, 1},
                                  .parts = parts,
                                  .part_count = 4};
    struct ipm_written written;
    struct ipm_opened opened;
    int error = ipm_write(&m, arena, &written);

    if (!error)
        error = ipm_open(&written.content, arena, &opened);
    return error ? error : ipm_open(&opened.parts[3].data, arena, &opened);
}

static void each_failure_is_reported(void **state)
{
    bool failed = true;

    (void)state;
    for (unsigned n = 1; failed; n++) {
        struct arena arena;
        int error;

        arena_init(&arena, 1024 * 1024);
        fault_at(n);
        error = write_and_open(&arena);
        failed = fault_happened();
        arena_free(&arena);
        assert_int_equal(error, failed ? X4_ENOMEM : X4_OK);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(each_failure_is_reported)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
