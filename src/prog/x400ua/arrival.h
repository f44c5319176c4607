/* SPDX-License-Identifier: Apache-2.0 */
/* A message or report that is being received, to be displayed or saved in a folder. The content is
 * written to a file as it arrives. A message that is to be saved is assembled in a hidden folder,
 * which is flushed and then renamed, so a visible folder is always complete.
 *
 * After a failure, these functions print the error, and return false until arrival_clear() is
 * called. */
#pragma once

#include "agent/agent.h"

#include <jansson.h>

#define ARRIVAL_CONTENT  "content.ber"
#define ARRIVAL_ENVELOPE "envelope.ber"

struct arrival {
    const char *folder; /* where to save the message; NULL to only display it */
    bool json, shows_envelope;
    bool shows_saved; /* Display a saved message in full, instead of a summary line. */
    struct arena arena;
    char *hidden;  /* the folder that is being filled, or NULL */
    FILE *content; /* NULL until the first data arrives */
    struct slice envelope;
    json_t *entry;    /* the JSON description; NULL until the envelope has arrived */
    int64_t returned; /* the child entry that has a report's returned content; 0: none */
    bool is_awaited;  /* A fetch for this arrival is outstanding. */
    bool has_failed;
};

/* Initialises an arrival whose folder and flags are set, and checks that the folder is writable. */
bool arrival_prepare(struct arrival *a);
bool arrival_put(void *unused, void *arrival, struct slice content);
void arrival_set_envelope(struct arrival *a, const struct agent_object *object);
/* These call arrival_set_envelope() if the answer to a fetch contains a message or report. */
void arrival_on_fetched(void *arrival, const struct agent_answer *outcome);
void arrival_on_prefetched(void *unused, void *arrival, const struct agent_answer *outcome);
/* Displays the message, or saves it and prints a summary. If this returns true, any saved files are
 * safely on disk. */
bool arrival_finish(struct arrival *a);
/* Removes incomplete files and frees all memory. The struct can then be reused. */
void arrival_clear(struct arrival *a);
