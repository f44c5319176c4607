/* SPDX-License-Identifier: Apache-2.0 */
/* The handlers with which people list and end their sessions, and set their password, second factor
 * and preferences. An administrator may also list and end the sessions of others, and set their
 * passwords. */
#include "conf/directory/directory.h"
#include "prog/x400-admin/accounts/secret.h"
#include "prog/x400-admin/accounts/sessions.h"
#include "prog/x400-admin/accounts/state_file.h"
#include "prog/x400-admin/auth/auth.h"
#include "prog/x400-admin/auth/totp.h"
#include "prog/x400-admin/http/identity.h"
#include "prog/x400-admin/proxy/proxy.h"
#include "prog/x400-admin/upstream/upstream.h"

#include <microhttpd.h>
#include <stdio.h>

static bool may_manage(const struct request *r, const char *account)
{
    return (r->person.rights & API_CONFIGURE) || conf_dn_equal(account, r->person.account);
}

/* A session's key is safe to expose as its ID, because the cookie cannot be derived from it. */
void auth_list_sessions(struct request *r)
{
    json_t *all = sessions_export(r->console->sessions);
    json_t *open = json_array();
    json_t *last = json_object();

    JSON_FOR_MEMBER(key, value, json_object_get(all, "sessions")) {
        json_object_del(value, "stamp");
        json_object_del(value, "confirmed-ms");
        json_object_set_new(value, "id", json_string(key));
        json_object_set_new(value, "own", json_boolean(strcmp(key, r->session) == 0));
        if (may_manage(r, x4_json_text_or(value, "account", "")))
            json_array_append(open, value);
    }
    JSON_FOR_MEMBER(key, value, json_object_get(all, "last-sign-in")) {
        if (may_manage(r, key))
            json_object_set(last, key, value);
    }
    json_decref(all);
    reply_json(r, MHD_HTTP_OK, json_pack("{s:o, s:o}", "sessions", open, "last-sign-in", last));
}

void auth_end_session(struct request *r)
{
    const char *key = r->path + strlen(r->handler->path);
    json_t *session = sessions_get(r->console->sessions, key);
    char why[2 * PERSON_NAME_MAX];

    if (!session) {
        reply_error(r, MHD_HTTP_NOT_FOUND, "not-found", "session not found");
    } else if (may_manage(r, x4_json_text_or(session, "account", "")) ||
               request_may(r, API_CONFIGURE)) {
        snprintf(why, sizeof(why), "ended by %s", r->person.name);
        account_sync_end_session(r->console, key, why);
        state_save(r->console);
        poller_poll_soon(r->console->poller);
        auth_list_sessions(r);
    }
    json_decref(session);
}

/* Hashing takes much memory, so this waits for one of the few slots for it. Returns false after it
 * has replied that we are busy. */
static bool hash_in_turn(struct request *r, const char *password, char hash[PASSWORD_HASH_TEXT])
{
    struct limiter_slot *slot = limiter_acquire(&r->console->hashing, r->person.account);
    const bool good = slot && password_hash(PASSWORD_OF_ACCOUNT, password, hash);

    limiter_release(slot);
    if (!good)
        reply_busy(r, "passwords");
    return good;
}

/* Asks x400d to set attributes of an account, and takes their reference. As with every account
 * change, x400d requires that the user has re-entered the password recently. The front end reviews
 * this request like any other change, so its conditions are passed on. */
static void store_secret(struct request *r, const char *account, json_t *attributes, bool is_new)
{
    static const char *const passed[API_PARAMETERS] = {"dry-run", "if-revision", "comment"};
    struct api_request change = {is_new ? "PUT" : "PATCH", "/v1/objects", account,
                                 .json = attributes};

    for (size_t i = 0; i < API_PARAMETERS; i++)
        change.parameters[i] = (struct api_header){passed[i], request_parameter(r, passed[i])};
    change.headers[0] = is_new ? (struct api_header){"If-None-Match", "*"}
                               : (struct api_header){"If-Match", request_header(r, "If-Match")};
    /* Only an administrator may change an account. The caller has checked that this person may
     * change these attributes, so the request is made with that role. */
    snprintf(r->person.role, sizeof(r->person.role), "administrator");
    if (proxy_open(r, change))
        proxy_answer_change(r);
}

