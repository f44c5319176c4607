/* SPDX-License-Identifier: Apache-2.0 */
#include "lodgers.h"

#include "base/error.h"
#include "management/storage/removed_mailboxes.h"
#include "operate.h"

#include <stdlib.h>
#include <string.h>

#define NAME SIM_RECIPIENTS "Lodger"

enum { NOBODY = -1, CHANGE_MAX = 1024 };

bool sim_is_lodging(const struct sim_plan *plan, int address)
{
    for (size_t i = 0; address % 100 == SIM_LODGER_USER && i < plan->count; i++) {
        const struct sim_entry *e = &plan->entry[i];

        if (!e->off && strcmp(e->kind->name, "lodging") == 0)
            return sim_get(e, "node") == address / 100;
    }
    return false;
}

static bool has_lodgers(const struct sim_node *n)
{
    return sim_is_lodging(n->world->plan, n->number * 100 + SIM_LODGER_USER);
}

/* ---- in the directory ------------------------------------------------------------------------ */

static const struct conf_object *mailbox_named(const struct directory *directory, int name)
{
    char dn[SIM_DN];

    snprintf(dn, sizeof(dn), NAME "%d", name);
    return directory_find(directory, dn);
}

static int lodger_of(const struct conf_object *mailbox)
{
    const char *surname = mailbox ? strstr(conf_item(mailbox, "addresses", 0), "S=T") : NULL;

    return surname ? (int)strtol(surname + strlen("S=T"), NULL, 10) : NOBODY;
}

static bool holds_the_address(const struct conf_object *mailbox)
{
    return conf_count(mailbox, "addresses") > 1;
}

/* The name of a lodger's mailbox, or for NOBODY the first that is free; SIM_LODGERS: none. */
static int name_of(const struct directory *directory, int lodger)
{
    int name = 0;

    while (name < SIM_LODGERS && lodger_of(mailbox_named(directory, name)) != lodger)
        name++;
    return name;
}

static int latest_known_to(const struct sim_node *n)
{
    int latest = NOBODY;

    for (int name = 0; name < SIM_LODGERS; name++) {
        const int lodger = lodger_of(mailbox_named(mta_directory(n->mta), name));

        latest = lodger > latest ? lodger : latest;
    }
    return latest;
}

static bool is_fellow(const struct sim_node *n, const struct sim_node *other)
{
    return other != n && other->number == n->number && other->running;
}

int sim_lodger_now(const struct sim_node *n)
{
    const int latest = latest_known_to(n);

    for (unsigned i = 1; i <= n->world->processes; i++) {
        if (is_fellow(n, &n->world->node[i]) && latest_known_to(&n->world->node[i]) != latest)
            return NOBODY;
    }
    return latest;
}

/* What another member has decided by the directory before may still be on its way to the store. */
static bool has_busy_fellow(const struct sim_node *n)
{
    for (unsigned i = 1; i <= n->world->processes; i++) {
        if (is_fellow(n, &n->world->node[i]) && store_pending(n->world->node[i].store))
            return true;
    }
    return false;
}

static void put_mailbox(const struct sim_node *n, int name, int lodger, bool holds, struct buf *out)
{
    char address[SIM_ADDRESS];

    sim_site_address(n->world->plan, n->number * 100 + SIM_LODGER_USER, address);
    buf_printf(out, "  cn=Recipients/cn=Lodger%d: {addresses: ['/S=T%d/PRMD=HOME/ADMD= /C=GB/'",
               name, lodger);
    if (holds)
        buf_printf(out, ", '%s'", address);
    buf_text(out, "]}\n");
}

void sim_lodgers_put(const struct sim_node *n, const struct directory *directory, struct buf *out)
{
    if (!has_lodgers(n))
        return;
    if (!directory)
        put_mailbox(n, 0, 0, true, out);
    for (int name = 0; directory && name < SIM_LODGERS; name++) {
        const struct conf_object *o = mailbox_named(directory, name);

        if (o)
            put_mailbox(n, name, lodger_of(o), holds_the_address(o), out);
    }
}

static void note_order(struct sim_node *n, int successor)
{
    struct sim_lodgers *all = &n->world->lodgers;

    all->ordered[successor].last_ms = mta_wall(n->mta);
    if (!all->ordered[successor].first_ms)
        all->ordered[successor].first_ms = mta_wall(n->mta);
}

