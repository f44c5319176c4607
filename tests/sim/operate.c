/* SPDX-License-Identifier: Apache-2.0 */
#include "operate.h"

#include "base/error.h"
#include "conf/directory/edit/edit.h"
#include "management/queue/queue.h"
#include "zone.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- configuration --------------------------------------------------------------------------- */

/* What entry "change" can set: by number, with the value that its argument makes. */
static json_t *as_bool(const struct conf_object *o, int64_t v)
{
    (void)o;
    return json_boolean(v);
}

static json_t *as_count(const struct conf_object *o, int64_t v)
{
    (void)o;
    return json_integer((json_int_t)(v > 0 ? v : 1));
}

/* 0: no limit */
static json_t *as_kib(const struct conf_object *o, int64_t v)
{
    (void)o;
    return json_integer((json_int_t)v);
}

static json_t *as_conformance(const struct conf_object *o, int64_t v)
{
    static const char *const modes[] = {"1988-normal", "1988-x410", "1984"};

    (void)o;
    return json_string(modes[(uint64_t)v % 3]);
}

static json_t *as_schedule(const struct conf_object *o, int64_t v)
{
    static const char *const schedules[] = {"never", "remote-initiated"};

    (void)o;
    return json_string(v < 2 ? schedules[v & 1] : sim_zone_times(v - 2));
}

/* All of its address spaces cost so much more. */
static json_t *as_spaces(const struct conf_object *o, int64_t v)
{
    json_t *spaces = json_deep_copy(conf_value(o, "address-spaces"));
    json_t *space;
    size_t i;

    json_array_foreach(spaces, i, space)
    {
        json_object_set_new(space, "cost",
                            json_integer(conf_space_cost(o, "address-spaces", i) + v));
    }
    return spaces;
}

static const struct {
    const char *attribute;
    json_t *(*value)(const struct conf_object *o, int64_t v);
    bool of_server;
} changes[SIM_CHANGES] = {
    {"enabled", as_bool, false},           {"conformance", as_conformance, false},
    {"schedule", as_schedule, false},      {"two-way-alternate", as_bool, false},
    {"window-size", as_count, false},      {"threshold", as_count, false},
    {"checkpoint-size", as_count, false},  {"address-spaces", as_spaces, false},
    {"max-associations", as_count, false}, {"urgent-associations", as_count, false},
    {"max-associations", as_count, true},  {"max-connections", as_count, true},
    {"message-size-limit", as_kib, false}, {"message-size-limit", as_kib, true},
};

bool sim_operate_changes(const struct sim_entry *e, const char *attribute)
{
    const size_t what = (size_t)sim_get(e, "what") % SIM_CHANGES;

    return strcmp(changes[what].attribute, attribute) == 0;
}

static void changed(void *ctx, int error, json_t *body, const char *text)
{
    struct sim_node *n = ctx;

    (void)body;
    if (!n->dying)
        sim_say(n->world, n, "change %s: %s", error ? "refused" : "in force", text);
}

static void put_in_force(struct sim_node *n, struct directory *after,
                         void (*done)(void *ctx, int error, json_t *body, const char *text),
                         void *ctx)
{
    struct directory *before = mta_directory(n->mta);
    const struct admin_change change = {
        .before = before, .after = after, .diff = conf_diff_new(before, after)};

    control_backend.change(n->control, &change,
                           sim_reply_new(&(struct admin_reply){.done = done, .ctx = ctx}));
    conf_diff_unref(change.diff);
}

void sim_operate_set(struct sim_node *n, const char *dn, const char *attribute, json_t *value)
{
    json_t *set = json_pack("{s:o}", attribute, value);
    struct directory *after = NULL;
    struct conf_errors errors;

    conf_errors_init(&errors, n->name);
    if (directory_patch(mta_directory(n->mta), dn, set, &after, &errors) == X4_OK) {
        sim_say(n->world, n, "%s of %s", attribute, strrchr(dn, '=') + 1);
        put_in_force(n, after, changed, n);
        directory_unref(&after);
    }
    conf_errors_free(&errors);
    json_decref(set);
}

void sim_operate_merge(struct sim_node *n, struct slice text)
{
    struct conf_document document;
    struct directory *after = NULL;
    struct conf_errors errors;

    conf_errors_init(&errors, n->name);
    if (conf_document_parse(text, &document, &errors) ||
        directory_apply(mta_directory(n->mta), &document, DIRECTORY_MERGE, &after, &errors))
        abort();
    put_in_force(n, after, changed, n);
    directory_unref(&after);
    conf_document_free(&document);
    conf_errors_free(&errors);
}

