/* SPDX-License-Identifier: Apache-2.0 */
/* If-Match and If-None-Match keep a client from overwriting a change that it has not seen. */
#include "fake_backend.h"
#include "http.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

#define MAILBOX " /v1/objects/o=Acme/ou=London/cn=Recipients/cn=zoe"

/* Returns the revision that the answer names, or 0. */
static json_int_t ask(const struct fake_scene *s, const char *request, const char *condition,
                      int status)
{
    const bool has_body = slice_has_prefix(slice_str(request), "PUT");
    struct http_answer answer;
    json_int_t revision;

    http(s->socket, request, condition,
         slice_str(has_body ? "{\"addresses\":[\"/S=Zoe/PRMD=ACME/ADMD= /C=GB/\"]}" : ""), &answer);
    assert_int_equal(answer.status, status);
    revision = json_integer_value(json_object_get(answer.json, "revision"));
    http_free(&answer);
    return revision;
}

static void a_star_stands_for_an_object_that_exists(void **state)
{
    ask(*state, "PUT" MAILBOX, "If-Match: *\r\n", 412);
    ask(*state, "GET" MAILBOX, "", 404);
    ask(*state, "PUT" MAILBOX, "If-None-Match: *\r\n", 200);
    ask(*state, "PUT" MAILBOX, "If-None-Match: *\r\n", 412);
    ask(*state, "DELETE" MAILBOX, "If-Match: *\r\n", 200);
}

static void only_the_present_revision_matches(void **state)
{
    json_int_t revision;
    char condition[96];

    ask(*state, "PUT" MAILBOX, "", 200);
    revision = ask(*state, "GET" MAILBOX, "", 200);
    snprintf(condition, sizeof(condition), "If-Match: \"%lld\"\r\n", revision - 1);
    ask(*state, "DELETE" MAILBOX, condition, 412);
    snprintf(condition, sizeof(condition), "If-Match: \"999\", \"%lld\"\r\n", revision);
    ask(*state, "DELETE" MAILBOX, condition, 200);
    ask(*state, "PUT" MAILBOX, condition, 412);
}

static void a_tag_that_a_proxy_has_weakened_matches_too(void **state)
{
    json_int_t revision;
    char condition[96];

    ask(*state, "PUT" MAILBOX, "", 200);
    revision = ask(*state, "GET" MAILBOX, "", 200);
    snprintf(condition, sizeof(condition), "If-Match: W/\"%lld\"\r\n", revision - 1);
    ask(*state, "DELETE" MAILBOX, condition, 412);
    snprintf(condition, sizeof(condition), "If-Match: W/\"%lld\"\r\n", revision);
    ask(*state, "DELETE" MAILBOX, condition, 200);
}

#define CASE(test) cmocka_unit_test_setup_teardown(test, fake_scene_set_up, fake_scene_tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(a_star_stands_for_an_object_that_exists),
        CASE(only_the_present_revision_matches),
        CASE(a_tag_that_a_proxy_has_weakened_matches_too),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
