/* SPDX-License-Identifier: Apache-2.0 */
#include "memory_store/member.h"
#include "store/record.h"

#include <time.h>

/* The tables, locked; NULL: there is no connection. */
static struct engine_memory *reach_unless(struct engine *engine, unsigned faults)
{
    const struct member *m = member_of(engine);

    pthread_mutex_lock(&m->db->tables->lock);
    if (!(m->faults & faults))
        return m->db->tables;
    pthread_mutex_unlock(&m->db->tables->lock);
    return NULL;
}

static struct engine_memory *reach(struct engine *engine)
{
    return reach_unless(engine, MEMORY_OFFLINE | MEMORY_NO_READS);
}

static int leave(struct engine_memory *e, int rc)
{
    pthread_mutex_unlock(&e->lock);
    return rc;
}

const void *member_next(const struct engine_memory *e, char table, struct kv_entry *at)
{
    struct memory_key prefix;

    memory_key_table(&prefix, table);
    return memory_next(e, &prefix, at) ? at->value : NULL;
}

/* ---- what every engine answers --------------------------------------------------------------- */

#define PASS_ON(read, ...)                                                                         \
    struct engine_memory *e = reach(engine);                                                       \
    return e ? leave(e, read(&e->base, __VA_ARGS__)) : X4_EAGAIN

static int read_content(struct engine *engine, int64_t id, struct content_span *span)
{
    PASS_ON(memory_read_content, id, span);
}

static int get_partial(struct engine *engine, int64_t id, struct arena *arena,
                       struct store_partial *out)
{
    PASS_ON(memory_get_partial, id, arena, out);
}

static int read_partial(struct engine *engine, int64_t id, uint32_t seq, void *to, size_t *got)
{
    PASS_ON(memory_read_partial, id, seq, to, got);
}

static int get_total(struct engine *engine, struct store_total *total)
{
    PASS_ON(memory_get_total, total);
}

static int find_unnumbered(struct engine *engine, struct slice mailbox,
                           struct store_unnumbered *out)
{
    PASS_ON(memory_find_unnumbered, mailbox, out);
}

static int count_numbered(struct engine *engine, const struct store_selection *selection,
                          struct store_span *out)
{
    PASS_ON(memory_count_numbered, selection, out);
}

static int check(struct engine *engine, char *text, size_t size)
{
    PASS_ON(memory_check, text, size);
}

/* ---- queues ---------------------------------------------------------------------------------- */

static struct store_queued queued_of(const struct engine_memory *e, const struct store_item *item)
{
    const struct store_object *object = memory_get(e, 'O', item->object_id);
    struct store_queued queued = {.item = *item, .object = *object};

    queued.object.envelope = queued.object.content = SLICE_NONE;
    return queued;
}

static int scan_queue(struct engine *engine, const struct store_page *page, store_queued_fn *each,
                      void *ctx)
{
    struct memory_key after = memory_key_of2('Q', page->after.rank, page->after.arrival_ms);
    struct engine_memory *e = reach(engine);
    struct kv_entry at = {.value = NULL};
    const struct memory_hooks *hooks = &member_of(engine)->db->hooks;
    unsigned left = page->limit;
    const char *damaged = member_of(engine)->db->damaged;
    const int64_t *id;

    if (!e)
        return X4_EAGAIN;
    if (damaged && slice_eq(page->queue, slice_str(damaged)))
        return leave(e, X4_EIO);
    memory_key_int(&after, page->after.id);
    at.key = memory_key(&after);
    while (left > 0 && (id = member_next(e, 'Q', &at))) {
        const struct store_queued queued = queued_of(e, memory_get(e, 'I', *id));

        if (slice_eq(queued.item.queue, page->queue))
            left = each(ctx, &queued) ? left - 1 : 0;
    }
    if (left == 0 && hooks->paged)
        hooks->paged(hooks->ctx, engine->epoch);
    return leave(e, X4_OK);
}

static int scan_ids(struct engine *engine, const int64_t *ids, size_t count, store_queued_fn *each,
                    void *ctx)
{
    struct engine_memory *e = reach(engine);
    bool go_on = true;

    if (!e)
        return X4_EAGAIN;
    for (size_t i = 0; go_on && i < count; i++) {
        const struct store_item *item = memory_get(e, 'I', ids[i]);

        if (item) {
            const struct store_queued queued = queued_of(e, item);

            go_on = each(ctx, &queued);
        }
    }
    return leave(e, X4_OK);
}

int64_t member_queue_length(const struct engine_memory *e, struct slice dn)
{
    struct kv_entry at = {.value = NULL};
    const struct store_item *item;
    int64_t length = 0;

    while ((item = member_next(e, 'I', &at)))
        length += slice_eq(item->queue, dn);
    return length;
}

