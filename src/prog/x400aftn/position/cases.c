/* SPDX-License-Identifier: Apache-2.0 */
/* Stores the cases in the table "cases", and defines the actions that are available for each kind
 * of case. */
#include "prog/x400aftn/position/cases.h"

#include <assert.h>

enum { SEND = OFFER_AGAIN | OFFER_CORRECT | OFFER_TELL_ORIGINATOR };

static const struct case_kind kinds[] = {
    {"unknown-originator", "Unknown originator", OFFER_ADD_USER | SEND | OFFER_GIVE_UP},
    {"unknown-addressee", "Unknown addressee", OFFER_ADD_USER | SEND, .is_of_addressee = true},
    {"asymmetric-mapping", "Asymmetric address mapping", .is_remark = true},
    {"not-delivered", "Not delivered in the AMHS", SEND | OFFER_GIVE_UP, true, true},
    {"distress", "Distress message"},
    {"irregular-distress", "Irregular distress message"},
    {"unacknowledged", "Distress message not acknowledged", OFFER_AGAIN | OFFER_CORRECT,
     .is_of_addressee = true},
    {"optional-data", "Optional data was changed", OFFER_ANSWER, .is_remark = true},
    {"unmatched-service", "Service message relayed as text", .is_remark = true},
    {"misrouted", "Misrouted receipt or report", .is_remark = true},
    {"unmatched-failure", "Non-delivery report for an unknown message", OFFER_ANSWER, true,
     .shown_as = "misrouted"},
    {"other-gateway", "Reply for an unavailable gateway", OFFER_ANSWER, true},
    {"for-operator", "Message for the operator", OFFER_ANSWER},
    {"notification", "Notification has no AFTN equivalent", OFFER_ANSWER, true},
    {"loop", "Routing loop", OFFER_CORRECT | OFFER_TELL_ORIGINATOR | OFFER_GIVE_UP},
    {"unreadable", "Incomplete or unreadable message", OFFER_CORRECT | OFFER_ASK_REPETITION},
    {"stranded", "Incomplete or unreadable message",
     OFFER_CORRECT | OFFER_ASK_REPETITION | OFFER_GIVE_UP, .shown_as = "unreadable"},
    {"characters", "Characters were replaced", OFFER_CORRECT | OFFER_ASK_REPETITION | OFFER_ANSWER,
     .is_remark = true},
    {"service", "Service message for the operator", OFFER_PASS_ON | OFFER_ANSWER,
     .is_remark = true},
    {"service-held", "Service message was not relayed",
     OFFER_PASS_ON | OFFER_ANSWER | OFFER_GIVE_UP, .shown_as = "service"},
    {"repetition-missing", "Requested message is not in the journal",
     OFFER_ASK_ORIGINATOR | OFFER_ANSWER},
    {"rejected", "The centre cannot read a message", SEND | OFFER_GIVE_UP},
    {"unanswered", "No acknowledgements from the centre"},
    {"unconfirmed", "Message may not have reached the centre",
     OFFER_CORRECT | OFFER_TELL_ORIGINATOR | OFFER_GIVE_UP},
    {"withdrawn", "Unconfirmed message was withdrawn", OFFER_AGAIN},
    {"numbers", "Messages may be missing"},
    {"silence", "No channel check", OFFER_IN_DOUBT | OFFER_GIVE_UP},
    {"not-received", "The centre has not received messages", OFFER_IN_DOUBT | OFFER_GIVE_UP},
    {"in-doubt", "Messages were sent on a failing circuit", OFFER_IN_DOUBT | OFFER_GIVE_UP},
    {"looped-line", "The line is looped back", OFFER_IN_DOUBT | OFFER_GIVE_UP},
    {"mta-away", "The MTA is not accepting messages"},
    {"restored", "Channel closed after a restore"},
    {NULL, "Unknown case type from a newer release"},
};

const struct case_kind *case_kind_of(const struct position_case *c)
{
    const struct case_kind *k = kinds;

    while (k->name && strcmp(k->name, c->kind) != 0)
        k++;
    return k;
}

const char *case_kind_name(const struct position_case *c)
{
    return case_kind_of(c)->shown_as ? case_kind_of(c)->shown_as : c->kind;
}

