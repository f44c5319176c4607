/* SPDX-License-Identifier: Apache-2.0 */
/* Rights and roles in the API. A route names the rights that it needs, and an account has a role
 * that stands for a set of them. x400-admin and x400d both check them. */
#pragma once

enum api_right {
    API_VIEW = 1,      /* state, envelopes, events, the directory without passwords */
    API_CONTENTS = 2,  /* mailboxes and the contents of messages */
    API_OPERATE = 4,   /* act on queues, connectors and events; submit */
    API_CONFIGURE = 8, /* change the directory, accounts included; export passwords */
    API_CONSOLE = 16,  /* x400-admin itself: read the accounts, write the audit log */
    API_OBSERVE = 32,  /* x400-admin and gateways: send status reports */
    API_AFTN = 128,    /* x400aftn; checked in management/gateways/relay.c, not by a route */
    /* Each of these bits identifies the account of one companion service, and restricts it to the
     * requests listed in side_programs.c. The values are exchanged between nodes, so they must not
     * change. */
    API_DROP = 64,
    API_MAIL_GATEWAY = 256,
    API_AFTN_GATEWAY = 512,
    API_SWIM_GATEWAY = 1024,
    API_GATEWAY = 0xffff00, /* mask of all gateway bits, including those reserved for future use */
    API_PROGRAM = API_DROP | API_GATEWAY,
    /* An application's token. No route requires this right, so it grants nothing by itself. */
    API_TOKEN = 1 << 24,
    API_MAILBOX = API_CONTENTS | API_OPERATE,
    API_EVERYTHING = API_VIEW | API_CONTENTS | API_OPERATE | API_CONFIGURE,
};

/* Returns the rights of the role "viewer", "operator", "administrator", "console" or
 * "application", with API_CONTENTS if contents is set. Returns 0 for any other role. */
unsigned api_role_rights(const char *role, bool contents);
/* Describes who has the highest of these rights, such as "the role operator", for use in an error
 * message. */
const char *api_right_holder(unsigned rights);
/* Returns the name of one right, such as "view". */
const char *api_right_name(enum api_right right);

/* The user name of a token begins with this text. */
#define API_TOKEN_USER_PREFIX "token "
