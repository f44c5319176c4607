/* SPDX-License-Identifier: Apache-2.0 */
/* Parses the search parameters of a request: filter, page and sort order. This file also restricts
 * content searches to users who may read contents, keeps content terms out of the event log, and
 * lists the fields that a user can search. */
#include "api/spec/rights.h"
#include "base/ascii.h"
#include "base/compare.h"
#include "base/error.h"
#include "base/words.h"
#include "management/search/search.h"

#include <stdlib.h>

enum { BAD_REQUEST = 400 };

/* A term without a field name counts as a content term if the search also matches it against
 * subjects. */
static bool is_about_contents(const struct search *s, const struct filter_term *term)
{
    const struct filter_field *field = s->source->fields;

    if (term->field != FILTER_ANY_FIELD)
        return field[term->field].reach != FILTER_OPEN;
    while (field->name && field->reach != FILTER_CONTENTS)
        field++;
    return field->name && s->sees_contents;
}

static void refuse_syntax(const struct filter_error *why, struct admin_reply *reply)
{
    json_t *term = json_pack("{s:i, s:i, s:s?}", "at", (int)why->at, "length", (int)why->len,
                             "meant", *why->meant ? why->meant : NULL);

    admin_reply_json_status(reply, BAD_REQUEST,
                            json_pack("{s:s, s:s+, s:s, s:o}", "error", "syntax", "message",
                                      "filter: ", why->text, "where", "filter", "filter", term));
}

static bool has_rights(struct search *s, struct admin_reply *reply)
{
    s->sees_contents = s->filter->terms && (admin_reply_rights(reply) & API_CONTENTS);
    for (const struct filter_term *t = s->filter->terms; t && !s->sees_contents; t = t->next) {
        const bool is_id_term =
            t->field != FILTER_ANY_FIELD && strcmp(s->source->fields[t->field].name, "id") == 0;

        if (is_about_contents(s, t)) {
            admin_reply_error(reply, X4_EDENIED, "filter: %s may not search by %s without %s",
                              admin_reply_user(reply), s->source->fields[t->field].name,
                              api_right_holder(API_CONTENTS));
            return false;
        }
        /* Even the number of matches would reveal to a gateway who writes to whom. */
        if ((admin_reply_rights(reply) & API_GATEWAY) && !is_id_term) {
            admin_reply_error(reply, X4_EDENIED, "filter: a gateway may search only by id");
            return false;
        }
    }
    return true;
}

bool search_read_filter(struct search *s, const char *text, struct admin_reply *reply)
{
    struct filter_error why;
    int error = X4_ENOMEM;

    s->filter_text = arena_str(&s->task.arena, slice_str(text ? text : ""));
    if (s->filter_text)
        error = filter_parse(&(struct filter_source){s->filter_text, s->source->fields, s->now_ms},
                             &s->task.arena, &s->filter, &why);
    if (error == X4_ESYNTAX)
        refuse_syntax(&why, reply);
    else if (error && reply)
        admin_reply_error(reply, error, "%s", x4_strerror(error));
    else if (!error)
        filter_period(s->filter, &s->since_ms, &s->until_ms);
    return !error && has_rights(s, reply);
}

/* Finds the next term about contents in the order of the text. The filter keeps its terms in the
 * order of their fields. */
static const struct filter_term *next_about_contents(const struct search *s, const uint8_t *from)
{
    const struct filter_term *first = NULL;

    for (const struct filter_term *t = s->filter->terms; t; t = t->next) {
        if (is_about_contents(s, t) && t->typed.p >= from &&
            (!first || t->typed.p < first->typed.p))
            first = t;
    }
    return first;
}

