/** Keeps the monitor's memory in the workspace's state. No VS Code here. */
import type { Memento } from "vscode";
import { withMigratedKinds } from "../../engine/incidents/incident.ts";
import type { ClusterJournal } from "../../engine/incidents/journal.ts";
import type { Decision, MeantPool, Choice, Store, StoredParts } from "../../engine/index.ts";
import { renameFields } from "../../engine/view/kinds/publicNames.ts";
import type { KnownMerge } from "../../engine/view/separation/knownMerge.ts";

/** The editor answers its questions by itself, so those and their names have no entry. */
const ENTRIES: Readonly<Partial<Record<keyof StoredParts, string>>> = {
  stories: "lanekeeper.stories",
  pools: "lanekeeper.poolMemories",
  clusters: "lanekeeper.clusterIds",
  servers: "lanekeeper.servers",
  answers: "lanekeeper.answers",
  lapsed: "lanekeeper.lapsedAnswers",
};
/** Up to 0.5.0, some answers had this entry, by pool id. The others were part of the journals. */
const MEANT = "lanekeeper.meantPools";

export class WorkspaceStore implements Store {
  private readonly parts: { -readonly [Part in keyof StoredParts]?: StoredParts[Part] } = {};

  constructor(private readonly memento: Pick<Memento, "get" | "update">) {
    for (const [part, entry] of Object.entries(ENTRIES))
      Object.assign(this.parts, { [part]: memento.get(entry) });
    this.parts.stories = eachJournal(this.parts.stories, (journal) =>
      withMergeField(withKinds(journal), "poolType", "plane"),
    );

    const earlier =
      this.parts.answers === undefined ? earlierAnswers(this.parts.stories, memento.get(MEANT, {})) : [];
    if (earlier.length > 0) this.write("answers", earlier);
  }

  read<Part extends keyof StoredParts>(part: Part): StoredParts[Part] | undefined {
    return this.parts[part];
  }

  write<Part extends keyof StoredParts>(part: Part, value: StoredParts[Part]): void {
    Object.assign(this.parts, { [part]: value });
    const entry = ENTRIES[part];
    const stored =
      part === "stories"
        ? eachJournal(this.parts.stories, (journal) => withMergeField(journal, "plane", "poolType"))
        : value;
    if (entry !== undefined) void this.memento.update(entry, stored);
  }
}

function earlierAnswers(
  journals: StoredParts["stories"],
  meant: Readonly<Record<string, readonly MeantPool[] | undefined>>,
): Decision[] {
  const about = (pool: string, statements: readonly Choice[]): Decision[] =>
    statements.map((statement) => ({ ...statement, pool, atMs: 0 }));

  const ofJournals = Object.entries(journals).flatMap(([pool, { tracking }]) =>
    about(pool, [
      ...(tracking.accepted ?? []).map(({ condition }) => ({ kind: "condition", condition }) as const),
      ...(tracking.merges ?? [])
        .filter(({ isSaidClean, isSaidOne }) => isSaidClean === true || isSaidOne === true)
        .map(
          ({ sinceMs, isSaidClean = false }) => ({ kind: "merge", sinceMs, isClean: isSaidClean }) as const,
        ),
    ]),
  );
  const ofPools = Object.entries(meant).flatMap(([pool, all = []]) =>
    about(
      pool,
      all.map((each) => ({ kind: "meant", meant: each })),
    ),
  );
  return [...ofJournals, ...ofPools];
}

function eachJournal(
  journals: StoredParts["stories"] = {},
  change: (journal: ClusterJournal) => ClusterJournal,
): StoredParts["stories"] {
  return Object.fromEntries(Object.entries(journals).map(([id, journal]) => [id, change(journal)]));
}

function withKinds({ tracking, ...journal }: ClusterJournal): ClusterJournal {
  return { ...journal, tracking: { ...tracking, open: tracking.open.map(withMigratedKinds) } };
}

/** In the stored format, a merge's `plane` is called `poolType`. */
function withMergeField(journal: ClusterJournal, from: string, to: string): ClusterJournal {
  const merges = journal.tracking.merges?.map(
    (merge) => renameFields(merge, new Map([[from, to]])) as KnownMerge,
  );
  return merges === undefined ? journal : { ...journal, tracking: { ...journal.tracking, merges } };
}
