/* SPDX-License-Identifier: Apache-2.0 */
/* The descriptor tables of P3's types (X.411 MTSAbstractService and MTSAbstractService88). */
#include "ber/define.h"
#include "p3/bind.h"
#include "p3/controls.h"
#include "p3/delivery.h"
#include "p3/submission.h"

/* MTSUpperBounds */
enum {
    UB_CONTENT_TYPES = 1024,
    UB_LABELS_AND_REDIRECTIONS = 256,
    UB_QUEUE_SIZE = 2147483647,
    UB_SECURITY_LABELS = 256,
    UB_SECURITY_PROBLEMS = 256,
};

static BER_NUMBER_TYPE(content_length, "ContentLength", BER_INTEGER, BER_T_INTEGER, 0,
                       MTS_UB_CONTENT_LENGTH, NULL);

static const struct ber_name security_problems[] = {
    {0, "assemby-instructions-conflict-with-security-services"},
    {1, "authentication-problem"},
    {2, "authentication-failure-on-subject-message"},
    {3, "confidentiality-association-problem"},
    {4, "decryption-failed"},
    {5, "decryption-key-unobtainable"},
    {6, "failure-of-proof-of-message"},
    {7, "forbidden-user-security-label-register"},
    {8, "incompatible-change-with-original-security-context"},
    {9, "integrity-failure-on-subject-message"},
    {10, "invalid-security-label"},
    {11, "invalid-security-label-update"},
    {12, "key-failure"},
    {13, "mandatory-parameter-absence"},
    {14, "operation-security-failure"},
    {15, "redirection-prohibited"},
    {16, "refused-alternate-recipient-name"},
    {17, "repudiation-failure-of-message"},
    {18, "responder-credentials-checking-problem"},
    {19, "security-context-failure"},
    {20, "security-context-problem"},
    {21, "security-policy-violation"},
    {22, "security-services-refusal"},
    {23, "token-decryption-failed"},
    {24, "token-error"},
    {25, "unable-to-aggregate-security-labels"},
    {26, "unauthorised-dl-name"},
    {27, "unauthorised-entry-class"},
    {28, "unauthorised-originally-intended-recipient-name"},
    {29, "unauthorised-originator-name"},
    {30, "unauthorised-recipient-name"},
    {31, "unauthorised-security-label-update"},
    {32, "unauthorised-user-name"},
    {33, "unknown-security-label"},
    {34, "unsupported-algorithm-identifier"},
    {35, "unsupported-security-policy"},
    {0, NULL},
};
BER_NUMBER_TYPE(ber_type_security_problem, "SecurityProblem", BER_INTEGER, BER_T_INTEGER, 0,
                UB_SECURITY_PROBLEMS, security_problems);

/* ---- bind and credentials -------------------------------------------------------------------- */

static const struct ber_field object_name_fields[] = {
    BER_FIELD("user-agent", struct p3_object_name, user, &ber_type_or_name, BER_TAG_NONE,
              BER_MANDATORY, 0),
    BER_FIELD("mTA", struct p3_object_name, mta, &ber_type_mta_name, BER_CONTEXT(0), BER_MANDATORY,
              0),
    BER_FIELD("message-store", struct p3_object_name, user, &ber_type_or_name, BER_CONTEXT(4),
              BER_MANDATORY, 0),
    BER_END,
};
static BER_STRUCT_TYPE(object_name, "ObjectName", BER_CHOICE, BER_TAG_NONE, struct p3_object_name,
                       object_name_fields);

static BER_NUMBER_TYPE(queue_size, "INTEGER", BER_INTEGER, BER_T_INTEGER, 0, UB_QUEUE_SIZE, NULL);

static const struct ber_field delivery_queue_fields[] = {
    BER_FIELD("messages", struct p3_delivery_queue, messages, &queue_size, BER_CONTEXT(0),
              BER_MANDATORY, 0),
    BER_FIELD("octets", struct p3_delivery_queue, octets, &content_length, BER_CONTEXT(1),
              BER_OPTIONAL, 0),
    BER_END,
};
static BER_STRUCT_TYPE(delivery_queue, "DeliveryQueue", BER_SET, BER_T_SET,
                       struct p3_delivery_queue, delivery_queue_fields);

static const struct ber_field messages_waiting_fields[] = {
    BER_FIELD("urgent", struct p3_messages_waiting, urgent, &delivery_queue, BER_CONTEXT(0),
              BER_MANDATORY, 0),
    BER_FIELD("normal", struct p3_messages_waiting, normal, &delivery_queue, BER_CONTEXT(1),
              BER_MANDATORY, 0),
    BER_FIELD("non-urgent", struct p3_messages_waiting, non_urgent, &delivery_queue, BER_CONTEXT(2),
              BER_MANDATORY, 0),
    BER_END,
};
static BER_STRUCT_TYPE(messages_waiting, "MessagesWaiting", BER_SET, BER_T_SET,
                       struct p3_messages_waiting, messages_waiting_fields);

