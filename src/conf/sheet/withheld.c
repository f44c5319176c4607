/* SPDX-License-Identifier: Apache-2.0 */
/* Relates the changes of a sync to the directory entries that cause them, so that an entry can be
 * withheld as a whole: a mailbox together with its aliases, for example. */
#include "conf/sheet/import.h"

#include "base/json.h"

#include <stdio.h>

/* An account has a different key from the same entry's mailbox, so that withholding a mailbox
 * change does not delay revoking the account. */
void withheld_label(const struct conf_class *class_, const char *source, char label[CONF_DN_MAX])
{
    snprintf(label, CONF_DN_MAX, "%s %.*s", class_->id == CONF_ACCOUNT ? "account" : "recipient",
             (int)strcspn(source, " "), source);
}

static void label_item(const struct conf_diff_item *item, char label[CONF_DN_MAX])
{
    const struct conf_object *o = item->after ? item->after : item->before;

    withheld_label(item->class_, x4_json_text_or(o->json, "source", ""), label);
}

static bool is_disabled(const struct conf_object *o)
{
    return json_is_false(json_object_get(o->json, "enabled"));
}

static bool is_loss(const struct conf_diff_item *item)
{
    if (!item->before)
        return false;
    if (!item->after)
        return true;
    return !is_disabled(item->before) && is_disabled(item->after);
}

bool sheet_withhold(json_t *withheld, const struct conf_diff_item *item, const char *why)
{
    char label[CONF_DN_MAX], subject[2 * CONF_DN_MAX];

    label_item(item, label);
    if (json_object_get(withheld, label))
        return false;
    snprintf(subject, sizeof(subject), "%s %s: ", item->class_->name, conf_dn_leaf(item->dn));
    if (slice_has_prefix(slice_str(why), subject))
        *subject = '\0';
    return json_object_set_new(withheld, label, json_sprintf("%s%s", subject, why)) == 0;
}

json_t *sheet_changed_entries(const struct conf_diff *diff)
{
    json_t *entries = json_array();
    json_t *seen = json_object();
    char label[CONF_DN_MAX];

    /* The first pass collects removed and disabled entries, and the second all others. */
    for (int losses = 1; losses >= 0; losses--) {
        for (size_t i = 0; i < diff->count; i++) {
            if (is_loss(&diff->items[i]) != losses)
                continue;
            label_item(&diff->items[i], label);
            if (json_object_get(seen, label))
                continue;
            if (json_object_set_new(seen, label, json_true()) ||
                json_array_append_new(entries, json_integer((json_int_t)i)))
                x4_json_replace(&entries, NULL);
        }
    }
    json_decref(seen);
    return entries;
}
