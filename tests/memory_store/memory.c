/* SPDX-License-Identifier: Apache-2.0 */
/* The memory engine: the same behaviour as the sqlite engine, without a disk. */
#include "memory_store/memory.h"

#include "memory_store/engine.h"
#include "store/record.h"

#include <stdio.h>
#include <stdlib.h>

/* ---- keys ------------------------------------------------------------------------------------ */

static struct memory_key key_of_reference(int64_t object_id, char who, int64_t id)
{
    struct memory_key key = memory_key_of('R', object_id);
    const uint8_t octet = (uint8_t)who;

    memory_key_octets(&key, slice_make(&octet, 1));
    memory_key_int(&key, id);
    return key;
}

static struct memory_key key_of_service(const struct store_object *object, int64_t item_id)
{
    static const int rank[] = {1, 2, 0}; /* urgent, normal, non-urgent */
    const int priority = object->priority;
    struct memory_key key =
        memory_key_of2('Q', priority < 0 || priority > 2 ? 2 : rank[priority], object->arrival_ms);

    memory_key_int(&key, item_id);
    return key;
}

/* ---- changing the map ------------------------------------------------------------------------ */

int memory_set(struct engine_memory *e, const struct memory_key *key,
               const struct record_shape *shape, const void *record)
{
    void *copy = record_clone(shape, record);

    return copy ? kv_set(e->kv, memory_key(key), copy) : X4_ENOMEM;
}

int memory_set_id(struct engine_memory *e, struct memory_key key, int64_t id)
{
    int64_t *value = malloc(sizeof(*value));

    if (!value)
        return X4_ENOMEM;
    *value = id;
    return kv_set(e->kv, memory_key(&key), value);
}

int memory_unset(struct engine_memory *e, struct memory_key key)
{
    return kv_set(e->kv, memory_key(&key), NULL);
}

int memory_refuse(struct engine_memory *e, int error, const char *what, int64_t id)
{
    snprintf(e->text, sizeof(e->text), "%s %lld", what, (long long)id);
    return error;
}

/* Adds the change's numbers to the total of its mailbox. */
static int change_total(struct engine_memory *e, struct store_total change)
{
    const struct memory_key key = memory_key_of_text('B', change.mailbox, 0);
    const struct store_total before = memory_total(e, change.mailbox);
    struct store_total *after = malloc(sizeof(*after));

    if (!after)
        return X4_ENOMEM;
    *after = (struct store_total){.entries = before.entries + change.entries,
                                  .unread = before.unread + change.unread,
                                  .octets = before.octets + change.octets};
    return kv_set(e->kv, memory_key(&key), after);
}

/* sign is 1 for a delivery that is added, and -1 for one that is removed. */
static int count_delivery(struct engine_memory *e, const struct store_delivery *d, int64_t sign)
{
    const struct store_object *object = memory_get(e, 'O', d->object_id);
    const int64_t octets = object ? (int64_t)object->content_len : 0;

    return change_total(e, (struct store_total){d->mailbox, sign, sign * !d->read, sign * octets});
}

/* ---- objects --------------------------------------------------------------------------------- */

/* The items of an object, taken out of or put into the order of service by its columns. */
static int order_items(struct engine_memory *e, const struct store_object *object, bool in)
{
    struct memory_key prefix = memory_key_of('R', object->id);
    struct kv_entry at = {.value = NULL};
    int rc = X4_OK;

    memory_key_octets(&prefix, SLICE_LIT("I"));
    while (!rc && memory_next(e, &prefix, &at)) {
        const int64_t id = *(const int64_t *)at.value;

        rc = in ? memory_set_id(e, key_of_service(object, id), id)
                : memory_unset(e, key_of_service(object, id));
    }
    return rc;
}

static int resize_deliveries(struct engine_memory *e, int64_t object_id, int64_t growth)
{
    struct memory_key prefix = memory_key_of('R', object_id);
    struct kv_entry at = {.value = NULL};
    int rc = X4_OK;

    memory_key_octets(&prefix, SLICE_LIT("V"));
    while (!rc && growth && memory_next(e, &prefix, &at)) {
        const struct store_delivery *d = memory_get(e, 'V', *(const int64_t *)at.value);

        rc = change_total(e, (struct store_total){d->mailbox, .octets = growth});
    }
    return rc;
}

