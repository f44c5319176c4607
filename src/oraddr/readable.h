/* SPDX-License-Identifier: Apache-2.0 */
/* Reformats O/R addresses from the API and the log for display to users. */
#pragma once

#include "base/buf.h"

struct or_address;

/* An optional per-thread callback that looks up an O/R address (in OR_TEXT_A form) in the AFTN user
 * table. It returns the AFTN address, or NULL. */
extern thread_local const char *(*or_user_letters)(void *table, const char *address);
extern thread_local void *or_user_table;

/* Appends a text that may contain O/R addresses in the form of RFC 2156 (OR_TEXT_B), with
 * "/DD.RFC-822=fred@x/" in place of "/DD.RFC-822=fred(a)x/". Each address still parses to the same
 * octets. */
void or_text_readable(struct slice text, struct buf *out);
/* Like or_text_readable(), but also rewrites each O/R address to the form "G=Ann; S=Smith; P=ACME;
 * A= ; C=GB". MTS identifiers and DNs are left unchanged. */
void or_text_for_people(struct slice text, struct buf *out);
/* Appends a short name for an address: the personal name, common name, or Internet or AFTN address.
 * If there is none, appends the whole address. An AFTN address from the user table comes first:
 * "IUTAANNX (Ann Smith)". */
void or_text_person(struct slice address, struct buf *out);
/* Appends an address in OR_TEXT_A form. As in or_text_for_people(), an AMHS address is prefixed
 * with its AFTN address: "BAAAZPZX (O=AFTN; OU1=BAAAZPZX; ...)". */
void or_address_for_people(const struct or_address *address, struct buf *out);
/* If the O/R address, in either text form, only encapsulates an Internet address for a gateway,
 * appends the Internet address. Otherwise appends nothing and returns false. */
bool or_text_internet(struct slice address, struct buf *out);
