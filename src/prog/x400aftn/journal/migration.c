/* SPDX-License-Identifier: Apache-2.0 */
/* Converts the databases of earlier releases, so that no other code has to know their formats. */
#include "prog/x400aftn/journal/schema.h"

#include "gateway/state/digest.h"
#include "gateway/state/pack.h"
#include "prog/x400aftn/journal/journal.h"

#include <assert.h>

/* ---- version 1 ------------------------------------------------------------------------------- */

/* Release 0.3.0 stored packed records in the table "kept". Each record is deleted in the
 * transaction that writes its new row, so the migration can resume after an interruption, and
 * reuses the space that it frees. */

enum { ROWS_PER_COMMIT = 500, FIELDS = 40, ROW_MEMORY = 64 * MIB };

/* Migrates one kind of record. `key` and `value` are layouts with one letter per field; see
 * unpack(). The parameters of `sql` are the row's expiry time (?1), followed by these fields. If
 * `sql` is NULL, the records are dropped. */
struct step {
    const char *kind, *key, *value, *sql;
};

#define ENTRY "nnnntotttttt"

static const struct step steps[] = {
    {"origins", "T", ""},
    {"summary", "T", ""},
    {"summaries", "", ""},
    {"case-of", "T", ""},
    {"case-closed", "T", ""},
    {"open", "", "nnnnnnnnnnnnbbbnnnbbnnnnnnnd?nnb",
     "INSERT INTO channel VALUES (?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, ?13, ?14, ?15,"
     " ?16, ?17, ?18, ?19, ?20, ?21, ?26, ?27, ?28, ?29, 1 + ?32)"},
    {"open", "bn", "nnot", "INSERT INTO queue VALUES (?2, ?3, ?4, ?5, ?6, ?7)"},
    {"journal", "bn", ENTRY,
     "INSERT INTO journal VALUES (?3, ?4, ?5, ?6, nullif(?7, 0), ?8, ?10, nullif(?11, ''),"
     " nullif(?12, ''), ?13, nullif(?14, ''), nullif(?15, ''), 0, NULL, iif(?6 = 1, NULL, ?1), "
     "?9)"},
    {"numbers", "bn", "n", "UPDATE journal SET number = ?3 WHERE serial = ?4"},
    {"origin-mark", "gn", "", "UPDATE journal SET is_conversion = 1 WHERE serial = ?3"},
    {"case-entry", "n", "nnott",
     "INSERT OR IGNORE INTO journal (serial, time_ms, direction, octets, action, mts_id, state,"
     " expires_ms) VALUES (?2, ?3, ?4, ?5, ?6, nullif(?7, ''), 0, 0)"},
    {"case-counts", "n", "n", "INSERT INTO sqlite_sequence VALUES ('cases', ?3)"},
    {"case", "n", "nnsssnnnsstttt",
     "INSERT INTO cases VALUES (?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, ?13, ?14, ?15, ?16,"
     " iif(?10, ?1, NULL), 0)"},
    {"case-open", "n", "", "UPDATE cases SET urgency = ?2 >> 48 WHERE id = ?2 % (1 << 48)"},
    {"plans", "d", "?c" ENTRY,
     "INSERT INTO plans VALUES (NULL, ?2, ?1, ?3, 0, '', ?4, ?10, ?11, ?12, ?13, ?14, ?15)"},
    {"parts", "d", "T", "UPDATE plans SET done = ?3 WHERE apdu = ?2"},
    {"rejected", "d", "T", "UPDATE plans SET rejected_addressees = ?3 WHERE apdu = ?2"},
    {"memos", "0nT", "O", "INSERT INTO memos VALUES (?2, ?3, ?4, ?5)"},
    {"distress", "gnnn", "tt", "INSERT INTO distress VALUES (?2, ?3, ?4, ?5, ?6, ?7)"},
    {"postponed", "n", "s" ENTRY, "INSERT INTO postponed VALUES (0x7fffffffffffffff - ?2, ?3, ?9)"},
    {"rows", "/T", "T", "INSERT INTO edition_pages VALUES (?2, ?3, ?4)"},
    {NULL},
};

struct record {
    size_t count;
    union field {
        int64_t number;
        const char *string;
        struct slice octets;
    } fields[FIELDS];
    struct sql_value parameters[FIELDS];
};

