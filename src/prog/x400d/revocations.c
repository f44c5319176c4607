/* SPDX-License-Identifier: Apache-2.0 */
/* Copies the revocations of tokens from replaced stores (revocations.h). */
#include "prog/x400d/revocations.h"

#include "base/error.h"
#include "management/tokens/tokens.h"
#include "prog/x400d/daemon.h"
#include "store/sqlite/wal_audit.h"

#include <dirent.h>
#include <limits.h>
#include <stdio.h>
#include <unistd.h>

#define ASIDE_PREFIX ".before-restore"

static bool repeat_revocation(void *txn, const struct store_note *note)
{
    tokens_revoke(txn, note->key);
    return true;
}

static int carry_over_from(const char *directory, struct store_txn *txn)
{
    const struct store_params params = {
        .engine = &engine_sqlite, .directory = directory, .read_only = true};
    const struct store_note_range range = {.topic = SLICE_LIT(TOKENS_REVOKED)};
    char database[PATH_MAX + sizeof("/store.db")], why[DAEMON_TEXT];
    struct log_audit audit = {.files = &files_system, .database = database};
    struct store *store;
    int error;

    snprintf(database, sizeof(database), "%s/store.db", directory);
    /* Opening the store would replace the log's index, which is needed to find the damage. */
    if (log_audit_run(&audit) < 0 || audit.damaged)
        return X4_EDAMAGED;
    error = store_open(&params, &store, why, sizeof(why));
    if (error)
        return error;
    error = store_scan_notes(store, &range, repeat_revocation, txn);
    store_close(&store);
    return error;
}

void revocations_carry_over(const char *directory, struct store_txn *txn)
{
    DIR *entries = opendir(directory);

    if (!entries)
        return;
    for (const struct dirent *entry; (entry = readdir(entries));) {
        char aside[PATH_MAX];

        if (strncmp(entry->d_name, ASIDE_PREFIX, strlen(ASIDE_PREFIX)) != 0)
            continue;
        snprintf(aside, sizeof(aside), "%s/%s", directory, entry->d_name);
        if (carry_over_from(aside, txn))
            fprintf(stderr,
                    "x400d: the store in %s cannot be read, so tokens that were revoked after the "
                    "backup may be valid again; check x400ctl token list\n",
                    aside);
    }
    closedir(entries);
}
