/* SPDX-License-Identifier: Apache-2.0 */
/* Reverts a stored change of the directory, and adds successive changes up to their net effect. */
#include "conf/directory/history.h"

#include "base/json.h"
#include "conf/schema/dn.h"
#include "conf/schema/upgrade.h"

static bool was(const json_t *change, const char *what)
{
    return x4_json_text_is(change, "change", what);
}

/* The value of an attribute before ("from") or after ("to") a change. NULL: it was absent. */
static json_t *side(const json_t *change, const struct conf_attribute *a, const char *which)
{
    json_t *value =
        json_object_get(json_object_get(json_object_get(change, "attributes"), a->name), which);

    return json_is_null(value) ? NULL : value;
}

/* Differences do not keep secrets, so two secrets count as the same if both are present. */
static bool is_same(const struct conf_attribute *a, const json_t *x, const json_t *y)
{
    return x && y ? (a->flags & CONF_SECRET) || json_equal(x, y) : x == y;
}

/* ---- taking back ----------------------------------------------------------------------------- */

struct revert {
    const json_t *change;
    const struct conf_class *class_;
    const struct conf_object *present; /* NULL: there is none */
    json_t *left;
    bool failed; /* out of memory */
};

static void note_not_reverted(struct revert *r, const char *attribute, const char *why)
{
    r->failed |= json_array_append_new(r->left, json_pack("{s:s, s:s?, s:s}", "object",
                                                          x4_json_text_or(r->change, "object", ""),
                                                          "attribute", attribute, "why", why)) != 0;
}

static void set(struct revert *r, json_t *object, const char *name, json_t *value)
{
    r->failed |= json_object_set(object, name, value ? value : json_null()) != 0;
}

/* Does the present object have the value that a revision has recorded? In a revision of an earlier
 * release, an absent attribute had its former default. */
static bool has_recorded(const struct revert *r, const struct conf_attribute *a,
                         const json_t *recorded)
{
    const struct conf_upgrade *row = conf_find_upgrade(r->class_, CONF_NEW_DEFAULT, a->name);
    const json_t *now = r->present ? json_object_get(r->present->json, a->name) : NULL;

    return is_same(a, now, recorded) || (row && !recorded && conf_upgrade_has_value(row, now));
}

static void note_removed_attributes(struct revert *r)
{
    const struct conf_upgrade *row = NULL;

    while ((row = conf_next_upgrade(r->class_, CONF_REMOVED, row))) {
        const json_t *sides =
            json_object_get(json_object_get(r->change, "attributes"), row->attribute);

        if (sides && !conf_upgrade_has_value(row, json_object_get(sides, "from")))
            note_not_reverted(r, row->attribute, "this attribute no longer exists");
    }
}

static bool is_as_added(const struct revert *r)
{
    for (size_t i = 0; i < r->class_->count; i++) {
        const struct conf_attribute *a = &r->class_->attributes[i];

        if (!has_recorded(r, a, side(r->change, a, "to")))
            return false;
    }
    return true;
}

static json_t *former_object(struct revert *r)
{
    json_t *object = r->present ? json_deep_copy(r->present->json) : json_object();
    bool lost_secret = false;

    for (size_t i = 0; i < r->class_->count; i++) {
        const struct conf_attribute *a = &r->class_->attributes[i];
        json_t *from = side(r->change, a, "from");
        const json_t *to = side(r->change, a, "to");

        if (from && (a->flags & CONF_SECRET)) {
            note_not_reverted(r, a->name, "old passwords are not stored; set the password again");
            lost_secret = true;
        } else if (from && has_recorded(r, a, to)) {
            set(r, object, a->name, from);
        } else if (has_recorded(r, a, to)) {
            json_object_del(object, a->name);
        } else if ((from || to) && !has_recorded(r, a, from)) {
            note_not_reverted(r, a->name, "changed again in a later revision");
        }
    }
    note_removed_attributes(r);
    /* A connector without its password would accept callers who send none. A mailbox without its
     * password admits nobody, and disabling it would return its mail. */
    if (lost_secret && !r->present && r->class_->id != CONF_MAILBOX &&
        conf_attribute_find(r->class_, "enabled")) {
        set(r, object, "enabled", json_false());
        note_not_reverted(r, "enabled",
                          "restored as disabled because its password cannot be restored");
    }
    return object;
}

int conf_change_revert(const struct directory *present, const json_t *change, json_t *objects,
                       json_t *left)
{
    const char *dn = x4_json_text_or(change, "object", "");
    struct revert r = {.change = change,
                       .class_ = conf_class_find(x4_json_text_or(change, "class", "")),
                       .present = directory_find(present, dn),
                       .left = left};

    if (!r.class_)
        return X4_ESYNTAX;
    if (was(change, "added")) {
        if (r.present && is_as_added(&r))
            set(&r, objects, dn, NULL);
        else if (r.present)
            note_not_reverted(&r, NULL, "not removed because it was changed in a later revision");
    } else if (was(change, "removed") && r.present) {
        note_not_reverted(&r, NULL, "another object with this name now exists");
    } else if (was(change, "changed") && !r.present) {
        note_not_reverted(&r, NULL, "removed in a later revision");
    } else if (json_object_set_new(objects, dn, former_object(&r)) != 0) {
        return X4_ENOMEM;
    }
    return r.failed ? X4_ENOMEM : X4_OK;
}

