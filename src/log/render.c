/* SPDX-License-Identifier: Apache-2.0 */
/* From number and fields to a sentence and to JSON. */
#include "base/decimal.h"
#include "base/limits.h"
#include "log/event.h"
#include "log/log_internal.h"
#include "text/control.h"
#include "text/utf8.h"

#include <time.h>

void event_escape(struct buf *out, struct slice s)
{
    for (utf8_put_plain(out, &s); s.len > 0; utf8_put_plain(out, &s)) {
        const struct slice before = s;
        uint32_t code;

        if (!utf8_take(&s, &code)) {
            buf_printf(out, "\\x%02X", s.p[0]);
            s = slice_from(s, 1);
        } else if (text_is_control(code)) {
            for (size_t i = 0; i < before.len - s.len; i++)
                buf_printf(out, "\\x%02X", before.p[i]);
        } else if (code == '\\') {
            buf_text(out, "\\\\");
        } else {
            utf8_put(code, out);
        }
    }
}

bool log_is_secret(const char *name)
{
    size_t len = strlen(name);

    return len >= 8 && strcmp(name + len - 8, "password") == 0;
}

/* A field's value as text. put_text() gets what may need escaping. */
static void put_value(struct buf *out, const struct event_field *field,
                      void (*put_text)(struct buf *out, struct slice text))
{
    struct slice text = slice_sub(field->text, 0, EVENT_VALUE_MAX);

    if (log_is_secret(field->name)) {
        buf_text(out, "***");
    } else if (field->type == EVENT_FIELD_INT) {
        decimal_print(out, field->number, 1);
    } else if (field->type == EVENT_FIELD_BOOL) {
        buf_text(out, field->number ? "true" : "false");
    } else if (field->type == EVENT_FIELD_HEX && !(text.len && slice_is_visible(text))) {
        buf_text(out, "0x");
        buf_hex(out, text);
    } else {
        put_text(out, text);
    }
    if (text.len < field->text.len)
        buf_text(out, "...");
}

static bool is_absent(const struct event_field *field)
{
    return (field->type == EVENT_FIELD_TEXT || field->type == EVENT_FIELD_HEX) &&
           !slice_present(field->text);
}

static void put_named(struct buf *out, struct slice name, const struct event_field *fields,
                      size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (slice_eq(slice_str(fields[i].name), name) && !is_absent(&fields[i])) {
            put_value(out, &fields[i], event_escape);
            return;
        }
    }
    buf_u8(out, '-');
}

/* Cuts out down to max octets, between characters. */
static void cut(struct buf *out, size_t max)
{
    if (out->error || out->len <= max)
        return;
    max -= 3;
    while (max > 0 && (out->p[max] & 0xC0) == 0x80)
        max--;
    out->len = max;
    buf_text(out, "...");
}

void event_print_text(struct buf *out, const struct event_entry *entry,
                      const struct event_field *fields, size_t count)
{
    size_t start = out->len;
    const char *p = entry->text;

    while (*p) {
        const char *open = strchr(p, '{');
        const char *close = open ? strchr(open, '}') : NULL;

        if (!close) {
            buf_text(out, p);
            break;
        }
        buf_append(out, p, (size_t)(open - p));
        put_named(out, slice_make(open + 1, (size_t)(close - open - 1)), fields, count);
        p = close + 1;
    }
    cut(out, start + LIMIT_EVENT_TEXT);
}

static void put_time_part(struct buf *out, int64_t value, unsigned digits, unsigned separator)
{
    decimal_print(out, value, digits);
    buf_u8(out, separator);
}

void log_print_time(struct buf *out, int64_t wall_ms)
{
    int64_t part = wall_ms % 1000;
    time_t seconds;
    struct tm tm;

    if (part < 0)
        part += 1000;
    seconds = (time_t)((wall_ms - part) / 1000);
    gmtime_r(&seconds, &tm);
    put_time_part(out, tm.tm_year + 1900, 4, '-');
    put_time_part(out, tm.tm_mon + 1, 2, '-');
    put_time_part(out, tm.tm_mday, 2, 'T');
    put_time_part(out, tm.tm_hour, 2, ':');
    put_time_part(out, tm.tm_min, 2, ':');
    put_time_part(out, tm.tm_sec, 2, '.');
    put_time_part(out, part, 3, 'Z');
}

static void put_json_field(struct buf *out, const struct event_field *field)
{
    struct buf value, escaped;

    utf8_put_json(out, slice_str(field->name));
    buf_u8(out, ':');
    buf_init(&value, LOG_LINE_MAX);
    buf_init(&escaped, LOG_LINE_MAX);
    put_value(&value, field, buf_slice);
    if ((field->type == EVENT_FIELD_INT || field->type == EVENT_FIELD_BOOL) &&
        !log_is_secret(field->name)) {
        buf_slice(out, buf_view(&value));
    } else if (utf8_valid(buf_view(&value))) {
        utf8_put_json(out, buf_view(&value));
    } else {
        event_escape(&escaped, buf_view(&value));
        utf8_put_json(out, buf_view(&escaped));
    }
    buf_free(&value);
    buf_free(&escaped);
}

void event_print_json(struct buf *out, const struct event_record *record)
{
    const struct event_entry *entry = record->entry;
    bool first = true;

    buf_text(out, "{\"time\":\"");
    log_print_time(out, record->wall_ms);
    buf_printf(out, "\",\"number\":%d,\"name\":\"%s\",\"severity\":\"%s\",\"category\":\"%s\"",
               entry->number, entry->name, event_severity_name(entry->severity),
               event_category_name(entry->category));
    buf_text(out, ",\"fields\":{");
    for (size_t i = 0; i < record->count; i++) {
        if (is_absent(&record->fields[i]))
            continue;
        if (!first)
            buf_u8(out, ',');
        first = false;
        put_json_field(out, &record->fields[i]);
    }
    buf_text(out, "},\"text\":");
    utf8_put_json(out, slice_str(record->text));
    buf_u8(out, '}');
}
