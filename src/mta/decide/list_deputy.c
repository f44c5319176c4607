/* SPDX-License-Identifier: Apache-2.0 */
/* Handles a list that is the deputy of its own members, so that the copy of an absent member is
 * redirected back to the list. This then looks for a "taker": one member whose mail does not lead
 * back. That member gets the message, or its failure is reported. Without a taker the message is
 * returned, so it cannot vanish unreported. The directory shows where our own mailboxes lead.
 * Members at other MTAs count as takers until their copies come back; the last copy to come back
 * fails. */
#include "mta/dedup/claim.h"
#include "mta/routing/routes.h"

#include "conf/directory/rules/rules.h"
#include "mta/decide/decide.h"
#include "mta/decide/list_loop.h"

static struct mta_claim led_back(const struct conf_object *deputy_list, const char *member)
{
    return (struct mta_claim){
        .fact = MTA_FACT_LED_BACK, .party = member, .passage = deputy_list->dn};
}

/* The claim that a nested list was not expanded, because a mail rule has redirected its copy. */
static struct mta_claim list_led_back(const struct conf_object *deputy_list, const char *member)
{
    struct mta_claim claim = led_back(deputy_list, member);

    claim.number = -1;
    return claim;
}

static bool has_redirect_rules(const struct mta_work *w)
{
    return w->mta->settings->mail_rules && w->mta->settings->mail_rules->may_redirect;
}

/* These words name the claims about the list as a whole. They go into stored digests, so they must
 * not change. */
#define EXPANDED  "expanded"             /* for the recipient with this number */
#define RELIED_ON "relied on"            /* only members elsewhere may have the message */
#define UNNAMED   "unnamed has returned" /* a copy without histories, perhaps a member's */

static struct mta_claim of_list(const struct conf_object *deputy_list, const char *word,
                                int64_t number)
{
    return (struct mta_claim){
        .fact = MTA_FACT_LED_BACK, .party = deputy_list->dn, .passage = word, .number = number};
}

/* 1984 P1 drops the exemptions from a copy that comes back, so those of our own mailboxes and lists
 * are stored. Unlike MTA_FACT_EXEMPTED, this claim also matches a converted content. */
static struct mta_claim stored_exemption(const struct mta_party *party)
{
    return (struct mta_claim){
        .fact = MTA_FACT_LED_BACK, .party = party->key, .passage = "exempted"};
}

void mta_list_claim_exempted(struct mta_work *w, const struct mta_party *party)
{
    if (party->object)
        mta_claim_add(w, stored_exemption(party));
}

static bool is_exempted(struct mta_work *w, const struct mta_party *member)
{
    if (mta_claim_exists(w, (struct mta_claim){.fact = MTA_FACT_EXEMPTED, .party = member->key}))
        return true;
    return member->object && mta_claim_exists(w, stored_exemption(member));
}

static void note_exempted(struct mta_work *w)
{
    struct mta_claim claim = {.fact = MTA_FACT_EXEMPTED, .party = "all are noted"};
    struct ber_list names;

    if (!mta_claim_note(w, claim))
        return;
    names = mta_work_history(w, &mta_work_abridged(w)->extensions, MTS_EXT_DL_EXEMPTED_RECIPIENTS);
    for (size_t i = 0; i < names.count; i++) {
        claim.party = mta_work_party(w, BER_ITEM(names, struct or_name, i)).key;
        mta_claim_note(w, claim);
    }
}

static const char *key_of(struct mta_work *w, const struct or_name *name, struct arena *arena)
{
    struct mta_party party;

    if (mta_party_of(mta_directory(w->mta), name, arena, &party))
        w->error = X4_ENOMEM;
    return party.key;
}

/* In a cluster, the copies of two members may come back at two nodes at once, and each node may
 * count the other's member as a taker. So each copy that comes back claims the next free number.
 * Both then claim the same one, and the node that loses decides again. */
static void number_return(struct mta_work *w, const struct conf_object *deputy_list)
{
    struct mta_claim claim = led_back(deputy_list, deputy_list->dn);

    claim.number = 1;
    if (w->dry_run || !w->mta->node.ops->settles_in_store || !mta_claim_note(w, claim))
        return;
    do
        claim.number++;
    while (!mta_claim_add(w, claim) && claim.number <= MTA_MEMBERS_AT_ONCE);
    /* As many numbers again are looked up in advance. Otherwise the decision would have to be
     * repeated once for each copy that has come back before. */
    for (const int64_t last = 2 * (claim.number - 1); claim.number++ < last;)
        (void)mta_claim_is_stored(w, claim);
}

/* Notes whose copy has come back, by the name with which its redirections began. If the copy came
 * through a list of another MTA, that whole list stops counting as a taker, because nothing shows
 * that it has any other member. */
