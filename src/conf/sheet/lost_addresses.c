/* SPDX-License-Identifier: Apache-2.0 */
/* Counts the addresses that stop working through an import or a sync (sheet_mass_loss()). An
 * address stops working if its mail bounces afterwards, or if it is taken from a recipient that
 * still exists. Removing an object loses nothing if another object takes over its addresses.
 *
 * AFTN addresses, and Internet addresses without an alias, are derived from O/R addresses, so they
 * need no count of their own. */
#include "conf/sheet/sheet.h"

#include "base/json.h"
#include "base/limits.h"
#include "conf/directory/index/gateway.h"
#include "conf/directory/index/parties.h"

#include <stdlib.h>

enum { FEW = 10, SHARE = 10, DEPUTIES_FOLLOWED = 16 };

/* Each kind is judged separately, so that many addresses of one kind cannot hide the loss of all
 * addresses of another. */
enum kind {
    MAILBOX_PRIMARY,
    MAILBOX_ANY,
    LIST_PRIMARY,
    LIST_ANY,
    CONTACT_ANY,
    INTERNET_PRIMARY,
    INTERNET_ANY,
    BEHIND_GATEWAY,
    ACCOUNTS,
    MAILBOXES,
    CONTACTS,
    KINDS
};

static const char *const effects[KINDS] = {
    [MAILBOX_PRIMARY] = "primary O/R addresses of mailboxes will stop working",
    [MAILBOX_ANY] = "O/R addresses of mailboxes will stop working",
    [LIST_PRIMARY] = "primary O/R addresses of lists will stop working",
    [LIST_ANY] = "O/R addresses of lists will stop working",
    [CONTACT_ANY] = "O/R addresses of contacts will stop working",
    [INTERNET_PRIMARY] = "primary Internet addresses will stop working",
    [INTERNET_ANY] = "Internet addresses will stop working",
    [BEHIND_GATEWAY] = "O/R addresses of people behind the gateway will stop working",
    [ACCOUNTS] = "accounts will be removed or disabled",
    /* Only an import removes these. A sync disables mailboxes, and has no contacts. */
    [MAILBOXES] = "mailboxes will be removed",
    [CONTACTS] = "contacts will be removed",
};

struct census {
    const struct directory *before, *after;
    struct arena arena; /* scratch memory for one address */
    struct sheet_loss kinds[KINDS];
};

/* ---- whether an address works ---------------------------------------------------------------- */

static bool is_enabled(const struct conf_object *o)
{
    return o && !json_is_false(json_object_get(o->json, "enabled"));
}

/* A disabled mailbox still takes mail if it forwards to a recipient that does. */
static bool takes_mail(const struct directory *directory, const struct conf_object *o)
{
    for (int step = 0; o && step < DEPUTIES_FOLLOWED; step++) {
        const char *deputy = x4_json_text(o->json, "deputy");

        if (is_enabled(o))
            return true;
        if (!deputy || !(conf_flags(o, "deputy-when") & 1u << CONF_WHEN_DISABLED))
            return false;
        o = conf_party_recipient(directory, o, deputy);
        if (!o) /* The forwarding recipient is at another site. */
            return true;
    }
    return false;
}

/* Returns true if a synced alias passes the mail for this O/R address to the mail server. */
static bool is_behind_gateway(struct census *c, const struct directory *directory, const char *text)
{
    const struct conf_object *gateway = NULL;
    struct or_address address;

    arena_reset(&c->arena);
    if (or_address_parse(slice_str(text), &c->arena, &address, NULL) != X4_OK)
        return false;
    return conf_gateway_of_synced_alias(directory, &address, &c->arena, &gateway) == X4_OK &&
           gateway;
}

static bool still_reaches_somebody(struct census *c, const char *address)
{
    const struct conf_object *holder = conf_recipient_at(c->after, address);

    return holder ? takes_mail(c->after, holder) : is_behind_gateway(c, c->after, address);
}

/* Returns true if mail for `address` reaches the recipient or, if that is gone, a successor. */
static bool still_reaches(struct census *c, const char *address,
                          const struct conf_object *recipient)
{
    const struct conf_object *now = directory_find(c->after, recipient->dn);

    if (is_enabled(now))
        return conf_recipient_at(c->after, address) == now;
    return still_reaches_somebody(c, address);
}

/* Returns the O/R address to which the alias's Internet address maps after the change, or NULL.
 * The gateway's general rules may map the address even if the alias is removed. The caller frees
 * the result. */
static char *map_afterwards(struct census *c, const struct conf_object *alias)
{
    const struct slice internet = slice_str(conf_str(alias, "internet-address"));
    const struct conf_object *gateway = directory_next(c->after, CONF_GATEWAY, NULL);
    struct address_mapper mapper = {.map = NULL};
    struct address_result to;
    const char *text;

    while (gateway && !conf_dn_is_below(alias->dn, gateway->dn))
        gateway = directory_next(c->after, CONF_GATEWAY, gateway);
    if (!gateway)
        return NULL;
    mapper.map = conf_gateway_map(c->after, gateway);
    arena_reset(&c->arena);
    if (address_to_x400(&mapper, internet, ADDRESS_RECIPIENT, &c->arena, &to) || to.refusal)
        return NULL;
    text = or_address_text(&to.x400.address, OR_TEXT_A, &c->arena);
    return text ? strdup(text) : NULL;
}

