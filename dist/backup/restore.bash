# SPDX-License-Identifier: Apache-2.0
# "x400-backup restore". It verifies the archive, checks this host (checks.bash), stops the programs, decides
# which states can be kept, and checks the free space. Only then does it change any data. Nothing is
# deleted, and every step can be repeated after an interruption.

units=()           # the units to restore, with x400d last
declare -A kept=() # the units whose live state is kept
has_shortfall=''
HEADROOM_KIB=8192 # what a database needs beyond its own size, for its log

is_wanted() { # PART
    has_part "$1" && is_chosen "$1"
}

is_kept() { # UNIT
    [ -n "${kept[$1]:-}" ]
}

# Reports a problem that need not keep the rest of the site down. The command fails at its end.
note_shortfall() { # TEXT...
    warn "$@"
    has_shortfall=yes
}

finish_restore() {
    rm -rf "$WORK" || :
    stop_remover
    local programs='the programs'
    [ ! -e "$MARKER.spares-x400d" ] || programs='the companion services'
    [ -z "$MARKER" ] || warn "the restore is unfinished; $programs will not start until you run it again"
}

# Gives up while the store is unchanged. After an interrupted run there is no whole site to go back to.
roll_back() {
    if [ -z "$WAS_INTERRUPTED" ]; then
        undo_files
        warn "the store and the files are unchanged"
        start_programs
    fi
    exit 1
}

# ---- checks ------------------------------------------------------------------------------------------

