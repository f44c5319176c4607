/* SPDX-License-Identifier: Apache-2.0 */
/* Answers the API about distribution lists: which lists there are, and whom a message to an address
 * would reach once all nested lists are expanded. Members are taken in the same order as in a real
 * expansion, so a member of several lists is shown under the one through which it would get the
 * message. Each member gets a dry run of its own, so that a list of any size can be streamed. */
#include "base/error.h"
#include "conf/directory/index/parties.h"
#include "conf/directory/index/quota.h"
#include "conf/directory/rules/rules.h"
#include "management/common/handlers.h"
#include "management/common/printing.h"
#include "management/routing/routing.h"
#include "mta/config/lists.h"
#include "mta/forecast/forecast.h"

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
    bool is_copy;
    const char *held_by; /* the name of a rule, or NULL */
    size_t next;
    size_t asked; /* For the members before this index, the quotas have been looked up. */
};

struct expansion {
    struct task task;
    struct mta *mta;
    struct mta_lookups lookups;  /* for one portion of members */
    bool is_waiting, has_waited; /* for these lookups */
    struct directory *directory; /* a snapshot of the lists */
    struct mta_party asked;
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
    json_t *reached;               /* the DNs of the mailboxes and lists that have the message */
    json_t *returns;               /* DN of a list: the result of why_return_fails() */
    int64_t count[OUTCOMES];
    int error;
};

/* ---- the path of one member's mail ----------------------------------------------------------- */

/* The addresses that the mail for a member has passed, beginning with the member's own. */
struct path {
    struct level *at;
    struct arena *arena;
    const struct or_address *address[MTA_REDIRECTIONS + 1];
    size_t count;
    bool is_copy;        /* A mailbox on the path has kept the message. */
    const char *held_by; /* the name of a rule, or NULL */
};

static struct path begin_path(struct level *at, const struct mta_party *party, struct arena *arena)
{
    return (struct path){at, arena, {&party->name.address}, 1, at->is_copy, at->held_by};
}

/* Returns false if the mail may not be redirected again (R3.3d), or if out of memory. */
static bool extend(struct expansion *w, struct path *path, const struct or_address *to)
{
    struct or_address *kept;

    if (path->count > MTA_REDIRECTIONS)
        return false;
    kept = arena_alloc(path->arena, sizeof(*kept));
    if (!kept) {
        w->error = X4_ENOMEM;
        return false;
    }
    *kept = *to;
    path->address[path->count++] = kept;
    return true;
}

/* Turns the question for the members into the question for the last address of the path. */
static int ask_at_end(const struct path *path, struct mta_route_question *q, struct arena *arena)
{
    int error = X4_OK;

    q->to = path->address[0];
    for (size_t n = 1; n < path->count && !error; n++) {
        error = mta_question_redirect(q, arena);
        q->to = path->address[n];
    }
    return error;
}

/* Returns 1 if a copy from the end of the path to this name would loop, 0 if not, or an error. */
static int copy_loops(const struct expansion *w, const struct path *path, const struct or_name *to)
{
    struct mta_route_question q = path->at->question;
    struct mta_question_mail mail;
    struct ber_list history;
    int error = ask_at_end(path, &q, path->arena);

    if (error)
        return error;
    mta_question_mail(&q, &mail);
    error = mta_redirection_record(&mail.recipient, MTS_REDIRECT_RECIPIENT_ASSIGNED, q.at_ms,
                                   path->arena, &history);
    return error ? error : mta_redirection_loops(w->directory, &history, to, true, path->arena);
}

/* Continues the path with the copy that its last mailbox forwards. Returns false if there is
 * none. */
static bool follow_copy(struct expansion *w, struct path *path, const char *copy_to)
{
    struct or_name to;
    int result;

    if (w->error || !copy_to)
        return false;
    path->is_copy = true;
    result = or_name_parse(slice_str(copy_to), path->arena, &to, NULL);
    if (result == X4_OK)
        result = copy_loops(w, path, &to);
    if (result < 0)
        w->error = result;
    return result == 0 && extend(w, path, &to.address);
}

/* Makes a dry run from the last address of the path, and extends the path to where that run ends:
 * at a mailbox, a connector, a list or a failure. */
