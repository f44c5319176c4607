/* SPDX-License-Identifier: Apache-2.0 */
/* Resolves the recipients and senders that configuration attributes name, and checks whether an
 * attribute includes a sender, directly or through nested lists. Each such attribute has an index,
 * which is built with its object (entry.c), so that no message has to wait for a linear search of a
 * long list. This file also finds the recipient that an attribute assigns to an address, and all
 * objects that refer to a recipient. */
#include "conf/directory/index/parties.h"

#include "base/json.h"
#include "base/limits.h"
#include "conf/directory/index/gateway.h"
#include "conf/directory/index/index.h"
#include "conf/schema/values.h"
#include "route/samples.h"

#include <assert.h>
#include <stdlib.h>

enum { LOOKUP_ARENA = 4 * LIMIT_ENVELOPE_ARENA };

/* ---- names ----------------------------------------------------------------------------------- */

const char *conf_party_item(const json_t *value, size_t n)
{
    const json_t *item = json_is_array(value) ? json_array_get(value, n) : n == 0 ? value : NULL;

    return json_string_value(json_is_object(item) ? json_object_get(item, "to") : item);
}

bool conf_is_recipient(const struct conf_object *object)
{
    return object && (CONF_RECIPIENT_CLASSES & 1u << object->class_->id);
}

bool conf_contact_is_internet(const struct conf_object *contact)
{
    assert(contact->class_->id == CONF_CONTACT);
    return conf_entry_of(contact)->is_mapped;
}

/* The length of the part of a DN or shape that names the site. */
static size_t site_len(const char *dn)
{
    const char *p = dn;

    conf_dn_step(&p);
    conf_dn_step(&p);
    return (size_t)(p - dn);
}

static bool is_same_site(const char *a, const char *b)
{
    return slice_eq_nocase(slice_make(a, site_len(a)), slice_make(b, site_len(b)));
}

const struct conf_object *conf_find_in_site(const struct directory *directory, const char *near,
                                            const char *name, const struct conf_object *except)
{
    const struct conf_object *found = NULL;
    char dn[3 * CONF_DN_MAX];
    char *below =
        mempcpy(dn, near, slice_sub(slice_make(near, site_len(near)), 0, CONF_DN_MAX).len);

    for (enum conf_class_id id = CONF_MAILBOX; id <= CONF_CONTACT && !found; id++) {
        char *star = stpcpy(below, conf_class(id)->shape + strlen("/o=*/ou=*")) - 1;

        if (memccpy(star, name, '\0', CONF_DN_MAX) && !(except && except->class_->id == id))
            found = directory_find(directory, dn);
    }
    return found;
}

const struct conf_object *conf_party_object(const struct directory *directory,
                                            const struct conf_object *holder, const char *item)
{
    const struct conf_object *found;

    if (!conf_party_is_name(item))
        return NULL;
    found = *item == '/' ? directory_find(directory, item)
                         : conf_find_in_site(directory, holder->dn, item, NULL);
    return conf_is_recipient(found) ? found : NULL;
}

const char *conf_recipient_address(const struct conf_object *object)
{
    if (object->class_->id == CONF_CONTACT)
        return conf_entry_of(object)->address;
    return conf_is_recipient(object) ? conf_item(object, "addresses", 0) : NULL;
}

const char *conf_party_address(const struct directory *directory, const struct conf_object *holder,
                               const char *item)
{
    const struct conf_object *object = conf_party_object(directory, holder, item);

    return object ? conf_recipient_address(object) : item;
}

const struct conf_object *conf_party_recipient(const struct directory *directory,
                                               const struct conf_object *holder, const char *item)
{
    return conf_party_is_name(item) ? conf_party_object(directory, holder, item)
                                    : conf_recipient_at(directory, item);
}

char *conf_party_key(const struct directory *directory, const struct conf_object *holder,
                     const char *item)
{
    const struct conf_object *object = conf_party_object(directory, holder, item);
    char *key = object ? NULL : conf_oraddr_key(item);

    if (key)
        object = directory_find_address(directory, key);
    if (!object)
        return key;
    free(key);
    return conf_oraddr_key(conf_recipient_address(object));
}

static const char *deputy_when_away(const struct conf_object *mailbox)
{
    const char *deputy = x4_json_text(mailbox->json, "deputy");

    return deputy && conf_flags(mailbox, "deputy-when") & 1u << CONF_WHEN_AWAY ? deputy : NULL;
}

const char *conf_away_deputy(const struct conf_object *mailbox)
{
    return x4_json_text_or(mailbox->json, "away-deputy", deputy_when_away(mailbox));
}

const char *conf_deputy_outside_absence(const struct conf_object *mailbox)
{
    return x4_json_text(mailbox->json, "away-deputy") ? deputy_when_away(mailbox) : NULL;
}

