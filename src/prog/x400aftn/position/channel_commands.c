/* SPDX-License-Identifier: Apache-2.0 */
/* Executes the commands that open or close the channel, set its sequence numbers, or resend the
 * messages that it may have lost. */
#include "prog/x400aftn/position/request.h"

#include "api/client/client.h"
#include "gateway/settings/in_force.h"
#include "prog/x400aftn/position/amhs_check.h"
#include "prog/x400aftn/position/in_doubt.h"

enum { UNCHANGED = -1 }; /* for channel_set_numbers() */

/* x400d waits a little longer than this for the response to a command. */
enum { TRACKING_PATIENCE_S = 15 };

static struct aftn_procedure procedure_of(const struct request *r)
{
    return journal_head(station_of(r->g)->journal).procedure;
}

/* A restored state lacks the messages that have passed since it was copied. With its own number the
 * gateway would request them again, and with the centre's it would miss those that the centre has
 * sent into a dead line. x400d's tracking shows where the one kind ends and the other begins. */
static int catch_up(struct request *r)
{
    const struct aftn_procedure p = procedure_of(r);
    struct settings *s = in_force_get(r->g, &r->why);
    const struct api_request request = {
        "GET", "/v1/aftn/last-relayed",
        .parameters = {{"circuit", p.agreed.circuit_in},
                       {"connector", s ? s->connector : NULL},
                       {"since", arena_printf(&r->arena, "%lld", (long long)p.in.last_ms)}},
        .socket = conf_str(&r->g->node, "control"), .patience_s = TRACKING_PATIENCE_S};
    struct api_result result;
    json_auto_t *last = api_json(&request, &result);

    settings_unref(&s);
    if (!last)
        return why_set(&r->why, X4_ENET,
                       "the channel stays closed, because its last number cannot be read from "
                       "x400d's tracking (%s); repeat the command, or set the number with x400ctl "
                       "aftn numbers --next-in",
                       result.why);
    return channel_catch_up(station_of(r->g)->channel, (unsigned)x4_json_int(last, "number"),
                            x4_json_int(last, "time-ms"), &r->why);
}

/* Three-digit sequence numbers include 000, but four-digit ones do not include 0000. */
static int read_number(struct request *r, const char *name, bool has_three_digits, int *out)
{
    const int least = has_three_digits ? 0 : 1;
    const int most = has_three_digits ? 999 : 9999;
    const json_int_t number = x4_json_int(r->command, name);

    *out = UNCHANGED;
    if (!json_object_get(r->command, name))
        return X4_OK;
    if (number < least || number > most)
        return why_set(&r->why, X4_EINVAL, "%s: must be from %d to %d", name, least, most);
    *out = (int)number;
    return X4_OK;
}

static const char *describe_numbers(struct request *r, const struct aftn_procedure *was,
                                    int next_in, int next_out)
{
    if (next_out == UNCHANGED)
        return arena_printf(&r->arena, "set the next number expected from %u to %d", was->in.next,
                            next_in);
    if (next_in == UNCHANGED)
        return arena_printf(&r->arena, "set the next number sent from %u to %d", was->out.next,
                            next_out);
    return arena_printf(
        &r->arena, "set the next number expected from %u to %d, and the next sent from %u to %d",
        was->in.next, next_in, was->out.next, next_out);
}

/* Returns the range, as in "BIA0007 to BIA0010". */
static const char *describe_range(struct request *r, const struct aftn_service *request)
{
    char first[AFTN_ID_TEXT], last[AFTN_ID_TEXT];

    aftn_id_print(request->id, first);
    aftn_id_print(request->second, last);
    if (request->id.number == request->second.number)
        return arena_printf(&r->arena, "%s", first);
    return arena_printf(&r->arena, "%s to %s", first, last);
}

/* The gateway will never request these numbers by itself, so a case must record them. */
static int skip_numbers(struct request *r, const struct aftn_service *request, int next_in,
                        int next_out, const char *done)
{
    const char *range = describe_range(r, request);
    struct buf text;
    int error;

    if (!range || !done)
        return X4_ENOMEM;
    buf_init(&text, POSITION_ARENA);
    buf_printf(&text,
               "%s has %s. This skips %s, which the gateway has not received and will not request. "
               "To request a repetition, send the centre this text with x400ctl aftn write: ",
               r->user, done, range);
    aftn_service_write(request, &text);
    error = buf_cstr(&text) ? channel_set_numbers(station_of(r->g)->channel, next_in, next_out,
                                                  buf_cstr(&text), &r->why)
                            : X4_ENOMEM;
    buf_free(&text);
    if (error)
        return error;
    return say_done(
        r, arena_printf(&r->arena, "%s; skipped %s (not received; see the new case)", done, range));
}

