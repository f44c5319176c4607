/* SPDX-License-Identifier: Apache-2.0 */
/* The vectors in-*. A key that is not compared here fails the test. */
#include "inbound.h"

#include "base/words.h"
#include "mts/amend.h"

static bool is(const char *key, const char *name)
{
    return strcmp(key, name) == 0;
}

static void expect_person(struct rig *rig, const struct ipm_or_descriptor *got, json_t *expected)
{
    expect_name(rig, got->formal_name, vector_text(expected, "address"));
    expect_text(teletex(rig, got->free_form_name), vector_text(expected, "free-form-name"));
}

static void expect_people(struct rig *rig, struct ber_list got, json_t *expected)
{
    assert_int_equal(got.count, json_array_size(expected));
    for (size_t i = 0; i < got.count; i++)
        expect_person(rig, BER_ITEM(got, struct ipm_or_descriptor, i), json_array_get(expected, i));
}

static void expect_recipients(struct rig *rig, struct ber_list got, json_t *expected)
{
    assert_int_equal(got.count, json_array_size(expected));
    for (size_t i = 0; i < got.count; i++) {
        const struct ipm_recipient_specifier *r = BER_ITEM(got, struct ipm_recipient_specifier, i);
        json_t *requests = vector_at(json_array_get(expected, i), "notification-requests");
        unsigned bits = 0;

        expect_person(rig, &r->recipient, json_array_get(expected, i));
        for (size_t k = 0; k < json_array_size(requests); k++)
            bits |= 0x80u >> words_index("rn|nrn", json_string_value(json_array_get(requests, k)));
        assert_int_equal(mts_first_bits(&r->notification_requests), bits);
    }
}

static void expect_keys(json_t *object, const char *known)
{
    for (void *at = json_object_iter(object); at; at = json_object_iter_next(object, at))
        assert_true(words_index(known, json_object_iter_key(at)) >= 0);
}

static void expect_heading(struct rig *rig, const struct ipm_opened *ipm, json_t *e)
{
    const struct ipm_heading *h = ipm->heading;
    const char *importance = vector_text(e, "importance"),
               *sensitivity = vector_text(e, "sensitivity");
    json_t *obsoleted = vector_at(e, "obsoleted-IPMs"),
           *fields = vector_at(e, "extensions/1.3.6.1.7.1.3.2");

    expect_keys(
        e,
        "this-IPM|originator|authorizing-users|primary-recipients|copy-recipients|reply-recipients|"
        "subject|importance|sensitivity|expiry-time|reply-time|obsoleted-IPMs|extensions");
    expect_text(h->this_ipm.user_relative_identifier, vector_text(e, "this-IPM"));
    assert_null(h->this_ipm.user);
    expect_person(rig, h->originator, vector_at(e, "originator"));
    expect_people(rig, h->authorizing_users, vector_at(e, "authorizing-users"));
    expect_people(rig, h->reply_recipients, vector_at(e, "reply-recipients"));
    expect_recipients(rig, h->primary_recipients, vector_at(e, "primary-recipients"));
    expect_recipients(rig, h->copy_recipients, vector_at(e, "copy-recipients"));
    expect_text(teletex(rig, h->subject), vector_text(e, "subject"));
    expect_text(h->expiry_time, vector_text(e, "expiry-time"));
    expect_text(h->reply_time, vector_text(e, "reply-time"));
    assert_int_equal(h->importance,
                     words_index("low|normal|high", importance ? importance : "normal"));
    assert_int_equal(h->sensitivity.value,
                     words_index("none|personal|private", sensitivity ? sensitivity : "none"));
    assert_int_equal(h->obsoleted_ipms.count, json_array_size(obsoleted));
    for (size_t i = 0; i < h->obsoleted_ipms.count; i++)
        expect_text(BER_ITEM(h->obsoleted_ipms, struct ipm_identifier, i)->user_relative_identifier,
                    json_string_value(json_array_get(obsoleted, i)));
    assert_int_equal(ipm->extensions.fields.count, json_array_size(fields));
    for (size_t i = 0; i < ipm->extensions.fields.count; i++)
        assert_string_equal(ipm->extensions.fields.items[i],
                            json_string_value(json_array_get(fields, i)));
}

/* Q151417: ASCII is designated first. */
static void expect_general_text(struct rig *rig, const struct ipm_opened_part *part, json_t *e)
{
    json_t *expected = vector_at(e, "registrations");
    struct ber_list sets;
    struct buf hex;

    assert_int_equal(ber_decode(&ipm_type_general_text_parameters, part->parameters, &rig->arena,
                                &sets, NULL, NULL),
                     X4_OK);
    assert_int_equal(sets.count, json_array_size(expected));
    for (size_t i = 0; i < sets.count; i++)
        assert_int_equal(*BER_ITEM(sets, int64_t, i),
                         json_integer_value(json_array_get(expected, i)));
    buf_init(&hex, BUF_MIN);
    buf_hex(&hex, rig_read(rig, &part->undecoded));
    expect_text(rig_keep(rig, &hex), vector_text(e, "octets"));
}

static void expect_ipm(struct rig *rig, struct ipm_opened ipm, json_t *expected, const char *body)
{
    expect_heading(rig, &ipm, vector_at(expected, "heading"));
    assert_int_equal(ipm.part_count, json_array_size(vector_at(expected, "parts")));
    for (size_t i = 0; i < ipm.part_count; i++) {
        const struct ipm_opened_part *part = &ipm.parts[i];
        json_t *e = json_array_get(vector_at(expected, "parts"), i);
        const char *data = vector_text(e, part->about.type);

        assert_non_null(vector_at(e, part->about.type));
        expect_keys(e, "ia5-text|general-text|file-transfer|message|registrations|octets|pathname|"
                       "object-size|application-reference");
        if (data)
            expect_text(rig_read(rig, &part->data),
                        is(data, "(the HTML as it came)") ? body : data);
        else
            expect_ipm(rig, open_source(rig, &part->data), vector_at(e, "message"), body);
        expect_text(part->about.name, vector_text(e, "pathname"));
        if (vector_at(e, "general-text"))
            expect_general_text(rig, part, e);
        if (vector_at(e, "object-size"))
            assert_int_equal(part->about.size, json_integer_value(vector_at(e, "object-size")));
        if (vector_at(e, "application-reference"))
            expect_text(part->about.application, vector_text(e, "application-reference"));
    }
}

static void vectors_give_what_is_expected(void **state)
{
    static const char *const names[] = {"in-01-plain",     "in-02-umlauts", "in-03-alternative",
                                        "in-04-html-only", "in-06-fields",  "in-07-receipt",
                                        "in-08-forwarded"};
    struct rig *rig = *state;

    for (size_t i = 0; i < sizeof(names) / sizeof(*names); i++) {
        json_t *vector = vector_load(names[i]);
        const char *message =
            arena_str(&rig->arena, rig_file(rig, vector_text(vector, "given/message")));

        print_message("%s\n", names[i]);
        vector_to_x400(rig, vector);
        assert_int_equal(rig->apdus[0].apdu.message.envelope.content_type.built_in,
                         json_integer_value(vector_at(vector, "expected/content_type")));
        expect_ipm(rig, open_copy(rig, 0), vector_at(vector, "expected"),
                   strstr(message, "\r\n\r\n") + 4);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {RIG_TEST(vectors_give_what_is_expected)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
