/* SPDX-License-Identifier: Apache-2.0 */
/* Envelopes as JSON: those that a client submits, and what is told of a report. */
#include "forms.h"

#include "ua/envelope_reader.h"
#include "ua/failure_cause.h"

static struct ua_envelope_reader reader;

/* These members are added to those of an envelope from Ann to Bob, or replace them. */
static int read_with(const char *members)
{
    json_t *json = json_of("{'originator':'" ANN "','recipients':[{'address':'" BOB "'}]}");
    struct arena scratch;
    int error;

    json_object_update_new(json, json_of(arena_printf(&arena, "{%s}", members)));
    arena_init(&scratch, 1 << 20);
    reader = (struct ua_envelope_reader){json, &arena, &scratch, .s.kind = MTS_PROBE};
    error = ua_envelope_begin(&reader);
    while (!error && ua_envelope_has_more(&reader))
        error = ua_envelope_read_recipients(&reader, 1);
    reader.scratch = NULL;
    arena_free(&scratch);
    json_decref(json);
    return error;
}

static void a_refusal_names_the_member(void **state)
{
    static const char *const cases[][2] = {
        {"'defered-until-ms':1", "defered-until-ms: unknown field"},
        {"'deferred-until-ms':'1'", "deferred-until-ms: must be an integer"},
        {"'originator':null", "address: a value is required"},
        {"'originator':'/Z=1/'", "/Z=1/: "},
        {"'recipients':[]", "recipients: at least one recipient is required"},
        {"'encoded-information-types':[1]",
         "encoded-information-types: each item must be a string"},
        {"'recipients':[{'audited':1}]", "audited: must be true or false"},
        {"'recipients':[{'report':'all'}]", "report: \"all\" is not"},
        {"'priority':'high'", "priority: \"high\" is not"},
        {"'content-type':'32768'", "content-type: \"32768\" is greater than 32767"},
        {"'content-type':'p23'", "content-type: \"p23\" is neither"},
        {"'encoded-information-types':['fax']", "encoded-information-types: \"fax\" is neither"},
        {"'content-identifier':'a@b'", "content-identifier: \"a@b\" must be 1 to 16"},
        {"'content-length':2147483648", "content-length: X.411 allows at most 2147483647 octets"},
    };

    (void)state;
    for (size_t i = 0; i < COUNT(cases); i++) {
        if (read_with(cases[i][0]) != X4_EINVAL ||
            !slice_has_prefix(slice_str(reader.why), cases[i][1]))
            fail_msg("%s: \"%s\"", cases[i][0], reader.why);
    }
}

static void types_may_be_names_numbers_or_identifiers(void **state)
{
    (void)state;
    assert_int_equal(read_with("'content-type':'32767'"), X4_OK);
    assert_int_equal(reader.s.content_type.built_in, 32767);
    assert_int_equal(
        read_with("'content-type':'1.2.3','encoded-information-types':['ia5-text','1.2.4']"),
        X4_OK);
    assert_same(reader.s.content_type.extended, S("\x2a\3"));
    assert_int_equal(reader.s.eits->extended.count, 1);
    assert_same(*BER_ITEM(reader.s.eits->extended, struct slice, 0), S("\x2a\4"));
}

static void the_most_exact_cause_of_a_failure_is_told(void **state)
{
    (void)state;
    expect_json(ua_failure_cause("unable-to-transfer", "unrecognised-OR-name", "x"),
                "{'text':'The address is unknown','place':'route'}");
    expect_json(
        ua_failure_cause("unable-to-transfer", "invalid-arguments",
                         "unable to convert to AFTN due to unrecognized originator O/R address"),
        "{'text':'The sender has no AFTN address'}");
    expect_json(
        ua_failure_cause("unable-to-transfer", "invalid-arguments",
                         "unable to convert to AMQP due to unrecognized originator O/R address"),
        "{'text':'The sender has no AFTN address'}");
    expect_json(ua_failure_cause("unable-to-transfer", NULL, NULL),
                "{'text':'Unable to transfer'}");
    expect_json(ua_failure_cause(NULL, NULL, NULL), "{'text':'No reason was given','place':null}");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_refusal_names_the_member),
        TEST(types_may_be_names_numbers_or_identifiers),
        TEST(the_most_exact_cause_of_a_failure_is_told),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
