/* SPDX-License-Identifier: Apache-2.0 */
/* Maps eight letters to an O/R address (Doc 9880 Part IIB, 4.4.2.1.4.1) and back (4.5.2.2.6). */
#include "aviation/amhs/address/rows.h"
#include "base/limits.h"
#include "oraddr/attr.h"
#include "oraddr/readable.h"

static const struct amhs_tables no_tables;

static int decide(struct amhs_mapped *out, enum amhs_rule rule, const char *why)
{
    out->rule = rule;
    out->why = why;
    return rule == AMHS_UNMAPPED ? X4_ENOTFOUND : X4_OK;
}

static void set_letters(struct amhs_mapped *out, struct slice letters)
{
    char upper[AMHS_KEY_SIZE];

    amhs_key_join(&letters, 1, upper);
    memcpy(out->letters, upper, sizeof(out->letters));
}

static struct amhs_hit find_user(const struct amhs_tables *tables, struct amhs_mapped *out)
{
    const struct amhs_hit own = amhs_find_key(tables, AMHS_OWN_USERS, out->letters);
    const struct amhs_hit hit = own.row ? own : amhs_find_key(tables, AMHS_USERS, out->letters);

    if (hit.row)
        out->rows[own.row ? AMHS_OWN_USERS : AMHS_USERS] = amhs_row_text(hit.row);
    return hit;
}

/* ---- to an O/R address ----------------------------------------------------------------------- */

static struct amhs_hit find_domain(const struct amhs_tables *tables, const char *letters)
{
    struct amhs_hit hit = {NULL};

    for (const char *const *shape = amhs_domain_shapes; *shape && !hit.row; shape++) {
        char pattern[AMHS_LETTERS] = "";

        for (size_t i = 0; (*shape)[i]; i++)
            pattern[i] = (char)((*shape)[i] == '*' ? '*' : letters[i]);
        hit = amhs_find_key(tables, AMHS_DOMAINS, pattern);
    }
    return hit;
}

/* A row such as BAAB is redundant if the next shorter prefix, BA, maps to the same domain. */
size_t amhs_domain_letters(const struct amhs_tables *tables, const char *letters)
{
    const struct amhs_row *row = tables ? find_domain(tables, letters).row : NULL;

    if (!row)
        return 0;
    for (size_t n = strlen(row->key) - 1; n > 0; n--) {
        char pattern[AMHS_LETTERS] = "";
        const struct amhs_row *shorter;

        memcpy(pattern, letters, n);
        shorter = amhs_find_key(tables, AMHS_DOMAINS, pattern).row;
        if (!shorter)
            continue;
        if (shorter->result != row->result)
            break;
        row = shorter;
    }
    return strlen(row->key);
}

/* Tries every pattern that fits the location. The one with the fewest asterisks wins, and two with
 * as many must agree. */
static struct amhs_hit find_location(const struct amhs_tables *tables, const char *letters,
                                     const struct slice *domain)
{
    const struct slice parts[] = {slice_make(letters, AMHS_LOCATION_LETTERS), domain[DOMAIN_C],
                                  domain[DOMAIN_A], domain[DOMAIN_P]};
    struct amhs_hit best = {NULL}, hit;
    unsigned fewest = AMHS_LOCATION_LETTERS + 1;
    char key[AMHS_KEY_SIZE];

    amhs_key_join(parts, sizeof(parts) / sizeof(parts[0]), key);
    for (unsigned mask = 0; mask < 1u << AMHS_LOCATION_LETTERS; mask++) {
        const unsigned asterisks = (unsigned)__builtin_popcount(mask);

        if (asterisks > fewest)
            continue;
        for (unsigned i = 0; i < AMHS_LOCATION_LETTERS; i++)
            key[i] = (char)(mask & 1u << i ? '*' : letters[i]);
        hit = amhs_find_key(tables, AMHS_LOCATIONS, key);
        if (!hit.row)
            continue;
        if (!best.row || asterisks < fewest)
            best = hit;
        else if (hit.is_ambiguous || hit.row->result != best.row->result)
            best.is_ambiguous = true;
        fewest = asterisks;
    }
    return best;
}

