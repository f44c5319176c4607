/* SPDX-License-Identifier: Apache-2.0 */
/* Collects what becomes of one object's recipients in one transaction. */
#include "mta/convert/content.h"
#include "mta/convert/rules.h"
#include "mta/decide/redirect.h"
#include "mta/dedup/resend.h"
#include "mta/retain/track.h"
#include "mta/routing/resubmission_loops.h"
#include "mta/spool/send_clearance.h"
#include "mta/work/derive.h"

#include "base/error.h"
#include "base/limits.h"

#include <assert.h>
#include <stdlib.h>

enum { OUTCOMES_MIN = 8, GROUPS_MIN = 8, GROUP_MIN = 4 };

struct mta_work *mta_work_new(struct mta *mta, int64_t object_id)
{
    struct mta_work *w = calloc(1, sizeof(*w));

    if (!w)
        return NULL;
    w->mta = mta;
    w->object_id = object_id;
    w->source = "";
    w->from_other_md = true;
    w->root = w;
    w->counters = &mta->counters;
    list_init(&w->items);
    list_init(&w->tasks);
    w->arena = &w->memory;
    arena_init(w->arena, MTA_ARENA);
    w->txn = store_begin(mta->store);
    if (!w->txn)
        mta_work_free(&w);
    return w;
}

struct mta_lookups *mta_work_lookups(const struct mta_work *w)
{
    assert(w->root->decision);
    return &w->root->decision->lookups;
}

void mta_item_free(struct mta_item *item)
{
    mta_content_free(&item->content);
    mta_item_forget_rows(item);
    free(item);
}

void mta_free_items(struct list *items)
{
    while (!list_empty(items)) {
        struct mta_item *item = LIST_ITEM(items->next, struct mta_item, in_place);

        list_remove(&item->in_place);
        mta_item_free(item);
    }
}

void mta_work_free(struct mta_work **work)
{
    struct mta_work *w = *work;

    if (!w)
        return;
    if (w->txn)
        store_abandon(&w->txn);
    mta_work_drop_tasks(w);
    mta_free_items(&w->items);
    free(w->mts_id);
    mta_envelope_release(&w->shared);
    mta_rows_release(&w->rows);
    mta_item_decision_free(&w->item_decision);
    arena_free(&w->memory);
    free(w);
    *work = NULL;
}

int mta_work_set_mts_id(struct mta_work *w)
{
    struct buf text;
    int error;

    buf_init(&text, LIMIT_ORADDR_TEXT);
    mts_identifier_print(mts_apdu_identifier(&w->apdu), &text);
    free(w->mts_id);
    w->mts_id = buf_cstr(&text) ? strdup(buf_cstr(&text)) : NULL;
    error = text.error ? text.error : w->mts_id ? X4_OK : X4_ENOMEM;
    buf_free(&text);
    return error;
}

int mta_work_decode(struct mta_work *w, struct ber_error *err)
{
    const size_t max = w->arena->max;
    int error;

    /* leaves room for the decisions: what can be decoded can be processed */
    w->arena->max = w->arena->used + LIMIT_ENVELOPE_ARENA;
    w->abridged = NULL;
    error = mts_apdu_decode(w->stored, w->arena, &w->apdu, err);
    w->arena->max = max;
    if (error == X4_ENOMEM)
        error = arena_error(w->arena);
    if (error)
        return error;
    w->kind = (enum store_kind)mts_apdu_kind(&w->apdu);
    return mta_work_set_mts_id(w);
}

bool mta_work_salvage(struct mta_work *w)
{
    const size_t max = w->arena->max;
    unsigned found;

    w->arena->max = w->arena->used + LIMIT_ENVELOPE_ARENA;
    found = mts_salvage(w->stored, w->arena, &w->apdu);
    w->arena->max = max;
    return (found & MTS_SALVAGED_ENOUGH) == MTS_SALVAGED_ENOUGH && mta_work_set_mts_id(w) == X4_OK;
}

void mta_work_put_object(struct mta_work *w, struct slice inline_content)
{
    const struct store_object object = {
        .id = w->object_id,
        .kind = w->kind,
        .priority = mta_work_priority(w),
        .arrival_ms = w->arrival_ms,
        .mts_id = slice_str(w->mts_id ? w->mts_id : ""),
        .source = slice_str(w->source),
        .envelope = w->stored,
        .content_len = w->content_len,
        .content = inline_content,
    };

    store_put_object(w->txn, &object);
}

