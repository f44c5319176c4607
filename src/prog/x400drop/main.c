/* SPDX-License-Identifier: Apache-2.0 */
/* The command line of x400drop. core/core.h describes the design. */
#include "api/client/client.h"
#include "base/words.h"
#include "daemon/daemon.h"
#include "prog/x400drop/commands/commands.h"
#include "prog/x400drop/core/folders.h"
#include "prog/x400drop/mailbox/mailbox.h"
#include "prog/x400drop/service/backup.h"
#include "prog/x400drop/service/service.h"
#include "prog/x400drop/service/tracing.h"
#include "prog/x400drop/settings/settings.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define DEFAULT_CONFIG SYSCONFDIR "/x400d/drop.yaml"

static const char usage[] =
    "usage: x400drop [-c FILE] [-t | --once] [--trace FILE]\n"
    "       x400drop status [-c FILE]\n"
    "       x400drop find [-c FILE] [CRITERIA] [--json | --csv]\n"
    "       x400drop resend [-c FILE] CRITERIA [--yes]\n"
    "       x400drop withdraw [-c FILE] CRITERIA\n"
    "       x400drop password [-c FILE]\n"
    "       x400drop setup [-c FILE] --server HOST:PORT --mailbox ADDRESS\n"
    "                --partner NAME:ADDRESS... [--folders FOLDER]\n"
    "                [--tls required|off] [--trust-anchors FILE]\n"
    "                [--t-selector SEL] [--s-selector SEL] [--p-selector SEL]\n"
    "       x400drop --check-state DIR | --restore-state DIR\n"
    "       x400drop --help | --version\n"
    "\n"
    "Sends files from drop folders through x400d or a provider's mailbox (P7), and\n"
    "saves inbound mail as files.\n"
    "'setup' writes and tests the configuration for a provider. To make a change,\n"
    "such as adding a partner, run it again with only the options that change.\n"
    "'password' sets a new mailbox password at the provider and in the password file.\n"
    "'status' exits with 0 (OK), 1 (warning), 2 (critical) or 3 (unknown).\n"
    "'find' lists sent, received and waiting interchanges. 'resend' sends the\n"
    "matching files again, and 'withdraw' moves unsent ones to the 'failed' folder.\n"
    "\n"
    "CRITERIA (texts may be shell patterns):\n"
    "  --reference TEXT   --sender TEXT   --recipient TEXT   --type TEXT\n"
    "  --partner NAME     --file NAME     --id ID            --state STATE\n"
    "  --since TIME       --until TIME    --document NUMBER  --direction in|out\n"
    "\n"
    "  -c, --config FILE  see x400drop.conf(5); default " DEFAULT_CONFIG ",\n"
    "                     or if that does not exist, " REMOTE_CONFIG "\n"
    "  -t, --test         check the configuration, folders and mailbox, then exit\n"
    "      --once         send pending files, fetch new mail, then exit\n"
    "      --trace FILE   capture traffic with the provider for x400dump or Wireshark\n"
    "  --check-state DIR  check the records in the top folder (stop x400drop first)\n"
    "  --restore-state DIR\n"
    "                     put extracted folders into place; used by x400-backup\n"
    "  -h, --help         show this help\n"
    "  -V, --version      show the version\n"
    "\n"
    "x400drop runs in the foreground. SIGTERM stops it. SIGHUP reopens the log files.\n"
    "Exit status: 0 success, 1 failure, 2 usage error, 3 no match, 4 withdrawal not\n"
    "yet confirmed, 78 configuration error.\n";

static int test_or_serve(struct drop *d, bool only_test)
{
    const bool is_local = !drop_has_provider(d);
    int error = folders_check_top(d, only_test);

    if (error)
        return error;
    if (is_local && api_client_start())
        return drop_fail(d, X4_EIO, "cannot initialise libcurl");
    client_init(d->client, d->context, &d->provider);
    error = only_test ? test_configuration(d) : service_run(d);
    client_free(d->client);
    if (is_local)
        api_client_stop();
    return error;
}

enum action {
    ACTION_SERVE,
    ACTION_TEST,
    ACTION_STATUS,
    ACTION_SETUP,
    ACTION_PASSWORD,
    ACTION_QUERY,
    ACTION_CHECK_STATE,
    ACTION_RESTORE_STATE
};

struct options {
    enum action action;
    const char *config;
    const char *state_directory;    /* the argument of --check-state */
    const char *restored_directory; /* the argument of --restore-state */
    const char *trace;
    bool once;
    struct setup setup;
    struct query query;
};

static bool has_setup_option(const struct setup *s)
{
    return s->server || s->mailbox || s->partner_count || s->folders || s->tls ||
           s->trust_anchors || s->t_selector || s->s_selector || s->p_selector;
}

static bool is_setup_complete(const struct setup *s, const char *file)
{
    for (size_t i = 0; i < s->partner_count; i++) {
        if (!strchr(s->partners[i], ':'))
            return false;
    }
    if (access(file, F_OK) == 0)
        return true;
    return s->server && s->mailbox && s->partner_count;
}

static const char *default_config(enum action action)
{
    const bool has_only_remote = access(DEFAULT_CONFIG, F_OK) && !access(REMOTE_CONFIG, F_OK);

    return action == ACTION_SETUP || has_only_remote ? REMOTE_CONFIG : DEFAULT_CONFIG;
}

/* Counts the mutually exclusive options and commands on the command line. */
static int count_modes(const struct options *o, bool is_test, const char *word)
{
    int count = 0;

    if (is_test)
        count++;
    if (o->once)
        count++;
    if (o->state_directory)
        count++;
    if (o->restored_directory)
        count++;
    if (*word)
        count++;
    return count;
}

