/**
 * Tells one cluster's alerts from another's. The typed address can't: production and staging may both be
 * `127.0.0.1:8500`, with a dc1 and a consul-server-0.
 */
import { createHash } from "node:crypto";
import { ownDatacenter } from "../../../view/datacenters.ts";
import { serversOf } from "../../../view/federation.ts";
import { mergesIn, type Report } from "../../../view/report/report.ts";
import { addressOf, idsWith, memberName, stateCode, type PoolView } from "../../../view/view.ts";

/** What an alert says about its cluster. */
export interface Owner {
  /** The label `cluster`, such as `prod` or `dc1-3f2a9c1e`. */
  readonly label: string;
  /** Hashes of its running servers or members. A restarted watcher knows its alerts by them if the label has changed. */
  readonly marks: readonly string[];
}

const MARKS_MAX = 16;

export class ClusterIdentity {
  private ofMesh: string | undefined;
  /** From the first member list. It stays, whoever is replaced. */
  private ofMember: string | undefined;
  private marks: readonly string[] = [];
  private isMerged = false;
  /** Stands for a cluster that has never answered. */
  private readonly ofHost: string;

  /** `name` is that of `--cluster-name`, and `host` that of this machine. */
  constructor(
    private readonly name: string | undefined,
    host: string,
  ) {
    this.ofHost = `unread-${hash(host)}`;
  }

  /** Whether a later watcher will find the same label, even if all servers have been replaced. */
  get isLasting(): boolean {
    return (this.name ?? this.ofMesh) !== undefined;
  }

  get owner(): Owner {
    return {
      label: this.name ?? this.ofMesh ?? this.ofMember ?? this.ofHost,
      marks: this.marks,
    };
  }

  update(view: PoolView, report: Report): void {
    // A merged pool has the other cluster's servers too.
    this.isMerged = mergesIn(report).length > 0;
    const marks = this.isMerged && this.marks.length > 0 ? [] : marksOf(view);
    const [first] = marks;
    if (first === undefined) return;

    const place = ownDatacenter(view) || "pool";
    const id = view.raftAnswers?.find(({ clusterId }) => clusterId)?.clusterId;
    this.ofMesh ??= id && `${place}-${id.slice(0, 8)}`;
    this.ofMember ??= `${place}-${first}`;
    this.marks = marks;
  }

  owns({ label, marks }: Owner): boolean {
    if (label === this.owner.label || label === this.ofHost) return true;
    return !this.isMerged && marks.some((mark) => this.marks.includes(mark));
  }
}

/** Servers have random node IDs. Other products have only names and addresses to go by. */
function marksOf(view: PoolView): string[] {
  const servers = serversOf(view);
  const alive = idsWith(view, view.columns.state, stateCode("alive"));
  const texts =
    servers.length > 0
      ? servers
          .filter(({ state }) => state === "alive")
          .map(({ name, address, tags }) => `${name} ${tags["id"] ?? address}`)
      : alive.map((id) => `${memberName(view, id)} ${addressOf(view, id)}`);
  return texts.sort().slice(0, MARKS_MAX).map(hash);
}

function hash(text: string): string {
  return createHash("sha256").update(text).digest("hex").slice(0, 8);
}
