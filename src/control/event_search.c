/* SPDX-License-Identifier: Apache-2.0 */
/* Events by filter, newest first: as a list, or counted into their groups. */
#include "base/error.h"
#include "control/event_row.h"
#include "control/filter.h"
#include "control/internal.h"
#include "filter/term.h"

#include <inttypes.h>
#include <stdlib.h>

/* Work is measured in events that are read and passed over, about a microsecond each. */
enum { PORTION = 1000, COST_OF_PARSING = 10, COST_OF_NOTES = 30 };
enum { WORK_MOST = 1000 * PORTION, GROUPS_MOST = 500, MARKS_MOST = 2048, LIMIT_DEFAULT = 100 };

enum field {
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
    FIELDS
};

static const struct filter_field fields[FIELDS + 1] = {
    [SINCE] = {"since", FILTER_SINCE, NULL, "at or after this time"},
    [UNTIL] = {"until", FILTER_UNTIL, NULL, "before this time"},
    [NUMBER] = {"number", FILTER_NUMBER, NULL, "number in the catalogue"},
    [SEVERITY] = {"severity", FILTER_WORD, "error|warning|info", "exactly this severity"},
    [CATEGORY] = {"category", FILTER_TEXT, NULL, "such as Security or Configuration"},
    [ACKED] = {"acked", FILTER_WORD, "no|yes", "whether a warning or error is acknowledged"},
    [CONNECTOR] = {"connector", FILTER_TEXT, NULL, "name or DN of the connector"},
    [ID] = {"id", FILTER_TEXT, NULL, "MTS identifier of a message or its report"},
    [USER] = {"user", FILTER_TEXT, NULL, "who acted; * for anybody"},
    [NODE] = {"node", FILTER_TEXT, NULL, "which of several active nodes logged it"},
    [TEXT] = {"text", FILTER_TEXT, NULL, "the sentence, or the number"},
};

struct group {
    json_int_t count, unacknowledged, first_ms, last_seq;
};

struct search {
    struct control *c;
    struct admin_reply *reply;
    struct arena arena;
    const struct filter *filter;
    struct store_event_filter range;
    int64_t after, since_ms, newest;
    int64_t room; /* for items */
    int work, all_work;
    int ahead; /* events that have been read ahead */
    bool begun, at_end, full, any;
    struct buf *out;
    json_t *marks; /* [up-to, quiet-until-ms] by group */

    const struct store_event *event; /* being tested */
    json_t *parsed;

    struct group *groups; /* NULL: a list */
    json_t *places;       /* in groups, by group */
    size_t printed;
};

/* ---- one event ------------------------------------------------------------------------------- */

static const json_t *parsed(struct search *s)
{
    if (!s->parsed) {
        s->parsed =
            json_loadb((const char *)s->event->json.p, s->event->json.len, JSON_ALLOW_NUL, NULL);
        s->work += COST_OF_PARSING;
    }
    return s->parsed;
}

static bool is_acknowledged(struct search *s)
{
    char group[EVENT_GROUP_MAX];
    struct event_mark mark;
    const json_t *known;

    event_group_of(s->event, group);
    known = json_object_get(s->marks, group);
    if (known) {
        mark.up_to = json_integer_value(json_array_get(known, 0));
        mark.quiet_until_ms = json_integer_value(json_array_get(known, 1));
    } else {
        mark = event_group_mark(control_store(s->c), group);
        s->work += COST_OF_NOTES;
        if (json_object_size(s->marks) < MARKS_MOST)
            json_object_set_new_nocheck(
                s->marks, group,
                json_pack("[I, I]", (json_int_t)mark.up_to, (json_int_t)mark.quiet_until_ms));
    }
    return event_mark_covers(&mark, s->event);
}

/* An event in which the name does not occur need not be parsed. */
static const char *field_of(struct search *s, const char *name)
{
    return slice_find(s->event->json, slice_str(name)) ? event_row_field(parsed(s), name) : NULL;
}

static bool fits(const struct filter_term *term, const char *text)
{
    return filter_text(term, slice_str(text));
}

/* Only the whole DN counts: its first steps are the same for all connectors. */
static bool fits_connector(const struct filter_term *term, const char *dn)
{
    const char *name = dn ? strrchr(dn, '=') : NULL;
    struct filter_term whole = *term;

    whole.whole = true;
    return fits(term, name ? name + 1 : dn) || fits(&whole, dn);
}

