/* SPDX-License-Identifier: Apache-2.0 */
#include "rose_side.h"

void side_init(struct side *s, struct rose_params params)
{
    if (!params.contexts[0]) {
        params.contexts[0] = &p3_mts_access;
        params.contexts[1] = &ms_access;
    }
    params.bind_timeout_ms = BIND_MS;
    params.pdu_timeout_ms = PDU_MS;
    params.answer_timeout_ms = ANSWER_MS;
    *s = (struct side){.r = rose_new(&params), .now = 5000};
    assert_non_null(s->r);
    buf_init(&s->told, SIZE_MAX);
    buf_init(&s->value, SIZE_MAX);
}

void side_free(struct side *s)
{
    rose_free(&s->r);
    buf_free(&s->told);
    buf_free(&s->value);
}

bool side_step(struct side *s)
{
    static const char *const names[] = {"",      "BIND",   "BOUND",   "INVOKE",   "RESULT",
                                        "ERROR", "REJECT", "",        "END",      "BROKEN",
                                        "SEND",  "UNBIND", "REFUSED", "RELEASED", "ABORTED"};
    struct rose_event event;

    if (!rose_next(s->r, &event, s->now))
        return false;
    if (event.type < ROSE_EV_VALUE_DATA)
        buf_reset(&s->value);
    buf_slice(&s->value, event.value);
    if (event.type == ROSE_EV_VALUE_DATA)
        return true;
    buf_text(&s->told, names[event.type]);
    if (event.type == ROSE_EV_INVOKE) {
        s->invocation = event.invocation;
        buf_printf(&s->told, " %s", event.invocation->operation->name);
    }
    if (event.type == ROSE_EV_ERROR)
        buf_printf(&s->told, " %s", event.error ? event.error->name : "unknown");
    if (event.type == ROSE_EV_REJECT)
        buf_printf(&s->told, " %s", rose_problem_name(event.problem));
    buf_u8(&s->told, ';');
    s->end = event.end;
    return true;
}

void side_run(struct side *s)
{
    while (side_step(s))
        continue;
}

void side_wait(struct side *s, int64_t ms)
{
    side_run(s);
    s->now += ms;
    side_run(s);
}

void side_told(struct side *s, const char *expected)
{
    side_run(s);
    assert_string_equal(buf_cstr(&s->told), expected);
    buf_reset(&s->told);
}

/* The input is taken away after the first event, as it is when a link's user defers the others. */
void side_input(struct side *s, struct slice octets)
{
    struct buf copy;

    buf_init(&copy, SIZE_MAX);
    buf_slice(&copy, octets);
    rose_input(s->r, buf_view(&copy), s->now);
    side_step(s);
    rose_input(s->r, SLICE_LIT(""), s->now);
    buf_wipe(&copy);
    side_run(s);
}

static void put_tpkt(struct slice data, bool ends, struct buf *out)
{
    buf_be16(out, 0x0300);
    buf_be16(out, (unsigned)data.len + 7);
    hex_append(out, ends ? "02f080" : "02f000");
    buf_slice(out, data);
}

void side_tsdu(struct side *s, struct slice tsdu)
{
    enum { TPDU_DATA = 60000 };
    struct buf tpkt;

    buf_init(&tpkt, SIZE_MAX);
    for (; tsdu.len; tsdu = slice_from(tsdu, TPDU_DATA)) {
        buf_reset(&tpkt);
        put_tpkt(slice_sub(tsdu, 0, TPDU_DATA), tsdu.len <= TPDU_DATA, &tpkt);
        side_input(s, buf_view(&tpkt));
    }
    buf_free(&tpkt);
}

static struct buf p_data(unsigned context, const char *pdu)
{
    const size_t len = hex(pdu).len;
    struct buf text;
    struct buf tpkt;

    buf_init(&text, SIZE_MAX);
    buf_init(&tpkt, SIZE_MAX);
    buf_printf(&text, "01000100 61%02zx 30%02zx 0201%02x a0%02zx %s", len + 7, len + 5, context,
               len, pdu);
    put_tpkt(hex(buf_cstr(&text)), true, &tpkt);
    buf_free(&text);
    return tpkt;
}

void side_pdu(struct side *s, unsigned context, const char *pdu)
{
    struct buf tpkt = p_data(context, pdu);

    side_input(s, buf_view(&tpkt));
    buf_free(&tpkt);
}

void side_drop_output(struct side *s)
{
    rose_sent(s->r, rose_output(s->r).len);
}

void side_sent(struct side *s, unsigned context, const char *pdu)
{
    struct buf expected = pdu ? p_data(context, pdu) : (struct buf){.len = 0};
    struct buf text;

    side_run(s);
    buf_init(&text, SIZE_MAX);
    buf_hex(&text, rose_output(s->r));
    if (!slice_eq(rose_output(s->r), buf_view(&expected)))
        fail_msg("sent %s instead of %s", buf_cstr(&text), pdu ? pdu : "nothing");
    side_drop_output(s);
    buf_free(&expected);
    buf_free(&text);
}

static bool pass(struct side *from, struct side *to)
{
    side_run(from);
    if (rose_output(from->r).len == 0)
        return false;
    side_input(to, rose_output(from->r));
    side_drop_output(from);
    return true;
}

void sides_talk(struct side *a, struct side *b)
{
    while (pass(a, b) || pass(b, a))
        continue;
}

void sides_bind(struct side *user, struct side *mta, const struct rose_context *context)
{
    side_init(user, (struct rose_params){.initiator = true, .contexts = {context}});
    side_init(mta, (struct rose_params){.initiator = false});
    assert_int_equal(rose_bind(user->r, hex("3100")), X4_OK);
    sides_talk(user, mta);
    side_told(mta, "BIND;");
    assert_ptr_equal(rose_agreement(mta->r)->context, context);
    assert_int_equal(rose_accept(mta->r, hex("3100")), X4_OK);
    sides_talk(user, mta);
    side_told(user, "BOUND;");
}

void side_bound(struct side *mta)
{
    struct side user;

    sides_bind(&user, mta, &p3_mts_access);
    side_free(&user);
}