BER_LIST_TYPE(ber_type_security_context, "SecurityContext", BER_SET_OF, BER_T_SET,
              &ber_type_security_label, 1, UB_SECURITY_LABELS);

static const struct ber_field mts_bind_argument_fields[] = {
    BER_FIELD("initiator-name", struct p3_bind, name, &object_name, BER_TAG_NONE, BER_MANDATORY, 0),
    BER_FIELD("messages-waiting", struct p3_bind, messages_waiting, &messages_waiting,
              BER_CONTEXT(1), BER_OPTIONAL | BER_EXPLICIT, 0),
    BER_FIELD("initiator-credentials", struct p3_bind, credentials, &ber_type_credentials,
              BER_CONTEXT(2), BER_MANDATORY, 0),
    BER_FIELD("security-context", struct p3_bind, security_context, &ber_type_security_context,
              BER_CONTEXT(3), BER_OPTIONAL, 0),
    BER_FIELD("extensions", struct p3_bind, extensions, &ber_type_extensions, BER_CONTEXT(5),
              BER_DEFAULT, 0),
    BER_END,
};
BER_STRUCT_TYPE(ber_type_mts_bind_argument, "MTSBindArgument", BER_SET, BER_T_SET, struct p3_bind,
                mts_bind_argument_fields);

static const struct ber_field mts_bind_result_fields[] = {
    BER_FIELD("responder-name", struct p3_bind, name, &object_name, BER_TAG_NONE, BER_MANDATORY, 0),
    BER_FIELD("messages-waiting", struct p3_bind, messages_waiting, &messages_waiting,
              BER_CONTEXT(1), BER_OPTIONAL | BER_EXPLICIT, 0),
    BER_FIELD("responder-credentials", struct p3_bind, credentials, &ber_type_credentials,
              BER_CONTEXT(2), BER_MANDATORY, 0),
    BER_FIELD("extensions", struct p3_bind, extensions, &ber_type_extensions, BER_CONTEXT(5),
              BER_DEFAULT, 0),
    BER_END,
};
BER_STRUCT_TYPE(ber_type_mts_bind_result, "MTSBindResult", BER_SET, BER_T_SET, struct p3_bind,
                mts_bind_result_fields);

static const struct ber_name bind_errors[] = {
    {P3_BIND_BUSY, "busy"},
    {P3_BIND_AUTHENTICATION_ERROR, "authentication-error"},
    {P3_BIND_UNACCEPTABLE_DIALOGUE_MODE, "unacceptable-dialogue-mode"},
    {P3_BIND_UNACCEPTABLE_SECURITY_CONTEXT, "unacceptable-security-context"},
    {P3_BIND_INADEQUATE_CONFIDENTIALITY, "inadequate-association-confidentiality"},
    {0, NULL},
};
BER_NUMBER_TYPE(ber_type_mts_bind_error, "mts-bind-error", BER_INTEGER, BER_T_INTEGER, 0,
                MTS_UB_INTEGER_OPTIONS, bind_errors);

static const struct ber_field change_credentials_argument_fields[] = {
    BER_FIELD("old-credentials", struct p3_change_credentials, old_credentials,
              &ber_type_credentials, BER_CONTEXT(0), BER_MANDATORY, 0),
    BER_FIELD("new-credentials", struct p3_change_credentials, new_credentials,
              &ber_type_credentials, BER_CONTEXT(1), BER_MANDATORY, 0),
    BER_END,
};
BER_STRUCT_TYPE(ber_type_change_credentials_argument, "ChangeCredentialsArgument", BER_SET,
                BER_T_SET, struct p3_change_credentials, change_credentials_argument_fields);

/* ---- submission ------------------------------------------------------------------------------ */

static const struct ber_name report_requests[] = {
    {MTS_ORIGINATOR_REPORT, "report"},
    {MTS_ORIGINATOR_NON_DELIVERY_REPORT, "non-delivery-report"},
    {0, NULL},
};
static BER_BITS_TYPE(report_request, "OriginatorReportRequest", BER_T_BIT_STRING, 0,
                     MTS_UB_BIT_OPTIONS, report_requests);

