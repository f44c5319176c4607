/* SPDX-License-Identifier: Apache-2.0 */
/* Warns when something changes that partners or user agents have in their own configuration. The
 * flags of the schema say which attributes those are. Whether a partner is concerned is seen by
 * printing its sheet before and after the change, so an overridden attribute stays silent. */
#include "management/harm/checks.h"

#include "conf/directory/naming.h"
#include "conf/directory/partner_sheet.h"
#include "connector/common/common.h"

#include <strings.h>

/* ---- partners -------------------------------------------------------------------------------- */

/* NULL: the stack has no certificate. "": it cannot be read. */
static const char *certificate_names(struct harms *h, const struct conf_object *stack)
{
    const char *file = conf_str(stack, "certificate");

    if (file && !json_object_get(h->examined, file))
        json_object_set_new(h->examined, file, trust_certificate_names(h->io, stack));
    return file ? x4_json_text_or(h->examined, file, "") : NULL;
}

/* Prints all that the partner of a connector is told, or with NULL any partner. */
static void print_sheet(struct harms *h, const struct mta_settings *s,
                        const struct conf_object *connector, struct buf *out)
{
    struct conf_own_facts facts = {connector ? directory_follow(s->directory, connector, "stack")
                                             : conf_main_stack(s->directory, s->server),
                                   connector};

    if (!facts.stack)
        return;
    facts.certificate_names = certificate_names(h, facts.stack);
    facts.port = (int)conf_int(facts.stack, "port");
    conf_partner_sheet_print(s->directory, &facts, out);
    buf_slice(out, slice_str(conf_own_password(s->directory, &facts)));
}

static bool sheet_differs(struct harms *h, const struct conf_object *before,
                          const struct conf_object *after)
{
    size_t len;

    buf_reset(&h->key);
    print_sheet(h, h->before, before, &h->key);
    len = h->key.len;
    print_sheet(h, h->after, after, &h->key);
    h->is_short_of_memory |= h->key.error != X4_OK;
    return len &&
           !slice_eq(slice_sub(buf_view(&h->key), 0, len), slice_from(buf_view(&h->key), len));
}

/* Returns in words who is concerned by a change of the object, or NULL. */
static const char *partners_of(struct harms *h, const struct conf_object *before,
                               const struct conf_object *after)
{
    size_t known = 0, concerned = 0;

    if (after->class_->id == CONF_CONNECTOR)
        return sheet_differs(h, before, after) ? "its partner" : NULL;
    for (size_t i = 0; i < h->after->next_hop_count; i++) {
        const struct mta_next_hop *hop = &h->after->next_hops[i];
        const struct conf_object *old = directory_find(h->before->directory, hop->dn);

        if (!old || old->class_ != conf_class(CONF_CONNECTOR))
            continue;
        known++;
        concerned += sheet_differs(h, old, directory_find(h->after->directory, hop->dn));
    }
    if (concerned)
        return arena_printf(&h->arena, "the partners of %zu connector%s", concerned,
                            concerned == 1 ? "" : "s");
    return !known && sheet_differs(h, NULL, NULL) ? "whoever has the old one" : NULL;
}

/* The sheet's site-space is no attribute: it follows from the addresses of most mailboxes. */
void harm_check_site_space(struct harms *h)
{
    const struct mta_settings *s = h->after;
    struct conf_naming then, now;
    bool is_used = false;

    for (size_t i = 0; i < s->next_hop_count; i++)
        is_used |= s->next_hops[i].has_domain &&
                   mts_gdi_equal(&s->next_hops[i].domain, &s->identity.gdi) &&
                   directory_find(h->before->directory, s->next_hops[i].dn);
    if (is_used && conf_naming_init(&then, h->before->directory, h->before->server->dn, NULL) &&
        conf_naming_init(&now, s->directory, s->server->dn, NULL) &&
        strcasecmp(then.space, now.space) != 0)
        harm_report(
            h, HARM_IDENTITY_CHANGED, now.site,
            "most addresses now end in %s, but the sheet has told partners in our domain %s",
            now.space, then.space);
}

/* ---- user agents ----------------------------------------------------------------------------- */

static bool has_users(const struct harms *h, const struct conf_object *o)
{
    const struct conf_object *stack = NULL;

    if (o->class_->id == CONF_MAILBOX)
        return conf_enum(o, "access") != CONF_ACCESS_NONE;
    while (o->class_->id == CONF_SERVER &&
           (stack = directory_next_within(h->before->directory, o, CONF_STACK, stack))) {
        if (conf_serves_users(stack))
            return true;
    }
    return conf_serves_users(o);
}

/* A user agent does not notice that a list has grown, or that it may do more than before. */
static bool only_widens(const struct conf_object *before, const struct conf_object *after,
                        const char *name)
{
    size_t kept = 0;

    if (strcmp(name, "access") == 0)
        return conf_enum(after, name) == CONF_ACCESS_BOTH ||
               (conf_enum(before, name) == CONF_ACCESS_SUBMIT &&
                conf_enum(after, name) == CONF_ACCESS_P3);
    for (size_t i = 0; i < conf_count(before, name); i++)
        for (size_t k = 0; k < conf_count(after, name); k++)
            kept += strcasecmp(conf_item(before, name, i), conf_item(after, name, k)) == 0;
    return kept && kept >= conf_count(before, name);
}

/* ---- the check ------------------------------------------------------------------------------- */

/* Returns the names of the attributes with this flag that differ, or NULL. */
static const char *changed(struct harms *h, const struct conf_object *before,
                           const struct conf_object *after, enum conf_flag flag)
{
    const char *names = NULL;

    for (size_t i = 0; i < after->class_->count; i++) {
        const struct conf_attribute *a = &after->class_->attributes[i];
        const bool ignores_case = a->type == CONF_IA5 && !(a->flags & CONF_SECRET);

        if (!(a->flags & flag) || !conf_differs(before, after, a->name) ||
            (flag == CONF_USERS && only_widens(before, after, a->name)) ||
            (ignores_case && slice_eq_nocase(slice_str(conf_str(before, a->name)),
                                             slice_str(conf_str(after, a->name)))))
            continue;
        if (a->type == CONF_PATH && certificate_names(h, after) && !*certificate_names(h, after))
            continue; /* The old one stays in use, and another warning says so. */
        names = names ? arena_printf(&h->arena, "%s, %s", names, a->name) : a->name;
    }
    return names;
}

void harm_check_identity(struct harms *h, const struct conf_object *before,
                         const struct conf_object *after)
{
    const char *names, *who;

    if (before && !after && conf_serves_users(before))
        harm_report(h, HARM_IDENTITY_CHANGED, before, "user agents that call it will be shut out");
    if (!before || !after)
        return;
    if (has_users(h, before) && (names = changed(h, before, after, CONF_USERS)))
        harm_report(h, HARM_IDENTITY_CHANGED, after,
                    "user agents rely on its %s, and may be shut out until their settings follow",
                    names);
    names = conf_serves_users(before) ? NULL : changed(h, before, after, CONF_PARTNERS);
    if (names && !conf_class_concerns_transfer(after->class_->id))
        harm_report(h, HARM_IDENTITY_CHANGED, after,
                    "others address mail by its %s, so their replies may no longer arrive", names);
    else if (names && (who = partners_of(h, before, after)))
        harm_report(h, HARM_IDENTITY_CHANGED, after,
                    "partners rely on its %s, so mail may stop until they are told; send the new "
                    "sheet (x400ctl partner) to %s",
                    names, who);
}
