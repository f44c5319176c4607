/* SPDX-License-Identifier: Apache-2.0 */
/* What is remembered of a message that has crossed, to match reports and receipts with. It is found
 * only together with its sender: a notice to anybody else learns nothing of it.
 *
 * A row that is missing or damaged is no error. Errors: X4_ENOMEM, those of the memory. */
#pragma once

#include "mixer/mixer.h"

/* ---- to X.400 -------------------------------------------------------------------------------- */

/* What the mail did not have is NULL, and everything is if it is not known. */
struct mixer_sent_mail {
    const char *header; /* the fields by which people and programs know it */
    const char *message_id, *subject, *date, *envid;
    const char *authors; /* reverse path, From and Sender, with a line feed behind each address */
    const char *reverse_path; /* where reports go, whatever the originator is mapped to by now */
    struct smtp_recipient *recipients; /* by originally-specified-recipient-number, less one */
    size_t recipient_count;
};

int mixer_note_mail(const struct mixer *m, const struct mixer_mail *mail,
                    const struct mixer_apdu *apdu);
int mixer_find_mail(const struct mixer *m, const struct mts_identifier *id,
                    const struct or_name *originator, struct mixer_sent_mail *out);
/* May this name be From of a message? Anybody can write an Internet address into a DDA, and the
 * mail server would sign for it. So it must be an author of the mail that this message was, or
 * come from a trusted gateway. */
int mixer_check_author(const struct mixer *m, const struct mts_envelope *envelope,
                       const struct or_name *name, bool *genuine);

/* A mail that has asked for a receipt. */
struct mixer_sent_request {
    const char *subject;      /* NULL: the mail is not known; empty: it had none */
    const char *reverse_path; /* NULL: not known */
};

/* message_id: with < >. */
int mixer_find_request(const struct mixer *m, const char *message_id,
                       const struct or_name *originator, struct mixer_sent_request *out);

/* ---- to the Internet ------------------------------------------------------------------------- */

/* Copies of one message can come with the same identifier and different envelopes, and one address
 * can be in an envelope twice. */
struct mixer_sent_recipient {
    const char *envelope; /* for mixer_find_envelope() */
    size_t *places;       /* indices of its recipients, unchecked */
    size_t place_count;   /* 0: not known */
};

int mixer_note_envelope(const struct mixer *m, const struct mts_apdu *apdu, const char **envelope);
int mixer_note_transaction(const struct mixer *m, const char *envelope,
                           const struct mixer_transaction *transaction);
/* *envid absent: not known. */
int mixer_find_envid(const struct mixer *m, struct slice message_id, const char *reverse_path,
                     struct slice *envid);
/* Where the reverse path led when the message left. *out NULL: not known, or nowhere. */
int mixer_find_sender(const struct mixer *m, struct slice envid, const char *reverse_path,
                      const struct or_name **out);
/* recipient: with its type, "rfc822; ann@example.com". */
int mixer_find_recipient(const struct mixer *m, struct slice envid, const char *reverse_path,
                         const char *recipient, struct mixer_sent_recipient *out);
/* *out: a message, or NULL. */
int mixer_find_envelope(const struct mixer *m, const char *envelope, const struct mts_apdu **out);
/* Notes that a DSN is reported for this recipient. *is_first: no other has been. */
int mixer_note_reported(const struct mixer *m, const char *envelope, size_t place,
                        const struct mixer_mail *dsn, bool *is_first);
