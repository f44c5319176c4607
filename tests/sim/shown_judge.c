/* SPDX-License-Identifier: Apache-2.0 */
/* The invariant true-outcome: what the originator's MTA shows for a letter and its recipients
 * agrees with what really happened, and is final as soon as a report has arrived. safe-to-resend is
 * judged here too.
 *
 * The truth comes from the ledger and the journal. Each outcome is a claim about that truth, and
 * the judge knows nothing of how an MTA computes it. The reports that had arrived are used only to
 * determine whether an outcome is due, and whether a wrong one has an excuse. */
#include "shown.h"

#include "base/json.h"
#include "cause.h"
#include "deputies.h"
#include "returns.h"
#include "robot_report.h"

#include <stdlib.h>

/* A result in a report that has reached the originator's MTA. */
struct result {
    int64_t record; /* the number of its tracking record; 0 if the MTA has stored none */
    uint64_t report;
    int address, intended, first_list;
    int64_t number;      /* in the report */
    int64_t true_number; /* of the letter's recipient that has led to the result */
    bool is_delivery, is_handover;
    bool is_given_up; /* It has the reason transfer-failure. */
    bool went_by_1984;
};

/* A recipient of the letter, or another address that a report names. */
struct recipient {
    int address;
    int64_t number; /* 0 for another address */
    bool is_list;
    bool has_remote_list; /* it is or contains a list that another MTA has expanded */
    bool was_accepted;    /* by a mailbox or a list, perhaps as another recipient's copy */
    bool has_it;          /* for a list: a member has */
    bool has_it_here;     /* at the originator's MTA, under this address */
    bool was_stopped; /* an MTA or an operator has given up a copy, or one that a local list made */
    bool has_stopped_member;
    bool is_user_told;         /* the originator's mailbox has a report */
    bool excused[SIM_EXCUSES]; /* Each excuse is counted once, however often it is needed. */
};

struct case_ {
    struct sim_world *world;
    const struct sim_letter *letter;
    struct sim_node *node;
    uint64_t id;
    bool has_lists; /* of x400d, so that the ledger accounts for the letter by address */
    struct recipient recipient[SIM_TO];
    struct result *results;
    size_t result_count;
    size_t arrived; /* how many of the results had arrived at the moment that is being judged */
    bool is_end;
    bool is_excused; /* a recipient in the answer that is being judged */
};

#define ARRIVED_RESULTS(result, c)                                                                 \
    for (const struct result *result = (c)->results; result < (c)->results + (c)->arrived; result++)

static bool is_named(const struct case_ *c, int address)
{
    return sim_is_among(address, c->letter->entry->to, c->letter->entry->to_count);
}

/* ---- what really happened -------------------------------------------------------------------- */

/* Returns the address, and all members that it has if it is a list of x400d. */
static struct sim_reach reach_of(const struct case_ *c, int address)
{
    struct sim_entry letter = *c->letter->entry;

    letter.to[0] = address;
    letter.to_count = 1;
    return sim_lists_reach(c->world->plan, &letter, NULL, NULL);
}

static int last_address_of(const struct case_ *c, int address)
{
    return sim_deputies_lead(c->world->plan, c->letter->entry, address).to;
}

static bool is_local(const struct case_ *c, const struct recipient *r)
{
    return r->address / 100 == c->node->number;
}

static bool is_list(const struct case_ *c, int address)
{
    const bool is_team = address % 100 == SIM_TEAM_USER;

    return is_team || sim_list_of(c->world->plan, address) || sim_robot_has_list(address);
}

