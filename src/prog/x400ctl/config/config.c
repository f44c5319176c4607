/* SPDX-License-Identifier: Apache-2.0 */
/* apply, export, show, delete. */
#include "prog/x400ctl/config/config.h"

#include "base/words.h"
#include "conf/directory/directory.h"
#include "os/terminal/terminal.h"

#include <string.h>

int apply_document(struct ctl *ctl, const char *file, struct slice text)
{
    struct request r = request_begin(ctl, "POST", "/v1/apply");

    request_add(&r, "file", file);
    request_add_option(&r, "replace");
    r.upload = (struct upload){.content_type = "application/yaml", .body = text};
    if (request_change(&r, show_changes))
        warn_of_tokens_after_changes(ctl, r.json);
    return request_end(&r);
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
    const char *format = args_option(&ctl->args, "format");
    const int sheet = format ? words_index("csv|exchange", format) : -1;
    struct request r;

    if (sheet >= 0 && (ctl->json || args_option(&ctl->args, "secrets")))
        return complain(EXIT_USAGE, "--format %s cannot be used with --json or --secrets", format);
    if (sheet >= 0)
        return export_sheet(ctl, sheet == 1);
    if (args_option(&ctl->args, "site"))
        return complain(EXIT_USAGE, "--site requires --format csv or exchange");
    r = request_begin(ctl, "GET", "/v1/export?format=%s", ctl->json ? "json" : "yaml");
    request_add_option(&r, "secrets");
    if (!ctl->json) /* YAML comes with escapes of its own */
        terminal_expect_data();
    return request_download(&r, stdout);
}

static void show_names(const json_t *json)
{
    struct table table;

    table_begin(&table, "=CLASS|~NAME");
    JSON_FOR_MEMBER(dn, object, json_object_get(json, "objects")) {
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
    JSON_FOR_MEMBER(name, value, values) {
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

struct request object_request(struct ctl *ctl)
{
    struct request r = request_begin(ctl, "GET", "/v1/objects");

    request_append_dn(&r, NULL, resolve_best(ctl, ctl->args.word[0], NULL, &r.status));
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
    r = object_request(ctl);
    request_add(&r, "effective", ctl->json ? NULL : "1");
    if (request_send(&r))
        print_result(ctl, ctl->json ? json_object_get(r.json, "object") : r.json, show_object);
    return request_end(&r);
}

/* Does the path of a request lead into a container of mailboxes, lists or contacts? */
static bool names_person(const char *path)
{
    return path && (strcasestr(path, "/cn=Recipients/") || strcasestr(path, "/cn=Contacts/") ||
                    strcasestr(path, "/cn=Distribution%20Lists/"));
}

int cmd_delete(struct ctl *ctl)
{
    struct request r = request_begin(ctl, "DELETE", "/v1/objects");
    bool is_person;
    int status;

    /* Unlike object_request(), this never chooses among objects of the same name. */
    request_append_dn(&r, args_option(&ctl->args, "class"), ctl->args.word[0]);
    is_person = r.status == EXIT_DONE && names_person(request_target(&r));
    status = send_change(&r);

    if (status == EXIT_CONFIG && !ctl->json)
        complain(0, "the object was not removed, because other objects depend on it");
    if (is_person && (status == EXIT_CONFIG || status == EXIT_REFUSED) && !ctl->json)
        complain(0, "use x400ctl leave to remove a recipient with all references, and to move, "
                    "keep or delete its mail");
    return status;
}
