/* SPDX-License-Identifier: Apache-2.0 */
/* Decides which mail an application may already have seen after the folders have been restored.
 *
 * Restored folders do not know what their predecessor did after the copy was made. It deleted each
 * entry that it had published, but its last deletions may have failed, and a store that has been
 * set back has lost them. Mail that x400d accepted after the predecessor's end is new. That end is
 * derived from the last status report that the store has from the predecessor, and from the store's
 * last loss. See "After a restore" in docs/internals/drop-folders.md.
 *
 * `answer` is the response of x400d to a status report, and may be NULL. */
#pragma once

#include "prog/x400drop/core/core.h"

/* Mail may have been seen if it precedes either of these times. */
struct seen_limits {
    int64_t accepted_ms;  /* when it entered the store that has our mailbox */
    int64_t submitted_ms; /* by the sender's clock */
};

/* Records a restore in folders that were copied at saved_ms. */
int restored_record_restore(struct drop *d, int64_t saved_ms);
/* Returns a new array of the periods {from-ms, until-ms} of which the folders have no records
 * because they were restored. from-ms is 0 if it is unknown. Call restored_load() first. */
json_t *restored_gaps(const struct drop *d);
/* Reads the record of the last restore, if there is one. */
void restored_load(struct drop *d);
/* Our first report replaces the predecessor's last one. If this returns true, fetch that report
 * first, and pass it to restored_keep_last_report(). */
bool restored_needs_last_report(const struct drop *d);
void restored_keep_last_report(struct drop *d, const json_t *answer);
struct seen_limits restored_seen_limits(const struct drop *d, const json_t *answer);
/* The counter must continue above this number, or it may repeat names of the predecessor. */
int64_t restored_counter_floor(const struct drop *d, const json_t *answer);
/* Call this after the last round, so that a copy of the stopped folders is known to be complete. */
void restored_record_end_of_run(struct drop *d, const json_t *answer);
