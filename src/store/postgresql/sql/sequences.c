/* SPDX-License-Identifier: Apache-2.0 */
/* Raises PostgreSQL sequences that are behind the numbers in use. No sequence can be trusted,
 * because logical replication does not copy them and operators set them by hand. It also finds the
 * value above which the counters for the ids of mailbox entries must go on. */
#include "store/postgresql/sql/schema.h"

/* clang-format off */

/* The highest number in use, if it is beyond the sequence's last. */
#define BEYOND(table, column, more)                                                                \
    "(SELECT MAX(" column ") FROM " table " WHERE " column " > last" more ")"

/* Only nodes of release 0.2 draw content numbers from the sequence of "loose", and they overwrite
 * any chunks that have the number drawn. Our own content numbers begin at 2^32, so that sequence
 * must also stay below that. Adding 4096 skips the numbers that other nodes have drawn and not yet
 * committed. */
static const struct pg_statement repair = {"",
    "WITH s AS MATERIALIZED (SELECT owner, sequence,"
    "  CASE WHEN has_sequence_privilege(sequence, 'UPDATE')"
    "   AND has_sequence_privilege(sequence, 'SELECT, USAGE')"
    "   THEN COALESCE(pg_sequence_last_value(sequence), 0) END AS last"
    "  FROM (VALUES ('track', 'id'), ('events_new', 'id'), ('doomed', 'id'), ('loose', 'content'))"
    "  drawn (owner, number), pg_get_serial_sequence(owner, number) sequence),"
    " behind AS MATERIALIZED (SELECT sequence, CASE"
    "  WHEN owner = 'track' THEN " BEYOND("track", "id", "")
    "  WHEN owner = 'events_new' THEN " BEYOND("events_new", "id", "")
    "  WHEN owner = 'doomed' THEN " BEYOND("doomed", "id", "")
    "  WHEN last < 4294967296 THEN " BEYOND("chunks", "content", " AND content < 4294967296")
    "  ELSE (SELECT COALESCE(MAX(content), 0) FROM chunks WHERE content < 4294967296) END AS used"
    "  FROM s WHERE last IS NOT NULL)"
    " SELECT COUNT(setval(sequence, used + 4096)) FROM behind"};

/* clang-format on */

/* Finds the value above which all counters of deliveries must go on. The low 12 bits of a
 * delivery's id name its counter, and ids beyond the limit in this statement come from no counter.
 * The epoch counts too: if the database was copied from an SQLite store, deliveries that were
 * deleted there may have had any id below the epoch. */
static const struct pg_statement count_of_deliveries = {
    "", "SELECT GREATEST(MAX(id) >> 12, (SELECT LEAST(value, 2000000000) << 20 FROM meta"
        " WHERE name = 'epoch')) FROM deliveries WHERE id < 9000000000000000000"};

int pg_repair_sequences(struct pg_connection *conn, int64_t *counter_floor)
{
    pg_send_once(conn, PG_ADVISORY_LOCK("'sequences'"));
    pg_send(conn, &repair, NULL);
    return counter_floor ? pg_run_int(conn, &count_of_deliveries, NULL, counter_floor)
                         : pg_commit(conn, NULL);
}

/* The message names the index, whatever the server's language. */
bool pg_drew_used_number(const struct pg_connection *conn)
{
    return strstr(conn->text, "track_pkey") || strstr(conn->text, "events_new_pkey") ||
           strstr(conn->text, "doomed_pkey");
}
