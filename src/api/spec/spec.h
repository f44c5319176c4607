/* SPDX-License-Identifier: Apache-2.0 */
/* What the API is, for all who serve or use it: its routes, the rights that they need, the shapes
 * of their bodies and answers, and the limits of a request. This header declares the table of
 * routes, and finds the route of a request in it.
 *
 * Each of these facts is written down once, here. x400d makes its dispatch, its checks of
 * parameters, its forwarding between nodes and the OpenAPI document from them. x400-admin checks
 * rights by them, x400ctl prints the columns of columns.h, and the web console is compiled against
 * types/. Whatever a release has published here must keep working.
 *
 * The room has only constant tables and pure functions, so any thread may use it. Read routes.inc
 * first: it explains the rows from which the table below is made. */
#pragma once

#include "api/spec/path.h"
#include "api/spec/rights.h"

/* A parameter in the query of a URL. */
struct api_param {
    const char *name;
    const char *type;   /* as OpenAPI names it: "string", "integer" or "boolean" */
    const char *doc;    /* NULL: it is checked, but left out of the OpenAPI document */
    int64_t min, max;   /* of an integer; max 0: there is no upper bound */
    const char *words;  /* "a|b": the only values that a string may have; NULL: any */
    const char *unless; /* it is ignored, and not even checked, if this other parameter is given */
    enum { API_OPTIONAL, API_NOT_EMPTY, API_REQUIRED } need;
    bool is_time; /* an integer of milliseconds since 1970, or any spelling of a time */
    bool deletes; /* what is older than that time */
};

enum api_body {
    API_BODY_NONE,
    API_BODY_JSON,       /* one object */
    API_BODY_DOCUMENT,   /* a site file */
    API_BODY_SHEET,      /* a spreadsheet as CSV */
    API_BODY_SUBMISSION, /* an envelope, and a content of any size */
};

enum api_answer { API_ANSWER_JSON, API_ANSWER_OCTETS, API_ANSWER_EVENTS, API_ANSWER_TEXT };

/* Why a route wants the password again. api/server/access/confirm.c has the sentence for each
 * reason. */
enum api_confirm {
    API_CONFIRM_NOTHING,
    API_CONFIRM_PASSWORDS,     /* the answer contains passwords */
    API_CONFIRM_DELETING,      /* it may delete any number of messages */
    API_CONFIRM_DELETING_MANY, /* like DELETING, unless the body says that they are few */
    API_CONFIRM_PRUNING,       /* it removes entries of the archive */
};

struct api_route {
    const char *method, *path;
    unsigned rights; /* enum api_right: all of them are needed */
    enum api_body body;
    enum api_answer answer;
    const char *doc;
    const struct api_param *params; /* ends with one that has no name; NULL: there are none */
    const char *class_name;         /* of the object that {dn} must name; NULL: any */
    enum api_confirm confirm;
    /* A lenient route takes an unknown value of a flag for false, and accepts text that is not
     * UTF-8. The routes of the first release did so, and must stay compatible. */
    bool is_lenient;
};

enum {
#define ROUTE(method, path, right, body, answer, name, ...) API_ROUTE_##name,
#define CALL                                                ROUTE
#include "api/spec/routes.inc"
    API_ROUTE_COUNT
};

/* In the order of the rows, so that other tables that are made from them can share the index. */
extern const struct api_route api_routes[API_ROUTE_COUNT];
/* The route whose row has this name or handler. */
#define API_ROUTE(name) (&api_routes[API_ROUTE_##name])

/* The route of a request. If there is none, *other_method tells whether the path has a route with
 * another method. */
const struct api_route *api_route_find(const char *method, const char *path,
                                       struct route_match *match, bool *other_method);
/* The route with exactly this path pattern, such as "/v1/jobs/{id}"; NULL if there is none. */
const struct api_route *api_route_named(const char *method, const char *pattern);
