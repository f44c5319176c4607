/* SPDX-License-Identifier: Apache-2.0 */
/* Hashes the names of objects, and finds objects by these hashes; see names.h. */
#include "conf/directory/index/names.h"

#include "base/hash.h"
#include "base/json.h"
#include "base/limits.h"
#include "conf/directory/index/index.h"
#include "oraddr/attr.h"
#include "oraddr/readable.h"
#include "text/ascii_text.h"
#include "text/caseless.h"

#include <assert.h>
#include <stdio.h>

enum { OF_NAME, OF_ENDING, OF_DISPLAY_NAME, OF_PERSONAL_NAME, HASHES_OF_AN_ENTRY };
static_assert((int)HASHES_OF_AN_ENTRY == SORTED_HASHES, "an entry has one hash of each kind");

/* A suggestion is not worth holding up the event loop. */
enum { NEIGHBOURING_PAGES = 4, ENDINGS_TRIED = 500 };

/* ---- hashes ---------------------------------------------------------------------------------- */

/* Names are hashed from the end, so that the hash of a name continues the hash of its ending. */
static uint64_t hash_backwards(uint64_t hash, struct slice text)
{
    const unsigned case_bit = 'a' ^ 'A';

    for (size_t i = text.len; i > 0; i--) {
        const uint8_t c = text.p[i - 1];

        if (c > '-' && c != '_')
            hash = hash_unit(hash, c | case_bit);
    }
    return hash;
}

/* Never returns 0, which stands for no hash. */
static uint32_t shorten(uint64_t hash)
{
    return (uint32_t)(hash_unit(hash, hash >> 29) >> 32) | 1u << 31;
}

struct name_hashes {
    uint32_t whole, ending;
    bool failed; /* out of memory */
};

/* The ending is a little less than half of the name, so that one mistake cannot spoil both the
 * ending and the first half. If the name is `excess` characters longer than the name that was
 * meant, the ending is still that of the name that was meant. */
static struct name_hashes hash_folded(struct slice name, int excess)
{
    const size_t ending = name.len > 1 ? (size_t)((int64_t)name.len - 1 - excess) / 2 : 0;
    const uint64_t hash = hash_backwards(HASH_START, slice_from(name, name.len - ending));

    return (struct name_hashes){
        shorten(hash_backwards(hash, slice_sub(name, 0, name.len - ending))), shorten(hash)};
}

static struct name_hashes hash_name(struct slice name, int excess)
{
    struct name_hashes hashes;
    struct buf folded;

    if (text_is_ascii(name))
        return hash_folded(name, excess);
    buf_init(&folded, SIZE_MAX / 2);
    caseless_put(name, &folded);
    hashes = hash_folded(buf_view(&folded), excess);
    hashes.failed = folded.error != X4_OK;
    buf_free(&folded);
    return hashes;
}

bool conf_hash_names(struct entry *entry)
{
    const char *display_name = x4_json_text(entry->json, "display-name");
    const struct name_hashes own = hash_name(slice_str(conf_dn_leaf(entry->dn)), 0);
    const struct name_hashes shown = display_name ? hash_name(slice_str(display_name), 0) : own;

    entry->hashes[OF_NAME] = own.whole;
    entry->hashes[OF_ENDING] = own.ending;
    entry->hashes[OF_DISPLAY_NAME] = shown.whole;
    return !own.failed && !shown.failed;
}

/* The directory holds addresses as they were typed, but or_text_person() needs the printed form. */
void conf_put_personal_name(const char *address, struct buf *out)
{
    struct or_attributes attributes = {.count = 0};
    struct arena arena;
    struct buf printed;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    buf_init(&printed, LIMIT_ORADDR_TEXT);
    if (or_attributes_parse(slice_str(address), OR_PARSE_ADDRESS, &arena, &attributes, NULL) ==
            X4_OK &&
        or_attributes_print(&attributes, OR_TEXT_B, &printed) == X4_OK)
        or_text_person(buf_view(&printed), out);
    buf_free(&printed);
    arena_free(&arena);
}

/* Returns the value that follows a label such as "s=" in the key of an address. */
static struct slice value_in_key(const char *key, const char *label)
{
    for (const char *at = key; (at = strstr(at, label)); at++) {
        if (at == key || at[-1] == ';' || at[-1] == CONF_UNIT_END) {
            at += strlen(label);
            return slice_make(at, (size_t)(strchrnul(at, ';') - at));
        }
    }
    return SLICE_NONE;
}

/* Parsing each address again would slow down the start, so the names are taken from its key. That
 * is not possible for an address with teletex names, because the key has only one spelling. */
