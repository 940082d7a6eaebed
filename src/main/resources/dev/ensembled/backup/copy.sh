#!/bin/bash
# Copies the data of an ensemble into one file, and proves that file. Runs in a pod, and beside the servers of a laptop, where bash may be
# version 3.2.
#
#     copy.sh LEARNER... -- SERVER...
#
# LEARNER is the command of a server that joins the ensemble as a learner, and SERVER the command of any server, without the configuration
# file as its last argument.
#
#   1. The learner receives the data from the leader, and is stopped. It leaves a state that ever was, but in two parts: a snapshot, and
#      the log of what was written since. With ENSEMBLED_SOURCE_DATA, both are copied from the volumes of a member instead.
#   2. A server that is alone reads both, and writes them as one snapshot, as each server does before it serves.
#   3. Another one starts from this snapshot, and from nothing else.
#
# Then the file `result` in the directory of the backup has the zxid, the number of znodes, and the size and the SHA-256 of
# snapshot.ZXID.gz.
set -euo pipefail

readonly data=${ENSEMBLED_DATA:-/data}
readonly log=${ENSEMBLED_DATALOG:-/datalog}
readonly troubles=${ENSEMBLED_LOGS:-/logs}/troubles.log
readonly port=${ENSEMBLED_CLIENT_PORT:-2181}
readonly idle_seconds=${ENSEMBLED_IDLE_SECONDS:-300}
readonly last_words=${ENSEMBLED_LAST_WORDS:-/dev/termination-log}
readonly zoo_cfg=${ENSEMBLED_ZOO_CFG:-$data/ensembled/zoo.cfg}
readonly backup=$data/backup

learner=()
while [ "$1" != -- ]; do
    learner+=("$1")
    shift
done
shift

server=
answer=

fail() {
    printf 'ensembled: %s\n' "$*" >&2
    printf '%s\n' "$*" >"$last_words"
    exit 1
}

# Why a server ended: its last error and the last exception's message, without the stack trace.
reason() {
    local code=$1 exception='([a-z0-9]+\.)+[A-Za-z$]*(Exception|Error)' error cause words
    # In local mode, a line also has the time, the thread and the class, and ends with its exception.
    error=$(sed -nE "/Exiting JVM/d; s/(, exiting abnormally|: $exception).*//; s/^[0-9:, -]*ERROR +(\[.*\] [A-Za-z]+ - )?//p" \
        "$troubles" 2>/dev/null | tail -n 1 || true)
    cause=$(sed -nE "s/^(Caused by)?(: )?$exception: //p" "$troubles" 2>/dev/null | tail -n 1 || true)
    words=$(cut -c 1-500 <<<"$error${error:+${cause:+: $cause}}")
    case "$(tail -n 20 "$troubles" 2>/dev/null)" in
    *'No space left'*) echo "the disk is full: a backup needs room for the data twice" ;;
    *OutOfMemoryError*) echo "the heap is full: raise spec.jvm.heap" ;;
    *'Unreasonable length'*) echo "a znode or transaction is too large to read: unless a file is damaged, raise -Djute.maxbuffer in spec.jvm.options" ;;
    *) echo "exit code $code$([ "$code" != 137 ] || echo ', as when the memory limit is reached')${words:+: $words}" ;;
    esac
}

# The answer of the server to a four-letter word, as far as it arrives in time.
ask() {
    local line
    { exec 3<>"/dev/tcp/127.0.0.1/$port"; } 2>/dev/null || return 0
    printf '%s' "$1" >&3
    while IFS= read -r -t 5 line <&3; do printf '%s\n' "$line"; done
}

# A sync that exceeds initLimit starts over. Files change meanwhile, and each attempt can leave another snapshot on the disk.
require_few_broken_syncs() {
    local broken
    broken=$(grep -sE -A 1 'Exception when (following|observing) the leader' "$troubles" |
        grep -cE 'EOFException|Read timed out|Connection reset|Broken pipe' || true)
    if ((broken >= 5)); then
        fail "the server that receives the data from the leader was disconnected $broken times. Unless the leader kept changing, its sync" \
            "takes too long: raise spec.config.initLimit (docs/production.md#large-data)"
    fi
}

# Waits until the answer to a word contains a text. How long that takes depends on the size of the data, so it goes on for as long as files
# change.
await() {
    local word=$1 text=$2 what=$3 hint=${4:-} files='' now changed=$SECONDS code=0
    until [[ $answer == *"$text"* ]]; do
        if ! kill -0 "$server" 2>/dev/null; then
            wait "$server" || code=$?
            fail "the server that $what has ended: $(reason "$code")"
        fi
        now=$(ls -lR "$data" "$log" 2>/dev/null || true)
        if [ "$now" != "$files" ]; then
            require_few_broken_syncs
            files=$now
            changed=$SECONDS
        elif ((SECONDS - changed >= idle_seconds)); then
            require_few_broken_syncs
            fail "the server that $what has made no progress for $idle_seconds seconds$hint"
        fi
        sleep 0.2
        answer=$(ask "$word")
    done
}

stop() {
    kill "$server"
    wait "$server" || true
    server=
    answer=
}

