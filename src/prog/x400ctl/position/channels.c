/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl aftn status" shows each channel with its numbers. This file also has what the other
 * commands need to ask one gateway or all of them. */
#include "prog/x400ctl/position/position.h"

#include "conf/schema/dn.h"
#include "prog/x400ctl/request/paging.h"

enum { PAGES_IN_SILENCE = 25 }; /* A gateway searches for 0.2 s for each page. */

struct request position_get(struct ctl *ctl, const char *list, const char *id, const char *gateway)
{
    struct request r = request_begin(ctl, "GET", "/v1/aftn/%s/%s", list, id);

    if (!value_is_id(id))
        r.status = complain(EXIT_USAGE, "invalid number '%s'; see x400ctl aftn %s", id,
                            strcmp(list, "cases") == 0 ? "cases" : "find");
    request_add(&r, "gateway", gateway);
    return r;
}

static void print_progress(const json_t *page)
{
    if (x4_json_int(page, "reached-ms") && x4_json_text(page, "next"))
        complain(0, "still searching (reached %s); add since: or an address to speed up the search",
                 zoned_time_text(x4_json_int(page, "reached-ms")).text);
}

static int urgency_of(const json_t *item)
{
    return json_object_get(item, "closed")
               ? 0
               : x4_json_flag(item, "alarm") + x4_json_flag(item, "distress");
}

static bool comes_before(const json_t *a, const json_t *b)
{
    if (urgency_of(a) != urgency_of(b))
        return urgency_of(a) > urgency_of(b);
    return x4_json_int(a, "time-ms") > x4_json_int(b, "time-ms");
}

/* Each gateway's list is in order already, so an item belongs at or behind the place that is
 * returned for the one before it. */
static size_t merge(json_t *items, size_t at, json_t *item)
{
    while (at < json_array_size(items) && !comes_before(item, json_array_get(items, at)))
        at++;
    json_array_insert(items, at, item);
    return at + 1;
}

/* Ends the request. label is the name that the items get, or NULL. */
static int gather_from(struct request *r, const char *label, json_t *found)
{
    int64_t missing = args_int(&r->ctl->args, "limit", POSITION_ROWS);
    size_t at = 0;

    for (unsigned pages = 1; missing > 0 && request_next_page(r, "cursor"); pages++) {
        if (pages % PAGES_IN_SILENCE == 0 &&
            json_array_size(json_object_get(r->json, "items")) < POSITION_ROWS)
            print_progress(r->json);
        json_object_set(found, "tracking", json_object_get(r->json, "tracking"));
        JSON_FOR(item, json_object_get(r->json, "items")) {
            json_object_set_new(item, "gateway", json_string(label));
            if (missing-- > 0)
                at = merge(json_object_get(found, "items"), at, item);
        }
    }
    if (missing < 0 || (!missing && x4_json_text(r->json, "next")))
        complain(0, "there may be more results%s%s; increase --limit", label ? " at " : "",
                 label ? label : "");
    return request_end(r);
}

/* A gateway that does not answer is reported, and does not hide what the others have. */
json_t *position_gather(struct ctl *ctl, const char *path, const char *filter, int *status)
{
    const char *named = args_option(&ctl->args, "gateway");
    struct request all = request_begin(ctl, "GET", "/v1/aftn/channels");
    const bool are_several = !named && request_send(&all) && json_array_size(all.json) > 1;
    json_t *found = keep(ctl, json_pack("{s:[]}", "items"));

    *status = all.status;
    for (size_t i = 0; !all.status && i < (are_several ? json_array_size(all.json) : 1); i++) {
        const char *label = are_several ? x4_json_text(json_array_get(all.json, i), "name") : NULL;
        struct request r = request_begin(ctl, "GET", "%s", path);
        int result;

        request_add(&r, "gateway", label ? label : named);
        request_add(&r, "filter", filter);
        result = gather_from(&r, label, found);
        *status = *status ? *status : result;
    }
    if (json_array_size(json_object_get(found, "items")) > 0)
        forget_hints(ctl);
    request_end(&all);
    return found;
}

void position_suggest(const char *why, const char *command, const char *id, const char *action,
                      const char *gateway)
{
    if (gateway)
        suggest_command(why, "aftn", command, "--gateway", gateway, id, action, NULL);
    else
        suggest_command(why, "aftn", command, id, action, NULL);
}

/* ---- aftn status ----------------------------------------------------------------------------- */

static bool is_heard(const json_t *gateway)
{
    return json_object_get(gateway, "channel") && x4_json_text_is(gateway, "source", "told") &&
           !x4_json_text_is(gateway, "state", "stopped");
}

/* The channel may be up while the MTA cannot hand anything to the gateway. */
static bool is_cut_off(const json_t *gateway)
{
    return x4_json_text_is(gateway, "state", "blocked") &&
           !json_object_get(json_object_get(gateway, "other-side"), "problem");
}

