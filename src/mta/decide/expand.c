/* SPDX-License-Identifier: Apache-2.0 */
/* Expands a distribution list (R3.4): its members become the recipients of further messages, which
 * are decided upon like any other. So lists within lists need nothing special. Before that, this
 * checks that the list accepts the message and has not had it before. Members who are exempted or
 * get the message another way are left out. A probe is answered for the list itself. */
#include "mta/dedup/claim.h"
#include "mta/retain/track.h"
#include "mta/work/derive.h"

#include "conf/directory/rules/rules.h"
#include "mta/decide/decide.h"
#include "mta/decide/list_loop.h"
#include "mta/decide/mail_rules.h"
#include "mta/dedup/dedup.h"
#include "mta/report/report.h"
#include "mts/amend.h"
#include "mts/label.h"

struct expansion {
    struct mta_task task;
    struct directory *directory; /* as it was at the start, whatever changes between portions */
    const struct conf_object *list;
    uint32_t recipient;
    const struct mta_redirectors *redirectors;
    const char *passed[MTA_LIST_DEPTH]; /* keys of the lists in the history, and of this one */
    size_t passed_count;
    struct mts_envelope envelope; /* of the copies, without recipients */
    struct mts_recipient pattern; /* of their recipients, without a name */
    uint8_t message_bits, recipient_bits;
    size_t next, served; /* members */
    bool has_loop;       /* A member was left out, because the message has passed that list. */
};

static void refuse(struct mta_work *w, uint32_t i, const struct conf_object *list,
                   int64_t diagnostic, const char *why)
{
    /* The details of the restriction are only for operators, who also read the dry runs. */
    const bool hides_details = diagnostic == MTS_NO_DL_SUBMIT_PERMISSION && !w->dry_run;

    MTA_WORK_EVENT(w, EVENT_LIST_REFUSED, EV_STR("mts-id", w->mts_id),
                   EV_STR("originator", mta_work_originator(w)), EV_STR("list", list->dn),
                   EV_STR("detail", why));
    mta_fail_recipient(w, i, MTS_UNABLE_TO_TRANSFER, diagnostic,
                       hides_details ? "the sender may not use this list" : why);
}

/* Records that the list has got the message (R4.4b). The work still has the history from before the
 * list, which is the way that the report must take. */
static void succeed(struct mta_work *w, uint32_t i, bool reported)
{
    if (!mta_dedup_may_deliver(w, i))
        return;
    mta_dedup_note_delivered(w, i);
    if (reported)
        mta_report_add_delivery(w, i, MTS_USER_DL);
}

static void log_loop(struct mta_work *w, const struct conf_object *list, const char *to)
{
    MTA_WORK_EVENT(w, EVENT_LIST_LOOP, EV_STR("mts-id", w->mts_id), EV_STR("list", list->dn),
                   EV_STR("to", to));
}

/* ---- which members get a copy ---------------------------------------------------------------- */

static void leave_out(struct mta_work *w, const struct mta_party *party)
{
    mta_claim_note(w, (struct mta_claim){.fact = MTA_FACT_LISTED, .party = party->key});
}

static void leave_out_exempted(struct mta_work *w, const struct mta_party *party)
{
    leave_out(w, party);
    mta_list_claim_exempted(w, party);
}

/* A nested list that a mail rule holds is expanded in a later transaction, which no longer has the
 * message's own recipients. The remote ones are therefore stored, like members in is_due(). */
static void leave_out_recipient(struct mta_work *w, const struct mta_party *party)
{
    const struct conf_rules *rules = w->mta->settings->mail_rules;

    if (rules && rules->may_hold && !party->object)
        mta_claim_add(w, (struct mta_claim){.fact = MTA_FACT_LISTED, .party = party->key});
    else
        leave_out(w, party);
}

/* A mail rule's copy has its own identifier, so the notes of note_others() do not apply to it. */
static void note_exempted_from_copy(struct mta_work *w)
{
    const struct mta_claim done = {.fact = MTA_FACT_LISTED, .party = "all exempted are noted"};
    struct ber_list names;

    if (!mta_is_rule_copy(w) || !mta_claim_note(w, done))
        return;
    names = mta_work_history(w, &mta_work_abridged(w)->extensions, MTS_EXT_DL_EXEMPTED_RECIPIENTS);
    BER_FOR(const struct or_name, name, names) {
        const struct mta_party party = mta_work_party(w, name);

        leave_out_exempted(w, &party);
    }
}