bool case_is_critical(const struct position_case *c)
{
    return c->is_distress && c->is_alarm && !case_kind_of(c)->is_remark;
}

/* Lists the variables for the columns of "cases", in column order. */
#define CASE_COLUMNS(c)                                                                            \
    SQL_VAR((c)->id), SQL_VAR((c)->time_ms), SQL_VAR((c)->serial), SQL_VAR((c)->kind),             \
        SQL_VAR((c)->text), SQL_VAR((c)->address), SQL_VAR((c)->is_alarm),                         \
        SQL_VAR((c)->is_distress), SQL_VAR((c)->closed_ms), SQL_VAR((c)->closed_by),               \
        SQL_VAR((c)->closed_how), SQL_VAR((c)->answer.priority), SQL_VAR((c)->answer.addressee),   \
        SQL_VAR((c)->answer.originator), SQL_VAR((c)->answer.text)

int cases_count(const struct gateway *g, struct case_counts *out)
{
    *out = (struct case_counts){.open = 0};
    return state_row(state_reader(g->state),
                     SQL("SELECT count(*), sum(is_alarm), sum(is_distress AND NOT is_alarm)"
                         " FROM cases WHERE is_open = 1"),
                     NULL, SQL_INTO(SQL_VAR(out->open), SQL_VAR(out->alarms), SQL_VAR(out->held)));
}

bool cases_are_caused_by_circuit(const struct gateway *g, bool alarms)
{
    int64_t has_other = 1;

    state_row(state_reader(g->state),
              SQL("SELECT EXISTS (SELECT 1 FROM cases WHERE is_open = 1 AND is_alarm = ? AND"
                  " (is_distress OR kind NOT IN"
                  " ('unconfirmed', 'unanswered', 'silence', 'not-received', 'looped-line')))",
                  SQL_INT(alarms)),
              NULL, SQL_INTO(SQL_VAR(has_other)));
    return !has_other;
}

int case_get(const struct gateway *g, int64_t id, struct arena *arena, struct position_case *out)
{
    return state_row(
        g->state,
        SQL("SELECT * FROM cases WHERE " JOURNAL_LIVE " AND id = ?", JOURNAL_NOW(g), SQL_VAR(id)),
        arena, SQL_INTO(CASE_COLUMNS(out)));
}

int case_get_entry(const struct gateway *g, const struct position_case *c, struct arena *arena,
                   struct entry *out)
{
    return entry_select(g,
                        SQL(JOURNAL_SELECT "(" JOURNAL_LIVE " OR " ENTRY_HAS_OPEN_CASE
                                           ") AND serial = ?",
                            JOURNAL_NOW(g), SQL_VAR(c->serial)),
                        arena, out);
}

int cases_list(const struct gateway *g, bool closed, struct case_page *page)
{
    struct query q = state_query(g->state, SQL("SELECT id, rank FROM cases WHERE " JOURNAL_LIVE
                                               " AND is_open = ? AND rank < ? ORDER BY rank DESC",
                                               JOURNAL_NOW(g), SQL_INT(!closed),
                                               SQL_INT(page->cursor ? page->cursor : INT64_MAX)));
    const size_t limit = page->limit < CASE_IDS ? page->limit : CASE_IDS;

    while (page->count < limit &&
           query_next(&q, NULL, SQL_INTO(SQL_VAR(page->ids[page->count]), SQL_VAR(page->cursor))))
        page->count++;
    if (page->count < limit || !query_next(&q, NULL, NULL))
        page->cursor = 0;
    return query_end(&q);
}

json_t *case_json(const struct position_case *c)
{
    json_t *closed = NULL;
    bool holds_distress;

    if (c->closed_ms)
        closed = json_pack("{s:I, s:s, s:s}", "time-ms", (json_int_t)c->closed_ms, "by",
                           c->closed_by, "how", c->closed_how);
    holds_distress = c->is_distress && !closed && (case_kind_of(c)->offers & OFFER_GIVE_UP);
    return json_pack("{s:o, s:I, s:s, s:s+, s:o, s:o*, s:b, s:b, s:o*}", "case",
                     position_id_json(c->id), "time-ms", (json_int_t)c->time_ms, "kind",
                     case_kind_name(c), "title", case_kind_of(c)->title,
                     holds_distress ? ": DISTRESS (SS) IS HELD" : "", "text",
                     position_text_json(slice_str(c->text)), "address",
                     position_text_json(slice_str(c->address)), "alarm", c->is_alarm, "distress",
                     case_is_critical(c), "closed", closed);
}

