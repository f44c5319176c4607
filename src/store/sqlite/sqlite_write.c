/* SPDX-License-Identifier: Apache-2.0 */
#include "store/sqlite/sqlite.h"

#include <stdio.h>

/* ---- objects -------------------------------------------------------------------- */

static int write_object(struct conn *c, enum sql_id id, const struct store_object *object)
{
    return query_run(QUERY(c, id, AS_INT(object->id), AS_BLOB(object->envelope),
                           AS_BLOB_OR_NULL(object->content), AS_COLUMNS(&record_object, object)));
}

static int change_object(struct conn *c, const struct store_object *object)
{
    int rc;

    if (slice_present(object->content))
        return conn_refuse(c, X4_EEXIST, "content already exists: object", object->id);
    rc = write_object(c, SQL_UPDATE_OBJECT, object);
    return rc ? rc : query_run(QUERY(c, SQL_UPDATE_ITEMS_OF_OBJECT, AS_INT(object->id)));
}

static int put_object(struct engine_sqlite *e, const struct store_object *object)
{
    struct conn *c = &e->writer;
    int rc = write_object(c, SQL_INSERT_OBJECT, object);

    if (!rc && conn_changes(c) == 0)
        rc = change_object(c, object);
    return rc ? rc : sums_put_object(e, object);
}

/* ---- items and deliveries -------------------------------------------------------------------- */

static int write_item(struct conn *c, enum sql_id id, const struct store_item *item)
{
    return query_run(
        QUERY(c, id, AS_INT(item->id), AS_INT(item->object_id), AS_COLUMNS(&record_item, item)));
}

static int put_item(struct engine_sqlite *e, const struct store_item *item)
{
    int rc = write_item(&e->writer, SQL_INSERT_ITEM, item);

    if (!rc && conn_changes(&e->writer) == 0)
        rc = write_item(&e->writer, SQL_PUT_ITEM, item);
    if (!rc && conn_changes(&e->writer) == 0)
        rc = conn_refuse(&e->writer, X4_ENOTFOUND,
                         "item refers to a missing object:", item->object_id);
    return rc;
}

static int put_delivery(struct engine_sqlite *e, const struct store_delivery *d)
{
    int rc = query_run(QUERY(&e->writer, SQL_PUT_DELIVERY, AS_INT(d->id), AS_INT(d->object_id),
                             AS_COLUMNS(&record_delivery, d)));

    if (!rc && conn_changes(&e->writer) == 0)
        rc = conn_refuse(&e->writer, X4_ENOTFOUND,
                         "delivery refers to a missing object:", d->object_id);
    return rc;
}

static int check_quota(struct conn *c, const struct op_addition *a)
{
    struct query q;
    bool is_full;
    int rc;

    if (!store_is_limited(a->quota))
        return X4_OK;
    q = QUERY(c, SQL_GET_USAGE, AS_TEXT(a->row.mailbox));
    is_full = query_row(&q) && store_is_full(a->quota, query_get_int(&q, 0), query_get_int(&q, 1));
    rc = query_end(&q);
    if (rc || !is_full)
        return rc;
    return conn_refuse(c, X4_EEXIST, "a mailbox is full: object", a->row.object_id);
}

static int add_delivery(struct engine_sqlite *e, const struct op_addition *addition)
{
    const int rc = check_quota(&e->writer, addition);

    return rc ? rc : put_delivery(e, &addition->row);
}

static int delete_delivery(struct conn *c, int64_t id)
{
    const int rc = query_run(QUERY(c, SQL_DELETE_DELIVERY, AS_INT(id)));

    return rc ? rc : query_run(QUERY(c, SQL_UNNUMBER_DELIVERY, AS_INT(id)));
}

static int move_deliveries(struct engine_sqlite *e, const struct op_move *move)
{
    struct conn *c = &e->writer;
    int rc = query_find(QUERY(c, SQL_ANY_DELIVERY, AS_TEXT(move->from)));

    if (rc) /* Each new mailbox comes here, and an update of nothing costs many lookups' time. */
        return rc == X4_ENOTFOUND ? X4_OK : rc;
    rc = query_run(QUERY(c, SQL_MOVE_DELIVERIES, AS_TEXT(move->to), AS_TEXT(move->from)));
    return rc || conn_changes(c) == 0 ? rc : numbered_follow_move(c, move);
}

/* ---- digests, tracking, events --------------------------------------------------------------- */