/* Makes the address of CAAS, or that of XF if the region is absent. */
static int build(const struct slice *domain, struct slice region, struct arena *arena,
                 struct amhs_mapped *out)
{
    const struct slice letters = slice_str(out->letters);
    const bool is_caas = slice_present(region);
    struct or_attribute items[] = {
        {OR_C, .text = domain[DOMAIN_C]},
        {OR_ADMD, .text = domain[DOMAIN_A]},
        {OR_PRMD, .text = domain[DOMAIN_P]},
        {OR_O, .text = is_caas ? region : SLICE_LIT("AFTN")},
        {OR_OU, .text = is_caas ? slice_sub(letters, 0, AMHS_LOCATION_LETTERS) : letters},
        {OR_CN, .text = letters},
    };
    const struct or_attributes attributes = {items, (is_caas ? OR_CN : OR_OU) + 1};

    for (size_t i = 0; i < attributes.count; i++) {
        items[i].text = arena_dup(arena, items[i].text);
        if (!slice_present(items[i].text))
            return X4_ENOMEM;
    }
    if (or_address_build(&attributes, arena, &out->name.address))
        return X4_ENOMEM;
    return is_caas ? decide(out, AMHS_BY_CAAS, "the domain uses CAAS")
                   : decide(out, AMHS_BY_XF, "the domain uses XF");
}

int amhs_domain_address(struct amhs_mapped *mapped, struct arena *arena)
{
    struct slice domain[AMHS_FIELDS];

    if (!amhs_row_split(AMHS_DOMAINS, slice_str(mapped->rows[AMHS_DOMAINS]), domain))
        return X4_OK;
    return build(domain, SLICE_NONE, arena, mapped);
}

static int map_by_scheme(const struct amhs_tables *tables, struct arena *arena,
                         struct amhs_mapped *out)
{
    struct slice domain[AMHS_FIELDS], location[AMHS_FIELDS];
    struct amhs_hit hit = find_domain(tables, out->letters);

    if (!hit.row)
        return decide(out, AMHS_UNMAPPED, "no domain matches this AFTN address");
    out->rows[AMHS_DOMAINS] = amhs_row_text(hit.row);
    if (hit.is_ambiguous)
        return decide(out, AMHS_UNMAPPED, "several domains match this AFTN address");
    amhs_row_split(AMHS_DOMAINS, slice_str(amhs_row_text(hit.row)), domain);
    if (!slice_eq_nocase(domain[DOMAIN_SCHEME], SLICE_LIT("CAAS")))
        return build(domain, SLICE_NONE, arena, out);
    hit = find_location(tables, out->letters, domain);
    if (!hit.row)
        return decide(out, AMHS_UNMAPPED,
                      "the domain uses CAAS, but the CAAS table has no row for the location");
    out->rows[AMHS_LOCATIONS] = amhs_row_text(hit.row);
    if (hit.is_ambiguous)
        return decide(out, AMHS_UNMAPPED, "the domain has several organizations for the location");
    amhs_row_split(AMHS_LOCATIONS, slice_str(amhs_row_text(hit.row)), location);
    return build(domain, location[LOCATION_O], arena, out);
}

int amhs_to_or(const struct amhs_tables *tables, struct slice letters, struct arena *arena,
               struct amhs_mapped *out)
{
    struct slice fields[AMHS_FIELDS], text;
    struct amhs_hit user;

