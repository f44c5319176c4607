/* SPDX-License-Identifier: Apache-2.0 */
/* The back end for a provider's message store (P7). It uses only the features of X.413 (1988).
 *
 * The association stays open as long as there is work. Files are submitted one at a time, so that
 * they keep their order and a broken connection leaves at most one in doubt. Fetches overlap. A
 * batch of entries is deleted with one operation, on the association that listed it. */
#include "prog/x400drop/mailbox/mailbox.h"

#include "agent/client/describe.h"
#include "agent/client/session.h"
#include "agent/client/writing.h"
#include "base/hash.h"
#include "base/retry.h"
#include "prog/x400drop/mailbox/password.h"

#include <stdlib.h>

enum { DENIED_MS = 15 * MINUTE_MS, DENIED_MAX_MS = 24 * HOUR_MS };

struct association {
    struct login login;
    struct session session;
};

static int64_t clamp(int64_t least, int64_t value, int64_t most)
{
    value = value < least ? least : value;
    return value > most ? most : value;
}

static int64_t poll_ms(const struct client *client)
{
    return conf_int(&client->provider->settings, "poll") * SECOND_MS;
}

/* ---- the association ------------------------------------------------------------------------- */

static int fail_with_status(struct client *client, int error, const char *reason, int status)
{
    context_fail(client->context, error, "%s", reason);
    if (status == SESSION_UNREACHABLE || status == SESSION_TEMPORARY)
        client->context->failure.common_cause = FAULT_MAILBOX_BUSY;
    return error;
}

static bool on_content(void *ctx, void *fetch, struct slice octets)
{
    struct client *client = ctx;

    /* After a failure the main thread discards the rest of the content, because aborting would also
     * fail the other fetches on this association. A worker has no other fetches. */
    return fetch_append(client, fetch, octets) == X4_OK || !client->context->is_worker;
}

static void on_fetched(void *ctx, void *fetch, const struct agent_answer *answer)
{
    const struct ms_fetch_result *result = answer->result;
    struct client *client = ctx;
    struct fetch *f = fetch;

    f->is_awaited = false;
    if (!answer->object) {
        const bool was_overlap_rejected = !client->remote.is_serial &&
                                          client->remote.association->session.is_serial &&
                                          answer->failure;
        const char *reason = answer->failure ? answer->failure : answer->why_no_object;
        const int status = answer->is_temporary ? SESSION_TEMPORARY : SESSION_REFUSED;

        /* A fetch that was rejected only because it overlapped another one is repeated later. */
        if (!was_overlap_rejected)
            fetch_set_error(client->context, f, fail_with_status(client, X4_EBUSY, reason, status));
        return;
    }
    f->entry = describe_object(answer->object);
    buf_init(&f->envelope, LIMIT_ENVELOPE);
    buf_slice(&f->envelope, answer->object->envelope);
    if (json_object_update_missing(f->entry, f->listed) || f->envelope.error)
        fetch_set_error(client->context, f,
                        context_fail(client->context, X4_ENOMEM, "out of memory"));
    if (answer->object->report && !f->length)
        agent_attribute(result->entry, MS_ATTR_CHILD_SEQUENCE_NUMBERS, &client->context->scratch,
                        &f->returned);
}

static void disconnect(struct client *client)
{
    if (!client->remote.association)
        return;
    session_close(&client->remote.association->session);
    explicit_bzero(&client->remote.association->login, sizeof(struct login));
    free(client->remote.association);
    client->remote.association = NULL;
}

/* An attempt costs nothing while the provider is unreachable. But a provider may charge for logins,
 * or lock the account after rejected binds, so after other failures the pause doubles until a
 * listing or a submission succeeds. */
