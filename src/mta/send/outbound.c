/* SPDX-License-Identifier: Apache-2.0 */
/* Makes the copies that connectors send, and handles failed transfers. */
#include "mta/convert/rules.h"
#include "mta/dedup/resend.h"
#include "mta/retain/track.h"
#include "mta/spool/send_clearance.h"

#include "base/units.h"
#include "mta/convert/content.h"
#include "mta/convert/extension_encoding.h"
#include "mta/core/clock.h"
#include "mta/requeue/item_decision.h"
#include "mta/routing/internet_mail.h"
#include "mta/routing/routing.h"
#include "mta/send/early_retry.h"
#include "mta/send/failed_transfers.h"
#include "mta/send/outbound.h"
#include "mta/send/passing_trial.h"
#include "mta/send/send.h"
#include "store/stream.h"

#include <assert.h>
#include <stdlib.h>

struct mta_out {
    struct mta *mta;
    struct mta_item *item;
    struct mta_rows *rows; /* keep it cached for whatever follows a failure */
    char *mts_id;
    char *originator, *to;         /* for the log */
    json_t *recipients;            /* for tracking */
    struct buf prefix;             /* the APDU up to the content */
    struct mta_content *converted; /* NULL: as stored */
    struct mta_content_info content;
    struct mts_marking lost;     /* the labels of the envelope that the copy lacks */
    struct store_stream *stream; /* of a content that is not in memory */
    void (*fetched)(void *ctx);
    void *fetched_ctx;
    int64_t began_ms;    /* wall-clock time at which the transfer began */
    int64_t released_ms; /* the end of a deferral, or MTS_NO_TIME */
    int64_t rest_until;  /* monotonic: the store has not answered */
    uint64_t read_to;    /* octets that the connector has read */
    uint32_t association;
    enum mta_encoding_risk risk;
    uint32_t rules;
    uint8_t form;
    bool loses_signature;
    bool is_internet_mail;
    bool damaged; /* a read has found that */
    int priority;
};

/* ---- making the copy ------------------------------------------------------------------------- */

/* Must other recipients be omitted? Either disclosure is prohibited, or one has no 1984 form. */
static bool drops_others(const struct mts_envelope *env, const struct mta_peer *peer)
{
    if (!env || p1_hides_others(env))
        return env != NULL;
    for (size_t i = 0; peer->to_1984 && i < env->recipients.count; i++) {
        if (!BER_ITEM(env->recipients, struct mts_recipient, i)->unread &&
            p1_downgrade_check(env, i, NULL) != P1_DOWN_OK)
            return true;
    }
    return false;
}

/* When a deferred object was released; MTS_NO_TIME: it was not deferred. */
static int64_t released_at(const struct mta_work *w)
{
    const struct mts_envelope *env = mts_apdu_envelope(&w->apdu);

    if (w->recipients.history.released_ms.present)
        return w->recipients.history.released_ms.value;
    return env ? mts_deferred_until(env, mta_resend_first_arrival(w)) : MTS_NO_TIME;
}

static int make_prefix(struct mta_work *w, const struct mta_peer *peer, struct mta_out *o)
{
    const struct mts_envelope *env = mts_apdu_envelope(&w->apdu);
    const struct ber_list *trace = mts_apdu_trace(&w->apdu);
    bool made_here = *w->source == '\0';
    const struct mts_passage passage = {
        .own = peer->own,
        .arrival_ms = mta_resend_first_arrival(w),
        .deferred_ms = released_at(w),
        .attempted_domain = w->recipients.history.domain,
        .attempted_mta = w->recipients.history.mta,
        .converted_eits = o->content.types,
    };
    const struct p1_relay relay = {
        .passage = &passage,
        .add_external =
            !made_here && (peer->trace_withheld || !mts_trace_ends_with(trace, &peer->own->gdi)),
        .add_internal = !made_here,
        .internal = peer->internal_trace,
        .recipients = w->recipients.index,
        .recipient_count = w->recipients.count,
        .drop_others = drops_others(env ? mta_work_abridged(w) : NULL, peer),
        .envelope = env,
        .strip_bilateral = peer->strip_bilateral,
        .strip_deferred = passage.deferred_ms != MTS_NO_TIME,
        .to_1984 = peer->to_1984,
        .to_p2 = peer->to_p2 && (w->kind != STORE_MESSAGE || o->converted),
        .to_p22 = o->content.needs_p22,
        .extensions = peer->extensions,
    };
    struct slice stored = w->stored;
    const int error =
        w->recipients.history.is_courtesy_copy ? mta_courtesy_copy_form(w, &stored) : X4_OK;

    o->released_ms = passage.deferred_ms;
    return error ? error : p1_out_prefix(stored, o->content.len, &relay, &o->prefix);
}

