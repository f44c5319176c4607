/* SPDX-License-Identifier: Apache-2.0 */
/* The commands for a message store (P7): list, fetch, delete, acknowledge and wait. */
#include "prog/x400ua/x400ua.h"

#include "agent/client/describe.h"
#include "ipm/open/ats.h"
#include "mts/identifier_text.h"
#include "os/clock/clock.h"
#include "prog/x400ua/unsaved.h"
#include "ua/ats.h"

#include <assert.h>
#include <stdlib.h>

enum {
    DELETED_AT_ONCE = 32,
    UP_TO_STATUS = 2, /* the number of listed_attributes up to the status */
    MARKED_AT_ONCE = 32,
    AHEAD = ROSE_INVOCATIONS, /* fetches that are under way */
    GLANCED_MAX = 256 * 1024, /* Of a longer content, --ats-fields asks only for the heading. */
    /* Other user agents keep their registrations, which have 1 by default. Some decoders take no
       more than 128. */
    ALERT_IDENTIFIER = 104,
    POLL_MS = 2000,     /* of a store without alerts */
    RECHECK_MS = 60000, /* with alerts, whose registration another x400ua may have taken back */
};

/* ---- iterating over entries ------------------------------------------------------------------ */

static json_int_t number_at(const json_t *entries, size_t i)
{
    return x4_json_int(json_array_get(entries, i), "number");
}

/* If there are marked entries (unsaved.h), the store is asked for all entries, and this function
 * filters out those that are fetched and not marked. Listed entries are removed from unsaved. */
static void filter_new(json_t *entries, json_t *unsaved)
{
    for (size_t i = json_array_size(entries); unsaved && i-- > 0;) {
        char number[ANSWER_SIZE];

        snprintf(number, sizeof(number), "%lld", number_at(entries, i));
        if (json_object_del(unsaved, number) == 0)
            json_object_set_new(json_array_get(entries, i), "status", json_string("listed"));
        else if (x4_json_text_is(json_array_get(entries, i), "status", "fetched"))
            json_array_remove(entries, i);
    }
}

typedef int visit_fn(struct ctl *ctl, const json_t *entries, size_t i, void *ctx);
typedef int page_end_fn(struct ctl *ctl, void *ctx);

static visit_fn count_new;

/* Visits the entries that the options select. attributes is the number of listed_attributes to
 * request. */
static int visit_selected(struct ctl *ctl, size_t attributes, visit_fn *visit,
                          page_end_fn *page_end, void *ctx)
{
    struct session *s = &ctl->session;
    const bool only_new = visit == count_new || args_option(&ctl->args, "new");
    const int64_t after = args_int(&ctl->args, "after", 0);
    struct page page = {json_array(), after + 1, true};
    json_t *unsaved = only_new ? unsaved_read(&ctl->profile) : NULL;
    int64_t left = args_int(&ctl->args, "limit", INT64_MAX);
    int status = bind_session(ctl, AGENT_P7);

    while (status == EXIT_DONE && page.has_more && left > 0 && page.next <= MS_UB_MESSAGES) {
        const enum agent_status wanted = only_new && !unsaved ? AGENT_UNFETCHED : AGENT_ANY;
        const int64_t limit = left < PAGE_ENTRIES && !unsaved ? left : PAGE_ENTRIES;
        const struct agent_selection selection = {wanted, page.next, limit};

        json_array_clear(page.entries);
        status = session_await(s, agent_list(s->agent, &selection, listed_attributes, attributes),
                               describe_page, &page);
        filter_new(page.entries, unsaved);
        if (s->error_code == MS_ATTRIBUTE_ERROR && attributes > GENERAL_ATTRIBUTES) {
            attributes =
                attributes == LISTED_ATTRIBUTES ? UNLABELLED_ATTRIBUTES : GENERAL_ATTRIBUTES;
            status = EXIT_DONE;
        } else if (status != EXIT_DONE) {
            complain(0, "the entries cannot be listed: %s", s->failure);
        }
        ctl->is_truncated = page.has_more || (int64_t)json_array_size(page.entries) > left;
        for (size_t i = 0; status == EXIT_DONE && left > 0 && i < json_array_size(page.entries);
             i++, left--)
            status = visit(ctl, page.entries, i, ctx);
        if (status == EXIT_DONE && page_end)
            status = page_end(ctl, ctx);
    }
    /* After a complete listing, any remaining marks belong to entries that no longer exist. */
    if (status == EXIT_DONE && !after && !page.has_more) {
        for (void *it = json_object_iter(unsaved); it; it = json_object_iter_next(unsaved, it))
            unsaved_unmark(&ctl->profile, strtoll(json_object_iter_key(it), NULL, 10));
    }
    json_decref(unsaved);
    json_decref(page.entries);
    return status;
}

