/* SPDX-License-Identifier: Apache-2.0 */
/* The attributes that entries can have. attribute.h explains the columns, which are
 *
 *   ATTRIBUTE(name in C, name, family of the OID, its last arc,
 *             type of a value, matching rule, place, form, key)
 *
 * In a key, C(n) is a context tag and A(n) an application tag. */

/* X.413 clause 11 */
ATTRIBUTE(CHILD_SEQUENCE_NUMBERS, "child-sequence-numbers", GENERAL, 0,
          ms_type_sequence_number, NONE, OBJECT, DERIVED_LIST, 0)
ATTRIBUTE(CONTENT, "content", GENERAL, 1,
          ber_type_octet_string, NONE, CONTENT, DERIVED, 0)
ATTRIBUTE(CONTENT_CONFIDENTIALITY_ALGORITHM_IDENTIFIER, "content-confidentiality-algorithm-identifier", GENERAL, 2,
          some_sequence, NONE, EXTENSION, MEMBER, 17)
ATTRIBUTE(CONTENT_CORRELATOR, "content-correlator", GENERAL, 3,
          ber_type_content_correlator, OCTETS, EXTENSION, MEMBER, 23)
ATTRIBUTE(CONTENT_IDENTIFIER, "content-identifier", GENERAL, 4,
          ber_type_content_identifier, WORD, OBJECT, DERIVED, 0)
ATTRIBUTE(CONTENT_INTEGRITY_CHECK, "content-integrity-check", GENERAL, 5,
          some_sequence, NONE, EXTENSION, MEMBER, 18)
ATTRIBUTE(CONTENT_LENGTH, "content-length", GENERAL, 6,
          ber_type_integer, SIZE, OBJECT, DERIVED, 0)
ATTRIBUTE(CONTENT_RETURNED, "content-returned", GENERAL, 7,
          ber_type_boolean, BOOLEAN, OBJECT, DERIVED, 0)
ATTRIBUTE(CONTENT_TYPE, "content-type", GENERAL, 8,
          ber_type_oid, OCTETS, OBJECT, DERIVED, 0)
ATTRIBUTE(CONVERSION_WITH_LOSS_PROHIBITED, "conversion-with-loss-prohibited", GENERAL, 9,
          ber_type_enumerated, CODE, EXTENSION, MEMBER, 4)
ATTRIBUTE(CONVERTED_EITS, "converted-EITs", GENERAL, 10,
          ber_type_oid, OCTETS, OBJECT, DERIVED_LIST, 0)
ATTRIBUTE(CREATION_TIME, "creation-time", GENERAL, 11,
          ber_type_utctime, TIME, ROW, DERIVED, 0)
ATTRIBUTE(DELIVERED_EITS, "delivered-EITs", GENERAL, 12,
          ber_type_oid, OCTETS, OBJECT, DERIVED_LIST, 0)
ATTRIBUTE(DELIVERY_FLAGS, "delivery-flags", GENERAL, 13,
          ber_type_bit_string, BITS, MESSAGE, MEMBER, C(2))
ATTRIBUTE(DL_EXPANSION_HISTORY, "dl-expansion-history", GENERAL, 14,
          some_sequence, NONE, EXTENSION, EACH, 26)
ATTRIBUTE(RETRIEVAL_STATUS, "retrieval-status", GENERAL, 15,
          ms_type_retrieval_status, CODE, ROW, DERIVED, 0)
ATTRIBUTE(ENTRY_TYPE, "entry-type", GENERAL, 16,
          ms_type_entry_type, NUMBER, ROW, DERIVED, 0)
ATTRIBUTE(ORIGINALLY_INTENDED_RECIPIENT_NAME, "originally-intended-recipient-name", GENERAL, 17,
          ber_type_or_name, NAME, MESSAGE, MEMBER, C(5))
