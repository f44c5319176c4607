/* SPDX-License-Identifier: Apache-2.0 */
/* The entries of the journal as the control position shows them, and the links between them. */
#pragma once

#include "api/spec/journal_fields.h"
#include "base/json.h"
#include "prog/x400aftn/channel/station.h"

enum { POSITION_ARENA = 16 * MIB, ORIGIN_SIZE = AFTN_TIME + 1 + AFTN_ADDRESS + 1 };

/* An entry, with what can be read of its message. */
struct entry {
    struct journal_entry kept;
    enum aftn_form form; /* AFTN_NOISE if it has no AFTN message */
    struct aftn_message message;
    char number[AFTN_ID_TEXT], origin[ORIGIN_SIZE];
};

int entry_read(const struct journal_entry *kept, struct arena *arena, struct entry *out);
/* Returns X4_ENOTFOUND if it has expired or does not exist yet. */
int entry_get(const struct gateway *g, int64_t serial, struct arena *arena, struct entry *out);
/* Like journal_select(). The macro is a condition for such a query. The case of a report also keeps
 * the message that was not delivered. */
int entry_select(const struct gateway *g, struct sql sql, struct arena *arena, struct entry *out);
#define ENTRY_HAS_OPEN_CASE                                                                        \
    "(EXISTS (SELECT 1 FROM cases WHERE serial = journal.serial AND NOT closed_ms) OR"             \
    " EXISTS (SELECT 1 FROM journal AS report CROSS JOIN cases USING (serial)"                     \
    " WHERE report.subject_mts_id = journal.mts_id AND NOT closed_ms))"

enum entry_field { JOURNAL_FIELDS(JOURNAL_FIELD_CONSTANT) ENTRY_FIELDS };
/* Gives the n-th text in which a field of the search looks, or returns false after the last. None
 * of them changes once the entry is committed. */
bool entry_text(const struct entry *e, enum entry_field field, size_t n, struct slice *out);

/* Returns the API's type AftnEntry. */
json_t *entry_json(const struct entry *e, bool with_contents);
/* Appends lines for people, made of an AftnEntry. */
void entry_print(const json_t *entry, struct buf *out);

/* Returns a list of AftnEntry: its parts, repetitions and answers, and what it answers itself. */
json_t *entries_related(const struct gateway *g, const struct entry *e);
/* Finds the message that a receipt or report is about. */
int entry_get_subject(const struct gateway *g, const struct entry *e, struct arena *arena,
                      struct entry *out);

/* If the gateway has split a text and this is its first part, sets *text to the whole. Returns
 * X4_ENOTFOUND if a part is missing, as when the MTA has still to send it. */
int entry_join_parts(const struct gateway *g, const struct entry *first, struct arena *arena,
                     struct slice *text);

/* ---- values as the API spells them ----------------------------------------------------------- */

json_t *spell_id(int64_t id);
/* One line of printable ASCII, or NULL if the text is empty. */
json_t *spell_text(struct slice text);
json_t *spell_addressees(const struct aftn_message *m);
/* "2030-01-17 08:00:00 UTC" */
enum { TIME_SIZE = 32 };
const char *spell_time(int64_t ms, char out[TIME_SIZE]);
