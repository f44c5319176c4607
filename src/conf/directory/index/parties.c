/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the recipients and senders that attributes of the configuration name, and decides whether a
 * sender is among those of an attribute, directly or through nested lists. Each such attribute has
 * an index, which is built here with its object, so that no message has to wait for a search
 * through a long list. It also finds the recipient that an attribute assigns to an address, and all
 * that names a recipient. */
#include "conf/directory/index/parties.h"

#include "base/limits.h"
#include "conf/directory/conf_internal.h"
#include "conf/schema/values.h"
#include "route/route.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

enum { LOOKUP_ARENA = 4 * LIMIT_ENVELOPE_ARENA };

struct party_index {
    struct party_index *next;
    const struct conf_attribute *attribute;
    struct route_table *spaces; /* the targets are the numbers of items; NULL: none */
    size_t count;
    struct party_key keys[]; /* sorted */
};

/* ---- names ----------------------------------------------------------------------------------- */

const char *conf_party_item(const json_t *value, size_t n)
{
    const json_t *item = json_is_array(value) ? json_array_get(value, n) : n == 0 ? value : NULL;

    return json_string_value(json_is_object(item) ? json_object_get(item, "to") : item);
}

bool conf_class_receives(const struct conf_class *class_)
{
    return conf_attribute_find(class_, "addresses") != NULL;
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
    for (int id = CONF_MAILBOX; id < CONF_NODE; id++) {
        const struct conf_class *class_ = conf_class((enum conf_class_id)id);
        const char *container = class_->shape + site_len(class_->shape);
        const struct conf_object *found;
        char dn[2 * CONF_DN_MAX];

        if (!conf_class_receives(class_))
            continue;
        snprintf(dn, sizeof(dn), "%.*s%.*s%s", (int)site_len(near), near,
                 (int)strlen(container) - 1, container, name);
        found = directory_find(directory, dn);
        if (found && found != except)
            return found;
    }
    return NULL;
}

const struct conf_object *conf_party_object(const struct directory *directory,
                                            const struct conf_object *holder, const char *item)
{
    const struct conf_object *found;

    if (!conf_party_is_name(item))
        return NULL;
    found = *item == '/' ? directory_find(directory, item)
                         : conf_find_in_site(directory, holder->dn, item, NULL);
    return found && conf_class_receives(found->class_) ? found : NULL;
}

const char *conf_recipient_address(const struct conf_object *object)
{
    if (object->class_->id == CONF_CONTACT)
        return ((const struct slot *)object)->entry->address;
    return conf_class_receives(object->class_) ? conf_item(object, "addresses", 0) : NULL;
}

