/* SPDX-License-Identifier: Apache-2.0 */
/* state.db: rows of octets that expire. Failures are told as events. */
#pragma once

#include "mixer/address/memory.h"
#include "prog/x400gw/gateway.h"

/* Behind those of enum mixer_table. */
enum state_table {
    STATE_DONE = MIXER_TABLES, /* SMTP transactions that are not to be repeated */
    STATE_FAILURES,            /* messages on which a converter has failed */
    STATE_RATES,
    STATE_SETTINGS,
    STATE_TABLES,
};

/* Sets g->state. X4_EBUSY: another gateway has it. */
int state_open(struct gateway *g, struct why *why);
void state_close(struct state **state);

/* X4_ENOTFOUND */
int state_get(struct state *s, unsigned table, struct slice key, struct arena *arena,
              struct slice *value);
/* A row outlasts the process; one of STATE_DONE also a power failure, with all before it. */
int state_put(struct state *s, unsigned table, struct slice key, struct slice value);
/* Adds to a number, which starts at 0 and expires counted from then. Returns it, or an error. */
int64_t state_add(struct state *s, unsigned table, struct slice key, int64_t amount);
/* Deletes a portion of what has expired. */
void state_sweep(struct state *s);
struct mixer_memory state_memory(struct state *s);