static void out_free(struct mta_out **out)
{
    if (!*out)
        return;
    buf_free(&(*out)->prefix);
    store_stream_free(&(*out)->stream);
    mta_content_free(&(*out)->converted);
    mta_rows_release(&(*out)->rows);
    free((*out)->mts_id);
    free((*out)->originator);
    free((*out)->to);
    json_decref((*out)->recipients);
    free(*out);
    *out = NULL;
}

/* Takes ownership of *converted. */
static struct mta_out *out_new(struct mta_work *w, const struct mta_peer *peer,
                               struct mta_content **converted)
{
    struct mta_out *o = calloc(1, sizeof(*o));

    if (!o)
        return NULL;
    o->mta = w->mta;
    o->is_internet_mail = mta_is_internet_mail(w);
    o->item = w->replaced;
    o->rows = mta_rows_use(w->rows);
    o->mta->spool->rows.sent_at = mta_now(o->mta);
    o->began_ms = mta_wall(o->mta);
    o->association = peer->association;
    o->form = mta_peer_form(peer);
    o->risk = mta_encoding_risk(w, peer);
    o->rules = mta_rules_of(w);
    o->mts_id = strdup(w->mts_id);
    o->originator = strdup(mta_work_originator(w));
    o->to = strdup(mta_work_recipients(w));
    o->recipients = mta_work_list_recipients(w);
    o->converted = *converted;
    *converted = NULL;
    o->content = o->converted ? mta_content_info(o->converted)
                              : (struct mta_content_info){.len = w->content_len};
    o->loses_signature = mta_signature_is_lost(w, peer);
    o->lost = mta_labels_lost(w, peer);
    if (o->lost.rank && w->kind == STORE_REPORT) /* What it returns must not go unlabelled. */
        o->content.len = 0;
    o->priority = mta_work_priority(w);
    buf_init(&o->prefix, LIMIT_ENVELOPE);
    if (!o->mts_id || !o->originator || !o->to || !o->recipients)
        out_free(&o);
    return o;
}

/* No copy can be made of this item. */
static void refuse_item(struct mta *mta, struct mta_item *item, int error)
{
    const bool full = error == X4_EBOUNDS;
    const struct mta_failed why = {
        .reason = MTS_UNABLE_TO_TRANSFER,
        .diagnostic = full ? MTS_SIZE_CONSTRAINT_VIOLATION : MTS_PROTOCOL_VIOLATION,
        .text = full ? "the trace information has reached its maximum length"
                     : "the envelope cannot be relayed",
    };

    if (error == X4_ENOMEM)
        mta_item_retry_later(mta, item);
    else
        mta_item_return(mta, item, &why, MTA_NO_CALLBACK);
}

static void came(void *ctx, int result)
{
    struct mta_queue *queue = ctx;

    assert(queue->pending_io > 0);
    (void)result;
    queue->pending_io--;
    mta_kick(queue);
}

static void came_back_in_place(void *ctx, int result)
{
    struct mta_queue *queue = ctx;

    assert(queue->returning > 0);
    if (--queue->returning == 0)
        queue->awaits_returning = false;
    came(queue, result);
}

