/* SPDX-License-Identifier: Apache-2.0 */
/* Translates the operations of a transaction (store/engine.h) into rows for the statements of
 * sql/statements.inc. Nothing is sent here; commit.c does that for the whole group. */
#include "base/limits.h"
#include "os/clock/clock.h"
#include "store/postgresql/write/write.h"

enum { NUMBERING_MS = 100, COUNTERS = 1024 };

#define ADD_TO(group, id, ...)         pg_group_add(group, id, PG_VALUES(__VA_ARGS__), NULL)
#define ADD(w, id, ...)                ADD_TO(&(w)->group, id, __VA_ARGS__)
#define ADD_RECORD(w, id, record, ...) pg_group_add(&(w)->group, id, PG_VALUES(__VA_ARGS__), record)

static void lock_object(struct pg_writer *w, int64_t id)
{
    if (id != w->made)
        ADD(w, STMT_LOCK_OBJECTS, {id});
}

static int64_t sum_value(const struct pg_group *group, struct slice octets)
{
    return octets.len ? (int64_t)checksum_of(group->checksummer, octets) : CHECKSUM_UNKNOWN;
}

static void put_object(struct pg_writer *w, const struct store_object *o)
{
    const int64_t sum = (int64_t)checksum_of_envelope(w->group.checksummer, o);

    w->txn.has_bare_object = slice_present(o->content);
    if (w->txn.has_bare_object) {
        w->made = o->id;
        w->txn.object_at = ADD_RECORD(w, STMT_NEW_OBJECTS, o, {o->id}, {.b = o->envelope},
                                      {.b = o->content}, {sum}, {sum_value(&w->group, o->content)});
    } else {
        lock_object(w, o->id);
        ADD_RECORD(w, STMT_PUT_OBJECT, o, {o->id}, {.b = o->envelope}, {sum}, {o->priority});
    }
}

static void move_partial(struct pg_group *group, int64_t epoch, const struct store_partial *p)
{
    const int64_t from = p->former_id, to = p->object_id;

    if (from != to)
        ADD_TO(group, STMT_MOVE_CHUNKS, {from}, {to}, {epoch});
    ADD_TO(group, STMT_MOVE_PARTIAL, {from}, {to}, {.b = p->former_state});
    if (from != to)
        ADD_TO(group, STMT_MOVE_FRAME, {from}, {to});
}

/* A content gets a number of its own instead of the id of its object. A reception that another node
 * takes over gets a new id and keeps its content, while the first node may still put chunks under
 * the old id. */
static int64_t unused_content(struct engine_pg *e)
{
    return e->base.epoch << 32 | ++e->contents_drawn;
}

bool pg_add_reception(struct engine_pg *e, struct pg_group *group, const struct op *op)
{
    const int64_t epoch = e->base.epoch;
    const struct op_chunk *c = &op->u.chunk;
    const struct store_partial *p = &op->u.partial;

    switch (op->kind) {
    case OP_PUT_CHUNK:
        ADD_TO(group, STMT_PUT_CHUNKS, {c->object_id}, {c->seq}, {.b = c->data},
               {unused_content(e)}, {sum_value(group, c->data)});
        break;
    case OP_DROP_CHUNKS: ADD_TO(group, STMT_DROP_CHUNKS, {c->object_id}); break;
    case OP_PUT_PARTIAL:
        if (p->former_id)
            move_partial(group, epoch, p);
        ADD_TO(group, STMT_PUT_PARTIAL, {p->object_id}, {p->chunks}, {.b = p->state},
               {.b = p->tail}, {p->frame_at}, {LIMIT_CHUNK}, {sum_value(group, p->tail)});
        if (p->frame.len)
            ADD_TO(group, STMT_PUT_FRAME, {p->object_id}, {p->frame_at}, {.b = p->frame});
        break;
    case OP_DELETE_PARTIAL: ADD_TO(group, STMT_DELETE_PARTIAL, {c->object_id}, {epoch}); break;
    default: return false;
    }
    return true;
}

