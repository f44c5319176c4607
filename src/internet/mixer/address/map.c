/* SPDX-License-Identifier: Apache-2.0 */
/* Builds a gateway's address map from its configured aliases, mappings and permissions, and looks
 * rows up in it. Each table is a set of rows, sorted by a key that ignores case. A map shares its
 * unchanged aliases with the map that it replaces. */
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
    return sorted_lookup(&map->rows[table], &(struct address_row){.key = key}, compare_rows);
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
static int read_address(const char *text, struct arena *scratch, struct slice *key, struct buf *why)
{
    struct or_address address;
    int error = or_address_check(slice_str(text), scratch, &address, why);

    if (!error && key)
        error = address_key(&address, scratch, key);
    return error && error != X4_ENOMEM ? X4_ESYNTAX : error;
}

/* ---- rows ------------------------------------------------------------------------------------ */

/* A row has its own memory, because it can outlive the map to which it was added. */
struct shared_row {
    struct address_row row;
    atomic_uint refs;
    char texts[];
};

static void ref_row(void *row)
{
    ((struct shared_row *)row)->refs++;
}

static void unref_row(void *row)
{
    if (--((struct shared_row *)row)->refs == 0)
        free(row);
}

/* Copies the text with a terminating null character, and advances *at past it. */
static struct slice copy_text(char **at, struct slice text)
{
    char *copy = *at;

    if (text.len > 0)
        memcpy(copy, text.p, text.len);
    copy[text.len] = '\0';
    *at += text.len + 1;
    return slice_make(copy, text.len);
}

/* Notes a change, which takes effect when the map is sealed. */
static int note_row(struct address_map *map, unsigned table, const struct address_row *row,
                    bool is_removed)
{
    enum { TERMINATORS = 4 };
    const size_t size = row->key.len + strlen(row->name) + row->internet.len + row->x400.len;
    struct shared_row *copy = malloc(sizeof(*copy) + size + TERMINATORS);

    if (!copy)
        return X4_ENOMEM;
    char *at = copy->texts;

    *copy = (struct shared_row){.row.prefix = row->prefix, .refs = 1};
    copy->row.key = copy_text(&at, row->key);
    copy->row.name = (const char *)copy_text(&at, slice_str(row->name)).p;
    copy->row.internet = copy_text(&at, row->internet);
    copy->row.x400 = copy_text(&at, row->x400);
    sorted_note(&map->changes[table], copy, is_removed);
    if (!map->changes[table].error)
        return X4_OK;
    free(copy);
    return X4_ENOMEM;
}

static void clear_changes(struct buf *changes)
{
    const struct sorted_change *all = (void *)changes->p;

    for (size_t i = 0; i < changes->len / sizeof(*all); i++)
        unref_row(all[i].item);
    buf_free(changes);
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
    if (!error && options->postmaster) {
        map->postmaster = arena_dup(&map->arena, slice_str(options->postmaster));
        error = slice_present(map->postmaster)
                    ? read_address(options->postmaster, &map->arena, NULL, why)
                    : X4_ENOMEM;
    }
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
        buf_init(&map->changes[i], MAP_MAX);
    error = route_table_new(&map->relay_from);
    if (!error)
        error = route_table_new(&map->trusted_gateways);
    if (!error)
        error = read_options(map, options, why);
    if (error)
        address_map_free(out);
    return error;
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
        error = note_row(map, ADDRESS_OTHER_GATEWAYS, row, false);
    if (!error && (line->table == ADDRESS_OR_TO_GATEWAY || line->table == ADDRESS_OR_TO_DOMAIN))
        error = address_prefix_key(prefix, &map->arena, &row->key);
    return error;
}

static int note_alias(struct address_map *map, const struct address_line *line,
                      struct address_row *row, struct buf *why)
{
    const bool to_internet = line->table == ADDRESS_ALIAS_TO_INTERNET;
    struct arena scratch;

    arena_init(&scratch, LIMIT_ENVELOPE_ARENA);
    int error = read_mailbox(line->internet, &scratch, row, why);
    struct slice key = row->key;

    row->x400 = slice_str(line->x400);
    if (!error)
        error = read_address(line->x400, &scratch, to_internet ? &key : NULL, why);
    if (!error && line->is_two_way)
        error = note_row(map, ADDRESS_ALIAS_TO_X400, row, line->is_removed);
    row->key = key;
    if (!error)
        error = note_row(map, line->table, row, line->is_removed);
    arena_free(&scratch);
    return error;
}

