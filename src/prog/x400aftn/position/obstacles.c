/* SPDX-License-Identifier: Apache-2.0 */
/* Decides whether an action can work at present. An action that sends a case's message also closes
 * the case, so the copy must not go into a dead line or bounce. The same checks withhold the action
 * from the operator and refuse the command. */
#include "prog/x400aftn/position/request.h"

#include "gateway/core/connection.h"
#include "prog/x400aftn/position/amhs_check.h"
#include "prog/x400aftn/position/in_doubt.h"

enum { TABLES_FOLLOW_MS = 3 * SECOND_MS, LOOK_AGAIN_MS = 50 };

static int check_mapping(const struct gateway *g, const struct aftn_message *m, struct why *why)
{
    struct amhs_check check;
    int error;

    amhs_check_begin(&check, g);
    error = amhs_check_mapping(&check, m, why);
    amhs_check_end(&check);
    return error;
}

/* A row that has just been added to the tables takes a moment to reach the gateway. */
static void await_mapping(const struct gateway *g, const struct aftn_message *m)
{
    const int64_t deadline = clock_ms() + TABLES_FOLLOW_MS;
    struct why why;

    while (check_mapping(g, m, &why) && clock_ms() < deadline) {
        if (!connection_is_quiet(g->stop, clock_ms() + LOOK_AGAIN_MS))
            return;
    }
}

/* A case must stay open until all addressees have its message. Any other message is worth sending
 * if it reaches somebody, and `why` then names a copy that will bounce. */
static int check_relay(struct amhs_check *check, const struct aftn_message *m, bool closes_case,
                       struct why *why)
{
    size_t bounces;

    if (amhs_check_mapping(check, m, why))
        return X4_ESTATE;
    bounces = amhs_check_count_bounces(check, m, why);
    return bounces > 0 && (closes_case || bounces == m->addressee_count) ? X4_ESTATE : X4_OK;
}

static int check_amhs(const struct gateway *g, const struct topic *t, const struct action *a,
                      const struct draft *d, struct why *why)
{
    const bool is_copy = a->effect != SENDS_NEW;
    struct amhs_check check;
    int error;

    amhs_check_begin(&check, g);
    if (is_copy && d->cause->kept.direction == JOURNAL_OUT)
        error = amhs_check_diversion(&check, &d->m, why);
    else
        error = check_relay(&check, &d->m, is_copy && t->c.id, why);
    amhs_check_end(&check);
    return error;
}

/* Other messages for the AFTN may wait in the gateway's queue, because no case depends on them. */
static bool replaces_held_message(const struct gateway *g, const struct topic *t,
                                  const struct action *a)
{
    if (!t->c.id)
        return a->effect != SENDS_NEW && in_doubt_is_listed(g, t->entry.kept.serial);
    if (a->offer == OFFER_ASK_REPETITION)
        return (case_kind_of(&t->c)->offers & OFFER_GIVE_UP) != 0;
    return a->effect != SENDS_NEW;
}

int obstacles_check_draft(struct request *r, const struct topic *t, const struct action *a,
                          const struct draft *d, struct why *why)
{
    if (a->offer == OFFER_ADD_USER)
        await_mapping(r->g, &d->m);
    if (d->into_amhs)
        return check_amhs(r->g, t, a, d, why);
    if (replaces_held_message(r->g, t, a))
        return channel_check_carrying(station_of(r->g)->channel, why);
    return X4_OK;
}

/* Succeeds if at least one message can be diverted. Otherwise it gives the reason for the first. */
static int check_any_diversion(const struct gateway *g, int64_t case_id, struct why *why)
{
    struct in_doubt_list list;
    struct amhs_check check;
    struct why later;
    int error = why_set(why, X4_ESTATE, "no message is left in doubt");

    amhs_check_begin(&check, g);
    in_doubt_begin(&list, g, case_id);
    for (struct why *next = why; error && in_doubt_next(&list); next = &later)
        error = amhs_check_diversion(&check, &list.entry.message, next);
    (void)in_doubt_end(&list);
    amhs_check_end(&check);
    return error;
}

/* An operator can send a corrected copy into either network. */
static int check_correction(struct request *r, const struct topic *t, const struct action *a,
                            const struct draft *d, struct why *why)
{
    struct why line, alternate;

    if (d->into_amhs || obstacles_check_draft(r, t, a, d, &line) == X4_OK)
        return X4_OK;
    if (check_amhs(r->g, t, a, d, &alternate) == X4_OK)
        return X4_OK;
    return why_set(why, X4_ESTATE, "%s, and %s", line.text, alternate.text);
}

int obstacles_check_offer(struct request *r, const struct topic *t, const struct action *a,
                          const struct draft *d, struct why *why)
{
    /* These actions let the operator supply the address that is missing. */
    const bool takes_address = a->offer == OFFER_ADD_USER || !d->m.addressee_count ||
                               (d->into_amhs && (a->effect == SENDS_NEW || !t->c.id));

    if (a->effect == REPEATS_IN_DOUBT)
        return channel_check_carrying(station_of(r->g)->channel, why);
    if (a->effect == DIVERTS_IN_DOUBT)
        return check_any_diversion(r->g, t->c.id, why);
    if (takes_address)
        return X4_OK;
    if (a->effect == SENDS_CORRECTED)
        return check_correction(r, t, a, d, why);
    return obstacles_check_draft(r, t, a, d, why);
}
