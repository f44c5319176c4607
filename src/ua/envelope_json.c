/* SPDX-License-Identifier: Apache-2.0 */
/* Describes the parts that transfer envelopes and delivery envelopes have in common. */
#include "ua/envelope_json.h"

#include "base/error.h"
#include "base/limits.h"
#include "mts/report.h"
#include "mts/report_match.h"
#include "text/transfer.h"
#include "ua/failure_cause.h"
#include "ua/json_text.h"

json_t *ua_time(struct slice utctime, int64_t now)
{
    int64_t ms;

    if (!slice_present(utctime) || mts_utctime_parse(utctime, now, &ms))
        return json_null();
    return json_integer((json_int_t)ms);
}

json_t *ua_redirections(const struct ber_list *extensions, int64_t now)
{
    static const char *const reasons[] = {"deputy", "alternate recipient", "default recipient",
                                          "directory look-up", "alias"};
    struct ber_list history;
    struct arena arena;
    json_t *list = NULL;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    if (mts_extension_get(extensions, MTS_EXT_REDIRECTION_HISTORY, &arena, &history) == X4_OK)
        list = json_array();
    for (size_t i = 0; list && i < history.count; i++) {
        const struct mts_redirection *r = BER_ITEM(history, struct mts_redirection, i);
        const bool known = r->reason >= 0 && r->reason <= MTS_REDIRECT_ALIAS;

        json_array_append_new(list, json_pack("{s:o, s:o, s:s}", "intended",
                                              ua_address(&r->intended.name), "time-ms",
                                              ua_time(r->intended.time, now), "reason",
                                              known ? reasons[r->reason] : "unknown"));
    }
    arena_free(&arena);
    return list;
}

json_t *ua_reported(const struct mts_reported_recipient *r, json_t *supplementary, int64_t now)
{
    const struct mts_report_type *t = &r->last_trace.report_type;
    json_t *out = json_pack("{s:o, s:I, s:b}", "address", ua_address(&r->actual), "number",
                            (json_int_t)r->number, "delivered", t->which == MTS_REPORT_DELIVERY);

    if (t->which == MTS_REPORT_DELIVERY) {
        json_object_set_new(out, "delivery-ms", ua_time(t->delivery.delivery_time, now));
        if (mts_is_handover(t))
            json_object_set_new(out, "handover", json_true());
    } else {
        const struct mts_non_delivery_report *n = &t->non_delivery;
        const char *reason = mts_reason_text(n->reason);
        const char *diagnostic =
            n->diagnostic.present ? mts_diagnostic_text(n->diagnostic.value) : NULL;

        json_object_set_new(out, "reason", json_integer((json_int_t)n->reason));
        json_object_set_new(out, "reason-text", json_string(reason ? reason : "?"));
        if (n->diagnostic.present)
            json_object_set_new(out, "diagnostic", json_integer((json_int_t)n->diagnostic.value));
        if (diagnostic)
            json_object_set_new(out, "diagnostic-text", json_string(diagnostic));
        json_object_set_new(out, "cause",
                            ua_failure_cause(reason, diagnostic, json_string_value(supplementary)));
    }
    json_object_set_new(out, "supplementary", supplementary);
    if (r->originally_intended)
        json_object_set_new(out, "intended", ua_address(r->originally_intended));
    json_object_set_new(out, "redirections", ua_redirections(&r->extensions, now));
    return out;
}

json_t *ua_marking(struct mts_marking marking)
{
    return marking.rank ? ua_text(slice_str(marking.words)) : NULL;
}

int ua_put_label(json_t *out, struct mts_marking marking, const struct ber_list *extensions,
                 struct arena *arena)
{
    const struct slice field = mts_marking_field(&marking, extensions, arena);
    uint8_t *base64 = field.len ? arena_alloc(arena, 2 * field.len) : NULL;
    json_t *members;

    if (!base64)
        return marking.rank ? X4_ENOMEM : X4_OK;
    members = json_pack("{s:i, s:o, s:s%}", "security-label-rank", marking.rank, "security-label",
                        ua_marking(marking), "security-label-field", (char *)base64,
                        base64_write(field, base64));
    if (json_object_update_new(out, members))
        return X4_ENOMEM;
    return X4_OK;
}

void ua_put_signature(json_t *out)
{
    json_object_set_new(out, "signature", json_string("not checked"));
}

void ua_put_lists(json_t *out, const struct ber_list *extensions, bool of_report,
                  struct arena *arena, int64_t now)
{
    const int number =
        of_report ? MTS_EXT_ORIGINATOR_AND_DL_EXPANSION_HISTORY : MTS_EXT_DL_EXPANSION_HISTORY;
    struct ber_list history;
    struct or_name reporting;
    json_t *lists;

    if (of_report && !mts_extension_get(extensions, MTS_EXT_REPORTING_DL_NAME, arena, &reporting))
        json_object_set_new(out, "reporting-list", ua_address(&reporting));
    if (mts_extension_get(extensions, number, arena, &history))
        return;
    lists = json_array();
    for (size_t i = of_report ? 1 : 0; i < history.count;
         i++) { /* a report's has the originator first */
        const struct mts_dl_expansion *e = BER_ITEM(history, struct mts_dl_expansion, i);

        json_array_append_new(lists, json_pack("{s:o, s:o}", "address", ua_address(&e->name),
                                               "time-ms", ua_time(e->time, now)));
    }
    json_object_set_new(out, "expansion-history", lists);
}

json_t *ua_mts_id(const struct mts_identifier *identifier)
{
    struct buf text;

    buf_init(&text, LIMIT_ORADDR_TEXT);
    mts_identifier_print(identifier, &text);
    return ua_text_from_buf(&text);
}
