/* SPDX-License-Identifier: Apache-2.0 */
/* The checks of individual settings: weakened security, new allow lists, implausible numbers,
 * reduced retention periods, and conflicts over who sends a mailbox's receipts. */
#include "management/impact/checks.h"

#include "conf/directory/check/check.h"
#include "conf/directory/index/parties.h"
#include "conf/directory/index/quota.h"
#include "conf/schema/values.h"
#include "route/samples.h"

/* ---- protection ------------------------------------------------------------------------------ */

struct setting {
    const struct conf_object *before, *after;
    const char *name;
    struct impact *impact;
};

static bool has_fallen(const struct setting *s)
{
    return conf_enum(s->after, s->name) < conf_enum(s->before, s->name);
}

static bool is_switched_off(const struct setting *s)
{
    return has_fallen(s) && conf_enum(s->after, s->name) == CONF_TLS_OFF;
}

static bool is_made_optional(const struct setting *s)
{
    return has_fallen(s) && !is_switched_off(s);
}

static bool is_switched_on(const struct setting *s)
{
    return conf_bool(s->after, s->name) && !conf_bool(s->before, s->name);
}

static bool is_removed(const struct setting *s)
{
    return conf_value(s->before, s->name) && !conf_value(s->after, s->name);
}

static bool is_emptied(const struct setting *s)
{
    return conf_count(s->before, s->name) > 0 && conf_count(s->after, s->name) == 0;
}

/* A certificate proves more than a password or an address. */
static bool proves_by_certificate(const struct conf_object *connector)
{
    return conf_enum(connector, "authentication") == CONF_STRONG ||
           conf_flags(connector, "identify-by") & 1u << CONF_BY_CERTIFICATE;
}

static bool loses_password(const struct setting *s)
{
    return is_removed(s) && !proves_by_certificate(s->after);
}

static bool loses_new_password(const struct setting *s)
{
    return is_removed(s) &&
           !json_equal(conf_value(s->before, s->name), conf_value(s->after, "remote-mta-password"));
}

static bool loses_evidence(const struct setting *s)
{
    const unsigned proofs =
        1u << CONF_BY_ADDRESS | 1u << CONF_BY_CERTIFICATE |
        (conf_value(s->before, "remote-mta-password") ? 1u << CONF_BY_PASSWORD : 0);

    return conf_flags(s->before, s->name) & ~conf_flags(s->after, s->name) & proofs &&
           !proves_by_certificate(s->after);
}

static bool has_risen(const struct setting *s)
{
    return conf_enum(s->after, s->name) > conf_enum(s->before, s->name);
}

/* What only refines TLS is not worth a line of its own when TLS is not used. */
static bool is_removed_from_tls(const struct setting *s)
{
    return is_removed(s) && conf_enum(s->after, "tls") != CONF_TLS_OFF;
}

/* Returns true if an address space includes our domain without naming it, as "*" or our country
 * does. Whoever names a local address or domain means to allow it. */
static bool covers_own_domain(const struct setting *s, const struct conf_object *connector)
{
    const struct mts_gdi *own = &s->impact->after->identity.gdi;
    const struct route_home home = {own->country.value, own->admd.value, own->prmd.value};

    for (size_t i = 0; i < conf_count(connector, s->name); i++) {
        const struct slice space = slice_str(conf_item(connector, s->name, i));
        struct route_space_traits traits;
        const int error = route_space_traits(space, &s->impact->arena, &traits);

        s->impact->is_out_of_memory |= error == X4_ENOMEM;
        if (error || traits.names_part)
            continue;
        if (!route_space_is_abroad(space, &home) && !route_space_names_domain(space, &home))
            return true;
    }
    return false;
}

static bool admits_local_senders(const struct setting *s)
{
    return conf_differs(s->before, s->after, s->name) && covers_own_domain(s, s->after) &&
           !covers_own_domain(s, s->before);
}

