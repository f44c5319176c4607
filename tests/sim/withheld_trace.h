/* SPDX-License-Identifier: Apache-2.0 */
/* Evidence for the excuse "trace-withheld": the arrivals of a message whose sender has withheld the
 * internal trace, and has added an external element instead (R2.5b). */
#pragma once

struct sim_world;

/* Records such arrivals in the ledger of this world, until the next call. */
void sim_watch_withheld_traces(struct sim_world *world);
