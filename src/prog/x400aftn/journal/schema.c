/* SPDX-License-Identifier: Apache-2.0 */
/* Creates the tables, and deletes expired rows. The SQL comments are stored in the schema, to help
 * anyone who inspects the file with sqlite3. */
#include "prog/x400aftn/journal/schema.h"

#include "gateway/amhs/editions.h"
#include "prog/x400aftn/journal/journal.h"

#include <stdio.h>

static const char tables[] = EDITIONS_SCHEMA
    "CREATE TABLE journal (serial INTEGER PRIMARY KEY, time_ms INT NOT NULL,\n"
    " direction INT NOT NULL, -- 0 from the AFTN, 1 to it, 2 from the AMHS and no further\n"
    " state INT, -- 0 done, 1 open, 2 broken, 3 set aside\n"
    " cause INT, transmission_id TEXT, action TEXT, origin TEXT, mts_id TEXT, ipm_id TEXT,\n"
    " subject_origin TEXT, subject_mts_id TEXT, is_conversion INT,\n"
    " number INT, -- if it has counted as the channel's\n"
    " expires_ms INT, -- NULL while it is open, 0 if only an open case keeps it\n"
    " octets BLOB, hour INT AS (time_ms / 3600000));"
    "CREATE INDEX journal_hour ON journal (hour);"
    "CREATE INDEX journal_number ON journal (direction, number) WHERE number NOTNULL;"
    "CREATE INDEX journal_cause ON journal (cause) WHERE cause NOTNULL;"
    "CREATE INDEX journal_origin ON journal (origin) WHERE origin NOTNULL;"
    "CREATE INDEX journal_mts_id ON journal (mts_id) WHERE mts_id NOTNULL;"
    "CREATE INDEX journal_subject ON journal (subject_origin) WHERE subject_origin NOTNULL;"
    "CREATE INDEX journal_subject_id ON journal (subject_mts_id) WHERE subject_mts_id NOTNULL;"
    "CREATE INDEX journal_expiry ON journal (expires_ms) WHERE expires_ms NOTNULL;"

    "CREATE VIRTUAL TABLE search USING fts5 (direction, priority, number, origin, filed, 'from',\n"
    " 'to', id, action, 'message-id', text,\n"
    " content = '', columnsize = 0, detail = column, tokenize = 'trigram case_sensitive 1');"
    "CREATE TABLE search_progress AS SELECT 0 AS next_serial;"

    "CREATE TABLE channel (last_serial INT, -- of its only row; NULL until the first use\n"
    " in_next INT, in_day INT, in_last INT, in_last_ms INT,\n"
    " out_next INT, out_day INT, out_last INT, out_last_ms INT,\n"
    " next_of_yesterday INT, next_at_gap INT, next_at_step_back INT, is_day_presumed INT,\n"
    " is_last_asked INT, is_interrupted INT, asked_ms INT, unchecked_day INT,\n"
    " check_received_ms INT, is_closed INT, is_mta_away INT, file_mark INT, file_frames INT,\n"
    " unconfirmed INT, unconfirmed_apdu BLOB, unconfirmed_destination INT);"

    "CREATE TABLE queue (destination INT, -- 0 the MTA, 1 the centre, 2 the centre with SS\n"
    " position INT, serial INT, time_ms INT, octets BLOB, action TEXT,\n"
    " PRIMARY KEY (destination, position));"

    "CREATE TABLE plans (id INTEGER PRIMARY KEY, apdu BLOB UNIQUE, expires_ms INT, messages INT,\n"
    " done INT, rejected_addressees TEXT, time_ms INT, action TEXT, origin TEXT, mts_id TEXT,\n"
    " ipm_id TEXT, subject_origin TEXT, subject_mts_id TEXT);"
    "CREATE INDEX plans_expiry ON plans (expires_ms);"
    "CREATE TABLE parts (plan INT, position INT, -- first the messages, then the reports\n"
    " octets BLOB, PRIMARY KEY (plan, position));"
    "CREATE TRIGGER plan_deleted AFTER DELETE ON plans\n"
    " BEGIN DELETE FROM parts WHERE plan = old.id; END;"

    "CREATE TABLE cases (id INTEGER PRIMARY KEY AUTOINCREMENT, time_ms INT, serial INT,\n"
    " kind TEXT NOT NULL, text TEXT NOT NULL, address TEXT, is_alarm INT, is_distress INT,\n"
    " closed_ms INT, closed_by TEXT, closed_how TEXT, answer_priority TEXT,\n"
    " answer_addressee TEXT, answer_originator TEXT, answer_text TEXT, expires_ms INT,\n"
    " urgency INT, -- while it is open: 1 for an alarm, 2 for distress\n"
    " rank INT AS (id + (urgency << 48)) STORED, is_open INT AS (closed_ms = 0) STORED);"
    "CREATE INDEX cases_rank ON cases (is_open, rank, is_alarm, is_distress);"
    "CREATE INDEX cases_serial ON cases (serial);"
    "CREATE INDEX cases_expiry ON cases (expires_ms);"

    "CREATE TABLE memos (key TEXT, expires_ms INT, id TEXT, data BLOB,\n"
    " PRIMARY KEY (key, expires_ms, id));"
    "CREATE INDEX memos_expiry ON memos (expires_ms);"

    "CREATE TABLE distress (origin TEXT, direction INT, due_ms INT, serial INT, addressees TEXT,\n"
    " awaited TEXT, PRIMARY KEY (origin, direction, due_ms, serial));"
    "CREATE TABLE postponed (serial INTEGER PRIMARY KEY, memo_key TEXT NOT NULL, octets BLOB);"
    "PRAGMA user_version = 2";

/* The version is raised before any row is migrated, so that an earlier release cannot start on a
 * partly migrated database. */
int schema_migrate(const struct gateway *g, int found, struct why *why)
{
    struct why cause = {"the disk may be full; the migration resumes at the next start"};
    int error = X4_OK;

    if (found == 1)
        fputs("x400aftn: migrating state.db; this can take several minutes for a large journal\n",
              stderr);
    if (found < SCHEMA_VERSION)
        error = state_script(g->state, tables);
    if (!error)
        error = migrate_version_1(g->state, &cause);
    if (!error)
        error = migrate_version_2(g);
    if (error)
        return why_set(why, X4_EIO, "cannot migrate %s/state.db to version %d: %s",
                       conf_str(&g->node, "state"), SCHEMA_VERSION, cause.text);
    return X4_OK;
}

#define SWEEP(table)                                                                               \
    "DELETE FROM " table " WHERE rowid IN (SELECT rowid FROM " table                               \
    " WHERE expires_ms <= ? LIMIT 1000)"

/* Expired journal entries are deleted together with their text index, in position/text_index.c. */
void schema_sweep(const struct gateway *g)
{
    state_run(g->state, SQL(SWEEP("memos"), JOURNAL_NOW(g)));
    state_run(g->state, SQL(SWEEP("plans"), JOURNAL_NOW(g)));
    state_run(g->state, SQL(SWEEP("cases"), JOURNAL_NOW(g)));
}
