/* SPDX-License-Identifier: Apache-2.0 */
/* Handlers that read and change the configuration. One change runs at a time; others wait for it,
 * and begin anew from what it leaves. What a change comes to is found out aside. */
#include "api/server/handlers/handlers.h"
#include "api/server/handlers/withholding.h"
#include "api/spec/body.h"
#include "base/error.h"
#include "base/heap.h"
#include "conf/directory/edit/edit.h"
#include "conf/directory/former_names.h"
#include "conf/directory/history.h"
#include "conf/sheet/sheet.h"
#include "text/utf8.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

enum {
    COMMENT_MAX = 500, /* characters */
    LARGE_BODY = 1024 * 1024,
    REVISIONS_SEARCHED = 200, /* for what stands in the way of a revert */
};

static void reply_rejected(struct request *request, int result, const struct conf_errors *errors)
{
    struct admin *admin = request->reply.admin;
    char text[CONF_ERROR_TEXT];

    if (errors->count > 0) {
        conf_error_print(errors, 0, text);
        if (!request_flag(request, "dry-run"))
            LOG_EVENT(admin->params.log, admin_wall_ms(admin), EVENT_CONFIG_REJECTED,
                      EV_STR("detail", text), EV_STR("user", request->reply.user));
        admin_reply_errors(&request->reply, errors);
    } else if (result == X4_ENOTFOUND) {
        admin_reply_error(&request->reply, result, "object %s does not exist", request->match.dn);
    } else {
        admin_reply_error(&request->reply, result, "%s", x4_strerror(result));
    }
}

/* What a request would make of the directory. */
struct proposal {
    struct request *request;
    change_fn *fn;                    /* NULL: the body is a document */
    json_t *json;                     /* for fn */
    struct admin_difference reverted; /* of a revert: the revision, as far as it is read */
    struct conf_obstacle obstacle;    /* of a revert that is refused */
    enum directory_mode mode;
    bool is_json;
    bool is_sheet;                        /* the body is a spreadsheet */
    const char *site, *encoding, *source; /* for that */
    bool is_unattended;                   /* a sync whose warnings nobody has confirmed */
    bool is_sweeping;                     /* Such a sync is withheld as a whole. */
    json_t *withheld;                     /* see struct sheet_import */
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
    document->root = api_body_parse(body, &p->not_json);
    return document->root ? X4_OK : X4_ESYNTAX;
}

static int import_sheet(struct proposal *p)
{
    struct sheet_import import = {.saved = buf_view(&p->request->body),
                                  .encoding = p->encoding,
                                  .site = p->site,
                                  .source = p->source,
                                  .withheld = p->withheld,
                                  .names_all = p->source && !p->change.shown};
    const int result = sheet_import(p->change.before, &import, &p->errors);

    p->change.after = import.after;
    p->change.sheet = import.report;
    return result;
}

static bool add_summary(const struct admin_change *change)
{
    struct buf text;
    bool is_added;

    buf_init(&text, CONF_ERROR_TEXT);
    sheet_summary(change->diff, &text);
    is_added = json_object_update_new(change->sheet,
                                      json_pack("{s:s, s:I}", "summary", buf_cstr(&text), "changes",
                                                (json_int_t)change->diff->count)) == 0;
    buf_free(&text);
    return is_added;
}

/* What YAML has against a spreadsheet would help nobody. */
static void point_to_import(struct proposal *p)
{
    if (p->is_json || !sheet_is_recognised(buf_view(&p->request->body)))
        return;
    conf_errors_free(&p->errors);
    conf_error_at(&p->errors, 0, 0,
                  "this is a CSV file, not a configuration file; import it with x400ctl import or "
                  "on the People page");
}

static bool is_sweeping(const struct admin_change *sync)
{
    return x4_json_int(sync->sheet, "relinked") || sheet_mass_loss(sync->diff).lost;
}

static int apply_patch(struct proposal *p)
{
    struct admin_change *change = &p->change;
    const char *dn = p->request->match.dn;
    json_auto_t *patch =
        conf_complete_patch(directory_find(change->before, dn), p->json, change->time_ms);

    if (p->json && !patch)
        return X4_ENOMEM;
    return directory_patch(change->before, dn, patch, &change->after, &p->errors);
}