ATTRIBUTE(MESSAGE_DELIVERY_ENVELOPE, "message-delivery-envelope", GENERAL, 18,
          ber_type_message_delivery_argument, NONE, MESSAGE, DERIVED, 0)
ATTRIBUTE(MESSAGE_IDENTIFIER, "message-identifier", GENERAL, 19,
          ber_type_mts_identifier, MTS_IDENTIFIER, MESSAGE, DERIVED, 0)
ATTRIBUTE(MESSAGE_DELIVERY_TIME, "message-delivery-time", GENERAL, 20,
          ber_type_utctime, TIME, MESSAGE, DERIVED, 0)
ATTRIBUTE(MESSAGE_ORIGIN_AUTHENTICATION_CHECK, "message-origin-authentication-check", GENERAL, 21,
          some_sequence, NONE, EXTENSION, MEMBER, 19)
ATTRIBUTE(MESSAGE_SECURITY_LABEL, "message-security-label", GENERAL, 22,
          ber_type_security_label, NONE, EXTENSION, MEMBER, 20)
ATTRIBUTE(MESSAGE_SUBMISSION_TIME, "message-submission-time", GENERAL, 23,
          ber_type_utctime, TIME, MESSAGE, MEMBER, C(7))
ATTRIBUTE(MESSAGE_TOKEN, "message-token", GENERAL, 24,
          some_sequence, NONE, EXTENSION, MEMBER, 16)
ATTRIBUTE(ORIGINAL_EITS, "original-EITs", GENERAL, 25,
          ber_type_oid, OCTETS, OBJECT, DERIVED_LIST, 0)
ATTRIBUTE(ORIGINATOR_CERTIFICATE, "originator-certificate", GENERAL, 26,
          some_sequence, NONE, EXTENSION, MEMBER, 15)
ATTRIBUTE(ORIGINATOR_NAME, "originator-name", GENERAL, 27,
          ber_type_or_name, NAME, MESSAGE, MEMBER, A(0))
ATTRIBUTE(OTHER_RECIPIENT_NAMES, "other-recipient-names", GENERAL, 28,
          ber_type_or_name, NAME, MESSAGE, EACH, C(3))
ATTRIBUTE(PARENT_SEQUENCE_NUMBER, "parent-sequence-number", GENERAL, 29,
          ms_type_sequence_number, NUMBER, ROW, DERIVED, 0)
ATTRIBUTE(PER_RECIPIENT_REPORT_DELIVERY_FIELDS, "per-recipient-report-delivery-fields", GENERAL, 30,
          some_set, NONE, REPORT, EACH, BER_T_SEQUENCE)
ATTRIBUTE(PRIORITY, "priority", GENERAL, 31,
          ber_type_priority, NUMBER, MESSAGE, DERIVED, 0)
ATTRIBUTE(PROOF_OF_DELIVERY_REQUEST, "proof-of-delivery-request", GENERAL, 32,
          ber_type_enumerated, CODE, EXTENSION, MEMBER, 22)
ATTRIBUTE(REDIRECTION_HISTORY, "redirection-history", GENERAL, 33,
          some_sequence, NONE, EXTENSION, EACH, 25)
ATTRIBUTE(REPORT_DELIVERY_ENVELOPE, "report-delivery-envelope", GENERAL, 34,
          ber_type_report_delivery_argument, NONE, REPORT, DERIVED, 0)
ATTRIBUTE(REPORTING_DL_NAME, "reporting-DL-name", GENERAL, 35,
          ber_type_or_name, NAME, EXTENSION, MEMBER, 31)
ATTRIBUTE(REPORTING_MTA_CERTIFICATE, "reporting-MTA-certificate", GENERAL, 36,
          some_sequence, NONE, EXTENSION, MEMBER, 32)
ATTRIBUTE(REPORT_ORIGIN_AUTHENTICATION_CHECK, "report-origin-authentication-check", GENERAL, 37,
          some_sequence, NONE, EXTENSION, MEMBER, 33)
