/* SPDX-License-Identifier: Apache-2.0 */
/* Answers the API's requests to list or search the configured mailboxes, by supplying them to the
 * common search (search/search.h). A mailbox's totals are read from the store only for the rows
 * that are shown, unless the filter or the sort order needs them. */
#include "base/error.h"
#include "conf/directory/index/quota.h"
#include "management/common/handlers.h"
#include "management/search/ranking.h"
#include "management/search/search.h"

#include <stdlib.h>

enum { NAME, ADDRESS, ENTRIES, UNREAD, SIZE };
static const struct filter_field fields[] = {
    [NAME] = {"name", FILTER_TEXT, NULL, "name or display name"},
    [ADDRESS] = {"address", FILTER_TEXT, NULL, "any O/R address of the mailbox"},
    [ENTRIES] = {"entries", FILTER_NUMBER, NULL, "number of entries"},
    [UNREAD] = {"unread", FILTER_NUMBER, NULL, "number of unread entries"},
    [SIZE] = {"size", FILTER_SIZE, NULL, "total content size"},
    {0},
};

#define SORTS "dn|name|entries|unread|size"
enum sort { BY_DN, BY_NAME, BY_ENTRIES, BY_UNREAD, BY_SIZE };

/* The state of one search. Each of its rows is a struct ranked that points to a mailbox. */
struct mailboxes {
    struct search search;
    const struct conf_object *server;
    const struct conf_object *next; /* the next mailbox to scan */
    bool counts;                    /* Totals are read in this pass. */
    bool shows_sizes;
    enum sort sort;
    bool reversed;
    /* The scan can stop after one page, because the directory is already in the requested order and
     * no total was requested. */
    bool ends_early;
    int64_t total; /* -1 if no total was requested */
    struct rank from;
    struct ranking ranking;
};

static struct mailboxes *mailboxes_of(struct search *s)
{
    return (struct mailboxes *)s;
}

/* ---- rows ------------------------------------------------------------------------------------ */

static bool has_total(const struct ranked *row)
{
    return slice_present(row->total.mailbox);
}

static bool test(struct search *s, void *ctx, size_t field, const struct filter_term *term)
{
    const struct ranked *row = ctx;
    const struct conf_object *mailbox = row->row;
    const char *address;

    if (field == NAME)
        return search_name_matches(term, slice_str(conf_dn_leaf(mailbox->dn))) ||
               search_text_matches(term, conf_str(mailbox, "display-name"));
    if (field == SIZE && has_total(row))
        return filter_number(term, row->total.octets);
    if (field != ADDRESS)
        return has_total(row)
                   ? filter_number(term, field == ENTRIES ? row->total.entries : row->total.unread)
                   : search_undecided(s);
    for (size_t i = 0; (address = conf_item(mailbox, "addresses", i)); i++) {
        if (search_address_matches(s, term, address))
            return true;
    }
    return false;
}

static int scan_directory(struct search *s, struct store *reader)
{
    struct mailboxes *m = mailboxes_of(s);

    (void)reader;
    if (m->ends_early && m->ranking.count > m->ranking.limit)
        return X4_OK;
    for (bool goes_on = true; goes_on && m->next;) {
        struct ranked row = {.row = m->next};

        m->next = directory_next(s->directory, CONF_MAILBOX, m->next);
        goes_on = search_take(s, 0, search_keep(s, &row, sizeof(row)));
    }
    return X4_OK;
}

/* Reads the totals of those mailboxes that do not have them yet. */
static int read_totals(struct search *s, struct store *reader, void **rows, size_t count)
{
    struct store_total totals[SEARCH_LOADED_AT_ONCE];
    struct ranked *owners[SEARCH_LOADED_AT_ONCE];
    size_t wanted = 0;
    int error;

    for (size_t i = 0; i < count; i++) {
        struct ranked *row = rows[i];

        if (has_total(row))
            continue;
        owners[wanted] = row;
        totals[wanted++].mailbox = slice_str(((const struct conf_object *)row->row)->dn);
    }
    s->work += wanted * SEARCH_WORK_OF_A_ROW;
    error = store_get_totals(reader, totals, wanted);
    for (size_t i = 0; i < wanted && !error; i++)
        owners[i]->total = totals[i];
    return error;
}

static int load(struct search *s, struct store *reader, void **rows, size_t count)
{
    const int error = mailboxes_of(s)->counts ? read_totals(s, reader, rows, count) : X4_OK;

    for (size_t i = 0; i < count && !error; i++) {
        if (!search_offer(s))
            break;
    }
    return error;
}

static bool show(struct search *s, void *ctx)
{
    const struct ranked *row = ctx;
    const struct conf_object *o = row->row;
    const int64_t quota = conf_size_quota(s->directory, mailboxes_of(s)->server, o);

    return search_print(
        s, json_pack("{s:s, s:s, s:s*, s:s*, s:I, s:I, s:o*, s:o*}", "mailbox", o->dn, "name",
                     conf_dn_leaf(o->dn), "display-name", conf_str(o, "display-name"), "address",
                     conf_item(o, "addresses", 0), "entries", (json_int_t)row->total.entries,
                     "unread", (json_int_t)row->total.unread, "octets",
                     mailboxes_of(s)->shows_sizes ? json_integer(row->total.octets) : NULL,
                     "size-quota", quota ? json_integer(quota) : NULL));
}

