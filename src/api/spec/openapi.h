/* SPDX-License-Identifier: Apache-2.0 */
/* The OpenAPI 3 documents. Both functions return a new reference, or NULL without memory. */
#pragma once

#include <jansson.h>

/* Describes all routes. class_schemas has the schema of each configuration class; the function
 * takes its reference. */
json_t *api_openapi_full(const char *version, json_t *class_schemas);
/* Describes only the routes that accept a token, and the types that they use. */
json_t *api_openapi_mail(void);

/* {schemas, routes} as JSON, generated from types/ by tools/api-schemas. */
extern const char api_schemas[];
