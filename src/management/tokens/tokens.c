/* SPDX-License-Identifier: Apache-2.0 */
/* Implements the routes below /v1/tokens (tokens.h). */
#include "management/tokens/tokens.h"

#include "api/server/token_stamp.h"
#include "base/limits.h"
#include "base/scan.h"
#include "base/units.h"
#include "conf/directory/index/parties.h"
#include "conf/directory/index/typed_address.h"
#include "management/common/context.h"
#include "management/common/handlers.h"
#include "management/common/task.h"
#include "management/storage/name_history.h"
#include "mta/core/node.h"
#include "mta/core/notes.h"
#include "os/password/token.h"

#include <inttypes.h>

#define TOPIC     SLICE_LIT("token")
#define USE_TOPIC SLICE_LIT("token-use")

enum { ID_TEXT = 24 };

struct token_request {
    struct task task;
    const struct directory *directory;
    int64_t now_ms;
    char id[ID_TEXT];       /* the token in question; empty for a listing */
    json_t *records, *uses; /* the notes that were read, by ID */
    json_t *histories;      /* see name_history_read() */
    json_t *tokens;         /* the records in the form of the API's type Token */

    json_t *new_record;
    char secret[TOKEN_TEXT];      /* of the new token */
    char hash[TOKEN_HASH_TEXT];   /* of the new or presented token */
    char from[IO_ADDR_TEXT];      /* the client that has presented the token */
    char stamp[ADMIN_STAMP_TEXT]; /* from before the token was read */
};

static void clear(void *ctx)
{
    struct token_request *r = ctx;

    json_decref(r->records);
    json_decref(r->uses);
    json_decref(r->histories);
    json_decref(r->tokens);
    json_decref(r->new_record);
    explicit_bzero(r->secret, sizeof(r->secret));
}

/* On failure, sends an error reply and returns NULL. */
static struct token_request *begin(struct control *c, struct admin_reply *reply)
{
    struct token_request *r = task_new(c, reply, sizeof(*r), clear);

    if (!r)
        return NULL;
    r->directory = task_directory(r);
    r->now_ms = mta_wall(control_mta(c));
    r->histories = json_object();
    r->tokens = json_array();
    return r;
}

/* Updates the alerts before their next periodic check. The delay allows for a pending commit. */
static void refresh_alerts(const struct token_request *r)
{
    if (r->task.c->token_watch)
        task_wake_in(r->task.c->token_watch, SECOND_MS);
}

static void set_id(struct token_request *r, int64_t id)
{
    snprintf(r->id, sizeof(r->id), "%" PRId64, id);
}

/* ---- reading, on a reader thread ------------------------------------------------------------- */

/* Appends the mailbox that had a DN in a revision, unless it has been removed. */
static int add_mailbox(struct store *reader, struct token_request *r, const char *dn,
                       int64_t revision, json_t *mailboxes)
{
    const int64_t active_revision = directory_revision(r->directory);
    struct name_holder holder = name_history_since(r->directory, r->histories, dn, revision);
    const struct conf_object *mailbox;
    json_t *json;

    while (holder.is_unread) {
        const int error = name_history_read(reader, &holder.dn, 1, r->histories);

        if (error)
            return error;
        holder = name_history_since(r->directory, r->histories, dn, revision);
    }
    /* This node has not yet activated a change that the store already has. */
    if (revision > active_revision || holder.removal > active_revision)
        return X4_EAGAIN;
    mailbox = holder.removal ? NULL : directory_find(r->directory, holder.dn);
    if (!mailbox)
        return X4_OK;
    json = json_pack("{s:s, s:s, s:s, s:b}", "mailbox", mailbox->dn, "name",
                     conf_dn_leaf(mailbox->dn), "address", conf_recipient_address(mailbox),
                     "enabled", conf_bool(mailbox, "enabled"));
    return json_array_append_new(mailboxes, json) ? X4_ENOMEM : X4_OK;
}

static int find_mailboxes(struct store *reader, struct token_request *r, const json_t *record,
                          json_t *mailboxes)
{
    const char *dns[TOKEN_MAILBOXES_MAX];
    size_t count = 0;
    int error;

    JSON_FOR(dn, json_object_get(record, "mailboxes")) {
        if (json_is_string(dn) && count < TOKEN_MAILBOXES_MAX)
            dns[count++] = json_string_value(dn);
    }
    error = count ? name_history_read(reader, dns, count, r->histories) : X4_OK;
    for (size_t i = 0; i < count && !error; i++)
        error = add_mailbox(reader, r, dns[i], x4_json_int(record, "revision"), mailboxes);
    return error;
}

