/** One stray server is removed in one step, but only if the others can do without it, and the user says so. */
import { afterEach, describe, expect, it, onTestFinished } from "vitest";
import { RunbookDriver } from "../../../../../engine/remediate/runbook/driver.ts";
import { openJournal, type Journal } from "../../../../../engine/remediate/runbook/state/journal.ts";
import { stepText } from "../../../../../engine/remediate/runbook/screens/stepText.ts";
import { cureFiles } from "../../../../../engine/remediate/runbook/shortCure/script.ts";
import { FRONT_ENDS, type FrontEnd } from "../frontEnds.ts";
import { captured } from "./captured.ts";
import { Hosts } from "./hosts.ts";
import {
  A,
  caseOf,
  caseOfList,
  checkOutput,
  membersTable,
  NOW,
  peersTable,
  saveOutput,
  type Saved,
} from "./outputs.ts";

const peers = [...A, "b1"];
const runbookCase = caseOf(peers);
const HEALTHY: Saved = { holds: "a", raft: { peers, leader: "a1" }, wan: peers };
const atStep2 = (agents = peers): Journal => ({
  ...openJournal(caseOf(agents), NOW),
  verified: { copy: NOW },
});

/** Every running server of side A has reported. */
function reported(changes: Saved, agents = peers): RunbookDriver {
  const driver = new RunbookDriver(atStep2(agents), NOW + 1);
  for (const name of A.filter((each) => agents.includes(each))) {
    const text = saveOutput(driver.journal.case, name, { ...HEALTHY, ...changes });
    driver.paste({ text, name, agent: "", atMs: NOW + 1 });
  }
  driver.advance();
  return driver;
}

