/* SPDX-License-Identifier: Apache-2.0 */
/* The stateless part of the conversion between Message-IDs and IPM identifiers (RFC 2156 4.7.3).
 * The gateway builds on this (internet/mixer/identifier.h), and x400d's search uses it to find
 * messages. Message-IDs are passed without angle brackets. */
#pragma once

#include "oraddr/oraddr.h"

/* Prefix of the Message-ID that is generated when an IPM identifier cannot be represented
 * directly. */
#define MESSAGE_ID_MADE "x4i."

enum {
    MESSAGE_ID_LOCAL_MAX = 64,   /* X.420 ub-local-ipm-identifier */
    MESSAGE_ID_LONG_DIGEST = 52, /* length of a full SHA-256 digest in base 32 */
    MESSAGE_ID_SHORT_DIGEST = 30,
};

struct slice message_id_without_brackets(struct slice id);
/* Returns true if the Message-ID can be written in a header. */
bool message_id_is_writable(struct slice id);
bool message_id_is_from_internet(struct slice id);

/* Derives the local part of an IPM identifier from an Internet Message-ID. The result is the
 * Message-ID escaped as a PrintableString, or its digest if the escaped form is too long. Error:
 * X4_ENOMEM. */
int message_id_to_local(struct slice id, struct arena *arena, struct slice *local);
bool message_id_is_hashed(struct slice local);
/* Returns true if the text has the form of the local MTS identifiers that the gateway assigns. */
bool message_id_is_short_digest(struct slice text);

/* Writes the Message-ID for an IPM identifier into an empty buffer. name is the identifier's user,
 * or NULL; domain is the gateway's domain. Error: X4_ENOMEM. */
int message_id_spell(struct slice local, const struct or_name *name, const char *domain,
                     struct buf *out);
/* Appends a Message-ID from message_id_spell() with a tag after the "@", which makes it unique
 * among messages with the same IPM identifier. The tag is a digest of seed. Error: X4_ENOMEM. */
int message_id_add_tag(struct slice id, struct slice seed, struct buf *out);
/* Returns true for a Message-ID that ends in "@TAG.MHS". */
bool message_id_is_tagged(struct slice id);
/* Splits a Message-ID of the form "LOCAL*USER@MHS" or "LOCAL*USER@TAG.MHS", in which USER may be
 * empty. Returns false if it has another form. */
bool message_id_split(struct slice id, struct slice *local, struct slice *user);
