/* SPDX-License-Identifier: Apache-2.0 */
#include "world.h"

#include "base/error.h"
#include "cause.h"
#include "chance.h"
#include "in_doubt.h"
#include "memory.h"
#include "mta/core/clock.h"
#include "mta/core/state.h"
#include "operate.h"
#include "withheld_trace.h"

#include "store/fetch.h"
#include "zone.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
    SECOND = 1000,
    HOUR = 3600 * SECOND,
    TRACE_MAX = 256 * 1024 * 1024,
    STEPS_AT_ONCE = 2 * 1000 * 1000,
    PUT_AWAY_MS = 300 * SECOND,
    IDLE_MS = 1200 * SECOND,
    HAND_OVER_MS = 1200 * SECOND, /* twice the rarest poll of a terminal */
    PARTIAL = 500 * 1000,         /* of a million checkpoints meet a reader */
};
#define DRAIN_MS (INT64_C(12) * HOUR)

int64_t sim_now(const struct sim_world *w)
{
    return sim_time(w->net);
}

/* ---- what is said ---------------------------------------------------------------------------- */

static void put_line(struct sim_world *w, const struct sim_node *node, const char *text)
{
    struct buf *t = &w->result->trace;
    const size_t from = t->len;

    buf_printf(t, "%9" PRId64 ".%03d %-4s %s\n", sim_now(w) / SECOND, (int)(sim_now(w) % SECOND),
               node ? node->label : "*", text);
    for (size_t i = from; i < t->len; i++)
        w->result->digest = (w->result->digest ^ t->p[i]) * 0x100000001b3u; /* FNV-1a */
    if (w->out)
        fwrite(t->p + from, 1, t->len - from, w->out);
}

void sim_say(struct sim_world *w, const struct sim_node *node, const char *format, ...)
{
    char text[1024];
    va_list args;

    va_start(args, format);
    vsnprintf(text, sizeof(text), format, args);
    va_end(args);
    put_line(w, node, text);
}

static void fail(struct sim_result *r, const char *invariant, unsigned serial, const char *text)
{
    if (r->failed)
        return;
    r->failed = true;
    r->serial = serial;
    snprintf(r->invariant, sizeof(r->invariant), "%s", invariant);
    snprintf(r->text, sizeof(r->text), "%s", text);
}

void sim_violated(struct sim_world *w, const char *invariant, unsigned serial, const char *format,
                  ...)
{
    char text[512];
    va_list args;

    va_start(args, format);
    vsnprintf(text, sizeof(text), format, args);
    va_end(args);
    sim_say(w, NULL, "VIOLATED %s, letter %u: %s", invariant, serial, text);
    fail(w->result, invariant, serial, text);
}

/* ---- what the MTAs say ----------------------------------------------------------------------- */

/* A read that has failed in a fetch is told when that completes. */
static int64_t told_since(const struct sim_world *w, const struct sim_node *n)
{
    const struct sim_place *p = &w->place[n->index];

    return p->completed_at == sim_now(w) ? p->completed_since : sim_now(w);
}

static void watch_event(struct sim_node *n, const struct event_record *r)
{
    struct sim_world *w = n->world;

    sim_journal_event(n, r);
    switch (r->entry->number) {
    case EVENT_MESSAGE_SENT:
        w->result->transfers++;
        sim_ledger_passages(&w->ledger, sim_event_text(r, "mts-id"))->times++;
        break;
    case EVENT_ASSOCIATION_OPENED: sim_pki_watch(n, sim_event_number(r, "association")); break;
    case EVENT_TLS_FILE_READ:
    case EVENT_TLS_FILE_DOUBTFUL:
        w->tls_files_read++;
        if (slice_eq(sim_event_text(r, "attribute"), SLICE_LIT("certificate")))
            sim_pki_taken_into_use(n);
        break;
    case EVENT_CONTENT_DAMAGED: sim_damage_told(n); break;
    case EVENT_INTERNAL_ERROR:
        if (!slice_find(sim_event_text(r, "detail"), slice_str(x4_strerror(X4_EIO))) ||
            !sim_excuse_disk(n, told_since(w, n)))
            sim_violated(w, "no-internal-error", 0, "%s", r->text);
        break;
    default: break;
    }
}

