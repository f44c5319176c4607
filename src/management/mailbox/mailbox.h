/* SPDX-License-Identifier: Apache-2.0 */
/* Mailboxes and their entries: listing and searching both, showing, marking and deleting an entry,
 * confirming it with a receipt, and counting the dead letters.
 *
 * Mailboxes are in the configuration and their entries in the store, so every request reads on a
 * reading thread and answers on the event loop. A recipient sees no more of an envelope than its
 * originator has allowed. An entry whose message is damaged is still listed, so that it can be
 * deleted. Read mailbox_entry.c first. */
#pragma once

#include "management/common/common.h"

/* Returns the DN in the request's path, or NULL after an error reply if it is no mailbox. */
const char *control_mailbox_of(const struct admin_query *query, struct admin_reply *reply);
/* Returns the JSON object {entry, id}, by which an answer names an entry. */
json_t *control_entry_id(int64_t id);
/* Adds {entry, id}, the time of delivery, and whether the entry has been read. */
void control_entry_put_times(json_t *out, const struct store_delivery *d);
bool control_is_dead_letter_mailbox(const struct control *c, const char *dn);
/* Removes from the description of a report the results that its originator has not requested. The
 * dead-letter mailbox shows all. */
void control_entry_hide_results(json_t *whole, bool shows_all);

/* A part of a mailbox, in the order of the entries' numbers. */
struct entry_range {
    int64_t after; /* only numbers above this one */
    int64_t limit; /* at most so many; 0: all */
    bool last;     /* only the newest entry */
};
/* Answers with a plain list of these entries. The mailbox may also be a system mailbox. */
void control_list_entries(struct control *c, const char *dn, const struct entry_range *range,
                          struct admin_reply *reply);

/* Runs a search that finds entries, newest first, and answers with them as an mbox. Its pass has
 * export_found() as found(), and its rows begin with their id. place is for events. */
struct search;
void export_search(struct search *s, const char *place);
bool export_found(struct search *s, void *row);
