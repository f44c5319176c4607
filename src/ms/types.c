/* SPDX-License-Identifier: Apache-2.0 */
/* The tables of X.413's bind, and of the arguments and results of its operations. */
#include "ms/attribute.h"
#include "ms/table.h"
#include "mts/extension.h"

enum { UB_AUTO_REGISTRATIONS = 1024, UB_LABELS = 256, UB_RESTRICTIONS = 16 };

INTEGER(ms_type_sequence_number, "SequenceNumber", 0, MS_UB_MESSAGES);
NAMED_INTEGER(ms_type_entry_class, "EntryClass", {0, "delivery"}, {1, "submission"}, {2, "draft"},
              {3, "stored-message"}, {4, "delivery-log"}, {5, "submission-log"}, {6, "message-log"},
              {7, "auto-action-log"});
NAMED_INTEGER(ms_type_entry_type, "EntryType", {0, "delivered-message"}, {1, "delivered-report"},
              {2, "returned-content"}, {3, "submitted-message"}, {4, "submitted-probe"},
              {5, "draft-message"}, {6, "auto-action-event"});
NAMED_INTEGER(ms_type_retrieval_status, "RetrievalStatus", {0, "new"}, {1, "listed"},
              {2, "processed"});
SET_OF(ms_type_oids, "SET OF OBJECT IDENTIFIER", &ber_type_oid, 0, MS_UB_PER_ENTRY);
static SET_OF(labels, "SET OF SecurityLabel", &ber_type_security_label, 1, UB_LABELS);
static INTEGER(some_entries, "INTEGER", 1, MS_UB_MESSAGES);

/* ---- MS-bind --------------------------------------------------------------------------------- */

#define OF struct ms_restrictions
SET(ms_type_restrictions, "Restrictions",
    OPTIONAL("allowed-content-types", 0, content_types, &ms_type_oids),
    OPTIONAL("allowed-EITs", 1, eits, &ms_type_oids),
    OPTIONAL("maximum-attribute-length", 2, maximum_length, &ber_type_integer));
#undef OF

/* The security context has the one implicit tag. */
#define OF struct ms_bind_argument
SET(ms_type_bind_argument, "MSBindArgument", UNTAGGED("initiator-name", name, &ber_type_or_name),
    TAGGED("initiator-credentials", 2, credentials, &ber_type_credentials),
    BER_FIELD("security-context", OF, security_context, &labels, BER_CONTEXT(3), BER_OPTIONAL, 0),
    OPTIONAL("fetch-restrictions", 4, fetch_restrictions, &ms_type_restrictions),
    DEFAULT("ms-configuration-request", 5, configuration_request, &ber_type_boolean, false),
    OF_1994("ua-registration-identifier", 6, ua_registration),
    OF_1994("bind-extensions", 7, extensions));
#undef OF

#define OF struct ms_bind_result
SET(ms_type_bind_result, "MSBindResult",
    TAGGED("responder-credentials", 2, credentials, &ber_type_credentials),
    OPTIONAL("available-auto-actions", 3, auto_actions, &ms_type_oids),
    OPTIONAL("available-attribute-types", 4, attribute_types, &ms_type_oids),
    DEFAULT("alert-indication", 5, alert_indication, &ber_type_boolean, false),
    OPTIONAL("content-types-supported", 6, content_types, &ms_type_oids),
    OF_1994("entry-classes-supported", 7, entry_classes),
    OF_1994("matching-rules-supported", 8, matching_rules),
    OF_1994("bind-result-extensions", 9, extensions),
    OF_1994("service-information", 14, service_information));
#undef OF

ENUMERATED(ms_type_bind_problem, "BindProblem", {0, "authentication-error"},
           {1, "unacceptable-security-context"}, {2, "unable-to-establish-association"},
           {3, "bind-extension-problem"}, {4, "inadequate-association-confidentiality"});

#define OF struct ms_plain_problem
static SET(qualified_error, "SET", TAGGED("bind-problem", 0, problem, &ms_type_bind_problem),
           OPTIONAL("supplementary-information", 1, text, &ber_type_general_string));
#undef OF

#define OF struct ms_bind_error
CHOICE(ms_type_bind_error, "MSBindError",
       UNTAGGED("unqualified-error", problem, &ms_type_bind_problem),
       UNTAGGED("qualified-error", qualified, &qualified_error));