static bool are_options_valid(const struct options *o)
{
    const struct query *query = &o->query;
    const bool is_query = o->action == ACTION_QUERY;

    if (o->trace &&
        (is_query || o->action == ACTION_STATUS || o->state_directory || o->restored_directory))
        return false;
    if (!is_query && query_has_criteria(query))
        return false;
    if (query->json && query->csv)
        return false;
    if ((query->json || query->csv) && !(is_query && query->command == QUERY_FIND))
        return false;
    if (query->yes && !is_query)
        return false;
    if (o->action == ACTION_SETUP)
        return is_setup_complete(&o->setup, o->config);
    return !has_setup_option(&o->setup);
}

static void choose_query(struct options *o, const char *word)
{
    o->action = ACTION_QUERY;
    o->query.command = (enum query_command)words_index(QUERY_COMMANDS, word);
    if (o->setup.partner_count == 1) { /* "setup" has an option with the same name. */
        o->query.criteria.wanted[COLUMN_PARTNER] = o->setup.partners[0];
        o->setup.partner_count = 0;
    }
}

/* Exits after --help, --version or a usage error. */
static void read_options(int argc, char **argv, struct options *o)
{
    const char *word = "";
    const char **wanted = o->query.criteria.wanted;
    struct daemon_command command = {
        "x400drop",
        usage,
        {{"once", .flag = &o->once},
         {"check-state", &o->state_directory},
         {"restore-state", &o->restored_directory},
         {"trace", &o->trace},
         {"server", &o->setup.server},
         {"mailbox", &o->setup.mailbox},
         {"partner", o->setup.partners, .count = &o->setup.partner_count},
         {"t-selector", &o->setup.t_selector},
         {"s-selector", &o->setup.s_selector},
         {"p-selector", &o->setup.p_selector},
         {"folders", &o->setup.folders},
         {"tls", &o->setup.tls},
         {"trust-anchors", &o->setup.trust_anchors},
         {"direction", &wanted[COLUMN_DIRECTION]},
         {"reference", &wanted[COLUMN_REFERENCE]},
         {"type", &wanted[COLUMN_TYPE]},
         {"document", &wanted[COLUMN_DOCUMENT]},
         {"sender", &wanted[COLUMN_SENDER]},
         {"recipient", &wanted[COLUMN_RECIPIENT]},
         {"state", &wanted[COLUMN_STATE]},
         {"file", &wanted[COLUMN_FILE]},
         {"id", &wanted[COLUMN_ID]},
         {"since", &o->query.since},
         {"until", &o->query.until},
         {"json", .flag = &o->query.json},
         {"csv", .flag = &o->query.csv},
         {"yes", .flag = &o->query.yes}},
        .word = &word};

    daemon_begin(&command, argc, argv);
    if (count_modes(o, command.test, word) > 1)
        daemon_refuse_usage(&command);
    if (command.test)
        o->action = ACTION_TEST;
    else if (o->state_directory)
        o->action = ACTION_CHECK_STATE;
    else if (o->restored_directory)
        o->action = ACTION_RESTORE_STATE;
    else if (strcmp(word, "status") == 0)
        o->action = ACTION_STATUS;
    else if (strcmp(word, "setup") == 0)
        o->action = ACTION_SETUP;
    else if (strcmp(word, "password") == 0)
        o->action = ACTION_PASSWORD;
    else if (words_index(QUERY_COMMANDS, word) >= 0)
        choose_query(o, word);
    else if (*word)
        daemon_refuse_usage(&command);
    o->config = command.config ? command.config : default_config(o->action);
    if (!are_options_valid(o))
        daemon_refuse_usage(&command);
}

static int perform(struct drop *d, const struct options *o)
{
    int error = tracing_begin(d, o->trace);

    if (error)
        return error;
    if (o->action == ACTION_CHECK_STATE)
        return backup_check_state(d, o->state_directory);
    if (o->action == ACTION_RESTORE_STATE)
        return restore_state(d, o->restored_directory);
    if (o->action == ACTION_SETUP)
        return setup_run(d, &o->setup, o->config);
    error = settings_read(d, o->config);
    if (error || o->action == ACTION_STATUS || o->action == ACTION_QUERY)
        return error;
    if (o->trace && !drop_has_provider(d))
        return drop_fail(
            d, X4_ECONFIG,
            "--trace requires a provider; the connection to the local x400d does not use X.400");
    if (o->action == ACTION_PASSWORD)
        return change_password(d);
    return test_or_serve(d, o->action == ACTION_TEST);
}

int main(int argc, char **argv)
{
    struct options options = {.action = ACTION_SERVE};
    struct context context = {.root = -1};
    struct client client;
    struct drop d = {.context = &context, .client = &client};
    int error, status;

    options.setup.partners = calloc((size_t)argc, sizeof(*options.setup.partners));
    if (!options.setup.partners)
        return EXIT_FAILURE;
    read_options(argc, argv, &options);
    d.once = options.once;
    context.settings = &d.settings;
    arena_init(&context.scratch, DROP_ARENA_MAX);
    arena_init(&d.permanent, DROP_ARENA_MAX);
    error = perform(&d, &options);
    if (error && failure_is_set(&context.failure))
        fprintf(stderr, "x400drop: %s\n", failure_text(&context.failure).text);
    if (options.action == ACTION_STATUS)
        status = health_show(&d, !error);
    else if (options.action == ACTION_QUERY && !error)
        status = query_run(&d, &options.query);
    else
        status = daemon_exit_status(error);
    tracing_end(&d);
    folders_close(&d);
    settings_free(&d);
    arena_free(&d.permanent);
    arena_free(&context.scratch);
    free(options.setup.partners);
    return status;
}
