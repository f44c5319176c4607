/* SPDX-License-Identifier: Apache-2.0 */
/* Derives the samples of the routing diff for AFTN addresses (route_diff.h).
 *
 * The AFTN prefix of a route does not determine an O/R address. It may span several domains, and in
 * a CAAS domain only the locations in its table can be mapped. The prefix is therefore combined
 * with each matching row of the address tables, and one address of each organization is sampled. */
#include "management/impact/routes/route_diff.h"

#include <ctype.h>
#include <stdlib.h>

enum { STATE_MASK = 0xffff, OCTET_MASK = 0xff, OCTET_BITS = 8 };

/* An AFTN address pattern of up to eight letters, any of which may be a wildcard. Each letter is
 * one byte of an integer, so that thousands of rows can be compared quickly. */
struct pattern {
    uint64_t letters, mask;
};

struct table_row {
    struct pattern pattern;
    struct slice group; /* Rows with the same text are mapped into one organization or domain. */
};

/* The rows of the AFTN address tables that apply before and after the change. */
struct letter_rows {
    int64_t at_ms;
    struct table_row *items;
    size_t count;
};

/* ---- patterns -------------------------------------------------------------------------------- */

static struct pattern read_pattern(struct slice text)
{
    struct pattern pattern = {0, 0};

    text = slice_trim(slice_take_until(&text, ';'), " ");
    for (size_t i = 0; i < text.len && i < AMHS_LETTERS; i++) {
        if (text.p[i] == '*')
            continue;
        pattern.letters |= (uint64_t)toupper(text.p[i]) << i * OCTET_BITS;
        pattern.mask |= (uint64_t)OCTET_MASK << i * OCTET_BITS;
    }
    return pattern;
}

static bool patterns_overlap(struct pattern a, struct pattern b)
{
    return ((a.letters ^ b.letters) & a.mask & b.mask) == 0;
}

static size_t pattern_length(struct pattern pattern)
{
    size_t len = 0;

    while (len < AMHS_LETTERS && pattern.mask >> len * OCTET_BITS)
        len++;
    return len;
}

/* Writes the first len letters of the pattern, replacing wildcards with the filler. */
static void format_pattern(struct pattern pattern, char filler, size_t len,
                           char out[AMHS_LETTERS + 1])
{
    for (size_t i = 0; i < len; i++) {
        const char letter = (char)(pattern.letters >> i * OCTET_BITS & OCTET_MASK);

        out[i] = letter ? letter : filler;
    }
    out[len] = '\0';
}

/* ---- the rows of the address tables ---------------------------------------------------------- */

static struct table_row read_row(enum amhs_table table, const char *text)
{
    const char *last_field = strrchr(text, ';');
    const char *domain = strstr(text, "P=");

    if (!domain) /* The AMC's files have the form /CN=.../O=.../PRMD=.../ADMD=.../C=.../. */
        domain = strstr(text, "/O=");
    if (table == AMHS_LOCATIONS && last_field)
        return (struct table_row){read_pattern(slice_str(last_field + 1)),
                                  slice_make(text, (size_t)(last_field - text))};
    return (struct table_row){read_pattern(slice_str(text)),
                              slice_str(table == AMHS_USERS && domain ? domain : text)};
}

/* States that share an organization are kept apart, because a line may name the State. */
static bool is_same_group(const struct table_row *a, const struct table_row *b)
{
    return ((a->pattern.letters ^ b->pattern.letters) & STATE_MASK) == 0 &&
           slice_eq(a->group, b->group);
}

static const json_t *rows_of(const struct conf_object *edition, enum amhs_table table)
{
    return edition ? conf_value(edition, amhs_table_name(table)) : NULL;
}

static const struct conf_object *edition_of(const struct route_diff *d,
                                            const struct mta_settings *settings)
{
    return conf_aftn_edition(settings->directory, d->at_ms).object;
}

/* Reads the rows when they are first needed. */
static const struct letter_rows *table_rows(struct route_diff *d)
{
    const struct conf_object *before = edition_of(d, d->impact->before);
    const struct conf_object *after = edition_of(d, d->impact->after);
    const struct conf_object *editions[] = {after, before != after ? before : NULL};
    size_t count = 0;

    if (d->letter_rows && d->letter_rows->at_ms == d->at_ms)
        return d->letter_rows;
    for (size_t n = 0; n < 2; n++) {
        for (enum amhs_table table = AMHS_DOMAINS; table <= AMHS_USERS; table++)
            count += json_array_size(rows_of(editions[n], table));
    }
    free(d->letter_rows);
    d->letter_rows = malloc(sizeof(*d->letter_rows) + count * sizeof(struct table_row));
    if (!route_diff_is_ok(d, d->letter_rows ? X4_OK : X4_ENOMEM))
        return NULL;
    *d->letter_rows = (struct letter_rows){d->at_ms, (struct table_row *)(d->letter_rows + 1)};
    for (size_t n = 0; n < 2; n++) {
        for (enum amhs_table table = AMHS_DOMAINS; table <= AMHS_USERS; table++) {
            JSON_FOR(row, rows_of(editions[n], table))
                d->letter_rows->items[d->letter_rows->count++] =
                    read_row(table, json_string_value(row));
        }
    }
    return d->letter_rows;
}

