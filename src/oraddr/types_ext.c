/* SPDX-License-Identifier: Apache-2.0 */
/* The extension attributes (X.411, ExtensionAttributeTable). */
#include "ber/shorthand.h"
#include "oraddr/ext.h"

static BER_STRING_TYPE(common_name, "CommonName", BER_T_PRINTABLE, 1, 64);
static BER_STRING_TYPE(teletex_common_name, "TeletexCommonName", BER_T_TELETEX, 1, 64);
static BER_STRING_TYPE(teletex_organization_name, "TeletexOrganizationName", BER_T_TELETEX, 1, 64);
static BER_STRING_TYPE(teletex_surname, "surname", BER_T_TELETEX, 1, 40);
static BER_STRING_TYPE(teletex_given_name, "given-name", BER_T_TELETEX, 1, 16);
static BER_STRING_TYPE(teletex_initials, "initials", BER_T_TELETEX, 1, 5);
static BER_STRING_TYPE(teletex_generation_qualifier, "generation-qualifier", BER_T_TELETEX, 1, 3);
static BER_STRING_TYPE(teletex_unit_name, "TeletexOrganizationalUnitName", BER_T_TELETEX, 1, 32);
static BER_STRING_TYPE(teletex_dda_type, "type", BER_T_TELETEX, 1, 8);
static BER_STRING_TYPE(teletex_dda_value, "value", BER_T_TELETEX, 1, 128);
static BER_STRING_TYPE(pds_name, "PDSName", BER_T_PRINTABLE, 1, 16);
static BER_STRING_TYPE(pds_printable, "printable-string", BER_T_PRINTABLE, 1, 30);
static BER_STRING_TYPE(pds_teletex, "teletex-string", BER_T_TELETEX, 1, 30);
static BER_STRING_TYPE(unformatted_teletex, "teletex-string", BER_T_TELETEX, 1, 180);
static BER_STRING_TYPE(e163_4_number, "number", BER_T_NUMERIC, 1, 15);
static BER_STRING_TYPE(e163_4_sub_address, "sub-address", BER_T_NUMERIC, 1, 40);

/* ---- teletex twins --------------------------------------------------------------------------- */

#define PN(nm, member, typ, tg)                                                                    \
    BER_FIELD(nm, struct or_personal_name, member, &(typ), BER_CONTEXT(tg), BER_OPTIONAL, 0)
#define OF struct or_personal_name
static SET(teletex_personal_name, "TeletexPersonalName", PN("surname", surname, teletex_surname, 0),
           PN("given-name", given_name, teletex_given_name, 1),
           PN("initials", initials, teletex_initials, 2),
           PN("generation-qualifier", generation_qualifier, teletex_generation_qualifier, 3));
#undef OF

static SEQUENCE_OF(teletex_unit_names, "TeletexOrganizationalUnitNames", &teletex_unit_name, 1, 4);

#define OF struct or_dda
static SEQUENCE(teletex_dda, "TeletexDomainDefinedAttribute",
                UNTAGGED("type", type, &teletex_dda_type),
                UNTAGGED("value", value, &teletex_dda_value));
#undef OF

static SEQUENCE_OF(teletex_ddas, "TeletexDomainDefinedAttributes", &teletex_dda, 1, 4);

/* ---- universal twins ------------------------------------------------------------------------- */

BER_EITHER_TYPE(or_type_language_code, "PrintableString", BER_T_PRINTABLE, 2, 5);

