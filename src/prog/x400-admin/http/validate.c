/* SPDX-License-Identifier: Apache-2.0 */
/* Refuses a request before its handler sees it if it is malformed, forged by another site, too
 * long, or made by somebody who lacks the rights. */
#include "prog/x400-admin/http/http.h"

#include "prog/x400-admin/accounts/sessions.h"
#include "prog/x400-admin/common/http_syntax.h"
#include "prog/x400-admin/http/bearer.h"
#include "prog/x400-admin/http/identity.h"
#include "prog/x400-admin/https/https.h"

#include <inttypes.h>
#include <microhttpd.h>

static enum MHD_Result check_header(void *ctx, enum MHD_ValueKind kind, const char *name,
                                    const char *value)
{
    struct request *r = ctx;
    const char *user_header = conf_str(&r->console->conf.proxy, "header");
    const char *single[] = {
        "Host",      "Origin", "Content-Length", "Transfer-Encoding", "Authorization",
        user_header, NULL};
    bool good = !strpbrk(value, "\r\n") && !strpbrk(name, " \t");

    (void)kind;
    for (const char **s = single; good && *s; s++)
        good = strcasecmp(name, *s) != 0 || request_header(r, name) == value;
    if (!good)
        reply_error(r, MHD_HTTP_BAD_REQUEST, "syntax", "malformed or duplicate header");
    return good ? MHD_YES : MHD_NO;
}

/* Against request smuggling, this refuses whatever a proxy in front of us could have read
 * differently (RFC 9112, 6.3). */
static bool is_well_formed(struct request *r)
{
    const char *coding = request_header(r, "Transfer-Encoding");

    MHD_get_connection_values(r->connection, MHD_HEADER_KIND, check_header, r);
    if (coding && (strcasecmp(coding, "chunked") != 0 || request_header(r, "Content-Length")))
        reply_error(r, MHD_HTTP_BAD_REQUEST, "syntax", "the length of the body is ambiguous");
    r->path = syntax_path(r->target);
    if (!r->path)
        reply_error(r, MHD_HTTP_BAD_REQUEST, "syntax",
                    "the URL is malformed, too long, or has too many parameters");
    reply_header(r, "Connection", "close");
    return !r->status;
}

static bool is_among(const char *host, const json_t *names)
{
    JSON_FOR(name, names) {
        if (slice_eq_nocase(slice_str(host), slice_str(json_string_value(name))))
            return true;
    }
    return false;
}

/* This stops DNS rebinding: an attacker's name that resolves to our address would give the
 * attacker's page our origin. */
static bool is_our_name(struct console *c, const char *host)
{
    struct io_addr addr;
    bool is_public;

    pthread_mutex_lock(&c->hosts_lock);
    is_public = is_among(host, c->public_hosts);
    pthread_mutex_unlock(&c->hosts_lock);
    if (is_public || is_among(host, conf_value(&c->conf.top, "names")))
        return true;
    if (io_addr_parse(host, 0, &addr) == X4_OK) /* A literal IP address cannot be rebound. */
        return true;
    if (strcasecmp(host, "localhost") == 0 || strcasecmp(host, c->host_name) == 0)
        return true;
    return c->tls && https_has_name(c->tls, host);
}

static bool uses_token(const struct request *r)
{
    return r->handler->rights && bearer_token(r);
}

/* The header X-X400 protects the credentials that a browser adds by itself. A token is not one of
 * them, and a client that has merely forgotten its token should get an error that says so. */
static bool needs_mark(const struct request *r)
{
    if (strcmp(r->method, "GET") == 0 || uses_token(r))
        return false;
    return !r->handler->accepts_tokens || request_header(r, "Cookie");
}

static bool is_not_forged(struct request *r)
{
    const char *header = request_header(r, "Host"), *mark = request_header(r, "X-X400");
    char host[HOST_TEXT];

    if (!header || !syntax_host(header, host))
        reply_error(r, MHD_HTTP_BAD_REQUEST, "syntax", "the Host header is missing or malformed");
    else if (!is_our_name(r->console, host))
        reply_error(r, MHD_HTTP_MISDIRECTED_REQUEST, "forged",
                    "%s is not a known host name for this server; see the names setting in "
                    "x400-admin.conf(5)",
                    host);
    else if (r->handler->answer == page_serve) /* Other sites may link to the page. */
        return true;
    else if (!syntax_same_origin(header, request_header(r, "Origin"),
                                 request_header(r, "Sec-Fetch-Site")))
        reply_error(r, MHD_HTTP_FORBIDDEN, "forged", "cross-site requests are not allowed");
    else if (needs_mark(r) && !(mark && strcmp(mark, "1") == 0))
        reply_error(r, MHD_HTTP_FORBIDDEN, "forged", "the header X-X400: 1 is missing");
    return !r->status;
}

bool validate_length(struct request *r, uint64_t max)
{
    const int64_t announced = request_length(r);

    if (r->received <= max && (announced < 0 || (uint64_t)announced <= max))
        return true;
    reply_error(r, MHD_HTTP_CONTENT_TOO_LARGE, "too-large",
                "the request body exceeds %" PRIu64 " bytes", max);
    return false;
}

bool validate_session(struct request *r)
{
    json_t *session;

    if (!*r->session || !r->handler->rights)
        return true;
    session = sessions_get(r->console->sessions, r->session);
    if (!session)
        r->person.rights = 0;
    json_decref(session);
    return request_may(r, r->handler->rights);
}

bool validate_head(struct request *r)
{
    if (!is_well_formed(r))
        return false;
    r->handler = handler_find(r->console->handlers, r->method, r->target);
    if (!r->handler) {
        reply_error(r, MHD_HTTP_METHOD_NOT_ALLOWED, "method", "method not allowed for this path");
        return false;
    }
    if (!is_not_forged(r))
        return false;
    identity_find(r);
    if (uses_token(r) && !bearer_presume(r) && !bearer_authenticate(r))
        return false;
    return request_may(r, r->handler->rights) && validate_length(r, r->handler->body_max);
}