uint64_t mta_work_length(const struct mta_work *w)
{
    const struct ber_optint *stated = &mta_work_envelope(w)->content_length;

    if (w->kind != STORE_PROBE)
        return w->content_len;
    return stated->present ? (uint64_t)stated->value : 0;
}

int mta_work_priority(const struct mta_work *w)
{
    const struct mts_envelope *env = mts_apdu_envelope(&w->apdu);

    return env ? (int)env->priority : MTS_URGENT;
}

const char *mta_kind_name(enum store_kind kind)
{
    static const char *const names[] = {[STORE_MESSAGE] = "message",
                                        [STORE_REPORT] = "report",
                                        [STORE_PROBE] = "probe",
                                        [STORE_QUARANTINE] = "quarantine"};

    return names[kind];
}

const char *mta_priority_name(int priority)
{
    return priority == MTS_URGENT ? "urgent" : priority == MTS_NON_URGENT ? "non-urgent" : "normal";
}

/* ---- what becomes of recipients -------------------------------------------------------------- */

void mta_report_add_outcome(struct mta_work *w, const struct mts_outcome *outcome)
{
    if (w->outcome_count == w->outcome_room) {
        size_t room = w->outcome_room ? w->outcome_room * 2 : OUTCOMES_MIN;
        struct mts_outcome *more = arena_array(w->arena, room, sizeof(*more));

        if (!more) {
            w->error = X4_ENOMEM;
            return;
        }
        if (w->outcome_count)
            memcpy(more, w->outcomes, w->outcome_count * sizeof(*more));
        w->outcomes = more;
        w->outcome_room = room;
    }
    w->outcomes[w->outcome_count++] = *outcome;
}

void mta_fail_recipient(struct mta_work *w, uint32_t recipient, int64_t reason, int64_t diagnostic,
                        const char *text)
{
    struct mts_outcome outcome = {
        .recipient = recipient,
        .reason = reason,
        .diagnostic = diagnostic,
        .supplementary = text,
    };

    if (!mta_redirect_failed(w, &outcome) &&
        mta_dedup_may_give_up(w, recipient, diagnostic == MTS_LOOP_DETECTED))
        mta_fail_finally(w, &outcome);
}

void mta_fail_finally(struct mta_work *w, const struct mts_outcome *failure)
{
    const uint32_t recipient = (uint32_t)failure->recipient;

    if (!mta_resubmission_withholds_report(w, recipient))
        mta_report_add_outcome(w, failure);
    mta_redirect_note_end(w, recipient);
    w->root->counters->non_delivered++;
    mta_track_failed(w, failure);
    MTA_WORK_EVENT(w, EVENT_DELIVERY_FAILED, EV_STR("mts-id", w->mts_id),
                   EV_INT("recipient", mta_work_recipient_number(w, recipient)),
                   EV_STR("originator", mta_work_originator(w)),
                   EV_STR("to", mta_work_recipient(w, recipient)),
                   EV_STR("reason", mts_reason_text(failure->reason)),
                   EV_STR("diagnostic", mts_diagnostic_text(failure->diagnostic)),
                   EV_STR("detail", failure->supplementary));
}

/* Where the queue's group is, or would be. */
static struct mta_group **place_of(const struct mta_work *w, const struct mta_queue *queue)
{
    const size_t mask = 2 * w->group_room - 1;
    size_t at = mta_hash(slice_make(&queue, sizeof(queue))) & mask;

    while (w->group_by_queue[at] && w->group_by_queue[at]->queue != queue)
        at = (at + 1) & mask;
    return &w->group_by_queue[at];
}

static bool make_room_for_group(struct mta_work *w)
{
    size_t room = w->group_room ? w->group_room * 2 : GROUPS_MIN;
    struct mta_group *more, **places;

    if (w->group_count < w->group_room)
        return true;
    more = arena_array(w->arena, room, sizeof(*more));
    places = arena_array(w->arena, 2 * room, sizeof(*places));
    if (!more || !places)
        return false;
    w->group_by_queue = places;
    w->group_room = room;
    for (size_t i = 0; i < w->group_count; i++) {
        more[i] = w->groups[i];
        *place_of(w, more[i].queue) = &more[i];
    }
    w->groups = more;
    return true;
}