OR_UNIVERSAL_TYPE(static, universal_common_name, "UniversalCommonName", 64);
OR_UNIVERSAL_TYPE(static, universal_organization_name, "UniversalOrganizationName", 64);
OR_UNIVERSAL_TYPE(static, universal_surname, "UniversalOrBMPString", 64);
OR_UNIVERSAL_TYPE(static, universal_given_name, "UniversalOrBMPString", 40);
OR_UNIVERSAL_TYPE(static, universal_initials, "UniversalOrBMPString", 16);
OR_UNIVERSAL_TYPE(static, universal_generation_qualifier, "UniversalOrBMPString", 16);
OR_UNIVERSAL_TYPE(static, universal_unit_name, "UniversalOrganizationalUnitName", 32);
OR_UNIVERSAL_TYPE(static, universal_dda_type, "UniversalOrBMPString", 8);
OR_UNIVERSAL_TYPE(static, universal_dda_value, "UniversalOrBMPString", 128);
OR_UNIVERSAL_TYPE(static, universal_pds_parameter, "UniversalPDSParameter", 30);
OR_UNIVERSAL_TYPE(static, universal_unformatted, "UniversalUnformattedPostalAddress", 180);

#define UPN(nm, member, tg)                                                                        \
    BER_FIELD(nm, struct or_universal_personal_name, member, &universal_##member, BER_CONTEXT(tg), \
              BER_OPTIONAL, 0)
#define OF struct or_universal_personal_name
static SET(universal_personal_name, "UniversalPersonalName", UPN("surname", surname, 0),
           UPN("given-name", given_name, 1), UPN("initials", initials, 2),
           UPN("generation-qualifier", generation_qualifier, 3));
#undef OF

static SEQUENCE_OF(universal_unit_names, "UniversalOrganizationalUnitNames", &universal_unit_name,
                   1, 4);

#define OF struct or_universal_dda
static SEQUENCE(universal_dda, "UniversalDomainDefinedAttribute",
                UNTAGGED("type", type, &universal_dda_type),
                UNTAGGED("value", value, &universal_dda_value));
#undef OF

static SEQUENCE_OF(universal_ddas, "UniversalDomainDefinedAttributes", &universal_dda, 1, 4);

/* ---- postal and network addresses ------------------------------------------------------------ */

#define OF struct or_pds_parameter
static SET(pds_parameter, "PDSParameter",
           MEMBER("printable-string", printable, &pds_printable, BER_TAG_NONE, BER_OPTIONAL),
           MEMBER("teletex-string", teletex, &pds_teletex, BER_TAG_NONE, BER_OPTIONAL));
#undef OF

static SEQUENCE_OF(printable_address, "printable-address", &pds_printable, 1, 6);
#define OF struct or_unformatted_postal_address
static SET(unformatted, "UnformattedPostalAddress",
           MEMBER("printable-address", printable, &printable_address, BER_TAG_NONE, BER_OPTIONAL),
           MEMBER("teletex-string", teletex, &unformatted_teletex, BER_TAG_NONE, BER_OPTIONAL));
#undef OF

#define OF struct or_e163_4_address
static SEQUENCE(e163_4_address, "e163-4-address",
                MEMBER("number", number, &e163_4_number, BER_CONTEXT(0), BER_MANDATORY),
                MEMBER("sub-address", sub_address, &e163_4_sub_address, BER_CONTEXT(1),
                       BER_OPTIONAL));
#undef OF

static SET_OF(n_addresses, "nAddresses", &ber_type_octet_string, 0, 0);
#define PA(nm, member, typ, tg, flg)                                                               \
    BER_FIELD(nm, struct or_presentation_address, member, &(typ), BER_CONTEXT(tg),                 \
              (flg) | BER_EXPLICIT, 0)
#define OF struct or_presentation_address
static SEQUENCE(presentation_address, "PresentationAddress",
                PA("pSelector", p_selector, ber_type_octet_string, 0, BER_OPTIONAL),
                PA("sSelector", s_selector, ber_type_octet_string, 1, BER_OPTIONAL),
                PA("tSelector", t_selector, ber_type_octet_string, 2, BER_OPTIONAL),
                PA("nAddresses", n_addresses, n_addresses, 3, BER_MANDATORY));
#undef OF

