/* SPDX-License-Identifier: Apache-2.0 */
/* Decides which copy of a gateway or of a mailbox's drop folders is served. Two copies would split
 * the mail between them. See "Copies of a service" in docs/internals/gateway.md.
 *
 * Each report names an instance (os/file/instance.h), and each instance has a note. Only the node
 * that an instance reports to writes that note, so nodes never overwrite each other's decisions. A
 * note has the members of the API type ServiceInstance, and these:
 *
 *   object, address   the DN of the gateway or mailbox; a mailbox's address survives a rename
 *   node, epoch       the node that got the last report; the epoch is 0 unless the store is shared
 *   heard-ms, valid-s the time and validity of the last report; valid-s is 0 after a stop
 *   first-ms, saw-ms  the time of the first report, and the current instance's heard-ms then
 *   served-ms         when it became the current instance, which is the one with the latest time
 *   copy              It has run beside the current instance, or has returned after being replaced.
 *
 * A real restore and a trial restore look the same, except that after a trial restore the current
 * instance keeps reporting. A new instance therefore waits for either that report or its absence.
 */
#include "management/gateways/known.h"

#include "conf/directory/index/parties.h"
#include "conf/directory/index/typed_address.h"
#include "management/common/cluster_view.h"
#include "management/common/context.h"
#include "mta/core/clock.h"
#include "store/shared.h"

#include <limits.h>
#include <stdlib.h>

enum {
    /* How often a report is written to a shared store, so that the other nodes see it. */
    SHARE_MS = 4 * SECOND_MS,
    /* A new instance waits at least this long for a report that another node has received. */
    FIRST_WAIT_MS = 12 * SECOND_MS,
    INSTANCES_MAX = 16, /* for each service */
    NAME_LENGTH_MAX = 80,
};

static bool have_same(const json_t *a, const json_t *b, const char *member)
{
    return json_equal(json_object_get(a, member), json_object_get(b, member));
}

static const struct conf_object *service_of(const struct gateways *all, const json_t *note)
{
    const struct directory *directory = mta_directory(control_mta(all->task.c));
    const char *address = x4_json_text(note, "address");
    const struct conf_object *o = address ? conf_recipient_at(directory, address) : NULL;

    if (!o)
        o = directory_find(directory, x4_json_text_or(note, "object", ""));
    return o && conf_served_by(o) ? o : NULL;
}

/* Returns {key: note} for all instances of the service. */
static json_t *instances_of(const struct gateways *all, const struct conf_object *service)
{
    json_t *notes = json_object();

    JSON_FOR_MEMBER(key, note, all->heard[HEARD_INSTANCES]) {
        if (service_of(all, note) == service)
            json_object_set(notes, key, note);
    }
    return notes;
}

static const json_t *current_of(json_t *notes)
{
    const json_t *current = NULL;

    JSON_FOR_MEMBER(key, note, notes) {
        if (x4_json_int(note, "served-ms") > x4_json_int(current, "served-ms"))
            current = note;
    }
    return current;
}

/* ---- recognizing an instance ----------------------------------------------------------------- */

/* A node still remembers a note that another node has deleted in make_current(). That note must not
 * keep a shared disk from moving back. */
static bool has_handed_over(const json_t *note, const json_t *current)
{
    return note != current && x4_json_int(note, "served-ms") && !x4_json_flag(note, "copy");
}

/* A cloned disk has the identity of its original. Two processes that report to the same run of
 * x400d are on one host, however, where the lock on their directory keeps them apart. */
static bool is_same_instance(const json_t *report, const json_t *note, const json_t *current)
{
    if (!have_same(report, note, "id") || !have_same(report, note, "directory"))
        return false;
    if (!have_same(report, current, "id"))
        return true;
    if (have_same(report, note, "run"))
        return true;
    return have_same(report, note, "epoch") && !has_handed_over(note, current);
}

/* Returns the key of the instance's note, or NULL if the instance is new. */
static const char *find_own(json_t *notes, const json_t *report, const json_t *current)
{
    const char *found = NULL;

    JSON_FOR_MEMBER(key, note, notes) {
        if (is_same_instance(report, note, current) && (!found || note == current))
            found = key;
    }
    return found;
}

