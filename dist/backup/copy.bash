# SPDX-License-Identifier: Apache-2.0
# "x400-backup copy". PostgreSQL replicates the store to a second site, and this command takes the rest there:
# a partial backup of the companion services, and the keys that x400d needs before anything is restored.
#
# While the timer is in use, each run tells x400d by when the next copy must have succeeded. So a single
# failure raises no alert, and a timer that has stopped does (src/management/attention/watch/backups.c).
# shellcheck disable=SC2034  # Other modules use these variables.

next_copy_file=${RUNTIME_DIRECTORY:-/run/x400-backup}/next-copy # has the uptime at which a copy is due
timer_s=300       # the pause of x400-backup-copy.timer
rest_per_second=4 # Copies take at most a fifth of the time, however large the state is.
missed_copies=3   # The alert is raised when so many have not succeeded.
standby=''

# Unlike the time of day, this never jumps.
uptime_s() {
    local uptime
    read -r uptime _ </proc/uptime
    echo "${uptime%.*}"
}

# The seconds from the end of one copy to the earliest start of the next.
rest_after() { # SECONDS-THAT-THE-COPY-TOOK
    local rest=$((${EVERY:-0} * 60))
    [ "$rest" -ge $((rest_per_second * $1)) ] || rest=$((rest_per_second * $1))
    echo "$rest"
}

alarm_after() { # SECONDS-THAT-THE-COPY-TOOK
    local timer_runs=$((($(rest_after "$1") + timer_s - 1) / timer_s))
    [ "$timer_runs" != 0 ] || timer_runs=1
    echo "$((missed_copies * (timer_runs * timer_s + $1)))s"
}

# A copy by hand on a site without the timer has no successor that could be overdue.
is_scheduled() {
    [ -n "$EVERY" ] || { has_systemd && systemctl -q is-active x400-backup-copy.timer; }
}

is_copy_due() {
    [[ -z $EVERY || ! -s $next_copy_file ]] || [ "$(uptime_s)" -ge "$(<"$next_copy_file")" ]
}

# After a copy by hand, the timer copies at its next run, because only the timer knows its interval.
plan_next_copy() { # SECONDS-THAT-THE-COPY-TOOK
    if [ -z "$EVERY" ]; then
        [ ! -e "$next_copy_file" ] || rm "$next_copy_file"
        return
    fi
    mkdir -p "${next_copy_file%/*}"
    echo $(($(uptime_s) + $(rest_after "$1"))) >"$next_copy_file"
}

# ---- the standby host --------------------------------------------------------------------------------

