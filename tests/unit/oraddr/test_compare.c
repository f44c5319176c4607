/* SPDX-License-Identifier: Apache-2.0 */
/* Which addresses are the same (X.402 18.4), and their keys. */
#include "fixture.h"

#include "oraddr/readable.h"

static const struct {
    const char *a;
    const char *b;
    bool equal;
    bool one_key;
} pairs[] = {
    {"S=Smith; O=Acme; C=GB", "O=ACME; S=sMITH; C=gb", true, true},
    {"O=Acme  Ltd ", "O=acme ltd", true, true},
    {"O=Acme Ltd", "O=AcmeLtd", false, false},
    {"A=4 00; C=GB", "A=400; C=GB", true, true},
    {"OU1=a; OU2=b", "OU1=b; OU2=a", false, false},
    {"OU1=a; OU2=b", "/OU=B/OU=A/", true, true},
    {"OU1=a", "OU1=a; OU2=b", false, false},
    {"S=a; G=b", "S=a", false, false},
    {"S=a; G=b", "S=b; G=a", false, false},
    /* release 7d7cb82 has encoded the text on the left as teletex */
    {"DDA:SMTP=a_b@c", "/DD.SMTP=*a{095}b{064}c/", true, true},
    {"DDA:SMTP=a@c; DDA:X=1", "/DD.X=1/DD.SMTP=*a{064}c/", true, true},
    {"DDA:X=1; DDA:SMTP=a@c", "/DD.SMTP=*a{064}c/DD.X=1/", true, true},
    {"/RFC-822=a;S=b/", "DDA:RFC-822=a;;S=b", true, true},
    /* the ADMD: blank, empty, absent */
    {"P=x; C=GB", "P=x; A= ; C=GB", true, true},
    {"P=x; C=GB", "P=x; A=y; C=GB", false, false},
    {"C=234; A=x", "C=GB; A=x", false, false}, /* only a table could know */
    /* twins */
    {"S=Smith", "/S=*Smith/", true, true},
    {"/S=Muller*M{200}uller/", "S=Muller", true, true},
    {"/S=Muller*M{200}uller/", "S=M\xc3\xbcller", true, false},
    {"/S=Muller*M{200}uller/", "/S=Muller*Mueller/", false, true},
    {"/S=Muller*M{200}uller/", "/S=Mueller*M{200}uller/", false, false},
    {"/S=Muller*M{200}uller/", "S=Other", false, false},
    {"S=M\xc3\x9cLLER", "S=m\xc3\xbcller", true, true},
    {"/S=*{200}u/", "/S=*{201}u/", true, true}, /* diaeresis and umlaut */
    {"S=\xd0\x98", "S=\xd0\xb8", true, true},
    /* domain-defined attributes: an ordered list */
    {"DDA:RFC-822=A(a)b", "DDA:rfc-822=a(A)B", true, true},
    {"DDA:RFC-822=A(p)b", "/DD.RFC-822=*a{037}b/", true, true},
    {"DDA:FAX=A(p)b", "/DD.FAX=*a{037}b/", false, false},
    {"DDA:X=1; DDA:Y=2", "DDA:Y=2; DDA:X=1", false, false},
    {"DDA:X=1; DDA:X=2", "DDA:X=1; DDA:X=2", true, true},
    {"DDA:X=1", "DDA:X=1; DDA:X=1", false, false},
    {"DDA:X=1", "DDA:Y=1", false, false},
    {"/DD.X=u*{200}u/", "DDA:X=u", true, true},
    /* what 1984 makes of a common name (R9.3) */
    {"CN=Ops; C=GB", "DDA:Common=ops; C=GB", true, true},
    {"CN=Ops; DDA:X=1; DDA:Y=2", "DDA:X=1; DDA:COMMON=Ops; DDA:Y=2", true, true},
    {"CN=Ops; DDA:Common=x", "CN=Ops", false, false},
    {"DDA:Common=Ops", "DDA:Common=Other", false, false},
    {"/DD.Common=Ops*{200}Ops/", "CN=Ops", true, true},
    /* others */
    {"N-ID=12 34", "N-ID=1234", true, true},
    {"X.121=123; T-TY=tlx", "X.121=123; T-TY=3", true, true},
    {"X.121=123; T-TY=tlx", "X.121=123; T-TY=ttx", false, false},
    {"CN=a", "O=a", false, false},
    {"EXT.41=0500", "EXT.41=0500", true, true},
    {"EXT.41=0500", "EXT.42=0500", false, false},
    {"O=a;;b", "O=a; P=b", false, false},
};

