/* SPDX-License-Identifier: Apache-2.0 */
/* Messages by filter, newest first. An index by address would be paid for by every relayed message,
 * so the search reads the arrivals of its period. Only where one may match does it read the other
 * records of that message. */
#include "base/error.h"
#include "base/limits.h"
#include "control/address_filter.h"
#include "control/filter.h"
#include "control/internal.h"
#include "control/track_message.h"
#include "filter/term.h"

#include <inttypes.h>
#include <stdlib.h>

enum { PORTIONS_MOST = 1000, LIMIT_DEFAULT = 100, RECIPIENTS_MOST = 1000 };

enum field { SINCE, UNTIL, ID, OVERDUE, KIND, PRIORITY, CONTENT_ID, FROM, TO, OUTCOME, FIELDS };

static const struct filter_field fields[FIELDS + 1] = {
    [SINCE] = {"since", FILTER_SINCE, NULL, "arrived at or after this time"},
    [UNTIL] = {"until", FILTER_UNTIL, NULL, "arrived before this time"},
    [ID] = {"id", FILTER_TEXT, NULL, "MTS identifier"},
    [OVERDUE] = {"overdue", FILTER_WORD, "yes|no",
                 "a requested delivery report has not come in time"},
    [KIND] = {"kind", FILTER_WORD, "message|probe", "message or probe"},
    [PRIORITY] = {"priority", FILTER_WORD, "urgent|normal|non-urgent", "priority of the envelope"},
    [CONTENT_ID] = {"content-id", FILTER_TEXT, NULL, "content identifier"},
    [FROM] = {"from", FILTER_TEXT, NULL, "O/R address of the originator"},
    [TO] = {"to", FILTER_TEXT, NULL, "O/R address of any recipient"},
    [OUTCOME] = {"outcome", FILTER_WORD,
                 "on-its-way|held|sent|delivered|expanded|not-delivered|returned|deleted|dead-"
                 "letter|redirected",
                 "outcome for any recipient"},
};

struct search {
    struct control *c;
    struct admin_reply *reply;
    struct arena arena;
    const struct filter *filter;
    struct mts_identifier wanted; /* the parameter mts-id, */
    struct buf key;               /* and its text; empty: none */
    int64_t cursor;               /* the last record looked at; 0: none */
    int64_t since_ms, until_ms, room;
    int work, portions;
    int ahead;      /* records beyond the cursor that have been read ahead */
    int whole;      /* records beyond the cursor whose messages have been read ahead too */
    bool in_memory; /* the message is one of those */
    bool fetching;  /* the next records of the message */
    bool at_end, any;
    struct track_message message; /* being read */
    bool listed_elsewhere;
};

/* ---- the filter ------------------------------------------------------------------------------ */

static bool fits(const struct filter_term *term, const json_t *object, const char *name)
{
    return filter_text(term, slice_str(json_string_value(json_object_get(object, name))));
}

static bool fits_address(const struct filter_term *term, const json_t *address)
{
    return control_address_fits(term, json_string_value(address));
}

/* What an arrival and a whole message have in common. */
static bool test_envelope(const json_t *json, size_t field, const struct filter_term *term)
{
    const json_t *r;
    size_t i;

    if (field == FROM)
        return fits_address(term, json_object_get(json, "originator"));
    if (field == PRIORITY && !json_object_get(json, "priority"))
        return filter_text(term, SLICE_LIT("normal"));
    if (field != TO && field != OUTCOME)
        return fits(term, json, fields[field].name);
    json_array_foreach(json_object_get(json, "recipients"), i, r)
    {
        if (field == OUTCOME
                ? fits(term, r, "outcome")
                : fits_address(term, json_is_string(r) ? r : json_object_get(r, "address")))
            return true;
    }
    return false;
}

struct arrival {
    struct search *s;
    const struct store_track *record;
    json_t *detail;
};

/* What the arrival cannot tell is taken to hold. A bare word is not looked for there, or every
 * message would have to be read. */
