/* SPDX-License-Identifier: Apache-2.0 */
/* Orders of operators to hold, release, return or delete queued items. */
#include "control/internal.h"

#include "base/error.h"

#include <stdio.h>
#include <stdlib.h>

enum {
    ORDERS_PENDING = 4 * 1024 * 1024, /* pause while more octets wait for the disk */
    BEHIND_MS = 20,
};

/* An order in progress. What its event says about the message is read before, because the item may
 * be gone afterwards. The event is logged when the result is durable. */
struct ordered {
    struct control *c;
    mta_done_fn *done; /* called at the end */
    void *ctx;
    struct admin_queue_order order;
    struct arena arena;
    struct store_object object;
    const char *connector; /* NULL: there is no such item */
    struct mta_correspondents people;
    char user[CONTROL_TEXT];
};

static void find_subject(struct ordered *o)
{
    const struct mta_item *item = mta_find_item(control_mta(o->c), o->order.item);

    if (!item || store_get_object(control_store(o->c), item->object_id, &o->arena, &o->object))
        return;
    o->c->envelopes += o->object.envelope.len;
    o->connector = arena_str(&o->arena, slice_str(item->queue->dn));
    o->people = mta_item_correspondents(control_mta(o->c), o->order.item, &o->arena);
}

/* An order about one item; NULL: out of memory. */
static struct ordered *ordered_new(struct control *c, const struct admin_queue_order *order,
                                   const char *user, struct mta_done done)
{
    struct ordered *o = calloc(1, sizeof(*o));

    if (!o)
        return NULL;
    o->c = c;
    o->order = *order;
    o->done = done.fn;
    o->ctx = done.ctx;
    arena_init(&o->arena, CONTROL_ARENA);
    snprintf(o->user, sizeof(o->user), "%s", user);
    find_subject(o);
    return o;
}

static void ordered_free(struct ordered *o)
{
    arena_free(&o->arena);
    free(o);
}

static void tell(const struct ordered *o)
{
    static const enum event_number events[] = {[ADMIN_QUEUE_HOLD] = EVENT_QUEUE_HELD,
                                               [ADMIN_QUEUE_RELEASE] = EVENT_QUEUE_RELEASED,
                                               [ADMIN_QUEUE_DELETE] = EVENT_QUEUE_DELETED,
                                               [ADMIN_QUEUE_RETURN] = EVENT_QUEUE_RETURNED};
    const struct admin_queue_order *order = &o->order;
    const struct mta *mta = control_mta(o->c);
    bool returned = order->action == ADMIN_QUEUE_RETURN;

    LOG_EVENT(mta_log(mta), mta_wall(mta), events[order->action],
              EV_SLICE("mts-id", o->object.mts_id), EV_STR("originator", o->people.originator),
              EV_STR("to", o->people.recipients), EV_STR("connector", o->connector),
              EV_STR("user", o->user),
              EV_STR("reason", returned ? mts_reason_text(order->reason) : NULL),
              EV_STR("diagnostic", returned ? mts_diagnostic_text(order->diagnostic) : NULL));
}

static void carried_out(void *ctx, int result)
{
    struct ordered *o = ctx;

    if (result == X4_OK)
        tell(o);
    o->done(o->ctx, result);
    ordered_free(o);
}

/* Why the order failed, and what the operator can do instead. */
static const char *refusal(const struct admin_queue_order *order, int error)
{
    switch (error) {
    case X4_ENOTFOUND: return "it is not in the queue";
    case X4_ESTATE: return "it is being transferred right now";
    case X4_ESYNTAX:
        return order->action == ADMIN_QUEUE_RETURN
                   ? "its originator cannot be decoded, so it cannot be returned, only deleted"
                   : "it is too damaged to be processed; return it to its originator, or delete it";
    case X4_EAGAIN: return "it waits for its deferred delivery time; only \"now\" sends it earlier";
    default: return x4_strerror(error);
    }
}

/* Calls carried_out() later, unless it returns an error. */
static int begin_order(struct ordered *o)
{
    const struct mta_done done = {.fn = carried_out, .ctx = o, .user = o->user};
    const struct admin_queue_order *order = &o->order;
    struct mta *mta = control_mta(o->c);

    switch (order->action) {
    case ADMIN_QUEUE_HOLD: return mta_hold(mta, order->item, done);
    case ADMIN_QUEUE_RELEASE: return mta_release(mta, order->item, order->now, done);
    case ADMIN_QUEUE_DELETE: return mta_delete(mta, order->item, done);
    case ADMIN_QUEUE_RETURN:
        return mta_return(mta, order->item, order->reason, order->diagnostic, done);
    }
    return X4_EINVAL;
}

/* Calls done later, unless it returns an error. */
static int carry_out(struct control *c, const struct admin_queue_order *order, const char *user,
                     struct mta_done done)
{
    struct ordered *o = ordered_new(c, order, user, done);
    int error = o ? begin_order(o) : X4_ENOMEM;

    if (error && o)
        ordered_free(o);
    return error;
}

static void order_one(const struct control_request *r)
{
    const struct admin_queue_order *order = &r->order;
    struct admin_reply *reply = r->reply;
    struct control_wait *wait =
        control_wait_new(reply, json_pack("{s:I}", "item", (json_int_t)order->item));
    const struct mta_done done = {.fn = control_wait_done, .ctx = wait};
    int error = wait ? carry_out(r->c, order, admin_reply_user(reply), done) : X4_ENOMEM;

    if (!error)
        return;
    if (wait)
        control_wait_cancel(wait);
    admin_reply_error(reply, error == X4_EAGAIN || error == X4_ESYNTAX ? X4_ESTATE : error,
                      "item %lld: %s", (long long)order->item, refusal(order, error));
}

