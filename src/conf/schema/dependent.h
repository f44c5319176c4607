/* SPDX-License-Identifier: Apache-2.0 */
/* Defaults that follow from other attributes of the same object. They are never stored, so they do
 * not depend on how or when the object was created. */
#pragma once

#include "conf/schema/schema.h"

/* Returns the object's built-in defaults, which are object->fallback with the dependent defaults
 * that apply. The result is a new reference, or NULL if out of memory. */
json_t *conf_dependent_defaults(const struct conf_object *object);

/* Returns true if a connector with these attributes routes to A=ICAO or to an AFTN centre. */
bool conf_aftn_is_air_traffic(const json_t *connector);
/* Returns false for an object whose class has no keep-order. */
bool conf_keeps_order(const struct conf_object *object);
/* Returns true if the connector converts contents for a 1984 peer, and has the default body-parts
 * of such a connector. */
bool conf_has_body_parts_of_1984(const struct conf_object *connector);
