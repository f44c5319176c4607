/* SPDX-License-Identifier: Apache-2.0 */
/* Makes and recognizes the MTS identifiers of this MTA, which show its name and its domain. Reports
 * on a message still arrive after either has changed, so the former names and domains are
 * remembered, in memory and as notes in the store. */
#pragma once

#include "mta/config/config.h"

/* How long a former address or name is kept: longer than a message and its report can be under way
 * with the usual lifetimes. */
#define MTA_FORMER_MS (INT64_C(60) * 24 * 3600 * 1000)

/* If the next settings rename the MTA, notes its present name in the transaction that changes the
 * directory. On any thread. */
void mta_identifiers_note(struct store_txn *txn, const struct mta *mta,
                          const struct mta_settings *next, int64_t now_ms);
/* Remembers the former name in memory once new settings are in force. before is NULL if they are
 * the first. */
void mta_identifiers_follow(struct mta *mta, const struct mta_settings *before);
/* Loads the former names at the start. X4_OK, or an error of reading the store. */
int mta_identifiers_load(struct mta *mta);

/* Does this identifier look like ours, whatever domain the site has had then? */
bool mta_has_own_token(const struct mta *mta, const struct mts_identifier *id);
/* Was this identifier made by this MTA? */
bool mta_is_own_identifier(const struct mta *mta, const struct mts_identifier *id);
