/* SPDX-License-Identifier: Apache-2.0 */
/* The configuration. Rows of api/spec/routes.inc. */

#define REVISION_COMMENT {"comment", "string", "why; kept with the revision"}

ROUTE(GET, "/v1/schema", VIEW, NONE, JSON, admin_get_schema,
      "Classes and attributes of the configuration", NO_PARAMS)
ROUTE(GET, "/v1/objects", VIEW, NONE, JSON, admin_get_objects,
      "All objects of the configuration, or those of a class",
      {"class", "string", "only objects of this class"},
      {"effective", "boolean", "include inherited values and defaults"})
ROUTE(GET, "/v1/objects{dn}", VIEW, NONE, JSON, admin_get_object, "One object",
      {"effective", "boolean", "include inherited values and defaults"})
ROUTE(PUT, "/v1/objects{dn}", CONFIGURE, JSON, JSON, admin_put_object,
      "Create or replace an object", DRY_RUN, REVISION_COMMENT)
ROUTE(PATCH, "/v1/objects{dn}", CONFIGURE, JSON, JSON, admin_patch_object,
      "Change attributes of an object; null resets an attribute to its default",
      DRY_RUN, REVISION_COMMENT)
ROUTE(DELETE, "/v1/objects{dn}", CONFIGURE, NONE, JSON, admin_delete_object, "Remove an object",
      DRY_RUN, REVISION_COMMENT)
ROUTE(POST, "/v1/apply", CONFIGURE, DOCUMENT, JSON, admin_apply,
      "Apply a site file, all of it or nothing; returns the changes", DRY_RUN, REVISION_COMMENT,
      {"replace", "boolean", "remove objects that the file does not name"},
      {"file", "string", "name of the file, for error messages"})
ROUTE(GET, "/v1/export", VIEW, NONE, TEXT, admin_export, "The configuration as a site file",
      {"format", "string", "yaml (default) or json"},
      {"secrets", "boolean", "include passwords in clear; needs the right to configure"})
ROUTE(GET, "/v1/directory", VIEW, NONE, JSON, admin_get_directory,
      "The children of a node; with class, name or search, the objects below it that fit",
      {"parent", "string", "DN of the node; default: the root"},
      {"class", "string", "only objects of this class"},
      {"name", "string", "a short name, as x400ctl takes it"},
      {"search", "string", "words that all occur in the name or the attributes"},
      {"limit", "integer", "at most so many, up to 1000 (100)"},
      {"cursor", "string", "next of the page before"})
CALL(GET, "/v1/revisions", VIEW, NONE, JSON, revisions, "Changes of the configuration, newest first",
     {"object", "string", "only those of the object with this DN"},
     {"search", "string", "text in the user, the comment or the summary"},
     {"limit", "integer", "at most so many (50)", 1, 1000},
     {"cursor", "integer", "next of the page before", 1})
CALL(GET, "/v1/revisions/compare", VIEW, NONE, JSON, revisions_compare,
     "The difference between the configurations after two revisions",
     {"from", "integer", "the earlier one; 1 is the first configuration", 1},
     {"to", "integer", "the later one; default: the one in force", 1})
CALL(GET, "/v1/revisions/{id}", VIEW, NONE, JSON, revision, "One revision with its difference",
     {"limit", "integer", "at most so many of its objects", 1})
ROUTE(POST, "/v1/revisions/{id}/revert", CONFIGURE, NONE, JSON, admin_revert,
      "Take a revision back; later changes stay", DRY_RUN, REVISION_COMMENT)
