/* SPDX-License-Identifier: Apache-2.0 */
/* The rules about inbound and outbound flows that keep failing (mta/queue/flows.h), and about
 * connector settings. They quote the last failure, whatever its cause. */
#include "base/duration.h"
#include "base/lifetime.h"
#include "base/units.h"
#include "conf/directory/index/aftn.h"
#include "connector/common/unlisted_caller.h"
#include "management/attention/rules/rules.h"
#include "management/attention/watch/watch.h"
#include "management/common/air_traffic.h"
#include "management/common/context.h"

enum {
    PASSWORD_NOTICE_MS = 72 * HOUR_MS,
    MIN_FAILURE_DURATION_MS = 20 * SECOND_MS,
    /* Limit the number of mailbox alerts so that they cannot push more serious ones off the list.
     */
    MAILBOXES_LISTED = 50
};

/* Connections drop occasionally, and the sender may take a while to retry. A single failed transfer
 * or abort is therefore ignored. */
static bool keeps_failing(const struct subject *s, const struct mta_flow *f)
{
    if (f->failed_transfers >= FLOW_FAILURES || probation_applies(&f->probation))
        return true;
    if (f->stage == MTA_STAGE_GREETING)
        return !mta_flow_may_be_scanned(f);
    if (f->stage == MTA_STAGE_ANSWER)
        return f->flow.failures >= FLOW_FAILURES;
    return f->stage != MTA_STAGE_TRANSFER &&
           flow_keeps_failing(&f->flow, mta_wall(control_mta(s->c)));
}

static void describe(const struct subject *s, struct finding *f, const struct mta_flow *flow)
{
    f->since_ms = flow->flow.failing_since_ms;
    f->failed_ms = flow->flow.failed_ms;
    f->count = (size_t)flow->flow.failures;
    f->text = TEXT("%s", flow->flow.why);
    f->urgent = false;
    f->flow = flow;
    offer(f, "dismiss", NULL);
}

/* ---- connectors ------------------------------------------------------------------------------ */

/* A gateway shares its IP address with all programs on its host, so a failed connection counts
 * against the gateway only if the client has identified itself. */
bool cannot_receive(const struct subject *s, struct finding *f)
{
    const struct mta_flow *in = &s->queue->flows[MTA_WAY_IN];
    const char *unlisted;

    if (!keeps_failing(s, in) || s->connector.activation == MTA_NEVER)
        return false;
    if (gateway_of_queue(s) && in->stage < MTA_STAGE_BIND)
        return false;
    f->is_explained = gateway_explains_queue(s);
    f->headline = TEXT("Inbound mail from %s is failing", partner_name(s->name));
    f->causes[0] =
        in->stage == MTA_STAGE_TRANSFER ? "store" : certificate_fault_of_connector(s, s->queue->dn);
    f->needs_operator = in->stage != MTA_STAGE_TRANSFER; /* One side has rejected the other. */
    unlisted = offer_proven_host(s, f);
    if (!unlisted && in->stage <= MTA_STAGE_BIND)
        offer_refused_attribute(s, f);
    describe(s, f, in);
    if (unlisted)
        f->text = unlisted;
    return true;
}

/* Gateways are exempt, because their self-tests are connections without a transfer. */
bool connects_without_mail(const struct subject *s, struct finding *f)
{
    const struct mta_flow *first = &s->queue->flows[MTA_WAY_FIRST_TRANSFER];

    if (first->flow.failures < MTA_EMPTY_CONNECTIONS)
        return false;
    if (s->connector.activation == MTA_NEVER || gateway_of_queue(s))
        return false;
    describe(s, f, first);
    /* This fault explains the partner's silence and events, but must not hide a later rejection. */
    f->part = "empty";
    f->fault = TEXT("empty connections %s", s->queue->dn);
    f->cause_key = fault_key(s, s->queue->dn, INBOUND);
    f->headline = TEXT("%s keeps connecting, but has never sent mail", partner_name(s->name));
    f->text = "It may expect a different name or password from this MTA. Ask the partner to check "
              "its log. If these connections are only monitoring probes, dismiss this alert";
    return true;
}

/* Applies if the partner was rejected because of its address, and that address has since been added
 * to remote-hosts. */
