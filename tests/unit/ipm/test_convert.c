/* SPDX-License-Identifier: Apache-2.0 */
/* Texts, converted for a peer that does not take their form or set. */
#include "sources.h"

#include "ipm/convert/convert.h"
#include "ipm/source/filter.h"
#include "ipm/write/write.h"
#include "whole_conversion.h"

#define IA5(text) TLV("\xa0", "\x31\0" text)
#define GENERAL(sets, text)                                                                        \
    TLV("\xaf", TLV("\xa0", "\x06\x04\x56\x01\x0b\x0b" TLV("\xa0", TLV("\x31", sets)))             \
                    TLV("\x28", "\x06\x04\x56\x01\x04\x0b" TLV("\xa0", text)))
#define KOREAN GENERAL("\x02\x02\0\x95", "\x1b\x06\x1b$(CGQ")

enum {
    ONLY_IA5 = IPM_AS_TELETEX | IPM_AS_GENERAL_TEXT,
    ONLY_GENERAL = IPM_AS_IA5 | IPM_AS_TELETEX
};

static struct ipm_converted result;

static int try_convert(struct slice part, struct ipm_target target)
{
    const struct ipm_source content = message_of(part, 1);

    return ipm_convert(&content, &target, &arena, &result);
}

static struct slice text_for(struct slice part, struct ipm_target target)
{
    struct ipm_source content;

    assert_int_equal(try_convert(part, target), X4_OK);
    assert_int_equal(ipm_pieces_source(&result.content, &content), X4_OK);
    return all_of(&opened(content).parts->data);
}

static void old_terms_give_the_old_octets(void **state)
{
    const struct slice latin = S(GENERAL("\x02\x01\x64", "\x1b\x06"
                                                         "10\xb3 5\x80"));
    const struct slice utf8 = S(IA5("\x16\x02ä"));

    (void)state;
    assert_same(text_for(latin, (struct ipm_target){ONLY_IA5}), S("10^3 5EUR"));
    assert_same(text_for(utf8, (struct ipm_target){IPM_AS_IA5 | IPM_AS_GENERAL_TEXT}), S("ä"));
}

static void an_interchange_keeps_its_octets_or_does_not_go(void **state)
{
    const struct slice latin = S(GENERAL("\x02\x01\x64", "\x1b\x0f\x1b-AUNB+UNOC:3\xfc\n"));
    const struct slice ascii = S(IA5("\x16\x0cUNB+UNOB:3#\n"));

    (void)state;
    assert_same(text_for(latin, (struct ipm_target){ONLY_IA5}), S("UNB+UNOC:3\xfc\n"));
    assert_true(result.types.file && !result.lost);
    assert_same(text_for(latin, (struct ipm_target){ONLY_IA5 | IPM_AS_FILE}),
                S("UNB+UNOC:3\xfc\n"));
    assert_int_equal(try_convert(latin, (struct ipm_target){IPM_AS_ANY & ~IPM_AS_IA5}), X4_EUNSUPP);
    assert_int_equal(result.obstacle, IPM_NO_ATTACHMENT_ACCEPTED);
    assert_same(text_for(ascii, (struct ipm_target){IPM_AS_IA5}), S("UNB+UNOB:3#\n"));
    assert_non_null(slice_find(
        text_for(latin, (struct ipm_target){.to_1984 = true}),
        S("ISO-8859-1\r\nContent-transfer-encoding: quoted-printable\r\n\r\nUNB+UNOC:3=FC=0A")));
}

static void an_interchange_loses_only_what_its_body_part_added(void **state)
{
    const struct ipm_target target = {ONLY_IA5};

    (void)state;
    assert_same(text_for(S(GENERAL("\x02\x01\x64", "\x1b\x0c\x1b-AUNB+UNOW\xfc")), target),
                S("UNB+UNOWü"));
    assert_same(text_for(S(GENERAL("\x02\x01\x64", "\x1b\x11\x1b-AUNB+UNOC:3\x1b-L\xb0")), target),
                S("UNB+UNOC:3\x1b-L\xb0"));
    assert_same(
        text_for(S(TLV("\xa5", "\x31\0" TLV("\x30", "\x14\x05UNB+U\x14\x06NOC:3\xfc"))), target),
        S("UNB+UNOC:3\xfc"));
}

static uint64_t octets_read;

static int read_counted(void *source, uint64_t offset, void *to, size_t len, size_t *got)
{
    const struct ipm_source *from = source;

    octets_read += len;
    return from->read(from->ctx, offset, to, len, got);
}

static void a_long_interchange_is_converted_in_small_steps(void **state)
{
    enum { SEGMENTS = 2 * IPM_BLOCK };
    const struct slice segment = S("NAD+M\xfcller'");
    struct ipm_source part, content, counted;
    struct ipm_conversion *conversion;
    struct buf text, tlv;
    int error = X4_EAGAIN;

    (void)state;
    buf_init(&text, 32 * IPM_BLOCK);
    buf_init(&tlv, 32 * IPM_BLOCK);
    buf_text(&text, "\x1b-AUNB+UNOC:3'");
    for (size_t i = 0; i < SEGMENTS; i++)
        buf_slice(&text, segment);
    ber_put_header(&tlv, BER_T_GENERAL, false, text.len);
    buf_slice(&tlv, buf_view(&text));
    part = joined(S("\xaf\x80\xa0\x0d\x06\x04\x56\x01\x0b\x0b\xa0\x05\x31\x03\x02\x01\x64"
                    "\x28\x80\x06\x04\x56\x01\x04\x0b\xa0\x80"),
                  buf_view(&tlv), 1, S("\0\0\0\0\0\0"));
    content = message_of(all_of(&part), 1);
    counted = (struct ipm_source){read_counted, &content, content.len};
    conversion = ipm_conversion_new(&counted, &(struct ipm_target){ONLY_IA5}, &arena, &result);
    while (error == X4_EAGAIN) {
        octets_read = 0;
        error = ipm_conversion_step(conversion);
        assert_in_range(octets_read, 0, 4 * IPM_BLOCK);
    }
    assert_int_equal(error, X4_OK);
    assert_int_equal(ipm_pieces_source(&result.content, &counted), X4_OK);
    assert_same(all_of(&opened(counted).parts->data), slice_from(buf_view(&text), 3));
    buf_free(&text);
    buf_free(&tlv);
}