choose_units() {
    local unit
    if [[ -s $WORK/unsaved && ${#NAMED_PARTS[@]} = 0 ]]; then
        refuse "this backup lacks $(paste -sd ' ' "$WORK/unsaved"); specify the parts to restore"
    fi
    for unit in "${NAMED_PARTS[@]}"; do
        stands_for_several_parts "$unit" || has_part "$unit" ||
            refuse "this backup does not contain $unit"
    done
    if names_word services && grep -qsvxF x400d "$WORK/unsaved"; then
        refuse "this backup lacks $(paste -sd ' ' "$WORK/unsaved"); specify each service to restore"
    fi
    for unit in "${COMPANIONS[@]}" x400d; do
        is_wanted "$unit" || continue
        command -v "${PROGRAM[$unit]}" >/dev/null || refuse "install ${PROGRAM[$unit]} first"
        if [ "$EUID" = 0 ] && has_link_of_user "${STATE[$unit]}"; then
            refuse "a symbolic link in the path ${STATE[$unit]} is not owned by root"
        fi
        if [[ $unit == x400d && ! -e $CONFIG ]] && has_part files && ! is_wanted files; then
            refuse "$CONFIG does not exist; specify the part \"files\" too"
        fi
        units+=("$unit")
    done
}

may_be_kept() { # UNIT
    [ "$1" != x400d ] && ! is_named "$1" && ! is_empty "${STATE[$1]}"
}

choose_states_to_keep() {
    local unit reason
    for unit in "${units[@]}"; do
        may_be_kept "$unit" || continue
        reason=$(why_not_intact "$unit")
        if [ -z "$reason" ]; then
            kept[$unit]=yes
        else
            echo "The state of $unit cannot be kept: $reason"
        fi
    done
}

# Prints a line "KIB DIRECTORY" for each thing that will be written. Former data is only moved aside, so
# its space does not become free.
print_space_needed() { # UNIT...
    local unit channel
    ! is_wanted files || echo "$(size_kib "$WORK/files.tar") $CONFIG_DIR"
    for unit; do
        if is_kept "$unit"; then
            [ "${PROGRAM[$unit]}" != x400drop ] || echo "$(lost_drop_folders_kib "$unit") ${STATE[$unit]}"
        elif [ "${KIND[$unit]}" != postgresql ]; then
            [ ! -e "$WORK/$unit.tar" ] || echo "$(extracted_kib "$WORK/$unit.tar") ${STATE[$unit]}"
            [ ! -e "$WORK/$unit.backup" ] || echo "$(($(size_kib "$WORK/$unit.backup") + HEADROOM_KIB)) ${STATE[$unit]}"
        fi
        for channel in "$WORK/$unit".files-*; do
            echo "$(extracted_kib "$channel") $TEMP"
        done
    done
}

# Adds up the needs of all directories that share a file system.
has_space_to_restore() { # UNIT...
    local kib directory device status=0
    local -A kib_on=() directory_on=()
    while read -r kib directory; do
        device=$(device_of "$directory")
        kib_on[$device]=$((${kib_on[$device]:-0} + kib))
        directory_on[$device]=$directory
    done < <(print_space_needed "$@")
    for device in "${!kib_on[@]}"; do
        has_space "${directory_on[$device]}" "${kib_on[$device]}" && continue
        warn "nothing was restored: $(describe_shortage "${directory_on[$device]}" "${kib_on[$device]}")." \
            "A restore keeps the existing data; free some space, or move that data to another disk"
        status=1
    done
    return $status
}

# These checks need no outage. The others need stopped programs and, in a cluster, mounted disks.
check_before_stopping() {
    local unit replaced=()
    can_write_in '' "$CONFIG_DIR" || exit 1
    if is_wanted x400d && [ "${KIND[x400d]}" = postgresql ] && has_database_files; then
        can_restore_database "$OWN_NODE" || exit 1
    fi
    if is_clustered; then
        require_local_disks "${units[@]}"
        return
    fi
    for unit in "${units[@]}"; do
        may_be_kept "$unit" || replaced+=("$unit")
    done
    can_write_states "${replaced[@]}" && has_space_to_restore "${replaced[@]}" || exit 1
    has_systemd || are_stopped "${units[@]}" || exit 1
}

# A program may also have been started by hand. That does no harm to a state that is kept.
check_after_stopping() {
    local unit
    for unit in "${units[@]}"; do
        is_kept "$unit" || are_stopped "$unit" || return
    done
    can_write_states "${units[@]}" && has_space_to_restore "${units[@]}"
}

# Files are only added, unless the part "files" comes from this node's own backup.
is_mta_affected() {
    is_wanted x400d || { is_wanted files && ! is_backup_of_other_node; }
}

# ---- the command -------------------------------------------------------------------------------------

restore_store() {
    if [ "${KIND[x400d]}" = store ]; then
        restore_sqlite
    else
        restore_postgresql
    fi
    is_clustered || ! has_systemd || ! systemctl -q is-enabled x400d || remember_to_resume x400d
}

restore_companion() { # UNIT
    if is_kept "$1"; then
        keep_state "$1"
    else
        replace_state "$1"
    fi
    restore_channel "$1" files-in
    restore_channel "$1" files-out
    renew_bind_mounts "$1"
}

restore_units() {
    local unit
    find_cluster
    check_before_stopping
    [ -d "$CONFIG_DIR" ] || restore_directories # The marker goes there.
    mkdir -p "$CONFIG_DIR"
    create_marker
    stop_programs "${units[@]}"
    choose_states_to_keep
    check_after_stopping || roll_back

    # x400d needs its node file, and may still refuse the store. Up to that point we can roll back.
    ! has_part files || restore_files
    ! is_wanted x400d || restore_store
    ! is_mta_affected || retire_other_site "${units[@]}"
    for unit in "${units[@]}"; do
        [ "$unit" = x400d ] || restore_companion "$unit"
    done
    start_programs
    list_units_out_of_service "${units[@]}"
}

# Unpacks the archive, and runs the checks that do not depend on the state of the programs.
prepare_restore() { # FILE
    unpack_archive "$1"
    choose_units
    find_own_node
    if has_part files; then
        unpack_files
        find_own_files "${units[@]}"
    fi
    require_restorable_site "${units[@]}"
}

restore() { # FILE [PART...]
    NAMED_PARTS=("${@:2}")
    trap finish_restore EXIT
    prepare_restore "$1"
    [ ! -e "$WORK/partial" ] ||
        echo "This partial backup of $(date -ur "$WORK/stamp" +%FT%TZ) contains: $(paste -sd ' ' "$WORK/partial")"
    ! is_wanted x400d || require_acceptable_store
    if [ ${#units[@]} = 0 ]; then
        has_space_to_restore || exit 1
        ! has_part files || restore_files
    else
        restore_units
    fi
    [ -z "$has_shortfall" ] || fail "the restore is incomplete; see the messages above"
}
