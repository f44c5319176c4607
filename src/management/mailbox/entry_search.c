/* SPDX-License-Identifier: Apache-2.0 */
/* Answers the API's requests for the entries of one mailbox, by supplying them to the common search
 * (search/search.h). The answer is a filtered page with its total, the plain list of all entries,
 * or the first octets of some contents, from which a client shows subjects. */
#include "api/spec/columns.h"
#include "api/spec/rights.h"
#include "base/ascii.h"
#include "base/error.h"
#include "management/common/handlers.h"
#include "management/mailbox/cursor.h"
#include "management/mailbox/mailbox.h"
#include "management/object/object.h"
#include "management/search/heading.h"
#include "management/search/selection.h"
#include "ua/inbox.h"

#include <stdio.h>
#include <stdlib.h>

/* How much of a content's beginning a client gets. In a heading the subject comes after the
 * recipients, and this is enough for about 70 of them. */
enum { HEAD_OCTETS = 8192 };

/* The fields from KIND on need the object to be loaded. */
enum { READ, SINCE, UNTIL, KIND, PRIORITY, SIZE, OUTCOME, FROM, ID, SUBJECT, MESSAGE_ID };
static const struct filter_field entry_fields[] = {
    [READ] = {"read", FILTER_WORD, "yes|no", "whether the entry is marked as read"},
    [SINCE] = {"since", FILTER_SINCE, NULL, "delivered at or after this time"},
    [UNTIL] = {"until", FILTER_UNTIL, NULL, "delivered before this time"},
    [KIND] = {"kind", FILTER_WORD, "message|report", "kind of entry"},
    [PRIORITY] = {"priority", FILTER_WORD, API_PRIORITIES, "priority of a message"},
    [SIZE] = {"size", FILTER_SIZE, NULL, "content size"},
    [OUTCOME] = {"outcome", FILTER_WORD, "delivered|not-delivered", "delivery result in a report"},
    [FROM] = {"from", FILTER_TEXT, NULL, "originator, or a recipient listed in a report"},
    [ID] = {"id", FILTER_TEXT, NULL, "MTS identifier; also matches reports about it"},
    [SUBJECT] = HEADING_SUBJECT_FIELD(FILTER_CONTENTS),
    [MESSAGE_ID] = HEADING_ID_FIELD(FILTER_CONTENTS),
    {0},
};

struct row {
    struct store_delivery delivery; /* must be first, so that the row starts with its ID */
    /* The following members are set only while the loaded row is filtered and printed. */
    json_t *summary;
    const struct store_row *stored;
    int64_t rank; /* rank of the envelope's security label */
    struct heading heading;
};

struct entries {
    struct search search;
    const char *mailbox;
    bool oldest_first;
    bool shows_all_results;
    int64_t next;
    int64_t total;                /* -1: not wanted */
    int64_t ids[ADMIN_PAGE_ROWS]; /* the entries whose first octets are wanted */
    struct slice head;            /* the first octets of the entry that is being offered */
    size_t id_count;
    struct mailbox_cursor position; /* for new entries: follows the last one that was shown */
    bool has_generation, has_restarted;
};

static struct entries *entries_of(struct search *s)
{
    return (struct entries *)s;
}

/* ---- rows ------------------------------------------------------------------------------------ */

static bool test_results(struct search *s, const json_t *summary, size_t field,
                         const struct filter_term *term)
{
    JSON_FOR(result, json_object_get(summary, "results")) {
        const char *outcome = x4_json_flag(result, "delivered") ? "delivered" : "not-delivered";

        if (field == OUTCOME ? search_text_matches(term, outcome)
                             : search_address_matches(s, term, x4_json_text(result, "address")))
            return true;
    }
    return false;
}

static bool test(struct search *s, void *ctx, size_t field, const struct filter_term *term)
{
    const struct row *row = ctx;
    const json_t *summary = row->summary;

    if (field >= KIND && !summary)
        return search_undecided(s);
    switch (field) {
    case READ: return search_text_matches(term, row->delivery.read ? "yes" : "no");
    case SINCE:
    case UNTIL: return filter_number(term, row->delivery.delivered_ms);
    case SIZE: return filter_number(term, x4_json_int(summary, "content-length"));
    case OUTCOME: return test_results(s, summary, field, term);
    case FROM:
        return search_address_matches(s, term, x4_json_text(summary, "originator")) ||
               test_results(s, summary, field, term);
    case ID:
        return search_text_matches(term, x4_json_text(summary, "mts-id")) ||
               search_text_matches(term, x4_json_text(summary, "subject-mts-id"));
    case SUBJECT: return heading_subject_matches(term, &row->heading);
    case MESSAGE_ID: return heading_id_matches(s, term, &row->heading);
    default: return search_text_matches(term, x4_json_text(summary, entry_fields[field].name));
    }
}

