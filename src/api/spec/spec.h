/* SPDX-License-Identifier: Apache-2.0 */
/* The definition of the API, shared by servers and clients: its routes, the rights that they
 * require, the types of their requests and responses, and the request limits. This header declares
 * the route table and its lookup functions.
 *
 * This is the only definition. x400d derives its dispatch, parameter checks, forwarding between
 * nodes and OpenAPI document from it. x400-admin uses it to check rights, x400ctl prints the
 * columns in columns.h, and the web console is compiled against types/. Everything that a release
 * has published here must keep working.
 *
 * The module has only constant tables and pure functions, so any thread may use it. Read routes.inc
 * first: it explains the rows from which the table below is generated. */
#pragma once

#include "api/spec/path.h"
#include "api/spec/rights.h"

enum { API_MAIL_WAIT_MAX_S = 60 };

/* The member "error" with which x400d --inquiry refuses a request that writes. */
#define API_ERROR_INQUIRY "inquiry"

/* A parameter in the query of a URL. */
struct api_param {
    const char *name;
    const char *type;   /* OpenAPI type: "string", "integer" or "boolean" */
    const char *doc;    /* NULL: validated, but omitted from the OpenAPI document */
    int64_t min, max;   /* range of an integer; max 0: no upper bound */
    const char *words;  /* "a|b": the only values that a string may have; NULL: any */
    const char *unless; /* If the parameter named here is present, this one is ignored. */
    enum { API_OPTIONAL, API_NOT_EMPTY, API_REQUIRED } need;
    bool is_time; /* accepts milliseconds since 1970, or any supported time format */
    bool deletes; /* The request deletes data that is older than this time. */
};

enum api_body {
    API_BODY_NONE,
    API_BODY_JSON,       /* one object */
    API_BODY_DOCUMENT,   /* a whole configuration file */
    API_BODY_SHEET,      /* a spreadsheet as CSV */
    API_BODY_SUBMISSION, /* an envelope, and a content of any size */
};

enum api_answer { API_ANSWER_JSON, API_ANSWER_OCTETS, API_ANSWER_EVENTS, API_ANSWER_TEXT };

/* Why a route requires the user to re-enter the password. api/server/access/confirm.c has the
 * message for each reason. */
enum api_confirm {
    API_CONFIRM_NOTHING,
    API_CONFIRM_PASSWORDS,     /* the answer contains passwords */
    API_CONFIRM_DELETING,      /* the request can delete any number of messages */
    API_CONFIRM_DELETING_MANY, /* like DELETING, unless the body limits it to a few messages */
    API_CONFIRM_PRUNING,       /* the request removes archive entries */
    API_CONFIRM_TOKEN,         /* the request creates a token */
};

struct api_route {
    const char *method, *path;
    unsigned rights; /* the required rights (enum api_right) */
    enum api_body body;
    enum api_answer answer;
    const char *doc;
    const struct api_param *params; /* terminated by an entry without a name; may be NULL */
    const char *class_name;         /* required class of the {dn} object; NULL: any */
    enum api_confirm confirm;
    bool is_for_applications; /* a MAIL row */
    bool only_reads;          /* It changes nothing, although its method is not GET. */
    bool writes;              /* It changes the store, although its method is GET. */
};

enum {
#define ROUTE(method, path, right, body, answer, name, ...) API_ROUTE_##name,
#define CALL                                                ROUTE
#include "api/spec/routes.inc"
    API_ROUTE_COUNT
};

/* The routes in the order of routes.inc, so that other tables generated from that file can use the
 * same index. */
extern const struct api_route api_routes[API_ROUTE_COUNT];
/* The route whose row has this name or handler. */
#define API_ROUTE(name) (&api_routes[API_ROUTE_##name])

/* Returns the route of a request, or NULL. In the latter case, *other_method is set if the path has
 * a route for another method. */
const struct api_route *api_route_find(const char *method, const char *path,
                                       struct route_match *match, bool *other_method);
/* The route with exactly this path pattern, such as "/v1/jobs/{id}"; NULL if there is none. */
const struct api_route *api_route_named(const char *method, const char *pattern);
