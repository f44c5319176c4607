/* SPDX-License-Identifier: Apache-2.0 */
/* The commands "import" and "export --format csv", which transfer a site's recipients as a CSV
 * file. x400d parses and generates the CSV; x400ctl only copies the bytes. */
#include "prog/x400ctl/config/config.h"

#include "cli/output/answer.h"
#include "os/terminal/terminal.h"

#include <string.h>

enum { SHOWN_OBJECTS = 20 };

void show_sheet_report(const json_t *json)
{
    const json_t *sheet = json_object_get(json, "sheet");
    const long long rows = x4_json_int(sheet, "rows");
    json_t *sentence;
    size_t i;

    if (!sheet)
        return;
    print_verdict("idle", "%lld row%s: %s%s", rows, plural_s(rows),
                  x4_json_text_or(sheet, "summary", ""), output_is_for_people() ? "" : ".");
    if (x4_json_text(sheet, "assumed"))
        print_wrapped(x4_json_text(sheet, "assumed"), 0);
    json_array_foreach(json_object_get(sheet, "left-out"), i, sentence)
        print_line(stdout, "Left out: %s", json_string_value(sentence));
    json_array_foreach(json_object_get(sheet, "withheld"), i, sentence)
        print_line(stdout, "Withheld: %s", json_string_value(sentence));
    if (json_array_size(json_object_get(sheet, "withheld")))
        print_wrapped("Correct the withheld entries in the directory, or apply them with --force.",
                      0);
    json_array_foreach(json_object_get(sheet, "not-taken"), i, sentence)
        print_wrapped(json_string_value(sentence), 0);
    json_array_foreach(json_object_get(sheet, "remarks"), i, sentence)
        print_wrapped(json_string_value(sentence), 0);
}

static void show_import(const json_t *json)
{
    show_sheet_report(json);
    show_difference(json, SIZE_MAX);
    show_consequences(json);
    if (!x4_json_flag(json, "withheld"))
        suggest_revert(json);
}

bool send_sheet(struct request *r, struct slice sheet)
{
    if (!r->ctl->json && !args_option(&r->ctl->args, "all"))
        request_add_int(r, "limit", SHOWN_OBJECTS);
    r->upload = (struct upload){.content_type = "text/csv", .body = sheet};
    return request_change(r, show_import);
}

int cmd_import(struct ctl *ctl)
{
    const char *file = ctl->args.word[0];
    struct request r;
    struct buf saved;

    if (!read_file(file, &saved))
        return EXIT_USAGE;
    r = request_begin(ctl, "POST", "/v1/sheet");
    request_add(&r, "file", strcmp(file, "-") == 0 ? "(standard input)" : file);
    request_add_option(&r, "site");
    request_add_option(&r, "encoding");
    if (send_sheet(&r, buf_view(&saved)))
        warn_of_tokens_after_changes(ctl, r.json);
    buf_free(&saved);
    return request_end(&r);
}

int export_sheet(struct ctl *ctl, bool for_exchange)
{
    struct request r =
        request_begin(ctl, "GET", "/v1/sheet?form=%s", for_exchange ? "exchange" : "plain");

    request_add_option(&r, "site");
    terminal_expect_data();
    return request_download(&r, stdout);
}
