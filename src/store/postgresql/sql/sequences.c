/* SPDX-License-Identifier: Apache-2.0 */
/* Raises PostgreSQL sequences that are behind the numbers in use. No sequence can be trusted,
 * because logical replication does not copy them and operators set them by hand. It also finds the
 * value above which the counters for the ids of mailbox entries must go on, and raises
 * those for their sequence numbers when the database has been set back. */
#include "store/postgresql/sql/schema.h"

/* clang-format off */

/* The highest number in use, if it is beyond the sequence's last. */
#define BEYOND(table, column) "(SELECT MAX(" column ") FROM " table " WHERE " column " > last)"

/* Adding 4096 skips the numbers that other nodes have drawn and not yet committed. */
static const struct pg_statement repair = {"",
    "WITH s AS MATERIALIZED (SELECT owner, sequence,"
    "  CASE WHEN has_sequence_privilege(sequence, 'UPDATE')"
    "   AND has_sequence_privilege(sequence, 'SELECT, USAGE')"
    "   THEN COALESCE(pg_sequence_last_value(sequence), 0) END AS last"
    "  FROM (VALUES ('track', 'id'), ('events_new', 'id'), ('doomed', 'id'))"
    "  drawn (owner, number), pg_get_serial_sequence(owner, number) sequence),"
    " behind AS MATERIALIZED (SELECT sequence, CASE"
    "  WHEN owner = 'track' THEN " BEYOND("track", "id")
    "  WHEN owner = 'events_new' THEN " BEYOND("events_new", "id")
    "  ELSE " BEYOND("doomed", "id") " END AS used"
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
bool pg_is_sequence_collision(const struct pg_connection *conn)
{
    return strstr(conn->text, "track_pkey") || strstr(conn->text, "events_new_pkey") ||
           strstr(conn->text, "doomed_pkey");
}

/* All mailboxes are searched from their beginning, because a copy may lack entries. Nodes that
 * start together wait for each other at the floor (store/numbered.h). */
void pg_skip_numbers(struct pg_connection *conn)
{
    /* clang-format off */
    pg_send_once(conn, "SELECT set_config('lock_timeout', '8s', TRUE)");
    pg_send_once(conn, "INSERT INTO ms_counters VALUES ('') ON CONFLICT (mailbox) DO UPDATE SET last_delivery = 0");
    pg_send_once(conn, "UPDATE ms_counters SET version = version + 1, last_delivery = 0,"
        " last_number = LEAST(2147483647, last_number + "
        SQL_NUMBERS_SKIPPED("EXTRACT(EPOCH FROM now())::BIGINT * 1000") ")");
    /* clang-format on */
}

int pg_skip_numbers_if(struct pg_connection *conn, const struct pg_statement *question,
                       const union pg_value *values)
{
    int64_t is_needed;
    const int rc = pg_run_int(conn, question, values, &is_needed);

    if (!rc && is_needed)
        pg_skip_numbers(conn);
    return rc;
}
