/* SPDX-License-Identifier: Apache-2.0 */
/* Recognizes the MTS identifiers that this MTA has made, which contain its name and its domain.
 * Reports on a message can still arrive after either has changed, so the former names and domains
 * are remembered, in memory and as notes (small values) in the store. */
#pragma once

#include "mta/config/config.h"

/* How long a former address or name is kept: longer than a message and its report can be under way
 * with the usual lifetimes. */
#define MTA_FORMER_MS (INT64_C(60) * 24 * 3600 * 1000)

/* If the next settings change the MTA's name or domain, this saves the present ones in the
 * transaction that changes the directory. It may run on any thread. */
void mta_identifiers_note(struct store_txn *txn, const struct mta *mta,
                          const struct mta_settings *next, int64_t now_ms);
/* Remembers the former name in memory once new settings are in force. before is NULL if they are
 * the first. */
void mta_identifiers_follow(struct mta *mta, const struct mta_settings *before);
/* Loads the former names at the start. X4_OK, or an error of reading the store. */
int mta_identifiers_load(struct mta *mta);

/* Does the local identifier begin with our name, present or former? The domain is not compared. */
bool mta_has_own_token(const struct mta *mta, const struct mts_identifier *id);
/* Was this identifier made by this MTA? */
bool mta_is_own_identifier(const struct mta *mta, const struct mts_identifier *id);
