/* SPDX-License-Identifier: Apache-2.0 */
/* Asks an MTA what it shows about a letter, through the handlers of its API.
 *
 * A question during a run would change the run, because it reads the disk. So all questions are
 * asked at the end, and an earlier answer is reproduced by hiding the later tracking records from
 * the handler. */
#pragma once

#include "ledger.h"

/* Returns the answer of /v1/track/status, as it was when last_record had just
 * been stored. Returns NULL if the request fails. */
json_t *sim_shown_status(struct sim_node *node, const struct sim_letter *letter,
                         int64_t last_record);
/* The same for all records. Also appends to `results` the details of each record about a result in
 * a report, with the further members "record" (its number) and "delivered". */
json_t *sim_shown_final_status(struct sim_node *node, const struct sim_letter *letter,
                               json_t *results);
/* Returns the message in the answer of /v1/track/search, which x400ctl track prints, or NULL. */
json_t *sim_shown_tracking(struct sim_node *node, const struct sim_letter *letter);
