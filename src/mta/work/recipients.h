/* SPDX-License-Identifier: Apache-2.0 */
/* Gives the originator and the recipients of a message in processing (a work) or of a queued item
 * as text, and finds the local mailbox or list that an address belongs to. */
#pragma once

#include "mta/config/lists.h"

#include <jansson.h>

struct mta_work;

/* Prints an address into the arena. Of a malformed name it shows the strings that can be read. */
const char *mta_name_text(struct arena *arena, const struct or_name *name, bool malformed);
/* Addresses as text, in the arena. A report has "MTS" as originator, and its destination as
 * recipient. */
const char *mta_work_originator(struct mta_work *work);
const char *mta_work_recipient(struct mta_work *work, uint32_t recipient);
/* The recipients of the work: as "X and 3 more", and as a list of all. */
const char *mta_work_recipients(struct mta_work *work);
json_t *mta_work_list_recipients(struct mta_work *work);

/* Finds the party that a name stands for (config/lists.h). If memory is short, work->error is set.
 */
struct mta_party mta_work_party(struct mta_work *work, const struct or_name *name);
/* The list of that name, or NULL. */
const struct conf_object *mta_work_list(struct mta_work *work, const struct or_name *name);
/* The mailbox of an address, or NULL. If memory is short, work->error is set. */
const struct conf_object *mta_work_mailbox(struct mta_work *work, const struct or_address *address);

/* Originator and recipients of an item: addresses as text, in the arena; "-": unknown. */
struct mta_correspondents {
    const char *originator, *recipients;
};

struct mta_correspondents mta_item_correspondents(struct mta *mta, int64_t item,
                                                  struct arena *arena);
