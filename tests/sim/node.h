/* SPDX-License-Identifier: Apache-2.0 */
/* One MTA of a simulated world: all of x400d but its edge, on a simulated machine and disk. It is
 * put together as the daemon does, and can die at any moment. */
#pragma once

#include "disk.h"
#include "management/common/handlers.h"
#include "management/control.h"
#include "network.h"
#include "pki.h"
#include "plan.h"
#include "reply.h"
#include "site.h"
#include "store/fetch.h"
#include "x400_state.h"

#define SIM_BASE        "/o=S/ou=S"
#define SIM_CONNECTIONS SIM_BASE "/cn=Configuration/cn=Connections/cn="
#define SIM_SERVERS     SIM_BASE "/cn=Configuration/cn=Servers/cn="
#define SIM_RECIPIENTS  SIM_BASE "/cn=Recipients/cn="

enum { SIM_DN = 96, SIM_HOSTS = 2 };

struct sim_node {
    struct sim_world *world;
    int number;
    unsigned index;             /* in the world: its number, but for further members of a cluster */
    struct sim_member *member;  /* NULL: it is no cluster's */
    char label[8];              /* of the process: N1, in a cluster N1a */
    char name[8];               /* N1: of the MTA */
    struct io *host[SIM_HOSTS]; /* machines it can run on */
    unsigned at;                /* which it runs on */
    struct sim_disk *disk;      /* shared by the machines */
    char *site; /* YAML: what its directory is at first; of a cluster in its first member */
    event_sink_fn *on_event;            /* ctx: this node */
    void *owner;                        /* of the maker */
    int64_t knows_since[SIM_NEWCOMERS]; /* users that were unknown; 0: it does not, or may not */
    bool is_to_know[SIM_NEWCOMERS];
    enum sim_certificate certificate;
    uint64_t renewals;
    unsigned open_orders; /* on items, which have not been answered */

    bool running;
    bool uses_good_certificate;
    bool dying; /* what it says and does is not there any more */
    struct sim_process *process;
    struct store *store;
    struct log *log;
    struct mta *mta;
    struct connectors *connectors;
    struct x400 *x400; /* the state of that kind */
    struct control *control;
};

struct io *sim_node_io(const struct sim_node *node);
/* Has the node got a mailbox for a user whom it did not know at first, or is it to have one? */
static inline bool sim_node_has_newcomer(const struct sim_node *node, int user)
{
    return user >= SIM_UNKNOWN_USER && user < SIM_UNKNOWN_USER + SIM_NEWCOMERS &&
           node->is_to_know[user - SIM_UNKNOWN_USER];
}
/* Its site, with the lodgers of that directory, or for NULL with the first. */
int sim_node_site(const struct sim_node *node, const struct directory *directory,
                  struct conf_document *out, struct conf_errors *errors);
/* X4_OK, or why it could not start; then nothing is left of the attempt but what is on the disk. */
int sim_node_start(struct sim_node *node);
/* In order, as after SIGTERM: what is handed over is finished. */
void sim_node_stop(struct sim_node *node);
/* The process is gone as it is. power: so is the machine, and what was not on the platter. */
void sim_node_crash(struct sim_node *node, bool power);

/* A running node must not read its store but by fetches, which X400_STRICT_READS=1 enforces. The
 * simulator's own reads stand between these two, and no call of the MTA may. */
static inline void sim_node_allow_reads(const struct sim_node *node)
{
    store_set_serving(node->store, false);
}

static inline void sim_node_forbid_reads(const struct sim_node *node)
{
    store_set_serving(node->store, true);
}

/* For a judge who has asked the API: lets the reads happen that its answer waits for. */
static inline void sim_node_await_fetches(const struct sim_node *node)
{
    while (store_fetches_pending(node->store))
        store_dispatch(node->store);
}
