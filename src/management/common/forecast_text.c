/* SPDX-License-Identifier: Apache-2.0 */
/* Turns a forecast into JSON and a phrase (forecast_text.h). */
#include "management/common/forecast_text.h"

#include "base/limits.h"
#include "conf/directory/rules/rules.h"
#include "management/common/common.h"
#include "management/common/printing.h"
#include "mta/config/lists.h"

enum { NAMES_SHOWN = 3, ENDS_LISTED = 20 }; /* for each outcome */

enum outcome { REACHED, BOUNCED, COPIED, COPY_LOST, OUTCOMES };

static const struct {
    const char *name, *words;
} outcomes[OUTCOMES] = {[REACHED] = {"reached", "goes to"},
                        [BOUNCED] = {"bounced", "bounces for"},
                        [COPIED] = {"copied", "is copied to"},
                        [COPY_LOST] = {"copy-lost", "cannot be copied to"}};

struct description {
    const struct directory *directory;
    const struct mta_forecast *forecast;
    struct arena *arena;
    struct buf text;
    json_t *ends, *totals;
    json_t *names; /* of the recipients with the current outcome */
};

const char *forecast_end_name(const struct directory *directory, const struct mta_forecast_end *end,
                              struct arena *arena)
{
    struct mta_party party;
    const char *text;

    if (end->internet_address)
        return end->internet_address;
    if (mta_party_of(directory, &(struct or_name){.address = end->address}, arena, &party) ==
            X4_OK &&
        party.object)
        return conf_dn_leaf(party.object->dn);
    text = or_address_text(&end->address, OR_TEXT_A, arena);
    return text ? text : "?";
}

static enum outcome outcome_of(const struct mta_forecast_end *end)
{
    if (end->is_copy)
        return end->why ? COPY_LOST : COPIED;
    return end->why ? BOUNCED : REACHED;
}

/* Several members may forward their mail to the same recipient. */
static bool is_repeated(struct description *d, const struct mta_forecast_end *end)
{
    const char *name = forecast_end_name(d->directory, end, d->arena);

    if (json_object_get(d->names, name))
        return true;
    if (json_object_set_new_nocheck(d->names, name, json_true()))
        buf_fail(&d->text, X4_ENOMEM);
    return false;
}

static void describe_outcome(struct description *d, enum outcome outcome)
{
    const char *why = NULL;
    size_t count = 0;

    d->names = json_object();
    for (const struct mta_forecast_end *end = d->forecast->ends; end; end = end->next) {
        if (outcome_of(end) != outcome || is_repeated(d, end) || ++count > ENDS_LISTED)
            continue;
        if (json_array_append_new(d->ends, json_pack("{s:o, s:s, s:s*, s:s*}", "address",
                                                     control_address(&end->address), "outcome",
                                                     outcomes[outcome].name, "to", end->dn, "why",
                                                     end->why)))
            buf_fail(&d->text, X4_ENOMEM);
        if (count > NAMES_SHOWN)
            continue;
        if (count == 1)
            buf_printf(&d->text, "%s%s ", d->text.len ? ", and " : "", outcomes[outcome].words);
        else
            buf_text(&d->text, ", ");
        buf_text(&d->text, forecast_end_name(d->directory, end, d->arena));
        if (!slice_eq(slice_str(why), slice_str(end->why)))
            buf_printf(&d->text, " (%s)", end->why);
        why = end->why;
    }
    json_decref(d->names);
    if (count > NAMES_SHOWN)
        buf_printf(&d->text, " and %zu more", count - NAMES_SHOWN);
    if (json_object_set_new(d->totals, outcomes[outcome].name, json_integer((json_int_t)count)))
        buf_fail(&d->text, X4_ENOMEM);
}

/* Returns false if the result may depend on something that was not asked or followed. */
static bool describe_doubts(struct description *d)
{
    const struct mta_forecast *f = d->forecast;
    const struct mta_forecast_end *end = f->ends;

    while (end && (end->why || !end->closed_gateway))
        end = end->next;
    if (end)
        buf_printf(&d->text,
                   ". The gateway %s relays to %s only for some senders (relay-from), because the "
                   "address is not in its local-domains",
                   conf_dn_leaf(end->closed_gateway->dn), end->internet_address);
    if (f->possible)
        buf_printf(&d->text, ". The rule %s may also apply", conf_dn_leaf(f->possible->object->dn));
    if (f->is_partial)
        buf_text(&d->text, ". Further list members were not tested");
    if (f->may_be_spoofed)
        buf_text(&d->text, ". Restrictions may also reject the sender as spoofed");
    return !end && !f->may_be_spoofed && !f->possible && !f->is_partial;
}

json_t *forecast_json(const struct directory *directory, const struct mta_forecast *f,
                      struct arena *arena)
{
    struct description d = {directory, f, arena, .ends = json_array(), .totals = json_object()};
    const char *held_by = f->held_by ? f->held_by->object->dn : NULL;
    const bool is_direct = f->ends && f->ends->is_direct && !f->ends->next &&
                           (f->ends->why || !f->ends->closed_gateway);
    const char *text;
    bool is_certain;

    buf_init(&d.text, LIMIT_ENVELOPE);
    for (enum outcome outcome = REACHED; outcome < OUTCOMES; outcome++)
        describe_outcome(&d, outcome);
    if (is_direct && f->ends->why) { /* The reader already knows the recipient. */
        buf_reset(&d.text);
        buf_printf(&d.text, "bounces: %s", f->ends->why);
    }
    if (!f->ends)
        buf_text(&d.text, f->is_partial ? "goes to a list" : "reaches nobody");
    is_certain = describe_doubts(&d);
    text = arena_keep_str(arena, &d.text);
    if (text && held_by)
        text = arena_printf(arena, "is held by the rule %s. After its release it %s",
                            conf_dn_leaf(held_by), text);
    return json_pack("{s:o, s:o, s:s*, s:b, s:b, s:s}", "recipients", d.ends, "totals", d.totals,
                     "held-by", held_by, "certain", is_certain, "direct", is_direct, "text", text);
}
