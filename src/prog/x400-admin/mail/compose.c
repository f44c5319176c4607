/* SPDX-License-Identifier: Apache-2.0 */
/* Sends a message or probe for POST /api/v1/mail/send, and for its older form POST /compose. The
 * copies are encoded in a sandbox (a confined child process), because a forwarded message is
 * untrusted and has to be decoded first. Each copy is then submitted to x400d. */
#include "prog/x400-admin/mail/mail.h"

#include "api/spec/headers.h"
#include "api/spec/spec.h"
#include "confine/sandbox.h"
#include "mts/identifier_text.h"
#include "prog/x400-admin/accounts/secret.h"
#include "prog/x400-admin/mail/draft.h"
#include "prog/x400-admin/proxy/proxy.h"
#include "ua/json_text.h"

enum { KEY_MAX = 120, KEY_TEXT = 512 };
enum { SMALL_INPUT_MAX = 64 * 1024, SMALL_SUBMISSION_MAX = 256 * 1024 };

/* The subject of the kept sandboxes that compose. They never see received mail. */
#define COMPOSING "composing"

struct sending {
    struct request *request;
    struct draft draft;
    const char *key; /* the header Idempotency-Key, or NULL */
    /* Identifies a request with a key. It is empty for /compose, whose retries x400d recognises by
     * the composed octets. */
    char digest[DIGEST_TEXT];
    /* Two digests of such a request, which x400d stores with the key: of its meaning, and `digest`.
     * The key itself stays tied to the exact bytes, as does the identifier of the message. */
    char memo[2 * DIGEST_TEXT];
    json_t *conflict; /* the response of x400d if the last submission's key has another digest */
    char identifier[UA_IDENTIFIER_MAX + 1];
    int fd; /* the request's own sandbox, or -1 */
    struct job_result result;
    struct buf composed; /* the only copy, if a kept sandbox has composed it */
    json_t *sent;
    size_t replayed_count; /* of the copies in `sent` that an earlier request has submitted */
    size_t failed_count;   /* of the recipients whom these copies have certainly not reached */
};

/* With an Idempotency-Key, the message's identifier is derived from the request, so that a retry
 * gets the same one. Returns false after an error reply. */
static bool identify(struct sending *s)
{
    char digest[DIGEST_TEXT], text[DIGEST_TEXT + ENTRY_PATH_TEXT + KEY_TEXT];

    if (!s->key) {
        ua_new_identifier(s->identifier);
        return true;
    }
    secret_digest(buf_view(&s->request->body), digest);
    snprintf(text, sizeof(text), "%s\n%s\n%s", digest, s->request->person.account, s->key);
    secret_digest(slice_str(text), digest);
    snprintf(s->identifier, sizeof(s->identifier), "%.32s", digest);
    if (s->request->route != API_ROUTE(mail_send))
        return true;
    memcpy(s->digest, digest, sizeof(digest));
    if (!*s->key || strlen(s->key) > KEY_MAX)
        reply_field_error(s->request, 400, "Idempotency-Key", "must be 1 to %d bytes long",
                          KEY_MAX);
    return !s->request->status;
}

static void write_memo(struct sending *s)
{
    char meaning[DIGEST_TEXT];

    if (*s->digest && draft_digest(&s->draft, meaning))
        snprintf(s->memo, sizeof(s->memo), "%s %s", meaning, s->digest);
}

/* If the conflict is with a request of the same meaning, takes over that request's digest and
 * identifier, which makes this request an exact retry of it. */
static bool adopt_first_request(struct sending *s)
{
    const char *first = x4_json_text_or(s->conflict, "memo", "");

    if (strlen(first) != sizeof(s->memo) - 1 || strncmp(first, s->memo, DIGEST_TEXT) != 0)
        return false;
    memcpy(s->memo, first, sizeof(s->memo));
    memcpy(s->digest, first + DIGEST_TEXT, sizeof(s->digest));
    snprintf(s->identifier, sizeof(s->identifier), "%.32s", s->digest);
    x4_json_replace(&s->conflict, NULL);
    return true;
}

