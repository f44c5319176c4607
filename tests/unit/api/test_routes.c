/* SPDX-License-Identifier: Apache-2.0 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "api/server/handlers/handlers.h"
#include "api/spec/openapi.h"

#include <stdio.h>
#include <stdlib.h>

static void paths_are_matched(void **state)
{
    static const struct {
        const char *pattern, *path;
        bool fits;
        const char *dn;
        int64_t id;
    } cases[] = {
        {"/v1/status", "/v1/status", true, "", 0},
        {"/v1/status", "/v1/status/", false, "", 0},
        {"/v1/status", "/v1/statu", false, "", 0},
        {"/v1/objects{dn}", "/v1/objects/o=A", true, "/o=A", 0},
        {"/v1/objects{dn}", "/v1/objects/o=A/cn=to Paris", true, "/o=A/cn=to Paris", 0},
        {"/v1/objects{dn}", "/v1/objects", false, "", 0},
        {"/v1/objects{dn}", "/v1/objects/", false, "", 0},
        {"/v1/objects{dn}", "/v1/objects/o=A/", false, "", 0},
        {"/v1/objects{dn}", "/v1/objects/o=A/open", false, "", 0},
        {"/v1/connectors{dn}/open", "/v1/connectors/o=A/cn=open/open", true, "/o=A/cn=open", 0},
        {"/v1/queue/{id}", "/v1/queue/42", true, "", 42},
        {"/v1/queue/{id}", "/v1/queue/", false, "", 0},
        {"/v1/queue/{id}", "/v1/queue/4x", false, "", 0},
        {"/v1/queue/{id}", "/v1/queue/-4", false, "", 0},
        {"/v1/queue/{id}", "/v1/queue/999999999999999999", true, "", 999999999999999999},
        {"/v1/queue/{id}", "/v1/queue/9223372036854775807", true, "", INT64_MAX},
        {"/v1/queue/{id}", "/v1/queue/9223372036854775808", false, "", 0},
        {"/v1/queue/{id}", "/v1/queue/9999999999999999999", false, "", 0},
        {"/v1/mailboxes{dn}/{id}/content", "/v1/mailboxes/o=A/cn=b/7/content", true, "/o=A/cn=b",
         7},
        {"/v1/mailboxes{dn}/{id}", "/v1/mailboxes/o=A/cn=b/7/content", false, "", 0},
    };

    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct route_match match = {.id = 0};

        assert_int_equal(api_path_fits(cases[i].pattern, cases[i].path, &match), cases[i].fits);
        if (cases[i].fits) {
            assert_string_equal(match.dn, cases[i].dn);
            assert_int_equal(match.id, cases[i].id);
        }
    }
}

static void long_names_are_refused(void **state)
{
    struct route_match match;
    struct buf path;

    (void)state;
    buf_init(&path, 2048);
    buf_text(&path, "/v1/objects");
    while (path.len <= strlen("/v1/objects") + ROUTE_DN_MAX)
        buf_text(&path, "/cn=0123456789");
    assert_false(api_path_fits("/v1/objects{dn}", buf_cstr(&path), &match));
    buf_free(&path);
}

/* What only looks needs no right; what changes does. */
static void rights_follow_methods(void **state)
{
    const struct api_route *routes = api_routes;

    (void)state;
    for (size_t i = 0; i < API_ROUTE_COUNT; i++) {
        bool looks = strcmp(routes[i].method, "GET") == 0;
        bool private = strncmp(routes[i].path, "/v1/mailboxes{dn}", 17) == 0 ||
                       strncmp(routes[i].path, "/v1/queue/{id}/", 15) == 0 ||
                       strncmp(routes[i].path, "/v1/remains/", 12) == 0 ||
                       strncmp(routes[i].path, "/v1/mail/inbox", 14) == 0 ||
                       strcmp(routes[i].path, "/v1/mailboxes/stream") == 0 ||
                       strcmp(routes[i].path, "/v1/accounts") == 0 ||
                       strcmp(routes[i].path, "/v1/aftn/export") == 0 ||
                       strcmp(routes[i].path, "/v1/aftn/last-relayed") == 0 ||
                       strcmp(routes[i].path, "/v1/archive/mbox") == 0 ||
                       strcmp(routes[i].path, "/v1/archive") == 0 ||
                       strncmp(routes[i].path, "/v1/archive/{id}", 16) == 0 ||
                       strcmp(routes[i].path, "/v1/traces/data") == 0 ||
                       strcmp(routes[i].path, "/v1/backup") == 0;

        assert_int_equal(routes[i].rights == API_VIEW, looks && !private);
        assert_true(strlen(routes[i].doc) > 5);
    }
}

