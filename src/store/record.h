/* SPDX-License-Identifier: Apache-2.0 */
/* Describes the records of store.h field by field (record.c), so that one function can do the same
 * for all of them: copy a record, bind it to a statement, read it from a row, or hash it. This is
 * the only list of a table's columns; sql_template.h puts it into the statements of both engines.
 */
#pragma once

#include "base/arena.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum record_use {
    RECORD_COLUMN, /* named, bound and read by way of this list */
    RECORD_KEY, /* each statement names and binds it itself, but it is read by way of this list */
    RECORD_MEMBER, /* only copied and hashed: the engines store it in ways of their own, if at all
                    */
};

/* A bool, an int or enum, a 64-bit integer, or a struct slice. */
struct record_field {
    size_t offset;
    size_t size; /* 0 ends a list */
    bool is_slice;
    enum record_use use;
    const char *column;
    bool is_binary; /* SQLite stores the slice as a BLOB instead of as TEXT */
    /* The version of the PostgreSQL schema that has added the column. Until the database has
     * reached it, the column is not written, and reads as 0 or empty. */
    int since;
};

/* The beginning of a field's initializer. The size of a number must be one of the above. */
#define RECORD_FIELD(type, member)                                                                 \
    offsetof(struct type, member), sizeof(((struct type *)0)->member),                             \
        _Generic(((struct type *)0)->member, struct slice                                          \
                 : true, default                                                                   \
                 : false)

struct record_shape {
    size_t size;
    const struct record_field *fields;
    const char *name; /* in templates of statements */
};

extern const struct record_shape record_object;
extern const struct record_shape record_partial;
extern const struct record_shape record_item;
extern const struct record_shape record_delivery;
extern const struct record_shape record_addition;
extern const struct record_shape record_numbered;
extern const struct record_shape record_counter;
extern const struct record_shape record_digest; /* struct op_digest */
extern const struct record_shape record_track;
extern const struct record_shape record_event;
extern const struct record_shape record_entry;
extern const struct record_shape record_note;
extern const struct record_shape record_node;
extern const struct record_shape record_queue;
extern const struct record_shape record_request;
extern const struct record_shape record_summary; /* struct store_object_summary */
extern const struct record_shape record_one_number, record_one_slice; /* a column by itself */

static inline struct slice record_slice(const struct record_field *field, const void *record)
{
    return *(const struct slice *)(const void *)((const char *)record + field->offset);
}

static inline void record_set_slice(const struct record_field *field, void *record,
                                    struct slice value)
{
    memcpy((char *)record + field->offset, &value, sizeof(value));
}

static inline int64_t record_number(const struct record_field *field, const void *record)
{
    const void *at = (const char *)record + field->offset;

    switch (field->size) {
    case sizeof(bool): return *(const bool *)at;
    case sizeof(int): return *(const int *)at;
    default: return *(const int64_t *)at;
    }
}

static inline void record_set_number(const struct record_field *field, void *record, int64_t value)
{
    void *at = (char *)record + field->offset;

    switch (field->size) {
    case sizeof(bool): *(bool *)at = value != 0; break;
    case sizeof(int): *(int *)at = (int)value; break;
    default: *(int64_t *)at = value;
    }
}

/* Copies the record at from to to (both of the shape's size), its octets into the arena.
 * X4_ENOMEM. */
int record_copy(const struct record_shape *shape, struct arena *arena, const void *from, void *to);
/* A copy in one block of memory, for free(); NULL: out of memory. */
void *record_clone(const struct record_shape *shape, const void *from);
