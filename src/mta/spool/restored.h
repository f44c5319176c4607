/* SPDX-License-Identifier: Apache-2.0 */
/* Knows which queued items have come back from the past, through a restore or because the database
 * has lost commits. The store cannot say what happened to them in the lost period, so they are in
 * doubt, whatever their rows say. */
#pragma once

#include "mta/core/core.h"
#include "store/store.h"

enum { MTA_LOSS_TIME_TEXT = sizeof("2026-12-24T12:00:00Z") };

/* The period of which a database has lost the commits. */
struct mta_loss {
    char from[MTA_LOSS_TIME_TEXT], until[MTA_LOSS_TIME_TEXT];
    int64_t until_ms; /* Mail that has arrived after this time is new. */
};

/* Reads a note of the topic DATABASE_LOSSES. Returns false if it has no period. */
bool mta_loss_read(const struct store_note *note, struct mta_loss *out);

/* Call this before any item is loaded. */
int mta_restored_load(struct mta *mta);
/* Returns true if an object that arrived at this time has been restored. */
bool mta_is_restored(const struct mta *mta, int64_t arrival_ms);
