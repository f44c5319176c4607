/* SPDX-License-Identifier: Apache-2.0 */
/* Answers the API about distribution lists: which lists there are, and whom a message to an address
 * would reach once all nested lists are expanded. Members are taken in the same order as in a real
 * expansion, so a member of several lists is shown under the one through which it would get the
 * message. */
#include "base/error.h"
#include "conf/directory/index/parties.h"
#include "conf/directory/index/quota.h"
#include "management/common/handlers.h"
#include "management/common/printing.h"
#include "management/routing/routing.h"
#include "mta/config/lists.h"
#include "mta/forecast/resolve.h"

enum { ROWS_AT_ONCE = 32 };

enum outcome { MAILBOX, CONNECTOR, LIST, REPEATED, LOOP, FAILS, OUTCOMES };
static const char *const outcome_names[OUTCOMES] = {"mailbox",  "connector", "list",
                                                    "repeated", "loop",      "fails"};

struct row {
    enum outcome outcome;
    const char *to; /* DN */
    const char *why;
};

/* A list whose members are being shown. */
struct level {
    struct list link;
    const struct level *above;
    const struct conf_object *list;     /* NULL: the address that was asked about */
    struct mta_route_question question; /* for each member, without `to` */
    size_t depth, next;
    size_t asked; /* For the members before this index, the quotas have been looked up. */
};

struct expansion {
    struct task task;
    struct mta *mta;
    struct mta_lookups lookups;  /* for one portion of members */
    bool is_waiting, has_waited; /* for these lookups */
    struct directory *directory; /* a snapshot of the lists */
    struct mta_party asked;
    bool has_originator;
    struct mts_envelope envelope;
    int64_t rows_left;
    bool only_failing;
    struct level top;
    struct list levels;
    struct level *current;         /* NULL: between two portions of members */
    struct arena portion;          /* lasts for the rows that are printed at once */
    struct mta_choices choices;    /* the routes chosen so far, in that arena */
    const struct level *chosen_at; /* the list for whose members they were chosen */
    json_t *served;                /* key of a party: name of the list that serves it */
    int64_t count[OUTCOMES];
    int error;
};

static const struct mts_envelope *sent_as(const struct expansion *w, const struct level *at)
{
    return w->has_originator ? at->question.sent_as : NULL;
}

static int descend(struct expansion *w, struct level *at, const struct conf_object *list)
{
    struct level *below = arena_alloc(&w->task.arena, sizeof(*below));

    if (!below)
        return X4_ENOMEM;
    *below =
        (struct level){.above = at, .list = list, .question = at->question, .depth = at->depth + 1};
    /* The nested list is expanded before the remaining portions of the list that contains it. */
    list_push_back(at->list ? &at->link : &w->levels, &below->link);
    return mta_question_expand(&below->question, list, &w->task.arena);
}

static struct row enter(struct expansion *w, struct level *at, const struct conf_object *list)
{
    const struct mta_list_refusal r = mta_list_refusal(
        w->mta, list, (struct mta_senders){sent_as(w, at)}, at->question.content_len, at->depth);

    w->error = r.error || r.why ? r.error : descend(w, at, list);
    return (struct row){r.why ? FAILS : LIST, list->dn, r.why};
}

static struct row route(struct expansion *w, const struct level *at, const struct or_address *to,
                        struct arena *arena)
{
    struct mta_route_question q = at->question;
    struct mta_route_resolved f;
    const struct mta_route_explained *e = &f.end.route;
    const char *why;

    if (w->chosen_at != at)
        w->choices = (struct mta_choices){.arena = &w->portion};
    w->chosen_at = at;
    q.to = to;
    w->error = mta_route_resolve(&w->lookups, q, arena, &f);
    if (w->error)
        return (struct row){.outcome = FAILS};
    if (e->no_route)
        return (struct row){FAILS, e->list && !f.count ? e->list : e->mailbox, e->no_route};
    why = f.count ? arena_printf(arena, "redirected: %s", f.redirection[0].why) : NULL;
    if (f.copy_to)
        why = arena_printf(arena, "%s%sthe forwarding recipient gets a copy", why ? why : "",
                           why ? "; " : "");
    if (e->chosen >= 0)
        return (struct row){CONNECTOR, e->candidate[e->chosen].connector, why};
    return e->list ? (struct row){LIST, e->list, why} : (struct row){MAILBOX, e->mailbox, why};
}

