/* SPDX-License-Identifier: Apache-2.0 */
/* What the files about mailboxes and contents share. */
#pragma once

#include "control/internal.h"

enum { CONTROL_MAILBOX_PAGE = 100 }; /* rows, unless a limit is given */

/* The DN in the path. NULL after an error reply: it is no mailbox. */
const char *control_mailbox_of(const struct admin_query *query, struct admin_reply *reply);
/* Where its item or entry is, for people. */
const char *control_place_of(const struct control_request *q);
/* Finds the entry of the request. If there is none, replies with the error. */
int control_find_entry(const struct control_request *w, struct arena *arena,
                       struct store_delivery *out);
/* An EntrySummary; reads the envelope. JSON null: the entry has been deleted meanwhile. */
json_t *control_entry_summary(struct control *c, const char *dn, const struct store_delivery *d);
/* Ends the items of a page with the cursor of the next one; takes its reference.
 * total -1: none. */
void control_end_page(json_t *next, int64_t total, struct buf *out);
