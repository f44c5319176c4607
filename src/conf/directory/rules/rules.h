/* SPDX-License-Identifier: Apache-2.0 */
/* The mail rules of a site, in a form that is quick to test for every recipient. This module
 * compiles their conditions (compile.c) and tests them (match.c). The MTA carries out the actions,
 * in mta/decide/mail_rules.c.
 *
 * A condition has the syntax of a search filter, but its values are stricter. A search for from:ann
 * may also list Joanna's mail, whereas a rule must not reject it. So each name must exist, and a
 * value matches a part of a text only by a wildcard. Compiled rules are immutable, and are valid as
 * long as their directory. */
#pragma once

#include "conf/directory/directory.h"
#include "mts/content_type.h"
#include "oraddr/oraddr.h"

struct conf_rule {
    const struct conf_object *object;
    enum conf_rule_action action;
    bool is_enabled;
    bool applies_to_distress;
    const char *target; /* O/R address for a redirection or a copy; otherwise NULL */
    struct or_name target_name;
    const struct filter *condition;
    const struct conf_rule_value *values; /* the meaning of the condition's values, by index */
};

struct conf_rules {
    const struct directory *directory;
    struct arena arena;
    struct conf_rule *rule; /* in the order in which they are tested */
    size_t count;
    bool may_redirect, may_hold; /* an enabled rule has that action */
    /* The address spaces of all conditions, so that one lookup tests an address against them. */
    struct route_table *spaces;
    /* A preview sets these in its own copy of the structure, to skip all copy rules but one. */
    bool skips_copies;
    const struct conf_rule *kept_copy;
};

/* ---- compile.c ------------------------------------------------------------------------------- */

/* Compiles the rules of a site. *out is NULL if there are none. Returns X4_OK, X4_ENOMEM, or
 * X4_ESYNTAX for a condition that conf_rule_check_condition() would have rejected. */
int conf_rules_compile(const struct directory *directory, const struct conf_object *site,
                       struct conf_rules **out);
void conf_rules_free(struct conf_rules **rules);
/* Returns X4_OK, X4_ENOMEM, or X4_ESYNTAX with an explanation in `why`. */
int conf_rule_check_condition(const struct directory *directory, const struct conf_object *rule,
                              struct buf *why);
/* Returns true if the rule redirects or copies mail, and so lets somebody else read it. */
bool conf_rule_needs_target(const struct conf_object *rule);
/* Returns true if test() is true for a list whose members the rule selects as senders, or if out of
 * memory. If test is NULL, any such list counts. */
bool conf_rule_has_sender_list(const struct directory *directory, const struct conf_object *rule,
                               bool (*test)(const void *ctx, const struct conf_object *list),
                               const void *ctx);

/* ---- rename.c -------------------------------------------------------------------------------- */

/* Appends the rule's condition, with `name` in place of the name of a recipient or connector.
 * Returns false if the condition does not name that object. Errors are left in out->error. */
bool conf_rule_rename(const struct directory *directory, const struct conf_object *rule,
                      const struct conf_object *renamed, const char *name, struct buf *out);

/* ---- match.c --------------------------------------------------------------------------------- */

/* The fields of a condition. They are tested in this order, so the cheapest come first. */
enum conf_rule_field {
    CONF_RULE_SIZE,
    CONF_RULE_PRIORITY,
    CONF_RULE_CONNECTOR,
    CONF_RULE_CONTENT_TYPE,
    CONF_RULE_MAILBOX,
    CONF_RULE_LABEL,
    CONF_RULE_FROM,
    CONF_RULE_FROM_MEMBER_OF,
    CONF_RULE_TO,
    CONF_RULE_RECIPIENT,
    CONF_RULE_FIELDS
};

/* An address under test. The caller sets `address`; its other forms are computed on first use. */
struct conf_rule_address {
    const struct or_address *address; /* NULL matches no value */
    const char *key;
    const struct conf_object *owner;
    const struct route_candidate *spaces;
    size_t space_count;
    struct slice internet, aftn;
    bool has_owner, has_spaces, has_internet, has_aftn;
};

/* One recipient of a message, as conditions see it. */
struct conf_rule_mail {
    const struct conf_rules *rules;
    struct arena *arena;
    int64_t now_ms; /* selects the edition of the AFTN tables */
    uint64_t size;
    const struct mts_content_type *content_type;
    struct conf_rule_address from, to;
    struct conf_sender *sender; /* caches the lists of the originator */
    /* Returns the value of a field that is compared as text, or NULL if it has none. It is
     * called at most once for each field. */
    const char *(*read_field)(void *ctx, enum conf_rule_field field);
    /* Returns the local mailbox, list or contact that has an address, or NULL. */
    const struct conf_object *(*find_owner)(void *ctx, const struct or_address *address);
    void *ctx;
    /* For a route query: the fields that it does not specify, as bits. Their terms count as true.
     */
    unsigned unknown_fields;
    bool is_uncertain;                     /* The last match depends on such a term. */
    struct slice fields[CONF_RULE_FIELDS]; /* the results of read_field() */
    bool has_field[CONF_RULE_FIELDS];
    int error; /* If this is set, no result is valid. */
};

/* Returns the next enabled rule whose condition matches, or NULL. Start with after = NULL. */
const struct conf_rule *conf_rules_next_match(struct conf_rule_mail *mail,
                                              const struct conf_rule *after);
/* Tests one rule, even if it is disabled. */
bool conf_rule_matches(const struct conf_rule *rule, struct conf_rule_mail *mail);
