/* SPDX-License-Identifier: Apache-2.0 */
/* Wrappers around jansson that parse JSON, read objects and arrays, and print into a buffer.
 * JSON is parsed nowhere else (tools/check-layers sees to that), so that all programs agree on what
 * can be read. The parsers return NULL for a text that they cannot read; a caller must take that
 * for an error, never for an empty list. */
#pragma once

#include "base/buf.h"
#include "base/error.h"
#include "base/slice.h"

#include <jansson.h>

/* Texts in our own records and answers may have come from a peer, and hold any character. A
 * tracking record may repeat a member (docs/internals/search.md). */
#define X4_JSON_OURS (JSON_ALLOW_NUL | JSON_DECODE_ANY)

/* Parses what one of our programs has written, such as a stored record or an answer of the API. */
static inline json_t *x4_json_parse(struct slice text)
{
    return json_loadb(text.p ? (const char *)text.p : "", text.len, X4_JSON_OURS, NULL);
}

/* Like x4_json_parse(), but reads a file. With as_reals, integers are read as reals, so that none
 * is too large. */
static inline json_t *x4_json_parse_file(const char *path, bool as_reals)
{
    return json_load_file(path, X4_JSON_OURS | (as_reals ? JSON_DECODE_INT_AS_REAL : 0), NULL);
}

/* Parses the request of a client, which must be an object or an array. A NUL or a repeated member
 * is refused, because two readers could understand it differently. error may be NULL. */
static inline json_t *x4_json_parse_request(struct slice text, json_error_t *error)
{
    return json_loadb(text.p ? (const char *)text.p : "", text.len, JSON_REJECT_DUPLICATES, error);
}

/* These read a member of an object. One that is missing or has another type gives NULL, 0 or false.
 */
static inline const char *x4_json_text(const json_t *object, const char *name)
{
    return json_string_value(json_object_get(object, name));
}

static inline const char *x4_json_text_or(const json_t *object, const char *name,
                                          const char *otherwise)
{
    return x4_json_text(object, name) ? x4_json_text(object, name) : otherwise;
}

static inline bool x4_json_text_is(const json_t *object, const char *name, const char *text)
{
    return slice_eq(slice_str(x4_json_text_or(object, name, "")), slice_str(text));
}

static inline json_int_t x4_json_int(const json_t *object, const char *name)
{
    return json_integer_value(json_object_get(object, name));
}

static inline bool x4_json_flag(const json_t *object, const char *name)
{
    return json_is_true(json_object_get(object, name));
}

/* Loops over the items of an array and the members of an object; any other value has none. Unlike
 * those of jansson, they declare their variables. That is all the outer "for" is there for: it runs
 * once, so "break" works as usual. The array or object is evaluated again in each round. */
#define JSON_FOR(item, array) JSON_FOR_AT(item##_at, item, array)
#define JSON_FOR_AT(i, item, array)                                                                \
    for (size_t i = 0; i != SIZE_MAX; i = SIZE_MAX)                                                \
        for (json_t * item; (item = json_array_get(array, i)) != NULL; i++)
#define JSON_FOR_MEMBER(key, value, object)                                                        \
    for (const char *key = x4_json_key_after(object, NULL); key; key = NULL)                       \
        for (json_t * value;                                                                       \
             key && (value = json_object_iter_value(json_object_key_to_iter(key)));                \
             key = x4_json_key_after(object, key))

static inline const char *x4_json_key_after(const json_t *object, const char *key)
{
    json_t *o = (json_t *)(uintptr_t)object; /* jansson only reads it. */

    return json_object_iter_key(key ? json_object_iter_next(o, json_object_key_to_iter(key))
                                    : json_object_iter(o));
}

/* Returns the text of a buffer as a string, or NULL if the buffer has failed. Frees the buffer. */
static inline json_t *x4_json_take_text(struct buf *text)
{
    json_t *string = json_string(buf_cstr(text));

    buf_free(text);
    return string;
}

/* Releases what the place holds, and gives it the caller's reference. Either may be NULL. */
static inline void x4_json_replace(json_t **place, json_t *value)
{
    json_decref(*place);
    *place = value;
}

static inline int x4_json_append(const char *text, size_t len, void *out)
{
    buf_append(out, text, len);
    return ((struct buf *)out)->error;
}

/* Appends a value in compact form. If the value is NULL, as after a constructor has failed, the
 * buffer gets the error X4_ENOMEM. */
static inline void x4_json_print(const json_t *value, struct buf *out)
{
    if (json_dump_callback(value, x4_json_append, out, JSON_COMPACT | JSON_ENCODE_ANY))
        buf_fail(out, X4_ENOMEM);
}

/* Like x4_json_print(), but also releases the caller's reference to the value. */
static inline void x4_json_print_new(json_t *value, struct buf *out)
{
    x4_json_print(value, out);
    json_decref(value);
}
