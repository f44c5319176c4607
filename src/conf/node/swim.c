/* SPDX-License-Identifier: Apache-2.0 */
/* The keys of x400swim's configuration file: those of every gateway, and those of its broker. */
#include "conf/node/swim.h"

#include "base/scan.h"
#include "conf/node/keys.h"
#include "conf/schema/dn.h"
#include "conf/schema/values.h"

#include <stdio.h>

enum { AMQP_PORT = 5672, AMQPS_PORT = 5671 };

#define NODE_MTA_NAME  "\"X400SWIM\""
#define NODE_STATE     "\"/var/lib/x400swim\""
#define NODE_P1_LISTEN "\"127.0.0.1:10104\""
static const struct conf_attribute keys[] = {
    NEEDED_ENDPOINT("broker", TEXTS, CONF_BROKERS_MAX,
                    "the broker's URL, such as amqps://broker.example"),
    KEY("broker-user", TEXT, 1, 255, NULL, ""),
    {.name = "broker-password", .type = CONF_TEXT, .min = 1, .max = 255, .flags = CONF_SECRET},
    PATH("broker-certificate", NULL),
    PATH("broker-private-key", NULL),
    PATH("broker-trust-anchors", NULL),
    KEY("broker-virtual-host", TEXT, 1, 255, NULL, ""),
    KEY("broker-timeout", INT, 1, 3600, "30", "s"),
    KEY("log-retention", INT, 30, 3650, "30", "days"),
    KEY("partial-timeout", INT, 1, 604800, "86400", "s"),
#include "conf/node/gateway_keys.inc"
};
const struct conf_class conf_swim_node_keys = CLASS("x400swim", keys);

bool conf_swim_parse_broker(const char *text, struct conf_broker_url *out)
{
    struct slice rest = slice_str(text);
    bool has_brackets;
    uint64_t port;
    size_t length;

    out->has_tls = scan_skip(&rest, "amqps://");
    if (!out->has_tls && !scan_skip(&rest, "amqp://"))
        return false;
    has_brackets = scan_skip(&rest, "[");
    length = scan_span(rest, has_brackets ? SCAN_ALNUM ".:" : SCAN_ALNUM ".-");
    if (length >= sizeof(out->host))
        return false;
    snprintf(out->host, sizeof(out->host), "%.*s", SLICE_ARG(slice_sub(rest, 0, length)));
    rest = slice_from(rest, length);
    if (has_brackets && !scan_skip(&rest, "]"))
        return false;
    port = out->has_tls ? AMQPS_PORT : AMQP_PORT;
    if (scan_skip(&rest, ":") && !scan_number(&rest, 5, &port))
        return false;
    scan_skip(&rest, "/");
    if (rest.len || port == 0 || port > UINT16_MAX)
        return false;
    out->port = (int)port;
    return conf_is_address(out->host) || (!has_brackets && conf_is_host_name(out->host));
}

static bool is_loopback(const char *host)
{
    return conf_is_address(host) ? conf_is_local(host) : scan_is(slice_str(host), "localhost");
}

static const char *check_url(const struct conf_object *node, const char *text)
{
    const bool has_certificate = conf_str(node, "broker-certificate") != NULL;
    struct conf_broker_url url;

    /* The URL is not quoted, because it might contain a password. */
    if (!conf_swim_parse_broker(text, &url))
        return "broker must be a URL such as amqps://broker.example or amqps://192.0.2.1:5671, "
               "without a user name or a path";
    if (!url.has_tls && !is_loopback(url.host))
        return "broker: amqp:// has no TLS, and is allowed only for a loopback address; use "
               "amqps://";
    if (!url.has_tls && (has_certificate || conf_str(node, "broker-trust-anchors")))
        return "broker-certificate and broker-trust-anchors require TLS; use amqps:// in broker";
    return NULL;
}

const char *conf_swim_node_check(const struct conf_object *node)
{
    for (size_t i = 0; i < conf_count(node, "broker"); i++) {
        const char *problem = check_url(node, conf_item(node, "broker", i));

        if (problem)
            return problem;
    }
    if (!conf_str(node, "broker-user") != !conf_str(node, "broker-password"))
        return "specify both broker-user and broker-password, or neither";
    if (conf_str(node, "broker-private-key") && !conf_str(node, "broker-certificate"))
        return "broker-private-key requires broker-certificate";
    return NULL;
}
