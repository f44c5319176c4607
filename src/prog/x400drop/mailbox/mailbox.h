/* SPDX-License-Identifier: Apache-2.0 */
/* Access to the mailbox, which is either in the x400d on this host (local.c) or in a provider's
 * message store (remote.c). Each thread has its own struct client, and so its own connection.
 *
 * The error value of a request says what is known about its outcome:
 *
 *     X4_EINVAL     it was refused, and would be refused again
 *     X4_ENOTFOUND  there is no such mailbox or entry
 *     X4_EEXIST     it conflicts with an earlier request
 *     X4_EBUSY      it was not carried out, but may succeed later
 *     X4_ELOST      it may or may not have been carried out
 *
 * A request that loses the connection also clears client.is_online. */
#pragma once

#include "prog/x400drop/core/core.h"
#include "prog/x400drop/core/files.h"

enum { BACKEND_PAGE = 200, BACKEND_BATCH = 32 };

struct client {
    const struct backend *backend;
    struct context *context;
    const struct provider *provider;
    /* Optional. Called repeatedly while a request waits or transfers; false cancels it. */
    bool (*on_progress)(void *owner);
    void *owner;

    json_t *mailbox;      /* has the member "address" and, with x400d, the DN in "mailbox" */
    bool is_online;       /* The server answers, and lets us use the mailbox. */
    bool connect_failed;  /* The last attempt to open an association failed. */
    bool retries_at_once; /* The connection was lost, but the next attempt need not wait. */
    int64_t poll_ms;      /* An empty mailbox is not listed again before this time. */

    struct {
        struct api_connection *connection;
        json_t *instance; /* the ServiceInstance of this run, once it has been reported */
        bool is_refused;  /* x400d serves other folders, or another copy of these. */
        bool acknowledges_distress;
    } local;
    struct {
        struct association *association; /* NULL while we are not bound */
        const char *password;            /* replaces the password file if it is set */
        bool is_serial, can_overlap;     /* whether concurrent fetches have failed, or worked */
        int64_t retry_ms, pause_ms;      /* when to bind again, and the current back-off */
        int64_t unreachable_at;          /* when the current outage began; 0: there is none */
        struct failure offline_cause;
        /* Try the password file before the pending password, because it worked at the last
         * login. */
        bool prefers_password_file;
        bool records_denials; /* A rejected password delays the next bind, also after a restart. */
        json_t *denial;       /* the record of the last rejected password */
    } remote;
};

/* A mailbox entry that is being fetched. Its JSON has the same members as in the API of x400d. */
struct fetch {
    json_t *listed; /* the row in the listing; has at least the number, in "entry" */
    json_t *entry;  /* the envelope; NULL until the whole entry has arrived */
    int fd;         /* the file that receives the content; negative to skip the entry */
    uint64_t length;
    struct buf envelope; /* P7: the encoded delivery envelope */
    int64_t returned;    /* P7: the child entry with the returned content of a report; 0: none */
    bool is_awaited;
    int error; /* After an error, all further steps skip this entry. */
    struct failure failure;
};

struct outgoing_message {
    const char *key;  /* the idempotency key, which is the same for each attempt */
    json_t *envelope; /* as for POST /v1/messages, with any content type */
    struct ipm_source content;
    /* Optional. Called before each block is sent. If it fails, nothing is submitted. */
    int (*before_block)(struct client *client, void *ctx);
    /* Called just before the last octets are sent. If it fails, nothing is submitted. */
    int (*before_end)(struct client *client, void *ctx);
    void *ctx;
    json_t *mts_id; /* set by a successful submission */
};

struct backend {
    bool is_idempotent; /* A submission whose answer was lost can safely be repeated. */
    size_t batch;       /* how many entries fetch() and remove() should get at once */
    /* Connects if necessary, and sets client.mailbox and client.is_online. The local back end also
     * reports our faults to x400d, which expects the next report within valid_s. */
    int (*observe)(struct drop *d, int64_t valid_s);
    /* Lists the next entries in ascending order. */
    int (*list)(struct client *client, int64_t after, json_t **page, bool *has_more);
    void (*fetch)(struct client *client, struct fetch *all, size_t count);
    void (*remove)(struct client *client, struct fetch *all, size_t count);
    int (*submit)(struct client *client, struct outgoing_message *message,
                  const struct ipm_source *content);
    void (*disconnect)(struct client *client); /* The next request connects again. */
};

extern const struct backend local_backend, remote_backend;

/* Chooses the back end. It does not connect yet. */
void client_init(struct client *client, struct context *context, const struct provider *provider);
void client_free(struct client *client);
/* Calls on_progress(). Returns false if the request should be cancelled. */
bool client_keeps_waiting(void *client);
/* The caller frees the JSON members of the message. */
int client_submit(struct client *client, struct outgoing_message *message);

/* Lists all entries after this number, and calls visit() for each until it returns an error. */
typedef int entry_visit_fn(struct drop *d, const json_t *listed, void *ctx);
int mailbox_each_entry(struct drop *d, int64_t after, entry_visit_fn *visit, void *ctx);
/* Whether a provider states that no client has fetched this entry yet. */
bool listed_is_unfetched(const json_t *listed);

/* Stores the error and the context's failure in the entry, unless it has an error already. */
void fetch_set_error(struct context *context, struct fetch *f, int error);
int fetch_append(struct client *client, struct fetch *f, struct slice octets);

/* Whether the following test is safe. highest_entry is the highest number in the listing. */
bool remote_can_try_fetch_and_delete(int64_t highest_entry);
/* Tests whether the provider accepts fetch and delete operations, without touching any entry. */
int remote_try_fetch_and_delete(struct client *client);
/* Asks x400d's tracking for the DeliveryStatus of a message. *status is NULL if it has no records.
 */
int local_delivery_status(struct client *client, const char *local_id, json_t **status);
/* Asks x400d to map an AFTN address. *address is NULL if the address tables do not have it. */
int local_map_aftn_address(struct client *client, const char *aftn_address, json_t **address);
/* Returns X4_ECONFIG if the partner's AFTN address cannot be mapped, so nothing can be sent. */
int partner_check_address(struct drop *d, const struct partner *partner);
