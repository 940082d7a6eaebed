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
