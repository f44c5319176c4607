/* SPDX-License-Identifier: Apache-2.0 */
/* Previews, confirms and runs a bulk command (bulk.h), and reports the outcome of every item. */
#include "prog/x400ctl/request/bulk.h"

#include "api/spec/entry_orders.h"
#include "os/terminal/terminal.h"
#include "prog/x400ctl/request/paging.h"

#include <signal.h>
#include <unistd.h>

enum { PROGRESS_EVERY = 50 };

enum outcome { DONE, ALREADY_DONE, FAILED, UNKNOWN, NOT_ATTEMPTED, OUTCOMES };
static const char *const outcome_names[OUTCOMES] = {"done", "already-done", "failed", "unknown",
                                                    "not-attempted"};

static volatile sig_atomic_t is_interrupted;

static struct phrase counted(const struct bulk *b, size_t count)
{
    return phrase_of("%zu %s", count, count == 1 ? b->one : b->many);
}

static struct phrase place_of(const struct bulk *b)
{
    struct phrase place = phrase_of("%s", b->place ? b->place : "");
    const char *to;

    for (size_t i = 0; !b->place && (to = args_each(&b->ctl->args, "to", i)); i++)
        place = phrase_of("%s%s %s", place.text, i ? "," : " to", to);
    return place;
}

static void show_counts(json_t *counts, const char *lead)
{
    JSON_FOR_MEMBER(name, count, counts)
        print_line(stdout, "%8lld %s%s", json_integer_value(count), lead, name);
}

/* ---- preview and report ---------------------------------------------------------------------- */

static void show_preview(const struct bulk *b)
{
    print_line(stdout, "%s would be %s", counted(b, json_array_size(b->items)).text, b->done);
    show_counts(b->groups, "");
    if (json_object_size(b->places))
        printf("Of these:\n");
    show_counts(b->places, "");
    show_counts(b->skipped, "skipped: ");
    if (json_array_size(b->items) > 1 && output_is_for_people())
        printf("Oldest: %s; newest: %s\n", zoned_time_text(b->oldest_ms).text,
               zoned_time_text(b->newest_ms).text);
    if (json_array_size(b->items) > 0)
        affected_show(affected_describe(&b->affected));
}

/* counts is NULL for a dry run. */
static void show_json(const struct bulk *b, const size_t *counts)
{
    const size_t matched = json_array_size(b->items);
    json_t *json = json_pack("{s:I, s:O}", "matched", (json_int_t)matched, "skipped", b->skipped);

    for (size_t i = 0; counts && i < OUTCOMES; i++)
        json_object_set_new(json, outcome_names[i], json_integer((json_int_t)counts[i]));
    if (counts && b->is_resumable)
        json_object_set_new(json, "run", json_sprintf("%lld", (long long)b->run_ms));
    if (b->count_name)
        json_object_set_new(json, b->count_name,
                            json_integer((json_int_t)(counts ? counts[DONE] : matched)));
    if (!counts)
        json_object_set(json, "affected", affected_describe(&b->affected));
    json_object_set(json, "items", b->items);
    print_json(json);
    json_decref(json);
}

static void show_report(const struct bulk *b, const size_t *counts)
{
    const json_t *next =
        json_array_get(b->items, json_array_size(b->items) - counts[NOT_ATTEMPTED]);

    JSON_FOR(item, b->items) {
        if (x4_json_text(item, "error"))
            print_line(stdout, "%s %s: %s", x4_json_text_or(item, "id", ""),
                       x4_json_text_or(item, "outcome", ""), x4_json_text(item, "error"));
    }
    print_line(stdout, "%s %s", counted(b, counts[DONE]).text, b->done);
    if (counts[ALREADY_DONE])
        print_line(stdout, "%8zu had already been %s", counts[ALREADY_DONE], b->done);
    show_counts(b->skipped, "skipped: ");
    if (counts[FAILED])
        printf("%8zu failed, as listed above\n", counts[FAILED]);
    if (counts[UNKNOWN])
        print_line(stdout, "%8zu may or may not have been %s", counts[UNKNOWN], b->done);
    if (next)
        printf("%8zu not attempted, beginning with %s\n", counts[NOT_ATTEMPTED],
               x4_json_text_or(next, "id", ""));
    if (!next && !counts[UNKNOWN])
        return;
    if (b->is_resumable)
        printf("To continue without duplicates, repeat the command with --resume %lld\n",
               (long long)b->run_ms);
    else
        printf("To continue, repeat the command.\n");
}

/* ---- running --------------------------------------------------------------------------------- */

static void note_interruption(int number)
{
    (void)number;
    is_interrupted = true;
}

