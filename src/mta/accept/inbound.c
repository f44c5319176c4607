/* SPDX-License-Identifier: Apache-2.0 */
/* Receives objects. The content goes to the store in chunks while it arrives; at the end, one
 * transaction writes the object and everything that follows from it. */
#include "conf/directory/former_names.h"
#include "mta/accept/reception.h"
#include "mta/core/clock.h"
#include "mta/dedup/resend.h"
#include "mta/retain/archive.h"
#include "mta/retain/track.h"
#include "mta/work/distress.h"

#include "mta/accept/cancel.h"
#include "mta/accept/inbound.h"
#include "mta/convert/convert.h"
#include "mta/decide/decide.h"
#include "mta/dedup/dedup.h"
#include "mta/routing/routing.h"
#include "p1/p1_in.h"
#include "store/bulk.h"
#include "store/content_buffer.h"

#include <stdlib.h>

static void in_free(struct mta_in *in)
{
    if (in->keyed && in->pending)
        mta_keyed_abandon(in->keyed);
    list_remove(&in->link);
    in->mta->io->ops->timer_free(&in->timer);
    mta_resumable_free(in);
    p1_in_free(&in->split);
    buf_free(&in->chunk);
    content_buffer_unref(&in->in_memory);
    buf_free(&in->excerpt);
    buf_free(&in->envelope);
    mta_digest_free(&in->digest);
    mta_work_free(&in->work);
    mta_work_free(&in->decoded);
    mta_decision_free(&in->decision);
    free(in->source);
    free(in->user);
    free(in->pending);
    free(in);
}

static void finish(struct mta_in *in);
static int read_envelope(struct mta_in *in);

/* ---- chunks ---------------------------------------------------------------------------------- */

void mta_in_step_done(void *ctx, int result)
{
    struct mta_in *in = ctx;

    in->outstanding--;
    if (result && !in->error)
        in->error = result;
    if (in->outstanding)
        return;
    if (in->dropped)
        in_free(in);
    else if (in->ending)
        finish(in);
}

static void put_chunk(struct mta_in *in)
{
    struct store_txn *txn = store_begin_bulk(in->mta->store);

    if (!txn) {
        in->error = X4_ENOMEM;
        return;
    }
    if (in->chunks == 0)
        mta_track_keep_excerpt(&in->excerpt, buf_view(&in->chunk));
    mta_track_extend_excerpt(&in->excerpt, buf_view(&in->chunk));
    mta_write_chunk(in->mta, txn, (struct mta_chunk){in->object_id, in->chunks++, &in->chunk},
                    &in->in_memory);
    buf_reserve(&in->chunk, LIMIT_CHUNK); /* room for the next one */
    in->outstanding++;
    store_commit(&txn, mta_in_step_done, in);
}

static void take_content(void *ctx, struct slice octets)
{
    struct mta_in *in = ctx;

    in->content_len += octets.len;
    mta_digest_put_content(in->digest, octets);
    while (octets.len && !in->error) {
        size_t room = LIMIT_CHUNK - in->chunk.len;
        struct slice part = slice_sub(octets, 0, room);

        buf_slice(&in->chunk, part);
        in->error = in->chunk.error;
        octets = slice_from(octets, part.len);
        if (in->chunk.len == LIMIT_CHUNK && octets.len)
            put_chunk(in); /* the last chunk goes with the object */
    }
}

/* ---- the life of a mta_in -------------------------------------------------------------------- */

static void decide_again(void *ctx, int error)
{
    struct mta_in *in = ctx;

    in->error = error;
    if (!error && in->keyed && in->decision.was_objected_to)
        mta_keyed_review(in);
    else
        finish(in);
}

static void drop(void *in)
{
    in_free(in);
}

/* Its pending work lives on. */
static void end(void *in)
{
    ((struct mta_in *)in)->pending = NULL;
    in_free(in);
}

static struct mta_in *in_new(struct mta *mta, const char *source)
{
    static const struct mta_decision_ops ops = {decide_again, end, drop};
    struct mta_in *in = calloc(1, sizeof(*in));

    if (!in)
        return NULL;
    list_init(&in->link);
    in->mta = mta;
    mta_decision_init(&in->decision, mta, &ops, in);
    in->object_id = store_new_id(mta->store);
    in->from_other_md = true;
    p1_in_init(&in->split, take_content, in);
    buf_init(&in->chunk, LIMIT_CHUNK);
    in->source = strdup(source);
    in->pending = calloc(1, sizeof(*in->pending));
    in->digest = mta_digest_new();
    if (!in->source || !in->pending || !in->digest) {
        in_free(in);
        return NULL;
    }
    list_init(&in->pending->link);
    mta_in_watch_disk(mta);
    return in;
}

