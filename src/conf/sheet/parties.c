/* SPDX-License-Identifier: Apache-2.0 */
/* Sets the attributes in which a CSV row names other recipients: members, deputy, owner and
 * restrictions. A name may refer to a later row. This file also applies the column "member of", and
 * removes all references to deleted recipients. */
#include "conf/directory/index/typed_address.h"
#include "conf/sheet/import.h"

#include "base/json.h"
#include "base/words.h"
#include "conf/directory/index/parties.h"
#include "conf/schema/normal_form.h"
#include "conf/schema/values.h"

#include <stdlib.h>

#define INCLUDE_HIDDEN "export all containers, including hidden objects"

/* ---- one party ------------------------------------------------------------------------------- */

/* Exchange writes "Recipients/cn=ann", perhaps with containers in between or its site in front.
 * Only the last part counts, unless the whole is the DN of somebody in another of our sites. */
static const char *short_name(const struct import *im, const char *item)
{
    const struct conf_object *object = *item == '/' ? directory_find(im->from, item) : NULL;
    struct slice type = SLICE_NONE;

    if (!strchr(item, '/') || (object && !conf_dn_is_below(object->dn, im->naming.site->dn)))
        return item;
    for (const char *p = item; *p;) {
        const char *start = p;
        struct slice step = conf_dn_step(&p);

        type = slice_take_until(&step, '=');
        if ((slice_present(step) || start > item) && words_find("o|ou|cn", type) < 0)
            return item; /* an O/R address */
    }
    return slice_eq_nocase(type, SLICE_LIT("cn")) ? conf_dn_leaf(item) : item;
}

/* The same text for all ways to write a party, to be free()d. NULL: out of memory. */
static char *key_of(const struct import *im, const char *item)
{
    char *key = conf_party_is_name(item) ? NULL : conf_oraddr_key(item);
    char lower[CONF_DN_MAX + 1];

    if (key || strlen(item) > CONF_DN_MAX)
        return key ? key : strdup(item);
    conf_dn_key(slice_str(*item == '/' ? short_name(im, item) : item), lower);
    return strdup(lower);
}

/* Adds a party to a set of them. False: it was there already. */
static bool add_key(struct import *im, json_t *set, const char *item, json_t *value)
{
    char *key = key_of(im, item);
    const bool is_new = key && !json_object_get(set, key);

    im->failed |= !key || (is_new && json_object_set_nocheck(set, key, value));
    free(key);
    return is_new;
}

struct cell {
    struct row *row;
    const struct sheet_column *column;
    const struct conf_attribute *attribute;
    const json_t *had; /* the present items by their keys */
};

static void refuse_unknown(struct import *im, const struct row *row,
                           const struct sheet_column *column, const char *name,
                           const struct conf_class *class_)
{
    const char *near = import_suggest(im, name, class_);
    const char *kind = class_ ? class_->name : "mailbox, list or contact";
    const char *advice =
        class_ ? "; to create it, add a row with this name and 'list' in the class column" : "";

    if (!class_ && im->header.is_exchange)
        import_refuse(im, row, column,
                      "%s '%.100s' not found in the file or in the site; " INCLUDE_HIDDEN
                      ", or remove it from this cell",
                      kind, name);
    else if (near)
        import_refuse(im, row, column,
                      "%s '%.100s' not found in the file or in the site; did you mean %s?", kind,
                      name, near);
    else
        import_refuse(im, row, column, "%s '%.100s' not found in the file or in the site%s", kind,
                      name, advice);
}

/* A list can do without a member that is left out. A restriction without it could let everybody
 * through, and a mailbox without its deputy would keep mail that nobody reads. */
static json_t *named_row(struct import *im, const struct cell *cell, const struct row *named)
{
    const bool is_member = cell->attribute->type == CONF_RECIPIENTS;

    if (named->action == ROW_PUT || named->action == ROW_UNUSED)
        return json_string(named->dn ? conf_dn_leaf(named->dn) : named->name);
    if (!is_member)
        import_refuse(im, cell->row, cell->column, "%s is %s in row %d", named->name,
                      named->action == ROW_DELETE ? "deleted" : "skipped", named->number);
    else if (named->action == ROW_LEFT_OUT)
        import_report_ignored(im, "These lists are incomplete because some members are skipped",
                              cell->row->name);
    return NULL;
}

