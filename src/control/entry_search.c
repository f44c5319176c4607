/* SPDX-License-Identifier: Apache-2.0 */
/* The entries of a mailbox that match a filter: first a page of them, then their number. */
#include "control/mailbox.h"

#include "base/error.h"
#include "control/address_filter.h"
#include "control/filter.h"
#include "control/roster.h"

#include <stdlib.h>

enum { EXAMINED_MAX = 5000 }; /* for one answer; its cursor leads to the rest */

/* From KIND on they need the envelope. */
enum { READ, SINCE, UNTIL, KIND, PRIORITY, SIZE, OUTCOME, FROM, ID };
static const struct filter_field fields[] = {
    [READ] = {"read", FILTER_WORD, "yes|no", "whether it is marked as read"},
    [SINCE] = {"since", FILTER_SINCE, NULL, "delivered at or after this time"},
    [UNTIL] = {"until", FILTER_UNTIL, NULL, "delivered before this time"},
    [KIND] = {"kind", FILTER_WORD, "message|report", "kind of entry"},
    [PRIORITY] = {"priority", FILTER_WORD, "urgent|normal|non-urgent", "priority of a message"},
    [SIZE] = {"size", FILTER_SIZE, NULL, "length of the content"},
    [OUTCOME] = {"outcome", FILTER_WORD, "delivered|not-delivered", "what a report says"},
    [FROM] = {"from", FILTER_TEXT, NULL, "originator, or a recipient that a report is about"},
    [ID] = {"id", FILTER_TEXT, NULL, "MTS identifier, also the one that a report is about"},
    {0},
};

struct search {
    struct control *c;
    struct admin_reply *reply;
    struct arena arena;
    const struct filter *filter;
    char dn[CONF_DN_MAX + 1];
    bool oldest_first, filtered;
    int64_t last;  /* the last entry that was examined; 0: none */
    json_t *next;  /* NULL until the page is done */
    int64_t total; /* -1: not wanted */
    struct store_tally tally;
    int64_t left; /* rows of the page */
    int examined;
    int portion; /* entries left for this piece */
    enum { AT_END, PORTION_DONE, PAGE_DONE } stop;
    bool begun, any, fetching;
    struct buf *out;
};

struct row {
    struct search *s;
    const struct store_delivery *delivery;
    json_t *summary; /* NULL: not needed so far */
};

static json_t *summary_of(struct row *row)
{
    if (!row->summary)
        row->summary = control_entry_summary(row->s->c, row->s->dn, row->delivery);
    return row->summary;
}

static bool test_member(const json_t *object, const char *name, const struct filter_term *term)
{
    const char *text = json_string_value(json_object_get(object, name));

    return text && filter_text(term, slice_str(text));
}

static bool test_address(const json_t *object, const char *name, const struct filter_term *term)
{
    return control_address_fits(term, json_string_value(json_object_get(object, name)));
}

static bool test_results(const json_t *summary, size_t field, const struct filter_term *term)
{
    const json_t *results = json_object_get(summary, "results");

    for (size_t i = 0; i < json_array_size(results); i++) {
        const json_t *result = json_array_get(results, i);
        const char *outcome =
            json_is_true(json_object_get(result, "delivered")) ? "delivered" : "not-delivered";

        if (field == OUTCOME ? filter_text(term, slice_str(outcome))
                             : test_address(result, "address", term))
            return true;
    }
    return false;
}

static bool test_field(void *ctx, size_t field, const struct filter_term *term)
{
    struct row *row = ctx;
    const json_t *summary = field >= KIND ? summary_of(row) : NULL;

    switch (field) {
    case READ: return filter_text(term, slice_str(row->delivery->read ? "yes" : "no"));
    case SINCE:
    case UNTIL: return filter_number(term, row->delivery->delivered_ms);
    case KIND:
    case PRIORITY: return test_member(summary, fields[field].name, term);
    case SIZE:
        return filter_number(term, json_integer_value(json_object_get(summary, "content-length")));
    case OUTCOME: return test_results(summary, field, term);
    case FROM:
        return test_address(summary, "originator", term) || test_results(summary, field, term);
    default:
        return test_member(summary, "mts-id", term) || test_member(summary, "subject-mts-id", term);
    }
}

