/* SPDX-License-Identifier: Apache-2.0 */
#include "office.h"

#include "base/error.h"
#include "ipm/types/types.h"
#include "ipm/write/write.h"
#include "memory_store/reads.h"
#include "mta/receipt/receipt.h"
#include "mta/retain/archive.h"
#include "mta/retain/stored_mail.h"
#include "world.h"

#include <stdlib.h>

enum { BY_HAND, ON_READING, ON_DELIVERY, CLERKS, CHIEF = CLERKS };
enum { CONFIRM, READ, UNREAD, DELETE, ACTIONS };

bool sim_is_office(const struct sim_plan *plan, int node)
{
    for (size_t i = 0; i < plan->count; i++) {
        const struct sim_entry *e = &plan->entry[i];

        if (!e->off && strcmp(e->kind->name, "office") == 0 && sim_get(e, "node") == node)
            return true;
    }
    return false;
}

static void address_of(int64_t who, char text[SIM_ADDRESS])
{
    snprintf(text, SIM_ADDRESS, "/S=C%d/PRMD=OFFICE/ADMD= /C=GB/", (int)who);
}

static void mailbox_of(int64_t who, char dn[SIM_DN])
{
    snprintf(dn, SIM_DN, SIM_RECIPIENTS "C%d", (int)who);
}

/* The chief has a rule too, which must not answer notifications. */
void sim_office_put_mailboxes(const struct sim_plan *plan, int node, struct buf *out)
{
    static const char *const rules[] = {"manual", "on-reading", "on-delivery", "on-delivery"};
    char address[SIM_ADDRESS];

    for (int who = 0; who <= CHIEF && sim_is_office(plan, node); who++) {
        address_of(who, address);
        buf_printf(
            out, "  cn=Recipients/cn=C%d: {addresses: ['%s'], receipts: %s, non-receipts: true}\n",
            who, address, rules[who]);
    }
}

/* ---- plans ----------------------------------------------------------------------------------- */

/* Half of the time just before something else of the plan, such as a crash. */
static int64_t draw_time(struct sim_rng *rng, const struct sim_plan *plan, int64_t span)
{
    const int64_t near = plan->entry[sim_rng_between(rng, 0, (int64_t)plan->count - 1)].at;
    const int64_t at = near - sim_rng_between(rng, 0, 70);

    return at > 0 && sim_rng_between(rng, 0, 1) ? at : sim_rng_between(rng, 1, span);
}

void sim_office_generate(struct sim_plan *plan, int64_t span)
{
    static const int64_t requests[] = {0, 2, 3, 3, 7};
    struct sim_rng rng = sim_rng_make(plan->seed, 420);
    const int64_t node = sim_rng_between(&rng, 1, sim_site_nodes(plan));
    const int64_t memos = sim_rng_between(&rng, 1, 8);

    if (sim_rng_between(&rng, 0, 3))
        return;
    *sim_arg(sim_plan_add(plan, 0, "office"), "node") = node;
    for (int64_t i = 0; i < memos; i++) {
        struct sim_entry *e = sim_plan_add(plan, draw_time(&rng, plan, span / 2), "memo");

        *sim_arg(e, "node") = node;
        *sim_arg(e, "clerk") = sim_rng_between(&rng, 0, CLERKS - 1);
        *sim_arg(e, "asks") = requests[sim_rng_between(&rng, 0, 4)];
    }
    for (int64_t i = 0; i < 3 * memos; i++) {
        struct sim_entry *e = sim_plan_add(plan, draw_time(&rng, plan, span), "handle");

        *sim_arg(e, "nth") = sim_rng_between(&rng, 0, memos - 1);
        *sim_arg(e, "action") = sim_rng_between(&rng, 0, ACTIONS - 1);
        *sim_arg(e, "again") = sim_rng_between(&rng, 0, 1);
    }
}

/* ---- what people do -------------------------------------------------------------------------- */

struct request {
    struct sim_node *node;
    struct sim_memo *memo;
    bool promises;
};

static void answered(void *ctx, int error, json_t *body, const char *text)
{
    struct request *r = ctx;

    (void)body;
    if (!r->node->dying) {
        sim_say(r->node->world, r->node, "memo %d: %s",
                (int)(r->memo - r->node->world->offices.memo), error ? text : "done");
        r->memo->accepted |= !error;
        r->memo->due |= !error && r->promises;
    }
    free(r);
}

/* occasion: the notification that the request causes, if the memo asks for it. */
static struct admin_reply *reply_for(struct sim_node *n, struct sim_memo *m, unsigned occasion)
{
    struct request *r = malloc(sizeof(*r));

