/* SPDX-License-Identifier: Apache-2.0 */
/* What a reader is shown of a content, also of one that is cut short or hostile. */
#include "../mts/ber_text.h"
#include "forms.h"

#include "ipm/show/extract.h"
#include "ipm/write/write.h"
#include "text/ascii_text.h"
#include "ua/reading.h"

static struct slice with_a_file(void)
{
    return submitted(TO_BOB
                     ",'subject':'Plan','text':'See','attachments':[{'name':'a.bin','length':3}]",
                     S("\1\2\3"), 0, "{}");
}

static void a_forwarded_file_is_found_by_its_path(void **state)
{
    static const char *const wrong[] = {"", "0", "3", "1.1", "2.", "2.3", "2x", "-1"};
    const struct slice content =
        submitted(TO_BOB ",'text':'FYI','forward':{}", with_a_file(), 0, "{}");
    struct ua_download download;
    struct ua_part found, missing;

    (void)state;
    expect_json(ua_reading(content, NOW_MS),
                "{'kind':'message','from':{'address':'" ANN "'},'id':{'local':'id1'},"
                "'shortened':false,'parts':[{'text':'FYI'},{'forwarded':{'subject':'Plan','parts':"
                "[{'text':'See'},{'path':'2.2','name':'a.bin','length':3,'text':null}]}}]}");
    assert_int_equal(ua_find_part(content, "2.1", &arena, &found), X4_OK);
    assert_false(ua_find_sibling(&found, "2.1", "2"));
    assert_true(ua_find_sibling(&found, "2.1", "2.2"));
    assert_int_equal(ua_extract(&found, &arena, &download), X4_OK);
    assert_string_equal(download.name, "a.bin");
    assert_same(all_of(&download.data.octets), S("\1\2\3"));
    for (size_t i = 0; i < COUNT(wrong); i++) {
        assert_int_equal(ua_find_part(content, wrong[i], &arena, &missing), X4_ENOTFOUND);
        assert_false(ua_find_sibling(&found, "2.2", wrong[i]));
    }
}

/* The export of x400ctl converts a text for people, but a download never does. */
static void expect_export_in_utf8(const char *utf8, enum charset sent_in, bool has_warning)
{
    const struct ipm_new_part part = {IPM_PART_TEXT, slice_str(utf8), .sets = 1u << sent_in};
    const struct ipm_message message = {.this_ipm.local = "1", .parts = &part, .part_count = 1};
    struct ipm_written written;
    struct ipm_source exported;
    struct ua_download download;
    struct ua_part found;

    assert_int_equal(ipm_write(&message, &arena, &written), X4_OK);
    assert_int_equal(ua_find_part(all_of(&written.content), "1", &arena, &found), X4_OK);
    assert_int_equal(ipm_extract(found.part, IPM_EXTRACT_USUAL, &arena, &exported), X4_OK);
    assert_same(all_of(&exported), slice_str(utf8));
    assert_int_equal(ipm_recoding_warning(found.part, &arena) != NULL, has_warning);
    assert_int_equal(ua_extract(&found, &arena, &download), X4_OK);
    assert_int_equal(slice_eq(all_of(&download.data.octets), slice_str(utf8)),
                     text_is_ascii(slice_str(utf8)));
}

static void xml_that_was_recoded_as_text_is_exported_in_utf8(void **state)
{
    (void)state;
    expect_export_in_utf8("<?xml version='1.0' encoding='utf-8'?><a>ü</a>", CHARSET_8859_1, false);
    expect_export_in_utf8("<?xml version='1.0' encoding='utf-16'?><a>ü</a>", CHARSET_8859_1, true);
    expect_export_in_utf8("<?xml version='1.0' encoding='iso-8859-1'?><a>ü</a>", CHARSET_T61, true);
    expect_export_in_utf8("<?xml version='1.0' encoding='iso-8859-1'?><a>u</a>", CHARSET_T61,
                          false);
    expect_export_in_utf8("<a>ü</a>", CHARSET_T61, false);
}

