/* SPDX-License-Identifier: Apache-2.0 */
/* The first step of every request about one queued item or one entry of a mailbox. The handler
 * fills in a struct lookup; control_look_up() reads the row from the store, with as much of its
 * message as is wanted, and then calls run() on the event loop. If there is no such row, it answers
 * "not found" itself. */
#pragma once

#include "management/common/common.h"
#include "mta/receipt/receipt_facts.h"

enum lookup_depth { LOOKUP_ROW, LOOKUP_OBJECT, LOOKUP_DESCRIPTION };

struct lookup {
    struct control *c;
    struct admin_reply *reply;
    /* Called only if the item or entry exists, and must finish the reply. The row may have been
     * deleted since it was read. */
    void (*run)(struct lookup *lookup);
    int64_t id;
    const char *dn; /* the mailbox or system mailbox; NULL if id is a queued item */
    enum lookup_depth depth;
    enum { LOOKUP_KEEP, LOOKUP_MARK_READ, LOOKUP_MARK_UNREAD, LOOKUP_DELETE } change;
    enum lookup_part { LOOKUP_CONTENT, LOOKUP_ENVELOPE, LOOKUP_WHOLE } part; /* to be downloaded */
    json_t *body; /* the request body, if run() needs it */

    /* Also read the state of the entry's receipt. For a deletion, only the receipt's stored note is
     * read. */
    bool with_receipt;
    bool is_collected; /* The deletion is by x400drop, which has saved the entry. */

    /* The results of the lookup, valid during run(). */
    struct store_delivery entry;
    struct store_item item; /* zeroed if the item was found only in memory */
    int64_t object_id;
    int object_error; /* X4_ENOTFOUND if the object is missing from the store */
    struct store_object object;
    json_t *description; /* see control_object_describe(); NULL after an object_error */
    struct mta_receipt_facts receipt;
};

/* The caller fills the members up to is_collected. */
void control_look_up(const struct lookup *lookup);
/* Returns a human-readable name for the location of the item or entry. */
const char *lookup_place(const struct lookup *lookup);
void lookup_reply_not_found(const struct lookup *lookup);
struct mta_entry lookup_entry(const struct lookup *lookup);
/* Returns true if the entry that was read is in the mailbox that the request names. */
bool lookup_is_in_mailbox(const struct lookup *lookup);