/* The current request is completed, so that its outcome is known. A second signal kills. */
static void catch_signals(void)
{
    static const int signals[] = {SIGINT, SIGTERM};
    const struct sigaction action = {.sa_handler = note_interruption,
                                     .sa_flags = (int)(SA_RESETHAND | SA_RESTART)};

    for (size_t i = 0; i < sizeof(signals) / sizeof(*signals); i++)
        sigaction(signals[i], &action, NULL);
}

bool bulk_send(struct request *r)
{
    r->is_quiet = true;
    return request_send(r);
}

static enum outcome outcome_of(const struct request *r)
{
    const bool is_repeated =
        x4_json_flag(r->json, "repeated") || x4_json_int(r->json, "already-ms");

    if (r->status == EXIT_DONE)
        return is_repeated ? ALREADY_DONE : DONE;
    return r->status == EXIT_NO_DAEMON || r->status == EXIT_TEMPORARY ? UNKNOWN : FAILED;
}

static void record(json_t *item, enum outcome outcome, const char *error, size_t *counts)
{
    if (error)
        json_object_set_new(item, "error", json_string(error));
    json_object_set_new(item, "outcome", json_string(outcome_names[outcome]));
    counts[outcome]++;
}

/* Sends one request, for the items from `first` on, and returns how many items it has covered. */
static size_t process(struct bulk *b, size_t first, size_t *counts)
{
    const size_t left = json_array_size(b->items) - first;
    const size_t most = b->apply_batch ? API_ENTRIES_AT_ONCE : 1;
    const size_t count = left < most ? left : most;
    struct request r = b->apply_batch ? b->apply_batch(b, first, count)
                                      : b->apply(b, json_array_get(b->items, first));

    if (r.status != EXIT_DONE)
        b->status = r.status;
    for (size_t i = 0; i < count; i++) {
        json_t *item = json_array_get(b->items, first + i);
        const json_t *own = json_array_get(json_object_get(r.json, "items"), i);

        json_object_set(item, "mts-id", json_object_get(r.json, "mts-id"));
        if (r.status != EXIT_DONE) {
            record(item, outcome_of(&r),
                   x4_json_text_or(r.json, "message", "no response from x400d"), counts);
        } else if (x4_json_text_is(own, "outcome", outcome_names[FAILED])) {
            record(item, FAILED, x4_json_text(own, "error"), counts);
            b->status = EXIT_REFUSED;
        } else if (x4_json_text_is(own, "outcome", outcome_names[ALREADY_DONE])) {
            record(item, ALREADY_DONE, NULL, counts);
        } else {
            record(item, outcome_of(&r), NULL, counts);
        }
    }
    request_end(&r);
    return count;
}

/* A refusal concerns only one item. Any other failure stops the run, because later messages would
 * overtake the one that has to be repeated. */
static void process_all(struct bulk *b, size_t *counts)
{
    const size_t total = json_array_size(b->items);
    const bool shows_progress = isatty(STDERR_FILENO) && total > PROGRESS_EVERY;
    size_t at = 0;

    catch_signals();
    while (at < total && !is_interrupted && (b->status == EXIT_DONE || b->status == EXIT_REFUSED)) {
        if (shows_progress && at % PROGRESS_EVERY == 0) {
            terminal_command(stderr, "\r");
            fprintf(stderr, "%zu of %zu ", at, total);
        }
        at += process(b, at, counts);
    }
    for (; at < total; at++)
        record(json_array_get(b->items, at), NOT_ATTEMPTED, NULL, counts);
    if (shows_progress)
        terminal_command(stderr, "\r\033[K");
    if (is_interrupted && counts[NOT_ATTEMPTED])
        b->status = EXIT_TEMPORARY;
}

int bulk_run(struct bulk *b)
{
    const struct args *args = &b->ctl->args;
    const size_t total = json_array_size(b->items);
    size_t counts[OUTCOMES] = {0};

    if (total || json_object_size(b->skipped))
        forget_hints(b->ctl);
    if (b->status != EXIT_DONE)
        return b->status;
    if (args_option(args, "dry-run")) {
        if (b->ctl->json)
            show_json(b, NULL);
        else
            show_preview(b);
        return EXIT_DONE;
    }
    if (total && may_ask(args)) {
        show_preview(b);
        if (confirm(args, "%s %s%s?", b->verb, counted(b, total).text, place_of(b).text))
            return EXIT_REFUSED;
    }
    /* There is no final report if the process is killed or its terminal is lost. */
    if (b->is_resumable && total > 1 && !b->ctl->json && !args_option(args, "resume"))
        complain(0, "if this command is interrupted, repeat it with --resume %lld",
                 (long long)b->run_ms);
    process_all(b, counts);
    if (b->ctl->json)
        show_json(b, counts);
    else
        show_report(b, counts);
    if (b->status == EXIT_DONE && b->skipping_fails && json_object_size(b->skipped))
        return EXIT_REFUSED;
    return b->status;
}
