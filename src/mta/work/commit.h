/* SPDX-License-Identifier: Apache-2.0 */
/* Commits the transaction of a work (one message, probe or report in processing). Its new items
 * enter their queues only when that is durable, so nothing is sent that a crash could make us
 * forget. After a failure the content of a reception is deleted. The functions that cache a new
 * message while it is written are declared here too. */
#pragma once

#include "mta/spool/spool.h"
#include "mta/work/serialize.h"

/* A work whose transaction waits for the disk. */
struct mta_pending {
    struct list link;
    struct mta *mta;
    struct list items;
    struct mta_item *replaced;
    int64_t received;            /* object whose content is in the store already; 0: none */
    struct mta_partial *partial; /* its reception, if that could have been resumed */
    void (*partial_ended)(struct mta *mta, struct mta_partial *partial, int result);
    struct mta_decision *decision; /* is made again if the commit finds a wrong guess; or NULL */
    struct mta_ticket ticket;
    int result;             /* X4_OK, or an error found before the commit */
    uint32_t route_changes; /* of the MTA, when the commit began */
    mta_done_fn *done;
    void *ctx;
};

/* Commits the transaction of the work. When that is durable, the new items enter their queues and
 * pending->done is called. Takes over pending, which must come from calloc(). The caller still
 * frees the work. */
void mta_work_commit(struct mta_work *work, struct mta_pending *pending);
/* The completion of that commit. */
void mta_pending_committed(void *pending, int result);
/* Ends a pending work with an error. Its callback comes later, never from within this call. */
void mta_pending_fail(struct mta_pending *pending, int error);
/* Deletes the content of a reception that failed. */
void mta_drop_chunks(struct mta *mta, int64_t object_id);

/* ---- write_through.c ------------------------------------------------------------------------- */

struct mta_chunk {
    int64_t object_id;
    uint32_t seq;
    struct buf *data;
};

/* Just before the commit, caches the rows of the new items that will be sent soon. They are taken
 * from the transaction, so that nothing has to be read for them. */
void mta_work_cache_rows(struct mta_work *work);
/* As store_give_chunk(). While mail is being sent and memory allows, the chunks of a content are
 * also collected in *kept, so that it can be sent without a read. *kept begins as NULL, and the
 * caller releases it. */
void mta_write_chunk(struct mta *mta, struct store_txn *txn, struct mta_chunk chunk,
                     struct content_buffer **kept);
/* Passes the decoded envelope and the printed addresses of a newly received message on to the
 * struct that its items share, so that sending need not make them again. Does nothing if they take
 * much memory. */
void mta_envelope_inherit(struct mta_envelope *envelope, struct mta_work *work);
