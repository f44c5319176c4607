/* SPDX-License-Identifier: Apache-2.0 */
/* Remembers what has become of the names that objects had before they were renamed.
 *
 * In a snapshot, a rename removes the object, adds it under the new name, and rewrites whatever
 * refers to it. But the store keeps mail, queue items and archive entries under DNs, and some of
 * them are still being written under the old one while the rename is committed. So each snapshot
 * also has a record for every name that a rename has concerned. The records are stored and loaded
 * with the objects, so every node can tell without a read of the store where such things belong. */
#pragma once

#include "conf/directory/directory.h"

/* The DN that this revision has given to the object of that name; NULL if it did not rename it. */
const char *directory_renamed_in(const struct directory *directory, const char *dn,
                                 int64_t revision);
/* Has any object of this name ever been renamed? */
bool directory_was_renamed(const struct directory *directory, const char *dn);
/* The present DN of the object that had this one in that revision. Removals are not recorded, so an
 * object that is added under the name of a removed one counts as that. */
const char *directory_name_since(const struct directory *directory, const char *dn,
                                 int64_t revision);
/* The object that last had this name and has lost it by renaming. NULL: there is none, it has been
 * removed since, or the name has been given to another. */
const struct conf_object *directory_successor(const struct directory *directory, const char *dn);
/* Calls each() with every former DN that has a successor, spelt as it was. */
void directory_each_former_name(const struct directory *directory,
                                void (*each)(void *ctx, const char *dn,
                                             const struct conf_object *successor),
                                void *ctx);
/* A text that stands for a connector or mailbox whatever it is called, for digests and notes that
 * must outlast a rename. Unless a rename has concerned the name, it is the DN itself. */
const char *directory_lasting_name(const struct directory *directory, const char *dn);

/* ---- for the store --------------------------------------------------------------------------- */

/* The record of a name, or NULL. Snapshots share it as long as it does not change. */
json_t *directory_name_record(const struct directory *directory, const char *dn);
