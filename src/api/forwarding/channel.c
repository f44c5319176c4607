/* SPDX-License-Identifier: Apache-2.0 */
#include "api/forwarding/channel.h"

#include "api/server/forwarded.h"
#include "base/error.h"
#include "base/hash.h"
#include "base/json.h"
#include "base/json_member.h"
#include "management/common/cluster_view.h"
#include "mta/active/active.h"
#include "store/fetch.h"
#include "store/record.h"
#include "store/shared.h"

#include <inttypes.h>
#include <stdlib.h>

enum {
    ANSWER_MAX = 64 * 1024 * 1024,
    SLICE_MAX = 256 * 1024,
    MORE = '+',
    VALID_MS = 15000,
    KEPT_MS = 15000, /* an answer that no order asks for */
    SERVED_MAX = 1024,
    FETCH_OCTETS = 16 * 1024 * 1024, /* after which further orders are left for the next fetch */
};

struct post {
    struct mta *mta;
    struct control *control;
    struct admin *admin;
    bool (*accepts)(const json_t *request);
    struct store_listener listener;
    struct io_timer *timer;
    struct list letters;
    struct list served;
    size_t served_count;
    bool stopped;

    struct store_fetch fetch; /* of the orders; what follows it is the reading thread's meanwhile */
    struct arena arena;
    struct buf orders; /* struct store_request */
    bool is_cut_short;

    bool fetching;
    bool fetch_again;  /* there is news that the fetch may have missed */
    bool has_answered; /* since it was handed over: it may show an order as open that is not */
};

/* A request that is being stored or handled. */
struct errand {
    struct list link; /* in served, if it is another node's */
    struct post *post;
    int64_t id;
    uint32_t share;

    /* Of another node's: */
    bool busy; /* a callback follows */
    struct buf answer;
    size_t stored;    /* octets of it */
    int64_t asked_at; /* when its order was last seen; monotonic */
};

static int64_t now_of(const struct post *p)
{
    return mta_io(p->mta)->ops->now(mta_io(p->mta));
}

/* The store's, so that a node with a wrong clock can give and take orders. */
static int64_t common_time(const struct post *p)
{
    return mta_wall(p->mta) - mta_node_skew_ms(p->mta);
}

static uint32_t share_of(const struct post *p, bool all)
{
    const struct cluster_snapshot *view = cluster_snapshot(p->control);
    uint32_t sum = 0;

    for (size_t i = 0; i < view->queue_count; i++) {
        const struct mta_queue *q = mta_find_queue(p->mta, view->queues[i]);

        if (all || (q && mta_queue_is_loaded(q)))
            sum += hash32(slice_str(view->queues[i]));
    }
    return sum;
}

uint32_t post_all_shares(const struct post *p)
{
    return share_of(p, true);
}

static struct errand *errand_new(struct post *p, int64_t id)
{
    struct errand *e = malloc(sizeof(*e));

    if (e) {
        *e = (struct errand){.post = p, .id = id, .share = share_of(p, false)};
        list_init(&e->link);
    }
    return e;
}

static void print_answer(const struct errand *e, unsigned status, struct slice body,
                         struct buf *out)
{
    const uint32_t share = share_of(e->post, false) == e->share ? e->share : ~e->share;

    buf_printf(out, "[%u,%" PRIu32 ",", status, share);
    buf_slice(out, body);
    buf_u8(out, ']');
}

/* ---- asking ---------------------------------------------------------------------------------- */

static struct letter *find_letter(const struct post *p, int64_t id)
{
    LIST_EACH(it, &p->letters)
    {
        if (LIST_ITEM(it, struct letter, link)->id == id)
            return LIST_ITEM(it, struct letter, link);
    }
    return NULL;
}

static void end_letter(struct letter *l)
{
    list_remove(&l->link);
    l->id = 0;
    l->ended(l->ctx);
}

static void delete_order(const struct post *p, int64_t id)
{
    struct store_txn *txn = store_begin(mta_store(p->mta));

    if (txn) {
        store_delete_request(txn, id);
        store_commit(&txn, NULL, NULL);
    }
}

static void answered_here(void *ctx, unsigned status, struct slice body)
{
    struct errand *e = ctx;
    struct letter *l = find_letter(e->post, e->id);

    if (l) {
        print_answer(e, status, body, &l->answer);
        end_letter(l);
    }
    free(e);
}

static void order_stored(void *ctx, int result)
{
    struct errand *e = ctx;
    struct letter *l = result ? find_letter(e->post, e->id) : NULL;

    if (l) {
        l->error = result;
        end_letter(l);
    }
    free(e);
}

