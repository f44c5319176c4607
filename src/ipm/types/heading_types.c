/* SPDX-License-Identifier: Apache-2.0 */
/* Tables of X.420's IPM, its heading and its notifications (IPMSInformationObjects). */
#include "ber/shorthand.h"
#include "ipm/types/table.h"

enum {
    UB_LOCAL_IPM_IDENTIFIER = 64,
    UB_FREE_FORM_NAME = 64,
    UB_TELEPHONE_NUMBER = 32,
    UB_SUBJECT_FIELD = 128,
    UB_AUTO_FORWARD_COMMENT = 256,
    UB_SUPPLEMENTARY_INFO_LENGTH = 256,
};

static BER_STRING_TYPE(local_identifier, "LocalIPMIdentifier", BER_T_PRINTABLE, 0,
                       UB_LOCAL_IPM_IDENTIFIER);
static BER_STRING_TYPE(free_form_name, "FreeFormName", BER_T_TELETEX, 0, UB_FREE_FORM_NAME);
static BER_STRING_TYPE(telephone_number, "TelephoneNumber", BER_T_PRINTABLE, 0,
                       UB_TELEPHONE_NUMBER);
static BER_STRING_TYPE(subject_field, "SubjectField", BER_T_TELETEX, 0, UB_SUBJECT_FIELD);
static BER_STRING_TYPE(auto_forward_comment, "AutoForwardComment", BER_T_PRINTABLE, 0,
                       UB_AUTO_FORWARD_COMMENT);
static BER_STRING_TYPE(supplementary_information, "SupplementaryInformation", BER_T_PRINTABLE, 1,
                       UB_SUPPLEMENTARY_INFO_LENGTH);

/* ---- components of the heading -------------------------------------------------------------- */

#define F(nm, member, typ, tg, flg) BER_FIELD(nm, struct ipm_identifier, member, typ, tg, flg, 0)
static const struct ber_field identifier_fields[] = {
    F("user", user, T(or_name), BER_TAG_NONE, BER_OPTIONAL),
    F("user-relative-identifier", user_relative_identifier, &local_identifier, BER_TAG_NONE,
      BER_MANDATORY),
    BER_END,
};
#undef F
BER_STRUCT_TYPE(ipm_type_identifier, "IPMIdentifier", BER_SET, BER_APPLICATION(11),
                struct ipm_identifier, identifier_fields);

#define OF struct ipm_or_descriptor
SET(ipm_type_or_descriptor, "ORDescriptor",
    MEMBER("formal-name", formal_name, T(or_name), BER_TAG_NONE, BER_OPTIONAL),
    MEMBER("free-form-name", free_form_name, &free_form_name, BER_CONTEXT(0), BER_OPTIONAL),
    MEMBER("telephone-number", telephone_number, &telephone_number, BER_CONTEXT(1), BER_OPTIONAL));
#undef OF

#define OF struct ipm_extension
SEQUENCE(ipm_type_extension, "IPMSExtension", UNTAGGED("type", type, T(oid)),
         MEMBER("value", value, T(any), BER_TAG_NONE, BER_OPTIONAL));
#undef OF

static SET_OF(extensions, "ExtensionsField", &ipm_type_extension, 0, 0);

static const struct ber_name notification_bits[] = {
    {0, "rn"}, {1, "nrn"}, {2, "ipm-return"}, {3, "an-supported"}, {4, "suppress-an"}, {0, NULL}};
static BER_BITS_TYPE(notification_requests, "NotificationRequests", BER_T_BIT_STRING, 0, 0,
                     notification_bits);

#define OF struct ipm_recipient_specifier
SET(ipm_type_recipient_specifier, "RecipientSpecifier",
    MEMBER("recipient", recipient, &ipm_type_or_descriptor, BER_CONTEXT(0), BER_MANDATORY),
    MEMBER("notification-requests", notification_requests, &notification_requests, BER_CONTEXT(1),
           BER_DEFAULT),
    MEMBER("reply-requested", reply_requested, T(boolean), BER_CONTEXT(2), BER_DEFAULT),
    MEMBER("recipient-extensions", recipient_extensions, &extensions, BER_CONTEXT(3),
           BER_OPTIONAL));
#undef OF

static SEQUENCE_OF(descriptors, "SEQUENCE OF ORDescriptor", &ipm_type_or_descriptor, 0, 0);
static SEQUENCE_OF(recipients, "SEQUENCE OF RecipientSpecifier", &ipm_type_recipient_specifier, 0,
                   0);
static SEQUENCE_OF(identifiers, "SEQUENCE OF IPMIdentifier", &ipm_type_identifier, 0, 0);

/* ---- heading and IPM ------------------------------------------------------------------------ */

static ENUMERATED(importance, "ImportanceField", {0, "low"}, {1, "normal"}, {2, "high"});

static ENUMERATED(sensitivity, "SensitivityField", {1, "personal"}, {2, "private"},
                  {3, "company-confidential"});

