/**
 * The texts for a fault that is injected into a test cluster: what it does ("UDP to web-2 is blocked"), and what the
 * user should then see ("Expect a warning about UDP, but no failure, …"). The terminal and the editor share them.
 *
 * A test cluster runs on this machine, for practice. In `msg` texts, `${count}{is|are}` picks the form by `count`.
 */
import { unreachable } from "../../base/assert.ts";
import { listed, msg, type Message } from "../../base/message.ts";
import type { Between, Fault, FaultKind, FaultTargets, OnMembers } from "./testCluster.ts";

const EXPECTED: Readonly<Record<FaultKind, Message>> = {
  kill: msg`Expect the others to report a failure within a minute.`,
  pause: msg`Expect the others to report a failure within a minute, as if the process were gone.`,
  leave: msg`Expect the state “left”, without a suspicion.`,
  loseQuorum: msg`Expect writes to fail, and a lost quorum in the report within a minute.`,
  slow: msg`Expect suspicions now and then, which are refuted.`,
  clockSlow: msg`Expect no change, because a member with a slow clock still answers at once.`,
  wrongKey: msg`Expect failures, and a warning about the gossip key.`,
  rogueJoin: msg`Expect a warning about a member that doesn't belong here.`,
  blockUdp: msg`Expect a warning about UDP, but no failure, because probes fall back to TCP.`,
  blockTcp: msg`Expect no change for minutes, since probes use UDP. On loopback without a key, a health check finds it.`,
  dropLarge: msg`Expect no change, because probes are small. On loopback without a key, a health check finds it.`,
  flap: msg`Expect failures and returns in turn, and later a warning about flapping.`,
  wrongAddress: msg`Expect suspicions, because probes go to an address where nothing listens.`,
  duplicateName: msg`Expect a name conflict.`,
  separate: msg`Expect two pools that don't list each other, and no failure.`,
  partition: msg`Expect failures, or just warnings if a detour exists.`,
  loss: msg`Expect a warning about packet loss within a few minutes, but seldom a failure.`,
  delay: msg`Expect no change, or packet loss if probes time out (LAN: 0.5 s, WAN: 3 s).`,
  duplicate: msg`Expect no change, because gossip ignores what it has already seen.`,
  reorder: msg`Expect no change, or packet loss if probes are held until they time out.`,
};

/** What the user should see after injecting the fault. For some faults, the text says that nothing will change. */
export function expectedOf({ kind }: Fault): Message {
  return EXPECTED[kind];
}

/** Describes a fault, the same in the terminal and the editor: `dc1 is cut off from dc2`. */
export function faultText(fault: Fault): Message {
  return "targets" in fault ? memberFaultText(fault) : networkFaultText(fault);
}

function memberFaultText(fault: Extract<Fault, OnMembers>): Message {
  const who = list(fault.targets);
  const count = countOf(fault.targets);
  switch (fault.kind) {
    case "kill":
      return msg`${who} ${count}{is|are} stopped`;
    case "pause":
      return msg`${who} ${count}{is|are} paused`;
    case "leave":
      return msg`${who} ${count}{leaves|leave} the pool`;
    case "loseQuorum":
      return msg`${who} ${count}{loses its|lose their} quorum`;
    case "slow":
      return msg`${who} ${count}{is|are} overloaded`;
    case "clockSlow":
      return msg`the clock of ${who} runs slow`;
    case "wrongKey":
      return msg`${who} ${count}{has|have} the wrong gossip key`;
    case "rogueJoin":
      return msg`a stray Serf agent joins ${who}`;
    case "blockUdp":
      return msg`UDP to ${who} is blocked`;
    case "blockTcp":
      return msg`TCP to ${who} is blocked`;
    case "dropLarge":
      return msg`packets over ${fault.bytesMax} bytes to and from ${who} are lost`;
    case "flap":
      return msg`${who} ${count}{keeps|keep} crashing and restarting`;
    case "wrongAddress":
      return msg`${who} ${count}{advertises|advertise} an unreachable address`;
    case "duplicateName":
      return msg`a second agent uses the name of ${who}`;
    case "separate":
      return msg`${who} ${count}{forms|form} a separate pool`;
    default:
      return unreachable(fault);
  }
}

function networkFaultText(fault: Extract<Fault, Between>): Message {
  const from = list(fault.from);
  const to = list(fault.to);
  const way = fault.isOneWay ? msg`from ${from} to ${to}` : msg`between ${from} and ${to}`;
  switch (fault.kind) {
    case "partition":
      return fault.isOneWay
        ? msg`all packets ${way} are lost`
        : msg`${from} ${countOf(fault.from)}{is|are} cut off from ${to}`;
    case "loss":
      return msg`${percent(fault.probability)} of the packets ${way} are lost`;
    case "delay":
      return msg`packets ${way} are up to ${(fault.delayMs + fault.jitterMs) / 1_000} s late`;
    case "duplicate":
      return msg`${percent(fault.probability)} of the packets ${way} arrive twice`;
    case "reorder":
      return msg`${percent(fault.probability)} of the packets ${way} arrive out of order`;
    default:
      return unreachable(fault);
  }
}

function list(targets: FaultTargets): Message {
  return targets.includes("all") ? msg`all members` : listed(targets, 3);
}

function countOf(targets: FaultTargets): number {
  return targets.includes("all") ? 2 : targets.length;
}

function percent(probability: number): string {
  return `${Math.round(probability * 1_000) / 10} %`;
}
