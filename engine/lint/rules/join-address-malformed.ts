/** GM212: a malformed join address. */
import { HIDDEN } from "../../base/hideSecrets.ts";
import { withoutPort } from "../../base/hostPort.ts";
import { msg, series, t } from "../../base/message.ts";
import { RING_SYSTEMS } from "../../view/members/ringRoles.ts";
import type { Fix } from "../finding.ts";
import { replaceJoin } from "../fixes/edits.ts";
import type { Agent } from "../model/agent.ts";
import { ipOfHost } from "../model/host.ts";
import type { Join } from "../model/join.ts";
import type { Rule, RuleReport, Texts } from "../rule.ts";

export const joinAddressMalformed: Rule = {
  code: "GM212",
  id: "join-address-malformed",
  summary: msg`A join address is malformed`,
  severity: "error",
  scope: "agent",
  *check(agent, texts) {
    if (agent.product === "memberlist") {
      if (RING_SYSTEMS.includes(agent.system)) yield* ofRing(agent, texts);
      return;
    }

    // With a quote or a bracket missing, a list seems to have entries that were never meant as addresses.
    const brokenFiles = agent.settings.all.flatMap(({ document, at }) =>
      document.isBroken === true && document.text === texts.text(at.path) ? at.path : [],
    );

    for (const join of agent.joins) {
      const { target } = join;
      if (join.inList !== undefined && brokenFiles.includes(join.at.path)) continue;
      // Consul drops empty entries. Source: agent/config/builder.go, expandOptionalAddrs.
      if (agent.product === "consul" && join.text.trim() === "") continue;

      if (agent.product !== "nomad" && join.text.startsWith("exec=")) {
        yield {
          at: join.at,
          message: t`Join entry "${withoutQuery(join)}" is a command. Only Nomad runs commands there. Write an address.`,
        };
        continue;
      }

      if (target.kind === "malformed") {
        const repair = target.repair?.map((address) => withoutHttpPort(address, join));
        const fix = repair === undefined ? undefined : fixOf(join, repair, texts);
        const message = t`Join entry "${withoutQuery(join)}" ${target.reason}.`;
        yield { at: join.at, severity: target.severity, message, ...(fix === undefined ? {} : { fix }) };
      } else if (isBareIpv6(join)) {
        yield {
          at: join.at,
          severity: "information",
          message: t`Join entry "${join.text}" works, but Consul's documentation puts IPv6 addresses in brackets.`,
        };
      }
    }
  },
};

/** Of the lookups, only `dns+` has no port of its own. Source: dskit dns/resolver.go, Resolve. */
function* ofRing({ joins, ports }: Agent, texts: Texts): Iterable<RuleReport> {
  for (const join of joins) {
    const { target, text, at, written } = join;
    if (written === "chart" || text.trim() === "") continue;

    if (target.kind === "malformed") {
      const repair = target.repair?.map((address) => withoutHttpPort(address, join));
      const fix = repair && fixOf(join, repair, texts);
      yield { at, message: t`Join entry "${withoutQuery(join)}" ${target.reason}.`, ...(fix && { fix }) };
    } else if (target.kind === "host" && target.port === undefined && text.startsWith("dns+")) {
      const fix = ports.lan === undefined ? undefined : fixOf(join, [`${text}:${ports.lan}`], texts);
      yield { at, message: t`Join entry "${text}" has no port, which \`dns+\` needs.`, ...(fix && { fix }) };
    }
  }
}

/** A query may hold a secret, and in a malformed address no pattern can tell where that ends. */
function withoutQuery({ text }: Join): string {
  return text.replace(/\?.+/s, `?${HIDDEN}`);
}

function isBareIpv6({ text, target }: Join): boolean {
  return (
    target.kind === "host" &&
    !target.isName &&
    text.includes(":") &&
    !text.startsWith("[") &&
    ipOfHost(text.trim()) !== undefined
  );
}

/** Removes a URL's port, which is that of the HTTP API, unless it is a gossip port. */
function withoutHttpPort(address: string, { text }: Join): string {
  return /^https?:/i.test(text) && !/:(?:830[12]|464[78]|7946)$/.test(address)
    ? withoutPort(address)
    : address;
}

/** The repaired addresses, each an item of its own; a string that should be a list becomes one. */
function fixOf(join: Join, repair: readonly string[], texts: Texts): Fix | undefined {
  const edit = replaceJoin(join, repair, texts);
  if (edit === undefined) return undefined;
  const isNewList = join.source === "setting" && join.inList === undefined;
  const addresses = series(repair.map((address) => `"${address}"`));
  const title = isNewList ? t`Write ${addresses} as a list` : t`Write ${addresses}`;
  return { title, edits: [edit], isSafe: true, reveals: "any" };
}
