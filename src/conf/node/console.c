/* SPDX-License-Identifier: Apache-2.0 */
/* Reads x400-admin.conf, the settings of the web interface's server. It has the table of the file's
 * keys, and the checks that the table cannot express: of listeners, of peers, and of keys that need
 * each other. */
#include "conf/node/console.h"

#include "base/error.h"
#include "conf/node/keys.h"
#include "conf/schema/values.h"

static const struct conf_attribute top_keys[] = {
    {.name = "listen", .type = CONF_TYPE_COUNT, .flags = CONF_ENDPOINT}, /* see read_listeners() */
    KEY("names", HOSTS, 0, 32, NULL, ""),
    KEY("tls", BOOL, 0, 0, "true", ""),
    PATH("certificate", NULL),
    PATH("key", NULL),
    PATH("passphrase-file", NULL),
    PATH("client-ca", NULL),
    KEY("control", PATH, 1, 107, "\"/run/x400d/control\"", ""),
    PATH("state", "\"/var/lib/x400-admin\""),
    PATH("page", NULL),
    KEY("public-status", BOOL, 0, 0, "true", ""),
    KEY("request-timeout", INT, 1, 120, "20", "s"),
    KEY("seccomp", BOOL, 0, 0, "true", ""),
    KEY("log", SINKS, 0, 6, "[{\"to\":\"stderr\",\"level\":\"info\"}]", ""),
    ENDPOINT("ldap-servers", TEXTS, 0, 8, NULL),
    PATH("ldap-trust-anchors", NULL),
    KEY("ldap-key", TEXT, 1, 64, NULL, ""),
    NESTED("session"),
    NESTED("proxy"),
    NESTED("peers"),
};
static const struct conf_attribute session_keys[] = {
    KEY("idle", INT, 1, 10080, "30", "min"),
    KEY("longest", INT, 1, 10080, "720", "min"),
};
static const struct conf_attribute proxy_keys[] = {
    KEY("from", ADDRESSES, 1, 16, NULL, ""),
    KEY("header", IA5, 1, 64, NULL, ""),
    PATH("secret-file", NULL),
};
static const struct conf_attribute peer_keys[] = {
    NEEDED("name", TEXT, 64, "the name of the peer's MTA or node"),
    NEEDED_ENDPOINT("url", IA5, 300,
                    "the URL of the peer's web console, such as https://mta.example:8443"),
    PATH("certificate", NULL),
    KEY("standby", BOOL, 0, 0, "false", ""),
};
const struct conf_class conf_console_keys = CLASS("x400-admin", top_keys);
static const struct conf_class session_class = CLASS("session", session_keys);
static const struct conf_class proxy_class = CLASS("proxy", proxy_keys);
static const struct conf_class peer_class = CLASS("peer", peer_keys);
const struct conf_section conf_console_sections[] = {
    {"session", &session_class},
    {"proxy", &proxy_class},
    {"peers", &peer_class, .is_repeated = true},
    {NULL},
};

static struct conf_spot at_item(struct conf_spot spot, size_t index)
{
    const json_t *where = conf_where_item(spot.where, index);

    spot.where = where ? where : spot.where;
    return spot;
}

static void refuse(struct conf_spot spot, const char *why)
{
    conf_error_add(&spot, "%s", why);
}

static bool is_given(const json_t *value)
{
    return value && !json_is_null(value);
}

static void read_listeners(struct conf_spot spot, const json_t *value, struct conf_console *out)
{
    json_t *list =
        is_given(value) ? conf_list_items(CONF_HOSTS, value) : json_pack("[s]", "127.0.0.1:8443");

    if (json_array_size(list) < 1 || json_array_size(list) > CONF_LISTENERS)
        conf_error_add(&spot, "must have 1..%d addresses", CONF_LISTENERS);
    else
        out->listener_count = json_array_size(list);
    for (size_t i = 0; i < out->listener_count; i++) {
        const char *text = json_string_value(json_array_get(list, i));

        if (!text || !conf_parse_listener(text, &out->listeners[i]))
            refuse(at_item(spot, i), "must be an address and port, such as 192.0.2.1:8443 or "
                                     "\"[::1]:8443\", or the path of a Unix socket");
        else if (!conf_bool(&out->top, "tls") && !conf_is_local(out->listeners[i].address))
            refuse(at_item(spot, i), "only loopback addresses are allowed when tls is false");
    }
    json_decref(list);
}

static bool is_origin(const char *url)
{
    const size_t scheme = strlen("https://");

    return strncmp(url, "https://", scheme) == 0 && url[scheme] && !strpbrk(url + scheme, "/?#@ ");
}

static void read_peers(struct conf_spot spot, const json_t *list, struct conf_console *out)
{
    if ((is_given(list) && !json_is_array(list)) || json_array_size(list) > CONF_PEERS)
        conf_error_add(&spot, "must be a list of at most %d peers", CONF_PEERS);
    else
        out->peer_count = json_array_size(list);
    for (size_t i = 0; i < out->peer_count; i++) {
        const struct conf_spot at = at_item(spot, i);
        struct conf_object *peer = &out->peers[i];

        *peer = conf_read_mapping(at, &peer_class, json_array_get(list, i));
        if (conf_str(peer, "url") && !is_origin(conf_str(peer, "url")))
            refuse(conf_at_key(at, "url"),
                   "must be a URL without a path, such as https://mta.example:8443");
        for (size_t j = 0; j < i; j++) {
            if (json_equal(conf_value(peer, "name"), conf_value(&out->peers[j], "name")))
                refuse(conf_at_key(at, "name"), "another peer has this name");
        }
    }
}

static void check_pair(struct conf_spot spot, const struct conf_object *object, const char *a,
                       const char *b)
{
    spot = conf_at_key(spot, conf_value(object, a) ? a : b);
    if (!conf_value(object, a) != !conf_value(object, b))
        conf_error_add(&spot, "%s and %s must be set together", a, b);
}

static void check_needs_certificate(struct conf_spot spot, const struct conf_object *top,
                                    const char *key)
{
    if (conf_value(top, key) && !conf_value(top, "certificate"))
        refuse(conf_at_key(spot, key), "requires 'certificate' to be set");
}

int conf_console_read(const struct conf_document *document, struct conf_console *out,
                      struct conf_errors *errors)
{
    const struct conf_spot spot = {errors, document->where, NULL, NULL};
    json_t *root = document->root;

    *out = (struct conf_console){.top = conf_read_mapping(spot, &conf_console_keys, root)};
    out->session = conf_read_mapping(conf_at_key(spot, "session"), &session_class,
                                     json_object_get(root, "session"));
    out->proxy =
        conf_read_mapping(conf_at_key(spot, "proxy"), &proxy_class, json_object_get(root, "proxy"));
    read_listeners(conf_at_key(spot, "listen"), json_object_get(root, "listen"), out);
    read_peers(conf_at_key(spot, "peers"), json_object_get(root, "peers"), out);
    if (errors->count == 0) {
        check_needs_certificate(spot, &out->top, "key");
        check_needs_certificate(spot, &out->top, "passphrase-file");
        check_pair(conf_at_key(spot, "proxy"), &out->proxy, "from", "secret-file");
    }
    return errors->count ? X4_ECONFIG : X4_OK;
}

void conf_console_free(struct conf_console *console)
{
    conf_node_free(&console->top);
    conf_node_free(&console->session);
    conf_node_free(&console->proxy);
    while (console->peer_count > 0)
        conf_node_free(&console->peers[--console->peer_count]);
}
