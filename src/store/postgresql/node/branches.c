/* SPDX-License-Identifier: Apache-2.0 */
/* Starts branches, and decides whether commits may have been lost before a branch (branches.h). */
#include "store/postgresql/node/branches.h"

#include "base/units.h"
#include "os/clock/clock.h"
#include "store/postgresql/node/node.h"
#include "store/postgresql/sql/completeness.h"

enum {
    /* A failover within this time is taken to be automatic. After a longer outage, an operator may
     * have let the old primary continue without its synchronous standby. */
    FAILOVER_MS = MINUTE_MS,
    /* Stopped nodes are assumed to have stayed stopped during a switch that takes this long. */
    PLANNED_SWITCH_MS = 15 * MINUTE_MS,
};

#define META(name) "(SELECT value FROM meta WHERE name = '" name "')"
#define OR_REPLACE " ON CONFLICT (name) DO UPDATE SET value = excluded.value"

struct pg_lineage pg_known_lineage(struct engine_pg *e)
{
    struct pg_lineage lineage;

    pthread_mutex_lock(&e->exchange.lock);
    lineage = e->exchange.lineage;
    pthread_mutex_unlock(&e->exchange.lock);
    return lineage;
}

/* ---- noticing a change ----------------------------------------------------------------------- */

enum change { UNCHANGED, HARMLESS, PROMOTED, COPIED, SET_BACK };

struct database_state {
    int64_t first_branch, latest_branch;
    int64_t recorded_timeline, recorded_system;
    int64_t is_copied;
    /* The remaining members are 0 if the server refuses to report them. */
    int64_t timeline, system;
    /* Known from a promotion until the server restarts: the age of the last replayed commit, and
     * whether this server was already running when the primary made that commit. */
    int64_t replayed_age_ms, was_following;
};

/* Managed services revoke some of these functions, or let them fail. The blocks catch such errors,
 * which would otherwise be reported as a fault of the database. */
static int read_server(struct pg_connection *conn, struct database_state *s)
{
    /* clang-format off */
#define TRY(setting, values)                                                                       \
    " BEGIN PERFORM set_config('" setting "', ARRAY[" values "]::TEXT, TRUE);"                     \
    " EXCEPTION WHEN OTHERS THEN PERFORM set_config('" setting "', '{}', TRUE); END;"
    static const char probe[] = "DO $$BEGIN"
        TRY("x400.server", "('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::BIT(32)::BIGINT,"
            " (pg_control_system()).system_identifier")
        TRY("x400.replay", "(EXTRACT(EPOCH FROM now() - pg_last_xact_replay_timestamp()) * 1000)::BIGINT,"
            " (pg_postmaster_start_time() < pg_last_xact_replay_timestamp())::INTEGER")
        " END$$";
    static const struct pg_statement fetch = {"",
        "SELECT server[1], server[2], replay[1], replay[2] FROM (SELECT"
        " current_setting('x400.server')::BIGINT[], current_setting('x400.replay')::BIGINT[]) s (server, replay)"};
    /* clang-format on */

    pg_send_once(conn, probe);
    return pg_run_ints(conn, &fetch, NULL,
                       PG_INTO(&s->timeline, &s->system, &s->replayed_age_ms, &s->was_following));
}

static int read_state(struct pg_connection *conn, struct database_state *s)
{
    /* clang-format off */
    static const struct pg_statement ask = {"",
        "SELECT MIN(id), MAX(id), " META("timeline") ", " META("system") ", " PG_IS_COPIED ","
        " has_language_privilege('plpgsql', 'USAGE') FROM " PG_BRANCHES};
    /* clang-format on */
    int64_t can_probe;
    const int rc = pg_run_ints(conn, &ask, NULL,
                               PG_INTO(&s->first_branch, &s->latest_branch, &s->recorded_timeline,
                                       &s->recorded_system, &s->is_copied, &can_probe));

    return rc || !can_probe ? rc : read_server(conn, s);
}

static enum change change_of(const struct database_state *s)
{
    if (!s->latest_branch)
        return HARMLESS;
    if (s->recorded_timeline == PG_TIMELINE_SET_BACK)
        return SET_BACK;
    if (s->is_copied)
        return COPIED;
    if (s->system != s->recorded_system) /* by pg_upgrade, or a change of our privileges */
        return HARMLESS;
    return s->timeline == s->recorded_timeline ? UNCHANGED : PROMOTED;
}

/* ---- weighing the evidence ------------------------------------------------------------------- */

/* The result of comparing the database with the run of this node. */
struct evidence {
    int64_t has_our_commits;
    int64_t is_our_row_alive;
    int64_t running_nodes;
    int64_t has_new_loss;
    int64_t complete_ms; /* The database has all commits up to this time. */
    bool confirms_this_node, confirms_all_nodes;
};

