/* SPDX-License-Identifier: Apache-2.0 */
/* The arguments of summarize, list, fetch and delete, checked and in one form. */
#pragma once

#include "ms/query.h"

struct ms_request {
    struct ms_query query;
    /* Unless this is NULL, it names the entries: in ascending order, each once. */
    const int64_t *numbers;
    size_t number_count;
    struct ms_wanted wanted;  /* the attributes to return, or to summarize */
    struct ber_bits override; /* bits: enum ms_override */
};

/* registered is what the user has registered (registration.h), which has his default attributes.
 * The result borrows from the argument, and is of no use after a refusal. */
struct ms_request ms_request_of(struct ms_check *check, enum ms_operation_code operation,
                                struct slice argument, struct slice registered);

/* Reads a list of struct ms_attribute_selection. Types that we do not have are left out, because
 * user agents ask stores of 1988 for the attributes of later years. */
struct ms_wanted ms_wanted_of(struct ms_check *check, const struct ber_list *selections,
                              bool allows_bulky);
/* The same for a list of OIDs. */
struct ms_wanted ms_wanted_of_types(struct ms_check *check, const struct ber_list *types,
                                    bool allows_bulky);

/* Refuses a fetch of this entry if the user has said in his bind that he cannot take it, or
 * if he asks for a part of it that we cannot cut out. */
void ms_check_restrictions(struct ms_check *check, const struct ms_restrictions *restrictions,
                           const struct ms_request *request, struct ms_entry *entry);

/* Adds to the result of a bind what this store offers. Errors: X4_ENOMEM. */
int ms_describe_configuration(struct arena *arena, struct ms_bind_result *result);