static bool take_entry(void *ctx, const struct store_delivery *d)
{
    struct row row = {{d->id, d->object_id, .delivered_ms = d->delivered_ms, .read = d->read}};

    return search_take(ctx, d->id,
                       search_wants_id(ctx, d->id) ? search_keep(ctx, &row, sizeof(row)) : NULL);
}

static int scan_mailbox(struct search *s, struct store *reader,
                        bool (*take)(void *s, const struct store_delivery *delivery))
{
    const struct slice mailbox = slice_str(entries_of(s)->mailbox);

    if (entries_of(s)->oldest_first)
        return store_scan_deliveries_after(reader, mailbox, s->cursor, take, s);
    return store_scan_deliveries_before(reader, mailbox, s->cursor ? s->cursor : INT64_MAX, take,
                                        s);
}

static int scan(struct search *s, struct store *reader)
{
    return scan_mailbox(s, reader, take_entry);
}

/* Returns NULL if the object is damaged. The entry is listed all the same, so that it can be
 * deleted. */
static json_t *describe(struct search *s, const struct store_row *stored)
{
    char what[sizeof("the envelope and content of entry -9223372036854775808 are missing")];
    json_t *whole = NULL;
    const int error =
        stored->error ? stored->error : control_object_describe(&stored->object, s->now_ms, &whole);

    if (error == X4_EMISSING) {
        snprintf(what, sizeof(what), "the envelope and content of entry %lld are missing",
                 (long long)stored->delivery.id);
        search_note_damage(s, stored->delivery.object_id, what);
    } else if (error == X4_EDAMAGED) {
        search_note_damage(s, stored->delivery.object_id, "the envelope cannot be displayed");
    } else {
        search_check(s, error);
    }
    return whole;
}

static bool offer_entry(struct search *s, void *ctx, const struct store_row *stored)
{
    static const char *const shown[] = {
        "kind",         "mts-id",         "originator", "content-length",    "priority",
        "content-type", "subject-mts-id", "results",    "content-type-text", "security-label"};
    struct row *row = ctx;
    json_t *whole = describe(s, stored);
    bool should_continue;

    row->summary = json_object();
    search_check(s, row->summary ? X4_OK : X4_ENOMEM);
    control_entry_put_times(row->summary, &row->delivery);
    control_entry_hide_results(whole, entries_of(s)->shows_all_results);
    for (size_t i = 0; i < sizeof(shown) / sizeof(shown[0]); i++) /* Missing members are skipped. */
        json_object_set(row->summary, shown[i], json_object_get(whole, shown[i]));
    row->stored = stored;
    row->rank = x4_json_int(whole, "security-label-rank");
    json_decref(whole);
    if (stored->head.len && search_uses_contents(s))
        row->heading = heading_read(s, stored->head, &s->batch);
    should_continue = search_offer(s);
    json_decref(row->summary);
    return should_continue;
}

static bool show(struct search *s, void *ctx)
{
    const struct row *row = ctx;

    if (row->heading.subject)
        json_object_set_new(row->summary, "subject", json_string(row->heading.subject));
    search_check(s, control_raise_label(row->summary, row->rank, heading_labels(s, row->stored)));
    return search_print(s, json_incref(row->summary));
}

/* ---- their number ---------------------------------------------------------------------------- */

static bool count_entry(struct search *s, void *row)
{
    (void)row;
    entries_of(s)->total++;
    return true;
}

static bool count_or_take(void *ctx, const struct store_delivery *d)
{
    struct row row = {.delivery = *d};

    if (search_evaluate(ctx, &row) != SEARCH_YES)
        return take_entry(ctx, d);
    return count_entry(ctx, &row) && search_take(ctx, d->id, NULL);
}