static void on_event(void *ctx, const struct event_record *r)
{
    struct sim_node *n = ctx;
    struct sim_world *w = n->world;
    char text[1024];
    size_t len = 0;

    if (n->dying)
        return;
    for (const char *at = r->text; *at && len < sizeof(text) - 1;) {
        if (strncmp(at, SIM_CONNECTIONS, sizeof(SIM_CONNECTIONS) - 1) == 0)
            at += sizeof(SIM_CONNECTIONS) - 1;
        text[len++] = *at ? *at++ : ' ';
    }
    text[len] = '\0';
    sim_say(w, n, "%d %s", r->entry->number, text);
    watch_event(n, r);
    sim_trip_event(n, r);
}

/* ---- nodes ----------------------------------------------------------------------------------- */

struct sim_node *sim_named(struct sim_world *w, const struct sim_entry *e, const char *name)
{
    const int64_t i = sim_get(e, name);

    if (i < 1 || i > w->nodes)
        return NULL;
    return w->node[i].member ? w->cluster.member[e->member % w->cluster.members].node : &w->node[i];
}

struct sim_node *sim_running(struct sim_world *w, const struct sim_entry *e, const char *name)
{
    struct sim_node *n = sim_named(w, e, name);

    return n && sim_is_awake(n) ? n : NULL;
}

void sim_world_start(struct sim_world *w, unsigned i)
{
    struct sim_place *p = &w->place[i];
    int error = sim_node_start(&w->node[i]);

    p->turn = SIM_TURN_NONE;
    p->restore_at = w->healed ? sim_now(w) : -1;
    sim_watch_reset(&p->watch);
    p->start_at = error ? sim_now(w) + SIM_RESTART_MS : -1;
    sim_say(w, &w->node[i], error ? "cannot start: %s" : "started%.0s", x4_strerror(error));
}

void sim_world_crash(struct sim_world *w, int node, bool power, int64_t down_ms)
{
    struct sim_node *n = &w->node[node];
    struct sim_place *p = &w->place[node];

    if (n->running) {
        sim_log_commits_in_doubt(n->mta);
        sim_say(w, n, power ? "power fails" : "killed");
        w->result->crashes += !w->healed;
        n->dying = true;
        sim_journal_interruption(n);
        sim_ledger_dying(w, n);
        sim_node_crash(n, power);
    }
    p->start_at = sim_now(w) + (down_ms > 0 ? down_ms : SIM_RESTART_MS);
}

static bool has_work(const struct sim_node *n)
{
    return (n->member ? sim_member_has_work(n->member) : store_pending(n->store) > 0) ||
           store_fetches_pending(n->store) > 0;
}

static void write_store(struct sim_node *n)
{
    if (n->member)
        sim_member_write(n->member);
    else
        store_write(n->store);
}

/* A store has its turn when something waits for it: first the commits, later the completions; in
 * between the rest of the world goes on. */
static bool step_store(struct sim_world *w, unsigned i)
{
    struct sim_node *n = &w->node[i];
    struct sim_place *p = &w->place[i];
    const int64_t most = w->commit_ms;

    if (!sim_is_awake(n))
        return false;
    if (p->turn == SIM_TURN_NONE && has_work(n)) {
        p->turn = SIM_TURN_WRITE;
        p->turn_at = sim_now(w) + sim_rng_between(&w->rng, 0, most);
    }
    if (p->turn == SIM_TURN_NONE || sim_now(w) < p->turn_at)
        return false;
    if (p->turn == SIM_TURN_COMPLETE) {
        p->turn = SIM_TURN_NONE;
        if (n->member)
            n->member->woken = false;
        p->completed_at = sim_now(w);
        p->completed_since = p->worked_at;
        store_complete(n->store);
        return true;
    }
    p->worked_at = sim_now(w);
    write_store(n);
    if (sim_process_is_dead(n->process)) {
        sim_world_crash(w, (int)i, true, p->down_ms);
        return true;
    }
    p->turn = SIM_TURN_COMPLETE;
    p->turn_at =
        sim_now(w) + sim_process_take_delay(n->process) + sim_rng_between(&w->rng, 0, most);
    return true;
}

/* What waits for the store but has no octets, and its upkeep. */
static bool step_idle_store(struct sim_world *w, unsigned i)
{
    struct sim_node *n = &w->node[i];
    bool did;

    if (!sim_is_awake(n) || w->place[i].turn != SIM_TURN_NONE)
        return false;
    write_store(n);
    did = store_complete(n->store) > 0;
    if (sim_process_is_dead(n->process))
        sim_world_crash(w, (int)i, true, w->place[i].down_ms);
    return did;
}