static void read_journal(const struct case_ *c, struct recipient *r)
{
    const bool is_probe = sim_get(c->letter->entry, "probe") != 0;
    const bool by_address = c->has_lists || r->is_list;
    int node_in_doubt = 0; /* has answered the probe, but may not have stored the answer */

    SIM_NOTES(n, c->world)
    {
        const bool is_order = n->seen == SIM_DELETED || n->seen == SIM_RETURNED;

        if (is_order ? n->serial != c->letter->serial : n->id != c->id)
            continue;
        if (by_address ? n->address != r->address : n->recipient != r->number)
            continue;
        r->was_stopped |= is_order || n->seen == SIM_GIVEN_UP;
        if (n->seen == SIM_SERVED && is_probe && n->is_in_doubt)
            node_in_doubt = n->node;
        else if (n->seen == SIM_EXPANDED || (n->seen == SIM_SERVED && is_probe))
            r->has_it = true;
        /* With a stored answer, that MTA would have discarded the next copy as a duplicate. */
        if (n->seen == SIM_GIVEN_UP && n->node == node_in_doubt && !n->is_in_doubt)
            node_in_doubt = 0;
        r->has_it_here |= n->seen == SIM_SERVED && n->node == c->node->number && !n->is_in_doubt;
        r->has_remote_list |= n->seen == SIM_EXPANDED && n->node != c->node->number;
    }
    r->has_it |= node_in_doubt != 0;
    r->was_accepted = r->has_it;
}

static struct recipient truth_by_address(const struct case_ *c, int address)
{
    const struct sim_fate fate = sim_lists_fate(c->world, c->letter, address);
    struct recipient r = {.address = address, .is_list = is_list(c, address)};

    r.has_it = fate.delivered > 0;
    r.is_user_told = fate.reported_delivered || fate.reported_failed;
    read_journal(c, &r);
    return r;
}

/* A copy can be given up under any address to which it is redirected. */
static bool was_stopped_on_the_way(const struct case_ *c, int address)
{
    const unsigned steps = sim_deputies_lead(c->world->plan, c->letter->entry, address).steps;

    for (unsigned i = 0; i <= steps; i++) {
        const struct sim_entry *away = sim_deputy_of(c->world->plan, address);

        if (truth_by_address(c, address).was_stopped)
            return true;
        if (away && away->to_count)
            address = away->to[0];
    }
    return false;
}

/* A list that has accepted the letter has reached only those members who have it. */
static struct recipient truth_with_members(const struct case_ *c, int address)
{
    const struct sim_reach reach = reach_of(c, address);
    struct recipient r = truth_by_address(c, address);

    if (!reach.lists || !r.was_accepted || sim_get(c->letter->entry, "probe"))
        return r;
    r.has_it = false;
    for (unsigned i = 1; i < reach.count; i++) {
        const struct recipient member = truth_by_address(c, reach.to[i]);
        const struct recipient deputy = truth_by_address(c, last_address_of(c, reach.to[i]));

        r.has_it |= (member.has_it && !member.is_list) || (deputy.has_it && !deputy.is_list);
        r.has_stopped_member |= deputy.was_stopped || was_stopped_on_the_way(c, member.address);
        r.has_remote_list |= member.has_remote_list;
    }
    r.was_stopped |= r.has_stopped_member && is_local(c, &r);
    return r;
}

static struct recipient truth_by_position(const struct case_ *c, unsigned i)
{
    const struct sim_fate *fate = &c->letter->fate[i];
    const int address = c->letter->entry->to[i];
    struct recipient r = {.address = address, .number = i + 1, .is_list = is_list(c, address)};

    r.has_it = fate->delivered && !sim_robot_bounces(address);
    r.was_stopped = c->letter->steered[i].deleted || c->letter->steered[i].returned;
    r.is_user_told = !r.is_list && (fate->reported_delivered || fate->reported_failed);
    read_journal(c, &r);
    r.has_remote_list |= r.has_it && sim_robot_has_list(address);
    /* Each list of a robot has a member that fails, and so has the team. */
    r.has_stopped_member = r.is_list;
    return r;
}

/* An outcome belongs to an address. Recipients that are redirected to the same address are
 * therefore like two copies for one recipient. */
