/* SPDX-License-Identifier: Apache-2.0 */
#include "memory_store/memory.h"
#include "store/record.h"

#include <stdio.h>

static void lock(struct engine_memory *e)
{
    pthread_mutex_lock(&e->lock);
}

static int unlock(struct engine_memory *e, int rc)
{
    pthread_mutex_unlock(&e->lock);
    return rc;
}

/* ---- lookups --------------------------------------------------------------------------------- */

static int get_object(struct engine_memory *e, int64_t id, struct arena *arena,
                      struct store_object *out)
{
    const struct store_object *object = memory_get(e, 'O', id);
    struct store_object shown;

    if (!object)
        return X4_ENOTFOUND;
    shown = *object;
    shown.content = SLICE_NONE;
    return record_copy(&record_object, arena, &shown, out);
}

static int get_object_locked(struct engine *engine, int64_t id, struct arena *arena,
                             struct store_object *out)
{
    struct engine_memory *e = memory_of(engine);

    lock(e);
    return unlock(e, get_object(e, id, arena, out));
}

static int get_item(struct engine *engine, int64_t id, struct arena *arena, struct store_item *out)
{
    struct engine_memory *e = memory_of(engine);
    const struct store_item *item;

    lock(e);
    item = memory_get(e, 'I', id);
    return unlock(e, item ? record_copy(&record_item, arena, item, out) : X4_ENOTFOUND);
}

static int get_delivery(struct engine *engine, int64_t id, struct arena *arena,
                        struct store_delivery *out)
{
    struct engine_memory *e = memory_of(engine);
    const struct store_delivery *delivery;

    lock(e);
    delivery = memory_get(e, 'V', id);
    return unlock(e, delivery ? record_copy(&record_delivery, arena, delivery, out) : X4_ENOTFOUND);
}

static int has_digest(struct engine *engine, struct slice digest, bool *out)
{
    struct engine_memory *e = memory_of(engine);
    struct memory_key key;

    memory_key_table(&key, 'D');
    memory_key_octets(&key, digest);
    lock(e);
    *out = kv_get(e->kv, memory_key(&key)) != NULL;
    return unlock(e, X4_OK);
}

/* ---- contents -------------------------------------------------------------------------------- */

int64_t memory_content(const struct engine_memory *e, int64_t object_id)
{
    const int64_t *number = memory_get(e, 'P', object_id);

    return number ? *number : 0;
}

bool memory_is_complete(const struct engine_memory *e, const struct store_object *object)
{
    struct content_size size = {.kind = object->kind,
                                .stated = object->content_len,
                                .is_inside = slice_present(object->content),
                                .inside = object->content.len};
    struct kv_entry at = {.value = NULL};
    struct memory_key prefix;

    memory_key_table(&prefix, 'C');
    memory_key_int(&prefix, memory_content(e, object->id));
    while (memory_next(e, &prefix, &at)) {
        const struct op_chunk *chunk = at.value;

        size.sum += chunk->data.len;
        size.end = (uint64_t)chunk->seq * LIMIT_CHUNK + chunk->data.len;
    }
    return content_is_complete(&size);
}

static struct slice find_chunk(const struct engine_memory *e, int64_t object_id, uint64_t seq)
{
    struct memory_key key;
    const struct op_chunk *chunk;

    memory_key_table(&key, 'C');
    memory_key_int(&key, memory_content(e, object_id));
    memory_key_int(&key, (int64_t)seq);
    chunk = kv_get(e->kv, memory_key(&key));
    return chunk ? chunk->data : SLICE_NONE;
}

static int read_content(const struct engine_memory *e, int64_t object_id, struct content_span *span)
{
    const struct store_object *object = memory_get(e, 'O', object_id);
    uint64_t at = span->offset;

    if (!object)
        return X4_ENOTFOUND;
    while (span->got < span->len && at < object->content_len) {
        const bool whole = slice_present(object->content);
        const struct slice piece =
            whole ? object->content : find_chunk(e, object_id, at / LIMIT_CHUNK);
        const struct slice part =
            slice_sub(piece, (size_t)(whole ? at : at % LIMIT_CHUNK), span->len - span->got);

        if (part.len == 0)
            return X4_EDAMAGED;
        memcpy(span->to + span->got, part.p, part.len);
        span->got += part.len;
        at += part.len;
    }
    return X4_OK;
}

int memory_read_content(struct engine *engine, int64_t object_id, struct content_span *span)
{
    struct engine_memory *e = memory_of(engine);

    lock(e);
    return unlock(e, read_content(e, object_id, span));
}

/* ---- scans ----------------------------------------------------------------------------------- */

