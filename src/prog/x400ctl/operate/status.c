/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl status" shows the health status, the active alerts, and commands for investigating them.
 * The status and the alerts come from the daemon, so they match the web console. */
#include "prog/x400ctl/operate/operate.h"

#include "base/duration.h"
#include "base/size_text.h"
#include "base/words.h"
#include "conf/directory/directory.h"

#include <string.h>

enum { ALERTS_SHOWN = 6, COMMANDS_SUGGESTED = 2 };

/* The "matters" member of a status is the list of alerts. It is added by cmd_status(), not by the
 * daemon. */

/* ---- the listing ----------------------------------------------------------------------------- */

static void show_each(const json_t *faults, const char *label)
{
    JSON_FOR(fault, faults)
        print_line(stdout, "%s: %s %s: %s", label, x4_json_text(fault, "kind"),
                   x4_json_text(fault, "object"), x4_json_text(fault, "text"));
}

static void show_faults(const json_t *json)
{
    show_each(json_object_get(json, "problems"), "PROBLEM");
}

static void warn_of_file(const json_t *file, const char *kind, const char *dn, const char *effect)
{
    const char *fault = x4_json_text(file, "problem");

    print_line(stdout, "WARNING: %s %s: %s%s %s %s%s", kind, dn, effect,
               x4_json_text(file, "attribute"), x4_json_text(file, "file"),
               fault ? "cannot be used: " : "has expired", fault ? fault : "");
}

/* Certificate problems are not reported as faults, because a cluster manager would then restart or
 * move the MTA, which would not help. */
static void show_certificates(const json_t *status)
{
    JSON_FOR(file, json_object_get(status, "certificates")) {
        const json_t *connectors = json_object_get(file, "connectors");
        const bool in_use = x4_json_flag(file, "in-use");
        const bool has_ended = json_object_get(file, "ends-ms") &&
                               x4_json_int(file, "ends-ms") <= x4_json_int(status, "now-ms");
        const bool needs_warning = has_ended || x4_json_text(file, "problem");

        JSON_FOR(dn, connectors) {
            warn_of_file(file, "connector", json_string_value(dn),
                         "has no usable certificate, so TLS connections fail: ");
        }
        if (!connectors && needs_warning)
            warn_of_file(file, "file of", x4_json_text(file, "object"),
                         in_use && !has_ended ? "the previously loaded version is still in use: "
                                              : "");
    }
}

static void list_faults_and_warnings(const json_t *status)
{
    show_faults(status);
    show_each(json_object_get(status, "warnings"), "WARNING");
    show_certificates(status);
}

static void list(const json_t *status)
{
    json_t *rest = json_copy((json_t *)(uintptr_t)status);
    json_t *used = json_object_get(json_object_get(status, "disk"), "used");

    if (free_mib(status) == -1) {
        json_object_set_new(rest, "disk", json_string("no database-limit is set"));
        if (used)
            json_object_set(rest, "used", used);
    }
    show_members_except(rest, "problems|warnings|verdict|matters");
    json_decref(rest);
}

/* ---- what to do ------------------------------------------------------------------------------ */

/* The commands for the actions that an alert suggests. None of them changes more than its
 * description says, and commands that affect many items are dry runs. */
static const struct offer_command {
    const char *action, *why, *word[4];
    enum { NOTHING, OBJECT, WITH } argument;
} offer_commands[] = {
    {"test", "test the connection now", {"ping"}, OBJECT},
    {"enable", "enable the connector", {"connector", "enable"}, OBJECT},
    {"resume", "resume outbound mail", {"connector", "resume"}, OBJECT},
    {"edit", "show the settings", {"show"}, OBJECT},
    {"queue", "list queued messages", {"queue", "list", "--filter"}, WITH},
    {"release",
     "preview releasing the messages",
     {"queue", "release", "--dry-run", "--filter"},
     WITH},
    {"reroute",
     "preview rerouting the messages",
     {"queue", "reroute", "--dry-run", "--filter"},
     WITH},
    {"events", "show the events", {"events", "--filter"}, WITH},
    {"track", "see the messages", {"track", "--filter"}, WITH},
    {"mailbox", "list the mailbox's entries", {"mailbox", "list"}, OBJECT},
    {"certificates", "see the certificates", {"certificates"}, NOTHING},
    {"aftn-cases", "see the cases", {"aftn", "cases", "--gateway"}, OBJECT},
    {"aftn-channel", "see the channel", {"aftn", "status"}, NOTHING},
    {"cluster", "see the nodes", {"node", "list"}, NOTHING},
};

/* Events stay on the list until they are acknowledged. Their filter has the connector's DN, of
 * which the name is enough. */
static void suggest_events(const char *filter, const char *dn)
{
    const char *at = dn ? strstr(filter, dn) : NULL;
    char text[PATH_MAX_LEN];

    if (at) {
        snprintf(text, sizeof(text), "%.*s%s%s", (int)(at - filter), filter, conf_dn_leaf(dn),
                 at + strlen(dn));
        filter = text;
    }
    suggest_command("show the events", "events", "--filter", filter, NULL);
    suggest_command("acknowledge the events", "events", "ack", "--filter", filter, NULL);
}

