/* SPDX-License-Identifier: Apache-2.0 */
/* Checks the rows of the AMHS address tables, and keeps them in sorted indexes. */
#include "amhs/address/rows.h"
#include "base/ascii.h"
#include "base/limits.h"
#include "oraddr/attr.h"

#include <assert.h>
#include <stdlib.h>

enum { TABLES_MAX = 256 * 1024 * 1024, QUOTED_MAX = 80 };

/* Doc 9880 has four of these forms. Three letters and one are patterns of a location too, and some
 * states have only one nationality letter. */
const char *const amhs_domain_shapes[] = {"LLLLLLL", "LL**LLL", "LLLL", "LLL", "LL", "L", NULL};

const char *amhs_table_name(enum amhs_table table)
{
    static const char *const names[] = {"domains", "locations", "users", "own-users"};

    return names[table];
}

bool amhs_is_letters(struct slice text)
{
    for (size_t i = 0; i < text.len; i++) {
        if (!ascii_is_alpha(text.p[i]))
            return false;
    }
    return text.len == AMHS_LETTERS;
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
        buf_printf(why, "a field with characters beyond ASCII %s", reason);
    return X4_ESYNTAX;
}

static bool is_name(struct slice text, enum or_attr attr)
{
    for (size_t i = 0; i < text.len; i++) {
        if (!ascii_is_printablestring(text.p[i]))
            return false;
    }
    return text.len > 0 && text.len <= or_attr_info(attr)->max;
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
        return refuse(why, names[0], "is no country; the AMHS has XX");
    if (!is_name(names[1], OR_ADMD))
        return refuse(why, names[1], "is no ADMD; the AMHS has ICAO");
    if (!is_name(names[2], OR_PRMD))
        return refuse(why, names[2], "is no PRMD: that has 1 to 16 letters, digits or '()+,-./:=?");
    return X4_OK;
}

/* ---- adding it ------------------------------------------------------------------------------- */

/* Returns a text that lives until the next row is added, or NULL. */
static const char *make_key(struct amhs_tables *tables, const struct slice *fields, size_t count)
{
    char key[AMHS_KEY_SIZE];

    amhs_key_join(fields, count, key);
    return arena_str(&tables->scratch, slice_str(key));
}

static int read_domain(struct amhs_tables *tables, const struct slice *fields,
                       struct amhs_entry *entry, struct buf *why)
{
    const char *const *shape = amhs_domain_shapes;
    struct slice pattern = fields[DOMAIN_PATTERN];

    while (pattern.len && pattern.p[pattern.len - 1] == '*')
        pattern.len--;
    while (*shape && !has_shape(pattern, *shape))
        shape++;
    if (!*shape)
        return refuse(why, fields[DOMAIN_PATTERN],
                      "is no beginning of an address, such as BA, BAAB, BA**XMT or BAABXMT");
    if (check_domain(&fields[DOMAIN_C], why))
        return X4_ESYNTAX;
    if (!slice_eq_nocase(fields[DOMAIN_SCHEME], SLICE_LIT("XF")) &&
        !slice_eq_nocase(fields[DOMAIN_SCHEME], SLICE_LIT("CAAS")) && fields[DOMAIN_SCHEME].len)
        return refuse(why, fields[DOMAIN_SCHEME], "is no addressing scheme: that is XF or CAAS");
    entry->key = make_key(tables, &pattern, 1);
    /* A domain that has declared no scheme uses XF (2.5.1.4.1.6), so the two are the same result.
     */
    entry->result = make_key(tables, &fields[DOMAIN_C],
                             slice_eq_nocase(fields[DOMAIN_SCHEME], SLICE_LIT("CAAS")) ? 4 : 3);
    return X4_OK;
}

static int read_location(struct amhs_tables *tables, const struct slice *fields,
                         struct amhs_entry *entry, struct buf *why)
{
    const struct slice key[] = {fields[LOCATION_PATTERN], fields[LOCATION_C], fields[LOCATION_A],
                                fields[LOCATION_P]};

