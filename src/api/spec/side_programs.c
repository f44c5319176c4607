/* SPDX-License-Identifier: Apache-2.0 */
/* The table of the side programs. */
#include "api/spec/side_programs.h"

#include "api/spec/rights.h"

/* A node of release 0.3.0 demands these rights when a gateway's request is passed on to it. */
enum { OF_GATEWAYS = API_VIEW | API_OBSERVE };

/* clang-format off */
const struct side_program side_programs[SIDE_PROGRAMS] = {
    /* It has no rights of its own, because it asks in the names of those who have signed in. */
    [SIDE_CONSOLE] = {
        .name = "x400-admin", .unit = "x400-admin", .config = "admin",
        .user = "x400-admin", .user_key = "admin-user",
        .state = "/var/lib/x400-admin", .state_key = "state"},
    [SIDE_MAIL_GATEWAY] = {
        .name = "x400gw", .unit = "x400gw", .config = "gateway",
        .class_name = "gateway",
        .user = "x400gw", .user_key = "gateway-user", .rights = OF_GATEWAYS | API_MAIL_GATEWAY,
        .state = "/var/lib/x400gw", .state_key = "state", .has_database = true},
    [SIDE_AFTN_GATEWAY] = {
        .name = "x400aftn", .unit = "x400aftn", .config = "aftn", .has_instances = true,
        .class_name = "aftn-gateway",
        .user = "x400aftn", .user_key = "aftn-user",
        .rights = OF_GATEWAYS | API_AFTN_GATEWAY | API_AFTN,
        .state = "/var/lib/x400aftn", .state_key = "state", .has_database = true},
    [SIDE_DROP] = {
        .name = "x400drop", .unit = "x400drop", .config = "drop", .has_instances = true,
        .class_name = "mailbox", .wanted_by = "drop-folders",
        .user = "x400drop", .user_key = "drop-user", .rights = API_DROP,
        .state = "/var/spool/x400drop", .state_key = "folders"},
};
/* clang-format on */
