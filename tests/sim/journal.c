/* SPDX-License-Identifier: Apache-2.0 */
#include "journal.h"

#include "in_doubt.h"
#include "mta/active/cluster.h"
#include "mts/report.h"
#include "returns.h"
#include "world.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { KIB = 1024, FIRST_ROOM = 256 };

uint64_t sim_id(struct slice mts_id)
{
    uint64_t digest = 0xcbf29ce484222325u; /* FNV-1a */

    for (size_t i = 0; i < mts_id.len; i++)
        digest = (digest ^ mts_id.p[i]) * 0x100000001b3u;
    return mts_id.len ? digest : 0;
}

/* 0: the text does not have the word. */
static int number_after(const char *text, const char *word)
{
    const char *at = strstr(text, word);

    return at ? (int)strtol(at + strlen(word), NULL, 10) : 0;
}

int sim_address_in(struct slice text)
{
    char copy[SIM_ADDRESS];
    int node;

    snprintf(copy, sizeof(copy), "%.*s", SLICE_ARG(text));
    if (!strstr(copy, "S=U"))
        return 0;
    if (strstr(copy, "PRMD=R"))
        node = SIM_ROBOT_NODE + number_after(copy, "PRMD=R");
    else
        node = number_after(copy, strstr(copy, "O=N") ? "O=N" : "PRMD=P");
    return node * 100 + number_after(copy, "S=U");
}

/* The node or robot behind a connector; 0: it is none. */
static int peer_of(struct slice connector)
{
    char dn[SIM_DN];

    snprintf(dn, sizeof(dn), "%.*s", SLICE_ARG(connector));
    if (strstr(dn, SIM_CONNECTIONS "R"))
        return SIM_ROBOT_NODE + number_after(dn, SIM_CONNECTIONS "R");
    return number_after(dn, SIM_CONNECTIONS "N");
}

static const struct event_field *field_of(const struct event_record *r, const char *name)
{
    for (size_t i = 0; i < r->count; i++) {
        if (strcmp(r->fields[i].name, name) == 0)
            return &r->fields[i];
    }
    return NULL;
}

struct slice sim_event_text(const struct event_record *r, const char *field)
{
    const struct event_field *f = field_of(r, field);

    return f ? f->text : SLICE_NONE;
}

int64_t sim_event_number(const struct event_record *r, const char *field)
{
    const struct event_field *f = field_of(r, field);

    return f ? f->number : 0;
}

/* It has its block from the start, because a block more in an idle world counts as a leak. */
void sim_journal_init(struct sim_journal *j)
{
    *j = (struct sim_journal){.note = malloc(FIRST_ROOM * sizeof(*j->note)), .room = FIRST_ROOM};
    if (!j->note)
        abort();
}

void sim_journal_free(struct sim_journal *j)
{
    free(j->note);
    *j = (struct sim_journal){.note = NULL};
}

static int64_t lower_limit(int64_t octets, const struct conf_object *o)
{
    const int64_t limit = conf_int(o, "message-size-limit") * KIB;

    return limit && limit < octets ? limit : octets;
}

static struct sim_terms *terms_with(struct sim_moment *m, int peer)
{
    struct sim_terms *t = m->terms;

    while (t < m->terms + m->peers && t->peer != peer)
        t++;
    if (t == m->terms + m->peers) {
        assert(m->peers < sizeof(m->terms) / sizeof(*t));
        m->terms[m->peers++] = (struct sim_terms){peer, .size_limit = INT64_MAX};
    }
    return t;
}

struct sim_moment sim_moment_of(const struct sim_node *n)
{
    struct sim_moment m = {sim_now(n->world), sim_node_io(n)->ops->wall(sim_node_io(n)),
                           .size_limit = INT64_MAX};
    const struct conf_object *o = NULL;

    if (!n->mta || !n->x400) /* it is starting */
        return m;
    if (n->member)
        m.wall_ms = sim_cluster_time(n);
    m.lags = n->member && n->mta->node.directory < memory_database_directory(n->world->cluster.db);
    m.size_limit = lower_limit(INT64_MAX, mta_server(n->mta));
    while ((o = directory_next(mta_directory(n->mta), CONF_CONNECTOR, o))) {
        struct sim_terms *t = terms_with(&m, peer_of(slice_str(o->dn)));

        m.ia5_only |= conf_count(o, "body-parts") == 1;
        t->size_limit = lower_limit(t->size_limit, o);
        t->speaks_1984 |= conf_enum(o, "conformance") == CONF_1984;
    }
    LIST_EACH(it, &n->x400->associations)
    {
        const struct x400_assoc *a = LIST_ITEM(it, struct x400_assoc, link);

        if (a->mode == STACK_X410_1984 && a->connector)
            terms_with(&m, peer_of(slice_str(a->connector->base.dn)))->speaks_1984 = true;
    }
    return m;
}