static int read_evidence(struct pg_connection *conn, const struct pg_node_run *run,
                         struct evidence *out)
{
    /* clang-format off */
    static const struct pg_statement ask = {"iii",
        "SELECT bool_or(epoch = $1 AND beat >= $2), bool_or(epoch = $1 AND dead = 0),"
        " COUNT(*) FILTER (WHERE dead = 0),"
        " " PG_HAS_UNREPORTED_LOSS ", " PG_LAST_RECORD_BEFORE("$3") " FROM nodes"};
    /* clang-format on */
    const struct pg_history *h = &run->history;
    const struct pg_sample last = h->samples[h->count ? h->count - 1 : 0];
    const int64_t now_ms = clock_wall_ms();
    const int rc = pg_run_ints(conn, &ask, PG_VALUES({h->epoch}, {last.heartbeat}, {now_ms}),
                               PG_INTO(&out->has_our_commits, &out->is_our_row_alive,
                                       &out->running_nodes, &out->has_new_loss, &out->complete_ms));

    if (rc || !out->has_our_commits)
        return rc;
    if (last.wall_ms > out->complete_ms && last.wall_ms < now_ms)
        out->complete_ms = last.wall_ms;
    if (!out->is_our_row_alive)
        return X4_OK;
    out->confirms_this_node = run->is_complete || run->was_synchronous;
    out->confirms_all_nodes = run->was_synchronous && now_ms - last.wall_ms < FAILOVER_MS;
    return X4_OK;
}

/* The last replayed commit is more recent than the last record of an idle site. After several
 * promotions, however, that commit may have been made after the loss. */
static void add_replay_time(const struct database_state *s, struct evidence *evidence)
{
    const int64_t replayed_ms = clock_wall_ms() - s->replayed_age_ms;
    const bool is_single_promotion =
        change_of(s) == PROMOTED && s->timeline == s->recorded_timeline + 1;

    if (is_single_promotion && s->replayed_age_ms > 0 && replayed_ms > evidence->complete_ms)
        evidence->complete_ms = replayed_ms;
}

static bool needs_confirmations(enum change change, const struct evidence *evidence)
{
    if (change == HARMLESS || evidence->confirms_all_nodes)
        return false;
    if (change == COPIED && evidence->has_new_loss) /* x400-backup has recorded the loss. */
        return false;
    return evidence->running_nodes > (evidence->confirms_this_node ? 1 : 0);
}

/* Returns true if a node may have started after the last commit that the database has. The
 * database then has no row for that run, and may not know the node at all, so no node can confirm
 * its commits. */
static bool may_lack_whole_run(const struct database_state *s, const struct evidence *evidence)
{
    const bool is_prompt = clock_wall_ms() - evidence->complete_ms < PLANNED_SWITCH_MS;

    if (change_of(s) != PROMOTED)
        return change_of(s) == SET_BACK;
    if (evidence->running_nodes)
        return !is_prompt;
    return !is_prompt || !s->was_following;
}

/* ---- confirmations --------------------------------------------------------------------------- */

/* Each running node gets a row "unconfirmed EPOCH" with its heartbeat. The epoch 0 stands for runs
 * that the database does not know. */
static void send_unconfirmed(struct pg_connection *conn, int64_t since_ms, bool lacks_run)
{
    static const struct pg_statement since = {
        "i", "INSERT INTO meta VALUES ('unconfirmed since', $1) ON CONFLICT DO NOTHING"};
    static const struct pg_statement nodes = {
        "i", "INSERT INTO meta SELECT 'unconfirmed ' || epoch, beat FROM nodes WHERE dead = 0"
             " UNION ALL SELECT 'unconfirmed 0', 0 WHERE $1 = 1" OR_REPLACE};

    pg_send(conn, &since, PG_VALUES({since_ms}));
    pg_send(conn, &nodes, PG_VALUES({lacks_run}));
}

static void send_confirmation(struct pg_connection *conn, const struct pg_node_run *run,
                              const struct evidence *evidence)
{
    static const struct pg_statement one = {"i",
                                            "DELETE FROM meta WHERE name = 'unconfirmed ' || $1"};

    if (evidence->confirms_all_nodes)
        pg_send_once(conn, "DELETE FROM meta WHERE name ~ '^unconfirmed [1-9]'");
    else if (evidence->confirms_this_node)
        pg_send(conn, &one, PG_VALUES({run->history.epoch}));
}

void pg_send_end_of_confirmations(struct pg_connection *conn)
{
    pg_send_once(conn, "DELETE FROM meta WHERE name ~ '^unconfirmed '");
}

/* A heartbeat that has advanced also counts as a confirmation, because a node cannot commit if its
 * earlier commits are missing. Returns X4_EAGAIN while confirmations are outstanding. */
