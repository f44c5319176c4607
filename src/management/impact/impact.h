/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the impact of a valid configuration change: mail that will bounce, security that will be
 * weakened, or earlier changes that will be undone. The change is never rejected for this. Each
 * finding becomes a warning in the response, and clients ask for confirmation before they apply the
 * change.
 *
 * Operators ignore warnings that are often wrong. Every check therefore compares the configuration
 * before and after the change, and reports neither existing problems nor effects that operators
 * normally intend. The work is proportional to the size of the change, and the checks run outside
 * the event loop.
 *
 * This module also builds the routing diff, which lists all mail whose route changes
 * (route_diff.h), and the previews of mail rules (rule_preview.h). The delivery diff finds the
 * existing addresses that lose their mail (delivery_diff.h).
 *
 * Read the table in impact.c first. docs/reference/impact.md describes the warnings for
 * operators. */
#pragma once

#include "management/common/common.h"

struct mta_settings;
struct impact; /* the results for one change; only one thread may use it at a time */

/* Runs the checks that need only the two configurations and their files. The MTA's settings must
 * not be replaced until this returns. Returns NULL if out of memory. */
struct impact *impact_find(struct mta *mta, const struct mta_settings *after,
                           const struct admin_change *change);
void impact_free(struct impact **impact);
/* Returns the warnings as a list of the API type `Harm`, or NULL if out of memory. The length of
 * the list is bounded, however large the change is. */
json_t *impact_json(const struct impact *impact);
/* Returns the texts of the warnings for which a sync withholds nothing, or NULL if there are none.
 */
const json_t *impact_remarks(const struct impact *impact);
/* Returns a new reference to a value of the API type `RoutingDiff`, whose size is bounded. Returns
 * NULL if no route changes. */
json_t *impact_routing_json(const struct impact *impact);
/* Returns a new reference to a list of `RulePreview`, or NULL if no rule is added or changed. */
json_t *impact_rule_previews_json(const struct impact *impact);

/* Checks whether applying a configuration file would undo later changes that were made by other
 * means. Call impact_begin_history() with the file's diff. Then call impact_check_revision() for
 * each revision that did not come from a file, from the newest to the oldest. */
void impact_begin_history(struct impact *impact, const struct conf_diff *diff,
                          bool removes_unnamed);
void impact_check_revision(struct impact *impact, const json_t *record, const json_t *changes);
/* Warns if a rollback recreates the mailbox `dn`. The caller has determined from the store that the
 * owner's data was erased. */
void impact_check_erased(struct impact *impact, const struct conf_diff *diff, const char *dn);
/* Drops the warning that a partner relies on an attribute of its connector, if that connector is
 * failing and the attribute is a likely cause. Call this on the event loop. */
void impact_drop_repair_warnings(struct impact *impact, const struct mta *mta);
/* Warns if the change deletes a rule that may be holding mail. Runs on the event loop. */
void impact_check_held_mail(struct impact *h, const struct mta *mta,
                            const struct conf_diff *changes);
