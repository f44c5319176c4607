/* SPDX-License-Identifier: Apache-2.0 */
/* needs: dep_lib_rose dep_lib_ms dep_mutate */
/* An association for remote operations, fed as by TCP. First octet: bit 0 initiator, bit 1 it
 * proposes P7, bit 2 it refuses a bind. Then a script (mutate.h), see enum step; the transport
 * connection is open by then. A streamed value that ends must be exactly one TLV, no invocation may
 * have two outcomes, and the association must end exactly once, at the latest when TCP does. */
#include "base/error.h"
#include "ms/operations.h"
#include "mutate.h"
#include "osi/rose/rose.h"
#include "p3/p3.h"

#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t max, unsigned seed);

enum { TPKT_DT_HEADER = 7, TIMEOUT_MS = 1000 };

enum step {
    STEP_TSDU, /* from the peer */
    STEP_TCP,  /* octets from the peer */
    STEP_USER, /* each octet is an enum request */
    STEPS,
};

enum request {
    RESULT,
    STREAMED_RESULT,
    ERROR,
    INVOKE,
    STREAMED_INVOKE,
    SEND,
    SEND_END,
    RELEASE,
    WAIT,
    REJECT,
    ABORT,
    REQUESTS
};

struct end {
    struct rose *r;
    bool refuses;
    int64_t now;
    struct rose_invocation *unanswered[ROSE_INVOCATIONS];
    unsigned unanswered_count, awaited, ends;
    struct buf streamed;
    uint64_t length;
};

static void require(bool condition)
{
    if (!condition)
        abort();
}

static void take(struct end *e, const struct rose_event *event)
{
    struct ber_tlv tlv;

    require(e->ends == 0);
    e->ends += rose_event_is_last(event->type);
    if (event->type >= ROSE_EV_RESULT && event->type <= ROSE_EV_REJECT)
        require(e->awaited-- > 0);
    if (event->type == ROSE_EV_INVOKE) {
        require(e->unanswered_count < ROSE_INVOCATIONS);
        e->unanswered[e->unanswered_count++] = event->invocation;
    }
    switch (event->type) {
    case ROSE_EV_BIND:
        if (e->refuses)
            rose_refuse(e->r, P3_NULL, false);
        else
            rose_accept(e->r, P3_NULL);
        break;
    case ROSE_EV_INVOKE:
    case ROSE_EV_RESULT:
        require(!slice_present(event->value) || ber_single(event->value, &tlv) == X4_OK);
        buf_reset(&e->streamed);
        e->length = event->length;
        break;
    case ROSE_EV_VALUE_DATA: buf_slice(&e->streamed, event->value); break;
    case ROSE_EV_VALUE_END:
        require(e->length == ROSE_LENGTH_UNKNOWN || e->length == e->streamed.len);
        require(e->length == 0 || ber_single(buf_view(&e->streamed), &tlv) == X4_OK);
        break;
    case ROSE_EV_VALUE_BROKEN:
        if (!event->invocation->is_ours)
            require(e->unanswered_count &&
                    e->unanswered[--e->unanswered_count] == event->invocation);
        break;
    default: break;
    }
}

static void run(struct end *e)
{
    struct rose_event event;

    while (rose_next(e->r, &event, e->now))
        take(e, &event);
    rose_sent(e->r, rose_output(e->r).len);
    require(rose_deadline(e->r) > e->now);
}

static void request(struct end *e, enum request what)
{
    const struct rose_operation *operation =
        rose_has_syntax(e->r, &p3_mdse) ? &p3_message_delivery : &ms_fetch;
    const bool answers = what <= ERROR || what == REJECT;
    struct rose_invocation *invocation = NULL;

    if (answers && e->unanswered_count == 0)
        return;
    if (answers)
        invocation = e->unanswered[--e->unanswered_count];
    switch (what) {
    case RESULT: rose_result(e->r, invocation, P3_NULL); break;
    case STREAMED_RESULT: rose_result_streamed(e->r, invocation, ROSE_LENGTH_UNKNOWN); break;
    case ERROR: rose_error(e->r, invocation, 1, P3_NULL); break;
    case INVOKE: e->awaited += rose_invoke(e->r, operation, P3_NULL, NULL) == X4_OK; break;
    case STREAMED_INVOKE:
        e->awaited += rose_invoke_streamed(e->r, operation, 4, NULL) == X4_OK;
        break;
    case SEND: rose_send(e->r, P3_NULL); break;
    case SEND_END: rose_send_end(e->r); break;
    case RELEASE: rose_release(e->r); break;
    case REJECT: rose_reject(e->r, invocation, ROSE_MISTYPED_ARGUMENT); break;
    case ABORT: rose_abort(e->r, "the script says so"); break;
    default: e->now += TIMEOUT_MS / 2; break;
    }
    run(e);
}

/* The input is freed after the first event, as when a link's user defers the others. */
static void feed(struct end *e, enum step step, struct slice octets)
{
    struct rose_event event;
    struct buf input;

    buf_init(&input, SIZE_MAX);
    if (step == STEP_TSDU) {
        buf_be16(&input, 0x0300);
        buf_be16(&input, (unsigned)octets.len + TPKT_DT_HEADER);
        buf_slice(&input, SLICE_LIT("\x02\xf0\x80"));
    }
    buf_slice(&input, octets);
    rose_input(e->r, buf_view(&input), e->now);
    if (rose_next(e->r, &event, e->now))
        take(e, &event);
    rose_input(e->r, SLICE_LIT(""), e->now);
    buf_free(&input);
    run(e);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const unsigned choice = size ? data[0] : 0;
    const struct rose_params params = {
        .initiator = choice & 1,
        .contexts = {choice & 2 ? &ms_access : &p3_mts_access, &ms_access},
        .bind_timeout_ms = TIMEOUT_MS,
        .pdu_timeout_ms = TIMEOUT_MS,
        .answer_timeout_ms = TIMEOUT_MS};
    const uint8_t cr_or_cc[] = {3, 0, 0, 11, 6, params.initiator ? 0xd0 : 0xe0, 0, params.initiator,
                                0, 1, 0};
    struct slice script = slice_from(slice_make(data, size), 1);
    struct end e = {.r = rose_new(&params), .refuses = choice & 4};
    struct slice rest;
    unsigned kind;

    if (!e.r)
        return 0;
    buf_init(&e.streamed, SIZE_MAX);
    if (params.initiator)
        rose_bind(e.r, P3_NULL);
    feed(&e, STEP_TCP, slice_make(cr_or_cc, sizeof(cr_or_cc)));
    while (mutate_next_record(&script, &kind, &rest)) {
        if (kind % STEPS != STEP_USER)
            feed(&e, kind % STEPS, rest);
        for (size_t i = 0; kind % STEPS == STEP_USER && i < rest.len; i++)
            request(&e, rest.p[i] % REQUESTS);
    }
    rose_closed(e.r);
    run(&e);
    require(e.ends == 1);
    rose_free(&e.r);
    buf_free(&e.streamed);
    return 0;
}

size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t max, unsigned seed)
{
    static const struct mutate_record records[STEPS] = {[STEP_TSDU] = {.form = RECORD_TSDU}};
    static const struct mutate_script script = {.head = 1, .kinds = STEPS, .records = records};

    return mutate_script(&script, data, size, max, seed);
}
