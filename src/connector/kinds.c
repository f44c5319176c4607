/* SPDX-License-Identifier: Apache-2.0 */
/* Makes the table of the kinds of connector (such as X.400 and mailbox) from the list in
 * meson.build, so that a new kind is named in one place only. CONNECTOR_KINDS has KIND(name) for
 * each folder, which defines name_kind. */
#include "connector/kinds.h"

#define KIND(name) extern const struct connector_kind name##_kind;
CONNECTOR_KINDS
#undef KIND

#define KIND(name) &name##_kind,
const struct connector_kind *const connector_kinds[] = {CONNECTOR_KINDS NULL};
