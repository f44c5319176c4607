/* SPDX-License-Identifier: Apache-2.0 */
/* The tables of the PostgreSQL engine, and the code that creates them, checks that they are all
 * there, and upgrades them while the nodes are running. It also registers a starting node in them,
 * under a new epoch (the number of that start). */
#include "store/postgresql/sql/schema.h"

#include "store/postgresql/sql/completeness.h"
#include "store/totals.h"

#include <stdio.h>

#define INT    " BIGINT NOT NULL"
#define OCTETS " BYTEA NOT NULL"
#define ZERO   INT " DEFAULT 0"
#define EMPTY  OCTETS " DEFAULT ''"
#define KEY    " BIGINT PRIMARY KEY"
#define DRAWN  " BIGINT GENERATED ALWAYS AS IDENTITY"

/* The tables are those of store/sqlite/sql.c, those for store/shared.h, and these:
 *
 * - chunks: longer contents, by a number of their own, which objects.chunked or loose.content has.
 * - loose: contents that are being received, and by which node.
 * - doomed: contents that have lost an owner; they are removed unless they have another.
 * - events_new: events that have no number yet.
 *
 * Mail is not compressed, because most of it is gone within a second. An index that repeats a key
 * has "id + 0" instead. Otherwise the planner would take either index for the other while the table
 * is empty, and keep that plan. */
static const char *const version_1[] = {
    /* CREATE SCHEMA IF NOT EXISTS would need the right to create a schema even if it exists. */
    "DO $$BEGIN IF " PG_NAMESPACE " IS NULL"
    " THEN EXECUTE format('CREATE SCHEMA %I', " PG_SCHEMA_NAME "); END IF; END$$",
    "CREATE TABLE meta (name TEXT PRIMARY KEY, value" INT ")",
    "INSERT INTO meta VALUES ('schema', 0), ('epoch', 0), ('directory', 0)",
    "CREATE FUNCTION refuse(code INTEGER, why TEXT, id BIGINT) RETURNS BOOLEAN LANGUAGE plpgsql AS"
    " $$BEGIN RAISE '%', concat_ws(' ', why, id)"
    " USING ERRCODE = '" PG_REFUSAL "' || lpad((-code)::TEXT, 3, '0'); END$$",
    "CREATE TABLE objects (id" KEY ", kind" INT ", priority" INT ", arrival_ms" INT
    ", content_len" INT ", chunked BIGINT, chunked_len BIGINT, mts_id" OCTETS ", source" OCTETS
    ", envelope" OCTETS ", content BYTEA) WITH (toast_tuple_target = 8160)",
    "ALTER TABLE objects ALTER envelope SET STORAGE EXTERNAL, ALTER content SET STORAGE EXTERNAL",
    "CREATE INDEX objects_by_content ON objects (chunked) WHERE chunked IS NOT NULL",
    "CREATE TABLE chunks (content" INT ", seq" INT ", data" OCTETS ", PRIMARY KEY (content, seq))",
    "ALTER TABLE chunks ALTER data SET STORAGE EXTERNAL",
    "CREATE TABLE loose (object_id" KEY ", content" DRAWN ", node" INT ")",
    "CREATE TABLE doomed (id" DRAWN " PRIMARY KEY, content" INT ")",
    "CREATE TABLE partials (object_id" KEY ", chunks" INT ", state" OCTETS ", tail" OCTETS ")",
    "ALTER TABLE partials ALTER tail SET STORAGE EXTERNAL",
    "CREATE TABLE frames (object_id" INT ", start" INT ", octets" OCTETS
    ", PRIMARY KEY (object_id, start))",
    "CREATE TABLE items (id" KEY ", object_id" INT ", state" INT ", attempts" INT ", next_ms" INT
    ", expires_ms" INT ", queue" OCTETS ", recipients" OCTETS ", reason" OCTETS ", kind" INT
    ", priority" INT ", arrival_ms" INT ", content_len" INT ", mts_id" OCTETS ", source" OCTETS
    ", rank" INT ")",
    "CREATE INDEX items_by_queue ON items (queue, rank, arrival_ms, (id + 0))",
    "CREATE INDEX items_by_object ON items (object_id)",
    "CREATE TABLE deliveries (id" KEY ", object_id" INT ", mailbox" OCTETS ", delivered_ms" INT
    ", seen" INT ", envelope" OCTETS ")",
    "CREATE INDEX deliveries_by_mailbox ON deliveries (mailbox, (id + 0))",
    "CREATE INDEX deliveries_by_object ON deliveries (object_id)",
    "CREATE TABLE digests (digest BYTEA PRIMARY KEY, until_ms" INT ")",
    "CREATE INDEX digests_by_time ON digests (until_ms)",
    "CREATE TABLE track (id" DRAWN " PRIMARY KEY, time_ms" INT ", mts_id" OCTETS ", action" OCTETS
    ", detail" OCTETS ")",
    "CREATE INDEX track_by_local_id ON track (" PG_LOCAL_ID ", (id + 0))",
    "CREATE TABLE events_new (id" DRAWN " PRIMARY KEY, time_ms" INT ", number" INT ", severity" INT
    ", json" OCTETS ")",
    "CREATE TABLE events (seq" KEY ", time_ms" INT ", number" INT ", severity" INT ", json" OCTETS
    ")",
    "CREATE INDEX events_grave ON events ((seq + 0)) WHERE severity >= 2",
    "CREATE TABLE entries (dn BYTEA PRIMARY KEY, class_name" OCTETS ", json" OCTETS ")",
    "CREATE TABLE notes (topic" OCTETS ", name" OCTETS ", until_ms" INT ", json" OCTETS
    ", PRIMARY KEY (topic, name))",
    "CREATE INDEX notes_by_time ON notes (until_ms)",
    "CREATE TABLE nodes (epoch" INT ", session" ZERO ", beat" ZERO ", dead" ZERO ", speaks" INT
    ", directory" ZERO ", flags" ZERO ", name" OCTETS ", addresses" EMPTY ", json" EMPTY
    ", PRIMARY KEY (epoch, session)) WITH (fillfactor = 20)",
    "CREATE TABLE queues (dn BYTEA PRIMARY KEY, id" INT ", home" ZERO ", moves" ZERO
    ", activation" ZERO ", open_retry" ZERO ", length" ZERO ", json" EMPTY
    ") WITH (fillfactor = 50)",
    "CREATE TABLE calls (id" KEY ", queue" OCTETS ")",
    "CREATE TABLE orders (id" KEY ", node" INT ", what" OCTETS ", answer BYTEA)",
    NULL,
};

