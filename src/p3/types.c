/* SPDX-License-Identifier: Apache-2.0 */
/* The descriptor tables of P3's types (X.411 MTSAbstractService and MTSAbstractService88). */
#include "ber/shorthand.h"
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

static INTEGER(content_length, "ContentLength", 0, MTS_UB_CONTENT_LENGTH);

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

#define OF struct p3_object_name
static CHOICE(object_name, "ObjectName", UNTAGGED("user-agent", user, &ber_type_or_name),
              MEMBER("mTA", mta, &ber_type_mta_name, BER_CONTEXT(0), BER_MANDATORY),
              MEMBER("message-store", user, &ber_type_or_name, BER_CONTEXT(4), BER_MANDATORY));
#undef OF

static INTEGER(queue_size, "INTEGER", 0, UB_QUEUE_SIZE);

#define OF struct p3_delivery_queue
static SET(delivery_queue, "DeliveryQueue",
           MEMBER("messages", messages, &queue_size, BER_CONTEXT(0), BER_MANDATORY),
           MEMBER("octets", octets, &content_length, BER_CONTEXT(1), BER_OPTIONAL));
#undef OF

#define OF struct p3_messages_waiting
static SET(messages_waiting, "MessagesWaiting",
           MEMBER("urgent", urgent, &delivery_queue, BER_CONTEXT(0), BER_MANDATORY),
           MEMBER("normal", normal, &delivery_queue, BER_CONTEXT(1), BER_MANDATORY),
           MEMBER("non-urgent", non_urgent, &delivery_queue, BER_CONTEXT(2), BER_MANDATORY));
#undef OF

SET_OF(ber_type_security_context, "SecurityContext", &ber_type_security_label, 1,
       UB_SECURITY_LABELS);

#define OF struct p3_bind
SET(ber_type_mts_bind_argument, "MTSBindArgument", UNTAGGED("initiator-name", name, &object_name),
    MEMBER("messages-waiting", messages_waiting, &messages_waiting, BER_CONTEXT(1),
           BER_OPTIONAL | BER_EXPLICIT),
    MEMBER("initiator-credentials", credentials, &ber_type_credentials, BER_CONTEXT(2),
           BER_MANDATORY),
    MEMBER("security-context", security_context, &ber_type_security_context, BER_CONTEXT(3),
           BER_OPTIONAL),
    MEMBER("extensions", extensions, &ber_type_extensions, BER_CONTEXT(5), BER_DEFAULT));

SET(ber_type_mts_bind_result, "MTSBindResult", UNTAGGED("responder-name", name, &object_name),
    MEMBER("messages-waiting", messages_waiting, &messages_waiting, BER_CONTEXT(1),
           BER_OPTIONAL | BER_EXPLICIT),
    MEMBER("responder-credentials", credentials, &ber_type_credentials, BER_CONTEXT(2),
           BER_MANDATORY),
    MEMBER("extensions", extensions, &ber_type_extensions, BER_CONTEXT(5), BER_DEFAULT));
#undef OF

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

#define OF struct p3_change_credentials
SET(ber_type_change_credentials_argument, "ChangeCredentialsArgument",
    MEMBER("old-credentials", old_credentials, &ber_type_credentials, BER_CONTEXT(0),
           BER_MANDATORY),
    MEMBER("new-credentials", new_credentials, &ber_type_credentials, BER_CONTEXT(1),
           BER_MANDATORY));
#undef OF

/* ---- submission ------------------------------------------------------------------------------ */

static const struct ber_name report_requests[] = {
    {MTS_ORIGINATOR_REPORT, "report"},
    {MTS_ORIGINATOR_NON_DELIVERY_REPORT, "non-delivery-report"},
    {0, NULL},
};
static BER_BITS_TYPE(report_request, "OriginatorReportRequest", BER_T_BIT_STRING, 0,
                     MTS_UB_BIT_OPTIONS, report_requests);

#define OF struct mts_recipient
static SET(recipient, "PerRecipientSubmissionFields",
           UNTAGGED("recipient-name", name, &ber_type_or_name),
           MEMBER("originator-report-request", indicators, &report_request, BER_CONTEXT(0),
                  BER_MANDATORY),
           MEMBER("explicit-conversion", explicit_conversion, &ber_type_explicit_conversion,
                  BER_CONTEXT(1), BER_OPTIONAL),
           MEMBER("extensions", extensions, &ber_type_extensions, BER_CONTEXT(2), BER_DEFAULT));
