/* SPDX-License-Identifier: Apache-2.0 */
/* Sends a command's requests to the daemon: single requests and streams (api.c), paged lists
 * (paging.h), and the resolution of short names to DNs (names.c). A typical command is:
 *
 *     struct request r = request_begin(ctl, "GET", "/v1/queue");
 *
 *     request_add_option(&r, "limit");
 *     return request_show(&r, show_queue);
 *
 * The first failure of a request is printed, and is recorded as an exit status. All later
 * steps then do nothing, so a command need not check each of them. */
#pragma once

#include "ipm/source/source.h"
#include "prog/x400ctl/options/options.h"
#include "prog/x400ctl/request/progress.h"

enum { PATH_MAX_LEN = 8000 }; /* maximum length of a request's path and query */

/* The body of a request. */
struct upload {
    const char *content_type; /* NULL: the request has no body */
    struct slice body;
    struct ipm_source rest; /* follows body, and is read only while it is sent */
};

struct request {
    struct ctl *ctl;
    int status; /* EXIT_DONE until something has failed */
    const char *method;
    struct buf target;           /* path and query, as they go into the URL */
    const char *too_long;        /* error message if the target exceeds the limit */
    int patience_s;              /* inactivity timeout; 0: no timeout */
    bool is_quiet;               /* The caller reports an error response, which is in json. */
    const char *harmless_error;  /* A refusal with this error counts as success. May be NULL. */
    const char *idempotency_key; /* may be NULL */
    struct upload upload;
    struct buf json_body;     /* storage for upload.body when the body is JSON */
    struct progress progress; /* of a paged search */
    bool has_rows;            /* An earlier page of the search was not empty. */

    /* The last answer. */
    bool is_sent;
    struct buf content;
    json_t *json;       /* NULL if the response is not JSON */
    bool is_incomplete; /* The response lacks the data of a cluster node. */
};

/* ---- building -------------------------------------------------------------------------------- */

/* Every request must be ended, either by request_end() or by a function that is documented to end
 * it. */
struct request request_begin(struct ctl *ctl, const char *method, const char *path, ...)
    __attribute__((format(printf, 3, 4)));
/* Adds a parameter to the query, unless the value is NULL. */
void request_add(struct request *r, const char *name, const char *value);
void request_add_int(struct request *r, const char *name, int64_t value);
/* Adds the option of this name, if it was given, as the parameter of the same name. A switch has
 * the value 1. */
void request_add_option(struct request *r, const char *name);
/* Resolves a name (see resolve()), and appends the DN to the path. */
void request_append_dn(struct request *r, const char *kind, const char *name);
/* Sets a JSON body, and takes ownership of it. */
void request_set_json(struct request *r, json_t *body);
/* Returns the path and query built so far, or NULL if the request has failed or its target is too
 * long. */
const char *request_target(struct request *r);

/* ---- sending --------------------------------------------------------------------------------- */

typedef void show_fn(const json_t *json);

/* Sends the request and reads the response. Returns false on failure, including an error response.
 * A request may be modified and sent again; the new response replaces the old one. */
bool request_send(struct request *r);
/* Like request_send(), for a request that submits a message. While it is unknown whether x400d has
 * stored the message, the request is repeated with the same idempotency key. If that remains
 * unknown, the status is EXIT_IN_DOUBT. */
bool request_submit(struct request *r);
/* Sends the request and passes the answer to print_result(). */
bool request_print(struct request *r, show_fn *show);
/* Frees the request with its answer, and returns the exit status. */
int request_end(struct request *r);

/* These send the request, end it, and return the exit status. request_show() prints the response,
 * and request_download() streams it to a file. request_follow() reads server-sent events until
 * each() returns false or the connection closes. */
int request_show(struct request *r, show_fn *show);
int request_download(struct request *r, FILE *to);
int request_follow(struct request *r, bool (*each)(void *ctx, int64_t seq, const json_t *event),
                   void *ctx);

/* Transfers ownership of a value to ctl, which frees it when the command ends, and returns the
 * value. Do not use this in endless loops or for millions of rows. */
json_t *keep(struct ctl *ctl, json_t *value);
/* Sends and ends the request. Returns the response, which ctl owns, or NULL on failure. As with
 * resolve(), nothing is sent unless *status is EXIT_DONE. Pass NULL for status if the response is
 * optional. */
json_t *request_fetch(struct request *r, int *status);
/* Like request_fetch(), for a GET of a path followed by an optional DN. */
json_t *fetch(struct ctl *ctl, const char *path, const char *dn, int *status);

/* Warns that some cluster nodes did not respond (is_incomplete). request_show() does this
 * automatically. */
void complain_of_missing_nodes(void);

/* Fetches a fixed path and prints the response. Returns the exit status. */
int get_and_show(struct ctl *ctl, const char *path, show_fn *show);
/* With --json prints the value. Otherwise calls show(), unless that is NULL because the command
 * prints its own text. */
void print_result(const struct ctl *ctl, const json_t *json, show_fn *show);

/* ---- names ----------------------------------------------------------------------------------- */

/* Resolves a name to a DN, which is valid until the command ends. A DN is returned unchanged. Any
 * other name must match exactly one object of the class "kind" (NULL: any class), by the rules in
 * conf/directory/search.h.
 *
 * Returns NULL without a request if name is NULL or *status is not EXIT_DONE. If the name cannot be
 * resolved, prints the candidates, sets *status and returns NULL. */
const char *resolve(struct ctl *ctl, const char *kind, const char *name, int *status);
/* Like resolve(), but if objects of several classes have the name, prefers those that have all the
 * attributes (the keys of an object, which may be NULL), and then the one whose name has the same
 * case. A new MTA has a site "London" and a server "LONDON". */
const char *resolve_best(struct ctl *ctl, const char *name, const json_t *attributes, int *status);
/* Like resolve(), for a mailbox, list or contact, by any of its names or addresses. */
const char *resolve_person(struct ctl *ctl, const char *name, int *status);
/* Like resolve(), but searches the given objects ({DN: ...}). Returns NULL unless exactly one
 * matches. */
const char *only_one_named(const json_t *objects, const char *name);
/* Resolves an O/R address, a recipient's name or an Internet address to an O/R address. Errors are
 * handled as in resolve(). */
const char *resolve_address(struct ctl *ctl, const char *text, bool is_sender, int *status);
/* Applies resolve_address() to every option with the placeholder "ADDRESS", so that commands see
 * only O/R addresses. Returns the exit status. */
int resolve_address_options(struct ctl *ctl);
