import { expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { THIS_MACHINE, type Probe } from "../../../../engine/diagnose/evidence/signals.ts";
import { examine, toExamined } from "../../../../engine/diagnose/examine/examine.ts";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import { RaftAnswers } from "../../../../engine/observe/client/raft/raftAnswers.ts";
import { evidence, server } from "../../diagnose/answer/lists.ts";

const NAMES = ["s1", "s2", "s3"];
const members = NAMES.map((name, at) =>
  server(name, `10.1.0.${at + 1}`, "dc1", { tags: { port: "8300", raft_vsn: "3", id: `id-${name}` } }),
);

/** s1 leads, and s3 knows no leader. `behindMtu` answers all but large pings. */
function reportOn(behindMtu: string) {
  const peers = members.map(({ ip }) => `${ip}:8300`);
  const answers = NAMES.map((self, at) => ({
    self,
    reporter: peers[at] ?? "",
    status: { leader: self === "s3" ? "" : "10.1.0.1:8300", peers },
  }));
  const raft = new RaftAnswers().update(0, answers, () => members);

  const round = ["udp", "paddedUdp", "udp", "tcp"] as const;
  const probes = NAMES.flatMap((to) =>
    [...round, ...round, ...round, ...round].map((over): Probe => {
      const outcome = to === behindMtu && over === "paddedUdp" ? "silent" : "answered";
      return { kind: "probe", from: THIS_MACHINE, to, over, outcome };
    }),
  );
  const states = { kind: "states", members, isComplete: true, raft } as const;
  const signals = [{ kind: "consul", plane: "lan", members, signals: [states, ...probes] }] as const;
  const examined = toExamined(examine(evidence([members], { signals })), []);

  const { headline, step, problems } = makeReport({ examined }, { openPorts: "open" });
  const texts = step.flatMap(({ text, commands = [] }) => [text, ...commands].map((line) => textOf(line)));
  return { headline: textOf(headline), step: texts.join("\n"), problems };
}

it("names the effect first, and gives the step of its cause without firewall rules", () => {
  const { headline, step, problems } = reportOn("s3");
  expect(headline).toBe("Server s3 doesn't follow the leader: large packets don't reach it");
  expect(step).toMatch(/^Check the MTU .*\nDon't restart or stop another server yet\.$/);
  expect(problems.slice(0, 2).map(({ kind, status }) => `${kind} ${status}`)).toEqual([
    "notFollowing error",
    "largePacketsDropped error",
  ]);
});

it.each(["", "s2"])(
  "offers the rules if no cause is known for that server (large packets lost at '%s')",
  (other) => {
    const { headline, step } = reportOn(other);
    expect(headline).toBe("Server s3 doesn't follow the leader");
    expect(step).toMatch(/^Check TCP port 8300[^]*--only rpc:s3\.dc1/);
  },
);
