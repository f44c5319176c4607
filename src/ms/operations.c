/* SPDX-License-Identifier: Apache-2.0 */
/* The tables of P7's operations, errors and application context. */
#include "ms/operations.h"

#include "p3/p3.h"

const struct rose_operation ms_summarize = {"summarize", MS_SUMMARIZE, ROSE_BY_INITIATOR,
                                            &ms_type_summarize_argument,
                                            .result = &ms_type_summarize_result};
const struct rose_operation ms_list = {"list",
                                       MS_LIST,
                                       ROSE_BY_INITIATOR,
                                       &ms_type_list_argument,
                                       .result = &ms_type_list_result,
                                       .streams_result = true};
const struct rose_operation ms_fetch = {"fetch",
                                        MS_FETCH,
                                        ROSE_BY_INITIATOR,
                                        &ms_type_fetch_argument,
                                        .result = &ms_type_fetch_result,
                                        .streams_result = true};
const struct rose_operation ms_delete = {"delete", MS_DELETE, ROSE_BY_INITIATOR,
                                         &ms_type_delete_argument, .result = &ber_type_null};
const struct rose_operation ms_register = {"register-MS", MS_REGISTER, ROSE_BY_INITIATOR,
                                           &ms_type_register_argument, .result = &ber_type_null};
const struct rose_operation ms_alert = {"alert", MS_ALERT, ROSE_BY_RESPONDER,
                                        &ms_type_alert_argument, .result = &ber_type_null};

static const struct rose_operation *const operations[] = {
    &ms_summarize, &ms_list, &ms_fetch, &ms_delete, &ms_register, &ms_alert, NULL};

#define ERROR(name, code, parameter) (&(const struct rose_error){name, code, &(parameter)})
static const struct rose_error *const errors[] = {
    &p3_old_credentials_incorrectly_specified,
    &p3_new_credentials_unacceptable,
    ERROR("attribute-error", MS_ATTRIBUTE_ERROR, ms_type_attribute_error),
    ERROR("auto-action-request-error", MS_AUTO_ACTION_REQUEST_ERROR,
          ms_type_auto_action_request_error),
    ERROR("delete-error", MS_DELETE_ERROR, ms_type_delete_error),
    ERROR("fetch-restriction-error", MS_FETCH_RESTRICTION_ERROR, ms_type_fetch_restriction_error),
    ERROR("range-error", MS_RANGE_ERROR, ms_type_range_error),
    /* X.413 imports both X.411's error and a code of its own, so a peer may send either. */
    ERROR("security-error", MS_SECURITY_ERROR, ber_type_security_problem),
    &p3_security_error,
    ERROR("service-error", MS_SERVICE_ERROR, ms_type_service_error),
    ERROR("sequence-number-error", MS_SEQUENCE_NUMBER_ERROR, ms_type_sequence_number_error),
    ERROR("invalid-parameters-error", MS_INVALID_PARAMETERS_ERROR, ber_type_null),
    NULL,
};

/* 2.6.0.1.n and 2.6.0.2.n */
#define CONTEXT(n)                                                                                 \
    {                                                                                              \
        (const uint8_t[]){0x56, 0, 1, n}, 4                                                        \
    }
#define SYNTAX(n)                                                                                  \
    {                                                                                              \
        (const uint8_t[]){0x56, 0, 2, n}, 4                                                        \
    }

const struct rose_syntax ms_retrieval_syntax = {"mrse-88", SYNTAX(P3_SYNTAX_MRSE_88), operations,
                                                errors};

const struct rose_context ms_access = {
    .name = "ms-access-88",
    .oid = CONTEXT(P3_MS_ACCESS_88),
    .later_oid = CONTEXT(P3_MS_ACCESS_94),
    .bind_syntax = SYNTAX(P3_SYNTAX_MS_88),
    .later_bind_syntax = SYNTAX(P3_SYNTAX_MS_94),
    .bind_argument = &ms_type_bind_argument,
    .bind_result = &ms_type_bind_result,
    .bind_error = &ms_type_bind_error,
    .syntaxes = {&p3_msse, &ms_retrieval_syntax, &p3_mase},
};
