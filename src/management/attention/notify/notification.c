/* SPDX-License-Identifier: Apache-2.0 */
/* Makes the JSON of a notification. Programs read its list of problems. People read "text", which
 * is the member that the webhooks of Slack, Mattermost, Rocket.Chat and Google Chat show. */
#include "management/attention/notify/outbox.h"

#include "base/duration.h"
#include "management/common/context.h"
#include "text/control.h"
#include "text/utf8.h"

enum { SUMMARY_MAX = 400 }; /* octets */

/* Returns the beginning of a text, with blanks in place of control characters. */
static json_t *one_line(const char *text)
{
    struct slice rest = slice_str(text);
    struct buf line;

    buf_init(&line, 2 * SUMMARY_MAX);
    while (rest.len && line.len < SUMMARY_MAX) {
        const uint32_t code = utf8_next(&rest);

        utf8_put(text_is_control(code) ? ' ' : code, &line);
    }
    buf_text(&line, rest.len ? "..." : "");
    return control_string_of(&line, "");
}

json_t *notification_problem(const char *id, const struct finding *f, int64_t since_ms)
{
    json_t *summary = finding_summary(f);
    json_t *problem = json_pack(
        "{s:s, s:s, s:s, s:s, s:s*, s:o, s:o, s:I}", "id", id, "rule", f->rule->name, "level",
        attention_levels[f->level], "severity", verdict_levels[f->severity], "object", f->object,
        "headline", one_line(f->event ? json_string_value(summary) : f->headline), "summary",
        one_line(json_string_value(summary)), "since-ms", (json_int_t)since_ms);

    json_decref(summary);
    return problem;
}

/* A summary can quote text from an unauthenticated client, such as an MTA name. A chat service must
 * not turn that into a mention, a disguised link or an image. */
static void put_without_markup(struct buf *out, const char *text)
{
    for (; *text; text++) {
        switch (*text) {
        case '<': buf_text(out, "‹"); break;
        case '>': buf_text(out, "›"); break;
        case '[': buf_u8(out, '('); break;
        case ']': buf_u8(out, ')'); break;
        case '`': buf_u8(out, '\''); break;
        case '@': buf_text(out, "(at)"); break;
        default: buf_u8(out, (unsigned char)*text);
        }
    }
}

static bool has_ended(const json_t *problem)
{
    return x4_json_text_is(problem, "state", "ended");
}

static void put_ending(struct buf *out, const json_t *problem)
{
    const char *name = conf_dn_leaf(x4_json_text_or(problem, "object", ""));
    const bool is_deleted = x4_json_text_is(problem, "closed", "deleted");
    const int64_t lasted_ms = x4_json_int(problem, "ended-ms") - x4_json_int(problem, "since-ms");
    char lasted[DURATION_TEXT];

    duration_text(lasted_ms, lasted);
    if (is_deleted || x4_json_text_is(problem, "closed", "disabled")) {
        buf_printf(out, ", closed after %s (“", lasted);
        put_without_markup(out, name);
        buf_printf(out, "” was %s): ", is_deleted ? "deleted or renamed" : "disabled");
    } else {
        buf_printf(out, ", %s after %s: ", x4_json_text_or(problem, "closed", "resolved"), lasted);
    }
}

static void put_line(struct buf *out, const char *mta_name, const json_t *problem, bool in_full)
{
    const char *severity = x4_json_text_or(problem, "severity", "");
    const bool has_summary = in_full && !has_ended(problem);

    put_without_markup(out, mta_name);
    if (has_ended(problem))
        put_ending(out, problem);
    else
        buf_printf(out, ", %s: ", strcmp(severity, "ok") == 0 ? "notice" : severity);
    put_without_markup(out, x4_json_text_or(problem, has_summary ? "summary" : "headline", ""));
}

json_t *notification_new(struct control *c, const json_t *problems)
{
    const char *name = conf_str(mta_server(c->p.mta), "mta-name");
    const size_t count = json_array_size(problems);
    const json_t *first = json_array_get(problems, 0);
    json_t *listed = json_array();
    struct buf subject, text;

    buf_init(&subject, NOTIFICATION_MAX);
    buf_init(&text, NOTIFICATION_MAX);
    for (size_t i = 0; i < count && i < NOTIFICATION_PROBLEMS; i++) {
        json_array_append(listed, json_array_get(problems, i));
        buf_text(&text, i ? "\n" : "");
        put_line(&text, name, json_array_get(problems, i), true);
    }
    if (count > NOTIFICATION_PROBLEMS)
        buf_printf(&text, "\nand %zu more", count - NOTIFICATION_PROBLEMS);
    if (first) {
        put_line(&subject, name, first, false);
    } else {
        put_without_markup(&subject, name);
        buf_text(&subject, ", test: this is a test notification from node ");
        put_without_markup(&subject, c->p.node);
        buf_slice(&text, buf_view(&subject));
    }
    if (count > 1)
        buf_printf(&subject, " (and %zu more)", count - 1);
    return json_pack("{s:o, s:o, s:s, s:s, s:s, s:s, s:I, s:I, s:o}", "text",
                     control_string_of(&text, ""), "subject", control_string_of(&subject, ""),
                     "state", x4_json_text_or(first, "state", "test"), "severity",
                     has_ended(first) ? "ok" : x4_json_text_or(first, "severity", "ok"), "mta-name",
                     name, "node", c->p.node, "time-ms", (json_int_t)mta_wall(c->p.mta), "count",
                     (json_int_t)count, "matters", listed);
}
