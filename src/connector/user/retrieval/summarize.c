/* SPDX-License-Identifier: Apache-2.0 */
/* The operation summarize (X.413 8.2), which counts entries and changes nothing. */
#include "connector/user/retrieval/task.h"

struct summarizing {
    struct retrieval_task task;
    struct ms_tally tally;
};

static struct ms_tally *tally_of(struct retrieval_task *t)
{
    return &((struct summarizing *)t)->tally;
}

static int visit(struct retrieval_task *t, struct retrieval_entry *entry)
{
    return ms_tally_add(tally_of(t), &entry->ms, 1, entry->ms.number);
}

static int encode_at_end(struct retrieval_task *t, struct store *reader)
{
    (void)reader;
    return t->walk.is_done ? ms_tally_put(tally_of(t), t->walk.next, &t->out) : X4_OK;
}

static bool is_answered_by_index(const struct ms_request *r)
{
    for (size_t i = 0; i < r->wanted.count; i++) {
        if (r->wanted.items[i].id != MS_ATTR_RETRIEVAL_STATUS)
            return false;
    }
    return !r->query.condition && r->query.limit == MS_UB_MESSAGES && r->query.statuses &&
           r->query.first <= r->query.last;
}

static int count_by_index(struct store *reader, void *task)
{
    struct retrieval_task *t = task;
    const struct store_selection selection = retrieval_selection(t);
    struct store_span spans[STORE_STATUSES];
    int error = store_count_numbered(reader, &selection, spans);

    for (enum ms_status status = MS_NEW; !error && status <= MS_PROCESSED; status++) {
        const struct store_span *span = &spans[status];
        struct ms_entry first = {.number = span->lowest, .status = status, .arena = &t->arena};

        if (span->count)
            error = ms_tally_add(tally_of(t), &first, span->count, span->highest);
    }
    t->walk.is_done = true;
    return error ? error : encode_at_end(t, reader);
}

static void go_on(struct retrieval_task *t, int result)
{
    if (retrieval_has_failed(t, result))
        return;
    if (t->walk.is_done) {
        retrieval_answer(t, buf_view(&t->out));
        retrieval_end(t);
    } else if (is_answered_by_index(&t->request)) {
        retrieval_read(t, count_by_index, go_on);
    } else {
        retrieval_walk_on(t, go_on);
    }
}

static void begin(struct retrieval_task *t)
{
    *tally_of(t) = (struct ms_tally){.wanted = &t->request.wanted, .arena = &t->arena};
    retrieval_take_request(t, go_on);
}

const struct retrieval_kind retrieval_summarize = {
    .size = sizeof(struct summarizing), .begin = begin, .visit = visit, .read_more = encode_at_end};
