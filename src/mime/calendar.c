/* SPDX-License-Identifier: Apache-2.0 */
#include "mime/calendar.h"

#include "base/ascii.h"
#include "base/error.h"

#include <stdlib.h>

enum { READ_MAX = 256 * 1024, SUMMARY_MAX = 3 * READ_MAX, DATE = 8, DATE_TIME = 15 };

enum { RULE_MAX = 200 }; /* octets of a repetition that is put into words */

enum property {
    ATTENDEE,
    SUMMARY,
    DTSTART,
    DTEND,
    DURATION,
    RRULE,
    LOCATION,
    COMMENT,
    DESCRIPTION,
    PROPERTIES
};

static const struct {
    const char *name, *label;
} properties[PROPERTIES] = {
    {"ATTENDEE", "Answer"}, {"SUMMARY", "What"},      {"DTSTART", "Start"},
    {"DTEND", "End"},       {"DURATION", "Duration"}, {"RRULE", "Repeats"},
    {"LOCATION", "Where"},  {"COMMENT", "Comment"},   {"DESCRIPTION", "Description"},
};

static const char *const methods[][2] = {
    {"REQUEST", "Invitation"},
    {"CANCEL", "Cancellation"},
    {"REPLY", "Answer to an invitation"},
    {"COUNTER", "Counterproposal to an invitation"},
};

/* Pairs of a word of RFC 5545 and ours. */
static const char *const answers[] = {"ACCEPTED",  "accepted",  "DECLINED",
                                      "declined",  "TENTATIVE", "tentatively accepted",
                                      "DELEGATED", "delegated", NULL};
static const char *const periods[] = {"HOURLY",  "hour",  "DAILY",  "day",  "WEEKLY", "week",
                                      "MONTHLY", "month", "YEARLY", "year", NULL};
static const char *const days[] = {"MO",        "Monday",   "TU",       "Tuesday", "WE",
                                   "Wednesday", "TH",       "Thursday", "FR",      "Friday",
                                   "SA",        "Saturday", "SU",       "Sunday",  NULL};
static const char *const ordinals[] = {"",   "",           "1", "the first ",  "2", "the second ",
                                       "3",  "the third ", "4", "the fourth ", "5", "the fifth ",
                                       "-1", "the last ",  NULL};
static const char *const months[] = {
    "1",   "January", "2",    "February", "3",    "March",    "4",      "April", "5",
    "May", "6",       "June", "7",        "July", "8",        "August", "9",     "September",
    "10",  "October", "11",   "November", "12",   "December", NULL};

struct line {
    struct slice name, zone, status, value;
};

struct event {
    struct slice method;
    struct line lines[PROPERTIES];
    size_t count;        /* of events in the calendar */
    bool has_exceptions; /* to its repetition */
};

static bool is(struct slice text, const char *word)
{
    return slice_eq_nocase(text, slice_str(word));
}

/* NULL: it is not among the pairs. */
static const char *in_words(struct slice word, const char *const *pairs)
{
    while (*pairs && !is(word, *pairs))
        pairs += 2;
    return *pairs ? pairs[1] : NULL;
}

/* Takes what stands before the separator, and that. */
static struct slice take_item(struct slice *text, char separator)
{
    const uint8_t *end = text->len ? memchr(text->p, separator, text->len) : NULL;
    const struct slice item = slice_sub(*text, 0, end ? (size_t)(end - text->p) : text->len);

    *text = slice_from(*text, item.len + 1);
    return item;
}

/* In place; returns the new length. Lines end in LF afterwards. */
static size_t unfold(uint8_t *text, size_t len)
{
    size_t kept = 0;

    for (size_t i = 0; i < len; i++) {
        if (text[i] == '\n' && i + 1 < len && (text[i + 1] == ' ' || text[i + 1] == '\t'))
            i++;
        else if (text[i] != '\r')
            text[kept++] = text[i];
    }
    return kept;
}

/* Takes "NAME;TZID=zone:value" and its line end. */
static struct line take_line(struct slice *text)
{
    const struct slice all = take_item(text, '\n');
    struct line line = {.name = SLICE_NONE};
    bool quoted = false;