static bool put_order(struct errand *e, int64_t to, json_t *request)
{
    const struct mta *mta = e->post->mta;
    struct store_txn *txn;
    char *text;

    json_object_set_new(request, "until-ms", json_integer(common_time(e->post) + VALID_MS));
    text = json_dumps(request, JSON_COMPACT);
    txn = text ? store_begin(mta_store(mta)) : NULL;
    if (txn)
        store_put_request(txn,
                          &(struct store_request){.id = e->id, .to = to, .what = slice_str(text)});
    conf_json_text_free(text);
    if (!txn)
        return false;
    store_commit(&txn, order_stored, e);
    return true;
}

static void send_letter(struct post *p, struct letter *l, json_t *request)
{
    struct store *store = mta_store(p->mta);
    const int64_t id = store_new_id(store);
    struct errand *e = errand_new(p, id);

    if (e && (l->to == store_epoch(store) ? admin_perform(p->admin, request, answered_here, e)
                                          : put_order(e, l->to, request))) {
        l->id = id;
        list_push_back(&p->letters, &l->link);
    } else {
        l->error = X4_ENOMEM;
        free(e);
    }
}

void post_send(struct post *p, struct letter *l, json_t *request)
{
    buf_init(&l->answer, ANSWER_MAX);
    send_letter(p, l, request);
}

static void take_slice(struct post *p, struct letter *l, struct slice slice)
{
    const bool more = slice.len && slice.p[slice.len - 1] == MORE;
    json_t *rest = more ? json_pack("{s:I}", "rest-of", (json_int_t)l->id) : NULL;

    buf_slice(&l->answer, slice_sub(slice, 0, slice.len - more));
    list_remove(&l->link);
    l->id = 0;
    l->error = l->answer.error;
    if (rest && !l->error)
        send_letter(p, l, rest);
    json_decref(rest);
    if (!l->id)
        l->ended(l->ctx);
}

void post_recall(struct post *p, struct letter *l)
{
    if (!l->id)
        return;
    if (l->to != store_epoch(mta_store(p->mta)))
        delete_order(p, l->id);
    list_remove(&l->link);
    l->id = 0;
}

/* ---- answering ------------------------------------------------------------------------------- */

static void forget(struct errand *e)
{
    e->post->served_count--;
    list_remove(&e->link);
    buf_free(&e->answer);
    free(e);
}

static bool is_at_last_slice(const struct errand *e)
{
    return e->answer.len - e->stored <= SLICE_MAX;
}

/* After an error the order is still there, and the next reading of it is the next attempt. */
static void slice_stored(void *ctx, int result)
{
    struct errand *e = ctx;

    e->busy = false;
    e->post->has_answered = true;
    if (result == X4_OK && is_at_last_slice(e))
        forget(e);
    else if (result == X4_OK)
        e->stored += SLICE_MAX;
}

static void store_slice(struct errand *e)
{
    const bool last = is_at_last_slice(e);
    struct store_txn *txn;
    struct buf slice;

    buf_init(&slice, ANSWER_MAX);
    buf_slice(&slice, slice_sub(buf_view(&e->answer), e->stored,
                                last ? e->answer.len - e->stored : SLICE_MAX));
    if (!last)
        buf_u8(&slice, MORE);
    txn = e->post->stopped || slice.error ? NULL : store_begin(mta_store(e->post->mta));
    e->busy = txn != NULL;
    if (txn) {
        store_answer_request(txn, e->id, buf_view(&slice));
        store_commit(&txn, slice_stored, e);
    }
    buf_free(&slice);
}

static void answer_order(void *ctx, unsigned status, struct slice body)
{
    struct errand *e = ctx;

    print_answer(e, status, body, &e->answer);
    store_slice(e);
}

static struct errand *find_served(const struct post *p, int64_t id)
{
    LIST_EACH(it, &p->served)
    {
        if (LIST_ITEM(it, struct errand, link)->id == id)
            return LIST_ITEM(it, struct errand, link);
    }
    return NULL;
}

#define REFUSAL(error, message)                                                                    \
    SLICE_LIT("{\"error\":\"" error "\",\"message\":\"" message "\",\"where\":\"\"}")

static void begin_errand(struct post *p, int64_t id, json_t *request)
{
    enum { NOT_IMPLEMENTED = 501, UNAVAILABLE = 503 };
    struct errand *e = errand_new(p, id);

    if (!e)
        return;
    e->busy = true;
    e->asked_at = now_of(p);
    buf_init(&e->answer, ANSWER_MAX);
    list_push_back(&p->served, &e->link);
    p->served_count++;
    if (!p->accepts(request))
        answer_order(e, NOT_IMPLEMENTED,
                     REFUSAL("unsupported", "a node does not know this request"));
    else if (member_int(request, "until-ms") < common_time(p) &&
             !json_object_get(request, "harmless"))
        answer_order(
            e, UNAVAILABLE,
            REFUSAL("busy", "the request reached its node too late; nothing was done there"));
    else if (!admin_perform(p->admin, request, answer_order, e))
        forget(e);
}

/* A rest that is forgotten is refused like any unknown request, which leaves the answer unreadable.
 */