/* ---- adding up ------------------------------------------------------------------------------- */

/* False: out of memory. */
static bool add_attribute(json_t *net, const json_t *change, const struct conf_attribute *a)
{
    json_t *attributes = json_object_get(net, "attributes");
    json_t *earlier = json_object_get(attributes, a->name);
    json_t *later = json_object_get(json_object_get(change, "attributes"), a->name);
    const json_t *from = side(net, a, "from"), *to = side(change, a, "to");

    if (!later)
        return true;
    if (!earlier)
        return json_object_set(attributes, a->name, later) == 0;
    if (is_same(a, from, to) && !(from && (a->flags & CONF_SECRET)))
        return json_object_del(attributes, a->name) == 0;
    if (json_object_update_missing(earlier, later) != 0)
        return false;
    if (from && to)
        json_object_del(earlier, "default");
    return json_object_set(earlier, "to", json_object_get(later, "to")) == 0;
}

static const char *net_kind(const json_t *net, const json_t *change)
{
    if (was(net, "added") || was(net, "void"))
        return was(change, "removed") ? "void" : "added";
    return was(change, "removed") ? "removed" : "changed";
}

int conf_change_add(json_t *sum, json_t *change, size_t most)
{
    const struct conf_class *class_ = conf_class_find(x4_json_text_or(change, "class", ""));
    const char *dn = x4_json_text_or(change, "object", "");
    char key[CONF_DN_MAX + 1];
    json_t *net;

    if (!class_)
        return X4_ESYNTAX;
    conf_dn_key(slice_str(dn), key);
    net = json_object_get(sum, key);
    /* In a sum the other half of a rename may have cancelled out. */
    json_object_del(change, "renamed-to");
    json_object_del(change, "renamed-from");
    if (!net && json_object_size(sum) >= most)
        return X4_ELIMIT;
    if (!net)
        return json_object_set(sum, key, change) ? X4_ENOMEM : X4_OK;
    for (size_t i = 0; i < class_->count; i++)
        if (!add_attribute(net, change, &class_->attributes[i]))
            return X4_ENOMEM;
    return json_object_set_new(net, "change", json_string(net_kind(net, change))) ? X4_ENOMEM
                                                                                  : X4_OK;
}

bool conf_change_is_void(const json_t *change)
{
    return was(change, "void") ||
           (was(change, "changed") && json_object_size(json_object_get(change, "attributes")) == 0);
}

/* ---- what stands in the way of a revert ------------------------------------------------------ */

/* An object that the revert should have removed stays because of a change of any attribute. */
void conf_obstacle_begin(struct conf_obstacle *o, const char *dn, const char *attribute,
                         const json_t *left)
{
    *o = (struct conf_obstacle){.dn = dn, .attribute = attribute, .sum = json_object()};
    JSON_FOR(item, left) {
        if (!x4_json_text(item, "attribute") &&
            conf_dn_equal(x4_json_text_or(item, "object", ""), dn))
            o->attribute = "";
    }
}

/* Puts an earlier change in front of a sum, which is {attribute: [from, to]}. Returns whether it
 * concerns the attribute that is looked for. */
static bool prepend(struct conf_obstacle *o, const json_t *change)
{
    bool is_concerned = false;

    JSON_FOR_MEMBER(name, sides, json_object_get(change, "attributes")) {
        const json_t *later = json_object_get(o->sum, name);

        if (*o->attribute && strcmp(name, o->attribute) != 0)
            continue;
        is_concerned = true;
        json_object_set_new(
            o->sum, name,
            json_pack("[O?, O?]", json_object_get(sides, "from"),
                      later ? json_array_get(later, 1) : json_object_get(sides, "to")));
    }
    return is_concerned;
}

static bool cancels_out(json_t *sum)
{
    JSON_FOR_MEMBER(name, sides, sum) {
        if (!json_equal(json_array_get(sides, 0), json_array_get(sides, 1)))
            return false;
    }
    return true;
}

void conf_obstacle_consider(struct conf_obstacle *o, int64_t revision, const json_t *changes)
{
    JSON_FOR(change, changes) {
        if (!conf_dn_equal(x4_json_text_or(change, "object", ""), o->dn) || !prepend(o, change))
            continue;
        if (cancels_out(o->sum))
            o->revision = 0;
        else if (!o->revision)
            o->revision = revision;
    }
}