/* The tables of store/numbered.h. */
static const char *const version_2[] = {
    "CREATE TABLE ms_counters (mailbox BYTEA PRIMARY KEY, last_number" ZERO ", last_delivery" ZERO
    ", version" INT " DEFAULT 1, renamed_in" ZERO ") WITH (fillfactor = 50)",
    "CREATE TABLE ms_entries (mailbox" OCTETS ", delivery_id" INT
    " REFERENCES deliveries ON DELETE CASCADE, number" INT ", object_id" INT ", parent" INT
    ", type" INT ", status" INT ", created_ms" INT ", summary" OCTETS
    ", PRIMARY KEY (mailbox, number))",
    "CREATE INDEX ms_entries_by_delivery ON ms_entries (delivery_id)",
    "CREATE INDEX ms_entries_by_status ON ms_entries (" PG_MAILBOX_AGAIN ", status, (number + 0))",
    "CREATE INDEX ms_entries_by_time ON ms_entries (" PG_MAILBOX_AGAIN
    ", created_ms, (number + 0))",
    NULL,
};

/* clang-format off */
#define COUNT_AFTER(name, event, rows, sign)                                                       \
    "CREATE TRIGGER " name " AFTER " event " ON deliveries REFERENCING " rows " TABLE AS changed"  \
    " EXECUTE FUNCTION add_to_totals('" sign "')"
