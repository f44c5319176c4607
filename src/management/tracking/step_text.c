/* SPDX-License-Identifier: Apache-2.0 */
/* The sentence for each kind of tracking record, and the filling in of its details. */
#include "management/tracking/step_text.h"

#include "base/json_key.h"
#include "base/size_text.h"
#include "management/common/common.h"
#include "mts/identifier_text.h"
#include "oraddr/readable.h"
#include "ua/failure_cause.h"

enum { PEOPLE_NAMED = 3 };

/* In a sentence, {member} stands for that member of the record's detail, and {form:member} for the
 * same in one of the forms below. A part in brackets is left out if its member is missing.
 * The form "if" prints nothing, and so only makes its part conditional. */
static const struct step {
    const char *action, *tone, *text;
    const char *of_report; /* instead of text for a report; may be NULL */
} steps[] = {
    {"submitted", "idle",
     "Submitted[ by {user}][ over {protocol}], {size:content-length}[, {request:report-requests}]"},
    {"transfer-in", "idle", "Received via {name:from}", "Report received via {name:from}"},
    {"transfer-out", "idle",
     "Sent via {name:connector}[ for {people:recipients}][, converted to {converted}]"
     "[, with its security label only as text: {label-as-text}]"
     "[, without its security label: {label-dropped}]"
     "[; signature removed{if:signature-removed}][; possibly for the second time{if:in-doubt}]"
     "[; lost if the remote MTA runs PP{if:unreadable-for-pp}]",
     "Report sent via {name:connector}"
     "[, without any returned content and without its security label: {label-dropped}]"
     "[; lost if the remote MTA runs PP{if:unreadable-for-pp}]"},
    {"discarded", "bad",
     "Discarded by the remote MTA of {name:connector}, which was later identified as PP",
     "Report discarded by the remote MTA of {name:connector}, which was later identified as PP"},
    {"delivered", "ok", "Delivered to mailbox {name:mailbox}"},
    {"handed-over", "ok", "Delivered over {protocol} to the user agent of mailbox {name:mailbox}",
     "Report delivered over {protocol} to the user agent of mailbox {name:mailbox}"},
    {"deliverable", "ok", "Probe succeeded: a message can be delivered to {name:object}"},
    {"not-delivered", "bad", "Not delivered to {people:address}. {cause:reason}"},
    {"redirected", "idle", "Redirected from {people:address} to {people:to}[: {detail}]"},
    {"copied", "idle", "Copied to {people:to}, the forwarding recipient of {people:address}"},
    {"rule-matched", "idle", "Matched the {action} rule {name:rule} for {people:address}"},
    {"rule-skipped", "warn",
     "Exempt from the rule {name:rule} for {people:address}, because it is marked as distress"},
    {"rule-copied", "idle", "Copied to {people:to} by the rule {name:rule}[, as {id:copy}]"},
    {"rule-copy-withheld", "warn", "Not copied by the rule {name:rule}: {why}"},
    {"reported-delivered", "ok",
     "Report: delivered to {people:address}"
     "[, as far as the gateway can tell; it can still bounce{if:handover}]"},
    {"reported-failed", "bad", "Report: not delivered to {people:address}. {cause:reason}"},
    {"refused", "bad",
     "Rejected by the gateway {name:gateway}[ {stage}][, from {client}][, under the rule "
     "{name:rule}]: {reply}"},
    {"gateway-passed", "idle", "Relayed by the gateway[ for {people:recipients}]: {reply}",
     "Report relayed by the gateway: {reply}"},
    {"gateway-deferred", "warn", "Deferred by the gateway[ for {people:recipients}]: {reply}",
     "Report deferred by the gateway: {reply}"},
    {"gateway-refused", "bad", "Not relayed by the gateway[ for {people:recipients}]: {reply}",
     "Report not relayed by the gateway: {reply}"},
    {"expanded", "ok", "Accepted by the list {name:list}"},
    {"distributed", "idle",
     "Distributed by the list {name:list} to {people:recipients}"
     "[; signature removed{if:signature-removed}]"},
    {"already-served", "idle", "Duplicate copy for {people:address} suppressed"},
    {"report-generated", "idle", "Report generated: {id:report}"},
    {"report-made", "idle", "Report ({report-type}) generated for {people:destination}"},
    {"report-passed-on", "idle", "Report forwarded by the list {name:list}"},
    {"report-delivered", "idle", "Report delivered to mailbox {name:mailbox}"},
    {"report-absorbed", "idle", "Report processed by this MTA and not forwarded"},
    {"report-discarded", "bad", "Report discarded: {why}"},
    {"dead-letter", "bad", "Saved in dead-letter mailbox {name:mailbox}: {why}",
     "Report saved in dead-letter mailbox {name:mailbox}: {why}"},
    {"notified", "idle", "Notification ({kind}) sent from mailbox {name:mailbox}[ by {user}]"},
    {"held", "off", "Held[ by {user}][ by the rule {name:rule}][ for {people:recipients}][: {why}]",
     "Report held[ by {user}]"},
    {"released", "idle", "Released[ by {user}]", "Report released[ by {user}]"},
    {"rerouted", "idle", "Rerouted from {name:connector}[ by {user}]",
     "Report rerouted from {name:connector}[ by {user}]"},
    {"in-doubt", "warn", "In doubt: a copy may already have left for {people:recipients}"},
    {"returned", "bad", "Returned to sender[ by {user}]", "Report returned[ by {user}]"},
    {"cancelled", "off", "Deferred delivery cancelled by {user} over {protocol}"},
    {"deleted", "bad", "Deleted[ by {user}], without a report", "Report deleted[ by {user}]"},
};

