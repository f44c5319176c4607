/* SPDX-License-Identifier: Apache-2.0 */
/* Counts the mail and records that a shorter retention period would delete. Unlike the
 * configuration change itself, their deletion cannot be rolled back. */
#include "prog/x400ctl/config/config.h"

#include "conf/directory/directory.h"
#include "prog/x400ctl/request/paging.h"

#include <stdlib.h>

/* Counting reads every row, so it stops here to keep the prompt responsive. */
enum { COUNTED_MAX = 10000 };

static const struct retention {
    const char *class_name, *attribute, *rows;
    const char *path; /* NULL: the entries of the changed mailbox */
} retentions[] = {
    {"server", "archive-retention", "archive entries", "/v1/archive"},
    {"server", "tracking-retention", "tracked messages", "/v1/track/search"},
    {"server", "event-retention", "events", "/v1/events/search"},
    {"mailbox", "retention", "mailbox entries", NULL},
};

/* Returns the period on one side of a change ("from" or "to"), or INT64_MAX if it is unlimited. */
static long long days_of(const struct retention *kind, const json_t *change, const char *side)
{
    const json_t *values = json_object_get(json_object_get(change, "attributes"), kind->attribute);
    const struct conf_attribute *a =
        conf_attribute_find(conf_class_find(kind->class_name), kind->attribute);
    long long days = x4_json_int(values, side);

    if (!days && a->def)
        days = strtoll(a->def, NULL, 10);
    return days ? days : INT64_MAX;
}

static bool is_reduced(const struct retention *kind, const json_t *change)
{
    return x4_json_text_is(change, "change", "changed") &&
           x4_json_text_is(change, "class", kind->class_name) &&
           days_of(kind, change, "to") < days_of(kind, change, "from");
}

static int count_row(struct ctl *ctl, json_t *row, void *count)
{
    (void)ctl;
    (void)row;
    ++*(size_t *)count;
    return EXIT_DONE;
}

/* Prints the number of rows that would expire. Returns the exit status. */
static int show_expiring(struct ctl *ctl, const struct retention *kind, const json_t *change)
{
    const char *dn = x4_json_text_or(change, "object", "");
    const struct phrase filter = phrase_of("until:-%lldd", days_of(kind, change, "to"));
    struct request r = request_begin(ctl, "GET", "%s", kind->path ? kind->path : "/v1/mailboxes");
    struct search search = {.filter = filter.text, .limit = COUNTED_MAX};
    size_t count = 0;

    if (!kind->path) {
        request_append_dn(&r, NULL, dn);
        buf_text(&r.target, "/entries");
    }
    search.path = request_target(&r);
    if (search.path)
        r.status = search_each(ctl, &search, count_row, &count);
    if (count)
        print_line(stdout, "%s: %s to be permanently deleted: %s%zu", conf_dn_leaf(dn), kind->rows,
                   count == COUNTED_MAX ? "at least " : "", count);
    return request_end(&r);
}

void show_retention_losses(struct request *change)
{
    const size_t len = change->target.len;

    request_add(change, "dry-run", "1");
    request_send(change);
    change->target.len = len;
    JSON_FOR(object, json_object_get(change->json, "changes")) {
        for (size_t i = 0; i < sizeof(retentions) / sizeof(retentions[0]); i++) {
            if (change->status == EXIT_DONE && is_reduced(&retentions[i], object))
                change->status = show_expiring(change->ctl, &retentions[i], object);
        }
    }
}
