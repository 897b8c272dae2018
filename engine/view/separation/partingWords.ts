/** What the health report and a runbook's page both say when the rules between the sides of a merge don't hold. */
import { ipOf } from "../../base/hostPort.ts";
import { listed, msg, type Message } from "../../base/message.ts";
import type { KnownMerge, Separation } from "./knownMerge.ts";

/** "Apply the rules on web-3 (10.1.0.3) too…"; undefined unless some hosts are seen to lack them. */
export function applyOnRest({ withoutRules, near, far }: Separation): Message | undefined {
  const hosts = withoutRules.map((name) => {
    const { members, addresses = [] } = near.members.includes(name) ? near : far;
    const address = addresses[members.indexOf(name)] ?? "";
    return address === "" ? name : `${name} (${ipOf(address)})`;
  });
  return hosts.length === 0
    ? undefined
    : msg`Apply the rules on ${listed(hosts, Infinity)} too, and keep them on all other hosts.`;
}

/** Only a runbook knows that there were any rules. Otherwise, one side may just have been down. */
export function whyMergedAgain({ lastApart, cure }: KnownMerge): Message {
  if (lastApart === "clean")
    return msg`Both sides were clean, so an agent has probably joined again, through its config or its Serf snapshot.`;
  return (
    cure?.rulesGone ??
    msg`The sides still listed each other, and have reconnected. If rules blocked them, those were undone too early, or never confirmed.`
  );
}