/* Notes the next portion of the parties that get no copy from a list: those whom the originator has
 * exempted, and the message's own recipients. Lists among the recipients are not noted, because
 * they may refuse the originator and yet accept the message from this list. Returns false if there
 * are more to note. */
static bool note_others(struct mta_work *w)
{
    struct mta_work *root = w->root;

    if (!root->decide.listed && !root->decide.exempted.items)
        root->decide.exempted = mta_work_history(root, &mta_work_envelope(root)->extensions,
                                                 MTS_EXT_DL_EXEMPTED_RECIPIENTS);
    for (size_t n = 0; n < MTA_MEMBERS_AT_ONCE; n++) {
        struct mta_party party;

        if (root->decide.exempted.count) {
            party = mta_work_party(
                w, BER_ITEM(root->decide.exempted, struct or_name, --root->decide.exempted.count));
            leave_out_exempted(root, &party);
        } else if (root->decide.listed == mta_work_envelope(root)->recipients.count) {
            return true;
        } else if (!mta_work_fields(root, root->decide.listed++)->unread) {
            party = mta_work_party(w, &mta_work_fields(root, root->decide.listed - 1)->name);
            if (!mta_party_is_list(&party))
                leave_out_recipient(root, &party);
        }
    }
    return false;
}

static void read_passed(struct mta_work *w, struct expansion *x, struct arena *arena)
{
    const struct ber_list history = mta_work_expansions(w);
    const struct mts_dl_expansion *lists = history.items;

    x->passed_count = history.count < MTA_LIST_DEPTH ? history.count : MTA_LIST_DEPTH;
    for (size_t n = 0; n < x->passed_count; n++) {
        struct mta_party party;

        if (mta_party_of(mta_directory(w->mta), &lists[n].name, arena, &party))
            w->error = X4_ENOMEM;
        x->passed[n] = party.key;
    }
}

static bool has_passed(const struct expansion *x, const char *key)
{
    for (size_t i = 0; i < x->passed_count; i++) {
        if (strcmp(x->passed[i], key) == 0)
            return true;
    }
    return false;
}

/* Is this member to get a copy? A claim (dedup/claim.h) keeps it from getting two. For a mailbox or
 * list of ours the claim need not be stored, because these store a claim of their own when they get
 * the message. */
static bool is_due(struct mta_work *w, const struct mta_party *member)
{
    const struct mta_claim claim = {.fact = MTA_FACT_LISTED, .party = member->key};

    if (mta_party_is_list(member))
        return !mta_claim_exists(w, claim);
    return (member->object ? mta_claim_note(w, claim) : mta_claim_add(w, claim)) ||
           mta_claim_exists(w, (struct mta_claim){.fact = MTA_FACT_ABSENT, .party = member->key});
}

/* A recipient whose deputy is a list does not count as served. If it is also a member of that list,
 * it gets a copy, which comes back to the list. If it were left out, the message could reach nobody
 * without anybody being told. */
static void note_absent(struct mta_work *w, uint32_t i)
{
    struct arena scratch;
    const struct ber_list history =
        mta_work_redirections(w, &mta_work_fields(w, i)->extensions, &scratch);
    const struct mts_redirection *first = history.items;
    struct mta_claim claim = {.fact = MTA_FACT_ABSENT};

    if (history.count > 0) {
        claim.party = mta_work_party(w, &first->intended.name).key;
        mta_claim_note(w, claim);
    }
    arena_free(&scratch);
}

/* ---- the copies ------------------------------------------------------------------------------ */

static uint8_t bit(unsigned n)
{
    return (uint8_t)(0x80 >> n);
}

/* The members' copies request no report that the list would drop, because systems of 1984 send
 * reports straight to the originator, bypassing the list (R3.4d). */
static uint8_t member_requests(const struct ber_bits *asked, struct mta_list_policy policy)
{
    const struct mts_report_rule *rule = mts_report_rule(asked);

    if (policy.deliveries && rule->on_success)
        return mts_first_bits(asked);
    return bit(MTS_RESPONSIBILITY) | bit(MTS_ORIGINATING_MTA_NON_DELIVERY_REPORT) |
           (policy.failures && rule->user_failure ? bit(MTS_ORIGINATOR_NON_DELIVERY_REPORT) : 0);
}

