/* SPDX-License-Identifier: Apache-2.0 */
/* The object identifiers, operations and errors of the access protocols (X.419 clause 7). */
#include "p3/p3.h"

#include "p3/bind.h"
#include "p3/controls.h"
#include "p3/delivery.h"
#include "p3/submission.h"

enum { OID_OCTETS = 4 };

struct named_oid {
    uint8_t octets[OID_OCTETS];
    const char *name;
};

#define CONTEXT(arc, name) [arc] = {{0x56, 0, 1, (arc)}, (name)}
#define SYNTAX(arc, name)  [arc] = {{0x56, 0, 2, (arc)}, (name)}

static const struct named_oid contexts[] = {
    CONTEXT(P3_MTS_ACCESS_88, "mts-access-88"),
    CONTEXT(P3_MTS_FORCED_ACCESS_88, "mts-forced-access-88"),
    CONTEXT(P3_MTS_RELIABLE_ACCESS_88, "mts-reliable-access-88"),
    CONTEXT(P3_MTS_FORCED_RELIABLE_ACCESS_88, "mts-forced-reliable-access-88"),
    CONTEXT(P3_MS_ACCESS_88, "ms-access-88"),
    CONTEXT(P3_MS_RELIABLE_ACCESS_88, "ms-reliable-access-88"),
    CONTEXT(P3_MTS_ACCESS_94, "mts-access-94"),
    CONTEXT(P3_MTS_FORCED_ACCESS_94, "mts-forced-access-94"),
    CONTEXT(P3_MTS_RELIABLE_ACCESS_94, "mts-reliable-access-94"),
    CONTEXT(P3_MTS_FORCED_RELIABLE_ACCESS_94, "mts-forced-reliable-access-94"),
    CONTEXT(P3_MS_ACCESS_94, "ms-access-94"),
    CONTEXT(P3_MS_RELIABLE_ACCESS_94, "ms-reliable-access-94"),
};

static const struct named_oid syntaxes[] = {
    SYNTAX(P3_SYNTAX_MSSE, "msse"),         SYNTAX(P3_SYNTAX_MDSE_88, "mdse-88"),
    SYNTAX(P3_SYNTAX_MRSE_88, "mrse-88"),   SYNTAX(P3_SYNTAX_MASE_88, "mase-88"),
    SYNTAX(P3_SYNTAX_MTS_RTSE, "mts-rtse"), SYNTAX(P3_SYNTAX_MS_88, "ms-88"),
    SYNTAX(P3_SYNTAX_MS_RTSE, "ms-rtse"),   SYNTAX(P3_SYNTAX_MTS, "mts"),
    SYNTAX(P3_SYNTAX_MS_MSSE, "ms-msse"),   SYNTAX(P3_SYNTAX_MDSE_94, "mdse-94"),
    SYNTAX(P3_SYNTAX_MRSE_94, "mrse-94"),   SYNTAX(P3_SYNTAX_MASE_94, "mase-94"),
    SYNTAX(P3_SYNTAX_MS_94, "ms-94"),
};

static struct slice oid_of(const struct named_oid *row)
{
    return slice_make(row->octets, sizeof(row->octets));
}

static int find_oid(const struct named_oid *rows, size_t count, struct slice oid)
{
    for (size_t i = 0; i < count; i++) {
        if (rows[i].name && slice_eq(oid, oid_of(&rows[i])))
            return (int)i;
    }
    return -1;
}

int p3_context_of(struct slice oid)
{
    return find_oid(contexts, sizeof(contexts) / sizeof(contexts[0]), oid);
}

const char *p3_context_name(enum p3_context context)
{
    return contexts[context].name;
}

int p3_syntax_of(struct slice oid)
{
    return find_oid(syntaxes, sizeof(syntaxes) / sizeof(syntaxes[0]), oid);
}

const char *p3_syntax_name(enum p3_syntax syntax)
{
    return syntaxes[syntax].name;
}

/* ---- operations ------------------------------------------------------------------------------ */