static bool step_node(struct sim_world *w, unsigned i)
{
    if (w->place[i].start_at >= 0 && w->place[i].start_at <= sim_now(w)) {
        sim_world_start(w, i);
        return true;
    }
    /* Mail rules go on holding mail after the faults have ended, and a restore releases it. */
    if (w->healed && w->place[i].restore_at < 0 && sim_is_awake(&w->node[i]) &&
        w->node[i].mta->deferred->held_count)
        w->place[i].restore_at = sim_now(w) + SECOND;
    if (sim_is_awake(&w->node[i]) && w->place[i].restore_at >= 0 &&
        w->place[i].restore_at <= sim_now(w)) {
        const bool done = sim_operate_restore(&w->node[i]);

        w->place[i].restore_at = done ? -1 : sim_now(w) + SECOND;
        return true;
    }
    return step_store(w, i);
}

/* ---- time ------------------------------------------------------------------------------------ */

static bool step_plan(struct sim_world *w)
{
    const struct sim_entry *e;
    struct buf text;

    if (w->next == w->plan->count || w->plan->entry[w->next].at > sim_now(w))
        return false;
    e = &w->plan->entry[w->next++];
    if (e->off || !e->kind->act)
        return true;
    buf_init(&text, sizeof(struct sim_entry) * 8);
    sim_entry_print(e, &text);
    sim_say(w, NULL, "%.*s", (int)text.len - 1, (const char *)text.p);
    buf_free(&text);
    e->kind->act(w, e);
    return true;
}

static bool step(struct sim_world *w)
{
    bool did = sim_cluster_step(w) || sim_trip_step(w) || step_plan(w);

    for (unsigned i = 1; i <= w->processes && !did; i++)
        did = step_node(w, i);
    if (!did)
        did = sim_robots_step(w);
    if (!did)
        did = sim_step(w->net);
    for (unsigned i = 1; i <= w->processes && !did; i++)
        did = step_idle_store(w, i);
    for (unsigned i = 1; i <= w->processes; i++) {
        sim_watch_disk(&w->node[i]);
        if (w->node[i].running)
            sim_watch_node(w, &w->node[i], &w->place[i].watch);
    }
    sim_damage_watch(w);
    sim_collect_watch(w);
    sim_cluster_watch(w);
    w->result->steps += did;
    return did;
}

static int64_t next_time(const struct sim_world *w)
{
    int64_t next = sim_next(w->net);

    if (sim_cluster_next(w) < next)
        next = sim_cluster_next(w);
    if (sim_robots_next(w) < next)
        next = sim_robots_next(w);
    if (w->next < w->plan->count && w->plan->entry[w->next].at < next)
        next = w->plan->entry[w->next].at;
    for (unsigned i = 1; i <= w->processes; i++) {
        const struct sim_place *p = &w->place[i];

        if (p->start_at >= 0 && p->start_at < next)
            next = p->start_at;
        if (sim_is_awake(&w->node[i]) && p->restore_at >= 0 && p->restore_at < next)
            next = p->restore_at;
        if (sim_is_awake(&w->node[i]) && p->turn != SIM_TURN_NONE && p->turn_at < next)
            next = p->turn_at;
    }
    return next;
}

/* All that is due now. */
static void settle(struct sim_world *w)
{
    unsigned steps = 0;

    while (step(w)) {
        if (++steps < STEPS_AT_ONCE)
            continue;
        sim_violated(w, "time-goes-on", 0, "%u steps at one moment", steps);
        return;
    }
}

/* Until then, or until over() says so at some moment before. */
static bool run_until(struct sim_world *w, int64_t until, bool (*over)(const struct sim_world *))
{
    settle(w);
    while (sim_now(w) < until && !w->result->failed) {
        int64_t next = next_time(w);

        if (over && over(w))
            return true;
        sim_set_time(w->net, next < until ? next : until);
        settle(w);
    }
    return over && over(w);
}

void sim_world_wait(struct sim_world *w, int64_t ms)
{
    run_until(w, sim_now(w) + ms, NULL);
}

/* ---- the whole ------------------------------------------------------------------------------- */

