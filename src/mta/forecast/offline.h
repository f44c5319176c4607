/* SPDX-License-Identifier: Apache-2.0 */
/* Runs the router on any settings and on any thread, to find out what a configuration does with an
 * address. It is the code that routes real messages, but in an MTA without queues, so the answers
 * depend only on the configuration: every enabled connector counts as working and idle, except
 * for one that the caller declares as failed. */
#pragma once

#include "mta/forecast/question.h"
#include "route/route.h"

struct conf_rule;
struct mta_forecast;
struct mta_settings;
struct mta_offline_router; /* for one thread at a time */

/* The settings must outlive the router. They may be the current settings, which the event loop
 * continues to use. Returns NULL if out of memory. */
struct mta_offline_router *mta_offline_router_new(const struct mta *mta,
                                                  const struct mta_settings *settings);
void mta_offline_router_free(struct mta_offline_router **router);

/* A hypothetical local submission. */
struct mta_offline_message {
    const struct or_address *to;
    const struct or_address *sender; /* NULL: delivery restrictions do not apply */
    uint64_t size;                   /* content size in octets */
    int64_t at_ms;                   /* selects the edition of the AFTN tables */
    /* The connector in whose queue the message is when that connector fails, or NULL. If no other
     * connector is chosen, the message stays queued. */
    const struct mta_next_hop *failed;
    bool ignores_recipients; /* route the address even if a mailbox, list or contact has it */
};

struct mta_offline_candidate {
    const struct mta_next_hop *hop;
    const struct route_candidate *row; /* the matching address space or AFTN prefix */
    enum mta_no_route why;             /* MTA_ROUTE_FOUND if the connector is usable */
};

struct mta_offline_candidates {
    struct mta_offline_candidate *items;
    size_t count;
};

struct mta_offline_route {
    const struct conf_object *recipient; /* the mailbox, list or contact that has the address */
    /* The connector that gets the message, or all load-sharing connectors, sorted by DN. */
    struct mta_offline_candidates chosen;
    struct mta_offline_candidates considered; /* all connectors that the router tried */
    enum mta_no_route why;                    /* why the message bounces, or MTA_ROUTE_FOUND */
};

/* The lists of the result are in the arena. Returns X4_OK or X4_ENOMEM. */
int mta_offline_route(struct mta_offline_router *router, const struct mta_offline_message *message,
                      struct arena *arena, struct mta_offline_route *out);

/* mta_forecast() and mta_question_matches() at the time question.at_ms. No mailbox counts as full.
 */
int mta_offline_forecast(struct mta_offline_router *router, struct mta_route_question question,
                         struct arena *arena, struct mta_forecast *forecast);
/* The same without the copy rules other than forecast->watched. They cannot affect the original
 * message, and following many of them is slow. */
int mta_offline_forecast_without_copies(struct mta_offline_router *router,
                                        struct mta_route_question question, struct arena *arena,
                                        struct mta_forecast *forecast);
int mta_offline_matches(struct mta_offline_router *router, struct mta_route_question question,
                        const struct conf_rule *rule, unsigned fields, struct arena *arena);
