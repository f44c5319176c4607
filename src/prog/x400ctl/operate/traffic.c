/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl traffic": a month's statistics for each partner, as a table or as CSV. */
#include "prog/x400ctl/operate/operate.h"

#include "base/duration.h"
#include "base/size_text.h"
#include "os/terminal/terminal.h"

static void add_name(struct table *table, const json_t *partner, const char *name)
{
    table_add_format(table, "%s%s%s", x4_json_text_or(partner, name, ""),
                     x4_json_flag(partner, "removed") ? " (removed)" : "",
                     x4_json_flag(partner, "partial") ? " (partial)" : "");
}

static void add_size(struct table *table, const json_t *partner, const char *name)
{
    struct buf text;

    buf_init(&text, KIB);
    size_print(x4_json_int(partner, name), &text);
    table_add(table, buf_cstr(&text));
    buf_free(&text);
}

static void add_delay(struct table *table, const json_t *partner, const char *name)
{
    const long long ms = x4_json_int(partner, name);
    char text[DURATION_TEXT];

    if (!json_object_get(partner, name))
        table_add(table, NULL);
    else
        table_add(table, ms < SECOND_MS ? phrase_of("%lld ms", ms).text : duration_text(ms, text));
}

/* The statistics are split into several tables, so that each fits into 80 columns. */
static const struct column tables[][9] = {
    {{"name", "FROM", add_name},
     {"received", ">MESSAGES", table_add_member},
     {"octets-in", ">SIZE", add_size},
     {"failures-in", ">FAILURES", table_add_member},
     {"rejected", ">REJECTED", table_add_member}},
    {{"name", "TO", add_name},
     {"sent", ">MESSAGES", table_add_member},
     {"octets-out", ">SIZE", add_size},
     {"failures-out", ">FAILURES", table_add_member},
     {"returned", ">RETURNED", table_add_member},
     {"mean-delay-ms", ">MEAN DELAY", add_delay},
     {"longest-delay-ms", ">LONGEST", add_delay},
     {"bounced", ">BOUNCED", table_add_member}},
    {{"name", "BOTH WAYS", add_name},
     {"peak-hour", "=PEAK HOUR", table_add_member},
     {"peak-messages", ">MESSAGES", table_add_member}},
    {{"name", "BY DAY", add_name},
     {"peak-day", "=PEAK DAY", table_add_member},
     {"peak-day-messages", ">MESSAGES", table_add_member}},
    {{"name", "BY PRIORITY", add_name},
     {"urgent-in", ">IN: URGENT", table_add_member},
     {"normal-in", ">NORMAL", table_add_member},
     {"non-urgent-in", ">NON-URGENT", table_add_member},
     {"urgent-out", ">OUT: URGENT", table_add_member},
     {"normal-out", ">NORMAL", table_add_member},
     {"non-urgent-out", ">NON-URGENT", table_add_member}},
};

/* Scripts rely on the piped layout, which ends with the peak hour. */
enum { PIPED_TABLES = 3 };

static void show_tables(const json_t *traffic)
{
    const size_t shown = output_is_for_people() ? sizeof(tables) / sizeof(*tables) : PIPED_TABLES;
    const json_t *partners = json_object_get(traffic, "partners");

    print_line(stdout, "Traffic in %s (UTC)%s", x4_json_text_or(traffic, "month", ""),
               json_array_size(partners) ? "" : ": there are no partners.");
    for (size_t i = 0; json_array_size(partners) && i < shown; i++) {
        putchar('\n');
        show_list(partners, tables[i], NULL);
    }
    if (output_is_for_people() && json_array_size(partners) > 1 &&
        x4_json_text(traffic, "peak-day")) {
        const long long count = x4_json_int(traffic, "peak-day-messages");

        printf("\nThe peak day of all partners together was %s, with %lld message%s.\n",
               x4_json_text_or(traffic, "peak-day", ""), count, plural_s(count));
    }
}

int cmd_traffic(struct ctl *ctl)
{
    const bool is_csv = args_option(&ctl->args, "csv") && !ctl->json;
    struct request r = request_begin(ctl, "GET", "/v1/traffic%s", is_csv ? "/csv" : "");

    if (ctl->args.word_count)
        request_add(&r, "connector", resolve(ctl, "connector", ctl->args.word[0], &r.status));
    request_add_option(&r, "month");
    if (!is_csv)
        return request_show(&r, show_tables);
    terminal_expect_data();
    return request_download(&r, stdout);
}
