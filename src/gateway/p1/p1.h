/* SPDX-License-Identifier: Apache-2.0 */
/* The receiving half of the gateway's P1 endpoint. It answers an association from the MTA, collects
 * each APDU, and acknowledges it only after the program has passed it on. */
#pragma once

#include "gateway/state/spool.h"
#include "p1/p1_in.h"

/* What the program does with the MTA's APDUs. The functions run on the association's thread, and
 * may wait. session is session_size octets for each association, which are zero at first. */
struct p1_receiver {
    size_t session_size;
    /* The MTA has authenticated itself. After an error it is refused as busy, which spares it from
     * offering each message while none can pass. */
    int (*ready)(const struct gateway *g, void *session, struct why *why);
    /* An APDU has arrived, with up to max-message-size of its content in the spool. Return X4_OK
     * once the other side has it durably, or its originator has a report. After an error the MTA
     * repeats it later. */
    int (*pass)(const struct gateway *g, void *session, struct p1_in *apdu, struct spool *content);
    /* The association has been idle for two seconds, or has ended: release what the session holds.
     * Further APDUs may follow. */
    void (*idle)(void *session);
};

/* Serves one connection from the MTA to its end, and closes it. */
void p1_respond(const struct gateway *g, int fd);
