/* SPDX-License-Identifier: Apache-2.0 */
/* The submission of a message to thousands. */
#include "management/common/handlers.h"

#include "fixture.h"
#include "management/control.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

/* ---- the linker puts this in the place of the API's -------------------------------------------
 */

const char *__wrap_admin_reply_user(const struct admin_reply *reply);
const char *__wrap_admin_reply_key(const struct admin_reply *reply);

const char *__wrap_admin_reply_key(const struct admin_reply *reply)
{
    (void)reply;
    return NULL;
}

const char *__wrap_admin_reply_user(const struct admin_reply *reply)
{
    (void)reply;
    return "root";
}

void __wrap_admin_reply_error(struct admin_reply *reply, int error, const char *format, ...);

void __wrap_admin_reply_error(struct admin_reply *reply, int error, const char *format, ...)
{
    (void)reply;
    (void)format;
    assert_int_equal(error, 0);
}

/* X.411 has room for 32767, and so has the API. */
static void a_message_can_be_to_all_whom_x411_allows(void **state)
{
    struct bench *b = *state;
    const struct control_params params = {.mta = b->mta};
    struct control *c = control_new(&params);
    json_t *recipients = json_array();
    json_t *envelope = json_pack("{s:s, s:o}", "originator", ANN, "recipients", recipients);
    void *submission;

    for (int i = 0; i < MTS_UB_RECIPIENTS; i++)
        json_array_append_new(
            recipients,
            json_pack("{s:o}", "address",
                      json_sprintf("/G=Somebody/S=Number %d/O=Berlin/PRMD=BIER/ADMD= /C=DE/", i)));
    submission = control_submit_begin(c, envelope, NULL);
    assert_non_null(submission);
    task_free(submission);
    json_decref(envelope);
    control_free(&c);
}

void __wrap_admin_reply_json(struct admin_reply *reply, json_t *body);

void __wrap_admin_reply_json(struct admin_reply *reply, json_t *body)
{
    *(json_t **)reply = body;
}

static void a_long_envelope_gets_the_identity_that_holds_at_its_end(void **state)
{
    struct bench *b = *state;
    struct control *c = control_new(&(struct control_params){.mta = b->mta});
    json_t *recipients = json_array(), *answer = NULL;
    json_t *envelope = json_pack("{s:s, s:o}", "originator", ANN, "recipients", recipients);
    void *submission;

    for (int i = 0; i < 600; i++)
        json_array_append_new(recipients,
                              json_pack("{s:o}", "address",
                                        json_sprintf("/S=%d/O=Berlin/PRMD=BIER/ADMD= /C=DE/", i)));
    submission = control_submit_begin(c, envelope, (struct admin_reply *)&answer);
    control_submit_data(submission, SLICE_LIT("content"));
    control_submit_end(submission);
    bench_change(b, mta_server(b->mta)->dn, "{\"mta-name\": \"OTHER\"}");
    bench_settle(b);
    assert_non_null(strstr(x4_json_text_or(answer, "mts-id", ""), ";OTHER."));
    json_decref(answer);
    json_decref(envelope);
    control_free(&c);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(a_message_can_be_to_all_whom_x411_allows, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(a_long_envelope_gets_the_identity_that_holds_at_its_end,
                                        bench_setup, bench_teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
