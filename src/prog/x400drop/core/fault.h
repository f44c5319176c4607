/* SPDX-License-Identifier: Apache-2.0 */
/* The list of active faults. Each is logged once, however often the work is retried. */
#pragma once

#include "prog/x400drop/core/core.h"

/* The check and the object identify a fault. The check is also the cause that is reported, unless
 * the failure has a common cause: all faults with the same common cause are reported as one. */
struct fault {
    enum fault_cause check;
    struct path object; /* a partner or a folder; empty for the whole service */
    struct failure failure;
    struct path files;  /* the number of files and the oldest name, for "x400drop status" */
    int64_t recount_ms; /* The files are not counted again before this time. */
    int64_t found_ms;   /* 1 if it was found at startup, and so may be old */
    int64_t failed_at;  /* the clock_ms() value of the last failure */
    bool is_stale;      /* It has not been found again since faults_mark_stale(). */
    bool is_excess;     /* Too many faults have this cause, so this one is only counted. */
};

struct fault *fault_find(const struct drop *d, enum fault_cause check, const char *object);
/* Activates the fault with the main thread's last failure and returns it, or clears the fault and
 * returns NULL. */
struct fault *fault_set(struct drop *d, enum fault_cause check, const char *object, bool is_active);
/* Call these before and after a check that may not visit the same objects as last time. */
void faults_mark_stale(struct drop *d, enum fault_cause check);
void faults_clear_stale(struct drop *d, enum fault_cause check);
void faults_free(struct drop *d);

/* Returns when to try again after the main thread's last failure. *pause_ms is the previous pause,
 * or 0 after a success. With a provider, it doubles each time. */
int64_t fault_retry_at(const struct drop *d, int64_t *pause_ms);

enum alert_severity fault_severity(const struct drop *d, enum fault_cause cause);
/* Returns the most important fault that stops mail, or else a warning, or NULL. */
const struct fault *fault_first(const struct drop *d);
bool faults_have_cause(const struct drop *d, enum fault_cause cause);

/* x400d gets no file names (failure.h), no failed login, and no faults in their grace period. */
enum fault_reader { FOR_STATUS, FOR_X400D };
/* Returns a list of ServiceFault, whose length does not depend on the number of partners. */
json_t *faults_list(const struct drop *d, enum fault_reader reader);
