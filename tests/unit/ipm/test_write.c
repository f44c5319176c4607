/* SPDX-License-Identifier: Apache-2.0 */
/* Writing contents as sources, and opening them again. */
#include "sources.h"

#include "ipm/show/show.h"
#include "ipm/source/filter.h"
#include "ipm/write/write.h"

static const char *const fields[] = {"Keywords: x", "List-Id: <y>"};
static struct ipm_written written;

static struct ipm_opened through(const struct ipm_message *m)
{
    assert_int_equal(ipm_write(m, &arena, &written), X4_OK);
    return opened(written.content);
}

static const struct ipm_opened_part *part_through(const struct ipm_new_part *part)
{
    return through(&(struct ipm_message){.this_ipm.local = "1", .parts = part, .part_count = 1})
        .parts;
}

static void assert_written(struct slice octets)
{
    assert_non_null(slice_find(all_of(&written.content), octets));
}

static void heading_extensions(void **state)
{
    static const char *const languages[] = {"en", "de-CH"}, *const not_ia5[] = {"X: ä"};
    const struct ipm_extension others[] = {
        {.type = S("\x2a\x03")}, {.type = ipm_oid_auto_submitted, .value = S("\x0a\x01\x03")}};
    struct ipm_message m = {
        .this_ipm.local = "1",
        .subject = "Мир",
        .extensions = {{languages, 2}, {fields, 2}, IPM_AUTO_REPLIED, true, others, 2}};
    const struct ipm_opened read = through(&m);
    struct buf shown;

    (void)state;
    assert_int_equal(written.content_type, IPM_CONTENT_P22);
    assert_written(S("\x30\x06\x06\x04\x56\x01\x05\x00"));
    assert_written(S("\x56\x01\x05\x02\x0a\x01\x02"));
    assert_written(S("\x2b\x06\x01\x07\x01\x03\x02\x30\x1b\x16\x0bKeywords: x"));
    assert_string_equal(read.subject, "Мир");
    assert_string_equal(read.extensions.languages.items[1], "de-CH");
    assert_string_equal(read.extensions.fields.items[1], fields[1]);
    assert_int_equal(read.extensions.auto_submitted, IPM_AUTO_REPLIED);
    assert_true(read.extensions.incomplete_copy);
    assert_int_equal(read.extensions.other_count, 2);
    buf_init(&shown, 1024);
    assert_int_equal(ipm_show(all_of(&written.content), IPM_SHOW_ALL, 0, &shown), X4_OK);
    assert_non_null(slice_find(buf_view(&shown), S("Mail fields:  Keywords: x\n")));
    buf_free(&shown);
    m.extensions.fields = (struct ipm_strings){not_ia5, 1};
    assert_int_equal(ipm_write(&m, &arena, &written), X4_EINVAL);
}

static void files_of_mail_are_shown_with_their_character_set(void **state)
{
    static const char *const labels[] = {"Content-Type: text/html; charset=\"koi8-r\"; name=a",
                                         "Content-Type: text/plain; charset=utf-8"};
    const struct ipm_new_part parts[] = {
        {.kind = IPM_PART_FILE, .name = "a.html", .data = S("\xe4\xc1"), .fields = {labels, 1}},
        {.kind = IPM_PART_FILE, .name = "text-2.txt", .data = S("はい"), .fields = {labels + 1, 1}},
    };
    struct buf shown;

    (void)state;
    through(&(struct ipm_message){.this_ipm.local = "1", .parts = parts, .part_count = 2});
    buf_init(&shown, 1024);
    assert_int_equal(ipm_show(all_of(&written.content), IPM_SHOW_ALL, 0, &shown), X4_OK);
    assert_non_null(slice_find(buf_view(&shown), S("2 octets in koi8-r\n")));
    assert_non_null(slice_find(buf_view(&shown), S("6 octets\nはい\n")));
    buf_free(&shown);
}

static enum charset chosen(struct slice text, unsigned sets)
{
    const struct ipm_source source = ipm_source_of(&text);
    struct spelling_cost cost;
    enum charset set;

    assert_int_equal(ipm_choose_set(&source, sets, &set, &cost), X4_OK);
    return set;
}

static void letters_decide_the_script_of_a_set(void **state)
{
    (void)state;
    assert_int_equal(chosen(S("Don’t"), IPM_SETS_8859), CHARSET_ASCII);
    assert_int_equal(chosen(S("Don’t"), IPM_SETS_USUAL), CHARSET_UTF8);
    assert_int_equal(chosen(S("Don’t"), 1u << CHARSET_8859_7), CHARSET_8859_7);
    assert_int_equal(chosen(S("It’s £5"), IPM_SETS_8859), CHARSET_8859_1);
    assert_int_equal(chosen(S("Σ’ αγαπώ"), IPM_SETS_USUAL), CHARSET_8859_7);
}

