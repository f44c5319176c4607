/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the tables by which AFTN addresses are mapped at a given time.
 *
 * Each object of the class aftn-tables is one edition of the published tables, and holds from its
 * time until that of the next. The objects of the class aftn-user are part of every edition. A
 * snapshot of the directory has all editions ready, so nothing has to happen when one takes over.
 * They are the same for all sites, live as long as the snapshot, and may be used on any thread. */
#pragma once

#include "amhs/address/address.h"
#include "conf/directory/directory.h"

struct conf_aftn_edition {
    const struct amhs_tables *tables; /* NULL if the directory has neither tables nor users */
    const struct conf_object *object; /* NULL before the first edition */
    int64_t from_ms, until_ms;        /* INT64_MIN and INT64_MAX: there is no such limit */
};

/* The edition that holds at a time of the wall clock. */
struct conf_aftn_edition conf_aftn_edition(const struct directory *directory, int64_t at_ms);
/* The tables that hold now, for an address that somebody has just typed or is looking at. */
const struct amhs_tables *conf_aftn_tables_now(const struct directory *directory);

/* Returns a reference to a snapshot that maps alike, but whose objects of the class aftn-tables
 * have only their time, since their rows take more memory than the tables. No further snapshot may
 * be made from it. If there is nothing to save, or no memory, it is the same snapshot. */
struct directory *conf_aftn_without_rows(struct directory *directory);

/* Has this gateway the extended ATS service, and the recipient with these eight letters too? */
bool conf_aftn_is_extended(const struct conf_object *gateway, const char *letters);

/* The least values that the server of a centre needs, ending with one without an attribute. */
extern const struct conf_aftn_minimum {
    const char *attribute;
    int value;
    const char *words;
} conf_aftn_minimums[];
