/* SPDX-License-Identifier: Apache-2.0 */
/* Makes the copy for a mail rule with the action "copy". The originator must not learn of the copy,
 * and the copy must not affect the original's recipients.
 *
 * It is a courtesy copy (redirect.h), which requests no report, with two differences. First, it has
 * its own identifier, so that no MTA takes the original for a duplicate of the copy, or the copy's
 * failure for that of the original. Second, it is redirected from an address of this site, the
 * "copier", and not from the recipient, who may be elsewhere. Other MTAs send their reports to
 * that address (send/courtesy_copy.c), and report/report.c absorbs them. */
#include "conf/directory/former_names.h"
#include "mta/config/identifiers.h"
#include "mta/decide/decide.h"
#include "mta/decide/mail_rules.h"
#include "mta/decide/redirect.h"
#include "mta/dedup/claim.h"
#include "mta/report/report.h"
#include "mta/retain/track.h"
#include "mta/work/rule_matches.h"
#include "mts/amend.h"
#include "mts/copy_identifier.h"

/* Returns false if the message has already been copied to the rule's target: by the rule with this
 * name, or by any rule if the name is NULL. That may have been for another recipient, before a
 * hold, or when the peer first sent the message. */
static bool claim_copy(struct mta_work *w, const struct conf_rule *rule, const char *name)
{
    return mta_claim_add(w, (struct mta_claim){.fact = MTA_FACT_COPIED,
                                               .address = &rule->target_name.address,
                                               .passage = name,
                                               .bare = true});
}

/* Returns true for a copy, ours or another site's, of a content that the target has been sent. Two
 * sites that copy to each other would otherwise never stop. The identifier alone is not enough,
 * because a peer could choose one that exempts its mail from copying. */
static bool is_returning_copy(struct mta_work *w, const struct conf_rule *rule)
{
    const struct slice parts[] = {SLICE_LIT("copied to"), slice_str(rule->target),
                                  w->next_history.checksum};
    uint8_t mark[MTA_DIGEST] = {0};

    if (mta_digest_of(parts, sizeof(parts) / sizeof(parts[0]), mark))
        w->error = X4_ENOMEM;
    if (mts_is_copy_identifier(mta_work_envelope(w)->identifier.local) &&
        mta_lookup_mark(mta_work_lookups(w), mark))
        return true;
    mta_lookups_use(mta_work_lookups(w), mark, MTA_DIGEST_PUT,
                    mta_wall(w->mta) + w->mta->settings->duplicate_ms);
    return false;
}

/* The recipient's other extensions remain, because they may include a security label. */
static int address_copy(struct mta_work *w, const struct conf_rule *rule, struct mts_recipient *to)
{
    static const uint8_t least_requests =
        0x80 >> MTS_RESPONSIBILITY | 0x80 >> MTS_ORIGINATING_MTA_NON_DELIVERY_REPORT;
    char now[MTS_UTCTIME_LEN + 1];
    struct mts_redirection step = {.intended.name = w->mta->settings->rule_copier,
                                   .intended.time = mts_utctime_print(mta_wall(w->mta), now),
                                   .reason = MTS_REDIRECT_RECIPIENT_ASSIGNED};
    const struct ber_list history = {.items = &step, .count = 1};
    const int error =
        mts_extension_set(&to->extensions, MTS_EXT_REDIRECTION_HISTORY, &history, w->arena);

    if (error)
        return error;
    to->raw = SLICE_NONE;
    to->name = rule->target_name;
    to->number = 1;
    to->indicators = (struct ber_bits){.octets = slice_make(&least_requests, 1)};
    to->explicit_conversion.present = false;
    return mts_extension_set(&to->extensions, MTS_EXT_ORIGINATOR_REQUESTED_ALTERNATE_RECIPIENT,
                             NULL, w->arena);
}

static void track_copy(struct mta_work *w, const struct conf_rule *rule,
                       const struct mts_identifier *id)
{
    struct buf text;

    buf_init(&text, LIMIT_ORADDR_TEXT);
    mts_identifier_print(id, &text);
    mta_track_work(w, "rule-copied",
                   json_pack("{s:s, s:s, s:s*}", "rule", rule->object->dn, "to",
                             mta_name_text(w->arena, &rule->target_name, false), "copy",
                             buf_cstr(&text)));
    buf_free(&text);
}

static int identify_copy(struct mta_work *w, struct mts_identifier *id)
{
    if (!w->dry_run)
        return mta_new_copy_identifier(w->mta, w->arena, id);
    *id = (struct mts_identifier){
        .gdi = id->gdi,
        .local = slice_str(arena_printf(w->arena, "%lld", (long long)++w->dry_run->last_id))};
    return id->local.len ? X4_OK : X4_ENOMEM;
}

static int send_copy(struct mta_work *w, uint32_t i, const struct conf_rule *rule)
{
    const unsigned unwanted =
        0x80u >> MTS_CONTENT_RETURN_REQUEST | 0x80u >> MTS_ALTERNATE_RECIPIENT_ALLOWED;
    struct mts_envelope envelope = *mta_work_envelope(w);
    struct mts_recipient recipient = *mta_work_fields(w, i);
    const uint8_t indicators = (uint8_t)(mts_first_bits(&envelope.indicators) & ~unwanted);
    int error = address_copy(w, rule, &recipient);

    envelope.indicators = (struct ber_bits){.octets = slice_make(&indicators, 1)};
    envelope.recipients = (struct ber_list){.items = &recipient, .count = 1};
    if (!error)
        error = identify_copy(w, &envelope.identifier);
    if (!error)
        error = mta_decide_courtesy_copy(w, &envelope, rule->object, mta_is_in_circle(w, i, true));
    if (error == X4_ENOMEM)
        w->error = error;
    if (error)
        return error;
    track_copy(w, rule, &envelope.identifier);
    mta_bounce_note_copy(w, rule->object->dn, envelope.identifier.local);
    return X4_OK;
}

static void withhold_copy(struct mta_work *w, const struct conf_rule *rule, const char *why)
{
    mta_track_work(w, "rule-copy-withheld",
                   json_pack("{s:s, s:s}", "rule", rule->object->dn, "why", why));
    MTA_WORK_EVENT(w, EVENT_RULE_COPY_WITHHELD, EV_STR("mts-id", w->mts_id),
                   EV_STR("rule", conf_dn_leaf(rule->object->dn)), EV_STR("detail", why));
}

void mta_rule_copy(struct mta_work *w, uint32_t i, const struct conf_rule *rule)
{
    const char *name = directory_lasting_name(mta_directory(w->mta), rule->object->dn);

    if (w->kind != STORE_MESSAGE || !claim_copy(w, rule, name))
        return;
    mta_rule_matches_note(w, rule->object);
    if (!claim_copy(w, rule, NULL) || is_returning_copy(w, rule) || !mta_dry_run_may_branch(w))
        return;
    if (mta_redirect_is_prohibited(w))
        withhold_copy(w, rule, "the originator has prohibited redirection");
    else if (send_copy(w, i, rule) != X4_OK)
        withhold_copy(w, rule, "the envelope or its trace would be too large");
}
