/* SPDX-License-Identifier: Apache-2.0 */
/* Builds a gateway's address map from its configured aliases, mappings and permissions, and looks
 * rows up in it. Each table is an array of rows, sorted by a key that ignores case. */
#include "base/ascii.h"
#include "internet/mixer/address/internal.h"
#include "route/route.h"

#include <stdlib.h>

enum { MAP_MAX = 256 * 1024 * 1024 };

/* ---- looking up ------------------------------------------------------------------------------ */

static int compare_rows(const void *a, const void *b)
{
    const struct slice x = ((const struct address_row *)a)->key;
    const struct slice y = ((const struct address_row *)b)->key;

    for (size_t i = 0; i < x.len && i < y.len; i++)
        if (x.p[i] != y.p[i] && ascii_lower(x.p[i]) != ascii_lower(y.p[i]))
            return ascii_lower(x.p[i]) - ascii_lower(y.p[i]);
    return (x.len > y.len) - (x.len < y.len);
}

const struct address_row *address_find(const struct address_map *map, unsigned table,
                                       struct slice key)
{
    const struct address_row wanted = {.key = key};
    const struct slice rows = buf_view(&map->rows[table]);

    return bsearch(&wanted, rows.p, rows.len / sizeof(wanted), sizeof(wanted), compare_rows);
}

const struct address_row *address_find_domain(const struct address_map *map, unsigned table,
                                              struct slice domain)
{
    const struct address_row *row = NULL;

    for (; !row && domain.len; slice_take_until(&domain, '.'))
        row = address_find(map, table, domain);
    return row;
}

const struct address_row *address_find_prefix(const struct address_map *map, unsigned table,
                                              struct slice key)
{
    const struct address_row *row = NULL;

    for (; !row && key.len; key.len--)
        if (key.p[key.len - 1] == '\n')
            row = address_find(map, table, key);
    return row;
}

int address_key(const struct or_address *x400, struct arena *arena, struct slice *out)
{
    struct buf key;

    buf_init(&key, LIMIT_ENVELOPE_ARENA);
    key.error = or_address_key(x400, &key);
    return address_keep(&key, arena, out);
}

const char *address_map_domain(const struct address_map *map)
{
    return (const char *)map->domain.p;
}

const struct or_address *address_map_gateway(const struct address_map *map)
{
    return &map->gateway;
}

const struct or_address *address_map_null_sender(const struct address_map *map)
{
    return &map->null_sender;
}

/* ---- reading the two sides of a line --------------------------------------------------------- */

static int refuse_internet(int error, const char *text, const char *wanted, struct buf *why)
{
    if (error != X4_ESYNTAX)
        return error;
    if (why)
        buf_printf(why, "'%.*s' is not %s", SLICE_ARG(or_text_head(slice_str(text), 100)), wanted);
    return X4_EINVAL;
}

static int read_domain(const char *text, struct arena *arena, struct slice *out, struct buf *why)
{
    return refuse_internet(address_domain_parse(slice_str(text), arena, out), text,
                           "a domain such as example.com", why);
}

static int read_mailbox(const char *text, struct arena *arena, struct address_row *row,
                        struct buf *why)
{
    struct address_mailbox mailbox;
    int error = address_mailbox_parse(slice_str(text), arena, &mailbox);

    if (!error)
        error = address_mailbox_print(&mailbox, arena, &row->internet);
    if (!error)
        error = address_mailbox_key(&mailbox, arena, &row->key);
    return refuse_internet(error, text, "an address such as ann@example.com", why);
}

static int read_prefix(struct address_map *map, const char *text, struct address_prefix *out,
                       struct buf *why)
{
    struct arena scratch;
    int error;

    arena_init(&scratch, LIMIT_ENVELOPE_ARENA);
    error = address_prefix_parse(slice_str(text), &scratch, out, why);
    for (unsigned i = 0; !error && i < out->depth; i++) {
        if (!slice_present(out->level[i]))
            continue;
        out->level[i] = arena_dup(&map->arena, out->level[i]);
        error = slice_present(out->level[i]) ? X4_OK : X4_ENOMEM;
    }
    arena_free(&scratch);
    return error;
}

/* The text is kept instead of the parsed address, because it takes a tenth of the memory. key may
 * be NULL. */
static int read_address(struct address_map *map, const char *text, struct slice *out,
                        struct slice *key, struct buf *why)
{
    struct or_address address;
    struct arena scratch;
    int error;

