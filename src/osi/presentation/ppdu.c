/* SPDX-License-Identifier: Apache-2.0 */
#include "osi/presentation/ppdu.h"

#include "ber/shorthand.h"

static const struct ber_name result_names[] = {
    {P_ACCEPTANCE, "acceptance"},
    {P_USER_REJECTION, "user-rejection"},
    {P_PROVIDER_REJECTION, "provider-rejection"},
    {0, NULL},
};

static const struct ber_name result_reason_names[] = {
    {P_REASON_NOT_SPECIFIED, "reason-not-specified"},
    {P_ABSTRACT_SYNTAX_NOT_SUPPORTED, "abstract-syntax-not-supported"},
    {P_TRANSFER_SYNTAXES_NOT_SUPPORTED, "proposed-transfer-syntaxes-not-supported"},
    {P_LOCAL_LIMIT_ON_DCS, "local-limit-on-DCS-exceeded"},
    {0, NULL},
};

static const struct ber_name provider_reason_names[] = {
    {P_REFUSED_NOT_SPECIFIED, "reason-not-specified"},
    {P_REFUSED_CONGESTION, "temporary-congestion"},
    {P_REFUSED_LOCAL_LIMIT, "local-limit-exceeded"},
    {P_REFUSED_ADDRESS_UNKNOWN, "called-presentation-address-unknown"},
    {P_REFUSED_VERSION, "protocol-version-not-supported"},
    {P_REFUSED_DEFAULT_CONTEXT, "default-context-not-supported"},
    {P_REFUSED_DATA_NOT_READABLE, "user-data-not-readable"},
    {P_REFUSED_NO_PSAP, "no-PSAP-available"},
    {0, NULL},
};

static const struct ber_name abort_reason_names[] = {
    {P_ABORT_NOT_SPECIFIED, "reason-not-specified"},
    {P_ABORT_UNRECOGNIZED_PPDU, "unrecognized-ppdu"},
    {P_ABORT_UNEXPECTED_PPDU, "unexpected-ppdu"},
    {P_ABORT_UNEXPECTED_SESSION_PRIMITIVE, "unexpected-session-service-primitive"},
    {P_ABORT_UNRECOGNIZED_PARAMETER, "unrecognized-ppdu-parameter"},
    {P_ABORT_UNEXPECTED_PARAMETER, "unexpected-ppdu-parameter"},
    {P_ABORT_INVALID_PARAMETER, "invalid-ppdu-parameter-value"},
    {0, NULL},
};

static const struct ber_name mode_names[] = {
    {0, "x410-1984-mode"},
    {1, "normal-mode"},
    {0, NULL},
};

static const struct ber_name event_names[] = {
    {0, "cp-PPDU"},
    {1, "cpa-PPDU"},
    {2, "cpr-PPDU"},
    {3, "aru-PPDU"},
    {4, "arp-PPDU"},
    {5, "ac-PPDU"},
    {6, "aca-PPDU"},
    {7, "td-PPDU"},
    {8, "ttd-PPDU"},
    {9, "te-PPDU"},
    {10, "tc-PPDU"},
    {11, "tcc-PPDU"},
    {12, "rs-PPDU"},
    {13, "rsa-PPDU"},
    {14, "s-release-indication"},
    {15, "s-release-confirm"},
    {16, "s-token-give-indication"},
    {17, "s-token-please-indication"},
    {18, "s-control-give-indication"},
    {19, "s-sync-minor-indication"},
    {20, "s-sync-minor-confirm"},
    {21, "s-sync-major-indication"},
    {22, "s-sync-major-confirm"},
    {23, "s-p-exception-report-indication"},
    {24, "s-u-exception-report-indication"},
    {25, "s-activity-start-indication"},
    {26, "s-activity-resume-indication"},
    {27, "s-activity-interrupt-indication"},
    {28, "s-activity-interrupt-confirm"},
    {29, "s-activity-discard-indication"},
    {30, "s-activity-discard-confirm"},
    {31, "s-activity-end-indication"},
    {32, "s-activity-end-confirm"},
    {0, NULL},
};

static const struct ber_name session_requirement_bits[] = {
    {0, "half-duplex"},         {1, "duplex"},
    {2, "expedited-data"},      {3, "minor-synchronize"},
    {4, "major-synchronize"},   {5, "resynchronize"},
    {6, "activity-management"}, {7, "negotiated-release"},
    {8, "capability-data"},     {9, "exceptions"},
    {10, "typed-data"},         {11, "symmetric-synchronize"},
    {12, "data-separation"},    {0, NULL},
};

static const struct ber_name requirement_bits[] = {
    {0, "context-management"},
    {1, "restoration"},
    {0, NULL},
};

static const struct ber_name version_bits[] = {{0, "version-1"}, {0, NULL}};

