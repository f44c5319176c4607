/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the recipients and senders that attributes name. Each such attribute has an index, made
 * with its object, so that no message has to wait for a search through a long list. */
#include "conf/parties.h"

#include "base/limits.h"
#include "conf/conf_internal.h"
#include "conf/values.h"
#include "route/route.h"

#include <stdio.h>
#include <stdlib.h>

enum { LOOKUP_ARENA = 4 * LIMIT_ENVELOPE_ARENA };

struct party_index {
    struct party_index *next;
    const struct conf_attribute *attribute;
    struct route_table *spaces; /* the targets are the numbers of items; NULL: none */
    size_t count;
    char *keys[]; /* sorted: names, and the keys of addresses */
};

/* ---- names ----------------------------------------------------------------------------------- */

bool conf_party_is_name(const char *item)
{
    return !strpbrk(item, "=*:") || conf_dn_has_shape(item, "/o=*/ou=*/cn=*/cn=*");
}

const char *conf_party_item(const json_t *value, size_t n)
{
    const json_t *item = json_is_array(value) ? json_array_get(value, n) : n == 0 ? value : NULL;

    return json_string_value(json_is_object(item) ? json_object_get(item, "to") : item);
}

bool conf_class_receives(const struct conf_class *class_)
{
    return conf_attribute_find(class_, "addresses") != NULL;
}

