/* SPDX-License-Identifier: Apache-2.0 */
/* x400d: the daemon. Reads its node file, opens the store, puts the parts together, runs. */
#include "prog/x400d/daemon.h"

#include "base/error.h"
#include "base/heap.h"
#include "confine/confine.h"
#include "prog/x400d/copy.h"
#include "prog/x400d/recovery.h"
#include "terminal/terminal.h"

#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum {
    EXIT_OK = 0,
    EXIT_FAILED = 1,
    EXIT_USAGE = 2,
    EXIT_IMPAIRED = 3,
    EXIT_DAMAGED = 4,
    EXIT_CONFIG = 78 /* EX_CONFIG */
};

static const char usage[] =
    "usage: x400d -c FILE [-t | --check]\n"
    "       x400d -c FILE [--restore BACKUP [--force]] [--inquiry]\n"
    "       x400d -c FILE --copy-from STORE\n"
    "       x400d --help | --version\n"
    "\n"
    "The X.400 message transfer agent.\n"
    "\n"
    "  -c, --config FILE  node file, see x400d.conf(5)\n"
    "  -t, --test         check whether x400d could start, and exit\n"
    "      --check        read all of the store, list what is damaged, and exit\n"
    "      --restore BACKUP\n"
    "                     make the store of a backup, and exit unless --inquiry is given\n"
    "      --force        restore what is left of an incomplete or damaged backup\n"
    "      --inquiry      start without receiving, sending or expiring anything\n"
    "      --copy-from STORE\n"
    "                     fill the new store with all that a stopped one keeps, verify it, and\n"
    "                     exit; STORE is a directory, or the address of a database\n"
    "  -h, --help         this text\n"
    "  -V, --version      the version\n"
    "\n"
    "x400d stays in the foreground. SIGTERM stops it, SIGHUP reopens the log files\n"
    "and reads changed certificates.\n"
    "Exit status: 0 success, 1 x400d could not run, 2 wrong usage, 78 wrong configuration;\n"
    "with -t, 3: it would start, but a certificate file cannot be used;\n"
    "with --check, --restore or --copy-from, 4: the store or the backup is damaged.\n";

struct arguments {
    const char *config;
    const char *restore;
    const char *original;
    bool test, check, force, inquiry;
};

static bool go_together(const struct arguments *args)
{
    return args->test + args->check + !!args->original + (args->restore || args->inquiry) <= 1 &&
           (args->restore || !args->force);
}

/* -1: go on; else the exit status. */
static int parse(int argc, char **argv, struct arguments *out)
{
    static const struct option options[] = {
        {"config", required_argument, NULL, 'c'},    {"test", no_argument, NULL, 't'},
        {"check", no_argument, NULL, 'C'},           {"restore", required_argument, NULL, 'R'},
        {"force", no_argument, NULL, 'F'},           {"inquiry", no_argument, NULL, 'I'},
        {"copy-from", required_argument, NULL, 'O'}, {"help", no_argument, NULL, 'h'},
        {"version", no_argument, NULL, 'V'},         {NULL, 0, NULL, 0},
    };
    int c;

    while ((c = getopt_long(argc, argv, "c:thV", options, NULL)) != -1) {
        switch (c) {
        case 'c': out->config = optarg; break;
        case 't': out->test = true; break;
        case 'C': out->check = true; break;
        case 'R': out->restore = optarg; break;
        case 'F': out->force = true; break;
        case 'I': out->inquiry = true; break;
        case 'O': out->original = optarg; break;
        case 'h': fputs(usage, stdout); return EXIT_OK;
        case 'V': puts("x400d " X400D_VERSION); return EXIT_OK;
        default: fputs(usage, stderr); return EXIT_USAGE;
        }
    }
    if (!out->config || optind < argc || !go_together(out)) {
        fputs(usage, stderr);
        return EXIT_USAGE;
    }
    return -1;
}

static int act(struct daemon *d, const struct arguments *args)
{
    int error;

    if (args->test)
        return daemon_test(d);
    if (args->check)
        return recovery_check(d);
    if (args->original)
        return copy_from(d, args->original);
    error = args->restore ? recovery_restore(d, args->restore, args->force) : X4_OK;
    if (error || (args->restore && !args->inquiry))
        return error;
    error = args->inquiry ? recovery_prepare_inquiry(d) : X4_OK;
    return error ? error : daemon_run(d);
}

int main(int argc, char **argv)
{
    struct arguments args = {.config = NULL};
    struct daemon daemon;
    int status;
    int error;

    confine_standard_files();
    terminal_guard();
    status = parse(argc, argv, &args);
    if (status >= 0)
        return status;
    heap_keep();
    error = daemon_load(&daemon, args.config);
    if (!error)
        error = act(&daemon, &args);
    daemon_unload(&daemon);
    if (error == X4_ECONFIG)
        return EXIT_CONFIG;
    if (error)
        return error == X4_EDAMAGED ? EXIT_DAMAGED : EXIT_FAILED;
    return daemon.impaired ? EXIT_IMPAIRED : EXIT_OK;
}
