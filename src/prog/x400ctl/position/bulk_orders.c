/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl aftn again --filter" and "aftn act --filter". The gateway says in each row whether the
 * entry or case is suitable for a bulk command. */
#include "prog/x400ctl/position/position.h"

#include "prog/x400ctl/request/bulk.h"

#include <stdlib.h>

static json_t *find(struct bulk *b, const char *list)
{
    struct request r = request_begin(b->ctl, "GET", "/v1/aftn/%s", list);
    json_t *rows = NULL;

    request_add_option(&r, "gateway");
    if (request_target(&r))
        rows = bulk_find(b, b->ctl, request_target(&r));
    else
        b->status = r.status;
    request_end(&r);
    return rows;
}

static struct request send_order(const struct bulk *b, const char *about, const json_t *item)
{
    struct request r = request_begin(b->ctl, "POST", "/v1/aftn/orders");

    json_object_set(b->ctx, about, json_object_get(item, "id"));
    request_add_option(&r, "gateway");
    request_set_json(&r, json_incref(b->ctx));
    bulk_send(&r);
    return r;
}

/* ---- the journal ----------------------------------------------------------------------------- */

static struct request resend_entry(const struct bulk *b, const json_t *item)
{
    return send_order(b, "entry", item);
}

/* Records that the message goes to these addressees. Returns false if none of them is new. */
static bool cover_addressees(json_t *covered, const char *original, const char *addressees)
{
    const size_t before = json_object_size(covered);

    for (struct slice rest = slice_str(addressees); rest.len;) {
        const struct slice address = slice_take_until(&rest, ' ');

        json_object_set(covered, phrase_of("%s %.*s", original, SLICE_ARG(address)).text,
                        json_true());
    }
    return json_object_size(covered) > before;
}

static bool has_new_addressee(const json_t *row, const char *to)
{
    while (to && *to) {
        const size_t len = strcspn(to, " ,");

        if (!strcasestr(x4_json_text_or(row, "addressees", ""),
                        phrase_of("%.*s", (int)len, to).text))
            return true;
        to += len + strspn(to + len, " ,");
    }
    return false;
}

/* `to` replaces the addressees, unless it is NULL. Each order names the first entry that has the
 * same effect, so that the gateway recognizes it even if a later run finds only a copy. */
static void select_entries(struct bulk *b, const json_t *rows, const char *to)
{
    json_t *covered = keep(b->ctl, json_object());

    JSON_FOR(row, rows) {
        const char *id = x4_json_text_or(row, "entry", "");
        const char *original = x4_json_text_or(row, "original", id);
        const char *first = to ? original : x4_json_text_or(row, "copy-of", id);
        const struct phrase group =
            phrase_of("%s to the %s%s", x4_json_text_or(row, "priority", ""),
                      x4_json_text_is(row, "direction", "to-aftn") ? "AFTN" : "AMHS",
                      has_new_addressee(row, to) ? ", originally for other addressees" : "");

        if (x4_json_text(row, "bulk-skip")) {
            bulk_skip(b, x4_json_text(row, "bulk-skip"));
        } else if (cover_addressees(covered, original, to ? to : x4_json_text(row, "addressees"))) {
            bulk_add(b, first, x4_json_int(row, "time-ms"), group.text);
            affected_add_aftn(&b->affected, row);
        } else {
            bulk_skip(b, "a copy of a selected message");
        }
    }
}

int position_resend_matching(struct ctl *ctl, json_t *order)
{
    struct bulk b = {
        ctl,          "message",           "messages", "Resend", "resent", .apply = resend_entry,
        .ctx = order, .is_resumable = true};
    const bool is_forced = args_option(&ctl->args, "force") != NULL;
    int status;

    bulk_begin(&b, "journal");
    /* Without --force all runs have the same key, so that a repeated command sends nothing twice.
     */
    json_object_set_new(order, "key",
                        json_sprintf("bulk-%lld", is_forced ? (long long)b.run_ms : 0));
    select_entries(&b, find(&b, "journal"),
                   x4_json_text(json_object_get(order, "draft"), "addressees"));
    status = bulk_run(&b);
    if (!args_any(&ctl->args, "json|resume") && find_item(b.items, "outcome", "already-done"))
        printf("Add --force to include the messages that you have already resent.\n");
    return status;
}

/* ---- cases ----------------------------------------------------------------------------------- */

static struct request act_on_case(const struct bulk *b, const json_t *item)
{
    return send_order(b, "case", item);
}

static void select_case(struct bulk *b, const json_t *row)
{
    bulk_add(b, x4_json_text(row, "case"), x4_json_int(row, "time-ms"), x4_json_text(row, "title"));
    affected_add_aftn(&b->affected, json_object_get(row, "message"));
}

static void skip_case(struct bulk *b, const json_t *row)
{
    const json_t *actions = json_object_get(row, "bulk-actions");
    struct phrase reason =
        phrase_of("\"%s\" %s", x4_json_text_or(row, "title", ""),
                  json_array_size(actions) ? "offers only" : "must be handled individually");

    JSON_FOR_AT(i, action, actions)
        reason =
            phrase_of("%s%s %s", reason.text, i ? "," : "", x4_json_text_or(action, "action", ""));
    bulk_skip(b, reason.text);
}

static long long number_of(const json_t *row)
{
    return strtoll(x4_json_text_or(row, "case", ""), NULL, 10);
}

static int compare_cases(const void *x, const void *y)
{
    const long long a = number_of(*(json_t *const *)x), b = number_of(*(json_t *const *)y);

    return (a > b) - (a < b);
}

/* The gateway lists alarms separately, but messages must be sent in their original order. */
static void select_cases(struct bulk *b, const json_t *rows, const char *action)
{
    /* An obstacle concerns the proposed addressees, so the gateway must judge any others. */
    const bool is_readdressed = args_option(&b->ctl->args, "to") != NULL;
    const size_t count = json_array_size(rows);
    json_t **sorted = calloc(count + 1, sizeof(json_t *));

    if (!sorted) {
        b->status = complain(EXIT_TEMPORARY, "out of memory");
        return;
    }
    JSON_FOR_AT(i, row, rows)
        sorted[i] = row;
    qsort(sorted, count, sizeof(json_t *), compare_cases);
    for (size_t i = 0; i < count; i++) {
        const json_t *row = sorted[i];
        const json_t *unavailable =
            find_item(json_object_get(row, "unavailable"), "action", action);

        if (find_item(json_object_get(row, "bulk-actions"), "action", action) ||
            (unavailable && is_readdressed))
            select_case(b, row);
        else if (unavailable)
            bulk_skip(b, x4_json_text_or(unavailable, "reason", ""));
        else
            skip_case(b, row);
    }
    free(sorted);
}

int position_act_on_matching(struct ctl *ctl, json_t *order)
{
    const char *action = x4_json_text_or(order, "action", "");
    const struct phrase verb = phrase_of("Apply '%s' to", action);
    const struct phrase done = phrase_of("handled with '%s'", action);
    struct bulk b = {ctl,         "case",       "cases",
                     verb.text,   done.text,    .apply = act_on_case,
                     .place = "", .ctx = order, .skipping_fails = true};

    bulk_begin(&b, "cases");
    select_cases(&b, find(&b, "cases"), action);
    /* A misspelt kind is a valid filter, and must not look like a success. */
    if (b.status == EXIT_DONE && !ctl->json && !json_array_size(b.items) &&
        !json_object_size(b.skipped))
        complain(0, "no open case matches the filter; x400ctl aftn cases lists all open cases");
    return bulk_run(&b);
}
