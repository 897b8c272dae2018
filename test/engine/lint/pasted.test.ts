import { expect, it } from "vitest";
import { diagnosisText } from "../../../engine/diagnose/answer/diagnosisText.ts";
import { lintPasted } from "../../../engine/lint/pasted.ts";
import { diagnose } from "../diagnose/answer/answer.ts";

function answer(...lines: string[]) {
  const diagnosis = diagnose([{ name: "ticket.txt", text: lines.join("\n") }], [], lintPasted);
  return { ...diagnosis, text: diagnosisText(diagnosis, [], undefined, true) };
}

function server(datacenter: string, ip: string, ...more: string[]): string[] {
  const settings = [
    `datacenter = "${datacenter}"`,
    'data_dir = "/opt/consul"',
    "server = true",
    `bind_addr = "${ip}"`,
  ];
  return ["Our config:", "```", ...settings, ...more, "```"];
}

it("two pasted configs are two agents, and an error has its line in the paste", () => {
  const { verdict, text } = answer(
    ...server("quay", "10.5.0.10"),
    ...server("yard", "10.6.0.10", 'retry_join = ["10.5.0.10"]'),
  );
  expect(verdict).toBe("problem");
  expect(text).toMatch(/ticket\.txt, line 14: .*retry_join_wan/);
  expect(text).not.toContain("consul members -detailed\n");
});

it.each([
  ["without a mistake", []],
  ["with a key that was blacked out", ['encrypt = "xxxxxxxx"']],
  ["that was cut off", ["ports {"]],
])("a config %s gets neither an error nor an all-clear", (_, more) => {
  expect(answer(...server("quay", "10.5.0.10", ...more)).verdict).toBe("unknown");
});

it("beside a healthy list, the headline is the config's error, and no line repeats it", () => {
  const list = ["$ serf members", "a  10.5.0.1:7946  alive", "b  10.5.0.2:7946  alive"];
  const { text } = answer(...list, "", ...server("quay", "10.5.0.10", 'retry_join = ["10.5.0.11:8500"]'));
  expect(text).toMatch(/^\[FAIL\] ticket\.txt, line 11: /);
  expect(text.match(/HTTP port/g)).toHaveLength(1);
});

it("without an error, the linter's warnings are shown", () => {
  const { verdict, text } = answer("Our values:", "memberlist:", "  join_member: [loki]");
  expect(verdict).toBe("unknown");
  expect(text).toMatch(/line 3: .*`join_members`/);
});

it("no output has a secret of the config", () => {
  const key = "Zq3vN8xKp1LmT7wYb5RcHd9fGs2JuA6e";
  const { verdict, text, gaps, report } = answer(...server("quay", "10.5.0.10", `encrypt = "${key}!"`));
  expect(verdict).toBe("problem");
  expect(text + JSON.stringify([gaps, report])).not.toContain(key.slice(0, 8));
});

it("a config ends where the output of `consul info` begins, and the other way round", () => {
  const config = ['datacenter = "quay"', 'data_dir = "/opt/consul"', "server = true"];
  const info = [
    "agent:",
    "\tchecks = 0",
    "consul:",
    "\tleader = false",
    "\tleader_addr = ",
    "\tserver = true",
  ];
  info.push("raft:", "\tnum_peers = 2", "\tstate = Candidate", "serf_lan:", "\tfailed = 0", "\tmembers = 3");
  for (const { text } of [answer(...config, ...info), answer(...info, ...config)]) {
    expect(text).toContain("No leader");
    expect(text).not.toContain("HCL");
  }
});
