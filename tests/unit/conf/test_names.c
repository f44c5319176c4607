/* SPDX-License-Identifier: Apache-2.0 */
/* Names are resolved by their hashes. The site has far more pages than a suggestion examines. */
#include "check_errors.h"

#include "base/error.h"
#include "base/limits.h"
#include "conf/directory/edit/edit.h"
#include "conf/directory/index/dependents.h"
#include "conf/directory/index/gateway.h"
#include "conf/directory/index/typed_address.h"

#include <stdio.h>
#include <string.h>

enum { PEOPLE = 5000, TEXT = 200 };

#define HOME     "/o=A/ou=S"
#define PERSON   HOME "/cn=Recipients/cn="
#define OUTSIDER HOME "/cn=Contacts/cn="
#define GATEWAY  HOME "/cn=Configuration/cn=Gateways/cn=Internet"
#define UNIT     "; P=P; A= ; C=GB"

static const char others[] =
    "{\"/o=A\": {}, \"" HOME "\": {\"gdi\": {\"country\": \"GB\", \"admd\": \" \"}},"
    "\"" PERSON "Zoe Whitfield\": {\"addresses\": [\"S=zw" UNIT "\"], \"deputy\": \"user 7\"},"
    "\"" PERSON "Zoe Young\": {\"addresses\": [\"S=zy" UNIT "\"], \"display-name\": \"Desk\"},"
    "\"" PERSON "hm\": {\"addresses\": [\"G=Hans; S=M\xc3\xbcller" UNIT "\"],"
    " \"display-name\": \"Stra\xc3\x9f"
    "e\"},"
    "\"" PERSON "tower\": {\"addresses\": [\"CN=Main Tower" UNIT "\"], \"display-name\": \"desk\"},"
    "\"" OUTSIDER "jd\": {\"target\": \"G=Jean; S=de Gaulle; P=Q; A= ; C=FR\"}}";

static struct directory *apply(const struct directory *from, json_t *objects)
{
    const struct conf_document document = {.root = json_pack("{s:o}", "objects", objects)};
    struct conf_errors errors;
    struct directory *out;

    conf_errors_init(&errors, NULL);
    assert_int_equal(directory_apply(from, &document, DIRECTORY_MERGE, &out, &errors), X4_OK);
    conf_errors_free(&errors);
    json_decref(document.root);
    return out;
}

static int make_site(void **state)
{
    struct directory *empty = directory_empty();
    json_t *objects = json_loads(others, 0, NULL);
    char dn[TEXT];

    for (int n = 0; n < PEOPLE; n++) {
        snprintf(dn, sizeof(dn), PERSON "user %d", n);
        json_object_set_new(objects, dn,
                            json_pack("{s:[o], s:o}", "addresses",
                                      json_sprintf("G=Ann; S=Smith%d" UNIT, n), "display-name",
                                      json_sprintf("Sales, %d", n)));
    }
    *state = apply(empty, objects);
    directory_unref(&empty);
    return 0;
}

static int free_site(void **state)
{
    struct directory *directory = *state;

    directory_unref(&directory);
    return 0;
}

/* `expected` is the name of the recipient, or the error message. */
static void resolves(const struct directory *directory, const char *typed, const char *expected)
{
    struct conf_meant meant;
    struct arena arena;
    struct buf why;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    buf_init(&why, LIMIT_EVENT_TEXT);
    if (conf_meant_address(directory, (struct conf_typed){typed}, &arena, &meant, &why) == X4_OK)
        assert_string_equal(conf_dn_leaf(meant.recipient->dn), expected);
    else
        assert_string_equal(buf_cstr(&why), expected);
    buf_free(&why);
    arena_free(&arena);
}

static void everybody_is_found_by_each_name(void **state)
{
    static const char *const prefixes[] = {"USER-", "sales, ", "ann SMITH", PERSON "user "};
    char typed[TEXT], name[TEXT];

    for (int n = 0; n < PEOPLE; n += 7) {
        snprintf(name, sizeof(name), "user %d", n);
        for (size_t i = 0; i < sizeof(prefixes) / sizeof(prefixes[0]); i++) {
            snprintf(typed, sizeof(typed), "%s%d", prefixes[i], n);
            resolves(*state, typed, name);
        }
    }
    resolves(*state, "Hans M\xc3\xbcller", "hm");
    resolves(*state, "main tower", "tower");
    resolves(*state, "Jean de Gaulle", "jd");
    resolves(*state, "DESK",
             "'DESK' matches 2 recipients; specify a full name, such as " PERSON "tower or " PERSON
             "Zoe Young");
}

