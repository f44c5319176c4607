/* SPDX-License-Identifier: Apache-2.0 */
/* Adds up the tracking records of one message to its present state: its envelope, the outcome for
 * each recipient, and whether a delivery report is overdue. The store has only the single steps,
 * such as "submitted", "transfer-out" and "delivered". Reports are only collected here, and are
 * applied by reported_outcomes.c. shown_summary.c then sets the outcomes. */
#include "management/tracking/recipient_state.h"

#include "base/error.h"
#include "base/json.h"
#include "base/units.h"

#include <ctype.h>

/* ---- records --------------------------------------------------------------------------------- */

bool track_is_arrival(const struct store_track *record)
{
    return slice_eq(record->action, SLICE_LIT("submitted")) ||
           slice_eq(record->action, SLICE_LIT("transfer-in")) ||
           slice_eq(record->action, SLICE_LIT("refused"));
}

static bool is_report_made(const struct store_track *record)
{
    return slice_eq(record->action, SLICE_LIT("report-made"));
}

bool track_begins_report(const struct store_track *record)
{
    return is_report_made(record) || (track_is_arrival(record) &&
                                      slice_find(record->detail, SLICE_LIT("\"kind\":\"report\"")));
}

bool track_requests_report(const struct store_track *record)
{
    return slice_eq(record->action, SLICE_LIT("submitted")) &&
           slice_find(record->detail, SLICE_LIT("\"report-requests\":"));
}

/* ---- outcomes -------------------------------------------------------------------------------- */

enum {
    RANK_NONE = -1,
    RANK_HERE,
    RANK_SENT,
    RANK_SPARED,
    RANK_FINAL,
    RANK_ORDERED,
    RANK_DELIVERED
};

/* What a tracking record means for its recipients. Among the steps of this MTA, a later record
 * replaces an earlier one unless that has a higher rank. */
static const struct meaning {
    const char *action, *step;
    int rank;
    enum mts_result result;
    const char *detail[2]; /* members that explain it */
} meanings[] = {
    {"held", "held", RANK_HERE, MTS_RESULT_PENDING, {"user"}},
    {"released", "pending", RANK_HERE, MTS_RESULT_PENDING, {"user"}},
    {"in-doubt", "pending", RANK_NONE, MTS_RESULT_PENDING, {NULL}},
    {"transfer-out", "sent", RANK_SENT, MTS_RESULT_RELAYED, {"connector"}},
    {"delivered", "delivered", RANK_DELIVERED, MTS_RESULT_DELIVERED, {"mailbox"}},
    /* as when a report answers a probe */
    {"deliverable", "delivered", RANK_FINAL, MTS_RESULT_DELIVERED, {"object"}},
    {"redirected", "redirected", RANK_FINAL, MTS_RESULT_PENDING, {"to"}},
    /* follows the record of the delivery */
    {"copied", "delivered", RANK_HERE, MTS_RESULT_DELIVERED, {NULL}},
    {"distributed", "pending", RANK_HERE, MTS_RESULT_PENDING, {"list"}},
    {"expanded", "expanded", RANK_FINAL, MTS_RESULT_EXPANDED, {"list"}},
    {"already-served", "delivered", RANK_SPARED, MTS_RESULT_DELIVERED, {"object"}},
    {"dead-letter", "dead-letter", RANK_FINAL, MTS_RESULT_STOPPED, {"mailbox"}},
    {"not-delivered", "not-delivered", RANK_FINAL, MTS_RESULT_FAILED, {"reason", "diagnostic"}},
    {"reported-delivered", "delivered", RANK_NONE, MTS_RESULT_DELIVERED, {NULL}},
    {"reported-failed", "not-delivered", RANK_NONE, MTS_RESULT_FAILED, {"reason", "diagnostic"}},
    {"report-delivered", "delivered", RANK_FINAL, MTS_RESULT_DELIVERED, {"mailbox"}},
    {"report-absorbed", "delivered", RANK_FINAL, MTS_RESULT_DELIVERED, {NULL}},
    {"report-discarded", "not-delivered", RANK_FINAL, MTS_RESULT_STOPPED, {"why"}},
    {"discarded", "not-delivered", RANK_SPARED, MTS_RESULT_STOPPED, {"connector"}},
    {"refused", "refused", RANK_FINAL, MTS_RESULT_FAILED, {"reply"}},
    /* A gateway's words come by another way than its reports, which say more if there are any. */
    {"gateway-deferred", "pending", RANK_NONE, MTS_RESULT_PENDING, {NULL}},
    {"gateway-passed", "sent", RANK_SENT, MTS_RESULT_RELAYED, {"connector"}},
    {"gateway-refused", "not-delivered", RANK_SPARED, MTS_RESULT_STOPPED, {"reply"}},
    {"returned", "returned", RANK_ORDERED, MTS_RESULT_STOPPED, {"user"}},
    {"cancelled", "cancelled", RANK_ORDERED, MTS_RESULT_FAILED, {"user"}},
    {"deleted", "deleted", RANK_ORDERED, MTS_RESULT_STOPPED, {"user"}},
};

