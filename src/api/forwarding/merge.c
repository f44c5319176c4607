/* SPDX-License-Identifier: Apache-2.0 */
/* Merges the JSON answers of several nodes of a cluster into the one that a single node with all
 * queues would have given. The three general ways come first: taking the first answer, adding
 * numbers, and joining lists. Special ones follow for pages of the queue, dry runs, jobs,
 * connectors, and the list of what needs attention. */
#include "api/forwarding/merge.h"

#include "base/compare.h"
#include "base/error.h"
#include "base/json.h"
#include "base/words.h"
#include "management/attention/attention.h"
#include "management/queue/queue.h"

#include <assert.h>
#include <stdlib.h>

json_t *merge_first(json_t *answers, const json_t *request)
{
    (void)request;
    assert(json_object_size(answers) > 0);
    return json_incref(json_object_iter_value(json_object_iter(answers)));
}

/* The answer may be a page of the queue, a dry run, or the result of a command. */
static bool has_found_items(const json_t *answer)
{
    return x4_json_int(answer, "total") || x4_json_int(answer, "matched") ||
           x4_json_int(answer, "done") || x4_json_int(answer, "refused") ||
           json_object_size(json_object_get(answer, "skipped"));
}

json_t *merge_sums(json_t *answers, const json_t *request)
{
    json_t *sum = json_object();
    bool has_found = false;

    (void)request;
    JSON_FOR_MEMBER(node, answer, answers) {
        control_add_figures(sum, answer);
        has_found |= has_found_items(answer);
    }
    if (has_found) /* Any hints are from a node that has found nothing. */
        json_object_del(sum, "hints");
    return sum;
}

static void append_from(json_t *all, json_t *list, const char *node)
{
    JSON_FOR(item, list)
        json_object_set_new(item, "node", json_string(node));
    json_array_extend(all, list);
}

json_t *merge_lists(json_t *answers, const json_t *request)
{
    json_t *all = json_array();

    (void)request;
    JSON_FOR_MEMBER(node, list, answers)
        append_from(all, list, node);
    return all;
}

/* Each response is a list. Merges the elements that have the same value for the given key. */
static json_t *merge_by(json_t *answers, const char *key, merge_fn *merge)
{
    json_t *groups = json_object();
    json_t *all = json_array();

    JSON_FOR_MEMBER(name, value, answers) {
        JSON_FOR(element, value) {
            if (!json_object_get(groups, x4_json_text_or(element, key, "")))
                json_object_set_new(groups, x4_json_text_or(element, key, ""), json_object());
            json_object_set(json_object_get(groups, x4_json_text_or(element, key, "")), name,
                            element);
        }
    }
    JSON_FOR_MEMBER(name, value, groups)
        json_array_append_new(all, merge(value, NULL));
    json_decref(groups);
    return all;
}

/* Returns a sorted copy of the list, and takes the reference of the original. */
static json_t *sorted(json_t *list, int (*compare)(const void *, const void *))
{
    const size_t count = json_array_size(list);
    json_t **elements = calloc(count + 1, sizeof(json_t *));
    json_t *out = elements ? json_array() : NULL;

    for (size_t i = 0; out && i < count; i++)
        elements[i] = json_array_get(list, i);
    if (out)
        qsort(elements, count, sizeof(json_t *), compare);
    for (size_t i = 0; out && i < count; i++)
        json_array_append(out, elements[i]);
    free(elements);
    json_decref(list);
    return out;
}

/* ---- the queue ------------------------------------------------------------------------------- */

/* A cursor is "KEY_ID", the sort key and the id of a row (management/queue/item_page.c). */
static int compare_cursors(const char *a, const char *b)
{
    char *rest_a, *rest_b;
    long long x = strtoll(a, &rest_a, 10), y = strtoll(b, &rest_b, 10);

    if (x == y && *rest_a && *rest_b) {
        x = strtoll(rest_a + 1, NULL, 10);
        y = strtoll(rest_b + 1, NULL, 10);
    }
    return COMPARE(x, y);
}

