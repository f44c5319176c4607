/* SPDX-License-Identifier: Apache-2.0 */
/* The interface of the conversion between Internet mail and X.400 (MIXER: RFC 2156, RFC 2157). It
 * also checks senders and recipients before the message data arrives, and generates X.400 reports
 * on the result for each recipient. A gateway program needs no other header.
 *
 * A conversion depends only on its input and on the gateway's stored tables (the "memory",
 * address/memory.h). A conversion that is repeated after a crash therefore produces the same
 * octets, and is recognized as a duplicate.
 *
 * Problems with a message are not returned as errors, but reported per recipient: as an SMTP reply
 * (a "verdict") for mail to X.400, and as an "outcome" for mail to the Internet. After an error
 * (X4_ENOMEM, or an error from the stored tables, a source or a sink), discard the output and retry
 * later. Verdicts and outcomes contain no pointers, so that they can be sent to another process. */
#pragma once

#include "internet/mixer/address/memory.h"
#include "internet/mixer/settings.h"
#include "internet/smtp/envelope.h"
#include "ipm/source/pieces.h"
#include "mts/label.h"
#include "mts/report.h"

struct mime_entity;

enum { MIXER_DIGEST = 32, MIXER_TEXT = MTS_UB_SUPPLEMENTARY_INFO + 1 };

/* The context of one conversion. */
struct mixer {
    const struct mixer_settings *settings;
    const struct mixer_memory *memory; /* the stored tables; if NULL, nothing is stored */
    struct arena *arena;               /* used for all allocations of the conversion */
    int64_t now_ms; /* used for expiry, and as the default for times missing from the input */
    /* The mail server has authenticated the sender, or received the message from its own networks.
     * Only then can a sender or author be mapped to an X.400 user. */
    bool is_sender_trusted;
    bool is_export; /* The message is being exported to a file, so gateway policy does not apply. */
    /* The export is for a scanner, which must see every body part as MIME. mixer_export() returns
     * X4_EUNSUPP instead of attaching anything in an X.400 encoding. */
    bool must_be_complete;
};

/* A message with this field is never treated as authenticated. The mail server and the gateway both
 * add the field to mail from untrusted senders, because filters, lists and forwarding can resubmit
 * such mail from a trusted network. A sender gains nothing by forging the field. */
#define MIXER_UNVERIFIED_FIELD "X400-Unverified"

/* ---- to X.400 -------------------------------------------------------------------------------- */

struct mixer_mail {
    const struct smtp_envelope *envelope; /* with the accepted recipients only */
    const struct mime_entity *message;
    uint8_t digest[MIXER_DIGEST]; /* SHA-256 over the reverse path, the recipients and the data */
    /* If this mail is a response to a message sent through this gateway, the O/R name that its only
     * recipient address mapped to when that message was sent. Set by the mixer. If NULL, the
     * current address mapping is used. */
    const struct or_name *addressee;
};

/* A converted APDU. All members are valid only during the callback. */
struct mixer_apdu {
    struct slice stored; /* see mts/envelope.h, p1_unedited_prefix() */
    /* read once, sequentially; NULL for a report without content */
    const struct ipm_source *content;
    /* Indices of the SMTP recipients that this APDU covers. In a message, covers[i] corresponds to
     * the i-th P1 recipient. */
    const size_t *covers;
    size_t cover_count;
    const char *left_out; /* the items that the conversion omitted, or NULL */
};

struct mixer_apdu_sink {
    int (*take)(void *ctx, const struct mixer_apdu *apdu);
    void *ctx;
};

/* Determines the reply to the MAIL command. */
int mixer_check_sender(const struct mixer *m, const char *reverse_path, struct smtp_reply *verdict);

/* Determines the reply to RCPT, based on the address mapping alone. If the reply is positive, *name
 * is the X.400 recipient, allocated in the arena. If name->address is absent, the mail would be
 * discarded. */
int mixer_check_recipient(const struct mixer *m, const char *reverse_path, const char *recipient,
                          struct or_name *name, struct smtp_reply *verdict);

