/* SPDX-License-Identifier: Apache-2.0 */
/* Differences, and revisions: list, show, compare, revert. */
#include "prog/x400ctl/config/config.h"

#include "conf/directory.h"

#include <inttypes.h>
#include <string.h>

static void show_attributes(const json_t *attributes)
{
    const char *name;
    json_t *change;

    json_object_foreach((json_t *)(uintptr_t)attributes, name, change)
    {
        const char *reload = text_member(change, "reload");
        struct buf from, to;

        buf_init(&from, PATH_MAX_LEN);
        buf_init(&to, PATH_MAX_LEN);
        value_text(json_object_get(change, "from"), &from);
        value_text(json_object_get(change, "to"), &to);
        printf("    %s: ", name);
        print_safe(stdout, from.len && buf_cstr(&from) ? buf_cstr(&from) : "(default)");
        printf(" -> ");
        print_safe(stdout, to.len && buf_cstr(&to) ? buf_cstr(&to) : "(default)");
        printf("%s\n", reload && strcmp(reload, "restart") == 0 ? "   (after a restart)" : "");
        buf_free(&from);
        buf_free(&to);
    }
}

static void show_difference(const json_t *json)
{
    static const struct {
        const char *change, *mark;
    } marks[] = {{"added", "+"}, {"changed", "*"}, {"removed", "-"}};
    const json_t *changes = json_object_get(json, "changes");
    size_t i;
    json_t *item;

    json_array_foreach(changes, i, item)
    {
        const char *change = text_member(item, "change");
        const char *mark = "?";

        for (size_t m = 0; change && m < sizeof(marks) / sizeof(marks[0]); m++)
            if (strcmp(marks[m].change, change) == 0)
                mark = marks[m].mark;
        printf("%s %s (%s)\n", mark, text_member(item, "object"), text_member(item, "class"));
        if (*mark == '*')
            show_attributes(json_object_get(item, "attributes"));
    }
}

/* A member behind a text; nothing if it is null. */
static void show_member(const char *before, const json_t *json, const char *name)
{
    if (!text_member(json, name))
        return;
    printf("%s", before);
    print_safe(stdout, text_member(json, name));
}

static void show_changed_route(const json_t *route)
{
    const char *from = text_member(route, "from"), *to = text_member(route, "to");
    size_t i;
    json_t *item;

    printf("another route for %" PRId64 " queued: ", int_member(route, "count"));
    print_safe(stdout, from ? conf_dn_leaf(from) : "?");
    printf(" -> ");
    print_safe(stdout, to ? conf_dn_leaf(to) : "(no route)");
    json_array_foreach(json_object_get(route, "sample"), i, item)
    {
        show_member("\n    ", item, "id");
        show_member("  ", item, "recipient");
    }
    printf("%s\n", int_member(route, "count") > (int64_t)i ? "\n    ..." : "");
}

void show_changes(const json_t *json)
{
    const json_t *queued = json_object_get(json, "queued");
    size_t i;
    json_t *item;

    show_difference(json);
    if (json_array_size(json_object_get(json, "changes")) == 0)
        printf("nothing to change\n");
    json_array_foreach(json_object_get(json, "warnings"), i, item)
    {
        printf("warning: %s\n", json_string_value(item));
    }
    json_array_foreach(json_object_get(json, "not-reverted"), i, item)
    {
        show_member("not reverted: ", item, "object");
        show_member(": ", item, "attribute");
        show_member(": ", item, "why");
        printf("\n");
    }
    json_array_foreach(json_object_get(queued, "routes"), i, item) show_changed_route(item);
    if (int_member(queued, "not-examined"))
        printf("%" PRId64 " queued messages were not examined\n",
               int_member(queued, "not-examined"));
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

/* Frees the path. */
static int show_path(struct ctl *ctl, struct buf *path, void (*show)(const json_t *json))
{
    const int status = buf_cstr(path) ? get_and_show(ctl, buf_cstr(path), show)
                                      : complain(EXIT_USAGE, "an argument is too long");

    buf_free(path);
    return status;
}

int cmd_revisions(struct ctl *ctl)
{
    const char *name = args_option(&ctl->args, "object");
    struct buf path, dn;
    int status;

    buf_init(&dn, PATH_MAX_LEN);
    if (!name || resolve(ctl, args_option(&ctl->args, "class"), name, &dn, &status)) {
        buf_init(&path, PATH_MAX_LEN);
        buf_text(&path, "/v1/revisions");
        api_add_parameter(&path, "object", name ? buf_cstr(&dn) : NULL);
        api_add_parameter(&path, "search", args_option(&ctl->args, "search"));
        api_add_parameter(&path, "limit", args_option(&ctl->args, "limit"));
        status = show_path(ctl, &path, show_revisions);
    }
    buf_free(&dn);
    return status;
}

static bool words_are_numbers(const struct args *args)
{
    for (size_t i = 0; i < args->word_count; i++)
        if (!value_check("REVISION", "N", args->word[i]))
            return false;
    return true;
}

static void show_revision(const json_t *json)
{
    char time[32];

    zoned_time_text(int_member(json, "time-ms"), time);
    printf("revision %" PRId64 ", %s", int_member(json, "revision"), time);
    show_member(", by ", json, "user");
    if (int_member(json, "reverts"))
        printf(", takes back %" PRId64, int_member(json, "reverts"));
    show_member("\ncomment: ", json, "comment");
    if (json_is_false(json_object_get(json, "kept")))
        show_member("\nits difference is not kept: ", json, "summary");
    printf("\n");
    show_difference(json);
}

int cmd_revision_show(struct ctl *ctl)
{
    struct buf path;

    if (!words_are_numbers(&ctl->args))
        return EXIT_USAGE;
    buf_init(&path, PATH_MAX_LEN);
    buf_printf(&path, "/v1/revisions/%s", ctl->args.word[0]);
    return show_path(ctl, &path, show_revision);
}

static void show_comparison(const json_t *json)
{
    const bool any = json_array_size(json_object_get(json, "changes")) > 0;

    show_difference(json);
    if (json_is_false(json_object_get(json, "complete")))
        printf("%s\n", any ? "(further objects were not compared)"
                           : "the changes between them are too old or too large to compare");
    else if (!any)
        printf("no difference\n");
}

int cmd_revision_compare(struct ctl *ctl)
{
    struct buf path;

    if (!words_are_numbers(&ctl->args))
        return EXIT_USAGE;
    buf_init(&path, PATH_MAX_LEN);
    buf_text(&path, "/v1/revisions/compare");
    api_add_parameter(&path, "from", ctl->args.word[0]);
    api_add_parameter(&path, "to", ctl->args.word_count > 1 ? ctl->args.word[1] : NULL);
    return show_path(ctl, &path, show_comparison);
}

int cmd_revision_revert(struct ctl *ctl)
{
    struct buf request;
    int status;

    if (!words_are_numbers(&ctl->args))
        return EXIT_USAGE;
    buf_init(&request, PATH_MAX_LEN);
    buf_printf(&request, "POST /v1/revisions/%s/revert", ctl->args.word[0]);
    status = change(ctl, &request, NULL);
    buf_free(&request);
    return status;
}