static void compares(void **state)
{
    struct fixture *f = *state;

    for (size_t i = 0; i < COUNT(pairs); i++) {
        struct or_address a = parse(f, pairs[i].a);
        struct or_address b = parse(f, pairs[i].b);
        struct buf x;
        struct buf y;

        if (or_address_equal(&a, &b) != pairs[i].equal ||
            or_address_equal(&b, &a) != pairs[i].equal)
            fail_msg("\"%s\" and \"%s\"", pairs[i].a, pairs[i].b);
        assert_true(or_address_equal(&a, &a));
        buf_init(&x, 4096);
        buf_init(&y, 4096);
        assert_int_equal(or_address_key(&a, &x), X4_OK);
        assert_int_equal(or_address_key(&b, &y), X4_OK);
        if (slice_eq(buf_view(&x), buf_view(&y)) != pairs[i].one_key)
            fail_msg("\"%s\" and \"%s\"", buf_cstr(&x), buf_cstr(&y));
        buf_free(&x);
        buf_free(&y);
    }
}

static void makes_keys(void **state)
{
    static const struct {
        const char *text;
        const char *key;
    } keys[] = {
        {"/G=Ann/S=Smith/OU=b/OU=a/O=Acme;x/PRMD=ACME/ADMD= /C=GB/",
         "c=gb;p=acme;o=acme;;x;ou1=a;ou2=b;s=smith;g=ann;"},
        {"DDA:X==Y=a=b; A=GOLD", "a=gold;dda:x==y=a=b;"},
        {"PD-A1=x; PD-A2=y; EXT.41=0500", "pd-a1=x;pd-a2=y;ext.41=0500;"},
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < COUNT(keys); i++) {
        struct or_address a = parse(f, keys[i].text);

        buf_reset(&f->out);
        assert_int_equal(or_address_key(&a, &f->out), X4_OK);
        assert_string_equal(buf_cstr(&f->out), keys[i].key);
    }
}

/* In BER, and not only in text: zero-length ADMD, no ADMD, PrintableString of digits. */
static void compares_encodings(void **state)
{
    static const struct {
        const char *a;
        const char *b;
        bool equal;
    } encodings[] = {
        {"300c 300a 6104 1302 4742 6202 1300", "3008 3006 6104 1302 4742", true},
        {"300d 300b 6104 1302 4742 6203 1301 20", "3008 3006 6104 1302 4742", true},
        {"3009 3007 6205 1203 343030", "3009 3007 6205 1303 343030", true},
        {"300b 3009 6207 1205 34203030 20", "3009 3007 6205 1303 343030", true},
        {"3004 3002 8300", "3002 3000", true}, /* empty is absent, R10.2 */
        {"300a 3008 a606 1301 41 1301 42", "300a 3008 a606 1301 42 1301 41", false},
        {"300c 300a a608 1301 41 1300 1301 42", "300a 3008 a606 1301 41 1301 42", true},
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < COUNT(encodings); i++) {
        struct or_address a = decode(f, hex(f, encodings[i].a));
        struct or_address b = decode(f, hex(f, encodings[i].b));

        if (or_address_equal(&a, &b) != encodings[i].equal)
            fail_msg("%s and %s", encodings[i].a, encodings[i].b);
    }
}

static void compares_domain_names(void **state)
{
    static const struct {
        const char *a;
        const char *b;
        bool equal;
    } names[] = {{"ACME", "acme", true},    {"ACME", "ACM", false}, {"400", "4 00", true},
                 {" ", NULL, true},         {"", " ", true},        {"a  b", " A b ", true},
                 {"ab", "a b", false},      {NULL, "x", false},     {NULL, NULL, true},
                 {"12 34a", "1234a", false}};

    (void)state;
    for (size_t i = 0; i < COUNT(names); i++) {
        struct or_domain_name none = {.which = 0};
        struct or_domain_name a = names[i].a ? or_domain_name_make(slice_str(names[i].a)) : none;
        struct or_domain_name b = names[i].b ? or_domain_name_make(slice_str(names[i].b)) : none;

        if (or_domain_name_equal(&a, &b) != names[i].equal)
            fail_msg("\"%s\" and \"%s\"", names[i].a, names[i].b);
    }
    assert_int_equal(or_domain_name_make(SLICE_LIT("400")).which, OR_STRING_NUMERIC);
    assert_int_equal(or_domain_name_make(SLICE_LIT("40 ")).which, OR_STRING_PRINTABLE);
    assert_int_equal(or_domain_name_make(SLICE_LIT("")).which, OR_STRING_PRINTABLE);
}

/* Longer than any bound: still compared, only without folding of spaces. */
static void compares_long_domain_names(void **state)
{
    char text[300];
    struct or_domain_name a;
    struct or_domain_name b;

    (void)state;
    memset(text, 'x', sizeof(text));
    a = or_domain_name_make(slice_make(text, 300));
    b = or_domain_name_make(slice_make(text, 299));
    assert_true(or_domain_name_equal(&a, &a));
    assert_false(or_domain_name_equal(&a, &b));
}

