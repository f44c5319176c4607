/* SPDX-License-Identifier: Apache-2.0 */
/* The verdict is the health status: the highest severity of all alerts, and a sentence. The
 * console, x400ctl and the metrics all show the same verdict.
 *
 * It is computed from a digest of each node, which is small enough to publish in the node's row of
 * a shared store. Any node can therefore report on the whole cluster without contacting the others.
 */
#pragma once

#include "management/attention/policy.h"

/* The health status that each severity leads to, as the API names it. */
extern const char *const verdict_levels[ALERT_CRITICAL + 1];

/* Returns a Verdict of the API. Takes the reference of this node's digest. */
json_t *verdict_from(const struct control *c, json_t *digest);