void sim_moment_add_order(struct sim_moment *decided, const struct sim_moment *ordered)
{
    decided->ordered_at = ordered->ordered_at;
    decided->expired_ms = ordered->expired_ms;
    for (const struct sim_terms *was = ordered->terms; was < ordered->terms + ordered->peers;
         was++) {
        struct sim_terms *t = terms_with(decided, was->peer);

        t->speaks_1984 |= was->speaks_1984;
        if (was->size_limit < t->size_limit)
            t->size_limit = was->size_limit;
    }
}

static bool concerns(const struct sim_node *n, const struct sim_note *note, int peer)
{
    if (note->seen == SIM_DROPPED) /* the event does not say where the report was bound */
        return true;
    return peer == note->peer ||
           (note->address && sim_site_leads(n->world->plan, n->number, peer, note->address / 100));
}

/* An item's age is checked once, before the first round of the decision that gives it up. The clock
 * may have been set back by the last round. */
static int64_t wall_of_decision(const struct sim_moment *m, enum sim_seen seen)
{
    const bool is_end = seen == SIM_GIVEN_UP || seen == SIM_DROPPED;

    return is_end && m->expired_ms > m->wall_ms ? m->expired_ms : m->wall_ms;
}

/* A failure is judged by what held when it was decided, which is before its commit and its event.
 * An object's age counts from the decision too. */
static void describe_node(const struct sim_node *n, struct sim_note *note)
{
    const struct sim_moment m =
        note->seen == SIM_GIVEN_UP && sim_decided() ? *sim_decided() : sim_moment_of(n);

    note->node = n->number;
    note->process = n->index;
    note->decided_at = m.at;
    note->ordered_at = m.ordered_at ? m.ordered_at : m.at;
    note->wall_ms = sim_decided() ? wall_of_decision(sim_decided(), note->seen) : m.wall_ms;
    note->lags = note->seen == SIM_GIVEN_UP && m.lags;
    note->is_in_doubt = sim_decided() && sim_decided()->is_in_doubt;
    note->ia5_only = m.ia5_only;
    note->size_limit = m.size_limit;
    for (const struct sim_terms *t = m.terms; t < m.terms + m.peers; t++) {
        if (!concerns(n, note, t->peer))
            continue;
        note->size_limit = t->size_limit < note->size_limit ? t->size_limit : note->size_limit;
        note->speaks_1984 |= t->speaks_1984;
    }
}

void sim_journal_add(struct sim_world *w, const struct sim_node *n, struct sim_note note)
{
    struct sim_journal *j = &w->journal;

    if (j->count == j->room) {
        j->room *= 2;
        j->note = reallocarray(j->note, j->room, sizeof(note));
        if (!j->note)
            abort();
    }
    note.at = note.decided_at = sim_now(w);
    if (n)
        describe_node(n, &note);
    j->note[j->count++] = note;
}

void sim_journal_transfer(const struct sim_node *n, const struct x400_assoc *a)
{
    const struct mta_item *item = mta_out_item(a->out);

    sim_journal_add(n->world, n,
                    (struct sim_note){.seen = SIM_BEGUN,
                                      .id = sim_id(slice_str(mta_out_mts_id(a->out))),
                                      .peer = peer_of(slice_str(a->connector->base.dn)),
                                      .association = (int64_t)a->number,
                                      .item = item->id,
                                      .object = item->object_id,
                                      .misses_items = sim_cluster_misses_items(n, item->queue->dn),
                                      .in_1984 = a->mode == STACK_X410_1984});
}

void sim_journal_interruption(const struct sim_node *n)
{
    sim_journal_add(n->world, NULL, (struct sim_note){.seen = SIM_INTERRUPTED, .node = n->number});
}

/* ---- events ---------------------------------------------------------------------------------- */

static const struct {
    int event;
    enum sim_seen seen;
} told[] = {
    {EVENT_SUBMITTED, SIM_ARRIVED},
    {EVENT_MESSAGE_RECEIVED, SIM_ARRIVED},
    {EVENT_DEFERRED_EXPIRED, SIM_DUE},
    {EVENT_MESSAGE_SENT, SIM_SENT},
    {EVENT_TRANSFER_FAILED, SIM_TRANSFER_FAILED},
    {EVENT_OPEN_FAILED, SIM_CALL_FAILED},
    {EVENT_ASSOCIATION_OPENED, SIM_OPENED},
    {EVENT_CONFIG_APPLIED, SIM_CONFIGURED},
    {EVENT_CONTENT_DAMAGED, SIM_DISK_FAULT},
    {EVENT_REROUTED, SIM_REROUTED},
    {EVENT_WAITS_IN_DOUBT, SIM_CANNOT_ASK},
    {EVENT_RULE_HELD, SIM_HELD_BY_RULE},
    {EVENT_CIRCLE_ENDED, SIM_CIRCLING},
    {EVENT_CONVERTED, SIM_CONVERTED},
    {EVENT_DUPLICATE_DROPPED, SIM_DUPLICATE},
    {EVENT_MAILBOX_DELIVERED, SIM_SERVED},
    {EVENT_PROBE_ANSWERED, SIM_SERVED},
    {EVENT_ALREADY_SERVED, SIM_SPARED},
    {EVENT_DELIVERY_FAILED, SIM_GIVEN_UP},
    {EVENT_SENT_AGAIN, SIM_TAKEN_UP},
    {EVENT_NON_DELIVERY, SIM_REPORTED},
    {EVENT_DELIVERY_REPORT_MADE, SIM_REPORTED},
    {EVENT_LOOP_DETECTED, SIM_DROPPED},
    {EVENT_REPORT_UNROUTABLE, SIM_DROPPED},
    {EVENT_REPORT_DROPPED, SIM_DROPPED},
};

