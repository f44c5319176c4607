/* SPDX-License-Identifier: Apache-2.0 */
/* Decides whether a value that a user has typed in a search filter matches an O/R address. All
 * searches use this file, so they agree. A value matches if it is a substring of one of the
 * address's spellings, or if it denotes that address in another way: by some of its attributes, as
 * an Internet address, or as the name of a recipient. A value with accents is also tried without
 * them. These readings of a value are worked out once
 * for each search. */
#include "base/ascii.h"
#include "base/error.h"
#include "base/limits.h"
#include "base/scan.h"
#include "conf/directory/index/aftn.h"
#include "conf/directory/index/gateway.h"
#include "conf/directory/index/names.h"
#include "conf/directory/index/parties.h"
#include "conf/directory/index/short_address.h"
#include "conf/directory/index/typed_address.h"
#include "conf/directory/search.h"
#include "management/search/clues.h"
#include "management/search/internet.h"
#include "management/search/selection.h"
#include "oraddr/attr.h"
#include "oraddr/charset.h"
#include "oraddr/readable.h"
#include "text/ascii_text.h"
#include "text/caseless.h"
#include "text/spelling.h"

#include <assert.h>

enum { WORK_OF_PARSING = 4 };

/* One reading of a filter's value, as attributes that an address must have. A list of patterns ends
 * with an empty one, so that a value without any reading differs from one that has not been
 * examined. */
struct address_pattern {
    struct address_pattern *next;
    struct or_attributes attributes; /* folded */
    bool is_whole;                   /* The address must have no other attributes. */
    /* Letters that such an address contains. They rule out most addresses without parsing. */
    const char *clue;
};

/* An address that is being tested. */
struct candidate {
    struct search *s;
    const char *text;                  /* in slash form */
    struct address_pattern **patterns; /* the search's, by the index of a value */
    struct arena arena;
    bool is_parsed;
    struct or_address address;
    struct or_attributes attributes; /* folded; none if it cannot be parsed */
};

/* ---- attributes ------------------------------------------------------------------------------ */

/* Brings attributes into the form in which they are compared. A blank ADMD is left out, because the
 * parser adds one if there is none. */
static int fold(struct or_attributes *all, struct arena *arena)
{
    size_t count = 0;

    for (size_t i = 0; i < all->count; i++) {
        struct or_attribute item = all->items[i];

        if (item.attr == OR_C)
            item.text = or_country_letters(item.text);
        all->items[count] = item;
        if (or_item_fold(&item, arena, &all->items[count].type, &all->items[count].text))
            return X4_ENOMEM;
        if (!text_is_ascii(all->items[count].text)) {
            all->items[count].text = caseless_copy(all->items[count].text, arena);
            if (!slice_present(all->items[count].text))
                return X4_ENOMEM;
        }
        count += !or_text_is_blank(item.text);
    }
    all->count = count;
    return X4_OK;
}

static bool is_same(const struct or_attribute *a, const struct or_attribute *b)
{
    return a->attr == b->attr && slice_eq_nocase(a->text, b->text) &&
           (a->attr != OR_DDA || slice_eq(a->type, b->type) ||
            (or_dda_is_internet(a->type) && or_dda_is_internet(b->type)));
}

static bool are_variants(const struct or_attribute *a, const struct or_attribute *b)
{
    return a->attr == b->attr && a->index == b->index;
}

/* Whether the address has all the wanted attributes. If one is wanted in several variants
 * (printable, teletex, universal), it is enough that one of them is there. */
static bool has_all(const struct or_attributes *address, const struct or_attributes *wanted)
{
    bool found = false;

    for (size_t i = 0; i < wanted->count; i++) {
        for (size_t k = 0; k < address->count && !found; k++)
            found = is_same(&wanted->items[i], &address->items[k]);
        if (i + 1 < wanted->count && are_variants(&wanted->items[i], &wanted->items[i + 1]))
            continue;
        if (!found)
            return false;
        found = false;
    }
    return true;
}

/* ---- what a value means ---------------------------------------------------------------------- */

/* Returns letters that every matching address must contain, for a quick test without parsing. They
 * are the first letters of the most specific attribute, because those are the same in every ASCII
 * spelling of the address. */