static void join_namesakes(struct case_ *c)
{
    const unsigned count = c->letter->entry->to_count;
    int last[SIM_TO];

    for (unsigned i = 0; i < count; i++)
        last[i] = last_address_of(c, c->recipient[i].address);
    for (unsigned i = 0; i < count; i++) {
        for (unsigned k = 0; k < count; k++) {
            if (last[k] != last[i])
                continue;
            c->recipient[i].was_accepted |= c->recipient[k].was_accepted;
            c->recipient[i].was_stopped |= c->recipient[k].was_stopped;
        }
    }
}

/* ---- the reports that have arrived ----------------------------------------------------------- */

static int address_in(const json_t *object, const char *member)
{
    return sim_address_in(slice_str(x4_json_text_or(object, member, "")));
}

static void add_result(struct case_ *c, struct result result)
{
    c->results = reallocarray(c->results, c->result_count + 1, sizeof(result));
    if (!c->results)
        abort();
    c->results[c->result_count++] = result;
}

static void add_recorded_result(struct case_ *c, const json_t *detail)
{
    add_result(c, (struct result){
                      .record = x4_json_int(detail, "record"),
                      .report = sim_id(slice_str(x4_json_text_or(detail, "report", ""))),
                      .address = address_in(detail, "address"),
                      .intended = address_in(detail, "intended"),
                      .first_list = address_in(detail, "via-list"),
                      .number = x4_json_int(detail, "recipient"),
                      .true_number = x4_json_int(detail, "recipient"),
                      .is_delivery = x4_json_flag(detail, "delivered"),
                      .is_given_up = x4_json_text_is(detail, "reason", "transfer-failure"),
                  });
}

/* A report has arrived even if the MTA has dropped it as a duplicate, and stored no record. */
static void add_robots_result(struct case_ *c, const struct sim_note *sent)
{
    bool is_recorded = false;

    for (size_t i = 0; i < c->result_count; i++)
        is_recorded |= c->results[i].report == sent->report;
    if (!is_recorded && sim_has_reached(c->world, sent->report, c->node->number))
        add_result(c, (struct result){.report = sent->report,
                                      .address = sent->address,
                                      .number = sent->reported_number,
                                      .is_delivery = sent->reason == SIM_NO_FAILURE});
    for (struct result *result = c->results; result < c->results + c->result_count; result++) {
        if (result->report != sent->report)
            continue;
        result->true_number = sent->recipient;
        result->is_handover = sent->is_handover;
        result->went_by_1984 = sent->in_1984;
    }
}

/* A report on a list's member is not a report on the list. */
static bool is_about(const struct result *result, const struct recipient *r)
{
    if (!r->number)
        return result->address == r->address;
    return result->true_number == r->number && (!r->is_list || result->address == r->address);
}

enum wanted { FINAL_RESULT, FINAL_RESULT_BY_NAME, DELIVERY, FAILURE, HANDOVER };

static bool has_report(const struct case_ *c, const struct recipient *r, enum wanted wanted)
{
    ARRIVED_RESULTS(result, c)
    {
        const bool names_it = result->address == r->address || result->intended == r->address;
        const bool is_wanted[] = {
            [FINAL_RESULT] = !result->is_handover,
            [FINAL_RESULT_BY_NAME] = !result->is_handover && names_it,
            [DELIVERY] = !result->is_handover && result->is_delivery,
            [FAILURE] = !result->is_delivery,
            [HANDOVER] = result->is_handover,
        };

        if (is_about(result, r) && is_wanted[wanted])
            return true;
    }
    return false;
}

/* ---- what no MTA could know ------------------------------------------------------------------ */

/* One copy was given up and another has arrived, but only the failure is known here. An MTA knows
 * of its own deliveries without a report. */
static bool is_delivery_unreported(const struct case_ *c, const struct recipient *r)
{
    if (c->is_end && r->has_it_here && last_address_of(c, r->address) == r->address)
        return false;
    return r->was_stopped && !has_report(c, r, DELIVERY);
}

/* Without their histories, the reports on a list's members look like reports on an alias. */
static bool is_list_like_an_alias(const struct case_ *c, const struct recipient *list)
{
    bool is_history_lost = sim_went_by_1984(c->world, c->id, true);

    ARRIVED_RESULTS(result, c)
    {
        if (result->address == list->address || result->first_list == list->address)
            return false;
        is_history_lost |=
            result->went_by_1984 || sim_went_by_1984(c->world, result->report, false);
    }
    return list->has_remote_list && is_history_lost;
}