static void a_name_has_few_candidates(void **state)
{
    static const char *const names[][2] = {{"Sales, 77", "user 77"},
                                           {"cn=Recipients/cn=user 4999", "user 4999"},
                                           {"cn=jd", "jd"},
                                           {"STRASSE", "hm"}};

    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        const struct conf_object *found = conf_next_called(*state, slice_str(names[i][0]), NULL);

        assert_non_null(found);
        assert_string_equal(conf_dn_leaf(found->dn), names[i][1]);
        assert_null(conf_next_called(*state, slice_str(names[i][0]), found));
    }
}

static void a_mistake_anywhere_gets_a_suggestion(void **state)
{
    static const char *const mistakes[] = {"Aoe Whitfield", "oe Whitfield", "aZoe Whitfield",
                                           "Zoe Whitfeild", "Zoe Whitfiel", "Zeo Wihtfield"};

    for (size_t i = 0; i < sizeof(mistakes) / sizeof(mistakes[0]); i++)
        assert_string_equal(conf_nearest_recipient(*state, mistakes[i])->dn,
                            PERSON "Zoe Whitfield");
    assert_string_equal(conf_nearest_recipient(*state, "user 4321x")->dn, PERSON "user 4321");
    resolves(*state, "zoe",
             "unknown mailbox, list or contact 'zoe'; did you mean Zoe Whitfield or Zoe Young?");
    assert_null(conf_nearest_recipient(*state, "nobody at all"));
}

static void a_change_affects_only_the_new_snapshot(void **state)
{
    struct directory *after =
        apply(*state, json_pack("{s:{s:[s], s:s}}", PERSON "user 9", "addresses", "S=nine" UNIT,
                                "display-name", "Accounts"));

    resolves(after, "Accounts", "user 9");
    assert_null(conf_next_called(after, SLICE_LIT("Sales, 9"), NULL));
    resolves(*state, "Sales, 9", "user 9");
    assert_null(conf_next_called(*state, SLICE_LIT("Accounts"), NULL));
    directory_unref(&after);
}

static json_t *alias(const char *name, const char *local_part, const char *surname)
{
    char dn[TEXT];

    snprintf(dn, sizeof(dn), GATEWAY "/cn=Aliases/cn=%s", name);
    return json_pack("{s:{s:s+, s:s++}}", dn, "internet-address", local_part, "@example.com",
                     "or-address", "S=", surname, UNIT);
}

static void change(struct directory **directory, json_t *objects)
{
    struct directory *before = *directory;

    *directory = apply(before, objects);
    directory_unref(&before);
}

/* Returns the name of the alias that maps the address in both directions, or "". */
static const char *alias_of(const struct directory *directory, const char *internet)
{
    const struct address_mapper mapper = {
        conf_gateway_map(directory, directory_find(directory, GATEWAY))};
    struct address_result there, back;
    struct arena arena;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    assert_int_equal(address_to_x400(&mapper, slice_str(internet), ADDRESS_HEADING, &arena, &there),
                     X4_OK);
    if (there.rule == ADDRESS_BY_ALIAS) {
        assert_int_equal(
            address_to_internet(&mapper, &there.x400.address, ADDRESS_HEADING, &arena, &back),
            X4_OK);
        assert_string_equal((const char *)back.internet.p, internet);
    }
    arena_free(&arena);
    return there.rule == ADDRESS_BY_ALIAS ? there.line : "";
}

