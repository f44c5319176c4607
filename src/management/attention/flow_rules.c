/* SPDX-License-Identifier: Apache-2.0 */
/* The rules about ways in and out that keep failing (mta/queue/flows.h). They do not ask for the
 * cause, and only quote the last failure. */
#include "base/duration.h"
#include "base/units.h"
#include "conf/directory/index/aftn.h"
#include "management/attention/rules.h"
#include "management/common/context.h"

enum {
    PASSWORD_NOTICE_MS = 72 * HOUR_MS,
    FAILURE_PATIENCE_MS = 20 * SECOND_MS,
    /* Further mailboxes come up when these are cured, so that they cannot crowd out worse things.
     */
    MAILBOXES_LISTED = 50
};

/* Lines break now and then, and the sender may take its time to try again. So a single transfer
 * that has failed says nothing yet, and neither does a single abort. */
static bool keeps_failing(const struct subject *s, const struct mta_flow *f)
{
    if (f->failed_transfers >= FLOW_FAILURES)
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
    f->count = (size_t)flow->flow.failures;
    f->text = TEXT("%s", flow->flow.why);
    f->urgent = false;
    f->flow = flow;
    offer(f, "dismiss", NULL);
}

/* ---- connectors ------------------------------------------------------------------------------ */

/* A gateway shares its address with all programs of its machine, so a caller from there counts only
 * once it has named itself. */
bool cannot_receive(const struct subject *s, struct finding *f)
{
    const struct mta_flow *in = &s->queue->flows[MTA_WAY_IN];
    const char *unlisted;

    if (!keeps_failing(s, in) || s->connector.activation == MTA_NEVER ||
        (in->stage < MTA_STAGE_BIND && gateway_of_queue(s)))
        return false;
    f->is_explained = gateway_explains_queue(s);
    f->headline = slice_has_prefix(slice_str(s->name), "to ")
                      ? TEXT("Mail from %s cannot come in", s->name + strlen("to "))
                      : TEXT("Mail cannot come in over %s", s->name);
    unlisted = offer_proven_host(s, f);
    describe(s, f, in);
    if (unlisted)
        f->text = unlisted;
    return true;
}

/* While mail waits, other rules say more. This one goes on when the mail has expired or taken
 * another route. Gateways are watched in their own way. */
bool cannot_send(const struct subject *s, struct finding *f)
{
    const struct mta_flow *out = &s->queue->flows[MTA_WAY_OUT];

    if (!keeps_failing(s, out) || s->connector.activation == MTA_NEVER || s->connector.paused ||
        gateway_of_queue(s))
        return false;
    f->is_explained = f->count || s->connector.not_collected;
    f->headline = mail_is(s, "Mail", "cannot go out");
    if (s->connector.has_test)
        offer(f, "test", NULL);
    describe(s, f, out);
    f->text = with_fix(s, out->flow.why);
    return true;
}

/* Either some messages have failed again and again, or several have failed for a while, and none
 * has passed since. Only the second stops the connector's mail. A gateway defers single messages
 * for the other side's reasons, which is everyday life until they are late. */
bool transfers_fail(const struct subject *s, struct finding *f)
{
    const struct mta_failed_transfers *t = &s->queue->failed_transfers;
    const struct mta_flow *out = &s->queue->flows[MTA_WAY_OUT];
    const bool all_fail = out->failed_transfers >= FLOW_FAILURES && !t->object_id &&
                          out->flow.failed_ms - out->flow.failing_since_ms >= FAILURE_PATIENCE_MS;

    if (!f->count || !(all_fail || s->queue->census.failing) ||
        ((t->is_deferral || !t->last_ms) && gateway_of_queue(s)))
        return false;
    f->is_explained = connector_is_stopped(s, s->queue->dn) || gateway_explains_queue(s);
    if (all_fail) {
        f->level = ATTENTION_STOPPED;
        f->alarm = true;
        f->since_ms = out->flow.failing_since_ms;
    } else {
        f->count = s->queue->census.failing;
    }
    f->headline = mail_is(s, "Mail", all_fail ? "is stopped" : "is not taken");
    f->text =
        TEXT("%zu message%s, because transfers keep failing%s%s%s", f->count,
             f->count == 1 ? " waits" : "s wait", *out->flow.why ? ": " : "", out->flow.why,
             t->may_be_encoding ? ". If the peer is PP or ISODE, set extensions to explicit" : "");
    if (!out->flow.failures && s->queue->profile.has_sent_explicit && !s->queue->profile.reads)
        f->text = "Mail with extensions waits, because " MTA_MAY_BE_PP;
    offer_items(s, f, "-state:held", "reroute");
    if (t->may_be_encoding)
        offer(f, "edit", "extensions");
    return true;
}

