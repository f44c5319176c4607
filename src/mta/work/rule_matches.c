/* SPDX-License-Identifier: Apache-2.0 */
/* The match counters of mail rules (rule_matches.h). They are kept under the lasting names of the
 * rules, so that they survive a rename. */
#include "mta/work/rule_matches.h"

#include "base/json.h"
#include "conf/directory/former_names.h"

static const char *key_of(const struct mta *mta, const struct conf_object *rule)
{
    return directory_lasting_name(mta_directory(mta), rule->dn);
}

void mta_rule_matches_note(struct mta_work *w, const struct conf_object *rule)
{
    struct mta_decision *decision = w->root->decision;

    if (!decision->matched_rules)
        decision->matched_rules = json_object();
    json_object_set_new(decision->matched_rules, key_of(w->mta, rule), json_true());
}

static void increment(struct mta *mta, const char *key)
{
    json_t *count = json_object_get(mta->works->rule_matches, key);

    json_integer_set(count, json_integer_value(count) + 1);
}

void mta_rule_matches_confirm(struct mta *mta, const json_t *matched_rules)
{
    JSON_FOR_MEMBER(key, unused, matched_rules)
        increment(mta, key);
}

void mta_rule_matches_add(struct mta *mta, const struct conf_object *rule)
{
    increment(mta, key_of(mta, rule));
}

void mta_rule_matches_follow(struct mta *mta)
{
    json_t *counts = mta->settings->mail_rules ? json_object() : NULL;
    const struct conf_object *rule = NULL;

    while (counts && (rule = directory_next(mta_directory(mta), CONF_RULE, rule)))
        json_object_set_new(counts, key_of(mta, rule), json_integer(mta_rule_matches(mta, rule)));
    x4_json_replace(&mta->works->rule_matches, counts);
}

int64_t mta_rule_matches(const struct mta *mta, const struct conf_object *rule)
{
    return x4_json_int(mta->works->rule_matches, key_of(mta, rule));
}
