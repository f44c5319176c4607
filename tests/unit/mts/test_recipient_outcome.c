/* SPDX-License-Identifier: Apache-2.0 */
/* Each case gives its reports to mts_compute_outcomes() in every order. */
#include "base/error.h"
#include "base/units.h"
#include "mts/recipient_outcome.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#define AT(user) "/" user "/O=Werk/PRMD=PEER/ADMD= /C=DE/"
#define ANN      AT("S=Ann")
#define BOB      AT("S=Bob")
#define TEAM     AT("S=Team")
#define ONE      AT("S=One")
#define TWO      AT("S=Two")

#define PENDING   MTS_RESULT_PENDING
#define RELAYED   MTS_RESULT_RELAYED
#define STOPPED   MTS_RESULT_STOPPED
#define HANDED    MTS_RESULT_HANDED_OVER
#define ABANDONED MTS_RESULT_ABANDONED
#define FAILED    MTS_RESULT_FAILED
#define DELIVERED MTS_RESULT_DELIVERED

enum { RECIPIENTS = 3, REPORTS = 4 };

struct sent {
    const char *address;
    enum mts_result result;
    enum mts_recipient_role role;
    size_t redirected_to; /* the position, counted from 1 */
    int64_t number;       /* if it is not the position */
    bool was_addressed_again, was_in_doubt;
};

