/* SPDX-License-Identifier: Apache-2.0 */
/* What has become of the recipients of an APDU so far. P1 has one answer for all of them, so the
 * MTA repeats it while any has to wait, and also after a crash. */
#pragma once

#include "prog/x400gw/converter/converter.h"

struct progress {
    const struct conversion *of;
    bool *settled; /* for each recipient: its outcome is final */
    struct mixer_outcome *outcomes;
    int64_t since_ms; /* when the first was settled; 0: none is */
    struct buf news;
};

/* By c->digest, into c->arena. */
int progress_recall(struct progress *p, struct conversion *c, size_t recipients);
/* Makes the recipient's present outcome final. */
void progress_settle(struct progress *p, size_t recipient);
/* Writes that to the disk. After an error, a repetition would not know of it. */
int progress_flush(struct progress *p);
