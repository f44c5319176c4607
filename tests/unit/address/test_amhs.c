/* SPDX-License-Identifier: Apache-2.0 */
/* The rules by which eight letters become an O/R address and back (Doc 9880 Part IIB, 4.4.2.1.4.1
 * and 4.5.2.2.6), and random addresses through editions that share their rows. */
#include "aviation/amhs/address/rows.h"
#include "base/error.h"
#include "base/limits.h"
#include "oraddr/readable.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>

#include <cmocka.h>

#define ICAO      "; A=ICAO; C=XX"
#define TEXT(...) arena_printf(&arena, __VA_ARGS__)

static struct arena arena;
static struct amhs_tables *tables;
static unsigned seed = 1;

static int begin(void **state)
{
    (void)state;
    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    tables = amhs_tables_new();
    return !tables;
}

static int end(void **state)
{
    (void)state;
    amhs_tables_free(&tables);
    arena_free(&arena);
    return 0;
}

/* Returns why the row is refused, or "". */
static const char *offer(enum amhs_table table, const char *row)
{
    const char *reason;
    struct buf why;
    int error;

    buf_init(&why, LIMIT_EVENT_TEXT);
    error = amhs_tables_add(tables, table, slice_str(row), &why);
    assert_int_equal(error, why.len ? X4_ESYNTAX : X4_OK);
    reason = TEXT("%s", buf_cstr(&why));
    buf_free(&why);
    return reason;
}

#define ADD(table, row) assert_string_equal(offer(table, row), "")

static struct or_address parsed(const char *text)
{
    struct or_address address;

    assert_int_equal(or_address_parse(slice_str(text), &arena, &address, NULL), X4_OK);
    return address;
}

static struct amhs_mapped to_or(const char *letters)
{
    struct amhs_mapped m;
    const int error = amhs_to_or(tables, slice_str(letters), &arena, &m);

    assert_int_equal(error, m.rule == AMHS_UNMAPPED ? X4_ENOTFOUND : X4_OK);
    return m;
}

static bool may_map(const char *text)
{
    const struct or_address address = parsed(text);
    struct buf key;
    bool may;

    buf_init(&key, SIZE_MAX);
    assert_int_equal(or_address_key(&address, &key), X4_OK);
    may = amhs_may_map_key(tables, buf_view(&key));
    buf_free(&key);
    return may;
}

/* Returns the letters, or "". A "?" follows them if the mapping is not symmetric. */
static const char *to_letters(const char *text)
{
    const struct or_address address = parsed(text);
    struct amhs_mapped m;
    const int error = amhs_to_letters(tables, &address, &m);

    assert_int_equal(error, *m.letters ? X4_OK : X4_ENOTFOUND);
    if (!error)
        assert_true(may_map(text));
    return TEXT("%s%s", m.letters, m.is_asymmetric ? "?" : "");
}

static void assert_pair(const char *letters, enum amhs_rule rule, const char *text)
{
    const struct or_address address = parsed(text);
    const struct amhs_mapped m = to_or(letters);

    if (m.rule != rule || !or_address_equal(&m.name.address, &address))
        fail_msg("%s does not become %s: %s", letters, text, m.why);
    assert_string_equal(to_letters(text), letters);
}

static void the_most_exact_domain_wins(void **state)
{
    static const char *const cases[][2] = {{"BAABXMT", "BAABXMTA"}, {"BA**XMT", "BAACXMTA"},
                                           {"BAAC", "BAACFTAA"},    {"BAA", "BAADFTAA"},
                                           {"ba**", "BABBFTAA"},    {"B", "BBABXMTA"}};

    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
        ADD(AMHS_DOMAINS, TEXT("%s; XX; ICAO; D%zu; %s", cases[i][0], i, i % 2 ? "XF" : ""));
    amhs_tables_seal(tables);
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
        assert_pair(cases[i][1], AMHS_BY_XF, TEXT("OU1=%s; O=AFTN; P=D%zu" ICAO, cases[i][1], i));
    assert_string_equal(to_or("baacFTaa").rows[AMHS_DOMAINS], "BAAC; XX; ICAO; D2; ");
    assert_int_equal(to_or("CAAAFTAA").rule, AMHS_UNMAPPED);
    assert_int_equal(to_or("BAAAFTA").rule, AMHS_UNMAPPED);
    assert_int_equal(to_or("BAAAFTA1").rule, AMHS_UNMAPPED);
}

