/* SPDX-License-Identifier: Apache-2.0 */
/* Adds up the tracking records of one message to its present state: its envelope, the outcome for
 * each recipient, and whether a delivery report is overdue. The store has only the single steps,
 * such as "submitted", "transfer-out" and "delivered". */
#include "management/tracking/tracked_message.h"

#include "base/error.h"
#include "base/json.h"
#include "base/units.h"
#include "mta/routing/resolve.h"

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

static bool makes_numbers_doubtful(const struct store_track *record)
{
    return slice_eq(record->action, SLICE_LIT("transfer-in")) ||
           slice_eq(record->action, SLICE_LIT("distributed")) ||
           slice_eq(record->action, SLICE_LIT("copied"));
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

enum { RANK_NONE = -1, RANK_HERE, RANK_SENT, RANK_SPARED, RANK_FINAL, RANK_ORDERED };

/* What a tracking record means for its recipients. A later record replaces an earlier one, unless
 * the earlier one has a higher rank. That is needed because a report may be recorded before the
 * transfer of the message that it is about. */
static const struct meaning {
    const char *action, *outcome;
    int rank;
    const char *detail[2]; /* members that explain it */
} meanings[] = {
    {"held", "held", RANK_HERE, {"user"}},
    {"released", "on-its-way", RANK_HERE, {"user"}},
    {"transfer-out", "sent", RANK_SENT, {"connector"}},
    {"delivered", "delivered", RANK_FINAL, {"mailbox"}},
    {"deliverable", "delivered", RANK_FINAL, {"object"}}, /* as when a report answers a probe */
    {"redirected", "redirected", RANK_FINAL, {"to"}},
    {"copied", "delivered", RANK_HERE, {NULL}}, /* follows the record of the delivery */
    {"distributed", "on-its-way", RANK_HERE, {"list"}},
    {"expanded", "expanded", RANK_FINAL, {"list"}},
    {"already-served", "delivered", RANK_SPARED, {"object"}},
    {"dead-letter", "dead-letter", RANK_FINAL, {"mailbox"}},
    {"not-delivered", "not-delivered", RANK_FINAL, {"reason", "diagnostic"}},
    {"reported-delivered", "delivered", RANK_FINAL, {NULL}},
    {"reported-failed", "not-delivered", RANK_FINAL, {"reason", "diagnostic"}},
    {"report-delivered", "delivered", RANK_FINAL, {"mailbox"}},
    {"report-absorbed", "delivered", RANK_FINAL, {NULL}},
    {"report-discarded", "not-delivered", RANK_FINAL, {"why"}},
    {"discarded", "not-delivered", RANK_SPARED, {"connector"}},
    {"refused", "refused", RANK_FINAL, {"reply"}},
    /* A gateway's words come by another way than its reports, which say more if there are any. */
    {"gateway-deferred", "on-its-way", RANK_NONE, {NULL}},
    {"gateway-passed", "sent", RANK_SENT, {"connector"}},
    {"gateway-refused", "not-delivered", RANK_SPARED, {"reply"}},
    {"returned", "returned", RANK_ORDERED, {"user"}},
    {"cancelled", "cancelled", RANK_ORDERED, {"user"}},
    {"deleted", "deleted", RANK_ORDERED, {"user"}},
};

bool track_outcome_at(size_t index, const char **action, const char **outcome)
{
    if (index >= sizeof(meanings) / sizeof(meanings[0]))
        return false;
    *action = meanings[index].action;
    *outcome = meanings[index].outcome;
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

/* Returns the recipient's member of by_address, and adds it if it is new. */
static json_t *find_recipient(const struct tracked_message *m, const json_t *name)
{
    const char *address = json_string_value(name);

    if (address && !json_object_get(m->by_address, address)) {
        json_t *r = json_pack("{s:s, s:s}", "address", address, "outcome", "on-its-way");

        json_object_set_new(m->by_address, address, json_pack("[O, i]", r, RANK_HERE));
        json_array_append_new(m->recipients, r);
    }
    return json_object_get(m->by_address, address);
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

static void note_outcome(json_t *known, const struct meaning *m, const struct store_track *t,
                         const json_t *detail)
{
    static const char *const copied[] = {"connector", "reason", "diagnostic",
                                         "report",    "reply",  "unreadable-for-pp"};
    json_t *recipient = json_array_get(known, 0), *rank = json_array_get(known, 1);

    for (size_t i = 0; i < sizeof(copied) / sizeof(copied[0]); i++)
        json_object_set(recipient, copied[i], json_object_get(detail, copied[i]));
    json_object_set_new(recipient, "cause", cause_at_gateway(t, detail));
    json_object_set(recipient, "why", json_object_get(detail, "detail"));
    if (json_integer_value(rank) > m->rank)
        return;
    json_integer_set(rank, m->rank);
    json_object_set_new(recipient, "outcome", json_string(m->outcome));
    json_object_set_new(recipient, "time-ms", json_integer((json_int_t)t->time_ms));
    if (json_object_set_new(recipient, "detail", explanation(m, detail)))
        json_object_del(recipient, "detail");
}

static const char *redirected_to(const json_t *known)
{
    const json_t *r = json_array_get(known, 0);

    return strcmp(x4_json_text_or(r, "outcome", ""), "redirected") == 0
               ? x4_json_text_or(r, "detail", "")
               : NULL;
}

/* After a redirection the new recipient takes the place of the intended one, about whom no report
 * will come. */
static void add_redirection(struct tracked_message *m, const struct store_track *t,
                            const json_t *detail)
{
    static const struct meaning elsewhere = {NULL, "redirected", RANK_FINAL, {"to"}};
    json_t *address = json_object_get(detail, "address");
    const json_t *to = json_object_get(detail, "to"),
                 *intended = json_object_get(detail, "intended");

    if (to && slice_eq(t->action, SLICE_LIT("redirected"))) {
        const json_t *before = json_array_get(find_recipient(m, address), 0);

        recipient_index_set(&m->index, x4_json_int(detail, "recipient"),
                            json_object_get(detail, "to"));
        json_object_set(json_array_get(find_recipient(m, to), 0), "report-requested",
                        json_object_get(before, "report-requested"));
    } else if (to && slice_eq(t->action, SLICE_LIT("copied"))) {
        find_recipient(m, to);
    } else if (intended) {
        const char *name;
        json_t *step = json_pack("{s:O*}", "to", address), *known = find_recipient(m, intended);

        for (int n = 0; n < MTA_REDIRECTIONS && (name = redirected_to(known)); n++)
            known = json_object_get(m->by_address, name);
        /* If the intended recipient has kept the message, the report is about a deputy's copy. */
        if (!x4_json_text_is(json_array_get(known, 0), "outcome", "delivered"))
            note_outcome(known, &elsewhere, t, step);
        json_decref(step);
    }
}

static void add_outcome(struct tracked_message *m, const struct meaning *meaning,
                        const struct store_track *t, const json_t *detail)
{
    const json_t *names = json_object_get(detail, "recipients");
    const json_t *name = json_object_get(detail, "address");

    add_redirection(m, t, detail);
    /* Records of dead letters, and deliveries recorded by the first release, have no address. */
    if (!name && !x4_json_text_is(m->json, "kind", "report"))
        name = json_object_get(detail, "mailbox");
    if (names) {
        JSON_FOR(each, names)
            note_outcome(find_recipient(m, each), meaning, t, detail);
    } else if (name) {
        note_outcome(find_recipient(m, name), meaning, t, detail);
    } else {
        JSON_FOR_MEMBER(address, each, m->by_address)
            note_outcome(each, meaning, t, detail);
    }
}

static enum mts_membership membership_of(const struct tracked_message *m, const json_t *detail)
{
    const json_t *is_member = json_object_get(detail, "list-member");

    if (json_is_true(is_member))
        return MTS_MEMBER;
    return is_member && !m->has_doubtful_numbers ? MTS_NOT_MEMBER : MTS_MAYBE_MEMBER;
}

/* Replaces the addresses in a report's record with those that the message has. */
static void match_report(struct tracked_message *m, json_t *detail)
{
    json_t *actual = json_object_get(detail, "address");
    json_t *intended = json_object_get(detail, "intended");
    const bool is_redirected = intended && !json_equal(intended, actual);
    const int64_t number = x4_json_int(detail, "recipient");
    const enum mts_membership membership = membership_of(m, detail);
    json_t *match;

    intended = recipient_index_match(&m->index, m->recipients, intended, number, membership);
    /* After a redirection, the actual recipient is somebody else with the same number, even if the
     * two addresses resemble each other. */
    match = recipient_index_match(&m->index, m->recipients, actual, number,
                                  is_redirected && membership == MTS_NOT_MEMBER ? MTS_MAYBE_MEMBER
                                                                                : membership);
    if (is_redirected && json_equal(match, intended))
        match = recipient_index_match(&m->index, m->recipients, actual, 0, membership);
    json_object_set(detail, "intended", intended);
    json_object_set(detail, "address", match);
}

static bool was_sent_over(const json_t *recipient, const char *connector)
{
    return x4_json_text_is(recipient, "outcome", "sent") &&
           x4_json_text_is(recipient, "connector", connector);
}

/* A "discarded" record lists no recipients. It applies to the recipients whose copy the next MTA
 * (running PP) could not decode, unless a report has already given their outcome. */
static void add_discard(struct tracked_message *m, const struct meaning *meaning,
                        const struct store_track *t, const json_t *detail)
{
    const char *connector = x4_json_text_or(detail, "connector", "");

    JSON_FOR_MEMBER(address, known, m->by_address) {
        json_t *recipient = json_array_get(known, 0);

        if (!x4_json_flag(recipient, "unreadable-for-pp") || !was_sent_over(recipient, connector))
            continue;
        note_outcome(known, meaning, t, detail);
        json_object_set_new(
            recipient, "cause",
            json_pack("{s:s, s:s}", "text",
                      "The next MTA runs PP, which discarded the message because it could not "
                      "decode the extensions",
                      "advice",
                      "The sender was not notified. Ask the sender to resend the message."));
    }
}

static void add_arrival(struct tracked_message *m, const struct store_track *t,
                        const json_t *detail)
{
    static const char *const copied[] = {
        "kind",       "originator",   "from",       "user", "content-length", "priority",
        "content-id", "content-type", "last-trace", "ats",  "filed",          "security-label"};
    const json_t *names = json_object_get(detail, "recipients");

    recipient_index_add_arrival(&m->index, detail);
    JSON_FOR(each, names)
        find_recipient(m, each);
    JSON_FOR(each, json_object_get(detail, "report-requests")) {
        const json_t *name = json_array_get(names, (size_t)json_integer_value(each));

        json_object_set_new(json_array_get(find_recipient(m, name), 0), "report-requested",
                            json_true());
    }
    if (json_object_get(m->json, "time-ms"))
        return; /* This is a further copy, or a record that only lists more recipients. */
    json_object_set_new(m->json, "time-ms", json_integer((json_int_t)t->time_ms));
    for (size_t i = 0; i < sizeof(copied) / sizeof(copied[0]); i++)
        json_object_set(m->json, copied[i], json_object_get(detail, copied[i]));
    json_object_set(m->json, "source", json_object_get(detail, "from")); /* name in release 0.1.0 */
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

/* A report becomes overdue some time after the transfer. While a message is still here, its report
 * is never overdue: the message itself is then late or deferred. */
void tracked_message_finish(struct tracked_message *m, const struct conf_object *server,
                            int64_t now_ms)
{
    const char *priority = x4_json_text_or(m->json, "priority", "");
    const char *limit = strcmp(priority, "urgent") == 0       ? "report-overdue-urgent"
                        : strcmp(priority, "non-urgent") == 0 ? "report-overdue-non-urgent"
                                                              : "report-overdue-normal";

    JSON_FOR_MEMBER(address, known, m->by_address) {
        json_t *r = json_array_get(known, 0);
        const json_int_t rank = json_integer_value(json_array_get(known, 1));
        int64_t due_ms = x4_json_int(r, "time-ms");

        if (rank > RANK_SENT || !json_object_get(r, "report-requested"))
            continue;
        m->awaits_report = true;
        due_ms += conf_int(server, limit) * SECOND_MS;
        if (rank < RANK_SENT || due_ms > now_ms)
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
    const bool needs_detail = meaning || track_is_arrival(t) || is_report_made(t);
    json_t *detail = needs_detail ? x4_json_parse(t->detail) : NULL;

    m->has_doubtful_numbers |= makes_numbers_doubtful(t);
    if (slice_has_prefix(t->action, "reported-"))
        match_report(m, detail);
    if (track_is_arrival(t))
        add_arrival(m, t, detail);
    if (meaning && slice_eq(t->action, SLICE_LIT("discarded")))
        add_discard(m, meaning, t, detail);
    else if (meaning)
        add_outcome(m, meaning, t, detail);
    else if (is_report_made(t))
        add_report_made(m, t, detail);
    json_decref(detail);
}

int tracked_message_begin(struct tracked_message *m, struct slice mts_id)
{
    *m = (struct tracked_message){
        .json = json_pack("{s:o, s:s, s:[]}", "mts-id", control_text(mts_id), "priority", "normal",
                          "recipients"),
        .by_address = json_object(),
    };
    m->recipients = json_object_get(m->json, "recipients");
    return m->json && m->by_address ? X4_OK : X4_ENOMEM;
}

void tracked_message_end(struct tracked_message *m)
{
    json_decref(m->json);
    json_decref(m->by_address);
    recipient_index_clear(&m->index);
    *m = (struct tracked_message){.json = NULL};
}