#undef OF

/* ---- selecting entries ----------------------------------------------------------------------- */

static const struct ber_type *type_of_values(const struct ber_tlv *identifier)
{
    const struct ms_attribute_type *type = ms_attribute_find(identifier->value);

    return type ? &type->values : NULL;
}

static const struct ber_type *type_of_value(const struct ber_tlv *identifier)
{
    const struct ber_type *values = type_of_values(identifier);

    return values ? values->element : NULL;
}

#define OF struct ms_assertion
static OPEN_SEQUENCE(assertion, "AttributeValueAssertion", type_of_value,
                     UNTAGGED("attribute-type", type, &ber_type_oid),
                     UNTAGGED("attribute-value", value, &ber_type_any));
#undef OF

#define OF struct ms_substring
static CHOICE(substring, "CHOICE", TAGGED("initial", 0, value, &ber_type_any),
              TAGGED("any", 1, value, &ber_type_any), TAGGED("final", 2, value, &ber_type_any));
static SEQUENCE_OF(strings, "SEQUENCE OF CHOICE", &substring, 0, 0);
#undef OF

#define OF struct ms_substrings
static SEQUENCE(substrings, "SEQUENCE", UNTAGGED("type", type, &ber_type_oid),
                UNTAGGED("strings", strings, &strings));
#undef OF

#define OF struct ms_other_match
static SEQUENCE(other_match, "MatchingRuleAssertion",
                TAGGED("matching-rule", 0, rule, &ber_type_oid),
                TAGGED("attribute-type", 1, type, &ber_type_oid),
                TAGGED("match-value", 2, value, &ber_type_any));
#undef OF

#define OF struct ms_filter_item
static CHOICE(filter_item, "FilterItem", TAGGED("equality", 0, assertion, &assertion),
              TAGGED("substrings", 1, substrings, &substrings),
              TAGGED("greater-or-equal", 2, assertion, &assertion),
              TAGGED("less-or-equal", 3, assertion, &assertion),
              TAGGED("present", 4, present, &ber_type_oid),
              TAGGED("approximate-match", 5, assertion, &assertion),
              TAGGED("other-match", 6, other, &other_match));
#undef OF

static SET_OF(filters, "SET OF Filter", &ms_type_filter, 0, 0);
/* A struct cannot contain itself. An implicitly tagged list of one has the same octets as an
 * explicit tag. */
static SEQUENCE_OF(negated_filter, "Filter", &ms_type_filter, 1, 1);

#define OF struct ms_filter
CHOICE(ms_type_filter, "Filter", TAGGED("item", 0, item, &filter_item),
       TAGGED("and", 1, operands, &filters), TAGGED("or", 2, operands, &filters),
       BER_FIELD("not", OF, operands, &negated_filter, BER_CONTEXT(3), BER_MANDATORY, 0));
#undef OF

#define OF struct ms_number_range
static SEQUENCE(number_range, "NumberRange", OPTIONAL("from", 0, from, &ms_type_sequence_number),
                OPTIONAL("to", 1, to, &ms_type_sequence_number));
#undef OF

#define OF struct ms_time_range
static SEQUENCE(time_range, "TimeRange", OPTIONAL("from", 0, from, &ber_type_utctime),
                OPTIONAL("to", 1, to, &ber_type_utctime));
#undef OF

#define OF struct ms_range
static CHOICE(range, "Range", TAGGED("sequence-number-range", 0, numbers, &number_range),
              TAGGED("creation-time-range", 1, times, &time_range));
#undef OF

static BER_BITS_TYPE(override, "OverrideRestrictions", BER_T_BIT_STRING, 1, UB_RESTRICTIONS,
                     NAMES({0, "override-content-types-restriction"},
                           {1, "override-EITs-restriction"},
                           {2, "override-attribute-length-restriction"}));

#define OF struct ms_selector
SET(ms_type_selector, "Selector",
    DEFAULT("child-entries", 0, child_entries, &ber_type_boolean, false),
    OPTIONAL("range", 1, range, &range), OPTIONAL("filter", 2, filter, &ms_type_filter),
    OPTIONAL("limit", 3, limit, &some_entries), OPTIONAL("override", 4, override, &override));
#undef OF

static INTEGER(value_position, "INTEGER", 1, MS_UB_ATTRIBUTE_VALUES);
static INTEGER(number_of_values, "INTEGER", 0, MS_UB_ATTRIBUTE_VALUES);

