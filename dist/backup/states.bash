# SPDX-License-Identifier: Apache-2.0
# Saves, checks and restores the state directories of the companion services.
#
# A live state records what its service has passed on since the backup, which prevents duplicates. So a
# restore keeps it if it is intact. Each backup appends its stamp to backups.txt in the state, which later
# shows whether the live state descends from the saved one.

check_state() { # UNIT
    "${PROGRAM[$1]}" --check-state "${STATE[$1]}"
}

# ---- saving ------------------------------------------------------------------------------------------

is_empty() { # DIRECTORY
    [ ! -d "$1" ] || [ -z "$(find -H "$1" -mindepth 1 -maxdepth 1 ! -name lost+found -print -quit)" ]
}

# The inventory lists every service that exists. The console can be in use without a node file.
is_set_up() { # UNIT
    if [ "${KIND[$1]}" = database ]; then
        [ -e "${NODE_FILE[$1]}" ]
    elif [ "$1" = "$(unused_drop_unit)" ] || is_empty "${STATE[$1]}"; then
        return 1
    else
        [ -e "${NODE_FILE[$1]}" ] || is_installed_site
    fi
}

copy_state_directory() { # UNIT [TAR-OPTION...]
    append_in_state '' "$1" backups.txt <"$WORK/stamp" || return
    write_tar -cf "$WORK/$1.tar" -C "${STATE[$1]}" --anchored --exclude './state.db*' --exclude './.before-restore*' \
        --exclude ./lost+found --exclude ./.Filesystem_status "${@:2}" .
}

save_state_directory() { # UNIT
    copy_state_directory "$1" && read_back "$WORK/$1.tar"
}

# The copies are made in the order in which mail moves, so that no message slips between them. The
# gateway verifies its own copy.
save_gateway() { # UNIT
    save_channel "$1" files-in &&
        "${PROGRAM[$1]}" -c "${NODE_FILE[$1]}" --backup "$WORK/$1.backup" &&
        save_channel "$1" files-out &&
        save_state_directory "$1"
}

# ---- deciding whether to keep a state ----------------------------------------------------------------

# Prints the members of the saved state that the live state lacks, one per line. Directories end in a
# slash, and special characters are escaped as tar does it.
missing_members() { # UNIT
    local member path
    LC_ALL=C tar --quoting-style=escape -tf "$WORK/$1.tar" | while IFS= read -r member; do
        printf -v path %b "${member//\\0/\\00}" # To printf, a leading 0 is not one of the three digits.
        exists "${STATE[$1]}/$path" || echo "${member#./}"
    done
}

# Prints the reason, or nothing if the state can be kept.
why_not_intact() { # UNIT
    local unit=$1 member problem
    if ! grep -qsxFf "$WORK/stamp" "${STATE[$unit]}/backups.txt"; then
        echo 'this backup was not taken from it'
    elif ! problem=$(check_state "$unit" 2>&1); then
        problem=${problem#*: }
        echo "${problem:-its integrity check failed}"
    elif [ "${PROGRAM[$unit]}" = x400drop ]; then
        has_saved_identity "$unit" || echo 'the records in .work have been lost'
    elif [ "${PROGRAM[$unit]}" = x400-admin ]; then
        while read -r member; do
            case $member in state.json | *.pem) echo "$member is missing" && return ;; esac
        done <<<"$(missing_members "$unit")"
    fi
}

# Applications collect their files, and operators empty the quarantine. That cannot be told from a loss,
# so such files are listed and not put back. Files that the services remove themselves are not listed.
list_missing_files() { # UNIT
    local member count=0
    while IFS= read -r member; do
        case $member in */ | .work/* | */status/* | seal.* | .instance | *.new) continue ;; esac
        ! is_set_aside_in_drop "$1" "$member" || continue
        echo "${STATE[$1]}/$member: missing; it may have been processed since the backup"
        count=$((count + 1))
    done < <(missing_members "$1")
    [ $count = 0 ] || echo "If you need any of these files, copy them from $1.tar in the backup."
}

keep_state() { # UNIT
    local lost=()
    [ "${PROGRAM[$1]}" != x400drop ] || mapfile -t lost < <(lost_drop_folders "$1")
    if [ ${#lost[@]} = 0 ]; then
        echo "$1: kept; its records are intact and include changes made since the backup"
    else
        echo "$1: kept; restoring its missing folders: ${lost[*]}"
        # The rest of the directory stays open to the user of x400drop, so that user writes.
        install_drop_folders '' "$1" "${lost[@]/#/./}" ||
            note_shortfall "the folders of $1 are NOT completely restored; copy them from $1.tar in the backup"
        sync -f "${STATE[$1]}"
    fi
    list_missing_files "$1"
}

# ---- replacing a state -------------------------------------------------------------------------------

restore_gateway_database() { # WRITER UNIT
    local writer=$1 unit=$2 settings_file=${NODE_FILE[$2]}
    [ -e "$settings_file" ] || settings_file=$WORK/files$settings_file # It was not safe to put it back.
    # The writer may have no access to the directories of these two files, so it gets them already open.
    chmod a+r "$WORK/$unit.backup"
    run_as "$writer" "${PROGRAM[$unit]}" -c /dev/fd/3 --restore /dev/fd/4 \
        3<"$settings_file" 4<"$WORK/$unit.backup" >/dev/null
    [ -z "$writer" ] || return 0
    # The database gets the owner of the saved directory. tar maps that name to this host's user ID.
    mkdir "$WORK/$unit"
    tar -C "$WORK/$unit" -xf "$WORK/$unit.tar" --no-recursion ./
    chown -h --reference "$WORK/$unit" "${STATE[$unit]}"/state.db*
}

# backups.txt is moved away first and written last, so that half a state never counts as intact.
replace_state() { # UNIT
    local unit=$1 directory=${STATE[$1]} archive=$WORK/$1.tar writer aside=''
    writer=$(writer_for_directory "$directory" "$archive")
    close_directory "$writer" "$directory"
    if [ "${PROGRAM[$unit]}" = x400drop ]; then
        install_drop_folders "${writer:-root}" "$unit" || exit 1
        echo "$unit: mail that an application may already have collected will go to restored-in"
    else
        aside=$(set_aside "$writer" "$directory" "$directory/backups.txt" "$directory"/{*,.[!.]*,..?*})
        [ "${KIND[$unit]}" != database ] || restore_gateway_database "$writer" "$unit"
        extract "$writer" "$directory" "$archive" --exclude ./backups.txt
    fi
    reopen_directory "$writer" "$directory" "$archive"
    sync -f "$directory"
    tar -xOf "$archive" ./backups.txt | append_in_state "$writer" "$unit" backups.txt
    sync -f "$directory"
    echo "$unit: restored${aside:+; the previous state is in $aside}"
    # A gateway has checked its database above.
    [ "${KIND[$unit]}" = database ] || check_state "$unit" ||
        note_shortfall "the state of $unit was already damaged when it was saved"
}

# A bind mount has failed if its source was missing at boot, and is dead if its source has been deleted since.
renew_bind_mounts() { # UNIT
    local source target options
    while read -r source target options; do
        printf -v source %b "$source" && printf -v target %b "$target"
        [[ $source/ == "${STATE[$1]%/}"/* && -d $source && ! $source -ef $target ]] || continue
        ! has_link_of_user "$source" || continue
        [[ ,$options, != *,noauto,* ]] || mountpoint -q "$target" || continue
        umount -l "$target" 2>/dev/null || :
        mount "$target" || note_shortfall "$source is NOT mounted on $target"
    done < <(findmnt --fstab -O bind -rno SOURCE,TARGET,OPTIONS)
}