static const char *state_of(const json_t *record, const json_t *mailboxes, int64_t now_ms)
{
    const int64_t expires_ms = x4_json_int(record, "expires-ms");

    if (expires_ms && expires_ms <= now_ms)
        return "expired";
    return json_array_size(mailboxes) ? "active" : "orphaned";
}

/* Appends a token to r->tokens, which is sorted by name. A damaged record has no mailboxes. It is
 * still listed, so that it can be revoked. */
static int describe(struct store *reader, struct token_request *r, const char *id,
                    const json_t *record)
{
    const char *name = x4_json_text_or(record, "name", id);
    const json_t *use = json_object_get(r->uses, id);
    json_t *mailboxes = json_array();
    const int error = find_mailboxes(reader, r, record, mailboxes);
    json_t *token = json_pack(
        "{s:s, s:s, s:s, s:o, s:I, s:s, s:O*, s:O*, s:O*, s:O*, s:O*}", "id", id, "name", name,
        "state", state_of(record, mailboxes, r->now_ms), "mailboxes", mailboxes, "created-ms",
        x4_json_int(record, "created-ms"), "created-by", x4_json_text_or(record, "created-by", ""),
        "expires-ms", json_object_get(record, "expires-ms"), "used-ms",
        json_object_get(use, "time-ms"), "used-from", json_object_get(use, "from"), "first-used-ms",
        json_object_get(use, "first-ms"), "refused-ms", json_object_get(use, "refused-ms"));
    size_t position = 0;

    JSON_FOR(other, r->tokens) {
        if (strcmp(x4_json_text_or(other, "name", ""), name) < 0)
            position++;
    }
    return json_array_insert_new(r->tokens, position, token) ? X4_ENOMEM : error;
}

static int read_tokens(struct store *reader, void *ctx)
{
    struct token_request *r = ctx;
    const struct slice id = *r->id ? slice_str(r->id) : SLICE_NONE;
    int error = mta_notes_scan(reader, (struct store_note_range){TOPIC, id, id}, &r->records);

    if (!error)
        error = mta_notes_scan(reader, (struct store_note_range){USE_TOPIC, id, id}, &r->uses);
    JSON_FOR_MEMBER(key, record, r->records) {
        if (!error)
            error = describe(reader, r, key, record);
    }
    return error;
}

int tokens_read(struct store *reader, const struct directory *directory, int64_t now_ms,
                json_t *tokens)
{
    struct token_request r = {.directory = directory,
                              .now_ms = now_ms,
                              .histories = json_object(),
                              .tokens = json_incref(tokens)};
    const int error = read_tokens(reader, &r);

    clear(&r);
    return error;
}

/* ---- listing and revoking -------------------------------------------------------------------- */

static void answer_list(void *ctx)
{
    struct token_request *r = ctx;

    task_answer(r, json_incref(r->tokens));
}

void control_tokens(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct token_request *r = begin(ctx, reply);

    (void)query;
    if (r)
        task_read(r, read_tokens, answer_list);
}

static void answer_revoked(void *ctx)
{
    struct token_request *r = ctx;
    json_t *token = json_array_get(r->tokens, 0);

    admin_reply_note_revocation(r->task.reply);
    refresh_alerts(r);
    CONTROL_EVENT(r->task.c, EVENT_TOKEN_REVOKED, EV_STR("user", admin_reply_user(r->task.reply)),
                  EV_STR("name", x4_json_text(token, "name")), EV_STR("id", r->id));
    task_answer(r, json_incref(token));
}

void tokens_revoke(struct store_txn *txn, struct slice id)
{
    store_delete_note(txn, TOPIC, id);
    store_delete_note(txn, USE_TOPIC, id);
    mta_note_put(txn, SLICE_LIT(TOKENS_REVOKED), id, INT64_MAX, json_object());
}

static void delete_record(void *ctx)
{
    struct token_request *r = ctx;
    struct store_txn *txn;

    if (json_array_size(r->tokens) == 0) {
        task_refuse(r, X4_ENOTFOUND, "token %s does not exist", r->id);
        return;
    }
    txn = task_begin(r);
    if (!txn)
        return;
    tokens_revoke(txn, slice_str(r->id));
    task_commit(r, &txn, answer_revoked);
}

void control_token_revoke(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct token_request *r = begin(ctx, reply);

    if (!r)
        return;
    set_id(r, query->id);
    task_read(r, read_tokens, delete_record);
}

/* ---- verifying ------------------------------------------------------------------------------- */

