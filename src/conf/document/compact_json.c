/* SPDX-License-Identifier: Apache-2.0 */
/* A fast printer of JSON. It handles the common values itself, and leaves all others to jansson. */
#include "conf/document/compact_json.h"

#include "base/decimal.h"
#include "base/json.h"
#include "text/utf8.h"

/* Strings that may need escapes are rare, so we leave them to jansson and need not know its rules.
 */
void compact_json_string(const char *prefix, struct slice text, struct buf *out)
{
    struct slice rest = text;
    size_t start;

    if (*prefix)
        buf_text(out, prefix);
    start = out->len;
    buf_u8(out, '"');
    utf8_put_plain(out, &rest);
    buf_u8(out, '"');
    if (rest.len) {
        out->len = start;
        x4_json_print_new(json_stringn((const char *)text.p, text.len), out);
    }
}

static void print_object(json_t *object, struct buf *out)
{
    void *const first = json_object_iter(object);

    buf_u8(out, '{');
    for (void *it = first; it; it = json_object_iter_next(object, it)) {
        compact_json_string(it == first ? "" : ",", slice_str(json_object_iter_key(it)), out);
        buf_u8(out, ':');
        compact_json_print(json_object_iter_value(it), out);
    }
    buf_u8(out, '}');
}

static void print_array(const json_t *array, struct buf *out)
{
    buf_u8(out, '[');
    JSON_FOR_AT(i, item, array) {
        if (i > 0)
            buf_u8(out, ',');
        compact_json_print(item, out);
    }
    buf_u8(out, ']');
}

void compact_json_print(const json_t *value, struct buf *out)
{
    if (json_is_string(value))
        compact_json_string("", slice_make(json_string_value(value), json_string_length(value)),
                            out);
    else if (json_is_integer(value))
        decimal_print(out, json_integer_value(value), 1);
    else if (json_is_object(value))
        print_object((json_t *)(uintptr_t)value, out);
    else if (json_is_array(value))
        print_array(value, out);
    else
        x4_json_print(value, out);
}