static int make_directory(struct proposal *p)
{
    struct admin_change *change = &p->change;
    struct conf_document document;
    int result;

    if (p->fn == directory_patch)
        return apply_patch(p);
    if (p->fn)
        return p->fn(change->before, p->request->match.dn, p->json, &change->after, &p->errors);
    if (p->is_sheet)
        return import_sheet(p);
    result = read_document(p, &document);
    if (result == X4_OK)
        result = directory_apply(change->before, &document, p->mode, &change->after, &p->errors);
    if (result != X4_OK && !json_is_object(document.root))
        point_to_import(p);
    conf_document_free(&document);
    return result;
}

/* On a thread: a large document takes seconds, and mail does not wait for it. */
static void work_out_change(void *ctx)
{
    struct proposal *p = ctx;
    const struct admin_params *params = &p->request->reply.admin->params;

    p->result = make_directory(p);
    if (p->result != X4_OK)
        return;
    if (p->request->body.len > LARGE_BODY)
        heap_trim(); /* The transaction cannot use the small gaps that reading has left. */
    p->change.diff = conf_diff_new(p->change.before, p->change.after);
    p->is_sweeping = p->is_unattended && p->change.diff && is_sweeping(&p->change);
    if (p->is_sweeping && !p->change.dry_run)
        p->change.dry_run = p->change.is_withheld = true;
    if (!p->change.diff || (p->change.sheet && !add_summary(&p->change)))
        p->result = X4_ENOMEM;
    else if (p->change.diff->count > 0 && params->backend->prepare)
        p->result =
            params->backend->prepare(params->backend_ctx, &p->change, p->why, sizeof(p->why));
}

static bool work_out_again(void *ctx)
{
    struct proposal *p = ctx;
    struct admin_change *change = &p->change;

    if (change->prepared)
        change->drop(change->prepared);
    change->prepared = NULL;
    conf_diff_unref(change->diff);
    change->diff = NULL;
    directory_unref(&change->after);
    x4_json_replace(&change->sheet, NULL);
    work_out_change(p);
    return p->result == X4_OK;
}

/* A mass loss usually means that the directory was misread, so the other changes of that sync
 * cannot be trusted either. With if-no-impact the client asks for confirmation itself. */
static void work_out_sheet(void *ctx)
{
    struct proposal *p = ctx;

    work_out_change(p);
    if (p->result != X4_OK || !p->is_unattended || p->is_sweeping || p->change.if_no_impact)
        return;
    p->withheld = json_object();
    if (!withhold_until_harmless(
            &(struct withholding){&p->change, p->withheld, work_out_again, p}) &&
        p->result == X4_OK)
        p->result = X4_ENOMEM;
}

static void proposal_free(void *ctx)
{
    struct proposal *p = ctx;

    if (p->change.prepared)
        p->change.drop(p->change.prepared);
    conf_errors_free(&p->errors);
    conf_diff_unref(p->change.diff);
    json_decref(p->change.not_reverted);
    json_decref(p->change.sheet);
    json_decref(p->withheld);
    json_decref(p->reverted.changes);
    json_decref(p->obstacle.sum);
    json_decref(p->json);
    free(p);
}

/* What has been looked at goes to the backend. */
static void hand_over(void *ctx)
{
    struct proposal *p = ctx;
    struct request *request = p->request;
    struct admin *admin = request->reply.admin;

    assert(admin->changing == request);
    request->after = p->change.after;
    if (admin->stopping) {
        admin_reply_error(&request->reply, X4_EBUSY, "the MTA is stopping");
    } else if (*p->not_json.text) {
        request_refuse_json(request, &p->not_json);
    } else if (*p->why) {
        admin_reply_error(&request->reply, p->result, "%s", p->why);
    } else if (p->result != X4_OK) {
        reply_rejected(request, p->result, &p->errors);
    } else if (p->change.diff->count == 0) {
        admin_reply_json(&request->reply,
                         json_pack("{s:[], s:[], s:I, s:O*, s:O*}", "changes", "warnings",
                                   "revision", (json_int_t)directory_revision(p->change.before),
                                   "not-reverted", p->change.not_reverted, "sheet",
                                   p->change.sheet));
    } else if (admin_confirm_change(request, &p->change)) {
        const struct admin_change change = p->change;

        p->change.prepared = NULL;
        admin->params.backend->change(admin->params.backend_ctx, &change, &request->reply);
    }
    background_run(admin->background, proposal_free, NULL, p);
}

