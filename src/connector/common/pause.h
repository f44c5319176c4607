/* SPDX-License-Identifier: Apache-2.0 */
/* An operator can pause a connector of any kind, which then sends nothing, or only what is urgent.
 * The code that sends for a connector obeys the pause by asking connector_sendable() and
 * connector_worst_rank(). The other functions fetch the pauses that other nodes have made, pass a
 * pause on when its connector is renamed, and delete it when the connector is removed. */
#pragma once

#include "mta/mta.h"

struct connector;
struct connectors;

struct connector_pause {
    json_t *json;     /* as the API shows it; NULL: there is no pause */
    int64_t from_ms;  /* wall clock; only a maintenance window has it */
    int64_t until_ms; /* wall clock; INT64_MAX: until it is resumed */
    bool urgent_passes;
    bool stale;        /* the pauses are being read, and this one has not been found yet */
    bool is_inherited; /* the connector was renamed, and its successor has the pause now */
    /* The DN before a rename, under which the pause may still be stored; or NULL. */
    char *former;
    /* Exists while we ask the store whether another node has moved the pause to the new name. */
    struct pause_move *move;
};

bool connector_is_paused(const struct connector *c);
/* Whether it has a pause that is not over, though it may not have begun. */
bool connector_has_pause(const struct connector *c);
bool connector_is_in_maintenance(const struct connector *c);
/* The number of ready items that this node may send now, whether or not the connector is enabled.
 * During a pause that lets urgent mail pass, it is 1 if any urgent item is ready. */
size_t connector_sendable(const struct connector *c);
/* The least urgent rank that may be sent. */
enum mta_rank connector_worst_rank(const struct connector *c);
/* In how many milliseconds to check whether the pause begins or ends; -1 if there is none. */
int64_t connector_pause_wait_ms(const struct connector *c);

/* ---- for the files of this folder ------------------------------------------------------------ */

/* Fetches the pauses that other nodes have made or ended, if ours are stale. */
void pause_refresh(struct connectors *all);
/* Marks the pauses as to be read again. A read that is under way is cancelled, because its outdated
 * result would undo a change that was just made here. */
void pause_invalidate(struct connectors *all);
/* Passes the pause of a renamed connector on. pause_forget() follows. */
void pause_inherit(struct connector *successor, struct connector *c);
/* Deletes the pause of a removed connector, so that a later one of its name is not paused. */
void pause_forget(struct connector *c);
void pause_free(struct connector_pause *pause);
