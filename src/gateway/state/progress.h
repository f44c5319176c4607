/* SPDX-License-Identifier: Apache-2.0 */
/* Remembers what has become of each recipient of an APDU from the MTA. P1 has one answer for all
 * recipients, so the MTA repeats the APDU while any of them has to wait, and also after a crash.
 * With this record the program gives nobody the message a second time. A repeated APDU waits while
 * its first copy is still being passed on. */
#pragma once

#include "base/cursor.h"
#include "base/list.h"
#include "gateway/state/digest.h"

/* The program's record of one recipient's outcome. Its packed form is stored in the state. */
struct outcome_type {
    size_t size;
    void (*pack)(struct buf *out, const void *outcome);
    void (*unpack)(struct cursor *in, void *outcome);
};

/* The program sets the first four members, and leaves the others zero. */
struct progress {
    const struct gateway *gateway;
    const struct outcome_type *type;
    struct digest apdu;
    size_t count;     /* of recipients */
    void *outcomes;   /* The program writes those that are not settled. */
    bool *settled;    /* For each recipient, whether its outcome is final. */
    int64_t since_ms; /* When the first recipient was settled, or 0 if none is. */
    struct buf unwritten;
    struct list link; /* among the APDUs that are being passed on */
};

/* Waits while another thread is passing on a copy of the same APDU, and then reads what is settled
 * into the arena. mts_id is for events. progress_end() must follow, also after an error. */
int progress_begin(struct progress *p, struct slice mts_id, struct arena *arena, struct why *why);
/* Makes the recipient's present outcome final. */
void progress_settle(struct progress *p, size_t recipient);
/* Makes the final outcomes durable. After an error they may be unknown when the MTA repeats the
 * APDU. */
int progress_flush(struct progress *p);
void progress_end(struct progress *p);
