/* SPDX-License-Identifier: Apache-2.0 */
/* The table of the kinds of warning. This file runs their checks on the changed objects, collects
 * the warnings, and summarizes excess warnings of a kind in one line. It also has the helpers that
 * several checks use. */
#include "base/limits.h"
#include "conf/schema/dn.h"
#include "conf/sheet/sheet.h"
#include "management/impact/delivery/delivery_diff.h"
#include "management/impact/routes/route_diff.h"
#include "management/impact/rules/rule_preview.h"

#include <stdlib.h>

enum { SCRATCH_MAX = 4 * LIMIT_ENVELOPE_ARENA };
enum { REMARKS_LISTED = 20 };
enum { CAUSES_LISTED = 1000 }; /* maximum number of causes listed for one warning */

#define OF(id)     (1u << CONF_##id)
#define RECIPIENTS (OF(MAILBOX) | OF(LIST) | OF(CONTACT))

static const struct {
    const char *name;       /* name in the API */
    const char *rest;       /* summary text that follows a count such as "12 more" */
    unsigned classes;       /* bit mask of the object classes to check */
    impact_check_fn *check; /* NULL if another check reports this kind */
} kinds[IMPACT_KINDS] = {
    [IMPACT_ADDRESSES_CLAIMED] = {"addresses-claimed",
                                  "address spaces are no longer routed to their connectors",
                                  OF(CONNECTOR), impact_check_claims},
    [IMPACT_ROUTE_LOST] = {"route-lost", "address spaces lose their last route"},
    [IMPACT_STATION_CUT_OFF] = {"station-cut-off", "stations are cut off by lists", RECIPIENTS,
                                impact_check_stations},
    [IMPACT_ROUTE_MOVED] = {"route-moved",
                            "address spaces move to another partner or a higher cost"},
    [IMPACT_BACKUP_LOST] = {"backup-lost", "address spaces lose their last backup route"},
    [IMPACT_RESTRICTION_BYPASSED] = {"restriction-bypassed",
                                     "restrictions are bypassed by another route"},
    [IMPACT_SECURITY_LOWERED] = {"security-lowered", "security settings are weakened", ~0u,
                                 impact_check_security},
    [IMPACT_WRONG_DIRECTION] = {"wrong-direction", "restrictions apply to the wrong direction",
                                OF(CONNECTOR), impact_check_direction},
    [IMPACT_IDENTITY_CHANGED] = {"identity-changed",
                                 "objects change settings that partners or users rely on", ~0u,
                                 impact_check_identity},
    [IMPACT_IMPLAUSIBLE] = {"implausible-value", "values are outside the usual range", ~0u,
                            impact_check_numbers},
    [IMPACT_CALLS_ITSELF] = {"calls-itself", "connectors point to this MTA", OF(CONNECTOR),
                             impact_check_partner},
    [IMPACT_ARCHIVE_CUT] = {"archive-cut", "archives have their retention reduced", OF(SERVER),
                            impact_check_records},
    [IMPACT_RECORDS_CUT] = {"records-cut", "records have their retention reduced"},
    [IMPACT_MAILBOX_CUT] = {"mailbox-cut", "mailboxes have their retention reduced", OF(MAILBOX),
                            impact_check_retention},
    [IMPACT_QUOTA_LOWERED] = {"quota-lowered", "default quotas are lowered", OF(SERVER),
                              impact_check_quota},
    [IMPACT_MANY_GO] = {"many-go", "kinds of address are lost in large numbers"},
    [IMPACT_RELINKED] = {"relinked", "directories have new identifiers"},
    [IMPACT_COPY_CHANGED] = {"copy-changed", "changes will be undone by the next sync"},
    [IMPACT_ERASED_RETURNS] = {"erased-returns", "erased people are recreated"},
    [IMPACT_UNDONE] = {"later-change-undone", "later changes are undone by the file"},
    [IMPACT_AFTN_UNREACHABLE] = {"aftn-unreachable", "groups of AFTN addresses cannot be reached",
                                 OF(AFTN_TABLES), impact_check_aftn_tables},
    [IMPACT_AFTN_MOVED] = {"aftn-moved", "O/R addresses no longer match their AFTN addresses"},
    [IMPACT_AFTN_HIDDEN] = {"aftn-hidden", "routing tables have overridden rows"},
    [IMPACT_AFTN_UNMAPPED] = {"aftn-unmapped", "routing tables have rows without addresses"},
    [IMPACT_AFTN_DUTY] = {"aftn-duty", "time limits are too short for air traffic services",
                          OF(SERVER), impact_check_aftn_duties},
    [IMPACT_SWIM_UNROUTED] = {"swim-unrouted", "targets of SWIM gateways have no route",
                              OF(SWIM_GATEWAY), impact_check_swim_targets},
    [IMPACT_FOLDERS_SHARED] = {"folders-shared", "drop folders share their mail with user agents",
                               OF(MAILBOX), impact_check_folders},
    [IMPACT_MEMBERS_LOST] = {"members-lost", "lists lose all or most of their members", OF(LIST),
                             impact_check_members},
    [IMPACT_FOREIGN_DOMAIN] = {"foreign-domain", "domains of new addresses are not local",
                               RECIPIENTS, impact_check_domains},
    [IMPACT_LOOK_ALIKE] = {"look-alike",
                           "names and addresses have look-alike or invisible characters", ~0u,
                           impact_check_spelling},
    [IMPACT_WILDCARD] = {"wildcard", "addresses look like patterns, but are not",
                         RECIPIENTS | OF(ALIAS) | OF(GATEWAY), impact_check_wildcards},
    [IMPACT_RULE_CONDITION] = {"rule-condition", "problems were found in the conditions of rules"},
    [IMPACT_REFERENCE_LOST] = {"reference-lost", "settings lose the person that they name"},
    [IMPACT_PARTNERS_BLOCKED] = {"partners-blocked", "targets will not receive mail from partners"},
    [IMPACT_LEADS_NOWHERE] =
        {"leads-nowhere", "members, forwarding recipients or other recipients will receive no mail",
         RECIPIENTS | OF(SERVER) | OF(RULE), impact_check_parties},
    [IMPACT_RECEIPTS_DOUBLED] = {"receipts-doubled", "mailboxes may send receipts twice",
                                 OF(MAILBOX), impact_check_receipts},
    [IMPACT_MAIL_STOPPED] = {"mail-stopped", "changes stop mail",
                             OF(MAILBOX) | OF(LIST) | OF(CONNECTOR) | OF(GATEWAY),
                             impact_check_allow_list},
    [IMPACT_MAIL_DIVERTED] = {"mail-diverted", "changes divert mail"},
    [IMPACT_BOUNCES_OFF_SITE] = {"bounces-off-site", "aliases may send bounces off site", OF(ALIAS),
                                 impact_check_alias_domain},
    [IMPACT_DOMAIN_CHANGED] = {"domain-changed", "Internet domains must be set up in Postfix",
                               OF(GATEWAY) | OF(MAPPING), impact_check_internet_domain},
};