/* Without a filter, the count is the stored total. */
static int scan_to_count(struct search *s, struct store *reader)
{
    struct entries *e = entries_of(s);
    struct store_total total = {slice_str(e->mailbox)};
    int error;

    if (s->filter->terms)
        return scan_mailbox(s, reader, count_or_take);
    error = store_get_totals(reader, &total, 1);
    e->total = total.entries;
    return error;
}

static const struct search_pass *go_on_to_count(struct search *s)
{
    static const struct search_pass counting = {scan_to_count, search_load_stored, test,
                                                count_entry};

    entries_of(s)->next = s->next;
    s->rows_left = INT64_MAX;
    s->runs_to_completion = true;
    return entries_of(s)->total < 0 ? NULL : &counting;
}

/* ---- lists ----------------------------------------------------------------------------------- */

static struct entries *begin(struct control *c, const char *dn, const char *filter,
                             struct admin_reply *reply)
{
    static const struct search_source source = {sizeof(struct entries), entry_fields};
    static const struct search_pass listing = {scan, search_load_stored, test, show,
                                               .next = go_on_to_count};
    struct entries *e = search_new(c, &source, filter, reply);
    struct search *s = (struct search *)e;

    if (!e)
        return NULL;
    s->pass = &listing;
    s->stored = (struct store_rows_wanted){STORE_OF_DELIVERIES, .part = STORE_PART_HEAD};
    s->offer_stored = offer_entry;
    e->mailbox = search_copy(s, dn, &s->task.arena);
    e->shows_all_results = control_is_dead_letter_mailbox(c, dn);
    e->total = -1;
    return e;
}

static json_t *end_page(struct search *s)
{
    const struct entries *e = entries_of(s);

    return json_pack("{s:o?, s:o*}", "next", e->next ? control_id(e->next) : NULL, "total",
                     e->total < 0 ? NULL : json_integer(e->total));
}

void control_entry_search(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const char *dn = control_mailbox_of(query, reply), *sort = admin_query_text(query, "sort");
    struct entries *e;
    bool reversed;

    if (!dn || search_read_sort(sort, "delivered", &reversed, reply) < 0 ||
        !(e = begin(ctx, dn, admin_query_text(query, "filter"), reply)))
        return;
    if (admin_query_flag(query, "for-deletion") && selection_refuse_months(&e->search, reply)) {
        task_free(e);
        return;
    }
    search_read_page(&e->search, query);
    selection_begin_if_asked(&e->search, query);
    e->search.rest = end_page;
    e->oldest_first = sort && !reversed;
    e->total = admin_query_flag(query, "total") ? 0 : -1;
    search_answer(&e->search);
}

void control_list_entries(struct control *c, const char *dn, const struct entry_range *range,
                          struct admin_reply *reply)
{
    struct entries *e = begin(c, dn, NULL, reply);
    struct search *s = (struct search *)e;

    if (!e)
        return;
    e->oldest_first = !range->last;
    if (range->last) {
        s->cursor = 0;
        s->rows_left = 1;
    } else {
        s->cursor = range->after;
        s->rows_left = range->limit ? range->limit : INT64_MAX;
    }
    /* Do not load contents for x400drop, which polls and reads their security labels itself. */
    if (admin_reply_rights(reply) & API_DROP)
        s->stored.part = STORE_PART_OBJECT;
    s->opening = "[";
    search_answer(s);
}

void control_mailbox_entries(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const struct entry_range range = {admin_query_int(query, "after", 0),
                                      admin_query_int(query, "limit", 0),
                                      admin_query_flag(query, "last")};

    control_list_entries(ctx, query->object->dn, &range, reply);
}

static void export_entries(struct entries *e)
{
    static const struct search_pass pass = {scan, search_load_stored, test, export_found};

    e->search.pass = &pass;
    export_search(&e->search, e->mailbox);
}

void control_export_entries(struct control *c, const char *dn, const char *filter,
                            struct admin_reply *reply)
{
    struct entries *e = begin(c, dn, filter, reply);

    if (e)
        export_entries(e);
}

void control_mailbox_mbox(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct entries *e = begin(ctx, query->object->dn, admin_query_text(query, "filter"), reply);

    if (e && search_read_ids(&e->search, query))
        export_entries(e);
}

SEARCH_FIELDS_HANDLER(control_entry_fields, entry_fields)

/* ---- new entries, for applications ----------------------------------------------------------- */

