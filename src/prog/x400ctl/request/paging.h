/* SPDX-License-Identifier: Apache-2.0 */
/* Fetches lists that the daemon returns in pages. A page may be short or even empty, because the
 * MTA limits how long it searches for one request. Only the page's member "next" says whether the
 * list goes on. */
#pragma once

#include "prog/x400ctl/request/request.h"

/* Sends the request for the first page, and on later calls for the page after the last answer,
 * whose "next" becomes the parameter cursor_name. Returns false at the end of the list or on
 * failure. */
bool request_next_page(struct request *r, const char *cursor_name);

#define SEARCH_ALL SIZE_MAX /* as a limit: all rows, in pages of the route's own size */

struct search {
    const char *path;          /* may have parameters */
    const char *filter, *sort; /* may be NULL */
    size_t limit;
    int64_t cursor;                      /* of the first page; 0: from the beginning */
    const char *rows_name, *cursor_name; /* NULL: "items" and "cursor" */
    int64_t after; /* for events: only those after this seq; raised to the newest seen */
    bool is_off;   /* set if the answer says that the archive is turned off */
};

/* Passes the rows to each() in the order of the route, until that fails or there are enough. */
typedef int search_row_fn(struct ctl *ctl, json_t *row, void *ctx);
int search_each(struct ctl *ctl, struct search *search, search_row_fn *each, void *ctx);
/* Appends the row to an array. */
search_row_fn search_collect;
/* Collects all rows of a route that gives the newest first, and reverses them, so that the newest
 * is printed last, next to the prompt. The caller owns *items in any case. */
int search_all(struct ctl *ctl, struct search *search, json_t **items);