/* Visits the entries whose numbers are specified on the command line. */
static int visit_named(struct ctl *ctl, visit_fn *visit, void *ctx)
{
    const struct args *args = &ctl->args;
    json_t *entries;
    int status;

    for (size_t i = 0; i < args->word_count; i++) {
        if (!value_is_id(args->word[i]) || strtoll(args->word[i], NULL, 10) > MS_UB_MESSAGES)
            return complain(EXIT_USAGE,
                            "invalid entry number '%s'; run x400ua list to see the numbers",
                            args->word[i]);
    }
    status = bind_session(ctl, AGENT_P7);
    entries = json_array();
    for (size_t i = 0; status == EXIT_DONE && i < args->word_count; i++) {
        json_t *entry = json_pack("{s:I}", "number", strtoll(args->word[i], NULL, 10));

        if (json_array_append_new(entries, entry) != 0)
            status = complain(EXIT_TEMPORARY, "out of memory");
    }
    for (size_t i = 0; status == EXIT_DONE && i < args->word_count; i++)
        status = visit(ctl, entries, i, ctx);
    json_decref(entries);
    return status;
}

static const char *nothing_selected(const struct ctl *ctl)
{
    return args_option(&ctl->args, "new") ? "There are no new entries." : "There are no entries.";
}

/* ---- list ------------------------------------------------------------------------------------ */

static void print_entry(const struct ctl *ctl, const json_t *entry, struct table *table)
{
    const struct slice reported = slice_str(x4_json_text_or(entry, "subject-mts-id", "?"));
    const char *notification = x4_json_text(entry, "notification");
    char remark[ANSWER_SIZE];

    if (ctl->json) {
        print_json_line(entry);
        return;
    }
    if (notification)
        snprintf(remark, sizeof(remark), "(%s notification)", notification);
    else
        snprintf(remark, sizeof(remark), "(report on %.*s)",
                 SLICE_ARG(mts_identifier_local_text(reported)));
    table_add_member(table, entry, "number");
    table_add_member(table, entry, "status");
    table_add_time(table, entry, "delivered-ms");
    table_add_member(table, entry, "content-length");
    table_add_person(table, entry, "originator");
    table_add_marked(table, entry,
                     notification || entry_is_report(entry)
                         ? remark
                         : x4_json_text_or(entry, "title", x4_json_text(entry, "subject")));
}

/* Puts the two attributes together as the beginning of a content. */
static void take_ats(void *entry, const struct agent_answer *outcome)
{
    const struct ms_fetch_result *result = outcome->result;
    struct buf content;
    struct ats ats;

    if (!result->entry)
        return;
    buf_init(&content, LIMIT_ENVELOPE);
    buf_slice(&content, SLICE_LIT("\xa0\x80"));
    buf_slice(&content, ms_information_values(result->entry, MS_ATTR_HEADING));
    buf_slice(&content, SLICE_LIT("\x30\x80\xa0\x80"));
    buf_slice(&content, ms_information_values(result->entry, MS_ATTR_IA5_TEXT_DATA));
    ats = ats_peek(buf_view(&content));
    ats.optional_data = SLICE_NONE; /* A glance finds it in only one of the two forms. */
    if (json_object_set_new(entry, "ats", ua_ats_json(&ats)) == 0)
        json_object_set_new(entry, "title",
                            ua_ats_title(&ats, json_incref(json_object_get(entry, "subject"))));
    buf_free(&content);
}