/* A new account and its password are one change, so that a refused password leaves no account. */
static void store_password(struct request *r, const char *account, const char *hash, json_t *create)
{
    json_t *attributes = json_pack("{s:s}", "password-hash", hash);

    json_object_update_missing(attributes, create);
    store_secret(r, account, attributes, create != NULL);
}

void auth_set_password(struct request *r)
{
    json_t *form = request_json(r);
    const char *account = x4_json_text_or(form, "account", ""),
               *password = x4_json_text_or(form, "password", "");
    const char *objection = password_rejection_reason(password);
    json_t *own = accounts_by_name(r->console->accounts, r->person.account, clock_wall_ms());
    json_t *create = json_object_get(form, "create");
    /* Somebody who is meant to sign in by certificate or proxy must not open another way in. */
    const bool allowed = !create && may_manage(r, account) && *account_verifier(own);
    char hash[PASSWORD_HASH_TEXT];
    struct route_match match;

    if (!api_path_fits("{dn}", account, &match))
        reply_error(r, MHD_HTTP_BAD_REQUEST, "invalid", "account must be a distinguished name");
    else if (objection)
        reply_field_error(r, MHD_HTTP_BAD_REQUEST, "password", "%s", objection);
    else if ((allowed || request_may(r, API_CONFIGURE)) && hash_in_turn(r, password, hash))
        store_password(r, account, hash, create);
    json_decref(own);
    json_decref(form);
}

/* May the person add a second factor? Returns false after it has replied with a refusal. Not even a
 * session and the password together can replace an existing one. */
static bool may_enrol(struct request *r)
{
    json_t *own = accounts_by_name(r->console->accounts, r->person.account, clock_wall_ms());

    if (!*account_verifier(own))
        reply_error(r, MHD_HTTP_CONFLICT, "wrong-state",
                    "two-factor authentication requires a password, but this account has none");
    else if (!x4_json_text_is(own, "totp-secret", ""))
        reply_error(r, MHD_HTTP_CONFLICT, "wrong-state",
                    "two-factor authentication is already enabled for this account; an "
                    "administrator can remove it");
    else if (!r->person.confirmed)
        reply_error(r, MHD_HTTP_FORBIDDEN, "password-again",
                    "re-enter your password to enable two-factor authentication");
    json_decref(own);
    return !r->status;
}

/* Nothing is kept until a code shows that the secret has reached an authenticator. */
void auth_offer_totp(struct request *r)
{
    char secret[TOTP_SECRET_TEXT];

    if (!may_enrol(r))
        return;
    totp_new_secret(secret);
    reply_json(r, MHD_HTTP_OK, json_pack("{s:s}", "secret", secret));
}

void auth_set_totp(struct request *r)
{
    json_t *form = may_enrol(r) ? request_json(r) : NULL;
    const char *secret = x4_json_text_or(form, "secret", "");
    const int64_t step = totp_step(secret, x4_json_text_or(form, "code", ""), clock_wall_ms());

    if (step) {
        /* The code is used up so that nobody can sign in with it. If it was used up before, this
         * request only repeats an attempt to store the secret, which is no error. */
        (void)account_sync_spend_code(r->console, r->person.account, secret, step);
        store_secret(r, r->person.account, json_pack("{s:s}", "totp-secret", secret), false);
    } else if (form) {
        reply_error(r, MHD_HTTP_BAD_REQUEST, "invalid",
                    "incorrect code; check the key and the clock on your device");
    }
    json_decref(form);
}

/* The request names no account, so nobody can set the preferences of somebody else. */
void auth_set_preferences(struct request *r)
{
    json_t *changes = request_json(r), *own;
    struct api_result result;

    if (!changes)
        return;
    own = accounts_by_name(r->console->accounts, r->person.account, clock_wall_ms());
    json_object_update_missing(changes, json_object_get(own, "preferences"));
    json_decref(own);
    account_sync_put_notes(r->console, r->person.account,
                           json_pack("{s:o}", "preferences", changes), &result);
    if (result.status == MHD_HTTP_OK) {
        account_sync_fetch(r->console, &result);
        reply_json(r, MHD_HTTP_OK, identity_session_json(r));
    } else if (result.status == MHD_HTTP_BAD_REQUEST) {
        reply_error(r, result.status, "invalid", "%s", result.why);
    } else {
        reply_error(r, MHD_HTTP_SERVICE_UNAVAILABLE, "mta-down",
                    "x400d could not save the preferences: %s", result.why);
    }
}
