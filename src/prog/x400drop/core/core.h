/* SPDX-License-Identifier: Apache-2.0 */
/* x400drop connects one mailbox to a tree of folders, for applications that only handle files.
 * This directory contains the shared code: the state of the main thread (this file), the state of
 * any thread (context.h), access to files and folders, and the faults that are currently active.
 *
 * The main thread works in rounds (service/). Each round first empties the mailbox into the
 * partners' "in" folders (incoming/), and then sends the files in their "out" folders (outgoing/).
 * Reports and receipts update the record of the file that they refer to (records/). Large files are
 * transferred by worker threads, so that they do not delay the rounds (mailbox/worker.h).
 *
 * All persistent state is in files below ".work". Each step ends with a rename and a flush, and can
 * be repeated safely. There is therefore no separate recovery code: after a crash or an error, the
 * next round continues with the step that is due (docs/internals/drop-folders.md).
 *
 * A function that returns an error also stores a description in its thread's context.failure. */
#pragma once

#include "agent/client/account.h"
#include "base/alert_policy.h"
#include "base/clock_guard.h"
#include "base/flow.h"
#include "base/json.h"
#include "base/working_days.h"
#include "log/event.h"
#include "oraddr/oraddr.h"
#include "os/clock/clock.h"
#include "prog/x400drop/core/clock_steps.h"
#include "prog/x400drop/core/context.h"
#include "prog/x400drop/core/watched_files.h"

enum {
    DROP_RETRY_MS = 5000, /* the usual pause after a failure */
    DROP_WATCHES = 8,     /* the top folder, ".work" and its permanent subfolders */
    DROP_LARGE_FILE = 4 * MIB,
    DROP_REPORT_EVERY_MS = 30 * SECOND_MS, /* the interval of the status reports to x400d */
};

/* The pseudo partner whose folder receives mail from senders who are not partners. */
#define UNKNOWN_PARTNER "unknown"

struct partner {
    const char *name; /* also the name of its folder */
    struct conf_object settings;
    struct or_address *addresses;
    size_t address_count;           /* 0 only for the pseudo partner "unknown" */
    json_t *configured_addresses;   /* as in the configuration; may be names or AFTN addresses */
    const char *unresolved_address; /* an address or name that x400d cannot resolve */

    struct watched_files watched; /* the state of each file in "out"; see pick.c */
    bool was_listed;              /* "out" has been read since x400drop started. */
    struct clock_steps clock_steps;
    /* The number of files in "out" that are held because of their name, marker or content. */
    size_t held_count;
    int64_t retry_ms, pause_ms; /* when to send again after a failure, and the current back-off */
    int64_t age_checked_ms;     /* when its folders were last checked for old files */
    /* The number of a large mailbox entry for which this partner's later entries must wait, or
     * 0. */
    int64_t large_entry;

    /* The scan of a large XML file, which takes several turns. */
    struct xml_scan *xml_scan; /* allocated in xml_memory; NULL if no scan is in progress */
    struct arena xml_memory;
    struct path xml_file_state; /* identifies the file and its version */

    /* The results of the partner's current turn. */
    bool waits_for_worker;       /* A large file has not been sent yet. */
    bool has_doubt;              /* The outcome of a submission is unknown. */
    bool has_truncated_distress; /* A distress (SS) file lacks its end-of-message signal. */
};

/* The configuration of a provider. It does not change after the start. */
struct provider {
    struct conf_object settings; /* Its json is NULL if the mailbox belongs to the local x400d. */
    struct account account;
};

/* The values of the setting "overtake": which files may be transferred before a large one. */
enum overtake { OVERTAKE_NONE, OVERTAKE_OTHERS, OVERTAKE_ALL };

/* The state of the main thread. Worker threads have no access to it. */
struct drop {
    struct context *context;
    struct client *client; /* the connection to the mailbox */
    struct worker *sending, *fetching;
    struct log *log;
    struct arena permanent;
    struct clock_guard clock; /* see expiry_clock.h */

