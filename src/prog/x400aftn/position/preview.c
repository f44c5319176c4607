/* SPDX-License-Identifier: Apache-2.0 */
/* Previews how a draft message would be transmitted, and lists anything that the channel cannot
 * carry. The draft is processed exactly like a real message, but the result is not stored or
 * sent. */
#include "prog/x400aftn/position/request.h"

#include "base/limits.h"
#include "ipm/types/ats.h"
#include "ipm/write/write.h"
#include "mts/submit.h"
#include "prog/x400aftn/passage/conversion.h"
#include "text/ascii_text.h"
#include "text/control.h"
#include "text/utf8.h"

enum { MESSAGES_SHOWN = 20, UNSUPPORTED_LIST_MAX = 80 };

#define ADD_LINE(list, ...)                                                                        \
    json_array_append_new(json_object_get(r->answer, list), json_sprintf(__VA_ARGS__))

static struct slice field(const json_t *typed, const char *name)
{
    return slice_str(x4_json_text_or(typed, name, ""));
}

/* Lists the distinct characters that the channel cannot carry. Returns NULL if out of memory. */
static const char *list_unsupported(struct request *r, struct slice text,
                                    const struct aftn_text_rules *rules)
{
    const char *unsupported = "";

    while (text.len && unsupported && strlen(unsupported) < UNSUPPORTED_LIST_MAX) {
        struct slice character = text;
        const bool is_control = text_is_control(utf8_next(&text));

        character.len -= text.len;
        if (!(aftn_text_losses(character, rules) & AFTN_LOSS_SIGN))
            continue;
        if (is_control)
            character = SLICE_LIT("(tab or control character)");
        if (!slice_find(slice_str(unsupported), character))
            unsupported = arena_printf(&r->arena, "%s %.*s", unsupported, SLICE_ARG(character));
    }
    return unsupported;
}

static void describe_text(struct request *r, struct slice text, const struct aftn_text_rules *rules)
{
    const unsigned losses = aftn_text_losses(text, rules);
    const char *unsupported = "";

    if (losses & AFTN_LOSS_SIGN)
        unsupported = list_unsupported(r, text, rules);
    if (unsupported && *unsupported)
        ADD_LINE("problems", "The AFTN cannot carry these characters:%s", unsupported);
    else if (losses & AFTN_LOSS_SIGN)
        ADD_LINE("problems",
                 "The text must not contain the AFTN control sequences ZCZC NNNN +:+: ,,,, "
                 "or end with QTA QTA");
    if (losses & AFTN_LOSS_LETTER)
        ADD_LINE("notes", "Lower-case letters are converted to upper case.");
    if (losses & AFTN_LOSS_LINE)
        ADD_LINE("notes", "Lines of more than %zu characters are wrapped.", rules->line_max);
}

static void show_messages(struct request *r, const struct aftn_message *messages, size_t count)
{
    if (count > 1)
        ADD_LINE("notes", "The text will be sent as %zu messages.", count);
    for (size_t n = 0; n < count && n < MESSAGES_SHOWN; n++) {
        struct buf line;
        size_t len = 0;

        buf_init(&line, POSITION_ARENA);
        aftn_write(&messages[n], AFTN_IA5, &line);
        for (size_t i = 0; i < line.len; i++) {
            if (line.p[i] >= ' ' || line.p[i] == '\n' || line.p[i] == '\t')
                line.p[len++] = line.p[i];
        }
        ADD_LINE("messages", "%.*s", SLICE_ARG(slice_trim(slice_make(line.p, len), "\n")));
        buf_free(&line);
    }
}

static int preview_command(struct request *r)
{
    struct draft d = {.cause = NULL};
    struct aftn_message *parts = &d.m;
    struct topic t;
    const int error = command_dry_run(r, &t, &d);
    const struct aftn_text_rules rules = draft_text_rules(r, &d);
    int count = 1;

    describe_text(r, slice_str(draft_typed(r, "text")), &rules);
    if (error)
        return error;
    if (d.caveat)
        ADD_LINE("problems", "The message will be sent, but %s.", d.caveat);
    if (!d.into_amhs)
        count = aftn_split(&d.m, &rules, &r->arena, &parts);
    if (count < 0)
        return count;
    show_messages(r, parts, (size_t)count);
    return X4_OK;
}

/* ---- a message that is composed in a mailbox ------------------------------------------------- */

