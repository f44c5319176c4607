/* SPDX-License-Identifier: Apache-2.0 */
/* Applies the site's working days to everything except air traffic (working_time.h). */
#include "management/common/working_time.h"

#include "management/common/air_traffic.h"

struct working_days control_working_days(const struct directory *directory,
                                         const struct conf_object *server,
                                         const struct conf_object *object)
{
    const char *text = conf_str(server, "working-days");
    struct working_days days = {.days_off = 0};

    if (text && !control_is_air_traffic(directory, object))
        working_days_parse(text, &days);
    return days;
}