static int put_object(struct engine_memory *e, const struct op *op)
{
    const struct memory_key key = memory_key_of('O', op->u.object.id);
    const struct store_object *before = kv_get(e->kv, memory_key(&key));
    struct store_object object = op->u.object;
    int rc = before ? order_items(e, before, false) : X4_OK;

    if (before && slice_present(object.content))
        return memory_refuse(e, X4_EEXIST, "content already exists: object", object.id);
    if (before)
        object.content = before->content;
    if (before && !rc)
        rc = resize_deliveries(e, object.id, (int64_t)(object.content_len - before->content_len));
    if (!rc)
        rc = memory_set(e, &key, &record_object, &object);
    return rc ? rc : order_items(e, &object, true);
}

/* ---- items and deliveries -------------------------------------------------------------------- */

static int remove_item(struct engine_memory *e, const struct store_item *item)
{
    const struct store_object *object = memory_get(e, 'O', item->object_id);
    const int64_t id = item->id;
    int rc = memory_unset(e, key_of_reference(item->object_id, 'I', id));

    if (!rc && object)
        rc = memory_unset(e, key_of_service(object, id));
    return rc ? rc : memory_unset(e, memory_key_of('I', id));
}

static int put_item(struct engine_memory *e, const struct op *op)
{
    const struct store_item *item = &op->u.item;
    const struct memory_key key = memory_key_of('I', item->id);
    const struct store_object *object = memory_get(e, 'O', item->object_id);
    const struct store_item *before = kv_get(e->kv, memory_key(&key));
    int rc = X4_OK;

    if (!object)
        return memory_refuse(e, X4_ENOTFOUND, "item refers to a missing object:", item->object_id);
    if (before)
        rc = remove_item(e, before);
    if (!rc)
        rc = memory_set(e, &key, &record_item, item);
    if (!rc)
        rc = memory_set_id(e, key_of_service(object, item->id), item->id);
    return rc ? rc : memory_set_id(e, key_of_reference(item->object_id, 'I', item->id), item->id);
}

static int delete_item(struct engine_memory *e, const struct op *op)
{
    const struct store_item *item = memory_get(e, 'I', op->u.gone.id);

    return item ? remove_item(e, item) : X4_OK;
}

static int remove_delivery(struct engine_memory *e, const struct store_delivery *delivery)
{
    const int64_t id = delivery->id;
    int rc = memory_unset(e, key_of_reference(delivery->object_id, 'V', id));

    if (!rc)
        rc = count_delivery(e, delivery, -1);
    if (!rc)
        rc = memory_unset(e, memory_key_of_text('M', delivery->mailbox, id));
    return rc ? rc : memory_unset(e, memory_key_of('V', id));
}

static int put_delivery(struct engine_memory *e, const struct op *op)
{
    const struct store_delivery *delivery = &op->u.delivery;
    const struct memory_key key = memory_key_of('V', delivery->id);
    const struct store_delivery *before = kv_get(e->kv, memory_key(&key));
    int rc = X4_OK;

    if (!memory_get(e, 'O', delivery->object_id))
        return memory_refuse(e, X4_ENOTFOUND,
                             "delivery refers to a missing object:", delivery->object_id);
    if (before)
        rc = remove_delivery(e, before);
    if (!rc)
        rc = memory_set(e, &key, &record_delivery, delivery);
    if (!rc)
        rc = memory_set_id(e, memory_key_of_text('M', delivery->mailbox, delivery->id),
                           delivery->id);
    if (!rc)
        rc = memory_set_id(e, key_of_reference(delivery->object_id, 'V', delivery->id),
                           delivery->id);
    return rc ? rc : count_delivery(e, delivery, 1);
}

static int add_delivery(struct engine_memory *e, const struct op *op)
{
    const struct op_addition *a = &op->u.addition;
    const struct store_total total = memory_total(e, a->row.mailbox);

    if (store_is_full(a->quota, total.entries, total.octets))
        return memory_refuse(e, X4_EEXIST, "a mailbox is full: object", a->row.object_id);
    return put_delivery(e, op);
}

static int delete_delivery(struct engine_memory *e, const struct op *op)
{
    const struct store_delivery *delivery = memory_get(e, 'V', op->u.gone.id);
    const int rc = delivery ? memory_unnumber(e, delivery) : X4_OK;

    return delivery && !rc ? remove_delivery(e, delivery) : rc;
}

