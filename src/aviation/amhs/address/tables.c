/* SPDX-License-Identifier: Apache-2.0 */
/* Checks the rows of the AMHS address tables, and keeps them in sorted indexes. */
#include "aviation/amhs/address/rows.h"
#include "base/bisect.h"
#include "base/compare.h"
#include "base/hash.h"
#include "base/limits.h"
#include "base/scan.h"
#include "oraddr/attr.h"

#include <assert.h>
#include <stdlib.h>

enum { TABLES_MAX = 256 * 1024 * 1024, QUOTED_MAX = 80, INDEX_ITEM = sizeof(struct amhs_row *) };
enum { DOMAIN_SHIFT = 32 }; /* see hash_address() */

/* Doc 9880 defines only four of these shapes. The published register also has rows of one, three
 * and five letters, so prefixes of any length up to seven are accepted. */
const char *const amhs_domain_shapes[] = {"LLLLLLL", "LL**LLL", "LLLLLL", "LLLLL", "LLLL",
                                          "LLL",     "LL",      "L",      NULL};

const char *amhs_table_name(enum amhs_table table)
{
    static const char *const names[] = {"domains", "locations", "users", "own-users"};

    return names[table];
}

bool amhs_is_aftn_address(struct slice text)
{
    return text.len == AMHS_LETTERS && scan_all(text, ascii_is_alpha);
}

bool amhs_is_beginning(struct slice text)
{
    return text.len && text.len <= AMHS_LETTERS &&
           scan_has_only(text, "ABCDEFGHIJKLMNOPQRSTUVWXYZ");
}

struct amhs_route amhs_route_read(struct slice row)
{
    struct amhs_route r = {.letters = slice_trim(slice_take_until(&row, ';'), " ")};

    r.main = slice_trim(slice_take_until(&row, ';'), " ");
    r.alternate = slice_trim(slice_take_until(&row, ';'), " ");
    if (!amhs_is_beginning(r.letters))
        r.fault = "a route must begin with one to eight capital letters";
    else if (!r.main.len || row.len)
        r.fault = "a route must consist of an AFTN address prefix, a main centre and an optional "
                  "alternate";
    else if (slice_eq_nocase(r.main, r.alternate))
        r.fault = "the alternate must differ from the main centre";
    return r;
}

bool amhs_row_split(enum amhs_table table, struct slice row, struct slice fields[AMHS_FIELDS])
{
    if (table >= AMHS_USERS) { /* An O/R address may have semicolons of its own. */
        fields[USER_LETTERS] = slice_trim(slice_take_until(&row, ';'), " ");
        fields[USER_ADDRESS] = slice_trim(row, " ");
        return fields[USER_ADDRESS].len > 0;
    }
    for (size_t i = 0; i < AMHS_FIELDS; i++) {
        if (!slice_present(row))
            return false;
        fields[i] = slice_trim(slice_take_until(&row, ';'), " ");
    }
    return !slice_present(row);
}

void amhs_key_join(const struct slice *fields, size_t count, char key[AMHS_KEY_SIZE])
{
    size_t len = 0;

    for (size_t i = 0; i < count; i++) {
        assert(len + fields[i].len < AMHS_KEY_SIZE);
        for (size_t n = 0; n < fields[i].len; n++) {
            const uint8_t c = fields[i].p[n];

            key[len++] = (char)(c >= 'a' && c <= 'z' ? c - 'a' + 'A' : c);
        }
        key[len++] = i + 1 < count ? ';' : '\0';
    }
}

/* ---- checking a row -------------------------------------------------------------------------- */

static int refuse(struct buf *why, struct slice field, const char *reason)
{
    if (slice_is_visible(field))
        buf_printf(why, "'%.*s' %s", SLICE_ARG(slice_sub(field, 0, QUOTED_MAX)), reason);
    else
        buf_printf(why, "a field with non-ASCII characters %s", reason);
    return X4_ESYNTAX;
}

