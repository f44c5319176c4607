/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the OpenAPI 3 documents from the route table and the types in types/. In this file,
 * "shapes" is a route's entry in interface Routes, as converted by tools/api-schemas. */
#include "api/spec/openapi.h"

#include "api/spec/spec.h"
#include "base/ascii.h"
#include "base/json.h"

#include <ctype.h>
#include <stdio.h>

#define SCHEMAS "#/components/schemas/"

enum { NAME_SIZE = 128 };

/* The rows of routes.inc. Each is either a tag, or a route that belongs to the last tag. */
static const struct row {
    const char *tag, *description;
    const struct api_route *route;
} rows[] = {
#define ROUTE_TAG(name, text)                               {.tag = (name), .description = (text)},
#define ROUTE(method, path, right, body, answer, name, ...) {.route = API_ROUTE(name)},
#define CALL                                                ROUTE
#include "api/spec/routes.inc"
};

/* Without a format, most generators would use 32 bits for an integer. */
static json_t *scalar_schema(const char *type)
{
    return json_pack("{s:s, s:s*}", "type", type, "format",
                     strcmp(type, "integer") == 0 ? "int64" : NULL);
}

static json_t *binary_schema(void)
{
    return json_pack("{s:s, s:s}", "type", "string", "format", "binary");
}

/* Returns a new reference, or NULL. */
static json_t *shape(const json_t *shapes, const char *name)
{
    return json_incref(json_object_get(shapes, name));
}

/* Takes the reference of schema, which may be NULL. */
static json_t *content(const char *media_type, json_t *schema)
{
    return json_pack("{s:{s:o*}}", media_type, "schema", schema);
}

/* ---- requests -------------------------------------------------------------------------------- */

static const struct api_param path_params[] = {
    {"dn", "string", "distinguished name, including the leading '/'", .need = API_REQUIRED},
    {"id", "integer", "number of the item or entry", .need = API_REQUIRED},
    {0},
};
/* The mail API returns IDs only as strings, which a client must be able to pass back. */
static const struct api_param mail_path_params[] = {
    {"id", "string", "the 'id' of the entry", .need = API_REQUIRED},
    {0},
};

static json_t *parameter(const struct api_param *param, const char *in)
{
    const bool is_required = param->need == API_REQUIRED && !param->unless;

    return json_pack("{s:s, s:s, s:b, s:s, s:o}", "name", param->name, "in", in, "required",
                     is_required, "description", param->doc, "schema", scalar_schema(param->type));
}

static bool is_in_path(const struct api_param *param, const char *path)
{
    char placeholder[NAME_SIZE];

    snprintf(placeholder, sizeof(placeholder), "{%s}", param->name);
    return strstr(path, placeholder) != NULL;
}

static json_t *parameters(const struct api_route *route, const json_t *shapes)
{
    const struct api_param *in_path = route->is_for_applications ? mail_path_params : path_params;
    json_t *list = json_array();

    for (const struct api_param *param = in_path; param->name; param++) {
        if (is_in_path(param, route->path))
            json_array_append_new(list, parameter(param, "path"));
    }
    for (const struct api_param *param = route->params; param && param->name; param++) {
        if (param->doc)
            json_array_append_new(list, parameter(param, "query"));
    }
    JSON_FOR_MEMBER(name, header, json_object_get(shapes, "headers")) {
        json_t *item = json_pack("{s:s, s:s, s:b}", "name", name, "in", "header", "required", 0);

        json_object_update(item, header);
        json_array_append_new(list, item);
    }
    return list;
}

/* Returns NULL if the route has no body. */
static json_t *request_body(const struct api_route *route, const json_t *shapes)
{
    static const struct {
        const char *type, *description;
    } bodies[] = {
        [API_BODY_JSON] = {"application/json", "a JSON object"},
        [API_BODY_DOCUMENT] = {"application/yaml",
                               "a configuration file; application/json is also accepted"},
        [API_BODY_SHEET] = {"text/csv",
                            "a CSV file or an Exchange directory export; see x400-sheet(5)"},
        [API_BODY_SUBMISSION] = {"application/json",
                                 "a JSON object; or, as application/vnd.x400d.submission, the "
                                 "same object on one line and without 'content', followed by a "
                                 "line feed and the raw content"},
    };
    json_t *forms;

    if (route->body == API_BODY_NONE)
        return NULL;
    forms = content(bodies[route->body].type, shape(shapes, "body"));
    if (route->body == API_BODY_SUBMISSION)
        json_object_update_new(forms,
                               content("application/vnd.x400d.submission", shape(shapes, "body")));
    return json_pack("{s:b, s:s, s:o}", "required", 1, "description",
                     bodies[route->body].description, "content", forms);
}

/* ---- responses ------------------------------------------------------------------------------- */

