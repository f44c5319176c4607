# SPDX-License-Identifier: Apache-2.0
# "x400-backup save". A backup counts only after all its parts have been saved and verified. Only then is
# it reported to x400d, and only then are older backups removed. Any failure raises an alert instead.
#
# A partial backup has only the parts that the command line names. It is not reported to x400d, unless it finds
# the store damaged, and it never takes the place of a full backup.

spare_kib=262144 # stays free, because the backup may be on the same disk as the store
problems=''      # why this backup does not count
inventory=''     # the output of "x400d --inventory"
SAVED_FILE=''    # the name of the finished archive, or - for standard output

is_partial() {
    [ ${#NAMED_PARTS[@]} != 0 ] && ! names_word all
}

saves_store() {
    has_mta && is_chosen x400d
}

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

report_failure() { # EXIT-STATUS [OPTION...]
    ctl backup - --failed "${FAILURE:-x400-backup exited with status $1}" "${@:2}" ||
        warn "the failure could not be reported to x400d"
}

finish_save() { # EXIT-STATUS
    rm -rf "$WORK" "$SCRATCH" || :
    stop_remover
    [ "$1" != 0 ] || return 0
    has_mta || return 0
    if [ -n "$IS_STORE_DAMAGED" ]; then
        report_failure "$1" --damaged
    elif ! is_partial; then
        report_failure "$1"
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
    if saves_store; then
        case ${KIND[x400d]} in
        store) store_kib=$(size_kib "${STATE[x400d]}") ;;
        postgresql) store_kib=$(database_kib 2>/dev/null) || : ;;
        esac
    fi
    needed=$((spare_kib + 2 * ${store_kib:-0}))
    for unit; do
        needed=$((needed + 2 * $(packed_kib "${STATE[$unit]}")))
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
    [ ! -d "$1" ] || backups=("$1/$(name_in_directory)"-????????T??????Z.tar)
    [[ $1 != - && ${#backups[@]} != 0 ]] || return 0
    for unit in "${COMPANIONS[@]}"; do
        [ "${KIND[$unit]}" = folder ] || continue
        is_chosen "$unit" || continue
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
    local engine=sqlite
    [ "${KIND[x400d]}" = store ] || engine=postgresql
    if "save_$engine" && "verify_$engine"; then
        return
    fi
    await_verifiers || :
    note_store_problem
}

note_store_problem() {
    local check_status=0 exit_damaged=4
    if [ -s "$WORK/x400d.backup" ]; then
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

save_folder() { # UNIT
    if [ "${PROGRAM[$1]}" = x400drop ] && ! saves_store; then
        if save_drop_briefly "$1"; then
            check_drop_briefly "$1" || mark_as_unverified "$1"
        else
            discard_part "$1"
        fi
    elif pause_drop "$1" && save_state_directory "$1"; then
        check_state "$1" || mark_as_unverified "$1"
    else
        discard_part "$1"
    fi
}

# Drop folders come first, and stay paused until the store's snapshot is taken. Gateways come after the
# store: a gateway that is ahead of it recognises duplicates and lists the mail that the store lacks,
# whereas one that is behind would never know about the mail that it accepted in between.
save_parts() { # COMPANION...
    local unit
    [ "${KIND[x400d]}" != postgresql ] || add_database_files
    ! is_chosen files || save_files || add_problem 'some configuration files could not be saved'
    for unit; do
        [ "${KIND[$unit]}" != folder ] || save_folder "$unit"
    done
    if saves_store; then
        save_store
    else
        resume_drop
    fi
    has_mta || is_partial || warn "$CONFIG does not exist, so this backup contains only: $*"
    for unit; do
        [ "${KIND[$unit]}" != database ] || save_gateway "$unit" || discard_part "$unit"
    done
    print_units_in_service "$@" x400-backup.timer x400-sync.timer >"$WORK/enabled"
}

# ---- the command -------------------------------------------------------------------------------------

# In a directory, the two kinds of backup have different names, and are counted separately.
name_in_directory() {
    if is_partial; then
        echo partial
    else
        echo site
    fi
}

# A backup that is dated after the new one means that a clock was or is wrong. It must not displace
# others, and is not removed either, because it may in fact be recent.
remove_old_backups() { # NEW-BACKUP
    local file older=() index
    for file in "${1%/*}/$(name_in_directory)"-????????T??????Z.tar; do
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
    if ! is_partial && ctl backup - --failed "$displaced" &>/dev/null; then
        fail "no backup was made: $displaced"
    fi
    [ -z "$IF_ACTIVE" ] || exit 0
    is_chosen x400d || is_chosen files || return 0 # The stored configuration names some of the files.
    fail "no backup was made: x400d is not running on this host"
}

# Prints the parts that this host has, and that the command line has chosen.
print_chosen_parts() { # COMPANION...
    ! saves_store || echo x400d
    ! is_chosen files || echo files
    [ $# = 0 ] || printf '%s\n' "$@"
}

require_named_parts() { # COMPANION...
    local part
    for part in "${NAMED_PARTS[@]}"; do
        stands_for_several_parts "$part" || grep -qxFe "$part" <<<"$(print_chosen_parts "$@")" ||
            fail "no backup was made: $part is not set up on this host; a part is a unit, services, files or all"
    done
    [ -n "$(print_chosen_parts "$@")" ] || fail 'no backup was made: no companion service is set up on this host'
}

require_no_full_backup_in() { # FILE
    [[ ${1##*/} != site-????????T??????Z.tar ]] || fail "no backup was made: the name $1 is reserved for full backups"
    [ ! -s "$1" ] || is_partial_archive "$1" ||
        fail "no backup was made: $1 exists, and a partial backup replaces only another partial backup"
}

take_inventory() {
    inventory=$(x400d -c "$CONFIG" --inventory) || {
        local status=$?
        [ -n "$inventory" ] || exit $status
        add_problem 'part of the configuration could not be read'
    }
    read_inventory <<<"$inventory"
}

# Sets WORK and SAVED_FILE.
prepare_target() { # TARGET
    local target=$1 directory advice=''
    [[ $target != */ ]] || mkdir -p "$target" || fail "no backup was made: cannot create $target"
    if [ "$target" = - ]; then
        directory=$TEMP SAVED_FILE=- advice='; set TMPDIR to another directory'
    elif [ -d "$target" ]; then
        directory=$target SAVED_FILE=${target%/}/$(name_in_directory)-$NOW.tar
    else
        [[ ! -e $target || -f $target ]] || fail "$target is not a file"
        ! is_partial || require_no_full_backup_in "$target"
        directory=$(dirname -- "$target") SAVED_FILE=$target
    fi
    WORK=$(make_temporary_directory "$(realpath -m "$directory")") ||
        fail "no backup was made: cannot write to $directory$advice"
    remove_at_exit "$WORK"
}

# An incomplete archive of a full backup may hold the only copy of recent mail, so a partial one has another name.
keep_incomplete_archive() {
    local file=${SAVED_FILE%-"$NOW".tar}.incomplete
    if [ "$SAVED_FILE" = - ]; then
        file=-
    elif is_partial && [ -s "$file" ] && ! is_partial_archive "$file"; then
        file=${file%.incomplete}.partial.incomplete
    fi
    name_archive "$file"
    fail "$problems. Older backups are kept, and the incomplete one is in $file"
}

make_backup() { # TARGET
    local unit in_use=()
    for unit in "${COMPANIONS[@]}"; do
        if is_chosen "$unit" && is_set_up "$unit"; then
            in_use+=("$unit")
        fi
    done
    has_mta || [ ${#in_use[@]} != 0 ] || is_partial ||
        fail "no backup was made: $CONFIG does not exist, and no other program is set up"
    require_named_parts "${in_use[@]}"
    prepare_target "$1"
    if saves_store && [ "${KIND[x400d]}" = store ]; then
        make_scratch_directory
    fi
    require_space_to_save "${in_use[@]}"

    echo "$inventory" >"$WORK/site"
    echo "$NOW ${WORK##*.}" >"$WORK/stamp"
    ! is_partial || print_chosen_parts "${in_use[@]}" >"$WORK/partial"
    check_for_vanished_states "$1"
    save_parts "${in_use[@]}"
    is_partial || warn_of_other_hosts "${in_use[@]}"
    write_archive "$SAVED_FILE"
    await_verifiers || note_store_problem
    [ -z "$problems" ] || keep_incomplete_archive
    name_archive "$SAVED_FILE"
}

save() { # [TARGET [PART...]]
    local target=${1:-$BACKUP_DIRECTORY/} summary='It contains all mail, passwords and keys.'
    NAMED_PARTS=("${@:2}")
    take_inventory
    if stands_for_several_parts "$target" || [[ $target == files || -n ${KIND[$target]:-} ]]; then
        ! is_partial ||
            fail "no backup was made: specify a file before the part $target, or write ./$target for a file of that name"
        warn "saving a full backup to ./$target; to save only the part $target, specify a file before it"
    fi
    [ "${KIND[x400d]}" != store ] || require_store_in_use
    trap 'finish_save $?' EXIT
    trap 'fail "x400-backup was terminated"' TERM # as by the timeout of its unit
    make_backup "$target"
    if is_partial; then
        summary="It is not a full backup, and contains only: $(paste -sd ' ' "$WORK/partial")"
    elif has_mta; then
        ctl backup "$SAVED_FILE" --complete
    fi
    [ ! -d "$target" ] || remove_old_backups "$SAVED_FILE"
    [ ! -t 1 ] || echo "Backup saved and verified: $SAVED_FILE. $summary"
}