static void other_aliases_survive_a_change(void **state)
{
    struct directory *after;
    struct directory *d = apply(*state, json_pack("{s:{s:s, s:s}}", GATEWAY, "domain",
                                                  "x400.example.com", "or-address", "O=Gate" UNIT));
    struct conf_errors errors;

    change(&d, alias("one", "m", "b"));
    change(&d, alias("two", "z", "a"));
    change(&d, alias("three", "a", "c"));
    change(&d, alias("four", "k", "d"));
    change(&d, alias("ONE", "n", "b"));
    conf_errors_init(&errors, NULL);
    assert_int_equal(directory_delete(d, GATEWAY "/cn=Aliases/cn=four", &after, &errors), X4_OK);
    assert_string_equal(alias_of(d, "k@example.com"), "four");
    directory_unref(&d);
    assert_string_equal(alias_of(after, "k@example.com"), "");
    assert_string_equal(alias_of(after, "m@example.com"), "");
    assert_true(conf_dn_equal(alias_of(after, "n@example.com"), "one"));
    change(&after, alias("five", "m", "d")); /* Both addresses are free again. */
    assert_string_equal(alias_of(after, "m@example.com"), "five");
    assert_string_equal(alias_of(after, "z@example.com"), "two");
    assert_string_equal(alias_of(after, "a@example.com"), "three");
    conf_errors_free(&errors);
    directory_unref(&after);
}

static void assert_refused(const struct directory *from, json_t *objects, const char *reason)
{
    const struct conf_document document = {.root = json_pack("{s:o}", "objects", objects)};
    struct conf_errors errors;
    struct directory *out;

    conf_errors_init(&errors, NULL);
    assert_int_not_equal(directory_apply(from, &document, DIRECTORY_MERGE, &out, &errors), X4_OK);
    assert_non_null(strstr(errors.item[0].message, reason));
    conf_errors_free(&errors);
    json_decref(document.root);
}

static void an_address_has_only_one_alias(void **state)
{
    struct directory *d = apply(*state, json_pack("{s:{s:s, s:s}}", GATEWAY, "domain",
                                                  "x400.example.com", "or-address", "O=Gate" UNIT));
    json_t *swapped = alias("one", "z", "a");

    change(&d, alias("one", "m", "b"));
    change(&d, alias("two", "z", "a"));
    assert_refused(d, alias("three", "M", "c"), "'one' and 'three' map the same Internet address");
    assert_refused(d, alias("one", "m", "a"), "'two' and 'one' map the same O/R address");
    json_object_update_new(swapped, alias("two", "m", "b"));
    change(&d, swapped);
    assert_string_equal(alias_of(d, "m@example.com"), "two");
    assert_string_equal(alias_of(d, "z@example.com"), "one");
    directory_unref(&d);
}

static void objects_are_counted_from_any_of_them(void **state)
{
    const struct conf_object *o = NULL;
    size_t left = PEOPLE + 4;

    while ((o = directory_next(*state, CONF_MAILBOX, o)))
        assert_int_equal(directory_count(*state, CONF_MAILBOX, "", o), left--);
    o = directory_find(*state, HOME);
    assert_int_equal(directory_count(*state, CONF_CONTACT, HOME, o), 1);
    assert_int_equal(directory_count(*state, CONF_MAILBOX, HOME "/cn=Contacts", o), 0);
}

static void put_name(void *names, const struct conf_object *o)
{
    buf_printf(names, "%s;", conf_dn_leaf(o->dn));
}

static void only_dependents_are_visited_and_each_once(void **state)
{
    struct conf_dependents dependents;
    struct buf names;

    buf_init(&names, TEXT);
    conf_dependents_init(&dependents, *state);
    conf_dependents_add(&dependents, directory_find(*state, PERSON "user 7"));
    conf_dependents_add(&dependents, directory_find(*state, PERSON "user 7"));
    conf_dependents_add(&dependents, directory_find(*state, PERSON "user 8"));
    dependents.classes |= 1u << CONF_CONTACT;
    assert_int_equal(conf_dependents_visit(&dependents, put_name, &names), X4_OK);
    assert_string_equal(buf_cstr(&names), "jd;Zoe Whitfield;");
    buf_free(&names);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(everybody_is_found_by_each_name),
        cmocka_unit_test(a_name_has_few_candidates),
        cmocka_unit_test(a_mistake_anywhere_gets_a_suggestion),
        cmocka_unit_test(a_change_affects_only_the_new_snapshot),
        cmocka_unit_test(other_aliases_survive_a_change),
        cmocka_unit_test(an_address_has_only_one_alias),
        cmocka_unit_test(objects_are_counted_from_any_of_them),
        cmocka_unit_test(only_dependents_are_visited_and_each_once),
    };

    return cmocka_run_group_tests(tests, make_site, free_site);
}
