/* SPDX-License-Identifier: Apache-2.0 */
/* Tables of X.420's file transfer body part (IPMSFileTransferBodyPartType, ISO8571-FTAM). */
#include "ber/shorthand.h"
#include "ipm/types/table.h"

static SEQUENCE_OF(graphic_strings, "SEQUENCE OF GraphicString", T(graphic_string), 0, 0);
static SET_OF(any_set, "RelatedStoredFile", T(any), 0, 0);
static SET_OF(extensions, "ExtensionsField", &ipm_type_extension, 0, 0);

static const struct ber_field opaque_fields[] = {BER_END};
static BER_STRUCT_TYPE(opaque_sequence, "SEQUENCE", BER_SEQUENCE, BER_T_SEQUENCE, struct ipm_opaque,
                       opaque_fields);

/* ---- related files -------------------------------------------------------------------------- */

#define OF struct ipm_identifier
static SET(message_reference, "MessageReference",
           MEMBER("user", user, T(or_name), C(0), BER_OPTIONAL),
           MEMBER("user-relative-identifier", user_relative_identifier, T(printable_string), C(1),
                  BER_MANDATORY));
#undef OF

#define OF struct ipm_cross_reference
static SEQUENCE(cross_reference, "CrossReference",
                MEMBER("application-cross-reference", application, T(octet_string), C(0),
                       BER_MANDATORY),
                MEMBER("message-reference", message, &message_reference, C(1), BER_OPTIONAL),
                MEMBER("body-part-reference", body_part, T(integer), C(2), BER_OPTIONAL));
#undef OF

#define OF struct ipm_related_file
SEQUENCE(ipm_type_related_file, "SEQUENCE",
         MEMBER("cross-reference", cross_reference, &cross_reference, C(1), BER_MANDATORY),
         MEMBER("descriptive-relationship", descriptive_relationship, T(graphic_string), C(1),
                BER_MANDATORY));
#undef OF

/* ---- environment, contents type, compression ------------------------------------------------ */

#define OF struct ipm_graphic_strings
static CHOICE(general_identifier, "GeneralIdentifier",
              MEMBER("registered-identifier", registered, T(oid), C(0), BER_MANDATORY),
              MEMBER("descriptive-identifier", descriptive, &graphic_strings, C(1), BER_MANDATORY));
#undef OF

#define OF struct ipm_environment
static SEQUENCE(environment, "EnvironmentParameter",
                MEMBER("application-reference", application_reference, &general_identifier, C(0),
                       BER_OPTIONAL),
                MEMBER("machine", machine, &general_identifier, C(1), BER_OPTIONAL),
                MEMBER("operating-system", operating_system, T(oid), C(2), BER_OPTIONAL),
                MEMBER("user-visible-string", user_visible_string, &graphic_strings, C(3),
                       BER_OPTIONAL));
#undef OF

#define OF struct ipm_document_type
static SEQUENCE(document_type, "document-type", UNTAGGED("document-type-name", name, T(oid)),
                MEMBER("parameter", parameter, T(any), C(0), BER_OPTIONAL));
#undef OF

#define OF struct ipm_contents_type
static CHOICE(contents_type, "ContentsTypeParameter",
              MEMBER("document-type", document_type, &document_type, C(0), BER_MANDATORY),
              MEMBER("constraint-set-and-abstract-syntax", constraint_set, &opaque_sequence, C(1),
                     BER_MANDATORY));
#undef OF

#define OF struct ipm_compression
static SEQUENCE(compression, "CompressionParameter",
                MEMBER("compression-algorithm-id", algorithm, T(oid), C(0), BER_MANDATORY),
                MEMBER("compression-algorithm-param", parameter, T(any), C(1), BER_OPTIONAL));
#undef OF

/* ---- file attributes ------------------------------------------------------------------------ */

#define OF struct ipm_pathname
static CHOICE(pathname, "Pathname-Attribute",
              MEMBER("incomplete-pathname", names, &graphic_strings, C(0), BER_MANDATORY),
              MEMBER("complete-pathname", names, &graphic_strings, C(23), BER_MANDATORY),
              MEMBER("complete-pathname", names, &graphic_strings, BER_APPLICATION(23),
                     BER_MANDATORY));
#undef OF

