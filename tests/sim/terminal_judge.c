/* SPDX-License-Identifier: Apache-2.0 */
/* What must hold of all that terminals are given (terminal.h). It is judged by what they see. Each
 * entry goes to the ledger once, in the form that the API has for it, so one that is missing,
 * doubled or in the wrong mailbox breaks the invariants of letters. */
#include "base/hash.h"
#include "cause.h"
#include "convert.h"
#include "deputies.h"
#include "memory_store/reads.h"
#include "robot_report.h"
#include "ua/envelope_json.h"
#include "ua/json_text.h"
#include "world.h"

#include <stdio.h>
#include <stdlib.h>

enum { DELETING_MS = 60 * 1000 }; /* after so long an MTA has stored that a delivery is done */

static int mailbox_of(const struct sim_terminal *t)
{
    return t->node * 100 + t->user;
}

/* Goes through the entries that the terminals of its mailbox know; NULL is before and after all. */
static struct sim_handed *next_of(const struct sim_terminal *t, const struct sim_handed *before)
{
    const struct sim_terminals *all = &t->world->terminals;

    for (size_t i = before ? (size_t)(before - all->handed) + 1 : 0; i < all->handed_count; i++) {
        if (all->handed[i].mailbox == mailbox_of(t))
            return &all->handed[i];
    }
    return NULL;
}

static struct sim_handed *numbered(const struct sim_terminal *t, int64_t number)
{
    struct sim_handed *h = next_of(t, NULL);

    while (h && h->number != number)
        h = next_of(t, h);
    return h;
}

/* ---- envelopes as the ledger takes them ------------------------------------------------------ */

static int address_of(const struct or_name *name)
{
    json_t *text = ua_address(name);
    const int address = sim_address_in(slice_str(json_string_value(text)));

    json_decref(text);
    return address;
}

/* Users are not told the numbers of recipients, but the name that the originator has written. */
static json_int_t number_of(const struct sim_letter *l, const struct or_name *actual,
                            const struct or_name *intended)
{
    const int address = address_of(intended ? intended : actual);

    for (unsigned i = 0; i < l->entry->to_count; i++) {
        if (l->entry->to[i] == address)
            return i + 1;
    }
    return l->entry->to_count == 1;
}

static json_t *id_of(const struct mts_identifier *identifier)
{
    struct buf text;
    json_t *id;

    buf_init(&text, SIM_TERMINAL_OCTETS);
    mts_identifier_print(identifier, &text);
    id = json_string(buf_cstr(&text));
    buf_free(&text);
    return id;
}

/* Reports on a member of lists are told apart by the way that the letter has taken to him. */
static json_int_t way_of(const struct mts_report_content *report)
{
    const struct mts_extension *extensions = report->extensions.items;
    uint64_t hash = HASH_START;

    for (size_t i = 0; i < report->extensions.count; i++)
        hash = hash_octets(hash, extensions[i].raw);
    return (json_int_t)(hash >> 1);
}

static json_t *describe_report(const struct sim_world *w, const struct sim_letter *l,
                               const struct mts_report_content *report)
{
    const struct mts_reported_recipient *r = report->recipients.items;
    const bool has_lists = sim_lists_reach(w->plan, l->entry, NULL, NULL).lists;
    json_t *results = json_array();

    for (size_t i = 0; i < report->recipients.count; i++) {
        struct mts_reported_recipient one = r[i];
        const bool is_from_robot = slice_eq(one.supplementary, SLICE_LIT(SIM_FROM_ROBOT));

        one.number =
            has_lists ? way_of(report) : number_of(l, &one.actual, one.originally_intended);
        json_array_append_new(
            results,
            ua_reported(&one, is_from_robot ? json_string(SIM_FROM_ROBOT) : NULL, l->written_ms));
    }
    return json_pack("{s:o, s:o}", "subject-mts-id", id_of(&report->subject), "results", results);
}

static json_t *describe_message(const struct sim_letter *l, const struct p3_message_delivery *m)
{
    return json_pack("{s:o, s:o, s:{s:I}}", "mts-id", id_of(&m->identifier), "delivered-ms",
                     ua_time(m->time, l->written_ms), "this-recipient", "number",
                     number_of(l, &m->fields.this_recipient, m->fields.originally_intended));
}