static const struct {
    enum conf_class_id class_; /* CONF_CLASS_COUNT: any that has the attribute */
    const char *attribute;
    bool (*is_lowered)(const struct setting *s);
    const char *consequence;
} protections[] = {
    {CONF_CONNECTOR, "tls", is_switched_off,
     "TLS will be disabled, so mail and passwords will be sent unencrypted"},
    {CONF_CONNECTOR, "tls", is_made_optional,
     "TLS is no longer required, so the remote MTA may connect without encryption"},
    {CONF_STACK, "tls", is_switched_off,
     "TLS will be disabled, so partners that use TLS cannot connect, and all other connections are "
     "unencrypted"},
    {CONF_STACK, "tls", is_made_optional,
     "TLS is no longer required, so unencrypted connections will be accepted"},
    {CONF_STACK, "allow-tls12", is_switched_on, "TLS 1.2 is allowed again"},
    {CONF_STACK, "revocation-lists", is_removed_from_tls,
     "without revocation-lists, revoked certificates will be accepted"},
    {CONF_CONNECTOR, "remote-certificates", is_removed_from_tls,
     "the peer's certificate is no longer pinned, so any certificate from a trusted CA will be "
     "accepted"},
    {CONF_CONNECTOR, "authentication", has_fallen,
     "authentication is downgraded from strong to simple, so binds are no longer signed"},
    {CONF_CONNECTOR, "remote-mta-password", loses_password,
     "remote-mta-password is removed, so clients can connect without a password, and a partner "
     "that sends one will be rejected"},
    {CONF_CONNECTOR, "new-remote-mta-password", loses_new_password,
     "the new password is removed without being set as remote-mta-password, so a partner that "
     "already uses it will be rejected"},
    {CONF_CONNECTOR, "identify-by", loses_evidence,
     "identify-by is less strict, so it is easier to impersonate the remote MTA"},
    {CONF_ACCOUNT, "totp-secret", is_removed,
     "two-factor authentication is removed, so a password is enough to sign in"},
    {CONF_CLASS_COUNT, "accept-from", is_emptied,
     "accept-from will be empty, which allows any sender"},
    {CONF_CONNECTOR, "originators", is_emptied,
     "originators will be empty, so inbound mail is accepted from any sender address"},
    {CONF_CONNECTOR, "originators", admits_local_senders,
     "originators will match every local address, so the partner can send mail in your users' "
     "names"},
    {CONF_CLASS_COUNT, "drop-labels-up-to", has_risen,
     "drop-labels-up-to is raised, so mail with a higher classification may be sent without its "
     "security label"},
    {CONF_GATEWAY, "allow-from", is_emptied,
     "allow-from will be empty, which allows any Internet sender"},
};

static bool exposes_passwords(const struct conf_object *o)
{
    return o && conf_serves_users(o) && conf_enum(o, "tls") != CONF_TLS_REQUIRED &&
           !conf_stack_is_on_loopback(o);
}

void impact_check_security(struct impact *h, const struct conf_object *before,
                           const struct conf_object *after)
{
    if (exposes_passwords(after) && !exposes_passwords(before)) {
        impact_report(h, IMPACT_SECURITY_LOWERED, after,
                      "TLS is not required, so users' passwords and mail may be sent unencrypted");
        return;
    }
    if (!before || !after)
        return;
    for (size_t i = 0; i < sizeof(protections) / sizeof(protections[0]); i++) {
        const struct setting s = {before, after, protections[i].attribute, h};
        const bool is_for_any_class = protections[i].class_ == CONF_CLASS_COUNT;

        if (!is_for_any_class && after->class_ != conf_class(protections[i].class_))
            continue;
        if (conf_attribute_find(after->class_, s.name) && protections[i].is_lowered(&s))
            impact_report(h, IMPACT_SECURITY_LOWERED, after, "%s", protections[i].consequence);
    }
}

/* ---- allow lists ----------------------------------------------------------------------------- */

static bool has_item(const struct conf_object *o, const char *attribute, const char *item)
{
    for (size_t i = 0; i < conf_count(o, attribute); i++) {
        if (strcasecmp(conf_item(o, attribute, i), item) == 0)
            return true;
    }
    return false;
}

/* Removing some entries says whose mail is meant, and so does closing a list to non-members. */
static bool shuts_out_unnamed(const struct directory *directory, const struct setting *s)
{
    if (conf_count(s->after, s->name) == 0)
        return false;
    for (size_t i = 0; i < conf_count(s->before, s->name); i++) {
        if (has_item(s->after, s->name, conf_item(s->before, s->name, i)))
            return false;
    }
    for (size_t i = 0; s->after->class_->id == CONF_LIST && i < conf_count(s->after, s->name);
         i++) {
        if (conf_party_object(directory, s->after, conf_item(s->after, s->name, i)) == s->after)
            return false;
    }
    return !has_item(s->after, s->name, "*");
}

/* No sample of senders can show whom an allow list omits, so the delivery diff leaves it to this
 * check. */
