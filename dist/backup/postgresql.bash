# SPDX-License-Identifier: Apache-2.0
# Saves, verifies and restores a store in PostgreSQL.

schema_name() {
    if [[ ${STATE[x400d]} == *\?schema=* ]]; then
        echo "${STATE[x400d]##*=}"
    else
        echo x400
    fi
}

percent_decode() { # TEXT
    local text=${1//\\/%5c}
    printf %b "${text//%/\\x}"
}

# Prints the NAME=VALUE parameters of the database's URI, one per line.
uri_parameters() {
    local uri
    uri=$(setting x400d address)
    [[ ! $uri =~ ^[^/]*//[^@/]*@(.*) ]] || uri=${BASH_REMATCH[1]} # A password may contain a "?".
    [[ $uri != *\?* ]] || tr '&' '\n' <<<"${uri#*\?}"
}

# Prints the password file and the certificates in the URI, one per line.
database_files() {
    local name value
    while IFS='=' read -r name value; do
        value=$(percent_decode "$value")
        [[ $name == host || $value != /* ]] || echo "$value"
    done < <(uri_parameters)
}

add_database_files() {
    mapfile -t -O ${#REQUIRED_FILES[@]} REQUIRED_FILES < <(database_files)
}

# Returns false if the restore has yet to write a file that is needed to connect.
has_database_files() {
    local path
    ! will_be_written "$CONFIG" || return 1
    while IFS= read -r path; do
        ! will_be_written "$(plain_path "$path")" || return 1
    done < <(database_files)
}

# Runs a client program with the same user and connection settings as x400d. The password is moved to the
# environment, because every user can read a command line.
pg() ( # PROGRAM ARGUMENT...
    local uri parameter query='' tls
    uri=$(setting x400d address) tls=$(setting x400d lowest-tls)
    export PGPASSWORD PGCONNECT_TIMEOUT=10
    if [[ $uri =~ ^([^/]*//[^:@/]*):([^@/]*)(@.*) ]]; then # postgresql://USER:PASSWORD@...
        uri=${BASH_REMATCH[1]}${BASH_REMATCH[3]}
        PGPASSWORD=$(percent_decode "${BASH_REMATCH[2]}")
    fi
    while IFS= read -r parameter; do
        case $parameter in
        '' | schema=*) ;; # libpq does not know this parameter of ours.
        password=*) PGPASSWORD=$(percent_decode "${parameter#*=}") ;;
        sslpassword=*) fail "move sslpassword from $CONFIG to a libpq service file" ;;
        *) query+="$parameter&" ;;
        esac
    done < <(uri_parameters)
    query+="target_session_attrs=read-write${tls:+&ssl_min_protocol_version=$tls}"
    run_as "$(setting x400d user)" env -C / -u HOME "$@" -w -d "${uri%%\?*}?$query"
)

sql() { # [-c STATEMENT]
    pg psql -XAtq -v ON_ERROR_STOP=1 "$@"
}

# Prints nothing if the schema has no tables.
database_kib() {
    sql -c "SELECT sum(pg_table_size(relid))::BIGINT / 1024 FROM pg_stat_user_tables
            WHERE schemaname = '$(schema_name)'"
}

dump_database() { # [OPTION...]
    pg pg_dump -Fc -n "$(schema_name)" "$@"
}

# The compression of pg_dump takes ten times as long as the dump. A dump has the mail as hexadecimal digits,
# on which the default level of zstd takes up to three times as long as level 1, for little gain.
dump_compressed() {
    if command -v zstd >/dev/null; then
        dump_database -Z0 | resume_drop_at_first_byte zstd -cq -1 -T2
    else
        warn 'this backup is slow, because zstd is not installed'
        dump_database | resume_drop_at_first_byte cat
    fi
}

# pg_restore may exit without reading to the end, so the rest is read to have zstd verify its checksum.
print_dump_as_sql() { # [OPTION...]
    decompress "$WORK/x400d.backup" | { pg_restore -f - "$@" && cat >/dev/null; }
}

# ---- saving ------------------------------------------------------------------------------------------

verifiers=() # the processes that verify the database and its dump while the backup continues

# A trial restore would need a second database. Instead the check that follows a restore is run on the live
# database, and the dump is read back. Part of a dump is of no use, so it is not kept.
save_postgresql() {
    if ! use_pg_dump; then
        resume_drop
        return 1
    fi
    (exec {REMOVER_PIPE}>&- && quietly x400d -c "$CONFIG" --check) &
    verifiers+=($!)
    dump_compressed >"$WORK/x400d.backup" && return
    rm -f "$WORK/x400d.backup"
    return 1
}

# The result comes from await_verifiers.
verify_postgresql() {
    use_pg_restore "$WORK/x400d.backup" || return
    (exec {REMOVER_PIPE}>&- && print_dump_as_sql >/dev/null) &
    verifiers+=($!)
}

await_verifiers() {
    local pid status=0
    for pid in "${verifiers[@]}"; do
        wait "$pid" || status=$?
    done
    verifiers=()
    return $status
}

# ---- restoring ---------------------------------------------------------------------------------------