static void mail_beyond_the_sets_of_x400_is_shown(void **state)
{
    static const char *const carried[] = {"From: =?ISO-2022-JP?B?GyRCOzMbKEI=?= <a@b.example>",
                                          "To: =?utf-8?q?a=0AFrom:_b?=", "Cc: =?x-nobody?q?=E4?="};
    static const char *const label[] = {"Content-Type: text/plain; charset=utf-8"};
    const struct ipm_new_part parts[] = {
        {.kind = IPM_PART_FILE, .name = "text.txt", .data = S("はい 👍\x1b"), .fields = {label, 1}},
        {.kind = IPM_PART_FILE, .name = "list.txt", .data = S("other"), .fields = {label, 1}},
        {.kind = IPM_PART_FILE, .name = "text.txt", .data = S("other")},
    };
    const struct ipm_message m = {
        .this_ipm.local = "1", .extensions.fields = {carried, 3}, .parts = parts, .part_count = 3};
    struct buf shown;

    (void)state;
    through(&m);
    buf_init(&shown, 1024);
    assert_int_equal(ipm_show(all_of(&written.content), IPM_SHOW_ALL, 0, &shown), X4_OK);
    assert_non_null(slice_find(buf_view(&shown), S("From: 山 <a@b.example>\n")));
    assert_non_null(slice_find(buf_view(&shown), slice_str(carried[1])));
    assert_non_null(slice_find(buf_view(&shown), slice_str(carried[2])));
    assert_non_null(slice_find(buf_view(&shown), S("\nはい 👍?\n")));
    assert_null(slice_find(buf_view(&shown), S("other")));
    buf_free(&shown);
}

static void a_common_name_needs_type_22(void **state)
{
    struct ipm_message m = {.this_ipm = {.address = "S=x; A=y; C=GB", .local = "1"}};

    (void)state;
    through(&m);
    assert_int_equal(written.content_type, IPM_CONTENT_P2);
    m.this_ipm.address = "CN=x; A=y; C=GB";
    through(&m);
    assert_int_equal(written.content_type, IPM_CONTENT_P22);
}

/* Q146929: even one that is too long and not printable */
static void identifiers_are_repeated(void **state)
{
    const struct ipm_source id = joined(S("\x6b\x52\x13\x50"), S("@"), 80, S(""));
    struct ipm_message m = {.this_ipm.local = "1", .in_reply_to.tlv = all_of(&id)};
    const struct ipm_notification n = {.kind = IPM_NOTIFY_RECEIPT,
                                       .subject_ipm.tlv = through(&m).heading->replied_to_ipm->raw,
                                       .receipt_time = "261218083000Z",
                                       .supplementary = "seen",
                                       .converted =
                                           &(struct mts_eits){.built_in.octets = S("\x20")}};
    const struct ipm_ipn *ipn;
    struct slice content;
    struct buf out;

    (void)state;
    buf_init(&out, 1024);
    assert_int_equal(ipm_compose_notification(&n, &out), X4_OK);
    content = buf_view(&out);
    ipn = opened(ipm_source_of(&content)).ipn;
    assert_same(ipn->subject_ipm.raw, all_of(&id));
    assert_same(ipn->choice.receipt.suppl_receipt_info, S("seen"));
    assert_true(ber_bit(&ipn->conversion_eits->built_in, MTS_EIT_IA5_TEXT));
    buf_free(&out);
    m.in_reply_to.tlv = S("\x6b\0");
    assert_int_equal(ipm_write(&m, &arena, &written), X4_EMISSING);
}

static void texts_in_wanted_sets(void **state)
{
    static const struct {
        unsigned sets;
        const char *text, *type, *octets;
        uint64_t replaced;
    } cases[] = {
        {0, "x\n", "ia5-text", "x\r\n", 0},
        {0, "ä", "general-text", "\x1b(B\x1b-A\x1b~\xe4", 0}, /* Q151417 */
        {0, "äМ", "general-text", "\x1b(B\x1b%GäМ", 0},
        {IPM_SETS_8859, "ММä", "general-text", "\x1b(B\x1b-L\x1b~\xbc\xbc\x61", 1},
        {1 << CHARSET_T61, "ü$", "teletex", "\xc8u\xa4", 0},
        {1 << CHARSET_ASCII, "ß€", "ia5-text", "ssEUR", 2},
    };

    (void)state;
    for (size_t i = 0; i < COUNT(cases); i++) {
        const struct ipm_opened_part *read = part_through(&(struct ipm_new_part){
            .data = slice_str(cases[i].text), .sets = cases[i].sets, .locking_shift = true});

        assert_string_equal(read->about.type, cases[i].type);
        assert_same(all_of(&read->undecoded), slice_str(cases[i].octets));
        assert_int_equal(written.replaced, cases[i].replaced);
    }
}

