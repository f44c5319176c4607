/* SPDX-License-Identifier: Apache-2.0 */
/* Internet addresses to O/R addresses and back (RFC 2156 4.3), and who may send where.
 *
 * Envelope and heading go by the same rules, so that a reply to all arrives. The result depends on
 * the address, the map and the kept short addresses alone. */
#pragma once

#include "mixer/address/memory.h"
#include "oraddr/oraddr.h"

struct address_map; /* map.h */

/* Where the address stands. */
enum address_role {
    ADDRESS_HEADING,    /* To, Cc, Reply-To, or named in a notice: may use a preferred gateway */
    ADDRESS_ORIGINATOR, /* of the envelope; towards the Internet also From and Sender */
    ADDRESS_RECIPIENT,  /* of the envelope: refused if it would relay or lead back */
};

enum address_rule {
    ADDRESS_BY_NONE, /* it is no address */
    ADDRESS_BY_ALIAS,
    ADDRESS_BY_SHORT,      /* x4.…, a kept short address */
    ADDRESS_BY_IMCEA,      /* Exchange's encapsulation */
    ADDRESS_BY_LOCAL_PART, /* the whole O/R address is left of the @ */
    ADDRESS_BY_TABLE,      /* a domain stands for the upper attributes */
    ADDRESS_BY_PREFERRED_GATEWAY,
    ADDRESS_BY_DDA, /* the Internet address is in a domain-defined attribute */
    ADDRESS_BY_POSTMASTER,
    ADDRESS_BY_NULL_SENDER, /* <>, and S=Mailer-Daemon at the gateway: discard what is sent there */
};
const char *address_rule_name(enum address_rule rule); /* "preferred-gateway" */
const char *address_rule_text(enum address_rule rule); /* a sentence */

/* What to say on either side. */
struct address_refusal {
    unsigned code;                    /* of SMTP: 550 */
    unsigned class_, subject, detail; /* RFC 3463: 5.7.1 */
    int reason, diagnostic;           /* X.411 */
    const char *text;                 /* PrintableString */
};

struct address_result {
    const struct address_refusal *refusal; /* NULL: it is mapped */
    enum address_rule rule;
    const char *line;    /* name of the alias or table line that took part; NULL: none */
    struct or_name x400; /* ready for ber_encode() */
    /* local@domain, quoted as needed, without angle brackets and control characters, followed by a
     * NUL. ASCII, unless an alias says otherwise. Empty: the null sender in an envelope. */
    struct slice internet;
};

struct address_mapper {
    const struct address_map *map;
    const struct mixer_memory *memory; /* NULL: short addresses are made, but not kept or read */
};

/* A refused address is X4_OK with out->refusal; in a heading, keep its free-form name then. *out
 * borrows the input, the map and the arena. Errors: X4_ENOMEM, those of the memory.
 *
 * internet: a mailbox as SMTP has it, in UTF-8, with its quotes, without angle brackets; empty is
 * the null sender. */
int address_to_x400(const struct address_mapper *mapper, struct slice internet,
                    enum address_role role, struct arena *arena, struct address_result *out);
int address_to_internet(const struct address_mapper *mapper, const struct or_address *x400,
                        enum address_role role, struct arena *arena, struct address_result *out);

/* May this reverse path send to X.400 (allow-from)? The null sender may. NULL: yes. */
const struct address_refusal *address_check_sender(const struct address_map *map,
                                                   struct slice internet);
/* Is there no allow-from? */
bool address_allows_all(const struct address_map *map);
/* Is this address in trusted-gateways? X4_ENOMEM. */
int address_check_trusted(const struct address_map *map, const struct or_address *x400,
                          bool *trusted);
/* May this originator send to a result of address_to_internet() (local-domains, relay-from)? If
 * not, recipient->refusal is set. originator NULL: a stranger. X4_ENOMEM. */
int address_check_relay(const struct address_map *map, const struct or_address *originator,
                        struct address_result *recipient);

const char *address_map_domain(const struct address_map *map);
const struct or_address *address_map_gateway(const struct address_map *map);
const struct or_address *address_map_null_sender(const struct address_map *map);

/* ---- pieces that identifiers and notices use too --------------------------------------------- */

/* Appends /S=Smith/O=Acme/ADMD= /C=XA/ in ASCII, unquoted (RFC 2156 4.1.3); or_address_parse()
 * reads it. X4_EUNSUPP: the address has characters beyond T.61; nothing is appended. */
int address_print_std(const struct or_address *x400, bool with_blank_admd, struct buf *out);
/* Can this stand left of the @ without quotes? */
bool address_is_dot_atom(struct slice text);
/* The first len (at most 52) characters of SHA-256 in lower-case base 32, and a NUL. X4_ENOMEM. */
int address_digest(struct slice data, size_t len, char *out);