static int scan_items(struct engine *engine, store_queued_fn *each, void *ctx)
{
    struct engine_memory *e = memory_of(engine);
    struct kv_entry at = {.value = NULL};
    struct memory_key prefix;
    bool go_on = true;

    memory_key_table(&prefix, 'I');
    lock(e);
    while (go_on && memory_next(e, &prefix, &at)) {
        const struct store_item *item = at.value;
        const struct store_object *object = memory_get(e, 'O', item->object_id);
        struct store_queued queued = {.item = *item, .object = *object};

        queued.object.envelope = queued.object.content = SLICE_NONE;
        queued.object.mts_id = queued.object.source = SLICE_NONE;
        go_on = each(ctx, &queued);
    }
    return unlock(e, X4_OK);
}

/* Deliveries to a mailbox with ids above after; or, if before is not 0, below it and backward. */
struct delivery_range {
    struct slice mailbox;
    int64_t after, before;
};

static int scan_deliveries(struct engine *engine, const struct delivery_range *range,
                           store_delivery_fn *each, void *ctx)
{
    struct engine_memory *e = memory_of(engine);
    struct kv_entry at = {.value = NULL};
    struct memory_key prefix;
    bool go_on = true;
    struct buf earlier;
    int64_t id;
    int rc;

    memory_key_table(&prefix, 'M');
    memory_key_text(&prefix, range->mailbox);
    buf_init(&earlier, SIZE_MAX / 2);
    lock(e);
    while (go_on && memory_next(e, &prefix, &at)) {
        id = *(const int64_t *)at.value;
        if (id < range->before)
            buf_append(&earlier, &id, sizeof(id));
        else if (!range->before && id > range->after)
            go_on = each(ctx, memory_get(e, 'V', id));
    }
    rc = earlier.error;
    for (size_t end = earlier.len; !rc && go_on && end > 0; end -= sizeof(id)) {
        memcpy(&id, earlier.p + end - sizeof(id), sizeof(id));
        go_on = each(ctx, memory_get(e, 'V', id));
    }
    buf_free(&earlier);
    return unlock(e, rc);
}

static bool is_before(struct slice a, struct slice b)
{
    const size_t common = a.len < b.len ? a.len : b.len;
    const int order = common ? memcmp(a.p, b.p, common) : 0;

    return order ? order < 0 : a.len < b.len;
}

/* The index of mailboxes is in order of their lengths, so all deliveries are looked at. */
static int next_mailbox(struct engine *engine, struct slice after, struct buf *out)
{
    struct engine_memory *e = memory_of(engine);
    const struct store_delivery *first = NULL;
    struct kv_entry at = {.value = NULL};
    struct memory_key prefix;

    memory_key_table(&prefix, 'V');
    lock(e);
    while (memory_next(e, &prefix, &at)) {
        const struct store_delivery *d = at.value;

        if (is_before(after, d->mailbox) && (!first || is_before(d->mailbox, first->mailbox)))
            first = d;
    }
    if (first)
        buf_slice(out, first->mailbox);
    return unlock(e, first ? out->error : X4_ENOTFOUND);
}

static int scan_mailboxes(struct engine *engine, struct slice after, unsigned limit,
                          store_name_fn *each, void *ctx)
{
    struct buf names[2];
    int rc = X4_OK;

    buf_init(&names[0], LIMIT_ORADDR_TEXT);
    buf_init(&names[1], LIMIT_ORADDR_TEXT);
    for (unsigned i = 0; i < limit && !rc; i++) {
        struct buf *name = &names[i % 2];

        buf_reset(name);
        rc = next_mailbox(engine, after, name);
        after = buf_view(name);
        if (!rc)
            each(ctx, after);
    }
    buf_free(&names[0]);
    buf_free(&names[1]);
    return rc == X4_ENOTFOUND ? X4_OK : rc;
}

struct store_total memory_total(const struct engine_memory *e, struct slice mailbox)
{
    const struct memory_key key = memory_key_of_text('B', mailbox, 0);
    const struct store_total *stored = kv_get(e->kv, memory_key(&key));
    struct store_total total = stored ? *stored : (struct store_total){.entries = 0};

    total.mailbox = mailbox;
    return total;
}

int memory_get_total(struct engine *engine, struct store_total *total)
{
    struct engine_memory *e = memory_of(engine);
    struct kv_entry at = {.value = NULL};
    struct memory_key prefix;

    memory_key_table(&prefix, 'M');
    memory_key_text(&prefix, total->mailbox);
    lock(e);
    *total = memory_total(e, total->mailbox);
    while (memory_next(e, &prefix, &at))
        total->last = *(const int64_t *)at.value;
    return unlock(e, X4_OK);
}