static int64_t next_pause_ms(struct client *client)
{
    const bool is_first_lost_association = !client->connect_failed && !client->remote.pause_ms;

    if (client->remote.unreachable_at)
        return retry_delay_ms(clock_ms() - client->remote.unreachable_at, poll_ms(client));
    if (is_first_lost_association)
        client->remote.pause_ms = RETRY_SHORTEST_MS;
    else
        client->remote.pause_ms =
            clamp(DROP_RETRY_MS, 2 * client->remote.pause_ms, poll_ms(client));
    return client->remote.pause_ms;
}

/* Call this after a failure that ends the association. */
static int disconnect_and_back_off(struct client *client, int error)
{
    client->is_online = false;
    client->remote.retry_ms = clock_ms() + next_pause_ms(client);
    failure_add_prefix(&client->context->failure, client->provider->account.server);
    if (client->context->failure.common_cause == FAULT_OTHER)
        client->context->failure.common_cause = FAULT_NO_MAILBOX;
    client->remote.offline_cause = client->context->failure;
    disconnect(client);
    return error;
}

static void skip_back_off(struct client *client)
{
    client->remote.retry_ms = 0;
    client->retries_at_once = true;
}

/* A bind that is answered with "busy" does not count, because that may be a lockout. */
static bool is_unreachable(const struct session *s, int login_status)
{
    if (s->agent && agent_is_handshake_interrupted(s->agent))
        return true;
    if (s->agent && agent_is_bind_rejected(s->agent))
        return false;
    return login_status == SESSION_UNREACHABLE;
}

static int log_in(struct client *client, struct session *s)
{
    struct login *login = &client->remote.association->login;
    int status;

    login->uses_pending = !client->remote.prefers_password_file;
    login->account.password = client->remote.password;
    if (client->remote.password)
        status = session_open(s, AGENT_P7);
    else
        status = password_log_in(client->provider, login, s);
    if (!is_unreachable(s, status))
        client->remote.unreachable_at = 0;
    else if (!client->remote.unreachable_at)
        client->remote.unreachable_at = clock_ms();
    if (status == SESSION_DONE) {
        client->remote.prefers_password_file = !login->uses_pending;
        return X4_OK;
    }
    fail_with_status(client, X4_EBUSY, s->failure, status);
    if (is_unreachable(s, status))
        client->context->failure.common_cause = FAULT_MAILBOX_BUSY;
    return X4_EBUSY;
}

/* A provider may lock an account after a few wrong passwords. The pause after a rejected password
 * is therefore stored on disk, so that it also applies to --once and to restarts. It ends when the
 * account or the password file changes. */
static int log_in_unless_denied(struct client *client, struct session *s)
{
    const struct path path = {WORK "/denied"};
    const uint64_t account =
        hash_octets(password_files_stamp(client->provider), slice_str(s->account->address));
    const struct path stamp = path_of("%llx %s", (unsigned long long)account, s->account->server);
    json_t **denial = &client->remote.denial;
    int64_t pause_ms = 0;

    if (!client->remote.records_denials)
        return log_in(client, s);
    if (!*denial)
        file_load_json(client->context, path, denial);
    if (x4_json_text_is(*denial, "stamp", stamp.text))
        pause_ms = x4_json_int(*denial, "pause-ms");
    if (llabs(clock_wall_ms() - x4_json_int(*denial, "time-ms")) >= pause_ms) {
        if (log_in(client, s) == X4_OK) {
            const bool had_record = json_object_clear(*denial) == 0;

            return had_record ? file_remove(client->context, path) : X4_OK;
        }
        if (!s->is_denied)
            return X4_EBUSY;
        pause_ms = clamp(DENIED_MS, 4 * pause_ms, DENIED_MAX_MS);
        x4_json_replace(denial, json_pack("{s:s, s:I, s:I, s:s}", "stamp", stamp.text, "pause-ms",
                                          (json_int_t)pause_ms, "time-ms",
                                          (json_int_t)clock_wall_ms(), "why", s->failure));
        file_save_json(client->context, path, *denial);
    }
    /* No back-off is needed, because checking the password file does not contact the provider. */
    client->remote.pause_ms = 0;
    return context_fail(client->context, X4_EBUSY,
                        "%s; the next attempt is at %s, or when the password file changes",
                        x4_json_text_or(*denial, "why", ""),
                        utc_text(x4_json_int(*denial, "time-ms") + pause_ms).text);
}

