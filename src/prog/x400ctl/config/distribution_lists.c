/* SPDX-License-Identifier: Apache-2.0 */
/* x400ctl list: the distribution lists, or what one expands to. */
#include "prog/x400ctl/config/config.h"

#include <inttypes.h>
#include <string.h>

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
    printf("\n%" PRId64 " delivered here, %" PRId64 " sent on, %" PRId64 " failing\n",
           int_member(totals, "mailbox"), int_member(totals, "connector"),
           int_member(totals, "fails"));
}

static int expand(struct ctl *ctl, const char *address)
{
    struct buf request;
    int status = EXIT_USAGE;

    buf_init(&request, PATH_MAX_LEN);
    buf_text(&request, "/v1/expansion");
    api_add_parameter(&request, "address", address);
    api_add_parameter(&request, "originator", args_option(&ctl->args, "from"));
    api_add_parameter(&request, "size", args_option(&ctl->args, "size"));
    api_add_parameter(&request, "failing", args_option(&ctl->args, "failing") ? "1" : NULL);
    if (buf_cstr(&request))
        status = get_and_show(ctl, buf_cstr(&request), show_expansion);
    else
        complain(0, "list: the addresses are too long");
    buf_free(&request);
    return status;
}

int cmd_list(struct ctl *ctl)
{
    const char *name = ctl->args.word[0];
    struct buf dn;
    int status;

    if (ctl->args.word_count == 0) {
        if (args_option(&ctl->args, "from") || args_option(&ctl->args, "size") ||
            args_option(&ctl->args, "failing"))
            return complain(EXIT_USAGE, "list: its options need the name or address of a list");
        return get_and_show(ctl, "/v1/lists", show_lists);
    }
    if (strchr(name, '='))
        return expand(ctl, name);
    buf_init(&dn, PATH_MAX_LEN);
    if (resolve(ctl, "list", name, &dn, &status))
        status = expand(ctl, buf_cstr(&dn));
    buf_free(&dn);
    return status;
}
