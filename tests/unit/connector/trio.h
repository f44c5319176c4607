/* SPDX-License-Identifier: Apache-2.0 */
/* LONDON as three nodes over one store, at 10.0.1.1 to 10.0.1.3, and PARIS as in pair.h. The first
 * node also has VIRTUAL. */
#pragma once

#include "memory_store/shared.h"
#include "mta/core/node.h"
#include "pair.h"

#define VIRTUAL "10.0.1.9"
/* For PARIS's connector: it calls this one, and knows all. */
#define CALLS(address) "remote-hosts: [" address ", 10.0.1.0/24]"

enum { NODES = 3 };

struct trio {
    struct sim_net *net;
    struct memory_database *db;
    struct site node[NODES], paris;
    int64_t commit_ms[NODES];      /* for a test to set: so long each commit of that node takes */
    int64_t commit_ends_at[NODES]; /* of the one that is under way; else 0 */
};

/* With these attributes of the connectors; the queue is at the first node. */
struct trio *trio_of(const char *london, const char *paris);
void trio_free(struct trio **trio);
/* Does one thing; false: nothing is due at this time. */
bool trio_step(struct trio *t);
void trio_advance(struct trio *t, int64_t ms);
void trio_fault(struct trio *t, int node, unsigned faults);
void trio_kill(struct trio *t, int node);
struct mta_queue *trio_queue(struct trio *t, int node);
/* By the store; -1: none. */
int trio_home(struct trio *t);
void trio_give(struct trio *t, int to);
/* Of all living nodes. */
unsigned trio_events(const struct trio *t, int number);