# Starts a server that is alone. The settings name its directories relative to the one in which it starts, since ZooKeeper does not read
# this file in the encoding of the system.
start_alone() {
    local settings=$1 directory=$2
    shift 2
    rm -f "$troubles"
    cat >"$directory/alone.cfg" <<END
$settings
clientPort=$port
clientPortAddress=127.0.0.1
admin.enableServer=false
4lw.commands.whitelist=srvr
# Without this, a server deletes TTL znodes.
extendedTypesEnabled=true
# The ensemble's settings that determine how znodes and transactions are read. Its JVM options are part of the command.
$(grep -sE '^(emulate353TTLNodes|closeSessionTxn\.enabled|jute\.maxbuffer\.extrasize)=' "$zoo_cfg" || true)
# These add sections to the end of a snapshot, and a server that expects other sections rejects the file. Without both, a server reads any
# snapshot, and writes one that any server reads.
digest.enabled=false
serializeLastProcessedZxid.enabled=false
# Without data it must not begin with an empty database.
db.autocreate=false
snapshot.compression.method=gz
END
    (cd "$directory" && exec "$@" "$directory/alone.cfg") &
    server=$!
}

# The newest one, by its zxid.
newest_snapshot() {
    local file zxid highest=-1 newest=
    for file in "$data"/version-2/snapshot.*.gz; do
        zxid=${file##*/snapshot.}
        zxid=${zxid%.gz}
        if [[ $zxid =~ ^[0-9a-f]{1,16}$ ]] && ((16#$zxid > highest)); then
            highest=$((16#$zxid))
            newest=$zxid
        fi
    done
    printf '%s' "$newest"
}

receive() {
    "${learner[@]}" &
    server=$!
    await mntr ' - broadcast' 'receives the data from the leader' \
        ': it must reach the other servers at their ports for the quorum and for elections, which a NetworkPolicy may forbid'
    stop
}

# The volumes of the member are only read: a server that starts changes its files.
take() {
    local from_data=$ENSEMBLED_SOURCE_DATA from_log=$ENSEMBLED_SOURCE_DATALOG former_log=${ENSEMBLED_SOURCE_FORMER_DATALOG:-} owner
    # The member may not have started since its log got another volume.
    if [ -n "$former_log" ] && [ "$former_log/version-2" -nt "$from_log/version-2" ]; then from_log=$former_log; fi
    if ! compgen -G "$from_data/version-2/snapshot.*" >/dev/null || [ ! -d "$from_log/version-2" ]; then
        fail "its volumes have no data: choose another member, or a backup"
    fi
    owner=$(cat "$ENSEMBLED_SOURCE_OWNER" 2>/dev/null || true)
    if [ -n "$owner" ] && [ "$owner" != "$ENSEMBLED_ENSEMBLE" ]; then fail "its volumes belong to the ensemble $owner"; fi
    # In a pod, the start of the learner would have done this. Without it, a server does not log why it fails.
    if [ -f "${zoo_cfg%/*}/logback.xml" ]; then cp "${zoo_cfg%/*}/logback.xml" /conf/; fi
    rm -rf "$data/version-2" "$log/version-2"
    cp -R "$from_data/version-2" "$data/" || fail "its snapshots cannot be copied: the disk may be full"
    if [ "$log" != "$data" ]; then cp -R "$from_log/version-2" "$log/" || fail "its log cannot be copied: the disk may be full"; fi
}

pack() {
    local directories=dataDir=./data
    mkdir "$backup"
    ln -s "$data" "$backup/data"
    ln -s "$log" "$backup/log"
    # A server refuses one directory under two names.
    if [ "$log" != "$data" ]; then directories+=$'\ndataLogDir=./log'; fi
    start_alone "$directories" "$backup" "$@"
    await srvr 'Node count: ' 'writes the snapshot'
    stop
}

# What follows a text in the answer.
value() { sed -n "s/^$1//p" <<<"$answer"; }

# Of the standard input. macOS may have only the second command.
sha256() { if command -v sha256sum >/dev/null; then sha256sum; else shasum -a 256; fi | cut -d ' ' -f 1; }

prove() {
    local zxid sum found znodes
    zxid=$(newest_snapshot)
    mv "$data/version-2/snapshot.$zxid.gz" "$backup/"
    # From here on, the disk needs room for the compressed data only.
    rm -rf "$data/version-2" "$log/version-2"
    mkdir -p "$backup/proof/data/version-2"
    cp "$backup/snapshot.$zxid.gz" "$backup/proof/data/version-2/"
    sum=$(sha256 <"$backup/proof/data/version-2/snapshot.$zxid.gz")
    start_alone dataDir=./data "$backup/proof" "$@"
    await srvr 'Node count: ' 'proves the snapshot'
    found=$(value 'Zxid: 0x')
    if ((16#$found < 16#$zxid)); then fail "a server that started from the snapshot has zxid $found instead of $zxid"; fi
    znodes=$(value 'Node count: ')
    stop
    rm -rf "$backup/proof"
    echo "$zxid $znodes $(($(wc -c <"$backup/snapshot.$zxid.gz"))) $sum" >"$backup/result.new"
    mv "$backup/result.new" "$backup/result"
}

finish() {
    local code=$?
    [ -z "$server" ] || kill -KILL "$server" 2>/dev/null || true
    if ((code != 0)) && [ ! -s "$last_words" ]; then
        echo "the script that copies the data failed with exit code $code: the disk may be full" >"$last_words"
    fi
}

trap finish EXIT
if [ -n "${ENSEMBLED_SOURCE_DATA:-}" ]; then take; else receive; fi
pack "$@"
prove "$@"