static const struct ber_field recipient_fields[] = {
    BER_FIELD("recipient-name", struct mts_recipient, name, &ber_type_or_name, BER_TAG_NONE,
              BER_MANDATORY, 0),
    BER_FIELD("originator-report-request", struct mts_recipient, indicators, &report_request,
              BER_CONTEXT(0), BER_MANDATORY, 0),
    BER_FIELD("explicit-conversion", struct mts_recipient, explicit_conversion,
              &ber_type_explicit_conversion, BER_CONTEXT(1), BER_OPTIONAL, 0),
    BER_FIELD("extensions", struct mts_recipient, extensions, &ber_type_extensions, BER_CONTEXT(2),
              BER_DEFAULT, 0),
    BER_END,
};
static BER_STRUCT_TYPE(recipient, "PerRecipientSubmissionFields", BER_SET, BER_T_SET,
                       struct mts_recipient, recipient_fields);
static BER_LIST_TYPE(recipients, "per-recipient-fields", BER_SEQUENCE_OF, BER_T_SEQUENCE,
                     &recipient, 1, MTS_UB_RECIPIENTS);

static const struct ber_field message_submission_envelope_fields[] = {
    MTS_ENVELOPE_FIELDS,
    BER_FIELD("priority", struct mts_envelope, priority, &ber_type_priority, BER_TAG_NONE,
              BER_DEFAULT, MTS_NORMAL),
    BER_FIELD("per-message-indicators", struct mts_envelope, indicators,
              &ber_type_per_message_indicators, BER_TAG_NONE, BER_DEFAULT, 0),
    BER_FIELD("deferred-delivery-time", struct mts_envelope, deferred_delivery_time,
              &ber_type_utctime, BER_CONTEXT(0), BER_OPTIONAL, 0),
    BER_FIELD("extensions", struct mts_envelope, extensions, &ber_type_extensions, BER_CONTEXT(2),
              BER_DEFAULT, 0),
    BER_FIELD("per-recipient-fields", struct mts_envelope, recipients, &recipients, BER_CONTEXT(1),
              BER_MANDATORY, 0),
    BER_END,
};
BER_STRUCT_TYPE(ber_type_message_submission_envelope, "MessageSubmissionEnvelope", BER_SET,
                BER_T_SET, struct mts_envelope, message_submission_envelope_fields);

static const struct ber_field probe_submission_envelope_fields[] = {
    MTS_ENVELOPE_FIELDS,
    BER_FIELD("content-length", struct mts_envelope, content_length, &content_length,
              BER_CONTEXT(0), BER_OPTIONAL, 0),
    BER_FIELD("per-message-indicators", struct mts_envelope, indicators,
              &ber_type_per_message_indicators, BER_TAG_NONE, BER_DEFAULT, 0),
    BER_FIELD("extensions", struct mts_envelope, extensions, &ber_type_extensions, BER_CONTEXT(2),
              BER_DEFAULT, 0),
    BER_FIELD("per-recipient-fields", struct mts_envelope, recipients, &recipients, BER_CONTEXT(3),
              BER_MANDATORY, 0),
    BER_END,
};
BER_STRUCT_TYPE(ber_type_probe_submission_envelope, "ProbeSubmissionEnvelope", BER_SET, BER_T_SET,
                struct mts_envelope, probe_submission_envelope_fields);

static const struct ber_field message_submission_argument_fields[] = {
    BER_FIELD("envelope", struct mts_message, envelope, &ber_type_message_submission_envelope,
              BER_TAG_NONE, BER_MANDATORY, 0),
    BER_FIELD("content", struct mts_message, content, &ber_type_octet_string, BER_TAG_NONE,
              BER_OPTIONAL, 0),
    BER_END,
};
BER_STRUCT_TYPE(ber_type_message_submission_argument, "MessageSubmissionArgument", BER_SEQUENCE,
                BER_T_SEQUENCE, struct mts_message, message_submission_argument_fields);

static const struct ber_field message_submission_result_fields[] = {
    BER_FIELD("message-submission-identifier", struct p3_submission_result, identifier,
              &ber_type_mts_identifier, BER_TAG_NONE, BER_MANDATORY, 0),
    BER_FIELD("message-submission-time", struct p3_submission_result, time, &ber_type_utctime,
              BER_CONTEXT(0), BER_MANDATORY, 0),
    BER_FIELD("content-identifier", struct p3_submission_result, content_identifier,
              &ber_type_content_identifier, BER_TAG_NONE, BER_OPTIONAL, 0),
    BER_FIELD("extensions", struct p3_submission_result, extensions, &ber_type_extensions,
              BER_CONTEXT(1), BER_DEFAULT, 0),
    BER_END,
};
BER_STRUCT_TYPE(ber_type_message_submission_result, "MessageSubmissionResult", BER_SET, BER_T_SET,
                struct p3_submission_result, message_submission_result_fields);