const struct rose_operation p3_message_submission = {.name = "message-submission",
                                                     .code = P3_MESSAGE_SUBMISSION,
                                                     .invoker = ROSE_BY_INITIATOR,
                                                     .argument =
                                                         &ber_type_message_submission_argument,
                                                     .result = &ber_type_message_submission_result,
                                                     .streams_argument = true};
const struct rose_operation p3_probe_submission = {.name = "probe-submission",
                                                   .code = P3_PROBE_SUBMISSION,
                                                   .invoker = ROSE_BY_INITIATOR,
                                                   .argument = &ber_type_probe_submission_envelope,
                                                   .result = &ber_type_probe_submission_result};
const struct rose_operation p3_cancel_deferred_delivery = {.name = "cancel-deferred-delivery",
                                                           .code = P3_CANCEL_DEFERRED_DELIVERY,
                                                           .invoker = ROSE_BY_INITIATOR,
                                                           .argument = &ber_type_mts_identifier,
                                                           .result = &ber_type_null};
const struct rose_operation p3_submission_control = {.name = "submission-control",
                                                     .code = P3_SUBMISSION_CONTROL,
                                                     .invoker = ROSE_BY_RESPONDER,
                                                     .argument = &ber_type_controls,
                                                     .result = &ber_type_waiting};
const struct rose_operation p3_message_delivery = {.name = "message-delivery",
                                                   .code = P3_MESSAGE_DELIVERY,
                                                   .invoker = ROSE_BY_RESPONDER,
                                                   .argument = &ber_type_message_delivery_argument,
                                                   .result = &ber_type_message_delivery_result,
                                                   .streams_argument = true};
const struct rose_operation p3_report_delivery = {.name = "report-delivery",
                                                  .code = P3_REPORT_DELIVERY,
                                                  .invoker = ROSE_BY_RESPONDER,
                                                  .argument = &ber_type_report_delivery_argument,
                                                  .result = &ber_type_null,
                                                  .streams_argument = true};
const struct rose_operation p3_delivery_control = {.name = "delivery-control",
                                                   .code = P3_DELIVERY_CONTROL,
                                                   .invoker = ROSE_BY_INITIATOR,
                                                   .argument = &ber_type_controls,
                                                   .result = &ber_type_waiting};
const struct rose_operation p3_register = {.name = "register",
                                           .code = P3_REGISTER,
                                           .invoker = ROSE_BY_INITIATOR,
                                           .argument = &ber_type_register_88,
                                           .result = &ber_type_null};
const struct rose_operation p3_change_credentials = {.name = "change-credentials",
                                                     .code = P3_CHANGE_CREDENTIALS,
                                                     .invoker = ROSE_BY_EITHER,
                                                     .argument =
                                                         &ber_type_change_credentials_argument,
                                                     .result = &ber_type_null};

/* ---- errors ---------------------------------------------------------------------------------- */

static const struct rose_error submission_control_violated = {
    "submission-control-violated", P3_SUBMISSION_CONTROL_VIOLATED, &ber_type_null};
static const struct rose_error originator_invalid = {"originator-invalid", P3_ORIGINATOR_INVALID,
                                                     &ber_type_null};
static const struct rose_error recipient_improperly_specified = {
    "recipient-improperly-specified", P3_RECIPIENT_IMPROPERLY_SPECIFIED,
    &ber_type_improperly_specified_recipients};
static const struct rose_error element_of_service_not_subscribed = {
    "element-of-service-not-subscribed", P3_ELEMENT_OF_SERVICE_NOT_SUBSCRIBED, &ber_type_null};
const struct rose_error p3_old_credentials_incorrectly_specified = {
    "old-credentials-incorrectly-specified", P3_OLD_CREDENTIALS_INCORRECTLY_SPECIFIED,
    &ber_type_null};
const struct rose_error p3_new_credentials_unacceptable = {
    "new-credentials-unacceptable", P3_NEW_CREDENTIALS_UNACCEPTABLE, &ber_type_null};
static const struct rose_error submission_identifier_invalid = {
    "message-submission-identifier-invalid", P3_SUBMISSION_IDENTIFIER_INVALID, &ber_type_null};