#define OF struct or_extended_network_address
static CHOICE(extended_network_address, "ExtendedNetworkAddress",
              UNTAGGED("e163-4-address", e163_4, &e163_4_address),
              MEMBER("psap-address", psap, &presentation_address, BER_CONTEXT(0), BER_MANDATORY));
#undef OF

static const struct ber_name terminal_type_names[] = {
    {3, "telex"},    {4, "teletex"}, {5, "g3-facsimile"}, {6, "g4-facsimile"}, {7, "ia5-terminal"},
    {8, "videotex"}, {0, NULL}};
static BER_NUMBER_TYPE(terminal_type, "TerminalType", BER_INTEGER, BER_T_INTEGER, 0, 256,
                       terminal_type_names);

/* ---- the table ------------------------------------------------------------------------------- */

static const struct ber_type *const extension_types[] = {
    [OR_EXT_COMMON_NAME] = &common_name,
    [OR_EXT_TELETEX_COMMON_NAME] = &teletex_common_name,
    [OR_EXT_TELETEX_ORGANIZATION_NAME] = &teletex_organization_name,
    [OR_EXT_TELETEX_PERSONAL_NAME] = &teletex_personal_name,
    [OR_EXT_TELETEX_ORGANIZATIONAL_UNIT_NAMES] = &teletex_unit_names,
    [OR_EXT_TELETEX_DOMAIN_DEFINED_ATTRIBUTES] = &teletex_ddas,
    [OR_EXT_PDS_NAME] = &pds_name,
    [OR_EXT_PHYSICAL_DELIVERY_COUNTRY_NAME] = &or_type_physical_delivery_country_name,
    [OR_EXT_POSTAL_CODE] = &or_type_postal_code,
    [OR_EXT_PDS_PARAMETER_FIRST] = &pds_parameter,
    [11] = &pds_parameter,
    [12] = &pds_parameter,
    [13] = &pds_parameter,
    [14] = &pds_parameter,
    [15] = &pds_parameter,
    [OR_EXT_UNFORMATTED_POSTAL_ADDRESS] = &unformatted,
    [17] = &pds_parameter,
    [18] = &pds_parameter,
    [19] = &pds_parameter,
    [20] = &pds_parameter,
    [OR_EXT_PDS_PARAMETER_LAST] = &pds_parameter,
    [OR_EXT_EXTENDED_NETWORK_ADDRESS] = &extended_network_address,
    [OR_EXT_TERMINAL_TYPE] = &terminal_type,
    [OR_EXT_UNIVERSAL_COMMON_NAME] = &universal_common_name,
    [OR_EXT_UNIVERSAL_ORGANIZATION_NAME] = &universal_organization_name,
    [OR_EXT_UNIVERSAL_PERSONAL_NAME] = &universal_personal_name,
    [OR_EXT_UNIVERSAL_ORGANIZATIONAL_UNIT_NAMES] = &universal_unit_names,
    [OR_EXT_UNIVERSAL_DOMAIN_DEFINED_ATTRIBUTES] = &universal_ddas,
    [OR_EXT_UNIVERSAL_PDS_PARAMETER_FIRST] = &universal_pds_parameter,
    [30] = &universal_pds_parameter,
    [31] = &universal_pds_parameter,
    [32] = &universal_pds_parameter,
    [33] = &universal_pds_parameter,
    [34] = &universal_pds_parameter,
    [OR_EXT_UNIVERSAL_UNFORMATTED_POSTAL_ADDRESS] = &universal_unformatted,
    [36] = &universal_pds_parameter,
    [37] = &universal_pds_parameter,
    [38] = &universal_pds_parameter,
    [39] = &universal_pds_parameter,
    [OR_EXT_UNIVERSAL_PDS_PARAMETER_LAST] = &universal_pds_parameter,
};

const struct ber_type *or_extension_ber_type(int64_t type)
{
    if (type < 0 || (uint64_t)type >= sizeof(extension_types) / sizeof(extension_types[0]))
        return NULL;
    return extension_types[type];
}
