/* SPDX-License-Identifier: Apache-2.0 */
/* The invariant true-outcome: the outcome that the originator's MTA shows for a recipient agrees
 * with what really happened, and is final as soon as a report on that recipient has arrived.
 * safe-to-resend is judged here too.
 *
 * The truth comes from the ledger and the journal. The reports that had arrived are used only to
 * determine whether an outcome is due, and whether a wrong one has an excuse. */
#include "shown.h"

#include "base/json.h"
#include "base/words.h"
#include "cause.h"
#include "deputies.h"
#include "returns.h"
#include "robot_report.h"

#include <stdlib.h>

enum outcome { OPEN, ARRIVED, FAILED };

/* A result in a report that has reached the originator's MTA. */
struct result {
    int64_t record; /* the number of its tracking record; 0 if the MTA has stored none */
    uint64_t report;
    int address, intended;
    int first_list;      /* in the report's expansion history */
    int destination;     /* of a report that has no history */
    int64_t number;      /* in the report */
    int64_t true_number; /* of the letter's recipient that has led to the result */
    bool is_delivery, is_handover;
    bool is_given_up; /* It has the reason transfer-failure. */
    bool has_list_history;
    bool went_by_1984;
    bool precedes_transfer; /* Its record comes before that of a confirmed transfer. */
};

/* A recipient of the letter, or another address that a report names. */
struct recipient {
    int address;
    int64_t number; /* 0 for another address */
    bool is_list;
    bool has_it;               /* for a list: it was expanded */
    bool has_it_here;          /* that happened at the originator's MTA */
    bool namesake_has_it;      /* another recipient of the letter has led to the same mailbox */
    bool was_stopped;          /* an MTA or an operator has given up a copy */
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
};

#define ARRIVED_RESULTS(result, c)                                                                 \
    for (const struct result *result = (c)->results; result < (c)->results + (c)->arrived; result++)

static bool is_named(const struct case_ *c, int address)
{
    return sim_is_among(address, c->letter->entry->to, c->letter->entry->to_count);
}

/* ---- what really happened -------------------------------------------------------------------- */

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
        if (n->seen == SIM_EXPANDED || n->seen == SIM_SERVED)
            r->has_it_here |= n->node == c->node->number && !n->is_in_doubt;
    }
    r->has_it |= node_in_doubt != 0;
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

static struct recipient truth_by_position(const struct case_ *c, unsigned i)
{
    const struct sim_fate *fate = &c->letter->fate[i];
    const int address = c->letter->entry->to[i];
    struct recipient r = {.address = address, .number = i + 1, .is_list = is_list(c, address)};

    r.has_it = fate->delivered && !sim_robot_bounces(address);
    r.was_stopped = c->letter->steered[i].deleted || c->letter->steered[i].returned;
    r.is_user_told = !r.is_list && (fate->reported_delivered || fate->reported_failed);
    read_journal(c, &r);
    return r;
}

static int last_address_of(const struct case_ *c, const struct recipient *r)
{
    return sim_deputies_lead(c->world->plan, c->letter->entry, r->address).to;
}

/* An outcome belongs to an address. Recipients that are redirected to the same address are
 * therefore like two copies for one recipient. */