static void the_key_rules_out_ordinary_addresses(void **state)
{
    (void)state;
    ADD(AMHS_USERS, "BAAAFTAA;/S=Tower/O=Acme/PRMD=ACME/ADMD= /C=GB/");
    amhs_tables_seal(tables);
    assert_string_equal(to_letters("S=TOWER; O=Acme; P=ACME; A= ; C=GB"), "BAAAFTAA");
    assert_string_equal(to_letters("DDA:Common=BBBBFTAA; OU1=BBBB; O=B; P=B" ICAO), "BBBBFTAA?");
    assert_false(may_map("S=Clerk; O=Acme; P=ACME; A= ; C=GB"));
    assert_false(may_map("CN=Pat Clerk; OU1=Accounts; O=Acme; P=ACME; A= ; C=GB"));
}

static void caas_takes_the_most_exact_location_of_its_own_domain(void **state)
{
    (void)state;
    ADD(AMHS_DOMAINS, "A;XX;ICAO;LAND;caas");
    ADD(AMHS_LOCATIONS, "XX;ICAO;LAND;WIDE;AA**");
    ADD(AMHS_LOCATIONS, "XX;ICAO;land;NORTH;AAN*");
    ADD(AMHS_LOCATIONS, "XX;ICAO;LAND;NORTH;AA*N");
    ADD(AMHS_LOCATIONS, "XX;ICAO;LAND;EAST;AA*E");
    ADD(AMHS_LOCATIONS, "XX;ICAO;LAND;TOWN;AANT");
    ADD(AMHS_LOCATIONS, "XX;ICAO;OTHER;FOREIGN;AABB");
    amhs_tables_seal(tables);
    assert_pair("AABBFTAA", AMHS_BY_CAAS, "CN=AABBFTAA; OU1=AABB; O=WIDE; P=LAND" ICAO);
    assert_pair("AANNFTAA", AMHS_BY_CAAS, "CN=AANNFTAA; OU1=AANN; O=NORTH; P=LAND" ICAO);
    assert_pair("AANTFTAA", AMHS_BY_CAAS, "CN=AANTFTAA; OU1=AANT; O=TOWN; P=LAND" ICAO);
    assert_non_null(strstr(to_or("AANEFTAA").why, "several organizations"));
    assert_non_null(strstr(to_or("ABAAFTAA").why, "no row for the location"));
}

static void only_the_exact_attributes_of_a_scheme_have_letters(void **state)
{
    static const char *const cases[][2] = {
        {"OU1=baaaftaa; O=aftn; P=land", "BAAAFTAA"},
        {"OU1=BAAAFTAA; O=AFTN; P=FORMER", "BAAAFTAA?"},
        {"OU1=ZZZZFTAA; O=AFTN; P=LAND", "ZZZZFTAA?"},
        {"CN=BAAAFTAA; OU1=BAAA; O=REGION; P=LAND", "BAAAFTAA?"},
        {"CN=BAAAFTAA; OU1=BAAAFTBB; O=AFTN; P=LAND", "BAAAFTAA?"},
        {"CN=Duty; OU1=BAAAFTAA; O=AFTN; P=LAND", ""},
        {"S=Duty; OU1=BAAAFTAA; O=AFTN; P=LAND", ""},
        {"OU1=BAAAFTAA; OU2=MORE; O=AFTN; P=LAND", ""},
        {"OU1=BAAAFTAA; O=REGION; P=LAND", ""},
        {"OU1=BAAAFTA; O=AFTN; P=LAND", ""},
        {"OU1=BAAAFTAA; O=AFTN", ""},
        {"CN=BAAAFTAA; O=REGION; P=LAND", ""},
    };

    (void)state;
    ADD(AMHS_DOMAINS, "BA;XX;ICAO;LAND;XF");
    amhs_tables_seal(tables);
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
        assert_string_equal(to_letters(TEXT("%s" ICAO, cases[i][0])), cases[i][1]);
}

