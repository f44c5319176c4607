/* SPDX-License-Identifier: Apache-2.0 */
/* The MTA PP confirms and then discards mail whose extensions it cannot decode (silent_discard.h).
 * This keeps the sent copies while a peer may be PP, and reviews them in the background. They are
 * sent again if the peer turns out to be PP, and deleted if it does not, if they grow old, or if
 * the disk is full. A peer that sends nothing is probed to find out. */
#include "mta/send/silent_discard.h"

#include "mta/routing/former_holder.h"
#include "mta/routing/routing.h"
#include "mta/send/send.h"
#include "store/deliver.h"
#include "store/record.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* A peer gets a little time to send something by itself before it is probed. The pause between
 * probes then doubles, because a peer may also ignore them. */
enum { PROBE_AFTER_MS = 2 * 60 * 1000, PROBE_AGAIN_MS = 30 * 60 * 1000, PROBE_DOUBLINGS = 6 };

/* After this time, a copy that another node has just sent is sure to be in the system mailbox. */
enum { KEPT_WITHIN_MS = 10 * 1000 };

/* The label of a kept copy, which is stored as the `envelope` of its entry. The texts end with
 * their NUL. */
struct label {
    const char *connector, *peer;
    struct slice recipients; /* as an item has them */
};

/* What is read for a kept copy on demand. Most are judged by their label alone. */
struct facts {
    int error; /* of reading the object */
    struct store_object object;
    struct slice removal; /* of its connector, see mta_read_removals() */
};

static const char *name_of_peer(const struct mta_next_hop *hop)
{
    return hop->mta_name ? hop->mta_name : "";
}

void mta_discard_label(struct mta_work *w, struct buf *out)
{
    const char *dn = w->replaced->queue->dn;
    const struct slice recipients = mta_recipients_write(w->arena, &w->recipients);
    struct mta_next_hop hop = {.dn = dn};

    mta_describe_next_hop(w->mta, dn, &hop);
    buf_printf(out, "%s%c%s%c", dn, '\0', name_of_peer(&hop), '\0');
    buf_slice(out, recipients);
    if (!slice_present(recipients))
        out->error = X4_ENOMEM;
}

static const char *take_text(struct slice *rest)
{
    const uint8_t *text = rest->p, *end = rest->len ? memchr(text, '\0', rest->len) : NULL;

    if (!end)
        return NULL;
    *rest = slice_from(*rest, (size_t)(end - text) + 1);
    return (const char *)text;
}

static bool read_label(struct slice octets, struct label *out)
{
    out->connector = take_text(&octets);
    out->peer = take_text(&octets);
    out->recipients = octets;
    return out->peer != NULL;
}

static void review_in(struct mta *mta, int64_t delay_ms)
{
    const int64_t at = mta_now(mta) + delay_ms;

    if (!mta->send->discard_review_at || at < mta->send->discard_review_at)
        mta->send->discard_review_at = at;
}

void mta_discard_review_soon(struct mta *mta)
{
    review_in(mta, KEPT_WITHIN_MS);
}

void mta_discard_review_if_due(struct mta *mta)
{
    if (!mta->send->discard_review_at || mta_now(mta) < mta->send->discard_review_at)
        return;
    mta->send->discard_review_at = 0;
    mta_sweep_expect(mta->discard_review);
}

void mta_discard_note_sent(struct mta *mta, const struct mta_queue *queue)
{
    if (queue->profile.shown) /* the peer has shown its encoding during the transfer */
        mta_sweep_expect(mta->discard_review);
    else if (!queue->profile.heard && mta_now(mta) >= queue->profile.next_probe_at)
        review_in(mta, PROBE_AFTER_MS);
}

void mta_discard_keep_copy(struct mta *mta, struct store_txn *txn, int64_t object_id,
                           struct slice label)
{
    if (label.len && !mta->no_room)
        store_deliver_unordered(txn,
                                &(struct store_delivery){.object_id = object_id,
                                                         .mailbox = SLICE_LIT(MTA_DISCARD_COPIES),
                                                         .delivered_ms = mta_wall(mta),
                                                         .read = true,
                                                         .envelope = label});
}

/* The upkeep may just have moved here from another node, which may still be queueing the same copy
 * again. The claim lets only one of the two commits succeed. */
static void claim_row(struct mta_work *w, int64_t row)
{
    char key[32];

    snprintf(key, sizeof(key), "unread %" PRId64, row);
    w->mta->node.ops->claim(w->txn, slice_str(key),
                            mta_wall(w->mta) + w->mta->settings->duplicate_ms);
}

