/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps what the MTA has learnt about each peer: whether it is in our domain, and which encoding of
 * extensions it reads. This file packs such a profile into one number, merges profiles, stores and
 * loads them, and gives them to the API as JSON. */
#include "mta/queue/peer_profile.h"

#include "base/json.h"
#include "mta/config/next_hop.h"
#include "mta/core/notes.h"
#include "mta/core/state.h"
#include "mta/queue/queue.h"

#define TOPIC SLICE_LIT("peer")

/* The lowest bits of a packed profile are its traits. Release 0.3 also stored guesses, which lack
 * PACKED_SHOWN and use bits up to 39. It also treated explicit tags in relayed mail as proof, so
 * explicit tags count only if PACKED_WRITTEN is set. */
enum { PACKED_SHOWN = 1 << 5 };
#define PACKED_WRITTEN (INT64_C(1) << 40)

int64_t mta_profile_traits(const struct mta_peer_profile *profile, bool learns_encoding)
{
    int64_t traits = profile->reads;

    if (profile->reads == MTA_READS_UNKNOWN)
        traits = MTA_TRAIT_UNPROVED | (learns_encoding ? MTA_TRAIT_UNCONFIGURED : 0);
    if (profile->elsewhere)
        traits |= MTA_TRAIT_ELSEWHERE;
    if (profile->heard)
        traits |= MTA_TRAIT_HEARD;
    return traits;
}

int64_t mta_profile_pack(const struct mta_peer_profile *profile)
{
    const int64_t traits = mta_profile_traits(profile, false) & ~MTA_TRAIT_UNPROVED;

    if (profile->reads == MTA_READS_UNKNOWN)
        return traits | (profile->has_sent_explicit ? PACKED_SHOWN | MTA_READS_EXPLICIT : 0);
    return traits | PACKED_SHOWN | (profile->reads == MTA_READS_EXPLICIT ? PACKED_WRITTEN : 0);
}

bool mta_profile_is_shown(int64_t packed)
{
    return packed & PACKED_SHOWN;
}

void mta_profile_merge(struct mta_peer_profile *profile, int64_t packed)
{
    const int64_t reads = mta_profile_is_shown(packed) ? packed & MTA_TRAIT_READS : 0;

    if (reads == MTA_READS_EXPLICIT && !(packed & PACKED_WRITTEN))
        profile->has_sent_explicit = true;
    else if (reads == MTA_READS_ALL || reads == MTA_READS_EXPLICIT)
        profile->reads = (enum mta_reads)reads;
    if (packed & (MTA_TRAIT_HEARD | MTA_TRAIT_ELSEWHERE)) {
        profile->heard = true;
        profile->elsewhere = packed & MTA_TRAIT_ELSEWHERE;
    }
}

/* ---- the note -------------------------------------------------------------------------------- */

/* After a failure the next object to or from the peer brings another attempt. */
static void saved(void *ctx, int result)
{
    struct mta_queue *queue = ctx;

    if (result != X4_OK)
        queue->profile.stored = -1;
}

/* In a cluster the profile is kept in the queue's row, but only the node that serves the queue
 * writes that, and with a delay. A peer may prove only once what it reads, so such a proof is saved
 * in the note as well. */
void mta_profile_save(struct mta *mta, struct mta_queue *queue)
{
    const int64_t whole = mta_profile_pack(&queue->profile);
    const int64_t packed = mta->node.ops->shares_queues && !mta_profile_is_shown(whole) ? 0 : whole;
    char key[CONF_DN_MAX + 1];
    struct store_txn *txn;

    if (packed == queue->profile.stored)
        return;
    txn = store_begin(mta->store);
    if (!txn)
        return;
    if (packed)
        mta_note_put(txn, TOPIC, conf_dn_key(slice_str(queue->dn), key), INT64_MAX,
                     json_pack("{s:s, s:I}", "connector", queue->dn, "traits", (json_int_t)packed));
    else
        store_delete_note(txn, TOPIC, conf_dn_key(slice_str(queue->dn), key));
    queue->profile.stored = packed;
    store_set_lazy(txn); /* it shares the flush of the object that we learnt it from */
    store_commit(&txn, saved, queue);
}

static void load_note(struct mta *mta, const json_t *json)
{
    const char *dn = x4_json_text(json, "connector");
    struct mta_queue *queue = dn ? mta_queue_of(mta, dn) : NULL;
    struct mta_next_hop hop;

    if (queue) {
        queue->profile.stored = x4_json_int(json, "traits");
        mta_profile_merge(&queue->profile, queue->profile.stored);
        if (queue->profile.has_sent_explicit && mta_describe_next_hop(mta, dn, &hop) &&
            hop.extensions == CONF_EXTENSIONS_AUTO)
            LOG_EVENT(mta->log, mta_wall(mta), EVENT_ENCODING_UNPROVED, EV_STR("connector", dn));
    }
}

int mta_profile_load(struct mta *mta)
{
    json_t *notes;
    const int error = mta_notes_scan(mta->store, (struct store_note_range){TOPIC}, &notes);

    for (void *it = json_object_iter(notes); it; it = json_object_iter_next(notes, it))
        load_note(mta, json_object_iter_value(it));
    json_decref(notes);
    return error;
}

void mta_profile_inherit(struct mta *mta, struct mta_queue *successor,
                         const struct mta_queue *queue)
{
    mta_profile_merge(&successor->profile, mta_profile_pack(&queue->profile));
    mta_profile_save(mta, successor);
}

void mta_profile_forget_domains(struct mta *mta)
{
    for (struct mta_queue *q = NULL; (q = mta_next_queue(mta, q)) != NULL;) {
        q->profile.heard = q->profile.elsewhere = false;
        mta_profile_save(mta, q);
    }
}

void mta_profile_retry_failed(struct mta_queue *queue)
{
    LIST_FOR_SAFE(struct mta_item, item, &queue->waiting, in_place) {
        if (item->failures)
            mta_queue_move(item, MTA_PLACE_READY);
    }
    mta_kick(queue);
}

/* ---- for the operator ------------------------------------------------------------------------ */

/* "guessed" and "sent-without-extensions" are constant, and exist only for clients of release
 * 0.3. */
json_t *mta_profile_json(const struct mta_peer_profile *profile)
{
    static const char *const names[] = {[MTA_READS_UNKNOWN] = "unknown",
                                        [MTA_READS_ALL] = "all",
                                        [MTA_READS_EXPLICIT] = "explicit"};
    const char *domain = profile->elsewhere ? "other" : "own";

    return json_pack("{s:s, s:s, s:b, s:i}", "domain", profile->heard ? domain : "unknown",
                     "extensions", names[profile->reads], "guessed", false,
                     "sent-without-extensions", 0);
}