/* Merges the changes into the note about the token's use, and takes over their reference. */
static void save_use(const struct token_request *r, json_t *changes)
{
    json_object_update_missing(changes, json_object_get(r->uses, r->id));
    mta_note_save(control_mta(r->task.c), USE_TOPIC, slice_str(r->id), INT64_MAX, changes);
}

/* A refused request shows that an application still depends on the expired token. */
static void record_refusal(const struct token_request *r, const json_t *token)
{
    const int64_t refused_ms = x4_json_int(token, "refused-ms");

    if (refused_ms / MINUTE_MS != r->now_ms / MINUTE_MS)
        save_use(r, json_pack("{s:I}", "refused-ms", (json_int_t)r->now_ms));
    if (!refused_ms)
        refresh_alerts(r);
}

/* Writing for every request would double the cost of a submission. The use is therefore saved once
 * a minute, and logged once an hour or if the saved address changes. */
static void record_use(const struct token_request *r, const json_t *token)
{
    const int64_t used_ms = x4_json_int(token, "used-ms");

    if (used_ms / MINUTE_MS == r->now_ms / MINUTE_MS)
        return;
    save_use(r, json_pack("{s:I, s:s, s:o*}", "time-ms", (json_int_t)r->now_ms, "from", r->from,
                          "first-ms", used_ms ? NULL : json_integer(r->now_ms)));
    if (r->now_ms - used_ms > HOUR_MS)
        refresh_alerts(r);
    if (used_ms / HOUR_MS != r->now_ms / HOUR_MS || !x4_json_text_is(token, "used-from", r->from))
        CONTROL_EVENT(r->task.c, EVENT_TOKEN_USED, EV_STR("name", x4_json_text(token, "name")),
                      EV_STR("id", r->id), EV_STR("from", r->from));
}

/* The stamp covers neither an expiry nor a revocation on another node. */
static void add_stamp(const struct token_request *r, json_t *token)
{
    const int64_t expires_ms = x4_json_int(token, "expires-ms");

    if (mta_node_ops(control_mta(r->task.c))->shares_queues)
        return;
    if (expires_ms && expires_ms < r->now_ms + MINUTE_MS)
        return;
    json_object_set_new(token, "stamp", json_string(r->stamp));
}

static void answer_check(void *ctx)
{
    struct token_request *r = ctx;
    const char *stored_hash = x4_json_text_or(json_object_get(r->records, r->id), "hash", "");
    json_t *token = json_array_get(r->tokens, 0);

    if (!token_hash_matches(r->hash, stored_hash)) {
        task_refuse(r, X4_ENOTFOUND, "the token is wrong or has been revoked");
    } else if (x4_json_text_is(token, "state", "expired")) {
        record_refusal(r, token);
        task_refuse(r, X4_ENOTFOUND, "the token has expired");
    } else if (!x4_json_text_is(token, "state", "active")) {
        task_refuse(r, X4_ENOTFOUND, "the token's mailboxes have been removed");
    } else {
        record_use(r, token);
        add_stamp(r, token);
        task_answer(r, json_incref(token));
    }
}

void control_token_check(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const char *presented = x4_json_text_or(query->body, "token", "");
    struct token_request *r = begin(ctx, reply);

    if (!r)
        return;
    set_id(r, token_id(presented));
    admin_reply_token_stamp(reply, r->stamp);
    snprintf(r->from, sizeof(r->from), "%s", x4_json_text_or(query->body, "from", ""));
    if (token_hash(presented, r->hash))
        task_read(r, read_tokens, answer_check);
    else
        task_finish(r, X4_ENOMEM);
}

/* ---- creating -------------------------------------------------------------------------------- */

static bool is_name_character(uint8_t c)
{
    return ascii_is_alnum(c) || c == '.' || c == '-' || c == '_';
}

/* Returns an error message, or NULL if the body is a valid TokenRequest. */
static const char *request_error(const json_t *body, int64_t now_ms)
{
    const struct slice name = slice_str(x4_json_text_or(body, "name", ""));
    const size_t mailbox_count = json_array_size(json_object_get(body, "mailboxes"));
    const json_t *expires = json_object_get(body, "expires-ms");

    if (name.len == 0 || name.len > TOKEN_NAME_MAX || !scan_all(name, is_name_character))
        return "name: must be 1 to 64 letters, digits, dots, hyphens and underscores";
    if (mailbox_count == 0 || mailbox_count > TOKEN_MAILBOXES_MAX)
        return "mailboxes: must be a list of 1 to 100 names";
    if (expires && json_integer_value(expires) <= now_ms)
        return "expires-ms: the time of expiry must be in the future";
    if (json_object_size(body) != (expires ? 3 : 2))
        return "unknown field; the fields are name, mailboxes and expires-ms";
    return NULL;
}

