/* SPDX-License-Identifier: Apache-2.0 */
/* The state that the files of this folder share: what is known about each gateway. */
#pragma once

#include "management/common/task.h"
#include "management/gateways/gateways.h"

enum { GATEWAYS_MOST = 64, RECENT_SENDERS = 32 };

/* A sighting is what one node has last learned about a gateway, as a JSON object:
 *
 *   source     "told" while the gateway's heartbeats come, and after it has said that it stops;
 *              "tested" after a call; absent when it has fallen silent and is still to be called
 *   state      as in the API's type Gateway, and so are why and since-ms
 *   other-answers  as in that type too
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
    char routed[CONF_DN_MAX + 1]; /* the connector that routing chooses for it, or "" */
    bool is_elsewhere;            /* It is served by another MTA of the site. */
    json_t *own;                  /* this node's sighting, or NULL */
    json_t *best;                 /* the best sighting of all nodes, or NULL */
    int64_t heard_at;             /* monotonic: its last observation came to this node */
    int64_t test_at;              /* monotonic: when it is called unless it speaks before */
    bool is_being_tested;
    /* Why calls do not reach it although it speaks, or NULL: as this node has found, and as any. */
    json_t *own_unreached, *unreached;
    int64_t doubt_at;           /* monotonic: when a doubt about that may lead to a call again */
    int64_t started_ms, serial; /* of the last observations that were recorded */
    json_t *last_deferral;      /* the words, or NULL */
    struct allowance allowance;
    bool is_aftn;
    json_t *channel; /* the AftnChannel of its last poll at this node; it goes into "told" */
    /* The last sighting of any node in which it told of its channel, or NULL. An open alarm must
     * not end because that node has died. */
    json_t *last_report;
};

struct gateways {
    struct task task;
    int64_t revision; /* of the configuration that the list follows */
    struct known_gateway *known[GATEWAYS_MOST];
    size_t count;
    json_t *deferrals;   /* {records_deferral_key(): words}, the oldest first */
    json_t *latest;      /* the few of those that this node has heard last */
    json_t *tracked;     /* {hash of that key and the recipients: words}, as last tracked */
    json_t *remembered;  /* {DN: sighting}, as the store has them */
    struct list waiters; /* of relay.c, the oldest first */
};

/* ---- watch.c --------------------------------------------------------------------------------- */

/* Makes the list follow the configuration. Returns NULL before the MTA has started. */
struct gateways *gateways_in_force(struct control *c);
/* Returns the DN of the connector that leads to it, or NULL. */
const char *gateway_connector(const struct control *c, const struct known_gateway *k);

/* ---- remembered.c ---------------------------------------------------------------------------- */

void remembered_load(struct gateways *all);
/* Stores a sighting that tells of trouble. Any other, or NULL, ends what was stored. */
void remembered_update(struct gateways *all, const char *dn, json_t *sighting);

/* ---- connector.c ----------------------------------------------------------------------------- */

/* Both set k->routed. */
void gateway_find_connector(struct mta *mta, const struct conf_object *gateway,
                            struct known_gateway *k);
void gateway_find_aftn_connector(const struct directory *directory, const struct conf_object *site,
                                 struct known_gateway *k);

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
/* Remembers why a message waits, and returns whether that is news. Does not take the reference. */
bool records_keep_deferral(json_t *table, size_t most, const char *key, json_t *words);