bool track_outcome_at(size_t index, struct track_outcome *out)
{
    if (index >= sizeof(meanings) / sizeof(meanings[0]))
        return false;
    *out = (struct track_outcome){meanings[index].action, meanings[index].step,
                                  mts_state_name(mts_state_of_result(meanings[index].result))};
    return true;
}

static const struct meaning *meaning_of(struct slice action)
{
    for (size_t i = 0; i < sizeof(meanings) / sizeof(meanings[0]); i++) {
        if (slice_eq(action, slice_str(meanings[i].action)))
            return &meanings[i];
    }
    return NULL;
}

static json_t *explanation(const struct meaning *m, const json_t *detail)
{
    const char *first = x4_json_text(detail, m->detail[0] ? m->detail[0] : "");
    const char *second = x4_json_text(detail, m->detail[1] ? m->detail[1] : "");

    if (first && second)
        return json_sprintf("%s/%s", first, second);
    return first ? json_string(first) : NULL;
}

/* This file copies members with json_object_set(), which does nothing if the value is missing. */

size_t recipient_index_of(const struct tracked_message *m, const char *address)
{
    const json_t *index = json_object_get(m->by_address, address);

    return index ? (size_t)json_integer_value(index) : MTS_NO_RECIPIENT;
}

const json_t *tracked_message_recipient(const struct tracked_message *m, const char *address)
{
    const size_t index = recipient_index_of(m, address);

    return index == MTS_NO_RECIPIENT ? NULL : recipient_state_at(m, index)->json;
}

struct recipient_state *recipient_find_or_add(struct tracked_message *m, const char *address,
                                              enum mts_recipient_role role)
{
    /* A recipient in doubt may have led to the same list members and targets before. */
    struct recipient_state state = {
        .rank = RANK_HERE, .role = role, .was_in_doubt = m->was_in_doubt};
    size_t index = recipient_index_of(m, address);

    if (!address || m->states.error)
        return NULL;
    if (index != MTS_NO_RECIPIENT)
        return recipient_state_at(m, index);
    index = recipient_state_count(m);
    state.json = json_pack("{s:s, s:s}", "address", address, "step", "pending");
    if (json_array_append_new(m->recipients, state.json))
        buf_fail(&m->states, X4_ENOMEM);
    buf_append(&m->states, &state, sizeof(state));
    if (m->states.error)
        return NULL;
    json_object_set_new(m->by_address, address, json_integer((json_int_t)index));
    return recipient_state_at(m, index);
}

/* For the recipient of a step that follows the arrival. */
static struct recipient_state *find_recipient(struct tracked_message *m, const json_t *name)
{
    return recipient_find_or_add(m, json_string_value(name), MTS_ROLE_DERIVED);
}

/* The words of a refusal at a gateway say more than the codes of X.411 that are made of them.
 * Returns NULL for any other record. */
static json_t *cause_at_gateway(const struct store_track *t, const json_t *detail)
{
    const char *reply = x4_json_text_or(detail, "reply", "");

    if (slice_eq(t->action, SLICE_LIT("refused")))
        return json_pack("{s:s+, s:s}", "text", "The gateway replied ", reply, "advice",
                         "The message was not accepted into X.400, so the sender must resend it.");
    if (*reply && slice_eq(t->action, SLICE_LIT("gateway-refused")))
        return json_pack(
            "{s:o, s:s}", "text", json_sprintf("%c%s", toupper((unsigned char)*reply), reply + 1),
            "advice",
            "Check the address. If it is correct, contact the operator of the remote server.");
    return NULL;
}