static const char *clue_of(const struct or_attributes *all, struct arena *arena)
{
    const struct or_attribute *last = &all->items[all->count - 1];
    size_t len = 0;

    if (last->attr == OR_C || (all->count > 1 && are_variants(last - 1, last)))
        return "";
    while (len < last->text.len && ascii_is_alpha(last->text.p[len]))
        len++;
    return arena_str(arena, slice_sub(last->text, 0, len));
}

static void add_pattern(struct search *s, struct address_pattern **list,
                        struct or_attributes attributes, bool is_whole)
{
    struct address_pattern *p = arena_alloc(&s->task.arena, sizeof(*p));

    if (!p || fold(&attributes, &s->task.arena)) {
        search_check(s, X4_ENOMEM);
    } else if (attributes.count) {
        *p = (struct address_pattern){*list, attributes, is_whole,
                                      clue_of(&attributes, &s->task.arena)};
        *list = p;
    }
}

static void add_attributes(struct search *s, struct address_pattern **list, struct slice text,
                           bool is_whole)
{
    struct or_attributes attributes;
    const int error =
        or_attributes_parse(text, OR_PARSE_ADDRESS, &s->task.arena, &attributes, NULL);

    if (!error)
        add_pattern(s, list, attributes, is_whole);
    search_check(s, error == X4_ENOMEM ? error : X4_OK);
}

struct slice search_with_semicolons(struct slice text, struct arena *arena)
{
    char *copy = arena_alloc(arena, text.len + 1);
    size_t value = 0; /* where the last one begins */

    if (!copy)
        return SLICE_NONE;
    memcpy(copy, text.p, text.len);
    if (slice_find(text, SLICE_LIT(";")) || slice_find(text, SLICE_LIT("/")))
        return slice_make(copy, text.len);
    for (size_t at = 0; at < text.len; at++) {
        size_t gap = at;

        if (copy[at] != '=')
            continue;
        while (gap > value && copy[gap - 1] != ' ' && copy[gap - 1] != ',')
            gap--;
        if (value && gap > value) {
            while (gap > value && (copy[gap - 1] == ' ' || copy[gap - 1] == ','))
                copy[--gap] = ' ';
            copy[gap] = ';';
        }
        value = at + 1;
    }
    return slice_make(copy, text.len);
}

/* A comma or a blank may separate attributes or be part of a value, so both readings are added. */
static void add_typed_attributes(struct search *s, struct address_pattern **list, struct slice text)
{
    const struct slice separated = search_with_semicolons(text, &s->task.arena);

    add_attributes(s, list, text, false);
    if (search_check(s, slice_present(separated) ? X4_OK : X4_ENOMEM) && !slice_eq(separated, text))
        add_attributes(s, list, separated, false);
}

/* Reads a personal name such as "Ann.B.Smith", as in the local part of an Internet address (RFC
 * 2156 4.1.2). */
static void add_dotted_name(struct search *s, struct address_pattern **list, struct slice name)
{
    const char *text = arena_printf(&s->task.arena, "PN=%.*s", SLICE_ARG(name));

    if (search_check(s, text ? X4_OK : X4_ENOMEM))
        add_attributes(s, list, slice_str(text), false);
}

static void add_short(struct search *s, struct address_pattern **list, struct slice internet)
{
    const char *address = conf_resolve_short_address(s->directory, internet);

    if (address)
        add_attributes(s, list, slice_str(address), true);
}

/* An Internet address is either carried in a domain-defined attribute, or mapped to other
 * attributes by a gateway. Mail may have passed any of them, so all are asked. */
static void add_internet(struct search *s, struct address_pattern **list, struct slice internet)
{
    struct or_attribute *carried = arena_alloc(&s->task.arena, sizeof(*carried));
    const struct conf_object *gateway = NULL;

    if (!search_check(s, carried ? X4_OK : X4_ENOMEM) || !carried)
        return;
    *carried = (struct or_attribute){OR_DDA, .type = SLICE_LIT("RFC-822"), .text = internet};
    add_pattern(s, list, (struct or_attributes){carried, 1}, false);
    while ((gateway = directory_next(s->directory, CONF_GATEWAY, gateway))) {
        const struct address_mapper mapper = {conf_gateway_map(s->directory, gateway), NULL};
        struct or_attributes attributes;
        struct address_result mapped;

        if (!mapper.map || !search_check(s, address_to_x400(&mapper, internet, ADDRESS_HEADING,
                                                            &s->task.arena, &mapped)))
            continue;
        if (mapped.rule == ADDRESS_BY_SHORT)
            add_short(s, list, mapped.internet);
        else if (!mapped.refusal &&
                 search_check(
                     s, or_address_attributes(&mapped.x400.address, &s->task.arena, &attributes)))
            add_pattern(s, list, attributes, true);
    }
}

