# SPDX-License-Identifier: Apache-2.0
# "x400-backup restore-mailbox". It starts a second x400d on a temporary copy of the saved store, in
# inquiry mode so that no mail is sent. x400ctl then copies the missing entries to the running MTA.

inquiry_pid=''

finish_mailbox_restore() {
    if [ -n "$inquiry_pid" ]; then
        kill "$inquiry_pid" 2>/dev/null || :
        wait "$inquiry_pid" || :
    fi
    stop_remover
}

# Prints nothing for an empty value.
print_yaml_key() { # KEY VALUE
    [ -z "$2" ] || echo "$1: '${2//\'/\'\'}'"
}

# The socket is in the store, which is the only directory that the daemon's user may write to.
write_scratch_node_file() { # STORE USER [SERVER]
    chmod 711 "$SCRATCH"
    {
        print_yaml_key store "$1"
        print_yaml_key socket "$SCRATCH/db/ctl"
        print_yaml_key user "$2"
        print_yaml_key server "${3:-}"
        echo 'log: [{to: stderr, level: error}]'
    } >"$SCRATCH/node.yaml"
}

start_inquiry() { # DIRECTORY
    # In a session of its own, the daemon survives Ctrl-C, so x400ctl can finish the current entry.
    setsid x400d -c "$1/node.yaml" --restore - ${FORCE:+--force} --inquiry <"$WORK/x400d.backup" >"$1/log" 2>&1 {REMOVER_PIPE}>&- &
    inquiry_pid=$!
    until x400ctl --socket "$1/db/ctl" --json status >/dev/null 2>&1; do
        if ! kill -0 "$inquiry_pid" 2>/dev/null; then
            cat "$1/log" >&2
            refuse "x400d cannot open the store in the backup"
        fi
        sleep 0.2
    done
}

restore_mailbox() { # FILE MAILBOX
    local site socket
    site=$(describe_mta "$CONFIG")
    socket=$(values_of socket <<<"$site")
    [ -n "$socket" ] || fail "the configuration in $CONFIG cannot be read"
    x400ctl --socket "$socket" --json status >/dev/null || refuse "x400d must be running"
    trap finish_mailbox_restore EXIT
    unpack_archive "$1"
    has_part x400d || refuse "$1 does not contain the store"
    [ "${KIND[x400d]}" = store ] ||
        refuse "a PostgreSQL dump must first be loaded into a spare database; see restore-mailbox in x400-backup(8)"
    require_temporary_space "$(size_kib "$WORK/x400d.backup")"
    SCRATCH=$(make_temporary_directory "$TEMP")
    remove_at_exit "$SCRATCH"
    write_scratch_node_file "$SCRATCH/db" "$(values_of user <<<"$site")" "$(values_of server <<<"$site")"
    start_inquiry "$SCRATCH"
    x400ctl --socket "$socket" mailbox restore --from-socket "$SCRATCH/db/ctl" ${FORCE:+--force} "${MAILBOX_OPTIONS[@]}" -- "$2"
}
