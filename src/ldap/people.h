/* SPDX-License-Identifier: Apache-2.0 */
/* Reads users, lists and console accounts from LDAP as configured in x400-sync.conf(5), and writes
 * them as CSV for a sync (conf/sheet/source.c). */
#pragma once

#include "conf/node/files.h"
#include "conf/node/node.h"
#include "ldap/session.h"

enum ldap_part {
    LDAP_MAILBOXES,
    LDAP_ALIASES,
    LDAP_LISTS,
    LDAP_ROLES,
    LDAP_ATTRIBUTES,
    LDAP_PARTS
};

struct ldap_source {
    struct conf_object top, parts[LDAP_PARTS];
    bool may_be_empty;
};

/* Loads the file named by errors->file into a zeroed struct, which must be freed even on failure.
 * Returns false on failure, with the details in `errors`. */
bool ldap_source_load(struct ldap_source *source, struct conf_errors *errors);
void ldap_source_free(struct ldap_source *source);
/* Writes the CSV to `sheet`, and adds a message to `skipped` for each role member who gets no
 * account. After an error the CSV must not be used, and s->why contains the reason. */
int ldap_source_read(const struct ldap_source *source, struct ldap_session *s, struct buf *sheet,
                     json_t *skipped);

/* The keys of a source's settings file. */
extern const struct conf_file ldap_source_file;
