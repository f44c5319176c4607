/* SPDX-License-Identifier: Apache-2.0 */
/* The state of each gateway, shared by the files in this directory. */
#pragma once

#include "base/flow.h"
#include "base/throttle.h"
#include "base/units.h"
#include "conf/directory/index/served.h"
#include "management/common/task.h"
#include "management/gateways/gateways.h"

enum { KNOWN_GATEWAYS_MAX = 64, RECENT_SENDERS = 32, SILENCE_MS = 8 * SECOND_MS };

/* A node's observation of a gateway is a JSON object that describes the latest status report or
 * connection test:
 *
 *   source     "told" while heartbeats arrive, and after the gateway has announced its shutdown;
 *              "tested" after a test; absent if reports have stopped and the test is still pending
 *   state, why, since-ms, other-answers, awaits-mail, link-fault
 *              as in the API type Gateway
 *   as-of-ms   the time of the observation; not updated by each heartbeat
 *   told       the gateway's last report (ObservedGateway), unless another process has replaced it
 *   node       the observing node, in a cluster
 */

/* Limits how many of a gateway's events are stored, see records.c. */
struct allowance {
    struct throttle_log logs[GATEWAY_EVENTS]; /* for each event number */
    uint64_t senders[RECENT_SENDERS];         /* ring of hashes of recently rejected senders */
    unsigned next_sender;
    int64_t folded; /* number of suppressed events that have not been reported yet */
    struct throttle_log summary_log; /* for the event that reports them */
};

struct known_gateway {
    char dn[CONF_DN_MAX + 1];
    const struct side_program *program;
    bool is_elsewhere; /* Another MTA of the site serves this gateway. */
    json_t *own;       /* this node's observation, or NULL */
    json_t *best;      /* the most current observation from any node, or NULL */
    int64_t heard_at;  /* monotonic time of the last report to this node */
    int64_t test_at;   /* monotonic time of the next test, unless a report arrives first */
    bool is_being_tested;
    /* The reason why connections to the gateway fail although it is reporting, or NULL. The node
     * that owns the connector's queue sets this. Other nodes copy it, so that it survives a change
     * of owner. */
    json_t *unreached;
    int64_t reachability_test_at; /* earliest monotonic time for the next reachability test */
    int64_t started_ms, serial;   /* identify the last recorded report, to detect duplicates */
    json_t *last_deferral;        /* the reason for the most recent deferral, or NULL */
    /* For each direction, this is the first current fault, or else the fault that ended last. */
    json_t *blamed[FAULT_UNDIRECTED];
    int64_t recovered_ms; /* when the last outbound fault ended; INT64_MAX while there is one */
    struct allowance allowance;
    enum conf_class_id class_id;
    /* channel state (AftnChannel) from the gateway's last poll of this node; copied into "told" */
    json_t *channel;
};

enum heard_kind {
    HEARD_AGENTS,     /* keyed by the report's "folders" member */
    HEARD_GATEWAYS,   /* keyed by DN: {node, told, unreached} as of the last report */
    HEARD_DISMISSALS, /* keyed by DN or FIRST_CONSOLE: when the alert was last dismissed */
    HEARD_INSTANCES,  /* see instances.c */
    HEARD_CONSOLES,   /* keyed by node and certificate; the report is in the member "gist" */
    HEARD_FAULTS,     /* keyed by DN: the observation of a stopped or blocked gateway */
    HEARD_KINDS,
    /* Kinds below this value are periodically reloaded from the store, to get other nodes'
     * updates. */
    HEARD_SHARED = HEARD_CONSOLES
};

struct gateways {
    struct task task;
    int64_t revision; /* the configuration revision from which the list was built */
    struct known_gateway *known[KNOWN_GATEWAYS_MAX];
    size_t count;
    json_t *deferrals; /* {records_deferral_key(): reason}, oldest first */
    json_t *latest;    /* the most recent deferrals that were reported to this node */
    /* {hash of deferral key and recipients: reason in the last tracking record} */
    json_t *tracked;
    json_t *heard[HEARD_KINDS], *fetched[HEARD_KINDS];
    int64_t refresh_at;
    /* the wall-clock times at which the latest refresh and the latest successful one began */
    int64_t fetching_ms, fetched_ms;
    struct list waiters; /* pending requests in relay.c, oldest first */
};

static inline bool is_reporting(const json_t *observation)
{
    return x4_json_text_is(observation, "source", "told") &&
           !x4_json_text_is(observation, "state", "stopped");
}

