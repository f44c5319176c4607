/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the recipient of a tracked message that a report is about. A message may have 32767
 * recipients and as many reports, so only a few candidates are passed to mts_match_recipient().
 * Addresses are JSON strings, as the tracking records have them. */
#pragma once

#include "mts/report_match.h"

#include <jansson.h>

/* All members are initially zero. */
struct recipient_index {
    json_t *by_number;
    int64_t last_position; /* of the recipients whose records have no numbers */
    json_t *by_key;        /* by or_address_key(); filled only when it is needed */
    size_t keyed_count;
};

void recipient_index_add_arrival(struct recipient_index *index, const json_t *detail);
/* Call this after a redirection, in which the new recipient inherits the number. */
void recipient_index_set(struct recipient_index *index, int64_t number, json_t *address);
/* Returns the address of the recipient that was reported on, or `reported` if there is none.
 * `recipients` is the message's array of TrackedRecipient, which may only grow between calls. */
json_t *recipient_index_match(struct recipient_index *index, const json_t *recipients,
                              json_t *reported, int64_t number, enum mts_membership membership);
void recipient_index_clear(struct recipient_index *index);
