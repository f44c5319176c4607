/* SPDX-License-Identifier: Apache-2.0 */
/* Fills the mixer's settings from a gateway object of the configuration. It is a folder of its own
 * so that the mixer does not depend on conf/. */
#include "internet/mixer/configured/configured.h"

#include <stdlib.h>

struct configured {
    struct mixer_settings settings;
    struct directory *directory;
};

static bool is(const struct conf_object *gateway, const char *attribute, const char *value)
{
    return strcmp(conf_enum_name(gateway, attribute), value) == 0;
}

int mixer_settings_make(struct directory *directory, const struct conf_object *gateway,
                        struct mixer_settings **out, struct buf *why)
{
    const struct address_map *map = conf_gateway_map(directory, gateway);
    const struct or_standard_attributes *own = &address_map_gateway(map)->standard;
    struct configured *c = malloc(sizeof(*c));

    if (!c) {
        buf_text(why, x4_strerror(X4_ENOMEM));
        return X4_ENOMEM;
    }
    c->directory = directory_ref(directory);
    c->settings = (struct mixer_settings){
        .map = map,
        .domain = address_map_domain(map),
        .own.gdi = {.country = own->country_name,
                    .admd = own->administration_domain_name,
                    .prmd = own->private_domain_name},
        .attachments = (enum mixer_attachments)conf_enum(gateway, "attachments"),
        .strict = is(gateway, "body-mapping", "strict"),
        .no_extra_fields = !conf_bool(gateway, "extra-fields"),
        .utf8_text = conf_bool(gateway, "utf8-text"),
        .keep_signed = conf_bool(gateway, "keep-signed"),
        .full_trace = conf_bool(gateway, "full-trace"),
        .relayed_as_ipm = is(gateway, "relayed-as", "message"),
        .authentication_host = conf_str(gateway, "authentication-host"),
        .label_limit = conf_enum(gateway, "drop-labels-up-to"),
        .all_x400_headers = is(gateway, "x400-headers", "all"),
        .heading_comments = conf_bool(gateway, "heading-comments"),
        .fallback_charset = conf_enum_name(gateway, "fallback-charset"),
    };
    *out = &c->settings;
    return X4_OK;
}

void mixer_settings_free(struct mixer_settings **settings)
{
    struct configured *c = (struct configured *)*settings;

    if (c)
        directory_unref(&c->directory);
    free(c);
    *settings = NULL;
}