static int set_read(struct engine_memory *e, const struct op *op)
{
    const struct memory_key key = memory_key_of('V', op->u.flag.id);
    const struct store_delivery *before = kv_get(e->kv, memory_key(&key));
    struct store_delivery changed;
    int rc;

    if (!before)
        return X4_OK;
    changed = *before;
    changed.read = op->u.flag.read;
    rc = change_total(e,
                      (struct store_total){before->mailbox, .unread = before->read - changed.read});
    return rc ? rc : memory_set(e, &key, &record_delivery, &changed);
}

/* Each move takes the first one out of the range that is searched. */
static int move_deliveries(struct engine_memory *e, const struct op *op)
{
    struct memory_key prefix;
    int rc = X4_OK;

    memory_key_table(&prefix, 'M');
    memory_key_text(&prefix, op->u.move.from);
    if (memory_next(e, &prefix, &(struct kv_entry){.value = NULL}))
        rc = memory_follow_move(e, &op->u.move);
    while (!rc) {
        struct kv_entry at = {.value = NULL};
        struct store_delivery *copy;
        struct op put = {.kind = OP_PUT_DELIVERY};

        if (!memory_next(e, &prefix, &at))
            break;
        copy = record_clone(&record_delivery, memory_get(e, 'V', *(const int64_t *)at.value));
        if (!copy)
            return X4_ENOMEM;
        put.u.delivery = *copy;
        put.u.delivery.mailbox = op->u.move.to;
        rc = put_delivery(e, &put);
        free(copy);
    }
    return rc;
}

/* ---- digests, tracking, events, directory ---------------------------------------------------- */

static int put_digest(struct engine_memory *e, const struct op *op)
{
    const struct op_digest *digest = &op->u.digest;
    struct memory_key key;

    memory_key_table(&key, 'D');
    memory_key_octets(&key, digest->digest);
    if (digest->claim && kv_get(e->kv, memory_key(&key)))
        return memory_refuse(e, X4_EEXIST,
                             "duplicate: digest already recorded; requested expiry time",
                             digest->until_ms);
    return memory_set(e, &key, &record_digest, digest);
}

static int expect_absent(struct engine_memory *e, const struct op *op)
{
    for (size_t n = 0; n < store_digests_count(op->u.digests); n++) {
        struct memory_key key;

        memory_key_table(&key, 'D');
        memory_key_octets(&key, store_digests_at(op->u.digests, n));
        if (kv_get(e->kv, memory_key(&key)))
            return memory_refuse(e, X4_EEXIST, "duplicate: digests already recorded:", 1);
    }
    return X4_OK;
}

static int put_track(struct engine_memory *e, const struct op *op)
{
    const int64_t number = ++e->last_track;
    const struct memory_key key = memory_key_of('T', number);
    struct store_track track = op->u.track;
    int rc;

    track.number = number;
    rc = memory_set(e, &key, &record_track, &track);
    return rc ? rc
              : memory_set_id(e, memory_key_of_text('W', store_local_id(track.mts_id), number),
                              number);
}

static int redact_track(struct engine_memory *e, const struct op *op)
{
    const struct memory_key key = memory_key_of('T', op->u.track.number);
    const struct store_track *old = memory_get(e, 'T', op->u.track.number);
    struct store_track track;

    if (!old)
        return X4_OK;
    track = *old;
    track.detail = op->u.track.detail;
    return memory_set(e, &key, &record_track, &track);
}

static int put_event(struct engine_memory *e, const struct op *op)
{
    struct store_event event = op->u.event;
    struct memory_key key;

    event.seq = ++e->last_event;
    key = memory_key_of('E', event.seq);
    return memory_set(e, &key, &record_event, &event);
}

static struct memory_key key_of_entry(struct slice dn)
{
    struct memory_key key;

    memory_key_table(&key, 'N');
    memory_key_octets(&key, dn);
    return key;
}

static int put_entry(struct engine_memory *e, const struct op *op)
{
    const struct memory_key key = key_of_entry(op->u.entry.dn);

    return memory_set(e, &key, &record_entry, &op->u.entry);
}

static int delete_entry(struct engine_memory *e, const struct op *op)
{
    return memory_unset(e, key_of_entry(op->u.entry.dn));
}

