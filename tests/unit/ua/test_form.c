/* SPDX-License-Identifier: Apache-2.0 */
/* What somebody has typed becomes submissions, or a refusal that names the field. */
#include "forms.h"

#include "ua/ats.h"
#include "ua/encoding_check.h"
#include "ua/reading.h"

#define ATS TO_BOB ",'text':'X','ats':'SS'"

static void a_refusal_names_the_field(void **state)
{
    static const char *const cases[][4] = {
        {TO_BOB ",'bbc':[]", "bbc", "unknown field"},
        {TO_BOB ",'envelope':{}", "envelope", "unknown field"},
        {"'to':'Bob'", "to", "wrong type"},
        {"'text':'x'", "to", "at least one recipient"},
        {"'cc':[1]", "cc", "must be a string"},
        {"'bcc':['/Z=1/']", "bcc", "/Z=1/: "},
        {TO_BOB ",'priority':'high'", "priority", "must be urgent, normal or non-urgent"},
        {TO_BOB ",'in-reply-to':{'local':'a@b'}", "in-reply-to", "not an IPM identifier"},
        {TO_BOB ",'attachments':[{'name':'a','length':4}]", "attachments",
         "file 1 has no name or length", "abc"},
        {TO_BOB ",'attachments':[{'name':'a','length':-1}]", "attachments",
         "file 1 has no name or length", "abc"},
        {TO_BOB ",'attachments':[{'name':'a','length':1}]", "attachments", "2 bytes", "abc"},
        {TO_BOB ",'forward':{}", "forward", "only interpersonal messages", "abc"},
        {TO_BOB ",'deferred-until-ms':1797613259999", "deferred-until-ms", "is in the past"},
        {TO_BOB ",'deferred-until-ms':2797613260000", "deferred-until-ms", "ten years"},
        {TO_BOB ",'deferred-until-ms':1797613260000,'probe':true", "deferred-until-ms", "a probe"},
        {TO_BOB ",'text':'X','ats':'XX'", "ats", "requires priority"},
        {TO_BOB ",'ats':'GG'", "text", "cannot be empty"},
        {TO_BOB ",'ats':'GG','text':'ä'", "text", "only ASCII"},
        {ATS ",'attachments':[{'name':'a','length':3}]", "ats", "allows only one text", "abc"},
        {ATS ",'priority':'normal'", "priority", "determines the envelope priority"},
        {ATS ",'filing-time':'321030'", "filing-time", "day, hour and minute"},
        {ATS ",'optional-data':'a\\nb'", "optional-data", "one line"},
        {ATS ",'optional-data':'1234567890123456789012345678901234567890123456789'",
         "optional-data", "48 with priority SS"},
    };

    (void)state;
    for (size_t i = 0; i < COUNT(cases); i++) {
        struct ua_form *form = form_of(cases[i][0], slice_str(cases[i][3]));

        if (ua_form_read(form) || !strstr(form->why, cases[i][2]))
            fail_msg("%s: \"%s\"", cases[i][0], form->why);
        assert_string_equal(form->field, cases[i][1]);
        json_decref(form->json);
    }
}

static void only_its_recipient_learns_of_a_blind_copy(void **state)
{
    static const char form[] = TO_BOB ",'cc':['" ANN "'],'bcc':['" EVE "'],'text':'x'";
    const struct slice open = submitted(
        form, SLICE_NONE, 0, "{'recipients':[{'address':'" BOB "'},{'address':'" ANN "'}]}");
    const struct slice blind =
        submitted(form, SLICE_NONE, 1, "{'recipients':[{'address':'" EVE "'}]}");

    (void)state;
    assert_null(slice_find(open, S("Eve")));
    expect_json(ua_reading(blind, NOW_MS),
                "{'to':[{'address':'" BOB "'}],'bcc':[{'address':'" EVE "'}]}");
}

/* x400drop may repeat a submission that an earlier release has begun. */
static void an_envelope_keeps_the_order_of_its_members(void **state)
{
    struct ua_form *form =
        form_of(TO_BOB ",'priority':'normal','related':[{'local':'1'}],"
                       "'envelope':{'content-identifier':'A','content-type':'p22'}",
                SLICE_NONE);
    struct buf body;

    (void)state;
    buf_init(&body, 1 << 20);
    assert_true(ua_form_prepare(form));
    assert_int_equal(ua_form_write(form, 0, &body), X4_OK);
    assert_true(
        slice_has_prefix(arena_keep(&arena, &body),
                         "{\"originator\":\"" ANN "\",\"recipients\":[{\"address\":\"" BOB
                         "\",\"report\":\"non-delivery\"}],\"priority\":\"normal\","
                         "\"content-identifier\":\"A\",\"content-type\":\"p22\",\"composed\":true,"
                         "\"encoded-information-types\":["));
    json_decref(form->json);
}

static void a_probe_has_the_length_of_its_message(void **state)
{
    const struct slice content = submitted(TO_BOB ",'text':'x'", SLICE_NONE, 0,
                                           "{'recipients':[{'report':'non-delivery'}]}");
    const char *envelope = arena_printf(
        &arena, "{'content-length':%zu,'recipients':[{'report':'delivery'}]}", content.len);

    (void)state;
    assert_int_equal(submitted(TO_BOB ",'text':'x','probe':true", SLICE_NONE, 0, envelope).len, 0);
}

