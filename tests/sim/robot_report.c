/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the reports of robots, and notes in the journal whom each is really about. */
#include "robot_report.h"

#include "base/limits.h"
#include "mts/amend.h"
#include "p1/p1_out.h"
#include "world.h"

#include <stdio.h>
#include <stdlib.h>

enum result { DELIVERED, FAILED, EXPANDED, HANDED_OVER };
/* How the reported address is related to the recipient. The report on an alias names only its
 * target, as PP's does. The report on a forwarding address names both. */
enum relation { SAME, ALIAS, FORWARDED, MEMBER };

static const struct row {
    int user, reported_user;
    enum relation relation;
    enum result result;
} rows[] = {
    {10, 10, SAME, DELIVERED},
    {11, 11, SAME, FAILED},
    /* Behind a gateway. The mail system there confirms nothing, and bounces the mail for U13. */
    {12, 12, SAME, HANDED_OVER},
    {13, 13, SAME, HANDED_OVER},
    {13, 13, SAME, FAILED},
    /* Aliases and forwarding addresses */
    {14, 20, ALIAS, DELIVERED},
    {15, 21, ALIAS, FAILED},
    {16, 22, FORWARDED, DELIVERED},
    {17, 23, FORWARDED, FAILED},
    /* A list that reports its own delivery, */
    {18, 18, SAME, EXPANDED},
    {18, 24, MEMBER, FAILED},
    /* a list that reports the deliveries to its members, */
    {19, 25, MEMBER, DELIVERED},
    {19, 26, MEMBER, FAILED},
    {19, 11, MEMBER, FAILED},
    /* and a list that reports both. */
    {9, 9, SAME, EXPANDED},
    {9, 27, MEMBER, DELIVERED},
    {9, 28, MEMBER, FAILED},
    {9, 10, MEMBER, DELIVERED},
};
enum { ROWS = sizeof(rows) / sizeof(rows[0]) };

static bool is_at_robot(int address)
{
    return address / 100 > SIM_ROBOT_NODE && address / 100 <= SIM_ROBOT_NODE + SIM_ROBOTS;
}

bool sim_robot_reports_on(int address)
{
    for (const struct row *row = rows; row < rows + ROWS; row++) {
        if (row->user == address % 100 || row->reported_user == address % 100)
            return is_at_robot(address);
    }
    return false;
}

bool sim_robot_has_list(int address)
{
    for (const struct row *row = rows; row < rows + ROWS; row++) {
        if (row->user == address % 100 && row->relation == MEMBER)
            return is_at_robot(address);
    }
    return false;
}

bool sim_robot_bounces(int address)
{
    for (const struct row *row = rows; row < rows + ROWS; row++) {
        const bool is_own_result = row->reported_user == address % 100 ||
                                   (row->user == address % 100 && row->relation != MEMBER);

        if (is_own_result && row->result == FAILED)
            return is_at_robot(address);
    }
    return false;
}

/* ---- one report ------------------------------------------------------------------------------ */

struct reporting {
    struct sim_robot *robot;
    const struct sim_letter *letter;
    const struct mts_apdu *message;
    struct arena *arena;
};

struct due_report {
    const struct row *row;
    const struct mts_recipient *recipient;
    int64_t number; /* with which it is reported */
};

static bool has_habit(const struct sim_robot *robot, const char *habit)
{
    const struct sim_plan *plan = robot->world->plan;

    for (const struct sim_entry *e = plan->entry; e < plan->entry + plan->count; e++) {
        if (!e->off && e->kind == sim_kind_find("reporter") && sim_get(e, "robot") == robot->number)
            return sim_get(e, habit) != 0;
    }
    return false;
}

static int address_of(const struct sim_robot *robot, int user)
{
    return (SIM_ROBOT_NODE + robot->number) * 100 + user;
}

static struct or_name name_of(const struct reporting *r, int user)
{
    char text[SIM_ADDRESS];
    struct or_name name;