static void join_namesakes(struct case_ *c)
{
    const unsigned count = c->letter->entry->to_count;
    int last[SIM_TO];

    for (unsigned i = 0; i < count; i++)
        last[i] = last_address_of(c, &c->recipient[i]);
    for (unsigned i = 0; i < count; i++) {
        for (unsigned k = 0; k < count; k++) {
            if (last[k] != last[i])
                continue;
            c->recipient[i].namesake_has_it |= c->recipient[k].has_it;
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
                      .destination = address_in(detail, "destination"),
                      .number = x4_json_int(detail, "recipient"),
                      .true_number = x4_json_int(detail, "recipient"),
                      .is_delivery = x4_json_flag(detail, "delivered"),
                      .is_given_up = x4_json_text_is(detail, "reason", "transfer-failure"),
                      .has_list_history = x4_json_flag(detail, "list-member"),
                      .precedes_transfer = x4_json_flag(detail, "precedes-transfer"),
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

static bool names(const struct result *result, const struct recipient *r)
{
    return result->address == r->address || result->intended == r->address;
}

static bool is_outcome_due(const struct case_ *c, const struct recipient *r)
{
    ARRIVED_RESULTS(result, c)
    {
        if (is_about(result, r) && !result->is_handover)
            return true;
    }
    return c->is_end && r->is_user_told;
}

/* ---- what no MTA could decide ---------------------------------------------------------------- */

static bool went_by_1984(const struct case_ *c, const struct result *result)
{
    return result->went_by_1984 || sim_went_by_1984(c->world, result->report, false);
}

/* One copy was given up and another has arrived, but only the failure is known here. An MTA knows
 * of its own deliveries without a report. It does not know whether its list has reached anybody. */
static bool is_delivery_unreported(const struct case_ *c, const struct recipient *r)
{
    if (c->is_end && r->has_it_here && !r->is_list && last_address_of(c, r) == r->address)
        return false;
    ARRIVED_RESULTS(result, c)
    {
        if (is_about(result, r) && result->is_delivery && !result->is_handover)
            return false;
    }
    return r->was_stopped;
}

/* Returns true if another MTA than the originator's redirects `from` to the recipient. */
static bool is_redirected_elsewhere(const struct case_ *c, int from, const struct recipient *r)
{
    return from != r->address && from / 100 != c->node->number &&
           sim_deputies_lead(c->world->plan, c->letter->entry, from).to == r->address;
}

/* Returns true if another MTA has made a further copy for the recipient, for a list or a
 * redirection. */
static bool was_addressed_elsewhere(const struct case_ *c, const struct recipient *r)
{
    for (unsigned i = 0; i < c->letter->entry->to_count; i++) {
        if (is_redirected_elsewhere(c, c->letter->entry->to[i], r))
            return true;
    }
    SIM_NOTES(n, c->world)
    {
        const struct sim_entry *list;

        if (n->seen != SIM_EXPANDED || n->id != c->id)
            continue;
        list = sim_list_of(c->world->plan, n->address);
        for (unsigned i = 0; list && i < list->to_count; i++) {
            if (list->to[i] == r->address && n->node != c->node->number)
                return true;
            if (is_redirected_elsewhere(c, list->to[i], r))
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

/* The MTA that refused one copy cannot have known of the other. */
static bool has_had_two_copies(const struct case_ *c, const struct recipient *r)
{
    if (c->is_end && has_come_back_for(c, r))
        return false;
    if (c->has_lists && was_addressed_elsewhere(c, r))
        return true;
    SIM_NOTES(n, c->world)
    {
        if (n->seen == SIM_TAKEN_UP && n->id == c->id)
            return true;
    }
    /* Without its history, the failure of a list's copy looks like that of the recipient's own. */
    if (c->has_lists && sim_went_by_1984(c->world, c->id, true))
        return true;
    return sim_has_second_copy(c->world, c->id);
}

/* The recipient's mail bounces behind a gateway, but the bounce has not arrived. */
static bool is_only_handover_known(const struct case_ *c, const struct recipient *r)
{
    bool is_handed_over = false, has_bounced = false;

    ARRIVED_RESULTS(result, c)
    {
        if (!is_about(result, r))
            continue;
        is_handed_over |= result->is_handover;
        has_bounced |= !result->is_delivery;
    }
    return is_handed_over && !has_bounced;
}

/* Returns true if the originator's MTA has itself sent a copy to this address, for a list or as a
 * deputy. */
static bool was_addressed_here(const struct case_ *c, int address)
{
    const int member = sim_absent_member(c->world->plan, address);

    if (member != address && member / 100 == c->node->number)
        return true;
    SIM_NOTES(n, c->world)
    {
        const struct sim_entry *list;

        if (n->seen != SIM_EXPANDED || n->id != c->id || n->node != c->node->number)
            continue;
        list = sim_list_of(c->world->plan, n->address);
        if (list && sim_is_among(member, list->to, list->to_count))
            return true;
    }
    return false;
}

/* An address or a history outranks the number, which another MTA may have changed. */
static bool points_elsewhere(const struct case_ *c, const struct result *result,
                             const struct recipient *list)
{
    if (result->first_list)
        return result->first_list != list->address;
    /* The intended recipient may be one that the MTA has relayed when the letter came back. */
    if (result->intended && sim_arrivals(c->world, c->id, c->node->number) > 1)
        return true;
    return result->number != list->number || is_named(c, result->address) ||
           was_addressed_here(c, result->address);
}

/* Only a member's report goes to a recipient, who is the list or its owner. A report can arrive
 * twice: on its way to a list, and again with that list's mark. */
static bool is_known_to_be_about_member(const struct case_ *c, uint64_t report)
{
    const int64_t originator = c->node->number * 100 + sim_get(c->letter->entry, "from");

    ARRIVED_RESULTS(result, c)
    {
        const bool is_for_recipient =
            is_named(c, result->destination) && result->destination != originator;

        if (result->report == report && (result->has_list_history || is_for_recipient))
            return true;
    }
    return false;
}

/* All that is known of a list is the failure of one address, with the number of the list. The
 * report on an alias looks the same. */
static bool is_list_like_an_alias(const struct case_ *c, const struct recipient *list)
{
    const struct result *failure = NULL;
    int member = 0; /* the address of the reports that can only be about this list */

    if (!list->is_list || list->has_it_here)
        return false;
    ARRIVED_RESULTS(result, c)
    {
        if (result->address == list->address)
            return false;
        if (result->destination == list->address && result->number == list->number)
            return false;
        /* The number of a known member identifies no list, and does not look like an alias. */
        if (!result->first_list && is_known_to_be_about_member(c, result->report))
            continue;
        if (result->number == list->number && !result->is_delivery && !result->has_list_history)
            failure = result;
        if (points_elsewhere(c, result, list))
            continue;
        if (result != failure || (member && member != result->address))
            return false;
        member = result->address;
    }
    return failure && (went_by_1984(c, failure) || sim_went_by_1984(c->world, c->id, true));
}

/* A report has neither the address nor the number of the recipient that it is about. That misleads
 * an MTA about this recipient, and about the owner of the number, until a final report has their
 * address.
 */
static bool is_misnumbered(const struct case_ *c, const struct recipient *r)
{
    bool is_affected = false;

    ARRIVED_RESULTS(result, c)
    {
        /* The report of a delivery would have replaced that of a transfer that was given up. */
        const bool is_final = !result->is_handover && !result->is_given_up;

        if (result->address == r->address && is_final)
            return false;
        if (result->number == result->true_number || is_named(c, result->address) ||
            is_named(c, result->intended))
            continue;
        is_affected |= r->number == result->number || r->number == result->true_number;
    }
    return is_affected;
}

/* Returns true if the originator's MTA still had the letter queued when the report came. */
static bool was_still_queued(const struct case_ *c, const struct result *result)
{
    bool has_arrived = false;

    /* An arrival is logged only after its commit, so the events may be in the opposite order. */
    if (result->precedes_transfer)
        return true;
    SIM_NOTES(n, c->world)
    {
        const bool ends_item = n->seen == SIM_SENT || n->seen == SIM_GIVEN_UP;

        if (n->node != c->node->number)
            continue;
        has_arrived |= n->seen == SIM_ARRIVED && n->id == result->report;
        if (has_arrived && ends_item && n->id == c->id)
            return true;
        if (has_arrived && n->seen == SIM_DELETED && n->serial == c->letter->serial)
            return true;
    }
    return false;
}

/* A report for another address has the number of a recipient who, for all that the MTA knows, has
 * not left it. A renumbered report on another recipient looks the same. */
static bool is_alias_unconfirmed(const struct case_ *c, const struct recipient *r)
{
    ARRIVED_RESULTS(result, c)
    {
        if (is_about(result, r) && (names(result, r) || !was_still_queued(c, result)))
            return false;
    }
    return c->letter->entry->to_count > 1 && !c->is_end;
}

/* Returns SIM_EXCUSES if there is none. */
static enum sim_excuse find_excuse(const struct case_ *c, const struct recipient *r,
                                   enum outcome shown)
{
    if (shown == FAILED && is_delivery_unreported(c, r))
        return SIM_X_DELIVERY_UNREPORTED;
    if (shown == FAILED && is_list_like_an_alias(c, r))
        return SIM_X_LIST_LIKE_AN_ALIAS;
    if (shown == ARRIVED && is_only_handover_known(c, r))
        return SIM_X_HANDED_OVER;
    if (shown == OPEN && is_alias_unconfirmed(c, r))
        return SIM_X_ALIAS_UNCONFIRMED;
    return is_misnumbered(c, r) ? SIM_X_RENUMBERED : SIM_EXCUSES;
}

/* ---- judging --------------------------------------------------------------------------------- */

/* word is a status of /v1/track/status, or an outcome in tracking. */
static enum outcome outcome_of(const char *word)
{
    if (words_index("missing|pending|relayed|on-its-way|held|sent", word) >= 0)
        return OPEN;
    return words_index("delivered|expanded", word) >= 0 ? ARRIVED : FAILED;
}

static bool is_true(const struct case_ *c, const struct recipient *r, enum outcome shown)
{
    switch (shown) {
    case ARRIVED: return r->has_it || r->namesake_has_it;
    case FAILED: return !r->has_it;
    default: return !is_outcome_due(c, r);
    }
}

static void use_excuse(const struct case_ *c, struct recipient *r, enum sim_excuse excuse)
{
    if (!r->excused[excuse])
        r->excused[excuse] = sim_excuse(c->world, excuse, c->letter->serial);
}

static void judge(const struct case_ *c, struct recipient *r, const char *view, const char *word)
{
    const enum outcome shown = outcome_of(word);
    enum sim_excuse excuse;

    if (is_true(c, r, shown))
        return;
    excuse = find_excuse(c, r, shown);
    if (excuse == SIM_EXCUSES)
        sim_violated(c->world, "true-outcome", c->letter->serial,
                     "recipient %d %s, but %s says \"%s\" after %zu of %zu reported results",
                     r->address, r->has_it ? "has it" : "does not have it", view, word, c->arrived,
                     c->result_count);
    else
        use_excuse(c, r, excuse);
}

/* A program that resends on this word makes a duplicate if the recipient has the letter. */
static void judge_resend_safe(const struct case_ *c, struct recipient *r)
{
    if (!r->has_it)
        return;
    if (!is_delivery_unreported(c, r) || !has_had_two_copies(c, r))
        sim_violated(c->world, "safe-to-resend", c->letter->serial,
                     "recipient %d has it, but the status says \"resend-safe\" after %zu of %zu "
                     "reported results",
                     r->address, c->arrived, c->result_count);
    else
        use_excuse(c, r, SIM_X_DELIVERY_UNREPORTED);
}

/* Takes ownership of shown. */
static void judge_status(struct case_ *c, json_t *shown)
{
    for (unsigned i = 0; i < c->letter->entry->to_count; i++) {
        const json_t *row = json_array_get(shown, i);

        judge(c, &c->recipient[i], "the status", x4_json_text_or(row, "status", "missing"));
        if (x4_json_flag(row, "resend-safe"))
            judge_resend_safe(c, &c->recipient[i]);
    }
    json_decref(shown);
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

/* The recipient to whom a message was redirected has a row of its own. */
static void judge_row(const struct case_ *c, struct recipient *r, const json_t *rows)
{
    const char *word = "missing";

    JSON_FOR(row, rows) {
        if (address_in(row, "address") == r->address ||
            (!r->number && address_in(row, "reported-for") == r->address))
            word = x4_json_text_or(row, "outcome", word);
    }
    if (strcmp(word, "redirected") != 0)
        judge(c, r, "tracking", word);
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
    json_t *rows = sim_shown_tracking(c->node, c->letter);

    for (unsigned i = 0; i < c->letter->entry->to_count; i++)
        judge_row(c, &c->recipient[i], rows);
    ARRIVED_RESULTS(result, c)
    {
        struct recipient other = {.address = result->address};

        if (is_named(c, other.address) || !is_first_on_its_address(c, result))
            continue;
        if (c->has_lists)
            other = truth_by_address(c, other.address);
        else if (sim_robot_reports_on(other.address))
            other.has_it = !sim_robot_bounces(other.address);
        else
            continue;
        judge_row(c, &other, rows);
    }
    json_decref(rows);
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
            c.has_lists ? truth_by_address(&c, letter->entry->to[i]) : truth_by_position(&c, i);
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