static int make_pattern(struct mta_work *w, struct expansion *x)
{
    static const int not_inherited[] = {MTS_EXT_ORIGINATOR_REQUESTED_ALTERNATE_RECIPIENT,
                                        MTS_EXT_MESSAGE_TOKEN, MTS_EXT_REDIRECTION_HISTORY};
    int error = X4_OK;

    x->pattern = *mta_work_fields(w, x->recipient);
    x->pattern.raw = SLICE_NONE;
    x->recipient_bits = member_requests(&x->pattern.indicators, mta_list_policy(x->list));
    x->pattern.indicators = (struct ber_bits){.octets = slice_make(&x->recipient_bits, 1)};
    for (size_t i = 0; i < sizeof(not_inherited) / sizeof(not_inherited[0]) && !error; i++) {
        /* Keep a token that contains a security label, because the members must see the label. */
        if (not_inherited[i] != MTS_EXT_MESSAGE_TOKEN ||
            !mts_marking_of(&x->pattern.extensions).rank)
            error = mts_extension_set(&x->pattern.extensions, not_inherited[i], NULL, w->arena);
    }
    return error;
}

static bool is_token_removed(const struct mta_work *w, const struct expansion *x)
{
    return mts_extension_find(&mta_work_fields(w, x->recipient)->extensions,
                              MTS_EXT_MESSAGE_TOKEN) &&
           !mts_extension_find(&x->pattern.extensions, MTS_EXT_MESSAGE_TOKEN);
}

static int make_envelope(struct mta_work *w, struct expansion *x, struct ber_list history)
{
    x->envelope = *mta_work_envelope(w);
    if (ber_bit(&x->envelope.indicators, MTS_DISCLOSURE_OF_OTHER_RECIPIENTS)) {
        /* who is on the list is not for an originator to disclose */
        x->message_bits =
            mts_first_bits(&x->envelope.indicators) ^ bit(MTS_DISCLOSURE_OF_OTHER_RECIPIENTS);
        x->envelope.indicators = (struct ber_bits){.octets = slice_make(&x->message_bits, 1)};
    }
    return mta_list_record(x->list, mta_wall(w->mta), history, &x->envelope, w->arena);
}

static int copy_for_some(struct mta_work *w, struct expansion *x, struct arena *arena)
{
    const size_t left = conf_count(x->list, "members") - x->next;
    const size_t count = left < MTA_MEMBERS_AT_ONCE ? left : MTA_MEMBERS_AT_ONCE;
    struct mts_recipient *to = arena_array(arena, count + 1, sizeof(*to));
    struct mts_envelope envelope = x->envelope;
    int error = to ? X4_OK : X4_ENOMEM;

    envelope.recipients = (struct ber_list){.items = to};
    for (size_t n = 0; n < count && !error && mta_dry_run_may_branch(w); n++) {
        const char *item = conf_item(x->list, "members", x->next++);
        struct mta_party member;

        error = mta_party_read(x->directory, x->list, item, arena, &member);
        if (!error && has_passed(x, member.key)) {
            log_loop(w, x->list, item);
            x->has_loop = true;
        } else if (!error && is_due(w, &member)) {
            to[envelope.recipients.count] = x->pattern;
            to[envelope.recipients.count++].name = member.name;
        }
    }
    if (error || envelope.recipients.count == 0)
        return error;
    x->served += envelope.recipients.count;
    error = mta_decide_further(w, &envelope, MTS_DL_OPERATION, x->redirectors);
    if (!error && !w->dry_run)
        mta_track_members(w, x->list->dn, &envelope.recipients, is_token_removed(w, x), arena);
    return error;
}

/* ---- the task -------------------------------------------------------------------------------- */

static void fail(struct mta_work *w, const struct expansion *x, int error)
{
    if (error == X4_ENOMEM)
        w->error = error;
    else
        refuse(w, x->recipient, x->list, MTS_DL_EXPANSION_FAILURE,
               "some members were skipped because their envelopes would be too large");
}

/* For mail that a redirection has led back to a list. That is no failure, unless no member is left
 * to take the message. A courtesy copy comes from a member who has taken it. Returns true if the
 * recipient has failed. */
