/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the mailboxes that x400drop may use. */
#include "conf/directory/drop_mailbox.h"

#include "base/limits.h"
#include "oraddr/oraddr.h"

bool conf_is_drop_mailbox(const struct conf_object *object)
{
    return object && object->class_->id == CONF_MAILBOX && conf_bool(object, "drop-folders");
}

const struct conf_object *conf_recipient_at(const struct directory *directory, const char *address)
{
    const struct conf_object *found = NULL;
    struct or_address parsed;
    struct arena arena;
    struct buf key;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    buf_init(&key, LIMIT_ENVELOPE);
    if (address && !or_address_parse(slice_str(address), &arena, &parsed, NULL) &&
        !or_address_key(&parsed, &key) && buf_cstr(&key))
        found = directory_find_address(directory, buf_cstr(&key));
    buf_free(&key);
    arena_free(&arena);
    return found;
}

const struct conf_object *conf_drop_mailbox_at(const struct directory *directory,
                                               const char *address)
{
    const struct conf_object *found = conf_recipient_at(directory, address);

    return conf_is_drop_mailbox(found) ? found : NULL;
}
