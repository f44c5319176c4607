/* SPDX-License-Identifier: Apache-2.0 */
/* Handlers that read and change the configuration. One change runs at a time; others wait for it,
 * and begin anew from what it leaves. What a change comes to is found out aside. */
#include "admin/admin_internal.h"
#include "base/error.h"

#include <stdlib.h>

typedef int change_fn(const struct directory *from, const char *dn, const json_t *json,
                      struct directory **out, struct conf_errors *errors);

static struct directory *present(const struct request *request)
{
    const struct admin_params *params = &request->reply.admin->params;

    return params->backend->directory(params->backend_ctx);
}

static void drop_directory(void *ctx)
{
    struct directory *directory = ctx;

    directory_unref(&directory);
}

/* The last reference to a large directory takes long to give up. */
void admin_change_ended(struct request *request)
{
    struct admin *admin = request->reply.admin;

    admin->changing = NULL;
    aside_do(admin->aside, drop_directory, NULL, request->before);
    aside_do(admin->aside, drop_directory, NULL, request->after);
    request->before = request->after = NULL;
}

/* true: another change runs, and this request has been put in line. */
static bool must_wait(struct request *request)
{
    struct admin *admin = request->reply.admin;

    if (!admin->changing)
        return false;
    list_push_back(&admin->waiting, &request->link);
    return true;
}

static void refuse(struct request *request, int result, const struct conf_errors *errors)
{
    struct admin *admin = request->reply.admin;
    int64_t wall = admin->params.wall ? admin->params.wall(admin->params.wall_ctx) : 0;
    char text[CONF_ERROR_TEXT];

    if (errors->count > 0) {
        conf_error_print(errors, 0, text);
        if (!request_flag(request, "dry-run"))
            LOG_EVENT(admin->params.log, wall, EVENT_CONFIG_REJECTED, EV_STR("detail", text),
                      EV_STR("user", request->reply.user));
        admin_reply_errors(&request->reply, errors);
    } else if (result == X4_ENOTFOUND) {
        admin_reply_error(&request->reply, result, "there is no object %s", request->match.dn);
    } else {
        admin_reply_error(&request->reply, result, "%s", x4_strerror(result));
    }
}

/* What a request would make of the directory. */
struct proposal {
    struct request *request;
    change_fn *fn; /* NULL: the body is a document */
    json_t *json;  /* for that */
    enum directory_mode mode;
    bool is_json;
    struct admin_change change;
    struct conf_errors errors;
    json_error_t not_json; /* without a text: it is */
    int result;
    char why[CONF_ERROR_TEXT]; /* what the backend has against it */
};

static int read_document(struct proposal *p, struct conf_document *document)
{
    const struct slice body = buf_view(&p->request->body);

    *document = (struct conf_document){.root = NULL};
    if (!p->is_json)
        return conf_document_parse(body, document, &p->errors);
    document->root =
        json_loadb((const char *)body.p, body.len, JSON_REJECT_DUPLICATES, &p->not_json);
    return document->root ? X4_OK : X4_ESYNTAX;
}

static int make_directory(struct proposal *p)
{
    struct admin_change *change = &p->change;
    struct conf_document document;
    int result;

    if (p->fn)
        return p->fn(change->before, p->request->match.dn, p->json, &change->after, &p->errors);
    result = read_document(p, &document);
    if (result == X4_OK)
        result = directory_apply(change->before, &document, p->mode, &change->after, &p->errors);
    conf_document_free(&document);
    return result;
}

/* On a thread: a large document takes seconds, and mail does not wait for it. */
static void look_at(void *ctx)
{
    struct proposal *p = ctx;
    const struct admin_params *params = &p->request->reply.admin->params;

    p->result = make_directory(p);
    if (p->result != X4_OK)
        return;
    p->change.diff = directory_diff_json(p->change.before, p->change.after);
    if (!p->change.diff)
        p->result = X4_ENOMEM;
    else if (json_array_size(p->change.diff) > 0 && params->backend->prepare)
        p->result =
            params->backend->prepare(params->backend_ctx, &p->change, p->why, sizeof(p->why));
}

static void proposal_free(void *ctx)
{
    struct proposal *p = ctx;

    if (p->change.prepared)
        p->change.drop(p->change.prepared);
    conf_errors_free(&p->errors);
    json_decref(p->change.diff);
    json_decref(p->json);
    free(p);
}

