/* SPDX-License-Identifier: Apache-2.0 */
/* The commands that list, show, compare and revert revisions of the configuration. */
#include "prog/x400ctl/config/config.h"

#include "prog/x400ctl/request/paging.h"

#include <pwd.h>
#include <stdlib.h>
#include <string.h>

enum { USER_TEXT = 128, LISTED = 50, PAGE_ROWS = 1000 };

/* x400d records a user of its socket as "uid 1000", because a name service could hold up its event
 * loop. Returns "ann (uid 1000)", or NULL for other users. The number stays, since on another node
 * of a cluster it may be somebody else's. */
static const char *named_user(const json_t *revision, char text[USER_TEXT])
{
    static const char prefix[] = "uid ";
    const char *user = x4_json_text_or(revision, "user", ""), *number;
    const struct passwd *entry;

    if (strncmp(user, prefix, strlen(prefix)) != 0)
        return NULL;
    number = user + strlen(prefix);
    if (!*number || number[strspn(number, "0123456789")])
        return NULL;
    entry = getpwuid((uid_t)strtoul(number, NULL, 10));
    if (!entry)
        return NULL;
    snprintf(text, USER_TEXT, "%.64s (%.32s)", entry->pw_name, user);
    return text;
}

static void add_user(struct table *table, const json_t *revision, const char *member)
{
    char text[USER_TEXT];

    if (named_user(revision, text))
        table_add(table, text);
    else
        table_add_member(table, revision, member);
}

static void show_revisions(const json_t *json)
{
    static const struct column columns[] = {
        {"revision", ">REVISION", table_add_member},
        {"time-ms", "=TIME", table_add_time},
        {"user", "USER", add_user},
        {"summary", "~CHANGE", table_add_member},
        {"comment", "~COMMENT", table_add_member},
        {NULL, NULL, NULL},
    };

    show_list(json_object_get(json, "items"), columns, "no revisions");
}

static void show_revisions_as_csv(const json_t *json)
{
    static const struct csv_column columns[] = {
        {"revision", "revision"}, {"time", "time-ms"},    {"user", "user"}, {"change", "summary"},
        {"comment", "comment"},   {"reverts", "reverts"}, {NULL},
    };
    char user[USER_TEXT];

    csv_print_header(columns);
    JSON_FOR(revision, json_object_get(json, "items")) {
        if (named_user(revision, user))
            json_object_set_new(revision, "user", json_string(user));
        csv_print_row(columns, revision, NULL);
    }
}

int cmd_revisions(struct ctl *ctl)
{
    const char *kind = args_option(&ctl->args, "class"), *name = args_option(&ctl->args, "object");
    const bool is_csv = args_option(&ctl->args, "csv");
    struct request r = request_begin(ctl, "GET", "/v1/revisions");

    request_add(&r, "object", resolve(ctl, kind, name, &r.status));
    request_add_option(&r, "search");
    if (args_option(&ctl->args, "since"))
        request_add_int(&r, "since-ms", args_int(&ctl->args, "since", 0));
    if (args_option(&ctl->args, "until"))
        request_add_int(&r, "until-ms", args_int(&ctl->args, "until", 0));
    if (!request_pages(&r, args_int(&ctl->args, "limit", is_csv ? INT64_MAX : LISTED), PAGE_ROWS))
        return request_end(&r);
    print_result(ctl, r.json, is_csv ? show_revisions_as_csv : show_revisions);
    if (x4_json_text(r.json, "next"))
        report_truncation(0, "revisions", "increase --limit");
    return request_end(&r);
}

/* Begins a request below /v1/revisions. It is marked as failed unless all arguments of the command
 * are numbers. */
static struct request revision_request(struct ctl *ctl, const char *method, const char *step,
                                       const char *behind)
{
    struct request r = request_begin(ctl, method, "/v1/revisions/%s%s", step, behind);

    r.status = value_check_numbers("REVISION", &ctl->args) ? EXIT_DONE : EXIT_USAGE;
    return r;
}

static void show_revision(const json_t *json)
{
    char user[USER_TEXT];

    printf("revision %lld, %s", x4_json_int(json, "revision"),
           zoned_time_text(x4_json_int(json, "time-ms")).text);
    if (named_user(json, user))
        printf(", by %s", user);
    else
        print_labelled(", by ", json, "user");
    if (x4_json_int(json, "reverts"))
        printf(", %s %lld", caption("takes back"), x4_json_int(json, "reverts"));
    print_labelled("\ncomment: ", json, "comment");
    if (json_is_false(json_object_get(json, "kept")))
        print_labelled("\nits difference is not kept: ", json, "summary");
    printf("\n");
    show_difference(json, SIZE_MAX);
}

int cmd_revision_show(struct ctl *ctl)
{
    struct request r = revision_request(ctl, "GET", ctl->args.word[0], "");

    return request_show(&r, show_revision);
}

static void show_comparison(const json_t *json)
{
    const bool any = json_array_size(json_object_get(json, "changes")) > 0;

    show_difference(json, SIZE_MAX);
    if (json_is_false(json_object_get(json, "complete")))
        printf("%s\n",
               any ? "(further objects were not compared)"
                   : "the changes between these revisions are too old or too large to compare");
    else if (!any)
        printf("no difference\n");
}

int cmd_revision_compare(struct ctl *ctl)
{
    struct request r = revision_request(ctl, "GET", "compare", "");

    request_add(&r, "from", ctl->args.word[0]);
    request_add(&r, "to", ctl->args.word_count > 1 ? ctl->args.word[1] : NULL);
    if (request_print(&r, show_comparison) && json_is_false(json_object_get(r.json, "complete")))
        report_truncation(0, "changes", "compare a shorter range, or run x400ctl revision show");
    return request_end(&r);
}

int cmd_revision_revert(struct ctl *ctl)
{
    struct request r = revision_request(ctl, "POST", ctl->args.word[0], "/revert");

    return send_change(&r);
}
