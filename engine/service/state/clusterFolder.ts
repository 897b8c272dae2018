/** What one command remembers of its cluster. A watcher reads and writes the cluster's folder, and a single check only reads it. */
import path from "node:path";
import { listed, msg, t, type Message } from "../../base/message.ts";
import { ok, type Result } from "../../base/result.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import { hasEndedByAcceptance, isOpen } from "../../incidents/journal.ts";
import { JOURNAL_MS, nowIn, SHOWN_SIZES } from "../../incidents/past/journalLog.ts";
import { phaseText } from "../../incidents/past/pastWords.ts";
import { readJournal } from "../../incidents/past/readJournal.ts";
import { FolderStore } from "../../io/files/stateFolder.ts";
import { WriterLock } from "../../io/files/writerLock.ts";
import type { NamedAccess } from "../../io/network/access/clusterAccess.ts";
import { acceptArgument } from "../../observe/monitor/decision.ts";
import { activeDecisions } from "../../observe/monitor/decisions.ts";
import type { LogStorage } from "../../observe/monitor/logKeeper.ts";
import type { StoredParts } from "../../observe/monitor/store.ts";
import { RECENT_MS } from "../../view/cluster/recentSuspicions.ts";
import { hasTwoSides } from "../../view/kinds/findingKinds.ts";
import { isAnswering } from "../../view/members/poolFacts.ts";
import type { AttachRequest } from "../../view/requests/poolProtocol.ts";
import { durationText, momentText } from "../../view/text/formatting.ts";
import { AlertFiles } from "./alertFiles.ts";
import { HistoryFolder, readWatchersLog } from "./historyFolder.ts";
import {
  areStoredApart,
  clustersFolder,
  isDevAgent,
  isLasting,
  findStoredCluster,
  findStoredEntry,
  memberPlacesOf,
  placeOf,
  placesOf,
  removeExpired,
  warnOnce,
  type ClusterIndex,
  type StoredCluster,
  type StoredAddress,
} from "./folderIndex.ts";
import type { LocalSession } from "../watch/localSession.ts";

export interface StateOptions {
  readonly stateDir?: string;
  readonly clusterName?: string;
  readonly clustersFile?: string;
  readonly named?: NamedAccess;
}

/** How often the time of the last reading is noted. */
const INDEX_MS = 15_000;
const ADDRESSES_MAX = 50;

export class ClusterFolder {
  readonly store: FolderStore<StoredParts & { index: ClusterIndex }>;
  readonly alerts: AlertFiles;
  private readonly history: HistoryFolder;
  private readonly lock: WriterLock | undefined;
  private readonly earlier: ClusterIndex | undefined;
  /** False until an address has shown that it is worth remembering. */
  private isStored: boolean;
  /** For a single check: what it takes from a watcher's memory, and how old that is. */
  readonly taken: Message | undefined;

  /** Undefined for a test cluster, whose addresses are used again and again, and for a check of addresses that finds nothing. */
  static open(
    requests: readonly AttachRequest[],
    role: "watcher" | "check",
    options: StateOptions,
  ): ClusterFolder | undefined {
    if (requests.some(({ testCluster }) => testCluster)) return undefined;

    const root = clustersFolder(options.stateDir);
    if (role === "watcher") removeExpired(root);
    const reach = role === "check" ? "anyMember" : "watched";
    const stored =
      options.named === undefined
        ? findStoredCluster(root, options.clusterName, requests.map(placeOf), reach)
        : findStoredEntry(root, options.clusterName ?? options.named.name, requests.flatMap(placesOf), reach);
    return role === "check" && (stored.index ?? options.named) === undefined
      ? undefined
      : new ClusterFolder(requests, role, options, stored);
  }

  private constructor(
    private readonly requests: readonly AttachRequest[],
    role: "watcher" | "check",
    private readonly options: StateOptions,
    { folder, index }: StoredCluster,
  ) {
    this.earlier = index;
    this.isStored = (index ?? options.clusterName) !== undefined;
    this.lock = role === "watcher" ? new WriterLock(folder) : undefined;
    this.store = new FolderStore(folder, {
      mayWrite: () => this.isWriter(),
      warn: warnOnce,
      shared: ["answers"],
      isInBackground: true,
    });
    this.alerts = new AlertFiles(folder, () => this.isStored);
    this.history = new HistoryFolder(folder);
    this.taken = role === "check" ? this.describeMemory() : undefined;
  }