static void copy_details(json_t *recipient, const json_t *detail)
{
    static const char *const copied[] = {"connector", "reason", "diagnostic",
                                         "report",    "reply",  "unreadable-for-pp"};

    for (size_t i = 0; i < sizeof(copied) / sizeof(copied[0]); i++)
        json_object_set(recipient, copied[i], json_object_get(detail, copied[i]));
    json_object_set(recipient, "why", json_object_get(detail, "detail"));
}

static void set_outcome(json_t *recipient, const struct meaning *m, const json_t *detail,
                        int64_t time_ms)
{
    json_object_set_new(recipient, "step", json_string(m->step));
    json_object_set_new(recipient, "time-ms", json_integer((json_int_t)time_ms));
    if (json_object_set_new(recipient, "detail", explanation(m, detail)))
        json_object_del(recipient, "detail");
}

void recipient_show_outcome(json_t *recipient, const char *action, const json_t *detail,
                            int64_t time_ms)
{
    copy_details(recipient, detail);
    set_outcome(recipient, meaning_of(slice_str(action)), detail, time_ms);
}

/* The recipient's own copy has failed. Following another copy would hide that failure. */
static bool is_redirection_of_further_copy(const struct recipient_state *r,
                                           const struct store_track *t)
{
    return slice_eq(t->action, SLICE_LIT("redirected")) && r->was_addressed_again &&
           mts_result_is_failure(r->result);
}

static void note_outcome(struct recipient_state *r, const struct meaning *m,
                         const struct store_track *t, const json_t *detail)
{
    enum mts_result result = m->result;

    if (r && slice_eq(t->action, SLICE_LIT("distributed")))
        r->was_addressed_again = true;
    if (r && x4_json_flag(detail, "in-doubt"))
        r->was_in_doubt = true;
    /* Mail that a loop brings back fails here, although an earlier copy has been delivered. */
    if (!r || (r->rank == RANK_DELIVERED && m->rank < RANK_DELIVERED))
        return;
    if (is_redirection_of_further_copy(r, t))
        return;
    if (result == MTS_RESULT_FAILED)
        result = mts_result_of_failure(x4_json_text(detail, "reason"),
                                       x4_json_text(detail, "diagnostic"));
    if (result > r->result)
        r->result = result;
    copy_details(r->json, detail);
    json_object_set_new(r->json, "cause", cause_at_gateway(t, detail));
    if (r->rank > m->rank)
        return;
    r->rank = m->rank;
    r->is_in_local_mailbox = m->rank == RANK_DELIVERED;
    set_outcome(r->json, m, detail, t->time_ms);
}

/* After a redirection the new recipient takes the place of the intended one, about whom no report
 * will come. */
static void add_forwarding_recipient(struct tracked_message *m, const struct store_track *t,
                                     const json_t *detail)
{
    const json_t *before = tracked_message_recipient(m, x4_json_text(detail, "address"));
    const bool is_redirection = slice_eq(t->action, SLICE_LIT("redirected"));
    const bool is_known = tracked_message_recipient(m, x4_json_text(detail, "to")) != NULL;
    struct recipient_state *to;

    if (!is_redirection && !slice_eq(t->action, SLICE_LIT("copied")))
        return;
    to = find_recipient(m, json_object_get(detail, "to"));
    if (!to || !is_redirection)
        return;
    to->was_addressed_again |= is_known;
    json_object_set(to->json, "report-requested", json_object_get(before, "report-requested"));
}

static void add_outcome(struct tracked_message *m, const struct meaning *meaning,
                        const struct store_track *t, json_t *detail)
{
    const json_t *names = json_object_get(detail, "recipients");
    const json_t *name = json_object_get(detail, "address");

    /* Records of dead letters, and deliveries recorded by the first release, have no address. */
    if (!name && !x4_json_text_is(m->json, "kind", "report"))
        name = json_object_get(detail, "mailbox");
    if (names) {
        JSON_FOR(each, names)
            note_outcome(find_recipient(m, each), meaning, t, detail);
    } else if (name) {
        note_outcome(find_recipient(m, name), meaning, t, detail);
    } else {
        for (size_t i = 0; i < recipient_state_count(m); i++)
            note_outcome(recipient_state_at(m, i), meaning, t, detail);
    }
    add_forwarding_recipient(m, t, detail);
    summary_note_list(m, t->action, detail);
}

