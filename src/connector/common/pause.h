/* SPDX-License-Identifier: Apache-2.0 */
/* An operator can pause a connector of any kind, which then sends nothing, or only urgent mail.
 * Sending code honours the pause by calling connector_sendable() and connector_worst_rank(). The
 * other functions load pauses set on other nodes, transfer a pause when its connector is renamed,
 * and delete the pause when its connector is removed. */
#pragma once

#include "mta/mta.h"

struct connector;
struct connectors;

/* A maintenance window, a pause, and another operator's longer pause. */
enum { PAUSES_MAX = 3 };

struct pause_period {
    json_t *json;     /* the API type Pause */
    int64_t from_ms;  /* wall clock; set only for a maintenance window */
    int64_t until_ms; /* wall clock; INT64_MAX: until it is resumed */
    bool urgent_passes;
};

struct connector_pause {
    json_t *json;                            /* the stored note, or NULL if there is no pause */
    struct pause_period periods[PAUSES_MAX]; /* Of those that are running, the first applies. */
    size_t count;
    bool stale;        /* during a reload: not found in the store yet */
    bool is_inherited; /* the connector was renamed, and its successor has the pause now */
    /* The DN before a rename, under which the pause may still be stored; or NULL. */
    char *former;
    /* Set while we check in the store whether another node has moved the pause to the new name. */
    struct pause_move *move;
};

/* These return the pause that applies now, and a window that has not started; or NULL. */
const struct pause_period *connector_current_pause(const struct connector *c);
const struct pause_period *connector_planned_pause(const struct connector *c);
bool connector_is_paused(const struct connector *c);
/* Returns true if the connector has a current or future pause. */
bool connector_has_pause(const struct connector *c);
bool connector_is_in_maintenance(const struct connector *c);
/* The number of ready items that this node may send now, whether or not the connector is enabled.
 * During a pause that lets urgent mail pass, it is 1 if any urgent item is ready. */
size_t connector_sendable(const struct connector *c);
/* The least urgent rank that may be sent. */
enum mta_rank connector_worst_rank(const struct connector *c);
/* Returns the delay until the next check for the start or end of the pause, or -1 if there is no
 * pause. */
int64_t connector_pause_wait_ms(const struct connector *c);

/* ---- for the files of this folder ------------------------------------------------------------ */

/* Reloads the pauses from the store if other nodes may have changed them. */
void pause_refresh(struct connectors *all);
/* Marks the pauses for reloading. A read in progress is cancelled, because its outdated result
 * would undo a change that was just made on this node. */
void pause_invalidate(struct connectors *all);
/* Transfers the pause of a renamed connector to its successor. Call pause_forget() afterwards. */
void pause_inherit(struct connector *successor, struct connector *c);
/* Deletes the pause of a removed connector, so that a new connector with the same name does not
 * start paused. */
void pause_forget(struct connector *c);
void pause_free(struct connector_pause *pause);
