/* SPDX-License-Identifier: Apache-2.0 */
/* The message transfer agent: accepts objects, routes or delivers to each recipient, queues, and
 * reports. It knows no protocol below P1 and no means of delivery: those are connectors, which
 * serve a queue (mta/send/outbound.h) or deliver locally (mta/core/local.h). Everything runs on the
 * event loop's thread. Each accepted object is one transaction: envelope, content, queue items,
 * deliveries and reports become durable together or not at all, and only then the object is
 * acknowledged.
 *
 * This header makes and frees an MTA, and includes what most of its users need.
 * docs/internals/mta.md has a map of the rooms. */
#pragma once

#include "mta/config/config.h"
#include "mta/core/local.h"
#include "mta/core/node.h"
#include "mta/queue/queue.h"
#include "mta/requeue/requeue.h"
#include "mta/routing/routes.h"

struct mta_params {
    struct io *io;
    struct store *store;
    struct log *log;
    const char *store_name; /* its directory, for events */
    const char *server_dn;  /* our server object; NULL: the only one of the directory */
    /* The store is only looked at: nothing is received, sent, delivered or expired. */
    bool inquiry;
};

/* X4_OK, X4_ENOMEM. Then mta_configure(), then mta_load(). */
int mta_new(const struct mta_params *params, struct mta **out);
/* Connectors must have released their queues and items. */
void mta_free(struct mta **mta);

/* Applies a directory, to which it takes a reference: identity, limits, routes. Items of removed
 * connectors are routed again. X4_ECONFIG with text: nothing has changed. */
int mta_configure(struct mta *mta, struct directory *directory, char *text, size_t size);

/* The same in two steps, of which mta_prepare() is the first. Adopting is fast and cannot fail; it
 * leaves the old settings, slow to free, in *settings. */
void mta_adopt(struct mta *mta, struct mta_settings **settings);
/* Loads the queues from the store. */
int mta_load(struct mta *mta);

/* Decides at once upon all that has come: the MTA is about to stop. */
void mta_decide_all(struct mta *mta);
