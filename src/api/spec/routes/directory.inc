/* SPDX-License-Identifier: Apache-2.0 */
/* The routes of the API that read, change and export the configuration, and that list, compare and
 * revert its revisions. ../routes.inc explains the rows. */

#define DRY_RUN {"dry-run", "boolean", "only return what would change"}
#define REVISION_COMMENT {"comment", "string", "reason for the change; saved with the revision"}
/* The parameters of every route that changes the configuration. */
#define CHANGE_PARAMS DRY_RUN, REVISION_COMMENT, \
    {"if-no-impact", "boolean", "if the change has harms, perform only a dry run"}, \
    {"if-no-warning", "boolean", "a synonym of if-no-impact"}, \
    {"if-harmless", "boolean", "the former name of if-no-impact"}, \
    {"if-revision", "integer", "apply the change only if this is the current revision", 1}

ROUTE(GET, "/v1/schema", VIEW, NONE, JSON, admin_get_schema, HERE(ALWAYS),
      "Get the configuration schema: classes and attributes")
ROUTE(GET, "/v1/objects", VIEW, NONE, JSON, admin_get_objects, HERE(ALWAYS),
      "List configuration objects, optionally of one class",
      PARAMS({"class", "string", "only objects of this class; gateway connectors require "
                                 "'effective'"},
             {"effective", "boolean", "include inherited values and defaults"}))
ROUTE(GET, "/v1/objects{dn}", VIEW, NONE, JSON, admin_get_object, HERE(ALWAYS),
      "Get an object", PARAMS({"effective", "boolean", "include inherited values and defaults"}))
EDIT(PUT, "/v1/objects{dn}", CONFIGURE, JSON, JSON, directory_put, HERE(STORE),
     "Create or replace an object", PARAMS(CHANGE_PARAMS))
EDIT(PATCH, "/v1/objects{dn}", CONFIGURE, JSON, JSON, directory_patch, HERE(STORE),
     "Change attributes of an object; null resets an attribute to its default, and keys such as "
     "members+ and members- add or remove list values",
     PARAMS(CHANGE_PARAMS))
EDIT(DELETE, "/v1/objects{dn}", CONFIGURE, NONE, JSON, admin_delete_object, HERE(STORE),
     "Remove an object", PARAMS(CHANGE_PARAMS))
EDIT(POST, "/v1/objects", CONFIGURE, JSON, JSON, admin_add_object, HERE(STORE),
     "Add an object by name; its DN, address and stack are derived from the site",
     PARAMS(CHANGE_PARAMS))
EDIT(POST, "/v1/rename", CONFIGURE, JSON, JSON, admin_rename_object, HERE(STORE),
     "Rename an object, keeping its mail and updating references to it", PARAMS(CHANGE_PARAMS))
CALL(GET, "/v1/partner", VIEW, NONE, JSON, partner, HERE(ALWAYS),
     "Get the connection details that a partner needs to reach this MTA",
     PARAMS({"connector", "string", "DN of the connector to that partner, if one exists"},
            {"secrets", "boolean", "include the local password; requires configure rights"}))
ROUTE(POST, "/v1/apply", CONFIGURE, DOCUMENT, JSON, admin_apply, HERE(STORE),
      "Apply a configuration file atomically; returns the changes",
      PARAMS(CHANGE_PARAMS,
             {"replace", "boolean", "remove objects that are not in the file"},
             {"file", "string", "name of the file, for error messages"}))
ROUTE(GET, "/v1/export", VIEW, NONE, TEXT, admin_export, HERE(ALWAYS),
      "Export the configuration as a file",
      PARAMS({"format", "string", "yaml (default) or json", .words = "yaml|json"},
             {"secrets", "boolean", "include plaintext passwords; requires configure rights"}))
ROUTE(POST, "/v1/sheet", CONFIGURE, SHEET, JSON, admin_import_sheet, HERE(STORE),
      "Import mailboxes, lists and contacts from a CSV file atomically",
      PARAMS(CHANGE_PARAMS,
             {"site", "string", "site name or DN; optional if only one site has a server"},
             {"source", "string", "treat the file as a full export of this source; see "
                                  "x400-sheet(5)"},
             {"force", "boolean", "with source: also apply the changes that have warnings"},
             {"encoding", "string", "file encoding, if not UTF-8 or UTF-16; default windows-1252"},
             {"limit", "integer", "maximum number of changes to return; default all", 1, INT32_MAX},
             {"file", "string", "name of the file, for error messages"}))
CALL(GET, "/v1/sources", VIEW, NONE, JSON, sources, HERE(STORE),
     "Get the result of the last sync of each source")
CALL(POST, "/v1/sources", CONFIGURE, NONE, JSON, source_run, HERE(STORE), "Report a sync result",
     PARAMS({"source", "string", "source name"}, {"failure", "string", "why the sync failed"},
            {"left-out", "integer", "the number of skipped rows", 0, INT32_MAX},
            {"withheld", "integer", "the number of changes that need confirmation", 0, INT32_MAX},
            {"detail", "string", "reason for the first withheld change, or else the first "
                                 "skipped row"},
            {"alarm", "integer", "seconds until a successful sync is overdue; 0 or omitted: stop "
                                 "monitoring the source",
             0, INT32_MAX}))
ROUTE(GET, "/v1/sheet", VIEW, NONE, OCTETS, admin_export_sheet, HERE(ALWAYS),
      "Export the mailboxes, lists and contacts of a site as a CSV file",
      PARAMS({"form", "string", "plain (default), or exchange for Exchange's directory import",
              .words = "plain|exchange"},
             {"site", "string", "site name or DN; optional if only one site has a server"}))
ROUTE(GET, "/v1/directory", VIEW, NONE, JSON, admin_get_directory, HERE(ALWAYS),
      "List the children of a directory node, or search its subtree by class, name or text",
      PARAMS({"parent", "string", "DN of the node; default: the root"},
             {"class", "string", "only objects of this class"},
             {"name", "string", "a short name, as accepted by x400ctl"},
             {"search", "string", "words that must all occur in the name or the attributes"},
             {"limit", "integer", "maximum number to return, 1..1000; default 100", 1, 1000},
             {"cursor", "string", "the 'next' value from the previous page"}))
CALL(GET, "/v1/revisions", VIEW, NONE, JSON, revisions, HERE(STORE),
     "List configuration revisions, newest first",
     PARAMS({"object", "string", "only revisions that affect the object with this DN"},
            {"search", "string", "text to find in the user name, comment or summary"},
            {"since-ms", "integer", "at or after this time", .is_time = true},
            {"until-ms", "integer", "before this time", .is_time = true},
            {"limit", "integer", "maximum number to return; default 50", 1, 1000},
            {"cursor", "integer", "the 'next' value from the previous page", 1}))
CALL(GET, "/v1/revisions/compare", VIEW, NONE, JSON, revisions_compare, HERE(STORE),
     "Compare two configuration revisions",
     PARAMS({"from", "integer", "the earlier revision; 1 is the initial configuration", 1},
            {"to", "integer", "the later revision; default: the current revision", 1}))
CALL(GET, "/v1/revisions/{id}", VIEW, NONE, JSON, revision, HERE(STORE),
     "Get a revision and its changes",
     PARAMS({"limit", "integer", "maximum number of objects to return", 1}))
ROUTE(POST, "/v1/revisions/{id}/revert", CONFIGURE, NONE, JSON, admin_revert, HERE(STORE),
      "Roll back a revision; later changes are kept", PARAMS(CHANGE_PARAMS))
