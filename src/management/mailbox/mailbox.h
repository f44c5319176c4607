/* SPDX-License-Identifier: Apache-2.0 */
/* What the files about mailboxes and contents share. */
#pragma once

#include "management/common/handlers.h"

/* The DN in the path. NULL after an error reply: it is no mailbox. */
const char *control_mailbox_of(const struct admin_query *query, struct admin_reply *reply);
/* {entry, id} */
json_t *control_entry_id(int64_t id);
/* Adds these, and what else the row says. */
void control_entry_put_times(json_t *out, const struct store_delivery *d);
bool control_is_dead_letter_mailbox(const struct control *c, const char *dn);
/* Takes from the description of a report the results that its originator has not requested. The
 * dead-letter mailbox shows all. */
void control_entry_hide_results(json_t *whole, bool shows_all);
