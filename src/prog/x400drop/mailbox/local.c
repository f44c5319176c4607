/* SPDX-License-Identifier: Apache-2.0 */
/* The back end for a mailbox of x400d, which it reaches through the API. */
#include "prog/x400drop/mailbox/mailbox.h"

#include "api/client/client.h"
#include "base/limits.h"
#include "conf/directory/index/typed_address.h"
#include "os/file/instance.h"
#include "prog/x400drop/core/fault.h"
#include "prog/x400drop/core/restored.h"
#include "prog/x400drop/settings/settings.h"
#include "ua/submission.h"

#include <sys/stat.h>

enum { TIMEOUT_S = 60, BLOCK = 64 * KIB };

static struct api_call *open_call(struct client *client, struct api_request request)
{
    request.socket = conf_str(client->context->settings, "control");
    request.patience_s = TIMEOUT_S;
    request.keep_waiting = client_keeps_waiting;
    request.ctx = client;
    return api_call_open(&request);
}

static int error_of(const struct api_result *result)
{
    switch (result->status) {
    case 0: return result->is_unsent ? X4_EBUSY : X4_ELOST;
    case 400:
    case 413: return X4_EINVAL;
    case 404: return X4_ENOTFOUND;
    case 409: return strcmp(result->error, "exists") == 0 ? X4_EEXIST : X4_EBUSY;
    case 403:
    case 507: return X4_EBUSY;
    default: return X4_ELOST;
    }
}

static enum fault_cause common_cause_of(const struct api_result *result)
{
    switch (result->status) {
    case 0: return FAULT_NO_MAILBOX;
    case 503: return FAULT_MAILBOX_BUSY;
    case 507: return FAULT_MAILBOX_STORE;
    default: return FAULT_OTHER;
    }
}

/* Waits for the answer and closes the request. answer may be NULL. */
static int call_finish(struct client *client, struct api_call **call, json_t **answer)
{
    struct api_result result;
    json_t *body = api_call_finish(call, &result);

    if (answer)
        *answer = json_incref(body);
    json_decref(body);
    if (result.status / 100 == 2)
        return X4_OK;
    if (result.status) {
        context_fail(client->context, X4_EBUSY, "x400d replied: %s",
                     *result.why ? result.why : "request failed");
    } else {
        client->is_online = false; /* All work stops until observe() succeeds again. */
        context_fail(client->context, X4_EBUSY, "x400d is not responding on %s: %s",
                     conf_str(client->context->settings, "control"), result.why);
    }
    client->context->failure.common_cause = common_cause_of(&result);
    return error_of(&result);
}

static bool has_critical_fault(const struct drop *d, const json_t *faults)
{
    JSON_FOR(json, faults) {
        if (fault_severity(d, service_fault_from_json(json).cause) == ALERT_CRITICAL)
            return true;
    }
    return false;
}

static int send_report(struct client *client, json_t *report)
{
    struct api_call *call = open_call(
        client, (struct api_request){"POST", "/v1/observations", .json = json_incref(report)});

    json_decref(client->mailbox);
    return call_finish(client, &call, &client->mailbox);
}

/* With the device number, x400d can notify a low disk only once if its store is on that disk. */
static int64_t device_of_folders(const struct drop *d)
{
    struct stat top;

    return fstat(d->context->root, &top) == 0 ? (int64_t)top.st_dev : 0;
}

/* A request that names no folders, as from "x400drop -t", is not a report of a running instance. */
static json_t *own_instance(struct drop *d)
{
    if (d->folders_id && !d->client->local.instance)
        d->client->local.instance =
            instance_describe(conf_str(&d->settings, "folders"), WORK "/instance");
    return d->client->local.instance;
}

/* x400d does not record a request that names no folders. */
static int fetch_last_report(struct drop *d, const char *name)
{
    json_t *question = json_pack("{s:s}", "drop-mailbox", name);
    const int error = send_report(d->client, question);

    if (!error)
        restored_keep_last_report(d, d->client->mailbox);
    json_decref(question);
    return error;
}