BER_STRING_TYPE(ipm_type_generalized_time, "GeneralizedTime", BER_T_GENERALIZEDTIME, 0, 0);
#define OF struct ipm_file_time
static CHOICE(file_time, "Date-and-Time-Attribute",
              MEMBER("no-value-available", none, T(null), C(0), BER_MANDATORY),
              MEMBER("actual-values", time, &ipm_type_generalized_time, C(1), BER_MANDATORY));
#undef OF

#define OF struct ipm_file_size
static CHOICE(file_size, "Object-Size-Attribute",
              MEMBER("no-value-available", none, T(null), C(0), BER_MANDATORY),
              MEMBER("actual-values", octets, T(integer), C(1), BER_MANDATORY));
#undef OF

#define OF struct ipm_file_text
static CHOICE(file_text, "User-Identity-Attribute",
              MEMBER("no-value-available", none, T(null), C(0), BER_MANDATORY),
              UNTAGGED("actual-values", text, T(graphic_string)));
#undef OF

static const struct ber_name action_bits[] = {{0, "read"},
                                              {1, "insert"},
                                              {2, "replace"},
                                              {3, "extend"},
                                              {4, "erase"},
                                              {5, "read-attribute"},
                                              {6, "change-attribute"},
                                              {7, "delete-object"},
                                              {8, "traversal"},
                                              {9, "reverse-traversal"},
                                              {10, "random-order"},
                                              {11, "pass"},
                                              {12, "link"},
                                              {0, NULL}};
static BER_BITS_TYPE(permitted_actions, "Permitted-Actions-Attribute", BER_T_BIT_STRING, 0, 0,
                     action_bits);

#define OF struct ipm_file_attributes
static SEQUENCE(
    file_attributes, "FileAttributes",
    MEMBER("pathname", pathname, &pathname, BER_TAG_NONE, BER_OPTIONAL),
    MEMBER("permitted-actions", permitted_actions, &permitted_actions, C(1), BER_OPTIONAL),
    MEMBER("storage-account", storage_account, &file_text, C(3), BER_OPTIONAL),
    MEMBER("date-and-time-of-creation", creation, &file_time, C(4), BER_OPTIONAL),
    MEMBER("date-and-time-of-last-modification", last_modification, &file_time, C(5), BER_OPTIONAL),
    MEMBER("date-and-time-of-last-read-access", last_read_access, &file_time, C(6), BER_OPTIONAL),
    MEMBER("date-and-time-of-last-attribute-modification", last_attribute_modification, &file_time,
           C(7), BER_OPTIONAL),
    MEMBER("identity-of-creator", creator, &file_text, C(8), BER_OPTIONAL),
    MEMBER("identity-of-last-modifier", last_modifier, &file_text, C(9), BER_OPTIONAL),
    MEMBER("identity-of-last-reader", last_reader, &file_text, C(10), BER_OPTIONAL),
    MEMBER("identity-of-last-attribute-modifier", last_attribute_modifier, &file_text, C(11),
           BER_OPTIONAL),
    MEMBER("object-availability", object_availability, T(any), C(12), BER_OPTIONAL),
    MEMBER("object-size", object_size, &file_size, C(13), BER_OPTIONAL),
    MEMBER("future-object-size", future_object_size, &file_size, C(14), BER_OPTIONAL),
    MEMBER("access-control", access_control, T(any), C(15), BER_OPTIONAL),
    MEMBER("legal-qualifications", legal_qualifications, T(any), C(16), BER_OPTIONAL),
    MEMBER("private-use", private_use, T(any), C(17), BER_OPTIONAL),
    MEMBER("attribute-extensions", attribute_extensions, &opaque_sequence, C(22), BER_OPTIONAL));
#undef OF

/* ---- parameters and data -------------------------------------------------------------------- */

#define OF struct ipm_file_parameters
SEQUENCE(ipm_type_file_parameters, "FileTransferParameters",
         MEMBER("related-stored-file", related_stored_file, &any_set, C(0), BER_OPTIONAL),
         MEMBER("contents-type", contents_type, &contents_type, C(1), BER_OPTIONAL),
         MEMBER("environment", environment, &environment, C(2), BER_OPTIONAL),
         MEMBER("compression", compression, &compression, C(3), BER_OPTIONAL),
         MEMBER("file-attributes", file_attributes, &file_attributes, C(4), BER_OPTIONAL),
         MEMBER("extensions", extensions, &extensions, C(5), BER_OPTIONAL));
#undef OF

SEQUENCE_OF(ipm_type_file_data, "FileTransferData", T(external), 0, 0);