describe.each(FRONT_ENDS)("on $name", ({ open }) => {
  let user: FrontEnd;
  afterEach(() => user.close());

  it("needs the copy and the user's word, and is done once Raft doesn't list the stray", async () => {
    user = await open(openJournal(runbookCase, NOW));
    await user.answer("unwanted");
    expect(await user.screen()).toMatch(
      /Step 1 .*on a1, a2 and a3 cp -a.*only if you want the data of \S+ on b1/,
    );
    await user.answer("done");
    await user.answer("unwanted");

    await user.paste(A.map((name) => saveOutput(runbookCase, name, HEALTHY)).join(""));
    await user.answer("done");
    expect(await user.screen()).toMatch(/^(?!.*systemctl)Step 2 .*If you don't want the data of b1/);

    await user.answer("unwanted");
    await user.restart();
    expect(await user.screen()).toMatch(/Step 3 of 3.*Keep its data folder.*on b1 systemctl stop.*remove b/);

    await user.paste(checkOutput(runbookCase, "a1", { peers, members: [...A, "b1=left"], wan: A }));
    await user.answer("done");
    expect(await user.screen()).toContain("The Raft of a1 still has b1");
    await user.paste(checkOutput(runbookCase, "a1", { peers: ["a1", "a2"], members: ["a1", "a2"] }));
    expect(await user.screen()).toMatch(/Not back in \S+ a3/);

    await user.paste(checkOutput(runbookCase, "a1", { peers: A, members: [...A, "b1=left"] }));
    expect(await user.screen()).toMatch(/can rejoin.*gossip key.*It got the data of.*management tokens/);
  });

  it("asks for nothing from a stray that is stopped", async () => {
    const { atStep2: journal, output } = captured("stray");
    user = await open({ ...journal, said: [{ step: "survivor", what: "down", member: 0, atMs: NOW }] });
    await user.paste(output("step-2"));
    expect(await user.screen()).toMatch(/^(?!.*(?:STOP|cure\.sh)).*don't want the data of laptop/);

    await user.answer("unwanted");
    expect(await user.screen()).toMatch(/^(?!.*systemctl)Step 3 of 3.*laptop: not wanted.*remove b/);
  });
});

it.each<[string, Saved, string[]?]>([
  ["the stray leads", { raft: { peers, leader: "b1" } }],
  ["no server leads", { raft: { peers, leader: "" } }],
  ["the others have its data", { holds: "b" }],
  ["the others have its data too", { holds: "ab" }],
  ["the mark is mistyped", { holds: "" }],
  ["the token is refused", { isRefused: true }],
  ["the others have frozen", { logEnd: "7-40" }],
  ["one of three is down", {}, ["a1", "a2", "a3=failed", "b1"]],
  ["two of three don't vote", { raft: { peers, leader: "a1", nonVoters: ["a2", "a3"] } }],
  ["Raft has an unknown server", { raft: { peers: [...peers, "b2"], leader: "a1" } }],
  ["the stray has a client", {}, [...peers, "b9"]],
  ["the stray has a second server, which is down", {}, [...peers, "b2=failed"]],
])("isn't offered if %s", (_, changes, agents = peers) => {
  expect(reported(changes, agents).answer("survivor", "unwanted")).toBe(false);
});

it("isn't offered once the others have frozen, although later reports no longer show it", () => {
  const driver = reported({ logEnd: "7-40" });
  for (const name of [...A, ...A])
    driver.paste({ text: saveOutput(runbookCase, name, HEALTHY), name, agent: "", atMs: NOW + 1 });

  expect(driver.answer("survivor", "unwanted")).toBe(false);
  expect(reported({}).answer("survivor", "unwanted")).toBe(true);
});

it("forgets the report of a stray that was stopped afterwards", () => {
  const driver = reported({ raft: { peers, leader: "a1", nonVoters: ["b1"] } });
  const ofStray = { holds: "b", raft: { peers, leader: "b1", nonVoters: A }, wan: peers };
  driver.paste({ text: saveOutput(runbookCase, "b1", ofStray), name: "b1", agent: "", atMs: NOW + 1 });
  driver.markStopped(peers.indexOf("b1"));

  expect(driver.state().status.check.missing).toEqual([]);
  expect(driver.answer("survivor", "unwanted")).toBe(true);
  expect(driver.journal.case.stray?.hasRaftData).toBe(false);
});

it("checks the data although Raft has already dropped the stray", () => {
  expect(caseOfList(membersTable([...A, "b1=left"]) + peersTable({ peers: A, leader: "a1" })).kind).toBe(
    "raft",
  );
});

it("has a stopped stray started again if the others hold its data, and believes its new report", () => {
  const driver = reported({ holds: "b", files: ["a/a"], raft: { peers, leader: "b1" } });
  driver.markStopped(peers.indexOf("b1"));
  expect(stepText(driver, driver.state().status)).toMatch(/b1 has taken over.*start it.*a1-0\.snap` on a1/);

  const text = saveOutput(runbookCase, "b1", { holds: "b", raft: { peers, leader: "b1" }, wan: peers });
  driver.paste({ text, name: "b1", agent: "", atMs: NOW + 2 });
  driver.advance();
  expect(driver.journal.decision?.stays).toBe("b");
});

it("keeps a stray running beside mixed servers that never froze", () => {
  const driver = reported({ holds: "ab" });
  driver.paste({ text: saveOutput(runbookCase, "b1", HEALTHY), name: "b1", agent: "", atMs: NOW + 2 });

  expect(stepText(driver, driver.state().status)).toMatch(/^(?!.*may lack writes).*Don't stop b1/s);
});

it("says where the writes are if the frozen side has overwritten the stray", () => {
  const raft = { peers, leader: "a1" };
  const driver = reported({ at: "2-5000", logEnd: "3-900", raft });
  const text = saveOutput(runbookCase, "b1", { holds: "a", raft, wan: peers });
  driver.paste({ text, name: "b1", agent: "", atMs: NOW + 2 });

  expect(stepText(driver, driver.state().status)).toMatch(/may lack writes.*Keep every copy/);
  expect(driver.answer("survivor", "unwanted")).toBe(false);

  driver.markStopped(peers.indexOf("b1"));
  expect(stepText(driver, driver.state().status)).toMatch(/may lack writes.*Keep every copy/);
  expect(driver.answer("survivor", "done")).toBe(false);
});

it.skipIf(process.platform !== "linux")("comes with a script that resets no server, on any host", () => {
  const driver = reported({});
  driver.answer("survivor", "unwanted");
  const hosts = new Hosts(driver.journal);
  onTestFinished(() => hosts.remove());
  const script = cureFiles(driver.journal)[0]?.text ?? "";
  const before = hosts.state();

  for (const host of ["a1", "b1"])
    for (const task of ["leave b", "reset b", "restore b state.bin", "remove a"])
      expect(hosts.run({ host, line: `sh cure.sh ${task}`, script }).said).toContain("Nothing was changed");
  expect(hosts.state()).toEqual(before);

  expect(hosts.follow()).toMatch(/Done: the Raft of \S+ no longer lists b1/);
  expect(hosts.state()).toMatchObject({ raft: "a1\na2\na3\n", lost: "" });
});
