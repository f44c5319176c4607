/* SPDX-License-Identifier: Apache-2.0 */
/* The object identifiers, operations and errors of the access protocols (X.419 clause 7). */
#include "p3/p3.h"

#include "p3/bind.h"
#include "p3/controls.h"
#include "p3/delivery.h"
#include "p3/submission.h"

struct named_oid {
    uint8_t octets[4];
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

struct slice p3_context_oid(enum p3_context context)
{
    return oid_of(&contexts[context]);
}

int p3_context_of(struct slice oid)
{
    return find_oid(contexts, sizeof(contexts) / sizeof(contexts[0]), oid);
}

const char *p3_context_name(enum p3_context context)
{
    return contexts[context].name;
}

struct slice p3_syntax_oid(enum p3_syntax syntax)
{
    return oid_of(&syntaxes[syntax]);
}

int p3_syntax_of(struct slice oid)
{
    return find_oid(syntaxes, sizeof(syntaxes) / sizeof(syntaxes[0]), oid);
}

const char *p3_syntax_name(enum p3_syntax syntax)
{
    return syntaxes[syntax].name;
}

static const struct p3_operation operations[] = {
    {P3_SYNTAX_MSSE, P3_MESSAGE_SUBMISSION, "message-submission", P3_BY_USER,
     &ber_type_message_submission_argument, &ber_type_message_submission_result},
    {P3_SYNTAX_MSSE, P3_PROBE_SUBMISSION, "probe-submission", P3_BY_USER,
     &ber_type_probe_submission_envelope, &ber_type_probe_submission_result},
    {P3_SYNTAX_MSSE, P3_CANCEL_DEFERRED_DELIVERY, "cancel-deferred-delivery", P3_BY_USER,
     &ber_type_mts_identifier, &ber_type_null},
    {P3_SYNTAX_MSSE, P3_SUBMISSION_CONTROL, "submission-control", P3_BY_MTA, &ber_type_controls,
     &ber_type_waiting},
    {P3_SYNTAX_MDSE_88, P3_MESSAGE_DELIVERY, "message-delivery", P3_BY_MTA,
     &ber_type_message_delivery_argument, &ber_type_message_delivery_result},
    {P3_SYNTAX_MDSE_88, P3_REPORT_DELIVERY, "report-delivery", P3_BY_MTA,
     &ber_type_report_delivery_argument, &ber_type_null},
    {P3_SYNTAX_MDSE_88, P3_DELIVERY_CONTROL, "delivery-control", P3_BY_USER, &ber_type_controls,
     &ber_type_waiting},
    {P3_SYNTAX_MASE_88, P3_REGISTER, "register", P3_BY_USER, &ber_type_register_88, &ber_type_null},
    {P3_SYNTAX_MASE_88, P3_CHANGE_CREDENTIALS, "change-credentials", P3_BY_USER | P3_BY_MTA,
     &ber_type_change_credentials_argument, &ber_type_null},
};

const struct p3_operation *p3_operation_find(enum p3_syntax syntax, int64_t code)
{
    for (size_t i = 0; i < sizeof(operations) / sizeof(operations[0]); i++) {
        if (operations[i].syntax == syntax && operations[i].code == code)
            return &operations[i];
    }
    return NULL;
}

static const struct p3_error errors[] = {
    {P3_SUBMISSION_CONTROL_VIOLATED, "submission-control-violated", &ber_type_null},
    {P3_ORIGINATOR_INVALID, "originator-invalid", &ber_type_null},
    {P3_RECIPIENT_IMPROPERLY_SPECIFIED, "recipient-improperly-specified",
     &ber_type_improperly_specified_recipients},
    {P3_ELEMENT_OF_SERVICE_NOT_SUBSCRIBED, "element-of-service-not-subscribed", &ber_type_null},
    {P3_OLD_CREDENTIALS_INCORRECTLY_SPECIFIED, "old-credentials-incorrectly-specified",
     &ber_type_null},
    {P3_NEW_CREDENTIALS_UNACCEPTABLE, "new-credentials-unacceptable", &ber_type_null},
    {P3_SUBMISSION_IDENTIFIER_INVALID, "message-submission-identifier-invalid", &ber_type_null},
    {P3_CANCELLATION_REJECTED, "deferred-delivery-cancellation-rejected", &ber_type_null},
    {P3_REGISTER_REJECTED, "register-rejected", &ber_type_null},
    {P3_INCONSISTENT_REQUEST, "inconsistent-request", &ber_type_null},
    {P3_SECURITY_ERROR, "security-error", &ber_type_security_problem},
    {P3_UNSUPPORTED_CRITICAL_FUNCTION, "unsupported-critical-function", &ber_type_null},
    {P3_CONTROL_VIOLATES_REGISTRATION, "control-violates-registration", &ber_type_null},
    {P3_REMOTE_BIND_ERROR, "remote-bind-error", &ber_type_null},
    {P3_OPERATION_REFUSED, "operation-refused", &ber_type_any},
};

/* This is the only error that shares its code with another. */
static const struct p3_error delivery_control_violated = {
    P3_DELIVERY_CONTROL_VIOLATED, "delivery-control-violated", &ber_type_null};

const struct p3_error *p3_error_find(enum p3_syntax syntax, int64_t code)
{
    if (syntax == P3_SYNTAX_MDSE_88 && code == P3_DELIVERY_CONTROL_VIOLATED)
        return &delivery_control_violated;
    for (size_t i = 0; i < sizeof(errors) / sizeof(errors[0]); i++) {
        if (errors[i].code == code)
            return &errors[i];
    }
    return NULL;
}
