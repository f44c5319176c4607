/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl list": shows the distribution lists, or the recipients to whom a message for one of
 * them would go. */
#include "prog/x400ctl/config/config.h"

#include "conf/schema/dn.h"
#include "prog/x400ctl/request/answer.h"

static void show_lists(const json_t *json)
{
    static const struct column columns[] = {{"list", "=LIST", table_add_leaf},
                                            {"members", ">MEMBERS", table_add_member},
                                            {"owner", "OWNER", table_add_member},
                                            {"address", "+ADDRESS", table_add_member},
                                            {NULL}};

    show_list(json, columns, "no distribution lists");
}

static void show_expansion(const json_t *json)
{
    static const struct column columns[] = {
        {"address", "~ADDRESS", table_add_member}, {"list", "MEMBER OF", table_add_leaf},
        {"outcome", "=OUTCOME", table_add_member}, {"to", "GOES TO", table_add_leaf},
        {"why", "~WHY", table_add_member},         {NULL}};
    const json_t *totals = json_object_get(json, "totals");

    show_list(json_object_get(json, "items"), columns, "nobody would fail");
    printf("\n%lld delivered here, %lld %s, %lld failing\n", x4_json_int(totals, "mailbox"),
           x4_json_int(totals, "connector"), caption("sent on"), x4_json_int(totals, "fails"));
}

static void summarize(const json_t *expansion, struct verdict *v)
{
    const json_t *totals = json_object_get(expansion, "totals");
    const long long here = x4_json_int(totals, "mailbox"), failing = x4_json_int(totals, "fails");
    const long long reached = here + x4_json_int(totals, "connector");
    char rest[64] = "";

    if (failing)
        snprintf(rest, sizeof(rest), "; %lld would fail", failing);
    if (reached)
        verdict_set(v, failing ? "warn" : "ok", "Mail would reach %lld recipient%s (%lld local)%s",
                    reached, plural_s(reached), here, rest);
    else
        verdict_set(v, "bad", "Mail would not reach any recipient%s", rest);
}

static void add_outcome(struct table *table, const json_t *row, const char *name)
{
    const char *to = x4_json_text(row, "to"), *why = x4_json_text(row, "why");

    table_add_format(table, "%s%s%s%s%s", x4_json_text_or(row, name, ""), to ? " " : "",
                     to ? conf_dn_leaf(to) : "", why ? ": " : "", why ? why : "");
}

static void print_details(const json_t *expansion)
{
    static const struct column columns[] = {{"address", "~WHO", table_add_person},
                                            {"list", "MEMBER OF", table_add_leaf},
                                            {"outcome", "~OUTCOME", add_outcome},
                                            {NULL}};

    printf("\n");
    show_list(json_object_get(expansion, "items"), columns, "no mail would bounce");
}

int cmd_list(struct ctl *ctl)
{
    static const struct answer_form form = {summarize, print_details, show_expansion,
                                            .value_column = NO_VERDICT};
    const char *name = ctl->args.word[0];
    struct request r;

    if (ctl->args.word_count == 0) {
        if (args_any(&ctl->args, "from|size|source|failing"))
            return complain(EXIT_USAGE, "list: --from, --size, --source and --failing require the "
                                        "name or address of a list");
        return get_and_show(ctl, "/v1/lists", show_lists);
    }
    r = request_begin(ctl, "GET", "/v1/expansion");
    r.too_long = "list: the addresses are too long";
    request_add(&r, "address", name);
    request_add(&r, "originator", args_option(&ctl->args, "from"));
    if (args_option(&ctl->args, "size"))
        request_add_int(&r, "size", args_int(&ctl->args, "size", 0));
    request_add(&r, "source",
                resolve(ctl, "connector", args_option(&ctl->args, "source"), &r.status));
    request_add_option(&r, "failing");
    request_answer(&r, &form);
    return request_end(&r);
}
