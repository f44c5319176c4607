/* SPDX-License-Identifier: Apache-2.0 */
/* Answers the API's searches of the event log, by supplying its rows to the common search
 * (search/search.h). Events are listed newest first, or counted in groups of the same number and
 * connector, or given oldest first as they were logged. An event holds nothing of a message's
 * content, so a filter on the subject looks at the tracking record of the message that the event
 * names. */
#include "base/error.h"
#include "base/json.h"
#include "base/scan.h"
#include "management/common/handlers.h"
#include "management/events/event_row.h"
#include "management/search/clues.h"
#include "management/search/heading.h"
#include "management/tracking/tracked_message.h"
#include "store/batch.h"

#include <stdio.h>

enum { GROUPS_MOST = 500 };

enum {
    SINCE,
    UNTIL,
    NUMBER,
    SEVERITY,
    CATEGORY,
    ACKED,
    CONNECTOR,
    ID,
    USER,
    NODE,
    TEXT,
    FROM,
    TO,
    SUBJECT,
    MESSAGE_ID
};
static const struct filter_field fields[] = {
    [SINCE] = {"since", FILTER_SINCE, NULL, "at or after this time"},
    [UNTIL] = {"until", FILTER_UNTIL, NULL, "before this time"},
    [NUMBER] = {"number", FILTER_NUMBER, NULL, "event number"},
    [SEVERITY] = {"severity", FILTER_WORD, "error|warning|info", "exactly this severity"},
    [CATEGORY] = {"category", FILTER_TEXT, NULL, "category, such as Security or Configuration"},
    [ACKED] = {"acked", FILTER_WORD, "no|yes", "whether a warning or error is acknowledged"},
    [CONNECTOR] = {"connector", FILTER_TEXT, NULL, "name or DN of the connector"},
    [ID] = {"id", FILTER_TEXT, NULL, "MTS identifier of a message or its report"},
    [USER] = {"user", FILTER_TEXT, NULL, "user who performed the action; * for any user"},
    [NODE] = {"node", FILTER_TEXT, NULL, "cluster node that logged the event"},
    [TEXT] = {"text", FILTER_TEXT, NULL, "event text or number"},
    [FROM] = {"from", FILTER_TEXT, NULL, "originator mentioned in the event"},
    [TO] = {"to", FILTER_TEXT, NULL, "any recipient mentioned in the event"},
    [SUBJECT] = HEADING_SUBJECT_FIELD(FILTER_CONTENTS_BY_NAME),
    [MESSAGE_ID] = HEADING_ID_FIELD(FILTER_CONTENTS_BY_NAME),
    {0},
};

struct row {
    struct store_event event; /* first, to be cast */
    json_t *parsed;           /* only while the row is judged */
    struct slice mts_id;      /* of the message that it is about, if the filter needs that */
    struct heading heading;
    bool is_loaded;
};

struct group {
    struct row last; /* first, to be cast */
    json_int_t count, unacknowledged, first_ms;
};

struct events {
    struct search search;
    int least; /* severity */
    int64_t after, newest;
    struct event_notes notes;
    struct group *groups; /* NULL if events are listed, not counted in groups */
    json_t *places;       /* the index in groups of each group's key */
    int64_t next;         /* the cursor after the events that were counted */
};

static struct events *events_of(struct search *s)
{
    return (struct events *)s;
}

/* ---- the filter ------------------------------------------------------------------------------ */

static const json_t *parsed(struct search *s, struct row *row)
{
    if (!row->parsed) {
        row->parsed = x4_json_parse(row->event.json);
        search_charge(s, row->event.json.len);
    }
    return row->parsed;
}

static void forget_parsed(struct row *row)
{
    x4_json_replace(&row->parsed, NULL);
}

/* Keeps the length of the string, because a peer may have put a NUL into it. */
static struct slice text_of(const json_t *string)
{
    return slice_make(json_string_value(string), json_string_length(string));
}

/* Returns a field of the event. If the field's name occurs nowhere in the JSON text, the event need
 * not be parsed. */
static struct slice field_of(struct search *s, struct row *row, const char *name)
{
    if (!slice_find(row->event.json, slice_str(name)))
        return SLICE_NONE;
    return text_of(json_object_get(json_object_get(parsed(s, row), "fields"), name));
}

static bool fits_whole(const struct filter_term *term, struct slice text)
{
    struct filter_term whole = *term;

    whole.whole = true;
    return filter_text(&whole, text);
}

/* A term may match any part of the connector's name. It matches the DN only as a whole, because all
 * DNs begin alike. */
static bool fits_connector(const struct filter_term *term, struct slice dn)
{
    size_t name = dn.len;

    while (name > 0 && dn.p[name - 1] != '=')
        name--;
    return slice_present(dn) &&
           (search_name_matches(term, slice_from(dn, name)) || fits_whole(term, dn));
}