    /* The configuration. */
    bool once; /* the option --once */
    struct {
        const char *path;
        json_t *tree;   /* the settings that were read at startup */
        uint64_t stamp; /* identifies the file version that was last compared with tree */
        bool has_changed;
    } settings_file;
    struct conf_object settings;
    struct provider provider;
    struct partner *partners; /* The last one is "unknown", for senders who are not partners. */
    size_t partner_count;
    json_t *edi_ids;             /* maps each of the edi-ids to a partner's index; may be NULL */
    struct partner *station;     /* the only partner if it has "send-as: ats", otherwise NULL */
    const char *station_address; /* the station's AFTN address */
    enum overtake overtake;
    struct working_days working_days; /* from x400d, or from the settings with a provider */
    int turn_ms;  /* how long one partner, or the mailbox, may keep the others waiting */
    int pause_ms; /* how long a partner or the mailbox is skipped after its first failure */

    struct {
        const char *path;        /* the option --trace */
        struct trace_file *file; /* NULL without that option */
        bool is_end_logged;
    } trace;

    /* The folders. */
    int work;               /* a descriptor of ".work" */
    const char *folders_id; /* lets x400d distinguish these folders from others */
    int64_t restored_ms;    /* when x400-backup restored the folders; 0: never */
    json_t *restore;        /* the record of that restore, or NULL; see restored.h */
    struct path_watch *watches[DROP_WATCHES];
    struct path last_unlimited_id; /* see history_open(); empty if there is none */
    json_t *previously_fetched;    /* see incoming/previously_fetched.h */

    struct fault **faults; /* the active faults, sorted by check and object; see fault.h */
    size_t fault_count;
    int64_t outage_seen_at; /* the last failure while the mailbox could not be accessed at all */
    bool faults_changed;    /* x400d has not been informed of the current faults. */
    bool has_checked_everything; /* Each operation has been tried since the start. */
    struct flow in, out;         /* health records for mail into X.400, and out of X.400 */

    /* The current pass through the mailbox, which may take several rounds. */
    struct {
        int64_t after;    /* the number of the last entry that was processed or skipped */
        int64_t retry_ms; /* when skipped entries are tried again; 0: there are none */
        int64_t searched; /* All distress messages up to this entry have been fetched. */
        bool is_held[2];  /* A station's normal [0] or non-urgent [1] message was skipped. */
        bool is_complete;
    } reading;
    int64_t broken_entry; /* the entry at which the connection was last lost */

    struct {
        int64_t valid_s;          /* Monitors raise an alert if there is no update for this long. */
        int64_t renew_ms;         /* when the health file must be written again */
        int64_t failing_since_ms; /* the start of the current transient faults; 0: there are none */
        bool is_known;            /* The first round has ended. */
        bool is_grace_over;       /* The transient faults are critical. */
        uint64_t hash;            /* hash of the health status that was last written */
        json_t *previous_faults;  /* the list of ServiceFault with which the previous run ended */
    } health;

    /* The submissions with an unknown outcome since the last success. */
    struct {
        unsigned count;
        int64_t losses; /* also counts those that have since been moved to "failed" */
        int64_t latest_ms;
    } unanswered;

    json_t *pending; /* by id: when to ask about a file in x400d's queue; see records/pending.c */
    json_t *awaited_reports; /* the time of each recent submission without a report, by its id */
    bool has_more;           /* The round has made progress, so the next one follows at once. */
    bool has_pending_files;  /* A file may still be changing, or the round ran out of time. */
    int64_t cancel_ms;       /* After SIGTERM: when requests are cancelled. Otherwise 0. */
    bool has_warned_of_unseen_writers;
};

/* context_fail() for the main thread. */
#define drop_fail(d, ...) context_fail((d)->context, __VA_ARGS__)

static inline bool drop_has_provider(const struct drop *d)
{
    return d->provider.settings.json != NULL;
}

static inline bool drop_is_stopping(const struct drop *d)
{
    return d->cancel_ms != 0;
}
