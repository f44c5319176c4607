/* SPDX-License-Identifier: Apache-2.0 */
/* Stores, revisions and files that were written before an attribute was removed, or before its
 * default changed. */
#include "check_errors.h"

#include "base/error.h"
#include "base/json.h"
#include "conf/directory/edit/edit.h"
#include "conf/directory/history.h"

#define OTHER_STACK SERVER "/cn=Other"

static json_t *parse(const char *text)
{
    json_t *json = x4_json_parse(slice_str(text));

    assert_non_null(json);
    return json;
}

/* Loads the sample from a store in which one object has the given attributes. */
static struct directory *load_with(const char *dn, const char *attributes)
{
    struct directory *from = sample(), *loaded;
    json_t *all = directory_json(from, true);
    json_t *objects = json_object_get(all, "objects");
    struct conf_errors errors;

    conf_errors_init(&errors, NULL);
    json_object_set_new(objects, dn, parse(attributes));
    directory_load(NULL, &(struct directory_stored){objects}, &loaded, &errors);
    check_errors(&errors, "");
    json_decref(all);
    directory_unref(&from);
    return loaded;
}

static void patch(struct directory **d, const char *dn, const char *changes, const char *expected)
{
    json_t *json = parse(changes);
    struct conf_errors errors;
    struct directory *after;

    conf_errors_init(&errors, NULL);
    if (directory_patch(*d, dn, json, &after, &errors) == X4_OK) {
        directory_unref(d);
        *d = after;
    }
    check_errors(&errors, expected);
    json_decref(json);
}

/* Returns the number of things that could not be reverted. */
static size_t revert(struct directory **d, const char *recorded)
{
    json_t *change = parse(recorded), *left = json_array(), *objects = json_object();
    const struct conf_document document = {.root = json_pack("{s:o}", "objects", objects)};
    struct conf_errors errors;
    struct directory *after;
    size_t count;

    conf_errors_init(&errors, NULL);
    assert_int_equal(conf_change_revert(*d, change, objects, left), X4_OK);
    directory_apply(*d, &document, DIRECTORY_REVERT, &after, &errors);
    check_errors(&errors, "");
    directory_unref(d);
    *d = after;
    count = json_array_size(left);
    json_decref(document.root);
    json_decref(left);
    json_decref(change);
    return count;
}

/* The value must be the object's own, so that it is stored, and older nodes read it too. */
static void check_source(const struct directory *d, const char *dn, const char *expected)
{
    assert_string_equal(x4_json_text_or(directory_find(d, dn)->json, "connect-from", ""), expected);
}

static void a_stored_object_keeps_the_former_default_until_it_is_set(void **state)
{
    struct directory *d = load_with(STACK, "{}");

    (void)state;
    check_source(d, STACK, "system");
    patch(&d, STACK, "{\"port\": 1102}", "");
    check_source(d, STACK, "system");
    d = must_apply(d, "objects: {'" STACK "': {port: 2102}}");
    check_source(d, STACK, "system");
    patch(&d, STACK, "{\"connect-from\": null}", "");
    check_source(d, STACK, "public-address");
    directory_unref(&d);
}

static void a_new_object_gets_the_default_on_an_old_site_too(void **state)
{
    struct directory *d = load_with(STACK, "{}");

    (void)state;
    d = must_apply(d, "objects:\n  " OTHER_STACK ":\n");
    check_source(d, OTHER_STACK, "public-address");
    check_source(d, STACK, "system");
    directory_unref(&d);
}

static void an_object_that_ignores_the_attribute_gets_no_value(void **state)
{
    struct directory *d =
        load_with(OTHER_STACK, "{\"serves\": \"users\", \"port\": 1102, \"tls\": \"off\"}");

    (void)state;
    check_source(d, OTHER_STACK, "");
    patch(&d, OTHER_STACK, "{\"serves\": \"mtas\"}", "");
    check_source(d, OTHER_STACK, "public-address");
    directory_unref(&d);
}

#define RECORDED(change, dn, attributes) RECORDED_OF("stack", change, dn, attributes)
#define RECORDED_OF(class_, change, dn, attributes)                                                \
    "{\"change\": \"" change "\", \"class\": \"" class_ "\", \"object\": \"" dn                    \
    "\", \"attributes\": {" attributes "}}"
#define SOURCE(from, to) "\"connect-from\": {\"from\": " from ", \"to\": " to "}"

static void an_absent_value_in_an_old_revision_is_the_former_default(void **state)
{
    struct directory *d = load_with(STACK, "{}");

    (void)state;
    assert_int_equal(revert(&d, RECORDED("changed", STACK, SOURCE("\"public-address\"", "null"))),
                     0);
    check_source(d, STACK, "public-address");
    assert_int_equal(revert(&d, RECORDED("changed", STACK, "")), 0);
    check_source(d, STACK, "public-address");
    assert_int_equal(revert(&d, RECORDED("changed", STACK, SOURCE("null", "\"public-address\""))),
                     0);
    check_source(d, STACK, "system");
    assert_int_equal(revert(&d, RECORDED("removed", OTHER_STACK, "")), 0);
    check_source(d, OTHER_STACK, "system");
    assert_int_equal(revert(&d, RECORDED("added", OTHER_STACK, "")), 0);
    assert_null(directory_find(d, OTHER_STACK));
    directory_unref(&d);
}

#define FALLBACK(from, to)                                                                         \
    RECORDED_OF("server", "changed", SERVER,                                                       \
                "\"backup-routes\": {\"from\": " from ", \"to\": " to "}")

static void a_removed_attribute_is_dropped_but_cannot_be_asked_for(void **state)
{
    struct directory *d =
        load_with(SERVER, "{\"mta-name\": \"EX1\", \"backup-routes\": \"all-matching\"}");

    (void)state;
    assert_null(json_object_get(directory_find(d, SERVER)->json, "backup-routes"));
    d = must_apply(d, "objects: {'" SERVER "': {mta-name: EX1, backup-routes: all-matching}}");
    patch(&d, SERVER, "{\"backup-routes\": \"equally-specific\"}", "");
    patch(&d, SERVER, "{\"backup-routes\": null}", "");
    patch(&d, SERVER, "{\"backup-routes\": \"all-matching\"}",
          SERVER ": backup-routes: removed in release 0.9; the behaviour is now always that of "
                 "\"equally-specific\"");
    assert_int_equal(revert(&d, FALLBACK("\"equally-specific\"", "null")), 0);
    assert_int_equal(revert(&d, FALLBACK("null", "\"equally-specific\"")), 1);
    assert_null(json_object_get(directory_find(d, SERVER)->json, "backup-routes"));
    directory_unref(&d);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_stored_object_keeps_the_former_default_until_it_is_set),
        cmocka_unit_test(a_new_object_gets_the_default_on_an_old_site_too),
        cmocka_unit_test(an_object_that_ignores_the_attribute_gets_no_value),
        cmocka_unit_test(an_absent_value_in_an_old_revision_is_the_former_default),
        cmocka_unit_test(a_removed_attribute_is_dropped_but_cannot_be_asked_for),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