static bool fail_without_taker(struct mta_work *w, uint32_t i, const struct conf_object *list)
{
    if (w->next_history.is_courtesy_copy || mta_list_deputy_has_taker(w, i, list))
        return false;
    mta_fail_recipient(w, i, MTS_UNABLE_TO_TRANSFER, MTS_REDIRECTION_LOOP_DETECTED,
                       "mail loop: redirected to a list whose members all forward back to it");
    return true;
}

static void finish(struct mta_work *w, const struct expansion *x)
{
    const bool follows_redirection = x->redirectors || mta_is_redirected(w, x->recipient);

    MTA_WORK_EVENT(w, EVENT_LIST_EXPANDED, EV_STR("mts-id", w->mts_id),
                   EV_STR("originator", mta_work_originator(w)), EV_STR("list", x->list->dn),
                   EV_INT("recipients", x->served), EV_INT("members", x->next));
    /* The members that were left out may be the very ones whose copies have come back. */
    if (x->next && !x->served && mta_list_end_fruitless_revisit(w, x->recipient, x->list))
        return;
    /* The list may contain nothing but the list of the member who forwards to it. */
    if (!x->served && x->has_loop && follows_redirection &&
        fail_without_taker(w, x->recipient, x->list))
        return;
    succeed(w, x->recipient, mta_list_policy(x->list).own_delivery || !x->served);
}

static bool step(struct mta_work *w, struct mta_task *task)
{
    struct expansion *x = LIST_ITEM(&task->link, struct expansion, task.link);
    struct arena arena;
    int error;

    if (!note_others(w))
        return false;
    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    error = copy_for_some(w, x, &arena);
    arena_free(&arena);
    if (error)
        fail(w, x, error);
    else if (x->next == conf_count(x->list, "members"))
        finish(w, x);
    else
        return w->dry_run && w->dry_run->is_partial;
    return true;
}

static void release(struct mta_task *task)
{
    directory_unref(&LIST_ITEM(&task->link, struct expansion, task.link)->directory);
}

/* Returns the chain of mailboxes whose redirection led to this expansion, because a connector may
 * reject mail that they have redirected. If the message also addresses the list directly, the
 * members must get their copies anyway, so the mailbox that forwards to the list is not added. */
static const struct mta_redirectors *redirectors_of(struct mta_work *w, const struct expansion *x)
{
    const struct mta_claim named = {.fact = MTA_FACT_SERVED, .party = x->list->dn};
    struct mta_redirectors *last;

    if (!mta_is_redirected(w, x->recipient) || mta_claim_exists(w, named))
        return w->routing.redirectors;
    last = mta_work_array(w, 1, sizeof(*last));
    if (last)
        *last = (struct mta_redirectors){mta_work_fields(w, x->recipient), w->routing.redirectors};
    return last;
}

/* "unconfirmed" means that no delivery report of the list stands for those of its members. */
static void track_expansion(struct mta_work *w, const struct expansion *x)
{
    const struct mta_list_policy policy = mta_list_policy(x->list);
    const struct ber_bits *asked = &mta_work_fields(w, x->recipient)->indicators;
    const bool is_confirmed =
        mts_report_rule(asked)->on_success && policy.own_delivery && !policy.deliveries;

    mta_track_work(w, "expanded",
                   json_pack("{s:s, s:s, s:I, s:o*}", "list", x->list->dn, "address",
                             mta_work_recipient(w, x->recipient), "members",
                             (json_int_t)conf_count(x->list, "members"), "unconfirmed",
                             is_confirmed ? NULL : json_true()));
}

static bool begin(struct mta_work *w, const struct expansion *draft, struct ber_list history)
{
    struct expansion *x = arena_alloc(w->arena, sizeof(*x));
    int error = X4_ENOMEM;

    if (x) {
        *x = *draft;
        error = make_envelope(w, x, history);
    }
    if (error || (error = make_pattern(w, x))) {
        fail(w, draft, error);
        return false;
    }
    note_exempted_from_copy(w);
    x->redirectors = redirectors_of(w, x);
    read_passed(w, x, w->arena);
    x->passed[x->passed_count++] = x->list->dn;
    x->directory = directory_ref(w->mta->settings->directory);
    mta_work_add_task(w, &x->task);
    if (w->dry_run) /* No later copy will look for these claims. */
        return true;
    mta_list_claim_route(w, x->recipient, x->list);
    mta_list_deputy_note_expansion(w, x->recipient, x->list);
    track_expansion(w, x);
    return true;
}

