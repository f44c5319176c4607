/* SPDX-License-Identifier: Apache-2.0 */
/* One reader follows the warnings and errors in the store, from the first on, and counts them into
 * their groups. When a group's notes change, the reader goes back and counts that group again; the
 * others skip what they have seen. So memory never holds anything that the store does not. */
#include "control/alerts.h"

#include "control/event_row.h"
#include "control/internal.h"
#include "control/roster.h"

#include <stdlib.h>

enum {
    GROUPS_MOST = 2048, /* further ones appear when some have been acknowledged */
    EVENTS_AT_ONCE = 256,
    GROUPS_AT_ONCE = 16,
    EXPIRY_CHECK_MS = 3600 * 1000,
};

struct tally {
    int64_t count;
    int64_t first_seq, first_ms, last_seq, last_ms;
};

struct group {
    const struct event_entry *entry;
    struct event_mark mark;
    int64_t seen; /* events up to this one have been counted */
    struct tally counted;
    struct tally shown; /* stays while the group is counted again, so that no alert flickers */
    bool recounting;
    bool doubted;  /* mark and words may be out of date */
    json_t *words; /* {text, connector, peer, mta-name, taken} of the last event shown */
    char key[];
};

struct alerts {
    struct control *c;
    struct group *groups[GROUPS_MOST]; /* ordered by key */
    size_t count;
    int64_t after;   /* where the reader is */
    int64_t omitted; /* the first event whose group found no room; or 0 */
    int64_t expiry_checked_ms;
    unsigned left; /* of the portion */
    bool waiting;  /* for the disk */
};

/* ---- the table ------------------------------------------------------------------------------- */

/* *at: where it is, or belongs. */
static struct group *find(const struct alerts *a, const char *key, size_t *at)
{
    size_t end = a->count;

    for (*at = 0; *at < end;) {
        const size_t middle = (*at + end) / 2;

        if (strcmp(a->groups[middle]->key, key) < 0)
            *at = middle + 1;
        else
            end = middle;
    }
    return *at < a->count && strcmp(a->groups[*at]->key, key) == 0 ? a->groups[*at] : NULL;
}

static void free_group(struct group *g)
{
    json_decref(g->words);
    free(g);
}

/* Groups without an alert only save reading their marks again. */
static void make_room(struct alerts *a)
{
    size_t kept = 0;

    for (size_t i = 0; i < a->count; i++) {
        if (a->groups[i]->counted.count || a->groups[i]->shown.count)
            a->groups[kept++] = a->groups[i];
        else
            free_group(a->groups[i]);
    }
    a->count = kept;
}

static struct group *group_of(struct alerts *a, const struct store_event *event)
{
    char key[EVENT_GROUP_MAX];
    struct group *g;
    size_t at;

    if (a->count == GROUPS_MOST && !a->omitted)
        make_room(a);
    event_group_of(event, key);
    g = find(a, key, &at);
    if (g || a->count == GROUPS_MOST)
        return g;
    g = calloc(1, sizeof(*g) + strlen(key) + 1);
    if (!g)
        return NULL;
    memcpy(g->key, key, strlen(key) + 1);
    g->entry = event_find(event->number);
    g->mark = event_group_mark(control_store(a->c), key);
    g->doubted = !control_store_answers(a->c);
    for (size_t i = a->count++; i > at; i--)
        a->groups[i] = a->groups[i - 1];
    a->groups[at] = g;
    return g;
}

/* ---- the reader ------------------------------------------------------------------------------ */

static void count_into(struct group *g, const struct store_event *event)
{
    if (event->seq <= g->seen || event_mark_covers(&g->mark, event))
        return;
    if (g->counted.count++ == 0) {
        g->counted.first_seq = event->seq;
        g->counted.first_ms = event->time_ms;
    }
    g->seen = g->counted.last_seq = event->seq;
    g->counted.last_ms = event->time_ms;
}

