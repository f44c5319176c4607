/* SPDX-License-Identifier: Apache-2.0 */
/* What the mapping has no place for is kept all the same, or named in the verdict. */
#include "notices.h"

#define MULTIPART "Content-Type: multipart/mixed; boundary=b\r\n\r\n%s\r\n--b\r\n\r\nx\r\n--b--\r\n"
#define FIELDS    "X-Mailer: Pen\r\nX-Order: 4711\r\n\r\n"

static bool carries(struct rig *rig, const char *mail, const char *words)
{
    return slice_find(arrive(rig, JO_MAIL, ANN_MAIL, slice_str(mail))->content, slice_str(words));
}

static void expect_left_out(struct rig *rig, const char *what)
{
    const char *named = strstr(rig->verdicts->text, "; left out: ");

    assert_non_null(named);
    assert_string_equal(named + strlen("; left out: "), what);
}

static void a_preamble_with_words_of_its_own_is_kept(void **state)
{
    static const struct {
        bool is_kept;
        const char *text;
    } preambles[] = {
        {false, "This is a multi-part message in MIME format.\r\n"},
        {false, "This message is in MIME format. Since your mail reader does not understand\r\n"
                "this format, some or all of this message may not be legible."},
        {true, "This order replaces the last."},
        {true, "This is a multi-part message in MIME format.\r\nPay by Friday \xa3."},
    };
    struct rig *rig = *state;

    for (size_t i = 0; i < sizeof(preambles) / sizeof(*preambles); i++)
        assert_int_equal(
            carries(rig, arena_printf(&rig->arena, MULTIPART, preambles[i].text), "This"),
            preambles[i].is_kept);
}

static void an_unknown_field_is_named(void **state)
{
    struct rig *rig = *state;

    assert_false(carries(rig, FIELDS "hello\r\n", "X-Order"));
    expect_left_out(rig, "X-Order, X-Mailer");
    assert_false(carries(rig, "X-Envelope-To: blind@example.org\r\n" FIELDS, "blind"));
    assert_false(carries(rig, "Content-Type: application/xml\r\n" FIELDS "<a/>", "X-Order"));
    expect_left_out(rig, "X-Order, X-Mailer");
    rig->settings.no_extra_fields = true;
    assert_false(carries(rig, "Keywords: a\r\n" FIELDS "hello\r\n", "X-Order"));
    expect_left_out(rig, "Keywords, X-Order, X-Mailer");
}

static void fields_of_the_transfer_and_of_parts_are_named(void **state)
{
#define REQUEST "DKIM-Signature: v=1\r\nReturn-Receipt-To: jo@example.org\r\nX400-Foo: 1\r\n"
    struct rig *rig = *state;

    assert_false(carries(rig,
                         REQUEST "Content-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\n"
                                 "X-Part: 1\r\nContent-Foo: 2\r\n\r\nx\r\n--b--\r\n",
                         "X-Part"));
    expect_left_out(rig, "Return-Receipt-To, X400-Foo, X-Part, Content-Foo, DKIM-Signature");
    rig->settings.strict = true;
    assert_true(carries(rig, REQUEST FIELDS "hello\r\n", "X-Order"));
    expect_left_out(rig, "Return-Receipt-To, X400-Foo, DKIM-Signature");
}

static void names_without_room_are_counted(void **state)
{
    struct rig *rig = *state;
    const char *mail = "\r\nhello\r\n";

    for (int n = 199; n >= 100; n--)
        mail = arena_printf(&rig->arena, "X-No-%d: a\r\n%s", n, mail);
    assert_false(carries(rig, mail, "X-No"));
    assert_string_equal(strrchr(rig->verdicts->text, 'X'), "X-No-139, and 60 more");
}

/* The file has a text, and a list with one MAPI property, which is the class of the message. */
static void the_properties_of_outlook_are_named_or_kept(void **state)
{
#define WINMAIL(class)                                                                             \
    "Content-Type: application/ms-tnef\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\n"     \
    "=78=9F=3E=22=01=01=01=0C=80=02=00=05=00=00=00hello=00=00=\r\n"                                \
    "=01=03=90=06=00=18=00=00=00=01=00=00=00=\r\n"                                                 \
    "=1E=00=1A=00=01=00=00=00=08=00=00=00" class "=00=00\r\n"
    struct rig *rig = *state;

    assert_true(carries(rig, WINMAIL("IPM.Note"), "hello"));
    assert_false(carries(rig, WINMAIL("IPM.Note"), "IPM.Note"));
    expect_left_out(rig, "Outlook's properties in winmail.dat");
    assert_true(carries(rig, WINMAIL("IPM.Task"), "IPM.Task"));
    assert_true(carries(rig, WINMAIL("IPM.Task"), "more than could be unpacked"));
    assert_null(strstr(rig->verdicts->text, "; left out: "));
}

static void a_notice_names_its_text_and_keeps_further_parts(void **state)
{
#define MDN                                                                                        \
    "From: " JO_MAIL "\r\nContent-Type: multipart/report; boundary=b\r\n\r\n"                      \
    "--b\r\n\r\nseen\r\n--b\r\nContent-Type: message/disposition-notification\r\n\r\n"             \
    "Original-Message-ID: <1@example.org>\r\nDisposition: manual-action; displayed\r\n"
    struct rig *rig = *state;

    assert_false(carries(rig, MDN "--b--\r\n", "seen"));
    expect_left_out(rig, "the human-readable part");
    assert_false(carries(rig, MDN "--b\r\n\r\noriginal\r\n--b\r\n\r\nlate\r\n--b--\r\n", "late"));
    assert_int_equal(rig->apdu_count, 2);
    assert_true(slice_find(rig->apdus[1].content, SLICE_LIT("late")));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        RIG_TEST(a_preamble_with_words_of_its_own_is_kept),
        RIG_TEST(an_unknown_field_is_named),
        RIG_TEST(fields_of_the_transfer_and_of_parts_are_named),
        RIG_TEST(names_without_room_are_counted),
        RIG_TEST(the_properties_of_outlook_are_named_or_kept),
        RIG_TEST(a_notice_names_its_text_and_keeps_further_parts),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
