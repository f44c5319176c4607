/* SPDX-License-Identifier: Apache-2.0 */
/* Stores and finds the entries of the traffic log. */
#include "prog/x400swim/traffic/traffic.h"

#include "gateway/amhs/editions.h"
#include "gateway/settings/api.h"
#include "gateway/state/expiry_clock.h"
#include "gateway/state/sql.h"
#include "mts/common.h"
#include "mts/report_match.h"

#include <sys/statvfs.h>

/* The octets are the last columns, so that SQLite need not read them for a listing. Only earlier
 * releases use the index traffic_mts_id. */
static const char tables[] = EDITIONS_SCHEMA
    "CREATE TABLE traffic (number INTEGER PRIMARY KEY AUTOINCREMENT, time_ms INT NOT NULL,\n"
    " direction INT NOT NULL, -- 0 to SWIM, 1 to the AMHS\n"
    " address TEXT NOT NULL, message_id TEXT NOT NULL, mts_id TEXT NOT NULL,\n"
    " ipm_id TEXT NOT NULL, originator TEXT NOT NULL, recipients TEXT NOT NULL,\n"
    " priority TEXT NOT NULL, action TEXT NOT NULL, notice TEXT NOT NULL, digest BLOB,\n"
    " missing_octets INT NOT NULL,\n"
    " answers BLOB NOT NULL, amqp BLOB NOT NULL, amhs BLOB NOT NULL);"
    "CREATE INDEX traffic_time ON traffic (time_ms);"
    "CREATE INDEX traffic_digest ON traffic (digest) WHERE digest NOTNULL;"
    "CREATE INDEX traffic_mts_id ON traffic (mts_id) WHERE direction = 1;"
    "CREATE INDEX traffic_ipm_id ON traffic (ipm_id) WHERE direction = 1;"
    "PRAGMA user_version = 2";

static const char message_id_index[] =
    "CREATE INDEX IF NOT EXISTS traffic_message_id ON traffic (message_id)"
    " WHERE direction = 1 AND digest NOTNULL";

#define SUMMARY_COLUMNS                                                                            \
    "number, time_ms, direction, address, message_id, mts_id, ipm_id, originator, priority,"       \
    " recipients, action, notice, missing_octets"
#define SUMMARY_MEMBERS(e)                                                                         \
    SQL_VAR((e)->number), SQL_VAR((e)->time_ms), SQL_VAR((e)->direction), SQL_VAR((e)->address),   \
        SQL_VAR((e)->message_id), SQL_VAR((e)->mts_id), SQL_VAR((e)->ipm_id),                      \
        SQL_VAR((e)->originator), SQL_VAR((e)->priority), SQL_VAR((e)->recipients),                \
        SQL_VAR((e)->action), SQL_VAR((e)->notice), SQL_VAR((e)->missing_octets)
#define ALL_COLUMNS SUMMARY_COLUMNS ", answers, amqp, amhs"
#define ALL_MEMBERS(e)                                                                             \
    SUMMARY_MEMBERS(e), SQL_BLOB((e)->answers), SQL_BLOB((e)->amqp), SQL_BLOB((e)->amhs)

int traffic_create_tables(const struct gateway *g, int found, struct why *why)
{
    const int error = found == TRAFFIC_SCHEMA_VERSION ? X4_OK : state_script(g->state, tables);

    if (!error && state_script(g->state, message_id_index) == X4_OK)
        return X4_OK;
    return why_set(why, X4_EIO, "cannot create the traffic log in %s; the disk may be full",
                   conf_str(&g->node, "state"));
}

/* Deleting blocks the conversions, so each call deletes only about SWEEP_OCTETS. That is still more
 * than the gateway can log in the second between two calls. */
