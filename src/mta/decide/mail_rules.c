/* SPDX-License-Identifier: Apache-2.0 */
/* Carries out the actions of mail rules (mail_rules.h).
 *
 * A held recipient has not been routed yet, and may be local. It is therefore stored like a
 * recipient with a deferred delivery time, but in the state "held", and the operator's commands
 * work on it as usual. The configuration may change between two batches of a decision, so no
 * pointer into a rule is kept. */
#include "mta/decide/mail_rules.h"

#include "conf/directory/former_names.h"
#include "mta/decide/decide.h"
#include "mta/decide/redirect.h"
#include "mta/decide/trace_loop.h"
#include "mta/dedup/claim.h"
#include "mta/dedup/dedup.h"
#include "mta/dedup/resend.h"
#include "mta/retain/track.h"
#include "mta/routing/former_holder.h"
#include "mta/routing/routing.h"
#include "mta/routing/rule_search.h"
#include "mta/work/rule_matches.h"

#include <stdio.h>

/* Checks the result of an allocation. A work that has failed goes on with an empty text. */
static const char *checked(struct mta_work *w, const char *text)
{
    if (!text)
        w->error = X4_ENOMEM;
    return text ? text : "";
}

/* ---- the history ----------------------------------------------------------------------------- */

static const struct mta_rule_history *history_of(const struct mta_work *w)
{
    static const struct mta_rule_history none = {.is_copy = false};

    return w->next_history.mail_rules ? w->next_history.mail_rules : &none;
}

bool mta_is_rule_copy(const struct mta_work *w)
{
    return history_of(w)->is_copy;
}

/* A history is never changed in place, because the next round of the decision needs it again. */
static struct mta_rule_history *keep_history(struct mta_work *w, struct mta_rule_history history)
{
    struct mta_rule_history *kept = mta_work_array(w, 1, sizeof(*kept));

    history.raw = SLICE_NONE;
    if (kept)
        *kept = history;
    return kept;
}

void mta_mail_rules_inherit(struct mta_work *w, struct mta_work *parent, bool is_new_copy)
{
    struct mta_rule_history history = *history_of(parent);

    if (!w->mta->settings->mail_rules && !parent->next_history.mail_rules && !is_new_copy)
        return;
    if (*parent->source)
        history.source = slice_str(parent->source);
    history.held_by = history.redirectors = SLICE_NONE;
    history.is_copy |= is_new_copy;
    w->next_history.mail_rules = keep_history(w, history);
}

bool mta_mail_rules_release(struct mta_work *w)
{
    struct mta_rule_history history = *history_of(w);
    const char *all;
    int error;

    if (history.held_by.len == 0)
        return false;
    all = arena_printf(w->arena, "%.*s\n%.*s\n", SLICE_ARG(history.released_from),
                       SLICE_ARG(history.held_by));
    history.released_from = slice_str(checked(w, all));
    error = mta_redirectors_decode(history.redirectors, w->arena, &w->routing.redirectors);
    if (error)
        w->error = error;
    history.held_by = history.redirectors = SLICE_NONE;
    w->next_history.mail_rules = keep_history(w, history);
    return true;
}

const char *mta_original_source(struct mta_work *w, struct arena *scratch)
{
    const struct conf_object *renamed;
    const char *dn;

    if (history_of(w)->source.len == 0)
        return mta_current_source(w);
    dn = checked(w, arena_str(scratch, history_of(w)->source));
    renamed = directory_successor(mta_directory(w->mta), dn);
    return renamed ? renamed->dn : dn;
}

/* ---- holding --------------------------------------------------------------------------------- */

/* The recipients of a work that one rule holds. */
struct mta_rule_hold {
    struct mta_rule_hold *next;
    const char *dn, *lasting_name;
    uint32_t *recipients;
    size_t count;
};

static const char *lasting_name(const struct mta_work *w, const struct conf_rule *rule)
{
    return directory_lasting_name(mta_directory(w->mta), rule->object->dn);
}

/* Returns NULL if out of memory. */
static struct mta_rule_hold *find_or_add_hold(struct mta_work *w, const struct conf_rule *rule)
{
    struct mta_rule_hold *hold;

    for (hold = w->decide.holds; hold; hold = hold->next) {
        if (strcmp(hold->dn, rule->object->dn) == 0)
            return hold;
    }
    hold = mta_work_array(w, 1, sizeof(*hold));
    if (!hold)
        return NULL;
    hold->dn = checked(w, arena_str(w->arena, slice_str(rule->object->dn)));
    hold->lasting_name = checked(w, arena_str(w->arena, slice_str(lasting_name(w, rule))));
    hold->next = w->decide.holds;
    w->decide.holds = hold;
    return hold;
}

