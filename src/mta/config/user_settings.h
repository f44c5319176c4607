/* SPDX-License-Identifier: Apache-2.0 */
/* Names the notes (small values in the store) that hold what the user of a mailbox has set over P3
 * or P7. These are not attributes, because each change would be a revision, and applying a site
 * file would undo it. They follow a mailbox through its renames, and go when it is removed. All
 * functions may run on any thread. */
#pragma once

#include "conf/directory/directory.h"
#include "store/store.h"

/* Each is a note of its own, so that writing one cannot undo another node's change of another. */
enum user_setting {
    USER_SETTING_PASSWORD,
    USER_SETTING_DELIVERY,  /* what P3's operation register has set */
    USER_SETTING_RETRIEVAL, /* what P7's register-MS has set, with the auto-actions */
    USER_SETTING_ALERTED,   /* how far alerts have been given */
    USER_SETTINGS
};

#define USER_SETTINGS_TOPIC SLICE_LIT("user")

enum { USER_SETTING_KEY = CONF_DN_MAX + 64 };

/* The keys of one mailbox sort in the order of the enum, with no others in between. */
struct slice user_setting_key(const struct directory *directory, const char *mailbox,
                              enum user_setting setting, char key[USER_SETTING_KEY]);
/* Adds to the transaction of a change the deletion of what it makes void: all settings if the
 * mailbox is removed (after is NULL) or loses its password, and the user's password if the operator
 * sets another. directory is the one that has before. */
void user_settings_follow(struct store_txn *txn, const struct directory *directory,
                          const struct conf_object *before, const struct conf_object *after);
