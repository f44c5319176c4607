/* SPDX-License-Identifier: Apache-2.0 */
#include "cluster/post.h"

#include "admin/inner.h"
#include "base/error.h"
#include "control/roster.h"
#include "mta/home.h"
#include "store/shared.h"

#include <inttypes.h>
#include <stdlib.h>

enum {
    ANSWER_MAX = 64 * 1024 * 1024,
    VALID_MS = 15000, /* of which the clocks of two working nodes may differ by 10 s */
    SERVED_MAX = 1024,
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
};

/* A request that is being stored or handled. */
struct errand {
    struct list link; /* in served, if it is another node's */
    struct post *post;
    int64_t id;
    uint32_t share;
    int64_t until_ms;
    bool unanswered; /* its answer could not be stored, and it must not be carried out again */
};

static uint32_t checksum(const char *dn)
{
    uint32_t hash = UINT32_C(0x811c9dc5); /* FNV-1a */

    for (; *dn; dn++)
        hash = (hash ^ (uint8_t)*dn) * UINT32_C(0x01000193);
    return hash;
}

static uint32_t share_of(const struct post *p, bool all)
{
    const struct roster_view *view = roster_view(p->control);
    uint32_t sum = 0;

    for (size_t i = 0; i < view->queue_count; i++) {
        const struct mta_queue *q = mta_find_queue(p->mta, view->queues[i]);

        if (all || (q && mta_queue_is_loaded(q)))
            sum += checksum(view->queues[i]);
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
        store_delete_order(txn, id);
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

    json_object_set_new(request, "until-ms", json_integer(mta_wall(mta) + VALID_MS));
    text = json_dumps(request, JSON_COMPACT);
    txn = text ? store_begin(mta_store(mta)) : NULL;
    if (txn)
        store_put_order(txn, &(struct store_order){.id = e->id, .to = to, .what = slice_str(text)});
    conf_json_text_free(text);
    if (!txn)
        return false;
    store_commit(&txn, order_stored, e);
    return true;
}

void post_send(struct post *p, struct letter *l, json_t *request)
{
    struct store *store = mta_store(p->mta);
    const int64_t id = store_new_id(store);
    struct errand *e = errand_new(p, id);

    buf_init(&l->answer, ANSWER_MAX);
    if (e && (l->to == store_epoch(store) ? admin_perform(p->admin, request, answered_here, e)
                                          : put_order(e, l->to, request))) {
        l->id = id;
        list_push_back(&p->letters, &l->link);
    } else {
        l->error = X4_ENOMEM;
        free(e);
    }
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
    free(e);
}

static void answer_stored(void *ctx, int result)
{
    struct errand *e = ctx;

    e->unanswered = true;
    if (result == X4_OK)
        forget(e);
}

static void answer_order(void *ctx, unsigned status, struct slice body)
{
    struct errand *e = ctx;
    struct store_txn *txn = e->post->stopped ? NULL : store_begin(mta_store(e->post->mta));
    struct buf answer;

    if (!txn) {
        answer_stored(e, X4_ENOMEM);
        return;
    }
    buf_init(&answer, ANSWER_MAX);
    print_answer(e, status, body, &answer);
    store_answer_order(txn, e->id, buf_view(&answer));
    store_commit(&txn, answer_stored, e);
    buf_free(&answer);
}

static bool is_served(struct post *p, int64_t id)
{
    LIST_EACH_SAFE(it, &p->served)
    {
        struct errand *e = LIST_ITEM(it, struct errand, link);

        if (e->unanswered && e->until_ms < mta_wall(p->mta))
            forget(e);
        else if (e->id == id)
            return true;
    }
    return false;
}

#define REFUSAL(error, message)                                                                    \
    SLICE_LIT("{\"error\":\"" error "\",\"message\":\"" message "\",\"where\":\"\"}")

static void serve(struct post *p, const struct store_order *order)
{
    enum { NOT_IMPLEMENTED = 501, UNAVAILABLE = 503 };
    struct errand *e = errand_new(p, order->id);
    json_t *request;

    if (!e)
        return;
    request = json_loadb((const char *)order->what.p, order->what.len, 0, NULL);
    e->until_ms = json_integer_value(json_object_get(request, "until-ms"));
    list_push_back(&p->served, &e->link);
    p->served_count++;
    if (!p->accepts(request))
        answer_order(e, NOT_IMPLEMENTED,
                     REFUSAL("unsupported", "a node does not know this request"));
    else if (e->until_ms < mta_wall(p->mta) && !json_object_get(request, "harmless"))
        answer_order(e, UNAVAILABLE, REFUSAL("busy", "the request reached its node too late"));
    else if (!admin_perform(p->admin, request, answer_order, e))
        forget(e);
    json_decref(request);
}

/* ---- the orders in the store ----------------------------------------------------------------- */

static bool take_order(void *ctx, const struct store_order *order)
{
    struct post *p = ctx;
    struct letter *l = find_letter(p, order->id);

    if (!slice_present(order->answer)) {
        if (!is_served(p, order->id) && p->served_count < SERVED_MAX)
            serve(p, order);
        return true;
    }
    delete_order(p, order->id);
    if (l) {
        buf_slice(&l->answer, order->answer);
        end_letter(l);
    }
    return true;
}

/* After a failure, the next look is the next attempt. */
static void read_orders(void *ctx)
{
    struct post *p = ctx;

    (void)store_scan_orders(mta_store(p->mta), take_order, p);
}

static void looked(void *ctx, const struct store_look *look)
{
    const struct post *p = ctx;

    if (look && look->has_orders)
        mta_io(p->mta)->ops->timer_set(p->timer, 0);
}

static void heard(void *ctx, const struct store_news *news, size_t count)
{
    const struct post *p = ctx;

    for (size_t i = 0; i < count; i++) {
        if (news[i].kind == STORE_NEWS_ORDER && news[i].about == store_epoch(mta_store(p->mta)))
            mta_io(p->mta)->ops->timer_set(p->timer, 0);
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
                       {.looked = looked, .heard = heard, .ctx = p},
                       .timer = io->ops->timer_new(io, read_orders, p)};
    if (!p->timer) {
        free(p);
        return NULL;
    }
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