/* This needs no lock, because it sees the deliveries and the totals as of the same moment. */
#define CORRECT_TOTALS "INSERT INTO totals SELECT * FROM (" SQL_MISCOUNTS("totals") ") AS miscounts"

/* The table of store/totals.h. Triggers keep it, so that it also follows the changes of nodes that
 * have not noticed the step. A mailbox's totals are the sums of its rows. A transaction adds to a
 * row that no other has locked, or else inserts one. So it never waits and cannot deadlock, and a
 * mailbox has only as many rows as it has had simultaneous writers. */
static const char *const version_3[] = {
    /* In the oldest databases, the key of nodes lacks the session (dead_rows.h). */
    "DO $$BEGIN IF (SELECT indnkeyatts FROM pg_index WHERE indexrelid = to_regclass('nodes_pkey')) = 1"
    " THEN ALTER TABLE nodes DROP CONSTRAINT nodes_pkey, ADD PRIMARY KEY (epoch, session); END IF; END$$",
    "CREATE TABLE totals (mailbox" OCTETS ", entries" INT ", unread" INT ", octets" INT
    ", part UUID DEFAULT gen_random_uuid(), PRIMARY KEY (mailbox, part)) WITH (fillfactor = 50)",
    /* It sets the search path itself, because an operator's session may have another. */
    "CREATE FUNCTION add_to_totals() RETURNS TRIGGER LANGUAGE plpgsql SET search_path = '' AS"
    " $$DECLARE sign BIGINT := TG_ARGV[0]; c RECORD; BEGIN"
    " PERFORM set_config('search_path', quote_ident(TG_TABLE_SCHEMA), TRUE);"
    " IF TG_TABLE_NAME = 'objects' THEN"
    "  INSERT INTO totals SELECT mailbox, 0, 0, NEW.content_len - OLD.content_len"
    "   FROM deliveries WHERE object_id = NEW.id;"
    "  RETURN NULL;"
    " END IF;"
    " FOR c IN SELECT *, (SELECT ctid FROM totals" PG_NEWEST("mailbox", "sums.mailbox")
    "  FOR UPDATE SKIP LOCKED) AS place FROM (" SQL_SUM_BY_MAILBOX(SQL_SHARES("changed")) ") AS sums LOOP"
    "  UPDATE totals SET entries = entries + sign * c.entries, unread = unread + sign * c.unread,"
    "   octets = octets + sign * c.octets WHERE ctid = c.place;"
    "  IF NOT FOUND THEN"
    "   INSERT INTO totals VALUES (c.mailbox, sign * c.entries, sign * c.unread, sign * c.octets);"
    "  END IF;"
    " END LOOP; RETURN NULL; END$$",
    COUNT_AFTER("totals_insert", "INSERT", "NEW", "1"),
    COUNT_AFTER("totals_delete", "DELETE", "OLD", "-1"),
    COUNT_AFTER("totals_update_new", "UPDATE", "NEW", "1"),
    COUNT_AFTER("totals_update_old", "UPDATE", "OLD", "-1"),
    "CREATE TRIGGER totals_resize AFTER UPDATE OF content_len ON objects FOR EACH ROW"
    " WHEN (NEW.content_len <> OLD.content_len) EXECUTE FUNCTION add_to_totals()",
    CORRECT_TOTALS,
    NULL,
};
/* clang-format on */

static const char *const *const steps[] = {version_1, version_2, version_3};
const struct pg_schema pg_schema = {sizeof(steps) / sizeof(steps[0]), steps};

#define VERSION      "(SELECT value FROM meta WHERE name = 'schema')"
#define NEXT_VERSION "UPDATE meta SET value = value + 1 WHERE name = 'schema'"
/* How many statements of the next step have been run. */
#define PROGRESS "COALESCE((SELECT value FROM meta WHERE name = 'step'), 0)"
#define ALL_KNOW_NEXT                                                                              \
    "(" VERSION " = $1 AND NOT EXISTS (SELECT FROM nodes WHERE dead = 0 AND speaks <= $1))"