static const char *offer_argument(const struct offer_command *c, const char *dn, const char *with)
{
    if (c->argument == WITH)
        return with;
    if (c->argument != OBJECT || !dn)
        return NULL;
    /* "show" accepts objects of any class, so a short name could be ambiguous. */
    return strcmp(c->word[0], "show") == 0 ? dn : conf_dn_leaf(dn);
}

/* Suggests the command for an action that an alert offers. Returns false if there is none. */
static bool suggest_offer(const json_t *alert, const json_t *offer)
{
    const char *dn = x4_json_text(alert, "object");
    const char *with = x4_json_text(offer, "with");

    if (x4_json_text_is(offer, "action", "command")) {
        print_advice(with);
        return true;
    }
    if (dn && with && x4_json_text_is(offer, "action", "add-host")) {
        suggest_command("accept this address", "set", conf_dn_leaf(dn),
                        phrase_of("remote-hosts+=%s", with).text, NULL);
        return true;
    }
    if (with && x4_json_text_is(offer, "action", "events") && json_object_get(alert, "event")) {
        suggest_events(with, dn);
        return true;
    }
    for (size_t i = 0; i < sizeof(offer_commands) / sizeof(offer_commands[0]); i++) {
        const struct offer_command *c = &offer_commands[i];
        const char *word[5] = {c->word[0], c->word[1], c->word[2], c->word[3]};
        const char *argument = offer_argument(c, dn, with);
        size_t count = 0;

        if (!x4_json_text_is(offer, "action", c->action))
            continue;
        if (c->argument != NOTHING && !argument)
            continue;
        while (count < 4 && word[count])
            count++;
        word[count] = argument;
        suggest_command(c->why, word[0], word[1], word[2], word[3], word[4], NULL);
        return true;
    }
    return false;
}

static bool is_open(const json_t *alert)
{
    return !json_object_get(alert, "solved-ms") && !json_object_get(alert, "part-of") &&
           !x4_json_text_is(alert, "rule", "more");
}

static bool have_same_advice(const json_t *a, const json_t *b)
{
    return json_equal(json_object_get(a, "object"), json_object_get(b, "object")) &&
           json_equal(json_object_get(a, "offers"), json_object_get(b, "offers"));
}

/* Suggests one action for each of the most severe alerts. */
static void advise(const json_t *alerts)
{
    const json_t *previous = NULL;
    size_t suggested = 0;

    JSON_FOR(alert, alerts) {
        if (suggested >= COMMANDS_SUGGESTED || !is_open(alert) || have_same_advice(alert, previous))
            continue;
        previous = alert;
        JSON_FOR(offer, json_object_get(alert, "offers")) {
            if (suggest_offer(alert, offer)) {
                suggested++;
                break;
            }
        }
    }
}

/* ---- the answer ------------------------------------------------------------------------------ */

static const char *tone_of_health(const json_t *verdict)
{
    if (x4_json_text_is(verdict, "level", "ok"))
        return "ok";
    return x4_json_text_is(verdict, "level", "warning") ? "warn" : "bad";
}

static void summarize(const json_t *status, struct verdict *v)
{
    const json_t *verdict = json_object_get(status, "verdict");

    verdict_set(v, tone_of_health(verdict), "%s", x4_json_text_or(verdict, "text", ""));
}

/* An alert that was raised by events describes the past, so it is printed with a time. */
static void print_alert(const json_t *m)
{
    const char *owner = x4_json_text_or(m, "owner", "");
    const char *comment = x4_json_text(m, "comment");
    const struct phrase since = short_time_text(x4_json_int(m, "since-ms"));
    struct phrase when = {""};

    if (json_object_get(m, "event") && x4_json_int(m, "count") > 1)
        when = phrase_of(" (latest of %lld similar events, first at %s)", x4_json_int(m, "count"),
                         since.text);
    else if (json_object_get(m, "event"))
        when = phrase_of(" (at %s)", since.text);
    print_fact(alert_label(m), "%s%s%s%s",
               x4_json_text_or(m, "summary", x4_json_text_or(m, "text", "")), when.text,
               *owner ? "; acknowledged by " : "", owner);
    if (comment && *comment)
        print_fact("", "Comment: %s", comment);
}

static void print_alert_with_symptoms(const json_t *row, const json_t *all)
{
    const char *id = x4_json_text_or(row, "id", "");

    print_alert(row);
    JSON_FOR(part, all) {
        const bool is_plain_event =
            json_object_get(part, "event") && !x4_json_text_is(part, "severity", "warning");
        const bool is_symptom = !is_plain_event && !json_object_get(part, "solved-ms");

        if (is_symptom && x4_json_text_is(part, "part-of", id))
            print_fact("", "%s", x4_json_text_or(part, "summary", ""));
    }
}

/* The text of a fault has no subject of its own. */
static void print_fault(const char *label, const json_t *fault)
{
    print_fact(label, "%s %s: %s", x4_json_text_or(fault, "kind", ""),
               x4_json_text_or(fault, "object", ""), x4_json_text_or(fault, "text", ""));
}

