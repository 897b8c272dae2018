#!/bin/sh
# Stands in for consul, nomad, systemctl and bash on the hosts of `hosts.ts`, and contacts nothing. It runs in a host's folder.
# ../agents has "name ip port rpcPort type side", and ../shared the servers of the merged Raft.
program=${0##*/} me=${PWD##*/} data=data
[ -d data/server ] && data=data/server

die() { echo "$1" >&2; exit 1; }
runs() { grep -q : "../$1/udp"; }
is_new() { [ -e "../$1/config/zz-gossip-key.hcl" ]; }
unlist() { grep -vx "$1" ../shared >../shared.new; cat ../shared.new >../shared; }
# A server with the file `stuck` keeps installing the snapshot.
applied() { if [ -e "../$1/stuck" ]; then echo 1; else echo $(($(wc -l <../writes) + 1)); fi; }

# The agents in this agent's pool, and the servers in its Raft.
pool() { if is_new "$me"; then grep ' b$' ../agents; else cat ../agents; fi; }
raft() { if is_new "$me"; then grep ' server b$' ../agents; else grep -wFf ../shared ../agents; fi; }

leader() {
  raft | {
    lead=0 first=
    while read -r name _; do
      if runs "$name"; then lead=$((lead + 1)) first=${first:-$name}; else lead=$((lead - 1)); fi
    done
    [ $lead -gt 0 ] && echo "$first"
  }
}

list_peers() {
  first=$(leader) || [ "$1" = -stale ] || die "Unexpected response code: 500 (No cluster leader)"
  echo "Node  ID  Address  State  Voter  RaftProtocol"
  raft | while read -r name ip _ port _; do
    state=follower index=
    [ "$name" != "$first" ] || state=leader
    [ -z "${SHOWS_INDEXES:-}" ] || index=$(applied "$name")
    echo "$name  $ip:$port  $ip:$port  $state  true  3  $index"
  done
}

list_members() {
  if [ "$program" = nomad ]; then
    echo "Name  Address  Port  Status  Leader  Raft Version  Build  Datacenter  Region"
  else
    echo "Node  Address  Status  Type  Build  Protocol  DC  Segment"
  fi
  pool | while read -r name ip port _ type _; do
    state=failed
    runs "$name" && state=alive
    [ -e "../$name/leaving" ] && state=leaving
    [ -e "../$name/left" ] && ! is_new "$me" && state=left
    case $program$1$type in
      nomad*) echo "$name  $ip  $port  $state  false  3  1.11.3  dc1  global" ;;
      *-wanserver) echo "$name.dc1  $ip:8302  $state  $type  1.8.7  2  dc1  <all>" ;;
      *-wanclient) ;;
      *) echo "$name  $ip:$port  $state  $type  1.8.7  2  dc1  <all>" ;;
    esac
  done
}

for last; do :; done
if [ "$program" = bash ]; then
  ip=${last#*tcp/}
  runs "$(awk -v ip="${ip%/*}" '$2 == ip { print $1 }' ../agents)"
  exit
fi

[ "$program" = systemctl ] || runs "$me" || case $* in *inspect*) ;; *) die "connect: connection refused" ;; esac
token=${CONSUL_HTTP_TOKEN:-${NOMAD_TOKEN:-}}
case $* in
  stop*) echo heading >udp ;;
  start* | restart*)
    awk -v me="$me" -v inode=$$ '$1 == me { printf "1: 00000000:%04X - 07 - - - - - %s\n", $3, inode }' ../agents >udp
    mkdir -p $data/raft/snapshots
    if rm $data/raft/peers.json 2>/dev/null; then echo "$me" >../shared; fi
    if is_new "$me"; then
      case $last in nomad) echo new >$data/serf.keyring ;; *) echo new >$data/serf/local.keyring ;; esac
      [ ! -d data/client ] || [ -e config/zz-paused-client.hcl ] || [ -s ../restores ] || echo "the tasks of $me" >>../lost
    fi ;;
  *list-peers*)
    [ "${INITIAL_TOKEN:-$token}" = "$token" ] || die "Unexpected response code: 403 (ACL not found: $token)"
    is_new "$me" || [ "$last" = -stale ] || [ "$token" = token-a ] || die "Unexpected response code: 403 (ACL not found)"
    list_peers "$last" ;;
  info | agent-info)
    [ ! -e info ] || cat info
    if is_new "$me"; then printf 'applied_index = %s\nlast_snapshot_index = 1\n' "$(applied "$me")"; fi ;;
  "kv delete"* | "system reconcile"*) echo write >>../writes ;;
  *members*) list_members "$last"; [ -z "${MEMBERS_ERROR:-}" ] || die "$MEMBERS_ERROR" ;;
  leave) unlist "$me"; echo heading >udp; : >left ;;
  *remove-peer*) unlist "$(awk -v id="$last" '$2 ":" $4 == id { print $1 }' ../agents)" ;;
  *force-leave*) : >"../$last/left"; if leader >/dev/null; then unlist "$last"; fi ;;
  *"snapshot save"*) tar czf "$last" meta.json state.bin ;;
  *"snapshot inspect"*) gzip -t <"$last" ;;
  *"snapshot restore"*)
    [ "$token" = "${INITIAL_TOKEN:-0000-1111}" ] || [ -s ../restores ] || die "Unexpected response code: 403 (ACL not found)"
    [ ! -s ../restores ] || echo "the writes since the first restore" >>../lost
    tar xzOf "$last" state.bin >>../restores
    raft | while read -r name _; do
      mkdir -p "../$name/$data/raft/snapshots/1"
      tar xzf "$last" -C "../$name/$data/raft/snapshots/1"
    done ;;
  "acl bootstrap")
    leader >/dev/null || die "Unexpected response code: 500 (No cluster leader)"
    [ ! -e ../bootstrapped ] || die "Unexpected response code: 403 (Permission denied: ACL bootstrap no longer allowed)"
    : >../bootstrapped; echo "SecretID:  0000-1111" ;;
  "catalog services") echo "asked ${CONSUL_HTTP_ADDR:-the default address}" ;;
esac
