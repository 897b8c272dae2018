/** The parts that the reports about joins have in common. */
import { t } from "../../base/message.ts";
import { PRODUCTS } from "../../base/products.ts";
import { addBefore, setValue } from "../fixes/edits.ts";
import { clusterLocation, clusterOf, type Agent } from "../model/agent.ts";
import type { Fleet } from "../model/fleet.ts";
import type { RelatedReport, RuleReport } from "../rule.ts";
import { misnamedIn } from "./classify.ts";
import type { Crossing } from "./crossing.ts";

/** One crossing for each cluster, kind of list, and environment that it reaches. A copied folder has dozens. */
export function firstOfEachPair(crossings: readonly Crossing[]): Crossing[] {
  const pairs = Map.groupBy(crossings, ({ agent, join, site }) =>
    [agent.product, clusterOf(agent), agent.site, site, join.list].join("|"),
  );
  return [...pairs.values()].flatMap(
    (alike) => alike.find(({ barrier }) => barrier === "none") ?? alike.slice(0, 1),
  );
}

/** Says whose address it is, for a join into another environment. */
export function whoseAddress(
  { join, evidence, site, at }: Crossing,
  fleet: Fleet,
): { sentence: string; related: RelatedReport[] } {
  const what = {
    address: t`an agent's address`,
    dnsName: t`an agent's address`,
    inventory: t`a machine`,
    seed: t`a join address`,
    selector: t`a join address`,
  }[evidence];
  return {
    sentence: t`\`${join.text}\` is ${what} of ${site} (${fleet.describe(at)}).`,
    related: [{ at, message: t`${what} of ${site}` }],
  };
}

/** Reports the misnamed agents of one kind, each at its name. */
export function* misnamedReports(fleet: Fleet, isOfRule: (agent: Agent) => boolean): Iterable<RuleReport> {
  for (const { agent, peer, isCertain } of misnamedIn(fleet).values()) {
    if (!isOfRule(agent)) continue;

    const { cluster, product, settings } = agent;
    const noun = PRODUCTS[product].clusterNoun;
    const [own = "", right = ""] = [agent, peer].map(clusterOf);
    const there = clusterLocation(peer);
    const isWritten = cluster.kind === "named";
    const first = settings.all.find(
      ({ from, entry }) => from !== "intended" && entry.path === agent.home.path,
    );
    const edit = isWritten
      ? setValue(cluster.setting, right, fleet)
      : first && addBefore(first, noun, right, fleet);

    const state = isWritten
      ? t`This agent is in ${noun} "${own}".`
      : t`No \`${noun}\` is set, so this agent is in "${own}".`;
    yield {
      at: clusterLocation(agent),
      severity: isCertain ? "error" : "warning",
      message: t`${state} The join lists connect it only with ${noun} "${right}" (${fleet.describe(there)}). If it belongs there, set its ${noun} to "${right}".`,
      related: [{ at: there, message: t`an agent of ${noun} "${right}"` }],
      ...(edit && {
        fix: { title: t`Set the ${noun} to "${right}"`, edits: [edit], isSafe: false, reveals: "any" },
      }),
    };
  }
}
