/* SPDX-License-Identifier: Apache-2.0 */
/* Building a transaction: operations and their octets are copied into its arena. If one is invalid,
 * the error becomes the result of the commit. */
#include "base/limits.h"
#include "store/content_buffer.h"
#include "store/deliver.h"
#include "store/engine.h"
#include "store/mailbox_watch.h"
#include "store/record.h"

#include <assert.h>
#include <stdlib.h>

struct store_txn *store_begin(struct store *store)
{
    struct store_txn *txn = calloc(1, sizeof(*txn));

    if (!txn)
        return NULL;
    list_init(&txn->link);
    arena_init(&txn->arena, TXN_OCTETS_MAX);
    txn->store = store;
    txn->last = &txn->first;
    return txn;
}

void store_set_lazy(struct store_txn *txn)
{
    txn->lazy = true;
}

void store_abandon(struct store_txn **txn)
{
    if (!*txn)
        return;
    assert(list_empty(&(*txn)->link));
    content_buffer_unref(&(*txn)->content);
    arena_free(&(*txn)->arena);
    free(*txn);
    *txn = NULL;
}

void store_fail(struct store_txn *txn, int error)
{
    if (!txn->result)
        txn->result = error;
}

void txn_add(struct store_txn *txn, const struct op *operation)
{
    struct op *op = txn->result ? NULL : arena_alloc(&txn->arena, sizeof(*op));

    if (!op) {
        store_fail(txn, X4_ENOMEM);
        return;
    }
    *op = *operation;
    *txn->last = op;
    txn->last = &op->next;
}

void txn_add_record(struct store_txn *txn, enum op_kind kind, const struct record_shape *shape,
                    const void *record)
{
    struct op op = {.kind = kind};

    if (!txn->result)
        txn->result = record_copy(shape, &txn->arena, record, &op.u);
    txn_add(txn, &op);
}

/* Returns a copy of the octets for an operation. Without memory the transaction fails. */
static struct slice keep(struct store_txn *txn, struct slice octets)
{
    const struct slice copy = arena_dup(&txn->arena, octets);

    if (slice_present(octets) && !slice_present(copy))
        store_fail(txn, X4_ENOMEM);
    return copy;
}

static bool check_id(struct store_txn *txn, int64_t id)
{
    if (id <= 0)
        store_fail(txn, X4_EINVAL);
    return id > 0;
}

/* Keys have a maximum length, so that an engine can build its own keys from them. */
static bool check_key(struct store_txn *txn, struct slice key)
{
    if (key.len > LIMIT_ORADDR_TEXT)
        store_fail(txn, X4_ELIMIT);
    return key.len <= LIMIT_ORADDR_TEXT;
}

void store_put_object(struct store_txn *txn, const struct store_object *object)
{
    const struct slice content = object->content;

    if (!check_id(txn, object->id) || !check_key(txn, object->mts_id))
        return;
    if (object->content_len > INT64_MAX ||
        (slice_present(content) &&
         (content.len > LIMIT_CHUNK || content.len != object->content_len)))
        store_fail(txn, X4_EINVAL);
    else
        txn_add_record(txn, OP_PUT_OBJECT, &record_object, object);
}

/* False: the transaction has failed, now or before. */
static bool check_chunk(struct store_txn *txn, int64_t object_id, size_t len)
{
    if (len == 0 || len > LIMIT_CHUNK || object_id <= 0)
        store_fail(txn, X4_EINVAL);
    return !txn->result;
}

/* The data is absent if there was no memory to keep it. */
static void add_chunk(struct store_txn *txn, int64_t object_id, uint32_t seq, struct slice data)
{
    if (!slice_present(data))
        store_fail(txn, X4_ENOMEM);
    txn_add(txn, &(struct op){.kind = OP_PUT_CHUNK, .u.chunk = {object_id, seq, data}});
}

void store_put_chunk(struct store_txn *txn, int64_t object_id, uint32_t seq, struct slice data)
{
    if (check_chunk(txn, object_id, data.len))
        add_chunk(txn, object_id, seq, arena_dup(&txn->arena, data));
}

void store_give_chunk(struct store_txn *txn, int64_t object_id, uint32_t seq, struct buf *data)
{
    if (check_chunk(txn, object_id, data->len))
        add_chunk(txn, object_id, seq, arena_adopt(&txn->arena, data));
}

void store_lend_chunk(struct store_txn *txn, int64_t object_id, uint32_t seq,
                      struct content_buffer *content)
{
    const struct slice data = content_buffer_chunk(content, seq);

    if (!check_chunk(txn, object_id, data.len))
        return;
    assert(!txn->content);
    txn->content = content_buffer_ref(content);
    add_chunk(txn, object_id, seq, data);
    txn->arena.used += data.len; /* they count as pending all the same */
}

