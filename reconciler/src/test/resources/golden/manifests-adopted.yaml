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
      <!-- Read when the server has ended, to tell why. -->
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
    # Ready only while the server reports that it serves requests. An open port, "imok" or status 200 of the AdminServer do not
    # mean that.

    # "SERVER STATE - ZAB STATE[ - SYNC MODE]": it serves in the state broadcast, whatever the mode of its last sync was. The
    # case of the letter i depends on the locale of the server.
    serves() {
        case ${1%% - *} in
        follow*ng | lead*ng | observ*ng) ;;
        *) return 1 ;;
        esac
        case ${1#* - } in
        broadcast | 'broadcast - '*) return 0 ;;
        *) return 1 ;;
        esac
    }

    # The second port is that of a server that accepts clients of other hosts only with TLS.
    { exec 3<>"/dev/tcp/127.0.0.1/${ENSEMBLED_CLIENT_PORT:-2181}" || exec 3<>/dev/tcp/127.0.0.1/2182; } 2>/dev/null || exit 1
    printf mntr >&3
    # The whole answer is read, since a server logs an error for each one that it cannot send. What has arrived in time counts.
    state=$(timeout 2 cat <&3 | sed -n $'s/^zk_peer_state\t//p')
    if serves "$state"; then exit 0; fi
    echo "not serving: ${state:-the server does not tell its state}"
    exit 1
  start-disk.sh: |
    # Reads and changes the data on the volumes of a server. Sourced by start.sh, which sets the variables.
    # shellcheck shell=bash disable=SC2154

    # A file that exists is complete: it is renamed to its name after its content is on the disk.
    write() {
        cat >"$1.new"
        sync "$1.new"
        mv "$1.new" "$1"
    }

    # ZooKeeper writes each committed membership to zoo.cfg.dynamic.VERSION (in hex) beside its configuration file.
    newest_membership() {
        local newest=$home/zoo.cfg.dynamic highest=-1 file version
        for file in "$home"/zoo.cfg.dynamic.*; do
            version=${file##*.}
            if [[ $version =~ ^[0-9a-f]{1,16}$ ]] && ((16#$version > highest)); then
                highest=$((16#$version))
                newest=$file
            fi
        done
        printf '%s\n' "$newest"
    }

    lists_me() { grep -qs "^server\.$id=" "$(newest_membership)"; }

    # One volume may be lost without the other: a database consists of a snapshot and the directory of the log.
    has_data() { compgen -G "$data/version-2/snapshot.*" >/dev/null && [ -d "$log/version-2" ]; }

    # ZooKeeper deletes this file after it has started with an empty database.
    is_bootstrapping() { [ -e "$log/initialize" ] && lists_me; }

    # The log was on the volume of the snapshots before it got its own, or the other way round. May be interrupted and repeated at
    # any point.
    move_log_to_its_volume() {
        rm -rf "$former_log/version-2.new"
        if [ ! -d "$former_log/version-2" ]; then return; fi
        # A volume that is left over from an earlier time may have an older log.
        if [ ! -e "$log/version-2" ] || [ "$former_log/version-2" -nt "$log/version-2" ]; then
            say "copying the transaction log to its other volume"
            rm -rf "$log/version-2.new"
            # Renamed first, so that a log of which only a part is deleted does not count as a log.
            if [ -e "$log/version-2" ]; then
                mv "$log/version-2" "$log/version-2.new"
                rm -rf "$log/version-2.new"
            fi
            cp -R "$former_log/version-2" "$log/version-2.new"
            (shopt -s nullglob && sync "$log/version-2.new"/* "$log/version-2.new")
            mv "$log/version-2.new" "$log/version-2"
        fi
        sync "$log"
        mv "$former_log/version-2" "$former_log/version-2.new"
        rm -rf "$former_log/version-2.new"
    }

    belongs_to_another() {
        local owner
        if [ -e "$data/myid" ]; then
            owner=$(tr -d '[:space:]' <"$data/myid")
            if [ "$owner" != "$id" ]; then
                echo "the volume at $data belongs to server '$owner' (its myid), but $HOSTNAME is server $id"
                return 0
            fi
        fi
        if [ -e "$home/ensemble" ]; then
            owner=$(tr -d '[:space:]' <"$home/ensemble")
            if [ "$owner" != "$ensemble" ]; then
                echo "the volume at $data belongs to the ensemble $owner, but this is one of $ensemble"
                return 0
            fi
        fi
        return 1
    }

    # Includes with what the data is read, the directory of ZooKeeper's version among it: after a revert, it may be readable.
    contents() {
        {
            stat -c '%n %s %Y' "$data"/version-2/* "$log"/version-2/* 2>/dev/null || true
            cat "$given/zoo.cfg" 2>/dev/null || true
            printf '%s\n' "${SERVER_JVMFLAGS:-}" "$PWD"
        } | cksum
    }

    # A server that could not read its data does not start again with the same data, so that a start permit can be used: a pod
    # whose server has started with its own data uses none.
    is_known_unreadable() { [ -s "$unreadable" ] && [ "$(head -n 1 "$unreadable")" = "$(contents)" ]; }

    # Prints the name of the newest transaction log if it contains only zeros, as after a power failure. An empty file does not
    # count, since ZooKeeper deletes that itself.
    log_of_zeros() {
        local newest='' highest=-1 file zxid
        for file in "$log"/version-2/log.*; do
            zxid=${file##*/log.}
            if [[ $zxid =~ ^[0-9a-f]{1,16}$ ]] && ((16#$zxid > highest)); then
                highest=$((16#$zxid))
                newest=$file
            fi
        done
        # The header first, so that a usual start does not read the whole file.
        [ -s "$newest" ] && head -c 16 "$newest" | only_zeros && only_zeros <"$newest" && printf '%s\n' "${newest##*/}"
    }

    # Not every image has cmp.
    only_zeros() {
        local others
        others=$(tr -d '\0' | wc -c) && ((others == 0))
    }

    # Such a file holds no transaction, and no other server has writes that a start without it could overrule.
    move_log_of_zeros_aside_if_alone() {
        local name
        if has_data && lists_me && [ "$(grep -c '^server\.' "$(newest_membership)")" = 1 ] &&
            ! belongs_to_another >/dev/null && name=$(log_of_zeros); then
            say "moving $name, which contains only zeros, to $log"
            mv "$log/version-2/$name" "$log/$name"
        fi
    }

    # Only the latest database is kept aside, and an empty database does not replace one that has data.
    put_aside() {
        local directory
        rm -f "$unreadable"
        for directory in "$data" "$log"; do
            rm -f "$directory/initialize"
            if compgen -G "$directory/version-2/*.*" >/dev/null; then
                say "putting aside what is in $directory/version-2, to $directory/aside"
                mkdir -p "$directory/aside"
                rm -rf "$directory/aside/version-2"
                mv "$directory/version-2" "$directory/aside/version-2"
            else
                rm -rf "$directory/version-2"
            fi
        done
    }

    take_membership_from_permit() {
        mkdir -p "$home"
        rm -f "$home"/zoo.cfg.dynamic*
        tail -n +2 "$permit" | write "$home/zoo.cfg.dynamic"
    }

    # The volume of an ensemble that ensembled has adopted, and that its former owner used last. Its servers had their membership in a
    # configuration that is gone with the pod. A server in standalone mode needs no myid.
    is_adopted() {
        [ -s "$given/adopted-membership" ] && [ ! -e "$home/ensemble" ] && has_data &&
            grep -q "^server\.$id=" "$given/adopted-membership" &&
            { [ -e "$data/myid" ] || [ "$(grep -c '^server\.' "$given/adopted-membership")" = 1 ]; }
    }

    take_membership_of_former_owner() {
        mkdir -p "$home"
        rm -f "$home"/zoo.cfg.dynamic*
        write "$home/zoo.cfg.dynamic" <"$given/adopted-membership"
    }

    # A server on a full volume must start, since ZooKeeper makes room only then: nothing is written that is there already.
    own_volume() {
        mkdir -p "$home"
        if [ "$(cat "$home/ensemble" 2>/dev/null)" != "$ensemble" ]; then write "$home/ensemble" <<<"$ensemble"; fi
        if [ "$(cat "$data/myid" 2>/dev/null)" != "$id" ]; then write "$data/myid" <<<"$id"; fi
    }
  start-server.sh: |
    # Runs, observes and stops the process of the server, and explains how it ended. Sourced by start.sh, which sets the
    # variables.
    # shellcheck shell=bash disable=SC2154

    # Notifications of an election and connection attempts of some thousand clients cause less than that.
    readonly MOVES=$((4 * 1024 * 1024))
    readonly tell_seconds=${ENSEMBLED_TELL_SECONDS:-10}
    # ZooKeeper needs room for the next snapshot before it deletes the oldest one.
    readonly FILLING_PERCENT=80

    server=
    stopping=

    # SIGKILL loses nothing, because ZooKeeper syncs a write to the disk before it acknowledges it. After SIGTERM, the JVM would
    # keep connections open for a while. The JVM is a child process, since process 1 cannot be killed from inside.
    stop() {
        local children
        stopping=yes
        # From the shell, since the signal may arrive before the variable is set.
        children=$(jobs -p)
        if [ -z "$children" ]; then exit 143; fi
        # shellcheck disable=SC2086
        kill -KILL $children 2>/dev/null || true
    }

    # Sets code. A trapped signal ends the first wait early, with a code of its own; the second wait returns the exit code of
    # the server.
    run() {
        local ended=0 telling
        code=0
        rm -f "$heap_full"
        tell_fullness
        # zkServer.sh makes a JVM that runs out of memory kill itself, which leaves nothing that tells why. Before that, the JVM runs
        # the command in this variable.
        JDK_JAVA_OPTIONS="-XX:OnOutOfMemoryError='touch $heap_full' ${JDK_JAVA_OPTIONS:-}" \
            zkServer.sh start-foreground "$home/zoo.cfg" &
        server=$!
        tell_progress &
        telling=$!
        wait "$server" || code=$?
        if [ -n "$stopping" ]; then
            wait "$server" || ended=$?
            # 127: the first wait has returned it.
            if [ "$ended" != 127 ]; then code=$ended; fi
        fi
        kill "$telling" 2>/dev/null || true
    }

    # The bytes that the server has read and written, and the bytes received over the network, because the kernel does not count
    # every way in which a JVM reads from a socket.
    moved() {
        local sum=0 name value
        while read -r name value; do
            if [[ $name == [rw]char: ]]; then sum=$((sum + value)); fi
        done < <(cat "/proc/$server/io" 2>/dev/null)
        while IFS=$': \t' read -r name value _; do
            if [[ $name != lo && $value =~ ^[0-9]+$ ]]; then sum=$((sum + value)); fi
        done </proc/net/dev
        printf '%s\n' "$sum"
    }

    # ensembled reads these lines from the log, once in a while.
    tell_fullness() {
        local percent path
        while read -r _ _ _ _ percent path; do
            if [[ $percent =~ ^[0-9]+%$ ]] && ((${percent%\%} >= FILLING_PERCENT)); then
                say "the volume at $path is ${percent%\%} percent full"
            fi
        done < <(df -P "$data" "$log" 2>/dev/null | sort -u -k 1,1)
    }

    # A server that loads data or syncs does not report progress, and cannot be distinguished from a server without a leader.
    # ensembled reads these lines from the log of a member that is late.
    tell_progress() {
        local first before now next=$((SECONDS + 60))
        first=$(moved)
        now=$first
        while sleep "$tell_seconds"; do
            if ((SECONDS >= next)); then
                next=$((SECONDS + 60))
                tell_fullness
            fi
            before=$now
            now=$(moved)
            if ((now - before >= MOVES)) && ! bash "$given/ready.sh" >/dev/null 2>&1; then
                say "not serving yet, and moves data: $((now - first)) bytes since it was started"
            fi
        done
    }

    # A full disk, or an I/O error, does not mean that the data is corrupt.
    cannot_read_its_data() {
        grep -q 'Unable to load database on disk' "$troubles" &&
            ! grep -qE 'No space left|Permission denied|Read-only file system|Input/output error|OutOfMemoryError' "$troubles"
    }

    # The errors without their stack traces.
    words() { grep -vE $'^\t+(at|\.\.\.|Suppressed:) ' "$troubles"; }

    # For a server that exited without a signal.
    explain() {
        if [ -e "$heap_full" ]; then
            { if [ -s "$troubles" ]; then words; fi; echo "java.lang.OutOfMemoryError: the heap is full"; } | leave_word
            return
        fi
        if [ ! -s "$troubles" ]; then return; fi
        if [ "$code" != 0 ] && cannot_read_its_data; then
            code=$CORRUPT
            { contents && words; } | write "$unreadable" || say "cannot write to $unreadable"
        fi
        words | leave_word
    }
  start-tls.sh: |
    #!/bin/bash
    # Gives the server of this pod its certificates, and each renewed one while it runs; then runs start.sh in its place.
    #
    # ZooKeeper reads a certificate again when that very file is replaced. Kubernetes replaces the directory above the files of a
    # Secret instead, which ZooKeeper does not notice, so it gets copies, on a volume in memory.
    set -euo pipefail

    readonly given=${ENSEMBLED_CONFIG:-/ensembled}
    readonly secrets=${ENSEMBLED_CERTIFICATES:-/ensembled-tls}
    readonly stores=${ENSEMBLED_STORES:-/ensembled-stores}
    readonly copy_seconds=${ENSEMBLED_COPY_SECONDS:-5}

    # Renamed when it is complete, since ZooKeeper reads it at once.
    copy_changed() {
        local secret copy
        for secret in "$secrets"/*/*store.*; do
            copy=$stores${secret#"$secrets"}
            if [ ! -e "$copy" ] || [ "$(cksum <"$secret")" != "$(cksum <"$copy")" ]; then
                mkdir -p "${copy%/*}"
                (umask 077 && cat "$secret" >"$copy.new")
                mv "$copy.new" "$copy"
            fi
        done
    }

    copy_changed
    while sleep "$copy_seconds"; do copy_changed || true; done &
    exec /bin/bash "$given/start.sh"
  start.sh: |
    #!/bin/bash
    # Starts the ZooKeeper server of this pod. Mounted from a ConfigMap; runs as process 1 of the container.
    #
    # A server with its own data and a membership that lists it starts without a start permit. Any other server must not vote,
    # and waits for a start permit for this pod:
    #   bootstrap  start with an empty database, together with the other bootstrap members
    #   join       put the data on the disk aside, and sync with the leader
    #   restore    take the data on the disk, which was restored from the ensemble that is named after this word
    # The start permit is an annotation of the pod. Its first line is one of these words, then follows the membership, and a comment
    # with the UID of the pod: backup tools re-create pods with their annotations, and a permit must not hold for the copy.
    set -euo pipefail

    readonly given=${ENSEMBLED_CONFIG:-/ensembled}
    readonly data=${ENSEMBLED_DATA:-/data}
    readonly log=${ENSEMBLED_DATALOG:-/datalog}
    readonly former_log=${ENSEMBLED_FORMER_DATALOG:-/ensembled-former-datalog}
    readonly conf=${ENSEMBLED_CONF:-/conf}
    readonly permit=${ENSEMBLED_START_PERMIT:-/ensembled-start-permit}/start-permit
    readonly super=${ENSEMBLED_SUPER:-/ensembled-super}/digest
    readonly users=${ENSEMBLED_USERS:-/ensembled-users}
    readonly troubles=${ENSEMBLED_LOGS:-/logs}/troubles.log
    readonly heap_full=${troubles%/*}/heap-full
    readonly last_words=${ENSEMBLED_LAST_WORDS:-/dev/termination-log}
    readonly wait_seconds=${ENSEMBLED_WAIT_SECONDS:-10}
    readonly first_id=${ENSEMBLED_FIRST_ID:-1}
    readonly ensemble=${ENSEMBLED_ENSEMBLE:?the ensemble that this server belongs to}
    readonly pod=${ENSEMBLED_POD_UID:?the UID of this pod}
    readonly home=$data/ensembled
    readonly unreadable=$home/unreadable
    # Kept for as long as the pod exists, so not on the volume. Backup tools may restore this directory into another pod, too.
    readonly used=$conf/ensembled-start-permit-used-$pod

    # Exit codes, which ensembled reads.
    readonly BLANK=81 FOREIGN=82 CORRUPT=83

    id=

    say() { printf 'ensembled: %s\n' "$*" >&2; }

    # Writes the end of the standard input to where `kubectl describe` shows it for a container that ended.
    leave_word() { tail -c 1000 >"$last_words" || say "cannot write to $last_words"; }

    fail() {
        local code=$1
        shift
        say "$*"
        leave_word <<<"$*"
        exit "$code"
    }

    # shellcheck source-path=SCRIPTDIR source=start-disk.sh
    source "$given/start-disk.sh"
    # shellcheck source-path=SCRIPTDIR source=start-server.sh
    source "$given/start-server.sh"
    trap stop TERM INT

    who_am_i() {
        local ordinal=${HOSTNAME##*-}
        [[ $ordinal =~ ^[0-9]+$ ]] || fail 1 "the host name $HOSTNAME does not end in an ordinal"
        id=$((10#$ordinal + first_id))
    }

    has_permit() { grep -qsxF "# pod $pod" "$permit"; }

    permitted_to() {
        local how=
        if has_permit; then read -r how <"$permit" || true; fi
        [ "$how" = "$1" ]
    }

    newly_permitted_to() { [ ! -e "$used" ] && permitted_to "$1"; }

    # May be interrupted and repeated at any point: the mark that the start permit was used is written last.
    join() {
        say "server $id has a permit to join"
        put_aside
        take_membership_from_permit
        own_volume
        echo join >"$used"
    }

    bootstrap() {
        say "server $id has a permit to bootstrap the ensemble"
        put_aside
        take_membership_from_permit
        own_volume
        # In the directory of the log: if log and snapshots are separate, ZooKeeper looks for the file there.
        : | write "$log/initialize"
        echo bootstrap >"$used"
    }

    # No committed membership lists a learner before it joins, so ZooKeeper's newest file does not list it; after a crash during
    # its first sync it has no data yet. It observes until it has joined, so it has no vote.
    goes_on_joining() {
        [ -e "$used" ] && permitted_to join && { ! lists_me || { ! has_data && [ "$(cat "$used")" = join ]; }; }
    }

    await_permit() {
        local ends=$((SECONDS + wait_seconds))
        say "$1; waiting for a start permit"
        until newly_permitted_to join || newly_permitted_to bootstrap || newly_permitted_to_restore || [ -e "$used" ] || ((SECONDS >= ends)); do
            sleep 0.2
        done
    }

    # Its data cannot be used, so it starts only with a start permit.
    await_permit_to_join() {
        local code=$1 reason=$2 otherwise=$3
        await_permit "$reason"
        newly_permitted_to join || fail "$code" "$reason$otherwise"
        join
    }

    # Only for a volume of the ensemble that the permit names.
    newly_permitted_to_restore() {
        local how='' former=''
        if [ -e "$used" ] || ! has_permit || [ ! -s "$home/ensemble" ]; then return 1; fi
        read -r how former <"$permit" || true
        [ "$how" = restore ] && [ "$former" = "$(tr -d '[:space:]' <"$home/ensemble")" ] &&
            [ "$(tr -d '[:space:]' <"$data/myid")" = "$id" ] && has_data
    }

    # May be interrupted and repeated at any point.
    restore() {
        say "server $id has a permit to take the data that was restored from $(cat "$home/ensemble")"
        take_membership_from_permit
        own_volume
        echo restore >"$used"
    }

    # Returns when the server may start; ends the container otherwise.
    pass() {
        local reason
        if newly_permitted_to join; then
            join
        elif reason=$(belongs_to_another); then
            await_permit "$reason"
            if newly_permitted_to_restore; then
                restore
            elif newly_permitted_to join; then
                join
            else
                fail $FOREIGN "$reason: not starting on it"
            fi
        elif is_adopted; then
            say "server $id takes over the data of its former owner"
            take_membership_of_former_owner
        elif goes_on_joining; then
            take_membership_from_permit
        elif has_data && lists_me && reason=$(log_of_zeros); then
            await_permit_to_join $CORRUPT "the newest transaction log, $reason, contains only zeros" ""
        elif is_known_unreadable; then
            await_permit_to_join $CORRUPT "server $id could not read its data when it started last" \
                ": $(tail -n +2 "$unreadable")"
        elif has_data && ! lists_me; then
            await_permit_to_join $BLANK "the membership that server $id saw last does not list it: it was removed" \
                ", and has no permit to join"
        elif ! has_data && ! is_bootstrapping; then
            reason="server $id finds no data at $data and $log"
            await_permit "$reason"
            if newly_permitted_to join; then
                join
            elif newly_permitted_to bootstrap; then
                bootstrap
            else
                fail $BLANK "$reason, and has no permit to start without"
            fi
        fi
    }

    configure() {
        local membership
        membership=$(newest_membership)
        own_volume
        # From now on the other members may depend on the data of this server: after a restart of the container, a start permit
        # that arrived later must not put it aside.
        [ -e "$used" ] || echo own >"$used"
        # Each start writes it, so it need not survive a crash; the former one leaves its place on a full volume.
        rm -f "$home/zoo.cfg"
        {
            cat "$given/zoo.cfg"
            printf 'dynamicConfigFile=%s\n' "$membership"
            if [ -s "$super" ]; then
                printf 'DigestAuthenticationProvider.superDigest=super:%s\n' "$(cat "$super")"
            fi
        } >"$home/zoo.cfg"
        cp "$given/logback.xml" "$conf/logback.xml"
        rm -f "$troubles"
        say "server $id of $ensemble, membership from $membership"
    }

    # ZooKeeper reads the users of clients from a JAAS file, in which passwords are quoted. Java replaces ${NAME} there by a system
    # property, and has no escape for it, so the dollar is such a property.
    configure_users() {
        # shellcheck disable=SC2016
        local file password property='${' dollar='${ensembled.dollar}{'
        if ! compgen -G "$users/*" >/dev/null; then return; fi
        {
            printf 'Server {\n  org.apache.zookeeper.server.auth.DigestLoginModule required'
            for file in "$users"/*; do
                password=$(cat "$file")
                password=${password%$'\r'}
                # A line break would end the quoted text, and the server would not start.
                if [[ $password == *[[:cntrl:]]* ]]; then
                    say "the password of the user ${file##*/} has control characters: this user cannot log in"
                    continue
                fi
                password=${password//\\/\\\\}
                password=${password//\"/\\\"}
                printf '\n  user_%s="%s"' "${file##*/}" "${password//"$property"/"$dollar"}"
            done
            printf ';\n};\n'
        } | (umask 077 && cat >"$conf/users.jaas")
        export JVMFLAGS="-Djava.security.auth.login.config=$conf/users.jaas -Densembled.dollar=$ ${JVMFLAGS:-}"
    }

    who_am_i
    move_log_to_its_volume
    move_log_of_zeros_aside_if_alone
    pass
    configure
    configure_users
    run
    if [ -z "$stopping" ]; then explain; fi
    say "the server ended with code $code"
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
    ensembled.dev/applied: 499fda337b
    kustomize.toolkit.fluxcd.io/prune: disabled
    kustomize.toolkit.fluxcd.io/reconcile: disabled
  labels:
    app.kubernetes.io/component: config
    app.kubernetes.io/managed-by: ensembled-adoption
    app.kubernetes.io/name: zookeeper
    ensembled.dev/ensemble: kafka
  name: kafka-config-5155f73b1e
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
apiVersion: apps/v1
kind: StatefulSet
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: "Prune=false,Delete=false"
    ensembled.dev/applied: 291aa1ea1a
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
        ensembled.dev/aspect-config: 31c97d9652
        ensembled.dev/aspect-credentials: b0efbbc430
        ensembled.dev/aspect-image: 4e34561843
        ensembled.dev/aspect-jvm: 6edf997230
        ensembled.dev/aspect-resources: 8bd2115def
        ensembled.dev/aspect-template: cadfc5cf6e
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
          name: kafka-config-5155f73b1e
        name: ensembled-config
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