static const struct ber_type type_selector = {.name = "Presentation-selector",
                                              .kind = BER_OCTET_STRING,
                                              .tag = BER_T_OCTET_STRING,
                                              .size = sizeof(struct slice),
                                              .min = 1,
                                              .max = BER_MAX};
static INTEGER(type_context_number, "Presentation-context-identifier", 1, BER_MAX);
BER_NUMBER_TYPE(p_type_result, "Result", BER_INTEGER, BER_T_INTEGER, 0, 0, result_names);
static BER_NUMBER_TYPE(type_result_reason, "provider-reason", BER_INTEGER, BER_T_INTEGER, 0, 0,
                       result_reason_names);
static BER_NUMBER_TYPE(type_provider_reason, "Provider-reason", BER_INTEGER, BER_T_INTEGER, 0, 0,
                       provider_reason_names);
static BER_NUMBER_TYPE(type_abort_reason, "Abort-reason", BER_INTEGER, BER_T_INTEGER, 0, 0,
                       abort_reason_names);
static BER_NUMBER_TYPE(type_mode, "mode-value", BER_INTEGER, BER_T_INTEGER, 0, 0, mode_names);

static BER_NUMBER_TYPE(type_event, "Event-identifier", BER_INTEGER, BER_T_INTEGER, 0, 0,
                       event_names);
static BER_BITS_TYPE(type_version, "Protocol-version", BER_T_BIT_STRING, 0, 0, version_bits);
static BER_BITS_TYPE(type_requirements, "Presentation-requirements", BER_T_BIT_STRING, 0, 0,
                     requirement_bits);
static BER_BITS_TYPE(type_session_requirements, "User-session-requirements", BER_T_BIT_STRING, 0, 0,
                     session_requirement_bits);

static SEQUENCE_OF(type_transfer_syntaxes, "transfer-syntax-name-list", &ber_type_oid, 0, 0);

#define OF struct p_context_item
SEQUENCE(type_context_item, "Context-item",
         UNTAGGED("presentation-context-identifier", id, &type_context_number),
         UNTAGGED("abstract-syntax-name", abstract_syntax, &ber_type_oid),
         UNTAGGED("transfer-syntax-name-list", transfer_syntaxes, &type_transfer_syntaxes));
#undef OF

static SEQUENCE_OF(type_contexts, "Presentation-context-definition-list", &type_context_item, 0, 0);

#define OF struct p_result_item
SEQUENCE(type_result_item, "Result-item",
         MEMBER("result", result, &p_type_result, BER_CONTEXT(0), BER_MANDATORY),
         MEMBER("transfer-syntax-name", transfer_syntax, &ber_type_oid, BER_CONTEXT(1),
                BER_OPTIONAL),
         MEMBER("provider-reason", provider_reason, &type_result_reason, BER_CONTEXT(2),
                BER_OPTIONAL));
#undef OF

static SEQUENCE_OF(type_results, "Presentation-context-definition-result-list", &type_result_item,
                   0, 0);

#define OF struct p_context_id
SEQUENCE(type_context_id, "Context-identifier-item",
         UNTAGGED("presentation-context-identifier", id, &type_context_number),
         UNTAGGED("transfer-syntax-name", transfer_syntax, &ber_type_oid));
#undef OF

static SEQUENCE_OF(type_context_ids, "Presentation-context-identifier-list", &type_context_id, 0,
                   0);

#define OF struct p_values
CHOICE(type_values, "presentation-data-values",
       MEMBER("single-ASN1-type", single, &ber_type_any, BER_CONTEXT(0), BER_EXPLICIT),
       MEMBER("octet-aligned", octets, &ber_type_octet_string, BER_CONTEXT(1), BER_MANDATORY),
       MEMBER("arbitrary", arbitrary, &ber_type_bit_string, BER_CONTEXT(2), BER_MANDATORY));
#undef OF

#define OF struct p_pdv_list
SEQUENCE(type_pdv_list, "PDV-list",
         MEMBER("transfer-syntax-name", transfer_syntax, &ber_type_oid, BER_TAG_NONE, BER_OPTIONAL),
         UNTAGGED("presentation-context-identifier", context, &type_context_number),
         UNTAGGED("presentation-data-values", values, &type_values));
#undef OF

static SEQUENCE_OF(type_full, "Fully-encoded-data", &type_pdv_list, 1, BER_MAX);

#define OF struct p_user_data
CHOICE(p_type_user_data, "User-data",
       MEMBER("simply-encoded-data", simple, &ber_type_octet_string, BER_APPLICATION(0),
              BER_MANDATORY),
       MEMBER("fully-encoded-data", full, &type_full, BER_APPLICATION(1), BER_MANDATORY));
#undef OF

#define OF struct p_mode_selector
SET(type_mode_selector, "Mode-selector",
    MEMBER("mode-value", mode, &type_mode, BER_CONTEXT(0), BER_MANDATORY));
#undef OF

