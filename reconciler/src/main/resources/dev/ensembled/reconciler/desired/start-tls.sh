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
