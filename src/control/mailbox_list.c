/* SPDX-License-Identifier: Apache-2.0 */
/* Lists of mailboxes. Counting the entries of one is what takes time, so it is done only for those
 * that are shown, unless filter or order need a count. All work is done in portions. */
#include "control/mailbox.h"

#include "base/error.h"
#include "control/address_filter.h"
#include "control/filter.h"

#include <stdlib.h>
#include <strings.h>

enum { WORK_OF_A_STEP = 16 }; /* work is measured in entries counted */

enum { NAME, ADDRESS, ENTRIES, UNREAD };
static const struct filter_field fields[] = {
    [NAME] = {"name", FILTER_TEXT, NULL, "name or display name"},
    [ADDRESS] = {"address", FILTER_TEXT, NULL, "one of its O/R addresses"},
    [ENTRIES] = {"entries", FILTER_NUMBER, NULL, "number of entries"},
    [UNREAD] = {"unread", FILTER_NUMBER, NULL, "number of unread entries"},
    {0},
};

struct row {
    const struct conf_object *mailbox;
    struct store_tally tally;
};

static json_t *row_json(const struct row *row)
{
    const struct conf_object *o = row->mailbox;
    const struct store_tally *t = &row->tally;

    return json_pack("{s:s, s:s, s:s*, s:s*, s:I, s:I}", "mailbox", o->dn, "name",
                     conf_dn_leaf(o->dn), "display-name", conf_str(o, "display-name"), "address",
                     conf_item(o, "addresses", 0), "entries", (json_int_t)t->entries, "unread",
                     (json_int_t)t->unread);
}

static bool test_field(void *ctx, size_t field, const struct filter_term *term)
{
    struct row *row = ctx;
    const char *text;

    switch (field) {
    case NAME:
        text = conf_str(row->mailbox, "display-name");
        return filter_text(term, slice_str(conf_dn_leaf(row->mailbox->dn))) ||
               (text && filter_text(term, slice_str(text)));
    case ADDRESS:
        for (size_t i = 0; (text = conf_item(row->mailbox, "addresses", i)); i++)
            if (control_address_fits(term, text))
                return true;
        return false;
    case ENTRIES: return filter_number(term, row->tally.entries);
    default: return filter_number(term, row->tally.unread);
    }
}

#define SORTS "dn|name|entries|unread"
enum sort { BY_DN, BY_NAME, BY_ENTRIES, BY_UNREAD };

/* A cursor is the position of a page's first row: the DN, after the count if that is the order. */
struct position {
    int64_t count;
    const char *name, *dn; /* name: "" unless that is the order */
    bool reversed;
};

struct candidate {
    struct position at;
    struct row row;
};

struct search {
    struct control *c;
    struct arena arena;
    struct directory *directory;
    const struct filter *filter;
    enum sort sort;
    bool reversed;
    bool counts_first;      /* filter or order need the tally */
    bool ends_early;        /* the directory has the wanted order, and no total is wanted */
    struct position cursor; /* without a DN: none */
    struct row row;         /* to be looked at; without a mailbox at the end */
    int64_t total;          /* -1: not wanted */
    int64_t work;           /* of this portion */
    bool begun, any;
    bool full; /* best[limit] is the first row after the page so far */
    size_t limit, count, printed;
    struct candidate best[]; /* room for two pages, so that sorting is rare */
};

static size_t room_for(size_t limit)
{
    return 2 * (limit + 1);
}

static int compare_positions(const void *x, const void *y)
{
    const struct position *a = x, *b = y;
    int order = (a->count < b->count) - (a->count > b->count);

    order = order ? order : strcasecmp(a->name, b->name);
    order = order ? order : conf_dn_compare(a->dn, b->dn);
    return a->reversed ? -order : order;
}

static struct position position_of(const struct search *s, const char *dn, int64_t count)
{
    return (struct position){s->sort >= BY_ENTRIES ? count : 0,
                             s->sort == BY_NAME ? conf_dn_leaf(dn) : "", dn, s->reversed};
}

static void keep_best(struct search *s)
{
    qsort(s->best, s->count, sizeof(*s->best), compare_positions);
    s->full = s->count > s->limit;
    if (s->full)
        s->count = s->limit + 1;
}

static void consider(struct search *s)
{
    const struct store_tally *t = &s->row.tally;
    const struct position at =
        position_of(s, s->row.mailbox->dn, s->sort == BY_UNREAD ? t->unread : t->entries);

    if (!filter_matches(s->filter, test_field, &s->row))
        return;
    if (s->total >= 0)
        s->total++;
    if ((s->cursor.dn && compare_positions(&at, &s->cursor) < 0) ||
        (s->full && compare_positions(&at, &s->best[s->limit].at) > 0))
        return;
    s->best[s->count++] = (struct candidate){at, s->row};
    if (s->count == room_for(s->limit))
        keep_best(s);
}

/* Takes a step, and completes the tally of the row unless it is NULL. False: the portion is over.
 */
static bool work_on(struct search *s, struct row *row, struct buf *out)
{
    if (s->work >= STORE_TALLY_STEP)
        return false;
    s->work += WORK_OF_A_STEP;
    if (!row || row->tally.complete)
        return true;
    if (store_tally_step(control_store(s->c), slice_str(row->mailbox->dn), &row->tally))
        out->error = X4_EIO;
    s->work += WORK_OF_A_STEP + row->tally.entries;
    return row->tally.complete;
}

