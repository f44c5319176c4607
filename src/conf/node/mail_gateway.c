/* SPDX-License-Identifier: Apache-2.0 */
/* The keys of x400gw's configuration file: those of every gateway, and those for the mail server.
 */
#include "conf/node/mail_gateway.h"

#include "conf/node/keys.h"
#include "conf/schema/dn.h"

#define NODE_MTA_NAME "\"X400GW\""
#define NODE_STATE    "\"/var/lib/x400gw\""
static const struct conf_attribute keys[] = {
    NODE_SOCKET("lmtp", "\"/run/x400gw/lmtp\""),
    KEY("socket-mode", MODE, 0, 0, "\"0660\"", ""),
    KEY("socket-group", TEXT, 1, 64, NULL, ""),
    NODE_SOCKET("smtp", "\"/var/spool/postfix/public/x400in\""),
    KEY("policy", PATH, 1, 107, NULL, ""),
    KEY("recipient-delimiter", TEXT, 0, 8, "\"+\"", ""),
    KEY("rate-limit", INT, 0, 1000000, "0", "recipients/min"),
    KEY("partial-timeout", INT, 1, 604800, "86400", "s"),
    KEY("messages-per-converter", INT, 1, 10000, "100", "messages"),
#include "conf/node/gateway_keys.inc"
};
const struct conf_class conf_mail_gateway_keys = CLASS("x400gw", keys);
