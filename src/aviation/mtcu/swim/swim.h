/* SPDX-License-Identifier: Apache-2.0 */
/* Converts between AMHS and SWIM, as ICAO EUR Doc 047 (version 3.0) specifies. "S4.4.2" in this
 * module is a clause of that document. The checks of envelopes and addresses, and the reports, are
 * shared with the AFTN conversion in the parent directory.
 *
 * The input is one AMQP message or one P1 APDU, and all resulting actions are returned as data. The
 * module has no I/O, clock or state. The caller first sends the copies to the broker, and then the
 * APDUs to the MTA, because a delivery report implies that the broker has accepted every copy. */
#pragma once

#include "aviation/mtcu/mtcu.h"
#include "aviation/swim/message.h"

/* Which ATS message service is used towards the AMHS (S3.3.3). The order is that of the values of
 * the attribute service-level. */
enum mtcu_swim_level {
    MTCU_SWIM_CONTENT_BASED,    /* extended for files, and basic for text */
    MTCU_SWIM_BASIC,            /* Files are refused. */
    MTCU_SWIM_EXTENDED,         /* always extended */
    MTCU_SWIM_RECIPIENTS_BASED, /* extended if is_extended() is true for all recipients */
};

/* A message that the gateway has sent to the AMHS, and to which a report or notification refers. */
struct mtcu_swim_subject {
    const char *priority;   /* "SS" */
    const char *message_id; /* of the AMQP message */
};

struct mtcu_swim {
    /* Only own, tables, label_limit, is_extended and ctx are used. The callbacks below also get
     * common.ctx. */
    struct mtcu common;
    const char *name;               /* the gateway's name, for notices */
    const char *control_position;   /* the O/R address of the mailbox for notices */
    const char *default_originator; /* an AFTN address */
    const char *own_id_prefix;      /* how the message-ids of this gateway begin */
    enum mtcu_swim_level level;
    size_t max_size; /* of a text or a file, in octets */
    size_t max_recipients;

    /* Returns the AMQP address for messages to this AFTN address, or NULL if there is none. */
    const char *(*target_of)(void *ctx, const char *letters);
    /* Finds a message by the mts_id or the ipm_id that mtcu_swim_to_amhs() returned for it. The
     * other identifier is NULL. Returns X4_ENOTFOUND if there is no such message. */
    int (*find_subject)(void *ctx, const char *mts_id, const char *ipm_id, struct arena *arena,
                        struct mtcu_swim_subject *out);
};

/* The AMQP message for the recipients that share a target. The caller sets message.id. */
struct mtcu_swim_copy {
    const char *target;
    struct swim_message message;
    const size_t *recipients; /* positions in the envelope's list of recipients */
    size_t recipient_count;
};

struct mtcu_swim_result {
    struct mtcu_swim_copy *copies;
    /* Complete APDUs, in this order: the converted message, a report, and the notice. */
    struct slice *apdus;
    size_t copy_count, apdu_count;
    /* What the control position must know about the input, as whole sentences, or NULL. A result
     * has at most one notice, and its APDU is the last one. */
    const char *notice;

    /* For the traffic log (S4.3.1). Strings that do not apply are empty. */
    const char *action;     /* "converted", "refused 1/15 (...)", "refused (...)", "receipt" */
    const char *priority;   /* "FF" */
    const char *originator; /* an AFTN address, or an O/R address that cannot be mapped */
    /* The recipients of the input, or those that a report is about, separated by commas. After
     * max_recipients of them, the list ends with "...". */
    const char *recipients;
    const char *subject_id; /* the AMQP message-id of the subject of a report or notification */
    const char *mts_id;     /* of the input, the converted message, or a report's subject */
    const char *ipm_id;     /* the local part of this-IPM, or of a notification's subject */
    bool is_refused;        /* At least one recipient was rejected. */
};

/* What earlier attempts have settled for a recipient. These values are stored. */
enum mtcu_swim_outcome {
    MTCU_SWIM_OPEN,
    MTCU_SWIM_PASSED,    /* The broker has the message. No check may reject this recipient. */
    MTCU_SWIM_TOO_LARGE, /* The message exceeds the broker's limit, which is reported as 1/7. */
    MTCU_SWIM_EXPIRED,   /* The gateway has given up on the target, which is reported as 1/5. */
    MTCU_SWIM_REJECTED,  /* The broker considers the message invalid, which is reported as 1/11. */
    MTCU_SWIM_LOOPING,   /* The message keeps coming back from SWIM, which is reported as 1/3. */
};

struct mtcu_amhs_input {
    /* A message, report or probe. A message without content is refused as too long. A report
     * should have its returned content, if it has any. */
    const struct mts_apdu *apdu;
    /* The octets to attach to a notice. If the APDU has no content, apdu->raw is attached instead,
     * because a content that has not been searched for security labels must not be disclosed. */
    struct slice original;
    /* One for each recipient in the envelope, or NULL if all are open. Only open recipients get
     * copies. */
    const enum mtcu_swim_outcome *outcomes;
    struct mtcu_arrival arrival; /* Only time_ms is used. */
    /* The open recipients stay queued in the MTA. The result then has no copies and no report, but
     * only a notice about the recipients that have passed. */
    bool is_deferred;
};

struct mtcu_swim_input {
    const struct swim_message *message; /* as far as it could be decoded */
    /* Why the message must be refused without conversion, as a clause, or NULL. */
    const char *fault;
    struct slice original; /* the octets to attach to a notice */
    const char *source;    /* the AMQP address from which the message was received */
    struct mtcu_arrival arrival;
    /* The whole size if `original` is only the beginning, or else 0. Such a message is refused as
     * too large. */
    uint64_t original_size;
};

/* These functions allocate the result in the arena, and the result points into the input. Input
 * that cannot be converted produces a report or a notice, never an error. All errors are temporary:
 * X4_ENOMEM, X4_ECONFIG for an invalid control position, and those of find_subject().
 *
 * An arena of mtcu_swim_memory() octets should be large enough for any input. If the arena fills up
 * nevertheless, its limit is raised by that amount, and the input is refused. */
int mtcu_amhs_to_swim(const struct mtcu_swim *gateway, const struct mtcu_amhs_input *input,
                      struct arena *arena, struct mtcu_swim_result *out);
int mtcu_swim_to_amhs(const struct mtcu_swim *gateway, const struct mtcu_swim_input *input,
                      struct arena *arena, struct mtcu_swim_result *out);
size_t mtcu_swim_memory(const struct mtcu_swim *gateway);
