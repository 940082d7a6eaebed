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