    sim_site_address(r->robot->world->plan, address_of(r->robot, user), text);
    if (has_habit(r->robot, "respells"))
        memcpy(strstr(text, "C=GB"), "C=gb", strlen("C=gb"));
    if (or_name_parse(arena_dup(r->arena, slice_str(text)), r->arena, &name, NULL))
        abort();
    return name;
}

/* Returns the message as it is inside the robot when the result occurs, with *one as its only
 * recipient. */
static struct mts_apdu subject_of(const struct reporting *r, const struct due_report *due,
                                  struct mts_recipient *one)
{
    struct mts_apdu subject = *r->message;
    struct mts_envelope *env = &subject.message.envelope;
    const struct or_name name = name_of(r, due->row->user);
    const struct slice time = BER_ITEM(env->trace, struct mts_trace_element, 0)->info.arrival_time;
    struct mts_redirection redirection = {.intended = {.name = name, .time = time}};
    struct mts_dl_expansion expansion = {.name = name, .time = time};
    int error = 0;

    *one = *due->recipient;
    one->name = name_of(r, due->row->reported_user);
    one->number = due->number;
    env->recipients = (struct ber_list){.items = one, .count = 1};
    if (due->row->relation == FORWARDED)
        error = mts_extension_set(&one->extensions, MTS_EXT_REDIRECTION_HISTORY,
                                  &(struct ber_list){.items = &redirection, .count = 1}, r->arena);
    if (due->row->relation == MEMBER)
        error = mts_extension_set(&env->extensions, MTS_EXT_DL_EXPANSION_HISTORY,
                                  &(struct ber_list){.items = &expansion, .count = 1}, r->arena);
    if (error)
        abort();
    return subject;
}

static struct mts_outcome outcome_of(enum result result, int64_t now_ms)
{
    static const enum mts_type_of_user types[] = {
        [DELIVERED] = MTS_USER_PRIVATE, [EXPANDED] = MTS_USER_DL, [HANDED_OVER] = MTS_USER_OTHER};

    return (struct mts_outcome){.delivered = result != FAILED,
                                .delivery_ms = now_ms,
                                .type_of_user = types[result],
                                .reason = MTS_UNABLE_TO_TRANSFER,
                                .diagnostic = MTS_UNRECOGNISED_OR_NAME,
                                .supplementary = SIM_FROM_ROBOT};
}

/* The report on a member is addressed to its list, which passes it on to the originator. */
static struct slice encode_report(const struct reporting *r, const struct mts_report_params *params)
{
    struct mts_apdu report;
    struct slice stored;
    struct buf built;

    buf_init(&built, LIMIT_ENVELOPE);
    if (mts_report_build(params, MTS_REPORT_JOINT, r->arena, &built) ||
        mts_apdu_decode(buf_view(&built), r->arena, &report, NULL))
        abort();
    report.raw = report.report.raw = report.report.envelope.raw = SLICE_NONE;
    report.report.envelope.destination = r->message->message.envelope.originator;
    if (mts_encode(&ber_type_mts_apdu, &report, r->arena, &stored))
        abort();
    buf_free(&built);
    return stored;
}

static void note_report(const struct reporting *r, const struct due_report *due,
                        const struct mts_identifier *id)
{
    static const char *const results[] = {"a delivery", "a failure", "an expansion", "a handover"};
    const struct row *row = due->row;
    struct buf printed;

    buf_init(&printed, LIMIT_ORADDR_TEXT);
    mts_identifier_print(id, &printed);
    sim_robot_say(r->robot, "reports %s for recipient %d of letter %u, as U%d with number %d: %s",
                  results[row->result], (int)due->recipient->number, r->letter->serial,
                  row->reported_user, (int)due->number, buf_cstr(&printed));
    sim_journal_add(
        r->robot->world, NULL,
        (struct sim_note){.seen = SIM_ROBOT_REPORTED,
                          .serial = r->letter->serial,
                          .report = sim_id(buf_view(&printed)),
                          .recipient = due->recipient->number,
                          .reported_number = due->number,
                          .address = address_of(r->robot, row->reported_user),
                          .reason = row->result == FAILED ? MTS_UNABLE_TO_TRANSFER : SIM_NO_FAILURE,
                          .is_handover = row->result == HANDED_OVER,
                          .in_1984 = sim_robot_relay(r->robot, NULL).to_1984});
    buf_free(&printed);
}

