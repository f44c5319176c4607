/* SPDX-License-Identifier: Apache-2.0 */
/* Lists the alerts in memory with their start and end, for the shift report. */
#include "management/attention/problems.h"

#include "management/common/context.h"

enum { BRIEF_MAX = 32 };

json_t *attention_occurrences(const struct control *c, bool is_brief)
{
    json_t *all = json_object();

    for (size_t i = 0; c->attention && i < c->attention->count; i++) {
        const struct problem *m = c->attention->by_id[i];
        const struct finding *f = &m->finding;
        const bool is_minor_event = f->event && m->highest_severity == ALERT_NOTICE;

        if (!f->text || is_minor_event || (is_brief && json_object_size(all) == BRIEF_MAX))
            continue;
        json_object_set_new(all, m->id,
                            json_pack("{s:I, s:o*, s:s, s:o}", "time-ms", (json_int_t)m->since_ms,
                                      "ended-ms", m->solved_ms ? json_integer(m->solved_ms) : NULL,
                                      "severity", alert_severities[m->highest_severity], "text",
                                      is_brief ? json_string(f->headline)
                                               : json_sprintf("%s: %s", f->headline, f->text)));
    }
    return all;
}