static int put_digest(struct engine_sqlite *e, const struct op_digest *digest)
{
    int rc = query_run(QUERY(&e->writer, digest->claim ? SQL_CLAIM_DIGEST : SQL_PUT_DIGEST,
                             AS_BLOB(digest->digest), AS_INT(digest->until_ms)));

    if (!rc && digest->claim && conn_changes(&e->writer) == 0)
        rc = conn_refuse(&e->writer, X4_EEXIST,
                         "duplicate: digest already recorded; requested expiry time",
                         digest->until_ms);
    return rc;
}

static int check_absent(struct conn *c, struct slice digest)
{
    int rc = query_find(QUERY(c, SQL_HAS_DIGEST, AS_BLOB(digest)));

    if (!rc)
        return conn_refuse(c, X4_EEXIST, "duplicate: digests already recorded:", 1);
    return rc == X4_ENOTFOUND ? X4_OK : rc;
}

static int expect_absent(struct engine_sqlite *e, const struct op *op)
{
    int rc = X4_OK;

    for (size_t n = 0; n < store_digests_count(op->u.digests) && !rc; n++)
        rc = check_absent(&e->writer, store_digests_at(op->u.digests, n));
    return rc;
}

static int put_track(struct conn *c, int64_t number, const struct store_track *track)
{
    return query_run(QUERY(c, SQL_PUT_TRACK, AS_INT(number), AS_COLUMNS(&record_track, track)));
}

static int put_event(struct conn *c, int64_t seq, const struct store_event *event)
{
    return query_run(QUERY(c, SQL_PUT_EVENT, AS_INT(seq), AS_COLUMNS(&record_event, event)));
}

/* ---- expiry ---------------------------------------------------------------------------------- */

static int expire_table(struct engine_sqlite *e, struct query deletion)
{
    int rc = query_run(deletion);

    if (!rc && conn_changes(&e->writer) == EXPIRE_PORTION)
        e->expiring = true;
    return rc;
}

static int expire_oldest(struct engine_sqlite *e, enum sql_id id, int64_t before_ms)
{
    const int64_t future_ms = e->expire.now_ms > before_ms ? e->expire.now_ms : before_ms;

    return expire_table(
        e, QUERY(&e->writer, id, AS_INT(before_ms), AS_INT(future_ms), AS_INT(EXPIRE_PORTION)));
}

/* Digests are random, so those that expire lie on most pages, and a pass over all costs little more
 * than an index by time would. That index would add a page to each flush. */
static int expire_digests(struct engine_sqlite *e)
{
    struct buf from = e->swept;
    struct query q =
        QUERY(&e->writer, SQL_PORTION_OF_DIGESTS, AS_BLOB(buf_view(&from)), AS_INT(EXPIRE_PORTION));
    const int64_t count = query_row(&q) ? query_get_int(&q, 1) : 0;
    int rc;

    buf_init(&e->swept, SIZE_MAX);
    buf_slice(&e->swept, count ? query_get(&q, 0) : buf_view(&from));
    rc = query_end_with(&q, e->swept.error);
    if (!rc)
        rc = query_run(QUERY(&e->writer, SQL_EXPIRE_DIGESTS, AS_BLOB(buf_view(&from)),
                             AS_BLOB(buf_view(&e->swept)), AS_INT(e->expire.now_ms)));
    e->expiring |= !rc && count == EXPIRE_PORTION;
    buf_free(&from);
    return rc;
}

int sqlite_expire_portion(struct engine_sqlite *e)
{
    int rc;

    e->expiring = false;
    rc = expire_oldest(e, SQL_EXPIRE_TRACK, e->expire.track_before_ms);
    if (!rc)
        rc = expire_oldest(e, SQL_EXPIRE_EVENTS, e->expire.events_before_ms);
    if (!rc)
        rc = expire_digests(e);
    if (!rc)
        rc = expire_table(e, QUERY(&e->writer, SQL_EXPIRE_NOTES, AS_INT(e->expire.now_ms),
                                   AS_INT(EXPIRE_PORTION)));
    if (!e->expiring)
        buf_free(&e->swept);
    return rc;
}

/* ---- dispatch -------------------------------------------------------------------------------- */

static int begin_backup(struct engine_sqlite *e, struct store_snapshot *snapshot)
{
    if (e->backup || atomic_load(&e->hold) != BACKUP_NONE) {
        snprintf(e->writer.text, sizeof(e->writer.text), "another backup is in progress");
        return X4_EBUSY;
    }
    e->backup = snapshot;
    return X4_OK;
}