const char *conf_any_deputy(const struct conf_object *o)
{
    return x4_json_text_or(o->json, "away-deputy", x4_json_text(o->json, "deputy"));
}

bool conf_names_deputy(const struct conf_attribute *attribute)
{
    return strcmp(attribute->name, "deputy") == 0 || strcmp(attribute->name, "away-deputy") == 0;
}

bool conf_is_away(const struct conf_object *mailbox, int64_t now_ms)
{
    int64_t from, until;

    return conf_away_deputy(mailbox) &&
           !(conf_time(mailbox, "away-from", false, &from) && now_ms < from) &&
           !(conf_time(mailbox, "away-until", true, &until) && now_ms >= until);
}

bool conf_same_parties(const struct conf_object *a, const struct conf_object *b,
                       const char *attribute)
{
    return is_same_site(a->dn, b->dn) &&
           json_equal(conf_value(a, attribute), conf_value(b, attribute));
}

/* ---- the index ------------------------------------------------------------------------------- */

bool conf_type_names_parties(enum conf_type type)
{
    return type == CONF_RECIPIENT || type == CONF_RECIPIENTS || type == CONF_SENDERS ||
           type == CONF_ASSIGNMENTS;
}

static int compare_text(const void *text, const void *key)
{
    return conf_dn_compare(text, ((const struct index_key *)key)->text);
}

/* Returns the index keys of an attribute, or NULL if the attribute is not set. */
static struct key_list *index_of(const struct conf_object *object, const char *attribute)
{
    struct key_list *index = conf_entry_of(object)->parties;

    while (index && strcmp(index->attribute->name, attribute) != 0)
        index = index->next;
    return index;
}

/* A text by which items name an object: one of its addresses, its DN, or its name. */
struct reference {
    const char *text;
    const char *near; /* a DN, if the text means the object only in this site; else NULL */
    char key[2 * LIMIT_ORADDR_TEXT + 1];
};

/* Gets the n-th identifier by which others can refer to the object: its addresses, then its DN,
 * then its short name. Returns false if there are no more. */
static bool nth_reference(const struct conf_object *object, size_t n, struct reference *out)
{
    const struct key_list *own = conf_entry_of(object)->addresses;
    const size_t count = own ? own->count : 0;

    out->near = n > count ? object->dn : NULL;
    out->text = out->near ? conf_dn_leaf(object->dn) : object->dn;
    if (n < count) {
        conf_plain_key(own->keys[n].text, out->key, sizeof(out->key));
        out->text = out->key;
    }
    return n < count + 2;
}

/* Returns true if the attribute refers to the object by one of its first `most` identifiers. */
static bool has_reference(const struct key_list *index, const struct conf_object *holder,
                          const struct conf_object *object, size_t most)
{
    struct reference name;

    for (size_t n = 0; n < most && nth_reference(object, n, &name); n++) {
        if (!bsearch(name.text, index->keys, index->count, sizeof(*index->keys), compare_text))
            continue;
        if (!name.near || is_same_site(name.near, holder->dn))
            return true;
    }
    return false;
}

/* Returns 1 if an address space matches, with the number of its item in *n; 0 if none does; or
 * X4_ENOMEM. */
static int find_space(const struct key_list *index, const struct or_address *address, size_t *n)
{
    struct route_candidates found;
    struct arena arena;
    int error;

    if (!index || !index->spaces)
        return 0;
    arena_init(&arena, LOOKUP_ARENA);
    error = route_lookup(index->spaces, address, &arena, &found);
    if (found.count)
        *n = found.items[0].target;
    arena_free(&arena);
    return error == X4_ENOMEM ? error : found.count > 0;
}

int conf_assigned(const struct conf_object *holder, const char *attribute,
                  const struct or_address *address, const char **item)
{
    size_t n = 0;
    const int found = find_space(index_of(holder, attribute), address, &n);

    *item = found > 0 ? conf_party_item(conf_value(holder, attribute), n) : NULL;
    return found < 0 ? found : X4_OK;
}

/* ---- senders --------------------------------------------------------------------------------- */

void conf_sender_free(struct conf_sender *s)
{
    free(s->key);
    free(s->objects);
    *s = (struct conf_sender){.key = NULL};
}

enum { OBJECTS_MIN = 8 };
#define GOLDEN_RATIO UINT64_C(0x9e3779b97f4a7c15) /* spreads addresses that lie close together */

/* The place in the hash set where the object is, or where it would be added. */
static const struct conf_object **place_of(const struct conf_sender *s,
                                           const struct conf_object *object)
{
    const size_t mask = 2 * s->capacity - 1;
    size_t at = (size_t)((uintptr_t)object * GOLDEN_RATIO >> 32) & mask;

    assert(s->capacity > 0 && (s->capacity & (s->capacity - 1)) == 0);
    while (s->hashed[at] && s->hashed[at] != object)
        at = (at + 1) & mask;
    return &s->hashed[at];
}

