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
start_inquiry() { # DIRECTORY SITE-DESCRIPTION
    chmod 711 "$1"
    {
        print_yaml_key store "$1/db"
        print_yaml_key socket "$1/db/ctl"
        print_yaml_key user "$(values_of user <<<"$2")"
        print_yaml_key server "$(values_of server <<<"$2")"
        echo 'log: [{to: stderr, level: error}]'
    } >"$1/node.yaml"
    # In a session of its own, the daemon survives Ctrl-C, so x400ctl can finish the current entry.
    setsid x400d -c "$1/node.yaml" --restore - ${FORCE:+--force} --inquiry <"$WORK/x400d.backup" >"$1/log" 2>&1 {REMOVER_PIPE}>&- &
    inquiry_pid=$!
    until x400ctl --socket "$1/db/ctl" --json status >/dev/null 2>&1; do
        if ! kill -0 "$inquiry_pid" 2>/dev/null; then
            cat "$1/log" >&2
            fail "nothing was restored: x400d cannot open the store in the backup"
        fi
        sleep 0.2
    done
}

restore_mailbox() { # FILE MAILBOX
    local site socket directory
    site=$(describe_mta "$CONFIG")
    socket=$(values_of socket <<<"$site")
    [ -n "$socket" ] || fail "the configuration in $CONFIG cannot be read"
    x400ctl --socket "$socket" --json status >/dev/null || fail "nothing was restored: x400d must be running"
    WORK=$(make_temporary_directory "$TEMP") || fail "cannot write to $TEMP; set TMPDIR to another directory"
    remove_at_exit "$WORK"
    trap finish_mailbox_restore EXIT
    unpack_archive "$1"
    has_part x400d || fail "nothing was restored: $1 does not contain the store"
    [ "${KIND[x400d]}" = store ] ||
        fail "nothing was restored: a PostgreSQL dump must first be loaded into a spare database; see restore-mailbox in x400-backup(8)"
    require_temporary_space "$(size_kib "$WORK/x400d.backup")"
    directory=$(make_temporary_directory "$TEMP")
    remove_at_exit "$directory"
    start_inquiry "$directory" "$site"
    x400ctl --socket "$socket" mailbox restore --from-socket "$directory/db/ctl" "${MAILBOX_OPTIONS[@]}" -- "$2"
}