static void any_content_gives_a_reading(void **state)
{
    const struct slice whole = with_a_file();
    const struct ipm_source endless = message_of(S("\xa0\x05\x31\0\x16\1x"), 2001);

    (void)state;
    expect_json(ua_reading(slice_sub(whole, 0, whole.len - 2), NOW_MS),
                "{'subject':'Plan','shortened':true}");
    expect_json(ua_reading(all_of(&endless), NOW_MS), "{'kind':'message','shortened':true}");
    expect_json(ua_reading(S("UNB+UNOA"), NOW_MS), "{'kind':'other','text':'UNB+UNOA'}");
    expect_json(ua_reading(S("\x1b[2J"), NOW_MS), "{'kind':'other','text':null}");
    expect_json(ua_subject(ber_text(&arena, "a1{ 6b{ 13{'i'} } a0{ a1{ 80{'261218170100Z'} } } }")),
                "'Receipt notification'");
}

static void a_reply_can_repeat_the_octets_of_a_subject(void **state)
{
    const struct slice reply = submitted(
        TO_BOB ",'subject':'日本','in-reply-to':{'local':'i','subject-octets':'GyRCRnxLXBsoQg=='}",
        SLICE_NONE, 0, "{}");

    (void)state;
    assert_non_null(slice_find(reply, S("\x1b$BF|K\\\x1b(B")));
    expect_json(ua_reading(reply, NOW_MS), "{'id':{'subject-octets':'GyRCRnxLXBsoQg=='}}");
}

static void a_reader_is_told_whom_a_reply_misses(void **state)
{
    static const struct {
        const char *field, *originator, *problem;
        bool is_unanswerable;
    } cases[] = {
        {"From: ann@example.org", ANN, "none"},
        {"From: ann@example.org", NULL, "a reply cannot reach the author", true},
        {"From: ann@example.org, bob@example.org", ANN, "one of the authors"},
        {"Reply-To: bob@example.org", ANN, "the Reply-To address"},
        {"From: nobody:;", NULL, "will go to its sender"},
    };

    (void)state;
    for (size_t i = 0; i < COUNT(cases); i++) {
        const struct ipm_person from = {.address = cases[i].originator, .free_form_name = "Ann"};
        const struct ipm_message message = {.this_ipm.local = "1(a)example.org",
                                            .originator = &from,
                                            .extensions.fields = {&cases[i].field, 1}};
        struct ipm_written written;
        json_t *reading, *mail;

        assert_int_equal(ipm_write(&message, &arena, &written), X4_OK);
        reading = ua_reading(all_of(&written.content), NOW_MS);
        mail = json_object_get(reading, "mail");
        if (!mail || !strstr(x4_json_text_or(mail, "reply-problem", "none"), cases[i].problem))
            fail_msg("%s: not \"%s\"", cases[i].field, cases[i].problem);
        assert_int_equal(x4_json_flag(mail, "unanswerable"), cases[i].is_unanswerable);
        json_decref(reading);
    }
}

static void a_tree_tells_damage_from_what_was_not_read(void **state)
{
    const struct slice beginning = S("\x30\x06\x02\x01\x07");
    json_t *damaged = ua_tree(beginning, beginning.len, UA_ANY, NOW_MS);

    (void)state;
    assert_true(x4_json_text_is(json_array_get(damaged, 0), "problem", x4_strerror(X4_ETRUNC)));
    json_decref(damaged);
    expect_json(ua_tree(beginning, 8, UA_ANY, NOW_MS),
                "[{'length':8,'problem':null},{'depth':1,'offset':2,'length':3,'value':'7'}]");
}

static void a_heading_gives_its_label_to_reader_and_reply(void **state)
{
    const struct slice content =
        SLICE_LIT("\xa0\x1a\x31\x16\x6b\x03\x13\x01\x31\xaf\x0f\x30\x0d\x06\x04"
                  "\x56\x01\x05\x04\x30\x05\xa0\x03\x02\x01\x02\x30\x00");

    (void)state;
    expect_json(ua_reading(content, NOW_MS),
                "{'security-label':'RESTRICTED','security-label-field':'MAqAARSiBTEDAgEC'}");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_heading_gives_its_label_to_reader_and_reply),
        TEST(a_forwarded_file_is_found_by_its_path),
        TEST(xml_that_was_recoded_as_text_is_exported_in_utf8),
        TEST(any_content_gives_a_reading),
        TEST(a_reply_can_repeat_the_octets_of_a_subject),
        TEST(a_reader_is_told_whom_a_reply_misses),
        TEST(a_tree_tells_damage_from_what_was_not_read),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
