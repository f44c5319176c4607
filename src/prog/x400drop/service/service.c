/* SPDX-License-Identifier: Apache-2.0 */
/* The main loop of x400drop. */
#include "prog/x400drop/service/service.h"

#include "daemon/daemon.h"
#include "prog/x400drop/core/expiry_clock.h"
#include "prog/x400drop/core/fault.h"
#include "prog/x400drop/core/restored.h"
#include "prog/x400drop/incoming/duplicates.h"
#include "prog/x400drop/incoming/incoming.h"
#include "prog/x400drop/mailbox/worker.h"
#include "prog/x400drop/outgoing/outgoing.h"
#include "prog/x400drop/records/history.h"
#include "prog/x400drop/records/migration.h"
#include "prog/x400drop/records/records.h"
#include "prog/x400drop/service/backup.h"
#include "prog/x400drop/service/tracing.h"
#include "prog/x400drop/settings/settings.h"

#include <signal.h>

enum {
    /* The default of silence-alarm is meant for runs from a timer. A service that runs continuously
     * uses this shorter timeout. */
    SERVICE_VALID_S = 110,
    STOP_WAIT_MS = 2 * SECOND_MS, /* for a request that is in progress at SIGTERM */
    FIRST_STATUS_MS = 2 * SECOND_MS,
    OPEN_FILES = 256,
    OVERDUE_CHECK_EVERY_MS = 10 * MINUTE_MS,
    EXPIRE_EVERY_MS = HOUR_MS,
};

struct schedule {
    int64_t observe_ms, expire_ms, overdue_ms; /* when each periodic task is next due */
    bool is_paused; /* A backup is running or the folders are displaced, so no file may be moved. */
    bool was_offline; /* A connection attempt has failed since end_outage() was last called. */
};

static int fail_if_stopped(struct drop *d)
{
    const struct fault *fault = fault_first(d);

    if (!fault || fault_kinds[fault->check].effect == EFFECT_NEEDS_REVIEW)
        return X4_OK;
    return context_fail_with(d->context, X4_EBUSY, fault->failure);
}

static void observe_if_due(struct drop *d, struct schedule *s)
{
    const struct fault *fault;

    if (drop_is_stopping(d))
        return;
    if (d->client->is_online && !d->faults_changed && clock_ms() < s->observe_ms)
        return;
    fault_set(d, FAULT_NO_MAILBOX, "", d->client->backend->observe(d, d->health.valid_s));
    if (drop_has_provider(d) ? d->client->connect_failed : !d->client->is_online)
        s->was_offline = true;
    d->faults_changed = false;
    s->observe_ms = clock_ms() + DROP_REPORT_EVERY_MS;
    fault = fault_first(d);
    daemon_notify_status(fault ? failure_text_without_name(&fault->failure).text
                               : "running normally");
}

static void await_signal(struct drop *d, int seconds)
{
    const int signal_number = daemon_wait_signal(seconds);

    if (signal_number == SIGHUP)
        log_reopen(d->log);
    if (signal_number == SIGTERM && !drop_is_stopping(d))
        d->cancel_ms = clock_ms() + STOP_WAIT_MS;
}

static void check_overdue_if_due(struct drop *d, struct schedule *s)
{
    bool has_overdue;

    if (clock_ms() < s->overdue_ms)
        return;
    fault_set(d, FAULT_NO_REPORT, "", submissions_check_reports(d));
    fault_set(d, FAULT_NO_NOTIFICATION, "", submissions_check_notifications(d));
    has_overdue = fault_find(d, FAULT_NO_REPORT, "") || fault_find(d, FAULT_NO_NOTIFICATION, "");
    s->overdue_ms = clock_ms() + (has_overdue ? DROP_REPORT_EVERY_MS : OVERDUE_CHECK_EVERY_MS);
}

/* The configuration is read only at startup, so warn that a later edit is not in effect yet. */
static void check_configuration_file(struct drop *d)
{
    const bool has_changed = !d->once && settings_file_has_changed(d);

    if (has_changed)
        drop_fail(d, X4_ECONFIG,
                  "%s has changed since x400drop started: check it with x400drop -t, and restart "
                  "x400drop to apply it",
                  d->settings_file.path);
    fault_set(d, FAULT_NEEDS_RESTART, "", has_changed);
}