/* ---- each entry once ------------------------------------------------------------------------- */

void sim_terminal_cut_off(struct sim_terminal *t)
{
    if (t->last_taken && t->world->terminals.handed[t->last_taken - 1].taker == t)
        t->world->terminals.handed[t->last_taken - 1].was_cut_off = true;
}

/* A node that is taken for dead can delete nothing, but keeps its users until it finds that out. */
static bool is_stuck_at_dead_node(const struct sim_world *w, const struct sim_handed *h)
{
    if (h->taker->node != w->cluster.number ||
        h->taker->last_taken != (size_t)(h - w->terminals.handed) + 1)
        return false;
    for (unsigned i = 0; i < w->cluster.members; i++) {
        if (w->cluster.member[i].taken && w->cluster.member[i].node->running)
            return true;
    }
    return false;
}

/* The terminal that has answered may not know yet that its association is broken. */
static bool may_be_delivered_again(const struct sim_terminal *t, const struct sim_handed *h)
{
    bool is_in_doubt = h->was_cut_off || is_stuck_at_dead_node(t->world, h);

    SIM_NOTES(n, t->world)
    {
        is_in_doubt |= n->seen == SIM_INTERRUPTED && n->node == t->node &&
                       n->at >= h->taken_at - DELETING_MS && n->at <= h->taken_at + DELETING_MS;
    }
    return is_in_doubt && sim_excuse(t->world, SIM_X_RESULT_LOST, h->letter->serial);
}

/* One entry may be both fetched and delivered, if its mailbox has terminals of both kinds. */
static struct sim_handed *find_same(const struct sim_terminal *t, const struct sim_handed *got)
{
    struct sim_handed *h = got->number ? numbered(t, got->number) : NULL;

    if (h && (h->letter != got->letter || !json_equal(h->entry, got->entry)))
        sim_violated(t->world, "number-once", got->letter->serial,
                     "%s has fetched it as %lld, which was the number of letter %u", t->label,
                     (long long)got->number, h->letter->serial);
    if (h)
        return h;
    while ((h = next_of(t, h)) != NULL) {
        if (h->letter == got->letter && json_equal(h->entry, got->entry) &&
            (got->number ? !h->number : !h->taker || may_be_delivered_again(t, h)))
            return h;
    }
    return NULL;
}

static void note_entry(struct sim_terminal *t, const struct sim_handed *got)
{
    struct sim_terminals *all = &t->world->terminals;
    struct sim_handed *h = find_same(t, got);

    if (h) {
        json_decref(got->entry);
    } else {
        all->handed = reallocarray(all->handed, all->handed_count + 1, sizeof(*h));
        if (!all->handed)
            abort();
        h = &all->handed[all->handed_count++];
        *h = *got;
    }
    if (got->number) {
        h->number = got->number;
        return;
    }
    h->taker = t;
    h->taken_at = sim_now(t->world);
    h->was_cut_off = false;
    t->last_taken = (size_t)(h - all->handed) + 1;
}

static void check_message(const struct sim_terminal *t, const struct sim_letter *l,
                          const struct ipm_delivery_fields *fields)
{
    if (address_of(&fields->this_recipient) != mailbox_of(t))
        sim_violated(t->world, "private", l->serial, "%s has the copy for %d", t->label,
                     address_of(&fields->this_recipient));
    if (fields->other_recipients.count && !sim_get(l->entry, "disclose"))
        sim_violated(t->world, "private", l->serial, "%s sees its other recipients", t->label);
    if (sim_is_text(l))
        sim_text_check(t->world, l, buf_view(&t->content), t->node);
    else
        sim_ledger_compare(t->world, l, buf_view(&t->content), t->label);
}