/* ---- forms of a member ----------------------------------------------------------------------- */

static void put_name(const json_t *detail, const json_t *dn, struct buf *out)
{
    (void)detail;
    if (json_is_string(dn))
        buf_printf(out, "“%s”", conf_dn_leaf(json_string_value(dn)));
}

static void put_people(const json_t *detail, const json_t *addresses, struct buf *out)
{
    const size_t count = json_array_size(addresses);

    (void)detail;
    if (json_is_string(addresses))
        or_text_person(slice_str(json_string_value(addresses)), out);
    for (size_t i = 0; i < count && i < PEOPLE_NAMED; i++) {
        buf_text(out, i ? ", " : "");
        or_text_person(slice_str(json_string_value(json_array_get(addresses, i))), out);
    }
    if (count > PEOPLE_NAMED)
        buf_printf(out, " and %zu more", count - PEOPLE_NAMED);
}

static void put_size(const json_t *detail, const json_t *octets, struct buf *out)
{
    (void)detail;
    size_print(json_integer_value(octets), out);
}

static void put_cause(const json_t *detail, const json_t *reason, struct buf *out)
{
    json_t *cause = ua_failure_cause(json_string_value(reason), x4_json_text(detail, "diagnostic"),
                                     x4_json_text(detail, "detail"));

    buf_text(out, x4_json_text(cause, "text"));
    json_decref(cause);
}

static void put_request(const json_t *detail, const json_t *positions, struct buf *out)
{
    const size_t all = json_array_size(json_object_get(detail, "recipients"));

    buf_text(out, "delivery report requested");
    if (json_array_size(positions) < all)
        buf_printf(out, " for %zu of %zu recipients", json_array_size(positions), all);
}

static void put_id(const json_t *detail, const json_t *id, struct buf *out)
{
    (void)detail;
    buf_slice(out, mts_identifier_local_text(slice_str(json_string_value(id))));
}

static const struct {
    const char *name;
    void (*put)(const json_t *detail, const json_t *member, struct buf *out);
} forms[] = {{"name", put_name},   {"people", put_people},   {"size", put_size},
             {"cause", put_cause}, {"request", put_request}, {"id", put_id}};

/* ---- sentences ------------------------------------------------------------------------------- */

/* Appends what stands for "member" or "form:member". Returns false if the member is missing. */
static bool put_member(const json_t *detail, struct slice placeholder, struct buf *out)
{
    const uint8_t *colon = slice_find(placeholder, SLICE_LIT(":"));
    const struct slice form =
        slice_sub(placeholder, 0, colon ? (size_t)(colon - placeholder.p) : 0);
    const struct slice name = slice_from(placeholder, colon ? form.len + 1 : 0);
    const json_t *member = json_object_get(detail, x4_json_key(name).text);

    if (!member || (json_is_array(member) && json_array_size(member) == 0))
        return false;
    if (!colon)
        or_text_for_people(slice_str(json_string_value(member)), out);
    for (size_t i = 0; i < sizeof(forms) / sizeof(forms[0]); i++) {
        if (slice_eq(form, slice_str(forms[i].name)))
            forms[i].put(detail, member, out);
    }
    return true;
}

static void fill_in(const char *text, const json_t *detail, struct buf *out)
{
    size_t bracket = 0; /* where the part in brackets begins in out */
    bool is_whole = true;

    for (; *text; text++) {
        if (*text == '[') {
            bracket = out->len;
            is_whole = true;
        } else if (*text == ']') {
            out->len = is_whole ? out->len : bracket;
        } else if (*text == '{') {
            const size_t len = strcspn(text + 1, "}");

            is_whole &= put_member(detail, slice_make(text + 1, len), out);
            text += len + 1;
        } else {
            buf_u8(out, (uint8_t)*text);
        }
    }
}

void track_add_step_text(json_t *record, bool is_of_report)
{
    const char *action = x4_json_text_or(record, "action", "");
    const struct step *step = NULL;
    struct buf text;

    for (size_t i = 0; !step && i < sizeof(steps) / sizeof(steps[0]); i++)
        step = strcmp(steps[i].action, action) == 0 ? &steps[i] : NULL;
    buf_init(&text, CONTROL_ARENA);
    if (step)
        fill_in(is_of_report && step->of_report ? step->of_report : step->text,
                json_object_get(record, "detail"), &text);
    else /* A newer node of the cluster has written it. */
        buf_text(&text, action);
    json_object_set_new(record, "text", control_string_of(&text, action));
    json_object_set_new(record, "tone", json_string(step ? step->tone : "idle"));
}