void store_drop_chunks(struct store_txn *txn, int64_t object_id)
{
    store_delete_partial(txn, object_id);
    txn_add(txn, &(struct op){.kind = OP_DROP_CHUNKS, .u.chunk.object_id = object_id});
}

void store_put_partial(struct store_txn *txn, const struct store_partial *partial)
{
    if (partial->tail.len > LIMIT_CHUNK)
        store_fail(txn, X4_EINVAL);
    else if (check_id(txn, partial->object_id))
        txn_add_record(txn, OP_PUT_PARTIAL, &record_partial, partial);
}

void store_delete_partial(struct store_txn *txn, int64_t object_id)
{
    txn_add(txn, &(struct op){.kind = OP_DELETE_PARTIAL, .u.chunk.object_id = object_id});
}

void store_share_content(struct store_txn *txn, int64_t from, int64_t to)
{
    if (from == to)
        store_fail(txn, X4_EINVAL);
    else if (check_id(txn, to))
        txn_add(txn, &(struct op){.kind = OP_SHARE_CONTENT, .u.share = {from, to}});
}

void store_put_item(struct store_txn *txn, const struct store_item *item)
{
    if (check_id(txn, item->id))
        txn_add_record(txn, OP_PUT_ITEM, &record_item, item);
}

void store_put_delivery(struct store_txn *txn, const struct store_delivery *delivery)
{
    if (check_id(txn, delivery->id) && check_key(txn, delivery->mailbox))
        txn_add_record(txn, OP_PUT_DELIVERY, &record_delivery, delivery);
}

static void add_delivery(struct store_txn *txn, const struct op_addition *addition)
{
    struct op **place = txn->last;

    if (check_key(txn, addition->row.mailbox))
        txn_add_record(txn, OP_ADD_DELIVERY, &record_addition, addition);
    if (!txn->first_addition)
        txn->first_addition = *place;
}

void store_deliver(struct store_txn *txn, const struct store_delivery *delivery,
                   struct store_quota quota)
{
    store_announce(txn, delivery->mailbox, STORE_MAILBOX_DELIVERED);
    add_delivery(txn, &(struct op_addition){*delivery, ADD_DELIVERED, quota});
}

void store_attach(struct store_txn *txn, const struct store_delivery *delivery)
{
    add_delivery(txn, &(struct op_addition){*delivery, .how = ADD_ATTACHED});
}

void store_deliver_unordered(struct store_txn *txn, const struct store_delivery *delivery)
{
    add_delivery(txn, &(struct op_addition){*delivery, .how = ADD_UNORDERED});
}

static void add_delete(struct store_txn *txn, enum op_kind kind, int64_t id, int64_t object_id)
{
    txn_add(txn, &(struct op){.kind = kind, .u.gone = {id, object_id}});
}

void store_delete_item(struct store_txn *txn, int64_t item_id, int64_t object_id)
{
    add_delete(txn, OP_DELETE_ITEM, item_id, object_id);
}

void store_delete_delivery(struct store_txn *txn, int64_t id, int64_t object_id)
{
    add_delete(txn, OP_DELETE_DELIVERY, id, object_id);
}

void store_move_deliveries(struct store_txn *txn, struct slice from, struct slice to)
{
    if (slice_eq(from, to))
        return;
    if (check_key(txn, from) && check_key(txn, to))
        txn_add(txn, &(struct op){.kind = OP_MOVE_DELIVERIES,
                                  .u.move = {keep(txn, from), keep(txn, to)}});
    store_announce(txn, from, STORE_MAILBOX_ANY);
    store_announce(txn, to, STORE_MAILBOX_ANY);
}

void store_rename_mailbox(struct store_txn *txn, struct slice from, struct slice to,
                          int64_t revision)
{
    if (!slice_eq(from, to))
        txn_add(txn, &(struct op){.kind = OP_RENAME_NUMBERED,
                                  .u.move = {keep(txn, from), keep(txn, to), revision}});
    store_move_deliveries(txn, from, to);
}

void store_set_read(struct store_txn *txn, int64_t delivery_id, bool read)
{
    txn_add(txn, &(struct op){.kind = OP_SET_READ, .u.flag = {delivery_id, read}});
}

static void add_digest(struct store_txn *txn, const struct op_digest *digest)
{
    if (check_key(txn, digest->digest))
        txn_add_record(txn, OP_PUT_DIGEST, &record_digest, digest);
}

void store_put_digest(struct store_txn *txn, struct slice digest, int64_t until_ms)
{
    add_digest(txn, &(struct op_digest){.digest = digest, .until_ms = until_ms});
}