static struct sql_value parameter_for(char code, const union field *f)
{
    switch (code) {
    case 'c':
    case 'n':
    case 'b': return (struct sql_value){SQL_INT64, {f}};
    case 'o':
    case 'O':
    case 'd': return (struct sql_value){SQL_OCTETS, {f}};
    case 's': return (struct sql_value){SQL_STRING, {f}};
    default: return (struct sql_value){SQL_SLICE, {f}};
    }
}

/* Unpacks the fields of `layout` and appends them to the record. The remaining fields are left
 * empty if the input ends at a "?", or if a count "c" is 0. */
static void unpack(struct cursor *in, const char *layout, struct record *r)
{
    for (bool is_absent = false; *layout; layout++) {
        struct slice rest = slice_from(in->in, in->pos);
        union field *f = &r->fields[r->count];

        assert(r->count + 1 < FIELDS);
        switch (is_absent ? ' ' : *layout) {
        case '?': is_absent = !rest.len; continue;
        case 'c':
        case 'n': f->number = unpack_number(in, 0, INT64_MAX); break;
        case 'b': f->number = cursor_u8(in); break;
        case 's': f->string = unpack_text(in); break;
        case 't':
        case 'o': f->octets = unpack_octets(in); break;
        case 'T':
        case 'O': f->octets = cursor_take(in, rest.len); break;
        case 'd': f->octets = cursor_take(in, DIGEST_OCTETS); break;
        case 'g': f->octets = cursor_take(in, strlen("181030 AAAAMHAA")); break;
        case '0':
        case '/':
            f->octets = slice_take_until(&rest, *layout == '/' ? '/' : '\0');
            cursor_take(in, f->octets.len + 1);
            break;
        default: memset(f, 0, sizeof(*f));
        }
        if (*layout == 'c' && !f->number)
            is_absent = true;
        r->parameters[r->count++] = parameter_for(*layout, f);
    }
}

/* A version 1 plan is either empty, or holds a message count, an entry for each message, and the
 * reports. */
static int move_parts(struct state *s, int64_t plan, struct cursor in)
{
    enum { OCTETS_OF_ENTRY = 5 };
    const int64_t messages = cursor_left(&in) ? unpack_number(&in, 0, INT32_MAX) : 0;

    for (int64_t i = 0; !in.error; i++) {
        const bool is_message = i < messages;
        struct record part = {.count = 0};

        if (!is_message && !cursor_left(&in))
            break;
        unpack(&in, is_message ? ENTRY : "o", &part);
        state_run(s, SQL("INSERT INTO parts VALUES (?, ?, ?)", SQL_VAR(plan), SQL_VAR(i),
                         part.parameters[is_message ? OCTETS_OF_ENTRY : 0]));
    }
    return in.error;
}

/* Returns X4_ENOTFOUND if the step has no row left. */
static int move_row(struct state *s, const struct step *step, struct arena *arena, struct why *why)
{
    struct record r = {1, .parameters = {SQL_VAR(r.fields[0].number)}};
    struct cursor key = {.pos = 0};
    struct cursor value = {.pos = 0};
    int64_t old_id = 0;
    int64_t new_id = 0;
    bool is_damaged;
    const int error = state_row(
        s,
        SQL("SELECT rowid, expires_ms, key, value FROM kept"
            " WHERE kind = ? AND (key = x'') = ? ORDER BY key",
            SQL_VAR(step->kind), SQL_INT(!*step->key)),
        arena, SQL_INTO(SQL_VAR(old_id), r.parameters[0], SQL_BLOB(key.in), SQL_BLOB(value.in)));

    if (error)
        return error;
    unpack(&key, step->key, &r);
    unpack(&value, step->value, &r);
    if (step->sql)
        new_id = state_insert(s, (struct sql){step->sql, r.parameters});
    is_damaged = key.error || value.error;
    if (!is_damaged && strcmp(step->kind, "plans") == 0)
        is_damaged = move_parts(s, new_id, cursor_make(value.in)) != X4_OK;
    if (is_damaged)
        return why_set(why, X4_EDAMAGED,
                       "rowid %lld of the table 'kept' (%s) is damaged; restore a backup%s",
                       (long long)old_id, step->kind,
                       strcmp(step->kind, "open") != 0 ? ", or delete that row" : "");
    return state_run(s, SQL("DELETE FROM kept WHERE rowid = ?", SQL_VAR(old_id)));
}

