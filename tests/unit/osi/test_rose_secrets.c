/* SPDX-License-Identifier: Apache-2.0 */
/* No password stays in the memory that an association holds or gives back. The linker leads the
 * allocator's functions through this file, which so knows every block. */
#include "rose_side.h"

#include <stdlib.h>

#define PASSWORD    "open sesame"
#define CREDENTIALS SLICE_LIT("\x31\x0d\x16\x0b" PASSWORD)

enum { BLOCKS = 128 };

void *__real_calloc(size_t count, size_t size);
void __real_free(void *p);
void *__wrap_calloc(size_t count, size_t size);
void *__wrap_malloc(size_t size);
void *__wrap_realloc(void *p, size_t size);
void __wrap_free(void *p);

static struct slice blocks[BLOCKS];

static struct slice *block_at(const void *p)
{
    for (size_t i = 0; i < BLOCKS; i++) {
        if (blocks[i].p == p)
            return &blocks[i];
    }
    abort();
}

static bool has_password(struct slice block)
{
    return block.len && slice_find(block, SLICE_LIT(PASSWORD));
}

void *__wrap_calloc(size_t count, size_t size)
{
    void *p = __real_calloc(count, size);

    *block_at(NULL) = slice_make(p, count * size);
    return p;
}

void *__wrap_malloc(size_t size)
{
    return __wrap_calloc(1, size);
}

void __wrap_free(void *p)
{
    assert_false(has_password(*block_at(p)));
    *block_at(p) = SLICE_NONE;
    __real_free(p);
}

void *__wrap_realloc(void *p, size_t size)
{
    void *moved = __wrap_malloc(size);

    if (p)
        memcpy(moved, p, slice_sub(*block_at(p), 0, size).len);
    __wrap_free(p);
    return moved;
}

/* The password must arrive, and be nowhere else. */
static void carry(struct side *from, struct side *to, size_t piece)
{
    for (unsigned turn = 0; turn < 4; turn++) {
        struct side *sender = turn % 2 ? to : from;

        side_run(sender);
        for (struct slice rest = rose_output(sender->r); rest.len; rest = slice_from(rest, piece))
            side_input(turn % 2 ? from : to, slice_sub(rest, 0, piece));
        side_drop_output(sender);
    }
    assert_true(has_password(buf_view(&to->value)));
    buf_wipe(&to->value);
    for (size_t i = 0; i < BLOCKS; i++)
        assert_false(has_password(blocks[i]));
}

static void test_bind_and_change_of_password(void **state)
{
    static const unsigned tpdu_and_piece[][2] = {{0, 4096}, {0, 1}, {128, 4096}, {128, 50}};

    (void)state;
    for (size_t i = 0; i < sizeof(tpdu_and_piece) / sizeof(tpdu_and_piece[0]); i++) {
        const size_t piece = tpdu_and_piece[i][1];
        struct side user, mta;

        side_init(&user, (struct rose_params){.initiator = true, .max_tpdu = tpdu_and_piece[i][0]});
        side_init(&mta, (struct rose_params){.initiator = false});
        rose_bind(user.r, CREDENTIALS);
        carry(&user, &mta, piece);
        rose_accept(mta.r, CREDENTIALS);
        carry(&mta, &user, piece);
        rose_invoke(user.r, &p3_change_credentials, CREDENTIALS, NULL);
        carry(&user, &mta, piece);
        side_free(&user);
        side_free(&mta);
    }
}

/* The association ends before the bind has left, before all of it has come, or while it is read. */
static void test_association_that_ends_early(void **state)
{
    (void)state;
    for (unsigned stage = 0; stage < 3; stage++) {
        struct side user, mta;

        side_init(&user, (struct rose_params){.initiator = true});
        side_init(&mta, (struct rose_params){.contexts = {&ms_access}});
        rose_bind(user.r, SLICE_LIT("\x31\x0f\x16\x0b" PASSWORD "\x05\x00"));
        if (stage > 0) {
            side_input(&mta, rose_output(user.r));
            side_drop_output(&user);
            side_input(&user, rose_output(mta.r));
            side_input(&mta,
                       slice_sub(rose_output(user.r), 0, rose_output(user.r).len - (stage == 1)));
        }
        side_told(&mta, stage == 2 ? "REFUSED;" : "");
        side_free(&user);
        side_free(&mta);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_bind_and_change_of_password),
        cmocka_unit_test(test_association_that_ends_early),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
