/* SPDX-License-Identifier: Apache-2.0 */
/* The internal state behind frame.h. It is shared with the bind code and the connector kind, but
 * not with ports. Callbacks from the store and the hashing thread may run after the MTA has
 * stopped, so the structs are reference-counted: a connection references its mailbox, and both
 * reference struct users. */
#pragma once

#include "connector/user/frame/frame.h"
#include "connector/user/frame/hasher.h"
#include "mta/core/node.h"
#include "mta/core/notes.h"
#include "store/mailbox_watch.h"

enum { USER_PORTS_MAX = 8, USER_MAILBOX_BUCKETS = 256 };

/* Why a bind is refused. bind/refusal.c has a row for each. */
enum user_refusal {
    USER_NOT_REFUSED,
    USER_MALFORMED,
    USER_UNSUPPORTED,
    USER_UNKNOWN,
    USER_DISABLED,
    USER_NO_ACCESS,
    USER_NO_PASSWORD,
    USER_WRONG_PASSWORD,
    USER_SECURITY_CONTEXT,
    USER_TOO_MANY_GUESSES,
    USER_TOO_MANY_ASSOCIATIONS,
    USER_UNAVAILABLE,
    USER_REFUSALS
};

/* All user agents at this node. */
struct users {
    unsigned references;
    struct connectors *all;               /* NULL: the MTA has stopped */
    const struct user_port *const *ports; /* ends with NULL */
    void *port_states[USER_PORTS_MAX];
    struct list connections;
    struct list mailboxes[USER_MAILBOX_BUCKETS];
    struct hasher *hasher;
    struct guesses *guesses; /* NULL until the first bind */

    struct directory *followed;
    unsigned admitted_mailboxes;   /* mailboxes that allow access by user agents */
    int64_t admitted_associations; /* the sum of max-associations over those mailboxes */
    enum mta_node_state node_state;
    int64_t node_state_since;

    unsigned connection_count, bound[USER_PROTOCOLS];
    uint64_t receiving; /* octets of memory for PDUs that are arriving */
    uint64_t binds[USER_PROTOCOLS], operations[USER_PROTOCOLS];
    uint64_t refusals[USER_REFUSALS], counters[USER_COUNTERS];
};

struct open_mailbox {
    struct user_mailbox base;
    struct list in_bucket;
    struct users *users;
    unsigned references;
    struct list connections; /* including connections that are still binding */
    void *port_states[USER_PORTS_MAX];
    struct {
        struct buf value;
        unsigned version;
        bool is_newer_than_read; /* The setting was written after the current read began. */
    } settings[USER_SETTINGS];
    struct store_watch watch;
    struct mta_notes notes;
    struct io_timer *timer; /* begins the next read; NULL once the mailbox is retired */
    uint64_t reads_wanted, reads_ended;
    int read_result;
    char dn[];
};

/* A TCP connection to a stack for users, with or without a bind. */
struct user_connection {
    struct user_assoc base;
    struct list in_users, in_open_mailbox;
    struct users *users;
    unsigned references;
    const struct connector_stack *stack; /* invalid once the connection has ended */
    struct guard_ticket ticket;
    struct io_addr peer, local;
    char local_text[IO_ADDR_TEXT];

    struct binding *binding; /* the bind in progress or rejected; NULL once accepted */
    bool is_bound;
    bool awaits_release; /* The user has requested an unbind that we have not answered yet. */
    void *port_states[USER_PORTS_MAX];
    unsigned open_ports, holding_ports; /* bit masks, indexed by port */
    int port_result;                    /* result of the last open(); X4_EAGAIN while pending */

    int64_t connected_at; /* monotonic */
    int64_t active_at;    /* monotonic time of the last ROSE event or user_rose() call */
    /* Monotonic deadline for disconnecting the user, or 0 if the node is not ending the
     * connection. */
    int64_t leave_by;
    bool has_rejected_operation; /* because the association is ending */
    int64_t bound_ms;
    size_t receiving;
    uint64_t operations, counters[USER_COUNTERS];
    unsigned rejections_logged;
};

static inline struct user_connection *user_connection_of(const struct user_assoc *a)
{
    return (struct user_connection *)(uintptr_t)a;
}

static inline struct open_mailbox *open_mailbox_of(const struct user_mailbox *mailbox)
{
    return (struct open_mailbox *)(uintptr_t)mailbox;
}

static inline const char *user_protocol_name(enum user_protocol protocol)
{
    return protocol == USER_P3 ? "p3" : "p7";
}

/* ---- association.c --------------------------------------------------------------------------- */

void users_release(struct users *users);
/* Allocates each port's state for the node, a mailbox or an association. After X4_ENOMEM the owner
 * must still free the states that were allocated. */
enum user_scope { USER_OF_NODE, USER_OF_MAILBOX, USER_OF_ASSOCIATION };
int user_port_states_new(const struct users *users, enum user_scope scope, void **states);
void user_port_states_free(const struct users *users, enum user_scope scope, void **states);
/* "1.3" or "1.2"; NULL if the connection is in the clear. */
const char *user_tls_version(const struct user_connection *c);

/* ---- mailbox.c ------------------------------------------------------------------------------- */

/* Attaches the connection to its mailbox. Clients without a mailbox (object is NULL) share an
 * unnamed dummy, so that their binds go through the same steps as all others. Errors: X4_ENOMEM. */
int open_mailbox_join(struct user_connection *c, const struct conf_object *object);
void open_mailbox_release(struct open_mailbox *m);
struct open_mailbox *open_mailbox_find(struct users *users, const char *dn); /* NULL: none */
/* Called when the mailbox is removed from the configuration or the MTA stops. The mailbox can then
 * no longer be found, read or written. */
void open_mailbox_retire(struct open_mailbox *m);
/* Schedules a reload of the settings. They are up to date when reads_ended reaches the returned
 * number; connections that are binding are then woken. */
uint64_t open_mailbox_read(struct open_mailbox *m);

/* ---- password_change.c ----------------------------------------------------------------------- */

/* Implements the change-credentials operation. */
extern const struct user_port user_password_port;
/* Copies the hash of the current password, whether the user or the operator set it, or "" if there
 * is no password. */
void user_password_in_force(const struct user_mailbox *mailbox, char hash[PASSWORD_HASH_TEXT]);