bool awaits_partner_retry(const struct subject *s, struct finding *f)
{
    const struct mta_flow *in = &s->queue->flows[MTA_WAY_IN];
    char address[IO_ADDR_TEXT];
    struct io_addr caller;

    if (!unlisted_caller_of(in, &caller) || s->connector.activation == MTA_NEVER)
        return false;
    if (offer_proven_host(s, f)) /* The address is still not listed. */
        return false;
    describe(s, f, in);
    io_addr_print(&caller, false, address);
    f->state = "fixed";
    f->headline = TEXT("Fixed, waiting for %s to retry", partner_name(s->name));
    f->text = TEXT("Connections from %s are now accepted", address);
    return true;
}

/* The queue of a failed air traffic link may be empty, because its mail is diverted to an alternate
 * route. The alert must still be raised at once. */
static bool is_air_traffic_link_down(const struct subject *s)
{
    return connections_fail(s) && s->queue->flows[MTA_WAY_OUT].flow.failures &&
           policy_is_air_traffic(s->c, s->queue->dn);
}

static bool is_on_probation(const struct subject *s)
{
    return probation_applies(&s->queue->flows[MTA_WAY_OUT].probation);
}

/* A peer's shortage of space and broken connections may clear by themselves. A rejection does not.
 */
static bool are_transfers_rejected(const struct subject *s)
{
    const struct mta_failed_transfers *failed = &s->queue->failed_transfers;

    return failed->last_outcome == MTA_TRANSFER_REJECTED || failed->may_be_encoding;
}

static void describe_probation(const struct subject *s, struct finding *f)
{
    if (!is_on_probation(s) || !f->text)
        return;
    f->text = TEXT("%s. The link is on probation, so mail takes a backup route if one works. Check "
                   "any tunnel or firewall on the path, and the path's MTU",
                   f->text);
}

/* While mail is queued, other rules are more specific. This rule continues the alert after the mail
 * has expired or been rerouted. Gateways have their own rules. */
bool cannot_send(const struct subject *s, struct finding *f)
{
    const struct mta_flow *out = &s->queue->flows[MTA_WAY_OUT];
    bool has_failed_mail;

    if (!keeps_failing(s, out) && !is_air_traffic_link_down(s))
        return false;
    if (s->connector.activation == MTA_NEVER || s->connector.paused || gateway_of_queue(s))
        return false;
    has_failed_mail = f->count && !awaits_first_attempt(s);
    f->is_explained = has_failed_mail || s->connector.not_collected;
    f->headline = mail_headline(s, "Outbound mail", "is failing");
    if (s->connector.has_test)
        offer(f, "test", NULL);
    describe(s, f, out);
    describe_retries(s, f);
    f->needs_operator |= out->stage == MTA_STAGE_TRANSFER && are_transfers_rejected(s);
    f->text = with_fix(s, out->flow.why);
    describe_probation(s, f);
    return true;
}

/* A pause stops the connection attempts, but does not show that the partner has recovered. This
 * notice keeps the fault open, so that it is not reported as resolved. */
bool is_paused_after_failure(const struct subject *s, struct finding *f)
{
    const struct mta_flow *out = &s->queue->flows[MTA_WAY_OUT];

    if (!s->connector.paused || s->connector.activation == MTA_NEVER || gateway_of_queue(s))
        return false;
    if (!keeps_failing(s, out) && !is_air_traffic_link_down(s))
        return false;
    f->state = "planned";
    f->headline = mail_headline(s, "Outbound mail", "is paused, and its last attempt failed");
    if (s->connector.has_test)
        offer(f, "test", NULL);
    describe(s, f, out);
    return true;
}

/* Gateways routinely defer messages. These only need an alert once they are late. */
static bool is_deferred_by_gateway(const struct subject *s)
{
    const struct mta_failed_transfers *failed = &s->queue->failed_transfers;
    const bool may_be_deferral = failed->last_outcome == MTA_TRANSFER_DEFERRED || !failed->last_ms;

    return may_be_deferral && gateway_of_queue(s);
}

