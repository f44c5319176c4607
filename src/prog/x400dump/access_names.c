/* SPDX-License-Identifier: Apache-2.0 */
/* The names of the object identifiers that occur in P3 and P7. */
#include "prog/x400dump/access.h"

#include "ms/attribute.h"
#include "p3/p3.h"

/* The general attributes of 1994, which our store does not have. */
static const char *const later_attributes[] = {
    [42] = "ac-correlated-report-list",
    [43] = "ac-report-summary",
    [44] = "ac-uncorrelated-report-list",
    [46] = "auto-action-error",
    [47] = "auto-action-registration-identifier",
    [48] = "auto-action-subject-entry",
    [49] = "auto-action-type",
    [50] = "deferred-delivery-cancellation-time",
    [51] = "deferred-delivery-time",
    [52] = "deletion-time",
    [53] = "dl-expansion-prohibited",
    [54] = "internal-trace-information",
    [55] = "latest-delivery-time",
    [56] = "marked-for-deletion",
    [57] = "message-group-name",
    [58] = "message-notes",
    [59] = "message-submission-envelope",
    [60] = "ms-originated",
    [61] = "ms-submission-error",
    [62] = "originating-MTA-certificate",
    [63] = "originator-report-request",
    [64] = "originator-return-address",
    [65] = "per-message-indicators",
    [66] = "per-recipient-message-submission-fields",
    [67] = "per-recipient-probe-submission-fields",
    [68] = "probe-origin-authentication-check",
    [69] = "probe-submission-envelope",
    [70] = "proof-of-submission",
    [71] = "recipient-names",
    [72] = "recipient-reassignment-prohibited",
    [73] = "storage-period",
    [74] = "storage-time",
    [75] = "trace-information",
    [76] = "ac-report-subject-entry",
    [77] = "locally-originated",
    [78] = "dl-exempted-recipients",
    [79] = "signature-verification-status",
    [80] = "certificate-selectors",
    [81] = "multiple-originator-certificates",
    [82] = "recipient-certificate",
};
static const char *const auto_actions[] = {"auto-forward", "auto-alert", "auto-correlate-reports",
                                           "auto-delete", "auto-modify"};
static const char *const token_types[] = {"asymmetric-token"};
static const char *const content_types[] = {"P2", "P22"};
static const char *const information_types[] = {
    "unknown", "telex",    "ia5-text", "g3-facsimile", "g4-class-1",
    "teletex", "videotex", "voice",    "sfd",          "mixed-mode"};

#define NAMES(table) table, sizeof(table) / sizeof((table)[0])

/* In each family the last arc is the index of the name. The octet 0x56 stands for the arcs 2.6. */
static const struct {
    uint8_t prefix[3];
    const char *const *names;
    size_t count;
} families[] = {
    {{0x56, 4, 3}, NAMES(later_attributes)}, {{0x56, 4, 4}, NAMES(auto_actions)},
    {{0x56, 1, 10}, NAMES(content_types)},   {{0x56, 3, 4}, NAMES(information_types)},
    {{0x56, 3, 6}, NAMES(token_types)},
};

const char *access_oid_name(struct slice oid)
{
    const struct ms_attribute_type *attribute = ms_attribute_find(oid);
    const int context = p3_context_of(oid);
    const int syntax = p3_syntax_of(oid);

    if (attribute)
        return attribute->name;
    if (context >= 0)
        return p3_context_name((enum p3_context)context);
    if (syntax >= 0)
        return p3_syntax_name((enum p3_syntax)syntax);
    for (size_t i = 0; i < sizeof(families) / sizeof(families[0]); i++) {
        const struct slice prefix = slice_make(families[i].prefix, sizeof(families[i].prefix));

        if (oid.len == prefix.len + 1 && slice_starts_with(oid, prefix) &&
            oid.p[prefix.len] < families[i].count)
            return families[i].names[oid.p[prefix.len]];
    }
    return NULL;
}
