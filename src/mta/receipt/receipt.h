/* SPDX-License-Identifier: Apache-2.0 */
/* Sends receipt and non-receipt notifications (X.420) for the entries of mailboxes, by hand or by a
 * rule of the mailbox. It also tells the API whether one is requested or was sent. See
 * docs/internals/receipts.md.
 *
 * An entry gets at most one notification, and only if its message asks for it. A rule only leaves
 * an entry in a system mailbox, in the transaction that delivers, marks or deletes the message. A
 * background pass through that mailbox sends the notification later, also after a crash. The code
 * runs on the event loop, and expects its callers to have fetched the facts about an entry
 * (receipt_facts.h). Read receipt.c first. */
#pragma once

#include "mta/receipt/receipt_facts.h"

#define MTA_RECEIPTS "(receipts)" /* system mailbox: a rule is to be applied to these */

enum mta_entry_change {
    MTA_ENTRY_DELIVERED,
    MTA_ENTRY_READ,
    MTA_ENTRY_DELETED,
    MTA_ENTRY_DELETED_UNREAD,
};

bool mta_receipt_has_rule(const struct mta *mta, const char *dn, enum mta_entry_change change);
/* Adds to the transaction of a change what the rules of the mailbox ask for. After an error the
 * transaction must not be committed. For MTA_ENTRY_DELIVERED it is called right after
 * store_deliver(), with the entry's id 0. */
int mta_receipt_note(struct mta *mta, struct store_txn *txn, const struct mta_entry *entry,
                     enum mta_entry_change change);
/* In the transaction that deletes an entry, lets the note of its notification expire. Here and
 * below the facts must be those that a fetch has just handed over. */
void mta_receipt_forget(struct mta *mta, struct store_txn *txn,
                        const struct mta_receipt_facts *facts);
/* Sets *out to a Receipt of the API, or to NULL if none is requested and none was sent. */
int mta_receipt_state(struct mta *mta, const struct mta_receipt_facts *facts, json_t **out);
/* Sends a receipt at a user's request. done is called when that is durable. The new state is added
 * to out, which is a JSON object. X4_ESTATE: no receipt is requested; X4_EEXIST: it has been sent;
 * X4_EBUSY: it is being sent. */
int mta_receipt_confirm(struct mta *mta, const struct mta_receipt_facts *facts,
                        struct mta_done done, json_t *out);
/* Explains an error of mta_receipt_confirm() for people. */
const char *mta_receipt_why(int error);

/* For mta.c. NULL: out of memory. */
struct mta_receipts *mta_receipts_new(struct mta *mta);
void mta_receipts_free(struct mta_receipts **receipts);
/* Sends the notifications that rules have ordered and that are still waiting, as after a start. */
void mta_receipts_catch_up(struct mta_receipts *receipts);
/* Like mta_receipts_catch_up(), but it takes effect even if a pass is under way. It is for entries
 * that another node has added to the system mailbox. */
void mta_receipts_expect(struct mta_receipts *receipts);
