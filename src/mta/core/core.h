/* SPDX-License-Identifier: Apache-2.0 */
/* What every room (sub-folder) of the MTA needs: the handle of the MTA, its clocks, counters and
 * limits, and the type of the callback that tells the result of a commit.
 *
 * All rooms run on the event loop's thread, unless a header says that a function is for a reading
 * thread. Nothing here knows of messages or queues. state.h has the MTA's state, and is the file to
 * read first. */
#pragma once

#include "base/error.h"
#include "base/limits.h"
#include "base/list.h"
#include "io/io.h"
#include "log/event.h"
#include "store/store.h"

struct mta;

enum {
    MTA_HOUSEKEEPING_MS = 5000, /* interval of housekeeping */

    /* Work on many items goes in batches, so that it never holds up the event loop. A batch ends
     * when it has reached one of these: */
    MTA_BATCH = 16,                 /* items processed */
    MTA_BATCH_OCTETS = 64 * 1024,   /* octets of their envelopes: some have 32767 recipients */
    MTA_BATCH_AGES = 1024,          /* items whose age was checked */
    MTA_RECIPIENTS_AT_ONCE = 1024,  /* recipients of a new object that were decided upon */
    MTA_REPORTED_AT_ONCE = 1024,    /* recipients in a report that is made here */
    MTA_BATCH_PENDING = 256 * 1024, /* octets waiting for the disk; more delay the next batch */
    MTA_CONGESTED_MS = 20,          /* length of such a delay */
    MTA_BATCH_WAITS = 50,           /* delays after which the batch runs anyway */

    MTA_REROUTE_BATCH = 1000,        /* items in a row without another route that end a rerouting */
    MTA_CONGESTED = 4 * 1024 * 1024, /* octets waiting for the disk: read no more from peers */
    MTA_REPAIR_MS = 60 * 1000,       /* until the next try after running out of memory */
    MTA_REROUTES = 10,               /* times that one item may be rerouted (R2.14d) */
    MTA_ARENA = 3 * LIMIT_ENVELOPE_ARENA, /* of a work: envelope, its decoded form, decisions */
    MTA_DOUBT_OPENS = 144,                /* failed opens before an item in doubt is rerouted */
    MTA_DOUBT_MS = 60 * 60 * 1000,        /* extra lifetime of an item that the peer may have */
};

/* Tells the result of something that has had to wait, mostly for a commit. */
typedef void mta_done_fn(void *ctx, int result);

struct mta_done {
    mta_done_fn *fn; /* NULL: no callback */
    void *ctx;
    const char *user; /* the operator, for tracking; may be NULL */
};

#define MTA_NO_CALLBACK ((struct mta_done){.fn = NULL})

struct mta_counters {
    /* The first two count objects, sent counts copies, and delivered counts recipients. */
    uint64_t received, submitted, sent, delivered;
    uint64_t reports_made, non_delivered, duplicates, quarantined, loops, expired;
    uint64_t dead_letters;
    uint64_t octets_in, octets_out;
    /* These two count recipients, and are only added up for each connector (struct mta_traffic). */
    uint64_t recipients_in, bounced_remotely;
};

struct io *mta_io(const struct mta *mta);
struct store *mta_store(const struct mta *mta);
struct log *mta_log(const struct mta *mta);
const struct mta_counters *mta_counters(const struct mta *mta);
/* Was the MTA started only to look at the store? It then receives, sends and expires nothing. */
bool mta_is_inquiry(const struct mta *mta);
/* Is there enough disk space for new objects? If not, they are refused for now, but queued ones are
 * still sent. */
bool mta_has_room(const struct mta *mta);

int64_t mta_wall(const struct mta *mta);
int64_t mta_now(const struct mta *mta); /* monotonic */
/* Housekeeping must run at this time (wall clock) at the latest. */
void mta_housekeeping_by(struct mta *mta, int64_t wall_ms);

/* Logs that a commit has failed, unless the store logs this kind of error itself. */
void mta_log_write_failure(struct mta *mta, int error);
/* A hash for tables, in which case does not count. */
uint64_t mta_hash(struct slice text);
/* Names for output: "message", "report", "probe", "quarantine"; "urgent", "normal", "non-urgent".
 */
const char *mta_kind_name(enum store_kind kind);
const char *mta_priority_name(int priority);
