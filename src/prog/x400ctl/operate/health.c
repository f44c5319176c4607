/* SPDX-License-Identifier: Apache-2.0 */
/* Implements "x400ctl health", a Nagios-compatible plugin; "acknowledge" and "dismiss", which act
 * on one alert; and "notify test", which tests the notification command and webhook in the node
 * configuration file. */
#include "prog/x400ctl/operate/operate.h"

#include "base/words.h"

/* Nagios plugin exit codes, in the same order as the health status levels. */
enum { PLUGIN_OK, PLUGIN_WARNING, PLUGIN_CRITICAL, PLUGIN_UNKNOWN };
enum { REQUEST_TIMEOUT_S = 4 }; /* for each of two requests; Nagios allows a plugin 10 seconds */

static const char *const states[] = {"OK", "WARNING", "CRITICAL", "UNKNOWN"};

/* Nagios treats everything after a "|" as performance data, so that character is replaced. */
static void print_text(const char *text)
{
    for (; *text; text++) {
        if (*text == '|')
            putchar('/');
        else if (*text == '\n' || *text == '\t')
            putchar(' ');
        else
            putchar(*text);
    }
}

static void print_figures(const json_t *status)
{
    static const char *const gauges[] = {"queued", "held", "quarantine", "associations"};
    const json_t *verdict = json_object_get(status, "verdict");
    const json_t *connectors = json_object_get(verdict, "connectors");
    json_t *alerts = json_object_get(verdict, "matters"), *count;
    const char *level;

    printf(" |");
    for (size_t i = 0; i < sizeof(gauges) / sizeof(*gauges); i++)
        printf(" %s=%lld;;;0", gauges[i], x4_json_int(status, gauges[i]));
    printf(" connectors_passing=%lld;;;0;%lld", x4_json_int(connectors, "passing"),
           x4_json_int(connectors, "all"));
    json_object_foreach(alerts, level, count)
        printf(" matters_%s=%lld;;;0", level, json_integer_value(count));
    if (free_mib(status) != -1)
        printf(" disk_free=%lldMB;;;0", (long long)free_mib(status));
    printf("\n");
}

const char *alert_label(const json_t *alert)
{
    if (!output_is_for_people())
        return x4_json_text_or(alert, "level", "");
    if (x4_json_text_is(alert, "level", "solved"))
        return x4_json_text(alert, "closed") ? "closed" : "resolved";
    return x4_json_text_or(alert, "severity", "");
}

/* Scripts rely on these keywords, so piped output shows the level, not the severity. */
static const char *keyword_of(const json_t *alert)
{
    const json_t *event = json_object_get(alert, "event");

    if (event)
        return x4_json_text_or(event, "severity", "");
    return x4_json_text_or(alert, "level", "");
}

static bool is_open_fault(const json_t *alert)
{
    return !x4_json_text_is(alert, "level", "solved") && !json_object_get(alert, "part-of");
}

static void print_report(int state, const json_t *status, const json_t *alerts)
{
    const json_t *verdict = json_object_get(status, "verdict");

    printf("X400 %s - ", states[state]);
    print_text(x4_json_text_or(verdict, "text", ""));
    printf(". ");
    print_text(x4_json_text_or(verdict, "detail", ""));
    print_figures(status);
    for (size_t i = 0; i < json_array_size(alerts); i++) {
        const json_t *m = json_array_get(alerts, i);

        if (!is_open_fault(m))
            continue;
        printf("%s: ", output_is_for_people() ? alert_label(m) : keyword_of(m));
        print_text(x4_json_text_or(m, "summary", x4_json_text_or(m, "text", "")));
        printf("\n");
    }
}

/* Returns NULL after telling standard error why. */
static json_t *get_answer(struct ctl *ctl, const char *path, int *failure)
{
    struct request r = request_begin(ctl, "GET", "%s", path);

    r.patience_s = REQUEST_TIMEOUT_S;
    return request_fetch(&r, failure);
}

static const char *describe_failure(int exit_status)
{
    switch (exit_status) {
    case EXIT_NO_DAEMON: return "x400d is not responding";
    case EXIT_DENIED: return "Permission to query x400d was denied";
    default: return "x400d returned no health status";
    }
}

