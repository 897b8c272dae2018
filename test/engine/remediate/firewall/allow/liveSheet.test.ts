import { describe, expect, it } from "vitest";
import { makeReport } from "../../../../../engine/judge/makeReport.ts";
import { portsSheet } from "../../../../../engine/remediate/firewall/allow/liveSheet.ts";
import { HERE, parsePath, type SavedBlock } from "../../../../../engine/view/kinds/closedPath.ts";
import { ALLOW_FORMATS, type AllowFormat } from "../../../../../engine/view/separation/commandSheet.ts";
import type { PoolView } from "../../../../../engine/view/pool/poolView.ts";
import { withFinding, withMerge, withSplit } from "../../../../webview/overview/scenes.ts";
import { wholeOf } from "../../../view/judged.ts";
import { federation, lanOf } from "./clusters.ts";

interface Asked {
  readonly members?: readonly string[];
  readonly only?: string;
  readonly format?: AllowFormat;
  readonly blocks?: readonly SavedBlock[];
}

async function sheetOf(
  pools: readonly PoolView[],
  { members = [], only, format = "ufw", blocks }: Asked = {},
) {
  const whole = wholeOf(...(pools as Parameters<typeof wholeOf>));
  const path = only === undefined ? undefined : parsePath(only);
  const sheet = await portsSheet(
    {
      whole,
      report: makeReport({ cluster: whole }),
      blocks,
      addressTowards: () => Promise.resolve("10.9.0.5"),
    },
    { members, format, ...(path?.ok && { only: path.value }) },
  );

  const allows = (lines: readonly string[]): string[] =>
    lines.flatMap(
      (line) =>
        /^ufw prepend allow from (\S+) to any port (\d+) proto (\w+)/.exec(line)?.slice(1).join(" ") ?? [],
    );
  return {
    ...sheet,
    text: sheet.groups.flatMap(({ lines }) => lines).join("\n"),
    allowed: Object.fromEntries(sheet.groups.map(({ where, lines }) => [where, allows(lines)])),
  };
}

const EAST = lanOf("east-s1 east-c1 east-c2:failed");