static void clean_up(struct drop *d, struct schedule *s)
{
    const int64_t wait_left_ms = expiry_clock(d)->wait_left_ms;
    int error = backup_return_lost_files(d);

    if (!error && clock_ms() < s->expire_ms)
        return;
    if (!error) {
        error = duplicates_expire(d);
        if (!error)
            error = submissions_expire(d);
        if (!error)
            error = history_expire(d);
        s->expire_ms = clock_ms() + (wait_left_ms ? wait_left_ms : EXPIRE_EVERY_MS);
    }
    fault_set(d, FAULT_CLEANUP, "", error);
}

/* Work that failed because of an outage need not wait for the end of its own pause. This is called
 * after the other partners have had a turn, in case the failed work has caused the outage. */
static void end_outage(struct drop *d, struct schedule *s)
{
    s->was_offline = false;
    for (size_t i = 0; i < d->partner_count; i++)
        d->partners[i].retry_ms = 0;
    d->fetching->retry_ms = 0;
    if (d->reading.retry_ms) {
        d->reading.retry_ms = clock_ms();
        d->client->poll_ms = 0;
    }
    d->has_more = true;
}

/* The mailbox is read first, because its reports may resolve submissions that are in doubt. */
static void do_round(struct drop *d, struct schedule *s)
{
    struct client *client = d->client;
    bool is_outage;

    d->has_more = false;
    d->has_pending_files = false;
    client->retries_at_once = false;
    s->is_paused = !backup_allows_round(d) || folders_check_in_place(d) != X4_OK;
    check_configuration_file(d);
    if (!s->is_paused)
        expiry_clock_keep(d);
    observe_if_due(d, s);
    outgoing_collect(d);
    if (s->is_paused)
        return;
    folders_check_space(d);
    folders_check_records(d);
    outgoing_withdraw_requested(d);
    incoming_collect(d);
    if (client->is_online)
        incoming_turn(d);
    if (client->is_online && d->reading.is_complete && !drop_has_provider(d))
        submissions_follow_pending(d);
    for (size_t i = 0; client->is_online && !drop_is_stopping(d) && i < d->partner_count; i++) {
        outgoing_turn(d, &d->partners[i]);
        outgoing_inspect(d, &d->partners[i]);
        /* Changed faults are reported at the end of the round, and not once for each partner. */
        if (!client->is_online || clock_ms() >= s->observe_ms)
            observe_if_due(d, s);
        await_signal(d, 0);
    }
    if (client->is_online && s->was_offline)
        end_outage(d, s);
    if (client->retries_at_once)
        d->has_more = true;

    /* An outage must not hide the faults in the folders. A local x400d has a copy of them. */
    is_outage = !client->is_online && drop_has_provider(d);
    for (size_t i = 0; is_outage && i < d->partner_count; i++)
        outgoing_inspect(d, &d->partners[i]);
    if (d->reading.is_complete || is_outage)
        check_overdue_if_due(d, s);
    if (d->reading.is_complete && client->is_online)
        clean_up(d, s);
}

static void end_round(struct drop *d, struct schedule *s)
{
    if (!d->client->is_online && !fault_find(d, FAULT_NO_MAILBOX, ""))
        observe_if_due(d, s);
    if (!drop_is_stopping(d))
        health_write(d);
    if (d->client->is_online)
        observe_if_due(d, s);
    if (!d->has_more && drop_has_provider(d))
        d->client->backend->disconnect(d->client);
    if (!d->sending->is_busy) /* A backup must not see half of a submission. */
        backup_end_round(d);
}

/* Until everything has been tried once, x400d keeps the faults that the previous run reported. */
static void end_startup(struct drop *d, struct schedule *s, bool is_past_settle_limit)
{
    const bool has_work = d->has_pending_files || d->has_more;

    if (d->has_checked_everything || !d->client->is_online || drop_is_stopping(d) || s->is_paused)
        return;
    if (has_work && !is_past_settle_limit)
        return;
    d->has_checked_everything = true;
    d->faults_changed = true;
    observe_if_due(d, s);
}

/* --once waits for the files that were there at the start, but not for one that keeps changing. */
static bool is_idle(const struct drop *d, const struct schedule *s, bool is_past_settle_limit)
{
    if (d->has_more || d->sending->is_busy)
        return false;
    if (d->fetching->is_busy && !s->is_paused)
        return false;
    return !d->has_pending_files || is_past_settle_limit;
}