static json_t *address_party(struct import *im, const struct cell *cell, const char *address)
{
    const struct conf_spot spot = {.errors = im->errors};
    const size_t errors = im->errors->count;
    json_t *party, *written;

    if (cell->attribute->type == CONF_SENDERS) {
        written = json_string(address);
        party = conf_normal_party(&spot, CONF_SENDERS, written, im->naming.site->dn);
        json_decref(written);
    } else {
        party = import_or_address(im, address);
    }
    import_locate_errors(im, errors, cell->row, cell->column);
    return party;
}

/* The Internet address of one of our own people stands for the person. Any other is mapped by the
 * gateway when the objects are applied. */
static json_t *internet_party(struct import *im, const struct cell *cell, const char *address)
{
    const struct row *row = import_find_row(im, im->by_internet, address);
    const struct sheet_alias *alias = sheet_alias_find(&im->aliases, address);

    if (row)
        return named_row(im, cell, row);
    if (alias && alias->owner && conf_dn_is_below(alias->owner->dn, im->naming.site->dn))
        return json_string(conf_dn_leaf(alias->owner->dn));
    return json_string(address);
}

static bool is_ldap_dn(const char *text)
{
    return strstr(text, ",DC=") != NULL;
}

static bool is_x400_or_aftn_address(const struct import *im, const char *text)
{
    return strpbrk(text, "=*") || (im->naming.aftn && conf_is_aftn_address(text));
}

/* NULL: it is left out, or an error has been added. */
static json_t *party_of(struct import *im, const struct cell *cell, const char *item)
{
    const char *name = short_name(im, item), *address = item;
    const struct row *named = import_find_row(im, im->by_name, name);
    const struct conf_object *object;
    struct slice type;
    char *key;
    json_t *had;

    if (im->source)
        return source_party(im, item, strcmp(cell->attribute->name, "owner") != 0);
    if (named)
        return named_row(im, cell, named);
    object = *name == '/' ? directory_find(im->from, name)
                          : conf_find_in_site(im->from, im->naming.site->dn, name, NULL);
    if (object && conf_recipient_address(object))
        return json_string(*name == '/' ? object->dn : conf_dn_leaf(object->dn));
    type = address_take_type(&address);
    key = key_of(im, address);
    had = key ? json_object_get(cell->had, key) : NULL;
    free(key);
    if (had)
        return json_incref(had);
    if (words_find("SMTP|mailto", type) >= 0 || (strchr(address, '@') && !strchr(address, '=')))
        return internet_party(im, cell, address);
    if (name == item && !is_ldap_dn(item) && is_x400_or_aftn_address(im, address))
        return address_party(im, cell, address);
    refuse_unknown(im, cell->row, cell->column, name, NULL);
    return NULL;
}

/* ---- one attribute --------------------------------------------------------------------------- */

/* A name may contain a comma, so a cell that is a known name as a whole must not be split. */
static bool is_single_name(struct import *im, const struct cell *cell, const char *text)
{
    if (!text || cell_clears_attribute(text))
        return false;
    if (cell->attribute->type == CONF_RECIPIENT)
        return true;
    return import_find_row(im, im->by_name, text) ||
           conf_find_in_site(im->from, im->naming.site->dn, text, NULL);
}

/* Adds the parties of a cell to a set, in their order. */
static void read_cell(struct import *im, const struct cell *cell, json_t *set)
{
    const char *text = row_cell(im, cell->row, cell->column), *item;
    const bool is_whole = is_single_name(im, cell, text);
    struct sheet_values values = sheet_values_of(
        is_whole || cell_clears_attribute(text) ? NULL : text, !im->header.is_exchange);

    for (item = is_whole ? text : import_next_value(im, &values); item;
         item = import_next_value(im, &values)) {
        json_t *party = party_of(im, cell, item);

        if (party)
            add_key(im, set, json_string_value(party), party);
        json_decref(party);
    }
}

static json_t *set_of(struct import *im, json_t *value)
{
    json_t *set = json_object(), *item;
    size_t i;

    if (json_is_string(value))
        add_key(im, set, json_string_value(value), value);
    json_array_foreach(value, i, item) add_key(im, set, json_string_value(item), item);
    return set;
}

/* Exchange has one column for the lists in a restriction and one for the others. An empty cell
 * changes nothing, so its share of the present items stays. */
static void keep_share(struct import *im, const struct cell *cell, bool of_lists, json_t *set)
{
    const char *key;
    json_t *item;

    json_object_foreach((json_t *)(uintptr_t)cell->had, key, item)
    {
        const struct conf_object *object =
            conf_party_object(im->from, cell->row->old, json_string_value(item));

        if (of_lists == (object && object->class_->id == CONF_LIST))
            im->failed |= json_object_set_nocheck(set, key, item) != 0;
    }
}

