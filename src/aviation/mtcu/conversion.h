/* SPDX-License-Identifier: Apache-2.0 */
/* The state of one conversion, and the functions that the files of mtcu/ share. As in struct buf,
 * the first error is recorded and is only checked at the end. Private to mtcu/ and
 * mtcu/swim/. */
#pragma once

#include "aviation/aftn/service.h"
#include "aviation/aftn/text.h"
#include "aviation/amhs/address/address.h"
#include "aviation/amhs/refusal/refusal.h"
#include "aviation/mtcu/mtcu.h"
#include "aviation/mtcu/subject.h"
#include "ipm/open/ats.h"
#include "ipm/write/write.h"
#include "mts/submit.h"

struct recipient_state {
    bool has_passed;      /* The recipient has the message already, and cannot be rejected. */
    enum refusal refusal; /* set when the recipient is rejected */
};

struct conversion {
    const struct mtcu *mtcu;
    enum mtcu_network network;
    int64_t now_ms;
    struct arena *arena;
    struct mtcu_result *out;
    int error;
    const char *id; /* uniquely identifies the input by its arrival time and label */

    const struct aftn_message *message; /* the input, if it is from the AFTN */
    struct aftn_service service;        /* the message's text, parsed as a service message */

    const struct mts_apdu *apdu; /* the input, if it is from the AMHS */
    const struct mts_envelope *envelope;
    struct mts_marking marking; /* the security labels of envelope and heading */
    /* One outcome for each recipient that we are responsible for. Each starts as "delivered", and
     * is changed if the recipient is rejected. */
    struct mts_outcome *outcomes;
    size_t outcome_count;
    struct recipient_state *states; /* one for each recipient in the envelope */
    const char *label_refusal;      /* the explanation that all recipients share, once needed */
};

/* ---- conversion.c ---------------------------------------------------------------------------- */

struct conversion mtcu_begin(const struct mtcu *mtcu, int64_t now_ms, struct arena *arena,
                             struct mtcu_result *out);
int mtcu_end(const struct conversion *c);
/* Records the first error. Returns true if the conversion has had no error so far. */
bool mtcu_ok(struct conversion *c, int error);
void *mtcu_alloc(struct conversion *c, size_t count, size_t size);
/* Moves a buffer into the arena. */
struct slice mtcu_keep(struct conversion *c, struct buf *b);