static void give_draft(int fd, const struct draft *draft)
{
    const struct slice input[] = {slice_make(&draft->job, sizeof(draft->job)),
                                  buf_view(&draft->line), draft->files};

    job_write(fd, input, sizeof(input) / sizeof(input[0]));
}

static bool give_input(struct sending *s)
{
    struct draft *draft = &s->draft;

    draft->job.kind = JOB_COMPOSE;
    give_draft(s->fd, draft);
    if (!*draft->forwarded)
        return true;
    return job_fetch(s->request, (struct api_request){"GET", "", draft->forwarded, "/content"}) &&
           job_pass_input(s->request, s->fd, COMPOSE_BODY_MAX);
}

static void close_sandbox(struct sending *s)
{
    job_close(s->request, s->fd);
    s->fd = -1;
}

static bool reads_entry(const struct draft *draft)
{
    return json_object_get(draft->form, "forward") ||
           json_object_get(draft->form, "reply-to-entry");
}

static bool can_keep_sandbox(const struct sending *s)
{
    const struct draft *draft = &s->draft;

    if (!s->request->token || reads_entry(draft))
        return false;
    return draft->copies == 1 && draft->line.len + draft->files.len <= SMALL_INPUT_MAX;
}

/* Composes the only copy into s->composed. If this fails without a reply, the caller starts a
 * sandbox for this request alone, which also explains any error in the draft. */
static bool compose_in_kept_sandbox(struct sending *s)
{
    struct job *job = &s->draft.job;
    int fd = job_resume(s->request, COMPOSING, &(size_t){0});
    bool is_composed;

    if (fd < 0 && !s->request->status)
        fd = job_open(s->request);
    if (fd < 0)
        return false;
    job->kind = JOB_COMPOSE_AND_STAY;
    job->length = s->draft.line.len + s->draft.files.len;
    give_draft(fd, &s->draft);
    job_next_result(fd, job->kind, &s->result);
    buf_free(&s->composed);
    buf_init(&s->composed, SMALL_SUBMISSION_MAX);
    is_composed = !s->result.error && buf_grow(&s->composed, (size_t)s->result.length) &&
                  sandbox_read(fd, s->composed.p, s->composed.len);
    if (is_composed) {
        job_keep(s->request, fd, COMPOSING, 0);
    } else {
        s->result = (struct job_result){.error = X4_OK};
        job_close(s->request, fd);
    }
    return is_composed;
}

/* ---- submissions ----------------------------------------------------------------------------- */

/* Opens the call for the next copy. Each copy has its own idempotency key, so a repeated request
 * sends only the missing copies. */
static struct api_call *open_submission(const struct sending *s, struct api_request params)
{
    char key[KEY_TEXT];

    if (s->key) {
        snprintf(key, sizeof(key), "%zu-%s", json_array_size(s->sent), s->key);
        params.headers[1] = (struct api_header){"Idempotency-Key", key};
    }
    if (*s->digest)
        params.headers[2] = (struct api_header){"X400-Request-Digest", s->digest};
    if (*s->memo)
        params.headers[3] = (struct api_header){"X400-Request-Memo", s->memo};
    if (s->request->is_token_presumed)
        params.headers[4] =
            (struct api_header){"X400-Token-Stamp", x4_json_text(s->request->token, "stamp")};
    return call_open(s->request->console, &s->request->person, params);
}

/* Like api_call_finish(), but also sets s->conflict. */
static json_t *finish_submission(struct sending *s, struct api_call **call,
                                 struct api_result *outcome)
{
    x4_json_replace(&s->conflict, NULL);
    if (api_call_status(*call) != 412)
        s->request->is_token_presumed = false;
    if (api_call_status(*call) == 200 && api_call_header(*call, API_HEADER_REPLAYED))
        s->replayed_count++;
    if (api_call_status(*call) != 409)
        return api_call_finish(call, outcome);
    s->conflict = api_call_read_json(*call);
    api_call_close(call);
    *outcome = (struct api_result){.status = s->conflict ? 409 : 0};
    snprintf(outcome->error, sizeof(outcome->error), "%s",
             x4_json_text_or(s->conflict, "error", ""));
    snprintf(outcome->why, sizeof(outcome->why), "%s", x4_json_text_or(s->conflict, "message", ""));
    return NULL;
}