#define OF struct ipm_heading
SET(ipm_type_heading, "Heading", UNTAGGED("this-IPM", this_ipm, &ipm_type_identifier),
    MEMBER("originator", originator, &ipm_type_or_descriptor, C(0), BER_OPTIONAL),
    MEMBER("authorizing-users", authorizing_users, &descriptors, C(1), BER_OPTIONAL),
    MEMBER("primary-recipients", primary_recipients, &recipients, C(2), BER_DEFAULT),
    MEMBER("copy-recipients", copy_recipients, &recipients, C(3), BER_DEFAULT),
    MEMBER("blind-copy-recipients", blind_copy_recipients, &recipients, C(4), BER_OPTIONAL),
    MEMBER("replied-to-IPM", replied_to_ipm, &ipm_type_identifier, C(5), BER_OPTIONAL),
    MEMBER("obsoleted-IPMs", obsoleted_ipms, &identifiers, C(6), BER_DEFAULT),
    MEMBER("related-IPMs", related_ipms, &identifiers, C(7), BER_DEFAULT),
    MEMBER("subject", subject, &subject_field, C(8), BER_OPTIONAL | BER_EXPLICIT),
    MEMBER("expiry-time", expiry_time, T(utctime), C(9), BER_OPTIONAL),
    MEMBER("reply-time", reply_time, T(utctime), C(10), BER_OPTIONAL),
    MEMBER("reply-recipients", reply_recipients, &descriptors, C(11), BER_OPTIONAL),
    BER_FIELD("importance", OF, importance, &importance, C(12), BER_DEFAULT, 1),
    MEMBER("sensitivity", sensitivity, &sensitivity, C(13), BER_OPTIONAL),
    MEMBER("auto-forwarded", auto_forwarded, T(boolean), C(14), BER_DEFAULT),
    MEMBER("extensions", extensions, &extensions, C(15), BER_DEFAULT));
#undef OF

static SEQUENCE_OF(body, "Body", &ber_type_any, 0, 0);

#define OF struct ipm_ipm
SEQUENCE(ipm_type_ipm, "IPM", UNTAGGED("heading", heading, &ipm_type_heading),
         UNTAGGED("body", body, &body));
#undef OF

/* ---- notifications -------------------------------------------------------------------------- */

static const struct ber_field opaque_fields[] = {BER_END};
static BER_STRUCT_TYPE(returned_ipm, "IPM", BER_SEQUENCE, BER_T_SEQUENCE, struct ipm_opaque,
                       opaque_fields);

static ENUMERATED(non_receipt_reason, "NonReceiptReasonField", {0, "ipm-discarded"},
                  {1, "ipm-auto-forwarded"});
/* 3 is ISO/IEC's, the ITU says not-used */
static ENUMERATED(discard_reason, "DiscardReasonField", {0, "ipm-expired"}, {1, "ipm-obsoleted"},
                  {2, "user-subscription-terminated"}, {3, "ipm-deleted"});

#define OF struct ipm_non_receipt
static SET(non_receipt, "NonReceiptFields",
           MEMBER("non-receipt-reason", reason, &non_receipt_reason, BER_CONTEXT(0), BER_MANDATORY),
           MEMBER("discard-reason", discard_reason, &discard_reason, BER_CONTEXT(1), BER_OPTIONAL),
           MEMBER("auto-forward-comment", auto_forward_comment, &auto_forward_comment,
                  BER_CONTEXT(2), BER_OPTIONAL),
           MEMBER("returned-ipm", returned_ipm, &returned_ipm, BER_CONTEXT(3), BER_OPTIONAL),
           MEMBER("nrn-extensions", extensions, &extensions, BER_CONTEXT(4), BER_OPTIONAL));
#undef OF

static ENUMERATED(acknowledgment_mode, "AcknowledgmentModeField", {0, "manual"}, {1, "automatic"});

#define OF struct ipm_receipt
static SET(receipt, "ReceiptFields",
           MEMBER("receipt-time", receipt_time, T(utctime), BER_CONTEXT(0), BER_MANDATORY),
           MEMBER("acknowledgment-mode", acknowledgment_mode, &acknowledgment_mode, BER_CONTEXT(1),
                  BER_DEFAULT),
           MEMBER("suppl-receipt-info", suppl_receipt_info, &supplementary_information,
                  BER_CONTEXT(2), BER_OPTIONAL),
           MEMBER("rn-extensions", extensions, &extensions, BER_CONTEXT(3), BER_OPTIONAL));
#undef OF

#define OF struct ipm_ipn_choice
static CHOICE(ipn_choice, "choice",
              MEMBER("non-receipt-fields", non_receipt, &non_receipt, BER_CONTEXT(0),
                     BER_MANDATORY),
              MEMBER("receipt-fields", receipt, &receipt, BER_CONTEXT(1), BER_MANDATORY),
              MEMBER("other-notification-type-fields", other, &extensions, BER_CONTEXT(2),
                     BER_MANDATORY));
#undef OF

#define OF struct ipm_ipn
SET(ipm_type_ipn, "IPN", UNTAGGED("subject-ipm", subject_ipm, &ipm_type_identifier),
    MEMBER("ipn-originator", originator, &ipm_type_or_descriptor, C(1), BER_OPTIONAL),
    MEMBER("ipm-intended-recipient", intended_recipient, &ipm_type_or_descriptor, C(2),
           BER_OPTIONAL),
    MEMBER("conversion-eits", conversion_eits, T(encoded_information_types), BER_TAG_NONE,
           BER_OPTIONAL),
    MEMBER("notification-extensions", notification_extensions, &extensions, C(3), BER_OPTIONAL),
    MEMBER("choice", choice, &ipn_choice, C(0), BER_MANDATORY));
#undef OF

#define OF struct ipm_information_object
CHOICE(ipm_type_information_object, "InformationObject",
       MEMBER("ipm", ipm, &ipm_type_ipm, BER_CONTEXT(0), BER_MANDATORY),
       MEMBER("ipn", ipn, &ipm_type_ipn, BER_CONTEXT(1), BER_MANDATORY));
#undef OF
