/* SPDX-License-Identifier: Apache-2.0 */
/* What the files about mailboxes and contents share. */
#pragma once

#include "control/internal.h"

enum { CONTROL_MAILBOX_PAGE = 100 }; /* rows, unless a limit is given */

/* The DN in the path. NULL after an error reply: it is no mailbox. */
const char *control_mailbox_of(const struct admin_query *query, struct admin_reply *reply);
/* {entry, id} */
json_t *control_entry_id(int64_t id);
/* Adds these, and what else the row says. */
void control_entry_put_times(json_t *out, const struct store_delivery *d);
/* Takes from the description of a report the results that this mailbox does not show. */
void control_entry_hide_results(struct control *c, json_t *whole, const char *mailbox);
/* An EntrySummary; reads the envelope. JSON null: the entry has been deleted meanwhile. */
json_t *control_entry_summary(struct control *c, const char *dn, const struct store_delivery *d);
/* Ends the items of a page with the cursor of the next one; takes its reference.
 * total -1: none. */
void control_end_page(json_t *next, int64_t total, struct buf *out);
