/* SPDX-License-Identifier: Apache-2.0 */
/* How a mail was offered to the MTA. The MTA recognizes a repetition only by its octets, which
 * depend on the settings and on the other recipients. Both may have changed when the mail server
 * tries again, so they are written down first, and the attempt is repeated as it was, unless
 * the MTA is found to have it (arrival.h). */
#pragma once

#include "gateway/settings.h"

struct attempt {
    struct slice version; /* of the settings */
    struct smtp_envelope envelope;
};

/* The earlier ones of a mail. */
struct attempts {
    const struct gateway *gateway;
    struct digest mail; /* of its sender and its data */
    struct buf stored;
    size_t read;
    struct arena arena;
};

/* Ends the spool. Close them also after an error. */
int attempts_open(struct attempts *all, const struct gateway *g,
                  const struct smtp_envelope *envelope, struct spool *data, struct why *why);
void attempts_close(struct attempts *all);
/* Oldest first; valid until the next call. */
bool attempts_next(struct attempts *all, struct attempt *out);
/* Returns a number for state_withdraw(), or an error. */
int64_t attempts_add(struct attempts *all, struct settings *settings,
                     const struct smtp_envelope *envelope, struct why *why);
/* From which its identifiers are made. */
int attempt_digest(const struct attempts *all, const struct attempt *a, struct digest *out,
                   struct why *why);
