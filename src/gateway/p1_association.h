/* SPDX-License-Identifier: Apache-2.0 */
/* A P1 association with the MTA, in either role: the OSI stack on a socket. */
#pragma once

#include "gateway/gateway.h"
#include "osi/stack/stack.h"

struct assoc {
    const struct gateway *gateway;
    struct stack *stack;
    int fd;
    bool initiator;
    uint8_t input[PIECE]; /* events borrow it */
};

/* Takes over the socket, also if it returns NULL: out of memory. */
struct assoc *assoc_new(const struct gateway *g, int fd, bool initiator);
/* Aborts it, if it is still open. */
void assoc_free(struct assoc **a);
/* Opens or accepts it, with our name and password. */
int assoc_bind(struct assoc *a);
/* Are these the name and the password of the MTA? X4_EDENIED. */
int assoc_check_bind(const struct assoc *a, struct slice bind, struct why *why);
/* Waits for an event. X4_ENET: the association is over; X4_ETIMEOUT; X4_ESTATE, for a responder:
 * the gateway stops. */
int assoc_next(struct assoc *a, int64_t deadline, struct stack_event *event, struct why *why);