/* These strings are in the arena, or empty after an error. */
const char *mtcu_text(struct conversion *c, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
const char *mtcu_take_text(struct conversion *c, struct buf *b); /* frees the buffer */
const char *mtcu_name_text(struct conversion *c, const struct or_name *name);
const char *mtcu_identifier_text(struct conversion *c, const struct mts_identifier *id);
const char *mtcu_origin(struct conversion *c, struct slice filing_time, struct slice originator);
const char *mtcu_id(struct conversion *c, const char *label);
const char *mtcu_id_of_hash(struct conversion *c, uint64_t hash);
/* Identifies a message or probe from the AMHS, together with the recipients that we are responsible
 * for. */
uint64_t mtcu_hash_copy(const struct conversion *c);
/* Builds an MTS identifier from the gateway's name and a conversion id. */
struct mts_identifier mtcu_identifier(struct conversion *c, const char *id);
struct slice mtcu_id_within(const struct mts_identifier *identifier);

/* Like amhs_to_letters(), but an address that is too large to process counts as unmapped. */
int mtcu_map_name(const struct conversion *c, const struct or_name *name, struct amhs_mapped *out);
/* These return NULL if the address cannot be mapped. */
const struct amhs_mapped *mtcu_map_letters(struct conversion *c, struct slice letters);
const struct or_name *mtcu_name_of(struct conversion *c, struct slice letters);
const char *mtcu_letters_of(struct conversion *c, const struct or_name *name);

/* Returns the list with the item at its end, and increments *count. */
void *mtcu_append(struct conversion *c, void *items, size_t *count, const void *item, size_t size);
void mtcu_add_case(struct conversion *c, enum mtcu_case_kind kind, const char *address,
                   const char *format, ...) __attribute__((format(printf, 4, 5)));
/* Attaches a suggested reply to the case that was added last. The originator in `frame` defaults to
 * the gateway. */
void mtcu_propose(struct conversion *c, struct aftn_message frame, struct slice addressee);
/* Like mtcu_propose(), but suggests acknowledging a distress message on behalf of `from`, which may
 * be NULL. */
void mtcu_propose_acknowledgement(struct conversion *c, const char *from, struct slice filing_time,
                                  struct slice originator);
void mtcu_add_memo(struct conversion *c, struct mtcu_memo memo);
void mtcu_add_apdu(struct conversion *c, struct slice apdu);
/* Adds a service message to the result. The origin in `frame` defaults to the gateway and the
 * current time. */
void mtcu_add_service(struct conversion *c, struct aftn_message frame, struct slice addressee,
                      const struct aftn_service *service);

/* ---- submit.c -------------------------------------------------------------------------------- */

/* The addressees of an ATS message, as the envelope and the heading need them. */
struct addressees {
    struct mts_submit_recipient *recipients;
    struct ipm_person *people;
    size_t count;
    bool are_extended; /* All of them support the extended service. */
};

struct addressees mtcu_new_addressees(struct conversion *c, size_t capacity);
/* Receipts are requested if c->out->is_distress is set. */
void mtcu_add_addressee(struct conversion *c, struct addressees *to, const struct or_name *name,
                        const char *letters);
/* Writes the content of an ATS message. The caller fills in the subject, the ATS fields and the
 * parts of `message`. Returns the errors of ipm_write(). */
int mtcu_write_ats(struct conversion *c, const struct or_name *from, const struct addressees *to,
                   struct ipm_message message, struct ipm_written *out);
/* Returns the envelope for such a content, without its information types. */
struct mts_submission mtcu_ats_submission(const struct or_name *from, const struct addressees *to,
                                          enum ats_priority priority);

struct submitted {
    struct slice apdu;
    struct slice stored; /* the APDU without its content */
};
/* Encodes a message of content type 22 that has no deferred or latest delivery time. Returns the
 * errors of mts_submit(). */
int mtcu_encode_message(struct mts_submission submission, const struct ipm_source *content,
                        struct arena *arena, struct submitted *out);
/* Completes the envelope with the gateway's identity, encodes the message, and adds it to the
 * result. The error is returned, and not recorded. */
int mtcu_add_message(struct conversion *c, struct mts_submission submission,
                     const struct ipm_source *content, struct submitted *out);

/* ---- from the AFTN --------------------------------------------------------------------------- */

/* Sends a content to the AMHS, and records it so that answers can be matched. The caller fills in
 * the names, the priority, the indicators and the information types. `addressees` is a list of
 * struct subject_recipient. */
void mtcu_submit(struct conversion *c, struct mts_submission submission, struct ipm_source content,
                 struct ber_list addressees);
bool mtcu_is_for_operator_alone(const struct conversion *c);
/* Sends the input to its addressees as an IPM with this text. */
void mtcu_send_ipm(struct conversion *c, struct slice text);
void mtcu_convert_acknowledgement(struct conversion *c);
void mtcu_convert_unknown(struct conversion *c);

/* ---- from the AMHS --------------------------------------------------------------------------- */

/* Each check rejects the recipients that fail it, and returns true if any recipient remains. */
bool mtcu_check_content_type(struct conversion *c);
bool mtcu_check_envelope(struct conversion *c); /* includes the content type */
bool mtcu_check_information_types(struct conversion *c);
bool mtcu_check_body(struct conversion *c, const struct ipm_opened *ipm);
/* losses is a set of enum aftn_loss. */
bool mtcu_check_losses(struct conversion *c, unsigned losses);
/* Returns CHARSET_ASCII for an IA5 text or a general text in ISO 646, CHARSET_8859_1 for a general
 * text in that set, and CHARSET_NONE for any other body part. */
enum charset mtcu_text_set(struct conversion *c, const struct ipm_opened_part *part);

void mtcu_convert_notification(struct conversion *c, const struct ipm_ipn *ipn);
void mtcu_convert_report(struct conversion *c);

/* ---- report.c -------------------------------------------------------------------------------- */

/* Allocates and initialises c->outcomes and c->states. */
void mtcu_take_responsibility(struct conversion *c);
/* Rejects a recipient. If it has already been rejected, the first reason is kept. */
void mtcu_refuse(struct conversion *c, struct mts_outcome *outcome, enum refusal why);
/* Rejects all recipients. Always returns false, so that a check can return its result. */
bool mtcu_refuse_all(struct conversion *c, enum refusal why);
/* Names the diagnostic, or else the reason, for a recipient in a non-delivery report. */
const char *mtcu_why_failed(const struct mts_reported_recipient *r);
/* Sets the action for the journal, and keeps the mention of any rejected recipients. */
void mtcu_note_success(struct conversion *c, const char *action);
/* Sends a single report that covers all outcomes for which a report is required. The error
 * is returned, and not recorded. X4_ELIMIT means that no MTA would accept such a large report. */
int mtcu_report(struct conversion *c, const struct mts_apdu *subject,
                const struct mts_outcome *outcomes, size_t count);

static inline const struct mts_recipient *mtcu_recipient(const struct mts_envelope *envelope,
                                                         size_t index)
{
    return BER_ITEM(envelope->recipients, struct mts_recipient, index);
}

/* ---- loop_guard.c ---------------------------------------------------------------------------- */

/* Returns true, and opens a case for the operator, if the message is in a routing loop. Otherwise
 * records that a message with this origin and text has crossed the gateway. */
bool mtcu_is_looping(struct conversion *c, const struct aftn_message *m, struct slice text);