/* ---- helpers for the checks ------------------------------------------------------------------ */

const char *impact_kind_name(enum impact_kind kind)
{
    return kind < IMPACT_KINDS ? kinds[kind].name : NULL;
}

static void add_cause(struct impact *h, const json_t *warning, const char *dn)
{
    json_t *causes = json_object_get(warning, "causes");
    const size_t count = json_array_size(causes);
    const char *previous = json_string_value(json_array_get(causes, count - 1));
    const bool is_repeated = previous && strcmp(previous, dn) == 0;

    if (!causes || count == CAUSES_LISTED || is_repeated)
        return;
    h->is_out_of_memory |= json_array_append_new(causes, json_string(dn)) != 0;
}

void impact_add_cause(struct impact *h, enum impact_kind kind, const char *dn)
{
    add_cause(h, json_array_get(h->warnings[kind], json_array_size(h->warnings[kind]) - 1), dn);
}

bool impact_join_warning(struct impact *h, enum impact_kind kind, const char *subject,
                         const struct conf_object *object)
{
    const char *key = arena_printf(&h->arena, "warning %d %s", (int)kind, subject);
    const json_t *place = key ? json_object_get(h->examined, key) : NULL;
    size_t next = json_array_size(h->warnings[kind]);

    if (place) {
        add_cause(h, json_array_get(h->warnings[kind], (size_t)json_integer_value(place)),
                  object->dn);
        return true;
    }
    if (next > WARNINGS_LISTED) /* The last warning summarizes all excess warnings. */
        next = WARNINGS_LISTED;
    if (!key || json_object_set_new_nocheck(h->examined, key, json_integer((json_int_t)next)) != 0)
        h->is_out_of_memory = true;
    return false;
}

/* h->before is NULL once impact_find() has returned. The checks that run later only report changed
 * objects. */
