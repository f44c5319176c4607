/* SPDX-License-Identifier: Apache-2.0 */
/* What manual and messages call the types of values, and the moments of taking effect. */
#include "conf/schema.h"

static const char *const type_names[CONF_TYPE_COUNT] = {
    [CONF_BOOL] = "boolean",
    [CONF_INT] = "integer",
    [CONF_IA5] = "ASCII text",
    [CONF_TEXT] = "text",
    [CONF_TEXTS] = "list of texts",
    [CONF_ENUM] = "one of",
    [CONF_FLAGS] = "list of",
    [CONF_SCHEDULE] = "times of the week or",
    [CONF_TIME] = "time",
    [CONF_RECIPIENT] = "recipient",
    [CONF_RECIPIENTS] = "list of recipients",
    [CONF_SENDERS] = "list of senders",
    [CONF_ASSIGNMENTS] = "list of address spaces with recipients",
    [CONF_DN] = "name of object",
    [CONF_SELECTOR] = "selector",
    [CONF_ADDRESS] = "IP address",
    [CONF_ADDRESSES] = "list of IP addresses",
    [CONF_HOSTS] = "list of hosts",
    [CONF_SPACES] = "list of address spaces",
    [CONF_ORADDRS] = "list of O/R addresses",
    [CONF_GDI] = "global domain identifier",
    [CONF_MODE] = "octal permissions",
    [CONF_PATH] = "file name",
    [CONF_STORE] = "file name or address",
    [CONF_SINKS] = "list of log sinks",
};

static const char *const reload_names[] = {[CONF_LIVE] = "live",
                                           [CONF_NEXT] = "next",
                                           [CONF_REOPEN] = "reopen",
                                           [CONF_RESTART] = "restart"};

const char *conf_type_name(enum conf_type type)
{
    return type_names[type];
}

const char *conf_reload_name(enum conf_reload r)
{
    return reload_names[r];
}