struct mta_in *mta_in_new(struct mta *mta, const struct mta_in_source *source)
{
    struct mta_in *in = mta_has_room(mta) ? in_new(mta, source->connector) : NULL;

    if (!in)
        return NULL;
    if (source->gdi)
        in->from_other_md = !mts_gdi_equal(source->gdi, &mta->settings->identity.gdi);
    in->association = source->association;
    in->queue = source->queue;
    in->is_1984 = source->is_1984;
    return in;
}

struct mta_in *mta_submit(struct mta *mta)
{
    struct mta_in *in = in_new(mta, "");

    if (!in)
        return NULL;
    in->submission = true;
    in->work = mta_work_new(mta, in->object_id);
    if (!in->work)
        mta_in_drop(&in);
    return in;
}

struct mta_in *mta_submit_for_agent(struct mta *mta, const struct mta_user_agent *agent)
{
    struct mta_in *in = in_new(mta, "");

    if (!in)
        return NULL;
    in->submission = true;
    in->agent = *agent;
    in->association = (uint32_t)agent->association;
    mta_in_user(in, conf_dn_leaf(agent->mailbox));
    return in;
}

int mta_in_envelope(struct mta_in *in, struct buf *stored)
{
    in->envelope = *stored;
    buf_init(stored, stored->max);
    if (read_envelope(in))
        return X4_ENOMEM;
    if (!in->decoding.code) /* Tracking needs the list, and this may be off the event loop. */
        in->work->memo.listed = mta_work_list_recipients(in->work);
    return in->decoding.code;
}

const char *mta_in_mts_id(const struct mta_in *in)
{
    return in->work && in->work->mts_id ? in->work->mts_id : "";
}

void mta_in_record(struct mta_in *in, mta_record_fn *record, void *ctx)
{
    in->record = record;
    in->record_ctx = ctx;
}

void mta_in_user(struct mta_in *in, const char *user)
{
    free(in->user);
    in->user = strdup(user);
}

void mta_in_put(struct mta_in *in, struct slice octets)
{
    in->mta->counters.octets_in += octets.len;
    if (mta_resumable_put(in, octets))
        return;
    mta_digest_put(in->digest, octets);
    p1_in_put(&in->split, octets);
}

void mta_in_content(struct mta_in *in, struct slice octets)
{
    if (in->agent.token)
        mta_digest_put(in->digest, octets);
    take_content(in, octets);
}

void mta_in_drop(struct mta_in **handle)
{
    struct mta_in *in = *handle;

    *handle = NULL;
    if (!in)
        return;
    if (mta_in_is_in_store(in))
        mta_drop_chunks(in->mta, in->object_id);
    mta_resumable_drop(in);
    in->dropped = true;
    if (!in->outstanding)
        in_free(in);
}

/* ---- the end --------------------------------------------------------------------------------- */

/* Writes the object. Short contents are part of it, of long ones the last chunk is still to be
 * written. It is copied, since a further round would need it again. */
void mta_in_put_object(struct mta_in *in, struct mta_work *w)
{
    if (in->pending->partial)
        store_delete_partial(w->txn, in->object_id);
    if (in->chunks) {
        w->chunks = in->in_memory;
        store_put_chunk(w->txn, in->object_id, in->chunks, buf_view(&in->chunk));
        mta_work_put_object(w, SLICE_NONE);
    } else {
        mta_work_put_object(w, buf_view(&in->chunk));
    }
}

static void tell(const struct mta_in *in, struct mta_work *w)
{
    const struct mts_envelope *env = mts_apdu_envelope(&w->apdu);
    const size_t recipients = env ? env->recipients.count : w->apdu.report.content.recipients.count;

    MTA_WORK_EVENT(w, in->submission ? EVENT_SUBMITTED : EVENT_MESSAGE_RECEIVED,
                   EV_STR("mts-id", w->mts_id), EV_STR("kind", mta_kind_name(w->kind)),
                   EV_STR("originator", mta_work_originator(w)),
                   EV_STR("to", mta_work_recipients(w)), EV_STR("user", in->user),
                   EV_STR("connector", w->source), EV_INT("association", in->association),
                   EV_STR("priority", mta_priority_name(mta_work_priority(w))),
                   EV_INT("recipients", recipients), EV_INT("content-length", w->content_len));
}

/* Only an event (R1.8), because systems that submit for others do this legitimately. */
static void tell_mismatch(const struct mta_work *w)
{
    if (!mts_trace_begins_with(mts_apdu_trace(&w->apdu), &mts_apdu_identifier(&w->apdu)->gdi))
        MTA_WORK_EVENT(w, EVENT_TRACE_MISMATCH, EV_STR("mts-id", w->mts_id),
                       EV_STR("connector", w->source));
}

