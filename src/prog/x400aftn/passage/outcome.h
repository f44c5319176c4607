/* SPDX-License-Identifier: Apache-2.0 */
/* Queues the reports about a message to the AFTN, and logs its outcome. Reports must be queued
 * within a journal transaction. */
#pragma once

#include "prog/x400aftn/passage/conversion.h"
#include "prog/x400aftn/passage/plan.h"

/* Queues a non-delivery report for the addressees whose messages the centre has not accepted. */
int outcome_report_rejection(struct conversion *c, const struct mts_apdu *apdu,
                             struct mtcu_rejection rejection, struct arena *arena);
void outcome_report_as_planned(const struct gateway *g, const struct plan *plan);
void outcome_log_sent(const struct gateway *g, const struct journal_entry *entry);
