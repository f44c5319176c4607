/* SPDX-License-Identifier: Apache-2.0 */
/* Lists the cases that match a filter. One request examines at most `limit` cases, so that it
 * cannot delay operator commands. A page may therefore be short or empty. */
#include "prog/x400aftn/position/request.h"

#include "filter/filter.h"
#include "prog/x400aftn/position/in_doubt.h"

enum { PAGE_ROWS = 100 };
enum { CASE_FIELDS(JOURNAL_FIELD_CONSTANT) };
static const struct filter_field fields[] = {CASE_FIELDS(JOURNAL_FIELD_ROW){NULL}};

static bool message_matches(const struct topic *t, enum entry_field field,
                            const struct filter_term *term)
{
    struct slice text;

    for (size_t n = 0; entry_text(acted_on(t), field, n, &text); n++) {
        if (text.len && filter_text(term, text))
            return true;
    }
    return false;
}

static bool matches_term(void *row, size_t field, const struct filter_term *term)
{
    const struct topic *t = row;

    switch (field) {
    case CASE_SINCE:
    case CASE_UNTIL: return filter_number(term, t->c.time_ms);
    case CASE_NUMBER: return filter_number(term, t->c.id);
    case CASE_KIND: return filter_text(term, slice_str(case_kind_name(&t->c)));
    case CASE_TITLE: return filter_text(term, slice_str(case_kind_of(&t->c)->title));
    case CASE_ALARM: return filter_text(term, slice_str(t->c.is_alarm ? "yes" : "no"));
    case CASE_ADDRESS: return t->c.address && filter_text(term, slice_str(t->c.address));
    case CASE_PRIORITY: return message_matches(t, BY_PRIORITY, term);
    case CASE_FROM: return message_matches(t, BY_FROM, term);
    default: return message_matches(t, BY_TO, term);
    }
}

/* A case is listed even if its message cannot be read. */
static void add_if_matching(const struct request *r, const struct filter *filter, int64_t id,
                            json_t *items)
{
    struct request one = {r->g, r->settings};
    struct topic t;

    arena_init(&one.arena, POSITION_ARENA);
    (void)topic_of_case(&one, id, &t);
    if (t.c.kind && filter_matches(filter, matches_term, &t)) {
        json_t *row = in_doubt_case_json(r->g, &t.c);

        if (t.entry.kept.serial)
            json_object_set_new(row, "message", entry_json(&t.entry, false));
        /* Only a filter selects cases for a bulk action. */
        if (x4_json_text(r->params, "filter"))
            actions_describe_for_bulk(&one, &t, row);
        json_array_append_new(items, row);
    }
    arena_free(&one.arena);
}

int answer_cases(struct request *r)
{
    const struct filter_source source = {x4_json_text(r->params, "filter"), fields,
                                         clock_wall_ms()};
    const json_int_t limit = x4_json_int(r->params, "limit");
    struct case_page page = {x4_json_int(r->params, "cursor"),
                             limit > 0 ? (size_t)limit : PAGE_ROWS};
    struct filter_error wrong = {.at = 0};
    const struct filter *filter;
    json_t *items;
    int error;

    if (filter_parse(&source, &r->arena, &filter, &wrong))
        return why_set(&r->why, X4_EINVAL, "filter: %s", wrong.text);
    error = cases_list(r->g, x4_json_flag(r->params, "closed"), &page);
    items = json_array();
    for (size_t i = 0; i < page.count; i++)
        add_if_matching(r, filter, page.ids[i], items);
    r->answer = json_pack("{s:o, s:o?, s:o*}", "items", items, "next",
                          page.cursor ? position_id_json(page.cursor) : NULL, "filtered",
                          source.text && *source.text ? json_true() : NULL);
    return error;
}