static bool is_name(struct slice text, enum or_attr attr)
{
    return text.len > 0 && text.len <= or_attr_info(attr)->max &&
           scan_all(text, ascii_is_printablestring);
}

/* In a shape, L stands for a letter, D for a digit, and ? for a letter or an asterisk. */
static bool has_shape(struct slice text, const char *shape)
{
    if (text.len != strlen(shape))
        return false;
    for (size_t i = 0; i < text.len; i++) {
        const uint8_t c = text.p[i];
        const char *fitting = ascii_is_alpha(c) ? "L?" : ascii_is_digit(c) ? "D" : "";

        if (!strchr(c == '*' ? "*?" : fitting, shape[i]))
            return false;
    }
    return true;
}

static int check_domain(const struct slice names[3], struct buf *why)
{
    if (!has_shape(names[0], "LL") && !has_shape(names[0], "DDD"))
        return refuse(why, names[0], "is not a valid country; the AMHS uses XX");
    if (!is_name(names[1], OR_ADMD))
        return refuse(why, names[1], "is not a valid ADMD; the AMHS uses ICAO");
    if (!is_name(names[2], OR_PRMD))
        return refuse(why, names[2],
                      "is not a valid PRMD: expected 1 to 16 letters, digits or '()+,-./:=?");
    return X4_OK;
}

/* ---- adding it ------------------------------------------------------------------------------- */

/* What a row says; see struct amhs_row. */
struct meaning {
    char key[AMHS_KEY_SIZE];
    uint64_t result;
};

static uint64_t hash_fields(const struct slice *fields, size_t count)
{
    char joined[AMHS_KEY_SIZE];

    amhs_key_join(fields, count, joined);
    return hash_octets(HASH_START, slice_str(joined));
}

static int read_domain(const struct slice *fields, struct meaning *out, struct buf *why)
{
    const char *const *shape = amhs_domain_shapes;
    struct slice pattern = fields[DOMAIN_PATTERN];

    while (pattern.len && pattern.p[pattern.len - 1] == '*')
        pattern.len--;
    while (*shape && !has_shape(pattern, *shape))
        shape++;
    if (!*shape)
        return refuse(why, fields[DOMAIN_PATTERN],
                      "is not a valid AFTN address prefix, such as BA, BAAB, BA**XMT or BAABXMT");
    if (check_domain(&fields[DOMAIN_C], why))
        return X4_ESYNTAX;
    if (!slice_eq_nocase(fields[DOMAIN_SCHEME], SLICE_LIT("XF")) &&
        !slice_eq_nocase(fields[DOMAIN_SCHEME], SLICE_LIT("CAAS")) && fields[DOMAIN_SCHEME].len)
        return refuse(why, fields[DOMAIN_SCHEME],
                      "is not a valid addressing scheme: expected XF or CAAS");
    amhs_key_join(&pattern, 1, out->key);
    /* A domain that has declared no scheme uses XF (2.5.1.4.1.6), so the two are the same result.
     */
    out->result = hash_fields(&fields[DOMAIN_C],
                              slice_eq_nocase(fields[DOMAIN_SCHEME], SLICE_LIT("CAAS")) ? 4 : 3);
    return X4_OK;
}

static int read_location(const struct slice *fields, struct meaning *out, struct buf *why)
{
    const struct slice key[] = {fields[LOCATION_PATTERN], fields[LOCATION_C], fields[LOCATION_A],
                                fields[LOCATION_P]};

    if (check_domain(&fields[LOCATION_C], why))
        return X4_ESYNTAX;
    if (!is_name(fields[LOCATION_O], OR_O))
        return refuse(
            why, fields[LOCATION_O],
            "is not a valid organization: expected 1 to 64 letters, digits or '()+,-./:=?");
    if (!has_shape(fields[LOCATION_PATTERN], "????"))
        return refuse(why, fields[LOCATION_PATTERN],
                      "is not a valid location indicator, such as BAAB or BA**");
    amhs_key_join(key, sizeof(key) / sizeof(key[0]), out->key);
    out->result = hash_fields(&fields[LOCATION_O], 1);
    return X4_OK;
}

