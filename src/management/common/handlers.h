/* SPDX-License-Identifier: Apache-2.0 */
/* What the files of management/ share. */
#pragma once

#include "management/control.h"

enum {
    CONTROL_ARENA = 128 * 1024 * 1024, /* of one request: a decoded envelope */
    CONTROL_TEXT = 512,
    CONTROL_PORTION = 64 * 1024, /* octets of envelopes read in one portion */
};

enum { CONTROL_NAMES_AT_ONCE = 512 }; /* recipients read in one portion */

struct control {
    struct control_params p;
    struct census *census;
    struct usage *usage;
    struct dead_letters *dead_letters;
    struct attention *attention; /* these two from control_watch() on */
    struct series *series;
    struct cluster_view *cluster_view; /* these three only with a shared store */
    struct reload *reload;
    int64_t version; /* of the directory in force */
    struct admin *admin;
    struct store_txn *events; /* collected, and committed together by the timer */
    struct io_timer *event_timer;
    struct queue_cache *queue_cache;
    struct alerts *alerts;
    struct report_watch *reports;
    struct list submissions; /* uploads */
    struct list keyed;       /* submissions with a key that are being stored */
    struct list orders;      /* orders about many items, in progress */
    int64_t revision_part;   /* see struct revision_head */
    struct change *changing; /* change of the directory in progress; or NULL */
};

struct mta *control_mta(const struct control *c);
struct store *control_store(const struct control *c);

json_t *control_address(const struct or_address *address);
json_t *control_text(struct slice s);
json_t *control_mts_id(const struct mts_identifier *id);
/* The type in words; NULL for an interpersonal message. */
json_t *control_content_type_text(const struct mts_content_type *type);
/* A number of 64 bits as text, which JavaScript does not round; and back, 0 if it is none. */
json_t *control_id(int64_t id);
int64_t control_read_id(const json_t *text);
/* The whole envelope of a message or probe, or a report; on any thread. X4_EDAMAGED, X4_ENOMEM. */
int control_object_describe(const struct store_object *object, int64_t now_ms, json_t **json);
/* Appends an element of a list; *any: one has been printed. Takes the reference. */
void control_print(json_t *element, bool *any, struct buf *out);
/* Ends the list with which an answer began, and the answer with these further members. */
void control_print_rest(const json_t *members, struct buf *out);
/* Replies with a list that has an element for each object of a class; NULL: the object has none. */
typedef json_t *control_element_fn(struct control *c, const struct conf_object *object);
void control_list_objects(struct control *c, enum conf_class_id id, control_element_fn *element,
                          struct admin_reply *reply);
/* The MTA stops: finishes what is in progress, and drops the rest. */
void control_end_orders(struct control *c);
void control_end_submissions(struct control *c);
/* The same for a change of the directory that is not being committed yet. */
void control_end_change(struct control *c);
/* The MTA has a new directory: tells the other parts. */
void control_follow_directory(struct control *c);
int control_put_entry(struct store_txn *txn, const struct conf_object *object);
/* Commits the events that have been collected. */
void control_flush_events(void *control);
/* The envelope of a submission, which is read from JSON in portions. */
struct control_envelope;
struct control_envelope *control_envelope_new(struct control *c, enum mts_kind kind,
                                              const json_t *json);
void control_envelope_free(struct control_envelope **envelope);
/* Reads the next portion. *stored: all of it, as mta_submit() wants it; absent: there is more. */
int control_envelope_read(struct control_envelope *envelope, struct slice *stored);
const char *control_envelope_why(const struct control_envelope *envelope); /* the error, or "" */
/* An operation that waits for the disk: finishes reply with body, or an error. */
struct control_wait;
struct control_wait *control_wait_new(struct admin_reply *reply, json_t *body);
void control_wait_done(void *wait, int result);
void control_wait_cancel(struct control_wait *wait);

/* All present problems of the MTA: [{kind, object, text}]. Each part adds its own. */
json_t *control_problems(const struct control *c);

/* The figures of this node that can be added to those of others: Counts of the API. */
json_t *control_counts(const struct control *c);

/* The functions of the table. */
#define ROUTE(...)
#define CALL(method, path, right, body, answer, name, ...) admin_call_fn control_##name;
#include "api/spec/routes.inc"
/* Deletes its notes, so that a later account of that name does not inherit them. */
void control_forget_account(struct store_txn *txn, const char *dn);
/* An event for each account in a difference of directories; the revision has those beyond 100. */
void control_audit_accounts(const struct mta *mta, const json_t *diff, const char *user);
void control_status(void *ctx, struct admin_reply *reply);
void control_metrics(void *ctx, struct admin_metrics *out);
int control_prepare(void *ctx, struct admin_change *change, char *text, size_t size);
void control_difference(void *ctx, struct admin_difference *d, admin_difference_fn *done,
                        void *done_ctx);
void control_change(void *ctx, const struct admin_change *order, struct admin_reply *reply);
void control_queue(void *ctx, const struct admin_queue_filter *filter, struct admin_reply *reply);
void control_queue_show(void *ctx, int64_t item, struct admin_reply *reply);
void control_queue_do(void *ctx, const struct admin_queue_order *order, struct admin_reply *reply);
void control_connectors(void *ctx, const char *dn, struct admin_reply *reply);
void control_connector_do(void *ctx, const char *dn, enum admin_connector_action action,
                          struct admin_reply *reply);
void control_associations(void *ctx, struct admin_reply *reply);
void control_ping(void *ctx, const json_t *params, struct admin_reply *reply);
void control_ping_draft(void *ctx, struct directory *draft, const json_t *params,
                        struct admin_reply *reply);
void control_route(void *ctx, const struct admin_route_query *query, struct admin_reply *reply);
void *control_submit_begin(void *ctx, const json_t *envelope, struct admin_reply *reply);
int control_submit_data(void *ctx, void *submission, struct slice octets);
void control_submit_end(void *ctx, void *submission, struct admin_reply *reply);
void control_submit_abandon(void *ctx, void *submission);
void control_probe(void *ctx, const json_t *envelope, struct admin_reply *reply);
void control_mailboxes(void *ctx, struct admin_reply *reply);
void control_mailbox_entries(void *ctx, const char *dn, const struct admin_range *range,
                             struct admin_reply *reply);
void control_mailbox_entry(void *ctx, const char *dn, int64_t entry, struct admin_reply *reply);
void control_mailbox_content(void *ctx, const char *dn, int64_t entry, struct admin_reply *reply);
void control_mailbox_delete(void *ctx, const char *dn, int64_t entry, struct admin_reply *reply);
void control_mailbox_mark(void *ctx, const char *dn, int64_t entry, bool read,
                          struct admin_reply *reply);
void control_backup(void *ctx, struct admin_reply *reply);
void control_track(void *ctx, const char *mts_id, struct admin_reply *reply);
void control_track_search(void *ctx, const struct admin_track_filter *filter,
                          struct admin_reply *reply);
void control_events(void *ctx, const struct admin_event_filter *filter, struct admin_reply *reply);
void control_next_events(void *ctx, int64_t after, const struct admin_event_reader *reader);
