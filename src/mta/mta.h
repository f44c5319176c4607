/* SPDX-License-Identifier: Apache-2.0 */
/* The message transfer agent: accepts objects, routes or delivers to each recipient, queues, and
 * reports. It knows no protocol below P1 and no means of delivery: those are connectors, which
 * serve a queue (mta/send/outbound.h) or deliver locally (struct mta_local). Everything runs on the
 * event loop's thread. Each accepted object is one transaction: envelope, content, queue items,
 * deliveries and reports become durable together or not at all, and only then the object is
 * acknowledged. */
#pragma once

#include "conf/directory.h"
#include "io/io.h"
#include "log/event.h"
#include "mta/queue/queue.h"
#include "mts/report.h"
#include "mts/submit.h"
#include "store/store.h"

struct mta;
struct mta_lookups;

/* The delivery of an object to one local recipient. */
struct mta_delivery {
    struct store_txn *txn;       /* for what must become durable with it */
    struct mta_lookups *lookups; /* of the decision, see answers.h */
    int64_t object_id;
    const struct mts_apdu *apdu;
    uint32_t recipient; /* index; of a report: 0 */
    uint64_t content_len;
    int64_t now_ms;
    bool test_only; /* a probe: only check whether it could be delivered */
    bool no_limits; /* a dead letter: accept it whatever it is */
};

/* The result of a delivery. */
struct mta_verdict {
    bool delivered;
    enum mts_type_of_user type_of_user;
    int64_t reason, diagnostic; /* if not delivered */
    const char *text;           /* supplementary information, static; or NULL */
    const char *detail;         /* for operators, of a delivery restriction; else NULL */
    const char *deputy;         /* O/R address that gets the message instead; or NULL */
};

/* Local recipients (connector/mailbox). */
struct mta_local {
    void *ctx;
    /* Finds the mailbox of an address; *mailbox is opaque, or NULL. X4_OK, X4_ENOMEM. */
    int (*find)(void *ctx, const struct or_address *address, const void **mailbox);
    /* The mailbox with this DN, or NULL. */
    const void *(*find_dn)(void *ctx, const char *dn);
    /* Would it take a message or probe now? envelope NULL: the sender is not looked at. */
    int (*screen)(void *ctx, const void *mailbox, const struct mts_envelope *envelope,
                  struct mta_lookups *lookups, struct mta_verdict *verdict);
    void (*deliver)(void *ctx, const void *mailbox, const struct mta_delivery *delivery,
                    struct mta_verdict *verdict);
    /* Does any mailbox have the same domain, organization and units? X4_OK, X4_ENOMEM. */
    int (*is_near)(void *ctx, const struct or_address *address, bool *near);
    /* The mailbox's DN. */
    const char *(*dn)(void *ctx, const void *mailbox);
};

struct mta_params {
    struct io *io;
    struct store *store;
    struct log *log;
    const char *store_name; /* its directory, for events */
    const char *server_dn;  /* our server object; NULL: the only one of the directory */
    /* The store is only looked at: nothing is received, sent, delivered or expired. */
    bool inquiry;
};

struct mta_counters {
    uint64_t received, submitted, sent, delivered; /* objects, objects, copies, recipients */
    uint64_t reports_made, non_delivered, duplicates, quarantined, loops, expired;
    uint64_t dead_letters;
    uint64_t octets_in, octets_out;
};

/* X4_OK, X4_ENOMEM. Then mta_configure(), then mta_load(). */
int mta_new(const struct mta_params *params, struct mta **out);
/* Connectors must have released their queues and items. */
void mta_free(struct mta **mta);

void mta_set_local(struct mta *mta, const struct mta_local *local);
/* Applies a directory, to which it takes a reference: identity, limits, routes. Items of removed
 * connectors are routed again. X4_ECONFIG with text: nothing has changed. */
int mta_configure(struct mta *mta, struct directory *directory, char *text, size_t size);

/* The same in two steps. Preparing the settings may fail, and takes time in proportion to the
 * changes. It may run on another thread, if no other settings are prepared or adopted meanwhile.
 * Adopting is fast and cannot fail; it leaves the old settings, slow to free, in *settings. */
struct mta_settings;
int mta_prepare(struct mta *mta, struct directory *directory, struct mta_settings **out, char *text,
                size_t size);
const struct conf_object *mta_settings_server(const struct mta_settings *settings);
void mta_adopt(struct mta *mta, struct mta_settings **settings);
void mta_settings_free(struct mta_settings **settings);
/* Loads the queues from the store. */
int mta_load(struct mta *mta);

/* The server object of this node: the one with this DN, or if dn is NULL the only one. NULL: there
 * is none, or several; text says so. */
const struct conf_object *mta_pick_server(const struct directory *directory, const char *dn,
                                          char *text, size_t size);
/* Decides at once upon all that has come: the MTA is about to stop. */
void mta_decide_all(struct mta *mta);
struct directory *mta_directory(const struct mta *mta);
/* Has the disk room for new objects? If not they are refused for now; queued ones are still sent.
 */
bool mta_has_room(const struct mta *mta);
bool mta_is_inquiry(const struct mta *mta);
/* Our server object in it. */
const struct conf_object *mta_server(const struct mta *mta);
const struct mts_identity *mta_identity(const struct mta *mta);
const struct mta_counters *mta_counters(const struct mta *mta);
struct io *mta_io(const struct mta *mta);
/* Are events about single messages stored (keep-message-events)? */
bool mta_keeps_message_events(const struct mta *mta);
struct store *mta_store(const struct mta *mta);
struct log *mta_log(const struct mta *mta);
int64_t mta_wall(const struct mta *mta);
const struct mta_local *mta_local(const struct mta *mta);

