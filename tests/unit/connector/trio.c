/* SPDX-License-Identifier: Apache-2.0 */
#include "trio.h"

#include "base/error.h"
#include "mta/active/active.h"
#include "store/fetch.h"

#include <assert.h>
#include <stdlib.h>

#define WALL_START INT64_C(1795000000000)

static int64_t wall(void *net)
{
    return WALL_START + sim_time(net);
}

struct trio *trio_of(const char *london, const char *paris)
{
    static const char *const addresses[NODES] = {"10.0.1.1", "10.0.1.2", "10.0.1.3"};
    const struct pair_options options = {.a_connector = london,
                                         .b_connector = paris,
                                         .a_stack = "freebind: true",
                                         .a_addresses = "10.0.1.1, 10.0.1.2, 10.0.1.3, " VIRTUAL};
    struct trio *t = calloc(1, sizeof(*t));

    assert(t);
    t->net = sim_net_new(WALL_START);
    t->db = memory_database_new();
    memory_database_hook(t->db, &(struct memory_hooks){.clock_ms = wall, .ctx = t->net});
    site_open(&t->paris, false, t->net, &options);
    for (int i = 0; i < NODES; i++) {
        struct io *io = sim_host(t->net, addresses[i]);

        if (i == 0)
            sim_host_address(io, VIRTUAL);
        site_join(&t->node[i], addresses[i], io, memory_database_engine(t->db), &options);
        trio_advance(t, 0);
    }
    trio_advance(t, 5000);
    assert(trio_home(t) == 0);
    return t;
}

void trio_free(struct trio **trio)
{
    struct trio *t = *trio;

    assert(trio_events(t, EVENT_INTERNAL_ERROR) == 0);
    for (int i = 0; i < NODES; i++) {
        if (t->node[i].store)
            site_close(&t->node[i]);
    }
    site_close(&t->paris);
    memory_database_free(&t->db);
    sim_net_free(&t->net);
    free(t);
    *trio = NULL;
}

static void lock_row(struct trio *t, int node, int64_t until)
{
    const unsigned others =
        memory_faults(t->db, store_epoch(t->node[node].store)) & ~(unsigned)MEMORY_COMMITTING;

    t->commit_ends_at[node] = until;
    trio_fault(t, node, others | (until ? MEMORY_COMMITTING : 0));
}

/* Polls and fetches go on while a slow commit is under way. */
static unsigned dispatch(struct trio *t, int node)
{
    struct store *store = t->node[node].store;

    if (t->commit_ms[node] && !t->commit_ends_at[node] && store_commits_in_flight(store))
        lock_row(t, node, sim_time(t->net) + t->commit_ms[node]);
    if (sim_time(t->net) < t->commit_ends_at[node]) {
        store_run_fetches(store);
        return store_complete(store);
    }
    if (t->commit_ends_at[node])
        lock_row(t, node, 0);
    return store_dispatch(store);
}

bool trio_step(struct trio *t)
{
    unsigned done = store_dispatch(t->paris.store);

    for (int i = 0; i < 2 * NODES; i++) /* twice: looks and news are not counted */
        done += t->node[i % NODES].store ? dispatch(t, i % NODES) : 0;
    return done || sim_step(t->net);
}

void trio_advance(struct trio *t, int64_t ms)
{
    const int64_t until = sim_time(t->net) + ms;

    for (;;) {
        for (unsigned steps = 0; trio_step(t); steps++)
            assert(steps < 1000 * 1000); /* a loop that time does not end */
        if (sim_time(t->net) >= until)
            return;
        sim_set_time(t->net, sim_next(t->net) < until ? sim_next(t->net) : until);
    }
}

void trio_fault(struct trio *t, int node, unsigned faults)
{
    memory_set_faults(t->db, store_epoch(t->node[node].store), faults);
}

void trio_kill(struct trio *t, int node)
{
    trio_fault(t, node, MEMORY_OFFLINE);
    sim_host_kill(t->node[node].io, false);
    site_close(&t->node[node]);
}

struct mta_queue *trio_queue(struct trio *t, int node)
{
    return mta_find_queue(t->node[node].mta, t->node[node].connector);
}

int trio_home(struct trio *t)
{
    const int64_t epoch = memory_database_home(t->db, slice_str(t->node[0].connector));

    for (int i = 0; i < NODES; i++) {
        if (t->node[i].store && store_epoch(t->node[i].store) == epoch)
            return i;
    }
    return -1;
}

void trio_give(struct trio *t, int to)
{
    const int home = trio_home(t);
    int error;

    assert(home >= 0);
    error =
        mta_give_queue(t->node[home].mta, t->node[home].connector, store_epoch(t->node[to].store));
    assert(error == X4_OK);
}

unsigned trio_events(const struct trio *t, int number)
{
    unsigned n = 0;

    for (int i = 0; i < NODES; i++)
        n += t->node[i].store ? site_events(&t->node[i], number) : 0;
    return n;
}