    arena_init(&scratch, LIMIT_ENVELOPE_ARENA);
    *out = arena_dup(&map->arena, slice_str(text));
    error = slice_present(*out) ? or_address_check(*out, &scratch, &address, why) : X4_ENOMEM;
    if (!error && key)
        error = address_key(&address, &map->arena, key);
    arena_free(&scratch);
    return error && error != X4_ENOMEM ? X4_ESYNTAX : error;
}

/* ---- filling --------------------------------------------------------------------------------- */

static int read_options(struct address_map *map, const struct address_options *options,
                        struct buf *why)
{
    struct or_attribute daemon = {.attr = OR_S, .text = SLICE_LIT("Mailer-Daemon")};
    int error = read_domain(options->domain, &map->arena, &map->domain, why);

    map->smtp_dda = options->smtp_dda;
    map->long_local_parts = options->long_local_parts;
    if (!error)
        error = read_prefix(map, options->gateway, &map->prefix, why);
    if (!error)
        error = address_join(&map->prefix, &(struct or_attributes){NULL, 0}, &map->arena,
                             &map->gateway);
    if (!error)
        error = address_join(&map->prefix, &(struct or_attributes){&daemon, 1}, &map->arena,
                             &map->null_sender);
    if (!error && options->postmaster)
        error = read_address(map, options->postmaster, &map->postmaster, NULL, why);
    if (error == X4_ENOTFOUND && why)
        buf_text(why, "at least one of P, O and OU is required");
    return error == X4_ENOTFOUND ? X4_ESYNTAX : error;
}

int address_map_new(const struct address_options *options, struct address_map **out,
                    struct buf *why)
{
    struct address_map *map = calloc(1, sizeof(*map));
    int error;

    *out = map;
    if (!map)
        return X4_ENOMEM;
    arena_init(&map->arena, MAP_MAX);
    for (unsigned i = 0; i < ADDRESS_INDEXES; i++)
        buf_init(&map->rows[i], MAP_MAX);
    error = route_table_new(&map->relay_from);
    if (!error)
        error = route_table_new(&map->trusted_gateways);
    if (!error)
        error = read_options(map, options, why);
    if (error)
        address_map_free(out);
    return error;
}

static int add_row(struct address_map *map, unsigned table, const struct address_row *row)
{
    buf_append(&map->rows[table], row, sizeof(*row));
    return map->rows[table].error ? X4_ENOMEM : X4_OK;
}

static int read_mapping(struct address_map *map, const struct address_line *line,
                        struct address_row *row, struct buf *why)
{
    struct address_prefix *prefix = arena_alloc(&map->arena, sizeof(*prefix));
    int error = prefix ? read_domain(line->internet, &map->arena, &row->internet, why) : X4_ENOMEM;

    row->prefix = prefix;
    row->key = row->internet;
    if (!error)
        error = read_prefix(map, line->x400, prefix, why);
    if (!error && line->table == ADDRESS_OR_TO_GATEWAY)
        error = add_row(map, ADDRESS_OTHER_GATEWAYS, row);
    if (!error && (line->table == ADDRESS_OR_TO_GATEWAY || line->table == ADDRESS_OR_TO_DOMAIN))
        error = address_prefix_key(prefix, &map->arena, &row->key);
    return error;
}

static int read_alias(struct address_map *map, const struct address_line *line,
                      struct address_row *row, struct buf *why)
{
    const bool to_internet = line->table == ADDRESS_ALIAS_TO_INTERNET;
    int error = read_mailbox(line->internet, &map->arena, row, why);
    struct slice key = row->key;

    if (!error)
        error = read_address(map, line->x400, &row->x400, to_internet ? &key : NULL, why);
    if (!error && line->is_two_way)
        error = add_row(map, ADDRESS_ALIAS_TO_X400, row);
    row->key = key;
    return error;
}

static int add_space(struct address_map *map, struct route_table *table, struct slice space,
                     struct buf *why)
{
    int error = slice_eq(space, SLICE_LIT("*")) ? X4_OK : or_space_check(space, &map->arena, why);

    if (!error)
        error = route_table_add(table, space, ROUTE_COST_MIN, 0, why);
    return error && error != X4_ENOMEM ? X4_ESYNTAX : error;
}

