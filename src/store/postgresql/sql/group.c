/* SPDX-License-Identifier: Apache-2.0 */
/* Batches the rows that a group of transactions writes into few statements, and sends them
 * (group.h). Rows that depend on each other must keep their order, and go into successive rounds of
 * statements if need be. To find them, a hash table remembers where the last row with each key
 * stands. */
#include "store/postgresql/sql/group.h"

#include "base/hash.h"

#include <ctype.h>
#include <stdlib.h>

enum { KEYS_MAX = 2, OCTETS_MAX = 4 * TXN_OCTETS_MAX };

struct row {
    uint64_t place;
    size_t order;
    size_t at; /* its first value */
};

/* ---- collecting ------------------------------------------------------------------------------ */

static void next_round(struct pg_group *group)
{
    group->round++;
    group->marked = 0;
}

void pg_group_clear(struct pg_group *group)
{
    buf_free(&group->rows);
    buf_init(&group->rows, OCTETS_MAX);
    buf_free(&group->values);
    buf_init(&group->values, OCTETS_MAX);
    next_round(group);
}

static uint64_t place_of(const struct pg_group *group, enum pg_statement_id id)
{
    return group->round * STMT_COUNT + id;
}

uint64_t pg_hash(int kind, struct slice s)
{
    return hash_octets(HASH_START * (uint64_t)kind, s);
}

/* A collision of two keys only costs a further round. */
static uint64_t key_of(char letter, const union pg_value *value)
{
    const int kind = tolower(letter);

    return pg_hash(kind, strchr("oids", kind) ? slice_make(&value->i, sizeof(value->i)) : value->b);
}

/* Finds the key's mark, or else a free one. Marks of earlier rounds count as free. */
static struct pg_mark *find_mark(struct pg_group *group, uint64_t key)
{
    size_t at = key % PG_MARKS;

    while (group->marks[at].place / STMT_COUNT == group->round && group->marks[at].key != key)
        at = (at + 1) % PG_MARKS;
    return &group->marks[at];
}

static uint64_t find_place(struct pg_group *group, enum pg_statement_id id,
                           const union pg_value *values)
{
    const char *letters = pg_write_statements[id].keys;
    uint64_t keys[KEYS_MAX];
    uint64_t place = place_of(group, id);
    bool fits = letters && group->marked < PG_MARKS / 2;
    unsigned count = 0;

    if (id <= STMT_LOCK_COUNTERS) /* before all rounds */
        return id;
    for (; letters && count < KEYS_MAX && letters[count]; count++) {
        uint64_t last;

        keys[count] = key_of(letters[count], &values[count]);
        last = find_mark(group, keys[count])->place;
        fits = fits && (isupper(letters[count]) ? last < place : last <= place);
    }
    if (!fits)
        next_round(group);
    place = place_of(group, id);
    for (unsigned i = 0; i < count; i++)
        *find_mark(group, keys[i]) = (struct pg_mark){keys[i], place};
    group->marked += count;
    if (!letters)
        next_round(group);
    return place;
}

size_t pg_group_add(struct pg_group *group, enum pg_statement_id id, const union pg_value *values,
                    const void *record)
{
    const struct pg_statement *statement = &pg_write_statements[id].statement;
    const struct row row = {.place = find_place(group, id, values),
                            .order = group->rows.len,
                            .at = group->values.len / sizeof(*values)};
    union pg_value columns[PG_VALUES_MAX];
    char types[PG_VALUES_MAX + 1];
    const size_t count =
        record ? pg_values_of(statement->records[statement->records[1] != NULL], record, columns)
               : 0;

    buf_append(&group->rows, &row, sizeof(row));
    buf_append(&group->values, values,
               (pg_parameter_types(statement, types) - count) * sizeof(*values));
    buf_append(&group->values, columns, count * sizeof(*columns));
    return row.at;
}

union pg_value *pg_group_values(const struct pg_group *group, size_t at)
{
    return group->values.error ? NULL : (union pg_value *)(void *)group->values.p + at;
}

/* ---- sending --------------------------------------------------------------------------------- */

static int by_place(const void *left, const void *right)
{
    const struct row *a = left;
    const struct row *b = right;

    if (a->place != b->place)
        return a->place < b->place ? -1 : 1;
    return (a->order > b->order) - (a->order < b->order);
}

static int send_arrays(struct pg_connection *conn, const struct pg_statement *statement,
                       const union pg_value *values, const struct row *rows, size_t count)
{
    char types[PG_VALUES_MAX + 1];
    const size_t columns = pg_parameter_types(statement, types);
    union pg_value arrays[PG_VALUES_MAX] = {{0}};
    size_t ends[PG_VALUES_MAX + 1] = {0};
    struct buf all;
    int rc;

    buf_init(&all, OCTETS_MAX);
    for (size_t c = 0; c < columns; c++) {
        pg_array_begin(&all, types[c], count);
        for (size_t r = 0; r < count; r++)
            pg_array_add(&all, types[c], values[rows[r].at + c]);
        ends[c + 1] = all.len;
    }
    for (size_t c = 0; c < columns; c++)
        arrays[c].b = slice_sub(buf_view(&all), ends[c], ends[c + 1] - ends[c]);
    rc = all.error;
    if (rc)
        pg_close(conn);
    pg_send(conn, statement, arrays);
    buf_free(&all);
    return rc;
}

int pg_group_send(struct pg_group *group, struct pg_connection *conn)
{
    struct row *rows = (void *)group->rows.p;
    const size_t count = group->rows.len / sizeof(*rows);
    const union pg_value *values = (const void *)group->values.p;
    int rc = group->rows.error ? group->rows.error : group->values.error;

    if (count)
        qsort(rows, count, sizeof(*rows), by_place);
    for (size_t first = 0, end = 1; first < count && !rc; first = end++) {
        const struct pg_write_statement *write =
            &pg_write_statements[rows[first].place % STMT_COUNT];
        const struct pg_statement *statement = &write->statement;
        const size_t most = write->rows_max ? write->rows_max : count;

        if (!isupper(statement->types[0])) {
            pg_send(conn, statement, &values[rows[first].at]);
            continue;
        }
        while (end < count && end - first < most && rows[end].place == rows[first].place)
            end++;
        rc = send_arrays(conn, statement, values, &rows[first], end - first);
    }
    return rc;
}
