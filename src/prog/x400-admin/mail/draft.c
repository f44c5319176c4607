/* SPDX-License-Identifier: Apache-2.0 */
/* Reads a request to send a message, and resolves the names and entries in it (draft.h). */
#include "prog/x400-admin/mail/draft.h"

#include "api/spec/body.h"
#include "api/spec/spec.h"
#include "conf/directory/index/typed_address.h"
#include "prog/x400-admin/accounts/secret.h"
#include "prog/x400-admin/http/bearer.h"
#include "prog/x400-admin/proxy/proxy.h"
#include "ua/form.h"
#include "ua/inbox.h"
#include "ua/inherited_label.h"

#include <stdlib.h>

enum { FORM_TREE_MAX = 512 * 1024 }; /* three times the largest valid form */

static bool refuse(struct request *request, const char *field, const char *why)
{
    reply_field_error(request, 400, field, "%s", why);
    return false;
}

/* ---- names ----------------------------------------------------------------------------------- */

/* Returns the response of /v1/address, or NULL after an error reply. */
static json_t *look_up(struct request *request, const char *field, const char *name)
{
    const struct api_request lookup = {"GET", "/v1/address", .parameters = {{"text", name}}};
    struct api_result result;
    json_t *found;

    if (strlen(name) >= LIMIT_ORADDR_TEXT) {
        refuse(request, field, "the name is too long");
        return NULL;
    }
    if (!proxy_open(request, lookup))
        return NULL;
    found = api_call_finish(&request->call, &result);
    if (result.status == 400)
        refuse(request, field, result.why);
    else if (!found)
        reply_error(request, 503, "mta-down", "x400d is not responding: %s", result.why);
    return found;
}

/* An account may use any mailbox of this MTA, but no other address. */
static bool select_for_account(struct request *request, const char *field, const char *name,
                               char *address)
{
    char *dn = request->person.mailbox;
    struct route_match match = {.id = 0};
    const char *first = NULL;
    json_t *found;

    if (name && *name && !api_path_fits("{dn}", name, &match)) {
        found = look_up(request, field, name);
        snprintf(match.dn, sizeof(match.dn), "%s", x4_json_text_or(found, "recipient", ""));
        json_decref(found);
    }
    if (!*match.dn)
        return refuse(request, field, "must be a mailbox of this MTA");
    snprintf(dn, sizeof(request->person.mailbox), "%s", match.dn);
    if (!address)
        return true;
    found = job_fetch_json(request, (struct api_request){"GET", "/v1/objects", dn});
    if (json_unpack(found, "{s:{s:[s]}}", "object", "addresses", &first) == 0)
        snprintf(address, LIMIT_ORADDR_TEXT, "%s", first);
    else
        refuse(request, field, "must be a mailbox of this MTA");
    json_decref(found);
    return !request->status;
}

bool select_mailbox(struct request *request, const char *field, const char *name, char *address)
{
    const json_t *mailbox;

    if (!request->token)
        return select_for_account(request, field, name, address);
    mailbox = bearer_select_mailbox(request, field, name);
    if (mailbox && address)
        snprintf(address, LIMIT_ORADDR_TEXT, "%s", x4_json_text_or(mailbox, "address", ""));
    return mailbox != NULL;
}

static bool resolve_recipients(struct request *request, json_t *form, const char *field)
{
    json_t *recipients = json_object_get(form, field);

    JSON_FOR_AT(i, recipient, recipients) {
        json_t *found;

        if (conf_typed_kind(json_string_value(recipient)) == CONF_TYPED_OR_ADDRESS)
            continue;
        found = look_up(request, field, json_string_value(recipient));
        if (!found)
            return false;
        json_array_set(recipients, i, json_object_get(found, "address"));
        json_decref(found);
    }
    return true;
}

/* ---- the body -------------------------------------------------------------------------------- */

