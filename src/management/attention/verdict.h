/* SPDX-License-Identifier: Apache-2.0 */
/* The verdict answers the question "does mail flow, and am I needed?" with a level and a sentence.
 * The page Now, x400ctl, the metrics and the notifications all show this one.
 *
 * It is made from the digest of each node, which is small enough for the node to publish in its row
 * of a shared store. So any node gives the verdict on the whole cluster without asking anybody. */
#pragma once

#include "management/attention/attention.h"

/* Their values are the exit codes of a Nagios plugin. */
enum verdict_level { VERDICT_OK, VERDICT_WARNING, VERDICT_CRITICAL };
extern const char *const verdict_levels[VERDICT_CRITICAL + 1]; /* their names in the API */

/* What a single problem makes of the verdict. */
enum verdict_level verdict_level_of(const struct finding *finding);

/* Returns a Verdict of the API. Takes the reference of this node's digest. */
json_t *verdict_from(const struct control *c, json_t *digest);