/* NULL: out of memory. Valid until the next group is made. */
static struct mta_group *group_of(struct mta_work *w, struct mta_queue *queue)
{
    struct mta_group *g = w->group_count ? *place_of(w, queue) : NULL;

    if (g || !make_room_for_group(w))
        return g;
    g = &w->groups[w->group_count++];
    g->queue = queue;
    return *place_of(w, queue) = g;
}

static bool make_room(struct mta_work *w, struct mta_group *g)
{
    uint32_t room = g->room ? g->room * 2 : GROUP_MIN;
    uint32_t *more;

    if (g->count < g->room)
        return true;
    more = arena_array(w->arena, room, sizeof(*more));
    if (!more)
        return false;
    if (g->count)
        memcpy(more, g->recipients, g->count * sizeof(*more));
    g->recipients = more;
    g->room = room;
    return true;
}

void mta_enqueue_recipient(struct mta_work *w, const struct mta_route *route, uint32_t recipient)
{
    struct mta_group *g = group_of(w, route->queue);

    if (!g || !make_room(w, g)) {
        w->error = X4_ENOMEM;
        return;
    }
    g->recipients[g->count++] = recipient;
    if (w->resent_for)
        mta_resend_log(w, recipient);
    if (route->trace == MTA_TRACE_HIDDEN) {
        mta_loop_claim_passage(w, recipient, route->queue);
        g->claimed = true;
    }
}

void mta_enqueue_staying(struct mta_work *w, uint32_t recipient)
{
    mta_enqueue_recipient(w, &(struct mta_route){.queue = w->replaced->queue}, recipient);
}

const struct mts_envelope *mta_work_envelope(const struct mta_work *w)
{
    const struct mts_envelope *env = mts_apdu_envelope(&w->apdu);

    assert(env);
    return env;
}

const struct mts_envelope *mta_work_abridged(struct mta_work *w)
{
    enum { FEW = 8 };
    const struct mts_envelope *env = mta_work_envelope(w);
    struct ber_list extensions;

    if (env->extensions.count <= FEW)
        return env;
    if (w->abridged)
        extensions = w->abridged->extensions;
    else if (mts_extensions_abridge(&env->extensions, w->arena, &extensions))
        w->abridged = arena_alloc(w->arena, sizeof(*w->abridged));
    if (!w->abridged) /* without memory it is only slower */
        return env;
    *w->abridged = *env;
    w->abridged->extensions = extensions;
    return w->abridged;
}

int64_t mta_work_recipient_number(const struct mta_work *w, uint32_t recipient)
{
    const struct mts_envelope *env = mta_work_envelope(w);

    return BER_ITEM(env->recipients, struct mts_recipient, recipient)->number;
}

bool mta_work_is_responsible(const struct mta_work *w, uint32_t recipient)
{
    const struct mts_envelope *env = mta_work_envelope(w);

    return mts_responsible(BER_ITEM(env->recipients, struct mts_recipient, recipient)) &&
           (!w->resent_for || w->resent_for[recipient]);
}

/* ---- queue items ----------------------------------------------------------------------------- */

static int64_t expiry(const struct mta_work *w)
{
    const struct mta_settings *s = w->mta->settings;
    const struct mts_envelope *env = mts_apdu_envelope(&w->apdu);
    int64_t from = w->arrival_ms;
    int64_t deferred;

    if (!env)
        return from + s->ages.by_priority_ms[MTS_NORMAL];
    deferred = w->next_history.released_ms.present ? w->next_history.released_ms.value
                                                   : mts_deferred_until(env, w->arrival_ms);
    if (deferred != MTS_NO_TIME && deferred > from)
        from = deferred; /* R2.9c: the age counts from release */
    return mts_expires(env, from, &s->ages);
}

static bool stays_in(const struct mta_work *w, const struct mta_queue *queue)
{
    return w->replaced && w->replaced->queue == queue;
}

struct mta_item *mta_enqueue_item(struct mta_work *w, struct mta_queue *queue,
                                  struct slice recipients)
{
    struct mta_item *item = slice_present(recipients) ? calloc(1, sizeof(*item)) : NULL;