/* The code that has this name, or -1. */
static int64_t code_of(struct slice name, const char *(*name_of)(int64_t code))
{
    int64_t code = name.len ? MTS_DIAGNOSTIC_LAST : -1;

    while (code >= 0 && !(name_of(code) && slice_eq(name, slice_str(name_of(code)))))
        code--;
    return code;
}

/* The events of dropped reports have no code, only a sentence. What the sentence claims is checked
 * against the journal, like the code of a failure. */
static int64_t why_dropped(const struct event_record *r)
{
    const struct slice detail = sim_event_text(r, "detail");

    if (r->entry->number != EVENT_REPORT_DROPPED)
        return MTS_LOOP_DETECTED;
    return slice_find(detail, SLICE_LIT("expired in the queue")) ? MTS_MAXIMUM_TIME_EXPIRED
                                                                 : MTS_UNABLE_TO_COMPLETE_TRANSFER;
}

static struct sim_note note_of(enum sim_seen seen, const struct event_record *r)
{
    return (struct sim_note){
        .seen = seen,
        .id = sim_id(sim_event_text(r, "mts-id")),
        .report = sim_id(sim_event_text(r, "report-mts-id")),
        .peer = peer_of(sim_event_text(r, "connector")),
        .recipient = sim_event_number(r, "recipient"),
        .recipients = sim_event_number(r, "recipients"),
        .association = sim_event_number(r, "association"),
        .address = sim_address_in(sim_event_text(r, "to")),
        .is_rule_copy = slice_find(sim_event_text(r, "mts-id"), SLICE_LIT(".copy")),
        .discarded =
            seen == SIM_TRANSFER_FAILED && strstr(r->text, "the transfer was discarded locally"),
        .only_receives = slice_eq(sim_event_text(r, "direction"), SLICE_LIT("incoming")) &&
                         slice_eq(sim_event_text(r, "dialogue"), SLICE_LIT("monologue")),
        .reason = code_of(sim_event_text(r, "reason"), mts_reason_text),
        .diagnostic = seen == SIM_DROPPED
                          ? why_dropped(r)
                          : code_of(sim_event_text(r, "diagnostic"), mts_diagnostic_text),
    };
}

/* Nobody can read whose it is, but the robot knows the last broken letter that it has sent. If
 * it is a whole one after all, that will be missed. */
static void note_quarantined(const struct sim_node *n, const struct event_record *r)
{
    const struct sim_robot *robot = sim_robot_at(n->world, peer_of(sim_event_text(r, "connector")));
    const struct sim_letter *l = robot ? robot->last_broken : NULL;

    if (!l)
        sim_violated(n->world, "no-internal-error", 0, "%s", r->text);
    else
        sim_journal_add(n->world, n,
                        (struct sim_note){.seen = SIM_QUARANTINED,
                                          .serial = l->serial,
                                          .item = sim_event_number(r, "item")});
}

static void note_expansion(const struct sim_node *n, const struct event_record *r)
{
    struct sim_note note = note_of(SIM_EXPANDED, r);
    char dn[SIM_DN];

    snprintf(dn, sizeof(dn), "%.*s", SLICE_ARG(sim_event_text(r, "list")));
    note.address = n->number * 100;
    note.address +=
        strstr(dn, "/cn=Team") ? SIM_TEAM_USER : SIM_LIST_USER + number_after(dn, "/cn=L");
    sim_journal_add(n->world, n, note);
}

void sim_journal_event(const struct sim_node *n, const struct event_record *r)
{
    if (r->entry->number == EVENT_QUARANTINED)
        note_quarantined(n, r);
    if (r->entry->number == EVENT_LIST_EXPANDED)
        note_expansion(n, r);
    for (size_t i = 0; i < sizeof(told) / sizeof(told[0]); i++) {
        if (told[i].event == r->entry->number)
            sim_journal_add(n->world, n, note_of(told[i].seen, r));
    }
}
