/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the tables of AFTN prefix routes, and ranks these routes among the address spaces. */
#include "mta/config/letter_routes.h"

#include "base/limits.h"

#include <limits.h>
#include <stdlib.h>

/* ---- the tables ------------------------------------------------------------------------------ */

static int compare_letters(const void *x, const void *y)
{
    const struct route_candidate *a = x;
    const struct route_candidate *b = y;
    const size_t shorter = a->space.len < b->space.len ? a->space.len : b->space.len;
    const int order = memcmp(a->space.p, b->space.p, shorter);

    return order ? order : (int)a->space.len - (int)b->space.len;
}

static int compare_rows(const void *x, const void *y)
{
    const struct route_candidate *a = x;
    const struct route_candidate *b = y;
    const int order = compare_letters(a, b);

    if (order)
        return order;
    if (a->cost != b->cost)
        return (int)a->cost - (int)b->cost;
    return (int)a->row - (int)b->row;
}

/* Returns the routes for exactly this AFTN prefix. */
static struct route_match find_rows(const struct mta_letter_table *table, struct slice letters)
{
    const struct route_candidate key = {.space = letters};
    struct route_match m = {.rows = NULL};

    if (table->count)
        m.rows = bsearch(&key, table->rows, table->count, sizeof(key), compare_letters);
    if (!m.rows)
        return m;
    while (m.rows > table->rows && slice_eq(m.rows[-1].space, letters))
        m.rows--;
    while (m.rows + m.count < table->rows + table->count &&
           slice_eq(m.rows[m.count].space, letters))
        m.count++;
    return m;
}

static void add_row(struct buf *rows, struct route_candidate row)
{
    row.row += (unsigned)(rows->len / sizeof(row));
    buf_append(rows, &row, sizeof(row));
}

/* Adds the routes of one connector. A manually configured route overrides the imported route for
 * the same prefix. */
static void add_connector_routes(const struct mta_settings *s, uint32_t target,
                                 const struct conf_object *edition, struct buf *rows)
{
    const struct conf_object *connector = s->next_hops[target].by_letters;
    const struct slice centre = slice_str(conf_str(connector, "aftn-centre"));
    const size_t imported = edition && centre.len ? conf_count(edition, "routes") : 0;

    for (size_t i = 0; i < conf_count(connector, "aftn-routes"); i++)
        add_row(rows, (struct route_candidate){
                          .target = target,
                          .cost = (unsigned)conf_space_cost(connector, "aftn-routes", i),
                          .row = MTA_ROWS_MANUAL,
                          .space = slice_str(conf_item(connector, "aftn-routes", i))});
    for (size_t i = 0; i < imported; i++) {
        const struct amhs_route r = amhs_route_read(slice_str(conf_item(edition, "routes", i)));
        const bool is_main = slice_eq_nocase(r.main, centre);

        if (!is_main && !slice_eq_nocase(r.alternate, centre))
            continue;
        if (find_rows(s->letter_tables, r.letters).count)
            continue;
        add_row(rows, (struct route_candidate){.target = target,
                                               .cost = is_main ? CONF_AFTN_MAIN_COST
                                                               : CONF_AFTN_ALTERNATE_COST,
                                               .row = MTA_ROWS_IMPORTED,
                                               .space = r.letters});
    }
}

static struct mta_letter_table *make_table(struct mta_settings *s,
                                           const struct conf_object *edition)
{
    struct mta_letter_table *table = arena_alloc(&s->arena, sizeof(*table));
    struct buf rows;

    if (!table)
        return NULL;
    buf_init(&rows, ROUTE_ROWS_MAX * sizeof(*table->rows));
    for (uint32_t i = 0; i < s->next_hop_count; i++) {
        if (s->next_hops[i].by_letters)
            add_connector_routes(s, i, edition, &rows);
    }
    *table =
        (struct mta_letter_table){.edition = edition, .count = rows.len / sizeof(*table->rows)};
    table->rows = rows.error ? NULL : arena_array(&s->arena, table->count, sizeof(*table->rows));
    if (table->rows && table->count) {
        memcpy(table->rows, rows.p, rows.len);
        qsort(table->rows, table->count, sizeof(*table->rows), compare_rows);
    }
    buf_free(&rows);
    return table->rows ? table : NULL;
}