static const struct conf_object *mailbox_named(struct token_request *r, const char *name)
{
    struct conf_meant meant;
    struct buf ignored;
    int error;

    buf_init(&ignored, LIMIT_EVENT_TEXT);
    error = conf_meant_address(r->directory, (struct conf_typed){name, ADDRESS_ORIGINATOR},
                               &r->task.arena, &meant, &ignored);
    buf_free(&ignored);
    if (error || !meant.recipient || meant.recipient->class_->id != CONF_MAILBOX)
        return NULL;
    return meant.recipient;
}

static bool contains(const json_t *texts, const char *text)
{
    JSON_FOR(item, texts) {
        if (strcmp(json_string_value(item), text) == 0)
            return true;
    }
    return false;
}

/* Adds the mailboxes' DNs to the new record. On failure, ends the task and returns false. */
static bool resolve_mailboxes(struct token_request *r, const json_t *names)
{
    json_t *dns = json_object_get(r->new_record, "mailboxes");

    JSON_FOR(item, names) {
        const char *name = json_is_string(item) ? json_string_value(item) : "";
        const struct conf_object *mailbox = mailbox_named(r, name);

        if (!mailbox) {
            task_refuse(r, X4_EINVAL, "mailboxes: '%.200s' is not the name of exactly one mailbox",
                        name);
            return false;
        }
        if (!contains(dns, mailbox->dn) && json_array_append_new(dns, json_string(mailbox->dn))) {
            task_finish(r, X4_ENOMEM);
            return false;
        }
    }
    return true;
}

static int read_for_creation(struct store *reader, void *ctx)
{
    struct token_request *r = ctx;
    const int error = mta_notes_scan(reader, (struct store_note_range){TOPIC}, &r->records);

    return error ? error : describe(reader, r, r->id, r->new_record);
}

static void answer_created(void *ctx)
{
    struct token_request *r = ctx;
    json_t *token = json_array_get(r->tokens, 0);
    struct buf names;

    buf_init(&names, LIMIT_EVENT_TEXT);
    JSON_FOR_AT(i, mailbox, json_object_get(token, "mailboxes"))
        buf_printf(&names, "%s%s", i ? ", " : "", x4_json_text_or(mailbox, "name", ""));
    CONTROL_EVENT(r->task.c, EVENT_TOKEN_CREATED, EV_STR("user", admin_reply_user(r->task.reply)),
                  EV_STR("name", x4_json_text(token, "name")), EV_STR("id", r->id),
                  EV_SLICE("detail", buf_view(&names)));
    buf_free(&names);
    if (json_object_set_new(token, "token", json_string(r->secret)))
        task_finish(r, X4_ENOMEM);
    else
        task_answer(r, json_incref(token));
}

static void store_record(void *ctx)
{
    struct token_request *r = ctx;
    const char *name = x4_json_text_or(r->new_record, "name", "");
    struct store_txn *txn;

    JSON_FOR_MEMBER(id, record, r->records) {
        if (x4_json_text_is(record, "name", name)) {
            task_refuse(r, X4_EEXIST,
                        "name: the token %s already exists; revoke it or choose another name",
                        name);
            return;
        }
    }
    if (json_object_size(r->records) >= TOKENS_MAX) {
        task_refuse(r, X4_ESTATE, "there are already %d tokens; revoke unused ones", TOKENS_MAX);
        return;
    }
    txn = task_begin(r);
    if (!txn)
        return;
    mta_note_put(txn, TOPIC, slice_str(r->id), INT64_MAX, json_incref(r->new_record));
    task_commit(r, &txn, answer_created);
}

void control_token_create(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const char *error = request_error(query->body, mta_wall(control_mta(ctx)));
    struct token_request *r = begin(ctx, reply);

    if (!r)
        return;
    if (error) {
        task_refuse(r, X4_EINVAL, "%s", error);
        return;
    }
    if (!token_generate(r->secret) || !token_hash(r->secret, r->hash)) {
        task_refuse(r, X4_EBUSY, "cannot generate a token; try again");
        return;
    }
    set_id(r, token_id(r->secret));
    r->new_record = json_pack(
        "{s:s, s:s, s:[], s:I, s:I, s:s, s:O*}", "name", x4_json_text(query->body, "name"), "hash",
        r->hash, "mailboxes", "revision", (json_int_t)directory_revision(r->directory),
        "created-ms", (json_int_t)r->now_ms, "created-by", admin_reply_user(reply), "expires-ms",
        json_object_get(query->body, "expires-ms"));
    if (resolve_mailboxes(r, json_object_get(query->body, "mailboxes")))
        task_read(r, read_for_creation, store_record);
}
