/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl gateway list" and "gateway show": whether the gateways run, what has passed them, and
 * what they have refused last. The sentence about a gateway and the advice are the daemon's. */
#include "prog/x400ctl/operate/operate.h"

#include "conf/schema/dn.h"
#include "filter/filter.h"

enum { REFUSALS_SHOWN = 3 };

static const char *tone_of(const json_t *gateway)
{
    return x4_json_text_is(gateway, "state", "running")   ? "ok"
           : x4_json_text_is(gateway, "state", "unknown") ? "idle"
                                                          : "bad";
}

static void summarize_one(const json_t *gateway, struct verdict *v)
{
    verdict_set(v, tone_of(gateway), "%s", x4_json_text_or(gateway, "summary", ""));
}

static void advise(const json_t *gateway)
{
    const char *advice = x4_json_text_or(gateway, "advice", x4_json_text(gateway, "warning")),
               *command = x4_json_text(gateway, "command");
    const json_t *faults = json_object_get(gateway, "faults");
    char text[PATH_MAX_LEN];

    if (!advice)
        return;
    snprintf(text, sizeof(text), "%s%s%s", advice, command ? ": " : ".", command ? command : "");
    print_advice(text);
    for (size_t i = 1; i < json_array_size(faults); i++)
        print_member_fact("Also", json_array_get(faults, i), "text");
}

/* ---- all gateways ---------------------------------------------------------------------------- */

static const json_t *first_faulty(const json_t *all)
{
    JSON_FOR(item, all) {
        if (!x4_json_text_is(item, "state", "running"))
            return item;
    }
    return NULL;
}

static void summarize_all(const json_t *all, struct verdict *v)
{
    const json_t *faulty = first_faulty(all);

    if (faulty)
        summarize_one(faulty, v);
    else if (json_array_size(all) == 1)
        summarize_one(json_array_get(all, 0), v);
    else if (json_array_size(all))
        verdict_set(v, "ok", "All %zu gateways are running", json_array_size(all));
    else
        verdict_set(v, "idle", "This MTA has no gateway");
}

static void list_all(const json_t *all)
{
    /* Scripts rely on the released heading. */
    const char *queued = output_is_for_people() ? ">QUEUED" : ">WAITING";
    const struct column columns[] = {{"name", "=GATEWAY", table_add_member},
                                     {"state", "=STATE", table_add_member},
                                     {"since-ms", "=SINCE", table_add_time},
                                     {"version", "VERSION", table_add_member},
                                     {"queued", queued, table_add_member},
                                     {"domain", "DOMAIN", table_add_member},
                                     {NULL}};

    if (json_array_size(all))
        show_list(all, columns, "");
}

static void print_all(const json_t *all)
{
    const json_t *worst = first_faulty(all);

    if (!json_array_size(all)) {
        suggest_command("set up an Internet mail gateway", "add", "gateway", "DOMAIN", NULL);
        return;
    }
    printf("\n");
    list_all(all);
    advise(worst);
    if (worst)
        suggest_command("show details", "gateway", "show", x4_json_text_or(worst, "name", ""),
                        NULL);
}

int cmd_gateway_list(struct ctl *ctl)
{
    static const struct answer_form form = {summarize_all, print_all, list_all};
    struct request r = request_begin(ctl, "GET", "/v1/gateways");

    request_answer(&r, &form);
    return request_end(&r);
}

/* ---- one gateway ----------------------------------------------------------------------------- */

static void print_refusals(const json_t *events)
{
    begin_paragraph();
    for (size_t i = 0; i < json_array_size(events); i++) {
        const json_t *event = json_array_get(events, i), *fields = json_object_get(event, "fields");

        print_fact(i ? "" : "Rejected", "%s  <%s> to %s",
                   short_time_text(x4_json_int(event, "time-ms")).text,
                   x4_json_text_or(fields, "sender", ""),
                   x4_json_text_or(fields, "recipient", "?"));
        print_fact("", "  %s", x4_json_text_or(fields, "reply", ""));
    }
}

