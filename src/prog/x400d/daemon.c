/* SPDX-License-Identifier: Apache-2.0 */
#include "prog/x400d/daemon.h"

#include "api/forwarding/forwarding.h"
#include "base/error.h"
#include "base/heap.h"
#include "conf/node/node.h"
#include "confine/confine.h"
#include "confine/privileges.h"
#include "daemon/daemon.h"
#include "management/config/config.h"
#include "mta/core/node.h"
#include "os/clock/clock.h"
#include "prog/x400d/preflight.h"
#include "prog/x400d/start_config.h"
#include "store/disk/lock.h"
#include "store/fetch.h"
#include "store/shared.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { OPEN_FILES = 65536, MEMORY_MS = 10 * 1000 };

static int64_t wall(void *ctx)
{
    struct daemon *d = ctx;

    return d->io->ops->wall(d->io);
}

/* ---- the node file --------------------------------------------------------------------------- */

static bool user_exists(const struct daemon *d, const char *attribute)
{
    const char *name = conf_str(&d->node, attribute);

    if (!name || privileges_user(name) != (uid_t)-1)
        return true;
    fprintf(stderr, "%s: %s: user %s does not exist\n", d->config, attribute, name);
    return false;
}

/* A group that is not there would leave the socket to nobody but us, without a word. */
static bool find_accounts(struct daemon *d)
{
    const char *group = conf_str(&d->node, "socket-group");
    const char *monitor = conf_str(&d->node, "monitor-user");

    for (size_t i = 0; i < side_program_count; i++) {
        const struct side_program *p = &side_programs[i];
        const char *named = p->user_key ? conf_str(&d->node, p->user_key) : NULL;
        const uid_t uid = privileges_user(named ? named : p->user);

        if (named && !user_exists(d, p->user_key))
            return false;
        d->side_users[i] = (struct admin_side_user){uid != (uid_t)-1, uid};
    }
    d->monitor.uid = privileges_user(monitor ? monitor : "Debian-snmp");
    d->monitor.exists = d->monitor.uid != (uid_t)-1;
    d->group = privileges_group(group);
    if (group && d->group == (gid_t)-1)
        fprintf(stderr, "%s: socket-group: group %s does not exist\n", d->config, group);
    return user_exists(d, "user") && user_exists(d, "monitor-user") &&
           (!group || d->group != (gid_t)-1);
}

int x400d_load(struct daemon *d, const char *path)
{
    struct conf_errors errors;
    const char *name;
    int error;

    memset(d, 0, sizeof(*d));
    d->config = path;
    conf_errors_init(&errors, path);
    error = conf_node_load(path, &d->node, &errors);
    conf_errors_print(&errors);
    conf_errors_free(&errors);
    if (error && access(path, F_OK) != 0 && errno == ENOENT)
        fputs("To create the configuration files for a new MTA, run x400ctl init.\n", stderr);
    if (error || !find_accounts(d) || storage_choose(d))
        return X4_ECONFIG;
    d->seed = conf_str(&d->node, "seed");
    name = conf_str(&d->node, "node-name");
    if (name)
        snprintf(d->name, sizeof(d->name), "%s", name);
    else if (gethostname(d->name, sizeof(d->name) - 1))
        snprintf(d->name, sizeof(d->name), "node");
    return X4_OK;
}

/* ---- parts ----------------------------------------------------------------------------------- */

static const char *choose_trace_directory(struct daemon *d)
{
    const char *configured = conf_str(&d->node, "trace-directory");

    if (configured)
        return configured;
    snprintf(d->trace_directory, sizeof(d->trace_directory), "%s/traces",
             d->storage.engine == &engine_sqlite ? d->storage.name : "/var/lib/x400d");
    return d->trace_directory;
}

static int64_t store_device(const struct daemon *d)
{
    struct stat directory;

    if (d->storage.engine != &engine_sqlite || stat(d->storage.name, &directory) != 0)
        return 0;
    return (int64_t)directory.st_dev;
}

static int make_parts(struct daemon *d)
{
    const struct mta_params mta = {
        .io = d->io,
        .store = d->store,
        .log = d->log,
        .store_name = d->storage.name,
        .server_dn = conf_str(&d->node, "server"),
        .inquiry = d->inquiry,
    };
    struct control_params control = {
        .version = X400D_VERSION,
        .node = d->name,
        .store_path = d->storage.name,
        .started_ms = wall(d),
        .trace_directory = choose_trace_directory(d),
        .crashed_node = d->follows_crash ? d->crashed_node : NULL,
        .store_device = store_device(d),
    };
    int error = mta_new(&mta, &d->mta);

    if (error)
        return error;
    d->connectors = connectors_new(d->mta, connector_kinds);
    control.mta = d->mta;
    control.connectors = d->connectors;
    d->control = d->connectors ? control_new(&control) : NULL;
    if (!d->control)
        return X4_ENOMEM;
    return log_add_callback(d->log, SEVERITY_INFO, control_event, d->control);
}

static void admin_ready(void *ctx)
{
    struct daemon *d = ctx;

    admin_run(d->admin);
    d->io->ops->timer_set(d->admin_timer, admin_timeout_ms(d->admin));
}

