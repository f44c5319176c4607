/* SPDX-License-Identifier: Apache-2.0 */
/* Formats journal entries as JSON and as human-readable lines, and finds related entries. All data
 * from the circuit is made printable here before it is displayed. */
#include "prog/x400aftn/position/entries.h"

#include <stdio.h>
#include <time.h>

enum { RELATED_MOST = 200 };

/* ---- spelling -------------------------------------------------------------------------------- */

/* The octets can be told from the result, because "<" is written as a number too. */
static void put_printable(struct slice octets, bool has_lines, struct buf *out)
{
    static const char *const names[' '] = {
        [AFTN_SOH] = "SOH", [AFTN_STX] = "STX", [AFTN_ETX] = "ETX", [AFTN_BEL] = "BEL",
        [AFTN_VT] = "VT",   ['\r'] = "CR",      ['\n'] = "LF"};

    for (size_t i = 0; i < octets.len; i++) {
        const uint8_t c = octets.p[i];

        if (has_lines && slice_has_prefix(slice_from(octets, i), "\r\n"))
            buf_u8(out, octets.p[++i]);
        else if (c >= ' ' && c <= '~' && c != '<')
            buf_u8(out, c);
        else if (c < ' ' && names[c])
            buf_printf(out, "<%s>", names[c]);
        else
            buf_printf(out, "<%02X>", c);
    }
}

static json_t *spell(const struct slice *words, size_t count, bool has_lines)
{
    struct buf text;
    json_t *value;

    buf_init(&text, POSITION_ARENA);
    for (size_t i = 0; i < count; i++) {
        buf_text(&text, i ? " " : "");
        put_printable(words[i], has_lines, &text);
    }
    value = text.len ? json_string(buf_cstr(&text)) : NULL;
    buf_free(&text);
    return value;
}

json_t *position_text_json(struct slice text)
{
    return spell(&text, 1, false);
}

json_t *position_addressees_json(const struct aftn_message *m)
{
    return spell(m->addressees, m->addressee_count, false);
}

json_t *position_id_json(int64_t id)
{
    return json_sprintf("%lld", (long long)id);
}

const char *position_format_time(int64_t ms, char out[TIME_SIZE])
{
    const time_t seconds = (time_t)(ms / SECOND_MS);
    struct tm utc;

    if (!gmtime_r(&seconds, &utc) || !strftime(out, TIME_SIZE, "%Y-%m-%d %H:%M:%S UTC", &utc))
        *out = '\0';
    return out;
}

/* ---- one entry ------------------------------------------------------------------------------- */

int entry_read(const struct journal_entry *kept, struct arena *arena, struct entry *out)
{
    struct aftn_message m = {.addressee_count = 0};
    const int form =
        kept->direction == JOURNAL_AMHS ? AFTN_NOISE : aftn_read(kept->octets, arena, &m);

    if (form < 0)
        return form;
    *out = (struct entry){*kept, (enum aftn_form)form, m};
    aftn_id_print(kept->id.digits ? kept->id : m.id, out->number);
    if (m.filing_time.len && m.originator.len)
        snprintf(out->origin, sizeof(out->origin), "%.*s %.*s", SLICE_ARG(m.filing_time),
                 SLICE_ARG(m.originator));
    else if (kept->origin.len)
        snprintf(out->origin, sizeof(out->origin), "%.*s", SLICE_ARG(kept->origin));
    return X4_OK;
}

int entry_get(const struct gateway *g, int64_t serial, struct arena *arena, struct entry *out)
{
    return entry_select(
        g, SQL(JOURNAL_SELECT JOURNAL_LIVE " AND serial = ?", JOURNAL_NOW(g), SQL_VAR(serial)),
        arena, out);
}

int entry_select(const struct gateway *g, struct sql sql, struct arena *arena, struct entry *out)
{
    struct journal_entry kept;
    const int error = journal_select(g->state, sql, arena, &kept);

    return error ? error : entry_read(&kept, arena, out);
}

static const char *entry_direction(const struct entry *e)
{
    return e->kept.direction == JOURNAL_IN ? "from-aftn" : "to-aftn";
}