/* Commits what happens to the item instead of a transfer. It may be ready again at once, for
 * example after a loop claim, so with keep-order no later item may be sent during the commit. */
static int commit_instead(struct mta_work **w, bool adapted)
{
    struct mta_queue *queue = (*w)->replaced->queue;
    const bool keeps_place = adapted || queue->keeps_order;
    const struct mta_done done = {.fn = keeps_place ? came_back_in_place : came, .ctx = queue};
    const int error = mta_item_commit(w, done);

    queue->pending_io += !error;
    queue->returning += keeps_place && !error;
    return error;
}

static void save_item(struct mta *mta, struct mta_item *item, const char *reason)
{
    struct store_txn *txn;

    if (mta_item_rewrite(mta, item, mta_stored_state(item->place), reason, &txn) == X4_OK)
        store_commit(&txn, NULL, NULL);
}

static enum mta_out_outcome make_copy(struct mta_work **w, const struct mta_peer *peer,
                                      struct mta_content **converted, struct mta_out **out)
{
    struct mta *mta = (*w)->mta;
    struct mta_item *item = (*w)->replaced;
    int error;

    *out = out_new(*w, peer, converted);
    error = *out ? make_prefix(*w, peer, *out) : X4_ENOMEM;
    mta_content_free(converted);
    mta_work_free(w);
    if (!error)
        return MTA_OUT_READY;
    out_free(out);
    refuse_item(mta, item, error);
    return MTA_OUT_FAILED;
}

enum mta_out_outcome mta_out_open(struct mta *mta, struct mta_item *item,
                                  const struct mta_peer *asked, struct mta_out **out)
{
    struct mta_peer peer;
    struct mta_content *converted = NULL;
    struct mta_work *w = NULL;
    bool adapted = false, decided = false;
    int error = mta_work_load(mta, item, &w);

    assert(item->place == MTA_PLACE_TAKEN);
    *out = NULL;
    if (error == X4_EDAMAGED) {
        mta_damage_set_aside(mta, item, error);
        return MTA_OUT_FAILED;
    }
    if (!error) {
        adapted = mta_peer_adapt(asked, w);
        peer = mta_peer_for(asked, w);
        error = mta_peer_check(w, &peer, &converted, &decided);
        if (!error && !decided && !adapted)
            decided = mta_migrate_item(w, &peer, converted);
        if (!error && !decided && adapted) {
            mta_enqueue_again(w);
            decided = true;
        } else if (!error && !decided && item->queue->returning) {
            item->queue->awaits_returning = true;
            mta_content_free(&converted);
            error = X4_EAGAIN;
        }
    }
    if (error == X4_EAGAIN) {
        mta_work_free(&w);
        mta_queue_move(item, MTA_PLACE_READY);
        return MTA_OUT_DIVERTED;
    }
    if (error || decided) {
        mta_content_free(&converted);
        if (!error)
            return commit_instead(&w, adapted) == X4_OK ? MTA_OUT_DIVERTED : MTA_OUT_FAILED;
        mta_work_free(&w);
        if (error == X4_EDAMAGED)
            mta_damage_hold(mta, item);
        else
            mta_item_retry_later(mta, item);
        return MTA_OUT_FAILED;
    }
    if (!mta_awaits_encoding(w, &peer))
        return make_copy(&w, &peer, &converted, out);
    mta_content_free(&converted);
    mta_work_free(&w);
    return MTA_OUT_FAILED;
}

uint64_t mta_out_len(const struct mta_out *o)
{
    return o->prefix.len + o->content.len;
}

void mta_out_watch(struct mta_out *o, void (*fetched)(void *ctx), void *ctx)
{
    o->fetched = fetched;
    o->fetched_ctx = ctx;
}

static void window_came(void *ctx)
{
    const struct mta_out *o = ctx;

    if (o->fetched)
        o->fetched(o->fetched_ctx);
}

