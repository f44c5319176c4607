/* SPDX-License-Identifier: Apache-2.0 */
/* Maps Internet addresses to O/R addresses and back (RFC 2156 4.3), and checks which senders may
 * use the gateway for which destinations. Also provides helpers for identifiers and notifications,
 * such as printing an O/R address and computing a digest.
 *
 * Envelope and heading addresses follow the same rules, so that "reply to all" works. The result
 * depends only on the address, the configured map (map.h) and the short addresses that the gateway
 * has issued (short.c). */
#pragma once

#include "internet/mixer/address/memory.h"
#include "oraddr/oraddr.h"

struct address_map; /* map.h */

/* Where an address appears in a message. The role determines which mappings are allowed. */
enum address_role {
    ADDRESS_HEADING,    /* To, Cc, Reply-To, or in a notification; may use a preferred gateway */
    ADDRESS_ORIGINATOR, /* envelope sender; in mail to the Internet, also From and Sender */
    ADDRESS_RECIPIENT,  /* envelope recipient; rejected if it would cause relaying or a loop */
};

enum address_rule {
    ADDRESS_BY_NONE, /* not a valid address */
    ADDRESS_BY_ALIAS,
    ADDRESS_BY_SHORT,      /* a stored short address, which starts with "x4." */
    ADDRESS_BY_IMCEA,      /* Exchange's encapsulation */
    ADDRESS_BY_LOCAL_PART, /* the local part contains the whole O/R address */
    ADDRESS_BY_TABLE,      /* the domain maps to the top-level O/R attributes */
    ADDRESS_BY_PREFERRED_GATEWAY,
    ADDRESS_BY_DDA, /* the Internet address is in a domain-defined attribute */
    ADDRESS_BY_POSTMASTER,
    /* <>, which maps to S=Mailer-Daemon at the gateway. Mail to this address is discarded. */
    ADDRESS_BY_NULL_SENDER,
};
const char *address_rule_name(enum address_rule rule); /* such as "preferred-gateway" */
const char *address_rule_text(enum address_rule rule); /* a description for operators */

/* The reason for rejecting an address, as both SMTP and X.400 codes. */
struct address_refusal {
    unsigned code;                    /* SMTP reply code, such as 550 */
    unsigned class_, subject, detail; /* enhanced status code (RFC 3463), such as 5.7.1 */
    int reason, diagnostic;           /* X.411 non-delivery codes */
    const char *text;                 /* PrintableString */
};

struct address_result {
    const struct address_refusal *refusal; /* NULL if the mapping succeeded */
    enum address_rule rule;
    const char *line;    /* name of the alias or table entry that was used, or NULL */
    struct or_name x400; /* ready for ber_encode() */
    /* local@domain, NUL-terminated and quoted as needed, without angle brackets or control
     * characters. It is ASCII unless it comes from a non-ASCII alias. Empty for the null sender in
     * an envelope. */
    struct slice internet;
};

struct address_mapper {
    const struct address_map *map;
    /* If NULL, short addresses are generated but not stored or looked up. */
    const struct mixer_memory *memory;
    /* The Internet address comes from an unauthenticated sender, so it must not be mapped to an
     * X.400 user. */
    bool is_untrusted;
    /* Use a short address instead of one that needs quotes. Either form maps back to X.400. */
    bool avoids_quotes;
};

/* If the address is rejected, these functions return X4_OK and set out->refusal; in a heading, the
 * caller then keeps only the free-form name. *out points into the input, the map and the arena.
 * Errors: X4_ENOMEM, and errors from the stored tables (mapper->memory).
 *
 * internet is an SMTP mailbox in UTF-8, with quoting but without angle brackets. An empty value
 * means the null sender. */
int address_to_x400(const struct address_mapper *mapper, struct slice internet,
                    enum address_role role, struct arena *arena, struct address_result *out);
int address_to_internet(const struct address_mapper *mapper, const struct or_address *x400,
                        enum address_role role, struct arena *arena, struct address_result *out);

/* Checks a reverse path against allow-from. Returns NULL if the sender may send to X.400. The null
 * sender is always allowed. */
const struct address_refusal *address_check_sender(const struct address_map *map,
                                                   struct slice internet);
/* Returns true if no allow-from is configured, so that everybody may send to X.400. */
bool address_allows_all(const struct address_map *map);
/* Sets *trusted if the address matches trusted-gateways. Error: X4_ENOMEM. */
int address_check_trusted(const struct address_map *map, const struct or_address *x400,
                          bool *trusted);
/* Sets *own if the address is in the gateway's own management domain. Error: X4_ENOMEM. */
int address_check_own(const struct address_map *map, const struct or_address *x400, bool *own);

struct address_place {
    bool is_at_gateway; /* It is directly below the gateway's O/R address. */
    bool is_internet;   /* It contains an Internet address, or stands for the null sender. */
    bool is_mapped;     /* A mapping gives the gateway's O/R address to X.400 users too. */
    unsigned depth;     /* the number of levels in the gateway's O/R address */
};
/* Describes where an O/R address lies relative to the gateway's. Error: X4_ENOMEM. */
int address_locate(const struct address_map *map, const struct or_address *x400,
                   struct arena *arena, struct address_place *out);

/* Uses local-domains and relay-from to check whether an originator may send to a recipient that
 * address_to_internet() has mapped, and sets recipient->refusal if not. A NULL originator is
 * treated as untrusted. Error: X4_ENOMEM. */
int address_check_relay(const struct address_map *map, const struct or_address *originator,
                        struct address_result *recipient);

/* Returns true if the Internet address is in the gateway's domain, or in a domain that is mapped to
 * X.400. These are the domains for which the site receives bounces and signs mail. */
bool address_is_in_own_domain(const struct address_map *map, struct slice internet);

/* Returns true if the mail server passes mail for this address to the gateway, which excludes
 * local-domains. */
bool address_is_for_x400(const struct address_map *map, struct slice internet);

const char *address_map_domain(const struct address_map *map);
const struct or_address *address_map_gateway(const struct address_map *map);
const struct or_address *address_map_null_sender(const struct address_map *map);

/* ---- helpers shared with identifiers and notifications --------------------------------------- */

/* Appends the address as unquoted ASCII in the form /S=Smith/O=Acme/ADMD= /C=XA/ (RFC 2156 4.1.3),
 * which or_address_parse() accepts. Returns X4_EUNSUPP, and appends nothing, if the address has
 * characters outside T.61. */
int address_print_std(const struct or_address *x400, bool with_blank_admd, struct buf *out);
/* Returns true if the text can be used as a local part without quoting. */
bool address_is_dot_atom(struct slice text);
/* Writes the first len (at most 52) characters of the data's SHA-256 in lower-case base 32, and a
 * NUL. Error: X4_ENOMEM. */
int address_digest(struct slice data, size_t len, char *out);