static int open_admin(struct daemon *d)
{
    struct admin_params params = {
        .socket = conf_str(&d->node, "socket"),
        .mode = (unsigned)strtoul(conf_str(&d->node, "socket-mode"), NULL, 8),
        .group = d->group,
        .owner = geteuid(),
        .version = X400D_VERSION,
        .monitor = d->monitor,
        .backend = &control_backend,
        .backend_ctx = d->control,
        .log = d->log,
        .wall = wall,
        .wall_ctx = d,
        .threaded = true,
        .is_inquiry = d->inquiry,
    };
    int error;

    memcpy(params.side_users, d->side_users, sizeof(params.side_users));
    error = admin_new(&params, &d->admin, d->why, sizeof(d->why));
    if (error)
        return daemon_blame_configuration(error);
    LOG_EVENT(d->log, wall(d), EVENT_ADMIN_LISTENING, EV_STR("socket", params.socket));
    control_set_admin(d->control, d->admin);
    if (mta_node_ops(d->mta)->shares_queues &&
        !(d->forwarding = forwarding_new(d->mta, d->control, d->admin)))
        return X4_ENOMEM;
    d->admin_timer = d->io->ops->timer_new(d->io, admin_ready, d);
    if (!d->admin_timer)
        return X4_ENOMEM;
    return io_uv_poll_fd(d->io, admin_poll_fd(d->admin), admin_ready, d);
}

/* ---- what the service manager shows of us ---------------------------------------------------- */

static void tell_state(struct daemon *d)
{
    char text[DAEMON_TEXT];

    control_describe(d->control, text, sizeof(text));
    if (strcmp(text, d->state) == 0)
        return;
    snprintf(d->state, sizeof(d->state), "%s", text);
    daemon_notify_status(text);
}

/* ---- memory ---------------------------------------------------------------------------------- */

/* This takes long after a large change of the configuration, so the event loop does not do it. */
static void trim(void *ctx)
{
    (void)ctx;
    heap_trim();
}

/* The allocator keeps what a burst of large messages needed. What lies free between things that
 * stay can be as much again, so it goes back to the system now and then. */
static void now_and_then(void *ctx)
{
    struct daemon *d = ctx;

    tell_state(d);
    control_free_aside(d->control, trim, NULL);
    d->io->ops->timer_set(d->memory_timer, MEMORY_MS);
}

static int watch_memory(struct daemon *d)
{
    d->memory_timer = d->io->ops->timer_new(d->io, now_and_then, d);
    if (!d->memory_timer)
        return X4_ENOMEM;
    d->io->ops->timer_set(d->memory_timer, MEMORY_MS);
    return X4_OK;
}

/* ---- signals and the end --------------------------------------------------------------------- */

static void drained(void *ctx)
{
    struct daemon *d = ctx;

    io_uv_stop(d->io);
}

static void on_signal(void *ctx, int signum)
{
    struct daemon *d = ctx;

    if (signum == SIGHUP) {
        log_reopen(d->log);
        trust_renew(d->connectors);
        return;
    }
    if (d->stopping) { /* a second time: at once */
        d->hurried = true;
        io_uv_stop(d->io);
        return;
    }
    d->stopping = true;
    daemon_notify_stopping();
    connectors_drain(d->connectors, drained, d);
}

static void say_stopped(struct daemon *d)
{
    if (d->started && !d->storage.fenced)
        LOG_EVENT(
            d->log, wall(d), EVENT_STOPPED,
            EV_STR("mta-name", conf_str(mta_server(d->mta), "mta-name")),
            EV_STR("version", X400D_VERSION),
            EV_STR("detail", d->hurried ? "immediate shutdown after a second signal" : "in order"));
    if (d->control)
        control_set_admin(d->control, NULL);
    store_flush(d->store);
    store_stop_fetching(d->store); /* ends the requests that have gone on to read after a commit */
}

static void take_apart(struct daemon *d)
{
    notifiers_close(d);
    watched_paths_stop(d);
    if (d->forwarding)
        forwarding_stop(d->forwarding);
    if (d->store)
        store_stop_fetching(d->store); /* requests that wait for it need all parts */
    if (d->mta)
        mta_decide_all(d->mta);
    if (d->mta && d->stopping)
        mta_node_ops(d->mta)->leave(d->mta);
    if (d->control)
        control_save_figures(d->control);
    if (d->store)
        store_flush(d->store); /* finishes what clients and peers wait for */
    connectors_free(&d->connectors);
    if (d->admin) {
        store_flush(d->store);
        io_uv_unpoll_fd(d->io, admin_poll_fd(d->admin));
        d->io->ops->timer_free(&d->admin_timer);
        d->io->ops->timer_free(&d->memory_timer);
    }
    if (d->store)
        say_stopped(d);
    admin_free(&d->admin);
    store_close(&d->store);
    log_free(&d->log);
    forwarding_free(&d->forwarding);
    control_free(&d->control);
    mta_free(&d->mta);
    io_uv_free(&d->io);
}

