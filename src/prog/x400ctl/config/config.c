/* SPDX-License-Identifier: Apache-2.0 */
/* status, apply, export, show, delete. */
#include "prog/x400ctl/config/config.h"

#include "conf/directory.h"
#include "terminal/terminal.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static void show_each(const json_t *problems, const char *label)
{
    size_t i;
    json_t *problem;

    json_array_foreach(problems, i, problem)
    {
        printf("%s: %s ", label, text_member(problem, "kind"));
        print_safe(stdout, text_member(problem, "object"));
        printf(": ");
        print_safe(stdout, text_member(problem, "text"));
        printf("\n");
    }
}

static void show_problems(const json_t *json)
{
    show_each(json_object_get(json, "problems"), "PROBLEM");
}

static void warn_of_file(const json_t *file, const char *kind, const char *dn, const char *effect)
{
    const char *problem = text_member(file, "problem");

    printf("WARNING: %s ", kind);
    print_safe(stdout, dn);
    printf(": %s%s ", effect, text_member(file, "attribute"));
    print_safe(stdout, text_member(file, "file"));
    fputs(problem ? " cannot be used: " : " has ended", stdout);
    print_safe(stdout, problem ? problem : "");
    printf("\n");
}

/* These are no problems: a cluster would restart or move an MTA for them, which does not help. */
static void show_certificates(const json_t *status)
{
    json_t *file, *dn;
    size_t i, k;

    json_array_foreach(json_object_get(status, "certificates"), i, file)
    {
        const json_t *connectors = json_object_get(file, "connectors");
        const bool in_use = json_is_true(json_object_get(file, "in-use"));
        const bool has_ended = json_object_get(file, "ends-ms") &&
                               int_member(file, "ends-ms") <= int_member(status, "now-ms");

        json_array_foreach(connectors, k, dn)
        {
            warn_of_file(file, "connector", json_string_value(dn),
                         "has no usable certificate, so its TLS fails: ");
        }
        if (!connectors && (has_ended || text_member(file, "problem")))
            warn_of_file(file, "file of", text_member(file, "object"),
                         in_use && !has_ended ? "what was read before is in use: " : "");
    }
}

static void show_status(const json_t *json)
{
    json_t *rest = json_copy((json_t *)(uintptr_t)json);
    json_t *used = json_object_get(json_object_get(json, "disk"), "used");

    show_problems(json);
    show_each(json_object_get(json, "warnings"), "WARNING");
    show_certificates(json);
    json_object_del(rest, "problems");
    json_object_del(rest, "warnings");
    if (free_mib(json) == -1) {
        json_object_set_new(rest, "disk", json_string("no database-limit is set"));
        if (used)
            json_object_set(rest, "used", used);
    }
    print_object(rest, 0);
    json_decref(rest);
}

int cmd_status(struct ctl *ctl)
{
    const bool check = args_option(&ctl->args, "check");
    struct answer answer;
    int status = api(ctl, "GET /v1/status", NULL, &answer);

    if (status == EXIT_DONE)
        status = finish(ctl, answer.json, check ? show_problems : show_status);
    if (status == EXIT_DONE && check && json_array_size(json_object_get(answer.json, "problems")))
        status = EXIT_PROBLEMS;
    answer_free(&answer);
    return status;
}

static bool removes(const json_t *changes)
{
    size_t i;
    json_t *item;

    json_array_foreach(changes, i, item)
    {
        const char *change = text_member(item, "change");

        if (change && strcmp(change, "removed") == 0)
            return true;
    }
    return false;
}

/* Would it leave messages or entries behind? Asks for the same change without making it. */
static int check_harmless(struct ctl *ctl, const struct buf *request, const struct upload *upload)
{
    struct answer answer;
    struct buf dry;
    int status;

    buf_init(&dry, PATH_MAX_LEN);
    buf_slice(&dry, buf_view(request));
    api_add_parameter(&dry, "dry-run", "1");
    status = api(ctl, buf_cstr(&dry) ? buf_cstr(&dry) : "GET /", upload, &answer);
    if (status == EXIT_DONE && removes(json_object_get(answer.json, "changes")) &&
        json_array_size(json_object_get(answer.json, "warnings")) > 0) {
        size_t i;
        json_t *warning;

        json_array_foreach(json_object_get(answer.json, "warnings"), i, warning)
            complain(0, "%s", json_string_value(warning));
        status = complain(EXIT_REFUSED, "nothing was changed; use --force to do it anyway");
    }
    answer_free(&answer);
    buf_free(&dry);
    return status;
}

/* In a file only the word null removes an object. Most have none, and a large one need not be
 * judged twice. UTF-16 has zeros between its letters. */
static bool has_null(struct slice text)
{
    for (size_t i = 0; i < text.len; i++) {
        if (!text.p[i] || slice_eq_nocase(slice_sub(text, i, 4), SLICE_LIT("null")))
            return true;
    }
    return false;
}

/* May the change take objects away, and has nobody said that this is meant? */
static bool is_careless(const struct args *args, const struct upload *upload)
{
    bool may_remove = args->command->run == cmd_delete ||
                      args->command->run == cmd_revision_revert || args_option(args, "replace") ||
                      (args->command->run == cmd_apply && has_null(upload->body));

    return may_remove && !args_option(args, "force") && !args_option(args, "dry-run");
}

