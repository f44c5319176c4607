/* SPDX-License-Identifier: Apache-2.0 */
/* Stores and submits notifications. The "state" of their record is empty at first, "in-doubt" as
 * soon as the server may have received the notification, and finally "done". */
#include "prog/x400drop/incoming/notification.h"

#include "agent/client/writing.h"
#include "mts/identifier_text.h"
#include "prog/x400drop/mailbox/mailbox.h"
#include "prog/x400drop/settings/settings.h"
#include "ua/envelope_json.h"
#include "ua/json_text.h"

#include <fcntl.h>
#include <unistd.h>

/* safe_name() never produces '+', so these names cannot collide with the files of a message. */
#define RECORD  "+notification"
#define CONTENT "+content"

struct notification {
    struct path path;
    json_t *record;
};

static int store_notification(struct drop *d, json_t *envelope, struct slice content)
{
    const struct ipm_source source = ipm_source_of(&content);
    json_t *record;
    int error = file_save(d->context, path_of(UNPACKING "/" CONTENT), &source);

    json_object_set(envelope, "originator", json_object_get(d->client->mailbox, "address"));
    record = json_pack("{s:s, s:I, s:o}", "id", new_id().text, "size", (json_int_t)content.len,
                       "envelope", envelope);
    if (!error)
        error = file_save_json(d->context, path_of(UNPACKING "/" RECORD), record);
    json_decref(record);
    return error;
}

/* A receipt has the priority and content type of the message that it answers, and requests no
 * reports. */
static json_t *receipt_envelope(const struct arrival *a, const struct ipm_delivery_fields *f)
{
    const char *priority = x4_json_text_is(a->entry, "priority", "unknown")
                               ? NULL
                               : x4_json_text(a->entry, "priority");
    const char *type = f->content_type.built_in == MTS_CONTENT_P2 ? "p2" : "p22";

    return json_pack("{s:[{s:o*, s:s}], s:s, s:s*, s:b}", "recipients", "address",
                     ua_address(ipm_notice_receiver(&a->opened, &f->originator)), "report", "none",
                     "content-type", a->opened.edi ? "edi" : type, "priority", priority,
                     "conversion-prohibited", true);
}

static int read_name(struct drop *d, const json_t *json, const char *key, struct or_name *out)
{
    return or_name_parse(slice_str(x4_json_text_or(json, key, "")), &d->context->scratch, out,
                         NULL);
}

/* Gets the delivery fields from the P7 envelope, or from the JSON that x400d provides instead.
 * first is the storage for the originally intended recipient. */
static int read_delivery(struct drop *d, const struct arrival *a, struct or_name *first,
                         struct p3_message_delivery *out)
{
    const json_t *this_recipient = json_object_get(a->entry, "this-recipient");
    const json_t *list = json_array_get(json_object_get(a->entry, "expansion-history"), 0);
    const json_t *redirection = json_array_get(json_object_get(this_recipient, "redirections"), 0);

    if (a->envelope.len)
        return ber_decode(&ber_type_message_delivery_argument, a->envelope, &d->context->scratch,
                          out, NULL, NULL);
    out->identifier.local = mts_identifier_local_text(slice_str(x4_json_text(a->entry, "mts-id")));
    if (!read_name(d, list, "address", first) || !read_name(d, redirection, "intended", first))
        out->fields.originally_intended = first;
    if (read_name(d, this_recipient, "address", &out->fields.this_recipient))
        return X4_ESYNTAX;
    return read_name(d, a->entry, "originator", &out->fields.originator);
}

/* We always send EDI notifications, but send receipts only for a provider's mailbox. */
static bool is_responsible_for_notification(const struct drop *d, const struct arrival *a)
{
    if (!a->opened.heading)
        return false;
    if (a->opened.edi)
        return true;
    return a->envelope.len > 0 && conf_bool(&d->provider.settings, "receipts");
}