static int load_copy(struct mta_work *w, const struct facts *facts, struct slice recipients)
{
    const struct store_object *object = &facts->object;
    int error = mta_read_result(w->mta, facts->error);

    if (error)
        return error;
    w->object_exists = true;
    w->stored = object->envelope;
    w->arrival_ms = object->arrival_ms;
    w->content_len = object->content_len;
    w->kind = object->kind;
    w->source = arena_str(w->arena, object->source);
    error = w->source ? mta_damage_of_decoding(mta_work_decode(w, NULL)) : X4_ENOMEM;
    if (!error)
        error = mta_damage_of_decoding(mta_recipients_read(recipients, w->arena, &w->recipients));
    return error;
}

static void queue_again(struct mta_work *w, const struct store_delivery *row,
                        struct mta_queue *queue)
{
    const struct mta_route route = {.queue = queue};

    w->next_history = w->recipients.history;
    for (size_t i = 0; i < mta_work_item_count(w); i++)
        mta_enqueue_recipient(w, &route, w->recipients.index[i]);
    mta_enqueue_groups(w);
    store_delete_delivery(w->txn, row->id, row->object_id);
    claim_row(w, row->id);
    if (!w->error)
        LOG_EVENT(w->mta->log, mta_wall(w->mta), EVENT_UNREAD_SENT_AGAIN,
                  EV_STR("mts-id", w->mts_id), EV_STR("connector", queue->dn));
}

static void queue_probe(struct mta_work *w, const struct store_delivery *row,
                        struct mta_queue *queue)
{
    struct mta_peer_profile *profile = &queue->profile;

    (void)row;
    mta_encoding_probe_queue(w, queue);
    if (w->error)
        return;
    if (profile->unanswered_probes)
        LOG_EVENT(w->mta->log, mta_wall(w->mta), EVENT_ENCODING_PROBE_UNANSWERED,
                  EV_STR("connector", queue->dn));
    profile->next_probe_at =
        mta_now(w->mta) + ((int64_t)PROBE_AGAIN_MS << profile->unanswered_probes);
    profile->unanswered_probes += profile->unanswered_probes < PROBE_DOUBLINGS;
}

static bool is_old(const struct mta *mta, const struct store_delivery *row)
{
    return mta_wall(mta) - row->delivered_ms > mta->settings->ages.by_priority_ms[MTS_NORMAL];
}

/* The copy is kept if the cause of the error may pass or be mended. */
static enum mta_swept judge_failure(struct mta *mta, const struct store_delivery *row, int error)
{
    if (error == X4_EDAMAGED) {
        mta_damage_found(mta, row->object_id, "a peer has discarded it, and it is not sent again");
        return is_old(mta, row) ? MTA_SWEPT_REMOVE : MTA_SWEPT_KEEP;
    }
    if (error == X4_EMISSING) /* no probe can be made from this one */
        return MTA_SWEPT_KEEP;
    if (error == X4_ENOMEM || error == X4_EBUSY || error == X4_EIO)
        return MTA_SWEPT_FAILED;
    LOG_EVENT(mta->log, mta_wall(mta), EVENT_INTERNAL_ERROR,
              EV_STR("where", "reading what a peer has confirmed and discarded"),
              EV_STR("detail", x4_strerror(error)));
    return MTA_SWEPT_REMOVE;
}

typedef void queue_fn(struct mta_work *copy, const struct store_delivery *row,
                      struct mta_queue *queue);

/* Loads the copy of a row, and commits what the function makes of it. */
static enum mta_swept queue_from(struct mta *mta, const struct store_delivery *row,
                                 const struct label *label, const struct facts *facts,
                                 queue_fn *fill)
{
    struct mta_queue *queue = facts ? mta_queue_of(mta, label->connector) : NULL;
    struct mta_pending *pending = queue ? calloc(1, sizeof(*pending)) : NULL;
    struct mta_work *w = pending ? mta_work_new(mta, row->object_id) : NULL;
    int error = w ? load_copy(w, facts, label->recipients) : X4_ENOMEM;

    if (!facts)
        return MTA_SWEPT_NEEDS_FACTS;
    if (!error) {
        fill(w, row, queue);
        error = w->error;
    }
    if (error) {
        mta_work_free(&w);
        free(pending);
        return judge_failure(mta, row, error);
    }
    pending->done = mta_sweep_done;
    pending->ctx = mta->discard_review;
    mta_work_commit(w, pending);
    mta_work_free(&w);
    return MTA_SWEPT_BUSY;
}

