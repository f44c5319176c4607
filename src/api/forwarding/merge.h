/* SPDX-License-Identifier: Apache-2.0 */
/* Makes one answer of those that several nodes gave to the same request. Runs on any thread. */
#pragma once

#include <jansson.h>

/* answers: {node: body}, at least one; the bodies may be changed. NULL: out of memory. */
typedef json_t *merge_fn(json_t *answers, const json_t *request);

merge_fn merge_first; /* they say the same */
merge_fn merge_sums;
merge_fn merge_lists; /* each element gets its node */
merge_fn merge_pages; /* of the queue */
merge_fn merge_previews, merge_job, merge_jobs, merge_connector, merge_connectors, merge_attention;
