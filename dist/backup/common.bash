# SPDX-License-Identifier: Apache-2.0
# Small helpers: messages, temporary directories, free space, and moving files aside.
# shellcheck disable=SC2034  # Other modules use these variables.

NOW=$(date -u +%Y%m%dT%H%M%SZ)
TEMP=$(realpath -m -- "${TMPDIR:-/var/tmp}")
WORK=''    # the private directory that holds the members of the archive
SCRATCH='' # a private directory in which a store is compacted or tried
FAILURE='' # the message with which the command has failed
IS_STORE_DAMAGED=''
REMOVER='' REMOVER_PIPE=''

warn() {
    echo "x400-backup: $*" >&2
}

fail() {
    FAILURE=$*
    warn "$@"
    exit 1
}

# Prints the name of a new private directory. First removes those that runs left behind when the host
# failed, unless they are recent enough to belong to a run that is still going. Our own directory is
# exempt, because a file server with a wrong clock can make it look old.
make_temporary_directory() { # PARENT
    find -H "$1" -maxdepth 1 -name '.x400-backup.*' ! -path "$WORK" -uid "$EUID" -mmin +1200 -exec rm -rf {} + || :
    mktemp -d "$1/.x400-backup.XXXXXX"
}

# Without a trap, bash ignores Ctrl-C if the command that it is waiting for happens to exit normally.
trap 'trap - INT; kill -INT $$' INT

# Temporary directories contain mail, and no trap runs after SIGKILL. A process in a session of its own
# therefore collects their names, and removes them when it reads an empty name or the pipe is closed.
remove_at_exit() { # DIRECTORY
    if [ -z "$REMOVER" ]; then
        # shellcheck disable=SC2016  # The new shell expands the variables.
        exec {REMOVER_PIPE}> >(
            trap '' HUP INT TERM
            exec setsid "$BASH" -c 'while IFS= read -rd "" path && [ -n "$path" ]; do set -- "$@" "$path"; done
                rm -rf -- "$@"' >/dev/null
        )
        REMOVER=$!
    fi
    printf '%s\0' "$1" >&"$REMOVER_PIPE"
}

stop_remover() {
    [ -n "$REMOVER" ] || return 0
    printf '\0' >&"$REMOVER_PIPE"
    wait "$REMOVER" 2>/dev/null || :
}

# Unlike "test -e", this is also true for a dangling symbolic link.
exists() { # PATH
    [ -e "$1" ] || [ -L "$1" ]
}

# Prints the path itself or, if it has yet to be created, its nearest existing parent.
nearest_existing() { # ABSOLUTE-PATH
    local path=$1
    until [ -e "$path" ]; do
        path=$(dirname -- "$path")
    done
    echo "$path"
}

device_of() { # PATH
    stat -Lc %d "$(nearest_existing "$1")"
}

free_kib() { # PATH
    echo $(($(df -k --output=avail "$(nearest_existing "$1")" | tail -n 1)))
}

# Paths that do not exist count as empty.
size_kib() { # PATH...
    { du -Dcsk --apparent-size --exclude '.before-restore*' -- "$@" 2>/dev/null || :; } | tail -n 1 | cut -f 1
}

# In an inner archive, the headers and padding of a file take up to 2 KiB.
packed_kib() { # DIRECTORY
    local files
    files=$({ du -Dcs --inodes --exclude '.before-restore*' -- "$1" 2>/dev/null || :; } | tail -n 1 | cut -f 1)
    echo $(($(size_kib "$1") + 2 * files))
}

has_space() { # PATH KIB
    [ "$(free_kib "$1")" -ge "$2" ]
}

describe_shortage() { # PATH KIB
    echo "$1 needs $(($2 / 1024 + 1)) MiB of free space, but has $(($(free_kib "$1") / 1024)) MiB"
}

# Shows the output of a command only if the command fails.
quietly() { # COMMAND...
    local output
    output=$("$@") && return
    [ -z "$output" ] || echo "$output" >&2
    return 1
}

# Moves files into a new directory, and prints its name unless there was nothing to move. The new
# directory is within the old one, which may be a mount point. .Filesystem_status is Pacemaker's.
set_aside() { # WRITER DIRECTORY FILE...
    local writer=$1 directory=$2 file aside=''
    for file in "${@:3}"; do
        case ${file##*/} in .before-restore* | lost+found | .Filesystem_status) continue ;; esac
        exists "$file" || continue
        [ -n "$aside" ] || aside=$(run_as "$writer" mktemp -d "$directory/.before-restore-$NOW.XXX") || return
        run_as "$writer" mv "$file" "$aside" || return
    done
    echo "$aside"
}