/* `owner` is NULL if the alias leads to a user of another MTA. */
static bool keeps_internet_address(struct census *c, const struct conf_object *alias,
                                   const struct conf_object *owner)
{
    char *address;
    bool is_kept;

    if (!owner)
        return directory_find(c->after, alias->dn) != NULL;
    address = map_afterwards(c, alias);
    is_kept = address && still_reaches(c, address, owner);
    free(address);
    return is_kept;
}

/* For a person behind the gateway. A sync rewrites or-address only if the address differs. */
static bool keeps_or_address(struct census *c, const struct conf_object *alias)
{
    const char *address = conf_str(alias, "or-address");
    const struct conf_object *now = directory_find(c->after, alias->dn);
    const struct conf_object *new_mailbox;

    if (!now || x4_json_text_is(now->json, "or-address", address))
        return still_reaches_somebody(c, address);
    new_mailbox = conf_recipient_at(c->after, conf_str(now, "or-address"));
    return new_mailbox && still_reaches(c, address, new_mailbox);
}

/* ---- counting -------------------------------------------------------------------------------- */

static void count(struct census *c, enum kind kind, const struct conf_object *o,
                  const char *address, bool is_kept)
{
    struct sheet_loss *loss = &c->kinds[kind];

    loss->all++;
    if (is_kept)
        return;
    if (loss->lost++ == 0) {
        loss->object = o;
        loss->example = address ? address : conf_dn_leaf(o->dn);
    }
}

static void count_alias(struct census *c, const struct conf_object *alias)
{
    const char *address = conf_str(alias, "or-address");
    const char *internet = conf_str(alias, "internet-address");
    const char *direction = conf_enum_name(alias, "direction");
    const struct conf_object *owner = conf_recipient_at(c->before, address);
    bool is_kept;

    /* The mail server delivers to such a person's Internet addresses without us. */
    if (!owner && is_behind_gateway(c, c->before, address)) {
        if (strcmp(direction, "to-x400") != 0)
            count(c, BEHIND_GATEWAY, alias, address, keeps_or_address(c, alias));
        return;
    }
    if (strcmp(direction, "to-internet") == 0 || (owner && !takes_mail(c->before, owner)))
        return;
    is_kept = keeps_internet_address(c, alias, owner);
    count(c, INTERNET_ANY, alias, internet, is_kept);
    if (strcmp(direction, "both") == 0)
        count(c, INTERNET_PRIMARY, alias, internet, is_kept);
}

static void count_or_addresses(struct census *c, const struct conf_object *o, enum kind any,
                               enum kind primary)
{
    if (!takes_mail(c->before, o))
        return;
    for (size_t n = 0; n < conf_count(o, "addresses"); n++) {
        const char *address = conf_item(o, "addresses", n);
        const bool is_kept = still_reaches(c, address, o);

        count(c, any, o, address, is_kept);
        if (n == 0 && primary != any)
            count(c, primary, o, address, is_kept);
    }
}

static void count_object(struct census *c, const struct conf_object *o)
{
    const struct conf_object *now = directory_find(c->after, o->dn);

    switch (o->class_->id) {
    case CONF_MAILBOX:
        count_or_addresses(c, o, MAILBOX_ANY, MAILBOX_PRIMARY);
        count(c, MAILBOXES, o, NULL, now != NULL);
        break;
    case CONF_LIST: count_or_addresses(c, o, LIST_ANY, LIST_PRIMARY); break;
    case CONF_CONTACT:
        count_or_addresses(c, o, CONTACT_ANY, CONTACT_ANY);
        count(c, CONTACTS, o, NULL, now != NULL);
        break;
    case CONF_ALIAS: count_alias(c, o); break;
    case CONF_ACCOUNT:
        if (is_enabled(o))
            count(c, ACCOUNTS, o, NULL, is_enabled(now));
        break;
    default: break;
    }
}

/* An alias that is itself unchanged stops working together with its recipient. */
static bool count_unchanged_alias(void *ctx, const struct conf_object *holder,
                                  const struct conf_attribute *attribute)
{
    struct census *c = ctx;

    (void)attribute;
    if (holder->class_->id == CONF_ALIAS && directory_find(c->after, holder->dn) == holder)
        count_alias(c, holder);
    return true;
}

/* Looks only at the changed objects, so that an ordinary change does not scan a large site. */
static bool loses_more_than_a_few(struct census *c, const struct conf_diff *diff)
{
    for (size_t i = 0; i < diff->count; i++) {
        const struct conf_object *o = diff->items[i].before;

        if (o)
            count_object(c, o);
        if (conf_is_recipient(o))
            conf_each_reference(c->before, o, count_unchanged_alias, c);
        for (enum kind kind = 0; kind < KINDS; kind++) {
            if (c->kinds[kind].lost > FEW)
                return true;
        }
    }
    return false;
}

struct sheet_loss sheet_mass_loss(const struct conf_diff *diff)
{
    struct census c = {.before = diff->before, .after = diff->after};

    arena_init(&c.arena, LIMIT_ENVELOPE_ARENA);
    if (loses_more_than_a_few(&c, diff)) {
        memset(c.kinds, 0, sizeof(c.kinds));
        for (const struct conf_object *o = NULL;
             (o = directory_next(c.before, CONF_CLASS_COUNT, o));)
            count_object(&c, o);
    }
    arena_free(&c.arena);
    for (enum kind kind = 0; kind < KINDS; kind++) {
        struct sheet_loss loss = c.kinds[kind];

        loss.effect = effects[kind];
        if (loss.lost > FEW && loss.lost * SHARE > loss.all)
            return loss;
    }
    return (struct sheet_loss){.lost = 0};
}