static json_t *answer_content(const struct api_route *route, const json_t *shapes)
{
    switch (route->answer) {
    case API_ANSWER_OCTETS: return content("application/octet-stream", binary_schema());
    case API_ANSWER_EVENTS: return content("text/event-stream", scalar_schema("string"));
    case API_ANSWER_TEXT: return content("text/plain", scalar_schema("string"));
    default: return content("application/json", shape(shapes, "answer"));
    }
}

/* Some generators read every response as text if any of them is JSON, which would corrupt a
 * downloaded attachment. The mail API's downloads therefore declare no type for their errors. */
static json_t *error_content(const struct api_route *route)
{
    if (route->is_for_applications && route->answer == API_ANSWER_OCTETS)
        return NULL;
    return content("application/json", json_pack("{s:s}", "$ref", SCHEMAS "error"));
}

static json_t *one_header(const char *name, const char *type, const char *description)
{
    return json_pack("{s:{s:s, s:o}}", name, "description", description, "schema",
                     scalar_schema(type));
}

/* Takes the references of body and headers, which may be NULL. */
static void add_response(json_t *all, const char *status, const char *description, json_t *body,
                         json_t *headers)
{
    json_object_set_new(all, status,
                        json_pack("{s:s, s:o*, s:o*}", "description", description, "content", body,
                                  "headers", headers));
}

static json_t *responses(const struct api_route *route, const json_t *shapes)
{
    json_t *all = json_object();

    add_response(all, "200", "success", answer_content(route, shapes),
                 shape(shapes, "answer-headers"));
    if (json_object_get(shapes, "accepted"))
        add_response(all, "202", "the job has started",
                     content("application/json", shape(shapes, "accepted")), NULL);
    if (json_object_get(json_object_get(shapes, "headers"), "Range"))
        add_response(all, "206", "the requested range", answer_content(route, shapes),
                     one_header("Content-Range", "string", "the range, and the total length"));
    add_response(all, "default", "an error, as JSON", error_content(route),
                 one_header("Retry-After", "integer", "with the status 429: seconds to wait"));
    return all;
}

/* ---- operations ------------------------------------------------------------------------------ */

/* Unless the route's type specifies an ID, "POST /v1/queue/{id}/hold" gets postQueueByIdHold.
 * Generated clients depend on the ID, so it is derived from the path, which never changes. */
static json_t *operation_id(const char *method, const char *path, const json_t *shapes)
{
    static const char version[] = "/v1/";
    bool starts_word = true;
    struct buf id;

    if (json_object_get(shapes, "operationId"))
        return shape(shapes, "operationId");
    if (strncmp(path, version, strlen(version)) == 0)
        path += strlen(version);
    buf_init(&id, NAME_SIZE);
    buf_printf(&id, "%s", method);
    for (; *path; path++) {
        const uint8_t c = (uint8_t)*path;

        if (c == '{')
            buf_printf(&id, "By");
        else if (ascii_is_alnum(c))
            buf_printf(&id, "%c", starts_word ? toupper(c) : c);
        starts_word = !ascii_is_alnum(c);
    }
    return x4_json_take_text(&id);
}

static json_t *right_names(unsigned rights)
{
    json_t *names = json_array();

    for (unsigned right = 1; right <= rights; right <<= 1) {
        if (rights & right)
            json_array_append_new(names, json_string(api_right_name((enum api_right)right)));
    }
    return names;
}

static const json_t *shapes_of(const json_t *types, const struct api_route *route)
{
    char name[NAME_SIZE];

    snprintf(name, sizeof(name), "%s %s", route->method, route->path);
    return json_object_get(json_object_get(types, "routes"), name);
}

static json_t *token_security(void)
{
    return json_pack("[{s:[]}]", "token");
}

static void add_operation(json_t *paths, const struct api_route *route, const char *tag,
                          const json_t *types)
{
    const json_t *shapes = shapes_of(types, route);
    char method[NAME_SIZE] = "";
    json_t *operation;

    for (size_t i = 0; route->method[i]; i++)
        method[i] = (char)ascii_lower((uint8_t)route->method[i]);
    operation = json_pack("{s:o, s:[s], s:s, s:o*, s:o, s:o*, s:o}", "operationId",
                          operation_id(method, route->path, shapes), "tags", tag, "summary",
                          route->doc, "description", shape(shapes, "description"), "parameters",
                          parameters(route, shapes), "requestBody", request_body(route, shapes),
                          "responses", responses(route, shapes));
    json_object_set_new(operation, "x-right",
                        json_string(route->rights == API_VIEW ? "view" : "control"));
    json_object_set_new(operation, "x-rights", right_names(route->rights));
    if (route->is_for_applications)
        json_object_set_new(operation, "security", token_security());
    if (!json_object_get(paths, route->path))
        json_object_set_new(paths, route->path, json_object());
    json_object_set_new(json_object_get(paths, route->path), method, operation);
}

