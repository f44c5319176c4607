/* SPDX-License-Identifier: Apache-2.0 */
/* Selects the items of a bulk command (bulk.h). */
#include "prog/x400ctl/request/bulk.h"

#include "base/json_time.h"
#include "base/words.h"
#include "prog/x400ctl/request/paging.h"

#include <stdlib.h>

/* The servers keep keys for a day, which leaves time for the resumed run itself. */
enum { RESUMABLE_HOURS = 20 };

/* Returns the length of a filter's text up to the next blank that is not quoted. */
static size_t word_length(const char *text)
{
    bool is_quoted = false;
    size_t len = 0;

    for (; text[len] && (is_quoted || !strchr(" \t\r\n", text[len])); len++) {
        if (text[len] == '"')
            is_quoted = !is_quoted;
        else if (is_quoted && text[len] == '\\' && text[len + 1])
            len++;
    }
    return len;
}

/* Copies the value of since: or until: as an absolute time, and returns its length. */
static size_t copy_time(struct bulk *b, const char *value, struct buf *out)
{
    const size_t len =
        *value == '"' ? word_length(value) : filter_quantity_length(FILTER_UNTIL, value, b->run_ms);
    const struct slice text = slice_trim(slice_make(value, len), "\"");
    const bool lacks_closing_quote = *value == '"' && value[len - 1] != '"';
    const struct instant at = instant_read(phrase_of("%.*s", SLICE_ARG(text)).text, b->run_ms, 0);

    if (at.is_valid && !lacks_closing_quote)
        buf_printf(out, "\"%.19s.%03dZ\"", utc_text(at.ms).text, (int)(at.ms % SECOND_MS));
    else
        buf_append(out, value, len);
    return len;
}

/* For a resumable command, since:-1h would omit the oldest messages when it is resumed. */
static void fix_times(struct bulk *b, const char *text)
{
    struct buf out;

    buf_init(&out, PATH_MAX_LEN);
    while (*text) {
        const size_t name_len = strcspn(text, ":=");
        const bool is_time = text[name_len] && words_find("since|until|-since|-until",
                                                          slice_make(text, name_len)) >= 0;
        size_t len = is_time ? name_len + 1 : word_length(text);

        if (len == 0)
            len = 1;
        buf_append(&out, text, len);
        text += len;
        if (is_time)
            text += copy_time(b, text, &out);
    }
    b->filter = arena_keep_str(&b->ctl->names, &out);
    if (!b->filter)
        b->status = complain(EXIT_USAGE, "the filter is too long");
}

static void identify_run(struct bulk *b)
{
    const int64_t now_ms = x4_json_int(fetch(b->ctl, "/v1/status", NULL, &b->status), "now-ms");
    const char *resumed = args_option(&b->ctl->args, "resume");

    b->run_ms = now_ms;
    if (!resumed || b->status != EXIT_DONE)
        return;
    b->run_ms = value_is_id(resumed) ? strtoll(resumed, NULL, 10) : 0;
    if (b->run_ms > now_ms || now_ms - b->run_ms > (int64_t)RESUMABLE_HOURS * HOUR_MS)
        b->status =
            complain(EXIT_USAGE,
                     "--resume: expected the number of a run that began within the last %d hours",
                     RESUMABLE_HOURS);
}

void bulk_begin(struct bulk *b, const char *list)
{
    const char *filter = args_option(&b->ctl->args, "filter");

    b->affected = affected_begin(b->ctl, list);
    b->items = keep(b->ctl, json_array());
    b->groups = keep(b->ctl, json_object());
    b->places = keep(b->ctl, json_object());
    b->skipped = keep(b->ctl, json_object());
    if (filter && !filter[strspn(filter, " \t\r\n")])
        b->status =
            complain(EXIT_USAGE, "--filter is empty; to select all %s, use until:now", b->many);
    b->filter = filter;
    if (!b->is_resumable)
        return;
    identify_run(b);
    if (filter && b->status == EXIT_DONE)
        fix_times(b, filter);
}

json_t *bulk_find(struct bulk *b, struct ctl *source, const char *path)
{
    json_t *found = keep(b->ctl, json_array());
    json_t *rows = NULL;

    if (b->status == EXIT_DONE)
        b->status = search_all(
            source, &(struct search){path, b->filter, .limit = SEARCH_ALL, .is_for_action = true},
            &rows);
    JSON_FOR(row, rows) {
        /* A resumed run must not select the copies that the first run has sent. */
        const bool is_too_new = b->is_resumable && x4_json_int(row, "time-ms") > b->run_ms;

        if (is_too_new && !args_option(&b->ctl->args, "resume"))
            bulk_skip(b, "dated after the start of this command");
        if (b->status == EXIT_DONE && !is_too_new)
            b->status = search_collect(b->ctl, row, found);
    }
    json_decref(rows);
    return found;
}

static void count(json_t *counts, const char *name)
{
    /* A long name may have been truncated within a character. */
    json_object_set_new_nocheck(counts, name, json_integer(x4_json_int(counts, name) + 1));
}

json_t *bulk_add(struct bulk *b, const char *id, int64_t time_ms, const char *group)
{
    json_t *item = json_pack("{s:s}", "id", id);

    if (json_array_append_new(b->items, item)) {
        b->status = complain(EXIT_TEMPORARY, "out of memory");
        return NULL;
    }
    if (!b->oldest_ms || time_ms < b->oldest_ms)
        b->oldest_ms = time_ms;
    if (time_ms > b->newest_ms)
        b->newest_ms = time_ms;
    if (group)
        count(b->groups, group);
    return item;
}

void bulk_count_place(struct bulk *b, const char *place)
{
    count(b->places, place);
}

void bulk_skip(struct bulk *b, const char *reason)
{
    count(b->skipped, reason);
}