static void adopt(struct pg_writer *w, int64_t object_id)
{
    ADD(w, STMT_ADOPT, {object_id}, {LIMIT_CHUNK});
}

static void share_content(struct pg_writer *w, const struct op_share *share)
{
    lock_object(w, share->from);
    adopt(w, share->from); /* it may be new in this transaction */
    ADD(w, STMT_SHARE, {share->from}, {share->to});
}

/* Returns whether the item is certainly new, which allows a cheaper statement. Only this node makes
 * ids of its epoch, so an id above all that its operations have used cannot be in the table. A
 * transaction that is run again has used its ids before, and gets the general statement. */
static bool name_item(struct pg_writer *w, int64_t epoch, int64_t id)
{
    const bool is_new = store_epoch_of(id) == epoch && id > w->highest_item;

    if (is_new)
        w->highest_item = id;
    return is_new;
}

static void add_item(struct pg_writer *w, enum pg_statement_id statement,
                     const struct store_item *i)
{
    lock_object(w, i->object_id);
    ADD_RECORD(w, statement, i, {i->id}, {i->object_id});
}

static void put_item(struct pg_writer *w, int64_t epoch, const struct store_item *i)
{
    union pg_value *values;

    if (!name_item(w, epoch, i->id) || !w->txn.has_bare_object || i->object_id != w->made) {
        add_item(w, STMT_PUT_ITEMS, i);
        return;
    }
    w->txn.has_bare_object = false;
    values = pg_group_values(&w->group, w->txn.object_at + PG_NEW_ITEM_AT);
    if (values) {
        values[0].i = i->id;
        pg_values_of(&record_item, i, &values[1]);
    }
}

static void put_delivery(struct pg_writer *w, const struct store_delivery *d)
{
    lock_object(w, d->object_id);
    ADD_RECORD(w, STMT_PUT_DELIVERIES, d, {d->id}, {d->object_id});
}

static int64_t counter_of(struct slice mailbox)
{
    return (int64_t)(pg_hash(1, mailbox) % COUNTERS);
}

/* A delivery gets its id from a counter, which stays locked until the commit. Mailboxes are spread
 * over the counters below COUNTERS. For unordered deliveries each node uses one of the next
 * COUNTERS counters, so that nodes do not wait for each other. */
static void add_delivery(struct pg_writer *w, int64_t epoch, const struct op_addition *a)
{
    const struct store_delivery *d = &a->row;

    if (a->how == ADD_DELIVERED)
        w->counter = counter_of(d->mailbox);
    else if (a->how == ADD_UNORDERED)
        w->counter = COUNTERS + epoch % COUNTERS;
    lock_object(w, d->object_id);
    ADD(w, STMT_LOCK_COUNTERS, {w->counter});
    ADD_RECORD(w, STMT_ADD_DELIVERIES, d, {d->object_id}, {w->counter}, {a->how == ADD_ATTACHED},
               {a->quota.entries}, {w->counter_floor}, {pg_checked_size_quota(w, a->quota)});
}

static void move_deliveries(struct pg_writer *w, const struct op_move *move)
{
    ADD(w, STMT_MOVE_DELIVERIES, {.b = move->from}, {.b = move->to}, {counter_of(move->to)});
    ADD(w, STMT_UNNUMBER_MAILBOXES, {.b = move->from});
}

static void rename_entries(struct pg_writer *w, const struct op_move *move)
{
    ADD(w, STMT_RENAME_COUNTER, {.b = move->from}, {.b = move->to}, {move->revision});
    ADD(w, STMT_RENAME_NUMBERED, {.b = move->from}, {.b = move->to});
}

