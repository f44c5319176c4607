/* SPDX-License-Identifier: Apache-2.0 */
/* Lists the classes and attributes that the last release lacks, and rejects them during a rolling
 * upgrade (new_attributes.h). test_upgrade_interface.py checks the list against the recorded
 * interface of that release. */
#include "management/common/new_attributes.h"

#include "base/error.h"
#include "base/json.h"
#include "management/common/cluster_view.h"

#include <stdio.h>

/* What the last release lacks. */
static const struct new_attribute new_attributes[] = {
    {NULL},
};

static bool has(const struct conf_object *object, const struct new_attribute *n)
{
    return object && strcmp(object->class_->name, n->class_name) == 0 &&
           (!n->attribute || json_object_get(object->json, n->attribute));
}

static const struct new_attribute *find_in_item(const struct conf_diff_item *item)
{
    for (const struct new_attribute *n = new_attributes; n->release; n++) {
        if (has(item->after, n) && !has(item->before, n))
            return n;
    }
    return NULL;
}

const struct new_attribute *new_attribute_find_in_class(const struct conf_diff *diff,
                                                        enum conf_class_id class_id)
{
    const struct new_attribute *found = NULL;

    for (size_t i = 0; !found && i < diff->count; i++) {
        if (diff->items[i].after && diff->items[i].after->class_->id == class_id)
            found = find_in_item(&diff->items[i]);
    }
    return found;
}

const struct new_attribute *new_attribute_find(const struct conf_diff *diff)
{
    const struct new_attribute *found = NULL;

    for (size_t i = 0; !found && i < diff->count; i++)
        found = find_in_item(&diff->items[i]);
    return found;
}

static bool node_lacks_attribute(const struct cluster_node *node,
                                 const struct new_attribute *new_attribute)
{
    json_t *figures = x4_json_parse(node->figures);
    const char *version = x4_json_text(figures, "version");
    const bool is_older = version && strverscmp(version, new_attribute->release) < 0;

    json_decref(figures);
    return is_older;
}

int new_attribute_check_nodes(const struct control *c, const struct new_attribute *new_attribute,
                              char *text, size_t size)
{
    const struct cluster_snapshot *view = cluster_snapshot(c);

    for (size_t i = 0; new_attribute && i < view->node_count; i++) {
        if (view->nodes[i].dead || !node_lacks_attribute(&view->nodes[i], new_attribute))
            continue;
        snprintf(text, size,
                 "node %s runs an older release, which does not support the %s %s; upgrade all "
                 "nodes first. Nothing was changed",
                 view->nodes[i].name, new_attribute->attribute ? "attribute" : "class",
                 new_attribute->attribute ? new_attribute->attribute : new_attribute->class_name);
        return X4_ESTATE;
    }
    return X4_OK;
}