static int open_association(struct client *client)
{
    struct association *association = malloc(sizeof(*association));

    client->remote.association = association;
    if (!association)
        return context_fail(client->context, X4_ENOMEM, "out of memory");
    association->login = (struct login){.account = client->provider->account};
    association->session =
        (struct session){&association->login.account, .content = on_content, .fetched = on_fetched,
                         .keep_waiting = client_keeps_waiting, .ctx = client};
    return log_in_unless_denied(client, &association->session);
}

/* Returns the bound session, or NULL. If the provider has closed an idle association, that is
 * detected here, before it can put a submission in doubt. */
static struct session *ensure_session(struct client *client)
{
    if (!client->is_online) {
        client->context->failure = client->remote.offline_cause;
    } else if (client->remote.association) {
        struct session *s = &client->remote.association->session;

        session_await_arrival(s, &(bool){false});
        if (s->has_ended) {
            fail_with_status(client, X4_EBUSY, s->end_text, SESSION_UNREACHABLE);
            disconnect_and_back_off(client, X4_EBUSY);
        }
    } else {
        client->connect_failed = open_association(client) != X4_OK;
        if (client->connect_failed)
            disconnect_and_back_off(client, X4_EBUSY);
    }
    return client->remote.association ? &client->remote.association->session : NULL;
}

/* Converts the status of an operation into one of the error values in mailbox.h. */
static int error_of_status(struct client *client, const struct session *s, int status)
{
    if (status == SESSION_DONE)
        return X4_OK;
    fail_with_status(client, X4_EBUSY, s->failure, status);
    if (s->has_ended)
        return disconnect_and_back_off(client, agent_is_in_doubt(s->agent) ? X4_ELOST : X4_EBUSY);
    if (s->error_code == MS_SEQUENCE_NUMBER_ERROR)
        return X4_ENOTFOUND;
    return status == SESSION_REFUSED ? X4_EINVAL : X4_EBUSY;
}

static int observe(struct drop *d, int64_t valid_s)
{
    struct client *client = d->client;

    (void)valid_s;
    if (!client->mailbox)
        client->mailbox = json_pack("{s:s}", "address", client->provider->account.address);
    if (client->is_online)
        return X4_OK;
    client->is_online = clock_ms() >= client->remote.retry_ms;
    client->poll_ms = 0;
    return ensure_session(client) ? X4_OK : X4_EBUSY;
}

/* ---- operations ------------------------------------------------------------------------------ */

/* A store need not support all attributes, so after an attribute error we ask for fewer. */
static int request_page(struct session *s, struct page *page)
{
    static const enum ms_attribute_id wanted[] = {MS_ATTR_CREATION_TIME, MS_ATTR_RETRIEVAL_STATUS,
                                                  MS_ATTR_CONTENT_LENGTH, MS_ATTR_ORIGINATOR_NAME};
    static const size_t counts[] = {4, 2, 1};
    const struct agent_selection all = {AGENT_ANY, page->next, PAGE_ENTRIES};
    int status = SESSION_DONE;

    for (size_t i = 0; i < sizeof(counts) / sizeof(*counts); i++) {
        status =
            session_await(s, agent_list(s->agent, &all, wanted, counts[i]), describe_page, page);
        if (s->error_code != MS_ATTRIBUTE_ERROR)
            break;
    }
    return status;
}

/* Lists all entries and not only the new ones, because a store marks an entry as fetched even if
 * the transfer breaks off. */