#define CONNECT_FIELD(nm, member, typ, tg, flg)                                                    \
    BER_FIELD(nm, struct p_connect_params, member, &(typ), tg, flg, 0)

#define OF struct p_connect_params
SEQUENCE(type_cp_normal, "normal-mode-parameters",
         CONNECT_FIELD("protocol-version", version, type_version, BER_CONTEXT(0), BER_DEFAULT),
         CONNECT_FIELD("calling-presentation-selector", calling_psel, type_selector, BER_CONTEXT(1),
                       BER_OPTIONAL),
         CONNECT_FIELD("called-presentation-selector", called_psel, type_selector, BER_CONTEXT(2),
                       BER_OPTIONAL),
         CONNECT_FIELD("presentation-context-definition-list", contexts, type_contexts,
                       BER_CONTEXT(4), BER_OPTIONAL),
         CONNECT_FIELD("presentation-requirements", requirements, type_requirements, BER_CONTEXT(8),
                       BER_OPTIONAL),
         CONNECT_FIELD("user-session-requirements", session_requirements, type_session_requirements,
                       BER_CONTEXT(9), BER_OPTIONAL),
         CONNECT_FIELD("user-data", user_data, p_type_user_data, BER_TAG_NONE, BER_OPTIONAL));
#undef OF

#define OF struct p_connect_ppdu
SET(p_type_cp, "CP-type",
    MEMBER("mode-selector", mode_selector, &type_mode_selector, BER_CONTEXT(0), BER_MANDATORY),
    MEMBER("normal-mode-parameters", normal, &type_cp_normal, BER_CONTEXT(2), BER_OPTIONAL));
#undef OF

#define OF struct p_connect_params
SEQUENCE(type_cpa_normal, "normal-mode-parameters",
         CONNECT_FIELD("protocol-version", version, type_version, BER_CONTEXT(0), BER_DEFAULT),
         CONNECT_FIELD("responding-presentation-selector", responding_psel, type_selector,
                       BER_CONTEXT(3), BER_OPTIONAL),
         CONNECT_FIELD("presentation-context-definition-result-list", results, type_results,
                       BER_CONTEXT(5), BER_OPTIONAL),
         CONNECT_FIELD("presentation-requirements", requirements, type_requirements, BER_CONTEXT(8),
                       BER_OPTIONAL),
         CONNECT_FIELD("user-session-requirements", session_requirements, type_session_requirements,
                       BER_CONTEXT(9), BER_OPTIONAL),
         CONNECT_FIELD("user-data", user_data, p_type_user_data, BER_TAG_NONE, BER_OPTIONAL));
#undef OF

#define OF struct p_connect_ppdu
SET(p_type_cpa, "CPA-PPDU",
    MEMBER("mode-selector", mode_selector, &type_mode_selector, BER_CONTEXT(0), BER_MANDATORY),
    MEMBER("normal-mode-parameters", normal, &type_cpa_normal, BER_CONTEXT(2), BER_OPTIONAL));
#undef OF

#define OF struct p_connect_params
SEQUENCE(p_type_cpr, "CPR-PPDU",
         CONNECT_FIELD("protocol-version", version, type_version, BER_CONTEXT(0), BER_DEFAULT),
         CONNECT_FIELD("responding-presentation-selector", responding_psel, type_selector,
                       BER_CONTEXT(3), BER_OPTIONAL),
         CONNECT_FIELD("presentation-context-definition-result-list", results, type_results,
                       BER_CONTEXT(5), BER_OPTIONAL),
         CONNECT_FIELD("default-context-result", default_context_result, p_type_result,
                       BER_CONTEXT(7), BER_OPTIONAL),
         CONNECT_FIELD("provider-reason", provider_reason, type_provider_reason, BER_CONTEXT(10),
                       BER_OPTIONAL),
         CONNECT_FIELD("user-data", user_data, p_type_user_data, BER_TAG_NONE, BER_OPTIONAL));
#undef OF

static const struct ber_field aru_fields[] = {
    BER_FIELD("presentation-context-identifier-list", struct p_aru, contexts, &type_context_ids,
              BER_CONTEXT(0), BER_OPTIONAL, 0),
    BER_FIELD("user-data", struct p_aru, user_data, &p_type_user_data, BER_TAG_NONE, BER_OPTIONAL,
              0),
    BER_END,
};
BER_STRUCT_TYPE(p_type_aru, "ARU-PPDU", BER_SEQUENCE, BER_CONTEXT(0), struct p_aru, aru_fields);

#define OF struct p_arp
SEQUENCE(p_type_arp, "ARP-PPDU",
         MEMBER("provider-reason", provider_reason, &type_abort_reason, BER_CONTEXT(0),
                BER_OPTIONAL),
         MEMBER("event-identifier", event, &type_event, BER_CONTEXT(1), BER_OPTIONAL));
#undef OF