/* ---- the decision ---------------------------------------------------------------------------- */

/* Until its first poll, a node knows nothing about the others. */
static bool knows_cluster(const struct control *c)
{
    return cluster_live_node(c, store_epoch(control_store(c))) != NULL;
}

static bool reports_to_other_node(const struct control *c, const json_t *current,
                                  const json_t *report)
{
    const struct cluster_node *node = cluster_live_node(c, x4_json_int(current, "epoch"));

    if (have_same(current, report, "epoch"))
        return false;
    return !knows_cluster(c) || (node && !cluster_node_is_silent(c, node));
}

static bool is_node_forgotten(const struct control *c, const json_t *current)
{
    const struct cluster_snapshot *view = cluster_snapshot(c);

    for (size_t i = 0; i < view->node_count; i++) {
        if (x4_json_text_is(current, "node", view->nodes[i].name))
            return false;
    }
    return knows_cluster(c);
}

/* Returns true if the directory of the current instance has been replaced, as by a restore. A store
 * that is not shared moves to another host together with its services. */
static bool takes_place_of(const struct control *c, const json_t *current, const json_t *report)
{
    if (!have_same(current, report, "directory") || reports_to_other_node(c, current, report))
        return false;
    if (have_same(current, report, "host"))
        return true;
    return !store_is_shared(control_store(c)) && x4_json_int(current, "heard-ms") < c->p.started_ms;
}

/* Returns true if this node has been restored on another host, and its previous run has ended. */
static bool is_node_replaced(const struct control *c, const json_t *current, const json_t *report)
{
    if (!have_same(current, report, "node") || have_same(current, report, "epoch"))
        return false;
    return !have_same(current, report, "host") && !reports_to_other_node(c, current, report);
}

/* The service may have restarted on another node since we read of its stop. */
static bool has_stopped(const struct gateways *all, const json_t *current, const json_t *report)
{
    if (x4_json_int(current, "valid-s") != 0)
        return false;
    if (!store_is_shared(control_store(all->task.c)) || have_same(current, report, "node"))
        return true;
    return all->fetched_ms >= x4_json_int(report, "first-ms");
}

static bool has_ended(const struct gateways *all, const json_t *current, const json_t *report)
{
    const struct control *c = all->task.c;
    const int64_t waited_ms = mta_wall(c->p.mta) - x4_json_int(report, "first-ms");

    if (control_commits_wait(c)) /* We would not see a report to another node. */
        return false;
    if (has_stopped(all, current, report) || is_node_forgotten(c, current))
        return true;
    if (llabs(waited_ms) < FIRST_WAIT_MS)
        return false;
    return observation_is_overdue(all, current) || is_node_replaced(c, current, report);
}

/* The first comparison alone would be misled by a clock that has been set back. */
static bool has_reported_meanwhile(const json_t *current, const json_t *report)
{
    const int64_t heard_ms = x4_json_int(current, "heard-ms");

    return heard_ms > x4_json_int(report, "first-ms") && heard_ms != x4_json_int(report, "saw-ms");
}

enum decision { SERVE, WAIT, REFUSE_AS_COPY };

/* A copy remains refused when the current instance stops, because that is normally a restart. */
static enum decision decide(const struct gateways *all, const json_t *current, const json_t *report,
                            bool is_new_run)
{
    const bool was_replaced = x4_json_int(report, "served-ms") != 0;

    if (!current)
        return SERVE;
    if (x4_json_flag(report, "copy") && !was_replaced)
        return REFUSE_AS_COPY;
    /* An operator may put the original directory back after a restore or a failed mount. */
    if (was_replaced)
        return is_new_run && takes_place_of(all->task.c, current, report) ? SERVE : REFUSE_AS_COPY;
    if (has_reported_meanwhile(current, report))
        return REFUSE_AS_COPY;
    if (takes_place_of(all->task.c, current, report) || has_ended(all, current, report))
        return SERVE;
    return WAIT;
}