int change(struct ctl *ctl, struct buf *request, const struct upload *upload)
{
    struct answer answer;
    int status = EXIT_DONE;

    if (!buf_cstr(request))
        return complain(EXIT_USAGE, "the name is too long");
    if (is_careless(&ctl->args, upload))
        status = check_harmless(ctl, request, upload);
    if (status != EXIT_DONE)
        return status;
    if (args_option(&ctl->args, "dry-run"))
        api_add_parameter(request, "dry-run", "1");
    api_add_parameter(request, "comment", args_option(&ctl->args, "comment"));
    if (!buf_cstr(request))
        return complain(EXIT_USAGE, "the name is too long");
    status = api(ctl, buf_cstr(request), upload, &answer);
    if (status == EXIT_DONE)
        finish(ctl, answer.json, show_changes);
    if (status == EXIT_DONE && !ctl->json && args_option(&ctl->args, "dry-run"))
        printf("(dry run: nothing was changed)\n");
    answer_free(&answer);
    return status;
}

int cmd_apply(struct ctl *ctl)
{
    const char *file = ctl->args.word[0];
    struct upload upload = {.content_type = "application/yaml"};
    struct buf text, request;
    int status;

    if (!read_file(file, &text))
        return EXIT_USAGE;
    buf_init(&request, PATH_MAX_LEN);
    buf_text(&request, "POST /v1/apply");
    api_add_parameter(&request, "file", strcmp(file, "-") == 0 ? "(standard input)" : file);
    if (args_option(&ctl->args, "replace"))
        api_add_parameter(&request, "replace", "1");
    upload.body = buf_view(&text);
    status = change(ctl, &request, &upload);
    buf_free(&request);
    buf_free(&text);
    return status;
}

int cmd_export(struct ctl *ctl)
{
    char path[128];

    snprintf(path, sizeof(path), "/v1/export?format=%s%s", ctl->json ? "json" : "yaml",
             args_option(&ctl->args, "secrets") ? "&secrets=1" : "");
    if (!ctl->json) /* YAML comes with escapes of its own */
        terminal_expect_data();
    return api_download(ctl, path, stdout);
}

static void show_names(const json_t *json)
{
    struct table table;
    const char *dn;
    json_t *object;

    table_begin(&table, "=CLASS|~NAME");
    json_object_foreach(json_object_get(json, "objects"), dn, object)
    {
        table_add_member(&table, object, "class");
        table_add(&table, dn);
    }
    table_end(&table, "no objects");
}

/* The unit of a value; texts have one too, in which their bounds are given. */
static const char *unit_of(const struct conf_attribute *a)
{
    return a && a->type == CONF_INT ? a->unit : "";
}

static void add_attributes(struct table *table, const struct conf_class *class_,
                           const json_t *values, const char *mark)
{
    const char *name;
    json_t *value;

    json_object_foreach((json_t *)(uintptr_t)values, name, value)
    {
        const struct conf_attribute *a = class_ ? conf_attribute_find(class_, name) : NULL;

        if (json_is_object(value) && strcmp(name, "defaults") == 0)
            continue;
        table_add(table, name);
        table_add_member(table, values, name);
        table_add(table, unit_of(a));
        table_add(table, mark);
    }
}

static void show_object(const json_t *json)
{
    const json_t *object = json_object_get(json, "object");
    const char *class_name = text_member(object, "class");
    const struct conf_class *class_ = class_name ? conf_class_find(class_name) : NULL;
    struct table table;

    printf("%s\n", text_member(json, "dn"));
    table_begin(&table, "=ATTRIBUTE|~VALUE|=UNIT|=SET");
    add_attributes(&table, class_, object, "here");
    add_attributes(&table, class_, json_object_get(object, "defaults"), "default");
    table_end(&table, "");
}

bool object_request(struct ctl *ctl, const char *method, struct buf *request, int *status)
{
    struct buf dn;
    bool good;

    buf_init(request, PATH_MAX_LEN);
    buf_init(&dn, PATH_MAX_LEN);
    good = resolve(ctl, args_option(&ctl->args, "class"), ctl->args.word[0], &dn, status);
    if (good) {
        buf_printf(request, "%s /v1/objects", method);
        path_dn(request, buf_cstr(&dn) ? buf_cstr(&dn) : "");
    }
    buf_free(&dn);
    return good;
}

static int show_one(struct ctl *ctl)
{
    struct answer answer;
    struct buf request;
    int status;

    if (object_request(ctl, "GET", &request, &status)) {
        api_add_parameter(&request, "effective", ctl->json ? NULL : "1");
        status = api(ctl, buf_cstr(&request) ? buf_cstr(&request) : "GET /", NULL, &answer);
        if (status == EXIT_DONE && ctl->json)
            print_json(json_object_get(answer.json, "object"));
        else if (status == EXIT_DONE)
            show_object(answer.json);
        answer_free(&answer);
    }
    buf_free(&request);
    return status;
}

int cmd_show(struct ctl *ctl)
{
    struct buf path;
    int status;

    if (ctl->args.word_count > 0)
        return show_one(ctl);
    buf_init(&path, PATH_MAX_LEN);
    buf_text(&path, "/v1/objects");
    api_add_parameter(&path, "class", args_option(&ctl->args, "class"));
    status = get_and_show(ctl, buf_cstr(&path) ? buf_cstr(&path) : "/", show_names);
    buf_free(&path);
    return status;
}

int cmd_delete(struct ctl *ctl)
{
    struct buf request;
    int status = EXIT_USAGE;

    if (object_request(ctl, "DELETE", &request, &status))
        status = change(ctl, &request, NULL);
    if (status == EXIT_CONFIG && !ctl->json)
        complain(0, "it was not removed, because other objects need it");
    buf_free(&request);
    return status;
}
