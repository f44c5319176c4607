/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the editions of the AFTN address tables for a new snapshot of the directory. Building the
 * tables also validates their rows. */
#include "conf/directory/index/aftn.h"

#include "base/ascii.h"
#include "base/hash.h"
#include "base/json.h"
#include "base/limits.h"
#include "conf/directory/index/index.h"
#include "conf/directory/index/served.h"
#include "conf/schema/values.h"
#include "oraddr/attr.h"
#include "os/clock/clock.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum { EDITIONS_MAX = 16 };
enum { PAGE_ROWS = 500 }; /* of each table */

/* Snapshots share this until an edition or a user changes. The first edition has no object: it has
 * only the centre's own users, and holds before all others. */
struct aftn_editions {
    size_t count;
    struct edition {
        char dn[CONF_DN_MAX + 1]; /* empty for the first */
        struct amhs_tables *tables;
        int64_t from_ms;
        char version[sizeof("0123456789abcdef")]; /* a hash of the published rows */
    } items[EDITIONS_MAX + 1];
};

static const struct aftn_editions *editions_of(const struct directory *directory)
{
    static const struct aftn_editions none;

    return directory->indexes[INDEX_AFTN] ? directory->indexes[INDEX_AFTN]->aftn : &none;
}

static int add_row(struct amhs_tables *tables, enum amhs_table table, const char *row,
                   const struct conf_spot *spot)
{
    struct buf why;
    int error;

    buf_init(&why, CONF_ERROR_TEXT);
    error = row ? amhs_tables_add(tables, table, slice_str(row), &why) : X4_ENOMEM;
    if (error == X4_ESYNTAX && table == AMHS_OWN_USERS)
        conf_error_add(spot, "%.*s", SLICE_ARG(buf_view(&why)));
    else if (error == X4_ESYNTAX)
        conf_error_add(spot, "%.*s (in row %s)", SLICE_ARG(buf_view(&why)), row);
    buf_free(&why);
    return error == X4_ESYNTAX ? X4_OK : error;
}

static int add_own_users(const struct directory *directory, struct amhs_tables *tables,
                         struct conf_errors *errors)
{
    const struct conf_object *o = NULL;
    struct buf row;
    int error = X4_OK;

    buf_init(&row, CONF_FILE_MAX);
    while (!error && (o = directory_next(directory, CONF_AFTN_USER, o))) {
        const struct conf_spot spot = conf_spot_of(o, NULL, errors);

        buf_reset(&row);
        buf_printf(&row, "%s;%s", conf_dn_leaf(o->dn), conf_str(o, "or-address"));
        error = add_row(tables, AMHS_OWN_USERS, buf_cstr(&row), &spot);
    }
    buf_free(&row);
    return error;
}

static int add_published_rows(const struct conf_object *o, struct edition *edition,
                              struct conf_errors *errors)
{
    uint64_t hash = HASH_START;
    int error = X4_OK;

    for (enum amhs_table table = AMHS_DOMAINS; table <= AMHS_USERS; table++) {
        const struct conf_spot spot = conf_spot_of(o, amhs_table_name(table), errors);
        const json_t *rows = conf_value(o, amhs_table_name(table));

        for (size_t i = 0; !error && i < json_array_size(rows); i++) {
            const char *row = json_string_value(json_array_get(rows, i));

            error = add_row(edition->tables, table, row, &spot);
            hash = hash_unit(hash_octets(hash, slice_str(row)), table);
        }
    }
    snprintf(edition->version, sizeof(edition->version), "%016" PRIx64, hash);
    return error;
}

static bool can_add_edition(const struct aftn_editions *all, const struct conf_object *o,
                            int64_t from_ms, struct conf_errors *errors)
{
    const struct conf_spot spot = conf_spot_of(o, "from", errors);

    for (size_t i = 1; i < all->count; i++) {
        if (all->items[i].from_ms == from_ms)
            conf_error_add(&spot, "%s takes effect at the same time", all->items[i].dn);
    }
    if (all->count > EDITIONS_MAX)
        conf_error_add(&spot, "there are more than %d editions; remove old ones", EDITIONS_MAX);
    return errors->count == 0;
}

/* An edition shares rows with its neighbour, and with the one that had its time before the change.
 */
static void borrow(const struct aftn_editions *all, size_t i, const struct directory *before)
{
    amhs_tables_share_rows(all->items[i].tables, i ? all->items[i - 1].tables : NULL,
                           before ? conf_aftn_edition(before, all->items[i].from_ms).tables : NULL);
}

