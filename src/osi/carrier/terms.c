/* SPDX-License-Identifier: Apache-2.0 */
/* The names of the layers, and the reasons of their refusals in words for the operator. */
#include "osi/carrier/terms.h"

#include "osi/acse/acse.h"
#include "osi/presentation/ppdu.h"
#include "osi/session/session.h"

#include <stdio.h>

static const struct stack_reason session_refusals[] = {
    {0, "no reason given"},
    {S_REFUSED_CONGESTION, "temporary congestion"},
    {S_REFUSED_BY_USER, "rejected by the session user"},
    {S_REFUSED_SSEL_UNKNOWN, "unknown session selector"},
    {S_REFUSED_NOT_ATTACHED, "no application is attached to the session selector"},
    {S_REFUSED_SPM_CONGESTION, "the session layer is congested"},
    {S_REFUSED_VERSION, "the session protocol version is not supported"},
    {S_REFUSED_PROVIDER, "rejected by the session provider, no reason given"},
    {S_REFUSED_IMPLEMENTATION, "an implementation restriction"},
    {-1, NULL},
};

static const struct stack_reason presentation_refusals[] = {
    {P_REFUSED_NOT_SPECIFIED, "no reason given"},
    {P_REFUSED_CONGESTION, "temporary congestion"},
    {P_REFUSED_LOCAL_LIMIT, "a local limit is exceeded"},
    {P_REFUSED_ADDRESS_UNKNOWN, "unknown presentation selector"},
    {P_REFUSED_VERSION, "the presentation protocol version is not supported"},
    {P_REFUSED_DEFAULT_CONTEXT, "the default context is not supported"},
    {P_REFUSED_DATA_NOT_READABLE, "the peer cannot decode our connect data"},
    {P_REFUSED_NO_PSAP, "no presentation user is attached"},
    {-1, NULL},
};

static const struct stack_reason acse_refusals[] = {
    {ACSE_DIAGNOSTIC_NULL, "no reason given"},
    {ACSE_NO_REASON_GIVEN, "no reason given"},
    {ACSE_CONTEXT_NAME_NOT_SUPPORTED, "the proposed application context is not supported"},
    {3, "the calling AP title is not recognized"},
    {4, "the calling AP invocation identifier is not recognized"},
    {5, "the calling AE qualifier is not recognized"},
    {6, "the calling AE invocation identifier is not recognized"},
    {7, "the called AP title is not recognized"},
    {8, "the called AP invocation identifier is not recognized"},
    {9, "the called AE qualifier is not recognized"},
    {10, "the called AE invocation identifier is not recognized"},
    {11, "the authentication mechanism is not recognized"},
    {12, "an authentication mechanism is required"},
    {13, "authentication failed"},
    {14, "authentication is required"},
    {ACSE_NO_COMMON_VERSION, "there is no common ACSE version"},
    {-1, NULL},
};

static const struct stack_reason presentation_aborts[] = {
    {P_ABORT_NOT_SPECIFIED, "no reason given"},
    {P_ABORT_UNRECOGNIZED_PPDU, "unrecognized PDU"},
    {P_ABORT_UNEXPECTED_PPDU, "unexpected PDU"},
    {P_ABORT_UNEXPECTED_SESSION_PRIMITIVE, "unexpected session primitive"},
    {P_ABORT_UNRECOGNIZED_PARAMETER, "unrecognized parameter"},
    {P_ABORT_UNEXPECTED_PARAMETER, "unexpected parameter"},
    {P_ABORT_INVALID_PARAMETER, "invalid parameter value"},
    {-1, NULL},
};

/* ABRT-diagnostic of X.227 */
static const struct stack_reason acse_aborts[] = {
    {1, "no reason given"},
    {2, "protocol error"},
    {3, "the authentication mechanism is not recognized"},
    {4, "an authentication mechanism is required"},
    {5, "authentication failed"},
    {6, "authentication is required"},
    {-1, NULL},
};

const char *stack_layer_name(enum stack_layer layer)
{
    static const char *const names[] = {
        [STACK_LAYER_TRANSPORT] = "transport",
        [STACK_LAYER_SESSION] = "session",
        [STACK_LAYER_PRESENTATION] = "presentation",
        [STACK_LAYER_ACSE] = "ACSE",
        [STACK_LAYER_RTSE] = "RTSE",
        [STACK_LAYER_MTA] = "MTA",
        [STACK_LAYER_LOCAL] = "this side",
    };

    return names[layer];
}

const char *stack_layer_lead(enum stack_layer layer)
{
    static const char *const lead[] = {
        [STACK_LAYER_TRANSPORT] = "the transport connection ended: ",
        [STACK_LAYER_SESSION] = "the session ended: ",
        [STACK_LAYER_LOCAL] = NULL,
    };

    return lead[layer] ? lead[layer] : "";
}

const char *stack_reason_text(const struct stack_reason *table, int code)
{
    for (; table->text; table++) {
        if (table->code == code)
            return table->text;
    }
    return "unknown reason";
}

static struct stack_phrase describe(const struct stack_reason *table, int code)
{
    struct stack_phrase phrase = {"no reason given"};

    if (code < 0 || !table)
        return phrase;
    while (table->text && table->code != code)
        table++;
    if (table->text)
        snprintf(phrase.text, sizeof(phrase.text), "%s", table->text);
    else
        snprintf(phrase.text, sizeof(phrase.text), "unknown reason (%d)", code);
    return phrase;
}

struct stack_phrase stack_abort_text(enum stack_layer layer, int code)
{
    if (layer == STACK_LAYER_PRESENTATION)
        return describe(presentation_aborts, code);
    return describe(layer == STACK_LAYER_ACSE ? acse_aborts : NULL, code);
}

struct stack_phrase stack_refusal_text(enum stack_layer layer, int code)
{
    static const struct stack_reason *const tables[] = {
        [STACK_LAYER_SESSION] = session_refusals,
        [STACK_LAYER_PRESENTATION] = presentation_refusals,
        [STACK_LAYER_ACSE] = acse_refusals,
        [STACK_LAYER_LOCAL] = NULL,
    };

    return describe(tables[layer], code);
}
