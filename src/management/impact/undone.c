/* SPDX-License-Identifier: Apache-2.0 */
/* Warns if applying a configuration file undoes later changes. A file replaces whole objects, so an
 * outdated file reverts changes that were made with "x400ctl set" or the console.
 *
 * The file's changes are compared with the history, newest revision first. The file undoes a
 * revision if it restores the value from before that revision. A value that the object never had is
 * assumed to be intended. impact.open_changes has the file's changes that remain to be compared, as
 * {DN in lower case: {attribute: {from, to}}}, or with "added" or "removed" as the value. */
#include "conf/schema/dn.h"
#include "management/impact/checks.h"

#include <assert.h>
#include <time.h>

/* Returns the changed attributes of a diff item, in the format that the history uses. */
static json_t *changed_attributes(const struct conf_diff *diff, size_t index)
{
    json_t *change, *attributes;
    struct buf text;

    buf_init(&text, SIZE_MAX / 2);
    conf_diff_print(diff, index, &text);
    change = x4_json_parse(buf_view(&text));
    attributes = json_incref(json_object_get(change, "attributes"));
    json_decref(change);
    buf_free(&text);
    return attributes;
}

void impact_begin_history(struct impact *h, const struct conf_diff *diff, bool removes_unnamed)
{
    char key[CONF_DN_MAX + 1];

    assert(!h->open_changes);
    h->open_changes = json_object();
    for (size_t i = 0; i < diff->count; i++) {
        const enum directory_change change = diff->items[i].change;
        json_t *open;

        if (!removes_unnamed && change == DIRECTORY_REMOVED)
            continue; /* The file explicitly sets the object to null, so removal is intended. */
        conf_dn_key(slice_str(diff->items[i].dn), key);
        open = change == DIRECTORY_CHANGED ? changed_attributes(diff, i)
                                           : json_string(directory_change_names[change]);
        h->is_out_of_memory |= json_object_set_new(h->open_changes, key, open) != 0;
    }
}

/* ---- one attribute --------------------------------------------------------------------------- */

/* Returns the items of a list as the keys of an object, which is empty if the value is not a
 * list. */
static json_t *set_of(const json_t *list, struct buf *text)
{
    json_t *set = json_object();

    JSON_FOR(item, list) {
        buf_reset(text);
        x4_json_print(item, text);
        if (buf_cstr(text))
            json_object_set(set, buf_cstr(text), item);
    }
    return set;
}

/* Returns true if the file removes a list item that the earlier change added, or restores an item
 * that it removed. A file that has adopted any part of that change is not older than it. */
static bool undoes_an_item(struct impact *h, const json_t *ours, const json_t *earlier)
{
    json_t *sets[] = {set_of(json_object_get(earlier, "from"), &h->key),
                      set_of(json_object_get(earlier, "to"), &h->key),
                      set_of(json_object_get(ours, "from"), &h->key),
                      set_of(json_object_get(ours, "to"), &h->key)};
    enum { BEFORE_EDIT, AFTER_EDIT, BEFORE_FILE, AFTER_FILE };
    bool undoes = false, adopts = false;

    JSON_FOR_MEMBER(key, item, sets[AFTER_EDIT]) {
        if (json_object_get(sets[BEFORE_EDIT], key) || !json_object_get(sets[BEFORE_FILE], key))
            continue;
        adopts |= json_object_get(sets[AFTER_FILE], key) != NULL;
        undoes |= !json_object_get(sets[AFTER_FILE], key);
    }
    JSON_FOR_MEMBER(key, item, sets[BEFORE_EDIT]) {
        if (json_object_get(sets[AFTER_EDIT], key) || json_object_get(sets[BEFORE_FILE], key))
            continue;
        adopts |= !json_object_get(sets[AFTER_FILE], key);
        undoes |= json_object_get(sets[AFTER_FILE], key) != NULL;
    }
    for (size_t i = 0; i < sizeof(sets) / sizeof(sets[0]); i++)
        json_decref(sets[i]);
    return undoes && !adopts;
}

static bool is_list_change(const json_t *change)
{
    return json_is_array(json_object_get(change, "from")) ||
           json_is_array(json_object_get(change, "to"));
}

