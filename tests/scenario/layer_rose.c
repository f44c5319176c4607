/* SPDX-License-Identifier: Apache-2.0 */
/* Traces of associations for remote operations, from TCP up. A is a user agent that speaks P3.
 * Values are written in hexadecimal:
 *
 *     A bind <3100>         B accept <3100>       B refuse <020102>
 *     A register <3100>     any operation of P3, by its name
 *     B result <0500>       B error 10            for the oldest invocation that is not answered
 *     A release             A abort               A timer          A state
 */
#include "trace.h"

#include "base/error.h"
#include "hex.h"
#include "osi/rose/rose.h"
#include "p3/p3.h"
#include "wire.h"

#include <stdlib.h>

enum { TIMEOUT_MS = 60000 };

struct machine {
    struct trace_end *end;
    struct rose *r;
    struct pdu_text *shown;
    struct rose_invocation *open[ROSE_INVOCATIONS];
    unsigned invoked, answered;
    int64_t now;
};

static void tell(struct machine *m, const struct rose_event *event)
{
    static const char *const names[] = {"",          "BIND",         "BOUND",  "INVOKE",
                                        "RESULT",    "ERROR",        "REJECT", "VALUE-DATA",
                                        "VALUE-END", "VALUE-BROKEN", "SEND",   "UNBIND",
                                        "REFUSED",   "RELEASED",     "ABORTED"};
    struct buf *told = trace_tell(m->end);

    buf_text(told, names[event->type]);
    if (event->invocation)
        buf_printf(told, " %s", event->invocation->operation->name);
    if (event->error)
        buf_printf(told, ": %s", event->error->name);
    if (event->type == ROSE_EV_REJECT)
        buf_printf(told, ": %s", rose_problem_name(event->problem));
    if (rose_event_is_last(event->type))
        buf_printf(told, ": %s", event->end.text);
    if (slice_present(event->value)) {
        buf_u8(told, ' ');
        trace_show_octets(event->value, told);
    }
}

static void run(struct machine *m)
{
    struct rose_event event;

    while (rose_next(m->r, &event, m->now)) {
        if (event.type == ROSE_EV_INVOKE)
            m->open[m->invoked++ % ROSE_INVOCATIONS] = event.invocation;
        tell(m, &event);
    }
    rose_sent(m->r, wire_send(m->end, rose_output(m->r)));
}

static void *create(struct trace_end *e, const char *params)
{
    const struct rose_params p = {.initiator = trace_is_initiator(e),
                                  .contexts = {&p3_mts_access},
                                  .answer_timeout_ms = TIMEOUT_MS};
    struct machine *m = calloc(1, sizeof(*m));

    (void)params;
    assert(m);
    m->end = e;
    m->r = rose_new(&p);
    m->shown = pdu_text_new(p.initiator, PDU_TEXT_PDUS);
    return m;
}

static void destroy(void *machine)
{
    struct machine *m = machine;

    rose_free(&m->r);
    pdu_text_free(&m->shown);
    free(m);
}

static struct rose_invocation *oldest(struct machine *m)
{
    assert(m->answered < m->invoked);
    return m->open[m->answered++ % ROSE_INVOCATIONS];
}

/* X4_ENOTFOUND: there is no such request. */
static int request(struct machine *m, const char *what)
{
    const char *words = what + strcspn(what, " ");
    const struct slice value = strchr(words, '<') ? hex(words) : P3_NULL;

    if (trace_command(what, "bind"))
        return rose_bind(m->r, value);
    if (trace_command(what, "accept"))
        return rose_accept(m->r, value);
    if (trace_command(what, "refuse"))
        return rose_refuse(m->r, value, false);
    if (trace_command(what, "result"))
        return rose_result(m->r, oldest(m), value);
    if (trace_command(what, "error"))
        return rose_error(m->r, oldest(m), strtol(words, NULL, 10), value);
    if (trace_command(what, "release"))
        return rose_release(m->r);
    for (unsigned i = 0; i < ROSE_CONTEXT_SYNTAXES; i++) {
        for (const struct rose_operation *const *row = p3_mts_access.syntaxes[i]->operations; *row;
             row++) {
            if (trace_command(what, (*row)->name))
                return rose_invoke(m->r, *row, value, NULL);
        }
    }
    return X4_ENOTFOUND;
}

static bool local(void *machine, const char *what)
{
    struct machine *m = machine;
    char state[128];
    int error = X4_OK;

    rose_describe(m->r, state, sizeof(state));
    if (trace_command(what, "abort"))
        rose_abort(m->r, NULL);
    else if (trace_command(what, "timer"))
        m->now += TIMEOUT_MS;
    else if (trace_command(what, "state"))
        buf_text(trace_answer(m->end), state);
    else
        error = request(m, what);
    trace_result(m->end, error);
    run(m);
    return error != X4_ENOTFOUND;
}

static void receive(void *machine, const struct trace_item *item)
{
    struct machine *m = machine;

    rose_input(m->r, buf_view(&item->octets), m->now);
    run(m);
}

static void show(void *machine, const struct trace_item *item, struct buf *out)
{
    struct machine *m = machine;

    wire_show(m->shown, item, out);
}

static const char *const opening[] = {"A bind <3100>",   "->", "<-", "->",
                                      "B accept <3100>", "<-", NULL};

const struct trace_layer trace_rose = {
    .name = "rose",
    .opening = opening,
    .create = create,
    .destroy = destroy,
    .local = local,
    .receive = receive,
    .foreign = wire_foreign,
    .show = show,
};