bool impact_is_changed(const struct impact *h, const struct conf_object *object)
{
    return !h->before || directory_find(h->before->directory, object->dn) !=
                             directory_find(h->after->directory, object->dn);
}

bool impact_has_left(const struct impact *h, const struct conf_object *object)
{
    const struct conf_object *now;

    if (!object || !(h->is_leave || h->is_sync))
        return false;
    now = directory_find(h->after->directory, object->dn);
    return !now || (h->is_sync && strstr(x4_json_text_or(now->json, "source", ""), SHEET_GONE));
}

/* A sync withholds every entry that has a harm. But a leaver must lose access at once, a joiner
 * needs a mailbox, and a member that partners cannot reach still needs the list's local mail. */
static bool is_remark(const struct impact *h, enum impact_kind kind,
                      const struct conf_object *object)
{
    if (!h->is_sync || !h->after)
        return false;
    if (kind == IMPACT_MAIL_STOPPED)
        return impact_has_left(h, object);
    return kind == IMPACT_PARTNERS_BLOCKED || kind == IMPACT_BOUNCES_OFF_SITE ||
           kind == IMPACT_REFERENCE_LOST;
}

__attribute__((format(printf, 2, 0))) static json_t *format_text(const struct conf_object *object,
                                                                 const char *format, va_list args)
{
    json_t *text = json_vsprintf(format, args);
    json_t *whole = text ? json_sprintf("%s %s: %s", object->class_->name, conf_dn_leaf(object->dn),
                                        json_string_value(text))
                         : NULL;

    json_decref(text);
    return whole;
}

/* Takes ownership of `item`. */
static void append(struct impact *h, json_t **list, json_t *item)
{
    if (!*list)
        *list = json_array();
    h->is_out_of_memory |= json_array_append_new(*list, item) != 0;
}

void impact_report(struct impact *h, enum impact_kind kind, const struct conf_object *object,
                   const char *format, ...)
{
    const bool is_harm = !is_remark(h, kind, object);
    va_list args;

    va_start(args, format);
    if (is_harm && json_array_size(h->warnings[kind]) > WARNINGS_LISTED)
        h->unlisted[kind]++;
    else if (is_harm)
        append(h, &h->warnings[kind],
               json_pack("{s:s, s:s, s:[], s:i, s:o}", "kind", kinds[kind].name, "object",
                         object->dn, "causes", "count", 1, "text",
                         format_text(object, format, args)));
    else if (json_array_size(h->remarks) < REMARKS_LISTED)
        append(h, &h->remarks, format_text(object, format, args));
    va_end(args);
    if (is_harm && impact_is_changed(h, object))
        impact_add_cause(h, kind, object->dn);
}

bool impact_has_warned(const struct impact *h, enum impact_kind kind,
                       const struct conf_object *object)
{
    JSON_FOR(warning, h->warnings[kind]) {
        if (x4_json_text_is(warning, "object", object->dn))
            return true;
        JSON_FOR(cause, json_object_get(warning, "causes")) {
            if (strcmp(json_string_value(cause), object->dn) == 0)
                return true;
        }
    }
    return false;
}

bool impact_is_first(struct impact *h, enum impact_kind kind, struct slice text)
{
    const char *key = arena_printf(&h->arena, "%d %.*s", (int)kind, SLICE_ARG(text));

    if (key && json_object_get(h->examined, key))
        return false;
    if (!key || json_object_set_new_nocheck(h->examined, key, json_true()) != 0)
        h->is_out_of_memory = true;
    return true;
}

static const char *nth_text(const json_t *value, size_t n)
{
    const json_t *item = value;

    if (json_is_array(value))
        item = json_array_get(value, n);
    else if (n > 0)
        return NULL;
    if (json_is_object(item))
        return x4_json_text_or(item, "to", x4_json_text(item, "space"));
    return json_string_value(item);
}

void impact_each_new_value(struct impact *h, const struct conf_object *before,
                           const struct conf_object *after, const char *attribute,
                           impact_value_fn *each)
{
    const json_t *now = after ? json_object_get(after->json, attribute) : NULL;
    const json_t *then = now && before ? json_object_get(before->json, attribute) : NULL;
    struct impact_value value = {after, attribute, NULL};
    json_t *old;

    if (!now || json_equal(now, then))
        return;
    old = then ? json_object() : NULL;
    for (size_t n = 0; nth_text(then, n); n++)
        h->is_out_of_memory |= json_object_set_new(old, nth_text(then, n), json_true()) != 0;
    for (; nth_text(now, value.index); value.index++) {
        value.text = nth_text(now, value.index);
        arena_reset(&h->arena);
        if (!json_object_get(old, value.text))
            each(h, &value);
    }
    json_decref(old);
}