static int scan_track(struct engine *engine, struct slice local_id, int64_t after,
                      store_track_fn *each, void *ctx)
{
    struct engine_memory *e = memory_of(engine);
    struct kv_entry at = {.value = NULL};
    struct memory_key prefix;
    bool go_on = true;

    memory_key_table(&prefix, 'W');
    memory_key_text(&prefix, local_id);
    lock(e);
    while (go_on && memory_next(e, &prefix, &at)) {
        const int64_t number = *(const int64_t *)at.value;

        if (number > after)
            go_on = each(ctx, memory_get(e, 'T', number));
    }
    return unlock(e, X4_OK);
}

static int scan_track_before(struct engine *engine, int64_t before, store_track_fn *each, void *ctx)
{
    struct engine_memory *e = memory_of(engine);
    bool go_on = true;

    lock(e);
    if (before > e->last_track)
        before = e->last_track + 1;
    while (go_on && --before > 0) {
        const struct store_track *track = memory_get(e, 'T', before);

        if (track)
            go_on = each(ctx, track);
    }
    return unlock(e, X4_OK);
}

/* The other records are never supplied, so searches of this store load every message. */
static bool pass_arrival(void *ctx, const struct store_track *track)
{
    const struct scan *s = ctx;

    return !slice_find(SLICE_LIT(SQL_IS_ARRIVAL), track->action) ||
           s->each.arrival(s->ctx, &(struct store_arrival){*track});
}

/* The number after which the newest limit events come. */
static int64_t before_newest(const struct engine_memory *e, const struct store_event_filter *range)
{
    int64_t seq = e->last_event;

    for (unsigned n = 0; seq > 0; seq--) {
        const struct store_event *event = memory_get(e, 'E', seq);

        if (event && event->severity >= range->least && n++ == range->limit)
            break;
    }
    return seq;
}

static int scan_events_before(struct engine_memory *e, const struct store_event_filter *range,
                              store_event_fn *each, void *ctx)
{
    bool go_on = true;

    lock(e);
    for (int64_t seq = range->before > e->last_event ? e->last_event : range->before - 1;
         go_on && seq > 0; seq--) {
        const struct store_event *event = memory_get(e, 'E', seq);

        if (event && event->severity >= range->least)
            go_on = each(ctx, event);
    }
    return unlock(e, X4_OK);
}

static int scan_events(struct engine *engine, const struct store_event_filter *range,
                       store_event_fn *each, void *ctx)
{
    struct engine_memory *e = memory_of(engine);
    struct kv_entry at = {.value = NULL};
    int64_t after = range->after;
    struct memory_key prefix;
    bool go_on = true;

    if (range->before)
        return scan_events_before(e, range, each, ctx);
    memory_key_table(&prefix, 'E');
    lock(e);
    if (after == 0 && range->limit > 0)
        after = before_newest(e, range);
    while (go_on && memory_next(e, &prefix, &at)) {
        const struct store_event *event = at.value;

        if (event->seq > after && event->severity >= range->least)
            go_on = each(ctx, event);
    }
    return unlock(e, X4_OK);
}

static bool is_after(struct slice a, struct slice b)
{
    const size_t common = a.len < b.len ? a.len : b.len;
    const int order = common ? memcmp(a.p, b.p, common) : 0;

    return order ? order > 0 : a.len > b.len;
}

/* The map has no way back, so the notes are collected first. */
static int scan_notes(struct engine *engine, const struct store_note_range *range,
                      store_note_fn *each, void *ctx)
{
    const struct memory_key topic = memory_key_of_note(range->topic, SLICE_NONE);
    struct engine_memory *e = memory_of(engine);
    struct kv_entry at = {.value = NULL};
    struct store_note note;
    struct buf found;
    int rc;

    buf_init(&found, SIZE_MAX / 2);
    lock(e);
    while (memory_next(e, &topic, &at)) {
        note = *(const struct store_note *)at.value;
        if (!is_after(range->first, note.key) && !is_after(note.key, range->last))
            buf_append(&found, &note, sizeof(note));
    }
    rc = found.error;
    for (size_t i = 0; !rc && i < found.len; i += sizeof(note)) {
        memcpy(&note, buf_view(&found).p + (range->backward ? found.len - sizeof(note) - i : i),
               sizeof(note));
        if (!each(ctx, &note))
            break;
    }
    buf_free(&found);
    return unlock(e, rc);
}

static int scan_entries(struct engine *engine, store_entry_fn *each, void *ctx)
{
    struct engine_memory *e = memory_of(engine);
    struct kv_entry at = {.value = NULL};
    struct memory_key prefix;
    bool go_on = true;

    memory_key_table(&prefix, 'N');
    lock(e);
    while (go_on && memory_next(e, &prefix, &at))
        go_on = each(ctx, at.value);
    return unlock(e, X4_OK);
}

