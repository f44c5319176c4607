/* SPDX-License-Identifier: Apache-2.0 */
/* Loop detection for a message, probe or report that another MTA has sent (R2.6). */
#pragma once

#include "mta/work/work.h"
#include "mts/revisit.h"

/* Counts and logs the loop, if there is one. If the histories of only some recipients explain the
 * second visit, w->decide.excused says which. The extensions are those of the envelope. */
enum mts_loop mta_check_trace(struct mta_work *w, const struct ber_list *trace,
                              const struct ber_list *extensions);
/* The same for one recipient of a message that mta_check_trace() has admitted, but without the
 * further visits that are allowed for rerouting and for other sites. */
enum mts_loop mta_check_trace_strictly(struct mta_work *w, uint32_t recipient);
/* Returns true if the object has passed here before, and was admitted only because a 1984 partner
 * may have forwarded it (R2.6j). The object may have been held or deferred since. */
bool mta_revisit_is_assumed(struct mta_work *work);