void sim_operate_change(struct sim_world *w, const struct sim_entry *e)
{
    const size_t what = (size_t)sim_get(e, "what") % SIM_CHANGES;
    struct sim_node *n = sim_running(w, e, "node");
    const struct conf_object *o;
    char dn[SIM_DN];

    if (!n)
        return;
    if (changes[what].of_server)
        snprintf(dn, sizeof(dn), SIM_SERVERS "%s", n->name);
    else
        snprintf(dn, sizeof(dn), SIM_CONNECTIONS "N%d", (int)sim_get(e, "peer"));
    o = directory_find(mta_directory(n->mta), dn);
    if (o)
        sim_operate_set(n, dn, changes[what].attribute,
                        changes[what].value(o, sim_get(e, "value")));
}

/* ---- mailboxes ------------------------------------------------------------------------------- */

struct newcomer {
    struct sim_node *node;
    int user;
};

static void is_known_now(void *ctx, int error, json_t *body, const char *text)
{
    struct newcomer *c = ctx;

    (void)body;
    if (!c->node->dying)
        sim_say(c->node->world, c->node, "mailbox of U%d %s: %s", c->user,
                error ? "refused" : "is there", text);
    if (!error && !c->node->dying)
        c->node->knows_since[c->user - SIM_UNKNOWN_USER] = sim_now(c->node->world);
    free(c);
}

/* From now on the site has it, also where the change is refused: then it comes at the end. */
static void add_to_site(struct sim_node *n, int user, const char *address)
{
    char *site = NULL;

    if (asprintf(&site, "%s  cn=Recipients/cn=U%d: {addresses: ['%s']}\n", n->site, user, address) <
        0)
        abort();
    free(n->site);
    n->site = site;
    n->is_to_know[user - SIM_UNKNOWN_USER] = true;
}

void sim_operate_mailbox(struct sim_world *w, const struct sim_entry *e)
{
    const int user = SIM_UNKNOWN_USER + (int)((uint64_t)sim_get(e, "user") % SIM_NEWCOMERS);
    const int64_t number = sim_get(e, "node");
    struct directory *after = NULL;
    struct newcomer *c;
    struct conf_errors errors;
    char address[SIM_ADDRESS];
    char dn[SIM_DN];
    json_t *object;

    if (number < 1 || number > w->nodes || sim_node_has_newcomer(&w->node[number], user))
        return;
    sim_site_address(w->plan, (int)number * 100 + user, address);
    add_to_site(&w->node[number], user, address);
    if (sim_running(w, e, "node") != &w->node[number])
        return;
    snprintf(dn, sizeof(dn), SIM_RECIPIENTS "U%d", user);
    object = json_pack("{s:[s]}", "addresses", address);
    conf_errors_init(&errors, w->node[number].name);
    c = malloc(sizeof(*c));
    if (!c)
        abort();
    *c = (struct newcomer){&w->node[number], user};
    if (directory_put(mta_directory(c->node->mta), dn, object, &after, &errors) == X4_OK) {
        put_in_force(c->node, after, is_known_now, c);
        directory_unref(&after);
    } else {
        free(c);
    }
    conf_errors_free(&errors);
    json_decref(object);
}

/* ---- back ------------------------------------------------------------------------------------ */

static void released(void *ctx, int error, json_t *body, const char *text)
{
    struct sim_node *n = ctx;

    (void)body;
    if (error && !n->dying)
        sim_say(n->world, n, "release refused: %s", text);
}

static void release_all(struct sim_node *n)
{
    for (struct mta_queue *q = mta_next_queue(n->mta, NULL); q; q = mta_next_queue(n->mta, q)) {
        LIST_EACH_SAFE(it, &q->held)
        {
            const struct admin_queue_order order = {
                .action = ADMIN_QUEUE_RELEASE,
                .item = LIST_ITEM(it, struct mta_item, in_place)->id};

            control_queue_do(n->control, &order,
                             sim_reply_new(&(struct admin_reply){.done = released, .ctx = n}));
        }
    }
}

static void note_difference(void *ctx, enum directory_change change,
                            const struct conf_object *before, const struct conf_object *after)
{
    (void)change;
    (void)before;
    (void)after;
    *(bool *)ctx = true;
}

bool sim_operate_restore(struct sim_node *n)
{
    struct conf_document document;
    struct directory *after = NULL;
    struct conf_errors errors;
    bool differs = false;

    if (n->control->changing) /* another change waits for the disk */
        return false;
    if (n->open_orders) /* one of them may yet hold an item */
        return false;
    release_all(n);
    conf_errors_init(&errors, n->name);
    if (sim_node_site(n, mta_directory(n->mta), &document, &errors) == X4_OK) {
        directory_apply(mta_directory(n->mta), &document, DIRECTORY_REPLACE, &after, &errors);
        conf_document_free(&document);
    }
    conf_errors_free(&errors);
    if (after)
        directory_diff(mta_directory(n->mta), after, 0, note_difference, &differs);
    if (differs)
        put_in_force(n, after, changed, n);
    if (after)
        directory_unref(&after);
    return !differs;
}
