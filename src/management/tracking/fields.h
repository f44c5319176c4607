/* SPDX-License-Identifier: Apache-2.0 */
/* The positions in the table of filter fields in tracking.c. Private to this module. */
#pragma once

enum {
    SINCE,
    UNTIL,
    ID,
    OVERDUE,
    KIND,
    PRIORITY,
    CONTENT_ID,
    ATS,
    FILED,
    FROM,
    TO,
    SUBJECT,
    MESSAGE_ID,
    REFERENCE,
    OUTCOME,
    CONNECTOR,
    WHEN
};
