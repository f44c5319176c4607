/* SPDX-License-Identifier: Apache-2.0 */
/* Handles GET /v1/objects and /v1/export, which return the configuration as JSON or YAML. A
 * configuration can have hundreds of thousands of objects, so the response is generated a few
 * objects at a time while the client reads it. GET /v1/sheet returns the recipients of a site as
 * CSV. */
#include "api/server/handlers/handlers.h"
#include "base/error.h"
#include "base/words.h"
#include "conf/sheet/sheet.h"

#include <assert.h>
#include <stdlib.h>

enum { OBJECTS_AT_ONCE = 64, SHEET_MAX = 4 * CONF_FILE_MAX };

/* To get the indentation that it has in the whole answer, each object is printed as a site file
 * with only that object. The head and the tail of that file are then cut off. */
struct format {
    const char *head, *between, *tail;
    const char *empty; /* the whole answer if there are no objects */
    size_t json_flags; /* 0: YAML */
};

static const struct format compact = {"{\"objects\":{", ",", "}}", "{\"objects\":{}}",
                                      JSON_COMPACT};
static const struct format indented = {"{\n  \"objects\": {\n    ", ",\n    ", "\n  }\n}",
                                       "{\n  \"objects\": {}\n}", JSON_INDENT(2)};
static const struct format yaml = {"objects:\n", "", "", "objects: {}\n"};

struct site_export {
    const struct format *format;
    const struct conf_class *class_; /* NULL: all */
    bool effective, secrets;
    struct directory *directory;    /* a snapshot, which later changes do not affect */
    const struct conf_object *last; /* the object that was printed last */
};

static void print_object(const struct site_export *e, const struct conf_object *object,
                         struct buf *out)
{
    const struct format *f = e->format;
    const size_t head = strlen(f->head), around = head + strlen(f->tail);
    json_t *file = json_pack("{s:{s:o}}", "objects", object->dn,
                             conf_object_json(object, e->secrets, e->effective));
    char *text = !file           ? NULL
                 : f->json_flags ? json_dumps(file, f->json_flags)
                                 : conf_yaml_print(file);

    if (text) {
        assert(strlen(text) > around && strncmp(text, f->head, head) == 0);
        buf_append(out, text + head, strlen(text) - around);
    } else {
        out->error = X4_ENOMEM;
    }
    (f->json_flags ? conf_json_text_free : free)(text);
    json_decref(file);
}

static bool print_objects(void *ctx, struct buf *out)
{
    struct site_export *e = ctx;

    for (int i = 0; i < OBJECTS_AT_ONCE; i++) {
        const struct conf_object *object = e->last;

        do
            object =
                directory_next(e->directory, e->class_ ? e->class_->id : CONF_CLASS_COUNT, object);
        while (object && e->class_ && !conf_class_is(object->class_, e->class_));
        if (!object) {
            buf_text(out, e->last ? e->format->tail : e->format->empty);
            return false;
        }
        buf_text(out, e->last ? e->format->between : e->format->head);
        print_object(e, object, out);
        e->last = object;
    }
    return true;
}

static void export_free(void *ctx)
{
    struct site_export *e = ctx;

    directory_unref(&e->directory);
    free(e);
}

static void begin_export(struct request *request, const struct site_export *how)
{
    const char *type = how->format == &yaml ? "application/yaml" : "application/json";
    struct site_export *e = malloc(sizeof(*e));

    if (!e) {
        admin_reply_error(&request->reply, X4_ENOMEM, "out of memory");
        return;
    }
    *e = *how;
    e->directory = directory_ref(request_directory(request));
    admin_reply_pieces(&request->reply,
                       &(struct admin_pieces){type, print_objects, export_free, e});
}

void admin_get_objects(struct request *request)
{
    const struct conf_class *only;

    if (request_class(request, &only))
        begin_export(request, &(struct site_export){
                                  &compact, only, .effective = request_flag(request, "effective")});
}

void admin_export(struct request *request)
{
    const struct admin *admin = request->reply.admin;
    const bool is_json =
        words_index("json", x4_json_text_or(request->query.params, "format", "")) == 0;
    const bool secrets = request_flag(request, "secrets");

    /* Anyone who has the passwords can bind as this MTA or as its peers, so log the user who
     * exported them. */
    if (secrets)
        LOG_EVENT(admin->params.log, admin_wall_ms(admin), EVENT_SECRETS_SHOWN,
                  EV_STR("user", request->reply.user));
    begin_export(request,
                 &(struct site_export){is_json ? &indented : &yaml, NULL, .secrets = secrets});
}

static void build_csv(void *ctx)
{
    struct request *r = ctx;
    const bool is_exchange =
        words_index("exchange", x4_json_text_or(r->query.params, "form", "")) == 0;

    r->result = sheet_export(r->before, admin_query_text(&r->query, "site"),
                             is_exchange ? SHEET_EXCHANGE : SHEET_PLAIN, &r->answer, &r->errors);
    directory_unref(&r->before);
}

static void send_csv(void *ctx)
{
    struct request *r = ctx;

    json_decref(r->query.params);
    if (r->result == X4_OK)
        request_answer(r, MHD_HTTP_OK, "text/csv");
    else if (r->errors.count)
        admin_reply_errors(&r->reply, &r->errors);
    else
        admin_reply_error(&r->reply, r->result, "%s", x4_strerror(r->result));
}

/* The columns and the encoding of the CSV file depend on all its rows. It therefore cannot be
 * streamed, and is built on the API thread. */
void admin_export_sheet(struct request *request)
{
    json_incref(request->query.params);
    request->answer.max = SHEET_MAX;
    request->before = directory_ref(request_directory(request));
    background_run(request->reply.admin->background, build_csv, send_csv, request);
}