bool mta_mail_rules_was_released(struct mta_work *w, const char *name)
{
    char entry[CONF_DN_MAX + sizeof("\n\n")];

    snprintf(entry, sizeof(entry), "\n%s\n", name);
    return slice_find(history_of(w)->released_from, slice_str(entry));
}

/* A copy that returns to a list over 1984 P1 looks like a duplicate, but the list may have to
 * bounce it (list_loop.c). */
static bool is_dropped_as_duplicate(struct mta_work *w, uint32_t i)
{
    if (mta_revisit_is_assumed(w->root) && mta_work_list(w, &mta_work_fields(w, i)->name))
        return false;
    return !mta_dedup_may_deliver(w, i);
}

static void hold_recipient(struct mta_work *w, uint32_t i, const struct conf_rule *rule)
{
    struct mta_rule_hold *hold = is_dropped_as_duplicate(w, i) ? NULL : find_or_add_hold(w, rule);
    uint32_t *all = hold ? mta_work_grow(w, hold->recipients, hold->count, sizeof(*all)) : NULL;

    if (!all)
        return;
    hold->recipients = all;
    hold->recipients[hold->count++] = i;
    mta_rule_matches_note(w, rule->object);
    if (w->resent_for)
        mta_resend_log(w, i);
}

static void log_hold(struct mta_work *w, const struct mta_rule_hold *hold)
{
    const struct mta_tracked tracked = {w->mts_id, "held", json_array()};

    for (size_t n = 0; n < hold->count; n++)
        json_array_append_new(tracked.recipients,
                              json_string(mta_work_recipient(w, hold->recipients[n])));
    mta_track_recipients(w->mta, w->txn, &tracked, json_pack("{s:s}", "rule", hold->dn));
    json_decref(tracked.recipients);
    MTA_WORK_EVENT(w, EVENT_RULE_HELD, EV_STR("mts-id", w->mts_id),
                   EV_STR("rule", conf_dn_leaf(hold->dn)),
                   EV_STR("originator", mta_work_originator(w)), EV_INT("recipients", hold->count));
}

static void enqueue_hold(struct mta_work *w, const struct mta_rule_hold *hold)
{
    const char *reason = checked(w, arena_printf(w->arena, "rule %s", conf_dn_leaf(hold->dn)));
    struct mta_recipients recipients = {hold->recipients, hold->count, w->next_history};
    struct mta_rule_history history = *history_of(w);
    struct mta_item *item;
    struct slice octets;
    const int error =
        mta_redirectors_encode(w->routing.redirectors, w->arena, &history.redirectors);

    if (error) {
        w->error = error;
        return;
    }
    history.held_by = slice_str(hold->lasting_name);
    recipients.history.mail_rules = keep_history(w, history);
    if (w->dry_run) {
        mta_dry_run_hold(w, &recipients);
        return;
    }
    octets = mta_recipients_write(w->arena, &recipients);
    item = mta_enqueue_item(w, w->mta->deferred, octets);
    if (!item)
        return;
    item->taken_from = MTA_PLACE_HELD;
    mta_enqueue_put_item(w, item, octets, reason);
    log_hold(w, hold);
}

void mta_mail_rules_enqueue_held(struct mta_work *w)
{
    for (const struct mta_rule_hold *hold = w->decide.holds; hold && !w->error; hold = hold->next)
        enqueue_hold(w, hold);
    w->decide.holds = NULL;
}

/* The item is made at once, because a queued item's redirection has no later step that would. */
void mta_mail_rules_hold_loop(struct mta_work *w, uint32_t recipient)
{
    enqueue_hold(w, &(struct mta_rule_hold){.dn = MTA_LOOP_HOLD,
                                            .lasting_name = MTA_LOOP_HOLD,
                                            .recipients = &recipient,
                                            .count = 1});
}

/* ---- rejecting and redirecting --------------------------------------------------------------- */

/* The action itself deals with a duplicate, which must only not be tracked and counted again. */
static void track_match(struct mta_work *w, uint32_t i, const struct conf_rule *rule)
{
    const enum mta_fact result =
        rule->action == CONF_REJECT ? MTA_FACT_RETURNED : MTA_FACT_DELIVERED;

    if (w->dry_run || (*w->source && mta_claim_exists(w, mta_claim_for(w, i, result))))
        return;
    if (rule->action == CONF_REJECT && mta_resend_was_returned(w, i))
        return;
    mta_rule_matches_note(w, rule->object);
    mta_track_work(w, "rule-matched",
                   json_pack("{s:s, s:s, s:s}", "rule", rule->object->dn, "action",
                             conf_enum_name(rule->object, "action"), "address",
                             mta_work_recipient(w, i)));
}

