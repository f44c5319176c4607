/* SPDX-License-Identifier: Apache-2.0 */
/* The types of P3 and P7 that x400d does not serve: those of 1994 (X.411, X.413) and auto-forward
 * (X.420). These tables have no C structs, so they can only be walked and printed. */
#include "prog/x400dump/access.h"

#include "ms/operations.h"
#include "p3/bind.h"
#include "p3/controls.h"
#include "p3/p3.h"
#include "p3/submission.h"

/* clang-format off */
#define PLAIN(nm, typ)       {.name = (nm), .type = &(typ), .tag = BER_TAG_NONE}
#define IMPLICIT(nm, n, typ) {.name = (nm), .type = &(typ), .tag = BER_CONTEXT(n)}
#define EXPLICIT(nm, n, typ) {.name = (nm), .type = &(typ), .tag = BER_CONTEXT(n), .flags = BER_EXPLICIT}
/* clang-format on */

#define TYPE(ident, nm, knd, tg, ...)                                                              \
    const struct ber_type ident = {.name = (nm), .kind = (knd), .tag = (tg), __VA_ARGS__}
#define MEMBERS(...)        ((const struct ber_field[]){__VA_ARGS__, BER_END})
#define NAMES(...)          ((const struct ber_name[]){__VA_ARGS__, {0, NULL}})
#define SET(ident, nm, ...) TYPE(ident, nm, BER_SET, BER_T_SET, .fields = MEMBERS(__VA_ARGS__))
#define SEQUENCE(ident, nm, ...)                                                                   \
    TYPE(ident, nm, BER_SEQUENCE, BER_T_SEQUENCE, .fields = MEMBERS(__VA_ARGS__))
#define CHOICE(ident, ...)                                                                         \
    TYPE(ident, "CHOICE", BER_CHOICE, BER_TAG_NONE, .fields = MEMBERS(__VA_ARGS__))
#define SET_OF(ident, item) TYPE(ident, "SET OF", BER_SET_OF, BER_T_SET, .element = &(item))
#define SEQUENCE_OF(ident, item)                                                                   \
    TYPE(ident, "SEQUENCE OF", BER_SEQUENCE_OF, BER_T_SEQUENCE, .element = &(item))