static bool fits_text(struct search *s, const struct filter_term *term)
{
    struct filter_term whole = *term;
    char number[16];

    whole.whole = true;
    snprintf(number, sizeof(number), "%d", s->event->number);
    return fits(&whole, number) ||
           fits(term, json_string_value(json_object_get(parsed(s), "text")));
}

static bool test(void *ctx, size_t field, const struct filter_term *term)
{
    struct search *s = ctx;
    const struct store_event *e = s->event;

    switch (field) {
    case SINCE:
    case UNTIL: return filter_number(term, e->time_ms);
    case NUMBER: return filter_number(term, e->number);
    case SEVERITY: return fits(term, event_severity_name((enum event_severity)e->severity));
    case CATEGORY:
        return event_find(e->number) &&
               fits(term, event_category_name(event_find(e->number)->category));
    case ACKED: /* the bare word "no" is looked for in the sentence */
        return term->field == ACKED && e->severity >= SEVERITY_WARNING &&
               fits(term, is_acknowledged(s) ? "yes" : "no");
    case CONNECTOR: return fits_connector(term, field_of(s, "connector"));
    case ID:
        return fits(term, field_of(s, "mts-id")) || fits(term, field_of(s, "subject-mts-id")) ||
               fits(term, field_of(s, "report-mts-id"));
    case NODE:
        return filter_text(term, slice_str(json_string_value(json_object_get(parsed(s), "node"))));
    case USER: return fits(term, field_of(s, "user"));
    default: return fits_text(s, term);
    }
}

/* Could any event of severity info match? If not, the index of warnings and errors will do. */
static bool test_info(void *ctx, size_t field, const struct filter_term *term)
{
    (void)ctx;
    (void)field;
    if (term->field == SEVERITY)
        return fits(term, "info");
    return term->field != ACKED && !term->negated;
}

/* False: the answer has no room for it. */
static bool list_event(struct search *s)
{
    if (s->room == 0)
        return false;
    s->room--;
    s->work += COST_OF_PARSING + COST_OF_NOTES;
    control_print(event_row(s->c, s->event), &s->any, s->out);
    return true;
}

static bool count_event(struct search *s)
{
    size_t at = json_object_size(s->places);
    char key[EVENT_GROUP_MAX];
    const json_t *place;

    event_group_of(s->event, key);
    place = json_object_get(s->places, key);
    if (place)
        at = (size_t)json_integer_value(place);
    else if (at == GROUPS_MOST ||
             json_object_set_new_nocheck(s->places, key, json_integer((json_int_t)at)))
        return false;
    else
        s->groups[at] = (struct group){.last_seq = s->event->seq};
    s->groups[at].count++;
    s->groups[at].unacknowledged += s->event->severity >= SEVERITY_WARNING && !is_acknowledged(s);
    s->groups[at].first_ms = s->event->time_ms;
    return true;
}

static bool is_too_old(const struct search *s, const struct store_event *event)
{
    return event->seq <= s->after || event->time_ms < s->since_ms;
}

static bool look_at(void *ctx, const struct store_event *event)
{
    struct search *s = ctx;

    if (event->seq > s->newest)
        s->newest = event->seq;
    if (is_too_old(s, event))
        return false;
    s->event = event;
    if (filter_matches(s->filter, test, s))
        s->full = !(s->groups ? count_event(s) : list_event(s));
    json_decref(s->parsed);
    s->parsed = NULL;
    if (!s->full)
        s->range.before = event->seq;
    s->ahead--;
    s->at_end = !s->full && ++s->work < PORTION && s->ahead; /* unless another event follows */
    return s->at_end;
}

/* ---- reading ahead, on another thread -------------------------------------------------------- */

struct scout {
    const struct search *s;
    struct store *store;
    json_t *groups; /* whose notes it has read */
    int left;
};