static int report_status(struct drop *d, const char *name, int64_t valid_s)
{
    json_t *faults = faults_list(d, FOR_X400D);
    json_t *report;
    int error;

    if (!has_critical_fault(d, faults) && !faults_have_cause(d, FAULT_MAILBOX_BUSY)) {
        flow_clear_failures(&d->in);
        flow_clear_failures(&d->out);
    }
    report = json_pack("{s:s, s:s*, s:I, s:o, s:b, s:{s:o, s:o}}", "drop-mailbox", name, "folders",
                       d->folders_id, "valid-s", (json_int_t)valid_s, "faults", faults, "starting",
                       !d->has_checked_everything, "flows", "in", flow_json(&d->in), "out",
                       flow_json(&d->out));
    json_object_set_new(report, "device", json_integer(device_of_folders(d)));
    json_object_set(report, "instance", own_instance(d));
    error = send_report(d->client, report);
    d->client->local.is_refused = error == X4_EEXIST;
    json_decref(report);
    return error;
}

/* The name is copied, because it may point into the answer that each request replaces. */
static int observe_as(struct drop *d, const char *name, int64_t valid_s)
{
    json_t *copy = json_string(name);
    int error = X4_OK;

    if (restored_needs_last_report(d))
        error = fetch_last_report(d, json_string_value(copy));
    if (!error)
        error = report_status(d, json_string_value(copy), valid_s);
    json_decref(copy);
    return error;
}

/* Leaves *address NULL if x400d knows no such contact, which must not stop the other partners. */
static int resolve_contact(struct client *client, const char *text, json_t **address)
{
    struct api_call *call = open_call(
        client, (struct api_request){"GET", "/v1/address", .parameters = {{"text", text}}});
    json_t *answer;
    const int error = call_finish(client, &call, &answer);

    *address = error ? NULL : json_incref(json_object_get(answer, "address"));
    json_decref(answer);
    return error == X4_EINVAL ? X4_OK : error;
}

int local_map_aftn_address(struct client *client, const char *aftn_address, json_t **address)
{
    struct api_call *call =
        open_call(client, (struct api_request){"GET", "/v1/aftn/map",
                                               .parameters = {{"address", aftn_address}}});
    json_t *answer;
    const int error = call_finish(client, &call, &answer);

    *address = json_incref(json_object_get(json_object_get(answer, "there"), "address"));
    json_decref(answer);
    return error;
}

int partner_check_address(struct drop *d, const struct partner *partner)
{
    if (partner->unresolved_address && !conf_is_aftn_address(partner->unresolved_address))
        return drop_fail(d, X4_ECONFIG,
                         "'%s' in the addresses of %s is neither an O/R address nor a contact; see "
                         "x400ctl people",
                         partner->unresolved_address, partner->name);
    if (partner->unresolved_address)
        return drop_fail(d, X4_ECONFIG,
                         "the address of %s cannot be mapped; see x400ctl aftn map %s",
                         partner->name, partner->unresolved_address);
    if (partner == d->station &&
        partner_with_address(d, x4_json_text(d->client->mailbox, "address")) != partner)
        return drop_fail(d, X4_ECONFIG, "%s is not the first address of the mailbox",
                         d->station_address);
    return X4_OK;
}

/* Contacts and the AFTN tables change, so observe() resolves the addresses again each time. */
static int resolve_addresses(struct drop *d, struct partner *partner)
{
    int error = X4_OK;

    partner->unresolved_address = NULL;
    for (size_t n = 0; !error && n < partner->address_count; n++) {
        const char *text = json_string_value(json_array_get(partner->configured_addresses, n));
        const bool is_aftn = conf_is_aftn_address(text);
        json_t *address;

        if (conf_typed_kind(text) == CONF_TYPED_OR_ADDRESS)
            continue;
        error = is_aftn ? local_map_aftn_address(d->client, text, &address)
                        : resolve_contact(d->client, text, &address);
        if (address)
            error = partner_set_address(d, partner, n, json_string_value(address));
        else if (n == 0 || !is_aftn)
            partner->unresolved_address = text;
        json_decref(address);
    }
    return error;
}

