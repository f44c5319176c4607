/* SPDX-License-Identifier: Apache-2.0 */
/* The rules about unacknowledged warnings and errors. Several parts of the MTA often log the same
 * failure: mail for an unknown list member has no route, is not delivered, causes a report, and
 * fails for the list. The operator should read and acknowledge that once. Event groups whose last
 * events concern the same message, association or failed connection are therefore joined into one
 * incident, and the rules examine incidents. */
#include "api/spec/alarm_notice.h"
#include "connector/common/unlisted_caller.h"
#include "management/attention/rules/rules.h"
#include "management/common/context.h"
#include "management/gateways/gateways.h"

#include <stdlib.h>

/* ---- incidents ------------------------------------------------------------------------------- */

struct keyed_alert {
    const char *about; /* grouping key; "" if the events form a separate incident */
    struct control_alert alert;
};

struct collection {
    const struct subject *s;
    struct keyed_alert *all;
    size_t count, room;
};

bool is_failed_connection(const struct control_alert *a)
{
    switch (a->entry->number) {
    case EVENT_OPEN_FAILED:
    case EVENT_CONNECT_FAILED:
    case EVENT_NAME_FAILED:
    case EVENT_TLS_CALL_FAILED:
    case EVENT_LOCAL_OPEN_REFUSED: return a->connector != NULL;
    default: return false;
    }
}

static bool is_about_restore(const struct control_alert *a)
{
    return a->entry->number == EVENT_STORE_RESTORED || a->entry->number == EVENT_GATEWAY_MAIL_LOST;
}

static bool has_own_rule(const struct control_alert *a)
{
    return a->entry->number == EVENT_DATABASE_FORGETFUL || is_about_restore(a) ||
           a->entry->number == EVENT_DISTRESS_ARRIVED ||
           a->entry->number == EVENT_IN_DOUBT_OVERTAKEN || a->entry->number == EVENT_CIRCLE_ENDED;
}

/* Returns the subject of an AFTN gateway's alarm notice, or NULL for any other message. */
static const char *subject_of_notice(const struct control_alert *a)
{
    const char *local = a->mts_id ? strstr(a->mts_id, ";" ALARM_NOTICE_PREFIX) : NULL;

    return local ? local + strlen(";" ALARM_NOTICE_PREFIX) : NULL;
}

/* A distress message and the alarm notice about it are one incident. */
static const char *about_distress(const struct subject *s, const struct control_alert *a)
{
    const char *subject = subject_of_notice(a);

    if (subject)
        return TEXT("distress %.*s", ALARM_SUBJECT_DIGITS, subject);
    return TEXT("distress %016llx", alarm_subject_of_message(slice_str(a->mts_id)));
}

/* A gateway defers a message by failing its transfer, which also aborts the association. */
static bool may_report_deferral(const struct control_alert *a)
{
    return a->entry->number == EVENT_GATEWAY_DEFERRED ||
           a->entry->number == EVENT_TRANSFER_FAILED ||
           a->entry->number == EVENT_ASSOCIATION_ABORTED;
}

static const char *about(const struct subject *s, const struct control_alert *a)
{
    if (a->entry->number == EVENT_DISTRESS_ARRIVED && a->mts_id)
        return about_distress(s, a);
    if (control_alert_refusal(a) || has_own_rule(a))
        return ""; /* These have rules of their own. */
    if (a->connector && gateway_of_connector(s, a->connector) && may_report_deferral(a))
        return TEXT("put off %s", a->connector);
    if (a->association && a->connector)
        return TEXT("association %lld %s", (long long)a->association, a->connector);
    if (a->mts_id && *a->mts_id == '[')
        return a->mts_id;
    return is_failed_connection(a) ? a->connector : "";
}

static void count_alert(void *ctx, const struct control_alert *alert)
{
    (void)alert;
    ((struct collection *)ctx)->room++;
}

static void collect(void *ctx, const struct control_alert *alert)
{
    struct collection *c = ctx;
    const char *key = about(c->s, alert);

    if (c->count < c->room)
        c->all[c->count++] = (struct keyed_alert){key ? key : "", *alert};
}

