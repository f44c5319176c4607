/* SPDX-License-Identifier: Apache-2.0 */
/* The frame in which the ports of P3 and P7 work. A port is a group of operations, such as
 * submission, delivery or retrieval. It fills in a struct user_port, and has a row in ../ports.c.
 * The frame has the connection, the bind, the timeouts and the end of an association. It hands a
 * port the events of ROSE (osi/rose/rose.h) that concern the port's operations.
 *
 * A port answers, streams and invokes with the functions of ROSE on user_rose(a), during an event
 * or at any later time. Work that waits for the store keeps the association's memory:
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

/* A mailbox to which somebody is bound at this node. Ports only read it. */
struct user_mailbox {
    const char *dn;
    const struct conf_object *object; /* in the directory in force; NULL once it has left that */
    struct list associations;         /* those whose ports are open, oldest first */
};

/* One association with a user agent. Ports only read it. */
struct user_assoc {
    struct list in_mailbox;
    /* A completion may come after the MTA has stopped. Then these two are NULL. */
    struct connectors *all;
    struct mta *mta;
    struct user_mailbox *mailbox; /* it lives as long as this struct */
    int64_t number;               /* "association" in events */
    enum user_protocol protocol;
    bool takes_deliveries; /* It is P3 with a context for delivery, and the access allows that. */
    /* The user unbinds, or the node drains. Finish what has begun, and invoke nothing more. The
     * frame rejects further invocations. */
    bool is_leaving;
    bool has_ended; /* ROSE and all its invocations are gone. It is set before close(). */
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

/* All functions but serves() and event() may be left out. state is the port's own for this
 * association. */
struct user_port {
    unsigned protocols; /* 1 << USER_P3, 1 << USER_P7, or both */
    /* The sizes of the port's state for each association, for each mailbox, and for the node. All
     * begin as zeros, and live as long as any association that belongs to them is retained. */
    size_t state_size, mailbox_state_size, node_state_size;
    /* Is this one of the port's operations, whoever invokes it? */
    bool (*serves)(const struct rose_operation *operation);
    /* The bind is about to be accepted, so invoke nothing before the first look(). An error refuses
     * it as busy. After X4_EAGAIN the answer waits, and bind stays valid, until user_port_opened()
     * or close(). close() follows whatever the result. */
    int (*open)(struct user_assoc *a, void *state, struct user_bind *bind);
    /* Gets the events from ROSE_EV_INVOKE to ROSE_EV_SEND. */
    void (*event)(struct user_assoc *a, void *state, const struct rose_event *event);
    /* Is called after the bind, after each round of events, when blocked output has left, after
     * user_wake(), and when a setting or the state of the node has changed. Returns the monotonic
     * time by which it must be called again, or INT64_MAX. */
    int64_t (*look)(struct user_assoc *a, void *state);
    /* The octets that it holds of an argument that is still arriving, for receive-memory. */
    size_t (*memory)(const void *state);
    /* Follows each look() once the user unbinds. The unbind is answered when all ports return true,
     * so here they can wait for what has to be durable by then. */
    bool (*settle)(struct user_assoc *a, void *state);
    /* The association has ended, and has left the list of its mailbox. The MTA is still there. */
    void (*close)(struct user_assoc *a, void *state);
    /* These free what a state holds, when nothing is retained any more. The MTA may be gone, and
     * the state may never have been used. */
    void (*free_state)(void *state);
    void (*free_mailbox_state)(void *mailbox_state);
    void (*free_node_state)(void *node_state);
};

void *user_state(const struct user_assoc *a, const struct user_port *port);
void *user_mailbox_state(const struct user_mailbox *mailbox, const struct user_port *port);
void *user_node_state(const struct user_assoc *a, const struct user_port *port);
void user_port_opened(struct user_assoc *a, int result);

/* ---- the association (association.c) --------------------------------------------------------- */

/* For a request to ROSE, whose output then leaves by itself. The association must not have ended.
 * Because this also leads to another look(), a mere question uses a->link.rose. */
struct rose *user_rose(struct user_assoc *a);
/* These three do nothing once the association has ended. */
void user_wake(struct user_assoc *a);
void user_abort(struct user_assoc *a, const char *why);
/* Nothing is read from the user while any port holds the input. */
void user_hold_input(struct user_assoc *a, const struct user_port *port, bool held);
/* Is so much output waiting for the user that no further result should be made for now? */
bool user_is_congested(const struct user_assoc *a);

void user_retain(struct user_assoc *a);
void user_release(struct user_assoc *a);

/* Ports count each message, probe or report, for operators. */
enum user_counter { USER_SUBMITTED, USER_DELIVERED, USER_FETCHED, USER_DELETED, USER_COUNTERS };
void user_count(struct user_assoc *a, enum user_counter counter, uint64_t count);

/* ---- what the user has set (mailbox.c, password_change.c) ------------------------------------ */

enum { USER_SETTING_MAX = 64 * 1024 }; /* octets */

/* The octets of a setting, absent if there is none. They are in memory from before open(), follow
 * the changes at all nodes, and are valid until the caller returns to the event loop. */
struct slice user_setting(const struct user_mailbox *mailbox, enum user_setting setting);
/* A number that is different after that setting has changed, and never 0. */
unsigned user_setting_version(const struct user_mailbox *mailbox, enum user_setting setting);

/* The next two retain the association until they have called done, which they do exactly once
 * unless they return an error. done must look at a->has_ended. */

/* Stores a copy of the value; an empty one deletes the setting. When done gets X4_OK, it is durable
 * and user_setting() has it. It may be called in close(). X4_ELIMIT, X4_ENOMEM; X4_ENOTFOUND: the
 * mailbox is gone. */
int user_store_setting(struct user_assoc *a, enum user_setting setting, struct slice value,
                       struct mta_done done);
/* Changes the password for both protocols, and logs that. An absent slice stands for credentials
 * that are not a password. done gets X4_EDENIED if the old one is wrong, X4_EINVAL if the new one
 * is unacceptable, and any other error if the user should try again later. */
int user_change_password(struct user_assoc *a, struct slice old_password, struct slice new_password,
                         struct mta_done done);