static bool count_event(void *ctx, const struct store_event *event)
{
    struct alerts *a = ctx;

    if (event_find(event->number)) { /* a later version may have written others */
        struct group *g = group_of(a, event);

        if (g)
            count_into(g, event);
        else if (!a->omitted)
            a->omitted = event->seq;
    }
    a->after = event->seq;
    return --a->left > 0;
}

static void read_words(struct control *c, struct group *g)
{
    json_t *row;

    (void)event_row_read(control_store(c), g->shown.last_seq, mta_wall(c->p.mta), NULL, &row);
    json_decref(g->words);
    g->words = json_pack("{s:O, s:s*, s:s*, s:s*, s:O*}", "text", json_object_get(row, "text"),
                         "connector", event_row_field(row, "connector"), "peer",
                         event_row_field(row, "peer"), "mta-name", event_row_field(row, "mta-name"),
                         "taken", json_object_get(row, "taken"));
    json_decref(row);
}

static void show_counts(struct alerts *a, bool complete)
{
    for (size_t i = 0; i < a->count; i++) {
        struct group *g = a->groups[i];
        const bool newer = g->shown.last_seq != g->counted.last_seq;

        if (g->recounting && !complete)
            continue;
        g->recounting = false;
        g->shown = g->counted;
        if (newer)
            read_words(a->c, g);
    }
}

/* After 0 would mean the newest events. */
static struct store_event_filter next_portion(const struct alerts *a)
{
    return (struct store_event_filter){
        .after = a->after ? a->after : -1, .limit = EVENTS_AT_ONCE, .least = SEVERITY_WARNING};
}

static void read_portion(void *ctx);

static void read_later(struct alerts *a)
{
    const struct store_prefetch batch = {.events = next_portion(a), .done = read_portion, .ctx = a};

    if (!a->waiting)
        a->waiting = store_prefetch(control_store(a->c), &batch);
}

static void read_portion(void *ctx)
{
    struct alerts *a = ctx;
    const struct store_event_filter portion = next_portion(a);

    a->waiting = false;
    a->left = portion.limit;
    if (store_scan_events_of(control_store(a->c), &portion, count_event, a))
        return; /* the next event is the next attempt */
    show_counts(a, a->left > 0);
    if (a->left == 0)
        read_later(a);
}

static void go_back(struct alerts *a, int64_t after)
{
    if (after < a->after)
        a->after = after;
    read_later(a);
}

static void recount(struct alerts *a, struct group *g)
{
    const struct store_event last = {.seq = g->shown.last_seq, .time_ms = g->shown.last_ms};

    if (!g->recounting && event_mark_covers(&g->mark, &last)) {
        g->shown = (struct tally){.count = 0};
    } else {
        g->recounting = true;
        g->seen = g->mark.up_to;
        go_back(a, g->seen);
    }
    g->counted = (struct tally){.count = 0};
    if (a->omitted)
        go_back(a, a->omitted - 1);
    a->omitted = 0;
}

static bool take_seq(void *ctx, const struct store_event *event)
{
    *(int64_t *)ctx = event->seq;
    return false;
}

static void forget_expired(struct alerts *a)
{
    const int64_t now = mta_wall(a->c->p.mta);
    int64_t oldest = 0;

    if (llabs(now - a->expiry_checked_ms) < EXPIRY_CHECK_MS)
        return;
    a->expiry_checked_ms = now;
    (void)store_scan_events(control_store(a->c), 0, 0, take_seq, &oldest);
    for (size_t i = 0; i < a->count; i++) {
        if (a->groups[i]->counted.count && a->groups[i]->counted.first_seq < oldest)
            recount(a, a->groups[i]);
    }
}

/* ---- for others ------------------------------------------------------------------------------ */

void control_alerts_follow(struct control *c)
{
    if (!c->admin)
        return; /* nobody could ask */
    if (!c->alerts)
        c->alerts = calloc(1, sizeof(*c->alerts));
    if (!c->alerts || c->alerts->waiting)
        return;
    c->alerts->c = c;
    read_portion(c->alerts);
}

