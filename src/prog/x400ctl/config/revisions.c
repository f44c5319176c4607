/* SPDX-License-Identifier: Apache-2.0 */
/* The commands that list, show, compare and revert revisions of the configuration. This file
 * also prints the difference that follows every other change. */
#include "prog/x400ctl/config/config.h"

#include "conf/directory/directory.h"

#include <string.h>
#include <unistd.h>

enum { SHORT_LIST = 3, VALUES_SHOWN = 20 };

static const char *item_text(const json_t *item, struct buf *text)
{
    buf_reset(text);
    value_text(item, text);
    return buf_cstr(text) ? buf_cstr(text) : "...";
}

/* Prints the items of a list that another one lacks, and returns how many they are. */
static size_t show_missing(const json_t *list, const json_t *other, const char *indent, char sign)
{
    json_t *there = json_object(), *item;
    size_t i, count = 0;
    struct buf text;

    buf_init(&text, PATH_MAX_LEN);
    json_array_foreach(other, i, item) json_object_set(there, item_text(item, &text), item);
    json_array_foreach(list, i, item)
    {
        if (!json_object_get(there, item_text(item, &text)) && count++ < VALUES_SHOWN)
            print_line(stdout, "%s%c %s", indent, sign, item_text(item, &text));
    }
    if (count > VALUES_SHOWN)
        printf("%s%c ... and %zu more\n", indent, sign, count - VALUES_SHOWN);
    buf_free(&text);
    json_decref(there);
    return count;
}

void show_list_difference(const json_t *change, const char *indent)
{
    const json_t *from = json_object_get(change, "from"), *to = json_object_get(change, "to");
    const size_t added = show_missing(to, from, indent, '+');

    if (show_missing(from, to, indent, '-') + added == 0)
        printf("%s(in another order)\n", indent);
}

/* Nobody finds the one new member by comparing two long lists. A script gets them all the same. */
static bool show_long_list(const char *name, const json_t *change)
{
    const size_t from = json_array_size(json_object_get(change, "from"));
    const size_t to = json_array_size(json_object_get(change, "to"));

    if (!output_is_for_people() || (from <= SHORT_LIST && to <= SHORT_LIST) ||
        json_array_size(json_object_get(change, "default")) > 0)
        return false;
    printf("    %s: %zu -> %zu\n", name, from, to);
    show_list_difference(change, "        ");
    return true;
}

static void show_attributes(const json_t *attributes)
{
    const char *name;
    json_t *change;

    json_object_foreach((json_t *)(uintptr_t)attributes, name, change)
    {
        struct buf from, to;

        if (show_long_list(name, change))
            continue;
        buf_init(&from, PATH_MAX_LEN);
        buf_init(&to, PATH_MAX_LEN);
        value_text(json_object_get(change, "from"), &from);
        value_text(json_object_get(change, "to"), &to);
        print_line(stdout, "    %s: %s -> %s%s", name,
                   from.len && buf_cstr(&from) ? buf_cstr(&from) : "(default)",
                   to.len && buf_cstr(&to) ? buf_cstr(&to) : "(default)",
                   x4_json_text_is(change, "reload", "restart") ? "   (after a restart)" : "");
        buf_free(&from);
        buf_free(&to);
    }
}

void show_difference(const json_t *json, size_t most)
{
    static const struct {
        const char *change, *mark;
    } marks[] = {{"added", "+"}, {"changed", "*"}, {"removed", "-"}};
    const json_t *changes = json_object_get(json, "changes");
    const json_t *sheet = json_object_get(json, "sheet"); /* then x400d may have left some out */
    const size_t count = sheet ? (size_t)x4_json_int(sheet, "changes") : json_array_size(changes);
    size_t i;
    json_t *item;

    json_array_foreach(changes, i, item)
    {
        const char *mark = "?";

        if (i == most)
            break;
        for (size_t m = 0; m < sizeof(marks) / sizeof(marks[0]); m++)
            if (x4_json_text_is(item, "change", marks[m].change))
                mark = marks[m].mark;
        if (x4_json_text(item, "renamed-from"))
            continue;
        if (x4_json_text(item, "renamed-to"))
            printf("> %s (%s) is renamed to %s\n", x4_json_text(item, "object"),
                   x4_json_text(item, "class"), conf_dn_leaf(x4_json_text(item, "renamed-to")));
        else
            printf("%s %s (%s)\n", mark, x4_json_text(item, "object"), x4_json_text(item, "class"));
        if (*mark == '*')
            show_attributes(json_object_get(item, "attributes"));
    }
    if (i < count)
        printf("... and %zu more\n", count - i);
}