void traffic_delete_expired(const struct gateway *g)
{
    enum { SWEEP_ENTRIES = 5000, SWEEP_OCTETS = 64 * MIB };
    const int64_t keep_ms = STATE_DAYS(conf_int(&g->node, "log-retention"));
    const int64_t before = expiry_clock_now(keep_ms) - keep_ms;

    state_run(g->state,
              SQL("DELETE FROM traffic WHERE number IN (SELECT number FROM"
                  " (SELECT number, sum(size) OVER (ORDER BY number) - size AS earlier FROM"
                  " (SELECT number, length(amqp) + length(amhs) AS size FROM traffic"
                  " WHERE time_ms < ? ORDER BY time_ms LIMIT ?)) WHERE earlier < ?)",
                  SQL_VAR(before), SQL_INT(SWEEP_ENTRIES), SQL_INT(SWEEP_OCTETS)));
}

int traffic_add(struct state *s, const struct traffic_entry *entry, struct slice digest)
{
    return state_run(s, SQL("INSERT INTO traffic (" ALL_COLUMNS ", digest) VALUES"
                            " (nullif(?, 0), ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?,"
                            " nullif(?, x''))",
                            ALL_MEMBERS(entry), SQL_BLOB(digest)));
}

/* An entry is written twice: to the write-ahead log, and from there to the database. */
int traffic_check_room(const struct gateway *g, uint64_t octets, struct why *why)
{
    const char *directory = conf_str(&g->node, "state");
    const uint64_t reserve = (uint64_t)conf_int(&g->node, "minimum-free-disk") * MIB;
    const uint64_t needed = 2 * octets + MIB + reserve;
    struct statvfs disk;

    if (statvfs(directory, &disk) || (uint64_t)disk.f_bavail * disk.f_frsize >= needed)
        return X4_OK;
    why_set(why, X4_EIO,
            "the disk with %s is too full for the traffic log; free some space, or lower "
            "minimum-free-disk",
            directory);
    return why_blame(why, X4_EIO, FAULT_STORAGE);
}

int traffic_get(struct state *s, int64_t number, struct arena *arena, struct traffic_entry *out)
{
    return state_row(s,
                     SQL("SELECT " ALL_COLUMNS " FROM traffic WHERE number = ?", SQL_VAR(number)),
                     arena, SQL_INTO(ALL_MEMBERS(out)));
}

int traffic_find_repeated(struct state *s, struct slice digest, struct arena *arena,
                          struct traffic_entry *out)
{
    return state_row(s,
                     SQL("SELECT " ALL_COLUMNS " FROM traffic WHERE digest = ?", SQL_BLOB(digest)),
                     arena, SQL_INTO(ALL_MEMBERS(out)));
}

int traffic_find_previous(struct state *s, const char *message_id, int64_t before,
                          struct arena *arena, struct traffic_entry *out)
{
    return state_row(s,
                     SQL("SELECT number, amqp FROM traffic WHERE direction = 1 AND digest NOTNULL"
                         " AND message_id = ? AND number < ? ORDER BY number DESC LIMIT 1",
                         SQL_VAR(message_id), SQL_VAR(before)),
                     arena, SQL_INTO(SQL_VAR(out->number), SQL_BLOB(out->amqp)));
}

/* A refused message has empty identifiers, and cannot be a subject. */
static int find_by_ipm_id(struct state *s, const char *ipm_id, struct arena *arena,
                          struct traffic_entry *out)
{
    return state_row(s,
                     SQL("SELECT " SUMMARY_COLUMNS " FROM traffic"
                         " WHERE direction = 1 AND ipm_id = nullif(?, '')",
                         SQL_VAR(ipm_id)),
                     arena, SQL_INTO(SUMMARY_MEMBERS(out)));
}

/* Another MTA may spell the identifier's domain differently, so the printed identifier is no key.
 * Its local part is the gateway's name, a dot and the IPM identifier (mtcu_identifier()). */
static int find_by_mts_id(struct state *s, struct slice mts_id, struct arena *arena,
                          struct traffic_entry *out)
{
    struct mts_identifier id;
    const char *ipm_id;
    int error = mts_identifier_parse(mts_id, arena, &id);

