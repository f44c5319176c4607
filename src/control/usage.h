/* SPDX-License-Identifier: Apache-2.0 */
/* What fills the store. A few objects are counted at once. Many are counted by the thread that
 * reads ahead, when somebody has asked and for at most a hundredth of the time; the figures are
 * then older. */
#pragma once

#include "mta/mta.h"

struct usage;

struct usage *usage_new(struct mta *mta); /* NULL: out of memory */
void usage_free(struct usage **usage);
/* Counts, or begins to, unless the figures are new enough. */
void usage_refresh(struct usage *usage);
/* Much has been removed: they are not. */
void usage_outdate(struct usage *usage);
/* Adds "used" and "counting" to the disk of a Status. */
void usage_describe(const struct usage *usage, json_t *disk);
/* Writes "; the archive holds 12 MiB" of what holds most, or "". */
void usage_name_largest(const struct usage *usage, char *text, size_t size);
