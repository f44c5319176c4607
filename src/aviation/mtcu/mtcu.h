/* SPDX-License-Identifier: Apache-2.0 */
/* The message transfer and control unit (MTCU) of ICAO Doc 9880 Part IIB, which converts between
 * AFTN and AMHS. "D4.4.2" in this module is a clause of that document's first edition.
 *
 * The input is one AFTN message or one P1 APDU, and all resulting actions are returned as data. The
 * module has no I/O, clock or state, so the same input produces the same octets after a crash, and
 * any thread may convert. The caller processes a result in this order, and may safely repeat all
 * steps:
 *
 *   1. Store the correlation records (memos), because an answer can arrive immediately.
 *   2. Pass the AFTN messages to the channel.
 *   3. Send the APDUs. A delivery report implies that the channel has accepted every message.
 *   4. Open the cases for the control position.
 *
 * Begin reading with to_amhs.c and to_aftn.c. */
#pragma once

#include "aviation/aftn/text.h"
#include "mts/envelope.h"

struct amhs_tables;

/* A correlation record: data that a later conversion needs to match a receipt or report to its
 * subject, or to detect a loop. It replaces any record with the same key and id. If records are
 * lost, receipts and reports cannot be converted, but no message is lost. */
struct mtcu_memo {
    const char *key, *id;
    struct slice data;
    int64_t expires_ms; /* The record may be deleted after this time. */
};

enum { MTCU_RECALL_MAX = 32 };

struct mtcu {
    struct mts_identity own;  /* the domain, and the gateway's MTA name */
    const char *aftn_address; /* the gateway's own AFTN address */
    const struct amhs_tables *tables;

    /* The parameters that are agreed for the channel. */
    const char *centre;           /* the service address of the remote station */
    bool splits;                  /* Split an overlong text into parts instead of rejecting it. */
    struct aftn_text_rules rules; /* rules.text_max must not be 0. */

    int label_limit;         /* the setting drop-labels-up-to; see mts_may_drop() */
    bool cuts_optional_data; /* Truncate overlong optional data instead of rejecting the message. */
    /* Strip the accents from an ISO 8859-1 text instead of rejecting it. */
    bool converts_latin1;
    /* Returns true if an addressee supports the extended ATS service. If the callback is NULL, the
     * gateway only generates the basic service. It always accepts both. */
    bool (*is_extended)(void *ctx, const char *addressee);
    /* Reads the data of all correlation records with this key into the arena, latest expiry first.
     * Returns their number or an error. */
    int (*recall)(void *ctx, const char *key, struct arena *arena,
                  struct slice data[MTCU_RECALL_MAX]);
    void *ctx;
    /* The name of an unreachable gateway whose records are missing from recall()'s results, or
     * NULL. */
    const char *silent_sibling;
};

enum mtcu_case_kind {
    /* An AFTN message was not relayed, because its originator cannot be mapped. */
    MTCU_UNKNOWN_ORIGINATOR,
    MTCU_UNKNOWN_ADDRESSEE,
    MTCU_ASYMMETRIC_MAPPING,
    MTCU_DISTRESS, /* A distress (SS) message is being sent to the AFTN. */
    /* A distress message requests no receipt, is not urgent, or has failed. */
    MTCU_IRREGULAR_DISTRESS,
    MTCU_OPTIONAL_DATA, /* Optional heading data was truncated or changed. */
    /* An acknowledgement or an "unknown addressee" message could only be relayed as plain text. */
    MTCU_UNMATCHED_SERVICE,
    /* A receipt refers to a message that this gateway did not convert. */
    MTCU_MISROUTED,
    /* A non-delivery report refers to a message of which no gateway has a record. */
    MTCU_UNMATCHED_FAILURE,
    MTCU_NOTIFICATION,  /* An X.400 notification has no AFTN equivalent. */
    MTCU_NOT_DELIVERED, /* Delivery failed, and the AFTN originator has not been notified. */
    MTCU_LOOP,
    MTCU_SIBLING_SILENT, /* The subject may be known to another gateway, which is unreachable. */
    MTCU_FOR_OPERATOR,   /* A message is addressed to the gateway itself. */
};