void store_claim_digest(struct store_txn *txn, struct slice digest, int64_t until_ms)
{
    add_digest(txn, &(struct op_digest){.digest = digest, .until_ms = until_ms, .claim = true});
}

void store_expect_absent(struct store_txn *txn, struct store_digests digests)
{
    assert(digests.size > 0);
    if (digests.octets.len && check_key(txn, store_digests_at(digests, 0)))
        txn_add(txn, &(struct op){.kind = OP_EXPECT_ABSENT,
                                  .u.digests = {keep(txn, digests.octets), digests.size}});
}

void store_put_track(struct store_txn *txn, const struct store_track *track)
{
    if (check_key(txn, track->mts_id))
        txn_add_record(txn, OP_PUT_TRACK, &record_track, track);
}

void store_redact_track(struct store_txn *txn, const struct store_track *track)
{
    txn_add_record(txn, OP_REDACT_TRACK, &record_track, track);
}

void store_put_event(struct store_txn *txn, const struct store_event *event)
{
    txn_add_record(txn, OP_PUT_EVENT, &record_event, event);
}

void store_put_entry(struct store_txn *txn, const struct store_entry *entry)
{
    if (check_key(txn, entry->dn))
        txn_add_record(txn, OP_PUT_ENTRY, &record_entry, entry);
}

void store_delete_entry(struct store_txn *txn, struct slice dn)
{
    if (check_key(txn, dn))
        txn_add(txn, &(struct op){.kind = OP_DELETE_ENTRY, .u.entry.dn = keep(txn, dn)});
}

void store_put_note(struct store_txn *txn, const struct store_note *note)
{
    if (check_key(txn, note->topic) && check_key(txn, note->key))
        txn_add_record(txn, OP_PUT_NOTE, &record_note, note);
}

void store_delete_note(struct store_txn *txn, struct slice topic, struct slice key)
{
    const struct store_note note = {.topic = topic, .key = key};

    if (check_key(txn, topic) && check_key(txn, key))
        txn_add_record(txn, OP_DELETE_NOTE, &record_note, &note);
}

static bool is_on_note(const struct op *op)
{
    return op->kind == OP_PUT_NOTE || op->kind == OP_DELETE_NOTE;
}

struct placed_op {
    struct op *op;
    size_t place;
};

static int compare_keys(struct slice a, struct slice b)
{
    const int order = a.len && b.len ? memcmp(a.p, b.p, a.len < b.len ? a.len : b.len) : 0;

    return order ? order : (a.len > b.len) - (a.len < b.len);
}

static int by_note(const void *x, const void *y)
{
    const struct placed_op *a = x, *b = y;
    int order = compare_keys(a->op->u.note.topic, b->op->u.note.topic);

    if (!order)
        order = compare_keys(a->op->u.note.key, b->op->u.note.key);
    return order ? order : (a->place > b->place) - (a->place < b->place);
}

void store_sort_notes(struct store_txn *txn)
{
    struct placed_op *notes;
    size_t count = 0;

    assert(!txn->number);
    for (const struct op *op = txn->first; op; op = op->next)
        count += is_on_note(op);
    notes = count ? calloc(count, sizeof(*notes)) : NULL;
    if (!notes) /* Without memory the commit is only slower. */
        return;
    count = 0;
    for (txn->last = &txn->first; *txn->last;) {
        struct op *op = *txn->last;

        if (is_on_note(op)) {
            notes[count] = (struct placed_op){op, count};
            count++;
            *txn->last = op->next;
        } else {
            txn->last = &op->next;
        }
    }
    qsort(notes, count, sizeof(*notes), by_note);
    for (size_t i = 0; i < count; i++) {
        *txn->last = notes[i].op;
        txn->last = &notes[i].op->next;
    }
    *txn->last = NULL;
    free(notes);
}

void store_expire(struct store_txn *txn, int64_t track_before_ms, int64_t events_before_ms,
                  int64_t now_ms)
{
    const struct op_expire expire = {track_before_ms, events_before_ms, now_ms};

    txn_add(txn, &(struct op){.kind = OP_EXPIRE, .u.expire = expire});
}

void store_take_snapshot(struct store_txn *txn, struct store_snapshot *snapshot)
{
    txn_add(txn, &(struct op){.kind = OP_BACKUP, .u.snapshot = snapshot});
}

/* ---- shared stores --------------------------------------------------------------------------- */

static bool check_shared(struct store_txn *txn)
{
    if (!store_is_shared(txn->store))
        store_fail(txn, X4_EUNSUPP);
    return store_is_shared(txn->store);
}

