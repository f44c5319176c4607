/* SPDX-License-Identifier: Apache-2.0 */
#include "store/items.h"

#include "base/limits.h"
#include "store/front.h"

/* For an engine whose lookups cost no round trip. */
struct lookups {
    struct store *store;
    const struct store_item_query *query;
    int error;
};

static bool concerns_store(int error)
{
    return error == X4_EAGAIN || error == X4_ENOMEM;
}

/* Whoever needs a content that is left out here reads it again, and learns what is wrong. */
static void add_content(struct store *store, struct store_object *o, struct arena *arena)
{
    const bool is_short = o->kind != STORE_PROBE && o->content_len <= LIMIT_CHUNK;
    uint8_t *octets = is_short ? arena_alloc(arena, (size_t)o->content_len) : NULL;
    size_t got;

    if (octets && !store_read_content(store, o->id, 0, octets, (size_t)o->content_len, &got))
        o->content = slice_make(octets, got);
}

static int look_up(struct store *store, const struct store_item_wish *wish, struct arena *arena,
                   struct store_item_rows *out)
{
    struct store_item again;

    *out = (struct store_item_rows){.object_error = X4_ENOTFOUND};
    out->item_error = store_get_item(store, wish->id, arena, &out->item);
    if (!out->item_error && wish->part >= STORE_PART_OBJECT) {
        out->object_error = store_get_object(store, out->item.object_id, arena, &out->object);
        if (out->object_error == X4_ENOTFOUND) /* both may have been deleted in between */
            out->item_error = store_get_item(store, wish->id, arena, &again);
    }
    if (!out->object_error && wish->part == STORE_PART_CONTENT)
        add_content(store, &out->object, arena);
    if (concerns_store(out->item_error))
        return out->item_error;
    return concerns_store(out->object_error) ? out->object_error : X4_OK;
}

static void look_up_all(void *ctx)
{
    struct lookups *l = ctx;
    const struct store_item_query *q = l->query;
    struct arena arena;
    size_t octets = 0;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    for (size_t i = 0; i < q->count && (i == 0 || octets < q->octets); i++) {
        struct store_item_rows rows;

        l->error = look_up(l->store, &q->wishes[i], &arena, &rows);
        if (l->error)
            break;
        q->each(q->ctx, &rows);
        octets += rows.item.recipients.len + rows.object.envelope.len + rows.object.content.len;
        arena_reset(&arena);
    }
    arena_free(&arena);
}

int store_read_items(struct store *store, const struct store_item_query *query)
{
    struct lookups lookups = {store, query, X4_OK};

    if (store->engine->ops->read_items)
        return store->engine->ops->read_items(engine_to_read(store), query);
    store_read_together(store, look_up_all, &lookups);
    return lookups.error;
}

void store_visit_puts(const struct store_txn *txn, const struct store_put_visitor *visitor,
                      void *ctx)
{
    for (const struct op *op = txn->first; op; op = op->next) {
        if (op->kind == OP_PUT_OBJECT)
            visitor->object(ctx, &op->u.object);
        else if (op->kind == OP_PUT_CHUNK)
            visitor->chunk(ctx, op->u.chunk.object_id, op->u.chunk.seq, op->u.chunk.data);
        else if (op->kind == OP_PUT_ITEM)
            visitor->item(ctx, &op->u.item);
    }
}

uint64_t store_next_commit(const struct store *store)
{
    return store->main.handed + 1;
}

bool store_has_completed(const struct store *store, uint64_t commit)
{
    return store->main.completed >= commit;
}
