/* SPDX-License-Identifier: Apache-2.0 */
/* Completes the edits that begin or end an absence. The dates of a mailbox limit its away-deputy,
 * or else its deputy. They must not pass from one to the other unnoticed, because that would stop
 * permanent forwarding, or make a past absence permanent. */
#include "base/error.h"
#include "base/json.h"
#include "conf/directory/edit/steps.h"
#include "conf/directory/index/parties.h"

static bool has_dates(const json_t *attributes)
{
    return x4_json_text(attributes, "away-from") || x4_json_text(attributes, "away-until");
}

static bool is_unchanged(const struct conf_object *old, const json_t *attributes, const char *name)
{
    const json_t *before = json_object_get(old->json, name);
    const json_t *after = json_object_get(attributes, name);

    return before ? json_equal(before, after) : !after || json_is_null(after);
}

static bool names_away(const json_t *when)
{
    JSON_FOR(occasion, when) {
        if (json_is_string(occasion) && strstr(json_string_value(occasion), "away"))
            return true;
    }
    return json_is_string(when) && strstr(json_string_value(when), "away");
}

static bool sets_absence_with_deputy(const struct conf_object *old, const json_t *patch)
{
    const json_t *when = json_object_get(patch, "deputy-when");
    const bool keeps_deputy = !json_object_get(patch, "deputy") && conf_str(old, "deputy");

    if (!has_dates(patch) || json_object_get(patch, "away-deputy"))
        return false;
    if (!x4_json_text(patch, "deputy") && !(when && keeps_deputy))
        return false;
    return json_is_null(when) || names_away(when ? when : conf_value(old, "deputy-when"));
}

/* Returns a patch that removes what a former absence has left, if `patch` describes a new one. */
static json_t *former_absence(const struct conf_object *old, const json_t *patch, int64_t now_ms)
{
    int64_t until;

    if (sets_absence_with_deputy(old, patch))
        return json_pack("{s:n}", "away-deputy");
    if (x4_json_text(patch, "away-deputy") && conf_time(old, "away-until", true, &until) &&
        until <= now_ms)
        return json_pack("{s:n, s:n}", "away-from", "away-until");
    return json_object();
}

json_t *conf_complete_patch(const struct conf_object *old, json_t *patch, int64_t now_ms)
{
    json_t *complete;

    if (!old || old->class_->id != CONF_MAILBOX || !json_is_object(patch))
        return json_incref(patch);
    complete = json_deep_copy(patch);
    if (json_object_update_missing_new(complete, former_absence(old, patch, now_ms)))
        x4_json_replace(&complete, NULL);
    return complete;
}

/* The deputy keeps the other occasions. */
static int end_absence_of_deputy(const struct conf_object *old, json_t *attributes)
{
    json_auto_t *others = json_array();

    JSON_FOR(occasion, conf_value(old, "deputy-when")) {
        if (!names_away(occasion) && json_array_append(others, occasion))
            return X4_ENOMEM;
    }
    if (json_array_size(others))
        return json_object_set(attributes, "deputy-when", others) ? X4_ENOMEM : X4_OK;
    json_object_del(attributes, "deputy");
    json_object_del(attributes, "deputy-when");
    return X4_OK;
}

int conf_settle_absence(const struct conf_object *old, json_t *attributes)
{
    const bool had_away_deputy = x4_json_text(old->json, "away-deputy") != NULL;
    const bool has_away_deputy = x4_json_text(attributes, "away-deputy") != NULL;

    if (had_away_deputy == has_away_deputy || !has_dates(old->json))
        return X4_OK;
    if (!is_unchanged(old, attributes, "deputy") || !is_unchanged(old, attributes, "deputy-when"))
        return X4_OK;
    if (has_away_deputy)
        return conf_away_deputy(old) ? end_absence_of_deputy(old, attributes) : X4_OK;
    if (is_unchanged(old, attributes, "away-from") && is_unchanged(old, attributes, "away-until")) {
        json_object_del(attributes, "away-from");
        json_object_del(attributes, "away-until");
    }
    return X4_OK;
}
