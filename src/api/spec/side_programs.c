/* SPDX-License-Identifier: Apache-2.0 */
/* The table of companion services. They parse untrusted input, so each may make only the requests
 * that it needs. A service may be of an older release than x400d, so keep a request in the list as
 * long as any such release uses it. */
#include "api/spec/side_programs.h"

#include "api/spec/rights.h"

/* Every gateway reads its settings and reports its status. Its list of requests narrows that. */
enum { GATEWAY_RIGHTS = API_VIEW | API_OBSERVE };

/* clang-format off */
#define REQUESTS(...) \
    .requests = (const struct side_request[]){{"POST", "/v1/observations"}, __VA_ARGS__, {NULL}}
/* Adds the requests that the shared code in src/gateway makes for every gateway. */
#define GATEWAY_REQUESTS(...) REQUESTS( \
    {"GET", "/v1/status"}, \
    {"GET", "/v1/gateways"}, \
    {"GET", "/v1/track", "mts-id"}, \
    {"GET", "/v1/objects", "class", "organization|site|connector"}, \
    {"GET", "/v1/objects{dn}", NULL, "connector"}, __VA_ARGS__)

const struct side_program side_programs[] = {
    /* The console has no rights of its own, because it acts on behalf of signed-in users. */
    [SIDE_CONSOLE] = {
        .name = "x400-admin", .unit = "x400-admin", .config = "admin",
        .user = "x400-admin", .user_key = "admin-user",
        .state = "/var/lib/x400-admin", .state_key = "state"},
    {   .name = "x400gw", .unit = "x400gw", .config = "gateway",
        .class_name = "gateway",
        .user = "x400gw", .user_key = "gateway-user", .rights = GATEWAY_RIGHTS | API_MAIL_GATEWAY,
        GATEWAY_REQUESTS({"GET", "/v1/objects", "class", "gateway|alias|mapping"},
                         {"GET", "/v1/objects{dn}", NULL, "list"},
                         {"GET", "/v1/route"}),
        .state = "/var/lib/x400gw", .state_key = "state", .has_database = true},
    {   .name = "x400aftn", .unit = "x400aftn", .config = "aftn", .has_instances = true,
        .class_name = "aftn-gateway",
        .user = "x400aftn", .user_key = "aftn-user",
        .rights = GATEWAY_RIGHTS | API_AFTN_GATEWAY | API_AFTN,
        GATEWAY_REQUESTS({"GET", "/v1/objects", "class", "aftn-gateway|aftn-user"},
                         {"GET", "/v1/queue", "filter"},
                         {"GET", "/v1/route"},
                         {"GET", "/v1/aftn/editions"},
                         {"GET", "/v1/aftn/rows"},
                         {"GET", "/v1/aftn/last-relayed"},
                         {"POST", "/v1/aftn/poll"},
                         {"POST", "/v1/aftn/recall"}),
        .state = "/var/lib/x400aftn", .state_key = "state", .has_database = true},
    {   .name = "x400swim", .unit = "x400swim", .config = "swim", .has_instances = true,
        .class_name = "swim-gateway",
        .user = "x400swim", .user_key = "swim-user", .rights = GATEWAY_RIGHTS | API_SWIM_GATEWAY,
        GATEWAY_REQUESTS({"GET", "/v1/objects", "class", "swim-gateway|aftn-user"},
                         {"GET", "/v1/aftn/editions"},
                         {"GET", "/v1/aftn/rows"}),
        .state = "/var/lib/x400swim", .state_key = "state", .has_database = true},
    {   .name = "x400drop", .unit = "x400drop", .config = "drop", .has_instances = true,
        .class_name = "mailbox", .wanted_by = "drop-folders",
        .user = "x400drop", .user_key = "drop-user", .rights = API_DROP,
        REQUESTS({"POST", "/v1/messages"},
                 {"GET", "/v1/address"},
                 {"GET", "/v1/aftn/map"},
                 {"GET", "/v1/track/status"},
                 {"GET", "/v1/mailboxes{dn}"},
                 {"GET", "/v1/mailboxes{dn}/{id}"},
                 {"GET", "/v1/mailboxes{dn}/{id}/content"},
                 {"POST", "/v1/mailboxes{dn}/{id}/read"},
                 {"POST", "/v1/mailboxes{dn}/{id}/receipt"},
                 {"DELETE", "/v1/mailboxes{dn}/{id}"}),
        .state = "/var/spool/x400drop", .state_key = "folders"},
};
/* clang-format on */

const size_t side_program_count = sizeof(side_programs) / sizeof(*side_programs);
static_assert(sizeof(side_programs) <= SIDE_PROGRAMS_MAX * sizeof(*side_programs), "too many");
