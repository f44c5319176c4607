/* SPDX-License-Identifier: Apache-2.0 */
#include "mime/calendar.h"

#include "base/ascii.h"
#include "base/error.h"

#include <stdlib.h>

enum { READ_MAX = 256 * 1024, SUMMARY_MAX = 2 * READ_MAX, DATE = 8, DATE_TIME = 15 };

enum property { SUMMARY, DTSTART, DTEND, DURATION, RRULE, LOCATION, PROPERTIES };

static const struct {
    const char *name, *label;
} properties[PROPERTIES] = {
    {"SUMMARY", "What"},      {"DTSTART", "Start"}, {"DTEND", "End"},
    {"DURATION", "Duration"}, {"RRULE", "Repeats"}, {"LOCATION", "Where"},
};

static const char *const methods[][2] = {
    {"REQUEST", "Invitation"},
    {"CANCEL", "Cancellation"},
    {"REPLY", "Answer to an invitation"},
    {"COUNTER", "Counterproposal to an invitation"},
};

struct line {
    struct slice name, zone, value;
};

struct event {
    struct slice method;
    struct line lines[PROPERTIES];
    size_t count; /* of events in the calendar */
};

static bool is(struct slice text, const char *word)
{
    return slice_eq_nocase(text, slice_str(word));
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
    const uint8_t *end = memchr(text->p, '\n', text->len);
    const struct slice all = slice_sub(*text, 0, end ? (size_t)(end - text->p) : text->len);
    struct line line = {.name = SLICE_NONE};
    bool quoted = false;

    *text = slice_from(*text, all.len + 1);
    for (size_t i = 0, from = 0; i < all.len && !slice_present(line.value); i++) {
        const struct slice item = slice_sub(all, from, i - from);

        quoted = quoted != (all.p[i] == '"');
        if (quoted || (all.p[i] != ';' && all.p[i] != ':'))
            continue;
        if (!from)
            line.name = item;
        else if (is(slice_sub(item, 0, strlen("TZID=")), "TZID="))
            line.zone = slice_from(item, strlen("TZID="));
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
        for (enum property p = SUMMARY; depth == 1 && p < PROPERTIES; p++) {
            if (is(line.name, properties[p].name))
                e->lines[p] = line;
        }
    }
}

/* On one line. */
static void put_text(struct slice text, struct buf *out)
{
    for (size_t i = 0; i < text.len; i++) {
        uint8_t c = text.p[i];

        if (c == '\\' && i + 1 < text.len)
            c = ascii_lower(text.p[++i]) == 'n' ? ' ' : text.p[i];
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
        put_text(line.zone, out);
    }
}

static void put_event(const struct event *e, struct buf *out)
{
    const char *kind = "Calendar entry";

    for (size_t i = 0; i < sizeof(methods) / sizeof(*methods); i++) {
        if (is(e->method, methods[i][0]))
            kind = methods[i][1];
    }
    buf_printf(out, "%s%s\r\n", kind, e->count > 1 ? " (the first of several events)" : "");
    for (enum property p = SUMMARY; p < PROPERTIES; p++) {
        if (!e->lines[p].value.len)
            continue;
        buf_printf(out, "%s: ", properties[p].label);
        if ((p == DTSTART || p == DTEND) && is_time(e->lines[p].value))
            put_time(e->lines[p], p == DTEND, out);
        else
            put_text(e->lines[p].value, out);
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