static void apply_numbered(struct pg_writer *w, const struct op *op)
{
    const struct store_numbered *entry = &op->u.numbered;

    if (op->kind == OP_SET_COUNTER)
        ADD_RECORD(w, STMT_SET_COUNTERS, &op->u.counter, {.b = op->u.counter.mailbox});
    else if (op->kind == OP_PUT_NUMBERED)
        ADD_RECORD(w, STMT_PUT_NUMBERED, entry, {.b = entry->mailbox}, {entry->delivery_id});
    else
        ADD(w, STMT_RAISE_STATUS, {.b = entry->mailbox}, {entry->number}, {entry->status});
}

static void end_reference(struct pg_writer *w, enum pg_statement_id statement,
                          const struct op_delete *gone)
{
    lock_object(w, gone->object_id);
    ADD(w, statement, {gone->id}, {gone->object_id});
}

static void delete_item(struct pg_writer *w, int64_t epoch, const struct op *op)
{
    const enum pg_statement_id statement = op->kind == OP_END_ITEM    ? STMT_END_ITEMS
                                           : w->txn.only_deletes_item ? STMT_DELETE_SENT
                                                                      : STMT_DELETE_ITEMS;

    (void)name_item(w, epoch, op->u.gone.id);
    end_reference(w, statement, &op->u.gone);
}

/* Does the transaction that begins with this operation delete one item, and change no other mail?
 * That is how a message is sent, and it has a cheaper statement. */
static bool only_deletes_item(const struct op *op)
{
    unsigned deleted = 0;

    for (; op; op = op->next) {
        switch (op->kind) {
        case OP_DELETE_ITEM: deleted++; break;
        case OP_PUT_DIGEST:
        case OP_PUT_TRACK:
        case OP_PUT_EVENT:
        case OP_PUT_NOTE:
        case OP_DELETE_NOTE:
        case OP_NOTIFY: break;
        default: return false;
        }
    }
    return deleted == 1;
}

static void put_event(struct pg_writer *w, const struct store_event *event)
{
    w->has_events = true;
    ADD_RECORD(w, STMT_PUT_EVENTS, event, {0});
}

/* Numbering events without gaps needs a lock until the commit, so only the node that has the upkeep
 * does it. */
void pg_number_events(struct engine_pg *e)
{
    struct pg_writer *w = &e->writer;
    const int64_t now = clock_ms();

    if (!e->upkeep || (!w->has_events && now - w->numbered_ms < NUMBERING_MS))
        return;
    w->numbered_ms = now;
    ADD(w, STMT_ADVISORY_LOCK, {.b = SLICE_LIT("events")});
    ADD(w, STMT_NUMBER_EVENTS, {pg_lookback(&w->unnumbered, now)});
}

static void expire(struct engine_pg *e, const struct op_expire *x)
{
    struct pg_writer *w = &e->writer;
    const union pg_value *further = PG_VALUES({x->track_before_ms}, {x->events_before_ms},
                                              {x->now_ms}, {EXPIRE_PORTION}, {true});

    pg_number_events(e);
    w->expires = true;
    memcpy(w->expire, further, sizeof(w->expire));
    ADD(w, STMT_EXPIRE, further[0], further[1], further[2], further[3], {false});
}

static int apply_copy(struct pg_writer *w, const struct op *op)
{
    const struct store_track *t = &op->u.track;
    const struct store_event *e = &op->u.event;

    switch (op->kind) {
    case OP_COPY_TRACK: ADD_RECORD(w, STMT_COPY_TRACK, t, {t->number}); break;
    case OP_COPY_EVENT: ADD_RECORD(w, STMT_COPY_EVENTS, e, {e->seq}); break;
    case OP_NUMBER_EVENTS: w->has_events = true; break;
    case OP_RAISE_IDS: ADD(w, STMT_RAISE_EPOCH, {op->u.number}); break;
    default: return pg_fail(&w->conn, X4_EUNSUPP, NULL);
    }
    return X4_OK;
}