/* Appends the or_address_key() of a user's address. */
static int read_address(struct slice text, struct buf *key, struct buf *why)
{
    struct or_address address;
    struct arena arena;
    int error;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    error = or_address_check(text, &arena, &address, why);
    if (!error && or_address_key(&address, key))
        error = X4_ENOMEM;
    arena_free(&arena);
    return error && error != X4_ENOMEM ? X4_ESYNTAX : error;
}

/* The upper half of the hash depends only on the domain, so that the users of a domain are adjacent
 * in the by_address index. An address key begins with the attributes of its domain. */
static uint64_t hash_address(struct slice key)
{
    struct slice rest = key;

    while (slice_has_prefix(rest, "c=") || slice_has_prefix(rest, "a=") ||
           slice_has_prefix(rest, "p="))
        slice_take_until(&rest, ';');
    return hash_octets(HASH_START, slice_sub(key, 0, key.len - rest.len)) << DOMAIN_SHIFT |
           (uint32_t)hash_octets(HASH_START, key);
}

static int read_user(const struct slice *fields, struct meaning *out, struct buf *why)
{
    struct buf key;
    int error;

    if (!amhs_is_aftn_address(fields[USER_LETTERS]))
        return refuse(why, fields[USER_LETTERS],
                      "is not a valid AFTN address: expected eight letters");
    buf_init(&key, LIMIT_ENVELOPE_ARENA);
    error = read_address(fields[USER_ADDRESS], &key, why);
    amhs_key_join(&fields[USER_LETTERS], 1, out->key);
    out->result = hash_address(buf_view(&key));
    buf_free(&key);
    return error;
}

static struct amhs_row *make_row(const struct meaning *meaning, struct slice text)
{
    const size_t key_size = strlen(meaning->key) + 1;
    struct amhs_row *row = calloc(1, offsetof(struct amhs_row, key) + key_size + text.len + 1);

    if (!row)
        return NULL;
    row->result = meaning->result;
    row->refs = 1;
    memcpy(row->key, meaning->key, key_size);
    memcpy(row->key + key_size, text.p, text.len);
    return row;
}

static void unref_row(struct amhs_row *row)
{
    if (--row->refs == 0)
        free(row);
}

/* Returns a reference, or NULL. */
static struct amhs_row *borrow_row(const struct amhs_tables *tables, enum amhs_table table,
                                   const char *key, struct slice text)
{
    for (size_t i = 0; i < AMHS_LENDERS; i++) {
        struct amhs_row *row =
            tables->lenders[i] ? amhs_find_key(tables->lenders[i], table, key).row : NULL;

        if (row && slice_eq(slice_str(amhs_row_text(row)), text)) {
            row->refs++;
            return row;
        }
    }
    return NULL;
}

/* Takes the reference over. */
static int index_row(struct amhs_tables *tables, enum amhs_table table, struct amhs_row *row)
{
    if (!row)
        return X4_ENOMEM;
    buf_append(&tables->by_letters[table], &row, INDEX_ITEM);
    if (tables->by_letters[table].error)
        unref_row(row);
    else if (table >= AMHS_USERS)
        buf_append(&tables->by_address[table], &row, INDEX_ITEM);
    return tables->by_letters[table].error || tables->by_address[table].error ? X4_ENOMEM : X4_OK;
}

void amhs_tables_share_rows(struct amhs_tables *tables, const struct amhs_tables *lender,
                            const struct amhs_tables *other)
{
    tables->lenders[0] = lender;
    tables->lenders[1] = other;
}

