/* SPDX-License-Identifier: Apache-2.0 */
/* Searches the traces of an inbound object for an earlier visit to this MTA, and for legitimate
 * reasons for a second visit (trace_loop.h). */
#include "mta/decide/trace_loop.h"

#include "mta/decide/decide.h"
#include "mta/decide/mail_rules.h"
#include "mta/dedup/claim.h"
#include "mta/routing/routing.h"

/* The unexplained visits that are permitted after 1984 P1 (R2.6j). A real loop through a local
 * object shows in that object's claims, but only the trace can end the loop of a relayed recipient.
 */
enum { VISITS_FOR_LOCAL = 3, VISITS_FOR_RELAYED = 1 };

/* Returns true if the object came from another domain. A neighbour in our own domain sends a trace
 * that ends with our domain, so this works even if remote-gdi is not set. */
static bool is_from_other_domain(const struct mta_work *w, const struct ber_list *trace)
{
    return w->from_other_md || !mts_trace_ends_with(trace, &w->mta->settings->identity.gdi);
}

/* A trace does not distinguish the sites of one domain, so the operator has to configure them. A
 * real loop is then detected one pass later. */
static struct mts_loop_limits loop_limits(const struct mta_work *w, const char *source,
                                          const struct ber_list *trace)
{
    struct mts_loop_limits limits = mts_loop_defaults;
    struct mta_next_hop from;

    limits.sites = 0;
    if (trace->count > 1 && mta_describe_next_hop(w->mta, source, &from))
        limits.sites = from.own_domain_beyond ? 1 : 0;
    return limits;
}

static bool is_from_1984_partner(const struct mta_work *w)
{
    struct mta_next_hop from;

    return mta_describe_next_hop(w->mta, w->source, &from) && from.to_1984;
}

/* The result of the check on arrival is not stored with a held or deferred message, so its trace is
 * read again. A copy that a list or a redirection has made also has our own elements at the end. */
static bool was_queued_on_revisit(struct mta_work *w, const char *source)
{
    const struct mts_identity *own = &w->mta->settings->identity;
    struct ber_list trace = mta_work_envelope(w)->trace;
    struct mts_loop_limits limits;
    struct mta_next_hop from;

    if (!mta_describe_next_hop(w->mta, source, &from) || !from.to_1984)
        return false;
    if (from.has_domain && mts_gdi_equal(&from.domain, &own->gdi))
        return false;
    while (trace.count > 0 && mts_trace_ends_with(&trace, &own->gdi))
        trace.count--;
    limits = loop_limits(w, source, &trace);
    return mts_loop_check(own, &trace, NULL, true, &limits) == MTS_LOOP_EXTERNAL;
}

bool mta_revisit_is_assumed(struct mta_work *w)
{
    struct arena scratch;
    bool is_revisit;

    if (!w->replaced || w->kind != STORE_MESSAGE)
        return w->decide.excused && is_from_1984_partner(w);
    arena_init(&scratch, MTA_ARENA);
    is_revisit = was_queued_on_revisit(w, mta_original_source(w, &scratch));
    arena_free(&scratch);
    return is_revisit;
}

/* 1984 P1 cannot record that a partner has redirected the message or expanded a list, so we assume
 * that it has, unless the recipient itself shows a loop. */
static bool may_be_forwarded_back(struct mta_work *w, uint32_t i, size_t visits)
{
    const struct mts_recipient *r = mta_work_fields(w, i);
    struct mta_route route;

    if (r->unread || mta_claim_is_stored(w, mta_claim_for(w, i, MTA_FACT_REDIRECTED)))
        return false;
    if (mta_work_party(w, &r->name).object)
        return visits <= VISITS_FOR_LOCAL;
    if (visits > VISITS_FOR_RELAYED)
        return false;
    route = mta_route_recipient(w, i, "");
    return route.queue || route.why != MTA_ROUTE_BACK;
}

static bool is_explained_by_histories(struct mta_work *w, uint32_t i,
                                      const struct mts_revisit *revisit,
                                      const struct ber_list *expansions)
{
    struct arena scratch;
    const struct ber_list redirections =
        mta_work_redirections(w, &mta_work_fields(w, i)->extensions, &scratch);
    const bool is_explained = mts_revisit_is_explained(revisit, &redirections, expansions);

    arena_free(&scratch);
    return is_explained;
}

/* Marks the recipients for which a redirection or an expansion explains the second visit (R2.6h,
 * R2.6j). Returns true if this applies to all recipients. */
