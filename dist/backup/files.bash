# SPDX-License-Identifier: Apache-2.0
# Saves and restores configuration files, keys, certificates and systemd drop-ins.

declare -A former_files=() # for each restored path, the name that its predecessor was given
declare -A own_files=()    # the paths that come with a companion service, even without the part "files"

# ---- saving ------------------------------------------------------------------------------------------

# tar would cut off a path up to its last "..", so that part is resolved. Other links stay unresolved,
# because the file must come back under its configured name.
plain_path() { # PATH
    local path=$1/
    [[ $path != */../* ]] || path=$(realpath -m "${path%/../*}/..")/${path##*/../}
    realpath -sm "$path"
}

# The parent directories are saved too, because a key may be protected only by their mode.
print_with_parents() { # PATH
    local path=$1
    while [ -n "$path" ]; do
        printf '.%s\0' "$(plain_path "$path")"
        path=${path%/*}
    done
}

# Tools such as certbot renew a certificate behind a symbolic link, so the link is recorded and its
# target is saved too. A target that is itself a link is recorded first, and so is restored first.
# A user's link to somebody else's file is not recorded: it must not decide what root restores.
print_link_target() { # PATH
    local target owner
    [[ -L $1 && -f $1 ]] || return 0
    owner=$(stat -c %u "$1")
    [[ $owner == 0 || $owner == "$(stat -Lc %u "$1")" ]] || return 0
    target=$(readlink "$1")
    [[ $target == /* ]] || target=${1%/*}/$target
    print_with_parents "$target"
    print_link_target "$target"
    printf '%s\0' "$(plain_path "$1")" "$(readlink "$1")" >>"$WORK/links"
}

# Prints everything in the configuration directories, except for logs, backups, and the directories that
# a program uses for its state or for mail in transit.
print_configuration_directories() {
    local path roots=("$CONFIG_DIR")
    local skipped=(-name '.x400-backup.*' -o -name 'unfinished-restore*' -o -name '*.log' -o -name '*.log.*'
        -o -name '*.tar' -o -name '*.tar.gz' -o -name '*.incomplete')
    for path in "${STATE[@]}" "${PATHS[@]}"; do
        skipped+=(-o -path "${path%/}")
    done
    if is_installed_site; then
        [ ! -d "$PROVIDER_SETTINGS" ] || roots+=("$PROVIDER_SETTINGS")
        roots+=(/etc/systemd/system/x400*.{service,timer}{,.d})
    fi
    find -L "${roots[@]}" \( "${skipped[@]}" \) -prune -o -type f,d -print0 |
        while IFS= read -rd '' path; do
            printf '.%s\0' "$path"
            print_link_target "$path"
        done
}

print_referenced_files() {
    local path
    printf '%s\0' "${NODE_FILE[@]}" "${PATHS[@]}" "${REQUIRED_FILES[@]}" | sort -zu |
        while IFS= read -rd '' path; do
            [ -f "$path" ] || continue
            print_with_parents "$path"
            print_link_target "$path"
        done
}

warn_of_unsaved_files() {
    local path
    for path in "${REQUIRED_FILES[@]}"; do
        if [ ! -e "$path" ]; then
            warn "$path was not saved: the configuration refers to it, but it cannot be found on this host"
        elif [ ! -f "$path" ]; then
            warn "$path was not saved: the configuration refers to it, but it is not a regular file"
        fi
    done 2>&1 | sort -u >&2
}

save_files() {
    warn_of_unsaved_files
    { print_referenced_files && print_configuration_directories; } | LC_ALL=C sort -zu |
        pack "$WORK/files.tar" -C / --dereference --hard-dereference --no-recursion --null -T -
}

# ---- restoring ---------------------------------------------------------------------------------------

# The saved copy of /PATH is then $WORK/files/PATH.
unpack_files() {
    require_temporary_space "$(size_kib "$WORK/files.tar")"
    mkdir "$WORK/files"
    tar -C "$WORK/files" --acls -xpf "$WORK/files.tar"
}

# Node files contain passwords that must match the store, so they are always set back. Other files that
# have changed are kept, because they may be renewed certificates.
is_node_file() { # PATH
    local file
    for file in "${NODE_FILE[@]}"; do
        [[ ! $1 -ef $file ]] || return 0
    done
    return 1
}

add_own_file() { # PATH
    local path
    path=$(plain_path "$1")
    [ -f "$WORK/files$path" ] || return 0
    while [ -n "$path" ]; do
        own_files[$path]=yes
        path=${path%/*}
    done
}

# A service cannot be restored without its node file and the files that it refers to. A service that is
# new on this host also gets its drop-ins.
find_own_files() { # UNIT...
    local unit file path units_directory=$WORK/files/etc/systemd/system
    for unit; do
        [ "$unit" != x400d ] || continue
        file=${NODE_FILE[$unit]}
        if [ ! -e "$file" ]; then
            add_own_file "$file"
            for path in "$units_directory"/{"$unit","${unit/@*/@}"}.service{,.d/*}; do
                add_own_file "${path#"$WORK/files"}"
            done
            file=$WORK/files$file
        fi
        [ -e "$file" ] || continue
        while IFS= read -r path; do
            add_own_file "$path"
        done < <(describe_companion "$unit" "$file" 2>/dev/null | values_of path)
    done
}

# The other node's drop-ins could keep our x400d from starting, and a node file without its state would
# make our backups fail.
is_only_for_other_node() { # PATH
    local file
    [ -z "${own_files[$1]:-}" ] || return 1
    [[ $1 != /etc/systemd/system/x400d.service* ]] || return 0
    for file in "${NODE_FILE[@]}"; do
        [ "$1" != "$file" ] || return 0
    done
    return 1
}

# Returns true if the saved copy differs from what this host has, and is within the parts to restore.
is_candidate() { # PATH
    local path=$1 saved=$WORK/files$1
    [[ -e $saved && ! -d $path ]] || return 1
    [[ ${path##*/} != unfinished-restore* ]] || return 1 # Releases up to 0.5.0 saved this file.
    if ! is_wanted files; then
        [[ -n ${own_files[$path]:-} && ! -e $path ]]
    elif [ -e "$path" ]; then
        [[ ! -f $path || ! -f $saved ]] || ! cmp -s "$saved" "$path"
    else
        ! is_backup_of_other_node || ! is_only_for_other_node "$path"
    fi
}

may_replace() { # EXISTING-PATH
    ! is_backup_of_other_node && { is_node_file "$1" || is_named files; }
}

will_be_written() { # PATH
    is_candidate "$1" && { [ ! -e "$1" ] || may_replace "$1"; }
}

# Writes the saved copy under a temporary name, and renames it. An existing file becomes PATH.~N~.
put_back() { # WRITER PATH
    local writer=$1 path=$2 number=1
    while exists "$path.~$number~"; do
        number=$((number + 1))
    done
    tar -C "$WORK/files" --acls --no-recursion --no-unquote --transform 's/$/.restoring/S' -c ".$path" |
        run_as "$writer" tar -C / --acls -xp || return
    run_as "$writer" chgrp -h "$(stat -c %g "$WORK/files$path")" "$path.restoring" ||
        warn "$path: its group could not be restored"
    [ -L "$path.restoring" ] || run_as "$writer" sync "$path.restoring" || return
    run_as "$writer" mv -T --backup=simple -S ".~$number~" "$path.restoring" "$path" || return
    run_as "$writer" sync "${path%/*}/" || return
    [ ! -d "$path" ] || return 0
    former_files[$path]=$path.~$number~
    echo "$path: restored"
}

# Turns the saved copy back into a link. It stays a regular file if the link would lead nowhere on this
# host, or if an existing file is being set back and the link would lead to other contents.
prepare_link() { # PATH TARGET
    local saved=$WORK/files$1 resolved=$2 owner
    [[ $resolved == /* ]] || resolved=${1%/*}/$2
    [[ -f $resolved && ! $resolved -ef $1 ]] || return 0
    [ ! -e "$1" ] || cmp -s "$saved" "$resolved" || return 0
    owner=$(stat -c %u:%g "$saved")
    ln -sfT -- "$2" "$saved"
    chown -h "$owner" "$saved"
}

restore_path() { # PATH [LINK-TARGET]
    local path=$1 saved=$WORK/files$1 writer
    is_candidate "$path" || return 0
    if [ -e "$path" ] && is_backup_of_other_node; then
        echo "$path: kept; this is the node $OWN_NODE, and the backup is of $(setting x400d node)"
        return
    elif [ -e "$path" ] && ! may_replace "$path"; then
        echo "$path: kept; it has changed since the backup"
        return
    fi
    if ! writer=$(writer_for_file "$path" "$saved"); then
        note_shortfall "$path: NOT restored, because users other than its owner control its directory;" \
            "copy it from files.tar in the backup"
        return
    fi
    [ -z "${2:-}" ] || prepare_link "$path" "$2"
    if ! put_back "$writer" "$path"; then
        note_shortfall "$path: NOT restored; copy it from files.tar in the backup"
        [ -n "$writer" ] || exit 1 # A failure of root is fatal, but a user must not block the restore.
    fi
}

restore_directories() {
    local path
    while IFS= read -rd '' path; do
        restore_path "$path"
    done < <(find "$WORK/files" -mindepth 1 -type d -printf '/%P\0')
}

# Links come last, when their targets exist.
restore_files() {
    local path target links=()
    local -A target_of=()
    if [ -e "$WORK/links" ]; then
        while IFS= read -rd '' path && IFS= read -rd '' target; do
            [ -n "${target_of[$path]:-}" ] || links+=("$path")
            target_of[$path]=$target
        done <"$WORK/links"
    fi
    restore_directories
    while IFS= read -rd '' path; do
        [ -n "${target_of[$path]:-}" ] || restore_path "$path"
    done < <(find "$WORK/files" -type f -printf '/%P\0')
    for path in "${links[@]}"; do
        [ ! -f "$WORK/files$path" ] || restore_path "$path" "${target_of[$path]}"
    done
    reload_changed_units
}

undo_files() {
    local path writer
    for path in "${!former_files[@]}"; do
        writer=$(writer_for_file "$path" "$WORK/files$path")
        if exists "${former_files[$path]}"; then
            run_as "$writer" mv -T "${former_files[$path]}" "$path"
        else
            run_as "$writer" rm "$path"
        fi
        run_as "$writer" sync "${path%/*}/"
    done
    reload_changed_units
}

reload_changed_units() {
    if has_systemd && [[ ${!former_files[*]} == */etc/systemd/* ]]; then
        systemctl daemon-reload
    fi
}
