/* SPDX-License-Identifier: Apache-2.0 */
/* Syntax of single values. */
#pragma once

#include "base/buf.h"
#include "conf/schema/schema.h"

/* debug, info, warning, error, in the order of enum event_severity; NULL-terminated. */
extern const char *const conf_levels[];

/* true, yes, on, false, no, off in any case; false: none of them. */
bool conf_parse_bool(const char *text, bool *out);
/* Appends a number as people read it: "7 messages", "10240 KiB = 10 MiB". */
void conf_print_int(const struct conf_attribute *attribute, int64_t number, struct buf *out);
/* False if the number was probably meant in another unit. Unless the attribute names its usual
 * range, that is a time or size which is 60 times its default, or a sixtieth of it. */
bool conf_is_plausible(const struct conf_attribute *attribute, int64_t number);
/* Returns a time as an attribute stores it, in which "tomorrow" has become a date, or NULL if it is
 * none. With as_day only its day in UTC is kept. */
json_t *conf_stored_time(const char *text, bool as_day);
/* The items of a list: those of an array, or of the text that shows one, "a, b". A new reference.
 */
json_t *conf_list_items(enum conf_type type, const json_t *value);

/* Printable ASCII, or 0x and pairs of hex digits. Returns the number of octets, -1: not that. */
int conf_selector_parse(const char *text, uint8_t octets[CONF_SELECTOR_MAX]);
bool conf_is_address(const char *text);    /* IPv4 or IPv6 */
bool conf_is_link_local(const char *text); /* IPv6 fe80::/10 */
bool conf_is_prefix(const char *text);     /* address/bits without bits beyond the prefix */
bool conf_is_host_name(const char *text);  /* RFC 1123; all-numeric last labels are no names */
bool conf_is_country(const char *text);    /* two letters or three digits */
bool conf_is_domain(const char *text);     /* 0..16 characters of PrintableString */
/* why gets one line when it is none. */
enum { CONF_WHY = 512 };
bool conf_is_oraddr(const char *text, char why[CONF_WHY]);
/* An O/R address whose values may hold the wildcards * and %; or * alone. */
bool conf_is_space(const char *text, char why[CONF_WHY]);
/* Reads "P=ACME; A= ; C=GB" as {country, admd, prmd}, without the members that are blank, and with
 * "organization" if there is an O. The values are not checked yet. NULL: why says what is wrong. */
json_t *conf_domain_parse(const char *text, char why[CONF_WHY]);
/* That text of a GDI in its normal form, as a JSON string. */
json_t *conf_domain_text(const json_t *gdi);
/* The canonical form of an O/R address, to be free()d; NULL: not an address, or no memory. */
char *conf_oraddr_key(const char *text);
