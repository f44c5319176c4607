/* SPDX-License-Identifier: Apache-2.0 */
/* A stack is a place where this server listens: addresses, a port and OSI selectors. stack.c keeps
 * one for each stack object of the server, and listen.c opens their sockets. The functions also
 * parse configured selectors, find the stack that answers a call, and test whether this machine has
 * an address. Each incoming connection is offered to the kinds of connector in turn. */
#pragma once

#include "base/list.h"
#include "conf/directory/directory.h"
#include "io/io.h"

struct connectors;

enum {
    CONNECTOR_TEXT = 256,           /* the size of a text that says why something has failed */
    CONNECTOR_HOST_ADDRESSES = 8,   /* the most addresses of a host name that are used */
    CONNECTOR_STACK_ADDRESSES = 32, /* the most addresses that a stack can have */
    CONNECTOR_STACK_SHARERS = 32,   /* the most stacks that can share an address and port */
};

/* The octets of a selector as it is configured. An empty one is not the same as none. */
struct connector_selector {
    uint8_t octets[CONF_SELECTOR_MAX];
    size_t len;
    bool present;
};

struct connector_selectors {
    struct connector_selector t, s, p;
};

struct slice connector_selector_slice(const struct connector_selector *s);
/* Reads the transport, session and presentation selectors from the attributes with these names. */
void connector_selectors_load(struct connector_selectors *s, const struct conf_object *o,
                              const char *const names[3]);

/* The attributes of a stack, parsed once after each change. */
struct connector_stack_profile {
    struct io_addr local[CONNECTOR_STACK_ADDRESSES]; /* where it listens */
    unsigned local_count;
    struct io_addr source[CONNECTOR_STACK_ADDRESSES]; /* those configured, to call from */
    unsigned source_count;                            /* 0: it listens on all addresses */
    struct connector_selectors called;                /* those that callers must use; absent: any */
    bool freebind;
    enum conf_tls tls;
    unsigned max_tpdu;
};

void connector_stack_profile_load(struct connector_stack_profile *p,
                                  const struct conf_object *stack);

struct connector_stack {
    struct list link;
    struct connectors *all;
    const struct conf_object *object; /* in the directory that is followed */
    struct connector_stack_profile profile;
    struct list listeners;
    bool stale;   /* it has not been found yet in the directory that is being followed */
    bool changed; /* its object is a different one than before */
    char dn[];
};

/* Returns NULL if this server has no such stack. */
struct connector_stack *connector_stack_find(const struct connectors *all, const char *dn);
/* Creates, changes and frees stacks as the directory in force says. */
void connector_stacks_configure(struct connectors *all);
void connector_stack_free(struct connector_stack *s);

/* ---- listen.c -------------------------------------------------------------------------------- */

/* Opens the listeners that the stacks should have, and closes the others. It is also the function
 * of listen_timer, which tries again every second while one cannot be opened. */
void connectors_listen(void *all);
void connector_stack_close(struct connector_stack *s);
/* Finds the stacks that listen at a local address, beginning with first. Returns how many. */
unsigned connector_stacks_at(struct connector_stack *first, const struct io_addr *local,
                             struct connector_stack *out[CONNECTOR_STACK_SHARERS]);
/* Returns the stack at that local address that answers calls to this T-selector. */
struct connector_stack *connector_stack_called(struct connector_stack *first,
                                               const struct io_addr *local, struct slice tsel);
bool connector_is_every_address(const struct io_addr *a); /* 0.0.0.0 or :: */
/* Does the machine have this address? If the system cannot tell now, the result is the argument
 * `before`, the previous answer. */
bool connector_has_address(struct io *io, const struct io_addr *address, bool before);
