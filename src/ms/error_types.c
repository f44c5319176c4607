/* SPDX-License-Identifier: Apache-2.0 */
/* The tables of the parameters of X.413's errors. */
#include "ms/table.h"

static NAMED_INTEGER(attribute_problem, "AttributeProblem", {0, "invalid-attribute-value"},
                     {1, "unavailable-attribute-type"}, {2, "inappropriate-matching"},
                     {3, "attribute-type-not-subscribed"}, {4, "inappropriate-for-operation"},
                     {5, "inappropriate-modification"}, {6, "single-valued-attribute"});
static NAMED_INTEGER(action_problem, "AutoActionRequestProblem",
                     {0, "unavailable-auto-action-type"}, {1, "auto-action-type-not-subscribed"},
                     {2, "not-willing-to-perform"});
static NAMED_INTEGER(delete_problem, "DeleteProblem", {0, "child-entry-specified"},
                     {1, "delete-restriction-problem"}, {2, "new-entry-specified"},
                     {3, "entry-class-restriction"}, {4, "stored-message-exists"});
static NAMED_INTEGER(restriction_problem, "FetchRestrictionProblem", {1, "content-type-problem"},
                     {2, "eit-problem"}, {3, "maximum-length-problem"});
static NAMED_INTEGER(number_problem, "SequenceNumberProblem", {0, "no-such-entry"});
static NAMED_INTEGER(range_problem, "RangeProblem", {0, "reversed"});
static NAMED_INTEGER(service_problem, "ServiceProblem", {0, "busy"}, {1, "unavailable"},
                     {2, "unwilling-to-perform"});

#define OF struct ms_problem
static SET(attribute_item, "SET", TAGGED("problem", 0, problem, &attribute_problem),
           TAGGED("type", 1, type, &ber_type_oid), OPTIONAL("value", 2, value, &ber_type_any));
static SET(action_item, "SET", TAGGED("problem", 0, problem, &action_problem),
           TAGGED("type", 1, type, &ber_type_oid));
static SET(delete_item, "SET", TAGGED("problem", 0, problem, &delete_problem),
           TAGGED("sequence-number", 1, number, &ms_type_sequence_number));
static SET(number_item, "SET", TAGGED("problem", 0, problem, &number_problem),
           TAGGED("sequence-number", 1, number, &ms_type_sequence_number));
/* The optional members are the alternatives of the CHOICE "restriction". */
static SET(restriction_item, "SET", TAGGED("problem", 3, problem, &restriction_problem),
           OPTIONAL("content-type", 0, type, &ber_type_oid),
           OPTIONAL("eit", 1, eits, &ms_type_oids),
           OPTIONAL("attribute-length", 2, length, &ber_type_integer));
#undef OF

static SET_OF(attribute_items, "SET OF SET", &attribute_item, 1, MS_UB_PER_ENTRY);
static SET_OF(action_items, "SET OF SET", &action_item, 1, MS_UB_PER_ENTRY);
static SET_OF(delete_items, "SET OF SET", &delete_item, 1, MS_UB_MESSAGES);
static SET_OF(number_items, "SET OF SET", &number_item, 1, MS_UB_MESSAGES);
static SET_OF(restriction_items, "SET OF SET", &restriction_item, 1, MS_UB_PER_ENTRY);

#define OF struct ms_problems
SET(ms_type_attribute_error, "AttributeError", TAGGED("problems", 0, problems, &attribute_items));
SET(ms_type_auto_action_request_error, "AutoActionRequestError",
    TAGGED("problems", 0, problems, &action_items));
SET(ms_type_delete_error, "DeleteError", TAGGED("problems", 0, problems, &delete_items));
SET(ms_type_sequence_number_error, "SequenceNumberError",
    TAGGED("problems", 1, problems, &number_items));
SET(ms_type_fetch_restriction_error, "FetchRestrictionError",
    TAGGED("problems", 0, problems, &restriction_items));
#undef OF

#define OF struct ms_plain_problem
SET(ms_type_range_error, "RangeError", TAGGED("problem", 0, problem, &range_problem));
SET(ms_type_service_error, "ServiceErrorParameter", TAGGED("problem", 0, problem, &service_problem),
    OPTIONAL("supplementary-information", 1, text, &ber_type_general_string));
#undef OF