static const struct outcome_case {
    const char *name;
    struct sent sent[RECIPIENTS];
    struct mts_reported_result reports[REPORTS];
    /* For each recipient, including added ones. "?" marks indirect evidence, "!" a safe resend, and
     * "-" a failed member. */
    const char *expected;
    bool is_at_relay;
} cases[] = {
    {"no report", {{ANN, RELAYED}, {BOB, FAILED}}, {{0}}, "relayed failed!"},
    {"one report each",
     {{ANN, RELAYED}, {BOB, RELAYED}},
     {{DELIVERED, ANN, .number = 1}, {FAILED, BOB, .number = 2}},
     "delivered failed!"},
    {"the address outranks the number",
     {{ANN, RELAYED}, {BOB, RELAYED}},
     {{FAILED, AT("S=BOB"), .number = 1}},
     "relayed failed!"},
    {"a dropped attribute",
     {{AT("DD.ID=1/S=Ann"), RELAYED}, {AT("DD.ID=2/S=Ann"), RELAYED}},
     {{FAILED, ANN, .number = 2}},
     "relayed failed!"},
    {"an added attribute may be a member's",
     {{TEAM, RELAYED}},
     {{FAILED, AT("S=Team/OU=North"), .number = 1},
      {DELIVERED, AT("S=Team/OU=South"), .number = 1}},
     "expanded?- failed! delivered"},
    {"a delivery outranks the failure of another copy",
     {{ANN, RELAYED}},
     {{DELIVERED, ANN, .number = 1}, {FAILED, ANN, .number = 1}},
     "delivered"},
    {"a bounce outranks a handover",
     {{ANN, RELAYED}},
     {{HANDED, ANN, .number = 1}, {FAILED, ANN, .number = 1}},
     "failed!"},
    {"so does an expiry, which proves less",
     {{ANN, RELAYED}},
     {{HANDED, ANN, .number = 1}, {ABANDONED, ANN, .number = 1}},
     "abandoned"},
    {"the failure of one copy does not end the doubt about another",
     {{ANN, RELAYED}, {BOB, ABANDONED}},
     {{ABANDONED, ANN, .number = 1}, {FAILED, ANN, .number = 1}, {FAILED, BOB, .number = 2}},
     "abandoned abandoned"},
    {"an alias's target bounces after the handover of the alias",
     {{ANN, RELAYED}},
     {{HANDED, ANN, .number = 1}, {FAILED, ONE, ANN, 1}},
     "failed? failed!"},
    {"a delivery outranks an operator",
     {{ANN, STOPPED}, {BOB, STOPPED}, {ONE, ABANDONED}},
     {{DELIVERED, ANN, .number = 1}, {HANDED, BOB, .number = 2}, {DELIVERED, ONE, .number = 3}},
     "delivered handed delivered"},
    {"so does a delivery to an alias",
     {{ANN, ABANDONED}},
     {{DELIVERED, ONE, .number = 1}},
     "delivered? delivered"},
    {"also among several recipients",
     {{ANN, ABANDONED}, {BOB, STOPPED}},
     {{DELIVERED, ONE, .number = 1}, {DELIVERED, TWO, .number = 2}},
     "delivered? delivered? delivered delivered"},
    {"an alias fails",
     {{ANN, RELAYED}, {BOB, RELAYED}},
     {{FAILED, ONE, .number = 2}},
     "relayed failed? failed!"},
    {"an alias bounces after a handover, in another spelling",
     {{ANN, RELAYED}},
     {{HANDED, ONE, .number = 1}, {FAILED, AT("S=ONE"), .number = 1}},
     "failed? failed!"},
    {"the only recipient needs no number",
     {{ANN, RELAYED}},
     {{FAILED, ONE, .number = 7}},
     "failed? failed!"},
    {"but a relay does not know all recipients",
     {{ANN, RELAYED}},
     {{FAILED, ONE, .number = 7}},
     "relayed failed!",
     .is_at_relay = true},
    {"a shared number identifies nobody",
     {{ANN, RELAYED}, {BOB, RELAYED, .number = 1}},
     {{FAILED, ONE, .number = 1}},
     "relayed relayed failed!",
     .is_at_relay = true},
    {"a renumbered alias does not blame a queued recipient",
     {{ANN, PENDING}, {BOB, RELAYED}},
     {{FAILED, ONE, .number = 1}},
     "pending relayed failed!"},
    {"or hide a local failure",
     {{ANN, FAILED}, {BOB, RELAYED}},
     {{DELIVERED, ONE, .number = 1}},
     "failed! relayed delivered"},
    {"a member does not override the list",
     {{TEAM, RELAYED}},
     {{DELIVERED, TEAM, .number = 1}, {FAILED, ONE, .number = 1}},
     "delivered- failed!"},
    {"several addresses show a list",
     {{ANN, RELAYED}, {TEAM, RELAYED}},
     {{FAILED, ONE, .number = 2}, {FAILED, TWO, .number = 2}},
     "relayed expanded?- failed! failed!"},
    {"the history shows a list, whatever the number",
     {{ANN, RELAYED}, {TEAM, RELAYED}},
     {{FAILED, ONE, .number = 1, .is_about_member = true, .list = TEAM}},
     "relayed expanded?- failed!"},
    {"a member of an unknown list",
     {{ANN, RELAYED}, {TEAM, RELAYED}},
     {{FAILED, AT("G=Al/S=Team"), .number = 2, .is_about_member = true}},
     "relayed relayed failed!"},
    {"but only one recipient has left this MTA",
     {{ANN, DELIVERED}, {TEAM, RELAYED}},
     {{FAILED, ONE, .number = 1, .is_about_member = true}},
     "delivered expanded?- failed!"},
    {"unless a member of our own list has left too",
     {{ANN, MTS_RESULT_EXPANDED}, {TEAM, RELAYED}, {BOB, RELAYED, MTS_ROLE_DERIVED}},
     {{FAILED, ONE, .number = 1, .is_about_member = true}},
     "expanded relayed relayed failed!"},
    {"a failure after doubt may be about a second copy",
     {{ANN, RELAYED, .was_in_doubt = true}, {BOB, RELAYED}},
     {{FAILED, ANN, .number = 1}, {FAILED, BOB, .number = 2}},
     "failed failed!"},
    {"a failed list with a served member is not safe to resend",
     {{TEAM, RELAYED}},
     {{FAILED, TEAM, .number = 1}, {DELIVERED, ONE, .number = 1}},
     "failed delivered"},
    {"a renumbered member of our own list blames nobody else",
     {{ANN, RELAYED}, {TEAM, MTS_RESULT_EXPANDED}, {ONE, RELAYED, MTS_ROLE_DERIVED}},
     {{FAILED, ONE, .number = 1}},
     "relayed expanded failed!"},
    {"a member of our own list is redirected",
     {{TEAM, MTS_RESULT_EXPANDED}, {ONE, RELAYED, MTS_ROLE_DERIVED}},
     {{DELIVERED, TWO, ONE, 1, .is_about_member = true, .list = TEAM}},
     "expanded delivered? delivered"},
    {"a redirection with a wrong number",
     {{ANN, RELAYED}, {BOB, PENDING}},
     {{FAILED, ONE, BOB, 1}},
     "relayed failed? failed!"},
    {"a delivery after a redirection outranks the failure of another copy",
     {{ANN, FAILED}},
     {{DELIVERED, ONE, ANN, 1}},
     "delivered? delivered"},
    {"the failed copy from a list says nothing about a recipient's own",
     {{TEAM, RELAYED}, {ANN, RELAYED}},
     {{FAILED, ANN, .number = 1, .is_about_member = true, .list = TEAM}},
     "expanded?- failed"},
    {"nor does the copy from our redirection",
     {{ANN, PENDING, .redirected_to = 2}, {BOB, FAILED}},
     {{0}},
     "pending failed"},
    {"nor does a copy that came back from another MTA's list",
     {{TEAM, RELAYED}, {ANN, FAILED, .was_addressed_again = true}},
     {{0}},
     "relayed failed"},
    {"the history shows a list, even if the member is also ours",
     {{TEAM, RELAYED}, {ANN, RELAYED, MTS_ROLE_DERIVED}},
     {{FAILED, TWO, ANN, 1, .is_about_member = true, .list = TEAM}, {FAILED, ONE, .number = 1}},
     "expanded?- failed? failed! failed!"},
    {"a redirection to a similar address",
     {{AT("G=Day/S=Desk"), RELAYED}},
     {{DELIVERED, AT("S=Desk"), AT("G=Day/S=Desk"), 1}},
     "delivered? delivered"},
    {"members with the list as their intended recipient",
     {{TEAM, RELAYED}},
     {{FAILED, ONE, TEAM, 1}, {DELIVERED, TWO, TEAM, 1}},
     "expanded?- failed! delivered"},
    {"a copy is given up on its way to a deputy, who has forwarded it all the same",
     {{ANN, RELAYED}},
     {{ABANDONED, ONE, ANN, 1, .has_redirection_history = true},
      {DELIVERED, TWO, ANN, 1, .has_redirection_history = true}},
     "delivered? abandoned delivered"},
    {"a report without that history may be about a member",
     {{TEAM, RELAYED}},
     {{ABANDONED, ONE, TEAM, 1}, {DELIVERED, TWO, TEAM, 1, .has_redirection_history = true}},
     "expanded?- abandoned delivered"},
    {"a mailbox accepts one copy, and the other fails on its way to a deputy",
     {{ANN, RELAYED}},
     {{DELIVERED, ANN, NULL, 1}, {FAILED, ONE, ANN, 2, .has_redirection_history = true}},
     "delivered failed!"},
    {"without that history, the failure may be that of a member",
     {{TEAM, RELAYED}},
     {{DELIVERED, TEAM, NULL, 1}, {FAILED, ONE, TEAM, 2}},
     "delivered- failed!"},
    {"our redirection, and then an alias",
     {{ANN, PENDING, .redirected_to = 3}, {BOB, RELAYED}, {ONE, RELAYED, MTS_ROLE_DERIVED}},
     {{DELIVERED, TWO, .number = 1}},
     "pending relayed delivered? delivered"},
    {"our redirection is reported",
     {{ANN, PENDING, .redirected_to = 2}, {ONE, RELAYED, MTS_ROLE_DERIVED}},
     {{FAILED, ONE, ANN, 1}},
     "pending failed!"},
    {"a copy comes back and fails here",
     {{ANN, RELAYED}, {ONE, FAILED, MTS_ROLE_FOREIGN}},
     {{FAILED, ONE, .number = 1}},
     "failed? failed!"},
    {"a circle of redirections ends",
     {{ANN, PENDING, .redirected_to = 2}, {ONE, PENDING, MTS_ROLE_DERIVED, 1}},
     {{FAILED, ANN, .number = 1}},
     "failed pending"},
    {"addresses that cannot be read",
     {{"?", RELAYED}, {ANN, RELAYED}},
     {{FAILED, "?", .number = 2}, {DELIVERED, "??", .number = 2}},
     "failed! delivered? delivered"},
};