# A line that drops all packets ends the command after two minutes, but a slow one never does. Every command
# first makes sure that the other host has not taken over, because its files would then be the newer ones.
on_standby() { # SHELL-COMMAND
    local output status=0 exit_active=75
    output=$(ssh -o BatchMode=yes -o ConnectTimeout=60 -o ServerAliveInterval=30 -o ServerAliveCountMax=4 "$standby" \
        "if systemctl -q is-enabled x400d || systemctl -q is-active x400d; then exit $exit_active; fi
        umask 077; $1" 2>&1) || status=$?
    [ "$status" != 0 ] || return 0
    [ "$status" != "$exit_active" ] || output='x400d is enabled or running there, so it is not a standby'
    output=${output//$'\r'/}
    fail "the copy to $standby failed: ${output:-ssh exited with status $status}"
}

# zstd rejects a stream that is cut short or altered, so only a whole file replaces the previous one. The other end
# of a broken connection may still be waiting for data. Its draft is removed, so that it cannot replace this copy.
send_file() { # FILE PATH-ON-THE-STANDBY
    local directory=${2%/*} draft=$2.new-$NOW-$$
    on_standby "mkdir -p ${directory@Q} && rm -f ${2@Q}.new-* && zstd -dcq >${draft@Q} && sync ${draft@Q} &&
        mv -T ${draft@Q} ${2@Q} && sync ${directory@Q} || { rm -f ${draft@Q}; exit 1; }" < <(zstd -cq -1 <"$1")
}

# The node file has the name and the database server of this host. The files are extracted beside the live ones
# and then linked into place, so that a full disk or a power failure cannot leave half a key. A link there stays
# unless its target is outdated, because a tool may renew that target. The node file of a retired service is
# renamed, because every backup there would fail without its state.
send_configuration() { # DIRECTORY
    local archive=$1/other-configuration.tar new=.x400-backup.incoming unit node_files=''
    for unit in "${COMPANIONS[@]}"; do node_files+=" $(printf %q "$(basename "${NODE_FILE[$unit]}" .yaml)")*.yaml"; done
    pack "$WORK/.configuration" -C "$CONFIG_DIR" --dereference --hard-dereference --anchored --exclude "./${CONFIG##*/}" \
        --exclude './unfinished-restore*' --exclude './.x400-backup.*' . ||
        fail "the copy to $standby failed: $CONFIG_DIR cannot be read"
    send_file "$WORK/.configuration" "$archive"
    on_standby "set -e; mkdir -p ${CONFIG_DIR@Q}; cd ${CONFIG_DIR@Q}; rm -rf $new; mkdir $new
        tar -C $new --acls -xpf ${archive@Q}; sync -f $new
        find . -type l | while IFS= read -r f; do [ -e $new/\"\$f\" ] || continue
            if diff -r \"\$f\" $new/\"\$f\" >/dev/null 2>&1 || { [ -f \"\$f\" ] && [ \"\$f\" -nt $new/\"\$f\" ]; }
            then rm -r $new/\"\$f\"; else rm \"\$f\"; fi; done
        for f in $node_files; do [ ! -e \"\$f\" ] || [ -e $new/\"\$f\" ] || mv \"\$f\" \"\$f.retired\"; done
        cp -alfT $new .; rm -r $new ${archive@Q}; sync -f ." </dev/null
}

# ---- the command -------------------------------------------------------------------------------------

finish_copy() { # EXIT-STATUS
    finish_save "$1"
    if [[ $1 != 0 && -z $FULL ]] && is_scheduled; then
        report_failure "$1" --copy-alarm "$(alarm_after 0)"
    fi
}

require_no_restore() {
    [ ! -e "$CONFIG_DIR/unfinished-restore" ] || fail "the copy to $standby failed: a restore is unfinished"
}

copy_full_backup() { # DIRECTORY
    local file newest=''
    for file in "$1"/site-????????T??????Z.tar; do
        [[ $file > $1/site-$NOW.tar ]] || newest=$file
    done
    [ -n "$newest" ] || fail "the copy to $standby failed: $1 has no full backup"
    send_file "$newest" "$1/other-site.tar"
}

# A copy that began while the services were running must not overtake the last one of a planned switch.
# The lock stays until the script exits.
copy_services() { # DIRECTORY
    local lock began took
    exec {lock}<"$CONFIG_DIR"
    flock "$lock"
    began=$(uptime_s)
    require_no_restore
    on_standby true </dev/null
    mkdir -p "$1" || fail "the copy to $standby failed: cannot create $1"
    make_backup "$1/services.tar"
    require_no_restore
    send_file "$1/services.tar" "$1/other-services.tar"
    send_configuration "$1"
    took=$(($(uptime_s) - began))
    plan_next_copy "$took"
    ! is_scheduled || ctl backup - --copy-alarm "$(alarm_after "$took")" ||
        warn 'the copy has succeeded, but could not be reported to x400d'
    echo "Copied to $standby in $took s: $(paste -sd ' ' "$WORK/partial")"
}

copy() { # HOST [DIRECTORY]
    local directory
    standby=$1 directory=$(realpath -sm -- "${2:-$BACKUP_DIRECTORY}")
    is_copy_due || return 0
    [ -n "$FULL" ] || NAMED_PARTS=(files services)
    take_inventory
    has_mta || fail "nothing was copied: $CONFIG does not exist"
    trap 'finish_copy $?' EXIT
    trap 'fail "x400-backup was terminated"' TERM
    [[ $standby == [!-]* ]] || fail 'no standby host is specified; for the timer, set OTHER in /etc/default/x400-site'
    command -v zstd >/dev/null || fail "the copy to $standby failed: zstd is not installed"
    if [ -n "$FULL" ]; then
        copy_full_backup "$directory"
    else
        copy_services "$directory"
    fi
}
