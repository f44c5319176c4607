/* SPDX-License-Identifier: Apache-2.0 */
/* Answers POST /v1/ping, which tests a connector or host by binding to it. The backend
 * (management/) makes the test. This file checks the rights that depend on the body, and prepares a
 * "draft", which is a set of a connector's attributes that an administrator wants to try before
 * saving them. The draft is applied to a copy of the configuration on the API's thread, checked
 * like a real change, and never put in force. */
#include "api/server/admin_internal.h"
#include "base/error.h"
#include "conf/directory/edit/edit.h"

#include <stdlib.h>

enum { TAG_MAX = 64 };

struct draft {
    struct request *request;
    json_t *body;
    const char *dn; /* in body */
    struct directory *before, *after;
    struct conf_errors errors;
    int result;
};

static void make_directory(void *ctx)
{
    struct draft *d = ctx;
    const json_t *attributes = json_object_get(d->body, "draft");

    if (directory_find(d->before, d->dn))
        d->result = directory_patch(d->before, d->dn, attributes, &d->after, &d->errors);
    else
        d->result = directory_put(d->before, d->dn, attributes, &d->after, &d->errors);
}

static void draft_free(void *ctx)
{
    struct draft *d = ctx;

    directory_unref(&d->before);
    directory_unref(&d->after);
    conf_errors_free(&d->errors);
    json_decref(d->body);
    free(d);
}

static void hand_over(void *ctx)
{
    struct draft *d = ctx;
    struct admin_reply *reply = &d->request->reply;
    struct admin *admin = reply->admin;

    admin->changing = NULL;
    if (admin->stopping)
        admin_reply_error(reply, X4_EBUSY, "the MTA is stopping");
    else if (d->errors.count)
        admin_reply_errors(reply, &d->errors);
    else if (d->result)
        admin_reply_error(reply, d->result, "draft: %s", x4_strerror(d->result));
    else
        admin->params.backend->ping(admin->params.backend_ctx, d->after, d->body, reply);
    background_run(admin->background, draft_free, NULL, d);
}

static void test_draft(struct request *request, json_t *body)
{
    struct admin *admin = request->reply.admin;
    const char *dn = json_string_value(json_object_get(body, "connector"));
    struct draft *d;

    if (!dn || !json_is_object(json_object_get(body, "draft")) || json_object_get(body, "host")) {
        admin_reply_error(&request->reply, X4_EINVAL,
                          "draft: must be an object, with a connector and without a host");
        return;
    }
    if (admin_change_must_wait(request))
        return;
    d = calloc(1, sizeof(*d));
    if (!d) {
        admin_reply_error(&request->reply, X4_ENOMEM, "out of memory");
        return;
    }
    d->request = request;
    d->body = json_incref(body);
    d->dn = dn;
    d->before = directory_ref(request_directory(request));
    conf_errors_init(&d->errors, NULL);
    admin->changing = request;
    background_run(admin->background, make_directory, hand_over, d);
}

static void test(struct request *request, json_t *body)
{
    const struct admin_params *params = &request->reply.admin->params;
    const bool draft = json_object_get(body, "draft") != NULL;
    const json_t *tag = json_object_get(body, "tag");

    /* A bind carries our password in the clear, so whoever chooses the host can read it. */
    if ((draft || json_object_get(body, "host")) &&
        !request_admit(request, API_CONFIGURE, request->route->method, request->route->path))
        return;
    if (tag && (!json_is_string(tag) || json_string_length(tag) > TAG_MAX))
        admin_reply_error(&request->reply, X4_EINVAL, "tag: must be text of at most %d octets",
                          TAG_MAX);
    else if (draft)
        test_draft(request, body);
    else
        params->backend->ping(params->backend_ctx, NULL, body, &request->reply);
}

void admin_post_ping(struct request *request)
{
    json_t *body = request_json_object(request);

    if (body)
        test(request, body);
    json_decref(body);
}
