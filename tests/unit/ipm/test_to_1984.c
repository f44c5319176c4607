/* SPDX-License-Identifier: Apache-2.0 */
/* Contents of 1988 on their way to systems of 1984. */
#include "base/error.h"
#include "ipm/convert/convert.h"
#include "ipm/open/open.h"
#include "ipm/write/write.h"
#include "whole_conversion.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

enum { FILE_LEN = 300 * 1000 };

struct fixture {
    struct arena arena;
    struct buf in, out;
    struct ipm_converted made;
    struct ipm_opened content;
};

static int set_up(void **state)
{
    struct fixture *f = test_calloc(1, sizeof(*f));

    arena_init(&f->arena, 64 * 1024 * 1024);
    buf_init(&f->in, 4 * 1024 * 1024);
    buf_init(&f->out, 4 * 1024 * 1024);
    *state = f;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *f = *state;

    arena_free(&f->arena);
    buf_free(&f->in);
    buf_free(&f->out);
    test_free(f);
    return 0;
}

static int read_source(void *ctx, uint64_t offset, void *to, size_t len, size_t *got)
{
    const struct slice part = slice_sub(*(const struct slice *)ctx, (size_t)offset, len);

    memcpy(to, part.p, part.len);
    *got = part.len;
    return X4_OK;
}

/* What is made of content is read in pieces that fit nothing. */
static int convert(struct fixture *f, struct slice content)
{
    const struct ipm_source source = {.read = read_source, .ctx = &content, .len = content.len};
    int error = ipm_convert(&source, &(struct ipm_target){.to_1984 = true}, &f->arena, &f->made);
    uint8_t piece[997];
    size_t got = 1;

    buf_reset(&f->out);
    while (!error && got > 0) {
        error = ipm_pieces_read(&f->made.content, f->out.len, piece, sizeof(piece), &got);
        buf_append(&f->out, piece, got);
    }
    if (!error)
        assert_int_equal(f->out.len, f->made.content.len);
    return error;
}

static struct slice all_of(struct fixture *f, const struct ipm_source *source)
{
    struct slice octets = SLICE_NONE;

    assert_int_equal(ipm_source_load(source, SIZE_MAX, &f->arena, &octets), X4_OK);
    return octets;
}

static void compose(struct fixture *f, const struct ipm_message *m)
{
    buf_reset(&f->in);
    assert_int_equal(ipm_compose(m, &f->in), X4_OK);
    assert_int_equal(convert(f, buf_view(&f->in)), X4_OK);
    assert_int_equal(ipm_open_slice(buf_view(&f->out), &f->arena, &f->content), X4_OK);
    assert_int_equal(f->content.heading->extensions.count, 0);
    for (size_t i = 0; i < f->content.part_count; i++)
        assert_int_not_equal(all_of(f, &f->content.parts[i].tlv).p[0], 0xaf); /* extended */
}

static void one_part(struct fixture *f, enum ipm_part_kind kind, struct slice data)
{
    const struct ipm_new_part part = {.kind = kind, .data = data};
    const struct ipm_message m = {.this_ipm = {.local = "1"}, .parts = &part, .part_count = 1};

    compose(f, &m);
    assert_int_equal(f->content.part_count, 1);
}

static void assert_text(struct fixture *f, const struct ipm_opened_part *part, const char *expected)
{
    assert_int_equal(part->about.kind, IPM_PART_TEXT);
    assert_string_equal(part->about.type, "ia5-text");
    assert_int_equal(all_of(f, &part->data).len, strlen(expected));
    assert_memory_equal(all_of(f, &part->data).p, expected, all_of(f, &part->data).len);
}

/* ---- headings -------------------------------------------------------------------------------- */

static void what_1984_has_stays_octet_for_octet(void **state)
{
    static const struct ipm_person ann = {.address = "S=Smith; O=Acme; P=ACME; A= ; C=GB"};
    const struct ipm_new_part text = {.kind = IPM_PART_TEXT, .data = SLICE_LIT("Hello")};
    const struct ipm_message m = {.this_ipm = {.address = ann.address, .local = "1"},
                                  .originator = &ann,
                                  .to = {&ann, 1},
                                  .subject = "Hello",
                                  .importance = IPM_IMPORTANCE_HIGH,
                                  .parts = &text,
                                  .part_count = 1};
    struct fixture *f = *state;

    compose(f, &m);
    assert_true(slice_eq(buf_view(&f->in), buf_view(&f->out)));
    assert_false(f->made.lost || f->made.converted);
    assert_int_equal(f->made.types.built_in, 1u << MTS_EIT_IA5_TEXT);
}