static int say_unknown(const struct ctl *ctl, int failure)
{
    const char *why = describe_failure(failure);
    json_t *answer = json_pack("{s:{s:s, s:s}}", "verdict", "level", "unknown", "text", why);

    if (ctl->json)
        print_json(answer);
    else
        print_line(stdout, "X400 %s - %s on %s", states[PLUGIN_UNKNOWN], why, ctl->socket);
    json_decref(answer);
    return PLUGIN_UNKNOWN;
}

int cmd_health(struct ctl *ctl)
{
    int failure = EXIT_DONE;
    json_t *status = get_answer(ctl, "/v1/status", &failure);
    json_t *alerts;
    json_t *verdict = json_object_get(status, "verdict");
    const int state = words_index("ok|warning|critical", x4_json_text_or(verdict, "level", ""));

    if (state < PLUGIN_OK || state > PLUGIN_CRITICAL)
        return say_unknown(ctl, failure);
    /* The health status is reported even if the alerts cannot be fetched. */
    alerts = get_answer(ctl, "/v1/attention", &failure);
    if (ctl->json)
        print_json(keep(ctl, json_pack("{s:O, s:O*}", "verdict", verdict, "matters", alerts)));
    else
        print_report(state, status, alerts);
    return state;
}

static void show_dismissal(const json_t *answer)
{
    (void)answer;
    print_line(stdout, "The alert is dismissed. New failures will raise it again.");
}

static void show_acknowledgement(const json_t *answer)
{
    print_line(stdout, "The alert is acknowledged%s",
               json_object_get(answer, "owner") ? ". It remains active until the fault is resolved."
                                                : " and closed.");
}

static bool can_dismiss(const json_t *alert)
{
    return find_item(json_object_get(alert, "offers"), "action", "dismiss") != NULL;
}

/* Applies the action to the only eligible alert that matches the command's argument. */
static int act_on_alert(struct ctl *ctl, const char *action, bool (*is_eligible)(const json_t *),
                        void (*show)(const json_t *))
{
    const char *words = ctl->args.word[0];
    const char *id = NULL;
    int status = EXIT_DONE;
    json_t *all = get_answer(ctl, "/v1/attention", &status);
    size_t count = 0;
    struct request r;

    if (!all)
        return status;
    JSON_FOR(alert, all) {
        const bool matches = x4_json_text_is(alert, "id", words) ||
                             strcasestr(x4_json_text_or(alert, "headline", ""), words) ||
                             strcasestr(x4_json_text_or(alert, "summary", ""), words);

        if (matches && is_eligible(alert)) {
            id = x4_json_text(alert, "id");
            count++;
        }
    }
    if (count == 0)
        return complain(EXIT_REFUSED, "no alert that you can %s matches '%s'; see x400ctl health",
                        action, words);
    if (count > 1)
        return complain(
            EXIT_REFUSED,
            "%zu alerts match '%s'; specify more of the alert text shown by x400ctl health", count,
            words);
    r = request_begin(ctl, "POST", "/v1/attention");
    request_set_json(&r, json_pack("{s:s, s:b, s:s*}", "id", id, action, true, "comment",
                                   args_option(&ctl->args, "comment")));
    return request_show(&r, show);
}

int cmd_acknowledge(struct ctl *ctl)
{
    return act_on_alert(ctl, "acknowledge", is_open_fault, show_acknowledgement);
}

int cmd_dismiss(struct ctl *ctl)
{
    return act_on_alert(ctl, "dismiss", can_dismiss, show_dismissal);
}

static void show_test(const json_t *results)
{
    for (size_t i = 0; i < json_array_size(results); i++) {
        const json_t *result = json_array_get(results, i);
        const char *error = x4_json_text(result, "error");

        print_line(stdout, "The %s %s%s", x4_json_text_or(result, "channel", ""),
                   error ? "failed: " : "accepted the test notification.", error ? error : "");
    }
}

int cmd_notify_test(struct ctl *ctl)
{
    struct request r = request_begin(ctl, "POST", "/v1/notifications/test");

    request_add(&r, "node", ctl->args.word_count ? ctl->args.word[0] : NULL);
    request_print(&r, show_test);
    for (size_t i = 0; r.status == EXIT_DONE && i < json_array_size(r.json); i++) {
        if (x4_json_text(json_array_get(r.json, i), "error"))
            r.status = EXIT_REFUSED;
    }
    return request_end(&r);
}
