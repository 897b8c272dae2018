/** `lanekeeper firewall --from DIR`: takes the two sides from two lanes of agent configs. */
import { fail, ok, type Result } from "../../base/result.ts";
import { listed, t } from "../../base/message.ts";
import { agentIn } from "../../diagnose/evidence/member.ts";
import { rosterOfLanes } from "../../lint/laneIsolation.ts";
import { isInLane, parseLane, type Lane } from "../../diagnose/census/sides.ts";
import { agentName, type GossipProduct } from "../../lint/model/agent.ts";
import type { Fleet } from "../../lint/model/fleet.ts";
import type { ConfigLane } from "../../lint/model/lane.ts";
import { createSession } from "../../lint/session.ts";
import { prepareReading } from "../commands/lint/prepareRun.ts";
import { ownAddresses } from "../../io/network/transport/addresses.ts";
import { type RosterSource, type SideOptions } from "./rosterSource.ts";
import { warn } from "../../io/log.ts";

export interface ConfigOptions extends SideOptions {
  /** Folder with agent configs. */
  readonly from: string;
  /** Product whose agents count, if lanes of several products have the same name. */
  readonly product?: GossipProduct;
}

/** If a side matches no lane, the error lists the existing lanes. */
export async function readConfigRoster(
  options: ConfigOptions,
): Promise<Result<Pick<RosterSource, "roster" | "observerIps">, string>> {
  const a = parseLane(options.a);
  if (!a.ok) return a;
  const b = parseLane(options.b);
  if (!b.ok) return b;
  const configs = await readFleet([options.from]);
  if (!configs.ok) return configs;
  const lanes = lanesOfSides(configs.value, [a.value, b.value], options.product);
  if (!lanes.ok) return lanes;
  return ok({ roster: rosterOfLanes(configs.value, ...lanes.value).roster, observerIps: ownAddresses() });
}

export async function readFleet(paths: readonly string[]): Promise<Result<Fleet, string>> {
  const run = await prepareReading(paths);
  if (!run.ok) return run;

  const { workspace, options } = run.value;
  for (const { path, reason } of workspace.unreadable)
    warn(`note: the rules lack any agents of ${path}, which was not read: ${reason}`);
  return ok(createSession(workspace.texts, options).fleet);
}

type Pair = readonly [a: readonly ConfigLane[], b: readonly ConfigLane[]];

/** Finds the lanes of each side, which must be of one product and one environment. Refuses an unclear choice. */
function lanesOfSides(
  { lanes }: Fleet,
  sides: readonly [Lane, Lane],
  product: GossipProduct | undefined,
): Result<Pair, string> {
  const wanted = lanes.filter((lane) => product === undefined || lane.product === product);
  const lanesOf = (side: Lane): ConfigLane[] => wanted.filter((lane) => isOfSide(lane, side));
  const a = lanesOf(sides[0]);
  const b = lanesOf(sides[1]);
  if (a.length === 0 || b.length === 0) {
    const missing = a.length === 0 ? sides[0] : sides[1];
    return fail(
      `no agent in these files is in "${missing.name}"; there ${wanted.length === 1 ? "is" : "are"} ${lanesText(wanted)}`,
    );
  }

  const products = [...new Set(a.map((lane) => lane.product))].filter((each) =>
    b.some((lane) => lane.product === each),
  );
  const [only] = products;
  if (only === undefined)
    return fail(`the two sides are lanes of different products: ${lanesText([...a, ...b])}`);
  if (products.length > 1) return fail(t`both sides are lanes of ${listed(products)}; choose with --product`);

  const isOfProduct = (lane: ConfigLane): boolean => lane.product === only;
  const pair: Pair = [a.filter(isOfProduct), b.filter(isOfProduct)];
  const split = pair.find((side) => new Set(side.map(({ site }) => site)).size > 1);
  if (split !== undefined)
    return fail(`one side is lanes of several environments: ${lanesText(split)}; name the folder of one`);
  return ok(pair);
}

function isOfSide({ name, product, agents }: ConfigLane, side: Lane): boolean {
  const facts = agentIn(product, name);
  return agents.some((agent) => {
    const ips = agent.addresses.flatMap(({ host, isName }) => (isName ? [] : [host]));
    return ["", ...ips].some((ip) => isInLane(side, { name: agentName(agent), ip, agent: facts }));
  });
}

function lanesText(lanes: readonly ConfigLane[]): string {
  const texts = lanes.map(
    ({ name, product, site }) => `${name} (${site === "" ? product : `${product}, ${site}`})`,
  );
  return texts.length === 0 ? "no lanes at all" : [...new Set(texts)].slice(0, 20).join(", ");
}