ATTRIBUTE(SECURITY_CLASSIFICATION, "security-classification", GENERAL, 38,
          ber_type_integer, CODE, OBJECT, DERIVED, 0)
ATTRIBUTE(SEQUENCE_NUMBER, "sequence-number", GENERAL, 39,
          ms_type_sequence_number, NUMBER, ROW, DERIVED, 0)
ATTRIBUTE(SUBJECT_SUBMISSION_IDENTIFIER, "subject-submission-identifier", GENERAL, 40,
          ber_type_mts_identifier, MTS_IDENTIFIER, REPORT, MEMBER, A(4))
ATTRIBUTE(THIS_RECIPIENT_NAME, "this-recipient-name", GENERAL, 41,
          ber_type_or_name, NAME, MESSAGE, MEMBER, C(4))

/* X.420: summaries */
ATTRIBUTE(IPM_ENTRY_TYPE, "ipm-entry-type", SUMMARY, 0,
          ipm_entry_type, CODE, INTERPERSONAL, DERIVED, 0)
ATTRIBUTE(IPM_SYNOPSIS, "ipm-synopsis", SUMMARY, 1,
          some_sequence, NONE, OUTLINE, DERIVED, 0)
ATTRIBUTE(BODY_PARTS_SUMMARY, "body-parts-summary", SUMMARY, 2,
          some_sequence, NONE, OUTLINE, DERIVED_LIST, 0)

/* X.420: the heading */
ATTRIBUTE(HEADING, "heading", HEADING, 0,
          ipm_type_heading, NONE, HEADING, DERIVED, 0)
ATTRIBUTE(THIS_IPM, "this-ipm", HEADING, 1,
          ipm_type_identifier, IPM_IDENTIFIER, HEADING, MEMBER, A(11))
ATTRIBUTE(ORIGINATOR, "originator", HEADING, 2,
          ipm_type_or_descriptor, DESCRIPTOR, HEADING, MEMBER, C(0))
ATTRIBUTE(REPLIED_TO_IPM, "replied-to-IPM", HEADING, 3,
          ipm_type_identifier, IPM_IDENTIFIER, HEADING, MEMBER, C(5))
ATTRIBUTE(SUBJECT, "subject", HEADING, 4,
          ber_type_teletex_string, TEXT, HEADING, DERIVED, 0)
ATTRIBUTE(EXPIRY_TIME, "expiry-time", HEADING, 5,
          ber_type_utctime, TIME, HEADING, MEMBER, C(9))
ATTRIBUTE(REPLY_TIME, "reply-time", HEADING, 6,
          ber_type_utctime, TIME, HEADING, MEMBER, C(10))
ATTRIBUTE(IMPORTANCE, "importance", HEADING, 7,
          ber_type_enumerated, NUMBER, HEADING, DERIVED, 0)
ATTRIBUTE(SENSITIVITY, "sensitivity", HEADING, 8,
          ber_type_enumerated, NUMBER, HEADING, MEMBER, C(13))
ATTRIBUTE(AUTO_FORWARDED, "auto-forwarded", HEADING, 9,
          ber_type_boolean, BOOLEAN, HEADING, DERIVED, 0)
ATTRIBUTE(AUTHORIZING_USERS, "authorizing-users", HEADING, 10,
          ipm_type_or_descriptor, DESCRIPTOR, HEADING, EACH, C(1))
ATTRIBUTE(PRIMARY_RECIPIENTS, "primary-recipients", HEADING, 11,
          ipm_type_recipient_specifier, RECIPIENT, HEADING, EACH, C(2))
ATTRIBUTE(COPY_RECIPIENTS, "copy-recipients", HEADING, 12,
          ipm_type_recipient_specifier, RECIPIENT, HEADING, EACH, C(3))
ATTRIBUTE(BLIND_COPY_RECIPIENTS, "blind-copy-recipients", HEADING, 13,
          ipm_type_recipient_specifier, RECIPIENT, HEADING, EACH, C(4))
