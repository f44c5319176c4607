/* SPDX-License-Identifier: Apache-2.0 */
#include "ipm/types/names.h"

#include "ber/shorthand.h"
#include "ipm/types/military.h"
#include "ipm/types/table.h"

/* 2.6.1: joint-iso-itu-t mhs(6) ipms(1), in contents octets */
enum {
    OID_2_6 = 0x56,
    IPMS = 1,
    ID_ET = 4,
    ID_HEX = 5,
    ID_EP = 11,
    ID_SEC = 18,
    ID_ON = 19,
    ID_REX = 20
};

/* IPMSUpperBounds */
enum {
    UB_ALPHA_CODE = 16,
    UB_CIRCULATION_LIST_MEMBERS = 256,
    UB_DISTRIBUTION_CODES = 16,
    UB_EXTENDED_SUBJECT = 256,
    UB_INFORMATION_CATEGORIES = 16,
    UB_INFORMATION_CATEGORY = 64,
    UB_MANUAL_HANDLING_INSTRUCTION = 128,
    UB_MANUAL_HANDLING_INSTRUCTIONS = 16,
    UB_ORIGINATORS_REFERENCE = 64,
    UB_PRECEDENCE = 127
};

/* ---- types of extension values -------------------------------------------------------------- */

static BER_EITHER_TYPE(language, "Language", BER_T_PRINTABLE, 2, 5);
SET_OF(ipm_type_languages, "SET OF Language", &language, 0, 0);

static ENUMERATED(auto_submitted, "AutoSubmitted", {0, "not-auto-submitted"}, {1, "auto-generated"},
                  {2, "auto-replied"});

OR_UNIVERSAL_TYPE(, ipm_type_extended_subject, "ExtendedSubject", UB_EXTENDED_SUBJECT);
OR_UNIVERSAL_TYPE(static, alpha_code, "AlphaCode", UB_ALPHA_CODE);
OR_UNIVERSAL_TYPE(static, description, "DescriptionString", UB_INFORMATION_CATEGORY);
OR_UNIVERSAL_TYPE(static, instruction, "ManualHandlingInstruction", UB_MANUAL_HANDLING_INSTRUCTION);
OR_UNIVERSAL_TYPE(static, originators_reference, "OriginatorsReference", UB_ORIGINATORS_REFERENCE);

static SEQUENCE_OF(instructions, "ManualHandlingInstructions", &instruction, 1,
                   UB_MANUAL_HANDLING_INSTRUCTIONS);

/* The rest are only printed, so their structs need no name outside. */
struct distribution_code {
    struct slice raw;
    struct slice oid;
    struct or_universal_string *alphanumeric;
    struct ipm_or_descriptor *descriptor;
};
#define OF struct distribution_code
static SEQUENCE(distribution_code, "DistributionCode",
                MEMBER("oid-code", oid, T(oid), BER_TAG_NONE, BER_OPTIONAL),
                MEMBER("alphanumeric-code", alphanumeric, &alpha_code, BER_TAG_NONE, BER_OPTIONAL),
                MEMBER("or-descriptor", descriptor, &ipm_type_or_descriptor, BER_CONTEXT(0),
                       BER_OPTIONAL));
#undef OF

static SEQUENCE_OF(distribution_codes, "DistributionCodes", &distribution_code, 1,
                   UB_DISTRIBUTION_CODES);

struct information_category {
    struct slice raw;
    struct slice reference;
    struct or_universal_string *description;
};
#define OF struct information_category
static SEQUENCE(information_category, "InformationCategory",
                MEMBER("reference", reference, T(oid), BER_CONTEXT(0), BER_OPTIONAL),
                MEMBER("description", description, &description, BER_CONTEXT(1), BER_OPTIONAL));
#undef OF

static SEQUENCE_OF(information_categories, "InformationCategories", &information_category, 1,
                   UB_INFORMATION_CATEGORIES);

struct circulation_member {
    struct slice raw;
    struct ipm_recipient_specifier recipient;
    struct slice checked; /* NULL, GeneralizedTime or SIGNED */
};
#define OF struct circulation_member
static SET(circulation_member, "CirculationMember",
           UNTAGGED("circulation-recipient", recipient, &ipm_type_recipient_specifier),
           MEMBER("checked", checked, T(any), BER_TAG_NONE, BER_OPTIONAL));
#undef OF

static SEQUENCE_OF(circulation_list, "CirculationList", &circulation_member, 2,
                   UB_CIRCULATION_LIST_MEMBERS);