#define OF struct ms_attribute_selection
static SET(selection, "AttributeSelection", UNTAGGED("type", type, &ber_type_oid),
           OPTIONAL("from", 0, from, &value_position),
           OPTIONAL("count", 1, count, &number_of_values));
SET_OF(ms_type_attribute_selections, "EntryInformationSelection", &selection, 0, MS_UB_PER_ENTRY);
#undef OF

#define OF struct ms_attribute
static OPEN_SEQUENCE(attribute, "Attribute", type_of_values,
                     UNTAGGED("attribute-type", type, &ber_type_oid),
                     UNTAGGED("attribute-values", values, &ber_type_any));
static SET_OF(attributes, "SET OF Attribute", &attribute, 1, MS_UB_PER_ENTRY);
#undef OF

#define OF struct ms_entry_information
SEQUENCE(ms_type_entry_information, "EntryInformation",
         UNTAGGED("sequence-number", number, &ms_type_sequence_number),
         BER_FIELD("attributes", OF, attributes, &attributes, BER_TAG_NONE, BER_OPTIONAL, 0),
         OF_1994("value-count-exceeded", 0, value_count_exceeded));
#undef OF

/* ---- summarize, list, fetch, delete ---------------------------------------------------------- */

#define ENTRY_CLASS DEFAULT("entry-class", 0, entry_class, &ms_type_entry_class, MS_CLASS_DELIVERY)

static SEQUENCE_OF(summary_requests, "SEQUENCE OF AttributeType", &ber_type_oid, 1,
                   MS_UB_SUMMARIES);

#define OF struct ms_summarize_argument
SET(ms_type_summarize_argument, "SummarizeArgument", ENTRY_CLASS,
    TAGGED("selector", 1, selector, &ms_type_selector),
    OPTIONAL("summary-requests", 2, requests, &summary_requests),
    OF_1994("summarize-extensions", 3, extensions));
#undef OF

#define OF struct ms_value_count
static OPEN_SEQUENCE(value_count, "SEQUENCE", type_of_value, UNTAGGED("type", type, &ber_type_oid),
                     UNTAGGED("value", value, &ber_type_any),
                     UNTAGGED("count", count, &some_entries));
static SET_OF(value_counts, "SET OF SEQUENCE", &value_count, 1, MS_UB_ATTRIBUTE_VALUES);
#undef OF

#define OF struct ms_summary
static SET(summary, "Summary", OPTIONAL("absent", 0, absent, &some_entries),
           OPTIONAL("present", 1, present, &value_counts));
static SEQUENCE_OF(summaries, "SEQUENCE OF Summary", &summary, 1, MS_UB_SUMMARIES);
#undef OF

#define OF struct ms_span
static SEQUENCE(span, "Span", TAGGED("lowest", 0, lowest, &ms_type_sequence_number),
                TAGGED("highest", 1, highest, &ms_type_sequence_number));
#undef OF

#define OF struct ms_summarize_result
SET(ms_type_summarize_result, "SummarizeResult",
    OPTIONAL("next", 0, next, &ms_type_sequence_number),
    TAGGED("count", 1, count, &ber_type_integer), OPTIONAL("span", 2, span, &span),
    OPTIONAL("summaries", 3, summaries, &summaries));
#undef OF

#define OF struct ms_list_argument
SET(ms_type_list_argument, "ListArgument", ENTRY_CLASS,
    TAGGED("selector", 1, selector, &ms_type_selector),
    OPTIONAL("requested-attributes", 3, requested, &ms_type_attribute_selections),
    OF_1994("list-extensions", 4, extensions));
#undef OF

static SEQUENCE_OF(entries, "SEQUENCE OF EntryInformation", &ms_type_entry_information, 1,
                   MS_UB_MESSAGES);

#define OF struct ms_list_result
SET(ms_type_list_result, "ListResult", OPTIONAL("next", 0, next, &ms_type_sequence_number),
    OPTIONAL("requested", 1, entries, &entries));
#undef OF

static SEQUENCE_OF(number_sequence, "SEQUENCE OF SequenceNumber", &ms_type_sequence_number, 1,
                   MS_UB_MESSAGES);
static SET_OF(number_set, "SET OF SequenceNumber", &ms_type_sequence_number, 1, MS_UB_MESSAGES);

