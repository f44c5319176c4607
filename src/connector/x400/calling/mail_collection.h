/* SPDX-License-Identifier: Apache-2.0 */
/* Collecting mail from a peer that never calls: it gets the turn of a two-way alternate association
 * without having asked. A collection is complete when the turn is back. */
#pragma once

#include "connector/common/schedule.h"
#include "connector/x400/profile/open_failure.h"

struct x400_assoc;
struct x400_connector;

struct x400_collect {
    enum conf_schedule when;
    struct conf_week week; /* with CONF_TIMES */
    struct schedule_cache times;
    int64_t interval_ms;
    bool ordered;            /* by an operator */
    bool rests;              /* for interval_ms */
    int64_t rests_since;     /* monotonic */
    struct x400_assoc *with; /* NULL: no collection is under way */
    uint64_t before;         /* what it had received when the collection began, */
    uint64_t before_turn;    /* and when the peer last got the turn */
    int64_t last_ms;         /* wall: the end of the last complete one; 0: none yet */
    uint64_t last_count;
    json_t *failure;       /* a string; NULL: the last one was complete */
    int64_t failing_since; /* wall */
};

/* Follows the connector's profile. changed: in a way that may have mended a failure. */
void x400_collect_configure(struct x400_connector *c, bool changed);
/* Is a collection to begin? */
bool x400_collect_is_due(struct x400_connector *c);
/* Begins one that is due on an open association. True: an association must be opened for it. */
bool x400_collect_look(struct x400_connector *c);
/* When to look again, monotonic and in the future; INT64_MAX: never. */
int64_t x400_collect_next_look(struct x400_connector *c);

bool x400_is_collecting(const struct x400_assoc *a);
/* When a silent peer is asked to give the turn back; INT64_MAX: does not apply now. */
int64_t x400_collect_quiet_until(const struct x400_assoc *a);
/* The peer has given the turn; before asked_turn is reset. */
void x400_collect_turn_is_back(struct x400_assoc *a);
/* The association ends. */
void x400_collect_lost(struct x400_assoc *a, const char *why);
/* No association could be opened, or none in two-way alternate mode. */
void x400_collect_not_opened(struct x400_connector *c, const struct x400_failure *failure);

/* A Collecting of the API; NULL: the connector does not collect, and never has. */
json_t *x400_collect_json(struct x400_connector *c);
/* When the next collection begins at the earliest, wall; 0: none is planned. */
int64_t x400_collect_next_ms(struct x400_connector *c);
