/* SPDX-License-Identifier: Apache-2.0 */
/* The submission port (X.411 8.2): its types, and the way from a submission envelope to the
 * transfer envelope that the MTA stores (R1.8). */
#pragma once

#include "mts/envelope.h"
#include "p1/p1_in.h"
#include "p3/p3.h"

/* Both envelopes are a struct mts_envelope without identifier and trace. Its recipients have no
 * number, and their indicators are the originator-report-request, which has the same bits 3 and 4.
 * The probe's envelope is the whole argument of probe-submission. */
extern const struct ber_type ber_type_message_submission_envelope,
    ber_type_probe_submission_envelope;
/* A struct mts_message. Its content may be absent, as it is after splitting. */
extern const struct ber_type ber_type_message_submission_argument;

struct p3_submission_result {
    struct slice raw;
    struct mts_identifier identifier;
    struct slice time; /* UTCTime */
    struct slice content_identifier;
    struct ber_list extensions; /* of struct mts_extension */
};
extern const struct ber_type ber_type_message_submission_result, ber_type_probe_submission_result;

/* The parameter of recipient-improperly-specified: a struct ber_list of struct or_name. */
extern const struct ber_type ber_type_improperly_specified_recipients;

/* ---- at the user agent ----------------------------------------------------------------------- */

/* Appends the argument of message-submission up to its content; content_len octets complete it.
 * The envelope may also be a decoded transfer envelope, such as mts_submit() makes: what only MTAs
 * write is left out. Errors: those of ber_encode(). */
int p3_submission_prefix(const struct mts_envelope *envelope, uint64_t content_len,
                         struct buf *out);
/* The same for the whole argument of probe-submission. */
int p3_probe_argument(const struct mts_envelope *envelope, struct buf *out);

/* ---- at the MTA ------------------------------------------------------------------------------ */

/* Prepares a splitter for the argument of message-submission. */
void p3_submission_split(struct p1_in *in, p1_sink sink, void *ctx);

/* Does the argument of a submission have the options of 1994, by which a message store is asked to
 * keep a copy, or to keep a draft and not to send it? */
bool p3_has_submission_options(struct slice argument);

struct p3_refusal {
    enum p3_error_code code; /* P3_NO_ERROR: the submission is in order */
    struct slice parameter;  /* the TLV that goes with the error */
    const char *why;         /* for the operator */
};

/* Checks all that can be told from the envelope alone; whether the originator is the bound user is
 * left to the caller. *out lies in the arena. Errors: X4_ENOMEM. */
int p3_submission_check(const struct mts_envelope *envelope, int64_t now_ms, struct arena *arena,
                        struct p3_refusal *out);

/* What the MTA adds to a submission. */
struct p3_acceptance {
    enum mts_kind kind; /* MTS_MESSAGE or MTS_PROBE */
    const struct mts_identity *own;
    struct mts_identifier identifier;
    int64_t now_ms;
};

/* Appends the stored form of a submission that has passed the check. Names and extensions keep
 * their octets. Errors: X4_ENOMEM, X4_ELIMIT. */
int p3_submission_store(const struct mts_envelope *envelope, const struct p3_acceptance *acceptance,
                        struct arena *arena, struct buf *out);
