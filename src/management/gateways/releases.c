/* SPDX-License-Identifier: Apache-2.0 */
/* Each x400swim or x400gw reads the objects of all gateways of its kind. If any of them has an
 * unknown attribute, it keeps its previous settings, and so misses all later changes. */
#include "management/gateways/releases.h"

#include "base/error.h"
#include "base/json.h"
#include "management/common/context.h"
#include "management/gateways/gateways.h"

#include <stdio.h>

bool gateway_cannot_read(const json_t *gateway, const char *class_name,
                         const struct new_attribute *added)
{
    const char *version = x4_json_text(gateway, "version");

    if (strcmp(class_name, added->class_name) != 0 || x4_json_text_is(gateway, "state", "stopped"))
        return false;
    return version && strverscmp(version, added->release) < 0;
}

int gateways_check_releases(struct control *c, const struct new_attribute *added, char *text,
                            size_t size)
{
    json_t *gateways;
    int error = X4_OK;

    if (!added || !added->attribute)
        return X4_OK;
    gateways = gateways_list(c);
    JSON_FOR(gateway, gateways) {
        const char *version = x4_json_text(gateway, "version");
        const struct conf_object *object =
            directory_find(mta_directory(c->p.mta), x4_json_text_or(gateway, "gateway", ""));

        if (!object || !gateway_cannot_read(gateway, object->class_->name, added))
            continue;
        snprintf(text, size,
                 "the gateway %s runs release %s, which does not support the attribute %s; upgrade "
                 "and restart it first. Nothing was changed",
                 x4_json_text_or(gateway, "name", ""), version, added->attribute);
        error = X4_ESTATE;
    }
    json_decref(gateways);
    return error;
}
