import { expect, it } from "vitest";
import { hideSecrets } from "../../../../engine/base/hideSecrets.ts";
import { textOf } from "../../../../engine/base/message.ts";
import { memberByName } from "../../../../engine/diagnose/evidence/member.ts";
import { chooseStep } from "../../../../engine/diagnose/steps/firstStep.ts";
import { inFull, inReport } from "../../../../engine/diagnose/steps/stepParts.ts";
import { copyRaft } from "../../../../engine/diagnose/steps/steps.ts";
import {
  FINDING_KINDS,
  type FindingKind,
  KINDS,
  type KindRow,
} from "../../../../engine/view/kinds/findingKinds.ts";

const USUAL = {
  program: "consul",
  certainty: "likely",
  platform: "unknown",
  members: [memberByName("a"), memberByName("b")],
  who: "a and b",
  host: "c",
  port: 8301,
} as const;

const STEPS = (FINDING_KINDS as FindingKind[]).flatMap((kind) => {
  const { when = [] }: KindRow = KINDS[kind];
  return [{}, ...when].map((facts) => {
    const situation = { ...USUAL, ...facts, kind };
    const chosen = chooseStep(situation);
    return { kind, name: chosen.step, long: textOf(inFull(chosen.parts)), parts: inReport(chosen.parts) };
  });
});

it("has at most 25 words, besides commands and cautions", () => {
  const tooLong = STEPS.filter(
    ({ parts }) => parts.flatMap(({ text, caution }) => (caution ? [] : textOf(text).split(" "))).length > 25,
  );
  expect(tooLong.map(({ kind, name }) => `${kind} ${name}`)).toEqual([]);
});

it("words each caution so that it can stand first, as it does in the banner", () => {
  const cautions = STEPS.flatMap(({ parts }) =>
    parts.flatMap(({ text, caution }) => (caution === "always" ? textOf(text) : [])),
  );
  expect(
    cautions.filter((text) => /^(?:Until then|After that|Then|Otherwise|If it isn't|If not)\b/.test(text)),
  ).toEqual([]);
});

it("has nothing that is hidden as a secret when it is printed", () => {
  for (const { name, parts } of STEPS) {
    const printed = parts
      .flatMap(({ text, commands = [] }) => [text, ...commands].map((each) => textOf(each)))
      .join("\n");
    expect(hideSecrets(printed), name).toBe(printed);
  }
});

it("keeps the copy of Raft's folder, and every warning against force-leave", () => {
  for (const { name, long, parts } of STEPS) {
    const short = parts
      .flatMap(({ text, commands = [] }) => [text, ...commands].map((each) => textOf(each)))
      .join(" ");
    for (const copy of [copyRaft("consul"), copyRaft("nomad")])
      expect(short.includes(copy), name).toBe(long.includes(copy));
    if (/Don't[^.]*force-leave/.test(long)) expect(short, name).toMatch(/Don't[^.]*force-leave/);
  }
});

it("saves a snapshot only after the copy", () => {
  const saving = STEPS.filter(({ long }) => long.includes("snapshot save"));
  expect(saving).not.toEqual([]);
  for (const { name, long } of saving) expect(long.split("snapshot save")[0], name).toContain("cp -a");
});

it("mentions an earlier recovery only where the old servers could form a quorum", () => {
  const shown = (...names: string[]): string => {
    const { parts } = chooseStep({
      ...USUAL,
      kind: "serversDown",
      members: names.map((name) => memberByName(name)),
    });
    return textOf(inFull(inReport(parts)));
  };
  expect(shown("a")).not.toContain("peers.json");
  expect(shown("a", "b")).toContain("Unless you have already recovered with peers.json");
});