static void side_programs_are_confined_and_watched(void **state)
{
    unsigned marks = 0;

    (void)state;
    for (size_t i = SIDE_CONSOLE + 1; i < side_program_count; i++) {
        const struct side_program *p = &side_programs[i];
        const struct conf_class *class_ = conf_class_find(p->class_name);

        assert_int_equal(__builtin_popcount(p->rights & API_PROGRAM), 1);
        assert_false(p->rights & marks);
        marks |= p->rights & API_PROGRAM;
        assert_non_null(class_);
        assert_true(p->rights == API_DROP || conf_attribute_find(class_, "connector"));
        for (const struct side_request *r = p->requests; r->method; r++)
            assert_non_null(api_route_named(r->method, r->path));
    }
}

static const json_t *dig(const json_t *tree, const char *a, const char *b)
{
    return json_object_get(json_object_get(tree, a), b);
}

/* The description has every route with its method, and every attribute with its limits. */
static void openapi_describes_everything(void **state)
{
    json_t *api = admin_openapi("1.2.3");
    const json_t *paths = json_object_get(api, "paths"), *window;
    const struct api_route *routes = api_routes;

    (void)state;
    assert_non_null(api);
    assert_string_equal(json_string_value(json_object_get(api, "openapi")), "3.0.3");
    assert_string_equal(json_string_value(dig(api, "info", "version")), "1.2.3");
    for (size_t i = 0; i < API_ROUTE_COUNT; i++) {
        char method[16];
        const json_t *operation;

        snprintf(method, sizeof(method), "%s", routes[i].method);
        for (char *p = method; *p; p++)
            *p = (char)(*p | 0x20);
        operation = dig(paths, routes[i].path, method);
        assert_non_null(operation);
        assert_int_equal(json_object_get(operation, "requestBody") != NULL,
                         routes[i].body != API_BODY_NONE);
        assert_non_null(dig(operation, "responses", "200"));
    }
    for (int id = 0; id < CONF_NODE; id++) {
        const struct conf_class *class_ = conf_class((enum conf_class_id)id);
        const json_t *properties = json_object_get(
            dig(json_object_get(api, "components"), "schemas", class_->name), "properties");

        for (size_t i = 0; i < class_->count; i++)
            assert_non_null(json_object_get(properties, class_->attributes[i].name));
        assert_int_equal(json_object_size(properties), class_->count + 1);
    }
    window = json_object_get(
        json_object_get(dig(json_object_get(api, "components"), "schemas", "connector"),
                        "properties"),
        "window-size");
    assert_int_equal(json_integer_value(json_object_get(window, "minimum")), 1);
    assert_int_equal(json_integer_value(json_object_get(window, "maximum")), 64);
    assert_int_equal(json_integer_value(json_object_get(window, "default")), 64);
    json_decref(api);
}

/* The types name each route once more, for TypeScript. Without its line there, the answers of a
 * route would be neither described nor checked. */
static void routes_and_types_agree(void **state)
{
    json_t *types = json_loads(api_schemas, 0, NULL);
    size_t typed = 0;

    (void)state;
    for (const struct api_route *r = api_routes; r < api_routes + API_ROUTE_COUNT; r++) {
        char name[128];
        const json_t *shapes;

        snprintf(name, sizeof(name), "%s %s", r->method, r->path);
        shapes = dig(types, "routes", name);
        typed += shapes != NULL;
        if ((r->answer == API_ANSWER_JSON && !json_object_get(shapes, "answer")) ||
            (r->body == API_BODY_JSON && !json_object_get(shapes, "body")))
            fail_msg("add %s to interface Routes in src/api/spec/types", name);
    }
    assert_int_equal(json_object_size(json_object_get(types, "routes")), typed);
    json_decref(types);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(paths_are_matched),
        cmocka_unit_test(side_programs_are_confined_and_watched),
        cmocka_unit_test(long_names_are_refused),
        cmocka_unit_test(rights_follow_methods),
        cmocka_unit_test(openapi_describes_everything),
        cmocka_unit_test(routes_and_types_agree),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
