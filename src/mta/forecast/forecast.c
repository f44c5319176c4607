/* SPDX-License-Identifier: Apache-2.0 */
/* Follows a hypothetical message through lists, forwarding and copies (forecast.h). As in decide/,
 * copies come last, and each list and member gets a message only once. Held recipients are
 * followed after all others, as if they had then been released. */
#include "mta/forecast/forecast.h"

#include "conf/directory/rules/rules.h"
#include "mta/config/lists.h"
#include "mta/config/settings.h"
#include "mta/core/state.h"
#include "mta/forecast/takers.h"

/* A recipient that is still to be followed. */
struct branch {
    struct list link;
    struct mta_route_question question;
    struct or_address to;
    const char
        *message; /* "" for the original; the target for a rule's copy, which is a new message */
    const struct branch *above; /* the list of which it is a member, or NULL */
    const char *list;           /* DN, once the recipient has been expanded as a list */
    bool is_first, is_copy, is_after_watched;
};

struct walk {
    struct mta_lookups *lookups;
    struct arena *arena;
    struct mta_forecast *out;
    struct mta_forecast_end **last_end;
    struct list branches;
    struct list held; /* branches that wait for their release */
    bool is_released;
    size_t branch_count;
    json_t *seen;
    int error;
};

static bool is_ok(struct walk *w, int error)
{
    if (error)
        w->error = error;
    return !w->error;
}

static bool is_new(struct walk *w, const struct branch *b, const char *kind, const char *name)
{
    const char *key = arena_printf(w->arena, "%s %s %s", kind, name, b->message);

    if (key && json_object_get(w->seen, key))
        return false;
    if (!key || json_object_set_new_nocheck(w->seen, key, json_true()) != 0)
        w->error = X4_ENOMEM;
    return !w->error;
}

static bool may_branch(struct walk *w)
{
    if (w->branch_count++ >= w->out->limit)
        w->out->is_partial = true;
    return !w->out->is_partial && !w->error;
}

static void add_branch(struct walk *w, const struct branch *branch, struct list *before)
{
    struct branch *kept = arena_alloc(w->arena, sizeof(*kept));

    if (!kept) {
        w->error = X4_ENOMEM;
        return;
    }
    *kept = *branch;
    kept->is_first = false;
    kept->question.to = &kept->to;
    list_push_back(before, &kept->link);
}

static void add_end(struct walk *w, struct mta_forecast_end end)
{
    struct mta_forecast_end *kept = arena_alloc(w->arena, sizeof(*kept));

    if (!kept) {
        w->error = X4_ENOMEM;
        return;
    }
    *kept = end;
    kept->is_held = w->is_released;
    *w->last_end = kept;
    w->last_end = &kept->next;
}

static void add_copy(struct walk *w, struct branch copy, const char *address)
{
    copy.is_copy = copy.question.is_copy = true;
    if (!may_branch(w) || !is_ok(w, mta_question_redirect(&copy.question, w->arena)))
        return;
    if (is_ok(w, or_address_parse(slice_str(address), w->arena, &copy.to, NULL)))
        add_branch(w, &copy, &w->branches);
}

static void add_rule_copy(struct walk *w, const struct branch *b, const struct conf_rule *rule)
{
    struct mts_envelope envelope = *b->question.sent_as;
    struct branch copy = {.question = b->question,
                          .above = b->above,
                          .message = rule->target,
                          .is_after_watched = rule == w->out->watched};

    envelope.recipients.count = 0;
    copy.question.sent_as = &envelope;
    copy.question.to = &w->lookups->mta->settings->rule_copier.address;
    copy.question.is_rule_copy = true;
    if (is_new(w, &copy, "copy", ""))
        add_copy(w, copy, rule->target);
}