static void describe(const struct mts_message_evidence *m, struct buf *out)
{
    static const char *const names[] = {"pending", "relayed",   "stopped",  "handed",
                                        "failed",  "abandoned", "expanded", "delivered"};

    for (size_t i = 0; i < m->recipient_count; i++) {
        const struct mts_recipient_outcome *r = &m->recipients[i];

        buf_printf(out, "%s%s%s%s%s", i ? " " : "", names[r->result], r->is_indirect ? "?" : "",
                   r->is_resend_safe ? "!" : "", r->has_failed_member ? "-" : "");
    }
}

static void check_order(const struct outcome_case *c, const struct mts_reported_result *ordered,
                        size_t count)
{
    struct mts_recipient_outcome recipients[RECIPIENTS + REPORTS];
    struct mts_reported_result reports[REPORTS];
    struct mts_message_evidence m = {recipients, 0, reports, count, !c->is_at_relay};
    struct arena arena;
    struct buf text;

    memcpy(reports, ordered, sizeof(reports));
    for (size_t i = 0; i < RECIPIENTS && c->sent[i].address; i++) {
        const struct sent *s = &c->sent[i];
        const int64_t number = s->number ? s->number : (int64_t)i + 1;

        recipients[m.recipient_count++] = (struct mts_recipient_outcome){
            s->address,     s->role == MTS_ROLE_SPECIFIED ? number : 0,
            s->role,        s->redirected_to ? s->redirected_to - 1 : MTS_NO_RECIPIENT,
            s->result,      s->was_addressed_again,
            s->was_in_doubt};
    }
    arena_init(&arena, MIB);
    buf_init(&text, MIB);
    assert_int_equal(mts_compute_outcomes(&m, &arena), X4_OK);
    describe(&m, &text);
    if (strcmp(buf_cstr(&text), c->expected) != 0)
        fail_msg("%s: expected '%s', but got '%s'", c->name, c->expected, buf_cstr(&text));
    buf_free(&text);
    arena_free(&arena);
}

