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
