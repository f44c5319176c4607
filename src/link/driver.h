/* SPDX-License-Identifier: Apache-2.0 */
/* What a link needs of the stack that it drives. There is one table for each kind of stack. */
#pragma once

#include "link/link.h"

struct link_driver {
    void (*input)(struct link *l, struct slice octets, int64_t now);
    void (*closed)(struct link *l, int64_t now);
    /* Hands the next event to the user, and sets l->over before the last. False: there is none. */
    bool (*deliver)(struct link *l);
    struct slice (*output)(const struct link *l);
    void (*sent)(struct link *l, size_t n);
    int64_t (*deadline)(const struct link *l);
    void (*timeout)(struct link *l, int64_t now);       /* may be NULL */
    void (*pause_changed)(struct link *l, int64_t now); /* may be NULL */
    /* Both sides may send long data at the same time. The stack bounds its own output, and the link
     * must go on reading, or each side would wait for the other. The last PDU may stand behind such
     * data, so all output is written at the end. */
    bool is_duplex;
};

extern const struct link_driver link_rtse_driver, link_rose_driver;
