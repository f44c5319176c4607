/* SPDX-License-Identifier: Apache-2.0 */
/* Loads the configuration anew when another node of the cluster has changed it. That takes three
 * steps on three threads: reading, preparing, and putting in force. A version that this node cannot
 * use is logged and skipped, and the old one stays in force. */
#include "management/config/reload.h"

#include "api/server/server.h"
#include "base/error.h"
#include "management/common/context.h"
#include "management/common/task.h"
#include "management/config/config.h"
#include "mta/active/active.h"
#include "mta/config/settings.h"
#include "store/shared.h"

#include <assert.h>
#include <stdio.h>

struct reload {
    /* The step after the read runs from the task's timer and not from the read's callback, because
     * the store also calls back while the MTA is being shut down. */
    struct task task;
    enum { IDLE, READING, PREPARING } state;
    bool with_api;

    /* These belong to the other threads while they work. */
    int error;
    char why[CONF_ERROR_TEXT];
    struct stored_directory stored;
    struct mta_settings *settings;
    struct trust_read_ahead *large_files;
};

void control_set_version(struct control *c, int64_t version)
{
    c->version = version;
    mta_node_set_directory(c->p.mta, version);
}

static int read_directory(struct store *reader, void *ctx)
{
    struct reload *r = ctx;

    return control_read_directory(reader, &r->stored);
}

static void directory_read(void *ctx, int result)
{
    struct reload *r = ctx;

    r->error = result;
    task_wake_in(r, 0);
}

static void prepare(void *ctx)
{
    struct reload *r = ctx;
    struct mta *mta = r->task.c->p.mta;
    struct directory *directory = NULL;
    struct conf_errors errors;

    conf_errors_init(&errors, NULL);
    if (r->stored.version > r->task.c->version)
        r->error = directory_load(mta_directory(mta), &r->stored.loaded, &directory, &errors);
    if (errors.count)
        conf_error_print(&errors, 0, r->why);
    if (directory)
        r->error = mta_prepare(mta, directory, &r->settings, r->why, sizeof(r->why));
    if (r->settings) /* the node that made the change has given the warnings */
        json_decref(trust_try_files(mta_io(mta), mta_directory(mta), directory,
                                    mta_settings_server(r->settings), &r->large_files));
    conf_errors_free(&errors);
    directory_unref(&directory);
    stored_directory_free(&r->stored);
}

static void free_settings(void *ctx)
{
    struct mta_settings *settings = ctx;

    mta_settings_free(&settings);
}

static void free_files(void *ctx)
{
    struct trust_read_ahead *files = ctx;

    trust_read_ahead_free(&files);
}

static void put_in_force(struct reload *r)
{
    struct control *c = r->task.c;

    mta_adopt(c->p.mta, &r->settings);
    trust_take_files(c->p.connectors, r->large_files);
    control_follow_directory(c);
    c->revision_part = r->stored.head.part;
    control_set_version(c, r->stored.version);
    CONTROL_EVENT(c, EVENT_CONFIG_FOLLOWED, EV_INT("revision", r->stored.head.revision),
                  EV_STR("node", c->p.node));
    control_free_aside(c, free_settings, r->settings);
    control_free_aside(c, free_files, r->large_files);
    r->settings = NULL;
    r->large_files = NULL;
}

/* Puts the new configuration in force, or logs that this node refuses it. After a temporary error
 * it does neither, and the next poll leads to a new attempt. */
static void conclude(void *ctx)
{
    struct reload *r = ctx;
    const struct control *c = r->task.c;

    if (r->with_api && !c->admin)
        return; /* the MTA stops */
    r->state = IDLE;
    stored_directory_free(&r->stored);
    if (r->settings)
        put_in_force(r);
    if (r->error != X4_ECONFIG && r->error != X4_ESYNTAX)
        return;
    r->task.c->refused = r->stored.version;
    snprintf(r->task.c->refusal, sizeof(r->task.c->refusal), "%s",
             *r->why ? r->why : x4_strerror(r->error));
    CONTROL_EVENT(c, EVENT_CONFIG_NOT_FOLLOWED, EV_STR("node", c->p.node),
                  EV_STR("detail", r->task.c->refusal));
}

static void step(void *ctx)
{
    struct reload *r = ctx;

    assert(r->state == READING);
    r->state = PREPARING;
    r->with_api = r->task.c->admin != NULL;
    if (!r->error && r->with_api && admin_work_alone(r->task.c->admin, prepare, conclude, r))
        return;
    if (!r->error && !r->with_api && !r->task.c->changing)
        prepare(r);
    conclude(r);
}

void reload_follow(struct reload *r, int64_t version)
{
    if (r->state != IDLE || version <= r->task.c->version || version <= r->task.c->refused)
        return;
    r->state = READING;
    *r->why = '\0';
    task_try_read(r, read_directory, directory_read);
}

void reload_start(struct reload *r)
{
    struct store *store = control_store(r->task.c);
    struct revision_head head;
    int64_t version;

    /* The store's version number applies to our directory only if nobody has changed the
     * configuration since we loaded it. Otherwise our version stays 0, and the first poll makes us
     * load the directory again. */
    if (store_directory_version(store, &version) == X4_OK &&
        revision_read_head(store, &head) == X4_OK &&
        head.revision == directory_revision(mta_directory(r->task.c->p.mta)))
        control_set_version(r->task.c, version);
}

static void clear(void *ctx)
{
    struct reload *r = ctx;

    stored_directory_free(&r->stored);
    mta_settings_free(&r->settings);
    trust_read_ahead_free(&r->large_files);
}

struct reload *reload_new(struct control *c)
{
    return task_new_with_timer(c, NULL, sizeof(struct reload), clear, step);
}
