/* SPDX-License-Identifier: Apache-2.0 */
/* status, apply, export, show, delete. */
#include "prog/x400ctl/config/config.h"

#include "conf/directory/directory.h"
#include "terminal/terminal.h"

#include <stdlib.h>
#include <string.h>

static void show_each(const json_t *problems, const char *label)
{
    size_t i;
    json_t *problem;

    json_array_foreach(problems, i, problem)
        print_line(stdout, "%s: %s %s: %s", label, x4_json_text(problem, "kind"),
                   x4_json_text(problem, "object"), x4_json_text(problem, "text"));
}

static void show_problems(const json_t *json)
{
    show_each(json_object_get(json, "problems"), "PROBLEM");
}

static void warn_of_file(const json_t *file, const char *kind, const char *dn, const char *effect)
{
    const char *problem = x4_json_text(file, "problem");

    print_line(stdout, "WARNING: %s %s: %s%s %s %s%s", kind, dn, effect,
               x4_json_text(file, "attribute"), x4_json_text(file, "file"),
               problem ? "cannot be used: " : "has ended", problem ? problem : "");
}

/* These are no problems: a cluster would restart or move an MTA for them, which does not help. */
static void show_certificates(const json_t *status)
{
    json_t *file, *dn;
    size_t i, k;

    json_array_foreach(json_object_get(status, "certificates"), i, file)
    {
        const json_t *connectors = json_object_get(file, "connectors");
        const bool in_use = x4_json_flag(file, "in-use");
        const bool has_ended = json_object_get(file, "ends-ms") &&
                               x4_json_int(file, "ends-ms") <= x4_json_int(status, "now-ms");

        json_array_foreach(connectors, k, dn)
        {
            warn_of_file(file, "connector", json_string_value(dn),
                         "has no usable certificate, so its TLS fails: ");
        }
        if (!connectors && (has_ended || x4_json_text(file, "problem")))
            warn_of_file(file, "file of", x4_json_text(file, "object"),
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
    struct request r = request_begin(ctl, "GET", "/v1/status");

    if (request_print(&r, check ? show_problems : show_status) && check &&
        json_array_size(json_object_get(r.json, "problems")))
        r.status = EXIT_PROBLEMS;
    return request_end(&r);
}

int apply_document(struct ctl *ctl, const char *file, struct slice text)
{
    struct request r = request_begin(ctl, "POST", "/v1/apply");

    request_add(&r, "file", file);
    request_add_option(&r, "replace");
    r.upload = (struct upload){.content_type = "application/yaml", .body = text};
    return send_change(&r);
}

int cmd_apply(struct ctl *ctl)
{
    const char *file = ctl->args.word[0];
    struct buf text;
    int status;

    if (!read_file(file, &text))
        return EXIT_USAGE;
    status =
        apply_document(ctl, strcmp(file, "-") == 0 ? "(standard input)" : file, buf_view(&text));
    buf_free(&text);
    return status;
}

int cmd_export(struct ctl *ctl)
{
    struct request r =
        request_begin(ctl, "GET", "/v1/export?format=%s", ctl->json ? "json" : "yaml");

    request_add_option(&r, "secrets");
    if (!ctl->json) /* YAML comes with escapes of its own */
        terminal_expect_data();
    return request_download(&r, stdout);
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
    const struct conf_class *class_ = conf_class_find(x4_json_text_or(object, "class", ""));
    struct table table;

    printf("%s\n", x4_json_text(json, "dn"));
    table_begin(&table, "=ATTRIBUTE|~VALUE|=UNIT|=SET");
    add_attributes(&table, class_, object, "here");
    add_attributes(&table, class_, json_object_get(object, "defaults"), "default");
    table_end(&table, "");
}

struct request object_request(struct ctl *ctl, const char *method)
{
    struct request r = request_begin(ctl, method, "/v1/objects");

    request_append_dn(&r, args_option(&ctl->args, "class"), ctl->args.word[0]);
    return r;
}

int cmd_show(struct ctl *ctl)
{
    struct request r;

    if (ctl->args.word_count == 0) {
        r = request_begin(ctl, "GET", "/v1/objects");
        request_add_option(&r, "class");
        return request_show(&r, show_names);
    }
    r = object_request(ctl, "GET");
    request_add(&r, "effective", ctl->json ? NULL : "1");
    if (request_send(&r))
        print_result(ctl, ctl->json ? json_object_get(r.json, "object") : r.json, show_object);
    return request_end(&r);
}

int cmd_delete(struct ctl *ctl)
{
    struct request r = object_request(ctl, "DELETE");
    const int status = send_change(&r);

    if (status == EXIT_CONFIG && !ctl->json)
        complain(0, "it was not removed, because other objects need it");
    return status;
}
