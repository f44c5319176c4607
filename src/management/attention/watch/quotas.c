/* SPDX-License-Identifier: Apache-2.0 */
/* Measures the mailboxes that have a quota, and raises a notice before they are full.
 *
 * A round runs in batches on a reader thread. Once a minute it covers all mailboxes. The rounds in
 * between cover only those that were nearly full, so that the notice ends soon after a clean-up.
 * The pause after a round grows with the number of mailboxes that it has measured. */
#include "management/attention/watch/watch.h"

#include "conf/directory/index/quota.h"
#include "management/attention/rules/rules.h"
#include "management/common/context.h"
#include "management/common/task.h"
#include "store/totals.h"

#include <stdlib.h>

enum { NEARLY_FULL_PERCENT = 90, FULL_PERCENT = 100 };
enum { MAILBOXES_NAMED = 3 };                       /* in the notice */
enum { BATCH_VISITS = 1024, BATCH_MAILBOXES = 64 }; /* mailboxes examined, and measured */
enum { PAUSE_MS = 5 * SECOND_MS, PAUSE_MS_PER_MAILBOX = 1 };

struct quota_watch {
    struct task task;
    json_t *filling;     /* the result of the last round; see quota_watch_mailboxes() */
    int64_t complete_ms; /* start of the last round that covered all mailboxes */

    /* During a batch, the reader thread owns the following members, and may read those above. */
    struct directory *directory;
    const struct conf_object *server;
    const struct conf_object *next; /* NULL when the round is finished */
    json_t *found;
    bool covers_all;
    int64_t now_ms, pause_ms;
};

struct limits {
    const struct conf_object *mailbox;
    int64_t entries, mib; /* 0: no limit */
};

/* ---- on the reader thread -------------------------------------------------------------------- */

static bool bounces_when_full(const struct conf_object *mailbox)
{
    if (!conf_value(mailbox, "deputy"))
        return true;
    JSON_FOR(when, conf_value(mailbox, "deputy-when")) {
        if (strcmp(json_string_value(when), "full") == 0)
            return false;
    }
    return true;
}

/* Returns false if this round need not measure the mailbox. */
static bool find_limits(const struct quota_watch *w, const struct conf_object *mailbox,
                        struct limits *out)
{
    if (!w->covers_all && !json_object_get(w->filling, mailbox->dn))
        return false;
    *out = (struct limits){mailbox, conf_int(mailbox, "quota"),
                           conf_size_quota(w->directory, w->server, mailbox)};
    if (out->entries == 0 && out->mib == 0)
        return false;
    return conf_bool(mailbox, "enabled") && bounces_when_full(mailbox);
}

static int64_t percent_of(int64_t used, int64_t limit)
{
    return limit ? used * FULL_PERCENT / limit : 0;
}

static int64_t full_since_ms(const struct quota_watch *w, const char *dn)
{
    const int64_t known_ms = x4_json_int(json_object_get(w->filling, dn), "full-since-ms");

    return known_ms ? known_ms : w->now_ms;
}

static int record_usage(struct quota_watch *w, const struct limits *limits,
                        const struct store_total *total)
{
    const char *dn = limits->mailbox->dn;
    const int64_t of_entries = percent_of(total->entries, limits->entries);
    const int64_t of_size = percent_of(total->octets, limits->mib * MIB);
    const bool is_by_size = of_size > of_entries;
    const json_int_t percent = is_by_size ? of_size : of_entries;
    const json_int_t limit = is_by_size ? limits->mib : limits->entries;
    const json_int_t since_ms = percent >= FULL_PERCENT ? full_since_ms(w, dn) : 0;
    json_t *usage;

    w->pause_ms += PAUSE_MS_PER_MAILBOX;
    if (percent < NEARLY_FULL_PERCENT)
        return X4_OK;
    usage = json_pack("{s:I, s:I, s:s, s:I}", "percent", percent, "limit", limit, "unit",
                      is_by_size ? "MiB" : "entries", "full-since-ms", since_ms);
    return json_object_set_new(w->found, dn, usage) ? X4_ENOMEM : X4_OK;
}

/* Selects the next mailboxes to measure, and returns their number. */
static size_t select_batch(struct quota_watch *w, struct limits limits[BATCH_MAILBOXES])
{
    size_t count = 0;

    for (size_t visits = 0; w->next && visits < BATCH_VISITS && count < BATCH_MAILBOXES; visits++) {
        if (find_limits(w, w->next, &limits[count]))
            count++;
        w->next = directory_next(w->directory, CONF_MAILBOX, w->next);
    }
    return count;
}

static int read_batch(struct store *reader, void *ctx)
{
    struct quota_watch *w = ctx;
    struct limits limits[BATCH_MAILBOXES];
    struct store_total totals[BATCH_MAILBOXES];
    const size_t count = select_batch(w, limits);
    int error;

    for (size_t i = 0; i < count; i++)
        totals[i].mailbox = slice_str(limits[i].mailbox->dn);
    error = store_get_totals(reader, totals, count);
    for (size_t i = 0; !error && i < count; i++)
        error = record_usage(w, &limits[i], &totals[i]);
    return error;
}