const char *conf_party_address(const struct directory *directory, const struct conf_object *holder,
                               const char *item)
{
    const struct conf_object *object = conf_party_object(directory, holder, item);

    return object ? conf_recipient_address(object) : item;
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

bool conf_is_away(const struct conf_object *mailbox, int64_t now_ms)
{
    int64_t from, until;

    return conf_str(mailbox, "deputy") &&
           (conf_flags(mailbox, "deputy-when") & 1u << CONF_WHEN_AWAY) &&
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

int conf_party_key_compare(const void *text, const void *key)
{
    return conf_dn_compare(text, ((const struct party_key *)key)->text);
}

static int compare_keys(const void *a, const void *b)
{
    return conf_party_key_compare(((const struct party_key *)a)->text, b);
}

static bool add_space(struct party_index *index, const char *space, size_t n)
{
    return (index->spaces || route_table_new(&index->spaces) == X4_OK) &&
           route_table_add(index->spaces, slice_str(space), 1, (uint32_t)n, NULL) == X4_OK;
}

static bool add_item(struct entry *entry, const json_t *value, size_t n)
{
    struct party_index *index = entry->parties;
    const struct conf_attribute *a = index->attribute;
    const char *text = conf_party_item(value, n);
    const json_t *space = json_object_get(json_array_get(value, n), "space");
    char *key;

    if (space && !add_space(index, json_string_value(space), n))
        return false;
    if (a->type == CONF_SENDERS && !conf_party_is_name(text))
        return add_space(index, text, 0);
    key = conf_party_is_name(text) ? strdup(text) : conf_oraddr_key(text);
    index->keys[index->count++] = (struct party_key){key, entry, a, a->type == CONF_RECIPIENTS};
    return key != NULL;
}

static bool add_index(struct entry *entry, const struct conf_attribute *a, const json_t *value)
{
    const size_t count = json_is_array(value) ? json_array_size(value) : 1;
    struct party_index *index = calloc(1, sizeof(*index) + count * sizeof(*index->keys));

    if (!index)
        return false;
    index->attribute = a;
    index->next = entry->parties;
    entry->parties = index;
    for (size_t n = 0; n < count && conf_party_item(value, n); n++)
        if (!add_item(entry, value, n))
            return false;
    qsort(index->keys, index->count, sizeof(*index->keys), compare_keys);
    return !index->spaces || route_table_seal(index->spaces) == X4_OK;
}

/* These attributes have other types, and name a recipient all the same. An address that is wrong
 * has no key, and is refused later. */
static void index_target(struct entry *entry)
{
    static const char *const names[CONF_CLASS_COUNT] = {[CONF_SERVER] = "dead-letter-mailbox",
                                                        [CONF_GATEWAY] = "postmaster",
                                                        [CONF_AFTN_GATEWAY] = "control-position",
                                                        [CONF_AFTN_USER] = "or-address",
                                                        [CONF_ALIAS] = "or-address"};
    const struct conf_class *class_ = entry->slot.object.class_;
    const char *name = names[class_->id];
    const char *text = name ? json_string_value(json_object_get(entry->json, name)) : NULL;
    const struct conf_attribute *a = text ? conf_attribute_find(class_, name) : NULL;

    if (a)
        entry->target =
            (struct party_key){a->type == CONF_DN ? strdup(text) : conf_oraddr_key(text), entry, a};
}

bool conf_index_parties(struct entry *entry)
{
    const struct conf_class *class_ = entry->slot.object.class_;

    for (size_t i = 0; i < class_->count; i++) {
        const struct conf_attribute *a = &class_->attributes[i];
        const json_t *value =
            conf_type_names_parties(a->type) ? json_object_get(entry->json, a->name) : NULL;

        if (value && !add_index(entry, a, value))
            return false;
    }
    index_target(entry);
    return true;
}

void conf_free_parties(struct entry *entry)
{
    while (entry->parties) {
        struct party_index *index = entry->parties;

        entry->parties = index->next;
        for (size_t i = 0; i < index->count; i++)
            free(index->keys[i].text);
        route_table_free(&index->spaces);
        free(index);
    }
}

/* NULL: the attribute is absent. */
static struct party_index *index_of(const struct conf_object *object, const char *attribute)
{
    struct party_index *index = ((const struct slot *)object)->entry->parties;

    while (index && strcmp(index->attribute->name, attribute) != 0)
        index = index->next;
    return index;
}

unsigned conf_party_marks(const struct entry *entry)
{
    return entry->parties ? CONF_MARK_PARTIES : 0;
}

void *conf_member_key(const struct entry *entry, size_t n)
{
    for (struct party_index *index = entry->parties; index; index = index->next) {
        if (n < index->count)
            return &index->keys[n];
        n -= index->count;
    }
    return n == 0 && entry->target.text ? &entry->slot.entry->target : NULL;
}

/* ---- look-ups -------------------------------------------------------------------------------- */

/* A text by which items name an object: one of its addresses, its DN, or its name. */
struct reference {
    const char *text;
    const char *near; /* a DN, if the text means the object only in this site; else NULL */
    char key[2 * LIMIT_ORADDR_TEXT + 1];
};

/* Gives the n-th text by which items can name the object. False: there are no more. */
static bool nth_reference(const struct conf_object *object, size_t n, struct reference *out)
{
    const struct entry *entry = ((const struct slot *)object)->entry;

    out->near = n > entry->key_count ? object->dn : NULL;
    out->text = out->near ? conf_dn_leaf(object->dn) : object->dn;
    if (n < entry->key_count) {
        conf_plain_key(entry->keys[n].text, out->key, sizeof(out->key));
        out->text = out->key;
    }
    return n < entry->key_count + 2;
}

/* Does the attribute name the object by one of its first `most` texts? */
static bool has_reference(const struct party_index *index, const struct conf_object *holder,
                          const struct conf_object *object, size_t most)
{
    struct reference name;

    for (size_t n = 0; n < most && nth_reference(object, n, &name); n++) {
        if (bsearch(name.text, index->keys, index->count, sizeof(*index->keys),
                    conf_party_key_compare) &&
            (!name.near || is_same_site(name.near, holder->dn)))
            return true;
    }
    return false;
}

/* Returns 1 if an address space matches, with the number of its item in *n; 0 if none does; or
 * X4_ENOMEM. */
static int find_space(const struct party_index *index, const struct or_address *address, size_t *n)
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
                    const struct party_index *index, const struct conf_sender *s)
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
    return conf_party_key_compare(text, key) > 0 ? 1 : -1;
}