/* The lower the result, the more specific the event is about the cause. */
static int vagueness(const struct control_alert *a)
{
    if (a->likely_cause)
        return 0;
    switch (a->entry->number) {
    case EVENT_NON_DELIVERY: return 4;
    case EVENT_DELIVERY_FAILED:
    case EVENT_ASSOCIATION_ABORTED:
    case EVENT_CONNECT_FAILED: return 3;
    case EVENT_CONTENT_TOO_LONG:
    case EVENT_LIST_REFUSED:
    case EVENT_UNROUTABLE:
    case EVENT_OPEN_FAILED: return 2;
    case EVENT_GATEWAY_DEFERRED: return 0;
    default: return a->entry->severity == SEVERITY_ERROR ? 0 : 1;
    }
}

static int by_incident(const void *x, const void *y)
{
    const struct keyed_alert *a = x, *b = y;
    int order = strcmp(a->about, b->about);

    if (!order)
        order = vagueness(&a->alert) - vagueness(&b->alert);
    if (!order)
        order = a->alert.entry->number - b->alert.entry->number;
    /* The first alert identifies the incident, so a later one must not take its place. */
    if (!order && a->alert.last_seq != b->alert.last_seq)
        order = a->alert.last_seq < b->alert.last_seq ? -1 : 1;
    return order;
}

const struct incident *incidents_of_alerts(const struct subject *s)
{
    struct collection c = {.s = s};
    struct incident *first = NULL, *incidents;
    struct control_alert *alerts;

    control_each_alert(s->c, count_alert, &c);
    c.all = arena_array(s->arena, c.room, sizeof(*c.all));
    alerts = arena_array(s->arena, c.room, sizeof(*alerts));
    incidents = arena_array(s->arena, c.room, sizeof(*incidents));
    if (!c.all || !alerts || !incidents)
        return NULL;
    control_each_alert(s->c, collect, &c);
    qsort(c.all, c.count, sizeof(*c.all), by_incident);
    for (size_t i = 0; i < c.count; i++) {
        alerts[i] = c.all[i].alert;
        if (!first || !*c.all[i].about || strcmp(c.all[i].about, c.all[i - 1].about) != 0) {
            incidents[i] = (struct incident){.next = first, .alerts = &alerts[i]};
            first = &incidents[i];
        }
        first->count++;
    }
    return first;
}

/* ---- the rules ------------------------------------------------------------------------------- */

/* Returns a filter that selects the events of the incident. */
static const char *events_of(const struct subject *s, const char *connector)
{
    const struct incident *incident = s->incident;
    const char *numbers = TEXT("%d", incident->alerts->entry->number);

    for (size_t i = 1; numbers && i < incident->count; i++) {
        numbers = TEXT("%s,%d", numbers, incident->alerts[i].entry->number);
        if (!incident->alerts[i].connector)
            connector = NULL;
    }
    numbers = numbers ? TEXT("number:%s acked:no", numbers) : NULL;
    return connector ? connector_filter(s, connector, numbers) : numbers;
}

static void fill_from_incident(const struct subject *s, struct finding *f)
{
    const struct control_alert *a = s->incident->alerts;
    int64_t *last_events = arena_array(s->arena, s->incident->count, sizeof(*last_events));

    f->event = a->entry;
    f->object = a->connector && *a->connector == '/' ? TEXT("%s", a->connector) : NULL;
    f->part = TEXT("%d", (int)a->entry->number);
    f->text = TEXT("%s", a->text ? a->text : "");
    f->summary = a->summary ? TEXT("%s", a->summary) : f->text;
    f->last_events = last_events;
    for (size_t i = 0; last_events && i < s->incident->count; i++)
        last_events[f->event_groups++] = a[i].last_seq;
    f->since_ms = a->first_ms;
    f->count = (size_t)a->count;
    f->owner = a->owner ? TEXT("%s", a->owner) : NULL;
    f->comment = a->comment ? TEXT("%s", a->comment) : NULL;
}