/* Most O/R addresses contain their eight letters, but those of the user table need not. */
static void add_letters(struct search *s, struct address_pattern **list, struct slice letters)
{
    struct or_attributes attributes;
    struct amhs_mapped mapped;
    const int error =
        amhs_to_or(conf_aftn_tables_now(s->directory), letters, &s->task.arena, &mapped);

    if (error != X4_ENOTFOUND && search_check(s, error) &&
        search_check(s, or_address_attributes(&mapped.name.address, &s->task.arena, &attributes)))
        add_pattern(s, list, attributes, true);
}

static bool is_called(const struct conf_object *recipient, const struct filter_value *name)
{
    return conf_is_loose_name(slice_str(conf_dn_leaf(recipient->dn)), name->text) ||
           filter_value_is(name, slice_str(conf_dn_leaf(recipient->dn))) ||
           filter_value_is(name, slice_str(recipient->dn)) ||
           filter_value_is(name, slice_str(conf_str(recipient, "display-name")));
}

static void add_recipients(struct search *s, struct address_pattern **list,
                           const struct filter_value *name)
{
    const char *address;

    for (const struct conf_object *o = NULL; (o = conf_next_called(s->directory, name->text, o));) {
        if (!conf_is_recipient(o) || !is_called(o, name))
            continue;
        for (size_t i = 0; (address = conf_item(o, "addresses", i)); i++)
            add_attributes(s, list, slice_str(address), true);
        if (o->class_->id == CONF_CONTACT)
            add_attributes(s, list, slice_str(conf_recipient_address(o)), true);
    }
}

static const struct address_pattern *patterns_of(const struct candidate *a,
                                                 const struct filter_value *value)
{
    struct search *s = a->s;
    struct address_pattern **list = &a->patterns[value->index];

    assert(value->index < FILTER_VALUES_MAX);
    if (*list)
        return *list;
    *list = arena_alloc(&s->task.arena, sizeof(**list));
    if (!search_check(s, *list ? X4_OK : X4_ENOMEM))
        return NULL;
    if (slice_find(value->text, SLICE_LIT("=")))
        add_typed_attributes(s, list, value->text);
    else if (slice_find(value->text, SLICE_LIT(".")) && !slice_find(value->text, SLICE_LIT("@")))
        add_dotted_name(s, list, value->text);
    if (slice_find(value->text, SLICE_LIT("@")))
        add_internet(s, list, conf_bare_internet_address(value->text));
    if (amhs_is_aftn_address(value->text))
        add_letters(s, list, value->text);
    add_recipients(s, list, value);
    return *list;
}

/* Parses the candidate once. Returns false if it is no address that can be read. */
static bool parse(struct candidate *a)
{
    int error;

    if (a->is_parsed)
        return a->attributes.count > 0;
    a->is_parsed = true;
    a->s->work += WORK_OF_PARSING;
    error = or_address_parse(slice_str(a->text), &a->arena, &a->address, NULL);
    if (!error)
        error = or_address_meaning(&a->address, &a->arena, &a->attributes);
    if (!error)
        error = fold(&a->attributes, &a->arena);
    search_check(a->s, error == X4_ENOMEM ? error : X4_OK);
    return !error && a->attributes.count > 0;
}

/* An address that is not ASCII always passes, because its letters may be folded to those of the
 * clue, as in "Strasse". */
static bool has_clue(const struct candidate *a, const struct address_pattern *p)
{
    return p->clue && (strcasestr(a->text, p->clue) || !text_is_ascii(slice_str(a->text)));
}

static bool is_meant(struct candidate *a, const struct filter_term *term)
{
    for (const struct filter_value *v = term->values; v; v = v->next) {
        for (const struct address_pattern *p = patterns_of(a, v); p && p->next; p = p->next) {
            if (has_clue(a, p) && parse(a) && has_all(&a->attributes, &p->attributes) &&
                (!(p->is_whole || (term->whole && slice_find(v->text, SLICE_LIT("=")))) ||
                 has_all(&p->attributes, &a->attributes)))
                return true;
        }
    }
    return false;
}

/* ---- spellings ------------------------------------------------------------------------------- */

