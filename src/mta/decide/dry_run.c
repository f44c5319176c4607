/* SPDX-License-Identifier: Apache-2.0 */
/* Makes the hypothetical message of a dry run (work/dry_run.h), and decides on it. Recipients that
 * a mail rule holds are decided on again after all others, as if they had then been released. */
#include "mta/decide/decide.h"
#include "mta/decide/mail_rules.h"

/* Stands for one transaction of real mail: the arrival, or the release of a held item. */
struct pass {
    struct list link;
    struct mta_work *work;
    bool is_original, is_copy; /* as in struct mta_dry_run */
};

/* Returns NULL if out of memory. */
static struct pass *add_pass(struct mta_dry_run *run, const struct mts_envelope *envelope)
{
    struct mta *mta = run->quotas->mta;
    struct pass *pass = arena_alloc(run->arena, sizeof(*pass));
    struct mta_work *w = pass ? mta_work_new_dry(mta, run) : NULL;

    if (!w)
        return NULL;
    w->kind = STORE_MESSAGE;
    w->apdu = (struct mts_apdu){.which = MTS_MESSAGE + 1, .message.envelope = *envelope};
    w->content_len = run->content_len;
    w->arrival_ms = mta_wall(mta);
    pass->work = w;
    list_push_back(&run->passes, &pass->link);
    return pass;
}

void mta_dry_run_hold(struct mta_work *w, const struct mta_recipients *held)
{
    struct mts_envelope envelope = *mta_work_envelope(w);
    struct mts_recipient *recipients = mta_work_array(w, held->count, sizeof(*recipients));
    struct pass *pass;

    if (!recipients)
        return;
    for (size_t n = 0; n < held->count; n++)
        recipients[n] = *mta_work_fields(w, held->index[n]);
    envelope.recipients = (struct ber_list){.items = recipients, .count = held->count};
    pass = add_pass(w->dry_run, &envelope);
    if (!pass) {
        w->error = X4_ENOMEM;
        return;
    }
    pass->is_original = w == w->dry_run->original;
    pass->is_copy = w->dry_run->is_copy;
    pass->work->next_history = held->history;
    pass->work->routing.source = w->routing.source;
}

/* Supplies the fields without which the envelope could not be encoded for a further message. */
static struct mts_envelope make_envelope(const struct mta_dry_run *run, struct mts_recipient *to)
{
    static const uint8_t requests = 0x80 >> MTS_RESPONSIBILITY |
                                    0x80 >> MTS_ORIGINATING_MTA_NON_DELIVERY_REPORT |
                                    0x80 >> MTS_ORIGINATOR_NON_DELIVERY_REPORT;
    struct mts_envelope envelope = {.priority = MTS_NORMAL};

    if (run->sent_as)
        envelope = *run->sent_as;
    *to = (struct mts_recipient){
        .name.address = *run->to, .number = 1, .indicators.octets = slice_make(&requests, 1)};
    if (envelope.recipients.count)
        to->extensions = BER_ITEM(envelope.recipients, struct mts_recipient, 0)->extensions;
    envelope.recipients = (struct ber_list){.items = to, .count = 1};
    envelope.identifier = (struct mts_identifier){.gdi = run->quotas->mta->settings->identity.gdi,
                                                  .local = SLICE_LIT("dry run")};
    if (!envelope.content_type.which)
        envelope.content_type =
            (struct mts_content_type){.which = MTS_CONTENT_BUILT_IN, .built_in = MTS_CONTENT_P22};
    return envelope;
}

static int add_arrival(struct mta_dry_run *run)
{
    struct mts_recipient *to = arena_alloc(run->arena, sizeof(*to));
    struct mta_rule_history *history = arena_alloc(run->arena, sizeof(*history));
    struct mts_envelope envelope;
    struct pass *pass;

    if (!to || !history)
        return X4_ENOMEM;
    envelope = make_envelope(run, to);
    pass = add_pass(run, &envelope);
    if (!pass)
        return X4_ENOMEM;
    pass->is_original = true;
    history->source = slice_str(run->source);
    pass->work->next_history.mail_rules = history;
    pass->work->next_history.is_distress = run->is_distress;
    pass->work->routing.source = run->avoids_source ? run->source : NULL;
    pass->work->routing.redirectors = run->redirectors;
    return X4_OK;
}

static int decide_pass(const struct pass *pass, struct mta_decision *decision)
{
    struct mta_work *w = pass->work;
    struct mta_dry_run *run = w->dry_run;

    w->decision = decision;
    w->counters = &decision->counted;
    run->original = pass->is_original ? w : NULL;
    run->is_copy = pass->is_copy;
    run->is_released = mta_mail_rules_release(w);
    while (!w->error && !mta_decide(w))
        ;
    return w->error ? w->error : decision->lookups.error;
}

int mta_dry_run(struct mta_dry_run *run)
{
    struct mta_decision decision; /* All passes share its claims, which are never stored. */
    int error;

    list_init(&run->passes);
    mta_decision_init(&decision, run->quotas->mta, NULL, NULL);
    error = add_arrival(run);
    while (!list_empty(&run->passes)) {
        struct pass *pass = LIST_ITEM(run->passes.next, struct pass, link);

        list_remove(&pass->link);
        if (!error)
            error = decide_pass(pass, &decision);
        mta_work_free(&pass->work);
    }
    mta_decision_free(&decision);
    return error;
}