/* ---- sampling a pattern ---------------------------------------------------------------------- */

static int compare_route(const void *letters, const void *row)
{
    const struct slice *a = letters;
    const struct slice *b = &((const struct route_candidate *)row)->space;
    const int order = memcmp(a->p, b->p, a->len < b->len ? a->len : b->len);

    return order ? order : (int)a->len - (int)b->len;
}

/* Returns true if a route with a prefix longer than len matches the address. Such a route is
 * sampled separately. */
static bool has_longer_route(const struct route_diff *d, const char *letters, size_t len)
{
    const struct mta_letter_table *table = mta_letter_table(d->impact->after, d->at_ms);

    if (table->count == 0)
        return false;
    for (size_t prefix_len = len + 1; prefix_len <= AMHS_LETTERS; prefix_len++) {
        const struct slice prefix = slice_make(letters, prefix_len);

        if (bsearch(&prefix, table->rows, table->count, sizeof(*table->rows), compare_route))
            return true;
    }
    return false;
}

/* Fills in the wildcards to get an address that matches no route with a prefix longer than len.
 * Returns false if no such address is found. */
static bool find_example(const struct route_diff *d, struct pattern pattern, size_t len,
                         char example[AMHS_LETTERS + 1])
{
    for (const char *filler = "XQJ"; *filler; filler++) {
        format_pattern(pattern, *filler, AMHS_LETTERS, example);
        if (!has_longer_route(d, example, len))
            return true;
    }
    return false;
}

/* Samples one address of the pattern. */
static struct route_findings sample_one(struct route_diff *d, struct pattern pattern,
                                        const struct conf_object *cause)
{
    char label[AMHS_LETTERS + 1], example[AMHS_LETTERS + 1];

    format_pattern(pattern, '*', pattern_length(pattern), label);
    find_example(d, pattern, pattern_length(pattern), example);
    return route_diff_compare(d, &(struct route_sample){SCOPE_LETTERS, label, example, cause});
}

/* If the address's domain has an address space of its own, returns the length of the domain's
 * prefix, and otherwise 0. That address space takes precedence over shorter prefixes. */
static size_t routed_domain_letters(struct route_diff *d, const char *letters)
{
    const struct mta_settings *const sides[] = {d->impact->after, d->impact->before};

    for (size_t n = 0; n < 2; n++) {
        const struct amhs_tables *tables = conf_aftn_edition(sides[n]->directory, d->at_ms).tables;
        struct route_matches spaces;
        struct amhs_mapped mapped;
        int error = amhs_to_or(tables, slice_str(letters), &d->arena, &mapped);

        if (!error)
            error = route_match(sides[n]->routes, &mapped.name.address, &d->arena, &spaces);
        d->impact->is_out_of_memory |= error == X4_ENOMEM;
        if (!error && spaces.count && spaces.items->extent != ROUTE_WIDE)
            return amhs_domain_letters(tables, letters);
    }
    return 0;
}

/* A domain with a route of its own is not typical of its region, so its line names the domain's
 * prefix. */
static void sample_part(struct route_diff *d, struct pattern pattern, struct route_sample part)
{
    const size_t len = routed_domain_letters(d, part.example);
    char label[AMHS_LETTERS + 1];

    if (len > strlen(part.addresses)) {
        format_pattern(pattern, '*', len, label);
        part.addresses = label;
    }
    route_diff_compare(d, &part);
}

/* Samples one address in each organization and domain that the pattern covers. */
static void sample_area(struct route_diff *d, struct pattern area, const struct conf_object *cause)
{
    char label[AMHS_LETTERS + 1], example[AMHS_LETTERS + 1];
    const size_t len = pattern_length(area);
    const struct letter_rows *rows;
    struct route_findings findings;
    const struct table_row *last = NULL;

    format_pattern(area, '*', len, label);
    arena_reset(&d->texts);
    if (!route_diff_is_new(d, arena_printf(&d->texts, "area %lld %s", (long long)d->at_ms, label)))
        return;
    findings = sample_one(d, area, cause);
    rows = table_rows(d);
    for (size_t i = 0; rows && i < rows->count; i++) {
        const struct table_row *row = &rows->items[i];
        const struct pattern both = {area.letters | row->pattern.letters,
                                     area.mask | row->pattern.mask};
        const struct route_sample part = {SCOPE_LETTERS, label, example, cause, &findings};
        const char *group;

        if (!patterns_overlap(area, row->pattern) || both.mask == area.mask)
            continue;
        if ((last && is_same_group(row, last)) || !find_example(d, both, len, example))
            continue;
        last = row;
        group = arena_printf(&d->texts, "group %lld %s %.2s %.*s", (long long)d->at_ms, label,
                             example, SLICE_ARG(row->group));
        if (route_diff_is_new(d, group))
            sample_part(d, both, part);
    }
}