bool entry_text(const struct entry *e, enum entry_field field, size_t n, struct slice *out)
{
    switch (field) {
    case BY_DIRECTION: *out = slice_str(entry_direction(e)); return n < 1;
    case BY_PRIORITY: *out = e->message.priority; return n < 1;
    case BY_NUMBER: *out = slice_str(e->number); return n < 1;
    case BY_ORIGIN: *out = n ? e->kept.subject_origin : slice_str(e->origin); return n < 2;
    case BY_FILED: *out = e->message.filing_time; return n < 1;
    case BY_FROM: *out = e->message.originator; return n < 1;
    case BY_ID: *out = n ? e->kept.subject_mts_id : e->kept.mts_id; return n < 2;
    case BY_ACTION: *out = e->kept.action; return n < 1;
    case BY_IPM: *out = e->kept.ipm_id; return n < 1;
    case BY_TEXT: *out = e->kept.octets; return n < 1;
    case BY_TO:
        *out = n < e->message.addressee_count ? e->message.addressees[n] : SLICE_NONE;
        return n < e->message.addressee_count;
    default: return false;
    }
}

json_t *entry_json(const struct entry *e, bool with_contents)
{
    const struct journal_entry *k = &e->kept;
    json_t *row = json_pack("{s:o, s:I, s:s, s:b}", "entry", position_id_json(k->serial), "time-ms",
                            (json_int_t)k->time_ms, "direction", entry_direction(e), "open",
                            k->state == JOURNAL_OPEN);

    json_object_set_new(row, "number", position_text_json(slice_str(e->number)));
    json_object_set_new(row, "priority", position_text_json(e->message.priority));
    json_object_set_new(row, "origin", position_text_json(slice_str(e->origin)));
    json_object_set_new(row, "addressees", position_addressees_json(&e->message));
    json_object_set_new(row, "mts-id", position_text_json(k->mts_id));
    json_object_set_new(row, "subject-origin", position_text_json(k->subject_origin));
    json_object_set_new(row, "subject-mts-id", position_text_json(k->subject_mts_id));
    /* An action may name an operator, and so is UTF-8. */
    if (json_object_set_new(row, "action", json_stringn((const char *)k->action.p, k->action.len)))
        json_object_set_new(row, "action", position_text_json(k->action));
    if (k->state == JOURNAL_BROKEN || k->state == JOURNAL_SET_ASIDE)
        json_object_set_new(row, "action",
                            json_sprintf("%s; %s", x4_json_text_or(row, "action", ""),
                                         k->state == JOURNAL_BROKEN
                                             ? "the circuit failed"
                                             : "never confirmed, set aside"));
    if (with_contents)
        json_object_set_new(row, "ipm-id", position_text_json(k->ipm_id));
    if (with_contents && k->direction != JOURNAL_AMHS)
        json_object_set_new(row, "octets", spell(&k->octets, 1, true));
    return row;
}

/* Each line of the message stands behind a bar, so that none can pass for an entry of its own. */
void entry_print(const json_t *entry, struct buf *out)
{
    static const char *const labels[][2] = {
        {"number", "Number"},   {"origin", "Origin"},          {"mts-id", "MTS id"},
        {"ipm-id", "This-IPM"}, {"subject-origin", "Answers"}, {"subject-mts-id", "Answers"},
        {"action", "Action"}};
    struct slice rest = slice_str(x4_json_text(entry, "octets"));
    char time[TIME_SIZE];

    buf_printf(out, "Entry %s, %s, %s the AFTN\n", x4_json_text_or(entry, "entry", ""),
               position_format_time(x4_json_int(entry, "time-ms"), time),
               x4_json_text_is(entry, "direction", "from-aftn") ? "from" : "for");
    for (size_t i = 0; i < sizeof(labels) / sizeof(*labels); i++) {
        if (x4_json_text(entry, labels[i][0]))
            buf_printf(out, "  %-9s %s\n", labels[i][1], x4_json_text_or(entry, labels[i][0], ""));
    }
    while (rest.len) {
        const struct slice line = slice_take_until(&rest, '\n');

        buf_printf(out, "  | %.*s\n", SLICE_ARG(line));
    }
}

