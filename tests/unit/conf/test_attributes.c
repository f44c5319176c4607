/* SPDX-License-Identifier: Apache-2.0 */
/* What the schema says of every attribute: its unit, and whether partners rely on it. */
#include "check_errors.h"

#include "conf/directory/edit/edit.h"
#include "conf/directory/edit/partner_sheet.h"
#include "conf/schema/values.h"

#include <stdio.h>

#define OTHER    SERVER "/cn=Z"
#define DEFAULTS CONF "/cn=Defaults"
#define FILES    "certificate: /c.pem, client-certificate: /d.pem, trust-anchors: /ca.pem"
#define HEAD                                                                                       \
    "base: " SITE "\nobjects:\n  /o=Acme: {}\n  " SITE ": {gdi: C=GB; A= ; P=ACME}\n"              \
    "  " SERVER ": {mta-name: EX1}\n"

static void check_numbers(const struct conf_class *class_)
{
    json_t *defaults = conf_class_defaults(class_);

    for (size_t i = 0; i < class_->count; i++) {
        const struct conf_attribute *a = &class_->attributes[i];
        const bool is_ordinal = class_->id == CONF_RULE && strcmp(a->name, "position") == 0;

        if (a->type != CONF_INT)
            continue;
        if (!*a->unit && !is_ordinal && !(strstr(a->name, "port") && a->max == UINT16_MAX))
            fail_msg("%s of the class %s has no unit", a->name, class_->name);
        assert_true(conf_is_plausible(a, json_integer_value(json_object_get(defaults, a->name))));
    }
    json_decref(defaults);
}

static void every_number_has_a_unit_and_a_plausible_default(void **state)
{
    (void)state;
    check_numbers(conf_class(CONF_NODE));
    for (const struct conf_class *c = NULL; (c = conf_next_class(c));)
        check_numbers(c);
}

static void numbers_are_printed_and_judged(void **state)
{
    static const struct {
        const char *attribute, *text;
        int number;
        bool is_plausible;
    } rows[] = {
        {"message-size-limit", "0 KiB", 0, true},
        {"message-size-limit", "10 KiB", 10, false},
        {"message-size-limit", "10240 KiB = 10 MiB", 10240, true},
        {"message-size-limit", "10485760 KiB = 10 GiB", 10485760, false},
        {"message-timeout-normal", "168 min", 168, false},
        {"message-timeout-normal", "240 min = 4 h", 240, true},
        {"held-alarm", "3600 min = 60 h", 3600, false},
        {"archive-retention", "3650 d", 3650, true},
        {"queue-alarm", "7 messages", 7, true},
        {"queue-alarm", "1 message", 1, true},
        {"minimum-rate", "1 octet/s", 1, true},
        {"minimum-rate", "1000000 octets/s", 1000000, false},
    };
    struct buf text;

    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        const struct conf_attribute *a =
            conf_attribute_find(conf_class(CONF_SERVER), rows[i].attribute);

        buf_init(&text, 100);
        conf_print_int(a, rows[i].number, &text);
        assert_string_equal(buf_cstr(&text), rows[i].text);
        assert_int_equal(conf_is_plausible(a, rows[i].number), rows[i].is_plausible);
        buf_free(&text);
    }
}

/* The general sheet and that for Paris. A certificate is for the name of its file. */
static json_t *sheets(const struct directory *d)
{
    const struct conf_object *paris = directory_find(d, PARIS);
    struct conf_own_facts facts[] = {{conf_main_stack(d, directory_find(d, SERVER))},
                                     {directory_follow(d, paris, "stack"), paris}};
    struct buf text;
    json_t *both;

    buf_init(&text, 8192);
    for (size_t i = 0; i < 2; i++) {
        facts[i].port = (int)conf_int(facts[i].stack, "port");
        facts[i].certificate_names = conf_str(facts[i].stack, "certificate");
        conf_partner_sheet_print(d, &facts[i], &text);
    }
    both = json_string(buf_cstr(&text));
    buf_free(&text);
    return both;
}

