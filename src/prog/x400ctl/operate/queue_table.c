/* SPDX-License-Identifier: Apache-2.0 */
/* The table of "x400ctl queue list". Scripts get the columns of api/spec/columns.h. People get
 * fewer columns, which leaves room for the reason why each message is still in the queue. */
#include "prog/x400ctl/operate/operate.h"

#include "api/spec/columns.h"
#include "cli/mail/mail.h"

/* The terminal widths from which the reason fits beside the message, and from which the attempts
 * and the MTS identifier fit too. */
enum { ONE_LINE_WIDTH = 120, DETAILED_WIDTH = 180 };

/* Why an item is in the queue, such as "cannot connect to Paris" and "connection refused". Either
 * text may be empty. */
struct reason {
    const char *summary, *detail;
};

static struct reason reason_of(const json_t *item, const char *member)
{
    const char *summary = x4_json_text_or(item, member, "");
    const char *detail = x4_json_text_or(item, "reason", "");

    /* If a gateway has deferred the item, both members hold its reason, but the summary may be cut.
     */
    if (*summary && slice_has_prefix(slice_str(detail), summary))
        return (struct reason){detail, ""};
    return (struct reason){summary, detail};
}

static void put_detail(struct reason reason, struct buf *text)
{
    if (*reason.detail)
        buf_printf(text, "%s%s", text->len ? ": " : "", reason.detail);
}

static void put_next_try(const json_t *item, struct buf *text)
{
    const bool has_connector = *x4_json_text_or(item, "connector", "") == '/';
    const int64_t until = x4_json_int(item, "until-ms");

    if (until)
        buf_printf(text, ", %s%s", has_connector ? "next try " : "", short_time_text(until).text);
}

/* ---- for scripts ----------------------------------------------------------------------------- */

static void table_add_waiting(struct table *table, const json_t *item, const char *name)
{
    const struct reason reason = reason_of(item, name);
    struct buf text;

    buf_init(&text, PATH_MAX_LEN);
    buf_text(&text, reason.summary);
    put_next_try(item, &text);
    put_detail(reason, &text);
    table_add(table, buf_cstr(&text));
    buf_free(&text);
}

/* On a busy MTA, all items that were counted may have left before their rows were read. */
static const char *empty_text(long long total)
{
    return total ? "the queue is changing too quickly to be listed" : "the queue is empty";
}

static void show_for_scripts(const json_t *items, long long total)
{
#define COLUMN(name, value, title, cell) {name, title, cell},
    const struct column columns[] = {
        QUEUE_COLUMNS(COLUMN){"security-label", has_security_labels(items) ? "LABEL" : NULL,
                              table_add_member},
        {NULL}};
#undef COLUMN

    show_list(items, columns, empty_text(total));
    /* Scripts rely on this line. Everyone also gets the notice on standard error. */
    if (total > (long long)json_array_size(items))
        printf("(%zu of %lld; more with --limit)\n", json_array_size(items), total);
}

/* ---- for people ------------------------------------------------------------------------------ */

static void add_state(struct table *table, const json_t *item, const char *name)
{
    table_add(table, x4_json_text_is(item, name, "ready") ? "queued" : x4_json_text(item, name));
}

static void add_sender(struct table *table, const json_t *item, const char *name)
{
    if (x4_json_text_is(item, "kind", "report"))
        table_add(table, "(report)");
    else if (x4_json_text_is(item, "kind", "probe"))
        table_add_format(table, "(probe) %s", person_text(x4_json_text(item, name)).text);
    else
        table_add_person(table, item, name);
}

static void add_recipients(struct table *table, const json_t *item, const char *name)
{
    const long long others = x4_json_int(item, "recipients") - 1;

    if (others > 0)
        table_add_format(table, "%s +%lld", person_text(x4_json_text(item, name)).text, others);
    else
        table_add_person(table, item, name);
}

/* The cause comes before the time of the next attempt, because the end of the text may be cut. */
static void add_reason(struct table *table, const json_t *item, const char *name)
{
    const bool has_own_reason =
        x4_json_text_is(item, "state", "held") || x4_json_text_is(item, "connector", "(deferred)");
    struct reason reason = reason_of(item, name);
    struct buf text;

    if (x4_json_text_is(item, "connector", "(quarantine)"))
        reason.summary = "in quarantine";
    else if (has_own_reason && *reason.detail)
        reason.summary = "";
    buf_init(&text, PATH_MAX_LEN);
    buf_text(&text, reason.summary);
    put_detail(reason, &text);
    put_next_try(item, &text);
    table_add_marked(table, item, buf_cstr(&text));
    buf_free(&text);
}

/* Reports are always urgent, so they alone do not justify a column. */
static bool has_priorities(const json_t *items)
{
    JSON_FOR(item, items) {
        if (!x4_json_text_is(item, "kind", "report") && !x4_json_text_is(item, "rank", "normal"))
            return true;
    }
    return false;
}

static void show_for_people(const json_t *items, long long total)
{
    const int width = output_width() ? output_width() : DETAILED_WIDTH;
    const struct column columns[] = {
        {"item", "=ITEM", table_add_member},
        {"state", "=STATE", add_state},
        {"rank", has_priorities(items) ? "=PRIORITY" : NULL, table_add_member},
        {"originator", "FROM", add_sender},
        {"recipient", "TO", add_recipients},
        {"arrival-ms", "=SINCE", table_add_time},
        {"attempts", width >= DETAILED_WIDTH ? ">TRIES" : NULL, table_add_member},
        {"mts-id", width >= DETAILED_WIDTH ? "=MTS-ID" : NULL, table_add_mts_id},
        {"waits-for", width >= ONE_LINE_WIDTH ? "*REASON" : "+REASON", add_reason},
        {NULL}};

    show_list(items, columns, empty_text(total));
}

void show_queue(const json_t *page)
{
    const json_t *items = json_object_get(page, "items");
    const long long total = x4_json_int(page, "total");

    if (output_is_for_people())
        show_for_people(items, total);
    else
        show_for_scripts(items, total);
}