    if (check_domain(&fields[LOCATION_C], why))
        return X4_ESYNTAX;
    if (!is_name(fields[LOCATION_O], OR_O))
        return refuse(why, fields[LOCATION_O],
                      "is no organization: that has 1 to 64 letters, digits or '()+,-./:=?");
    if (!has_shape(fields[LOCATION_PATTERN], "????"))
        return refuse(why, fields[LOCATION_PATTERN], "is no location, such as BAAB or BA**");
    entry->key = make_key(tables, key, sizeof(key) / sizeof(key[0]));
    entry->result = make_key(tables, &fields[LOCATION_O], 1);
    return X4_OK;
}

static int read_user(struct amhs_tables *tables, const struct slice *fields,
                     struct amhs_entry *entry, struct buf *why)
{
    struct or_address address;
    struct arena arena;
    struct buf key;
    int error;

    if (!amhs_is_letters(fields[USER_LETTERS]))
        return refuse(why, fields[USER_LETTERS], "is no AFTN address: that has eight letters");
    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    buf_init(&key, LIMIT_ENVELOPE_ARENA);
    error = or_address_check(fields[USER_ADDRESS], &arena, &address, why);
    if (!error && or_address_key(&address, &key) == X4_OK) {
        entry->key = make_key(tables, &fields[USER_LETTERS], 1);
        entry->result = arena_str(&tables->scratch, buf_view(&key));
    }
    buf_free(&key);
    arena_free(&arena);
    return error && error != X4_ENOMEM ? X4_ESYNTAX : error;
}

/* Gives the entry texts that live as long as the tables. */
static bool keep_texts(struct amhs_tables *tables, enum amhs_table table, struct amhs_entry *entry)
{
    const char **texts[] = {&entry->key, &entry->result, &entry->row};
    const struct amhs_entry *lent = NULL;
    char *room;

    if (tables->lender)
        lent = amhs_index_find(&tables->lender->by_letters[table], entry->key).entry;
    if (lent && strcmp(lent->row, entry->row) == 0) {
        *entry = *lent;
        return true;
    }
    room = arena_alloc(&tables->texts,
                       strlen(entry->key) + 1 + strlen(entry->result) + 1 + strlen(entry->row) + 1);
    for (size_t i = 0; room && i < sizeof(texts) / sizeof(texts[0]); i++) {
        const size_t size = strlen(*texts[i]) + 1;

        *texts[i] = memcpy(room, *texts[i], size);
        room += size;
    }
    return room != NULL;
}

void amhs_tables_borrow(struct amhs_tables *tables, const struct amhs_tables *lender)
{
    tables->lender = lender;
}

int amhs_tables_add(struct amhs_tables *tables, enum amhs_table table, struct slice row,
                    struct buf *why)
{
    static const struct {
        int (*read)(struct amhs_tables *, const struct slice *, struct amhs_entry *, struct buf *);
        const char *form;
    } kinds[] = {
        [AMHS_DOMAINS] = {read_domain, "five fields: letters, C, A, P and scheme"},
        [AMHS_LOCATIONS] = {read_location, "five fields: C, A, P, O and location"},
        [AMHS_USERS] = {read_user, "eight letters and an O/R address"},
        [AMHS_OWN_USERS] = {read_user, "eight letters and an O/R address"},
    };
    struct slice fields[AMHS_FIELDS];
    struct amhs_entry entry = {NULL};
    int error;

