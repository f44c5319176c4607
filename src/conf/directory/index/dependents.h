/* SPDX-License-Identifier: Apache-2.0 */
/* Collects the objects that may depend on other objects, so that a change can examine these and not
 * the whole directory. */
#pragma once

#include "conf/directory/index/names.h"

struct conf_dependents {
    const struct directory *directory;
    unsigned classes;       /* All objects of these classes are included; bits 1 << id. */
    unsigned added_classes; /* the classes of the objects given to conf_dependents_add() */
    struct buf objects;     /* pointers to further objects, in any order and with duplicates */
};

void conf_dependents_init(struct conf_dependents *dependents, const struct directory *directory);
/* Adds the objects that may refer to an object, by its name or by an address. The object may be
 * from another snapshot. References in the conditions of mail rules are not covered. */
void conf_dependents_add(struct conf_dependents *dependents, const struct conf_object *object);
/* Visits each object once, in DN order, and frees the collection. Returns X4_OK or X4_ENOMEM. */
int conf_dependents_visit(struct conf_dependents *dependents, conf_object_fn *each, void *ctx);
