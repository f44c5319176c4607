/* SPDX-License-Identifier: Apache-2.0 */
/* Turns what people type for an address into an O/R address: it checks an O/R address, asks the
 * gateways' maps about an Internet address, and searches the recipients for a name. */
#include "conf/directory/index/typed_address.h"

#include "base/ascii.h"
#include "base/json.h"
#include "base/limits.h"
#include "base/words.h"
#include "conf/directory/index/gateway.h"
#include "conf/directory/index/index.h"
#include "conf/directory/index/names.h"
#include "conf/directory/index/short_address.h"
#include "conf/directory/search.h"
#include "conf/schema/values.h"

#include <ctype.h>
#include <stdio.h>

/* Both kinds of address may contain "@" and "=", but only an Internet address ends in a domain. */
enum conf_typed_kind conf_typed_kind(const char *text)
{
    const char *at = strrchr(text, '@');
    char why[CONF_WHY];

    if (conf_dn_has_shape(text, "/o=*/ou=*/cn=*/cn=*"))
        return CONF_TYPED_NAME;
    if (at && !strpbrk(at, "=;/") && !conf_is_oraddr(text, why))
        return CONF_TYPED_INTERNET;
    return *text && conf_party_is_name(text) ? CONF_TYPED_NAME : CONF_TYPED_OR_ADDRESS;
}

/* ---- Internet addresses ---------------------------------------------------------------------- */

struct slice conf_bare_internet_address(struct slice text)
{
    const struct slice types[] = {SLICE_LIT("mailto:"), SLICE_LIT("SMTP:")};
    const uint8_t *open = text.len ? memrchr(text.p, '<', text.len) : NULL;
    const uint8_t *close = open ? memchr(open, '>', text.len - (size_t)(open - text.p)) : NULL;

    if (close)
        text = slice_make(open + 1, (size_t)(close - open - 1));
    text = slice_trim(text, " ");
    for (size_t i = 0; i < sizeof(types) / sizeof(types[0]); i++) {
        if (slice_starts_with_nocase(text, types[i]))
            return slice_from(text, types[i].len);
    }
    return text;
}

/* A gateway takes any address that it does not know by wrapping it into an attribute of its own. */
static int merit(const struct address_result *mapped)
{
    return mapped->refusal ? 0 : mapped->rule == ADDRESS_BY_DDA ? 1 : 2;
}

static int print_address(const struct or_address *address, struct arena *arena, const char **out)
{
    *out = or_address_text(address, OR_TEXT_A, arena);
    return *out ? X4_OK : X4_ENOMEM;
}

static int map_internet_address(const struct directory *directory, struct conf_typed typed,
                                struct arena *arena, struct conf_meant *out, struct buf *why)
{
    const struct slice internet = conf_bare_internet_address(slice_str(typed.text));
    struct address_result best = {.refusal = NULL};
    struct address_result mapped;

    for (const struct conf_object *o = NULL; (o = directory_next(directory, CONF_GATEWAY, o));) {
        const struct address_mapper mapper = {.map = conf_gateway_map(directory, o)};

        if (address_to_x400(&mapper, internet, typed.role, arena, &mapped))
            return X4_ENOMEM;
        if (mapped.rule == ADDRESS_BY_SHORT && !typed.is_address)
            out->address = conf_resolve_short_address(directory, mapped.internet);
        if (out->address) {
            out->gateway = o;
            return X4_OK;
        }
        if (!out->gateway || merit(&mapped) > merit(&best)) {
            out->gateway = o;
            best = mapped;
        }
    }
    if (!out->gateway)
        buf_printf(why,
                   "'%.200s' is an Internet address, but no Internet mail gateway is configured",
                   typed.text);
    else if (best.rule == ADDRESS_BY_SHORT)
        buf_printf(why,
                   "'%.200s' is a short address, and only the gateway %s knows whom it stands for; "
                   "use the O/R address instead",
                   typed.text, conf_dn_leaf(out->gateway->dn));
    else if (best.refusal)
        buf_printf(why, "the gateway %s cannot map '%.200s': %s", conf_dn_leaf(out->gateway->dn),
                   typed.text, best.refusal->text);
    else
        return print_address(&best.x400.address, arena, &out->address);
    return X4_ESYNTAX;
}

/* ---- AFTN addresses -------------------------------------------------------------------------- */

