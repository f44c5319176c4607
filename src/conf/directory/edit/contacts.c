/* SPDX-License-Identifier: Apache-2.0 */
/* Works out the O/R address to which each contact leads, while a snapshot is made. A contact's
 * target may be an Internet address, whose O/R address depends on the aliases and mappings of a
 * gateway. So it is mapped here once, and again when these change, and no message waits for that. A
 * change that would leave a contact without an address is refused. */
#include "base/limits.h"
#include "conf/directory/conf_internal.h"
#include "conf/directory/index/parties.h"
#include "conf/directory/index/typed_address.h"
#include "conf/schema/values.h"

#include <stdlib.h>

enum { CONTACTS = 1u << CONF_CONTACT };

/* An originator's address is the one that a gateway gives to the person's own mail, so restrictions
 * recognise the contact by it. */
static int read_target(const struct directory *directory, const char *target, struct arena *arena,
                       struct conf_meant *out, struct buf *why)
{
    char reason[CONF_WHY];

    *out = (struct conf_meant){.address = target};
    if (conf_is_oraddr(target, reason))
        return X4_OK;
    if (conf_typed_kind(target) == CONF_TYPED_INTERNET)
        return conf_map_internet_address(directory, (struct conf_typed){target, ADDRESS_ORIGINATOR},
                                         arena, out, why);
    if (strchr(target, '='))
        buf_printf(why, "'%.100s' is not an O/R address: %s", target, reason);
    else
        buf_printf(why,
                   "'%.100s' is neither an Internet address such as carol@example.org nor an O/R "
                   "address such as S=Dupont; P=BISTRO; A= ; C=FR",
                   target);
    return X4_ESYNTAX;
}

bool conf_contact_is_internet(const struct conf_object *contact)
{
    return ((const struct slot *)contact)->entry->is_mapped;
}

struct target {
    char *address; /* NULL: there is none, and an error says why */
    bool is_mapped;
};

static int find_target(const struct directory *directory, const struct slot *slot,
                       struct conf_errors *errors, struct target *out)
{
    const struct conf_spot spot = conf_spot_of(slot, "target", errors);
    struct conf_meant meant;
    struct arena arena;
    struct buf why;
    int error;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    buf_init(&why, 2 * CONF_WHY);
    error = read_target(directory, conf_str(&slot->object, "target"), &arena, &meant, &why);
    *out = (struct target){error ? NULL : strdup(meant.address), meant.gateway != NULL};
    if (error == X4_ESYNTAX)
        conf_error_add(&spot, "%.*s", SLICE_ARG(buf_view(&why)));
    buf_free(&why);
    arena_free(&arena);
    return out->address || error == X4_ESYNTAX ? X4_OK : X4_ENOMEM;
}

/* Takes over the address. */
static int give_target(struct entry *entry, struct target target)
{
    entry->address = target.address;
    entry->is_mapped = target.is_mapped;
    entry->target = (struct party_key){conf_oraddr_key(target.address), entry,
                                       conf_attribute_find(entry->slot.object.class_, "target"),
                                       .is_member = true};
    return entry->target.text ? X4_OK : X4_ENOMEM;
}

int conf_resolve_contact(const struct directory *directory, struct entry *entry,
                         struct conf_errors *errors)
{
    struct target target;
    const int error = find_target(directory, &entry->slot, errors, &target);

    return error || !target.address ? error : give_target(entry, target);
}

int conf_remap_contacts(const struct directory *directory, struct builder *copies,
                        struct conf_errors *errors)
{
    const struct sorted *objects = &directory->objects;
    const struct slot *slot;
    int error = X4_OK;

    for (struct sorted_at at = sorted_first(objects, CONTACTS);
         !error && (slot = sorted_get(objects, at)); sorted_next(objects, &at, CONTACTS)) {
        struct target target;
        struct entry *copy;

        if (!slot->entry->is_mapped)
            continue;
        error = find_target(directory, slot, errors, &target);
        if (!target.address || strcmp(target.address, slot->entry->address) == 0) {
            free(target.address);
            continue;
        }
        copy = conf_entry_copy(slot->entry);
        if (copy)
            error = give_target(copy, target);
        else
            free(target.address);
        conf_builder_add(copies, copy, false);
    }
    return error;
}

void conf_check_contact(const struct slot *slot, struct conf_errors *errors)
{
    const struct entry *entry = slot->entry;
    const struct conf_spot spot = conf_spot_of(slot, "target", errors);
    char key[2 * LIMIT_ORADDR_TEXT + 1];

    for (size_t i = 0; entry->target.text && i < entry->key_count; i++) {
        conf_plain_key(entry->keys[i].text, key, sizeof(key));
        if (strcmp(key, entry->target.text) == 0)
            conf_error_add(&spot, "it is one of the contact's local addresses, so mail would go in "
                                  "a circle; a contact needs none of those");
    }
}
