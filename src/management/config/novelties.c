/* SPDX-License-Identifier: Apache-2.0 */
/* Lists the classes and attributes that release 0.2.0 lacks, and refuses them during a rolling
 * upgrade (novelties.h). test_upgrade_interface.py holds the list to the recorded releases. 0.3.0
 * lacks nothing. It has today's schema, so the first new attribute needs a way to tell its nodes
 * from ours, such as a new schema. */
#include "management/config/novelties.h"

#include "base/error.h"
#include "management/common/cluster_view.h"

#include <stdio.h>

enum { OLD_SCHEMA = 1 }; /* of PostgreSQL; a node that knows no later one is of that release */

static const struct novelty novelties[] = {
    {"aftn-gateway"},
    {"aftn-tables"},
    {"aftn-user"},
    {"contact"},
    {"connector", "keep-order"},
    {"connector", "reroute-deferred"},
    {"mailbox", "access"},
    {"mailbox", "deliver-to-both"},
    {"mailbox", "drop-folders"},
    {"mailbox", "max-associations"},
    {"mailbox", "password-hash"},
    {"mailbox", "retention"},
    {"mta-defaults", "reroute-deferred"},
    {"server", "access-password"},
    {"server", "max-user-connections"},
    {"server", "track-subjects"},
    {"stack", "client-certificate"},
    {"stack", "client-private-key"},
    {"stack", "passphrase-file"},
    {"stack", "public-hosts"},
    {"stack", "serves"},
};

static bool has(const struct conf_object *object, const struct novelty *n)
{
    return object && strcmp(object->class_->name, n->class_name) == 0 &&
           (!n->attribute || json_object_get(object->json, n->attribute));
}

static void look_at(void *ctx, enum directory_change change, const struct conf_object *before,
                    const struct conf_object *after)
{
    const struct novelty **found = ctx;

    (void)change;
    for (size_t i = 0; !*found && i < sizeof(novelties) / sizeof(*novelties); i++) {
        if (has(after, &novelties[i]) && !has(before, &novelties[i]))
            *found = &novelties[i];
    }
}

const struct novelty *novelty_find(const struct directory *before, const struct directory *after)
{
    const struct novelty *found = NULL;

    directory_diff(before, after, look_at, &found);
    return found;
}

int novelty_check_nodes(const struct control *c, const struct novelty *novelty, char *text,
                        size_t size)
{
    const struct cluster_snapshot *view = cluster_snapshot(c);

    for (size_t i = 0; novelty && i < view->node_count; i++) {
        if (view->nodes[i].dead || view->nodes[i].speaks != OLD_SCHEMA)
            continue;
        snprintf(text, size,
                 "node %s runs an older release, which does not know the %s %s; upgrade all nodes "
                 "first. Nothing was changed",
                 view->nodes[i].name, novelty->attribute ? "attribute" : "class",
                 novelty->attribute ? novelty->attribute : novelty->class_name);
        return X4_ESTATE;
    }
    return X4_OK;
}