struct change_of_address {
    struct slice raw;
    struct ipm_or_descriptor new_address;
    struct slice effective_from;
};
#define OF struct change_of_address
static SEQUENCE(change_of_address, "ChangeOfAddressAdvice",
                MEMBER("new-address", new_address, &ipm_type_or_descriptor, BER_CONTEXT(0),
                       BER_MANDATORY),
                MEMBER("effective-from", effective_from, T(utctime), BER_CONTEXT(1), BER_OPTIONAL));
#undef OF

static INTEGER(precedence, "Precedence", 0, UB_PRECEDENCE);

/* ---- extensions ----------------------------------------------------------------------------- */

static const struct ipm_extension_info extensions[] = {
    {{OID_2_6, IPMS, ID_HEX, 0}, "incomplete-copy", T(null)},
    {{OID_2_6, IPMS, ID_HEX, 1}, "languages", &ipm_type_languages},
    {{OID_2_6, IPMS, ID_HEX, 2}, "auto-submitted", &auto_submitted},
    {{OID_2_6, IPMS, ID_HEX, 3}, "body-part-signatures", NULL},
    {{OID_2_6, IPMS, ID_HEX, 4}, "ipm-security-label", NULL},
    {{OID_2_6, IPMS, ID_HEX, 5}, "authorization-time", &ipm_type_generalized_time},
    {{OID_2_6, IPMS, ID_HEX, 6}, "circulation-list-recipients", &circulation_list},
    {{OID_2_6, IPMS, ID_HEX, 7}, "distribution-codes", &distribution_codes},
    {{OID_2_6, IPMS, ID_HEX, 8}, "extended-subject", &ipm_type_extended_subject},
    {{OID_2_6, IPMS, ID_HEX, 9}, "information-category", &information_categories},
    {{OID_2_6, IPMS, ID_HEX, 10}, "manual-handling-instructions", &instructions},
    {{OID_2_6, IPMS, ID_HEX, 11}, "originators-reference", &originators_reference},
    {{OID_2_6, IPMS, ID_HEX, 12}, "precedence-policy-identifier", T(oid)},
    {{OID_2_6, IPMS, ID_SEC, 0}, "recipient-security-request", NULL},
    {{OID_2_6, IPMS, ID_SEC, 1}, "ipn-security-response", NULL},
    {{OID_2_6, IPMS, ID_ON, 0}, "absence-advice", NULL},
    {{OID_2_6, IPMS, ID_ON, 1}, "change-of-address-advice", &change_of_address},
    {{OID_2_6, IPMS, ID_REX, 0}, "circulation-list-indicator", T(null)},
    {{OID_2_6, IPMS, ID_REX, 1}, "precedence", &precedence},
};

const struct ipm_extension_info *ipm_extension_find(struct slice oid)
{
    static const struct ipm_extension_info field_list = {.name = "rfc-822-field-list",
                                                         .type = &ipm_type_field_list};
    const struct military_field *military = military_field_find(oid);

    if (military)
        return &military->info;
    for (size_t i = 0; i < sizeof(extensions) / sizeof(extensions[0]); i++)
        if (slice_eq(oid, slice_make(extensions[i].oid, sizeof(extensions[i].oid))))
            return &extensions[i];
    return slice_eq(oid, ipm_oid_field_list) ? &field_list : NULL;
}

/* 1.3.6.1.7.1.3.2 (RFC 2156 appendix D) */
const struct slice ipm_oid_field_list = {(const uint8_t *)"\x2b\x06\x01\x07\x01\x03\x02", 7};
const struct slice ipm_oid_incomplete_copy = {extensions[0].oid, sizeof(extensions[0].oid)};
const struct slice ipm_oid_languages = {extensions[1].oid, sizeof(extensions[1].oid)};
const struct slice ipm_oid_auto_submitted = {extensions[2].oid, sizeof(extensions[2].oid)};
const struct slice ipm_oid_extended_subject = {extensions[8].oid, sizeof(extensions[8].oid)};
const struct slice ipm_oid_authorization_time = {extensions[5].oid, sizeof(extensions[5].oid)};
const struct slice ipm_oid_originators_reference = {extensions[11].oid, sizeof(extensions[11].oid)};
const struct slice ipm_oid_precedence_policy = {extensions[12].oid, sizeof(extensions[12].oid)};
const struct slice ipm_oid_precedence = {extensions[18].oid, sizeof(extensions[18].oid)};
const struct slice ipm_oid_security_label = {extensions[4].oid, sizeof(extensions[4].oid)};
/* 1.3.26.0.4406.0.2.17, of STANAG 4406 */
static const uint8_t military_labels[] = {MILITARY_OID, 2, 17};
const struct slice ipm_oid_military_labels = {military_labels, sizeof(military_labels)};

