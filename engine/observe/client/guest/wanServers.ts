/** What a guest knows of the servers in a WAN pool: which answer it, and whom each gossips with. */
import type { Instant } from "../../../base/time.ts";
import { isWanSelf, type Member } from "../../../diagnose/evidence/member.ts";
import type { PushPullColumns } from "../../../protocol/wire/pushPullColumns.ts";
import { isActive } from "../../../view/members/memberStates.ts";
import { listsAsActive, readMemberList, type LiveMemberList } from "../members/memberList.ts";
import { Endpoint, type GuestTransport } from "./guestTransport.ts";
import { LinkPlan, type Admitted, type WanServer } from "./linkPlan.ts";

/** An older list no longer shows whom its server gossips with, ms. */
const LIST_COUNTS_MS = 60_000;

export class WanServers {
  /** The datacenter that was read first. */
  home = "";
  /** By the address that was asked. */
  private readonly lists = new Map<string, { readonly list: LiveMemberList; readonly at: Instant }>();
  private latest: LiveMemberList | undefined;
  private readonly answering = new Set<string>();

  constructor(private readonly transport: GuestTransport) {}

  learn(now: Instant, from: string, rows: PushPullColumns): void {
    const list = readMemberList(rows, from);
    this.latest = list;
    this.lists.set(from, { list, at: now });
    this.home ||= list.members.get(list.reporter)?.agent.datacenter ?? "";
    for (const name of this.answering) if (!list.members.has(name)) this.answering.delete(name);
  }

  pinged(name: string, isAnswered: boolean): void {
    if (isAnswered) this.answering.add(name);
    else this.answering.delete(name);
  }

  plan(now: Instant): LinkPlan {
    for (const [from, { at }] of this.lists) if (now >= at + LIST_COUNTS_MS) this.lists.delete(from);

    // One list isn't enough: behind a cut, it lacks the other side.
    const running = [...this.lists.values()]
      .sort((a, b) => a.at - b.at)
      .flatMap(({ list }) => [...list.members.values()])
      .filter((member) => isActive(member.state) && isWanSelf(member));
    const servers = [...new Map(running.map((member) => [member.name, member])).values()];
    return new LinkPlan(
      servers.map((member) => this.toServer(member)),
      (helper, target) => this.gossipsWith(helper, target),
    );
  }

  private toServer({ name, agent, ip, port }: Member): WanServer {
    const admitted = this.transport.admit({ ip, port });
    const endpoint = admitted instanceof Endpoint ? admitted : undefined;
    return { name, datacenter: agent.datacenter, endpoint, answers: this.answering.has(name) };
  }

  /** The latest list must agree, because the two may have been separated since the helper was read. */
  private gossipsWith(helper: Admitted, target: Admitted): boolean {
    const hasBoth = (list: LiveMemberList | undefined): boolean =>
      list !== undefined &&
      [helper, target].every(({ name, endpoint }) => listsAsActive(list, name, endpoint.text));
    return hasBoth(this.lists.get(helper.endpoint.text)?.list) && hasBoth(this.latest);
  }
}