static int put_note(struct engine_memory *e, const struct op *op)
{
    const struct memory_key key = memory_key_of_note(op->u.note.topic, op->u.note.key);

    return memory_set(e, &key, &record_note, &op->u.note);
}

static int delete_note(struct engine_memory *e, const struct op *op)
{
    return memory_unset(e, memory_key_of_note(op->u.note.topic, op->u.note.key));
}

/* ---- expiry ---------------------------------------------------------------------------------- */

static int expire_tracks(struct engine_memory *e, int64_t before_ms)
{
    struct memory_key prefix;
    struct kv_entry at = {.value = NULL};
    int rc = X4_OK;

    memory_key_table(&prefix, 'T');
    while (!rc && memory_next(e, &prefix, &at)) {
        const struct store_track *track = at.value;
        const int64_t number = memory_key_last(at.key);

        if (track->time_ms >= before_ms || number == e->last_track)
            continue;
        rc = memory_unset(e, memory_key_of_text('W', store_local_id(track->mts_id), number));
        if (!rc)
            rc = kv_set(e->kv, at.key, NULL);
        at.key = SLICE_NONE;
    }
    return rc;
}

static int expire_events(struct engine_memory *e, int64_t before_ms)
{
    struct memory_key prefix;
    struct kv_entry at = {.value = NULL};
    int rc = X4_OK;

    memory_key_table(&prefix, 'E');
    while (!rc && memory_next(e, &prefix, &at)) {
        const struct store_event *event = at.value;

        if (event->time_ms >= before_ms || event->seq == e->last_event)
            continue;
        rc = kv_set(e->kv, at.key, NULL);
        at.key = SLICE_NONE;
    }
    return rc;
}

static int64_t until_of(char table, const void *record)
{
    return table == 'D' ? ((const struct op_digest *)record)->until_ms
                        : ((const struct store_note *)record)->until_ms;
}

/* Digests or notes. */
static int expire_due(struct engine_memory *e, char table, int64_t now_ms)
{
    struct kv_entry at = {.value = NULL};
    struct memory_key prefix;
    int rc = X4_OK;

    memory_key_table(&prefix, table);
    while (!rc && memory_next(e, &prefix, &at)) {
        if (until_of(table, at.value) >= now_ms)
            continue;
        rc = kv_set(e->kv, at.key, NULL);
        at.key = SLICE_NONE;
    }
    return rc;
}

static int expire(struct engine_memory *e, const struct op *op)
{
    int rc = expire_tracks(e, op->u.expire.track_before_ms);

    if (!rc)
        rc = expire_events(e, op->u.expire.events_before_ms);
    if (!rc)
        rc = expire_due(e, 'A', op->u.expire.now_ms);
    return rc ? rc : expire_due(e, 'D', op->u.expire.now_ms);
}

/* ---- the engine ------------------------------------------------------------------------------ */

static int backup(struct engine_memory *e, const struct op *op)
{
    (void)op;
    return memory_refuse(e, X4_EUNSUPP, "there are no files, epoch", e->base.epoch);
}

typedef int operation(struct engine_memory *e, const struct op *op);

static operation *const operations[OP_COUNT] = {
    [OP_PUT_OBJECT] = put_object,
    [OP_PUT_CHUNK] = memory_put_chunk,
    [OP_DROP_CHUNKS] = memory_drop_chunks,
    [OP_PUT_PARTIAL] = memory_put_partial,
    [OP_DELETE_PARTIAL] = memory_delete_partial,
    [OP_SHARE_CONTENT] = memory_share_content,
    [OP_PUT_ITEM] = put_item,
    [OP_DELETE_ITEM] = delete_item,
    [OP_PUT_DELIVERY] = put_delivery,
    [OP_DELETE_DELIVERY] = delete_delivery,
    [OP_SET_READ] = set_read,
    [OP_MOVE_DELIVERIES] = move_deliveries,
    [OP_PUT_DIGEST] = put_digest,
    [OP_EXPECT_ABSENT] = expect_absent,
    [OP_PUT_TRACK] = put_track,
    [OP_REDACT_TRACK] = redact_track,
    [OP_PUT_EVENT] = put_event,
    [OP_PUT_ENTRY] = put_entry,
    [OP_DELETE_ENTRY] = delete_entry,
    [OP_PUT_NOTE] = put_note,
    [OP_DELETE_NOTE] = delete_note,
    [OP_EXPIRE] = expire,
    [OP_BACKUP] = backup,
    [OP_SET_COUNTER] = memory_set_counter,
    [OP_PUT_NUMBERED] = memory_put_numbered,
    [OP_RAISE_STATUS] = memory_raise_status,
    [OP_RENAME_NUMBERED] = memory_rename_numbered,
    [OP_ADD_DELIVERY] = add_delivery,
};