/* x400d answers a known key whatever the envelope is, and never accepts an empty envelope.
 * Submitting one therefore only looks up the key of the next copy. */
static json_t *look_up_key(struct sending *s, struct api_result *outcome)
{
    const struct api_request lookup = {"POST", "/v1/probes", .json = json_object()};
    struct api_call *call = open_submission(s, lookup);

    return finish_submission(s, &call, outcome);
}

static bool is_complete(const struct sending *s)
{
    return json_array_size(s->sent) == s->draft.copies;
}

/* Records that x400d has accepted the next copy. Takes ownership of the response, and returns false
 * if it is NULL. */
static bool note_sent(struct sending *s, json_t *response)
{
    const size_t copy = json_array_size(s->sent);
    const size_t open_copies = s->draft.copies - json_array_size(s->draft.blind_recipients);
    json_t *blind =
        copy < open_copies ? NULL : json_array_get(s->draft.blind_recipients, copy - open_copies);
    json_t *sent =
        json_pack("{s:s, s:O*}", "mts-id", x4_json_text(response, "mts-id"), "blind", blind);

    json_decref(response);
    return json_array_append_new(s->sent, sent) == 0;
}

static bool pass_octets(struct sending *s, struct api_call *call)
{
    uint8_t piece[JOB_PIECE];

    if (s->fd < 0) {
        api_call_write(call, buf_view(&s->composed));
        return true;
    }
    for (uint64_t left = s->result.length; left > 0;) {
        const size_t len = left < sizeof(piece) ? (size_t)left : sizeof(piece);

        if (!sandbox_read(s->fd, piece, len))
            return false;
        api_call_write(call, slice_make(piece, len));
        left -= len;
    }
    return true;
}

/* Submits the next copy. If this fails, *outcome says why. */
static bool submit_copy(struct sending *s, struct api_result *outcome)
{
    const bool is_last = json_array_size(s->sent) + 1 == s->draft.copies;
    const bool is_probe = x4_json_flag(s->draft.form, "probe");
    const struct api_request params = {
        .method = "POST",
        .target = is_probe ? "/v1/probes" : "/v1/messages",
        .headers = {{"Content-Type", is_probe ? "application/json" : UA_SUBMISSION_TYPE}},
        .length = (int64_t)s->result.length,
    };
    struct api_call *call = open_submission(s, params);

    if (!call || !pass_octets(s, call)) {
        api_call_close(&call);
        *outcome = (struct api_result){.status = 429, .why = "x400-admin is busy"};
        return false;
    }
    if (is_last) /* Another request can use a sandbox while this copy is being committed. */
        close_sandbox(s);
    if (note_sent(s, finish_submission(s, &call, outcome)))
        return true;
    if (outcome->status >= 400)
        return false;
    outcome->status = 503;
    snprintf(outcome->error, sizeof(outcome->error), "mta-down");
    snprintf(outcome->why, sizeof(outcome->why), "x400d is not responding%s",
             outcome->is_unsent ? "" : "; the message may or may not have been submitted");
    return false;
}

/* Returns the ID for /v1/mail/status, which lists the local identifiers of all copies. */
static json_t *status_id(const json_t *sent)
{
    struct buf id;

    buf_init(&id, LIMIT_ENVELOPE);
    JSON_FOR_AT(i, copy, sent) {
        buf_text(&id, i ? "," : "");
        buf_slice(&id, mts_identifier_local_text(slice_str(x4_json_text(copy, "mts-id"))));
    }
    return x4_json_take_text(&id);
}

/* Returns NULL if there are no warnings. */
static json_t *list_warnings(const struct job_result *result)
{
    struct slice rest = slice_str(result->error ? "" : result->text);
    json_t *warnings = rest.len ? json_array() : NULL;

    while (rest.len)
        json_array_append_new(warnings, ua_text(slice_take_until(&rest, '\n')));
    return warnings;
}

