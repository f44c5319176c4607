/* SPDX-License-Identifier: Apache-2.0 */
/* The rule about a refused second copy of a gateway or of drop folders. The current instance keeps
 * working, but files that an application puts into copied folders are not sent. */
#include "management/attention/rules/rules.h"

#include "conf/directory/index/served.h"

bool service_has_copy(const struct subject *s, struct finding *f)
{
    const char *dn = x4_json_text_or(s->copy, "object", "");
    const struct conf_object *service = directory_find(mta_directory(control_mta(s->c)), dn);

    if (!service)
        return false;
    f->object = TEXT("%s", dn);
    f->part = TEXT("%s", x4_json_text_or(s->copy, "host", ""));
    f->fault = TEXT("second copy on %s", x4_json_text_or(s->copy, "host", ""));
    f->headline = TEXT("A second copy of %s %s is running on %s",
                       conf_is_gateway(service->class_) ? "the gateway" : "the drop folders of",
                       conf_dn_leaf(dn), x4_json_text_or(s->copy, "host", ""));
    f->text = TEXT("%s", x4_json_text_or(s->copy, "text", ""));
    return true;
}
