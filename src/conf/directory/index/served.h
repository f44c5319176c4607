/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the objects that a companion service handles (api/spec/side_programs.h), and the connectors
 * of gateways.
 *
 * If a gateway in a document or in the store lacks the attribute "connector", its connector is
 * inferred from the other objects, and then becomes an ordinary reference. */
#pragma once

#include "api/spec/side_programs.h"
#include "conf/directory/directory.h"

/* Returns the companion service that handles the object, or NULL. */
const struct side_program *conf_served_by(const struct conf_object *object);
/* Iterates over only the objects that companion services handle. Start with `after` set to NULL. */
const struct conf_object *conf_next_served(const struct directory *directory,
                                           const struct conf_object *after);

/* A class is a gateway class if it has a "connector" attribute. */
static inline bool conf_is_gateway(const struct conf_class *class_)
{
    return conf_attribute_find(class_, "connector") != NULL;
}

/* The gateways for air traffic messages, as a set for directory_next_of(). Each has a control
 * position, and serves stations that are known by their AFTN addresses. */
enum { CONF_AIR_GATEWAY_CLASSES = 1u << CONF_AFTN_GATEWAY | 1u << CONF_SWIM_GATEWAY };

/* Returns the gateway to which the connector leads, or NULL. */
const struct conf_object *conf_gateway_behind(const struct directory *directory,
                                              const struct conf_object *connector);
/* Returns true if this server reaches the gateway only through another MTA in the configuration. */
bool conf_gateway_is_elsewhere(const struct directory *directory, const struct conf_object *gateway,
                               const struct conf_object *server);
/* Returns false if conf_implied_connector() is certain to give the same result in both snapshots.
 * The gateway belongs to `after`, and must have the same attributes in `before`. */
bool conf_implied_connector_may_differ(const struct directory *before,
                                       const struct directory *after,
                                       const struct conf_object *gateway);
/* Infers the gateway's connector from routes or names, and returns its DN or NULL. */
const char *conf_implied_connector(const struct directory *directory,
                                   const struct conf_object *gateway);