static void note_return(struct mta_work *w, uint32_t i, const struct conf_object *deputy_list)
{
    const struct mts_recipient *r = mta_work_fields(w, i);
    const struct ber_list lists = mta_work_expansions(w);
    struct arena scratch;
    const struct ber_list history = mta_work_redirections(w, &r->extensions, &scratch);
    const struct mts_redirection *first = history.items;

    number_return(w, deputy_list);
    if (history.count > 0)
        mta_claim_add(w, led_back(deputy_list, key_of(w, &first->intended.name, &scratch)));
    if (history.count > 0 && has_redirect_rules(w))
        mta_claim_add(w, list_led_back(deputy_list, key_of(w, &first->intended.name, &scratch)));
    for (size_t n = 0; n < lists.count && n < MTA_LIST_DEPTH; n++) {
        const char *key = key_of(w, &BER_ITEM(lists, struct mts_dl_expansion, n)->name, &scratch);

        if (strcmp(key, deputy_list->dn) != 0)
            mta_claim_add(w, led_back(deputy_list, key));
    }
    arena_free(&scratch);
}

/* ---- the search for a taker ------------------------------------------------------------------ */

enum taker { NO_TAKER, TAKER_ELSEWHERE, TAKER_HERE };

struct search {
    struct mta_work *work;
    const struct conf_object *lists[MTA_MEMBERS_AT_ONCE]; /* the deputy, and the lists in it */
    size_t count;
    size_t returned;  /* the members whose copies are known to have come back */
    enum taker found; /* the result of following one member */
};

static enum taker search_later(struct search *s, const struct conf_object *list)
{
    size_t at = 0;

    while (at < s->count && s->lists[at] != list)
        at++;
    if (at == s->count && s->count < MTA_MEMBERS_AT_ONCE)
        s->lists[s->count++] = list;
    return NO_TAKER;
}

/* Behind 1984 P1 a member's copy has no history, so its failure would not reach the list. */
static enum taker judge_elsewhere(struct mta_work *w, const struct or_address *to)
{
    return mta_route_address(w, to).to_1984 ? NO_TAKER : TAKER_ELSEWHERE;
}

/* Changes s->found only if the member's mail leads to a list or a connector. A delivery or a
 * failure keeps the result that follow_mailbox() has assumed. */
static int observe_member(void *search, struct mta_work *dry, const struct mta_step *step)
{
    struct search *s = search;

    if (step->kind == MTA_STEP_LIST)
        s->found = search_later(s, step->object);
    if (step->kind == MTA_STEP_RELAYED) {
        const struct mta_route route = mta_route_recipient(dry, step->recipient, "");

        if (route.queue)
            s->found =
                judge_elsewhere(s->work, &mta_work_fields(dry, step->recipient)->name.address);
        else if (route.why == MTA_ROUTE_1984)
            s->found = NO_TAKER;
    }
    return dry->error;
}

static enum taker follow_mailbox(struct search *s, const struct mta_party *member,
                                 struct arena *arena)
{
    struct mta_work *w = s->work;
    struct mta_dry_run run = {.observe = observe_member,
                              .ctx = s,
                              .arena = arena,
                              .quotas = mta_work_quotas(w),
                              .to = &member->name.address,
                              .is_distress = mta_work_quotas(w)->ignores_default_quota,
                              .stand_in = w->dry_run ? w->dry_run->stand_in : NULL,
                              .is_forwarding_only = true};
    int error;

    /* The mailbox has the message. It is not asked again, because this very message may have filled
     * it. */
    if (mta_claim_exists(w, (struct mta_claim){.fact = MTA_FACT_SERVED, .party = member->key}))
        return TAKER_HERE;
    /* A mail rule may yet redirect this member's copy, so the answer must not be final. */
    s->found = has_redirect_rules(w) ? TAKER_ELSEWHERE : TAKER_HERE;
    error = mta_dry_run(&run);
    if (error)
        w->error = error;
    return error ? NO_TAKER : s->found;
}

static enum taker judge_member(struct search *s, const struct conf_object *list, size_t n,
                               struct arena *arena)
{
    struct mta_work *w = s->work;
    struct mta_party member;

    if (!mta_dry_run_may_branch(w)) /* The run is partial anyway, and must not invent a failure. */
        return TAKER_HERE;
    if (mta_party_read(mta_directory(w->mta), list, conf_item(list, "members", n), arena,
                       &member)) {
        w->error = X4_ENOMEM;
        return NO_TAKER;
    }
    if (is_exempted(w, &member))
        return NO_TAKER;
    if (mta_party_is_list(&member) && has_redirect_rules(w) &&
        mta_claim_exists(w, list_led_back(s->lists[0], member.key)))
        return NO_TAKER;
    if (mta_party_is_list(&member))
        return search_later(s, member.object);
    if (mta_claim_exists(w, led_back(s->lists[0], member.key))) {
        s->returned++;
        return NO_TAKER;
    }
    return member.object ? follow_mailbox(s, &member, arena)
                         : judge_elsewhere(w, &member.name.address);
}