int notification_store_receipt(struct drop *d, const struct arrival *a)
{
    struct p3_message_delivery delivery = {0};
    struct or_name first;
    struct buf receipt;
    int error;

    if (!is_responsible_for_notification(d, a))
        return X4_OK;
    buf_init(&receipt, LIMIT_ENVELOPE);
    error = read_delivery(d, a, &first, &delivery);
    if (!error)
        error = write_receipt(&delivery, &a->opened,
                              a->envelope.len ? &d->provider.account.user : NULL, true, &receipt);
    if (error && error != X4_ENOTFOUND)
        LOG_EVENT(
            d->log, clock_wall_ms(), EVENT_DROP_NOT_NOTIFIED,
            EV_STR("partner", partner_with_address(d, x4_json_text(a->entry, "originator"))->name),
            EV_STR("mts-id", x4_json_text(a->entry, "mts-id")),
            EV_STR("detail", error == X4_EUNSUPP
                                 ? "the message heading does not list this mailbox as a recipient"
                                 : "the receipt cannot be created"));
    if (error)
        error = X4_OK; /* The message must be delivered even without a receipt. */
    else
        error = store_notification(d, receipt_envelope(a, &delivery.fields), buf_view(&receipt));
    buf_free(&receipt);
    return error;
}

static int set_state(struct context *context, struct notification *n, const char *state)
{
    if (json_object_set_new(n->record, "state", json_string(state)))
        return context_fail(context, X4_ENOMEM, "out of memory");
    return file_save_json(context, n->path, n->record);
}

static int mark_in_doubt(struct client *client, void *notification)
{
    if (client->backend->is_idempotent)
        return X4_OK;
    return set_state(client->context, notification, "in-doubt");
}

static int warn_not_notified(struct drop *d, struct notification *n, const json_t *manifest)
{
    const char *partner = x4_json_text_or(manifest, "partner", "");
    const struct path folder = path_of("%s/failed", partner);
    const char *id = x4_json_text_or(n->record, "id", "");
    const struct failure_text reason = failure_text(&d->context->failure);
    json_t *warning = json_pack(
        "{s:O*, s:s, s:s*, s:o}", "files", json_object_get(manifest, "files"), "advice",
        "inform the partner that the message has arrived, then delete this file", "mts-id",
        x4_json_text(manifest, "mts-id"), "reason", ua_text(slice_str(reason.text)));
    int error;

    LOG_EVENT(d->log, clock_wall_ms(), EVENT_DROP_NOT_NOTIFIED, EV_STR("partner", partner),
              EV_STR("mts-id", x4_json_text(manifest, "mts-id")), EV_STR("detail", reason.text));
    error = folder_make(d->context, folder, 0770);
    if (!error)
        error = file_save_json(d->context,
                               path_of("%s/notification.%s" JSON_NOTICE, folder.text, id), warning);
    json_decref(warning);
    return error;
}

static int submit(struct drop *d, const char *key, struct notification *n)
{
    int fd = file_open(d->context, path_of(ARRIVED "/%s/" CONTENT, key), O_RDONLY);
    int error;
    struct outgoing_message message = {
        x4_json_text(n->record, "id"), json_object_get(n->record, "envelope"),
        descriptor_source(&fd, (uint64_t)x4_json_int(n->record, "size")),
        .before_end = mark_in_doubt, .ctx = n};

    if (fd < 0)
        return fd;
    error = client_submit(d->client, &message);
    json_decref(message.mts_id);
    close(fd);
    if (error == X4_EINVAL || error == X4_EEXIST) {
        failure_add_prefix(&d->context->failure, "the notification was rejected");
        return X4_EINVAL;
    }
    if (error && error != X4_ELOST)
        set_state(d->context, n, "");
    return error;
}

int notification_send(struct drop *d, const char *key, const json_t *manifest)
{
    struct notification n = {path_of(ARRIVED "/%s/" RECORD, key)};
    int error = file_load_json(d->context, n.path, &n.record);

    if (error)
        return error == X4_ENOTFOUND ? X4_OK : error;
    if (x4_json_text_is(n.record, "state", "in-doubt"))
        error = drop_fail(d, X4_EINVAL, "the notification may or may not have been submitted");
    else if (!x4_json_text_is(n.record, "state", "done"))
        error = submit(d, key, &n);
    if (error == X4_EINVAL)
        error = warn_not_notified(d, &n, manifest);
    if (!error)
        error = set_state(d->context, &n, "done");
    json_decref(n.record);
    return error;
}
