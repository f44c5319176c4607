/* SPDX-License-Identifier: Apache-2.0 */
/* One P1 association between the gateway and its MTA, in either role. link/ moves the octets, and
 * runs TLS and the timers. This adds the gateway's parameters and its bind, checks the MTA's name,
 * password and certificate, and lets a thread wait for the stack's events. After a renewal of the
 * certificates the MTA is checked again. One thread at a time may use an association. */
#pragma once

#include "gateway/p1/blocking_io.h"
#include "link/link.h"

/* Acts on an event of the stack. Returns X4_OK to wait for the next one, P1_DONE to end the wait,
 * or an error, which ends it too. */
typedef int p1_handler(void *ctx, const struct stack_event *event);
enum { P1_DONE = 1 };

/* Users make requests to link.stack, set io.deadline, and read peer and why. */
struct p1_association {
    const struct gateway *gateway;
    bool initiator;
    struct blocking_io io;
    struct link link;
    char peer[IO_ADDR_TEXT];
    unsigned generation;        /* of the credentials that the peer was checked with */
    struct tls_verdict verdict; /* why TLS has failed, if it has */
    p1_handler *handle;         /* NULL once the present wait is over */
    void *ctx;
    int result;     /* of that wait */
    bool over;      /* The link has ended. */
    struct why why; /* of the last error */
};

/* Takes over a connected socket. An initiator begins to open the association. Returns NULL if there
 * is no memory, and has closed the socket then. */
struct p1_association *p1_association_new(const struct gateway *g, int fd, bool initiator);
/* Aborts the association if it is still open. */
void p1_association_free(struct p1_association **association);

/* Passes events to the handler until it returns something other than X4_OK. The result is X4_OK for
 * P1_DONE, or else the handler's error, X4_ENET if the association has ended, X4_ETIMEOUT at
 * io.deadline, or for a responder X4_ESTATE when the gateway stops. A failure of TLS is logged
 * here. */
int p1_association_run(struct p1_association *a, p1_handler *handle, void *ctx);
/* Says whether the credentials for TLS have been renewed since the peer was checked. */
bool p1_association_is_outdated(const struct p1_association *a);
/* Checks the certificate of an open association again if the credentials have been renewed. If it
 * no longer passes, that is logged, and the caller must end the association. */
bool p1_association_is_trusted(struct p1_association *a);
/* Sends the gateway's name and password, to open the association or to accept it. */
int p1_association_bind(struct p1_association *a);
/* Returns X4_EDENIED unless the bind has the MTA's name and password. */
int p1_association_check_bind(struct p1_association *a, struct slice bind);