ATTRIBUTE(OBSOLETED_IPMS, "obsoleted-IPMs", HEADING, 14,
          ipm_type_identifier, IPM_IDENTIFIER, HEADING, EACH, C(6))
ATTRIBUTE(RELATED_IPMS, "related-IPMs", HEADING, 15,
          ipm_type_identifier, IPM_IDENTIFIER, HEADING, EACH, C(7))
ATTRIBUTE(REPLY_RECIPIENTS, "reply-recipients", HEADING, 16,
          ipm_type_or_descriptor, DESCRIPTOR, HEADING, EACH, C(11))
ATTRIBUTE(INCOMPLETE_COPY, "incomplete-copy", HEADING, 17,
          ber_type_null, NONE, HEADING_EXTENSION, MEMBER, 0)
ATTRIBUTE(LANGUAGES, "languages", HEADING, 18,
          ber_type_printable_string, TEXT, HEADING_EXTENSION, EACH, 1)
ATTRIBUTE(RN_REQUESTORS, "rn-requestors", HEADING, 19,
          ipm_type_or_descriptor, DESCRIPTOR, HEADING, DERIVED_LIST, 0)
ATTRIBUTE(NRN_REQUESTORS, "nrn-requestors", HEADING, 20,
          ipm_type_or_descriptor, DESCRIPTOR, HEADING, DERIVED_LIST, 0)
ATTRIBUTE(REPLY_REQUESTORS, "reply-requestors", HEADING, 21,
          ipm_type_or_descriptor, DESCRIPTOR, HEADING, DERIVED_LIST, 0)
ATTRIBUTE(AUTO_SUBMITTED, "auto-submitted", HEADING, 22,
          ber_type_enumerated, CODE, HEADING_EXTENSION, MEMBER, 2)
ATTRIBUTE(BODY_PART_SIGNATURES, "body-part-signatures", HEADING, 23,
          some_set, NONE, HEADING_EXTENSION, MEMBER, 3)
ATTRIBUTE(IPM_SECURITY_LABEL, "ipm-security-label", HEADING, 24,
          some_sequence, NONE, HEADING_EXTENSION, MEMBER, 4)
ATTRIBUTE(BODY_PART_SECURITY_LABEL, "body-part-security-label", HEADING, 25,
          ber_type_any, NONE, HEADING, DERIVED_LIST, 0)
ATTRIBUTE(BODY_PART_ENCRYPTION_TOKEN, "body-part-encryption-token", HEADING, 26,
          some_set, NONE, EXTENSION, MEMBER, 43)
ATTRIBUTE(AUTHORIZATION_TIME, "authorization-time", HEADING, 27,
          ipm_type_generalized_time, TIME, HEADING_EXTENSION, MEMBER, 5)
ATTRIBUTE(CIRCULATION_LIST_RECIPIENTS, "circulation-list-recipients", HEADING, 28,
          some_set, CIRCULATION, HEADING_EXTENSION, EACH, 6)
ATTRIBUTE(DISTRIBUTION_CODES, "distribution-codes", HEADING, 29,
          some_sequence, OCTETS, HEADING_EXTENSION, EACH, 7)
ATTRIBUTE(EXTENDED_SUBJECT, "extended-subject", HEADING, 30,
          ipm_type_extended_subject, TEXT, HEADING_EXTENSION, MEMBER, 8)
ATTRIBUTE(INFORMATION_CATEGORY, "information-category", HEADING, 31,
          some_sequence, OCTETS, HEADING_EXTENSION, EACH, 9)
ATTRIBUTE(MANUAL_HANDLING_INSTRUCTIONS, "manual-handling-instructions", HEADING, 32,
          ipm_type_extended_subject, WORD, HEADING_EXTENSION, EACH, 10)
ATTRIBUTE(ORIGINATORS_REFERENCE, "originators-reference", HEADING, 33,
          ipm_type_extended_subject, WORD, HEADING_EXTENSION, MEMBER, 11)