#undef OF

static SEQUENCE_OF(recipients, "per-recipient-fields", &recipient, 1, MTS_UB_RECIPIENTS);

#define OF struct mts_envelope
SET(ber_type_message_submission_envelope, "MessageSubmissionEnvelope", MTS_ENVELOPE_FIELDS,
    BER_FIELD("priority", OF, priority, &ber_type_priority, BER_TAG_NONE, BER_DEFAULT, MTS_NORMAL),
    MEMBER("per-message-indicators", indicators, &ber_type_per_message_indicators, BER_TAG_NONE,
           BER_DEFAULT),
    MEMBER("deferred-delivery-time", deferred_delivery_time, &ber_type_utctime, BER_CONTEXT(0),
           BER_OPTIONAL),
    MEMBER("extensions", extensions, &ber_type_extensions, BER_CONTEXT(2), BER_DEFAULT),
    MEMBER("per-recipient-fields", recipients, &recipients, BER_CONTEXT(1), BER_MANDATORY));

SET(ber_type_probe_submission_envelope, "ProbeSubmissionEnvelope", MTS_ENVELOPE_FIELDS,
    MEMBER("content-length", content_length, &content_length, BER_CONTEXT(0), BER_OPTIONAL),
    MEMBER("per-message-indicators", indicators, &ber_type_per_message_indicators, BER_TAG_NONE,
           BER_DEFAULT),
    MEMBER("extensions", extensions, &ber_type_extensions, BER_CONTEXT(2), BER_DEFAULT),
    MEMBER("per-recipient-fields", recipients, &recipients, BER_CONTEXT(3), BER_MANDATORY));
#undef OF

#define OF struct mts_message
SEQUENCE(ber_type_message_submission_argument, "MessageSubmissionArgument",
         UNTAGGED("envelope", envelope, &ber_type_message_submission_envelope),
         MEMBER("content", content, &ber_type_octet_string, BER_TAG_NONE, BER_OPTIONAL));
#undef OF

#define OF struct p3_submission_result
SET(ber_type_message_submission_result, "MessageSubmissionResult",
    UNTAGGED("message-submission-identifier", identifier, &ber_type_mts_identifier),
    MEMBER("message-submission-time", time, &ber_type_utctime, BER_CONTEXT(0), BER_MANDATORY),
    MEMBER("content-identifier", content_identifier, &ber_type_content_identifier, BER_TAG_NONE,
           BER_OPTIONAL),
    MEMBER("extensions", extensions, &ber_type_extensions, BER_CONTEXT(1), BER_DEFAULT));

SET(ber_type_probe_submission_result, "ProbeSubmissionResult",
    UNTAGGED("probe-submission-identifier", identifier, &ber_type_mts_identifier),
    MEMBER("probe-submission-time", time, &ber_type_utctime, BER_CONTEXT(0), BER_MANDATORY),
    MEMBER("content-identifier", content_identifier, &ber_type_content_identifier, BER_TAG_NONE,
           BER_OPTIONAL),
    MEMBER("extensions", extensions, &ber_type_extensions, BER_CONTEXT(1), BER_DEFAULT));
#undef OF

SEQUENCE_OF(ber_type_improperly_specified_recipients, "ImproperlySpecifiedRecipients",
            &ber_type_or_name, 1, MTS_UB_RECIPIENTS);

/* ---- delivery -------------------------------------------------------------------------------- */

#define OF struct p3_message_delivery
SEQUENCE(ber_type_message_delivery_argument, "MessageDeliveryArgument",
         UNTAGGED("message-delivery-identifier", identifier, &ber_type_mts_identifier),
         UNTAGGED("message-delivery-time", time, &ber_type_utctime),
         UNTAGGED("other-fields", fields, &ipm_type_delivery_fields),
         MEMBER("content", content, &ber_type_octet_string, BER_TAG_NONE, BER_OPTIONAL));
#undef OF