static int apply_shared(struct pg_writer *w, int64_t epoch, const struct op *op)
{
    const struct store_node *n = &op->u.node;
    const struct store_queue *q = &op->u.queue;
    const struct store_request *request = &op->u.request;

    switch (op->kind) {
    case OP_NOTIFY:
        buf_append(&w->notifications, &op->u.notification, sizeof(op->u.notification));
        break;
    case OP_SET_ITEM:
        (void)name_item(w, epoch, op->u.item.id);
        add_item(w, STMT_SET_ITEMS, &op->u.item);
        break;
    case OP_END_ITEM: delete_item(w, epoch, op); break;
    case OP_ADD_DELIVERY: add_delivery(w, epoch, &op->u.addition); break;
    case OP_EXPECT: ADD(w, STMT_EXPECT, {op->u.number}); break;
    case OP_SET_NODE:
        ADD(w, STMT_SET_NODE, {epoch}, {n->state.directory}, {n->state.flags},
            {.b = n->state.addresses}, {.b = n->state.json},
            {pg_session_column(w->session, w->heartbeat)});
        break;
    case OP_TAKE_NODE:
        w->takes_node = true;
        ADD(w, STMT_REFUSE_IF_COMMITTING, {n->epoch}, {PG_LOCK_WAIT_MS});
        ADD(w, STMT_TAKE_NODE, {n->epoch}, {n->session}, {n->heartbeat});
        ADD(w, STMT_FENCE_BULK, {n->epoch});
        ADD(w, STMT_CLEAN_UP_NODE, {n->epoch});
        break;
    case OP_FORGET_NODE: ADD(w, STMT_FORGET_NODE, {op->u.number}); break;
    case OP_ADD_QUEUE: ADD(w, STMT_ADD_QUEUE, {.b = q->dn}, {q->id}); break;
    case OP_MOVE_QUEUE:
        ADD(w, STMT_MOVE_QUEUE, {.b = q->dn}, {q->id}, {q->moves}, {q->home});
        break;
    case OP_SET_QUEUE:
        ADD(w, STMT_SET_QUEUE, {.b = q->dn}, {epoch}, {q->state.activation}, {q->state.open_retry},
            {q->state.length}, {.b = q->state.json});
        break;
    case OP_DROP_QUEUE: ADD(w, STMT_DROP_QUEUE, {.b = q->dn}, {epoch}); break;
    case OP_TAKE_CALL:
        ADD(w, STMT_ADVISORY_LOCK, {.b = SLICE_LIT("calls")});
        ADD(w, STMT_TAKE_CALL, {op->u.call.id}, {.b = op->u.call.queue}, {op->u.call.limit});
        break;
    case OP_END_CALL: ADD(w, STMT_END_CALL, {op->u.number}); break;
    case OP_PUT_REQUEST:
        ADD(w, STMT_PUT_REQUEST, {request->id}, {request->to}, {.b = request->what});
        break;
    case OP_ANSWER_REQUEST:
        ADD(w, STMT_ANSWER_REQUEST, {request->id}, {.b = request->answer});
        break;
    case OP_DELETE_REQUEST: ADD(w, STMT_DELETE_REQUEST, {op->u.number}); break;
    default: return apply_copy(w, op);
    }
    return X4_OK;
}

