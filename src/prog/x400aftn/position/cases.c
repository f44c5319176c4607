/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the cases in the gateway's state, in these tables. Numbers in keys have eight octets.
 *
 *   case         id          the case
 *   case-open    rank        what the cases that are alike have in common
 *   case-closed  id
 *   case-of      serial, id  "open" or nothing
 *   case-entry   serial      the message, as long as it has an open case
 *   case-counts              struct case_counts */
#include "prog/x400aftn/position/cases.h"

#include "gateway/state/pack.h"

/* The rank of a case is its id, plus this for an alarm, and once more for distress. */
#define ALARM_RANK (INT64_C(1) << 48)

enum { SEND = OFFER_AGAIN | OFFER_CORRECT | OFFER_TELL_ORIGINATOR, KEY_NUMBER = 8 };

static const struct case_kind kinds[] = {
    {"unknown-originator", "Unknown originator", OFFER_ADD_USER | SEND},
    {"unknown-addressee", "Unknown addressee", OFFER_ADD_USER | SEND, .is_of_addressee = true},
    {"asymmetric-mapping", "The mapping is not symmetric", .is_remark = true},
    {"not-delivered", "Not delivered in the AMHS", SEND, true, true},
    {"distress", "Distress message"},
    {"irregular-distress", "Irregular distress message"},
    {"unacknowledged", "Distress message not acknowledged", OFFER_AGAIN | OFFER_CORRECT,
     .is_of_addressee = true},
    {"optional-data", "Optional data was changed", OFFER_ANSWER, .is_remark = true},
    {"unmatched-service", "Service message passed on as text", .is_remark = true},
    {"misrouted", "Misrouted receipt or report", .is_remark = true},
    {"other-gateway", "Answer for a gateway that is away", OFFER_ANSWER, true},
    {"for-operator", "Message for the operator", OFFER_ANSWER},
    {"notification", "Notification without AFTN form", OFFER_ANSWER, true},
    {"loop", "Message in a loop", OFFER_CORRECT | OFFER_TELL_ORIGINATOR},
    {"unreadable", "Incomplete or unreadable message", OFFER_CORRECT | OFFER_ASK_REPETITION},
    {"service", "Service message for the operator", OFFER_PASS_ON | OFFER_ANSWER,
     .is_remark = true},
    {"repetition-missing", "Repetition is not in the journal", OFFER_ASK_ORIGINATOR | OFFER_ANSWER},
    {"rejected", "The centre cannot read a message", SEND},
    {"unanswered", "The centre acknowledges nothing"},
    {"withdrawn", "Unconfirmed message was withdrawn", OFFER_AGAIN},
    {"numbers", "Messages may be missing"},
    {"silence", "No channel check"},
    {"mta-away", "The MTA has taken nothing"},
    {"restored", "Channel closed after a restore"},
    {NULL, "Case of a later release"},
};

static const struct state_table open_cases = {"case-open", STATE_FOREVER};
static const struct state_table entry_copies = {"case-entry", STATE_FOREVER};
static const struct state_table counts = {"case-counts", STATE_FOREVER};

const struct case_kind *case_kind_of(const struct position_case *c)
{
    const struct case_kind *k = kinds;

    while (k->name && strcmp(k->name, c->kind) != 0)
        k++;
    return k;
}

bool case_is_grave(const struct position_case *c)
{
    return c->is_distress && !case_kind_of(c)->is_remark;
}

/* ---- rows ------------------------------------------------------------------------------------ */

static struct slice key_of(int64_t number, uint8_t key[KEY_NUMBER])
{
    for (int i = KEY_NUMBER; i-- > 0; number >>= 8)
        key[i] = (uint8_t)number;
    return slice_make(key, KEY_NUMBER);
}
#define KEY(number) key_of(number, (uint8_t[KEY_NUMBER]){0})

static int64_t rank_of(const struct position_case *c)
{
    return c->id + (c->is_alarm + case_is_grave(c)) * ALARM_RANK;
}

/* Frees the value. */
static int put_row(const struct gateway *g, const struct state_table *table, int64_t number,
                   struct buf *value)
{
    const int error =
        value->error ? value->error : state_put(g->state, table, KEY(number), buf_view(value));

    buf_free(value);
    return error;
}

static int get_row(const struct gateway *g, const char *table, int64_t number, struct arena *arena,
                   struct cursor *in)
{
    struct slice row = SLICE_NONE;
    const int error = state_get(g->state, &(struct state_table){table}, KEY(number), arena, &row);

    *in = cursor_make(row);
    return error;
}

int cases_count(const struct gateway *g, struct case_counts *out)
{
    struct arena arena;
    struct cursor in;
    int error;

    arena_init(&arena, POSITION_ARENA);
    error = get_row(g, counts.name, 0, &arena, &in);
    out->last = unpack_number(&in, 0, ALARM_RANK);
    out->open = unpack_number(&in, 0, ALARM_RANK);
    out->alarms = unpack_number(&in, 0, ALARM_RANK);
    arena_free(&arena);
    return error == X4_ENOTFOUND ? X4_OK : error;
}

