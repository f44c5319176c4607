/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps what an earlier release does not know out of the configuration while a node of that release
 * runs. Such a node would follow no further change, and so return the mail of each new mailbox, and
 * it could not start again. */
#pragma once

#include "conf/directory/directory.h"
#include "management/common/common.h"

struct new_attribute {
    const char *release; /* the first that has it */
    const char *class_name;
    const char *attribute; /* NULL: the whole class is new */
};

/* Returns the newest that the change brings in, or NULL. It takes too long for the event loop. */
const struct new_attribute *new_attribute_find(const struct conf_diff *diff);
/* Returns X4_ESTATE, and says why, if something is new and an old node runs. */
int new_attribute_check_nodes(const struct control *c, const struct new_attribute *new_attribute,
                              char *text, size_t size);
