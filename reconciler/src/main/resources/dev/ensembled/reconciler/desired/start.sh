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