int command_set_numbers(struct request *r)
{
    struct channel *channel = station_of(r->g)->channel;
    struct aftn_procedure was = procedure_of(r);
    const bool has_three_digits = was.agreed.digits == 3;
    const bool is_restored = channel_has_stale_number(channel);
    struct aftn_service skipped = {AFTN_NO_SERVICE};
    int next_in, next_out, error;
    const char *done;

    if (!was.agreed.digits)
        return why_set(&r->why, X4_ESTATE, "this channel does not use sequence numbers");
    error = read_number(r, "next-in", has_three_digits, &next_in);
    if (!error)
        error = read_number(r, "next-out", has_three_digits, &next_out);
    if (error)
        return error;
    if (next_in == UNCHANGED && next_out == UNCHANGED)
        return why_set(&r->why, X4_EINVAL, "specify next-in, next-out, or both");
    /* Without tracking, the case may also list numbers that have been received. */
    if (is_restored && next_in != UNCHANGED && catch_up(r) == X4_OK)
        was = procedure_of(r);
    /* A new gateway that takes over a circuit has missed nothing. */
    if (next_in != UNCHANGED && (was.in.last_ms || is_restored))
        skipped = aftn_procedure_skipped(&was, (unsigned)next_in, clock_wall_ms());
    done = describe_numbers(r, &was, next_in, next_out);
    if (skipped.kind != AFTN_NO_SERVICE)
        return skip_numbers(r, &skipped, next_in, next_out, done);
    error = channel_set_numbers(channel, next_in, next_out, NULL, &r->why);
    return error ? error : say_done(r, done);
}

/* Opening the channel also closes any "restored" case, because that case asks the operator to open
 * it. */
static int open_channel(struct request *r)
{
    struct channel *channel = station_of(r->g)->channel;
    const bool is_restored = channel_has_stale_number(channel);
    const struct position_case c = {.kind = "restored"};
    const char *done = "opened the channel";
    struct alike_cases alike = {.count = 0};
    int error = is_restored ? catch_up(r) : X4_OK;

    if (!error && is_restored) {
        const struct aftn_procedure p = procedure_of(r);
        char next[AFTN_ID_TEXT];

        done = arena_printf(&r->arena, "%s, which expects %s next", done,
                            aftn_id_print(aftn_procedure_id_in(&p, p.in.next), next));
    }
    if (!error)
        error = done ? channel_set_closed(channel, false, &r->why) : X4_ENOMEM;
    if (!error)
        error = cases_find_alike(r->g, &c, &alike);
    for (size_t i = 0; !error && i < alike.count; i++)
        error = case_close(r->g, alike.ids[i], r->user, done);
    return error ? error : say_done(r, done);
}

int command_set_closed(struct request *r, bool is_closed)
{
    int error;

    if (!is_closed)
        return open_channel(r);
    error = channel_set_closed(station_of(r->g)->channel, true, &r->why);
    return error ? error : say_done(r, "closed the channel");
}

/* ---- the messages in doubt ------------------------------------------------------------------- */

static int select_for_diversion(struct request *r, int64_t case_id, struct resending *out)
{
    const int listed = in_doubt_count(r->g, case_id);
    struct in_doubt_list list;
    struct amhs_check check;

    if (listed < 0)
        return listed;
    out->serials = arena_array(&r->arena, (size_t)listed + 1, sizeof(*out->serials));
    if (!out->serials)
        return X4_ENOMEM;
    amhs_check_begin(&check, r->g);
    in_doubt_begin(&list, r->g, case_id);
    for (int i = 0; i < listed && in_doubt_next(&list); i++) {
        struct why why;

        if (amhs_check_diversion(&check, &list.entry.message, &why) == X4_OK)
            out->serials[out->count++] = list.entry.kept.serial;
        else if (!*out->obstacle.text)
            out->obstacle = why;
    }
    amhs_check_end(&check);
    return in_doubt_end(&list);
}

int resending_prepare(struct request *r, const struct action *a, int64_t case_id,
                      struct resending *out)
{
    int error;

    *out = (struct resending){.count = 0};
    if (a->effect == REPEATS_IN_DOUBT)
        return channel_check_carrying(station_of(r->g)->channel, &r->why);
    error = select_for_diversion(r, case_id, out);
    if (!error && !out->count)
        return why_set(&r->why, X4_ESTATE, "%s",
                       *out->obstacle.text ? out->obstacle.text : "no message is left in doubt");
    return error;
}

/* A message is skipped if the centre has requested it since the plan was made. */
static int divert(struct channel *channel, const struct resending *plan, const char *action)
{
    int count = 0;

    for (size_t i = 0; i < plan->count; i++) {
        const struct journal_span one = {plan->serials[i] - 1, plan->serials[i]};
        const int result = channel_resend(channel, one, true, action);

        if (result < 0)
            return result;
        count += result;
    }
    return count;
}

int resending_execute(struct request *r, const struct action *a, int64_t case_id,
                      const struct resending *plan, const char **sent)
{
    const struct station *station = station_of(r->g);
    const struct journal_outage outage = journal_head(station->journal).outage;
    const bool is_diversion = a->effect == DIVERTS_IN_DOUBT;
    const bool may_be_lost = !is_diversion && outage.is_overdue && !outage.is_until_midnight;
    const char *action =
        arena_printf(&r->arena, "%s by %s (see case %lld)", a->done, r->user, (long long)case_id);
    int count;

    if (!action)
        return X4_ENOMEM;
    if (is_diversion)
        count = divert(station->channel, plan, action);
    else
        count = channel_resend(station->channel, in_doubt_span(r->g, case_id), false, action);
    if (count < 0)
        return count;
    *sent = arena_printf(&r->arena, "%s %d message%s%s", a->done, count, count == 1 ? "" : "s",
                         may_be_lost ? " (the copies are in doubt too, until the centre reports "
                                       "that messages arrive again)"
                                     : "");
    return *sent ? in_doubt_count(r->g, case_id) : X4_ENOMEM;
}