# The server may need a moment to notice that a node has stopped.
await_unused_database() { # NODE-THAT-MAY-STILL-RUN, or an empty string
    local name nodes
    name=x400d/$(schema_name)
    for _ in {1..6}; do
        nodes=$(sql -c "SELECT string_agg(DISTINCT split_part(application_name, ' ', 3), ', ') FROM pg_stat_activity
            WHERE datname = current_database() AND application_name ~ '^${name%/x400} (writer|watcher) '
            AND split_part(application_name, ' ', 3) <> '${1//\'/\'\'}'") || return
        [ -n "$nodes" ] || return 0
        sleep 0.5
    done
    report_obstacle "the database is in use: stop x400d on $nodes first"
}

is_database_kept() { # ITS-SIZE-IN-KIB
    [ -n "$1" ] && ! is_named x400d
}

can_restore_database() { # NODE-THAT-MAY-STILL-RUN
    local size
    use_psql || report_obstacle "$CLIENT_PROBLEM" || return
    size=$(database_kib) || report_obstacle "cannot connect to the database; fix the error above" || return
    ! is_database_kept "$size" || return 0
    use_pg_restore "$WORK/x400d.backup" || report_obstacle "$CLIENT_PROBLEM" || return
    if [ -n "$size" ] && ! use_pg_dump && [ -z "$FORCE" ]; then
        report_obstacle "the existing database must be dumped first, but $CLIENT_PROBLEM, or use --force"
        return
    fi
    await_unused_database "$1"
}

# Prints a single transaction, so that a failure at any point changes nothing.
print_restoring_sql() {
    local schema from until forever=$((~(1 << 63))) revoked="current_setting('x400.revoked')::BYTEA[]"
    schema=$(schema_name) from=$(date -ur "$WORK/stamp" +%FT%TZ)
    # The role may have no right to create its schema or temporary tables, so an existing schema is only emptied,
    # and a setting carries over its revocations of tokens (src/management/tokens/tokens.h), if they can be read.
    echo "BEGIN; SET client_min_messages = error; SET x400.revoked = '{}'; DO \$\$ DECLARE old TEXT; BEGIN
        IF to_regnamespace('\"$schema\"') IS NULL THEN CREATE SCHEMA \"$schema\"; END IF;
        BEGIN PERFORM set_config('x400.revoked', ARRAY(SELECT name FROM \"$schema\".notes WHERE topic = 'token-revoked')::TEXT, false);
        EXCEPTION WHEN OTHERS THEN NULL; END;
        FOR old IN SELECT o.type || ' IF EXISTS ' || o.identity FROM pg_depend, pg_identify_object(classid, objid, 0) o
            WHERE refobjid = to_regnamespace('\"$schema\"') AND o.type IN ('table', 'sequence', 'function') ORDER BY 1 DESC
        LOOP EXECUTE 'DROP ' || old; END LOOP; END \$\$;"
    # A newer pg_restore sets a parameter that servers before version 17 reject.
    print_dump_as_sql --no-owner --no-privileges --no-publications -n "$schema" |
        sed '/^SET transaction_timeout = 0;$/d' || return
    # This note raises the alert, and gives the companion services the period that was lost, even if no
    # node remembers its own commits (src/store/postgresql/node/lost_commits.h). x400d parses its text.
    until=$(date -ud '1 second' +%FT%TZ)
    echo "DELETE FROM \"$schema\".notes WHERE topic IN ('token', 'token-use') AND name = ANY ($revoked);
        INSERT INTO \"$schema\".notes SELECT 'token-revoked', unnest($revoked), $forever, '{}' ON CONFLICT DO NOTHING;
        INSERT INTO \"$schema\".notes (topic, name, until_ms, json) VALUES ('lost-commits', '0', $forever,
        'what the site stored from $from to $until; it was restored')
        ON CONFLICT (topic, name) DO UPDATE SET until_ms = excluded.until_ms, json = excluded.json; COMMIT;"
}

# Dumps the database that is about to be replaced, and prints the name of the file.
save_former_database() { # ITS-SIZE-IN-KIB
    local file
    if ! has_space "$TEMP" "$1"; then
        warn "$(describe_shortage "$TEMP" "$1"); set TMPDIR to another directory"
        return 1
    fi
    dump_database >"$WORK/.former" || return
    file=$(mktemp "$TEMP/x400d-before-restore-$NOW.XXX") || return
    if ! chmod 600 "$WORK/.former" || ! mv "$WORK/.former" "$file" || ! sync "$file" "$TEMP"; then
        rm "$file"
        return 1
    fi
    echo "$file"
}

keep_database() {
    local advice='to replace the database, stop all other nodes and run the restore again with x400d as the PART argument'
    if quietly x400d -c "$CONFIG" --check; then
        echo "x400d: kept; $advice"
    else
        # A backup that is loaded into a former primary would supersede the current database.
        advice="if it is reported as superseded, stop that server and do not replace it; otherwise, $advice"
        note_shortfall "x400d: NOT restored, although the existing database fails its check; $advice"
    fi
}

# The database outlives any one node, so restoring a node does not replace it unless that is requested.
restore_postgresql() {
    local size aside=''
    can_restore_database '' || roll_back
    size=$(database_kib) || roll_back
    if is_database_kept "$size"; then
        keep_database
        return
    fi
    if [ -n "$size" ] && ! aside=$(save_former_database "$size"); then
        warn "cannot back up the existing database; use --force to replace it anyway"
        [ -n "$FORCE" ] || roll_back
    fi
    print_restoring_sql | sql >/dev/null || roll_back
    echo "x400d: restored${aside:+; the previous store is in $aside}"
    x400d -c "$CONFIG" --check || [ -n "$FORCE" ] ||
        fail "the restored database failed its check; restore x400d from another backup, or use --force"
}
