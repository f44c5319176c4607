/* SPDX-License-Identifier: Apache-2.0 */
/* Stores and looks up records of the messages that have passed through the gateway, so that later
 * reports and receipts can be matched with them. The lookup key includes the message's sender, so a
 * notification addressed to anyone else cannot reveal the record. The records also determine
 * whether an Internet address may be used in From, and whether a recipient has already been
 * reported.
 *
 * A missing or corrupt row is not an error. Errors: X4_ENOMEM, and errors from the stored tables
 * (address/memory.h). */
#pragma once

#include "internet/mixer/mixer.h"

/* ---- to X.400 -------------------------------------------------------------------------------- */

/* The record of a message sent to X.400. A member is NULL if the message lacked that value; all
 * members are NULL if there is no record. */
struct mixer_sent_mail {
    const char *header; /* the header fields that identify the message */
    const char *message_id, *subject, *date, *envid;
    const char *authors;      /* reverse path, From and Sender, each followed by a line feed */
    const char *reverse_path; /* destination for reports, even if the mapping has since changed */
    /* indexed by originally-specified-recipient-number minus 1 */
    struct smtp_recipient *recipients;
    size_t recipient_count;
};

int mixer_note_mail(const struct mixer *m, const struct mixer_mail *mail,
                    const struct mixer_apdu *apdu);
int mixer_find_mail(const struct mixer *m, const struct mts_identifier *id,
                    const struct or_name *originator, struct mixer_sent_mail *out);
/* Sets *genuine if this name may be used in the From field. Any X.400 user can put an Internet
 * address into a domain-defined attribute, and the mail server would then sign the message for that
 * address. Such a name is therefore accepted only if the message entered X.400 as Internet mail
 * from that author, or comes from a trusted gateway. The same applies to one of our own users in a
 * message from another domain. An export is not signed, so it keeps any name. */
int mixer_check_author(const struct mixer *m, const struct mts_envelope *envelope,
                       const struct or_name *name, bool *genuine);

/* The record of an Internet message that requested a read receipt. */
struct mixer_sent_request {
    const char *subject;      /* NULL if there is no record; empty if there was no subject */
    const char *reverse_path; /* NULL if unknown */
};

/* message_id must include the angle brackets. */
int mixer_find_request(const struct mixer *m, const char *message_id,
                       const struct or_name *originator, struct mixer_sent_request *out);

/* ---- to the Internet ------------------------------------------------------------------------- */

/* The position of an SMTP recipient in the X.400 envelope. The record identifies the envelope,
 * because copies of a message can have the same identifier but different envelopes. There can be
 * several positions, because an address can occur twice in an envelope. */
struct mixer_sent_recipient {
    const char *envelope; /* key for mixer_find_envelope() */
    size_t *places;       /* indices into the envelope's recipients; not range-checked */
    size_t place_count;   /* 0 if the recipient is unknown */
};

/* Records a reported delivery of a mail. For any other result, sets *is_outdated if a delivery to
 * that recipient was reported before, because the result is then about another copy. */
int mixer_weigh_reported(const struct mixer *m, const struct mts_report *report,
                         const struct mts_reported_recipient *result, bool *is_outdated);

/* Sets *is_stored if the gateway has begun to send this APDU before. */
int mixer_has_envelope(const struct mixer *m, const struct mts_apdu *apdu, bool *is_stored);
int mixer_note_envelope(const struct mixer *m, const struct mts_apdu *apdu, const char **envelope);
int mixer_note_transaction(const struct mixer *m, const char *envelope,
                           const struct mixer_transaction *transaction);
/* Finds the ENVID with which a message was sent. *envid is absent if it is not known. */
int mixer_find_envid(const struct mixer *m, struct slice message_id, const char *reverse_path,
                     struct slice *envid);
/* Finds the O/R name that the reverse path mapped to when the message was sent. *out is NULL if
 * there is no record, or if the path did not map to an O/R name. */
int mixer_find_sender(const struct mixer *m, struct slice envid, const char *reverse_path,
                      const struct or_name **out);
/* recipient includes the address type, as in "rfc822; ann@example.com". */
int mixer_find_recipient(const struct mixer *m, struct slice envid, const char *reverse_path,
                         const char *recipient, struct mixer_sent_recipient *out);
/* Sets *out to the stored message without its content, or to NULL if there is no record. */
int mixer_find_envelope(const struct mixer *m, const char *envelope, const struct mts_apdu **out);
/* Records that this DSN gives the final result for the envelope recipient with the given index: a
 * failure or a delivery, but not a handover. */
int mixer_note_final_result(const struct mixer *m, const char *envelope, size_t place,
                            const struct mixer_mail *dsn);
/* Sets *has_result if a DSN other than this one has given the recipient's final result. */
int mixer_has_final_result(const struct mixer *m, const char *envelope, size_t place,
                           const struct mixer_mail *dsn, bool *has_result);
