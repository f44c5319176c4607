/* SPDX-License-Identifier: Apache-2.0 */
/* The fields of the rows of the address tables, and the indexes in which they are looked up. */
#pragma once

#include "amhs/address/address.h"

enum { AMHS_FIELDS = 5, AMHS_LOCATION_LETTERS = 4 };
enum { DOMAIN_PATTERN, DOMAIN_C, DOMAIN_A, DOMAIN_P, DOMAIN_SCHEME };
enum { LOCATION_C, LOCATION_A, LOCATION_P, LOCATION_O, LOCATION_PATTERN };
enum { USER_LETTERS, USER_ADDRESS };

/* The characters of an address that a row of the domains may name, from the most exact form to the
 * least, and ending with NULL. */
extern const char *const amhs_domain_shapes[];

/* Keys and results are folded, so they are compared with strcmp(). */
struct amhs_entry {
    const char *key, *result;
    const char *row;
};

/* Each index is an array of entries, sorted by key and then by result. */
struct amhs_tables {
    struct arena texts;
    struct arena scratch;             /* for the row that is being added */
    const struct amhs_tables *lender; /* or NULL */
    struct buf by_letters[AMHS_TABLE_COUNT];
    struct buf by_address[AMHS_TABLE_COUNT]; /* of users; the key is that of or_address_key() */
};

struct amhs_hit {
    const struct amhs_entry *entry; /* NULL: no row has the key */
    bool is_ambiguous;              /* Another row has the same key and another result. */
};
struct amhs_hit amhs_index_find(const struct buf *index, const char *key);

/* Splits a row into its fields. False: it has too few or too many. */
bool amhs_row_split(enum amhs_table table, struct slice row, struct slice fields[AMHS_FIELDS]);

/* Joins fields that have been checked into a key, in upper case. The key of a location is its
 * pattern followed by C, A and P, and that of a domain or a user is its pattern or letters. */
enum { AMHS_KEY_SIZE = 128 };
void amhs_key_join(const struct slice *fields, size_t count, char key[AMHS_KEY_SIZE]);