static const struct ber_field probe_submission_result_fields[] = {
    BER_FIELD("probe-submission-identifier", struct p3_submission_result, identifier,
              &ber_type_mts_identifier, BER_TAG_NONE, BER_MANDATORY, 0),
    BER_FIELD("probe-submission-time", struct p3_submission_result, time, &ber_type_utctime,
              BER_CONTEXT(0), BER_MANDATORY, 0),
    BER_FIELD("content-identifier", struct p3_submission_result, content_identifier,
              &ber_type_content_identifier, BER_TAG_NONE, BER_OPTIONAL, 0),
    BER_FIELD("extensions", struct p3_submission_result, extensions, &ber_type_extensions,
              BER_CONTEXT(1), BER_DEFAULT, 0),
    BER_END,
};
BER_STRUCT_TYPE(ber_type_probe_submission_result, "ProbeSubmissionResult", BER_SET, BER_T_SET,
                struct p3_submission_result, probe_submission_result_fields);

BER_LIST_TYPE(ber_type_improperly_specified_recipients, "ImproperlySpecifiedRecipients",
              BER_SEQUENCE_OF, BER_T_SEQUENCE, &ber_type_or_name, 1, MTS_UB_RECIPIENTS);

/* ---- delivery -------------------------------------------------------------------------------- */

static const struct ber_field message_delivery_argument_fields[] = {
    BER_FIELD("message-delivery-identifier", struct p3_message_delivery, identifier,
              &ber_type_mts_identifier, BER_TAG_NONE, BER_MANDATORY, 0),
    BER_FIELD("message-delivery-time", struct p3_message_delivery, time, &ber_type_utctime,
              BER_TAG_NONE, BER_MANDATORY, 0),
    BER_FIELD("other-fields", struct p3_message_delivery, fields, &ipm_type_delivery_fields,
              BER_TAG_NONE, BER_MANDATORY, 0),
    BER_FIELD("content", struct p3_message_delivery, content, &ber_type_octet_string, BER_TAG_NONE,
              BER_OPTIONAL, 0),
    BER_END,
};
BER_STRUCT_TYPE(ber_type_message_delivery_argument, "MessageDeliveryArgument", BER_SEQUENCE,
                BER_T_SEQUENCE, struct p3_message_delivery, message_delivery_argument_fields);

static BER_LIST_TYPE(opaque_sequence, "SEQUENCE", BER_SEQUENCE_OF, BER_T_SEQUENCE, &ber_type_any, 0,
                     0);

static const struct ber_field message_delivery_result_fields[] = {
    BER_FIELD("recipient-certificate", struct p3_delivery_result, recipient_certificate,
              &opaque_sequence, BER_CONTEXT(0), BER_OPTIONAL, 0),
    BER_FIELD("proof-of-delivery", struct p3_delivery_result, proof_of_delivery, &opaque_sequence,
              BER_CONTEXT(1), BER_OPTIONAL, 0),
    BER_FIELD("extensions", struct p3_delivery_result, extensions, &ber_type_extensions,
              BER_CONTEXT(2), BER_DEFAULT, 0),
    BER_END,
};
BER_STRUCT_TYPE(ber_type_message_delivery_result, "MessageDeliveryResult", BER_SET, BER_T_SET,
                struct p3_delivery_result, message_delivery_result_fields);

/* ---- controls and registration --------------------------------------------------------------- */

static const struct ber_name operation_bits[] = {
    {P3_PROBES_OR_REPORTS, "probe-submission-or-report-delivery"},
    {P3_MESSAGES, "message-submission-or-message-delivery"},
    {0, NULL},
};
static BER_BITS_TYPE(operations, "Operations", BER_T_BIT_STRING, 0, MTS_UB_BIT_OPTIONS,
                     operation_bits);

static const struct ber_name waiting_bits[] = {
    {P3_LONG_CONTENT, "long-content"},
    {P3_LOW_PRIORITY, "low-priority"},
    {P3_OTHER_SECURITY_LABELS, "other-security-labels"},
    {0, NULL},
};
static BER_BITS_TYPE(waiting_messages, "WaitingMessages", BER_T_BIT_STRING, 0, MTS_UB_BIT_OPTIONS,
                     waiting_bits);

static BER_LIST_TYPE(content_types, "ContentTypes", BER_SET_OF, BER_T_SET, &ber_type_content_type,
                     1, UB_CONTENT_TYPES);
static BER_LIST_TYPE(waiting_content_types, "waiting-content-types", BER_SET_OF, BER_T_SET,
                     &ber_type_content_type, 0, UB_CONTENT_TYPES);

