/* SPDX-License-Identifier: Apache-2.0 */
/* Asks x400d's tracking whether a report is about mail that came through this gateway. Any partner
 * can send a report to any Internet address, so a DSN must not be sent on the report's word. */
#include "prog/x400gw/to_internet/reports.h"

#include "base/json.h"
#include "gateway/settings/api.h"
#include "internet/mixer/address/message_id.h"
#include "oraddr/compare.h"

bool report_is_bounce(const struct mts_report *report)
{
    BER_FOR(const struct mts_reported_recipient, r, report->content.recipients) {
        if (r->last_trace.report_type.which != MTS_REPORT_DELIVERY && mts_report_wanted_by_user(r))
            return true;
    }
    return false;
}

static int is_from_destination(const json_t *detail, const struct mts_report *report, bool *is_same)
{
    const struct slice text = slice_str(x4_json_text(detail, "originator"));
    struct or_address originator;
    struct arena arena;
    int error;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    error = or_address_parse(text, &arena, &originator, NULL);
    *is_same = !error && or_address_equal(&originator, &report->envelope.destination.address);
    arena_free(&arena);
    return error == X4_ENOMEM ? error : X4_OK;
}

int report_confirm_subject(const struct gateway *g, const char *connector,
                           const struct mts_report *report, bool *is_confirmed, struct why *why)
{
    const struct slice id = report->content.subject.local;
    json_t *arrivals;
    int error;

    *is_confirmed = false;
    /* x400d may reject other identifiers as malformed, and the report would be deferred for ever.
     */
    if (!g->api || !connector || !message_id_is_short_digest(id))
        return X4_OK;
    arrivals = json_array();
    error = api_find_arrival(g->api, id, arrivals, why);
    for (size_t i = 0; !error && !*is_confirmed && i < json_array_size(arrivals); i++) {
        const json_t *detail = json_object_get(json_array_get(arrivals, i), "detail");

        if (x4_json_text_is(detail, "from", connector) &&
            is_from_destination(detail, report, is_confirmed))
            error = why_no_memory(why);
    }
    json_decref(arrivals);
    return error == X4_ENOTFOUND ? X4_OK : error;
}
