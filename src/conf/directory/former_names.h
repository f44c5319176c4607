/* SPDX-License-Identifier: Apache-2.0 */
/* Maps the former names of renamed objects to their current names.
 *
 * In a snapshot, a rename removes the object, adds it under the new name, and rewrites all
 * references to it. However, the store keeps mail, queue items and archive entries under DNs, and
 * some are still being written under the old DN while the rename is committed. Each snapshot
 * therefore has a record for every name involved in a rename. The records are stored and loaded
 * with the objects, so every node can find the current owner of such data without reading the
 * store. */
#pragma once

#include "conf/directory/directory.h"

/* Returns the object's new DN if it was renamed in this revision, or NULL. */
const char *directory_renamed_in(const struct directory *directory, const char *dn,
                                 int64_t revision);
/* Returns true if an object with this DN has ever been renamed. */
bool directory_was_renamed(const struct directory *directory, const char *dn);
/* Returns the current DN of the object that had `dn` in the given revision. Removals are not
 * recorded, so a new object that reuses the name of a removed object is treated as the same
 * object. */
const char *directory_name_since(const struct directory *directory, const char *dn,
                                 int64_t revision);
/* Returns the object that was most recently renamed from this DN. Returns NULL if there is none, if
 * it has since been removed, or if the DN has been reused. */
const struct conf_object *directory_successor(const struct directory *directory, const char *dn);
/* Calls each() for every former DN that has a successor, passing the DN's original spelling. */
void directory_each_former_name(const struct directory *directory,
                                void (*each)(void *ctx, const char *dn,
                                             const struct conf_object *successor),
                                void *ctx);
/* Returns a stable identifier for a connector, mailbox or rule, for digests and store keys that
 * must survive a rename. For a DN that was never involved in a rename, this is the DN itself. */
const char *directory_lasting_name(const struct directory *directory, const char *dn);

/* ---- for the store --------------------------------------------------------------------------- */

/* Returns the rename record of a DN, or NULL. Unchanged records are shared between snapshots. */
json_t *directory_name_record(const struct directory *directory, const char *dn);
