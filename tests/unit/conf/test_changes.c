/* SPDX-License-Identifier: Apache-2.0 */
/* A change is judged by what it concerns. It has to come out as if everything had been read and
 * checked anew: random changes of a small world, each against a directory made from nothing. */
#include "check_errors.h"

#include "base/error.h"
#include "conf/directory/edit/edit.h"
#include "conf/directory/index/parties.h"
#include "conf/directory/unchanged.h"

#include <stdlib.h>
#include <string.h>

enum { ROUNDS = 4000, CHANGES_MAX = 4, ACCEPTED_MIN = ROUNDS / 10 };

#define SITE_A "/o=A/ou=S"
#define SITE_B "/o=A/ou=T"
#define HERE   "/cn=Configuration/cn=Servers/cn=E"
#define CONN   "/cn=Configuration/cn=Connections/cn="

#define STACKED(site)                                                                              \
    "{\"remote-mta-name\": \"X\", \"remote-hosts\": [\"127.0.0.2\"], \"schedule\": \"never\", "    \
    "\"stack\": \"" site HERE "/cn=TCP\""
#define BOX(s) "{\"addresses\": [\"C=GB; A= ; P=P; S=" s "\"]}"

/* What an object may be; NULL: it is removed. */
static const struct {
    const char *dn;
    const char *forms[5];
} world[] = {
    {"/o=A", {"{}", "{\"display-name\": \"A\"}", NULL}},
    {SITE_A, {"{\"gdi\": {\"country\": \"GB\", \"admd\": \" \"}}", "{}", NULL}},
    {SITE_B, {"{\"gdi\": {\"country\": \"FR\", \"admd\": \" \"}}", "{}", NULL}},
    {SITE_A HERE,
     {"{\"mta-name\": \"E\"}",
      "{\"mta-name\": \"E\", \"dead-letter-mailbox\": \"" SITE_A "/cn=Recipients/cn=b\"}",
      "{\"mta-name\": \"E\", \"gdi\": {\"country\": \"DE\", \"admd\": \" \"}}", NULL}},
    {SITE_A HERE "/cn=TCP", {"{}", "{\"port\": 1102}", NULL}},
    {SITE_A "/cn=Configuration/cn=D1", {"{\"window-size\": 7}", "{}", NULL}},
    {SITE_A "/cn=Configuration/cn=D2", {"{\"window-size\": 8}", NULL, NULL}},
    {SITE_A CONN "x", {STACKED(SITE_A) "}", STACKED(SITE_A) ", \"window-size\": 9}", NULL}},
    {SITE_B CONN "y", {STACKED(SITE_A) "}", STACKED(SITE_B) "}", NULL}},
    {SITE_A "/cn=Recipients/cn=a", {BOX("a"), BOX("b"), "{\"addresses\": []}", NULL}},
    {SITE_A "/cn=Recipients/cn=b", {BOX("b"), BOX("c"), NULL}},
    {SITE_B "/cn=Recipients/cn=c", {BOX("c"), BOX("a"), NULL}},
};
enum { WORLD = sizeof(world) / sizeof(world[0]) };

static struct directory *apply(const struct directory *from, json_t *objects,
                               enum directory_mode mode)
{
    const struct conf_document document = {.root = json_pack("{s:O}", "objects", objects)};
    struct conf_errors errors;
    struct directory *out;

    conf_errors_init(&errors, NULL);
    if (directory_apply(from, &document, mode, &out, &errors))
        assert_int_not_equal(errors.count, 0);
    conf_errors_free(&errors);
    json_decref(document.root);
    return out;
}

/* Random changes, and the same made to all that there is. */
static json_t *draw(json_t *all)
{
    json_t *changes = json_object();

    for (long n = random() % CHANGES_MAX + 1; n > 0; n--) {
        const size_t i = (size_t)random() % WORLD;
        size_t forms = 0;
        const char *form;
        json_t *object;

        while (world[i].forms[forms])
            forms++;
        form = world[i].forms[(size_t)random() % (forms + 1)];
        if (json_object_get(changes, world[i].dn))
            continue;
        if (form) {
            object = json_loads(form, 0, NULL);
            assert_non_null(object);
            json_object_set(all, world[i].dn, object);
            json_object_set_new(changes, world[i].dn, object);
        } else if (json_object_del(all, world[i].dn) == 0) {
            json_object_set_new(changes, world[i].dn, json_null());
        }
    }
    return changes;
}

/* By the getters, which also see what is inherited. */
static void assert_same(const struct directory *a, const struct directory *b)
{
    assert_int_equal(directory_size(a), directory_size(b));
    for (int id = 0; id < CONF_NODE; id++) {
        const struct conf_object *x = NULL, *y = NULL;

        while ((x = directory_next(a, (enum conf_class_id)id, x))) {
            json_t *one = conf_object_json(x, true, true), *other;

            y = directory_next(b, (enum conf_class_id)id, y);
            assert_non_null(y);
            other = conf_object_json(y, true, true);
            assert_string_equal(x->dn, y->dn);
            assert_true(json_equal(one, other));
            json_decref(one);
            json_decref(other);
        }
        assert_null(directory_next(b, (enum conf_class_id)id, y));
    }
}

