/* SPDX-License-Identifier: Apache-2.0 */
/* Reads what a server sends to a user agent: the outcomes of our operations, and its own
 * operations, which are answered here. */
#include "agent/internal.h"

/* NULL: it cannot be read. */
static const void *decode(struct agent *a, const struct ber_type *type, struct slice tlv)
{
    void *value = arena_alloc(&a->arena, type->size);

    return value && !ber_decode(type, tlv, &a->arena, value, NULL, NULL) ? value : NULL;
}

static bool decode_envelope(struct agent *a, bool of_report, struct slice tlv,
                            struct agent_object *out)
{
    out->envelope = tlv;
    if (of_report)
        out->report = decode(a, &ber_type_report_delivery_argument, tlv);
    else
        out->message = decode(a, &ber_type_message_delivery_argument, tlv);
    return out->report || out->message;
}

bool agent_attribute(const struct ms_entry_information *entry, enum ms_attribute_id id,
                     struct arena *arena, void *value)
{
    struct slice values = ms_information_values(entry, id);
    struct ber_tlv first;

    return !ber_next(&values, &first) &&
           !ber_decode(ms_attribute_types[id].values.element, first.raw, arena, value, NULL, NULL);
}

/* ---- our operations -------------------------------------------------------------------------- */

static void tell(struct agent *a, struct agent_answer *answer)
{
    answer->operation = a->operation;
    if (--a->invocations == 0)
        a->operation = NULL;
    a->user->answered(a->ctx, answer);
}

/* A message without its content is no object, for the user would save it empty and then delete it.
 */
static bool find_object(struct agent *a, const struct ms_fetch_result *result,
                        struct agent_object *out)
{
    const struct ms_entry_information *entry = result->entry;

    *out = (struct agent_object){.content_len = a->fetched.content_len};
    return entry &&
           (decode_envelope(a, true, ms_information_values(entry, MS_ATTR_REPORT_DELIVERY_ENVELOPE),
                            out) ||
            (a->fetched.has_content &&
             decode_envelope(
                 a, false, ms_information_values(entry, MS_ATTR_MESSAGE_DELIVERY_ENVELOPE), out)));
}

/* The operation may well have been performed, so this must not look like a refusal. */
static void give_up(struct agent *a)
{
    agent_abort(a, "the server's answer cannot be read");
}

static void take_result(struct agent *a, struct slice value)
{
    struct agent_answer answer = {.failure = NULL};
    struct agent_object object;

    if (a->operation->result->kind == BER_SET) {
        answer.result = decode(a, a->operation->result, value);
        if (!answer.result) {
            give_up(a);
            return;
        }
        if (a->operation == &ms_fetch && find_object(a, answer.result, &object))
            answer.object = &object;
    }
    tell(a, &answer);
}

static void take_piece(struct agent *a, struct slice octets)
{
    if (a->operation == &ms_fetch)
        result_reader_put(&a->fetched, octets);
    else
        buf_slice(&a->result, octets);
    if (a->result.error)
        give_up(a);
}

static void take_failure(struct agent *a, const struct rose_event *event)
{
    struct agent_answer answer = {.failure = NULL};
    const bool is_of_invocation = event->problem >= ROSE_DUPLICATE_INVOCATION &&
                                  event->problem < ROSE_RESULT_UNRECOGNIZED_INVOCATION;

    if (event->type == ROSE_EV_REJECT && !is_of_invocation) {
        give_up(a);
        return;
    }
    agent_explain_failure(event, &a->arena, &answer);
    tell(a, &answer);
}

void *agent_tag(const struct agent *a)
{
    return a->tag;
}

void agent_take_outcome(struct agent *a, const struct rose_event *event)
{
    a->tag = event->invocation->ctx;
    switch (event->type) {
    case ROSE_EV_RESULT:
        buf_reset(&a->result);
        if (a->operation->streams_result)
            result_reader_init(&a->fetched, &a->result, a->user->content, a->ctx);
        else
            take_result(a, event->value);
        break;
    case ROSE_EV_VALUE_DATA: take_piece(a, event->value); break;
    case ROSE_EV_VALUE_END:
        take_result(a, a->result.error ? SLICE_NONE : buf_view(&a->result));
        break;
    case ROSE_EV_VALUE_BROKEN: give_up(a); break;
    default: take_failure(a, event); break;
    }
}

/* ---- the server's operations ----------------------------------------------------------------- */

static void end_delivery(struct agent *a, const struct rose_event *event)
{
    const bool is_report = event->invocation->operation == &p3_report_delivery;
    const bool is_whole = event->type == ROSE_EV_VALUE_END;
    struct agent_object object = {.content_len = a->delivery.content_len};
    struct p1_in_result split;

    if (!is_whole || p1_in_finish(&a->delivery, &split) || !(is_report || split.has_content) ||
        !decode_envelope(a, is_report, split.stored, &object)) {
        if (is_whole)
            rose_reject(a->link.rose, event->invocation, ROSE_MISTYPED_ARGUMENT);
        if (a->user->discarded)
            a->user->discarded(a->ctx);
    } else if (a->user->delivered(a->ctx, &object)) {
        rose_result(a->link.rose, event->invocation, is_report ? P3_NULL : P3_MESSAGE_DELIVERED);
    } else {
        agent_abort(a, "a delivery could not be kept");
    }
    p1_in_free(&a->delivery);
    a->is_delivering = false;
}

static void begin_operation(struct agent *a, struct rose_invocation *invocation)
{
    const struct rose_operation *operation = invocation->operation;
    struct rose *rose = a->link.rose;

    if (a->is_releasing) {
        rose_reject(rose, invocation, ROSE_RELEASE_IN_PROGRESS);
    } else if (operation->streams_argument && a->user->delivered) {
        a->is_delivering = true;
        p3_delivery_split(&a->delivery, operation == &p3_report_delivery ? MTS_REPORT : MTS_MESSAGE,
                          a->user->content, a->ctx);
    } else if (operation == &ms_alert) {
        rose_result(rose, invocation, P3_NULL);
        if (a->user->alerted)
            a->user->alerted(a->ctx);
    } else if (operation == &p3_submission_control) {
        /* We hold nothing back: a submission that breaks the control gets its error. */
        rose_result(rose, invocation, SLICE_LIT("\x31\x00"));
    } else {
        rose_reject(rose, invocation, ROSE_UNRECOGNIZED_OPERATION);
    }
}

void agent_take_invocation(struct agent *a, const struct rose_event *event)
{
    if (event->type == ROSE_EV_INVOKE)
        begin_operation(a, event->invocation);
    else if (event->type == ROSE_EV_VALUE_DATA)
        p1_in_put(&a->delivery, event->value);
    else
        end_delivery(a, event);
}