    for (size_t i = 0, from = 0; i < all.len && !slice_present(line.value); i++) {
        const struct slice item = slice_sub(all, from, i - from);

        quoted = quoted != (all.p[i] == '"');
        if (quoted || (all.p[i] != ';' && all.p[i] != ':'))
            continue;
        if (!from)
            line.name = item;
        else if (is(slice_sub(item, 0, strlen("TZID=")), "TZID="))
            line.zone = slice_from(item, strlen("TZID="));
        else if (is(slice_sub(item, 0, strlen("PARTSTAT=")), "PARTSTAT="))
            line.status = slice_from(item, strlen("PARTSTAT="));
        if (all.p[i] == ':')
            line.value = slice_from(all, i + 1);
        from = i + 1;
    }
    return line;
}

/* Time zones and alarms have properties of the same names. */
static void read_event(struct slice text, struct event *e)
{
    size_t depth = 0; /* within the first event */

    while (text.len) {
        const struct line line = take_line(&text);

        if (is(line.name, "BEGIN") && (depth || (is(line.value, "VEVENT") && !e->count++)))
            depth++;
        else if (is(line.name, "END") && depth)
            depth--;
        else if (is(line.name, "METHOD"))
            e->method = line.value;
        e->has_exceptions |= depth == 1 && (is(line.name, "EXDATE") || is(line.name, "RDATE"));
        for (enum property p = ATTENDEE; depth == 1 && p < PROPERTIES; p++) {
            if (is(line.name, properties[p].name) &&
                (p != ATTENDEE || in_words(line.status, answers)))
                e->lines[p] = line;
        }
    }
}

static void put_text(struct slice text, const char *line_end, struct buf *out)
{
    for (size_t i = 0; i < text.len; i++) {
        const bool is_escaped = text.p[i] == '\\' && i + 1 < text.len;
        const uint8_t c = text.p[is_escaped ? ++i : i];

        if (is_escaped && ascii_lower(c) == 'n')
            buf_text(out, i + 1 < text.len ? line_end : "");
        else
            buf_u8(out, c < ' ' ? ' ' : c);
    }
}

static bool is_time(struct slice text)
{
    for (size_t i = 0; i < text.len; i++) {
        if (i == DATE        ? text.p[i] != 'T'
            : i == DATE_TIME ? text.p[i] != 'Z'
                             : !ascii_is_digit(text.p[i]))
            return false;
    }
    return text.len == DATE || text.len == DATE_TIME || text.len == DATE_TIME + 1;
}

/* It stays in its zone. The day that ends an event of whole days is not one of them. */
static void put_time(struct line line, bool is_end, struct buf *out)
{
    const char *t = (const char *)line.value.p;

    buf_printf(out, "%s%.4s-%.2s-%.2s", is_end && line.value.len == DATE ? "before " : "", t, t + 4,
               t + 6);
    if (line.value.len > DATE)
        buf_printf(out, " %.2s:%.2s", t + DATE + 1, t + DATE + 3);
    if (line.value.len > DATE_TIME) {
        buf_text(out, " UTC");
    } else if (line.zone.len) {
        buf_u8(out, ' ');
        put_text(line.zone, " ", out);
    }
}

/* ---- repetitions (RFC 5545 3.3.10) ----------------------------------------------------------- */

enum rule_part { FREQ, INTERVAL, BYDAY, BYMONTHDAY, BYMONTH, COUNT, UNTIL, WKST, RULE_PARTS };

static bool is_number(struct slice text)
{
    for (size_t i = 0; i < text.len; i++) {
        if (!ascii_is_digit(text.p[i]))
            return false;
    }
    return true;
}

/* false, here and below: we have no words for it. */
static bool read_rule(struct slice rule, struct slice parts[RULE_PARTS])
{
    static const char *const names[RULE_PARTS] = {"FREQ",    "INTERVAL", "BYDAY", "BYMONTHDAY",
                                                  "BYMONTH", "COUNT",    "UNTIL", "WKST"};

    while (rule.len) {
        struct slice value = take_item(&rule, ';');
        const struct slice name = take_item(&value, '=');
        enum rule_part p = FREQ;

        while (p < RULE_PARTS && !is(name, names[p]))
            p++;
        if (p == RULE_PARTS)
            return false;
        parts[p] = value;
    }
    return is_number(parts[INTERVAL]) && is_number(parts[BYMONTHDAY]) && is_number(parts[COUNT]) &&
           (!parts[UNTIL].len || is_time(parts[UNTIL]));
}

/* "MO,-1FR" */
static bool put_days(struct slice list, struct buf *out)
{
    for (const char *before = " on "; list.len; before = ", ") {
        const struct slice item = take_item(&list, ',');
        const size_t digits = item.len > strlen("MO") ? item.len - strlen("MO") : 0;
        const char *which = in_words(slice_sub(item, 0, digits), ordinals);
        const char *day = in_words(slice_from(item, digits), days);

        if (!which || !day)
            return false;
        buf_printf(out, "%s%s%s", before, which, day);
    }
    return true;
}

