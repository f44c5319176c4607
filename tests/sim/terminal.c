/* SPDX-License-Identifier: Apache-2.0 */
/* What terminals do (terminal.h): they bind, look for mail, and come back after each failure. */
#include "base/error.h"
#include "deputies.h"
#include "world.h"

#include <stdio.h>
#include <stdlib.h>

#define PASSWORD "sesame"
#define ADMITTED "access: both, password-hash: '$1$sim$7WXV5ZJw0RvKhX5Tf5v6h0', "

enum {
    STREAM = 413, /* of random numbers */
    SECOND = 1000,
    PATIENCE_MS = 120 * SECOND,
    /* Polls get rarer while nothing comes, for a world may last days. But a cluster costs more for
     * each second that it waits than a poll does. */
    POLL_MS = 2 * SECOND,
    RAREST_POLL_MS = 600 * SECOND,
    RAREST_POLL_WITH_CLUSTER_MS = 8 * SECOND,
};

/* ---- in the plan ----------------------------------------------------------------------------- */

static bool is_terminal(const struct sim_entry *e)
{
    return !e->off && strcmp(e->kind->name, "terminal") == 0;
}

/* With user -1 any will do. */
static bool has_terminal(const struct sim_plan *plan, int node, int user)
{
    for (const struct sim_entry *e = plan->entry; e < plan->entry + plan->count; e++) {
        if (is_terminal(e) && sim_get(e, "node") == node &&
            (user < 0 || sim_get(e, "user") == user))
            return true;
    }
    return false;
}

bool sim_has_terminals(const struct sim_plan *plan, int node)
{
    return has_terminal(plan, node, -1);
}

const char *sim_terminal_access(const struct sim_plan *plan, int node, int user)
{
    return has_terminal(plan, node, user) ? ADMITTED : "";
}

/* ---- retrieving ------------------------------------------------------------------------------ */

static void wake(struct sim_terminal *t)
{
    t->io->ops->timer_set(t->timer, 0);
}

static void pause_after_failure(struct sim_terminal *t)
{
    t->resumes_at = sim_now(t->world) + sim_rng_between(&t->world->terminals.rng, 1, 8 * SECOND);
}

static void retrieve(struct sim_terminal *t)
{
    static const enum ms_attribute_id wanted = MS_ATTR_RETRIEVAL_STATUS;
    const struct agent_selection all = {.from = t->last_kept ? t->last_kept + 1 : 0};
    const struct agent_selection some = {.from = all.from, .limit = SIM_LISTED_MAX};
    int error = X4_OK;

    t->asked_in = t->world->result->steps;
    if (t->retrieving == SIM_WAITING)
        t->looks_at = INT64_MAX;
    switch (t->retrieving) {
    case SIM_REGISTERING: error = agent_register_alert(t->agent, 1, true); break;
    case SIM_WAITING: error = agent_summarize(t->agent, &all); break;
    case SIM_LISTING: error = agent_list(t->agent, &some, &wanted, 1); break;
    case SIM_FETCHING: error = agent_fetch(t->agent, t->listed[0], NULL); break;
    case SIM_FETCHING_CHILD: error = agent_fetch(t->agent, t->child, NULL); break;
    case SIM_DELETING: error = agent_delete(t->agent, t->listed[0]); break;
    }
    if (error && error != X4_ESTATE) /* That is the answer of an association that is ending. */
        abort();
}

static void look_again(struct sim_terminal *t)
{
    t->retrieving = SIM_WAITING;
    t->looks_at = t->habit == SIM_TAKES_DELIVERIES ? INT64_MAX : 0;
    t->poll_ms = POLL_MS;
}

static void take_summary(struct sim_terminal *t, const struct ms_summarize_result *summary)
{
    const int64_t rarest = t->world->cluster.members ? RAREST_POLL_WITH_CLUSTER_MS : RAREST_POLL_MS;

    if (summary->count) {
        t->retrieving = SIM_LISTING;
    } else if (t->habit != SIM_AWAITS_ALERTS) {
        t->looks_at = sim_now(t->world) + t->poll_ms;
        t->poll_ms = t->poll_ms < rarest / 2 ? 2 * t->poll_ms : rarest;
    }
}

static void take_list(struct sim_terminal *t, const struct ms_list_result *list)
{
    const struct ms_entry_information *entries = list->entries.items;

    t->listed_count = 0;
    for (size_t i = 0; i < list->entries.count; i++) {
        if (i == SIM_LISTED_MAX ||
            entries[i].number <= (i ? entries[i - 1].number : t->last_kept)) {
            sim_violated(t->world, "well-served", 0, "%s has got a list that it has not asked for",
                         t->label);
            break;
        }
        t->listed[t->listed_count++] = entries[i].number;
        sim_terminal_saw(t, entries[i].number);
    }
    t->retrieving = SIM_FETCHING;
    if (!t->listed_count) {
        look_again(t);
        pause_after_failure(t);
    }
}