/* ---- a page ---------------------------------------------------------------------------------- */

static struct rank rank_of(const struct mailboxes *m, const char *dn, int64_t count)
{
    return (struct rank){.key = m->sort >= BY_ENTRIES ? -count : 0,
                         .name = m->sort == BY_NAME ? conf_dn_leaf(dn) : NULL,
                         .dn = dn,
                         .reversed = m->reversed};
}

static bool rank(struct search *s, void *ctx)
{
    struct mailboxes *m = mailboxes_of(s);
    struct ranked *row = ctx;
    int64_t sort_value = row->total.entries;

    if (m->sort == BY_SIZE)
        sort_value = row->total.octets;
    else if (m->sort == BY_UNREAD)
        sort_value = row->total.unread;
    row->rank = rank_of(m, ((const struct conf_object *)row->row)->dn, sort_value);
    if (m->total >= 0)
        m->total++;
    ranking_add(&m->ranking, row);
    return true;
}

static const struct search_pass *begin_page_output(struct search *s)
{
    static const struct search_pass showing = {NULL, load, NULL, show};

    s->array = ranking_finish(&mailboxes_of(s)->ranking);
    mailboxes_of(s)->counts = true;
    return &showing;
}

/* The cursor names the first mailbox of the next page. It is that mailbox's DN, preceded by its
 * count if the list is sorted by a count. */
static json_t *end_page(struct search *s)
{
    const struct mailboxes *m = mailboxes_of(s);
    const struct rank *at = &m->ranking.best[m->ranking.limit].rank;
    json_t *next = !m->ranking.has_more    ? json_null()
                   : m->sort >= BY_ENTRIES ? json_sprintf("%lld%s", (long long)-at->key, at->dn)
                                           : json_string(at->dn);

    return json_pack("{s:o, s:o*}", "next", next, "total",
                     m->total < 0 ? NULL : json_integer(m->total));
}

static bool read_cursor(struct mailboxes *m, const char *text)
{
    const struct directory *directory = m->search.directory;
    const char *kept = arena_str(&m->search.task.arena, slice_str(text));
    char *dn = NULL;
    const int64_t count = kept ? strtoll(kept, &dn, 10) : 0;

    if (!dn || *dn != '/' || (dn > kept) != (m->sort >= BY_ENTRIES) || count < 0)
        return false;
    m->from = rank_of(m, dn, count);
    m->ranking.from = &m->from;
    if (m->ends_early)
        m->next = directory_seek(directory, dn, false);
    if (m->next && m->next->class_->id != CONF_MAILBOX)
        m->next = directory_next(directory, CONF_MAILBOX, m->next);
    return true;
}

/* ---- requests -------------------------------------------------------------------------------- */

static struct mailboxes *begin(struct control *c, const char *filter, struct admin_reply *reply)
{
    static const struct search_source source = {sizeof(struct mailboxes), fields};
    struct mailboxes *m = search_new(c, &source, filter, reply);

    if (!m)
        return NULL;
    m->server = mta_server(control_mta(c));
    m->next = directory_next(m->search.directory, CONF_MAILBOX, NULL);
    return m;
}

void control_mailbox_search(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    static const struct search_pass ranking = {scan_directory, load, test, rank,
                                               .next = begin_page_output};
    const char *cursor = admin_query_text(query, "cursor");
    const size_t limit = (size_t)admin_query_int(query, "limit", ADMIN_PAGE_ROWS);
    bool reversed;
    const int sort = search_read_sort(admin_query_text(query, "sort"), SORTS, &reversed, reply);
    struct mailboxes *m = sort < 0 ? NULL : begin(ctx, admin_query_text(query, "filter"), reply);
    struct search *s = (struct search *)m;

    if (!m)
        return;
    s->pass = &ranking;
    s->rest = end_page;
    m->sort = (enum sort)sort;
    m->reversed = reversed;
    m->total = admin_query_flag(query, "total") ? 0 : -1;
    m->ends_early = sort == BY_DN && !reversed && m->total < 0;
    m->counts = sort >= BY_ENTRIES || search_uses(s, ENTRIES) || search_uses(s, UNREAD) ||
                search_uses(s, SIZE);
    m->shows_sizes = sort == BY_SIZE || search_uses(s, SIZE) || admin_query_flag(query, "sizes");
    search_check(s, ranking_init(&m->ranking, limit, &s->task.arena));
    if (!cursor || !*cursor || read_cursor(m, cursor))
        search_answer(s);
    else
        task_refuse(s, X4_EINVAL,
                    "cursor: must be the 'next' value of a page with the same sort order");
}

void control_mailboxes(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    static const struct search_pass listing = {scan_directory, load, NULL, show};
    struct mailboxes *m = begin(ctx, NULL, reply);

    (void)query;
    if (!m)
        return;
    m->search.pass = &listing;
    m->search.opening = "[";
    m->counts = true;
    search_answer(&m->search);
}

SEARCH_FIELDS_HANDLER(control_mailbox_fields, fields)
