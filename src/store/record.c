/* SPDX-License-Identifier: Apache-2.0 */
/* The fields of each record of the store, and the functions that go by them (record.h). */
#include "store/record.h"

#include "store/engine.h"

#include <stdlib.h>

/* clang-format off */

#define COLUMN_AS(type, member, name) RECORD_FIELD(type, member), RECORD_COLUMN, name
#define COLUMN(type, member)          COLUMN_AS(type, member, #member)
#define KEY(type, member)             RECORD_FIELD(type, member), RECORD_KEY
#define MEMBER(type, member)          RECORD_FIELD(type, member), RECORD_MEMBER
#define FIELDS(...)                   (const struct record_field[]){__VA_ARGS__, {.size = 0}}

/* ---- the tables; HACKING.md says how to add a column ----------------------------------------- */

/* The table of items repeats these columns, so that a scan of the queue reads no envelopes. */
const struct record_shape record_object = {sizeof(struct store_object), FIELDS(
    {COLUMN(store_object, kind)},
    {COLUMN(store_object, priority)},
    {COLUMN(store_object, arrival_ms)},
    {COLUMN(store_object, content_len)},
    {COLUMN(store_object, mts_id)},
    {COLUMN(store_object, source)},
    {MEMBER(store_object, id)}, {MEMBER(store_object, envelope)}, {MEMBER(store_object, content)}
), "object"};

const struct record_shape record_item = {sizeof(struct store_item), FIELDS(
    {KEY(store_item, id)}, {KEY(store_item, object_id)},
    {COLUMN(store_item, state)},
    {COLUMN(store_item, attempts)},
    {COLUMN(store_item, next_ms)},
    {COLUMN(store_item, expires_ms)},
    {COLUMN(store_item, queue)},
    {COLUMN(store_item, recipients), .is_binary = true},
    {COLUMN(store_item, reason)}
), "item"};

static const struct record_field delivery_fields[] = {
    {KEY(store_delivery, id)}, {KEY(store_delivery, object_id)},
    {COLUMN(store_delivery, mailbox)},
    {COLUMN(store_delivery, delivered_ms)},
    {COLUMN_AS(store_delivery, read, "seen")},
    {COLUMN(store_delivery, envelope), .is_binary = true},
    {.size = 0}};
const struct record_shape record_delivery = {sizeof(struct store_delivery), delivery_fields, "delivery"};

const struct record_shape record_numbered = {sizeof(struct store_numbered), FIELDS(
    {KEY(store_numbered, mailbox)}, {KEY(store_numbered, delivery_id)},
    {COLUMN(store_numbered, number)},
    {COLUMN(store_numbered, object_id)},
    {COLUMN(store_numbered, parent)},
    {COLUMN(store_numbered, type)},
    {COLUMN(store_numbered, status)},
    {COLUMN(store_numbered, created_ms)},
    {COLUMN(store_numbered, summary), .is_binary = true}
), "numbered"};

const struct record_shape record_counter = {sizeof(struct store_counter), FIELDS(
    {KEY(store_counter, mailbox)},
    {COLUMN(store_counter, last_number)},
    {COLUMN(store_counter, last_delivery)},
    {COLUMN(store_counter, version)},
    {COLUMN(store_counter, renamed_in)}
), "counter"};

const struct record_shape record_track = {sizeof(struct store_track), FIELDS(
    {KEY(store_track, number)},
    {COLUMN(store_track, time_ms)},
    {COLUMN(store_track, mts_id)},
    {COLUMN(store_track, action)},
    {COLUMN(store_track, detail)}
), "track"};

const struct record_shape record_event = {sizeof(struct store_event), FIELDS(
    {KEY(store_event, seq)},
    {COLUMN(store_event, time_ms)},
    {COLUMN(store_event, number)},
    {COLUMN(store_event, severity)},
    {COLUMN(store_event, json)}
), "event"};

const struct record_shape record_entry = {sizeof(struct store_entry), FIELDS(
    {KEY(store_entry, dn)},
    {COLUMN(store_entry, class_name)},
    {COLUMN(store_entry, json)}
), "entry"};