/* A new MTS-identifier; its texts are in the arena. */
int mta_new_identifier(struct mta *mta, struct arena *arena, struct mts_identifier *out);

/* Names for output: "message", "report", "probe", "quarantine"; "urgent", "normal", "non-urgent".
 */
const char *mta_kind_name(enum store_kind kind);
const char *mta_priority_name(int priority);
enum { MTA_TRACKED_NAMES = 100 }; /* in one tracking record; more recipients need more records */

/* The queue of a connector; made if there is none. NULL: out of memory. */
struct mta_queue *mta_queue_of(struct mta *mta, const char *dn);
struct mta_queue *mta_find_queue(const struct mta *mta, const char *dn);
struct mta_queue *mta_next_queue(const struct mta *mta, const struct mta_queue *after);
struct mta_item *mta_find_item(const struct mta *mta, int64_t id);
/* Visits all items in steps. Items that come or go meanwhile may be seen or not. */
struct mta_item_scan {
    void (*each)(void *ctx, const struct mta_item *item);
    void *ctx;
    size_t at, size; /* begin with 0 */
};
/* False: it was the last step. */
bool mta_item_scan_step(const struct mta *mta, struct mta_item_scan *walk);
/* Items in all queues. */
size_t mta_item_count(const struct mta *mta);
size_t mta_quarantine_count(const struct mta *mta);
/* A connector starts to serve its queue, or stops (ops NULL). */
void mta_serve(struct mta_queue *queue, const struct mta_queue_ops *ops, void *ctx);

/* ---- steering the queue (operator, API) ------------------------------------------------------ */
/* Orders of operators. X4_ENOTFOUND; X4_ESTATE: the item is being sent. done is called when the
 * order is durable. */
typedef void mta_done_fn(void *ctx, int result);
struct mta_done {
    mta_done_fn *fn; /* NULL: no callback */
    void *ctx;
    const char *user; /* the operator, for tracking; may be NULL */
};
int mta_hold(struct mta *mta, int64_t item, struct mta_done done);
/* Releases a held item; a waiting one is tried at once. A deferred item still waits for its
 * deferred delivery time (X4_EAGAIN if it does so already), unless now is set. */
int mta_release(struct mta *mta, int64_t item, bool now, struct mta_done done);
/* Puts a held item back where it was, with its attempts and the time of the next. */
int mta_undo_hold(struct mta *mta, int64_t item, struct mta_done done);
/* Changes its place in the queue; the envelope keeps its priority. */
int mta_set_rank(struct mta *mta, int64_t item, enum mta_rank rank, struct mta_done done);
/* Moves an item of a connector to another, or (to NULL) to where its recipients would be routed
 * now, with today's terms of conversion. Recipients without another route stay; X4_EEXIST: nothing
 * would change. The caller decides about items in doubt. */
int mta_reroute(struct mta *mta, int64_t item, const char *to, struct mta_done done);
int mta_delete(struct mta *mta, int64_t item, struct mta_done done);
/* Originator and recipients of an item: addresses as text, in the arena; "-": unknown. */
struct mta_correspondents {
    const char *originator, *recipients;
};
struct mta_correspondents mta_item_correspondents(struct mta *mta, int64_t item,
                                                  struct arena *arena);
/* Decodes an object in quarantine as far as possible. False: originator or recipients are
 * unreadable. */
bool mta_quarantine_read(const struct store_object *object, struct arena *arena,
                         struct mts_apdu *out);
/* Number of recipients of a stored item; 0: a report. */
size_t mta_recipients_count(struct slice recipients);
/* Index of the n-th of them in the envelope; SIZE_MAX for the one after the last. */
size_t mta_recipients_at(struct slice recipients, size_t n);
/* Returns the message to its originator with this reason. In quarantine, X4_ESYNTAX: originator or
 * recipients cannot be read; from mta_release(): it still cannot be decoded. */
int mta_return(struct mta *mta, int64_t item, int64_t reason, int64_t diagnostic,
               struct mta_done done);

/* ---- routing, explained ---------------------------------------------------------------------- */

struct mta_candidate {
    const char *connector; /* DN */
    const char *space;     /* the matching address space */
    int cost;
    bool matched, usable;
    const char *attribute;   /* that decided about the match; "": none */
    const char *why;         /* text */
    const char *passed_over; /* why a usable one is not chosen; else NULL */
};
enum { MTA_CANDIDATES = 64 };
struct mta_route_explained {
    const char *mailbox; /* DN, if the recipient is local */
    const char *list;    /* DN, if it is a list; set by mta_route_resolve() */
    struct mta_candidate candidate[MTA_CANDIDATES];
    size_t count;
    int chosen;           /* index, -1: none */
    const char *no_route; /* why there is neither mailbox nor connector; else NULL */
    bool is_unknown;      /* and that is because of the address alone */
};
struct mta_choices;
struct mta_route_question {
    const struct or_address *to;
    const char *from; /* DN of the connector that the message comes from, or NULL */
    uint64_t content_len;
    const struct mts_envelope *sent_as; /* for delivery restrictions; NULL: none apply */
    /* For who asks about many addresses, since to explain each row costs far more than to route: */
    bool is_brief;               /* the only candidate is the chosen one, without texts */
    struct mta_choices *choices; /* shared by questions that differ only in to; or NULL */
};
int mta_route_explain(struct mta *mta, const struct mta_route_question *question,
                      struct arena *arena, struct mta_route_explained *out);

/* ---- submission ------------------------------------------------------------------------------ */

struct mta_in;
/* Submits a message or probe, in the stored form that mts_submit() makes. The content follows with
 * mta_in_content(), then mta_in_end(): see mta/accept/inbound.h. NULL: out of memory. */
struct mta_in *mta_submit(struct mta *mta, struct slice stored);