static void add_report(struct tracked_message *m, const struct meaning *meaning,
                       const struct store_track *t, json_t *detail)
{
    if (!x4_json_text(detail, "address"))
        return;
    if (!m->reports)
        m->reports = json_array();
    json_object_set_new(detail, "delivered", json_boolean(meaning->result == MTS_RESULT_DELIVERED));
    json_object_set_new(detail, "time-ms", json_integer((json_int_t)t->time_ms));
    if (json_array_append(m->reports, detail))
        buf_fail(&m->states, X4_ENOMEM);
}

static void add_own_report(struct tracked_message *m, const json_t *detail)
{
    if (!m->own_reports)
        m->own_reports = json_object();
    if (json_object_set_new(m->own_reports, x4_json_text_or(detail, "report", ""), json_true()))
        buf_fail(&m->states, X4_ENOMEM);
}

static bool was_sent_over(const json_t *recipient, const char *connector)
{
    return x4_json_text_is(recipient, "step", "sent") &&
           x4_json_text_is(recipient, "connector", connector);
}

/* A "discarded" record lists no recipients. It applies to the recipients whose copy the next MTA
 * (running PP) could not decode. */
static void add_discard(struct tracked_message *m, const struct meaning *meaning,
                        const struct store_track *t, const json_t *detail)
{
    const char *connector = x4_json_text_or(detail, "connector", "");

    for (size_t i = 0; i < recipient_state_count(m); i++) {
        json_t *recipient = recipient_state_at(m, i)->json;

        if (!x4_json_flag(recipient, "unreadable-for-pp") || !was_sent_over(recipient, connector))
            continue;
        note_outcome(recipient_state_at(m, i), meaning, t, detail);
        json_object_set_new(
            recipient, "cause",
            json_pack("{s:s, s:s}", "text",
                      "The next MTA runs PP, which discarded the message because it could not "
                      "decode the extensions",
                      "advice",
                      "The sender was not notified. Ask the sender to resend the message."));
    }
}

/* If a message that was submitted here arrives again, another MTA has sent it back. */
static void add_arrived_recipients(struct tracked_message *m, const struct store_track *t,
                                   const json_t *detail)
{
    const json_t *names = json_object_get(detail, "recipients");
    const json_t *numbers = json_object_get(detail, "numbers");
    const bool is_submission = slice_eq(t->action, SLICE_LIT("submitted"));
    const bool has_come_back = m->was_submitted_here && !is_submission;

    m->was_submitted_here |= is_submission;
    JSON_FOR_AT(i, name, names) {
        struct recipient_state *r = recipient_find_or_add(
            m, json_string_value(name), has_come_back ? MTS_ROLE_FOREIGN : MTS_ROLE_SPECIFIED);
        const int64_t number =
            numbers ? json_integer_value(json_array_get(numbers, i)) : ++m->last_position;

        if (r && !r->number && !has_come_back)
            r->number = number;
        if (r && has_come_back)
            r->was_addressed_again = true;
    }
    JSON_FOR(position, json_object_get(detail, "report-requests")) {
        struct recipient_state *r =
            find_recipient(m, json_array_get(names, (size_t)json_integer_value(position)));

        if (r)
            json_object_set_new(r->json, "report-requested", json_true());
    }
}

static void add_arrival(struct tracked_message *m, const struct store_track *t,
                        const json_t *detail)
{
    static const char *const copied[] = {
        "kind",       "originator",   "from",       "user", "content-length", "priority",
        "content-id", "content-type", "last-trace", "ats",  "filed",          "security-label"};

    add_arrived_recipients(m, t, detail);
    if (json_object_get(m->json, "time-ms"))
        return; /* This is a further copy, or a record that only lists more recipients. */
    json_object_set_new(m->json, "time-ms", json_integer((json_int_t)t->time_ms));
    for (size_t i = 0; i < sizeof(copied) / sizeof(copied[0]); i++)
        json_object_set(m->json, copied[i], json_object_get(detail, copied[i]));
    json_object_set(m->json, "source", json_object_get(detail, "from"));
    json_object_set(m->json, "subject-mts-id", json_object_get(detail, "subject"));
}

