/* SPDX-License-Identifier: Apache-2.0 */
/* Describes the differences of the routing diff in sentences, and collects them as JSON
 * (route_diff.h). */
#include "management/impact/routes/route_diff.h"

#include "base/units.h"
#include "conf/schema/dn.h"

enum {
    LINES_LISTED = 100,
    CONNECTORS_LISTED = 10, /* maximum connectors in the JSON for one sample */
    CONNECTORS_NAMED = 3,   /* maximum connectors named in a sentence */
};

/* ---- sentences ------------------------------------------------------------------------------- */

/* Records an allocation failure and substitutes "", so that callers can build texts without
 * checking each step. */
static const char *text_or_empty(struct route_diff *d, const char *text)
{
    d->impact->is_out_of_memory |= !text;
    return text ? text : "";
}

#define TEXT(d, ...) text_or_empty(d, arena_printf(&(d)->arena, __VA_ARGS__))

const char *route_diff_name_connectors(struct route_diff *d,
                                       const struct mta_offline_candidates *connectors)
{
    const char *names = conf_dn_leaf(connectors->items[0].hop->dn);

    for (size_t i = 1; i < connectors->count && i < CONNECTORS_NAMED; i++)
        names = TEXT(d, "%s or %s", names, conf_dn_leaf(connectors->items[i].hop->dn));
    if (connectors->count > CONNECTORS_NAMED)
        return TEXT(d, "%s or one of %zu others", names, connectors->count - CONNECTORS_NAMED);
    return names;
}

static const char *describe_destination(struct route_diff *d, const struct mta_offline_route *route)
{
    if (route->recipient)
        return TEXT(d, "%s %s", route->recipient->class_->name, conf_dn_leaf(route->recipient->dn));
    return route->chosen.count ? route_diff_name_connectors(d, &route->chosen) : "bounced";
}

static const char *describe_backup(struct route_diff *d, const struct mta_offline_route *backup)
{
    return backup->chosen.count ? route_diff_name_connectors(d, &backup->chosen) : "none";
}

static const char *describe_addresses(struct route_diff *d, const struct route_sample *sample)
{
    const char *addresses = sample->addresses;

    if (sample->scope == SCOPE_UNIT)
        return TEXT(d, "other addresses in %s", sample->addresses);
    if (sample->scope == SCOPE_LETTERS && strcmp(sample->addresses, sample->example) != 0)
        return TEXT(d, "%s addresses such as %s", sample->addresses, sample->example);
    if (strcmp(sample->addresses, "*") == 0 || !*sample->addresses)
        addresses = "all other addresses (*)";
    if (sample->scope == SCOPE_SPACE && amhs_is_aftn_address(slice_str(sample->example)))
        return TEXT(d, "%s, such as %s", addresses, sample->example);
    return addresses;
}

static const char *describe_condition(struct route_diff *d, const struct route_outcome *o)
{
    if (o->size)
        return TEXT(d, " larger than %llu KiB", (unsigned long long)(o->size / KIB));
    if (o->is_unlisted)
        return " from senders that are not in accept-from";
    if (!o->sender)
        return "";
    return TEXT(d, " from %s", *o->sender == '/' ? conf_dn_leaf(o->sender) : o->sender);
}

const char *route_diff_describe_mail(struct route_diff *d, const struct route_outcome *o)
{
    const bool is_later = d->at_ms > d->impact->now_ms;

    return TEXT(d, "%s%s%s", describe_addresses(d, o->sample), describe_condition(d, o),
                is_later ? " (once the new AFTN tables take effect)" : "");
}

const char *route_diff_describe(struct route_diff *d, const struct route_outcome *o)
{
    return TEXT(d, "%s: was %s, now %s", route_diff_describe_mail(d, o),
                describe_destination(d, &o->before), describe_destination(d, &o->after));
}

const char *route_diff_describe_remapping(struct route_diff *d, const struct amhs_mapped *is)
{
    if (is->rule == AMHS_UNMAPPED)
        return TEXT(d, "%s can no longer be mapped: %s", is->letters, is->why);
    return TEXT(d, "%s becomes %s, which has no route; see x400ctl aftn route", is->letters,
                text_or_empty(d, or_address_text(&is->name.address, OR_TEXT_A, &d->arena)));
}

/* ---- JSON ------------------------------------------------------------------------------------ */

