/** Formats names, counts and addresses for the sentences of findings. */
import { formatAddress } from "../../base/address.ts";
import { listed, msg, term, type Message } from "../../base/message.ts";
import { isRandomName, peerName } from "../../view/pool/peerName.ts";
import type { Member } from "../evidence/member.ts";

export const PLANES = { lan: term("LAN"), wan: term("WAN") } as const;

export const RAFT_UNREAD = msg`Raft was not read, so it may be merged too`;
export const RAFT_UNREAD_ON_A_SIDE = msg`Raft was not read on each side, so it may be merged too`;

export function namesOf(members: readonly { readonly name: string }[]): Message {
  return listed([...new Set(members.map(peerName))]);
}

/** `s11 (10.0.0.1:8301)`. */
function named(member: Member): string {
  const { ip, port, pod: name = member.name } = member;
  if (ip === "") return name;
  return isRandomName(name) ? peerName(member) : `${name} (${formatAddress({ ip, port })})`;
}

export function namedAll(members: readonly Member[]): Message {
  return listed(members.map(named));
}
