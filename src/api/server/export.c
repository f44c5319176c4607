/* SPDX-License-Identifier: Apache-2.0 */
/* Handlers whose answers grow with the configuration or the log: they are made in pieces, while the
 * client reads. */
#include "api/server/admin_internal.h"
#include "base/error.h"

#include <stdlib.h>

enum { OBJECTS_AT_ONCE = 64 };

/* ---- objects --------------------------------------------------------------------------------- */

struct object_list;
typedef void print_fn(const struct object_list *l, const struct conf_object *object,
                      struct buf *out);

struct object_list {
    struct directory *directory; /* stays as it is, whatever changes meanwhile */
    enum conf_class_id class_;   /* CONF_CLASS_COUNT: all */
    const struct conf_object *last;
    bool begun, effective, secrets;
    const char *head, *between, *tail; /* texts around the objects */
    const char *empty;                 /* all of it when there are none */
    print_fn *print;
};

static void print_text(char *text, size_t indent, struct buf *out)
{
    if (!text)
        out->error = X4_ENOMEM;
    for (const char *p = text; p && *p; p++) {
        buf_u8(out, (unsigned char)*p);
        for (size_t i = 0; *p == '\n' && i < indent; i++)
            buf_u8(out, ' ');
    }
    conf_json_text_free(text);
}

static void print_name(const struct conf_object *object, struct buf *out)
{
    json_t *dn = json_string(object->dn);

    print_text(json_dumps(dn, JSON_ENCODE_ANY), 0, out);
    json_decref(dn);
}

static void print_compact(const struct object_list *l, const struct conf_object *object,
                          struct buf *out)
{
    json_t *json = conf_object_json(object, l->secrets, l->effective);

    print_name(object, out);
    buf_u8(out, ':');
    print_text(json_dumps(json, JSON_COMPACT), 0, out);
    json_decref(json);
}

static void print_indented(const struct object_list *l, const struct conf_object *object,
                           struct buf *out)
{
    enum { INDENT = 2 };
    json_t *json = conf_object_json(object, l->secrets, false);

    print_name(object, out);
    buf_text(out, ": ");
    print_text(json_dumps(json, JSON_INDENT(INDENT)), 2 * INDENT, out);
    json_decref(json);
}

/* As a document of its own, without its first line, which is that of the whole. */
static void print_yaml(const struct object_list *l, const struct conf_object *object,
                       struct buf *out)
{
    json_t *tree =
        json_pack("{s:{s:o}}", "objects", object->dn, conf_object_json(object, l->secrets, false));
    char *text = conf_yaml_print(tree);
    const char *line = text ? strchr(text, '\n') : NULL;

    if (line)
        buf_text(out, line + 1);
    else
        out->error = X4_ENOMEM;
    free(text);
    json_decref(tree);
}

static bool print_objects(void *ctx, struct buf *out)
{
    struct object_list *l = ctx;

    for (int i = 0; i < OBJECTS_AT_ONCE; i++) {
        const struct conf_object *object = directory_next(l->directory, l->class_, l->last);

        if (!object) {
            buf_text(out, l->begun ? l->tail : l->empty);
            return false;
        }
        buf_text(out, l->begun ? l->between : l->head);
        l->print(l, object, out);
        l->begun = true;
        l->last = object;
    }
    return true;
}

static void objects_printed(void *ctx)
{
    struct object_list *l = ctx;

    directory_unref(&l->directory);
    free(l);
}

static void list_objects(struct request *request, const struct object_list *how,
                         const char *content_type)
{
    const struct admin_params *params = &request->reply.admin->params;
    struct object_list *l = malloc(sizeof(*l));
    const struct admin_pieces pieces = {content_type, print_objects, objects_printed, l};

    if (!l) {
        admin_reply_error(&request->reply, X4_ENOMEM, "out of memory");
        return;
    }
    *l = *how;
    l->directory = directory_ref(params->backend->directory(params->backend_ctx));
    admin_reply_pieces(&request->reply, &pieces);
}

void admin_get_objects(struct request *request)
{
    const char *name = request_param(request, "class");
    const struct conf_class *only = name ? conf_class_find(name) : NULL;
    const struct object_list how = {.class_ = only ? only->id : CONF_CLASS_COUNT,
                                    .effective = request_flag(request, "effective"),
                                    .head = "{\"objects\":{",
                                    .between = ",",
                                    .tail = "}}",
                                    .empty = "{\"objects\":{}}",
                                    .print = print_compact};

    if (name && !only)
        admin_reply_error(&request->reply, X4_EINVAL, "class: '%.64s' is not a class", name);
    else
        list_objects(request, &how, "application/json");
}

/* Whoever has the passwords can bind as us, or as our peers: it is told who took them. */
static void tell_shown(const struct request *request)
{
    const struct admin_params *params = &request->reply.admin->params;

    LOG_EVENT(params->log, params->wall ? params->wall(params->wall_ctx) : 0, EVENT_SECRETS_SHOWN,
              EV_STR("user", request->reply.user));
}

void admin_export(struct request *request)
{
    const char *format = request_param(request, "format");
    const bool yaml = !format || strcmp(format, "yaml") == 0;
    struct object_list how = {.class_ = CONF_CLASS_COUNT,
                              .secrets = request_flag(request, "secrets"),
                              .head = "objects:\n",
                              .between = "",
                              .tail = "",
                              .empty = "objects: {}\n",
                              .print = print_yaml};

    if (!yaml && strcmp(format, "json") != 0) {
        admin_reply_error(&request->reply, X4_EINVAL,
                          "format: '%.64s' is not allowed: must be yaml or json", format);
        return;
    }
    if (!yaml) {
        how.head = "{\n  \"objects\": {\n    ";
        how.between = ",\n    ";
        how.tail = "\n  }\n}";
        how.empty = "{\n  \"objects\": {}\n}";
        how.print = print_indented;
    }
    if (how.secrets)
        tell_shown(request);
    list_objects(request, &how, yaml ? "application/yaml" : "application/json");
}
