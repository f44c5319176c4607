/* SPDX-License-Identifier: Apache-2.0 */
/* The rules about the expiry of mail API tokens. watch/token_watch.c finds the tokens in use. */
#include "base/duration.h"
#include "base/lifetime.h"
#include "management/attention/rules/rules.h"
#include "management/attention/watch/watch.h"
#include "management/common/context.h"

static struct lifetime lifetime_of(const json_t *token)
{
    const int64_t expires_ms = x4_json_int(token, "expires-ms");

    return (struct lifetime){x4_json_int(token, "created-ms"), expires_ms ? expires_ms : INT64_MAX};
}

static const char *fault_of(const struct subject *s, const json_t *token)
{
    return TEXT("token %s", x4_json_text_or(token, "id", ""));
}

static void describe(const struct subject *s, struct finding *f, const char *state,
                     const char *effect)
{
    const char *name = x4_json_text_or(s->token, "name", "");

    f->part = TEXT("%s", x4_json_text_or(s->token, "id", ""));
    f->fault = fault_of(s, s->token);
    f->headline = TEXT("The mail API token %s %s", name, state);
    if (effect)
        f->text =
            TEXT("%s. Give the application a new token (x400ctl token create), and then revoke %s",
                 effect, name);
    offer(f, "command", "x400ctl token list");
}

bool token_has_expired(const struct subject *s, struct finding *f)
{
    if (lifetime_of(s->token).ends_ms > mta_wall(s->c->p.mta))
        return false;
    describe(s, f, "has expired", "Its application can no longer send or receive mail");
    return true;
}

bool token_is_due(const struct subject *s, struct finding *f)
{
    const struct lifetime life = lifetime_of(s->token);
    const int64_t now_ms = mta_wall(s->c->p.mta);
    char left[DURATION_TEXT];

    if (life.ends_ms <= now_ms || !lifetime_needs_warning(life, CREDENTIAL_WARNING_MS, now_ms))
        return false;
    describe(s, f, "expires soon",
             TEXT("It is in use, and expires in %s", duration_text(life.ends_ms - now_ms, left)));
    return true;
}

const char *token_fault_of_mailbox(const struct subject *s, const char *dn)
{
    const char *fault = NULL;

    JSON_FOR(token, tokens_in_use(s->c)) {
        JSON_FOR(mailbox, json_object_get(token, "mailboxes")) {
            if (!x4_json_text_is(mailbox, "mailbox", dn))
                continue;
            if (lifetime_of(token).ends_ms <= mta_wall(s->c->p.mta))
                return fault_of(s, token);
            fault = MAIL_API_FAULT;
        }
    }
    return fault;
}
