/* SPDX-License-Identifier: Apache-2.0 */
/* state.db: rows of octets that expire. Failures are told as events. */
#pragma once

#include "gateway/gateway.h"
#include "mixer/address/memory.h"

/* Behind those of enum mixer_table. */
enum state_table {
    STATE_DONE = MIXER_TABLES, /* lists: progress.h */
    STATE_ATTEMPTS,            /* lists: attempt.h */
    STATE_OFFERS,              /* lists: arrival.h */
    STATE_VERSIONS,            /* of the settings, that attempts name */
    STATE_FAILURES,            /* messages on which a converter has failed */
    STATE_RATES,
    STATE_SETTINGS,
    STATE_TABLES,
};

struct state_row {
    unsigned table;
    struct slice key, value;
};

/* Sets g->state. X4_EBUSY: another gateway has it. X4_EUNSUPP: it is of a version that we cannot
 * read, and stays as it is. */
int state_open(struct gateway *g, struct why *why);
/* Would its version or damage keep the gateway from starting? X4_OK also if it is missing, in use,
 * or not for this user to read. */
int state_check(const struct gateway *g, struct why *why);
void state_close(struct state **state);

/* X4_ENOTFOUND */
int state_get(struct state *s, unsigned table, struct slice key, struct arena *arena,
              struct slice *value);
/* A row outlasts the process. */
int state_put(struct state *s, unsigned table, struct slice key, struct slice value);
/* All of them or none, which writes less than one by one. */
int state_put_all(struct state *s, const struct state_row *rows, size_t count);
/* All rows so far also outlast a power failure. */
int state_flush(struct state *s);
/* Adds an entry to a list; the keys of a table have one length. Returns its number, or an error. */
int64_t state_append(struct state *s, unsigned table, struct slice key, const struct buf *entry);
void state_withdraw(struct state *s, int64_t entry);
/* All entries, joined in their order. */
int state_list(struct state *s, unsigned table, struct slice key, struct buf *out);
/* Adds to a number, which starts at 0 and expires counted from then. Returns it, or an error. */
int64_t state_add(struct state *s, unsigned table, struct slice key, int64_t amount);
/* Deletes a portion of what has expired. */
void state_sweep(struct state *s);
struct mixer_memory state_memory(struct state *s);
/* Returns X4_EIO. */
int why_no_state(struct why *why);
