/* SPDX-License-Identifier: Apache-2.0 */
/* What the API asks of the MTA: a table of functions that the daemon fills in.
 *
 * Every call gets a reply object and must finish it exactly once, inside the call or later (from
 * the event loop's thread), with one of the admin_reply_*() functions. A client that went away
 * changes nothing: finish it all the same. Before admin_free() every reply must be finished.
 *
 * The DN of a path has been found in the directory. Texts are UTF-8.
 * The backend answers with JSON as api/spec/types describes it; names of fields are lower case,
 * words joined by '-', times are milliseconds since 1970 UTC in fields that end in "-ms". */
#pragma once

#include "api/spec/side_programs.h"
#include "base/buf.h"
#include "base/json.h"
#include "base/slice.h"
#include "conf/directory/directory.h"
#include "log/event.h"

#include <jansson.h>
#include <stdint.h>
#include <sys/types.h>

struct admin_reply;

/* Finish with 200 and this body; takes the reference, also when it is NULL (500: no memory). */
void admin_reply_json(struct admin_reply *reply, json_t *body);
/* The same with another status: 202, or an error that has further members. */
void admin_reply_json_status(struct admin_reply *reply, unsigned status, json_t *body);
/* Finish with an error: the HTTP status follows from enum x4_error (404 X4_ENOTFOUND, 409
 * X4_ESTATE/X4_EEXIST, 400 X4_EINVAL/X4_ESYNTAX/X4_EBOUNDS, 422 X4_ECONFIG, 503 X4_EBUSY, 507
 * X4_EFULL, 504 X4_ETIMEOUT, 413 X4_ELIMIT, 403 X4_EDENIED, 501 X4_EUNSUPP, else 500). */