/* ---- the documents --------------------------------------------------------------------------- */

static json_t *console_server(void)
{
    return json_pack("{s:s, s:s, s:{s:{s:s}}}", "url", "https://{host}/api", "description",
                     "x400-admin", "variables", "host", "default", "localhost:8443");
}

static json_t *socket_server(void)
{
    return json_pack("{s:s, s:s}", "url", "http://localhost", "description",
                     "the control socket /run/x400d/control, which needs no credentials "
                     "and does not serve /v1/mail");
}

static json_t *key_scheme(const char *in, const char *name, const char *description)
{
    return json_pack("{s:s, s:s, s:s, s:s}", "type", "apiKey", "in", in, "name", name,
                     "description", description);
}

static json_t *session_schemes(void)
{
    return json_pack(
        "{s:o, s:o}", "session",
        key_scheme("cookie", "__Host-x400", "Set by POST /session of x400-admin."), "csrf",
        key_scheme("header", "X-X400", "Always 1. Prevents cross-site request forgery."));
}

static json_t *token_schemes(void)
{
    return json_pack("{s:{s:s, s:s, s:s}}", "token", "type", "http", "scheme", "bearer",
                     "description", "Created with: x400ctl token create NAME MAILBOX");
}

/* Adds the members "tags" and "paths". */
static void add_routes(json_t *document, const json_t *types, bool only_for_applications)
{
    json_t *paths = json_object(), *tags = json_array();
    const struct row *tag = rows, *listed_tag = NULL;

    for (const struct row *row = rows; row < rows + sizeof(rows) / sizeof(rows[0]); row++) {
        if (!row->route) {
            tag = row;
            continue;
        }
        if (only_for_applications && !row->route->is_for_applications)
            continue;
        if (tag != listed_tag)
            json_array_append_new(
                tags, json_pack("{s:s, s:s}", "name", tag->tag, "description", tag->description));
        listed_tag = tag;
        add_operation(paths, row->route, tag->tag, types);
    }
    json_object_set_new(document, "tags", tags);
    json_object_set_new(document, "paths", paths);
}

/* Copies the schemas to which value refers, directly or indirectly, from all to used. */
static void collect_schemas(const json_t *value, const json_t *all, json_t *used)
{
    const char *reference = x4_json_text(value, "$ref");
    const char *name = reference ? reference + strlen(SCHEMAS) : NULL;

    if (name && !json_object_get(used, name) &&
        json_object_set(used, name, json_object_get(all, name)) == 0)
        collect_schemas(json_object_get(all, name), all, used);
    JSON_FOR(item, value)
        collect_schemas(item, all, used);
    JSON_FOR_MEMBER(key, member, value)
        collect_schemas(member, all, used);
}

static json_t *new_document(const char *title, const char *version, const char *description)
{
    return json_pack("{s:s, s:{s:s, s:s, s:s}, s:[o]}", "openapi", "3.0.3", "info", "title", title,
                     "version", version, "description", description, "servers", console_server());
}

/* Takes the references of schemas and schemes. */
static void add_components(json_t *document, json_t *schemas, json_t *schemes)
{
    json_object_set_new(document, "components",
                        json_pack("{s:o, s:o}", "schemas", schemas, "securitySchemes", schemes));
}

json_t *api_openapi_full(const char *version, json_t *class_schemas)
{
    json_t *document = new_document("x400d", version, "Administration of the X.400 MTA");
    json_t *types = x4_json_parse(slice_str(api_schemas));
    json_t *schemes = session_schemes();

    json_array_append_new(json_object_get(document, "servers"), socket_server());
    /* The empty alternative is for the control socket. */
    json_object_set_new(document, "security", json_pack("[{s:[], s:[]}, {}]", "session", "csrf"));
    add_routes(document, types, false);
    json_object_update(class_schemas, json_object_get(types, "schemas"));
    json_object_update_new(schemes, token_schemes());
    add_components(document, class_schemas, schemes);
    json_decref(types);
    return document;
}

/* Anyone may read this document, so it states the version of the API and not of the program. */
json_t *api_openapi_mail(void)
{
    json_t *document = new_document("x400d mail API", "1",
                                    "Sends and receives X.400 mail. Later releases may add fields "
                                    "to responses, so clients must ignore unknown fields.");
    json_t *types = x4_json_parse(slice_str(api_schemas));
    json_t *schemas = json_object();

    json_object_set_new(document, "security", token_security());
    add_routes(document, types, true);
    collect_schemas(document, json_object_get(types, "schemas"), schemas);
    add_components(document, schemas, token_schemes());
    json_decref(types);
    return document;
}