/* ---- the notes ------------------------------------------------------------------------------- */

bool instance_is_valid(json_t *instance)
{
    const char *id, *run, *host, *directory, *marker;

    if (!instance)
        return true;
    if (json_unpack(instance, "{s:s, s:s, s:s, s:s, s:s}", "id", &id, "run", &run, "host", &host,
                    "directory", &directory, "marker", &marker))
        return false;
    if (strlen(id) > NAME_LENGTH_MAX || strlen(run) > NAME_LENGTH_MAX)
        return false;
    return strlen(host) <= HOST_NAME_MAX && strlen(directory) + strlen(marker) < PATH_MAX;
}

static json_t *note_from(const struct control *c, const struct instance_report *r)
{
    static const char *const given[] = {"id", "run", "host", "directory", "marker"};
    const bool is_mailbox = r->service->class_->id == CONF_MAILBOX;
    struct store *store = control_store(c);
    json_t *note =
        json_pack("{s:s, s:s*, s:s*, s:I, s:I}", "object", r->service->dn, "address",
                  is_mailbox ? conf_recipient_address(r->service) : NULL, "node", c->p.node,
                  "epoch", (json_int_t)(store_is_shared(store) ? store_epoch(store) : 0), "valid-s",
                  (json_int_t)r->valid_s);

    for (size_t i = 0; i < sizeof(given) / sizeof(*given); i++)
        json_object_set(note, given[i], json_object_get(r->instance, given[i]));
    return note;
}

/* `previous` is the instance's last note, or NULL. */
static void continue_note(const struct control *c, json_t *note, const json_t *previous,
                          const json_t *current)
{
    static const char *const lasting[] = {"first-ms", "saw-ms", "served-ms", "copy"};

    json_object_set_new(note, "first-ms", json_integer(mta_wall(c->p.mta)));
    json_object_set(note, "saw-ms", json_object_get(current, "heard-ms"));
    for (size_t i = 0; i < sizeof(lasting) / sizeof(*lasting); i++)
        json_object_set(note, lasting[i], json_object_get(previous, lasting[i]));
}

/* A single node need not write each report, because it restarts the wait when it starts. */
static void save(struct gateways *all, const char *key, json_t *note)
{
    const struct control *c = all->task.c;
    const int64_t period = store_is_shared(control_store(c)) ? mta_wall(c->p.mta) / SHARE_MS : 0;

    observations_update(all, HEARD_INSTANCES, key, json_copy(note),
                        json_pack("[o, I]", json_copy(note), (json_int_t)period));
}

/* Earlier runs of the same directory are not copies, and must not push real ones off the list. */
static void make_current(struct gateways *all, json_t *notes, json_t *note, const json_t *current)
{
    const int64_t now_ms = mta_wall(control_mta(all->task.c));
    const int64_t previous_ms = x4_json_int(current, "served-ms");

    JSON_FOR_MEMBER(key, other, notes) {
        if (have_same(note, other, "id") && x4_json_int(other, "served-ms"))
            observations_set(all, HEARD_INSTANCES, key, NULL);
    }
    json_object_del(note, "copy");
    json_object_set_new(note, "served-ms",
                        json_integer(now_ms > previous_ms ? now_ms : previous_ms + 1));
}

/* Deletes the notes of services that no longer exist, and the oldest of too many. */
static void make_room(struct gateways *all, json_t *notes, const json_t *current)
{
    const char *key, *oldest = NULL;
    int64_t oldest_ms = INT64_MAX;
    json_t *note;
    void *next;

    json_object_foreach_safe(all->heard[HEARD_INSTANCES], next, key, note)
    {
        if (!service_of(all, note))
            observations_set(all, HEARD_INSTANCES, key, NULL);
    }
    json_object_foreach(notes, key, note)
    {
        if (note != current && x4_json_int(note, "heard-ms") < oldest_ms) {
            oldest = key;
            oldest_ms = x4_json_int(note, "heard-ms");
        }
    }
    if (oldest && json_object_size(notes) >= INSTANCES_MAX)
        observations_set(all, HEARD_INSTANCES, oldest, NULL);
}

