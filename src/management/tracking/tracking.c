/* SPDX-License-Identifier: Apache-2.0 */
/* Answers /v1/track/search, which finds out what has become of messages. It supplies one row for
 * each tracked message, newest first, to the common search (search/search.h). A search by subject
 * or by a content's identifier is logged for the audit trail.
 *
 * There is no index by address, because every relayed message would pay for it. So the scan reads
 * the arrival records of the period, and the other records of a message are loaded only if its
 * arrival may match. Lists and redirections add recipients later, so for a term about recipients
 * the scan also supplies the unparsed text of the other records (prefilter.h). */
#include "management/tracking/tracking.h"

#include "api/spec/columns.h"
#include "api/spec/rights.h"
#include "base/error.h"
#include "base/json.h"
#include "base/json_time.h"
#include "base/limits.h"
#include "management/common/handlers.h"
#include "management/tracking/fields.h"
#include "management/tracking/prefilter.h"
#include "management/tracking/renamed_connectors.h"
#include "mta/retain/track.h"
#include "store/batch.h"

enum { RECIPIENTS_MOST = 1000 };

static const struct filter_synonym shown_outcomes[] = {
    {"pending|queued|waiting|on-its-way", "pending"},
    {"sent|relayed|sent-on", "sent"},
    {"refused|rejected", "refused"},
    {"not-delivered|bounced|failed", "not-delivered"},
    {NULL},
};
static const struct filter_field fields[] = {
    [SINCE] = {"since", FILTER_SINCE, NULL, "arrived at or after this time"},
    [UNTIL] = {"until", FILTER_UNTIL, NULL, "arrived before this time"},
    [ID] = {"id", FILTER_TEXT, NULL, "MTS identifier"},
    [OVERDUE] = {"overdue", FILTER_WORD, "yes|no",
                 "whether a requested delivery report is overdue"},
    [KIND] = {"kind", FILTER_WORD, "message|probe|report",
              "type; reports are listed only with kind:report"},
    [PRIORITY] = {"priority", FILTER_WORD, API_PRIORITIES, "envelope priority"},
    [CONTENT_ID] = {"content-id", FILTER_TEXT, NULL, "content identifier", FILTER_CONTENTS},
    [ATS] = {"ats", FILTER_WORD, "SS|DD|FF|GG|KK", "priority of an ATS message"},
    [FILED] = {"filed", FILTER_TEXT, NULL, "filing time of an ATS message, such as 181030"},
    [FROM] = {"from", FILTER_TEXT, NULL, "O/R address of the originator"},
    [TO] = {"to", FILTER_TEXT, NULL, "O/R address of any recipient"},
    [SUBJECT] = HEADING_SUBJECT_FIELD(FILTER_CONTENTS),
    [MESSAGE_ID] = HEADING_ID_FIELD(FILTER_CONTENTS),
    [REFERENCE] = {"reference", FILTER_TEXT, NULL,
                   "EDI control reference (up to about 100 per message)", FILTER_CONTENTS},
    [OUTCOME] = {"outcome", FILTER_WORD,
                 MTS_STATE_NAMES "|held|expanded|refused|returned|deleted|cancelled|dead-letter|"
                                 "redirected|report-overdue",
                 "outcome for any recipient as sent, or for those that to: names",
                 .synonyms = shown_outcomes},
    [CONNECTOR] = {"connector", FILTER_TEXT, NULL,
                   "connector over which it was received or relayed"},
    [WHEN] = {"when", FILTER_WORD, "delivered|bounced",
              "select by the time of a local delivery or of a bounce, and not of the arrival"},
    {0},
};

static struct tracking_search *tracking_of(struct search *s)
{
    return (struct tracking_search *)s;
}

/* ---- the filter ------------------------------------------------------------------------------ */

static bool test_recipients(struct search *s, const json_t *json, const struct filter_term *term)
{
    JSON_FOR(r, json_object_get(json, "recipients")) {
        const char *address = json_is_string(r) ? json_string_value(r) : x4_json_text(r, "address");

        if (search_address_matches(s, term, address))
            return true;
    }
    return false;
}

static bool names_recipients(const struct filter *filter)
{
    for (const struct filter_term *t = filter->terms; t; t = t->next) {
        if (t->field == TO && !t->negated)
            return true;
    }
    return false;
}

/* With "to:bob outcome:not-delivered", the user asks about Bob's copy and not about the others. */
static bool is_asked_about(struct search *s, const json_t *recipient)
{
    for (const struct filter_term *t = s->filter->terms; t; t = t->next) {
        if (t->field != TO || t->negated)
            continue;
        if (search_address_matches(s, t, x4_json_text(recipient, "address")))
            return true;
    }
    return !names_recipients(s->filter);
}

