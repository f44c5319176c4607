/* SPDX-License-Identifier: Apache-2.0 */
/* Makes the DN and the O/R address of a new object from its name and its site (naming.h). */
#include "conf/directory/edit/naming.h"

#include "base/ascii.h"
#include "base/limits.h"
#include "base/words.h"
#include "conf/directory/index/typed_address.h"
#include "conf/directory/search.h"
#include "conf/schema/values.h"
#include "oraddr/attr.h"
#include "oraddr/charset.h"
#include "text/ascii_text.h"
#include "text/spelling.h"
#include "text/utf8.h"

#include <stdio.h>
#include <stdlib.h>

enum {
    SAMPLE = 64, /* mailboxes that tell what the addresses of a site look like */
    NAMING_ARENA = 4 * 1024 * 1024,
    WORDS_MAX = 16,
    SPELLED_MAX = 1024,
};

const struct conf_object *conf_only_stack(const struct directory *directory,
                                          const struct conf_object *site)
{
    const struct conf_object *server = NULL, *only = NULL;

    while ((server = directory_next_within(directory, site, CONF_SERVER, server))) {
        for (const struct conf_object *o = NULL;
             (o = directory_next_within(directory, server, CONF_STACK, o));) {
            if (conf_serves_users(o))
                continue;
            if (only)
                return NULL;
            only = o;
        }
    }
    return only;
}

/* ---- the site -------------------------------------------------------------------------------- */

static const struct conf_object *find_site(const struct directory *directory, const char *name,
                                           const struct conf_spot *spot)
{
    const struct conf_object *found = name ? directory_find_as_written(directory, name) : NULL;
    const struct conf_object *last = NULL;
    unsigned sites = 0, fitting = 0;

    if (found && found->class_->id != CONF_SITE)
        found = directory_above(directory, found, CONF_SITE);
    if (found)
        return found;
    for (const struct conf_object *o = NULL; (o = directory_next(directory, CONF_SITE, o));
         last = o, sites++) {
        if (name ? conf_name_fit(o->dn, name) != CONF_FIT_NONE
                 : directory_next_within(directory, o, CONF_SERVER, NULL) != NULL) {
            found = o;
            fitting++;
        }
    }
    if (fitting == 1 || (!name && sites == 1))
        return fitting ? found : last;
    if (!last)
        conf_error_add(spot, "no site is configured");
    else if (name && !fitting)
        conf_error_add(spot, "site '%.200s' does not exist; specify an existing site, such as %s",
                       name, conf_dn_leaf(last->dn));
    else
        conf_error_add(spot, "several sites are configured; specify one, such as %s",
                       (found ? found : last)->dn);
    return NULL;
}

/* ---- the attributes that its recipients share ------------------------------------------------ */

static bool is_same(struct slice a, struct slice b)
{
    return slice_eq_nocase(slice_trim(a, " "), slice_trim(b, " "));
}

static struct slice text_of(const struct or_attributes *a, enum or_attr attr)
{
    for (size_t i = 0; i < a->count; i++)
        if (a->items[i].attr == attr)
            return a->items[i].text;
    return SLICE_LIT("");
}

/* Reads C, A, P, O and the OUs of a mailbox's main address. */
static bool read_upper_attributes(const struct conf_object *mailbox, struct arena *arena,
                                  struct or_attributes *out)
{
    if (or_attributes_parse(slice_str(conf_item(mailbox, "addresses", 0)), OR_PARSE_ADDRESS, arena,
                            out, NULL))
        return false;
    while (out->count && out->items[out->count - 1].attr > OR_OU)
        out->count--;
    return true;
}

/* The same, but false if the mailbox is not in this domain. */
static bool read_space(const struct conf_object *mailbox, const struct conf_gdi *gdi,
                       struct arena *arena, struct or_attributes *out)
{
    return read_upper_attributes(mailbox, arena, out) &&
           is_same(text_of(out, OR_C), slice_str(gdi->country)) &&
           is_same(text_of(out, OR_PRMD), slice_str(gdi->prmd ? gdi->prmd : ""));
}

static size_t shared_attributes(const struct or_attributes *a, const struct or_attributes *b)
{
    size_t n = 0;

    while (n < a->count && n < b->count && a->items[n].attr == b->items[n].attr &&
           is_same(a->items[n].text, b->items[n].text))
        n++;
    return n;
}

/* Takes the most frequent O, and the units that all of its mailboxes share: a branch that has one
 * unit of a larger organization must stay within it. */
static struct or_attributes usual_space(const struct or_attributes *sample, size_t count)
{
    struct or_attributes best = {.count = 0};
    size_t most = 0;