static void reply_sent(struct sending *s, const char *why_stopped)
{
    reply_json(s->request, 200,
               json_pack("{s:o, s:O, s:s, s:o*, s:o*, s:o*}", "id", status_id(s->sent), "sent",
                         s->sent, "ipm", s->identifier, "stopped", ua_text(slice_str(why_stopped)),
                         "warnings", list_warnings(&s->result), "already-failed",
                         s->failed_count ? json_integer((json_int_t)s->failed_count) : NULL));
}

/* Once any copy has been sent, the reply is a success that says why the rest was not, because after
 * an error the client would send all copies again. An application with a key can do that safely. */
static void reply_failure(struct sending *s, const struct api_result *outcome)
{
    const bool should_retry = s->request->token && s->key;

    if (json_array_size(s->sent) > 0 && !should_retry)
        reply_sent(s, s->result.error ? s->result.text : outcome->why);
    else if (s->result.error)
        job_refuse(s->request, &s->result);
    else if (outcome->status == 429)
        reply_busy(s->request, "messages");
    else
        reply_error(s->request, outcome->status, outcome->error, "%s", outcome->why);
}

static void submit_all(struct sending *s)
{
    struct api_result outcome = {.status = 0};

    do {
        if (s->fd >= 0)
            job_next_result(s->fd, JOB_COMPOSE, &s->result);
        if (s->result.error || !submit_copy(s, &outcome)) {
            reply_failure(s, &outcome);
            return;
        }
    } while (json_array_size(s->sent) < s->draft.copies);
    reply_sent(s, NULL);
}

static bool is_final_refusal(unsigned status)
{
    return status / 100 == 4 && status != 429;
}

/* A request that was accepted may be invalid when it is retried: the answered entry was deleted, a
 * mailbox was renamed, or the deferral has passed. The client must still learn which copies were
 * sent, or it would send them again with a new key. */
static void replace_refusal_of_retry(struct sending *s)
{
    struct api_result outcome = {.status = 0};

    while (!is_complete(s)) {
        if (!note_sent(s, look_up_key(s, &outcome)))
            break;
    }
    if (is_final_refusal(outcome.status) && json_array_size(s->sent) == 0)
        return;
    reply_discard(s->request);
    if (is_complete(s))
        reply_sent(s, NULL);
    else if (is_final_refusal(outcome.status))
        reply_sent(s, "the remaining blind copies were refused; send them as a new message, with a "
                      "new Idempotency-Key");
    else
        reply_error(s->request, 503, "mta-down", "cannot look up the Idempotency-Key; try again");
}

/* The error's text has the ID of the key's message between the two given parts. */
static void refuse_key(struct sending *s, const char *error, const char *before, const char *after)
{
    json_t *id = status_id(s->sent);

    reply_json(s->request, 409,
               json_pack("{s:s, s:s++, s:s, s:O, s:s}", "error", error, "message", before,
                         json_string_value(id), after, "where", "Idempotency-Key", "id", id,
                         "mts-id", x4_json_text(json_array_get(s->sent, 0), "mts-id")));
    json_decref(id);
}

/* Replaces the error for a reused key with one that names all copies of the key's message. */
static void name_first_message(struct sending *s)
{
    struct api_result outcome = {.status = 0};

    while (x4_json_text(s->conflict, "mts-id") && note_sent(s, json_incref(s->conflict)))
        json_decref(look_up_key(s, &outcome));
    if (!is_final_refusal(outcome.status))
        return; /* The list may be incomplete. The error from x400d names the first copy. */
    reply_discard(s->request);
    refuse_key(s, "exists", "a different message was already sent with this Idempotency-Key, as ",
               "; use a new key only to send a further message");
}

/* Returns the number of recipients for which a resend is safe. */
static size_t count_proven_failures(const json_t *recipients)
{
    size_t count = 0;

    JSON_FOR(recipient, recipients)
        count += x4_json_flag(recipient, "resend-safe");
    return count;
}

