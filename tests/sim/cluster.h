/* SPDX-License-Identifier: Apache-2.0 */
/* One node of a world may be a cluster: several processes, its members, on machines of their own
 * and over one store in memory. cluster.c has what happens to them, cluster_watch.c what must hold.
 */
#pragma once

#include "generate.h"
#include "memory_store/shared.h"
#include "node.h"

/* What lasts for a while. */
enum sim_ailment {
    SIM_PAUSED,
    SIM_OFFLINE,
    SIM_STORE_DOWN,
    SIM_DEAF,
    SIM_LATE_NOTIFICATIONS,
    SIM_LATE_POLLS,
    SIM_SLOW_BULK,
    SIM_SLOW_COMMITS,
    SIM_DRAINED,
    SIM_AILMENTS
};

struct sim_member {
    struct sim_node *node;
    int64_t until[SIM_AILMENTS];  /* 0: it has not got it */
    const struct sim_entry *snap; /* waits for a commit */
    struct store_listener listener;
    bool woken; /* by its store */
    bool fenced, draining;
    bool has_read;             /* a page, and is about to read the next */
    bool taken;                /* for dead, which it may not know yet */
    int64_t silent_until;      /* the end of what last kept it alone from beating */
    bool is_cut_off_unnoticed; /* That was an outage of the store which the others may miss. */
    int64_t blind_ms;          /* for which faults have kept it from looking */
    int64_t slow_ms;           /* that each of its slow commits takes */
    int64_t commit_ends_at;    /* of the one that is under way; else 0 */
    bool running, ready;       /* at the last round */
    int64_t ready_at;          /* when it last was */
    struct sim_member *holder; /* of its address */
    int64_t lent_until;        /* when that comes back from wandering; else 0 */
};

/* An item as the store's commits tell of it. */
struct sim_stored {
    int64_t id;
    char queue[SIM_DN];
    uint64_t made_in; /* step */
    bool ended;
    int64_t known_at;   /* when its home last had it */
    int64_t excused_at; /* when the cluster was last recovering while its home did not have it */
    bool is_excused;    /* That has been counted. */
};

/* Associations of all members with one peer. */
enum { SIM_PEERS = 1 + SIM_NODES + SIM_ROBOTS };
struct sim_open {
    unsigned out, in, most;
};

struct sim_cluster {
    int number;       /* of the node */
    unsigned members; /* 0: there is no cluster */
    struct sim_member member[SIM_MEMBERS];
    struct memory_database *db;
    struct io *db_host;
    int64_t float_ms; /* an address leaves a member that is not ready for so long; 0: never */
    unsigned page;    /* items that a home reads at a time; 0: as usual */
    int64_t doze_ms;  /* of a pause that waits for its moment */
    int64_t wanders, wander_ms; /* likewise */
    int64_t round_at;
    int64_t calm_at;             /* the last moment at which a fault excuses a home */
    int64_t slow_ms, slow_until; /* of each slow commit; until when they may have effects */
    json_t *homes;               /* epochs by DN, after the last operation */
    struct sim_stored *stored;
    size_t stored_count;
    struct sim_open open[SIM_PEERS];
    int64_t allowed_time_error_ms; /* the largest of a clock that the cluster may have followed */
};

static inline bool sim_is_awake(const struct sim_node *n)
{
    return n->running && !(n->member && n->member->until[SIM_PAUSED]);
}

/* Each does nothing in a world without a cluster. make: before the nodes are made. */
void sim_cluster_make(struct sim_world *w);
void sim_cluster_free(struct sim_world *w);
bool sim_cluster_step(struct sim_world *w);
int64_t sim_cluster_next(const struct sim_world *w);
void sim_cluster_heal(struct sim_world *w);
/* All members lose their power, and the first comes back alone. */
void sim_cluster_restart(struct sim_world *w);
/* The member that has this epoch, or NULL. */
struct sim_node *sim_cluster_node(struct sim_cluster *c, int64_t epoch);
/* One of a node's addresses. */
void sim_cluster_any_host(struct sim_world *w, int node, char text[IO_ADDR_TEXT]);

int sim_member_open(struct sim_node *n, struct store_params *params, char *text, size_t size);
void sim_member_dies(struct sim_node *n);
bool sim_member_has_work(const struct sim_member *m);
/* As store_write(), but a slow commit is held back until its time is over. */
void sim_member_write(struct sim_member *m);
/* Has a fault of its own just kept it from beating? */
bool sim_member_was_silent(const struct sim_member *m);

/* Entries. */
void sim_cluster_fault(struct sim_world *w, const struct sim_entry *e);
void sim_cluster_slow(struct sim_world *w, const struct sim_entry *e);
void sim_cluster_doze(struct sim_world *w, const struct sim_entry *e);
void sim_cluster_wander(struct sim_world *w, const struct sim_entry *e);
void sim_cluster_snap(struct sim_world *w, const struct sim_entry *e);
void sim_cluster_store_down(struct sim_world *w, const struct sim_entry *e);
void sim_cluster_give(struct sim_world *w, const struct sim_entry *e);

/* ---- cluster_watch.c */
void sim_cluster_committed(void *world, int64_t epoch, const struct op *op);
void sim_cluster_watch(struct sim_world *w);       /* after each step */
void sim_cluster_watch_items(struct sim_world *w); /* a few times a second */
void sim_cluster_watch_freezing(struct sim_world *w, const struct sim_node *no_longer_ready);
/* Have the members had the time to get over all faults so far? */
bool sim_cluster_is_calm(const struct sim_world *w);
bool sim_cluster_has_ailment(const struct sim_cluster *c);
bool sim_cluster_is_quiet(const struct sim_world *w);
/* Does the store have items of this queue that the member has not read? False outside a cluster. */
bool sim_cluster_misses_items(const struct sim_node *n, const char *queue);

/* ---- cluster_time.c */
/* Call these when the clock of a member has been set, and when a member starts. */
void sim_cluster_clock_set(const struct sim_node *n);
void sim_cluster_clock_started(const struct sim_node *n);
/* Returns the time by which the member works, after checking it against the simulated clocks. */
int64_t sim_cluster_time(const struct sim_node *n);

/* ---- cluster_generate.c */
bool sim_seed_has_cluster(uint64_t seed);
/* Makes one node of a finished plan a cluster. */
void sim_cluster_generate(struct sim_plan *plan, const struct sim_choice *choice, int64_t span);