static void own_users_come_before_users_and_those_before_domains(void **state)
{
    (void)state;
    ADD(AMHS_DOMAINS, "BA;XX;ICAO;LAND;XF");
    ADD(AMHS_USERS, "BAAATWRY;S=Tower; P=LAND" ICAO);
    ADD(AMHS_USERS, "baaatwrx;S=Tower; P=LAND" ICAO);
    ADD(AMHS_USERS, "BAAAMETX;S=Old; P=LAND" ICAO);
    ADD(AMHS_OWN_USERS, "BAAAMETX;S=New; P=LAND" ICAO);
    ADD(AMHS_USERS, "BAAAAAAA;S=New; P=LAND" ICAO);
    amhs_tables_seal(tables);
    assert_pair("BAAATWRX", AMHS_BY_USER, "S=TOWER; P=land" ICAO);
    assert_pair("BAAAMETX", AMHS_BY_USER, "S=New; P=LAND" ICAO);
    assert_string_equal(to_letters("S=Old; P=LAND" ICAO), "BAAAMETX?");
    assert_string_equal(to_letters("G=Ann; S=Tower; P=LAND" ICAO), "");
}

static void an_address_with_the_hash_of_a_user_is_not_that_user(void **state)
{
    (void)state;
    ADD(AMHS_OWN_USERS, "BAAATWRX;S=Tower; P=LAND" ICAO);
    ADD(AMHS_USERS, "BAAAMETX;S=Weather; P=LAND" ICAO);
    amhs_tables_seal(tables);
    amhs_find_key(tables, AMHS_OWN_USERS, "BAAATWRX").row->result =
        amhs_find_key(tables, AMHS_USERS, "BAAAMETX").row->result;
    assert_string_equal(to_letters("S=Weather; P=LAND" ICAO), "BAAAMETX");
}

static void count_conflict(void *ctx, enum amhs_table table, const char *row, const char *other)
{
    assert_true(strncmp(row, "BB", 2) == 0 && strncmp(other, "BB", 2) == 0);
    ((int *)ctx)[table]++;
}

static void rows_that_disagree_map_nothing(void **state)
{
    int conflicts[AMHS_TABLE_COUNT] = {0};

    (void)state;
    ADD(AMHS_DOMAINS, "B;XX;ICAO;WIDER;XF");
    ADD(AMHS_DOMAINS, "BA;XX;ICAO;LAND;XF");
    ADD(AMHS_DOMAINS, "BA;XX;ICAO;land;");
    ADD(AMHS_DOMAINS, "BB;XX;ICAO;LAND;XF");
    ADD(AMHS_DOMAINS, "BB;XX;ICAO;LAND;CAAS");
    ADD(AMHS_USERS, "BAAATWRX;S=Tower; P=LAND" ICAO);
    ADD(AMHS_USERS, "BAAATWRX;/S=TOWER/PRMD=LAND/ADMD=ICAO/C=XX/");
    ADD(AMHS_USERS, "BBAATWRX;S=One; P=LAND" ICAO);
    ADD(AMHS_USERS, "BBAATWRX;S=Two; P=LAND" ICAO);
    amhs_tables_seal(tables);
    assert_int_equal(to_or("BAAAFTAA").rule, AMHS_BY_XF);
    assert_int_equal(to_or("BAAATWRX").rule, AMHS_BY_USER);
    assert_non_null(strstr(to_or("BBAAFTAA").why, "several domains"));
    assert_non_null(strstr(to_or("BBAATWRX").why, "several users"));
    amhs_tables_conflicts(tables, count_conflict, conflicts);
    assert_true(conflicts[AMHS_DOMAINS] == 1 && conflicts[AMHS_USERS] == 1);
}

