# SPDX-License-Identifier: Apache-2.0
# Chooses among the installed versions of PostgreSQL's client programs. pg_dump must not be older than the
# server, and pg_restore not older than the pg_dump that wrote the dump. The version in PATH is often the
# distribution's, while a newer one is installed next to it.
# shellcheck disable=SC2034  # Other modules use these variables.

CLIENT_PROBLEM='' # the cause and the fix, after one of the use_... functions has failed

# Prints nothing if the version cannot be determined.
major_version_of() { # PROGRAM
    local pattern='\(PostgreSQL\) ([0-9]+)'
    [[ ! $("$1" --version 2>/dev/null) =~ $pattern ]] || echo "${BASH_REMATCH[1]}"
}

# Puts a directory with a suitable version at the front of PATH, unless PATH has one. The whole directory
# is used, because psql must understand the output of pg_restore.
use_client() { # PROGRAM LOWEST-MAJOR-VERSION
    local program version
    for program in $(command -v "$1") /usr/lib/postgresql/*/bin/"$1" /usr/pgsql-*/bin/"$1" \
        /usr/lib{,64}/postgresql[0-9]*/bin/"$1"; do
        version=$(major_version_of "$program")
        [ "${version:-$2}" -ge "$2" ] || continue
        [ "$program" = "$(command -v "$1")" ] || PATH=${program%/*}:$PATH
        return 0
    done
    return 1
}

describe_old_client() { # PROGRAM NEEDED-MAJOR-VERSION WHAT-IT-CANNOT-DO
    local version advice="install the client programs of PostgreSQL $2 or later (postgresql-client-$2 on Debian)"
    version=$(major_version_of "$1")
    CLIENT_PROBLEM="$1 is not installed; $advice"
    [ -z "$version" ] || CLIENT_PROBLEM="$1 $version is too old to $3; $advice"
}

use_psql() {
    use_client psql 0 && return
    CLIENT_PROBLEM='psql is not installed; install the client programs of PostgreSQL (postgresql-client on Debian)'
    return 1
}

# If the server cannot be reached, pg_dump reports why.
use_pg_dump() {
    local number major
    use_psql || return
    number=$(sql -c 'SHOW server_version_num' 2>/dev/null) || return 0
    major=$((number / 10000))
    use_client pg_dump $major && return
    describe_old_client pg_dump $major "back up PostgreSQL $major"
    return 1
}

# The header of a dump ends with the versions of the server and of pg_dump.
version_of_dump() { # FILE
    head -c 256 <(decompress "$1" 2>/dev/null) | LC_ALL=C tr -c '[:print:]' '\n' |
        sed -nE 's/^([0-9]{2})(\.[0-9]|beta|rc|devel).*/\1/p' | sort -n | tail -n 1
}

# Not every version changes the format, so an older pg_restore is accepted if it can read the dump.
use_pg_restore() { # DUMP
    local major
    if is_zstd "$1" && ! command -v zstd >/dev/null; then
        CLIENT_PROBLEM='the dump is compressed with zstd, which is not installed; install the package zstd'
        return 1
    fi
    major=$(version_of_dump "$1")
    use_client pg_restore "${major:-0}" && return
    pg_restore -l < <(decompress "$1" 2>/dev/null) &>/dev/null && return
    describe_old_client pg_restore "${major:-15}" "read a dump of pg_dump $major"
    return 1
}