/* Counts a case that is opened or closed, and numbers a new one. */
static int recount(const struct gateway *g, struct position_case *c)
{
    const int step = c->closed_ms ? -1 : 1;
    struct case_counts n;
    const int error = cases_count(g, &n);
    struct buf row;

    if (error)
        return error;
    c->id = c->id ? c->id : ++n.last;
    buf_init(&row, PACKED_MAX);
    pack_number(&row, n.last);
    pack_number(&row, n.open + step);
    pack_number(&row, n.alarms + (c->is_alarm ? step : 0));
    return put_row(g, &counts, 0, &row);
}

static int put_case(const struct gateway *g, struct position_case *c)
{
    const int64_t keep_ms = c->closed_ms ? entries_retention_ms(g) : STATE_FOREVER;
    const int error = recount(g, c);
    uint8_t pair[2 * KEY_NUMBER];
    struct buf row;

    if (error)
        return error;
    key_of(c->serial, pair);
    key_of(c->id, pair + KEY_NUMBER);
    state_put(g->state, &(struct state_table){"case-of", keep_ms}, slice_make(pair, sizeof(pair)),
              slice_str(c->closed_ms ? "" : "open"));
    buf_init(&row, PACKED_MAX);
    pack_number(&row, c->time_ms);
    pack_number(&row, c->serial);
    pack_text(&row, c->kind);
    pack_text(&row, c->text);
    pack_text(&row, c->address);
    pack_number(&row, c->is_alarm);
    pack_number(&row, c->is_distress);
    pack_number(&row, c->closed_ms);
    pack_text(&row, c->closed_by);
    pack_text(&row, c->closed_how);
    pack_octets(&row, c->answer.priority);
    pack_octets(&row, c->answer.addressee);
    pack_octets(&row, c->answer.originator);
    pack_octets(&row, c->answer.text);
    return put_row(g, &(struct state_table){"case", keep_ms}, c->id, &row);
}

int case_get(const struct gateway *g, int64_t id, struct arena *arena, struct position_case *out)
{
    struct cursor in;
    const int error = get_row(g, "case", id, arena, &in);

    if (error)
        return error;
    out->id = id;
    out->time_ms = unpack_number(&in, 0, INT64_MAX);
    out->serial = unpack_number(&in, 0, INT64_MAX);
    out->kind = unpack_text(&in);
    out->text = unpack_text(&in);
    out->address = unpack_text(&in);
    out->is_alarm = unpack_number(&in, 0, 1);
    out->is_distress = unpack_number(&in, 0, 1);
    out->closed_ms = unpack_number(&in, 0, INT64_MAX);
    out->closed_by = unpack_text(&in);
    out->closed_how = unpack_text(&in);
    out->answer.priority = unpack_octets(&in);
    out->answer.addressee = unpack_octets(&in);
    out->answer.originator = unpack_octets(&in);
    out->answer.text = unpack_octets(&in);
    return in.error || !out->kind || !out->text ? X4_EDAMAGED : X4_OK;
}

static int copy_entry(const struct gateway *g, const struct journal_entry *entry)
{
    struct buf row;

    buf_init(&row, PACKED_MAX);
    pack_number(&row, entry->time_ms);
    pack_number(&row, entry->direction);
    pack_octets(&row, entry->octets);
    pack_octets(&row, entry->action);
    pack_octets(&row, entry->mts_id);
    return put_row(g, &entry_copies, entry->serial, &row);
}

int case_get_entry(const struct gateway *g, const struct position_case *c, struct arena *arena,
                   struct entry *out)
{
    struct journal_entry copy = {.serial = c->serial};
    int error = entry_get(g, c->serial, arena, out);
    struct cursor in;

    if (error != X4_ENOTFOUND || (error = get_row(g, entry_copies.name, c->serial, arena, &in)))
        return error;
    copy.time_ms = unpack_number(&in, 0, INT64_MAX);
    copy.direction = (enum journal_direction)unpack_number(&in, JOURNAL_IN, JOURNAL_AMHS);
    copy.octets = unpack_octets(&in);
    copy.action = unpack_octets(&in);
    copy.mts_id = unpack_octets(&in);
    return in.error ? X4_EDAMAGED : entry_read(&copy, arena, out);
}

/* ---- lists ----------------------------------------------------------------------------------- */

struct listing {
    struct case_page *page;
    struct slice value; /* only rows with this one; absent: all */
    bool has_more;
};

static bool add_id(void *ctx, struct slice key, struct slice value)
{
    const int64_t rank = (int64_t)slice_big_endian(slice_from(key, key.len - KEY_NUMBER));
    struct listing *l = ctx;
    struct case_page *page = l->page;

    if ((page->cursor && rank >= page->cursor) || (l->value.p && !slice_eq(l->value, value)))
        return true;
    l->has_more = page->count == page->limit || page->count == CASE_IDS;
    if (!l->has_more) {
        page->ids[page->count++] = rank % ALARM_RANK;
        page->cursor = rank;
    }
    return !l->has_more;
}

