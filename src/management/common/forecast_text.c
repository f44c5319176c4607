/* SPDX-License-Identifier: Apache-2.0 */
/* Turns a forecast into JSON and a phrase (forecast_text.h). */
#include "management/common/forecast_text.h"

#include "base/limits.h"
#include "conf/directory/rules/rules.h"
#include "management/common/common.h"
#include "management/common/printing.h"
#include "mta/config/lists.h"
#include "mta/routing/name_owner.h"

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
    bool is_direct;
    struct buf text;
    json_t *ends, *totals;
    size_t clause_start;     /* in the text */
    json_t *names[OUTCOMES]; /* of the recipients described so far */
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
    json_t *names = d->names[outcome_of(end)];

    if (json_object_get(names, name))
        return true;
    if (json_object_set_new_nocheck(names, name, json_true()))
        buf_fail(&d->text, X4_ENOMEM);
    return false;
}

static void list_end(struct description *d, const struct mta_forecast_end *end)
{
    json_t *json = json_pack(
        "{s:o, s:s, s:s*, s:s*, s:b}", "address", control_address(&end->address), "outcome",
        outcomes[outcome_of(end)].name, "to", end->dn, "why", end->why, "held", end->is_held);

    if (json_array_append_new(d->ends, json))
        buf_fail(&d->text, X4_ENOMEM);
}

static void describe_outcome(struct description *d, enum outcome outcome, bool is_held)
{
    const char *why = NULL;
    size_t count = 0;

    for (const struct mta_forecast_end *end = d->forecast->ends; end; end = end->next) {
        if (outcome_of(end) != outcome || end->is_held != is_held || is_repeated(d, end))
            continue;
        if (json_object_size(d->names[outcome]) <= ENDS_LISTED)
            list_end(d, end);
        if (++count > NAMES_SHOWN)
            continue;
        if (d->is_direct && end->why) { /* The reader already knows the recipient. */
            const bool is_quarantined = strcmp(end->why, MTA_ORIGINATOR_IS_LOCAL) == 0;

            buf_printf(&d->text, "%s: %s", is_quarantined ? "is quarantined" : "bounces", end->why);
            return;
        }
        if (count == 1)
            buf_printf(&d->text, "%s%s ", d->text.len > d->clause_start ? ", and " : "",
                       outcomes[outcome].words);
        else
            buf_text(&d->text, ", ");
        buf_text(&d->text, forecast_end_name(d->directory, end, d->arena));
        if (!slice_eq(slice_str(why), slice_str(end->why)))
            buf_printf(&d->text, " (%s)", end->why);
        why = end->why;
    }
    if (count > NAMES_SHOWN)
        buf_printf(&d->text, " and %zu more", count - NAMES_SHOWN);
}

/* Describes what happens either at once or after the release. Returns false if nothing does. */
static bool describe_stage(struct description *d, bool is_held)
{
    d->clause_start = d->text.len;
    for (enum outcome outcome = REACHED; outcome < OUTCOMES; outcome++)
        describe_outcome(d, outcome, is_held);
    return d->text.len > d->clause_start;
}

static void describe_stages(struct description *d)
{
    const struct mta_forecast *f = d->forecast;
    const bool has_immediate_end = describe_stage(d, false);
    bool has_end = has_immediate_end;

    if (f->held_by) {
        buf_printf(&d->text, "%sis held by the rule %s. After its release it ",
                   has_immediate_end ? ". For the remaining recipients it " : "",
                   conf_dn_leaf(f->held_by->object->dn));
        has_end = describe_stage(d, true);
    }
    if (has_end)
        return;
    if (f->is_partial)
        buf_text(&d->text, "goes to a list");
    else
        buf_text(&d->text, has_immediate_end ? "reaches nobody else" : "reaches nobody");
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
    const char *text;
    bool is_certain;

    d.is_direct = f->ends && f->ends->is_direct && !f->ends->next &&
                  (f->ends->why || !f->ends->closed_gateway);
    buf_init(&d.text, LIMIT_ENVELOPE);
    for (enum outcome outcome = REACHED; outcome < OUTCOMES; outcome++)
        d.names[outcome] = json_object();
    describe_stages(&d);
    for (enum outcome outcome = REACHED; outcome < OUTCOMES; outcome++) {
        const json_int_t total = (json_int_t)json_object_size(d.names[outcome]);

        if (json_object_set_new(d.totals, outcomes[outcome].name, json_integer(total)))
            buf_fail(&d.text, X4_ENOMEM);
        json_decref(d.names[outcome]);
    }
    is_certain = describe_doubts(&d);
    text = arena_keep_str(arena, &d.text);
    return json_pack("{s:o, s:o, s:s*, s:b, s:b, s:s}", "recipients", d.ends, "totals", d.totals,
                     "held-by", held_by, "certain", is_certain, "direct", d.is_direct, "text",
                     text);
}