/* Keeps existing references to entries without a unique key, because the source cannot refer to
 * such entries. They are added last, so that a new owner or forwarding recipient takes
 * precedence. */
static void keep_doubtful(struct import *im, const struct row *row, json_t *had, json_t *set)
{
    const char *key;
    json_t *item;

    json_object_foreach(had, key, item)
    {
        if (source_party_may_be_keyless(im, row->old, json_string_value(item)))
            im->failed |= json_object_set_nocheck(set, key, item) != 0;
    }
}

/* The same parties in another order or spelling are no change. */
static void set_parties(struct import *im, const struct cell *cell, json_t *set)
{
    bool is_same = json_object_size(set) == json_object_size(cell->had);
    json_t *list = json_array(), *party;
    const char *name = cell->attribute->name, *key;

    json_object_foreach(set, key, party)
    {
        json_t *had = json_object_get(cell->had, key);

        is_same = is_same && had;
        import_append(im, list, json_incref(had ? had : party));
    }
    if (!is_same && !json_array_size(list))
        json_object_del(cell->row->json, name);
    else if (!is_same)
        import_set(
            im, cell->row->json, name,
            json_incref(cell->attribute->type == CONF_RECIPIENT ? json_array_get(list, 0) : list));
    json_decref(list);
}

static void read_attribute(struct import *im, struct row *row, const struct conf_attribute *a)
{
    const struct sheet_column *columns[] = {sheet_column(&im->header, SHEET_ATTRIBUTE, a->name),
                                            sheet_column(&im->header, SHEET_MORE_SENDERS, a->name)};
    const bool is_split = a->type == CONF_SENDERS && (columns[1] || im->header.is_exchange);
    json_t *had, *set;

    if (!row_cell(im, row, columns[0]) && !row_cell(im, row, columns[1]))
        return;
    had = set_of(im, json_object_get(row->json, a->name));
    set = json_object();
    for (size_t i = 0; i < 2; i++) {
        const struct cell cell = {row, columns[i], a, had};

        if (row_cell(im, row, columns[i]))
            read_cell(im, &cell, set);
        else if (is_split)
            keep_share(im, &cell, i == 1, set);
    }
    if (im->keyless)
        keep_doubtful(im, row, had, set);
    set_parties(im, &(struct cell){row, NULL, a, had}, set);
    json_decref(had);
    json_decref(set);
}

void import_parties(struct import *im, struct row *row)
{
    for (size_t i = 0; i < row->class_->count; i++) {
        if (conf_type_names_parties(row->class_->attributes[i].type))
            read_attribute(im, row, &row->class_->attributes[i]);
    }
}

/* ---- "member of", and leavers ---------------------------------------------------------------- */

static bool leaves_all_lists(const struct import *im, const struct row *row)
{
    return row && row->action == ROW_PUT &&
           cell_clears_attribute(row_text(im, row, SHEET_MEMBER_OF));
}

/* A member may be written as an address of the recipient. */
static const struct row *row_of_member(const struct import *im, const char *member)
{
    const struct conf_object *object = conf_party_recipient(im->from, im->naming.site, member);

    return import_find_row(im, im->by_name, short_name(im, object ? object->dn : member));
}

static void remove_leavers(struct import *im, const struct conf_object *list)
{
    const json_t *planned = json_object_get(im->objects, list->dn);
    const json_t *members = json_object_get(planned ? planned : list->json, "members");
    json_t *staying = json_array(), *member;
    size_t i;

    json_array_foreach(members, i, member)
    {
        if (!leaves_all_lists(im, row_of_member(im, json_string_value(member))))
            import_append(im, staying, json_incref(member));
    }
    if (json_array_size(staying) < json_array_size(members))
        import_set(im, conf_draft_of(im->objects, list), "members", json_incref(staying));
    json_decref(staying);
}

