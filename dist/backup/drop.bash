# SPDX-License-Identifier: Apache-2.0
# What is special about drop folders. Mail moves between them and the store, so both copies must show the
# same moment. And applications act on any file that appears in "in", as x400drop does in "out", so saved
# files must never reappear there: they have probably been processed since.

pause_locks=()

# The units x400drop and x400drop-remote have the same default directory, which only one can be using.
unused_drop_unit() {
    [ "${STATE[x400drop]:-}" -ef "${STATE[x400drop-remote]:-}" ] || return 0
    if [ ! -e "${NODE_FILE[x400drop]}" ] || { has_systemd && systemctl -q is-enabled x400drop-remote; }; then
        echo x400drop
    else
        echo x400drop-remote
    fi
}

# ---- pausing x400drop --------------------------------------------------------------------------------

# The first lock keeps x400drop from starting another round, and the second waits for the current round
# to end (src/prog/x400drop/service/backup.c). Applications have no access to either. x400drop learns from the
# file's modification time how long it has been paused.
pause_drop() { # UNIT
    local path fd
    [ -d "${STATE[$1]}/.work" ] || return 0
    run_in_state '' "$1" dd of=.work/backup oflag=nofollow status=none <"$WORK/stamp" || return
    for path in "${STATE[$1]}/.work/backup" "${STATE[$1]}/.work"; do
        exec {fd}<"$path" || return
        # NFS locks only a file that is open for writing. Unlike its name, the descriptor cannot create one.
        [ ! -f "/dev/fd/$fd" ] || exec {fd}>>"/dev/fd/$fd" || return
        pause_locks+=("$fd")
        flock -w 600 "$fd" || return
    done
}

resume_drop() {
    local fd
    for fd in "${pause_locks[@]}"; do
        flock -u "$fd"
    done
}

# A filter for the copy of the store. Its snapshot has been taken by the time the first byte arrives.
# The command is run for that byte and again for the rest, which saves a pipe for gigabytes of data.
resume_drop_at_first_byte() { # cat, or a compressor whose outputs can be concatenated
    dd bs=1 count=1 status=none | "$@" && resume_drop && "$@"
}

# ---- saving without the store ------------------------------------------------------------------------

# Most files of a busy site are in these folders. They only say what has happened, so they may be newer
# than the records and the files in transit.
history_folders=('./*/status' './*/sent' './*/received' ./.work/submitted ./.work/repeats)

# Such a backup may run every few minutes, so x400drop is paused for only a part of the copy.
save_drop_briefly() { # UNIT
    local found
    pause_drop "$1" || return
    copy_state_directory "$1" --no-wildcards-match-slash "${history_folders[@]/#/--exclude=}" || return
    resume_drop
    mapfile -d '' found < <(find_history_folders "$1")
    [ ${#found[@]} = 0 ] || write_tar -rf "$WORK/$1.tar" -C "${STATE[$1]}" --no-unquote "${found[@]}" || return
    read_back "$WORK/$1.tar"
}

find_history_folders() ( # UNIT
    local pattern tests=(-false)
    for pattern in "${history_folders[@]}"; do
        tests+=(-o -path "$pattern")
    done
    cd "${STATE[$1]}" &&
        find . -maxdepth 2 \( -path './.before-restore*' -o -path ./lost+found \) -prune -o \( "${tests[@]}" \) -print0
)

# A record that x400drop moves during the check looks like damage, so only a check in a pause proves damage.
check_drop_briefly() { # UNIT
    local status=0
    check_state "$1" &>/dev/null && return
    pause_drop "$1" && check_state "$1" || status=$?
    resume_drop
    return $status
}

# ---- restoring ---------------------------------------------------------------------------------------

# x400drop gives itself a new identity when it starts without its records.
has_saved_identity() { # UNIT
    local saved
    saved=$(tar -xOf "$WORK/$1.tar" ./.work/identity 2>/dev/null) || return 0
    [ "$saved" = "$(head -c 4096 "${STATE[$1]}/.work/identity" 2>/dev/null)" ]
}

# Files come and go, but a partner's folder and its standard folders are permanent.
lost_drop_folders() { # UNIT
    local member lost_partner=''
    missing_members "$1" | while IFS= read -r member; do
        if [[ $member =~ ^[^./][^/]*/$ ]]; then
            lost_partner=$member
            echo "${member%/}"
        elif [[ $member =~ ^([^./][^/]*/)(in|out|status|failed|sent|received)/$ && ${BASH_REMATCH[1]} != "$lost_partner" ]]; then
            echo "${member%/}"
        fi
    done
}

lost_drop_folders_kib() { # UNIT
    local lost
    mapfile -t lost < <(lost_drop_folders "$1")
    if [ ${#lost[@]} = 0 ]; then
        echo 0
    else
        extracted_kib "$WORK/$1.tar" "${lost[@]/#/./}"
    fi
}

is_set_aside_in_drop() { # UNIT MEMBER
    [[ $2 =~ ^([^/]+)/((in|out)/.*) ]] &&
        exists "${STATE[$1]}/$(printf %b "${BASH_REMATCH[1]}/restored-${BASH_REMATCH[2]}")"
}

# x400drop puts the extracted folders into place (src/prog/x400drop/commands/restore.c). Without MEMBERs, they
# replace the whole state.
install_drop_folders() { # WRITER UNIT [MEMBER...]
    local run=(run_in_state "$1" "$2") extracted=.before-restore-extracted
    "${run[@]}" rm -rf $extracted && "${run[@]}" mkdir $extracted &&
        "${run[@]}" tar -C $extracted --acls --anchored --strip-components=1 -xp "${@:3}" <"$WORK/$2.tar" &&
        "${run[@]}" x400drop --restore-state "${STATE[$2]}"
}
