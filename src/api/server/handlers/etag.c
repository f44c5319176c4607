/* SPDX-License-Identifier: Apache-2.0 */
/* Serves one object of the configuration with its ETag, and checks the headers If-Match and
 * If-None-Match (RFC 9110, 13.1). With these headers a client makes sure that it does not overwrite
 * a change that it has not seen. The ETag of an object is the revision in which it was last
 * changed. */
#include "api/server/handlers/handlers.h"

#include "conf/directory/index/quota.h"

#include <stdio.h>

enum { ETAG_SIZE = 24 };

static void make_etag(int64_t revision, char etag[ETAG_SIZE])
{
    snprintf(etag, ETAG_SIZE, "\"%lld\"", (long long)revision);
}

static json_t *object_json(const struct conf_object *object, bool effective)
{
    return json_pack("{s:s, s:o, s:I, s:o*}", "dn", object->dn, "object",
                     conf_object_json(object, false, effective), "revision",
                     (json_int_t)object->revision, "effective",
                     effective ? conf_effective_json(object) : NULL);
}

/* The schema's default for size-quota is "no limit", which is wrong if the server sets a default.
 */
static void show_default_quota(const struct directory *directory, const struct conf_object *mailbox,
                               json_t *json)
{
    const struct conf_object *site = directory_above(directory, mailbox, CONF_SITE);
    const struct conf_object *server =
        site ? directory_next_within(directory, site, CONF_SERVER, NULL) : NULL;
    const json_int_t limit = server ? conf_default_size_quota(directory, server, mailbox) : 0;
    json_t *effective = json_object_get(json_object_get(json, "effective"), "size-quota");
    json_t *defaults = json_object_get(json_object_get(json, "object"), "defaults");

    if (!limit || !effective)
        return;
    if (conf_is_set(mailbox, "size-quota"))
        effective = json_object_get(effective, "otherwise");
    else
        json_object_set_new(defaults, "size-quota", json_integer(limit));
    json_object_update_new(effective, json_pack("{s:I, s:s}", "value", limit, "from", server->dn));
}

void admin_get_object(struct request *request)
{
    const struct conf_object *object = request_find_object(request);
    char etag[ETAG_SIZE];
    json_t *json;

    if (!object)
        return;
    make_etag(object->revision, etag);
    json = object_json(object, request_flag(request, "effective"));
    if (object->class_->id == CONF_MAILBOX)
        show_default_quota(request_directory(request), object, json);
    admin_reply_json(&request->reply, json);
    if (request->reply.response)
        MHD_add_response_header(request->reply.response, MHD_HTTP_HEADER_ETAG, etag);
}

/* Whether the revision is in this list of ETags. Revision 0 means that the object does not exist.
 * A proxy that compresses a response marks its ETag as weak, but the revision is still exact. */
static bool is_listed(const char *list, int64_t revision)
{
    char etag[ETAG_SIZE];

    make_etag(revision, etag);
    while (revision && *list) {
        const struct slice item = slice_make(list, strcspn(list, ", \t"));
        const struct slice tag = slice_has_prefix(item, "W/") ? slice_from(item, 2) : item;

        if (slice_eq(item, SLICE_LIT("*")) || slice_eq(tag, slice_str(etag)))
            return true;
        list += item.len + strspn(list + item.len, ", \t");
    }
    return false;
}

/* Returns the end of a sentence about what is wrong, or NULL if the conditions hold. */
static const char *broken_condition(const struct request *request, int64_t revision)
{
    struct MHD_Connection *connection = request->reply.connection;
    const char *match =
        MHD_lookup_connection_value(connection, MHD_HEADER_KIND, MHD_HTTP_HEADER_IF_MATCH);
    const char *none =
        MHD_lookup_connection_value(connection, MHD_HEADER_KIND, MHD_HTTP_HEADER_IF_NONE_MATCH);

    if (match && !is_listed(match, revision))
        return revision ? "has been modified since it was read"
                        : "has been removed since it was read";
    return none && is_listed(none, revision) ? "already exists" : NULL;
}

bool request_conditions_hold(struct request *request)
{
    const struct directory *directory = request_directory(request);
    const struct conf_object *object = directory_find_as_written(directory, request->match.dn);
    const char *what = *request->match.dn ? "the object" : "the configuration";
    int64_t revision = *request->match.dn ? 0 : directory_revision(directory);
    const char *broken;

    if (object) {
        what = conf_dn_leaf(object->dn);
        revision = object->revision;
    }
    broken = broken_condition(request, revision);
    if (broken)
        admin_reply_json_status(&request->reply, MHD_HTTP_PRECONDITION_FAILED,
                                json_pack("{s:s, s:o, s:s, s:o?}", "error", "changed", "message",
                                          json_sprintf("%s %s", what, broken), "where",
                                          object ? object->dn : "", "present",
                                          object ? object_json(object, true) : NULL));
    return !broken;
}
