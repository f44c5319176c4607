/* SPDX-License-Identifier: Apache-2.0 */
/* Handlers whose answers grow with the configuration or the log: they are made in pieces, while the
 * client reads. */
#include "admin/admin_internal.h"
#include "base/error.h"
#include "base/json.h"

#include <stdlib.h>

enum { OBJECTS_AT_ONCE = 64, EVENTS_AT_ONCE = 100, EVENTS_DEFAULT = 100, EVENTS_MAX = 10000 };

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

/* ---- events ---------------------------------------------------------------------------------- */

struct event_list {
    const struct admin_params *params;
    struct admin_event_filter filter; /* of what is still to come */
    unsigned portion;
    bool begun, any;
    struct buf *out;
};

static bool print_event(void *ctx, const struct admin_event *event)
{
    struct event_list *l = ctx;
    json_t *json = x4_json_parse(event->json);

    if (json && json_object_set_new(json, "seq", json_integer(event->seq)) == 0) {
        buf_text(l->out, l->any ? "," : "");
        print_text(json_dumps(json, JSON_COMPACT), 0, l->out);
        l->any = true;
    }
    json_decref(json);
    l->filter.after = event->seq;
    l->filter.limit--;
    l->portion--;
    return true;
}

static bool print_events(void *ctx, struct buf *out)
{
    struct event_list *l = ctx;
    struct admin_event_filter now = l->filter;
    int error = X4_OK;

    if (!l->begun)
        buf_u8(out, '[');
    l->begun = true;
    l->out = out;
    l->portion = now.limit < EVENTS_AT_ONCE ? now.limit : EVENTS_AT_ONCE;
    now.limit = l->portion;
    if (now.limit)
        error = l->params->backend->events(l->params->backend_ctx, &now, print_event, l);
    if (error)
        out->error = error; /* the client must not take it for the end */
    if (l->portion == 0 && l->filter.limit > 0)
        return true;
    buf_u8(out, ']');
    return false;
}

static bool note_first(void *ctx, const struct admin_event *event)
{
    *(int64_t *)ctx = event->seq;
    return false;
}

static int begin_events(struct event_list *l, const struct admin_event_filter *filter)
{
    int64_t first = 0;
    int error = X4_OK;

    l->filter = *filter;
    if (filter->after == 0) { /* the newest ones: where do they begin? */
        error = l->params->backend->events(l->params->backend_ctx, filter, note_first, &first);
        l->filter.after = first > 1 ? first - 1 : -1; /* 0 would ask for the newest again */
        if (first == 0)
            l->filter.limit = 0;
    }
    return error;
}

void admin_get_events(struct request *request)
{
    const char *severity = request_param(request, "severity");
    int64_t limit = EVENTS_DEFAULT;
    struct admin_event_filter filter = {.least = severity ? event_severity_parse(severity) : 0};
    struct event_list *l;
    int error;

    if (!request_int(request, "after", &filter.after, 0, INT64_MAX) ||
        !request_int(request, "limit", &limit, 1, EVENTS_MAX))
        return;
    if (filter.least < 0) {
        admin_reply_error(&request->reply, X4_EINVAL,
                          "severity: '%.64s' is not allowed: must be debug, info, warning or error",
                          severity);
        return;
    }
    filter.limit = (unsigned)limit;
    l = calloc(1, sizeof(*l));
    if (l)
        l->params = &request->reply.admin->params;
    error = l ? begin_events(l, &filter) : X4_ENOMEM;
    if (error) {
        free(l);
        admin_reply_error(&request->reply, error, "the events cannot be read: %s",
                          x4_strerror(error));
        return;
    }
    admin_reply_pieces(&request->reply,
                       &(struct admin_pieces){"application/json", print_events, free, l});
}
