/* SPDX-License-Identifier: Apache-2.0 */
/* Mailboxes and their entries: listing and searching both, showing, marking and deleting an entry,
 * confirming it with a receipt, and counting the dead letters.
 *
 * Mailboxes are in the configuration and their entries in the store, so every request reads on a
 * reader thread and answers on the event loop. A recipient sees no more of an envelope than its
 * originator has allowed. An entry whose message is damaged is still listed, so that it can be
 * deleted. Read mailbox_entry.c first. */
#pragma once

#include "filter/filter.h"
#include "management/common/common.h"

/* Returns the DN in the request path. If it is not a mailbox, sends an error reply and returns
 * NULL. */
const char *control_mailbox_of(const struct admin_query *query, struct admin_reply *reply);
/* Returns the JSON object {entry, id}, which identifies an entry in a response. */
json_t *control_entry_id(int64_t id);
/* Adds {entry, id}, the time of delivery, and whether the entry has been read. */
void control_entry_put_times(json_t *out, const struct store_delivery *d);
bool control_is_dead_letter_mailbox(const struct control *c, const char *dn);
/* Removes the results that the originator did not request from the description of a report. The
 * dead-letter mailbox shows all results. */
void control_entry_hide_results(json_t *whole, bool shows_all);

/* Called at shutdown, to end the responses of /v1/mailboxes/stream. */
void control_end_delivery_streams(struct control *c);

/* A range of mailbox entries, ordered by entry number. */
struct entry_range {
    int64_t after; /* only entries with a higher number */
    int64_t limit; /* maximum number of entries; 0 means unlimited */
    bool last;     /* only the newest entry */
};
/* Answers with a plain list of these entries. The mailbox may also be a system mailbox. */
void control_list_entries(struct control *c, const char *dn, const struct entry_range *range,
                          struct admin_reply *reply);

/* Reply with one entry as EML, or with the entries that match a filter (NULL: all) as an mbox. The
 * mailbox may also be a system mailbox. */
void control_export_entry(struct control *c, const char *dn, int64_t id, struct admin_reply *reply);
void control_export_entries(struct control *c, const char *dn, const char *filter,
                            struct admin_reply *reply);

/* Runs a search for entries, newest first, and replies with the results as an mbox. The search pass
 * must use export_found() as its found() callback, and each row must start with its ID. place is
 * the location to name in logged events. */
struct search;
void export_search(struct search *s, const char *place);
bool export_found(struct search *s, void *row);
