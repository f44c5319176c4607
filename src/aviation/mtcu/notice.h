/* SPDX-License-Identifier: Apache-2.0 */
/* A notice is a message from a gateway to the mailbox of its control position. It explains a
 * problem, and has the message concerned as an attachment. */
#pragma once

#include "base/arena.h"
#include "mts/trace.h"

struct mtcu_notice {
    const struct mts_identity *own;
    int64_t time_ms;
    const char *id;      /* the local part of both the MTS identifier and this-IPM */
    const char *mailbox; /* the O/R address of the control position */
    const char *gateway; /* the name that is shown as the originator */
    const char *subject;
    struct slice text;     /* UTF-8 */
    struct slice original; /* attached as a file, unless it is empty */
    const char *original_name;
    bool is_alarm; /* The notice is urgent, and of high importance. */
    /* The notice is an ATS message with priority SS, so x400d raises a distress alert when it is
     * delivered. */
    bool is_distress;
    /* If the notice bounces, the mailbox gets a non-delivery report. A wrong route can bring that
     * report to the gateway, which must then recognise it and not send the next notice. */
    bool requests_report;
};

/* Encodes the complete APDU in the arena. Returns X4_ECONFIG if the mailbox is not a valid O/R
 * address, and otherwise the errors of ipm_write(). */
int mtcu_notice_encode(const struct mtcu_notice *notice, struct arena *arena, struct slice *apdu);