static bool fits_text(struct search *s, struct row *row, const struct filter_term *term)
{
    char number[16];

    snprintf(number, sizeof(number), "%d", row->event.number);
    return fits_whole(term, slice_str(number)) ||
           filter_text(term, text_of(json_object_get(parsed(s, row), "text")));
}

/* If a message has several recipients, an event names only the first, as in "/S=Smith/C=GB/ and 2
 * more". The words after the address are cut off before matching. */
static bool fits_address(struct search *s, const struct filter_term *term, struct slice text)
{
    const uint8_t *more = slice_find(text, SLICE_LIT("/ and "));
    const char *address;

    if (!text.len)
        return false;
    address = arena_str(&s->batch, more ? slice_sub(text, 0, (size_t)(more - text.p) + 1) : text);
    return search_check(s, address ? X4_OK : X4_ENOMEM) && search_address_matches(s, term, address);
}

/* An event names a mailbox or a list by its DN. The term is matched against the addresses that this
 * object has now. */
static bool fits_object(struct search *s, const struct filter_term *term, struct slice dn)
{
    const struct conf_object *o = dn.len ? directory_find(s->directory, (const char *)dn.p) : NULL;
    const char *address;

    if (!o || (o->class_->id != CONF_MAILBOX && o->class_->id != CONF_LIST))
        return false;
    for (size_t i = 0; (address = conf_item(o, "addresses", i)); i++) {
        if (search_address_matches(s, term, address))
            return true;
    }
    return false;
}

/* Only events with an mts-id are tested, because events that are not about a message use some of
 * these field names for other things. */
static bool fits_recipient(struct search *s, struct row *row, const struct filter_term *term)
{
    return field_of(s, row, "mts-id").len &&
           (fits_address(s, term, field_of(s, row, "to")) ||
            fits_address(s, term, field_of(s, row, "recipient")) ||
            fits_address(s, term, field_of(s, row, "intended")) ||
            fits_address(s, term, field_of(s, row, "destination")) ||
            fits_object(s, term, field_of(s, row, "mailbox")) ||
            fits_object(s, term, field_of(s, row, "list")));
}

static bool is_acknowledged(struct search *s, const struct store_event *event)
{
    const struct event_mark mark = event_notes_mark(&events_of(s)->notes, event);

    return event_mark_covers(&mark, event);
}

static struct slice message_of(struct search *s, struct row *row)
{
    const struct slice subject = field_of(s, row, "subject-mts-id");

    return subject.len ? subject : field_of(s, row, "mts-id");
}

static bool test_heading(struct search *s, struct row *row, size_t field,
                         const struct filter_term *term)
{
    if (!row->is_loaded)
        return message_of(s, row).len && search_undecided(s);
    return field == SUBJECT ? heading_subject_matches(term, &row->heading)
                            : heading_id_matches(s, term, &row->heading);
}

/* Returns true if the unparsed event shows that the field cannot match. The addresses of a mailbox
 * or list are in the configuration, and not in the event. */
static bool lacks_clues(struct search *s, struct slice json, size_t field,
                        const struct filter_term *term)
{
    if (field < CONNECTOR || field > TO)
        return false;
    if (field < FROM)
        return !clues_may_be_in(clues_of_text(s, term), json);
    if (field == TO &&
        (slice_find(json, SLICE_LIT("\"mailbox\"")) || slice_find(json, SLICE_LIT("\"list\""))))
        return false;
    if (scan_has_any(json, "@")) /* An Internet address is mapped before it is tested. */
        return false;
    return !clues_may_be_in(clues_of_address(s, term), json);
}

static bool test(struct search *s, void *ctx, size_t field, const struct filter_term *term)
{
    struct row *row = ctx;
    const struct store_event *e = &row->event;
    const struct event_entry *entry = field == CATEGORY ? event_find(e->number) : NULL;

    if (lacks_clues(s, e->json, field, term))
        return false;
    switch (field) {
    case SINCE:
    case UNTIL: return filter_number(term, e->time_ms);
    case NUMBER: return filter_number(term, e->number);
    case SEVERITY:
        return search_text_matches(term, event_severity_name((enum event_severity)e->severity));
    case CATEGORY: return entry && search_text_matches(term, event_category_name(entry->category));
    case ACKED: /* The bare word "no" is looked for in the sentence, not here. */
        if (term->field != ACKED || e->severity < SEVERITY_WARNING)
            return false;
        if (!row->is_loaded)
            return search_undecided(s);
        return search_text_matches(term, is_acknowledged(s, e) ? "yes" : "no");
    case CONNECTOR: return fits_connector(term, field_of(s, row, "connector"));
    case ID:
        return filter_text(term, field_of(s, row, "mts-id")) ||
               filter_text(term, field_of(s, row, "subject-mts-id")) ||
               filter_text(term, field_of(s, row, "report-mts-id"));
    case USER: return filter_text(term, field_of(s, row, "user"));
    case NODE: return search_text_matches(term, x4_json_text(parsed(s, row), "node"));
    case TEXT: return fits_text(s, row, term);
    case FROM:
        return fits_address(s, term, field_of(s, row, "originator")) ||
               fits_address(s, term, field_of(s, row, "sender"));
    case TO: return fits_recipient(s, row, term);
    default: return test_heading(s, row, field, term);
    }
}

