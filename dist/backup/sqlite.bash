# SPDX-License-Identifier: Apache-2.0
# Saves, verifies and restores an SQLite store.

# x400d could compact the backup itself, but that takes space on the store's disk, and x400drop would
# have to pause for all that time. So this takes a raw snapshot, and compacts it in SCRATCH.
save_sqlite() {
    ctl backup - --raw --store-only --partial | resume_drop_at_first_byte cat |
        TMPDIR=$SCRATCH x400d -c "$CONFIG" --compact-backup - >"$WORK/x400d.backup" && return
    # A store that is too damaged to be compacted is saved as it is, for "restore --force".
    [ -s "$WORK/x400d.backup" ] || ctl backup - --raw --store-only --partial >"$WORK/x400d.backup"
    return 1
}

# This is a trial restore, with the same checks as a real one.
verify_sqlite() {
    TMPDIR=$SCRATCH quietly x400d -c "$CONFIG" --verify - <"$WORK/x400d.backup"
}

store_writer() {
    local writer
    writer=$(setting x400d user)
    [[ -n $writer || ! -e ${STATE[x400d]} ]] || writer=$(stat -Lc %U "${STATE[x400d]}")
    echo "$writer"
}

restore_sqlite() {
    local store=${STATE[x400d]} writer aside
    writer=$(store_writer)
    aside=$(set_aside "$writer" "$store" "$store"/store.db* "$store/contents")
    if quietly x400d -c "$CONFIG" --restore - ${FORCE:+--force} <"$WORK/x400d.backup"; then
        echo "x400d: restored${aside:+; the previous store is in $aside}"
        [ -z "$aside" ] || warn "move the previous store to a safe place: it holds the only copy of mail received since the backup"
        return
    fi
    # Go back only to a store that this run has moved aside, and that no earlier run has touched.
    [[ -n $aside && -z $WAS_INTERRUPTED && ! -e $store/store.db ]] || exit 1
    run_as "$writer" mv "$aside"/* "$store"
    run_as "$writer" rmdir "$aside"
    roll_back
}