/* In the binary format, the form is one line of JSON, and the files follow without base64. */
static bool is_binary(const struct request *request)
{
    const struct slice type = slice_str(request_header(request, "Content-Type"));

    return request->route != API_ROUTE(mail_send) ||
           slice_has_prefix(type, "application/octet-stream");
}

static void remove_null_members(json_t *object)
{
    const char *name;
    json_t *value;
    void *next;

    json_object_foreach_safe(object, next, name, value)
    {
        if (json_is_null(value))
            json_object_del(object, name);
    }
}

/* Generated clients send null for the fields that are not set. */
static void remove_nulls(json_t *form)
{
    remove_null_members(form);
    JSON_FOR_MEMBER(name, value, form)
        remove_null_members(value);
    JSON_FOR(file, json_object_get(form, "attachments"))
        remove_null_members(file);
}

static bool parse_binary(struct request *request, struct draft *draft)
{
    draft->form = ua_form_split(api_body_skip_bom(buf_view(&request->body)), &draft->files);
    remove_nulls(draft->form);
    if (draft->form)
        return true;
    return refuse(
        request, "text",
        "the form must be one line of JSON of at most 256 KiB; attach a longer text as a file");
}

static bool parse_json(struct request *request, struct draft *draft)
{
    json_error_t error = {.line = 0};
    struct ua_form form = {.json = NULL};

    draft->form = api_body_parse_within(buf_view(&request->body), FORM_TREE_MAX, &error);
    if (!json_is_object(draft->form)) {
        reply_field_error(request, 400, "body", "must be a JSON object in UTF-8: %s",
                          draft->form ? "found an array" : error.text);
        return false;
    }
    remove_nulls(draft->form);
    form.json = draft->form;
    buf_reset(&request->body); /* The decoded files reuse the memory of the JSON text. */
    if (!ua_form_detach_files(&form, &request->body))
        return refuse(request, form.field, form.why);
    draft->files = buf_view(&request->body);
    return true;
}

static size_t count_copies(const struct ua_form *form)
{
    const bool has_default_recipients =
        json_object_get(form->json, "reply-to-entry") && !json_object_get(form->json, "to");

    if (has_default_recipients)
        return 1 + json_array_size(json_object_get(form->json, "bcc"));
    return ua_form_copies(form);
}

bool draft_read(struct request *request, struct draft *draft)
{
    struct ua_form form = {.json = NULL};

    memset(draft, 0, sizeof(*draft)); /* The job's padding goes to the sandbox too. */
    draft->job.kind = JOB_COMPOSE;
    draft->job.now_ms = clock_wall_ms();
    buf_init(&draft->line, UA_FORM_LINE_MAX);
    if (!(is_binary(request) ? parse_binary(request, draft) : parse_json(request, draft)))
        return false;
    form.json = draft->form;
    if (!ua_form_check_members(&form))
        return refuse(request, form.field, form.why);
    /* Some generated clients send an empty list, which must not replace the default of a reply. */
    if (json_array_size(json_object_get(draft->form, "to")) == 0)
        json_object_del(draft->form, "to");
    draft->copies = count_copies(&form);
    draft->blind_recipients = json_copy(json_object_get(draft->form, "bcc"));
    return select_mailbox(request, "from", x4_json_text(draft->form, "from"), draft->job.argument);
}

/* Some clients send false or an empty list for the fields that are not set. */
static bool is_unset(const json_t *value)
{
    return json_is_false(value) || (json_is_array(value) && json_array_size(value) == 0);
}

bool draft_digest(const struct draft *draft, char digest[DIGEST_TEXT])
{
    json_t *fields = json_copy(draft->form);
    json_t *meaning;
    char *text;

    JSON_FOR_MEMBER(name, value, draft->form) {
        if (is_unset(value))
            json_object_del(fields, name);
    }
    secret_digest(draft->files, digest);
    meaning = json_pack("[o, s]", fields, digest);
    text = json_dumps(meaning, JSON_COMPACT | JSON_SORT_KEYS);
    json_decref(meaning);
    if (!text)
        return false;
    secret_digest(slice_str(text), digest);
    free(text);
    return true;
}

