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