void sim_lodger_leaves(struct sim_world *w, const struct sim_entry *e)
{
    const uint64_t how = (uint64_t)sim_get(e, "how") % SIM_LEAVINGS;
    struct sim_node *n = sim_running(w, e, "node");
    const int lodger = n ? sim_lodger_now(n) : NOBODY;
    const struct directory *directory;
    struct buf change;
    int name;

    if (lodger == NOBODY || lodger + 1 == SIM_LODGERS || has_busy_fellow(n))
        return;
    directory = mta_directory(n->mta);
    name = name_of(directory, lodger);
    if (!holds_the_address(mailbox_named(directory, name)))
        return;
    buf_init(&change, CHANGE_MAX);
    buf_text(&change, "base: " SIM_BASE "\nobjects:\n");
    if (how == SIM_REMOVED)
        buf_printf(&change, "  cn=Recipients/cn=Lodger%d: null\n", name);
    else
        put_mailbox(n, name, lodger, false, &change);
    if (how != SIM_MOVED_WITHOUT_SUCCESSOR)
        put_mailbox(n, name_of(directory, NOBODY), lodger + 1, true, &change);
    sim_say(w, n, "lodger %d leaves", lodger);
    note_order(n, lodger + 1);
    sim_operate_merge(n, buf_view(&change));
    buf_free(&change);
}

/* ---- at the end ------------------------------------------------------------------------------ */

static void keep_body(void *out, int error, json_t *body, const char *text)
{
    (void)error;
    (void)text;
    *(json_t **)out = json_incref(body);
}

/* As for an operator, only what the API lists can be found. */
static void collect_orphans(struct sim_world *w, struct sim_node *n)
{
    json_t *all = NULL, *orphans;
    size_t i;

    control_orphans(n->control, NULL,
                    sim_reply_new(&(struct admin_reply){.done = keep_body, .ctx = &all}));
    sim_node_await_fetches(n);
    json_array_foreach(all, i, orphans)
    {
        const int64_t id = strtoll(json_string_value(json_object_get(orphans, "id")), NULL, 10);
        struct store_delivery row;
        struct arena arena;
        int error;

        arena_init(&arena, CONTROL_ARENA);
        sim_node_allow_reads(n);
        error = store_get_delivery(n->store, id, &arena, &row);
        sim_node_forbid_reads(n);
        if (!error)
            sim_ledger_collect_from(w, n, SIM_LODGER_USER, arena_str(&arena, row.mailbox));
        arena_free(&arena);
    }
    json_decref(all);
}

void sim_lodgers_collect(struct sim_world *w, struct sim_node *n)
{
    if (!has_lodgers(n))
        return;
    for (int name = 0; name < SIM_LODGERS; name++) {
        const struct conf_object *o = mailbox_named(mta_directory(n->mta), name);

        if (o)
            sim_ledger_collect_from(w, n, SIM_LODGER_USER, o->dn);
    }
    collect_orphans(w, n);
}

/* The last lodger whose turn had been ordered at this time. */
static int ordered_by(const struct sim_lodgers *all, int64_t ms)
{
    int lodger = 0;

    while (lodger + 1 < SIM_LODGERS && all->ordered[lodger + 1].first_ms &&
           all->ordered[lodger + 1].first_ms <= ms)
        lodger++;
    return lodger;
}

struct writers {
    int first, last;
};

/* A letter that is submitted while a change is on its way may be that of either lodger. */
static struct writers writers_of(const struct sim_lodgers *all, const struct sim_letter *l)
{
    struct writers writers = {l->lodger, SIM_LODGERS - 1};

    if (l->lodger == NOBODY)
        writers.first = ordered_by(all, l->written_ms) - 1;
    else if (l->written_ms <= all->ordered[l->lodger].last_ms)
        writers.first = l->lodger - 1;
    if (writers.first < 0)
        writers.first = 0;
    if (l->state == SIM_ACCEPTED)
        writers.last = ordered_by(all, l->accepted_ms);
    return writers;
}

static bool do_all_have_a_mailbox(const struct directory *directory, struct writers writers)
{
    for (int lodger = writers.first; lodger <= writers.last; lodger++) {
        if (name_of(directory, lodger) == SIM_LODGERS)
            return false;
    }
    return true;
}

void sim_lodgers_judge(const struct sim_node *n, const char *mailbox, const struct sim_letter *l,
                       const json_t *entry)
{
    const struct sim_lodgers *all = &n->world->lodgers;
    const struct directory *directory = mta_directory(n->mta);
    const int reader = *mailbox == '/' ? lodger_of(directory_find(directory, mailbox)) : NOBODY;
    const struct writers writers = writers_of(all, l);
    const int writer = writers.first;

    if (reader != NOBODY &&
        json_integer_value(json_object_get(entry, "delivered-ms")) < all->ordered[reader].first_ms)
        sim_violated(n->world, "own-mail", l->serial, "lodger %d has an entry from before his time",
                     reader);
    if (!json_object_get(entry, "results") || sim_get(l->entry, "from") != SIM_LODGER_USER)
        return;
    if (reader >= writers.first && reader <= writers.last)
        return;
    if (do_all_have_a_mailbox(directory, writers))
        sim_violated(n->world, "report-follows", l->serial, "a report for lodger %d lies in %s",
                     writer, mailbox);
    else if (reader != NOBODY && json_integer_value(json_object_get(entry, "content-length")))
        sim_violated(n->world, "own-mail", l->serial, "lodger %d can read what lodger %d has sent",
                     reader, writer);
}
