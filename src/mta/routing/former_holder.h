/* SPDX-License-Identifier: Apache-2.0 */
/* Reports and receipts come back to the address under which a message has left, perhaps days later.
 * By then the mailbox or list may have another address, or be gone. So a change of the directory
 * notes who has had each address that it takes away, and where each removed connector has led. The
 * functions write these notes to the store, and find in them the former holder of an address or the
 * successor of a renamed connector. A result is only provisional while the lookups that were passed
 * in still have something to fetch. */
#pragma once

#include "mta/config/lists.h"
#include "mta/work/lookups.h"

struct mta_work;

/* Notes the addresses that an object loses, in the transaction of the change, on any thread. after
 * is NULL if the object is removed. */
void mta_former_holder_note(struct store_txn *txn, const struct directory *directory_before,
                            const struct conf_object *before, const struct conf_object *after,
                            int64_t now_ms);
/* Notes that a mailbox or list has another DN from now on, so that it is still found for the
 * addresses that it has lost before. */
void mta_former_holder_note_rename(struct store_txn *txn, const char *dn, const char *to,
                                   int64_t now_ms);
/* Notes to which MTA a removed connector has led, so that a successor can be recognized. */
void mta_former_peer_note(const struct mta *mta, struct store_txn *txn,
                          const struct conf_object *connector, int64_t now_ms);

/* Was a mailbox, list or connector of this name removed at that time or later? If there is one now,
 * it is a namesake. X4_OK, X4_ENOMEM. */
int mta_was_removed_since(struct mta_lookups *lookups, const char *dn, int64_t since_ms, bool *out);

/* A connector is also renamed by removing it and adding another. A new one counts as the successor
 * of a removed one if this says that both lead to the same MTA. */
bool mta_leads_to_same_peer(const struct mta *mta, const struct conf_object *a,
                            const struct conf_object *b);
/* The DN of the connector that the work's object came from, or of its successor if it has been
 * renamed since; "" if there is none. An error is the work's. */
const char *mta_current_source(struct mta_work *work);

struct mta_former_holder {
    bool is_noted;                    /* there was one */
    const struct conf_object *object; /* the mailbox or list, if it is still there */
    /* This is set even for a list that has been removed. Its dn is NULL if the holder was no
     * list. */
    struct mta_reporting_list list;
};

/* Finds who had the address at that time and has lost it since, or for MTS_NO_TIME who has lost it
 * last. The result is all zeros if there is nobody. Its texts are in the arena. X4_OK,
 * X4_ENOMEM. */
int mta_former_holder_at(struct mta_lookups *lookups, const struct or_address *address,
                         int64_t time_ms, struct arena *arena, struct mta_former_holder *out);
/* Finds who had the destination address of a report at the time when the report's subject was here.
 * If that finds nobody, the result is the last holder, unless is_in_use says that the address
 * exists here or behind a route. An error becomes the work's error. */
struct mta_former_holder mta_former_holder_of_report(struct mta_work *work, bool is_in_use);

/* ---- for fetches ----------------------------------------------------------------------------- */

/* Changes *dn to the successor of a connector that was renamed. This waits for the store. */
int mta_read_successor(struct mta *mta, const char **dn);

struct mta_holder_query {
    const struct or_address *address;
    int64_t time_ms;
    /* The result: the mailbox or list that had the address at that time and has lost it since. It
     * is NULL if there is none, or if that has been removed. */
    const char *dn;
};
/* As mta_former_holder_at(), for a reading thread. It takes at most two round trips. */
int mta_read_former_holders(struct store *reader, struct mta_holder_query *queries, size_t count,
                            struct arena *arena);
