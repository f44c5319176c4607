/* SPDX-License-Identifier: Apache-2.0 */
/* Receipt and non-receipt notifications for the entries of mailboxes: at most one for each, and
 * only if its message asks for it. See docs/internals/receipts.md. */
#pragma once

#include "mta/receipt/receipt_facts.h"

#define MTA_RECEIPTS "(receipts)" /* a shelf: entries to which a rule has to be applied */

enum mta_entry_change {
    MTA_ENTRY_DELIVERED,
    MTA_ENTRY_READ,
    MTA_ENTRY_DELETED,
    MTA_ENTRY_DELETED_UNREAD,
};

bool mta_receipt_has_rule(const struct mta *mta, const char *dn, enum mta_entry_change change);
/* Adds to the transaction of a change what the rules of the mailbox want. After an error it must
 * not be committed. MTA_ENTRY_DELIVERED comes right after store_deliver(), with the id 0. */
int mta_receipt_note(struct mta *mta, struct store_txn *txn, const struct mta_entry *entry,
                     enum mta_entry_change change);
/* Also in the transaction that deletes an entry: lets its note expire. The facts
 * here and below are those that a fetch has just handed over. */
void mta_receipt_forget(struct mta *mta, struct store_txn *txn,
                        const struct mta_receipt_facts *facts);
/* *out: a Receipt of the API; NULL: none is requested, and none was sent. */
int mta_receipt_state(struct mta *mta, const struct mta_receipt_facts *facts, json_t **out);
/* Confirms by hand. done is called when that is durable; out, an object, gets the state.
 * X4_ESTATE: no receipt is requested; X4_EEXIST: it has been sent; X4_EBUSY: it is being sent. */
int mta_receipt_confirm(struct mta *mta, const struct mta_receipt_facts *facts,
                        struct mta_done done, json_t *out);
/* An error of that, for people. */
const char *mta_receipt_why(int error);

/* For mta.c. NULL: out of memory. */
struct mta_receipts *mta_receipts_new(struct mta *mta);
void mta_receipts_free(struct mta_receipts **receipts);
/* Sends those that are due, as after a start. */
void mta_receipts_catch_up(struct mta_receipts *receipts);
/* The same, also if a pass is under way: another node has put something on the shelf. */
void mta_receipts_expect(struct mta_receipts *receipts);