/* The outcome of a list already sums up its members. A failed member must not make the message
 * match "not-delivered", because it would be resent to those who have it. But "pending" finds
 * every message with a queued copy. */
static bool test_outcomes(struct search *s, const json_t *message, const struct filter_term *term)
{
    const bool includes_added = names_recipients(s->filter);

    JSON_FOR(r, json_object_get(message, "recipients")) {
        const bool outcome_counts =
            includes_added || !x4_json_flag(r, "added") || x4_json_text_is(r, "outcome", "pending");
        const bool has_outcome =
            (outcome_counts && search_text_matches(term, x4_json_text(r, "outcome"))) ||
            search_text_matches(term, x4_json_text(r, "step")) ||
            (x4_json_int(r, "overdue-ms") && search_text_matches(term, "report-overdue"));

        if (has_outcome && is_asked_about(s, r))
            return true;
    }
    return false;
}

static bool is_overdue(struct search *s, const json_t *message)
{
    JSON_FOR(r, json_object_get(message, "recipients")) {
        if (x4_json_int(r, "overdue-ms") && is_asked_about(s, r))
            return true;
    }
    return false;
}

static bool test_connectors(struct search *s, const json_t *message, const struct filter_term *term)
{
    const struct tracking_search *t = tracking_of(s);

    JSON_FOR(r, json_object_get(message, "recipients")) {
        if (renamed_connectors_match(t, term, x4_json_text(r, "connector"),
                                     x4_json_int(r, "time-ms")))
            return true;
    }
    return renamed_connectors_match(t, term, x4_json_text(message, "source"),
                                    x4_json_int(message, "time-ms"));
}

static bool needs_whole_message(size_t field)
{
    return field == OVERDUE || field == OUTCOME || field == CONNECTOR;
}

/* Tests the fields that an arrival record and a whole message have in common. */
static bool test_envelope(struct search *s, const json_t *json, size_t field,
                          const struct filter_term *term)
{
    const char *text = x4_json_text(json, field == FROM ? "originator" : fields[field].name);

    if (field == CONTENT_ID && !tracking_of(s)->shows_private_members)
        return false;
    if (field == TO)
        return test_recipients(s, json, term);
    if (field == FROM)
        return search_address_matches(s, term, text);
    return search_text_matches(term, field == PRIORITY && !text ? "normal" : text);
}

static bool test_arrival(struct search *s, struct tracked_row *row, size_t field,
                         const struct filter_term *term)
{
    if (field == SINCE || field == UNTIL)
        return filter_number(term, row->arrival->time_ms);
    if (field == OVERDUE && !track_requests_report(row->arrival))
        return search_text_matches(term, "no");
    if (needs_whole_message(field))
        return search_undecided(s);
    if (!track_is_arrival(row->arrival)) /* A report was made here; its record has other members. */
        return field == KIND ? search_text_matches(term, "report") : search_undecided(s);
    if (!row->detail) {
        row->detail = x4_json_parse(row->arrival->detail);
        search_charge(s, row->arrival->detail.len);
    }
    /* Later records may add recipients: the rest of many, members of lists, deputies. */
    return test_envelope(s, row->detail, field, term) || (field == TO && search_undecided(s));
}

/* Returns the value of "when" for a record, or NULL. These are the records of what the time series
 * counts as delivered, non-delivered and bounced, so a chart and its list agree. */
static const char *counted_as(const struct store_track *record)
{
    if (slice_eq(record->action, SLICE_LIT("not-delivered")) ||
        slice_eq(record->action, SLICE_LIT("reported-failed")))
        return "bounced";
    return slice_eq(record->action, SLICE_LIT("delivered")) ? "delivered" : NULL;
}

