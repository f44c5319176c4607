/* SPDX-License-Identifier: Apache-2.0 */
/* Searches of events and tracking, whose answers end where the MTA has looked long enough. */
#pragma once

#include "prog/x400ctl/ctl.h"

struct search {
    const char *path, *filter;
    size_t limit;   /* 0: all */
    int64_t cursor; /* 0: from the newest on */
    int64_t after;  /* events only; becomes the newest that there was */
};

/* Asks until it has enough. *items is the caller's in any case, and oldest first: so the newest
 * stands beside the prompt. */
int search_all(struct ctl *ctl, struct search *search, json_t **items);
void path_query_int(struct buf *request, const char *name, int64_t value);
