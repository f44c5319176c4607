/* SPDX-License-Identifier: Apache-2.0 */
/* The framework for the ports of P3 and P7. A port is a group of operations, such as submission,
 * delivery or retrieval. It fills in a struct user_port, and is listed in ../ports.c. The framework
 * handles the connection, the bind, the timeouts and the end of an association. It passes each port
 * the ROSE events (osi/rose/rose.h) for that port's operations.
 *
 * A port answers, streams and invokes by calling the ROSE functions on user_rose(a), during an
 * event or later. Work that waits for the store must hold a reference to the association:
 *
 *     user_retain(a);
 *     store_commit(&txn, committed, job);
 *     ...and in committed():
 *     if (!a->has_ended)
 *         rose_result(user_rose(a), job->invocation, result);
 *     user_release(a);
 *
 * An association is aborted when its mailbox is renamed, removed or disabled, or loses the access
 * that it uses. So a port sees one DN and one kind of access from open() to close().
 *
 * Everything runs on the event loop, and no function here calls back before it has returned. */
#pragma once

#include "connector/common/kind.h"
#include "link/link.h"
#include "mta/config/user_settings.h"

enum user_protocol { USER_P3, USER_P7, USER_PROTOCOLS };

/* A mailbox to which a user is bound on this node. Read-only for ports. */
struct user_mailbox {
    const char *dn;
    const struct conf_object *object; /* in the current configuration; NULL after removal */
    struct list associations;         /* associations with open ports, oldest first */
};

/* One association with a user agent. Read-only for ports. */
struct user_assoc {
    struct list in_mailbox;
    /* all and mta are NULL in a completion callback that runs after the MTA has stopped. */
    struct connectors *all;
    struct mta *mta;
    struct user_mailbox *mailbox; /* valid for the lifetime of this struct */
    int64_t number;               /* logged as the "association" field of events */
    enum user_protocol protocol;
    /* The association has a P3 delivery context, and the mailbox's access setting allows
     * delivery. */
    bool takes_deliveries;
    /* The user is unbinding, or the node is draining. Ports should finish current operations and
     * invoke no new ones. The framework rejects further invocations. */
    bool is_leaving;
    /* When the user asked to unbind, its TCP had not acknowledged all our output. */
    bool has_left_output;
    bool has_ended; /* ROSE and all its invocations have been freed. Set before close(). */
    struct link link;
    char peer_text[IO_ADDR_TEXT];
};

struct ms_bind_argument;
struct ms_bind_result;
struct p3_bind;

/* A bind that has been authenticated. Ports may add to its result, with memory from the arena. The
 * members of the other protocol are NULL. */
struct user_bind {
    struct arena *arena;
    struct p3_bind *p3_result;
    const struct ms_bind_argument *ms_argument;
    struct ms_bind_result *ms_result;
};

/* All callbacks except serves() and event() are optional. state is the port's private state for the
 * association. */
struct user_port {
    unsigned protocols; /* 1 << USER_P3, 1 << USER_P7, or both */
    /* The sizes of the port's state per association, per mailbox and per node. Each state is
     * zero-initialized, and lives as long as any of its associations is retained. */
    size_t state_size, mailbox_state_size, node_state_size;
    /* Returns true if the operation belongs to this port, whichever side invokes it. */
    bool (*serves)(const struct rose_operation *operation);
    /* Called just before the bind is accepted. The port must not invoke operations before the first
     * look(). An error rejects the bind as busy. X4_EAGAIN delays the reply, and keeps bind valid,
     * until user_port_opened() or close(). close() is called regardless of the result. */
    int (*open)(struct user_assoc *a, void *state, struct user_bind *bind);
    /* Gets the events from ROSE_EV_INVOKE to ROSE_EV_SEND. */
    void (*event)(struct user_assoc *a, void *state, const struct rose_event *event);
    /* Lets the port do pending work. Called after the bind, after each batch of events, when
     * blocked output has been sent, after user_wake(), and when a setting or the node's state has
     * changed. Returns the monotonic time by which it must be called again, or INT64_MAX. */
    int64_t (*look)(struct user_assoc *a, void *state);
    /* Returns the octets buffered for a partly received argument, which count towards
     * receive-memory. */
    size_t (*memory)(const void *state);
    /* Called after each look() while the user is unbinding. The unbind is answered when all ports
     * return true, so a port can delay it until its changes are durable. */
    bool (*settle)(struct user_assoc *a, void *state);
    /* Called when the association has ended and has been removed from its mailbox's list. The MTA
     * still exists. */
    void (*close)(struct user_assoc *a, void *state);
    /* These free the contents of a state after the last reference is released. The MTA may no
     * longer exist, and the state may never have been used. */
    void (*free_state)(void *state);
    void (*free_mailbox_state)(void *mailbox_state);
    void (*free_node_state)(void *node_state);
};

void *user_state(const struct user_assoc *a, const struct user_port *port);
void *user_mailbox_state(const struct user_mailbox *mailbox, const struct user_port *port);
void *user_node_state(const struct user_assoc *a, const struct user_port *port);
void user_port_opened(struct user_assoc *a, int result);

/* ---- the association (association.c) --------------------------------------------------------- */

/* Returns the ROSE instance for a request, and schedules the sending of its output. The association
 * must not have ended. The call counts as activity and triggers another look(), so use a->link.rose
 * for read-only queries. */
struct rose *user_rose(struct user_assoc *a);
/* These three do nothing once the association has ended. */
void user_wake(struct user_assoc *a);
void user_abort(struct user_assoc *a, const char *why);
/* Nothing is read from the user while any port holds the input. */
void user_hold_input(struct user_assoc *a, const struct user_port *port, bool held);
/* Returns true if so much output is pending that no further results should be generated for now. */
bool user_is_congested(const struct user_assoc *a);

void user_retain(struct user_assoc *a);
void user_release(struct user_assoc *a);

/* Statistics for operators. Ports count each message, probe or report. */
enum user_counter { USER_SUBMITTED, USER_DELIVERED, USER_FETCHED, USER_DELETED, USER_COUNTERS };
void user_count(struct user_assoc *a, enum user_counter counter, uint64_t count);

/* ---- what the user has set (mailbox.c, password_change.c) ------------------------------------ */

enum { USER_SETTING_MAX = 64 * 1024 }; /* octets */

/* Returns the value of a setting, or an absent slice if it is not set. Settings are loaded before
 * open() and reflect changes on all nodes. The slice is valid until the caller returns to the event
 * loop. */
struct slice user_setting(const struct user_mailbox *mailbox, enum user_setting setting);
/* Returns a non-zero version number that changes whenever the setting changes. */
unsigned user_setting_version(const struct user_mailbox *mailbox, enum user_setting setting);

/* Unless they return an error, the next two functions call done exactly once, and retain the
 * association until then. done must check a->has_ended. */

/* Stores a copy of the value; an empty value deletes the setting. When done receives X4_OK, the
 * value is durable and user_setting() returns it. May be called from close(). Errors: X4_ELIMIT,
 * X4_ENOMEM, and X4_ENOTFOUND if the mailbox no longer exists. */
int user_store_setting(struct user_assoc *a, enum user_setting setting, struct slice value,
                       struct mta_done done);
/* Changes the password for both protocols, and logs the change. An absent slice stands for
 * credentials that are not a password. done receives X4_EDENIED if the old password is wrong,
 * X4_EINVAL if the new one is unacceptable, and any other error if the user should retry later. */
int user_change_password(struct user_assoc *a, struct slice old_password, struct slice new_password,
                         struct mta_done done);