const char *search_redacted_filter(struct search *s)
{
    struct slice rest = slice_str(s->filter_text);
    const char *text = "";
    const struct filter_term *t = next_about_contents(s, rest.p);

    while (text && t) {
        const size_t before = (size_t)(t->typed.p - rest.p);
        const char *name = t->field == FILTER_ANY_FIELD ? "" : s->source->fields[t->field].name;

        text = arena_printf(&s->task.arena, "%s%.*s%s%s%s(withheld)", text, (int)before, rest.p,
                            t->negated ? "-" : "", name, *name ? ":" : "");
        rest = slice_from(rest, before + t->typed.len);
        t = next_about_contents(s, rest.p);
    }
    if (text)
        text = arena_printf(&s->task.arena, "%s%.*s", text, SLICE_ARG(rest));
    return text ? text : "(withheld)";
}

void search_read_page(struct search *s, const struct admin_query *query)
{
    s->cursor = admin_query_int(query, "cursor", 0);
    s->rows_left = admin_query_int(query, "limit", ADMIN_PAGE_ROWS);
    s->runs_to_completion = false;
}

/* An empty list is refused, because it must not come to mean all rows. */
static int read_id_list(struct search *s, const char *text, struct search_ids *out)
{
    if (!text)
        return X4_OK;
    out->sorted = arena_array(&s->task.arena, strlen(text) / 2 + 1, sizeof(*out->sorted));
    if (!out->sorted)
        return X4_ENOMEM;
    while (ascii_is_digit((uint8_t)*text)) {
        char *end;

        out->sorted[out->count++] = strtoll(text, &end, 10);
        if (!*end) {
            qsort(out->sorted, out->count, sizeof(*out->sorted), compare_int64);
            return X4_OK;
        }
        text = end + (*end == ',');
    }
    return X4_EINVAL;
}

bool search_read_ids(struct search *s, const struct admin_query *query)
{
    int error = read_id_list(s, admin_query_text(query, "ids"), &s->only);

    if (!error)
        error = read_id_list(s, admin_query_text(query, "except"), &s->except);
    if (error == X4_EINVAL)
        task_refuse(s, error, "ids, except: must be numbers, separated by commas");
    else if (error)
        task_finish(s, error);
    return !error;
}

bool search_ids_have(const struct search_ids *ids, int64_t id)
{
    return ids->count && bsearch(&id, ids->sorted, ids->count, sizeof(id), compare_int64);
}

bool search_wants_id(const struct search *s, int64_t id)
{
    return (s->only.count == 0 || search_ids_have(&s->only, id)) &&
           !search_ids_have(&s->except, id);
}

int search_read_sort(const char *text, const char *sorts, bool *reversed, struct admin_reply *reply)
{
    int sort;

    *reversed = text && *text == '-';
    sort = text ? words_index(sorts, text + *reversed) : 0;
    if (sort < 0)
        admin_reply_error(reply, X4_EINVAL,
                          "sort: must be one of %s; a leading - reverses the order", sorts);
    return sort;
}

static json_t *words_json(const char *words)
{
    json_t *list = json_array();

    for (struct slice rest = slice_str(words); rest.len;) {
        const struct slice word = slice_take_until(&rest, '|');

        json_array_append_new(list, json_stringn((const char *)word.p, word.len));
    }
    return list;
}

static json_t *shown_words_json(const struct filter_field *field)
{
    struct buf words;
    json_t *list;

    if (!field->synonyms)
        return NULL;
    buf_init(&words, FILTER_TEXT_MAX);
    filter_shown_words(field, &words);
    list = words_json(buf_cstr(&words));
    buf_free(&words);
    return list;
}

void search_answer_fields(const struct filter_field *fields, struct admin_reply *reply)
{
    json_t *list = json_array();

    for (const struct filter_field *f = fields; f->name; f++) {
        if (f->reach == FILTER_OPEN || (admin_reply_rights(reply) & API_CONTENTS))
            json_array_append_new(list, json_pack("{s:s, s:s, s:o, s:o*, s:s}", "name", f->name,
                                                  "type", filter_type_name(f->type), "words",
                                                  words_json(f->words), "shown-words",
                                                  shown_words_json(f), "description", f->doc));
    }
    admin_reply_json(reply, list);
}
