/* SPDX-License-Identifier: Apache-2.0 */
/* What every command of x400ctl works with: its parsed command line (cli/options/options.h) and its
 * connection to the daemon. */
#pragma once

#include "api/client/client.h"
#include "cli/options/options.h"

struct ctl {
    const char *socket;
    bool json;
    bool follows_events; /* has shown some, so a daemon that does not answer has stopped */
    struct api_connection *connection;
    struct args args;
    json_t *kept;                /* see keep() */
    json_t *hints;               /* why a search may have found nothing; see show_hints() */
    json_t *notice;              /* says that a part of the searched period has expired */
    struct arena names;          /* the DNs that short names have turned out to mean */
    struct slice quoted_subject; /* of a reply: see struct ipm_message */
    const struct ats *answered;  /* of a reply: see struct ua_ats_request */
    json_t *label; /* security-label-field of what is answered or forwarded, or NULL */
};

/* The headings under which the help lists the commands, in this order. */
enum command_group {
    GROUP_AS_ABOVE,   /* that of the row before */
    GROUP_WATCH,      /* whether all is well, and where a message is */
    GROUP_SETUP,      /* making and changing the configuration */
    GROUP_PEOPLE,     /* mailboxes, lists and contacts */
    GROUP_MAIL,       /* writing and reading */
    GROUP_FLOW,       /* connectors, routes, gateways and the queue */
    GROUP_MAINTENANCE /* revisions, backups and nodes */
};
