/* SPDX-License-Identifier: Apache-2.0 */
/* The faults of companion services, such as the gateways and x400drop. A service reports a list of
 * them, and x400d raises one alert for each. Every decision is based on a fault's cause, which is a
 * row of fault_causes.inc. The text is only displayed. */
#pragma once

#include "base/json.h"

/* Selects the row of the alert policy (management/attention/policy.c). The most serious is first.
 */
enum fault_effect {
    EFFECT_NOT_RUNNING, /* The service is not running. */
    EFFECT_STOPS_MAIL,  /* Mail is stopped until an operator acts. */
    EFFECT_MAY_CLEAR,   /* Mail is stopped, but retrying may help, so the grace period applies. */
    EFFECT_NEEDS_REVIEW /* Mail flows, but an operator should act today. */
};

enum fault_cause {
#define CAUSE(id, ...) FAULT_##id,
#include "base/fault_causes.inc"
#undef CAUSE
    FAULT_CAUSES
};

/* Inbound mail enters X.400 through the service, and outbound mail leaves X.400. */
enum fault_direction { FAULT_INBOUND, FAULT_OUTBOUND, FAULT_UNDIRECTED };

/* The objects of a gateway's faults that x400d refers to. */
#define FAULT_OF_PROCESS    "process"
#define FAULT_OF_OTHER_SIDE "other side"

/* The object of the fault that counts the drop folders which are too many to list. */
#define FAULT_OF_OTHER_FOLDERS "other folders"

enum fault_flag {
    FAULT_AWAITS_MAIL = 1, /* Only a successful message or an operator can end the fault. */
    FAULT_AT_BROKER = 2,
    FAULT_IS_SILENCE = 4, /* An operator may declare that no status reports are expected. */
    /* The object is a drop folder that has files. It remains the same fault if the cause changes,
     * so that removing the folder's partner is not reported as a recovery. */
    FAULT_OF_FOLDER = 8
};

struct fault_kind {
    const char *name; /* the value of "cause" in the API */
    enum fault_effect effect;
    const char *headline; /* continues "The gateway NAME" or "The drop folders of NAME" */
    const char *advice;   /* or NULL if the fault's text includes the fix */
    /* A shell command, or NULL. If it ends in a space, the service's unit is appended. */
    const char *command;
    /* Only for gateways. Causes that are forms of the same outage have
     * the same object, and therefore share one alert. */
    const char *object;
    enum fault_direction direction;
    unsigned flags;
};
extern const struct fault_kind fault_kinds[FAULT_CAUSES];

/* The cause and the object identify a fault. The strings are borrowed. */
struct service_fault {
    enum fault_cause cause;
    enum fault_direction direction;
    const char *object; /* such as a target or a partner's folder; NULL for the whole service */
    const char *text;
    int64_t since_ms; /* 0 if unknown */
    /* For a fault that accumulates, such as failed files: when it last grew. Otherwise 0. */
    int64_t newest_ms;
};

/* These convert to and from the API type ServiceFault. A cause that a later release has added is
 * read as FAULT_OTHER. */
json_t *service_fault_json(const struct service_fault *fault);
struct service_fault service_fault_from_json(const json_t *json);
/* Returns the element of a list of ServiceFault that has the same cause and object, or NULL. */
json_t *service_faults_find(const json_t *list, const struct service_fault *fault);
/* Returns the command of the cause as a JSON string, or NULL if the cause has none. */
json_t *fault_command(enum fault_cause cause, const char *unit);
/* Returns the first element of a list of ServiceFault that affects the direction, or NULL. */
json_t *service_faults_first(const json_t *list, enum fault_direction direction);

static inline bool fault_affects(enum fault_direction of_fault, enum fault_direction direction)
{
    return of_fault == FAULT_UNDIRECTED || of_fault == direction;
}

/* Returns a gateway's fault with the object and the direction of its cause. */
struct service_fault gateway_fault(enum fault_cause cause, const char *text, int64_t since_ms);
/* Appends a gateway's fault to a list of ServiceFault, unless its object already has a fault. */
void gateway_faults_add(json_t *list, struct service_fault fault);
/* Sets the released members "awaits-mail" and "link-fault" if they apply to the cause. */
void gateway_fault_add_flags(json_t *json, enum fault_cause cause);
