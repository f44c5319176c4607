/* SPDX-License-Identifier: Apache-2.0 */
#include "memory_store/memory.h"
#include "store/record.h"

int memory_put_partial(struct engine_memory *e, const struct op *op)
{
    struct store_partial p = op->u.partial;
    const struct memory_key key = memory_key_of('K', p.object_id);
    const struct store_partial *before = memory_get(e, 'K', p.object_id);
    struct buf frame;
    int rc;

    for (uint32_t seq = before ? before->chunks : 0; seq < p.chunks; seq++) {
        if (memory_received(e, p.object_id, seq).len != LIMIT_CHUNK)
            return memory_refuse(e, X4_EMISSING, "content is incomplete: object", p.object_id);
    }
    buf_init(&frame, TXN_OCTETS_MAX);
    if (before)
        buf_slice(&frame, slice_sub(before->frame, 0, p.frame_at));
    buf_slice(&frame, p.frame);
    p.frame = buf_view(&frame);
    p.frame_at = 0;
    p.former_id = 0;
    p.former_state = SLICE_NONE;
    rc = frame.error ? frame.error : memory_set(e, &key, &record_partial, &p);
    buf_free(&frame);
    return rc ? rc : memory_drop_from(e, p.object_id, p.chunks);
}

int memory_delete_partial(struct engine_memory *e, const struct op *op)
{
    return memory_unset(e, memory_key_of('K', op->u.chunk.object_id));
}

int memory_get_partial(struct engine *engine, int64_t object_id, struct arena *arena,
                       struct store_partial *out)
{
    struct engine_memory *e = memory_of(engine);
    const struct store_partial *p;
    int rc;

    pthread_mutex_lock(&e->lock);
    p = memory_get(e, 'K', object_id);
    rc = p ? record_copy(&record_partial, arena, p, out) : X4_ENOTFOUND;
    pthread_mutex_unlock(&e->lock);
    return rc;
}

int memory_read_partial(struct engine *engine, int64_t object_id, uint32_t seq, void *to,
                        size_t *got)
{
    struct engine_memory *e = memory_of(engine);
    const struct store_partial *p;
    int rc = X4_ENOTFOUND;

    pthread_mutex_lock(&e->lock);
    p = memory_get(e, 'K', object_id);
    if (p && seq <= p->chunks) {
        const struct slice data = seq < p->chunks ? memory_received(e, object_id, seq) : p->tail;

        if (data.len)
            memcpy(to, data.p, data.len);
        *got = data.len;
        rc = X4_OK;
    }
    pthread_mutex_unlock(&e->lock);
    return rc;
}

int memory_scan_partials(struct engine *engine, store_partial_fn *each, void *ctx)
{
    struct engine_memory *e = memory_of(engine);
    struct kv_entry at = {.value = NULL};
    struct memory_key prefix;
    bool go_on = true;

    memory_key_table(&prefix, 'K');
    pthread_mutex_lock(&e->lock);
    while (go_on && memory_next(e, &prefix, &at)) {
        struct store_partial p = *(const struct store_partial *)at.value;

        p.tail = p.frame = SLICE_NONE;
        go_on = each(ctx, &p);
    }
    pthread_mutex_unlock(&e->lock);
    return X4_OK;
}
