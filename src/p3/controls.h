/* SPDX-License-Identifier: Apache-2.0 */
/* Controls and registration of 1988 (X.411 8.2.1.4, 8.3.1.3, 8.4.1.1), by which a user agent says
 * what it takes for now, and what it takes at all. */
#pragma once

#include "mts/envelope.h"

/* Operations, bit numbers */
enum p3_operation_bit { P3_PROBES_OR_REPORTS = 0, P3_MESSAGES = 1 };
/* WaitingMessages, bit numbers */
enum p3_waiting_bit { P3_LONG_CONTENT = 0, P3_LOW_PRIORITY = 1, P3_OTHER_SECURITY_LABELS = 2 };

/* Each member names what is permitted. All zero permits everything. */
struct p3_controls {
    struct slice raw;
    bool restricts;             /* false: all earlier controls are lifted */
    struct ber_bits operations; /* bits: enum p3_operation_bit */
    struct ber_optint maximum_length;
    struct ber_optint lowest_priority;
    struct ber_list content_types; /* of struct mts_content_type */
    struct mts_eits *eits;
    struct ber_list security_context; /* of struct mts_security_label */
};
extern const struct ber_type ber_type_controls;

/* The result of a control: what is held back because of it. */
struct p3_waiting {
    struct slice raw;
    struct ber_bits operations;    /* bits: enum p3_operation_bit */
    struct ber_bits messages;      /* bits: enum p3_waiting_bit */
    struct ber_list content_types; /* of struct mts_content_type */
    struct mts_eits *eits;
};
extern const struct ber_type ber_type_waiting;

struct p3_label_and_redirection {
    struct slice raw;
    struct mts_security_label *label;
    struct or_name *alternate_recipient;
};

struct p3_register {
    struct slice raw;
    struct or_name *user_name;
    struct slice user_address; /* TLV */
    struct mts_eits *eits;
    struct ber_optint maximum_length;
    struct p3_controls *default_controls;
    struct ber_list content_types;           /* of struct mts_content_type */
    struct ber_list labels_and_redirections; /* of struct p3_label_and_redirection */
};
extern const struct ber_type ber_type_register_88;

/* ---- at the MTA ------------------------------------------------------------------------------ */

/* Are there critical extensions under this tag of a bind, control or register? We know none. */
bool p3_has_critical(struct slice argument, uint32_t tag);
/* These apply the argument of an operation to what is in force, which then borrows from it. A
 * member that is absent stays as it was. The second may fail with X4_ENOMEM. */
void p3_controls_update(struct p3_controls *in_force, const struct p3_controls *given);
int p3_register_update(struct p3_register *in_force, const struct p3_register *given,
                       struct arena *arena);
/* What a registration permits at most, whatever the controls are. */
struct p3_controls p3_registered_limits(const struct p3_register *registration);
/* Do the controls name something as permitted that the limits exclude? */
bool p3_controls_exceed(const struct p3_controls *controls, const struct p3_controls *limits);
/* Appends "only reports", "messages and reports, at most 1000 octets" and the like. */
void p3_controls_print(const struct p3_controls *controls, struct buf *out);

enum { P3_HELD_TYPES_OCTETS = 256 };

/* Collects why objects are held back. All zero: none is. */
struct p3_held {
    uint8_t operations, messages; /* as the first octets of the bit strings of Waiting */
    uint32_t built_in_eits;       /* bit n is 1 << n */
    /* The TLVs of different types, as many as fit. */
    struct p3_held_types {
        uint8_t octets[P3_HELD_TYPES_OCTETS];
        size_t len;
    } content_types, extended_eits;
};

/* May this message or report be delivered? If not, the reasons are added to *held. */
bool p3_controls_permit(const struct p3_controls *controls, const struct mts_apdu *object,
                        uint64_t content_len, struct p3_held *held);
/* Appends the result of delivery-control. Errors: those of ber_encode(). */
int p3_put_waiting(const struct p3_held *held, struct arena *arena, struct buf *out);
