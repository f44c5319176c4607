/* SPDX-License-Identifier: Apache-2.0 */
/* Builds and compares the identifiers of session connections and activities, and defines the
 * checkpoints, by which RTSE recovers a lost association and resumes an interrupted transfer. The
 * structs contain no pointers, because they outlive the association. */
#pragma once

#include "base/limits.h"
#include "base/slice.h"

/* A parameter of the session layer, as it is on the wire. RTSE puts a BER value into it. */
struct rt_reference {
    uint8_t octets[LIMIT_SESSION_REF];
    uint8_t len;
    bool present;
};

/* The session connection identifier. called is what the responder has answered. */
struct rt_connection {
    struct rt_reference calling, called, common, additional;
};

/* A checkpoint of an activity. */
struct rt_point {
    struct rt_connection connection;
    struct rt_reference activity;
    uint32_t serial;
};

enum { RT_CONNECTION_KEY = 3 * (1 + LIMIT_SESSION_REF) };

/* Copies received octets. The result is absent if they are absent or too long. */
struct rt_reference rt_reference_of(struct slice octets);
/* Encodes the text as a BER string with this universal tag. A text that is too long is cut. */
struct rt_reference rt_reference_make(uint32_t tag, struct slice text);
struct slice rt_reference_octets(const struct rt_reference *r);
/* Returns the text without its BER tag and length, because peers mix T61String and OCTET STRING, or
 * send the bare text. */
struct slice rt_reference_text(const struct rt_reference *r);
/* Makes a key that is the same for all encodings of one identifier. The key is empty if the calling
 * or the common reference is missing. */
struct slice rt_connection_key(const struct rt_connection *c, uint8_t space[RT_CONNECTION_KEY]);
bool rt_connection_equal(const struct rt_connection *a, const struct rt_connection *b);
