/** What `cure.sh` printed is read whole, or not at all. */
import { expect, it } from "vitest";
import { readReports } from "../../../../../engine/remediate/runbook/state/serverReport.ts";
import { A_ALONE, caseOf, checkOutput, OVERWRITTEN, saveOutputs, WINNER } from "../shortCure/outputs.ts";

const runbookCase = caseOf();
const saved = saveOutputs(runbookCase, WINNER, OVERWRITTEN);
const checked = checkOutput(runbookCase, "a1", { ...A_ALONE, members: [...A_ALONE.members, "b8=failed"] });

it.each([
  ["Windows line ends", (text: string) => text.replaceAll("\n", "\r\n")],
  ["a byte order mark", (text: string) => `\uFEFF${text}`],
  ["an indent", (text: string) => text.replace(/^/gm, "    ")],
  [
    "prompts between the servers",
    (text: string) => text.replaceAll("== end\n", "== end\nroot@host:~# exit\n"),
  ],
])("reads the same with %s", (_, change) => {
  expect(readReports(saved, runbookCase)).toMatchObject({ value: { length: 6 } });
  expect(readReports(change(saved), runbookCase)).toEqual(readReports(saved, runbookCase));
});

it("takes no output that was cut short for a server that lists nobody else", () => {
  const whole = readReports(checked, runbookCase);
  for (let length = checked.indexOf("\n"); length < checked.trimEnd().length; length += 23)
    expect(readReports(checked.slice(0, length), runbookCase)).toMatchObject({ ok: false });
  expect(whole).toMatchObject({ ok: true, value: [{ peers: { length: 3 } }] });
});

it.each([
  ["Raft's peers", /\$ consul operator[^$]*/],
  ["the LAN members", /\$ consul members\n[^$]*/],
  ["the WAN members", /\$ consul members -wan[^=]*/],
])("takes no report without %s, as after a refused token", (_, table) => {
  expect(readReports(checked.replace(table, ""), runbookCase)).toEqual({
    ok: false,
    error: expect.stringContaining("The output of a1 is incomplete") as string,
  });
});

it("names the lost leader at which the script of an earlier release has ended", () => {
  const text = checked.replace(
    /Node .*/s,
    "Error getting peers: Unexpected response code: 500 (No cluster leader)\n",
  );
  expect(readReports(text, runbookCase)).toMatchObject({
    error: expect.stringContaining("a1 has no leader. Start the servers") as string,
  });
});

it("refuses the output of another runbook's script", () => {
  expect(readReports(saved, { ...runbookCase, id: "unmix_0000" })).toMatchObject({ ok: false });
});