static void new_elements_are_left_out(void **state)
{
    static const struct ipm_person ann = {.address = "CN=Ann Smith; O=Acme; P=ACME; A= ; C=GB",
                                          .free_form_name = "Ann"};
    const struct ipm_message m = {.this_ipm = {.local = "1"},
                                  .originator = &ann,
                                  .to = {&ann, 1},
                                  .subject = "Hello",
                                  .extensions.languages = {(const char *const[]){"en"}, 1}};
    const struct ipm_or_descriptor *originator;
    struct fixture *f = *state;
    const struct or_dda *dda;

    compose(f, &m);
    assert_true(f->made.lost);
    assert_false(f->made.converted);
    assert_string_equal(f->content.subject, "Hello");
    originator = f->content.heading->originator;
    assert_int_equal(originator->formal_name->address.extensions.count, 0);
    assert_int_equal(originator->formal_name->address.ddas.count, 1);
    dda = originator->formal_name->address.ddas.items;
    assert_true(slice_eq(dda->type, SLICE_LIT("Common")));
    assert_true(slice_eq(dda->value, SLICE_LIT("Ann Smith")));
    assert_true(slice_eq(originator->free_form_name, SLICE_LIT("Ann")));
}

/* this-IPM "1", originator: O/R name with C=GB and a directory name */
static void a_directory_name_is_shown_as_text(void **state)
{
    static const uint8_t content[] = {
        0xa0, 0x41, 0x31, 0x3d, 0x6b, 0x03, 0x13, 0x01, '1',  0xa0, 0x36, /* originator */
        0x60, 0x2d, 0x30, 0x06, 0x61, 0x04, 0x13, 0x02, 'G',  'B',        /* address */
        0xa0, 0x23, 0x30, 0x21, 0x31, 0x0b, 0x30, 0x09, 0x06, 0x03, 0x55, 0x04, 0x06, /* country */
        0x13, 0x02, 'G',  'B',  0x31, 0x12, 0x30, 0x10, 0x06, 0x03, 0x55, 0x04, 0x03,
        0x13, 0x09, 'A',  'n',  'n',  ' ',  'S',  'm',  'i',  't',  'h', /* name */
        0x80, 0x05, 'S',  'a',  'l',  'e',  's',  0x30, 0x00};
    struct fixture *f = *state;
    const struct ipm_or_descriptor *originator;

    assert_int_equal(convert(f, slice_make(content, sizeof(content))), X4_OK);
    assert_int_equal(ipm_open_slice(buf_view(&f->out), &f->arena, &f->content), X4_OK);
    originator = f->content.heading->originator;
    assert_false(slice_present(originator->formal_name->directory_name));
    assert_true(slice_eq(originator->free_form_name, SLICE_LIT("Sales (Ann Smith, GB)")));
}

/* ---- body parts ------------------------------------------------------------------------------ */

static void texts(void **state)
{
    struct fixture *f = *state;

    one_part(f, IPM_PART_TEXT, SLICE_LIT("Grüße = \r\nan alle"));
    assert_true(f->made.converted);
    assert_text(f, &f->content.parts[0],
                "MIME-version: 1.0\r\nContent-type: text/plain; charset=ISO-8859-1\r\n"
                "Content-transfer-encoding: quoted-printable\r\n\r\n"
                "Gr=FC=DFe =3D=20\r\nan alle");
}