static void take_over(struct mta_in *in, struct mta_work *w)
{
    const struct ats ats = mta_work_recognize_distress(w, mta_in_beginning(in));

    mta_in_put_object(in, w);
    mta_track_arrival(w, (struct mta_submitter){in->user, in->agent.mailbox, in->agent.protocol},
                      mta_in_beginning(in), &ats);
    tell(in, w);
    if (!in->submission) {
        tell_mismatch(w);
        mta_peer_learn(w, in->queue, in->is_1984);
    }
    in->taken = true;
}

/* Reduces the work to dropping the object. */
static int drop_duplicate(struct mta_in *in, struct mta_work *w)
{
    mta_lookups_forget_uses(mta_work_lookups(w));
    store_abandon(&w->txn);
    w->txn = store_begin(in->mta->store);
    if (!w->txn)
        return X4_ENOMEM;
    if (mta_in_is_in_store(in))
        store_drop_chunks(w->txn, in->object_id);
    if (w->resent_for) /* there was an event for each recipient */
        return X4_OK;
    w->root->counters->duplicates++;
    MTA_WORK_EVENT(w, EVENT_DUPLICATE_DROPPED, EV_STR("mts-id", w->mts_id ? w->mts_id : "-"),
                   EV_STR("connector", w->source));
    return X4_OK;
}

/* Processes a received APDU in its transaction. */
static int decide_received(struct mta_in *in, struct mta_work *w)
{
    int error = in->framing;

    if (error == X4_ENOMEM)
        return error;
    if (error)
        return mta_in_quarantine(in, w, p1_in_error_text(&in->split, error, w->arena),
                                 in->framed.error_at);
    if (mta_apdu_is_repeated(w, in->apdu_digest, !in->decoding.code) && !mta_resend_accept(w))
        return w->error ? w->error : drop_duplicate(in, w);
    if (w->error)
        return w->error;
    mta_apdu_claim(w, w->digest);
    mta_decision_count_arrival(&in->decision, in->queue, in->decoding.code ? NULL : w,
                               p1_in_head(&in->split).len + in->content_len);
    if (in->decoding.code)
        return mta_in_salvage(in, w, &in->decoding);
    if (!mta_names_check(w, mta_in_beginning(in))) {
        tell(in, w);
        return mta_in_quarantine_spoofed(in, w);
    }
    take_over(in, w);
    return X4_OK;
}

static int decide_submitted(struct mta_in *in, struct mta_work *w)
{
    const int error = in->record ? in->record(in->record_ctx, w->txn) : X4_OK;

    if (error)
        return error;
    w->root->counters->submitted++;
    take_over(in, w);
    mta_archive_submission(w, in->user);
    return X4_OK;
}

static int end_digests(struct mta_in *in)
{
    const int error = in->content_len ? mta_digest_content(in->digest, in->checksum) : X4_OK;

    if (error || in->submission || in->framing)
        return error;
    return mta_digest_end(in->digest, directory_lasting_name(mta_directory(in->mta), in->source),
                          p1_in_head(&in->split), in->apdu_digest);
}

/* The content distinguishes objects with the same identifier. */
static int take_checksum(struct mta_in *in, struct mta_work *w)
{
    if (!in->content_len)
        return X4_OK;
    w->content_beginning = mta_digest_beginning(in->digest);
    w->next_history.checksum = arena_dup(w->arena, slice_make(in->checksum, MTA_CHECKSUM));
    return slice_present(w->next_history.checksum) ? X4_OK : X4_ENOMEM;
}

static int begin_decision(struct mta_in *in, struct mta_work *w)
{
    w->source = in->source;
    w->from_other_md = in->from_other_md;
    /* If the clock has just gone back, that must be on disk no later than this message is. */
    mta_clock_save_if_due(in->mta);
    w->arrival_ms = mta_wall(in->mta);
    w->content_len = in->content_len;
    in->taken = false;
    mta_decision_begin(&in->decision, w);
    if ((in->decision.rounds == 1 && end_digests(in)) || take_checksum(in, w))
        return X4_ENOMEM;
    return in->submission ? decide_submitted(in, w) : decide_received(in, w);
}