void admin_reply_error(struct admin_reply *reply, int error, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Finish with octets that are read piece by piece: read() gives up to len octets from offset, *got
 * 0 only at the end. After X4_EAGAIN nothing is called until admin_reply_resume(). done() releases
 * ctx, whatever happens. */
struct admin_stream {
    const char *content_type;
    uint64_t length;
    int (*read)(void *ctx, uint64_t offset, void *to, size_t len, size_t *got);
    void (*done)(void *ctx);
    void *ctx;
    bool ranges; /* every request gets the same octets, so it may ask for a Range of them */
};
void admin_reply_stream(struct admin_reply *reply, const struct admin_stream *stream);
/* The first octet that a stream with ranges will read, and in *end the one after its last. */
uint64_t admin_reply_range(const struct admin_reply *reply, uint64_t length, uint64_t *end);
/* Finish with text that is made while the client reads it, so that nobody waits for a long answer
 * but who asked for it. more() appends a little (a blank while it is still looking) and returns
 * whether there is more; an error of out ends the connection before the answer's end. It runs when
 * the client has taken what was there, between everything else. done() releases ctx, whatever
 * happens. If more() appends nothing and returns true, neither is called until
 * admin_reply_resume(). */
struct admin_pieces {
    const char *content_type;
    bool (*more)(void *ctx, struct buf *out);
    void (*done)(void *ctx);
    void *ctx;
    bool is_endless; /* so it is not cut short when the MTA stops, but has reached its end */
};
void admin_reply_pieces(struct admin_reply *reply, const struct admin_pieces *pieces);
/* Instead of finishing the reply to a change: another node has changed the configuration first. The
 * request is carried out anew as soon as that change is in force here, and refused with X4_ESTALE
 * if that takes more than a few seconds. */
void admin_reply_change_outdated(struct admin_reply *reply);
/* Who asks, for the event log: "root", "uid 1000", "ann". Lives as long as the reply. */
const char *admin_reply_user(const struct admin_reply *reply);
/* The DN of the mailbox for which a token of the mail API acts, or NULL. */
const char *admin_reply_mailbox(const struct admin_reply *reply);
/* What that user may do: enum api_right. */
unsigned admin_reply_rights(const struct admin_reply *reply);
/* A client that has no answer to a submission cannot know whether its message was stored. With the
 * header Idempotency-Key it can safely repeat the request, and the backend remembers the keys.
 * NULL if the request has none. The text lives as long as the reply. */
enum { ADMIN_KEY_MAX = 128 };
const char *admin_reply_key(const struct admin_reply *reply);
/* The header X400-Request-Memo, or NULL if it is absent, too long or not ASCII. It is stored with
 * the key, and returned if the key is reused, so that x400-admin can recognise a reformatted retry.
 */
const char *admin_reply_memo(const struct admin_reply *reply);
/* Gives the response a header with the value "true". The name must be a constant. */
void admin_reply_set_flag(struct admin_reply *reply, const char *header);
/* The digest of the envelope of such a request, and of as much of the content as has come. */
uint64_t admin_reply_digest(const struct admin_reply *reply);
/* Checks the key and computes the digest for a request that is not an upload. `subject` must
 * identify what is sent. Returns false after an error reply. */
bool admin_reply_digest_json(struct admin_reply *reply, const json_t *subject);
/* The upload that submit_data() answered with X4_EAGAIN may go on. Optional: without it the data is
 * offered again every few milliseconds. */
void admin_reply_resume(struct admin_reply *reply);

/* What /metrics answers with, as it grows. */
struct admin_metrics;
enum admin_metric_type { ADMIN_COUNTER, ADMIN_GAUGE };
/* Begins a metric: all its values must follow before the next one begins. */
void admin_metric(struct admin_metrics *out, enum admin_metric_type type, const char *name,
                  const char *help);
/* A value of it, connector="to Paris" say, escaped here; label NULL: the only one. */
void admin_metric_value(struct admin_metrics *out, const char *label, const char *label_value,
                        double value);
/* The same with several labels: a name, its value, and so on, up to a name that is NULL. */
void admin_metric_labelled(struct admin_metrics *out, const char *const *labels, double value);

enum { ADMIN_PAGE_ROWS = 100 }; /* unless a request has a limit */

/* Reads the difference of a revision in parts. Begin with revision set and the rest zero. */
struct admin_difference {
    int64_t revision;
    json_t *changes;   /* the part that was read last; NULL at the end */
    int64_t next, end; /* the backend's */
};
typedef void admin_difference_fn(void *ctx, int error, const char *why);

struct admin_change {
    struct directory *before, *after;
    struct conf_diff *diff;
    bool dry_run;
    bool if_no_impact;          /* The backend is to withhold the change if it has an impact. */
    bool is_leave;              /* It removes a person who has left. */
    bool is_withheld;           /* It was meant in earnest, and has been made a dry run. */
    bool is_file;               /* A site file has made it, and not an edit of what was there. */
    bool removes_unnamed;       /* Objects that the file does not name are removed. */
    const char *user, *comment; /* for the revision; comment may be NULL */
    int64_t time_ms;
    int64_t reverts;      /* the revision that it takes back; 0: none */
    json_t *not_reverted; /* of a revert, for the answer */
    json_t *sheet;        /* of an import: its report, for the answer */
    size_t shown;         /* The answer has at most so many of the changes; 0: all. */
    /* The mailbox that gets the entries of those that are removed. NULL: these are orphaned. */
    const struct conf_object *target;
    void *prepared; /* by the backend, or NULL */
    void (*drop)(void *prepared);
    /* Returns the warnings that need confirmation, as a new array of the API's type Harm. */
    json_t *(*impact)(const void *prepared);
};

struct admin_event {
    int64_t seq;
    struct slice json; /* one JSON object */
};

struct admin_event_reader {
    bool (*each)(void *ctx, const struct admin_event *event); /* false: no more */
    void (*done)(void *ctx, int error);
    void *ctx;
};

/* The request for a CALL of api/spec/routes.inc; valid during the call. */
struct admin_query {
    const struct conf_object *object; /* {dn} of the path, see OF_CLASS(); or NULL */
    int64_t id;                       /* {id} of the path */
    json_t *params; /* those given, checked by the types and bounds of the route */
    json_t *body;   /* an object, if the route has a body */
};
typedef void admin_call_fn(void *ctx, const struct admin_query *query, struct admin_reply *reply);

/* NULL: not given. */
static inline const char *admin_query_text(const struct admin_query *query, const char *name)
{
    return x4_json_text(query->params, name);
}

static inline bool admin_query_flag(const struct admin_query *query, const char *name)
{
    return x4_json_flag(query->params, name);
}

static inline int64_t admin_query_int(const struct admin_query *query, const char *name,
                                      int64_t absent)
{
    const json_t *value = json_object_get(query->params, name);

    return value ? json_integer_value(value) : absent;
}

/* Receives an upload that consists of a line of JSON and a content. The functions behave like those
 * for a submission, which are described below. */
struct admin_receiver {
    void *(*begin)(void *ctx, const json_t *line, struct admin_reply *reply);
    int (*data)(void *upload, struct slice octets);
    void (*end)(void *upload);
    void (*abandon)(void *upload);
};

struct admin_backend {
#define ROUTE(...)
#define CALL(method, path, right, body, answer, name, ...) admin_call_fn *(name);
#include "api/spec/routes.inc"

    /* The snapshot in force; borrowed, valid until the loop goes on. */
    struct directory *(*directory)(void *ctx);
    /* Does what takes long in a change, and needs nothing but the directories and what follows from
     * the one in force: this runs on another thread, while the loop goes on. Sets prepared and
     * drop. An error with text ends the change. May be NULL. */
    int (*prepare)(void *ctx, struct admin_change *change, char *text, size_t size);
    /* Make change->after the directory in force, durably, and finish with {changes, warnings:
     * [text]}, where changes is change->diff. With dry_run only look for warnings, such as messages
     * that would be left without a way. X4_EBUSY when before is no longer in force. What is needed
     * beyond the call is to be referenced; prepared is taken over. */
    void (*change)(void *ctx, const struct admin_change *change, struct admin_reply *reply);
    /* Replaces difference->changes by the next part, and calls done, inside the call or later.
     * Until then the difference is the backend's. May be NULL. */
    void (*difference)(void *ctx, struct admin_difference *difference, admin_difference_fn *done,
                       void *done_ctx);

    /* Submission. envelope: {originator, recipients: [{address, report: "none"|"non-delivery"|
     * "delivery", ...}], priority: "urgent"|"normal"|"non-urgent", content-type: "p2"|"p22"|
     * "unidentified"|"external OID", content-identifier, deferred-until-ms, latest-delivery-ms,
     * disclose-recipients, conversion-prohibited, alternate-recipient-allowed, return-content,
     * encoded-information-types: [X.411's name or object identifier]}.
     * begin returns the backend's handle, or NULL after it finished the reply with an error.
     * data: X4_OK; X4_EAGAIN: nothing was taken, offer it again later; another error ends the
     * upload with it (abandon follows). end: finish the reply that begin was given, when the
     * message is durable: {mts-id}. After end or abandon the handle is gone. */
    void *(*submit_begin)(void *ctx, const json_t *envelope, struct admin_reply *reply);
    int (*submit_data)(void *submission, struct slice octets);
    void (*submit_end)(void *submission);
    void (*submit_abandon)(void *submission);
    /* envelope as above, with content-length; {mts-id} */
    void (*probe)(void *ctx, const json_t *envelope, struct admin_reply *reply);

    struct admin_receiver restore; /* Its line is an EntryRecord. May be all NULL. */

    /* For a follower: passes the next few events with seq > after to each(), with after -1 the
     * newest one, and then calls done(). Both happen on the loop, within the call or later. */
    void (*next_events)(void *ctx, int64_t after, const struct admin_event_reader *reader);

    /* A test bind. params: {connector: DN} or {host, port}. Finishes with a Ping. The connector is
     * that of the draft, a directory that is not in force, unless that is NULL. */
    void (*ping)(void *ctx, struct directory *draft, const json_t *params,
                 struct admin_reply *reply);

    void (*metrics)(void *ctx, struct admin_metrics *out);

    /* Is called periodically. Returns a request that the daemon makes on its own behalf, in the
     * form of admin_describe(), or NULL if none is due. The caller owns the request. */
    json_t *(*due_request)(void *ctx);
};

struct admin_params {
    const char *socket; /* path of the control socket; a stale one is replaced */
    unsigned mode;      /* its permissions, 0660 */
    gid_t group;        /* its group; members may write. (gid_t)-1: none */
    uid_t owner;        /* this uid, and root, may write. Others may read if the socket's mode
                         * lets them in */
    /* The users of the side programs, who have only the rights of their rows even if they are in
     * the group. */
    struct admin_side_user {
        bool exists;
        uid_t uid;
    } side_users[SIDE_PROGRAMS_MAX], monitor; /* The monitor may only view. */
    const char *version;
    const struct admin_backend *backend;
    void *backend_ctx;
    struct log *log;            /* may be NULL */
    int64_t (*wall)(void *ctx); /* ms since 1970, for events of the API itself */
    void *wall_ctx;
    bool threaded;   /* there may be a thread; without it others wait for large documents */
    bool is_inquiry; /* Requests that would change anything are refused. */
};
