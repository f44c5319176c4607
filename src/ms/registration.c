/* SPDX-License-Identifier: Apache-2.0 */
/* Applies register-MS to what a user has registered, and makes the alerts that follow from it. */
#include "ms/registration.h"

#include "ms/values.h"

static void refuse_action(struct ms_check *check, enum ms_auto_action_problem problem,
                          struct slice type)
{
    ms_refuse_problems(check, MS_AUTO_ACTION_REQUEST_ERROR,
                       &(struct ms_problem){.problem = problem, .type = type}, 1);
}

static bool is_offered(struct ms_check *check, const struct ms_auto_action *action)
{
    if (slice_eq(action->type, MS_AUTO_FORWARD))
        refuse_action(check, MS_ACTION_NOT_SUBSCRIBED, action->type);
    else if (!slice_eq(action->type, MS_AUTO_ALERT))
        refuse_action(check, MS_ACTION_UNAVAILABLE, action->type);
    else if (action->identifier < 1 || action->identifier > MS_UB_PER_AUTO_ACTION)
        ms_refuse(check, MS_INVALID_PARAMETERS_ERROR);
    return !check->refusal.code;
}

static struct ms_auto_alert read_alert(struct ms_check *check, const struct ms_auto_action *action)
{
    struct ms_auto_alert alert = {.identifier = action->identifier};
    struct ms_alert_parameter parameter;

    if (!slice_present(action->parameter) ||
        !ms_check_decode(check, &ms_type_alert_parameter, action->parameter, &parameter))
        return alert;
    if (slice_present(parameter.destinations)) /* We call no address that a user gives us. */
        refuse_action(check, MS_ACTION_NOT_SUBSCRIBED, action->type);
    alert.condition = ms_condition_of(check, &parameter.filter);
    alert.wanted = ms_wanted_of(check, &parameter.requested, false);
    return alert;
}

static bool read_registered(struct ms_check *check, struct slice registered,
                            struct ms_register_argument *out)
{
    *out = (struct ms_register_argument){.raw = SLICE_NONE};
    return !registered.len || ms_check_decode(check, &ms_type_register_argument, registered, out);
}

/* ---- changing -------------------------------------------------------------------------------- */

struct actions {
    struct ms_auto_action items[MS_ALERTS];
    size_t count;
};

static void deregister(struct actions *all, int64_t identifier)
{
    size_t kept = 0;

    for (size_t i = 0; i < all->count; i++) {
        if (all->items[i].identifier != identifier)
            all->items[kept++] = all->items[i];
    }
    all->count = kept;
}

static void register_each(struct ms_check *check, const struct ber_list *list, struct actions *all)
{
    BER_FOR(const struct ms_auto_action, action, *list) {
        if (!is_offered(check, action))
            return;
        (void)read_alert(check, action);
        deregister(all, action->identifier);
        if (all->count == MS_ALERTS)
            ms_refuse_service(check, MS_UNWILLING);
        else
            all->items[all->count++] = *action;
    }
}

/* An empty set takes the defaults away. */
static void change_defaults(struct ms_check *check, const struct ber_list *types, bool allows_bulky,
                            struct ber_list *defaults)
{
    if (!types->items)
        return;
    (void)ms_wanted_of_types(check, types, allows_bulky);
    *defaults = types->count ? *types : (struct ber_list){.items = NULL};
}

static void refuse_the_rest(struct ms_check *check, const struct ms_register_argument *change)
{
    if (change->ua_registrations.len || change->submission_defaults.len ||
        change->message_groups.len || change->status_request.len || change->extensions.len)
        ms_refuse(check, MS_INVALID_PARAMETERS_ERROR);
    if (change->security_labels.items) /* There is no security policy that would heed them. */
        ms_refuse_service(check, MS_UNWILLING);
}

struct slice ms_registration_change(struct ms_check *check, struct slice registered,
                                    const struct ms_register_argument *change)
{
    struct actions actions = {.count = 0};
    struct ms_register_argument all;
    struct slice changed;
    struct buf out;

    if (!read_registered(check, registered, &all))
        return SLICE_NONE;
    refuse_the_rest(check, change);
    register_each(check, &all.registrations, &actions);
    BER_FOR(const struct ms_auto_action, action, change->deregistrations) {
        if (is_offered(check, action))
            deregister(&actions, action->identifier);
    }
    register_each(check, &change->registrations, &actions);
    change_defaults(check, &change->list_defaults, false, &all.list_defaults);
    change_defaults(check, &change->fetch_defaults, true, &all.fetch_defaults);
    if (check->refusal.code ||
        (!actions.count && !all.list_defaults.count && !all.fetch_defaults.count))
        return SLICE_LIT("");

    all.raw = SLICE_NONE;
    all.registrations = (struct ber_list){actions.count ? actions.items : NULL, actions.count};
    buf_init(&out, MS_REGISTERED_MAX);
    ms_refuse_failure(check, ber_encode(&ms_type_register_argument, &all, &out, NULL));
    changed = arena_keep(check->arena, &out);
    ms_refuse_failure(check, slice_present(changed) ? X4_OK : X4_ENOMEM);
    return changed;
}

/* ---- alerts ---------------------------------------------------------------------------------- */

bool ms_registration_has_alerts(struct slice registered)
{
    return slice_present(ms_member(registered, BER_CONTEXT(0)));
}

void ms_registration_alerts(struct ms_check *check, struct slice registered, struct ms_alerts *out)
{
    struct ms_register_argument all;

    out->count = 0;
    if (!read_registered(check, registered, &all))
        return;
    for (size_t i = 0; i < all.registrations.count && i < MS_ALERTS; i++)
        out->items[out->count++] =
            read_alert(check, BER_ITEM(all.registrations, struct ms_auto_action, i));
}

int ms_alerts_put(const struct ms_alerts *alerts, struct ms_entry *entry, struct buf *out)
{
    const size_t before = out->len;

    for (size_t i = 0; i < alerts->count && !entry->error; i++) {
        const struct ms_auto_alert *alert = &alerts->items[i];
        struct ms_entry_information information = {.number = entry->number};
        const struct ms_alert_argument argument = {.identifier = alert->identifier,
                                                   .entry = &information};

        if (!ms_condition_holds(alert->condition, entry))
            continue;
        information.raw = ms_entry_information(entry, &alert->wanted);
        /* An alert is sent in one piece, so a huge one gives only the number. */
        if (information.raw.len > LIMIT_CHUNK)
            information.raw = SLICE_NONE;
        buf_fail(out, ber_encode(&ms_type_alert_argument, &argument, out, NULL));
    }
    if (entry->error)
        out->len = before;
    return entry->error ? entry->error : out->error;
}
