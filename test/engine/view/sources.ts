/** One member list, as each source would gather it. */
import { formatAddress } from "../../../engine/base/address.ts";
import { textOf, type Message } from "../../../engine/base/message.ts";
import { listedState } from "../../../engine/diagnose/input/text/cells.ts";
import { diagnose } from "../../../engine/diagnose/answer/diagnosis.ts";
import { makeReport } from "../../../engine/judge/makeReport.ts";
import { checkJson } from "../../../engine/observe/check/checkJson.ts";
import { apiRun, pingRun } from "../../../engine/observe/check/checkRun.ts";
import type { KnownMember } from "../../../engine/observe/client/members/memberList.ts";
import { Results } from "../../../engine/observe/check/results.ts";
import { Endpoint, GuestTransport } from "../../../engine/observe/client/guest/guestTransport.ts";
import { Observer } from "../../../engine/observe/client/observer.ts";
import { agentFacts } from "../../../engine/protocol/products/agentFacts.ts";
import type { ListedMember } from "../../../engine/protocol/serf/tags.ts";
import { toAssessment, type Assessment } from "../../../engine/view/report/verdicts.ts";
import type { PoolView } from "../../../engine/view/pool/poolView.ts";
import { INFO, START_MS } from "../observe/recording/sampleRecording.ts";
import { reportOn, wholeOf } from "./judged.ts";

interface Answer {
  readonly assessment: Assessment;
  readonly findings: readonly {
    readonly id: string;
    readonly certainty: string;
    readonly firstStep: Message;
  }[];
}

/** By source, what all sources have to agree on. */
export function answersTo(members: readonly ListedMember[]) {
  const view = observed(members);
  const diagnosis = diagnose([{ name: "paste", text: printed(members) }]);
  return {
    live: essence({ ...view, assessment: toAssessment(reportOn(view)) }),
    check: essence(checked(members)),
    kubernetes: essence(checkJson(apiRun(wholeOf(view), 0), reportOn(view))),
    paste: essence({ ...diagnosis, assessment: toAssessment(diagnosis.report) }),
  };
}

function essence({ assessment, findings }: Answer) {
  return {
    outcome: assessment.outcome,
    isRaftUnchecked: assessment.unchecked.includes("raft"),
    findings: findings.map(({ id, certainty, firstStep }) => [id, certainty, textOf(firstStep)]),
  };
}

function observed(members: readonly ListedMember[]): PoolView {
  const observer = new Observer(INFO);
  const rest = { partial: undefined, problems: [], isEncrypted: true, raft: undefined, coordinates: [] };
  observer.handleReading(START_MS, { reporter: "10.1.0.1:8500", self: members[0]?.name, members, ...rest });
  return observer.viewBuilder.snapshot(START_MS);
}

function checked(members: readonly ListedMember[]): Answer {
  const known = members.map(({ name, ip, port, status, tags }): [string, KnownMember] => {
    const agent = agentFacts(Object.fromEntries(tags));
    return [name, { name, ip, port, state: listedState(status), agent, known: "tags", incarnation: 1 }];
  });
  const [seed = { name: "", ip: "", port: 0 }] = members;
  const transport = new GuestTransport({ label: "" }, members, []);
  const request = { kind: "list", to: { name: "", endpoint: new Endpoint(seed, transport) } } as const;
  const list = {
    from: formatAddress(seed),
    reporter: seed.name,
    kind: "consul",
    members: new Map(known),
    rings: undefined,
  } as const;
  const results = new Results({ seeds: [seed], plane: "lan" }, transport, [
    { request, sentAt: 0, result: "answered", list },
  ]);
  const run = pingRun(results, [], "complete", { requests: 1, bytes: 0, durationMs: 0 });
  return checkJson(run, makeReport(run));
}

function printed(members: readonly ListedMember[]): string {
  const rows = members.map(
    (member) =>
      `${member.name}  ${formatAddress(member)}  ${member.status}  ${member.tags.map((tag) => tag.join("=")).join()}`,
  );
  return ["$ consul members -detailed", "Node  Address  Status  Tags", ...rows].join("\n");
}
