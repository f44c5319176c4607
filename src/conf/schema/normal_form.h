/* SPDX-License-Identifier: Apache-2.0 */
/* Checks what an administrator has written against the schema, and brings it into the one form in
 * which it is stored: "10m" becomes 600, and a single host becomes a list of one. Two values are
 * therefore the same exactly if their JSON is equal. */
#pragma once

#include "conf/schema/dn.h"
#include "conf/schema/schema.h"

/* Returns the normal form of a value (a new reference), or NULL after an error was added. old is
 * the present value in its normal form, or NULL; what it holds is still accepted when the rules
 * have become stricter. Relative DNs are resolved against base. */
json_t *conf_normal_value(const struct conf_spot *spot, const struct conf_attribute *attribute,
                          const json_t *value, const json_t *old, const char *base);
/* Returns the normal form of an object's attributes in the order of the schema, with "class" left
 * out. old is the object as it is now, or NULL; it also gives the values of secrets written as
 * "***". An error is added for everything that is wrong. */
json_t *conf_normal_object(const struct conf_spot *spot, const struct conf_class *class_,
                           const json_t *object, const json_t *old, const char *base);

/* The normal form of one item of an attribute that names recipients or senders, or NULL after an
 * error was added. */
json_t *conf_normal_party(const struct conf_spot *spot, enum conf_type type, const json_t *value,
                          const char *base);
/* Is such an item the name or DN of a mailbox or list, and not an O/R address or address space? */
bool conf_party_is_name(const char *item);

/* These add the error for a name that the schema does not have, with a suggestion. */
void conf_refuse_class(const struct conf_spot *spot, const char *name);
void conf_refuse_attribute(const struct conf_spot *spot, const struct conf_class *class_,
                           const char *name);
