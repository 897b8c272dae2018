/** The usual causes of the failures that many lines report. */
import type { FailureError } from "../evidence/failure.ts";

export const USUAL_CAUSES: Readonly<Partial<Record<FailureError, string>>> = {
  notSent:
    "Sending usually fails because of this host's own firewall, a full conntrack or ARP table, or a bind address without a route there.",
  noAnswer:
    "No answer usually means that a firewall drops that port, the host is gone or overloaded, or it advertises an old or internal address.",
  refused:
    "A refusal usually means that the agent there is down or gone for good, or listens on another address or port than the one that is joined or advertised.",
  cut: "A cut usually means that the other end restarted, has other TLS settings or another gossip key, or is a proxy.",
  notJoined: "An agent usually stays alone because {whyAlone}.",
  noPeers:
    "Usually fewer servers have met than `bootstrap_expect` asks for, none has that setting, or this one left Raft when it stopped.",
  noLeader:
    "A leader is usually missing because too few servers run for a majority or `bootstrap_expect`, TCP port {rpcPort} is closed between them, or their addresses changed.",
  emptyRing:
    "A ring is usually empty because no instance is ready yet, this member hasn't joined the others, or they use another `kvstore`.",
  tooFewInstances:
    "Usually fewer instances run than `replication_factor` needs, stopped ones stay in the ring until they are forgotten on its page, or this member has dropped out of the pool.",
  noPath:
    "Usually the name is misspelled, the servers there haven't joined these, or TCP port {rpcPort} to them is closed.",
};