int mta_letter_tables_make(struct mta_settings *s)
{
    const struct conf_object *edition = NULL;
    struct mta_letter_table *last, *next;
    bool is_needed = false;

    for (size_t i = 0; i < s->next_hop_count; i++)
        is_needed |= s->next_hops[i].by_letters != NULL;
    if (!is_needed)
        return X4_OK;
    s->letter_tables = last = make_table(s, NULL);
    while (last) {
        edition = directory_next(s->directory, CONF_AFTN_TABLES, edition);
        if (!edition)
            return X4_OK;
        if (conf_count(edition, "routes")) {
            last->next = next = make_table(s, edition);
            last = next;
        }
    }
    return X4_ENOMEM;
}

const struct mta_letter_table *mta_letter_table(const struct mta_settings *s, int64_t at_ms)
{
    static const struct mta_letter_table empty;
    const struct mta_letter_table *first = s->letter_tables ? s->letter_tables : &empty;
    const struct mta_letter_table *table = first->next;
    const struct conf_object *edition =
        table ? conf_aftn_edition(s->directory, at_ms).object : NULL;

    while (table && table->edition != edition)
        table = table->next;
    return table ? table : first;
}

/* ---- matching -------------------------------------------------------------------------------- */

/* Returns > 0 if the address space is more specific than an AFTN prefix of length `letters`, < 0 if
 * it is less specific, and 0 if they rank equally. */
static int compare_space(const struct route_match *space, size_t domain_prefix_len, size_t letters)
{
    if (space->extent == ROUTE_WIDE || domain_prefix_len < letters)
        return -1;
    return domain_prefix_len > letters || space->extent == ROUTE_PART_OF_DOMAIN;
}

/* Inserts the AFTN routes for m->letters among the address spaces in m->all, most specific
 * first. */
static int merge(const struct mta_letter_table *table, size_t domain_prefix_len,
                 struct arena *arena, struct mta_matches *m)
{
    const struct route_matches spaces = m->all;
    struct route_match *all = arena_array(arena, spaces.count + AMHS_LETTERS, sizeof(*all));
    size_t count = 0;
    size_t at = 0;

    if (!all)
        return X4_ENOMEM;
    m->domain_letters = domain_prefix_len;
    for (size_t n = strlen(m->letters); n > 0; n--) {
        struct route_match found = find_rows(table, slice_make(m->letters, n));

        while (at < spaces.count && compare_space(&spaces.items[at], domain_prefix_len, n) > 0)
            all[count++] = spaces.items[at++];
        if (!found.count)
            continue;
        if (at < spaces.count && compare_space(&spaces.items[at], domain_prefix_len, n) == 0)
            found.group = spaces.items[at].group;
        else
            found.group = UINT_MAX - (unsigned)n;
        if (!m->longest)
            m->longest = &all[count];
        all[count++] = found;
    }
    while (at < spaces.count)
        all[count++] = spaces.items[at++];
    m->all = (struct route_matches){all, count};
    return X4_OK;
}

/* Finds the AFTN address of an O/R address. The result must map back to the O/R address, or any
 * eight-letter name would match. Other editions of the tables are tried too, because mail addressed
 * before the AIRAC date, and reports on it, still use their addresses. */
static int find_aftn_address(const struct directory *directory, struct conf_aftn_edition *e,
                             const struct or_address *to, struct amhs_mapped *out)
{
    const struct amhs_tables *in_force = e->tables;
    int error = amhs_to_letters(in_force, to, out);

    e->until_ms = INT64_MIN;
    while (error == X4_ENOTFOUND || (!error && out->is_asymmetric)) {
        if (e->until_ms == INT64_MAX)
            return X4_ENOTFOUND;
        *e = conf_aftn_edition(directory, e->until_ms);
        if (e->tables != in_force)
            error = amhs_to_letters(e->tables, to, out);
    }
    return error;
}

