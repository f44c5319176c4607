/* SPDX-License-Identifier: Apache-2.0 */
/* What we write is read back by GMime as it was meant. */
#include "internet/mime/read/read.h"
#include "internet/mime/write.h"

#include <setjmp.h>

#include <cmocka.h>

enum { ROOM = 1 << 20 };

static struct buf out, value, text;
static struct mime_entity *entity;

static int setup(void **state)
{
    (void)state;
    buf_init(&out, ROOM);
    buf_init(&value, ROOM);
    buf_init(&text, ROOM);
    return 0;
}

static int teardown(void **state)
{
    (void)state;
    mime_read_free(&entity);
    buf_free(&out);
    buf_free(&value);
    buf_free(&text);
    return 0;
}

static void expect_written(const char *expected)
{
    assert_string_equal(buf_cstr(&out), expected);
    buf_reset(&out);
}

/* Of the one field that has been written. */
static const struct mime_header_field *read_back(size_t width)
{
    for (const char *line = buf_cstr(&out); *line; line += strcspn(line, "\n") + 1) {
        assert_in_range(strcspn(line, "\r"), strspn(line, " ") + 1, width);
        assert_int_equal(strcspn(line, "\r") + 1, strcspn(line, "\n"));
    }
    assert_true(text_is_ascii(buf_view(&out)));
    buf_text(&out, "\r\n");
    mime_read_free(&entity);
    assert_int_equal(mime_read_octets(buf_view(&out), &entity), 0);
    assert_int_equal(entity->field_count, 1);
    buf_reset(&out);
    return entity->fields;
}

static const char *repeated(const char *piece, unsigned times)
{
    buf_reset(&text);
    while (times--)
        buf_text(&text, piece);
    buf_text(&text, "z");
    return buf_cstr(&text);
}

static const char *const pieces[] = {"word ", "ü",     "Привет ",  "😀a",     "=?utf-8?q?=0A?= ",
                                     "a",     "two  ", "\"q\" \\", "\"a, b", "(c);%41'*"};
enum { PIECES = sizeof(pieces) / sizeof(pieces[0]), FOLDABLE = 5 };

/* Q275504: folding added blanks to a subject. */
static void subjects_keep_every_character(void **state)
{
    (void)state;
    for (size_t i = 0; i < PIECES; i++) {
        for (unsigned times = 0; times < 1300; times += 1 + times / 8) {
            const char *subject = repeated(pieces[i], times);

            mime_put_text_field(&out, "Subject", slice_str(subject));
            assert_string_equal(read_back(i < FOLDABLE ? 76 : MIME_LINE_MAX)->text, subject);
        }
    }
}

static void names_and_parameters_keep_every_character(void **state)
{
    (void)state;
    for (size_t i = 0; i < PIECES; i++) {
        for (unsigned times = 0; times < 100; times += 1 + times / 4) {
            const char *name = repeated(pieces[i], times);

            mime_add_mailbox(&value, slice_str(name), SLICE_LIT("a@example.org"));
            mime_put_built(&out, "To", &value);
            assert_int_equal(read_back(MIME_LINE_MAX)->mailbox_count, 1);
            assert_string_equal(entity->fields->mailboxes->name, name);
            assert_string_equal(entity->fields->mailboxes->address, "a@example.org");

            buf_text(&value, "attachment");
            mime_add_parameter(&value, "filename", slice_str(name));
            mime_put_built(&out, "Content-Disposition", &value);
            read_back(MIME_LINE_MAX);
            assert_string_equal(mime_label_parameter(&entity->disposition, "filename"), name);
        }
    }
}

static void no_octet_makes_a_second_field(void **state)
{
    (void)state;
    for (unsigned c = 0; c < 256; c++) {
        buf_reset(&text);
        buf_printf(&text, "a%cBcc: x@y%c\n\r\nbody%2000s%c", c, c, "", c);
        mime_put_field(&out, "Keywords", buf_view(&text));
        read_back(MIME_LINE_MAX);
        mime_put_text_field(&out, "Subject", buf_view(&text));
        read_back(MIME_LINE_MAX);
    }
    mime_put_text_field(&out, "Subject", SLICE_LIT("ü\r\nx")); /* nor once it is decoded */
    expect_written("Subject: =?utf-8?b?w7wgIHg=?=\r\n");
}