/* A list cannot have body parts, where the basic service has its header, so this takes a fetch. One
 * that is refused, as for an entry that has just been deleted, leaves the entry as it is. */
static int add_ats(struct session *s, json_t *entry)
{
    struct ms_attribute_selection wanted[] = {{.type = ms_attribute_oid(MS_ATTR_HEADING)},
                                              {.type = ms_attribute_oid(MS_ATTR_IA5_TEXT_DATA)}};
    const struct ms_fetch_argument argument = {
        .item = {.which = MS_BY_NUMBER, .number = x4_json_int(entry, "number")},
        .requested = {wanted, x4_json_int(entry, "content-length") > GLANCED_MAX ? 1 : 2}};
    const int status =
        session_await(s, agent_invoke(s->agent, &ms_fetch, &argument), take_ats, entry);

    if (status != EXIT_DONE)
        complain(0, "cannot read the ATS fields of entry %lld: %s", x4_json_int(entry, "number"),
                 s->failure);
    return status == EXIT_REFUSED ? EXIT_DONE : status;
}

static int list_entry(struct ctl *ctl, const json_t *entries, size_t i, void *table)
{
    const json_t *listed = json_array_get(entries, i);
    const bool is_message = !entry_is_report(listed) && !json_object_get(listed, "notification");
    json_t *entry = json_deep_copy(listed);
    int status = EXIT_DONE;

    if (is_message && args_option(&ctl->args, "ats-fields"))
        status = add_ats(&ctl->session, entry);
    print_entry(ctl, entry ? entry : listed, table);
    json_decref(entry);
    return status;
}

int cmd_list(struct ctl *ctl)
{
    struct table table;
    int status;

    table_begin(&table, ">NUMBER|=STATUS|=ARRIVED|>SIZE|FROM|SUBJECT");
    status = visit_selected(ctl, LISTED_ATTRIBUTES, list_entry, NULL, &table);
    table_end(&table, status == EXIT_DONE && !ctl->json ? nothing_selected(ctl) : NULL);
    if (status == EXIT_DONE && ctl->is_truncated)
        report_truncation(0, "entries", "increase --limit, or continue with --after NUMBER");
    return status;
}

/* ---- delete and fetch ------------------------------------------------------------------------ */

static int delete_entry(struct ctl *ctl, const json_t *entries, size_t i, void *ctx)
{
    struct session *s = &ctl->session;
    const json_int_t number = number_at(entries, i);
    const int status = session_await(s, agent_delete(s->agent, number), NULL, NULL);

    (void)ctx;
    if (status != EXIT_DONE)
        return complain(status, "entry %lld cannot be deleted: %s", number, s->failure);
    answer(ctl, json_pack("{s:I}", "deleted", number), "Entry %lld deleted.", number);
    return EXIT_DONE;
}

int cmd_delete(struct ctl *ctl)
{
    const long long count = (long long)ctl->args.word_count;

    if (count > 1 && confirm_deletion(&ctl->args, count, "your mailbox") != EXIT_DONE)
        return EXIT_REFUSED;
    return visit_named(ctl, delete_entry, NULL);
}

struct fetching {
    struct arrival arrivals[AHEAD]; /* Entry i of a page is at index i % AHEAD. */
    bool has_overlapped;            /* Concurrent fetches were used on this association. */
    unsigned rebinds;
    int64_t count;
    int skip_status;                /* the exit status for skipped entries, or EXIT_DONE */
    int64_t saved[DELETED_AT_ONCE]; /* the entries that are on disk, and still to be deleted */
    size_t saved_count;
};

/* Requests entry i and the following entries, so that their round trips overlap. */
static void prefetch(struct session *s, const json_t *entries, size_t i, struct fetching *f)
{
    const size_t count = json_array_size(entries);
    const size_t first_unrequested = i > 0 ? i + AHEAD - 1 : 0;

    if (s->is_serial || count <= 1)
        return;
    for (size_t n = first_unrequested; n < count && n < i + AHEAD; n++) {
        struct arrival *a = &f->arrivals[n % AHEAD];

        a->is_awaited = agent_fetch(s->agent, number_at(entries, n), a) == X4_OK;
        f->has_overlapped = true;
    }
}