/* Compares the file's change of an attribute with an earlier one. If that is not undone itself, a
 * change before it may be, unless a file has set the value in between. */
static bool undoes_attribute(struct impact *h, json_t *open, const char *name,
                             const json_t *earlier)
{
    const json_t *ours = json_object_get(open, name);
    json_t *then = json_object_get(earlier, "from"), *filed = json_object_get(ours, "to");
    const bool follows = json_equal(json_object_get(earlier, "to"), json_object_get(ours, "from"));
    const bool restores =
        follows && (json_equal(then, filed) ||
                    (json_is_null(then) && json_equal(json_object_get(earlier, "default"), filed)));
    /* An edited address looks like one that the file has never had. Its loss is mail-stopped. */
    const bool has_items = is_list_change(ours) && strcmp(name, "addresses") != 0;

    if (restores || (has_items && undoes_an_item(h, ours, earlier))) {
        json_object_del(open, name);
        return true;
    }
    if (is_list_change(ours))
        return false;
    if (follows)
        json_object_set_new(open, name, json_pack("{s:O, s:O}", "from", then, "to", filed));
    else
        json_object_del(open, name);
    return false;
}

/* ---- one object ------------------------------------------------------------------------------ */

static void report(struct impact *h, const json_t *record, const json_t *change, const char *what)
{
    const struct conf_object object = {.dn = x4_json_text_or(change, "object", ""),
                                       .class_ =
                                           conf_class_find(x4_json_text_or(change, "class", ""))};
    const time_t seconds = (time_t)(x4_json_int(record, "time-ms") / 1000);
    char when[32] = "?";
    struct tm tm;

    if (gmtime_r(&seconds, &tm))
        strftime(when, sizeof(when), "%Y-%m-%d %H:%M UTC", &tm);
    if (object.class_)
        impact_report(h, IMPACT_UNDONE, &object,
                      "the file %s in revision %lld on %s. To keep that change, add it to the "
                      "file; x400ctl export prints the current configuration",
                      what ? what : "undoes a change made", x4_json_int(record, "revision"), when);
}

static void check_attributes(struct impact *h, const json_t *record, const json_t *change,
                             json_t *open)
{
    const char *names = NULL;

    JSON_FOR_MEMBER(name, earlier, json_object_get(change, "attributes")) {
        if (json_object_get(open, name) && undoes_attribute(h, open, name, earlier))
            names = names ? arena_printf(&h->arena, "%s, %s", names, name) : name;
    }
    if (names)
        report(h, record, change,
               arena_printf(&h->arena, "undoes the change to %s that %s made", names,
                            x4_json_text_or(record, "user", "somebody")));
}

void impact_check_revision(struct impact *h, const json_t *record, const json_t *changes)
{
    const char *user = x4_json_text_or(record, "user", "somebody");
    char key[CONF_DN_MAX + 1];

    JSON_FOR(change, changes) {
        const char *kind = x4_json_text_or(change, "change", ""), *ours;
        json_t *open;

        conf_dn_key(slice_str(x4_json_text_or(change, "object", "")), key);
        open = json_object_get(h->open_changes, key);
        ours = json_string_value(open);
        arena_reset(&h->arena);
        /* A file that has the object is not older than its creation. */
        if (strcmp(kind, "changed") == 0) {
            if (open && !ours)
                check_attributes(h, record, change, open);
            continue;
        }
        if (ours && strcmp(ours, kind) != 0)
            report(h, record, change,
                   arena_printf(&h->arena, "%s, although %s %s it",
                                strcmp(ours, "added") == 0 ? "recreates this object"
                                                           : "removes this object",
                                user, kind));
        json_object_del(h->open_changes, key); /* What lies further back was another object. */
    }
}

void impact_check_erased(struct impact *h, const struct conf_diff *diff, const char *dn)
{
    const struct conf_object *o = directory_find(diff->after, dn);

    if (o && !directory_find(diff->before, dn))
        impact_report(h, IMPACT_ERASED_RETURNS, o,
                      "it was erased, and will be recreated without its mail");
}