/* The report does not name the rule, because the name is not meant for outsiders. */
static void reject_recipient(struct mta_work *w, uint32_t i, const struct conf_rule *rule)
{
    const char *reason = conf_str(rule->object, "reason");

    track_match(w, i, rule);
    reason =
        reason ? checked(w, arena_str(w->arena, slice_str(reason))) : "rejected by a mail rule";
    w->decide.acting_rule = rule;
    mta_fail_recipient(w, i, MTS_RESTRICTED_DELIVERY, MTS_NO_DIAGNOSTIC, reason);
    w->decide.acting_rule = NULL;
}

static void redirect_recipient(struct mta_work *w, uint32_t i, const struct conf_rule *rule)
{
    const struct mta_verdict verdict = {.deputy = rule->target,
                                        .reason = MTS_UNABLE_TO_TRANSFER,
                                        .diagnostic = MTS_RECIPIENT_UNAVAILABLE,
                                        .text = MTA_REDIRECTED_BY_RULE};

    track_match(w, i, rule);
    w->decide.acting_rule = rule;
    mta_redirect_or_fail(w, i, &verdict);
    w->decide.acting_rule = NULL;
}

/* ---- the list of rules ----------------------------------------------------------------------- */

/* Returns true if the rule has dealt with the recipient, so that no further rule is tested. */
static bool carry_out(struct mta_work *w, uint32_t i, const struct conf_rule *rule)
{
    switch (rule->action) {
    case CONF_COPY: mta_rule_copy(w, i, rule); return false;
    case CONF_REJECT: reject_recipient(w, i, rule); return true;
    case CONF_REDIRECT: redirect_recipient(w, i, rule); return true;
    case CONF_HOLD: break;
    }
    if (w->kind == STORE_PROBE || mta_mail_rules_was_released(w, lasting_name(w, rule)))
        return false;
    hold_recipient(w, i, rule);
    return true;
}

static void track_skipped(struct mta_work *w, uint32_t i, const struct conf_rule *rule)
{
    mta_track_work(
        w, "rule-skipped",
        json_pack("{s:s, s:s}", "rule", rule->object->dn, "address", mta_work_recipient(w, i)));
}

bool mta_is_distress_traffic(struct mta_work *w)
{
    return (w->next_history.is_distress || w->next_history.answers_distress) &&
           mta_accepts_distress_from(w->mta, mta_original_source(w->root, w->arena));
}

static bool apply_rules(struct mta_work *w, uint32_t i, struct mta_destination *destination,
                        struct arena *scratch)
{
    struct mta_rule_search search = {.mta = w->mta,
                                     .arena = scratch,
                                     .envelope = mta_work_abridged(w),
                                     .recipient = mta_work_fields(w, i),
                                     .redirectors = w->routing.redirectors,
                                     .source = mta_original_source(w, scratch),
                                     .size = mta_work_length(w),
                                     .is_distress = w->next_history.is_distress ||
                                                    w->next_history.answers_distress,
                                     .unknown_fields = w->dry_run ? w->dry_run->unknown_fields : 0,
                                     .destination = destination,
                                     .route_query = mta_route_query_for(w, i, "")};
    const struct conf_rule *rule;
    bool is_settled = false;

    while (!is_settled && (rule = mta_rule_search_next(&search))) {
        const bool is_uncertain =
            w->dry_run && (search.mail.is_uncertain || w->dry_run->may_be_report);

        mta_dry_run_observe(w, &(struct mta_step){MTA_STEP_RULE, i, rule, is_uncertain});
        is_settled = !is_uncertain && carry_out(w, i, rule);
    }
    if (search.skipped && !is_settled)
        track_skipped(w, i, search.skipped);
    if (search.mail.error)
        w->error = search.mail.error;
    return is_settled || w->error;
}

/* A connector's queue has a DN as its name, unlike the deferred queue and the quarantine. */
static bool was_routed(const struct mta_work *w)
{
    return w->replaced && *w->replaced->queue->dn == '/';
}

bool mta_mail_rules_apply(struct mta_work *w, uint32_t i, struct mta_destination *destination)
{
    struct arena scratch;
    bool is_settled;

    if (!w->mta->settings->mail_rules || mta_is_rule_copy(w) || was_routed(w))
        return false;
    if (w->dry_run && w->dry_run->is_forwarding_only)
        return false;
    arena_init(&scratch, MTA_ARENA);
    is_settled = apply_rules(w, i, destination, &scratch);
    arena_free(&scratch);
    return is_settled;
}