ATTRIBUTE(PRECEDENCE_POLICY_IDENTIFIER, "precedence-policy-identifier", HEADING, 34,
          ber_type_oid, OCTETS, HEADING_EXTENSION, MEMBER, 12)
ATTRIBUTE(FORWARDED_CONTENT_TOKEN, "forwarded-content-token", HEADING, 35,
          some_set, NONE, EXTENSION, MEMBER, 44)
ATTRIBUTE(PRECEDENCE, "precedence", HEADING, 37,
          ber_type_integer, CODE, HEADING, DERIVED, 0)

/* X.420: the body */
ATTRIBUTE(BODY, "body", BODY, 0,
          some_sequence, NONE, BODY, DERIVED, 0)
ATTRIBUTE(IA5_TEXT_BODY_PARTS, "ia5-text-body-parts", BODY, 1,
          some_sequence, NONE, BODY, PARTS, C(0))
ATTRIBUTE(G3_FACSIMILE_BODY_PARTS, "g3-facsimile-body-parts", BODY, 3,
          some_sequence, NONE, BODY, PARTS, C(3))
ATTRIBUTE(G4_CLASS1_BODY_PARTS, "g4-class1-body-parts", BODY, 4,
          some_sequence, NONE, BODY, PARTS, C(4))
ATTRIBUTE(TELETEX_BODY_PARTS, "teletex-body-parts", BODY, 5,
          some_sequence, NONE, BODY, PARTS, C(5))
ATTRIBUTE(VIDEOTEX_BODY_PARTS, "videotex-body-parts", BODY, 6,
          some_sequence, NONE, BODY, PARTS, C(6))
ATTRIBUTE(ENCRYPTED_BODY_PARTS, "encrypted-body-parts", BODY, 7,
          some_sequence, NONE, BODY, PARTS, C(8))
ATTRIBUTE(MIXED_MODE_BODY_PARTS, "mixed-mode-body-parts", BODY, 9,
          some_sequence, NONE, BODY, PARTS, C(11))
ATTRIBUTE(BILATERALLY_DEFINED_BODY_PARTS, "bilaterally-defined-body-parts", BODY, 10,
          ber_type_octet_string, NONE, BODY, PARTS, C(14))
ATTRIBUTE(NATIONALLY_DEFINED_BODY_PARTS, "nationally-defined-body-parts", BODY, 11,
          ber_type_any, NONE, BODY, FIRSTS, C(7))
ATTRIBUTE(EXTENDED_BODY_PART_TYPES, "extended-body-part-types", BODY, 12,
          ber_type_oid, OCTETS, OUTLINE, DERIVED_LIST, 0)
ATTRIBUTE(IA5_TEXT_PARAMETERS, "ia5-text-parameters", BODY, 13,
          ipm_type_ia5_parameters, NONE, BODY, FIRSTS, C(0))
ATTRIBUTE(G3_FACSIMILE_PARAMETERS, "g3-facsimile-parameters", BODY, 15,
          ipm_type_fax_parameters, NONE, BODY, FIRSTS, C(3))
ATTRIBUTE(TELETEX_PARAMETERS, "teletex-parameters", BODY, 16,
          some_set, NONE, BODY, FIRSTS, C(5))
ATTRIBUTE(VIDEOTEX_PARAMETERS, "videotex-parameters", BODY, 17,
          some_set, NONE, BODY, FIRSTS, C(6))
ATTRIBUTE(ENCRYPTED_PARAMETERS, "encrypted-parameters", BODY, 18,
          some_set, NONE, BODY, FIRSTS, C(8))
ATTRIBUTE(MESSAGE_PARAMETERS, "message-parameters", BODY, 19,
          ipm_type_message_parameters, NONE, BODY, FIRSTS, C(9))
