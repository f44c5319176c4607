# SPDX-License-Identifier: Apache-2.0
# Saves and restores the two directories of an AFTN channel that exchanges files. KEY is the setting that
# names the directory: files-in or files-out. The AFTN centre uses these directories too, so a restore
# never replaces them, and never puts a message back.

save_channel() { # UNIT KEY
    local directory
    directory=$(setting "$1" "$2")
    [ -n "$directory" ] || return 0
    pack "$WORK/$1.$2" -C "$directory" --anchored --exclude './.?*' --exclude ./lost+found .
}

# Saved files that are no longer in the directory have probably been processed. They are extracted
# elsewhere, for a person to decide.
set_aside_channel_files() { # DIRECTORY ARCHIVE
    local directory=$1 archive=$2 unpacked aside file
    unpacked=$(mktemp -d "$WORK/.channel.XXX")
    extract '' "$unpacked" "$archive"
    for file in "$unpacked"/*; do
        if [[ -f $file && -f $directory/${file##*/} ]] && cmp -s "$file" "$directory/${file##*/}"; then
            rm "$file"
        fi
    done
    aside=$(mktemp -d "$TEMP/${archive##*/}-$NOW.XXX")
    mv -T "$unpacked" "$aside"
    for file in "$aside"/*; do printf '%q: set aside; it may have been processed since the backup\n' "$file"; done
    rmdir --ignore-fail-on-non-empty "$aside"
}

was_left_closed() { # DIRECTORY
    [[ -n $WAS_INTERRUPTED && $(stat -Lc %a "$1") == *700 ]]
}

restore_channel() { # UNIT KEY
    local archive=$WORK/$1.$2 directory writer
    [ -e "$archive" ] || return 0
    directory=$(setting "$1" "$2")
    # A journal that is kept shows what became of the saved files.
    if is_kept "$1" && [[ -d $directory && -z $WAS_INTERRUPTED ]]; then
        return
    fi
    set_aside_channel_files "$directory" "$archive"
    [ ! -d "$directory" ] || was_left_closed "$directory" || return 0
    writer=$(writer_for_directory "$directory" "$archive")
    close_directory "$writer" "$directory"
    reopen_directory "$writer" "$directory" "$archive"
    sync -f "$directory"
    echo "$directory: restored"
}