static const struct rose_error cancellation_rejected = {"deferred-delivery-cancellation-rejected",
                                                        P3_CANCELLATION_REJECTED, &ber_type_null};
static const struct rose_error register_rejected = {"register-rejected", P3_REGISTER_REJECTED,
                                                    &ber_type_null};
static const struct rose_error inconsistent_request = {"inconsistent-request",
                                                       P3_INCONSISTENT_REQUEST, &ber_type_null};
const struct rose_error p3_security_error = {"security-error", P3_SECURITY_ERROR,
                                             &ber_type_security_problem};
static const struct rose_error unsupported_critical_function = {
    "unsupported-critical-function", P3_UNSUPPORTED_CRITICAL_FUNCTION, &ber_type_null};
static const struct rose_error control_violates_registration = {
    "control-violates-registration", P3_CONTROL_VIOLATES_REGISTRATION, &ber_type_null};
static const struct rose_error remote_bind_error = {"remote-bind-error", P3_REMOTE_BIND_ERROR,
                                                    &ber_type_null};
static const struct rose_error operation_refused = {"operation-refused", P3_OPERATION_REFUSED,
                                                    &ber_type_any};
static const struct rose_error delivery_control_violated = {
    "delivery-control-violated", P3_DELIVERY_CONTROL_VIOLATED, &ber_type_null};

/* ---- abstract syntaxes ----------------------------------------------------------------------- */

static const struct rose_operation *const msse_operations[] = {
    &p3_message_submission, &p3_probe_submission, &p3_cancel_deferred_delivery,
    &p3_submission_control, NULL};
static const struct rose_error *const msse_errors[] = {&submission_control_violated,
                                                       &originator_invalid,
                                                       &recipient_improperly_specified,
                                                       &element_of_service_not_subscribed,
                                                       &submission_identifier_invalid,
                                                       &cancellation_rejected,
                                                       &inconsistent_request,
                                                       &p3_security_error,
                                                       &unsupported_critical_function,
                                                       &remote_bind_error,
                                                       NULL};
const struct rose_syntax p3_msse = {
    "msse", {syntaxes[P3_SYNTAX_MSSE].octets, OID_OCTETS}, msse_operations, msse_errors};

static const struct rose_operation *const mdse_operations[] = {
    &p3_message_delivery, &p3_report_delivery, &p3_delivery_control, NULL};
static const struct rose_error *const mdse_errors[] = {&delivery_control_violated,
                                                       &p3_security_error,
                                                       &unsupported_critical_function,
                                                       &control_violates_registration,
                                                       &remote_bind_error,
                                                       &operation_refused,
                                                       NULL};
const struct rose_syntax p3_mdse = {
    "mdse-88", {syntaxes[P3_SYNTAX_MDSE_88].octets, OID_OCTETS}, mdse_operations, mdse_errors};

static const struct rose_operation *const mase_operations[] = {&p3_register, &p3_change_credentials,
                                                               NULL};
static const struct rose_error *const mase_errors[] = {&p3_old_credentials_incorrectly_specified,
                                                       &p3_new_credentials_unacceptable,
                                                       &register_rejected,
                                                       &p3_security_error,
                                                       &remote_bind_error,
                                                       &operation_refused,
                                                       NULL};
const struct rose_syntax p3_mase = {
    "mase-88", {syntaxes[P3_SYNTAX_MASE_88].octets, OID_OCTETS}, mase_operations, mase_errors};

const struct rose_context p3_mts_access = {
    .name = "mts-access-88",
    .oid = {contexts[P3_MTS_ACCESS_88].octets, OID_OCTETS},
    .later_oid = {contexts[P3_MTS_ACCESS_94].octets, OID_OCTETS},
    .bind_syntax = {syntaxes[P3_SYNTAX_MTS].octets, OID_OCTETS},
    .awaited_syntax = {syntaxes[P3_SYNTAX_MDSE_94].octets, OID_OCTETS},
    .bind_argument = &ber_type_mts_bind_argument,
    .bind_result = &ber_type_mts_bind_result,
    .bind_error = &ber_type_mts_bind_error,
    .syntaxes = {&p3_msse, &p3_mdse, &p3_mase},
};