/* `o` is NULL for the initial edition, which applies before any published tables take effect. */
static int add_edition(const struct directory *before, const struct directory *directory,
                       const struct conf_object *o, struct conf_errors *errors)
{
    struct aftn_editions *all = directory->indexes[INDEX_AFTN]->aftn;
    struct edition made = {.tables = NULL};
    int error;

    if (!o || !conf_time(o, "from", false, &made.from_ms))
        made.from_ms = INT64_MIN;
    if (o && !can_add_edition(all, o, made.from_ms, errors))
        return X4_OK;
    made.tables = amhs_tables_new();
    if (!made.tables)
        return X4_ENOMEM;
    if (o)
        snprintf(made.dn, sizeof(made.dn), "%s", o->dn);
    assert(all->count <= EDITIONS_MAX && !o == (all->count == 0));
    all->items[all->count++] = made;
    borrow(all, all->count - 1, before);
    error = add_own_users(directory, made.tables, errors);
    if (!error && o)
        error = add_published_rows(o, &all->items[all->count - 1], errors);
    amhs_tables_seal(made.tables);
    return error;
}

int conf_index_aftn(struct conf_index *index, const struct directory *before,
                    const struct directory *after, struct conf_errors *errors)
{
    const struct conf_object *o = NULL;
    int error;

    index->aftn = calloc(1, sizeof(*index->aftn));
    error = index->aftn ? add_edition(before, after, NULL, errors) : X4_ENOMEM;
    while (!error && !errors->count && (o = directory_next(after, CONF_AFTN_TABLES, o)))
        error = add_edition(before, after, o, errors);
    return error;
}

void conf_clear_aftn(struct conf_index *index)
{
    for (size_t i = 0; index->aftn && i < index->aftn->count; i++)
        amhs_tables_free(&index->aftn->items[i].tables);
    free(index->aftn);
}

struct conf_aftn_edition conf_aftn_edition(const struct directory *directory, int64_t at_ms)
{
    struct conf_aftn_edition found = {.from_ms = INT64_MIN, .until_ms = INT64_MAX};

    for (size_t i = 0; i < editions_of(directory)->count; i++) {
        const struct edition *e = &editions_of(directory)->items[i];

        if (e->from_ms > at_ms && e->from_ms < found.until_ms)
            found.until_ms = e->from_ms;
        if (e->from_ms > at_ms || e->from_ms < found.from_ms)
            continue;
        found.tables = e->tables;
        found.object = *e->dn ? directory_find(directory, e->dn) : NULL;
        found.from_ms = e->from_ms;
    }
    return found;
}

const struct amhs_tables *conf_aftn_tables_now(const struct directory *directory)
{
    return directory->indexes[INDEX_AFTN] ? conf_aftn_edition(directory, clock_wall_ms()).tables
                                          : NULL;
}

int conf_aftn_find_position(const struct directory *directory, const struct or_address *address,
                            const struct conf_object **holder)
{
    const struct conf_object *gateway =
        directory->indexes[INDEX_AFTN] ? directory_next(directory, CONF_AFTN_GATEWAY, NULL) : NULL;
    struct amhs_mapped mapped;
    const int error =
        gateway ? amhs_to_letters(conf_aftn_tables_now(directory), address, &mapped) : X4_ENOTFOUND;
    char *key;

    *holder = NULL;
    if (error || mapped.is_asymmetric)
        return error == X4_ENOMEM ? error : X4_OK;
    while (gateway && strcmp(conf_str(gateway, "aftn-address"), mapped.letters) != 0)
        gateway = directory_next(directory, CONF_AFTN_GATEWAY, gateway);
    if (!gateway)
        return X4_OK;
    key = conf_oraddr_key(conf_str(gateway, "control-position"));
    if (!key)
        return X4_ENOMEM;
    *holder = directory_find_address(directory, key);
    free(key);
    return X4_OK;
}

/* ---- rows by the page ------------------------------------------------------------------------ */

json_t *conf_aftn_editions_json(const struct directory *directory)
{
    json_t *list = json_array();

    for (size_t i = 1; i < editions_of(directory)->count; i++) {
        const struct edition *e = &editions_of(directory)->items[i];
        const char *from = x4_json_text(directory_find(directory, e->dn)->json, "from");

        if (json_array_append_new(list, json_pack("{s:s, s:s*, s:s}", "object", e->dn, "from", from,
                                                  "version", e->version))) {
            json_decref(list);
            return NULL;
        }
    }
    return list;
}

static json_t *page_json(const struct conf_object *edition, size_t offset)
{
    const size_t end = offset + PAGE_ROWS;
    json_t *page = json_object();
    bool good = true;

    for (enum amhs_table table = AMHS_DOMAINS; good && table <= AMHS_USERS; table++) {
        const json_t *all = conf_value(edition, amhs_table_name(table));
        json_t *rows = json_array();

        good = !json_object_set_new(page, amhs_table_name(table), rows);
        for (size_t i = offset; good && i < end && i < json_array_size(all); i++)
            good = !json_array_append(rows, json_array_get(all, i));
        if (good && end < json_array_size(all))
            good = !json_object_set_new(page, "next", json_integer((json_int_t)end));
    }
    if (!good)
        json_decref(page);
    return good ? page : NULL;
}