void sim_terminal_got(struct sim_terminal *t, const struct agent_object *object, int64_t number)
{
    const struct p3_message_delivery *message = object->message;
    const struct slice id =
        message ? message->fields.content_identifier : object->report->content_identifier;
    struct sim_handed got = {mailbox_of(t), .number = number};
    char text[32];

    snprintf(text, sizeof(text), "%.*s", SLICE_ARG(id));
    got.letter = sim_ledger_find(t->world, text, t->label);
    if (!got.letter)
        return;
    sim_say(t->world, NULL, "%s has %sletter %u, number %lld", t->label,
            message ? "" : "a report on ", got.letter->serial, (long long)number);
    got.entry = message ? describe_message(got.letter, message)
                        : describe_report(t->world, got.letter, object->report);
    sim_ledger_learn_id(t->world, got.letter, got.entry);
    if (message)
        check_message(t, got.letter, &message->fields);
    else if (t->content.len)
        sim_ledger_compare(t->world, got.letter, buf_view(&t->content), t->label);
    note_entry(t, &got);
}

void sim_terminal_got_child(struct sim_terminal *t, int64_t parent)
{
    const struct sim_handed *h = numbered(t, parent);

    if (h)
        sim_ledger_compare(t->world, h->letter, buf_view(&t->content), t->label);
}

void sim_terminal_deleted(struct sim_terminal *t, int64_t number)
{
    struct sim_handed *h = numbered(t, number);

    if (h && !h->deleted_in)
        h->deleted_in = t->world->result->steps;
}

void sim_terminal_saw(struct sim_terminal *t, int64_t number)
{
    const struct sim_handed *h = numbered(t, number);

    if (h && h->deleted_in && h->deleted_in < t->asked_in)
        sim_violated(t->world, "number-once", h->letter->serial, "%s lists %lld after its deletion",
                     t->label, (long long)number);
}

/* ---- at the end ------------------------------------------------------------------------------ */

/* How many of the entries that terminals have got are to stay in the mailbox. */
static int64_t kept(const struct sim_terminal *t)
{
    const struct sim_terminals *all = &t->world->terminals;
    int64_t count = 0;

    for (unsigned i = 0; i < all->count; i++) {
        if (mailbox_of(&all->terminal[i]) == mailbox_of(t) && all->terminal[i].habit != SIM_KEEPS)
            return 0;
    }
    for (const struct sim_handed *h = NULL; (h = next_of(t, h)) != NULL;)
        count++;
    return count;
}

/* -1: the store cannot be asked. */
static int64_t stored(const struct sim_terminal *t)
{
    const struct sim_node *n = &t->world->node[t->node];
    struct store_total total;
    char dn[SIM_DN];
    int error;

    if (!n->running)
        return -1;
    snprintf(dn, sizeof(dn), SIM_RECIPIENTS "U%d", t->user);
    sim_node_allow_reads(n);
    error = store_get_total(n->store, slice_str(dn), &total);
    sim_node_forbid_reads(n);
    return error ? -1 : total.entries;
}

bool sim_terminals_have_all(const struct sim_world *w)
{
    bool have_all = sim_is_quiet(w);

    for (unsigned i = 0; have_all && i < w->terminals.count; i++)
        have_all = stored(&w->terminals.terminal[i]) == kept(&w->terminals.terminal[i]);
    return have_all;
}

void sim_terminals_check(struct sim_world *w)
{
    for (unsigned i = 0; i < w->terminals.count && !w->result->failed; i++) {
        const struct sim_terminal *t = &w->terminals.terminal[i];
        const struct sim_entry *deputy = sim_deputy_of(w->plan, mailbox_of(t));

        if (stored(t) != kept(t))
            sim_violated(w, "handed-over", 0, "the mailbox of %s has %lld entries instead of %lld",
                         t->label, (long long)stored(t), (long long)kept(t));
        if (deputy && kept(t) > sim_get(deputy, "quota"))
            sim_violated(w, "limits", 0, "%s has kept %lld entries", t->label, (long long)kept(t));
    }
}

void sim_terminals_collect(struct sim_world *w)
{
    struct sim_terminals *all = &w->terminals;

    for (size_t i = 0; i < all->handed_count; i++) {
        sim_ledger_handed(w, all->handed[i].mailbox, all->handed[i].letter, all->handed[i].entry);
        json_decref(all->handed[i].entry);
    }
    w->result->handed = all->handed_count;
    free(all->handed);
    all->handed = NULL;
    all->handed_count = 0;
}
