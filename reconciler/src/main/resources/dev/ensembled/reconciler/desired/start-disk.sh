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