#define NAMED(ident, knd, ...)                                                                     \
    TYPE(ident, #knd, BER_##knd, BER_T_##knd, .names = NAMES(__VA_ARGS__))

/* ---- submission through a store -------------------------------------------------------------- */

static SEQUENCE_OF(group_name, ber_type_general_string);
static SET_OF(group_names, group_name);
static SET(submission_options, "MSSubmissionOptions",
           EXPLICIT("object-entry-class", 0, ms_type_entry_class),
           EXPLICIT("disable-auto-modify", 1, ber_type_boolean),
           EXPLICIT("add-message-group-names", 2, group_names),
           EXPLICIT("ms-submission-extensions", 3, ber_type_any));
static SET(submission_results, "CommonSubmissionResults",
           EXPLICIT("created-entry", 0, ms_type_sequence_number),
           EXPLICIT("auto-action-error-indication", 1, ber_type_any),
           EXPLICIT("ms-submission-result-extensions", 2, ber_type_any));
static CHOICE(in_submission, EXPLICIT("submission-options", 4, submission_options));
static CHOICE(in_message_result, EXPLICIT("ms-message-result", 4, submission_results));
static CHOICE(in_probe_result, EXPLICIT("ms-probe-result", 4, submission_results));
static CHOICE(draft_result, EXPLICIT("store-draft-result", 4, submission_results));

/* ---- MS-bind and register-MS ----------------------------------------------------------------- */

static SET_OF(entry_classes, ms_type_entry_class);
static CHOICE(in_bind_argument,
              EXPLICIT("ua-registration-identifier", 6, ber_type_printable_string));
static CHOICE(in_bind_result, EXPLICIT("entry-classes-supported", 7, entry_classes),
              EXPLICIT("matching-rules-supported", 8, ms_type_oids),
              EXPLICIT("message-group-depth", 10, ber_type_integer),
              EXPLICIT("auto-action-error-indication", 11, ber_type_any),
              EXPLICIT("unsupported-extensions", 12, ms_type_oids),
              EXPLICIT("ua-registration-id-unknown", 13, ber_type_boolean),
              EXPLICIT("service-information", 14, ber_type_general_string));

static SET(ua_registration, "UARegistration",
           EXPLICIT("ua-registration-identifier", 0, ber_type_printable_string),
           EXPLICIT("ua-list-attribute-defaults", 1, ms_type_oids),
           EXPLICIT("ua-fetch-attribute-defaults", 2, ms_type_oids),
           EXPLICIT("ua-submission-defaults", 3, submission_options),
           EXPLICIT("content-specific-defaults", 4, ber_type_any));
static SET_OF(ua_registrations, ua_registration);
static SET(group, "MessageGroupNameAndDescriptor", EXPLICIT("message-group-name", 0, group_name),
           EXPLICIT("message-group-descriptor", 1, ber_type_general_string));
static SET_OF(groups, group);
static CHOICE(group_registration, EXPLICIT("register-group", 0, group),
              EXPLICIT("deregister-group", 1, group_name),
              EXPLICIT("change-descriptors", 2, group));
static SEQUENCE_OF(group_registrations, group_registration);
static NAMED(registrations, BIT_STRING, {0, "auto-action-registrations"},
             {1, "list-attribute-defaults"}, {2, "fetch-attribute-defaults"},
             {3, "ua-registrations"}, {4, "submission-defaults"},
             {5, "message-group-registrations"});
static SET(registration_types, "RegistrationTypes", EXPLICIT("registrations", 0, registrations),
           EXPLICIT("extended-registrations", 1, ms_type_oids),
           EXPLICIT("restrict-message-groups", 2, ber_type_any));
static CHOICE(in_register_ms, EXPLICIT("ua-registrations", 6, ua_registrations),
              EXPLICIT("submission-defaults", 7, submission_options),
              EXPLICIT("message-group-registrations", 8, group_registrations),
              EXPLICIT("registration-status-request", 9, registration_types));
static SET(register_ms_result, "Register-MSResult",
           EXPLICIT("auto-action-registrations", 0, ber_type_any),
           EXPLICIT("list-attribute-defaults", 1, ms_type_oids),
           EXPLICIT("fetch-attribute-defaults", 2, ms_type_oids),
           EXPLICIT("ua-registrations", 3, ua_registrations),
           EXPLICIT("submission-defaults", 4, submission_options),
           EXPLICIT("message-group-registrations", 5, groups),
           EXPLICIT("register-ms-result-extensions", 6, ber_type_any));

/* AutoForwardArguments has some of the members of a submission envelope, with the same tags. */
SET(access_type_auto_forward, "AutoForwardRegistrationParameter88",
    EXPLICIT("filter", 0, ms_type_filter),
    EXPLICIT("auto-forward-arguments", 1, ber_type_message_submission_envelope),
    EXPLICIT("delete-after-auto-forwarding", 2, ber_type_boolean),
    EXPLICIT("forwarding-information", 3, ber_type_octet_string));
static SEQUENCE(cover_note, "IA5TextBodyPart", PLAIN("parameters", ber_type_any),
                PLAIN("data", ber_type_ia5_string));
SET(access_type_forwarding_information, "ForwardingInformation1988",
    IMPLICIT("auto-forwarding-comment", 0, ber_type_printable_string),
    IMPLICIT("ia5-cover-note", 1, cover_note),
    IMPLICIT("this-ipm-prefix", 2, ber_type_printable_string));

/* ---- retrieval ------------------------------------------------------------------------------- */

static SEQUENCE_OF(numbers, ms_type_sequence_number);
static SET(delete_result, "DeleteResult", EXPLICIT("entries-deleted", 0, numbers),
           EXPLICIT("delete-result-extensions", 1, ber_type_any));

static SEQUENCE(attribute, "Attribute", PLAIN("attribute-type", ber_type_oid),
                PLAIN("attribute-values", ber_type_any));
static SEQUENCE(ordered_value, "SEQUENCE", EXPLICIT("value", 0, ber_type_any),
                EXPLICIT("position", 1, ber_type_integer));
static SEQUENCE_OF(ordered_values, ordered_value);
static SEQUENCE(ordered_attribute, "OrderedAttribute", PLAIN("attribute-type", ber_type_oid),
                PLAIN("attribute-values", ordered_values));
static SET(modification, "EntryModification", EXPLICIT("strict", 0, ber_type_boolean),
           EXPLICIT("add-attribute", 1, attribute), EXPLICIT("remove-attribute", 2, ber_type_oid),
           EXPLICIT("add-values", 3, ordered_attribute),
           EXPLICIT("remove-values", 4, ordered_attribute));
static SEQUENCE_OF(modifications, modification);
static SET(modify_argument, "ModifyArgument", EXPLICIT("entry-class", 0, ms_type_entry_class),
           EXPLICIT("selector", 1, ms_type_selector), EXPLICIT("specific-entries", 2, numbers),
           EXPLICIT("modifications", 3, modifications),
           EXPLICIT("modify-extensions", 4, ber_type_any));
static SET(modify_result, "ModifyResult", EXPLICIT("entries-modified", 0, numbers),
           EXPLICIT("modify-result-extensions", 1, ber_type_any));

static NAMED(group_problem, INTEGER, {0, "name-not-registered"}, {1, "name-already-registered"},
             {2, "parent-not-registered"}, {3, "group-not-empty"}, {4, "name-in-use"},
             {5, "child-group-registered"}, {6, "group-depth-exceeded"});
static SET(group_error, "MessageGroupErrorParameter", EXPLICIT("problem", 0, group_problem),
           EXPLICIT("name", 1, group_name));
static CHOICE(extension_error, EXPLICIT("ms-extension-problem", 0, ber_type_any),
              EXPLICIT("unknown-ms-extension", 1, ber_type_oid));
static NAMED(registration_problem, ENUMERATED, {0, "registration-not-supported"},
             {1, "registration-improperly-specified"}, {2, "registration-limit-exceeded"});
static SET(register_error, "SET", EXPLICIT("problem", 0, registration_problem),
           EXPLICIT("registration-type", 1, registration_types));
static NAMED(modify_problem, INTEGER, {0, "attribute-not-present"}, {1, "value-not-present"},
             {2, "attribute-or-value-already-exists"}, {3, "invalid-position"},
             {4, "modify-restriction-problem"});
static SET(modify_error, "ModifyErrorParameter", EXPLICIT("entries-modified", 0, numbers),
           EXPLICIT("failing-entry", 1, ms_type_sequence_number),
           EXPLICIT("modification-number", 2, ber_type_integer),
           EXPLICIT("problem", 3, modify_problem));
static NAMED(class_problem, BIT_STRING, {0, "unsupported-entry-class"},
             {1, "entry-class-not-subscribed"}, {2, "inappropriate-entry-class"});
static SET(class_error, "EntryClassErrorParameter", EXPLICIT("entry-class", 0, ms_type_entry_class),
           EXPLICIT("problem", 1, class_problem));

static const struct rose_operation modify = {"modify", 26, ROSE_BY_INITIATOR, &modify_argument,
                                             .result = &modify_result};
static const struct rose_operation *const retrieval_operations[] = {&modify, NULL};
static const struct rose_error *const retrieval_errors[] = {
    &(const struct rose_error){"message-group-error", 30, &group_error},
    &(const struct rose_error){"ms-extension-error", 31, &extension_error},
    &(const struct rose_error){"register-ms-error", 32, &register_error},
    &(const struct rose_error){"modify-error", 33, &modify_error},
    &(const struct rose_error){"entry-class-error", 34, &class_error},
    NULL,
};
const struct rose_syntax access_mrse_94 = {
    .name = "mrse-94", .operations = retrieval_operations, .errors = retrieval_errors};

/* ---- administration -------------------------------------------------------------------------- */

static SET_OF(content_types, ber_type_content_type);
static SET_OF(priorities, ber_type_priority);
static SEQUENCE(eit_constraints, "EncodedInformationTypesConstraints",
                IMPLICIT("unacceptable-eits", 0, ms_type_oids),
                IMPLICIT("acceptable-eits", 1, ms_type_oids),
                IMPLICIT("exclusively-acceptable-eits", 2, ms_type_oids));
static CHOICE(in_controls, PLAIN("permissible-encoded-information-types", eit_constraints));
static NAMED(source_type, BIT_STRING, {0, "originated-by"}, {1, "redirected-by"},
             {2, "dl-expanded-by"});
static SET(restriction, "Restriction", PLAIN("permitted", ber_type_boolean),
           PLAIN("source-type", source_type), IMPLICIT("exact-match", 0, ber_type_or_name),
           IMPLICIT("pattern-match", 1, ber_type_or_name));
static SEQUENCE_OF(restrictions, restriction);
static NAMED(objects, ENUMERATED, {0, "messages"}, {1, "reports"}, {2, "both"});
static SET(message_class, "MessageClass", IMPLICIT("content-types", 0, content_types),
           IMPLICIT("maximum-content-length", 1, ber_type_integer),
           IMPLICIT("encoded-information-types-constraints", 2, eit_constraints),
           IMPLICIT("security-labels", 3, ber_type_security_context),
           IMPLICIT("priority", 4, priorities), IMPLICIT("objects", 5, objects),
           IMPLICIT("applies-only-to", 6, restrictions),
           IMPLICIT("extensions", 7, ber_type_extensions));
static SET_OF(message_classes, message_class);
static SET(redirection, "RecipientRedirection", IMPLICIT("redirection-classes", 0, message_classes),
           IMPLICIT("recipient-assigned-alternate-recipient", 1, ber_type_or_name));
static SEQUENCE_OF(redirections, redirection);
static NAMED(parameters, BIT_STRING, {0, "user-name"}, {1, "user-address"},
             {2, "deliverable-class"}, {3, "default-delivery-controls"}, {4, "redirections"},
             {5, "restricted-delivery"});
static SET_OF(extension_types, ber_type_any);
static SEQUENCE(retrieved, "RegistrationTypes", IMPLICIT("standard-parameters", 0, parameters),
                IMPLICIT("extensions", 1, extension_types));
static SET(register_argument, "RegisterArgument", PLAIN("user-name", ber_type_or_name),
           EXPLICIT("user-address", 0, ber_type_any), PLAIN("deliverable-class", message_classes),
           EXPLICIT("default-delivery-controls", 2, ber_type_controls),
           IMPLICIT("redirections", 3, redirections),
           IMPLICIT("restricted-delivery", 4, restrictions),
           IMPLICIT("retrieve-registrations", 5, retrieved),
           IMPLICIT("extensions", 6, ber_type_extensions));
static SET(registered, "SET", IMPLICIT("registered-information", 0, register_argument),
           IMPLICIT("extensions", 1, ber_type_extensions));
static CHOICE(register_result, PLAIN("empty-result", ber_type_null),
              PLAIN("non-empty-result", registered));

static const struct rose_operation register_94 = {"register", P3_REGISTER, ROSE_BY_INITIATOR,
                                                  &register_argument, .result = &register_result};
static const struct rose_operation *const administration_operations[] = {&register_94, NULL};
static const struct rose_error *const no_errors[] = {NULL};
const struct rose_syntax access_mase_94 = {
    .name = "mase-94", .operations = administration_operations, .errors = no_errors};

/* ---- where they belong ----------------------------------------------------------------------- */

const struct ber_type *access_further_members(const struct ber_type *type)
{
    static const struct ber_type *const rows[][2] = {
        {&ber_type_message_submission_argument, &in_submission},
        {&ber_type_probe_submission_envelope, &in_submission},
        {&ber_type_message_submission_result, &in_message_result},
        {&ber_type_probe_submission_result, &in_probe_result},
        {&ber_type_controls, &in_controls},
        {&ms_type_bind_argument, &in_bind_argument},
        {&ms_type_bind_result, &in_bind_result},
        {&ms_type_register_argument, &in_register_ms},
    };

    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        if (rows[i][0] == type)
            return rows[i][1];
    }
    return NULL;
}

const struct ber_type *access_later_result(const struct rose_operation *operation)
{
    if (operation == &p3_message_submission)
        return &draft_result;
    if (operation == &p3_report_delivery)
        return &ber_type_extensions;
    if (operation == &ms_delete)
        return &delete_result;
    return operation == &ms_register ? &register_ms_result : NULL;
}
