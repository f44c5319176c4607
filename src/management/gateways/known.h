/* SPDX-License-Identifier: Apache-2.0 */
/* The state that the files of this folder share: what is known about each gateway. */
#pragma once

#include "base/flow.h"
#include "base/units.h"
#include "conf/directory/index/served.h"
#include "management/common/task.h"
#include "management/gateways/gateways.h"

enum { GATEWAYS_MOST = 64, RECENT_SENDERS = 32, SILENCE_MS = 8 * SECOND_MS };

/* A node's observation of a gateway is what it has last been told or found by a test, as a JSON
 * object:
 *
 *   source     "told" while the gateway's heartbeats come, and after it has said that it stops;
 *              "tested" after a call; absent when it has fallen silent and is still to be called
 *   state      as in the API's type Gateway, and so are why and since-ms
 *   other-answers, awaits-mail  as in that type too
 *   as-of-ms   when this was learned; it does not move with each heartbeat
 *   told       what the gateway has last said of itself (ObservedGateway), unless another runs now
 *   node       in a cluster
 */

/* Limits how many of a gateway's events are stored, see records.c. */
struct allowance {
    int64_t spent_until[GATEWAY_EVENTS]; /* monotonic, for each number */
    uint64_t senders[RECENT_SENDERS];    /* a ring of hashes, of those who were refused last */
    unsigned next_sender;
    int64_t folded;     /* not stored, and not yet mentioned in an event */
    int64_t mention_at; /* monotonic */
};

struct known_gateway {
    char dn[CONF_DN_MAX + 1];
    const struct side_program *program;
    bool is_elsewhere; /* It is served by another MTA of the site. */
    json_t *own;       /* this node's observation, or NULL */
    json_t *best;      /* the best observation of all nodes, or NULL */
    int64_t heard_at;  /* monotonic: its last observation came to this node */
    int64_t test_at;   /* monotonic: when it is called unless it speaks before */
    bool is_being_tested;
    /* Why calls do not reach it although it speaks, or NULL. Its connector's home finds that out.
     * The other nodes copy it, so that it still holds when one of them becomes the home. */
    json_t *unreached;
    int64_t doubt_at;           /* monotonic: when a doubt about that may lead to a call again */
    int64_t started_ms, serial; /* of the last observations that were recorded */
    json_t *last_deferral;      /* the words, or NULL */
    struct allowance allowance;
    bool is_aftn;
    json_t *channel; /* the AftnChannel of its last poll at this node; it goes into "told" */
};

enum heard_kind {
    HEARD_AGENTS,     /* by their member "folders" */
    HEARD_GATEWAYS,   /* by DN: {node, told, unreached}, from when it last spoke */
    HEARD_DISMISSALS, /* by DN, or FIRST_CONSOLE: when the alarm about it was last ended */
    HEARD_CONSOLES,   /* by node and certificate; the observation is the gist */
    HEARD_FAULTS,     /* by DN: the observation of a gateway that is stopped or blocked */
    HEARD_KINDS,
    HEARD_SHARED = HEARD_CONSOLES /* Nodes keep reading each other's notes of the kinds before. */
};

struct gateways {
    struct task task;
    int64_t revision; /* of the configuration that the list follows */
    struct known_gateway *known[GATEWAYS_MOST];
    size_t count;
    json_t *deferrals; /* {records_deferral_key(): words}, the oldest first */
    json_t *latest;    /* the few of those that this node has heard last */
    json_t *tracked;   /* {hash of that key and the recipients: words}, as last tracked */
    json_t *heard[HEARD_KINDS], *fetched[HEARD_KINDS];
    int64_t started_ms, refresh_at;
    struct list waiters; /* of relay.c, the oldest first */
};

static inline bool is_speaking(const json_t *observation)
{
    return x4_json_text_is(observation, "source", "told") &&
           !x4_json_text_is(observation, "state", "stopped");
}

/* ---- state.c and calls.c --------------------------------------------------------------------- */

/* Makes the list follow the configuration. Returns NULL before the MTA has started. */
struct gateways *gateways_in_force(struct control *c);
struct known_gateway *gateway_find(const struct gateways *all, const char *dn);
/* Takes the observation over. */
void gateway_set_observation(struct gateways *all, struct known_gateway *k, json_t *observation);
void gateway_call_if_due(struct gateways *all, struct known_gateway *k);
/* These return the connector that leads to it, or NULL. */
const struct conf_object *gateway_connector_object(const struct control *c,
                                                   const struct known_gateway *k);
const char *gateway_connector(const struct control *c, const struct known_gateway *k);
const struct mta_queue *gateway_queue(const struct control *c, const struct known_gateway *k);
/* Answers a gateway's POST /v1/observations. */
void gateway_hear(struct gateways *all, const json_t *body, struct admin_reply *reply);
/* Keeps what the gateway says at present for the time when it is silent. */
void gateway_keep_told(struct gateways *all, const struct known_gateway *k);

/* ---- watch.c --------------------------------------------------------------------------------- */

void heard_load(struct gateways *all);
/* Sets an entry in memory and in the store. NULL removes it. */
void heard_set(struct gateways *all, enum heard_kind kind, const char *key, json_t *said);
/* Likewise for what has just been said, but the store is spared while the gist stays the same.
 * NULL is never the same. It takes both references. */
void heard_now(struct gateways *all, enum heard_kind kind, const char *key, json_t *said,
               json_t *gist);

/* ---- records.c ------------------------------------------------------------------------------- */

/* Returns what is wrong with the events and replies in a body, or NULL. */
const char *records_fault(const json_t *body);
/* Logs and tracks them. */
void records_take(struct gateways *all, struct known_gateway *k, const json_t *body);
/* Logs how many events were not stored, if that is due. */
void records_mention_folded(struct gateways *all, struct known_gateway *k);

enum { DEFERRALS_MOST = 10000, DEFERRAL_KEY_SIZE = CONF_DN_MAX + EVENT_VALUE_MAX + 2 };
/* One message may wait at several gateways, each for a reason of its own. So the key is the
 * gateway's DN, a line feed and the MTS identifier. */
const char *records_deferral_key(const struct known_gateway *k, const char *mts_id,
                                 char key[DEFERRAL_KEY_SIZE]);
/* Remembers why a message waits, and returns whether that is new. Does not take the reference. */
bool records_keep_deferral(json_t *table, size_t most, const char *key, json_t *words);
