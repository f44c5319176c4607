/* SPDX-License-Identifier: Apache-2.0 */
/* Names arriving files according to the pattern "in-name", and publishes them. The name is chosen
 * while the message is unpacked, so it stays the same after a crash. */
#pragma once

#include "prog/x400drop/incoming/unpack.h"

struct named_part {
    size_t number;    /* the position in the message, starting at 1 */
    const char *name; /* the file name that the sender specified */
    const struct ipm_source *octets;
    bool is_placeholder; /* The message has no body parts, or cannot be split into them. */
    bool is_notice;
};

/* Chooses a name that is free in UNPACKING, and prepares the file's marker there. */
int in_name_choose(struct drop *d, const struct partner *partner, const struct arrival *arrival,
                   struct named_part part, struct path *name);
/* Moves the file, its description and its marker, skipping any that were moved before a crash.
 * *has_appeared is set if this call has moved the file. Returns X4_EEXIST if a name is in use. */
int in_name_publish(struct drop *d, struct path from, struct path to, const char *name,
                    bool *has_appeared);