static void a_change_is_judged_as_the_whole_is(void **state)
{
    struct directory *empty = directory_empty(), *now = directory_empty();
    json_t *all = json_object();
    unsigned accepted = 0;

    (void)state;
    srandom(1988);
    for (int round = 0; round < ROUNDS; round++) {
        json_t *next = json_copy(all);
        json_t *changes = draw(next);
        struct directory *changed = apply(now, changes, DIRECTORY_MERGE);
        struct directory *whole = apply(empty, next, DIRECTORY_REPLACE);

        if (!changed != !whole) {
            json_dumpf(all, stderr, JSON_INDENT(1));
            json_dumpf(changes, stderr, JSON_INDENT(1));
        }
        assert_int_equal(changed != NULL, whole != NULL);
        if (changed) {
            struct directory *replaced = apply(now, next, DIRECTORY_REPLACE);

            assert_same(changed, whole);
            assert_same(replaced, whole);
            directory_unref(&replaced);
            directory_unref(&whole);
            directory_unref(&now);
            now = changed;
            json_decref(all);
            all = json_incref(next);
            accepted++;
        }
        json_decref(changes);
        json_decref(next);
    }
    assert_in_range(accepted, ACCEPTED_MIN, ROUNDS);
    json_decref(all);
    directory_unref(&now);
    directory_unref(&empty);
}

static void connectors_are_unchanged_unless_a_change_affects_them(void **state)
{
    static const struct {
        const char *dn, *json;
        bool is_unchanged;
    } steps[] = {
        {SITE_A "/cn=Recipients/cn=a", BOX("a"), true},
        {SITE_A CONN "x", STACKED(SITE_A) "}", false},
        {SITE_A "/cn=Recipients/cn=a", BOX("b"), true},
        {SITE_A CONN "x", STACKED(SITE_A) ", \"keep-order\": true}", false},
        {SITE_A "/cn=Configuration/cn=D1", "{\"window-size\": 7}", false},
        {SITE_A "/cn=Configuration/cn=D1", "{\"window-size\": 8}", false},
        {SITE_A "/cn=Configuration/cn=D1", "null", false},
        {SITE_A "/cn=Recipients/cn=a", "null", true},
        {SITE_A CONN "x", "null", false},
    };
    struct directory *empty = directory_empty();
    json_t *objects =
        json_pack("{s:{}, s:{s:{s:s, s:s}}, s:{s:s}, s:{}}", "/o=A", SITE_A, "gdi", "country", "GB",
                  "admd", " ", SITE_A HERE, "mta-name", "E", SITE_A HERE "/cn=TCP");
    struct directory *before = apply(empty, objects, DIRECTORY_REPLACE);

    (void)state;
    assert_non_null(before);
    assert_false(directory_is_unchanged(NULL, before, 1u << CONF_CONNECTOR));
    for (size_t i = 0; i < sizeof(steps) / sizeof(steps[0]); i++) {
        json_t *change =
            json_pack("{s:o}", steps[i].dn, json_loads(steps[i].json, JSON_DECODE_ANY, NULL));
        struct directory *after = apply(before, change, DIRECTORY_MERGE);

        assert_non_null(after);
        assert_int_equal(directory_is_unchanged(before, after, 1u << CONF_CONNECTOR),
                         steps[i].is_unchanged);
        json_decref(change);
        directory_unref(&before);
        before = after;
    }
    json_decref(objects);
    directory_unref(&before);
    directory_unref(&empty);
}

static void addresses_are_found(void **state)
{
    struct directory *empty = directory_empty();
    json_t *objects = json_pack(
        "{s:{}, s:{}, s:{s:[s, s]}, s:{s:[s]}}", "/o=A", "/o=A/ou=S", SITE_A "/cn=Recipients/cn=a",
        "addresses", "C=GB; A= ; P=P; O=Acme; OU1=Sales; S=Ann", "C=GB; A= ; P=P; S=Ann",
        SITE_A "/cn=Recipients/cn=b", "addresses", "C=GB; A= ; P=Q; O=a;;b; S=Bob");
    struct directory *d = apply(empty, objects, DIRECTORY_REPLACE);
    static const struct {
        const char *key;
        const char *dn; /* NULL: none, and its unit is */
        bool unit;
    } cases[] = {
        {"c=gb;p=p;o=acme;ou1=sales;s=ann;", SITE_A "/cn=Recipients/cn=a", true},
        {"c=gb;p=p;s=ann;", SITE_A "/cn=Recipients/cn=a", true},
        {"c=gb;p=p;s=zoe;", NULL, true},
        {"c=gb;p=p;", NULL, true},
        {"c=gb;p=p;o=acme;ou1=sales;s=zoe;", NULL, true},
        {"c=gb;p=p;o=acme;s=ann;", NULL, false}, /* nobody is in the organization itself */
        {"c=gb;p=p;o=acme;ou1=sal;s=ann;", NULL, false},
        {"c=gb;s=ann;", NULL, false},
        {"c=gb;", NULL, false},
        {"s=ann;", NULL, false},
        {"", NULL, false},
    };

    (void)state;
    assert_non_null(d);
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        const struct conf_object *found = directory_find_address(d, cases[i].key);

        assert_int_equal(found != NULL, cases[i].dn != NULL);
        if (found)
            assert_string_equal(found->dn, cases[i].dn);
        assert_int_equal(directory_find_unit(d, cases[i].key) != NULL, cases[i].unit);
    }
    json_decref(objects);
    directory_unref(&d);
    directory_unref(&empty);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_change_is_judged_as_the_whole_is),
        cmocka_unit_test(connectors_are_unchanged_unless_a_change_affects_them),
        cmocka_unit_test(addresses_are_found),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