static bool test(struct search *s, void *ctx, size_t field, const struct filter_term *term)
{
    struct tracked_row *row = ctx;

    /* A bare word is not looked for in these fields, because every message would have to be
     * loaded for that. */
    if ((needs_whole_message(field) || field == WHEN) && term->field != field)
        return false;
    if (field == WHEN)
        return row->arrival ? search_text_matches(term, counted_as(row->arrival)) : !term->negated;
    if (row->arrival && tracking_of(s)->is_by_step && field != SINCE && field != UNTIL)
        return search_undecided(s);
    if (field >= SUBJECT && field <= REFERENCE && !row->has_heading && row->arrival) {
        row->heading = heading_tracked(s, row->arrival, &tracking_of(s)->texts);
        row->has_heading = true;
    }
    switch (field) {
    case ID: return filter_text(term, row->mts_id);
    case SUBJECT: return heading_subject_matches(term, &row->heading);
    case MESSAGE_ID: return heading_id_matches(s, term, &row->heading);
    case REFERENCE: return heading_reference_matches(term, &row->heading);
    default: break;
    }
    if (row->arrival)
        return test_arrival(s, row, field, term);
    if (field == SINCE || field == UNTIL)
        return !term->negated; /* The arrival has decided that already. */
    if (field == OVERDUE)
        return search_text_matches(term, is_overdue(s, row->message->json) ? "yes" : "no");
    if (field == OUTCOME)
        return test_outcomes(s, row->message->json, term);
    if (field == CONNECTOR)
        return test_connectors(s, row->message->json, term);
    return test_envelope(s, row->message->json, field, term);
}

bool tracking_is_wanted(const struct tracking_search *t, const struct store_track *record)
{
    struct mts_identifier id;
    struct arena arena;
    bool is;

    if (!t->key)
        return true;
    arena_init(&arena, (size_t)LIMIT_ORADDR_TEXT * 2);
    is = mts_identifier_parse(record->mts_id, &arena, &id) == X4_OK &&
         mts_identifier_matches(&t->wanted, &id);
    arena_free(&arena);
    return is;
}

static bool can_find_message(const struct tracking_search *t, const struct store_track *record)
{
    if (t->is_by_step)
        return counted_as(record) != NULL;
    return track_begins_report(record) ? t->lists_reports : track_is_arrival(record);
}

static bool is_arrival_in_period(struct search *s, const struct store_track *record)
{
    return can_find_message(tracking_of(s), record) && record->time_ms >= s->since_ms &&
           record->time_ms < s->until_ms && tracking_is_wanted(tracking_of(s), record);
}

/* ---- scanning -------------------------------------------------------------------------------- */

bool tracking_take(struct search *s, int64_t position, struct slice mts_id)
{
    struct tracked_row row = {.mts_id = search_keep_text(s, mts_id)};

    return search_take(s, position, search_keep(s, &row, sizeof(row)));
}

struct scan {
    struct search *s;
    struct tracked_row *previous;
};

/* The arrival of a message with thousands of recipients is written as hundreds of adjacent records.
 * They become one row, with the number of the earliest record that may match. */
static bool take_if_relevant(void *ctx, const struct store_track *record)
{
    struct scan *scan = ctx;
    struct search *s = scan->s;
    struct tracked_row row = {record->mts_id, record->number, record}, *kept = NULL;

    if (record->time_ms < s->since_ms && !tracking_of(s)->key)
        return false;
    if (!is_arrival_in_period(s, record))
        return search_take(s, record->number, NULL);
    if (!scan->previous || !slice_eq(scan->previous->mts_id, record->mts_id))
        kept = search_keep(s, &row, sizeof(row));
    else if (record->number < scan->previous->number && search_evaluate(s, &row) != SEARCH_NO)
        scan->previous->number = record->number;
    json_decref(row.detail);
    arena_reset(&tracking_of(s)->texts);
    if (kept) {
        *kept = (struct tracked_row){search_keep_text(s, record->mts_id), record->number};
        scan->previous = kept;
    }
    return search_take(s, record->number, kept);
}

static bool take_unless_ruled_out(void *ctx, const struct store_arrival *arrival)
{
    struct search *s = ((struct scan *)ctx)->s;

    s->reached_ms = arrival->record.time_ms;
    s->work += arrival->others.len / SEARCH_COPIED_PER_WORK;
    if (arrival->record.time_ms >= s->since_ms && prefilter_rules_out(tracking_of(s), arrival))
        return search_take(s, arrival->record.number, NULL);
    return take_if_relevant(ctx, &arrival->record);
}

static bool take_step(void *ctx, const struct store_track *record)
{
    ((struct scan *)ctx)->s->reached_ms = record->time_ms;
    return take_if_relevant(ctx, record);
}

static int scan_arrivals(struct search *s, struct store *reader)
{
    const char *key = tracking_of(s)->key;
    struct scan scan = {s, NULL};
    int64_t before = s->cursor;
    int error = renamed_connectors_read(tracking_of(s), reader);

    if (error)
        return error;
    if (key)
        return store_scan_track_after(reader, slice_str(key), s->cursor, take_if_relevant, &scan);
    error = before ? X4_OK : store_find_track_since(reader, s->until_ms, &before);
    if (error)
        return error;
    if (tracking_of(s)->is_by_step)
        return store_scan_track_before(reader, before, take_step, &scan);
    return store_scan_arrivals(reader, before, prefilter_needs_others(s->filter),
                               take_unless_ruled_out, &scan);
}