/* Waits for all outstanding fetches, because no other operation may run concurrently with them. */
static void await_all(struct session *s, struct fetching *f)
{
    for (size_t i = 0; i < AHEAD; i++)
        session_await_arrival(s, &f->arrivals[i].is_awaited);
}

/* A store that supports only one operation at a time may abort or ignore a second fetch. This
 * happens before the first entry is saved, and we then bind once more and fetch serially. Data from
 * the old association is discarded, because after a failure of the store, the numbers might refer
 * to different entries. Returns false if the new bind fails. */
static bool drain_or_rebind(struct session *s, struct fetching *f)
{
    await_all(s, f);
    if (!s->has_ended || s->is_interrupted || !f->has_overlapped || f->count)
        return true;
    complain(0, "%s; trying again with one operation at a time", s->end_text);
    for (size_t i = 0; i < AHEAD; i++)
        arrival_clear(&f->arrivals[i]);
    f->has_overlapped = false;
    s->is_serial = true;
    f->rebinds++;
    return session_rebind(s);
}

/* An entry that also breaks the second association may be too long for the network path. It would
 * be the first in every run, so we bind again for the entries behind it. As above, that is safe
 * only while nothing has been saved. */
static bool rebind_for_next_entry(struct session *s, struct fetching *f)
{
    enum { REBINDS_MAX = 4 };

    if (!s->has_ended || s->is_interrupted || f->count)
        return false;
    if (f->rebinds == 0 || f->rebinds == REBINDS_MAX)
        return false;
    f->rebinds++;
    return session_rebind(s);
}

/* Waits for a prefetched entry. If the prefetch failed, the entry is fetched again on its own, and
 * only a failure of that second fetch is reported. */
static int download(struct session *s, json_int_t number, struct arrival *a, struct fetching *f)
{
    int status = EXIT_DONE;
    bool is_prefetched;

    session_await_arrival(s, &a->is_awaited);
    is_prefetched = f->count && a->entry && !a->returned;
    if (!is_prefetched && !drain_or_rebind(s, f))
        status = EXIT_TEMPORARY;
    s->arrival = a;
    if (status == EXIT_DONE && !a->entry) {
        arrival_clear(a);
        status = session_await(s, agent_fetch(s->agent, number, NULL), arrival_on_fetched, a);
    }
    if (status == EXIT_DONE && a->returned)
        status = session_await(s, agent_fetch(s->agent, a->returned, NULL), NULL, NULL);
    s->arrival = NULL;
    if (status != EXIT_DONE)
        return complain(status, "entry %lld cannot be fetched: %s", number, s->failure);
    if (!a->entry)
        return complain(EXIT_REFUSED, "entry %lld cannot be saved: %s", number, s->failure);
    json_object_set_new(a->entry, "number", json_integer(number));
    return EXIT_DONE;
}

/* One operation for many entries saves round trips. It fails as a whole if somebody else has
 * deleted one of them, so after a failure each is tried alone. */
static int delete_saved(struct ctl *ctl, void *ctx)
{
    struct session *s = &ctl->session;
    struct fetching *f = ctx;
    const size_t count = f->saved_count;
    const struct ms_delete_argument all = {
        .items = {.which = MS_BY_NUMBER, .numbers = {f->saved, count}}};

    await_all(s, f);
    f->saved_count = 0;
    if (count > 0 && s->has_ended)
        return complain(EXIT_TEMPORARY, "saved entries cannot be deleted: %s", s->end_text);
    if (count > 1 &&
        session_await(s, agent_invoke(s->agent, &ms_delete, &all), NULL, NULL) == EXIT_DONE)
        return EXIT_DONE;
    for (size_t i = 0; i < count; i++) {
        const int status = session_await(s, agent_delete(s->agent, f->saved[i]), NULL, NULL);

        if (status != EXIT_DONE && s->error_code != MS_SEQUENCE_NUMBER_ERROR)
            return complain(status, "entry %lld was saved, but cannot be deleted: %s",
                            (long long)f->saved[i], s->failure);
    }
    return EXIT_DONE;
}