    /* No other O can be more frequent than one that half of the sample has. */
    for (size_t i = 0; i < count && 2 * most < count; i++) {
        size_t same = 0, shared = sample[i].count;

        for (size_t j = 0; j < count; j++) {
            if (!is_same(text_of(&sample[i], OR_O), text_of(&sample[j], OR_O)) ||
                !is_same(text_of(&sample[i], OR_ADMD), text_of(&sample[j], OR_ADMD)))
                continue;
            same++;
            if (shared_attributes(&sample[i], &sample[j]) < shared)
                shared = shared_attributes(&sample[i], &sample[j]);
        }
        if (same > most) {
            most = same;
            best = (struct or_attributes){sample[i].items, shared};
        }
    }
    return best;
}

static void add(struct or_attributes *to, enum or_attr attr, struct slice text)
{
    if (text.len)
        to->items[to->count++] = (struct or_attribute){.attr = attr, .text = text};
}

/* The text in the characters of PrintableString, with a hyphen for a sign such as "&". A name in
 * another alphabet stays as it is. */
static struct slice spelled(struct slice text, struct arena *arena)
{
    struct slice result = text;
    struct buf plain;

    buf_init(&plain, SPELLED_MAX);
    spelling_write_printable(text, &plain);
    for (size_t i = 0; text_is_ascii(text) && i < plain.len; i++)
        plain.p[i] = plain.p[i] == '?' ? '-' : plain.p[i];
    if (!plain.error && plain.len && !memchr(plain.p, '?', plain.len))
        result = arena_dup(arena, buf_view(&plain));
    buf_free(&plain);
    return slice_trim(result, " ");
}

static bool is_accented_latin(uint32_t code)
{
    return (code >= 0xc0 && code <= 0x24f && code != 0xd7 && code != 0xf7) ||
           (code >= 0x1e00 && code <= 0x1eff);
}

/* Like spelled(), but Latin letters keep their accents. */
static struct slice spelled_with_accents(struct slice text, struct arena *arena)
{
    struct slice result = spelled(text, arena);
    struct buf composed, out;

    if (text_is_ascii(text) || !text_is_ascii(result))
        return result;
    buf_init(&composed, SPELLED_MAX);
    buf_init(&out, SPELLED_MAX);
    spelling_normalize(text, &composed);
    for (struct slice rest = buf_view(&composed); rest.len;) {
        const struct slice from = rest;
        const uint32_t code = utf8_next(&rest);

        if (is_accented_latin(code))
            utf8_put(code, &out);
        else
            spelling_write_printable(slice_sub(from, 0, from.len - rest.len), &out);
    }
    if (!composed.error && !out.error && out.len && !memchr(out.p, '?', out.len))
        result = slice_trim(arena_dup(arena, buf_view(&out)), " ");
    buf_free(&composed);
    buf_free(&out);
    return result;
}

static void print_space(const struct directory *directory, const struct conf_object *site,
                        struct arena *arena, struct buf *out)
{
    const struct conf_object *server = directory_next_within(directory, site, CONF_SERVER, NULL),
                             *o = NULL;
    const struct slice name = spelled(slice_str(conf_dn_leaf(site->dn)), arena);
    struct or_attributes sample[SAMPLE], space;
    struct or_attribute own[4];
    struct conf_gdi gdi;
    size_t count = 0;

    if (!conf_gdi(site, "gdi", &gdi) && !(server && conf_gdi(server, "gdi", &gdi)))
        return;
    for (size_t n = 0; n < SAMPLE && (o = directory_next_within(directory, site, CONF_MAILBOX, o));
         n++)
        count += o->class_->id == CONF_MAILBOX && read_space(o, &gdi, arena, &sample[count]);
    space = usual_space(sample, count);
    if (!space.count) {
        space.items = own;
        add(&space, OR_C, slice_str(gdi.country));
        add(&space, OR_ADMD, slice_str(gdi.admd && *gdi.admd ? gdi.admd : " "));
        add(&space, OR_PRMD, slice_str(gdi.prmd ? gdi.prmd : ""));
        if (space.count && !is_same(name, space.items[space.count - 1].text))
            add(&space, OR_O, name);
    }
    or_attributes_print(&space, OR_TEXT_A, out);
}

void conf_naming_init_like(struct conf_naming *naming, const struct directory *directory,
                           const struct conf_object *model)
{
    const bool is_site = model->class_->id == CONF_SITE;
    struct or_attributes a;
    struct arena arena;
    struct buf space;

    *naming = (struct conf_naming){is_site ? model : directory_above(directory, model, CONF_SITE),
                                   conf_aftn_tables_now(directory)};
    arena_init(&arena, NAMING_ARENA);
    buf_init(&space, sizeof(naming->space) - 1);
    if (is_site)
        print_space(directory, model, &arena, &space);
    else if (read_upper_attributes(model, &arena, &a))
        buf_fail(&space, or_attributes_print(&a, OR_TEXT_A, &space));
    if (!space.error)
        snprintf(naming->space, sizeof(naming->space), "%.*s", SLICE_ARG(buf_view(&space)));
    buf_free(&space);
    arena_free(&arena);
}

