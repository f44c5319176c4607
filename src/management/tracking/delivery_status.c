/* SPDX-License-Identifier: Apache-2.0 */
/* Implements /v1/track/status: the delivery status of a submitted message, as its sender may see
 * it. Only the recipients that the sender specified are listed. The members of distribution lists,
 * forwarding recipients, connectors and operators remain hidden. A token gets no addresses, because
 * it may know a recipient only by name.
 *
 * Each blind copy is a separate submission, so the parameter "id" has the local identifiers of all
 * copies, separated by commas. */
#include "api/spec/rights.h"
#include "base/limits.h"
#include "conf/directory/index/parties.h"
#include "management/common/handlers.h"
#include "management/common/task.h"
#include "management/tracking/tracked_message.h"
#include "ua/failure_cause.h"
#include "ua/form.h"

enum { COPIES_MAX = 1 + UA_RECIPIENTS_MAX, ID_MAX = 128 };

struct status_request {
    struct task task;
    struct slice unread_ids;
    const char *submitter; /* Set for a token or x400drop, which see only their own messages. */
    const char *mailbox;   /* of a token, which also sees what other tokens have sent from it */
    const struct directory *directory; /* only with `mailbox` */
    unsigned states;                   /* of the copies so far */

    /* The copy that is being read. */
    struct slice id;
    struct tracked_message message;
    json_t *specified; /* the addresses that the sender specified */
    bool is_found;
    int error;
};

/* Repeated addresses are kept, because the client identifies a recipient by its position. */
static int add_specified(struct status_request *r, const struct store_track *submission)
{
    json_t *detail = x4_json_parse(submission->detail);
    json_t *addresses = json_object_get(detail, "recipients");
    const bool has_failed = addresses && json_array_extend(r->specified, addresses);

    json_decref(detail);
    return has_failed ? X4_ENOMEM : X4_OK;
}

static bool may_see_message(const struct status_request *r)
{
    const char *user = x4_json_text_or(r->message.json, "user", "");
    const struct conf_object *sender;

    if (!r->submitter || strcmp(user, r->submitter) == 0)
        return true;
    if (!r->mailbox || !slice_has_prefix(slice_str(user), API_TOKEN_USER_PREFIX))
        return false;
    sender = conf_recipient_at(r->directory, x4_json_text(r->message.json, "originator"));
    return sender && conf_dn_equal(sender->dn, r->mailbox);
}

static bool take_record(void *ctx, const struct store_track *record)
{
    struct status_request *r = ctx;
    const bool is_submission = slice_eq(record->action, SLICE_LIT("submitted"));

    if (is_submission && !r->message.json)
        r->error = tracked_message_begin(&r->message, record->mts_id);
    if (r->error)
        return false;
    /* A message from another MTA may have the same local identifier. */
    if (!mts_is_same_message(record->mts_id,
                             slice_str(x4_json_text_or(r->message.json, "mts-id", ""))))
        return true;
    tracked_message_add(&r->message, record);
    if (is_submission)
        r->error = add_specified(r, record);
    return !is_submission || may_see_message(r);
}

static json_t *recipient_status(const struct status_request *r, const char *address)
{
    const json_t *specified = tracked_message_recipient(&r->message, address);
    const json_t *actual = tracked_message_decisive(&r->message, address);
    const bool has_failed = x4_json_text_is(specified, "outcome", "not-delivered");
    const char *reason = has_failed ? x4_json_text(actual, "reason") : NULL;
    const char *diagnostic = reason ? x4_json_text(actual, "diagnostic") : NULL;
    json_t *cause =
        reason ? ua_failure_cause(reason, diagnostic, x4_json_text(actual, "why")) : NULL;

    if (cause && json_object_get(actual, "reported-for"))
        json_object_set_new(cause, "advice", json_string(TRACK_INDIRECT_ADVICE));
    return json_pack("{s:s*, s:O, s:O*, s:O*, s:O*, s:s*, s:s*, s:o*}", "address",
                     r->submitter ? NULL : address, "status", json_object_get(specified, "outcome"),
                     "time-ms", json_object_get(actual, "time-ms"), "handover",
                     json_object_get(actual, "handover"), "resend-safe",
                     json_object_get(specified, "resend-safe"), "reason", reason, "diagnostic",
                     diagnostic, "cause", cause);
}

/* The store is searched with the printed form of an MTS identifier, but ignores its domain. */
static int scan_records(struct store *reader, struct status_request *r)
{
    struct buf key;
    int error;

    buf_init(&key, LIMIT_ORADDR_TEXT);
    mts_identifier_print(&(struct mts_identifier){.local = r->id}, &key);
    error =
        key.error ? key.error : store_scan_track_after(reader, buf_view(&key), 0, take_record, r);
    buf_free(&key);
    return error;
}

static int read_copy(struct store *reader, void *ctx)
{
    struct status_request *r = ctx;
    json_t *recipients = json_object_get(r->task.answer, "recipients");
    int error = X4_OK;

    r->id = slice_take_until(&r->unread_ids, ',');
    r->specified = json_array();
    if (r->id.len > 0 && r->id.len <= ID_MAX)
        error = scan_records(reader, r);
    if (!may_see_message(r))
        json_array_clear(r->specified);
    r->is_found = json_array_size(r->specified) > 0;
    if (!error && r->is_found)
        error = tracked_message_conclude(&r->message);
    r->states |= MTS_STATE_BIT(r->message.state);
    JSON_FOR(address, r->specified) {
        if (json_array_append_new(recipients, recipient_status(r, json_string_value(address))))
            error = X4_ENOMEM;
    }
    x4_json_replace(&r->specified, NULL);
    tracked_message_end(&r->message);
    return error ? error : r->error;
}

static int add_status_of_message(struct status_request *r)
{
    json_t *status = json_string(mts_state_name(mts_state_of_all(r->states)));

    return json_object_set_new(r->task.answer, "status", status) ? X4_ENOMEM : X4_OK;
}

static void continue_or_answer(void *ctx)
{
    struct status_request *r = ctx;

    if (!r->is_found)
        task_refuse(r, X4_ENOTFOUND,
                    "id: you have sent no such message, or its tracking records have expired");
    else if (r->unread_ids.len > 0)
        task_read(r, read_copy, continue_or_answer);
    else
        task_finish(r, add_status_of_message(r));
}

void control_delivery_status(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct status_request *r = task_new(ctx, reply, sizeof(*r), NULL);

    if (!r)
        return;
    r->unread_ids = arena_dup(&r->task.arena, slice_str(x4_json_text_or(query->params, "id", "")));
    r->submitter =
        admin_reply_rights(reply) & (API_TOKEN | API_DROP) ? admin_reply_user(reply) : NULL;
    r->mailbox = admin_reply_mailbox(reply);
    if (r->mailbox)
        r->directory = task_directory(r);
    r->task.answer = json_pack("{s:[]}", "recipients");
    if (!slice_present(r->unread_ids))
        task_finish(r, X4_ENOMEM);
    else if (slice_count(r->unread_ids, ',') >= COPIES_MAX)
        task_refuse(r, X4_EINVAL, "id: must be the ID of one sent message");
    else
        task_read(r, read_copy, continue_or_answer);
}
