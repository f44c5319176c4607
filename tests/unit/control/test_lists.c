/* SPDX-License-Identifier: Apache-2.0 */
/* Messages to thousands. Lists are made in pieces, between which others have their turn: one such
 * message is a piece. */
#include "control/internal.h"

#include "base/limits.h"
#include "fixture.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

enum { RECIPIENTS = 2000, FEW = 3 };

/* ---- the linker puts this in the place of the API's -------------------------------------------
 */

static struct admin_pieces list;

void __wrap_admin_reply_pieces(struct admin_reply *reply, const struct admin_pieces *pieces);

void __wrap_admin_reply_pieces(struct admin_reply *reply, const struct admin_pieces *pieces)
{
    (void)reply;
    list = *pieces;
}

const char *__wrap_admin_reply_user(const struct admin_reply *reply);
const char *__wrap_admin_reply_key(const struct admin_reply *reply);

const char *__wrap_admin_reply_key(const struct admin_reply *reply)
{
    (void)reply;
    return NULL;
}

const char *__wrap_admin_reply_user(const struct admin_reply *reply)
{
    (void)reply;
    return "root";
}

void __wrap_admin_reply_error(struct admin_reply *reply, int error, const char *format, ...);

void __wrap_admin_reply_error(struct admin_reply *reply, int error, const char *format, ...)
{
    (void)reply;
    (void)format;
    assert_int_equal(error, 0);
}

/* A message from Bob to count people, of whom only the first, Jim, is ours to deliver to. */
static void deliver(struct bench *b, size_t count)
{
    static const uint8_t not_ours[] = {0};
    const struct letter letter = {.originator = BOB, .recipients = {JIM}};
    struct mts_apdu *apdu = bench_decode(b, bench_foreign(b, &letter, SLICE_LIT("content")));
    struct mts_envelope *env = &apdu->message.envelope;
    struct mts_recipient *all = arena_array(&b->arena, count, sizeof(*all));
    struct buf out;

    assert_non_null(all);
    for (size_t i = 0; i < count; i++) {
        all[i] = *BER_ITEM(env->recipients, struct mts_recipient, 0);
        all[i].raw = SLICE_NONE;
        all[i].number = (int64_t)i + 1;
        if (i > 0)
            all[i].indicators = (struct ber_bits){.octets = slice_make(not_ours, 1)};
    }
    env->recipients = (struct ber_list){.items = all, .count = count};
    env->raw = apdu->message.raw = apdu->raw = SLICE_NONE;
    buf_init(&out, LIMIT_ENVELOPE);
    assert_int_equal(ber_encode(&ber_type_mts_apdu, apdu, &out, NULL), 0);
    assert_int_equal(bench_receive(b, TO_PARIS, buf_view(&out)), 0);
    buf_free(&out);
}

/* Makes the whole list; how many pieces it took. */
static size_t make_list(struct bench *b, size_t entries)
{
    const struct control_params params = {.mta = b->mta};
    struct control *c = control_new(&params);
    const struct admin_range all = {.after = 0};
    size_t pieces = 1;
    struct buf out;
    json_t *made;

    buf_init(&out, 1 << 20);
    control_mailbox_entries(c, BOX_JIM, &all, NULL);
    for (; list.more(list.ctx, &out); pieces++)
        ;
    list.done(list.ctx);
    made = json_loadb((const char *)out.p, out.len, 0, NULL);
    assert_int_equal(json_array_size(made), entries);
    json_decref(made);
    buf_free(&out);
    control_free(&c);
    return pieces;
}

static void a_message_to_thousands_is_a_piece(void **state)
{
    struct bench *b = *state;

    for (int i = 0; i < FEW; i++)
        deliver(b, 1);
    assert_int_equal(make_list(b, FEW), 1);
    for (int i = 0; i < FEW; i++)
        deliver(b, RECIPIENTS);
    assert_int_equal(make_list(b, 2 * FEW), FEW + 1); /* then it shows that there are no more */
}

/* X.411 has room for 32767, and so has the API. */
static void a_message_can_be_to_all_whom_x411_allows(void **state)
{
    struct bench *b = *state;
    const struct control_params params = {.mta = b->mta};
    struct control *c = control_new(&params);
    json_t *recipients = json_array();
    json_t *envelope = json_pack("{s:s, s:o}", "originator", ANN, "recipients", recipients);
    void *submission;

    for (int i = 0; i < MTS_UB_RECIPIENTS; i++)
        json_array_append_new(
            recipients,
            json_pack("{s:o}", "address",
                      json_sprintf("/G=Somebody/S=Number %d/O=Berlin/PRMD=BIER/ADMD= /C=DE/", i)));
    submission = control_submit_begin(c, envelope, NULL);
    assert_non_null(submission);
    control_submit_abandon(c, submission);
    json_decref(envelope);
    control_free(&c);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(a_message_to_thousands_is_a_piece, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(a_message_can_be_to_all_whom_x411_allows, bench_setup,
                                        bench_teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
