/* SPDX-License-Identifier: Apache-2.0 */
/* The structure of an address map, and the internal functions of internet/mixer/address. A function
 * that tries one mapping rule returns X4_ENOTFOUND if the rule does not apply. */
#pragma once

#include "base/limits.h"
#include "base/sorted.h"
#include "internet/mixer/address/mailbox.h"
#include "internet/mixer/address/map.h"
#include "oraddr/charset.h"
#include "oraddr/group.h"

/* ---- prefix.c: the hierarchy C, ADMD, PRMD, O, OU1 to OU4 ------------------------------------ */

enum { ADDRESS_LEVELS = OR_OU + 4 };

struct address_prefix {
    struct slice level[ADDRESS_LEVELS]; /* an absent slice marks an omitted level */
    unsigned depth;
};

/* Returns the attribute's level in the hierarchy, or a value of at least ADDRESS_LEVELS for other
 * attributes. */
unsigned address_level(const struct or_attribute *item);
struct address_prefix address_prefix_of(const struct or_attributes *attributes);
int address_prefix_parse(struct slice text, struct arena *arena, struct address_prefix *out,
                         struct buf *why);
/* Builds the lookup key for a prefix. Each level ends in a line feed, so the key of a longer prefix
 * starts with the keys of all its shorter prefixes. */
int address_prefix_key(const struct address_prefix *prefix, struct arena *arena, struct slice *out);
/* Adds the labels of a subdomain, such as "sales.north.", as the next levels, from right to left.
 * Returns false at the first label that does not fit. */
bool address_prefix_extend(struct address_prefix *prefix, struct slice labels);
/* Combines a prefix and the remaining attributes into a complete O/R address. Returns X4_ENOTFOUND
 * if the result has no valid form or exceeds a size limit. */
int address_join(const struct address_prefix *prefix, const struct or_attributes *left,
                 struct arena *arena, struct or_address *out);

/* ---- map.c ----------------------------------------------------------------------------------- */

struct address_row {
    struct slice key;
    const char *name;
    struct slice internet, x400;         /* both sides of the mapping, as text */
    const struct address_prefix *prefix; /* used only in the RFC 2156 mapping tables */
};

/* One more index is derived from the configured tables: the domains of the gateways that
 * or-to-gateway names. */
enum { ADDRESS_OTHER_GATEWAYS = ADDRESS_TABLES, ADDRESS_INDEXES };

struct address_map {
    struct arena arena;
    struct slice domain, postmaster;
    struct address_prefix prefix;
    struct or_address gateway, null_sender;
    bool smtp_dda, long_local_parts;
    struct buf changes[ADDRESS_INDEXES]; /* arrays of struct sorted_change, until it is sealed */
    struct sorted rows[ADDRESS_INDEXES]; /* of struct address_row */
    struct route_table *relay_from, *trusted_gateways;
};

/* These return NULL if no row matches. The searches by domain and by prefix return the longest
 * match. */
const struct address_row *address_find(const struct address_map *map, unsigned table,
                                       struct slice key);
const struct address_row *address_find_domain(const struct address_map *map, unsigned table,
                                              struct slice domain);
const struct address_row *address_find_prefix(const struct address_map *map, unsigned table,
                                              struct slice key);
int address_key(const struct or_address *x400, struct arena *arena, struct slice *out);

/* ---- policy.c -------------------------------------------------------------------------------- */

extern const struct address_refusal address_malformed, address_too_long, address_not_ascii,
    address_unknown, address_encapsulated, address_not_ours, address_leads_back;

/* Returns true if all mail for this domain is routed to the gateway. */
bool address_is_x400_domain(const struct address_map *map, struct slice domain);

/* ---- forms.c --------------------------------------------------------------------------------- */

/* These read and write the local parts /S=Smith/O=Acme/ ("std") and Ann.M.Smith ("name"). */
int address_read_local(struct slice local, struct arena *arena, struct or_attributes *out);
int address_write_std(const struct or_attributes *left, struct arena *arena, struct slice *out);
int address_write_name(const struct or_attributes *left, struct arena *arena, struct slice *out);
void address_drop_blank_admd(struct or_attributes *attributes);

bool address_is_imcea(struct slice local);
/* Returns X4_EDENIED if the encapsulated address type is not X400. */
int address_read_imcea(struct slice local, struct arena *arena, struct or_address *out);

bool address_has_dda(const struct or_attributes *attributes);
int address_read_dda(const struct or_attributes *attributes, struct arena *arena,
                     struct address_mailbox *out);
/* Returns X4_EUNSUPP if the address is not ASCII, and X4_EBOUNDS if it is too long. */
int address_write_dda(struct slice internet, bool smtp, struct arena *arena,
                      struct or_attributes *out);

/* ---- short.c --------------------------------------------------------------------------------- */

bool address_is_short(struct slice local);
int address_read_short(const struct mixer_memory *memory, struct slice local, struct arena *arena,
                       struct or_address *out);
int address_write_short(const struct mixer_memory *memory, const struct or_address *x400,
                        struct arena *arena, struct slice *out);

/* ---- to_x400.c, to_internet.c ---------------------------------------------------------------- */

/* The state of mapping one address. */
struct address_task {
    const struct address_map *map;
    const struct mixer_memory *memory;
    enum address_role role;
    bool is_untrusted;   /* see struct address_mapper */
    struct arena *arena; /* private to this task, since a heading may have thousands of addresses */
    struct address_mailbox mailbox;
    const struct address_row *row; /* the table entry for the domain, or NULL */
    struct address_result result;
};

/* Finds the O/R address of the X.400 user that t->mailbox stands for. This tries every rule except
 * the last resort of putting the address into a domain-defined attribute (stage II of RFC 2156
 * 4.3.4). */
int address_recognize(struct address_task *t);
