/* SPDX-License-Identifier: Apache-2.0 */
/* Summarizes the changes of an import in one line, because their full difference is too long. */
#include "conf/sheet/sheet.h"

/* Returns the text that precedes an item in a list such as "; a, b and c". */
static const char *list_separator(size_t index, size_t count)
{
    if (index == 0)
        return "; ";
    return index + 1 < count ? ", " : " and ";
}

void sheet_summary(const struct conf_diff *diff, struct buf *out)
{
    enum { KINDS = 5 };
    static const struct {
        enum conf_class_id id;
        const char *one, *many;
    } kinds[KINDS] = {{CONF_MAILBOX, "mailbox", "mailboxes"},
                      {CONF_LIST, "list", "lists"},
                      {CONF_CONTACT, "contact", "contacts"},
                      {CONF_ACCOUNT, "account", "accounts"},
                      {CONF_ALIAS, "Internet address", "Internet addresses"}};
    const size_t start = out->len;

    for (enum directory_change c = DIRECTORY_ADDED; c <= DIRECTORY_REMOVED; c++) {
        size_t counts[KINDS] = {0};
        size_t changed_kinds = 0;
        size_t printed = 0;

        for (size_t i = 0; i < diff->count; i++) {
            for (size_t k = 0; k < KINDS && diff->items[i].change == c; k++) {
                if (diff->items[i].class_->id != kinds[k].id)
                    continue;
                if (counts[k] == 0)
                    changed_kinds++;
                counts[k]++;
            }
        }
        for (size_t k = 0; k < KINDS; k++) {
            if (!counts[k])
                continue;
            if (out->len > start)
                buf_text(out, list_separator(printed, changed_kinds));
            buf_printf(out, "%zu %s", counts[k], counts[k] == 1 ? kinds[k].one : kinds[k].many);
            printed++;
            if (printed == changed_kinds)
                buf_printf(out, " %s", directory_change_names[c]);
        }
    }
    if (out->len == start)
        buf_text(out, "nothing to change");
}