static void print_alerts(const json_t *status)
{
    long long shown = 0;
    long long more = 0;

    JSON_FOR(m, json_object_get(status, "matters")) {
        if (x4_json_text_is(m, "rule", "more")) {
            more += x4_json_int(m, "count");
        } else if (is_open(m) && shown < ALERTS_SHOWN) {
            print_alert_with_symptoms(m, json_object_get(status, "matters"));
            shown++;
        } else if (is_open(m)) {
            more++;
        }
    }
    if (more)
        report_truncation(more, "alerts", "run x400ctl top or x400ctl health");
    JSON_FOR(m, json_object_get(status, "warnings"))
        print_fault("warning", m);
    /* Store, listener and node faults always have an alert, so they are not repeated. Other faults
     * may have none. */
    JSON_FOR(m, json_object_get(status, "problems")) {
        if (!shown || words_index("store|listener|node", x4_json_text_or(m, "kind", "")) < 0)
            print_fault("problem", m);
    }
}

static void put_listeners(const json_t *status, bool of_users, struct buf *text)
{
    JSON_FOR(each, json_object_get(status, "listeners")) {
        if (x4_json_text_is(each, "serves", "users") == of_users)
            buf_printf(text, "%s%s", text->len ? ", " : "", x4_json_text_or(each, "local", "?"));
    }
}

static void print_places(const json_t *status)
{
    struct buf text;

    buf_init(&text, PATH_MAX_LEN);
    JSON_FOR_MEMBER(name, each, json_object_get(status, "nodes"))
        buf_printf(&text, "%s%s %s", text.len ? ", " : "", name, json_string_value(each));
    print_fact("Nodes", "%.*s", SLICE_ARG(buf_view(&text)));
    buf_reset(&text);
    put_listeners(status, false, &text);
    buf_text(&text, text.len ? "" : "no addresses");
    print_fact("Listens on", "%.*s", SLICE_ARG(buf_view(&text)));
    buf_reset(&text);
    put_listeners(status, true, &text);
    if (text.len)
        print_fact("Users", "%lld connected; listening on %.*s", x4_json_int(status, "users"),
                   SLICE_ARG(buf_view(&text)));
    buf_free(&text);
}

static void print_figures(const json_t *status)
{
    static const char *const apart[][2] = {
        {"held", "held"}, {"deferred", "deferred"}, {"quarantine", "in quarantine"}};
    const long long queued = x4_json_int(status, "queued");
    const char *separator = ", of which ";
    struct buf text;

    buf_init(&text, PATH_MAX_LEN);
    if (queued)
        buf_printf(&text, "%lld item%s", queued, plural_s(queued));
    for (size_t i = 0; i < sizeof(apart) / sizeof(apart[0]); i++) {
        if (!x4_json_int(status, apart[i][0]))
            continue;
        buf_printf(&text, "%s%lld %s", text.len ? separator : "", x4_json_int(status, apart[i][0]),
                   apart[i][1]);
        separator = ", ";
    }
    buf_text(&text, text.len ? "" : "empty");
    print_fact("Queue", "%.*s", SLICE_ARG(buf_view(&text)));
    print_fact("Mail", "%lld inbound, %lld outbound, %lld not delivered since startup",
               x4_json_int(status, "received"), x4_json_int(status, "sent"),
               x4_json_int(status, "non-delivered"));
    buf_reset(&text);
    if (free_mib(status) != -1) {
        size_print(free_mib(status) * MIB, &text);
        print_fact("Disk", "%.*s free", SLICE_ARG(buf_view(&text)));
    }
    buf_free(&text);
}

static void print_details(const json_t *status)
{
    const char *detail = x4_json_text_or(json_object_get(status, "verdict"), "detail", "");
    char up[DURATION_TEXT];

    if (*detail)
        print_wrapped(detail, 0);
    print_alerts(status);
    begin_paragraph();
    print_fact("MTA", "%s on node %s, version %s, up %s", x4_json_text_or(status, "mta-name", "?"),
               x4_json_text_or(status, "node", "?"), x4_json_text_or(status, "version", "?"),
               duration_text(x4_json_int(status, "uptime-s") * SECOND_MS, up));
    print_places(status);
    print_figures(status);
    if (x4_json_int(status, "last-backup-ms"))
        print_time_fact("Backup", x4_json_int(status, "last-backup-ms"));
    else if (json_object_get(status, "last-backup-ms"))
        print_fact("Backup", "none recorded");
    advise(json_object_get(status, "matters"));
}

int cmd_status(struct ctl *ctl)
{
    static const struct answer_form form = {summarize, print_details, list,
                                            list_faults_and_warnings, VALUE_COLUMN};
    struct request r = request_begin(ctl, "GET", "/v1/status");

    if (args_option(&ctl->args, "check")) {
        if (request_print(&r, show_faults) && json_array_size(json_object_get(r.json, "problems")))
            r.status = EXIT_PROBLEMS;
    } else if (request_send(&r)) {
        if (!ctl->json && output_is_for_people())
            json_object_set(r.json, "matters", fetch(ctl, "/v1/attention", NULL, NULL));
        print_answer(ctl, r.json, &form);
    }
    return request_end(&r);
}