#define MTCU_SOME_TIME "DDHHMM"

/* A problem with the input that an operator must review. The caller stores the input with it. */
struct mtcu_case {
    enum mtcu_case_kind kind;
    const char *name;    /* the name of the kind, such as "unknown-originator" */
    const char *text;    /* whole sentences: what is wrong, and what was done */
    const char *address; /* the AFTN address concerned, or NULL */
    /* The case concerns a distress message, or a failure that nobody else has been notified of. */
    bool is_alarm;
    /* A suggested AFTN reply that the operator can send, or NULL. MTCU_SOME_TIME is a placeholder
     * for an unknown filing time in its text. */
    const struct aftn_message *answer;
};

struct mtcu_result {
    struct mtcu_memo *memos;
    struct aftn_message *messages; /* without headings, which the channel adds */
    struct slice *apdus;           /* complete APDUs, including their contents */
    struct mtcu_case *cases;
    size_t memo_count, message_count, apdu_count, case_count;

    /* For the journal (D4.3.1). Strings that do not apply are empty. */
    const char *action;   /* "converted", "split into 3", "refused 1/15 (...)", "receipt" */
    const char *priority; /* "FF" */
    const char *origin;   /* the AFTN message's filing time and originator: "181030 AAAAMHAA" */
    const char *mts_id;   /* the APDU's identifier, formatted by mts_identifier_print() */
    const char *ipm_id;   /* the local part of this-IPM, or of a notification's subject */
    const char *subject_origin, *subject_mts_id; /* identify the message that the input answers */
    bool is_refused;                             /* At least one recipient was rejected. */
    /* The message has priority SS and is not an acknowledgement. */
    bool is_distress;
    /* The message acknowledges the distress message with subject_origin. */
    bool is_acknowledgement;
    const char *acknowledged_for; /* the addressee that acknowledges, or NULL if unknown */

    /* The key of a subject that was not found, or NULL. The caller may discard this result, fetch
     * the correlation records from the site's other gateways, and convert again. */
    const char *missed_key;
};

/* When and how the input reached the gateway. These values must be the same if the conversion is
 * repeated. */
struct mtcu_arrival {
    int64_t time_ms;
    /* For AFTN input: a label such as the transmission identification, of up to 12 letters, digits
     * and hyphens. It becomes part of identifiers, so it must be unique within each second. */
    const char *label;
    /* If a service message names its subject by our transmission identification, this is the origin
     * that the journal has for it. Otherwise it is NULL. */
    const char *subject_origin;
};

/* These functions allocate the result in the arena, and the result points into the input. Input
 * that cannot be converted produces a report or a case, never an error. The only errors are
 * X4_ENOMEM, X4_ELIMIT and those of recall(). */

/* Converts an ordinary message, an acknowledgement or "SVC ADS ... UNKNOWN". */
int mtcu_to_amhs(const struct mtcu *mtcu, const struct aftn_message *message,
                 struct mtcu_arrival arrival, struct arena *arena, struct mtcu_result *out);
/* Converts a message, report or probe. The caller puts the content into apdu->message.content, or
 * leaves it absent to have the message refused as too long. */
int mtcu_to_aftn(const struct mtcu *mtcu, const struct mts_apdu *apdu, struct mtcu_arrival arrival,
                 struct arena *arena, struct mtcu_result *out);

struct mtcu_rejection {
    int64_t arrival_ms;
    struct slice origin;
    struct slice taken; /* the addressees for whom all parts were accepted, separated by blanks */
};
/* Builds the APDUs that replace those from mtcu_to_aftn() when the channel has failed to send one
 * of the resulting messages. The content is not needed. The result's memos record which recipients
 * have been reported, so they must be stored together with the APDUs. */
int mtcu_report_rejection(const struct mtcu *mtcu, const struct mts_apdu *apdu,
                          struct mtcu_rejection rejection, struct arena *arena,
                          struct mtcu_result *out);
