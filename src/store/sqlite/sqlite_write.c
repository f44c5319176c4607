/* SPDX-License-Identifier: Apache-2.0 */
#include "store/sqlite/sqlite.h"

#include <stdio.h>

/* ---- objects -------------------------------------------------------------------- */

static int write_object(struct conn *c, enum sql_id id, const struct store_object *object)
{
    struct query q = query_begin_id(c, id, object->id);

    query_blob(&q, object->envelope);
    if (slice_present(object->content))
        query_blob(&q, object->content);
    else
        query_null(&q);
    query_columns(&q, &record_object, object);
    return query_run(&q);
}

static int change_object(struct conn *c, const struct store_object *object)
{
    int rc;

    if (slice_present(object->content))
        return conn_refuse(c, X4_EEXIST, "content is there already: object", object->id);
    rc = write_object(c, SQL_UPDATE_OBJECT, object);
    return rc ? rc : conn_run_id(c, SQL_UPDATE_ITEMS_OF_OBJECT, object->id);
}

static int put_object(struct engine_sqlite *e, const struct op *op)
{
    const struct store_object *object = &op->u.object;
    struct conn *c = &e->writer;
    int rc = write_object(c, SQL_INSERT_OBJECT, object);

    if (!rc && conn_changes(c) == 0)
        rc = change_object(c, object);
    return rc ? rc : sums_put_object(e, object);
}

/* ---- items and deliveries -------------------------------------------------------------------- */

static int write_item(struct conn *c, enum sql_id id, const struct store_item *item)
{
    struct query q = query_begin_id(c, id, item->id);

    query_int(&q, item->object_id);
    query_columns(&q, &record_item, item);
    return query_run(&q);
}

static int put_item(struct engine_sqlite *e, const struct op *op)
{
    const struct store_item *item = &op->u.item;
    int rc = write_item(&e->writer, SQL_INSERT_ITEM, item);

    if (!rc && conn_changes(&e->writer) == 0)
        rc = write_item(&e->writer, SQL_PUT_ITEM, item);
    if (!rc && conn_changes(&e->writer) == 0)
        rc = conn_refuse(&e->writer, X4_ENOTFOUND,
                         "item for an object that is not there:", item->object_id);
    return rc;
}

static int delete_item(struct engine_sqlite *e, const struct op *op)
{
    return conn_run_id(&e->writer, SQL_DELETE_ITEM, op->u.gone.id);
}

static int put_delivery(struct engine_sqlite *e, const struct op *op)
{
    const struct store_delivery *delivery = &op->u.delivery;
    struct query q = query_begin_id(&e->writer, SQL_PUT_DELIVERY, delivery->id);
    int rc;

    quota_note_delivery(&e->quotas, delivery->mailbox);
    query_int(&q, delivery->object_id);
    query_columns(&q, &record_delivery, delivery);
    rc = query_run(&q);
    if (!rc && conn_changes(&e->writer) == 0)
        rc = conn_refuse(&e->writer, X4_ENOTFOUND,
                         "delivery of an object that is not there:", delivery->object_id);
    return rc;
}

static int add_delivery(struct engine_sqlite *e, const struct op *op)
{
    const int rc = quota_check(e, &op->u.addition);

    return rc ? rc : put_delivery(e, op);
}

static int delete_delivery(struct engine_sqlite *e, const struct op *op)
{
    return conn_run_id(&e->writer, SQL_DELETE_DELIVERY, op->u.gone.id);
}

static int set_read(struct engine_sqlite *e, const struct op *op)
{
    struct query q = query_begin(&e->writer, SQL_SET_READ);

    query_int(&q, op->u.flag.read);
    query_int(&q, op->u.flag.id);
    return query_run(&q);
}

static int move_deliveries(struct engine_sqlite *e, const struct op *op)
{
    struct query q = query_begin(&e->writer, SQL_MOVE_DELIVERIES);

    quota_forget(&e->quotas);
    query_text(&q, op->u.move.to);
    query_text(&q, op->u.move.from);
    return query_run(&q);
}

/* ---- digests, tracking, events, directory ---------------------------------------------------- */