/* ---- replying and forwarding ----------------------------------------------------------------- */

static bool make_entry_path(const char *mailbox, const char *id, char path[ENTRY_PATH_TEXT])
{
    struct route_match match;

    if (snprintf(path, ENTRY_PATH_TEXT, "/v1/mailboxes%s/%s", mailbox, id) >= ENTRY_PATH_TEXT)
        return false;
    return api_path_fits(API_ROUTE(mailbox_entry)->path, path, &match);
}

/* Adds the field's name to the error about a missing entry. Always returns false. */
static bool refuse_entry(struct request *request, const char *field)
{
    if (request->status == 404) {
        reply_discard(request);
        reply_field_error(
            request, 404, field,
            "the mailbox has no such entry; delete an entry only after answering or forwarding it");
    }
    return false;
}

static bool complete_reply(struct request *request, struct draft *draft, const char *id)
{
    char path[ENTRY_PATH_TEXT];
    const char *error;
    json_t *entry, *ats;

    if (!make_entry_path(request->person.mailbox, id, path))
        return refuse(request, "reply-to-entry", "must be the ID of an entry in the mailbox");
    entry = decode_entry(request, path);
    if (!entry)
        return refuse_entry(request, "reply-to-entry");
    ats = json_object_get(json_object_get(entry, "message"), "ats");
    snprintf(draft->job.answered_priority, sizeof(draft->job.answered_priority), "%s",
             x4_json_text_or(ats, "priority", ""));
    draft->job.is_answered_extended = x4_json_flag(ats, "extended");
    error = ua_complete_reply(draft->form, entry);
    json_decref(entry);
    return !error || refuse(request, "reply-to-entry", error);
}

/* x400d checks the right to read the entry. */
static bool complete_forward(struct request *request, struct draft *draft, const json_t *forward)
{
    const char *mailbox = x4_json_text_or(forward, "mailbox", request->person.mailbox);
    json_t *entry;

    if (!make_entry_path(mailbox, x4_json_text_or(forward, "id", ""), draft->forwarded))
        return refuse(request, "forward", "must specify a mailbox and an entry ID");
    entry = job_fetch_json(request, (struct api_request){"GET", "", draft->forwarded});
    if (!entry)
        return refuse_entry(request, "forward");
    draft->job.delivered_ms = x4_json_int(entry, "delivered-ms");
    if (x4_json_int(entry, "content-length") > COMPOSE_BODY_MAX)
        refuse(request, "forward", "the message is too large; use x400ctl send --forward-entry");
    else if (ua_inherit_label(draft->form, entry))
        reply_busy(request, "messages");
    json_decref(entry);
    return !request->status;
}

bool draft_complete(struct request *request, struct draft *draft)
{
    json_t *form = draft->form;
    const char *answered = x4_json_text(form, "reply-to-entry");
    const json_t *forward = json_object_get(form, "forward");

    if (answered && forward) /* The two entries could have different security labels. */
        return refuse(request, "forward",
                      "cannot be combined with reply-to-entry; use in-reply-to");
    if (!resolve_recipients(request, form, "to") || !resolve_recipients(request, form, "cc") ||
        !resolve_recipients(request, form, "bcc"))
        return false;
    if (answered && !complete_reply(request, draft, answered))
        return false;
    if (forward && !complete_forward(request, draft, forward))
        return false;
    x4_json_print(form, &draft->line);
    buf_u8(&draft->line, '\n');
    if (draft->line.error)
        reply_field_error(
            request, 413, "text",
            "the text and the other fields exceed 256 KiB; attach a longer text as a file");
    return !request->status;
}

void draft_free(struct draft *draft)
{
    json_decref(draft->form);
    json_decref(draft->blind_recipients);
    buf_free(&draft->line);
}