/* False after an error reply. */
static bool comment_is_valid(struct request *request, const char *comment)
{
    struct slice rest = slice_str(comment ? comment : "");
    uint32_t code;

    for (unsigned n = 0; rest.len; n++) {
        if (n < COMMENT_MAX && utf8_take(&rest, &code) && code >= ' ' &&
            (code < 0x7F || code > 0x9F))
            continue;
        admin_reply_error(&request->reply, X4_EINVAL,
                          "comment: must be one line of UTF-8 with at most %d characters",
                          COMMENT_MAX);
        return false;
    }
    return true;
}

/* Makes this request the change that runs. NULL: it waits, or has been refused. */
static struct proposal *propose(struct request *request, change_fn *fn)
{
    struct admin *admin = request->reply.admin;
    const char *comment = request_param(request, "comment");
    int64_t reviewed = 0;
    struct proposal *p;

    if (!comment_is_valid(request, comment) || !request_check_flag(request, "if-no-impact") ||
        !request_check_flag(request, "if-harmless") ||
        !request_check_flag(request, "if-no-warning") ||
        !request_int(request, "if-revision", &reviewed, 1, INT64_MAX) ||
        admin_change_must_wait(request) || !request_conditions_hold(request))
        return NULL;
    p = calloc(1, sizeof(*p));
    if (!p) {
        admin_reply_error(&request->reply, X4_ENOMEM, "out of memory");
        return NULL;
    }
    *p = (struct proposal){
        .request = request,
        .fn = fn,
        .mode = request_flag(request, "replace") ? DIRECTORY_REPLACE : DIRECTORY_MERGE,
        .is_json = request_is_json(request),
        .change = {.before = request_directory(request),
                   .dry_run = request_flag(request, "dry-run"),
                   .if_no_impact = request_flag(request, "if-no-impact") ||
                                   request_flag(request, "if-harmless") ||
                                   request_flag(request, "if-no-warning"),
                   .user = request->reply.user,
                   .comment = comment && *comment ? comment : NULL,
                   .time_ms = admin_wall_ms(admin)},
    };
    p->change.is_file = request->route == API_ROUTE(admin_apply);
    p->change.is_leave = request->route == API_ROUTE(admin_leave);
    p->change.removes_unnamed = p->mode == DIRECTORY_REPLACE;
    if (!p->change.dry_run && reviewed && reviewed != directory_revision(p->change.before))
        p->change.dry_run = p->change.is_withheld = true;
    conf_errors_init(&p->errors, fn ? NULL : request_param(request, "file"));
    request->before = directory_ref(p->change.before);
    admin->changing = request;
    return p;
}

void admin_start_change(struct request *request, change_fn *fn, json_t *json)
{
    struct proposal *p = propose(request, fn);

    if (!p)
        return;
    p->json = json_incref(json);
    background_run(request->reply.admin->background, work_out_change, hand_over, p);
}

void admin_apply(struct request *request)
{
    admin_start_change(request, NULL, NULL);
}

void admin_import_sheet(struct request *request)
{
    struct proposal *p = propose(request, NULL);

    if (!p)
        return;
    p->is_sheet = true;
    p->source = request_param(request, "source");
    p->is_unattended = p->source && !request_flag(request, "force");
    p->site = request_param(request, "site");
    p->encoding = request_param(request, "encoding");
    p->change.shown = (size_t)admin_query_int(&request->query, "limit", 0);
    background_run(request->reply.admin->background, work_out_sheet, hand_over, p);
}

/* ---- a revert: the backend reads the revision in parts, the thread makes a document of them -- */

static int apply_document(const struct directory *from, const char *dn, const json_t *json,
                          struct directory **out, struct conf_errors *errors)
{
    const struct conf_document document = {.root = (json_t *)(uintptr_t)json};