static json_t *destinations_json(const struct mta_offline_route *route)
{
    json_t *list = json_array();
    int error = 0;

    if (route->recipient)
        error = json_array_append_new(list, json_string(route->recipient->dn));
    for (size_t i = 0; i < route->chosen.count && i < CONNECTORS_LISTED; i++)
        error |= json_array_append_new(list, json_string(route->chosen.items[i].hop->dn));
    if (!error)
        return list;
    json_decref(list);
    return NULL;
}

/* Appends a line with the members that describe the mail. Returns the line, or NULL if it is not
 * listed. */
static json_t *begin_line(struct route_diff *d, struct route_lines *lines,
                          const struct route_outcome *o, enum impact_kind warning)
{
    static const char *const scopes[] = {[SCOPE_ADDRESS] = "address",
                                         [SCOPE_UNIT] = "unit",
                                         [SCOPE_SPACE] = "space",
                                         [SCOPE_LETTERS] = "letters"};
    const struct route_sample *sample = o->sample;
    json_t **list = warning == IMPACT_KINDS ? &lines->others : &lines->warned;
    json_t *line;

    if (json_array_size(*list) == LINES_LISTED) {
        lines->unlisted++;
        return NULL;
    }
    if (!*list)
        *list = json_array();
    line = json_pack("{s:s, s:s, s:s, s:s*, s:o*, s:s, s:s*}", "scope", scopes[sample->scope],
                     "addresses", sample->addresses, "example", sample->example, "sender",
                     o->sender_address, "size", o->size ? json_integer((json_int_t)o->size) : NULL,
                     "object", sample->cause->dn, "warning", impact_kind_name(warning));
    if (json_array_append_new(*list, line) == 0)
        return line;
    d->impact->is_out_of_memory = true;
    return NULL;
}

static void set_member(struct route_diff *d, json_t *object, const char *name, json_t *value)
{
    d->impact->is_out_of_memory |= json_object_set_new(object, name, value) != 0;
}

void route_lines_add_change(struct route_diff *d, const struct route_outcome *o,
                            enum impact_kind warning)
{
    json_t *line = begin_line(d, &d->changes, o, warning);

    if (!line)
        return;
    set_member(d, line, "before", destinations_json(&o->before));
    set_member(d, line, "after", destinations_json(&o->after));
    set_member(d, line, "text", json_sprintf("Mail for %s", route_diff_describe(d, o)));
}

void route_lines_add_backup(struct route_diff *d, const struct route_outcome *o,
                            enum impact_kind warning)
{
    json_t *line = begin_line(d, &d->backups, o, warning);

    if (!line)
        return;
    set_member(d, line, "main", json_string(o->main->dn));
    set_member(d, line, "before", destinations_json(&o->backup_before));
    set_member(d, line, "after", destinations_json(&o->backup_after));
    set_member(d, line, "text",
               json_sprintf("Backup route for %s: was %s, now %s (main route: %s)",
                            route_diff_describe_mail(d, o), describe_backup(d, &o->backup_before),
                            describe_backup(d, &o->backup_after), conf_dn_leaf(o->main->dn)));
}

/* Moves the lines into one list, in which those with warnings come first. */
static json_t *join_lines(struct route_diff *d, struct route_lines *lines)
{
    json_t *all = lines->warned ? lines->warned : json_array();

    JSON_FOR(line, lines->others) {
        if (json_array_size(all) == LINES_LISTED)
            lines->unlisted++;
        else
            d->impact->is_out_of_memory |= json_array_append(all, line) != 0;
    }
    json_decref(lines->others);
    lines->warned = lines->others = NULL;
    return all;
}

json_t *route_lines_finish(struct route_diff *d)
{
    const bool has_changes = d->changes.warned || d->changes.others;
    const bool has_backups = d->backups.warned || d->backups.others;
    json_t *result;

    if (!has_changes && !has_backups && !d->is_incomplete)
        return NULL;
    result = json_object();
    set_member(d, result, "changes", join_lines(d, &d->changes));
    set_member(d, result, "not-listed", json_integer((json_int_t)d->changes.unlisted));
    if (has_backups) {
        set_member(d, result, "backups", join_lines(d, &d->backups));
        set_member(d, result, "backups-not-listed", json_integer((json_int_t)d->backups.unlisted));
    }
    set_member(d, result, "complete", json_boolean(!d->is_incomplete));
    return result;
}
