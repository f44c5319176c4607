/* SPDX-License-Identifier: Apache-2.0 */
/* Rejects new classes and attributes while the cluster has a node whose release does not support
 * them. Otherwise that node would stop applying configuration changes, bounce the mail for every
 * new mailbox, and fail to restart. */
#pragma once

#include "conf/directory/directory.h"
#include "management/common/common.h"

struct new_attribute {
    const char *release; /* the first release that supports the attribute */
    const char *class_name;
    const char *attribute; /* NULL: the whole class is new */
};

/* Returns a new class or attribute that the change starts to use, or NULL. This is too slow to
 * run on the event loop. */
const struct new_attribute *new_attribute_find(const struct conf_diff *diff);
/* The same for the objects of one class. */
const struct new_attribute *new_attribute_find_in_class(const struct conf_diff *diff,
                                                        enum conf_class_id class_id);
/* Returns X4_ESTATE, with the reason in text, if a running node does not support new_attribute
 * (which may be NULL). */
int new_attribute_check_nodes(const struct control *c, const struct new_attribute *new_attribute,
                              char *text, size_t size);
