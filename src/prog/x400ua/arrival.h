/* SPDX-License-Identifier: Apache-2.0 */
/* A message or report on its way from the server to the screen or into a folder. Its content goes
 * to a file as it comes. If it is to be kept, that file is in a hidden folder, which gets the other
 * files, is flushed, and only then gets its name. So a folder with a name is complete.
 *
 * After a failure these print why, and return false until arrival_clear(). */
#pragma once

#include "agent/agent.h"

#include <jansson.h>

#define ARRIVAL_CONTENT  "content.ber"
#define ARRIVAL_ENVELOPE "envelope.ber"

struct arrival {
    const char *folder; /* NULL: it is only shown */
    bool json, shows_envelope;
    bool shows_kept; /* What is kept is then shown, and not only named. */
    struct arena arena;
    char *hidden;  /* the folder that is being filled, or NULL */
    FILE *content; /* NULL: nothing has come yet */
    struct slice envelope;
    json_t *entry;    /* its description; NULL: the envelope has not come */
    int64_t returned; /* the child entry that has a report's returned content; 0: none */
    bool is_awaited;  /* It is the tag of an open fetch. */
    bool has_failed;
};

/* Prepares one whose folder and flags are set, and checks that the folder can be written. */
bool arrival_prepare(struct arrival *a);
bool arrival_put(void *unused, void *arrival, struct slice content);
void arrival_set_envelope(struct arrival *a, const struct agent_object *object);
/* The same from the answer to a fetch, if that has an object. */
void arrival_take_fetched(void *arrival, const struct agent_answer *outcome);
void arrival_take_awaited(void *unused, void *arrival, const struct agent_answer *outcome);
/* Shows it, or keeps it and says so. True: whatever was to be kept is on disk. */
bool arrival_finish(struct arrival *a);
/* Removes what has not been kept, and frees all memory. The next one may follow. */
void arrival_clear(struct arrival *a);
