/* SPDX-License-Identifier: Apache-2.0 */
/* Decides which message and which recipient a report is about. The reporting MTA may spell the
 * message's identifier and the recipient's address differently, or may have rewritten the address.
 * Use these functions instead of comparing printed text. */
#pragma once

#include "mts/envelope.h"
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

/* Returns true if the extensions of a report's envelope show that a list was expanded. */
bool mts_report_is_about_members(const struct ber_list *extensions);
/* Returns the first list in the report's expansion history, or NULL. */
const struct or_name *mts_report_first_list(const struct ber_list *extensions, struct arena *arena);
/* Returns true for a delivery to a system that confirms nothing, such as an Internet mail server or
 * the AFTN. A non-delivery report may still follow. */
bool mts_is_handover(const struct mts_report_type *type);

enum mts_evidence {
    MTS_NO_EVIDENCE,
    /* The report has the recipient's number, but another address: the target of an alias, or a
     * member of a list. A 1984 link removes the history that would tell the two apart. */
    MTS_INDIRECT_EVIDENCE,
    /* The report names the recipient, in any equivalent spelling. */
    MTS_DIRECT_EVIDENCE,
};
struct mts_match {
    enum mts_evidence evidence;
    size_t index; /* of the recipient; not valid with MTS_NO_EVIDENCE */
};
/* Finds the recipient that was reported on. The address outranks the number, because some MTAs
 * renumber recipients. If the report is about members of a list, pass the number 0, because a
 * member's number says nothing about the recipients that the originator has specified. */
struct mts_match mts_match_recipient(const struct mts_numbered_address *recipients, size_t count,
                                     struct mts_numbered_address reported);