/* The mailbox may be renamed, but it keeps its address. So we store the address under the
 * configured name, and use it if x400d no longer knows that name. If the file cannot be written,
 * the next call tries again. */
static int observe(struct drop *d, int64_t valid_s)
{
    const struct path path = {WORK "/mailbox"};
    const char *name = conf_str(&d->settings, "mailbox");
    const char *address;
    json_t *known, *found;
    int error;

    file_load_json(d->context, path, &known);
    address = x4_json_text(known, name);
    /* Use the mailbox's DN once it is known, so that x400d does not have to search by name. */
    error = observe_as(d, x4_json_text_or(d->client->mailbox, "mailbox", name), valid_s);
    if (error == X4_ENOTFOUND && address)
        error = observe_as(d, address, valid_s);
    found = json_pack("{s:s}", name, x4_json_text(d->client->mailbox, "address"));
    if (found && d->folders_id && !json_equal(found, known))
        file_save_json(d->context, path, found);
    json_decref(found);
    json_decref(known);
    for (size_t i = 0; !error && i < d->partner_count; i++)
        error = resolve_addresses(d, &d->partners[i]);
    if (!error && !d->station) /* Air traffic has no days off. */
        working_days_parse(x4_json_text(d->client->mailbox, "working-days"), &d->working_days);
    d->client->is_online = !error;
    d->client->local.acknowledges_distress = d->station != NULL;
    return error;
}

static struct api_connection *kept_connection(struct client *client)
{
    if (!client->local.connection)
        client->local.connection = api_connection_new();
    return client->local.connection;
}

static struct api_call *open_at_mailbox(struct client *client, const char *method, struct path rest)
{
    return open_call(client, (struct api_request){
                                 method, "/v1/mailboxes", x4_json_text(client->mailbox, "mailbox"),
                                 rest.text, .connection = kept_connection(client)});
}

static int call_mailbox(struct client *client, const char *method, struct path rest,
                        json_t **answer)
{
    struct api_call *call = open_at_mailbox(client, method, rest);

    return call_finish(client, &call, answer);
}

int local_delivery_status(struct client *client, const char *local_id, json_t **status)
{
    struct api_call *call = open_call(
        client, (struct api_request){"GET", "/v1/track/status", .parameters = {{"id", local_id}},
                                     .connection = kept_connection(client)});
    const int error = call_finish(client, &call, status);

    if (error || !x4_json_text(*status, "status"))
        x4_json_replace(status, NULL);
    return error == X4_ENOTFOUND ? X4_OK : error;
}

static int list(struct client *client, int64_t after, json_t **page, bool *has_more)
{
    const int error = call_mailbox(
        client, "GET", path_of("?after=%lld&limit=%d", (long long)after, BACKEND_PAGE), page);

    *has_more = json_array_size(*page) == BACKEND_PAGE;
    return error;
}

static struct path entry_path(const struct fetch *f, const char *rest)
{
    return path_of("/%lld%s", (long long)x4_json_int(f->listed, "entry"), rest);
}

static int download(struct client *client, struct fetch *f)
{
    struct api_call *call = open_at_mailbox(client, "GET", entry_path(f, "/content"));
    uint8_t block[BLOCK];
    ssize_t got = 0;
    int error = X4_OK;

    if (api_call_status(call) / 100 != 2)
        return call_finish(client, &call, NULL);
    while (!error) {
        got = api_call_read(call, block, sizeof(block));
        if (got <= 0)
            break;
        error = fetch_append(client, f, slice_make(block, (size_t)got));
    }
    if (got < 0)
        error = context_fail(client->context, X4_ELOST,
                             "the download of the message from x400d was interrupted");
    api_call_close(&call);
    return error;
}

