/**
 * Tells one cluster's alerts from another's. The typed address can't: production and staging may both be
 * `127.0.0.1:8500`, with a dc1 and a consul-server-0.
 */
import { createHash } from "node:crypto";
import { ownDatacenter } from "../../view/members/datacenters.ts";
import { serversOf } from "../../view/cluster/linkedPools.ts";
import { mergesIn, type Report } from "../../view/report/report.ts";
import {
  addressOf,
  idsWith,
  memberDatacenter,
  memberName,
  stateCode,
  type PoolView,
} from "../../view/pool/poolView.ts";

/** What an alert says about its cluster. If the label has changed, a restarted watcher knows its alerts by the rest. */
export interface AlertOwner {
  /** The label `cluster`, such as `prod` or `dc1-3f2a9c1e`. */
  readonly label: string;
  /** The label that Consul's service mesh gives it. */
  readonly ofMesh?: string | undefined;
  /** Hashes of its running servers or members. */
  readonly marks: readonly string[];
}

const MARKS_MAX = 16;

export class ClusterLabel {
  private ofMesh: string | undefined;
  /** From the first member list. It stays, whoever is replaced. */
  private ofMember: string | undefined;
  private marks: readonly string[] = [];
  private datacenter = "";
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

  get owner(): AlertOwner {
    // A name alone decides, because it must tell even two copies of one cluster apart.
    const { name, ofMesh, marks } = this;
    if (name !== undefined) return { label: name, marks: [] };
    return { label: ofMesh ?? this.ofMember ?? this.ofHost, ofMesh, marks };
  }

  update(view: PoolView, report: Report): void {
    // A pool of Nomad has the servers of all regions, so the asked one says which is meant.
    this.datacenter ||= memberDatacenter(view, view.reporters[0]?.member ?? -1) || ownDatacenter(view);

    // A merged pool has the other cluster's servers too.
    this.isMerged = mergesIn(report).length > 0;
    const marks = this.isMerged && this.marks.length > 0 ? [] : marksOf(view, this.datacenter);
    const [first] = marks;
    if (first === undefined) return;

    const place = this.datacenter || "pool";
    const id = view.raftAnswers?.find(({ clusterId }) => clusterId)?.clusterId;
    this.ofMesh ??= id && `${place}-${id.slice(0, 8)}`;
    this.ofMember ??= `${place}-${first}`;
    this.marks = marks;
  }

  owns({ label, ofMesh, marks }: AlertOwner): boolean {
    if (label === this.owner.label || label === this.ofHost) return true;
    if (ofMesh !== undefined && this.ofMesh !== undefined) return ofMesh === this.ofMesh;
    return !this.isMerged && marks.some((mark) => this.marks.includes(mark));
  }
}

/** Servers have random node IDs. Other products have only names and addresses to go by. */
function marksOf(view: PoolView, datacenter: string): string[] {
  const servers = serversOf(view).filter((server) => datacenter === "" || server.datacenter === datacenter);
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
