/* SPDX-License-Identifier: Apache-2.0 */
/* Who is on the other end of the socket (unix(7), SO_PEERCRED), and for whom x400-admin asks. */
#include "api/server/access/access.h"
#include "text/utf8.h"

#include <stdio.h>
#include <sys/socket.h>

enum { GROUPS_MAX = 1024, HEADER_MAX = 4 * (ADMIN_USER_MAX + ROUTE_DN_MAX) };

/* Is the group among the peer's supplementary ones? */
static bool has_group(int fd, gid_t group)
{
    gid_t groups[GROUPS_MAX];
    socklen_t size = sizeof(groups);

    if (getsockopt(fd, SOL_SOCKET, SO_PEERGROUPS, groups, &size) != 0)
        return false;
    for (size_t i = 0; i < size / sizeof(groups[0]); i++)
        if (groups[i] == group)
            return true;
    return false;
}

struct peer {
    unsigned rights; /* in its own name */
    bool console;    /* it may ask on behalf of people */
    char name[32];
};

static struct peer peer_of(const struct admin *admin, struct MHD_Connection *connection)
{
    const union MHD_ConnectionInfo *info =
        MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD);
    const struct admin_params *params = &admin->params;
    struct peer peer = {.rights = API_VIEW, .name = "root"};
    struct ucred ids;
    socklen_t size = sizeof(ids);
    unsigned of_programs = 0;
    bool member, is_program = false;

    if (!info || getsockopt(info->connect_fd, SOL_SOCKET, SO_PEERCRED, &ids, &size) != 0)
        return (struct peer){.rights = API_VIEW, .name = "unknown"};
    if (ids.uid != 0)
        snprintf(peer.name, sizeof(peer.name), "uid %lu", (unsigned long)ids.uid);
    for (size_t i = 0; i < side_program_count; i++) {
        if (!params->side_users[i].exists || params->side_users[i].uid != ids.uid)
            continue;
        is_program = true;
        peer.console |= i == SIDE_CONSOLE;
        of_programs |= side_programs[i].rights;
    }
    member = params->group != (gid_t)-1 &&
             !(params->monitor.exists && params->monitor.uid == ids.uid) &&
             (ids.gid == params->group || has_group(info->connect_fd, params->group));
    /* Side programs and the monitor are in the group only to open the socket. */
    if (ids.uid == 0 || ids.uid == params->owner || (member && !is_program))
        peer.rights = API_EVERYTHING | API_OBSERVE | API_AFTN;
    else if (is_program)
        peer.rights = peer.console ? 0 : of_programs;
    return peer;
}

bool admin_peer_is_viewer(const struct admin *admin, struct MHD_Connection *connection)
{
    return (peer_of(admin, connection).rights & ~(unsigned)(API_OBSERVE | API_GATEWAY)) == API_VIEW;
}

static bool is_name(struct slice name)
{
    for (size_t i = 0; i < name.len; i++) {
        if (name.p[i] < ' ' || name.p[i] == 0x7f)
            return false;
    }
    return name.len > 0 && name.len < ADMIN_USER_MAX && utf8_valid(name);
}

/* "name=ann; role=operator; contents=yes", with percent-encoded values. Returns the rights; 0: it
 * is malformed. */
static unsigned read_person(const char *header, struct admin_reply *reply)
{
    char text[HEADER_MAX], *rest = text, *value;
    struct slice name = SLICE_NONE;
    const char *role = "";
    bool contents = false;

    if ((size_t)snprintf(text, sizeof(text), "%s", header) >= sizeof(text))
        return 0;
    while ((value = strsep(&rest, ";"))) {
        const char *key = strsep(&value, "=");

        if (!value)
            return 0;
        key += strspn(key, " ");
        if (strcmp(key, "name") == 0)
            name = slice_make(value, MHD_http_unescape(value));
        else if (strcmp(key, "role") == 0)
            role = value;
        else if (strcmp(key, "contents") == 0)
            contents = strcmp(value, "yes") == 0;
        else if (strcmp(key, "confirmed") == 0)
            reply->unconfirmed = strcmp(value, "yes") != 0;
        else if (strcmp(key, "mailbox") == 0 && MHD_http_unescape(value) <= ROUTE_DN_MAX)
            snprintf(reply->mailbox, sizeof(reply->mailbox), "%s", value);
    }
    if (!is_name(name))
        return 0;
    snprintf(reply->user, sizeof(reply->user), "%.*s", SLICE_ARG(name));
    return api_role_rights(role, contents);
}

/* Finds out who asks, for reply->user. False, with a reason: they lack one of these rights. */
static bool admin_peer_may(struct admin_reply *reply, unsigned rights, char *why, size_t size)
{
    const char *person = MHD_lookup_connection_value(reply->connection, MHD_HEADER_KIND, "X400-As");
    const struct peer peer = peer_of(reply->admin, reply->connection);
    unsigned has = peer.rights;

    snprintf(reply->user, sizeof(reply->user), "%s", peer.name);
    if (person)
        has = peer.console ? read_person(person, reply) : 0;
    reply->rights = has;
    if (!(rights & ~has))
        return true;
    if (person && !peer.console)
        snprintf(why, size,
                 "%s is not the admin-user in the node configuration file and cannot act on behalf "
                 "of other users",
                 peer.name);
    else if (!has && peer.console)
        snprintf(why, size, "the admin-user must send the header X400-As with a name and a role");
    else if (person || (rights & (API_CONSOLE | API_OBSERVE)))
        snprintf(why, size, "%s is not allowed to do this without %s", reply->user,
                 api_right_holder(rights & ~has));
    else
        snprintf(why, size,
                 "%s has read-only access; only root, the MTA's user and members of the socket's "
                 "group may do this",
                 peer.name);
    return false;
}

static bool may(struct admin_reply *reply, unsigned rights, char *why, size_t size)
{
    if (reply->connection)
        return admin_peer_may(reply, rights, why, size);
    snprintf(why, size, "%s is not allowed to do this", reply->user);
    return !(rights & ~reply->rights);
}

bool request_admit(struct request *request, unsigned rights, const char *method, const char *path)
{
    const unsigned secrets = request_flag(request, "secrets") ? API_CONFIGURE : 0;
    char why[2 * ADMIN_USER_MAX];
    bool is_allowed = may(&request->reply, rights | secrets, why, sizeof(why));

    if (request->reply.rights & API_PROGRAM && !secrets)
        is_allowed = admin_program_may(request, why, sizeof(why));
    if (request->reply.rights & API_TOKEN)
        is_allowed = admin_application_may(request, why, sizeof(why));
    return is_allowed || request_deny(request, method, path, why);
}