static struct row decide(struct expansion *w, struct level *at, const struct mta_party *party,
                         struct arena *arena)
{
    const char *server = x4_json_text(w->served, party->key);
    const bool is_list = mta_party_is_list(party);
    struct row row;

    for (const struct level *l = at; is_list && l; l = l->above) {
        if (l->list == party->object)
            return (struct row){LOOP, l->list->dn,
                                "the message has already passed through this list"};
    }
    if (server)
        return (struct row){REPEATED, NULL, arena_printf(arena, "already a member of %s", server)};
    row = route(w, at, &party->name.address, arena);
    if (is_list && row.outcome == LIST && !row.why) /* No rule has redirected the list's mail. */
        row = enter(w, at, party->object);
    /* A list that refuses mail from one list may accept it from another. */
    if (at->list && !(is_list && row.outcome == FAILS) &&
        json_object_set_new_nocheck(w->served, party->key, json_string(conf_dn_leaf(at->list->dn))))
        w->error = X4_ENOMEM;
    return row;
}

static void print_row(struct expansion *w, struct level *at, const struct mta_party *party,
                      struct arena *arena, struct buf *out)
{
    const struct row row = decide(w, at, party, arena);
    const char *outcome = outcome_names[row.outcome];

    w->count[row.outcome]++;
    if (w->error || w->rows_left == 0 || (w->only_failing && row.outcome != FAILS))
        return;
    w->rows_left--;
    control_print(json_pack("{s:o, s:s*, s:s, s:s*, s:s*}", "address",
                            control_address(&party->name.address), "list",
                            at->list ? at->list->dn : NULL, "outcome", outcome, "to", row.to, "why",
                            row.why),
                  &w->task.any, out);
}

/* ---- quotas ---------------------------------------------------------------------------------- */

static void fetched(void *expansion, int error)
{
    struct expansion *w = expansion;

    w->error = error;
    w->is_waiting = false;
    if (task_release(w))
        admin_reply_resume(w->task.reply);
}

static bool may_redirect_or_be_full(const struct mta *mta, const struct conf_object *recipient)
{
    if (recipient->class_->id == CONF_CONTACT)
        return true;
    if (recipient->class_->id != CONF_MAILBOX)
        return false;
    return conf_int(recipient, "quota") ||
           conf_size_quota(mta_directory(mta), mta_server(mta), recipient) ||
           conf_any_deputy(recipient);
}

static void ask_about(struct expansion *w, const struct level *at, const struct mta_party *party,
                      struct arena *arena)
{
    if (party->object && may_redirect_or_be_full(w->mta, party->object))
        (void)route(w, at, &party->name.address, arena);
}

/* A row that has been printed cannot be taken back. So the next portion of members is first routed
 * on trial, to learn which mailboxes have a quota and must be counted. Returns false while the
 * store counts them. */
static bool knows_quotas(struct expansion *w, struct level *at)
{
    const size_t count = at->list ? conf_count(at->list, "members") : 1;
    const size_t end =
        count - at->next < MTA_MEMBERS_AT_ONCE ? count : at->next + MTA_MEMBERS_AT_ONCE;

    if (at->next < at->asked)
        return true;
    if (!w->has_waited) {
        mta_lookups_free(&w->lookups);
        mta_lookups_init(&w->lookups, w->mta);
    }
    mta_lookups_begin(&w->lookups);
    for (size_t n = at->next; n < end && !w->error; n++) {
        struct mta_party party = w->asked;
        struct arena arena;

        arena_init(&arena, CONTROL_ARENA);
        if (at->list)
            w->error = mta_party_read(w->directory, at->list, conf_item(at->list, "members", n),
                                      &arena, &party);
        if (!w->error)
            ask_about(w, at, &party, &arena);
        arena_free(&arena);
    }
    w->is_waiting = w->has_waited = !w->error && mta_lookups_are_incomplete(&w->lookups);
    if (!w->is_waiting) {
        at->asked = end;
        return !w->error;
    }
    task_hold(w);
    mta_lookups_fetch(&w->lookups, fetched, w);
    return false;
}

/* ---- the answer ------------------------------------------------------------------------------ */

