/* SPDX-License-Identifier: Apache-2.0 */
/* x400d: the daemon. Reads its node file, opens the store, puts the parts together, runs. */
#include "prog/x400d/daemon.h"

#include "base/error.h"
#include "base/heap.h"
#include "conf/node/keys.h"
#include "daemon/daemon.h"
#include "prog/x400d/backup_report.h"
#include "prog/x400d/backup_tools.h"
#include "prog/x400d/preflight.h"
#include "prog/x400d/recovery.h"
#include "prog/x400d/site_list.h"
#include "prog/x400d/state_users.h"
#include "prog/x400d/store_copy.h"

enum { EXIT_IMPAIRED = 3, EXIT_DAMAGED = 4 };

static const char usage[] =
    "usage: x400d -c FILE [-t | --check | --compact | --list-site | --inventory]\n"
    "       x400d -c FILE --verify BACKUP | --compact-backup BACKUP\n"
    "       x400d -c FILE --report-backup DIR | --report-takeover DIR\n"
    "       x400d -c FILE --users-of DIR\n"
    "       x400d -c FILE [--restore BACKUP [--force]] [--inquiry]\n"
    "       x400d -c FILE --copy-from STORE | --reinstate\n"
    "       x400d --help | --version\n"
    "\n"
    "The X.400 message transfer agent.\n"
    "\n"
    "  -c, --config FILE  node configuration file; see x400d.conf(5)\n"
    "  -t, --test         check whether x400d could start, and exit\n"
    "      --check        check the entire store, report any damage, and exit\n"
    "      --compact      reclaim free space in the store (stop x400d first)\n"
    "      --list-site    list this site's programs and their files, and exit\n"
    "      --inventory    like --list-site, plus all files used by the configuration\n"
    "      --verify BACKUP\n"
    "                     test whether a store backup can be restored, and exit\n"
    "      --compact-backup BACKUP\n"
    "                     write a compacted copy of a backup to standard output\n"
    "      --report-backup DIR, --report-takeover DIR\n"
    "                     describe an unpacked archive; used by x400-backup verify\n"
    "      --users-of DIR list the processes that use a companion service's state\n"
    "      --restore BACKUP\n"
    "                     restore the store from a backup, and exit unless\n"
    "                     combined with --inquiry\n"
    "      --force        restore even if the backup is incomplete or damaged\n"
    "      --inquiry      only read the store: receive, send and change nothing\n"
    "      --copy-from STORE\n"
    "                     copy the store of a stopped MTA into the new store, verify\n"
    "                     the copy, and exit; STORE is a directory or a database URI\n"
    "      --reinstate    allow a store that --copy-from has replaced to be used again\n"
    "  -h, --help         show this help\n"
    "  -V, --version      show the version\n"
    "\n"
    "x400d runs in the foreground. SIGTERM stops it; SIGHUP reopens the log files\n"
    "and reloads changed certificates.\n"
    "Exit status: 0 success, 1 x400d could not run, 2 usage error,\n"
    "3 (with -t) x400d would start, but a certificate file cannot be used,\n"
    "4 the store or backup is damaged, 78 configuration error.\n";

struct arguments {
    const char *restore;
    const char *original;
    const char *verify, *compact_backup, *report_backup, *report_takeover, *users_of;
    bool test, check, compact, list, inventory, force, inquiry, reinstate;
};

static bool go_together(const struct arguments *args)
{
    const int actions = args->test + args->check + args->compact + args->list + args->inventory +
                        !!args->verify + !!args->compact_backup + !!args->report_backup +
                        !!args->report_takeover + !!args->users_of + !!args->original +
                        args->reinstate + (args->restore || args->inquiry);

    return actions <= 1 && (args->restore || !args->force);
}

static int act(struct daemon *d, const struct arguments *args)
{
    int error;

    if (args->test)
        return preflight_run(d);
    if (args->check)
        return recovery_check(d);
    if (args->list)
        return site_list(d);
    if (args->compact)
        return backup_compact_store(d);
    if (args->verify)
        return backup_verify(d, args->verify);
    if (args->compact_backup)
        return backup_compact(d, args->compact_backup);
    if (args->report_backup)
        return backup_report(d, args->report_backup);
    if (args->report_takeover)
        return backup_report_takeover(args->report_takeover);
    if (args->original)
        return copy_from(d, args->original);
    if (args->reinstate)
        return copy_reinstate(d);
    error = args->restore ? recovery_restore(d, args->restore, args->force) : X4_OK;
    if (error || (args->restore && !args->inquiry))
        return error;
    error = args->inquiry ? recovery_prepare_inquiry(d) : site_check_whole(d);
    return error ? error : x400d_run(d);
}

int main(int argc, char **argv)
{
    struct arguments args = {.restore = NULL};
    struct daemon_command command = {
        .program = "x400d",
        .usage = usage,
        .options = {{"check", .flag = &args.check},
                    {"list-site", .flag = &args.list},
                    {"inventory", .flag = &args.inventory},
                    {"compact", .flag = &args.compact},
                    {"verify", .argument = &args.verify},
                    {"compact-backup", .argument = &args.compact_backup},
                    {"report-backup", .argument = &args.report_backup},
                    {"report-takeover", .argument = &args.report_takeover},
                    {"users-of", .argument = &args.users_of},
                    {"restore", .argument = &args.restore},
                    {"force", .flag = &args.force},
                    {"inquiry", .flag = &args.inquiry},
                    {"reinstate", .flag = &args.reinstate},
                    {"copy-from", .argument = &args.original}},
    };
    struct daemon daemon;
    int error;

    daemon_begin(&command, argc, argv);
    args.test = command.test;
    if (!command.config || !go_together(&args))
        daemon_refuse_usage(&command);
    if (args.users_of) /* The node file may not have been restored yet. */
        return daemon_exit_status(state_users_print(args.users_of));
    heap_keep();
    if (args.inventory) {
        error = site_inventory(&daemon, command.config);
    } else {
        error = x400d_load(&daemon, command.config);
        if (!error)
            error = act(&daemon, &args);
    }
    conf_node_free(&daemon.node);
    if (error == X4_EDAMAGED)
        return EXIT_DAMAGED;
    return !error && daemon.impaired ? EXIT_IMPAIRED : daemon_exit_status(error);
}