/* ---- loading --------------------------------------------------------------------------------- */

struct loading {
    struct tracking_search *t;
    void **rows;
    size_t at;
    bool goes_on;
};

/* A message has several arrivals if it came in several copies, or has many recipients. It is listed
 * only at the earliest that may match, so it appears once however the result is divided into
 * pages. */
static bool is_earlier_match(struct search *s, const struct tracked_row *listed,
                             const struct store_track *record)
{
    struct tracked_row row = {record->mts_id, record->number, record};
    const bool is = record->number < listed->number && is_arrival_in_period(s, record) &&
                    search_evaluate(s, &row) != SEARCH_NO;

    json_decref(row.detail);
    return is;
}

static void add_record(struct tracking_search *t, struct tracked_row *row,
                       const struct store_track *record)
{
    struct search *s = &t->search;

    if (t->is_listed_elsewhere || !mts_is_same_message(record->mts_id, row->mts_id))
        return;
    t->is_listed_elsewhere = is_earlier_match(s, row, record);
    if (!t->message.json && !search_check(s, tracked_message_begin(&t->message, row->mts_id)))
        return;
    tracked_message_add(&t->message, record);
    search_charge(s, record->detail.len);
    if (track_is_arrival(record) && !row->heading.local && !row->heading.subject &&
        t->shows_subjects)
        row->heading = heading_tracked(s, record, &s->batch);
}

static void offer_message(struct loading *l)
{
    struct tracking_search *t = l->t;
    struct tracked_row *row = l->rows[l->at++];

    row->message = &t->message;
    if (t->is_listed_elsewhere || !json_object_get(t->message.json, "time-ms")) {
        /* It is listed at another arrival, or its records have just expired. */
        l->goes_on = search_skip(&t->search);
    } else if (!search_check(&t->search, tracked_message_conclude(&t->message))) {
        l->goes_on = false;
    } else {
        tracked_message_find_overdue(&t->message, t->server, t->search.now_ms);
        l->goes_on = search_offer(&t->search);
    }
    tracked_message_end(&t->message);
    arena_reset(&t->texts);
    t->after = 0;
    t->is_listed_elsewhere = false;
}

static bool take_record(void *ctx, size_t index, const struct store_track *record)
{
    struct loading *l = ctx;
    struct search *s = &l->t->search;

    while (l->goes_on && l->at < index)
        offer_message(l);
    if (!l->goes_on)
        return false;
    add_record(l->t, l->rows[index], record);
    l->t->after = record->number;
    s->work += SEARCH_WORK_OF_A_ROW;
    l->goes_on = !s->error && s->work < s->work_limit;
    return l->goes_on;
}

int tracking_load(struct search *s, struct store *reader, void **rows, size_t count)
{
    struct loading l = {tracking_of(s), rows, .goes_on = true};
    struct slice ids[SEARCH_LOADED_AT_ONCE];
    int error;

    for (size_t i = 0; i < count; i++)
        ids[i] = ((const struct tracked_row *)rows[i])->mts_id;
    error = store_scan_tracks(reader, &(struct store_tracks_wanted){ids, count, l.t->after},
                              take_record, &l);
    while (!error && l.goes_on && l.at < count)
        offer_message(&l);
    return error;
}

/* ---- the answer ------------------------------------------------------------------------------ */

static bool show(struct search *s, void *ctx)
{
    const struct tracked_row *row = ctx;
    const struct tracked_message *m = row->message;

    tracking_prepare_recipients(tracking_of(s), m);
    if (!tracking_of(s)->shows_private_members)
        mta_track_remove_private(m->json);
    if (row->heading.subject)
        json_object_set_new(m->json, "subject", json_string(row->heading.subject));
    json_object_set_new(m->json, "reference", json_string(row->heading.reference));
    if (row->heading.local)
        json_object_set_new(m->json, "ipm", json_string(row->heading.local));
    return search_print(s, json_incref(m->json));
}

void tracking_clear(struct search *s)
{
    tracked_message_end(&tracking_of(s)->message);
    arena_free(&tracking_of(s)->texts);
    json_decref(tracking_of(s)->connector_histories);
}

void *tracking_new(struct control *c, const struct search_source *source, const char *filter,
                   struct admin_reply *reply)
{
    struct tracking_search *t = search_new(c, source, filter, reply);

