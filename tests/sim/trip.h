/* SPDX-License-Identifier: Apache-2.0 */
/* Faults at the boundaries of PDUs, and what must hold of the transfers that they interrupt.
 *
 * The invariant no-octet-lost says that a sender which resumes finds all that was confirmed to it.
 * The receiver may refuse only in these cases, which earn the excuse old-checkpoint:
 *
 * - The sender resumes after its own restart, from a checkpoint note that is out of date: the
 *   transfer has since arrived whole, or the sender has discarded it.
 * - The receiver is a cluster, and the last octet has left the sender. A cluster keeps no note of
 *   the transfers that it has completed.
 * - The note names an association that a later one has replaced. That cannot be recovered, so
 *   the transfer must go on after a new bind. */
#pragma once

#include "generate.h"
#include "node.h"

enum sim_trip_how { SIM_TRIP_LINE, SIM_TRIP_KILL, SIM_TRIP_POWER, SIM_TRIP_MOVE, SIM_TRIPS };

struct sim_trip {
    const struct sim_entry *entry; /* NULL: none is set */
    int64_t edges, times;          /* so far */
    struct io *from, *to;          /* of the PDU at which it is due, or NULL */
    struct io *confirmed;          /* has had a checkpoint confirmed, but not the end */
};

/* What was seen while a trip was set. */
struct sim_trip_counts {
    unsigned trips;
    unsigned resumable;       /* of them, after which the sender knew a checkpoint */
    unsigned starts, resumes; /* of activities */
};

void sim_trip_set(struct sim_world *world, const struct sim_entry *entry); /* NULL: none */
bool sim_trip_step(struct sim_world *world);
void sim_trip_event(const struct sim_node *n, const struct event_record *record);
/* Adds long letters that are tripped to a generated plan. */
void sim_trip_generate(struct sim_plan *plan, const struct sim_choice *choice, int64_t span);
/* Runs a plan of one letter with its first trip at each edge in turn. True: all runs hold. */
bool sim_trip_sweep(struct sim_plan *plan, const char *name);
