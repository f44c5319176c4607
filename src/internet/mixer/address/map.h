/* SPDX-License-Identifier: Apache-2.0 */
/* The address map holds a gateway's address configuration: its own addresses, the aliases, the
 * mapping tables of RFC 2156 4.2, and the relay restrictions. A map is filled and then sealed,
 * after which it is immutable. It copies all its input. This module also parses tables in the text
 * format of RFC 2156 appendix F, either into a map or line by line.
 *
 * On failure, a function appends a one-line explanation to why, which may be NULL. It returns
 * X4_EINVAL if the Internet side of an entry is invalid, X4_ESYNTAX if the X.400 side is invalid,
 * X4_EDUP for two entries with the same key, or X4_ENOMEM. */
#pragma once

#include "internet/mixer/address/address.h"

struct address_options {
    const char *domain;  /* for example, x400.example.com */
    const char *gateway; /* for example, O=MailGate; P=Acme; A=NetOne; C=XA */
    /* O/R address for postmaster at our domains. If NULL, postmaster is mapped like any other
     * name. */
    const char *postmaster;
    bool smtp_dda;         /* use the DDA type SMTP, as Exchange does, instead of RFC-822 */
    bool long_local_parts; /* allow local parts over 64 octets instead of using short addresses */
};

enum address_table {
    ADDRESS_DOMAIN_TO_OR,
    ADDRESS_OR_TO_DOMAIN,
    ADDRESS_DOMAIN_TO_GATEWAY,
    ADDRESS_OR_TO_GATEWAY,
    ADDRESS_ALIAS_TO_X400,
    ADDRESS_ALIAS_TO_INTERNET,
    ADDRESS_LOCAL_DOMAINS, /* entries are domains */
    ADDRESS_ALLOW_FROM,    /* entries are domains or addresses; an empty table allows everyone */
    /* entries are address spaces; defaults to the gateway's management domain */
    ADDRESS_RELAY_FROM,
    ADDRESS_TRUSTED_GATEWAYS, /* entries are address spaces */
    ADDRESS_TABLES
};

struct address_line {
    enum address_table table;
    const char *name;     /* identifies the entry in messages; may be NULL */
    const char *internet; /* a domain, or a full address for an alias */
    const char *x400;     /* a prefix (O=@ omits a level), or a full address for an alias */
    bool is_two_way;      /* for ADDRESS_ALIAS_TO_INTERNET: also add the reverse mapping */
    bool is_removed;      /* for an alias of the earlier map; see address_map_seal_after() */
};

int address_map_new(const struct address_options *options, struct address_map **out,
                    struct buf *why);
int address_map_add(struct address_map *map, const struct address_line *line, struct buf *why);
int address_map_seal(struct address_map *map, struct buf *why);
/* Like address_map_seal(), but applies the added and removed aliases to those of an earlier map,
 * which may be NULL. The time depends on the number of changes, and not on that of aliases. */
int address_map_seal_after(struct address_map *map, const struct address_map *earlier,
                           struct buf *why);
void address_map_free(struct address_map **map);

/* Looks up an RFC 2156 table by name, such as "or-to-domain". Returns ADDRESS_TABLES if the name is
 * unknown. */
enum address_table address_table_find(struct slice name);
/* Parses text in the format of appendix F, and invokes the callback for every entry, with a name
 * such as "line 7". Entries before the first "[...]" heading belong to table. If table is
 * ADDRESS_TABLES, their syntax selects domain-to-or or or-to-domain. */
typedef int address_line_fn(void *ctx, const struct address_line *line, struct buf *why);
int address_tables_read(struct slice text, enum address_table table, address_line_fn *each,
                        void *ctx, struct buf *why);
