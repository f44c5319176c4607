/* SPDX-License-Identifier: Apache-2.0 */
#include "mta/config/capabilities.h"

#include "conf/schema.h"
#include "ipm/convert/convert.h"

/* The values of body-parts are in the order of enum ipm_form. */
struct mta_capabilities mta_takes_read(const struct conf_object *connector)
{
    static const enum mta_downgrade downgrades[] = {
        [CONF_DOWNGRADE_AUTO] = MTA_DOWNGRADE_WITH_P1,
        [CONF_DOWNGRADE_ALWAYS] = MTA_DOWNGRADE_ALWAYS,
        [CONF_DOWNGRADE_NEVER] = MTA_DOWNGRADE_NEVER,
    };
    static const unsigned sets[] = {1 << CHARSET_8859_1,  1 << CHARSET_8859_2,  1 << CHARSET_8859_3,
                                    1 << CHARSET_8859_4,  1 << CHARSET_8859_5,  1 << CHARSET_8859_6,
                                    1 << CHARSET_8859_7,  1 << CHARSET_8859_8,  1 << CHARSET_8859_9,
                                    1 << CHARSET_8859_10, 1 << CHARSET_8859_15, 1 << CHARSET_UTF8,
                                    IPM_OTHER_SETS};
    const unsigned taken = conf_flags(connector, "character-sets");
    struct mta_capabilities capabilities = {
        .downgrade = downgrades[conf_enum(connector, "downgrade-content")],
        .refused_forms = IPM_AS_ANY & ~conf_flags(connector, "body-parts"),
        .convert_relayed = conf_bool(connector, "convert-relayed"),
    };

    for (size_t i = 0; i < sizeof(sets) / sizeof(sets[0]); i++) {
        if (!(taken & 1u << i))
            capabilities.refused_sets |= sets[i];
    }
    return capabilities;
}
