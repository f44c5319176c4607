/* SPDX-License-Identifier: Apache-2.0 */
/* Certificates and TLS in a simulated world. Each machine has the files /tls/own, /tls/anchors and
 * /tls/lists. Keys are Ed25519 and follow from the names, so certificates are the same in each run.
 * The handshakes are random, but their lengths are not, and only those reach the trace. */
#pragma once

#include "plan.h"

struct sim_node;

/* What /tls/own holds. */
enum sim_certificate {
    SIM_GOOD,
    SIM_DAMAGED,
    SIM_MISNAMED,
    SIM_FORGED, /* not signed by the authority that it names */
    SIM_REVOKED,
    SIM_CERTIFICATES
};

/* Further attributes for the site's text. */
const char *sim_pki_stack(const struct sim_plan *plan);
const char *sim_pki_connector(const struct sim_plan *plan, int node, int peer);
bool sim_pki_is_strong(const struct sim_plan *plan, int a, int b);
/* Puts a new certificate on all machines of the node. */
void sim_pki_install(struct sim_node *node, enum sim_certificate how);
/* The entry "certificate". */
void sim_pki_replace(struct sim_world *world, const struct sim_entry *entry);
/* The invariants of an association that has just been opened. */
void sim_pki_watch(const struct sim_node *node, int64_t association);
/* The node says that it uses what /tls/own holds. */
void sim_pki_taken_into_use(struct sim_node *node);
/* Gives a few plans TLS and strong binds on some links; faults: and certificates that change within
 * span. */
void sim_pki_generate(struct sim_plan *plan, int64_t span, bool faults);