/* Thousands of recipients may have been redirected to one list. Its members are read once. */
static void take(struct mta_work *w, const struct expansion *draft, struct ber_list history)
{
    const struct mta_claim begun = {
        .fact = MTA_FACT_BEGUN, .party = draft->list->dn, .passage = "", .number = w->object_id};

    if (mta_claim_is_noted(w, begun))
        succeed(w, draft->recipient, true);
    else if (begin(w, draft, history))
        mta_claim_note(w, begun);
    else
        return;
    note_absent(w, draft->recipient);
    mta_dedup_note_copy(w, draft->recipient, draft->list->dn, true);
}

/* ---- the tests ------------------------------------------------------------------------------- */

static bool accepts(struct mta_work *w, uint32_t i, const struct conf_object *list, size_t depth)
{
    const struct mta_list_refusal r =
        mta_list_refusal(w->mta, list, mta_work_senders(w), mta_work_length(w), depth);

    if (r.error)
        w->error = r.error;
    else if (r.why)
        refuse(w, i, list, r.diagnostic, r.why);
    return !r.error && !r.why;
}

/* Ends a recipient that leads to a list which has already had the message. */
static void end_second_visit(struct mta_work *w, uint32_t i, const struct conf_object *list,
                             bool is_loop)
{
    if (mta_is_redirected(w, i) && fail_without_taker(w, i, list))
        return;
    if (is_loop) {
        if (!mta_is_redirected(w, i))
            log_loop(w, list, mta_work_recipient(w, i));
        mta_dedup_spare_copy(w, i, list->dn);
    } else {
        succeed(w, i, mta_dedup_spare_copy(w, i, list->dn));
    }
}

/* A probe is answered for the list itself, and not for its members (R5.5). */
static void answer_probe(struct mta_work *w, uint32_t i, const struct conf_object *list)
{
    mta_track_deliverable(w, i, list->dn);
    MTA_WORK_EVENT(w, EVENT_PROBE_ANSWERED, EV_STR("mts-id", w->mts_id),
                   EV_INT("recipient", mta_work_recipient_number(w, i)),
                   EV_STR("mailbox", list->dn), EV_STR("to", mta_work_recipient(w, i)));
    succeed(w, i, true);
}

static void decide(struct mta_work *w, uint32_t i, const struct conf_object *list)
{
    const struct ber_list history = mta_work_expansions(w);
    struct expansion x = {.task = {.step = step, .release = release}, .list = list, .recipient = i};
    struct arena scratch;
    bool is_loop;

    /* The history is not read into the work's arena, since a peer may name the list thousands of
     * times. */
    arena_init(&scratch, LIMIT_ENVELOPE_ARENA);
    read_passed(w, &x, &scratch);
    is_loop = has_passed(&x, list->dn);
    arena_free(&scratch);
    if (is_loop || mta_dedup_has_copy(w, i, list->dn)) {
        end_second_visit(w, i, list, is_loop);
    } else if (accepts(w, i, list, history.count)) {
        if (mta_list_is_dead_end(w, i, list, history))
            refuse(w, i, list, MTS_DL_EXPANSION_FAILURE, MTA_TO_AN_EMPTY_LIST);
        else if (w->kind == STORE_PROBE)
            answer_probe(w, i, list);
        else if (mta_dry_run_has_one_path(w))
            w->dry_run->is_partial = true;
        else if (mta_is_in_circle(w, i, false))
            mta_end_circle(w, i);
        else
            take(w, &x, history);
    }
}

void mta_expand(struct mta_work *w, uint32_t i, const struct conf_object *list)
{
    if (mta_dry_run_observe(w, &(struct mta_step){MTA_STEP_LIST, i, .object = list}) &&
        w->dry_run->is_forwarding_only)
        return;
    if (!mta_list_end_hidden_loop(w, i, list) && !mta_list_deputy_fail_unnamed(w, i, list) &&
        mta_dedup_may_deliver(w, i))
        decide(w, i, list);
}
