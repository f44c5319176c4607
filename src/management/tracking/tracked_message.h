/* SPDX-License-Identifier: Apache-2.0 */
/* What the tracking records of one message add up to: a TrackedMessage of
 * api/spec/types/events.d.ts. */
#pragma once

#include "management/common/common.h"

struct tracked_message {
    json_t *json;       /* NULL: not begun */
    json_t *recipients; /* its member */
    json_t *by_address; /* [recipient, rank of its outcome]: there may be 32767 */
    /* When it is finished: */
    bool awaits_report;
    int64_t overdue_ms; /* since when a report is overdue; 0: none is */
};

/* X4_ENOMEM; it has to be ended in either case. */
int tracked_message_begin(struct tracked_message *m, struct slice mts_id);
/* Its records in their order. */
void tracked_message_add(struct tracked_message *m, const struct store_track *record);
/* server: has the times after which a report is overdue. */
void tracked_message_finish(struct tracked_message *m, const struct conf_object *server,
                            int64_t now_ms);
void tracked_message_end(struct tracked_message *m);

bool track_is_arrival(const struct store_track *record);
/* Of a submission that asked for a delivery report. */
bool track_requests_report(const struct store_track *record);
