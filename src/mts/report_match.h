/* SPDX-License-Identifier: Apache-2.0 */
/* Decides which message and which recipient a report is about. The reporting MTA may spell the
 * message's identifier and the recipient's address differently, or may have rewritten the address.
 * Use these functions instead of comparing printed text. */
#pragma once

#include "oraddr/oraddr.h"

/* Returns true if two results of mts_identifier_print() identify the same message. */
bool mts_is_same_message(struct slice printed, struct slice other);
/* Returns a hash of a printed identifier that does not depend on the spelling of its domain. */
uint64_t mts_message_hash(struct slice printed);

/* A recipient of a message, or the recipient that a report names. */
struct mts_numbered_address {
    const struct or_address *address; /* NULL if it cannot be read */
    int64_t number;                   /* the originally specified recipient number; 0 if unknown */
};
/* For an address that is stored as text. The text may be NULL, and must outlive the result. */
struct mts_numbered_address mts_numbered_address_parse(const char *text, int64_t number,
                                                       struct arena *arena);

/* Whether a report is about members of a distribution list. A member's number says nothing about
 * the recipients that the originator has specified. */
enum mts_membership {
    MTS_MAYBE_MEMBER, /* The report may have lost its expansion history on a 1984 link. */
    MTS_MEMBER,
    MTS_NOT_MEMBER,
};
/* Returns true if the extensions of a report's envelope show that a list was expanded. */
bool mts_report_is_about_members(const struct ber_list *extensions);

/* Returns the index of the recipient that was reported on, or count if there is none. */
size_t mts_match_recipient(const struct mts_numbered_address *recipients, size_t count,
                           struct mts_numbered_address reported, enum mts_membership membership);
