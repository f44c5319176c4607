/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the numbered entries of mailboxes, and their counters (store/numbered.h). Each ORDER BY in
 * a subquery chooses the index that it is to use, because our sessions shun sorting. */
#include "store/postgresql/read/read.h"

/* clang-format off */
#define NUMBERED "mailbox, delivery_id, {numbered*}"
#define NEWEST_ENTRY(column) "(SELECT " column " FROM ms_entries WHERE mailbox = $1 ORDER BY number DESC LIMIT 1)"
#define OF_MAILBOX " FROM ms_entries WHERE " PG_MAILBOX_AGAIN " = $1"
#define NUMBER_AT(time, way)                                                                       \
    "(SELECT number" OF_MAILBOX " AND created_ms " time " ORDER BY created_ms " way ", number + 0 " way " LIMIT 1)"

/* The parameters of these two are those of select_entries(). */
#define EACH_STATUS "(SELECT wanted FROM generate_series(0, 2) wanted WHERE $6 >> wanted & 1 = 1) s"
#define WITH_THAT_STATUS                                                                           \
    OF_MAILBOX " AND status = wanted AND ($7 = 1 OR parent = 0) AND number + 0 BETWEEN $2 AND $3"  \
    " AND number + 0 BETWEEN " NUMBER_AT(">= $4", "ASC") " AND " NUMBER_AT("<= $5", "DESC")        \
    " ORDER BY number + 0"

/* There is a row for each delivery, or one without. The newest entry counts for the last number,
 * because a copy of the database may lack the counter. */
static const struct pg_scan unnumbered = {{"bi",
    "SELECT c.mailbox, {counter*},"
    " GREATEST(last_number, (SELECT last_number FROM ms_counters WHERE mailbox = ''), " NEWEST_ENTRY("number") "),"
    NEWEST_ENTRY("created_ms") ", (SELECT id FROM deliveries WHERE mailbox = $1 ORDER BY id + 0 DESC LIMIT 1), id"
    " FROM (SELECT) one LEFT JOIN (SELECT * FROM ms_counters" PG_NEWEST("mailbox", "$1") ") c ON TRUE"
    " LEFT JOIN LATERAL (SELECT id FROM deliveries WHERE mailbox = $1 AND id + 0 > COALESCE(last_delivery, 0)"
    "  AND $1 <> ALL (ARRAY(SELECT mailbox FROM ms_entries WHERE delivery_id = id))"
    "  ORDER BY id + 0 LIMIT $2) d ON TRUE ORDER BY d.id"}};
static const struct pg_scan selected = {{"biiiiiii",
    "SELECT e.* FROM " EACH_STATUS ", LATERAL (SELECT " NUMBERED WITH_THAT_STATUS " LIMIT $8) e"
    " ORDER BY number LIMIT $8"}};
static const struct pg_scan counted = {{"biiiiii",
    "SELECT wanted::BIGINT, span.* FROM " EACH_STATUS ", LATERAL (SELECT COUNT(*), MIN(number), MAX(number)"
    " FROM (SELECT number" WITH_THAT_STATUS ") e) span"}};
static const struct pg_scan by_numbers = {{"bI",
    "SELECT e.* FROM unnest($2) WITH ORDINALITY u (wanted, n), LATERAL (SELECT " NUMBERED
    " FROM ms_entries WHERE mailbox = $1 AND number = wanted OFFSET 0) e ORDER BY n"}};
/* The first name may be empty, so a page begins at a name: the one before with a zero appended. */
static const struct pg_scan counters = {{"ib",
    "SELECT mailbox, {counter*}, mailbox || decode('00', 'hex') FROM ms_counters WHERE mailbox >= $2"
    " ORDER BY 1 LIMIT $1"}, .keys = 1, .page_max = 1000};
/* clang-format on */

int pg_find_unnumbered(struct engine *engine, struct slice mailbox, struct store_unnumbered *out)
{
    struct pg_cursor c =
        pg_cursor(engine, &unnumbered, PG_VALUES({.b = mailbox}, {STORE_NUMBERING_BATCH}));

    while (out->count < STORE_NUMBERING_BATCH &&
           pg_next_record(&c, &record_counter, &out->counter)) {
        out->counter.last_number = pg_int(&c.row);
        out->newest_ms = pg_int(&c.row);
        out->through = pg_int(&c.row);
        out->ids[out->count] = pg_int(&c.row);
        if (out->ids[out->count])
            out->count++;
    }
    return pg_end(&c);
}

static struct pg_cursor select_entries(struct engine *engine, const struct pg_scan *statement,
                                       const struct store_selection *s)
{
    return pg_cursor(engine, statement,
                     PG_VALUES({.b = s->mailbox}, {s->first}, {s->last}, {s->since_ms},
                               {s->until_ms}, {s->statuses}, {s->with_children}, {s->limit}));
}

int pg_scan_numbered(struct engine *engine, struct scan *s)
{
    if (s->kind == SCAN_COUNTERS)
        return pg_deliver_rows(pg_cursor(engine, &counters, PG_VALUES({.b = SLICE_LIT("")})), s);
    if (s->kind == SCAN_SELECTED)
        return pg_deliver_rows(select_entries(engine, &selected, s->selection), s);
    return pg_deliver_rows(
        pg_cursor_for_keys(engine, &by_numbers, PG_VALUES({.b = s->name}), s->count), s);
}

int pg_count_numbered(struct engine *engine, const struct store_selection *selection,
                      struct store_span *out)
{
    struct pg_cursor c = select_entries(engine, &counted, selection);

    while (pg_next(&c)) {
        struct store_span *span = &out[(uint64_t)pg_int(&c.row) % STORE_STATUSES];

        span->count = pg_int(&c.row);
        span->lowest = pg_int(&c.row);
        span->highest = pg_int(&c.row);
    }
    return pg_end(&c);
}