static void commit(struct mta_in *in, int error)
{
    struct mta_work *w = in->work;

    in->work = NULL;
    if (!error && in->taken && !w->error && !mta_work_is_needed(w))
        store_delete_item(w->txn, w->object_id, w->object_id);
    if (!error && in->taken && mta_resend_had_no_effect(w))
        error = drop_duplicate(in, w);
    if (!error)
        error = w->error;
    list_remove(&in->link);
    if (!in->error && mta_lookups_are_incomplete(&in->decision.lookups)) {
        mta_work_free(&w);
        if (mta_decision_revise(&in->decision, false))
            return;
        error = X4_EBUSY;
    }
    if (error) {
        mta_work_free(&w);
        mta_pending_fail(in->pending, error); /* mta_in_end() never calls back itself */
        end(in);
        return;
    }
    if (in->agent.token)
        mta_cancel_prepare(w, in->agent.mailbox);
    mta_resumable_accept(in, w->txn);
    mta_work_commit(w, in->pending);
    mta_work_free(&w);
}

/* An object may have 32767 recipients. */
static void decide_on(void *ctx)
{
    struct mta_in *in = ctx;
    struct mta *mta = in->mta;

    while (in->pauses-- > 0 || !mta_decide(in->work)) {
        if (!in->timer)
            in->timer = mta->io->ops->timer_new(mta->io, decide_on, in);
        if (!in->timer || mta->is_stopping)
            continue;
        if (list_empty(&in->link))
            list_push_back(&mta->works->deciding, &in->link);
        mta->io->ops->timer_set(in->timer, 0);
        return;
    }
    commit(in, X4_OK);
}

/* Then what is decoded can outlive the reception, see mta_envelope_inherit(). */
static void own_short_envelope(struct mta_work *w)
{
    enum { SHORT = 4096 };
    const struct slice copy = w->stored.len <= SHORT ? arena_dup(w->arena, w->stored) : SLICE_NONE;

    w->owns_stored = slice_present(copy);
    if (w->owns_stored)
        w->stored = copy;
}

/* Makes the work of a reception. An envelope that cannot be decoded is no error here. */
static int read_envelope(struct mta_in *in)
{
    if (!in->work)
        in->work = mta_work_new(in->mta, in->object_id);
    if (!in->work)
        return X4_ENOMEM;
    if (in->framing)
        return X4_OK;
    in->work->stored = in->submission ? buf_view(&in->envelope) : in->framed.stored;
    if (in->decoded)
        return mta_work_borrow_decoded(in->work, in->decoded);
    own_short_envelope(in->work);
    in->decoding.code = mta_work_decode(in->work, &in->decoding);
    return in->decoding.code == X4_ENOMEM ? X4_ENOMEM : X4_OK;
}

static bool must_wait(struct mta_in *in)
{
    return !in->submission && !in->framing && !in->decoding.code &&
           mta_serializer_enter(&in->mta->works->serializer, &in->pending->ticket, &in->work->apdu,
                                &in->decision);
}

/* Decides upon a reception that has ended, or lets it wait for another copy of the same message. */
static void finish(struct mta_in *in)
{
    int error = in->error;

    if (in->envelope.len > MTA_LONG_ENVELOPE && !in->decoded) {
        in->decoded = in->work;
        in->work = NULL;
    }
    /* Tracking many names fills this turn of the loop, in which the timer fires once too. */
    in->pauses = in->envelope.len > MTA_BATCH_OCTETS / 2 ? 2 : 0;
    if (!error && !in->work)
        error = read_envelope(in);
    if (!error && must_wait(in)) {
        mta_work_free(&in->work); /* decoded, the envelope is many times larger */
        return;
    }
    in->pending->received = mta_in_is_in_store(in) ? in->object_id : 0;
    if (!error)
        error = begin_decision(in, in->work);
    if (!error && in->taken)
        decide_on(in);
    else
        commit(in, error);
}

void mta_in_decide_all(struct mta *mta)
{
    while (!list_empty(&mta->works->deciding))
        decide_on(LIST_ITEM(mta->works->deciding.next, struct mta_in, link));
}

void mta_in_free_deciding(struct mta *mta)
{
    mta_serializer_clear(&mta->works->serializer);
    while (!list_empty(&mta->works->deciding))
        in_free(LIST_ITEM(mta->works->deciding.next, struct mta_in, link));
}

struct mta_pending *mta_in_end(struct mta_in **handle, mta_done_fn *secured, void *ctx)
{
    struct mta_in *in = *handle;
    struct mta_pending *p = in->pending;

    *handle = NULL;
    p->mta = in->mta;
    p->done = secured;
    p->ctx = ctx;
    list_init(&p->items);
    in->ending = true;
    if (!in->submission) /* the splitter's last octets are content, and may fill a chunk */
        in->framing = p1_in_finish(&in->split, &in->framed);
    mta_track_extend_excerpt(&in->excerpt, buf_view(&in->chunk));
    mta_resumable_end(in);
    if (!in->outstanding)
        finish(in);
    return p;
}

void mta_in_forget(struct mta_pending *pending)
{
    pending->done = NULL;
}
