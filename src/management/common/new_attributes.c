/* SPDX-License-Identifier: Apache-2.0 */
/* Lists the classes and attributes that earlier releases lack, and rejects them during a rolling
 * upgrade (new_attributes.h). test_upgrade_interface.py checks the list against the recorded
 * interfaces of those releases. */
#include "management/common/new_attributes.h"

#include "base/error.h"
#include "base/json.h"
#include "conf/directory/index/served.h"
#include "conf/directory/rules/rules.h"
#include "conf/schema/dependent.h"
#include "management/common/cluster_view.h"

#include <stdio.h>

enum { OLD_SCHEMA = 1 }; /* the highest PostgreSQL schema version that release 0.2 supports */

/* The first rows of the table apply only if the gateway's "connector" attribute is stored rather
 * than implied. See conf/directory/index/served.h. */
enum { CONNECTOR_ROWS = 2 };

/* Newer attributes are listed first, because they are the most likely to be unsupported. */
static const struct new_attribute new_attributes[] = {
    {"0.4", "aftn-gateway", "connector"},
    {"0.4", "gateway", "connector"},
    {"0.9", "mailbox", "away-deputy"},
    {"0.6", "rule"},
    {"0.6", "server", "default-size-quota"},
    {"0.6", "server", "disk-alarm"},
    {"0.6", "server", "working-days"},
    {"0.6", "swim-gateway", "default-kind"},
    {"0.6", "swim-gateway", "subscription-name"},
    {"0.6", "swim-gateway", "topics"},
    {"0.5", "swim-gateway"},
    {"0.5", "account", "logins"},
    {"0.5", "connector", "collect-alarm"},
    {"0.5", "list", "enabled"},
    {"0.5", "server", "alert-grace"},
    {"0.5", "stack", "connect-from"},
    {"0.4", "account", "source"},
    {"0.4", "alias", "source"},
    {"0.4", "list", "source"},
    {"0.4", "mailbox", "source"},
    {"0.4", "account", "ldap-dn"},
    {"0.4", "aftn-gateway", "drop-labels-up-to"},
    {"0.4", "aftn-gateway", "send-back"},
    {"0.4", "aftn-tables", "routes"},
    {"0.4", "connector", "aftn-centre"},
    {"0.4", "connector", "aftn-routes"},
    {"0.4", "connector", "drop-labels-up-to"},
    {"0.4", "connector", "new-remote-mta-password"},
    {"0.4", "connector", "old-password-until"},
    {"0.4", "connector", "originators"},
    {"0.4", "connector", "silence-alarm"},
    {"0.4", "gateway", "drop-labels-up-to"},
    {"0.4", "mailbox", "collect-alarm"},
    {"0.4", "mailbox", "size-quota"},
    {"0.4", "server", "collect-alarm"},
    {"0.4", "stack", "behind-nat"},
    {"0.4", "server", "backup-alarm"},
    {"0.3", "aftn-gateway"},
    {"0.3", "aftn-tables"},
    {"0.3", "aftn-user"},
    {"0.3", "contact"},
    {"0.3", "connector", "keep-order"},
    {"0.3", "connector", "reroute-deferred"},
    {"0.3", "mailbox", "access"},
    {"0.3", "mailbox", "deliver-to-both"},
    {"0.3", "mailbox", "drop-folders"},
    {"0.3", "mailbox", "max-associations"},
    {"0.3", "mailbox", "password-hash"},
    {"0.3", "mailbox", "retention"},
    {"0.3", "mta-defaults", "reroute-deferred"},
    {"0.3", "server", "access-password"},
    {"0.3", "server", "max-user-connections"},
    {"0.3", "server", "track-subjects"},
    {"0.3", "stack", "client-certificate"},
    {"0.3", "stack", "client-private-key"},
    {"0.3", "stack", "passphrase-file"},
    {"0.3", "stack", "public-hosts"},
    {"0.3", "stack", "serves"},
};