/* 1.0.8571.5.3, 1.0.8571.5.1, 1.0.8571.2.4 (ISO 8571-2) and 2.1.1 */
const struct slice ipm_oid_unstructured_binary = {(const uint8_t *)"\x28\xc2\x7b\x05\x03", 5};
const struct slice ipm_oid_unstructured_text = {(const uint8_t *)"\x28\xc2\x7b\x05\x01", 5};
const struct slice ipm_oid_binary_syntax = {(const uint8_t *)"\x28\xc2\x7b\x02\x04", 5};

/* ---- extended body part types --------------------------------------------------------------- */

static const struct extended_info {
    enum ipm_extended type;
    uint8_t oid_len, et[8], ep[8];
    const char *name;
    const struct ber_type *parameters, *data;
} extended[] = {
#define ROW(n, nm, par, dat)                                                                       \
    {                                                                                              \
        n, 4, {OID_2_6, IPMS, ID_ET, n}, {OID_2_6, IPMS, ID_EP, n}, nm, par, dat                   \
    }
    ROW(IPM_EXT_IA5_TEXT, "ia5-text", &ipm_type_ia5_parameters, T(ia5_string)),
    ROW(IPM_EXT_G3_FACSIMILE, "g3-facsimile", NULL, NULL),
    ROW(IPM_EXT_G4_CLASS1, "g4-class1", NULL, NULL),
    ROW(IPM_EXT_TELETEX, "teletex", NULL, NULL),
    ROW(IPM_EXT_VIDEOTEX, "videotex", NULL, NULL),
    ROW(IPM_EXT_ENCRYPTED, "encrypted", NULL, T(bit_string)),
    ROW(IPM_EXT_MESSAGE, "message", &ipm_type_message_parameters, NULL),
    ROW(IPM_EXT_MIXED_MODE, "mixed-mode", NULL, NULL),
    ROW(IPM_EXT_BILATERALLY_DEFINED, "bilaterally-defined", NULL, T(octet_string)),
    ROW(IPM_EXT_NATIONALLY_DEFINED, "nationally-defined", NULL, NULL),
    ROW(IPM_EXT_GENERAL_TEXT, "general-text", &ipm_type_general_text_parameters, T(general_string)),
    ROW(IPM_EXT_FILE_TRANSFER, "file-transfer", &ipm_type_file_parameters, &ipm_type_file_data),
    ROW(IPM_EXT_REPORT, "report", NULL, NULL),
    ROW(IPM_EXT_NOTIFICATION, "notification", &ipm_type_message_parameters, NULL),
    ROW(IPM_EXT_VOICE, "voice", &ipm_type_voice_parameters, T(octet_string)),
    ROW(IPM_EXT_CONTENT, "content", &ipm_type_content_parameters, T(octet_string)),
    ROW(IPM_EXT_PKCS7, "pkcs7", NULL, NULL),
#undef ROW
    {IPM_EXT_ADATP3,
     8,
     {MILITARY_OID, 7, 0},
     {MILITARY_OID, 7, 2},
     "adatp3",
     T(integer),
     &military_type_adatp3},
    {IPM_EXT_MILITARY_MESSAGE,
     8,
     {MILITARY_OID, 7, 9},
     {MILITARY_OID, 7, 10},
     "mm-message",
     &ipm_type_message_parameters,
     NULL},
};

static const struct extended_info *extended_info(enum ipm_extended type)
{
    for (size_t i = 0; i < sizeof(extended) / sizeof(extended[0]); i++)
        if (extended[i].type == type)
            return &extended[i];
    return NULL;
}

enum ipm_extended ipm_extended_find(struct slice oid, bool ep, struct slice *rest)
{
    for (size_t i = 0; i < sizeof(extended) / sizeof(extended[0]); i++) {
        const struct extended_info *e = &extended[i];
        struct slice own = slice_make(ep ? e->ep : e->et, e->oid_len);
        struct slice after = slice_from(oid, own.len);

        if (!slice_starts_with(oid, own))
            continue;
        if (after.len > 0 && e->type != IPM_EXT_CONTENT)
            continue;
        if (rest)
            *rest = after;
        return e->type;
    }
    return IPM_EXT_UNKNOWN;
}

const char *ipm_extended_name(enum ipm_extended type)
{
    const struct extended_info *e = extended_info(type);

    return e ? e->name : "unknown";
}

const struct ber_type *ipm_extended_parameters_type(enum ipm_extended type)
{
    const struct extended_info *e = extended_info(type);

    return e ? e->parameters : NULL;
}

const struct ber_type *ipm_extended_data_type(enum ipm_extended type)
{
    const struct extended_info *e = extended_info(type);

    return e ? e->data : NULL;
}

struct slice ipm_extended_oid(enum ipm_extended type, bool ep)
{
    const struct extended_info *e = extended_info(type);

    return e ? slice_make(ep ? e->ep : e->et, e->oid_len) : SLICE_NONE;
}