bool perhaps_discarded(const struct subject *s, struct finding *f)
{
    const struct mta_flow *unconfirmed = &s->queue->flows[MTA_WAY_UNCONFIRMED];

    if (!unconfirmed->flow.failures || s->queue->profile.reads == MTA_READS_ALL)
        return false;
    offer(f, "edit", "extensions");
    describe(s, f, unconfirmed);
    f->headline = mail_is(s, "Mail", "may have been discarded");
    f->text = s->queue->profile.reads == MTA_READS_EXPLICIT
                  ? "The peer has turned out to be PP, which confirms what it cannot read. Have "
                    "the messages of the events 20123 sent again"
                  : "In X.410 mode PP confirms what it cannot read; events 20123 name the "
                    "messages. Set extensions to explicit for PP, and to all for any other MTA";
    return true;
}

bool calls_from_elsewhere(const struct subject *s, struct finding *f)
{
    if (!s->connector.other_source)
        return false;
    f->count = 1;
    f->headline = mail_is(s, "Mail", "leaves from an unexpected address");
    f->text = TEXT("Our source address %s is not our public address %s. %s",
                   s->connector.other_source, s->connector.public_source, s->connector.source_fix);
    offer(f, "edit", "local-address");
    return true;
}

bool password_changes(const struct subject *s, struct finding *f)
{
    const struct conf_object *o = directory_find(mta_directory(s->c->p.mta), s->queue->dn);
    const struct flow *used = &s->queue->flows[MTA_WAY_NEW_PASSWORD].flow;
    const char *end = o ? x4_json_text(o->json, "old-password-until") : NULL;
    int64_t end_ms;

    if (!end || !conf_time(o, "old-password-until", true, &end_ms))
        return false;
    if (used->failures && strcmp(used->why, end) == 0) {
        f->newest = used->failed_ms;
        f->headline = TEXT("%s uses its new password", conf_str(o, "remote-mta-name"));
        f->text = "Make the new password the remote-mta-password, and remove "
                  "new-remote-mta-password and old-password-until";
    } else if (end_ms - mta_wall(s->c->p.mta) < PASSWORD_NOTICE_MS) {
        f->headline = TEXT("%s does not use its new password yet", conf_str(o, "remote-mta-name"));
        f->text = TEXT("The old password is refused after %s. Remind the partner, or change "
                       "old-password-until",
                       end);
    }
    f->count = 1;
    offer(f, "edit", "old-password-until");
    return f->text != NULL;
}

bool may_lose_order(const struct subject *s, struct finding *f)
{
    const struct conf_object *o = directory_find(mta_directory(s->c->p.mta), s->queue->dn);

    if (!o || !conf_aftn_lacks_order(o->json))
        return false;
    f->count = 1;
    f->headline = mail_is(s, "Mail", "may change its order");
    f->text =
        "A cancellation can overtake its flight plan. Set keep-order=true at the connector, or "
        "keep-order=false if it carries no ATS messages";
    offer(f, "edit", "keep-order");
    return true;
}

/* ---- mailboxes ------------------------------------------------------------------------------- */

bool agent_is_refused(const struct subject *s, struct finding *f)
{
    if (s->way != MTA_WAY_IN || !keeps_failing(s, s->flow) || !conf_bool(s->object, "enabled") ||
        conf_enum(s->object, "access") == CONF_ACCESS_NONE)
        return false;
    f->object = TEXT("%s", s->object->dn);
    f->is_explained = s->failing[s->way] > MAILBOXES_LISTED;
    f->headline = TEXT("The agent of the mailbox %s is refused", s->name);
    describe(s, f, s->flow);
    return true;
}

bool is_uncollected(const struct subject *s, struct finding *f)
{
    char age[DURATION_TEXT];

    if (s->way != MTA_WAY_OUT)
        return false;
    f->object = TEXT("%s", s->object->dn);
    f->since_ms = s->flow->flow.failing_since_ms;
    f->is_explained = s->failing[s->way] > MAILBOXES_LISTED;
    f->headline = TEXT("Mail lies uncollected in the mailbox %s", s->name);
    f->text = TEXT("%s for %s. See to the program that fetches it", s->flow->flow.why,
                   duration_text(mta_wall(control_mta(s->c)) - f->since_ms, age));
    offer(f, "mailbox", NULL);
    offer(f, "edit", "collect-alarm");
    return true;
}

/* The rule "distress" rests on an event, which expires. alerts.c then leaves this in its place. */
bool distress_is_unconfirmed(const struct subject *s, struct finding *f)
{
    if (s->way != MTA_WAY_UNCONFIRMED)
        return false;
    f->headline = "A distress message was never acknowledged";
    describe(s, f, s->flow);
    return true;
}