static int engine_apply(struct engine *engine, const struct op *op)
{
    return operations[op->kind](memory_of(engine), op);
}

static int engine_settle(struct engine *engine, const struct op *op)
{
    switch (op->kind) {
    case OP_PUT_OBJECT: return memory_settle_content(memory_of(engine), op->u.object.id);
    case OP_PUT_CHUNK:
        return op_is_last_chunk(op)
                   ? memory_settle_content(memory_of(engine), op->u.chunk.object_id)
                   : X4_OK;
    case OP_SHARE_CONTENT: return memory_settle_content(memory_of(engine), op->u.share.to);
    case OP_DELETE_ITEM:
    case OP_DELETE_DELIVERY: return memory_settle_delete(memory_of(engine), op->u.gone.object_id);
    default: return X4_OK;
    }
}

static int engine_begin(struct engine *engine)
{
    struct engine_memory *e = memory_of(engine);

    pthread_mutex_lock(&e->lock);
    kv_begin(e->kv);
    e->event_before = e->last_event;
    e->track_before = e->last_track;
    return X4_OK;
}

static int engine_commit(struct engine *engine)
{
    kv_commit(memory_of(engine)->kv);
    pthread_mutex_unlock(&memory_of(engine)->lock);
    return X4_OK;
}

static void engine_rollback(struct engine *engine)
{
    struct engine_memory *e = memory_of(engine);

    kv_rollback(e->kv);
    e->last_event = e->event_before;
    e->last_track = e->track_before;
    pthread_mutex_unlock(&e->lock);
}

static int engine_recover(struct engine *engine)
{
    (void)engine;
    return X4_OK;
}

static int engine_upkeep(struct engine *engine, bool *more)
{
    (void)engine;
    *more = false;
    return X4_OK;
}

static const char *engine_text(const struct engine *engine)
{
    return ((const struct engine_memory *)engine)->text;
}

static void engine_close(struct engine **engine)
{
    struct engine_memory *e = memory_of(*engine);

    kv_free(&e->kv);
    pthread_mutex_destroy(&e->lock);
    free(e);
    *engine = NULL;
}

static int engine_open(const struct store_params *params, struct engine **out, char *text)
{
    struct engine_memory *e = calloc(1, sizeof(*e));
    pthread_mutexattr_t attr;

    snprintf(text, ENGINE_TEXT, "out of memory");
    if (!e)
        return X4_ENOMEM;
    pthread_mutexattr_init(&attr);
    pthread_mutexattr_settype(&attr, PTHREAD_MUTEX_RECURSIVE);
    pthread_mutex_init(&e->lock, &attr);
    pthread_mutexattr_destroy(&attr);
    *out = &e->base;
    e->base.ops = &engine_memory;
    e->base.epoch = 1;
    e->kv = kv_new();
    if (!e->kv) {
        engine_close(out);
        return X4_ENOMEM;
    }
    (void)params;
    return X4_OK;
}

static int64_t memory_free_space(struct engine *engine)
{
    (void)engine;
    return INT64_MAX;
}

const struct engine_ops engine_memory = {
    .open = engine_open,
    .close = engine_close,
    .begin = engine_begin,
    .apply = engine_apply,
    .settle = engine_settle,
    .commit = engine_commit,
    .rollback = engine_rollback,
    .recover = engine_recover,
    .upkeep = engine_upkeep,
    .text = engine_text,
    .read_content = memory_read_content,
    .get_partial = memory_get_partial,
    .read_partial = memory_read_partial,
    .get_total = memory_get_total,
    .scan = memory_scan,
    .find_unnumbered = memory_find_unnumbered,
    .count_numbered = memory_count_numbered,
    .check = memory_check,
    .free_space = memory_free_space,
};
