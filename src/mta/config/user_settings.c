/* SPDX-License-Identifier: Apache-2.0 */
/* The keys of what users have set, and its end with a change of the configuration. */
#include "mta/config/user_settings.h"

#include "base/ascii.h"
#include "conf/directory/former_names.h"

#include <stdio.h>

/* No DN has two slashes in a row, so the key of another mailbox cannot begin like these. */
struct slice user_setting_key(const struct directory *directory, const char *mailbox,
                              enum user_setting setting, char key[USER_SETTING_KEY])
{
    snprintf(key, USER_SETTING_KEY, "%s//%c", directory_lasting_name(directory, mailbox),
             'a' + (int)setting);
    for (char *c = key; *c; c++)
        *c = (char)ascii_lower((uint8_t)*c);
    return slice_str(key);
}

void user_settings_follow(struct store_txn *txn, const struct directory *directory,
                          const struct conf_object *before, const struct conf_object *after)
{
    char key[USER_SETTING_KEY];

    if (!conf_value(before, "password-hash") ||
        (after && !conf_differs(before, after, "password-hash")))
        return;
    for (enum user_setting setting = 0; setting < USER_SETTINGS; setting++) {
        if (setting == USER_SETTING_PASSWORD || !after || !conf_value(after, "password-hash"))
            store_delete_note(txn, USER_SETTINGS_TOPIC,
                              user_setting_key(directory, before->dn, setting, key));
    }
}