static void resolve(struct expansion *w, struct path *path, struct mta_route_resolved *out)
{
    struct mta_route_question q = path->at->question;

    if (w->chosen_at != path->at)
        w->choices = (struct mta_choices){.arena = &w->portion};
    w->chosen_at = path->at;
    q.choices = path->count == 1 ? &w->choices : NULL;
    w->error = ask_at_end(path, &q, path->arena);
    if (!w->error)
        w->error = mta_route_resolve(&w->lookups, q, path->arena, out);
    for (size_t n = 0; !w->error && n < out->count; n++)
        extend(w, path, &out->redirection[n].to);
    for (size_t n = 0; !w->error && !path->held_by && n < out->rule_count; n++) {
        if (out->rules[n].rule->action == CONF_HOLD && !out->rules[n].is_uncertain)
            path->held_by = conf_dn_leaf(out->rules[n].rule->object->dn);
    }
}

/* ---- lists ----------------------------------------------------------------------------------- */

static int descend(struct expansion *w, const struct path *path, const struct conf_object *list)
{
    struct level *at = path->at, *below = arena_alloc(&w->task.arena, sizeof(*below));
    int error;

    if (!below)
        return X4_ENOMEM;
    *below = (struct level){
        .above = at, .list = list, .question = at->question, .is_copy = path->is_copy};
    /* The rule may be removed before the members are shown. */
    if (path->held_by) {
        below->held_by = arena_str(&w->task.arena, slice_str(path->held_by));
        if (!below->held_by)
            return X4_ENOMEM;
    }
    /* The nested list is expanded before the remaining portions of the list that contains it. */
    list_push_back(at->list ? &at->link : &w->levels, &below->link);
    error = ask_at_end(path, &below->question, &w->task.arena);
    return error ? error : mta_question_expand(&below->question, list, &w->task.arena);
}

static bool has_passed(const struct level *at, const struct conf_object *list)
{
    while (at && at->list != list)
        at = at->above;
    return at != NULL;
}

/* Mail that is redirected to a list which has already had it bounces if no member takes it. Returns
 * the reason for that bounce, or NULL. The dry run must be able to look at the members, so its
 * result is kept: thousands of members may forward to the list. */
static const char *why_return_fails(struct expansion *w, const struct path *path,
                                    const struct conf_object *list)
{
    const json_t *known = json_object_get(w->returns, list->dn);
    struct mta_route_question q = path->at->question;
    struct mta_forecast forecast = {.limit = MTA_MEMBERS_AT_ONCE + 1};
    const char *why;

    if (known)
        return json_string_value(known);
    if (!has_passed(path->at, list))
        w->error = mta_question_expand(&q, list, path->arena);
    if (!w->error)
        w->error = ask_at_end(path, &q, path->arena);
    if (!w->error)
        w->error = mta_forecast(&w->lookups, q, path->arena, &forecast);
    if (w->error)
        return NULL;
    why = forecast.ends && forecast.ends->obstacle == MTA_OBSTACLE_LOOP ? forecast.ends->why : NULL;
    if (json_object_set_new_nocheck(w->returns, list->dn, why ? json_string(why) : json_null()))
        w->error = X4_ENOMEM;
    return why;
}

/* ---- the rows -------------------------------------------------------------------------------- */

static struct row loop_at(const struct conf_object *list)
{
    return (struct row){LOOP, list->dn, "the message has already passed through this list"};
}

/* Returns the row for a path that ends at a local mailbox or list. */
static struct row arrive(struct expansion *w, const struct path *path, const char *dn, bool is_list)
{
    /* A list that was created after the snapshot is not expanded. */
    const struct conf_object *list = is_list ? directory_find(w->directory, dn) : NULL;
    const char *failure = NULL;

    if (!json_object_get(w->reached, dn)) {
        if (json_object_set_new_nocheck(w->reached, dn, json_true()))
            w->error = X4_ENOMEM;
        else if (list)
            w->error = descend(w, path, list);
        return (struct row){is_list ? LIST : MAILBOX, dn};
    }
    if (list && path->count > 1 && !path->is_copy)
        failure = why_return_fails(w, path, list);
    if (failure)
        return (struct row){FAILS, dn, failure};
    if (list && has_passed(path->at, list))
        return loop_at(list);
    return (struct row){REPEATED, dn, "already gets the message"};
}