static void expect_encoded(enum transfer_encoding encoding, const char *in, const char *expected)
{
    for (size_t cut = 0; cut <= strlen(in); cut++) {
        struct transfer_encoder encoder = {.encoding = encoding};
        struct mime_lines lines = {0};

        buf_reset(&value);
        mime_lines_add(&lines, slice_make(in, cut), &value);
        mime_lines_add(&lines, slice_str(in + cut), &value);
        transfer_encode(&encoder, slice_sub(buf_view(&value), 0, cut), &out);
        transfer_encode(&encoder, slice_from(buf_view(&value), cut), &out);
        transfer_end(&encoder, &out);
        expect_written(expected);
    }
}

#define A19 "aaaaaaaaaaaaaaaaaaa"
#define B19 "YWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFh"

static void encodings_do_not_depend_on_blocks(void **state)
{
    (void)state;
    expect_encoded(TRANSFER_7BIT, "a\r.\r\nb\n.\n\r\r\n", "a\r\n.\r\nb\r\n.\r\n\r\n\r\n");
    expect_encoded(TRANSFER_BASE64, "", "");
    expect_encoded(TRANSFER_BASE64, "fooba", "Zm9vYmE=\r\n"); /* RFC 4648 10 */
    expect_encoded(TRANSFER_BASE64, A19 A19 A19 "f", B19 "\r\nZg==\r\n");
    expect_encoded(TRANSFER_QUOTED_PRINTABLE, "ü = a  \nb\t", "=C3=BC =3D a =20\r\nb\t=\r\n");
    expect_encoded(TRANSFER_QUOTED_PRINTABLE, A19 A19 A19 "1234567890123456=\n",
                   A19 A19 A19 "1234567890123456=\r\n=3D\r\n");
    expect_encoded(TRANSFER_QUOTED_PRINTABLE, A19 A19 A19 "1234 67890 234567 b c \n",
                   A19 A19 A19 "1234 67890 234567 =\r\nb c=20\r\n");
    expect_encoded(TRANSFER_QUOTED_PRINTABLE, A19 A19 A19 "123456789012345678\n" A19 "\t.\n",
                   A19 A19 A19 "123456789012345678\r\n" A19 "\t.\r\n");
}

static enum transfer_encoding encoding_of(const char *in, bool last)
{
    struct mime_lines lines = {0}, by_octet = {0};

    mime_lines_add(&lines, slice_str(in), NULL);
    for (const char *p = in; *p; p++)
        mime_lines_add(&by_octet, slice_make(p, 1), NULL);
    assert_int_equal(mime_lines_encoding(&by_octet, last), mime_lines_encoding(&lines, last));
    return mime_lines_encoding(&lines, last);
}

static void a_text_is_encoded_only_if_it_must(void **state)
{
    (void)state;
    assert_int_equal(encoding_of(repeated("a", 997), false), TRANSFER_7BIT);
    assert_int_equal(encoding_of(repeated("a", 998), false), TRANSFER_QUOTED_PRINTABLE);
    assert_int_equal(encoding_of("no line end", true), TRANSFER_QUOTED_PRINTABLE);
    assert_int_equal(encoding_of("-- \nx--=_\n", true), TRANSFER_7BIT);
    assert_int_equal(encoding_of("-x-=_\n--=\n_\n", true), TRANSFER_7BIT);
    assert_int_equal(encoding_of("a\r--=_x\n", true), TRANSFER_QUOTED_PRINTABLE);
    assert_int_equal(encoding_of("Viele Grüße aus dem Werk\n", true), TRANSFER_QUOTED_PRINTABLE);
    assert_int_equal(encoding_of("Привет\n", true), TRANSFER_BASE64);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(subjects_keep_every_character, setup, teardown),
        cmocka_unit_test_setup_teardown(names_and_parameters_keep_every_character, setup, teardown),
        cmocka_unit_test_setup_teardown(no_octet_makes_a_second_field, setup, teardown),
        cmocka_unit_test_setup_teardown(encodings_do_not_depend_on_blocks, setup, teardown),
        cmocka_unit_test_setup_teardown(a_text_is_encoded_only_if_it_must, setup, teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