static void replace_answer_after_failure(struct sending *s, const json_t *recipients)
{
    const size_t failed = count_proven_failures(recipients);

    if (failed == 0)
        return;
    reply_discard(s->request);
    if (failed == json_array_size(recipients)) {
        refuse_key(s, "already-failed", "this Idempotency-Key belongs to the failed message ",
                   "; nothing was sent now, so use a new key to send it again");
        return;
    }
    s->failed_count = failed;
    reply_sent(s, NULL);
}

/* A request that repeats a failed message is probably a deliberate resend, and not a retry. The
 * original response would suggest that the message has left again. */
static void check_replayed_message(struct sending *s)
{
    json_t *id = status_id(s->sent);
    const struct api_request question = {"GET", "/v1/track/status",
                                         .parameters = {{"id", json_string_value(id)}}};
    struct api_call *call = call_open(s->request->console, &s->request->person, question);
    struct api_result outcome;
    json_t *status = api_call_finish(&call, &outcome);

    if (status) {
        replace_answer_after_failure(s, json_object_get(status, "recipients"));
    } else if (!is_final_refusal(outcome.status)) {
        reply_discard(s->request);
        reply_error(s->request, 503, "mta-down", "cannot look up the Idempotency-Key; try again");
    }
    json_decref(status);
    json_decref(id);
}

static void compose_copies(struct sending *s)
{
    memcpy(s->draft.job.identifier, s->identifier, sizeof(s->identifier));
    if (can_keep_sandbox(s) && compose_in_kept_sandbox(s)) {
        submit_all(s);
        return;
    }
    if (s->request->status)
        return;
    s->fd = job_open(s->request);
    if (s->fd < 0)
        return;
    if (give_input(s))
        submit_all(s);
    close_sandbox(s);
}

/* An invalid request has its error reply already, which is replaced if the request is a retry. */
static void send_or_repeat(struct sending *s, bool is_valid)
{
    if (is_valid) {
        reply_discard(s->request);
        compose_copies(s);
    }
    if (is_final_refusal(s->request->status) && *s->digest && !is_complete(s))
        replace_refusal_of_retry(s);
}

static void send_from_mailbox(struct sending *s, bool is_valid)
{
    send_or_repeat(s, is_valid);
    if (json_array_size(s->sent) == 0 && adopt_first_request(s))
        send_or_repeat(s, is_valid);
}

/* The sender of a retry may have been renamed or disabled, so that no mailbox could be selected.
 * The key can then belong to any of the token's mailboxes. */
static void repeat_for_any_mailbox(struct sending *s)
{
    struct person *person = &s->request->person;

    JSON_FOR(mailbox, json_object_get(s->request->token, "mailboxes")) {
        snprintf(person->mailbox, sizeof(person->mailbox), "%s",
                 x4_json_text_or(mailbox, "mailbox", ""));
        send_from_mailbox(s, false);
        if (!is_final_refusal(s->request->status))
            return;
    }
}

static void send_draft(struct sending *s, bool is_valid)
{
    struct request *request = s->request;

    write_memo(s);
    is_valid = is_valid && draft_complete(request, &s->draft);
    if (request->token && !*request->person.mailbox)
        repeat_for_any_mailbox(s);
    else
        send_from_mailbox(s, is_valid);
    if (request->status == 409)
        name_first_message(s);
    else if (request->status == 200 && *s->digest && s->replayed_count == s->draft.copies)
        check_replayed_message(s);
}

void compose_and_submit(struct request *request)
{
    struct sending s = {.request = request, .key = request_header(request, "Idempotency-Key")};
    bool is_valid;

    if (!identify(&s))
        return;
    s.sent = json_array();
    s.fd = -1;
    buf_init(&s.composed, SMALL_SUBMISSION_MAX);
    is_valid = draft_read(request, &s.draft);
    /* A token that is only presumed to be valid must not read mail. */
    if (!request->is_token_presumed || (is_valid && !reads_entry(&s.draft)))
        send_draft(&s, is_valid);
    json_decref(s.conflict);
    draft_free(&s.draft);
    json_decref(s.sent);
    buf_free(&s.composed);
}