    if (!r)
        abort();
    occasion &= (unsigned)sim_get(m->entry, "asks");
    m->may |= occasion;
    *r = (struct request){n, m, occasion != 0};
    return sim_reply_new(&(struct admin_reply){.done = answered, .ctx = r});
}

static void submit(struct sim_node *n, json_t *envelope, struct slice content,
                   struct admin_reply *reply)
{
    void *handle = control_submit_begin(n->control, envelope, reply);

    if (handle && control_submit_data(handle, content) == X4_OK) {
        control_submit_end(handle);
    } else if (handle) {
        task_free(handle);
        admin_reply_error(reply, X4_EBUSY, "the chief does not wait");
    }
    json_decref(envelope);
}

void sim_office_memo(struct sim_world *w, const struct sim_entry *e)
{
    const int64_t clerk = sim_get(e, "clerk") % CLERKS;
    struct sim_node *n = sim_running(w, e, "node");
    char from[SIM_ADDRESS], to[SIM_ADDRESS], id[16];
    const struct ipm_person person = {.address = to, .requests = (unsigned)sim_get(e, "asks")};
    struct sim_memo *m;
    struct buf content;

    if (!n || !sim_is_office(w->plan, n->number) || w->offices.count == SIM_MEMOS)
        return;
    snprintf(id, sizeof(id), "%u", w->offices.count);
    m = &w->offices.memo[w->offices.count++];
    m->entry = e;
    address_of(CHIEF, from);
    address_of(clerk, to);
    buf_init(&content, MTA_HEADING_MAX);
    if (ipm_compose(&(struct ipm_message){.this_ipm.local = id, .to = {&person, 1}}, &content))
        abort();
    submit(n,
           json_pack("{s:s, s:[{s:s}], s:s}", "originator", from, "recipients", "address", to,
                     "content-type", "p22"),
           buf_view(&content), reply_for(n, m, clerk == ON_DELIVERY ? IPM_REQUEST_RN : 0));
    buf_free(&content);
}

/* The entries of a mailbox that are a memo, or notifications about it. */
struct finding {
    struct store *store;
    char id[16];
    unsigned memos, notifications;
    unsigned kinds; /* IPM_REQUEST_* */
    struct store_delivery row;
};

static bool look_at(void *ctx, const struct store_delivery *row)
{
    struct finding *f = ctx;
    struct mta_mail mail = {.head_len = 0};
    const struct ipm_opened *c = &mail.ipm;
    size_t octets = 0;

    (void)mta_mail_read(&mail, f->store, row->object_id, &octets);
    if (c->heading && slice_eq(c->heading->this_ipm.user_relative_identifier, slice_str(f->id))) {
        f->memos++;
        f->row = *row;
    }
    if (c->ipn && slice_eq(c->ipn->subject_ipm.user_relative_identifier, slice_str(f->id))) {
        f->notifications++;
        f->kinds |= c->ipn->choice.which == IPM_NOTIFY_RECEIPT ? IPM_REQUEST_RN : IPM_REQUEST_NRN;
    }
    mta_mail_clear(&mail);
    return true;
}

static struct finding find(const struct sim_node *n, const char *mailbox, const struct sim_memo *m)
{
    struct finding f = {.store = n->store};

    snprintf(f.id, sizeof(f.id), "%d", (int)(m - n->world->offices.memo));
    sim_node_allow_reads(n);
    store_scan_deliveries_after(n->store, slice_str(mailbox), 0, look_at, &f);
    sim_node_forbid_reads(n);
    return f;
}

static void handle(struct sim_node *n, struct sim_memo *m, int64_t action)
{
    const int64_t clerk = sim_get(m->entry, "clerk") % CLERKS;
    struct admin_query query;
    struct finding f;
    char dn[SIM_DN];

    mailbox_of(clerk, dn);
    f = find(n, dn, m);
    if (!f.memos)
        return;
    query =
        (struct admin_query){.object = directory_find(mta_directory(n->mta), dn), .id = f.row.id};
    if (action == CONFIRM)
        control_entry_receipt(n->control, &query, reply_for(n, m, IPM_REQUEST_RN));
    else if (action == DELETE)
        control_mailbox_delete(n->control, &query,
                               reply_for(n, m, f.row.read ? 0 : IPM_REQUEST_NRN));
    else if (action == READ)
        control_mark_read(n->control, &query,
                          reply_for(n, m, clerk == ON_READING ? IPM_REQUEST_RN : 0));
    else
        control_mark_unread(n->control, &query, reply_for(n, m, 0));
}

