/** Keeps each member's address and tags in the view up to date, and notes where reporters disagree about an address. */
import { formatAddress } from "../../../base/address.ts";
import { decodeTags, type Tags } from "../../../protocol/serf/tags.ts";
import type { PushPullColumns } from "../../../protocol/wire/pushPullColumns.ts";
import type { MemberId, MemberState } from "../../../view/pool/poolView.ts";
import type { LiveFindings } from "../findings/liveFindings.ts";
import type { JoinedObservers } from "./joinedObservers.ts";
import { SeenIdentities } from "./seenIdentities.ts";
import type { ViewBuilder } from "./viewBuilder.ts";
import { datacenterOf } from "./viewTable.ts";

export const UNKNOWN_ADDRESS = formatAddress({ ip: "", port: 0 });

export class MemberIdentities {
  readonly seen = new SeenIdentities();

  /** `onUpdate` is called when a known member's address or tags have changed. */
  constructor(
    private readonly viewBuilder: ViewBuilder,
    private readonly findings: LiveFindings,
    private readonly observers: JoinedObservers,
    private readonly onUpdate: (nowMs: number, id: MemberId, by: string) => void,
  ) {}

  /** Records the address that a reporter lists for a member. A lasting disagreement is a name conflict. */
  compareAddress(
    id: MemberId,
    rows: PushPullColumns,
    row: number,
    state: MemberState,
    nowMs: number,
    reporter: string,
  ): void {
    const claimed = { ip: rows.ip(row), port: rows.ports[row] ?? 0 };
    const isSame = this.viewBuilder.isAt(id, claimed);

    // A member that is down may have moved. Agreement matters only because it ends an open claim.
    if (state !== "alive" || (isSame && this.findings.claims.isEmpty)) return;

    const held = this.viewBuilder.address(id);
    if (held !== UNKNOWN_ADDRESS)
      this.findings.claims.handle(id, reporter, formatAddress(claimed), held, nowMs);
  }

  /** Returns whether the member's address or tags changed, as does `set`. */
  takeRow(
    id: MemberId,
    rows: PushPullColumns,
    row: number,
    incarnation: number,
    nowMs: number,
    reporter: string,
  ): boolean {
    // This reporter hasn't heard of the member's last update yet.
    if (incarnation < this.viewBuilder.incarnation(id)) return false;

    this.seen.remember(id, rows, row);
    const tags = decodeTags(rows.meta(row));
    this.viewBuilder.setVersions(id, rows.versions(row) ?? [0, 0, 0, 0, 0, 0]);
    return this.set(nowMs, id, rows.ip(row), rows.ports[row] ?? 0, tags.ok ? tags.value : [], reporter);
  }

  set(nowMs: number, id: MemberId, ip: string, port: number, tags: Tags, by: string): boolean {
    if (this.viewBuilder.isAt(id, { ip, port }) && this.viewBuilder.table.hasTags(id, tags)) return false;
    const name = this.viewBuilder.table.name(id);
    this.observers.release(name);
    const isNew = this.viewBuilder.state(id) === "unknown";
    const tagSet = this.viewBuilder.table.tagSetId(tags);
    const datacenter = datacenterOf(name, tags, this.viewBuilder.get("info"));
    const isChanged = this.viewBuilder.setIdentity(id, ip, port, tagSet, datacenter);
    if (isChanged) this.findings.touch();
    if (isChanged && !isNew) this.onUpdate(nowMs, id, by);
    return isChanged;
  }
}