static int put_digest(struct engine_sqlite *e, const struct op *op)
{
    const struct op_digest *digest = &op->u.digest;
    struct query q = query_begin(&e->writer, digest->claim ? SQL_CLAIM_DIGEST : SQL_PUT_DIGEST);
    int rc;

    query_blob(&q, digest->digest);
    query_int(&q, digest->until_ms);
    rc = query_run(&q);
    if (!rc && digest->claim && conn_changes(&e->writer) == 0)
        rc = conn_refuse(&e->writer, X4_EEXIST, "duplicate; digest known, new one until",
                         digest->until_ms);
    return rc;
}

static int check_absent(struct conn *c, struct slice digest)
{
    struct query q = query_begin(c, SQL_HAS_DIGEST);
    int rc;

    query_blob(&q, digest);
    rc = query_find(&q);
    if (!rc)
        return conn_refuse(c, X4_EEXIST, "duplicate; digests known:", 1);
    return rc == X4_ENOTFOUND ? X4_OK : rc;
}

static int expect_absent(struct engine_sqlite *e, const struct op *op)
{
    int rc = X4_OK;

    for (size_t n = 0; n < store_digests_count(op->u.digests) && !rc; n++)
        rc = check_absent(&e->writer, store_digests_at(op->u.digests, n));
    return rc;
}

static int put_track(struct engine_sqlite *e, const struct op *op)
{
    const struct store_track *track = &op->u.track;
    struct query q = query_begin(&e->writer, SQL_PUT_TRACK);

    query_int(&q, op->kind == OP_COPY_TRACK ? track->number : ++e->last_track);
    query_columns(&q, &record_track, track);
    return query_run(&q);
}

static int put_event(struct engine_sqlite *e, const struct op *op)
{
    const struct store_event *event = &op->u.event;
    struct query q = query_begin(&e->writer, SQL_PUT_EVENT);

    query_int(&q, op->kind == OP_COPY_EVENT ? event->seq : ++e->last_event);
    query_columns(&q, &record_event, event);
    return query_run(&q);
}

static int put_entry(struct engine_sqlite *e, const struct op *op)
{
    struct query q = query_begin(&e->writer, SQL_PUT_ENTRY);

    query_text(&q, op->u.entry.dn);
    query_columns(&q, &record_entry, &op->u.entry);
    return query_run(&q);
}

static int delete_entry(struct engine_sqlite *e, const struct op *op)
{
    struct query q = query_begin(&e->writer, SQL_DELETE_ENTRY);

    query_text(&q, op->u.entry.dn);
    return query_run(&q);
}

static int put_note(struct engine_sqlite *e, const struct op *op)
{
    struct query q = query_begin(&e->writer, SQL_PUT_NOTE);

    query_text(&q, op->u.note.topic);
    query_text(&q, op->u.note.key);
    query_columns(&q, &record_note, &op->u.note);
    return query_run(&q);
}

static int delete_note(struct engine_sqlite *e, const struct op *op)
{
    struct query q = query_begin(&e->writer, SQL_DELETE_NOTE);

    query_text(&q, op->u.note.topic);
    query_text(&q, op->u.note.key);
    return query_run(&q);
}

/* ---- expiry ---------------------------------------------------------------------------------- */

static int expire_table(struct engine_sqlite *e, enum sql_id id, int64_t before)
{
    struct query q = query_begin_id(&e->writer, id, before);
    int rc;

    query_int(&q, EXPIRE_PORTION);
    rc = query_run(&q);
    if (!rc && conn_changes(&e->writer) == EXPIRE_PORTION)
        e->expiring = true;
    return rc;
}

int sqlite_expire_portion(struct engine_sqlite *e)
{
    int rc;

    e->expiring = false;
    rc = expire_table(e, SQL_EXPIRE_TRACK, e->expire.track_before_ms);
    if (!rc)
        rc = expire_table(e, SQL_EXPIRE_EVENTS, e->expire.events_before_ms);
    if (!rc)
        rc = expire_table(e, SQL_EXPIRE_DIGESTS, e->expire.now_ms);
    if (!rc)
        rc = expire_table(e, SQL_EXPIRE_NOTES, e->expire.now_ms);
    return rc;
}