static struct ipm_opened for_1984(struct ipm_message message)
{
    const struct ipm_new_part text = {.kind = IPM_PART_TEXT, .data = S("x")};
    struct ipm_written written;
    struct ipm_source content;

    message.this_ipm.local = "1";
    message.parts = &text;
    message.part_count = 1;
    assert_int_equal(ipm_write(&message, &arena, &written), X4_OK);
    assert_int_equal(
        ipm_convert(&written.content, &(struct ipm_target){.to_1984 = true}, &arena, &result),
        X4_OK);
    assert_int_equal(ipm_pieces_source(&result.content, &content), X4_OK);
    return opened(content);
}

static void a_subject_beyond_teletex_comes_along_to_1984(void **state)
{
    const struct slice japanese = S("\x1b$BF|K\\\x1b(B");
    struct ipm_opened m = for_1984((struct ipm_message){.subject = "Счёт"});

    (void)state;
    assert_int_equal(m.part_count, 2);
    assert_non_null(
        slice_find(all_of(&m.parts->data), S("\r\nSubject: =?UTF-8?B?0KHRh9GR0YI=?=\r\n")));
    assert_int_equal(for_1984((struct ipm_message){.subject = "a \u2013 b"}).part_count, 1);

    m = for_1984((struct ipm_message){.subject = "Re: 日本", .quoted_subject = japanese});
    assert_same(m.heading->subject, S("Re: \x1b$BF|K\\\x1b(B"));
    assert_int_equal(m.part_count, 1);
    m = for_1984((struct ipm_message){.subject = "Re: another", .quoted_subject = japanese});
    assert_same(m.heading->subject, S("Re: another"));
}

static void asian_text_is_converted_whole_or_not_at_all(void **state)
{
    (void)state;
    assert_same(text_for(S(KOREAN), (struct ipm_target){.refused_sets = IPM_OTHER_SETS}), S("한"));
    assert_false(result.lost);
    assert_int_equal(try_convert(S(KOREAN), (struct ipm_target){ONLY_IA5}), X4_EUNSUPP);
    assert_int_equal(result.obstacle, IPM_UNKNOWN_SET);
}

static void a_shift_in_ia5_does_not_garble_the_rest(void **state)
{
    (void)state;
    assert_same(text_for(S(IA5("\x16\x03"
                               "a\x0ez")),
                         (struct ipm_target){ONLY_GENERAL}),
                S("a?z"));
    assert_int_equal(result.replaced, 1);
}

static void accents_find_their_letter_across_blocks(void **state)
{
    (void)state;
    /* The decoder holds the last octets of a block back, so the text must go on for longer. */
    for (size_t n = IPM_BLOCK - 12; n <= IPM_BLOCK; n++) {
        const struct ipm_source part = joined(S("\xa0\x80\x31\0\x36\x80"), S("\x04\x01x"), n,
                                              S("\x04\x0eu\u0308 and so on.\0\0\0\0"));
        const struct slice text = text_for(
            all_of(&part), (struct ipm_target){ONLY_GENERAL, .refused_sets = 1 << CHARSET_UTF8});

        assert_same(slice_from(text, n), S("ü and so on."));
        assert_false(result.lost);
        arena_free(&arena);
        (void)set_up(NULL);
    }
}

/* The first has Latin-1 where T.61 belongs, so nobody can be sure that it was read rightly. */
static void a_guess_at_the_set_counts_as_loss(void **state)
{
    const struct ipm_target target = {ONLY_GENERAL};

    (void)state;
    assert_same(text_for(S(TLV("\xa5", "\x31\0" TLV("\x30", "\x14\x07Gu\xdfrohr"))), target),
                S("Gußrohr"));
    assert_true(result.lost);
    assert_int_equal(result.replaced, 0);
    assert_same(text_for(S(TLV("\xa5", "\x31\0" TLV("\x30", "\x14\x07Gu\xfbrohr"))), target),
                S("Gußrohr"));
    assert_false(result.lost);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(old_terms_give_the_old_octets),
        TEST(an_interchange_keeps_its_octets_or_does_not_go),
        TEST(an_interchange_loses_only_what_its_body_part_added),
        TEST(a_long_interchange_is_converted_in_small_steps),
        TEST(a_subject_beyond_teletex_comes_along_to_1984),
        TEST(asian_text_is_converted_whole_or_not_at_all),
        TEST(a_shift_in_ia5_does_not_garble_the_rest),
        TEST(accents_find_their_letter_across_blocks),
        TEST(a_guess_at_the_set_counts_as_loss),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
