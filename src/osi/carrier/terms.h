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
