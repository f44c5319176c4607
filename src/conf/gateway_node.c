/* SPDX-License-Identifier: Apache-2.0 */
#include "conf/gateway_node.h"

#include "base/error.h"
#include "conf/keys.h"

#define PLACE(n, d) KEY(n, IA5, 1, 107, d, "")

static const struct conf_attribute keys[] = {
    PLACE("lmtp", "\"/run/x400gw/lmtp\""),
    KEY("socket-mode", MODE, 0, 0, "\"0660\"", ""),
    KEY("socket-group", TEXT, 1, 64, NULL, ""),
    PLACE("smtp", "\"/var/spool/postfix/public/x400in\""),
    KEY("policy", PATH, 1, 107, NULL, ""),
    PLACE("p1-listen", "\"127.0.0.1:10102\""),
    PLACE("mta", "\"127.0.0.1:102\""),
    KEY("mta-t-selector", SELECTOR, 0, 32, NULL, "octets"),
    KEY("mta-name", IA5, 1, 32, "\"X400GW\"", ""),
    {.name = "password", .type = CONF_IA5, .max = 62, .def = "\"\"", .flags = CONF_SECRET},
    NEEDED("remote-mta-name", IA5, 32, "the name of the X.400 MTA"),
    {.name = "remote-password",
     .type = CONF_IA5,
     .min = 1,
     .max = 62,
     .flags = CONF_SECRET | CONF_REQUIRED,
     .doc = "the password that the X.400 MTA shows"},
    KEY("control", PATH, 1, 107, "\"/run/x400d/control\"", ""),
    PATH("directory", NULL),
    KEY("gateway", TEXT, 1, CONF_DN_MAX, NULL, ""),
    PATH("state", "\"/var/lib/x400gw\""),
    KEY("max-message-size", INT, 1, 2000000, "143360", "KiB"),
    KEY("minimum-free-disk", INT, 0, 1000000000, "200", "MiB"),
    KEY("rate-limit", INT, 0, 1000000, "0", ""),
    KEY("timeout", INT, 1, 3600, "540", "s"),
    KEY("partial-timeout", INT, 1, 604800, "86400", "s"),
    KEY("messages-per-converter", INT, 1, 10000, "100", ""),
    KEY("seccomp", BOOL, 0, 0, "true", ""),
    KEY("log", SINKS, 0, 6, "[{\"to\":\"stderr\",\"level\":\"info\"}]", ""),
};
static const struct conf_class node_class = CLASS("x400gw", keys);

enum place_rule { ANYWHERE, THIS_MACHINE, TCP };

static void read_place(struct conf_spot spot, const struct conf_object *node, enum place_rule rule,
                       struct conf_listener *out)
{
    const char *text = conf_str(node, spot.attribute);

    if (!conf_parse_listener(text, out) || (*text == '/' ? rule == TCP : out->port == 0))
        conf_error_add(&spot, "must be like 127.0.0.1:10024 or \"[::1]:10024\"%s",
                       rule == TCP ? "" : ", or the path of a Unix socket");
    else if (rule == THIS_MACHINE && !conf_is_local(out->address))
        conf_error_add(
            &spot,
            "must be a loopback address or a Unix socket, because clients are not authenticated");
}

int conf_gateway_node_load(const char *path, struct conf_gateway_node *out,
                           struct conf_errors *errors)
{
    struct conf_document document = {.root = NULL};
    const int error = conf_document_load(path, &document, errors);
    const struct conf_spot spot = {errors, document.where, NULL, NULL};

    memset(out, 0, sizeof(*out));
    if (error)
        return error;
    out->keys = conf_read_mapping(spot, &node_class, document.root);
    if (errors->count == 0) {
        read_place(conf_at_key(spot, "lmtp"), &out->keys, THIS_MACHINE, &out->lmtp);
        read_place(conf_at_key(spot, "smtp"), &out->keys, ANYWHERE, &out->smtp);
        read_place(conf_at_key(spot, "p1-listen"), &out->keys, TCP, &out->p1);
        read_place(conf_at_key(spot, "mta"), &out->keys, TCP, &out->mta);
        if (json_object_get(out->keys.json, "control") && conf_str(&out->keys, "directory"))
            conf_error_add(&spot, "give either control or directory");
    }
    conf_document_free(&document);
    return errors->count ? X4_ECONFIG : X4_OK;
}
