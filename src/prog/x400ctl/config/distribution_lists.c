/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl list": shows the distribution lists, or the recipients to whom a message for one of
 * them would go. */
#include "prog/x400ctl/config/config.h"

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
    printf("\n%lld delivered here, %lld sent on, %lld failing\n", x4_json_int(totals, "mailbox"),
           x4_json_int(totals, "connector"), x4_json_int(totals, "fails"));
}

int cmd_list(struct ctl *ctl)
{
    const char *name = ctl->args.word[0];
    struct request r;

    if (ctl->args.word_count == 0) {
        if (args_option(&ctl->args, "from") || args_option(&ctl->args, "size") ||
            args_option(&ctl->args, "failing"))
            return complain(EXIT_USAGE, "list: its options need the name or address of a list");
        return get_and_show(ctl, "/v1/lists", show_lists);
    }
    r = request_begin(ctl, "GET", "/v1/expansion");
    r.too_long = "list: the addresses are too long";
    request_add(&r, "address", name);
    request_add(&r, "originator", args_option(&ctl->args, "from"));
    request_add_option(&r, "size");
    request_add_option(&r, "failing");
    return request_show(&r, show_expansion);
}