static int compose_content(struct request *r, struct slice *out)
{
    const struct slice time = field(r->command, "filing-time");
    const struct ipm_new_part text = {IPM_PART_TEXT, field(r->command, "text")};
    struct ats ats = {.priority = ats_priority_find(field(r->command, "priority")),
                      .optional_data = field(r->command, "optional-data"),
                      .is_extended = x4_json_flag(r->command, "extended")};
    const struct ipm_message m = {.this_ipm.local = "preview",
                                  .to = {&(struct ipm_person){.free_form_name = "AFTN"}, 1},
                                  .ats = &ats,
                                  .parts = &text,
                                  .part_count = 1};
    struct buf content;

    if (!ats.priority)
        return why_set(&r->why, X4_EINVAL, "the AFTN requires the priority SS, DD, FF, GG or KK");
    if (x4_json_flag(r->command, "has-files"))
        return why_set(&r->why, X4_EINVAL,
                       "the AFTN does not support attachments or forwarded messages");
    if (!ats.is_extended && !text_is_ascii(text.data))
        return why_set(&r->why, X4_EINVAL, "the basic ATS service supports only ASCII");
    if (time.len && !ats_is_filing_time(time))
        return why_set(&r->why, X4_EINVAL, "the filing time must be DDHHMM, such as 181030");
    ats_file_at(&ats, time.len ? ats_filing_moment(time, clock_wall_ms()) : clock_wall_ms());
    buf_init(&content, POSITION_ARENA);
    buf_fail(&content, ipm_compose(&m, &content));
    *out = arena_keep(&r->arena, &content);
    return out->p ? X4_OK : why_set(&r->why, X4_EINVAL, "the optional data is too long or invalid");
}

static const struct or_name *name_of(struct request *r, const json_t *address)
{
    struct or_name *name = arena_array(&r->arena, 1, sizeof(*name));

    if (!name || !json_is_string(address))
        return NULL;
    if (or_name_parse(slice_str(json_string_value(address)), &r->arena, name, NULL))
        return NULL;
    return name;
}

static int compose_envelope(struct request *r, struct mts_apdu *out)
{
    const json_t *to = json_object_get(r->command, "to");
    struct mts_submit_recipient *all = arena_array(&r->arena, json_array_size(to), sizeof(*all));
    const struct mts_submission s = {
        .own = &r->settings->own,
        .identifier = {.gdi = r->settings->own.gdi, .local = SLICE_LIT("preview")},
        .now_ms = clock_wall_ms(),
        .originator = name_of(r, json_object_get(r->command, "from")),
        .recipients = all,
        .recipient_count = json_array_size(to),
        .content_type = {.which = MTS_CONTENT_BUILT_IN, .built_in = MTS_CONTENT_P22},
        .deferred_ms = MTS_NO_TIME,
        .latest_ms = MTS_NO_TIME};
    bool is_valid = all && s.originator && s.recipient_count;
    struct buf stored;

    for (size_t i = 0; is_valid && i < s.recipient_count; i++) {
        all[i] = (struct mts_submit_recipient){.name = name_of(r, json_array_get(to, i)),
                                               .report = MTS_NON_DELIVERY_REPORT};
        is_valid = all[i].name != NULL;
    }
    if (!is_valid)
        return why_set(&r->why, X4_EINVAL, "'from' and 'to' must be O/R addresses");
    buf_init(&stored, LIMIT_ENVELOPE);
    buf_fail(&stored, mts_submit(&s, &stored));
    return mts_apdu_decode(arena_keep(&r->arena, &stored), &r->arena, out, NULL);
}

static int preview_mail(struct request *r)
{
    const struct mtcu_arrival now = {clock_wall_ms()};
    struct mts_apdu apdu;
    struct conversion c;
    int error = conversion_begin(&c, r->g, now.time_ms);

    if (!error)
        error = compose_envelope(r, &apdu);
    if (!error)
        error = compose_content(r, &apdu.message.content);
    if (!error)
        error = mtcu_to_aftn(&c.mtcu, &apdu, now, &r->arena, &c.result);
    if (!error && c.result.is_refused)
        ADD_LINE("problems", "At the gateway, the message would be %s.", c.result.action);
    for (size_t i = 0; !error && i < c.result.case_count; i++) {
        if (c.result.cases[i].kind == MTCU_OPTIONAL_DATA)
            ADD_LINE("problems", "The AFTN cannot carry the optional data unchanged.");
    }
    if (field(r->command, "subject").len)
        ADD_LINE("problems", "The AFTN cannot carry the subject.");
    if (!error)
        show_messages(r, c.result.messages, c.result.message_count);
    conversion_end(&c);
    return error;
}

int answer_preview(struct request *r)
{
    const struct aftn_text_rules rules = channel_text_rules(r->g);
    const json_t *draft = json_object_get(r->command, "draft");
    bool is_rejected;
    int error;

    r->answer = json_pack("{s:[], s:[], s:[]}", "messages", "problems", "notes");
    if (!draft)
        describe_text(r, field(r->command, "text"), &rules);
    error = draft ? preview_command(r) : preview_mail(r);
    is_rejected = error == X4_EINVAL || error == X4_ESTATE;
    if (!is_rejected || !*r->why.text)
        return error;
    if (ADD_LINE("problems", "The message cannot be sent: %s.", r->why.text))
        return error;
    return X4_OK;
}