static void summarize(const json_t *gateway)
{
    const json_t *channel = json_object_get(gateway, "channel");
    const char *problem = x4_json_text(channel, "problem");
    const long long alarms = x4_json_int(channel, "alarms");
    const char *alarm_note = alarms ? "; an ALARM is awaiting confirmation" : "";
    const bool is_healthy = x4_json_text_is(channel, "state", "up") && !problem && !alarms;

    if (!is_heard(gateway) || is_cut_off(gateway))
        print_verdict("bad", "%s%s", x4_json_text_or(gateway, "summary", ""), alarm_note);
    else
        print_verdict(is_healthy ? "ok" : "bad", "The channel from %s to %s is %s%s%s%s",
                      x4_json_text_or(gateway, "name", ""), x4_json_text_or(channel, "centre", ""),
                      x4_json_text_or(channel, "state", ""), problem ? ": " : "",
                      problem ? problem : "", alarm_note);
}

static void print_circuit(const char *label, const json_t *circuit)
{
    if (x4_json_text(circuit, "next"))
        print_fact(label, "last %s, next %s", x4_json_text_or(circuit, "last", "none"),
                   x4_json_text_or(circuit, "next", ""));
    print_time_fact("Last check", x4_json_int(circuit, "check-ms"));
}

static void print_channel(const json_t *gateway)
{
    const json_t *channel = json_object_get(gateway, "channel");
    const json_t *oldest = json_object_get(channel, "oldest-open");
    const json_t *alarm = json_object_get(channel, "alarm");
    const long long queued = x4_json_int(gateway, "queued");
    const char *queued_label = output_is_for_people() ? "Queued" : "Waiting";
    const long long own = x4_json_int(channel, "own-waiting");

    summarize(gateway);
    print_member_fact("Warning", gateway, "warning");
    if (!is_heard(gateway))
        print_member_fact("Advice", gateway, "advice");
    print_member_fact("Address", gateway, "aftn-address");
    if (channel && !is_heard(gateway))
        print_fact("Channel",
                   "state unknown; showing the last reported sequence numbers, cases and alarms");
    print_circuit("Received", json_object_get(channel, "in"));
    print_circuit("Sent", json_object_get(channel, "out"));
    if (own)
        print_fact(queued_label,
                   "%lld message%s for the AFTN: %lld in the MTA, %lld in the gateway",
                   queued + own, plural_s(queued + own), queued, own);
    else
        print_fact(queued_label, "%lld message%s for the AFTN", queued, plural_s(queued));
    if (oldest)
        print_fact("Oldest open", "entry %s, from %s", x4_json_text_or(oldest, "entry", ""),
                   short_time_text(x4_json_int(oldest, "time-ms")).text);
    if (channel) {
        print_fact("Tables", "%s", x4_json_text_or(channel, "tables", "none in effect"));
        print_fact("Cases", "%lld open", x4_json_int(channel, "cases"));
    }
    if (alarm)
        print_fact("Alarms", "%lld; start with case %s: %s", x4_json_int(channel, "alarms"),
                   x4_json_text_or(alarm, "case", ""), x4_json_text_or(alarm, "title", ""));
}

static void show_channels(const json_t *all, bool needs_names)
{
    bool has_cases = false;
    bool has_fault = false;

    if (!json_array_size(all))
        print_line(stdout, "This MTA has no AFTN gateway; create one with x400ctl aftn setup.");
    JSON_FOR_AT(i, g, all) {
        printf("%s", i ? "\n" : "");
        print_channel(g);
    }
    JSON_FOR(g, all) {
        const json_t *channel = json_object_get(g, "channel");
        const bool is_down = !is_heard(g) && !x4_json_text_is(g, "state", "running");

        if (is_heard(g) && x4_json_int(channel, "cases") > 0)
            has_cases = true;
        if (is_down || is_cut_off(g))
            has_fault = true;
        if (is_heard(g) && x4_json_text_is(channel, "state", "closed"))
            position_suggest("reopen the channel", "open", NULL, NULL,
                             needs_names ? x4_json_text(g, "name") : NULL);
    }
    if (has_fault)
        suggest_command("check the gateways", "gateway", "list", NULL);
    if (has_cases)
        suggest_command("see the cases", "aftn", "cases", NULL);
}

int cmd_aftn_status(struct ctl *ctl)
{
    struct request r = request_begin(ctl, "GET", "/v1/aftn/channels");
    const char *dn = resolve(ctl, "aftn-gateway", args_option(&ctl->args, "gateway"), &r.status);
    const size_t count = request_send(&r) ? json_array_size(r.json) : 0;

    for (size_t i = count; dn && i-- > 0;) {
        if (!conf_dn_equal(x4_json_text_or(json_array_get(r.json, i), "gateway", ""), dn))
            json_array_remove(r.json, i);
    }
    if (r.status != EXIT_DONE)
        return request_end(&r);
    if (dn && !json_array_size(r.json))
        r.status = complain(EXIT_REFUSED, "%s is not an AFTN gateway of this MTA", dn);
    else if (ctl->json)
        print_json(r.json);
    else
        show_channels(r.json, count > 1);
    return request_end(&r);
}