void conf_hash_personal_name(struct entry *entry, const char *address, const char *key)
{
    const struct slice surname = value_in_key(key, "s=");
    uint32_t *hash = &entry->hashes[OF_PERSONAL_NAME];
    struct buf name;

    if (!text_is_ascii(slice_str(address)) || strpbrk(address, "*{")) {
        buf_init(&name, LIMIT_ORADDR_TEXT);
        conf_put_personal_name(address, &name);
        *hash = hash_name(buf_view(&name), 0).whole;
        buf_free(&name);
    } else if (surname.len) {
        *hash =
            shorten(hash_backwards(hash_backwards(HASH_START, surname), value_in_key(key, "g=")));
    } else {
        *hash = hash_name(value_in_key(key, "cn="), 0).whole;
    }
}

/* ---- finding --------------------------------------------------------------------------------- */

/* Returns the name with which a whole or partial DN ends. Any other text is returned as it is. */
static struct slice last_name_in(struct slice text)
{
    const uint8_t *slash = text.len ? memrchr(text.p, '/', text.len) : NULL;
    const struct slice step = slash ? slice_from(text, (size_t)(slash - text.p)) : text;
    const uint8_t *equals = slice_find(step, SLICE_LIT("="));

    return equals ? slice_from(step, (size_t)(equals - step.p) + 1) : text;
}

const struct conf_object *conf_next_called(const struct directory *directory, struct slice name,
                                           const struct conf_object *after)
{
    const uint32_t wanted[] = {hash_name(name, 0).whole, hash_name(last_name_in(name), 0).whole};
    struct sorted_at at = {.page = 0};

    if (after) {
        at = conf_position_of(directory, after->dn);
        sorted_step(&directory->objects, &at);
    }
    return sorted_skip_to_hash(&directory->objects, &at, wanted, wanted[0] == wanted[1] ? 1 : 2);
}

/* The recipients of one class in one site, and a name among them. */
struct container {
    const struct conf_object *site; /* NULL before the first container */
    enum conf_class_id id;
    char dn[3 * CONF_DN_MAX]; /* of a recipient with that name */
    size_t len;               /* of the part of dn that precedes the name */
};

static bool next_container(const struct directory *directory, const char *name, struct container *c)
{
    const char *shape;

    if (c->site && c->id < CONF_CONTACT) {
        c->id++;
    } else {
        c->site = directory_next(directory, CONF_SITE, c->site);
        c->id = CONF_MAILBOX;
    }
    if (!c->site)
        return false;
    shape = conf_class(c->id)->shape + strlen(c->site->class_->shape);
    c->len = strlen(c->site->dn) + strlen(shape) - strlen("*");
    snprintf(c->dn, sizeof(c->dn), "%s%s", c->site->dn, shape);
    snprintf(c->dn + c->len, sizeof(c->dn) - c->len, "%s", name);
    return true;
}

static bool begins_with(const struct conf_object *o, struct slice prefix)
{
    return o && slice_starts_with_nocase(slice_str(o->dn), prefix);
}

void conf_each_with_prefix(const struct directory *directory, const char *prefix,
                           conf_object_fn *each, void *ctx)
{
    struct container c = {.site = NULL};

    while (next_container(directory, prefix, &c)) {
        const struct conf_object *o = directory_seek(directory, c.dn, false);

        for (; begins_with(o, slice_str(c.dn)); o = directory_next(directory, CONF_CLASS_COUNT, o))
            each(ctx, o);
    }
}

static void visit_neighbours(const struct directory *directory, struct container *c,
                             conf_object_fn *each, void *ctx)
{
    const size_t middle = conf_position_of(directory, c->dn).page;
    const struct conf_object *o;
    struct sorted_at at;

    c->dn[c->len] = '\0';
    at = conf_position_of(directory, c->dn);
    if (at.page + NEIGHBOURING_PAGES < middle)
        at = (struct sorted_at){.page = middle - NEIGHBOURING_PAGES};
    for (; at.page <= middle + NEIGHBOURING_PAGES; sorted_step(&directory->objects, &at)) {
        o = sorted_get(&directory->objects, at);
        if (!begins_with(o, slice_str(c->dn)))
            return;
        each(ctx, o);
    }
}

void conf_each_similar(const struct directory *directory, const char *name, conf_object_fn *each,
                       void *ctx)
{
    const uint32_t endings[] = {hash_name(slice_str(name), -1).ending,
                                hash_name(slice_str(name), 1).ending};
    struct container c = {.site = NULL};
    struct sorted_at at = {.page = 0};
    const struct conf_object *o;

    while (next_container(directory, name, &c))
        visit_neighbours(directory, &c, each, ctx);
    for (int n = 0;
         n < ENDINGS_TRIED && (o = sorted_skip_to_hash(&directory->objects, &at, endings, 2));
         n++) {
        if (conf_is_recipient(o))
            each(ctx, o);
        sorted_step(&directory->objects, &at);
    }
}