/* The one recipient of a report is its destination. The record's own "recipients" are those about
 * whom it reports. */
static void add_report_made(struct tracked_message *m, const struct store_track *t,
                            const json_t *detail)
{
    json_t *arrival = json_pack("{s:s, s:[O*], s:O*}", "kind", "report", "recipients",
                                json_object_get(detail, "destination"), "subject",
                                json_object_get(detail, "subject"));

    add_arrival(m, t, arrival);
    json_decref(arrival);
}

static const char *overdue_setting_of(const struct tracked_message *m)
{
    if (x4_json_text_is(m->json, "priority", "urgent"))
        return "report-overdue-urgent";
    if (x4_json_text_is(m->json, "priority", "non-urgent"))
        return "report-overdue-non-urgent";
    return "report-overdue-normal";
}

/* A report becomes overdue some time after the transfer. While a message is still here, its report
 * is never overdue: the message itself is then late or deferred. */
void tracked_message_find_overdue(struct tracked_message *m, const struct conf_object *server,
                                  int64_t now_ms)
{
    const char *limit = overdue_setting_of(m);

    for (size_t i = 0; i < recipient_state_count(m); i++) {
        const struct recipient_state *state = recipient_state_at(m, i);
        json_t *r = state->json;
        int64_t due_ms = x4_json_int(r, "time-ms");

        if (state->result > MTS_RESULT_RELAYED || x4_json_text_is(r, "step", "redirected"))
            continue;
        if (!json_object_get(r, "report-requested"))
            continue;
        m->awaits_report = true;
        due_ms += conf_int(server, limit) * SECOND_MS;
        if (state->result == MTS_RESULT_PENDING || due_ms > now_ms)
            continue;
        json_object_set_new(r, "overdue-ms", json_integer(due_ms));
        if (!m->overdue_ms || due_ms < m->overdue_ms) {
            m->overdue_ms = due_ms;
            m->overdue_connector = x4_json_text(r, "connector");
        }
    }
}

void tracked_message_add(struct tracked_message *m, const struct store_track *t)
{
    const struct meaning *meaning = meaning_of(t->action);
    const bool names_own_report = slice_eq(t->action, SLICE_LIT("report-generated"));
    const bool needs_detail =
        meaning || track_is_arrival(t) || is_report_made(t) || names_own_report;
    json_t *detail = needs_detail ? x4_json_parse(t->detail) : NULL;

    m->was_in_doubt |= slice_eq(t->action, SLICE_LIT("in-doubt"));
    if (track_is_arrival(t))
        add_arrival(m, t, detail);
    if (meaning && slice_has_prefix(t->action, "reported-"))
        add_report(m, meaning, t, detail);
    else if (meaning && slice_eq(t->action, SLICE_LIT("discarded")))
        add_discard(m, meaning, t, detail);
    else if (meaning)
        add_outcome(m, meaning, t, detail);
    else if (is_report_made(t))
        add_report_made(m, t, detail);
    else if (names_own_report)
        add_own_report(m, detail);
    json_decref(detail);
}

int tracked_message_begin(struct tracked_message *m, struct slice mts_id)
{
    *m = (struct tracked_message){
        .json = json_pack("{s:o, s:s, s:[]}", "mts-id", control_text(mts_id), "priority", "normal",
                          "recipients"),
        .by_address = json_object(),
    };
    buf_init(&m->states, CONTROL_ARENA);
    m->recipients = json_object_get(m->json, "recipients");
    return m->json && m->by_address ? X4_OK : X4_ENOMEM;
}

void tracked_message_end(struct tracked_message *m)
{
    json_decref(m->json);
    json_decref(m->by_address);
    json_decref(m->reports);
    json_decref(m->own_reports);
    json_decref(m->lists);
    buf_free(&m->states);
    *m = (struct tracked_message){.json = NULL};
}