static bool is_among(const struct conf_sender *s, const struct conf_object *object)
{
    return s->count && *place_of(s, object);
}

static bool grow(struct conf_sender *s)
{
    const size_t capacity = s->capacity ? 2 * s->capacity : OBJECTS_MIN;
    const struct conf_object **more = calloc(4 * capacity, sizeof(*more));

    if (!more)
        return false;
    s->hashed = more + capacity;
    s->capacity = capacity;
    for (size_t i = 0; i < s->count; i++) {
        *place_of(s, s->objects[i]) = more[i] = s->objects[i];
        more[3 * capacity + i] = s->through[i];
    }
    s->through = more + 3 * capacity;
    free(s->objects);
    s->objects = more;
    return true;
}

static bool add_object(struct conf_sender *s, const struct conf_object *object,
                       const struct conf_object *through)
{
    if (is_among(s, object))
        return true;
    if (s->count == s->capacity && !grow(s))
        return false;
    *place_of(s, object) = object;
    s->through[s->count] = through;
    s->objects[s->count++] = object;
    return true;
}

/* Does the attribute name one of the objects of the sender? Either side can have thousands of
 * items, so this goes through the shorter one and looks each item up in the other. */
static bool has_any(const struct directory *directory, const struct conf_object *holder,
                    const struct key_list *index, const struct conf_sender *s)
{
    bool found = false;

    if (s->count <= index->count) {
        for (size_t i = 0; i < s->count && !found; i++)
            found = has_reference(index, holder, s->objects[i], SIZE_MAX);
        return found;
    }
    for (size_t i = 0; i < index->count && !found; i++) {
        const char *key = index->keys[i].text;

        found = is_among(s, conf_party_object(directory, holder, key)) ||
                is_among(s, directory_find_address(directory, key));
    }
    return found;
}

/* Never returns 0, so that a search ends at the first of all keys with this text. */
static int compare_before(const void *text, const void *key)
{
    return compare_text(text, key) > 0 ? 1 : -1;
}

/* Adds the lists that have `text` as a member. `through` is the object that the text identifies, or
 * NULL for an external sender. If `near` is not NULL, only lists in the site of that DN are
 * added. */
static bool add_lists(struct conf_sender *s, const struct directory *directory, const char *text,
                      const char *near, const struct conf_object *through)
{
    const struct sorted *all = conf_keys(directory, INDEX_REFERENCES);
    const struct index_key *member;
    struct sorted_at at;

    sorted_find(all, text, compare_before, &at);
    for (; (member = sorted_get(all, at)) && member->is_member && compare_text(text, member) == 0;
         sorted_step(all, &at)) {
        const struct conf_object *list = &member->holder->object;

        if (near && !is_same_site(near, list->dn))
            continue;
        if (!add_object(s, list, through))
            return false;
    }
    return true;
}

/* Adds the lists of all objects so far, and the lists of those. */
static int add_outer_lists(struct conf_sender *s, const struct directory *directory)
{
    struct reference name;

    for (size_t i = 0; i < s->count; i++) {
        for (size_t n = 0; nth_reference(s->objects[i], n, &name); n++)
            if (!add_lists(s, directory, name.text, name.near, s->objects[i]))
                return X4_ENOMEM;
    }
    return X4_OK;
}

static int find_objects(struct conf_sender *s, const struct directory *directory, const char *key)
{
    const struct conf_object *own = directory_find_address(directory, key);

    conf_sender_free(s);
    s->key = strdup(key);
    if (!s->key || !(own ? add_object(s, own, NULL) : add_lists(s, directory, key, NULL, NULL)))
        return X4_ENOMEM;
    return add_outer_lists(s, directory);
}

/* A list that spells the address of a contact reaches that contact too. */
int conf_find_lists(const struct directory *directory, const struct conf_object *recipient,
                    struct conf_sender *out)
{
    const char *target = conf_entry_of(recipient)->target.text;

    conf_sender_free(out);
    if (!add_object(out, recipient, NULL) ||
        (target && !add_lists(out, directory, target, NULL, recipient)))
        return X4_ENOMEM;
    return add_outer_lists(out, directory);
}

/* Returns true if the key's attribute also refers to the object by one of its first n identifiers,
 * and so has already been visited. */
static bool is_already_visited(const struct index_key *key, const struct conf_object *object,
                               size_t n)
{
    const struct conf_object *holder = &key->holder->object;
    const struct key_list *index = index_of(holder, key->attribute->name);

    return index && has_reference(index, holder, object, n);
}