static void offer_events(const struct subject *s, struct finding *f)
{
    offer(f, "events", events_of(s, f->object ? s->incident->alerts->logged_connector : NULL));
    offer(f, "acknowledge", TEXT("%lld", (long long)s->incident->alerts->last_seq));
}

static void describe_alert(const struct subject *s, struct finding *f)
{
    fill_from_incident(s, f);
    offer_events(s, f);
}

static void mark_as_resolved(const struct subject *s, struct finding *f)
{
    if (f->summary)
        f->summary = TEXT("resolved: %s", f->summary);
}

/* Suggests adding the client's address to the connector's remote-hosts, if it is missing there. Any
 * client can claim an MTA name, so the suggestion is a prefix (/32 or /128) and not a plain
 * address: we would connect to an address and send it our password, but we never connect to a
 * prefix. */
static const char *offer_host(const struct subject *s, struct finding *f,
                              const struct io_addr *caller, const char *mta_name,
                              const char *remark)
{
    char text[IO_ADDR_TEXT];

    if (!connectors_lacks_address(s->c->p.connectors, f->object, caller, slice_str(mta_name)))
        return NULL;
    io_addr_print(caller, false, text);
    offer(f, "add-host", TEXT("%s/%s", text, strchr(text, ':') ? "128" : "32"));
    return TEXT("%s tried to connect from %s, which is not in remote-hosts. %s", mta_name, text,
                remark);
}

const char *offer_proven_host(const struct subject *s, struct finding *f)
{
    const struct mta_queue *queue = mta_find_queue(s->c->p.mta, f->object);
    const struct conf_object *connector = directory_find(mta_directory(s->c->p.mta), f->object);
    struct io_addr caller;

    if (!queue || !connector || !unlisted_caller_of(&queue->flows[MTA_WAY_IN], &caller))
        return NULL;
    return offer_host(s, f, &caller, conf_str(connector, "remote-mta-name"),
                      "Its name and password are correct");
}

struct last_refusal {
    const char *connector, *attribute;
    int64_t time_ms;
};

static void keep_last_refusal(void *ctx, const struct control_alert *a)
{
    struct last_refusal *last = ctx;
    const char *attribute = control_alert_refusal(a);
    const bool is_of_connector = a->connector && conf_dn_equal(a->connector, last->connector);

    if (!is_of_connector || a->last_ms < last->time_ms)
        return;
    if (attribute && *attribute) {
        last->attribute = attribute;
        last->time_ms = a->last_ms;
    }
}

void offer_refused_attribute(const struct subject *s, struct finding *f)
{
    const struct flow *in = &s->queue->flows[MTA_WAY_IN].flow;
    struct last_refusal last = {.connector = f->object, .time_ms = in->succeeded_ms};

    control_each_alert(s->c, keep_last_refusal, &last);
    if (last.attribute)
        offer(f, "edit", last.attribute);
}

/* Suggests adding the address of the last rejected client, with a caution: the client has presented
 * the partner's MTA name, but may not know the password. */
static const char *offer_claimed_host(const struct subject *s, struct finding *f)
{
    const struct control_alert *a = s->incident->alerts;
    const struct mta_queue *queue = mta_find_queue(s->c->p.mta, f->object);
    const char *remark = "The MTA name alone does not prove its identity";
    struct io_addr caller;

    if (!a->mta_name || !client_of_events(a, &caller))
        return NULL;
    if (queue && has_succeeded_since(&queue->flows[MTA_WAY_IN], a))
        remark = "It has since connected from a listed address. Do not add the rejected address "
                 "unless the partner confirms it";
    return offer_host(s, f, &caller, a->mta_name, remark);
}

/* Like control_alert_refusal(), but ignores a rejected dialogue mode unless inbound mail is
 * failing. A peer that is denied two-way alternate mode usually reconnects in monologue mode, so
 * the event is then an ordinary warning. */
