/* SPDX-License-Identifier: Apache-2.0 */
/* Walks over encoded BER and prints it, in order to show it to people. Each value becomes a node
 * with its position, and with its name and type from the descriptor tables. Whatever the input, the
 * nodes cover all its octets. A value that no table describes is shown by its tag, and a truncated
 * value still has the children that are there.
 *
 * A walk gives the nodes of one level; the caller decides which of them to enter. It allocates
 * nothing, and slices point into the input. */
#pragma once

#include "ber/ber.h"

enum { BER_NODE_NAMES = 6 };

/* A value together with the explicit tags and CHOICEs around it. */
struct ber_node {
    struct slice raw;   /* its octets, as far as they are there */
    uint64_t missing;   /* octets that its length announces, but the input lacks */
    struct ber_tlv tlv; /* the value itself; its raw is absent if not even a header can be read */
    const struct ber_type *type;       /* NULL: no table fits */
    const char *names[BER_NODE_NAMES]; /* the member, then the alternatives that were chosen */
    unsigned name_count;
    size_t number; /* in a SEQUENCE OF or SET OF, from 1; else 0 */
    unsigned depth;
    int error; /* why its end cannot be found, or its explicit tag does not hold one value */
};

struct ber_walk {
    struct slice rest;
    const struct ber_type *parent;  /* or NULL */
    const struct ber_field *member; /* of a SEQUENCE: the first that can still come */
    const struct ber_type *open;    /* the type of its ANY member, if the parent has open_type */
    size_t count;
    unsigned depth;
};

/* Begins a walk over the TLVs of in. Their nodes have no type until ber_node_read_as() is called.
 */
struct ber_walk ber_walk(struct slice in);
/* Gives the next node of this level. Returns false if there is none. */
bool ber_walk_next(struct ber_walk *walk, struct ber_node *node);
/* Begins a walk over the children of a node. Returns false if the node is a simple value, or is
 * nested too deeply. */
bool ber_walk_into(const struct ber_node *node, struct ber_walk *children);
/* Gives the node a type that the tables leave open, if its tag fits. type may be NULL. */
bool ber_node_read_as(struct ber_node *node, const struct ber_type *type);

/* The following append printable ASCII; long values are shortened. */
/* "[APPLICATION 4]" */
void ber_print_tag(uint32_t tag, struct buf *out);
/* Prints the name of the node's type from its table, or else that of its universal type, or else
 * its tag. */
void ber_print_type(const struct ber_node *node, struct buf *out);
/* Prints the value of a node that has no children. */
void ber_print_value(const struct ber_node *node, struct buf *out);
void ber_print_text(struct slice s, struct buf *out);
void ber_print_hex(struct slice s, struct buf *out);

/* A UTCTime has no century. Choosing one needs a rule and a clock that only higher layers have, so
 * they supply the function that prints the full date. */
struct ber_calendar {
    void (*explain)(struct slice utctime, int64_t now_ms, struct buf *out);
    int64_t now_ms;
};
/* Appends what the calendar says of a node that is a UTCTime; calendar may be NULL. */
void ber_print_date(const struct ber_node *node, const struct ber_calendar *calendar,
                    struct buf *out);
/* Prints a value by its table, one line for each member, with the calendar's remark behind each
 * time. What has no table is printed as a tree of TLVs, and so is all if type is NULL.
 * It does not fail on bad input, but prints what is wrong and where. */
void ber_dump(const struct ber_type *type, struct slice in, unsigned indent,
              const struct ber_calendar *calendar, struct buf *out);