int amhs_tables_add(struct amhs_tables *tables, enum amhs_table table, struct slice row,
                    struct buf *why)
{
    static const struct {
        int (*read)(const struct slice *fields, struct meaning *out, struct buf *why);
        const char *form;
    } kinds[] = {
        [AMHS_DOMAINS] = {read_domain, "five fields: AFTN address prefix, C, A, P and scheme"},
        [AMHS_LOCATIONS] = {read_location, "five fields: C, A, P, O and location"},
        [AMHS_USERS] = {read_user, "an AFTN address and an O/R address"},
        [AMHS_OWN_USERS] = {read_user, "an AFTN address and an O/R address"},
    };
    struct slice fields[AMHS_FIELDS];
    struct meaning meaning;
    struct amhs_row *lent;
    int error;

    if (!amhs_row_split(table, row, fields) || memchr(row.p, '\0', row.len)) {
        buf_printf(why, "a row must have %s", kinds[table].form);
        return X4_ESYNTAX;
    }
    /* Reading an O/R address takes most of the time, and a lender has done that already. */
    if (table >= AMHS_USERS && amhs_is_aftn_address(fields[USER_LETTERS])) {
        amhs_key_join(&fields[USER_LETTERS], 1, meaning.key);
        if ((lent = borrow_row(tables, table, meaning.key, row)) != NULL)
            return index_row(tables, table, lent);
    }
    error = kinds[table].read(fields, &meaning, why);
    if (error)
        return error;
    lent = borrow_row(tables, table, meaning.key, row);
    return index_row(tables, table, lent ? lent : make_row(&meaning, row));
}

/* ---- the indexes ----------------------------------------------------------------------------- */

static size_t count_of(const struct buf *index)
{
    return index->len / INDEX_ITEM;
}

static struct amhs_row *row_at(const struct buf *index, size_t i)
{
    return ((struct amhs_row *const *)(const void *)index->p)[i];
}

static int compare_by_address(const void *first, const void *second)
{
    const struct amhs_row *a = *(struct amhs_row *const *)first;
    const struct amhs_row *b = *(struct amhs_row *const *)second;
    const int order = a->result == b->result  ? strcmp(a->key, b->key)
                      : a->result < b->result ? -1
                                              : 1;

    return order ? order : strcmp(amhs_row_text(a), amhs_row_text(b));
}

static int compare_by_letters(const void *first, const void *second)
{
    const int order =
        strcmp((*(struct amhs_row *const *)first)->key, (*(struct amhs_row *const *)second)->key);

    return order ? order : compare_by_address(first, second);
}

static void sort_index(struct buf *index, int (*compare)(const void *, const void *))
{
    if (index->len)
        qsort(index->p, count_of(index), INDEX_ITEM, compare);
}

static int compare_key(const void *item, const void *key)
{
    return strcmp((*(struct amhs_row *const *)item)->key, key);
}

/* Counts an equal key as lower, to find the end of its rows. */
static int compare_past_key(const void *item, const void *key)
{
    return compare_key(item, key) <= 0 ? -1 : 1;
}

static int compare_result(const void *item, const void *result)
{
    return COMPARE((*(struct amhs_row *const *)item)->result, *(const uint64_t *)result);
}

static size_t rank(const struct buf *index, int (*compare)(const void *, const void *),
                   const void *sought)
{
    return bisect(sought, index->p, count_of(index), INDEX_ITEM, compare);
}

struct amhs_hit amhs_find_key(const struct amhs_tables *tables, enum amhs_table table,
                              const char *key)
{
    const struct buf *index = &tables->by_letters[table];
    const size_t at = rank(index, compare_key, key);
    struct amhs_row *first = at < count_of(index) ? row_at(index, at) : NULL;

    if (!first || strcmp(first->key, key) != 0)
        return (struct amhs_hit){NULL};
    return (struct amhs_hit){
        first, first->result != row_at(index, rank(index, compare_past_key, key) - 1)->result};
}

bool amhs_has_beginning(const struct amhs_tables *tables, enum amhs_table table, const char *text)
{
    const struct buf *index = &tables->by_letters[table];
    const size_t at = rank(index, compare_key, text);

    return at < count_of(index) && slice_has_prefix(slice_str(row_at(index, at)->key), text);
}

