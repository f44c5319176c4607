/* SPDX-License-Identifier: Apache-2.0 */
/* Checks names and addresses for look-alike and invisible characters. These are usually pasted from
 * word processors and web pages, and mail to the plain spelling would bounce. Also checks for
 * addresses that were meant as wildcards. */
#include "conf/schema/normal_form.h"
#include "management/impact/checks.h"
#include "text/look_alike.h"

/* Returns the plain spelling of a text, or NULL if it is plain. */
static const char *plain_spelling(struct impact *h, const char *text, struct look_alike *first)
{
    buf_reset(&h->key);
    return look_alike_find(slice_str(text), first, &h->key)
               ? arena_str(&h->arena, buf_view(&h->key))
               : NULL;
}

/* Returns true if the plain spelling of an address reaches the same recipient, either because the
 * two spellings compare as equal or because the recipient has both. */
static bool is_reached_plainly(struct impact *h, const char *text, const char *plain)
{
    const struct directory *directory = h->after->directory;
    const struct conf_object *recipient;
    struct impact_address a, b;

    if (!impact_read_address(h, text, &a) || !impact_read_address(h, plain, &b))
        return false;
    if (strcmp(a.key, b.key) == 0)
        return true;
    recipient = directory_find_address(directory, a.key);
    return recipient && recipient == directory_find_address(directory, b.key);
}

static void check_value(struct impact *h, const struct impact_value *value)
{
    struct look_alike first;
    const char *plain = plain_spelling(h, value->text, &first);

    if (plain && !conf_party_object(h->after->directory, value->object, value->text) &&
        !is_reached_plainly(h, value->text, plain))
        impact_report(h, IMPACT_LOOK_ALIKE, value->object,
                      "%s: '%s' contains %s (U+%04X), so it will not match what users type; did "
                      "you mean '%s'?",
                      value->attribute, value->text, first.what, (unsigned)first.code, plain);
}

void impact_check_spelling(struct impact *h, const struct conf_object *before,
                           const struct conf_object *after)
{
    static const char *const attributes[] = {
        "addresses", "address-spaces", "members",     "deputy",     "owner",
        "target",    "accept-from",    "reject-from", "or-address", "internet-address",
        "or-prefix", "domain",         "originators", "away-deputy"};
    struct look_alike first;
    const bool is_new_name = after && (!before || before == h->renamed);
    const char *plain = is_new_name ? plain_spelling(h, conf_dn_leaf(after->dn), &first) : NULL;

    if (plain)
        impact_report(h, IMPACT_LOOK_ALIKE, after,
                      "its name contains %s (U+%04X), so it will not match what users type; did "
                      "you mean '%s'?",
                      first.what, (unsigned)first.code, plain);
    for (size_t i = 0; i < sizeof(attributes) / sizeof(attributes[0]); i++)
        impact_each_new_value(h, before, after, attributes[i], check_value);
}

/* In the slash form of an O/R address, a * may merely separate the variants of an attribute. So the
 * parsed address is examined, and not the text. */
static bool has_asterisk(struct impact *h, const struct impact_value *value)
{
    struct impact_address a;

    if (!strchr(value->text, '*'))
        return false;
    if (value->object->class_->id == CONF_ALIAS)
        return true;
    return impact_read_address(h, value->text, &a) && strchr(a.key, '*');
}

static void check_wildcard(struct impact *h, const struct impact_value *value)
{
    if (has_asterisk(h, value))
        impact_report(
            h, IMPACT_WILDCARD, value->object,
            "the * in '%s' is not a wildcard, and matches no other name. For a catch-all "
            "mailbox, see \"Mail rules\" in the guide, or run: x400ctl add rule Catch-all "
            "recipient:unknown --redirect MAILBOX",
            value->text);
}

/* Returns true if the address has no attributes below its domain. */
static bool is_whole_domain(struct impact *h, const struct or_address *address)
{
    struct or_attributes attributes;

    if (or_address_attributes(address, &h->arena, &attributes))
        return false;
    for (size_t i = 0; i < attributes.count; i++) {
        const enum or_attr attr = attributes.items[i].attr;

        if (attr != OR_C && attr != OR_ADMD && attr != OR_PRMD)
            return false;
    }
    return true;
}

static void check_pattern(struct impact *h, const struct impact_value *value)
{
    const bool is_member = strcmp(value->attribute, "members") == 0;
    struct impact_address a;

    if (conf_party_is_name(value->text) || !impact_read_address(h, value->text, &a))
        return;
    if (!strchr(a.key, '*') && !is_whole_domain(h, &a.address))
        return;
    if (!directory_find_address(h->after->directory, a.key))
        impact_report(h, IMPACT_WILDCARD, value->object,
                      "its %s '%s' is taken as one literal address, and not as a pattern%s",
                      is_member ? "member" : value->attribute, impact_show_address(h, &a.address),
                      is_member ? ". To block a whole domain, add a rule with a condition such as "
                                  "from:*@example.org"
                                : "");
}

static void check_allowed_sender(struct impact *h, const struct impact_value *value)
{
    if (strchr(value->text, '*'))
        impact_report(h, IMPACT_WILDCARD, value->object,
                      "the * in '%s' is not a wildcard, so these senders will be refused. To allow "
                      "a whole domain, put only the domain into allow-from",
                      value->text);
}

void impact_check_wildcards(struct impact *h, const struct conf_object *before,
                            const struct conf_object *after)
{
    impact_each_new_value(h, before, after, "addresses", check_wildcard);
    impact_each_new_value(h, before, after, "internet-address", check_wildcard);
    impact_each_new_value(h, before, after, "members", check_pattern);
    impact_each_new_value(h, before, after, "deputy", check_pattern);
    impact_each_new_value(h, before, after, "away-deputy", check_pattern);
    impact_each_new_value(h, before, after, "target", check_pattern);
    impact_each_new_value(h, before, after, "allow-from", check_allowed_sender);
}
