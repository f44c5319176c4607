/* SPDX-License-Identifier: Apache-2.0 */
/* Asks the daemon on behalf of a command: single requests and streams (api.c), lists that come
 * in pages (paging.h), and the DN that a short name means (names.c).
 *
 * A function that fails has told the user why, and returns the exit status, so a command only
 * passes that on. */
#pragma once

#include "prog/x400ctl/options/options.h"

enum { PATH_MAX_LEN = 8000 }; /* of a request */

struct answer {
    long status; /* of HTTP; 0: there was none */
    struct buf body;
    json_t *json;    /* NULL: not JSON */
    bool incomplete; /* it lacks the part of a node */
};

struct upload {
    const char *content_type;
    struct slice head; /* sent first */
    struct slice body; /* then this, or */
    FILE *file;        /* the rest of this file */
    int64_t file_len;
};

/* One request; path as it goes into the URL. EXIT_DONE, or the exit status after a message on
 * stderr. The answer is to be freed in any case. */
int api(struct ctl *ctl, const char *request, const struct upload *upload, struct answer *answer);
void answer_free(struct answer *answer);
/* The answer's octets to a file as they come. */
int api_download(struct ctl *ctl, const char *path, FILE *to);
/* Reads server-sent events until each returns false or the connection ends. */
int api_follow(struct ctl *ctl, const char *path,
               bool (*each)(void *ctx, int64_t seq, const json_t *event), void *ctx);
/* Appends a DN as path steps, escaped. */
void path_dn(struct buf *path, const char *dn);
/* The DN that a name means (names.c): a DN as it is; else the only object of this class (NULL: of
 * any) whose last value it is, "to Paris" or "to-paris", or whose DN ends with it. false after a
 * message with the candidates, *status says which. */
bool resolve(struct ctl *ctl, const char *kind, const char *name, struct buf *dn, int *status);
/* The same among objects that are at hand, {DN: ...}. NULL: none, or several. */
const char *only_one_named(const json_t *objects, const char *name);
bool resolve_connector(struct ctl *ctl, const char *name, struct buf *dn, int *status);
bool resolve_mailbox(struct ctl *ctl, const char *name, struct buf *dn, int *status);

/* Prints the JSON if that is wanted, else calls show. EXIT_DONE. */
int finish(struct ctl *ctl, const json_t *json, void (*show)(const json_t *json));
/* GET path and finish(). */
int get_and_show(struct ctl *ctl, const char *path, void (*show)(const json_t *json));
