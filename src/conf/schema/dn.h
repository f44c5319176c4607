/* SPDX-License-Identifier: Apache-2.0 */
/* Distinguished names (DNs), such as /o=Acme/ou=London, by which the objects of the directory are
 * known. The functions check a DN and bring it into its normal form, take it apart, match it
 * against the pattern of a class, and compare and order DNs, without regard to case (ASCII). */
#pragma once

#include "base/slice.h"
#include "conf/document/error.h"

enum { CONF_DN_MAX = 512 };

/* The last value: "to Paris" of ".../cn=to Paris". */
const char *conf_dn_leaf(const char *dn);
/* Same DN, without regard to case? */
bool conf_dn_equal(const char *a, const char *b);
/* The DN in lower case, with a NUL behind it: the same key however the DN is spelled. */
struct slice conf_dn_key(struct slice dn, char key[CONF_DN_MAX + 1]);
/* <0, 0, >0: parents before children, case-insensitive. */
int conf_dn_compare(const char *a, const char *b);
/* Is dn below the other DN, at any depth? Everything is below "". */
bool conf_dn_is_below(const char *dn, const char *above);

/* Returns the normal form of a DN, or NULL after an error. The text may be relative to base, unless
 * base is NULL. */
char *conf_dn_normal(const struct conf_spot *spot, const char *base, const char *text);
/* Does the DN fit a shape, that is, a pattern such as "/o=*" that a class has for its DNs? */
bool conf_dn_has_shape(const char *dn, const char *shape);
/* Returns the next component of a DN or shape, such as "cn=EX1", and moves *p behind it. */
struct slice conf_dn_step(const char **p);
/* Does a component of a DN fit one of a shape? "cn=*" fits any cn. */
bool conf_dn_step_fits(struct slice step, struct slice shape);
/* Length of the DN of the object above; 0: there is none. */
size_t conf_dn_parent_len(const char *dn);