static void print_readable(struct candidate *a, struct buf *out)
{
    or_text_readable(slice_str(a->text), out);
}

static void print_with_semicolons(struct candidate *a, struct buf *out)
{
    if (parse(a))
        or_address_print(&a->address, OR_TEXT_A, out);
}

/* Prints the address as the lists of the web interface show it. */
static void print_without_blank_admd(struct candidate *a, struct buf *out)
{
    const struct slice blank = SLICE_LIT("; A= ;");
    const uint8_t *found;

    print_with_semicolons(a, out);
    found = slice_find(buf_view(out), blank);
    if (found) {
        const size_t at = (size_t)(found - out->p), gap = blank.len - 1;

        out->len -= gap;
        memmove(out->p + at, found + gap, out->len - at);
    }
}

static struct slice value_after(const struct candidate *a, const char *label)
{
    const char *found = strstr(a->text, label), *value = found ? found + strlen(label) : "";

    return slice_make(value, strcspn(value, "/"));
}

static void print_name(struct candidate *a, struct buf *out)
{
    buf_slice(out, value_after(a, "/G="));
    buf_u8(out, ' ');
    buf_slice(out, value_after(a, "/S="));
}

static void print_surname_first(struct candidate *a, struct buf *out)
{
    buf_slice(out, value_after(a, "/S="));
    buf_text(out, ", ");
    buf_slice(out, value_after(a, "/G="));
}

/* Printing costs time, so a spelling is tried only if a value of the filter contains one of the
 * characters (signs) that are typical of it. */
static const struct spelling {
    const char *signs;
    void (*print)(struct candidate *a, struct buf *out);
} spellings[] = {
    {"@_%!", print_readable},        {" ", print_name},
    {",", print_surname_first},      {";", print_with_semicolons},
    {";", print_without_blank_admd},
};

static bool has_sign(const struct filter_term *term, const char *signs)
{
    for (const struct filter_value *v = term->values; v; v = v->next) {
        if (scan_has_any(v->text, signs))
            return true;
    }
    return false;
}

static bool is_spelled(struct candidate *a, const struct filter_term *term)
{
    struct buf text;
    bool fits = false;

    buf_init(&text, LIMIT_ORADDR_TEXT);
    for (size_t i = 0; i < sizeof(spellings) / sizeof(spellings[0]) && !fits; i++) {
        if (has_sign(term, spellings[i].signs)) {
            buf_reset(&text);
            spellings[i].print(a, &text);
            fits = filter_text(term, buf_view(&text));
        }
    }
    buf_free(&text);
    return fits;
}

/* The configuration keeps addresses as they were typed, so they may first have to be brought into
 * the form /S=Smith/C=GB/. */
static void turn_into_slash_form(struct candidate *a)
{
    const char *slashed = parse(a) ? or_address_text(&a->address, OR_TEXT_B, &a->arena) : NULL;

    a->text = slashed ? slashed : a->text;
}

static bool term_fits(struct search *s, const struct filter_term *term,
                      struct address_pattern **patterns, const char *address)
{
    struct candidate a = {.s = s, .text = address, .patterns = patterns};
    bool fits;

    s->work++;
    if (!address || search_text_matches(term, address))
        return address != NULL;
    arena_init(&a.arena, LIMIT_ENVELOPE_ARENA);
    if (*address != '/')
        turn_into_slash_form(&a);
    fits = (a.text != address && search_text_matches(term, a.text)) || is_spelled(&a, term) ||
           is_meant(&a, term);
    arena_free(&a.arena);
    return fits;
}

/* ---- accents --------------------------------------------------------------------------------- */

/* Returns NULL if the value has no accents, or has letters that ASCII cannot spell. */
static struct filter_value *unaccented_value(struct search *s, const struct filter_value *value)
{
    struct arena *arena = &s->task.arena;
    struct filter_value *plain = NULL;
    struct buf text;

    if (text_is_ascii(value->text))
        return NULL;
    buf_init(&text, LIMIT_ORADDR_TEXT);
    spelling_write(value->text, CHARSET_ASCII, LIMIT_ORADDR_TEXT, &text);
    if (!text.error && text.len && !memchr(text.p, '?', text.len)) {
        const struct filter_value spelled = {.text = slice_str(arena_str(arena, buf_view(&text))),
                                             .caseless = caseless_copy(buf_view(&text), arena),
                                             .index = value->index};

        plain =
            spelled.text.len && spelled.caseless.len ? arena_alloc(arena, sizeof(*plain)) : NULL;
        if (plain)
            *plain = spelled;
        search_check(s, plain ? X4_OK : X4_ENOMEM);
    }
    buf_free(&text);
    return plain;
}