static bool mark_explained_revisits(struct mta_work *w, const struct mts_loop_query *query)
{
    const struct mts_revisit revisit = mts_revisit_of(query, w->arrival_ms);
    const struct ber_list expansions = mta_work_expansions(w);
    const bool lacks_histories = query->from_other_md && is_from_1984_partner(w);
    bool *excused = mta_work_array(w, mta_work_envelope(w)->recipients.count, sizeof(*excused));
    bool any = false;
    bool all = true;

    for (uint32_t i = 0; excused && i < mta_work_envelope(w)->recipients.count; i++) {
        if (!mta_work_is_responsible(w, i))
            continue;
        excused[i] = is_explained_by_histories(w, i, &revisit, &expansions) ||
                     (lacks_histories && may_be_forwarded_back(w, i, revisit.visits));
        any |= excused[i];
        all &= excused[i];
    }
    w->decide.excused = any ? excused : NULL;
    return any && all;
}

/* R2.6i. All recipients of a diverted copy had the same failed route, so the first one decides. */
static bool may_return_from_diversion(struct mta_work *w)
{
    if (w->kind == STORE_REPORT)
        return mta_may_have_diverted(w->mta, &w->apdu.report.envelope.destination.address);
    for (uint32_t i = 0; i < mta_work_envelope(w)->recipients.count; i++) {
        if (mta_work_is_responsible(w, i))
            return mta_may_have_diverted(w->mta, &mta_work_fields(w, i)->name.address);
    }
    return false;
}

/* Checks for a loop under every name of this MTA, because a connector can use its own MTA name. */
static enum mts_loop check_loop(struct mta_work *w, const struct ber_list *trace,
                                const struct ber_list *internal)
{
    const struct mta_settings *s = w->mta->settings;
    struct mts_loop_limits limits = loop_limits(w, w->source, trace);
    const bool elsewhere = is_from_other_domain(w, trace);
    struct mts_identity own = s->identity;
    enum mts_loop loop = mts_loop_check(&own, trace, internal, elsewhere, &limits);

    if (loop == MTS_LOOP_EXTERNAL && may_return_from_diversion(w)) {
        limits.sites++;
        loop = mts_loop_check(&own, trace, internal, elsewhere, &limits);
    }
    for (size_t i = 0; i < internal->count && loop == MTS_LOOP_NONE; i++) {
        own.mta_name = BER_ITEM(*internal, struct mts_trace_element, i)->mta_name;
        if (mta_has_own_name(s, own.mta_name))
            loop = mts_loop_check(&own, trace, internal, elsewhere, &limits);
    }
    if (loop != MTS_LOOP_EXTERNAL && loop != MTS_LOOP_INTERNAL)
        return loop;
    if (w->kind != STORE_REPORT &&
        mark_explained_revisits(
            w, &(struct mts_loop_query){&own, trace, internal, elsewhere, &limits}))
        return MTS_LOOP_NONE;
    return loop;
}

static void log_loop(struct mta_work *w, enum mts_loop loop)
{
    w->root->counters->loops++;
    MTA_WORK_EVENT(w, loop == MTS_LOOP_TRACE_FULL ? EVENT_TRACE_TOO_LONG : EVENT_LOOP_DETECTED,
                   EV_STR("mts-id", w->mts_id), EV_STR("connector", w->source),
                   EV_STR("detail", mts_loop_text(loop)));
}

/* Objects submitted here cannot have looped. */
enum mts_loop mta_check_trace(struct mta_work *w, const struct ber_list *trace,
                              const struct ber_list *extensions)
{
    struct ber_list internal;
    enum mts_loop loop;
    int error;

    if (*w->source == '\0')
        return MTS_LOOP_NONE;
    internal = mts_internal_trace(extensions, w->arena, &error);
    if (error)
        w->error = error;
    loop = check_loop(w, trace, &internal);
    if (loop != MTS_LOOP_NONE)
        log_loop(w, loop);
    return loop;
}

enum mts_loop mta_check_trace_strictly(struct mta_work *w, uint32_t recipient)
{
    const struct mts_envelope *env = mta_work_envelope(w);
    const struct ber_list expansions = mta_work_expansions(w);
    const struct mts_loop_limits no_allowances = {.reroutes = 0, .sites = 0};
    struct ber_list internal;
    const struct mts_loop_query query = {&w->mta->settings->identity, &env->trace, &internal,
                                         is_from_other_domain(w, &env->trace), &no_allowances};
    struct mts_revisit revisit;
    enum mts_loop loop;
    int error;

    if (w != w->root) /* A list or a redirection of ours has just given it a new recipient. */
        return MTS_LOOP_NONE;
    internal = mts_internal_trace(&env->extensions, w->arena, &error);
    if (error)
        w->error = error;
    revisit = mts_revisit_of(&query, w->arrival_ms);
    if (!revisit.visits || is_explained_by_histories(w, recipient, &revisit, &expansions))
        return MTS_LOOP_NONE;
    loop = query.from_other_md ? MTS_LOOP_EXTERNAL : MTS_LOOP_INTERNAL;
    log_loop(w, loop);
    return loop;
}
