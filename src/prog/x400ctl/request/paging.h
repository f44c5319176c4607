/* SPDX-License-Identifier: Apache-2.0 */
/* Fetches lists that the daemon returns in pages. A page may be short or even empty, because the
 * MTA limits how long it searches for one request. Only the page's member "next" says whether the
 * list goes on. While a slow list is being fetched, a terminal shows the progress. */
#pragma once

#include "prog/x400ctl/request/request.h"

/* Requests the first page, or on later calls the next page, by passing the previous response's
 * "next" as the parameter cursor_name. Returns false at the end of the list or on failure. */
bool request_next_page(struct request *r, const char *cursor_name);

/* Fetches up to limit rows, at most page_rows per request. r->json is then the first page with the
 * "items" of all pages and the "next" of the last page. Returns false on failure. */
bool request_pages(struct request *r, int64_t limit, int64_t page_rows);

/* If a search has found nothing, or a part of its period has expired, prints x400d's explanation on
 * standard error. This is called at the end of every command. A command that combines searches
 * calls forget_hints() if any of them has found something. */
void show_hints(struct ctl *ctl);
void forget_hints(struct ctl *ctl);
/* Keeps the hints of a response for show_hints(). The functions in this file do that themselves. */
void note_hints(struct ctl *ctl, const json_t *answer);

#define SEARCH_ALL SIZE_MAX /* limit that fetches all rows, with the default page size */

struct search {
    const char *path;          /* may include query parameters */
    const char *filter, *sort; /* may be NULL */
    size_t limit;
    int64_t cursor;                      /* where the first page starts; 0: at the beginning */
    const char *rows_name, *cursor_name; /* NULL: "items" and "cursor" */
    /* For events: return only higher sequence numbers. Updated to the newest number seen. */
    int64_t after;
    bool is_for_action;       /* x400d then refuses a filter that matches inside another name. */
    bool is_off;              /* set if the answer says that the archive is turned off */
    long long retention_days; /* set if the answer says how long its rows are kept */
    /* With detects_more, one row beyond the limit is fetched, and has_more is set if it exists. */
    bool detects_more, has_more;
    int64_t first_omitted_ms; /* with has_more: the time-ms of that row */
};

/* search_each() calls each() for every row, in the server's order, until the callback fails or the
 * limit is reached. */
typedef int search_row_fn(struct ctl *ctl, json_t *row, void *ctx);
int search_each(struct ctl *ctl, struct search *search, search_row_fn *each, void *ctx);
/* Appends the row to an array. */
search_row_fn search_collect;
/* Collects all rows of a route that returns the newest first, and reverses them, so that the newest
 * is printed last, next to the prompt. The caller owns *items in any case. */
int search_all(struct ctl *ctl, struct search *search, json_t **items);
