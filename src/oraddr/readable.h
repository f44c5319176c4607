/* SPDX-License-Identifier: Apache-2.0 */
/* Turns printed O/R addresses, as the API and the log have them, into what people are shown. */
#pragma once

#include "base/buf.h"

struct or_address;

/* Each thread may set this for itself. It gives the eight letters that a user table has for an
 * address in the form OR_TEXT_A, or NULL. */
extern _Thread_local const char *(*or_user_letters)(void *table, const char *address);
extern _Thread_local void *or_user_table;

/* Appends a text that may contain O/R addresses in the form of RFC 2156 (OR_TEXT_B), with
 * "/DD.RFC-822=fred@x/" in place of "/DD.RFC-822=fred(a)x/". Each address still parses to the same
 * octets. */
void or_text_readable(struct slice text, struct buf *out);
/* Appends a text in which every such address has the form "G=Ann; S=Smith; P=ACME; A= ; C=GB", with
 * Internet addresses as above. MTS identifiers and DNs stay as they are. */
void or_text_for_people(struct slice text, struct buf *out);
/* Appends the name of the person with that address: "Ann Smith", a common name, or an Internet
 * or AFTN address. If it has none of these, the whole address is appended. Letters from a user
 * table come first: "IUTAANNX (Ann Smith)". */
void or_text_person(struct slice address, struct buf *out);
/* Appends an address in the form OR_TEXT_A. One of the AMHS that has eight letters in it
 * begins with those: "BAAAZPZX (O=AFTN; OU1=BAAAZPZX; ...)". or_text_for_people() does the same. */
void or_address_for_people(const struct or_address *address, struct buf *out);
/* If an address in either text form does no more than carry an Internet address to a gateway, this
 * appends the Internet address. Otherwise it appends nothing, and returns false. */
bool or_text_internet(struct slice address, struct buf *out);