static int expire(struct engine_sqlite *e, const struct op *op)
{
    e->expire = op->u.expire;
    return sqlite_expire_portion(e);
}

/* ---- dispatch -------------------------------------------------------------------------------- */

static int begin_backup(struct engine_sqlite *e, const struct op *op)
{
    if (e->backup || atomic_load(&e->hold) != BACKUP_NONE) {
        snprintf(e->writer.text, sizeof(e->writer.text), "another backup is being made");
        return X4_EBUSY;
    }
    e->backup = op->u.snapshot;
    return X4_OK;
}

static int raise_ids(struct engine_sqlite *e, const struct op *op)
{
    return conn_run_id(&e->writer, SQL_RAISE_EPOCH, op->u.number);
}

typedef int operation(struct engine_sqlite *e, const struct op *op);

static operation *const operations[OP_COUNT] = {
    [OP_PUT_OBJECT] = put_object,
    [OP_PUT_CHUNK] = content_put_chunk,
    [OP_DROP_CHUNKS] = content_drop_chunks,
    [OP_PUT_PARTIAL] = partial_put,
    [OP_DELETE_PARTIAL] = partial_delete,
    [OP_SHARE_CONTENT] = content_share,
    [OP_PUT_ITEM] = put_item,
    [OP_DELETE_ITEM] = delete_item,
    [OP_PUT_DELIVERY] = put_delivery,
    [OP_DELETE_DELIVERY] = delete_delivery,
    [OP_SET_READ] = set_read,
    [OP_MOVE_DELIVERIES] = move_deliveries,
    [OP_PUT_DIGEST] = put_digest,
    [OP_EXPECT_ABSENT] = expect_absent,
    [OP_PUT_TRACK] = put_track,
    [OP_PUT_EVENT] = put_event,
    [OP_PUT_ENTRY] = put_entry,
    [OP_DELETE_ENTRY] = delete_entry,
    [OP_PUT_NOTE] = put_note,
    [OP_DELETE_NOTE] = delete_note,
    [OP_EXPIRE] = expire,
    [OP_BACKUP] = begin_backup,
    [OP_COPY_TRACK] = put_track,
    [OP_COPY_EVENT] = put_event,
    [OP_RAISE_IDS] = raise_ids,
    [OP_ADD_DELIVERY] = add_delivery,
};

int sqlite_apply(struct engine *engine, const struct op *op)
{
    struct engine_sqlite *e = sqlite_of(engine);
    int rc = operations[op->kind](e, op);

    e->taking |= op->kind == OP_PUT_OBJECT && op->u.object.source.len > 0;
    e->secret |= op->kind == OP_PUT_ENTRY || op->kind == OP_DELETE_ENTRY;
    e->full |= rc == X4_EFULL;
    return rc ? index_repair_note_failure(e, op, rc) : X4_OK;
}

int sqlite_test(struct engine *engine, const struct op *op)
{
    struct engine_sqlite *e = sqlite_of(engine);

    switch (op->kind) {
    case OP_PUT_DIGEST:
        return op->u.digest.claim ? check_absent(&e->writer, op->u.digest.digest) : X4_OK;
    case OP_EXPECT_ABSENT: return expect_absent(e, op);
    case OP_ADD_DELIVERY: return quota_check(e, &op->u.addition);
    default: return X4_OK;
    }
}

int sqlite_settle(struct engine *engine, const struct op *op)
{
    switch (op->kind) {
    case OP_PUT_OBJECT: return content_settle(sqlite_of(engine), op->u.object.id);
    case OP_PUT_CHUNK:
        return op_is_last_chunk(op) ? content_settle(sqlite_of(engine), op->u.chunk.object_id)
                                    : X4_OK;
    case OP_SHARE_CONTENT: return content_settle(sqlite_of(engine), op->u.share.to);
    case OP_DELETE_ITEM:
    case OP_DELETE_DELIVERY:
        return index_repair_settle_delete(sqlite_of(engine), op->u.gone.object_id);
    default: return X4_OK;
    }
}
