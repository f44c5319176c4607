/* SPDX-License-Identifier: Apache-2.0 */
/* Carries API requests between the nodes of a cluster, as rows in their shared database, so that
 * the nodes need no connections to each other. channel.h describes the rows. The first part of the
 * file sends requests and collects their answers, the second answers the requests of other nodes,
 * and the last reads the rows for both. */
#include "api/forwarding/channel.h"

#include "api/forwarding/rules.h"
#include "api/server/forwarded.h"
#include "base/error.h"
#include "base/hash.h"
#include "base/json.h"
#include "management/common/cluster_view.h"
#include "management/common/task.h"
#include "mta/active/active.h"
#include "store/record.h"
#include "store/shared.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

enum {
    ANSWER_MAX = 64 * 1024 * 1024,
    SLICE_MAX = 256 * 1024,
    MORE = '+',
    VALID_MS = 15000,  /* a command that reaches its node later than this is refused */
    KEPT_MS = 15000,   /* an answer that no row asks for is dropped after this time */
    SERVED_MAX = 1024, /* requests of other nodes at one time; further ones wait in the store */
    FETCH_OCTETS = 16 * 1024 * 1024, /* after so many, the other rows are left for the next fetch */
};

struct channel {
    struct task task;
    struct mta *mta;
    struct admin *admin;
    struct store_listener listener;
    struct list calls;  /* that wait for their answers */
    struct list served; /* struct exchange, for the requests of other nodes */
    size_t served_count;
    bool stopped;

    /* The state of the read that fetches this node's rows. While the read runs, these members and
     * the task's arena belong to the reading thread. */
    struct buf rows;   /* struct store_request */
    bool is_cut_short; /* there are more rows than these */

    bool fetch_again;  /* a notification came that the running fetch may have missed */
    bool has_answered; /* we stored an answer during the fetch, so its rows may be stale */
};

/* A request that this node is storing for another node, or is answering for any node. */
struct exchange {
    struct list link; /* in served, if another node has asked */
    struct channel *channel;
    int64_t id;
    uint32_t coverage;

    /* The rest is used only if another node has asked. */
    bool busy; /* the handler or a commit will call back */
    struct buf answer;
    size_t stored;    /* so many octets of the answer are in the store */
    int64_t asked_at; /* when its row was last seen, by the monotonic clock */
};

/* The time of the database, so that nodes whose clocks differ agree on deadlines. */
static int64_t database_time(const struct channel *ch)
{
    return mta_database_time(ch->mta);
}

static uint32_t coverage_of(const struct channel *ch, bool all)
{
    const struct cluster_snapshot *view = cluster_snapshot(ch->task.c);
    uint32_t sum = 0;

    for (size_t i = 0; i < view->queue_count; i++) {
        const struct mta_queue *q = mta_find_queue(ch->mta, view->queues[i]);

        if (all || (q && mta_queue_is_loaded(q)))
            sum += hash32(slice_str(view->queues[i]));
    }
    return sum;
}

uint32_t channel_full_coverage(const struct channel *ch)
{
    return coverage_of(ch, true);
}

static struct exchange *exchange_new(struct channel *ch, int64_t id)
{
    struct exchange *e = malloc(sizeof(*e));

    if (e) {
        *e = (struct exchange){.channel = ch, .id = id, .coverage = coverage_of(ch, false)};
        list_init(&e->link);
    }
    return e;
}

/* Writes [status, coverage, body]; see channel_full_coverage(). If this node has gained or lost a
 * queue since the request began, the coverage is made wrong on purpose, so that the asking node
 * notices. */
static void print_answer(const struct exchange *e, unsigned status, struct slice body,
                         struct buf *out)
{
    const uint32_t coverage =
        coverage_of(e->channel, false) == e->coverage ? e->coverage : ~e->coverage;

    buf_printf(out, "[%u,%" PRIu32 ",", status, coverage);
    buf_slice(out, body);
    buf_u8(out, ']');
}

/* ---- asking ---------------------------------------------------------------------------------- */

static struct channel_call *find_call(const struct channel *ch, int64_t id)
{
    LIST_FOR(struct channel_call, call, &ch->calls, link) {
        if (call->id == id)
            return call;
    }
    return NULL;
}

static void end_call(struct channel_call *call)
{
    list_remove(&call->link);
    call->id = 0;
    call->ended(call->ctx);
}

static void delete_row(const struct channel *ch, int64_t id)
{
    struct store_txn *txn = store_begin(mta_store(ch->mta));

    if (txn) {
        store_delete_request(txn, id);
        store_commit(&txn, NULL, NULL);
    }
}

/* The call may have been cancelled meanwhile, so it is looked up by its id. */
static void answered_here(void *ctx, unsigned status, struct slice body)
{
    struct exchange *e = ctx;
    struct channel_call *call = find_call(e->channel, e->id);

    if (call) {
        print_answer(e, status, body, &call->answer);
        end_call(call);
    }
    free(e);
}

static void row_stored(void *ctx, int result)
{
    struct exchange *e = ctx;
    struct channel_call *call = result ? find_call(e->channel, e->id) : NULL;

    if (call) {
        call->error = result;
        end_call(call);
    }
    free(e);
}

