# SPDX-License-Identifier: Apache-2.0
# Stops and starts the programs for a restore.
#
# While a restore is in progress, the marker file "unfinished-restore" keeps x400d and the units from
# starting on half a site. It lists what has to be resumed at the end, so that a second run can do that
# if the first is interrupted. If only companion services are being restored, a second file with the suffix
# ".spares-x400d" lets x400d start, so that a failed move of a gateway cannot disable a cluster node.
# shellcheck disable=SC2034  # Other modules use these variables.

MARKER=''          # its path, for as long as this run holds it
WAS_INTERRUPTED='' # An earlier run has left the marker behind.

# The descriptor, and with it the lock, stays open until the script exits.
create_marker() {
    local path=$CONFIG_DIR/unfinished-restore lock
    [ ! -e "$path" ] || WAS_INTERRUPTED=yes
    [ -n "$WAS_INTERRUPTED" ] || is_mta_affected || touch "$path.spares-x400d"
    exec {lock}>>"$path"
    flock -n "$lock" || fail "another restore is in progress"
    ! is_mta_affected || rm -f "$path.spares-x400d"
    MARKER=$path
    sync "$MARKER" "$CONFIG_DIR"
}

remember_to_resume() { # UNIT, or maintenance-mode
    echo "$1" >>"$MARKER"
    sync "$MARKER"
}

stop_programs() { # UNIT...
    local unit
    ! is_clustered || take_over_from_cluster "$@"
    for unit; do
        if is_clustered && [ "$unit" = x400d ]; then
            stop_clustered_mta
        elif has_systemd && [ "$(systemctl is-active "$unit")" != inactive ]; then
            remember_to_resume "$unit"
            systemctl stop "$unit"
        fi
    done
}

start_programs() {
    local unit remembered
    remembered=$(sort -u "$MARKER")
    rm -f "$MARKER" "$MARKER.spares-x400d"
    sync "$CONFIG_DIR"
    MARKER=''
    if is_clustered && [ -n "$NO_START" ]; then
        echo 'Start the programs with: crm resource refresh; crm maintenance off'
        return
    elif is_clustered; then
        hand_back_to_cluster "$remembered"
    elif [ -n "$NO_START" ] || ! has_systemd; then
        echo 'Start the programs manually'
        return
    fi
    for unit in $remembered; do
        if [ "$unit" != maintenance-mode ] && ! is_cluster_resource "$unit"; then
            systemctl start "$unit" || note_shortfall "$unit could not be started: see systemctl status $unit"
        fi
    done
    ! is_clustered || require_clustered_mta_running
}

# ---- units that start at boot ------------------------------------------------------------------------

# Under Pacemaker no unit is enabled, and x400d does not even run as a unit. So the units that are running
# count too, and x400d counts whenever this host has an MTA.
print_units_in_service() { # UNIT...
    local unit
    has_systemd || return 0
    ! has_mta || echo x400d
    for unit; do
        if systemctl -q is-enabled "$unit" || systemctl -q is-active "$unit"; then
            echo "$unit"
        fi
    done
}

# A restore resumes only what this host ran before, because the saved site may still be live elsewhere. That
# does not protect a host that ran another site, such as a test system, so its units are disabled.
retire_other_site() { # RESTORED-UNIT...
    [[ -n $FORMER_NODE && $FORMER_NODE != "$(setting x400d node)" && -z $OWN_NODE ]] || return 0
    has_mta && has_systemd && ! is_clustered || return 0
    echo "This host was $FORMER_NODE, but the backup is of $(setting x400d node), so the restored services are disabled"
    systemctl -q disable "$@"
    : >"$MARKER"
}

# Archives of Pacemaker clusters up to release 0.5.0 list only the timers, but an MTA is always meant to run.
list_units_out_of_service() { # RESTORED-UNIT...
    local unit needed=() unused=()
    has_systemd || return 0
    for unit in "$@" $(! is_wanted files || grep -s '\.timer$' "$WORK/enabled"); do
        if is_cluster_resource "$unit" || { systemctl -q is-active "$unit" && systemctl -q is-enabled "$unit"; }; then
            continue
        elif [ "$unit" = x400d ] || grep -qsxF "$unit" "$WORK/enabled"; then
            needed+=("$unit")
        else
            unused+=("$unit")
        fi
    done
    [ ${#unused[@]} = 0 ] || echo "These services were disabled when the backup was taken: ${unused[*]}"
    [ ${#needed[@]} = 0 ] || echo "Some services are stopped or disabled. To put them into service, make sure that" \
        "no other host runs them, and run: systemctl enable --now ${needed[*]}"
}

# ---- finding programs that still run -----------------------------------------------------------------

are_stopped() { # UNIT...
    local unit users
    for unit; do
        if [ "$unit" = x400d ]; then
            users=$(describe_mta "$CONFIG" 2>/dev/null | values_of holder)
        else
            users=$(x400d -c "$CONFIG" --users-of "$(realpath -m "${STATE[$unit]}")" | paste -sd ,) || return
        fi
        [ -z "$users" ] || report_obstacle "${STATE[$unit]} is in use by $users: stop $unit first" || return
    done
}
