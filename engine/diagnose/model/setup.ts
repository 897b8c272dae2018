/** Which program the evidence is about, and where it runs. */
import { memoize } from "../../base/collections.ts";
import { familyOf, hasRaft, productNamed, type ProductId } from "../../base/products.ts";
import type { StepFacts } from "../../view/kinds/findingKinds.ts";
import { isAlertmanager, RING_SYSTEMS, startOfPeer, systemOfName } from "../../view/members/ringRoles.ts";
import type { Evidence, MemberList } from "../evidence/evidence.ts";
import type { AgentLog } from "../evidence/logFact.ts";
import { isOfNomad } from "../evidence/raft.ts";

export interface Setup {
  /** `memberlist` if unknown. `ring` stands for Loki, Mimir and Tempo. */
  readonly program: ProductId;
  readonly platform: StepFacts["platform"];
  readonly namespace: string | undefined;
}

type Lists = readonly (Pick<MemberList, "members"> & Record<"program" | "product", ProductId>)[];

/** Where texts differ, the first of these counts. `unknown` is a sign of a plain host. */
const PLATFORMS = ["kubernetes", "docker", "unknown"] as const;

export function setupOf(evidence: Evidence, lists: Lists): Setup {
  const { pods, clues } = evidence;
  const program = programOf(evidence, lists);

  const shown =
    pods.length > 0
      ? "kubernetes"
      : PLATFORMS.find((each) => clues.some(({ platform }) => platform === each));
  const usual = program === "ring" || program === "metallb" ? "kubernetes" : "unknown";
  return {
    program,
    platform: shown ?? usual,
    namespace: clues.find(({ namespace }) => namespace)?.namespace,
  };
}

/** Where the evidence shows several programs, the first of these counts. */
const PROGRAMS = [
  "consul",
  "nomad",
  "swarm",
  "metallb",
  "alertmanager",
  "ring",
  "serfOrRing",
  "serf",
] as const;

function programOf({ logs, warnings, raft, stores, clues }: Evidence, lists: Lists): ProductId {
  // A port or a command anywhere in the text: `:4648`, `consul members`.
  const hints = new Set(clues.map(({ program }) => program && familyOf(program)));
  const withoutHint = warnings.some(({ isOfConsul }) => isOfConsul) ? "consul" : "memberlist";
  const hinted = PROGRAMS.find((program) => hints.has(program)) ?? withoutHint;

  // Any program may write `serf: EventMemberJoin` or `raft: Election won`, and the latter looks like Consul's.
  const seen = new Set([
    ...logs.map((log) => programOfLog(log, lists)),
    ...warnings.map(({ product }) => product),
  ]);
  seen.delete("serf");
  if (hinted === "nomad" || hinted === "memberlist") seen.delete("consul");

  for (const { program, members } of lists) if (members.length > 0) seen.add(program);
  for (const configuration of raft) seen.add(isOfNomad(configuration) ? "nomad" : "consul");
  for (const store of stores) seen.add(isAlertmanager([store]) ? "alertmanager" : "ring");
  return PROGRAMS.find((program) => seen.has(program)) ?? hinted;
}

/** Bare lines of memberlist look like Serf's. Beside the lists of a ring, they are that ring's. */
export function programOfLog({ product, program, facts }: AgentLog, lists: Lists): ProductId {
  if (facts.some((fact) => "name" in fact && startOfPeer(fact.name) !== undefined)) return "alertmanager";
  if (hasRaft(product)) return product;

  const isBesideRing = product === "serf" && lists.every((list) => list.program !== list.product);
  return program ?? (isBesideRing ? lists[0]?.program : undefined) ?? product;
}

/** Loki, Mimir or Tempo, if all the evidence points to the same one; otherwise `ring`. */
export const ringProduct = memoize(({ lists, stores, clues }: Evidence): ProductId => {
  const named = new Set([
    ...lists.flatMap(({ members }) => members.map(({ name, system }) => system || systemOfName(name))),
    ...stores.map(({ system }) => system),
    ...clues.map(({ program }) => program),
  ]);
  return productNamed(...RING_SYSTEMS.filter((system) => named.has(system)));
});