int conf_aftn_rows_json(const struct directory *directory, const char *version, size_t offset,
                        json_t **page)
{
    *page = NULL;
    for (size_t i = 1; i < editions_of(directory)->count; i++) {
        if (strcmp(editions_of(directory)->items[i].version, version) == 0) {
            *page =
                page_json(directory_find(directory, editions_of(directory)->items[i].dn), offset);
            return *page ? X4_OK : X4_ENOMEM;
        }
    }
    return X4_ENOTFOUND;
}

int conf_aftn_fill(struct directory *directory, const struct directory *before,
                   int (*add)(void *ctx, const char *dn, struct amhs_tables *tables), void *ctx)
{
    const struct aftn_editions *all = editions_of(directory);
    int error = X4_OK;

    for (size_t i = 1; !error && i < all->count; i++) {
        borrow(all, i, before);
        error = add(ctx, all->items[i].dn, all->items[i].tables);
        amhs_tables_seal(all->items[i].tables);
    }
    return error;
}

/* ---- the gateway ----------------------------------------------------------------------------- */

/* Doc 9880 has logs and messages kept for 30 days (2.7, 3.2.3). Centres in Europe have agreed on a
 * lifetime of a week, so that nothing is returned while a neighbour is under maintenance. */
enum { KEPT_DAYS = 30, LIFETIME_MINUTES = 7 * 24 * 60 };

const struct conf_aftn_minimum conf_aftn_minimums[] = {
    {"message-timeout-urgent", LIFETIME_MINUTES, "7 days"},
    {"message-timeout-normal", LIFETIME_MINUTES, "7 days"},
    {"message-timeout-non-urgent", LIFETIME_MINUTES, "7 days"},
    {"tracking-retention", KEPT_DAYS, "30 days"},
    {"event-retention", KEPT_DAYS, "30 days"},
    {"archive-retention", KEPT_DAYS, "30 days"},
    {NULL},
};

int conf_aftn_raise_to_minimums(json_t *server)
{
    for (const struct conf_aftn_minimum *m = conf_aftn_minimums; m->attribute; m++) {
        const char *by_default = conf_attribute_find(conf_class(CONF_SERVER), m->attribute)->def;
        const json_t *given = json_object_get(server, m->attribute);
        const int64_t value = given ? json_integer_value(given) : strtoll(by_default, NULL, 10);

        if (value < m->value && json_object_set_new(server, m->attribute, json_integer(m->value)))
            return X4_ENOMEM;
    }
    return json_object_set_new(server, "archive", json_true()) ? X4_ENOMEM : X4_OK;
}

bool conf_aftn_is_centre(const struct directory *directory, const struct conf_object *server)
{
    const struct conf_object *site = directory_above(directory, server, CONF_SITE);

    return directory_next_within(directory, site, CONF_AFTN_TABLES, NULL) ||
           directory_next_within(directory, site, CONF_AFTN_GATEWAY, NULL) ||
           directory_next_within(directory, site, CONF_SWIM_GATEWAY, NULL);
}

bool conf_aftn_is_extended(const struct conf_object *gateway, const char *letters)
{
    const json_t *patterns = conf_value(gateway, "extended-recipients");

    JSON_FOR(item, patterns) {
        const char *pattern = json_string_value(item);
        size_t n = 0;

        while (letters[n] && (pattern[n] == '*' ||
                              ascii_lower((uint8_t)pattern[n]) == ascii_lower((uint8_t)letters[n])))
            n++;
        if (!pattern[n])
            return true;
    }
    return false;
}

static bool is_in_amhs(const struct conf_object *site_or_server)
{
    const json_t *gdi = json_object_get(site_or_server->json, "gdi");

    return strcasecmp(x4_json_text_or(gdi, "admd", ""), "ICAO") == 0;
}

bool conf_has_air_traffic(const struct directory *directory)
{
    const unsigned aviation = CONF_AIR_GATEWAY_CLASSES | 1u << CONF_AFTN_TABLES |
                              1u << CONF_AFTN_USER | CONF_MARK_AIR_TRAFFIC;
    const struct conf_object *o = NULL;

    if (directory_next_of(directory, aviation, NULL))
        return true;
    while ((o = directory_next_of(directory, 1u << CONF_SITE | 1u << CONF_SERVER, o))) {
        if (is_in_amhs(o))
            return true;
    }
    return false;
}