void conf_each_reference(const struct directory *directory, const struct conf_object *recipient,
                         conf_reference_fn *each, void *ctx)
{
    const struct sorted *all = conf_keys(directory, INDEX_REFERENCES);
    const struct index_key *key;
    struct reference name;
    struct sorted_at at;

    for (size_t n = 0; nth_reference(recipient, n, &name); n++) {
        sorted_find(all, name.text, compare_before, &at);
        for (; (key = sorted_get(all, at)) && compare_text(name.text, key) == 0;
             sorted_step(all, &at)) {
            if (name.near && !is_same_site(name.near, key->holder->dn))
                continue;
            if (is_already_visited(key, recipient, n))
                continue;
            if (!each(ctx, &key->holder->object, key->attribute))
                return;
        }
    }
}

/* Fills the cache for this sender, unless it has that one already. An address that is too long for
 * a key belongs to no object. */
static int identify(struct conf_sender *s, const struct directory *directory,
                    const struct or_address *address)
{
    struct buf key;
    int error;

    buf_init(&key, 2 * LIMIT_ORADDR_TEXT);
    error = or_address_key(address, &key);
    if (!error && !buf_cstr(&key))
        error = key.error;
    else if (!error && !(s->key && strcmp(s->key, buf_cstr(&key)) == 0))
        error = find_objects(s, directory, buf_cstr(&key));
    if (error)
        conf_sender_free(s);
    buf_free(&key);
    return error == X4_ENOMEM ? error : X4_OK;
}

/* Returns 1 if the attribute names the sender, or a list that contains it; 0; or X4_ENOMEM. */
static int find_named(const struct directory *directory, const struct conf_object *holder,
                      const struct key_list *index, const struct or_address *address,
                      struct conf_sender *memory)
{
    int error;

    if (!index || index->count == 0)
        return 0;
    error = identify(memory, directory, address);
    return error ? error : has_any(directory, holder, index, memory);
}

int conf_has_sender(const struct directory *directory, const struct conf_object *holder,
                    const char *attribute, const struct or_address *address,
                    struct conf_sender *memory)
{
    const struct key_list *index = index_of(holder, attribute);
    size_t n;
    const int found = find_space(index, address, &n);

    return found ? found : find_named(directory, holder, index, address, memory);
}

/* Returns 1 if one of the address spaces admits the sender, 0 if none does, or X4_ENOMEM. */
static int find_admitting_space(const struct directory *directory, const struct route_table *spaces,
                                const struct or_address *address, struct arena *arena)
{
    struct route_matches matches;
    unsigned depth;

    if (route_match(spaces, address, arena, &matches))
        return X4_ENOMEM;
    if (matches.count == 0)
        return 0;
    if (conf_internet_sender_depth(directory, address, arena, &depth))
        return X4_ENOMEM;
    if (depth == 0)
        return 1;
    for (size_t i = 0; i < matches.count; i++) {
        struct route_space_traits traits;

        if (route_space_traits(matches.items[i].rows->space, arena, &traits))
            return X4_ENOMEM;
        if (traits.depth >= depth)
            return 1;
    }
    return 0;
}

int conf_accepts_sender(const struct directory *directory, const struct conf_object *holder,
                        const struct or_address *address, struct conf_sender *memory)
{
    const struct key_list *index = index_of(holder, "accept-from");
    struct arena arena;
    int found = 0;

    arena_init(&arena, LOOKUP_ARENA);
    if (index && index->spaces)
        found = find_admitting_space(directory, index->spaces, address, &arena);
    arena_free(&arena);
    return found ? found : find_named(directory, holder, index, address, memory);
}

int conf_is_member(const struct directory *directory, const struct conf_object *list,
                   const struct or_address *address, struct conf_sender *memory)
{
    const int error = identify(memory, directory, address);

    return error ? error : is_among(memory, list);
}

struct source_search {
    struct conf_sender *found;
    const struct conf_object *through;
    int error;
};

static bool add_forwarder(void *ctx, const struct conf_object *holder,
                          const struct conf_attribute *attribute)
{
    struct source_search *search = ctx;

    if (conf_names_deputy(attribute) && !add_object(search->found, holder, search->through))
        search->error = X4_ENOMEM;
    return !search->error;
}

int conf_find_sources(const struct directory *directory, const struct conf_object *recipient,
                      struct conf_sender *out)
{
    struct source_search search = {out, .error = conf_find_lists(directory, recipient, out)};
    size_t with_lists = out->count; /* the number of objects whose lists have been added */

    for (size_t i = 0; !search.error && i < out->count; i++) {
        search.through = out->objects[i];
        conf_each_reference(directory, search.through, add_forwarder, &search);
        if (!search.error && i == with_lists) {
            search.error = add_outer_lists(out, directory);
            with_lists = out->count;
        }
    }
    return search.error;
}
