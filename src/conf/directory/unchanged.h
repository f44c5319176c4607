/* SPDX-License-Identifier: Apache-2.0 */
/* Finds out whether work that depends only on certain classes has to be repeated after a change. */
#pragma once

#include "conf/directory/directory.h"

/* Returns true if both snapshots have the very same objects in these classes (bits 1 << id). Unlike
 * directory_diff(), this also detects a change of an inherited value. It returns false if `before`
 * is NULL, and may return false for equal objects that were created separately. */
bool directory_is_unchanged(const struct directory *before, const struct directory *after,
                            unsigned classes);