/* ---- answers and alerts ---------------------------------------------------------------------- */

static json_t *describe_copy(const json_t *copy, const json_t *current)
{
    const char *host = x4_json_text_or(copy, "host", "");
    const char *directory = x4_json_text_or(copy, "directory", "");

    return json_sprintf(
        "%s on %s is refused as a second copy of %s on %s. Stop and disable the copy. To use the "
        "copy instead, stop both, delete %s/%s on %s, and start the copy",
        directory, host, x4_json_text_or(current, "directory", ""),
        x4_json_text_or(current, "host", ""), directory, x4_json_text_or(copy, "marker", ""), host);
}

static void refuse(struct admin_reply *reply, const json_t *note, const json_t *current)
{
    json_t *text = describe_copy(note, current);

    if (x4_json_flag(note, "copy"))
        admin_reply_error(reply, X4_EEXIST, "%s", text ? json_string_value(text) : "second copy");
    else
        admin_reply_error(reply, X4_EEXIST,
                          "%s is served by %s on %s; this copy takes over if the next status "
                          "report from there is overdue",
                          conf_dn_leaf(x4_json_text_or(note, "object", "")),
                          x4_json_text_or(current, "directory", ""),
                          x4_json_text_or(current, "host", ""));
    json_decref(text);
}

bool instance_admit(struct gateways *all, const struct instance_report *r,
                    struct admin_reply *reply)
{
    json_t *notes = instances_of(all, r->service), *note = note_from(all->task.c, r);
    const json_t *current = current_of(notes);
    const char *own_key = find_own(notes, note, current);
    const json_t *previous = own_key ? json_object_get(notes, own_key) : NULL;
    const bool is_current = previous && previous == current;
    json_t *key = own_key ? json_string(own_key)
                          : json_sprintf("%s %s", x4_json_text_or(note, "id", ""),
                                         x4_json_text_or(note, "run", ""));
    enum decision decision = SERVE;

    continue_note(all->task.c, note, previous, current);
    if (!previous) {
        make_room(all, notes, current);
        all->refresh_at = 0; /* has_stopped() waits for the next refresh. */
    }
    if (!is_current)
        decision = decide(all, current, note, !have_same(note, previous, "run"));
    if (decision == SERVE && !is_current && !r->is_taken)
        make_current(all, notes, note, current);
    if (decision == REFUSE_AS_COPY)
        json_object_set_new(note, "copy", json_true());
    if (key && note)
        save(all, json_string_value(key), note);
    if (decision != SERVE)
        refuse(reply, note, current);
    json_decref(key);
    json_decref(note);
    json_decref(notes);
    observations_refresh(all);
    return decision == SERVE;
}

/* Returns NULL unless the note is that of a refused copy which is still running. */
static const struct conf_object *copied_service(const struct gateways *all, const json_t *note)
{
    if (!x4_json_flag(note, "copy") || observation_is_overdue(all, note))
        return NULL;
    return service_of(all, note);
}

bool instance_has_copy(const struct gateways *all, const struct conf_object *service)
{
    JSON_FOR_MEMBER(key, note, all->heard[HEARD_INSTANCES]) {
        if (copied_service(all, note) == service)
            return true;
    }
    return false;
}

json_t *programs_copies(struct control *c)
{
    json_t *list = json_array();

    if (!c->gateways)
        return list;
    JSON_FOR_MEMBER(key, note, c->gateways->heard[HEARD_INSTANCES]) {
        const struct conf_object *service = copied_service(c->gateways, note);
        json_t *notes;

        /* Otherwise a copy that was killed would seem to be running after each restart of x400d. */
        if (x4_json_flag(note, "copy"))
            observations_mark_if_overdue(c->gateways, HEARD_INSTANCES, key, note);
        if (!service)
            continue;
        notes = instances_of(c->gateways, service);
        json_array_append_new(list, json_pack("{s:s, s:O, s:o}", "object", service->dn, "host",
                                              json_object_get(note, "host"), "text",
                                              describe_copy(note, current_of(notes))));
        json_decref(notes);
    }
    return list;
}