/* Reads at most MTA_MEMBERS_AT_ONCE members, and ignores a taker below `least`. After the first
 * taker, as many more members are read as have come back so far. What the store knows of these is
 * then fetched together, so that a decision need not be repeated for each. */
static enum taker find_taker(struct mta_work *w, const struct conf_object *deputy_list,
                             enum taker least)
{
    struct search s = {.work = w, .lists = {deputy_list}, .count = 1};
    enum taker taker = NO_TAKER;
    size_t read = 0, most = MTA_MEMBERS_AT_ONCE;
    struct arena arena;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    for (size_t i = 0; i < s.count && read < most; i++) {
        const size_t members = conf_count(s.lists[i], "members");

        for (size_t n = 0; n < members && read < most; n++) {
            const enum taker member = judge_member(&s, s.lists[i], n, &arena);

            arena_reset(&arena);
            read++;
            if (taker != NO_TAKER || member < least)
                continue;
            taker = member;
            if (read + s.returned < most)
                most = read + s.returned;
        }
    }
    arena_free(&arena);
    return taker;
}

/* Thousands of members may be away, so an answer that cannot change is kept for the transaction. */
bool mta_list_deputy_has_taker(struct mta_work *w, uint32_t recipient,
                               const struct conf_object *list)
{
    const struct mta_claim taken = {.fact = MTA_FACT_TAKEN, .party = list->dn};
    const struct mta_claim deserted = led_back(list, list->dn);
    const struct mta_claim unnamed = of_list(list, UNNAMED, 0);
    const struct mta_claim relied_on = of_list(list, RELIED_ON, 0);
    enum taker taker;

    if (mta_claim_exists(w, taken))
        return true;
    if (mta_claim_exists(w, deserted))
        return false;
    note_exempted(w);
    note_return(w, recipient, list);
    taker = find_taker(w, list, TAKER_ELSEWHERE);
    if (taker == TAKER_ELSEWHERE && mta_claim_exists(w, unnamed))
        taker = NO_TAKER;
    if (taker == TAKER_ELSEWHERE)
        mta_claim_add(w, relied_on);
    else
        mta_claim_note(w, taker == TAKER_HERE ? taken : deserted);
    return taker != NO_TAKER;
}

/* ---- copies that come back without their histories ------------------------------------------- */

bool mta_list_has_local_taker(struct mta_work *w, const struct conf_object *list)
{
    return find_taker(w, list, TAKER_HERE) == TAKER_HERE;
}

/* The first claim holds whatever redirections led to the list. The others hold for any recipient
 * number. */
bool mta_list_was_expanded(struct mta_work *w, uint32_t recipient, const struct conf_object *list)
{
    return mta_claim_is_stored(w,
                               of_list(list, EXPANDED, mta_work_recipient_number(w, recipient))) ||
           mta_claim_is_stored(w,
                               (struct mta_claim){.fact = MTA_FACT_BY_LIST, .party = list->dn}) ||
           mta_claim_is_stored(
               w,
               (struct mta_claim){.fact = MTA_FACT_BY_LIST, .party = list->dn, .converted = true});
}

void mta_list_deputy_note_expansion(struct mta_work *w, uint32_t recipient,
                                    const struct conf_object *list)
{
    mta_claim_add(w, of_list(list, EXPANDED, mta_work_recipient_number(w, recipient)));
}

/* A copy that has lost its histories can only be recognized by its recipient number, which all
 * members share with their list. Nothing shows whose copy it is, so from now on no member at
 * another MTA counts as a taker. */
bool mta_list_deputy_fail_unnamed(struct mta_work *w, uint32_t recipient,
                                  const struct conf_object *list)
{
    const struct mta_claim expanded =
        of_list(list, EXPANDED, mta_work_recipient_number(w, recipient));
    const struct mta_claim unnamed = of_list(list, UNNAMED, 0);
    const struct mta_claim relied_on = of_list(list, RELIED_ON, 0);

    if (w->kind != STORE_MESSAGE || !*w->root->source || mta_work_is_expanded(w) ||
        !mta_claim_is_stored(w, expanded) || !mta_claim_add(w, unnamed))
        return false;
    number_return(w, list);
    if (!mta_claim_is_stored(w, relied_on))
        return false;
    mta_fail_finally(w, recipient, MTS_REDIRECTION_LOOP_DETECTED, MTA_MEMBERS_LEAD_BACK);
    return true;
}
