/* SPDX-License-Identifier: Apache-2.0 */
/* One side of an association for remote operations under test, with the tables of P3 and P7. Its
 * events are noted as text, and its peer is another side or octets written in hexadecimal. */
#pragma once

#include "base/error.h"
#include "hex.h"
#include "ms/operations.h"
#include "osi/rose/rose.h"
#include "p3/p3.h"

#include <setjmp.h>

#include <cmocka.h>

enum { BIND_MS = 60000, PDU_MS = 120000, ANSWER_MS = 300000 };
/* The presentation contexts that our initiator proposes. */
enum { CONTEXT_BIND = 3, CONTEXT_MSSE = 5, CONTEXT_MDSE = 7, CONTEXT_MASE = 9 };

struct side {
    struct rose *r;
    int64_t now;
    struct buf told;                    /* the events, each with a ";" behind it */
    struct buf value;                   /* the last one that has come, whole or in pieces */
    struct rose_invocation *invocation; /* the peer's last */
    struct rose_end end;
};

/* The parameters are completed with the timeouts, and with P3 and P7 if they have no context. */
void side_init(struct side *s, struct rose_params params);
void side_free(struct side *s);
/* Notes one event, or all. False: there was none. */
bool side_step(struct side *s);
void side_run(struct side *s);
void side_wait(struct side *s, int64_t ms);
/* Runs, and compares the events since the last comparison. */
void side_told(struct side *s, const char *expected);

void side_input(struct side *s, struct slice octets);
void side_tsdu(struct side *s, struct slice tsdu);
/* A P-DATA with a short PDU comes from the peer. */
void side_pdu(struct side *s, unsigned context, const char *pdu);
/* The output must be exactly such a P-DATA, or empty if pdu is NULL. It is taken off. */
void side_sent(struct side *s, unsigned context, const char *pdu);
void side_drop_output(struct side *s);

/* Moves octets between two sides until they are quiet. */
void sides_talk(struct side *a, struct side *b);
/* Makes two sides that are bound with each other. */
void sides_bind(struct side *user, struct side *mta, const struct rose_context *context);
/* The responder of such a pair for P3, alone. */
void side_bound(struct side *mta);
