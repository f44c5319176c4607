/* SPDX-License-Identifier: Apache-2.0 */
/* The objects that a side program serves (api/spec/side_programs.h), and the connectors of those
 * that are gateways.
 *
 * Up to release 0.3.0 a gateway had no attribute "connector". So one that comes without it, from a
 * document or from the store, is given the connector that the other objects imply. From then on it
 * is a reference like any other. The store leaves it out for as long as it is the implied one, so
 * that the old nodes of a cluster can still read the object. */
#pragma once

#include "api/spec/side_programs.h"
#include "conf/directory/directory.h"

/* NULL: no side program serves the object. */
const struct side_program *conf_served_by(const struct conf_object *object);
/* Goes through the served objects without visiting any other. Begin with NULL. */
const struct conf_object *conf_next_served(const struct directory *directory,
                                           const struct conf_object *after);

/* A gateway is what a connector leads to. */
static inline bool conf_is_gateway(const struct conf_class *class_)
{
    return conf_attribute_find(class_, "connector") != NULL;
}

/* Whether this server reaches the gateway only through another MTA of the directory. */
bool conf_gateway_is_elsewhere(const struct directory *directory, const struct conf_object *gateway,
                               const struct conf_object *server);
/* The DN of the connector that the other objects imply, or NULL. */
const char *conf_implied_connector(const struct directory *directory,
                                   const struct conf_object *gateway);
/* Whether the object, which may be NULL, is a gateway whose connector is not the implied one. */
bool conf_must_store_connector(const struct directory *directory, const struct conf_object *object);
