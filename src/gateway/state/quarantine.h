/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps a copy of a message that the gateway cannot convert, so that the operator can look at it.
 * The copies are files in the sub-directory "quarantine" of the gateway's state directory. */
#pragma once

#include "gateway/state/digest.h"

struct quarantine_copy {
    const struct digest *digest; /* It names the file, so a repetition replaces the earlier copy. */
    const char *extension;
    struct slice head; /* The file holds these octets, and then the spool's. */
    struct spool *rest;
};

/* Writes the copy durably, and logs an event with the reason. Returns whether there is a copy. */
bool quarantine(const struct gateway *g, const struct quarantine_copy *copy, const char *reason);
