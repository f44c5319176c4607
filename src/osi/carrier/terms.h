/* SPDX-License-Identifier: Apache-2.0 */
/* Definitions of selectors, layers and reason codes that are shared by RTSE associations
 * (osi/stack) and ROSE associations (osi/rose). */
#pragma once

#include "base/slice.h"

/* High-water mark: an association requests no more data while this many octets of output are
 * pending. */
enum { STACK_OUTPUT_HIGH = 256 * 1024 };

/* The OSI selectors of either side. An absent selector was not sent, or matches any value. */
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

/* Returns a name such as "session", "RTSE", "MTA" or "this side". */
const char *stack_layer_name(enum stack_layer layer);
/* Returns the prefix that turns a transport or session error text into a sentence, or "" for other
 * layers. */
const char *stack_layer_lead(enum stack_layer layer);

/* Maps a peer's reason code to a description. A table ends with a NULL text. */
struct stack_reason {
    int code;
    const char *text;
};

const char *stack_reason_text(const struct stack_reason *table, int code);

struct stack_phrase {
    char text[80];
};

/* Describes a refusal by the peer's session, presentation or ACSE layer. code is -1 if the peer
 * sent no reason. */
struct stack_phrase stack_refusal_text(enum stack_layer layer, int code);
/* The same for an abort by its presentation or ACSE layer. */
struct stack_phrase stack_abort_text(enum stack_layer layer, int code);

/* Returns true if the called S- or P-selector matches ours. An omitted selector always matches. */
static inline bool stack_selector_matches(struct slice own, struct slice called)
{
    return !slice_present(own) || called.len == 0 || slice_eq(own, called);
}
