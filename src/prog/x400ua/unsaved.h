/* SPDX-License-Identifier: Apache-2.0 */
/* What a store has sent is no longer new there, so a crash would hide all that was under way. An
 * entry therefore has a mark from before it is asked for until it is saved or shown: an empty file,
 * named by its number, in a folder beside the profile. A marked entry still counts as new. */
#pragma once

#include "prog/x400ua/x400ua.h"

/* Marks those of so many entries that are not known to have been fetched. True: that is on disk. */
bool unsaved_mark(const struct profile *p, const json_t *entries, size_t from, size_t count);
void unsaved_unmark(const struct profile *p, json_int_t number);
/* The marked numbers, as the keys of a new object; NULL if there are none. */
json_t *unsaved_read(const struct profile *p);