/* Notes that a row joins the list of this name. joining is {DN of a list: [name]}. */
static void join(struct import *im, const struct row *row, const struct sheet_column *column,
                 const char *item, json_t *joining)
{
    const char *name = short_name(im, item), *dn;
    const struct row *named = import_find_row(im, im->by_name, name);
    const struct conf_object *list = conf_find_in_site(im->from, im->naming.site->dn, name, NULL);
    const struct conf_class *class_ = named ? named->class_ : list ? list->class_ : NULL;

    if (named && named->action == ROW_UNUSED)
        return;
    if (!class_ && column->role != SHEET_MEMBER_OF) {
        import_report_lost(im,
                           "These lists have members in the file, but are missing from it, so they "
                           "will get no mail; " INCLUDE_HIDDEN,
                           name);
    } else if (!class_) {
        refuse_unknown(im, row, column, name, conf_class(CONF_LIST));
    } else if (class_->id != CONF_LIST) {
        import_refuse(im, row, column, "%s is a %s, not a list", name, class_->name);
    } else if (named && named->action != ROW_PUT) {
        import_refuse(im, row, column, "%s is deleted in row %d", name, named->number);
    } else {
        dn = list ? list->dn : named->dn;
        if (!json_object_get(joining, dn))
            import_set(im, joining, dn, json_array());
        import_append(im, json_object_get(joining, dn), json_string(conf_dn_leaf(row->dn)));
    }
}

static void join_lists_in(struct import *im, const struct row *row,
                          const struct sheet_column *column, json_t *joining)
{
    const char *cell = row_cell(im, row, column);
    struct sheet_values values =
        sheet_values_of(cell_clears_attribute(cell) ? NULL : cell, !im->header.is_exchange);

    for (const char *item; (item = import_next_value(im, &values)) != NULL;)
        join(im, row, column, item, joining);
}

/* For a mailbox or a custom recipient, Exchange writes its lists into the column "Members". */
static void join_lists(struct import *im, const struct row *row, json_t *joining)
{
    join_lists_in(im, row, sheet_column(&im->header, SHEET_MEMBER_OF, NULL), joining);
    if (im->header.is_exchange && row->class_->id != CONF_LIST)
        join_lists_in(im, row, sheet_column(&im->header, SHEET_ATTRIBUTE, "members"), joining);
}

/* Exchange can hide the members of a list, and mail for an empty list bounces. */
static void report_empty_lists(struct import *im)
{
    for (const struct row *row = im->rows; row < im->rows + im->count; row++) {
        if (row->action != ROW_PUT || row->old || row->class_->id != CONF_LIST)
            continue;
        if (!json_array_size(json_object_get(json_object_get(im->objects, row->dn), "members")))
            import_report_lost(im, "These lists have no members, so their mail will bounce",
                               row->name);
    }
}

static void add_members(struct import *im, const char *dn, const json_t *names)
{
    const struct conf_object *old = directory_find(im->from, dn);
    json_t *list = old ? conf_draft_of(im->objects, old) : json_object_get(im->objects, dn);
    json_t *had = json_object_get(list, "members"), *name;
    json_t *members = had ? json_copy(had) : json_array(), *set = set_of(im, had);
    size_t i;

    json_array_foreach(had, i, name)
    {
        const char *member = json_string_value(name);
        const struct row *row = conf_party_is_name(member) ? NULL : row_of_member(im, member);

        if (row && row->old &&
            json_equal(json_object_get(row->old->json, "addresses"),
                       json_object_get(row->json, "addresses")))
            add_key(im, set, row->name, name);
    }
    json_array_foreach(names, i, name)
    {
        if (add_key(im, set, json_string_value(name), name))
            import_append(im, members, json_incref(name));
    }
    import_set(im, list, "members", members);
    json_decref(set);
}

/* The "member of" column only adds memberships. A file of new users that also mentions an existing
 * user must not remove that user from other lists. */
void import_memberships(struct import *im)
{
    const struct conf_object *list = NULL;
    json_t *joining = json_object();
    json_t *deleted = json_object();
    json_t *names;
    bool has_leavers = false;
    const char *dn;

    for (size_t i = 0; i < im->count; i++) {
        const struct row *row = &im->rows[i];

        if (row->action == ROW_DELETE)
            import_set(im, deleted, row->dn, json_null());
        has_leavers |= leaves_all_lists(im, row);
        if (row->action == ROW_PUT)
            join_lists(im, row, joining);
    }
    while (has_leavers &&
           (list = directory_next_within(im->from, im->naming.site, CONF_LIST, list)))
        remove_leavers(im, list);
    json_object_foreach(joining, dn, names) add_members(im, dn, names);
    if (json_object_size(deleted))
        im->failed |= !conf_draft_removals(im->from, im->objects, deleted);
    if (im->header.is_exchange)
        report_empty_lists(im);
    json_decref(deleted);
    json_decref(joining);
}
