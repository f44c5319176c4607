# SPDX-License-Identifier: Apache-2.0
# "x400-backup save". A backup counts only after all its parts have been saved and verified. Only then is
# it reported to x400d, and only then are older backups removed. Any failure raises an alert instead.

SCRATCH=''       # a private directory in which an SQLite store is compacted and verified
spare_kib=262144 # stays free, because the backup may be on the same disk as the store
problems=''      # why this backup does not count

add_problem() { # TEXT
    problems+=${problems:+, }$1
}

discard_part() { # UNIT
    rm -f "$WORK/$1".{tar,backup,files-in,files-out}
    echo "$1" >>"$WORK/unsaved"
    add_problem "$1 could not be saved"
}

# A part that fails verification stays in the archive, because it may be the only copy of recent mail.
mark_as_unverified() { # UNIT
    add_problem "$1 failed verification"
}

finish_save() { # EXIT-STATUS
    rm -rf "$WORK" "$SCRATCH" || :
    stop_remover
    if [ "$1" != 0 ] && has_mta; then
        ctl backup - --failed "${FAILURE:-x400-backup exited with status $1}" ${IS_STORE_DAMAGED:+--damaged} ||
            warn "the failure could not be reported to x400d"
    fi
}

# ---- free space --------------------------------------------------------------------------------------

# Compacting takes space for the store and for a second copy of its database. TMPDIR is preferred, because
# the destination may be a network share on which SQLite cannot work.
make_scratch_directory() {
    local store=${STATE[x400d]} parent=$TEMP
    has_space "$TEMP" $(($(size_kib "$store") + $(size_kib "$store/store.db") + spare_kib)) &&
        [ -w "$TEMP" ] || parent=$WORK
    SCRATCH=$(make_temporary_directory "$parent")
    remove_at_exit "$SCRATCH"
}

