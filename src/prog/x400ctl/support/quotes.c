/* SPDX-License-Identifier: Apache-2.0 */
/* Masks the rejected configuration values that errors, events and logs quote. Values that are still
 * in a file are masked wherever they occur. A log also has errors about values that were corrected
 * since, so all quotations in configuration errors are masked too. */
#include "prog/x400ctl/support/support.h"

#include "base/json.h"
#include "base/scan.h"
#include "log/event.h"

enum { FORBIDDEN_MIN = 4 }; /* A shorter text would match unrelated words. */

void quotes_forbid(struct bundle *bundle, const char *text)
{
    if (text && strlen(text) >= FORBIDDEN_MIN)
        json_object_set_new(bundle->rejected, text, json_true());
}

static void put_without_rejected(const struct bundle *bundle, struct slice text, struct buf *out)
{
    while (text.len) {
        size_t start = text.len, length = 0;

        JSON_FOR_MEMBER(value, unused, bundle->rejected) {
            const uint8_t *found = slice_find(text, slice_str(value));
            const size_t offset = found ? (size_t)(found - text.p) : SIZE_MAX;

            if (offset < start || (offset == start && strlen(value) > length)) {
                start = offset;
                length = strlen(value);
            }
        }
        buf_slice(out, slice_sub(text, 0, start));
        if (length)
            buf_text(out, MASK);
        text = slice_from(text, start + length);
    }
}

/* An error in a file begins with FILE:LINE. Returns its offset, or the length of the text. */
static size_t find_file_error(const struct bundle *bundle, struct slice text)
{
    JSON_FOR(file, bundle->files) {
        const struct slice name = slice_str(json_string_value(file));
        struct slice rest = text;

        for (const uint8_t *found; (found = slice_find(rest, name)) != NULL;) {
            rest = slice_from(rest, (size_t)(found - rest.p) + name.len);
            if (scan_skip(&rest, ":") && scan_span(rest, "0123456789") > 0)
                return (size_t)(found - text.p);
        }
    }
    return text.len;
}

/* Masks from the first quotation mark or bracket after `from` to the last one of any kind, because
 * a value may contain these characters itself. An unclosed quotation extends to the end. */
static void put_without_quotations(const struct bundle *bundle, struct slice text, size_t from,
                                   struct buf *out)
{
    static const char opening[] = "'{[", closing[] = "'}]";
    size_t start = text.len, end = 0;

    for (size_t kind = 0; opening[kind] && from < text.len; kind++) {
        const uint8_t *first = memchr(text.p + from, opening[kind], text.len - from);
        const uint8_t *last = memrchr(text.p, closing[kind], text.len);

        if (!first)
            continue;
        if (!last || last <= first)
            last = text.p + text.len;
        if (first < text.p + start)
            start = (size_t)(first - text.p);
        if (last > text.p + end)
            end = (size_t)(last - text.p);
    }
    put_without_rejected(bundle, slice_sub(text, 0, start + 1), out);
    if (start == text.len)
        return;
    buf_text(out, MASK);
    put_without_rejected(bundle, slice_from(text, end), out);
}

/* A stored event may have a notify-command with its arguments, and without quotation marks.
 * Returns the offset of the arguments, or the length of the text. */
static size_t find_command_arguments(struct slice text)
{
    const struct slice lead = SLICE_LIT("notify-command: cannot run ");
    const uint8_t *found = slice_find(text, lead);

    if (!found)
        return text.len;
    for (size_t i = (size_t)(found - text.p) + lead.len; i < text.len; i++) {
        if (text.p[i] <= ' ')
            return text.p[i - 1] == ':' ? text.len : i + 1;
    }
    return text.len;
}

static void put_masked(const struct bundle *bundle, struct slice text, size_t from, struct buf *out)
{
    const size_t arguments = find_command_arguments(text);

    put_without_quotations(bundle, slice_sub(text, 0, arguments), from, out);
    if (arguments < text.len)
        buf_text(out, MASK);
}

static void mask_string(const struct bundle *bundle, json_t *string, bool is_error)
{
    const struct slice text = slice_str(json_string_value(string));
    struct buf masked;

    buf_init(&masked, SIZE_MAX);
    put_masked(bundle, text, is_error ? 0 : find_file_error(bundle, text), &masked);
    json_string_set_nocheck(string, buf_cstr(&masked) ? buf_cstr(&masked) : MASK);
    buf_free(&masked);
}

/* The JSON parser limits the depth. NOLINTNEXTLINE(misc-no-recursion) */
static void mask_tree(const struct bundle *bundle, json_t *json, bool is_error)
{
    if (x4_json_int(json, "number") == EVENT_CONFIG_REJECTED)
        is_error = true;
    if (json_is_string(json))
        mask_string(bundle, json, is_error);
    JSON_FOR(item, json)
        mask_tree(bundle, item, is_error);
    JSON_FOR_MEMBER(key, member, json)
        mask_tree(bundle, member, is_error);
}

void quotes_mask_json(const struct bundle *bundle, json_t *json)
{
    mask_tree(bundle, json, false);
}

/* The journal shows no event numbers, so the event is found by its text in the catalogue. */
static size_t find_error(const struct bundle *bundle, struct slice line)
{
    struct slice pattern = slice_str(event_find(EVENT_CONFIG_REJECTED)->text);
    const uint8_t *event = slice_find(line, slice_take_until(&pattern, '{'));

    return event ? (size_t)(event - line.p) : find_file_error(bundle, line);
}

void quotes_mask_lines(const struct bundle *bundle, struct slice text, struct buf *out)
{
    while (text.len) {
        const struct slice line = slice_take_until(&text, '\n');
        json_t *json = slice_has_prefix(line, "{") ? x4_json_parse(line) : NULL;

        if (json) {
            quotes_mask_json(bundle, json);
            json_dump_callback(json, x4_json_append, out, JSON_COMPACT);
        } else {
            put_masked(bundle, line, find_error(bundle, line), out);
        }
        buf_u8(out, '\n');
        json_decref(json);
    }
}