/* ---- related entries ------------------------------------------------------------------------- */

/* Origins are ambiguous, because a filing time has a resolution of one minute. So an answer is only
 * matched by origin if it has no subject MTS identifier. */
json_t *entries_related(const struct gateway *g, const struct entry *e)
{
    const struct journal_entry *k = &e->kept;
    const struct slice origin = slice_str(e->origin);
    const struct slice subject = k->subject_mts_id.len ? SLICE_NONE : k->subject_origin;
    struct query q = state_query(
        state_reader(g->state),
        SQL("SELECT serial FROM journal WHERE serial != ?1 AND (cause = ?1 OR serial = ?2"
            " OR mts_id = ?3 OR subject_mts_id = ?3 OR mts_id = ?4 OR origin = ?5"
            " OR subject_origin = ?6 AND subject_mts_id ISNULL) ORDER BY +serial LIMIT ?7",
            SQL_VAR(k->serial), SQL_VAR(k->cause), SQL_VAR(k->mts_id), SQL_VAR(k->subject_mts_id),
            SQL_VAR(subject), SQL_VAR(origin), SQL_INT(RELATED_MOST)));
    json_t *list = json_array();
    struct entry other;
    struct arena arena;

    arena_init(&arena, POSITION_ARENA);
    for (int64_t at = 0; query_next(&q, NULL, SQL_INTO(SQL_VAR(at))); arena_reset(&arena)) {
        if (!entry_get(g, at, &arena, &other))
            json_array_append_new(list, entry_json(&other, false));
    }
    query_end(&q);
    arena_free(&arena);
    return list;
}

/* The subject must have travelled in the opposite direction to the answer. This excludes a copy
 * that a distribution list has sent back with the same identifier. */
int entry_get_subject(const struct gateway *g, const struct entry *e, struct arena *arena,
                      struct entry *out)
{
    const struct journal_entry *k = &e->kept;

    return entry_select(
        g,
        SQL(JOURNAL_SELECT "(" JOURNAL_LIVE " OR " ENTRY_HAS_OPEN_CASE ")"
                           " AND origin = ? AND serial < ? AND is_conversion"
                           " AND ? IN ('', mts_id) AND (direction = ?) = ? ORDER BY serial DESC",
            JOURNAL_NOW(g), SQL_VAR(k->subject_origin), SQL_VAR(k->serial),
            SQL_VAR(k->subject_mts_id), SQL_INT(JOURNAL_IN), SQL_INT(k->direction != JOURNAL_IN)),
        arena, out);
}

/* ---- the parts of a text --------------------------------------------------------------------- */

/* Every group of addressees and every copy of the message has its own set of parts, so only parts
 * with the same address line are joined. */
int entry_join_parts(const struct gateway *g, const struct entry *first, struct arena *arena,
                     struct slice *text)
{
    struct aftn_joiner joiner = {.parts = 0};
    struct arena scratch;
    struct entry e = *first;

    if (!slice_has_prefix(first->kept.action, "split"))
        return X4_OK;
    buf_init(&joiner.text, POSITION_ARENA);
    arena_init(&scratch, POSITION_ARENA);
    aftn_join(&joiner, first->message.text);
    while (joiner.parts && !joiner.is_whole) {
        const int error =
            entry_select(g,
                         SQL(JOURNAL_SELECT "mts_id = ? AND serial > ? ORDER BY serial",
                             SQL_VAR(first->kept.mts_id), SQL_INT(e.kept.serial)),
                         &scratch, &e);

        if (error)
            break;
        if (e.kept.direction == JOURNAL_OUT && e.form == AFTN_WHOLE &&
            slice_eq(e.message.first_address_line, first->message.first_address_line))
            aftn_join(&joiner, e.message.text);
        arena_reset(&scratch);
    }
    arena_free(&scratch);
    if (!joiner.parts)
        return X4_OK;
    *text = arena_keep(arena, &joiner.text);
    return joiner.is_whole && text->p ? X4_OK : X4_ENOTFOUND;
}
