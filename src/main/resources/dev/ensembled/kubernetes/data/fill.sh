# Puts a snapshot in the place of the data of a server that does not run; start.sh then starts it by itself. Runs in a pod with the mounts
# of that server, after the functions of start-disk.sh. May be interrupted and repeated at any point.
#
#     fill.sh ID EPOCH ZXID BYTES
#
# The snapshot is read from the standard input, whose end does not arrive here.
# shellcheck shell=bash disable=SC2034
set -euo pipefail

readonly id=$1 epoch=$2 zxid=$3 bytes=$4
readonly configmap_dir=${ENSEMBLED_CONFIG:-/ensembled}
readonly data_dir=${ENSEMBLED_DATA:-/data}
readonly log_dir=${ENSEMBLED_DATALOG:-/datalog}
readonly previous_log_dir=${ENSEMBLED_FORMER_DATALOG:-/ensembled-former-datalog}
readonly permit_file=${ENSEMBLED_START_PERMIT:-/ensembled-start-permit}/start-permit
readonly ensemble=${ENSEMBLED_ENSEMBLE:?the ensemble that this server belongs to}
readonly state_dir=$data_dir/ensembled
readonly unreadable_marker=$state_dir/unreadable
readonly next=$data_dir/version-2.new

# The standard error has only what a person should know.
log_message() { :; }

receive() {
    local received
    mkdir "$next"
    echo ready
    # Everything is read in any case: otherwise the sender waits, and does not learn of the error.
    head -c "$bytes" | { cat >"$next/snapshot.$zxid.gz" || { cat >/dev/null && exit 1; }; }
    received=$(stat -c %s "$next/snapshot.$zxid.gz")
    if [ "$received" != "$bytes" ]; then
        echo "only $received of $bytes bytes of the backup have been received" >&2
        exit 1
    fi
    echo "$epoch" >"$next/currentEpoch"
    echo "$epoch" >"$next/acceptedEpoch"
    echo "$epoch" >"$next/filled"
    sync "$next"/* "$next"
}

rm -rf "$next"
# Put there by an earlier attempt, and never used, since no election was after it: what is aside is more valuable.
if [ -s "$data_dir/version-2/filled" ] && [ "$(cat "$data_dir/version-2/filled")" = "$(cat "$data_dir/version-2/acceptedEpoch")" ]; then
    mv "$data_dir/version-2" "$next"
    rm -rf "$next"
fi
receive
move_log_to_its_volume
move_data_aside
write_membership_from_permit
mark_volume_as_own
# In one directory, snapshots and log are one database.
if [ "$log_dir" != "$data_dir" ]; then mkdir "$log_dir/version-2"; fi
mv "$next" "$data_dir/version-2"
sync "$data_dir" "$log_dir"
