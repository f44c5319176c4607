/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the notes that a restore or a loss of commits leaves in the store (restored.h). */
#include "mta/spool/restored.h"

#include "base/json.h"
#include "base/quantity.h"
#include "base/units.h"
#include "mta/core/notes.h"
#include "mta/core/state.h"
#include "mta/spool/spool.h"
#include "store/backup/backup.h"
#include "store/database.h"

#include <stdio.h>

enum { SENTENCE_MAX = 512 };

/* The note is a fixed sentence, which earlier releases and x400-backup have written too. */
bool mta_loss_read(const struct store_note *note, struct mta_loss *out)
{
    char text[SENTENCE_MAX];
    const char *times;

    snprintf(text, sizeof(text), "%.*s", SLICE_ARG(note->json));
    times = strstr(text, " stored from ");
    if (!times || sscanf(times, " stored from %20s to %20s", out->from, out->until) != 2)
        return false;
    /* The sentence rounds the end up, so its last second may already have new mail. */
    out->until_ms = instant_read(out->until, 0, 0).ms - SECOND_MS;
    return true;
}

static bool add_loss(void *ctx, const struct store_note *note)
{
    struct mta_spool *spool = ctx;
    struct mta_loss loss;

    if (mta_loss_read(note, &loss) && loss.until_ms > spool->restored_until_ms)
        spool->restored_until_ms = loss.until_ms;
    return true;
}

int mta_restored_load(struct mta *mta)
{
    const struct store_note_range losses = {.topic = SLICE_LIT(DATABASE_LOSSES)};
    json_t *note;
    const int error =
        mta_note_read(mta->store, SLICE_LIT(BACKUP_NOTES), SLICE_LIT(BACKUP_QUEUED), &note);

    mta->spool->restored_until_ms = x4_json_int(note, "arrival-ms");
    json_decref(note);
    if (error || !store_is_shared(mta->store))
        return error;
    return store_scan_notes(mta->store, &losses, add_loss, mta->spool);
}

bool mta_is_restored(const struct mta *mta, int64_t arrival_ms)
{
    return mta->spool->restored_until_ms && arrival_ms <= mta->spool->restored_until_ms;
}
