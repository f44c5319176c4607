/* SPDX-License-Identifier: Apache-2.0 */
/* Follows whether each gateway of the configuration runs. A gateway says so every two seconds, and
 * says when it stops. Silence proves nothing, because a gateway of release 0.2.0 or on another
 * machine never speaks, and in a cluster its node may be down. So a silent gateway is called over
 * its connector, as by "x400ctl ping", and only that call can find it stopped. A gateway that
 * speaks is called only if there is a doubt that the connector reaches it. */
#include "management/gateways/known.h"

#include "api/spec/rights.h"
#include "base/limits.h"
#include "base/units.h"
#include "management/common/cluster_view.h"
#include "management/common/context.h"
#include "store/shared.h"

#include <stdio.h>
#include <stdlib.h>

enum {
    TICK_MS = SECOND_MS,
    SILENCE_MS = 8 * SECOND_MS,
    /* A call makes a gateway greet its other side, so one that works is called less often. */
    TEST_AGAIN_MS = 10 * SECOND_MS,
    TEST_WORKING_MS = 30 * SECOND_MS,
    DESCRIPTION_MAX = 16 * KIB,
};

static struct known_gateway *find(const struct gateways *all, const char *dn)
{
    for (size_t i = 0; dn && i < all->count; i++) {
        if (conf_dn_equal(all->known[i]->dn, dn))
            return all->known[i];
    }
    return NULL;
}

/* The connector that a gateway has named may have been renamed or removed since it last spoke. */
const char *gateway_connector(const struct control *c, const struct known_gateway *k)
{
    const char *told = x4_json_text(json_object_get(k->best, "told"), "connector");

    if (told && directory_find(mta_directory(c->p.mta), told))
        return told;
    return *k->routed ? k->routed : NULL;
}

/* ---- the gateways of the configuration ------------------------------------------------------- */

static struct known_gateway *find_or_add(struct gateways *all, const char *dn)
{
    struct known_gateway *k = find(all, dn);

    if (k || all->count == GATEWAYS_MOST || !(k = calloc(1, sizeof(*k))))
        return k;
    snprintf(k->dn, sizeof(k->dn), "%s", dn);
    k->best = json_incref(json_object_get(all->remembered, dn));
    k->own = store_is_shared(control_store(all->task.c)) ? NULL : json_incref(k->best);
    k->heard_at = control_now(all->task.c);
    k->test_at = k->heard_at + SILENCE_MS;
    all->known[all->count++] = k;
    task_wake_in(all, TICK_MS);
    return k;
}

static void free_known(struct known_gateway *k)
{
    json_decref(k->own);
    json_decref(k->best);
    json_decref(k->last_deferral);
    json_decref(k->own_unreached);
    json_decref(k->unreached);
    json_decref(k->channel);
    json_decref(k->last_report);
    free(k);
}

struct gateways *gateways_in_force(struct control *c)
{
    const struct directory *directory = mta_directory(c->p.mta);
    const struct conf_object *site, *o = NULL;
    struct gateways *all = c->gateways;
    size_t kept = 0;

    if (!all || all->revision == directory_revision(directory))
        return all;
    all->revision = directory_revision(directory);
    for (size_t i = 0; i < all->count; i++) {
        if (directory_find(directory, all->known[i]->dn)) {
            all->known[kept++] = all->known[i];
        } else {
            remembered_update(all, all->known[i]->dn, NULL);
            free_known(all->known[i]);
        }
    }
    all->count = kept;
    site = directory_above(directory, mta_server(c->p.mta), CONF_SITE);
    while (site && (o = directory_next(directory, CONF_GATEWAY, o))) {
        struct known_gateway *k =
            conf_dn_is_below(o->dn, site->dn) ? find_or_add(all, o->dn) : NULL;

        if (k) {
            gateway_find_connector(c->p.mta, o, k);
            k->doubt_at = 0;
        }
    }
    while (site && (o = directory_next(directory, CONF_AFTN_GATEWAY, o))) {
        struct known_gateway *k =
            conf_dn_is_below(o->dn, site->dn) ? find_or_add(all, o->dn) : NULL;

        if (k) {
            gateway_find_aftn_connector(directory, site, k);
            k->is_aftn = true;
            k->doubt_at = 0;
        }
    }
    return all;
}

/* ---- sightings ------------------------------------------------------------------------------- */

static bool is_speaking(const json_t *sighting)
{
    return x4_json_text_is(sighting, "source", "told") &&
           !x4_json_text_is(sighting, "state", "stopped");
}