bool conf_is_aftn_address(const char *text)
{
    return text && strspn(text, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") == AMHS_LETTERS &&
           !text[AMHS_LETTERS];
}

int conf_map_aftn_address(const struct amhs_tables *tables, const char *text, struct arena *arena,
                          struct conf_meant *out, struct buf *why)
{
    struct amhs_mapped mapped;
    const int error = amhs_to_or(tables, slice_str(text), arena, &mapped);

    *out = (struct conf_meant){.address = NULL};
    if (error != X4_ENOTFOUND)
        return error ? error : print_address(&mapped.name.address, arena, &out->address);
    buf_printf(why, "the AFTN address %s cannot be mapped: %s", text, mapped.why);
    return X4_ESYNTAX;
}

/* ---- names ----------------------------------------------------------------------------------- */

/* A name of an object always wins over a display name, which need not be unique. */
enum { FIT_DISPLAY_NAME = 1, FIT_DN = FIT_DISPLAY_NAME + CONF_FIT_LEAF + 1 };

struct name_search {
    const char *name;
    unsigned fit; /* of the best so far; 0: none fits */
    size_t count;
    const struct conf_object *found[2];
};

static const char *display_name(const struct conf_object *recipient)
{
    return x4_json_text_or(recipient->json, "display-name", "");
}

static unsigned fit_of(const struct conf_object *recipient, const char *name)
{
    const enum conf_fit fit = conf_name_fit(recipient->dn, name);

    if (*name == '/' && conf_dn_equal(recipient->dn, name))
        return FIT_DN;
    if (fit != CONF_FIT_NONE)
        return FIT_DISPLAY_NAME + (unsigned)fit;
    return slice_eq_nocase(slice_str(display_name(recipient)), slice_str(name)) ? FIT_DISPLAY_NAME
                                                                                : 0;
}

static void note_match(struct name_search *s, const struct conf_object *recipient, unsigned fit)
{
    if (fit == 0 || fit < s->fit)
        return;
    if (fit > s->fit)
        *s = (struct name_search){.name = s->name, .fit = fit};
    if (s->count < 2)
        s->found[s->count] = recipient;
    s->count++;
}

static void note_fit(struct name_search *s, const struct conf_object *recipient)
{
    note_match(s, recipient, fit_of(recipient, s->name));
}

/* Listings show an O/R address as its given name and surname, such as "Bob Martin". A single word
 * never matches, because a surname alone is too likely to select the wrong person. */
static void note_personal_name(struct name_search *s, const struct conf_object *recipient)
{
    const char *address = conf_recipient_address(recipient);
    const char *last_space = strrchr(s->name, ' ');
    struct buf person;

    if (!address || !last_space || !last_space[1] || !strcasestr(address, last_space + 1))
        return;
    buf_init(&person, LIMIT_ORADDR_TEXT);
    conf_put_personal_name(address, &person);
    if (slice_eq_nocase(buf_view(&person), slice_str(s->name)))
        note_match(s, recipient, FIT_DISPLAY_NAME);
    buf_free(&person);
}

/* A name is near if at most a third of its letters are wrong. Most names are ruled out by their
 * length or by both of their ends, and are not compared in full. */
static void note_nearness(void *ctx, const struct conf_object *recipient)
{
    struct name_search *s = ctx;
    const struct slice typed = slice_str(s->name), name = slice_str(conf_dn_leaf(recipient->dn));
    const size_t most = (typed.len + 2) / 3;
    unsigned distance;

    /* Eight letters that differ a little are another station, and not a misspelling. */
    if (typed.len == AMHS_LETTERS && conf_is_aftn_address(conf_dn_leaf(recipient->dn)))
        return;
    if (name.len > typed.len + most || typed.len > name.len + most ||
        (ascii_lower(name.p[0]) != ascii_lower(typed.p[0]) &&
         ascii_lower(name.p[name.len - 1]) != ascii_lower(typed.p[typed.len - 1])))
        return;
    distance = words_distance(typed, name);
    if (distance > most || distance >= WORDS_FAR || WORDS_FAR - distance < s->fit)
        return;
    if (WORDS_FAR - distance > s->fit || conf_dn_compare(recipient->dn, s->found[0]->dn) < 0) {
        s->fit = WORDS_FAR - distance;
        s->found[0] = recipient;
    }
}

static void note_given_name(void *search, const struct conf_object *recipient)
{
    note_match(search, recipient, FIT_DISPLAY_NAME);
}

static struct name_search search(const struct directory *directory, const char *name,
                                 void (*note)(struct name_search *, const struct conf_object *))
{
    struct name_search s = {.name = name};
    const struct conf_object *o = NULL;

    /* Try an exact name first: it is the best possible match, and needs only one lookup per
     * site. */
    while (note == note_fit && (o = directory_next(directory, CONF_SITE, o))) {
        const struct conf_object *named = conf_find_in_site(directory, o->dn, name, NULL);

        if (named)
            note(&s, named);
    }
    if (s.count)
        return s;
    while ((o = conf_next_called(directory, slice_str(name), o))) {
        if (conf_is_recipient(o))
            note(&s, o);
    }
    return s;
}

/* Whether a name would be an AFTN address if it were in capitals, which are written to `letters`.
 */
static bool is_station(const struct directory *directory, const char *name,
                       char letters[AMHS_LETTERS + 1])
{
    struct amhs_mapped mapped;
    struct arena arena;
    bool is_mapped;

    if (!directory->indexes[INDEX_AFTN] || strlen(name) != AMHS_LETTERS)
        return false;
    for (size_t i = 0; i <= AMHS_LETTERS; i++)
        letters[i] = (char)toupper((uint8_t)name[i]);
    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    is_mapped = conf_is_aftn_address(letters) &&
                !amhs_to_or(conf_aftn_tables_now(directory), slice_str(letters), &arena, &mapped);
    arena_free(&arena);
    return is_mapped;
}

/* A given name alone is the weakest hint, and may fit several people. */
static struct name_search find_suggestions(const struct directory *directory, const char *name)
{
    struct name_search s = {.name = name};
    char given_name[CONF_DN_MAX + 2];

    conf_each_similar(directory, name, note_nearness, &s);
    if (s.found[0])
        return (struct name_search){.count = 1, .found = {s.found[0]}};
    snprintf(given_name, sizeof(given_name), "%.*s ", CONF_DN_MAX, name);
    conf_each_with_prefix(directory, given_name, note_given_name, &s);
    return s;
}

static void put_suggestions(const struct name_search *s, struct buf *why)
{
    buf_printf(why, "; did you mean %s", conf_dn_leaf(s->found[0]->dn));
    if (s->count == 2)
        buf_printf(why, " or %s", conf_dn_leaf(s->found[1]->dn));
    else if (s->count > 2)
        buf_printf(why, ", %s or %zu more with that given name", conf_dn_leaf(s->found[1]->dn),
                   s->count - 2);
    buf_text(why, "?");
}

const struct conf_object *conf_nearest_recipient(const struct directory *directory,
                                                 const char *name)
{
    const struct conf_object *fitting = search(directory, name, note_fit).found[0];

    return fitting ? fitting : find_suggestions(directory, name).found[0];
}

static int explain_name(const struct directory *directory, const struct name_search *s,
                        struct buf *why)
{
    struct name_search near;
    char letters[AMHS_LETTERS + 1];

    if (s->count > 1) {
        buf_printf(why, "'%.200s' matches %zu recipients; specify a full name, such as %s or %s",
                   s->name, s->count, s->found[0]->dn, s->found[1]->dn);
        return X4_ESYNTAX;
    }
    near = find_suggestions(directory, s->name);
    buf_printf(why, "unknown mailbox, list or contact '%.200s'", s->name);
    if (near.count)
        put_suggestions(&near, why);
    else if (is_station(directory, s->name, letters))
        buf_printf(why, "; AFTN addresses must be uppercase: %s", letters);
    else if (conf_is_aftn_address(s->name))
        buf_text(why, "; to use AFTN addresses, load the address tables with x400ctl aftn import");
    else if (directory->indexes[INDEX_AFTN] && !strchr(s->name, ' '))
        buf_text(why, "; an AFTN address is eight uppercase letters");
    return X4_ESYNTAX;
}

int conf_meant_address(const struct directory *directory, struct conf_typed typed,
                       struct arena *arena, struct conf_meant *out, struct buf *why)
{
    const enum conf_typed_kind kind = conf_typed_kind(typed.text);
    struct name_search s = {.name = typed.text};
    struct or_name name;
    bool names_one_object, may_be_aftn;

    *out = (struct conf_meant){.address = NULL};
    if (kind == CONF_TYPED_OR_ADDRESS) {
        out->address = arena_str(arena, slice_str(typed.text));
        if (!out->address)
            return X4_ENOMEM;
        return or_name_check(slice_str(out->address), arena, &name, why) ? X4_ESYNTAX : X4_OK;
    }
    /* An object whose name looks like an Internet address takes precedence over that address. */
    if (!typed.is_address)
        s = search(directory, typed.text, note_fit);
    names_one_object = s.count == 1 && s.fit != FIT_DISPLAY_NAME;
    if (kind == CONF_TYPED_INTERNET && !names_one_object)
        return map_internet_address(directory, typed, arena, out, why);
    may_be_aftn = typed.is_address || directory->indexes[INDEX_AFTN];
    if (s.count == 0 && may_be_aftn && conf_is_aftn_address(typed.text))
        return conf_map_aftn_address(typed.tables ? typed.tables : conf_aftn_tables_now(directory),
                                     typed.text, arena, out, why);
    if (s.count == 0 && !typed.is_address)
        s = search(directory, typed.text, note_personal_name);
    if (s.count != 1)
        return explain_name(directory, &s, why);
    out->recipient = s.found[0];
    out->address = conf_recipient_address(out->recipient);
    return X4_OK;
}

json_t *conf_meant_value(const struct directory *directory, struct conf_typed typed,
                         const struct conf_spot *spot, struct conf_meant *out)
{
    json_t *value = NULL;
    struct arena arena;
    struct buf why;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    buf_init(&why, LIMIT_EVENT_TEXT);
    if (conf_meant_address(directory, typed, &arena, out, &why) == X4_OK)
        value = json_string(out->address);
    if (!value)
        conf_error_add(spot, "%.*s",
                       SLICE_ARG(why.len ? buf_view(&why) : SLICE_LIT("out of memory")));
    out->address = json_string_value(value);
    buf_free(&why);
    arena_free(&arena);
    return value;
}

int conf_meant_name(const struct directory *directory, struct conf_typed typed, struct arena *arena,
                    struct or_name *out, struct buf *why)
{
    struct conf_meant meant;
    const int error = conf_meant_address(directory, typed, arena, &meant, why);

    if (error)
        return error;
    return or_name_parse(arena_dup(arena, slice_str(meant.address)), arena, out, why);
}