static void check_permutations(const struct outcome_case *c, struct mts_reported_result *reports,
                               size_t fixed, size_t count)
{
    if (fixed == count)
        check_order(c, reports, count);
    for (size_t i = fixed; i < count; i++) {
        struct mts_reported_result swapped[REPORTS];

        memcpy(swapped, reports, sizeof(swapped));
        swapped[fixed] = reports[i];
        swapped[i] = reports[fixed];
        check_permutations(c, swapped, fixed + 1, count);
    }
}

static void the_outcome_does_not_depend_on_the_order_or_on_repetitions(void **state)
{
    (void)state;
    for (const struct outcome_case *c = cases; c < cases + sizeof(cases) / sizeof(*cases); c++) {
        struct mts_reported_result reports[REPORTS];
        size_t count = 0;

        memcpy(reports, c->reports, sizeof(reports));
        while (reports[count].address)
            count++;
        check_permutations(c, reports, 0, count);
        reports[count] = reports[0];
        if (count)
            check_permutations(c, reports, 0, count + 1);
    }
}

static void a_failed_transfer_does_not_prove_that_nothing_arrived(void **state)
{
    (void)state;
    assert_int_equal(mts_result_of_failure("transfer-failure", NULL), ABANDONED);
    assert_int_equal(mts_result_of_failure("unable-to-transfer", "maximum-time-expired"),
                     ABANDONED);
    assert_int_equal(mts_result_of_failure("unable-to-transfer", "loop-detected"), ABANDONED);
    assert_int_equal(mts_result_of_failure("unable-to-transfer", "unrecognised-OR-name"), FAILED);
    assert_int_equal(mts_result_of_failure(NULL, NULL), FAILED);
}

/* Every report has another spelling and a wrong number, so each one needs the index. */
static void the_largest_message_is_matched_or_runs_out_of_memory(void **state)
{
    enum { COUNT = 32767 };
    struct mts_message_evidence m = {.report_count = COUNT, .has_all_recipients = true};
    struct arena arena, small;

    (void)state;
    arena_init(&arena, (size_t)64 * MIB);
    m.recipients = arena_array(&arena, (size_t)2 * COUNT, sizeof(*m.recipients));
    m.reports = arena_array(&arena, COUNT, sizeof(*m.reports));
    for (int i = 0; i < COUNT; i++) {
        m.recipients[m.recipient_count++] =
            (struct mts_recipient_outcome){arena_printf(&arena, AT("S=user%d"), i), i + 1,
                                           .redirected_to = MTS_NO_RECIPIENT, .result = RELAYED};
        m.reports[i] = (struct mts_reported_result){
            i % 2 ? FAILED : DELIVERED, arena_printf(&arena, AT("S=USER%d"), i), .number = 1};
    }
    arena_init(&small, (size_t)2 * MIB);
    assert_int_equal(mts_compute_outcomes(&m, &small), X4_ENOMEM);
    arena_free(&small);
    m.recipient_count = COUNT;
    assert_int_equal(mts_compute_outcomes(&m, &arena), X4_OK);
    assert_int_equal(m.recipient_count, COUNT);
    for (int i = 0; i < COUNT; i++)
        assert_int_equal(m.recipients[i].result, i % 2 ? FAILED : DELIVERED);
    arena_free(&arena);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_outcome_does_not_depend_on_the_order_or_on_repetitions),
        cmocka_unit_test(a_failed_transfer_does_not_prove_that_nothing_arrived),
        cmocka_unit_test(the_largest_message_is_matched_or_runs_out_of_memory),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