int address_map_add(struct address_map *map, const struct address_line *line, struct buf *why)
{
    struct address_row row = {
        .name = arena_str(&map->arena, slice_str(line->name ? line->name : "a line"))};
    int error;

    if (!row.name)
        return X4_ENOMEM;
    if (line->table == ADDRESS_RELAY_FROM)
        return add_space(map, map->relay_from, slice_str(line->x400), why);
    if (line->table == ADDRESS_TRUSTED_GATEWAYS)
        return add_space(map, map->trusted_gateways, slice_str(line->x400), why);
    if (line->table <= ADDRESS_OR_TO_GATEWAY)
        error = read_mapping(map, line, &row, why);
    else if (line->table <= ADDRESS_ALIAS_TO_INTERNET)
        error = read_alias(map, line, &row, why);
    else if (line->table == ADDRESS_ALLOW_FROM && strchr(line->internet, '@'))
        error = read_mailbox(line->internet, &map->arena, &row, why);
    else
        error = read_domain(line->internet, &map->arena, &row.key, why);
    return error ? error : add_row(map, line->table, &row);
}

static int copy_alias(struct address_map *map, unsigned table, const struct address_row *row)
{
    const struct address_row copy = {
        .key = arena_dup(&map->arena, row->key),
        .name = arena_str(&map->arena, slice_str(row->name)),
        .internet = {(void *)arena_str(&map->arena, row->internet), row->internet.len},
        .x400 = arena_dup(&map->arena, row->x400),
    };

    if (!copy.key.p || !copy.name || !copy.internet.p || !copy.x400.p)
        return X4_ENOMEM;
    return add_row(map, table, &copy);
}

/* Both tables are sorted, and so is the result. */
static int merge_aliases(struct address_map *map, unsigned table,
                         const struct address_earlier *earlier)
{
    struct buf added = map->rows[table];
    const struct address_row *new = (void *)added.p, *old = (void *)earlier->map->rows[table].p;
    size_t new_count = added.len / sizeof(*new);
    size_t old_count = earlier->map->rows[table].len / sizeof(*old);
    int error = X4_OK;

    buf_init(&map->rows[table], MAP_MAX);
    while (!error && (new_count || old_count)) {
        if (!old_count || (new_count && compare_rows(new, old) < 0)) {
            error = add_row(map, table, new ++);
            new_count--;
            continue;
        }
        if (!earlier->is_outdated(earlier->ctx, old->name))
            error = copy_alias(map, table, old);
        old++;
        old_count--;
    }
    buf_free(&added);
    return error;
}

int address_map_seal_after(struct address_map *map, const struct address_earlier *earlier,
                           struct buf *why)
{
    static const char *const unique[ADDRESS_INDEXES] = {
        [ADDRESS_DOMAIN_TO_OR] = "domain",
        [ADDRESS_OR_TO_DOMAIN] = "O/R prefix",
        [ADDRESS_DOMAIN_TO_GATEWAY] = "domain",
        [ADDRESS_OR_TO_GATEWAY] = "O/R prefix",
        [ADDRESS_ALIAS_TO_X400] = "Internet address",
        [ADDRESS_ALIAS_TO_INTERNET] = "O/R address",
    };
    const int error = route_table_seal(map->trusted_gateways);

    for (unsigned table = 0; table < ADDRESS_INDEXES; table++) {
        const bool has_aliases =
            table == ADDRESS_ALIAS_TO_X400 || table == ADDRESS_ALIAS_TO_INTERNET;
        struct buf *all = &map->rows[table];
        const struct address_row *rows;

        if (all->len)
            qsort(all->p, all->len / sizeof(*rows), sizeof(*rows), compare_rows);
        if (has_aliases && earlier->map && merge_aliases(map, table, earlier) != X4_OK)
            return X4_ENOMEM;
        rows = (void *)all->p;
        for (size_t i = 1; unique[table] && i < all->len / sizeof(*rows); i++) {
            if (compare_rows(&rows[i - 1], &rows[i]) != 0)
                continue;
            if (why)
                buf_printf(why, "'%s' and '%s' map the same %s", rows[i - 1].name, rows[i].name,
                           unique[table]);
            return X4_EDUP;
        }
    }
    return error ? error : route_table_seal(map->relay_from);
}

int address_map_seal(struct address_map *map, struct buf *why)
{
    return address_map_seal_after(map, &(struct address_earlier){.map = NULL}, why);
}

void address_map_free(struct address_map **map)
{
    if (!*map)
        return;
    for (unsigned i = 0; i < ADDRESS_INDEXES; i++)
        buf_free(&(*map)->rows[i]);
    route_table_free(&(*map)->relay_from);
    route_table_free(&(*map)->trusted_gateways);
    arena_free(&(*map)->arena);
    free(*map);
    *map = NULL;
}