static void show_changed_route(const json_t *route)
{
    const char *from = x4_json_text(route, "from"), *to = x4_json_text(route, "to");
    size_t i;
    json_t *item;

    printf("another route for %lld queued: ", x4_json_int(route, "count"));
    print_safe(stdout, from ? conf_dn_leaf(from) : "?");
    printf(" -> ");
    print_safe(stdout, to ? conf_dn_leaf(to) : "(no route)");
    json_array_foreach(json_object_get(route, "sample"), i, item)
    {
        print_labelled("\n    ", item, "id");
        print_labelled("  ", item, "recipient");
    }
    printf("%s\n", x4_json_int(route, "count") > (int64_t)i ? "\n    ..." : "");
}

void show_consequences(const json_t *json)
{
    const json_t *queued = json_object_get(json, "queued");
    size_t i;
    json_t *item;

    json_array_foreach(json_object_get(json, "warnings"), i, item)
        print_line(stdout, "warning: %s", json_string_value(item));
    json_array_foreach(json_object_get(json, "not-reverted"), i, item)
    {
        print_labelled("not reverted: ", item, "object");
        print_labelled(": ", item, "attribute");
        print_labelled(": ", item, "why");
        printf("\n");
    }
    json_array_foreach(json_object_get(queued, "routes"), i, item) show_changed_route(item);
    if (x4_json_int(queued, "not-examined"))
        printf("%lld queued messages were not examined\n", x4_json_int(queued, "not-examined"));
}

void show_changes(const json_t *json)
{
    enum { READABLE = 200 }; /* objects; a script gets all */

    show_difference(json, isatty(STDOUT_FILENO) ? READABLE : SIZE_MAX);
    if (json_array_size(json_object_get(json, "changes")) == 0)
        printf("nothing to change\n");
    show_consequences(json);
}

static void show_revisions(const json_t *json)
{
    static const struct column columns[] = {
        {"revision", ">REVISION", table_add_member}, {"time-ms", "=TIME", table_add_time},
        {"user", "USER", table_add_member},          {"summary", "~CHANGE", table_add_member},
        {"comment", "~COMMENT", table_add_member},   {NULL, NULL, NULL},
    };

    show_list(json_object_get(json, "items"), columns, "no revisions");
}

int cmd_revisions(struct ctl *ctl)
{
    const char *kind = args_option(&ctl->args, "class"), *name = args_option(&ctl->args, "object");
    struct request r = request_begin(ctl, "GET", "/v1/revisions");

    request_add(&r, "object", resolve(ctl, kind, name, &r.status));
    request_add_option(&r, "search");
    request_add_option(&r, "limit");
    return request_show(&r, show_revisions);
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
    char time[32];

    zoned_time_text(x4_json_int(json, "time-ms"), time);
    printf("revision %lld, %s", x4_json_int(json, "revision"), time);
    print_labelled(", by ", json, "user");
    if (x4_json_int(json, "reverts"))
        printf(", takes back %lld", x4_json_int(json, "reverts"));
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
        printf("%s\n", any ? "(further objects were not compared)"
                           : "the changes between them are too old or too large to compare");
    else if (!any)
        printf("no difference\n");
}

int cmd_revision_compare(struct ctl *ctl)
{
    struct request r = revision_request(ctl, "GET", "compare", "");

    request_add(&r, "from", ctl->args.word[0]);
    request_add(&r, "to", ctl->args.word_count > 1 ? ctl->args.word[1] : NULL);
    return request_show(&r, show_comparison);
}

int cmd_revision_revert(struct ctl *ctl)
{
    struct request r = revision_request(ctl, "POST", ctl->args.word[0], "/revert");

    return send_change(&r);
}
