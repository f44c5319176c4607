/* SPDX-License-Identifier: Apache-2.0 */
/* The profile of a peer is what the MTA has learnt about it from its traffic: whether it is in our
 * domain, and which encoding of extensions it can read. Connector attributes that are set to "auto"
 * follow the profile. It survives a restart as a note (a small value in the store), and in a
 * cluster also in the queue's row. The functions pack, merge, store and load profiles, and show
 * them in the API. */
#pragma once

#include <jansson.h>
#include <stdint.h>

struct mta;
struct mta_queue;
struct store_txn;

/* Which extensions a peer can read. These numbers are stored, and must not change. */
enum mta_reads {
    MTA_READS_UNKNOWN,
    MTA_READS_ALL,      /* extensions as X.411 encodes them */
    MTA_READS_EXPLICIT, /* only with an explicitly tagged type, as PP 6.0 requires */
};

struct mta_peer_profile {
    enum mta_reads reads; /* as demonstrated by the peer's traffic */
    bool heard;           /* the peer has sent mail, so its domain is known */
    bool elsewhere;       /* the peer is in another domain */

    /* The rest is not part of the packed profile. */
    int64_t stored;    /* the packed profile last stored; negative if the commit failed */
    int64_t tested_ms; /* when the last test message was queued (send/encoding_test.c), or 0 */
    bool has_aborted;  /* The peer has aborted a copy with extensions since then, as PP does. */
};

/* Traits are the parts of a profile that affect the octets of a copy. Each item is stored with the
 * traits from which its copy is made. */
enum {
    MTA_TRAIT_READS = 3, /* enum mta_reads */
    MTA_TRAIT_ELSEWHERE = 1 << 2,
    MTA_TRAIT_HEARD = 1 << 3,
    /* The peer has not shown that it can decode extensions in any form. This bit is set only in
     * items. Do not use bit 4, which stored items may have with another meaning. */
    MTA_TRAIT_UNPROVED = 1 << 5,
    /* Nor was the encoding configured. If the operator configures it while the peer may have the
     * copy, this bit keeps further extensions out of the repeated copy. */
    MTA_TRAIT_UNCONFIGURED = 1 << 6,
};
int64_t mta_profile_traits(const struct mta_peer_profile *profile, bool learns_encoding);

/* Packs the durable part of a profile into one number, which is 0 if nothing is known. */
int64_t mta_profile_pack(const struct mta_peer_profile *profile);
/* Merges a packed profile into *profile. */
void mta_profile_merge(struct mta_peer_profile *profile, int64_t packed);

/* Returns true if the extension encoding in a packed profile was demonstrated by the peer. */
bool mta_profile_is_shown(int64_t packed);

/* Stores the queue's profile, if that has changed. */
void mta_profile_save(struct mta *mta, struct mta_queue *queue);
/* Loads the profiles of all queues at startup. */
int mta_profile_load(struct mta *mta);
/* Passes the profile on to the queue of a connector that has been renamed. */
void mta_profile_inherit(struct mta *mta, struct mta_queue *successor,
                         const struct mta_queue *queue);
/* Forgets for every peer whether it is in our domain, because our domain has changed. */
void mta_profile_forget_domains(struct mta *mta);
/* Ends the retry delay of items whose transfer has failed, because the peer now gets another form
 * of extensions. */
void mta_profile_retry_failed(struct mta_queue *queue);
/* Lets the items that wait for it proceed, if the peer's encoding is no longer `before`. */
void mta_profile_follow_encoding(struct mta_queue *queue, enum mta_reads before);
/* Adds profile.tested_ms to the transaction, so that it survives a restart until until_ms. */
void mta_profile_put_test(struct store_txn *txn, const struct mta_queue *queue, int64_t until_ms);
/* Returns the profile in its API representation. */
json_t *mta_profile_json(const struct mta_peer_profile *profile);