static void consider(struct known_gateway *k, json_t *sighting)
{
    const bool is_better =
        !k->best || (is_speaking(sighting) != is_speaking(k->best)
                         ? is_speaking(sighting)
                         : x4_json_int(sighting, "as-of-ms") > x4_json_int(k->best, "as-of-ms"));

    if (json_is_object(sighting) && is_better) {
        json_decref(k->best);
        k->best = json_incref(sighting);
    }
}

/* Takes the sighting over. The gateway keeps the time since when it has been in that state. */
static void sight(struct gateways *all, struct known_gateway *k, json_t *sighting)
{
    const struct control *c = all->task.c;
    const char *state = x4_json_text_or(sighting, "state", "");
    const bool stays = x4_json_text_is(k->best, "state", state);

    if (!sighting)
        return;
    if (!json_object_get(sighting, "since-ms"))
        json_object_set_new(
            sighting, "since-ms",
            json_integer(stays ? x4_json_int(k->best, "since-ms") : mta_wall(c->p.mta)));
    json_object_set_new(sighting, "as-of-ms",
                        json_integer(is_speaking(sighting) && is_speaking(k->own)
                                         ? x4_json_int(k->own, "as-of-ms")
                                         : mta_wall(c->p.mta)));
    if (c->cluster_view)
        json_object_set_new(sighting, "node", json_string(c->p.node));
    json_decref(k->own);
    json_decref(k->best);
    k->own = sighting;
    k->best = json_incref(sighting);
    if (!c->cluster_view)
        remembered_update(all, k->dn, sighting);
}

/* Takes the reference to the text, which may be NULL. */
static void set_text(json_t **place, json_t *text)
{
    json_decref(*place);
    *place = text;
}

json_t *gateways_published(const struct control *c)
{
    const struct gateways *all = c->gateways;
    json_t *sightings = all && all->count ? json_object() : NULL, *unreached;

    if (!sightings)
        return NULL;
    unreached = json_object();
    for (size_t i = 0; i < all->count; i++) {
        json_object_set(sightings, all->known[i]->dn, all->known[i]->own);
        json_object_set(unreached, all->known[i]->dn, all->known[i]->own_unreached);
    }
    return json_pack("{s:o, s:o, s:o}", "sightings", sightings, "unreached", unreached, "deferrals",
                     json_copy(all->latest));
}

static void learn_from(struct gateways *all, const struct cluster_node *node)
{
    json_t *row = x4_json_parse(node->figures), *words;
    const json_t *published = json_object_get(row, "gateways");
    char dn[CONF_DN_MAX + 1];
    const char *key;

    for (size_t i = 0; i < all->count; i++) {
        struct known_gateway *k = all->known[i];
        json_t *unreached = json_object_get(json_object_get(published, "unreached"), k->dn);

        consider(k, json_object_get(json_object_get(published, "sightings"), k->dn));
        if (json_is_string(unreached))
            set_text(&k->unreached, json_incref(unreached));
    }
    json_object_foreach(json_object_get(published, "deferrals"), key, words)
    {
        struct known_gateway *k;

        snprintf(dn, sizeof(dn), "%.*s", (int)strcspn(key, "\n"), key);
        k = find(all, dn);
        if (k && json_is_string(words) &&
            records_keep_deferral(all->deferrals, DEFERRALS_MOST, key, words)) {
            json_decref(k->last_deferral);
            k->last_deferral = json_incref(words);
        }
    }
    json_decref(row);
}

/* A sighting goes away with the node that has published it, so all nodes keep the last trouble
 * until they know better. What a running gateway says is not kept: it would count as a sign of
 * life for ever. */
static void remember_in_cluster(struct gateways *all, struct known_gateway *k)
{
    json_t *last = json_object_get(all->remembered, k->dn);

    if (!is_speaking(last))
        consider(k, last);
    remembered_update(all, k->dn, is_speaking(k->best) ? NULL : k->best);
}

static void keep_last_report(struct known_gateway *k)
{
    if (x4_json_text_is(k->best, "source", "told") &&
        json_object_get(json_object_get(k->best, "told"), "channel")) {
        json_decref(k->last_report);
        k->last_report = json_incref(k->best);
    }
}

/* ---- calling a gateway ----------------------------------------------------------------------- */

struct test {
    struct gateways *all;
    char dn[]; /* The gateway may be removed meanwhile. */
};

static const struct conf_object *connector_object(const struct control *c,
                                                  const struct known_gateway *k)
{
    const char *dn = gateway_connector(c, k);

    return dn ? directory_find(mta_directory(c->p.mta), dn) : NULL;
}