/* Appends the names that follow these words at the beginning of a statement of the schema. */
static void list_created(const struct pg_schema *schema, int64_t version, const char *words,
                         struct buf *names)
{
    for (int i = 0; i < version; i++) {
        for (const char *const *sql = schema->steps[i]; *sql; sql++) {
            const char *name = *sql + strlen(words);

            if (strncmp(*sql, words, strlen(words)) == 0)
                buf_printf(names, "%s%.*s", names->len ? " " : "", (int)strcspn(name, " ("), name);
        }
    }
}

/* Checks that all tables, keys, indexes, triggers and rights exist. A restore may have broken off,
 * or have been made by another user. A restore makes keys and indexes last, and without a key a
 * duplicate would not be noticed. */
static int check_parts(struct pg_connection *conn, const struct pg_schema *schema, int64_t version)
{
    /* clang-format off */
#define NAMES(list) "string_to_table(encode(" list ", 'escape'), ' ') name"
    static const struct pg_statement find = {"bbbb",
        "SELECT 'table', name || CASE WHEN found IS NULL THEN ' is missing'"
        "  ELSE ' denies ' || use || ' to ' || current_user END"
        " FROM " NAMES("$1") ", to_regclass(name) found, unnest(ARRAY['SELECT', 'INSERT', 'UPDATE', 'DELETE']) use"
        " WHERE has_table_privilege(found, use) IS NOT TRUE"
        " UNION ALL SELECT 'table', name || ' has no primary key' FROM " NAMES("$1") " WHERE NOT EXISTS"
        "  (SELECT FROM pg_index WHERE indrelid = to_regclass(name) AND indisprimary AND indisvalid OFFSET 0)"
        " UNION ALL SELECT 'table', name || ' has no identity column'"
        "  FROM unnest(ARRAY['loose', 'doomed', 'track', 'events_new']) name WHERE NOT EXISTS"
        "  (SELECT FROM pg_attribute WHERE attrelid = to_regclass(name) AND attidentity <> '' OFFSET 0)"
        " UNION ALL SELECT 'index', name || ' is missing or invalid' FROM " NAMES("$2") " WHERE NOT EXISTS"
        "  (SELECT FROM pg_index WHERE indexrelid = to_regclass(name) AND indisvalid OFFSET 0)"
        " UNION ALL SELECT 'trigger', name || ' is missing or disabled' FROM " NAMES("$4") " WHERE NOT EXISTS"
        "  (SELECT FROM pg_trigger WHERE tgrelid IN (to_regclass('deliveries'), to_regclass('objects'))"
        "  AND tgname = name::NAME AND tgenabled = 'O' OFFSET 0)"
        " UNION ALL SELECT 'function', name || ' is missing, or denied to ' || current_user FROM " NAMES("$3")
        "  WHERE has_function_privilege(to_regproc(name), 'EXECUTE') IS NOT TRUE LIMIT 1"};
    /* clang-format on */
    static const char *const kinds[] = {"CREATE TABLE ", "CREATE INDEX ", "CREATE FUNCTION ",
                                        "CREATE TRIGGER "};
    enum { KINDS = sizeof(kinds) / sizeof(kinds[0]), NAMES_MAX = 4096 };
    union pg_value lists[PG_VALUES_MAX] = {{0}};
    struct buf names[KINDS];
    PGresult *rows = NULL;
    int rc = X4_OK;

    for (int i = 0; i < KINDS; i++) {
        buf_init(&names[i], NAMES_MAX);
        list_created(schema, version, kinds[i], &names[i]);
        lists[i].b = buf_view(&names[i]);
        rc = rc ? rc : names[i].error;
    }
    if (!rc)
        rc = pg_run(conn, &find, lists, &rows);
    if (PQntuples(rows)) {
        snprintf(conn->text, sizeof(conn->text), "%s %s.%s", PQgetvalue(rows, 0, 0), conn->schema,
                 PQgetvalue(rows, 0, 1));
        rc = X4_EUNSUPP;
    }
    PQclear(rows);
    for (int i = 0; i < KINDS; i++)
        buf_free(&names[i]);
    return rc;
}