    if (!item) {
        w->error = X4_ENOMEM;
        return NULL;
    }
    list_init(&item->in_place);
    list_init(&item->by_id);
    list_init(&item->by_age);
    item->queue = queue;
    item->id = store_new_id(w->mta->store);
    item->object_id = w->object_id;
    item->arrival_ms = w->arrival_ms;
    item->content_len = w->content_len;
    item->kind = (uint8_t)w->kind;
    item->ranked = w->replaced && w->replaced->ranked;
    item->rank =
        item->ranked ? w->replaced->rank : (uint8_t)mta_rank_of(w->kind, mta_work_priority(w));
    if (stays_in(w, queue)) {
        item->attempts =
            w->replaced->attempts + (int)(queue->open_failures - w->replaced->open_base);
        item->refusals = w->replaced->refusals;
        item->breaks = w->replaced->breaks;
        item->early_retries = w->replaced->early_retries;
        item->in_doubt = w->replaced->in_doubt;
        item->refused_in_doubt = w->replaced->refused_in_doubt;
        item->form = w->replaced->form;
        item->denials = w->replaced->denials;
        memcpy(item->strikes, w->replaced->strikes, sizeof(item->strikes));
        item->hung_up = w->replaced->hung_up;
    }
    item->expires_ms = w->kind == STORE_QUARANTINE ? INT64_MAX : expiry(w);
    list_push_back(&w->items, &item->in_place);
    mta_enqueue_put_item(w, item, recipients, "");
    return item;
}

void mta_enqueue_put_item(struct mta_work *w, const struct mta_item *item, struct slice recipients,
                          const char *reason)
{
    const struct store_item row = {
        .id = item->id,
        .object_id = item->object_id,
        .state = item->queue == w->mta->quarantine ? STORE_HELD
                 : item->next_ms                   ? STORE_DEFERRED
                                                   : STORE_READY,
        .attempts = item->attempts,
        .next_ms = item->next_ms,
        .expires_ms = item->expires_ms,
        .queue = slice_str(item->queue->dn),
        .recipients = recipients,
        .reason = slice_str(reason),
    };

    store_put_item(w->txn, &row);
}

static struct mta_history history_of(const struct mta_work *w, const struct mta_group *g)
{
    struct mta_history history = w->recipients.history;

    if (!stays_in(w, g->queue)) {
        history = w->next_history;
        history.setbacks = NULL;
        history.entered_ms = w->replaced ? mta_wall(w->mta) : 0;
        history.rules = mta_rules_for(w, g->queue);
        history.traits = mta_profile_traits(&g->queue->profile, mta_wall(w->mta));
        history.passage =
            w->recipients.history.passage == MTA_PASSAGE_OPEN ? MTA_PASSAGE_OPEN : MTA_PASSAGE_ANEW;
    }
    history.recounted_ms =
        stays_in(w, g->queue) && g->queue->failed_opens.count ? mta_wall(w->mta) : 0;
    if (g->claimed)
        history.passage = MTA_PASSAGE_CLAIMED;
    history.form = stays_in(w, g->queue) ? mta_clearance_form(w->replaced)
                                         : mta_clearance_first_form(w->mta, g->queue);
    return history;
}

void mta_enqueue_groups(struct mta_work *w)
{
    for (size_t i = 0; i < w->group_count; i++) {
        const struct mta_group *g = &w->groups[i];
        const struct mta_recipients recipients = {
            .index = g->recipients,
            .count = w->kind == STORE_REPORT ? 0 : g->count,
            .history = history_of(w, g),
        };
        struct mta_item *item =
            mta_enqueue_item(w, g->queue, mta_recipients_write(w->arena, &recipients));

        mta_resubmission_note_exit(w, g->queue);
        if (item)
            item->unoffered = recipients.history.form == MTA_FORM_UNOFFERED;
    }
}

void mta_enqueue_again(struct mta_work *w)
{
    for (size_t i = 0; i < w->recipients.count; i++)
        mta_enqueue_staying(w, w->recipients.index[i]);
    if (w->kind == STORE_REPORT)
        mta_enqueue_staying(w, 0);
    mta_enqueue_groups(w);
}