static void a_wrong_row_is_explained_and_left_out(void **state)
{
    (void)state;
    assert_non_null(strstr(offer(AMHS_DOMAINS, "BA;XX;ICAO;LAND"), "five fields"));
    assert_non_null(
        strstr(offer(AMHS_DOMAINS, "BAAAFTAA;XX;ICAO;LAND;XF"), "not a valid AFTN address prefix"));
    assert_non_null(strstr(offer(AMHS_DOMAINS, "BA;GBR;ICAO;LAND;XF"), "not a valid country"));
    assert_non_null(
        strstr(offer(AMHS_DOMAINS, "BA;XX;ICAO;SEVENTEEN-LETTERS;XF"), "not a valid PRMD"));
    assert_non_null(
        strstr(offer(AMHS_DOMAINS, "BA;XX;ICAO;LAND;MF"), "not a valid addressing scheme"));
    assert_non_null(
        strstr(offer(AMHS_LOCATIONS, "XX;ICAO;LAND;;BA**"), "not a valid organization"));
    assert_non_null(
        strstr(offer(AMHS_LOCATIONS, "XX;ICAO;LAND;REGION;BA*"), "not a valid location"));
    assert_non_null(strstr(offer(AMHS_USERS, "BAAAFTA;S=Tower" ICAO), "not a valid AFTN address:"));
    assert_string_not_equal(offer(AMHS_USERS, "BAAAFTAA;Tower"), "");
    amhs_tables_seal(tables);
    assert_int_equal(to_or("BAAAFTAA").rule, AMHS_UNMAPPED);
}

/* ---- random editions ------------------------------------------------------------------------- */

enum { STATIONS = 200, EDITIONS = 6, ALPHABET = 26 };

/* The first two letters of a station are its own, and are its domain. */
struct station {
    char letters[AMHS_LETTERS + 1];
    enum amhs_rule rule;
    int name;
    const char *row; /* of its domain or its user, in the edition before; NULL if it has changed */
};

static struct station any_station(int n)
{
    struct station s = {{(char)('A' + n % ALPHABET), (char)('A' + n / ALPHABET)}};

    for (size_t i = 2; i < AMHS_LETTERS; i++)
        s.letters[i] = (char)('A' + rand_r(&seed) % ALPHABET);
    return s;
}

static const char *address_of(const struct station *s)
{
    if (s->rule == AMHS_BY_XF)
        return TEXT("OU1=%s; O=AFTN; P=P%d" ICAO, s->letters, s->name);
    if (s->rule == AMHS_BY_CAAS)
        return TEXT("CN=%s; OU1=%.4s; O=O%d; P=P%d" ICAO, s->letters, s->letters, s->name, s->name);
    return TEXT("S=S%d; P=%.2s" ICAO, s->name, s->letters);
}

static void add_station(const struct station *s)
{
    ADD(AMHS_DOMAINS,
        TEXT("%.2s;XX;ICAO;P%d;%s", s->letters, s->name, s->rule == AMHS_BY_XF ? "XF" : "CAAS"));
    ADD(AMHS_LOCATIONS, TEXT("XX;ICAO;P%d;O%d;%.3s*", s->name, s->name, s->letters));
    if (s->rule == AMHS_BY_USER)
        ADD(AMHS_USERS, TEXT("%s;%s", s->letters, address_of(s)));
}

static void random_addresses_come_back_in_editions_that_outlive_their_lenders(void **state)
{
    struct station stations[STATIONS];

    (void)state;
    for (int n = 0; n < STATIONS; n++)
        stations[n] = any_station(n);
    for (int edition = 0; edition < EDITIONS; edition++) {
        struct amhs_tables *lender = tables;

        tables = amhs_tables_new();
        amhs_tables_share_rows(tables, edition % 2 ? lender : NULL, edition % 2 ? NULL : lender);
        for (struct station *s = stations; s < stations + STATIONS; s++) {
            if (!edition || rand_r(&seed) % 3 == 0) {
                s->rule = (enum amhs_rule)(AMHS_BY_USER + rand_r(&seed) % 3);
                s->name = rand_r(&seed);
                s->row = NULL;
            }
            add_station(s);
        }
        amhs_tables_seal(tables);
        amhs_tables_free(&lender);
        for (struct station *s = stations; s < stations + STATIONS; s++) {
            const char *row =
                to_or(s->letters).rows[s->rule == AMHS_BY_USER ? AMHS_USERS : AMHS_DOMAINS];

            assert_pair(s->letters, s->rule, address_of(s));
            assert_true(row && (!s->row || row == s->row));
            s->row = row;
            arena_reset(&arena);
        }
    }
}

