/* SPDX-License-Identifier: Apache-2.0 */
/* What readers take from the field list of a message that was Internet mail. */
#include "base/error.h"
#include "ipm/show/internet_mail.h"
#include "ipm/show/show.h"
#include "ipm/write/write.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

struct fixture {
    struct arena arena;
    struct buf content, text;
};

static int set_up(void **state)
{
    struct fixture *f = test_calloc(1, sizeof(*f));

    arena_init(&f->arena, 1024 * 1024);
    buf_init(&f->content, 64 * 1024);
    buf_init(&f->text, 64 * 1024);
    *state = f;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *f = *state;

    arena_free(&f->arena);
    buf_free(&f->content);
    buf_free(&f->text);
    test_free(f);
    return 0;
}

static void expect_shown(struct fixture *f, const struct ipm_message *m, unsigned what,
                         const char *lines)
{
    buf_reset(&f->content);
    buf_reset(&f->text);
    assert_int_equal(ipm_compose(m, &f->content), X4_OK);
    assert_int_equal(ipm_show(buf_view(&f->content), what, 0, &f->text), X4_OK);
    if (!slice_find(buf_view(&f->text), slice_str(lines)))
        fail_msg("no %s in %s", lines, buf_cstr(&f->text));
}

static void lists_are_taken_apart(void **state)
{
    static const char *const cases[][2] = {
        {"a@x, Al <b@x>; c@x (Cy, Dr.)", "<a@x>Al<b@x>Cy, Dr.<c@x>"},
        {"\"Al \\\"A\\\", <a@x>\" <b@x>", "Al \"A\", <a@x><b@x>"},
        {"=?utf-8?q?=C8=98,_<:?= =?utf-8?q?=0A!?= <a@x>", "Ș, <: !<a@x>"},
        {"Team: a@x;, =?utf-8?q?j=C3=B6@x?= :;", "Team<><a@x>jö@x<>"},
        {"Al <a@x", "Al<a@x>"},
        {"\"(\\", "(\\<>"},
        {" ,;<>", ""},
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < COUNT(cases); i++) {
        const struct ipm_mailboxes list = ipm_mailboxes(cases[i][0], &f->arena);

        buf_reset(&f->text);
        for (size_t k = 0; k < list.count; k++) {
            buf_slice(&f->text, list.items[k].name);
            buf_u8(&f->text, '<');
            buf_slice(&f->text, list.items[k].address);
            buf_u8(&f->text, '>');
        }
        assert_string_equal(buf_cstr(&f->text), cases[i][1]);
    }
}

static void a_name_keeps_what_can_be_spelt(void **state)
{
    static const char *const cases[][2] = {
        {"Jörg Müller", "Jörg Müller"},
        {"Anna Müller (Анна)", "Anna Müller"},
        {"田中 太郎 / Taro Tanaka", "Taro Tanaka"},
        {"株式会社ABC", "?ABC"},
        {"Who? 🎉", "Who?"},
        {"Иван Петров", ""},
        {"Иван 2", ""},
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < COUNT(cases); i++) {
        buf_reset(&f->text);
        ipm_spell_name(slice_str(cases[i][0]), &f->text);
        assert_string_equal(buf_cstr(&f->text), cases[i][1]);
    }
}

static void people_have_their_exact_names(void **state)
{
    static const char *const fields[] = {
        "From: =?utf-8?q?Anna_(=D0=90)?= <a@x>",
        "To: n@x, Team: =?utf-8?q?=D0=98?= <ivan@x>;, Somebody else <s@x>",
    };
    static const struct ipm_person to[] = {{.free_form_name = "ivan"}, {.free_form_name = "Some"}};
    const struct ipm_message m = {.this_ipm = {.local = "1"},
                                  .originator = &(struct ipm_person){.free_form_name = "Anna"},
                                  .to = {to, COUNT(to)},
                                  .extensions.fields = {fields, COUNT(fields)}};

    expect_shown(*state, &m, IPM_SHOW_ALL,
                 "From:         Anna (А)\nTo:           И\nTo:           Some\n");
}

static void the_author_of_mail_is_from(void **state)
{
    static const char in_x400[] = "From:         robot\nAuthorized by: Carol\n";
    struct ipm_message m = {.this_ipm = {.local = "1(a)x"},
                            .originator = &(struct ipm_person){.free_form_name = "robot"},
                            .authorizing = {&(struct ipm_person){.free_form_name = "Carol"}, 1}};

    expect_shown(*state, &m, IPM_SHOW_ALL | IPM_SHOW_AS_MAIL,
                 "From:         Carol\nSender:       robot\n");
    expect_shown(*state, &m, IPM_SHOW_ALL, in_x400);
    m.this_ipm.local = "1";
    expect_shown(*state, &m, IPM_SHOW_ALL | IPM_SHOW_AS_MAIL, in_x400);
}

static void a_subject_in_doubt_shows_its_octets(void **state)
{
    static const char *const field = "Subject: =?windows-1252?Q?=D1=F7?=";
    const struct ipm_message m = {
        .this_ipm = {.local = "1"}, .subject = "Ñ÷", .extensions.fields = {&field, 1}};

    expect_shown(*state, &m, IPM_SHOW_ALL, field);
}