void impact_check_allow_list(struct impact *h, const struct conf_object *before,
                             const struct conf_object *after)
{
    const bool is_gateway = after && after->class_->id == CONF_GATEWAY;
    const struct setting s = {before, after, is_gateway ? "allow-from" : "accept-from", h};

    /* A leave replaces the last name in accept-from with its address. */
    if (!before || !after || h->is_leave || h->is_sync)
        return;
    if (json_object_get(after->json, s.name) && shuts_out_unnamed(h->after->directory, &s))
        impact_report(h, IMPACT_MAIL_STOPPED, after,
                      "mail from every sender that the new %s does not name will be rejected",
                      s.name);
    else if (json_object_get(after->json, "reject-from") && has_item(after, "reject-from", "*") &&
             !has_item(before, "reject-from", "*"))
        impact_report(h, IMPACT_MAIL_STOPPED, after,
                      "all its mail will be rejected, because reject-from matches every sender");
}

/* ---- numbers --------------------------------------------------------------------------------- */

static bool is_new_value(const struct conf_object *before, const struct conf_object *after,
                         const char *attribute)
{
    return !before || conf_differs(before, after, attribute);
}

static bool has_passed(const struct impact *h, const struct conf_object *o, const char *attribute)
{
    int64_t end_ms;

    return json_object_get(o->json, attribute) && conf_time(o, attribute, true, &end_ms) &&
           end_ms <= h->now_ms;
}

/* An away-deputy stays set when its absence is over. A later absence that is meant for the deputy
 * would then send the mail to the wrong person. */
static bool has_outdated_away_deputy(const struct impact *h, const struct conf_object *before,
                                     const struct conf_object *after)
{
    if (!json_object_get(after->json, "away-deputy") || is_new_value(before, after, "away-deputy"))
        return false;
    if (!conf_str(after, "deputy") || !(conf_flags(after, "deputy-when") & 1u << CONF_WHEN_AWAY))
        return false;
    if (has_passed(h, after, "away-until") ||
        strcmp(conf_str(after, "deputy"), conf_str(after, "away-deputy")) == 0)
        return false;
    return has_passed(h, before, "away-until") ||
           (!h->renamed && conf_differs(before, after, "deputy"));
}

void impact_check_numbers(struct impact *h, const struct conf_object *before,
                          const struct conf_object *after)
{
    if (!after)
        return;
    if (has_passed(h, after, "old-password-until") &&
        is_new_value(before, after, "old-password-until"))
        impact_report(
            h, IMPACT_IMPLAUSIBLE, after,
            "old-password-until is in the past, so the old password will be rejected immediately");
    if (has_passed(h, after, "away-until") && is_new_value(before, after, "away-until"))
        impact_report(h, IMPACT_IMPLAUSIBLE, after,
                      "the absence ended on %s, so no mail will be forwarded for it",
                      conf_str(after, "away-until"));
    if (has_outdated_away_deputy(h, before, after))
        impact_report(h, IMPACT_IMPLAUSIBLE, after,
                      "during the absence, mail goes to the away-deputy %s, not to the deputy %s. "
                      "To use the deputy, clear away-deputy",
                      conf_str(after, "away-deputy"), conf_str(after, "deputy"));
    for (size_t i = 0; i < after->class_->count; i++) {
        const struct conf_attribute *a = &after->class_->attributes[i];
        const json_t *value = a->type == CONF_INT ? json_object_get(after->json, a->name) : NULL;

        if (!value || conf_is_plausible(a, json_integer_value(value)) ||
            !is_new_value(before, after, a->name))
            continue;
        buf_reset(&h->key);
        conf_print_int(a, json_integer_value(value), &h->key);
        impact_report(
            h, IMPACT_IMPLAUSIBLE, after,
            "%s will be %.*s, which is far outside the usual range; check the number and its unit",
            a->name, SLICE_ARG(buf_view(&h->key)));
    }
}

/* ---- the server ------------------------------------------------------------------------------ */

static bool names_own_mta(const struct mta_settings *s, const struct conf_object *connector)
{
    return connector && connector->class_ == conf_class(CONF_CONNECTOR) &&
           conf_dn_is_below(conf_str(connector, "stack"), s->server->dn) &&
           slice_eq_nocase(slice_str(conf_str(connector, "remote-mta-name")),
                           slice_str(conf_str(s->server, "mta-name")));
}

void impact_check_partner(struct impact *h, const struct conf_object *before,
                          const struct conf_object *after)
{
    if (names_own_mta(h->after, after) && !names_own_mta(h->before, before))
        impact_report(h, IMPACT_CALLS_ITSELF, after,
                      "%s is the name of this MTA, so it may connect to itself. Use the connection "
                      "details that x400ctl partner prints on the partner's MTA, not on this one",
                      conf_str(after, "remote-mta-name"));
}

