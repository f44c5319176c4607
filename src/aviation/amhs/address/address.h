/* SPDX-License-Identifier: Apache-2.0 */
/* Maps between eight-letter AFTN addresses (`letters` in identifiers) and AMHS O/R addresses, using
 * the user table and the XF and CAAS schemes (ICAO Doc 9880 Part IIB, 2.5.1, 4.4.2.1.4 and
 * 4.5.2.2.6).
 *
 * Tables are filled row by row and then sealed. Sealed tables are immutable, so any thread may use
 * them. This module uses no I/O and no clock: conf/directory/index/aftn.h selects the tables that
 * are valid at a given time. */
#pragma once

#include "oraddr/oraddr.h"

enum { AMHS_LETTERS = 8 };

/* Returns true if the text consists of eight letters, in upper or lower case. */
bool amhs_is_aftn_address(struct slice text);

/* ---- tables ---------------------------------------------------------------------------------- */

/* A row is a text with semicolons between its fields. In a pattern, "*" is any letter. */
enum amhs_table {
    AMHS_DOMAINS,   /* AA;XX;ICAO;AMHSLAND-1;CAAS: pattern, C, A, P, and XF or CAAS */
    AMHS_LOCATIONS, /* XX;ICAO;AMHSLAND-1;AA-REGION;AA**: C, A, P, O, and a location's pattern */
    AMHS_USERS,     /* AAAATWRX;S=Duty; O=Tower; P=AMHSLAND-1; A=ICAO; C=XX */
    AMHS_OWN_USERS, /* like AMHS_USERS, but maintained locally; overrides the published rows */
    AMHS_TABLE_COUNT,
};
/* Returns "domains", "locations", "users" or "own-users". */
const char *amhs_table_name(enum amhs_table table);

struct amhs_tables;

/* Returns empty tables, or NULL if there is no memory. */
struct amhs_tables *amhs_tables_new(void);
/* Makes `tables` share identical rows with two sealed tables instead of copying them, since
 * consecutive editions differ little. `lender` and `other` may be NULL, and must remain valid until
 * `tables` is sealed. */
void amhs_tables_share_rows(struct amhs_tables *tables, const struct amhs_tables *lender,
                            const struct amhs_tables *other);
/* Adds a copy of a row. Returns X4_ENOMEM, or X4_ESYNTAX for an invalid row, with the reason in
 * `why`. */
int amhs_tables_add(struct amhs_tables *tables, enum amhs_table table, struct slice row,
                    struct buf *why);
void amhs_tables_seal(struct amhs_tables *tables);
void amhs_tables_free(struct amhs_tables **tables);

/* Called for each pair of rows in sealed tables that map the same AFTN address to different
 * results. Such a conflict is not an error, but the address cannot be mapped. */
typedef void amhs_conflict_fn(void *ctx, enum amhs_table table, const char *row, const char *other);
void amhs_tables_conflicts(const struct amhs_tables *tables, amhs_conflict_fn *each, void *ctx);

/* ---- mapping --------------------------------------------------------------------------------- */

enum amhs_rule { AMHS_UNMAPPED, AMHS_BY_USER, AMHS_BY_XF, AMHS_BY_CAAS };

struct amhs_mapped {
    enum amhs_rule rule;
    const char *why;                /* a constant string that explains the result or the failure */
    char letters[AMHS_LETTERS + 1]; /* the AFTN address in upper case, or empty */
    struct or_name name;            /* the result of amhs_to_or(), allocated in the arena */
    /* the matching row of each table, or NULL; owned by the tables */
    const char *rows[AMHS_TABLE_COUNT];
    /* Set by amhs_to_letters() if the AFTN address does not map back to the same O/R address. The
     * message is still delivered, and the operator is notified. */
    bool is_asymmetric;
};

/* Both return X4_OK, X4_ENOTFOUND if the address cannot be mapped, or X4_ENOMEM. They always fill
 * *out. Tables that are NULL are empty. */
int amhs_to_or(const struct amhs_tables *tables, struct slice letters, struct arena *arena,
               struct amhs_mapped *out);
int amhs_to_letters(const struct amhs_tables *tables, const struct or_address *address,
                    struct amhs_mapped *out);
/* Returns false if amhs_to_letters() certainly cannot map the address with this or_address_key().
 * This takes a small part of the time that parsing the address would. */
bool amhs_may_map_key(const struct amhs_tables *tables, struct slice key);

/* Implements the or_user_letters() callback for sealed tables. The result is valid until the next
 * call on the same thread. */
const char *amhs_user_letters(void *tables, const char *address);
/* Makes oraddr/readable.h display the AFTN addresses from these user tables on the calling thread.
 * Pass NULL to turn this off. */
void amhs_show_user_letters(const struct amhs_tables *tables);

/* ---- for routing ----------------------------------------------------------------------------- */

/* Returns how many leading letters of an upper-case AFTN address determine its domain in the domain
 * table, or 0 if it has no domain. */
size_t amhs_domain_letters(const struct amhs_tables *tables, const char *letters);
/* After amhs_to_or() has failed, builds an O/R address from just the matching domain, if there was
 * one. Fails only with X4_ENOMEM. */
int amhs_domain_address(struct amhs_mapped *mapped, struct arena *arena);

struct amhs_domain {
    struct slice country, admd, prmd; /* `prmd` may be empty. */
};
typedef int amhs_domain_fn(void *ctx, struct amhs_domain domain);
/* Calls each() for every domain that occurs in the sealed user tables, even if the domain table
 * lacks it. A domain is reported once per user table, and its slices are only valid during the
 * callback. Returns the first error of each(), or X4_ENOMEM. */
int amhs_each_user_domain(const struct amhs_tables *tables, amhs_domain_fn *each, void *ctx);

/* Returns true if the text is an AFTN address prefix: one to eight capital letters. */
bool amhs_is_beginning(struct slice text);
/* Returns true if any AFTN address with this prefix can be mapped. Wildcards can make the search
 * long, so it decrements *steps, and returns true when no steps are left. */
bool amhs_maps_any(const struct amhs_tables *tables, struct slice beginning, int *steps);

/* A row of a routing table, such as BA;BAAA;CAAA: an AFTN address prefix, followed by the main and
 * the alternate neighbouring centre. */
struct amhs_route {
    struct slice letters, main, alternate; /* `alternate` may be empty. */
    const char *fault;                     /* why the row is invalid, or NULL */
};
struct amhs_route amhs_route_read(struct slice row);