describe("for the whole cluster", () => {
  it("admits the living members on their own port, and a failed one only by name", async () => {
    const { text, warnings } = await sheetOf([EAST]);
    expect(text).toContain("from 10.1.0.0/31 to any port 9301 proto udp");
    expect(text).not.toContain("10.1.0.2");
    expect(warnings.join()).toContain("east-c2 has failed, and isn't admitted.");

    expect((await sheetOf([EAST], { members: ["east-c2"] })).text).toContain("from 10.1.0.2/32");
    expect((await sheetOf([EAST], { members: ["east-c9"] })).summary).toBe("No member is named east-c9.");
  });

  it("says that a crashed server isn't admitted, although Autopilot lists it as left", async () => {
    const view = withFinding(lanOf("east-s1 east-s2 east-s3:left east-c1:left"), "serversDown", /s3/);
    expect((await sheetOf([view])).warnings).toContainEqual(
      expect.stringMatching(/^east-s3 has failed, and isn't admitted/),
    );
  });

  it.each(ALLOW_FORMATS)("only accepts, with %s", async (format) => {
    const [rules] = (await sheetOf([EAST], { format })).text.split("# Another firewall");
    expect(rules).toContain("9301");
    expect(rules).not.toMatch(/flush|enable|reload|drop|deny|delete/i);
  });
});

describe("for one path", () => {
  it("opens a blocked port only at its member, to the living ones", async () => {
    const { summary, allowed } = await sheetOf([EAST], { only: "udp:east-c1" });
    expect(summary).toBe("Open UDP port 9301 on east-c1");
    expect(allowed).toEqual({ "On east-c1 (10.1.0.1), as root": ["10.1.0.0/31 9301 udp"] });
  });

  it("admits a member that is cut off to the others too, although it has failed", async () => {
    const { allowed } = await sheetOf([EAST], { only: "gossip:east-c2.east" });
    expect(Object.keys(allowed)).toEqual([
      "On east-c2 (10.1.0.2), as root",
      "If that doesn't help, on east-c1 (10.1.0.1) and east-s1 (10.1.0.0), as root",
    ]);
    expect(Object.values(allowed)[1]).toEqual(["10.1.0.2/32 9301 tcp", "10.1.0.2/32 9301 udp"]);
  });

  it("admits the others to an agent that lists them all as failed", async () => {
    const { allowed } = await sheetOf([lanOf("east-s1:failed east-c1:failed east-c2")], {
      only: "gossip:east-c2",
    });
    expect(Object.values(allowed)[0]).toContain("10.1.0.0/31 9301 udp");
  });

  it("opens a link at both of its ends, and to no third datacenter", async () => {
    const { summary, allowed } = await sheetOf(federation(), { only: "wan:nyc:ams" });
    expect(summary).toBe("Open ports 8300 and 9302 between the servers of nyc and the servers of ams");
    expect(allowed).toEqual({
      "On nyc-s1.nyc (10.1.0.3), as root": [
        "10.1.0.2/32 8300 tcp",
        "10.1.0.2/32 9302 tcp",
        "10.1.0.2/32 9302 udp",
      ],
      "On ams-s1.ams (10.1.0.2), as root": [
        "10.1.0.3/32 8300 tcp",
        "10.1.0.3/32 9302 tcp",
        "10.1.0.3/32 9302 udp",
      ],
    });
  });

  it("admits this machine alone, or beside the members", async () => {
    const alone = await sheetOf([EAST], { only: `gossip:east-c1:${HERE}` });
    expect(Object.values(alone.allowed)).toEqual([["10.9.0.5/32 9301 tcp", "10.9.0.5/32 9301 udp"]]);

    const both = await sheetOf([EAST], { only: "udp:east-c1", members: [HERE] });
    expect(Object.values(both.allowed)).toEqual([["10.1.0.0/31 9301 udp", "10.9.0.5/32 9301 udp"]]);
  });

  it("asks for a server's URL if the far end has no address", async () => {
    const { summary, text } = await sheetOf([EAST], { only: "wan:east" });
    expect([summary, text]).toEqual([
      "Lanekeeper can't write firewall rules, because it lacks the address of one end. Add the URL of a server that lists the members at both ends.",
      "",
    ]);
  });
});

describe.each([undefined, "gossip:east-c1"])("with the path %s, nothing is opened", (only) => {
  const asked = { ...(only && { only }) };

  it("while a merge is suspected", async () => {
    const merged = withMerge(lanOf("east-s1 east-c1 west-c1"), "east", "west", /^west/);
    expect(await sheetOf([merged], asked)).toMatchObject({
      summary: expect.stringContaining("merge") as string,
      text: "",
    });
  });

  it("in a pool that has split", async () => {
    expect((await sheetOf([withSplit(EAST)], asked)).text).toBe("");
  });

  it("across a saved block", async () => {
    const blocks: SavedBlock[] = [[[{ ip: "10.1.0.0" }], [{ ip: "10.1.0.1" }]]];
    const { summary, text } = await sheetOf([EAST], { ...asked, blocks });
    expect([summary, text]).toEqual([expect.stringContaining("rules that block this traffic"), ""]);
  });
});

it("opens a link that a saved block doesn't concern", async () => {
  const blocks: SavedBlock[] = [[[{ ip: "10.1.0.2" }], [{ ip: "10.1.0.3" }]]];
  expect((await sheetOf(federation(), { only: "wan:nyc:east", blocks })).text).toContain("9302");
  expect((await sheetOf(federation(), { only: "wan:nyc", blocks })).text).toBe("");
});

it("opens no port between datacenters that have mesh gateways", async () => {
  const [lan, wan] = federation();
  const pools = [{ ...lan, info: { ...lan.info, hasMeshGateways: true as const } }, wan];
  expect((await sheetOf(pools, { only: "wan:nyc" })).summary).toContain("through mesh gateways");

  const { allowed, warnings } = await sheetOf(pools);
  expect(allowed["On the servers of ams, as root"]?.join()).not.toMatch(/10\.1\.0\.[01]/);
  expect(warnings.join()).toContain("through mesh gateways");
});

it("writes no rules from a list that we have cut, and names the limit", async () => {
  const problems = [{ kind: "tooLarge", message: "The limit is 4 members.", advice: "" }] as const;
  const sheet = await sheetOf(federation().map((view) => ({ ...view, problems })));
  expect(sheet.groups).toEqual([]);
  expect(JSON.stringify(sheet)).toContain(
    "No rules are written, because they would shut out members. The limit is 4",
  );
});
