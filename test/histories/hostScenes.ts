/** The histories that `hosts.long.test.ts` plays to all hosts: drawn ones, and those with several addresses. */
import { clients, HOME, servers, TWIN, type Act } from "./acts.ts";
import { drawHistory, type History } from "./draw.ts";

export interface HostScene {
  readonly history: History;
  /** The agents whose URLs each host is given. */
  readonly asked: readonly string[];
  /** What has happened before the hosts start. */
  readonly before?: readonly Act[];
}

const CALM: History = {
  seed: 1,
  agents: [...servers(HOME, 3), ...clients(HOME, 4)],
  longDead: [],
  source: { asked: "fra-srv-1", reach: "federation", acceptedLeftovers: 0, acceptedDatacenter: undefined },
  episodes: [],
  checksAtS: [],
  lengthS: 360,
};

const FIRST_SERVER_DIES: History = {
  ...CALM,
  episodes: [
    [
      { atS: 30, kind: "crash", agents: ["fra-srv-1"] },
      { atS: 200, kind: "start", agents: ["fra-srv-1"] },
    ],
  ],
};

const SCENES: Readonly<Record<string, HostScene>> = {
  agentDies: { history: FIRST_SERVER_DIES, asked: ["fra-srv-1"] },
  twoAddresses: { history: FIRST_SERVER_DIES, asked: ["fra-srv-1", "fra-srv-2"] },
  mergedSides: {
    history: { ...CALM, lengthS: 90 },
    asked: ["fra-srv-1", "fra-srv-6"],
    before: [{ kind: "merge", agents: TWIN }],
  },
};

/** `name` is that of a scene, or a seed. */
export function hostScene(name: string): HostScene {
  if (SCENES[name] !== undefined) return SCENES[name];
  const history = drawHistory(Number(name));
  return { history, asked: [history.source.asked] };
}