/* A transfer outlasts a store that is away, and so does the octet that it has reached. */
static int read_stream(struct mta_out *o, uint64_t offset, void *to, size_t len, size_t *got)
{
    struct mta *mta = o->mta;
    const int64_t now = mta_now(mta);
    int error;

    if (!o->stream && o->content.has_other_octets)
        o->stream = mta_content_stream(o->converted, window_came, o);
    else if (!o->stream)
        o->stream =
            store_stream_new(mta->store, o->item->object_id, o->content.len, window_came, o);
    if (!o->stream)
        return X4_ENOMEM;
    if (now < o->rest_until)
        return X4_EAGAIN;
    error = store_stream_read(o->stream, offset, to, len, got);
    if (error != X4_ETIMEOUT && (error != X4_ENOTFOUND || mta_has_lease(mta)))
        return error;
    (void)mta_read_result(mta, X4_EAGAIN);
    o->rest_until = now + SECOND_MS / 4;
    return X4_EAGAIN;
}

static int read_content(struct mta_out *o, uint64_t offset, void *to, size_t len, size_t *got)
{
    const struct mta_envelope *e = o->rows->envelope;

    if (o->content.has_other_octets) {
        if (o->content.is_in_memory)
            return mta_content_read(o->converted, offset, to, len, got);
    } else if (mta_envelope_has_content(e)) {
        *got = mta_envelope_read_content(e, offset, to, len);
        return X4_OK;
    }
    return read_stream(o, offset, to, len, got);
}

int mta_out_read(struct mta_out *o, uint64_t offset, void *to, size_t len, size_t *got)
{
    size_t head = 0;
    size_t more = 0;
    int error = X4_OK;

    *got = 0;
    if (offset < o->prefix.len) {
        struct slice part = slice_sub(buf_view(&o->prefix), (size_t)offset, len);

        memcpy(to, part.p, part.len);
        head = part.len;
        offset += head;
    }
    if (head < len && offset - o->prefix.len < o->content.len)
        error = read_content(o, offset - o->prefix.len, (uint8_t *)to + head, len - head, &more);
    o->damaged |= error == X4_EDAMAGED;
    if (error)
        return error;
    *got = head + more;
    if (offset + more > o->read_to)
        o->read_to = offset + more;
    return X4_OK;
}

struct mta_item *mta_out_item(const struct mta_out *o)
{
    return o->item;
}

enum mta_rank mta_out_urgency(const struct mta_out *o)
{
    return mta_rank_of((enum store_kind)o->item->kind, o->priority);
}

const char *mta_out_mts_id(const struct mta_out *o)
{
    return o->mts_id;
}

uint64_t mta_out_content_len(const struct mta_out *o)
{
    return o->content.len;
}

/* A stored content never changes, and form and conversion rules decide how it is converted. */
int mta_out_fingerprint(const struct mta_out *o, uint8_t print[MTA_DIGEST])
{
    const uint64_t content[] = {(uint64_t)o->item->object_id, o->content.len, o->form, o->rules};
    const struct slice parts[] = {buf_view(&o->prefix), slice_make(content, sizeof(content))};

    return mta_digest_of(parts, sizeof(parts) / sizeof(parts[0]), print);
}

/* ---- the result ------------------------------------------------------------------------------ */

/* Moves the identifier and the recipients from `o` into the record. */
static struct mta_transfer_record take_record(struct mta_out *o)
{
    struct mta_transfer_record record = {o->mts_id, o->recipients};
    const struct mts_marking *lost = o->content.dropped ? o->content.dropped : &o->lost;
    json_t *detail = json_pack(
        "{s:s, s:I, s:s*, s:s*}", "connector", o->item->queue->dn, "content-length",
        (json_int_t)o->content.len, "converted", o->content.summary,
        o->content.dropped ? "label-as-text" : "label-dropped", lost->rank ? lost->words : NULL);