const struct record_shape record_note = {sizeof(struct store_note), FIELDS(
    {KEY(store_note, topic)}, {KEY(store_note, key)},
    {COLUMN(store_note, until_ms)},
    {COLUMN(store_note, json)}
), "note"};

/* ---- records whose statements name their columns themselves ---------------------------------- */

/* These list their slices, and the numbers that a copy of the store has to verify. */
const struct record_shape record_partial = {sizeof(struct store_partial), FIELDS(
    {KEY(store_partial, chunks)}, {KEY(store_partial, state)}, {KEY(store_partial, object_id)},
    {MEMBER(store_partial, tail)}, {MEMBER(store_partial, frame)}, {MEMBER(store_partial, former_state)})};
const struct record_shape record_digest = {sizeof(struct op_digest), FIELDS(
    {MEMBER(op_digest, digest)}, {MEMBER(op_digest, until_ms)})};
const struct record_shape record_addition = {sizeof(struct op_addition), delivery_fields};
/* These are read in this order. */
const struct record_shape record_node = {sizeof(struct store_node), FIELDS(
    {KEY(store_node, name)}, {KEY(store_node, state.json)}, {KEY(store_node, epoch)},
    {KEY(store_node, session)}, {KEY(store_node, heartbeat)}, {KEY(store_node, dead)},
    {KEY(store_node, speaks)}, {KEY(store_node, state.directory)}, {KEY(store_node, state.flags)},
    {KEY(store_node, state.addresses)})};
const struct record_shape record_queue = {sizeof(struct store_queue), FIELDS(
    {KEY(store_queue, dn)}, {KEY(store_queue, state.json)}, {KEY(store_queue, id)},
    {KEY(store_queue, home)}, {KEY(store_queue, moves)}, {KEY(store_queue, state.activation)},
    {KEY(store_queue, state.open_retry)}, {KEY(store_queue, state.length)})};
const struct record_shape record_request = {sizeof(struct store_request), FIELDS(
    {KEY(store_request, id)}, {KEY(store_request, to)}, {KEY(store_request, what)}, {KEY(store_request, answer)})};
const struct record_shape record_summary = {sizeof(struct store_object_summary), FIELDS(
    {KEY(store_object_summary, object_id)}, {KEY(store_object_summary, content_len)},
    {KEY(store_object_summary, envelope_len)}, {KEY(store_object_summary, mts_id)},
    {KEY(store_object_summary, queued)}, {KEY(store_object_summary, first_mailbox)},
    {KEY(store_object_summary, last_mailbox)})};

const struct record_shape record_one_number = {sizeof(int64_t), FIELDS({.size = sizeof(int64_t)})};
const struct record_shape record_one_slice = {sizeof(struct slice), FIELDS({.size = sizeof(struct slice), true})};
/* clang-format on */

/* ---- deep copies ----------------------------------------------------------------------------- */

int record_copy(const struct record_shape *shape, struct arena *arena, const void *from, void *to)
{
    memmove(to, from, shape->size);
    for (const struct record_field *f = shape->fields; f->size; f++) {
        if (!f->is_slice || !slice_present(record_slice(f, from)))
            continue;
        record_set_slice(f, to, arena_dup(arena, record_slice(f, from)));
        if (!slice_present(record_slice(f, to)))
            return X4_ENOMEM;
    }
    return X4_OK;
}

void *record_clone(const struct record_shape *shape, const void *from)
{
    size_t size = shape->size;
    uint8_t *copy;

    for (const struct record_field *f = shape->fields; f->size; f++)
        size += f->is_slice ? record_slice(f, from).len : 0;
    copy = malloc(size);
    if (!copy)
        return NULL;
    memcpy(copy, from, shape->size);
    size = shape->size;
    for (const struct record_field *f = shape->fields; f->size; f++) {
        const struct slice s = f->is_slice ? record_slice(f, from) : SLICE_NONE;

        if (!slice_present(s))
            continue;
        if (s.len)
            memcpy(copy + size, s.p, s.len);
        record_set_slice(f, copy, slice_make(copy + size, s.len));
        size += s.len;
    }
    return copy;
}