static SEQUENCE_OF(opaque_sequence, "SEQUENCE", &ber_type_any, 0, 0);

#define OF struct p3_delivery_result
SET(ber_type_message_delivery_result, "MessageDeliveryResult",
    MEMBER("recipient-certificate", recipient_certificate, &opaque_sequence, BER_CONTEXT(0),
           BER_OPTIONAL),
    MEMBER("proof-of-delivery", proof_of_delivery, &opaque_sequence, BER_CONTEXT(1), BER_OPTIONAL),
    MEMBER("extensions", extensions, &ber_type_extensions, BER_CONTEXT(2), BER_DEFAULT));
#undef OF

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

static SET_OF(content_types, "ContentTypes", &ber_type_content_type, 1, UB_CONTENT_TYPES);
static SET_OF(waiting_content_types, "waiting-content-types", &ber_type_content_type, 0,
              UB_CONTENT_TYPES);

#define OF struct p3_controls
SET(ber_type_controls, "Controls",
    BER_FIELD("restrict", OF, restricts, &ber_type_boolean, BER_CONTEXT(0), BER_DEFAULT, true),
    MEMBER("permissible-operations", operations, &operations, BER_CONTEXT(1), BER_OPTIONAL),
    MEMBER("permissible-maximum-content-length", maximum_length, &content_length, BER_CONTEXT(2),
           BER_OPTIONAL),
    MEMBER("permissible-lowest-priority", lowest_priority, &ber_type_priority, BER_TAG_NONE,
           BER_OPTIONAL),
    MEMBER("permissible-content-types", content_types, &content_types, BER_CONTEXT(4),
           BER_OPTIONAL),
    MEMBER("permissible-encoded-information-types", eits, &ber_type_encoded_information_types,
           BER_TAG_NONE, BER_OPTIONAL),
    MEMBER("permissible-security-context", security_context, &ber_type_security_context,
           BER_CONTEXT(5), BER_OPTIONAL));
#undef OF

#define OF struct p3_waiting
SET(ber_type_waiting, "Waiting",
    MEMBER("waiting-operations", operations, &operations, BER_CONTEXT(0), BER_DEFAULT),
    MEMBER("waiting-messages", messages, &waiting_messages, BER_CONTEXT(1), BER_DEFAULT),
    MEMBER("waiting-content-types", content_types, &waiting_content_types, BER_CONTEXT(2),
           BER_DEFAULT),
    MEMBER("waiting-encoded-information-types", eits, &ber_type_encoded_information_types,
           BER_TAG_NONE, BER_OPTIONAL));
#undef OF

#define OF struct p3_label_and_redirection
static SET(label_and_redirection, "LabelAndRedirection",
           MEMBER("user-security-label", label, &ber_type_security_label, BER_CONTEXT(0),
                  BER_OPTIONAL),
           MEMBER("recipient-assigned-alternate-recipient", alternate_recipient, &ber_type_or_name,
                  BER_CONTEXT(1), BER_OPTIONAL));
#undef OF

static SET_OF(labels_and_redirections, "labels-and-redirections", &label_and_redirection, 1,
              UB_LABELS_AND_REDIRECTIONS);

#define OF struct p3_register
SET(ber_type_register_88, "Register88",
    MEMBER("user-name", user_name, &ber_type_or_name, BER_TAG_NONE, BER_OPTIONAL),
    MEMBER("user-address", user_address, &ber_type_any, BER_CONTEXT(0), BER_OPTIONAL),
    MEMBER("deliverable-encoded-information-types", eits, &ber_type_encoded_information_types,
           BER_TAG_NONE, BER_OPTIONAL),
    MEMBER("deliverable-maximum-content-length", maximum_length, &content_length, BER_CONTEXT(1),
           BER_OPTIONAL | BER_EXPLICIT),
    MEMBER("default-delivery-controls", default_controls, &ber_type_controls, BER_CONTEXT(2),
           BER_OPTIONAL | BER_EXPLICIT),
    MEMBER("deliverable-content-types", content_types, &content_types, BER_CONTEXT(3),
           BER_OPTIONAL),
    MEMBER("labels-and-redirections", labels_and_redirections, &labels_and_redirections,
           BER_CONTEXT(4), BER_OPTIONAL));
#undef OF
