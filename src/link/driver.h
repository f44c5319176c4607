/* SPDX-License-Identifier: Apache-2.0 */
/* The operations through which a link drives its OSI stack. Each kind of stack has one table. */
#pragma once

#include "link/link.h"

struct link_driver {
    void (*input)(struct link *l, struct slice octets, int64_t now);
    void (*closed)(struct link *l, int64_t now);
    /* Passes the next event to the link's user, and sets l->over before the final event. Returns
     * false if no event is pending. */
    bool (*deliver)(struct link *l);
    struct slice (*output)(const struct link *l);
    void (*sent)(struct link *l, size_t n);
    void (*progress)(struct link *l, int64_t now); /* The peer is still receiving earlier output. */
    int64_t (*deadline)(const struct link *l);
    void (*timeout)(struct link *l, int64_t now);       /* may be NULL */
    void (*pause_changed)(struct link *l, int64_t now); /* may be NULL */
    /* True if both sides may send large amounts of data at the same time. The stack then limits its
     * own output, and the link must keep reading to avoid a deadlock. The final PDU may be queued
     * behind such data, so all output is written before closing. */
    bool is_duplex;
};

extern const struct link_driver link_rtse_driver, link_rose_driver;