int memory_scan(struct engine *engine, struct scan *s)
{
    const struct delivery_range after = {s->name, .after = s->id},
                                before = {s->name, .before = s->id};

    switch (s->kind) {
    case SCAN_OBJECT: return s->result = get_object_locked(engine, s->id, s->arena, s->ctx);
    case SCAN_HAS_DIGEST: return has_digest(engine, s->name, s->ctx);
    case SCAN_ITEM: return s->result = get_item(engine, s->id, s->arena, s->ctx);
    case SCAN_DELIVERY: return s->result = get_delivery(engine, s->id, s->arena, s->ctx);
    case SCAN_PARTIALS: return memory_scan_partials(engine, s->each.partial, s->ctx);
    case SCAN_ITEMS: return scan_items(engine, s->each.queued, s->ctx);
    case SCAN_DELIVERIES_AFTER: return scan_deliveries(engine, &after, s->each.delivery, s->ctx);
    case SCAN_DELIVERIES_BEFORE: return scan_deliveries(engine, &before, s->each.delivery, s->ctx);
    case SCAN_MAILBOXES:
        return scan_mailboxes(engine, s->name, (unsigned)s->limit, s->each.mailbox, s->ctx);
    case SCAN_SELECTED: return memory_scan_selected(engine, s->selection, s->each.numbered, s->ctx);
    case SCAN_BY_NUMBERS:
        return memory_get_numbered(engine, &(struct store_numbers){s->name, s->ids, s->count},
                                   s->each.numbered, s->ctx);
    case SCAN_TRACK_AFTER: return scan_track(engine, s->name, s->id, s->each.track, s->ctx);
    case SCAN_TRACK_BEFORE: return scan_track_before(engine, s->id, s->each.track, s->ctx);
    case SCAN_ARRIVALS: return scan_track_before(engine, s->id, pass_arrival, s);
    case SCAN_EVENTS: return scan_events(engine, s->events, s->each.event, s->ctx);
    case SCAN_ENTRIES: return scan_entries(engine, s->each.entry, s->ctx);
    case SCAN_NOTES: return scan_notes(engine, s->notes, s->each.note, s->ctx);
    default: return X4_EUNSUPP;
    }
}

/* ---- checking -------------------------------------------------------------------------------- */

bool memory_is_referred(const struct engine_memory *e, int64_t object_id)
{
    struct kv_entry at = {.value = NULL};
    struct memory_key prefix;

    memory_key_table(&prefix, 'R');
    memory_key_int(&prefix, object_id);
    return memory_next(e, &prefix, &at);
}

/* What is wrong with an object, or NULL. */
static const char *check_object(const struct engine_memory *e, const struct store_object *object)
{
    if (object->kind != STORE_QUARANTINE && !memory_is_referred(e, object->id))
        return "unreferenced object";
    return memory_is_complete(e, object) ? NULL : "incomplete content";
}

/* References to objects cannot be wrong here: put_item() and put_delivery() see to it, and nothing
 * else changes the map. */
/* Subtracts the mailbox's deliveries from its total, which must leave nothing. The key of a total
 * is that of the mailbox's deliveries, but for the table's letter and the number. */
static bool is_total_right(const struct engine_memory *e, const struct kv_entry *stored)
{
    struct store_total rest = *(const struct store_total *)stored->value;
    struct kv_entry at = {.value = NULL};
    struct memory_key prefix;

    memory_key_table(&prefix, 'M');
    memory_key_octets(&prefix, slice_sub(stored->key, 1, stored->key.len - 1 - sizeof(int64_t)));
    while (memory_next(e, &prefix, &at)) {
        const struct store_delivery *d = memory_get(e, 'V', *(const int64_t *)at.value);
        const struct store_object *object = memory_get(e, 'O', d->object_id);

        rest.entries--;
        rest.unread -= !d->read;
        rest.octets -= object ? (int64_t)object->content_len : 0;
    }
    return !rest.entries && !rest.unread && !rest.octets;
}

static bool are_totals_right(const struct engine_memory *e)
{
    struct kv_entry at = {.value = NULL};
    struct memory_key prefix;

    memory_key_table(&prefix, 'B');
    while (memory_next(e, &prefix, &at)) {
        if (!is_total_right(e, &at))
            return false;
    }
    return true;
}

int memory_check(struct engine *engine, char *text, size_t size)
{
    struct engine_memory *e = memory_of(engine);
    struct kv_entry at = {.value = NULL};
    struct memory_key prefix;
    const char *wrong = NULL;

    memory_key_table(&prefix, 'O');
    lock(e);
    while (!wrong && memory_next(e, &prefix, &at)) {
        const struct store_object *object = at.value;

        wrong = check_object(e, object);
        if (wrong)
            snprintf(text, size, "%s: %lld", wrong, (long long)object->id);
    }
    if (!wrong && !are_totals_right(e)) {
        wrong = "wrong totals of a mailbox";
        snprintf(text, size, "%s", wrong);
    }
    return unlock(e, wrong ? X4_EIO : X4_OK);
}
