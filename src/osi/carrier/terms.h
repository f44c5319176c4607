/* SPDX-License-Identifier: Apache-2.0 */
/* The terms in which both kinds of association, those with RTSE (osi/stack) and those with ROSE
 * (osi/rose), speak to their users about addresses and layers. */
#pragma once

#include "base/slice.h"

/* An association asks for no more data to send while so many octets of output wait for TCP. */
enum { STACK_OUTPUT_HIGH = 256 * 1024 };

/* The peer's selectors or ours. An absent one was not sent, or stands for any. */
struct stack_selectors {
    struct slice tsel, ssel, psel;
};

/* The layer that has refused or aborted an association. */
enum stack_layer {
    STACK_LAYER_TRANSPORT,
    STACK_LAYER_SESSION,
    STACK_LAYER_PRESENTATION,
    STACK_LAYER_ACSE,
    STACK_LAYER_RTSE,
    STACK_LAYER_MTA, /* a bind error, or the refuseReason of an RTORJ */
    STACK_LAYER_LOCAL,
};

/* "session", "RTSE", "MTA", "this side". */
const char *stack_layer_name(enum stack_layer layer);
/* What goes before a text of the transport or the session to make a sentence of it, else "". */
const char *stack_layer_lead(enum stack_layer layer);

/* A code that a peer gives as a reason, in words. A table of these ends with a NULL text. */
struct stack_reason {
    int code;
    const char *text;
};

const char *stack_reason_text(const struct stack_reason *table, int code);
/* Why the peer's session, presentation or ACSE has refused. The code is -1 if it gave none. */
const char *stack_refusal_text(enum stack_layer layer, int code);

/* Does a caller reach us with this S- or P-selector? It may also name none. */
static inline bool stack_selector_matches(struct slice own, struct slice called)
{
    return !slice_present(own) || called.len == 0 || slice_eq(own, called);
}