json_t *cases_of_entry(const struct gateway *g, int64_t serial)
{
    struct query q = state_query(g->state, SQL("SELECT * FROM cases WHERE " JOURNAL_LIVE
                                               " AND serial = ? ORDER BY id LIMIT ?",
                                               JOURNAL_NOW(g), SQL_VAR(serial), SQL_INT(CASE_IDS)));
    json_t *all = json_array();

    for (struct position_case c = {.kind = ""}; query_next(&q, NULL, SQL_INTO(CASE_COLUMNS(&c)));)
        json_array_append_new(all, case_json(&c));
    if (query_end(&q) == X4_OK)
        return all;
    json_decref(all);
    return NULL;
}

/* Open cases are listed in descending order of this value. */
static int urgency_of(const struct position_case *c)
{
    int urgency = 0;

    if (c->is_alarm)
        urgency++;
    if (case_is_critical(c))
        urgency++;
    return urgency;
}

int case_open(const struct gateway *g, struct position_case *c, const struct journal_entry *entry)
{
    assert(!c->id && !c->closed_ms);
    assert(!entry || entry->serial);
    c->serial = entry ? entry->serial : 0;
    c->time_ms = clock_wall_ms();
    c->id = state_insert(
        g->state,
        SQL("INSERT INTO cases VALUES (NULL, ?2, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, NULL, ?)",
            CASE_COLUMNS(c), SQL_INT(urgency_of(c))));
    return c->id < 0 ? X4_EIO : X4_OK;
}

/* Journal entries that were only kept for an open case (expires_ms = 0) are marked as expired
 * again. */
int case_close(const struct gateway *g, int64_t id, const char *by, const char *how)
{
    state_run(g->state, SQL("UPDATE journal SET expires_ms = 1 WHERE expires_ms = 0 AND serial IN"
                            " (SELECT serial FROM cases WHERE id = ?1 UNION SELECT m.serial"
                            " FROM cases JOIN journal AS report USING (serial) JOIN journal AS m"
                            " ON m.mts_id = report.subject_mts_id WHERE id = ?1)",
                            SQL_VAR(id)));
    return state_run(g->state, SQL("UPDATE cases SET closed_ms = ?1, closed_by = ?, closed_how = ?,"
                                   " expires_ms = ?1 + ?, urgency = 0 WHERE id = ?",
                                   SQL_NOW, SQL_VAR(by), SQL_VAR(how),
                                   SQL_INT(STATE_DAYS(conf_int(&g->node, "journal-retention"))),
                                   SQL_VAR(id)));
}

int case_silence(const struct gateway *g, int64_t id, const char *by, const char *how)
{
    return state_run(g->state, SQL("UPDATE cases SET is_alarm = 0, urgency = 0,"
                                   " text = printf('%s %s has %s.', text, ?, ?) WHERE id = ?",
                                   SQL_VAR(by), SQL_VAR(how), SQL_VAR(id)));
}

/* Asymmetric mappings are compared by their text, because several O/R addresses can map to one AFTN
 * address and only the text identifies the pair. */
int cases_find_alike(const struct gateway *g, const struct position_case *c,
                     struct alike_cases *out)
{
    const int64_t last_id = c->is_distress ? c->id : INT64_MAX;
    struct query q = state_query(
        g->state, SQL("SELECT id FROM cases WHERE is_open = 1 AND is_distress = ? AND id <= ?"
                      " AND kind = ? AND NOT (is_alarm AND kind = 'service')"
                      " AND iif(kind = 'asymmetric-mapping', text = ?, address IS ?) ORDER BY rank",
                      SQL_INT(c->is_distress), SQL_INT(last_id), SQL_VAR(c->kind), SQL_VAR(c->text),
                      SQL_VAR(c->address)));

    out->total = out->count = 0;
    for (int64_t id = 0; query_next(&q, NULL, SQL_INTO(SQL_VAR(id))); out->total++) {
        if (out->count < CASE_IDS)
            out->ids[out->count++] = id;
    }
    return query_end(&q);
}