static int by_cursor(const void *a, const void *b)
{
    return compare_cursors(x4_json_text_or(*(json_t *const *)a, "cursor", ""),
                           x4_json_text_or(*(json_t *const *)b, "cursor", ""));
}

/* Each node has sent its own first page. The merged page must end no later than the earliest of
 * them, because the next rows of the node whose page ends first may sort before rows that the
 * others have sent. */
json_t *merge_pages(json_t *answers, const json_t *request)
{
    const char *given = x4_json_text_or(json_object_get(request, "params"), "limit", "");
    const size_t limit = *given ? strtoul(given, NULL, 10) : ADMIN_PAGE_ROWS;
    json_t *rows = json_array();
    json_t *shown = json_array();
    json_t *page;
    const char *end = "";

    JSON_FOR_MEMBER(node, own, answers) {
        const char *next = x4_json_text_or(own, "next", "");

        append_from(rows, json_object_get(own, "items"), node);
        json_object_del(own, "items");
        if (!*next)
            continue;
        if (!*end || compare_cursors(next, end) < 0)
            end = next;
    }
    rows = sorted(rows, by_cursor);
    JSON_FOR_AT(i, row, rows) {
        const char *cursor = x4_json_text_or(row, "cursor", "");

        if (*end && compare_cursors(cursor, end) > 0)
            break;
        json_array_append(shown, row);
        if (i + 1 == limit && limit < json_array_size(rows))
            end = cursor;
    }
    page = rows ? merge_sums(answers, request) : NULL;
    json_object_set_new(page, "items", shown);
    json_object_set_new(page, "next", *end ? json_string(end) : json_null());
    json_decref(rows);
    return page;
}

/* If the command names items by their ids, each node reports as missing those that other nodes
 * have. These are subtracted from the sum, which leaves the items that no node has. */
json_t *merge_previews(json_t *answers, const json_t *request)
{
    const char *missing = queue_command_refusal(NULL, X4_ENOTFOUND);
    const json_int_t nodes = (json_int_t)json_object_size(answers);
    json_t *sum = merge_sums(answers, request);
    json_t *skipped = json_object_get(sum, "skipped");
    json_int_t examined = x4_json_int(sum, "matched");
    json_int_t missing_everywhere;

    JSON_FOR_MEMBER(why, count, skipped)
        examined += json_integer_value(count);
    missing_everywhere = x4_json_int(skipped, missing) - examined / nodes * (nodes - 1);
    if (missing_everywhere > 0)
        json_object_set_new(skipped, missing, json_integer(missing_everywhere));
    else
        json_object_del(skipped, missing);
    return sum;
}

/* The states of a job, from the least advanced to the most. */
static int progress_of(const json_t *job)
{
    return words_index("selected|holding|waiting|running|undoing|stopped|done",
                       x4_json_text_or(job, "state", ""));
}

/* Each node runs a part of a job, and the job has the state of its slowest part. Each part knows
 * the size of the whole job, so the items that no part accounts for must be those of a node that
 * has died. */
json_t *merge_job(json_t *answers, const json_t *request)
{
    json_t *job = merge_sums(answers, request), *slowest = NULL;
    json_int_t lost;

    JSON_FOR_MEMBER(node, part, answers) {
        if (!slowest || progress_of(part) < progress_of(slowest))
            slowest = part;
    }
    json_object_set(job, "state", json_object_get(slowest, "state"));
    json_object_set(job, "due-ms", json_object_get(slowest, "due-ms"));
    json_object_del(job, "whole");
    lost = x4_json_int(slowest, "whole") - x4_json_int(job, "of");
    if (lost > 0) {
        json_object_set(job, "of", json_object_get(slowest, "whole"));
        json_object_set_new(json_object_get(job, "refused"),
                            "the node no longer reports the status of this job; check the queue",
                            json_integer(lost));
    }
    return job;
}

json_t *merge_jobs(json_t *answers, const json_t *request)
{
    (void)request;
    return merge_by(answers, "job", merge_job);
}

/* ---- mail rules ------------------------------------------------------------------------------ */