    if (o->loses_signature)
        json_object_set_new(detail, "signature-removed", json_true());
    record.detail = detail;
    o->mts_id = NULL;
    o->recipients = NULL;
    return record;
}

/* The time for which the sender has deferred a message is no delay. */
static void count_sent(const struct mta_out *o)
{
    struct mta_traffic *t = &o->item->queue->traffic;
    const uint64_t octets = mta_out_len(o);
    const int64_t due_ms =
        o->released_ms > o->item->arrival_ms ? o->released_ms : o->item->arrival_ms;
    const int64_t delay_ms = mta_wall(o->mta) - due_ms;

    o->mta->counters.sent++;
    o->mta->counters.octets_out += octets;
    t->sent++;
    if (o->item->kind == STORE_MESSAGE && o->priority >= 0 && o->priority < MTA_PRIORITIES)
        t->by_priority_out[o->priority]++;
    if (o->item->kind != STORE_REPORT && !o->is_internet_mail)
        t->recipients_out += (int64_t)json_array_size(o->recipients);
    t->octets_out += (int64_t)octets;
    t->delay_ms += delay_ms > 0 ? delay_ms : 0;
    if (delay_ms > t->longest_delay_ms)
        t->longest_delay_ms = delay_ms;
}

void mta_out_sent(struct mta_out **out)
{
    struct mta_out *o = *out;
    struct mta *mta = o->mta;
    struct store_txn *txn = store_begin(mta->store);

    assert(o->item->place == MTA_PLACE_TAKEN);
    mta_encoding_taken(mta, o->item->queue, o->risk);
    mta_flow_succeeded(mta, &o->item->queue->flows[MTA_WAY_OUT], MTA_STAGE_TRANSFER);
    mta_clearance_count_sent(mta, o->item->queue);
    mta_suspects_note_sent(mta, o->item->queue);
    mta_trial_note_sent(o->item->queue);
    count_sent(o);
    if (o->content.summary)
        LOG_EVENT(mta->log, mta_wall(mta), EVENT_CONVERTED, EV_STR("mts-id", o->mts_id),
                  EV_STR("connector", o->item->queue->dn), EV_STR("detail", o->content.summary));
    LOG_EVENT(mta->log, mta_wall(mta), EVENT_MESSAGE_SENT, EV_STR("mts-id", o->mts_id),
              EV_STR("kind", mta_kind_name((enum store_kind)o->item->kind)),
              EV_STR("originator", o->originator), EV_STR("to", o->to),
              EV_STR("connector", o->item->queue->dn), EV_INT("association", o->association),
              EV_STR("priority", mta_priority_name(o->priority)),
              EV_INT("content-length", o->content.len));
    if (txn) /* nobody waits for it, see item_delete.c */
        mta_delete_sent(mta, o->item, take_record(o), &txn);
    mta_item_drop(mta, &o->item);
    out_free(out);
}

/* There were too many attempts over this connector. */
static void give_up(struct mta *mta, struct mta_item *item, const char *text)
{
    const struct mta_failed why = {
        .reason = MTS_TRANSFER_FAILURE,
        .diagnostic = MTS_UNABLE_TO_COMPLETE_TRANSFER,
        .text = text,
    };

    if (!mta_item_reroute(mta, item, true, &why, true))
        mta_item_return(mta, item, &why, MTA_NO_CALLBACK);
}