static unsigned digit(uint8_t c)
{
    static const char digits[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

    return (unsigned)(strchr(digits, c) - digits);
}

static void a_file_is_whole(void **state)
{
    uint8_t *octets = test_malloc(FILE_LEN);
    const struct ipm_new_part part = {
        .kind = IPM_PART_FILE, .data = slice_make(octets, FILE_LEN), .name = "plan.pdf"};
    const struct ipm_message m = {.this_ipm = {.local = "1"}, .parts = &part, .part_count = 1};
    static const char head[] = "MIME-version: 1.0\r\n"
                               "Content-type: application/octet-stream; name=\"plan.pdf\"\r\n"
                               "Content-transfer-encoding: base64\r\n\r\n";
    struct fixture *f = *state;
    struct slice text;
    size_t at = 0;

    for (size_t i = 0; i < FILE_LEN; i++)
        octets[i] = (uint8_t)(i * 7 + i / 251);
    compose(f, &m);
    text = all_of(f, &f->content.parts[0].data);
    assert_true(text.len > sizeof(head));
    assert_memory_equal(text.p, head, sizeof(head) - 1);
    for (size_t i = sizeof(head) - 1; i < text.len;) {
        uint32_t bits = 0;

        if (text.p[i] == '\r') {
            i += 2;
            continue;
        }
        for (size_t k = 0; k < 4; k++)
            bits = bits << 6 | (text.p[i + k] == '=' ? 0 : digit(text.p[i + k]));
        i += 4;
        for (unsigned shift = 24; shift > 0 && at < FILE_LEN; at++) {
            shift -= 8;
            assert_int_equal(octets[at], bits >> shift & 0xff);
        }
    }
    assert_int_equal(at, FILE_LEN);
    test_free(octets);
}

/* Contents with an extended body part of type 2.6.1.4.n whose parameters and data are given. */
static void extended(struct fixture *f, uint8_t n, struct slice data)
{
    const uint8_t oid[] = {0x56, 0x01, 0x04, n};
    struct ipm_body_part part = {.which = IPM_BODY_EXTENDED};
    struct buf tlv, body;

    part.extended.data.direct_reference = slice_make(oid, sizeof(oid));
    part.extended.data.encoding.which = 1;
    part.extended.data.encoding.single = data;
    buf_init(&tlv, 4096);
    buf_init(&body, 4096);
    assert_int_equal(ber_encode(&ipm_type_body_part, &part, &tlv, NULL), X4_OK);
    buf_slice(&body, SLICE_LIT("\x31\x05\x6b\x03\x13\x01\x31"));
    ber_put_tlv(&body, BER_T_SEQUENCE, true, buf_view(&tlv));
    buf_reset(&f->in);
    ber_put_tlv(&f->in, BER_CONTEXT(0), true, buf_view(&body));
    buf_free(&tlv);
    buf_free(&body);
    assert_int_equal(convert(f, buf_view(&f->in)), X4_OK);
    assert_int_equal(ipm_open_slice(buf_view(&f->out), &f->arena, &f->content), X4_OK);
    assert_int_equal(f->content.part_count, 1);
}

static void basic_forms(void **state)
{
    struct fixture *f = *state;
    struct slice tlv;

    extended(f, 0, SLICE_LIT("\x16\x02Hi"));
    assert_text(f, &f->content.parts[0], "Hi");
    extended(f, 9, SLICE_LIT("\x04\x02\x01\x02"));
    tlv = all_of(f, &f->content.parts[0].tlv);
    assert_true(slice_eq(tlv, SLICE_LIT("\x8e\x02\x01\x02")));
    extended(f, 10, SLICE_LIT("\x02\x01\x05"));
    tlv = all_of(f, &f->content.parts[0].tlv);
    assert_true(slice_eq(tlv, SLICE_LIT("\xa7\x03\x02\x01\x05")));
    assert_false(f->made.converted);
    extended(f, 77, SLICE_LIT("\x02\x01\x05"));
    assert_true(f->made.converted);
    assert_text(f, &f->content.parts[0],
                "MIME-version: 1.0\r\nContent-type: application/x400-bp; bp-type=2.6.1.4.77\r\n"
                "Content-transfer-encoding: base64\r\n\r\n"
                "rw0oCwYEVgEETaADAgEF\r\n");
}

static void forwarded_messages(void **state)
{
    const struct ipm_new_part text = {.kind = IPM_PART_TEXT, .data = SLICE_LIT("Zoë")};
    const struct ipm_message inner = {.this_ipm = {.local = "in"},
                                      .extensions.languages = {(const char *const[]){"en"}, 1},
                                      .parts = &text,
                                      .part_count = 1};
    struct fixture *f = *state;
    struct ipm_opened within;
    struct slice copy;

    buf_reset(&f->in);
    assert_int_equal(ipm_compose(&inner, &f->in), X4_OK);
    copy = arena_dup(&f->arena, buf_view(&f->in));
    one_part(f, IPM_PART_MESSAGE, copy);
    assert_int_equal(f->content.parts[0].about.kind, IPM_PART_MESSAGE);
    assert_int_equal(ipm_open_slice(all_of(f, &f->content.parts[0].data), &f->arena, &within),
                     X4_OK);
    assert_int_equal(within.heading->extensions.count, 0);
    assert_string_equal(within.parts[0].about.type, "ia5-text");
}

/* ---- what is no such content ----------------------------------------------------------------- */

static void broken_contents_are_errors(void **state)
{
    static const struct ipm_person ann = {.address = "CN=Ann; O=Acme; P=ACME; A= ; C=GB"};
    const struct ipm_new_part parts[] = {
        {.kind = IPM_PART_TEXT, .data = SLICE_LIT("Zoë")},
        {.kind = IPM_PART_FILE, .data = SLICE_LIT("octets"), .name = "name"}};
    const struct ipm_message m = {
        .this_ipm = {.local = "1"}, .originator = &ann, .parts = parts, .part_count = 2};
    struct fixture *f = *state;
    uint8_t *octets;
    size_t len;

    compose(f, &m);
    len = f->in.len;
    octets = test_malloc(len);
    for (size_t i = 0; i < len; i++) {
        assert_int_not_equal(convert(f, slice_make(f->in.p, i)), X4_OK);
        memcpy(octets, f->in.p, len);
        octets[i] ^= 0x81;
        convert(f, slice_make(octets, len)); /* any answer will do */
        arena_reset(&f->arena);
    }
    test_free(octets);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(what_1984_has_stays_octet_for_octet, set_up, tear_down),
        cmocka_unit_test_setup_teardown(new_elements_are_left_out, set_up, tear_down),
        cmocka_unit_test_setup_teardown(a_directory_name_is_shown_as_text, set_up, tear_down),
        cmocka_unit_test_setup_teardown(texts, set_up, tear_down),
        cmocka_unit_test_setup_teardown(a_file_is_whole, set_up, tear_down),
        cmocka_unit_test_setup_teardown(basic_forms, set_up, tear_down),
        cmocka_unit_test_setup_teardown(forwarded_messages, set_up, tear_down),
        cmocka_unit_test_setup_teardown(broken_contents_are_errors, set_up, tear_down),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
