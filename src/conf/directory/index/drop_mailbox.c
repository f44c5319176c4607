/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the mailboxes that x400drop may use. */
#include "conf/directory/index/drop_mailbox.h"

bool conf_is_drop_mailbox(const struct conf_object *object)
{
    return object && object->class_->id == CONF_MAILBOX && conf_bool(object, "drop-folders");
}

const struct conf_object *conf_drop_mailbox_at(const struct directory *directory,
                                               const char *address)
{
    const struct conf_object *found = conf_recipient_at(directory, address);

    return conf_is_drop_mailbox(found) ? found : NULL;
}
