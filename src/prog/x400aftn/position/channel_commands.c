/* SPDX-License-Identifier: Apache-2.0 */
/* Executes the commands that open or close the channel, set its sequence numbers, or resend the
 * messages that it may have lost. */
#include "prog/x400aftn/position/request.h"

#include "prog/x400aftn/position/amhs_check.h"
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