static bool put_rule(struct slice rule, struct buf *out)
{
    struct slice parts[RULE_PARTS] = {{0}};
    const char *period, *month;

    if (rule.len > RULE_MAX || !read_rule(rule, parts))
        return false;
    period = in_words(parts[FREQ], periods);
    month = in_words(parts[BYMONTH], months);
    if (!period || (parts[BYMONTH].len && !month))
        return false;
    if (parts[INTERVAL].len && !is(parts[INTERVAL], "1"))
        buf_printf(out, "every %.*s %ss", SLICE_ARG(parts[INTERVAL]), period);
    else
        buf_printf(out, "every %s", period);
    if (!put_days(parts[BYDAY], out))
        return false;
    if (parts[BYMONTHDAY].len)
        buf_printf(out, " on day %.*s", SLICE_ARG(parts[BYMONTHDAY]));
    if (month)
        buf_printf(out, " in %s", month);
    if (parts[COUNT].len)
        buf_printf(out, ", %.*s time%s", SLICE_ARG(parts[COUNT]), is(parts[COUNT], "1") ? "" : "s");
    if (parts[UNTIL].len) {
        buf_text(out, ", until ");
        put_time((struct line){.value = parts[UNTIL]}, false, out);
    }
    return true;
}

static void put_repetition(const struct event *e, struct buf *out)
{
    const size_t before = out->len;

    if (!put_rule(e->lines[RRULE].value, out)) {
        out->len = before;
        put_text(e->lines[RRULE].value, " ", out);
    }
    buf_text(out, e->has_exceptions ? ", with exceptions" : "");
}

/* ---- the summary ----------------------------------------------------------------------------- */

static void put_answer(struct line attendee, struct buf *out)
{
    const char *answer = in_words(attendee.status, answers);
    const size_t scheme = strlen("mailto:");

    buf_printf(out, "%s by ", answer ? answer : "given");
    put_text(slice_from(attendee.value,
                        is(slice_sub(attendee.value, 0, scheme), "mailto:") ? scheme : 0),
             " ", out);
}

/* Further lines of a text are indented, so that they cannot pass for a time or a place. */
static void put_event(const struct event *e, struct buf *out)
{
    const char *kind = "Calendar entry";

    for (size_t i = 0; i < sizeof(methods) / sizeof(*methods); i++) {
        if (is(e->method, methods[i][0]))
            kind = methods[i][1];
    }
    buf_printf(out, "%s%s\r\n", kind, e->count > 1 ? " (the first of several events)" : "");
    for (enum property p = is(e->method, "REPLY") ? ATTENDEE : SUMMARY; p < PROPERTIES; p++) {
        if (!e->lines[p].value.len || is(e->lines[p].value, "\\n")) /* only a line end */
            continue;
        buf_printf(out, "%s: ", properties[p].label);
        if ((p == DTSTART || p == DTEND) && is_time(e->lines[p].value))
            put_time(e->lines[p], p == DTEND, out);
        else if (p == ATTENDEE)
            put_answer(e->lines[p], out);
        else if (p == RRULE)
            put_repetition(e, out);
        else
            put_text(e->lines[p].value, p >= COMMENT ? "\r\n  " : " ", out);
        buf_text(out, "\r\n");
    }
}

int mime_calendar_summary(const struct ipm_source *calendar, struct arena *arena, struct slice *out)
{
    size_t len = calendar->len < READ_MAX ? (size_t)calendar->len : READ_MAX;
    uint8_t *text = malloc(len + 1);
    int error = text ? ipm_source_read(calendar, 0, text, len) : X4_ENOMEM;
    struct event event = {.count = 0};
    struct buf summary;

    buf_init(&summary, SUMMARY_MAX);
    if (text && !error) {
        len = unfold(text, len);
        while (calendar->len > READ_MAX && len && text[len - 1] != '\n')
            len--;
        read_event(slice_make(text, len), &event);
    }
    if (event.count)
        put_event(&event, &summary);
    *out = arena_dup(arena, buf_view(&summary));
    if (!error)
        error = summary.error ? summary.error : slice_present(*out) ? X4_OK : arena_error(arena);
    buf_free(&summary);
    free(text);
    return error;
}
