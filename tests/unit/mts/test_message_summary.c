/* SPDX-License-Identifier: Apache-2.0 */
/* The summary of a message: lists, nested lists, redirections and circles.
 * tests/system/messages/test_outcomes.py compares what the programs show. */
#include "mts/message_summary.h"

#include "base/error.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

enum { ROWS_MAX = 8 };

/* The first letter of a row is the result: Pending, Sent, Delivered, Failed, or M for a partner's
 * list with a failed member. L is a local list, C one that has confirmed its delivery, and R a
 * redirection; digits name the members or the target, and "+" stands for shared members. */
static const struct example {
    size_t specified;
    const char *rows[ROWS_MAX];
    const char *first, *message;
    size_t failures;
} examples[] = {
    {1, {"P"}, "pending", "pending"},
    {1, {"M"}, "member-failed", "member-failed"},
    {2, {"D", "S"}, "delivered", "sent"},
    {2, {"D", "F"}, "delivered", "member-failed", 1},
    {2, {"F", "P"}, "not-delivered", "pending", 1},
    {2, {"F", "F"}, "not-delivered", "not-delivered", 2},
    {1, {"C12", "D", "P"}, "pending", "pending"},
    {1, {"C12", "D", "S"}, "delivered", "delivered"},
    {1, {"L12", "D", "S"}, "sent", "sent"},
    {1, {"L12", "S", "F"}, "member-failed", "member-failed", 1},
    {1, {"L12", "F", "F"}, "not-delivered", "not-delivered", 2},
    {1, {"L12", "F", "L3", "F"}, "not-delivered", "not-delivered", 2},
    {1, {"L12", "F", "L3", "D"}, "member-failed", "member-failed", 1},
    {1, {"L1", "M"}, "member-failed", "member-failed"},
    {1, {"L"}, "not-delivered", "not-delivered"},
    {1, {"R1", "L2", "R3", "P"}, "pending", "pending"},
    {1, {"L12", "R0", "D"}, "delivered", "delivered"},
    {2, {"L2+", "D", "F"}, "member-failed", "member-failed", 1},
    {2, {"L+", "P"}, "pending", "pending"},
    {2, {"L+", "F"}, "not-delivered", "not-delivered", 1},
    {2, {"L2", "D", "F"}, "not-delivered", "member-failed", 1},
};

static enum mts_result result_of(char letter)
{
    switch (letter) {
    case 'S': return MTS_RESULT_RELAYED;
    case 'F': return MTS_RESULT_FAILED;
    case 'P':
    case 'R': return MTS_RESULT_PENDING;
    default: return MTS_RESULT_DELIVERED;
    }
}

static void check(const struct example *e, struct arena *arena)
{
    struct mts_recipient_outcome recipients[ROWS_MAX];
    struct mts_message_evidence message = {recipients, .has_all_recipients = true};
    struct mts_expansion lists[ROWS_MAX];
    size_t members[ROWS_MAX][ROWS_MAX], list_count = 0;
    struct mts_message_summary summary;

    for (size_t i = 0; e->rows[i]; i++) {
        const char *row = e->rows[i];
        const size_t count = strspn(row + 1, "0123456789");

        for (size_t k = 0; k < count; k++)
            members[i][k] = (size_t)(row[k + 1] - '0');
        recipients[message.recipient_count++] = (struct mts_recipient_outcome){
            .role = i < e->specified ? MTS_ROLE_SPECIFIED : MTS_ROLE_DERIVED,
            .redirected_to = *row == 'R' ? (size_t)(row[1] - '0') : MTS_NO_RECIPIENT,
            .result = result_of(*row),
            .has_failed_member = *row == 'M'};
        if (*row == 'L' || *row == 'C')
            lists[list_count++] =
                (struct mts_expansion){i, members[i], count, strchr(row, '+') != NULL, *row == 'C'};
    }
    assert_int_equal(mts_summarize(&message, lists, list_count, arena, &summary), X4_OK);
    assert_string_equal(mts_state_name(summary.recipients[0].state), e->first);
    assert_string_equal(mts_state_name(summary.state), e->message);
    assert_int_equal(summary.failure_count, e->failures);
}

static void recipients_are_summarised_as_they_were_sent(void **state)
{
    struct arena arena;

    (void)state;
    arena_init(&arena, (size_t)1 << 20);
    for (size_t i = 0; i < sizeof(examples) / sizeof(*examples); i++)
        check(&examples[i], &arena);
    arena_free(&arena);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(recipients_are_summarised_as_they_were_sent),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
