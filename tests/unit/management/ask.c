/* SPDX-License-Identifier: Apache-2.0 */
#include "ask.h"

#include "../../sim/reply.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

static json_t *answer;
static int result;
static bool is_answered;

static void answered(void *ctx, int error, json_t *body, const char *text)
{
    (void)ctx;
    (void)text;
    answer = json_incref(body);
    result = error;
    is_answered = true;
}

struct admin_reply *ask(unsigned withheld)
{
    json_decref(answer);
    answer = NULL;
    is_answered = false;
    return sim_reply_new(&(struct admin_reply){.done = answered, .withheld = withheld});
}

void ask_with(admin_call_fn *handler, void *control, json_t *params, unsigned withheld)
{
    assert_non_null(params);
    handler(control, &(struct admin_query){.params = params}, ask(withheld));
    json_decref(params);
}

json_t *ask_await(struct bench *b)
{
    while (!is_answered)
        assert_true(bench_step(b));
    return answer;
}

int ask_error(void)
{
    return result;
}
