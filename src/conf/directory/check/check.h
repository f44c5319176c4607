/* SPDX-License-Identifier: Apache-2.0 */
/* Validation rules that involve several attributes or objects. Every snapshot must satisfy them. A
 * rule reports errors and never modifies the configuration. Read the table at the end of check.c
 * first. */
#pragma once

#include "conf/directory/index/dependents.h"

/* Checks the objects that differ between two snapshots, and those that the changes affect. */
void conf_check_changes(const struct directory *before, const struct directory *after,
                        struct conf_errors *errors);
/* The mta-defaults object of this object's site, or NULL. */
const struct conf_object *conf_site_defaults(const struct directory *directory,
                                             const struct conf_object *object);
/* Returns true if the stack listens only on loopback addresses. */
bool conf_stack_is_on_loopback(const struct conf_object *stack);

/* ---- for the rules --------------------------------------------------------------------------- */

struct conf_check {
    const struct directory *before, *directory;
    struct conf_errors *errors;
    unsigned changed;                  /* classes with added, removed or changed objects */
    unsigned removed;                  /* classes with removed objects */
    struct conf_dependents dependents; /* in `before`, of the removed objects */
};

typedef void conf_rule_fn(const struct conf_check *c, const struct conf_object *o);
conf_rule_fn conf_check_parties, conf_check_contact, conf_check_users_stack, conf_check_account;
conf_rule_fn conf_check_aftn_gateway, conf_check_aftn_routes, conf_check_swim_gateway;
conf_rule_fn conf_check_mail_rule;
conf_rule_fn conf_check_password_hash; /* Applies to accounts and mailboxes. */
/* Rejects a change that would leave no local administrator. */
void conf_check_administrators(const struct conf_check *c);
/* Returns an enabled local (non-LDAP) administrator, preferring an account without an expiry date.
 * Returns NULL if there is none. */
const struct conf_object *conf_local_administrator(const struct directory *directory);
