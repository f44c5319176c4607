/* SPDX-License-Identifier: Apache-2.0 */
/* Removes recipients, for the "leave" command and for CSV imports. The caller writes a draft
 * without the removed recipients ("leavers"), and this file updates all objects that refer to
 * them. */
#include "base/json.h"
#include "base/words.h"
#include "conf/directory/edit/steps.h"
#include "conf/directory/index/typed_address.h"

#include <assert.h>

struct removal {
    const struct directory *from;
    json_t *draft;
    /* Maps each removed DN to true if another object takes over one of its addresses, or else to
     * null. */
    json_t *leavers;
    bool is_forwarded; /* Another object takes over an address of the recipient being processed. */
    bool failed;       /* out of memory */
};

static bool is_removed(const struct removal *l, const struct conf_object *o)
{
    return o && json_object_get(l->leavers, o->dn);
}

/* Removes one reference to a deleted recipient. Lists of values are only copied to the draft here;
 * filter_list() later removes all deleted recipients from them in one pass. */
static bool remove_reference(void *ctx, const struct conf_object *holder,
                             const struct conf_attribute *a)
{
    struct removal *l = ctx;
    const enum conf_class_id id = holder->class_->id;
    const json_t *value = json_object_get(holder->json, a->name);
    json_t *attributes;

    /* Aliases and gateways store a plain address, which remains valid if mail to it is
     * forwarded. */
    if (l->is_forwarded && a->type != CONF_DN && !conf_type_names_parties(a->type))
        return true;
    /* Delete the alias or AFTN user, unless the draft already assigns it to another recipient. */
    if (id == CONF_ALIAS || id == CONF_AFTN_USER) {
        l->failed |= json_object_update_missing_new(l->draft, json_pack("{s:n}", holder->dn)) != 0;
        return true;
    }
    /* A contact's target is required, so keep it. The operator gets a warning instead. */
    if (id == CONF_CONTACT && a->flags & CONF_REQUIRED)
        return true;
    /* Only the operator can decide where a rule's mail should go instead. */
    if (id == CONF_RULE)
        return true;
    attributes = conf_draft_of(l->draft, holder);
    l->failed |= !attributes;
    if (json_is_array(value) || !json_equal(value, json_object_get(attributes, a->name)))
        return true;
    json_object_del(attributes, a->name);
    if (strcmp(a->name, "owner") == 0 && x4_json_text_is(attributes, "report-failures-to", "owner"))
        /* Fall back to the default, so that failures are still reported. */
        json_object_del(attributes, "report-failures-to");
    return true;
}

/* Removes deleted recipients from a list attribute. Addresses in a sender list are kept, because
 * they are address spaces and not references. In reject-from, a deleted contact is replaced by its
 * target address, so that the external sender remains blocked. */
static void filter_list(struct removal *l, const struct conf_object *holder,
                        const struct conf_attribute *a, json_t *attributes)
{
    const json_t *items = json_object_get(attributes, a->name);
    const struct conf_object *o = NULL;
    json_t *rest;

    if (!conf_type_names_parties(a->type) || !json_is_array(items))
        return;
    rest = json_array();
    JSON_FOR_AT(n, item, items) {
        const char *party = conf_party_item(items, n);

        if (a->type == CONF_SENDERS)
            o = conf_party_object(l->from, holder, party);
        else
            o = conf_party_recipient(l->from, holder, party);
        if (!is_removed(l, o))
            l->failed |= json_array_append(rest, item) != 0;
        else if (o->class_->id == CONF_CONTACT && strcmp(a->name, "reject-from") == 0)
            l->failed |= json_array_append_new(rest, json_string(conf_str(o, "target"))) != 0;
    }
    /* An empty allow list would allow all senders, so keep the last entry as an address. */
    if (o && !json_array_size(rest) && words_index("accept-from|originators", a->name) >= 0)
        l->failed |= json_array_append_new(rest, json_string(conf_recipient_address(o))) != 0;
    l->failed |= json_object_set_new(attributes, a->name, rest) != 0;
}