  /** The ids under which earlier watchers knew this pool's cluster. A name takes them all along to a new address. */
  aliasesOf(poolId: string): string[] {
    const request = this.requests.find((each) => each.poolId === poolId);
    if (request === undefined) return [];

    const clusters = this.earlier?.ways ?? [];
    const memberPlaces = this.isWatcher ? undefined : this.earlier?.memberPlaces;
    const isAt = (each: AttachRequest) => (addresses: readonly StoredAddress[]) =>
      addresses.some(
        (address) => isAddressOf(address, each) || memberPlaces?.[address.poolId]?.includes(placeOf(each)),
      );
    const isMoved =
      this.options.clusterName !== undefined && !this.requests.some((each) => clusters.some(isAt(each)));
    return (isMoved ? clusters : clusters.filter(isAt(request))).flat().map((address) => address.poolId);
  }

  wereApart(...poolIds: [string, string]): boolean {
    const [a, b] = poolIds.map((id) => this.requests.find(({ poolId }) => poolId === id));
    return (
      a !== undefined &&
      b !== undefined &&
      areStoredApart(clustersFolder(this.options.stateDir), placeOf(a), placeOf(b))
    );
  }

  /** Notes through which addresses each cluster is read, and writes what is still unsaved. */
  save(clusters: readonly (readonly LocalSession[])[]): void {
    const sessions = clusters.flat();
    const [first] = sessions;
    const isWorthStoring =
      this.options.clusterName !== undefined || (first && this.placeToStore(first)) !== undefined;
    this.isStored = isWorthStoring && !sessions.some(({ view }) => view && isDevAgent(view));

    const before = this.store.read("index");
    const isRead = sessions.some(({ view }) => view && isAnswering(view));
    const addresses = this.addressesToStore(clusters);
    const isDue = isRead && Math.abs(Date.now() - (before?.readAtMs ?? 0)) >= INDEX_MS;
    if (isDue || JSON.stringify(addresses) !== JSON.stringify(before?.ways)) {
      const readAtMs = isRead ? Date.now() : (before?.readAtMs ?? Date.now());
      const name = this.options.clusterName ?? this.earlier?.name;
      this.store.write("index", {
        name,
        ways: addresses,
        memberPlaces: this.memberPlaces(sessions, addresses),
        readAtMs,
      });
    }
    this.flush();
  }

  /** Where the monitor logs the journal. A single check has no use for the past. */
  get logs(): LogStorage | undefined {
    if (!this.isWatcher) return undefined;
    return {
      read: () => {
        const stored = this.history.read(SHOWN_SIZES);
        if (!stored.ok) warnOnce(stored.error);
        return stored.ok ? stored.value : undefined;
      },
      write: (_id, news, _latest, nowMs) => {
        if (this.isWriter()) this.history.add(news, nowMs);
      },
    };
  }

  /** For a single check: a line for each incident that the watcher has open. One look can't see all of them, such as flapping. */
  get openIncidents(): Message[] {
    if (this.isWatcher || this.earlier === undefined) return [];
    // What is open isn't logged yet.
    const log = readWatchersLog(this.store.folder, { entries: 1, events: 1 });
    if (!log.ok) return [msg`the watcher's incidents are unknown: ${log.error}`];

    const nowMs = nowIn(log.value, Date.now());
    return readJournal(log.value, { fromMs: nowMs - JOURNAL_MS, toMs: nowMs })
      .incidents.filter(({ level }) => level !== "minor")
      .flatMap(({ id, phases }) =>
        phases
          .filter((phase) => isOpen(phase) && !hasEndedByAcceptance(phase))
          .map(
            (phase) =>
              msg`the watcher's incident ${id}, since ${momentText(phase.fromMs, nowMs)}: ${phaseText(phase)}`,
          ),
      );
  }

  /** The names of the members that a watcher has lately seen suspected or failed. Fails if its journal can't be read. */
  recentSuspects(): Result<Set<string>, string> {
    const history = this.history.read({ entries: 1, events: SHOWN_SIZES.events });
    if (!history.ok) return history;
    const doubts = history.value.events.filter(
      ({ kind, atMs }) =>
        atMs >= Date.now() - RECENT_MS && ["memberSuspected", "memberRefuted", "memberFailed"].includes(kind),
    );
    return ok(new Set(doubts.map(({ member }) => member)));
  }

  end(): void {
    this.store.finish();
    this.lock?.release();
    this.alerts.release();
  }

  get isWatcher(): boolean {
    return this.lock !== undefined;
  }

  /** Such as `lanekeeper accept prod`; "" if nothing is stored of this cluster. */
  get acceptCommand(): string {
    const { clusterName = this.earlier?.name, stateDir, clustersFile } = this.options;
    const [first] = this.requests;
    if (!this.isStored || first === undefined) return "";

    const folder = stateDir === undefined ? [] : ["--state-dir", path.resolve(stateDir)];
    // Until a watcher has stored the name, only its file knows it.
    const isUnknown = clustersFile !== undefined && this.earlier === undefined && !this.isWatcher;
    const file = isUnknown ? ["--clusters-file", path.resolve(clustersFile)] : [];
    const words = [...folder, ...file, clusterName ?? placeOf(first)];
    return ["lanekeeper accept", ...words.map(quoteIfNeeded)].join(" ");
  }

