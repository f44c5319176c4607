/* SPDX-License-Identifier: Apache-2.0 */
/* Fetches long lists from the daemon page by page, following the cursor in each answer. */
#include "prog/x400ctl/request/paging.h"

enum { ASKED_AT_ONCE = 1000 };

void note_hints(struct ctl *ctl, const json_t *answer)
{
    json_t *hints = json_object_get(answer, "hints");

    if (hints && !ctl->json)
        x4_json_replace(&ctl->hints, json_incref(hints));
}

void forget_hints(struct ctl *ctl)
{
    x4_json_replace(&ctl->hints, NULL);
}

/* complain() would reformat the addresses in the suggested terms. */
void show_hints(struct ctl *ctl)
{
    fflush(stdout);
    if (ctl->notice)
        print_line(stderr, "%s", json_string_value(ctl->notice));
    x4_json_replace(&ctl->notice, NULL);
    JSON_FOR(hint, ctl->hints) {
        fputs("Hint: ", stderr);
        print_safe(stderr, json_string_value(hint));
        fputc('\n', stderr);
    }
    forget_hints(ctl);
}

/* Each empty page has the hints, but they apply only if the search ends without any rows. */
static void examine_page(struct request *r)
{
    const bool is_last_page = json_is_null(json_object_get(r->json, "next"));

    if (json_array_size(json_object_get(r->json, "items")) > 0 ||
        json_array_size(json_object_get(r->json, "messages")) > 0)
        r->has_rows = true;
    if (is_last_page && !r->has_rows)
        note_hints(r->ctl, r->json);
    if (is_last_page && x4_json_text(r->json, "notice"))
        x4_json_replace(&r->ctl->notice, json_incref(json_object_get(r->json, "notice")));
}

bool request_next_page(struct request *r, const char *cursor_name)
{
    const json_t *next = json_object_get(r->json, "next");
    const size_t len = r->target.len;

    if (r->is_sent && (!next || json_is_null(next)))
        return false;
    if (!r->is_sent && strcmp(r->method, "GET") == 0)
        progress_begin(&r->progress);
    r->progress.reached_ms = x4_json_int(r->json, "reached-ms");
    if (json_is_integer(next))
        request_add_int(r, cursor_name, json_integer_value(next));
    else
        request_add(r, cursor_name, json_string_value(next));
    if (request_send(r))
        examine_page(r);
    r->target.len = len;
    return r->status == EXIT_DONE;
}

bool request_pages(struct request *r, int64_t limit, int64_t page_rows)
{
    const size_t len = r->target.len;
    bool is_incomplete = false;
    json_t *all = NULL;

    for (int64_t missing = limit; missing > 0; r->target.len = len) {
        request_add_int(r, "limit", missing < page_rows ? missing : page_rows);
        if (!request_next_page(r, "cursor"))
            break;
        is_incomplete |= r->is_incomplete;
        missing -= (int64_t)json_array_size(json_object_get(r->json, "items"));
        if (!all)
            all = json_incref(r->json);
        else if (json_array_extend(json_object_get(all, "items"),
                                   json_object_get(r->json, "items")) != 0)
            r->status = complain(EXIT_TEMPORARY, "out of memory");
        json_object_set(all, "next", json_object_get(r->json, "next"));
        json_object_set(all, "notice", json_object_get(r->json, "notice"));
    }
    r->is_incomplete = is_incomplete;
    x4_json_replace(&r->json, all);
    return r->status == EXIT_DONE;
}

/* Asks for no more rows than are missing, because the MTA may have to search long for each. */
static bool next_page(struct request *r, const struct search *s, size_t missing)
{
    const char *cursor_name = s->cursor_name ? s->cursor_name : "cursor";
    const size_t len = r->target.len;
    bool has_page;

    if (s->limit != SEARCH_ALL)
        request_add_int(r, "limit", missing < ASKED_AT_ONCE ? (int64_t)missing : ASKED_AT_ONCE);
    if (s->cursor && !r->is_sent)
        request_add_int(r, cursor_name, s->cursor);
    has_page = request_next_page(r, cursor_name);
    r->target.len = len;
    return has_page;
}

int search_each(struct ctl *ctl, struct search *search, search_row_fn *each, void *ctx)
{
    struct request r = request_begin(ctl, "GET", "%s", search->path);
    const size_t extra = search->detects_more && search->limit != SEARCH_ALL ? 1 : 0;
    size_t missing = search->limit + extra;

    search->has_more = false;
    r.too_long = "the filter is too long";
    request_add(&r, "filter", search->filter);
    request_add(&r, "sort", search->sort);
    if (search->is_for_action)
        request_add(&r, "for-action", "1");
    if (search->after)
        request_add_int(&r, "after", search->after);
    while (missing && next_page(&r, search, missing)) {
        const json_t *rows =
            json_object_get(r.json, search->rows_name ? search->rows_name : "items");

        for (size_t i = 0; r.status == EXIT_DONE && missing && i < json_array_size(rows); i++) {
            json_t *row = json_array_get(rows, i);

            if (missing == extra) {
                search->has_more = true;
                search->first_omitted_ms = x4_json_int(row, "time-ms");
            } else {
                r.status = each(ctl, row, ctx);
            }
            missing--;
        }
        if (x4_json_int(r.json, "newest") > search->after)
            search->after = x4_json_int(r.json, "newest");
        search->retention_days = x4_json_int(r.json, "retention-days");
        search->is_off = json_is_false(json_object_get(r.json, "enabled"));
    }
    return request_end(&r);
}

int search_collect(struct ctl *ctl, json_t *row, void *array)
{
    (void)ctl;
    return json_array_append(array, row) ? complain(EXIT_TEMPORARY, "out of memory") : EXIT_DONE;
}

int search_all(struct ctl *ctl, struct search *search, json_t **items)
{
    json_t *found = json_array();
    const int status = search_each(ctl, search, search_collect, found);

    *items = json_array();
    for (size_t i = json_array_size(found); i > 0; i--)
        json_array_append(*items, json_array_get(found, i - 1));
    json_decref(found);
    return status;
}