static void note_rule(struct walk *w, struct branch *b, const struct mta_resolved_rule *found)
{
    const struct conf_rule *rule = found->rule;
    struct mta_forecast *out = w->out;

    if (found->is_uncertain) {
        out->possible = rule;
        return;
    }
    out->has_met_watched |= rule == out->watched;
    switch (rule->action) {
    case CONF_COPY: add_rule_copy(w, b, rule); break;
    case CONF_HOLD:
        if (!out->held_by)
            out->held_by = rule;
        break;
    case CONF_REJECT:
    case CONF_REDIRECT:
        b->is_after_watched |= rule == out->watched;
        if (b->is_first && found->redirections == 0)
            out->taken_by = rule;
        break;
    }
}

/* Even a rule's copy keeps the expansion history, and so is not expanded by these lists again. */
static bool has_passed(const struct branch *b, const char *list)
{
    while ((b = b->above)) {
        if (strcmp(b->list, list) == 0)
            return true;
    }
    return false;
}

static void add_members(struct walk *w, struct branch *b, const char *dn)
{
    const struct directory *directory = mta_directory(w->lookups->mta);
    const struct conf_object *list = directory_find(directory, dn);
    struct list *others = w->branches.next;
    struct branch member = *b;

    b->list = dn;
    member.above = b;
    if (!is_ok(w, mta_question_expand(&member.question, list, w->arena)))
        return;
    for (size_t i = 0; i < conf_count(list, "members") && may_branch(w); i++) {
        struct mta_party party;

        if (!is_ok(w, mta_party_read(directory, list, conf_item(list, "members", i), w->arena,
                                     &party)))
            return;
        member.to = party.name.address;
        if (has_passed(&member, party.key))
            continue;
        if (mta_party_is_list(&party) || is_new(w, &member, "member", party.key))
            add_branch(w, &member, others);
    }
}

static const char *destination_of(const struct mta_route_explained *route)
{
    if (route->chosen >= 0)
        return route->candidate[route->chosen].connector;
    return route->list ? route->list : route->mailbox;
}

static void end_branch(struct walk *w, const struct branch *b, const struct mta_route_resolved *r)
{
    /* A copy that has come back to a recipient ends without a report. */
    if (b->question.is_copy && r->obstacle == MTA_OBSTACLE_LOOP)
        return;
    if (r->route.mailbox && !r->route.no_route && !is_new(w, b, "mailbox", r->route.mailbox))
        return;
    add_end(w, (struct mta_forecast_end){.address = b->to,
                                         .dn = destination_of(&r->route),
                                         .why = r->route.no_route,
                                         .obstacle = r->obstacle,
                                         .rejected_by = r->rejected_by,
                                         .closed_gateway = r->closed_gateway,
                                         .internet_address = r->internet_address,
                                         .is_copy = b->is_copy,
                                         .is_direct = b->is_first && r->count == 0,
                                         .is_after_watched = b->is_after_watched});
    if (r->copy_to)
        add_copy(w, *b, r->copy_to);
}

/* ---- mail that is redirected to a list which has already had it ------------------------------ */

/* The mail that the list passes to its members. */
struct member_mail {
    struct walk *walk;
    struct mta_route_question question;
};

/* A failure counts as a taker because it is reported. A member behind 1984 P1 does not, because its
 * copy could come back unnoticed. */
static enum mta_taker judge_member(struct mta_taker_search *search, const struct conf_object *list,
                                   size_t n)
{
    const struct member_mail *mail = search->ctx;
    struct walk *w = mail->walk;
    const struct directory *directory = mta_directory(w->lookups->mta);
    struct mta_route_question question = mail->question;
    struct mta_party member;
    struct mta_route_resolved r;
    struct mta_next_hop hop;

    question.to = &member.name.address;
    if (!may_branch(w) ||
        !is_ok(w,
               mta_party_read(directory, list, conf_item(list, "members", n), w->arena, &member)) ||
        !is_ok(w, mta_route_resolve_with_rules(w->lookups, question, w->arena, &r)))
        return MTA_TAKER_HERE;
    if (r.route.needs_1988)
        return MTA_NO_TAKER;
    if (r.route.list)
        return mta_search_list_later(search, directory_find(directory, r.route.list));
    if (r.route.chosen < 0)
        return MTA_TAKER_HERE;
    if (mta_describe_next_hop(w->lookups->mta, destination_of(&r.route), &hop) && hop.to_1984)
        return MTA_NO_TAKER;
    return MTA_TAKER_ELSEWHERE;
}