    *out = (struct amhs_mapped){.why = x4_strerror(X4_ENOMEM)};
    if (!amhs_is_aftn_address(letters))
        return decide(out, AMHS_UNMAPPED, "an AFTN address must have eight letters");
    set_letters(out, letters);
    if (!tables)
        return decide(out, AMHS_UNMAPPED, "no address tables are loaded");
    user = find_user(tables, out);
    if (!user.row)
        return map_by_scheme(tables, arena, out);
    if (user.is_ambiguous)
        return decide(out, AMHS_UNMAPPED, "several users have this AFTN address");
    amhs_row_split(AMHS_USERS, slice_str(amhs_row_text(user.row)), fields);
    text = arena_dup(arena, fields[USER_ADDRESS]);
    if (!slice_present(text) || or_name_parse(text, arena, &out->name, NULL))
        return X4_ENOMEM;
    return decide(out, AMHS_BY_USER, "the AFTN address is in the user table");
}

/* An XF domain maps all of its locations. A CAAS domain only maps those in the location table. */
static bool domain_maps_location(const struct amhs_tables *tables, const struct amhs_row *row,
                                 const char *letters)
{
    struct slice domain[AMHS_FIELDS];

    if (!amhs_row_split(AMHS_DOMAINS, slice_str(amhs_row_text(row)), domain))
        return false;
    if (!slice_eq_nocase(domain[DOMAIN_SCHEME], SLICE_LIT("CAAS")))
        return true;
    return find_location(tables, letters, domain).row != NULL;
}

/* Extends the prefix recursively, one letter at a time, while its location indicator is incomplete
 * or a longer pattern in the domain table could still match. */
bool amhs_maps_any(const struct amhs_tables *tables, struct slice beginning, int *steps)
{
    const size_t len = beginning.len;
    char letters[AMHS_LETTERS + 1] = "";
    char any_location[AMHS_LETTERS + 1] = ""; /* the prefix with wildcards, as in BA**XMT */
    const struct amhs_row *row;
    bool needs_location;

    (*steps)--;
    if (*steps < 0)
        return true;
    for (size_t i = 0; i < len; i++) {
        letters[i] = (char)beginning.p[i];
        any_location[i] = (char)(i == 2 || i == 3 ? '*' : letters[i]);
    }
    row = find_domain(tables, letters).row;
    if (amhs_has_beginning(tables, AMHS_OWN_USERS, letters) ||
        amhs_has_beginning(tables, AMHS_USERS, letters))
        return true;
    if (row && len >= AMHS_LOCATION_LETTERS && domain_maps_location(tables, row, letters))
        return true;
    needs_location = row && len < AMHS_LOCATION_LETTERS;
    if (!needs_location && !amhs_has_beginning(tables, AMHS_DOMAINS, letters) &&
        !amhs_has_beginning(tables, AMHS_DOMAINS, any_location))
        return false;
    for (letters[len] = 'A'; letters[len] <= 'Z'; letters[len]++) {
        if (amhs_maps_any(tables, slice_str(letters), steps))
            return true;
    }
    return false;
}

/* ---- to eight letters ------------------------------------------------------------------------ */

/* An address of a scheme has exactly its attributes; one more makes it another address. Of the
 * variants of an attribute the first counts, which is the printable one if there is any. */
static int read_scheme(const struct or_address *address, struct arena *arena,
                       struct amhs_mapped *out)
{
    static const char neither[] =
        "the address is not an XF or CAAS address, and is not in the user table";
    struct slice values[OR_CN + 1] = {{NULL}};
    struct or_attributes attributes;

    if (or_address_meaning(address, arena, &attributes))
        return X4_ENOMEM;
    for (size_t i = 0; i < attributes.count; i++) {
        const struct or_attribute *item = &attributes.items[i];

        if (item->attr > OR_CN || item->index > 0)
            return decide(out, AMHS_UNMAPPED, neither);
        if (!slice_present(values[item->attr]))
            values[item->attr] = slice_trim(item->text, " ");
    }
    for (size_t i = OR_C; i <= OR_OU; i++) {
        if (!slice_present(values[i]))
            return decide(out, AMHS_UNMAPPED, neither);
    }
    if (amhs_is_aftn_address(values[OR_CN])) {
        set_letters(out, values[OR_CN]);
        return decide(out, AMHS_BY_CAAS, "the common name of a CAAS address is the AFTN address");
    }
    if (slice_present(values[OR_CN]) || !slice_eq_nocase(values[OR_O], SLICE_LIT("AFTN")) ||
        !amhs_is_aftn_address(values[OR_OU]))
        return decide(out, AMHS_UNMAPPED, neither);
    set_letters(out, values[OR_OU]);
    return decide(out, AMHS_BY_XF, "the organizational unit of an XF address is the AFTN address");
}