static int apply(struct engine_sqlite *e, const struct op *op)
{
    const struct store_entry *entry = &op->u.entry;
    const struct store_note *note = &op->u.note;
    struct conn *c = &e->writer;

    switch (op->kind) {
    case OP_PUT_OBJECT: return put_object(e, &op->u.object);
    case OP_PUT_CHUNK: return content_put_chunk(e, &op->u.chunk);
    case OP_DROP_CHUNKS: return contents_drop(&e->contents, op->u.chunk.object_id);
    case OP_PUT_PARTIAL: return partial_put(e, &op->u.partial);
    case OP_DELETE_PARTIAL: return partial_delete(e, op->u.chunk.object_id);
    case OP_SHARE_CONTENT: return content_share(e, &op->u.share);
    case OP_PUT_ITEM: return put_item(e, &op->u.item);
    case OP_DELETE_ITEM: return query_run(QUERY(c, SQL_DELETE_ITEM, AS_INT(op->u.gone.id)));
    case OP_PUT_DELIVERY: return put_delivery(e, &op->u.delivery);
    case OP_ADD_DELIVERY: return add_delivery(e, &op->u.addition);
    case OP_DELETE_DELIVERY: return delete_delivery(c, op->u.gone.id);
    case OP_SET_READ:
        return query_run(QUERY(c, SQL_SET_READ, AS_INT(op->u.flag.read), AS_INT(op->u.flag.id)));
    case OP_MOVE_DELIVERIES: return move_deliveries(e, &op->u.move);
    case OP_PUT_DIGEST: return put_digest(e, &op->u.digest);
    case OP_EXPECT_ABSENT: return expect_absent(e, op);
    case OP_PUT_TRACK: return put_track(c, ++e->last_track, &op->u.track);
    case OP_REDACT_TRACK:
        return query_run(
            QUERY(c, SQL_REDACT_TRACK, AS_TEXT(op->u.track.detail), AS_INT(op->u.track.number)));
    case OP_COPY_TRACK: return put_track(c, op->u.track.number, &op->u.track);
    case OP_PUT_EVENT: return put_event(c, ++e->last_event, &op->u.event);
    case OP_COPY_EVENT: return put_event(c, op->u.event.seq, &op->u.event);
    case OP_PUT_ENTRY:
        return query_run(
            QUERY(c, SQL_PUT_ENTRY, AS_TEXT(entry->dn), AS_COLUMNS(&record_entry, entry)));
    case OP_DELETE_ENTRY: return query_run(QUERY(c, SQL_DELETE_ENTRY, AS_TEXT(entry->dn)));
    case OP_PUT_NOTE:
        return query_run(QUERY(c, SQL_PUT_NOTE, AS_TEXT(note->topic), AS_TEXT(note->key),
                               AS_COLUMNS(&record_note, note)));
    case OP_DELETE_NOTE:
        return query_run(QUERY(c, SQL_DELETE_NOTE, AS_TEXT(note->topic), AS_TEXT(note->key)));
    case OP_EXPIRE:
        e->expire = op->u.expire;
        buf_reset(&e->swept);
        return sqlite_expire_portion(e);
    case OP_BACKUP: return begin_backup(e, op->u.snapshot);
    case OP_RAISE_IDS: return query_run(QUERY(c, SQL_RAISE_EPOCH, AS_INT(op->u.number)));
    default: return numbered_apply(c, op);
    }
}

int sqlite_apply(struct engine *engine, const struct op *op)
{
    struct engine_sqlite *e = sqlite_of(engine);
    int rc = apply(e, op);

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
    case OP_ADD_DELIVERY: return check_quota(&e->writer, &op->u.addition);
    default: return X4_OK;
    }
}

/* A short content in the object's own row leaves nothing to adopt or to look up. */
static bool is_whole(struct engine_sqlite *e, const struct store_object *object)
{
    return object->content.len && object->content.len == object->content_len &&
           !contents_reception(&e->contents, object->id);
}

int sqlite_settle(struct engine *engine, const struct op *op)
{
    switch (op->kind) {
    case OP_PUT_OBJECT:
        return is_whole(sqlite_of(engine), &op->u.object)
                   ? X4_OK
                   : content_settle(sqlite_of(engine), op->u.object.id);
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
