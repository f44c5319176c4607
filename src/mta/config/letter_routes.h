/* SPDX-License-Identifier: Apache-2.0 */
/* Routing by AFTN address prefix. The routes come from the aftn-routes attribute of connectors, and
 * from the routing table in an edition of the AFTN tables, which refers to connectors by their
 * aftn-centre. An O/R address is converted to an AFTN address at routing time, so nothing has to be
 * rebuilt when a new edition takes effect.
 *
 * The longest prefix wins. A domain's address space ranks like the prefix that the register assigns
 * to the domain, so either kind of route can be the alternate route for the other. */
#pragma once

#include "conf/directory/index/aftn.h"
#include "mta/config/settings.h"

/* A table of AFTN routes, sorted by prefix (the `space` member of each row) and then by cost. */
struct mta_letter_table {
    const struct mta_letter_table *next;
    const struct conf_object *edition; /* NULL: for editions without a routing table */
    struct route_candidate *rows;
    size_t count;
};

/* AFTN routes are numbered after the address spaces, so the row number shows the kind of route. */
enum { MTA_ROWS_MANUAL = ROUTE_ROWS_MAX, MTA_ROWS_IMPORTED = 100 * ROUTE_ROWS_MAX };

static inline bool mta_is_by_letters(const struct route_candidate *row)
{
    return row->row >= MTA_ROWS_MANUAL;
}

/* Creates s->letter_tables from s->next_hops. May fail with X4_ENOMEM. */
int mta_letter_tables_make(struct mta_settings *s);
/* Returns the table in effect at a wall-clock time. It may be empty, but is never NULL. */
const struct mta_letter_table *mta_letter_table(const struct mta_settings *s, int64_t at_ms);

/* The address spaces and AFTN routes that match an address. */
struct mta_matches {
    struct route_matches all;          /* the most specific first */
    const struct route_match *longest; /* the first AFTN route in `all`, or NULL */
    char letters[AMHS_LETTERS + 1];    /* the AFTN address; valid if `longest` is set */
    size_t domain_letters;             /* see amhs_domain_letters(); valid if `longest` is set */
    bool is_narrowed;                  /* some matching routes have been removed */
    /* Only mta_match_letters() sets these. They describe a sample address with the prefix. */
    const struct or_address *sample;
    bool is_among_mailboxes;
};

/* Finds the routes for an O/R address. Returns X4_OK or X4_ENOMEM. */
int mta_match_address(const struct mta_settings *s, int64_t at_ms, const struct or_address *to,
                      struct arena *arena, struct mta_matches *out);
/* Finds the routes for an AFTN prefix of one to eight capital letters, ignoring routes for longer
 * prefixes. Returns X4_OK or X4_ENOMEM. */
int mta_match_letters(const struct mta_settings *s, int64_t at_ms, struct slice letters,
                      struct arena *arena, struct mta_matches *out);

/* Returns 1 if the tables map the address to an AFTN address, 0 if not, or X4_ENOMEM. */
int mta_has_aftn_address(const struct mta_settings *s, int64_t at_ms,
                         const struct or_address *address);

/* Returns true for an AFTN route to a single location, or to some of its stations. */
static inline bool mta_names_location(const struct route_candidate *row)
{
    return mta_is_by_letters(row) && row->space.len >= AMHS_LETTERS / 2;
}

/* Returns true for an address space that covers more than one domain. */
static inline bool mta_is_wide_space(const struct route_match *route)
{
    return !mta_is_by_letters(route->rows) && route->extent == ROUTE_WIDE;
}

/* Removes the route at this index of matches->all. */
void mta_matches_remove(struct mta_matches *matches, size_t index);
