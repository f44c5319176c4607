/* SPDX-License-Identifier: Apache-2.0 */
/* A terminus is the broker's end of a link. AMQP itself has no queues or topics, so the gateway
 * asks for them as JMS clients do: with a capability, and for a subscription with a durable source.
 */
#pragma once

#include "conf/directory/index/swim.h"
#include "prog/x400swim/broker/engine.h"

struct terminus {
    enum broker_role role;
    char address[CONF_SWIM_ADDRESS_MAX + 1];
    bool is_added; /* see initial_addresses.h */
    enum conf_swim_kind kind;
    /* For a topic that is a source: the container-id and the link's name. Otherwise it is empty. */
    char subscription[96];
};

/* Sets the kind and the subscription from the gateway's current settings. */
int terminus_read_settings(struct terminus *t, const struct gateway *g, struct why *why);
/* Describes the terminus in the link's attach frame. */
void terminus_request(const struct terminus *t, pn_link_t *link);

/* These fail if messages would be lost, and return e->error. Call the first before attaching, and
 * the second afterwards. */
int terminus_check_address(const struct terminus *t, struct engine *e);
int terminus_check_reply(const struct terminus *t, struct engine *e);