/* A report has neither the address nor the number of the recipient that it is about. That misleads
 * an MTA about this recipient, and about the owner of the number, until a final report has their
 * address. Even then, it looks like the failure of a member.
 */
static bool is_misnumbered(const struct case_ *c, const struct recipient *r, bool shows_member)
{
    bool is_affected = false;

    ARRIVED_RESULTS(result, c)
    {
        /* The report of a delivery would have replaced that of a transfer that was given up. */
        const bool is_final = !result->is_handover && !result->is_given_up;

        if (result->address == r->address && is_final && !shows_member)
            return false;
        if (result->number == result->true_number || is_named(c, result->address) ||
            is_named(c, result->intended))
            continue;
        is_affected |= r->number == result->number || r->number == result->true_number;
    }
    return is_affected;
}

/* Returns true if another MTA's list or redirection leads to the recipient too. */
static bool is_addressed_elsewhere(const struct case_ *c, const struct recipient *r)
{
    const struct sim_reach all = sim_lists_reach(c->world->plan, c->letter->entry, NULL, NULL);

    for (unsigned i = 0; i < all.count; i++) {
        const struct sim_reach reach = reach_of(c, all.to[i]);

        if (all.to[i] == r->address || all.to[i] / 100 == c->node->number)
            continue;
        for (unsigned k = 0; k < reach.count; k++) {
            if (reach.to[k] == r->address || last_address_of(c, reach.to[k]) == r->address)
                return true;
        }
    }
    return false;
}

/* Returns true if the originator's MTA has received a copy for the recipient from a peer. */
static bool has_come_back_for(const struct case_ *c, const struct recipient *r)
{
    SIM_NOTES(n, c->world)
    {
        const bool is_reception = n->seen == SIM_ARRIVED && n->peer && !n->is_in_doubt;

        if (is_reception && n->id == c->id && n->node == c->node->number &&
            n->address == r->address)
            return true;
    }
    return false;
}

/* A copy that the originator's own MTA has sent, or may have sent, is never an excuse. */
static bool has_unseen_copy(const struct case_ *c, const struct recipient *r)
{
    if (c->is_end && has_come_back_for(c, r))
        return false;
    if (c->has_lists && is_addressed_elsewhere(c, r))
        return true;
    return sim_was_repeated_elsewhere(c->world, c->id, c->node->number);
}

/* ---- judging --------------------------------------------------------------------------------- */

static bool is_word(const char *word, const char *expected)
{
    return strcmp(word, expected) == 0;
}

static bool is_reached_otherwise(const struct case_ *c, const struct recipient *list, int member)
{
    for (const struct recipient *r = c->recipient; r < c->recipient + c->letter->entry->to_count;
         r++) {
        const struct sim_reach reach = reach_of(c, r->address);

        for (unsigned i = 0; r != list && i < reach.count; i++) {
            if (last_address_of(c, reach.to[i]) == last_address_of(c, member))
                return true;
        }
    }
    return false;
}

/* A member lacks the letter, and the originator's MTA knows it: it has given up that copy itself,
 * or a report has named the list. */
static bool has_known_failed_member(const struct case_ *c, const struct recipient *list)
{
    const struct sim_reach reach = reach_of(c, list->address);

    for (unsigned i = 1; c->is_end && list->number && i < reach.count; i++) {
        const struct recipient member = truth_by_address(c, reach.to[i]);
        bool is_known = is_local(c, list) && is_local(c, &member) && !list->has_remote_list;

        if (member.is_list || member.has_it || !member.was_stopped ||
            last_address_of(c, member.address) != member.address)
            continue;
        ARRIVED_RESULTS(result, c)
        {
            if (result->address == member.address && result->first_list == list->address)
                is_known |= !result->is_delivery;
        }
        if (is_known && !is_reached_otherwise(c, list, member.address))
            return true;
    }
    return false;
}