static void note_version(const struct pg_connection *conn, int64_t version)
{
    if (conn->schema_version)
        *conn->schema_version = version;
}

/* As pg_check_schema(), once meta is known to exist. */
static int check_tables(struct pg_connection *conn, const struct pg_schema *schema,
                        int64_t *version)
{
    static const struct pg_statement get = {
        "", "SELECT " VERSION ", " PG_IS_COPIED ", (SELECT COUNT(*) FROM meta"
            " WHERE name IN ('schema', 'epoch', 'directory')) = 3"};
    int64_t is_copied, has_rows;
    int rc = pg_run_ints(conn, &get, NULL, PG_INTO(version, &is_copied, &has_rows));

    if (rc)
        return rc;
    if (!has_rows) {
        snprintf(conn->text, sizeof(conn->text),
                 "the copy is incomplete: rows are missing from table %s.meta", conn->schema);
        return X4_EUNSUPP;
    }
    if (*version <= 0 || *version > schema->version) {
        snprintf(conn->text, sizeof(conn->text),
                 "the database has schema version %lld, but this program supports up to %d",
                 (long long)*version, schema->version);
        return X4_EUNSUPP;
    }
    note_version(conn, *version);
    rc = check_parts(conn, schema, *version);
    return rc || !is_copied ? rc : pg_check_copy(conn);
}

int pg_check_schema(struct pg_connection *conn, const struct pg_schema *schema, int64_t *version)
{
    enum { NOTHING, ONLY_OTHERS, META };
    static const struct pg_statement exists = {
        "", "SELECT CASE WHEN to_regclass(" PG_SCHEMA_NAME " || '.meta') IS NOT NULL THEN 2"
            " WHEN to_regclass(" PG_SCHEMA_NAME " || '.events_new') IS NOT NULL THEN 1 ELSE 0 END"};
    int64_t found;
    const int rc = pg_run_int(conn, &exists, NULL, &found);

    *version = 0;
    if (rc || found == META)
        return rc ? rc : check_tables(conn, schema, version);
    if (found == ONLY_OTHERS)
        return check_parts(conn, schema, 1);
    return pg_fail(conn, X4_ENOTFOUND, "no MTA has used this database yet");
}

void pg_lock_schema(struct pg_connection *conn)
{
    pg_send_once(conn, "SELECT set_config('lock_timeout', '8s', TRUE)");
    pg_send_once(conn, PG_ADVISORY_LOCK("'schema'"));
}

static void send_step(struct pg_connection *conn, const char *const *step)
{
    for (; *step; step++)
        pg_send_once(conn, *step);
    pg_send_once(conn, NEXT_VERSION);
}

/* Converts a database of version 1 in one transaction. No node that could run beside us uses that
 * version. If several nodes start together, all but one find the work done. */
static int convert_version_1(struct pg_connection *conn)
{
    static const struct pg_statement ask = {"", "SELECT " PROGRESS};
    static const struct pg_statement prove = {
        "i", "SELECT" PG_UNLESS(VERSION " <> 1 OR " PROGRESS " <> $1", PG_ESTALE,
                                "cannot upgrade from schema version", "1")};
    int64_t done;
    int rc = pg_run_int(conn, &ask, NULL, &done);
    const char *const *rest = version_2;

    if (rc)
        return rc;
    for (int64_t i = 0; i < done && *rest; i++)
        rest++;
    pg_lock_schema(conn);
    pg_send(conn, &prove, PG_VALUES({done}));
    send_step(conn, rest);
    pg_send_once(conn, "DELETE FROM meta WHERE name = 'step'");
    rc = pg_commit(conn, NULL);
    return rc == X4_ESTALE ? X4_OK : rc;
}

