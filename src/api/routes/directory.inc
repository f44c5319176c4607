/* SPDX-License-Identifier: Apache-2.0 */
/* The configuration. Rows of api/routes.inc. */

ROUTE(GET, "/v1/schema", VIEW, NONE, JSON, admin_get_schema,
      "Classes and attributes of the configuration", NO_PARAMS)
ROUTE(GET, "/v1/objects", VIEW, NONE, JSON, admin_get_objects,
      "All objects of the configuration, or those of a class",
      {"class", "string", "only objects of this class"},
      {"effective", "boolean", "include inherited values and defaults"})
ROUTE(GET, "/v1/objects{dn}", VIEW, NONE, JSON, admin_get_object, "One object",
      {"effective", "boolean", "include inherited values and defaults"})
ROUTE(PUT, "/v1/objects{dn}", CONFIGURE, JSON, JSON, admin_put_object,
      "Create or replace an object", DRY_RUN)
ROUTE(PATCH, "/v1/objects{dn}", CONFIGURE, JSON, JSON, admin_patch_object,
      "Change attributes of an object; null resets an attribute to its default", DRY_RUN)
ROUTE(DELETE, "/v1/objects{dn}", CONFIGURE, NONE, JSON, admin_delete_object, "Remove an object",
      DRY_RUN)
ROUTE(POST, "/v1/apply", CONFIGURE, DOCUMENT, JSON, admin_apply,
      "Apply a site file, all of it or nothing; returns the changes", DRY_RUN,
      {"replace", "boolean", "remove objects that the file does not name"},
      {"file", "string", "name of the file, for error messages"})
ROUTE(GET, "/v1/export", VIEW, NONE, TEXT, admin_export, "The configuration as a site file",
      {"format", "string", "yaml (default) or json"},
      {"secrets", "boolean", "include passwords in clear; needs the right to configure"})