/* False: the slice is among them already. */
static bool add_new(struct buf *slices, struct slice dn)
{
    struct slice known;

    for (size_t at = 0; at < slices->len; at += sizeof(known)) {
        memcpy(&known, slices->p + at, sizeof(known));
        if (slice_eq(known, dn))
            return false;
    }
    buf_append(slices, &dn, sizeof(dn));
    return true;
}

static int scan_lengths(struct engine *engine, store_length_fn *each, void *ctx)
{
    struct engine_memory *e = reach(engine);
    struct kv_entry at = {.value = NULL};
    const struct store_item *item;
    struct buf told;
    int rc;

    if (!e)
        return X4_EAGAIN;
    buf_init(&told, MEMBER_OCTETS_MAX);
    while (!told.error && (item = member_next(e, 'I', &at))) {
        if (add_new(&told, item->queue) &&
            !each(ctx, item->queue, member_queue_length(e, item->queue)))
            break;
    }
    rc = told.error;
    buf_free(&told);
    return leave(e, rc);
}

/* ---- the cluster ----------------------------------------------------------------------------- */

static int scan_requests(struct engine *engine, store_request_fn *each, void *ctx)
{
    struct engine_memory *e = reach(engine);
    struct kv_entry at = {.value = NULL};
    const struct store_request *order;

    if (!e)
        return X4_EAGAIN;
    while ((order = member_next(e, 'o', &at))) {
        const int64_t turn = slice_present(order->answer) ? store_epoch_of(order->id) : order->to;

        if (turn == engine->epoch && !each(ctx, order))
            break;
    }
    return leave(e, X4_OK);
}

int64_t member_directory(const struct engine_memory *e)
{
    const int64_t *version = memory_get(e, 'v', 0);

    return version ? *version : 0;
}

static int directory_version(struct engine *engine, int64_t *out)
{
    struct engine_memory *e = reach(engine);

    if (!e)
        return X4_EAGAIN;
    *out = member_directory(e);
    return leave(e, X4_OK);
}

/* All its records as an array; NULL: out of memory. */
static const void *copy_table(const struct engine_memory *e, char table,
                              const struct record_shape *shape, struct arena *arena, size_t *count)
{
    struct kv_entry at = {.value = NULL};
    char *rows;

    while (member_next(e, table, &at))
        ++*count;
    rows = arena_array(arena, *count + 1, shape->size);
    at.key = SLICE_NONE;
    for (size_t i = 0; rows && i < *count; i++) {
        if (record_copy(shape, arena, member_next(e, table, &at), rows + i * shape->size))
            return NULL;
    }
    return rows;
}

static bool note_order(void *ctx, const struct store_request *order)
{
    (void)order;
    *(bool *)ctx = true;
    return false;
}

static int64_t clock_ms(const struct memory_hooks *hooks)
{
    struct timespec now;

    if (hooks->clock_ms)
        return hooks->clock_ms(hooks->ctx);
    clock_gettime(CLOCK_REALTIME, &now);
    return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static int poll_now(struct engine *engine, struct arena *arena, struct store_poll *out)
{
    struct engine_memory *e = reach_unless(engine, MEMORY_OFFLINE);

    if (!e)
        return X4_EAGAIN;
    *out = (struct store_poll){.directory = member_directory(e),
                               .clock_ms = clock_ms(&member_of(engine)->db->hooks),
                               .last_event = e->last_event};
    out->nodes = copy_table(e, 'n', &record_node, arena, &out->node_count);
    out->queues = copy_table(e, 'q', &record_queue, arena, &out->queue_count);
    out->calls = copy_table(e, 'c', &member_call, arena, &out->call_count);
    (void)scan_requests(engine, note_order, &out->has_requests);
    return leave(e, out->nodes && out->queues && out->calls ? X4_OK : X4_ENOMEM);
}

static int scan(struct engine *engine, struct scan *s)
{
    switch (s->kind) {
    case SCAN_QUEUE: return scan_queue(engine, s->page, s->each.queued, s->ctx);
    case SCAN_IDS: return scan_ids(engine, s->ids, s->count, s->each.queued, s->ctx);
    case SCAN_LENGTHS: return scan_lengths(engine, s->each.pair, s->ctx);
    case SCAN_REQUESTS: return scan_requests(engine, s->each.request, s->ctx);
    case SCAN_DIRECTORY_VERSION: return directory_version(engine, s->ctx);
    case SCAN_OBJECTS: return X4_EUNSUPP;
    default: break;
    }
    PASS_ON(memory_scan, s);
}

void member_add_reads(struct engine_ops *ops, struct engine_shared_ops *shared)
{
    ops->read_content = read_content;
    ops->get_partial = get_partial;
    ops->read_partial = read_partial;
    ops->get_total = get_total;
    ops->scan = scan;
    ops->find_unnumbered = find_unnumbered;
    ops->count_numbered = count_numbered;
    ops->check = check;
    shared->poll_now = poll_now;
}
