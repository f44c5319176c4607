/* SPDX-License-Identifier: Apache-2.0 */
/* Checks what somebody has typed for an ATS message, and describes one that has come. */
#include "ua/ats.h"

#include "text/ascii_text.h"
#include "ua/json_text.h"

enum { TITLE_TEXT = 60 };

static struct ua_ats_fault fault(const char *field, const char *why)
{
    return (struct ua_ats_fault){field, why};
}

static struct ua_ats_fault basic_service_fault(const char *field, const char *why)
{
    return (struct ua_ats_fault){field, why, .needs_extended = true};
}

static struct ua_ats_fault check_fields(const struct ua_ats_request *r, const struct ats *ats)
{
    if (!ats->priority)
        return fault("ats", "an ATS message requires priority SS, DD, FF, GG or KK");
    if (r->transfer_priority)
        return fault("priority",
                     "cannot be set, because the ATS priority determines the envelope priority");
    if (r->filing_time && !ats_is_filing_time(slice_str(r->filing_time)))
        return fault("filing-time", "must be day, hour and minute in UTC, such as 181030");
    if (!slice_is_visible(ats->optional_data))
        return fault("optional-data", "must be one line of ASCII");
    if (ats->optional_data.len > ats_priorities[ats->priority].optional_data_max)
        return fault("optional-data", "must be at most 53 characters, or 48 with priority SS");
    return fault(NULL, NULL);
}

static struct ua_ats_fault check_body(const struct ipm_message *m, bool is_extended)
{
    if (!m->part_count)
        return fault("text", "an ATS message cannot be empty");
    if (!is_extended && (m->part_count > 1 || m->parts[0].kind != IPM_PART_TEXT))
        return basic_service_fault(
            "ats",
            "the basic ATS service allows only one text body part; use the extended heading");
    if (!is_extended && !text_is_ascii(m->parts[0].data))
        return basic_service_fault(
            "text", "the basic ATS service allows only ASCII text; use the extended heading");
    return fault(NULL, NULL);
}

/* The reply to an ATS message is one too, since a gateway to the AFTN would refuse anything else.
 * It stays as it was typed if the user has chosen the envelope's priority, or has written the
 * header into the text. The answer to distress is no distress itself. */
static struct ua_ats_request with_defaults_of_reply(struct ua_ats_request r,
                                                    const struct ipm_message *m)
{
    const struct slice text =
        m->part_count && m->parts[0].kind == IPM_PART_TEXT ? m->parts[0].data : SLICE_NONE;

    if (!r.answered || !r.answered->priority || r.transfer_priority || check_body(m, true).field ||
        ats_has_own_header(text))
        return r;
    if (!r.priority)
        r.priority = ats_priorities[r.answered->priority == ATS_SS ? ATS_DD : r.answered->priority]
                         .indicator;
    r.is_extended |= r.answered->is_extended || check_body(m, false).field;
    return r;
}

struct ua_ats_fault ua_make_ats(const struct ua_ats_request *request, struct ipm_message *m,
                                struct ats *ats)
{
    const struct ua_ats_request completed = with_defaults_of_reply(*request, m), *r = &completed;
    struct ua_ats_fault found;

    *ats = (struct ats){.priority = ats_priority_find(slice_str(r->priority)),
                        .optional_data = slice_str(r->optional_data),
                        .is_extended = r->is_extended};
    if (!r->priority && !r->filing_time && !r->optional_data && !r->is_extended)
        return fault(NULL, NULL);
    found = check_fields(r, ats);
    if (!found.field)
        found = check_body(m, ats->is_extended);
    if (found.field)
        return found;
    ats_file_at(ats, r->filing_time ? ats_filing_moment(slice_str(r->filing_time), r->now_ms)
                                    : r->now_ms);
    ats->is_acknowledgement =
        m->parts[0].kind == IPM_PART_TEXT && ats_is_acknowledgement(m->parts[0].data);
    m->ats = ats;
    return found;
}

json_t *ua_ats_json(const struct ats *ats)
{
    const struct ats_priority_row *row = &ats_priorities[ats->priority];

    if (!ats->priority)
        return NULL;
    return json_pack("{s:s, s:s, s:s, s:o*, s:b, s:b}", "priority", row->indicator, "meaning",
                     row->meaning, "filing-time", ats->filing_time, "optional-data",
                     ats->optional_data.len ? ua_text(ats->optional_data) : NULL, "extended",
                     ats->is_extended, "distress", ats_is_distress(ats));
}

json_t *ua_ats_title(const struct ats *ats, json_t *subject)
{
    const struct slice text = text_trim(ats->opening);
    size_t len = 0;

    if (!ats->priority)
        return subject;
    if (json_string_length(subject)) {
        json_t *title = json_sprintf("%s %s %s", ats_priorities[ats->priority].indicator,
                                     ats->filing_time, json_string_value(subject));

        json_decref(subject);
        return title;
    }
    json_decref(subject);
    while (len < text.len && len < TITLE_TEXT && text.p[len] >= ' ' && text.p[len] <= '~')
        len++;
    return json_sprintf("%s %s%s%.*s", ats_priorities[ats->priority].indicator, ats->filing_time,
                        len ? " " : "", (int)len, len ? (const char *)text.p : "");
}
