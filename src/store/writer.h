/* SPDX-License-Identifier: Apache-2.0 */
/* The writing side: a queue of transactions, executed in groups by a thread of its own (threaded)
 * or on the caller's thread by writer_run(). */
#pragma once

#include "store/commit_delay.h"
#include "store/engine.h"

#include <pthread.h>

enum {
    GROUP_TXNS_MAX = 512,               /* limits how long the first of a group waits */
    GROUP_OCTETS_MAX = 8 * 1024 * 1024, /* limits how much an engine holds uncommitted */
    /* Transactions that no caller waits for are delayed by up to this time and number, or until
     * another one comes: so they share a flush instead of delaying others with their own. */
    LAZY_MS = 20,
    LAZY_TXNS_MAX = GROUP_TXNS_MAX / 2,
    RECONNECT_MS = 100,          /* between attempts to reconnect */
    RECONNECT_TIMEOUT_MS = 5000, /* for which writer_wait() goes on trying */
};

#define WRITER_NO_HEARTBEAT INT64_MIN

/* The last failure that concerns more than one caller. */
struct writer_fault {
    int error;
    char text[ENGINE_TEXT];
};

struct writer {
    struct engine *engine;
    bool threaded;
    void (*wake)(void *ctx);
    void *wake_ctx;
    pthread_t thread;
    struct list group; /* being executed; it stays here while disconnected */
    struct list *rest; /* its first transaction without an outcome; NULL: it has not begun */
    unsigned stride;   /* so many from there on are executed together */
    unsigned suspects; /* among so many from there on, one fails; 0: not known */
    bool testing;      /* one has met a claim: each is tested before it is applied */
    bool lost;         /* the fate of that commit is unknown */
    bool loss_told;
    int64_t heartbeat_pending; /* the heartbeat_asked that is being committed */
    int out;                   /* X4_EFENCED or X4_ELOST: all transactions end with it */
    pthread_mutex_t lock;      /* guards what is below */
    pthread_cond_t work;       /* the queue is not empty, or stop */
    pthread_cond_t progress;   /* ended is not empty */
    struct list queue;         /* committed struct store_txn */
    unsigned queued;           /* in it */
    unsigned awaited;          /* those that a caller waits for */
    struct commit_delay delay; /* shared: the callers that are about to come back */
    bool hurry;                /* writer_wait() waits for all */
    int64_t give_up_ns;        /* until when it does so without a connection */
    int64_t due_ns;    /* CLOCK_MONOTONIC: when the oldest lazy transaction must be executed */
    struct list ended; /* struct store_txn with results */
    struct writer_fault fault;
    struct writer_fault trouble; /* error of the last commit if the disk caused it; else error 0 */
    int upkeep_error;            /* already reported, so that a full disk is reported once */
    int64_t heartbeat_asked, heartbeat_made; /* see writer_ask_heartbeat() */
    bool upkeep_due;
    bool stop;
};

/* X4_ENOMEM: the thread cannot be created. */
int writer_start(struct writer *w, struct engine *engine, const struct store_params *params);
/* Executes all queued transactions, then ends the thread. */
void writer_stop(struct writer *w);
void writer_submit(struct writer *w, struct store_txn *txn);
/* Not threaded: executes the queued transactions and a part of the upkeep. */
void writer_run(struct writer *w);
/* Not threaded: tries once more to reconnect, and else gives up for good. */
void writer_insist(struct writer *w);
/* Threaded: waits until a transaction has ended, if need be by giving up on a lost connection. */
void writer_wait(struct writer *w);
/* Shared: asks for an empty commit between the parts of a failing group; WRITER_NO_HEARTBEAT
 * withdraws that. Returns the last now_ms after which one has succeeded, or WRITER_NO_HEARTBEAT. */
int64_t writer_ask_heartbeat(struct writer *w, int64_t now_ms);
/* Copies w->trouble. */
void writer_trouble(struct writer *w, struct writer_fault *out);
/* Moves all ended transactions to the end of the list, and returns a fault (error 0: none). */
void writer_collect(struct writer *w, struct list *to, struct writer_fault *fault);