int mta_has_aftn_address(const struct mta_settings *s, int64_t at_ms,
                         const struct or_address *address)
{
    struct conf_aftn_edition edition = conf_aftn_edition(s->directory, at_ms);
    struct amhs_mapped mapped;
    const int error =
        edition.tables ? find_aftn_address(s->directory, &edition, address, &mapped) : X4_ENOTFOUND;

    if (error == X4_ENOTFOUND)
        return 0;
    return error ? error : 1;
}

int mta_match_address(const struct mta_settings *s, int64_t at_ms, const struct or_address *to,
                      struct arena *arena, struct mta_matches *out)
{
    int error = route_match(s->routes, to, arena, &out->all);
    struct conf_aftn_edition edition;
    struct amhs_mapped mapped;

    out->longest = NULL;
    out->is_narrowed = false;
    if (error || !s->letter_tables)
        return error;
    edition = conf_aftn_edition(s->directory, at_ms);
    error = find_aftn_address(s->directory, &edition, to, &mapped);
    if (error)
        return error == X4_ENOTFOUND ? X4_OK : error;
    memcpy(out->letters, mapped.letters, sizeof(out->letters));
    return merge(mta_letter_table(s, at_ms), amhs_domain_letters(edition.tables, out->letters),
                 arena, out);
}

/* Returns true if the address is in the address space of our mailboxes. Such an address is never
 * routed by a multi-domain address space; see mta_is_unassigned(). */
static bool is_among_mailboxes(const struct mta_settings *s, const struct or_address *address)
{
    struct buf key;
    bool is_ours = false;

    if (conf_bool(s->server, "share-address-space"))
        return false;
    buf_init(&key, LIMIT_ENVELOPE_ARENA);
    if (or_address_key(address, &key) == X4_OK && buf_cstr(&key))
        is_ours = directory_find_unit(s->directory, buf_cstr(&key));
    buf_free(&key);
    return is_ours;
}

int mta_match_letters(const struct mta_settings *s, int64_t at_ms, struct slice letters,
                      struct arena *arena, struct mta_matches *out)
{
    const struct amhs_tables *tables = conf_aftn_edition(s->directory, at_ms).tables;
    char sample[] = "XXXXXXXX";
    struct amhs_mapped *mapped = arena_alloc(arena, sizeof(*mapped));
    int error;

    *out = (struct mta_matches){.longest = NULL};
    if (!mapped)
        return X4_ENOMEM;
    memcpy(out->letters, letters.p, letters.len);
    memcpy(sample, letters.p, letters.len);
    error = amhs_to_or(tables, slice_str(sample), arena, mapped);
    if (error == X4_ENOTFOUND) /* A CAAS table need not have the location of the sample. */
        error = amhs_domain_address(mapped, arena);
    if (!error)
        error = route_match(s->routes, &mapped->name.address, arena, &out->all);
    if (error)
        return error;
    out->sample = &mapped->name.address;
    out->is_among_mailboxes = is_among_mailboxes(s, out->sample);
    if (out->is_among_mailboxes) {
        for (size_t i = out->all.count; i-- > 0;) {
            if (mta_is_wide_space(&out->all.items[i]))
                mta_matches_remove(out, i);
        }
    }
    return merge(mta_letter_table(s, at_ms), amhs_domain_letters(tables, sample), arena, out);
}

void mta_matches_remove(struct mta_matches *m, size_t index)
{
    struct route_match *items = m->all.items;

    m->all.count--;
    memmove(items + index, items + index + 1, (m->all.count - index) * sizeof(*items));
    m->is_narrowed = true;
    m->longest = NULL;
    for (size_t i = 0; i < m->all.count && !m->longest; i++) {
        if (mta_is_by_letters(items[i].rows))
            m->longest = &items[i];
    }
}