# The members and the finished archive exist side by side for a moment. The scratch directory is empty by
# then, so on the same disk only its second copy of the database is extra.
require_space_to_save() { # COMPANION...
    local unit store_kib=0 needed
    case ${KIND[x400d]} in
    store) store_kib=$(size_kib "${STATE[x400d]}") ;;
    postgresql) store_kib=$(database_kib 2>/dev/null) || : ;;
    esac
    needed=$((spare_kib + 2 * ${store_kib:-0}))
    for unit; do
        needed=$((needed + 2 * $(size_kib "${STATE[$unit]}")))
    done
    if [[ -n $SCRATCH && $(device_of "$SCRATCH") == "$(device_of "$WORK")" ]]; then
        needed=$((needed + $(size_kib "${STATE[x400d]}/store.db")))
    fi
    has_space "$WORK" "$needed" || fail "no backup was made: $(describe_shortage "${WORK%/*}" "$needed")"
}

# ---- the parts ---------------------------------------------------------------------------------------

# A gateway is identified by the MTA name that its connector expects.
warn_of_other_hosts() { # COMPANION...
    local unit name local_drops=0
    local -A is_local=()
    for unit; do
        name=$(setting "$unit" mta-name)
        name=${name:-${PROGRAM[$unit]}}
        is_local[${name,,}]=yes
        [[ $unit == x400drop-remote || ! -d ${STATE[$unit]}/.work ]] || local_drops=$((local_drops + 1))
    done
    for name in "${!GATEWAY_HOSTS[@]}"; do
        [ -n "${is_local[${name,,}]:-}" ] || warn "the gateway $name has no configuration file in $CONFIG_DIR," \
            "and was not saved; run \"x400-backup save\" on ${GATEWAY_HOSTS[$name]}"
    done
    [ "$DROP_MAILBOXES" -le $local_drops ] ||
        warn "some drop folders were not saved: rename their configuration file to $CONFIG_DIR/drop-NAME.yaml," \
            "or run x400-backup on their host too"
}

# An empty state directory usually belongs to a service that is not in use. But if the previous backup has
# that state, its disk is probably not mounted, and a backup without it must not replace the complete ones.
check_for_vanished_states() { # TARGET
    local unit backups=("$1")
    [ ! -d "$1" ] || backups=("$1"/site-????????T??????Z.tar)
    [[ $1 != - && ${#backups[@]} != 0 ]] || return 0
    for unit in "${COMPANIONS[@]}"; do
        [ "${KIND[$unit]}" = folder ] || continue
        [[ -e ${NODE_FILE[$unit]} || -d ${STATE[$unit]} ]] || continue
        is_empty "${STATE[$unit]}" || continue
        [ -f "${backups[-1]}" ] || continue
        tar -t "$unit.tar" <"${backups[-1]}" &>/dev/null || continue
        warn "${STATE[$unit]} is empty or missing, but the previous backup has its contents. Check its mount." \
            "If $unit is no longer used, remove that directory and ${NODE_FILE[$unit]}"
        discard_part "$unit"
    done
}

save_store() {
    local engine=sqlite check_status=0 exit_damaged=4
    [ "${KIND[x400d]}" = store ] || engine=postgresql
    if "save_$engine" && "verify_$engine"; then
        return
    elif [ -s "$WORK/x400d.backup" ]; then
        mark_as_unverified x400d
    else
        discard_part x400d
    fi
    if [ -n "$CLIENT_PROBLEM" ]; then
        problems+=": $CLIENT_PROBLEM"
        return
    fi
    # The copy may have failed for another reason, so only a check of the store itself proves damage.
    x400d -c "$CONFIG" --check &>/dev/null || check_status=$?
    [ "$check_status" != "$exit_damaged" ] || IS_STORE_DAMAGED=yes
    warn "to check the store for damage, run: x400d -c $CONFIG --check"
}

# Drop folders come first, and stay paused until the store's snapshot is taken. Gateways come after the
# store: a gateway that is ahead of it recognises duplicates and lists the mail that the store lacks,
# whereas one that is behind would never know about the mail that it accepted in between.
save_parts() { # COMPANION...
    local unit
    [ "${KIND[x400d]}" != postgresql ] || add_database_files
    save_files || add_problem 'some configuration files could not be saved'
    for unit; do
        [ "${KIND[$unit]}" = folder ] || continue
        if pause_drop "$unit" && save_state_directory "$unit"; then
            check_state "$unit" || mark_as_unverified "$unit"
        else
            discard_part "$unit"
        fi
    done
    if has_mta; then
        save_store
    else
        resume_drop
        warn "$CONFIG does not exist, so this backup contains only: $*"
    fi
    for unit; do
        [ "${KIND[$unit]}" != database ] || save_gateway "$unit" || discard_part "$unit"
    done
    print_units_in_service "$@" x400-backup.timer x400-sync.timer >"$WORK/enabled"
}

# ---- the command -------------------------------------------------------------------------------------

# A backup that is dated after the new one means that a clock was or is wrong. It must not displace
# others, and is not removed either, because it may in fact be recent.
remove_old_backups() { # NEW-BACKUP
    local file older=() index
    for file in "${1%/*}"/site-????????T??????Z.tar; do
        if [[ $file < $1 ]]; then
            older+=("$file")
        elif [[ $file > $1 ]]; then
            warn "$file is dated in the future, and does not count towards --keep; check the clock, or remove it"
        fi
    done
    for ((index = 0; index <= ${#older[@]} - KEEP; index++)); do
        rm -- "${older[index]}"
    done
}

require_store_in_use() {
    local displaced="x400d is running, but is not using the store at ${STATE[x400d]}; check its mount"
    [ -z "$(setting x400d holder)" ] || return 0
    # Only a running x400d can accept this report.
    if ctl backup - --failed "$displaced" &>/dev/null; then
        fail "no backup was made: $displaced"
    fi
    [ -z "$IF_ACTIVE" ] || exit 0
    fail "no backup was made: x400d is not running on this host"
}

save() { # [TARGET]
    local target=${1:-/var/backups/x400d/} inventory directory file unit in_use=() advice=''
    inventory=$(x400d -c "$CONFIG" --inventory) || {
        local status=$?
        [ -n "$inventory" ] || exit $status
        add_problem 'part of the configuration could not be read'
    }
    read_inventory <<<"$inventory"
    [ "${KIND[x400d]}" != store ] || require_store_in_use
    for unit in "${COMPANIONS[@]}"; do
        ! is_set_up "$unit" || in_use+=("$unit")
    done
    has_mta || [ ${#in_use[@]} != 0 ] ||
        fail "no backup was made: $CONFIG does not exist, and no other program is set up"

    trap 'finish_save $?' EXIT
    trap 'fail "x400-backup was terminated"' TERM # as by the timeout of its unit
    [[ $target != */ ]] || mkdir -p "$target" || fail "no backup was made: cannot create $target"
    if [ "$target" = - ]; then
        directory=$TEMP file=- advice='; set TMPDIR to another directory'
    elif [ -d "$target" ]; then
        directory=$target file=${target%/}/site-$NOW.tar
    else
        [[ ! -e $target || -f $target ]] || fail "$target is not a file"
        directory=$(dirname -- "$target") file=$target
    fi
    WORK=$(make_temporary_directory "$(realpath -m "$directory")") ||
        fail "no backup was made: cannot write to $directory$advice"
    remove_at_exit "$WORK"
    [ "${KIND[x400d]}" != store ] || make_scratch_directory
    require_space_to_save "${in_use[@]}"

    echo "$inventory" >"$WORK/site"
    echo "$NOW ${WORK##*.}" >"$WORK/stamp"
    check_for_vanished_states "$target"
    save_parts "${in_use[@]}"
    warn_of_other_hosts "${in_use[@]}"
    if [ -n "$problems" ]; then
        [ "$file" = - ] || file=${file%-"$NOW".tar}.incomplete
        write_archive "$file"
        fail "$problems. Older backups are kept, and the incomplete one is in $file"
    fi
    write_archive "$file"
    ! has_mta || ctl backup "$file" --complete
    [ ! -d "$target" ] || remove_old_backups "$file"
    [ ! -t 1 ] || echo "Backup saved and verified: $file. It contains all mail, passwords and keys."
}