static const char *lasting_refusal(const struct subject *s)
{
    const struct control_alert *a = s->incident->alerts;
    const struct mta_queue *queue = a->connector ? mta_find_queue(s->c->p.mta, a->connector) : NULL;
    const bool is_inbound_failing = queue && queue->flows[MTA_WAY_IN].flow.failures;

    if (a->entry->number == EVENT_WRONG_DIALOGUE_MODE && !is_inbound_failing)
        return NULL;
    return control_alert_refusal(a);
}

bool peer_refused(const struct subject *s, struct finding *f)
{
    const char *field = lasting_refusal(s);
    const char *unlisted;
    bool may_be_unlisted;

    if (!field)
        return false;
    fill_from_incident(s, f);
    f->headline = "A connection was refused";
    if (events_are_resolved(s, s->incident->alerts)) {
        mark_as_resolved(s, f);
        offer_events(s, f);
        return true;
    }
    f->causes[0] = fault_key(s, f->object, INBOUND);
    may_be_unlisted = f->object && f->event->number == EVENT_NO_CONNECTOR;
    unlisted = NULL;
    if (may_be_unlisted)
        unlisted = offer_proven_host(s, f);
    offer_events(s, f);
    if (may_be_unlisted && !unlisted)
        unlisted = offer_claimed_host(s, f);
    if (unlisted)
        f->summary = unlisted;
    else if (f->object && *field)
        offer(f, "edit", field);
    return true;
}

bool commits_lost(const struct subject *s, struct finding *f)
{
    if (s->incident->alerts->entry->number != EVENT_DATABASE_FORGETFUL)
        return false;
    describe_alert(s, f);
    if (control_loss_is_unproven(s->c))
        f->headline = "Accepted mail may be lost after a promotion or recovery";
    else
        f->headline = "The database has lost commits";
    return true;
}

static const char *overtaken_messages(const struct subject *s, const struct control_alert *a)
{
    const char *mts_id = a->mts_id ? a->mts_id : "-";

    if (a->count == 1)
        return TEXT("Message %s", mts_id);
    return TEXT("%lld messages, most recently %s,", (long long)a->count, mts_id);
}

/* While the link is down, this alert is grouped with the link failure. Afterwards it remains open
 * until an operator acknowledges it, because the recipient may have acted on the messages in the
 * wrong order. */
bool message_overtaken(const struct subject *s, struct finding *f)
{
    const struct control_alert *a = s->incident->alerts;
    const char *messages;
    bool has_recovered;

    if (a->entry->number != EVENT_IN_DOUBT_OVERTAKEN || !a->connector)
        return false;
    messages = overtaken_messages(s, a);
    if (!messages)
        return false;
    fill_from_incident(s, f);
    has_recovered = events_are_resolved(s, a);
    f->is_aftermath = has_recovered && mta_wall(s->c->p.mta) - a->last_ms >= AFTERMATH_MS;
    if (!f->is_aftermath)
        f->fault = fault_key(s, f->object, OUTBOUND);
    f->headline = "A message may arrive out of order";
    if (has_recovered) {
        f->summary =
            TEXT("%s may have arrived after later messages, because the link to %s failed. "
                 "Inform the recipient, then acknowledge this alert",
                 messages, partner_name(conf_dn_leaf(a->connector)));
    } else {
        f->summary = TEXT("%s may not have reached %s, and later messages are being diverted. Ask "
                          "the recipient. If mail is missing, divert it with x400ctl queue reroute "
                          "--in-doubt",
                          messages, partner_name(conf_dn_leaf(a->connector)));
        offer(f, "queue", connector_filter(s, conf_dn_leaf(a->connector), ""));
    }
    offer_events(s, f);
    return true;
}

/* Even if the loop has ended, its cause remains, and the next message will loop again. */
bool mail_has_looped(const struct subject *s, struct finding *f)
{
    if (s->incident->alerts->entry->number != EVENT_CIRCLE_ENDED)
        return false;
    describe_alert(s, f);
    f->headline = "Lists or forwarding rules form a mail loop";
    offer(f, "queue", "state:held rule=mail-loop");
    return true;
}