static void serve(struct post *p, const struct store_request *order)
{
    struct errand *e = find_served(p, order->id);
    json_t *request = e ? NULL : x4_json_parse(order->what);

    if (!e)
        e = find_served(p, member_int(request, "rest-of"));
    if (e) {
        e->id = order->id;
        e->asked_at = now_of(p);
        if (!e->busy)
            store_slice(e);
    } else if (p->served_count < SERVED_MAX) {
        begin_errand(p, order->id, request);
    }
    json_decref(request);
}

/* ---- the orders in the store ----------------------------------------------------------------- */

static bool keep_order(void *ctx, const struct store_request *order)
{
    struct post *p = ctx;
    struct store_request copy;

    p->is_cut_short =
        p->arena.used > FETCH_OCTETS || record_copy(&record_request, &p->arena, order, &copy);
    if (!p->is_cut_short)
        buf_append(&p->orders, &copy, sizeof(copy));
    return !p->is_cut_short;
}

static int read_orders(struct store *reader, void *ctx)
{
    struct post *p = ctx;
    const int error = store_scan_requests(reader, keep_order, p);

    return error ? error : p->orders.error;
}

/* An order that we have just answered would be carried out again, so the next fetch decides. */
static void take_order(struct post *p, const struct store_request *order)
{
    struct letter *l = find_letter(p, order->id);

    if (slice_present(order->answer)) {
        delete_order(p, order->id);
        if (l)
            take_slice(p, l, order->answer);
    } else if (p->has_answered) {
        p->fetch_again = true;
    } else {
        serve(p, order);
    }
}

/* Forgets answers that nobody has asked for lately. Only right when we have just seen all orders
 * for us, or that there are none. */
static void forget_unwanted(struct post *p)
{
    const int64_t now = now_of(p);

    LIST_EACH_SAFE(it, &p->served)
    {
        struct errand *e = LIST_ITEM(it, struct errand, link);

        if (!e->busy && e->asked_at < now - KEPT_MS)
            forget(e);
    }
}

static void fetch_soon(const struct post *p)
{
    mta_io(p->mta)->ops->timer_set(p->timer, 0);
}

/* After a failure, the next look is the next attempt. */
static void orders_read(void *ctx, int result)
{
    struct post *p = ctx;
    const struct store_request *orders = (const void *)p->orders.p;
    const bool usable = !result && !p->stopped;

    for (size_t i = 0; usable && i < p->orders.len / sizeof(*orders); i++)
        take_order(p, &orders[i]);
    if (usable && !p->has_answered && !p->is_cut_short)
        forget_unwanted(p);
    arena_free(&p->arena);
    buf_free(&p->orders);
    p->fetching = false;
    if (usable && p->fetch_again)
        fetch_soon(p);
}

static void fetch_orders(void *ctx)
{
    struct post *p = ctx;

    p->fetch_again = p->fetching;
    if (p->fetching)
        return;
    p->fetching = true;
    p->has_answered = p->is_cut_short = false;
    arena_init(&p->arena, FETCH_OCTETS + ANSWER_MAX);
    buf_init(&p->orders, ANSWER_MAX);
    store_fetch(mta_store(p->mta), &p->fetch);
}

static void polled(void *ctx, const struct store_poll *polled_state)
{
    struct post *p = ctx;

    if (polled_state && polled_state->has_requests)
        fetch_soon(p);
    else if (polled_state)
        forget_unwanted(p);
}

static void notified(void *ctx, const struct store_notification *notification, size_t count)
{
    const struct post *p = ctx;

    for (size_t i = 0; i < count; i++) {
        if (notification[i].kind == STORE_NOTIFY_REQUEST &&
            notification[i].about == store_epoch(mta_store(p->mta)))
            fetch_soon(p);
    }
}

struct post *post_new(struct mta *mta, struct control *control, struct admin *admin,
                      bool (*accepts)(const json_t *request))
{
    struct post *p = malloc(sizeof(*p));
    struct io *io = mta_io(mta);

    if (!p)
        return NULL;
    *p = (struct post){mta,
                       control,
                       admin,
                       accepts,
                       {.polled = polled, .notified = notified, .ctx = p},
                       .timer = io->ops->timer_new(io, fetch_orders, p)};
    if (!p->timer) {
        free(p);
        return NULL;
    }
    p->fetch = (struct store_fetch){STORE_FETCH_ADMIN, read_orders, orders_read, p};
    list_init(&p->letters);
    list_init(&p->served);
    store_listen(mta_store(mta), &p->listener);
    return p;
}

void post_stop(struct post *p)
{
    p->stopped = true;
    store_unlisten(mta_store(p->mta), &p->listener);
    mta_io(p->mta)->ops->timer_free(&p->timer);
}

void post_free(struct post **handle)
{
    struct post *p = *handle;

    *handle = NULL;
    LIST_EACH_SAFE(it, &p->served)
    {
        forget(LIST_ITEM(it, struct errand, link));
    }
    free(p);
}