/* Of nodes that start at once on an empty database, all go on with the seed of the first. */
static int keep_seed(struct daemon *d, struct directory **directory)
{
    int error = start_config_save(d, *directory);

    if (error == X4_ESTALE) {
        *d->why = '\0';
        directory_unref(directory);
        error = start_config_load(d, directory);
    }
    if (!error && store_is_shared(d->store))
        error = control_configure(d->control, *directory, d->why, sizeof(d->why));
    return error;
}

/* Opening makes a store, or joins the nodes of a database, so a start that is refused for its
 * socket must not get that far. A store in files may make the socket's directory; and if it is
 * locked, it refuses the start itself, and names who has it. */
static int check_socket(struct daemon *d)
{
    const bool in_files = d->storage.engine == &engine_sqlite;
    char holder[LOCK_TEXT];

    if (in_files && lock_is_held(d->storage.name, holder))
        return X4_OK;
    return admin_check_socket(conf_str(&d->node, "socket"), !in_files, d->why, sizeof(d->why));
}

static int start(struct daemon *d)
{
    struct directory *directory = NULL;
    int error = daemon_blame_configuration(check_socket(d));

    if (d->storage.engine == &engine_sqlite && !d->inquiry)
        d->follows_crash = lock_was_abandoned(d->storage.name, d->crashed_node);
    if (!error)
        error = daemon_blame_configuration(storage_open(d));
    if (!error)
        error = start_config_load(d, &directory);
    if (!error)
        error = make_parts(d);
    if (!error)
        error = control_configure(d->control, directory, d->why, sizeof(d->why));
    if (!error && d->seeded)
        error = keep_seed(d, &directory);
    directory_unref(&directory);
    if (!error)
        error = open_admin(d);
    if (!error)
        error = watched_paths_start(d);
    if (!error)
        error = mta_load(d->mta);
    if (!error)
        error = control_watch(d->control);
    if (!error)
        error = notifiers_connect(d);
    if (!error)
        error = daemon_watch_signals(d->io, on_signal, d);
    if (!error)
        error = watch_memory(d);
    return error;
}

/* Before anything is opened. */
static int give_up_rights(struct daemon *d)
{
    const bool shown = conf_bool(&d->node, "core-dumps");
    int error = privileges_drop(conf_str(&d->node, "user"), d->why, sizeof(d->why));

    confine_memory(shown);
    confine_files(OPEN_FILES);
    /* Where the kernel leaves a core, as far as its core_pattern has no path. */
    if (!error && shown && chdir(d->storage.name))
        return X4_OK; /* made by the first start; cores lie there from the second on */
    return error;
}

static bool logs_to_stderr(const struct daemon *d)
{
    int level;

    for (size_t i = 0; d->log && i < conf_count(&d->node, "log"); i++)
        if (strcmp(conf_sink(&d->node, "log", i, &level), "stderr") == 0)
            return true;
    return false;
}

/* To whoever started it, once, and to the log. */
static void tell_not_started(struct daemon *d, int error)
{
    const char *why = *d->why ? d->why : x4_strerror(error);

    if (d->log)
        LOG_EVENT(d->log, clock_wall_ms(), EVENT_START_FAILED, EV_STR("detail", why));
    if (!logs_to_stderr(d))
        fprintf(stderr, "x400d: cannot start: %s\n", why);
}

int x400d_run(struct daemon *d)
{
    int error = give_up_rights(d);

    if (!error)
        error = notifiers_fork(d);
    if (!error)
        error = daemon_blame_configuration(
            daemon_open_log("x400d", &d->node, &d->log, d->why, sizeof(d->why)));
    if (!error) {
        daemon_confine(&(struct daemon_confinement){
            .program = "x400d",
            .filter_calls = conf_enum(&d->node, "seccomp") != CONF_OFF,
            .core_dumps = conf_bool(&d->node, "core-dumps"),
            .log = d->log,
        });
        /* libuv chooses its system calls when it makes a loop, so the filter must be in force by
         * then. Otherwise it would settle on io_uring, and abort when that is refused. */
        d->io = io_uv_new();
        error = d->io ? start(d) : X4_ENOMEM;
    }
    if (d->store)
        storage_log_wal_damage(d);
    if (error) {
        tell_not_started(d, error);
    } else {
        d->started = true;
        LOG_EVENT(d->log, wall(d), EVENT_STARTED,
                  EV_STR("mta-name", conf_str(mta_server(d->mta), "mta-name")),
                  EV_STR("version", X400D_VERSION), EV_STR("node", d->name),
                  EV_STR("store", d->storage.name));
        preflight_find_exposed_keys(d, mta_directory(d->mta));
        if (d->inquiry)
            LOG_EVENT(d->log, wall(d), EVENT_INQUIRY, EV_STR("store", d->storage.name));
        daemon_notify_ready();
        tell_state(d);
        admin_ready(d);
        store_set_serving(d->store, true);
        if (!d->storage.fenced)
            io_uv_run(d->io);
        store_set_serving(d->store, false);
        error = d->storage.fenced && !d->stopping ? X4_EFENCED : X4_OK;
    }
    take_apart(d);
    return error;
}