  private describeMemory(): Message | undefined {
    const { store, earlier } = this;
    if (earlier === undefined) return undefined;

    const trackings = Object.values(store.read("stories") ?? {}).map(({ tracking }) => tracking);
    const decisions = activeDecisions(store.read("answers") ?? [], store.read("lapsed") ?? [], Date.now());
    const parts = [
      store.read("clusters")?.length ? msg`the cluster's ID` : [],
      trackings.some(({ merges = [] }) => merges.length > 0) ? msg`a merge` : [],
      store.read("pools")?.length ? msg`members` : [],
      decisions.length > 0
        ? msg`what you have accepted (${listed([...new Set(decisions.map(acceptArgument))])})`
        : [],
    ].flat();
    const age = durationText(Date.now() - earlier.readAtMs);
    if (parts.length === 0) return undefined;
    return earlier.ways.length === 0
      ? msg`using ${listed(parts, parts.length)}`
      : msg`using what a watcher remembered ${age} ago: ${listed(parts, parts.length)}`;
  }

  private isWriter(): boolean {
    if (!this.isStored || this.lock === undefined) return false;
    const isHeld = this.lock.hold();
    if (!isHeld)
      warnOnce(
        t`another watcher keeps this cluster's memory in ${this.store.folder}. While it runs, this one keeps its own in RAM.`,
      );
    return isHeld;
  }

  private flush(): void {
    this.isWriter();
    for (const store of [this.store, this.alerts]) store.flush();
    const failure = this.store.failure ?? this.alerts.failure ?? this.history.failure;
    if (failure !== undefined)
      warnOnce(
        t`cannot write ${this.store.folder}: ${failure}. Lanekeeper goes on, but will forget this cluster when it restarts. --state-dir names another folder.`,
        "unwritable",
      );
  }

  /** The clusters that are read now, and those of earlier watchers that have nothing to do with them. */
  private addressesToStore(clusters: readonly (readonly LocalSession[])[]): ClusterIndex["ways"] {
    const earlier = this.earlier?.ways ?? [];
    const inherited = this.requests.flatMap(({ poolId }) => this.aliasesOf(poolId));
    const current = clusters.map((sessions) => {
      const addresses = sessions.map((session) => ({
        poolId: session.pool.id,
        place: this.placeToStore(session),
      }));
      // A watcher of fewer addresses leaves the others in the list.
      const alike = earlier.filter((each) =>
        each.some((address) => sessions.some(({ request }) => isAddressOf(address, request))),
      );
      const unused = alike
        .flat()
        .filter((address) => !this.requests.some((request) => isAddressOf(address, request)));
      return [...addresses, ...unused].slice(0, ADDRESSES_MAX);
    });
    return [
      ...current,
      ...earlier.filter((addresses) => !addresses.some(({ poolId }) => inherited.includes(poolId))),
    ];
  }

  /** While a pool is in doubt, its members may be another cluster's, so it keeps those that it had before. */
  private memberPlaces(
    sessions: readonly LocalSession[],
    addresses: ClusterIndex["ways"],
  ): Record<string, readonly string[]> {
    const before = this.store.read("index")?.memberPlaces;
    const journals = Object.values(this.store.read("stories") ?? {});
    const isMerged = journals.some(({ tracking }) => tracking.merges?.length);

    const entries = addresses.flat().map(({ poolId, place }) => {
      const { request, view } = sessions.find(({ pool }) => pool.id === poolId) ?? {};
      const isTrusted =
        place !== undefined && view && isAnswering(view) && !isMerged && !view.findings.some(hasTwoSides);
      return [
        poolId,
        request && isTrusted ? memberPlacesOf(request, view) : (before?.[poolId] ?? []),
      ] as const;
    });
    return Object.fromEntries(entries);
  }

  private placeToStore({ request, view, movedTo }: LocalSession): string | undefined {
    const place = placeOf(request);
    // A watch moves only from a listed server's own address, and its view is then another server's.
    if (movedTo !== undefined) return place;

    const wasStored = this.earlier?.ways.flat().some((address) => address.place === place) === true;
    const isUnread = view?.reporters[0]?.member === undefined;
    return isLasting(request, view) || (isUnread && wasStored) ? place : undefined;
  }
}

function isAddressOf({ poolId, place }: StoredAddress, request: AttachRequest): boolean {
  return place === undefined ? poolId === request.poolId : place === placeOf(request);
}