/* A user with several AFTN addresses has the first of them in the alphabet, since an answer to any
 * of them arrives. */
static int find_letters(const struct amhs_tables *tables, const struct or_address *address,
                        struct arena *arena, struct amhs_mapped *out)
{
    enum amhs_table table = AMHS_OWN_USERS;
    const struct amhs_row *user = NULL;
    struct buf key;
    int error;

    buf_init(&key, LIMIT_ENVELOPE_ARENA);
    error = or_address_key(address, &key) ? X4_ENOMEM
                                          : amhs_find_address(tables, table, buf_view(&key), &user);
    if (error == X4_ENOTFOUND) {
        table = AMHS_USERS;
        error = amhs_find_address(tables, table, buf_view(&key), &user);
    }
    buf_free(&key);
    if (error)
        return error == X4_ENOTFOUND ? read_scheme(address, arena, out) : error;
    out->rows[table] = amhs_row_text(user);
    set_letters(out, slice_str(user->key));
    return decide(out, AMHS_BY_USER, "the O/R address is in the user table");
}

int amhs_to_letters(const struct amhs_tables *tables, const struct or_address *address,
                    struct amhs_mapped *out)
{
    struct amhs_mapped back;
    struct arena arena;
    int error;

    *out = (struct amhs_mapped){.why = x4_strerror(X4_ENOMEM)};
    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    error = find_letters(tables ? tables : &no_tables, address, &arena, out);
    if (!error && amhs_to_or(tables, slice_str(out->letters), &arena, &back) == X4_ENOMEM)
        error = X4_ENOMEM;
    if (!error)
        out->is_asymmetric =
            back.rule == AMHS_UNMAPPED || !or_address_equal(address, &back.name.address);
    arena_free(&arena);
    return error;
}

/* Tests one necessary condition of each scheme; see read_scheme(). A key is in lower case. */
static bool may_be_of_scheme(struct slice key)
{
    while (key.len > 0) {
        const struct slice item = slice_take_until(&key, ';');

        if (slice_eq(item, SLICE_LIT("o=aftn")))
            return true;
        if (slice_has_prefix(item, "cn=") && amhs_is_aftn_address(slice_from(item, strlen("cn="))))
            return true;
    }
    return false;
}

bool amhs_may_map_key(const struct amhs_tables *tables, struct slice key)
{
    const struct amhs_row *user;

    if (may_be_of_scheme(key))
        return true;
    return tables && (amhs_find_address(tables, AMHS_OWN_USERS, key, &user) != X4_ENOTFOUND ||
                      amhs_find_address(tables, AMHS_USERS, key, &user) != X4_ENOTFOUND);
}

const char *amhs_user_letters(void *tables, const char *address)
{
    static thread_local struct amhs_mapped mapped;
    struct or_address parsed;
    struct arena arena;
    int error;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    error = or_address_parse(slice_str(address), &arena, &parsed, NULL);
    if (!error)
        error = find_letters(tables, &parsed, &arena, &mapped);
    arena_free(&arena);
    if (error || mapped.rule != AMHS_BY_USER)
        return NULL;
    return mapped.letters;
}

void amhs_show_user_letters(const struct amhs_tables *tables)
{
    or_user_letters = tables ? amhs_user_letters : NULL;
    or_user_table = (void *)(uintptr_t)tables;
}
