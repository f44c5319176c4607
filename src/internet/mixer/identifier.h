/* SPDX-License-Identifier: Apache-2.0 */
/* Maps Message-IDs to IPM identifiers and back (RFC 2156 4.6.3, 4.7.3), stores the References of
 * threads, and derives the identifiers that the gateway generates. An identifier of any length
 * survives a round trip through the gateway unchanged, because threading and receipts depend on it.
 *
 * Results are allocated in the arena. Errors: X4_ENOMEM, and errors from the stored tables
 * (address/memory.h). */
#pragma once

#include "internet/mixer/mixer.h"
#include "ipm/ipm.h"
#include "ipm/types/types.h"

/* The angle brackets around id are optional. */
int mixer_id_to_x400(const struct mixer *m, struct slice id, struct ipm_id *out);

/* Sets *out to a Message-ID with angle brackets, in printable ASCII and short enough for one header
 * line. This is for references to a message. If several messages have had the identifier, it gives
 * the Message-ID of the latest. */
int mixer_id_to_internet(const struct mixer *m, const struct ipm_identifier *id, const char **out);

/* A message that is being sent or exported. */
struct mixer_identified {
    const struct ipm_identifier *id;
    const struct mts_envelope *envelope;
    const struct ipm_source *content;
    struct slice arrived_as; /* its Message-ID without brackets, if it came through this gateway */
    bool was_internet_mail;  /* its trace shows a conversion to X.400 */
    bool is_retry;           /* the gateway has begun to send its APDU before */
};
/* Like mixer_id_to_internet(), for the message's own Message-ID. Mail stores drop a message whose
 * Message-ID they have seen, so different messages get different results, even if they have the
 * same IPM identifier. Errors also come from reading the content. */
int mixer_own_id_to_internet(const struct mixer *m, const struct mixer_identified *message,
                             const char **out);

/* Stores the tag that another x400gw has put into an arriving mail's own Message-ID. The IPM
 * identifier cannot hold the tag, but replies and receipts must name it. */
int mixer_note_tag(const struct mixer *m, struct slice id);

/* Store and look up the References of a message. An X.400 reply usually identifies only its parent,
 * but mail clients need the full References field for threading (RFC 5322 3.6.4). The angle
 * brackets around id are optional. *references is empty if none are stored. */
int mixer_note_thread(const struct mixer *m, struct slice id, struct slice references);
int mixer_find_thread(const struct mixer *m, struct slice id, struct slice *references);

/* Generates a Message-ID, with angle brackets, for a message that has none. The same seed and
 * number always produce the same ID. */
int mixer_derive_message_id(const struct mixer *m, struct slice seed, unsigned number,
                            const char **out);
/* mixer_derive_mts_id() derives an MTS identifier in our domain from the message digest (seed) and
 * the number of the blind copy, or 0. The derivation must never change, because later releases use
 * it to find messages that earlier releases sent. */
enum { MIXER_BLIND_COPIES = 10 };
int mixer_derive_mts_id(const struct mixer *m, struct slice seed, unsigned number,
                        struct mts_identifier *out);
/* Generates the ENVID that correlates a later DSN with the X.400 message. The result is not yet
 * xtext-encoded. */
int mixer_envelope_id(const struct mixer *m, const struct mts_identifier *id, const char **out);
