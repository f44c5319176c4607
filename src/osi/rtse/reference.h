/* SPDX-License-Identifier: Apache-2.0 */
/* The names by which a lost association is recovered and an interrupted activity resumed. They are
 * plain values, because they outlive the association. */
#pragma once

#include "base/limits.h"
#include "base/slice.h"

/* A parameter of the session as it is on the wire: for RTSE, a BER item. */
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

/* Absent if octets are absent or too long. */
struct rt_reference rt_reference_of(struct slice octets);
/* A string with this universal tag; a long text is cut. */
struct rt_reference rt_reference_make(uint32_t tag, struct slice text);
struct slice rt_reference_octets(const struct rt_reference *r);
/* Without tag and length, since peers mix T61String and OCTET STRING, or send the bare text. */
struct slice rt_reference_text(const struct rt_reference *r);
/* Octets that are equal for all spellings of one identifier. Empty: it is incomplete. */
struct slice rt_connection_key(const struct rt_connection *c, uint8_t space[RT_CONNECTION_KEY]);
bool rt_connection_equal(const struct rt_connection *a, const struct rt_connection *b);
