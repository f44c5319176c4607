/* SPDX-License-Identifier: Apache-2.0 */
/* The operation list (X.413 8.3). A long result has indefinite lengths, and each portion of it is
 * read only when the user has taken the one before. */
#include "connector/user/retrieval/task.h"

#define NEXT      BER_CONTEXT(0)
#define REQUESTED BER_CONTEXT(1)
/* These open the SET, its member "requested" and the SEQUENCE in that. */
#define INDEFINITE_BEGINNING SLICE_LIT("\x31\x80\xa1\x80\x30\x80")
#define END_OF_CONTENTS      SLICE_LIT("\0\0")

struct listing {
    struct retrieval_task task;
    bool has_begun; /* INDEFINITE_BEGINNING has been sent. */
    size_t sent;    /* of task.out */
};

static int visit(struct retrieval_task *t, struct retrieval_entry *entry)
{
    const struct slice information = ms_entry_information(&entry->ms, &t->request.wanted);

    if (entry->ms.error)
        return entry->ms.error;
    buf_slice(&t->out, information);
    retrieval_note_listed(t, &entry->ms);
    return t->out.error;
}

static int answer_whole(struct retrieval_task *t)
{
    const size_t entries = t->out.len;
    struct buf members;

    buf_init(&members, t->out.max);
    retrieval_put_number(&members, NEXT, t->walk.next);
    if (entries) {
        ber_put_header(&members, REQUESTED, true,
                       ber_header_size(BER_T_SEQUENCE, entries) + entries);
        ber_put_tlv(&members, BER_T_SEQUENCE, true, buf_view(&t->out));
    }
    buf_reset(&t->out);
    buf_fail(&t->out, members.error);
    ber_put_tlv(&t->out, BER_T_SET, true, buf_view(&members));
    buf_free(&members);
    /* Another node's notification can arrive after the user has deleted an entry there, so a cached
     * result could list that entry. */
    if (entries && mta_node_ops(t->a->mta)->shares_queues)
        t->version = 0;
    if (!t->out.error && !retrieval_answer(t, buf_view(&t->out)))
        buf_reset(&t->listed);
    return t->out.error;
}

/* The members of a SET may come in any order, and "next" is known only at the end. */
static int put_ending(struct retrieval_task *t)
{
    buf_slice(&t->out, END_OF_CONTENTS);
    buf_slice(&t->out, END_OF_CONTENTS);
    retrieval_put_number(&t->out, NEXT, t->walk.next);
    buf_slice(&t->out, END_OF_CONTENTS);
    return t->out.error;
}

static void send_piece(struct listing *l)
{
    struct retrieval_task *t = &l->task;
    const struct slice piece = slice_sub(buf_view(&t->out), l->sent, RETRIEVAL_WHOLE);

    t->awaits_user = true;
    l->sent += piece.len;
    if (rose_send(user_rose(t->a), piece) || l->sent < t->out.len)
        return;
    l->sent = 0;
    buf_reset(&t->out);
    if (t->walk.is_done && !rose_send_end(user_rose(t->a)))
        retrieval_finish(t);
}

static void go_on(struct retrieval_task *t, int result)
{
    const bool is_long = t->is_streaming || t->out.len > RETRIEVAL_WHOLE;

    if (!result && t->walk.is_done)
        result = is_long ? put_ending(t) : answer_whole(t);
    if (retrieval_has_failed(t, result))
        return;
    if (!is_long && t->walk.is_done) {
        retrieval_finish(t);
    } else if (!is_long || !t->out.len) {
        retrieval_walk_on(t, go_on);
    } else if (t->is_streaming) {
        send_piece((struct listing *)t);
    } else {
        t->is_streaming = t->awaits_user = true;
        rose_result_streamed(user_rose(t->a), t->invocation, ROSE_LENGTH_UNKNOWN);
    }
}

static void has_room(struct retrieval_task *t, const struct rose_event *event)
{
    struct listing *l = (struct listing *)t;

    (void)event;
    if (!l->has_begun) {
        l->has_begun = true;
        rose_send(user_rose(t->a), INDEFINITE_BEGINNING);
    } else if (t->out.len) {
        send_piece(l);
    } else {
        t->awaits_user = false;
        retrieval_walk_on(t, go_on);
    }
}

static void begin(struct retrieval_task *t)
{
    retrieval_take_request(t, go_on);
}

const struct retrieval_kind retrieval_list = {
    .size = sizeof(struct listing), .begin = begin, .visit = visit, .event = has_room};