static void make_nodes(struct sim_world *w)
{
    const struct sim_entry *world = sim_site_world(w->plan);
    const struct sim_weather weather = {.seed = w->plan->seed,
                                        .delay_ms = (unsigned)sim_get(world, "delay"),
                                        .pieces = sim_get(world, "pieces") != 0};

    sim_weather(w->net, &weather);
    for (unsigned i = 1; i <= w->processes; i++) {
        struct sim_node *n = &w->node[i];
        const unsigned member = i <= w->nodes ? 0 : i - w->nodes;
        char address[IO_ADDR_TEXT];

        n->world = w;
        n->index = i;
        n->number = i <= w->nodes ? (int)i : w->cluster.number;
        n->on_event = on_event;
        snprintf(n->name, sizeof(n->name), "N%u", (uint8_t)n->number);
        snprintf(n->label, sizeof(n->label), "N%u%.*s", (uint8_t)n->number, n->member != NULL,
                 &"abcd"[member]);
        sim_site_host(n->number, member, address);
        n->host[0] = sim_host(w->net, address);
        snprintf(address, sizeof(address), "10.0.1.%u", i);
        n->host[1] = sim_host(w->net, address);
        sim_pki_install(n, SIM_GOOD);
        n->disk = sim_disk_new(w->plan->seed + i);
        sim_disk_set_readers(n->disk, PARTIAL);
        n->site = member ? NULL : sim_site_text(w->plan, (int)i);
        w->place[i].start_at = 0;
        w->place[i].restore_at = -1;
    }
}

static void end(struct sim_world *w)
{
    for (unsigned i = 1; i <= w->processes; i++) {
        struct sim_node *n = &w->node[i];

        if (n->running) {
            sim_log_commits_in_doubt(n->mta);
            n->dying = true;
            sim_ledger_dying(w, n);
            sim_node_crash(n, false);
        }
    }
    w->result->end_ms = sim_now(w);
    w->result->letters = w->ledger.count;
    w->result->octets = sim_octets(w->net);
    sim_robots_free(w);
    sim_cluster_free(w);
    if (sim_handles(w->net))
        sim_violated(w, "memory", 0, "%u timers, listeners and connections are left over",
                     sim_handles(w->net));
    sim_net_free(&w->net);
    for (unsigned i = 1; i <= w->processes; i++) {
        sim_disk_free(&w->node[i].disk);
        free(w->node[i].site);
    }
    sim_ledger_free(&w->ledger);
    sim_journal_free(&w->journal);
}

/* The nodes, as a mask, whose hourly clean-up will delete what is too old. */
static unsigned nodes_that_delete(struct sim_world *w)
{
    unsigned nodes = 0;

    for (unsigned i = 1; i <= w->nodes; i++) {
        const struct sim_node *n = &w->node[i];

        if (n->running && !sim_collect_concerns(w, n) &&
            n->mta->clean_up_at <= mta_now(n->mta) + IDLE_MS + PUT_AWAY_MS)
            nodes |= 1u << i;
    }
    return nodes;
}

/* An idle MTA still saves the time now and then, which would hide any other growth of its disk. */
static void postpone_saving_the_time(struct sim_world *w)
{
    for (unsigned i = 1; i <= w->nodes; i++) {
        if (w->node[i].running)
            w->node[i].mta->clock->guard.save_at += IDLE_MS + 2 * PUT_AWAY_MS;
    }
}

/* All blocks but those of the disks that have a reason to be written. */
static int64_t blocks_in_use(struct sim_world *w, unsigned deleting)
{
    int64_t blocks = sim_memory_now().blocks - sim_collect_disk_memory(w);

    for (unsigned i = 1; i <= w->nodes; i++)
        blocks -= deleting >> i & 1 ? sim_disk_memory(w->node[i].disk) : 0;
    return blocks;
}

/* Nothing is to be done any more: what has been used for it is put away in some minutes, and in a
 * while with nothing but the ticking of timers nothing gathers. */
static void idle(struct sim_world *w)
{
    int64_t before, after, allowed;
    unsigned deleting;

    /* The MTA keeps its answer to a poll, so each terminal must have polled once more. */
    run_until(w, sim_now(w) + (w->terminals.count ? HAND_OVER_MS : PUT_AWAY_MS), NULL);
    run_until(w, sim_now(w) + PUT_AWAY_MS, sim_is_quiet);
    sim_check_idle(w);
    postpone_saving_the_time(w);
    deleting = nodes_that_delete(w);
    before = blocks_in_use(w, deleting);
    run_until(w, sim_now(w) + IDLE_MS, NULL);
    run_until(w, sim_now(w) + PUT_AWAY_MS, sim_is_quiet);
    after = blocks_in_use(w, deleting);
    /* The first content that a store frees begins its list of free places. And each end of a
     * terminal's connection gets a buffer when a TPKT first comes in pieces, which may be a poll.
     */
    allowed = __builtin_popcount(deleting);
    if (sim_get(sim_site_world(w->plan), "pieces"))
        allowed += 2 * (int64_t)w->terminals.count;
    if (after > before + allowed)
        sim_violated(w, "memory", 0, "%" PRId64 " blocks more after nothing but time has gone by",
                     after - before);
}

