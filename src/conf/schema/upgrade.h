/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the stores, revisions and files of earlier releases usable after an attribute has been
 * removed, or has been given another default. Both kinds are rows of the table in upgrade.c.
 *
 * A removed attribute is ignored wherever it is read.
 *
 * An attribute whose default has changed is always stored with its value. A stored object without
 * it was therefore written by an earlier release, and is loaded with the former default. No step
 * of the upgrade can be interrupted, and old and new nodes read the same value from a store. */
#pragma once

#include "conf/schema/schema.h"

enum conf_upgrade_kind { CONF_REMOVED, CONF_NEW_DEFAULT };

struct conf_upgrade {
    const char *release; /* that made the change */
    enum conf_upgrade_kind kind;
    const char *class_name; /* of a class of the directory, or of a table of keys in conf/node */
    const char *attribute;
    /* As JSON. CONF_REMOVED: the value whose behaviour remains. CONF_NEW_DEFAULT: the former
     * default. */
    const char *value;
    /* Returns false for an object on which the attribute has no effect. NULL: there is none. */
    bool (*applies)(const json_t *object);
    /* Optional. Makes further changes to an object that has just been given the former default. The
     * object is a shallow copy, so its members must be replaced and not modified. Returns false if
     * out of memory. */
    bool (*adapt)(json_t *object);
};

/* The rows of one kind for a class, one after the other: start with NULL. */
const struct conf_upgrade *conf_next_upgrade(const struct conf_class *class_,
                                             enum conf_upgrade_kind kind,
                                             const struct conf_upgrade *after);
/* Returns NULL if the attribute has no such row. */
const struct conf_upgrade *conf_find_upgrade(const struct conf_class *class_,
                                             enum conf_upgrade_kind kind, const char *attribute);
/* Is this the row's value? It may be given as text, as YAML and x400ctl supply it. */
bool conf_upgrade_has_value(const struct conf_upgrade *row, const json_t *value);

/* Both return the object with a value for each attribute whose default has changed. The result is a
 * new reference, or NULL if out of memory.
 *
 * An object from a store or a revision gets the former default. */
json_t *conf_complete_stored(const struct conf_class *class_, json_t *object);
/* An object that a user supplies gets the schema's default. But if it replaces the object `old`,
 * an omitted attribute keeps its value, because the file or script may be older than the new
 * default. The value null selects the default in either case. */
json_t *conf_complete_given(const struct conf_class *class_, json_t *object, const json_t *old);
