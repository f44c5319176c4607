/* SPDX-License-Identifier: Apache-2.0 */
/* Sends heartbeats and the collected status reports (core/observations.h) to x400d. Only server.c
 * uses it. */
#pragma once

#include "gateway/applicant.h"
#include "gateway/gateway.h"
#include "os/path_watch/path_watch.h"

#include <stdatomic.h>

struct observer {
    const struct gateway *gateway;
    struct api_connection *connection;
    atomic_bool interrupted; /* Set to cancel a request that is waiting for x400d. */
    int64_t started_ms;
    int64_t first_delay_ms; /* from the first report until the second */
    struct applicant applicant;
    bool is_stopping;
    bool is_heard; /* x400d accepts observations, and has answered the last request. */
    /* The batch that x400d has not confirmed yet. It is resent unchanged, and x400d detects a
     * duplicate by its serial number. */
    json_t *batch;
    struct path_watch *sockets[GATEWAY_LISTENERS + 1]; /* for each listener; NULL for TCP */
    const struct conf_listener *addresses[GATEWAY_LISTENERS + 1]; /* for each listener; or NULL */
};

/* Sends the first report. Call it before any thread passes mail, so that a gateway which x400d
 * admits never defers any. g->observations must be set. */
void observer_begin(struct observer *observer);
/* The two thread functions, which run until g->stop becomes readable. */
void *observer_report_thread(void *observer);
void *observer_check_thread(void *observer);
/* Reports the shutdown to x400d and frees the observer's resources. Call it after both threads have
 * exited and the last event has been logged. */
void observer_finish(struct observer *observer);
