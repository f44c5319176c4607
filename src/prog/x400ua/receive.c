/* SPDX-License-Identifier: Apache-2.0 */
/* The command receive: takes deliveries over P3. The MTA forgets a message when it gets our answer,
 * so that is given only when the message is on disk. */
#include "prog/x400ua/x400ua.h"

/* P3 has no way to say that nothing more is waiting, so a silence has to stand for that. */
enum { SILENCE_MS = 2000 };
enum { NEXT_SEGMENT_MS = 15000 }; /* between two TCP segments on a very slow line */

struct reception {
    struct session *session;
    struct arrival arrival;
    int64_t count, wanted;  /* -1: any number is wanted */
    json_t *unacknowledged; /* the folders of distress messages; NULL without --acknowledge */
    int receipt_status;     /* of the last receipt that has failed */
};

static bool keep(void *ctx, const struct agent_object *object)
{
    struct reception *r = ctx;

    arrival_set_envelope(&r->arrival, object);
    if (!arrival_finish(&r->arrival))
        return false;
    if (x4_json_flag(json_object_get(r->arrival.entry, "ats"), "distress"))
        json_array_append(r->unacknowledged, json_object_get(r->arrival.entry, "folder"));
    arrival_clear(&r->arrival);
    if (++r->count == r->wanted)
        agent_release(r->session->agent);
    return true;
}

static void discard(void *reception, const char *why)
{
    complain(0, "a delivery was rejected: %s", why);
    arrival_clear(&((struct reception *)reception)->arrival);
}

/* Deliveries go on while the receipt is submitted, and one that fails does not stop them. */
static void acknowledge_next(struct ctl *ctl, struct reception *r)
{
    const char *folder = json_string_value(json_array_get(r->unacknowledged, 0));
    const int status = acknowledge_saved(ctl, folder);

    if (status != EXIT_DONE)
        r->receipt_status =
            complain(status, "the distress message in %s was not acknowledged", folder);
    json_array_remove(r->unacknowledged, 0);
}

/* A delivery that has begun is awaited beyond wait_ms, because on a slow line even its first packet
 * takes longer. With TLS, only the number of octets shows that a record is arriving. */
static bool await_delivery(struct session *s, int64_t wait_ms)
{
    while (!s->has_ended) {
        const uint64_t before = agent_octets_received(s->agent);

        if (session_idle(s, wait_ms))
            return true;
        if (s->has_ended || s->is_interrupted)
            break;
        if (agent_octets_received(s->agent) == before && !agent_has_partial_input(s->agent))
            break;
        wait_ms = NEXT_SEGMENT_MS;
    }
    return false;
}

static int take_deliveries(struct ctl *ctl, struct reception *r)
{
    struct session *s = &ctl->session;
    const bool is_patient = r->wanted > 0 || args_option(&ctl->args, "follow");
    /* On a slow line, the next delivery takes longer to begin. */
    const int64_t silence_ms = SILENCE_MS + s->bind_ms;

    while (r->count != r->wanted) {
        if (json_array_size(r->unacknowledged) && !s->has_ended && !s->is_interrupted)
            acknowledge_next(ctl, r);
        else if (!await_delivery(s, wait_option_ms(ctl, is_patient ? -1 : silence_ms)))
            break;
    }
    if (r->count == r->wanted)
        return EXIT_DONE;
    if (s->has_ended)
        return complain(EXIT_TEMPORARY,
                        "the association was closed (undelivered messages remain at the MTA): %s",
                        s->end_text);
    if (r->wanted > 0)
        return complain(EXIT_NOTHING, "received only %lld of %lld messages and reports",
                        (long long)r->count, (long long)r->wanted);
    if (r->count == 0 && agent_messages_waiting(s->agent) > 0)
        return complain(s->is_interrupted ? EXIT_DONE : EXIT_TEMPORARY,
                        "mail is waiting at the MTA but was not delivered: another association is "
                        "receiving it, or it is held");
    if (r->count == 0 && !ctl->json)
        printf("No new mail.\n");
    return EXIT_DONE;
}

int cmd_receive(struct ctl *ctl)
{
    struct session *s = &ctl->session;
    struct reception r = {.session = s,
                          .arrival = {.folder = ctl->args.word[0],
                                      .json = ctl->json,
                                      .shows_saved = args_option(&ctl->args, "show")},
                          .wanted = args_int(&ctl->args, "count", -1)};
    int status;

    if (r.wanted == 0)
        return complain(EXIT_USAGE, "--count: must be at least 1");
    if (!arrival_prepare(&r.arrival))
        return EXIT_USAGE;
    r.unacknowledged = args_option(&ctl->args, "acknowledge") ? json_array() : NULL;
    s->arrival = &r.arrival;
    s->delivered = keep;
    s->discarded = discard;
    s->ctx = &r;
    status = bind_session(ctl, AGENT_P3);
    if (status == EXIT_DONE)
        status = take_deliveries(ctl, &r);
    session_close(s); /* A delivery that has begun is finished in here. */
    s->arrival = NULL;
    s->ctx = NULL;
    s->delivered = NULL;
    arrival_clear(&r.arrival);
    /* The last receipts go over a new association, which takes no further deliveries. */
    ctl->profile.protocol = AGENT_P3;
    while (json_array_size(r.unacknowledged))
        acknowledge_next(ctl, &r);
    json_decref(r.unacknowledged);
    return status == EXIT_DONE ? r.receipt_status : status;
}