/* Serves to find out whether any event of severity info could match the filter. If none can, the
 * search needs to read only the store's index of warnings and errors. */
static bool test_info(void *ctx, size_t field, const struct filter_term *term)
{
    (void)ctx;
    (void)field;
    if (term->field == SEVERITY)
        return search_text_matches(term, "info");
    return term->field != ACKED && !term->negated;
}

/* ---- reading --------------------------------------------------------------------------------- */

static bool take_event(void *ctx, const struct store_event *event)
{
    struct search *s = ctx;
    struct row row = {.event = *event};
    struct row *kept = search_keep(s, &row, sizeof(row));

    if (kept) {
        kept->parsed = NULL;
        kept->event.json = search_keep_text(s, event->json);
        if (search_uses_contents(s))
            kept->mts_id = search_keep_text(s, message_of(s, &row));
    }
    forget_parsed(&row);
    return search_take(s, event->seq, kept);
}

static bool take_if_recent(void *ctx, const struct store_event *event)
{
    struct events *e = ctx;

    if (event->seq > e->newest)
        e->newest = event->seq;
    e->search.reached_ms = event->time_ms;
    return event->seq > e->after && event->time_ms >= e->search.since_ms && take_event(e, event);
}

static int scan_backward(struct search *s, struct store *reader)
{
    const struct store_event_filter range = {.least = events_of(s)->least,
                                             .before = s->cursor ? s->cursor : INT64_MAX};

    return store_scan_events_of(reader, &range, take_if_recent, s);
}

struct subjects {
    struct search *s;
    struct row *rows[SEARCH_LOADED_AT_ONCE];
    struct slice ids[SEARCH_LOADED_AT_ONCE]; /* each only once */
    size_t count;
};

static bool take_heading(void *ctx, size_t index, const struct store_track *record)
{
    struct subjects *subjects = ctx;
    struct row *row = subjects->rows[index];

    subjects->s->work++;
    if (!row->heading.local && !row->heading.subject && track_is_arrival(record) &&
        slice_eq(record->mts_id, row->mts_id))
        row->heading = heading_tracked(subjects->s, record, &subjects->s->batch);
    return true;
}

static size_t find_subject(const struct subjects *subjects, struct slice mts_id)
{
    size_t at = 0;

    while (at < subjects->count && !slice_eq(subjects->ids[at], mts_id))
        at++;
    return at;
}

static int load_headings(struct search *s, struct store *reader, void **rows, size_t count)
{
    struct subjects subjects = {.s = s};
    int error;

    for (size_t i = 0; i < count; i++) {
        struct row *row = rows[i];

        if (row->mts_id.len && find_subject(&subjects, row->mts_id) == subjects.count) {
            subjects.rows[subjects.count] = row;
            subjects.ids[subjects.count++] = row->mts_id;
        }
    }
    error = store_scan_tracks(reader, &(struct store_tracks_wanted){subjects.ids, subjects.count},
                              take_heading, &subjects);
    for (size_t i = 0; i < count; i++) {
        struct row *row = rows[i];

        if (row->mts_id.len)
            row->heading = subjects.rows[find_subject(&subjects, row->mts_id)]->heading;
    }
    return error;
}

static int load(struct search *s, struct store *reader, void **rows, size_t count)
{
    const struct store_event *events[SEARCH_LOADED_AT_ONCE] = {NULL};
    bool goes_on = true;
    int error;

    for (size_t i = 0; i < count; i++)
        events[i] = rows[i];
    error = event_notes_read(&events_of(s)->notes, reader, events, count);
    if (!error)
        error = load_headings(s, reader, rows, count);
    for (size_t i = 0; i < count && !error && goes_on; i++) {
        struct row *row = rows[i];

        row->is_loaded = true;
        goes_on = search_offer(s);
        forget_parsed(row);
    }
    return error;
}

/* ---- a list ---------------------------------------------------------------------------------- */

static bool show_event(struct search *s, void *row)
{
    return search_print(s, event_row(s->directory, row, &events_of(s)->notes, s->now_ms));
}

static json_t *end_page(struct search *s)
{
    const struct events *e = events_of(s);
    const int64_t next = e->groups ? e->next : s->next;

    return json_pack("{s:I, s:o?}", "newest", (json_int_t)e->newest, "next",
                     next ? json_integer(next) : NULL);
}

