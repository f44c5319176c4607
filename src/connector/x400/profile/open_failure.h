/* SPDX-License-Identifier: Apache-2.0 */
/* The causes for which an association cannot be opened. The functions find the cause in a refusal,
 * an abort or a TLS error, and describe it for the API with the attributes that an operator should
 * check. */
#pragma once

#include "connector/x400/profile/profile.h"
#include "tls/certificate.h"

enum x400_cause {
    X400_CAUSE_LOCAL,
    X400_CAUSE_NO_ADDRESS,
    X400_CAUSE_TCP,
    X400_CAUSE_TLS,
    X400_CAUSE_TLS_VERSION,
    X400_CAUSE_TLS_OWN,
    X400_CAUSE_TLS_NAME,
    X400_CAUSE_TLS_PIN,
    X400_CAUSE_TLS_CHAIN,
    X400_CAUSE_TLS_UNFIT,
    X400_CAUSE_TLS_LIST,
    X400_CAUSE_TLS_WANTED,
    X400_CAUSE_TLS_CREDENTIALS,
    X400_CAUSE_NO_ANSWER,
    X400_CAUSE_HANGS_UP,
    X400_CAUSE_TRANSPORT,
    X400_CAUSE_SESSION,
    X400_CAUSE_PRESENTATION,
    X400_CAUSE_ACSE,
    X400_CAUSE_RTSE,
    X400_CAUSE_BUSY,
    X400_CAUSE_CREDENTIALS,
    X400_CAUSE_DIALOGUE,
    X400_CAUSE_BIND,
    X400_CAUSE_RESULT,
    X400_CAUSE_THEIR_NAME,
    X400_CAUSE_THEIR_PASSWORD,
    X400_CAUSE_AUTHENTICATION,
    X400_CAUSE_STRONG_OWN,
    X400_CAUSE_STRONG_SIZE,
    X400_CAUSE_STRONG_CREDENTIALS,
    X400_CAUSE_STRONG_TOKEN,
    X400_CAUSE_STRONG_BARE,
    X400_CAUSE_STRONG_RECIPIENT,
    X400_CAUSE_STRONG_TIME,
    X400_CAUSE_STRONG_SESSION,
};

enum { X400_FIX_TEXT = 384 };

/* The partner may not know our source address. */
struct x400_source_mismatch {
    char used[IO_ADDR_TEXT];
    char expected[IO_ADDR_TEXT]; /* empty, like `fix`, if no better address is known */
    /* `expected` is our public address. Otherwise it is the address that the partner last
     * accepted. */
    bool is_public_expected;
    char fix[X400_FIX_TEXT]; /* what the operator should do */
};

struct x400_failure {
    enum x400_cause cause;
    const char *text;
    bool permanent;       /* the failure will persist until someone intervenes */
    bool is_tls_mismatch; /* The peer's answer shows that the TLS settings do not match. */
    const char *layer;    /* the reporting protocol layer; NULL selects the cause's default */
    const char *got;      /* X400_CAUSE_THEIR_NAME: the name that the peer sent */
    const struct x400_source_mismatch *mismatch; /* NULL unless the source address is suspect */
};

struct x400_failure x400_failure(enum x400_cause cause, const char *text);
struct x400_failure x400_failure_of_refusal(const struct stack_refusal *refusal, bool with_tls);
/* The result points to the text in verdict, without copying it. */
struct x400_failure x400_failure_of_tls(const struct tls_verdict *verdict);
struct x400_failure x400_failure_of_abort(const struct stack_abort *abort);
/* Refines the cause of a failure if the connection had no TLS and the peer sent no data. */
struct x400_failure x400_failure_unanswered(struct x400_failure failure);
const char *x400_layer_name(enum stack_layer layer);
const char *x400_failure_layer(const struct x400_failure *failure);
/* Builds a value of the API type OpenRefusal. */
json_t *x400_failure_json(const struct x400_failure *failure, const struct x400_profile *profile);