/* ---- state.c and calls.c --------------------------------------------------------------------- */

/* Updates the gateway list from the configuration. Returns NULL before the MTA has started. */
struct gateways *gateways_current(struct control *c);
struct known_gateway *gateway_find(const struct gateways *all, const char *dn);
/* Takes ownership of the observation. */
void gateway_set_observation(struct gateways *all, struct known_gateway *k, json_t *observation);
void gateway_test_if_due(struct gateways *all, struct known_gateway *k);
/* These functions return the gateway's connector (as an object, a DN or a queue), or NULL. */
const struct conf_object *gateway_connector_object(const struct control *c,
                                                   const struct known_gateway *k);
const char *gateway_connector(const struct control *c, const struct known_gateway *k);
const struct mta_queue *gateway_queue(const struct control *c, const struct known_gateway *k);
/* Answers a gateway's POST /v1/observations. */
void gateway_receive_report(struct gateways *all, const json_t *body, struct admin_reply *reply);
/* Saves the gateway's current report, so that it is still available if the gateway stops
 * reporting. */
void gateway_save_report(struct gateways *all, const struct known_gateway *k);

/* ---- faults.c -------------------------------------------------------------------------------- */

/* Returns a new reference to a list of ServiceFault. */
json_t *gateway_faults(const struct control *c, const struct known_gateway *k);
/* Returns true if the connector uses a loopback address although the cluster has other hosts. */
bool gateway_is_hidden_from_nodes(const struct control *c, const struct conf_object *connector);

/* ---- watch.c --------------------------------------------------------------------------------- */

void observations_load(struct gateways *all);
/* Sets an entry in memory and in the store. A NULL value removes the entry. */
void observations_set(struct gateways *all, enum heard_kind kind, const char *key, json_t *said);
/* Like observations_set() for a new report, but writes to the store only if gist (the significant
 * part of the report) has changed or is NULL. Takes ownership of both JSON values. */
void observations_update(struct gateways *all, enum heard_kind kind, const char *key, json_t *said,
                         json_t *gist);
/* Starts reading the reports that other nodes have received, unless that was done recently. */
void observations_refresh(struct gateways *all);
bool observation_is_overdue(const struct gateways *all, const json_t *report);
void observations_mark_if_overdue(struct gateways *all, enum heard_kind kind, const char *key,
                                  json_t *report);

/* ---- instances.c ----------------------------------------------------------------------------- */

struct instance_report {
    const struct conf_object *service; /* a gateway, or a mailbox with drop folders */
    json_t *instance;                  /* a ServiceInstance */
    int64_t valid_s;                   /* 0 if the service is stopping */
    bool is_taken; /* The caller will refuse the report, so the instance must not become current. */
};

/* `instance` is the member of a report. It is optional, and may be NULL. */
bool instance_is_valid(json_t *instance);
/* Records the report. Returns false after an error reply if another instance is the current one. */
bool instance_admit(struct gateways *all, const struct instance_report *report,
                    struct admin_reply *reply);
/* Returns true if a refused copy of the service is running. */
bool instance_has_copy(const struct gateways *all, const struct conf_object *service);

/* ---- consoles.c ------------------------------------------------------------------------------ */

void console_receive_report(struct gateways *all, json_t *body, struct admin_reply *reply);
void consoles_mark_replaced(struct gateways *all, bool at_once);

/* ---- records.c ------------------------------------------------------------------------------- */

/* Validates the events and replies in a request body. Returns an error message, or NULL. */
const char *records_validate(const json_t *body);
/* Logs the events in a request body, and writes tracking records for its replies. */
void records_process(struct gateways *all, struct known_gateway *k, const json_t *body);
/* Logs the number of suppressed events, if that summary is due. */
void records_log_suppressed(struct gateways *all, struct known_gateway *k);

enum { KEPT_DEFERRALS_MAX = 10000, DEFERRAL_KEY_SIZE = CONF_DN_MAX + EVENT_VALUE_MAX + 2 };
/* One message can be deferred by several gateways for different reasons, so the key consists of the
 * gateway's DN, a line feed and the MTS identifier. */
const char *records_deferral_key(const struct known_gateway *k, const char *mts_id,
                                 char key[DEFERRAL_KEY_SIZE]);
/* Records the reason for a deferral, and returns true if the reason is new. The caller keeps its
 * reference to words. */
bool records_keep_deferral(json_t *table, size_t most, const char *key, json_t *words);