    if (t) {
        t->server = mta_server(control_mta(c));
        t->rights = reply ? admin_reply_rights(reply) : 0;
        /* Earlier releases recorded content identifiers even when track-subjects was off. */
        t->shows_private_members =
            (t->rights & API_CONTENTS) && conf_bool(t->server, "track-subjects");
        arena_init(&t->texts, CONTROL_ARENA);
    }
    return t;
}

bool tracking_read_id(struct tracking_search *t, const char *text, struct admin_reply *reply)
{
    struct arena *arena = &t->search.task.arena;
    const char *copy = arena_str(arena, slice_str(text));
    int error = copy ? mts_identifier_read(slice_str(copy), arena, &t->wanted) : X4_ENOMEM;
    struct buf key;

    buf_init(&key, LIMIT_ORADDR_TEXT);
    if (!error)
        mts_identifier_print(&t->wanted, &key);
    if (!error && !(t->key = arena_str(arena, buf_view(&key))))
        error = X4_ENOMEM;
    buf_free(&key);
    if (error)
        admin_reply_error(reply, error,
                          "mts-id: '%.200s' is not an MTS identifier such as [/PRMD=ACME/ADMD= "
                          "/C=GB/;EX1.1], c=GB;a= ;p=ACME;l=EX1.1 or EX1.1",
                          text);
    return !error;
}

/* Reports would double the list, and what they say is in the rows of their messages. */
static bool asks_for_reports(const struct filter *filter)
{
    for (const struct filter_term *t = filter->terms; t; t = t->next) {
        if (t->field == KIND && !t->negated && search_text_matches(t, "report"))
            return true;
    }
    return false;
}

/* A search without a period also reaches past the retention, but promises no complete period. */
static json_t *describe_expired_period(const struct search *s, int64_t days)
{
    const int64_t kept_since_ms = s->now_ms - days * DAY_MS;
    const bool has_period = s->since_ms > 0 || s->until_ms < INT64_MAX;

    if (!has_period || s->since_ms >= kept_since_ms)
        return NULL;
    return json_sprintf("The period is incomplete: tracking records are kept for %lld day%s "
                        "(tracking-retention), so messages from before %s are missing.",
                        (long long)days, days == 1 ? "" : "s", utc_text(kept_since_ms).text);
}

static json_t *end_page(struct search *s)
{
    const int64_t days = conf_int(tracking_of(s)->server, "tracking-retention");

    return json_pack("{s:I, s:o*, s:o?}", "retention-days", (json_int_t)days, "notice",
                     describe_expired_period(s, days), "next",
                     s->next ? json_integer(s->next) : NULL);
}

/* Rows show their subjects only if the filter searches subjects or message identifiers, or if the
 * request asks for them. Such a search is logged for the audit trail. */
struct tracking_search *tracking_begin(struct control *c, const char *filter,
                                       const struct admin_query *query, struct admin_reply *reply)
{
    static const struct search_source source = {sizeof(struct tracking_search), fields,
                                                tracking_clear};
    static const struct search_pass pass = {scan_arrivals, tracking_load, test, show};
    struct tracking_search *t = tracking_new(c, &source, filter, reply);

    if (!t)
        return NULL;
    t->search.pass = &pass;
    t->search.rest = end_page;
    search_read_page(&t->search, query);
    t->recipients_limit = admin_query_flag(query, "all-recipients") ? SIZE_MAX : RECIPIENTS_MOST;
    t->lists_reports = asks_for_reports(t->search.filter);
    for (const struct filter_term *term = t->search.filter->terms; term; term = term->next)
        t->is_by_step |= term->field == WHEN && !term->negated;
    t->shows_subjects = search_uses_contents(&t->search) ||
                        (admin_query_flag(query, "subjects") && (t->rights & API_CONTENTS));
    if (t->shows_subjects)
        LOG_EVENT(mta_log(control_mta(c)), t->search.now_ms, EVENT_SUBJECTS_SEARCHED,
                  EV_STR("user", admin_reply_user(reply)));
    return t;
}

void control_track_messages(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const char *mts_id = admin_query_text(query, "mts-id");
    struct tracking_search *t =
        tracking_begin(ctx, admin_query_text(query, "filter"), query, reply);

    if (!t)
        return;
    if (!mts_id || tracking_read_id(t, mts_id, reply))
        search_answer(&t->search);
    else
        task_free(&t->search);
}

SEARCH_FIELDS_HANDLER(control_track_fields, fields)
