/* SPDX-License-Identifier: Apache-2.0 */
/* The verdict is the health status: the highest severity of all alerts, and a sentence. The
 * console, x400ctl and the metrics all show the same verdict.
 *
 * It is computed from a digest of each node, which is small enough to publish in the node's row of
 * a shared store. Any node can therefore report on the whole cluster without contacting the others.
 */
#pragma once

#include "management/attention/policy.h"

/* The API name of the health status for each alert severity. */
extern const char *const verdict_levels[ALERT_CRITICAL + 1];

/* Returns the health status as the API type Verdict. Takes ownership of `digest`, which is the
 * digest of this node. */
json_t *verdict_from(const struct control *c, json_t *digest);

/* Runs all rules, and returns a summary (the digest) of this node's alerts. */
json_t *attention_digest(struct control *c);

/* Runs all rules, and returns {DN: {in, out, any}} with each connector's most serious alert for
 * each direction and overall. An alert is {rank, level, word, summary, stops-mail}. */
json_t *attention_by_connector(struct control *c);

/* The metrics callback of struct admin_backend. Writes all management metrics. ctx is the struct
 * control. */
void attention_metrics(void *ctx, struct admin_metrics *out);