static void forwarded_mail_has_its_name_and_numbers(void **state)
{
    static const char *const field = IPM_FORWARDED_AS_FIELD ": Order 77.eml";
    const struct ipm_new_part text = {.kind = IPM_PART_TEXT, .data = SLICE_LIT("x")};
    const struct ipm_message inner = {.this_ipm = {.local = "2"},
                                      .extensions.fields = {&field, 1},
                                      .parts = &text,
                                      .part_count = 1};
    const struct ipm_new_part parts[] = {text, {.kind = IPM_PART_MESSAGE, .message = &inner}};
    const struct ipm_message m = {.this_ipm = {.local = "1"}, .parts = parts, .part_count = 2};

    expect_shown(*state, &m, IPM_SHOW_ALL, "\n[2] message \"Order 77.eml\", ");
    expect_shown(*state, &m, IPM_SHOW_ALL, "\n    [2.1] ia5-text\n");
}

static void a_letter_that_is_there_twice_is_shown_once(void **state)
{
#define REMARK                                                                                     \
    "\r\n[Some characters have been replaced. The exact text is in the attachment text.txt.]\r\n"
    static const char *const label[] = {"Content-Type: text/plain; charset=utf-8"};
    struct ipm_new_part parts[] = {{.kind = IPM_PART_TEXT, .data = SLICE_LIT("Pay 5 ?" REMARK)},
                                   {.kind = IPM_PART_FILE,
                                    .name = "text.txt",
                                    .data = SLICE_LIT("Pay\ufffc 5 👍"),
                                    .fields = {label, 1}}};
    const struct ipm_message m = {.this_ipm.local = "1(a)x", .parts = parts, .part_count = 2};
    const unsigned for_people = IPM_SHOW_ALL | IPM_SHOW_AS_MAIL;
    struct fixture *f = *state;

    expect_shown(f, &m, for_people, "(the text below, with some characters replaced)\n\n[2]");
    expect_shown(f, &m, for_people, "\nPay 5 👍\n");
    expect_shown(f, &m, IPM_SHOW_ALL, "\nPay 5 ?\n");
    parts[0].data = SLICE_LIT("Pay 9 ?" REMARK);
    expect_shown(f, &m, for_people, "\nPay 9 ?\n");
    parts[0].data = SLICE_LIT("Pay 5 ?" REMARK "No, 9.");
    expect_shown(f, &m, for_people, "No, 9.");

    parts[0].data = SLICE_LIT("It's");
    parts[1].name = "original.txt";
    parts[1].data = SLICE_LIT("It’s");
    expect_shown(f, &m, for_people, "(the text above, with its typographic signs");
    parts[1].data = SLICE_LIT("It’s not");
    expect_shown(f, &m, for_people, "It's");
    assert_null(slice_find(buf_view(&f->text), SLICE_LIT("above")));
}

static void a_letter_without_a_label_is_shown(void **state)
{
    const struct ipm_new_part file = {
        .kind = IPM_PART_FILE, .name = "text.txt", .data = SLICE_LIT("日本語")};
    struct ipm_message m = {.this_ipm.local = "1(a)x", .parts = &file, .part_count = 1};
    struct fixture *f = *state;

    expect_shown(f, &m, IPM_SHOW_ALL | IPM_SHOW_AS_MAIL, "\n日本語\n");
    m.this_ipm.local = "1";
    expect_shown(f, &m, IPM_SHOW_ALL | IPM_SHOW_AS_MAIL, "text.txt");
    assert_null(slice_find(buf_view(&f->text), SLICE_LIT("日本語")));
}

static void only_the_start_of_an_overlong_identifier_is_searched(void **state)
{
    char id[8192] = "";
    const struct ipm_heading heading = {.this_ipm.user_relative_identifier =
                                            slice_make(id, sizeof(id))};
    const struct ipm_opened message = {.heading = &heading};

    (void)state;
    memset(id, 'x', sizeof(id));
    memcpy(id + sizeof(id) - strlen("(a)"), "(a)", strlen("(a)"));
    assert_false(ipm_was_mail(&message));
    memcpy(id + 100, "(a)", strlen("(a)"));
    assert_true(ipm_was_mail(&message));
}

int main(void)
{
#define TEST(function) cmocka_unit_test_setup_teardown(function, set_up, tear_down)
    const struct CMUnitTest tests[] = {
        TEST(lists_are_taken_apart),
        TEST(a_letter_that_is_there_twice_is_shown_once),
        TEST(a_letter_without_a_label_is_shown),
        TEST(only_the_start_of_an_overlong_identifier_is_searched),
        TEST(a_name_keeps_what_can_be_spelt),
        TEST(people_have_their_exact_names),
        TEST(the_author_of_mail_is_from),
        TEST(a_subject_in_doubt_shows_its_octets),
        TEST(forwarded_mail_has_its_name_and_numbers),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