int pg_prepare_schema(struct pg_connection *conn, const struct pg_schema *schema)
{
    int64_t version;
    int rc = pg_check_schema(conn, schema, &version);

    while (!rc && version == 1) {
        rc = convert_version_1(conn);
        if (!rc)
            rc = pg_check_schema(conn, schema, &version);
    }
    return rc;
}

/* A copy may be older than what users have seen. Tables that were never marked have given out no
 * numbers. */
static int skip_numbers_in_copy(struct pg_connection *conn)
{
    static const struct pg_statement ask = {
        "", "SELECT " PG_IS_COPIED " AND EXISTS (SELECT FROM meta WHERE name = 'original')"};

    return pg_skip_numbers_if(conn, &ask, NULL);
}

int pg_adopt_copy(struct pg_connection *conn, const struct pg_schema *schema)
{
    static const struct pg_statement ask = {"", "SELECT " PG_IS_COPIED};
    int64_t is_copied;
    int rc = pg_run_int(conn, &ask, NULL, &is_copied);

    if (rc || !is_copied)
        return rc;
    rc = pg_prepare_schema(conn, schema);
    if (!rc)
        rc = skip_numbers_in_copy(conn);
    return rc ? rc : pg_run(conn, &pg_mark_original, NULL, NULL);
}

/* Writes advice for the operator if the schema is missing and the role may not create it, and
 * otherwise "". We ask before trying to create it, because a refusal ends the connection. */
static void advise_on_schema(struct pg_connection *conn, char *advice, size_t size)
{
    static const struct pg_statement ask = {
        "", "SELECT format('; let its owner run CREATE SCHEMA %I AUTHORIZATION %I',"
            " " PG_SCHEMA_NAME ", current_user) WHERE " PG_NAMESPACE " IS NULL"
            " AND NOT has_database_privilege(current_database(), 'CREATE')"};
    PGresult *rows = NULL;

    (void)pg_run(conn, &ask, NULL, &rows);
    snprintf(advice, size, "%s", PQntuples(rows) ? PQgetvalue(rows, 0, 0) : "");
    PQclear(rows);
}

/* If several nodes start together, all but one fail here, and then find the tables. */
static int create(struct pg_connection *conn, const struct pg_schema *schema, bool for_good)
{
    char why[ENGINE_TEXT], advice[ENGINE_TEXT / 2];
    int64_t version;
    int rc;

    advise_on_schema(conn, advice, sizeof(advice));
    if (!for_good)
        pg_send_once(conn, "BEGIN");
    pg_lock_schema(conn);
    for (int i = 0; i < schema->version; i++)
        send_step(conn, schema->steps[i]);
    if (!for_good)
        pg_send_once(conn, "ROLLBACK");
    rc = pg_commit(conn, NULL);
    memcpy(why, conn->text, sizeof(why));
    if (rc && !for_good) {
        pg_send_once(conn, "ROLLBACK");
        (void)pg_commit(conn, NULL);
    }
    if (!rc && for_good)
        note_version(conn, schema->version);
    if (!rc || pg_check_schema(conn, schema, &version) == X4_OK)
        return X4_OK;
    if (*advice)
        snprintf(conn->text, sizeof(conn->text), "cannot create the tables: %.100s%s", why, advice);
    else
        snprintf(conn->text, sizeof(conn->text), "cannot create the tables: %.200s", why);
    return rc;
}

int pg_try_creating_tables(struct pg_connection *conn, const struct pg_schema *schema)
{
    return create(conn, schema, false);
}

/* clang-format off */
#define AFTER_IDS(table, id)                                                                       \
    "(SELECT (MAX(" id ") >> 32) + 1 FROM " table " WHERE " id " < 2000000000::BIGINT << 32)"
/* clang-format on */

/* An epoch is at least the number of seconds since 2020, so that a restored database does not reuse
 * ids. It is also above all that are in use, whatever the clock and the counter say. */