/* An older node cannot compile a condition with this field. */
static const struct new_attribute sender_lists = {
    .release = "0.7", .class_name = "rule", .attribute = "condition with from-member-of"};

/* Needed beside 0.8, whose nodes would reorder air traffic, or wrap files for a 1984 peer. */
static const struct {
    const char *name;
    struct new_attribute refusal;
} dependent_defaults[] = {
    {"keep-order",
     {.release = "0.9", .class_name = "connector", .attribute = "keep-order as a default"}},
    {"body-parts",
     {.release = "0.9", .class_name = "connector", .attribute = "body-parts as a default"}},
};

static const struct new_attribute *find_dependent_default(const struct conf_diff_item *item)
{
    for (size_t i = 0; i < sizeof(dependent_defaults) / sizeof(*dependent_defaults); i++) {
        const char *name = dependent_defaults[i].name;

        if (item->after && conf_uses_dependent_default(item->after, name) &&
            !(item->before && conf_uses_dependent_default(item->before, name)))
            return &dependent_defaults[i].refusal;
    }
    return NULL;
}

static bool has(const struct conf_object *object, const struct new_attribute *n)
{
    return object && strcmp(object->class_->name, n->class_name) == 0 &&
           (!n->attribute || json_object_get(object->json, n->attribute));
}

/* Compares rows by release. Within one release, the earlier table row counts as newer. */
static bool is_newer(const struct new_attribute *row, const struct new_attribute *other)
{
    const int order = other ? strverscmp(row->release, other->release) : 1;

    return order > 0 || (order == 0 && row < other);
}

static void find_newest_in_item(const struct conf_diff_item *item,
                                const struct new_attribute **found)
{
    for (size_t i = CONNECTOR_ROWS; i < sizeof(new_attributes) / sizeof(*new_attributes); i++) {
        if (is_newer(&new_attributes[i], *found) && has(item->after, &new_attributes[i]) &&
            !has(item->before, &new_attributes[i]))
            *found = &new_attributes[i];
    }
}

const struct new_attribute *new_attribute_find_in_class(const struct conf_diff *diff,
                                                        enum conf_class_id class_id)
{
    const struct new_attribute *found = NULL;

    for (size_t i = 0; i < diff->count; i++) {
        if (diff->items[i].after && diff->items[i].after->class_->id == class_id)
            find_newest_in_item(&diff->items[i], &found);
    }
    return found;
}

const struct new_attribute *new_attribute_find(const struct conf_diff *diff)
{
    const struct new_attribute *found = NULL;

    for (const struct conf_object *o = NULL; (o = conf_next_served(diff->after, o));) {
        if (conf_must_store_connector(diff->after, o) &&
            !conf_must_store_connector(diff->before, directory_find(diff->before, o->dn)))
            found = new_attributes;
    }
    for (size_t i = 0; i < diff->count; i++) {
        const struct conf_object *o = diff->items[i].after;
        const struct new_attribute *dependent = find_dependent_default(&diff->items[i]);

        if (dependent)
            return dependent;
        find_newest_in_item(&diff->items[i], &found);
        if (!o || o->class_->id != CONF_RULE)
            continue;
        if (found && strverscmp(found->release, sender_lists.release) >= 0)
            continue;
        if (conf_rule_has_sender_list(diff->after, o, NULL, NULL))
            found = &sender_lists;
    }
    return found;
}

/* A node publishes its release shortly after startup. Until then, only its schema version shows
 * whether it is too old. */
static bool node_lacks_attribute(const struct cluster_node *node,
                                 const struct new_attribute *new_attribute)
{
    json_t *figures = x4_json_parse(node->figures);
    const char *version = x4_json_text(figures, "version");
    const bool is_older = version && strverscmp(version, new_attribute->release) < 0;

    json_decref(figures);
    return is_older || node->speaks == OLD_SCHEMA;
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
