# SPDX-License-Identifier: Apache-2.0
# Writes, verifies and unpacks the archive. It is a plain tar file with these members:
#
#   site           the inventory (site.bash)
#   enabled        the units that were enabled or running; up to release 0.5.0, only the enabled ones
#   stamp          a unique name for this backup, which is also appended to backups.txt in each state
#   files.tar      configuration files, keys and certificates, all as regular files
#   links          those of them that were symbolic links: pairs of path and target, each ending in NUL;
#                  archives of release 0.4.0 do not have this member
#   x400d.backup   the store, as from "x400ctl backup"; for PostgreSQL, a dump in the custom format, which
#                  is compressed with zstd; by pg_dump itself up to release 0.7.0, or if zstd is missing
#   UNIT.tar       the state directory of a companion service, without its database
#   UNIT.backup    the database of a gateway
#   UNIT.files-in, UNIT.files-out   tar archives of the directories of an AFTN channel
#   partial        only in a backup of chosen parts: their names
#   unsaved        only in an incomplete archive: the units that could not be saved
#   SHA256SUMS     the checksums of all other members

# Creates or extends an inner archive. x400drop needs the nanoseconds of the POSIX format.
# Status 1 only means that a file changed meanwhile, as happens while an application is writing it.
write_tar() { # TAR-ARGUMENT...
    tar --format=posix --acls --warning=none "$@" || [ $? = 1 ]
}

read_back() { # ARCHIVE
    tar -tf "$1" >/dev/null
}

pack() { # ARCHIVE TAR-ARGUMENT...
    write_tar -cf "$@" && read_back "$1"
}

# Prints the contents of a file that may be compressed with zstd.
decompress() { # FILE
    if is_zstd "$1"; then
        zstd -dcq <"$1"
    else
        cat -- "$1"
    fi
}

is_zstd() { # FILE
    starts_with "$1" $'\x28\xb5\x2f\xfd'
}

# Extracts an inner archive, but leaves the mode and owner of the directory itself unchanged.
extract() { # WRITER DIRECTORY ARCHIVE TAR-ARGUMENT...
    run_as "$1" tar -C "$2" --acls --strip-components=1 --anchored -xp "${@:4}" <"$3"
}

# Estimates the disk space of an inner archive's members. Each small file occupies a whole block.
extracted_kib() { # ARCHIVE [MEMBER...]
    local size total=0
    while read -r _ _ size _; do
        [[ ! $size =~ ^[0-9]+$ ]] || total=$((total + size / 1024 + 4))
    done < <(tar --numeric-owner -tvf "$@")
    echo "$total"
}

has_part() { # PART
    [ -e "$WORK/$1.tar" ] || [ -e "$WORK/$1.backup" ]
}

is_partial_archive() { # FILE
    tar -t partial <"$1" &>/dev/null
}

# Writes a draft, which is flushed, dropped from the page cache, and compared with the members. Large records
# halve the time that tar takes.
write_archive() { # FILE, or - for standard output
    local sums draft=$WORK/.archive records=--record-size=128K
    # On some systems, only openssl uses the processor's SHA instructions, and is three times as fast.
    sums=$(cd "$WORK" && openssl dgst -sha256 -r -- * 2>/dev/null) || sums=$(cd "$WORK" && sha256sum -- *)
    echo "$sums" >"$WORK/SHA256SUMS"
    if [ "$1" = - ]; then
        (cd "$WORK" && tar -c -- *)
        return
    fi
    (cd "$WORK" && tar $records -cf "$draft" -- * && sync "$draft") || fail "$1 could not be written"
    dd if="$draft" iflag=nocache count=0 status=none || :
    (cd "$WORK" && tar $records --compare -f "$draft" -- * >&2) ||
        fail "verification failed: the archive differs from the data written; check the disk that holds ${WORK%/*}"
}

name_archive() { # FILE, or - for standard output
    [ "$1" != - ] || return 0
    mv -T "$WORK/.archive" "$1"
    sync "${WORK%/*}"
}

starts_with() { # FILE BYTES
    cmp -s -n "$(printf %s "$2" | wc -c)" -- "$1" <(printf %s "$2")
}

require_temporary_space() { # KIB
    has_space "$TEMP" "$1" || refuse "$(describe_shortage "$TEMP" "$1"); set TMPDIR to another directory"
}

# Creates WORK, puts the members there, and verifies their checksums.
unpack_archive() { # FILE, or - for standard input
    local file=$1 bytes damaged="$1 is damaged, incomplete or not a backup (compressed backups must use gzip)"
    [[ $file == - || -r $file ]] || fail "$file cannot be read"
    WORK=$(make_temporary_directory "$TEMP") || refuse "cannot write to $TEMP; set TMPDIR to another directory"
    remove_at_exit "$WORK"
    if [[ $file == - || ! -f $file ]]; then # A pipe can be read only once.
        file=$WORK/.piped
        cat -- "$1" >"$file" || refuse "$1 cannot be copied to $TEMP"
    fi
    if starts_with "$file" $'\x1f\x8b'; then
        bytes=$(gzip -dc <"$file" | wc -c) || refuse "$damaged"
        require_temporary_space $((bytes / 1024))
        gzip -dc <"$file" >"$WORK/.decompressed"
        file=$WORK/.decompressed
    fi
    if starts_with "$file" store.db; then
        adopt_store_backup "$file"
        return
    fi
    require_temporary_space "$(size_kib "$file")"
    tar -C "$WORK" -x <"$file" || refuse "$damaged"
    (cd "$WORK" && sha256sum --quiet --strict -c SHA256SUMS >&2) || refuse "$damaged"
    rm -f "$WORK/.piped" "$WORK/.decompressed"
    read_inventory <"$WORK/site"
}

# A file from "x400ctl backup" has only the store, and x400d checks it. The present node file says
# where it goes.
adopt_store_backup() { # FILE
    ln -s "$(realpath -- "$1")" "$WORK/x400d.backup"
    x400d -c "$CONFIG" --list-site >"$WORK/site"
    read_inventory <"$WORK/site"
    [ "${KIND[x400d]}" = store ] ||
        refuse "this is a backup of an SQLite store, but $CONFIG uses PostgreSQL"
}