static void fetch(struct client *client, struct fetch *all, size_t count)
{
    for (struct fetch *f = all; f < all + count; f++) {
        if (f->fd < 0 || f->error)
            continue;
        fetch_set_error(client->context, f,
                        call_mailbox(client, "GET", entry_path(f, ""), &f->entry));
        if (!x4_json_text(f->entry, "kind"))
            fetch_set_error(
                client->context, f,
                context_fail(client->context, X4_EDAMAGED, "x400d cannot read the mailbox entry"));
        else if (!x4_json_text_is(f->entry, "kind", "report") ||
                 x4_json_int(f->entry, "content-length"))
            fetch_set_error(client->context, f, download(client, f));
    }
}

/* Nobody can acknowledge a distress message manually once its entry is deleted, so we do it first.
 * A rule of the mailbox may be about to do the same. We therefore let x400d send the receipt,
 * because it sends only one. */
static int acknowledge_distress(struct client *client, const struct fetch *f)
{
    json_t *entry;
    int error = call_mailbox(client, "GET", entry_path(f, ""), &entry);

    if (!error && x4_json_text_is(json_object_get(entry, "receipt"), "state", "requested"))
        error = call_mailbox(client, "POST", entry_path(f, "/receipt"), NULL);
    json_decref(entry);
    return error == X4_EEXIST ? X4_OK : error;
}

/* A message is marked as read before it is deleted. That sends its receipt, if the mailbox is
 * configured to send them, and prevents the deletion from causing a non-receipt. */
static void remove_entries(struct client *client, struct fetch *all, size_t count)
{
    for (struct fetch *f = all; f < all + count; f++) {
        if (!f->error && client->local.acknowledges_distress &&
            x4_json_text_is(f->listed, "priority", "urgent"))
            fetch_set_error(client->context, f, acknowledge_distress(client, f));
        if (!f->error && x4_json_text_is(f->listed, "kind", "message"))
            fetch_set_error(client->context, f,
                            call_mailbox(client, "POST", entry_path(f, "/read"), NULL));
        if (!f->error)
            fetch_set_error(client->context, f,
                            call_mailbox(client, "DELETE", entry_path(f, "?collected=true"), NULL));
    }
}

/* Each submission uses a new connection. If a reused connection breaks, libcurl silently tries
 * another one, and a failure to connect would then no longer prove that nothing was sent. */
static int upload(struct client *client, struct outgoing_message *message,
                  struct slice envelope_line, const struct ipm_source *content)
{
    struct api_call *call = open_call(
        client, (struct api_request){.method = "POST",
                                     .target = "/v1/messages",
                                     .headers = {{"Content-Type", UA_SUBMISSION_TYPE},
                                                 {"Idempotency-Key", message->key}},
                                     .length = (int64_t)(envelope_line.len + content->len)});
    bool is_accepted = call && api_call_write(call, envelope_line);
    uint8_t block[BLOCK];
    json_t *answer = NULL;
    int error = X4_OK;

    for (uint64_t at = 0; is_accepted && at < content->len; at += BLOCK) {
        const size_t len = content->len - at < BLOCK ? (size_t)(content->len - at) : BLOCK;

        error = ipm_source_read(content, at, block, len);
        is_accepted = !error && api_call_write(call, slice_make(block, len));
    }
    if (!error)
        error = call_finish(client, &call, &answer);
    message->mts_id = json_incref(json_object_get(answer, "mts-id"));
    json_decref(answer);
    api_call_close(&call);
    return error;
}

static int submit(struct client *client, struct outgoing_message *message,
                  const struct ipm_source *content)
{
    struct buf envelope_line;
    int error;

    buf_init(&envelope_line, LIMIT_ENVELOPE);
    if (ua_envelope_line(message->envelope, (int64_t)content->len, &envelope_line))
        error = context_fail(client->context, X4_ENOMEM, "out of memory");
    else
        error = upload(client, message, buf_view(&envelope_line), content);
    buf_free(&envelope_line);
    return error;
}

static void disconnect(struct client *client)
{
    api_connection_free(&client->local.connection);
    x4_json_replace(&client->local.instance, NULL);
}

const struct backend local_backend = {
    .is_idempotent = true, .batch = 1, observe, list, fetch, remove_entries, submit, disconnect};