static bool maps_any(const char *beginning, int steps)
{
    return amhs_maps_any(tables, slice_str(beginning), &steps);
}

static void a_beginning_maps_if_one_of_its_addresses_does(void **state)
{
    static const char *const mapped[] = {"AANTFTAA", "BAQQXMTA", "CCCCCCCC", "DAAAANNX"};
    static const char *const idle[] = {"AB", "AAS", "BB", "BAQQXMU", "DAAAANNY", "E", "F"};

    (void)state;
    ADD(AMHS_DOMAINS, "A;XX;ICAO;LAND;CAAS");
    ADD(AMHS_LOCATIONS, "XX;ICAO;LAND;NORTH;AAN*");
    ADD(AMHS_DOMAINS, "BA**XMT;XX;ICAO;FIRM;XF");
    ADD(AMHS_DOMAINS, "C;XX;ICAO;SEA;XF");
    ADD(AMHS_USERS, "DAAAANNX;/S=Ann/P=D/A=ICAO/C=XX/");
    ADD(AMHS_DOMAINS, "E;XX;ICAO;EMPTY;CAAS");
    amhs_tables_seal(tables);
    for (size_t i = 0; i < sizeof(mapped) / sizeof(*mapped); i++) {
        assert_int_not_equal(to_or(mapped[i]).rule, AMHS_UNMAPPED);
        for (int len = 1; len <= AMHS_LETTERS; len++)
            assert_true(maps_any(TEXT("%.*s", len, mapped[i]), 100000));
    }
    for (size_t i = 0; i < sizeof(idle) / sizeof(*idle); i++)
        assert_false(maps_any(idle[i], 100000));
    assert_true(maps_any("E", 10)); /* A search that is cut short calls no route idle. */
}

static const char *person(const char *address)
{
    const char *text;
    struct buf out;

    buf_init(&out, LIMIT_EVENT_TEXT);
    or_text_person(slice_str(address), &out);
    text = TEXT("%s", buf_cstr(&out));
    buf_free(&out);
    return text;
}

static void letters_of_the_user_table_are_shown_on_demand(void **state)
{
    (void)state;
    ADD(AMHS_USERS, "DAAAANNX;/S=Ann/P=D/A=ICAO/C=XX/");
    amhs_tables_seal(tables);
    amhs_show_user_letters(tables);
    assert_string_equal(person("/S=Ann/PRMD=D/ADMD=ICAO/C=XX/"), "DAAAANNX (Ann)");
    assert_string_equal(person("/S=Bob/PRMD=D/ADMD=ICAO/C=XX/"), "Bob");
    assert_null(amhs_user_letters(tables, "no address"));
    amhs_show_user_letters(NULL);
    assert_string_equal(person("/S=Ann/PRMD=D/ADMD=ICAO/C=XX/"), "Ann");
}

static void a_longer_row_for_the_same_domain_adds_no_letters(void **state)
{
    (void)state;
    ADD(AMHS_DOMAINS, "B;XX;ICAO;LAND;XF");
    ADD(AMHS_DOMAINS, "BAAA;XX;ICAO;LAND;XF");
    ADD(AMHS_DOMAINS, "BC;XX;ICAO;ISLAND;XF");
    ADD(AMHS_DOMAINS, "BCAA;XX;ICAO;LAND;XF");
    amhs_tables_seal(tables);
    assert_int_equal(amhs_domain_letters(tables, "BAAAFTAA"), 1);
    assert_int_equal(amhs_domain_letters(tables, "BCBBFTAA"), 2);
    assert_int_equal(amhs_domain_letters(tables, "BCAAFTAA"), 4);
    assert_int_equal(amhs_domain_letters(tables, "CAAAFTAA"), 0);
    assert_int_equal(amhs_domain_letters(NULL, "BAAAFTAA"), 0);
}