/* The address that is generated for "Müller" has S=Muller (conf/directory/edit/naming.h). Sets the
 * term's value to one that is transliterated in the same way, and returns false if there is none.
 */
static bool set_unaccented(struct search *s, const struct filter_value *value,
                           struct filter_term *term)
{
    static const struct filter_value none;
    const struct filter_value **known = &s->unaccented[value->index];

    if (!*known)
        *known = unaccented_value(s, value);
    if (!*known)
        *known = &none;
    term->values = *known;
    return *known != &none;
}

static bool fits_with_any_accents(struct search *s, const struct filter_term *term,
                                  const char *address)
{
    struct filter_term plain = *term;

    if (term_fits(s, term, s->addresses, address))
        return true;
    for (const struct filter_value *v = term->values; v; v = v->next) {
        if (set_unaccented(s, v, &plain) && term_fits(s, &plain, s->unaccented_addresses, address))
            return true;
    }
    return false;
}

static bool fits_in_any_form(struct search *s, const struct filter_term *term, const char *address)
{
    const char *mapped;

    if (fits_with_any_accents(s, term, address))
        return true;
    mapped = search_mapped_address(s, slice_str(address));
    return mapped && fits_with_any_accents(s, term, mapped);
}

bool search_address_matches(struct search *s, const struct filter_term *term, const char *address)
{
    return selection_party_matches(s, term, address, fits_in_any_form);
}

/* ---- clues ----------------------------------------------------------------------------------- */

/* Countries and numeric attributes have several spellings, and one of two variants may be missing.
 */
static bool is_spelled_in_one_way(const struct or_attributes *all, size_t i)
{
    const struct or_attribute *item = &all->items[i];

    if ((i > 0 && are_variants(item - 1, item)) ||
        (i + 1 < all->count && are_variants(item, item + 1)))
        return false;
    return item->attr == OR_O || item->attr == OR_OU || item->attr == OR_S || item->attr == OR_G ||
           item->attr == OR_CN || item->attr == OR_DDA;
}

static void extend_with_attributes(struct arena *arena, struct clue *list,
                                   const struct or_attributes *all)
{
    for (size_t i = 0; i < all->count; i++) {
        if (is_spelled_in_one_way(all, i))
            clues_extend(arena, list, all->items[i].text);
    }
}

int clues_put_address(struct arena *arena, struct clue **list, struct slice address)
{
    struct or_attributes all;

    if (clues_put(arena, list, SLICE_NONE))
        return X4_ENOMEM;
    /* After an error, the clue has no words, and rules nothing out. */
    if (or_attributes_parse(address, OR_PARSE_ADDRESS, arena, &all, NULL) == X4_OK &&
        fold(&all, arena) == X4_OK)
        extend_with_attributes(arena, *list, &all);
    return X4_OK;
}

/* The form with semicolons has other labels than the stored form, so only a value gives a clue. */
static struct slice first_value(struct slice text)
{
    text = slice_take_until(&text, '*');
    (void)slice_take_until(&text, '=');
    return slice_take_until(&text, ';');
}

static void add_clues(struct search *s, struct clue **list, const struct filter_term *term,
                      struct address_pattern **patterns)
{
    const struct candidate any = {.s = s, .patterns = patterns};

    for (const struct filter_value *v = term->values; v; v = v->next) {
        clues_add(s, list, has_sign(term, ";") ? first_value(v->caseless) : v->caseless);
        for (const struct address_pattern *p = patterns_of(&any, v); p && p->next; p = p->next) {
            clues_add(s, list, slice_str(p->clue));
            extend_with_attributes(&s->task.arena, *list, &p->attributes);
        }
    }
}

struct clue *clues_of_address(struct search *s, const struct filter_term *term)
{
    struct clue **list = &s->address_clues[term->values->index];
    struct filter_term plain = *term;

    if (*list)
        return *list;
    add_clues(s, list, term, s->addresses);
    for (const struct filter_value *v = term->values; v; v = v->next) {
        if (set_unaccented(s, v, &plain))
            add_clues(s, list, &plain, s->unaccented_addresses);
    }
    return *list;
}
