/** Made-up Consul pools for tests of the picture, written as a few lines each. */
import { allocateColumns } from "../../../engine/view/pool/columns.ts";
import {
  findMember,
  memberName,
  NO_TRAFFIC,
  stateCode,
  type EdgeRow,
  type FindingRow,
  type MemberState,
  type Plane,
  type PoolView,
  type Reporter,
} from "../../../engine/view/pool/poolView.ts";
import { SAMPLE_MS } from "../samplePool.ts";

/** By datacenter, members such as `east-s1` (a server), `east-c1`, and `east-c2:failed`. */
export function poolOf(
  plane: Plane,
  datacenters: Readonly<Record<string, string>>,
  atMs = SAMPLE_MS,
): PoolView {
  const members = Object.entries(datacenters).flatMap(([datacenter, names]) =>
    names.split(" ").map((word) => [datacenter, ...word.split(":")]),
  );
  const strings = ["", "role", "consul", "node", "id", "wan_join_port", "8302"];
  const add = (text: string): number =>
    strings.includes(text) ? strings.indexOf(text) : strings.push(text) - 1;
  const tagSets = [[1, 3]];
  const columns = allocateColumns(members.length);
  columns.firstSeenMs.fill(atMs - 60_000);
  members.forEach(([datacenter = "", name = "", state = "alive"], id) => {
    columns.name[id] = strings.push(plane === "wan" ? `${name}.${datacenter}` : name) - 1;
    columns.datacenter[id] = add(datacenter);
    columns.ip[id] = strings.push(`10.1.${id >> 8}.${id & 255}`) - 1;
    columns.state[id] = stateCode(state as MemberState);
    if (state !== "alive") columns.stateSinceMs[id] = atMs - 6_000;
    if (/-s\d+$/.test(name)) columns.tags[id] = tagSets.push([1, 2, 4, add(`id-${name}`), 5, 6]) - 1;
  });
  const name = `${members[0]?.[0] ?? ""} ${plane.toUpperCase()}`;
  const info = { id: name, name, kind: "consul", plane, attach: "shadow", encrypted: true } as const;
  const none = { accusations: [], reporters: [], edges: [], findings: [], problems: [] };
  return {
    ...{ revision: 1, atMs, count: members.length, strings, tagSets, columns, ...none },
    info: { ...info, environment: "unknown" },
    coordinates: new Map(),
    traffic: NO_TRAFFIC,
  };
}

/** With a port and the tag `dc`, which rules and commands read. */
export function withTags(view: PoolView): PoolView {
  const { columns, strings } = view;
  columns.port.fill(8301);
  const tagSets = Array.from(columns.tags, (set, id) => [
    ...(view.tagSets[set] ?? []),
    strings.length,
    columns.datacenter[id] ?? 0,
  ]);
  columns.tags.set([...tagSets.keys()]);
  return { ...view, strings: [...strings, "dc"], tagSets };
}

/** `east-c1 east-c2 …` */
export function numbered(prefix: string, count: number): string {
  return Array.from({ length: count }, (_, at) => `${prefix}${at + 1}`).join(" ");
}

export function idsOf(view: PoolView, name: RegExp): number[] {
  return [...Array(view.count).keys()].filter((id) => name.test(memberName(view, id)));
}

export function withFinding(
  view: PoolView,
  kind: string,
  name: RegExp,
  more: Partial<FindingRow> = {},
): PoolView {
  const texts = { sentence: `A finding of the kind ${kind}.`, evidence: [], toBeCertain: "", firstStep: "" };
  const finding = { id: kind, kind, members: idsOf(view, name), sinceMs: view.atMs, ...texts };
  return { ...view, findings: [...view.findings, { certainty: "likely", ...finding, ...more }] };
}

/** The members with this name have come into the LAN pool of `from`. */
export function withMerge(
  view: PoolView,
  from: string,
  to: string,
  name: RegExp,
  more: Partial<FindingRow> = {},
): PoolView {
  const place = { plane: "lan", firstSeenMs: 0, address: "", expected: false } as const;
  const edge: EdgeRow = { id: `edge/${from}/${to}`, from, to, members: idsOf(view, name), ...place };
  return withFinding({ ...view, edges: [edge] }, "pools", name, more);
}

/** The view's failed members answer too, and list the others as failed. */
export function withSplit(view: PoolView): PoolView {
  const [alive, failed] = [stateCode("alive"), stateCode("failed")];
  const { state, incarnation: incarnations } = view.columns;
  const reporters = [state, state.map((code) => (code === alive ? failed : alive))].map(
    (states): Reporter => {
      const member = states.indexOf(alive);
      return {
        member,
        address: `10.1.0.${member}`,
        answeredAtMs: view.atMs,
        problem: undefined,
        states,
        incarnations,
      };
    },
  );
  return withFinding({ ...view, reporters }, "split", /^$/);
}

/** The pool as this member answered, as a guest or through its API. */
export function askedAt(view: PoolView, name: string, attach: "shadow" | "api" = "shadow"): PoolView {
  const { state: states, incarnation: incarnations } = view.columns;
  const answer = { address: name, answeredAtMs: view.atMs, problem: undefined, states, incarnations };
  const info = { ...view.info, attach, id: attach === "api" ? `api/${name}` : view.info.id };
  return { ...view, info, reporters: [{ ...answer, member: findMember(view, name) }] };
}

/** Another cluster that was built with the same names and addresses. */
export function namesakeOf(view: PoolView): PoolView {
  return { ...view, strings: view.strings.map((text) => text.replace("id-", "other-")) };
}