static int append_domain(void *ctx, struct amhs_domain domain)
{
    const char **list = ctx;

    *list = TEXT("%s[%s/%s/%s]", *list, arena_str(&arena, domain.country),
                 arena_str(&arena, domain.admd), arena_str(&arena, domain.prmd));
    return X4_OK;
}

static int count_and_fail(void *ctx, struct amhs_domain domain)
{
    unsigned *calls = ctx;

    (void)domain;
    ++*calls;
    return X4_ENOMEM;
}

static void each_domain_of_a_user_table_is_listed_once(void **state)
{
    const char *list = "";
    unsigned calls = 0;

    (void)state;
    ADD(AMHS_DOMAINS, "B;XX;ICAO;UNUSED;XF");
    ADD(AMHS_USERS, "DAAAANNX;S=Ann; P=D" ICAO);
    ADD(AMHS_USERS, "DAAABOBX;S=Bob; O=Tower; P=D" ICAO);
    ADD(AMHS_OWN_USERS, "EAAAEVEX;S=Eve; P=E" ICAO);
    amhs_tables_seal(tables);
    assert_int_equal(amhs_each_user_domain(tables, append_domain, &list), X4_OK);
    assert_string_equal(list, "[XX/ICAO/D][XX/ICAO/E]");
    assert_int_equal(amhs_each_user_domain(tables, count_and_fail, &calls), X4_ENOMEM);
    assert_int_equal(calls, 1);
}

static void a_route_needs_a_prefix_and_distinct_centres(void **state)
{
    static const char *const invalid[][2] = {
        {"ba;BAAA", "capital letters"},  {"BAAAFTAAX;BAAA", "capital letters"},
        {"BA;;CAAA", "a main centre"},   {"BA;BAAA;CAAA;DAAA", "a main centre"},
        {"BA;BAAA;baaa", "must differ"},
    };
    const struct amhs_route route = amhs_route_read(SLICE_LIT("BA; BAAA ;CAAA"));

    (void)state;
    assert_null(route.fault);
    assert_string_equal(arena_str(&arena, route.letters), "BA");
    assert_string_equal(arena_str(&arena, route.main), "BAAA");
    assert_string_equal(arena_str(&arena, route.alternate), "CAAA");
    assert_null(amhs_route_read(SLICE_LIT("BA;BAAA")).fault);
    for (size_t i = 0; i < sizeof(invalid) / sizeof(*invalid); i++) {
        const char *fault = amhs_route_read(slice_str(invalid[i][0])).fault;

        if (!fault || !strstr(fault, invalid[i][1]))
            fail_msg("%s: %s", invalid[i][0], fault ? fault : "accepted");
    }
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(the_most_exact_domain_wins),
        TEST(the_key_rules_out_ordinary_addresses),
        TEST(caas_takes_the_most_exact_location_of_its_own_domain),
        TEST(only_the_exact_attributes_of_a_scheme_have_letters),
        TEST(own_users_come_before_users_and_those_before_domains),
        TEST(an_address_with_the_hash_of_a_user_is_not_that_user),
        TEST(rows_that_disagree_map_nothing),
        TEST(a_wrong_row_is_explained_and_left_out),
        TEST(random_addresses_come_back_in_editions_that_outlive_their_lenders),
        TEST(a_beginning_maps_if_one_of_its_addresses_does),
        TEST(letters_of_the_user_table_are_shown_on_demand),
        TEST(a_longer_row_for_the_same_domain_adds_no_letters),
        TEST(each_domain_of_a_user_table_is_listed_once),
        TEST(a_route_needs_a_prefix_and_distinct_centres),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
