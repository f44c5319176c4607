/* SPDX-License-Identifier: Apache-2.0 */
/* Shows whose mail a bulk command affects, in its dry run and before its question. The command
 * counts the addresses of its selection, and x400d describes them (POST /v1/affected). */
#pragma once

#include "base/json_tally.h"
#include "prog/x400ctl/request/request.h"

struct affected {
    struct ctl *ctl;
    const char *list; /* the list that the items are from, such as "archive" */
    struct tally from, to;
    bool is_approximate;
    long long unexamined; /* selected items whose addresses are unknown */
};

struct affected affected_begin(struct ctl *ctl, const char *list);
/* Each of these counts one selected row of the API: an EntrySummary, ArchiveEntry or AftnEntry. */
void affected_add_entry(struct affected *a, const json_t *entry);
void affected_add_archived(struct affected *a, const json_t *entry);
void affected_add_aftn(struct affected *a, const json_t *entry);
/* Returns x400d's description, which is valid until the command ends, or NULL. */
json_t *affected_describe(const struct affected *a);
/* Prints a description, which may be NULL. If standard output is read by a script, the description
 * goes to standard error. */
void affected_show(const json_t *description);
