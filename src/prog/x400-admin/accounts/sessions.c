/* SPDX-License-Identifier: Apache-2.0 */
/* The table of the web console's sessions in memory. It begins and ends them, and decides whether
 * one has timed out or its account has changed. It also remembers each account's last sign-in, and
 * which one-time codes are used up, so that none is accepted twice. */
#include "prog/x400-admin/accounts/sessions.h"

#include "prog/x400-admin/accounts/secret.h"
#include "prog/x400-admin/common/common.h"

#include <stdlib.h>

enum { SPENT_STEPS_KEPT = 2880 }; /* a day of 30 s steps, in case the clock is set back */

struct sessions {
    pthread_mutex_t lock;
    int64_t idle_ms, longest_ms;
    json_t *open, *last, *spent;
};

struct sessions *sessions_new(int64_t idle_ms, int64_t longest_ms)
{
    struct sessions *s = malloc(sizeof(*s));

    if (s)
        *s = (struct sessions){PTHREAD_MUTEX_INITIALIZER,
                               idle_ms,
                               longest_ms,
                               json_object(),
                               json_object(),
                               json_object()};
    return s;
}

void sessions_free(struct sessions **sessions)
{
    if (!*sessions)
        return;
    json_decref((*sessions)->open);
    json_decref((*sessions)->last);
    json_decref((*sessions)->spent);
    free(*sessions);
    *sessions = NULL;
}

static void make_room(struct sessions *s, const char *dn)
{
    const char *stalest = NULL;
    int64_t least = INT64_MAX;
    size_t count = 0;

    JSON_FOR_MEMBER(key, session, s->open) {
        if (!x4_json_text_is(session, "account", dn))
            continue;
        count++;
        if (x4_json_int(session, "used-ms") < least) {
            least = x4_json_int(session, "used-ms");
            stalest = key;
        }
    }
    if (count >= SESSIONS_PER_ACCOUNT)
        json_object_del(s->open, stalest);
}

bool sessions_begin(struct sessions *s, const char *key, const struct sign_in *in)
{
    const char *dn = x4_json_text_or(in->account, "account", "");
    const json_int_t now = in->now_ms;
    char stamp[DIGEST_TEXT];
    json_t *session;
    bool begun;

    account_stamp(in->account, stamp);
    session = json_pack("{s:s, s:s, s:s, s:s, s:I, s:I, s:b, s:s}", "account", dn, "name",
                        x4_json_text_or(in->account, "name", ""), "from", in->from, "method",
                        in->method, "since-ms", now, "used-ms", now, "wall",
                        account_has_wall_screen(in->account, in->from), "stamp", stamp);
    pthread_mutex_lock(&s->lock);
    make_room(s, dn);
    begun = json_object_size(s->open) < SESSIONS_MAX && json_object_set(s->open, key, session) == 0;
    if (begun)
        json_object_set_new(s->last, dn, json_pack("{s:I, s:s}", "time-ms", now, "from", in->from));
    json_decref(session);
    pthread_mutex_unlock(&s->lock);
    return begun;
}

json_t *sessions_get(struct sessions *s, const char *key)
{
    return copy_under_lock(&s->lock, &s->open, key);
}

void sessions_note(struct sessions *s, const char *key, const char *member, int64_t now_ms)
{
    pthread_mutex_lock(&s->lock);
    json_object_set_new(json_object_get(s->open, key), member, json_integer(now_ms));
    pthread_mutex_unlock(&s->lock);
}

bool sessions_end(struct sessions *s, const char *key)
{
    bool ended;

    pthread_mutex_lock(&s->lock);
    ended = json_object_del(s->open, key) == 0;
    pthread_mutex_unlock(&s->lock);
    return ended;
}

const char *sessions_end_reason(const struct sessions *s, const json_t *session,
                                const json_t *account, int64_t now_ms)
{
    char stamp[DIGEST_TEXT];

    if (!account)
        return "the account was removed or disabled, or has expired";
    account_stamp(account, stamp);
    if (!x4_json_text_is(session, "stamp", stamp))
        return "the account's password, 2FA key, certificates or permissions changed";
    if (x4_json_flag(session, "wall"))
        return account_has_wall_screen(account, x4_json_text_or(session, "from", ""))
                   ? NULL
                   : "the client address is no longer listed in wall-screens";
    /* A session from a clock that was ahead must end too. */
    if (llabs(now_ms - x4_json_int(session, "since-ms")) >= s->longest_ms)
        return "maximum session lifetime reached";
    return llabs(now_ms - x4_json_int(session, "used-ms")) >= s->idle_ms ? "idle timeout" : NULL;
}

void sessions_forget_removed(struct sessions *s, const json_t *accounts)
{
    json_t *kept = json_object();

    if (!kept)
        return;
    pthread_mutex_lock(&s->lock);
    JSON_FOR(account, accounts) {
        const char *dn = x4_json_text_or(account, "account", "");
        json_t *last = json_object_get(s->last, dn);

        if (last)
            json_object_set(kept, dn, last);
    }
    x4_json_replace(&s->last, kept);
    pthread_mutex_unlock(&s->lock);
}

bool sessions_spend_code(struct sessions *s, const char *secret, int64_t step)
{
    char digest[DIGEST_TEXT];
    const char *key;
    json_t *spent;
    void *next;
    bool fresh;

    secret_digest(slice_str(secret), digest);
    pthread_mutex_lock(&s->lock);
    json_object_foreach_safe(s->spent, next, key, spent)
    {
        if (json_integer_value(spent) < step - SPENT_STEPS_KEPT)
            json_object_del(s->spent, key);
    }
    fresh = step > x4_json_int(s->spent, digest) &&
            json_object_set_new(s->spent, digest, json_integer(step)) == 0;
    pthread_mutex_unlock(&s->lock);
    return fresh;
}

json_t *sessions_export(struct sessions *s)
{
    json_t *all;

    pthread_mutex_lock(&s->lock);
    all = json_pack("{s:o, s:o, s:o}", "sessions", json_deep_copy(s->open), "last-sign-in",
                    json_deep_copy(s->last), "spent-codes", json_deep_copy(s->spent));
    pthread_mutex_unlock(&s->lock);
    return all;
}

void sessions_import(struct sessions *s, const json_t *all)
{
    pthread_mutex_lock(&s->lock);
    json_object_update(s->open, json_object_get(all, "sessions"));
    json_object_update(s->last, json_object_get(all, "last-sign-in"));
    json_object_update(s->spent, json_object_get(all, "spent-codes"));
    pthread_mutex_unlock(&s->lock);
}
