/* SPDX-License-Identifier: Apache-2.0 */
/* The sites of a plan: who is connected to whom, what each MTA's directory says, who its users are.
 *
 * Node n is MTA "Nn" at 10.0.0.n, in domain PRMD=Pn, or as O=Nn in PRMD=P which all share. Its
 * users are U0, U1, ... Robot n is MTA "Rn" at 10.0.2.n, in domain PRMD=Rn, next to one of the
 * nodes.
 */
#pragma once

#include "io/io.h"
#include "plan.h"

/* By which a robot and its MTA know each other. */
#define SIM_ROBOT_PASSWORD "sesame"

enum {
    SIM_UNKNOWN_USER = 90, /* and above: a user whom his MTA does not know, */
    SIM_NEWCOMERS = 10,    /* or gets to know while the world runs */
    SIM_NOWHERE = 99,      /* as a node: a domain that is not there */
    SIM_ADDRESS = 96,
};

/* The entry "world", and the one "link" between two nodes; NULL: there is none. */
const struct sim_entry *sim_site_world(const struct sim_plan *plan);
const struct sim_entry *sim_site_link(const struct sim_plan *plan, int a, int b);
/* The entry of a robot that has a node beside it; NULL: there is none. */
const struct sim_entry *sim_site_robot(const struct sim_plan *plan, int robot);
/* The entry "cluster", or NULL; and the processes of a node. */
const struct sim_entry *sim_site_cluster(const struct sim_plan *plan);
bool sim_site_has_folder(const struct sim_plan *plan, int node, int user);
unsigned sim_site_members(const struct sim_plan *plan, int node);
void sim_site_host(int node, unsigned member, char text[IO_ADDR_TEXT]);
/* The only member whose address a peer knows; -1: it knows all. */
int sim_site_pinned(const struct sim_plan *plan, int node, int peer);
unsigned sim_site_nodes(const struct sim_plan *plan);
/* Links from a node to another, or to the node of a robot; many if there is no way. */
int sim_site_hops(const struct sim_plan *plan, int from, int to);
/* Has the node a route over this neighbour to the target? Both may be robots. */
bool sim_site_leads(const struct sim_plan *plan, int node, int neighbour, int target);
/* What all sites allow: minutes in a queue, and failed calls or transfers (INT64_MAX: any). */
int64_t sim_site_timeout(const struct sim_plan *plan);
int64_t sim_site_retries(const struct sim_plan *plan);
bool sim_has_clock_set(const struct sim_plan *plan, int node);
/* The O/R address of a recipient as in struct sim_entry. */
void sim_site_address(const struct sim_plan *plan, int recipient, char text[SIM_ADDRESS]);
/* The directory of a node, YAML; the caller's to free(). */
char *sim_site_text(const struct sim_plan *plan, int node);
/* The argument "told" of a robot says when the operator sets extensions to explicit for it. */
enum { SIM_NEVER_TOLD, SIM_TOLD_AT_FIRST, SIM_TOLD_AT_LAST };
/* Does that in the text of a site, which may be NULL, for SIM_TOLD_AT_LAST. */
void sim_site_tell_of_pp(char *text);