static void begin_portion(struct search *s, const char *opening, struct buf *out)
{
    buf_text(out, s->begun ? " " : opening);
    s->begun = true;
    s->work = 0;
}

static void advance(struct search *s)
{
    s->row = (struct row){.mailbox = directory_next(s->directory, CONF_MAILBOX, s->row.mailbox)};
}

void control_end_page(json_t *next, int64_t total, struct buf *out)
{
    json_t *rest =
        json_pack("{s:o, s:o*}", "next", next, "total", total < 0 ? NULL : json_integer(total));

    control_print_rest(rest, out);
    json_decref(rest);
}

static json_t *next_cursor(const struct search *s)
{
    const struct position *at = &s->best[s->limit].at;

    if (!s->full)
        return json_null();
    return s->sort >= BY_ENTRIES ? json_sprintf("%lld%s", (long long)at->count, at->dn)
                                 : json_string(at->dn);
}

static bool print_page(void *ctx, struct buf *out)
{
    struct search *s = ctx;

    begin_portion(s, "{\"items\":[", out);
    while (s->row.mailbox) {
        if (!work_on(s, s->counts_first ? &s->row : NULL, out))
            return true;
        consider(s);
        advance(s);
        if (s->ends_early && s->count > s->limit)
            s->row.mailbox = NULL;
        if (!s->row.mailbox)
            keep_best(s);
    }
    for (; s->printed < s->count && s->printed < s->limit; s->printed++) {
        if (!work_on(s, &s->best[s->printed].row, out))
            return true;
        control_print(row_json(&s->best[s->printed].row), &s->any, out);
    }
    control_end_page(next_cursor(s), s->total, out);
    return false;
}

static bool print_all(void *ctx, struct buf *out)
{
    struct search *s = ctx;

    begin_portion(s, "[", out);
    for (; s->row.mailbox; advance(s)) {
        if (!work_on(s, &s->row, out))
            return true;
        control_print(row_json(&s->row), &s->any, out);
    }
    buf_text(out, "]");
    return false;
}

/* At the first mailbox. NULL after an error reply. */
static struct search *begin_search(struct control *c, size_t limit, struct admin_reply *reply)
{
    struct search *s = calloc(1, sizeof(*s) + room_for(limit) * sizeof(*s->best));

    if (!s) {
        admin_reply_error(reply, X4_ENOMEM, "out of memory");
        return NULL;
    }
    s->c = c;
    s->limit = limit;
    s->directory = directory_ref(mta_directory(control_mta(c)));
    arena_init(&s->arena, CONTROL_ARENA);
    advance(s);
    return s;
}

static void end_search(void *ctx)
{
    struct search *s = ctx;

    directory_unref(&s->directory);
    arena_free(&s->arena);
    free(s);
}

void control_mailboxes(void *ctx, struct admin_reply *reply)
{
    struct search *s = begin_search(ctx, 0, reply);

    if (s)
        admin_reply_pieces(reply,
                           &(struct admin_pieces){"application/json", print_all, end_search, s});
}

static bool read_cursor(struct search *s, const char *text)
{
    const char *kept = arena_str(&s->arena, slice_str(text));
    char *dn = NULL;
    const int64_t count = kept ? strtoll(kept, &dn, 10) : 0;

    if (!dn || *dn != '/' || (dn > kept) != (s->sort >= BY_ENTRIES))
        return false;
    s->cursor = position_of(s, dn, count);
    if (s->ends_early)
        s->row.mailbox = directory_seek(s->directory, dn, false);
    if (s->row.mailbox && s->row.mailbox->class_->id != CONF_MAILBOX)
        advance(s);
    return true;
}

/* False after an error reply. */
static bool read_query(struct search *s, const struct admin_query *query, struct admin_reply *reply)
{
    const char *cursor = admin_query_text(query, "cursor");
    const int sort = control_read_sort(admin_query_text(query, "sort"), SORTS, &s->reversed, reply);

    if (sort < 0)
        return false;
    s->filter = control_filter(s->c, admin_query_text(query, "filter"), fields, &s->arena, reply);
    if (!s->filter)
        return false;
    s->sort = (enum sort)sort;
    s->total = admin_query_flag(query, "total") ? 0 : -1;
    s->ends_early = sort == BY_DN && !s->reversed && s->total < 0;
    s->counts_first =
        sort >= BY_ENTRIES || filter_uses(s->filter, ENTRIES) || filter_uses(s->filter, UNREAD);
    if (!cursor || !*cursor || read_cursor(s, cursor))
        return true;
    admin_reply_error(reply, X4_EINVAL, "cursor: must be next of a page with the same sort");
    return false;
}

void control_mailbox_search(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct search *s =
        begin_search(ctx, (size_t)admin_query_int(query, "limit", CONTROL_MAILBOX_PAGE), reply);

    if (s && read_query(s, query, reply))
        admin_reply_pieces(reply,
                           &(struct admin_pieces){"application/json", print_page, end_search, s});
    else if (s)
        end_search(s);
}

void control_mailbox_fields(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    (void)ctx;
    (void)query;
    admin_reply_json(reply, control_filter_fields(fields));
}
