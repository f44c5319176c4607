/* SPDX-License-Identifier: Apache-2.0 */
/* Passes bounces to management/, which raises an alert if most mail of a partner or mailbox
 * bounces. report/bounce_attribution.c describes each bounce, and the decision buffers it until the
 * commit. */
#pragma once

#include "mta/core/core.h"

struct mta_queue;

/* A bounce of one or more recipients of one message. */
struct mta_bounce {
    struct mta_bounce *next;
    struct mta_queue *from; /* queue of the inbound connector, or NULL */
    struct mta_queue *to;   /* queue of the outbound connector, or NULL */
    const char *mailbox;    /* DN of the destination mailbox, or NULL */
    const char *unrouted;   /* the destination, if it has no route; else NULL */
    int64_t recipients;     /* number bounced; 0 means a successful delivery to the mailbox */
    uint64_t message;       /* hash of the message's MTS identifier */
    bool is_remote;         /* Another MTA bounced the message, and sent us the report. */
    int64_t reason, diagnostic;
    const char *detail;  /* the supplementary information; may be NULL */
    const char *address; /* address of the first bounced recipient */
    /* The message is a mail rule's copy. It counts only for that rule and not for its destination,
     * so that one fault raises one alert. */
    bool is_for_rule;
    const char *copying_rule; /* If set, nothing has bounced: this rule has just made the copy. */
};

struct mta_bounce_observer {
    void (*note)(void *ctx, const struct mta_bounce *bounce);
    /* Returns true if deliveries to this mailbox should also be passed to note(). NULL while no
     * mailbox has had a recent bounce, so that ordinary deliveries need no lookup. */
    bool (*follows)(void *ctx, const char *mailbox);
    void *ctx;
};

/* Replaces the observer. Pass a zeroed struct to remove it. */
void mta_observe_bounces(struct mta *mta, struct mta_bounce_observer observer);