static json_t *merge_rule(json_t *answers, const json_t *request)
{
    json_t *rule = merge_first(answers, request);
    json_int_t matches = 0;

    JSON_FOR_MEMBER(node, row, answers)
        matches += x4_json_int(row, "matches");
    json_object_set_new(rule, "matches", json_integer(matches));
    return rule;
}

json_t *merge_rules(json_t *answers, const json_t *request)
{
    (void)request;
    return merge_by(answers, "rule", merge_rule);
}

/* ---- connectors ------------------------------------------------------------------------------ */

/* The state of a connector is taken from its home, the node that serves its queue. But its peer may
 * call any node, so the counters of all nodes are added up. */
json_t *merge_connector(json_t *answers, const json_t *request)
{
    static const char *const added[] = {"associations", "sent", "received", "refused"};
    json_t *sum = merge_sums(answers, request), *home = NULL;

    JSON_FOR_MEMBER(node, row, answers) {
        if (!home || x4_json_text_is(row, "home", node))
            home = row;
    }
    for (size_t i = 0; i < sizeof(added) / sizeof(*added); i++)
        json_object_set(home, added[i], json_object_get(sum, added[i]));
    if (x4_json_int(home, "associations") && x4_json_text_is(home, "state", "idle"))
        json_object_set_new(home, "state", json_string("connected"));
    JSON_FOR_MEMBER(node, row, answers) {
        json_t *own = json_object_get(home, "condition"),
               *other = json_object_get(row, "condition");

        if (x4_json_text_is(own, "tone", "idle") && x4_json_text_is(other, "tone", "ok"))
            json_object_update(own, other);
    }
    json_decref(sum);
    return json_incref(home);
}

json_t *merge_connectors(json_t *answers, const json_t *request)
{
    (void)request;
    return merge_by(answers, "connector", merge_connector);
}

/* ---- attention ------------------------------------------------------------------------------- */

/* The order must match worst_first() in management/attention/attention.c, with which each node has
 * sorted its own list. The entry "more" counts the alerts that did not fit into a list. */
static int rank_of(const json_t *alert)
{
    const json_t *event = json_object_get(alert, "event");
    int level = ATTENTION_SOLVED;
    int rank;

    if (x4_json_text_is(alert, "id", "more"))
        return INT_MAX;
    while (level >= 0 && !x4_json_text_is(alert, "level", attention_levels[level]))
        level--;
    rank = 8 * level;
    if (event)
        rank += x4_json_text_is(event, "severity", "error") ? 2 : 4;
    if (!json_object_get(alert, "urgent"))
        rank++;
    return rank;
}

/* Returns -1 for an alert without a severity, such as a resolved one. */
static int severity_of(const json_t *alert)
{
    if (x4_json_text_is(alert, "id", "more") || x4_json_text_is(alert, "level", "solved"))
        return -1;
    return words_index("notice|warning|critical", x4_json_text_or(alert, "severity", ""));
}

static int worst_first(const void *x, const void *y)
{
    const json_t *a = *(json_t *const *)x;
    const json_t *b = *(json_t *const *)y;
    int order = COMPARE(severity_of(b), severity_of(a));

    if (!order)
        order = COMPARE(rank_of(a), rank_of(b));
    if (!order)
        order = COMPARE(x4_json_int(a, "since-ms"), x4_json_int(b, "since-ms"));
    return order ? order : strcmp(x4_json_text_or(a, "id", ""), x4_json_text_or(b, "id", ""));
}

static json_t *merge_alert(json_t *answers, const json_t *request)
{
    json_t *alert = merge_first(answers, request);
    json_int_t count = 0;

    if (!x4_json_text_is(alert, "id", "more"))
        return alert;
    JSON_FOR_MEMBER(node, other, answers)
        count += x4_json_int(other, "count");
    json_object_set_new(alert, "count", json_integer(count));
    json_object_set_new(alert, "text", json_sprintf("and %lld more", count));
    if (json_object_get(alert, "summary"))
        json_object_set(alert, "summary", json_object_get(alert, "text"));
    return alert;
}

json_t *merge_attention(json_t *answers, const json_t *request)
{
    (void)request;
    return sorted(merge_by(answers, "id", merge_alert), worst_first);
}
