/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses and opens the store of x400d, in files or in PostgreSQL, and connects it to the event
 * loop. It raises the events for the store's faults, for damage to its write-ahead log and for
 * lasting problems of the database, and stops the daemon if the other nodes have taken it for
 * dead. */
#include "prog/x400d/daemon.h"

#include "base/error.h"
#include "os/clock/clock.h"
#include "store/disk/lock.h"
#include "store/inspect.h"
#include "store/sqlite/wal_audit.h"
#include "tls/export.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

int storage_choose_for(const struct daemon *d, const char *place, const char *setting,
                       struct storage *s)
{
    const struct database_module *module;

    if (*place == '/') {
        s->engine = &engine_sqlite;
        s->name = place;
        snprintf(s->file, sizeof(s->file), "%s/store.db", place);
        return X4_OK;
    }
    module = database_load(s->address, sizeof(s->address));
    if (!module || module->describe(place, s->address, sizeof(s->address))) {
        fprintf(stderr, "%s: %s\n", setting, s->address);
        return X4_ECONFIG;
    }
    /* With HOME set, libpq would look for certificates in the home of whoever started us, and give
     * up TLS if it may not read there. */
    if (conf_str(&d->node, "user"))
        unsetenv("HOME");
    /* libpq's default minimum is TLS 1.2, which would override the machine's stricter one. */
    if (tls_machine_needs_1_3())
        setenv("PGSSLMINPROTOCOLVERSION", "TLSv1.3", 1);
    s->engine = module->engine;
    s->name = s->address;
    return X4_OK;
}

int storage_choose(struct daemon *d)
{
    char setting[PATH_MAX];

    snprintf(setting, sizeof(setting), "%s: store", d->config);
    return storage_choose_for(d, conf_str(&d->node, "store"), setting, &d->storage);
}

/* ---- what the store reports ------------------------------------------------------------------ */

static void store_wake(void *ctx)
{
    struct daemon *d = ctx;

    d->io->ops->wake(d->io);
}

static void on_wake(void *ctx)
{
    struct daemon *d = ctx;

    if (d->store)
        store_dispatch(d->store);
}

static void on_fault(void *ctx, int error, const char *text)
{
    struct daemon *d = ctx;

    if (d->store && store_reports_as_condition(d->store, error))
        return;
    /* The MTA still tries to save its events and statistics, which a read-only store refuses. */
    if (d->inquiry && error == X4_EDENIED)
        return;
    LOG_EVENT(d->log, clock_wall_ms(),
              error == X4_EFULL ? EVENT_STORE_FULL : EVENT_STORE_WRITE_FAILED,
              EV_STR("store", d->storage.name), EV_STR("detail", text ? text : x4_strerror(error)));
}

static void on_condition(void *ctx, enum database_condition condition, const char *text)
{
    static const struct {
        enum event_number event;
        const char *end;
    } conditions[DATABASE_CONDITIONS] = {
        [DATABASE_UNREACHABLE] = {EVENT_DATABASE_UNREACHABLE, "is connected again"},
        [DATABASE_WRONG_SERVER] = {EVENT_DATABASE_WRONG_SERVER, "points to a single server again"},
        [DATABASE_POOLED] = {EVENT_DATABASE_POOLED, "provides persistent sessions again"},
        [DATABASE_FORGETFUL] = {EVENT_DATABASE_FORGETFUL, NULL},
        [DATABASE_LOCKED] = {EVENT_DATABASE_LOCKED, "is no longer locked"},
        [DATABASE_AWAITS_STANDBY] = {EVENT_DATABASE_AWAITS_STANDBY,
                                     "is no longer waiting for a standby"},
        [DATABASE_FULL] = {EVENT_STORE_FULL, "has free space again"},
        [DATABASE_UNFIT] = {EVENT_DATABASE_UNFIT, "has the right schema again"},
        [DATABASE_FAILING] = {EVENT_STORE_WRITE_FAILED, "is working again"},
        [DATABASE_SLOW] = {EVENT_DATABASE_SLOW, "is no longer slow"},
        [DATABASE_UNSAFE] = {EVENT_DATABASE_UNSAFE, "has safe settings again"},
        [DATABASE_OLD_SNAPSHOT] = {EVENT_DATABASE_OLD_SNAPSHOT,
                                   "is no longer held back by an old snapshot"},
        [DATABASE_UNKEPT] = {EVENT_DATABASE_UNKEPT, "is completing maintenance again"},
        [DATABASE_WARNS] = {EVENT_DATABASE_WARNS, "no longer reports warnings"},
        [DATABASE_HAS_FORGOTTEN] = {EVENT_DATABASE_FORGETFUL, NULL},
        [DATABASE_POSSIBLE_LOSS] = {EVENT_DATABASE_FORGETFUL, NULL},
    };
    struct daemon *d = ctx;
    struct storage *s = &d->storage;
    const int64_t now = d->io->ops->now(d->io);

    if (!conditions[condition].event)
        return;
    if (text && conditions[condition].event == EVENT_DATABASE_FORGETFUL)
        LOG_EVENT(d->log, clock_wall_ms(), EVENT_DATABASE_FORGETFUL, EV_STR("store", s->name),
                  EV_STR("detail", text),
                  EV_STR("loss", condition == DATABASE_POSSIBLE_LOSS ? "possible" : "certain"));
    else if (text)
        LOG_EVENT(d->log, clock_wall_ms(), conditions[condition].event, EV_STR("store", s->name),
                  EV_STR("detail", text));
    else if (conditions[condition].end)
        LOG_EVENT(d->log, clock_wall_ms(), EVENT_DATABASE_RECOVERED, EV_STR("store", s->name),
                  EV_STR("detail", conditions[condition].end),
                  EV_INT("seconds", (now - s->since_ms[condition] + 500) / 1000));
    s->since_ms[condition] = now;
}

