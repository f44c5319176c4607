/* SPDX-License-Identifier: Apache-2.0 */
/* Verifies the tokens of applications, throttles guessing, and selects a mailbox (bearer.h). */
#include "prog/x400-admin/http/bearer.h"

#include "base/limits.h"
#include "base/units.h"
#include "os/password/guesses.h"
#include "os/password/token.h"
#include "prog/x400-admin/accounts/secret.h"
#include "prog/x400-admin/common/audit.h"
#include "prog/x400-admin/common/http_syntax.h"
#include "prog/x400-admin/upstream/call.h"

#include <inttypes.h>
#include <microhttpd.h>

struct attempt {
    const char *token;
    char name[32]; /* "token ID" */
    char source[IO_ADDR_TEXT];
};

const char *bearer_token(const struct request *r)
{
    static const char scheme[] = "Bearer ";
    const char *value = request_header(r, "Authorization");

    if (!value || strncasecmp(value, scheme, strlen(scheme)) != 0)
        return NULL;
    value += strlen(scheme);
    value += strspn(value, " ");
    return slice_has_prefix(slice_str(value), TOKEN_PREFIX) ? value : NULL;
}

static void reply_throttled(struct request *r, int64_t delay_ms)
{
    char seconds[24];

    snprintf(seconds, sizeof(seconds), "%" PRId64, delay_ms / SECOND_MS + 1);
    reply_error(r, MHD_HTTP_TOO_MANY_REQUESTS, "throttled",
                "too many wrong tokens from this address; try again in %s s", seconds);
    reply_header(r, "Retry-After", seconds);
}

/* Only wrong tokens are throttled, which limits the events that an address can cause. Refusing a
 * correct one would add nothing to a secret of 256 bits, and would let one client lock out the
 * others on its host. */
static void refuse(struct request *r, const struct attempt *attempt, const char *why)
{
    const struct guess guess = {GUESS_AT_TOKEN, slice_str(attempt->source), SLICE_LIT(""),
                                slice_str(attempt->token), clock_ms()};
    struct guess_verdict verdict;

    if (guesses_count(r->console->token_guesses, &guess, &verdict)) {
        reply_throttled(r, verdict.check_at - guess.now);
        return;
    }
    if (verdict.is_new)
        AUDIT(r->console, EVENT_TOKEN_REFUSED, EV_STR("user", attempt->name),
              EV_STR("from", r->from), EV_STR("detail", why));
    reply_error(r, MHD_HTTP_UNAUTHORIZED, "token", "%s", why);
    reply_header(r, "WWW-Authenticate", "Bearer error=\"invalid_token\"");
}

/* Returns the Token, or NULL after an error reply. */
static json_t *verify(struct request *r, const struct attempt *attempt)
{
    struct api_result result;
    json_t *token;

    if (!token_id(attempt->token)) {
        refuse(r, attempt, "the token is malformed; check that it was copied completely");
        return NULL;
    }
    token = call_check_token(r->console, attempt->token, r->from, &result);
    if (result.status == MHD_HTTP_NOT_FOUND)
        refuse(r, attempt, result.why);
    else if (result.status == MHD_HTTP_FORBIDDEN)
        reply_error(r, MHD_HTTP_SERVICE_UNAVAILABLE, "mta-down",
                    "x400d does not allow x400-admin to verify tokens; an administrator must set "
                    "admin-user in the node configuration file, and restart x400d");
    else if (!token)
        reply_error(r, MHD_HTTP_SERVICE_UNAVAILABLE, "mta-down",
                    "x400d cannot verify the token at the moment; try again");
    return token;
}

static void act_as_token(struct request *r)
{
    const char *id = x4_json_text_or(r->verified.token, "id", "");

    r->token = json_incref(r->verified.token);
    r->session[0] = '\0';
    r->person = (struct person){.role = "application", .rights = API_TOKEN};
    snprintf(r->person.account, sizeof(r->person.account), "token %s", id);
    /* With the ID in the name, tracking tells this token from a later one of the same name. */
    snprintf(r->person.name, sizeof(r->person.name), API_TOKEN_USER_PREFIX "%s (%s)",
             x4_json_text_or(r->token, "name", ""), id);
}

bool bearer_presume(struct request *r)
{
    const int64_t length = request_length(r);
    char digest[DIGEST_TEXT];

    if (strcmp(r->method, "POST") != 0 || strcmp(r->target, "/api/v1/mail/send") != 0)
        return false;
    if (length < 0 || length > SMALL_BODY_MAX)
        return false;
    if (!x4_json_text(r->verified.token, "stamp") || clock_ms() - r->verified.time_ms > RECHECK_MS)
        return false;
    secret_digest(slice_str(bearer_token(r)), digest);
    if (strcmp(digest, r->verified.digest) != 0)
        return false;
    act_as_token(r);
    r->is_token_presumed = true;
    return true;
}

bool bearer_authenticate(struct request *r)
{
    struct attempt attempt = {.token = bearer_token(r), .name = "an unknown token"};
    struct limiter_slot *slot;

    r->person = (struct person){.rights = 0};
    r->session[0] = '\0';
    r->is_token_presumed = false;
    x4_json_replace(&r->token, NULL);
    x4_json_replace(&r->verified.token, NULL);
    if (token_id(attempt.token))
        snprintf(attempt.name, sizeof(attempt.name), "token %" PRId64, token_id(attempt.token));
    syntax_source(r->from, attempt.source);
    slot = limiter_acquire(&r->console->token_checks, attempt.source);
    if (!slot)
        reply_busy(r, "requests");
    else
        r->verified.token = verify(r, &attempt);
    limiter_release(slot);
    if (!r->verified.token)
        return false;
    r->verified.time_ms = clock_ms();
    secret_digest(slice_str(attempt.token), r->verified.digest);
    act_as_token(r);
    return true;
}

static bool has_name(const json_t *mailbox, const char *name)
{
    const char *member = *name == '/' ? "mailbox" : "name";

    return strcasecmp(x4_json_text_or(mailbox, member, ""), name) == 0;
}

/* The reply is the same whether or not another mailbox has the requested name. */
static void refuse_mailbox(struct request *r, const char *field, bool is_ambiguous)
{
    struct buf names;

    buf_init(&names, LIMIT_EVENT_TEXT);
    JSON_FOR_AT(i, mailbox, json_object_get(r->token, "mailboxes"))
        buf_printf(&names, "%s%s", i ? ", " : "", x4_json_text_or(mailbox, "name", ""));
    if (!is_ambiguous)
        request_log_denial(r);
    reply_field_error(r, is_ambiguous ? MHD_HTTP_BAD_REQUEST : MHD_HTTP_FORBIDDEN, field,
                      "specify the name or DN of one of the token's mailboxes: %.*s",
                      SLICE_ARG(buf_view(&names)));
    buf_free(&names);
}

const json_t *bearer_select_mailbox(struct request *r, const char *field, const char *name)
{
    const json_t *selected = NULL;
    size_t matches = 0;

    JSON_FOR(mailbox, json_object_get(r->token, "mailboxes")) {
        if (name && !has_name(mailbox, name))
            continue;
        selected = mailbox;
        matches++;
    }
    if (matches != 1) {
        refuse_mailbox(r, field, matches > 1);
        return NULL;
    }
    if (!x4_json_flag(selected, "enabled")) {
        reply_field_error(r, MHD_HTTP_FORBIDDEN, field,
                          "the mailbox is disabled; ask an administrator to enable it");
        return NULL;
    }
    snprintf(r->person.mailbox, sizeof(r->person.mailbox), "%s",
             x4_json_text_or(selected, "mailbox", ""));
    return selected;
}
