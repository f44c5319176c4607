/* SPDX-License-Identifier: Apache-2.0 */
/* Turns a row of either engine into the record that the caller of a scan expects (scan.h). */
#include "store/scan.h"
#include "store/checksum.h"

#include <assert.h>

static bool copy_record(struct scan *s, const struct record_shape *shape, scan_take_fn *read_record,
                        void *row)
{
    s->result = record_copy(shape, s->arena, read_record(row, shape, s->ctx), s->ctx);
    return false;
}

static bool copy_object(struct scan *s, scan_take_fn *read_record, void *row)
{
    struct store_object *out = s->ctx;
    struct slice sums;

    *out = (struct store_object){.id = s->id};
    read_record(row, &record_one_slice, &sums);
    read_record(row, &record_one_slice, &out->envelope);
    copy_record(s, &record_object, read_record, row);
    if (!s->result && !checksum_matches_envelope(s->checksummer, out, checksum_at(sums, 0)))
        s->result = X4_EDAMAGED;
    return false;
}

/* All items are read at startup, so only the essential object columns are selected. */
static const struct record_field object_numbers[] = {{RECORD_FIELD(store_object, kind)},
                                                     {RECORD_FIELD(store_object, priority)},
                                                     {RECORD_FIELD(store_object, arrival_ms)},
                                                     {RECORD_FIELD(store_object, content_len)},
                                                     {.size = 0}};
static const struct record_shape brief_object = {sizeof(struct store_object), object_numbers};

/* The last column is empty if the other records are missing, and a space if there are none. */
static bool deliver_arrival(struct scan *s, scan_take_fn *read_record, void *row)
{
    struct store_arrival arrival;

    read_record(row, &record_track, &arrival.record);
    read_record(row, &record_one_slice, &arrival.others);
    arrival.has_all_others = arrival.others.len > 0;
    return s->each.arrival(s->ctx, &arrival);
}

static bool deliver_row(struct scan *s, scan_take_fn *read_record, void *row)
{
    struct store_queued queued;
    struct store_object_summary summary;
    struct op op; /* op.u is used as storage for any of the other record types. */
    struct slice name;

    switch (s->kind) {
    case SCAN_OBJECT: return copy_object(s, read_record, row);
    case SCAN_ITEM: return copy_record(s, &record_item, read_record, row);
    case SCAN_DELIVERY: return copy_record(s, &record_delivery, read_record, row);
    case SCAN_DIRECTORY_VERSION:
    case SCAN_HIGHEST_EPOCH: return copy_record(s, &record_one_number, read_record, row);
    case SCAN_HAS_DIGEST: *(bool *)s->ctx = true; return false;
    case SCAN_OBJECTS: return s->each.object(s->ctx, read_record(row, &record_summary, &summary));
    case SCAN_PARTIALS:
        return s->each.partial(s->ctx,
                               read_record(row, &record_partial, &(struct store_partial){0}));
    case SCAN_DELIVERIES_AFTER:
    case SCAN_DELIVERIES_BEFORE:
        return s->each.delivery(s->ctx, read_record(row, &record_delivery, &op.u));
    case SCAN_SELECTED:
    case SCAN_BY_NUMBERS:
        return s->each.numbered(s->ctx, read_record(row, &record_numbered, &op.u));
    case SCAN_COUNTERS: return s->each.counter(s->ctx, read_record(row, &record_counter, &op.u));
    case SCAN_TRACK_AFTER:
    case SCAN_TRACK_BEFORE: return s->each.track(s->ctx, read_record(row, &record_track, &op.u));
    case SCAN_ARRIVALS: return deliver_arrival(s, read_record, row);
    case SCAN_EVENTS: return s->each.event(s->ctx, read_record(row, &record_event, &op.u));
    case SCAN_ENTRIES: return s->each.entry(s->ctx, read_record(row, &record_entry, &op.u));
    case SCAN_NOTES:
    case SCAN_ALL_NOTES: return s->each.note(s->ctx, read_record(row, &record_note, &op.u));
    case SCAN_REQUESTS: return s->each.request(s->ctx, read_record(row, &record_request, &op.u));
    case SCAN_ITEMS:
    case SCAN_QUEUE:
    case SCAN_IDS:
        read_record(row, &record_item, &queued.item);
        queued.object = (struct store_object){.id = queued.item.object_id};
        read_record(row, s->kind == SCAN_ITEMS ? &brief_object : &record_object, &queued.object);
        return s->each.queued(s->ctx, &queued);
    case SCAN_DIGESTS:
    case SCAN_LENGTHS:
        read_record(row, &record_one_slice, &name);
        read_record(row, &record_one_number, &op.u.number);
        return s->each.pair(s->ctx, name, op.u.number);
    case SCAN_MAILBOXES: read_record(row, &record_one_slice, &name); s->each.mailbox(s->ctx, name);
    }
    return true;
}

bool scan_row(struct scan *scan, scan_take_fn *read_record, void *row)
{
    assert(!scan->has_ended);
    scan->has_ended = !deliver_row(scan, read_record, row);
    return !scan->has_ended;
}

enum event_way scan_event_way(const struct store_event_filter *filter, int64_t *bound)
{
    if (filter->before) {
        *bound = filter->before;
        return EVENTS_BEFORE;
    }
    if (filter->after == 0 && filter->limit > 0) {
        *bound = filter->limit;
        return EVENTS_LAST;
    }
    *bound = filter->after;
    return EVENTS_AFTER;
}
