/* SPDX-License-Identifier: Apache-2.0 */
/* Rights and roles in the API. A route names the rights that it needs, and an account has a role
 * that stands for a set of them. x400-admin and x400d both check them. */
#pragma once

#include <stdbool.h>

enum api_right {
    API_VIEW = 1,      /* state, envelopes, events, the directory without passwords */
    API_CONTENTS = 2,  /* mailboxes and the contents of messages */
    API_OPERATE = 4,   /* act on queues, connectors and events; submit */
    API_CONFIGURE = 8, /* change the directory, accounts included; export passwords */
    API_CONSOLE = 16,  /* x400-admin itself: read the accounts, write the audit */
    API_OBSERVE = 32,  /* x400-admin and gateways: hand in what they observe */
    API_AFTN = 128,    /* x400aftn: no route names it, see management/gateways/relay.c */
    /* Each of these bits marks the user of one side program, and confines it to the requests of its
       row in side_programs.c. They travel between nodes, so they never change. */
    API_DROP = 64,
    API_MAIL_GATEWAY = 256,
    API_AFTN_GATEWAY = 512,
    API_GATEWAY = 0xffff00, /* those two, and the bits for further gateways */
    API_PROGRAM = API_DROP | API_GATEWAY,
    API_MAILBOX = API_CONTENTS | API_OPERATE,
    API_EVERYTHING = API_VIEW | API_CONTENTS | API_OPERATE | API_CONFIGURE,
};

/* Returns the rights of the role "viewer", "operator", "administrator" or "console", with
 * API_CONTENTS if contents is set. Returns 0 for any other role. */
unsigned api_role_rights(const char *role, bool contents);
/* For the text of a refusal: says who has the highest of these rights, such as "the role
 * operator". */
const char *api_right_holder(unsigned rights);
/* Returns the name of one right, such as "view". */
const char *api_right_name(enum api_right right);
