/* SPDX-License-Identifier: Apache-2.0 */
/* The keys of the node file of x400aftn: those of every gateway, and those of its AFTN channel. */
#include "conf/node/aftn.h"

#include "base/scan.h"
#include "conf/node/keys.h"
#include "conf/schema/dn.h"

#define NODE_MTA_NAME  "\"X400AFTN\""
#define NODE_STATE     "\"/var/lib/x400aftn\""
#define NODE_P1_LISTEN "\"127.0.0.1:10103\""
static const struct conf_attribute keys[] = {
    NODE_SOCKET("call", NULL),
    KEY("call-from", ADDRESS, 0, 0, NULL, ""),
    NODE_SOCKET("listen", NULL),
    KEY("peer", ADDRESSES, 0, 16, "[]", ""),
    PATH("files-in", NULL),
    PATH("files-out", NULL),
    NEEDED("circuit-in", IA5, 3, "the three-letter prefix of the centre's sequence numbers"),
    NEEDED("circuit-out", IA5, 3, "the three-letter prefix of the gateway's sequence numbers"),
    NEEDED("centre-address", IA5, 8, "the AFTN address for service messages to the centre"),
    KEY("digits", INT, 0, 4, "4", "digits"),
    {.name = "format",
     .type = CONF_ENUM,
     .def = "\"ia-5\"",
     .unit = "",
     .values = (const char *const[]){"ia-5", "ita-2", NULL}},
    KEY("ack", BOOL, 0, 0, "false", ""),
    KEY("ack-timeout", INT, 1, 3600, "30", "s"),
    KEY("centre-disconnects", BOOL, 0, 0, "false", ""),
    KEY("line-speed", INT, 50, 10000000, NULL, "bit/s"),
    {.name = "heading-time",
     .type = CONF_ENUM,
     .def = "\"none\"",
     .unit = "",
     .values = (const char *const[]){"none", "minutes", "seconds", NULL}},
    KEY("compact-part-marks", BOOL, 0, 0, "false", ""),
    KEY("text-max", INT, 200, 60000, "1800", "characters"),
    KEY("line-max", INT, 69, 59900, "69", "characters"),
    KEY("full-ia5", BOOL, 0, 0, "false", ""),
    KEY("check-interval", INT, 0, 86400, "1200", "s"),
    KEY("check-tolerance", INT, 0, 3600, "120", "s"),
    KEY("mta-alarm", INT, 1, 86400, "600", "s"),
    KEY("request-diversion", BOOL, 0, 0, "false", ""),
    KEY("journal-retention", INT, 30, 3650, "30", "days"),
#include "conf/node/gateway_keys.inc"
};
const struct conf_class conf_aftn_node_keys = CLASS("x400aftn", keys);

static bool has_capitals(const struct conf_object *node, const char *key, size_t count)
{
    return scan_span(slice_str(conf_str(node, key)), "ABCDEFGHIJKLMNOPQRSTUVWXYZ") == count;
}

static const char *check_medium(const struct conf_object *node)
{
    const char *in = conf_str(node, "files-in"), *out = conf_str(node, "files-out");
    const char *listen = conf_str(node, "listen");
    const char *call = conf_str(node, "call"), *from = conf_str(node, "call-from");
    struct conf_listener at;

    if ((call || listen) == !!in || !in != !out)
        return "the channel requires either TCP settings ('call', 'listen' or both) or both "
               "'files-in' and 'files-out'";
    if (in && out && strcmp(in, out) == 0)
        return "files-in and files-out must be different directories";
    if (call && listen && strcmp(call, listen) == 0)
        return "'call' and 'listen' are the same, so the gateway would connect to itself; set "
               "'call' to the centre's address";
    if (from &&
        !(call && conf_parse_listener(call, &at) && !strchr(from, ':') == !strchr(at.address, ':')))
        return "'call-from' requires a 'call' address of the same IP version";
    if (in && conf_bool(node, "ack"))
        return "ack is supported only on TCP channels";
    if (in && conf_is_set(node, "line-speed"))
        return "line-speed is supported only on TCP channels";
    if (listen && conf_parse_listener(listen, &at) && !conf_is_local(at.address) &&
        !conf_count(node, "peer"))
        return "'listen' requires 'peer' (the centre's IP addresses), because AFTN connections are "
               "not authenticated";
    return NULL;
}

const char *conf_aftn_node_check(const struct conf_object *node)
{
    const int64_t digits = conf_int(node, "digits");

    if (!has_capitals(node, "circuit-in", 3) || !has_capitals(node, "circuit-out", 3))
        return "circuit-in and circuit-out must be three uppercase letters, such as BIA and IBA";
    if (!has_capitals(node, "centre-address", 8))
        return "centre-address must be eight uppercase letters, such as BAAAYFYX";
    if (digits == 1 || digits == 2)
        return "digits must be 3 or 4, or 0 for messages without a heading";
    if (digits == 0 && conf_bool(node, "ack"))
        return "ack requires sequence numbers; set digits to 3 or 4";
    if (digits == 0 && conf_enum(node, "heading-time"))
        return "heading-time requires a heading; set digits to 3 or 4";
    if (conf_enum(node, "format") && conf_bool(node, "full-ia5"))
        return "full-ia5 requires format: ia-5";
    if (conf_int(node, "text-max") < conf_int(node, "line-max") + 100)
        return "text-max must be at least 100 more than line-max";
    return check_medium(node);
}