static void values_with_a_semicolon_come_back(void **state)
{
    static const char *const labels[] = {"O", "CN", "PRMD", "DD.x", "DD.SMTP", "PD-ADDRESS"};
    static const char *const rests[] = {"",        "$;",   "S",        "S$=b",
                                        " OU1$=b", "DD.b", "DDA:b$=c", "ü$;G$=x"};
    struct fixture *f = *state;

    for (size_t l = 0; l < COUNT(labels); l++) {
        for (size_t r = 0; r < COUNT(rests) - (strcmp(labels[l], "PRMD") == 0); r++) {
            const struct or_address a =
                parse(f, arena_printf(&f->arena, "/%s=a$;%s/C=GB/", labels[l], rests[r]));
            const struct or_address others[] = {
                parse(f, arena_printf(&f->arena, "/%s=a;%s/C=GB/", labels[l], rests[r])),
                parse(f, print(f, &a, OR_TEXT_A)), parse(f, print(f, &a, OR_TEXT_B))};

            for (size_t i = 0; i < COUNT(others); i++)
                assert_octets(encode(f, &others[i]), encode(f, &a));
        }
    }
}

static void escapes_neither_overfill_nor_hide_an_smtp_address(void **state)
{
    struct fixture *f = *state;
    const struct or_address a = parse(f, arena_printf(&f->arena, "DDA:SMTP=%0126d@b; C=GB", 0));

    assert_int_equal(or_address_bounds(&a, NULL), 0);
    or_text_readable(SLICE_LIT("/DD.SMTP=a(a)b/DD.X=(a)/DD.RFC-822=c(u)/"), &f->out);
    assert_string_equal(buf_cstr(&f->out), "/DD.SMTP=a@b/DD.X=(a)/DD.RFC-822=c_/");
}

static void people_get_one_form_and_nothing_else_changes(void **state)
{
    static const char *const cases[][3] = {
        /* text, for people (NULL: the same), the person (NULL: not tried) */
        {"/G=Ann/S=Smith/O=London/PRMD=ACME/ADMD= /C=GB/",
         "G=Ann; S=Smith; O=London; P=ACME; A= ; C=GB", "Ann Smith"},
        {"/CN=Help Desk/ADMD=X/C=GB/", "CN=Help Desk; A=X; C=GB", "Help Desk"},
        {"/DD.RFC-822=a(u)b(a)c/ADMD= /C=GB/", "DDA:RFC-822=a_b@c; A= ; C=GB", "a_b@c"},
        {"/O=Acme/ADMD= /C=GB/", "O=Acme; A= ; C=GB", "O=Acme; A= ; C=GB"},
        {"from /S=a/ADMD= /C=GB/ to (/S=b/ADMD= /C=FR/): no",
         "from S=a; A= ; C=GB to (S=b; A= ; C=FR): no"},
        {"[/PRMD=ACME/ADMD= /C=GB/;EX1.7]"},
        {"[/PRMD=A /ADMD= /C=GB/;EX1.7]"},
        {"/o=Acme/ou=London/cn=Recipients/cn=ann", NULL, "/o=Acme/ou=London/cn=Recipients/cn=ann"},
        {"/O=Acme/CN=ann sent to /S=b/ADMD= /C=FR/", "/O=Acme/CN=ann sent to S=b; A= ; C=FR"},
        {"to /S=a/ADMD=X/C=GB/@gate.example and <\"/S=b/ADMD= /C=GB/\"@gate.example>"},
        {"/S=cut/ADMD= /C=G"},
        {"/"},
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < COUNT(cases); i++) {
        buf_reset(&f->out);
        or_text_for_people(slice_str(cases[i][0]), &f->out);
        assert_string_equal(buf_cstr(&f->out), cases[i][cases[i][1] ? 1 : 0]);
        buf_reset(&f->out);
        or_text_person(slice_str(cases[i][0]), &f->out);
        if (cases[i][2])
            assert_string_equal(buf_cstr(&f->out), cases[i][2]);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(compares, setup, teardown),
        cmocka_unit_test_setup_teardown(makes_keys, setup, teardown),
        cmocka_unit_test_setup_teardown(compares_encodings, setup, teardown),
        cmocka_unit_test(compares_domain_names),
        cmocka_unit_test(compares_long_domain_names),
        cmocka_unit_test_setup_teardown(values_with_a_semicolon_come_back, setup, teardown),
        cmocka_unit_test_setup_teardown(escapes_neither_overfill_nor_hide_an_smtp_address, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(people_get_one_form_and_nothing_else_changes, setup,
                                        teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
