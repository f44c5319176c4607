/* SPDX-License-Identifier: Apache-2.0 */
/* Applies an operator's changes to the message that an action proposes, and validates the result.
 */
#include "prog/x400aftn/position/request.h"

#include "aviation/mtcu/mtcu.h"

#include <ctype.h>

const char *draft_typed(const struct request *r, const char *name)
{
    return x4_json_text(json_object_get(r->command, "draft"), name);
}

const char *draft_editable(struct request *r, struct slice text)
{
    char *plain = arena_alloc(&r->arena, text.len + 1);
    size_t len = 0;

    for (size_t i = 0; plain && i < text.len; i++) {
        const uint8_t c = text.p[i];

        if (c != '\r')
            plain[len++] = (char)(c == '\n' || (c >= ' ' && c <= '~') ? c : '?');
    }
    return plain ? plain : "";
}

/* The channel's character set does not limit a received message on its way into the AMHS. */
struct aftn_text_rules draft_text_rules(const struct request *r, const struct draft *d)
{
    struct aftn_text_rules rules = channel_text_rules(r->g);

    if (d->into_amhs && d->cause && d->cause->kept.direction == JOURNAL_IN)
        rules.full_ia5 = true;
    return rules;
}

static void take_capitals(struct request *r, const char *name, struct slice *field)
{
    char *text =
        draft_typed(r, name) ? arena_str(&r->arena, slice_str(draft_typed(r, name))) : NULL;

    for (char *c = text; c && *c; c++)
        *c = (char)(*c == ',' ? ' ' : toupper((uint8_t)*c));
    if (draft_typed(r, name))
        *field = slice_trim(slice_str(text), " \r\n");
}

/* A person can still choose other words, so nothing that was typed becomes a question mark. */
static int fit_texts(struct request *r, struct draft *d, bool keeps_text)
{
    const struct aftn_text_rules rules = draft_text_rules(r, d);
    struct aftn_message *m = &d->m;
    struct slice rest = slice_trim(slice_str(draft_typed(r, "text")), "\r\n");
    struct buf lines, fitted;
    unsigned loss = 0;

    buf_init(&lines, AFTN_OCTETS / 2);
    while (rest.len) {
        buf_slice(&lines, slice_trim(slice_take_until(&rest, '\n'), "\r"));
        buf_text(&lines, rest.len ? "\r\n" : "");
    }
    if (draft_typed(r, "text") && !slice_present(m->text = arena_keep(&r->arena, &lines)))
        return REFUSE("text: longer than %d characters", AFTN_OCTETS / 2);
    if (!keeps_text) {
        buf_init(&fitted, POSITION_ARENA);
        loss = aftn_text_fit(m->text, &rules, &fitted);
        m->text = arena_keep(&r->arena, &fitted);
    }
    if (draft_typed(r, "optional-data")) {
        buf_init(&fitted, POSITION_ARENA);
        loss |= aftn_optional_data_fit(slice_str(draft_typed(r, "optional-data")), &rules, &fitted);
        m->optional_data = arena_keep(&r->arena, &fitted);
        if (m->optional_data.len >
            (aftn_is_distress(m) ? AFTN_OPTIONAL_DATA_SS : AFTN_OPTIONAL_DATA))
            return REFUSE("optional-data: must be at most %d characters (%d for priority SS)",
                          AFTN_OPTIONAL_DATA, AFTN_OPTIONAL_DATA_SS);
    }
    if (loss & AFTN_LOSS_SIGN)
        return REFUSE("text: this channel accepts only %s, and does not allow ZCZC or NNNN",
                      rules.full_ia5 ? "ASCII" : "letters, digits and - ? : ( ) . , ' = / +");
    if (!keeps_text && slice_has_prefix(m->text, "R " MTCU_SOME_TIME))
        return REFUSE(
            "text: enter the filing time of the distress message in place of " MTCU_SOME_TIME);
    return m->text.len || keeps_text ? X4_OK : REFUSE("text: missing");
}

static int check_heading(struct request *r, const struct aftn_message *m)
{
    if (!aftn_is_priority(m->priority))
        return REFUSE("priority: must be SS, DD, FF, GG or KK");
    if (!m->addressee_count)
        return REFUSE("addressees: missing");
    for (size_t i = 0; i < m->addressee_count; i++) {
        if (!aftn_is_address(m->addressees[i]))
            return REFUSE("addressees: '%.*s' is not an eight-letter AFTN address",
                          SLICE_ARG(slice_sub(m->addressees[i], 0, AFTN_LINE)));
    }
    if (!aftn_is_address(m->originator))
        return REFUSE("originator: must be an eight-letter AFTN address");
    if (!aftn_is_filing_time(m->filing_time))
        return REFUSE("filing-time: must be day, hour and minute, as in 181030");
    return X4_OK;
}

/* Whoever may send a message to another address could read it there. */
static int check_changes(struct request *r, const struct action *a)
{
    const size_t changes = json_object_size(json_object_get(r->command, "draft"));
    const char *into = draft_typed(r, "into");

    if (a->effect != SENDS_NEW && changes && !r->sees_contents)
        return why_set(&r->why, X4_EDENIED,
                       "editing a message requires permission to read message contents");
    if (a->effect == SENDS_AGAIN && changes > (draft_typed(r, "addressees") ? 1 : 0))
        return REFUSE("this action can only change the addressees; use the 'correct' action for "
                      "other changes");
    if (a->effect == SENDS_CORRECTED && !changes)
        return REFUSE("no correction specified: change the addressees, the origin or the text");
    if (into && strcmp(into, "aftn") != 0 && strcmp(into, "amhs") != 0)
        return REFUSE("into: must be aftn or amhs");
    return X4_OK;
}

int draft_complete(struct request *r, const struct action *a, struct draft *d)
{
    const bool is_edited = draft_typed(r, "text") || draft_typed(r, "into");
    const bool keeps_text = a->effect != SENDS_NEW && d->cause->form == AFTN_WHOLE && !is_edited;
    int error = check_changes(r, a);
    struct slice to = SLICE_NONE;
    char now[AFTN_TIME + 1];

    if (draft_typed(r, "into"))
        d->into_amhs = strcmp(draft_typed(r, "into"), "amhs") == 0;
    take_capitals(r, "priority", &d->m.priority);
    take_capitals(r, "originator", &d->m.originator);
    take_capitals(r, "filing-time", &d->m.filing_time);
    if (!d->m.filing_time.len)
        d->m.filing_time = arena_dup(&r->arena, aftn_filing_time(clock_wall_ms(), now));
    take_capitals(r, "addressees", &to);
    if (error)
        return error;
    if (draft_typed(r, "addressees")) {
        const bool has_addressees = draft_to(r, d, to);

        if (has_addressees && d->m.addressee_count > AFTN_ADDRESSEES_READ)
            return REFUSE("addressees: at most %d are allowed", AFTN_ADDRESSEES_READ);
    }
    error = check_heading(r, &d->m);
    return error ? error : fit_texts(r, d, keeps_text);
}