static bool put_row(struct exchange *e, int64_t to, json_t *request)
{
    const struct mta *mta = e->channel->mta;
    struct store_txn *txn;
    char *text;

    json_object_set_new(request, "until-ms", json_integer(database_time(e->channel) + VALID_MS));
    text = json_dumps(request, JSON_COMPACT);
    txn = text ? store_begin(mta_store(mta)) : NULL;
    if (txn)
        store_put_request(txn,
                          &(struct store_request){.id = e->id, .to = to, .what = slice_str(text)});
    conf_json_text_free(text);
    if (!txn)
        return false;
    store_commit(&txn, row_stored, e);
    return true;
}

static void send_call(struct channel *ch, struct channel_call *call, json_t *request)
{
    struct store *store = mta_store(ch->mta);
    const int64_t id = store_new_id(store);
    struct exchange *e = exchange_new(ch, id);

    if (e && (call->to == store_epoch(store) ? admin_perform(ch->admin, request, answered_here, e)
                                             : put_row(e, call->to, request))) {
        call->id = id;
        list_push_back(&ch->calls, &call->link);
    } else {
        call->error = X4_ENOMEM;
        free(e);
    }
}

void channel_send(struct channel *ch, struct channel_call *call, json_t *request)
{
    buf_init(&call->answer, ANSWER_MAX);
    send_call(ch, call, request);
}

/* Adds a slice to the answer, and asks for the next one or ends the call. */
static void take_slice(struct channel *ch, struct channel_call *call, struct slice slice)
{
    const bool more = slice.len && slice.p[slice.len - 1] == MORE;
    json_t *rest = more ? json_pack("{s:I}", "rest-of", (json_int_t)call->id) : NULL;

    buf_slice(&call->answer, slice_sub(slice, 0, slice.len - more));
    list_remove(&call->link);
    call->id = 0;
    call->error = call->answer.error;
    if (rest && !call->error)
        send_call(ch, call, rest);
    json_decref(rest);
    if (!call->id)
        call->ended(call->ctx);
}

void channel_cancel(struct channel *ch, struct channel_call *call)
{
    if (!call->id)
        return;
    if (call->to != store_epoch(mta_store(ch->mta)))
        delete_row(ch, call->id);
    list_remove(&call->link);
    call->id = 0;
}

/* ---- answering ------------------------------------------------------------------------------- */

static void forget(struct exchange *e)
{
    e->channel->served_count--;
    list_remove(&e->link);
    buf_free(&e->answer);
    free(e);
}

static bool is_at_last_slice(const struct exchange *e)
{
    return e->answer.len - e->stored <= SLICE_MAX;
}

/* After an error the row is still unanswered, and the next fetch of it makes another attempt. */
static void slice_stored(void *ctx, int result)
{
    struct exchange *e = ctx;

    assert(e->busy);
    e->busy = false;
    e->channel->has_answered = true;
    if (result == X4_OK && is_at_last_slice(e))
        forget(e);
    else if (result == X4_OK)
        e->stored += SLICE_MAX;
}

static void store_slice(struct exchange *e)
{
    const bool last = is_at_last_slice(e);
    struct store_txn *txn;
    struct buf slice;

    buf_init(&slice, ANSWER_MAX);
    buf_slice(&slice, slice_sub(buf_view(&e->answer), e->stored,
                                last ? e->answer.len - e->stored : SLICE_MAX));
    if (!last)
        buf_u8(&slice, MORE);
    txn = e->channel->stopped || slice.error ? NULL : store_begin(mta_store(e->channel->mta));
    e->busy = txn != NULL;
    if (txn) {
        store_answer_request(txn, e->id, buf_view(&slice));
        store_commit(&txn, slice_stored, e);
    }
    buf_free(&slice);
}

static void answer_row(void *ctx, unsigned status, struct slice body)
{
    struct exchange *e = ctx;

    assert(e->busy && e->answer.len == 0);
    print_answer(e, status, body, &e->answer);
    store_slice(e);
}

static struct exchange *find_served(const struct channel *ch, int64_t id)
{
    LIST_FOR(struct exchange, e, &ch->served, link) {
        if (e->id == id)
            return e;
    }
    return NULL;
}

#define REFUSAL(error, message)                                                                    \
    SLICE_LIT("{\"error\":\"" error "\",\"message\":\"" message "\",\"where\":\"\"}")

static void begin_serving(struct channel *ch, int64_t id, json_t *request)
{
    enum { NOT_IMPLEMENTED = 501, UNAVAILABLE = 503 };
    struct exchange *e = exchange_new(ch, id);

    if (!e)
        return;
    e->busy = true;
    e->asked_at = control_now(ch->task.c);
    buf_init(&e->answer, ANSWER_MAX);
    list_push_back(&ch->served, &e->link);
    ch->served_count++;
    if (!rule_of_request(request))
        answer_row(e, NOT_IMPLEMENTED,
                   REFUSAL("unsupported", "a cluster node does not support this request"));
    else if (x4_json_int(request, "until-ms") < database_time(ch) &&
             !json_object_get(request, "harmless"))
        answer_row(e, UNAVAILABLE,
                   REFUSAL("busy", "the request expired before it reached the target node; nothing "
                                   "was changed on that node"));
    else if (!admin_perform(ch->admin, request, answer_row, e))
        forget(e);
}