static const struct ber_field controls_fields[] = {
    BER_FIELD("restrict", struct p3_controls, restricts, &ber_type_boolean, BER_CONTEXT(0),
              BER_DEFAULT, true),
    BER_FIELD("permissible-operations", struct p3_controls, operations, &operations, BER_CONTEXT(1),
              BER_OPTIONAL, 0),
    BER_FIELD("permissible-maximum-content-length", struct p3_controls, maximum_length,
              &content_length, BER_CONTEXT(2), BER_OPTIONAL, 0),
    BER_FIELD("permissible-lowest-priority", struct p3_controls, lowest_priority,
              &ber_type_priority, BER_TAG_NONE, BER_OPTIONAL, 0),
    BER_FIELD("permissible-content-types", struct p3_controls, content_types, &content_types,
              BER_CONTEXT(4), BER_OPTIONAL, 0),
    BER_FIELD("permissible-encoded-information-types", struct p3_controls, eits,
              &ber_type_encoded_information_types, BER_TAG_NONE, BER_OPTIONAL, 0),
    BER_FIELD("permissible-security-context", struct p3_controls, security_context,
              &ber_type_security_context, BER_CONTEXT(5), BER_OPTIONAL, 0),
    BER_END,
};
BER_STRUCT_TYPE(ber_type_controls, "Controls", BER_SET, BER_T_SET, struct p3_controls,
                controls_fields);

static const struct ber_field waiting_fields[] = {
    BER_FIELD("waiting-operations", struct p3_waiting, operations, &operations, BER_CONTEXT(0),
              BER_DEFAULT, 0),
    BER_FIELD("waiting-messages", struct p3_waiting, messages, &waiting_messages, BER_CONTEXT(1),
              BER_DEFAULT, 0),
    BER_FIELD("waiting-content-types", struct p3_waiting, content_types, &waiting_content_types,
              BER_CONTEXT(2), BER_DEFAULT, 0),
    BER_FIELD("waiting-encoded-information-types", struct p3_waiting, eits,
              &ber_type_encoded_information_types, BER_TAG_NONE, BER_OPTIONAL, 0),
    BER_END,
};
BER_STRUCT_TYPE(ber_type_waiting, "Waiting", BER_SET, BER_T_SET, struct p3_waiting, waiting_fields);

static const struct ber_field label_and_redirection_fields[] = {
    BER_FIELD("user-security-label", struct p3_label_and_redirection, label,
              &ber_type_security_label, BER_CONTEXT(0), BER_OPTIONAL, 0),
    BER_FIELD("recipient-assigned-alternate-recipient", struct p3_label_and_redirection,
              alternate_recipient, &ber_type_or_name, BER_CONTEXT(1), BER_OPTIONAL, 0),
    BER_END,
};
static BER_STRUCT_TYPE(label_and_redirection, "LabelAndRedirection", BER_SET, BER_T_SET,
                       struct p3_label_and_redirection, label_and_redirection_fields);
static BER_LIST_TYPE(labels_and_redirections, "labels-and-redirections", BER_SET_OF, BER_T_SET,
                     &label_and_redirection, 1, UB_LABELS_AND_REDIRECTIONS);

static const struct ber_field register_88_fields[] = {
    BER_FIELD("user-name", struct p3_register, user_name, &ber_type_or_name, BER_TAG_NONE,
              BER_OPTIONAL, 0),
    BER_FIELD("user-address", struct p3_register, user_address, &ber_type_any, BER_CONTEXT(0),
              BER_OPTIONAL, 0),
    BER_FIELD("deliverable-encoded-information-types", struct p3_register, eits,
              &ber_type_encoded_information_types, BER_TAG_NONE, BER_OPTIONAL, 0),
    BER_FIELD("deliverable-maximum-content-length", struct p3_register, maximum_length,
              &content_length, BER_CONTEXT(1), BER_OPTIONAL | BER_EXPLICIT, 0),
    BER_FIELD("default-delivery-controls", struct p3_register, default_controls, &ber_type_controls,
              BER_CONTEXT(2), BER_OPTIONAL | BER_EXPLICIT, 0),
    BER_FIELD("deliverable-content-types", struct p3_register, content_types, &content_types,
              BER_CONTEXT(3), BER_OPTIONAL, 0),
    BER_FIELD("labels-and-redirections", struct p3_register, labels_and_redirections,
              &labels_and_redirections, BER_CONTEXT(4), BER_OPTIONAL, 0),
    BER_END,
};
BER_STRUCT_TYPE(ber_type_register_88, "Register88", BER_SET, BER_T_SET, struct p3_register,
                register_88_fields);