/* Adds the lists that have this text among their members. It stands for the object `through`, or
 * for a stranger if that is NULL. Unless near is NULL, only lists in the site of that DN count. */
static bool add_lists(struct conf_sender *s, const struct directory *directory, const char *text,
                      const char *near, const struct conf_object *through)
{
    const struct sorted *all = &directory->memberships;
    const struct party_key *member;
    struct sorted_at at;

    sorted_find(all, text, compare_before, &at);
    for (; (member = sorted_get(all, at)) && member->is_member &&
           conf_party_key_compare(text, member) == 0;
         sorted_step(all, &at)) {
        const struct conf_object *list = &member->holder->slot.object;

        if ((!near || is_same_site(near, list->dn)) && !add_object(s, list, through))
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
    const char *target = ((const struct slot *)recipient)->entry->target.text;

    conf_sender_free(out);
    if (!add_object(out, recipient, NULL) ||
        (target && !add_lists(out, directory, target, NULL, recipient)))
        return X4_ENOMEM;
    return add_outer_lists(out, directory);
}

/* Has this attribute of the holder one of the first n texts that name the object? */
static bool names_earlier(const struct party_key *key, const struct conf_object *object, size_t n)
{
    const struct conf_object *holder = &key->holder->slot.object;
    const struct party_index *index = index_of(holder, key->attribute->name);

    return index && has_reference(index, holder, object, n);
}

void conf_each_reference(const struct directory *directory, const struct conf_object *recipient,
                         conf_reference_fn *each, void *ctx)
{
    const struct sorted *all = &directory->memberships;
    const struct party_key *key;
    struct reference name;
    struct sorted_at at;

    for (size_t n = 0; nth_reference(recipient, n, &name); n++) {
        sorted_find(all, name.text, compare_before, &at);
        for (; (key = sorted_get(all, at)) && conf_party_key_compare(name.text, key) == 0;
             sorted_step(all, &at)) {
            if ((!name.near || is_same_site(name.near, key->holder->dn)) &&
                !names_earlier(key, recipient, n) &&
                !each(ctx, &key->holder->slot.object, key->attribute))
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

int conf_has_sender(const struct directory *directory, const struct conf_object *holder,
                    const char *attribute, const struct or_address *address,
                    struct conf_sender *memory)
{
    const struct party_index *index = index_of(holder, attribute);
    size_t n;
    int found = find_space(index, address, &n);

    if (found || !index || index->count == 0)
        return found;
    found = identify(memory, directory, address);
    return found ? found : has_any(directory, holder, index, memory);
}