    (void)dn;
    return directory_apply(from, &document, DIRECTORY_REVERT, out, errors);
}

int admin_rename_object(const struct directory *from, const char *dn, const json_t *json,
                        struct directory **out, struct conf_errors *errors)
{
    const char *object = x4_json_text(json, "object"), *name = x4_json_text(json, "name");
    const json_t *flag = json_object_get(json, "new-address");
    json_t *addresses;
    int error;

    (void)dn;
    if (!object || !name || json_object_size(json) != (json_is_boolean(flag) ? 3 : 2)) {
        conf_error_add(&(struct conf_spot){.errors = errors},
                       "the request body must contain the strings 'object' and 'name'; the only "
                       "optional field is the boolean 'new-address'");
        return X4_ECONFIG;
    }
    if (!json_is_true(flag))
        return directory_rename(from, (struct directory_renaming){object, name, NULL}, out, errors);
    addresses = directory_addresses_for_name(from, object, name, errors);
    if (!addresses)
        return errors->count ? X4_ECONFIG : X4_ENOMEM;
    error =
        directory_rename(from, (struct directory_renaming){object, name, addresses}, out, errors);
    json_decref(addresses);
    return error;
}

static int rename_back(const struct directory *from, const char *dn, const json_t *json,
                       struct directory **out, struct conf_errors *errors)
{
    (void)dn;
    return directory_rename(from,
                            (struct directory_renaming){x4_json_text_or(json, "object", ""),
                                                        x4_json_text_or(json, "name", ""),
                                                        json_object_get(json, "addresses")},
                            out, errors);
}

static json_t *addresses_in(const json_t *change, const char *side)
{
    return json_object_get(json_object_get(json_object_get(change, "attributes"), "addresses"),
                           side);
}

/* A rename is taken back by another, so that mail, passwords and later changes stay with the
 * object. All else in its revision are references, which that rewrites too. */
static void revert_rename(struct proposal *p, const json_t *removal)
{
    const char *now = directory_name_since(p->change.before, x4_json_text(removal, "renamed-to"),
                                           p->change.reverts);

    json_decref(p->json);
    p->fn = rename_back;
    p->json = json_pack("{s:s, s:s, s:O*}", "object", now, "name",
                        conf_dn_leaf(x4_json_text_or(removal, "object", "")), "former-addresses",
                        addresses_in(removal, "from"));
    p->result = p->json ? X4_OK : X4_ENOMEM;
}

/* Addresses that the rename has made go too, unless somebody has changed them since. */
static void revert_new_addresses(struct proposal *p)
{
    const struct conf_object *o =
        directory_find(p->change.before, x4_json_text_or(p->json, "object", ""));
    json_t *former = json_object_get(p->json, "former-addresses");

    JSON_FOR(item, p->reverted.changes) {
        if (o && former && x4_json_text(item, "renamed-from") &&
            json_equal(addresses_in(item, "to"), json_object_get(o->json, "addresses")) &&
            json_object_set(p->json, "addresses", former))
            p->result = X4_ENOMEM;
    }
}

static void revert_part(void *ctx)
{
    struct proposal *p = ctx;

    if (x4_json_text(json_array_get(p->reverted.changes, 0), "renamed-to"))
        revert_rename(p, json_array_get(p->reverted.changes, 0));
    if (p->fn == rename_back)
        revert_new_addresses(p);
    for (size_t i = 0;
         !p->result && p->fn != rename_back && i < json_array_size(p->reverted.changes); i++)
        p->result = conf_change_revert(p->change.before, json_array_get(p->reverted.changes, i),
                                       json_object_get(p->json, "objects"), p->change.not_reverted);
}

/* Reads the later revisions backward. The refusal stands even if they cannot be read. */
static void later_part_read(void *ctx, int error, const char *why)
{
    struct proposal *p = ctx;
    const struct admin *admin = p->request->reply.admin;
    struct admin_difference *d = &p->reverted;

    (void)why;
    conf_obstacle_consider(&p->obstacle, d->revision, d->changes);
    if (!error && !d->changes)
        *d = (struct admin_difference){.revision = d->revision - 1};
    if (!error && !admin->stopping && d->revision > p->change.reverts &&
        d->revision > directory_revision(p->change.before) - REVISIONS_SEARCHED) {
        admin->params.backend->difference(admin->params.backend_ctx, d, later_part_read, p);
        return;
    }
    if (p->obstacle.revision)
        conf_error_append(&p->errors, 0, "; revert revision %lld first",
                          (long long)p->obstacle.revision);
    hand_over(p);
}