bool impact_read_address(struct impact *h, const char *text, struct impact_address *out)
{
    buf_reset(&h->key);
    if (!text || or_address_parse(slice_str(text), &h->arena, &out->address, NULL) ||
        or_address_key(&out->address, &h->key))
        return false;
    out->key = arena_str(&h->arena, buf_view(&h->key));
    return out->key != NULL;
}

const char *impact_show_address(struct impact *h, const struct or_address *address)
{
    const char *text = or_address_text(address, OR_TEXT_A, &h->arena);

    return text ? text : "?";
}

const struct route_candidate *impact_route(struct impact *h, const struct mta_settings *settings,
                                           const struct or_address *address)
{
    struct mta_matches matches;

    if (mta_match_address(settings, h->now_ms, address, &h->arena, &matches) != X4_OK) {
        h->is_out_of_memory = true;
        return NULL;
    }
    return matches.all.count ? matches.all.items->rows : NULL;
}

bool impact_space_is_shared(const struct mta_settings *settings)
{
    return conf_bool(settings->server, "share-address-space");
}

/* ---- running the checks ---------------------------------------------------------------------- */

/* In the diff, a rename appears as a removal, then an addition, and changes to all objects that
 * refer to the renamed one. Mail is still routed as before, so only the new name and address are
 * checked. */
static void check_object(struct impact *h, const struct conf_diff_item *item)
{
    const struct conf_object *before = item->before;
    const struct conf_object *after = item->after;
    const enum conf_class_id id = item->class_->id;

    if (h->renamed && !before)
        impact_check_spelling(h, h->renamed, after);
    if (h->renamed && !before && id == CONF_MAILBOX)
        impact_check_identity(h, h->renamed, after);
    if (h->renamed && !before && conf_is_recipient(after))
        impact_check_stations(h, h->renamed, after);
    if (h->renamed)
        return;
    for (int kind = 0; kind < IMPACT_KINDS; kind++) {
        if (!(kinds[kind].classes & 1u << id))
            continue;
        arena_reset(&h->arena);
        kinds[kind].check(h, before, after);
    }
}

static void check_synced_object(struct impact *h, const struct conf_diff_item *item)
{
    static const char *const copied[] = {
        "display-name", "addresses",        "members",    "owner",     "role",
        "ldap-dn",      "internet-address", "or-address", "direction", NULL};
    const char *source =
        item->before && item->after ? x4_json_text(item->after->json, "source") : NULL;

    for (const char *const *name = copied; source && *name; name++) {
        if (conf_attribute_find(item->class_, *name) && conf_diff_alters(item, *name))
            impact_report(h, IMPACT_COPY_CHANGED, item->after,
                          "the attribute %s is synchronized from %.*s, so the next sync will undo "
                          "this change; make the change in the source directory",
                          *name, (int)strcspn(source, ":"), source);
    }
}

static void check_removed_synced_object(struct impact *h, const struct conf_object *removed)
{
    const char *source = x4_json_text(removed->json, "source");

    if (source && !strstr(source, SHEET_GONE))
        impact_report(h, IMPACT_COPY_CHANGED, removed,
                      "it is synchronized from %.*s, so the next sync will try to recreate it "
                      "unless it is also removed from the source directory",
                      (int)strcspn(source, ":"), source);
}

static void check_mass_loss(struct impact *h, const struct conf_diff *diff)
{
    const struct sheet_loss loss = sheet_mass_loss(diff);

    if (loss.lost)
        impact_report(h, IMPACT_MANY_GO, loss.object, "%zu of %zu %s, beginning with %s", loss.lost,
                      loss.all, loss.effect, loss.example);
}

static void check_relinked(struct impact *h, const struct admin_change *change)
{
    const long long count = x4_json_int(change->sheet, "relinked");
    const struct conf_object *site =
        directory_find(h->after->directory, x4_json_text(change->sheet, "site"));

    if (count)
        impact_report(h, IMPACT_RELINKED, site,
                      "%lld entries have new identifiers, as after a reload of the directory. "
                      "Confirming the sync links them to their existing mailboxes, lists and "
                      "accounts, which keep their mail and settings",
                      count);
}

