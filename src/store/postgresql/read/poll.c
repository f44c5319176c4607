/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the state of the cluster (struct store_poll): its nodes, queues and incoming associations
 * (calls), the version of the configuration, and the database's clock. That is a single statement,
 * so that it shows one moment. */
#include "store/postgresql/read/read.h"

/* All rows have one form: their kind, three texts, and numbers. */
enum kind { NODE, QUEUE, CALL, WHOLE };
enum { TEXTS = 3 };

/* clang-format off */

/* The statement jumps from key to key, the last first, and so meets no dead versions of rows
 * (sql/dead_rows.h). */
#define NEWEST_QUEUE(condition) " FROM queues WHERE " condition " ORDER BY dn DESC LIMIT 1"

const struct pg_statement pg_poll_cluster = {"i",
    "WITH RECURSIVE n AS ((SELECT *" PG_NEWEST_NODE("TRUE") ")"
    "  UNION ALL SELECT next.* FROM n, LATERAL (SELECT *" PG_NEWEST_NODE("epoch < n.epoch") ") next),"
    " q AS ((SELECT *" NEWEST_QUEUE("TRUE") ")"
    "  UNION ALL SELECT next.* FROM q, LATERAL (SELECT *" NEWEST_QUEUE("dn < q.dn") ") next)"
    " (SELECT 0, name, json, addresses, epoch, " PG_SESSION ", beat, dead, speaks, directory, flags"
    "  FROM n ORDER BY epoch)"
    " UNION ALL (SELECT 1, dn, json, '', id, home, moves, activation, open_retry, length, 0"
    "  FROM q ORDER BY dn)"
    " UNION ALL (SELECT 2, queue, '', '', id, 0, 0, 0, 0, 0, 0 FROM calls ORDER BY id)"
    " UNION ALL SELECT 3, '', '', '', value,"
    "  (EXTRACT(EPOCH FROM clock_timestamp()) * 1000)::BIGINT, (SELECT MAX(seq) FROM events),"
    "  (SELECT COUNT(*)" PG_OUR_REQUESTS "), 0, 0, 0 FROM meta WHERE name = 'directory'"};

/* clang-format on */

static struct store_node node_of(struct pg_row *row, const struct slice *texts)
{
    struct store_node node = {.name = texts[0], .state = {.json = texts[1], .addresses = texts[2]}};

    node.epoch = pg_int(row);
    node.session = pg_int(row);
    node.heartbeat = pg_int(row);
    node.dead = pg_int(row);
    node.speaks = (int)pg_int(row);
    node.state.directory = pg_int(row);
    node.state.flags = (int)pg_int(row);
    return node;
}

static struct store_queue queue_of(struct pg_row *row, const struct slice *texts)
{
    struct store_queue queue = {.dn = texts[0], .state.json = texts[1]};

    queue.id = pg_int(row);
    queue.home = pg_int(row);
    queue.moves = pg_int(row);
    queue.state.activation = (int)pg_int(row);
    queue.state.open_retry = pg_int(row);
    queue.state.length = pg_int(row);
    return queue;
}

int pg_poll_of(const PGresult *rows, struct arena *arena, struct store_poll *out)
{
    const int count = PQntuples(rows);
    struct store_node *nodes = arena_array(arena, (size_t)count, sizeof(*nodes));
    struct store_queue *queues = arena_array(arena, (size_t)count, sizeof(*queues));
    struct store_call *calls = arena_array(arena, (size_t)count, sizeof(*calls));

    if (!nodes || !queues || !calls)
        return X4_ENOMEM;
    *out = (struct store_poll){.nodes = nodes, .queues = queues, .calls = calls};
    for (int i = 0; i < count; i++) {
        struct pg_row row = {rows, i};
        const enum kind kind = (enum kind)pg_int(&row);
        struct slice texts[TEXTS];

        for (int t = 0; t < TEXTS; t++) {
            texts[t] = arena_dup(arena, pg_octets(&row));
            if (!slice_present(texts[t]))
                return X4_ENOMEM;
        }
        switch (kind) {
        case NODE: nodes[out->node_count++] = node_of(&row, texts); break;
        case QUEUE: queues[out->queue_count++] = queue_of(&row, texts); break;
        case CALL: calls[out->call_count++] = (struct store_call){pg_int(&row), texts[0]}; break;
        case WHOLE:
            out->directory = pg_int(&row);
            out->clock_ms = pg_int(&row);
            out->last_event = pg_int(&row);
            out->has_requests = pg_int(&row);
            break;
        }
    }
    return X4_OK;
}

int pg_poll_now(struct engine *engine, struct arena *arena, struct store_poll *out)
{
    PGresult *rows;
    int rc = pg_read(engine, &pg_poll_cluster, PG_VALUES({engine->epoch}), &rows);

    if (!rc)
        rc = pg_poll_of(rows, arena, out);
    PQclear(rows);
    return rc;
}