/* What has been looked at goes to the backend. */
static void hand_over(void *ctx)
{
    struct proposal *p = ctx;
    struct request *request = p->request;
    struct admin *admin = request->reply.admin;

    request->after = p->change.after;
    if (admin->stopping) {
        admin_reply_error(&request->reply, X4_EBUSY, "the MTA is stopping");
    } else if (*p->not_json.text) {
        request_refuse_json(request, &p->not_json);
    } else if (*p->why) {
        admin_reply_error(&request->reply, p->result, "%s", p->why);
    } else if (p->result != X4_OK) {
        refuse(request, p->result, &p->errors);
    } else if (json_array_size(p->change.diff) == 0) {
        admin_reply_json(&request->reply, json_pack("{s:[], s:[]}", "changes", "warnings"));
    } else if (admin_confirm_change(request, &p->change)) {
        const struct admin_change change = p->change;

        p->change.prepared = NULL;
        admin->params.backend->change(admin->params.backend_ctx, &change, &request->reply);
    }
    aside_do(admin->aside, proposal_free, NULL, p);
}

/* Takes the reference of json. */
static void propose(struct request *request, change_fn *fn, json_t *json)
{
    struct admin *admin = request->reply.admin;
    struct proposal *p = calloc(1, sizeof(*p));

    if (!p) {
        json_decref(json);
        admin_reply_error(&request->reply, X4_ENOMEM, "out of memory");
        return;
    }
    *p = (struct proposal){
        .request = request,
        .fn = fn,
        .json = json,
        .mode = request_flag(request, "replace") ? DIRECTORY_REPLACE : DIRECTORY_MERGE,
        .is_json = request_is_json(request),
        .change = {.before = present(request), .dry_run = request_flag(request, "dry-run")},
    };
    conf_errors_init(&p->errors, fn ? NULL : request_param(request, "file"));
    request->before = directory_ref(p->change.before);
    admin->changing = request;
    aside_do(admin->aside, look_at, hand_over, p);
}

void admin_apply(struct request *request)
{
    if (!must_wait(request))
        propose(request, NULL, NULL);
}

/* json is borrowed. */
static void change_object(struct request *request, change_fn *fn, json_t *json)
{
    if (!must_wait(request))
        propose(request, fn, json_incref(json));
}

static int delete_one(const struct directory *from, const char *dn, const json_t *json,
                      struct directory **out, struct conf_errors *errors)
{
    (void)json;
    return directory_delete(from, dn, out, errors);
}

static void change_by_body(struct request *request, change_fn *fn)
{
    json_t *json = request_json(request);

    if (json && json_is_object(json))
        change_object(request, fn, json);
    else if (json)
        admin_reply_error(&request->reply, X4_EINVAL, "the body must be a JSON object");
    json_decref(json);
}

void admin_put_object(struct request *request)
{
    change_by_body(request, directory_put);
}

void admin_patch_object(struct request *request)
{
    change_by_body(request, directory_patch);
}

void admin_delete_object(struct request *request)
{
    change_object(request, delete_one, NULL);
}

static void set_enabled(struct request *request, bool enabled)
{
    const struct conf_object *object = directory_find(present(request), request->match.dn);
    json_t *changes;

    if (!object || object->class_->id != CONF_CONNECTOR) {
        admin_reply_error(&request->reply, X4_ENOTFOUND, "there is no connector %s",
                          request->match.dn);
        return;
    }
    changes = json_pack("{s:b}", "enabled", enabled);
    change_object(request, directory_patch, changes);
    json_decref(changes);
}

void admin_enable_connector(struct request *request)
{
    set_enabled(request, true);
}

void admin_disable_connector(struct request *request)
{
    set_enabled(request, false);
}

void admin_get_object(struct request *request)
{
    const struct conf_object *object = directory_find(present(request), request->match.dn);

    if (object)
        admin_reply_json(
            &request->reply,
            json_pack("{s:s, s:o}", "dn", object->dn, "object",
                      conf_object_json(object, false, request_flag(request, "effective"))));
    else
        admin_reply_error(&request->reply, X4_ENOTFOUND, "there is no object %s",
                          request->match.dn);
}