static int list(const struct gateway *g, const char *table, struct slice prefix, struct slice value,
                struct case_page *page)
{
    struct listing l = {page, value};
    const int error = state_scan(g->state, &(struct state_table){table}, prefix, add_id, &l);

    if (!l.has_more)
        page->cursor = 0;
    return error;
}

int cases_list(const struct gateway *g, bool closed, struct case_page *page)
{
    return list(g, closed ? "case-closed" : open_cases.name, SLICE_LIT(""), SLICE_NONE, page);
}

json_t *case_json(const struct position_case *c)
{
    json_t *closed = c->closed_ms
                         ? json_pack("{s:I, s:s, s:s}", "time-ms", (json_int_t)c->closed_ms, "by",
                                     c->closed_by, "how", c->closed_how)
                         : NULL;

    return json_pack("{s:o, s:I, s:s, s:s, s:o, s:o*, s:b, s:b, s:o*}", "case", spell_id(c->id),
                     "time-ms", (json_int_t)c->time_ms, "kind", c->kind, "title",
                     case_kind_of(c)->title, "text", spell_text(slice_str(c->text)), "address",
                     spell_text(slice_str(c->address)), "alarm", c->is_alarm, "distress",
                     case_is_grave(c), "closed", closed);
}

json_t *cases_of_entry(const struct gateway *g, int64_t serial)
{
    struct case_page page = {.limit = CASE_IDS};
    json_t *all = list(g, "case-of", KEY(serial), SLICE_NONE, &page) ? NULL : json_array();
    struct position_case c;
    struct arena arena;

    arena_init(&arena, POSITION_ARENA);
    for (size_t i = page.count; i-- > 0;) {
        if (!case_get(g, page.ids[i], &arena, &c))
            json_array_append_new(all, case_json(&c));
    }
    arena_free(&arena);
    return all;
}

/* ---- opening and closing --------------------------------------------------------------------- */

/* Several O/R addresses may be taken for the same letters, and only the text names the pair. */
static struct buf likeness_of(const struct position_case *c)
{
    struct buf likeness;

    buf_init(&likeness, PACKED_MAX);
    pack_number(&likeness, c->is_distress ? c->id : 0);
    pack_text(&likeness, c->kind);
    pack_text(&likeness, strcmp(c->kind, "asymmetric-mapping") == 0 ? c->text : c->address);
    return likeness;
}

int case_open(const struct gateway *g, struct position_case *c, const struct journal_entry *entry)
{
    int error = entry ? copy_entry(g, entry) : X4_OK;
    struct buf likeness;

    c->serial = entry ? entry->serial : 0;
    c->time_ms = clock_wall_ms();
    if (error || (error = put_case(g, c)))
        return error;
    likeness = likeness_of(c);
    return put_row(g, &open_cases, rank_of(c), &likeness);
}

int case_close(const struct gateway *g, struct position_case c, const char *by, const char *how)
{
    const struct state_table closed_cases = {"case-closed", entries_retention_ms(g)};
    struct case_page others = {.limit = 1};
    int error;

    c.closed_ms = clock_wall_ms();
    c.closed_by = by;
    c.closed_how = how;
    state_delete(g->state, &open_cases, KEY(rank_of(&c)));
    state_put(g->state, &closed_cases, KEY(c.id), SLICE_LIT(""));
    error = put_case(g, &c);
    if (!error)
        error = list(g, "case-of", KEY(c.serial), SLICE_LIT("open"), &others);
    return error || others.count ? error : state_delete(g->state, &entry_copies, KEY(c.serial));
}

struct alike_scan {
    struct slice likeness;
    size_t total;
    int64_t ring[CASE_IDS]; /* The scan begins with the newest, so the oldest remain here. */
};

static bool note_alike(void *ctx, struct slice key, struct slice value)
{
    struct alike_scan *scan = ctx;

    if (slice_eq(scan->likeness, value))
        scan->ring[scan->total++ % CASE_IDS] = (int64_t)slice_big_endian(key) % ALARM_RANK;
    return true;
}

int cases_find_alike(const struct gateway *g, const struct position_case *c,
                     struct alike_cases *out)
{
    struct buf likeness = likeness_of(c);
    struct alike_scan scan = {buf_view(&likeness)};
    const int error = likeness.error
                          ? likeness.error
                          : state_scan(g->state, &open_cases, SLICE_LIT(""), note_alike, &scan);

    out->total = scan.total;
    for (out->count = 0; scan.total && out->count < CASE_IDS; out->count++)
        out->ids[out->count] = scan.ring[--scan.total % CASE_IDS];
    buf_free(&likeness);
    return error;
}
