# SPDX-License-Identifier: Apache-2.0
# "x400-backup verify". It runs the checks of a restore, restores each part into a temporary directory, and has
# x400d report on the result (src/prog/x400d/backup_report.c). Nothing else is written, stopped or started.
# shellcheck disable=SC2034,SC2154  # These variables are shared with other modules.

finish_verify() {
    [ ! -e "$SCRATCH/db/postmaster.pid" ] || run_as "$trial_user" env -C / pg_ctl -s -D "$SCRATCH/db" -m immediate stop
    stop_remover
}

# The temporary server listens only on a socket in its private directory.
try_postgresql() {
    { use_psql && use_pg_restore "$WORK/x400d.backup"; } || fail "$CLIENT_PROBLEM"
    if ! use_client initdb "$(major_version_of pg_restore)"; then
        warn "the dump is read but not loaded, because this host has no PostgreSQL $(major_version_of pg_restore) server"
        print_dump_as_sql >/dev/null && touch "$WORK/.not-loaded"
        return
    fi
    local db=$SCRATCH/db
    settings["x400d address"]="postgresql:///postgres?host=$db&port=5432&schema=$(schema_name)"
    settings["x400d user"]=$trial_user
    write_scratch_node_file "$(setting x400d address)" "$trial_user"
    install -d -m 700 ${trial_user:+-o "$trial_user"} "$db"
    run_as "$trial_user" env -C / initdb --no-sync --no-locale -E UTF8 -A trust "$db" >/dev/null || exit 1
    run_as "$trial_user" env -C / pg_ctl -s -D "$db" -l "$db/log" -t 600 -o "-p 5432 -h '' -k ${db@Q} -c fsync=off" \
        start {REMOVER_PIPE}>&- || fail "a temporary PostgreSQL server cannot be started: $(cat "$db/log")"
    print_restoring_sql | sql >/dev/null && STATE_DIRECTORY=$SCRATCH quietly x400d -c "$SCRATCH/node.yaml" --check
}

try_unit() { # UNIT
    local copy=$SCRATCH/$1 channel
    [ "$1" = x400d ] || tar -tf "$WORK/$1.tar" ./backups.txt >/dev/null || return
    if [ "${KIND[$1]}" = postgresql ]; then
        try_postgresql
    elif [ "$1" = x400d ]; then
        require_temporary_space "$(size_kib "$WORK/x400d.backup")"
        quietly x400d -c "$SCRATCH/node.yaml" --restore - <"$WORK/x400d.backup"
    elif [ "${KIND[$1]}" = database ]; then # The checks of the restore have covered its database.
        for channel in "$WORK/$1".files-*; do read_back "$channel" || return; done
    else
        require_temporary_space "$(extracted_kib "$WORK/$1.tar")"
        mkdir "$copy" && extract '' "$copy" "$WORK/$1.tar" --no-same-owner && "${PROGRAM[$1]}" --check-state "$copy"
    fi
}

verify() { # FILE
    local unit damaged=()
    REFUSAL="$1 failed verification"
    trap finish_verify EXIT
    prepare_restore "$1"
    trial_user=$(describe_mta "$(future_file "$CONFIG")" 2>/dev/null | values_of user)
    [[ $EUID != 0 || ${KIND[x400d]} != postgresql ]] || trial_user=${trial_user:-nobody}
    SCRATCH=$(make_temporary_directory "$TEMP")
    remove_at_exit "$SCRATCH"
    write_scratch_node_file "$SCRATCH/db" "$trial_user"
    for unit in "${units[@]}"; do
        try_unit "$unit" || damaged+=("$unit")
    done
    [ ${#damaged[@]} = 0 ] || refuse "these parts cannot be restored: ${damaged[*]}"
    x400d -c "$SCRATCH/node.yaml" --report-backup "$WORK" || refuse 'x400d could not start with the saved store'
    echo "$1 can be restored."
    ! is_backup_of_other_node || ctl status &>/dev/null || x400d -c "$SCRATCH/node.yaml" --report-takeover "$WORK"
}
