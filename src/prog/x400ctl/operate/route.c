/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl route": says where a message to an address would go, and why. "x400ctl rules" lists
 * the mail rules, which can change that. */
#include "prog/x400ctl/operate/operate.h"

#include "conf/directory/index/typed_address.h"
#include "conf/schema/dn.h"

#include <string.h>

/* Returns NULL if the forecast adds nothing to the route. */
static const char *forecast_text(const json_t *route)
{
    const json_t *forecast = json_object_get(route, "forecast");

    return x4_json_flag(forecast, "direct") ? NULL : x4_json_text(forecast, "text");
}

static long long forecast_total(const json_t *route, const char *outcome)
{
    return x4_json_int(json_object_get(json_object_get(route, "forecast"), "totals"), outcome);
}

static bool bounces_for_all_members(const json_t *route)
{
    return x4_json_flag(json_object_get(route, "forecast"), "certain") &&
           forecast_total(route, "bounced") > 0 && forecast_total(route, "reached") == 0;
}

/* ---- the listing ----------------------------------------------------------------------------- */

static void show_fact(const char *label, const char *text, const char *remark)
{
    if (text)
        print_line(stdout, "%-12s %s%s%s", label, text, remark ? ": " : "", remark ? remark : "");
}

static const char *backup_remark(const json_t *route, const json_t *candidate)
{
    if (!x4_json_text(route, "outage") || !x4_json_text(candidate, "passed-over"))
        return "";
    return x4_json_flag(candidate, "backup") ? "; backup route" : "; not used in an outage";
}

static bool is_by_rule(const json_t *route, const json_t *redirection)
{
    JSON_FOR(rule, json_object_get(route, "rules")) {
        if (json_equal(json_object_get(rule, "rule"), json_object_get(redirection, "mailbox")))
            return true;
    }
    return false;
}

static const char *rule_name(const json_t *rule)
{
    return conf_dn_leaf(x4_json_text_or(rule, "rule", ""));
}

/* Mail from a refused sender may be quarantined instead of bouncing. */
static const char *describe_dead_end(const json_t *route)
{
    if (x4_json_flag(route, "originator-refused"))
        return "nowhere: the sender would be refused";
    return "nowhere: a non-delivery report would be generated";
}

static void show_route(const json_t *json)
{
    const char *chosen = x4_json_text(json, "chosen");
    struct table table;

    show_fact("address", x4_json_text(json, "normal-form"), NULL);
    show_fact("edition", x4_json_text(json, "edition"), NULL);
    JSON_FOR(rule, json_object_get(json, "rules"))
        show_fact("rule", rule_name(rule), x4_json_text(rule, "action"));
    JSON_FOR(rule, json_object_get(json, "possible-rules"))
        show_fact("may apply", rule_name(rule), x4_json_text(rule, "action"));
    JSON_FOR(c, json_object_get(json, "redirections"))
        show_fact(is_by_rule(json, c) ? "redirect to" : "to deputy", x4_json_text(c, "to"),
                  x4_json_text(c, "why"));
    if (x4_json_text(json, "copy-to"))
        show_fact("copy to", x4_json_text(json, "copy-to"), "the mailbox delivers to both");
    printf("\n");
    table_begin(&table, "=|CONNECTOR|ADDRESS SPACE|>COST|=USABLE|+WHY");
    JSON_FOR(c, json_object_get(json, "candidates")) {
        const char *name = x4_json_text(c, "connector");
        const bool usable = x4_json_flag(c, "usable");

        table_add(&table, usable && name && chosen && strcmp(name, chosen) == 0 ? "=>" : " ");
        table_add_leaf(&table, c, name ? "connector" : "mailbox");
        table_add_member(&table, c, "space");
        table_add_member(&table, c, "cost");
        table_add_member(&table, c, "usable");
        table_add_format(&table, "%s%s", x4_json_text_or(c, "why", ""), backup_remark(json, c));
    }
    table_end(&table, "no connector is a candidate");
    printf("\n");
    show_fact("goes to", chosen ? chosen : describe_dead_end(json), NULL);
    show_fact("because", x4_json_text(json, "no-route"), NULL);
    show_fact("or to", x4_json_text(json, "default-recipient"),
              "the default recipient, if the originator allows it");
    fflush(stdout);
    if (forecast_text(json)) /* Scripts rely on the layout of the listing. */
        print_line(stderr, "outcome: The message %s", forecast_text(json));
    if (x4_json_text(json, "caveat"))
        print_line(stderr, "note: %s", x4_json_text(json, "caveat"));
}

/* ---- the answer ------------------------------------------------------------------------------ */

static const char *destination_kind(const json_t *route)
{
    if (x4_json_text(route, "list"))
        return "to the list";
    return x4_json_text(route, "mailbox") ? "to the mailbox" : "through the connector";
}

static bool would_be_held(const json_t *route)
{
    JSON_FOR(rule, json_object_get(route, "rules")) {
        if (x4_json_text_is(rule, "action", "hold"))
            return true;
    }
    return false;
}

static void summarize(const json_t *route, struct verdict *v)
{
    const char *chosen = x4_json_text(route, "chosen");

    if (chosen && bounces_for_all_members(route))
        verdict_set(v, "bad", "Mail would bounce for all members of the list %s",
                    conf_dn_leaf(chosen));
    else if (chosen && would_be_held(route))
        verdict_set(v, "warn", "Mail would be held, and after its release routed %s %s",
                    destination_kind(route), conf_dn_leaf(chosen));
    else if (chosen && (forecast_total(route, "bounced") || forecast_total(route, "copy-lost")))
        verdict_set(v, "warn", "Mail would be routed %s %s, but would not reach everybody",
                    destination_kind(route), conf_dn_leaf(chosen));
    else if (chosen)
        verdict_set(v, "ok", "Mail would be routed %s %s", destination_kind(route),
                    conf_dn_leaf(chosen));
    else
        verdict_set(v, "bad", "Mail would %s: %s",
                    x4_json_flag(route, "originator-refused") ? "be refused" : "bounce",
                    x4_json_text_or(route, "no-route", "there is no route"));
}