/* The other nodes have taken this one for dead, so what it has in memory is out of date. It ends,
 * and the service manager starts a new process. */
static void on_fenced(void *ctx)
{
    struct daemon *d = ctx;

    d->storage.fenced = true;
    io_uv_stop(d->io);
}

/* ---- opening --------------------------------------------------------------------------------- */

/* A database needs no event here, because the event of the failed start already has the reason. */
static void tell_not_opened(struct daemon *d, int error)
{
    if (d->storage.engine == &engine_sqlite)
        LOG_EVENT(d->log, clock_wall_ms(),
                  error == X4_EBUSY ? EVENT_STORE_LOCKED : EVENT_STORE_FATAL,
                  EV_STR("store", d->storage.name), EV_STR("detail", d->why));
}

static const char *fate_of_log(const struct log_audit *audit)
{
    if (audit->is_empty)
        return "the log was missing or empty, so no copy was saved";
    return audit->copied ? "the log was saved as store.db" LOG_AUDIT_COPY
                         : "a copy of the log could not be saved";
}

void storage_log_wal_damage(struct daemon *d)
{
    const struct log_audit *audit = store_log_audit(d->store);

    if (audit && audit->lost)
        LOG_EVENT(d->log, clock_wall_ms(), EVENT_WAL_LOST, EV_STR("store", d->storage.name),
                  EV_INT("offset", audit->damaged_at), EV_INT("count", audit->lost),
                  EV_STR("detail", fate_of_log(audit)));
    else if (audit && audit->damaged)
        LOG_EVENT(d->log, clock_wall_ms(), EVENT_WAL_REPAIRED, EV_STR("store", d->storage.name),
                  EV_INT("offset", audit->damaged_at));
}

/* An inquiry takes no lock and reads the queues only once, so beside a node it would show mail that
 * has left. For a database, the engine makes this check. */
static bool is_locked(const struct daemon *d)
{
    char holder[LOCK_TEXT];

    return d->storage.engine == &engine_sqlite && lock_is_held(d->storage.name, holder);
}

/* The engine's own advice is to stop or start a node, and a start would send the queued mail. */
static void advise_for_inquiry(struct daemon *d, int error)
{
    if (error == X4_EBUSY)
        snprintf(d->why, sizeof(d->why), "the store is in use by a node; run --inquiry on a copy");
    else if (error == X4_ESTATE && d->storage.engine == &engine_sqlite)
        snprintf(d->why, sizeof(d->why),
                 "the store is too old to be read without a conversion; copy it into a new store "
                 "with --copy-from, and run --inquiry on that store");
}

/* With a database the node file names no directory for this file, so we use the one that the
 * service manager gives. A tool that runs outside the unit assumes the unit's directory. */
const char *storage_history_path(char path[PATH_MAX])
{
    const char *directories = getenv("STATE_DIRECTORY");

    if (!directories)
        directories = "/var/lib/x400d";
    snprintf(path, PATH_MAX, "%.*s/commits", (int)strcspn(directories, ":"), directories);
    return path;
}

/* Makes the file in which the node records its commits, so that it notices a database that has lost
 * some. Returns NULL if there is no such file. */
static const char *make_history(struct daemon *d, char path[PATH_MAX])
{
    int fd;

    if (!getenv("STATE_DIRECTORY") || d->inquiry || d->storage.engine == &engine_sqlite)
        return NULL;
    fd = open(storage_history_path(path), O_RDWR | O_CREAT | O_CLOEXEC, S_IRUSR | S_IWUSR);
    if (fd < 0) {
        LOG_EVENT(d->log, clock_wall_ms(), EVENT_LESS_PROTECTED, EV_STR("measure", path),
                  EV_STR("detail", strerror(errno)));
        *path = '\0';
        return NULL;
    }
    close(fd);
    return path;
}

int storage_open(struct daemon *d)
{
    struct storage *s = &d->storage;
    const struct database_params database = {
        .limit = conf_int(&d->node, "database-limit") * 1024 * 1024,
        .must_be_unused = d->inquiry,
        .history = make_history(d, s->history),
        .condition = on_condition,
        .ctx = d,
    };
    const struct store_params params = {
        .engine = s->engine,
        .directory = conf_str(&d->node, "store"),
        .database = &database,
        .owner = d->name,
        .threaded = true,
        .read_only = d->inquiry,
        .watch_directory = true,
        .wake = store_wake,
        .wake_ctx = d,
        .fault = on_fault,
        .fault_ctx = d,
    };
    int error;

    d->io->on_wake = on_wake;
    d->io->wake_ctx = d;
    error = d->inquiry && is_locked(d) ? X4_EBUSY : X4_OK;
    if (!error)
        error = store_open(&params, &d->store, d->why, sizeof(d->why));
    if (error) {
        if (d->inquiry)
            advise_for_inquiry(d, error);
        tell_not_opened(d, error);
        return error;
    }
    LOG_EVENT(d->log, clock_wall_ms(), EVENT_STORE_OPENED, EV_STR("store", s->name),
              EV_STR("node", d->name));
    if (store_former_schema(d->store))
        LOG_EVENT(d->log, clock_wall_ms(), EVENT_STORE_UPGRADED, EV_STR("store", s->name),
                  EV_INT("schema", store_former_schema(d->store)));
    s->listener = (struct store_listener){.fenced = on_fenced, .ctx = d};
    store_listen(d->store, &s->listener);
    return X4_OK;
}
