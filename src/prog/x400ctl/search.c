/* SPDX-License-Identifier: Apache-2.0 */
#include "prog/x400ctl/search.h"

#include <inttypes.h>

enum { ASKED_AT_ONCE = 1000 };

void path_query_int(struct buf *request, const char *name, int64_t value)
{
    char text[24];

    snprintf(text, sizeof(text), "%" PRId64, value);
    path_query(request, name, text);
}

static int ask(struct ctl *ctl, const struct search *s, size_t missing, struct answer *answer)
{
    struct buf request;
    int status;

    buf_init(&request, PATH_MAX_LEN);
    buf_printf(&request, "GET %s", s->path);
    path_query(&request, "filter", s->filter);
    if (s->limit)
        path_query_int(&request, "limit",
                       missing < ASKED_AT_ONCE ? (int64_t)missing : ASKED_AT_ONCE);
    if (s->cursor)
        path_query_int(&request, "cursor", s->cursor);
    if (s->after)
        path_query_int(&request, "after", s->after);
    status = api(ctl, buf_cstr(&request) ? buf_cstr(&request) : "GET /", NULL, answer);
    buf_free(&request);
    return status;
}

int search_all(struct ctl *ctl, struct search *search, json_t **items)
{
    struct search rest = *search;
    json_t *found = json_array();
    int status;

    do {
        struct answer answer;

        status = ask(ctl, &rest, rest.limit - json_array_size(found), &answer);
        json_array_extend(found, json_object_get(answer.json, "items"));
        rest.cursor = int_member(answer.json, "next");
        if (int_member(answer.json, "newest") > search->after)
            search->after = int_member(answer.json, "newest");
        answer_free(&answer);
    } while (rest.cursor && (!rest.limit || json_array_size(found) < rest.limit));
    *items = json_array();
    for (size_t i = json_array_size(found); i > 0; i--)
        json_array_append(*items, json_array_get(found, i - 1));
    json_decref(found);
    return status;
}
