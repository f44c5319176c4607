/* SPDX-License-Identifier: Apache-2.0 */
/* Recognizes the MTS identifiers that this MTA has made, which contain its name and its domain.
 * Reports on a message can still arrive after either has changed, so the former names and domains
 * are remembered, in memory and as notes (small values) in the store. */
#pragma once

#include "mta/config/config.h"

/* How long a former address or name is kept. This exceeds the usual lifetime of a message plus that
 * of its report. */
#define MTA_FORMER_MS (INT64_C(60) * 24 * 3600 * 1000)

/* If the new settings change the MTA's name or domain, saves the current name and domain in the
 * transaction that changes the configuration. May run on any thread. */
void mta_identifiers_note(struct store_txn *txn, const struct mta *mta,
                          const struct mta_settings *next, int64_t now_ms);
/* Remembers the former name in memory after new settings have been activated. `before` is NULL at
 * startup. */
void mta_identifiers_follow(struct mta *mta, const struct mta_settings *before);
/* Loads the former names at startup. Returns X4_OK or a store error. */
int mta_identifiers_load(struct mta *mta);

/* Returns true if the local identifier begins with our current or a former name. The domain is not
 * compared. */
bool mta_has_own_token(const struct mta *mta, const struct mts_identifier *id);
/* Returns true if this MTA generated the identifier. */
bool mta_is_own_identifier(const struct mta *mta, const struct mts_identifier *id);

/* Generates the identifier for a copy that a mail rule makes; see mts/copy_identifier.h. */
int mta_new_copy_identifier(struct mta *mta, struct arena *arena, struct mts_identifier *out);