int pg_join(struct pg_connection *conn, const struct pg_schema *schema, const char *name,
            int64_t *epoch)
{
    /* clang-format off */
    static const struct pg_statement join = {"bi",
        "WITH e AS (UPDATE meta SET value = GREATEST(value + 1,"
        "  (EXTRACT(EPOCH FROM now())::BIGINT - 1577836800) % 2000000000,"
        "  (SELECT MAX(epoch) + 1 FROM nodes), " AFTER_IDS("objects", "id") "," AFTER_IDS("items", "id") ","
        AFTER_IDS("partials", "object_id") "," AFTER_IDS("chunks", "content") ")"
        "  WHERE name = 'epoch' RETURNING value)"
        " INSERT INTO nodes (epoch, name, speaks) SELECT value, $1, $2 FROM e RETURNING epoch,"
        PG_UNLESS(VERSION " > $2", PG_EUNSUPP, "the schema was just upgraded to version", VERSION)};
    /* clang-format on */
    int rc = pg_prepare_schema(conn, schema);

    if (rc == X4_ENOTFOUND)
        rc = create(conn, schema, true);
    else if (!rc)
        rc = skip_numbers_in_copy(conn);
    if (rc)
        return rc;
    pg_lock_schema(conn);
    pg_send(conn, &pg_mark_original, NULL);
    return pg_run_int(conn, &join, PG_VALUES({.b = slice_str(name)}, {schema->version}), epoch);
}

/* Runs one statement of an upgrade: the one with that number in the step from that version. With
 * sql NULL it ends the step. It gives up on a lock sooner than the writers that wait behind it
 * do. The lock of the schema comes last, so that nodes can start during a long statement. */
static int advance(struct pg_connection *conn, int64_t version, int64_t number, const char *sql)
{
    static const struct pg_statement prove = {
        "ii", "SELECT" PG_UNLESS("NOT " ALL_KNOW_NEXT " OR " PROGRESS " <> $2", PG_ESTALE,
                                 "cannot upgrade from schema version", "$1")};
    static const struct pg_statement note = {
        "i", "INSERT INTO meta VALUES ('step', $1) ON CONFLICT (name) DO UPDATE SET value = $1"};

    pg_send_once(conn, "SELECT set_config('lock_timeout', '100ms', TRUE)");
    if (sql)
        pg_send_once(conn, sql);
    pg_send_once(conn, PG_ADVISORY_LOCK("'schema'"));
    pg_send(conn, &prove, PG_VALUES({version}, {number}));
    if (!sql)
        pg_send_once(conn, NEXT_VERSION);
    return pg_run(conn, &note, PG_VALUES({sql ? number + 1 : 0}), NULL);
}

/* Each statement of an upgrade has a transaction of its own. A transaction that kept one table
 * locked while it waited for the next would deadlock with the writers, and stop all nodes at each
 * attempt. */
int pg_upgrade(struct pg_connection *conn, const struct pg_schema *schema)
{
    static const struct pg_statement ask = {"i", "SELECT CASE WHEN " ALL_KNOW_NEXT " THEN " PROGRESS
                                                 " ELSE -1 END"};
    int64_t version = 0;
    int64_t done = -1;
    int rc = pg_check_schema(conn, schema, &version);

    if (!rc && version < schema->version)
        rc = pg_run_int(conn, &ask, PG_VALUES({version}), &done);
    for (int64_t number = 0; !rc && done >= 0; number++) {
        const char *sql = schema->steps[version][number];

        if (number >= done)
            rc = advance(conn, version, number, sql);
        if (!sql)
            break;
    }
    return rc == X4_ESTALE ? X4_OK : rc;
}

/* Deleting the request keeps a second node from making the same correction. */
int pg_recount_if_requested(struct pg_connection *conn)
{
    static const struct pg_statement recount = {
        "", "WITH request AS (DELETE FROM meta WHERE name = 'recount' RETURNING 1) " CORRECT_TOTALS
            " WHERE EXISTS (TABLE request)"};

    if (*conn->schema_version < SQL_SHARED_TOTALS_SCHEMA)
        return X4_OK;
    return pg_run(conn, &recount, NULL, NULL);
}