bool conf_naming_init(struct conf_naming *naming, const struct directory *directory,
                      const char *site, const struct conf_spot *spot)
{
    *naming = (struct conf_naming){.site = find_site(directory, site, spot)};
    if (naming->site)
        conf_naming_init_like(naming, directory, naming->site);
    return naming->site != NULL;
}

/* ---- the DN ---------------------------------------------------------------------------------- */

char *conf_naming_dn(const struct conf_naming *naming, const struct conf_class *class_,
                     const char *name, const struct conf_spot *spot)
{
    const char *site_shape = conf_class(CONF_SITE)->shape;
    const bool in_site = strncmp(class_->shape, site_shape, strlen(site_shape)) == 0;
    const char *shape = in_site ? class_->shape + strlen(site_shape) : "";
    char text[3 * CONF_DN_MAX];

    if (!*shape || strchr(shape, '*')[1]) {
        conf_error_add(spot, "specify the full name of the %s, in the form %s", class_->name,
                       class_->shape);
        return NULL;
    }
    if (strchr(name, '/')) {
        conf_error_add(spot, "invalid name '%.100s': must not contain /", name);
        return NULL;
    }
    snprintf(text, sizeof(text), "%s%.*s%.*s", naming->site->dn, (int)strlen(shape) - 1, shape,
             CONF_DN_MAX, name);
    return conf_dn_normal(spot, NULL, text);
}

/* ---- the personal name ----------------------------------------------------------------------- */

struct personal_name {
    struct slice given, surname, generation;
    char initials[WORDS_MAX + 1];
};

static struct slice from_to(struct slice first, struct slice last)
{
    return slice_make(first.p, (size_t)(last.p - first.p) + last.len);
}

/* The last of the words has all that is left. */
static size_t split_words(struct slice text, struct slice words[WORDS_MAX])
{
    size_t count = 0;

    for (text = slice_trim(text, " "); text.len; count++) {
        const uint8_t *blank = count + 1 < WORDS_MAX ? memchr(text.p, ' ', text.len) : NULL;

        words[count] = slice_sub(text, 0, blank ? (size_t)(blank - text.p) : text.len);
        text = slice_trim(slice_from(text, words[count].len), " ");
    }
    return count;
}

static bool is_initial(struct slice word)
{
    return ascii_is_alpha(word.p[0]) && (word.len == 1 || (word.len == 2 && word.p[1] == '.'));
}

static bool is_lower(struct slice word)
{
    return word.p[0] >= 'a' && word.p[0] <= 'z';
}

/* Takes "Ann M." apart. Given names that do not fit the bound of X.411 are left out. */
static void take_given(const struct slice *words, size_t count, struct personal_name *out)
{
    size_t names = 0, initials = 0;

    for (; names < count && !is_initial(words[names]); names++)
        if (or_text_length(from_to(words[0], words[names])) <= or_attr_info(OR_G)->max)
            out->given = from_to(words[0], words[names]);
    for (size_t i = names; i < count && initials < or_attr_info(OR_I)->max; i++)
        if (ascii_is_alpha(words[i].p[0]))
            out->initials[initials++] = (char)words[i].p[0];
}

/* A title is no part of an address. */
static struct slice without_titles(struct slice name)
{
    struct slice words[WORDS_MAX];
    const size_t count = split_words(name, words);
    size_t first = 0;

    /* Capitals throughout, as in "MS Support", are an abbreviation of something else. */
    while (first + 1 < count &&
           words_find("Dr|Prof|Mr|Mrs|Ms|Mme|Dr.-Ing|Dipl.-Ing", slice_trim(words[first], ".")) >=
               0 &&
           ascii_lower(words[first].p[1]) == words[first].p[1])
        first++;
    return first ? from_to(words[first], words[count - 1]) : name;
}

static void take_apart(struct slice name, struct personal_name *out)
{
    struct slice words[WORDS_MAX];
    size_t count = split_words(name, words), first = 1;
    const uint8_t *comma;

    if (count > 2 && words_find("Jr|Sr|II|III|IV", slice_trim(words[count - 1], ".")) >= 0) {
        out->generation = slice_trim(words[--count], ".");
        name = slice_trim(from_to(words[0], words[count - 1]), ",");
        count = split_words(name, words);
    }
    comma = count ? memchr(name.p, ',', name.len) : NULL;
    if (comma) {
        out->surname = slice_trim(slice_sub(name, 0, (size_t)(comma - name.p)), " ");
        take_given(
            words,
            split_words(without_titles(slice_from(name, (size_t)(comma - name.p) + 1)), words),
            out);
    } else if (count > 1) {
        /* A particle such as "van" begins the surname. */
        while (first + 1 < count && (is_lower(words[0]) || !is_lower(words[first])))
            first++;
        out->surname = from_to(words[first], words[count - 1]);
        take_given(words, first, out);
    } else {
        out->surname = name;
    }
}