static int scan_new(struct search *s, struct store *reader)
{
    struct entries *e = entries_of(s);
    uint64_t generation;
    int error;

    if (e->has_generation)
        return scan(s, reader);
    error = mailbox_read_generation(reader, s->directory, e->mailbox, &generation);
    if (error)
        return error;
    e->has_generation = true;
    if (generation != e->position.generation) {
        e->has_restarted = e->position.after != 0;
        e->position = (struct mailbox_cursor){.generation = generation};
    }
    s->cursor = e->position.after;
    return scan(s, reader);
}

static bool show_new(struct search *s, void *ctx)
{
    const struct row *row = ctx;

    if (!search_print(s, ua_inbox_item(row->summary)))
        return false;
    entries_of(s)->position.after = row->delivery.id;
    return true;
}

static json_t *end_new(struct search *s)
{
    return json_pack("{s:o, s:b}", "next", mailbox_cursor_json(entries_of(s)->position),
                     "restarted", entries_of(s)->has_restarted);
}

void control_new_entries(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    static const struct search_pass pass = {scan_new, search_load_stored, test, show_new};
    const char *after = admin_query_text(query, "after");
    struct entries *e = begin(ctx, query->object->dn, NULL, reply);

    if (!e)
        return;
    if (after && *after && !mailbox_cursor_parse(after, &e->position)) {
        task_refuse(e, X4_EINVAL, "after: must be the 'next' value of an earlier response");
        return;
    }
    mailbox_note_collected(ctx, query->object, e->position);
    e->oldest_first = true;
    e->search.pass = &pass;
    e->search.stored.part = STORE_PART_OBJECT;
    e->search.rows_left = admin_query_int(query, "limit", ADMIN_PAGE_ROWS);
    e->search.rest = end_new;
    search_answer(&e->search);
}

/* ---- beginnings of contents ------------------------------------------------------------------ */
/* A client takes the subjects for its list of entries from the beginnings of their contents. It
 * gets them all with one special request, so that the audit trail can tell looking at a list from
 * reading each of its messages. */

static bool offer_head(struct search *s, void *id, const struct store_row *stored)
{
    (void)id;
    if (stored->error == X4_EMISSING ||
        !slice_eq_nocase(stored->delivery.mailbox, slice_str(entries_of(s)->mailbox)))
        return search_skip(s);
    if (stored->head_is_damaged) {
        search_note_damage(s, stored->delivery.object_id, "the content cannot be displayed");
        return search_skip(s);
    }
    entries_of(s)->head = slice_sub(stored->head, 0, HEAD_OCTETS);
    return search_offer(s);
}

static bool show_head(struct search *s, void *id)
{
    buf_printf(&s->text, "%s\"%lld\":\"", s->task.any ? "," : "", (long long)*(const int64_t *)id);
    buf_hex(&s->text, entries_of(s)->head);
    buf_u8(&s->text, '"');
    s->task.any = true;
    return true;
}

static bool read_ids(const char *text, struct entries *e)
{
    while (text && ascii_is_digit((uint8_t)*text) && e->id_count < ADMIN_PAGE_ROWS) {
        char *end;

        e->ids[e->id_count++] = strtoll(text, &end, 10);
        if (*end != ',')
            return !*end;
        text = end + 1;
    }
    return false;
}

void control_entry_heads(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    static const struct search_pass pass = {NULL, search_load_stored, NULL, show_head};
    const char *dn = control_mailbox_of(query, reply), *ids = admin_query_text(query, "ids");
    struct entries *e = dn ? begin(ctx, dn, NULL, reply) : NULL;
    struct search *s = (struct search *)e;

    if (!e)
        return;
    if (!read_ids(ids, e)) {
        task_refuse(s, X4_EINVAL, "ids: must be 1 to %d numbers, separated by commas",
                    ADMIN_PAGE_ROWS);
        return;
    }
    LOG_EVENT(mta_log(control_mta(ctx)), s->now_ms, EVENT_HEADS_READ,
              EV_STR("user", admin_reply_user(reply)), EV_STR("mailbox", dn),
              EV_INT("count", (int64_t)e->id_count), EV_STR("entries", ids));
    s->array = (struct search_array){e->ids, e->id_count, sizeof(*e->ids)};
    s->offer_stored = offer_head;
    s->pass = &pass;
    s->opening = "{";
    search_answer(s);
}