/* So soon after the last mail, a single MTA beside the cluster may still write to its disk, and
 * grow its log for that. idle() waits long enough to judge disks. */
static int64_t blocks_without_disks(const struct sim_world *w)
{
    int64_t blocks = sim_memory_now().blocks;

    for (unsigned i = 1; i <= w->nodes; i++)
        blocks -= sim_disk_memory(w->node[i].disk);
    return blocks;
}

/* A cluster is never still, so time is dear there. A block for each look would show, but not those
 * of looks and beats that are under way. */
static void idle_with_cluster(struct sim_world *w)
{
    enum { WHILE_MS = 15 * SECOND, UNDER_WAY = WHILE_MS / STORE_POLL_MS };
    unsigned late_work;
    int64_t blocks = 0;

    run_until(w, sim_now(w) + 2 * PUT_AWAY_MS, sim_is_put_away);
    sim_check_idle(w);
    /* A certificate that was mended at the end of the faults is read some seconds later. That is
     * work, so the measurement is repeated, once. So it is for each terminal, which may notice only
     * now that its node has lost its power. */
    for (unsigned tries = 0; tries < 2 + w->terminals.count; tries++) {
        late_work = w->tls_files_read + w->terminals.binds;
        blocks = blocks_without_disks(w);
        sim_world_wait(w, WHILE_MS);
        run_until(w, sim_now(w) + PUT_AWAY_MS, sim_is_put_away);
        blocks = blocks_without_disks(w) - blocks;
        if (late_work == w->tls_files_read + w->terminals.binds)
            break;
    }
    if (blocks > UNDER_WAY)
        sim_violated(w, "memory", 0, "%" PRId64 " blocks more in an idle cluster", blocks);
}

/* No terminal binds anew without a cause, so they depend on the MTA to notice their mail. */
static void hand_over(struct sim_world *w)
{
    if (w->terminals.count && !run_until(w, sim_now(w) + HAND_OVER_MS, sim_terminals_have_all))
        sim_terminals_check(w);
}

static void drain_and_idle(struct sim_world *w)
{
    if (!run_until(w, sim_now(w) + DRAIN_MS, sim_is_quiet) && !w->result->failed)
        sim_tell_waiting(w);
    hand_over(w);
    if (!w->result->failed)
        (w->cluster.members ? idle_with_cluster : idle)(w);
}

static void check_memory(struct sim_result *r, const struct sim_memory *before)
{
    const struct sim_memory now = sim_memory_now();
    const int64_t blocks = now.blocks - before->blocks - (r->trace.p != NULL);
    char text[128];

    if (blocks == 0 && now.sqlite == before->sqlite)
        return;
    snprintf(text, sizeof(text),
             "%" PRId64 " blocks of %" PRId64 " octets are left over, and %" PRId64 " of SQLite's",
             blocks, now.octets - before->octets - (int64_t)r->trace.cap,
             now.sqlite - before->sqlite);
    fail(r, "memory", 0, text);
}

void sim_run(const struct sim_plan *plan, FILE *out, struct sim_result *result)
{
    const struct sim_memory before = sim_memory_now();
    struct sim_world *w = calloc(1, sizeof(*w));

    if (!w)
        abort();
    *result = (struct sim_result){.digest = 0xcbf29ce484222325u};
    buf_init(&result->trace, TRACE_MAX);
    w->plan = plan;
    w->result = result;
    w->out = out;
    w->rng = sim_rng_make(plan->seed, 1);
    sim_chance_begin();
    w->processes = w->nodes = sim_site_nodes(plan);
    w->commit_ms = sim_get(sim_site_world(plan), "commit");
    w->net = sim_net_new(sim_zone_begin(plan));
    sim_ledger_init(&w->ledger);
    sim_journal_init(&w->journal);
    sim_watch_decisions(w);
    sim_watch_withheld_traces(w);
    sim_cluster_make(w);
    make_nodes(w);
    sim_robots_start(w);
    sim_terminals_start(w);
    sim_collect_start(w);
    run_until(w, plan->count ? plan->entry[plan->count - 1].at : 0, NULL);
    sim_heal(w);
    drain_and_idle(w);
    hand_over(w);
    sim_terminals_stop(w);
    sim_inspect(w);
    if (!result->failed)
        sim_ledger_judge(w);
    if (!result->failed)
        sim_ledger_judge_outcomes(w);
    end(w);
    free(w);
    check_memory(result, &before);
}
