/* SPDX-License-Identifier: Apache-2.0 */
/* The command "withdraw". A file in "out" is moved to "failed": if the service takes it at the same
 * moment, only one of the two renames succeeds. A file that has been taken belongs to the service,
 * so the command leaves a request and watches the record. */
#include "prog/x400drop/commands/commands.h"

#include "prog/x400drop/records/records.h"

#include <stdlib.h>
#include <unistd.h>

enum { WAIT_MS = 15 * SECOND_MS, POLL_US = 100 * 1000, NAMED_MAX = 10 };

static bool is_file_in_state(const struct match *match, const char *state)
{
    return match->number == 0 && strcmp(match->cell[COLUMN_STATE], state) == 0;
}

static int move_to_failed(struct drop *d, const struct match *match)
{
    const char *marker = conf_str(&d->settings, "out-marker");
    const char *file = strrchr(match->cell[COLUMN_LOCATION], '/') + 1;
    const struct path from = path_of("%s/out/%s", match->cell[COLUMN_PARTNER], file);
    const struct path folder = path_of("%s/failed", match->cell[COLUMN_PARTNER]);
    struct path to = path_of("%s/%s", folder.text, file);
    int error = folder_make(d->context, folder, 0770);

    if (file_exists(d->context, to))
        to = path_of("%s/%s-%s", folder.text, new_id().text, safe_name(file).text);
    /* A marker that was left behind would release the next file with this name too early. */
    if (!error && marker)
        error = file_remove(d->context, path_of("%s%s", from.text, marker));
    if (!error)
        error = file_move(d->context, from, to);
    if (error == X4_ENOTFOUND)
        return drop_fail(d, error, "it has just left the out folder; run the command again");
    if (!error)
        print_outcome(stdout, match, path_of("was withdrawn to %s", to.text).text);
    return error;
}

/* Returns the members from which the paths of a submission are built. */
static json_t *identity_of(const struct match *match)
{
    return json_pack("{s:s, s:s, s:s}", "partner", match->cell[COLUMN_PARTNER], "id",
                     match->cell[COLUMN_ID], "file", match->cell[COLUMN_FILE]);
}

static int request_withdrawal(struct drop *d, const struct match *match)
{
    json_t *identity = identity_of(match);
    const struct path request = submission_give_up_path(identity);

    json_decref(identity);
    return file_add(d->context, request, &(struct ipm_source){.len = 0});
}

static int print_result(const struct match *match, const json_t *status)
{
    const enum submission_state state = submission_state(status);
    const char *location = x4_json_text_or(status, "location", "the failed folder");

    if (state == SUBMISSION_WAITING) {
        print_outcome(stdout, match,
                      "is marked for withdrawal, but the service has not confirmed this yet; check "
                      "later with x400drop find");
        return EXIT_UNCONFIRMED;
    }
    if (state == SUBMISSION_REFUSED) {
        print_outcome(stdout, match, path_of("was withdrawn to %s", location).text);
        return EXIT_SUCCESS;
    }
    if (state == SUBMISSION_UNCERTAIN)
        print_outcome(
            stderr, match,
            path_of("is now in %s, but may have been sent; check with the partner", location).text);
    else
        print_outcome(stderr, match, "was sent before it could be withdrawn");
    return EXIT_FAILURE;
}

static int await_result(struct drop *d, const struct match *match, int64_t until_ms)
{
    json_t *identity = identity_of(match);
    json_t *status;
    int result;

    for (;;) {
        file_load_json(d->context, submission_status_path(identity, "status"), &status);
        if (submission_state(status) != SUBMISSION_WAITING || clock_ms() >= until_ms ||
            !folders_are_served(d))
            break;
        json_decref(status);
        usleep(POLL_US);
    }
    result = print_result(match, status);
    json_decref(status);
    json_decref(identity);
    return result;
}

/* Returns false if the action has failed for any file. Adds the number of files to *count. */
static bool withdraw_each(struct drop *d, const struct matches *matches, const char *state,
                          int (*action)(struct drop *d, const struct match *match), size_t *count)
{
    bool has_succeeded = true;

    for (const struct match *m = matches->items; m < matches->items + matches->count; m++) {
        if (!is_file_in_state(m, state))
            continue;
        (*count)++;
        if (m->interchanges > 1)
            print_outcome(stdout, m,
                          path_of("has %zu interchanges, which can only be withdrawn together",
                                  m->interchanges)
                              .text);
        if (action(d, m) == X4_OK)
            continue;
        failure_add_prefix(&d->context->failure, "was not withdrawn");
        print_outcome(stderr, m, failure_text(&d->context->failure).text);
        has_succeeded = false;
    }
    return has_succeeded;
}

/* Wide criteria match the whole history, so only the newest files are named. */
static void name_remaining_files(const struct matches *matches)
{
    size_t count = 0;

    for (size_t i = matches->count; i-- > 0;) {
        const struct match *m = &matches->items[i];

        if (m->number > 0 || is_file_in_state(m, STATE_IN_OUT) || is_file_in_state(m, "waiting"))
            continue;
        count++;
        if (count <= NAMED_MAX)
            print_outcome(
                stderr, m,
                path_of("cannot be withdrawn, because its state is %s", m->cell[COLUMN_STATE])
                    .text);
    }
    if (count > NAMED_MAX)
        fprintf(stderr, "x400drop: older files that cannot be withdrawn: %zu\n", count - NAMED_MAX);
}

/* The files in "out" are first, because they would leave as soon as a waiting file has gone. */
int withdraw_matches(struct drop *d, const struct matches *matches)
{
    size_t count = 0;
    const bool has_moved = withdraw_each(d, matches, STATE_IN_OUT, move_to_failed, &count);
    const bool has_requested = withdraw_each(d, matches, "waiting", request_withdrawal, &count);
    const int64_t until_ms = clock_ms() + WAIT_MS;
    int status = has_moved ? EXIT_SUCCESS : EXIT_FAILURE;

    name_remaining_files(matches);
    if (count == 0 || !has_requested)
        return EXIT_FAILURE;
    for (const struct match *m = matches->items; m < matches->items + matches->count; m++) {
        const int result =
            is_file_in_state(m, "waiting") ? await_result(d, m, until_ms) : EXIT_SUCCESS;

        if (result != EXIT_SUCCESS && status != EXIT_FAILURE)
            status = result;
    }
    return status;
}