int migrate_version_1(struct state *s, struct why *why)
{
    struct arena arena;
    int error = X4_OK;

    arena_init(&arena, ROW_MEMORY);
    for (const struct step *step = steps; !error && step->kind;) {
        state_begin(s);
        for (int i = 0; !error && i < ROWS_PER_COMMIT; i++) {
            arena_reset(&arena);
            error = move_row(s, step, &arena, why);
        }
        if (error == X4_ENOTFOUND) {
            step++;
            error = X4_OK;
        }
        error = state_end(s, error);
    }
    arena_free(&arena);
    return error;
}

/* ---- version 2, as releases 0.6 and 0.7 wrote it --------------------------------------------- */

/* These rows are recognised by their length, and converted in one transaction. The converted form,
 * which release 0.8 and later write, has the same version. */

enum { NUMBER_OCTETS = 8 };

/* Appends zeros to a record that has only `found` of its `needed` numbers. */
static void pad_record(struct state *s, const char *kind, int64_t found, int64_t needed)
{
    state_run(s, SQL("UPDATE kept SET value = CAST(value || zeroblob(?) AS BLOB)"
                     " WHERE kind = ? AND length(value) = ?",
                     SQL_INT((needed - found) * NUMBER_OCTETS), SQL_VAR(kind),
                     SQL_INT(found * NUMBER_OCTETS)));
}

/* During a probation, release 0.6 also listed messages as in flight that the MTA still keeps. Their
 * rows have a digest, but no envelope. */
#define KEPT_BY_MTA     " FROM queue WHERE destination = ?1 AND length(octets) = ?2"
#define KEPT_BY_MTA_ARE SQL_INT(JOURNAL_IN_FLIGHT), SQL_INT(DIGEST_OCTETS)

/* The MTA offers these messages again. A split text then starts with its first part, so a later
 * part that is still unconfirmed must not be repeated by itself. */
static void leave_to_mta(struct state *s, int64_t expires_ms)
{
    if (state_row(s, SQL("SELECT 1" KEPT_BY_MTA, KEPT_BY_MTA_ARE), NULL, NULL))
        return;
    state_run(s, SQL("UPDATE journal SET state = ?3, expires_ms = ?4 WHERE serial IN"
                     " (SELECT serial" KEPT_BY_MTA " UNION SELECT unconfirmed FROM channel"
                     " WHERE unconfirmed_apdu IN (SELECT octets" KEPT_BY_MTA "))",
                     KEPT_BY_MTA_ARE, SQL_INT(JOURNAL_BROKEN), SQL_VAR(expires_ms)));
    state_run(s, SQL("UPDATE channel SET unconfirmed = 0"
                     " WHERE unconfirmed_apdu IN (SELECT octets" KEPT_BY_MTA ")",
                     KEPT_BY_MTA_ARE));
    state_run(s, SQL("UPDATE plans SET done = 0 WHERE apdu IN (SELECT octets" KEPT_BY_MTA ")",
                     KEPT_BY_MTA_ARE));
    state_run(s, SQL("DELETE" KEPT_BY_MTA, KEPT_BY_MTA_ARE));
    /* The positions in a queue must be consecutive. The new ones are all unused so far. */
    state_run(s, SQL("UPDATE queue SET position = moved.position FROM (SELECT rowid AS id,"
                     " max(position) OVER () + row_number() OVER (ORDER BY position) AS position"
                     " FROM queue WHERE destination = ?) AS moved WHERE queue.rowid = moved.id",
                     SQL_INT(JOURNAL_IN_FLIGHT)));
}

int migrate_version_2(const struct gateway *g)
{
    const int64_t keep_ms = STATE_DAYS(conf_int(&g->node, "journal-retention"));

    state_begin(g->state);
    pad_record(g->state, "outage", 8, 9);
    /* The word that release 0.6 stored here is replaced like any unreadable record. */
    pad_record(g->state, "probation", 3, 5);
    leave_to_mta(g->state, clock_wall_ms() + keep_ms);
    return state_end(g->state, X4_OK);
}
