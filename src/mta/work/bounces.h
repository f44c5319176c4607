/* SPDX-License-Identifier: Apache-2.0 */
/* Passes bounces to the management, which alerts if most mail of a partner or mailbox bounces.
 * report/bounce_attribution.c describes each bounce, and the decision holds it until its commit. */
#pragma once

#include "mta/core/core.h"

struct mta_queue;

/* What has happened to some recipients of one message. */
struct mta_bounce {
    struct mta_bounce *next;
    struct mta_queue *from; /* the partner that sent the message, or NULL */
    struct mta_queue *to;   /* the partner that it was for, or NULL */
    const char *mailbox;    /* the DN of the mailbox that it was for, or NULL */
    int64_t recipients;     /* 0: this is no bounce, but a delivery to the mailbox */
    uint64_t message;       /* a hash of its MTS identifier */
    bool is_remote;         /* Another MTA has bounced it, and sent us the report. */
    int64_t reason, diagnostic;
    const char *detail;  /* the supplementary information; may be NULL */
    const char *address; /* of the first of these recipients */
};

struct mta_bounce_observer {
    void (*note)(void *ctx, const struct mta_bounce *bounce);
    /* Whether note() also wants the deliveries to this mailbox. It is NULL while no mailbox has had
     * a recent bounce, so that ordinary deliveries need no lookup. */
    bool (*follows)(void *ctx, const char *mailbox);
    void *ctx;
};

/* Replaces the observer. One that is all zeros removes it. */
void mta_observe_bounces(struct mta *mta, struct mta_bounce_observer observer);