void sim_office_handle(struct sim_world *w, const struct sim_entry *e)
{
    struct sim_offices *o = &w->offices;
    struct sim_memo *m = o->count ? &o->memo[(uint64_t)sim_get(e, "nth") % o->count] : NULL;

    for (unsigned i = 0; m && i <= sim_get(e, "again"); i++) {
        struct sim_entry at = *m->entry;

        at.member = e->member + i; /* in a cluster through two members at once */
        if (sim_running(w, &at, "node"))
            handle(sim_running(w, &at, "node"), m, sim_get(e, "action") % ACTIONS);
    }
}

/* ---- invariants ------------------------------------------------------------------------------ */

static void judge_memo(struct sim_world *w, struct sim_node *n, const struct sim_memo *m)
{
    const struct finding archive = find(n, MTA_ARCHIVE, m);
    struct finding chief;
    char dn[SIM_DN];

    mailbox_of(CHIEF, dn);
    chief = find(n, dn, m);
    if (chief.notifications > 1 || (m->due && !chief.notifications))
        sim_violated(w, "notified-once", 0, "memo %s has %u notifications", chief.id,
                     chief.notifications);
    if (chief.kinds & ~m->may)
        sim_violated(w, "notification-wanted", 0, "memo %s has one without request or occasion",
                     chief.id);
    /* each is sent here and received here */
    if ((archive.memos != 2 && (m->accepted || archive.memos)) ||
        archive.notifications != 2 * chief.notifications)
        sim_violated(w, "archived", 0, "memo %s is there %u times, its notifications %u times",
                     chief.id, archive.memos, archive.notifications);
}

struct balance {
    struct sim_node *node;
    json_t *counts; /* by "MTS-ID" for what was sent, by "OBJECT MAILBOX" for what was received */
};

static json_int_t count(struct balance *b, json_t *key, int change)
{
    const json_int_t sum =
        json_integer_value(json_object_get(b->counts, json_string_value(key))) + change;

    json_object_set_new(b->counts, json_string_value(key), json_integer(sum));
    json_decref(key);
    return sum;
}

static bool credit(void *ctx, const struct store_delivery *row)
{
    struct balance *b = ctx;
    json_t *label = mta_system_mailbox_label(row);
    struct mta_mail mail = {.head_len = 0};
    size_t octets = 0;

    if (json_object_get(label, "recipient"))
        count(b,
              json_sprintf("%lld %s", (long long)row->object_id,
                           json_string_value(json_object_get(label, "mailbox"))),
              1);
    else if (mta_mail_read(&mail, b->node->store, row->object_id, &octets) == X4_OK)
        count(b, control_text(mail.object.mts_id), 1);
    mta_mail_clear(&mail);
    json_decref(label);
    return true;
}

static bool debit(void *ctx, const struct store_delivery *row)
{
    struct balance *b = ctx;

    if (count(b, json_sprintf("%lld %.*s", (long long)row->object_id, SLICE_ARG(row->mailbox)),
              -1) < 0)
        sim_violated(b->node->world, "archived", 0, "an entry of %.*s is missing",
                     SLICE_ARG(row->mailbox));
    return true;
}

static void judge_archive(struct sim_world *w, struct sim_node *n)
{
    struct balance b = {n, json_object()};
    const struct conf_object *o = NULL;

    store_scan_deliveries_after(n->store, SLICE_LIT(MTA_ARCHIVE), 0, credit, &b);
    while ((o = directory_next(mta_directory(n->mta), CONF_MAILBOX, o)))
        store_scan_deliveries_after(n->store, slice_str(o->dn), 0, debit, &b);
    for (size_t i = 0; i < w->ledger.count; i++) {
        const struct sim_letter *l = w->ledger.letter[i];

        if (l->state == SIM_ACCEPTED && sim_get(l->entry, "node") == n->number &&
            count(&b, json_string(l->mts_id), 0) != !sim_get(l->entry, "probe"))
            sim_violated(w, "archived", l->serial, "%s does not have it once as sent", n->name);
    }
    json_decref(b.counts);
}

void sim_office_inspect(struct sim_world *w, struct sim_node *n)
{
    const bool office = sim_is_office(w->plan, n->number);
    const char *empty = office ? MTA_RECEIPTS : MTA_ARCHIVE;
    struct store_total left;

    sim_node_allow_reads(n);
    if (store_get_total(n->store, slice_str(empty), &left) == X4_OK && left.entries)
        sim_violated(w, "put-away", 0, "%s has %lld rows in %s", n->name, (long long)left.entries,
                     empty);
    if (office)
        judge_archive(w, n);
    sim_node_forbid_reads(n);
    for (unsigned i = 0; i < w->offices.count; i++) {
        if (sim_get(w->offices.memo[i].entry, "node") == n->number)
            judge_memo(w, n, &w->offices.memo[i]);
    }
}
