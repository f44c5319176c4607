/* SPDX-License-Identifier: Apache-2.0 */
/* The steps that "aftn setup" and "swim setup" share. A host can run several gateways of either
 * kind, and both commands take the gateway's AFTN address, followed by KEY=VALUE settings. The
 * functions that return an int return the exit status. */
#pragma once

#include "conf/schema/schema.h"
#include "prog/x400ctl/aviation/aviation.h"
#include "prog/x400ctl/config/gateway_plan.h"

struct gateway_kind {
    const char *description; /* with its article, such as "an AFTN gateway" */
    /* The base name of the node configuration file, the MTA name and the object name of the first
     * gateway. Those of further gateways are derived from them and from --name. */
    const char *stem, *mta_name, *name;
    const char *address_attribute; /* the attribute that gets the command's first argument */
    const struct conf_class *node_keys;
    /* Returns an error message if the node configuration is inconsistent, or NULL. */
    const char *(*check_node)(const struct conf_object *node);
    /* Makes it an error instead of a warning to set a key that must match the new objects. */
    bool rejects_generated_keys;
};

/* Completes the plan, and divides the command's settings between `attributes` and p->node. Nothing
 * is changed yet. */
int setup_begin(struct gateway_plan *p, const struct gateway_kind *kind, json_t *attributes);
/* Fails if the gateway would not start with the planned node configuration. */
int setup_check(const struct gateway_plan *p, const struct gateway_kind *kind);
/* Fails if x400d or another gateway already uses a port or directory (collisions.c). */
int setup_check_collisions(const struct gateway_plan *p);
/* Warns if --directory is not where x400-backup looks for gateways. */
void setup_warn_of_backup(const struct gateway_plan *p);
/* Suggests the command that starts the new gateway. */
void setup_suggest_start(const struct gateway_plan *p);
