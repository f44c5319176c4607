/* SPDX-License-Identifier: Apache-2.0 */
/* Writes tracked messages as CSV, with the columns of the web console's export. Each page is
 * printed as it arrives, because a month can have millions of messages. */
#include "prog/x400ctl/operate/track_csv.h"

static const struct csv_column columns[] = {
    {"arrived", "time-ms"},
    {"mts-id", "mts-id"},
    {"content-id", "content-id"},
    {"priority", "priority"},
    {"content-type", "content-type"},
    {"octets", "content-length"},
    {"last-trace", "last-trace"},
    {"originator", "originator"},
    {"recipient", "address", .is_of_part = true},
    {"outcome", "outcome", .is_of_part = true},
    {"at", "time-ms", .is_of_part = true},
    {"detail", "detail", .is_of_part = true},
    {"security-label", "security-label"},
    {"subject", "subject"},
    {"step", "step", .is_of_part = true},
    {NULL},
};

/* The header waits for the first answer, so that a refused search prints nothing. */
static int print_message(struct ctl *ctl, json_t *message, void *ctx)
{
    size_t *printed = ctx;

    (void)ctl;
    if ((*printed)++ == 0)
        csv_print_header(columns);
    JSON_FOR(recipient, json_object_get(message, "recipients"))
        csv_print_row(columns, message, recipient);
    return EXIT_DONE;
}

int track_print_csv(struct ctl *ctl, struct search search)
{
    struct request r = request_begin(ctl, "GET", "%s", search.path);
    size_t printed = 0;

    request_add(&r, "subjects", "true");
    search.path = request_target(&r);
    search.limit =
        args_option(&ctl->args, "limit") ? (size_t)args_int(&ctl->args, "limit", 0) : SEARCH_ALL;
    search.detects_more = true;
    if (search.path)
        r.status = search_each(ctl, &search, print_message, &printed);
    if (r.status == EXIT_DONE && printed == 0)
        csv_print_header(columns);
    if (search.has_more)
        report_truncation(0, "messages", "omit --limit");
    return request_end(&r);
}
