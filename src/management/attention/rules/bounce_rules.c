/* SPDX-License-Identifier: Apache-2.0 */
/* The rules about partners, mailboxes and mail rules whose mail mostly bounces. They report the
 * flows that bounce_watch.c has marked as failing. */
#include "management/attention/rules/rules.h"

/* Limit the number of mailbox alerts so that they cannot push more serious ones off the list. */
enum { MAILBOXES_LISTED = 20 };

static void describe(const struct subject *s, struct finding *f, const struct mta_flow *flow)
{
    f->since_ms = flow->flow.failing_since_ms;
    f->count = (size_t)flow->flow.failures;
    f->text = TEXT("%s", flow->flow.why);
    f->urgent = false;
    f->flow = flow;
    offer(f, "track", "when:bounced");
    offer(f, "dismiss", NULL);
}

static bool partner_bounces(const struct subject *s, struct finding *f, enum mta_way way)
{
    const struct mta_flow *flow = &s->queue->flows[way];

    if (!flow->flow.failures)
        return false;
    f->headline = TEXT("Mail %s %s is bouncing", way == MTA_WAY_BOUNCES_IN ? "from" : "to",
                       partner_name(s->name));
    describe(s, f, flow);
    return true;
}

bool inbound_mail_bounces(const struct subject *s, struct finding *f)
{
    return partner_bounces(s, f, MTA_WAY_BOUNCES_IN);
}

bool outbound_mail_bounces(const struct subject *s, struct finding *f)
{
    /* A gateway may also report itself as blocked. Group both alerts as one fault. */
    if (gateway_of_queue(s))
        f->fault = fault_key(s, s->queue->dn, OUTBOUND);
    return partner_bounces(s, f, MTA_WAY_BOUNCES_OUT);
}

bool mailbox_bounces(const struct subject *s, struct finding *f)
{
    if (s->object->class_->id != CONF_MAILBOX)
        return false;
    if (s->way != MTA_WAY_BOUNCES_OUT || !conf_bool(s->object, "enabled"))
        return false;
    f->object = TEXT("%s", s->object->dn);
    f->is_explained = s->failing[s->way] > MAILBOXES_LISTED;
    f->fault = TEXT("bounces-mailbox:%s", s->object->dn);
    f->headline = TEXT("Mail for the mailbox %s is bouncing", s->name);
    offer(f, "mailbox", NULL);
    describe(s, f, s->flow);
    return true;
}

bool rule_copies_fail(const struct subject *s, struct finding *f)
{
    const char *target;

    if (s->way != MTA_WAY_BOUNCES_OUT || s->object->class_->id != CONF_RULE)
        return false;
    if (!conf_bool(s->object, "enabled") || !x4_json_text_is(s->object->json, "action", "copy"))
        return false;
    target = x4_json_text_or(s->object->json, "target", "");
    f->object = TEXT("%s", s->object->dn);
    /* Rules with the same target are one fault, together with the bounces of a target mailbox. */
    f->fault = TEXT("bounces-mailbox:%s", target);
    f->headline = TEXT("The copies of the mail rule %s are not being delivered", s->name);
    offer(f, "edit", "target");
    describe(s, f, s->flow);
    return true;
}