static int fetch_entry(struct ctl *ctl, const json_t *entries, size_t i, void *ctx)
{
    const json_int_t number = number_at(entries, i);
    struct fetching *f = ctx;
    struct arrival *a = &f->arrivals[i % AHEAD];
    /* A user who gives entry numbers can leave out the one that fails. */
    const bool is_from_listing = args_option(&ctl->args, "new") || args_option(&ctl->args, "all");
    const bool holds_up_others = is_from_listing && i + 1 < json_array_size(entries);
    /* A run that fetches and deletes entries regardless of their status needs no marks. */
    const bool needs_marks = args_option(&ctl->args, "new") || !args_option(&ctl->args, "delete");
    int status;

    if (needs_marks && i % MARKED_AT_ONCE == 0) {
        if (!unsaved_mark(&ctl->profile, entries, i, MARKED_AT_ONCE + AHEAD))
            ctl->session.is_serial = true;
    }
    prefetch(&ctl->session, entries, i, f);
    status = download(&ctl->session, number, a, f);
    if (status == EXIT_DONE) {
        if (f->count > 0 && !ctl->json && !a->folder)
            putchar('\n');
        f->count++;
        if (!arrival_finish(a))
            status = EXIT_TEMPORARY;
    }
    arrival_clear(a);
    /* One bad entry must not block the following entries. */
    if (status == EXIT_REFUSED || (holds_up_others && rebind_for_next_entry(&ctl->session, f))) {
        f->skip_status = status;
        return EXIT_DONE;
    }
    if (status != EXIT_DONE)
        return status;
    /* Stop, or the remaining entries would be marked as fetched without anyone seeing them. */
    if (ferror(stdout))
        return complain(EXIT_REFUSED, "writing to standard output failed");
    unsaved_unmark(&ctl->profile, number);
    if (!args_option(&ctl->args, "delete"))
        return EXIT_DONE;
    assert(a->folder && f->saved_count < DELETED_AT_ONCE);
    f->saved[f->saved_count++] = number;
    return f->saved_count == DELETED_AT_ONCE ? delete_saved(ctl, f) : EXIT_DONE;
}

/* Returns true if exactly one of entry numbers, --new and --all is specified. */
static bool has_one_selection(const struct args *args)
{
    const bool wants_new = args_option(args, "new") != NULL;
    const bool wants_all = args_option(args, "all") != NULL;

    if (args->word_count > 0)
        return !wants_new && !wants_all;
    return wants_new != wants_all;
}

int cmd_fetch(struct ctl *ctl)
{
    const struct args *args = &ctl->args;
    struct arrival blank = {.folder = args_option(args, "into"),
                            .json = ctl->json,
                            .shows_envelope = args_option(args, "envelope")};
    struct fetching f = {.count = 0};
    int status;

    if (!has_one_selection(args))
        return complain(EXIT_USAGE, "specify either entry numbers, --new or --all");
    if (args_option(args, "delete") && !blank.folder)
        return complain(EXIT_USAGE,
                        "--delete requires --into, because attachments would otherwise be lost");
    if (!arrival_prepare(&blank))
        return EXIT_USAGE;
    for (size_t i = 0; i < AHEAD; i++)
        f.arrivals[i] = blank;
    if (args->word_count)
        status = visit_named(ctl, fetch_entry, &f);
    else
        status = visit_selected(ctl, UP_TO_STATUS, fetch_entry, delete_saved, &f);
    if (status == EXIT_DONE)
        status = delete_saved(ctl, &f);
    else if (ctl->session.agent && !ctl->session.has_ended)
        delete_saved(ctl, &f);
    for (size_t i = 0; i < AHEAD; i++)
        arrival_clear(&f.arrivals[i]);
    if (status == EXIT_DONE && f.skip_status != EXIT_DONE)
        return f.skip_status;
    if (status == EXIT_DONE && !f.count && !ctl->json)
        puts(nothing_selected(ctl));
    return status;
}