/* Sets *awaits if a message was recently sent with this recipient as its reverse path. RCPT must
 * then accept the address from the null sender even if the address is no longer valid, because only
 * the message data shows whether it is a notification about the earlier message. */
int mixer_awaits_notices(const struct mixer *m, const char *recipient, bool *awaits);

/* Converts a message, and sets an SMTP reply for each envelope recipient. A 250 reply may be sent
 * once the MTA has accepted the APDUs that cover the recipient. If a recipient has a 250 reply but
 * no APDU, the message was deliberately discarded, and the reply text gives the reason. */
int mixer_to_x400(const struct mixer *m, const struct mixer_mail *mail,
                  const struct mixer_apdu_sink *sink, struct smtp_reply *verdicts);

/* ---- to the Internet ------------------------------------------------------------------------- */

struct mixer_object {
    const struct mts_apdu *apdu;      /* decoded from its stored form */
    const struct ipm_source *content; /* must allow random access; NULL if there is no content */
    /* For a report: the MTA confirms that the message came through this gateway from the report's
     * destination, so the gateway needs no record of it. */
    bool is_subject_confirmed;
};

enum mixer_fate {
    MIXER_NOT_OURS,    /* the responsibility bit is not set */
    MIXER_PASSED,      /* the recipient is included in an SMTP transaction */
    MIXER_FAILED,      /* not passed on; a message or probe needs a non-delivery report */
    MIXER_DELIVERABLE, /* a delivery report is required if one was requested */
    MIXER_DROPPED,     /* discarded without a report; the outcome's text gives the reason */
};

struct mixer_outcome {
    enum mixer_fate fate;
    int reason, diagnostic; /* for MIXER_FAILED: enum mts_reason and enum mts_diagnostic */
    /* A human-readable explanation, or empty. For MIXER_PASSED, the security labels that were
     * converted to text. */
    char text[MIXER_TEXT];
};

/* An outbound SMTP transaction. All members are valid only during the callback. */
struct mixer_transaction {
    const struct smtp_envelope *envelope;
    const size_t *covers;   /* for each of its recipients, the index of the outcome */
    const char *message_id; /* includes the angle brackets */
    /* The reverse path is the postmaster's, because a list or mailbox has passed the mail on. */
    bool is_from_postmaster;
};

/* Receives the SMTP transactions in sequence, each as begin(), any number of write() calls, and
 * end(). The data consists of 7-bit lines that end in CRLF, without dot-stuffing. If complete is
 * false, the transaction must be discarded, and the outcomes give the reason. */
struct mixer_mail_sink {
    int (*begin)(void *ctx, const struct mixer_transaction *transaction);
    int (*write)(void *ctx, struct slice data);
    int (*end)(void *ctx, bool complete);
    void *ctx;
};

/* A message or probe has one outcome for each recipient. A report has one, for its destination. */
size_t mixer_outcome_count(const struct mts_apdu *apdu);
/* A report fails with this diagnostic if the gateway has no record of its message. It may pass with
 * is_subject_confirmed. */
enum { MIXER_UNKNOWN_SUBJECT = MTS_NO_BILATERAL_AGREEMENT };
int mixer_to_internet(const struct mixer *m, const struct mixer_object *object,
                      const struct mixer_mail_sink *sink, struct mixer_outcome *outcomes);

/* Exports a stored message or report as a single Internet message, regardless of its recipients.
 * Content that cannot be converted is rendered as text and also attached. m->is_export must be set.
 * Only the sink's write() callback is used. Returns X4_ELIMIT if the heading is too large. */
int mixer_export(const struct mixer *m, const struct mixer_object *object,
                 const struct mixer_mail_sink *sink);

/* Builds the outcome for a recipient that the SMTP server has permanently rejected. */
void mixer_outcome_of_reply(const struct smtp_reply *reply, struct mixer_outcome *out);

/* Generates the X.400 reports that the outcomes require; a report never causes another report. The
 * resulting APDUs cover no SMTP recipients. They may return the object's content, which this
 * function does not read. The stored tables are not used. */
int mixer_report(const struct mixer *m, const struct mixer_object *object,
                 const struct mixer_outcome *outcomes, const struct mixer_apdu_sink *sink);