static void print_member(struct expansion *w, struct arena *arena, struct buf *out)
{
    struct level *at = w->current ? w->current : LIST_ITEM(w->levels.next, struct level, link);
    struct mta_party member;

    w->current = NULL;
    if (at->next == conf_count(at->list, "members")) {
        list_remove(&at->link);
        return;
    }
    if (!knows_quotas(w, at))
        return;
    w->error = mta_party_read(w->directory, at->list, conf_item(at->list, "members", at->next++),
                              arena, &member);
    if (!w->error)
        print_row(w, at, &member, arena, out);
    if (at->next % MTA_MEMBERS_AT_ONCE)
        w->current = at;
}

static bool print_some(void *ctx, struct buf *out)
{
    struct expansion *w = ctx;

    if (w->is_waiting)
        return true;
    arena_init(&w->portion, CONTROL_ARENA);
    w->chosen_at = NULL;
    if (w->top.next) {
        buf_text(out, " ");
    } else if (!w->error && knows_quotas(w, &w->top)) {
        buf_text(out, "{\"items\":[");
        w->top.next++;
        print_row(w, &w->top, &w->asked, &w->task.arena, out);
    }
    for (int n = 0; n < ROWS_AT_ONCE && !w->error && !w->is_waiting && !list_empty(&w->levels);
         n++) {
        struct arena arena;

        arena_init(&arena, CONTROL_ARENA);
        print_member(w, &arena, out);
        arena_free(&arena);
    }
    arena_free(&w->portion);
    if (w->error)
        out->error = w->error;
    else if (w->is_waiting || !list_empty(&w->levels))
        return true;
    buf_text(out, "],\"totals\":{");
    for (int i = 0; i < OUTCOMES; i++)
        buf_printf(out, "%s\"%s\":%lld", i ? "," : "", outcome_names[i], (long long)w->count[i]);
    buf_text(out, "}}");
    return false;
}

static void clear(void *ctx)
{
    mta_lookups_free(&((struct expansion *)ctx)->lookups);
}

static void answer(struct expansion *w, const char *address, const char *originator)
{
    const char *error_prefix = conf_typed_kind(address) == CONF_TYPED_NAME ? "" : "address: ";
    struct or_name name;

    w->has_originator = originator != NULL;
    if (!control_read_name(w, error_prefix, (struct conf_typed){address, ADDRESS_HEADING}, &name))
        return;
    if (originator &&
        !control_read_name(w, "originator: ", (struct conf_typed){originator, ADDRESS_ORIGINATOR},
                           &w->envelope.originator))
        return;
    w->error = mta_party_of(w->directory, &name, &w->task.arena, &w->asked);
    if (w->error)
        task_finish(w, w->error);
    else
        admin_reply_pieces(w->task.reply,
                           &(struct admin_pieces){"application/json", print_some, task_free, w});
}

void control_expansion(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct expansion *w = task_new(ctx, reply, sizeof(*w), clear);
    const char *address = admin_query_text(query, "address");

    if (!w)
        return;
    w->mta = control_mta(ctx);
    w->directory = task_directory(w);
    w->top.question =
        (struct mta_route_question){.content_len = (uint64_t)admin_query_int(query, "size", 0),
                                    .sent_as = &w->envelope,
                                    .is_brief = true,
                                    .choices = &w->choices};
    w->rows_left = admin_query_int(query, "limit", INT64_MAX);
    w->only_failing = admin_query_flag(query, "failing");
    w->served = task_keep(w, json_object());
    mta_lookups_init(&w->lookups, w->mta);
    list_init(&w->levels);
    if (!control_read_source(w, query, &w->top.question.from))
        return;
    if (address)
        answer(w, address, admin_query_text(query, "originator"));
    else
        task_refuse(w, X4_ESYNTAX, "address: missing");
}

static json_t *list_json(struct control *c, const struct conf_object *list, const json_t *data)
{
    (void)c;
    (void)data;
    return json_pack("{s:s, s:s, s:s*, s:I}", "list", list->dn, "address",
                     conf_item(list, "addresses", 0), "owner", conf_str(list, "owner"), "members",
                     (json_int_t)conf_count(list, "members"));
}

void control_lists(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    (void)query;
    control_list_objects(ctx, CONF_LIST, list_json, NULL, reply);
}
