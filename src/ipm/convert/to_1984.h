/* SPDX-License-Identifier: Apache-2.0 */
/* Declares the editing of headings and notifications that turns a content of X.400 1988 (type 22,
 * P22) into one of 1984 (type 2, P2), after RFC 1615 4.4 and RFC 1496.
 *
 * Headings lose the elements that are new in 1988, and their addresses get their 1984 form. A body
 * part with an extended and a basic form gets the basic one; any other that 1984 does not know
 * becomes an IA5 text with MIME headers, so that none is lost (to_1984.c). Everything else is
 * unchanged. */
#pragma once

#include "mts/label.h"

/* ---- what is small enough to be edited in memory (heading_to_1984.c) ------------------------- */

struct ipm_edit {
    struct arena *arena;
    bool first_edition; /* see struct ipm_target */
    bool lost;
    struct buf *fields; /* gets the RFC 822 header fields that a heading carried, a line each */
    struct mts_marking *dropped, *all_dropped; /* Both get the labels of a heading. */
};

/* Each takes a TLV and appends its 1984 form. */
int ipm_heading_to_1984(struct ipm_edit *e, struct slice heading, struct buf *out);
int ipm_notification_to_1984(struct ipm_edit *e, struct slice notification, struct buf *out);
/* This one takes the MessageParameters of a forwarded message. */
int ipm_forwarding_to_1984(struct ipm_edit *e, struct slice parameters, struct buf *out);
