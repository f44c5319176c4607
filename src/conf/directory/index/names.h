/* SPDX-License-Identifier: Apache-2.0 */
/* Finds objects by the names that people type. Each entry has the hashes of its names, by which the
 * set of all objects can be searched (sorted.h). The functions here only narrow a search: they may
 * return objects with other names, so the caller compares the names by its own rules. */
#pragma once

#include "conf/directory/directory.h"

/* Returns the next object in DN order that may have this name, display name, personal name, DN or
 * last part of a DN. Case, spaces, hyphens and underscores are ignored. Start with NULL. */
const struct conf_object *conf_next_called(const struct directory *directory, struct slice name,
                                           const struct conf_object *after);

typedef void conf_object_fn(void *ctx, const struct conf_object *object);
/* Visits the recipients whose name begins with the text, ignoring ASCII case. */
void conf_each_with_prefix(const struct directory *directory, const char *prefix,
                           conf_object_fn *each, void *ctx);
/* Visits the recipients of which the name may be a misspelling, some of them twice. These are its
 * neighbours in alphabetical order, and those with the same ending. Their number is limited, but
 * includes all recipients of a small site. */
void conf_each_similar(const struct directory *directory, const char *name, conf_object_fn *each,
                       void *ctx);

/* Appends the name that listings show for an O/R address, such as "Bob Martin". */
void conf_put_personal_name(const char *address, struct buf *out);