typedef struct slice spell_fn(struct slice text, struct arena *arena);

static void print_personal_name(const struct conf_class *class_, const struct conf_person *person,
                                spell_fn *spell, struct arena *arena, struct buf *out)
{
    struct or_attribute items[4];
    struct or_attributes attributes = {items, 0};
    struct personal_name n = {.given = SLICE_NONE};

    if (person->surname && *person->surname) {
        n.surname = spell(slice_str(person->surname), arena);
        n.given = spell(slice_str(person->given ? person->given : ""), arena);
        snprintf(n.initials, sizeof(n.initials), "%s", person->initials ? person->initials : "");
    } else if (class_->id == CONF_LIST) {
        n.surname = spell(slice_str(person->name), arena);
    } else {
        take_apart(without_titles(spell(slice_str(person->name), arena)), &n);
    }
    add(&attributes, OR_S, n.surname);
    add(&attributes, OR_G, n.given);
    add(&attributes, OR_I, spelled(slice_str(n.initials), arena));
    add(&attributes, OR_Q, n.generation);
    if (n.surname.len)
        or_attributes_print(&attributes, OR_TEXT_A, out);
}

/* NULL: why has the reason. */
static char *make_address(const struct conf_naming *naming, const struct conf_class *class_,
                          const struct conf_person *person, spell_fn *spell, char why[CONF_WHY])
{
    char *address = NULL;
    struct arena arena;
    struct buf text;

    arena_init(&arena, NAMING_ARENA);
    buf_init(&text, LIMIT_ORADDR_TEXT);
    snprintf(why, CONF_WHY, "the address would be too long");
    print_personal_name(class_, person, spell, &arena, &text);
    buf_printf(&text, "; %s", naming->space);
    if (!*naming->space)
        snprintf(why, CONF_WHY, "gdi is not set for the site");
    else if (text.len && text.p[0] == ';')
        snprintf(why, CONF_WHY, "the surname is missing");
    else if (buf_cstr(&text) && conf_is_oraddr(buf_cstr(&text), why))
        address = strdup(buf_cstr(&text));
    buf_free(&text);
    arena_free(&arena);
    return address;
}

static json_t *personal_addresses(const struct conf_naming *naming, const struct conf_class *class_,
                                  const struct conf_person *person, const struct conf_spot *spot)
{
    char why[CONF_WHY];
    char *plain = make_address(naming, class_, person, spelled, why), *accented;
    json_t *addresses;

    if (!plain) {
        conf_error_add(spot,
                       "cannot generate an address from the name '%.100s': %s; specify an address",
                       person->name ? person->name : person->surname, why);
        return NULL;
    }
    accented = make_address(naming, class_, person, spelled_with_accents, why);
    addresses =
        json_pack("[s, s*]", plain, accented && strcmp(accented, plain) != 0 ? accented : NULL);
    free(plain);
    free(accented);
    return addresses;
}

/* Letters that the tables put into another domain are an ordinary name, such as ACCOUNTS. */
static json_t *aftn_addresses(const struct conf_naming *naming, const char *letters)
{
    json_t *addresses = NULL;
    struct amhs_mapped mapped;
    struct or_address ours;
    struct arena arena;
    struct buf text;

    arena_init(&arena, NAMING_ARENA);
    buf_init(&text, NAMING_ARENA);
    if (amhs_to_or(naming->aftn, slice_str(letters), &arena, &mapped) == X4_OK &&
        or_address_parse(slice_str(naming->space), &arena, &ours, NULL) == X4_OK &&
        or_domain_name_equal(&ours.standard.private_domain_name,
                             &mapped.name.address.standard.private_domain_name) &&
        or_address_print(&mapped.name.address, OR_TEXT_A, &text) == X4_OK)
        addresses = json_pack("[s]", buf_cstr(&text));
    buf_free(&text);
    arena_free(&arena);
    return addresses;
}

json_t *conf_naming_addresses(const struct conf_naming *naming, const struct conf_class *class_,
                              const struct conf_person *person, const struct conf_spot *spot)
{
    json_t *mapped =
        conf_is_aftn_address(person->name) ? aftn_addresses(naming, person->name) : NULL;

    return mapped ? mapped : personal_addresses(naming, class_, person, spot);
}