static void add_number(struct store_txn *txn, enum op_kind kind, int64_t number)
{
    if (check_shared(txn))
        txn_add(txn, &(struct op){.kind = kind, .u.number = number});
}

void store_notify(struct store_txn *txn, enum store_notification_kind kind, int64_t id,
                  int64_t about)
{
    if (store_is_shared(txn->store))
        txn_add(txn, &(struct op){.kind = OP_NOTIFY, .u.notification = {kind, id, about}});
}

void store_set_item(struct store_txn *txn, const struct store_item *item)
{
    if (check_id(txn, item->id))
        txn_add_record(txn, store_is_shared(txn->store) ? OP_SET_ITEM : OP_PUT_ITEM, &record_item,
                       item);
}

void store_end_item(struct store_txn *txn, int64_t item_id, int64_t object_id)
{
    add_delete(txn, store_is_shared(txn->store) ? OP_END_ITEM : OP_DELETE_ITEM, item_id, object_id);
}

void store_expect(struct store_txn *txn, int64_t directory)
{
    if (store_is_shared(txn->store))
        add_number(txn, OP_EXPECT, directory);
}

void store_set_node(struct store_txn *txn, const struct store_node_state *state)
{
    if (check_shared(txn))
        txn_add_record(txn, OP_SET_NODE, &record_node, &(struct store_node){.state = *state});
}

void store_take_node(struct store_txn *txn, const struct store_node *seen)
{
    const struct store_node node = {
        .epoch = seen->epoch, .session = seen->session, .heartbeat = seen->heartbeat};

    if (seen->epoch == store_epoch(txn->store))
        store_fail(txn, X4_EINVAL);
    if (check_shared(txn))
        txn_add_record(txn, OP_TAKE_NODE, &record_node, &node);
}

void store_forget_node(struct store_txn *txn, int64_t epoch)
{
    add_number(txn, OP_FORGET_NODE, epoch);
}

static void add_queue(struct store_txn *txn, enum op_kind kind, const struct store_queue *queue)
{
    if (check_key(txn, queue->dn) && check_shared(txn))
        txn_add_record(txn, kind, &record_queue, queue);
}

void store_add_queue(struct store_txn *txn, struct slice dn)
{
    add_queue(txn, OP_ADD_QUEUE, &(struct store_queue){dn, .id = store_new_id(txn->store)});
}

void store_move_queue(struct store_txn *txn, const struct store_queue *seen, int64_t to)
{
    add_queue(txn, OP_MOVE_QUEUE,
              &(struct store_queue){seen->dn, .id = seen->id, .home = to, .moves = seen->moves});
}

void store_set_queue(struct store_txn *txn, struct slice dn, const struct store_queue_state *state)
{
    add_queue(txn, OP_SET_QUEUE, &(struct store_queue){dn, .state = *state});
}

void store_drop_queue(struct store_txn *txn, struct slice dn)
{
    add_queue(txn, OP_DROP_QUEUE, &(struct store_queue){.dn = dn});
}

void store_take_call(struct store_txn *txn, const struct store_call *call, int limit)
{
    if (check_id(txn, call->id) && check_key(txn, call->queue) && check_shared(txn))
        txn_add(txn, &(struct op){.kind = OP_TAKE_CALL,
                                  .u.call = {call->id, keep(txn, call->queue), limit}});
}

void store_end_call(struct store_txn *txn, int64_t id)
{
    add_number(txn, OP_END_CALL, id);
}

void store_put_request(struct store_txn *txn, const struct store_request *order)
{
    if (check_id(txn, order->id) && check_shared(txn))
        txn_add_record(txn, OP_PUT_REQUEST, &record_request, order);
    store_notify(txn, STORE_NOTIFY_REQUEST, order->id, order->to);
}

void store_answer_request(struct store_txn *txn, int64_t id, struct slice answer)
{
    if (!slice_present(answer))
        store_fail(txn, X4_EINVAL);
    if (check_shared(txn))
        txn_add_record(txn, OP_ANSWER_REQUEST, &record_request,
                       &(struct store_request){id, .answer = answer});
    store_notify(txn, STORE_NOTIFY_REQUEST, id, store_epoch_of(id));
}

void store_delete_request(struct store_txn *txn, int64_t id)
{
    add_number(txn, OP_DELETE_REQUEST, id);
}

/* ---- for a copy of the store ----------------------------------------------------------------- */

void store_number_events(struct store_txn *txn)
{
    add_number(txn, OP_NUMBER_EVENTS, 0);
}

void store_raise_ids(struct store_txn *txn, int64_t epoch)
{
    txn_add(txn, &(struct op){.kind = OP_RAISE_IDS, .u.number = epoch});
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