static bool is_true(const struct case_ *c, const struct recipient *r, const char *word,
                    bool is_handover)
{
    /* The delivery report of a list says nothing about the members that other MTAs serve. */
    const bool awaits_members = r->is_list && is_local(c, r);

    if (is_word(word, "not-delivered"))
        return !r->has_it;
    if (is_word(word, "member-failed"))
        return r->was_accepted && r->is_list && (r->has_stopped_member || r->was_stopped);
    if (is_word(word, "delivered") && is_handover)
        return has_report(c, r, HANDOVER) && !has_report(c, r, FAILURE);
    if (is_word(word, "delivered"))
        return r->was_accepted && !has_known_failed_member(c, r);
    if (is_word(word, "pending"))
        return !c->is_end && (awaits_members || !has_report(c, r, FINAL_RESULT_BY_NAME));
    if (is_word(word, "sent") && awaits_members)
        return r->was_accepted;
    return !has_report(c, r, FINAL_RESULT) && !(c->is_end && r->is_user_told);
}

static void use_excuse(struct case_ *c, struct recipient *r, enum sim_excuse excuse)
{
    c->is_excused = true;
    if (!r->excused[excuse])
        r->excused[excuse] = sim_excuse(c->world, excuse, c->letter->serial);
}

static void judge(struct case_ *c, struct recipient *r, const json_t *row, const char *member)
{
    const char *word = x4_json_text_or(row, member, "missing");
    const bool shows_failure = is_word(word, "not-delivered");

    if (is_true(c, r, word, x4_json_flag(row, "handover")))
        return;
    if (shows_failure && is_list_like_an_alias(c, r))
        use_excuse(c, r, SIM_X_LIST_LIKE_AN_ALIAS);
    else if (shows_failure && is_delivery_unreported(c, r))
        use_excuse(c, r, SIM_X_DELIVERY_UNREPORTED);
    else if (is_misnumbered(c, r, is_word(word, "member-failed")))
        use_excuse(c, r, SIM_X_RENUMBERED);
    else
        sim_violated(c->world, "true-outcome", c->letter->serial,
                     "recipient %d %s, but its %s is \"%s\" after %zu of %zu reported results",
                     r->address, r->has_it ? "has it" : "does not have it", member, word,
                     c->arrived, c->result_count);
}

/* A program that resends on this word makes a duplicate if the recipient has the letter. */
static void judge_resend_safe(struct case_ *c, struct recipient *r)
{
    if (!r->has_it)
        return;
    if (is_delivery_unreported(c, r) && has_unseen_copy(c, r))
        use_excuse(c, r, SIM_X_DELIVERY_UNREPORTED);
    else
        sim_violated(
            c->world, "safe-to-resend", c->letter->serial,
            "recipient %d has it, but is \"resend-safe\" after %zu of %zu reported results",
            r->address, c->arrived, c->result_count);
}

/* The letter as a whole has arrived if all its recipients have accepted it, or it was handed over
 * for them. It has reached nobody if none has it. */
static void judge_whole_letter(const struct case_ *c, const char *word)
{
    bool have_all_accepted = true, has_anybody = false, has_failure = false;

    for (unsigned i = 0; i < c->letter->entry->to_count; i++) {
        const struct recipient *r = &c->recipient[i];

        have_all_accepted &= r->was_accepted || has_report(c, r, HANDOVER);
        has_anybody |= r->has_it;
        has_failure |= !r->has_it || r->was_stopped || r->has_stopped_member;
    }
    if (c->is_excused)
        return;
    if ((is_word(word, "delivered") && !have_all_accepted) ||
        (is_word(word, "not-delivered") && has_anybody) ||
        (is_word(word, "member-failed") && !has_failure) || (is_word(word, "pending") && c->is_end))
        sim_violated(c->world, "true-outcome", c->letter->serial,
                     "the letter is not \"%s\" after %zu of %zu reported results", word, c->arrived,
                     c->result_count);
}