/* Only for that refusal is max-associations the first attribute to check. */
static bool is_busy(const json_t *refused)
{
    const char *first = json_string_value(json_array_get(json_object_get(refused, "fields"), 0));

    return first && strcmp(first, "max-associations") == 0;
}

/* A gateway says "busy" only after it has accepted the connector's name and password. Any other
 * refusal may as well come from another program. refused is an OpenRefusal, or NULL. */
static bool leaves_doubt(const json_t *refused)
{
    return refused && !x4_json_text_is(refused, "layer", "this MTA") && !is_busy(refused);
}

static json_t *words_for_other(const struct conf_object *connector, const json_t *refused)
{
    const long long port = connector ? conf_int(connector, "remote-port") : 0;

    if (x4_json_text(refused, "got"))
        return json_sprintf("the MTA %s answers on port %lld in its place",
                            x4_json_text(refused, "got"), port);
    return json_sprintf(
        "what answers on port %lld is another program, or does not fit the connector (%s)", port,
        x4_json_text_or(refused, "summary", ""));
}

/* Makes a sighting of the API's type Ping. */
static json_t *sighting_of_test(const struct control *c, const struct known_gateway *k,
                                const json_t *ping)
{
    const json_t *refused = json_object_get(ping, "refused");
    const bool is_there = !x4_json_text_is(refused, "side", "network") &&
                          !x4_json_text_is(refused, "layer", "names") &&
                          !x4_json_text_is(refused, "layer", "association");
    json_t *why = NULL;

    if (x4_json_text_is(refused, "layer", "this MTA"))
        return NULL;
    if (is_there && leaves_doubt(refused))
        return json_pack("{s:s, s:s, s:b, s:o}", "source", "tested", "state", "stopped",
                         "other-answers", true, "why",
                         words_for_other(connector_object(c, k), refused));
    if (!is_there && x4_json_text_is(k->best, "state", "stopped") &&
        x4_json_flag(json_object_get(k->best, "told"), "stopping"))
        return json_copy(k->best); /* Its own last words say more. */
    if (refused)
        why = json_sprintf("%s (%s)", x4_json_text_or(refused, "summary", ""),
                           x4_json_text_or(refused, "text", ""));
    return json_pack("{s:s, s:s, s:o*, s:O*}", "source", "tested", "state",
                     !refused   ? "running"
                     : is_there ? "blocked"
                                : "stopped",
                     "why", why, "told", is_there ? NULL : json_object_get(k->best, "told"));
}

/* Returns the port on which the gateway says it listens, if the connector calls another; else 0. */
static long long other_port(const struct control *c, const struct known_gateway *k)
{
    const struct conf_object *connector = connector_object(c, k);
    const long long port = x4_json_int(json_object_get(k->best, "told"), "port");

    return connector && port != conf_int(connector, "remote-port") ? port : 0;
}

static json_t *why_unreached(const struct control *c, const struct known_gateway *k,
                             const json_t *refused)
{
    const struct conf_object *connector = connector_object(c, k);

    if (!connector || !leaves_doubt(refused))
        return NULL;
    if (other_port(c, k))
        return json_sprintf("it listens on port %lld, and its connector calls port %lld",
                            other_port(c, k), (long long)conf_int(connector, "remote-port"));
    return json_sprintf("the calls of its connector fail: %s",
                        x4_json_text_or(refused, "summary", ""));
}

static void tested(void *ctx, json_t *ping)
{
    struct test *t = ctx;
    struct known_gateway *k = task_release(t->all) ? find(t->all, t->dn) : NULL;

    if (k) {
        k->is_being_tested = false;
        k->test_at = control_now(t->all->task.c) +
                     (x4_json_flag(ping, "ok") ? TEST_WORKING_MS : TEST_AGAIN_MS);
        k->doubt_at = k->test_at;
        if (is_speaking(k->best))
            set_text(&k->own_unreached,
                     why_unreached(t->all->task.c, k, json_object_get(ping, "refused")));
        else
            sight(t->all, k, sighting_of_test(t->all->task.c, k, ping));
    }
    json_decref(ping);
    free(t);
}

