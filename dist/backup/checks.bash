# SPDX-License-Identifier: Apache-2.0
# Finds the reasons why a restore would fail halfway, so that it can be refused while nothing has changed.
# A function named require_... ends the command. One named can_... only reports, because its caller may
# have to start the programs again.

REFUSAL='nothing was restored'

refuse() { # TEXT...
    fail "$REFUSAL: $*"
}

report_obstacle() { # TEXT...
    warn "$REFUSAL: $*"
    return 1
}

# ---- the configuration that the programs will find ---------------------------------------------------

# Prints the file that has the contents which PATH will have after the restore.
future_file() { # PATH
    if will_be_written "$1"; then
        echo "$WORK/files$1"
    else
        echo "$1"
    fi
}

require_referenced_files() { # UNIT DESCRIPTION-OF-ITS-NODE-FILE
    local path advice
    [ -z "$FORCE" ] || return 0
    while IFS= read -r path; do
        if [[ $path != /* || -e $path ]] || will_be_written "$(plain_path "$path")"; then
            continue
        fi
        advice="which is neither on this host nor in the backup; install that file"
        [ ! -e "$WORK/files$(plain_path "$path")" ] || advice='which is missing; specify the part "files" too'
        refuse "${NODE_FILE[$1]} refers to $path, $advice, or use --force"
    done < <(values_of file <<<"$2")
}

require_same_directory() { # UNIT DIRECTORY-IN-ITS-NODE-FILE
    [ "$(realpath -m "$2")" = "$(realpath -m "${STATE[$1]}")" ] ||
        refuse "the backup has the data of $1 in ${STATE[$1]}, but ${NODE_FILE[$1]} specifies $2;" \
            "change that file, or move it away and specify the part \"files\" too"
}

# x400d reports an invalid setting, a missing account and a missing store module itself.
require_usable_mta_settings() {
    local description engine directory
    description=$(describe_mta "$(future_file "$CONFIG")")
    [ -n "$description" ] ||
        refuse "x400d cannot run on this host with the $CONFIG that it would have; fix the error above"
    require_referenced_files x400d "$description"
    is_wanted x400d || return 0
    IFS=$'\t' read -r engine _ _ _ directory < <(grep -E $'^(store|postgresql)\t' <<<"$description")
    [ "$engine" = "${KIND[x400d]}" ] ||
        refuse "the backup and $CONFIG have different kinds of store; specify the part \"files\" too"
    [ "$engine" != store ] || require_same_directory x400d "$directory"
}

require_usable_companion_settings() { # UNIT
    local unit=$1 file description
    file=$(future_file "${NODE_FILE[$unit]}")
    if [ ! -e "$file" ]; then
        [ "${KIND[$unit]}" = database ] || return 0 # The console can do without.
        refuse "${NODE_FILE[$unit]} is neither on this host nor in the backup; create that file first"
    fi
    description=$(describe_companion "$unit" "$file") ||
        refuse "${NODE_FILE[$unit]} cannot be read; correct that file, or move it away"
    require_same_directory "$unit" "$(values_of state <<<"$description")"
    require_referenced_files "$unit" "$description"
    [ "${KIND[$unit]}" = database ] || return 0
    # The gateway checks its node file, and that the saved database is intact and its own.
    "${PROGRAM[$unit]}" -c "$file" -t --restore "$WORK/$unit.backup" ||
        refuse "${PROGRAM[$unit]} does not accept this backup with ${NODE_FILE[$unit]}; correct that file or move it away," \
            "install the release that made the backup, or use another backup"
}

# ---- accounts ----------------------------------------------------------------------------------------

# Without its account, a state would get the numeric owner that it had on the old host. The top directory
# of x400drop may belong to root, so its .work counts too.
require_owner_of_state() { # UNIT
    local owner
    [ "$EUID" = 0 ] || return 0
    while IFS=' /' read -r _ owner _; do
        [[ $owner =~ ^[0-9]+$ ]] || is_user "$owner" ||
            refuse "the state of $1 belongs to the user $owner, which does not exist on this host;" \
                "install the package of ${PROGRAM[$1]}, or create that user"
    done < <(tar --no-recursion -tvf "$WORK/$1.tar" ./ ./.work/ 2>/dev/null)
}

# ---- directories -------------------------------------------------------------------------------------

can_write_in() { # WRITER DIRECTORY
    local directory=$2
    until exists "$directory"; do
        directory=$(dirname -- "$directory")
    done
    if [ ! -d "$directory" ]; then
        report_obstacle "$directory is not a directory; move it away"
    elif ! run_as "$1" test -w "$directory"; then
        report_obstacle "${1:-$(id -un)} cannot write to $directory; check its permissions and its mount"
    fi
}

can_replace_directory() { # DIRECTORY ARCHIVE
    local writer output
    if ! writer=$(writer_for_directory "$1" "$2" 2>"$WORK/.reason"); then
        output=$(<"$WORK/.reason")
        report_obstacle "${output#x400-backup: }; make root the owner of its parent directories"
        return
    fi
    can_write_in "$writer" "$1"
}

can_write_store() {
    local writer
    writer=$(store_writer)
    if [[ $EUID == 0 && -n $writer ]] && ! is_user "$writer"; then
        report_obstacle "the owner of ${STATE[x400d]} is not a user of this host; give that directory to the user of x400d"
        return
    fi
    can_write_in '' "${STATE[x400d]}"
}

can_write_state() { # UNIT
    local unit=$1 key directory
    if [ "$unit" = x400d ]; then
        [ "${KIND[x400d]}" != store ] || can_write_store
        return
    fi
    is_kept "$unit" || can_replace_directory "${STATE[$unit]}" "$WORK/$unit.tar" || return
    for key in files-in files-out; do
        directory=$(setting "$unit" $key)
        [[ -e $WORK/$unit.$key && ! -d $directory ]] || continue
        can_replace_directory "$directory" "$WORK/$unit.$key" || return
    done
}

can_write_states() { # UNIT...
    local unit
    for unit; do
        can_write_state "$unit" || return
    done
}

# A file in the directory of another user is skipped if it cannot be written, so that no user can block
# a restore.
require_writable_files() {
    local path parent
    [ -d "$WORK/files" ] || return 0
    while IFS= read -rd '' path; do
        will_be_written "$path" || continue
        parent=$(dirname -- "$path")
        [[ $EUID != 0 || -z $(namei -mo "$(nearest_existing "$parent")" | who_controls) ]] || continue
        can_write_in '' "$parent" || exit 1
    done < <(find "$WORK/files" -mindepth 1 -printf '/%P\0')
}

# ---- the store ---------------------------------------------------------------------------------------

# If x400d rejects the saved store, the restore goes back to the previous one. Without a previous store
# it could only stop halfway, so it makes a trial restore first, provided that there is space for one.
require_acceptable_store() {
    [[ ${KIND[x400d]} == store && ! -e ${STATE[x400d]}/store.db && -z $FORCE ]] || return 0
    has_space "$TEMP" $((2 * $(size_kib "$WORK/x400d.backup") + HEADROOM_KIB)) || return 0
    TMPDIR=$WORK quietly x400d -c "$(future_file "$CONFIG")" --verify - <"$WORK/x400d.backup" ||
        refuse "x400d rejects the saved store; use another backup, or --force if only messages are damaged"
}

# ---- all checks that need no outage ------------------------------------------------------------------

require_restorable_site() { # UNIT...
    local unit
    if is_wanted x400d || { has_mta && will_be_written "$CONFIG"; }; then
        require_usable_mta_settings
    fi
    for unit; do
        [ "$unit" != x400d ] || continue
        require_usable_companion_settings "$unit"
        require_owner_of_state "$unit"
    done
    require_writable_files
}