static bool test_arrival(void *ctx, size_t field, const struct filter_term *term)
{
    struct arrival *a = ctx;

    if (field == SINCE || field == UNTIL)
        return filter_number(term, a->record->time_ms);
    if (field == ID)
        return filter_text(term, a->record->mts_id);
    if (term->field == OVERDUE && !track_requests_report(a->record))
        return filter_text(term, SLICE_LIT("no"));
    if (field == OVERDUE || field == OUTCOME)
        return term->field == field && !term->negated;
    if (!a->detail)
        a->detail = track_detail(a->record, &a->s->work);
    if (field == TO && !term->negated &&
        json_array_size(json_object_get(a->detail, "recipients")) == MTA_TRACKED_NAMES)
        return true; /* the list goes on in the next record */
    return test_envelope(a->detail, field, term);
}

static bool test_message(void *ctx, size_t field, const struct filter_term *term)
{
    const struct track_message *m = ctx;

    switch (field) {
    case SINCE:
    case UNTIL: return !term->negated; /* the arrival has decided */
    case ID: return filter_text(term, slice_str(m->mts_id));
    case OVERDUE:
        return term->field == field && filter_text(term, slice_str(m->overdue_ms ? "yes" : "no"));
    case OUTCOME: return term->field == field && test_envelope(m->json, field, term);
    default: return test_envelope(m->json, field, term);
    }
}

static bool may_match(struct search *s, const struct store_track *t)
{
    struct arrival a = {.s = s, .record = t};
    const bool may = track_is_arrival(t) &&
                     !slice_find(t->detail, SLICE_LIT("\"kind\":\"report\"")) &&
                     (!s->key.len || track_is_of(&s->wanted, t->mts_id)) &&
                     filter_matches(s->filter, test_arrival, &a);

    json_decref(a.detail);
    return may;
}

/* ---- reading ahead, on another thread -------------------------------------------------------- */

static int scan_from_cursor(const struct search *s, struct store *store,
                            bool (*each)(void *ctx, const struct store_track *t), void *ctx)
{
    if (s->key.len)
        return store_scan_track_after(store, buf_view(&s->key), s->cursor, each, ctx);
    return store_scan_track_before(
        store, s->cursor ? s->cursor : store_first_track_since(store, s->until_ms), each, ctx);
}

static void read_records_ahead(struct store *store, void *ctx)
{
    (void)scan_from_cursor(ctx, store, track_pass, &(int){TRACK_PORTION});
}

struct scout {
    struct search *s;
    struct store *store;
    int records, messages; /* that it may still read */
};

static bool pass_message(void *ctx, const struct store_track *t)
{
    struct scout *scout = ctx;

    if (track_is_arrival(t)) {
        (void)store_scan_track(scout->store, t->mts_id, track_pass, &scout->records);
        scout->messages--;
    }
    if (--scout->records <= 0)
        return false;
    scout->s->whole++;
    return scout->messages > 0;
}

/* Also the next few: where most may match, a trip for each would take longer than the search. */
static void read_message_ahead(struct store *store, void *ctx)
{
    struct search *s = ctx;
    struct scout scout = {s, store, TRACK_PORTION, STORE_PREFETCH_MAX};

    (void)store_scan_track_after(store, slice_str(s->message.mts_id), s->message.after, track_pass,
                                 &scout.records);
    if (!s->whole && !s->key.len) /* two scans by identifier cannot be nested */
        (void)scan_from_cursor(s, store, pass_message, &scout);
}

static bool must_wait(struct search *s)
{
    if (s->message.c) {
        s->fetching = !s->fetching && !s->in_memory;
        return s->fetching && control_scan_ahead(s->c, read_message_ahead, s, s->reply);
    }
    if (s->ahead)
        return false;
    s->ahead = TRACK_PORTION;
    return control_scan_ahead(s->c, read_records_ahead, s, s->reply);
}

/* ---- the search ------------------------------------------------------------------------------ */

/* A message has several arrivals if it came in several copies, or has many recipients. It is listed
 * at the first that may match, so it appears once whatever the pages are. */
static bool is_listed_here(void *ctx, const struct store_track *t)
{
    struct search *s = ctx;

    s->listed_elsewhere = t->number < s->cursor && may_match(s, t);
    return !s->listed_elsewhere;
}

