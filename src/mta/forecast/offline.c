/* SPDX-License-Identifier: Apache-2.0 */
/* Runs the router in a minimal MTA that has only settings and a clock (offline.h). */
#include "mta/forecast/offline.h"

#include "base/compare.h"
#include "conf/directory/rules/rules.h"
#include "mta/config/blank_admd.h"
#include "mta/core/state.h"
#include "mta/forecast/forecast.h"
#include "mta/routing/candidates.h"

#include <stdlib.h>

struct mta_offline_router {
    struct io clock; /* comes first, so that message_time() finds the router */
    int64_t at_ms;
    struct mta mta;
    struct mta_settings settings;
    struct mta_queue idle; /* stands in for the queue of every connector */
    struct buf considered;
};

/* The event loop writes to the caches at the end of the settings, so each router has its own. */
#define SHARED_SETTINGS offsetof(struct mta_settings, senders)
static_assert(SHARED_SETTINGS + (MTA_SENDERS + 1) * sizeof(struct conf_sender) ==
                  sizeof(struct mta_settings),
              "the caches of senders must be the last members of the settings");

static int64_t message_time(struct io *clock)
{
    return ((const struct mta_offline_router *)clock)->at_ms;
}

struct mta_offline_router *mta_offline_router_new(const struct mta *mta,
                                                  const struct mta_settings *settings)
{
    static const struct io_ops clock_ops = {.wall = message_time};
    struct mta_offline_router *router = calloc(1, sizeof(*router));

    if (!router)
        return NULL;
    memcpy(&router->settings, settings, SHARED_SETTINGS);
    router->clock.ops = &clock_ops;
    router->mta.io = &router->clock;
    router->mta.settings = &router->settings;
    router->mta.kinds = mta->kinds;
    router->mta.local = mta->local;
    router->mta.local.ctx = &router->mta; /* Mailboxes are looked up in that MTA's directory. */
    buf_init(&router->considered, SIZE_MAX / 2);
    return router;
}

void mta_offline_router_free(struct mta_offline_router **handle)
{
    struct mta_offline_router *router = *handle;

    *handle = NULL;
    if (!router)
        return;
    for (size_t i = 0; i < MTA_SENDERS; i++)
        conf_sender_free(&router->settings.senders[i]);
    conf_sender_free(&router->settings.redirector);
    buf_free(&router->considered);
    free(router);
}

static int find_recipient(struct mta *mta, const struct or_address *to, struct arena *arena,
                          const struct conf_object **out)
{
    struct mta_party party;
    int error = mta_find_mailbox(mta, to, out);

    if (error || *out)
        return error;
    if (!mta->settings->has_lists && !mta->settings->has_contacts)
        return X4_OK;
    error = mta_find_party(mta->settings, &(struct or_name){.address = *to}, arena, &party);
    *out = party.object;
    return error;
}

/* The array of next hops is sorted by DN, so comparing pointers gives DN order. */
static int compare_hops(const void *x, const void *y)
{
    const struct mta_offline_candidate *a = x;
    const struct mta_offline_candidate *b = y;

    return a->hop != b->hop ? COMPARE(a->hop, b->hop) : COMPARE(a->row->row, b->row->row);
}

/* A connector may match with several of its address spaces. */
static void sort_and_drop_repeats(struct mta_offline_candidates *list)
{
    size_t kept = 0;

    qsort(list->items, list->count, sizeof(*list->items), compare_hops);
    for (size_t i = 0; i < list->count; i++) {
        if (kept == 0 || list->items[kept - 1].hop != list->items[i].hop)
            list->items[kept++] = list->items[i];
    }
    list->count = kept;
}

/* The router stops after the most specific address spaces that have a usable connector. So all
 * usable candidates that it has tried are equally specific, and can be compared. */
static int list_candidates(const struct buf *considered, struct arena *arena,
                           struct mta_offline_route *out)
{
    const struct mta_hop_candidate *all = (const void *)considered->p;
    const struct mta_hop_candidate *best = NULL;
    const size_t count = considered->len / sizeof(*all);

