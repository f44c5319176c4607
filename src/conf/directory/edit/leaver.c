/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the document that removes a recipient and edits every object that names it, and applies
 * that like any other (leaver.h). */
#include "conf/directory/leaver.h"

#include "base/json.h"
#include "base/limits.h"
#include "conf/directory/conf_internal.h"
#include "conf/directory/index/parties.h"
#include "conf/directory/index/typed_address.h"
#include "conf/schema/values.h"

#include <stdio.h>
#include <stdlib.h>

struct leaving {
    const struct directory *directory;
    const struct conf_object *leaver;
    bool is_forwarded;
    json_t *objects; /* of the document */
    bool failed;     /* out of memory */
};

static void put(struct leaving *l, json_t *object, const char *name, json_t *value)
{
    l->failed |= json_object_set_new(object, name, value) != 0;
}

/* In a list of senders an address is an address space, which does not depend on the leaver. */
static bool is_leaver(const struct leaving *l, const struct conf_object *holder,
                      enum conf_type type, const char *item)
{
    char *key;
    bool is;

    if (conf_party_is_name(item) || type == CONF_SENDERS)
        return conf_party_object(l->directory, holder, item) == l->leaver;
    key = conf_oraddr_key(item);
    is = key && directory_find_address(l->directory, key) == l->leaver;
    free(key);
    return is;
}

static json_t *without_leaver(struct leaving *l, const struct conf_object *holder,
                              const struct conf_attribute *attribute)
{
    const json_t *items = json_object_get(holder->json, attribute->name);
    json_t *rest = json_array();
    const char *item;

    for (size_t n = 0; (item = conf_party_item(items, n)); n++) {
        if (!is_leaver(l, holder, attribute->type, item))
            l->failed |= json_array_append(rest, json_array_get(items, n)) != 0;
    }
    if (json_array_size(rest) == 0 && (strcmp(attribute->name, "accept-from") == 0 ||
                                       strcmp(attribute->name, "originators") == 0))
        l->failed |=
            json_array_append_new(rest, json_string(conf_recipient_address(l->leaver))) != 0;
    return rest;
}

/* The attributes that the document gives to an object. It may name the leaver in several. */
static json_t *draft_of(struct leaving *l, const struct conf_object *holder)
{
    if (!json_object_get(l->objects, holder->dn))
        put(l, l->objects, holder->dn, json_copy((json_t *)(uintptr_t)holder->json));
    return json_object_get(l->objects, holder->dn);
}

static bool take_out(void *ctx, const struct conf_object *holder,
                     const struct conf_attribute *attribute)
{
    struct leaving *l = ctx;
    const enum conf_class_id id = holder->class_->id;
    json_t *draft;

    /* A contact is somebody's own entry, and has no other target to fall back on. */
    if (holder == l->leaver || id == CONF_CONTACT ||
        (l->is_forwarded && (id == CONF_ALIAS || id == CONF_GATEWAY || id == CONF_AFTN_USER ||
                             id == CONF_AFTN_GATEWAY)))
        return true;
    if (id == CONF_ALIAS || id == CONF_AFTN_USER) {
        put(l, l->objects, holder->dn, json_null());
        return !l->failed;
    }
    draft = draft_of(l, holder);
    if (json_is_array(json_object_get(holder->json, attribute->name)))
        put(l, draft, attribute->name, without_leaver(l, holder, attribute));
    else
        json_object_del(draft, attribute->name);
    if (strcmp(attribute->name, "owner") == 0 &&
        x4_json_text_is(draft, "report-failures-to", "owner"))
        json_object_del(draft, "report-failures-to"); /* so that somebody is still told */
    return !l->failed;
}

/* An Internet address stays one, so that it goes on following the gateway's mappings. */
static const char *target_of(const struct conf_meant *meant, const char *typed)
{
    if (meant->recipient && meant->recipient->class_->id == CONF_CONTACT)
        return conf_str(meant->recipient, "target");
    return meant->gateway ? typed : meant->address;
}

static void add_contact(struct leaving *l, const char *target)
{
    const struct conf_object *site = directory_above(l->directory, l->leaver, CONF_SITE);
    char dn[2 * CONF_DN_MAX];

    snprintf(dn, sizeof(dn), "%s/cn=Contacts/cn=%s", site->dn, conf_dn_leaf(l->leaver->dn));
    put(l, l->objects, dn,
        json_pack("{s:s, s:O, s:s*}", "target", target, "addresses",
                  conf_value(l->leaver, "addresses"), "display-name",
                  conf_str(l->leaver, "display-name")));
}

static void forward(struct leaving *l, const char *to, struct conf_errors *errors)
{
    const struct conf_spot spot = {errors, NULL, l->leaver->dn, "forward-to"};
    struct conf_meant meant;
    struct arena arena;
    struct buf why;
    int error;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    buf_init(&why, LIMIT_EVENT_TEXT);
    error = conf_meant_address(l->directory, (struct conf_typed){to, ADDRESS_ORIGINATOR}, &arena,
                               &meant, &why);
    if (error == X4_ENOMEM)
        l->failed = true;
    else if (error)
        conf_error_add(&spot, "%.*s", SLICE_ARG(buf_view(&why)));
    else if (conf_count(l->leaver, "addresses") == 0)
        conf_error_add(&spot, "this contact has no address here whose mail could be sent on");
    else if (meant.recipient == l->leaver || is_leaver(l, l->leaver, CONF_RECIPIENT, meant.address))
        conf_error_add(&spot, "'%.200s' is the one who leaves", to);
    else
        add_contact(l, target_of(&meant, to));
    buf_free(&why);
    arena_free(&arena);
}

int directory_leave(const struct directory *from, const char *dn, const json_t *options,
                    struct directory **out, struct conf_errors *errors)
{
    const char *to = x4_json_text(options, "forward-to");
    struct leaving l = {from, directory_find(from, dn), .is_forwarded = to != NULL};
    struct conf_document document;
    int result;

    *out = NULL;
    if (!l.leaver || !conf_class_receives(l.leaver->class_))
        return X4_ENOTFOUND;
    document = (struct conf_document){.root = json_pack("{s:{}}", "objects")};
    l.objects = json_object_get(document.root, "objects");
    put(&l, l.objects, l.leaver->dn, json_null());
    if (to)
        forward(&l, to, errors);
    conf_each_reference(from, l.leaver, take_out, &l);
    if (l.failed || errors->count > 0)
        result = l.failed ? X4_ENOMEM : X4_ECONFIG;
    else
        result = directory_apply(from, &document, DIRECTORY_MERGE, out, errors);
    conf_document_free(&document);
    return result;
}