/* ---- groups ---------------------------------------------------------------------------------- */

static bool count_event(struct search *s, void *row)
{
    struct events *e = events_of(s);
    const struct store_event *event = row;
    const size_t count = json_object_size(e->places);
    char key[EVENT_GROUP_MAX];
    const json_t *place;
    struct group *g;

    event_group_of(event, key);
    place = json_object_get(e->places, key);
    if (!place && count == GROUPS_MOST)
        return false;
    g = &e->groups[place ? (size_t)json_integer_value(place) : count];
    if (!place) {
        g->last.event = *event;
        g->last.event.json = arena_dup(&s->task.arena, event->json);
        if (!slice_present(g->last.event.json) ||
            json_object_set_new_nocheck(e->places, key, json_integer((json_int_t)count)))
            search_check(s, X4_ENOMEM);
    }
    g->count++;
    g->unacknowledged += event->severity >= SEVERITY_WARNING && !is_acknowledged(s, event);
    g->first_ms = event->time_ms;
    return true;
}

static bool show_group(struct search *s, void *row)
{
    const struct group *g = row;

    return search_print(s,
                        json_pack("{s:I, s:I, s:I, s:o}", "count", g->count, "unacknowledged",
                                  g->unacknowledged, "first-ms", g->first_ms, "last",
                                  event_row(s->directory, row, &events_of(s)->notes, s->now_ms)));
}

static const struct search_pass *begin_group_output(struct search *s)
{
    static const struct search_pass showing = {NULL, load, NULL, show_group};
    struct events *e = events_of(s);

    e->next = s->next;
    e->notes.for_rows = true;
    s->array = (struct search_array){e->groups, json_object_size(e->places), sizeof(*e->groups)};
    s->runs_to_completion = true;
    return &showing;
}

/* ---- requests -------------------------------------------------------------------------------- */

static void clear(struct search *s)
{
    event_notes_clear(&events_of(s)->notes);
}

static const struct search_source source = {sizeof(struct events), fields, clear};

static struct events *begin(struct control *c, const struct admin_query *query,
                            struct admin_reply *reply)
{
    struct events *e = search_new(c, &source, admin_query_text(query, "filter"), reply);

    if (!e)
        return NULL;
    search_read_page(&e->search, query);
    e->search.rest = end_page;
    e->least =
        filter_matches(e->search.filter, test_info, NULL) ? SEVERITY_DEBUG : SEVERITY_WARNING;
    e->newest = e->after = admin_query_int(query, "after", 0);
    return e;
}

void control_event_search(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    static const struct search_pass listing = {scan_backward, load, test, show_event};
    struct events *e = begin(ctx, query, reply);

    if (!e)
        return;
    e->search.pass = &listing;
    e->notes.for_rows = true;
    search_answer(&e->search);
}

void control_event_groups(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    static const struct search_pass counting = {scan_backward, load, test, count_event,
                                                .next = begin_group_output};
    struct events *e = begin(ctx, query, reply);

    if (!e)
        return;
    e->search.pass = &counting;
    e->search.rows_left = INT64_MAX;
    e->groups = arena_array(&e->search.task.arena, GROUPS_MOST, sizeof(*e->groups));
    e->places = task_keep(e, json_object());
    search_check(&e->search, e->groups && e->places ? X4_OK : X4_ENOMEM);
    search_answer(&e->search);
}

/* Without a cursor the store gives the newest so many events, oldest first. */
static int scan_forward(struct search *s, struct store *reader)
{
    const struct store_event_filter range = {s->cursor, (unsigned)s->rows_left,
                                             events_of(s)->least};

    return store_scan_events_of(reader, &range, take_event, s);
}

static bool show_as_logged(struct search *s, void *row)
{
    return search_print(s, event_row_plain(row));
}

void control_events(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    static const struct search_pass pass = {.scan = scan_forward, .found = show_as_logged};
    const char *severity = admin_query_text(query, "severity");
    const int least = severity ? event_severity_parse(severity) : SEVERITY_DEBUG;
    struct events *e = least < 0 ? NULL : search_new(ctx, &source, NULL, reply);

    if (least < 0)
        admin_reply_error(reply, X4_EINVAL,
                          "severity: invalid value '%.64s': expected debug, info, warning or error",
                          severity);
    if (!e)
        return;
    e->least = least;
    e->search.pass = &pass;
    e->search.cursor = admin_query_int(query, "after", 0);
    e->search.rows_left = admin_query_int(query, "limit", ADMIN_PAGE_ROWS);
    e->search.opening = "[";
    search_answer(&e->search);
}

SEARCH_FIELDS_HANDLER(control_event_fields, fields)