static void retry(struct mta *mta, struct mta_item *item, const struct mta_failed *f)
{
    const int64_t early_ms = mta_early_retry_ms(item, f);
    const int64_t usual_ms = item->is_distress ? MTA_DISTRESS_RETRY_MS : f->delay_ms;
    int *count = f->refused || f->dropped ? &item->refusals : &item->attempts;
    const int tries = f->uncounted || early_ms ? 0 : ++*count;
    bool patient = item->kind == STORE_REPORT && !f->refused && !f->dropped; /* R4.8c */
    const bool is_link_at_fault =
        f->broke && probation_applies(&item->queue->flows[MTA_WAY_OUT].probation);

    if (f->max_attempts >= 0 && tries > f->max_attempts && !patient) {
        give_up(mta, item, f->text);
        return;
    }
    if (f->broke && !f->blameless)
        mta_suspects_note_break(mta, item);
    if ((mta_seeks_other_route(item, f, tries) || is_link_at_fault) &&
        mta_item_reroute_refused(mta, item, f))
        return;
    item->next_ms = mta_retry_time(mta, early_ms ? early_ms : usual_ms);
    mta_queue_move(item, MTA_PLACE_WAITING);
    save_item(mta, item, f->text);
    mta_housekeeping_by(mta, item->next_ms);
    mta_trial_note_failure(mta, item, f);
}

static void retry_in_place(struct mta *mta, struct mta_item *item, const struct mta_failed *f)
{
    if (!f->keeps_retries)
        item->retries_in_place++;
    mta_queue_move(item, MTA_PLACE_READY);
    save_item(mta, item, f->text);
    mta_kick(item->queue);
}

/* The peer got all of it, so it may have it, unless it refused. But no refusal ends a doubt: a peer
 * in trouble refuses without looking for the copy that it has taken before. */
static void review_doubt(struct mta_item *item, bool refused)
{
    item->refused_in_doubt = refused && item->in_doubt;
    item->in_doubt |= !refused;
}

static void end_in_failure(struct mta_out **out, const struct mta_failed *f)
{
    struct mta_out *o = *out;
    struct mta_item *item = o->item;
    struct mta *mta = o->mta;
    const bool whole = o->read_to >= mta_out_len(o);

    assert(item->place == MTA_PLACE_TAKEN);
    if (o->damaged) { /* we broke it off, which says nothing about the peer */
        out_free(out);
        mta_damage_hold(mta, item);
        return;
    }
    if (f->what == MTA_FAIL_RETRY && whole && !f->not_kept) /* a broken transfer changes nothing */
        review_doubt(item, f->refused);
    if (f->what == MTA_FAIL_RETRY)
        mta_peer_failed(item, o->form, f, whole);
    if (f->what == MTA_FAIL_RETRY && !f->uncounted)
        mta_count_failed_transfer(mta, item, f, o->risk, o->began_ms);
    if (!f->unlogged)
        LOG_EVENT(mta->log, mta_wall(mta), EVENT_TRANSFER_FAILED, EV_STR("mts-id", o->mts_id),
                  EV_INT("association", o->association), EV_STR("connector", item->queue->dn),
                  EV_STR("detail", f->text));
    if (f->uncounted && !item->content) { /* it is resumed soon, perhaps many times */
        item->content = o->converted;
        o->converted = NULL;
    }
    out_free(out);
    switch (f->what) {
    case MTA_FAIL_RETRY:
        if (f->keeps_place)
            retry_in_place(mta, item, f);
        else
            retry(mta, item, f);
        break;
    case MTA_FAIL_ABANDON:
        mta_queue_move(item, MTA_PLACE_READY);
        mta_kick(item->queue);
        break;
    case MTA_FAIL_RETURN: mta_item_return(mta, item, f, MTA_NO_CALLBACK); break;
    }
}

void mta_out_note_user_abort(const struct mta_out *o)
{
    if (o->risk == MTA_RISKS_ABORT)
        o->item->queue->profile.has_aborted = true;
}

void mta_out_failed(struct mta_out **out, const struct mta_failed *f)
{
    struct mta_rows *rows = mta_rows_use((*out)->rows);

    if (f->uncounted || f->what == MTA_FAIL_ABANDON) /* it goes again soon */
        mta_item_linger((*out)->item);
    else
        mta_item_end_lingering((*out)->item);
    end_in_failure(out, f);
    mta_rows_release(&rows);
}
