# SPDX-License-Identifier: Apache-2.0
# Reads the inventory of the site: the tab-separated lines of "x400d --inventory", which x400d(8)
# describes. A restore reads the copy in the archive, which may come from an older release.
# shellcheck disable=SC2034  # Other modules use these variables.

# These are indexed by the name of the systemd unit. The kind of x400d is store (SQLite), postgresql, or
# elsewhere (this host has no MTA). The kind of a companion service is database or folder.
declare -A KIND=() PROGRAM=() NODE_FILE=() STATE=()
COMPANIONS=()     # all units except x400d
PATHS=()          # every path in the configuration, including directories and sockets
REQUIRED_FILES=() # the paths that must exist as files
DROP_MAILBOXES=0  # the number of mailboxes that have drop folders on any host

declare -A GATEWAY_HOSTS=() # the host of each gateway of the site, indexed by its MTA name
declare -A settings=()

read_inventory() { # reads standard input
    local unit=x400d key value program node_file state name host
    while IFS=$'\t' read -r key value; do
        case $key in
        store | postgresql | elsewhere | database | folder)
            IFS=$'\t' read -r unit program node_file state <<<"$value"
            KIND[$unit]=$key PROGRAM[$unit]=$program NODE_FILE[$unit]=$node_file STATE[$unit]=$state
            [ "$unit" = x400d ] || COMPANIONS+=("$unit")
            ;;
        gateway)
            IFS=$'\t' read -r name host <<<"$value"
            GATEWAY_HOSTS[$name]=${host:-its host}
            ;;
        path) PATHS+=("$value") ;;
        file) REQUIRED_FILES+=("$value") ;;
        drop-mailbox) DROP_MAILBOXES=$((DROP_MAILBOXES + 1)) ;;
        *) settings[$unit $key]=${settings[$unit $key]:-$value} ;; # These follow the line of their unit.
        esac
    done
    [ -n "${KIND[x400d]:-}" ] || fail "the configuration in $CONFIG cannot be read"
    CONFIG=${NODE_FILE[x400d]}
    CONFIG_DIR=${CONFIG%/*}
}

# Prints an empty line if the unit does not have the setting.
setting() { # UNIT KEY
    echo "${settings[$1 $2]:-}"
}

has_mta() {
    [ "${KIND[x400d]}" != elsewhere ]
}

# The default directories and the units belong to the installed site, not to a test site on the same host.
is_installed_site() {
    [ "$CONFIG" = "$SYSTEM_CONFIG" ]
}

has_systemd() {
    is_installed_site && [ -d /run/systemd/system ]
}

ctl() { # ARGUMENT...
    x400ctl --socket "$(setting x400d socket)" "$@"
}