/* Tries values of all types. Returns how many were valid and new, and notes if a sheet changed. */
static unsigned vary(const struct directory *d, const char *dn, const struct conf_attribute *a,
                     bool *is_on_sheet)
{
    json_t *values =
        json_pack("[I, I, b, b, s, s, s, s, s, s, s, s, [{s:s, s:s}]]", (json_int_t)a->min + 1,
                  (json_int_t)a->max, 0, 1, "192.0.2.77", "/other", "2031-01-31", "IUTB", "mon-fri",
                  "C=DE; A= ; P=WERK", STACK, ANN, "space", "C=GB", "to", "ann");
    json_t *before = sheets(d), *value;
    unsigned tried = 0;
    size_t i;

    for (i = 0; a->values && a->values[i]; i++)
        json_array_append_new(values, json_string(a->values[i]));
    json_array_foreach(values, i, value)
    {
        json_t *patch = json_pack("{s:O}", a->name, value), *after = NULL;
        struct directory *next = NULL;
        struct conf_errors errors;

        conf_errors_init(&errors, NULL);
        if (!directory_patch(d, dn, patch, &next, &errors) &&
            conf_differs(directory_find(d, dn), directory_find(next, dn), a->name)) {
            after = sheets(next);
            *is_on_sheet |= !json_equal(before, after);
            tried++;
        }
        conf_errors_free(&errors);
        directory_unref(&next);
        json_decref(patch);
        json_decref(after);
    }
    json_decref(before);
    json_decref(values);
    return tried;
}

static void the_flags_are_those_of_the_sheet(void **state)
{
    struct directory *d =
        must_apply(NULL, HEAD "  " DEFAULTS ": {}\n"
                              "  " ANN ": {addresses: S=ann; P=ACME; C=GB}\n"
                              "  " STACK ": {tls: optional, " FILES "}\n"
                              "  " OTHER ": {port: 103, tls: optional, " FILES "}\n"
                              "  " PARIS ": {stack: " OTHER
                              ", remote-mta-name: PARIS, remote-hosts: p.example,\n"
                              "    new-remote-mta-password: next, old-password-until: 2030-01-31,\n"
                              "    local-address: 192.0.2.1, two-way-alternate: true}\n");

    (void)state;
    for (enum conf_class_id id = CONF_ORGANIZATION; id <= CONF_CONNECTOR; id++) {
        for (size_t i = 0; i < conf_class(id)->count; i++) {
            const struct conf_attribute *a = &conf_class(id)->attributes[i];
            bool is_on_sheet = false;
            unsigned tried = 0;

            for (const struct conf_object *o = NULL; (o = directory_next(d, id, o));)
                tried += vary(d, o->dn, a, &is_on_sheet);
            if (!tried)
                fail_msg("vary() has no value for %s", a->name);
            if (is_on_sheet != !!(a->flags & CONF_PARTNERS))
                fail_msg("CONF_PARTNERS is wrong for %s of %s", a->name, conf_class(id)->name);
        }
    }
    directory_unref(&d);
}

#define NAMED    "public-hosts: mta.example, "
#define USERS    "serves: users, "
#define AT(host) "local-addresses: " host ", "

static void a_stack_has_the_name_of_the_site_where_that_reaches_it(void **state)
{
    static const char *const rows[][3] = {
        {NAMED, USERS, "mta.example"},
        {NAMED, "", "mta.example"},
        {NAMED, USERS AT("192.0.2.1"), "mta.example"},
        {NAMED AT("192.0.2.1"), USERS AT("192.0.2.1"), "mta.example"},
        {NAMED AT("192.0.2.1"), USERS AT("10.0.0.1"), "10.0.0.1"},
        {NAMED, AT("10.0.0.1"), "10.0.0.1"},
        {NAMED, USERS AT("127.0.0.1"), "127.0.0.1"},
        {NAMED, USERS "public-hosts: p7.example, ", "p7.example"},
        {AT("192.0.2.1"), USERS, "192.0.2.1"},
        {AT("127.0.0.1"), USERS, NULL},
    };
    char text[1024];

    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct directory *d;
        json_t *hosts;

        snprintf(text, sizeof(text), HEAD "  " STACK ": {%sport: 1}\n  " OTHER ": {%stls: off}\n",
                 rows[i][0], rows[i][1]);
        d = must_apply(NULL, text);
        hosts = conf_public_hosts(d, directory_find(d, OTHER));
        assert_int_equal(json_array_size(hosts), rows[i][2] != NULL);
        if (rows[i][2])
            assert_string_equal(json_string_value(json_array_get(hosts, 0)), rows[i][2]);
        json_decref(hosts);
        directory_unref(&d);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_number_has_a_unit_and_a_plausible_default),
        cmocka_unit_test(numbers_are_printed_and_judged),
        cmocka_unit_test(the_flags_are_those_of_the_sheet),
        cmocka_unit_test(a_stack_has_the_name_of_the_site_where_that_reaches_it),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