#define OF struct ms_items
static CHOICE(fetched_item, "CHOICE", TAGGED("search", 1, selector, &ms_type_selector),
              TAGGED("precise", 2, number, &ms_type_sequence_number));
static CHOICE(deleted_items, "CHOICE", TAGGED("selector", 1, selector, &ms_type_selector),
              TAGGED("sequence-numbers", 2, numbers, &number_set));
#undef OF

#define OF struct ms_fetch_argument
SET(ms_type_fetch_argument, "FetchArgument", ENTRY_CLASS, UNTAGGED("item", item, &fetched_item),
    OPTIONAL("requested-attributes", 3, requested, &ms_type_attribute_selections),
    OF_1994("fetch-extensions", 4, extensions));
#undef OF

#define OF struct ms_fetch_result
SET(ms_type_fetch_result, "FetchResult",
    OPTIONAL("entry-information", 0, entry, &ms_type_entry_information),
    OPTIONAL("list", 1, list, &number_sequence),
    OPTIONAL("next", 2, next, &ms_type_sequence_number));
#undef OF

#define OF struct ms_delete_argument
SET(ms_type_delete_argument, "DeleteArgument", ENTRY_CLASS,
    UNTAGGED("items", items, &deleted_items), OF_1994("delete-extensions", 3, extensions));
#undef OF

/* ---- register-MS, alert ---------------------------------------------------------------------- */

#define OF struct ms_alert_parameter
SET(ms_type_alert_parameter, "AutoAlertRegistrationParameter",
    OPTIONAL("filter", 0, filter, &ms_type_filter),
    OPTIONAL("alert-destinations", 1, destinations, &ber_type_any),
    OPTIONAL("requested-attributes", 2, requested, &ms_type_attribute_selections),
    OF_1994("suppress-alert-destinations", 3, suppress));
#undef OF

static const struct ber_type *type_of_parameter(const struct ber_tlv *identifier)
{
    return slice_eq(identifier->value, MS_AUTO_ALERT) ? &ms_type_alert_parameter : NULL;
}

static INTEGER(registration_identifier, "INTEGER", 1, MS_UB_PER_AUTO_ACTION);

#define OF struct ms_auto_action
static OPEN_SEQUENCE(auto_action, "AutoActionRegistration", type_of_parameter,
                     UNTAGGED("auto-action-type", type, &ber_type_oid),
                     DEFAULT("registration-identifier", 0, identifier, &registration_identifier, 1),
                     OPTIONAL("registration-parameter", 1, parameter, &ber_type_any));
static SET_OF(auto_actions, "SET OF AutoActionRegistration", &auto_action, 1,
              UB_AUTO_REGISTRATIONS);
#undef OF

#define OF struct ms_change_credentials
static SEQUENCE(change_credentials, "SEQUENCE",
                TAGGED("old-credentials", 0, old_credentials, &ber_type_credentials),
                TAGGED("new-credentials", 1, new_credentials, &ber_type_credentials));
#undef OF

#define OF struct ms_register_argument
SET(ms_type_register_argument, "Register-MSArgument",
    OPTIONAL("auto-action-registrations", 0, registrations, &auto_actions),
    OPTIONAL("auto-action-deregistrations", 1, deregistrations, &auto_actions),
    OPTIONAL("list-attribute-defaults", 2, list_defaults, &ms_type_oids),
    OPTIONAL("fetch-attribute-defaults", 3, fetch_defaults, &ms_type_oids),
    OPTIONAL("change-credentials", 4, change_credentials, &change_credentials),
    OPTIONAL("user-security-labels", 5, security_labels, &labels),
    OF_1994("ua-registrations", 6, ua_registrations),
    OF_1994("submission-defaults", 7, submission_defaults),
    OF_1994("message-group-registrations", 8, message_groups),
    OF_1994("registration-status-request", 9, status_request),
    OF_1994("register-ms-extensions", 10, extensions));
#undef OF

/* The module bounds this identifier by ub-auto-actions, although a larger one can be registered. */
#define OF struct ms_alert_argument
SET(ms_type_alert_argument, "AlertArgument",
    TAGGED("alert-registration-identifier", 0, identifier, &registration_identifier),
    OPTIONAL("new-entry", 2, entry, &ms_type_entry_information));
#undef OF
