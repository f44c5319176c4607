/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl shift-report": the summary of a period, as text or as CSV. */
#include "prog/x400ctl/operate/operate.h"

#include "os/terminal/terminal.h"

static void show_part(const json_t *part)
{
    static const struct column columns[] = {{"time-ms", "=TIME", table_add_time},
                                            {"subject", "=SUBJECT", table_add_member},
                                            {"note", "~NOTE", table_add_member},
                                            {"text", "~TEXT", table_add_member},
                                            {NULL}};

    printf("\n%s\n", x4_json_text_or(part, "title", ""));
    show_list(json_object_get(part, "lines"), columns, "None.");
    if (x4_json_flag(part, "cut"))
        printf("For more, run: x400ctl events --filter '%s'\n",
               x4_json_text_or(part, "filter", ""));
}

static void show_report(const json_t *report)
{
    printf("Shift report from %s to %s\n", zoned_time_text(x4_json_int(report, "from-ms")).text,
           zoned_time_text(x4_json_int(report, "to-ms")).text);
    if (x4_json_text(report, "caveat"))
        print_wrapped(x4_json_text(report, "caveat"), 0);
    putchar('\n');
    JSON_FOR(figure, json_object_get(report, "figures"))
        printf("%-*s%lld\n", VALUE_COLUMN, x4_json_text_or(figure, "title", ""),
               x4_json_int(figure, "value"));
    JSON_FOR(part, json_object_get(report, "parts"))
        show_part(part);
}

int cmd_shift_report(struct ctl *ctl)
{
    const struct args *args = &ctl->args;
    const bool is_csv = args_option(args, "csv") && !ctl->json;
    struct request r = request_begin(ctl, "GET", "/v1/shift-report%s", is_csv ? "/csv" : "");

    if (args_option(args, "since"))
        request_add_int(&r, "from", args_int(args, "since", 0));
    if (args_option(args, "until"))
        request_add_int(&r, "to", args_int(args, "until", 0));
    if (!is_csv)
        return request_show(&r, show_report);
    terminal_expect_data();
    return request_download(&r, stdout);
}