    if (!amhs_row_split(table, row, fields) || memchr(row.p, '\0', row.len)) {
        buf_printf(why, "a row must have %s", kinds[table].form);
        return X4_ESYNTAX;
    }
    arena_reset(&tables->scratch);
    error = kinds[table].read(tables, fields, &entry, why);
    if (error)
        return error;
    entry.row = arena_str(&tables->scratch, row);
    if (!entry.key || !entry.result || !entry.row || !keep_texts(tables, table, &entry))
        return X4_ENOMEM;
    buf_append(&tables->by_letters[table], &entry, sizeof(entry));
    if (table >= AMHS_USERS)
        buf_append(&tables->by_address[table],
                   &(struct amhs_entry){entry.result, entry.key, entry.row}, sizeof(entry));
    return tables->by_letters[table].error || tables->by_address[table].error ? X4_ENOMEM : X4_OK;
}

/* ---- the indexes ----------------------------------------------------------------------------- */

static size_t count_of(const struct buf *index)
{
    return index->len / sizeof(struct amhs_entry);
}

static int compare_entries(const void *first, const void *second)
{
    const struct amhs_entry *a = first, *b = second;
    int order = strcmp(a->key, b->key);

    if (!order)
        order = strcmp(a->result, b->result);
    return order ? order : strcmp(a->row, b->row);
}

static void sort_index(struct buf *index)
{
    if (index->len)
        qsort(index->p, count_of(index), sizeof(struct amhs_entry), compare_entries);
}

/* Returns the number of entries before those with this key, or with `inclusive` up to their end. */
static size_t rank(const struct buf *index, const char *key, bool inclusive)
{
    const struct amhs_entry *entries = (const void *)index->p;
    size_t low = 0, high = count_of(index);

    while (low < high) {
        const size_t middle = low + (high - low) / 2;
        const int order = strcmp(entries[middle].key, key);

        if (order < 0 || (inclusive && order == 0))
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

struct amhs_hit amhs_index_find(const struct buf *index, const char *key)
{
    const struct amhs_entry *entries = (const void *)index->p, *last;
    const size_t first = rank(index, key, false);

    if (first == count_of(index) || strcmp(entries[first].key, key) != 0)
        return (struct amhs_hit){NULL};
    last = &entries[rank(index, key, true) - 1];
    return (struct amhs_hit){&entries[first], strcmp(entries[first].result, last->result) != 0};
}

void amhs_tables_conflicts(const struct amhs_tables *tables, amhs_conflict_fn *each, void *ctx)
{
    for (enum amhs_table table = 0; table < AMHS_TABLE_COUNT; table++) {
        const struct amhs_entry *e = (const void *)tables->by_letters[table].p;

        for (size_t i = 1; i < count_of(&tables->by_letters[table]); i++) {
            if (strcmp(e[i - 1].key, e[i].key) == 0 && strcmp(e[i - 1].result, e[i].result) != 0)
                each(ctx, table, e[i - 1].row, e[i].row);
        }
    }
}

struct amhs_tables *amhs_tables_new(void)
{
    struct amhs_tables *tables = calloc(1, sizeof(*tables));

    if (!tables)
        return NULL;
    arena_init(&tables->texts, TABLES_MAX);
    arena_init(&tables->scratch, TABLES_MAX);
    for (size_t i = 0; i < AMHS_TABLE_COUNT; i++) {
        buf_init(&tables->by_letters[i], TABLES_MAX);
        buf_init(&tables->by_address[i], TABLES_MAX);
    }
    return tables;
}

void amhs_tables_seal(struct amhs_tables *tables)
{
    for (size_t i = 0; i < AMHS_TABLE_COUNT; i++) {
        sort_index(&tables->by_letters[i]);
        sort_index(&tables->by_address[i]);
    }
}

void amhs_tables_free(struct amhs_tables **tables)
{
    if (!*tables)
        return;
    for (size_t i = 0; i < AMHS_TABLE_COUNT; i++) {
        buf_free(&(*tables)->by_letters[i]);
        buf_free(&(*tables)->by_address[i]);
    }
    arena_free(&(*tables)->texts);
    arena_free(&(*tables)->scratch);
    free(*tables);
    *tables = NULL;
}