/* Only the connector's home calls, because that node has the calling address. */
static void call(struct gateways *all, struct known_gateway *k)
{
    const struct control *c = all->task.c;
    const char *connector = gateway_connector(c, k);
    const struct mta_queue *queue = connector ? mta_find_queue(c->p.mta, connector) : NULL;
    struct connector_figures figures;
    json_t *params;
    struct test *t;

    if (!queue || !mta_is_home(queue) || !connector_figures(queue, &figures) || !figures.enabled ||
        mta_is_inquiry(c->p.mta) || !(t = malloc(sizeof(*t) + strlen(k->dn) + 1)))
        return;
    t->all = all;
    memcpy(t->dn, k->dn, strlen(k->dn) + 1);
    params = json_pack("{s:s}", "connector", connector);
    k->is_being_tested = true;
    task_hold(all);
    if (connectors_ping(c->p.connectors, &(struct connector_ping){params, NULL, tested, t, true})) {
        k->is_being_tested = false;
        task_release(all);
        free(t);
    }
    json_decref(params);
}

static void test_if_due(struct gateways *all, struct known_gateway *k)
{
    const struct control *c = all->task.c;

    set_text(&k->own_unreached, NULL);
    k->doubt_at = 0;
    if (control_now(c) < k->test_at || k->is_being_tested || k->is_elsewhere)
        return;
    k->test_at = control_now(c) + TEST_AGAIN_MS;
    if (!gateway_connector(c, k))
        sight(all, k,
              json_pack(
                  "{s:s, s:s}", "state", "stopped", "why",
                  k->is_aftn
                      ? "it has not been heard from"
                      : "it has not been heard from, and no connector leads to its O/R address"));
    call(all, k);
}

/* Neither sign is proof: a port may be forwarded, and the connector's last failure may date from
 * before the gateway started. */
static void test_if_in_doubt(struct gateways *all, struct known_gateway *k)
{
    const struct control *c = all->task.c;
    const char *connector = gateway_connector(c, k);
    const struct mta_queue *queue = connector ? mta_find_queue(c->p.mta, connector) : NULL;
    const int64_t age_ms =
        mta_wall(c->p.mta) - x4_json_int(json_object_get(k->best, "told"), "started-ms");
    struct connector_figures figures;

    if (!queue || !mta_is_home(queue) || !connector_figures(queue, &figures) || !figures.enabled ||
        !(other_port(c, k) || (leaves_doubt(figures.failure) && age_ms >= SILENCE_MS))) {
        set_text(&k->own_unreached, NULL);
        k->doubt_at = 0;
    } else if (control_now(c) >= k->doubt_at && !k->is_being_tested) {
        k->doubt_at = control_now(c) + TEST_AGAIN_MS;
        call(all, k);
    }
}

static void tick(void *ctx)
{
    struct gateways *all = ctx;
    struct control *c = all->task.c;
    const struct cluster_snapshot *view = cluster_snapshot(c);

    gateways_in_force(c);
    for (size_t i = 0; i < all->count; i++) {
        struct known_gateway *k = all->known[i];

        if (is_speaking(k->own) && control_now(c) >= k->heard_at + SILENCE_MS)
            sight(all, k,
                  json_pack("{s:s, s:O}", "state", "unknown", "told",
                            json_object_get(k->own, "told")));
        json_decref(k->best);
        k->best = json_incref(k->own);
        set_text(&k->unreached, json_incref(k->own_unreached));
    }
    for (const struct cluster_node *n = view->nodes; n && n < view->nodes + view->node_count; n++) {
        if (!n->dead && !cluster_node_is_silent(c, n) && n->epoch != store_epoch(control_store(c)))
            learn_from(all, n);
    }
    for (size_t i = 0; i < all->count; i++) {
        keep_last_report(all->known[i]);
        if (c->cluster_view)
            remember_in_cluster(all, all->known[i]);
        if (is_speaking(all->known[i]->best))
            test_if_in_doubt(all, all->known[i]);
        else
            test_if_due(all, all->known[i]);
        records_mention_folded(all, all->known[i]);
    }
    if (all->count)
        task_wake_in(all, TICK_MS);
}

/* ---- what a gateway tells -------------------------------------------------------------------- */

/* Returns the members of an ObservedGateway that this release knows, or NULL if one is wrong. */
static json_t *read_description(json_t *given)
{
    static const char *const names[] = {"program",    "version",  "mta-name", "connector",
                                        "started-ms", "stopping", "counts",   "certificate",
                                        "other-side", "port"};
    json_t *told;

    if (json_dumpb(given, NULL, 0, JSON_COMPACT) > DESCRIPTION_MAX ||
        json_unpack_ex(given, NULL, JSON_VALIDATE_ONLY,
                       "{s:s, s:s, s:s, s?s, s?s, s:I, s:b, s:{s:I, s:I, s:I, s:I, s:I}, "
                       "s?{s:s, s:I}, s?{s:I, s?s}, s?I}",
                       "program", "version", "mta-name", "object", "connector", "started-ms",
                       "stopping", "counts", "to-x400", "from-x400", "refused", "returned",
                       "deferred", "certificate", "file", "ends-ms", "other-side", "since-ms",
                       "problem", "port"))
        return NULL;
    told = json_object();
    for (size_t i = 0; i < sizeof(names) / sizeof(*names); i++)
        json_object_set_new(told, names[i], json_deep_copy(json_object_get(given, names[i])));
    return told;
}