/* ---- routes and addresses -------------------------------------------------------------------- */

void letter_sample_connector(struct route_diff *d, const struct mta_settings *settings,
                             const struct mta_next_hop *hop, const struct conf_object *cause)
{
    const struct mta_letter_table *table = mta_letter_table(settings, d->at_ms);

    for (size_t i = 0; i < table->count; i++) {
        if (&settings->next_hops[table->rows[i].target] == hop)
            sample_area(d, read_pattern(table->rows[i].space), cause);
    }
}

void letter_sample_routes(struct route_diff *d, bool only_refusing, const struct conf_object *cause)
{
    const struct mta_settings *const sides[] = {d->impact->before, d->impact->after};

    for (size_t n = 0; n < 2; n++) {
        const struct mta_letter_table *table = mta_letter_table(sides[n], d->at_ms);

        for (size_t i = 0; i < table->count; i++) {
            if (!only_refusing || route_hop_can_refuse(&sides[n]->next_hops[table->rows[i].target]))
                sample_area(d, read_pattern(table->rows[i].space), cause);
        }
    }
}

struct route_findings letter_sample_address(struct route_diff *d, const char *letters,
                                            const struct conf_object *cause)
{
    return sample_one(d, read_pattern(slice_str(letters)), cause);
}

void letter_each_example(struct route_diff *d,
                         void (*each)(struct route_diff *d, const char *letters))
{
    const struct letter_rows *rows = table_rows(d);
    char example[AMHS_LETTERS + 1];

    for (size_t i = 0; rows && i < rows->count; i++) {
        const struct table_row *row = &rows->items[i];
        const size_t len = pattern_length(row->pattern);

        if (len == AMHS_LETTERS && i > 0 && is_same_group(row, row - 1))
            continue;
        find_example(d, row->pattern, 0, example);
        each(d, example);
    }
}

/* ---- changed address tables ------------------------------------------------------------------ */

/* Samples the rows of one version of a table that the other version does not have. */
static void sample_other_rows(struct route_diff *d, enum amhs_table table, const json_t *rows,
                              const json_t *except, const struct conf_object *cause)
{
    json_t *kept = json_object();

    JSON_FOR(row, except)
        d->impact->is_out_of_memory |=
            json_object_set_new_nocheck(kept, json_string_value(row), json_true()) != 0;
    JSON_FOR(row, rows) {
        const char *text = json_string_value(row);

        if (json_object_get(kept, text))
            continue;
        if (table == AMHS_DOMAINS)
            sample_area(d, read_row(table, text).pattern, cause);
        else
            sample_one(d, read_row(table, text).pattern, cause);
    }
    json_decref(kept);
}

/* A local recipient gets the mail for an AFTN address only while the tables map that address to it.
 */
static void sample_recipients(struct route_diff *d, const struct conf_object *cause)
{
    const unsigned classes = 1u << CONF_MAILBOX | 1u << CONF_LIST | 1u << CONF_CONTACT;
    const struct directory *directory = d->impact->before->directory;
    const struct amhs_tables *tables = conf_aftn_edition(directory, d->at_ms).tables;
    const struct conf_object *recipient = NULL;

    while ((recipient = directory_next_of(directory, classes, recipient))) {
        for (size_t i = 0; i < conf_count(recipient, "addresses"); i++) {
            struct impact_address a;
            struct amhs_mapped mapped;

            arena_reset(&d->impact->arena);
            if (impact_read_address(d->impact, conf_item(recipient, "addresses", i), &a) &&
                amhs_to_letters(tables, &a.address, &mapped) == X4_OK)
                letter_sample_address(d, mapped.letters, cause);
        }
    }
}

void letter_sample_edition(struct route_diff *d, const struct conf_object *cause, int64_t at_ms)
{
    const struct conf_object *before, *after;

    d->at_ms = at_ms;
    before = edition_of(d, d->impact->before);
    after = edition_of(d, d->impact->after);
    letter_sample_routes(d, false, cause);
    for (enum amhs_table table = AMHS_DOMAINS; table <= AMHS_USERS; table++) {
        const json_t *old_rows = rows_of(before, table);
        const json_t *new_rows = rows_of(after, table);
        /* If a whole set of tables is added or removed, sampling its domains covers all its
         * locations. */
        const bool is_covered = table != AMHS_DOMAINS && (!before || !after);

        if (is_covered || json_equal(old_rows, new_rows))
            continue;
        sample_other_rows(d, table, old_rows, new_rows, cause);
        sample_other_rows(d, table, new_rows, old_rows, cause);
    }
    sample_recipients(d, cause);
    d->at_ms = d->impact->now_ms;
}
