/* SPDX-License-Identifier: Apache-2.0 */
/* The parsed form of a rule's condition. Private to this module. */
#pragma once

#include "conf/directory/rules/rules.h"
#include "filter/term.h"
#include "route/route.h"

/* What a value stands for. An address matches if it fits any of the members. */
struct conf_rule_value {
    const struct conf_object *owner;      /* all addresses of this local recipient; or NULL */
    const char *key;                      /* exactly this address; or NULL */
    uint32_t space;                       /* the target of a row in conf_rules.spaces; or 0 */
    bool is_internet, is_aftn;            /* the text is a pattern for this form of the address */
    struct mts_content_type content_type; /* absent if the text is a pattern, or is not valid */
};

int conf_rule_parse(const struct conf_object *rule, struct arena *arena, const struct filter **out,
                    struct filter_error *error);
/* Returns the recipient or connector of the rule's site that a value names, or NULL. */
const struct conf_object *conf_rule_find_named(const struct directory *directory,
                                               const struct conf_object *rule, size_t field,
                                               const struct filter_value *value);
/* Returns the result of or_address_key() in the arena, or NULL if out of memory. */
const char *conf_rule_address_key(const struct or_address *address, struct arena *arena);
