/** An event has the address that was asked, or an accuser's name, which may be random. This puts in what people call them. */
import { ipOf } from "../../engine/base/hostPort.ts";
import type { EventLog } from "../../engine/view/pool/event.ts";
import { addressOf, memberName, shownName, type PoolView } from "../../engine/view/pool/poolView.ts";

/** An address that several members have had stays as it is. */
export function withReporterNames(log: EventLog, views: readonly PoolView[]): EventLog {
  const asked = new Set(log.events.map(({ by }) => by).filter((by) => by !== ""));
  if (asked.size === 0) return log;

  const ips = new Set([...asked].map(ipOf));
  const names = new Map<string, string>();
  const add = (address: string, name: string): void => {
    if (asked.has(address)) names.set(address, (names.get(address) ?? name) === name ? name : address);
  };
  for (const view of views) {
    const { strings, columns } = view;
    for (let id = 0; id < view.count; id += 1) {
      if (!ips.has(strings[columns.ip[id] ?? 0] ?? "") && !asked.has(memberName(view, id))) continue;
      add(addressOf(view, id), shownName(view, id));
      add(memberName(view, id), shownName(view, id));
    }
    for (const { address, member } of view.reporters)
      if (member !== undefined) add(address, shownName(view, member));
  }

  return { ...log, events: log.events.map((event) => ({ ...event, by: names.get(event.by) ?? event.by })) };
}