static void describe_failed_transfers(const struct subject *s, struct finding *f)
{
    const struct mta_failed_transfers *t = &s->queue->failed_transfers;
    const struct mta_flow *out = &s->queue->flows[MTA_WAY_OUT];

    f->is_explained = connector_is_stopped(s, s->queue->dn) || gateway_explains_queue(s);
    f->state = "retrying";
    f->notice_headline = TEXT("Retrying transfers to %s", partner_name(s->name));
    f->needs_operator = are_transfers_rejected(s);
    f->text =
        TEXT("%zu message%s queued, because transfers keep failing%s%s%s", f->count,
             plural(f->count), *out->flow.why ? ": " : "", out->flow.why,
             t->may_be_encoding ? ". If the peer is PP 6.0 (1991), set extensions to explicit; "
                                  "for any other MTA, set it to all"
                                : "");
    describe_probation(s, f);
    if (t->may_be_encoding)
        offer(f, "edit", "extensions");
    offer_items(s, f, "-state:held", "reroute");
}

bool all_transfers_fail(const struct subject *s, struct finding *f)
{
    const struct mta_flow *out = &s->queue->flows[MTA_WAY_OUT];
    const bool several_messages_fail =
        out->failed_transfers >= FLOW_FAILURES && !s->queue->failed_transfers.object_id;
    const int64_t lasted_ms = out->flow.failed_ms - out->flow.failing_since_ms;

    if (!f->count || is_deferred_by_gateway(s))
        return false;
    if (!several_messages_fail || lasted_ms < MIN_FAILURE_DURATION_MS)
        return false;
    f->since_ms = out->flow.failing_since_ms;
    f->headline = outage_headline(s);
    describe_failed_transfers(s, f);
    return true;
}

/* Such items count as failing, although no transfer of theirs has failed. */
static bool awaits_encoding(const struct subject *s)
{
    const struct mta_peer_profile *profile = &s->queue->profile;

    return profile->tested_ms && profile->reads == MTA_READS_UNKNOWN &&
           !s->queue->flows[MTA_WAY_OUT].flow.failures;
}

static void describe_unknown_encoding(const struct subject *s, struct finding *f)
{
    f->headline = mail_headline(s, "Mail", "is waiting for a setting");
    f->needs_operator = true;
    f->text = "The remote MTA has not reported on a test message, so its encoding of extensions is "
              "unknown. If it is PP 6.0 (1991), set extensions to explicit; for any other MTA, set "
              "it to all";
    offer(f, "edit", "extensions");
}

bool some_transfers_fail(const struct subject *s, struct finding *f)
{
    if (!f->count || is_deferred_by_gateway(s))
        return false;
    /* A probation begins before any one message has failed often enough to count as failing. */
    if (s->queue->census.failing)
        f->count = s->queue->census.failing;
    else if (!is_on_probation(s))
        return false;
    f->headline = mail_headline(s, "Mail", "is not being accepted");
    if (awaits_encoding(s))
        describe_unknown_encoding(s, f);
    else
        describe_failed_transfers(s, f);
    return true;
}

bool uses_other_source_address(const struct subject *s, struct finding *f)
{
    if (!s->connector.other_source)
        return false;
    f->count = 1;
    f->headline = mail_headline(s, "Mail", "is sent from an unexpected address");
    f->text = TEXT("Our source address %s is not our public address %s. %s",
                   s->connector.other_source, s->connector.public_source, s->connector.source_fix);
    if (x4_json_text(s->connector.failure, "fix"))
        f->causes[0] = fault_key(s, f->object, OUTBOUND);
    offer(f, "edit", "local-address");
    return true;
}

bool uses_new_password(const struct subject *s, struct finding *f)
{
    const struct conf_object *o = directory_find(mta_directory(s->c->p.mta), s->queue->dn);
    const struct flow *used = &s->queue->flows[MTA_WAY_NEW_PASSWORD].flow;

    if (!o || !used->failures || !x4_json_text_is(o->json, "old-password-until", used->why))
        return false;
    f->part = "used"; /* A separate id lets the warning about the old password be resolved. */
    f->count = 1;
    f->headline = TEXT("%s is using its new password", conf_str(o, "remote-mta-name"));
    f->text = TEXT("No action is required: the rotation completes automatically after %s. Set "
                   "remote-mta-password to the new password, and remove new-remote-mta-password "
                   "and old-password-until, only to complete it sooner",
                   used->why);
    offer(f, "edit", "old-password-until");
    return true;
}