static const char *candidate_label(const json_t *candidate, const char *chosen)
{
    if (!x4_json_flag(candidate, "usable"))
        return "Excluded";
    if (x4_json_text_is(candidate, "connector", chosen))
        return "Selected";
    return x4_json_flag(candidate, "backup") ? "Backup" : "Not used";
}

/* Connectors that do not match the address are listed only if no connector was chosen. */
static void print_candidates(const json_t *route)
{
    const char *chosen = x4_json_text_or(route, "chosen", "");

    JSON_FOR(c, json_object_get(route, "candidates")) {
        const char *dn = x4_json_text_or(c, "connector", "");
        const bool is_usable = x4_json_flag(c, "usable");

        if (*chosen && !x4_json_flag(c, "matched"))
            continue;
        print_fact(candidate_label(c, chosen), "%s, for %s at cost %lld", conf_dn_leaf(dn),
                   x4_json_text_or(c, "space", ""), x4_json_int(c, "cost"));
        if (is_usable && x4_json_text(c, "routed-by"))
            print_member_fact("", c, "why");
        print_fact("", "%s", x4_json_text_or(c, is_usable ? "passed-over" : "why", ""));
    }
}

static void print_possible_rules(const json_t *rules)
{
    enum { SHOWN = 5 };

    JSON_FOR_AT(i, rule, rules) {
        if (i < SHOWN)
            print_fact(i ? "" : "May apply", "%s: %s if %s", rule_name(rule),
                       x4_json_text_or(rule, "action", ""), x4_json_text_or(rule, "condition", ""));
    }
    if (json_array_size(rules) > SHOWN)
        print_fact("", "and %zu more rules; specify --from and --size to exclude some",
                   json_array_size(rules) - SHOWN);
}

static void print_details(const json_t *route)
{
    print_member_fact("Address", route, "normal-form");
    if (x4_json_text(route, "edition"))
        print_fact("Edition", "%s", conf_dn_leaf(x4_json_text(route, "edition")));
    JSON_FOR(rule, json_object_get(route, "rules"))
        print_fact("Rule", "%s: %s%s%s", rule_name(rule), x4_json_text_or(rule, "action", ""),
                   x4_json_text(rule, "target") ? " to " : "", x4_json_text_or(rule, "target", ""));
    JSON_FOR(redirection, json_object_get(route, "redirections")) {
        if (!is_by_rule(route, redirection))
            print_fact("Forward to", "%s: %s", x4_json_text_or(redirection, "to", ""),
                       x4_json_text_or(redirection, "why", ""));
    }
    print_possible_rules(json_object_get(route, "possible-rules"));
    print_member_fact("Copy to", route, "copy-to");
    if (x4_json_text(route, "default-recipient"))
        print_fact("Fallback", "%s, the default recipient, if the originator allows it",
                   x4_json_text(route, "default-recipient"));
    if (forecast_text(route))
        print_fact("Outcome", "The message %s", forecast_text(route));
    print_member_fact("Note", route, "caveat");
    print_candidates(route);
    print_member_fact("Outage", route, "outage");
    if (x4_json_text(route, "list"))
        suggest_command("show the list's recipients", "list",
                        conf_dn_leaf(x4_json_text(route, "list")), NULL);
}

int cmd_route(struct ctl *ctl)
{
    static const struct answer_form form = {summarize, print_details, show_route,
                                            .value_column = NO_VERDICT};
    const struct args *args = &ctl->args;
    struct request r = request_begin(ctl, "GET", "/v1/route");
    const char *typed = args->word[0];
    const char *address = typed;

    if (!value_check("route", "ADDRESS", typed))
        r.status = EXIT_USAGE;
    request_add_option(&r, "at");
    if (!args_option(args, "at")) /* That edition may map an AFTN address differently. */
        address = resolve_address(ctl, typed, false, &r.status);
    /* The gateway's checks need the Internet address itself. */
    request_add(&r, "address", conf_typed_kind(typed) == CONF_TYPED_INTERNET ? typed : address);
    request_add(&r, "originator", args_option(args, "from"));
    if (args_option(&ctl->args, "size"))
        request_add_int(&r, "size", args_int(&ctl->args, "size", 0));
    request_add(&r, "source", resolve(ctl, "connector", args_option(args, "source"), &r.status));
    request_add(&r, "forecast", "1");
    if (!request_send(&r))
        return request_end(&r);
    json_object_set_new(r.json, "address", json_string(address));
    print_answer(ctl, r.json, &form);
    if (!x4_json_text(r.json, "chosen") || bounces_for_all_members(r.json))
        r.status = EXIT_REFUSED;
    return request_end(&r);
}

/* ---- the list of mail rules ------------------------------------------------------------------ */

static void show_rules(const json_t *json)
{
    static const struct column columns[] = {
        {"position", ">POSITION", table_add_member},   {"rule", "RULE", table_add_leaf},
        {"enabled", "=ENABLED", table_add_member},     {"matches", ">MATCHES", table_add_member},
        {"action", "=ACTION", table_add_member},       {"target", "~TARGET", table_add_member},
        {"condition", "+CONDITION", table_add_member}, {NULL}};

    show_list(json, columns, "no mail rules; create one with x400ctl add rule");
}

int cmd_rules(struct ctl *ctl)
{
    return get_and_show(ctl, "/v1/rules", show_rules);
}