/* Returns which encoding of extensions the peer can read, as the operator has configured it or as
 * the peer has shown it. */
static enum mta_reads known_of(const struct mta *mta, const struct mta_next_hop *hop)
{
    const struct mta_queue *queue = mta_find_queue(mta, hop->dn);

    if (hop->extensions != CONF_EXTENSIONS_AUTO)
        return hop->extensions == CONF_EXTENSIONS_EXPLICIT ? MTA_READS_EXPLICIT : MTA_READS_ALL;
    return queue && queue->profile.shown ? queue->profile.reads : MTA_READS_UNKNOWN;
}

/* All that PP sends shows its encoding, so a peer that has sent anything is not probed. */
static enum mta_swept keep_waiting(struct mta *mta, const struct store_delivery *row,
                                   const struct label *label, const struct facts *facts)
{
    const struct mta_queue *queue = mta_find_queue(mta, label->connector);
    const int64_t age_ms = mta_wall(mta) - row->delivered_ms;

    if (!queue || queue->profile.heard || mta_now(mta) < queue->profile.next_probe_at)
        return MTA_SWEPT_KEEP;
    if (age_ms < 0 || age_ms >= PROBE_AFTER_MS) /* the clock may have been set back */
        return queue_from(mta, row, label, facts, queue_probe);
    review_in(mta, PROBE_AFTER_MS - age_ms);
    return MTA_SWEPT_KEEP;
}

/* A copy that most likely has arrived must not keep new mail out, so a full disk ends the wait. */
static enum mta_swept review(struct mta *mta, const struct mta_sweep_portion *portion, size_t n)
{
    const struct store_delivery *row = &portion->rows[n];
    const struct facts *facts = portion->facts ? (const struct facts *)portion->facts + n : NULL;
    struct mta_next_hop hop;
    struct label label;

    if (!read_label(row->envelope, &label))
        return MTA_SWEPT_REMOVE;
    if (!directory_find(mta_directory(mta), label.connector)) {
        if (!facts)
            return MTA_SWEPT_NEEDS_FACTS;
        if (mta_follow_removal(mta, facts->removal, &label.connector))
            return MTA_SWEPT_FAILED;
    }
    if (!mta_describe_next_hop(mta, label.connector, &hop) ||
        strcmp(name_of_peer(&hop), label.peer) != 0)
        return MTA_SWEPT_REMOVE;
    switch (known_of(mta, &hop)) {
    case MTA_READS_EXPLICIT: return queue_from(mta, row, &label, facts, queue_again);
    case MTA_READS_UNKNOWN:
        return is_old(mta, row) || mta->no_room ? MTA_SWEPT_REMOVE
                                                : keep_waiting(mta, row, &label, facts);
    default: return MTA_SWEPT_REMOVE;
    }
}

static bool keep_object(void *portion, const struct store_row *row)
{
    struct mta_sweep_portion *p = portion;
    struct facts *f = (struct facts *)p->facts + row->index;

    *f = (struct facts){.error = row->error};
    if (!f->error)
        f->error = record_copy(&record_object, &p->arena, &row->object, &f->object);
    p->count = row->index + 1;
    return true;
}

static int read_facts(struct store *reader, struct mta_sweep_portion *p)
{
    struct mta_removal_query *removals = arena_array(&p->arena, p->count, sizeof(*removals));
    struct facts *facts = arena_array(&p->arena, p->count, sizeof(*facts));
    int64_t ids[MTA_BATCH];
    const struct store_rows_wanted wanted = {STORE_OF_OBJECTS, ids, p->count,
                                             .octets = MTA_BATCH_OCTETS, .past_errors = true};
    int error;

    if (!removals || !facts)
        return X4_ENOMEM;
    for (size_t n = 0; n < p->count; n++) {
        struct label label;
        const bool is_sound = read_label(p->rows[n].envelope, &label);

        ids[n] = p->rows[n].object_id;
        removals[n] =
            (struct mta_removal_query){is_sound ? label.connector : NULL, p->rows[n].delivered_ms};
    }
    p->facts = facts;
    error = store_get_rows(reader, &wanted, keep_object, p);
    if (!error)
        error = mta_read_removals(reader, removals, p->count, &p->arena);
    for (size_t n = 0; !error && n < p->count; n++)
        facts[n].removal = removals[n].note;
    return error;
}

const struct mta_sweep_ops mta_discard_review = {
    .mailbox = MTA_DISCARD_COPIES, .portion = MTA_BATCH, .read = read_facts, .each = review};