static int run_rounds(struct drop *d)
{
    const int64_t settle_s =
        conf_int(&d->settings, "settle") + conf_int(&d->settings, "settle-unseen") + 1;
    struct schedule s = {.observe_ms = 0};
    int64_t settle_limit_ms = 0;

    while (!drop_is_stopping(d)) {
        const bool is_past_settle_limit = settle_limit_ms && clock_ms() >= settle_limit_ms;

        do_round(d, &s);
        /* The settle time starts when a file is first seen, which a slow connection may delay. */
        if (!settle_limit_ms)
            settle_limit_ms = clock_ms() + settle_s * SECOND_MS;
        end_round(d, &s);
        tracing_check(d);
        end_startup(d, &s, is_past_settle_limit);
        /* --once does not report a stop to x400d, which expects another run within silence-alarm.
         */
        if (d->once && is_idle(d, &s, is_past_settle_limit))
            return fail_if_stopped(d);
        if (d->sending->is_done)
            d->has_more = true;
        if (d->fetching->is_done && !s.is_paused)
            d->has_more = true;
        await_signal(d, d->has_more || drop_is_stopping(d) ? 0 : 1);
    }
    daemon_notify_stopping();
    d->cancel_ms = clock_ms() + STOP_WAIT_MS;
    if (d->client->is_online || d->client->local.is_refused)
        d->client->backend->observe(d, 0);
    return X4_OK;
}

/* A long login or transfer must not make x400drop appear hung, or delay its stop. */
static bool on_request_progress(void *drop)
{
    struct drop *d = drop;

    if (clock_ms() >= d->health.renew_ms)
        health_renew(d);
    await_signal(d, 0);
    return !drop_is_stopping(d) || clock_ms() < d->cancel_ms;
}

static void start_health_reports(struct drop *d)
{
    const bool uses_silence_alarm = d->once || json_object_get(d->settings.json, "silence-alarm");

    d->health.valid_s =
        uses_silence_alarm ? conf_int(&d->settings, "silence-alarm") * 60 : SERVICE_VALID_S;
    d->health.renew_ms = clock_ms() + FIRST_STATUS_MS;
    health_resume(d);
    d->client->on_progress = on_request_progress;
    d->client->owner = d;
}

static void stop_workers(struct drop *d)
{
    const struct failure result = d->context->failure;

    d->sending->is_cancelled = true;
    d->fetching->is_cancelled = true;
    outgoing_collect(d);
    incoming_collect(d);
    d->context->failure = result;
}

static void record_end_of_run(struct drop *d)
{
    const struct failure result = d->context->failure;

    if (backup_allows_round(d) && folders_check_in_place(d) == X4_OK)
        restored_record_end_of_run(d, d->client->mailbox);
    backup_end_round(d);
    d->context->failure = result;
}

int service_run(struct drop *d)
{
    static struct worker sending, fetching;
    char reason[FAILURE_TEXT_SIZE];
    int error;

    d->sending = &sending;
    d->fetching = &fetching;
    daemon_prepare_threads(OPEN_FILES, NULL);
    /* The kernel sends SIGIO if a file is opened while pick.c holds a lease on it. */
    signal(SIGIO, SIG_IGN);
    error = folders_open(d);
    if (!error)
        error = migration_check_version(d);
    if (error)
        return daemon_blame_configuration(error);
    history_open(d);
    d->client->remote.records_denials = true;
    error = daemon_open_log("x400drop", &d->settings, &d->log, reason, sizeof(reason));
    if (error)
        return drop_fail(d, daemon_blame_configuration(error), "%s", reason);
    daemon_confine(&(struct daemon_confinement){
        .program = "x400drop", .filter_calls = conf_bool(&d->settings, "seccomp"), .log = d->log});
    LOG_EVENT(d->log, clock_wall_ms(), EVENT_DROP_STARTED, EV_STR("version", X400D_VERSION),
              EV_STR("mailbox", conf_str(&d->settings, "mailbox")),
              EV_STR("path", conf_str(&d->settings, "folders")));
    expiry_clock_start(d);
    daemon_notify_ready();
    start_health_reports(d);
    error = migration_run(d);
    if (!error)
        error = run_rounds(d);
    stop_workers(d);
    record_end_of_run(d);
    d->client->backend->disconnect(d->client); /* on_request_progress() needs the log. */
    faults_free(d);
    x4_json_replace(&d->previously_fetched, NULL);
    x4_json_replace(&d->awaited_reports, NULL);
    x4_json_replace(&d->pending, NULL);
    LOG_EVENT(d->log, clock_wall_ms(), EVENT_DROP_STOPPED, EV_STR("version", X400D_VERSION));
    log_free(&d->log);
    return error;
}