    if (count == 0)
        return X4_OK;
    out->considered.items = arena_array(arena, count, sizeof(*out->considered.items));
    out->chosen.items = arena_array(arena, count, sizeof(*out->chosen.items));
    if (!out->considered.items || !out->chosen.items)
        return X4_ENOMEM;
    for (size_t i = 0; i < count; i++) {
        if (!all[i].queue)
            continue;
        if (!best || mta_compare_candidates(&all[i], best) < 0)
            best = &all[i];
    }
    for (size_t i = 0; i < count; i++) {
        const struct mta_offline_candidate candidate = {all[i].hop, all[i].row, all[i].why};

        out->considered.items[out->considered.count++] = candidate;
        if (best && all[i].queue && mta_compare_candidates(&all[i], best) == 0)
            out->chosen.items[out->chosen.count++] = candidate;
    }
    sort_and_drop_repeats(&out->chosen);
    return X4_OK;
}

int mta_offline_route(struct mta_offline_router *router, const struct mta_offline_message *message,
                      struct arena *arena, struct mta_offline_route *out)
{
    struct mts_envelope envelope = {.priority = MTS_NORMAL};
    const struct mta_route_question question = {.to = message->to,
                                                .content_len = message->size,
                                                .sent_as = &envelope,
                                                .stand_in = &router->idle};
    struct mta_question_mail mail;
    struct mta_route route;
    int error = X4_OK;

    *out = (struct mta_offline_route){.why = MTA_ROUTE_FOUND};
    router->at_ms = message->at_ms;
    if (!message->ignores_recipients)
        error = find_recipient(&router->mta, message->to, arena, &out->recipient);
    if (error || out->recipient)
        return error;
    if (message->sender)
        envelope.originator.address = *message->sender;
    mta_question_mail(&question, &mail);
    mail.query.exclude = message->failed ? message->failed->dn : "";
    mail.query.considered = &router->considered;
    buf_reset(&router->considered);
    /* A failed connector's queue is diverted with the same query (requeue/reroute.c). */
    if (message->failed)
        route = mta_find_working_route(&router->mta, &mail.query);
    else
        route = mta_find_route(&router->mta, &mail.query);
    out->why = route.why;
    if (out->why == MTA_ROUTE_NOMEM || router->considered.error)
        return X4_ENOMEM;
    error = list_candidates(&router->considered, arena, out);
    if (!route.queue)
        out->chosen.count = 0;
    return error;
}

int mta_offline_forecast(struct mta_offline_router *router, struct mta_route_question question,
                         struct arena *arena, struct mta_forecast *forecast)
{
    struct mta_lookups lookups;
    int error;

    router->at_ms = question.at_ms;
    question.stand_in = &router->idle;
    mta_lookups_init(&lookups, &router->mta);
    lookups.ignores_quotas = true;
    error = mta_forecast(&lookups, question, arena, forecast);
    mta_lookups_free(&lookups);
    return error;
}

int mta_offline_forecast_without_copies(struct mta_offline_router *router,
                                        struct mta_route_question question, struct arena *arena,
                                        struct mta_forecast *forecast)
{
    struct conf_rules *all = router->settings.mail_rules;
    struct conf_rules fewer;
    int error;

    if (!all)
        return mta_offline_forecast(router, question, arena, forecast);
    fewer = *all;
    fewer.skips_copies = true;
    fewer.kept_copy = forecast->watched;
    router->settings.mail_rules = &fewer;
    error = mta_offline_forecast(router, question, arena, forecast);
    router->settings.mail_rules = all;
    return error;
}

int mta_offline_matches(struct mta_offline_router *router, struct mta_route_question question,
                        const struct conf_rule *rule, unsigned fields, struct arena *arena)
{
    router->at_ms = question.at_ms;
    question.stand_in = &router->idle;
    return mta_question_matches(&router->mta, &question, rule, fields, arena);
}