static bool look_at(void *ctx, const struct store_track *t)
{
    struct search *s = ctx;

    if (t->time_ms < s->since_ms && !s->key.len)
        return false;
    s->cursor = t->number;
    if (may_match(s, t)) {
        track_message_begin(&s->message, s->c, t->mts_id);
        s->message.watch = is_listed_here;
        s->message.ctx = s;
    }
    s->ahead--;
    s->in_memory = s->whole > 0;
    s->whole -= s->in_memory;
    /* Unless another record follows: */
    s->at_end = !s->message.c && ++s->work < TRACK_PORTION && s->ahead;
    return s->at_end;
}

static int find_next(struct search *s)
{
    s->at_end = true;
    return scan_from_cursor(s, control_store(s->c), look_at, s);
}

static int list_message(struct search *s, struct buf *out)
{
    struct track_message *m = &s->message;
    const int error = m->error;
    size_t count = json_array_size(m->recipients);

    if (!error && !s->listed_elsewhere && json_object_get(m->json, "time-ms") &&
        filter_matches(s->filter, test_message, m)) {
        if (count > RECIPIENTS_MOST)
            json_object_set_new(m->json, "more-recipients",
                                json_integer((json_int_t)(count - RECIPIENTS_MOST)));
        while (count > RECIPIENTS_MOST)
            json_array_remove(m->recipients, --count);
        control_print(json_incref(m->json), &s->any, out);
        s->room--;
    }
    track_message_end(m);
    return error;
}

static bool is_complete(const struct search *s)
{
    return !s->message.c && (s->at_end || s->room == 0 || s->portions > PORTIONS_MOST);
}

static void next_portion(struct search *s, struct buf *out)
{
    buf_text(out, s->portions++ ? " " : "{\"items\":[");
    s->work = 0;
}

/* Returns as soon as it has written something, because only an empty piece can wait. */
static bool more(void *ctx, struct buf *out)
{
    struct search *s = ctx;
    const size_t len = out->len;
    int error = X4_OK;

    if (!s->portions)
        next_portion(s, out);
    while (!error && !out->error && out->len == len && !is_complete(s)) {
        if (must_wait(s))
            return true;
        if (!s->message.c)
            error = find_next(s);
        else if (track_message_read(&s->message, &s->work))
            error = list_message(s, out);
        if (s->work >= TRACK_PORTION)
            next_portion(s, out);
    }
    if (error)
        out->error = error;
    if (!is_complete(s))
        return true;
    buf_printf(out, "],\"retention-days\":%" PRId64 ",\"next\":",
               (int64_t)conf_int(mta_server(s->c->p.mta), "tracking-retention"));
    if (s->at_end)
        buf_text(out, "null}");
    else
        buf_printf(out, "%" PRId64 "}", s->cursor);
    return false;
}

static void end(void *ctx)
{
    struct search *s = ctx;

    track_message_end(&s->message);
    buf_free(&s->key);
    arena_free(&s->arena);
    free(s);
}

/* False after an error reply. */
static bool read_query(struct search *s, const struct admin_query *query, struct admin_reply *reply)
{
    const char *mts_id = admin_query_text(query, "mts-id");

    s->filter = control_filter(s->c, admin_query_text(query, "filter"), fields, &s->arena, reply);
    if (!s->filter)
        return false;
    if (mts_id && !track_read_id(mts_id, &s->arena, &s->wanted, reply))
        return false;
    filter_period(s->filter, &s->since_ms, &s->until_ms);
    s->room = admin_query_int(query, "limit", LIMIT_DEFAULT);
    s->cursor = admin_query_int(query, "cursor", 0);
    if (mts_id)
        mts_identifier_print(&s->wanted, &s->key);
    return true;
}

void control_track_messages(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct search *s = calloc(1, sizeof(*s));

    if (!s) {
        admin_reply_error(reply, X4_ENOMEM, "out of memory");
        return;
    }
    s->c = ctx;
    s->reply = reply;
    arena_init(&s->arena, CONTROL_ARENA);
    buf_init(&s->key, LIMIT_ORADDR_TEXT);
    if (read_query(s, query, reply))
        admin_reply_pieces(reply, &(struct admin_pieces){"application/json", more, end, s});
    else
        end(s);
}

void control_track_fields(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    (void)ctx;
    (void)query;
    admin_reply_json(reply, control_filter_fields(fields));
}
