/* SPDX-License-Identifier: Apache-2.0 */
/* An AMQP 1.0 message, reduced to the fields that the AMHS/SWIM gateway uses (ICAO EUR Doc 047,
 * 4.4.3 and 4.5.1), and its encoding. This module does no I/O. It does not check whether a message
 * can be converted; aviation/mtcu/swim/ does that. */
#pragma once

#include "base/arena.h"
#include "base/buf.h"
#include "base/error.h"

/* The application properties. swim_property_name() returns their names, such as "amhs_ats_pri". */
enum swim_property {
    SWIM_ORIGINATOR,
    SWIM_RECIPIENTS,
    SWIM_ATS_PRIORITY,
    SWIM_ATS_FILING_TIME,
    SWIM_ATS_OPTIONAL_DATA,
    SWIM_IPM_ID,
    SWIM_SUBJECT,
    SWIM_BODY_PART_TYPE,
    SWIM_CONTENT_ENCODING,
    SWIM_FILE_NAME,
    SWIM_FILE_SIZE,
    SWIM_FILE_MODIFIED,
    SWIM_REGISTERED_IDENTIFIER,
    SWIM_USER_VISIBLE_STRING,
    SWIM_COMPRESSION,
    SWIM_PROPERTY_COUNT,
};
const char *swim_property_name(enum swim_property property);

enum swim_body {
    SWIM_NO_BODY,
    SWIM_TEXT_BODY,      /* one amqp-value section with a string, which may not be valid UTF-8 */
    SWIM_DATA_BODY,      /* one data section */
    SWIM_OTHER_BODY,     /* an amqp-sequence, or an amqp-value of another type */
    SWIM_SEVERAL_BODIES, /* more than one body section */
};

enum { SWIM_DEFAULT_PRIORITY = 4 }; /* AMQP's priority of a message that specifies none */

/* An empty slice means that a field is absent. */
struct swim_message {
    unsigned priority; /* 0 to 255 */
    /* The message-id as text: a string as it is, a number in decimal, a UUID in its usual form, and
     * binary in hexadecimal. */
    struct slice id;
    struct slice to, subject, content_type;
    int64_t creation_ms; /* 0 if absent */
    /* Always text. The decoder writes a number in decimal, and joins a list with commas. If
     * the conversion can replace an invalid value, any other type becomes "(not a string)". */
    struct slice properties[SWIM_PROPERTY_COUNT];
    enum swim_body body_kind;
    struct slice body; /* for SWIM_TEXT_BODY and SWIM_DATA_BODY */
    /* Set by the decoder: the octets of the bare message, which is the part that a broker must not
     * change. Some brokers nevertheless encode its values again. */
    struct slice bare;
    /* Set by the decoder: a hash of the correlation-id, the group fields and the unknown
     * application properties. It does not depend on their order or on the width of their encoding.
     */
    uint64_t other_values;
};

/* The decoder puts at most this much text into the arena. It suffices for a list of as many
 * recipients as X.400 allows. */
enum { SWIM_DECODED_TEXT_MAX = 512 * 1024 };

/* The result points into `octets` and the arena. Returns X4_ENOMEM, or X4_ESYNTAX with a constant
 * explanation in *fault. It is a fault if one of the fields above has an unusable type or occurs
 * twice. After X4_ESYNTAX, *out has the fields that preceded the fault, and `bare` extends to the
 * end of the input. */
int swim_message_decode(struct slice octets, struct arena *arena, struct swim_message *out,
                        const char **fault);
/* Compares the values of two messages, except for those that a broker may set, such as `to`. */
bool swim_message_is_same(const struct swim_message *a, const struct swim_message *b);
/* Appends the message, marked as durable. */
int swim_message_encode(const struct swim_message *message, struct buf *out);

/* Decompresses gzip data into the arena. Returns X4_ESYNTAX, X4_ENOMEM, or X4_ELIMIT as soon as the
 * result exceeds `max` octets. The arena needs room for twice the result. */
int swim_gunzip(struct slice compressed, size_t max, struct arena *arena, struct slice *out);
