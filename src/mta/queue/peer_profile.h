/* SPDX-License-Identifier: Apache-2.0 */
/* The profile of a peer is what the MTA has learnt about it from its traffic: whether it is in our
 * domain, and which encoding of extensions it can read. Attributes that are set to "auto" follow
 * it. It outlasts the process, as a note and in a cluster also in the queue's row. */
#pragma once

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

struct mta;
struct mta_queue;

/* Which extensions can it read? Stores have these numbers. */
enum mta_reads {
    MTA_READS_UNKNOWN,
    MTA_READS_ALL,      /* extensions as X.411 encodes them */
    MTA_READS_EXPLICIT, /* only with an explicit tag at their type, as PP 6.0 wants */
    MTA_READS_CRITICAL, /* only critical ones: it refused others in every encoding */
};

struct mta_peer_profile {
    enum mta_reads reads; /* see mta_profile_reads() */
    bool shown;           /* the peer has proved that; otherwise it is our guess */
    int64_t until_ms;     /* when the guess is tried again; 0: never */
    enum mta_reads hint;  /* what it took the last time that it had refused something else */
    bool heard;           /* it has sent something, so its domain is known, */
    bool elsewhere;       /* and is another one */

    /* The rest is in memory only. */
    int64_t stored;         /* mta_profile_pack() of the note; negative: its commit has failed */
    unsigned hang_ups;      /* that were counted */
    unsigned evidence;      /* how many of them in a row, each over another object */
    unsigned open_failures; /* of the queue, at the last one */
    uint64_t left_out;      /* copies that went without extensions */
    int64_t left_out_ms;    /* the last one */
    unsigned unanswered_probes; /* see encoding_probe.c */
    int64_t next_probe_at;      /* monotonic */
};

/* Traits are the part of a profile that decides about the octets of a copy. Each item is stored
 * with the traits by which its copy is made. */
enum {
    MTA_TRAIT_READS = 3, /* enum mta_reads */
    MTA_TRAIT_ELSEWHERE = 1 << 2,
    MTA_TRAIT_HEARD = 1 << 3,
    MTA_TRAIT_STANDARD = 1 << 4, /* of items only: explicit types are encoded anew */
};
int64_t mta_profile_traits(const struct mta_peer_profile *profile, int64_t now_ms);
/* What the peer reads. A guess that has expired gives MTA_READS_UNKNOWN. */
enum mta_reads mta_profile_reads(const struct mta_peer_profile *profile, int64_t now_ms);

/* Packs the durable part of a profile into one number, which is 0 if nothing is known. */
int64_t mta_profile_pack(const struct mta_peer_profile *profile);
/* Adds what a packed profile knows. A guess in it does not replace what the peer has shown. */
void mta_profile_merge(struct mta_peer_profile *profile, int64_t packed);

/* Does a packed profile say that the peer has proved what it reads? */
bool mta_profile_is_shown(int64_t packed);

/* Stores the queue's profile, if that has changed. */
void mta_profile_save(struct mta *mta, struct mta_queue *queue);
/* Loads the profiles of all queues at the start. */
int mta_profile_load(struct mta *mta);
/* Passes the profile on to the queue of a connector that has been renamed. */
void mta_profile_inherit(struct mta *mta, struct mta_queue *successor,
                         const struct mta_queue *queue);
/* Our own domain has changed, and with it the answer to whether a peer is in another one. */
void mta_profile_forget_domains(struct mta *mta);
/* As the API shows it. */
json_t *mta_profile_json(const struct mta_peer_profile *profile, int64_t now_ms);
