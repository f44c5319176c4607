/* SPDX-License-Identifier: Apache-2.0 */
/* The rules between several attributes or several objects, which every snapshot keeps. A rule only
 * reads, and adds an error for what is wrong. Read the table at the end of check.c first. */
#pragma once

#include "conf/directory/directory.h"

/* Checks the objects that differ between two snapshots, and those that the changes affect. */
void conf_check_changes(const struct directory *before, const struct directory *after,
                        struct conf_errors *errors);
/* The mta-defaults object of this object's site, or NULL. */
const struct conf_object *conf_site_defaults(const struct directory *directory,
                                             const struct conf_object *object);
/* Does the stack listen only where no other machine can call? */
bool conf_stack_is_on_loopback(const struct conf_object *stack);

/* ---- for the rules --------------------------------------------------------------------------- */

struct conf_check {
    const struct directory *before, *directory;
    struct conf_errors *errors;
    unsigned changed; /* classes with added, removed or changed objects */
    unsigned removed; /* classes with removed objects */
};

typedef void conf_rule_fn(const struct conf_check *c, const struct conf_object *o);
conf_rule_fn conf_check_parties, conf_check_contact, conf_check_users_stack, conf_check_account;
conf_rule_fn conf_check_password_hash; /* of an account or a mailbox */
/* Where there was an administrator, one must stay. */
void conf_check_administrators(const struct conf_check *c);
/* An enabled administrator who needs no LDAP, if possible one who does not expire; or NULL. */
const struct conf_object *conf_local_administrator(const struct directory *directory);