static bool has_taker(struct walk *w, const struct branch *b, const char *dn)
{
    const struct conf_object *list = directory_find(mta_directory(w->lookups->mta), dn);
    struct member_mail mail = {w, b->question};
    struct mta_taker_search search = {.judge = judge_member, .ctx = &mail};

    if (!is_ok(w, mta_question_expand(&mail.question, list, w->arena)))
        return true;
    return mta_find_taker(&search, list, MTA_TAKER_ELSEWHERE) != MTA_NO_TAKER;
}

static void end_second_visit(struct walk *w, const struct branch *b, const char *list)
{
    if (b->question.is_copy || !is_new(w, b, "visited again", list) || has_taker(w, b, list))
        return;
    add_end(w, (struct mta_forecast_end){.address = b->to,
                                         .why = MTA_REDIRECTION_LOOP,
                                         .obstacle = MTA_OBSTACLE_LOOP,
                                         .is_copy = b->is_copy,
                                         .is_after_watched = b->is_after_watched});
}

/* ---- the walk -------------------------------------------------------------------------------- */

static void follow(struct walk *w, struct branch *b)
{
    const struct branch unresolved = *b;
    struct mta_route_resolved r;
    bool is_loop;

    if (!is_ok(w, mta_route_resolve_with_rules(w->lookups, b->question, w->arena, &r)))
        return;
    if (r.originator_refusal) {
        add_end(w, (struct mta_forecast_end){.address = *b->question.to,
                                             .why = r.originator_refusal,
                                             .obstacle = MTA_OBSTACLE_OTHER,
                                             .is_direct = true});
        return;
    }
    b->to = *r.last.to;
    b->question = r.last;
    b->question.to = &b->to;
    for (size_t i = 0; i < r.rule_count; i++) {
        const bool holds = r.rules[i].rule->action == CONF_HOLD && !r.rules[i].is_uncertain;

        note_rule(w, b, &r.rules[i]);
        if (holds && !w->is_released) {
            *b = unresolved;
            list_push_back(&w->held, &b->link);
            return;
        }
    }
    is_loop = r.route.list && has_passed(b, r.route.list);
    if (!is_loop && (!r.route.list || r.route.no_route))
        end_branch(w, b, &r);
    else if (!is_loop && is_new(w, b, "list", r.route.list))
        add_members(w, b, r.route.list);
    else if (r.count > 0)
        end_second_visit(w, b, r.route.list);
}

static struct branch *take_first(struct list *branches)
{
    struct branch *first = LIST_ITEM(branches->next, struct branch, link);

    list_remove(&first->link);
    return first;
}

static void follow_all(struct walk *w)
{
    while (!w->error && !list_empty(&w->branches))
        follow(w, take_first(&w->branches));
}

int mta_forecast(struct mta_lookups *lookups, struct mta_route_question question,
                 struct arena *arena, struct mta_forecast *out)
{
    struct walk w = {lookups, arena, out, &out->ends, .seen = json_object()};
    struct branch first = {.question = question, .message = "", .is_first = true};
    struct mta_party sender = {.object = NULL};

    if (question.from && question.sent_as)
        w.error = mta_party_of(mta_directory(lookups->mta), &question.sent_as->originator, arena,
                               &sender);
    out->may_be_spoofed = sender.object && sender.object->class_->id != CONF_CONTACT;
    list_init(&w.branches);
    list_init(&w.held);
    first.question.is_brief = true;
    follow(&w, &first);
    follow_all(&w);
    while (!w.error && !list_empty(&w.held)) {
        w.is_released = true;
        follow(&w, take_first(&w.held));
        follow_all(&w);
    }
    json_decref(w.seen);
    return w.error;
}