static int list(struct client *client, int64_t after, json_t **entries, bool *has_more)
{
    struct session *s = ensure_session(client);
    struct page page = {.next = after + 1};
    int status, error = X4_OK;

    *entries = NULL;
    *has_more = false;
    if (!s)
        return X4_EBUSY;
    page.entries = json_array();
    status = request_page(s, &page);
    if (status != SESSION_DONE)
        error = fail_with_status(client, X4_EBUSY, s->failure, status);
    for (size_t i = 0; !error && i < json_array_size(page.entries); i++) {
        json_t *entry = json_array_get(page.entries, i);

        json_object_set(entry, "entry", json_object_get(entry, "number"));
        /* The number alone does not identify an entry, because a store may use it again. */
        if (!x4_json_int(entry, "delivered-ms"))
            error =
                context_fail(client->context, X4_EBUSY,
                             "the mailbox listing contains an entry without a valid creation-time");
    }
    if (error) {
        json_decref(page.entries);
        return disconnect_and_back_off(client, error);
    }
    client->remote.pause_ms = 0;
    *entries = page.entries;
    *has_more = page.has_more;
    return X4_OK;
}

static bool is_pending(const struct fetch *f)
{
    return f->fd >= 0 && !f->error && !f->entry;
}

/* Keeps up to window fetches outstanding, and returns how many it has requested. */
static size_t fetch_ahead(struct session *s, struct fetch *all, size_t count, size_t window)
{
    size_t asked = 0;

    for (size_t i = 0; i < count + window; i++) {
        if (i >= window && all[i - window].is_awaited)
            session_await_arrival(s, &all[i - window].is_awaited);
        if (i < count && is_pending(&all[i]) && !s->has_ended) {
            all[i].is_awaited =
                !agent_fetch(s->agent, x4_json_int(all[i].listed, "entry"), &all[i]);
            asked++;
        }
    }
    return asked;
}

/* If the store refuses to send the returned content of a report, the report is still kept. */
static void fetch_returned_content(struct client *client, struct session *s, struct fetch *f)
{
    int status, error;

    s->arrival = f;
    status = session_await(s, agent_fetch(s->agent, f->returned, NULL), NULL, NULL);
    error = error_of_status(client, s, status);
    if (error == X4_EBUSY || !client->remote.association)
        fetch_set_error(client->context, f, X4_EBUSY);
}

/* Tries overlapping fetches first. A store that handles only one operation at a time may reject the
 * second fetch, ignore it, or abort. From then on we fetch serially. */
static void fetch(struct client *client, struct fetch *all, size_t count)
{
    struct session *s = ensure_session(client);
    bool retries_serially = false;

    if (s && !client->remote.is_serial) {
        const bool has_overlapped = fetch_ahead(s, all, count, ROSE_INVOCATIONS) > 1;

        retries_serially = has_overlapped && s->has_ended && !client->remote.can_overlap;
        client->remote.is_serial = s->is_serial || retries_serially;
        if (has_overlapped && !client->remote.is_serial)
            client->remote.can_overlap = true;
    }
    if (s)
        fetch_ahead(s, all, count, 1);
    for (struct fetch *f = all; f < all + count; f++) {
        if (!is_pending(f) && !f->returned)
            continue;
        s = ensure_session(client);
        if (!s)
            fetch_set_error(client->context, f, X4_EBUSY);
        else if (f->returned)
            fetch_returned_content(client, s, f);
        else
            fetch_set_error(client->context, f,
                            context_fail(client->context, X4_EBUSY,
                                         "cannot request the entry from the provider"));
    }
    if (retries_serially)
        skip_back_off(client);
}

static int delete_numbers(struct client *client, struct ber_list numbers)
{
    const struct ms_delete_argument argument = {
        .items = {.which = MS_BY_NUMBER, .numbers = numbers}};
    struct session *s = ensure_session(client);

    if (!s)
        return X4_EBUSY;
    return error_of_status(
        client, s, session_await(s, agent_invoke(s->agent, &ms_delete, &argument), NULL, NULL));
}

/* A delete operation fails as a whole if one of its entries is gone. In that case each entry is
 * deleted separately. */