static void revert_worked_out(void *ctx)
{
    struct proposal *p = ctx;
    const struct conf_error *first = &p->errors.item[0];

    if (!p->result || !p->errors.count || !first->where || !first->attribute) {
        hand_over(p);
        return;
    }
    conf_obstacle_begin(&p->obstacle, first->where, first->attribute, p->change.not_reverted);
    p->reverted = (struct admin_difference){.revision = directory_revision(p->change.before) + 1};
    later_part_read(p, X4_OK, "");
}

static void read_part(void *ctx);

static void part_read(void *ctx, int error, const char *why)
{
    struct proposal *p = ctx;
    struct admin *admin = p->request->reply.admin;

    p->result = error;
    snprintf(p->why, sizeof(p->why), "%s", why);
    if (error || admin->stopping)
        hand_over(p);
    else if (p->reverted.changes)
        background_run(admin->background, revert_part, read_part, p);
    else
        background_run(admin->background, work_out_change, revert_worked_out, p);
}

static void read_part(void *ctx)
{
    struct proposal *p = ctx;
    const struct admin *admin = p->request->reply.admin;

    if (p->result || admin->stopping)
        hand_over(p);
    else
        admin->params.backend->difference(admin->params.backend_ctx, &p->reverted, part_read, p);
}

void admin_revert(struct request *request)
{
    struct proposal *p = propose(request, apply_document);

    if (!p)
        return;
    p->reverted.revision = p->change.reverts = request->match.id;
    p->json = json_pack("{s:{}}", "objects");
    p->change.not_reverted = json_array();
    if (!p->json || !p->change.not_reverted)
        p->result = X4_ENOMEM;
    else if (!request->reply.admin->params.backend->difference)
        p->result = X4_EUNSUPP;
    read_part(p);
}

/* ---- one object ------------------------------------------------------------------------------ */

int admin_delete_object(const struct directory *from, const char *dn, const json_t *json,
                        struct directory **out, struct conf_errors *errors)
{
    (void)json;
    return directory_delete(from, dn, out, errors);
}

int admin_add_object(const struct directory *from, const char *dn, const json_t *json,
                     struct directory **out, struct conf_errors *errors)
{
    (void)dn;
    return directory_add(from, json, out, errors);
}

/* Checks the body of a leave, and finds the target mailbox. False after an error reply. */
static bool read_leaving(struct request *request, json_t *json, const struct conf_object **target)
{
    const char *to = NULL, *forward = NULL;

    if (json_unpack(json, "{s?s, s?s !}", "give-mail-to", &to, "forward-to", &forward) != 0) {
        admin_reply_error(
            &request->reply, X4_EINVAL,
            "the request body accepts only the strings 'give-mail-to' and 'forward-to'");
        return false;
    }
    *target = to ? directory_find(request_directory(request), to) : NULL;
    if (!to)
        return true;
    if (!*target || (*target)->class_->id != CONF_MAILBOX || conf_dn_equal(to, request->match.dn)) {
        admin_reply_error(&request->reply, X4_EINVAL, "give-mail-to: must be a different mailbox");
        return false;
    }
    return request_admit(request, API_EVERYTHING, "POST", request->route->path);
}

void admin_leave(struct request *request)
{
    json_t *json = request->query.body;
    const struct conf_object *target = NULL;
    struct proposal *p =
        read_leaving(request, json, &target) ? propose(request, directory_leave) : NULL;

    if (p) {
        p->json = json_incref(json);
        p->change.target = target;
        background_run(request->reply.admin->background, work_out_change, hand_over, p);
    }
}

static void set_enabled(struct request *request, bool enabled)
{
    json_t *changes = json_pack("{s:b}", "enabled", enabled);

    admin_start_change(request, directory_patch, changes);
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