void control_alert_changed(struct control *c, const char *group)
{
    size_t at;
    struct group *g = c->alerts ? find(c->alerts, group, &at) : NULL;
    struct event_mark before;

    if (!g)
        return;
    before = g->mark;
    g->mark = event_group_mark(control_store(c), group);
    g->doubted = !control_store_answers(c);
    if (g->doubted) {
        g->mark = before;
        return;
    }
    if (g->mark.up_to != before.up_to || g->mark.quiet_until_ms != before.quiet_until_ms)
        recount(c->alerts, g);
    read_words(c, g);
}

void control_alerts_doubt(struct control *c)
{
    for (size_t i = 0; c->alerts && i < c->alerts->count; i++)
        c->alerts->groups[i]->doubted = true;
}

void control_alerts_review(struct control *c)
{
    int left = c->alerts && c->admin ? GROUPS_AT_ONCE : 0;

    for (size_t i = 0; left > 0 && i < c->alerts->count; i++) {
        struct group *g = c->alerts->groups[i];

        if (!g->doubted)
            continue;
        control_alert_changed(c, g->key);
        left--;
    }
}

static const char *text_in(const json_t *object, const char *name)
{
    return json_string_value(json_object_get(object, name));
}

static struct control_alert alert_of(const struct group *g)
{
    const json_t *taken = json_object_get(g->words, "taken");

    return (struct control_alert){
        .entry = g->entry,
        .connector = text_in(g->words, "connector"),
        .count = g->shown.count,
        .first_ms = g->shown.first_ms,
        .last_ms = g->shown.last_ms,
        .last_seq = g->shown.last_seq,
        .text = g->words ? text_in(g->words, "text") : g->entry->name,
        .peer = text_in(g->words, "peer"),
        .mta_name = text_in(g->words, "mta-name"),
        .owner = text_in(taken, "user"),
        .comment = text_in(taken, "comment"),
    };
}

void control_each_alert(struct control *c,
                        void (*each)(void *ctx, const struct control_alert *alert), void *ctx)
{
    if (!c->alerts)
        return;
    forget_expired(c->alerts);
    for (size_t i = 0; i < c->alerts->count; i++) {
        const struct control_alert alert = alert_of(c->alerts->groups[i]);

        if (alert.count)
            each(ctx, &alert);
    }
}

static void add_up(void *ctx, const struct control_alert *alert)
{
    ((json_int_t *)ctx)[alert->entry->severity] += alert->count;
}

json_t *control_unacknowledged(struct control *c)
{
    json_int_t counts[SEVERITY_ERROR + 1] = {0};

    control_each_alert(c, add_up, counts);
    return json_pack("{s:I, s:I}", "errors", counts[SEVERITY_ERROR], "warnings",
                     counts[SEVERITY_WARNING]);
}

const char *control_alert_refusal(const struct control_alert *alert)
{
    switch (alert->entry->number) {
    case EVENT_BAD_CREDENTIALS: return "remote-mta-password";
    case EVENT_UNKNOWN_MTA: return "remote-mta-name";
    case EVENT_WRONG_DIALOGUE_MODE: return "two-way-alternate";
    case EVENT_NO_CONNECTOR: return "remote-hosts";
    case EVENT_TLS_CALLER_REFUSED: return "tls";
    case EVENT_STRONG_REFUSED: return "authentication";
    case EVENT_WRONG_TSELECTOR:
    case EVENT_WRONG_SELECTOR:
    case EVENT_SOURCE_BLOCKED: return "";
    default: return NULL;
    }
}

int64_t control_count_alerts(const struct control *c, enum event_number number)
{
    int64_t count = 0;

    for (size_t i = 0; c->alerts && i < c->alerts->count; i++) {
        if (c->alerts->groups[i]->entry->number == (int)number)
            count += c->alerts->groups[i]->shown.count;
    }
    return count;
}

void control_alerts_free(struct control *c)
{
    for (size_t i = 0; c->alerts && i < c->alerts->count; i++)
        free_group(c->alerts->groups[i]);
    free(c->alerts);
    c->alerts = NULL;
}