static void next_entry(struct sim_terminal *t)
{
    if (t->habit == SIM_KEEPS)
        t->last_kept = t->listed[0];
    memmove(t->listed, t->listed + 1, --t->listed_count * sizeof(*t->listed));
    t->retrieving = SIM_FETCHING;
    if (!t->listed_count)
        look_again(t);
}

static void take_fetched(struct sim_terminal *t, const struct agent_answer *answer)
{
    const struct ms_fetch_result *result = answer->result;

    if (t->retrieving == SIM_FETCHING_CHILD)
        sim_terminal_got_child(t, t->listed[0]);
    else if (answer->object)
        sim_terminal_got(t, answer->object, t->listed[0]);
    else
        sim_violated(t->world, "well-served", 0, "%s has fetched no envelope", t->label);
    if (result->entry &&
        agent_attribute(result->entry, MS_ATTR_CHILD_SEQUENCE_NUMBERS, &t->arena, &t->child))
        t->retrieving = SIM_FETCHING_CHILD;
    else if (t->habit == SIM_KEEPS)
        next_entry(t);
    else
        t->retrieving = SIM_DELETING;
}

/* Another terminal may have taken the entry. If none has, the ledger will miss it. */
static void retrieval_failed(struct sim_terminal *t, const struct agent_answer *answer)
{
    if (!answer->is_temporary && answer->error_code != MS_SEQUENCE_NUMBER_ERROR)
        sim_violated(t->world, "well-served", 0, "%s: %s", t->label, answer->failure);
    if (t->retrieving != SIM_REGISTERING)
        look_again(t);
}

static void retrieved(struct sim_terminal *t, const struct agent_answer *answer)
{
    switch (t->retrieving) {
    case SIM_REGISTERING: look_again(t); break;
    case SIM_WAITING: take_summary(t, answer->result); break;
    case SIM_LISTING: take_list(t, answer->result); break;
    case SIM_FETCHING:
    case SIM_FETCHING_CHILD: take_fetched(t, answer); break;
    case SIM_DELETING:
        sim_terminal_deleted(t, t->listed[0]);
        next_entry(t);
        break;
    }
}

/* ---- the association ------------------------------------------------------------------------- */

static void bound(void *ctx)
{
    struct sim_terminal *t = ctx;

    t->world->terminals.binds++;
    t->is_idle = true;
    look_again(t);
    if (t->habit == SIM_AWAITS_ALERTS)
        t->retrieving = SIM_REGISTERING;
    wake(t);
}

static void answered(void *ctx, const struct agent_answer *answer)
{
    struct sim_terminal *t = ctx;

    if (answer->failure) {
        sim_say(t->world, NULL, "%s: %s fails: %s", t->label, answer->operation->name,
                answer->failure);
        pause_after_failure(t);
    }
    if (t->is_submitting)
        sim_terminal_submitted(t, answer);
    else if (answer->failure)
        retrieval_failed(t, answer);
    else
        retrieved(t, answer);
    buf_reset(&t->content);
    t->is_submitting = false;
    t->is_idle = true;
    wake(t);
}

static void content(void *ctx, struct slice octets)
{
    buf_slice(&((struct sim_terminal *)ctx)->content, octets);
}

static bool delivered(void *ctx, const struct agent_object *object)
{
    struct sim_terminal *t = ctx;

    sim_terminal_got(t, object, 0);
    buf_reset(&t->content);
    return true;
}

static void alerted(void *ctx)
{
    struct sim_terminal *t = ctx;

    if (t->habit == SIM_AWAITS_ALERTS)
        t->looks_at = 0;
    wake(t);
}

static void ended(void *ctx, enum agent_end end, const char *text)
{
    struct sim_terminal *t = ctx;

    sim_say(t->world, NULL, "%s is not bound: %s", t->label, text ? text : "released");
    if (end == AGENT_DENIED)
        sim_violated(t->world, "well-served", 0, "%s is refused for good", t->label);
    if (end != AGENT_RELEASED)
        sim_terminal_cut_off(t);
    t->is_in_doubt |= t->is_submitting && agent_is_in_doubt(t->agent);
    pause_after_failure(t);
    if (t->is_leaving)
        t->resumes_at = sim_now(t->world) + t->away_ms;
    t->is_idle = t->is_submitting = t->is_leaving = false;
    buf_reset(&t->content);
    agent_free(&t->agent);
    wake(t);
}

static void call(struct sim_terminal *t)
{
    static const struct agent_user user = {.bound = bound,
                                           .answered = answered,
                                           .content = content,
                                           .delivered = delivered,
                                           .alerted = alerted,
                                           .ended = ended};
    char host[IO_ADDR_TEXT];

    t->last_taken = 0;
    sim_cluster_any_host(t->world, t->node, host);
    if (io_addr_parse(host, SIM_USERS_PORT, &t->params.connect.remote) ||
        agent_open(t->io, &t->params, &user, t, &t->agent))
        abort();
}

