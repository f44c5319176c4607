# SPDX-License-Identifier: Apache-2.0
# Takes the programs over from Pacemaker for a restore, and hands them back. Stopping the resource groups
# would unmount the disks that the restore needs, so the cluster is put into maintenance mode instead.

mta_resource='' # stays empty unless Pacemaker manages this x400d

is_clustered() {
    [ -n "$mta_resource" ]
}

# Prints the IDs of resources. It queries a copy of the cluster's configuration, so that a failed request
# to the cluster is not mistaken for an empty answer.
find_resources() { # XPATH-CONDITION
    local element pattern='<primitive.* id="([^"]*)"'
    while read -r element; do
        [[ ! $element =~ $pattern ]] || echo "${BASH_REMATCH[1]}"
    done < <(CIB_file=$WORK/cib.xml cibadmin -Q --no-children --xpath "//primitive[$1]" 2>/dev/null)
}

find_cluster() {
    local parameter="instance_attributes/nvpair[@name='config']"
    grep -qs 'provider="x400d"' /var/lib/pacemaker/cib/cib.xml || return 0
    [ "$(crm_node -q)" = 1 ] || refuse "Pacemaker must be running on this node, with quorum"
    cibadmin -Q >"$WORK/cib.xml"
    mta_resource=$(find_resources "@provider='x400d' and @type='x400d' and
        ($parameter/@value='$CONFIG' or (not($parameter) and '$CONFIG'='$SYSTEM_CONFIG'))")
}

is_cluster_resource() { # UNIT
    is_clustered || return
    local has_name="[.='$1' or .='$1.service']"
    [ "$1" = x400d ] || [ -n "$(find_resources "(@class='systemd' and @type$has_name) or
        (@provider='x400d' and instance_attributes/nvpair[@name='unit']/@value$has_name)")" ]
}

# Prints the Filesystem resources that are mounted at or above the units' state directories.
disks_of() { # UNIT...
    local unit
    for unit; do
        find_resources "@type='Filesystem' and instance_attributes/nvpair[@name='directory' and
            (@value='${STATE[$unit]}/' or starts-with('${STATE[$unit]}/', concat(@value, '/')))]"
    done | sort -u
}

nodes_running() { # RESOURCE
    crm_resource -Q --locate -r "$1" 2>/dev/null
}

# Mounting a disk that another node may still have mounted would destroy its file system.
require_local_disks() { # UNIT...
    local resource nodes
    [[ $(crm_mon -1 --output-as=xml) != *'unclean="true"'* ]] || fail "cannot restore while a node is waiting to be fenced"
    for resource in $(disks_of "$@") "$mta_resource"; do
        nodes=$(nodes_running "$resource")
        [ -z "$nodes" ] || grep -qxF "$(crm_node -n)" <<<"$nodes" ||
            fail "$resource is running on $nodes; run the restore on that node"
    done
}

await_cluster() {
    crm_resource --wait --timeout 300s
}

# If Pacemaker has given up on the groups, as it does with a ruined store, no node has the disks mounted.
take_over_from_cluster() { # UNIT...
    local disk
    [ "$(crm_attribute -q -G -n maintenance-mode -d false)" = true ] || remember_to_resume maintenance-mode
    crm_attribute -n maintenance-mode -v true
    await_cluster
    require_local_disks "$@"
    for disk in $(disks_of "$@"); do
        [ -z "$(nodes_running "$disk")" ] || continue
        crm_resource --force-start -r "$disk" >/dev/null || fail "$disk cannot be mounted"
        crm_resource --refresh --force -r "$disk" >/dev/null
    done
}

stop_clustered_mta() {
    crm_resource --force-stop --force -r "$mta_resource" >/dev/null || fail "x400d could not be stopped"
}

# The refresh keeps Pacemaker from counting the programs that we stopped as failures. Maintenance mode
# ends only if a restore switched it on.
hand_back_to_cluster() { # LINES-OF-THE-MARKER
    crm_resource --refresh >/dev/null
    await_cluster
    grep -qx maintenance-mode <<<"$1" || return 0
    crm_attribute -n maintenance-mode -D >/dev/null
    await_cluster
}

require_clustered_mta_running() {
    [ -n "$(nodes_running "$mta_resource")" ] || fail "Pacemaker has not started x400d: see crm_mon -1"
}
