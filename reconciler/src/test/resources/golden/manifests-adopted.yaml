---
apiVersion: v1
data:
  adopted-membership: |
    server.11=kafka-0.zk-hs.streaming.svc:12888:13888:participant;0.0.0.0:12181
    server.12=kafka-1.zk-hs.streaming.svc:12888:13888:participant;0.0.0.0:12181
    server.13=kafka-2.zk-hs.streaming.svc:12888:13888:participant;0.0.0.0:12181
  logback.xml: |
    <configuration>
      <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
        <encoder>
          <pattern>%d{ISO8601} [myid:%X{myid}] - %-5p [%t:%C{1}@%L] - %m%n</pattern>
        </encoder>
      </appender>
      <!-- start.sh reads this file to report why the server exited. -->
      <appender name="TROUBLES" class="ch.qos.logback.core.rolling.RollingFileAppender">
        <file>${zookeeper.log.dir:-/logs}/troubles.log</file>
        <filter class="ch.qos.logback.classic.filter.ThresholdFilter">
          <level>WARN</level>
        </filter>
        <rollingPolicy class="ch.qos.logback.core.rolling.FixedWindowRollingPolicy">
          <fileNamePattern>${zookeeper.log.dir:-/logs}/troubles.%i.log</fileNamePattern>
          <minIndex>1</minIndex>
          <maxIndex>1</maxIndex>
        </rollingPolicy>
        <triggeringPolicy class="ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy">
          <maxFileSize>256KB</maxFileSize>
        </triggeringPolicy>
        <encoder>
          <pattern>%-5p %m%n%rEx{1}</pattern>
        </encoder>
      </appender>
      <!-- Without this, each probe logs a line. -->
      <logger name="org.apache.zookeeper.server.NIOServerCnxn" level="WARN"/>
      <logger name="org.apache.zookeeper.server.NettyServerCnxn" level="WARN"/>
      <logger name="org.apache.zookeeper.server.command.FourLetterCommands" level="WARN"/>
      <root level="${zookeeper.console.threshold:-INFO}">
        <appender-ref ref="CONSOLE"/>
        <appender-ref ref="TROUBLES"/>
      </root>
    </configuration>
  ready.sh: |
    #!/bin/bash
    # A pod is ready only while its server reports that it serves requests. An open port, "imok" or the AdminServer's status 200
    # do not prove that.

    # The state has the form "SERVER STATE - ZAB STATE[ - SYNC MODE]". A server serves in the ZAB state broadcast, with any sync
    # mode. The case of the letter i depends on the server's locale.
    is_serving() {
        case ${1%% - *} in
        follow*ng | lead*ng | observ*ng) ;;
        *) return 1 ;;
        esac
        case ${1#* - } in
        broadcast | 'broadcast - '*) return 0 ;;
        *) return 1 ;;
        esac
    }

    # A server that requires TLS from other hosts has its plaintext port at 2182.
    { exec 3<>"/dev/tcp/127.0.0.1/${ENSEMBLED_CLIENT_PORT:-2181}" || exec 3<>/dev/tcp/127.0.0.1/2182; } 2>/dev/null || exit 1
    printf mntr >&3
    # The whole response is read, because a server logs an error if it cannot send it. After a timeout, the partial response counts.
    state=$(timeout 2 cat <&3 | sed -n $'s/^zk_peer_state\t//p')
    if is_serving "$state"; then exit 0; fi
    echo "not serving: ${state:-the server does not tell its state}"
    exit 1
  start-disk.sh: |
    # Reads and changes the data on the volumes of a server. Sourced by start.sh, which sets the variables.
    # shellcheck shell=bash disable=SC2154

    # Writes the standard input to a file, which gets its name only after its content is on the disk.
    write_atomically() {
        cat >"$1.new"
        sync "$1.new"
        mv "$1.new" "$1"
    }

    # ZooKeeper writes each committed membership to zoo.cfg.dynamic.VERSION (in hex) beside its configuration file.
    newest_membership() {
        local newest=$state_dir/zoo.cfg.dynamic highest=-1 file version
        for file in "$state_dir"/zoo.cfg.dynamic.*; do
            version=${file##*.}
            if [[ $version =~ ^[0-9a-f]{1,16}$ ]] && ((16#$version > highest)); then
                highest=$((16#$version))
                newest=$file
            fi
        done
        printf '%s\n' "$newest"
    }

    is_in_membership() { grep -qs "^server\.$id=" "$(newest_membership)"; }

    # A database needs both a snapshot and the log directory, because one volume may be lost without the other.
    has_data() { compgen -G "$data_dir/version-2/snapshot.*" >/dev/null && [ -d "$log_dir/version-2" ]; }

    # ZooKeeper deletes this file after it has started with an empty database.
    is_bootstrapping() { [ -e "$log_dir/initialize" ] && is_in_membership; }

    # Prints "PERCENT PATH" for each volume that is at least this many percent full.
    volumes_filled_to() {
        local percent path
        while read -r _ _ _ _ percent path; do
            if [[ $percent =~ ^[0-9]+%$ ]] && ((${percent%\%} >= $1)); then echo "${percent%\%} $path"; fi
        done < <(df -P "$data_dir" "$log_dir" 2>/dev/null | sort -u -k 1,4)
    }

    # Succeeds and prints the reason if the server may not write to a directory that it needs. ensembled parses this line.
    describe_wrong_owner() {
        local directory
        for directory in "$state_dir" "$data_dir/version-2" "$log_dir/version-2"; do
            if [ ! -e "$directory" ]; then directory=${directory%/*}; fi
            # The error tells a missing permission from a read-only file system.
            if [ -e "$directory" ] && [ ! -w "$directory" ] && [[ $(LC_ALL=C touch -c "$directory" 2>&1) == *'Permission denied'* ]]; then
                echo "$directory belongs to $(stat -c %u:%g "$directory"), but the server runs as $(id -u):$(id -g)"
                return 0
            fi
        done
        return 1
    }

    # Moves the transaction log after a log volume was added or removed. Safe to interrupt and repeat.
    move_log_to_its_volume() {
        rm -rf "$previous_log_dir/version-2.new"
        if [ ! -d "$previous_log_dir/version-2" ]; then return; fi
        # A reused volume may still have an older log.
        if [ ! -e "$log_dir/version-2" ] || [ "$previous_log_dir/version-2" -nt "$log_dir/version-2" ]; then
            log_message "copying the transaction log to its other volume"
            rm -rf "$log_dir/version-2.new"
            # The log is renamed first, so that a partly deleted log is never used.
            if [ -e "$log_dir/version-2" ]; then
                mv "$log_dir/version-2" "$log_dir/version-2.new"
                rm -rf "$log_dir/version-2.new"
            fi
            cp -R "$previous_log_dir/version-2" "$log_dir/version-2.new"
            (shopt -s nullglob && sync "$log_dir/version-2.new"/* "$log_dir/version-2.new")
            mv "$log_dir/version-2.new" "$log_dir/version-2"
        fi
        sync "$log_dir"
        mv "$previous_log_dir/version-2" "$previous_log_dir/version-2.new"
        rm -rf "$previous_log_dir/version-2.new"
    }

    # Succeeds and prints the reason if the volume belongs to another server or ensemble.
    describe_foreign_volume() {
        local owner
        if [ -e "$data_dir/myid" ]; then
            owner=$(tr -d '[:space:]' <"$data_dir/myid")
            if [ "$owner" != "$id" ]; then
                echo "the volume at $data_dir belongs to server '$owner' (its myid), but $HOSTNAME is server $id"
                return 0
            fi
        fi
        if [ -e "$state_dir/ensemble" ]; then
            owner=$(tr -d '[:space:]' <"$state_dir/ensemble")
            if [ "$owner" != "$ensemble" ]; then
                echo "the volume at $data_dir belongs to the ensemble $owner, but this is one of $ensemble"
                return 0
            fi
        fi
        return 1
    }

    # The fingerprint includes the configuration and ZooKeeper's directory, whose name has the version, because a revert may
    # make the data readable again.
    data_fingerprint() {
        {
            stat -c '%n %s %Y' "$data_dir"/version-2/* "$log_dir"/version-2/* 2>/dev/null || true
            cat "$configmap_dir/zoo.cfg" 2>/dev/null || true
            printf '%s\n' "${SERVER_JVMFLAGS:-}" "$PWD"
        } | cksum
    }

    # A server that failed to load its data does not retry with the same data. It waits instead, because a pod ignores start
    # permits once its server has started.
    is_known_unreadable() { [ -s "$unreadable_marker" ] && [ "$(head -n 1 "$unreadable_marker")" = "$(data_fingerprint)" ]; }

    # Prints the name of the newest transaction log if it contains only zeros, as after a power failure. An empty file does not
    # count, since ZooKeeper deletes that itself.
    find_log_of_zeros() {
        local newest='' highest=-1 file zxid
        for file in "$log_dir"/version-2/log.*; do
            zxid=${file##*/log.}
            if [[ $zxid =~ ^[0-9a-f]{1,16}$ ]] && ((16#$zxid > highest)); then
                highest=$((16#$zxid))
                newest=$file
            fi
        done
        # The header is checked first, so that a normal start does not read the whole file.
        [ -s "$newest" ] && head -c 16 "$newest" | only_zeros && only_zeros <"$newest" && printf '%s\n' "${newest##*/}"
    }

    # Not every image has cmp.
    only_zeros() {
        local nonzero
        nonzero=$(tr -d '\0' | wc -c) && ((nonzero == 0))
    }

    # A log of zeros holds no transaction, and a single server has no peers whose writes it could overrule.
    move_log_of_zeros_aside_if_alone() {
        local name
        if has_data && is_in_membership && [ "$(grep -c '^server\.' "$(newest_membership)")" = 1 ] &&
            ! describe_foreign_volume >/dev/null && name=$(find_log_of_zeros); then
            log_message "moving $name, which contains only zeros, to $log_dir"
            mv "$log_dir/version-2/$name" "$log_dir/$name"
        fi
    }

    # Only the latest database is kept aside, and an empty database does not replace one that has data.
    move_data_aside() {
        local directory
        rm -f "$unreadable_marker"
        for directory in "$data_dir" "$log_dir"; do
            rm -f "$directory/initialize"
            if compgen -G "$directory/version-2/*.*" >/dev/null; then
                log_message "putting aside what is in $directory/version-2, to $directory/aside"
                mkdir -p "$directory/aside"
                rm -rf "$directory/aside/version-2"
                mv "$directory/version-2" "$directory/aside/version-2"
            else
                rm -rf "$directory/version-2"
            fi
        done
    }

    write_membership_from_permit() {
        mkdir -p "$state_dir"
        rm -f "$state_dir"/zoo.cfg.dynamic*
        tail -n +2 "$permit_file" | write_atomically "$state_dir/zoo.cfg.dynamic"
    }

    # Succeeds for an adopted volume that ensembled has not used yet. Its membership was in the previous pod's configuration,
    # which is gone. A standalone server has no myid.
    is_adopted() {
        [ -s "$configmap_dir/adopted-membership" ] && [ ! -e "$state_dir/ensemble" ] && has_data &&
            grep -q "^server\.$id=" "$configmap_dir/adopted-membership" &&
            { [ -e "$data_dir/myid" ] || [ "$(grep -c '^server\.' "$configmap_dir/adopted-membership")" = 1 ]; }
    }

    write_adopted_membership() {
        mkdir -p "$state_dir"
        rm -f "$state_dir"/zoo.cfg.dynamic*
        write_atomically "$state_dir/zoo.cfg.dynamic" <"$configmap_dir/adopted-membership"
    }

    # Unchanged files are not rewritten: a server must be able to start on a full volume, because ZooKeeper purges at startup.
    mark_volume_as_own() {
        mkdir -p "$state_dir"
        if [ "$(cat "$state_dir/ensemble" 2>/dev/null)" != "$ensemble" ]; then write_atomically "$state_dir/ensemble" <<<"$ensemble"; fi
        if [ "$(cat "$data_dir/myid" 2>/dev/null)" != "$id" ]; then write_atomically "$data_dir/myid" <<<"$id"; fi
    }
  start-purge.sh: |
    # Keeps snapshots and transaction logs within their volumes. Sourced by start.sh, which sets the variables.
    # A volume is as large as its file system or as the spec says, whichever is less: some provisioners do not enforce sizes.
    # shellcheck shell=bash disable=SC2154

    # ZooKeeper's defaults for snapSizeLimitInKb and preAllocSize.
    readonly DEFAULT_LIMIT_KB=$((4 * 1024 * 1024)) DEFAULT_PREALLOCATION_KB=$((64 * 1024))
    readonly MIN_LIMIT_KB=1024
    # The share of their volume that the transaction logs may keep after a purge.
    readonly RETAINED_LOGS_PERCENT=40
    readonly PURGE_PERCENT=50

    # Prints a numeric setting; nothing if it is not set. As in ZooKeeper, zoo.cfg takes precedence over the last JVM option.
    setting() {
        {
            tr ' ' '\n' <<<"${SERVER_JVMFLAGS:-}" | sed -n "s/^-Dzookeeper\.$1=//p"
            sed -n "s/^$1=//p" "$configmap_dir/zoo.cfg"
        } | tail -n 1 | sed -E 's/^ *\+?0*([0-9])/\1/'
    }

    is_positive() { [[ $1 =~ ^[1-9][0-9]{0,17}$ ]]; }

    is_purge_enabled() { is_positive "$(setting autopurge.purgeInterval)"; }

    # Prints the size in KiB that the spec gives the "data" or "log" volume; fails if it is not known.
    requested_kb() {
        local bytes
        bytes=$(cat "$sizes_dir/$1-bytes" 2>/dev/null) && is_positive "$bytes" && echo $((bytes / 1024))
    }

    # ZooKeeper keeps at least three snapshots.
    retained_snapshots() {
        local count
        count=$(setting autopurge.snapRetainCount)
        if is_positive "$count" && ((count > 3)); then echo "$count"; else echo 3; fi
    }

    # Prints the lines for zoo.cfg that make ZooKeeper take a snapshot before the logs outgrow their volume. The user's settings
    # are kept. Without purging, more snapshots would only take more space.
    snapshot_settings() {
        local limit preallocation blocks block_bytes requested
        if ! is_purge_enabled; then return; fi
        limit=$(setting snapSizeLimitInKb)
        preallocation=$(setting preAllocSize)
        if [ -z "$limit" ] && read -r blocks block_bytes < <(stat -f -c '%b %S' "$log_dir") && is_positive "$blocks"; then
            limit=$((blocks * block_bytes / 1024))
            if requested=$(requested_kb log) && ((requested < limit)); then limit=$requested; fi
            # A purge keeps the log before each retained snapshot, and the current log.
            limit=$((limit * RETAINED_LOGS_PERCENT / 100 / ($(retained_snapshots) + 1)))
            if ((limit < MIN_LIMIT_KB)); then limit=$MIN_LIMIT_KB; fi
            # ZooKeeper counts preallocated space as written, and may take a snapshot at half the limit. With a limit that is too
            # close to the preallocation, it would take a snapshot after every write.
            if is_positive "$preallocation" && ((limit < 3 * preallocation)); then limit=$((3 * preallocation)); fi
            if ((limit < DEFAULT_LIMIT_KB)); then echo "snapSizeLimitInKb=$limit"; fi
        fi
        if [ -z "$preallocation" ] && is_positive "$limit" && ((limit >= MIN_LIMIT_KB && limit / 8 < DEFAULT_PREALLOCATION_KB)); then
            echo "preAllocSize=$((limit / 8))"
        fi
    }

    # Prints "ZXID FILE" for each snapshot or log among the arguments, the newest first. The zxid is decimal.
    by_zxid() {
        local file
        for file in "$@"; do
            if [[ $file =~ /(snapshot|log)\.([0-9a-f]{1,15})(\.gz|\.snappy)?$ ]]; then
                printf '%d %s\n' "$((16#${BASH_REMATCH[2]}))" "$file"
            fi
        done | sort -rn
    }

    # A complete snapshot ends with the string "/" and its length. ZooKeeper does not check the end of a compressed one either.
    is_complete_snapshot() {
        case $1 in
        *.gz | *.snappy) [ -s "$1" ] ;;
        *) [ "$(tail -c 5 "$1" | od -An -tx1)" = ' 00 00 00 01 2f' ] ;;
        esac
    }

    # Deletes what ZooKeeper's own purge would: the files that none of the newest complete snapshots needs. That purge runs
    # at most hourly, and a second JVM for zkCleanup.sh could exceed the container's memory limit.
    purge() {
        local count=$1 kept=() obsolete=() oldest zxid file has_first_log=
        while read -r zxid file; do
            if ((${#kept[@]} == count)); then
                obsolete+=("$file")
            elif is_complete_snapshot "$file"; then
                kept+=("$file")
                oldest=$zxid
            fi
        done < <(by_zxid "$data_dir"/version-2/snapshot.*)
        if ((${#obsolete[@]} == 0)); then return; fi
        # A log is named after its first transaction, so the last log that begins at or before a snapshot is still needed.
        while read -r zxid file; do
            if [ -n "$has_first_log" ]; then
                obsolete+=("$file")
            elif ((zxid <= oldest)); then
                has_first_log=yes
            fi
        done < <(by_zxid "$log_dir"/version-2/log.*)
        # ZooKeeper does not fsync these snapshots, and they may be only seconds old.
        sync "${kept[@]}" "$data_dir/version-2" && rm -f "${obsolete[@]}" &&
            log_message "purged ${#obsolete[@]} old snapshots and transaction logs to free space"
    }

    # Snapshots and logs count against the smaller volume, since purging early does no harm.
    is_filling() {
        local data log used
        if [ -n "$(volumes_filled_to $PURGE_PERCENT)" ]; then return 0; fi
        data=$(requested_kb data) && log=$(requested_kb log) &&
            read -r used _ < <(du -skc "$data_dir/version-2" "$log_dir/version-2" 2>/dev/null | tail -n 1) &&
            ((used * 100 >= PURGE_PERCENT * (data < log ? data : log)))
    }

    purge_when_filling() {
        local count snapshots
        if ! is_purge_enabled; then return; fi
        count=$(retained_snapshots)
        while sleep 1; do
            snapshots=("$data_dir"/version-2/snapshot.*)
            if ((${#snapshots[@]} > count)) && is_filling; then purge "$count" || true; fi
        done
    }
  start-server.sh: |
    # Runs, monitors and stops the server process, and explains why it exited. Sourced by start.sh, which sets the variables.
    # shellcheck shell=bash disable=SC2154

    # An election, or the connection attempts of a few thousand clients, move fewer bytes than this between two reports.
    readonly PROGRESS_BYTES=$((4 * 1024 * 1024))
    readonly report_seconds=${ENSEMBLED_TELL_SECONDS:-10}
    # ensembled warns at 80 percent, and needs the lower values to know when the warning is over.
    readonly REPORT_PERCENT=75

    server_pid=
    stopping=

    # SIGKILL loses nothing, because ZooKeeper syncs a write to the disk before it acknowledges it. After SIGTERM, the JVM would
    # keep connections open for a while. The JVM is a child process, since process 1 cannot be killed from inside.
    stop_server() {
        local children
        stopping=yes
        # The shell is asked for its jobs, because the signal may arrive before server_pid is set.
        children=$(jobs -p)
        if [ -z "$children" ]; then exit 143; fi
        # shellcheck disable=SC2086
        kill -KILL $children 2>/dev/null || true
    }

    # Sets the variable code to the server's exit code. A trapped signal interrupts the first wait, so a second wait gets the code.
    run_server() {
        local final_code=0 reporter_pid purger_pid
        code=0
        rm -f "$heap_full_marker"
        report_volume_usage
        # With zkServer.sh, a JVM that runs out of memory kills itself without a trace. This option makes it leave a marker first.
        JDK_JAVA_OPTIONS="-XX:OnOutOfMemoryError='touch $heap_full_marker' ${JDK_JAVA_OPTIONS:-}" \
            zkServer.sh start-foreground "$state_dir/zoo.cfg" &
        server_pid=$!
        report_progress &
        reporter_pid=$!
        purge_when_filling &
        purger_pid=$!
        wait "$server_pid" || code=$?
        if [ -n "$stopping" ]; then
            wait "$server_pid" || final_code=$?
            # 127 means that the first wait has already returned the exit code.
            if [ "$final_code" != 127 ]; then code=$final_code; fi
        fi
        kill "$reporter_pid" "$purger_pid" 2>/dev/null || true
    }

    # Prints the bytes that the server has read and written, plus the bytes received over the network. The kernel's I/O counters
    # miss some ways in which a JVM reads from a socket.
    bytes_moved() {
        local sum=0 name value
        while read -r name value; do
            if [[ $name == [rw]char: ]]; then sum=$((sum + value)); fi
        done < <(cat "/proc/$server_pid/io" 2>/dev/null)
        while IFS=$': \t' read -r name value _; do
            if [[ $name != lo && $value =~ ^[0-9]+$ ]]; then sum=$((sum + value)); fi
        done </proc/net/dev
        printf '%s\n' "$sum"
    }

    # ensembled parses these lines in the container's log.
    report_volume_usage() {
        local percent path
        volumes_filled_to $REPORT_PERCENT | while read -r percent path; do
            log_message "the volume at $path is $percent percent full"
        done
    }

    # From outside, a server that loads data or syncs looks like a server without a leader. ensembled parses these lines in the
    # log of a late member.
    report_progress() {
        local first before now round=0
        first=$(bytes_moved)
        now=$first
        while sleep "$report_seconds"; do
            if ((++round % 2 == 0)); then report_volume_usage; fi
            before=$now
            now=$(bytes_moved)
            if ((now - before >= PROGRESS_BYTES)) && ! bash "$configmap_dir/ready.sh" >/dev/null 2>&1; then
                log_message "not serving yet, and moves data: $((now - first)) bytes since it was started"
            fi
        done
    }

    # A full disk, or an I/O error, does not mean that the data is corrupt.
    failed_to_load_data() {
        grep -q 'Unable to load database on disk' "$error_log" &&
            ! grep -qE 'No space left|Permission denied|Read-only file system|Input/output error|OutOfMemoryError' "$error_log"
    }

    errors_without_stack_traces() { grep -vE $'^\t+(at|\.\.\.|Suppressed:) ' "$error_log"; }

    # Writes the termination message of a server that exited by itself.
    explain_exit() {
        if [ -e "$heap_full_marker" ]; then
            {
                if [ -s "$error_log" ]; then errors_without_stack_traces; fi
                echo "java.lang.OutOfMemoryError: the heap is full"
            } | write_termination_message
            return
        fi
        if [ ! -s "$error_log" ]; then return; fi
        if [ "$code" != 0 ] && failed_to_load_data; then
            code=$CORRUPT
            { data_fingerprint && errors_without_stack_traces; } | write_atomically "$unreadable_marker" ||
                log_message "cannot write to $unreadable_marker"
        fi
        errors_without_stack_traces | write_termination_message
    }
  start-tls.sh: |
    #!/bin/bash
    # Provides the certificates of this pod's server, keeps them up to date, and runs start.sh.
    #
    # ZooKeeper reloads a certificate only when the file itself is replaced. Kubernetes replaces the parent directory of a Secret's
    # files instead, so ZooKeeper gets copies on an in-memory volume.
    set -euo pipefail

    readonly configmap_dir=${ENSEMBLED_CONFIG:-/ensembled}
    readonly secrets_dir=${ENSEMBLED_CERTIFICATES:-/ensembled-tls}
    readonly stores_dir=${ENSEMBLED_STORES:-/ensembled-stores}
    readonly copy_seconds=${ENSEMBLED_COPY_SECONDS:-5}

    # A copy gets its name only when it is complete, because ZooKeeper reads it at once.
    copy_changed_stores() {
        local secret copy
        for secret in "$secrets_dir"/*/*store.*; do
            copy=$stores_dir${secret#"$secrets_dir"}
            if [ ! -e "$copy" ] || [ "$(cksum <"$secret")" != "$(cksum <"$copy")" ]; then
                mkdir -p "${copy%/*}"
                (umask 077 && cat "$secret" >"$copy.new")
                mv "$copy.new" "$copy"
            fi
        done
    }

    copy_changed_stores
    while sleep "$copy_seconds"; do copy_changed_stores || true; done &
    exec /bin/bash "$configmap_dir/start.sh"
  start.sh: |
    #!/bin/bash
    # Starts the ZooKeeper server of this pod. Mounted from a ConfigMap; runs as process 1 of the container.
    #
    # A server with its own data and a membership that lists it starts without a start permit. Any other server must not vote,
    # and waits for a start permit for this pod:
    #   bootstrap  start with an empty database, together with the other bootstrap members
    #   join       move the data on the disk aside, and sync with the leader
    #   restore    use the data on the disk, which was restored from the ensemble whose name follows this word
    # The start permit is an annotation of the pod. It consists of one of these words, the membership, and a comment with the UID
    # of the pod. Backup tools re-create pods with their annotations, and a permit must not be valid for such a copy.
    set -euo pipefail

    readonly configmap_dir=${ENSEMBLED_CONFIG:-/ensembled}
    readonly data_dir=${ENSEMBLED_DATA:-/data}
    readonly log_dir=${ENSEMBLED_DATALOG:-/datalog}
    readonly previous_log_dir=${ENSEMBLED_FORMER_DATALOG:-/ensembled-former-datalog}
    readonly conf_dir=${ENSEMBLED_CONF:-/conf}
    readonly permit_file=${ENSEMBLED_START_PERMIT:-/ensembled-start-permit}/start-permit
    readonly super_digest_file=${ENSEMBLED_SUPER:-/ensembled-super}/digest
    readonly sizes_dir=${ENSEMBLED_SIZES:-/ensembled-sizes}
    readonly users_dir=${ENSEMBLED_USERS:-/ensembled-users}
    readonly error_log=${ENSEMBLED_LOGS:-/logs}/troubles.log
    readonly heap_full_marker=${error_log%/*}/heap-full
    readonly termination_log=${ENSEMBLED_LAST_WORDS:-/dev/termination-log}
    readonly wait_seconds=${ENSEMBLED_WAIT_SECONDS:-10}
    readonly first_id=${ENSEMBLED_FIRST_ID:-1}
    readonly ensemble=${ENSEMBLED_ENSEMBLE:?the ensemble that this server belongs to}
    readonly pod_uid=${ENSEMBLED_POD_UID:?the UID of this pod}
    readonly state_dir=$data_dir/ensembled
    readonly unreadable_marker=$state_dir/unreadable
    # This marker must last only as long as the pod, so it is not on the volume. Its name has the pod's UID, because backup tools
    # may restore this directory into another pod.
    readonly permit_used_marker=$conf_dir/ensembled-start-permit-used-$pod_uid

    # Exit codes, which ensembled reads.
    readonly BLANK=81 FOREIGN=82 CORRUPT=83

    id=

    log_message() { printf 'ensembled: %s\n' "$*" >&2; }

    # Writes the end of the standard input to the termination message, which `kubectl describe` shows.
    write_termination_message() { tail -c 1000 >"$termination_log" || log_message "cannot write to $termination_log"; }

    fail() {
        local code=$1
        shift
        log_message "$*"
        write_termination_message <<<"$*"
        exit "$code"
    }

    # shellcheck source-path=SCRIPTDIR source=start-disk.sh
    source "$configmap_dir/start-disk.sh"
    # shellcheck source-path=SCRIPTDIR source=start-purge.sh
    source "$configmap_dir/start-purge.sh"
    # shellcheck source-path=SCRIPTDIR source=start-server.sh
    source "$configmap_dir/start-server.sh"
    trap stop_server TERM INT

    read_server_id() {
        local ordinal=${HOSTNAME##*-}
        [[ $ordinal =~ ^[0-9]+$ ]] || fail 1 "the host name $HOSTNAME does not end in an ordinal"
        id=$((10#$ordinal + first_id))
    }

    has_permit() { grep -qsxF "# pod $pod_uid" "$permit_file"; }

    permitted_to() {
        local action=
        if has_permit; then read -r action <"$permit_file" || true; fi
        [ "$action" = "$1" ]
    }

    newly_permitted_to() { [ ! -e "$permit_used_marker" ] && permitted_to "$1"; }

    # Safe to interrupt and repeat, because the permit is marked as used last.
    prepare_join() {
        log_message "server $id has a permit to join"
        move_data_aside
        write_membership_from_permit
        mark_volume_as_own
        echo join >"$permit_used_marker"
    }

    prepare_bootstrap() {
        log_message "server $id has a permit to bootstrap the ensemble"
        move_data_aside
        write_membership_from_permit
        mark_volume_as_own
        # ZooKeeper looks for this file in the log directory.
        : | write_atomically "$log_dir/initialize"
        echo bootstrap >"$permit_used_marker"
    }

    # A joining server is in no committed membership yet, and has no data if it crashed during its first sync. It may start
    # again, because it is an observer without a vote until it has joined.
    is_still_joining() {
        [ -e "$permit_used_marker" ] && permitted_to join &&
            { ! is_in_membership || { ! has_data && [ "$(cat "$permit_used_marker")" = join ]; }; }
    }

    await_permit() {
        local deadline=$((SECONDS + wait_seconds))
        log_message "$1; waiting for a start permit"
        until newly_permitted_to join || newly_permitted_to bootstrap || newly_permitted_to_restore ||
            [ -e "$permit_used_marker" ] || ((SECONDS >= deadline)); do
            sleep 0.2
        done
    }

    # A server whose data is unusable starts only with a permit to join.
    await_permit_to_join() {
        local code=$1 reason=$2 failure_suffix=$3
        await_permit "$reason"
        newly_permitted_to join || fail "$code" "$reason$failure_suffix"
        prepare_join
    }

    # The permit is valid only for a volume of the ensemble that it names.
    newly_permitted_to_restore() {
        local action='' origin=''
        if [ -e "$permit_used_marker" ] || ! has_permit || [ ! -s "$state_dir/ensemble" ]; then return 1; fi
        read -r action origin <"$permit_file" || true
        [ "$action" = restore ] && [ "$origin" = "$(tr -d '[:space:]' <"$state_dir/ensemble")" ] &&
            [ "$(tr -d '[:space:]' <"$data_dir/myid")" = "$id" ] && has_data
    }

    # Safe to interrupt and repeat.
    prepare_restore() {
        log_message "server $id has a permit to take the data that was restored from $(cat "$state_dir/ensemble")"
        write_membership_from_permit
        mark_volume_as_own
        echo restore >"$permit_used_marker"
    }

    # Returns if the server may start, and exits otherwise.
    check_start() {
        local reason
        if newly_permitted_to join; then
            prepare_join
        elif reason=$(describe_foreign_volume); then
            await_permit "$reason"
            if newly_permitted_to_restore; then
                prepare_restore
            elif newly_permitted_to join; then
                prepare_join
            else
                fail $FOREIGN "$reason: not starting on it"
            fi
        elif is_adopted; then
            log_message "server $id takes over the data of its former owner"
            write_adopted_membership
        elif is_still_joining; then
            write_membership_from_permit
        elif has_data && is_in_membership && reason=$(find_log_of_zeros); then
            await_permit_to_join $CORRUPT "the newest transaction log, $reason, contains only zeros" ""
        elif is_known_unreadable; then
            await_permit_to_join $CORRUPT "server $id could not read its data when it started last" \
                ": $(tail -n +2 "$unreadable_marker")"
        elif has_data && ! is_in_membership; then
            await_permit_to_join $BLANK "the membership that server $id saw last does not list it: it was removed" \
                ", and has no permit to join"
        elif ! has_data && ! is_bootstrapping; then
            reason="server $id finds no data at $data_dir and $log_dir"
            await_permit "$reason"
            if newly_permitted_to join; then
                prepare_join
            elif newly_permitted_to bootstrap; then
                prepare_bootstrap
            else
                fail $BLANK "$reason, and has no permit to start without"
            fi
        fi
    }

    write_configuration() {
        local membership
        membership=$(newest_membership)
        mark_volume_as_own
        # From now on, the other members may depend on this server's data. A permit that arrives later must not move the data
        # aside when the container restarts.
        [ -e "$permit_used_marker" ] || echo own >"$permit_used_marker"
        # Each start writes zoo.cfg, so it need not survive a crash. Deleting the previous file first makes room on a full volume.
        rm -f "$state_dir/zoo.cfg"
        {
            cat "$configmap_dir/zoo.cfg"
            snapshot_settings
            printf 'dynamicConfigFile=%s\n' "$membership"
            if [ -s "$super_digest_file" ]; then
                printf 'DigestAuthenticationProvider.superDigest=super:%s\n' "$(cat "$super_digest_file")"
            fi
        } >"$state_dir/zoo.cfg"
        cp "$configmap_dir/logback.xml" "$conf_dir/logback.xml"
        rm -f "$error_log"
        log_message "server $id of $ensemble, membership from $membership"
    }

    # ZooKeeper reads users from a JAAS file with quoted passwords. Java replaces ${NAME} there with a system property and has
    # no escape for that, so the dollar sign itself is written as a property.
    configure_users() {
        # shellcheck disable=SC2016
        local file password property='${' dollar='${ensembled.dollar}{'
        if ! compgen -G "$users_dir/*" >/dev/null; then return; fi
        {
            printf 'Server {\n  org.apache.zookeeper.server.auth.DigestLoginModule required'
            for file in "$users_dir"/*; do
                password=$(cat "$file")
                password=${password%$'\r'}
                # A line break would end the quoted text, and the server would not start.
                if [[ $password == *[[:cntrl:]]* ]]; then
                    log_message "the password of the user ${file##*/} has control characters: this user cannot log in"
                    continue
                fi
                password=${password//\\/\\\\}
                password=${password//\"/\\\"}
                printf '\n  user_%s="%s"' "${file##*/}" "${password//"$property"/"$dollar"}"
            done
            printf ';\n};\n'
        } | (umask 077 && cat >"$conf_dir/users.jaas")
        export JVMFLAGS="-Djava.security.auth.login.config=$conf_dir/users.jaas -Densembled.dollar=$ ${JVMFLAGS:-}"
    }

    read_server_id
    # This check comes first, because data that the server may not read would look like a blank volume.
    if reason=$(describe_wrong_owner); then fail 1 "$reason"; fi
    move_log_to_its_volume
    move_log_of_zeros_aside_if_alone
    check_start
    write_configuration
    configure_users
    run_server
    if [ -z "$stopping" ]; then explain_exit; fi
    log_message "the server ended with code $code"
    exit "$code"
  zoo.cfg: |
    4lw.commands.whitelist=conf,cons,mntr,ruok,srvr
    admin.enableServer=false
    autopurge.purgeInterval=1
    autopurge.snapRetainCount=3
    client.certReload=true
    cnxTimeout=2000
    connectToLearnerMasterLimit=3
    dataDir=/data
    dataLogDir=/data
    db.autocreate=false
    electionPortBindRetry=0
    fastleader.maxNotificationInterval=1000
    initLimit=10
    leader.maxTimeToWaitForEpoch=500
    leaderConnectDelayDuringRetryMs=400
    learner.closeSocketAsync=true
    metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider
    metricsProvider.httpPort=7000
    quorumListenOnAllIPs=true
    reconfigEnabled=true
    secureClientPort=2281
    serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory
    ssl.clientAuth=none
    ssl.keyStore.location=/ensembled-stores/client/keystore.pem
    standaloneEnabled=false
    syncLimit=5
    tickTime=2000
immutable: true
kind: ConfigMap
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: "Prune=false,Delete=false"
    ensembled.dev/applied: 43124ef185
    kustomize.toolkit.fluxcd.io/prune: disabled
    kustomize.toolkit.fluxcd.io/reconcile: disabled
  labels:
    app.kubernetes.io/component: config
    app.kubernetes.io/managed-by: ensembled-adoption
    app.kubernetes.io/name: zookeeper
    ensembled.dev/ensemble: kafka
  name: kafka-config-cd0983d78c
  namespace: streaming
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: "Prune=false,Delete=false"
    ensembled.dev/applied: c3d6ab362f
    kustomize.toolkit.fluxcd.io/prune: disabled
    kustomize.toolkit.fluxcd.io/reconcile: disabled
  labels:
    app.kubernetes.io/component: peers
    app.kubernetes.io/managed-by: ensembled-adoption
    app.kubernetes.io/name: zookeeper
    ensembled.dev/ensemble: kafka
  name: zk-hs
  namespace: streaming
spec:
  clusterIP: None
  ports:
  - name: client
    port: 12181
    protocol: TCP
    targetPort: 12181
  - name: quorum
    port: 12888
    protocol: TCP
    targetPort: 12888
  - name: election
    port: 13888
    protocol: TCP
    targetPort: 13888
  - name: secure-client
    port: 2281
    protocol: TCP
    targetPort: secure-client
  publishNotReadyAddresses: true
  selector:
    app: zk
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: "Prune=false,Delete=false"
    ensembled.dev/applied: a5677a7922
    kustomize.toolkit.fluxcd.io/prune: disabled
    kustomize.toolkit.fluxcd.io/reconcile: disabled
  labels:
    app.kubernetes.io/component: clients
    app.kubernetes.io/managed-by: ensembled-adoption
    app.kubernetes.io/name: zookeeper
    ensembled.dev/ensemble: kafka
  name: zk-cs
  namespace: streaming
spec:
  ports:
  - name: client
    port: 12181
    protocol: TCP
    targetPort: 12181
  - name: secure-client
    port: 2281
    protocol: TCP
    targetPort: secure-client
  selector:
    app: zk
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: "Prune=false,Delete=false"
    ensembled.dev/applied: 3e098b95cb
    kustomize.toolkit.fluxcd.io/prune: disabled
    kustomize.toolkit.fluxcd.io/reconcile: disabled
  labels:
    app.kubernetes.io/component: budget
    app.kubernetes.io/managed-by: ensembled-adoption
    app.kubernetes.io/name: zookeeper
    ensembled.dev/ensemble: kafka
  name: kafka-budget
  namespace: streaming
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: zk
  unhealthyPodEvictionPolicy: IfHealthyBudget
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: "Prune=false,Delete=false"
    ensembled.dev/applied: 6d60284e0a
    kustomize.toolkit.fluxcd.io/prune: disabled
    kustomize.toolkit.fluxcd.io/reconcile: disabled
  labels:
    app.kubernetes.io/component: network-policy
    app.kubernetes.io/managed-by: ensembled-adoption
    app.kubernetes.io/name: zookeeper
    ensembled.dev/ensemble: kafka
  name: kafka-network
  namespace: streaming
spec:
  ingress:
  - from:
    - podSelector:
        matchLabels:
          app: zk
    - namespaceSelector: {}
      podSelector:
        matchLabels:
          app.kubernetes.io/component: daemon
          app.kubernetes.io/name: ensembled
  - from:
    - namespaceSelector: {}
      podSelector:
        matchLabels:
          app: kafka
    - ipBlock:
        cidr: 192.0.2.0/24
        except:
        - 192.0.2.128/25
    ports:
    - port: 12181
      protocol: TCP
    - port: 2281
      protocol: TCP
  - ports:
    - port: 7000
      protocol: TCP
  podSelector:
    matchLabels:
      app: zk
  policyTypes:
  - Ingress
---
apiVersion: v1
data:
  data-bytes: 10737418240
  log-bytes: 10737418240
kind: ConfigMap
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: "Prune=false,Delete=false"
    ensembled.dev/applied: ff8283b3de
    kustomize.toolkit.fluxcd.io/prune: disabled
    kustomize.toolkit.fluxcd.io/reconcile: disabled
  labels:
    app.kubernetes.io/component: config
    app.kubernetes.io/managed-by: ensembled-adoption
    app.kubernetes.io/name: zookeeper
    ensembled.dev/ensemble: kafka
  name: kafka-config-sizes
  namespace: streaming
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: "Prune=false,Delete=false"
    ensembled.dev/applied: 7c2d767073
    kustomize.toolkit.fluxcd.io/prune: disabled
    kustomize.toolkit.fluxcd.io/reconcile: disabled
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: ensembled-adoption
    app.kubernetes.io/name: zookeeper
    ensembled.dev/ensemble: kafka
  name: kafka
  namespace: streaming
spec:
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  podManagementPolicy: Parallel
  replicas: 3
  selector:
    matchLabels:
      app: zk
  serviceName: zk-hs
  template:
    metadata:
      annotations:
        argocd.argoproj.io/compare-options: IgnoreExtraneous
        argocd.argoproj.io/sync-options: "Prune=false,Delete=false"
        cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: "conf,logs,tmp"
        ensembled.dev/aspect-client-tls: ed48946de7
        ensembled.dev/aspect-config: 0cf609584d
        ensembled.dev/aspect-credentials: b0efbbc430
        ensembled.dev/aspect-image: 4e34561843
        ensembled.dev/aspect-jvm: 6edf997230
        ensembled.dev/aspect-resources: 8bd2115def
        ensembled.dev/aspect-template: 028f471340
        kustomize.toolkit.fluxcd.io/prune: disabled
        kustomize.toolkit.fluxcd.io/reconcile: disabled
        prometheus.io/path: /metrics
        prometheus.io/port: 7000
        prometheus.io/scrape: "true"
      labels:
        app: zk
        app.kubernetes.io/component: server
        app.kubernetes.io/managed-by: ensembled-adoption
        app.kubernetes.io/name: zookeeper
        ensembled.dev/ensemble: kafka
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app: zk
              topologyKey: kubernetes.io/hostname
            weight: 100
      automountServiceAccountToken: false
      containers:
      - command:
        - /bin/bash
        - /ensembled/start-tls.sh
        env:
        - name: JMXDISABLE
          value: "true"
        - name: SERVER_JVMFLAGS
          value: -Xms512m -Xmx512m -XX:+ExitOnOutOfMemoryError -Dsun.net.inetaddr.ttl=1 -Dsun.net.inetaddr.negative.ttl=0
        - name: ENSEMBLED_ENSEMBLE
          value: streaming/kafka
        - name: ENSEMBLED_POD_UID
          valueFrom:
            fieldRef:
              fieldPath: metadata.uid
        - name: ENSEMBLED_DATALOG
          value: /data
        - name: ENSEMBLED_FIRST_ID
          value: 11
        - name: ENSEMBLED_CLIENT_PORT
          value: 12181
        image: docker.io/library/zookeeper:3.9.5
        name: zookeeper
        ports:
        - containerPort: 12181
          name: client
        - containerPort: 12888
          name: quorum
        - containerPort: 13888
          name: election
        - containerPort: 7000
          name: metrics
        - containerPort: 2281
          name: secure-client
        readinessProbe:
          exec:
            command:
            - /bin/bash
            - /ensembled/ready.sh
          failureThreshold: 2
          periodSeconds: 4
          timeoutSeconds: 3
        resources:
          limits:
            memory: 832Mi
          requests:
            cpu: 100m
            memory: 832Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        startupProbe:
          exec:
            command:
            - /bin/bash
            - /ensembled/ready.sh
          failureThreshold: 2147483647
          periodSeconds: 1
          timeoutSeconds: 3
        terminationMessagePolicy: FallbackToLogsOnError
        volumeMounts:
        - mountPath: /data
          name: datadir
          subPath: data
        - mountPath: /conf
          name: conf
        - mountPath: /logs
          name: logs
        - mountPath: /tmp
          name: tmp
        - mountPath: /ensembled
          name: ensembled-config
          readOnly: true
        - mountPath: /ensembled-start-permit
          name: ensembled-start-permit
          readOnly: true
        - mountPath: /ensembled-sizes
          name: ensembled-sizes
          readOnly: true
        - mountPath: /ensembled-super
          name: ensembled-super
          readOnly: true
        - mountPath: /ensembled-tls/client
          name: ensembled-client-tls
          readOnly: true
        - mountPath: /ensembled-stores
          name: ensembled-stores
      enableServiceLinks: false
      securityContext:
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      terminationGracePeriodSeconds: 10
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app: zk
        maxSkew: 1
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: ScheduleAnyway
      volumes:
      - emptyDir: {}
        name: conf
      - emptyDir: {}
        name: logs
      - emptyDir: {}
        name: tmp
      - configMap:
          name: kafka-config-cd0983d78c
        name: ensembled-config
      - configMap:
          name: kafka-config-sizes
          optional: true
        name: ensembled-sizes
      - downwardAPI:
          items:
          - fieldRef:
              fieldPath: "metadata.annotations['ensembled.dev/start-permit']"
            path: start-permit
        name: ensembled-start-permit
      - name: ensembled-super
        secret:
          items:
          - key: digest
            path: digest
          optional: true
          secretName: kafka-super
      - name: ensembled-client-tls
        secret:
          secretName: kafka-client-stores
      - emptyDir:
          medium: Memory
          sizeLimit: 1Mi
        name: ensembled-stores
  updateStrategy:
    type: OnDelete
  volumeClaimTemplates:
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      labels:
        app.kubernetes.io/managed-by: ensembled-adoption
        ensembled.dev/ensemble: kafka
      name: datadir
    spec:
      accessModes:
      - ReadWriteOnce
      resources:
        requests:
          storage: 10Gi
