/* SPDX-License-Identifier: Apache-2.0 */
/* The pause of a connector. x400.h has what the operator does with it. */
#pragma once

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

struct x400;
struct x400_connector;

struct x400_pause {
    json_t *json;     /* as the API shows it; NULL: there is none */
    int64_t until_ms; /* wall; INT64_MAX: until it is resumed */
    bool urgent_passes;
    bool stale;        /* while they are read: not found in the store yet */
    bool is_inherited; /* by the successor of a removed connector */
    char *former;      /* the DN before a rename, whose note may still stand for it; or NULL */
    struct x400_pause_move *move; /* while it is not known whether that note has been moved */
};

bool x400_is_paused(const struct x400_connector *c);
/* Ready items that may be sent. During a pause all urgent ones count as one. */
size_t x400_sendable(const struct x400_connector *c);
/* Fetches the pauses that other nodes have made or ended, if x400_node.pauses_stale says so. */
void x400_refresh_pauses(struct x400 *x);
/* Something has changed here that a fetch in hand does not know of, and would undo. */
void x400_doubt_pauses(struct x400 *x);
void x400_pause_free(struct x400_pause *pause);
/* The connector is removed: a later one of its name shall not be paused. */
void x400_forget_pause(struct x400_connector *c);
/* Before that, if it has only been renamed. */
void x400_inherit_pause(struct x400_connector *successor, struct x400_connector *c);