static void remove_entries(struct client *client, struct fetch *all, size_t count)
{
    int64_t numbers[BACKEND_BATCH];
    int64_t *next = numbers;
    size_t due = 0;

    for (size_t i = 0; i < count; i++) {
        if (!all[i].error)
            numbers[due++] = x4_json_int(all[i].listed, "entry");
    }
    if (due > 1 && delete_numbers(client, (struct ber_list){numbers, due}) == X4_OK)
        return;
    for (size_t i = 0; i < count; i++) {
        int error;

        if (all[i].error)
            continue;
        error = delete_numbers(client, (struct ber_list){next, 1});
        next++;
        if (error != X4_ENOTFOUND)
            fetch_set_error(client->context, &all[i], error);
    }
}

/* The test requests an entry that does not exist, so "no such entry" counts as a success. */
static int check_test_result(struct client *client, struct session *s, int status,
                             const char *action)
{
    const bool is_not_found =
        s->error_code == MS_SEQUENCE_NUMBER_ERROR || s->error_code == MS_RANGE_ERROR;

    if (status == SESSION_DONE)
        return X4_OK;
    if (!s->has_ended && is_not_found)
        return X4_OK;
    return context_fail(client->context, X4_EBUSY, "%s: %s mail failed: %s",
                        client->provider->account.server, action, s->failure);
}

/* Some stores answer the request for a missing entry with an empty result instead of an error. */
static void note_if_entry_returned(void *has_entry, const struct agent_answer *answer)
{
    const struct ms_fetch_result *result = answer->result;

    *(bool *)has_entry = result->entry != NULL;
}

/* Numbers are assigned in ascending order, so with this margin no new entry can get the highest
 * possible number during the test. */
bool remote_can_try_fetch_and_delete(int64_t highest_entry)
{
    enum { MARGIN = 1000000 };

    return highest_entry < MS_UB_MESSAGES - MARGIN;
}

/* Fetching a real entry would mark it as fetched, so both operations name the highest possible
 * number. */
int remote_try_fetch_and_delete(struct client *client)
{
    struct session *s = ensure_session(client);
    bool has_entry = false;
    int error, status;

    if (!s)
        return X4_EBUSY;
    status = session_await(s, agent_fetch(s->agent, MS_UB_MESSAGES, NULL), note_if_entry_returned,
                           &has_entry);
    /* A provider that does not check the number might delete a real entry in its place. */
    if (has_entry)
        return context_fail(client->context, X4_EBUSY,
                            "%s: the fetch operation succeeded for an entry that does not exist, "
                            "so deleting was not tested",
                            client->provider->account.server);
    error = check_test_result(client, s, status, "fetching");
    if (error)
        return error;
    status = session_await(s, agent_delete(s->agent, MS_UB_MESSAGES), NULL, NULL);
    return check_test_result(client, s, status, "deleting");
}

static int submit(struct client *client, struct outgoing_message *message,
                  const struct ipm_source *content)
{
    struct ua_envelope_reader reader = {message->envelope, &client->context->scratch,
                                        .s.kind = MTS_MESSAGE};
    json_t *submitted = NULL;
    struct mts_apdu apdu;
    struct session *s;
    int error = write_envelope(&reader, &apdu);

    if (error)
        return context_fail(client->context, X4_EINVAL, "%s",
                            *reader.why ? reader.why : x4_strerror(error));
    s = ensure_session(client);
    if (!s)
        return X4_EBUSY;
    error =
        error_of_status(client, s, session_submit(s, &apdu.message.envelope, content, &submitted));
    if (!error)
        client->remote.pause_ms = 0;
    /* This file may have broken the connection, so other partners' files should not wait. */
    if (error == X4_EBUSY && !client->remote.association)
        skip_back_off(client);
    message->mts_id = json_incref(json_object_get(submitted, "mts-id"));
    json_decref(submitted);
    return error;
}

const struct backend remote_backend = {
    .batch = BACKEND_BATCH, observe, list, fetch, remove_entries, submit, disconnect};