/* Q217193: nothing is lost or added, wherever a block ends. */
static void texts_across_blocks(void **state)
{
    (void)state;
    for (size_t n = IPM_BLOCK - 24; n <= IPM_BLOCK; n++) {
        const struct ipm_source wide = joined(S(""), S("x"), n, S("\r\n\U0001f4ce€ and more text"));
        const struct ipm_source accents = joined(S(""), S("x"), n, S("\r\nüé and more text"));
        const struct ipm_new_part parts[] = {{.source = &wide},
                                             {.source = &accents, .sets = 1 << CHARSET_T61}};

        for (size_t i = 0; i < COUNT(parts); i++)
            assert_same(all_of(&part_through(&parts[i])->data), all_of(parts[i].source));
    }
}

/* Q275030; the data looks like an OCTET STRING. */
static void all_of_a_file(void **state)
{
    const struct ipm_new_part file = {.kind = IPM_PART_FILE,
                                      .data = S("\x04\x01x"),
                                      .name = "Ü.pdf",
                                      .read = "20261218083000Z",
                                      .description = "План",
                                      .content_id.local = "id",
                                      .fields = {fields, 2},
                                      .designate_latin1 = true};
    const struct ipm_opened_part *read = part_through(&file);

    (void)state;
    assert_written(S("\x19\x08\x1b-A\xdc.pdf"));
    assert_written(
        S("\xa0\x25\x30\x23\xa1\x08\x80\0\xa1\x04\x81\x02id\x81\x17Internet MIME Body Part"));
    assert_true(written.types.file);
    assert_same(all_of(&read->data), file.data);
    assert_same(read->about.name, S("Ü.pdf"));
    assert_same(read->about.read, slice_str(file.read));
    assert_same(read->about.description, S("План"));
    assert_same(read->about.content_id->user_relative_identifier, S("id"));
    assert_string_equal(read->about.fields.items[1], fields[1]);
}

static void raw_and_extended_parts(void **state)
{
    struct slice wrong[] = {S(""), S("\x30\0"), S("\x82\0"), S("\xa2\0\0"), S("\xa2\x02\x31\x01")};
    struct ipm_new_part part = {.kind = IPM_PART_OTHER, .data = S(TLV("\xa2", "\x31\0\x03\x01\0"))};
    const struct ipm_opened_part *read = part_through(&part);

    (void)state;
    assert_int_equal(read->number, 2);
    assert_same(all_of(&read->tlv), part.data);
    part.oid = "1.3.6.1.7.1.2.1.1";
    part.parameters_oid = "1.3.6.1.7.1.2.2.1";
    part.parameters = S("\x30\0");
    read = part_through(&part);
    assert_string_equal(read->oid, part.oid);
    assert_same(read->parameters, part.parameters);
    assert_same(all_of(&read->data), part.data);
    for (size_t i = 0; i < COUNT(wrong); i++) {
        const struct ipm_source source = ipm_source_of(&wrong[i]);

        assert_int_equal(ipm_check_part(&source), X4_EINVAL);
    }
}

static int read_counting(void *total, uint64_t offset, void *to, size_t len, size_t *got)
{
    for (*got = 0; *got < len; ++*got)
        ((uint8_t *)to)[*got] = (uint8_t)((offset + *got) % 251);
    *(uint64_t *)total += len;
    return X4_OK;
}

static void a_forwarded_gigabyte_is_neither_read_nor_kept(void **state)
{
    uint64_t total = 0;
    const struct ipm_source file = {read_counting, &total, 1 << 30};
    const struct ipm_new_part attached = {.kind = IPM_PART_FILE, .source = &file};
    struct ipm_message inner = {.this_ipm.local = "2", .parts = &attached, .part_count = 1};
    const struct ipm_new_part forward = {
        .kind = IPM_PART_MESSAGE, .message = &inner, .delivered = "261218083000Z"};
    const struct ipm_opened_part *read = part_through(&forward);
    uint8_t last;

    (void)state;
    assert_int_equal(written.content_type, IPM_CONTENT_P22);
    assert_same(read->delivered, slice_str(forward.delivered));
    read = opened(read->data).parts;
    assert_int_equal(read->data.len, file.len);
    assert_int_equal(ipm_source_read(&read->data, file.len - 1, &last, 1), X4_OK);
    assert_int_equal(last, (file.len - 1) % 251);
    assert_in_range(total, 1, 16 * 1024);
    assert_in_range(arena.used, 1, 16 * 1024);
    inner.parts = &forward; /* without end */
    assert_int_equal(ipm_write(&inner, &arena, &written), X4_ELIMIT);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(heading_extensions),
        TEST(a_common_name_needs_type_22),
        TEST(identifiers_are_repeated),
        TEST(texts_in_wanted_sets),
        TEST(texts_across_blocks),
        TEST(all_of_a_file),
        TEST(raw_and_extended_parts),
        TEST(a_forwarded_gigabyte_is_neither_read_nor_kept),
        TEST(mail_beyond_the_sets_of_x400_is_shown),
        TEST(files_of_mail_are_shown_with_their_character_set),
        TEST(letters_decide_the_script_of_a_set),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
