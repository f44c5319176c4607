# SPDX-License-Identifier: Apache-2.0
# What the demos need: the programs, a scratch directory, and MTAs that end with the script.
# shellcheck shell=sh disable=SC2034 # the demos use these variables
if [ $# -gt 0 ]; then
    build=$(cd "$1" && pwd)
    x400d=$build/src/prog/x400d/x400d
    x400ctl=$build/src/prog/x400ctl/x400ctl
    x400admin=$build/src/prog/x400-admin/x400-admin
    x400gw=$build/src/prog/x400gw/x400gw
    x400load=$build/src/prog/x400load/x400load
else
    PATH=$PATH:/usr/local/sbin:/usr/sbin
    x400d=$(command -v x400d)
    x400ctl=$(command -v x400ctl)
    x400admin=x400-admin
    x400gw=x400gw
    x400load=x400load
    build=
fi
export X400_IGNORE_DISK_SIZE=1 # A demo needs little space, so a nearly full disk is no fault.
here=$(cd "$(dirname "$0")" && pwd)
scratch=$(mktemp -d "${TMPDIR:-/tmp}/x400-demo.XXXXXX")
port=$(shuf -i 20000-29999 -n 1)
ann="/G=Ann/S=Smith/O=London/PRMD=ACME/ADMD= /C=GB/"
bob="/G=Bob/S=Martin/O=Paris/PRMD=BISTRO/ADMD= /C=FR/"
daemons=
export COLUMNS=96 # of what x400ctl prints, which is indented
patience=200 # tenths of a second

finish() {
    status=$?
    for pid in $daemons; do
        kill "$pid" 2>/dev/null || true
        wait "$pid" 2>/dev/null || true
    done
    if [ $status -ne 0 ]; then
        echo "The demo failed. MTA logs:"
        tail -n 20 "$scratch"/*/log
    fi
    # The logs are about to go, and such a line says that this machine's libraries are new to us.
    grep -rhs --include='*log' 'refused system call' "$scratch" || true
    rm -rf "$scratch"
    exit $status
}
trap finish EXIT
trap 'exit 130' INT TERM

ctl() { # MTA COMMAND...
    mta=$1
    shift
    "$x400ctl" --socket "$scratch/$mta/control" "$@"
}
say() {
    printf '\n== %s\n' "$*"
}
# Shows the command as a user would type it, and its output; keeps the output in the file "shown".
show() { # MTA COMMAND...
    mta=$1
    shift
    printf '%s$ x400ctl' "$mta"
    for word in "$@"; do
        case $word in
        *[!A-Za-z0-9/=_.:-]*) printf ' "%s"' "$word" ;;
        *) printf ' %s' "$word" ;;
        esac
    done
    printf '\n'
    ctl "$mta" --brief "$@" >"$scratch/shown"
    sed '/^$/d; s/^/    /' "$scratch/shown"
}
# The same for any line of the shell.
types() { # WHO LINE
    printf '%s$ %s\n' "$1" "$2"
    eval "$2" >"$scratch/shown" 2>&1 || { cat "$scratch/shown" && false; }
    fold -s -w "$COLUMNS" "$scratch/shown" | sed '/^$/d; s/^/    /'
}
# Runs a command every tenth of a second until it succeeds.
until_true() {
    tries=$patience
    until "$@" >/dev/null 2>&1; do
        tries=$((tries - 1))
        [ $tries -gt 0 ] || return 1
        sleep 0.1
    done
}
configure() { # MTA STORE [LINE OF THE NODE FILE], and the site file as input
    mkdir "$scratch/$1"
    cat >"$scratch/$1/site.yaml"
    cat >"$scratch/$1/node.yaml" <<END
node-name: $1
store: $2
socket: $scratch/$1/control
seed: $scratch/$1/site.yaml
log: [{to: stderr, level: info}]
${3:-}
END
}
start() { # MTA
    "$x400d" -c "$scratch/$1/node.yaml" </dev/null >"$scratch/$1/log" 2>&1 &
    daemons="$daemons $!"
    until_true ctl "$1" status
}
launch() { # MTA [LINE OF THE NODE FILE]
    sed "s/@PORT@/$port/" "$here/$1.yaml" | configure "$1" "$scratch/$1/store" "${2:-}"
    start "$1"
}