bool lost_by_restore(const struct subject *s, struct finding *f)
{
    if (!is_about_restore(s->incident->alerts))
        return false;
    describe_alert(s, f);
    f->headline = "Mail may be missing after a restore";
    return true;
}

/* This rule uses the logged event, because a user agent removes the message from the mailbox at
 * once. Each message is a separate alert, so it is notified even if earlier ones are still open. */
bool distress_arrived(const struct subject *s, struct finding *f)
{
    const struct control_alert *a = s->incident->alerts;

    if (a->entry->number != EVENT_DISTRESS_ARRIVED)
        return false;
    if (!subject_of_notice(a) && aftn_alarm_covers(s, a))
        return false;
    describe_alert(s, f);
    f->part = TEXT("%lld", (long long)a->last_seq);
    f->owner = f->comment = NULL;
    f->urgent = f->is_distress = true;
    f->headline = "A distress message has arrived";
    if (subject_of_notice(a)) {
        f->headline = "An AFTN gateway has a distress alarm";
        f->text = f->summary = TEXT("An AFTN gateway has a distress alarm, but cannot reach the "
                                    "x400d on its host. Read the alarm in the mailbox %s: %s",
                                    conf_dn_leaf(a->mailbox ? a->mailbox : ""), a->mts_id);
    }
    return true;
}

static void set_bounce_causes(const struct subject *s, struct finding *f)
{
    if (!f->object)
        return;
    f->causes[0] = TEXT("bounces-in:%s", f->object);
    f->causes[1] = TEXT("bounces-out:%s", f->object);
}

static void set_causes(const struct subject *s, struct finding *f)
{
    const struct control_alert *a = s->incident->alerts;

    switch (a->entry->number) {
    case EVENT_DATABASE_UNSAFE: f->causes[0] = "database-standby"; break;
    case EVENT_DATABASE_AWAITS_STANDBY:
        f->causes[0] = STORE_FAULT;
        f->causes[1] = "database-standby";
        break;
    case EVENT_DATABASE_UNREACHABLE: f->causes[0] = STORE_FAULT; break;
    case EVENT_DISK_FULL:
    case EVENT_STORE_FULL:
        f->causes[0] = STORE_FAULT;
        f->causes[1] = "disk";
        break;
    case EVENT_CONTENT_DAMAGED: f->causes[0] = DAMAGE_FAULT; break;
    case EVENT_TLS_FILE_UNUSABLE: f->causes[0] = "mta-certificate"; break;
    case EVENT_STACK_LISTEN_FAILED: f->causes[0] = "listener"; break;
    case EVENT_NOTIFY_FAILED: f->causes[0] = "notifications"; break;
    case EVENT_SOURCE_FAILED: f->causes[0] = "source"; break;
    case EVENT_ORIGINATOR_REFUSED:
    case EVENT_SENDER_REFUSED:
    case EVENT_LABEL_NOT_CARRIED: set_bounce_causes(s, f); break;
    case EVENT_USER_REFUSED: f->causes[0] = fault_key(s, a->mailbox, INBOUND); break;
    default:
        f->causes[0] = fault_key(s, f->object, OUTBOUND);
        if (!is_failed_connection(a))
            f->causes[1] = fault_key(s, f->object, INBOUND);
        if (a->entry->number == EVENT_SWIM_LINK_DOWN)
            f->causes[2] = gateway_fault_key(s, a->connector, STANDBY_OBJECT);
    }
}

/* Reports the unacknowledged events that no other rule covers. Rejected configuration changes are
 * skipped, because they had no effect and their author has seen the error. */
bool not_acknowledged(const struct subject *s, struct finding *f)
{
    const struct control_alert *a = s->incident->alerts;

    if (lasting_refusal(s) || has_own_rule(a) || a->entry->number == EVENT_CONFIG_REJECTED)
        return false;
    if (control_alert_is_bounce(a)) /* Any other event about the message would come first. */
        return false;
    describe_alert(s, f);
    f->headline = "Some events are not acknowledged";
    if (events_are_resolved(s, a))
        mark_as_resolved(s, f);
    else
        set_causes(s, f);
    return true;
}