static void distress_is_urgent_and_shows_in_the_title(void **state)
{
    const struct slice content =
        submitted(ATS ",'optional-data':'1.A'", SLICE_NONE, 0, "{'priority':'urgent'}");

    (void)state;
    expect_json(
        ua_reading(content, NOW_MS),
        "{'ats':{'priority':'SS','filing-time':'181701','optional-data':'1.A','distress':true},"
        "'parts':[{'text':'X'}]}");
    expect_json(ua_subject(content), "'SS 181701 X'");
    expect_json(
        ua_subject(submitted(ATS ",'subject':'Help','filing-time':'170900'", SLICE_NONE, 0, "{}")),
        "'SS 170900 Help'");
}

static void the_answer_to_distress_is_no_distress(void **state)
{
    const struct ipm_new_part text = ua_text_part(S("ROGER"), UA_TYPED);
    const struct ua_ats_request reply = {.answered = &(struct ats){ATS_SS}, .now_ms = NOW_MS};
    struct ipm_message message = {.parts = &text, .part_count = 1};
    struct ats ats;

    (void)state;
    assert_null(ua_make_ats(&reply, &message, &ats).field);
    assert_int_equal(ats.priority, ATS_DD);
    assert_false(ats.is_extended);
}

static void an_interchange_keeps_its_octets(void **state)
{
    const unsigned latin = 1u << CHARSET_8859_1;

    (void)state;
    assert_false(ua_text_part(S("Dear Bob"), UA_TYPED).is_data);
    assert_true(ua_text_part(S("UNB+UNOC:3+ä'"), UA_TYPED).is_data);
    assert_true(ua_text_part(S("UNB+UNOC:3+ä'"), UA_TYPED).sets & latin);
    assert_false(ua_text_part(S("UNB+UNOC:3+ä'"), UA_FROM_FILE).sets & latin);
    assert_int_equal(ua_text_part(S("UNB+UNOC:3+ä\x0f'"), UA_FROM_FILE).kind, IPM_PART_FILE);
}

static void a_character_that_contradicts_the_declared_encoding_is_named(void **state)
{
    static const struct {
        struct ua_encoding_check (*check)(struct slice data);
        const char *data, *problem;
    } cases[] = {
        {ua_check_text_encoding, "UNB+UNOC:3+ä'", NULL},
        {ua_check_text_encoding, "UNB+UNOC:3+ä€'", "'€' (U+20AC) at offset 13"},
        {ua_check_text_encoding, "UNB+UNOC:3+ä\x0f'", "cannot convert 'ä'"},
        {ua_check_text_encoding, "<?xml encoding = 'latin1'?>ä", NULL},
        {ua_check_file_encoding, "\xef\xbb\xbf<?xml version='1.0'?>ä", NULL},
        {ua_check_file_encoding, "<?xml encoding='windows-1252'?>\x80", NULL},
        {ua_check_file_encoding, "<?xml encoding='utf-16'?>", "not in UTF-16"},
        {ua_check_file_encoding, "<?xml encoding=", NULL},
        {ua_check_file_encoding, "UNB+UNOC:3+\xe4'", NULL},
        {ua_check_file_encoding, "UNB+UNOA:3+\xe4'", "0xE4"},
        {ua_check_file_encoding, "UNB+UNOY:4+\xe4'", "0xE4"},
        {ua_check_file_encoding, "UNB+UNOC:3+\x80'", "U+20AC"},
        {ua_check_file_encoding, "UNB+UNOC:3+ä'", "uses UTF-8 for 'ä'"},
    };

    (void)state;
    for (size_t i = 0; i < COUNT(cases); i++) {
        const struct ua_encoding_check found = cases[i].check(slice_str(cases[i].data));

        if (cases[i].problem)
            assert_non_null(strstr(found.problem, cases[i].problem));
        else
            assert_string_equal(found.problem, "");
    }
}

static void only_a_chosen_body_part_prohibits_conversion(void **state)
{
    static const char *const cases[][2] = {
        {"", "{'conversion-prohibited':null}"},
        {",'send-as':'text'", "{'conversion-prohibited':true,'content-type':'p22'}"},
        {",'send-as':'ia5'", "{'conversion-prohibited':true,'content-type':'p2'}"},
        {",'send-as':'x435'", "{'conversion-prohibited':true,'content-type':'edi'}"},
    };

    (void)state;
    for (size_t i = 0; i < COUNT(cases); i++)
        submitted(
            arena_printf(&arena, TO_BOB ",'attachments':[{'name':'a','length':1%s}]", cases[i][0]),
            S("\xe4"), 0, cases[i][1]);
}

static void a_subject_is_measured_in_characters(void **state)
{
    (void)state;
    assert_true(ua_subject_fits(arena_printf(&arena, "ä%255d", 1)));
    assert_false(ua_subject_fits(arena_printf(&arena, "a%256d", 1)));
    assert_true(ua_subject_is_teletex("Grüße"));
    assert_false(ua_subject_is_teletex("日本"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_refusal_names_the_field),
        TEST(only_its_recipient_learns_of_a_blind_copy),
        TEST(a_probe_has_the_length_of_its_message),
        TEST(an_envelope_keeps_the_order_of_its_members),
        TEST(distress_is_urgent_and_shows_in_the_title),
        TEST(the_answer_to_distress_is_no_distress),
        TEST(an_interchange_keeps_its_octets),
        TEST(a_character_that_contradicts_the_declared_encoding_is_named),
        TEST(only_a_chosen_body_part_prohibits_conversion),
        TEST(a_subject_is_measured_in_characters),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