void impact_check_records(struct impact *h, const struct conf_object *before,
                          const struct conf_object *after)
{
    /* An archive that has been disabled still has its messages. */
    static const struct {
        const char *attribute, *records;
        enum impact_kind kind;
    } periods[] = {{"archive-retention", "messages in the archive", IMPACT_ARCHIVE_CUT},
                   {"tracking-retention", "tracking records", IMPACT_RECORDS_CUT},
                   {"event-retention", "events", IMPACT_RECORDS_CUT}};

    if (!before || after != h->after->server)
        return;
    for (size_t i = 0; i < sizeof(periods) / sizeof(periods[0]); i++) {
        const long long was = conf_int(before, periods[i].attribute);
        const long long is = conf_int(after, periods[i].attribute);

        if (is < was)
            impact_report(h, periods[i].kind, after,
                          "%s is reduced from %lld to %lld days, so any older %s will be "
                          "permanently deleted; rolling back does not restore them",
                          periods[i].attribute, was, is, periods[i].records);
    }
}

/* The sizes of the mailboxes are not known here. Only a small limit gets a warning, because many
 * mailboxes may exceed it, and its unit may have been forgotten. */
void impact_check_quota(struct impact *h, const struct conf_object *before,
                        const struct conf_object *after)
{
    enum { AMPLE_MIB = 1024 };
    const struct directory *directory = h->after->directory;
    const struct conf_object *mailbox = NULL;
    int64_t old_limit, limit;
    size_t count = 0;

    if (!before || after != h->after->server)
        return;
    old_limit = conf_int(before, "default-size-quota");
    limit = conf_int(after, "default-size-quota");
    if (!limit || limit >= AMPLE_MIB)
        return;
    if (old_limit && limit >= old_limit)
        return;
    while ((mailbox = directory_next(directory, CONF_MAILBOX, mailbox))) {
        if (!conf_is_set(mailbox, "size-quota") && conf_size_quota(directory, after, mailbox))
            count++;
    }
    if (count)
        impact_report(h, IMPACT_QUOTA_LOWERED, after,
                      "%zu mailbox%s will be limited to %lld MiB, and mail to a larger mailbox "
                      "will bounce at once; check the sizes with x400ctl mailbox list --sort size",
                      count, count == 1 ? "" : "es", (long long)limit);
}

/* ---- a mailbox ------------------------------------------------------------------------------- */

static bool doubles_receipts(const struct conf_object *mailbox)
{
    return mailbox && conf_enum(mailbox, "access") > CONF_ACCESS_SUBMIT &&
           strcmp(conf_enum_name(mailbox, "receipts"), "manual") != 0;
}

void impact_check_receipts(struct impact *h, const struct conf_object *before,
                           const struct conf_object *after)
{
    if (doubles_receipts(after) && !doubles_receipts(before))
        impact_report(h, IMPACT_RECEIPTS_DOUBLED, after,
                      "most user agents send receipts themselves, so with receipts set to %s a "
                      "sender may receive two; set receipts to manual",
                      conf_enum_name(after, "receipts"));
}

static bool shares_folders(const struct conf_object *mailbox)
{
    return mailbox && conf_bool(mailbox, "drop-folders") &&
           conf_enum(mailbox, "access") > CONF_ACCESS_SUBMIT;
}

void impact_check_folders(struct impact *h, const struct conf_object *before,
                          const struct conf_object *after)
{
    if (shares_folders(after) && !shares_folders(before))
        impact_report(
            h, IMPACT_FOLDERS_SHARED, after,
            "mail that a user agent retrieves from this mailbox never reaches the drop folders; "
            "use a separate mailbox for the user agent, or set access to submit");
}

void impact_check_retention(struct impact *h, const struct conf_object *before,
                            const struct conf_object *after)
{
    /* Entries that are moved from a removed mailbox keep their age, so the retention of the target
     * mailbox applies to them at once. */
    const struct conf_object *keeper = after ? after : h->target;
    const int64_t days = before && keeper ? conf_int(keeper, "retention") : 0;

    if (days == 0)
        return;
    if (!conf_int(before, "retention") || days < conf_int(before, "retention"))
        impact_report(h, IMPACT_MAILBOX_CUT, keeper,
                      "read and unread entries older than %lld days will be permanently deleted; "
                      "rolling back does not restore them",
                      (long long)days);
}