ATTRIBUTE(IA5_TEXT_DATA, "ia5-text-data", BODY, 20,
          ber_type_ia5_string, NONE, BODY, SECONDS, C(0))
ATTRIBUTE(G3_FACSIMILE_DATA, "g3-facsimile-data", BODY, 22,
          some_sequence, NONE, BODY, SECONDS, C(3))
ATTRIBUTE(TELETEX_DATA, "teletex-data", BODY, 23,
          some_sequence, NONE, BODY, SECONDS, C(5))
ATTRIBUTE(VIDEOTEX_DATA, "videotex-data", BODY, 24,
          ber_type_any, NONE, BODY, SECONDS, C(6))
ATTRIBUTE(ENCRYPTED_DATA, "encrypted-data", BODY, 25,
          ber_type_bit_string, NONE, BODY, SECONDS, C(8))
ATTRIBUTE(MESSAGE_DATA, "message-data", BODY, 26,
          ipm_type_ipm, NONE, BODY, SECONDS, C(9))

/* X.420: notifications */
ATTRIBUTE(SUBJECT_IPM, "subject-ipm", NOTIFICATION, 0,
          ipm_type_identifier, IPM_IDENTIFIER, IPN, MEMBER, A(11))
ATTRIBUTE(IPN_ORIGINATOR, "ipn-originator", NOTIFICATION, 1,
          ipm_type_or_descriptor, DESCRIPTOR, IPN, MEMBER, C(1))
ATTRIBUTE(IPM_INTENDED_RECIPIENT, "ipm-intended-recipient", NOTIFICATION, 2,
          ipm_type_or_descriptor, DESCRIPTOR, IPN, MEMBER, C(2))
ATTRIBUTE(CONVERSION_EITS, "conversion-eits", NOTIFICATION, 3,
          ber_type_oid, OCTETS, IPN, DERIVED_LIST, 0)
ATTRIBUTE(NON_RECEIPT_REASON, "non-receipt-reason", NOTIFICATION, 4,
          ber_type_enumerated, CODE, NRN, MEMBER, C(0))
ATTRIBUTE(DISCARD_REASON, "discard-reason", NOTIFICATION, 5,
          ber_type_enumerated, CODE, NRN, MEMBER, C(1))
ATTRIBUTE(AUTO_FORWARD_COMMENT, "auto-forward-comment", NOTIFICATION, 6,
          ber_type_printable_string, TEXT, NRN, MEMBER, C(2))
ATTRIBUTE(RETURNED_IPM, "returned-ipm", NOTIFICATION, 7,
          ipm_type_ipm, NONE, BODY, DERIVED, 0)
ATTRIBUTE(RECEIPT_TIME, "receipt-time", NOTIFICATION, 8,
          ber_type_utctime, TIME, RN, MEMBER, C(0))
ATTRIBUTE(ACKNOWLEDGMENT_MODE, "acknowledgment-mode", NOTIFICATION, 9,
          ber_type_enumerated, CODE, RN, DERIVED, 0)
ATTRIBUTE(SUPPL_RECEIPT_INFO, "suppl-receipt-info", NOTIFICATION, 10,
          ber_type_printable_string, TEXT, RN, MEMBER, C(2))
ATTRIBUTE(NOTIFICATION_EXTENSIONS, "notification-extensions", NOTIFICATION, 11,
          ipm_type_extension, NONE, IPN, EACH, C(3))
ATTRIBUTE(NRN_EXTENSIONS, "nrn-extensions", NOTIFICATION, 12,
          ipm_type_extension, NONE, NRN, EACH, C(4))
ATTRIBUTE(RN_EXTENSIONS, "rn-extensions", NOTIFICATION, 13,
          ipm_type_extension, NONE, RN, EACH, C(3))
ATTRIBUTE(OTHER_NOTIFICATION_TYPE_FIELDS, "other-notification-type-fields", NOTIFICATION, 14,
          ipm_type_extension, NONE, IPN, DERIVED_LIST, 0)