/* A gateway without settings does not know its object, and is found by the name in its binds. */
static struct known_gateway *who_tells(struct gateways *all, const json_t *given)
{
    const struct directory *directory = mta_directory(all->task.c->p.mta);
    const char *dn = x4_json_text(given, "object");
    const struct conf_object *object = dn ? directory_find(directory, dn) : NULL;

    if (object && (object->class_->id == CONF_GATEWAY || object->class_->id == CONF_AFTN_GATEWAY))
        return find_or_add(all, object->dn);
    for (size_t i = 0; i < all->count; i++) {
        const struct conf_object *connector = directory_find(directory, all->known[i]->routed);

        if (connector && slice_eq_nocase(slice_str(conf_str(connector, "remote-mta-name")),
                                         slice_str(x4_json_text(given, "mta-name"))))
            return all->known[i];
    }
    return NULL;
}

static json_t *sighting_of_told(json_t *told)
{
    const json_t *other_side = json_object_get(told, "other-side");
    const char *problem = x4_json_text(other_side, "problem");

    if (x4_json_flag(told, "stopping"))
        return json_pack("{s:s, s:s, s:s, s:O}", "source", "told", "state", "stopped", "why",
                         "it was stopped", "told", told);
    return json_pack(
        "{s:s, s:s, s:o*, s:O, s:O}", "source", "told", "state", problem ? "blocked" : "running",
        "why", problem ? control_text(slice_str(problem)) : NULL, "since-ms",
        problem ? json_object_get(other_side, "since-ms") : json_object_get(told, "started-ms"),
        "told", told);
}

static void hear(struct gateways *all, struct known_gateway *k, json_t *told, const json_t *body)
{
    const int64_t started_ms = x4_json_int(told, "started-ms"),
                  serial = x4_json_int(body, "serial");

    json_object_set(told, "channel", k->channel);
    sight(all, k, sighting_of_told(told));
    k->heard_at = control_now(all->task.c);
    k->test_at = k->heard_at + SILENCE_MS;
    if (started_ms != k->started_ms || serial != k->serial)
        records_take(all, k, body);
    k->started_ms = started_ms;
    k->serial = serial;
}

void gateways_observe(struct control *c, const json_t *body, struct admin_reply *reply)
{
    json_t *given = json_object_get(body, "gateway"), *told = read_description(given);
    const char *fault = told ? records_fault(body) : "gateway: must be an ObservedGateway";
    struct gateways *all = gateways_in_force(c);
    struct known_gateway *k = all && !fault ? who_tells(all, given) : NULL;
    const unsigned kinds = admin_reply_rights(reply) & API_GATEWAY;

    if (fault) {
        admin_reply_error(reply, X4_EINVAL, "%s", fault);
    } else if (!k) {
        admin_reply_error(reply, X4_ENOTFOUND, "the configuration has no such gateway");
    } else if (kinds == (k->is_aftn ? API_MAIL_GATEWAY : API_AFTN_GATEWAY)) {
        admin_reply_error(reply, X4_EDENIED, "permission denied: that is another kind of gateway");
    } else if (control_commits_wait(c)) { /* The gateway keeps them, and has a limit for that. */
        admin_reply_error(reply, X4_EAGAIN, "the database does not answer");
    } else {
        hear(all, k, told, body);
        admin_reply_json(reply, json_pack("{s:i}", "valid-s", SILENCE_MS / SECOND_MS));
    }
    json_decref(told);
}

/* ---- life ------------------------------------------------------------------------------------ */

static void clear(void *ctx)
{
    struct gateways *all = ctx;

    for (size_t i = 0; i < all->count; i++)
        free_known(all->known[i]);
}

struct gateways *gateways_new(struct control *c)
{
    struct gateways *all = task_new_with_timer(c, NULL, sizeof(*all), clear, tick);

    if (!all)
        return NULL;
    all->revision = -1;
    list_init(&all->waiters);
    all->deferrals = task_keep(all, json_object());
    all->latest = task_keep(all, json_object());
    all->tracked = task_keep(all, json_object());
    remembered_load(all);
    task_wake_in(all, TICK_MS);
    return all;
}