static void note_forwarded(struct removal *l, const json_t *addresses)
{
    for (size_t n = 0; n < json_array_size(addresses); n++) {
        const struct conf_object *o = conf_recipient_at(l->from, conf_party_item(addresses, n));

        if (is_removed(l, o))
            l->failed |= json_object_set(l->leavers, o->dn, json_true()) != 0;
    }
}

bool conf_draft_removals(const struct directory *from, json_t *draft, json_t *leavers)
{
    struct removal l = {from, draft, leavers};

    l.failed = json_object_update_missing(draft, leavers) != 0;
    JSON_FOR_MEMBER(dn, value, draft)
        note_forwarded(&l, json_object_get(value, "addresses"));
    JSON_FOR_MEMBER(dn, value, leavers) {
        assert(conf_is_recipient(directory_find(from, dn)));
        l.is_forwarded = json_is_true(value);
        conf_each_reference(from, directory_find(from, dn), remove_reference, &l);
    }
    JSON_FOR_MEMBER(dn, value, draft) {
        const struct conf_object *holder = directory_find(from, dn);

        for (size_t i = 0; holder && i < holder->class_->count; i++)
            filter_list(&l, holder, &holder->class_->attributes[i], value);
    }
    return !l.failed;
}

/* An Internet address is kept as such, so that it still follows the gateway's mappings. */
static const char *target_of(const struct conf_meant *meant, const char *typed)
{
    if (meant->recipient && meant->recipient->class_->id == CONF_CONTACT)
        return conf_str(meant->recipient, "target");
    return meant->gateway ? typed : meant->address;
}

/* Returns the attributes of the contact that takes over the removed recipient's addresses. */
static json_t *forwarding_contact(const struct directory *from, const struct conf_object *leaver,
                                  const char *to, struct conf_errors *errors)
{
    const struct conf_spot spot = {errors, NULL, leaver->dn, "forward-to"};
    const struct conf_typed typed = {to, ADDRESS_ORIGINATOR};
    struct conf_meant meant;
    json_t *address = conf_meant_value(from, typed, &spot, &meant);
    json_t *contact = NULL;

    if (!address)
        return NULL;
    if (conf_count(leaver, "addresses") == 0)
        conf_error_add(&spot, "cannot forward mail for this contact: it has no local address");
    else if (meant.recipient == leaver || conf_recipient_at(from, meant.address) == leaver)
        conf_error_add(&spot, "cannot forward to '%.200s': it is the recipient being removed", to);
    else
        contact = json_pack("{s:s, s:O, s:s*}", "target", target_of(&meant, to), "addresses",
                            conf_value(leaver, "addresses"), "display-name",
                            conf_str(leaver, "display-name"));
    json_decref(address);
    return contact;
}

int directory_leave(const struct directory *from, const char *dn, const json_t *options,
                    struct directory **out, struct conf_errors *errors)
{
    const struct conf_object *o = directory_find(from, dn);
    const char *to = x4_json_text(options, "forward-to");
    char contact[2 * CONF_DN_MAX];
    json_t *draft, *gone;
    int error;

    *out = NULL;
    if (!conf_is_recipient(o))
        return X4_ENOTFOUND;
    snprintf(contact, sizeof(contact), "%s/cn=Contacts/cn=%s",
             directory_above(from, o, CONF_SITE)->dn, conf_dn_leaf(o->dn));
    draft =
        to ? json_pack("{s:o}", contact, forwarding_contact(from, o, to, errors)) : json_object();
    gone = json_pack("{s:n}", o->dn);
    error =
        conf_draft_apply(from, conf_draft_removals(from, draft, gone) ? draft : NULL, out, errors);
    json_decref(gone);
    json_decref(draft);
    return error;
}

int directory_delete(const struct directory *from, const char *dn, struct directory **out,
                     struct conf_errors *errors)
{
    const struct conf_object *o = directory_find(from, dn);
    json_t *draft;
    int error;

    *out = NULL;
    if (!o)
        return X4_ENOTFOUND;
    draft = json_pack("{s:n}", o->dn);
    error = conf_draft_apply(from, draft, out, errors);
    json_decref(draft);
    return error;
}