static bool flush_content(const struct arrival *a)
{
    return !a->content || fflush(a->content) == 0;
}

static int acknowledge_entry(struct ctl *ctl, const json_t *entries, size_t i, void *ctx)
{
    struct fetching *f = ctx;
    struct arrival *a = f->arrivals;
    const int status = download(&ctl->session, number_at(entries, i), a, f);

    if (status != EXIT_DONE)
        return status;
    if (a->has_failed || !flush_content(a))
        return complain(EXIT_TEMPORARY, "cannot write the entry to a temporary file");
    return acknowledge(ctl, "the entry", a->envelope, a->content, &a->arena);
}

int cmd_acknowledge(struct ctl *ctl)
{
    struct fetching f = {.count = 0};
    int status;

    if (!value_is_id(ctl->args.word[0]))
        return acknowledge_saved(ctl, ctl->args.word[0]);
    status = visit_named(ctl, acknowledge_entry, &f);
    arrival_clear(f.arrivals);
    return status;
}

/* ---- wait ------------------------------------------------------------------------------------ */

static void take_count(void *count, const struct agent_answer *outcome)
{
    *(int64_t *)count = ((const struct ms_summarize_result *)outcome->result)->count;
}

static int count_new(struct ctl *ctl, const json_t *entries, size_t i, void *count)
{
    (void)ctl, (void)entries, (void)i;
    ++*(int64_t *)count;
    return EXIT_DONE;
}

int count_entries(struct ctl *ctl, enum agent_status status, int64_t *count)
{
    struct session *s = &ctl->session;
    const struct agent_selection selection = {.status = status};
    json_t *unsaved = status == AGENT_UNFETCHED ? unsaved_read(&ctl->profile) : NULL;
    int outcome;

    if (unsaved) {
        json_decref(unsaved);
        *count = 0;
        return visit_selected(ctl, UP_TO_STATUS, count_new, NULL, count);
    }
    outcome = session_await(s, agent_summarize(s->agent, &selection), take_count, count);
    if (outcome != EXIT_DONE)
        return complain(outcome, "the entries cannot be counted: %s", s->failure);
    return EXIT_DONE;
}

static bool set_alert(struct session *s, bool is_wanted)
{
    return session_await(s, agent_register_alert(s->agent, ALERT_IDENTIFIER, is_wanted), NULL,
                         NULL) == EXIT_DONE;
}

/* It counts after it has registered, so that no entry can slip in between the two. */
static int await_entries(struct ctl *ctl, int64_t *count)
{
    struct session *s = &ctl->session;
    const int64_t deadline = clock_ms() + wait_option_ms(ctl, INT64_MAX / 2);
    const bool has_alerts = set_alert(s, true);
    const int64_t pause = has_alerts ? RECHECK_MS : POLL_MS;
    int status;

    while ((status = count_entries(ctl, AGENT_UNFETCHED, count)) == EXIT_DONE && *count <= 0) {
        const int64_t left = deadline - clock_ms();

        if (left <= 0 || s->is_interrupted)
            break;
        session_idle(s, left < pause ? left : pause);
    }
    if (has_alerts)
        set_alert(s, false);
    return status;
}

int cmd_wait(struct ctl *ctl)
{
    int status = bind_session(ctl, AGENT_P7);
    int64_t count = 0;
    json_t *out;

    if (status == EXIT_DONE)
        status = count_entries(ctl, AGENT_UNFETCHED, &count);
    if (status == EXIT_DONE && count <= 0)
        status = await_entries(ctl, &count);
    if (status != EXIT_DONE)
        return status;
    out = json_pack("{s:I}", "waiting", (json_int_t)count);
    if (count > 0)
        answer(ctl, out, "%lld entr%s waiting to be fetched.", (long long)count,
               count == 1 ? "y is" : "ies are");
    else
        answer(ctl, out, "No new mail.");
    return count > 0 ? EXIT_DONE : EXIT_NOTHING;
}