static void act(void *ctx)
{
    struct sim_terminal *t = ctx;
    const int64_t now = sim_now(t->world);

    if (t->agent && (!t->is_idle || t->is_leaving))
        return;
    if (now < t->resumes_at) {
        t->io->ops->timer_set(t->timer, t->resumes_at - now);
    } else if (!t->agent) {
        call(t);
    } else if (sim_terminal_submit(t)) {
        t->is_idle = false;
    } else if (t->retrieving != SIM_WAITING || t->looks_at <= now) {
        t->is_idle = false;
        retrieve(t);
    } else if (t->looks_at != INT64_MAX) {
        t->io->ops->timer_set(t->timer, t->looks_at - now);
    }
}

/* ---- in the world ---------------------------------------------------------------------------- */

static void start(struct sim_world *w, const struct sim_entry *e)
{
    const unsigned index = w->terminals.count++;
    struct sim_terminal *t = &w->terminals.terminal[index];
    char text[SIM_ADDRESS];

    *t = (struct sim_terminal){w, (int)sim_get(e, "node"), (int)sim_get(e, "user"),
                               (enum sim_habit)((uint64_t)sim_get(e, "how") % SIM_HABITS)};
    snprintf(t->label, sizeof(t->label), "terminal %u of %d", index % SIM_TERMINALS,
             t->node * 100 + t->user);
    snprintf(text, sizeof(text), "10.0.3.%u", index + 1);
    t->io = sim_host(w->net, text);
    t->timer = t->io->ops->timer_new(t->io, act, t);
    arena_init(&t->arena, SIM_TERMINAL_OCTETS);
    buf_init(&t->content, SIM_TERMINAL_OCTETS);
    buf_init(&t->envelope, SIM_TERMINAL_OCTETS);
    sim_site_address(w->plan, t->node * 100 + t->user, text);
    if (or_name_parse(arena_dup(&t->arena, slice_str(text)), &t->arena, &t->name, NULL))
        abort();
    t->params =
        (struct agent_params){.protocol = t->habit == SIM_TAKES_DELIVERIES ? AGENT_P3 : AGENT_P7,
                              .connect.timeout_ms = 20 * SECOND,
                              .user = &t->name,
                              .password = SLICE_LIT(PASSWORD),
                              .timeout_ms = PATIENCE_MS};
    wake(t);
}

/* Shrinking a plan may take a terminal's mailbox away. */
static bool has_mailbox(const struct sim_world *w, const struct sim_entry *e)
{
    const int64_t node = sim_get(e, "node"), user = sim_get(e, "user");

    return node >= 1 && node <= w->nodes &&
           (user < SIM_USERS || sim_deputy_of(w->plan, (int)(node * 100 + user)));
}

void sim_terminals_start(struct sim_world *w)
{
    w->terminals.rng = sim_rng_make(w->plan->seed, STREAM);
    for (const struct sim_entry *e = w->plan->entry; e < w->plan->entry + w->plan->count; e++) {
        if (is_terminal(e) && has_mailbox(w, e) && w->terminals.count < SIM_TERMINALS)
            start(w, e);
    }
}

void sim_terminals_stop(struct sim_world *w)
{
    for (unsigned i = 0; i < w->terminals.count; i++) {
        struct sim_terminal *t = &w->terminals.terminal[i];

        agent_free(&t->agent);
        t->io->ops->timer_free(&t->timer);
        arena_free(&t->arena);
        buf_free(&t->content);
        buf_free(&t->envelope);
    }
}

void sim_terminal_rebind(struct sim_world *w, const struct sim_entry *e)
{
    struct sim_terminals *all = &w->terminals;
    struct sim_terminal *t =
        &all->terminal[all->count ? (uint64_t)sim_get(e, "nth") % all->count : 0];

    if (!t->agent || t->is_leaving)
        return;
    t->is_leaving = true;
    t->away_ms = sim_get(e, "ms");
    if (sim_get(e, "abort"))
        agent_abort(t->agent, "it is switched off");
    else
        agent_release(t->agent);
}

/* A text is composed by the API. Other letters go to any terminal of their originator. */
bool sim_terminals_send(struct sim_world *w, const struct sim_entry *e)
{
    struct sim_terminals *all = &w->terminals;

    for (size_t i = 0; i < all->count && !sim_get(e, "text"); i++) {
        struct sim_terminal *t = &all->terminal[(w->ledger.count + i) % all->count];

        if (t->node == sim_get(e, "node") && t->user == sim_get(e, "from")) {
            sim_ledger_letter(&w->ledger, e)->terminal = t;
            wake(t);
            return true;
        }
    }
    return false;
}

bool sim_terminals_are_idle(const struct sim_world *w)
{
    for (unsigned i = 0; i < w->terminals.count; i++) {
        const struct sim_terminal *t = &w->terminals.terminal[i];

        if (!t->is_idle || t->is_leaving || t->retrieving != SIM_WAITING ||
            sim_terminal_next_letter(t))
            return false;
    }
    return true;
}