/* Returns false if no report was requested. */
static bool post_result(const struct reporting *r, const struct mts_apdu *subject,
                        enum result result, struct mts_identifier *id)
{
    struct sim_robot *robot = r->robot;
    const int64_t now_ms = robot->io->ops->wall(robot->io);
    const struct mts_identity own = {mts_gdi_make("GB", " ", robot->name), slice_str(robot->name)};
    const struct mts_passage passage = {
        .own = &own, .arrival_ms = now_ms, .deferred_ms = MTS_NO_TIME};
    const struct p1_relay relay = sim_robot_relay(robot, &passage);
    const struct mts_outcome outcome = outcome_of(result, now_ms);
    struct mts_report_params params = {.own = &own,
                                       .now_ms = now_ms,
                                       .subject = subject,
                                       .subject_arrival_ms = now_ms,
                                       .outcomes = &outcome,
                                       .outcome_count = 1};

    if (!mts_report_due(&params, MTS_REPORT_JOINT))
        return false;
    id->gdi = own.gdi;
    id->local = slice_str(arena_printf(r->arena, "%s.report.%u", robot->name, ++robot->reports));
    params.identifier = *id;
    if (p1_out_prefix(encode_report(r, &params), 0, &relay, &sim_robot_post(robot)->apdu))
        abort();
    return true;
}

static void post_report(const struct reporting *r, const struct due_report *due)
{
    struct mts_recipient one;
    const struct mts_apdu subject = subject_of(r, due, &one);
    struct mts_identifier id = {.local = SLICE_NONE};

    if (post_result(r, &subject, due->row->result, &id))
        note_report(r, due, &id);
}

void sim_robot_answer_test(struct sim_robot *robot, const struct mts_apdu *test,
                           struct arena *arena)
{
    struct mts_identifier id = {.local = SLICE_NONE};

    sim_robot_say(robot, "bounces a test of its encoding");
    post_result(&(struct reporting){robot, NULL, test, arena}, test, FAILED, &id);
}

/* ---- all reports on a message ---------------------------------------------------------------- */

static size_t list_due_reports(const struct reporting *r, struct due_report due[SIM_TO * ROWS])
{
    const struct ber_list *recipients = &r->message->message.envelope.recipients;
    const struct sim_entry *e = r->letter->entry;
    int64_t position = 0;
    size_t count = 0;

    for (size_t i = 0; i < recipients->count && position < SIM_TO; i++) {
        const struct mts_recipient *one = BER_ITEM(*recipients, struct mts_recipient, i);

        if (!mts_responsible(one) || one->number < 1 || one->number > e->to_count)
            continue;
        position++;
        for (const struct row *row = rows; row < rows + ROWS; row++) {
            if (address_of(r->robot, row->user) == e->to[one->number - 1])
                due[count++] = (struct due_report){
                    row, one, has_habit(r->robot, "renumbers") ? position : one->number};
        }
    }
    return count;
}

void sim_robot_report(struct sim_robot *robot, const struct sim_letter *letter,
                      const struct mts_apdu *message, struct arena *arena)
{
    const struct reporting r = {robot, letter, message, arena};
    struct due_report due[SIM_TO * ROWS];

    for (size_t left = list_due_reports(&r, due); left > 0; left--) {
        const size_t drawn = sim_robot_draw(robot) % left;

        post_report(&r, &due[drawn]);
        due[drawn] = due[left - 1];
    }
}
