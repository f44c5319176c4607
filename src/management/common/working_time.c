/* SPDX-License-Identifier: Apache-2.0 */
/* Applies the site's working days to everything except air traffic (working_time.h). */
#include "management/common/working_time.h"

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

static bool serves_air_traffic(const struct directory *directory, const struct conf_object *object)
{
    const struct conf_object *gateway;

    if (object->class_->id == CONF_MAILBOX)
        return control_is_position(directory, object, CONF_AIR_GATEWAY_CLASSES);
    gateway = conf_gateway_behind(directory, object);
    if (gateway && (CONF_AIR_GATEWAY_CLASSES & 1u << gateway->class_->id))
        return true;
    return conf_aftn_is_air_traffic(object->json);
}

struct working_days control_working_days(const struct directory *directory,
                                         const struct conf_object *server,
                                         const struct conf_object *object)
{
    const char *text = conf_str(server, "working-days");
    struct working_days days = {.days_off = 0};

    if (text && !serves_air_traffic(directory, object))
        working_days_parse(text, &days);
    return days;
}