static bool pass_event(void *ctx, const struct store_event *event)
{
    struct scout *scout = ctx;
    char group[EVENT_GROUP_MAX];

    if (event->severity >= SEVERITY_WARNING) {
        event_group_of(event, group);
        if (!json_object_get(scout->groups, group)) {
            json_object_set_new_nocheck(scout->groups, group, json_true());
            (void)event_group_mark(scout->store, group);
            json_decref(event_acknowledgement(scout->store, event));
            json_decref(event_group_note(scout->store, group, EVENT_NOTE_TAKEN));
        }
    }
    return --scout->left > 0 && !is_too_old(scout->s, event);
}

static void scan_ahead(struct store *store, void *ctx)
{
    struct scout scout = {ctx, store, json_object(), PORTION};

    (void)store_scan_events_of(store, &scout.s->range, pass_event, &scout);
    json_decref(scout.groups);
}

static bool must_wait(struct search *s)
{
    if (s->ahead || s->at_end || s->full)
        return false;
    s->ahead = PORTION;
    return control_scan_ahead(s->c, scan_ahead, s, s->reply);
}

/* ---- the answer ------------------------------------------------------------------------------ */

static void read_portion(struct search *s)
{
    int error;

    s->at_end = true;
    error = store_scan_events_of(control_store(s->c), &s->range, look_at, s);
    if (error)
        s->out->error = error;
    s->all_work += s->work;
    if (s->all_work >= WORK_MOST)
        s->full = true;
}

/* False: there are more. */
static bool print_groups(struct search *s)
{
    while (s->printed < json_object_size(s->places)) {
        const struct group *g = &s->groups[s->printed++];
        json_t *last = event_row_at(s->c, g->last_seq, NULL);

        if (last) /* or it has just expired */
            control_print(json_pack("{s:I, s:I, s:I, s:o}", "count", g->count, "unacknowledged",
                                    g->unacknowledged, "first-ms", g->first_ms, "last", last),
                          &s->any, s->out);
        s->work += COST_OF_PARSING + COST_OF_NOTES;
        if (s->work >= PORTION)
            return false;
    }
    return true;
}

static bool more(void *ctx, struct buf *out)
{
    struct search *s = ctx;

    if (must_wait(s))
        return true;
    buf_text(out, s->begun ? " " : "{\"items\":[");
    s->begun = true;
    s->out = out;
    s->work = 0;
    if (!s->at_end && !s->full) {
        read_portion(s);
        return true;
    }
    if (!print_groups(s))
        return true;
    buf_printf(out, "],\"newest\":%" PRId64 ",\"next\":", s->newest);
    if (s->at_end)
        buf_text(out, "null}");
    else
        buf_printf(out, "%" PRId64 "}", s->range.before);
    return false;
}

static void end(void *ctx)
{
    struct search *s = ctx;

    json_decref(s->marks);
    json_decref(s->places);
    arena_free(&s->arena);
    free(s->groups);
    free(s);
}

static void begin(struct control *c, const struct admin_query *query, bool grouped,
                  struct admin_reply *reply)
{
    struct search *s = calloc(1, sizeof(*s));
    int64_t until_ms;

    if (s && grouped)
        s->groups = calloc(GROUPS_MOST, sizeof(*s->groups));
    if (!s || (grouped && !s->groups)) {
        free(s);
        admin_reply_error(reply, X4_ENOMEM, "out of memory");
        return;
    }
    s->c = c;
    s->reply = reply;
    arena_init(&s->arena, CONTROL_ARENA);
    s->filter = control_filter(c, admin_query_text(query, "filter"), fields, &s->arena, reply);
    if (!s->filter) {
        end(s);
        return;
    }
    filter_period(s->filter, &s->since_ms, &until_ms);
    s->range.before = admin_query_int(query, "cursor", INT64_MAX);
    s->range.least = filter_matches(s->filter, test_info, NULL) ? SEVERITY_DEBUG : SEVERITY_WARNING;
    s->newest = s->after = admin_query_int(query, "after", 0);
    s->room = admin_query_int(query, "limit", LIMIT_DEFAULT);
    s->marks = json_object();
    s->places = json_object();
    admin_reply_pieces(reply, &(struct admin_pieces){"application/json", more, end, s});
}

void control_event_search(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    begin(ctx, query, false, reply);
}

void control_event_groups(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    begin(ctx, query, true, reply);
}

void control_event_fields(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    (void)ctx;
    (void)query;
    admin_reply_json(reply, control_filter_fields(fields));
}