static bool has_aliases(unsigned table)
{
    return table == ADDRESS_ALIAS_TO_X400 || table == ADDRESS_ALIAS_TO_INTERNET;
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
    struct address_row row = {.name = line->name ? line->name : "a line"};
    int error;

    if (has_aliases(line->table))
        return note_alias(map, line, &row, why);
    if (line->table == ADDRESS_RELAY_FROM)
        return add_space(map, map->relay_from, slice_str(line->x400), why);
    if (line->table == ADDRESS_TRUSTED_GATEWAYS)
        return add_space(map, map->trusted_gateways, slice_str(line->x400), why);
    if (line->table <= ADDRESS_OR_TO_GATEWAY)
        error = read_mapping(map, line, &row, why);
    else if (line->table == ADDRESS_ALLOW_FROM && strchr(line->internet, '@'))
        error = read_mailbox(line->internet, &map->arena, &row, why);
    else
        error = read_domain(line->internet, &map->arena, &row.key, why);
    return error ? error : note_row(map, line->table, &row, false);
}

/* ---- sealing --------------------------------------------------------------------------------- */

/* Removals come first, so that one alias can take over the address of another. */
static int compare_changes(const void *a, const void *b)
{
    const struct sorted_change *x = a, *y = b;
    const int order = compare_rows(x->item, y->item);

    return order ? order : (int)y->gone - (int)x->gone;
}

/* Appends the last of the sorted changes for each key to `out`. */
static int combine_changes(const struct sorted *earlier, unsigned table, struct slice changes,
                           struct buf *out, struct buf *why)
{
    static const char *const unique[ADDRESS_INDEXES] = {
        [ADDRESS_DOMAIN_TO_OR] = "domain",
        [ADDRESS_OR_TO_DOMAIN] = "O/R prefix",
        [ADDRESS_DOMAIN_TO_GATEWAY] = "domain",
        [ADDRESS_OR_TO_GATEWAY] = "O/R prefix",
        [ADDRESS_ALIAS_TO_X400] = "Internet address",
        [ADDRESS_ALIAS_TO_INTERNET] = "O/R address",
    };
    const struct sorted_change *all = (const void *)changes.p;
    const size_t count = changes.len / sizeof(*all);
    const struct address_row *holder = NULL;
    bool is_first_of_key = true;

    for (size_t i = 0; i < count; i++) {
        const struct address_row *row = all[i].item;
        const bool is_last_of_key = i + 1 == count || compare_rows(row, all[i + 1].item) != 0;

        if (is_first_of_key)
            holder = sorted_lookup(earlier, row, compare_rows);
        if (holder && !all[i].gone && unique[table]) {
            if (why)
                buf_printf(why, "'%s' and '%s' map the same %s", holder->name, row->name,
                           unique[table]);
            return X4_EDUP;
        }
        holder = all[i].gone ? NULL : row;
        if (is_last_of_key)
            sorted_note(out, all[i].item, all[i].gone);
        is_first_of_key = is_last_of_key;
    }
    return X4_OK;
}

static int seal_table(struct address_map *map, unsigned table, const struct address_map *earlier,
                      struct buf *why)
{
    static const struct sorted_kind kind = {compare_rows, ref_row, unref_row};
    const size_t size = sizeof(struct sorted_change);
    struct sorted from = earlier && has_aliases(table) ? earlier->rows[table] : (struct sorted){};
    struct buf *changes = &map->changes[table];
    struct buf combined;

    from.kind = &kind;
    if (changes->len)
        qsort(changes->p, changes->len / size, size, compare_changes);
    buf_init(&combined, MAP_MAX);
    int error = combine_changes(&from, table, buf_view(changes), &combined, why);

    if (!error)
        error = sorted_change(&from, &combined, &map->rows[table]);
    buf_free(&combined);
    clear_changes(changes);
    return error;
}

int address_map_seal_after(struct address_map *map, const struct address_map *earlier,
                           struct buf *why)
{
    int error = route_table_seal(map->trusted_gateways);

    for (unsigned table = 0; table < ADDRESS_INDEXES && !error; table++)
        error = seal_table(map, table, earlier, why);
    return error ? error : route_table_seal(map->relay_from);
}

int address_map_seal(struct address_map *map, struct buf *why)
{
    return address_map_seal_after(map, NULL, why);
}

void address_map_free(struct address_map **map)
{
    if (!*map)
        return;
    for (unsigned i = 0; i < ADDRESS_INDEXES; i++) {
        clear_changes(&(*map)->changes[i]);
        sorted_free(&(*map)->rows[i]);
    }
    route_table_free(&(*map)->relay_from);
    route_table_free(&(*map)->trusted_gateways);
    arena_free(&(*map)->arena);
    free(*map);
    *map = NULL;
}
