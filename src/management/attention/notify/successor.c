/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the alert that continues an alert of another release (successor.h). */
#include "management/attention/notify/successor.h"

#include "management/attention/policy.h"
#include "management/common/context.h"

struct successor_search {
    const char *rule, *object;
    bool is_found;
};

static void compare_alert(void *ctx, const char *id, const struct finding *f, int64_t since_ms)
{
    struct successor_search *search = ctx;

    (void)id;
    (void)since_ms;
    if (f->is_aftermath || !finding_is(f, search->rule))
        return;
    if (!search->object || (f->object && conf_dn_equal(f->object, search->object)))
        search->is_found = true;
}

bool notified_alert_has_successor(const struct control *c, const json_t *record)
{
    const json_t *alert = json_object_get(record, "matter");
    struct successor_search search = {.rule = x4_json_text_or(alert, "rule", ""),
                                      .object = x4_json_text(alert, "object")};

    if (x4_json_text_is(record, "version", c->p.version))
        return false;
    attention_each_open(c, compare_alert, &search);
    return search.is_found;
}
