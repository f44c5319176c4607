/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the AFTN address mapping tables that apply at a given time.
 *
 * Each aftn-tables object is one edition of the published tables, and applies from its start time
 * until the next edition starts. The aftn-user objects are part of every edition. A snapshot builds
 * all editions in advance, so switching editions needs no work. The tables are shared by all sites,
 * live as long as the snapshot, and may be used on any thread. */
#pragma once

#include "aviation/amhs/address/address.h"
#include "conf/directory/directory.h"
#include "conf/schema/dependent.h"

struct conf_aftn_edition {
    const struct amhs_tables *tables; /* NULL if the directory has neither tables nor users */
    const struct conf_object *object; /* NULL before the first edition */
    int64_t from_ms, until_ms;        /* validity period; INT64_MIN or INT64_MAX if unbounded */
};

/* Returns the edition that applies at the given wall-clock time. */
struct conf_aftn_edition conf_aftn_edition(const struct directory *directory, int64_t at_ms);
/* Returns the current tables, for addresses that a user enters or views. */
const struct amhs_tables *conf_aftn_tables_now(const struct directory *directory);

/* The rows of an edition need several times more memory as JSON than as tables. A gateway therefore
 * receives the aftn-tables objects without their rows, and fetches the rows a page at a time. */

/* Returns the response to GET /v1/aftn/editions, or NULL if out of memory. */
json_t *conf_aftn_editions_json(const struct directory *directory);
/* Builds the response to GET /v1/aftn/rows. Returns X4_OK, X4_ENOMEM, or X4_ENOTFOUND if no edition
 * has this version. */
int conf_aftn_rows_json(const struct directory *directory, const char *version, size_t offset,
                        json_t **page);
/* Calls add() to load the rows of each edition, in a snapshot that is not yet in use. Rows are
 * shared with `before` (which may be NULL) where possible. Returns the first error from add(). */
int conf_aftn_fill(struct directory *directory, const struct directory *before,
                   int (*add)(void *ctx, const char *dn, struct amhs_tables *tables), void *ctx);

/* Operators send messages from the gateway's own AFTN address, so replies must reach the control
 * position. If a gateway's AFTN address maps to `address`, sets *holder to the recipient that is
 * its control position, and otherwise to NULL. Returns X4_OK or X4_ENOMEM. */
int conf_aftn_find_position(const struct directory *directory, const struct or_address *address,
                            const struct conf_object **holder);

/* Returns true if the gateway uses the extended ATS service for this AFTN address. */
bool conf_aftn_is_extended(const struct conf_object *gateway, const char *letters);

/* The minimum server settings for an AFTN centre. The last entry has a NULL attribute. */
extern const struct conf_aftn_minimum {
    const char *attribute;
    int value;
    const char *words;
} conf_aftn_minimums[];
/* Raises a server's attributes to conf_aftn_minimums, and enables its archive. */
int conf_aftn_raise_to_minimums(json_t *server);
/* Returns true if the server's site has AFTN address tables, or an AFTN or SWIM gateway. */
bool conf_aftn_is_centre(const struct directory *directory, const struct conf_object *server);

/* The default costs of a centre's routes. A route that the operator adds costs 1, and so comes
 * before all of these. */
enum {
    CONF_AFTN_MAIN_COST = 10,      /* a row of the routing table */
    CONF_AFTN_NEIGHBOUR_COST = 20, /* a neighbour's own domain, from its connection details */
    CONF_AFTN_ALTERNATE_COST = 60, /* the alternate in a row of the routing table */
};

/* Returns true if the configuration has an AFTN or SWIM gateway, AFTN tables, the ADMD ICAO, or a
 * connector for air traffic. Elsewhere, "PRI: SS" is only text that anybody can write. */
bool conf_has_air_traffic(const struct directory *directory);