/* A sender could make up an address with the hash of a user's, so the row itself is read too. */
int amhs_find_address(const struct amhs_tables *tables, enum amhs_table table, struct slice key,
                      const struct amhs_row **out)
{
    const struct buf *index = &tables->by_address[table];
    const uint64_t hash = hash_address(key);
    int error = X4_ENOTFOUND;

    for (size_t i = rank(index, compare_result, &hash);
         error == X4_ENOTFOUND && i < count_of(index) && row_at(index, i)->result == hash; i++) {
        struct slice fields[AMHS_FIELDS];
        struct buf found;

        *out = row_at(index, i);
        amhs_row_split(AMHS_USERS, slice_str(amhs_row_text(*out)), fields);
        buf_init(&found, LIMIT_ENVELOPE_ARENA);
        if (read_address(fields[USER_ADDRESS], &found, NULL))
            error = X4_ENOMEM;
        else if (slice_eq(buf_view(&found), key))
            error = X4_OK;
        buf_free(&found);
    }
    return error;
}

int amhs_each_user_domain(const struct amhs_tables *tables, amhs_domain_fn *each, void *ctx)
{
    struct arena arena;
    int error = X4_OK;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    for (enum amhs_table table = AMHS_USERS; table <= AMHS_OWN_USERS; table++) {
        const struct buf *index = &tables->by_address[table];

        for (size_t i = 0; !error && i < count_of(index); i++) {
            const struct amhs_row *row = row_at(index, i);
            struct slice fields[AMHS_FIELDS];
            struct or_name name;

            if (i > 0 &&
                row->result >> DOMAIN_SHIFT == row_at(index, i - 1)->result >> DOMAIN_SHIFT)
                continue;
            arena_reset(&arena);
            amhs_row_split(AMHS_USERS, slice_str(amhs_row_text(row)), fields);
            error = or_name_parse(fields[USER_ADDRESS], &arena, &name, NULL);
            if (!error)
                error = each(ctx, (struct amhs_domain){
                                      name.address.standard.country_name.value,
                                      name.address.standard.administration_domain_name.value,
                                      name.address.standard.private_domain_name.value});
        }
    }
    arena_free(&arena);
    return error;
}

void amhs_tables_conflicts(const struct amhs_tables *tables, amhs_conflict_fn *each, void *ctx)
{
    for (enum amhs_table table = 0; table < AMHS_TABLE_COUNT; table++) {
        const struct buf *index = &tables->by_letters[table];

        for (size_t i = 1; i < count_of(index); i++) {
            const struct amhs_row *a = row_at(index, i - 1), *b = row_at(index, i);

            if (strcmp(a->key, b->key) == 0 && a->result != b->result)
                each(ctx, table, amhs_row_text(a), amhs_row_text(b));
        }
    }
}

struct amhs_tables *amhs_tables_new(void)
{
    struct amhs_tables *tables = calloc(1, sizeof(*tables));

    if (!tables)
        return NULL;
    for (size_t i = 0; i < AMHS_TABLE_COUNT; i++) {
        buf_init(&tables->by_letters[i], TABLES_MAX);
        buf_init(&tables->by_address[i], TABLES_MAX);
    }
    return tables;
}

void amhs_tables_seal(struct amhs_tables *tables)
{
    for (size_t i = 0; i < AMHS_TABLE_COUNT; i++) {
        sort_index(&tables->by_letters[i], compare_by_letters);
        sort_index(&tables->by_address[i], compare_by_address);
    }
    amhs_tables_share_rows(tables, NULL, NULL);
}

void amhs_tables_free(struct amhs_tables **tables)
{
    if (!*tables)
        return;
    for (size_t i = 0; i < AMHS_TABLE_COUNT; i++) {
        for (size_t n = 0; n < count_of(&(*tables)->by_letters[i]); n++)
            unref_row(row_at(&(*tables)->by_letters[i], n));
        buf_free(&(*tables)->by_letters[i]);
        buf_free(&(*tables)->by_address[i]);
    }
    free(*tables);
    *tables = NULL;
}