/* ---- an order about many items --------------------------------------------------------------- */

struct control_orders {
    struct list link; /* in control.orders */
    struct control *c;
    struct admin_reply *reply; /* NULL: answered, because the MTA is stopping */
    struct admin_queue_order order;
    struct io_timer *timer;
    struct control_search search;
    bool searched;
    size_t begun;
    size_t waiting; /* orders and reads that wait for the disk */
    json_int_t done, refused;
    char user[CONTROL_TEXT];
};

static void orders_free(struct control_orders *o)
{
    const struct io_ops *ops = mta_io(o->c->p.mta)->ops;

    if (o->timer)
        ops->timer_free(&o->timer);
    list_remove(&o->link);
    control_search_end(&o->search);
    free(o);
}

static void end_if_done(struct control_orders *o)
{
    if (o->waiting || (o->reply && (!o->searched || o->begun < o->search.mta.count)))
        return;
    if (o->reply)
        admin_reply_json(o->reply, json_pack("{s:I, s:I}", "done", o->done, "refused", o->refused));
    orders_free(o);
}

static void item_done(void *ctx, int result)
{
    struct control_orders *o = ctx;

    o->waiting--;
    if (result)
        o->refused++;
    else
        o->done++;
    end_if_done(o);
}

static void order_portion(struct control_orders *o)
{
    size_t end = o->begun + CONTROL_AT_ONCE;

    o->c->envelopes = 0;
    while (o->begun < o->search.mta.count && o->begun < end && o->c->envelopes < CONTROL_PORTION) {
        const struct mta_done done = {.fn = item_done, .ctx = o};

        o->order.item = o->search.mta.ids[o->begun++];
        o->waiting++;
        if (carry_out(o->c, &o->order, o->user, done)) {
            o->waiting--;
            o->refused++;
        }
    }
}

static void portion_read(void *ctx)
{
    struct control_orders *o = ctx;

    o->waiting--;
    if (o->reply)
        order_portion(o);
    if (o->reply && o->begun < o->search.mta.count)
        mta_io(o->c->p.mta)->ops->timer_set(o->timer, 0);
    end_if_done(o);
}

/* Works in portions, so that other events are handled in between and the disk can catch up. */
static void order_on(void *ctx)
{
    struct control_orders *o = ctx;
    const struct io_ops *ops = mta_io(o->c->p.mta)->ops;
    struct store_prefetch batch = {.done = portion_read, .ctx = o};

    if (!o->searched) {
        o->searched = !control_search_step(&o->search);
        ops->timer_set(o->timer, 0);
    } else if (store_pending(control_store(o->c)) > ORDERS_PENDING) {
        ops->timer_set(o->timer, BEHIND_MS);
    } else {
        o->waiting++;
        if (!control_prefetch(o->c, &batch, o->search.mta.ids + o->begun,
                              o->search.mta.count - o->begun))
            portion_read(o);
    }
}

static void order_many(struct control *c, const struct admin_queue_order *order,
                       struct admin_reply *reply)
{
    struct control_orders *o = calloc(1, sizeof(*o));
    struct io *io = mta_io(c->p.mta);

    if (o) {
        *o = (struct control_orders){.c = c, .reply = reply, .order = *order};
        list_push_back(&c->orders, &o->link);
        snprintf(o->user, sizeof(o->user), "%s", admin_reply_user(reply));
        o->timer = io->ops->timer_new(io, order_on, o);
    }
    if (!o || !o->timer || control_search_begin(&o->search, c, &order->filter)) {
        if (o)
            orders_free(o);
        admin_reply_error(reply, X4_ENOMEM, "out of memory");
        return;
    }
    io->ops->timer_set(o->timer, 0);
}

void control_end_orders(struct control *c)
{
    LIST_EACH_SAFE(it, &c->orders)
    {
        struct control_orders *o = LIST_ITEM(it, struct control_orders, link);

        if (!o->reply)
            continue;
        admin_reply_error(o->reply, X4_EBUSY, "the MTA is stopping");
        o->reply = NULL;
        mta_io(c->p.mta)->ops->timer_set(o->timer, -1);
        end_if_done(o);
    }
}

/* Accepts only codes that X.411 defines, because the originator has to understand them. */
static bool has_known_codes(const struct admin_queue_order *order, struct admin_reply *reply)
{
    if (order->action != ADMIN_QUEUE_RETURN)
        return true;
    if (!mts_reason_text(order->reason))
        admin_reply_error(reply, X4_EINVAL, "reason: X.411 has no code %d", order->reason);
    else if (order->diagnostic >= 0 && !mts_diagnostic_text(order->diagnostic))
        admin_reply_error(reply, X4_EINVAL, "diagnostic: X.411 has no code %d", order->diagnostic);
    else
        return true;
    return false;
}

void control_queue_do(void *ctx, const struct admin_queue_order *order, struct admin_reply *reply)
{
    if (!has_known_codes(order, reply))
        return;
    if (order->item)
        control_when_read(
            &(struct control_request){ctx, reply, order_one, order->item, .order = *order});
    else
        order_many(ctx, order, reply);
}