/* Takes ownership of status. */
static void judge_status(struct case_ *c, json_t *status)
{
    c->is_excused = false;
    for (unsigned i = 0; i < c->letter->entry->to_count; i++) {
        const json_t *row = json_array_get(json_object_get(status, "recipients"), i);

        judge(c, &c->recipient[i], row, "status");
        if (x4_json_flag(row, "resend-safe"))
            judge_resend_safe(c, &c->recipient[i]);
    }
    judge_whole_letter(c, x4_json_text_or(status, "status", "missing"));
    json_decref(status);
}

/* The results of one report are stored together, so no user sees only some of them. */
static void judge_status_after_each_report(struct case_ *c)
{
    for (size_t i = 0; i < c->result_count && c->results[i].record; i++) {
        if (i + 1 < c->result_count && c->results[i + 1].report == c->results[i].report)
            continue;
        c->arrived = i + 1;
        judge_status(c, sim_shown_status(c->node, c->letter, c->results[i].record));
    }
}

static void judge_row(struct case_ *c, struct recipient *r, const json_t *message)
{
    const json_t *found = NULL;

    JSON_FOR(row, json_object_get(message, "recipients")) {
        if (address_in(row, "address") == r->address ||
            (!r->number && address_in(row, "reported-for") == r->address))
            found = row;
    }
    judge(c, r, found, "outcome");
}

static bool is_first_on_its_address(const struct case_ *c, const struct result *result)
{
    const struct result *first = c->results;

    while (first->address != result->address)
        first++;
    return first == result;
}

/* Tracking also shows the members of lists, and names the target in the row of an alias. */
static void judge_tracking(struct case_ *c)
{
    json_t *message = sim_shown_tracking(c->node, c->letter);

    for (unsigned i = 0; i < c->letter->entry->to_count; i++)
        judge_row(c, &c->recipient[i], message);
    judge_whole_letter(c, x4_json_text_or(message, "outcome", "missing"));
    ARRIVED_RESULTS(result, c)
    {
        struct recipient other = {.address = result->address};

        if (is_named(c, other.address) || !is_first_on_its_address(c, result))
            continue;
        if (c->has_lists)
            other = truth_with_members(c, other.address);
        else if (sim_robot_reports_on(other.address))
            other.has_it = other.was_accepted = !sim_robot_bounces(other.address);
        else
            continue;
        judge_row(c, &other, message);
    }
    json_decref(message);
}

static void judge_letter(struct sim_node *node, const struct sim_letter *letter)
{
    struct sim_world *w = node->world;
    struct case_ c = {w, letter, node, sim_letter_id(letter)};
    json_t *recorded = json_array();
    json_t *final_status = sim_shown_final_status(node, letter, recorded);

    c.has_lists = sim_lists_reach(w->plan, letter->entry, NULL, NULL).lists > 0;
    for (unsigned i = 0; i < letter->entry->to_count; i++) {
        c.recipient[i] =
            c.has_lists ? truth_with_members(&c, letter->entry->to[i]) : truth_by_position(&c, i);
        c.recipient[i].number = i + 1;
    }
    join_namesakes(&c);
    JSON_FOR(detail, recorded)
        add_recorded_result(&c, detail);
    SIM_NOTES(n, w)
    {
        if (n->seen == SIM_ROBOT_REPORTED && n->serial == letter->serial)
            add_robots_result(&c, n);
    }
    judge_status_after_each_report(&c);
    c.arrived = c.result_count;
    c.is_end = true;
    judge_status(&c, final_status);
    judge_tracking(&c);
    json_decref(recorded);
    free(c.results);
}

void sim_ledger_judge_outcomes(struct sim_world *w)
{
    for (size_t i = 0; i < w->ledger.count; i++) {
        const struct sim_letter *letter = w->ledger.letter[i];
        const int64_t node = sim_get(letter->entry, "node");

        if (node <= w->nodes && w->node[node].running && *letter->mts_id && !sim_is_round(letter))
            judge_letter(&w->node[node], letter);
    }
}
