/* SPDX-License-Identifier: Apache-2.0 */
#include "prog/x400ctl/request/paging.h"

#include <inttypes.h>

enum { ASKED_AT_ONCE = 1000 };

void api_add_parameter_int(struct buf *request, const char *name, int64_t value)
{
    char text[24];

    snprintf(text, sizeof(text), "%" PRId64, value);
    api_add_parameter(request, name, text);
}

/* next: of the page before, or NULL. */
static int ask(struct ctl *ctl, const struct search *s, size_t missing, const json_t *next,
               struct answer *answer)
{
    const char *cursor = s->cursor_name ? s->cursor_name : "cursor";
    struct buf request;
    int status;

    buf_init(&request, PATH_MAX_LEN);
    buf_printf(&request, "GET %s", s->path);
    api_add_parameter(&request, "filter", s->filter);
    api_add_parameter(&request, "sort", s->sort);
    if (s->limit != SEARCH_ALL)
        api_add_parameter_int(&request, "limit",
                              missing < ASKED_AT_ONCE ? (int64_t)missing : ASKED_AT_ONCE);
    if (json_is_integer(next))
        api_add_parameter_int(&request, cursor, json_integer_value(next));
    else
        api_add_parameter(&request, cursor, json_string_value(next));
    if (s->after)
        api_add_parameter_int(&request, "after", s->after);
    status = buf_cstr(&request) ? api(ctl, buf_cstr(&request), NULL, answer)
                                : complain(EXIT_USAGE, "the filter is too long");
    buf_free(&request);
    return status;
}

int search_each(struct ctl *ctl, struct search *search, search_row_fn *each, void *ctx)
{
    const struct search asked = *search;
    size_t missing = asked.limit;
    json_t *next = asked.cursor ? json_integer(asked.cursor) : NULL;
    int status;

    do {
        struct answer page = {.status = 0};
        const json_t *rows;

        status = ask(ctl, &asked, missing, next, &page);
        rows = json_object_get(page.json, asked.rows_name ? asked.rows_name : "items");
        for (size_t i = 0; status == EXIT_DONE && missing && i < json_array_size(rows); i++) {
            status = each(ctl, json_array_get(rows, i), ctx);
            missing--;
        }
        if (int_member(page.json, "newest") > search->after)
            search->after = int_member(page.json, "newest");
        search->is_off = json_is_false(json_object_get(page.json, "enabled"));
        json_decref(next);
        next = json_incref(json_object_get(page.json, "next"));
        answer_free(&page);
    } while (status == EXIT_DONE && missing && next && !json_is_null(next));
    json_decref(next);
    return status;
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