static bool examine_entry(void *ctx, const struct store_delivery *delivery)
{
    struct search *s = ctx;
    struct row row = {.s = s, .delivery = delivery};

    if (!s->next && (s->left == 0 || s->examined++ == EXAMINED_MAX)) {
        s->stop = PAGE_DONE;
        return false;
    }
    if (s->next) {
        s->total += filter_matches(s->filter, test_field, &row);
    } else if (filter_matches(s->filter, test_field, &row) && !json_is_null(summary_of(&row))) {
        control_print(json_incref(summary_of(&row)), &s->any, s->out);
        s->left--;
    }
    json_decref(row.summary);
    s->last = delivery->id;
    if (--s->portion == 0 || s->c->envelopes >= CONTROL_PORTION)
        s->stop = PORTION_DONE;
    return s->stop == AT_END;
}

/* True: there is more to do. */
static bool examine_portion(struct search *s, struct buf *out)
{
    const int64_t before = s->last ? s->last : INT64_MAX;
    struct store *store = control_store(s->c);
    struct store_prefetch batch = {.mailbox = slice_str(s->dn),
                                   .after = s->last,
                                   .before = s->oldest_first ? 0 : before,
                                   .deliveries = CONTROL_AT_ONCE,
                                   .done = control_resume,
                                   .ctx = s->reply};
    int error;

    s->fetching = !s->fetching && control_prefetch(s->c, &batch, NULL, 0);
    if (s->fetching)
        return true;
    buf_text(out, s->begun ? " " : "{\"items\":[");
    s->begun = true;
    s->out = out;
    s->portion = CONTROL_AT_ONCE;
    s->stop = AT_END;
    s->c->envelopes = 0;
    error = s->oldest_first
                ? store_scan_deliveries_after(store, batch.mailbox, s->last, examine_entry, s)
                : store_scan_deliveries_before(store, batch.mailbox, before, examine_entry, s);
    if (!control_store_answers(s->c))
        error = X4_EBUSY; /* entries may have been passed over */
    if (error)
        out->error = error; /* else the client would take the list for complete */
    return s->stop == PORTION_DONE;
}

/* Likewise. Without a filter the index is enough. */
static bool count_portion(struct search *s, struct buf *out)
{
    if (s->filtered)
        return examine_portion(s, out);
    buf_text(out, " ");
    if (store_tally_step(control_store(s->c), slice_str(s->dn), &s->tally))
        out->error = X4_EIO;
    s->total = s->tally.entries;
    return !s->tally.complete;
}

static bool print_entries(void *ctx, struct buf *out)
{
    struct search *s = ctx;

    if (s->next) {
        if (count_portion(s, out))
            return true;
    } else {
        if (examine_portion(s, out))
            return true;
        s->next = s->stop == AT_END ? json_null() : json_sprintf("%lld", (long long)s->last);
        s->last = 0;
        if (s->next && s->total == 0)
            return true;
    }
    control_end_page(json_incref(s->next), s->total, out);
    return false;
}

static void end_search(void *ctx)
{
    struct search *s = ctx;

    json_decref(s->next);
    arena_free(&s->arena);
    free(s);
}

void control_entry_search(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const char *dn = control_mailbox_of(query, reply);
    const char *filter = admin_query_text(query, "filter"), *sort = admin_query_text(query, "sort");
    struct search *s;
    bool reversed;

    if (!dn || control_read_sort(sort, "delivered", &reversed, reply) < 0)
        return;
    s = malloc(sizeof(*s));
    if (!s) {
        admin_reply_error(reply, X4_ENOMEM, "out of memory");
        return;
    }
    *s = (struct search){.c = ctx,
                         .reply = reply,
                         .oldest_first = sort && !reversed,
                         .filtered = filter && *filter,
                         .last = admin_query_int(query, "cursor", 0),
                         .total = admin_query_flag(query, "total") ? 0 : -1,
                         .left = admin_query_int(query, "limit", CONTROL_MAILBOX_PAGE)};
    snprintf(s->dn, sizeof(s->dn), "%s", dn);
    arena_init(&s->arena, CONTROL_ARENA);
    s->filter = control_filter(ctx, filter, fields, &s->arena, reply);
    if (s->filter)
        admin_reply_pieces(
            reply, &(struct admin_pieces){"application/json", print_entries, end_search, s});
    else
        end_search(s);
}

void control_entry_fields(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    (void)ctx;
    (void)query;
    admin_reply_json(reply, control_filter_fields(fields));
}