    if (error)
        return error == X4_ENOMEM ? error : X4_ENOTFOUND;
    slice_take_until(&id.local, '.');
    if (!id.local.len)
        return X4_ENOTFOUND;
    ipm_id = arena_str(arena, id.local);
    error = ipm_id ? find_by_ipm_id(s, ipm_id, arena, out) : X4_ENOMEM;
    if (error)
        return error;
    return mts_is_same_message(mts_id, slice_str(out->mts_id)) ? X4_OK : X4_ENOTFOUND;
}

int traffic_find_subject(struct state *s, const char *mts_id, const char *ipm_id,
                         struct arena *arena, struct traffic_entry *out)
{
    return mts_id ? find_by_mts_id(s, slice_str(mts_id), arena, out)
                  : find_by_ipm_id(s, ipm_id, arena, out);
}

int traffic_next(struct state *s, struct traffic_search *search, struct arena *arena,
                 struct traffic_entry *out)
{
    const int error =
        state_row(s,
                  SQL("SELECT " SUMMARY_COLUMNS " FROM traffic"
                      " WHERE time_ms BETWEEN ?1 AND ?2 AND (time_ms > ?1 OR number > ?3)"
                      " AND (?4 ISNULL OR instr(upper(message_id || ' ' || mts_id || ' ' || ipm_id"
                      " || ' ' || originator || ' ' || recipients), upper(?4)))"
                      " ORDER BY time_ms, number LIMIT 1",
                      SQL_VAR(search->span.from_ms), SQL_VAR(search->span.until_ms),
                      SQL_VAR(search->last_number), SQL_VAR(search->text)),
                  arena, SQL_INTO(SUMMARY_MEMBERS(out)));

    if (error)
        return error;
    search->span.from_ms = out->time_ms;
    search->last_number = out->number;
    return X4_OK;
}

/* ---- messages that x400d has lost ------------------------------------------------------------ */

/* A message is logged before x400d accepts it, so each source may have held one from before the
 * span until after the span began. Returns the time of the earliest such entry. */
static int64_t earliest_held(struct state *s, int64_t from_ms)
{
    /* x400d may have no tracking records for older messages. */
    enum { LONGEST_WAIT_MS = 3 * DAY_MS };
    enum { SOURCES_MAX = 32 }; /* the limit of the attribute "sources" */
    int64_t earliest = from_ms;

    state_row(s,
              SQL("SELECT coalesce(min(time_ms), ?1) FROM (SELECT time_ms FROM traffic"
                  " WHERE direction = 1 AND time_ms BETWEEN ?1 - ?2 AND ?1"
                  " ORDER BY time_ms DESC LIMIT ?3)",
                  SQL_VAR(from_ms), SQL_INT(LONGEST_WAIT_MS), SQL_INT(SOURCES_MAX)),
              NULL, SQL_INTO(SQL_VAR(earliest)));
    return earliest;
}

static int list_if_lost(const struct gateway *g, const struct traffic_entry *entry,
                        struct buf *lines, struct why *why)
{
    json_t *arrivals = json_array();
    const int error = api_find_arrival(g->api, slice_str(entry->mts_id), arrivals, why);

    json_decref(arrivals);
    if (error != X4_ENOTFOUND)
        return error;
    buf_printf(lines, "Entry %lld (message-id %s from %s).\n", (long long)entry->number,
               entry->message_id, entry->originator);
    return X4_OK;
}

int traffic_list_lost(const struct gateway *g, struct time_span span, struct buf *lines,
                      struct why *why)
{
    struct state *reader = state_reader(g->state);
    struct traffic_search search = {{earliest_held(reader, span.from_ms), span.until_ms}};
    struct traffic_entry entry = {.number = 0};
    struct arena arena;
    int error;

    arena_init(&arena, TRAFFIC_SUMMARY_MEMORY);
    do {
        arena_reset(&arena);
        error = traffic_next(reader, &search, &arena, &entry);
        if (!error && entry.direction == TRAFFIC_TO_AMHS && *entry.mts_id)
            error = list_if_lost(g, &entry, lines, why);
    } while (!error);
    arena_free(&arena);
    return error == X4_ENOTFOUND ? X4_OK : error;
}