bool old_password_expires(const struct subject *s, struct finding *f)
{
    const struct conf_object *o = directory_find(mta_directory(s->c->p.mta), s->queue->dn);
    const char *end = o ? x4_json_text(o->json, "old-password-until") : NULL;
    const struct flow *rotation = &s->queue->flows[MTA_WAY_ROTATION].flow;
    const int64_t now_ms = mta_wall(s->c->p.mta);
    struct lifetime life = {.begins_ms = rotation->failures ? rotation->failing_since_ms : now_ms};

    if (!end || !conf_time(o, "old-password-until", true, &life.ends_ms) || uses_new_password(s, f))
        return false;
    f->count = 1;
    f->headline = TEXT("%s is not using its new password yet", conf_str(o, "remote-mta-name"));
    f->text = TEXT("The old password will be rejected after %s. Remind the partner, or change "
                   "old-password-until",
                   end);
    offer(f, "edit", "old-password-until");
    return lifetime_needs_warning(life, PASSWORD_NOTICE_MS, now_ms);
}

/* ---- mailboxes ------------------------------------------------------------------------------- */

bool agent_is_refused(const struct subject *s, struct finding *f)
{
    if (s->way != MTA_WAY_IN || !keeps_failing(s, s->flow))
        return false;
    if (!conf_bool(s->object, "enabled") || conf_enum(s->object, "access") == CONF_ACCESS_NONE)
        return false;
    f->object = TEXT("%s", s->object->dn);
    f->is_explained = s->failing[s->way] > MAILBOXES_LISTED;
    f->headline = TEXT("Login to mailbox %s failed", s->name);
    describe(s, f, s->flow);
    return true;
}

static bool describe_uncollected(const struct subject *s, struct finding *f)
{
    char age[DURATION_TEXT];

    if (s->way != MTA_WAY_OUT)
        return false;
    f->object = TEXT("%s", s->object->dn);
    f->since_ms = s->flow->flow.failing_since_ms;
    f->is_explained = s->failing[s->way] > MAILBOXES_LISTED;
    f->causes[0] = fault_key(s, f->object, INBOUND);
    f->causes[1] = drop_fault_of_mailbox(s, f->object);
    if (!f->causes[1] && !f->is_explained)
        f->causes[1] = token_fault_of_mailbox(s, f->object);
    duration_text(mta_wall(control_mta(s->c)) - f->since_ms, age);
    if (control_is_position(mta_directory(s->c->p.mta), s->object, 1u << CONF_SWIM_GATEWAY)) {
        f->headline = TEXT("Mailbox %s has unread notices from a SWIM gateway", s->name);
        f->text = TEXT("%s for %s. Read each notice with: x400ctl mailbox read '%s' ENTRY --mark",
                       s->flow->flow.why, age, s->name);
    } else {
        f->headline = TEXT("Mail in mailbox %s is not being collected", s->name);
        f->text = TEXT("%s for %s. Check the program that fetches it", s->flow->flow.why, age);
    }
    offer(f, "mailbox", NULL);
    offer(f, "edit", "collect-alarm");
    return true;
}

/* A full mailbox is the same fault as its bounces. It is a different fault from unread mail, which
 * may have been acknowledged long ago. */
bool mailbox_is_full(const struct subject *s, struct finding *f)
{
    f->part = "full";
    f->fault = TEXT("bounces-mailbox:%s", s->object->dn);
    return s->flow->stage == MTA_STAGE_MAILBOX_FULL && describe_uncollected(s, f);
}

bool is_uncollected(const struct subject *s, struct finding *f)
{
    if (!describe_uncollected(s, f))
        return false;
    if (s->flow->stage == MTA_STAGE_MAILBOX_FULL) {
        f->is_explained = true;
        f->causes[2] = TEXT("bounces-mailbox:%s", s->object->dn);
    }
    return true;
}

/* Keeps a distress alert open after its event has expired from the log. events/alerts.c then marks
 * this flow as failing, because distress_arrived() can no longer find the event. */
bool distress_is_unconfirmed(const struct subject *s, struct finding *f)
{
    if (s->way != MTA_WAY_UNCONFIRMED)
        return false;
    f->headline = "A distress message was never acknowledged";
    describe(s, f, s->flow);
    return true;
}