static void print_one(const json_t *g)
{
    const json_t *counts = json_object_get(g, "counts"), *refusals = json_object_get(g, "refusals");
    const char *connector = conf_dn_leaf(x4_json_text_or(g, "connector", ""));
    const long long queued = x4_json_int(g, "queued");

    print_time_fact("Since", x4_json_int(g, "since-ms"));
    if (x4_json_text(g, "program"))
        print_fact("Program", "%s %s%s%s", x4_json_text(g, "program"),
                   x4_json_text_or(g, "version", ""), x4_json_text(g, "node") ? ", on " : "",
                   x4_json_text_or(g, "node", ""));
    else if (x4_json_text_is(g, "source", "tested") && !x4_json_text_is(g, "state", "stopped"))
        print_fact("Status", "based on connection tests. The gateway is on "
                             "another host, so rejected mail appears only in its own log");
    print_member_fact("Domain", g, "domain");
    print_member_fact("Originator", g, "default-originator");
    if (*connector)
        print_fact("Connector", "“%s”, with %lld message%s queued", connector, queued,
                   plural_s(queued));
    print_time_fact("TLS expiry", x4_json_int(json_object_get(g, "certificate"), "ends-ms"));
    if (counts) {
        print_fact("To X.400", "%lld relayed, %lld rejected since the gateway started",
                   x4_json_int(counts, "to-x400"), x4_json_int(counts, "refused"));
        print_fact("From X.400", "%lld relayed, %lld bounced, %lld deferred",
                   x4_json_int(counts, "from-x400"), x4_json_int(counts, "returned"),
                   x4_json_int(counts, "deferred"));
    }
    print_refusals(refusals);
    advise(g);
    if (queued)
        suggest_command("list queued messages", "queue", "list", "--connector", connector, NULL);
    if (json_array_size(refusals))
        suggest_command("list all rejected messages", "track", "--filter", "outcome:refused", NULL);
}

/* Adds the member "refusals", with the gateway's newest events about refused mail. */
static void add_refusals(struct ctl *ctl, json_t *gateway)
{
    struct request r = request_begin(ctl, "GET", "/v1/events/search");
    const char *connector = x4_json_text(gateway, "connector");
    struct buf filter;

    buf_init(&filter, PATH_MAX_LEN);
    buf_text(&filter, "number:20511");
    filter_put_term("connector", slice_str(connector ? connector : ""), &filter);
    request_add(&r, "filter", buf_cstr(&filter));
    request_add_int(&r, "limit", REFUSALS_SHOWN);
    if (connector && request_send(&r))
        json_object_set(gateway, "refusals", json_object_get(r.json, "items"));
    request_end(&r);
    buf_free(&filter);
}

static void list_one(const json_t *gateway)
{
    show_members_except(gateway, "summary|refusals");
}

/* Returns the gateway with this DN, or with NULL the only one. NULL after printing an error. */
static json_t *pick(const json_t *all, const char *dn)
{
    JSON_FOR(gateway, all) {
        if (dn ? conf_dn_equal(x4_json_text_or(gateway, "gateway", ""), dn)
               : json_array_size(all) == 1)
            return gateway;
    }
    if (dn)
        complain(0, "that gateway belongs to another MTA");
    else if (json_array_size(all))
        complain(0, "there are several gateways; specify one (see x400ctl gateway list)");
    else
        complain(0, "this MTA has no gateway; create one with x400ctl add gateway");
    return NULL;
}

/* The list is tried first, because the gateways to the AFTN and to SWIM are of other classes. */
static const char *dn_of_named(struct request *list)
{
    const char *name = list->ctl->args.word_count ? list->ctl->args.word[0] : NULL;
    const json_t *g;

    for (size_t i = 0; name && (g = json_array_get(list->json, i)) != NULL; i++) {
        if (!x4_json_text(g, "domain") &&
            slice_eq_nocase(slice_str(x4_json_text(g, "name")), slice_str(name)))
            return x4_json_text(g, "gateway");
    }
    return resolve(list->ctl, "gateway", name, &list->status);
}

int cmd_gateway_show(struct ctl *ctl)
{
    static const struct answer_form form = {summarize_one, print_one, list_one,
                                            .value_column = VALUE_COLUMN};
    struct request r = request_begin(ctl, "GET", "/v1/gateways");
    const char *dn = request_send(&r) ? dn_of_named(&r) : NULL;
    json_t *gateway;

    if (r.status != EXIT_DONE)
        return request_end(&r);
    gateway = pick(r.json, dn);
    if (gateway) {
        add_refusals(ctl, gateway);
        print_answer(ctl, gateway, &form);
    } else {
        r.status = EXIT_REFUSED;
    }
    return request_end(&r);
}
