/* SPDX-License-Identifier: Apache-2.0 */
/* Definitions that all parts of a gateway share: struct gateway, the callbacks with which a program
 * such as x400gw implements its own protocol (struct gateway_program), error messages, and logging.
 * This module also reads the node configuration file (node.h), provides blocking connections
 * (connection.h), and collects status reports for x400d (observations.h). Any thread may call its
 * functions. Read this file first. */
#pragma once

#include "base/error.h"
#include "base/lifetime.h"
#include "base/limits.h"
#include "base/service_fault.h"
#include "base/units.h"
#include "conf/directory/directory.h"
#include "log/event.h"
#include "os/clock/clock.h"

enum { PIECE = 64 * KIB }; /* Messages are read and written in pieces of at most this size. */

/* The members do not change while threads are running. The objects that they point to have their
 * own locks. */
struct gateway {
    const struct gateway_program *program;
    void *context; /* private data of the program */
    struct conf_object node;
    struct log *log;
    struct state *state;
    struct api *api; /* NULL if the settings come from a local file instead of x400d */
    struct in_force *in_force;
    struct credentials *credentials; /* for TLS with the MTA; NULL if P1 is in the clear */
    struct p1_pool *pool;
    struct observations *observations; /* pending status reports for x400d; NULL if `api` is NULL */
    struct gateway_health *health;     /* likewise */
    _Atomic int *admission;            /* an enum admission (admission.h); likewise */
    int stop; /* This descriptor becomes readable when the gateway is to stop. */
    /* Becomes readable a few seconds later. It ends the waits that precede a transfer, such as a
     * login. A transfer itself gets more time, because aborting it could cause a duplicate. */
    int cancel;
};

/* A human-readable error message, for the log or for a sender. */
struct why {
    char text[400];
    enum fault_cause cause; /* for the errors that are reported to x400d as faults */
};

struct settings;

/* A time interval that includes both of its ends. */
struct time_span {
    int64_t from_ms, until_ms;
};

enum { GATEWAY_THREADS = 7 };

/* The properties and callbacks of a specific gateway program. Its listeners are passed
 * separately. */
struct gateway_program {
    const char *name, *version;
    /* the program's configuration keys, including those of gateway_keys.inc */
    const struct conf_class *node_keys;
    /* the program's keys that specify a socket, terminated by a NULL key */
    const struct node_socket *sockets;
    const struct p1_receiver *receiver; /* handles the APDUs from the MTA */
    const struct settings_type *settings;
    /* Optional. Called before new settings take effect. If it fails, the settings are not used. */
    int (*adopt)(const struct gateway *g, const struct settings *settings, struct why *why);
    /* Optional. These two callbacks log the program's start and stop events. */
    void (*started)(const struct gateway *g);
    void (*stopped)(const struct gateway *g);
    /* Optional. Called once a second for housekeeping, always on the same thread. */
    void (*keep_house)(const struct gateway *g);

    /* The remaining callbacks may be NULL. open() is called after the state and the settings have
     * been loaded, and before any thread starts. */
    int (*open)(const struct gateway *g, struct why *why);
    /* For a program with its own SQL tables: the schema version, which is above 1, and the function
     * that upgrades the database from version `found`. migrate() is called at every start. */
    int state_version;
    int (*migrate)(const struct gateway *g, int found, struct why *why);
    /* Tests the resources that the program needs to process a message, other than its database and
     * its two peers. */
    int (*test)(const struct gateway *g, struct why *why);
    /* Tests whether the non-X.400 side can connect to us. Otherwise such a failure would go
     * unnoticed, because messages would simply stop arriving. */
    int (*test_inbound)(const struct gateway *g, struct why *why);
    /* Returns the validity of the program's certificate for its non-X.400 side, and sets *file.
     * Without such a certificate, the lifetime has no end. */
    struct lifetime (*certificate_lifetime)(const struct gateway *g, const char **file);
    /* Called after a restore has removed this time span from x400d's store. Appends a line for each
     * message that x400d has lost. Runs on the thread of lost_mail.h. */
    int (*list_lost)(const struct gateway *g, struct time_span span, struct buf *lines,
                     struct why *why);
    /* Each function runs on its own thread until g->stop becomes readable. */
    void (*threads[GATEWAY_THREADS])(const struct gateway *g);
};

/* These functions set why->text and return the error code. */
int why_set(struct why *why, int error, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Sets the text to `subject`, a colon, and the description of errno. */
int why_errno(struct why *why, const char *subject);
int why_no_memory(struct why *why);
/* Sets why->cause, which the functions above reset to FAULT_OTHER, and returns the error code. */
int why_blame(struct why *why, int error, enum fault_cause cause);
/* Returns a text that may come from outside as a JSON string, with control characters escaped. */
json_t *gateway_escaped(const char *text);

/* Returns the deadline for an operation that starts now. All deadlines are clock_ms() values. */
int64_t gateway_deadline(const struct gateway *g);
/* Returns the maximum message size in bytes. */
uint64_t gateway_max_size(const struct gateway *g);

#define GATEWAY_EVENT(g, number, ...) LOG_EVENT((g)->log, clock_wall_ms(), number, __VA_ARGS__)