/* Of a DN or a shape. */
static size_t site_len(const char *dn)
{
    const char *p = dn;

    conf_dn_step(&p);
    conf_dn_step(&p);
    return (size_t)(p - dn);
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

const char *conf_party_address(const struct directory *directory, const struct conf_object *holder,
                               const char *item)
{
    const struct conf_object *object = conf_party_object(directory, holder, item);

    return object ? conf_item(object, "addresses", 0) : item;
}

/* ---- the index ------------------------------------------------------------------------------- */

bool conf_type_names_parties(enum conf_type type)
{
    return type == CONF_RECIPIENT || type == CONF_RECIPIENTS || type == CONF_SENDERS ||
           type == CONF_ASSIGNMENTS;
}

static int compare_keys(const void *a, const void *b)
{
    return conf_dn_compare(*(const char *const *)a, *(const char *const *)b);
}

static bool add_space(struct party_index *index, const char *space, size_t n)
{
    return (index->spaces || route_table_new(&index->spaces) == X4_OK) &&
           route_table_add(index->spaces, slice_str(space), 1, (uint32_t)n, NULL) == X4_OK;
}

static bool add_item(struct party_index *index, const json_t *item, size_t n)
{
    const char *text = json_string_value(item);
    char *key;

    if (!text)
        return add_space(index, json_string_value(json_object_get(item, "space")), n);
    if (index->attribute->type == CONF_SENDERS && !conf_party_is_name(text))
        return add_space(index, text, 0);
    key = conf_party_is_name(text) ? strdup(text) : conf_oraddr_key(text);
    index->keys[index->count++] = key;
    return key != NULL;
}

static bool add_index(struct entry *entry, const struct conf_attribute *a, const json_t *list)
{
    struct party_index *index = calloc(1, sizeof(*index) + json_array_size(list) * sizeof(char *));

    if (!index)
        return false;
    index->attribute = a;
    index->next = entry->parties;
    entry->parties = index;
    for (size_t n = 0; n < json_array_size(list); n++)
        if (!add_item(index, json_array_get(list, n), n))
            return false;
    qsort(index->keys, index->count, sizeof(char *), compare_keys);
    return !index->spaces || route_table_seal(index->spaces) == X4_OK;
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
    return true;
}

void conf_free_parties(struct entry *entry)
{
    while (entry->parties) {
        struct party_index *index = entry->parties;

        entry->parties = index->next;
        for (size_t i = 0; i < index->count; i++)
            free(index->keys[i]);
        route_table_free(&index->spaces);
        free(index);
    }
}

/* NULL: the attribute is absent. */
static const struct party_index *index_of(const struct conf_object *object, const char *attribute)
{
    const struct party_index *index = ((const struct slot *)object)->entry->parties;

    while (index && strcmp(index->attribute->name, attribute) != 0)
        index = index->next;
    return index;
}

unsigned conf_party_marks(const struct entry *entry)
{
    if (!entry->parties)
        return 0;
    return CONF_MARK_PARTIES | (index_of(&entry->slot.object, "members") ? CONF_MARK_MEMBERS : 0);
}

/* ---- look-ups -------------------------------------------------------------------------------- */

static bool has_key(const struct party_index *index, const char *key)
{
    return bsearch(&key, index->keys, index->count, sizeof(char *), compare_keys) != NULL;
}

/* By its DN, its name, or any of its addresses. */
static bool has_object(const struct party_index *index, const struct conf_object *holder,
                       const struct conf_object *object)
{
    const struct entry *entry = ((const struct slot *)object)->entry;
    char key[2 * LIMIT_ORADDR_TEXT + 1];

    for (size_t i = 0; i < entry->key_count; i++) {
        conf_plain_key(entry->keys[i].text, key, sizeof(key));
        if (has_key(index, key))
            return true;
    }
    return has_key(index, object->dn) ||
           (has_key(index, conf_dn_leaf(object->dn)) &&
            slice_eq_nocase(slice_make(holder->dn, site_len(holder->dn)),
                            slice_make(object->dn, site_len(object->dn))));
}

/* 1: found, and *n is its item; 0; X4_ENOMEM. */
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

static bool add_object(struct conf_sender *s, const struct conf_object *object)
{
    if (s->count == s->room) {
        const size_t room = s->room * 2 + 8;
        const struct conf_object **more = realloc(s->objects, room * sizeof(*more));

        if (!more)
            return false;
        s->objects = more;
        s->room = room;
    }
    s->objects[s->count++] = object;
    return true;
}

/* A part of a sender's objects, sorted by where they lie. */
struct some_objects {
    size_t first, count;
};

static int compare_objects(const void *a, const void *b)
{
    const struct conf_object *const *x = a, *const *y = b;

    return ((uintptr_t)*x > (uintptr_t)*y) - ((uintptr_t)*x < (uintptr_t)*y);
}

static struct some_objects sort_objects(struct conf_sender *s, size_t first, size_t end)
{
    if (end > first)
        qsort(s->objects + first, end - first, sizeof(*s->objects), compare_objects);
    return (struct some_objects){first, end - first};
}

static bool is_among(const struct conf_sender *s, struct some_objects some,
                     const struct conf_object *object)
{
    return object && some.count &&
           bsearch(&object, s->objects + some.first, some.count, sizeof(object), compare_objects);
}

/* An attribute of an object. */
struct parties {
    const struct directory *directory;
    const struct conf_object *holder;
    const struct party_index *index;
};

/* Goes through the shorter side: a sender may be in thousands of lists, and a list have thousands
 * of members. */
static bool has_any(const struct parties *p, const struct conf_sender *s, struct some_objects some)
{
    bool found = false;

    if (some.count <= p->index->count) {
        for (size_t i = 0; i < some.count && !found; i++)
            found = has_object(p->index, p->holder, s->objects[some.first + i]);
        return found;
    }
    for (size_t i = 0; i < p->index->count && !found; i++) {
        const char *key = p->index->keys[i];

        found = is_among(s, some, conf_party_object(p->directory, p->holder, key)) ||
                is_among(s, some, directory_find_address(p->directory, key));
    }
    return found;
}

/* Adds the lists that have one of the objects from the place newest on; while there is no object,
 * those that have the sender's address. The objects that were there before end up sorted. */
static bool add_lists(struct conf_sender *s, const struct directory *directory, size_t newest)
{
    const struct sorted *all = &directory->objects;
    const struct some_objects older = {0, newest}, newer = sort_objects(s, newest, s->count);
    const struct slot *list;

    for (struct sorted_at at = sorted_first(all, CONF_MARK_MEMBERS); (list = sorted_get(all, at));
         sorted_next(all, &at, CONF_MARK_MEMBERS)) {
        const struct conf_object *o = &list->object;
        const struct parties members = {directory, o, index_of(o, "members")};

        if (is_among(s, older, o) || is_among(s, newer, o))
            continue;
        if ((newer.count ? has_any(&members, s, newer) : has_key(members.index, s->key)) &&
            !add_object(s, o))
            return false;
    }
    sort_objects(s, 0, newest + newer.count);
    return true;
}

/* Looks at all lists once for each depth of nesting. */
static int find_objects(struct conf_sender *s, const struct directory *directory, const char *key)
{
    const struct conf_object *own = directory_find_address(directory, key);
    bool good;

    conf_sender_free(s);
    s->key = strdup(key);
    good = s->key && (own ? add_object(s, own) : add_lists(s, directory, 0));
    for (size_t newest = 0; good && newest < s->count;) {
        const size_t end = s->count;

        good = add_lists(s, directory, newest);
        newest = end;
    }
    return good ? X4_OK : X4_ENOMEM;
}

/* An address that is too long for a key is nobody's. */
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
    return found ? found
                 : has_any(&(struct parties){directory, holder, index}, memory,
                           (struct some_objects){0, memory->count});
}