/* Handles an unanswered row. It is a request that we know already, a request for the next slice of
 * an answer, or a new request. If we have forgotten the answer whose next slice it wants, the row
 * is refused like an unknown request. The asking node then cannot parse what it has collected, and
 * treats it as no answer. */
static void serve(struct channel *ch, const struct store_request *row)
{
    struct exchange *e = find_served(ch, row->id);
    json_t *request = e ? NULL : x4_json_parse(row->what);

    if (!e)
        e = find_served(ch, x4_json_int(request, "rest-of"));
    if (e) {
        e->id = row->id;
        e->asked_at = control_now(ch->task.c);
        if (!e->busy)
            store_slice(e);
    } else if (ch->served_count < SERVED_MAX) {
        begin_serving(ch, row->id, request);
    }
    json_decref(request);
}

/* ---- reading the rows ------------------------------------------------------------------------ */

static bool keep_row(void *ctx, const struct store_request *row)
{
    struct channel *ch = ctx;
    struct store_request copy;

    ch->is_cut_short = ch->task.arena.used > FETCH_OCTETS ||
                       record_copy(&record_request, &ch->task.arena, row, &copy);
    if (!ch->is_cut_short)
        buf_append(&ch->rows, &copy, sizeof(copy));
    return !ch->is_cut_short;
}

static int read_rows(struct store *reader, void *ctx)
{
    struct channel *ch = ctx;
    const int error = store_scan_requests(reader, keep_row, ch);

    return error ? error : ch->rows.error;
}

/* A row that has an answer belongs to a request that we sent. An unanswered row is not trusted if
 * we have stored an answer during the fetch, because it may be the very row that we answered, and
 * its request would be carried out twice. */
static void take_row(struct channel *ch, const struct store_request *row)
{
    struct channel_call *call = find_call(ch, row->id);

    if (slice_present(row->answer)) {
        delete_row(ch, row->id);
        if (call)
            take_slice(ch, call, row->answer);
    } else if (ch->has_answered) {
        ch->fetch_again = true;
    } else {
        serve(ch, row);
    }
}

/* Forgets answers that nobody has asked for lately. This is right only just after we have seen all
 * rows for this node, or that there are none. */
static void forget_unwanted(struct channel *ch)
{
    const int64_t now = control_now(ch->task.c);

    LIST_FOR_SAFE(struct exchange, e, &ch->served, link) {
        if (!e->busy && e->asked_at < now - KEPT_MS)
            forget(e);
    }
}

/* After a failure, the next poll of the store leads to another attempt. */
static void rows_read(void *ctx, int result)
{
    struct channel *ch = ctx;
    const struct store_request *rows = (const void *)ch->rows.p;
    const bool usable = !result && !ch->stopped;

    for (size_t i = 0; usable && i < ch->rows.len / sizeof(*rows); i++)
        take_row(ch, &rows[i]);
    if (usable && !ch->has_answered && !ch->is_cut_short)
        forget_unwanted(ch);
    arena_free(&ch->task.arena);
    buf_free(&ch->rows);
    if (usable && ch->fetch_again)
        task_wake_in(ch, 0);
}

static void fetch_rows(void *ctx)
{
    struct channel *ch = ctx;

    ch->fetch_again = ch->task.is_reading;
    if (ch->task.is_reading)
        return;
    ch->has_answered = ch->is_cut_short = false;
    buf_init(&ch->rows, ANSWER_MAX);
    task_try_read(ch, read_rows, rows_read);
}

static void polled(void *ctx, const struct store_poll *poll)
{
    struct channel *ch = ctx;

    if (poll && poll->has_requests)
        task_wake_in(ch, 0);
    else if (poll)
        forget_unwanted(ch);
}

static void notified(void *ctx, const struct store_notification *notification, size_t count)
{
    struct channel *ch = ctx;

    for (size_t i = 0; i < count; i++) {
        if (notification[i].kind == STORE_NOTIFY_REQUEST &&
            notification[i].about == store_epoch(mta_store(ch->mta)))
            task_wake_in(ch, 0);
    }
}

static void clear(void *ctx)
{
    LIST_FOR_SAFE(struct exchange, e, &((struct channel *)ctx)->served, link)
        forget(e);
}

struct channel *channel_new(struct control *control, struct admin *admin)
{
    struct channel *ch = task_new_with_timer(control, NULL, sizeof(*ch), clear, fetch_rows);

    if (!ch)
        return NULL;
    ch->mta = control_mta(control);
    ch->admin = admin;
    ch->listener = (struct store_listener){.polled = polled, .notified = notified, .ctx = ch};
    list_init(&ch->calls);
    list_init(&ch->served);
    store_listen(mta_store(ch->mta), &ch->listener);
    return ch;
}

void channel_stop(struct channel *ch)
{
    ch->stopped = true;
    store_unlisten(mta_store(ch->mta), &ch->listener);
    task_wake_in(ch, -1);
}