/* ---- rounds ---------------------------------------------------------------------------------- */

/* After an error, the previous result remains valid until the next round. */
static void continue_round(void *ctx, int error)
{
    struct quota_watch *w = ctx;

    if (!error && w->next) {
        task_try_read(w, read_batch, continue_round);
        return;
    }
    if (!error)
        x4_json_replace(&w->filling, json_incref(w->found));
    if (!error && w->covers_all)
        w->complete_ms = w->now_ms;
    directory_unref(&w->directory);
    task_wake_in(w, w->pause_ms);
}

static void begin_round(void *ctx)
{
    struct quota_watch *w = ctx;
    struct mta *mta = control_mta(w->task.c);

    if (!mta_does_upkeep(mta)) {
        x4_json_replace(&w->filling, NULL);
        task_wake_in(w, PAUSE_MS);
        return;
    }
    w->directory = directory_ref(mta_directory(mta));
    w->server = mta_server(mta);
    w->now_ms = mta_wall(mta);
    w->pause_ms = PAUSE_MS;
    w->covers_all = !w->filling || llabs(w->now_ms - w->complete_ms) >= MINUTE_MS;
    w->next = NULL;
    if (w->covers_all || json_object_size(w->filling))
        w->next = directory_next(w->directory, CONF_MAILBOX, NULL);
    x4_json_replace(&w->found, json_object());
    continue_round(w, w->found ? X4_OK : X4_ENOMEM);
}

static void clear(void *ctx)
{
    struct quota_watch *w = ctx;

    directory_unref(&w->directory);
    json_decref(w->found);
    json_decref(w->filling);
}

struct quota_watch *quota_watch_new(struct control *c)
{
    struct quota_watch *w = task_new_with_timer(c, NULL, sizeof(*w), clear, begin_round);

    /* Start ahead of uncollected.c, which uses the result. */
    if (w)
        task_wake_in(w, PAUSE_MS - SECOND_MS);
    return w;
}

json_t *quota_watch_mailboxes(const struct quota_watch *w)
{
    return w ? w->filling : NULL;
}

/* ---- the rule -------------------------------------------------------------------------------- */

struct named_mailbox {
    const char *dn;
    const json_t *usage;
};

/* Inserts a mailbox into a list that is sorted with the fullest first, and drops the last. */
static void rank_mailbox(struct named_mailbox fullest[MAILBOXES_NAMED],
                         struct named_mailbox mailbox)
{
    for (size_t i = 0; i < MAILBOXES_NAMED; i++) {
        const struct named_mailbox displaced = fullest[i];

        if (x4_json_int(mailbox.usage, "percent") > x4_json_int(displaced.usage, "percent")) {
            fullest[i] = mailbox;
            mailbox = displaced;
        }
    }
}

/* All mailboxes share one notice, because a new default quota may affect thousands at once. */
bool mailboxes_fill(const struct subject *s, struct finding *f)
{
    json_t *filling = quota_watch_mailboxes(s->c->quota_watch);
    struct named_mailbox fullest[MAILBOXES_NAMED] = {{NULL}};
    const char *names = "";
    bool is_any_full;

    JSON_FOR_MEMBER(dn, usage, filling)
        rank_mailbox(fullest, (struct named_mailbox){dn, usage});
    for (size_t i = 0; names && i < MAILBOXES_NAMED && fullest[i].dn; i++) {
        const json_t *usage = fullest[i].usage;

        names = TEXT("%s%s%s (%lld %% of %lld %s)", names, i ? ", " : "",
                     conf_dn_leaf(fullest[i].dn), x4_json_int(usage, "percent"),
                     x4_json_int(usage, "limit"), x4_json_text(usage, "unit"));
    }
    if (!names || !fullest[0].dn)
        return false;
    is_any_full = x4_json_int(fullest[0].usage, "percent") >= FULL_PERCENT;
    f->count = json_object_size(filling);
    if (f->count == 1) {
        f->headline = TEXT("Mailbox %s is %s", conf_dn_leaf(fullest[0].dn),
                           is_any_full ? "full" : "nearly full");
        f->causes[0] = TEXT("bounces-mailbox:%s", fullest[0].dn);
    } else {
        f->headline = TEXT("%zu mailboxes are %s", f->count,
                           is_any_full ? "full or nearly full" : "nearly full");
    }
    f->text = TEXT(
        "Quota used: %s%s. Mail for a full mailbox bounces. Delete old mail or raise the quota",
        names, f->count > MAILBOXES_NAMED ? " and others" : "");
    offer(f, "command", "x400ctl mailbox list --sort size");
    return true;
}