static struct row end_of(struct expansion *w, const struct path *path,
                         const struct mta_route_explained *route)
{
    const char *local = route->list ? route->list : route->mailbox;

    if (route->no_route)
        return (struct row){FAILS, local, route->no_route};
    if (route->chosen >= 0)
        return (struct row){CONNECTOR, route->candidate[route->chosen].connector};
    return local ? arrive(w, path, local, route->list != NULL) : (struct row){.outcome = MAILBOX};
}

static void prepend_reason(struct row *row, struct arena *arena, const char *reason)
{
    row->why = row->why && reason ? arena_printf(arena, "%s; %s", reason, row->why) : reason;
}

static void explain(struct row *row, const struct path *path, const struct mta_route_resolved *f)
{
    struct arena *arena = path->arena;

    if (path->held_by)
        prepend_reason(
            row, arena,
            arena_printf(arena, "held by the rule %s until it is released", path->held_by));
    if (f->count && row->outcome != FAILS)
        prepend_reason(row, arena, arena_printf(arena, "redirected: %s", f->redirection[0].why));
    if (path->is_copy)
        prepend_reason(row, arena, "forwarded copy");
}

static void print_row(struct expansion *w, const struct path *path, struct row row, struct buf *out)
{
    const struct conf_object *list = path->at->list;

    w->count[row.outcome]++;
    if (w->error || w->rows_left == 0 || (w->only_failing && row.outcome != FAILS))
        return;
    w->rows_left--;
    control_print(json_pack("{s:o, s:s*, s:s, s:s*, s:s*}", "address",
                            control_address(path->address[0]), "list", list ? list->dn : NULL,
                            "outcome", outcome_names[row.outcome], "to", row.to, "why", row.why),
                  &w->task.any, out);
}

/* Prints the row for the mail itself, and one more for each copy that a mailbox forwards. Returns
 * the outcome of the first row. */
static enum outcome print_path(struct expansion *w, struct path *path, struct buf *out)
{
    struct mta_route_resolved f;
    struct row row;

    resolve(w, path, &f);
    if (w->error)
        return FAILS;
    row = end_of(w, path, &f.end.route);
    explain(&row, path, &f);
    print_row(w, path, row, out);
    if (row.outcome == MAILBOX && follow_copy(w, path, f.copy_to))
        print_path(w, path, out);
    return row.outcome;
}

static void print_party(struct expansion *w, struct level *at, const struct mta_party *party,
                        struct arena *arena, struct buf *out)
{
    const char *server = x4_json_text(w->served, party->key);
    const bool is_list = mta_party_is_list(party);
    struct path path = begin_path(at, party, arena);
    enum outcome outcome;

    if (is_list && has_passed(at, party->object)) {
        print_row(w, &path, loop_at(party->object), out);
        return;
    }
    if (server) {
        const char *why = arena_printf(arena, "already a member of %s", server);

        print_row(w, &path, (struct row){REPEATED, NULL, why}, out);
        return;
    }
    outcome = print_path(w, &path, out);
    /* A list that refuses mail from one list may accept it from another. A member that forwards to
     * a list gets another copy if it is a member of that list too. */
    if (!at->list || outcome == (is_list ? FAILS : LIST))
        return;
    if (json_object_set_new_nocheck(w->served, party->key, json_string(conf_dn_leaf(at->list->dn))))
        w->error = X4_ENOMEM;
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

static void ask_about(struct expansion *w, struct level *at, const struct mta_party *party,
                      struct arena *arena)
{
    struct path path = begin_path(at, party, arena);
    struct mta_route_resolved f;

    if (!party->object || !may_redirect_or_be_full(w->mta, party->object))
        return;
    do
        resolve(w, &path, &f);
    while (!w->error && follow_copy(w, &path, f.copy_to));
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
        print_party(w, at, &member, arena, out);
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
        print_party(w, &w->top, &w->asked, &w->task.arena, out);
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
                                    .is_brief = true};
    w->rows_left = admin_query_int(query, "limit", INT64_MAX);
    w->only_failing = admin_query_flag(query, "failing");
    w->served = task_keep(w, json_object());
    w->reached = task_keep(w, json_object());
    w->returns = task_keep(w, json_object());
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
