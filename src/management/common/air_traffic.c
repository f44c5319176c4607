/* SPDX-License-Identifier: Apache-2.0 */
/* Recognizes air traffic links and control positions (air_traffic.h). */
#include "management/common/air_traffic.h"

#include "conf/directory/index/aftn.h"
#include "conf/directory/index/parties.h"
#include "conf/directory/index/served.h"
#include "conf/schema/values.h"

#include <stdlib.h>

bool control_is_position(const struct directory *directory, const struct conf_object *mailbox,
                         unsigned gateway_classes)
{
    const struct conf_object *gateway = NULL;

    while ((gateway = directory_next_of(directory, gateway_classes, gateway))) {
        char *key = conf_oraddr_key(conf_str(gateway, "control-position"));
        const struct conf_object *holder = key ? directory_find_address(directory, key) : NULL;

        free(key);
        if (holder == mailbox)
            return true;
    }
    return false;
}

static bool is_air_gateway(const struct conf_object *object)
{
    return (CONF_AIR_GATEWAY_CLASSES & 1u << object->class_->id) != 0;
}

bool control_is_air_traffic(const struct directory *directory, const struct conf_object *object)
{
    const struct conf_object *gateway;

    if (!object)
        return false;
    if (object->class_->id == CONF_MAILBOX)
        return control_is_position(directory, object, CONF_AIR_GATEWAY_CLASSES);
    /* A gateway's address says nothing about its traffic, because it is in the site's own domain.
     */
    gateway = conf_gateway_behind(directory, object);
    if (gateway)
        return is_air_gateway(gateway);
    return is_air_gateway(object) || conf_aftn_is_air_traffic(object->json);
}
