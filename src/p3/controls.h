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
