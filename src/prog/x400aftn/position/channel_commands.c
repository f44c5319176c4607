/* SPDX-License-Identifier: Apache-2.0 */
/* Executes the commands that open or close the channel, set its sequence numbers, or resend the
 * messages that it may have lost. */
#include "prog/x400aftn/position/request.h"

#include "prog/x400aftn/position/in_doubt.h"

enum { UNCHANGED = -1 }; /* for channel_set_numbers() */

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

int command_set_numbers(struct request *r)
{
    const struct aftn_procedure was = journal_head(station_of(r->g)->journal).procedure;
    const bool has_three_digits = was.agreed.digits == 3;
    int next_in, next_out, error;

    if (!was.agreed.digits)
        return why_set(&r->why, X4_ESTATE, "this channel does not use sequence numbers");
    error = read_number(r, "next-in", has_three_digits, &next_in);
    if (!error)
        error = read_number(r, "next-out", has_three_digits, &next_out);
    if (error)
        return error;
    if (next_in == UNCHANGED && next_out == UNCHANGED)
        return why_set(&r->why, X4_EINVAL, "specify next-in, next-out, or both");
    error = channel_set_numbers(station_of(r->g)->channel, next_in, next_out, &r->why);
    if (error)
        return error;
    return say_done(r, describe_numbers(r, &was, next_in, next_out));
}

/* Opening the channel also closes any "restored" case, because that case asks the operator to open
 * it. */
int command_set_closed(struct request *r, bool is_closed)
{
    struct position_case c = {.kind = "restored"};
    struct alike_cases alike = {.count = 0};
    int error = channel_set_closed(station_of(r->g)->channel, is_closed, &r->why);

    if (!error && !is_closed)
        error = cases_find_alike(r->g, &c, &alike);
    for (size_t i = 0; !error && i < alike.count; i++)
        error = case_close(r->g, alike.ids[i], r->user, "opened the channel");
    if (error)
        return error;
    return say_done(r, is_closed ? "closed the channel" : "opened the channel");
}

int command_resend_in_doubt(struct request *r, const struct action *a, int64_t case_id,
                            const char **sent)
{
    const char *action =
        arena_printf(&r->arena, "%s by %s (see case %lld)", a->done, r->user, (long long)case_id);
    int count;

    if (!action)
        return X4_ENOMEM;
    count = channel_resend(station_of(r->g)->channel, in_doubt_span(r->g, case_id),
                           a->effect == DIVERTS_IN_DOUBT, action);
    if (count < 0)
        return count;
    *sent = arena_printf(&r->arena, "%s %d message%s", a->done, count, count == 1 ? "" : "s");
    return *sent ? X4_OK : X4_ENOMEM;
}