static void check_imports(struct impact *h, const struct admin_change *change)
{
    if (change->sheet)
        check_mass_loss(h, change->diff);
    if (h->is_sync)
        check_relinked(h, change);
    if (h->is_sync || h->renamed)
        return;
    for (size_t i = 0; i < change->diff->count; i++) {
        const struct conf_diff_item *item = &change->diff->items[i];
        /* An alias that is removed together with its owner needs no separate warning. */
        const bool is_accompanying_alias =
            item->class_->id == CONF_ALIAS && change->diff->count > 1;

        if (!item->after && !is_accompanying_alias)
            check_removed_synced_object(h, item->before);
        check_synced_object(h, item);
    }
}

struct impact *impact_find(struct mta *mta, const struct mta_settings *after,
                           const struct admin_change *change)
{
    struct impact *h = calloc(1, sizeof(*h));

    if (!h)
        return NULL;
    *h = (struct impact){.before = mta_settings_in_force(mta),
                         .after = after,
                         .target = change->target,
                         .renamed = change->diff->renamed ? change->diff->items->before : NULL,
                         .renamed_to = change->diff->renamed,
                         .now_ms = change->time_ms,
                         .is_sync = json_object_get(change->sheet, "left-out") != NULL,
                         .is_leave = change->is_leave,
                         .io = mta_io(mta),
                         .examined = json_object(),
                         .partner_attributes = json_object(),
                         .lost_addresses = json_object()};
    arena_init(&h->arena, SCRATCH_MAX);
    buf_init(&h->key, SCRATCH_MAX);
    h->route_diff = route_diff_new(h, mta);
    if (!h->route_diff) {
        impact_free(&h);
        return NULL;
    }
    route_sample_change(h->route_diff, change->diff);
    impact_check_deliveries(h, change->diff);
    for (size_t i = 0; i < change->diff->count; i++)
        check_object(h, &change->diff->items[i]);
    check_imports(h, change);
    impact_check_lost_addresses(h);
    impact_check_references(h, change->diff);
    impact_check_control_positions(h);
    impact_check_site_space(h);
    impact_check_users_hosts(h);
    impact_preview_rules(h);
    h->routing = route_diff_finish(&h->route_diff);
    h->before = h->after = NULL;
    if (h->is_out_of_memory)
        impact_free(&h);
    return h;
}

void impact_free(struct impact **impact)
{
    struct impact *h = *impact;

    *impact = NULL;
    if (!h)
        return;
    for (int kind = 0; kind < IMPACT_KINDS; kind++)
        json_decref(h->warnings[kind]);
    json_decref(h->remarks);
    json_decref(h->routing);
    json_decref(h->rule_previews);
    json_decref(h->partner_attributes);
    json_decref(h->examined);
    json_decref(h->lost_addresses);
    json_decref(h->open_changes);
    buf_free(&h->key);
    arena_free(&h->arena);
    free(h);
}

/* For each kind, one warning beyond WARNINGS_LISTED is kept. If there were even more, this turns
 * the extra warning into a summary with their count. */
static json_t *summarize_excess(const struct impact *h, int kind, json_t *warning)
{
    const size_t count = h->unlisted[kind] + 1;
    const char *dn = x4_json_text(warning, "object");

    return json_pack(
        "{s:s, s:s, s:O, s:I, s:o}", "kind", kinds[kind].name, "object", dn, "causes",
        json_object_get(warning, "causes"), "count", (json_int_t)count, "text",
        json_sprintf("%zu more %s, beginning with %s", count, kinds[kind].rest, conf_dn_leaf(dn)));
}

json_t *impact_json(const struct impact *h)
{
    json_t *all = json_array();

    if (!all || h->is_out_of_memory) {
        json_decref(all);
        return NULL;
    }
    for (int kind = 0; kind < IMPACT_KINDS; kind++) {
        JSON_FOR_AT(i, warning, h->warnings[kind]) {
            const bool is_summary = i == WARNINGS_LISTED && h->unlisted[kind] > 0;
            json_t *entry = is_summary ? summarize_excess(h, kind, warning) : json_incref(warning);

            if (json_array_append_new(all, entry) != 0) {
                json_decref(all);
                return NULL;
            }
        }
    }
    return all;
}

const json_t *impact_remarks(const struct impact *h)
{
    return h->remarks;
}

json_t *impact_routing_json(const struct impact *h)
{
    return json_incref(h->routing);
}

json_t *impact_rule_previews_json(const struct impact *h)
{
    return json_incref(h->rule_previews);
}