static int review_unconfirmed(struct pg_connection *conn)
{
    /* clang-format off */
    static const struct pg_statement ask = {"",
        "SELECT COUNT(*), bool_or(dead IS DISTINCT FROM 0), " META("unconfirmed since") " IS NOT NULL,"
        " " META("unconfirmed since") ", " PG_LATEST_BRANCH
        " FROM meta m LEFT JOIN nodes ON m.name = 'unconfirmed ' || epoch"
        " WHERE m.name ~ '^unconfirmed [0-9]' AND (beat > value) IS NOT TRUE"};
    /* clang-format on */
    int64_t outstanding, has_dead_node, is_waiting, since_ms, branch;
    const int rc = pg_run_ints(
        conn, &ask, NULL, PG_INTO(&outstanding, &has_dead_node, &is_waiting, &since_ms, &branch));

    if (rc || !is_waiting)
        return rc;
    if (has_dead_node)
        return pg_record_possible_loss(conn, since_ms, branch);
    if (outstanding)
        return X4_EAGAIN;
    pg_send_end_of_confirmations(conn);
    return pg_commit(conn, NULL);
}

void pg_review_unconfirmed(struct engine_pg *e, struct pg_connection *conn)
{
    if (atomic_exchange(&e->awaits_confirmations, false) && review_unconfirmed(conn))
        e->awaits_confirmations = true;
}

/* ---- starting a branch ----------------------------------------------------------------------- */

/* A copy is left alone, because its numbers are skipped when it is marked as the original. A
 * database that was set back must also pass the numbers that were skipped on the abandoned branch.
 */
static void send_skip_of_numbers(struct pg_connection *conn, enum change change)
{
    if (change == COPIED)
        return;
    pg_skip_numbers(conn);
    if (change == SET_BACK)
        pg_send_once(
            conn, "UPDATE ms_counters SET last_number = LEAST(2147483647, last_number + 20000000)");
}

/* Sends the statements that start a branch. Their commit fails with X4_ESTALE if another node was
 * first. Sequence numbers are skipped without waiting for the confirmations, because new mail can
 * arrive in the meantime. */
static void send_new_branch(struct pg_connection *conn, const struct database_state *s,
                            const struct evidence *evidence, int64_t known_branch)
{
    /* clang-format off */
    static const struct pg_statement expect = {"i",
        "SELECT" PG_UNLESS(PG_LATEST_BRANCH " <> $1", PG_ESTALE, "modified concurrently: branch", "$1")};
    static const struct pg_statement add = {"iiiii",
        "WITH new (id) AS (SELECT GREATEST($1, $2 + 1, " PG_LATEST_BRANCH " + 1))"
        " INSERT INTO meta SELECT 'branch ' || id, " META("epoch") " FROM new"
        " UNION ALL VALUES ('timeline', $3), ('system', $4)"
        " UNION ALL SELECT 'recovered', id FROM new WHERE $5 = 1" OR_REPLACE};
    /* clang-format on */
    const enum change change = change_of(s);
    const bool is_recovery = change == COPIED || change == SET_BACK;
    const bool lacks_run = may_lack_whole_run(s, evidence);
    const bool is_in_doubt = lacks_run || needs_confirmations(change, evidence);

    if (is_in_doubt)
        send_skip_of_numbers(conn, change);
    pg_lock_schema(conn);
    pg_send(conn, &expect, PG_VALUES({s->latest_branch}));
    pg_send(
        conn, &add,
        PG_VALUES({clock_wall_ms()}, {known_branch}, {s->timeline}, {s->system}, {is_recovery}));
    if (is_in_doubt)
        send_unconfirmed(conn, evidence->complete_ms, lacks_run);
}

static int try_to_follow(struct engine_pg *e, struct pg_connection *conn,
                         const struct pg_node_run *run)
{
    static const struct pg_statement get_latest = {"", "SELECT " PG_LATEST_BRANCH};
    const struct pg_lineage known = pg_known_lineage(e);
    struct database_state s = {0};
    struct evidence evidence = {0};
    int64_t latest;
    int rc = read_state(conn, &s);

    if (rc || (change_of(&s) == UNCHANGED && s.latest_branch == known.latest))
        return rc;
    /* The tables of a copy may be missing or incomplete, and must then be left alone. */
    if (s.is_copied)
        rc = pg_prepare_schema(conn, &pg_schema);
    if (!rc)
        rc = read_evidence(conn, run, &evidence);
    add_replay_time(&s, &evidence);
    if (rc)
        return rc;
    if (change_of(&s) != UNCHANGED)
        send_new_branch(conn, &s, &evidence, known.latest);
    send_confirmation(conn, run, &evidence);
    rc = pg_run_durably(conn, &get_latest, NULL, &latest);
    if (rc)
        return rc;
    pthread_mutex_lock(&e->exchange.lock);
    e->exchange.lineage.first = s.first_branch ? s.first_branch : latest;
    e->exchange.lineage.latest = latest;
    pthread_mutex_unlock(&e->exchange.lock);
    return X4_OK;
}

int pg_follow_branch(struct engine_pg *e, struct pg_connection *conn, const struct pg_node_run *run)
{
    int rc;

    do
        rc = try_to_follow(e, conn, run);
    while (rc == X4_ESTALE);
    e->awaits_confirmations = true;
    return rc;
}