int pg_apply(struct engine *engine, const struct op *op)
{
    struct pg_writer *w = &pg_of(engine)->writer;
    const struct store_entry *entry = &op->u.entry;
    const struct store_note *n = &op->u.note;

    if (!w->txn.begun)
        w->txn.only_deletes_item = only_deletes_item(op);
    w->txn.begun = true;
    if (pg_add_reception(pg_of(engine), &w->group, op))
        return X4_OK;
    switch (op->kind) {
    case OP_PUT_OBJECT: put_object(w, &op->u.object); break;
    case OP_SHARE_CONTENT: share_content(w, &op->u.share); break;
    case OP_PUT_ITEM: put_item(w, engine->epoch, &op->u.item); break;
    case OP_DELETE_ITEM: delete_item(w, engine->epoch, op); break;
    case OP_PUT_DELIVERY: put_delivery(w, &op->u.delivery); break;
    case OP_DELETE_DELIVERY: end_reference(w, STMT_DELETE_DELIVERIES, &op->u.gone); break;
    case OP_SET_READ: ADD(w, STMT_SET_READ, {op->u.flag.id}, {op->u.flag.read}); break;
    case OP_MOVE_DELIVERIES: move_deliveries(w, &op->u.move); break;
    case OP_RENAME_NUMBERED: rename_entries(w, &op->u.move); break;
    case OP_SET_COUNTER:
    case OP_PUT_NUMBERED:
    case OP_RAISE_STATUS: apply_numbered(w, op); break;
    case OP_PUT_DIGEST:
        ADD(w, op->u.digest.claim ? STMT_CLAIM_DIGESTS : STMT_PUT_DIGESTS,
            {.b = op->u.digest.digest}, {op->u.digest.until_ms});
        break;
    case OP_EXPECT_ABSENT:
        for (size_t i = 0; i < store_digests_count(op->u.digests); i++)
            ADD(w, STMT_EXPECT_ABSENT, {.b = store_digests_at(op->u.digests, i)});
        break;
    case OP_PUT_TRACK: ADD_RECORD(w, STMT_PUT_TRACK, &op->u.track, {0}); break;
    case OP_REDACT_TRACK:
        ADD(w, STMT_REDACT_TRACK, {op->u.track.number}, {.b = op->u.track.detail});
        break;
    case OP_PUT_EVENT: put_event(w, &op->u.event); break;
    case OP_PUT_ENTRY: ADD_RECORD(w, STMT_PUT_ENTRIES, entry, {.b = entry->dn}); break;
    case OP_DELETE_ENTRY: ADD(w, STMT_DELETE_ENTRY, {.b = entry->dn}); break;
    case OP_PUT_NOTE: ADD_RECORD(w, STMT_PUT_NOTE, n, {.b = n->topic}, {.b = n->key}); break;
    case OP_DELETE_NOTE: ADD(w, STMT_DELETE_NOTE, {.b = n->topic}, {.b = n->key}); break;
    case OP_EXPIRE: expire(pg_of(engine), &op->u.expire); break;
    case OP_BACKUP:
        return pg_fail(&w->conn, X4_EUNSUPP, "use the PostgreSQL tools to back up the database");
    default: return apply_shared(w, engine->epoch, op);
    }
    return X4_OK;
}

/* Is the chunk followed by its object, as at the end of a reception? Settling the object then
 * covers the chunk too. */
static bool precedes_its_object(const struct op *chunk)
{
    const struct op *next = chunk->next;

    return next && next->kind == OP_PUT_OBJECT && next->u.object.id == chunk->u.chunk.object_id &&
           !slice_present(next->u.object.content);
}

int pg_settle(struct engine *engine, const struct op *op)
{
    struct pg_writer *w = &pg_of(engine)->writer;

    w->txn.begun = w->txn.has_bare_object = false;
    if (w->txn.only_deletes_item)
        return X4_OK;
    switch (op->kind) {
    case OP_PUT_OBJECT:
        if (!slice_present(op->u.object.content))
            adopt(w, op->u.object.id);
        break;
    case OP_PUT_CHUNK:
        if (op_is_last_chunk(op) && !precedes_its_object(op))
            adopt(w, op->u.chunk.object_id);
        break;
    case OP_SHARE_CONTENT: adopt(w, op->u.share.to); break;
    case OP_DELETE_ITEM:
    case OP_DELETE_DELIVERY:
    case OP_END_ITEM: ADD(w, STMT_DELETE_UNUSED, {op->u.gone.object_id}); break;
    default: break;
    }
    return X4_OK;
}
