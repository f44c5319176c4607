/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps what the MTA has learnt about each peer: whether it is in our domain, and which encoding of
 * extensions it reads. This file packs such a profile into one number, merges profiles, stores and
 * loads them, and gives them to the API as JSON. */
#include "mta/queue/peer_profile.h"

#include "base/json.h"
#include "mta/core/notes.h"
#include "mta/core/state.h"
#include "mta/queue/queue.h"

#define TOPIC      SLICE_LIT("peer")
#define TEST_TOPIC SLICE_LIT("peer-test")

/* The lowest bits of a packed profile are its traits. A stored profile without PACKED_SHOWN is a
 * guess, and may use bits up to 39. Explicit tags count only with PACKED_WRITTEN, because without
 * it they may have been seen in mail that the peer only relayed. */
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
        return traits;
    return traits | PACKED_SHOWN | (profile->reads == MTA_READS_EXPLICIT ? PACKED_WRITTEN : 0);
}

bool mta_profile_is_shown(int64_t packed)
{
    return packed & PACKED_SHOWN;
}

void mta_profile_merge(struct mta_peer_profile *profile, int64_t packed)
{
    const int64_t reads = mta_profile_is_shown(packed) ? packed & MTA_TRAIT_READS : 0;

    if (reads == MTA_READS_ALL || (reads == MTA_READS_EXPLICIT && packed & PACKED_WRITTEN))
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

void mta_profile_put_test(struct store_txn *txn, const struct mta_queue *queue, int64_t until_ms)
{
    char key[CONF_DN_MAX + 1];

    mta_note_put(txn, TEST_TOPIC, conf_dn_key(slice_str(queue->dn), key), until_ms,
                 json_pack("{s:s, s:I}", "connector", queue->dn, "tested-ms",
                           (json_int_t)queue->profile.tested_ms));
}

static void load_traits(struct mta_peer_profile *profile, const json_t *note)
{
    profile->stored = x4_json_int(note, "traits");
    mta_profile_merge(profile, profile->stored);
}

static void load_test(struct mta_peer_profile *profile, const json_t *note)
{
    profile->tested_ms = x4_json_int(note, "tested-ms");
}

static int load_notes(struct mta *mta, struct slice topic,
                      void (*load)(struct mta_peer_profile *profile, const json_t *note))
{
    json_t *notes;
    const int error = mta_notes_scan(mta->store, (struct store_note_range){topic}, &notes);

    JSON_FOR_MEMBER(key, note, notes) {
        const char *dn = x4_json_text(note, "connector");
        struct mta_queue *queue = dn ? mta_queue_of(mta, dn) : NULL;

        if (queue)
            load(&queue->profile, note);
    }
    json_decref(notes);
    return error;
}

int mta_profile_load(struct mta *mta)
{
    const int error = load_notes(mta, TOPIC, load_traits);

    return error ? error : load_notes(mta, TEST_TOPIC, load_test);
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

void mta_profile_follow_encoding(struct mta_queue *queue, enum mta_reads before)
{
    const struct mta_peer_profile *profile = &queue->profile;
    const bool changes_form = before == MTA_READS_EXPLICIT || profile->reads == MTA_READS_EXPLICIT;

    if (profile->reads != before && (changes_form || profile->tested_ms))
        mta_profile_retry_failed(queue);
}

/* ---- for the operator ------------------------------------------------------------------------ */

json_t *mta_profile_json(const struct mta_peer_profile *profile)
{
    static const char *const names[] = {[MTA_READS_UNKNOWN] = "unknown",
                                        [MTA_READS_ALL] = "all",
                                        [MTA_READS_EXPLICIT] = "explicit"};
    const char *domain = profile->elsewhere ? "other" : "own";

    return json_pack("{s:s, s:s}", "domain", profile->heard ? domain : "unknown", "extensions",
                     names[profile->reads]);
}
