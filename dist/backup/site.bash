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
NAMED_PARTS=()    # from the command line
FORMER_NODE=''    # during a restore, the name of the node that is set up on this host
OWN_NODE=''       # the same, if that node and the saved one are active/active nodes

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

# ---- the parts on the command line -------------------------------------------------------------------

names_word() { # WORD
    [[ " ${NAMED_PARTS[*]} " == *" $1 "* ]]
}

is_named() { # PART
    if names_word "$1" || names_word all; then
        return 0
    fi
    names_word services && [[ $1 != x400d && $1 != files ]]
}

is_chosen() { # PART
    [ ${#NAMED_PARTS[@]} = 0 ] || is_named "$1"
}

stands_for_several_parts() { # WORD
    [[ $1 == all || $1 == services ]]
}

# ---- node files other than those in the inventory ----------------------------------------------------

values_of() { # KEY; reads a description
    sed -n "s/^$1\t//p"
}

# Prints the inventory lines of x400d alone, or nothing if x400d cannot use the file.
describe_mta() { # NODE-FILE
    { x400d -c "$1" --list-site || :; } | sed -n '/^\(database\|folder\)\t/,$!p'
}

# Prints the inventory lines of a site that has only this file, and a line "state" with the directory.
describe_companion() ( # UNIT NODE-FILE
    local site link
    site=$(mktemp -d "$WORK/.site.XXX") link=$site/${NODE_FILE[$1]##*/}
    ln -s "$2" "$link"
    x400d -c "$site/node.yaml" --inventory >"$site/inventory" || return
    cat "$site/inventory"
    { grep -F $'\t'"$link"$'\t' "$site/inventory" || :; } | sed 's/.*\t/state\t/'
)

# Each node of an active/active cluster has its own name and files, and may restore from another's backup.
find_own_node() {
    local description
    [ -e "$CONFIG" ] || return 0
    description=$(describe_mta "$CONFIG" 2>/dev/null)
    FORMER_NODE=$(values_of node <<<"$description")
    [[ ${KIND[x400d]} != postgresql || -z $(values_of postgresql <<<"$description") ]] || OWN_NODE=$FORMER_NODE
}

is_backup_of_other_node() {
    [[ -n $OWN_NODE && $OWN_NODE != "$(setting x400d node)" ]]
}

# ---- the site ----------------------------------------------------------------------------------------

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
